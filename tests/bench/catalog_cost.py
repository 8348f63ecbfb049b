#!/usr/bin/env python3
"""Measures a server's CPU time per operation on a small and a large catalog, and prints the ratio.

Every node has one instance of `web` with one check. No response grows with the catalog, so the cost should
not either. After each operation the processes finish their background work before the next one starts. The
first two operations of a row fill caches and are not counted; CPU time used while idle is subtracted.
"""

import argparse
import contextlib
import functools
import sys
import time
from collections.abc import Callable

import dataset
import report
from deployment import Datacenter, Failed, Server, cpu_seconds, settle

BOUND = report.Bound("at most", 2)
TAIL_SECONDS = 0.2  # for work that is deferred, such as a table commit


class Catalog:
    """One server with `size` nodes. The methods are the operations; each takes a sequence number."""

    def __init__(self, stack: contextlib.ExitStack, size: int) -> None:
        self.size = size
        self.datacenter = Datacenter(stack, size=1)
        self.server = self.datacenter.leader()
        self.api = stack.enter_context(self.datacenter.client(self.server))
        self.api.call("POST", "/v1/query", {"Name": "web", "Service": {"Service": "web"}})
        dataset.load(self.datacenter, dataset.nodes(size))
        dataset.load(self.datacenter, dataset.instances((number, "web") for number in range(size)))

    @functools.cached_property
    def agent(self) -> Server:
        return self.datacenter.add_agents(1)[0]

    def register(self, number: int) -> None:
        self.api.call("PUT", "/v1/catalog/register", dataset.node(self.size + number))

    def change(self, number: int) -> None:
        """Fails a check, or restores the one that failed last."""
        node = number // 2 * 7919 % self.size
        self.api.call("PUT", "/v1/catalog/register", {
            **dataset.node(node), "Check": dataset.check(node, "web", ("critical", "passing")[number % 2])})

    def services(self, number: int) -> None:
        self.api.call("PUT", "/v1/catalog/register", {**dataset.node(0), "Service": {
            "Service": "web", "Tags": [f"t{number}"], "Port": 8080}})
        if f"t{number}" not in self.api.call("GET", "/v1/catalog/services")["web"]:
            raise Failed("/v1/catalog/services lacks the new tag")

    def critical(self, number: int) -> None:
        self.change(number)
        if len(self.api.call("GET", "/v1/health/state/critical")) != 1 - number % 2:
            raise Failed("/v1/health/state/critical does not show the change")

    def prepared(self, _: int) -> None:
        dataset.lookup(self.server.host, "web.query.consul")

    def dns(self, number: int, host: str = "") -> None:
        self.change(number)
        settle(self.datacenter.pids())
        dataset.lookup(host or self.server.host, "web.service.consul")

    def agent_dns(self, number: int) -> None:
        self.dns(number, self.agent.host)


ROWS: dict[str, tuple[str, Callable[[Catalog, int], None]]] = {
    "register": ("Register a node with an ID", Catalog.register),
    "services": ("One change, then `/v1/catalog/services`", Catalog.services),
    "critical": ("One change, then `/v1/health/state/critical`", Catalog.critical),
    "query": ("One DNS lookup of a prepared query", Catalog.prepared),
    "dns": ("One check change while DNS serves the service", Catalog.dns),
    "agent-dns": ("The same with DNS on a client agent", Catalog.agent_dns),
}


def cost(catalog: Catalog, operation: Callable[[Catalog, int], None], operations: int,
         seconds: float) -> list[float]:
    """Milliseconds of CPU time per operation, for the server and then the agent, if there is one."""
    def run(number: int) -> None:
        for each in (number, number + 1):  # in pairs, which leave all checks passing
            operation(catalog, each)
            settle(catalog.datacenter.pids())

    def sample() -> tuple[float, list[float]]:
        time.sleep(TAIL_SECONDS)
        return time.monotonic(), [cpu_seconds([pid]) for pid in catalog.datacenter.pids()]

    run(0)
    (start, first), (begin, before), count = sample(), sample(), 0
    while count < operations and (count == 0 or time.monotonic() < begin + seconds):
        count += 2
        run(count)
    (end, after), (stop, last) = sample(), sample()
    idle = [min((b - f) / (begin - start), (z - a) / (stop - end))
            for f, b, a, z in zip(first, before, after, last, strict=True)]
    return [1000 * (a - b - rate * (end - begin)) / count
            for a, b, rate in zip(after, before, idle, strict=True)]


def costs(size: int, options: argparse.Namespace) -> dict[str, float]:
    """By the title of the row. Each DNS row has its own server, since a served name stays subscribed."""
    found: dict[str, float] = {}
    for group in (["register", "services", "critical", "query"], ["dns"], ["agent-dns"]):
        if rows := [row for row in group if row in options.rows]:
            with contextlib.ExitStack() as stack:
                catalog = Catalog(stack, size)
                for row in rows:
                    title, operation = ROWS[row]
                    each = cost(catalog, operation, options.operations, options.seconds)
                    titles = [title] if len(each) == 1 else [f"{title}: server", f"{title}: agent"]
                    found.update(zip(titles, each, strict=True))
    return found


def measure(options: argparse.Namespace) -> report.Outcome:
    small, large = (costs(size, options) for size in options.nodes)
    rows, verdicts = [], []
    for title in small:
        # On a busy machine, idle time can be overestimated by more than a cheap operation costs.
        ratio = large[title] / small[title] if min(small[title], large[title]) > 0 else None
        verdicts.append(BOUND.verdict(ratio) if ratio else report.NOT_MEASURED)
        rows.append([title, *map(report.figure, (small[title], large[title], ratio)),
                     report.marked(verdicts[-1])])
    head = ["CPU time per operation, ms", *(f"{size:,} nodes" for size in options.nodes), "Ratio",
            str(BOUND).capitalize()]
    data = {"nodes": options.nodes, "cpu_ms": {title: [small[title], large[title]] for title in small}}
    return report.Outcome([report.table(head, rows, options.markdown)], data, verdicts)


def main(arguments: list[str]) -> int:
    parser = report.parser_for("catalog", __doc__)
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=list(ROWS), help="default: all")
    parser.add_argument("--nodes", nargs=2, type=report.positive, default=[2000, 20_000],
                        help="default: 2000 20000")
    parser.add_argument("--operations", type=report.positive, default=100,
                        help="per row and size (default 100)")
    parser.add_argument("--seconds", type=float, default=3, help="time limit per row and size (default 3)")
    return report.conclude(measure, parser.parse_args(arguments))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
