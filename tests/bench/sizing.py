"""Measures unit costs on one server, and calculates what 100 to 100,000 agents need.

Costs of data are differences between loads; memory includes the uncompacted log. Costs of agents come from
real client agents.
"""

import argparse
import base64
import contextlib
import json
import pathlib
import random
import resource
import socket
import sys
import time
from collections.abc import Iterator

import dataset
import report
from deployment import (HTTP_PORT, Datacenter, Failed, Server, cpu_seconds, disk_bytes, memory_bytes, settle,
                        wait_until)
from report import figure

AGENTS = (100, 1000, 10_000, 100_000)
PER_AGENT = {"node": 1, "instance": 5, "key": 10, "link": 1, "watch": 5}
AGENTS_PER_SERVER = 25_000  # half of the limit
UNITS = {"base": "Empty server (CPU per minute)", "node": "Node with one check",
         "instance": "Instance with one check", "key": "Key with 256 random bytes",
         "link": "Connected agent (CPU per minute)", "watch": "Blocking query through an agent",
         "update": "Check update from an agent, with one watcher"}

Costs = dict[str, dict[str, float]]  # by unit: bytes of memory, disk and snapshot; cpu_ms


def _nodes(count: int) -> Iterator[str]:
    for number, operation in enumerate(dataset.nodes(count)):
        yield operation
        yield json.dumps({"Check": {"Verb": "set", "Check": dataset.check(number, "")}})


def _keys(count: int) -> Iterator[str]:
    rng = random.Random(1)
    return (json.dumps({"KV": {"Verb": "set", "Key": dataset.KEY % number,
                               "Value": base64.b64encode(rng.randbytes(256)).decode()}})
            for number in rng.sample(range(count), count))


def data_costs(nodes: int) -> Costs:
    with contextlib.ExitStack() as stack:
        datacenter = Datacenter(stack, size=1)
        server = datacenter.leader()

        def usage() -> dict[str, float]:
            with datacenter.client(server) as client:
                snapshot = len(client.request("GET", "/v1/snapshot").body)
            settle(datacenter.pids(), 1, 10)
            return {"memory": memory_bytes(server.process.pid), "snapshot": snapshot,
                    "disk": disk_bytes(pathlib.Path(server.data, "tables"))}

        before = usage()
        costs = {"base": dict(before)}
        for unit, operations in (("node", _nodes(nodes)), ("instance", dataset.instances(
                (node, f"service-{(node + 101 * replica) % 1000}") for node in range(nodes)
                for replica in range(PER_AGENT["instance"]))), ("key", _keys(nodes * PER_AGENT["key"]))):
            dataset.load(datacenter, operations)
            after = usage()
            costs[unit] = {name: (after[name] - before[name]) / (nodes * PER_AGENT[unit]) for name in after}
            before = after
        return costs


def _cpu_share(server: Server, seconds: float) -> float:
    before = cpu_seconds([server.process.pid])
    time.sleep(seconds)
    return (cpu_seconds([server.process.pid]) - before) / seconds


def _update_cost(datacenter: Datacenter, server: Server, count: int = 1000) -> float:
    """Milliseconds. Each update waits for the one before, so none shares a sync with another."""
    with datacenter.client(datacenter.agents[0]) as agent, datacenter.client(server) as client:
        index = client.request("GET", "/v1/health/checks/service-0").headers["X-Consul-Index"]
        before = cpu_seconds([server.process.pid])
        for number in range(count):
            status = ("passing", "warning")[number % 2]
            agent.call("PUT", "/v1/agent/check/update/service:service-0", {"Status": status})
            reply = client.request("GET", f"/v1/health/checks/service-0?index={index}&wait=20s")
            if reply.headers["X-Consul-Index"] == index:
                raise Failed("a check update did not reach the server")
            index = reply.headers["X-Consul-Index"]
        return 1000 * (cpu_seconds([server.process.pid]) - before) / count


def _watch_cost(stack: contextlib.ExitStack, datacenter: Datacenter, server: Server, count: int) -> float:
    hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
    before = memory_bytes(server.process.pid, "RssAnon")
    with datacenter.client(server) as client:
        for number in range(count):
            agent = datacenter.agents[number % len(datacenter.agents)]
            target = f"/v1/health/service/s{number}"
            index = client.request("GET", target).headers["X-Consul-Index"]
            stack.enter_context(socket.create_connection((agent.host, HTTP_PORT))).sendall(
                f"GET {target}?passing&index={index} HTTP/1.1\r\nHost: {agent.host}\r\n\r\n".encode())
        wait_until("the queries to block", lambda: client.metrics()["konsul_blocking_queries"] >= count)
    return (memory_bytes(server.process.pid, "RssAnon") - before) / count


def agent_costs(agents: int, watches: int, window: int) -> Costs:
    """An agent's CPU cost covers its anti-entropy sync, its polls for the leader, and gossip."""
    with contextlib.ExitStack() as stack:
        datacenter = Datacenter(stack, size=1)
        server = datacenter.leader()

        def join(count: int) -> None:
            for node in datacenter.add_agents(count):
                with datacenter.client(node) as agent:
                    for number in range(PER_AGENT["instance"]):
                        agent.call("PUT", "/v1/agent/service/register", {
                            "Name": f"service-{number}", "Port": 8080, "Check": {"TTL": "1h"}})

        join(1)  # The first agent pays for whatever is allocated on first use.
        idle, before = _cpu_share(server, window / 5), memory_bytes(server.process.pid, "RssAnon")
        join(agents)
        time.sleep(window / 5)  # until gossip has spread the joins
        share = _cpu_share(server, window)
        return {"base": {"cpu_ms": 60_000 * idle},
                "link": {"cpu_ms": 60_000 * (share - idle) / agents,
                         "memory": (memory_bytes(server.process.pid, "RssAnon") - before) / agents},
                "watch": {"memory": _watch_cost(stack, datacenter, server, watches)},
                "update": {"cpu_ms": _update_cost(datacenter, server)}}


def servers_for(agents: int) -> int:
    """The smallest odd number from three that holds all agents' connections with one server down."""
    servers = 3
    while (servers - 1) * AGENTS_PER_SERVER < agents:
        servers += 2
    return servers


def calculate(costs: Costs, agents: int) -> dict[str, float]:
    """For the leader while one server is down: it has all data, and a share of the agents."""
    servers = servers_for(agents)
    connected = agents / (servers - 1)

    def data(name: str) -> float:
        return costs["base"][name] + agents * sum(
            PER_AGENT[unit] * costs[unit][name] for unit in ("node", "instance", "key"))

    return {"servers": servers, "connected": connected, "snapshot": data("snapshot"), "disk": data("disk"),
            "memory": data("memory") + connected * sum(
                PER_AGENT[unit] * costs[unit]["memory"] for unit in ("link", "watch"))}


def measure(options: argparse.Namespace) -> report.Outcome:
    print("Loading data", file=sys.stderr)
    costs = data_costs(options.nodes)
    print("Starting agents", file=sys.stderr)
    for unit, found in agent_costs(options.agents, options.watches, options.window).items():
        costs[unit] = costs.get(unit, {}) | found
    units = [[title, *(figure(costs[unit][name] / 1024) if name in costs[unit] else ""
                       for name in ("memory", "disk", "snapshot")), figure(costs[unit].get("cpu_ms"))]
             for unit, title in UNITS.items()]
    sizes = [calculate(costs, agents) for agents in AGENTS]
    rows = [[title, "calculated", *(f"{size[name]:,.0f}" for size in sizes)]
            for title, name in (("Servers", "servers"), ("Agents per server", "connected"))]
    rows += [[title, "calculated", *(figure(size[name] / divisor) for size in sizes)]
             for title, name, divisor in (
                 ("Resident memory, MiB", "memory", 2**20), ("Tables on disk, MiB", "disk", 2**20),
                 ("Snapshot, MiB", "snapshot", 2**20))]
    return report.Outcome([
        report.table(["Unit (measured)", "Memory, KiB", "Tables, KiB", "Snapshot, KiB", "CPU, ms"], units,
                     options.markdown),
        report.table(["Agents", "Source", *(f"{agents:,}" for agents in AGENTS)], rows, options.markdown)],
        {"costs": costs, "sizes": dict(zip(AGENTS, sizes, strict=True))}, [])


def main(arguments: list[str]) -> int:
    parser = report.parser_for("sizing", __doc__)
    for name, default, text in (("nodes", 20_000, "nodes to load, with 5 instances and 10 keys each"),
                                ("agents", 100, "client agents to start, at most 250"),
                                ("watches", 5000, "blocking queries"),
                                ("window", 68, "seconds to watch idle agents, which sync every 60 to 75")):
        parser.add_argument(f"--{name}", type=report.positive, default=default,
                            help=f"{text} (default {default})")
    options = parser.parse_args(arguments)
    if options.agents > 250:
        parser.error("at most 250 agents fit into the subnet")
    return report.conclude(measure, options)
