"""Servers and a proxyless client for test_grpc.py. Needs grpcio.

Each line of the input is "serve NAME ADDRESS" or "call TARGET COUNT", and gets one line of JSON.
"""

import collections
import concurrent.futures
import json
import sys
from typing import Any

import grpc
import grpc.experimental


def serve(name: str, address: str) -> Any:
    server = grpc.server(concurrent.futures.ThreadPoolExecutor(2), handlers=[
        grpc.method_handlers_generic_handler("test.Echo", {
            "Name": grpc.unary_unary_rpc_method_handler(lambda *_: name.encode())})])
    server.add_insecure_port(address)
    server.start()
    return server


def call(channel: Any) -> str:
    try:
        return str(channel.unary_unary("/test.Echo/Name")(b"", timeout=10).decode())
    except grpc.RpcError as error:
        return f"{error.code().name}: {error.details()}"


def main() -> None:
    kept: dict[str, Any] = {}
    # Plaintext unless the control plane configures TLS.
    credentials = grpc.xds_channel_credentials(grpc.experimental.insecure_channel_credentials())
    for verb, name, argument in map(str.split, sys.stdin):
        if name not in kept:
            kept[name] = serve(name, argument) if verb == "serve" else grpc.secure_channel(name, credentials)
        count = int(argument) if verb == "call" else 0
        print(json.dumps(collections.Counter(call(kept[name]) for _ in range(count))), flush=True)


if __name__ == "__main__":
    main()
