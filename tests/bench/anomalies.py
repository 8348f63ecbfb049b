"""What 10,000 watched series cost the leader: CPU, memory, and the latency of writes."""

import argparse
import contextlib
import time

import dataset
import report
from deployment import Datacenter, Failed, cpu_seconds, memory_bytes

SERVICES = 3400  # three series each, since they have no latency
SECONDS = 120


def measure(_: argparse.Namespace) -> report.Outcome:
    with contextlib.ExitStack() as stack:
        site = Datacenter(stack)
        leader = site.leader()
        pid, client = leader.process.pid, stack.enter_context(site.client(leader))
        follower = next(each for each in site.servers if each is not leader).process.pid
        dataset.load(site, dataset.nodes(100))
        dataset.load(site, dataset.instances((i % 100, f"s{i}") for i in range(SERVICES)))
        lines, rows = [], {}
        # The short interval gives the detectors and the log two hours' worth of samples.
        for interval in ("off", "1s", "1m"):
            if interval != "off":
                client.call("PUT", "/v1/anomaly/watch/all", {"Interval": interval})
            times, began, cpu = [], time.monotonic(), cpu_seconds([pid])
            while (sent := time.monotonic()) < began + SECONDS:
                client.call("PUT", "/v1/kv/probe", len(times))
                times.append(1000 * (time.monotonic() - sent))
                time.sleep(0.05)
            row = rows[interval] = {
                "cpu": 100 * (cpu_seconds([pid]) - cpu) / SECONDS,
                "heap": memory_bytes(pid, "RssAnon") / 2**20,
                "mapped": memory_bytes(pid, "RssFile") / 2**20,
                "follower": memory_bytes(follower, "RssAnon") / 2**20,
                "p99": sorted(times)[len(times) * 99 // 100],
            }
            text = (
                "{cpu:.1f}% of a core, {heap:.0f} MiB heap (a follower: {follower:.0f}), "
                "{mapped:.0f} MiB mapped, write p99 {p99:.1f} ms"
            )
            lines.append(f"Interval {interval}: {text.format(**row)}")
        if (
            b"konsul_anomaly_series 10000\n"
            not in client.request("GET", "/v1/agent/metrics?format=prometheus").body
        ):
            raise Failed("the leader has changed, or lacks series")
    cpu, heap, mapped = (rows["1m"][name] - rows["off"][name] for name in ("cpu", "heap", "mapped"))
    verdicts = [report.Bound("under", 5).verdict(cpu), report.Bound("under", 64).verdict(heap + mapped)]
    lines.append(f"Added: {cpu:.1f}% of a core: {verdicts[0]}; {heap + mapped:.0f} MiB: {verdicts[1]}")
    return report.Outcome(lines, rows, verdicts)


def main(arguments: list[str]) -> int:
    return report.conclude(measure, report.parser_for("anomalies", __doc__).parse_args(arguments))
