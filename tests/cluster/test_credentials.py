"""Rotation, federation and restores of -secure clusters, with real processes."""

import contextlib
import json
import pathlib
import shutil
import signal
import time
import unittest

from harness import wait_until
from secured import Client, Writer, configure, context, read
from test_acl_login import ISSUER, Key
from test_auto_config import AUTHORIZER
from test_federation import start_gateway
from test_secure import JOIN_ACCESSOR, SecureNodes, file_of


def secret_of(node):
    return read(file_of(node, "management.token")).strip()


class OneShot(Client):
    def request(self, *args, **kwargs):
        with contextlib.closing(self):
            return super().request(*args, **kwargs)


class CredentialsTest(SecureNodes):
    def api(self, node, tls=None, token=None):
        return OneShot(node.host, tls, token)

    def ctl(self, node, *args, token=None, fails=False):
        done = node.ctl(*args, f"-token={token or secret_of(node)}")
        self.assertEqual(done.returncode != 0, fails, done)
        return done.stderr if fails else done.stdout.strip()

    def ready(self, name, *extra):
        first = self.found(name, *extra)
        wait_until("the credentials", lambda: self.report(first))
        return first

    def report(self, node):
        return self.api(node, token=secret_of(node)).call("GET", "/v1/operator/credentials")

    def ids(self, node):
        return {each["Name"]: each["ID"] for each in self.report(node)["Credentials"]}

    def grow(self, first, servers, agents):
        roles = ["server"] * servers + ["agent"] * agents
        nodes = [first, *(self.join(f"{role}{n}", first, role) if first.name == "s1"
                          else self.join(f"{first.name}-{n}", first, role) for n, role in enumerate(roles))]
        self.wait_for_members(nodes)
        wait_until("the voters", lambda: [each["Voter"] for each in self.admin(first).configuration()]
                   == [True] * (servers + 1))
        return nodes

    def wait_for_members(self, nodes):
        names = {node.name for node in nodes}
        for node in nodes:
            client = self.api(node, token=secret_of(nodes[0]))
            wait_until(f"{node.name} to see all members", lambda client=client: names == {
                each["Name"] for each in client.call("GET", "/v1/agent/members") if each["Status"] == 1})
            wait_until("healthy nodes", lambda client=client: client.healthy_nodes() == names)

    def is_valid(self, node, token):
        return self.api(node, token=token).request("GET", "/v1/acl/token/self?consistent").status == 200

    def copy_of_files(self, node):
        return pathlib.Path(shutil.copytree(file_of(node, ""), f"{self.directory}/old-{node.name}"))


class Rotation(CredentialsTest):
    def test_the_old_server_join_token_is_useless_and_absent_nodes_return(self):
        first = self.ready("s1")
        nodes = self.grow(first, 2, 2)
        old, before = self.copy_of_files(first), self.ids(first)
        app = self.admin(first).create_token("app", 'key_prefix "" { policy = "write" }')["SecretID"]
        self.admin(first).call("PUT", "/v1/operator/autopilot/configuration", {"CleanupDeadServers": False})
        writer = Writer(self, "w", [self.api(node, token=app) for node in (nodes[3], first)])
        nodes[2].kill()
        nodes[4].kill()
        self.assertIn("server server1", self.ctl(
            first, "credentials", "rotate", "-timeout=3s", "server-join-token", fails=True))
        for refused in (("credentials", "rotate", "gossip-key"), ("keyring", "-list")):
            self.assertIn("under way", self.ctl(first, *refused, fails=True))
        nodes[2].start([f"-join-token={old}/server-join.token"])
        wait_until("the rotation", lambda: not self.report(first)["WaitingFor"], timeout=120)
        nodes[4].start([f"-join-token={old}/agent-join.token"])
        first.signal(signal.SIGHUP)
        self.wait_for_members(nodes)
        writer.wait_for_progress()
        writer.stop()
        self.assertLessEqual(writer.acknowledged.items(), self.admin(first).tree("w/").items())
        self.assertEqual([f"member failed: member=agent{n}" in first.log() for n in (2, 3)], [False, True])
        after = self.ids(first)
        self.assertEqual([name for name in before if before[name] == after[name]], [])
        wait_until("one CA", lambda: len({read(file_of(node, "ca.pem")) for node in nodes}) == 1)
        self.assertTrue(self.api(first, context(old / "ca.pem"), app).put("a", b"1"))
        self.assertFalse(self.is_valid(first, read(old / "management.token").strip()))
        self.wait_for_log(self.node("old-agent").start([f"-join-token={old}/agent-join.token"]), "revoked")
        self.wait_for_log(self.node("old-server").start([f"-join-token={old}/server-join.token"]), "rotated")
        self.wait_for_log(first, "not trusted")
        self.wait_for_members([*nodes, *(self.join(role, first, role) for role in ("server", "agent"))])
        for node in nodes:
            self.assertNotIn(secret_of(first), node.log())

    def test_each_rotation_replaces_only_what_its_credential_reveals(self):
        first = self.ready("s1")
        of_ca = {"ca", "server-join-token", "agent-ca", "gossip-key"}
        for name, replaced in (("gossip-key", {"gossip-key"}), ("management-token", {"management-token"}),
                               ("agent-join-token", {"agent-join-token", "gossip-key"}),
                               ("ca", {*of_ca, "agent-join-token"})):
            before = self.ids(first)
            self.ctl(first, "credentials", "rotate", name)
            self.assertEqual({key for key, _ in self.ids(first).items() - before.items()}, replaced)
        self.admin(first).call("DELETE", f"/v1/acl/token/{JOIN_ACCESSOR}")
        self.ctl(first, "credentials", "rotate", "ca")
        self.assertNotIn("agent-join-token", self.ctl(first, "credentials", "list"))
        self.assertIn("unknown credential", self.ctl(first, "credentials", "rotate", "all", fails=True))
        self.ctl(first, "credentials", "rotate", "agent-join-token")
        key, (old,) = first.ctl("keygen").stdout.strip(), self.keys(first)
        for step in (f"-install={key}", f"-use={key}", f"-remove={old}"):
            self.ctl(first, "keyring", step)
        first.kill()
        first.start()
        self.wait_for_members([first, self.join("a", first, "agent")])
        self.assertEqual(self.keys(first), {key: 2})

    def test_an_auto_config_agent_follows(self):
        key = Key(self.directory, "issuer", "RSA")
        first = self.ready("s1", AUTHORIZER % (json.dumps(key.public), ISSUER))
        agent = configure(self.node("a"), ca_file=str(self.copy_of_files(first) / "ca.pem"), auto_config={
            "enabled": True, "intro_token": key.sign(sub="a"), "server_addresses": [first.host]}).start()
        self.wait_for_members([first, agent])
        wait_until("a rotation", lambda: self.admin(first).call("PUT", "/v1/operator/credentials/rotate/ca"))
        wait_until("its end", lambda: not self.report(first)["WaitingFor"], timeout=120)
        self.assertTrue(self.api(agent, token=secret_of(first)).put("a", b"1"))
        wait_until("one key", lambda: list(self.keys(first).values()) == [2])
        self.assertNotIn("member failed", first.log())

    def keys(self, node):
        return self.admin(node).call("GET", "/v1/operator/keyring")[0]["Keys"]

    def test_restores_keep_the_present_tokens(self):
        first, fresh = self.ready("s1"), self.ready("fresh")
        nodes, snapshot, old = self.grow(fresh, 0, 1), f"{self.directory}/a.snap", secret_of(first)
        app = self.admin(first).create_token("app", 'key_prefix "" { policy = "write" }')["SecretID"]
        self.admin(first).put("a", b"1")
        self.ctl(first, "snapshot", "save", snapshot)
        self.ctl(first, "credentials", "rotate", "ca")
        self.admin(fresh).call("DELETE", f"/v1/acl/token/{JOIN_ACCESSOR}")
        for node in (first, fresh):
            before = self.ids(node)
            self.ctl(node, "snapshot", "restore", snapshot)
            self.assertFalse(self.is_valid(first, old))
            self.assertEqual(self.ids(node), before)
            self.assertEqual(self.api(node, token=app).get("a"), b"1")
        nodes[1].kill()
        nodes[1].start()
        wait_until("a write through the agent", lambda: self.api(nodes[1], token=app).put("b", b"2"))

    def test_a_running_federation_gets_its_first_gossip_key(self):
        cluster = self.cluster(1)
        nodes = [cluster[0], self.agent(cluster),
                 self.cluster(1, ["-datacenter=dc2", f"-retry-join-wan={cluster[0].host}"])[0]]
        client = self.api(cluster[0])
        wait_until("all pools", lambda: [each["NumNodes"] for each in client.call(
            "GET", "/v1/operator/keyring")] == [2, 2, 1])
        for _ in ("first", "second"):
            key = json.loads(self.ctl(nodes[1], "credentials", "rotate", "gossip-key", "-format=json",
                                      token="none"))["Key"]
        nodes[1].kill()
        wait_until("the failure", lambda: client.call("GET", "/v1/health/state/critical"))
        self.assertIn("in dc1 is down", self.ctl(nodes[2], "credentials", "rotate", "gossip-key",
                                                 token="none", fails=True))
        nodes[1].start()
        wait_until("one key", lambda: [each["Keys"] for each in client.call(
            "GET", "/v1/operator/keyring")] == [{key: 2}, {key: 2}, {key: 1}])
        self.assertEqual(client.call("GET", "/v1/agent/self")["Stats"]["serf_lan"]["encrypted"], "true")
        for node in nodes:
            self.assertNotIn("cannot read", node.log())
        self.wait_for_log(self.agent(cluster), "gossip key")


class Federation(CredentialsTest):
    def token(self, node, *flags):
        return self.ctl(node, "federation", "token", *flags)

    def wait_for_path(self, node, datacenter, token):
        wait_until(f"{node.name} to reach {datacenter}", lambda: self.api(node, token=token).call(
            "GET", f"/v1/acl/token/self?dc={datacenter}"))

    def test_clusters_federate_fail_over_and_rotate_under_writes(self):
        one, two = self.ready("one"), self.ready("two", "-datacenter=dc2")
        ones, twos = self.grow(one, 2, 0), self.grow(two, 0, 1)
        root = self.admin(one).call("PUT", "/v1/acl/token", {"Policies": [{"Name": "global-management"}]})
        root, old = root["SecretID"], [secret_of(one), secret_of(two)]
        self.assertIn("primary is dc1", self.ctl(two, "federation", "join", self.token(one)))
        witness = self.node("witness").start(["-datacenter=dc3", f"-join-token={self.token(two)}"])
        for node in (one, twos[1], witness):
            for datacenter in ("dc1", "dc2", "dc3"):
                self.wait_for_path(node, datacenter, root)
        self.ctl(one, "dr", "setup", "-standby=dc2", "-witness=dc3")
        self.ctl(one, "namespace", "create", "team")
        wait_until("a write", lambda: self.admin(one).put("t", b"1", "?ns=team"))
        writer = Writer(self, "w", [self.api(node, token=root) for node in (ones[1], twos[1])])
        self.ctl(two, "credentials", "rotate", "ca", "-timeout=0s")
        writer.wait_for_progress()
        wait_until("a switchover", lambda: two.ctl("dr", "promote", f"-token={root}").returncode == 0)
        self.ctl(one, "credentials", "rotate", "ca")
        wait_until("the rotation", lambda: not self.report(two)["WaitingFor"], timeout=120)
        writer.wait_for_progress()
        writer.stop()
        for node in (one, two):
            wait_until("all writes", lambda node=node: writer.acknowledged.items()
                       <= self.api(node, token=secret_of(one)).tree("w/").items())
            self.assertEqual([self.is_valid(node, each) for each in old], [False, False])
        self.assertEqual(self.admin(two).get("t", "?ns=team"), b"1")
        self.assertEqual([self.ids(witness)[name] for name in ("ca/dc1", "ca/dc2")],
                         [self.ids(one)["ca"], self.ids(two)["ca"]])
        self.wait_for_members(twos)
        two.kill()
        self.ctl(one, "dr", "promote", "-force")
        wait_until("a write after the failover", lambda: self.admin(one).put("late", b"1"))
        self.ctl(one, "credentials", "rotate", "ca", "-timeout=0s")
        wait_until("only dc2 to lag", lambda: self.report(one)["WaitingFor"] == ["datacenter dc2"])
        two.start()
        wait_until("the former primary to follow", lambda: self.admin(two).get("late") == b"1")
        wait_until("the rotation", lambda: not self.report(one)["WaitingFor"])

    def test_through_gateways(self):
        nodes = []
        for n in (1, 2):
            gateway = f"{self.subnet}.10{n}:8443"
            nodes.append(self.ready(f"s{n}", f"-datacenter=dc{n}", f"-wan-gateway={gateway}"))
            start_gateway(self, gateway, f"dc{n}", nodes[-1:])
        one, two = nodes
        self.ctl(two, "federation", "join", self.token(one))
        for node, other in ((one, "dc2"), (two, "dc1")):
            self.ctl(node, "credentials", "rotate", "ca")
            self.wait_for_path(node, other, secret_of(one))
        self.ctl(one, "kv", "secret", "mark", "app/db/")
        for node in nodes:
            self.ctl(node, "kv", "secret", "mark", "both/")
            self.admin(node).put("both/a", b"planted-" + node.name.encode())
        self.ctl(one, "replication", "kv", "add", "-mode=shared", "-datacenters=dc1,dc2", "both/")
        loser = wait_until("a conflict", lambda: next(
            (node for node in nodes if "(secret)" in self.ctl(node, "replication", "conflicts")), None))
        self.assertIsNone(json.loads(self.ctl(loser, "replication", "conflicts", "-format=json"))[0]["Value"])
        self.assertIn("planted", self.ctl(loser, "replication", "conflicts", "-reveal"))
        self.assertIn('kv secret write "app/db/"', self.ctl(
            one, "replication", "kv", "add", "-mode=mirrored", "-writer=dc1", "-datacenters=dc2", "app/"))
        self.admin(one).put("app/a", b"1")
        wait_until("replication", lambda: self.admin(two).get("app/a") == b"1")

    def test_tokens_are_refused_with_the_reason(self):
        one, two = self.ready("one"), self.ready("two", "-datacenter=dc2", '-hcl=primary_datacenter="dc1"')
        twin, revoked = self.ready("twin", "-datacenter=dc2"), self.token(one)
        self.ctl(one, "credentials", "rotate", "ca")
        expired, used = self.token(one, "-ttl=1s"), self.token(one)
        for _ in ("once", "repeated"):
            self.ctl(two, "federation", "join", used)
        self.wait_for_path(two, "dc2", secret_of(one))
        time.sleep(1)
        for token, reason in ((used, "already used by datacenter dc2"), (expired, "has expired"),
                              (revoked, "revoked"), (used[:-1] + "x", "not issued by this cluster"),
                              (self.token(one), "another cluster is named dc2"),
                              (self.token(twin), "another -datacenter"), (used[:300], "not a complete"),
                              (read(file_of(one, "agent-join.token")), "not a complete"), ("", "not a")):
            self.assertIn(reason, self.ctl(twin, "federation", "join", token, fails=True))
        wide = pathlib.Path(self.directory, "wide.token")
        wide.write_text(used, encoding="utf-16")
        self.assertIn("already used", self.ctl(twin, "federation", "join", f"@{wide}", fails=True))
        self.assertIn("set -datacenter", self.refused_start(self.node("n"), f"-join-token={used}"))
        self.assertIn("TTL", self.ctl(one, "federation", "token", "-ttl=0s", fails=True))
        self.assertIn("none of the other", self.ctl(one, "federation", "remove", "dc9", fails=True))
        self.assertIn("ACL primary", self.ctl(two, "federation", "remove", "dc1", fails=True))
        self.wait_for_path(one, "dc2", secret_of(one))
        self.ctl(one, "federation", "remove", "dc2")
        for node, other in ((two, "dc1"), (one, "dc2")):
            wait_until(f"no path to {other}", lambda node=node, other=other: self.api(
                node, token=secret_of(one)).request("GET", f"/v1/kv/a?dc={other}").status == 500)
        self.assertIn("already used", self.ctl(two, "federation", "join", used, fails=True))
        self.ctl(two, "federation", "join", self.token(one))
        self.wait_for_path(two, "dc1", secret_of(one))

    def test_a_removed_primary_is_cut_off_and_a_restored_one_takes_its_place(self):
        one, two = self.ready("one"), self.ready("two", "-datacenter=dc2")
        self.ctl(two, "federation", "join", self.token(one))
        self.wait_for_path(two, "dc2", secret_of(one))
        self.ctl(two, "federation", "remove", "-force", "dc1")
        wait_until("the stream to fail", lambda: "failing" in self.ctl(two, "replication", "status"))
        late = self.admin(one).create_token("late", 'operator = "read"')["SecretID"]
        time.sleep(2)
        self.assertFalse(self.is_valid(two, late))
        self.ctl(one, "snapshot", "save", f"{self.directory}/a.snap")
        one.kill()
        fresh = self.ready("fresh")
        self.ctl(fresh, "snapshot", "restore", f"{self.directory}/a.snap")
        self.ctl(two, "federation", "join", self.token(fresh))
        wait_until("the held stream", lambda: two.ctl(
            "replication", "accept", "acl", f"-token={secret_of(two)}").returncode == 0)
        wait_until("the restored token", lambda: self.is_valid(two, late))

    def test_a_cluster_with_policies_chooses_whether_to_keep_them(self):
        one = self.ready("one")
        for datacenter, flag in (("dc2", "-keep-acls"), ("dc3", "-force")):
            other, token = self.ready(datacenter, f"-datacenter={datacenter}"), self.token(one)
            app = self.admin(other).create_token("app", 'operator = "read"')["SecretID"]
            self.assertIn("would replace", self.ctl(other, "federation", "join", token, fails=True))
            self.ctl(other, "federation", "join", flag, token)
            self.wait_for_path(one, datacenter, app)
        wait_until("the held stream", lambda: other.ctl(
            "replication", "accept", "acl", f"-token={secret_of(other)}").returncode == 0)
        self.wait_for_path(one, "dc3", secret_of(one))
        self.assertEqual([self.is_valid(other, each) for each in (app, secret_of(other))], [False, True])


if __name__ == "__main__":
    unittest.main()
