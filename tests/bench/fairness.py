#!/usr/bin/env python3
"""Measures one namespace's p99 while another floods the same server, with and without a rate quota.

    KONSUL_BIN=build/release/bin tests/bench/fairness.py [--baseline OTHER/konsul]

It starts its own server on loopback, and needs wrk. The victim sends 500 requests a second on one
connection; the flooder uses 64 connections. With --baseline it also compares the read and write
throughput of the default namespace with that of another binary.
"""

import argparse
import contextlib
import json
import pathlib
import re
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator

sys.path.insert(0, str(pathlib.Path(__file__).parents[1] / "cluster"))
from harness import HTTP_PORT, Cluster, Server, scratch_root, wait_until  # noqa: E402

RATE, QUOTA = 500, 1000
WRITES = 'wrk.method = "PUT"\nwrk.body = "value"\n'


@contextlib.contextmanager
def running(program: str | None = None) -> Iterator[Server]:
    with tempfile.TemporaryDirectory(prefix="konsul-fairness-", dir=scratch_root()) as directory:
        server = Cluster(directory, 1, ["-raft-multiplier=1"])[0]
        server.program = program or server.program
        server.start()
        try:
            wait_until("a leader", lambda: server.put("k", b"value"))
            yield server
        finally:
            server.kill()


def wrk(server: Server, method: str, target: str, seconds: int) -> subprocess.Popen:
    script = pathlib.Path(server.directory, "writes.lua")
    script.write_text(WRITES)
    return subprocess.Popen(
        [
            "wrk",
            "-t1",
            "-c64",
            f"-d{seconds}s",
            *["-s", script] * (method == "PUT"),
            f"http://{server.http_address()}{target}",
        ],
        stdout=subprocess.PIPE,
        text=True,
    )


def served(process: subprocess.Popen) -> tuple[float, float]:
    """Successful and refused requests per second."""
    text = process.communicate()[0]
    total, rate = (
        int(re.search(r"(\d+) requests in", text)[1]),
        float(re.search(r"Requests/sec: *(\S+)", text)[1]),
    )
    refused = sum(map(int, re.findall(r"Non-2xx or 3xx responses: (\d+)", text))) / total
    return rate * (1 - refused), rate * refused


def victim(server: Server, method: str, seconds: float) -> list[float]:
    """Latencies in milliseconds. A raw socket keeps the client's own share of them small."""
    request = (
        f"{method} /v1/kv/k?ns=victim HTTP/1.1\r\nHost: {server.host}\r\nContent-Length: 0\r\n\r\n".encode()
    )
    times, began = [], time.monotonic()
    with socket.create_connection((server.host, HTTP_PORT)) as connection:
        while (now := time.monotonic()) < began + seconds:
            time.sleep(max(0.0, began + len(times) / RATE - now))
            sent = time.perf_counter()
            connection.sendall(request)
            response = connection.recv(65536)
            times.append((time.perf_counter() - sent) * 1000)
            if not response.startswith(b"HTTP/1.1 200"):
                raise OSError(f"the victim's request failed: {response[:300]!r}")
    return times


def fairness(seconds: int) -> None:
    with running() as server:

        def put(target: str, body: dict) -> bool:
            return server.api.request("PUT", target, json.dumps(body)).status == 200

        for name in ("victim", "flooder"):
            wait_until("the namespace", lambda name=name: put("/v1/namespace", {"Name": name}))
            server.put("k", b"value", f"?ns={name}")
        print("method  flooder          p50 ms  p99 ms  p99 ratio  served/s  refused/s")
        for method in ("GET", "PUT"):
            alone = 0.0
            for title, quota in (("none", None), (f"quota of {QUOTA}/s", QUOTA), ("no quota", 0)):
                wait_until(
                    "the quota",
                    lambda quota=quota: put(
                        "/v1/namespace/flooder", {"Quota": {"RequestsPerSecond": quota or 0}}
                    ),
                )
                flood = None if quota is None else wrk(server, method, "/v1/kv/k?ns=flooder", seconds + 1)
                victim(server, method, 0.7)
                times = victim(server, method, seconds)
                p99 = statistics.quantiles(times, n=100)[98]
                alone = alone or p99
                good, refused = served(flood) if flood else (0, 0)
                print(
                    f"{method:7} {title:15} {statistics.median(times):7.3f} {p99:7.3f} {p99 / alone:10.2f} "
                    f"{good:9.0f} {refused:10.0f}",
                    flush=True,
                )


def throughput(baseline: str, rounds: int) -> None:
    with running(baseline) as old, running() as new:
        for method in ("GET", "PUT"):
            rates = [
                [served(wrk(server, method, "/v1/kv/k", 1))[0] for server in (old, new)]
                for _ in range(rounds)
            ]
            before, after = (statistics.median(each) for each in zip(*rates, strict=True))
            print(
                f"default, {method}: {before:.0f}/s -> {after:.0f}/s, {after / before - 1:+.1%}"
            )


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--seconds", type=int, default=4, help="of each latency measurement")
    parser.add_argument("--baseline", help="another konsul binary")
    parser.add_argument("--rounds", type=int, default=5, help="alternating one-second runs of both binaries")
    args = parser.parse_args()
    fairness(args.seconds)
    if args.baseline:
        throughput(args.baseline, args.rounds)


if __name__ == "__main__":
    main()
