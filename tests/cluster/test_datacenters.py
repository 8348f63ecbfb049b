"""Two datacenters with ACLs, from joining to a switchover: the smoke test of federation."""

import unittest

from federated import FederationTest, acls, dig
from harness import wait_until


class Tour(FederationTest):
    def test_discovery_replication_and_switchover(self):
        one, two = self.federation(**acls(default_policy="allow"))
        self.assertEqual(self.succeeds(two, "catalog", "datacenters").split(), ["dc2", "dc1"])
        two.register("far", "127.0.9.2", "web")
        one.call("POST", "/v1/query", {"Name": "web", "Service": {
            "Service": "web", "Failover": {"NearestN": 1}}})
        for name in ("web.service.dc2.consul", "web.query.consul"):
            self.assertEqual(dig(one.node, name), ("NOERROR", ["127.0.9.2"]))

        token = one.token('key_prefix "" { policy = "read" }')
        self.assert_denied(two.via(secret=token["SecretID"]).request("PUT", "/v1/kv/a"))

        self.succeeds(one, "replication", "kv", "add", "-mode=mirrored", "-datacenters=dc2", "app/")
        one.write("app/a", b"mirrored")
        two.wait_for("app/a", b"mirrored")
        self.succeeds(one, "replication", "kv", "remove", "app/")
        two.delete("app/a")

        self.succeeds(one, "dr", "setup", "-standby=dc2")
        two.wait_for_stream("dr")
        one.write("last", b"1")
        self.assertRegex(self.succeeds(two, "dr", "promote"), r"Role\s+primary")
        self.assertEqual(two.tree(), {"app/a": b"mirrored", "last": b"1"})

        one.kill()
        self.assertTrue(two.write("alone", b"1"))
        wait_until("dc1 to be reported down",
                   lambda: two.metric("konsul_wan_datacenter_up", datacenter="dc1") == 0)


if __name__ == "__main__":
    unittest.main()
