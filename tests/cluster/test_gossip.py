"""Who is a member, by gossip: of real processes that die, leave, or have another key."""

import json
import subprocess
import unittest

from harness import BIN, ClusterTest, quietly, wait_until

ALIVE, LEFT, FAILED = 1, 3, 4


def members(server):
    """{name: status}, or None when it does not answer."""
    answer = quietly(lambda: server.api.request("GET", "/v1/agent/members").json())
    return answer and {member["Name"]: member["Status"] for member in answer}


def alive_check(server, node):
    """The status of a node's serfHealth; None when there is no such node."""
    checks = server.api.request("GET", f"/v1/health/node/{node}").json()
    return next((c["Status"] for c in checks if c["CheckID"] == "serfHealth"), None)


class Gossip(ClusterTest):
    def assert_ok(self, result):
        self.assertEqual(result.returncode, 0, result)
        return result.stdout

    def wait_for_members(self, servers, wanted):
        for server in servers:
            wait_until(f"{server.name} to see {wanted}", lambda: members(server) == wanted)

    def keygen(self):
        return self.assert_ok(subprocess.run([f"{BIN}/konsulctl", "keygen"], capture_output=True,
                                             text=True, timeout=10)).strip()

    def test_one_dies_and_comes_back(self):
        cluster = self.cluster(3)
        everybody = {"n1": ALIVE, "n2": ALIVE, "n3": ALIVE}
        self.wait_for_members(cluster, everybody)
        table = self.assert_ok(cluster[0].ctl("members"))
        self.assertRegex(table, rf"n3 +{cluster[2].host}:8301 +alive +server ")

        wait_until("a round trip to be known", lambda: cluster[0].ctl("rtt", "n3").returncode == 0)
        self.assertRegex(self.assert_ok(cluster[1].ctl("rtt", "n2", "n2")), r"rtt: \d+\.\d+ ms")

        cluster[2].kill()
        rest = cluster.servers[:2]
        wait_until("the check to tell", lambda: alive_check(cluster[0], "n3") == "critical")
        self.wait_for_members(rest, {**everybody, "n3": FAILED})
        self.assertIn("member failed", cluster[0].log())

        cluster[2].start()
        self.wait_for_members(cluster, everybody)
        wait_until("the check to tell", lambda: alive_check(cluster[0], "n3") == "passing")

    def test_leaving_is_no_failure(self):
        cluster = self.cluster(3)
        self.wait_for_members(cluster, {"n1": ALIVE, "n2": ALIVE, "n3": ALIVE})
        leaves, dies, stays = cluster.servers
        dies.kill()
        self.wait_for_members([leaves, stays], {"n1": ALIVE, "n2": FAILED, "n3": ALIVE})
        self.assert_ok(stays.ctl("force-leave", "-prune", "n2"))
        self.wait_for_members([leaves, stays], {"n1": ALIVE, "n3": ALIVE})
        cluster.wait_for_voters([leaves, stays])
        wait_until("its node to go", lambda: alive_check(stays, "n2") is None)

        self.assertIn("complete", self.assert_ok(leaves.ctl("leave")))
        self.assertEqual(leaves.wait_exit(), 0, leaves.log())
        self.wait_for_members([stays], {"n1": LEFT, "n3": ALIVE})
        wait_until("its node to go", lambda: alive_check(stays, "n1") is None)
        self.assertNotIn("member failed: member=n1", stays.log())

    def test_agents_that_are_pruned_at_once_leave_the_catalog(self):
        cluster = self.cluster(1)
        server = cluster[0]
        for agent in [self.agent(cluster) for _ in range(3)]:
            wait_until("its node", lambda: alive_check(server, agent.name) == "passing")
            agent.kill()
            wait_until("the pruning", lambda: server.api.request(
                "PUT", f"/v1/agent/force-leave/{agent.name}?prune") and agent.name not in members(server))
        wait_until("only the server", lambda: len(server.api.request("GET", "/v1/catalog/nodes").json()) == 1)

    def test_agents_that_know_only_each_other_rejoin_the_server(self):
        cluster = self.cluster(3, start=False)
        server = cluster[0]
        server.start()
        agents = [self.agent(cluster) for _ in range(2)]
        everybody = {each.name: ALIVE for each in (server, *agents)}
        self.wait_for_members(agents, everybody)
        self.assertEqual(server.stop(), 0)  # before bootstrap, it leaves and forgets its peers
        self.wait_for_members(agents, {**everybody, "n1": LEFT})
        server.start()
        self.wait_for_members([server, *agents], everybody)

    def test_a_server_that_was_removed_has_left_once_it_ends(self):
        cluster = self.cluster(4)
        self.wait_for_members(cluster, {"n1": ALIVE, "n2": ALIVE, "n3": ALIVE, "n4": ALIVE})
        leader = cluster.wait_for_leader()
        stops, dies, stays = [server for server in cluster if server is not leader]
        ids = cluster.ids()
        for server in (stops, dies):
            self.assert_ok(leader.ctl("cluster", "leave", ids[server.name]))
        wait_until("it to know", lambda: "was removed from the cluster" in stops.log())
        self.assertEqual(stops.stop(), 0, stops.log())
        dies.kill()
        self.wait_for_members([leader, stays], {leader.name: ALIVE, stays.name: ALIVE,
                                                stops.name: LEFT, dies.name: LEFT})
        self.assertNotIn(f"member failed: member={stops.name}", stays.log())

    def test_keys_are_replaced_while_it_runs(self):
        old, new = self.keygen(), self.keygen()
        cluster = self.cluster(3, [f"-encrypt={old}"])
        everybody = {"n1": ALIVE, "n2": ALIVE, "n3": ALIVE}
        self.wait_for_members(cluster, everybody)
        refused = cluster[0].ctl("keyring", f"-use={new}")
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn("install it first", refused.stderr)
        for step in (f"-install={new}", f"-use={new}", f"-remove={old}"):
            self.assert_ok(cluster[0].ctl("keyring", step))
        keys = json.loads(self.assert_ok(cluster[1].ctl("keyring", "-list", "-format=json")))[0]
        self.assertEqual((keys["Keys"], keys["PrimaryKeys"]), ({new: 3}, {new: 3}))
        # The new key is on its disk, and counts more than what it was started with.
        cluster[2].kill()
        cluster[2].start()
        self.wait_for_members(cluster, everybody)

    def test_another_key_and_another_datacenter_are_refused_and_told(self):
        cluster = self.cluster(3, [f"-encrypt={self.keygen()}"])
        everybody = {"n1": ALIVE, "n2": ALIVE, "n3": ALIVE}
        self.wait_for_members(cluster, everybody)

        stranger = self.single(f"-encrypt={self.keygen()}")
        result = stranger.ctl("join", cluster[0].host)
        self.assertNotEqual(result.returncode, 0)
        self.assertIn("different ones", result.stderr)
        wait_until("the log to tell", lambda: "cannot read what" in cluster[0].log())

        plain = self.cluster(1)[0]
        elsewhere = self.single("-datacenter=dc2")
        result = elsewhere.ctl("join", plain.host)
        self.assertNotEqual(result.returncode, 0)
        self.assertIn('is of datacenter "dc2", and this pool is of "dc1"', result.stderr)
        result = self.cluster(1)[0].ctl("join", plain.host)
        self.assertNotEqual(result.returncode, 0)
        self.assertIn("is of cluster", result.stderr)
        for server in cluster:
            self.assertEqual(members(server), everybody)
        self.assertEqual(members(plain), {"n1": ALIVE})


if __name__ == "__main__":
    unittest.main()
