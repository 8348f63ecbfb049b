"""A large datacenter: three servers, many gossip members, and lightweight agents.

All agents connect to the leader and hold one blocking query. Then the leader is killed, and all of them
reconnect to the other servers. Every process needs a descriptor for each agent, and 3,072 more.
"""

import argparse
import concurrent.futures
import contextlib
import json
import resource
import subprocess
import sys
import time
from collections.abc import Callable, Iterator

import dataset
import report
from deployment import Datacenter, Server, cpu_seconds, memory_bytes, program, settle, wait_until
from report import figure

TIMEOUT = 300


def most_agents(descriptors: int) -> int:
    """A server keeps 2,816 descriptors for itself, and at least 256 for HTTP clients."""
    return min(25_000, descriptors - 2816 - 256)


def registrations(count: int) -> Iterator[str]:
    """What the leader would register, at 300 members a second."""
    for number in range(count):
        yield json.dumps({"Node": {"Verb": "set", "Node": dataset.node(number) | {"Address": "127.0.0.1"}}})
        yield json.dumps({"Check": {"Verb": "set", "Check": {
            "Node": dataset.node_name(number), "CheckID": "serfHealth", "Name": "Serf",
            "Status": "passing", "Output": "Agent alive and reachable"}}})


class Agents:
    """A running `konsul-bench agents`."""

    def __init__(self, site: Datacenter, servers: list[Server], *flags: str) -> None:
        command = [program("konsul-bench"), "agents", f"-servers={','.join(s.host for s in servers)}", *flags]
        if site.authority:
            files = site.authority.files(site.authority.issue("client", "127.0.0.1"))
            command += [f"-{key.replace('_', '-')}={path}" for key, path in files.items()]
        self.log = site.directory / f"agents-{len(servers)}.log"
        with self.log.open("w") as log:
            self.process = site.stack.enter_context(subprocess.Popen(command, stdout=log))
        site.stack.callback(self.process.kill)

    def wait(self, connected: int, connections: int) -> None:
        def reached() -> bool:
            assert self.process.poll() is None, "konsul-bench agents has ended"
            counts = self.log.read_text().split()[-2:]
            return bool(counts) and int(counts[0]) == connected and int(counts[1]) >= connections
        wait_until(f"{connected} agents to connect", reached, TIMEOUT)


def term(site: Datacenter, server: Server) -> int:
    with site.client(server) as client:
        return int(client.call("GET", "/v1/agent/self")["Stats"]["raft"]["term"])


def join(site: Datacenter, server: Server, members: int) -> None:
    site.seed = server.host
    with site.client(site.add_agents(1)[0]) as client:
        wait_until("the agent to know all members", lambda: members < int(
            client.call("GET", "/v1/agent/self")["Stats"]["serf_lan"]["members"]))


def update_checks(site: Datacenter, server: Server, members: int) -> None:
    """Ten seconds of one update per member and minute."""
    begin, writers = time.monotonic(), 16

    def write(first: int) -> None:
        with site.client(server) as client:
            for number in range(first, members // 6, writers):
                time.sleep(max(0, begin + 60 * number / members - time.monotonic()))
                dataset.set_check(client, dataset.check(number * 7919 % members, "app") | {"ServiceID": ""})

    with concurrent.futures.ThreadPoolExecutor(writers) as pool:
        list(pool.map(write, range(writers)))


def run(site: Datacenter, options: argparse.Namespace) -> Iterator[tuple[str, float]]:
    dataset.load(site, registrations(options.members))
    settle(site.pids(), 1)
    leader = site.leader()
    pid, others = leader.process.pid, [server for server in site.servers if server is not leader]
    first_term = term(site, leader)

    def cpu_ms(work: Callable[[], object]) -> float:
        before = cpu_seconds([pid])
        work()
        return 1000 * (cpu_seconds([pid]) - before)

    Agents(site, site.servers, "-agents=0", f"-members={options.members}").wait(0, 0)
    settle(site.pids(), 1)
    with site.client(leader) as client:
        begin = time.monotonic()
        body = client.request("GET", "/v1/agent/members").body
        yield "Listing the members, s", time.monotonic() - begin
        assert body.count(b'"Status":1') == options.members + 3, "members are missing"
    begin = time.monotonic()
    yield "Leader's CPU while a real agent joins it, ms", cpu_ms(lambda: join(site, leader, options.members))
    yield "Time until that agent knows all members, s", time.monotonic() - begin
    yield "That agent's anonymous memory, MiB", memory_bytes(site.agents[0].process.pid, "RssAnon") / 2**20
    site.agents.pop().kill()
    yield "Leader's CPU without connections, % of a core", cpu_ms(lambda: time.sleep(5)) / 50
    before = memory_bytes(pid, "RssAnon")
    yield "Leader's anonymous memory without connections, MiB", before / 2**20
    agents = Agents(site, [leader], f"-agents={options.agents}", f"-members={options.members}")
    agents.wait(options.agents, 0)
    yield "Leader's CPU with all connections, % of a core", cpu_ms(lambda: time.sleep(10)) / 100
    yield "Memory per connection, KiB", (memory_bytes(pid, "RssAnon") - before) / options.agents / 1024
    begin = time.monotonic()
    used, seconds = cpu_ms(lambda: update_checks(site, leader, options.members)), time.monotonic() - begin
    yield "Check updates per second", options.members / 6 / seconds
    yield "Leader's CPU with those too, % of a core", used / 10 / seconds
    yield "Elections until then", term(site, leader) - first_term
    first_term, begin = term(site, leader), time.monotonic()
    leader.kill()
    with site.client(others[0]) as client:
        wait_until("a write", lambda: client.request("PUT", "/v1/kv/bench/0", b"").status == 200, TIMEOUT)
    yield "From the kill to the first write, s", time.monotonic() - begin
    agents.wait(options.agents, 2 * options.agents)
    yield "From the kill until all have reconnected, s", time.monotonic() - begin
    yield "Elections after the kill", term(site, others[0]) - first_term


def lose_a_zone(site: Datacenter, options: argparse.Namespace) -> Iterator[tuple[str, float]]:
    """The servers hear in one sync that a third of the members have failed."""
    dataset.load(site, registrations(options.members))
    flags, lost = ("-agents=0", f"-members={options.members}"), options.members // 3
    Agents(site, site.servers, *flags).wait(0, 0)
    settle(site.pids(), 1)
    leader = site.leader()
    first_term, begin, slowest = term(site, leader), time.monotonic(), 0.0
    Agents(site, site.servers, *flags, f"-failed={lost}")
    with site.client(leader) as client:
        def all_critical() -> bool:
            nonlocal slowest
            for _ in range(200):
                sent = time.monotonic()
                client.call("PUT", "/v1/kv/bench/0")
                slowest = max(slowest, time.monotonic() - sent)
                time.sleep(0.02)
            return len(client.call("GET", "/v1/health/state/critical")) == lost
        wait_until("the failures to reach the catalog", all_critical, 2 * TIMEOUT)
    yield f"Time until {lost:,} nodes are critical, s", time.monotonic() - begin
    yield "Slowest write meanwhile, ms", 1000 * slowest
    before = cpu_seconds([leader.process.pid])
    time.sleep(10)
    yield "Leader's CPU afterwards, % of a core", 10 * (cpu_seconds([leader.process.pid]) - before)
    yield "Elections", term(site, leader) - first_term


def measure(options: argparse.Namespace) -> report.Outcome:
    results = {}
    with contextlib.ExitStack() as stack:
        site = Datacenter(stack, secure=options.tls, settings={"limits": {"max_agents": options.agents}})
        for title, value in (lose_a_zone if options.outage else run)(site, options):
            print(f"  {title}: {figure(value)}", file=sys.stderr)
            results[title] = value
    rows = [[title, figure(value)] for title, value in results.items()]
    head = [f"{options.members:,} members, {0 if options.outage else options.agents:,} connections", "Result"]
    return report.Outcome([report.table(head, rows, options.markdown)], results, [])


def main(arguments: list[str]) -> int:
    most = most_agents(resource.getrlimit(resource.RLIMIT_NOFILE)[1])
    parser = report.parser_for("agents", __doc__)
    parser.add_argument("--members", type=report.positive, default=100_000, help="default: 100000")
    parser.add_argument("--agents", type=report.positive, default=most, help=f"default: {most}")
    parser.add_argument("--tls", action="store_true", help="mutual TLS and ACLs")
    parser.add_argument("--outage", action="store_true", help="instead, a third of the members fail at once")
    return report.conclude(measure, parser.parse_args(arguments))
