"""Events of a production cluster, on three servers of Konsul and then of Consul.

watchers  One check changes while many blocking queries watch its service of 10 instances.
deploy    Every instance of 50 services is replaced, while 10 blocking queries watch each service.

Watchers accept gzip, as Go's HTTP client does, and are all connected to the leader.
"""

import argparse
import concurrent.futures
import contextlib
import gzip
import http.client
import resource
import select
import socket
import time

import dataset
import report
from deployment import HTTP_PORT, PROBLEMS, Datacenter, Failed, cpu_seconds, settle
from report import Bound, Cell, figure

TIMEOUT = 120
SERVICES, WATCHERS_EACH, DEPLOYERS = 50, 10, 8
ROWS = [("watchers", "ms", "One change, until the last watcher has it, ms"),
        ("watchers", "cpu_ms", "Server CPU for that, ms"),
        ("deploy", "ms", "Rolling deploy, until every watcher has its result, ms"),
        ("deploy", "cpu_ms", "Server CPU for that, ms"),
        ("deploy", "responses", "Responses to watchers")]


class Watchers:
    """A blocking query for each of `services`, each on its own connection."""

    def __init__(self, stack: contextlib.ExitStack, host: str, services: list[str]) -> None:
        self.epoll = stack.enter_context(select.epoll())
        self.connections: dict[int, tuple[socket.socket, str]] = {}
        self.latest: dict[int, tuple[str, bytes]] = {}  # index and body
        for service in services:
            connection = stack.enter_context(socket.create_connection((host, HTTP_PORT), TIMEOUT))
            fd = connection.fileno()
            self.connections[fd], self.latest[fd] = (connection, service), ("0", b"")
            self.epoll.register(fd, 0)
            self.ask(fd)
            self.renew(fd)

    def ask(self, fd: int) -> None:
        connection, service = self.connections[fd]
        connection.sendall(f"GET /v1/health/service/{service}?index={self.latest[fd][0]}&wait=10m "
                           "HTTP/1.1\r\nHost: a\r\nAccept-Encoding: gzip\r\n\r\n".encode())
        self.epoll.modify(fd, select.EPOLLIN | select.EPOLLONESHOT)

    def renew(self, fd: int) -> None:
        """Reads a response, and sends the next query."""
        response = http.client.HTTPResponse(self.connections[fd][0])
        response.begin()
        if response.status != 200:
            raise Failed(f"a watcher got {response.status} {response.read()[:200]!r}")
        self.latest[fd] = response.headers["X-Consul-Index"], response.read()
        self.ask(fd)

    def all_have(self, text: bytes, count: int) -> bool:
        bodies = {body for _, body in self.latest.values()}
        return all((body if body.startswith(b"[") else gzip.decompress(body)).count(text) == count
                   for body in bodies)


def watchers(stack: contextlib.ExitStack, site: Datacenter, options: argparse.Namespace, cell: Cell) -> None:
    """A response fits into one packet, so it has arrived when its socket is readable."""
    dataset.load(site, dataset.instances((node, "web") for node in range(10)))
    herd = Watchers(stack, site.leader().host, ["web"] * options.watchers)
    writer = stack.enter_context(site.client(site.leader()))
    for number in range(options.runs):
        settle(site.pids(), 0.2, 10)
        output, ready = f"change {number}", 0
        cpu, begin = cpu_seconds(site.pids()), time.monotonic()
        dataset.set_check(writer, dataset.check(0, "web") | {"Output": output})
        while ready < options.watchers:
            time.sleep(0.001)
            ready += len(herd.epoll.poll(0, options.watchers))
            if time.monotonic() > begin + TIMEOUT:
                raise Failed(f"only {ready} watchers got a response")
        cell.runs.append({"ms": 1000 * (time.monotonic() - begin),
                          "cpu_ms": 1000 * (cpu_seconds(site.pids()) - cpu)})
        for fd in herd.connections:
            herd.renew(fd)
        if not herd.all_have(output.encode(), 1):
            raise Failed("a watcher's response lacks the change")


def deploy(stack: contextlib.ExitStack, site: Datacenter, options: argparse.Namespace, cell: Cell) -> None:
    each, leader = max(1, options.instances // SERVICES), site.leader()
    names = [f"app-{number}" for number in range(SERVICES)]
    placements = [(node, name) for node in range(each) for name in names]
    dataset.load(site, dataset.instances(placements))
    herd = Watchers(stack, leader.host, names * WATCHERS_EACH)

    def replace(deployer: int) -> None:
        with site.client(leader) as client:
            for node, name in placements[deployer::DEPLOYERS]:
                client.call("PUT", "/v1/catalog/register", dataset.node(node) | {
                    "Service": {"ID": f"{name}-v2", "Service": name, "Port": 8081},
                    "Check": dataset.check(node, f"{name}-v2")})
                client.call("PUT", "/v1/catalog/deregister",
                            {"Node": dataset.node_name(node), "ServiceID": name})

    settle(site.pids(), 0.2, 10)
    cpu, begin, responses = cpu_seconds(site.pids()), time.monotonic(), 0
    with concurrent.futures.ThreadPoolExecutor(DEPLOYERS) as pool:
        jobs = [pool.submit(replace, number) for number in range(DEPLOYERS)]
        while not (all(job.done() and job.result() is None for job in jobs) and
                   herd.all_have(b'"Port":8081', each) and herd.all_have(b'"Port":8080', 0)):
            for fd, _ in herd.epoll.poll(0.01):
                herd.renew(fd)
                responses += 1
            if time.monotonic() > begin + 10 * TIMEOUT:
                raise Failed("the watchers did not see the end of the deploy")
    cell.runs.append({"ms": 1000 * (time.monotonic() - begin), "responses": responses,
                      "cpu_ms": 1000 * (cpu_seconds(site.pids()) - cpu)})


EVENTS = {"watchers": watchers, "deploy": deploy}


def measure(options: argparse.Namespace) -> report.Outcome:
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    cells = {event: {name: Cell() for name in options.systems} for event in options.events}
    for event, by_system in cells.items():
        for name, cell in by_system.items():
            try:
                with contextlib.ExitStack() as stack:
                    site = Datacenter(stack, name)
                    dataset.load(site, dataset.nodes(max(10, options.instances // SERVICES)))
                    EVENTS[event](stack, site, options, cell)
            except PROBLEMS as error:
                cell.void(error)
    verdicts = [report.FAILED for each in cells.values() for cell in each.values() if cell.failed]
    rows = [[title, *(cell.spread(metric) for cell in cells[event].values())]
            for event, metric, title in ROWS if event in cells]
    blocks = [report.table(["", *(name.capitalize() for name in options.systems)], rows, options.markdown)]
    if taken := cells.get("watchers", {}).get("konsul", Cell()).median("ms"):
        verdicts.append(Bound("at most", 100).verdict(taken))
        blocks.append(f"{figure(options.watchers)} watchers within 100 ms: {verdicts[-1]}")
    return report.Outcome(blocks, cells, verdicts)


def main(arguments: list[str]) -> int:
    parser = report.parser_for("events", __doc__)
    parser.add_argument("--events", nargs="+", choices=EVENTS, default=list(EVENTS))
    parser.add_argument("--systems", nargs="+", choices=["konsul", "consul"], default=["konsul", "consul"])
    parser.add_argument("--watchers", type=report.positive, default=10_000, help="default: 10000")
    parser.add_argument("--instances", type=report.positive, default=5000, help="default: 5000")
    parser.add_argument("--runs", type=report.positive, default=5, help="changes for watchers (default 5)")
    return report.conclude(measure, parser.parse_args(arguments))
