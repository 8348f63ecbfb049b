"""Namespace rules, the limits of a team's administrator, and `konsulctl namespace`."""

import json
import pathlib
import unittest
import uuid

from acl_support import MANAGEMENT_POLICY, ROOT, AclTest, Client, kubernetes_method, rules
from harness import wait_until
from test_acl_login import Key

NO_PERMISSIONS = "has no permissions in namespace"
READ_KEYS = rules(key_prefix={"": "read"})
WRITE_KEYS = rules(key_prefix={"": "write"})


class Teams(AclTest):
    """The namespaces team-a and team-b. `self.admin` administers team-a."""

    def setUp(self) -> None:
        super().setUp()
        self.audit = pathlib.Path(self.directory, "audit.log")
        self.node = self.secured(audit={"path": str(self.audit)})
        self.admin, self.other = self.onboard("team-a"), self.onboard("team-b")

    def onboard(self, name: str) -> Client:
        report = self.succeeds(self.root, "namespace", "onboard", name, "-admin-token", "-format=json")
        return Client(self.node, json.loads(report)["Token"]["SecretID"])

    def holder(self, text: str, issuer: Client | None = None) -> Client:
        return Client(self.node, (issuer or self.root).token(text)["SecretID"])

    def allows(self, client: Client, name: str, question: str) -> bool:
        resource, access, *segment = question.split(":")
        reply = client.request("POST", f"/v1/internal/acl/authorize?ns={name}",
                               [{"Resource": resource, "Access": access, "Segment": "".join(segment)}])
        if reply.status != 200:
            self.assert_denied(reply, NO_PERMISSIONS)
        return reply.status == 200 and reply.json()[0]["Allow"]

    def assert_refused(self, client: Client, target: str, body: dict, text: str) -> None:
        reply = client.request("PUT", target, body)
        self.assertGreaterEqual(reply.status, 400, f"{body}: {reply.body!r}")
        self.assertIn(text, reply.body.decode())


class Rules(Teams):
    def test_blocks_and_precedence(self) -> None:
        for text, allowed, denied in (
            (WRITE_KEYS, ["default key:write"], ["team-a key:read"]),
            (f'namespace "Team-A" {{ {WRITE_KEYS} }}', ["team-a key:write"],
             ["default key:read", "team-b key:read", "team-a node:read", "team-a acl:read"]),
            (f'partition "default" {{\n operator = "read"\n namespace_prefix "team-" {{ {READ_KEYS} }}\n}}',
             ["team-a key:read", "team-b key:read", "default operator:read"],
             ["default key:read", "team-a key:write"]),
            (json.dumps({"namespace": {"team-b": {"key_prefix": {"": {"policy": "read"}}, "acl": "read"}}}),
             ["team-b key:read", "team-b acl:read"], ["team-a key:read", "default acl:read"]),
            # The more specific name wins, and then the more specific namespace.
            (f'namespace_prefix "" {{\n{WRITE_KEYS}\nkey_prefix "s" {{ policy = "deny" }}\n}}\n'
             f'namespace "team-b" {{ {READ_KEYS} }}',
             ["team-a key:write", "default key:write", "team-b key:read"],
             ["team-b key:write", "team-a key:read:s", "team-b key:read:s"]),
            (f'namespace_prefix "" {{ {WRITE_KEYS} }}\nnamespace "team-b" {{ policy = "deny" }}',
             ["team-a key:write"], ["team-b key:read"]),
            (f'node_prefix "" {{ policy = "write" }}\nnamespace "team-a" {{ {READ_KEYS} }}',
             ["team-a node:write", "default node:write"], ["team-b node:read"]),
            ('namespace "default" { agent_prefix "" { policy = "read" } }', ["default agent:read"], []),
            ('acl = "write"', ["team-a acl:write"], ["team-a key:read"]),
            ('acl = "read"\noperator = "write"', ["default acl:read"], ["team-a acl:read"]),
        ):
            client = self.holder(text)
            for case in allowed + denied:
                self.assertEqual(self.allows(client, *case.split()), case in allowed, f"{case} by {text}")

    def test_more_namespaces_than_a_token_caches(self) -> None:
        client = self.holder(f'namespace_prefix "n" {{ {READ_KEYS} }}\nnamespace "n19" {{ {WRITE_KEYS} }}')
        for number in range(20):
            self.root.put("/v1/namespace", {"Name": f"n{number}"})
        for number in [*range(20)] * 2:
            self.assertEqual(client.status("GET", f"/v1/kv/k?ns=n{number}"), 404)
            self.assertEqual(self.allows(client, f"n{number}", "key:write"), number == 19)

    def test_misplaced_rules_are_refused(self) -> None:
        for text in ('operator = "read"', 'keyring = "read"', 'mesh = "read"', 'peering = "read"',
                     'agent_prefix "" { policy = "read" }', 'node "n" { policy = "write" }'):
            self.assert_refused(self.admin, "/v1/acl/policy", {"Name": "p", "Rules": text}, "whole cluster")
            self.assert_refused(self.root, "/v1/acl/policy",
                                {"Name": "p", "Rules": f'namespace "a" {{\n{text}\n}}'}, "line 2")
        for client, text, error in (
                (self.admin, 'namespace "team-b" {}', "only at the top level"),
                (self.admin, 'partition "default" {}', "only at the top level"),
                (self.root, 'namespace "a" { namespace "b" {} }', "only at the top level"),
                (self.root, 'partition "other" {}', "only partition"),
                (self.root, 'namespace "*" {}', "namespace_prefix"),
                (self.root, "\n".join(f'namespace "n{n}" {{}}' for n in range(257)), "at most 256")):
            self.assert_refused(client, "/v1/acl/policy", {"Name": "p", "Rules": text}, error)

    def test_builtin_policies_and_identities(self) -> None:
        reader = Client(self.node, self.root.put(
            "/v1/acl/token", {"Policies": [{"Name": "builtin/global-read-only"}]})["SecretID"])
        self.assertTrue(self.allows(reader, "team-b", "key:read"))
        self.assertFalse(self.allows(reader, "team-b", "key:write"))
        web = Client(self.node, self.admin.put("/v1/acl/token", {
            "ServiceIdentities": [{"ServiceName": "web"}],
            "TemplatedPolicies": [{"TemplateName": "builtin/nomad-client"}]})["SecretID"])
        self.root.put("/v1/catalog/register", {"Node": "n", "Address": "127.0.0.9"})
        web.put("/v1/catalog/register", {"Node": "n", "SkipNodeUpdate": True, "Service": {"Service": "web"}})
        self.assertEqual(len(web.get("/v1/health/service/web?passing")), 1)
        for case in ("default service:read", "default node:read", "default agent:read", "team-a agent:read",
                     "team-b service:read"):
            self.assertFalse(self.allows(web, *case.split()), case)

    def test_defaults_apply_at_once_on_servers_and_agents(self) -> None:
        secret = self.admin.put("/v1/acl/token", {})["SecretID"]
        agent = self.secured_agent({"token_ttl": "1s"})
        self.root.policy(rules(service_prefix={"": "write"}), "services")
        self.root.policy(f'{READ_KEYS}\nnamespace "team-b" {{ {READ_KEYS} }}', "keys")
        self.root.put("/v1/acl/role", {"Name": "keys", "Policies": [{"Name": "keys"}]})
        client, on_agent = Client(self.node, secret), Client(agent, secret)
        self.assertFalse(self.allows(client, "team-a", "key:read"))
        self.assert_denied(on_agent.request("PUT", "/v1/agent/service/register", {"Name": "web"}))
        self.succeeds(self.root, "namespace", "update", "-name=team-a", "-default-policy-name=services",
                      "-default-role-name=keys")
        self.assertEqual([self.allows(client, name, "key:read") for name in ("team-a", "team-b", "default")],
                         [True, True, False])
        on_agent.put("/v1/agent/service/register", {"Name": "web"})
        self.assert_denied(on_agent.request("PUT", "/v1/agent/service/register?ns=default", {"Name": "web"}))
        self.root.put("/v1/namespace/team-a", {})
        self.assertFalse(self.allows(client, "team-a", "key:read"))
        wait_until("the agent to drop the defaults", lambda: on_agent.get("/v1/agent/services") == {})
        team_policy = self.admin.policy(READ_KEYS)["ID"]
        self.assert_refused(self.root, "/v1/namespace/team-b",
                            {"ACLs": {"PolicyDefaults": [{"ID": team_policy}]}}, "in the default namespace")


class Objects(Teams):
    def test_objects_stay_in_their_namespace(self) -> None:
        made = {name: client.policy(READ_KEYS, "same")
                for name, client in (("default", self.root), ("team-a", self.admin), ("team-b", self.other))}
        self.assertEqual([each.get("Namespace") for each in made.values()], [None, "team-a", "team-b"])
        self.assertEqual(self.admin.get("/v1/acl/policy/name/same"), made["team-a"])
        self.assertEqual([each["Namespace"] for each in self.root.get("/v1/acl/policies?ns=*")
                          if each["Name"] == "same"], list(made))
        self.assert_refused(self.admin, "/v1/acl/policy", {"Name": "SAME"}, "already exists")
        for link in ({"ID": MANAGEMENT_POLICY}, {"Name": "global-management"}, {"ID": made["team-b"]["ID"]}):
            self.assert_refused(self.admin, "/v1/acl/token", {"Policies": [link]}, "No such ACL policy")
        target = f"/v1/acl/policy/{made['team-b']['ID']}"
        self.assert_refused(self.admin, target, {"Name": "taken"}, "Cannot find")
        self.admin.call("DELETE", target)
        self.assertIn(b'in namespace "team-b"', self.root.request("DELETE", target).body)
        self.assertEqual(self.other.get(target), made["team-b"])
        self.assert_refused(self.root, "/v1/acl/policy", {"Name": "p", "Namespace": "none"}, "does not exist")
        self.assertEqual(self.admin.get("/v1/acl/token/self?expanded=true")["Namespace"], "team-a")

    def test_a_team_administrator_has_no_cluster_powers(self) -> None:
        builtin = self.admin.get("/v1/acl/policy/name/namespace-management")
        method = kubernetes_method("k8s", self.node)
        for target, body, text in (
                ("token", {"AccessorID": str(uuid.uuid4())}, "in the default namespace"),
                ("token", {"SecretID": str(uuid.uuid4())}, "in the default namespace"),
                ("token", {"NodeIdentities": [{"NodeName": "n", "Datacenter": "dc1"}]}, "node identities"),
                ("import/policy", {"ID": str(uuid.uuid4()), "Name": "p"}, "in the default namespace"),
                ("auth-method", method, "in the default namespace"),
                (f"policy/{builtin['ID']}", {**builtin, "Rules": ""}, "not permitted"),
                ("policy", {"Name": "p", "Namespace": "default"}, "Permission denied")):
            self.assert_refused(self.admin, f"/v1/acl/{target}", body, text)
        self.assertNotEqual(self.admin.status("DELETE", f"/v1/acl/policy/{builtin['ID']}"), 200)
        self.assert_denied(self.admin.request("GET", "/v1/snapshot"))
        self.assert_denied(self.admin.request("PUT", "/v1/namespace/team-a", {"Quota": {"Keys": 0}}))
        self.root.put("/v1/acl/auth-method?ns=team-a", method)
        self.assertNotIn("Config", self.admin.get("/v1/acl/auth-method/k8s"))
        self.assertIn("Config", self.root.get("/v1/acl/auth-method/k8s?ns=team-a"))

    def test_deleting_and_restoring_a_namespace(self) -> None:
        self.admin.policy(READ_KEYS, "own")
        snapshot = self.root.request("GET", "/v1/snapshot").body
        self.succeeds(self.root, "namespace", "delete", "team-a")
        self.root.put("/v1/namespace", {"Name": "team-a"})
        self.assert_denied(self.admin.request("GET", "/v1/kv/k"), "ACL not found")
        self.assertEqual([each["Name"] for each in self.root.get("/v1/acl/policies?ns=team-a")],
                         ["namespace-management"])
        for kind in ("tokens", "roles"):
            self.assertEqual(self.root.get(f"/v1/acl/{kind}?ns=team-a"), [])
        self.assertEqual(self.other.status("GET", "/v1/kv/k"), 404)
        self.root.put("/v1/snapshot", snapshot)
        self.assertEqual(sorted(each["Name"] for each in self.admin.get("/v1/acl/policies")),
                         ["namespace-management", "own"])

    def test_logins(self) -> None:
        key = Key(self.directory, "key", "EC")
        method = {"Name": "sso", "Type": "jwt", "Config": {
            "JWTValidationPubKeys": [key.public], "JWTSupportedAlgs": ["ES256"], "BoundAudiences": ["konsul"],
            "ClaimMappings": {"team": "team"}}}
        moves = {"NamespaceRules": [{"Selector": 'value.team != ""', "BindNamespace": "team-${value.team}"}]}
        self.assert_refused(self.admin, "/v1/acl/auth-method", method | moves, "only in the default")
        for client, fields in ((self.root, method | moves), (self.other, method)):
            client.put("/v1/acl/auth-method", fields)
            client.put("/v1/acl/binding-rule", {"AuthMethod": "sso", "BindType": "role", "BindName": "admin"})

        def login(team: str, name: str = ""):
            return Client(self.node).request("POST", f"/v1/acl/login?ns={name}",
                                             {"AuthMethod": "sso", "BearerToken": key.sign(team=team)})
        moved, own = login("a").json(), login("a", "team-b").json()
        self.assertEqual((moved["Namespace"], moved["AuthMethodNamespace"], own["Namespace"]),
                         ("team-a", "default", "team-b"))
        self.assertTrue(self.allows(Client(self.node, moved["SecretID"]), "team-a", "acl:write"))
        for reply in (login("missing"), login(""), login("a", "team-a"), login("a", "missing")):
            self.assertEqual(reply.status, 403, reply.body)
        self.root.call("DELETE", "/v1/acl/auth-method/sso")
        self.assertEqual([Client(self.node, each["SecretID"]).status("GET", "/v1/acl/token/self")
                          for each in (moved, own)], [403, 200])
        Client(self.node, own["SecretID"]).call("POST", "/v1/acl/logout")

    def test_a_team_has_its_own_limit(self) -> None:
        config = {"JWTValidationPubKeys": [Key(self.directory, "key", "EC").public]}
        for number in range(20):
            self.admin.put("/v1/acl/auth-method", {"Name": f"m{number}", "Type": "jwt", "Config": config})
        more = {"Name": "more", "Type": "jwt", "Config": config}
        self.assert_refused(self.admin, "/v1/acl/auth-method", more, "limit of 20")
        self.other.put("/v1/acl/auth-method", more)

    def test_the_audit_log_names_the_namespace_and_the_token(self) -> None:
        accessor = self.admin.get("/v1/acl/token/self")["AccessorID"]
        self.admin.put("/v1/kv/audited", "v")
        self.assert_denied(self.admin.request("PUT", "/v1/kv/audited?ns=team-b"), NO_PERMISSIONS)
        wait_until("both entries", lambda: self.audit.read_text().count("kv/audited") == 2)
        entries = [json.loads(line) for line in self.audit.read_text().splitlines() if "kv/audited" in line]
        self.assertEqual([(each["namespace"], each["accessor"], each["result"]) for each in entries],
                         [("team-a", accessor, "allowed"), ("team-b", accessor, "denied")])


class Cli(Teams):
    def test_namespace_commands(self) -> None:
        def run(*args: str, stdin: str = "") -> str:
            return self.succeeds(self.root, "namespace", *args, stdin=stdin)
        self.root.policy(READ_KEYS, "keys")
        run("create", "-name=web", "-description=Web", "-meta=a=1", "-quota-keys=1")
        run("update", "web", "-meta=b=2", "-merge-meta", "-quota-rate=500")
        self.assertEqual(run("read", "web"), "Name: web\nDescription:\n   Web\nMetadata:\n   a=1\n   b=2\n"
                                             "Quota:\n   Keys: 1\n   RequestsPerSecond: 500\n")
        self.succeeds(self.root, "kv", "put", "-namespace=web", "k", "v")
        self.assertRegex(run("usage", "web"), r"Keys +1 +1\n")
        run("suspend", "web")
        run("write", "-",
            stdin='name = "web"\nmeta { my_Key = "v" }\nacls { policy_defaults { name = "keys" } }')
        space = self.root.get("/v1/namespace/web")
        self.assertEqual((space["Suspended"], space["Meta"], space["Quota"]["Keys"],
                          space["ACLs"]["PolicyDefaults"][0]["Name"]), (True, {"my_Key": "v"}, 1, "keys"))
        run("resume", "web")
        self.assertEqual(self.root.get("/v1/namespace/web") | {"ModifyIndex": 0},
                         space | {"Suspended": False, "ModifyIndex": 0})
        run("write", "-", stdin='{"Name": "new"}')
        self.assertEqual(run("list").count("Name: "), 5)
        self.assertNotIn("team-b", self.succeeds(self.admin, "namespace", "list"))
        for args, code in ((["create", "web"], 1), (["read", "missing"], 1), (["delete", "missing"], 1),
                           (["create"], 2), (["read", "a/usage"], 2), (["update", "web", "-meta=x"], 2),
                           (["onboard", "x", "-quota-keys=-1"], 2), (["onboard", "x", "-admin-group=g"], 2)):
            self.assertEqual(self.root.ctl("namespace", *args).returncode, code, args)

    def test_onboarding_is_idempotent(self) -> None:
        self.root.put("/v1/acl/auth-method", {"Name": "sso", "Type": "jwt", "Config": {
            "JWTValidationPubKeys": [Key(self.directory, "key", "EC").public]}})
        command = ("namespace", "onboard", "web", "-quota-keys=5", "-admin-token", "-auth-method=sso",
                   "-admin-group=web-admins")
        first = self.succeeds(self.root, *command)
        self.assertEqual(first.count("Created "), 4, first)
        self.assertEqual(self.succeeds(self.root, *command), first.replace("Created ", "Kept "))
        self.assertIn('Updated namespace "web" with quotas Keys=5, Sessions=2',
                      self.succeeds(self.root, "namespace", "onboard", "web", "-quota-sessions=2"))

    def test_export_and_import(self) -> None:
        self.admin.put("/v1/kv/k", "a")
        self.other.put("/v1/kv/k", "b")
        everything = self.succeeds(self.root, "kv", "export", "-namespace=*")
        self.succeeds(self.root, "kv", "import", "-namespace=team-b",
                      stdin=self.succeeds(self.admin, "kv", "export"))
        self.assertEqual(self.other.request("GET", "/v1/kv/k?raw").body, b"a")
        self.assertEqual(self.root.ctl("kv", "import", "-namespace=team-b", stdin=everything).returncode, 2)
        self.succeeds(self.root, "kv", "import", stdin=everything)
        self.assertEqual(self.other.request("GET", "/v1/kv/k?raw").body, b"b")
        self.assertEqual(Client(self.node, ROOT).status("GET", "/v1/kv/k"), 404)

    def test_template_lock_and_watch(self) -> None:
        self.admin.put("/v1/kv/k", "of-a")
        config = self.file("t.hcl", 'consul { namespace = "team-a" }\n'
                                    'template {\ncontents = "{{ key \\"k\\" }}"\ndestination = "out"\n}')
        self.assertIn("of-a", self.succeeds(self.root, "template", f"-config={config}", "-once", "-dry"))
        self.assertIn("team-a", self.succeeds(self.root, "watch", "-namespace=team-a", "-type=key", "-key=k"))
        self.assertIn("held", self.succeeds(self.admin, "lock", "job", "echo held"))


if __name__ == "__main__":
    unittest.main()
