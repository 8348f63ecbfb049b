"""Two federated datacenters of the real Consul move to two of Konsul. Needs consul on PATH."""

import json
import unittest

from acl_support import ROOT, Client, rules
from harness import Server, fresh_subnet, wait_until
from migration_support import MIGRATION, MigrationTest
from observe import GOSSIP_KEY


class MoveDatacenters(MigrationTest):
    def secondary(self, primary, name):
        """The sole server of dc2, in the federation of `primary`."""
        host, folder = f"{fresh_subnet()}.1", f"{self.directory}/{name}"
        tokens = dict.fromkeys(["agent", "replication"], primary.secret)
        config = {
            "node_name": name,
            "server": True,
            "bootstrap_expect": 1,
            "datacenter": "dc2",
            "primary_datacenter": "dc1",
            "bind_addr": host,
            "client_addr": host,
            "retry_join_wan": [primary.node.host],
            "retry_interval_wan": "1s",
            "disable_update_check": True,
            "acl": {
                "enabled": True,
                "default_policy": "deny",
                "enable_token_replication": True,
                "tokens": tokens,
            },
            "encrypt": GOSSIP_KEY,
        }
        file = self.file(f"{name}.json", json.dumps(config))
        server = self.adopt(Server(name, host, folder, [f"-config-file={file}", f"-data-dir={folder}/data"]))
        server.program = primary.node.program
        client = Client(server.start(), primary.secret)
        wait_until(f"the ACLs of {name}", lambda: len(client.get("/v1/acl/tokens")) > 1, 90)
        return client

    def test_each_datacenter_has_a_bridge_and_the_primary_cuts_over_last(self):
        first = self.consul, self.konsul
        second = self.secondary(self.consul, "old2"), self.secondary(self.konsul, "new2")
        self.register(second[0], "far")
        bridges = []
        for self.consul, self.konsul in first, second:
            wait_until("the feature level", lambda: self.konsul.status("DELETE", MIGRATION) == 200)
            bridges.append(self.bridge())
            self.settle()
        near, far = (Client(konsul.node, ROOT) for _, konsul in (first, second))
        self.assertEqual(list(self.instances(near, query="?dc=dc2")), ["far"])
        self.assertTrue(near.put("/v1/kv/a?dc=dc2", "1"))
        self.assertEqual(second[0].request("GET", "/v1/kv/a?raw").body, b"1")
        self.assertEqual(first[0].status("GET", "/v1/kv/a"), 404)

        policy = far.policy(rules(key_prefix={"": "read"}))
        self.assertEqual(first[0].get(f"/v1/acl/policy/{policy['ID']}")["Name"], policy["Name"])
        wait_until("Consul to replicate it", lambda: second[0].get(f"/v1/acl/policy/{policy['ID']}"))
        tokens = [
            far.put("/v1/acl/token", {"Policies": [{"ID": policy["ID"]}], "Local": each})
            for each in (True, False)
        ]

        for (self.consul, self.konsul), bridge in (second, bridges[1]), (first, bridges[0]):
            self.migrate("cutover", "-observe=1s")
            self.finish(bridge)
        for consul, _ in first, second:
            consul.node.kill()
        for token in tokens:
            self.assertEqual(Client(far.node, token["SecretID"]).request("GET", "/v1/kv/a?raw").body, b"1")
        self.assertEqual(list(self.instances(near, query="?dc=dc2")), ["far"])


if __name__ == "__main__":
    unittest.main()
