"""Benchmarks of Konsul alone that take minutes: many keys, failover, and agent caching."""

import argparse
import contextlib
import functools
import itertools
import json
import os
import subprocess
import sys
import time
from collections.abc import Iterator
from typing import Any

import compare
import dataset
import generators
import report
from deployment import PROBLEMS, Datacenter, Failed, disk_bytes, memory_bytes, program, settle
from report import NOT_MEASURED, Bound, Cell, figure, marked

WORKLOADS = {"get": "Consistent gets per second", "put": "Puts per second"}
FAULTS = {"kill": ("Leader killed", Bound("under", 100)),
          "cut": ("Leader cut off silently", Bound("under", 300))}


def random_keys(datacenter: Datacenter, count: int, options: argparse.Namespace,
                seeds: Iterator[int]) -> dict[str, Cell]:
    def run(requests: generators.Requests, seconds: int) -> generators.Load:
        return generators.wrk(datacenter.directory, requests, 64, seconds, next(seeds))

    cells, target = {name: Cell() for name in WORKLOADS}, f"/v1/kv/{dataset.KEY}"
    for name, _ in itertools.product(WORKLOADS, range(options.runs)):
        url = datacenter.url(datacenter.leader())
        requests = (generators.Requests(url, target, count, "PUT", dataset.VALUE) if name == "put" else
                    generators.Requests(url, f"{target}?consistent", count))
        try:
            cells[name].runs.append(
                compare.timed(datacenter.pids(), functools.partial(run, requests), options.seconds))
        except PROBLEMS as error:
            cells[name].void(error)
        print(f"  {name}: {cells[name].spread('rate')}", file=sys.stderr)
    return cells


def measure_keys(options: argparse.Namespace) -> report.Outcome:
    program("wrk")
    counts, cells, costs, seeds = sorted(options.keys), [], [], itertools.count(1)
    with contextlib.ExitStack() as stack:
        datacenter, seconds, retries = Datacenter(stack), 0.0, 0
        for first, count in zip([0, *counts], counts, strict=False):
            print(f"Loading up to {count:,} keys", file=sys.stderr)
            begin = time.monotonic()
            retries += dataset.load(datacenter, dataset.keys(range(first, count)))
            seconds += time.monotonic() - begin
            settle(datacenter.pids(), 1, 60)
            os.sync()
            cells.append(random_keys(datacenter, count, options, seeds))
            leader = datacenter.leader()
            pid = leader.process.pid
            costs.append({"Load time, s": seconds, "Transactions retried while loading": retries,
                          "Leader's disk, MiB": disk_bytes(leader.data) / 2**20,
                          "Leader's resident memory, MiB": memory_bytes(pid) / 2**20,
                          "The same without mapped files": memory_bytes(pid, "RssAnon") / 2**20})
    bound, rows, verdicts = Bound("at least", 0.8), [], []
    for name, title in WORKLOADS.items():
        ratio, verdict = report.compare(cells[1][name], cells[0][name], "rate", bound)
        verdicts.append(verdict)
        rows += [[title, *(each[name].spread("rate") for each in cells), figure(ratio), marked(verdict)],
                 ["p99, ms", *(figure(each[name].median("p99_ms")) for each in cells), "", ""]]
    rows += [[title, *(figure(each[title]) for each in costs), "", ""] for title in costs[0]]
    verdicts.append(Bound("under", 512).verdict(costs[1]["The same without mapped files"]))
    rows[-1][-1] = f"under 512: {marked(verdicts[-1])}"
    head = ["", *(f"{count:,} keys" for count in counts), "Ratio", str(bound).capitalize()]
    return report.Outcome([report.table(head, rows, options.markdown)],
                          {"keys": counts, "runs": cells, "costs": costs}, verdicts)


def keys(arguments: list[str]) -> int:
    parser = report.parser_for("keys", (
        "Measures three servers with 64 clients that choose keys uniformly at random,\n"
        "then loads more keys and measures again. The default needs about 20 GB of disk."))
    parser.add_argument("--keys", nargs=2, type=report.positive, default=[1_000_000, 10_000_000],
                        help="default: 1000000 10000000")
    parser.add_argument("--seconds", type=report.positive, default=10, help="length of a run (default 10)")
    parser.add_argument("--runs", type=report.positive, default=3, help="runs per workload (default 3)")
    return report.conclude(measure_keys, parser.parse_args(arguments))


def konsul_bench(*arguments: str) -> dict[str, Any]:
    with subprocess.Popen([program("konsul-bench"), *arguments, "-format=json"], text=True,
                          stdout=subprocess.PIPE) as process:
        try:
            output = process.communicate()[0]
        finally:
            process.terminate()  # not SIGKILL: it stops its servers
    if process.returncode:
        raise Failed(f"konsul-bench {arguments[0]} exited with {process.returncode}: {output[:200]}")
    result: dict[str, Any] = json.loads(output)
    return result


def failover_verdict(how: str, result: dict[str, Any]) -> str:
    """Without network namespaces, konsul-bench pauses the leader instead of cutting it off."""
    return FAULTS[how][1].verdict(result["first_write"]["p99_ms"]) if result["how"] == how else NOT_MEASURED


def measure_failover(options: argparse.Namespace) -> report.Outcome:
    results = {how: konsul_bench("failover", f"-how={how}", f"-rounds={options.rounds}")
               for how in options.how}
    verdicts = {how: failover_verdict(how, result) for how, result in results.items()}
    rows = [[FAULTS[how][0] if result["how"] == how else "Leader paused", str(result["rounds"]),
             *(figure(result["first_write"][name]) for name in ("p50_ms", "p99_ms", "max_ms")),
             str(FAULTS[how][1]), marked(verdicts[how])] for how, result in results.items()]
    head = ["Fault", "Rounds", "p50, ms", "p99, ms", "Maximum, ms", "Target for p99", "Verdict"]
    return report.Outcome([report.table(head, rows, options.markdown)], results, list(verdicts.values()))


def failover(arguments: list[str]) -> int:
    parser = report.parser_for("failover", "Measures the time from a leader's failure to the next write.")
    parser.add_argument("--how", nargs="+", choices=FAULTS, default=list(FAULTS), help="default: both")
    parser.add_argument("--rounds", type=report.positive, default=100, help="per fault (default 100)")
    return report.conclude(measure_failover, parser.parse_args(arguments))


def cache_savings(result: dict[str, Any]) -> tuple[float, float | None]:
    """Percent of the servers' CPU time per response: of all of it, and of the part above idle."""
    def saved(idle: float) -> float:
        direct, cached = (max(0, result[f"{way}_percent"] - idle) / result[f"{way}_answers"]
                          for way in ("servers", "agent"))
        return float(100 * (1 - cached / direct))

    idle = result["idle_percent"]
    return saved(0), saved(idle) if result["servers_percent"] > idle else None


def measure_cache(options: argparse.Namespace) -> report.Outcome:
    result = konsul_bench("services", f"-instances={options.instances}", f"-askers={options.clients}",
                          "-waiting=1", "-changes=1")
    bound, (total, above_idle) = Bound("at least", 90), cache_savings(result)
    verdicts = [bound.verdict(total), NOT_MEASURED if above_idle is None else bound.verdict(above_idle)]
    rows = [["Idle, % of a core", f"{result['idle_percent']}", ""],
            [f"{options.clients} clients poll the servers, % of a core", f"{result['servers_percent']}", ""],
            ["They poll an agent with `?cached`, % of a core", f"{result['agent_percent']}", ""],
            ["Removed, % of all CPU time", figure(total), marked(verdicts[0])],
            ["Removed, % of the CPU time above idle", figure(above_idle), marked(verdicts[1])]]
    return report.Outcome([report.table(["CPU time of three servers", "Result", "At least 90%"], rows,
                                        options.markdown)], result, verdicts)


def cache(arguments: list[str]) -> int:
    parser = report.parser_for("cache", (
        "Measures how much server CPU time an agent's cache removes.\n"
        "Each client polls the healthy instances of one of 20 services, 20 times a second."))
    parser.add_argument("--instances", type=report.positive, default=100_000, help="default: 100000")
    parser.add_argument("--clients", type=report.positive, default=10, help="default: 10")
    return report.conclude(measure_cache, parser.parse_args(arguments))
