"""Runs Konsul and the installed peers alternately, and prints ratios and a chart.

In every round, each system in turn is started, loaded, measured and stopped, so that only one runs at a
time. Every measurement follows a warm-up of one second. docs/performance.md describes the method.

Other benchmarks, each with its own --help: catalog, keys, failover, cache, sizing.
"""

import argparse
import contextlib
import dataclasses
import os
import sys

import report
import systems
from deployment import PROBLEMS, cpu_seconds, memory_bytes, program, settle
from report import Bound, Cell, figure

NAMES = {"konsul": "Konsul", "consul": "Consul", "etcd": "etcd", "unbound": "Unbound", "floor": "Floor"}
METRICS = {"rate": "throughput", "p50_ms": "p50", "p99_ms": "p99", "mib": "memory"}
TENFOLD, FIVEFOLD, THIRD = Bound("at least", 10), Bound("at least", 5), Bound("at most", 1 / 3, "1/3")

Target = tuple[str, str, Bound | None]  # peer, metric, and the bound of Konsul's ratio to the peer
CONSUL: list[Target] = [("consul", "rate", TENFOLD)]
ETCD: list[Target] = [("etcd", "rate", FIVEFOLD), ("etcd", "p99_ms", THIRD)]
ETCD_MULTIPLEXED: list[Target] = [("etcd", "rate", TENFOLD), ("etcd", "p99_ms", THIRD)]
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
    Row("Put, 1 client", "put-1", [("consul", "rate", None), ("etcd", "rate", FIVEFOLD),
                                   ("floor", "p50_ms", Bound("at most", 1.6))]),
    Row("Put", "put", CONSUL + ETCD),
    Row("Consistent get", "get", CONSUL + ETCD),
    Row("Healthy instances", "health", CONSUL),
    Row("Healthy instances, client agent", "agent", CONSUL),
    Row("DNS SRV", "dns", CONSUL))}
ROWS |= {f"{name}-tls": Row(f"{row.title}, TLS and ACLs", name, CONSUL, secure=True)
         for name, row in ROWS.items() if name != "put-1"}
ROWS |= {row.workload: row for row in (
    Row("Put, multiplexed", "put-h2", ETCD_MULTIPLEXED),
    Row("Consistent get, multiplexed", "get-h2", ETCD_MULTIPLEXED),
    Row("DNS A, 10 answers", "dns-a", UNBOUND),
    Row("DNS SRV, 10 answers", "dns-srv", UNBOUND),
    Row("Resident memory, MiB", "memory", [("consul", "mib", Bound("under", 0.5))]))}
# Memory is taken before any load. Reads precede writes, which leave work behind; a client agent joins last.
ORDER = ["memory", "get", "get-h2", "health", "dns", "dns-a", "dns-srv", "put-1", "put", "put-h2", "agent"]


def timed(pids: list[int], run: systems.Run, seconds: int, warm_up: bool = True) -> dict[str, float]:
    """The metrics of one run."""
    settle(pids, 0.1, 2)
    if warm_up:
        run(1)
    before = cpu_seconds(pids)
    load = run(seconds)
    per_request = 1e6 * load.seconds / (load.seconds + load.warm_up_seconds) / load.requests
    metrics = {"rate": load.requests / load.seconds, "p50_ms": load.p50_ms, "p99_ms": load.p99_ms,
               "servers_us": per_request * (cpu_seconds(pids) - before),
               "generator_us": per_request * load.generator_seconds}
    return {name: value for name, value in metrics.items() if value is not None}


def visit(cells: dict[Key, Cell], seconds: int) -> None:
    """Starts the system that these cells share, adds a run to each, and stops it."""
    keys = sorted(cells, key=lambda key: ORDER.index(key.workload))
    os.sync()  # or this system would pay for writing the last one's data
    with contextlib.ExitStack() as stack:
        system = systems.start(stack, keys[0].system, keys[0].secure)
        for key in keys:
            try:
                if key.workload == "memory":
                    settle(system.pids(), 1, 5)
                    metrics = {"mib": max(map(memory_bytes, system.pids())) / 2**20}
                else:
                    run = system.prepare(key.workload)
                    # Over HTTPS, the run includes its warm-up.
                    metrics = timed(system.pids(), run, seconds, not key.secure or key.workload == "dns")
                cells[key].runs.append(metrics)
                progress = figure(next(iter(metrics.values())))
            except PROBLEMS as error:
                cells[key].void(error)
                progress = cells[key].problem
            print(f"  {key.system} {key.workload}{'-tls' * key.secure}: {progress}", file=sys.stderr)


def collect(rows: list[Row], options: argparse.Namespace) -> dict[Key, Cell]:
    cells = {row.key(name): Cell() for row in rows for name in row.systems() if name in options.systems}
    visits = [(secure, name) for secure in (False, True) for name in NAMES]
    for number in range(options.runs):
        print(f"Round {number + 1} of {options.runs}", file=sys.stderr)
        for secure, name in visits:
            due = {key: cell for key, cell in cells.items()
                   if (key.secure, key.system) == (secure, name) and not cell.problem}
            try:
                if due:
                    visit(due, options.seconds)
            except PROBLEMS as error:
                print(f"  {name}: {error}", file=sys.stderr)
                for cell in due.values():
                    cell.void(error)
    return cells


def present(rows: list[Row], cells: dict[Key, Cell], options: argparse.Namespace) -> report.Outcome:
    results, ratios, judged, bars = [], [], [], []
    for row in rows:
        own = {NAMES[name]: cells[row.key(name)] for name in row.systems() if row.key(name) in cells}
        for index, (name, cell) in enumerate(own.items()):
            results.append([row.title * (index == 0), name,
                            cell.spread("mib" if row.workload == "memory" else "rate"),
                            *(figure(cell.median(metric))
                              for metric in ("p50_ms", "p99_ms", "servers_us", "generator_us"))])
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
                            "Server CPU, µs", "Generator CPU, µs"], results, options.markdown),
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
                        help="default: all of" + "".join(f"\n{name:11}{ROWS[name].title}" for name in ROWS))
    parser.add_argument("--systems", nargs="+", choices=NAMES, default=list(NAMES), metavar="SYSTEM",
                        help=f"default: all of {' '.join(NAMES)}")
    parser.add_argument("--seconds", type=report.positive, default=3, help="length of a run (default 3)")
    parser.add_argument("--runs", type=report.positive, default=3, help="rounds (default 3)")
    return report.conclude(measure, parser.parse_args(arguments))
