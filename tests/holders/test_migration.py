"""Five machines with real applications move from the real Consul to Konsul, under load, with ACLs and TLS.

Zones 1 to 5 have a machine each, zone 6 has Consul's servers, and zone 7 Konsul's.
"""

import contextlib
import json
import os
import shutil
import signal
import subprocess
import time
import unittest

from acl_support import ROOT, rules
from applications import RELEASE_KEY, SPRING_JARS, TOKEN, GoLock, Nomad, Patroni, Spring, Template, Vault
from clients import PORT, Instance
from harness import BIN, Server, wait_until
from holders import OBSERVATION, Contest, HolderTest, main
from secured import HTTPS_PORT, MANAGEMENT, SERVER_NAME, VERIFY, Authority, Client, configure, context
from traffic import Locks, Lookups, Period, Registers

AGENT_TOKEN = "00000006-aaaa-4bbb-8ccc-000000000006"
EVERYTHING = {"": "write"}
POLICIES = {
    AGENT_TOKEN: rules(node_prefix=EVERYTHING, service_prefix={"": "read"}),
    TOKEN: rules(
        key_prefix=EVERYTHING,
        service_prefix=EVERYTHING,
        session_prefix=EVERYTHING,
        node_prefix={"": "read"},
        agent_prefix={"": "read"},
    ),
}
SETTINGS = {
    "encrypt": "MTIzNDU2Nzg5MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTI=",
    "retry_interval": "1s",
    "disable_update_check": True,
    # Requests wait for an election, which takes longer with this multiplier.
    "performance": {"raft_multiplier": 5, "rpc_hold_timeout": "30s"},
}
# For steps that include the start of a JVM, a lock delay, or the expiry of a dead bridge's lock.
SLOW = 180


class Node(Server):
    """A server or a machine's agent. It keeps its configuration and data when it changes sides."""

    def __init__(self, name, zone, number, directory):
        super().__init__(name, zone.address(number), f"{directory}/{name}", [])
        self.zone, self.side = zone, None

    def join(self, side):
        self.side, self.program = side, side.program
        addresses = {"bind_addr": self.host, "client_addr": self.host, "retry_join": side.hosts}
        configure(self, node_name=self.name, data_dir=self.data, **addresses, **SETTINGS, **self.settings)
        with self.zone.entered():
            self.start()

    def instances(self, service):
        return self.api.call("GET", f"/v1/health/service/{service}?passing&stale")


class Side:
    """The servers of one cluster."""

    def __init__(self, name, program, token, servers):
        self.name, self.program, self.token, self.servers = name, program, token, servers
        self.hosts = [server.host for server in servers]

    def alive(self):
        return [server for server in self.servers if server.alive()]

    def leader(self):
        def agreed():
            named = {server.api.leader() for server in self.alive()}
            return next((server for server in self.alive() if named == {server.rpc_address()}), None)

        return wait_until(f"a leader of {self.name}", agreed)


@unittest.skipUnless(
    SPRING_JARS.exists() and all(map(shutil.which, ("nomad", "consul-template", "porcupine", "java"))),
    "see .ci/install-tools holders",
)
class Migration(HolderTest):
    def setUp(self):
        super().setUp()
        os.chmod(self.directory, 0o711)  # for PostgreSQL's user
        if "KONSUL_KEEP" in os.environ:
            kept, ignored = f"{os.environ['KONSUL_KEEP']}/{self.id()}", shutil.ignore_patterns("data", ".s.*")
            self.addCleanup(shutil.copytree, self.directory, kept, ignore=ignored, dirs_exist_ok=True)
        self.began, self.release, self.periods, self.clients = time.monotonic(), 0, [], []
        self.authority = Authority(self.directory)
        self.operator = self.authority.issue("cli")
        self.consul = self.start_side("consul", shutil.which("consul"), ROOT, self.zone(6))
        self.konsul = self.start_side("konsul", f"{BIN}/konsul", MANAGEMENT, self.zone(7))
        api = self.consul.leader().api
        wait_until("Consul to leave its legacy ACL mode", lambda: api.call("GET", "/v1/acl/policies"))
        for secret, text in POLICIES.items():
            policy = api.call("PUT", "/v1/acl/policy", {"Name": secret[:8], "Rules": text})
            api.call("PUT", "/v1/acl/token", {"SecretID": secret, "Policies": [{"ID": policy["ID"]}]})
        self.konsul.leader()
        self.machines = [self.start_machine(number) for number in range(1, 6)]
        self.start_applications()

    def say(self, text):
        print(f"{time.strftime('%X')} {time.monotonic() - self.began:6.1f} s  {text}")

    def secure(self, node, role, tokens, **settings):
        files = self.authority.files(self.authority.issue(role, node.host))
        acl = {"enabled": True, "default_policy": "deny", "tokens": tokens}
        node.settings = {**files, **VERIFY, "acl": acl, **settings}
        return self.adopt(node)

    def start_side(self, name, program, token, zone):
        side = Side(name, program, token, [Node(f"{name}{n}", zone, n, self.directory) for n in (1, 2, 3)])
        for server in side.servers:
            tokens, ports = {"master": token, "agent": token}, {"http": -1, "https": HTTPS_PORT}
            self.secure(server, "server", tokens, server=True, bootstrap_expect=3, ports=ports).join(side)
            server.api = Client(server.host, context(self.authority.file, pair=self.operator), token)
        return side

    def start_machine(self, number):
        machine = Node(f"m{number}", self.zone(number), 1, self.directory)
        self.secure(machine, "client", {"agent": AGENT_TOKEN, "default": AGENT_TOKEN}).join(self.consul)
        machine.api = Client(machine.host, token=TOKEN)
        with machine.zone.entered():
            self.addCleanup(Instance(machine.host, machine.name).stop)
        return machine

    def launch(self, kind, machine, *arguments):
        with machine.zone.entered():
            application = self.adopt(kind(machine, *arguments))
        self.addCleanup(application.stop_recording)
        return application

    @staticmethod
    def register(machine, **service):
        wait_until(
            f"{machine.name} to register {service}",
            lambda: machine.api.call("PUT", "/v1/agent/service/register", service) is None,
        )

    def start_applications(self):
        m1, m2, m3, m4, m5 = self.machines
        for machine in self.machines:
            wait_until("the agent's ACL mode", lambda m=machine: m.api.call("GET", "/v1/acl/token/self"))
            check = {"HTTP": f"http://{machine.host}:{PORT}", "Interval": "1s", "Timeout": "60s"}
            self.register(machine, Name="web", Port=PORT, Check=check)
        for machine in self.machines:
            self.wait_for_instance(machine)
        # Spring misses a change between its first read and its first watch, so this one comes before both.
        self.watchers = []
        self.publish(m1)
        nomad = self.launch(Nomad, m3)
        self.addCleanup(nomad.stop)  # It removes its job's mounts and cgroups.
        self.watchers = [self.launch(Template, m5), self.launch(Spring, m4), nomad]
        plan = (Vault, "vault", m1, m2), (Patroni, "db", m1, m2), (GoLock, "job", m3, m5)
        holders = [self.launch(kind, machine, name) for kind, name, machine, _ in plan]
        self.contests = []
        for holder, (kind, name, _, machine) in zip(holders, plan, strict=True):
            holder.prepare(holder)
            wait_until(f"{holder.name} to act", holder.is_acting, SLOW)
            self.contests.append(Contest(holder, self.launch(kind, machine, name)))
        for holder, standby in self.contests:
            standby.prepare(holder)
            wait_until(f"{standby.name} to be ready", standby.is_ready, SLOW)
        wait_until("Nomad to register", lambda: m3.instances("nomad-client"), SLOW)
        nomad.run_job()
        self.wait_for_watchers()
        self.say("the applications run on Consul")

    def command(self, name, *flags, number=0):
        """`konsulctl migrate NAME` with the living server `number` of each cluster."""
        source, target = (side.alive()[number].host for side in (self.consul, self.konsul))
        tls = {
            "ca-file": self.authority.file,
            "client-cert": self.operator.cert,
            "client-key": self.operator.key,
            "tls-server-name": SERVER_NAME,
        }
        return [
            *(f"{BIN}/konsulctl", "migrate", name, *flags),
            *(f"-from=https://{source}:{HTTPS_PORT}", f"-from-token={self.consul.token}"),
            *(f"-http-addr=https://{target}:{HTTPS_PORT}", f"-token={self.konsul.token}"),
            *(f"-{prefix}{flag}={value}" for prefix in ("", "from-") for flag, value in tls.items()),
        ]

    def migrate(self, *words, code=0):
        done = subprocess.run(self.command(*words), capture_output=True, text=True, timeout=SLOW)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        self.say(f"migrate {words[0]}: {done.stdout}{done.stderr}".strip())
        return done.stdout + done.stderr

    def start_bridge(self, number):
        bridge = self.adopt(Server(f"bridge{number}", None, f"{self.directory}/bridge{number}", []))
        with open(bridge.log_path, "ab") as log:
            bridge.process = subprocess.Popen(self.command("bridge", number=number), stdout=log, stderr=log)
        return bridge

    def settle(self):
        """Waits until the bridge is current, with each machine on its side, and all clients succeed."""
        expected = {
            f"On{side.name.title()}": [one.name for one in self.machines if one.side is side]
            for side in (self.consul, self.konsul)
        }

        def is_current():
            done = subprocess.run(self.command("status", "-format=json"), capture_output=True, timeout=SLOW)
            if done.returncode != 0 or not expected.items() <= json.loads(done.stdout).items():
                time.sleep(0.5)
                raise OSError(done.stdout + done.stderr)
            return True

        wait_until(f"an active bridge and {expected}", is_current, SLOW)
        self.say("the bridge is current")
        self.wait_for_clients()

    def wait_for_clients(self):
        for client, steps in [(client, client.steps) for client in self.clients]:
            try:
                wait_until(client.name, lambda one=client, steps=steps: one.steps > steps + 1)
            except AssertionError as error:
                raise error from client.error

    def wait_for_instance(self, machine, *others):
        """Until the servers of its side have its `web` from the agent, and those of `others` as a mirror."""
        for server in (server for side in (machine.side, *others) for server in side.alive()):
            wait_until(
                f"{server.name} to list {machine.name}",
                lambda server=server: any(
                    one["Node"]["Node"] == machine.name
                    and ("konsul-mirror" in (one["Service"]["Meta"] or {})) == (server.side in others)
                    for one in server.instances("web")
                ),
                SLOW,
            )

    def publish(self, machine):
        """Changes a key and the catalog on this machine, and waits for the applications that watch them."""
        self.release += 1
        self.register(machine, Name="canary", Port=self.release)
        wait_until(f"a write on {machine.name}", lambda: machine.api.put(RELEASE_KEY, str(self.release)))
        self.wait_for_watchers()

    def wait_for_watchers(self):
        for one in self.watchers:
            wait_until(f"{one.name} to show {self.release}", lambda one=one: one.shows(self.release), SLOW)

    def publish_on_each_side(self):
        for machine in {one.side: one for one in reversed(self.machines)}.values():
            self.publish(machine)

    @contextlib.contextmanager
    def period(self, down, absent=()):
        begin = time.monotonic()
        yield
        hosts = ({one.host for one in machines} for machines in (down, absent))
        self.periods.append(Period(begin, time.monotonic(), *hosts))

    def move(self, machine, side):
        # Patroni has no lock delay: if its primary's agent leaves, also without a migration, the standby is
        # promoted before the primary notices. So operators switch over first.
        for pair in self.contests:
            for one, other in pair, reversed(pair):
                if isinstance(one, Patroni) and one.node is machine:
                    one.switch_over(other)
        self.say(f"moving {machine.name} to {side.name}")
        with self.period([machine], [machine]):
            former = machine.side
            machine.stop()
            command = f"{BIN}/konsulctl", "migrate", "machine", f"-to={side.name}", machine.data
            done = subprocess.run(command, capture_output=True, text=True)
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
            machine.join(side)
            wait_until(f"{machine.name} to join", lambda: machine.api.call("GET", "/v1/acl/token/self"))
            self.wait_for_instance(machine, former)
        self.say(f"{machine.name} has moved")
        self.settle()
        self.publish_on_each_side()

    def kill_leader(self, side):
        leader = side.leader()
        self.say(f"killing the leader {leader.name}")
        # Consul's own agents return errors until they learn that a server has failed. Konsul's must not.
        with self.period([one for one in self.machines if one.side is side is self.consul]):
            leader.kill()
            side.leader()
            for machine in (one for one in self.machines if one.side is side):
                wait_until(
                    f"{machine.name} to notice",
                    lambda machine=machine: all(
                        member["Status"] != 1
                        for member in machine.api.call("GET", "/v1/agent/members")
                        if member["Name"] == leader.name
                    ),
                )
        self.settle()
        self.publish_on_each_side()

    def locks(self):
        """The sessions and fencing tokens of the locks of Vault, Patroni and the Go client."""
        api = self.machines[0].api
        entries = (
            api.call("GET", f"/v1/kv/{key}")[0] for key in ("vault/core/lock", "service/db/leader", "job")
        )
        return [(one.get("Session"), one["LockIndex"], one["ModifyIndex"]) for one in entries]

    def wait_for_holders(self):
        """Until each lock has a holder, and the catalog has every application. Reorders `contests`."""
        wait_until("all locks to be held", lambda: all(session for session, *_ in self.locks()), SLOW)
        for pair in self.contests:
            wait_until(f"one of {pair}", lambda p=pair: p.holder.is_acting() != p.standby.is_acting(), SLOW)
        self.contests = [pair if pair.holder.is_acting() else Contest(*pair[::-1]) for pair in self.contests]
        vault, patroni, _ = (pair.holder.node for pair in self.contests)
        _, spring, nomad = (one.node for one in self.watchers)
        for query, machine in {
            "vault?tag=active&": vault,
            "db?tag=primary&": patroni,
            "spring?": spring,
            "shop?": nomad,
        }.items():
            wait_until(
                f"{query} to list only {machine.name}",
                lambda query=query, machine=machine: (
                    [machine.name]
                    == [
                        one["Node"]["Node"]
                        for one in self.machines[0].api.call("GET", f"/v1/health/service/{query}passing")
                    ]
                ),
            )

    def test_migration(self):
        m1, m2, m3, m4, m5 = self.machines
        kinds = {kind: list(map(kind, self.machines)) for kind in (Lookups, Registers, Locks)}
        self.wait_for_holders()
        self.clients = [client for clients in kinds.values() for client in clients]
        for client in self.clients:
            self.addCleanup(client.finished.set)
            client.start()

        self.migrate("start")
        bridges = [self.start_bridge(0)]
        self.settle()
        # One for each pair of servers, so that one has both of its servers after the leaders are killed.
        bridges += [self.start_bridge(1), self.start_bridge(2)]
        self.move(m5, self.konsul)
        self.move(m2, self.konsul)

        self.say("killing the active bridge")
        active = max(range(3), key=lambda number: last_activation(bridges[number]))
        bridges[active].kill()
        self.move(m4, self.konsul)
        bridges[active] = self.start_bridge(active)

        self.move(m5, self.consul)
        self.kill_leader(self.consul)
        self.move(m1, self.konsul)
        self.move(m3, self.konsul)
        self.kill_leader(self.konsul)
        self.assertIn(m5.name, self.migrate("cutover", "-observe=1s", code=1))
        self.move(m5, self.konsul)

        self.wait_for_holders()
        locks, cut_over = self.locks(), time.monotonic()
        self.assertIn("Writes were held for", self.migrate("cutover", "-observe=5s"))
        self.publish(m1)
        for bridge in bridges:
            bridge.signal(signal.SIGINT)
        self.assertEqual([bridge.wait_exit() for bridge in bridges], [0, 0, 0])
        self.migrate("finish")
        for server in self.consul.alive():
            server.kill()
        time.sleep(OBSERVATION)
        self.publish(m2)
        self.wait_for_clients()
        for client in self.clients:
            client.finished.set()
        for client in self.clients:
            client.join()
        self.say({kind.__name__: sum(len(one.record) for one in kinds[kind]) for kind in kinds})

        def faults_of(holder, standby):
            for one, acting in (holder, True), (standby, False):
                if any(each.begin > cut_over and each.acting != acting for each in one.samples()):
                    yield f"{one.name} changed its role after the cut-over"

        with self.subTest("lookups"):
            self.assert_none(Lookups.faults(kinds[Lookups], self.periods, self.began))
        for kind in Registers, Locks:
            with self.subTest(kind.__name__):
                self.assert_none(kind.faults(kinds[kind]))
        self.judge(faults_of)
        self.wait_for_holders()
        self.assertEqual(self.locks(), locks)

    def assert_none(self, faults):
        if faults := list(faults):
            self.fail("\n".join([f"{len(faults)} faults", *faults[:: len(faults) // 40 + 1]]))


def last_activation(bridge):
    """The log line, which starts with the time."""
    return max((line for line in bridge.log().splitlines() if "holding the lock" in line), default="")


if __name__ == "__main__":
    main()
