"""Large nodes, auth methods, roles and namespaces are removed in steps, so that other writes go on."""

import concurrent.futures
import itertools
import unittest

from federated import DR, FederationTest, acls
from harness import wait_until
from test_acl_login import Key

STEP_ROWS, KEYS_AT_ONCE = 256, 16_384
KEYS = KEYS_AT_ONCE + 32 * STEP_ROWS


def transact(client, operations, space):
    for batch in itertools.batched(operations, 128, strict=False):
        client.put(f"/v1/txn?ns={space}", list(batch))


def last_index(client):
    client.delete("mark")
    client.write("mark", b"")
    return client.get("/v1/kv/mark")[0]["ModifyIndex"]


def names(client):
    return [each["Name"] for each in client.get("/v1/namespaces")]


class Nodes(FederationTest):
    def crowded(self, **settings):
        admin = self.datacenter("dc1", **acls(), **settings)
        for name in ("team", "suspended"):
            admin.put("/v1/namespace", {"Name": name})
        for space in names(admin):
            for node in ("large", "other"):
                admin.register(node, "192.0.2.1", "web", Namespace=space)
            transact(admin, [{"Service": {"Verb": "set", "Node": "large", "Service": {
                "ID": f"s{n}", "Service": "web"}}} for n in range(4 * STEP_ROWS - 1)], space)
        admin.put("/v1/namespace/suspended", {"Suspended": True})
        return admin

    def assert_only_the_other_node_remains(self, admin):
        self.assertIsNone(admin.get("/v1/catalog/node/large"))
        for space in names(admin):
            instances = admin.get(f"/v1/catalog/service/web?ns={space}")
            self.assertEqual([each["Node"] for each in instances], ["other"])

    def test_services_of_all_namespaces_go_in_steps_and_only_with_permission(self):
        admin = self.crowded()
        team = admin.via(secret=admin.token('service_prefix "" { policy = "write" }')["SecretID"])
        self.assertEqual(team.status("PUT", "/v1/catalog/deregister", {"Node": "large"}), 403)
        self.assertEqual(len(admin.get("/v1/catalog/service/web")), 4 * STEP_ROWS + 1)
        before = last_index(admin)
        admin.put("/v1/catalog/deregister?ns=team", {"Node": "LARGE"})
        self.assertGreater(last_index(admin) - before, 3 * 4)
        self.assert_only_the_other_node_remains(admin)

    def test_a_transaction_cannot_delete_nodes_with_too_many_services_and_checks(self):
        admin = self.datacenter("dc1")
        for node in ("a", "b"):
            for service in range(16):
                checks = [{"Name": f"{service}-{n}", "ServiceID": f"s{service}"} for n in range(1023)]
                admin.register(node, "192.0.2.1", f"s{service}", Checks=checks)
        admin.register("b", "192.0.2.1", "extra")
        deletions = [{"Node": {"Verb": "delete", "Node": {"Node": node}}} for node in ("a", "b")]
        self.assert_fails(admin.request("PUT", "/v1/txn", deletions), 413, 'Remove node "b" with')
        self.assertEqual(len(admin.get("/v1/catalog/service/s0")), 2)
        admin.put("/v1/catalog/deregister", {"Node": "b", "ServiceID": "extra"})
        admin.put("/v1/txn", deletions * 2)
        self.assertEqual(admin.get("/v1/catalog/service/s0"), [])

    def test_beside_older_servers_one_command_removes_it(self):
        admin = self.crowded(feature_level_max=9)
        admin.put("/v1/catalog/deregister", {"Node": "large"})
        self.assert_only_the_other_node_remains(admin)


class AuthMethods(FederationTest):
    def test_tokens_go_in_steps_unless_the_deletion_is_refused(self):
        one, two = self.federation(**acls())
        one.put(DR, {"Standby": "dc2"})
        two.wait_for_stream("dr")
        key = Key(self.directory, "key", "EC")
        one.policy("", "p")
        for name in ("large", "large2"):
            one.put("/v1/acl/auth-method", {"Name": name, "Type": "jwt", "Config": {
                "JWTValidationPubKeys": [key.public], "JWTSupportedAlgs": ["ES256"],
                "BoundAudiences": ["konsul"]}})
            one.put("/v1/acl/binding-rule", {"AuthMethod": name, "BindType": "policy", "BindName": "p"})
        jwt = key.sign()
        for name in ["large"] * (8 * STEP_ROWS + 1) + ["large2"]:
            one.call("POST", "/v1/acl/login", {"AuthMethod": name, "BearerToken": jwt})

        def count_tokens():
            return [len(one.get(f"/v1/acl/tokens?authmethod={name}")) for name in ("large", "large2")]

        def promote(standby):
            for stream in ("dr", "acl"):
                standby.wait_for_stream(stream)
            standby.put(f"{DR}/promote")
        promote(two)
        one.wait_for_role("standby")
        self.assert_fails(one.request("DELETE", "/v1/acl/auth-method/large"), 500, "read-only")
        self.assertEqual(count_tokens(), [8 * STEP_ROWS + 1, 1])
        promote(one)
        before = last_index(one)
        one.call("DELETE", "/v1/acl/auth-method/large")
        self.assertEqual(count_tokens(), [0, 1])
        self.assertGreater(last_index(one) - before, 10)


class Roles(FederationTest):
    def test_assignments_go_in_steps(self):
        admin = self.datacenter("dc1", **acls())
        unused = "https://localhost:1"  # Nobody logs in.
        admin.put("/v1/acl/auth-method", {"Name": "sso", "Type": "github", "Config": {
            "URL": unused, "ClientID": "a", "ClientSecret": "b", "AllowedRedirectURIs": [unused],
            "AllowedOrganizations": ["c"]}})
        for name in ("large", "other"):
            admin.put("/v1/acl/role", {"Name": name})
        for number, name in enumerate(["large"] * (8 * STEP_ROWS + 1) + ["other"]):
            admin.put("/v1/acl/assignment",
                      {"Role": {"Name": name}, "AuthMethod": "sso", "Group": f"g{number}"})
        before = last_index(admin)
        admin.call("DELETE", f"/v1/acl/role/{admin.get('/v1/acl/role/name/large')['ID']}")
        self.assertEqual([each["Role"]["Name"] for each in admin.get("/v1/acl/assignments")], ["other"])
        self.assertGreater(last_index(admin) - before, 10)


class Namespaces(FederationTest):
    def pair(self, one, two):
        one.put(DR, {"Standby": two.name})
        two.wait_for_stream("dr")
        for name in ("large", "other"):
            one.put("/v1/namespace", {"Name": name})
            one.write("k", b"1", f"?ns={name}")
        transact(one, [{"KV": {"Verb": "set", "Key": f"k{n}"}} for n in range(KEYS - 1)], "large")
        return one, two

    def assert_deleted_in_steps(self, primary, standby, before):
        for each in (primary, standby):
            wait_until("the deletion", lambda each=each: names(each) == ["default", "other"])
        # The task that deletes expired namespaces may remove the last keys in one command.
        self.assertGreater(last_index(primary) - before, (KEYS - KEYS_AT_ONCE) // STEP_ROWS)
        self.assert_verified(standby)
        self.assertEqual([each.read("k", "?ns=other") for each in (primary, standby)], [b"1", b"1"])

    def test_applications_read_all_keys_or_none(self):
        one, two = self.pair(*self.federation())
        before, counts = last_index(one), set()
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            deleting = pool.submit(one.ctl, "namespace", "delete", "large")
            while not deleting.done():
                reply = one.request("GET", "/v1/kv/?keys&ns=large")
                counts.add(len(reply.json()) if reply.status == 200 else reply.status)
        deleting.result().check_returncode()
        self.assertIn(403, counts)
        self.assertLessEqual(counts, {KEYS, 403, 400})
        self.assert_deleted_in_steps(one, two, before)

    def test_the_leader_finishes_an_interrupted_deletion(self):
        one, two = self.pair(*self.federation())
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            deleting = pool.submit(one.ctl, "namespace", "delete", "large")
            while one.status("GET", "/v1/kv/k?ns=large") == 200:
                self.assertFalse(deleting.done())
            one.kill()
        self.assertNotEqual(deleting.result().returncode, 0)
        one.start()
        for each in (one, two):
            wait_until("the deletion", lambda each=each: names(each) == ["default", "other"])

    def test_an_expired_and_suspended_one_goes_in_steps(self):
        one, two = self.pair(*self.federation())
        before = last_index(one)
        expired = {"konsul.io/expires": "2020-01-01T00:00:00Z"}
        one.put("/v1/namespace/large", {"Suspended": True, "Meta": expired})
        self.assert_deleted_in_steps(one, two, before)

    def test_the_deletion_replicates_to_the_dr_primary(self):
        one, two = self.federation(**acls())
        self.pair(two, one)
        two.put("/v1/namespace/large", {"Description": "A change deletes no key."})
        self.assertEqual(len(two.get("/v1/kv/?keys&ns=large")), KEYS)
        before = last_index(two)
        one.call("DELETE", "/v1/namespace/large")
        self.assert_deleted_in_steps(two, one, before)


if __name__ == "__main__":
    unittest.main()
