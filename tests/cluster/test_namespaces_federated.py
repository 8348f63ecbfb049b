"""Namespaces across datacenters of real servers: replication, failover of queries, and DR."""

import unittest

from federated import DR, REPLICATION, FederationTest, acls
from harness import wait_until
from secured import configure


def names(datacenter):
    return [each["Name"] for each in datacenter.get("/v1/namespaces")]


class Federated(FederationTest):
    def test_namespaces_replicate_and_their_data_stays_local(self):
        one, two = self.federation(**acls())
        two.put("/v1/namespace", {"Name": "team", "Quota": {"Keys": 1}})
        self.assertEqual([names(one), names(two)], [["default", "team"]] * 2)
        one.write("k", b"one", "?ns=team")
        one.write("k", b"two", "?ns=team&dc=dc2")
        self.assertEqual([each.read("k", "?ns=team") for each in (one, two)], [b"one", b"two"])
        self.assert_fails(two.request("PUT", "/v1/kv/more?ns=team"), 429, "1 of 1 Keys")

        two.register("far", "127.0.9.2", "web", Namespace="team")
        two.register("other", "127.0.9.3", "web")
        one.call("POST", "/v1/query?ns=team",
                 {"Name": "q", "Service": {"Service": "web", "Failover": {"Datacenters": ["dc2"]}}})
        self.assertEqual([each["Node"]["Node"] for each in one.get("/v1/query/q/execute?ns=team")["Nodes"]],
                         ["far"])
        role = two.put("/v1/acl/role?ns=team", {"Name": "reader"})
        token = one.put("/v1/acl/token?ns=team", {})
        two.put("/v1/acl/assignment?ns=team", {"Role": {"ID": role["ID"]}, "AccessorID": token["AccessorID"]})
        self.assertEqual([len(each.get("/v1/acl/assignments?ns=team")) for each in (one, two)], [1, 1])
        self.assert_verified(two)

        # The replica sees only the successor.
        two.kill()
        one.call("DELETE", "/v1/namespace/team")
        one.put("/v1/namespace", {"Name": "team", "Description": "new"})
        two.start()
        wait_until("the new namespace", lambda: two.get("/v1/namespace/team")["Description"] == "new")
        self.assertIsNone(two.read("k", "?ns=team"))
        self.assertEqual(two.get("/v1/catalog/services?ns=team"), {})

    def test_a_standby_has_the_keys_of_all_namespaces(self):
        for settings in ({}, acls()):
            one, two = self.federation(**settings)
            for name in ("old", "gone"):
                one.put("/v1/namespace", {"Name": name})
                one.write("k", b"1", f"?ns={name}")
            one.put(DR, {"Standby": "dc2"})
            two.wait_for_stream("dr")
            one.put("/v1/namespace", {"Name": "new"})
            session = one.put("/v1/session/create?ns=new", {"Behavior": "delete"})["ID"]
            one.write("k", b"1", f"?ns=new&acquire={session}")
            one.call("POST", "/v1/query?ns=new", {"Name": "q", "Service": {"Service": "web"}})
            one.call("DELETE", "/v1/namespace/gone")
            wait_until("the namespaces", lambda two=two: names(two) == ["default", "new", "old"])
            self.assert_verified(two)
            self.assertEqual([two.read("k", f"?ns={name}") for name in names(two)], [None, b"1", b"1"])
            self.assertEqual(len(two.get("/v1/query?ns=new")), 1)
            self.assert_fails(two.request("PUT", "/v1/kv/k?ns=new"), 500, "read-only")

            two.put(f"{DR}/promote")
            one.wait_for_role("standby")
            one.put(f"/v1/session/destroy/{session}?ns=new")
            self.assertEqual(one.read("k", "?ns=new"), b"1")
            two.write("k", b"2", "?ns=new")
            wait_until("the key", lambda one=one: one.read("k", "?ns=new") == b"2")

    def test_a_forced_failover_lists_lost_writes_with_their_namespace(self):
        one, two = self.federation()
        one.put("/v1/namespace", {"Name": "team"})
        one.put(DR, {"Standby": "dc2"})
        two.wait_for_stream("dr")
        two.kill()
        one.write("k", b"lost", "?ns=team")
        one.kill()
        two.start().put(f"{DR}/promote?force")
        one.start().wait_for_role("standby")
        self.assertEqual([(each["Namespace"], each["Key"], each["Value"]) for each in one.conflicts()],
                         [("team", "k", "bG9zdA==")])
        self.assertRegex(one.conflicts()[0]["Time"], r"^20\d\d-")

    def test_a_datacenter_below_the_level_gets_nothing_of_a_namespace(self):
        one = self.datacenter("dc1", **acls())
        two = self.datacenter("dc2", one, feature_level_max=5, **acls())
        two.wait_for_stream("acl")
        one.put("/v1/namespace", {"Name": "team"})
        one.put("/v1/acl/policy?ns=team", {"Name": "theirs", "Rules": 'key_prefix "" { policy = "write" }'})
        one.policy("", "ours")
        self.assertTrue(all(each["Equal"] for each in two.put(f"{REPLICATION}/verify")))
        self.assertEqual([two.status("GET", f"/v1/acl/policy/name/{name}") for name in ("ours", "theirs")],
                         [200, 404])
        self.assertEqual(names(two), ["default"])

        two.kill()
        del two.node.settings["feature_level_max"]
        configure(two.node, **two.node.settings)
        two.start()
        wait_until("the policy", lambda: two.status("GET", "/v1/acl/policy/name/theirs?ns=team") == 200)


if __name__ == "__main__":
    unittest.main()
