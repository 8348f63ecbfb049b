"""Users, groups and their sync, with slapd as the identity provider."""

import concurrent.futures
import contextlib
import datetime
import json
import socket
import unittest

import test_roles
from acl_support import Client, rules
from federated import FederationTest, acls
from harness import Api, Reply, Server, wait_until
from ldap_support import (GROUPS, PASSWORD, PEOPLE, SERVICE, SERVICE_PASSWORD, Slapd, group, group_dn, user,
                          user_dn)


def settings(slapd: Slapd) -> dict:
    return {"URLs": [slapd.ldaps], "CACert": slapd.ca, "BindDN": SERVICE, "BindPassword": SERVICE_PASSWORD,
            "UserBaseDN": PEOPLE, "GroupBaseDN": GROUPS, "PageSize": 10, "Timeout": "30s"}


class UserTest(test_roles.RoleTest):
    """alice is in dev and ops, and bob in ops. The group dev has the role of the same name."""

    size = 1

    def setUp(self) -> None:
        super().setUp()
        self.server = self.secured(size=self.size)
        self.slapd = Slapd(self.directory, f"{self.servers.subnet}.50", f"{self.servers.subnet}.51")
        self.slapd.start()
        self.addCleanup(self.slapd.stop)
        self.slapd.populate()
        self.slapd.apply(user("alice"), user("bob"), user("carol"),
                         group("dev", user_dn("alice"), user_dn("carol")),
                         group("ops", user_dn("alice"), user_dn("bob")))
        self.configure()
        self.role("dev")
        self.assign("dev", AuthMethod="corp", Group="dev")
        self.alice = self.login("alice")
        # A leader syncs within a second of its election. This sync replaces or follows that one, which
        # could otherwise take a change to the directory before the test's own sync does.
        self.root.put("/v1/acl/sync/corp")

    def configure(self, name: str = "corp", method: dict | None = None, **config: object) -> None:
        self.root.put("/v1/acl/auth-method", {"Name": name, "Type": "ldap", **(method or {}), "Config": {
            **settings(self.slapd), **config}})

    def attempt(self, name: str, method: str = "corp") -> Reply:
        return Client(self.server).request(
            "POST", "/v1/acl/login", {"AuthMethod": method, "Username": name, "Password": PASSWORD})

    def login(self, name: str, method: str = "corp") -> Client:
        reply = self.attempt(name, method)
        self.assertEqual(reply.status, 200, reply.body)
        return Client(self.server, reply.json()["SecretID"])

    def leave(self, name: str, team: str) -> None:
        self.slapd.modify(group_dn(team), "delete", "member", user_dn(name))

    def is_valid(self, client: Client) -> bool:
        return client.status("GET", "/v1/acl/token/self") == 200

    def metrics(self, node: Server) -> str:
        client = Client(node, self.root.secret)
        return client.request("GET", "/v1/agent/metrics?format=prometheus").body.decode()


class Users(UserTest):
    def test_a_login_needs_a_grant_and_records_its_user(self) -> None:
        self.assert_fails(self.attempt("bob"), 403, 'grants anything to user "bob"')
        token = self.alice.get("/v1/acl/token/self")
        created, expires = (datetime.datetime.fromisoformat(token[key][:19])
                            for key in ("CreateTime", "ExpirationTime"))
        self.assertEqual((token["User"], expires - created), ("alice", datetime.timedelta(hours=8)))
        updated = self.root.put(f"/v1/acl/token/{token['AccessorID']}", {"User": "bob", "Local": True})
        self.assertEqual(updated["User"], "alice")
        (alice,) = self.root.get("/v1/acl/users?group=ops")
        self.assertEqual(set(alice),
                         {"ID", "AuthMethod", "Name", "Groups", "LastLogin", "CreateIndex", "ModifyIndex"})
        self.assertEqual(self.root.get(f"/v1/acl/user/{alice['ID']}")["Groups"], ["dev", "ops"])
        self.login("carol")
        self.assertEqual([(each["Name"], each["Users"]) for each in self.root.get("/v1/acl/groups")],
                         [("dev", 2), ("ops", 1)])
        self.assertIn("dev, ops", self.succeeds(self.root, "acl", "user", "list", "-method=corp"))
        self.assertIn("ops", self.succeeds(self.root, "acl", "group", "list"))
        self.assertIn('group "dev" -> role "dev"',
                      self.succeeds(self.root, "acl", "effective", "-method=corp", "-user=alice"))
        self.succeeds(self.root, "acl", "user", "delete", f"-id={alice['ID']}")
        self.assertFalse(self.is_valid(self.alice))
        self.root.call("DELETE", "/v1/acl/auth-method/corp")
        self.assertEqual([self.root.get(f"/v1/acl/{kind}") for kind in ("users", "assignments")], [[], []])

    def test_assignments_reach_existing_tokens_also_after_a_restore(self) -> None:
        self.root.put("/v1/snapshot", self.root.request("GET", "/v1/snapshot").body)
        self.role("oncall")
        for subject in ({"User": "alice"}, {"Group": "ops"}):
            self.assertEqual(self.alice.status("GET", "/v1/kv/oncall?stale"), 403)
            assignment = self.assign("oncall", AuthMethod="CORP", **subject)
            self.assertEqual(self.alice.status("GET", "/v1/kv/oncall?stale"), 404)
            self.root.call("DELETE", f"/v1/acl/assignment/{assignment['ID']}")
        self.configure("other")
        for method, subject in (("other", {"User": "alice"}), ("corp", {"Group": "alice"}),
                                ("corp", {"User": "ops"})):
            self.assign("oncall", AuthMethod=method, **subject)
        self.assertFalse(self.writes(self.alice, "oncall"))
        self.leave("alice", "dev")
        self.assertEqual(self.root.put("/v1/acl/sync/corp")["Changed"], 1)
        self.assertEqual((self.writes(self.alice, "dev"), self.is_valid(self.alice)), (False, True))

    def test_a_refused_login_updates_the_groups_of_earlier_tokens(self) -> None:
        self.leave("alice", "dev")
        self.assertEqual(self.attempt("alice").status, 403)
        self.assertFalse(self.writes(self.alice, "dev"))

    def test_a_company_login_gets_a_team_role_but_a_team_token_no_other(self) -> None:
        self.root.put("/v1/namespace", {"Name": "team"})
        self.role("member", ns="team")
        self.assertEqual(self.assign("member", "team", AuthMethod="corp", Group="ops")["AuthMethodNamespace"],
                         "default")
        self.assertEqual([self.writes(self.alice, "member", ns) for ns in ("team", "default")], [True, False])
        self.configure(method={"NamespaceRules": [{"BindNamespace": "team"}]})
        confined = self.login("alice")  # the team's administrators can read its secret
        self.assertEqual([each["Name"] for each in confined.get("/v1/acl/effective")["Roles"]], ["member"])

    def test_syncs_without_changes_write_nothing(self) -> None:
        self.configure(SyncInterval="1s")

        def last_sync() -> str:
            return self.root.get("/v1/acl/sync")[0]["LastSuccess"]

        def log_index() -> list[str]:
            return [line for line in self.metrics(self.server).splitlines()
                    if line.startswith("konsul_raft_last_index")]

        def await_sync() -> None:
            seen = last_sync()
            wait_until("another sync", lambda: last_sync() != seen)
        await_sync()
        before = log_index()
        for _ in range(2):
            await_sync()
        self.assertEqual((len(before), log_index()), (1, before))

    def test_a_silent_provider_delays_no_other_and_never_overwrites_a_newer_login(self) -> None:
        self.configure("other", SyncInterval="1s")
        self.assign("dev", AuthMethod="other", Group="dev")
        carol = self.login("carol", "other")
        silent = socket.create_server((self.slapd.host, 0))
        self.addCleanup(silent.close)
        silent.settimeout(30)
        self.configure(URLs=[f"ldaps://{self.slapd.host}:{silent.getsockname()[1]}", self.slapd.ldaps])

        def sync() -> dict:
            with contextlib.closing(Api(self.server.host, timeout=60)) as api:
                return json.loads(api.request("PUT", "/v1/acl/sync/corp", None, self.root.headers).body)
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            result = pool.submit(sync)
            with silent.accept()[0]:
                self.leave("carol", "dev")
                wait_until("the other method to sync", lambda: not self.writes(carol, "dev"))
                self.configure()
                newer = self.login("alice")
                self.slapd.apply(f"dn: {user_dn('alice')}\nchangetype: delete\n\n")
            self.assertEqual(result.result()["Users"], 1)
        self.assertTrue(self.is_valid(newer))
        self.root.put("/v1/acl/sync/corp")
        self.assertFalse(self.is_valid(newer))


class ThreeServers(UserTest):
    size = 3

    def test_sync_from_a_follower_errors_and_failover(self) -> None:
        leader = self.servers.wait_for_leader()
        self.server = next(each for each in self.servers if each is not leader)
        self.root, alice = Client(self.server, self.root.secret), Client(self.server, self.alice.secret)
        self.slapd.stop()
        done = self.root.ctl("acl", "sync", "now", "-method=corp")
        self.assertEqual(done.returncode, 1, done.stdout)
        self.assertIn("Can't contact", self.succeeds(self.root, "acl", "sync", "status"))
        self.assertIn('konsul_acl_user_sync_failing{method="corp"} 1', self.metrics(leader))
        self.assertTrue(self.writes(alice, "dev"))
        self.slapd.start()
        self.leave("alice", "dev")
        leader.kill()
        wait_until("the new leader to sync", lambda: alice.status("PUT", "/v1/kv/dev") == 403)
        wait_until("the error to clear", lambda: not self.root.get("/v1/acl/sync")[0]["Error"])


class Datacenters(FederationTest):
    def test_assignments_replicate_and_users_stay_local(self) -> None:
        one = self.datacenter("dc1", **acls())
        two = self.datacenter("dc2", one, **acls())
        self.wait_for_paths(one, two)
        two.wait_for_stream("acl")
        slapd = Slapd(self.directory, f"{one.servers.subnet}.50", f"{one.servers.subnet}.51")
        slapd.start()
        self.addCleanup(slapd.stop)
        slapd.populate()
        slapd.apply(user("alice"), group("dev", user_dn("alice")))
        for datacenter in (one, two):
            datacenter.put("/v1/acl/auth-method", {"Name": "corp", "Type": "ldap", "Config": settings(slapd)})
        policy = two.policy(rules(key={"k": "write"}))
        two.put("/v1/acl/role", {"Name": "base", "Policies": [{"ID": policy["ID"]}]})
        two.put("/v1/acl/role", {"Name": "dev", "Inherits": [{"Name": "base"}]})
        made = two.put("/v1/acl/assignment", {"Role": {"Name": "dev"}, "AuthMethod": "corp", "Group": "dev"})
        self.assertEqual(one.get(f"/v1/acl/assignment/{made['ID']}")["Group"], "dev")
        alice = two.via(secret=two.via(secret="").call("POST", "/v1/acl/login", {
            "AuthMethod": "corp", "Username": "alice", "Password": PASSWORD})["SecretID"])
        self.assertEqual(alice.status("PUT", "/v1/kv/k"), 200)
        self.assertEqual([len(each.get("/v1/acl/users")) for each in (one, two)], [0, 1])
        self.assertEqual(two.put("/v1/acl/sync/corp")["Users"], 1)
        one.call("DELETE", "/v1/acl/auth-method/corp")
        wait_until("the deletion to replicate", lambda: alice.status("PUT", "/v1/kv/k") == 403)


if __name__ == "__main__":
    unittest.main()
