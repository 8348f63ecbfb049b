"""Requests that would cost every server too much: refused by whoever is asked, and all go on."""

import json
import unittest

from harness import Api, ClusterTest

KIB = 1024


class GreedyWrites(ClusterTest):
    def setUp(self):
        super().setUp()
        # Elections are not what this is about, and the machine may be busy.
        self.servers = self.cluster(3, ["-raft-multiplier=10"])
        self.leader = self.servers.wait_for_leader()

    def test_what_is_too_much_for_the_log_is_refused_by_every_server(self):
        checks = ",".join(["{}"] * 8193)
        bodies = {"catalog/register": f'{{"Node":"n","Address":"a","Checks":[{checks}]}}',
                  "agent/service/register": f'{{"Name":"web","Checks":[{checks}]}}',
                  "session/create": f'{{"ServiceChecks":[{checks}]}}'}
        for server in self.servers:
            for path, body in bodies.items():
                reply = server.api.request("PUT", f"/v1/{path}", body)
                self.assertEqual(reply.status, 413, reply.body[:200])
                self.assertIn(b"Too much for one write (8193 > 8192 checks)", reply.body)
        self.assert_all_go_on()

    def test_a_body_that_is_full_of_empty_objects_is_refused_before_they_are_converted(self):
        empty = ",".join(["{}"] * (170 * KIB))
        bodies = {"catalog/register": f'{{"Node":"n","Address":"a","Checks":[{empty}]}}',
                  "agent/service/register": f'{{"Name":"web","Proxy":{{"Upstreams":[{empty}]}}}}',
                  "config": f'{{"Kind":"service-router","Name":"web","Routes":[{empty}]}}'}
        for path, body in bodies.items():
            reply = self.leader.api.request("PUT", f"/v1/{path}", body)
            self.assertEqual(reply.status, 400, reply.body[:200])
            self.assertIn(b"at most 16384 such objects", reply.body)
        self.assert_all_go_on()

    def test_a_transaction_whose_answer_is_too_large_is_refused(self):
        for number in range(16):
            self.leader.put(f"tree/{number}", b"x" * (500 * KIB))
        self.servers.wait_until_caught_up()
        operations = [{"KV": {"Verb": "set", "Key": "small", "Value": "eA=="}}]
        operations += [{"KV": {"Verb": "get-tree", "Key": "tree/"}}] * 127
        for server in self.servers:
            for body in (operations, operations[1:]):
                reply = server.api.request("PUT", "/v1/txn", json.dumps(body))
                self.assertEqual(reply.status, 413, reply.body[:200])
        self.assertIsNone(self.leader.get("small"))

        # Nobody looks behind the deletion of a tree: this one is done, and says so.
        operations[-1:] = []
        operations.insert(0, {"KV": {"Verb": "delete-tree", "Key": "other/"}})
        for server in self.servers:
            reply = server.api.request("PUT", "/v1/txn", json.dumps(operations))
            self.assertEqual(reply.status, 200, reply.body[:200])
            self.assertEqual(reply.json()["Results"], [])
            self.assertIn("The transaction was done", reply.json()["Errors"][0]["What"])
        self.assertEqual(self.leader.get("small"), b"x")
        self.assert_all_go_on()

    def fill(self, keys):
        for first in range(0, keys, 128):
            sets = [{"KV": {"Verb": "set", "Key": f"t/{n}"}} for n in range(first, first + 128)]
            self.assertEqual(self.leader.api.request("PUT", "/v1/txn", json.dumps(sets)).status, 200)

    def test_a_large_recorded_tree_is_deleted_in_steps_and_not_in_a_transaction(self):
        # Hundreds of steps and their pauses take long on a busy machine.
        patient = Api(self.leader.host, timeout=180)
        self.addCleanup(patient.close)
        request = patient.request

        def count():
            reply = request("GET", "/v1/kv/t/?keys")
            return len(reply.json()) if reply.status == 200 else 0
        self.assertEqual(request("PUT", "/v1/history/rules?prefix=t/", "{}").status, 200)
        self.fill(132_096)
        reply = request("PUT", "/v1/txn", json.dumps([{"KV": {"Verb": "delete-tree", "Key": "t/"}}]))
        self.assertEqual(reply.status, 409)
        self.assertIn("deletes a larger tree in steps", reply.json()["Errors"][0]["What"])
        self.assertEqual(count(), 132_096)
        for expected in (0, 20_480):  # A repeated request deletes nothing.
            reply = request("DELETE", "/v1/kv/t/?recurse", headers={"Idempotency-Key": "once"})
            self.assertEqual((reply.status, reply.json(), count()), (200, True, expected))
            self.fill(20_480)
        self.assert_all_go_on()

    def assert_all_go_on(self):
        for server in self.servers:
            self.assertTrue(server.alive())
            self.assertTrue(server.put(f"from/{server.name}", b"x"))


if __name__ == "__main__":
    unittest.main()
