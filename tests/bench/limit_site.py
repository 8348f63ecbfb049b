"""The servers of one case of limits.py, and the means to fill them."""

import concurrent.futures
import contextlib
import dataclasses
import itertools
import json
import socket
import threading
import time
from collections.abc import Iterable, Iterator
from typing import Any

import dataset
from deployment import HTTP_PORT, Client, Datacenter, Failed, Server, wait_until

WRITERS, BULK_WRITERS, RETRIES_MAX, TXN_OPERATIONS, TIMEOUT = 8, 128, 20, 128, 120


@dataclasses.dataclass
class Request:
    method: str
    target: str
    body: Any = None  # bytes, or a value for JSON
    token: str = ""
    accept: str = "*/*"
    headers: dict[str, str] = dataclasses.field(default_factory=dict)

    def __post_init__(self) -> None:
        if self.body is not None and not isinstance(self.body, bytes):
            self.body = json.dumps(self.body, separators=(",", ":")).encode()

    def head(self) -> bytes:
        token = f"X-Consul-Token: {self.token}\r\n" if self.token else ""
        length = f"Content-Length: {len(self.body)}\r\n" if self.body else ""
        return f"{self.method} {self.target} HTTP/1.1\r\nHost: localhost\r\n{token}{length}\r\n".encode()

    def send(self, client: Client) -> bytes:
        """Anything but success ends the case, because a refusal would be cheap."""
        headers = {"Content-Type": "application/json", "Accept": self.accept, **self.headers}
        if self.token:
            headers["X-Consul-Token"] = self.token
        for _ in range(RETRIES_MAX):
            reply = client.request(self.method, self.target, self.body, headers)
            if reply.status not in (429, 500, 503):
                break
            time.sleep(0.2)
        if reply.status != 200 or reply.body.startswith(b'{"errors"'):
            raise Failed(f"{self.method} {self.target[:60]}: {reply.status} {reply.body[:200]!r}")
        return bytes(reply.body)


class Site:
    """All requests go to the leader, or to the given agent."""

    def __init__(self, stack: contextlib.ExitStack, datacenter: Datacenter,
                 agent: Server | None = None) -> None:
        self.stack, self.datacenter, self.leader = stack, datacenter, agent or datacenter.leader()

    def client(self) -> contextlib.closing[Client]:
        with self.datacenter.client(self.leader) as admin:
            client = Client(admin.host, None, admin.token)
        client.timeout = TIMEOUT
        return contextlib.closing(client)

    def call(self, method: str, target: str, body: Any = None) -> Any:
        with self.client() as client:
            return json.loads(Request(method, target, body).send(client) or "null")

    def send(self, requests: Iterable[Request]) -> None:
        """Concurrently, so in no order."""
        lock, pending = threading.Lock(), iter(requests)

        def write(_: int) -> None:
            with self.client() as client:
                while True:
                    with lock:
                        request = next(pending, None)
                    if request is None:
                        return
                    request.send(client)

        with concurrent.futures.ThreadPoolExecutor(WRITERS) as pool:
            list(pool.map(write, range(WRITERS)))

    def send_many(self, requests: Iterable[Request]) -> None:
        """A faster `send` for requests with small responses. It ignores their `accept` and `headers`."""
        with self.client() as client, contextlib.ExitStack() as stack:
            links = [stack.enter_context(socket.create_connection((self.leader.host, HTTP_PORT), TIMEOUT))
                     for _ in range(BULK_WRITERS)]
            readers = [stack.enter_context(link.makefile("rb")) for link in links]
            for batch in itertools.batched(requests, BULK_WRITERS, strict=False):
                for link, request in zip(links, batch, strict=False):
                    request.token = request.token or client.token
                    link.sendall(request.head() + (request.body or b""))
                for reader, request in zip(readers, batch, strict=False):
                    status, length = reader.readline(), 0
                    while line := reader.readline().strip():
                        if line.startswith(b"Content-Length:"):
                            length = int(line.split()[1])
                    reader.read(length)
                    if not status.startswith(b"HTTP/1.1 200"):
                        request.send(client)

    def transact(self, operations: Iterator[str], space: str = "default") -> None:
        batches = iter(lambda: ",".join(itertools.islice(operations, TXN_OPERATIONS)), "")
        self.send(Request("PUT", f"/v1/txn?ns={space}", f"[{batch}]".encode()) for batch in batches)

    def add_services(self, count: int, space: str = "default") -> None:
        """Each has one instance, with a passing check."""
        self.transact(dataset.nodes(100))
        self.transact(dataset.instances((n % 100, f"s{n}") for n in range(count)), space)

    def expect(self, target: str, count: int) -> None:
        """Ends the case unless the list has that length, so that it cannot miss its limit unnoticed."""
        if (found := len(self.call("GET", target))) != count:
            raise Failed(f"GET {target[:60]}: {found} items instead of {count}")

    def metric(self, name: str) -> float:
        with self.client() as client:
            return float(client.metrics().get(name, 0))

    def await_metric(self, name: str, least: int) -> None:
        wait_until(f"{name} to reach {least}", lambda: self.metric(name) >= least)

    def hold(self, requests: Iterable[Request]) -> list[socket.socket]:
        """Sends each request on a connection of its own, which stays open until the case ends."""
        return [self._open(request) for request in requests]

    def _open(self, request: Request) -> socket.socket:
        connection = self.stack.enter_context(socket.create_connection((self.leader.host, HTTP_PORT)))
        connection.sendall(request.head())
        return connection
