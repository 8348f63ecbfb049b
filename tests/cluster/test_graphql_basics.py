"""GraphQL on one server: queries, mutations, a subscription and the documented examples."""

import pathlib
import re
import unittest

from acl_support import Client
from test_graphql import MAX, GraphQLTest

DOCS = pathlib.Path(__file__).parent / "../../docs/reference/api/graphql.md"


class Basics(GraphQLTest):
    def setUp(self):
        super().setUp()
        self.server = self.single("-raft-multiplier=1", "-log-level=debug")
        self.api = Client(self.server)

    def test_transactions(self):
        txn = "mutation($o: [KvOperation!]!) { txn(operations: $o) { committed results { key text flags } " \
              "errors { opIndex } } }"
        done = self.data(self.api, txn, o=[{"verb": "SET", "key": "a", "text": "1", "flags": MAX},
                                           {"verb": "GET_TREE", "key": "a"}])["txn"]
        self.assertEqual((done["committed"], done["results"][1]),
                         (True, {"key": "a", "text": "1", "flags": MAX}))
        self.assertIsNone(done["results"][0]["text"], "SET omits the value")
        failed = self.data(self.api, txn, o=[{"verb": "DELETE", "key": "a"}, {"verb": "GET", "key": "b"}])
        self.assertEqual(failed["txn"], {"committed": False, "results": [], "errors": [{"opIndex": 1}]})
        self.assertEqual(self.server.get("a"), b"1")
        self.assertTrue(self.data(self.api, txn, o={"verb": "DELETE", "key": "a"})["txn"]["committed"])

    def test_catalog_and_relations(self):
        self.register(self.api, "w1", "web")
        self.register(self.api, "w2", "web", "warning")
        self.register(self.api, "w1", "db", "critical")
        result = self.data(self.api, """{ services(filter: "ServiceName != consul") { name tags
            instances(first: 5) { status service { port meta weights { passing } }
              node { node meta services { id } checks(filter: "Status == critical") { checkID } } } } }""")
        self.assertEqual([(s["name"], sorted(s["tags"]), [i["status"] for i in s["instances"]])
                          for s in result["services"]],
                         [("db", ["w1"], ["critical"]), ("web", ["w1", "w2"], ["passing", "warning"])])
        self.assertEqual(result["services"][1]["instances"][0], {
            "status": "passing", "service": {"port": 80, "meta": {"v": "1"}, "weights": {"passing": 1}},
            "node": {"node": "w1", "meta": {"rack": "w1"}, "services": [{"id": "db"}, {"id": "web"}],
                     "checks": [{"checkID": "db"}]}})
        self.assertEqual(self.server.log().count("/v1/catalog/node-services/w1"), 1, "not deduplicated")
        self.assertEqual(self.data(self.api, """{
            a: instances(service: "web", passing: true) { node { node } }
            b: instances(service: "web", tags: "w2", consistency: STALE) { node { node } }
            checks(state: WARNING) { host { address } } none: node(name: "none") { id }
            nodes(first: 1, offset: 1, filter: "Node != n1", consistency: CONSISTENT) { node }
            datacenters }"""), {
                "a": [{"node": {"node": "w1"}}], "b": [{"node": {"node": "w2"}}],
                "checks": [{"host": {"address": "10.0.0.1"}}], "none": None, "nodes": [{"node": "w2"}],
                "datacenters": ["dc1"]})
        result = self.fails(self.api, '{ datacenters\n x: nodes(filter: "No == 1") { id } }',
                            "BAD_USER_INPUT")
        self.assertEqual((result["data"], result["errors"][0]["path"], result["errors"][0]["locations"]),
                         ({"datacenters": ["dc1"], "x": None}, ["x"], [{"line": 2, "column": 2}]))
        self.fails(self.api, 'mutation { deregisterService(node: "w1", serviceID: "") }', "BAD_USER_INPUT")
        self.data(self.api, 'mutation { deregisterService(node: "w1", serviceID: "db") '
                            'deregisterCheck(node: "w1", checkID: "web") deregisterNode(node: "w2") }')
        self.assertEqual(
            self.data(self.api, '{ node(name: "w1") { services { id } checks { name } } '
                                'w2: node(name: "w2") { id } }'),
            {"node": {"services": [{"id": "web"}], "checks": []}, "w2": None})

    def test_the_documented_examples_run(self):
        self.register(self.api, "w1", "web")
        examples = re.findall(r"```graphql\n(.*?)```", DOCS.read_text(), re.S)
        self.assertGreater(len(examples), 1)
        for example in examples:
            self.data(self.api, example)

    def test_a_subscription_refreshes_its_relations(self):
        self.register(self.api, "w1", "web")
        socket = self.socket(self.server)
        socket.start("1", 'subscription { node(name: "w1") { checks { status } } }')
        self.assertEqual(socket.data()["node"]["checks"], [{"status": "passing"}])
        self.register(self.api, "w1", "web", "critical")
        self.assertEqual(socket.data()["node"]["checks"], [{"status": "critical"}])


if __name__ == "__main__":
    unittest.main()
