"""Role inheritance, assignments to tokens, and effective permissions."""

import concurrent.futures
import contextlib
import json
import pathlib
import signal
import time
import unittest
import uuid

from acl_support import AclTest, Client, next_event, rules
from harness import Api, Reply, wait_until


class RoleTest(AclTest):
    def role(self, name: str, *inherits: str, ns: str = "default") -> dict:
        """It may write the key and the service of its name."""
        text = rules(key={name: "write"}, service={name: "write"})
        self.root.put(f"/v1/acl/policy?ns={ns}", {"Name": name, "Rules": text})
        return self.root.put(f"/v1/acl/role?ns={ns}", {
            "Name": name, "Policies": [{"Name": name}], "Inherits": [{"Name": each} for each in inherits]})

    def inherit(self, role: dict, *names: str) -> Reply:
        return self.root.request("PUT", f"/v1/acl/role/{role['ID']}",
                                 {**role, "Inherits": [{"Name": each} for each in names]})

    def holder(self, *roles: str, ns: str = "default") -> Client:
        token = self.root.put(f"/v1/acl/token?ns={ns}", {"Roles": [{"Name": each} for each in roles]})
        client = Client(self.root.node, token["SecretID"])
        client.accessor = token["AccessorID"]
        return client

    def assign(self, role: str, ns: str = "default", **fields: object) -> dict:
        return self.root.put(f"/v1/acl/assignment?ns={ns}", {"Role": {"Name": role}, **fields})

    def writes(self, client: Client, key: str, ns: str = "default") -> bool:
        status = client.status("PUT", f"/v1/kv/{key}?ns={ns}")
        self.assertIn(status, (200, 403))
        return status == 200

    def assert_fails(self, reply: Reply, status: int, text: str) -> None:
        self.assertEqual(reply.status, status, reply.body)
        self.assertIn(text, reply.body.decode())


class Inheritance(RoleTest):
    def setUp(self) -> None:
        super().setUp()
        self.secured()
        self.roles = {"e": self.role("e")}
        for name, inherited in ("de", "cd", "bc", "ab"):
            self.roles[name] = self.role(name, inherited)

    def test_five_levels_are_resolved_live_and_explained(self) -> None:
        client = self.holder("a")
        self.assertTrue(all(self.writes(client, key) for key in "abcde"))
        why = client.call("POST", "/v1/acl/explain", {"Resource": "key", "Segment": "c", "Access": "read"})
        self.assertEqual(why["Source"],
                         'policy "c" of role "c", inherited by role "b", inherited by role "a"')
        effective = self.root.get("/v1/acl/effective?role=c")
        self.assertEqual(effective["Roles"][-1]["Path"], ['role "c"', 'role "d"', 'role "e"'])
        self.assertIn('key "e"', effective["Policies"][-1]["Rules"])
        own = client.get("/v1/acl/effective")
        self.assertEqual([each["Name"] for each in own["Roles"]], list("abcde"))
        self.assertNotIn("Rules", own["Policies"][0])
        self.assert_denied(client.request("GET", "/v1/acl/effective?role=a"))
        self.assertEqual(len(self.root.get(f"/v1/acl/token/{client.accessor}?expanded")["ExpandedRoles"]), 5)
        self.inherit(self.roles["d"])
        self.assertFalse(self.writes(client, "e"))
        self.root.call("DELETE", f"/v1/acl/role/{self.roles['c']['ID']}")
        self.assertEqual([self.writes(client, key) for key in "abcd"], [True, True, False, False])

    def test_cycles_and_a_sixth_level_are_refused(self) -> None:
        self.assert_fails(self.inherit(self.roles["a"], "a"), 500, "inheritance cycle: a -> a")
        self.assert_fails(self.inherit(self.roles["e"], "a"), 500, "cycle: e -> a -> b -> c -> d -> e")
        self.assert_fails(self.inherit(self.roles["a"], "z"), 500, 'No such ACL role with name "z"')
        top = self.role("x")
        self.role("y", "d")
        self.assert_fails(self.inherit(top, "a"), 500, "more than 5 levels: x -> a -> b -> c -> d -> e")
        self.assert_fails(self.inherit(self.roles["e"], "x"), 500, "a -> b -> c -> d -> e -> x")
        self.assert_fails(self.inherit(self.roles["c"], "y"), 500, "a -> b -> c -> y -> d -> e")
        self.assertEqual(self.inherit(self.roles["a"], "b", "y", "e").status, 200)  # diamonds are no cycles

    def test_an_import_in_any_order_cannot_close_a_cycle(self) -> None:
        p, q = str(uuid.uuid4()), str(uuid.uuid4())
        self.root.put("/v1/acl/import/role", {"ID": p, "Name": "p", "Inherits": [{"ID": q}]})
        for inherited, text in ((p, "q -> p -> q"), (self.roles["b"]["ID"], "p -> q -> b -> c -> d -> e")):
            body = {"ID": q, "Name": "q", "Inherits": [{"ID": inherited}]}
            self.assert_fails(self.root.request("PUT", "/v1/acl/import/role", body), 500, text)

    def test_concurrent_updates_cannot_make_a_cycle(self) -> None:
        def link(role: dict, name: str) -> int:
            with contextlib.closing(Api(self.root.node.host)) as api:
                body = json.dumps({**role, "Inherits": [{"Name": name}]})
                return api.request("PUT", f"/v1/acl/role/{role['ID']}", body, self.root.headers).status
        with concurrent.futures.ThreadPoolExecutor(2) as pool:
            for i in range(10):
                pair = self.role(f"p{i}"), self.role(f"q{i}")
                self.assertEqual(sorted(pool.map(link, pair, (f"q{i}", f"p{i}"))), [200, 500])

    def test_a_client_that_omits_the_member_keeps_it(self) -> None:
        path = f"/v1/acl/role/{self.roles['a']['ID']}"
        self.assertEqual(self.root.put(path, {"Name": "a"})["Inherits"], self.roles["a"]["Inherits"])
        self.assertNotIn("Inherits", self.root.put(path, {"Name": "a", "Inherits": []}))

    def test_cli(self) -> None:
        def run(*args: str) -> str:
            return self.succeeds(self.root, "acl", *args)
        self.assertRegex(run("role", "create", "-name=x", "-inherit-name=d"), r"Inherits:\n.* - d\n")
        self.assertIn('role "x" -> role "d" -> role "e"', run("effective", "-role=x"))
        self.assertNotIn("Inherits", run("role", "update", "-name=x", "-no-inherit"))
        client = self.holder()
        created = json.loads(run("assignment", "create", "-role-name=e", "-expires-ttl=1h",
                                 f"-accessor-id={client.accessor[:8]}", "-format=json"))
        target = f"-id={created['ID'][:8]}"
        self.assertIn(f"token {client.accessor}", run("assignment", "list", "-expires-within=2h"))
        run("assignment", "extend", target, "-expires-ttl=3h")
        self.assertNotIn(client.accessor, run("assignment", "list", "-expires-within=2h"))
        self.assertIn(created["ID"], run("assignment", "read", target))
        run("assignment", "delete", target)
        self.assertFalse(self.writes(client, "e"))
        done = self.root.ctl("acl", "assignment", "create", "-role-name=e", f"-accessor-id={client.accessor}",
                             "-expires-ttl=")
        self.assertEqual((done.returncode, self.root.get("/v1/acl/assignments")), (2, []))


class Assignments(RoleTest):
    def setUp(self) -> None:
        super().setUp()
        self.audit = pathlib.Path(self.directory, "audit.json")
        self.server = self.secured(audit={"path": str(self.audit)})
        self.role("own")
        self.oncall = self.role("oncall")
        self.user = self.holder("own")

    def events(self) -> list[dict]:
        lines = self.audit.read_text().split("\n")[:-1]
        return [entry for entry in map(json.loads, lines) if "assignment" in entry]

    def test_expiry_ends_queries_and_streams_and_is_audited(self) -> None:
        self.assertFalse(self.writes(self.user, "oncall"))
        first = self.assign("oncall", AccessorID=self.user.accessor, ExpirationTTL="1m")
        self.root.call("DELETE", f"/v1/acl/assignment/{first['ID']}")
        self.assertFalse(self.writes(self.user, "oncall"))
        self.assign("oncall", AccessorID=self.user.accessor, ExpirationTTL="1500ms")
        extended = self.root.put(f"/v1/acl/assignment/{first['ID']}/extend", {"ExpirationTTL": "2s"})
        self.assertTrue(self.writes(self.user, "oncall"))
        index = self.user.request("GET", "/v1/kv/oncall").headers["X-Consul-Index"]
        with contextlib.closing(self.user.send(f"/v1/kv/oncall?index={index}")) as query, \
                contextlib.closing(self.user.send("/v1/stream?prefix=oncall")) as stream:
            events = stream.getresponse()
            self.assertEqual(query.getresponse().status, 403)
            self.assertIn("access-changed", "".join(iter(lambda: next_event(events), "")))
        self.assertTrue(self.writes(self.user, "own"))
        self.assertEqual(self.root.status("PUT", f"/v1/acl/assignment/{first['ID']}/extend",
                                          {"ExpirationTTL": "1h"}), 404)
        wait_until("the audit log", lambda: len(self.events()) == 5)
        events = self.events()
        self.assertEqual([each["event"].removeprefix("assignment-") for each in events],
                         ["created", "deleted", "created", "extended", "expired"])
        self.assertEqual(events[3]["accessor"], self.root.get("/v1/acl/token/self")["AccessorID"])
        self.assertEqual(events[4]["assignment"], extended)
        self.assertIn("konsul_acl_assignments 0", self.root.request(
            "GET", "/v1/agent/metrics?format=prometheus").body.decode())

    def test_an_agent_without_servers_drops_only_the_expired_role(self) -> None:
        agent = Client(self.secured_agent({"token_ttl": "1h"}), self.user.secret)

        def registers(name: str) -> bool:
            return agent.status("PUT", "/v1/agent/service/register", {"Name": name}) == 200
        self.assign("oncall", AccessorID=self.user.accessor, ExpirationTTL="1500ms")
        end = time.monotonic() + 1.5
        self.assertTrue(registers("oncall"))
        self.server.signal(signal.SIGSTOP)
        self.addCleanup(self.server.signal, signal.SIGCONT)
        time.sleep(max(0, end - time.monotonic()))
        self.assertTrue(registers("own"))
        self.assertFalse(registers("oncall"))

    def test_a_temporary_assignment_does_not_shorten_a_permanent_one(self) -> None:
        self.role("lead", "oncall")
        permanent = self.assign("oncall", AccessorID=self.user.accessor)
        self.assertEqual(self.assign("oncall", AccessorID=self.user.accessor), permanent)
        for role in ("oncall", "lead"):
            self.assign(role, AccessorID=self.user.accessor, ExpirationTTL="1h")
        roles = {each["Name"]: "ExpirationTime" in each
                 for each in self.user.get("/v1/acl/effective")["Roles"]}
        self.assertEqual(roles, {"own": False, "oncall": False, "lead": True})
        counts = [len(self.root.get(f"/v1/acl/assignments?{query}")) for query in (
            "", "expires-within=2h", "expires-within=30m", "role=lead", f"role={self.oncall['ID']}",
            "user=x")]
        self.assertEqual(counts, [3, 2, 0, 1, 2, 0])

    def test_bad_input(self) -> None:
        good = {"Role": {"Name": "oncall"}, "AccessorID": self.user.accessor}
        for change, text in (({"Role": None}, "no Role"),
                             ({"Role": {"Name": "x"}}, 'no role has the name "x"'),
                             ({"AccessorID": ""}, "exactly one of"), ({"Group": "g"}, "exactly one of"),
                             ({"AccessorID": "", "User": "u"}, "need an AuthMethod"),
                             ({"AccessorID": "", "User": "u", "AuthMethod": "m"}, "cannot find auth method"),
                             ({"AccessorID": str(uuid.uuid4())}, "no token"), ({"TTL": "1h"}, "TTL"),
                             ({"ExpirationTTL": "0s"}, "in the future"),
                             ({"ExpirationTTL": ""}, "ExpirationTTL"),
                             ({"ExpirationTime": "2001-01-01T00:00:00Z"}, "in the future"),
                             ({"ExpirationTime": "9999-01-01T00:00:00Z"}, "100 years"),
                             ({"ExpirationTime": "soon"}, "not a time"),
                             ({"ExpirationTime": "soon", "ExpirationTTL": "1h"}, "cannot both")):
            self.assert_fails(self.root.request("PUT", "/v1/acl/assignment", {**good, **change}), 400, text)
        for fields, body, text in (({}, {"ExpirationTTL": "1h"}, "permanent"),
                                   ({"ExpirationTTL": "2h"}, {"ExpirationTTL": "1h"}, "already lasts longer"),
                                   ({"ExpirationTTL": "2h"}, {}, "set ExpirationTTL")):
            created = self.root.put("/v1/acl/assignment", {**good, **fields})
            path = f"/v1/acl/assignment/{created['ID']}/extend"
            self.assert_fails(self.root.request("PUT", path, body), 400, text)
        for query in ("assignments?expires-within=soon", "effective?role=own&accessor=x", "effective?user=u"):
            self.assertEqual(self.root.status("GET", f"/v1/acl/{query}"), 400, query)
        self.assertNotIn("User", self.root.put("/v1/acl/token", {"User": "alice"}))

    def test_deletion_with_role_or_token_and_restore(self) -> None:
        self.role("lead", "oncall")
        self.assign("lead", AccessorID=self.user.accessor, ExpirationTTL="1h")
        self.assign("oncall", AccessorID=self.holder().accessor)
        snapshot = self.root.request("GET", "/v1/snapshot").body
        for _ in ("before the restore", "after it, with rebuilt indexes"):
            self.assertTrue(self.writes(self.user, "oncall"))
            self.assert_fails(self.inherit(self.oncall, "lead"), 500, "cycle")
            self.root.call("DELETE", f"/v1/acl/role/{self.oncall['ID']}")
            self.assertEqual(len(self.root.get("/v1/acl/assignments")), 1)
            self.root.call("DELETE", f"/v1/acl/token/{self.user.accessor}")
            self.assertEqual(self.root.get("/v1/acl/assignments"), [])
            self.root.put("/v1/snapshot", snapshot)

    def test_namespaces(self) -> None:
        self.root.put("/v1/namespace", {"Name": "team"})
        self.role("dev", ns="team")
        admin = Client(self.server, self.root.put(
            "/v1/acl/token?ns=team", {"Policies": [{"Name": "namespace-management"}]})["SecretID"])
        member = self.holder(ns="team")
        for client, role, token in ((admin, "dev", self.user), (admin, "oncall", member),
                                    (self.root, "oncall", member)):
            body = {"Role": {"Name": role}, "AccessorID": token.accessor}
            self.assertEqual(client.status("PUT", "/v1/acl/assignment", body), 400, role)
        self.assert_fails(admin.request("PUT", "/v1/acl/role", {
            "Name": "x", "Inherits": [{"ID": self.oncall["ID"]}]}), 500, "No such ACL role")
        admin.put("/v1/acl/assignment", {"Role": {"Name": "dev"}, "AccessorID": member.accessor})
        self.assign("dev", "team", AccessorID=self.user.accessor)
        outside = self.assign("oncall", AccessorID=self.user.accessor)
        self.assertEqual([self.writes(member, "dev", "team"), self.writes(self.user, "dev", "team"),
                          self.writes(self.user, "dev"), self.writes(self.user, "oncall", "team")],
                         [True, True, False, False])
        self.assertEqual([each["Namespace"] for each in admin.get("/v1/acl/assignments")], ["team"] * 2)
        self.assertEqual(admin.status("GET", f"/v1/acl/assignment/{outside['ID']}"), 404)
        self.assertEqual(admin.status("GET", f"/v1/acl/effective?accessor={self.user.accessor}"), 404)
        admin.call("DELETE", f"/v1/acl/assignment/{outside['ID']}")
        self.assertEqual(len(self.root.get("/v1/acl/assignments?ns=*")), 3)
        self.root.call("DELETE", "/v1/namespace/team")
        self.root.put("/v1/namespace", {"Name": "team"})
        self.assertEqual(len(self.root.get("/v1/acl/assignments?ns=*")), 1)


if __name__ == "__main__":
    unittest.main()
