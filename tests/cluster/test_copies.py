"""Copied and removed nodes harm nobody."""

import json
import os
import pathlib
import shutil
import signal
import time
import unittest

from harness import ClusterTest, Server, wait_until


class CopyTest(ClusterTest):
    def snapshot_of(self, node, target):
        wait_until("its members to be saved", pathlib.Path(node.data, "gossip.peers").exists)
        node.signal(signal.SIGSTOP)
        shutil.copytree(node.data, target)
        node.signal(signal.SIGCONT)

    def clone(self, node, host):
        home = os.path.join(self.directory, "clone")
        args = [arg.replace(node.directory, home) for arg in node.args] + [f"-bind={host}", f"-client={host}"]
        clone = self.adopt(Server(node.name, host, home, args))
        self.snapshot_of(node, clone.data)
        return clone.start()

    def wait_for_log(self, node, text):
        wait_until(f"{node.host} to log {text!r}", lambda: text in node.log())

    def list_peers(self, server, peers):
        file = pathlib.Path(server.data, "raft/peers.json")
        file.parent.mkdir(exist_ok=True)
        file.write_text(json.dumps([peer.rpc_address() for peer in peers]))
        return file

    def list_only_itself(self, server):
        return self.list_peers(server, [server])

    def assert_does_not_recover(self, server, reason):
        file = self.list_only_itself(server)
        server.start()
        wait_until("the file to be deleted", lambda: not file.exists())
        self.wait_for_log(server, f"does not apply raft/peers.json, because {reason}")
        self.assertEqual(server.api.request("PUT", "/v1/kv/a", b"2").status, 500)

    def assert_reported(self, cluster, original, clone):
        self.wait_for_log(clone, "was a data directory copied?")
        for node in (original, cluster.wait_for_leader()):
            self.wait_for_log(node, "another node runs with the name of a member")
        wait_until("an alert", lambda: f"has a duplicate at {clone.host}".encode()
                   in cluster[0].api.request("GET", "/v1/alerts").body)


class Copies(CopyTest):
    def test_a_cloned_server_never_takes_the_vote(self):
        cluster = self.cluster(3)
        cluster.wait_for_voters(list(cluster))
        leader = cluster.wait_for_leader()
        original = next(server for server in cluster if server is not leader)

        def members():
            return [(each["Node"], each["Address"], each["Voter"]) for each in leader.api.configuration()]

        before = members()
        clone = self.clone(original, f"{cluster.subnet}.9")
        self.assert_reported(cluster, original, clone)
        # Nor does it after a restart while the original is down.
        original.kill()
        clone.kill()
        clone.start()
        wait_until("the clone to serve", lambda: clone.api.request("GET", "/v1/status/leader"))
        time.sleep(3)
        self.assertIsNone(clone.api.leader())
        self.assertEqual(clone.api.request("PUT", "/v1/kv/a", b"1").status, 500)
        clone.kill()
        self.assert_does_not_recover(clone, "it is a copy of another server")
        self.assertEqual(members(), before)
        original.start()
        cluster.wait_until_caught_up()

    def test_a_cloned_server_stays_out_of_both_pools(self):
        cluster = self.cluster(3)
        original = cluster[1]
        remote = self.cluster(1, ["-datacenter=dc2", f"-retry-join-wan={cluster[0].host}"])[0]

        def entries():
            lan = cluster[0].api.request("GET", "/v1/agent/members").json()
            wan = remote.api.request("GET", "/v1/agent/members?wan=1").json()
            return [(m["Addr"], m["Status"]) for m in lan + wan if m["Name"].startswith(original.name)]

        def assert_keeps_its_entries():
            for _ in range(15):
                self.assertEqual([address for address, _ in entries()], 2 * [original.host])
                time.sleep(1)

        alive = 2 * [(original.host, 1)]
        wait_until("the original in both pools", lambda: entries() == alive)
        wait_until("its WAN peers to be saved", pathlib.Path(original.data, "gossip-wan.peers").exists)
        clone = self.clone(original, f"{cluster.subnet}.9")
        self.assert_reported(cluster, original, clone)
        self.assertEqual(entries(), alive)
        original.kill()
        assert_keeps_its_entries()
        clone.kill()
        clone.start()
        assert_keeps_its_entries()
        self.assertEqual(remote.api.request("PUT", "/v1/kv/a?dc=dc1", b"1").status, 200)
        reports = original.log().count("another node runs with the name")
        original.start()
        wait_until("the original to return", lambda: entries() == alive)
        wait_until("a new report", lambda: original.log().count("another node runs with the name") > reports)

    def start_agent_named_a(self, directory, host, *extra):
        home = os.path.join(self.directory, directory)
        args = ["-node=a", f"-bind={host}", f"-client={host}", f"-data-dir={home}/data", *extra]
        node = self.adopt(Server("a", host, home, args)).start()
        wait_until("it to serve", lambda: node.api.request("GET", "/v1/agent/self").status == 200)
        return node

    def addresses_of_a(self, cluster):
        nodes = cluster[0].api.request("GET", "/v1/catalog/nodes").json()
        return [node["Address"] for node in nodes if node["Node"] == "a"]

    def test_a_copy_yields_to_a_node_that_the_pool_does_not_know(self):
        cluster = self.cluster(1)
        original = self.start_agent_named_a("original", f"{cluster.subnet}.8")
        shutil.copytree(original.data, os.path.join(self.directory, "clone", "data"))
        clone = self.start_agent_named_a("clone", f"{cluster.subnet}.9", f"-retry-join={cluster[0].host}")
        self.wait_for_log(clone, "was a data directory copied?")
        clone.kill()
        self.assertNotIn(clone.host, self.addresses_of_a(cluster))

    def test_a_namesake_with_another_id_at_the_previous_address_is_no_original(self):
        cluster = self.cluster(1)
        self.start_agent_named_a("original", f"{cluster.subnet}.8").kill()
        self.start_agent_named_a("namesake", f"{cluster.subnet}.8")
        moved = self.start_agent_named_a("original", f"{cluster.subnet}.10", f"-retry-join={cluster[0].host}")
        wait_until("the moved agent to be registered", lambda: self.addresses_of_a(cluster) == [moved.host])

    def test_a_cloned_agent_leaves_services_and_locks_alone(self):
        cluster = self.cluster(1)
        server, agent = cluster[0], self.agent(cluster)

        def register(name):
            body = json.dumps({"Name": name})
            path = "/v1/agent/service/register"
            wait_until(name, lambda: agent.api.request("PUT", path, body).status == 200)
            wait_until(name, lambda: server.api.request("GET", f"/v1/health/service/{name}?passing").json())

        def state():
            paths = (f"/v1/catalog/node/{agent.name}", "/v1/kv/job")
            return [server.api.request("GET", path).json() for path in paths]

        register("web")
        session = agent.api.request("PUT", "/v1/session/create", "{}").json()["ID"]
        self.assertTrue(agent.put("job", b"mine", f"?acquire={session}"))
        clone = self.clone(agent, f"{cluster.subnet}.9")
        register("later")
        before = state()
        self.assert_reported(cluster, agent, clone)
        wait_until("the copy to remember it", pathlib.Path(clone.data, "gossip.peers.copy").exists)
        self.assertEqual(clone.stop(), 0)
        time.sleep(3)
        self.assertEqual(state(), before)
        self.assertEqual(before[0]["Node"]["Address"], agent.host)
        self.assertEqual(before[1][0]["Session"], session)
        agent.kill()
        self.assertNotEqual(clone.start().wait_exit(), 0)
        self.assertIn(f"this data directory is a copy of that of node {agent.name}", clone.log())

    def test_a_copy_with_another_name_does_not_keep_the_id_of_its_original(self):
        cluster = self.cluster(1)
        server, agent = cluster[0], self.agent(cluster)

        def agents():
            nodes = server.api.request("GET", "/v1/catalog/nodes").json()
            return [node["Node"] for node in nodes if node["Node"] != server.name]

        wait_until("the agent's node", lambda: agents() == [agent.name])
        copy = self.agent(cluster, start=False)
        self.snapshot_of(agent, copy.data)
        copy.start()
        self.wait_for_log(copy, f"node {agent.name} has the same ID")
        self.wait_for_log(agent, "another member has the ID of this node")
        time.sleep(2)  # for the server to see both
        self.assertEqual(agent.stop(), 0)
        wait_until("the copy to look like a renamed agent", lambda: agents() == [copy.name])
        agent.start()
        wait_until("the original to return", lambda: agents() == [agent.name])

        self.wait_for_log(server, "another agent runs with the ID of a node")
        wait_until("an alert", lambda: f"has a duplicate at {copy.host}".encode()
                   in server.api.request("GET", "/v1/alerts").body)
        agent.kill()
        wait_until("the original to fail",
                   lambda: server.api.request("GET", "/v1/health/state/critical").json())
        time.sleep(3)
        self.assertEqual(agents(), [agent.name])

    def test_a_server_that_replaces_a_dead_namesake_takes_its_place_in_the_catalog(self):
        cluster = self.cluster(3)
        cluster.wait_for_voters(list(cluster))

        def passing():
            return cluster[0].api.request("GET", "/v1/health/service/consul?passing")

        # Members are ordered by their random IDs, so two replacements mostly try both orders.
        for old in cluster.servers[1:3]:
            old.kill()
            new = self.add_server(cluster).start([f"-node={old.name}"])
            wait_until("its node", lambda new=new: f'"{new.host}"'.encode() in passing().body)
            wait_until("its vote", lambda new=new: any(
                peer["Voter"] and peer["Address"] == new.rpc_address() for peer in new.api.configuration()))
        index = int(passing().headers["X-Consul-Index"])
        time.sleep(2)
        self.assertLess(int(passing().headers["X-Consul-Index"]), index + 10)

    def test_servers_that_a_recovery_has_removed_accept_no_writes(self):
        cluster = self.cluster(3)
        cluster.wait_for_voters(list(cluster))
        survivor, *old = cluster
        for server in cluster:
            server.kill()
        self.list_only_itself(survivor)
        survivor.start()
        wait_until("the recovery", lambda: survivor.put("a", b"1"))
        # The file of an abandoned attempt at recovery.
        self.assert_does_not_recover(old[0], "it was removed from the cluster")
        old[0].kill()
        for _ in range(2):
            for server in old:
                server.start()
            for server in old:
                wait_until("its marker",
                           lambda server=server: list(pathlib.Path(server.data).glob("removed-*")))
                wait_until("it to serve",
                           lambda server=server: server.api.request("GET", "/v1/status/leader"))
            time.sleep(3)
            statuses = [server.api.request("PUT", "/v1/kv/a", b"2").status for server in old]
            self.assertEqual(statuses, [500, 500])
            # They remember it without the survivor.
            for server in cluster:
                server.kill()

    def test_removed_servers_stop_although_the_survivor_is_gone(self):
        cluster = self.cluster(3)
        cluster.wait_for_voters(list(cluster))
        survivor, *old = cluster
        agent = self.agent(cluster)
        for server in old:
            saved = pathlib.Path(server.data, "gossip.peers")
            wait_until("the agent to be saved", lambda saved=saved: agent.host in saved.read_text()
                       if saved.exists() else False)
        for server in cluster:
            server.kill()
        self.list_only_itself(survivor)
        survivor.start()
        wait_until("the recovery", lambda: survivor.put("a", b"1"))
        new = [self.add_server(cluster).start() for _ in range(2)]
        cluster.wait_for_voters([survivor, *new])
        survivor.kill()
        for server in old:
            server.start()
        for server in old:
            self.wait_for_log(server, "this server was removed from the cluster")
            self.assertEqual(server.api.request("PUT", "/v1/kv/a", b"2").status, 500)
        self.assertEqual(wait_until("a read", lambda: new[0].get("a")), b"1")

    def test_a_running_server_deletes_an_unused_peers_file(self):
        server = self.cluster(1)[0]
        file = self.list_only_itself(server)
        wait_until("the file to be deleted", lambda: not file.exists())
        self.wait_for_log(server, "because the cluster has a leader")

    def test_a_stopped_agent_finds_new_servers_through_other_members(self):
        cluster = self.cluster(1)
        stopped, killed, running = (self.agent(cluster) for _ in range(3))
        for agent in (stopped, killed):
            file = pathlib.Path(agent.data, "gossip.peers")
            wait_until("the members to be saved", lambda file=file: running.host in file.read_text())
        stopped.stop()
        # Version 1.0 would take a bare address for a member of the pool that it must rejoin.
        lines = pathlib.Path(stopped.data, "gossip.peers").read_text().splitlines()
        self.assertEqual([line for line in lines if not line.startswith("#")], [])
        killed.kill()
        successor = self.add_server(cluster).start()
        cluster.wait_for_voters(list(cluster))
        self.assertEqual(cluster[0].ctl("leave").returncode, 0)
        cluster[0].wait_exit()
        for agent in (stopped, killed):
            agent.start()
            wait_until("it to find the new server",
                       lambda agent=agent: agent.api.leader() == successor.rpc_address())


if __name__ == "__main__":
    unittest.main()
