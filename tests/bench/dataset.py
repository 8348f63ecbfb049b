"""Catalogs and keys for benchmarks, loaded through /v1/txn, and a DNS client to check what is served."""

import base64
import concurrent.futures
import itertools
import json
import socket
import struct
import threading
import time
from collections.abc import Iterable, Iterator
from typing import Any

from deployment import DNS_PORT, Client, Datacenter, Failed

VALUE = b"x" * 256
RETRIES_MAX = 20
TYPES = {"A": 1, "SRV": 33}
KEY = "bench/%08d"


def node_name(number: int) -> str:
    return f"node-{number}"


def node_address(number: int) -> str:
    return socket.inet_ntoa(((10 << 24) + number + 1).to_bytes(4, "big"))


def node(number: int) -> dict[str, Any]:
    """The ID is scattered as a random one would be."""
    return {"ID": f"{number * 2654435761 % (1 << 32):08x}-0000-4000-8000-{number:012x}",
            "Node": node_name(number), "Address": node_address(number)}


def check(number: int, service: str, status: str = "passing") -> dict[str, Any]:
    return {"Node": node_name(number), "CheckID": f"service:{service}", "Name": "HTTP check",
            "ServiceID": service, "Status": status, "Output": "HTTP GET /health: 200 OK"}


def set_check(client: Client, changed: dict[str, Any]) -> None:
    client.call("PUT", "/v1/txn", [{"Check": {"Verb": "set", "Check": changed}}])


def nodes(count: int) -> Iterator[str]:
    """None has serfHealth: the leader would remove it as a lost member."""
    return (json.dumps({"Node": {"Verb": "set", "Node": node(number)}}) for number in range(count))


def instances(placements: Iterable[tuple[int, str]]) -> Iterator[str]:
    """For each node number and service name: an instance, then its passing check."""
    for number, service in placements:
        yield json.dumps({"Service": {"Verb": "set", "Node": node_name(number), "Service": {
            "ID": service, "Service": service, "Tags": ["v1"], "Port": 8080}}})
        yield json.dumps({"Check": {"Verb": "set", "Check": check(number, service)}})


def keys(numbers: Iterable[int]) -> Iterator[str]:
    form = json.dumps({"KV": {"Verb": "set", "Key": KEY, "Value": base64.b64encode(VALUE).decode()}})
    return (form % number for number in numbers)


def load(datacenter: Datacenter, operations: Iterator[str], writers: int = 4) -> int:
    """Sends full transactions concurrently, and returns how often overload or an election forced a retry.

    Their size is even, so an instance stays with its check.
    """
    lock, leader = threading.Lock(), datacenter.leader()
    size = 64 if datacenter.name == "consul" else 128

    def write(_: int) -> int:
        retries = 0
        with datacenter.client(leader) as client:
            while True:
                with lock:
                    batch = ",".join(itertools.islice(operations, size))
                if not batch:
                    return retries
                for attempt in itertools.count():
                    reply = client.request("PUT", "/v1/txn", f"[{batch}]".encode())
                    if reply.status == 200:
                        break
                    if reply.status not in (429, 500, 503) or attempt == RETRIES_MAX:
                        raise Failed(f"PUT /v1/txn: {reply.status} {reply.body[:200]!r}")
                    retries += 1
                    time.sleep(0.5)

    with concurrent.futures.ThreadPoolExecutor(writers) as pool:
        try:
            return sum(pool.map(write, range(writers)))
        finally:
            operations = iter(())  # stops the writers after Ctrl-C


def lookup(host: str, name: str, kind: str = "A", edns: bool = False) -> tuple[int, int]:
    """The number of answers and the size of the response. Raises Failed unless there is an answer."""
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    query = struct.pack(">6H", 1, 0x100, 1, 0, 0, edns) + labels + struct.pack(">BHH", 0, TYPES[kind], 1)
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as connection:
        connection.settimeout(30)
        connection.connect((host, DNS_PORT))
        connection.send(query + struct.pack(">BHHIH", 0, 41, 4096, 0, 0) * edns)
        response = connection.recv(65536)
    _, flags, _, answers = struct.unpack_from(">4H", response)
    if flags & 15 or not answers:
        raise Failed(f"DNS lookup of {name}: rcode {flags & 15}, {answers} answers")
    return answers, len(response)
