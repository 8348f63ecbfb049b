"""CPU time of one client agent that runs external TCP checks every 10 s, on loopback."""

import argparse
import contextlib
import socket
import threading
import time

import report
from deployment import Datacenter, Failed, cpu_seconds
from harness import wait_until
from report import Bound, figure

INTERVAL, ROUNDS, PER_TXN = 10, 3, 40


def measure(options: argparse.Namespace) -> report.Outcome:
    with contextlib.ExitStack() as stack:
        site = Datacenter(stack, size=1)
        site.settings = {"external_checks": ["127.0.0.0/8"]}
        agent = site.add_agents(1)[0]
        host, accepted = f"{site.subnet}.200", [0]
        listener = stack.enter_context(socket.create_server((host, 0), backlog=4096))

        def accept() -> None:
            with contextlib.suppress(OSError):
                while True:
                    listener.accept()[0].close()
                    accepted[0] += 1
        threading.Thread(target=accept, daemon=True).start()
        api = stack.enter_context(site.client(site.leader()))
        definition = {"TCP": f"{host}:{listener.getsockname()[1]}", "Interval": f"{INTERVAL}s"}
        for first in range(0, options.checks, PER_TXN):
            api.call("PUT", "/v1/txn", [
                operation for n in range(first, min(first + PER_TXN, options.checks)) for operation in (
                    {"Node": {"Verb": "set", "Node": {
                        "Node": f"e{n}", "Address": host, "Meta": {"external-node": "true"}}}},
                    {"Check": {"Verb": "set", "Check": {
                        "Node": f"e{n}", "CheckID": "c", "Status": "critical", "Definition": definition}}})])
        wait_until("all checks to pass", lambda: api.call("GET", "/v1/health/state/critical") == [])
        time.sleep(INTERVAL)
        pids, probes = [agent.process.pid], accepted[0]
        before = cpu_seconds(pids)
        time.sleep(ROUNDS * INTERVAL)
        share = 100 * (cpu_seconds(pids) - before) / (ROUNDS * INTERVAL)
        probes = accepted[0] - probes
    if probes < 0.95 * ROUNDS * options.checks:
        raise Failed(f"only {probes} probes ran")
    verdict = Bound("at most", 20).verdict(share)
    text = f"{figure(options.checks)} checks, {figure(probes)} probes, {share:.1f}% of a core: {verdict}"
    return report.Outcome([text], {"percent": share, "probes": probes}, [verdict])


def main(arguments: list[str]) -> int:
    parser = report.parser_for("external-checks", __doc__)
    parser.add_argument("--checks", type=report.positive, default=5000, help="default: 5000")
    return report.conclude(measure, parser.parse_args(arguments))
