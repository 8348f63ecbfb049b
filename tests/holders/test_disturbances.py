"""A holder that can reach a quorum keeps its lock through failovers, slow disks and clones."""

import json
import shutil
import signal
import time

from harness import Cluster, quietly
from holders import OBSERVATION, HolderTest, main

SLOW_SYNCS = {"Kind": "disk-latency", "Lease": "120s", "Methods": ["fsync"], "Delay": "1200ms"}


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

    def clone(self, original, addresses):
        """Runs a copy in another zone and shuts it down. `addresses()` must keep naming the original."""
        copy = self.node(original.name, self.zone(4), 1, *["-server"] * original.is_server)
        original.signal(signal.SIGSTOP)
        shutil.copytree(original.data, copy.data)
        original.signal(signal.SIGCONT)
        self.start(copy)
        seen = set()

        def observe():
            end = time.monotonic() + OBSERVATION
            while time.monotonic() < end:
                seen.add(quietly(addresses))
                time.sleep(0.2)
        observe()
        copy.stop()
        observe()
        self.assert_uninterrupted()
        self.assertEqual(seen - {None}, {(original.host,)})
        self.assertIn(original.host, copy.log(), "the copy never learnt of its original")

    def test_cloned_server(self):
        self.clone(self.server, lambda: tuple(
            peer["Address"].split(":")[0] for peer in self.leader.api.configuration()
            if peer["Node"] == self.server.name and peer["Voter"]))

    def test_cloned_agent(self):
        self.clone(self.agent, lambda: tuple(
            one["Node"]["Address"] for one in
            self.leader.api.request("GET", "/v1/health/service/vault-1?passing&tag=active").json()))


if __name__ == "__main__":
    main()
