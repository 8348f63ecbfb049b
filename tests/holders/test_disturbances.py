"""A holder that can reach a quorum keeps its lock through failovers, slow disks and clones."""

import json
import pathlib
import shutil
import time

from harness import Cluster, quietly, wait_until
from holders import OBSERVATION, HolderTest, main

SLOW_SYNCS = {"Kind": "disk-latency", "Lease": "120s", "Methods": ["fsync"], "Delay": "1200ms"}
# Each start of a copy races with the leader's reconciliation of the catalog, so one start proves little.
RESTARTS = 10


class Disturbances(HolderTest):
    def setUp(self):
        super().setUp()
        self.leader, self.server, self.other = self.start_cluster(Cluster.PATIENCE, "-enable-chaos")
        self.agent = self.agent_in(self.server.zone)
        self.contend((self.server, self.other), (self.agent, self.agent_in(self.other.zone)))

    def test_leader_failover(self):
        # The holders' own server gains and loses the leadership, and then its successor crashes.
        self.lead(self.server)
        self.lead(self.leader)
        self.leader.kill()
        self.servers.wait_for_leader()
        time.sleep(OBSERVATION)
        self.assert_uninterrupted()

    def test_slow_disks(self):
        def slow_down(server):
            return server.api.request("PUT", "/v1/agent/chaos/faults/slow", json.dumps(SLOW_SYNCS)).json()
        for server in self.servers:
            slow_down(server)
        time.sleep(2 * OBSERVATION)
        slow_syncs = [slow_down(server)["Count"] for server in self.servers]
        self.assert_uninterrupted()
        self.assertGreater(min(slow_syncs), 5)

    def copy_of(self, original, name, zone, number):
        copy = self.node(name, zone, number, *["-server"] * original.is_server)
        # The original keeps running: on a busy machine, a pause could outlast its sessions.
        wait_until("a copy of the data directory",
                   lambda: shutil.copytree(original.data, copy.data, dirs_exist_ok=True))
        self.start_copy(copy, original)
        return copy

    def start_copy(self, copy, original):
        known = len(copy.log()) if copy.process else 0
        self.start(copy)
        wait_until(f"the copy at {copy.host} to learn of its original",
                   lambda: not copy.alive() or original.host in copy.log()[known:])
        self.assertIsNone(copy.process.poll(), f"the copy at {copy.host} exited")

    def clone(self, original, names, addresses):
        """Runs a copy under each name until it leaves. `addresses()` must name only the original."""
        zone, seen = self.zone(4), set()

        def observe(seconds):
            end = time.monotonic() + seconds
            while time.monotonic() < end:
                seen.add(quietly(addresses))
                time.sleep(0.2)
        copies = [self.copy_of(original, name, zone, number) for number, name in enumerate(names, 1)]
        for _ in range(RESTARTS):
            observe(1)
            for copy in copies:
                copy.kill()
                # With this file, a copy of a client agent would refuse to start.
                pathlib.Path(copy.data, "gossip.peers.copy").unlink(missing_ok=True)
                self.start_copy(copy, original)
        observe(15)
        for copy in copies:
            quietly(lambda copy=copy: copy.api.request("PUT", "/v1/agent/leave"))
            copy.stop()
        observe(OBSERVATION)
        self.assert_uninterrupted()
        self.assertEqual(seen - {None}, {(original.host,)})

    def test_cloned_server(self):
        self.clone(self.server, [self.server.name], lambda: tuple(
            peer["Address"].split(":")[0] for peer in self.leader.api.configuration()
            if peer["Node"] == self.server.name and peer["Voter"]))

    def test_cloned_agent(self):
        self.clone(self.agent, [self.agent.name, "renamed"], lambda: tuple(
            one["Node"]["Address"] for one in
            self.leader.api.request("GET", "/v1/health/service/vault-1?passing&tag=active").json()))


if __name__ == "__main__":
    main()
