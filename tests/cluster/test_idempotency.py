"""Idempotency-Key with konsulctl, ACLs, namespaces, restarts, restores, upgrades and a DR pair."""

import json
import unittest

from acl_support import Client
from federated import DR, FederationTest, acls
from harness import wait_until
from secured import configure

CREATE = "/v1/kv/a?cas=0"


def keyed(client, target, key="k"):
    return client.request("PUT", target, "v", **{"Idempotency-Key": key})


class Idempotency(FederationTest):
    def test_each_command_has_one_effect(self):
        dc = self.datacenter("dc1")
        for number, command in enumerate((
                ("kv", "put", "-cas", "-modify-index=0", "a", "1"),
                ("kv", "delete", "a"),
                ("txn", '[{"KV": {"Verb": "cas", "Key": "b"}}]'),
                ("session", "create"),
                ("event", "fire", "-name=deploy"))):
            words = 1 if command[0] == "txn" else 2
            args = (*command[:words], f"-idempotency-key={number}", *command[words:])
            self.assertEqual(self.succeeds(dc, *args), self.succeeds(dc, *args))
        self.assertEqual((len(dc.get("/v1/session/list")), len(dc.get("/v1/event/list"))), (1, 1))
        self.assertIn("1 to 128", dc.ctl("kv", "put", "-idempotency-key=", "a").stderr)

    def test_a_replay_is_marked_on_every_route(self):
        one, two = self.federation()
        routes = ((one, ""), (self.client_agent(one), ""), (two, "dc=dc1"),
                  (self.client_agent(two), "dc=dc1"))
        for number, (client, query) in enumerate(routes):
            for method, path, body in (
                    ("PUT", "kv/a", "v"), ("DELETE", "kv/a", None), ("PUT", "event/fire/deploy", ""),
                    ("PUT", "session/create", {"Node": one.node.name, "NodeChecks": []}),
                    ("PUT", "txn", [{"KV": {"Verb": "set", "Key": "b"}}])):
                header = {"Idempotency-Key": f"{number}-{method}-{path}"}
                replies = [client.request(method, f"/v1/{path}?{query}", body, **header) for _ in range(2)]
                self.assertEqual([(each.status, each.headers.get("Idempotent-Replayed")) for each in replies],
                                 [(200, None), (200, "true")], header)

    def test_a_replayed_acquire_is_not_believed_after_the_lock_is_lost(self):
        dc = self.datacenter("dc1", **acls())
        dc.put("/v1/namespace", {"Name": "team"})
        session = dc.put("/v1/session/create?ns=team", {"LockDelay": "0s"})["ID"]

        def op(verb, key):
            return {"KV": {"Verb": verb, "Key": key, "Session": session, "Namespace": "team"}}

        put = ("kv", "put", "-namespace=team", "-idempotency-key=put", "-acquire", f"-session={session}", "a")
        txn = ("txn", "-idempotency-key=txn", json.dumps([op("lock", "b"), op("lock", "c")]))
        for command in (put, txn):
            self.assertEqual(self.succeeds(dc, *command), self.succeeds(dc, *command))
        dc.put("/v1/txn", [op("unlock", "a"), op("unlock", "c")])
        for command in (put, txn):
            result = dc.ctl(*command)
            self.assertEqual((result.returncode, result.stdout, "lost" in result.stderr), (1, "", True))
        dc.put("/v1/txn", [op("lock", "a"), op("lock", "c")])
        self.succeeds(dc, *put)
        self.assertIn("lost", dc.ctl(*txn).stderr, "the stored fencing token is outdated")
        self.succeeds(dc, "txn", "-idempotency-key=both", json.dumps([op("lock", "d"), op("unlock", "d")]))

    def test_a_key_belongs_to_its_token_and_outlasts_restarts_and_restores(self):
        dc = self.datacenter("dc1", **acls())
        dc.put("/v1/namespace", {"Name": "team"})
        other = Client(dc.node, dc.token('key_prefix "" { policy = "write" }')["SecretID"])
        archive = dc.snapshot()
        self.assertTrue(keyed(dc, CREATE).json())
        self.assertFalse(keyed(other, CREATE).json())
        self.assert_fails(keyed(dc, CREATE + "&ns=team"), 400, "another request")
        self.assert_fails(keyed(Client(dc.node), CREATE), 403, "Permission denied")
        for _ in range(2):
            self.assertTrue(keyed(dc, CREATE + "&ns=team", "scoped").json())
        dc.kill()
        dc.start()
        self.assertTrue(keyed(dc, CREATE).json())
        later = dc.snapshot()
        self.assertEqual(dc.status("PUT", "/v1/snapshot", archive), 200)
        self.assertTrue(keyed(dc, CREATE).json())
        self.assertEqual(dc.status("GET", "/v1/kv/a"), 404)
        self.assertEqual(dc.status("PUT", "/v1/snapshot", later), 200)
        self.assertEqual(dc.read("a"), b"v")

    def test_a_standby_refuses_the_write_and_forwards_it_on_request(self):
        one = self.datacenter("dc1")
        two = self.datacenter("dc2", one)
        self.wait_for_paths(one, two)
        one.put("/v1/namespace", {"Name": "team"})
        one.put(DR, {"Standby": "dc2"})
        self.assertTrue(keyed(one, CREATE).json())
        two.wait_for("a", b"v")
        self.assertTrue(keyed(two, CREATE + "&dc=dc1").json())
        for target in ("/v1/kv/b", "/v1/kv/b?ns=team"):
            self.assertIn(b"read-only", keyed(two, target, "new").body)

    def test_it_is_refused_until_the_upgrade_is_complete(self):
        dc = self.datacenter("dc1", feature_level_max=8)
        self.assertIn(b"feature level 9", keyed(dc, CREATE).body)
        dc.kill()
        del dc.node.settings["feature_level_max"]
        configure(dc.node, **dc.node.settings)
        dc.start()
        wait_until("the write", lambda: keyed(dc, CREATE).body == b"true")


if __name__ == "__main__":
    unittest.main()
