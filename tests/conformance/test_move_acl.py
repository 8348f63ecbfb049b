"""Consul's ACL objects move to Konsul with their IDs, secrets and times. Needs consul on PATH."""

import json
import pathlib
import shutil
import unittest

from acl_support import ANONYMOUS, ROOT, AclTest, Client, kubernetes_method, rules
from harness import wait_until
from observe import SECURED, Subject

TARGET_ROOT = "00000004-aaaa-4bbb-8ccc-000000000004"
KINDS = {"policies": ("policy", "ID"), "roles": ("role", "ID"), "tokens": ("token", "AccessorID"),
         "auth-methods": ("auth-method", "Name"), "binding-rules": ("binding-rule", "ID")}


def objects(client):
    """{path: object} of all but the built-in policies. Indexes and hashes belong to a cluster."""
    found = {}
    for plural, (kind, key) in KINDS.items():
        for listed in client.get(f"/v1/acl/{plural}"):
            path = f"/v1/acl/{kind}/{listed[key]}"
            if not path.startswith("/v1/acl/policy/00000000-"):
                found[path] = {name: value for name, value in client.get(path).items()
                               if value and name not in ("CreateIndex", "ModifyIndex", "Hash")}
    return found


@unittest.skipUnless(shutil.which("consul"), "consul is not on PATH")
class MoveAcl(AclTest):
    maxDiff = None

    def setUp(self):
        super().setUp()
        subject = Subject(self, shutil.which("consul"))
        subject.start(SECURED)
        self.source = source = Client(subject.server, ROOT)
        source.put("/v1/kv/app/a", "v")
        source.put("/v1/acl/policy", {"Name": "app", "Description": "HCL with a key that Consul ignores",
                                      "Rules": rules(key_prefix={"app/": "write"}, unknown="read")})
        source.policy(json.dumps({"key": {"public": {"policy": "write"}}}), "public")
        source.put("/v1/acl/policy", {"Name": "far", "Datacenters": ["dc2"],
                                      "Rules": rules(key_prefix={"": "write"})})
        gone = source.policy(rules(key_prefix={"": "write"}), "gone")
        source.put("/v1/acl/role", {"Name": "dev", "Policies": [{"Name": "app"}, {"Name": "gone"}],
                                    "ServiceIdentities": [{"ServiceName": "web", "Datacenters": ["dc1"]}]})
        source.put("/v1/acl/auth-method", kubernetes_method("k8s", subject.server))
        for kind, name in (("service", "${serviceaccount.name}"), ("role", "dev")):
            source.put("/v1/acl/binding-rule", {"AuthMethod": "k8s", "BindType": kind, "BindName": name,
                                                "Selector": "serviceaccount.namespace==default"})
        source.put(f"/v1/acl/token/{ANONYMOUS}",
                   {"Description": "Anonymous Token", "Policies": [{"Name": "public"}]})
        self.secrets = {name: source.put("/v1/acl/token", {"Description": name, **fields})["SecretID"]
                        for name, fields in {
            "policy": {"Policies": [{"Name": "app"}, {"Name": "far"}, {"Name": "gone"}]},
            "role": {"Roles": [{"Name": "dev"}], "Local": True},
            "expiring": {"ServiceIdentities": [{"ServiceName": "web"}], "ExpirationTTL": "24h"}}.items()}
        source.call("DELETE", f"/v1/acl/policy/{gone['ID']}")
        source.call("POST", "/v1/query",
                    {"Name": "q", "Token": self.secrets["role"], "Service": {"Service": "consul"}})
        self.target = self.secured(secret=TARGET_ROOT)

    def rights(self, node):
        return {name: [Client(node, secret).status("PUT", *request) for request in (
            ("/v1/kv/app/b",), ("/v1/kv/public",), ("/v1/kv/other",),
            ("/v1/agent/service/register", {"Name": "web"}))]
            for name, secret in {**self.secrets, "anonymous": ""}.items()}

    def check(self):
        moved = {path: each for path, each in objects(Client(self.target, ROOT)).items()
                 if each.get("SecretID") != TARGET_ROOT}
        self.assertEqual(moved, objects(self.source))
        self.assertEqual(self.rights(self.target), self.rights(self.source.node))
        self.assertEqual(self.root.get("/v1/query")[0]["Token"], self.secrets["role"])
        self.assert_denied(Client(self.target).request("PUT", "/v1/acl/bootstrap"))

    def test_snapshot_restore(self):
        archive = pathlib.Path(self.directory, "consul.snap")
        archive.write_bytes(self.source.request("GET", "/v1/snapshot").body)
        self.assertNotIn("ACL", self.succeeds(self.root, "snapshot", "restore", str(archive)))
        wait_until("the target's own token", lambda: self.root.get("/v1/acl/token/self"))
        self.check()

    def test_migrate_copy(self):
        command = ("migrate", "copy", f"-from={self.source.node.http_address()}")
        weak = self.source.token(rules(acl="read", key_prefix={"": "read"}))["SecretID"]
        self.assertNotEqual(self.root.ctl(*command, f"-from-token={weak}").returncode, 0)
        self.assert_denied(Client(self.target, "<hidden>").request("GET", "/v1/kv/a"), "ACL not found")
        self.succeeds(self.root, *command, f"-from-token={ROOT}")
        tokens = self.root.get("/v1/acl/tokens")
        self.succeeds(self.root, *command, f"-from-token={ROOT}")
        self.assertEqual(self.root.get("/v1/acl/tokens"), tokens)
        self.check()


if __name__ == "__main__":
    unittest.main()
