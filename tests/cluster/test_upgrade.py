"""Servers and an agent of an earlier version are replaced by this one, with their data.

$KONSUL_PREVIOUS names the earlier program; without it there is nothing to test, and
upgrade-from.sh builds one and runs this.
"""

import base64
import json
import os
import pathlib
import subprocess
import unittest

from acl_support import ROOT, Client
from harness import BIN, ClusterTest, wait_until
from load import Load
from release_data import INDEXES, LEVEL_1_0, Data, assert_responses, create_once, responses, without
from secured import Writer, configure
from test_credentials import CredentialsTest, secret_of

PREVIOUS = os.environ.get("KONSUL_PREVIOUS")
PRESENT = os.path.join(BIN, "konsul")
# Requests without a token have all permissions, so the same ones work on versions without ACLs.
ACL = {"enabled": True, "default_policy": "deny",
       "tokens": {"initial_management": ROOT, "agent": ROOT, "default": ROOT}}


def level_of(server):
    return int(server.api.metrics().get("konsul_feature_level", 0))


@unittest.skipUnless(PREVIOUS, "KONSUL_PREVIOUS names no earlier program")
class Upgrade(ClusterTest):
    @classmethod
    def setUpClass(cls):
        cls.earlier_level, cls.present_level = map(cls.highest_level, (PREVIOUS, PRESENT))

    @staticmethod
    def highest_level(program):
        usage = subprocess.run([program, "agent", "-h"], capture_output=True, text=True)
        if "-feature-level-max" not in usage.stdout + usage.stderr:
            return 0
        probe = ClusterTest()
        probe.setUp()
        try:
            server = probe.single(start=False)
            server.program = program
            probe.start_single(server)
            return wait_until("the feature level", lambda: level_of(server))
        finally:
            probe.doCleanups()

    def with_acls(self, servers):
        if self.earlier_level:
            for server in servers:
                configure(server, acl=ACL)
        return servers

    def earlier(self, servers):
        for server in servers:
            server.program = PREVIOUS
        return self.with_acls(servers)

    def wait_for_level(self, servers, level):
        wait_until(f"feature level {level}", lambda: all(level_of(server) == level for server in servers))

    def replace(self, server):
        self.assertEqual(server.stop(), 0, server.log())
        server.program = PRESENT
        server.start()

    def fill(self, cluster, holder=b'{"Name":"x"}'):
        """Some of everything that is stored. Returns the session that holds a lock."""
        api = cluster[0].api
        self.recorded = {}
        if self.earlier_level:
            wait_until("the feature level", lambda: all(map(level_of, cluster)))
            self.data = Data(Client(cluster[0], ROOT), self.earlier_level)
            wait_until("the management token", lambda: self.data.client.get("/v1/acl/token/self"))
            self.data.fill("first")
            self.recorded = self.responses_of(cluster[0])
        for i in range(500):
            cluster[i % 3].put(f"old/{i}", str(i).encode() * 50)
        node = {"Node": "db", "Address": "10.9.9.9", "Service": {"Service": "sql", "Port": 5432},
                "Check": {"Name": "disk", "Status": "passing"}}
        self.assertEqual(api.request("PUT", "/v1/catalog/register", json.dumps(node)).status, 200)
        # The first versions had no services.
        self.ports = [5432] if api.request("GET", "/v1/health/service/sql").status == 200 else []
        session = api.request("PUT", "/v1/session/create", holder).json()["ID"]
        self.assertTrue(cluster[0].put("lock", b"mine", f"?acquire={session}"))
        return session

    def responses_of(self, server):
        return responses(Client(server, ROOT), self.data.restored + self.data.kept + self.data.dated)

    def check(self, server, session):
        assert_responses(self, Client(server, ROOT), self.recorded)
        self.assertEqual(server.api.tree("old/"),
                         {f"old/{i}": str(i).encode() * 50 for i in range(500)})
        checks = server.api.request("GET", "/v1/health/node/db").json()
        self.assertEqual([(each["Name"], each["Status"]) for each in checks], [("disk", "passing")])
        services = server.api.request("GET", "/v1/health/service/sql?passing").json()
        self.assertEqual([each["Service"]["Port"] for each in services], self.ports)
        lock = server.api.request("GET", "/v1/kv/lock").json()[0]
        self.assertEqual(base64.b64decode(lock["Value"]), b"mine")
        if self.ports:  # in versions before, servers had other ids in the catalog: their sessions end
            self.assertEqual(lock["Session"], session)

    def test_an_encrypted_directory_needs_its_key_or_decryption(self):
        key = pathlib.Path(self.directory, "key")
        key.write_bytes(base64.b64encode(os.urandom(32)))
        flags = [f"-encryption-key-file={key}", f"-feature-level-max={self.earlier_level}"]
        server = self.single(start=False)
        self.start_single(server, flags)
        wait_until("a write", lambda: server.put("kept", b"1"))
        server.stop()
        server.program = PREVIOUS
        self.assertEqual(server.start().wait_exit(), 1)
        has_encryption = self.earlier_level >= LEVEL_1_0
        refusal = "is encrypted with key" if has_encryption else "written in format version 4"
        self.assertIn(refusal, server.log())
        starts = [(PREVIOUS, flags)] if has_encryption else []
        for server.program, extra in (*starts, (PRESENT, [*flags, "-encryption-disable"]), (PREVIOUS, [])):
            self.start_single(server, extra)
            wait_until("the value", lambda: server.get("kept") == b"1")
            server.stop()

    def test_one_after_the_other(self):
        cluster = self.cluster(3, start=False)
        self.earlier(cluster.servers)
        cluster.start()
        agent = self.agent(cluster, start=False)
        self.earlier([agent])
        agent.start()
        wait_until("the agent to know servers", lambda: agent.api.leader() or not agent.alive())
        if not agent.alive():
            return self.refuse_each_other(cluster)
        self.assertEqual(
            agent.api.request("PUT", "/v1/agent/service/register", b'{"Name":"web"}').status, 200)
        session = self.fill(cluster)
        load = Load(self, cluster.servers, clients=16, pace_ms=2, prefix="new")
        for server in cluster:
            self.replace(server)
            cluster.wait_until_caught_up()
            self.assertNotIn("speaks protocol", server.log(),
                             "these versions cannot be members of one cluster")
            if server is cluster[0] and self.earlier_level:
                # Each version replicates and applies the commands of the other.
                self.data.client = Client(server, ROOT)
                self.data.fill("second")
                self.recorded = self.responses_of(cluster[1])
                self.check(server, session)
                if self.earlier_level >= LEVEL_1_0:
                    self.assertTrue(create_once(Client(cluster[1], ROOT), "second"))
            elif server is cluster[0]:
                refused = self.use_level_1(server)
                self.assertIn(b"these servers first: ", refused.body)
                self.assertEqual(sorted(refused.body.split(b": ")[-1].split(b", ")), [b"n2", b"n3"])
        wait_until("the feature level", lambda: self.use_level_1(cluster[0]).status == 200)
        self.wait_for_level(cluster, self.present_level)
        self.check(agent, session)  # still of the earlier version
        self.replace(agent)
        report = load.stop()
        self.assertEqual(report["failed"], 0, load.errors)
        load.verify(*cluster)
        for server in [*cluster, agent]:
            wait_until(f"{server.name} to answer", lambda: server.get("old/1"))
            self.check(server, session)
        wait_until("the agent's service", lambda: agent.api.request(
            "GET", "/v1/health/service/web?passing").json())
        # What only this version has works once all are replaced.
        self.assertEqual(cluster[0].api.request(
            "PUT", "/v1/operator/autopilot/configuration", b'{"MinQuorum":3}').body, b"true")
        self.assert_same_digest(cluster)

    def test_a_held_level_allows_a_rollback(self):
        cluster = self.cluster(3, start=False)
        self.earlier(cluster.servers)
        cluster.start()
        session = self.fill(cluster)
        has_agent = cluster[0].api.request(
            "PUT", "/v1/agent/check/register", b'{"Name":"t","TTL":"1h","Status":"passing"}').status == 200
        # The first versions have no level to go back to.
        for program in (PRESENT, PREVIOUS if has_agent else PRESENT):
            for server in cluster:
                self.assertEqual(server.stop(), 0, server.log())
                server.program = program
                server.start([f"-feature-level-max={self.earlier_level}"] if program == PRESENT else [])
            cluster.wait_for_leader()
            self.assertEqual(cluster[0].api.request("GET", "/v1/snapshot").status, 200)
            self.assertEqual(list(cluster[0].api.request("GET", "/v1/agent/checks").json()), ["t"] * has_agent)
            for server in cluster:
                self.check(server, session)

    def test_the_earlier_version_refuses_data_only_of_a_higher_level(self):
        server = self.single()
        self.wait_for_level([server], self.present_level)
        server.put("key", b"value")
        node_file = pathlib.Path(server.directory, "data/node")
        wait_until("the node file's version", lambda: node_file.read_bytes()[8] == 3)
        server.kill()
        server.wait_exit()
        if self.earlier_level == self.present_level:
            server.program = PREVIOUS
            self.start_single(server)
            self.assertEqual(server.get("key"), b"value")
            return
        done = subprocess.run([PREVIOUS, "agent", *server.args], capture_output=True, text=True, timeout=30)
        self.assertIn(f"the cluster is at feature level {self.present_level}" if self.earlier_level
                      else "written in format version 3", done.stderr)

    def use_level_1(self, server):
        return server.api.request("PUT", "/v1/coordinate/update", json.dumps(
            {"Node": "db", "Coord": {"Vec": [1] * 8, "Error": 1}}))

    def test_the_earlier_konsulctl_saves_whole_backups(self):
        def earlier_ctl(action, server):
            return subprocess.run([PREVIOUS + "ctl", "snapshot", action, f"-http-addr={server.http_address()}",
                                   f"{self.directory}/backup"], capture_output=True, text=True)

        def check_restored(server):
            self.recorded = saved
            self.check(server, session)

        cluster = self.cluster(3, start=False)
        self.with_acls(cluster.servers)
        cluster.start()
        # A server's session would end after a restore into another cluster, which lacks that server.
        session = self.fill(cluster, b'{"Node":"db","NodeChecks":["disk"]}')
        saved = without({path: self.recorded[path] for path in self.data.restored}, INDEXES) \
            if self.earlier_level else {}
        self.assertEqual(self.use_level_1(cluster[0]).status, 200)
        for i in range(4):
            cluster[0].put(f"large/{i}", os.urandom(400_000))
        self.assertEqual(earlier_ctl("save", cluster[0]).stderr, "")
        cluster[0].api.request("PUT", "/v1/catalog/deregister", b'{"Node":"db"}')
        self.assertEqual(earlier_ctl("restore", cluster[0]).stderr, "")
        check_restored(cluster[0])
        old, = self.earlier([self.single(start=False)])
        self.start_single(old)
        if self.earlier_level == self.present_level:
            self.wait_for_level([old], self.earlier_level)
            self.assertEqual(earlier_ctl("restore", old).stderr, "")
            check_restored(old)
        else:
            # A server of a lower level refuses it, and does not restore only a part.
            refusals = {0: "with a newer Konsul", 8: "a newer Konsul may read it", 9: "needs feature level"}
            self.assertIn(refusals[self.earlier_level], earlier_ctl("restore", old).stderr)
            self.assertIsNone(old.get("large/0"))

    def test_a_peer_gets_routing_once_it_is_upgraded(self):
        old, = self.earlier([self.single(start=False)])
        self.start_single(old)
        if self.earlier_level < LEVEL_1_0:
            self.assertNotEqual(Client(old).status("GET", "/v1/peerings"), 200)
            return
        new = self.single()
        self.wait_for_level([old], self.earlier_level)
        self.wait_for_level([new], self.present_level)
        sides = Client(old), Client(new)
        token = sides[1].call("POST", "/v1/peering/token", {"PeerName": "other"})
        sides[0].call("POST", "/v1/peering/establish", {"PeerName": "other", **token})
        for side in sides:
            side.put("/v1/config", {"Kind": "service-resolver", "Name": "api",
                                    "Redirect": {"Service": "blue"}})
            side.put("/v1/config", {"Kind": "exported-services", "Name": "default",
                                    "Services": [{"Name": "api", "Consumers": [{"Peer": "other"}]}]})

        def imports(routed):
            for side in sides:
                wait_until("the import", lambda side=side: [routed] == [
                    each.get("Routed", False) for peer in side.get("/v1/mesh/peers")
                    for each in peer["Imported"]])
                self.assertNotIn("skipped", side.get("/v1/peering/other").get("Error", ""))
        imports(False)
        self.replace(old)
        imports(True)

    def refuse_each_other(self, cluster):
        """The first versions had no agents, and another protocol: that is told, and does no harm."""
        self.replace(cluster[0])
        for server, protocol in ((cluster[0], "speaks protocol 2"), (cluster[1], "speaks protocol 3")):
            wait_until("a clear word", lambda: protocol in server.log())
        wait_until("the others to go on", lambda: cluster[1].put("a", b"b"))

    def test_all_at_once(self):
        cluster = self.cluster(3, start=False)
        self.earlier(cluster.servers)
        cluster.start()
        session = self.fill(cluster)
        # This one begins from a snapshot, and the others replay the whole log.
        self.assertEqual(cluster[0].api.request("GET", "/v1/snapshot?stale").status, 200)
        for server in cluster:
            self.assertEqual(server.stop(), 0, server.log())
        for server in cluster:
            server.program = PRESENT
            server.start()
        cluster.wait_for_leader()
        cluster.wait_until_caught_up()
        for server in cluster:
            self.check(server, session)
        self.assert_same_digest(cluster)

    def assert_same_digest(self, cluster):
        def state_of(server):
            path = f"{self.directory}/digest.snap"
            server.ctl("snapshot", "save", "-stale", path).check_returncode()
            meta = json.loads(server.ctl("snapshot", "inspect", "-format=json", path).stdout)["Meta"]
            return meta["Index"], meta["Digest"]
        wait_until("one digest", lambda: len({state_of(server) for server in cluster}) == 1)


@unittest.skipUnless(PREVIOUS, "KONSUL_PREVIOUS names no earlier program")
class SecureUpgrade(CredentialsTest):
    program = PREVIOUS

    def node(self, name):
        node = super().node(name)
        node.program = self.program
        return node

    def test_an_upgraded_cluster_rotates_and_federates(self):
        earlier_level = Upgrade.highest_level(PREVIOUS)
        if not earlier_level:
            older = self.node("s1").start(["-secure"])
            self.assertNotEqual(older.wait_exit(), 0)
            self.assertIn("-secure", older.log())
            return
        first = self.found("s1")
        nodes = self.grow(first, 2, 1)
        old, root = self.copy_of_files(first), secret_of(first)
        app = self.admin(first).create_token("app", 'key_prefix "" { policy = "write" }')["SecretID"]
        writer = Writer(self, "w", [self.api(node, token=app) for node in reversed(nodes)])
        self.program = PRESENT
        for node in nodes:
            if node is nodes[-1]:
                wait_until("the credentials", lambda: self.report(first))
            if node is not first and earlier_level < LEVEL_1_0:
                self.assertIn(node.name, self.ctl(first, "credentials", "rotate", "ca", fails=True))
            elif node is nodes[1]:
                # Both versions take part. Unlike a new CA, this keeps the tokens that are used below.
                before = self.ids(first)["gossip-key"]
                self.ctl(first, "credentials", "rotate", "gossip-key")
                self.assertNotEqual(self.ids(first)["gossip-key"], before)
            self.assertEqual(node.stop(), 0)
            node.program = PRESENT
            node.start()
            self.wait_for_members(nodes)
            writer.wait_for_progress()
        nodes += [self.node(role).start([f"-join-token={old}/{role}-join.token"])
                  for role in ("server", "agent")]
        self.wait_for_members(nodes)
        self.assertEqual(secret_of(first), root)
        other = self.node("t1").start(
            ["-datacenter=dc2", f"-join-token={self.ctl(first, 'federation', 'token')}"])
        wait_until("replication", lambda: self.is_valid(other, app))
        self.ctl(first, "credentials", "rotate", "ca")
        self.wait_for_members(nodes)
        writer.wait_for_progress()
        writer.stop()
        self.assertLessEqual(writer.acknowledged.items(), self.admin(first).tree("w/").items())
        self.assertFalse(self.is_valid(first, root))
        wait_until("the new management token", lambda: self.is_valid(other, secret_of(first)))


if __name__ == "__main__":
    unittest.main(verbosity=2)
