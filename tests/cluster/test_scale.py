"""Large datacenters, with the lightweight agents of konsul-bench."""

import gzip
import json
import os
import resource
import subprocess
import unittest
import unittest.mock

from harness import BIN, ClusterTest, wait_until


class Scale(ClusterTest):
    def fleet(self, servers, *flags):
        process = self.enterContext(subprocess.Popen(
            [f"{BIN}/konsul-bench", "agents", f"-servers={','.join(s.host for s in servers)}", *flags],
            stdout=subprocess.DEVNULL))
        self.addCleanup(process.kill)

    def connected(self, server):
        return server.api.metrics()["konsul_connected_agents"]

    def test_an_agent_joins_a_large_pool_and_lists_it(self):
        cluster, count = self.cluster(1), 17_000
        clients = 'konsul_gossip_members{status="alive",role="client"}'
        self.fleet(cluster, "-agents=0", f"-members={count}")
        wait_until("the server to know all", lambda: cluster[0].api.metrics()[clients] == count)
        agent = self.agent(cluster)
        wait_until("the agent to know all", lambda: agent.api.metrics()[clients] == count + 1)
        names = sorted([cluster[0].name, agent.name, *(f"node-{n}" for n in range(count))])
        packed = agent.api.request("GET", "/v1/agent/members?pretty", headers={"Accept-Encoding": "gzip"})
        self.assertEqual([member["Name"] for member in json.loads(gzip.decompress(packed.body))], names)
        found = agent.api.request("GET", "/v1/agent/members?filter=Name==%22node-9999%22").json()
        self.assertEqual([member["Name"] for member in found], ["node-9999"])
        listed = subprocess.run([f"{BIN}/konsulctl", "members", f"-http-addr={cluster[0].http_address()}"],
                                capture_output=True, text=True, check=True)
        self.assertEqual(listed.stdout.count("alive"), len(names))

    def test_a_read_replica_takes_the_agents_that_a_voter_refuses(self):
        # Every write suspends, so the agents' handshakes overlap. None may evict an admitted agent.
        with unittest.mock.patch.dict(os.environ, KONSUL_TEST_IO_ALWAYS="1"):
            cluster = self.cluster(1, extra=["-max-agents=5", "-io-threads=2"])
        replica = self.add_server(cluster)
        replica.start(extra=["-read-replica", "-max-agents=100"])
        cluster.wait_until_caught_up([cluster[0], replica])
        self.fleet([cluster[0]], "-agents=20")
        wait_until("the voter to be full", lambda: self.connected(cluster[0]) == 5)
        agent = self.agent(cluster, f"-retry-join={replica.host}")
        wait_until("a read through the replica", lambda: agent.get("harness/marker", "?stale"))
        self.assertEqual([self.connected(each) for each in (cluster[0], replica)], [5, 1])

    def test_more_agents_than_descriptors_are_refused_at_the_start(self):
        server = self.single("-max-agents=5000", start=False)
        server.start(preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (4096, 4096)))
        self.assertEqual(server.wait_exit(), 1)
        self.assertIn("-max-agents=5000 needs 8072 file descriptors", server.log())


if __name__ == "__main__":
    unittest.main()
