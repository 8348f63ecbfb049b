"""Latency of a timeline over 100,000 retained changes: of 100 services, and all of one service."""

import argparse
import contextlib
import json
import statistics
import time
from collections.abc import Iterator

import dataset
import report
from deployment import Datacenter, Failed

NODES = 200  # more than a transaction has operations, so that none changes a row twice


def changes(services: int) -> Iterator[str]:
    """60,000 of keys, 24,000 of definitions and 16,000 of health, which is all that is retained."""
    for i in range(100_000):
        node, turn = i % NODES, i // NODES
        name = f"s{node % services}"
        if turn % 25 < 15:
            yield json.dumps({"KV": {"Verb": "set", "Key": f"config/{name}/{i}"}})
        elif turn % 25 < 21:
            service = {"Service": name, "Port": turn}
            yield json.dumps(
                {"Service": {"Verb": "set", "Node": dataset.node_name(node), "Service": service}}
            )
        else:
            check = dataset.check(node, name, "passing" if turn % 25 % 2 else "critical")
            yield json.dumps({"Check": {"Verb": "set", "Check": check}})


def measure(_: argparse.Namespace) -> report.Outcome:
    lines, medians, verdicts = [], {}, []
    for services in (100, 1):
        with contextlib.ExitStack() as stack:
            site = Datacenter(stack)
            client = stack.enter_context(site.client(site.leader()))
            client.call("PUT", "/v1/history/rules?prefix=config/", {})
            dataset.load(site, dataset.nodes(NODES))
            dataset.load(site, changes(services), writers=1)
            times = []
            for _run in range(50):
                began = time.perf_counter()
                reply = client.request("GET", "/v1/timeline/s0")
                times.append(1000 * (time.perf_counter() - began))
                if reply.status != 200 or not json.loads(reply.body)["Causes"]:
                    raise Failed(f"no causes: {reply.body[:200]!r}")
        median = medians[str(services)] = statistics.median(times)
        verdicts.append(report.Bound("under", 100).verdict(median))
        lines.append(
            f"Services: {services}; median {median:.0f} ms, at most {max(times):.0f}: {verdicts[-1]}"
        )
    return report.Outcome(lines, medians, verdicts)


def main(arguments: list[str]) -> int:
    return report.conclude(measure, report.parser_for("timeline", __doc__).parse_args(arguments))
