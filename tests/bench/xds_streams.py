#!/usr/bin/env python3
"""Measures how soon an endpoint change reaches all xDS streams of one server, and its memory per stream.

Each stream has its own connection and registered sidecar, subscribes to all resource types, and has the
same upstream. ACLs deny by default. A latency runs from before the catalog write is sent until the client
has read the stream's response, so it includes the commit. Clients acknowledge once all have read.
"""

import argparse
import contextlib
import resource
import select
import statistics
import sys
import time
from typing import Any

import report
from deployment import Datacenter, Failed, cpu_seconds, memory_bytes, settle

# isort: split
import raw_ads
from secured import MANAGEMENT

PORT = 8502
LATENCY_MS, MEMORY_KB = report.Bound("at most", 100), report.Bound("at most", 100)
# Whether each proxy has its own token, and its own service with a certificate and intentions.
ROWS = {"token": ("One token", False, False), "tokens": ("A token per proxy", True, False),
        "services": ("A token and a service per proxy", True, True)}


def instance(number: int, address: str) -> dict[str, Any]:
    return {"Node": f"db{number}", "Address": address, "Service": {
        "Service": "db-sidecar-proxy", "Kind": "connect-proxy", "Port": 21000,
        "Proxy": {"DestinationServiceName": "db"}}}


class Streams:
    def __init__(self, stack: contextlib.ExitStack) -> None:
        self.stack, self.poller = stack, stack.enter_context(select.epoll())
        self.by_descriptor: dict[int, raw_ads.RawAds] = {}

    def add(self, stream: raw_ads.RawAds) -> None:
        self.stack.enter_context(stream.socket)
        self.by_descriptor[stream.socket.fileno()] = stream
        self.poller.register(stream.socket, select.EPOLLIN)

    def receive(self, count: int, text: bytes) -> list[float]:
        """When `count` streams have each read a response with `text`. Acknowledges all responses."""
        times: dict[int, float] = {}
        responses = []
        while len(times) < count:
            ready = self.poller.poll(60)
            if not ready:
                raise Failed(f"only {len(times)} of {count} streams received {text.decode()}")
            for descriptor, _ in ready:
                stream = self.by_descriptor[descriptor]
                for response in stream.receive():
                    responses.append((stream, response))
                    if text in response:
                        times.setdefault(descriptor, time.monotonic())
                if stream.ended:
                    raise Failed("the server ended a stream")
        for stream, response in responses:
            stream.socket.sendall(raw_ads.ack(response))
        return list(times.values())


def run(own_tokens: bool, own_services: bool, options: argparse.Namespace) -> dict[str, float]:
    with contextlib.ExitStack() as stack:
        datacenter = Datacenter(stack, size=1, settings={
            "ports": {"grpc": PORT}, "connect": {"ca_config": {"csr_max_per_second": 0}},
            "acl": {"enabled": True, "default_policy": "deny",
                    "tokens": {"master": MANAGEMENT, "agent": MANAGEMENT}}})
        server, streams = datacenter.leader(), Streams(stack)
        api, pid = stack.enter_context(datacenter.client(server)), server.process.pid
        for number in range(options.instances):
            api.call("PUT", "/v1/catalog/register", instance(number, f"10.0.{number // 250}.{number % 250}"))
        tokens: list[str] = []
        for number in range(options.streams):
            service = f"web{number}" if own_services else "web"
            api.call("PUT", "/v1/agent/service/register", {
                "ID": f"proxy{number}", "Name": f"{service}-sidecar-proxy", "Kind": "connect-proxy",
                "Port": 21000, "Proxy": {"DestinationServiceName": service, "LocalServicePort": 80,
                                         "Upstreams": [{"DestinationName": "db", "LocalBindPort": 9191}]}})
            tokens.append(tokens[0] if tokens and not own_tokens else api.call(
                "PUT", "/v1/acl/token", {"ServiceIdentities": [{"ServiceName": service}]})["SecretID"])
        settle([pid], window=0.5)
        before = memory_bytes(pid, "RssAnon")
        for number, token in enumerate(tokens):
            streams.add(raw_ads.RawAds((server.host, PORT), f"proxy{number}", token))
        streams.receive(options.streams, b"10.0.0.0")
        while any(each["Status"] != "synced" for each in api.call("GET", "/v1/agent/connect/proxies")):
            if streams.poller.poll(0.2):
                for stream in [streams.by_descriptor[each] for each, _ in streams.poller.poll(0)]:
                    stream.socket.sendall(b"".join(map(raw_ads.ack, stream.receive())))

        latencies: list[float] = []
        server_cpu, client_cpu = 0.0, 0.0
        for number in range(options.changes):
            settle([pid], window=0.1)
            address = f"10.1.{number // 100}.{100 + number % 100}"
            server_cpu -= cpu_seconds([pid])
            client_cpu -= time.process_time()
            start = time.monotonic()
            api.call("PUT", "/v1/catalog/register", instance(0, address))
            times = streams.receive(options.streams, address.encode())
            latencies += [1000 * (each - start) for each in times]
            client_cpu += time.process_time()
            settle([pid])
            server_cpu += cpu_seconds([pid])
        latencies.sort()
        return {"p50_ms": statistics.median(latencies), "p99_ms": latencies[len(latencies) * 99 // 100],
                "server_cpu_ms": 1000 * server_cpu / options.changes,
                "client_cpu_ms": 1000 * client_cpu / options.changes,
                "kb_per_stream": (memory_bytes(pid, "RssAnon") - before) / 1000 / options.streams}


def measure(options: argparse.Namespace) -> report.Outcome:
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    data = {row: run(*ROWS[row][1:], options) for row in options.rows}
    rows, verdicts = [], []
    for row, result in data.items():
        verdicts += [LATENCY_MS.verdict(result["p99_ms"]), MEMORY_KB.verdict(result["kb_per_stream"])]
        rows.append([ROWS[row][0], *map(report.figure, result.values()), *map(report.marked, verdicts[-2:])])
    head = [f"{options.streams:,} streams", "p50, ms", "p99, ms", "Server CPU per change, ms",
            "Client CPU per change, ms", "KB per stream", f"p99 {LATENCY_MS} ms", f"Memory {MEMORY_KB} KB"]
    return report.Outcome([report.table(head, rows, options.markdown)], data, verdicts)


def main(arguments: list[str]) -> int:
    parser = report.parser_for("xds", __doc__)
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=list(ROWS), help="default: all")
    parser.add_argument("--streams", type=report.positive, default=1000, help="default: 1000")
    parser.add_argument("--instances", type=report.positive, default=10, help="of the upstream (default 10)")
    parser.add_argument("--changes", type=report.positive, default=30, help="per row (default 30)")
    return report.conclude(measure, parser.parse_args(arguments))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
