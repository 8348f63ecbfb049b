"""Services with built-in proxies, for tests. Python's standard library only."""

import contextlib
import itertools
import os
import pathlib
import socket
import socketserver
import subprocess
import threading
from collections.abc import Callable, Sequence
from typing import Any

from acl_support import AclTest, Client
from harness import BIN, DEADLINE, wait_until

Address = tuple[str, int]
KONSUL = (f"{BIN}/konsulctl", "connect", "proxy")
_ports = itertools.count(22000)


class Listener(socketserver.ThreadingTCPServer):
    daemon_threads = allow_reuse_address = True
    request_queue_size = 128


def greeting(connection: socket.socket) -> str:
    """The name of the application at the other end; empty if the connection is refused."""
    name = b""
    with contextlib.suppress(ConnectionError):
        while (byte := connection.recv(1)) not in (b"", b"\n"):
            name += byte
    return name.decode()


def call(address: Address) -> str:
    with socket.create_connection(address, DEADLINE) as connection:
        return greeting(connection)


class Process:
    def __init__(self, arguments: Sequence[str], client: Client, log: pathlib.Path) -> None:
        self.path = log
        with log.open("w") as output:
            self.process = subprocess.Popen(arguments, stdout=output, stderr=output, env={
                **os.environ, "CONSUL_HTTP_ADDR": client.node.http_address(),
                "CONSUL_HTTP_TOKEN": client.secret, "CHECKPOINT_DISABLE": "1"})

    def log(self) -> str:
        return self.path.read_text()

    def wait_for_log(self, text: str, count: int = 1) -> None:
        try:
            wait_until(f"{text!r} in the proxy's log", lambda: self.log().count(text) >= count)
        except AssertionError as error:
            raise AssertionError(f"{error}:\n{self.log()}") from None

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()


class SidecarTest(AclTest):
    def address(self, client: Client) -> Address:
        return client.node.host, next(_ports)

    def serve(self, client: Client, handle: Callable[[socket.socket], None]) -> Address:
        def quietly(connection: socket.socket, *_: object) -> None:
            with contextlib.suppress(OSError):
                handle(connection)
        address = self.address(client)
        listener = Listener(address, quietly)  # type: ignore[arg-type]
        threading.Thread(target=listener.serve_forever, args=[0.02], daemon=True).start()
        self.addCleanup(listener.server_close)
        self.addCleanup(listener.shutdown)
        return address

    def application(self, client: Client, name: str) -> Address:
        """Sends its name on a line, then echoes, and sends "end" after the end of its input."""
        def handle(connection: socket.socket) -> None:
            connection.sendall(f"{name}\n".encode())
            while data := connection.recv(65536):
                connection.sendall(data)
            connection.sendall(b"end")
        return self.serve(client, handle)

    def register(self, client: Client, name: str, instance: str = "",
                 upstreams: Sequence[dict[str, Any]] = (), **fields: Any) -> list[Address]:
        """Registers an application and a sidecar without checks: its address, then the upstreams'."""
        instance = instance or name
        host, port = self.application(client, instance)
        addresses = [self.address(client) for _ in range(1 + len(upstreams))]
        client.put("/v1/agent/service/register", {"Name": name, "ID": instance, "Port": port})
        client.put("/v1/agent/service/register", {
            "Kind": "connect-proxy", "Name": f"{name}-sidecar-proxy", "ID": f"{instance}-sidecar-proxy",
            "Address": host, "Port": addresses[0][1], **fields, "Proxy": {
                "DestinationServiceName": name, "DestinationServiceID": instance,
                "LocalServiceAddress": host, "LocalServicePort": port,
                "Upstreams": [{"LocalBindAddress": host, "LocalBindPort": address[1], **upstream}
                              for upstream, address in zip(upstreams, addresses[1:], strict=True)]}})
        return addresses

    def launch(self, client: Client, *arguments: str) -> Process:
        process = Process(arguments, client, pathlib.Path(self.directory, f"proxy-{next(_ports)}.log"))
        self.addCleanup(process.kill)
        return process

    def proxy(self, client: Client, *flags: str) -> Process:
        process = self.launch(client, *KONSUL, *flags)
        process.wait_for_log("proxy: ready")
        return process

    def sidecar(self, client: Client, name: str, instance: str = "", **fields: Any) -> Process:
        self.register(client, name, instance, **fields)
        return self.proxy(client, "-sidecar-for", instance or name)

    def identity(self, root: Client, node: Any, name: str) -> Client:
        token = root.put("/v1/acl/token", {"ServiceIdentities": [{"ServiceName": name}]})
        client = Client(node, token["SecretID"])
        client.issued = token  # type: ignore[attr-defined]
        return client

    def configure(self, client: Client, kind: str, name: str, **fields: Any) -> None:
        client.put("/v1/config", {"Kind": kind, "Name": name, **fields})

    def intend(self, client: Client, source: str, destination: str, action: str) -> None:
        self.configure(client, "service-intentions", destination,
                       Sources=[{"Name": source, "Action": action}])

    def rotate(self, client: Client, bits: int) -> None:
        client.put("/v1/connect/ca/configuration", {
            "Provider": "consul", "Config": {"PrivateKeyType": "ec", "PrivateKeyBits": bits}})

    def connect(self, address: Address) -> socket.socket:
        connection = socket.create_connection(address, DEADLINE)
        self.addCleanup(connection.close)
        return connection

    def wait_for(self, address: Address, name: str) -> None:
        wait_until(f"{name or 'a refusal'} at {address}", lambda: call(address) == name)
