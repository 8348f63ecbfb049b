"""ACLs, queries and config entries during a gradual migration, and the way back. Needs consul on PATH."""

import json
import unittest
import urllib.parse

from acl_support import ROOT, Client, resolve, rules
from harness import wait_until
from migration_support import MigrationTest

READS = rules(node_prefix={"": "read"}, service_prefix={"": "read"})
DEFAULTS = {"Kind": "service-defaults", "Name": "Web", "Protocol": "http"}
ENTRY = "/v1/config/service-defaults/Web"


class MoveObjects(MigrationTest):
    has_mesh = True

    def begin(self):
        """A client of Konsul with Consul's management token."""
        self.register(self.consul, "a")
        self.process = self.bridge()
        self.settle()
        return Client(self.konsul.node, ROOT)

    def sees(self, token):
        reply = Client(self.konsul.node, token["SecretID"]).request("GET", "/v1/health/service/web")
        return reply.status == 200 and len(reply.json()) == 1

    def test_changes_in_consul_reach_konsul(self):
        own = self.konsul.token(READS)
        app = self.begin()
        token = self.consul.token(READS)
        self.assertTrue(self.sees(token))
        query = self.consul.call("POST", "/v1/query", {"Name": "q", "Service": {"Service": "web"}})["ID"]
        self.consul.put("/v1/config", DEFAULTS)
        wait_until("the query", lambda: resolve(self.konsul.node, f"{query}.query.consul")[0] == 1)
        wait_until("the entry", lambda: app.status("GET", ENTRY) == 200)

        self.process.terminate()
        self.process.wait()
        self.consul.revoke(token)
        for path in f"/v1/query/{query}", ENTRY:
            self.consul.call("DELETE", path)
        self.bridge()
        wait_until("the revocation", lambda: not self.sees(token))
        for path in f"/v1/query/{query}", ENTRY:
            wait_until(path, lambda each=path: app.status("GET", each) == 404)
        self.assertTrue(self.sees(own))
        self.assertLessEqual(self.consul.node.log().count("invalid config entry kind: mesh"), 2)
        self.konsul.revoke(own)
        self.assertFalse(self.sees(own))

    def test_writes_go_to_consul_and_take_effect_at_once(self):
        app = self.begin()
        token = app.token(READS)
        path = f"/v1/acl/token/{token['AccessorID']}"
        self.assertEqual(self.consul.get(path)["SecretID"], app.get(path)["SecretID"])
        policy = app.get(f"/v1/acl/policy/{token['Policies'][0]['ID']}")
        target = f"/v1/acl/policy/{policy['ID']}?if-hash={urllib.parse.quote(policy['Hash'], safe='')}"
        change = {"Name": policy["Name"], "Rules": ""}
        self.assertEqual(app.status("PUT", target, change), 200)
        self.assertFalse(self.sees(token))
        self.assertNotEqual(app.status("PUT", target, {**change, "Rules": READS}), 200)
        self.assertEqual(self.consul.get(f"/v1/acl/policy/{policy['ID']}")["Rules"], "")
        app.revoke(token)
        self.assertEqual([each.status("GET", path) for each in (app, self.consul)], [403, 403])

        self.assertTrue(app.put("/v1/config?cas=0", DEFAULTS))
        read = app.get(ENTRY)["ModifyIndex"]
        changes = [app.put(f"/v1/config?cas={read}", {**DEFAULTS, "Protocol": p}) for p in ("grpc", "tcp")]
        self.assertEqual(changes, [True, False])
        self.assertEqual([each.get(ENTRY)["Protocol"] for each in (app, self.consul)], ["grpc"] * 2)

        self.process.kill()
        unmirrored = app.request("PUT", "/v1/acl/policy", {"Name": "late"})
        self.assertEqual(unmirrored.status, 500)
        self.assertIn(b"not in effect in Konsul yet", unmirrored.body)

    def test_intentions_apply_in_konsul_but_mesh_traffic_cannot_cross(self):
        app = self.begin()
        self.assertIn("mesh traffic cannot pass", self.konsul.ctl(*self.words("check")).stdout)
        roots = [
            wait_until("the CA", lambda c=c: c.get("/v1/connect/ca/roots")["Roots"])
            for c in (app, self.consul)
        ]
        self.assertNotEqual(roots[0][0]["RootCert"], roots[1][0]["RootCert"])

        def is_allowed():
            return app.get("/v1/connect/intentions/check?source=web&destination=db")["Allowed"]

        self.assertFalse(is_allowed())
        intention = {"SourceName": "web", "DestinationName": "db", "Action": "allow"}
        created = app.call("POST", "/v1/connect/intentions", intention)["ID"]
        self.assertTrue(is_allowed())
        self.assertEqual([each["ID"] for each in app.get("/v1/connect/intentions")], [created])
        self.consul.call("DELETE", f"/v1/connect/intentions/{created}")
        wait_until("its deletion", lambda: not is_allowed())

    def test_an_object_that_konsul_refuses_prevents_the_cut_over(self):
        taken = self.konsul.policy(READS, "ops")
        self.begin()
        wanted = self.consul.policy("", "ops")
        wait_until("the problem", lambda: self.status()["Problems"])
        self.assertIn("/v1/acl/policy/", self.refusal("cutover"))
        self.konsul.call("DELETE", f"/v1/acl/policy/{taken['ID']}")
        self.settle()
        self.assertEqual(self.konsul.get("/v1/acl/policy/name/ops")["ID"], wanted["ID"])

    def test_both_clusters_may_have_the_same_management_token(self):
        twin = {"SecretID": ROOT, "Policies": [{"Name": "global-management"}]}
        twin = self.konsul.put("/v1/acl/token", twin)
        app = self.begin()
        self.assertEqual(app.get("/v1/acl/token/self")["AccessorID"], twin["AccessorID"])
        self.migrate("cutover", "-observe=1s")
        self.finish(self.process)
        self.succeeds(self.consul, *self.copy_back())

    def copy_back(self):
        return "migrate", "copy", "-delete", f"-from={self.konsul.node.http_address()}", f"-from-token={ROOT}"

    def test_the_way_back(self):
        app = self.begin()
        revoked = app.token(READS)
        app.put("/v1/kv/old", "1")
        for name in "changed", "deleted":
            app.call(
                "POST",
                "/v1/connect/intentions",
                {"SourceName": name, "DestinationName": "db", "Action": "allow"},
            )
        self.migrate("cutover", "-observe=1s")
        self.finish(self.process)
        role = app.put("/v1/acl/role", {"Name": "r", "Policies": [{"ID": app.policy(READS)["ID"]}]})
        token = app.put("/v1/acl/token", {"Roles": [{"ID": role["ID"]}]})
        app.revoke(revoked)
        app.call("DELETE", "/v1/kv/old")
        app.call("POST", "/v1/query", {"Name": "later", "Service": {"Service": "web", "OnlyPassing": True}})
        sources = [{"Name": name, "Action": "deny"} for name in ("changed", "new")]
        app.put("/v1/config", {"Kind": "service-intentions", "Name": "db", "Sources": sources})
        app.put("/v1/kv/new?flags=3", "2")
        app.put("/v1/config", DEFAULTS)

        self.assertIn(revoked["AccessorID"], self.consul.ctl(*self.copy_back()).stderr)
        self.consul.revoke(revoked)
        self.succeeds(self.consul, *self.copy_back())
        self.assertEqual(self.consul.get("/v1/kv/?keys"), ["new"])
        self.assertEqual(self.consul.get(ENTRY)["Protocol"], "http")
        intentions = {
            each["SourceName"]: each["Action"] for each in self.consul.get("/v1/connect/intentions")
        }
        self.assertEqual(intentions, {"changed": "deny", "new": "deny"})
        self.assertEqual(len(self.instances(Client(self.consul.node, token["SecretID"]))), 1)
        self.bridge()
        self.settle()
        self.assertTrue(self.sees(token), json.dumps(self.status()))
        app.put("/v1/kv/new", "3")
        self.assertEqual(self.consul.request("GET", "/v1/kv/new?raw").body, b"3")


if __name__ == "__main__":
    unittest.main()
