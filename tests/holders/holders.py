"""A cluster in zones, with a holder and a standby for each kind of lock, and the verdicts on them.

Zones 1 to 3 have a server each. KONSUL_KEEP names a directory for copies of all logs.
"""

import os
import shutil
import sys
import time
import unittest
from typing import NamedTuple

from contenders import KINDS, LONGEST_GAP, Contender
from harness import Cluster, ClusterTest, Server, wait_until
from tenures import longest_gap, overlaps, tenures
from zones import Zone, isolate

# Longer than a session's TTL and Patroni's loop and retries together, so that any loss shows.
OBSERVATION = 25


class Contest(NamedTuple):
    holder: Contender
    standby: Contender


class HolderTest(ClusterTest):
    def start_cluster(self, *flags):
        """Returns the leader and the two followers."""
        os.chmod(self.directory, 0o711)  # for PostgreSQL's user
        if "KONSUL_KEEP" in os.environ:
            self.addCleanup(shutil.copytree, self.directory, f"{os.environ['KONSUL_KEEP']}/{self.id()}",
                            ignore=shutil.ignore_patterns("data", ".s.*"), dirs_exist_ok=True)
        self.flags, self.contests = flags, []
        self.servers = Cluster(self.directory, 0)
        for number in 1, 2, 3:
            server = self.node(f"server{number}", self.zone(number), 1, "-server", "-bootstrap-expect=3")
            self.servers.servers.append(self.start(server))
        self.servers.wait_for_voters(self.servers)
        leader = self.servers.wait_for_leader()
        return leader, *(server for server in self.servers if server is not leader)

    def zone(self, number):
        zone = Zone(number)
        self.addCleanup(zone.close)
        return zone

    def node(self, name, zone, number, *flags):
        host = zone.address(number)
        home = f"{self.directory}/{name}-{host}"
        joins = [f"-retry-join=10.9.{each}.1" for each in (1, 2, 3)]
        node = Server(name, host, home, [f"-node={name}", f"-bind={host}", f"-client={host}",
                                         f"-data-dir={home}/data", *joins, *self.flags, *flags])
        node.zone = zone
        return self.adopt(node)

    def start(self, node):
        with node.zone.entered():
            return node.start()

    def agent_in(self, zone):
        return self.start(self.node(f"agent-{zone.name}", zone, 2))

    def lead(self, server):
        """Makes it the leader, unless it is."""
        def leads():
            if self.servers.wait_for_leader() is server:
                return True
            target = f"/v1/operator/raft/transfer-leader?id={self.servers.ids()[server.name]}"
            server.api.request("POST", target)
            return False
        wait_until(f"{server.name} to lead", leads)

    def contend(self, *routes):
        """For each pair of nodes and each kind, starts a holder on the first and a standby on the second."""
        def launch(kind, node, number):
            wait_until(f"{node.name} to be healthy", lambda: any(
                check["Status"] == "passing"
                for check in node.api.request("GET", f"/v1/health/node/{node.name}").json()))
            with node.zone.entered():
                contender = self.adopt(kind(node, f"{kind.__name__.lower()}-{number}"))
            self.addCleanup(contender.stop_recording)
            return contender

        plan = [(kind, number, *route) for number, route in enumerate(routes) for kind in KINDS]
        holders = [launch(kind, node, number) for kind, number, node, _ in plan]
        for holder in holders:
            holder.prepare(holder)
        for holder in holders:
            wait_until(f"{holder.name} to act", lambda one=holder: one.is_ready() and one.is_acting(), 120)
        standbys = [launch(kind, node, number) for kind, number, _, node in plan]
        self.contests = list(map(Contest, holders, standbys, strict=True))
        for holder, standby in self.contests:
            standby.prepare(holder)
        for _, standby in self.contests:
            wait_until(f"{standby.name} to be ready", standby.is_ready, 120)
        for _, node in routes:
            wait_until(f"a session of each standby on {node.name}", lambda node=node: len(
                node.api.request("GET", f"/v1/session/node/{node.name}").json()) >= len(KINDS))
        for holder, standby in self.contests:
            self.assertEqual((holder.is_acting(), standby.is_acting()), (True, False), holder.name)
        self.began = time.monotonic()

    def judge(self, faults_of):
        """Prints every tenure, and fails on an overlap or on what `faults_of(holder, standby)` yields."""
        faults, began_at = [], time.gmtime(time.time() - time.monotonic() + self.began)
        print(f"\n{self.id()}: tenures in seconds from {time.strftime('%X', began_at)} UTC")
        for holder, standby in self.contests:
            for one in holder, standby:
                print(f"  {one.name:26}", *(f"{begin - self.began:.1f}..{end - self.began:.1f}"
                                            for begin, end in tenures(one.samples())), end="\t")
            print()
            faults += [f"{holder.name} and {standby.name} both acted for "
                       f"{min(a.end, b.end) - max(a.begin, b.begin):.1f} s"
                       for a, b in overlaps(holder.samples(), standby.samples())]
            faults += faults_of(holder, standby)
        if faults:
            self.fail("\n".join(["", *faults]))

    def assert_taken_over(self):
        def faults_of(holder, standby):
            if holder.is_acting():
                yield f"{holder.name} still acts"
            if not standby.is_acting():
                yield f"{standby.name} is not the new holder"
        self.judge(faults_of)

    def assert_uninterrupted(self):
        now = time.monotonic()

        def faults_of(holder, standby):
            samples = holder.samples()
            if any(one.begin > self.began and not one.acting for one in samples):
                yield f"{holder.name} stopped acting"
            elif (gap := longest_gap(samples, self.began, now)) > LONGEST_GAP:
                yield f"{holder.name} was not seen acting for {gap:.1f} s"
            if tenures(standby.samples()):
                yield f"{standby.name} took over"
        self.judge(faults_of)


def main():
    missing = [tool for tool in ("consul", "vault", "lock-holder") if not shutil.which(tool)]
    missing += ["root"] * (os.getuid() != 0)
    if missing:
        print(f"Needs {', '.join(missing)}; see .ci/install-tools holders\nOK (skipped=1)")
        sys.exit()
    isolate()
    unittest.main(module="__main__", verbosity=2, warnings="ignore")
