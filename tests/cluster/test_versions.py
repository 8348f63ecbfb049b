"""API version negotiation, Deprecation headers and their metrics, through a client agent."""

import json
import unittest

from harness import ClusterTest, raw_exchange, wait_until

V1, V2 = "application/vnd.konsul.v1+json", "application/vnd.konsul.v2+json"
REQUESTS = 'konsul_http_api_requests_total{version="%s",negotiated="%s"}'
# Accept: the status, and Konsul-API-Version.
CASES = {
    "": (200, None),
    "*/*": (200, None),
    "text/html": (200, None),
    ";;,,;q=": (200, None),
    "application/json;q=0": (200, None),
    V1: (200, "1"),
    V1.upper() + " ; charset=utf-8": (200, "1"),
    f"{V2}, {V1};q=0.001": (200, "1"),
    f"{V2}, */*;q=0.1": (200, None),
    V2: (406, None),
    f"{V2},": (406, None),
    f"{V2}, */*; Q=0.00": (406, None),
    f"{V1};q=0, */*": (406, None),
    "application/vnd.konsul.v10+json": (406, None),
}


class Versions(ClusterTest):
    def setUp(self):
        super().setUp()
        cluster = self.cluster(1)
        self.server, self.client = cluster[0], self.agent(cluster)
        wait_until("the agent to serve", self.client.api.leader)

    def test_negotiation(self):
        api = self.client.api
        for number, (accept, expected) in enumerate(CASES.items()):
            reply = api.request("PUT", f"/v1/kv/{number}", "x", {"Accept": accept})
            self.assertEqual((reply.status, reply.headers["Konsul-API-Version"]), expected, accept)
            self.assertEqual(api.get(str(number)), b"x" if reply.status == 200 else None, accept)
        self.assertIn(V1, reply.body.decode())
        metrics = api.metrics()
        self.assertEqual(metrics[REQUESTS % ("1", "true")], 3)
        self.assertEqual(metrics[REQUESTS % ("unsupported", "true")], 5)
        self.assertGreater(metrics[REQUESTS % ("1", "false")], len(CASES))
        self.assertEqual(self.server.api.metrics()[REQUESTS % ("1", "true")], 0)

        two = f"GET /v1/kv/0 HTTP/1.0\r\nAccept: {V2}\r\naccept: {V1}\r\n\r\n"
        self.assertIn(b"Konsul-API-Version: 1", raw_exchange(api.host, api.port, two.encode()))

    def test_a_blocking_query_counts_once(self):
        api = self.server.api
        api.put("a", b"1")
        index = api.kv("GET", "a").headers["X-Consul-Index"]
        reply = api.request("GET", f"/v1/kv/a?index={index}&wait=50ms", headers={"Accept": V1})
        self.assertEqual(reply.headers["Konsul-API-Version"], "1")
        self.assertEqual(api.metrics()[REQUESTS % ("1", "true")], 1)

    def test_deprecation(self):
        api = self.client.api
        intention = json.dumps({"SourceName": "a", "DestinationName": "b", "Action": "allow"})
        created = api.request("POST", "/v1/connect/intentions", intention)
        for reply in created, api.request("GET", f"/v1/connect/intentions/{created.json()['ID']}"):
            self.assertEqual(reply.status, 200)
            self.assertRegex(reply.headers["Deprecation"], r"^@\d+$")
            self.assertEqual(reply.headers["Link"], '</v1/connect/intentions/exact>; rel="successor-version"')
        for path in "", "/exact?source=a&destination=b":
            reply = api.request("GET", "/v1/connect/intentions" + path)
            self.assertEqual((reply.status, reply.headers["Deprecation"]), (200, None))
        self.assertEqual(api.metrics()["konsul_http_deprecated_requests_total"], 2)


if __name__ == "__main__":
    unittest.main()
