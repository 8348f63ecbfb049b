"""Config entries across datacenters of real servers."""

import unittest

from entry_support import SAMPLES, entries, entry, write_samples
from federated import DR, REPLICATION, FederationTest, acls
from harness import wait_until
from mesh_ca import ROOTS, follow
from secured import configure


class Federated(FederationTest):
    def test_writes_go_to_the_primary_and_replicate_in_any_order(self) -> None:
        for settings in ({"primary_datacenter": "dc1"}, acls()):
            one = self.datacenter("dc1", **settings)
            # The gateway sorts before the defaults that it needs.
            written = write_samples(one)
            two = self.datacenter("dc2", one, **settings,
                                  config_entries={"bootstrap": [entry("service-defaults", "own")]})
            two.wait_for_stream("acl")
            self.assertEqual(entries(two), written)
            self.client_agent(two).put("/v1/config?cas=0", entry("service-defaults", "db"))
            two.call("DELETE", "/v1/config/mesh/mesh")
            two.put("/v1/connect/intentions/exact?source=web&destination=db", {"Action": "deny"})
            for each in (one, two):
                self.assertEqual(set(entries(each)) ^ set(written),
                                 {"service-defaults/db", "service-intentions/db", "mesh/mesh"})
            self.assert_verified(two)

            one.kill()
            self.assertEqual(two.status("PUT", "/v1/config", SAMPLES["mesh"]), 500)
            self.assertEqual(len(entries(two)), len(written) + 1)

    def test_a_standby_without_a_primary_datacenter(self) -> None:
        one, two = self.federation()
        written = write_samples(one)
        one.put(DR, {"Standby": "dc2"})
        two.wait_for_stream("dr")
        self.assertEqual(entries(two), written)
        self.assert_fails(two.request("DELETE", "/v1/config/mesh/mesh"), 500, "read-only")

        two.kill()
        one.put("/v1/config", entry("service-defaults", "lost"))
        one.kill()
        two.start().put(f"{DR}/promote?force")
        two.call("DELETE", "/v1/config/mesh/mesh")
        del written["mesh/mesh"]
        one.start().wait_for_role("standby")
        self.assertEqual([each["Key"] for each in one.conflicts()], ["service-defaults/lost"])
        wait_until("the old primary to follow", lambda: entries(one) == written)

    def test_a_datacenter_below_the_level_gets_the_entries_after_its_upgrade(self) -> None:
        one = self.datacenter("dc1", **acls())
        one.put("/v1/config", entry("service-defaults", "early"))
        two = self.datacenter("dc2", one, feature_level_max=6, **acls())
        two.wait_for_stream("acl")
        write_samples(one)
        two.policy("", "later")
        self.assert_verified(two)
        self.assertEqual((entries(two), two.status("GET", "/v1/acl/policy/name/later")), ({}, 200))

        two.kill()
        del two.node.settings["feature_level_max"]
        configure(two.node, **two.node.settings)
        two.start()
        wait_until("the entries", lambda: entries(two) == entries(one))

    def test_a_promotion_below_the_level_deletes_no_entries(self) -> None:
        one = self.datacenter("dc1", **acls())
        two = self.datacenter("dc2", one, feature_level_max=6, **acls())
        three = self.datacenter("dc3", one, **acls())
        self.wait_for_paths(one, two, three)
        written = write_samples(one)
        two.wait_for_stream("acl")
        wait_until("the entries", lambda: entries(three) == written)
        three.kill()  # It returns only after the upgrade.
        two.put(f"{REPLICATION}/promote")
        one.wait_for_stream("acl", source="dc2")
        one.policy("", "later")
        self.assertEqual((entries(one), one.status("GET", "/v1/acl/policy/name/later")), (written, 200))
        self.assert_verified(one)

        two.kill()
        del two.node.settings["feature_level_max"]
        configure(two.node, **two.node.settings)
        two.start()
        wait_until("the upgrade", lambda: two.put("/v1/config", SAMPLES["mesh"]))
        for each in (one, three.start()):
            self.assertIn("without the config entries", each.wait_for_stream("acl", "held")["LastError"])
            self.assertEqual(entries(each), written)
            each.put(f"{REPLICATION}/accept?stream=acl")
            each.wait_for_stream("acl")
            self.assertEqual(list(entries(each)), ["mesh/mesh"])

        three.put(f"{REPLICATION}/promote")
        for each in (one, two):
            each.wait_for_stream("acl", source="dc3")

    def test_a_secondary_joins_the_trust_domain_only_with_the_intentions(self) -> None:
        one, two = self.datacenter("dc1", primary_datacenter="dc1"), self.datacenter("dc2")
        one.put("/v1/connect/intentions/exact?source=*&destination=db", {"Action": "deny"})
        two.put("/v1/config", entry("service-defaults", "own"))
        alone = two.get(ROOTS)
        two.kill()
        configure(two.node, primary_datacenter="dc1", retry_join_wan=[one.node.host])
        two.start().wait_for_stream("acl", "held")
        intention = "/v1/connect/intentions/exact?source=web&destination=db"
        for path, body in ((intention, {"Action": "deny"}), ("/v1/config", entry("service-defaults", "x")),
                           ("/v1/namespace", {"Name": "team"})):
            self.assert_fails(two.request("PUT", path, body), 409, "the acl stream is held")
        self.assertEqual(one.status("GET", intention), 404)
        two.put(intention + "&dc=dc1", {"Action": "deny"})
        self.assertEqual(one.get(intention)["Action"], "deny")
        # A change of the key makes the CA contact the primary now.
        change = {"Provider": "consul", "Config": {"PrivateKeyType": "ec", "PrivateKeyBits": 384}}
        self.assert_fails(two.request("PUT", "/v1/connect/ca/configuration", change), 500, "not replicated")
        self.assertEqual(two.get(ROOTS), alone)
        two.get("/v1/agent/connect/ca/leaf/db")

        two.put(f"{REPLICATION}/accept?stream=acl")
        follow(one, two)
        one.kill()
        two.kill()
        two.start().get("/v1/agent/connect/ca/leaf/db")
        self.assertFalse(two.get("/v1/connect/intentions/check?source=web&destination=db")["Allowed"])


if __name__ == "__main__":
    unittest.main()
