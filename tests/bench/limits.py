"""Time slices, elections and a second team's latency while one team works at the documented limits.

Each case has three new servers with default timing. Four connections first send plain reads, and then
the case's requests. Meanwhile, the second team reads a key in its namespace 200 times a second.
"""

import argparse
import concurrent.futures
import contextlib
import dataclasses
import itertools
import multiprocessing
import pathlib
import re
import resource
import statistics
import time
from collections.abc import Callable
from typing import NamedTuple

import limit_cases
import limit_cases_acl  # noqa: F401 (registers cases)
import limit_cases_agent  # noqa: F401
import limit_cases_catalog  # noqa: F401
import limit_cases_clients  # noqa: F401
import limit_cases_config  # noqa: F401
import limit_cases_federation  # noqa: F401
import limit_cases_kv  # noqa: F401
import limit_cases_mesh  # noqa: F401
import limit_cases_operations  # noqa: F401
import report
from deployment import Client, Datacenter, Failed, scratch
from limit_site import Request, Site

SLICE, ELECTIONS, SLOWDOWN = (report.Bound("at most", limit) for limit in (10, 0, 3))
CONNECTIONS, PROBE_INTERVAL = 4, 0.005
PROBED, PLAIN = "/v1/kv/probe?ns=second", "/v1/kv/plain?ns=first"


class Latency(NamedTuple):
    p99_ms: float  # from the planned start of each read, so it includes the connection's backlog
    slowest_ms: float  # from the actual start


@dataclasses.dataclass
class Result:
    task: str  # that had the longest slice
    slice_ms: float
    elections: int
    plain_p99_ms: float
    p99_ms: float
    slowest_ms: float
    long_slices: dict[str, float]

    def verdicts(self) -> list[str]:
        return [SLICE.verdict(self.slice_ms), ELECTIONS.verdict(self.elections),
                SLOWDOWN.verdict(self.p99_ms / self.plain_p99_ms)]


def probe(host: str, token: str | None, seconds: float, load_end: pathlib.Path) -> Latency:
    """It runs in a process of its own, so that the load does not delay it.

    It lasts `seconds`, and until the time in `load_end`, which is empty while the load runs.
    """
    client, times, began = Client(host, None, token), [], time.perf_counter()
    slowest = 0.0
    for number in itertools.count():
        # From the planned time, so that a stall counts for every request that it delays.
        planned = began + number * PROBE_INTERVAL
        if planned >= max(began + seconds, float(load_end.read_text() or "inf")):
            break
        time.sleep(max(0, planned - time.perf_counter()))
        sent = time.perf_counter()
        if (reply := client.request("GET", PROBED)).status != 200:
            raise Failed(f"the second team's read: {reply.status} {reply.body[:200]!r}")
        times.append(1000 * (time.perf_counter() - planned))
        slowest = max(slowest, 1000 * (time.perf_counter() - sent))
    return Latency(statistics.quantiles(times, n=100)[98], slowest)


def probe_during(site: Site, load: list[Request] | Callable[[], None], seconds: float) -> Latency:
    def repeat(requests: list[Request]) -> None:
        with site.client() as client:
            for request in itertools.cycle(requests):
                if probing.done():
                    return
                request.send(client)

    spawning = multiprocessing.get_context("spawn")
    with (site.client() as admin, concurrent.futures.ProcessPoolExecutor(1, spawning) as prober,
          concurrent.futures.ThreadPoolExecutor(CONNECTIONS) as pool):
        prober.submit(time.sleep, 0).result()
        load_end = scratch(site.stack) / "load-end"
        load_end.write_text("" if callable(load) else "0")
        probing = prober.submit(probe, admin.host, admin.token, seconds, load_end)
        if callable(load):
            try:
                load()
            finally:
                load_end.write_text(str(time.perf_counter()))
        else:
            list(pool.map(repeat, [load] * CONNECTIONS))
        return probing.result()


def read_metrics(datacenter: Datacenter) -> tuple[dict[str, float], int]:
    """The most CPU milliseconds in a slice by task, and the term."""
    slices: dict[str, float] = {}
    term = 0
    for server in datacenter.servers:
        with datacenter.client(server) as admin:
            metrics = admin.metrics()
        term = max(term, int(metrics["konsul_raft_term"]))
        for name, seconds in metrics.items():
            if task := re.fullmatch(r'konsul_longest_slice_cpu_seconds\{task="(.*)"\}', name):
                slices[task[1]] = max(slices.get(task[1], 0), 1000 * seconds)
    return slices, term


def run_case(case: limit_cases.Case, seconds: float) -> Result:
    with contextlib.ExitStack() as stack:
        site = Site(stack, Datacenter(stack, secure=case.secure, settings=case.settings))
        site.send(Request("PUT", "/v1/namespace", {"Name": name}) for name in ("first", "second"))
        site.send(Request("PUT", target, b"x") for target in (PROBED, PLAIN))
        first_term = read_metrics(site.datacenter)[1]
        plain = probe_during(site, [Request("GET", PLAIN)], min(seconds, 3))
        loaded = probe_during(site, case.fill(site), seconds)
        read_metrics(site.datacenter)  # a scrape is work, too
        slices, term = read_metrics(site.datacenter)
    task = max(slices, key=slices.__getitem__)
    long_slices = {name: round(ms, 1) for name, ms in slices.items() if ms > SLICE.limit / 2}
    return Result(task, slices[task], term - first_term, plain.p99_ms, *loaded, long_slices)


def measure(options: argparse.Namespace) -> report.Outcome:
    hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
    results, rows, verdicts = {}, [], []
    for name in options.case or limit_cases.CASES:
        case = limit_cases.CASES[name]
        try:
            result = results[name] = run_case(case, options.seconds)
        except (Failed, OSError, AssertionError) as error:
            verdicts.append(report.FAILED)
            rows.append([f"`{name}`", case.about, str(error), "", "", "", report.marked(report.FAILED)])
            continue
        verdicts += result.verdicts()
        verdict = report.MISSED if report.MISSED in result.verdicts() else report.MET
        rows.append([f"`{name}`", case.about, f"{result.slice_ms:.1f}, `{result.task}`",
                     str(result.elections), f"{result.p99_ms:.1f}; {result.plain_p99_ms:.1f}",
                     f"{result.slowest_ms:.0f}", report.marked(verdict)])
    head = ["Case", "Limits", "Longest slice, CPU ms", "Elections", "p99, ms; with plain reads",
            "Slowest read, ms", "Verdict"]
    return report.Outcome([report.table(head, rows, options.markdown)], results, verdicts)


def main(arguments: list[str]) -> int:
    parser = report.parser_for("limits", __doc__)
    parser.add_argument("--case", action="append", choices=list(limit_cases.CASES),
                        help="may be repeated (default: all)")
    parser.add_argument("--seconds", type=report.positive, default=12, help="of each load (default 12)")
    return report.conclude(measure, parser.parse_args(arguments))
