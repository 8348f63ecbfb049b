"""A migration from the real Consul: how fast health crosses, and how long the cut-over holds writes."""

import argparse
import concurrent.futures
import contextlib
import itertools
import subprocess
import threading
import time
from collections.abc import Callable

import dataset
import report
from deployment import Client, Datacenter, Failed, cpu_seconds, program, wait_until
from report import Bound, figure

PER_NODE, PER_SERVICE, SESSIONS, CHANGES, IDLE_SECONDS = 10, 20, 100, 10, 10


def crossing_seconds(source: Client, mirror: Client) -> list[float]:
    """From each acknowledged change of a check until the other cluster shows it."""
    seconds = []
    for status in itertools.islice(itertools.cycle(["critical", "passing"]), CHANGES):
        time.sleep(1)
        check = dataset.check(0, "s0", status)
        dataset.set_check(source, check)
        began = time.monotonic()
        while not any(
            (each["CheckID"], each["Status"]) == (check["CheckID"], status)
            for each in mirror.call("GET", f"/v1/health/node/{check['Node']}")
        ):
            if time.monotonic() > began + 60:
                raise Failed("a change of health did not cross")
            time.sleep(0.01)
        seconds.append(time.monotonic() - began)
    return seconds


def longest_write(client: Client, keys: int, during: Callable[[], object]) -> float:
    """Of a client that writes 50 times a second. None of its writes may fail."""
    stop = threading.Event()

    def write() -> float:
        longest = 0.0
        for number in itertools.count():
            if stop.wait(0.02):
                break
            began = time.monotonic()
            client.call("PUT", "/v1/kv/" + dataset.KEY % (number * 7919 % keys), number)
            longest = max(longest, time.monotonic() - began)
        return longest

    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        writer = pool.submit(write)
        try:
            during()
        finally:
            stop.set()
        return writer.result()


def measure(options: argparse.Namespace) -> report.Outcome:
    with contextlib.ExitStack() as stack:
        old, new = Datacenter(stack, "consul", prefix="c"), Datacenter(stack)
        services = max(options.instances // PER_SERVICE, PER_NODE)
        dataset.load(old, dataset.nodes(options.instances // PER_NODE + 1))
        dataset.load(
            old, dataset.instances((n // PER_NODE, f"s{n % services}") for n in range(options.instances))
        )
        dataset.load(old, dataset.keys(range(options.keys)))
        consul, konsul = (stack.enter_context(each.client(each.leader())) for each in (old, new))

        def command(*words: str) -> list[str]:
            clusters = f"-from={old.url(old.leader())}", f"-http-addr={new.url(new.leader())}"
            return [program("konsulctl"), "migrate", *words, *clusters]

        def run(*words: str) -> None:
            done = subprocess.run(command(*words), capture_output=True, text=True, check=False)
            if done.returncode != 0:
                raise Failed(done.stdout + done.stderr)

        def commits() -> list[int]:
            return [
                int(each.call("GET", "/v1/agent/self")["Stats"]["raft"]["commit_index"])
                for each in (consul, konsul)
            ]

        run("start")
        began = time.monotonic()
        bridge = stack.enter_context(subprocess.Popen(command("bridge"), stdout=subprocess.DEVNULL))
        stack.callback(bridge.kill)
        wait_until(
            "the first mirroring",
            lambda: (
                time.sleep(1)
                or "cutover" in konsul.call("GET", "/v1/operator/migration")["Report"]["NextStep"]
            ),
            1800,
        )
        first = time.monotonic() - began
        time.sleep(IDLE_SECONDS)
        before, cpu = commits(), cpu_seconds([bridge.pid])
        time.sleep(IDLE_SECONDS)
        entries = [now - then for now, then in zip(commits(), before, strict=True)]
        idle = 100 * (cpu_seconds([bridge.pid]) - cpu) / IDLE_SECONDS
        crossing = max(crossing_seconds(consul, konsul))
        for number in range(SESSIONS):
            session = konsul.call("PUT", "/v1/session/create")["ID"]
            konsul.call("PUT", f"/v1/kv/locks/{number}?acquire={session}")
        held = longest_write(konsul, options.keys, lambda: run("cutover", "-observe=5s", "-max-hold=30s"))
    verdicts = [Bound("at most", 1).verdict(crossing), Bound("at most", 2).verdict(held)]
    lines = [
        f"{figure(options.instances)} instances, {figure(options.keys)} keys, {SESSIONS} locks",
        f"First mirroring: {first:.0f} s",
        f"Idle bridge: {idle:.1f}% of a core",
        f"Log entries of Consul and Konsul in {IDLE_SECONDS} idle seconds: {entries}",
        f"Slowest of {CHANGES} health changes: {crossing:.2f} s: {verdicts[0]}",
        f"Slowest write during the cut-over: {held:.2f} s: {verdicts[1]}",
    ]
    return report.Outcome(lines, {"first": first, "idle": idle, "crossing": crossing, "held": held}, verdicts)


def main(arguments: list[str]) -> int:
    parser = report.parser_for("migration", __doc__)
    parser.add_argument("--instances", type=report.positive, default=10_000, help="default: 10000")
    parser.add_argument("--keys", type=report.positive, default=100_000, help="default: 100000")
    return report.conclude(measure, parser.parse_args(arguments))
