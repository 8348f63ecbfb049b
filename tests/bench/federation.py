#!/usr/bin/env python3
"""Measures two datacenters of its own, which a relay in this process keeps a round trip apart.

  lag       time from sending a write to seeing it on a mirror's stream, at a fixed rate
  read      duration of a read with ?dc=, in round trips
  catch-up  bytes that a restarted mirror exchanges for the same changes, by store size

Programs come from $KONSUL_BIN; set it to build/release/bin. Data goes to $TMPDIR.
"""

import argparse
import concurrent.futures
import contextlib
import os
import pathlib
import socket
import statistics
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "cluster"))

from federated import REPLICATION, FederationTest, decoded  # noqa: E402
from harness import DEADLINE, HTTP_PORT  # noqa: E402
from test_stream import Stream  # noqa: E402

PREFIX, VALUE_BYTES, CONNECTIONS, CHANGES = "bench/", 100, 100, 1000


@contextlib.contextmanager
def mirrored(options, size):
    """(relay, dc1, dc2), where dc2 mirrors PREFIX from dc1."""
    fixture = FederationTest()
    fixture.setUp()
    try:
        fixture.use_relay(options.round_trip_ms / 2000)
        one, two = fixture.federation(sizes=(size, size))
        one.put(f"{REPLICATION}/kv", {"Prefix": PREFIX, "Mode": "mirrored", "Datacenters": ["dc2"]})
        two.wait_for_stream(f"kv:{PREFIX}")
        yield fixture.relay, one, two
    finally:
        fixture.doCleanups()


def summary(seconds):
    cuts = statistics.quantiles(seconds, n=100, method="inclusive")
    return f"p50 {cuts[49] * 1000:.1f} ms, p99 {cuts[98] * 1000:.1f} ms, max {max(seconds) * 1000:.1f} ms"


def write_steadily(host, count, rate):
    """Returns the achieved rate. A value is the time its write was due, so a backlog counts as lag."""
    with contextlib.ExitStack() as stack:
        sockets = [stack.enter_context(socket.create_connection((host, HTTP_PORT), DEADLINE))
                   for _ in range(CONNECTIONS)]
        begin = time.monotonic()
        for number in range(count + CONNECTIONS):
            connection, response = sockets[number % CONNECTIONS], b""
            while number >= CONNECTIONS and not response.rstrip().endswith(b"true"):
                response += (chunk := connection.recv(4096))
                assert chunk and b"HTTP/1.1 200".startswith(response[:12]), response
            if number < count:
                due = begin + number / rate
                time.sleep(max(0, due - time.monotonic()))
                connection.sendall(f"PUT /v1/kv/{PREFIX}{number} HTTP/1.1\r\nHost: {host}\r\n"
                                   f"Content-Length: {VALUE_BYTES}\r\n\r\n{due:<{VALUE_BYTES}}".encode())
        return count / (time.monotonic() - begin)


def lag(options):
    count, lags = max(options.rate * options.seconds, CONNECTIONS), []
    with mirrored(options, 3) as (_, one, two), concurrent.futures.ThreadPoolExecutor(1) as pool:
        with contextlib.closing(Stream(two.node, f"?prefix={PREFIX}")) as stream:
            writer = pool.submit(write_steadily, one.node.host, count, options.rate)
            writer.add_done_callback(lambda done: done.exception() and two.node.process.kill())
            for _, _, data in stream:
                lags += [time.monotonic() - float(decoded(each["Pair"])) for each in data.get("Changes", [])]
                if len(lags) == count:
                    break
        print(f"lag of {len(lags)} of {count} writes at {writer.result():.0f}/s: {summary(lags)}")


def read(options):
    with mirrored(options, 3) as (_, one, two):
        for size in (VALUE_BYTES, 512 << 10):
            two.write("key", os.urandom(size))
            times = []
            for _ in range(50):
                begin = time.monotonic()
                reply = one.request("GET", "/v1/kv/key?raw&dc=dc2")
                times.append(time.monotonic() - begin)
                assert len(reply.body) == size, reply.status
            trips = statistics.median(times) * 1000 / options.round_trip_ms
            print(f"read of {size} bytes: {summary(times)}; {trips:.2f} round trips")


def catch_up(options):
    with mirrored(options, 1) as (relay, one, two):
        stored = 0
        for size, changes in ((10_000, CHANGES), (100_000, CHANGES), (100_000, 10 * CHANGES)):
            one.write_all({f"{PREFIX}{n}": os.urandom(VALUE_BYTES) for n in range(stored, size)})
            stored = size
            one.write(f"{PREFIX}marker", marker := os.urandom(8))
            two.wait_for(f"{PREFIX}marker", marker)
            two.node.stop()
            one.write_all({f"{PREFIX}{n}": os.urandom(VALUE_BYTES) for n in range(0, size, size // changes)})
            before = relay.request_bytes
            two.start().wait_for_stream(f"kv:{PREFIX}")
            used = relay.request_bytes - before
            assert two.tree(PREFIX) == one.tree(PREFIX)
            print(f"catch-up on {changes} changes in {size} keys: {used} bytes")


def main():
    commands = {"lag": lag, "read": read, "catch-up": catch_up}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("command", choices=commands)
    parser.add_argument("--round-trip-ms", type=float, default=100, help="default: 100")
    parser.add_argument("--rate", type=int, default=1000, help="writes per second of lag; default: 1000")
    parser.add_argument("--seconds", type=int, default=30, help="duration of lag; default: 30")
    options = parser.parse_args()
    if min(options.round_trip_ms, options.rate, options.seconds) <= 0:
        parser.error("--round-trip-ms, --rate and --seconds must be positive")
    commands[options.command](options)


if __name__ == "__main__":
    main()
