"""Runs Konsul and the installed peers alternately, and prints ratios and a chart.

All systems are started and loaded first. For each workload they then take turns, after a warm-up of one
second. docs/performance.md describes the method.

Other benchmarks, each with its own --help:
agents, catalog, keys, failover, cache, sizing, xds, proxies, events.
"""

import argparse
import contextlib
import dataclasses
import itertools
import os
import sys
from collections.abc import Iterator

import report
import systems
from deployment import PROBLEMS, cpu_seconds, memory_bytes, program, settle, thread_seconds
from report import Bound, Cell, figure

NAMES = {"konsul": "Konsul", "threads": "2 I/O threads", "baseline": "Baseline", "consul": "Consul",
         "etcd": "etcd", "unbound": "Unbound", "floor": "Floor", "epoll": "Bare epoll",
         "uring": "Bare io_uring"}
METRICS = {"rate": "throughput", "p50_ms": "p50", "p99_ms": "p99", "mib": "memory", "servers_us": "CPU time"}
THIRD = Bound("at most", 1 / 3, "1/3")

Target = tuple[str, str, Bound | None]  # peer, metric, and the bound of Konsul's ratio to the peer
CONSUL: list[Target] = [("consul", "servers_us", Bound("at most", 1 / 6, "1/6")),
                        ("threads", "servers_us", Bound("at least", 1 / 1.2, "1/1.2"))]
PLAIN: list[Target] = [*CONSUL, ("baseline", "servers_us", Bound("under", 1))]
ONE_CLIENT: list[Target] = [("threads", "p50_ms", Bound("at least", 1 / 1.1, "1/1.1"))]
BARE: list[Target] = [("epoll", "servers_us", Bound("at most", 1.5)), ("uring", "servers_us", None)]
ETCD: list[Target] = [("etcd", "servers_us", None), ("etcd", "p99_ms", THIRD)]
UNBOUND: list[Target] = [("unbound", "rate", Bound("at least", 1))]


@dataclasses.dataclass(frozen=True)
class Key:
    """What is measured: one workload on one system."""

    system: str
    workload: str
    secure: bool


@dataclasses.dataclass
class Row:
    title: str
    workload: str
    targets: list[Target]
    secure: bool = False

    def systems(self) -> list[str]:
        return list(dict.fromkeys(["konsul", *(peer for peer, _, _ in self.targets)]))

    def key(self, system: str) -> Key:
        """etcd always multiplexes, so one measurement of it serves two rows."""
        return Key(system, self.workload.removesuffix("-h2" if system == "etcd" else ""), self.secure)


ROWS = {row.workload: row for row in (
    Row("Put", "put", PLAIN + ETCD),
    Row("Consistent get", "get", PLAIN + ETCD + BARE),
    Row("Healthy instances", "health", PLAIN),
    Row("Healthy instances, client agent", "agent", PLAIN),
    Row("DNS SRV", "dns", PLAIN))}
ROWS |= {f"{name}-tls": Row(f"{row.title}, TLS and ACLs", name, CONSUL, secure=True)
         for name, row in ROWS.items()}
ROWS |= {row.workload: row for row in (
    Row("Healthy instances, gzip", "health-gzip", PLAIN),
    Row("Healthy instances, 100 changes a second", "health-changing", PLAIN),
    Row("DNS SRV, 100 changes a second", "dns-changing", PLAIN),
    Row("Put, 1 client", "put-1", [*PLAIN, *ONE_CLIENT, ("etcd", "rate", None),
                                   ("floor", "p50_ms", Bound("at most", 1.6))]),
    Row("Consistent get, 1 client", "get-1", ONE_CLIENT),
    Row("Put, multiplexed", "put-h2", ETCD),
    Row("Consistent get, multiplexed", "get-h2", ETCD),
    Row("DNS A, 10 answers", "dns-a", UNBOUND),
    Row("DNS SRV, 10 answers", "dns-srv", UNBOUND),
    Row("Resident memory, MiB", "memory", [("consul", "mib", Bound("under", 0.5))]))}
# Memory is taken before any load. Reads precede writes, which leave work behind; a client agent joins last.
ORDER = ["memory", "get", "get-1", "get-h2", "health", "health-gzip", "dns", "dns-a", "dns-srv",
         "health-changing", "dns-changing", "put-1", "put", "put-h2", "agent"]


def timed(pids: list[int], run: systems.Run, seconds: int, warm_up: bool = True) -> dict[str, float]:
    """The metrics of one run."""
    settle(pids, 0.1, 2)
    if warm_up:
        run(1)
    before, earlier = cpu_seconds(pids), thread_seconds(pids)
    load = run(seconds)
    threads = {key: now - earlier.get(key, 0) for key, now in thread_seconds(pids).items()}
    busiest = max(threads, key=threads.__getitem__)
    its_process = sum(used for (pid, _), used in threads.items() if pid == busiest[0])
    per_request = 1e6 * load.seconds / (load.seconds + load.warm_up_seconds) / load.requests
    metrics = {"rate": load.requests / load.seconds, "p50_ms": load.p50_ms, "p99_ms": load.p99_ms,
               "servers_us": per_request * (cpu_seconds(pids) - before),
               "thread_us": per_request * threads[busiest],
               "thread_percent": 100 * threads[busiest] / its_process,
               "generator_us": per_request * load.generator_seconds}
    return {name: value for name, value in metrics.items() if value is not None}


@contextlib.contextmanager
def voiding(*cells: Cell) -> Iterator[None]:
    try:
        yield
    except PROBLEMS as error:
        print(f"  {error}", file=sys.stderr)
        for cell in cells:
            cell.void(error)


def alternate(cells: dict[Key, Cell], running: dict[str, systems.System],
              options: argparse.Namespace) -> None:
    """Measures one workload. The machine's speed drifts within seconds, so the systems take short turns."""
    runs: dict[Key, systems.Run] = {}
    for number, (key, cell) in itertools.product(range(options.runs), cells.items()):
        if cell.problem:
            continue
        system = running[key.system]
        with voiding(cell):
            if key.workload == "memory":
                cell.runs.append({"mib": max(map(memory_bytes, system.pids())) / 2**20})
                continue
            if number == 0:
                runs[key] = system.prepare(key.workload)
            cell.runs.append(timed(system.pids(), runs[key], options.seconds, warm_up=number == 0))


def collect(rows: list[Row], options: argparse.Namespace) -> dict[Key, Cell]:
    cells = {row.key(name): Cell() for row in rows for name in row.systems() if name in options.systems}
    for secure in (False, True):
        due, running = {key: cell for key, cell in cells.items() if key.secure == secure}, {}
        with contextlib.ExitStack() as stack:
            for name in dict.fromkeys(key.system for key in due):
                with voiding(*(cell for key, cell in due.items() if key.system == name)):
                    running[name] = systems.start(stack, name, secure)
            for workload in sorted({key.workload for key in due}, key=ORDER.index):
                print(f"{workload}{'-tls' * secure}", file=sys.stderr)
                os.sync()
                alternate({key: due[key] for key in due if key.workload == workload}, running, options)
    return cells


def present(rows: list[Row], cells: dict[Key, Cell], options: argparse.Namespace) -> report.Outcome:
    results, ratios, judged, bars = [], [], [], []
    for row in rows:
        own = {NAMES[name]: cells[row.key(name)] for name in row.systems() if row.key(name) in cells}
        for index, (name, cell) in enumerate(own.items()):
            results.append([row.title * (index == 0), name,
                            cell.spread("mib" if row.workload == "memory" else "rate"),
                            *(figure(cell.median(metric))
                              for metric in ("p50_ms", "p99_ms", "servers_us", "thread_us", "thread_percent",
                                             "generator_us"))])
        if group := [(name, rate) for name, cell in own.items() if (rate := cell.median("rate"))]:
            bars.append((row.title, group))
        for index, (peer, metric, bound) in enumerate(row.targets):
            ratio, verdict = report.compare(own.get("Konsul", Cell()), own.get(NAMES[peer], Cell()), metric,
                                            bound)
            judged.append({"row": row.title, "peer": peer, "metric": metric, "ratio": ratio,
                           "target": str(bound or ""), "verdict": verdict})
            ratios.append([row.title * (index == 0), f"{NAMES[peer]}, {METRICS[metric]}", figure(ratio),
                           str(bound or ""), report.marked(verdict)])
    blocks = [report.table(["Workload", "System", "Per second: median (range)", "p50, ms", "p99, ms",
                            "Server CPU, µs", "Busiest thread, µs", "% of its process", "Generator CPU, µs"],
                           results, options.markdown),
              report.table(["Workload", "Compared with", "Konsul's ratio", "Target", "Verdict"], ratios,
                           options.markdown)]
    if bars:
        chart = options.json.with_suffix(".svg")
        chart.write_text(report.svg_chart("Requests per second, 64 clients unless stated", bars))
        blocks += [report.text_chart(bars)] * (not options.markdown) + [f"Chart: {chart}"]
    data = {"seconds": options.seconds, "cores": len(os.sched_getaffinity(0)), "targets": judged,
            "measurements": [vars(key) | vars(cell) for key, cell in cells.items()]}
    verdicts = [str(each["verdict"]) for each in judged]
    return report.Outcome(blocks, data, verdicts)


def measure(options: argparse.Namespace) -> report.Outcome:
    if "konsul" in options.systems:
        program("konsul")
    rows = [row for name, row in ROWS.items() if name in options.rows]
    return present(rows, collect(rows, options), options)


def main(arguments: list[str]) -> int:
    parser = report.parser_for("compare", __doc__)
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=list(ROWS), metavar="ROW",
                        help="default: all of" + "".join(f"\n{name:16}{ROWS[name].title}" for name in ROWS))
    parser.add_argument("--systems", nargs="+", choices=NAMES, default=list(NAMES), metavar="SYSTEM",
                        help=f"default: all of {' '.join(NAMES)}")
    parser.add_argument("--seconds", type=report.positive, default=1, help="length of a run (default 1)")
    parser.add_argument("--runs", type=report.positive, default=7, help="rounds (default 7)")
    return report.conclude(measure, parser.parse_args(arguments))
