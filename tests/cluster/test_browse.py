"""/v1/browse through a client agent with ACLs. net/api/browse*_test.cc cover the details."""

import contextlib
import json
import os
import pathlib
import subprocess
import sys
import unittest

from acl_support import ROOT, AclTest, Client
from harness import DEADLINE, wait_until

LOADER = pathlib.Path(__file__).parents[1] / "bench/large_dataset.py"


class Browse(AclTest):
    def test_through_a_client_agent(self):
        server = self.secured()
        agent = self.secured_agent()
        subprocess.run([sys.executable, LOADER, agent.http_address(), "--services=250", "--instances=600",
                        "--nodes=30", "--keys=500"], check=True, capture_output=True, timeout=DEADLINE,
                       env={**os.environ, "CONSUL_HTTP_TOKEN": ROOT})
        root = Client(agent, ROOT)
        names, cursor = [], ""
        while cursor or not names:
            page = root.get(f"/v1/browse/services?dc=dc1&cursor={cursor}")
            names += [item["Name"] for item in page["Items"]]
            cursor = page["Next"]
        self.assertCountEqual(set(names) - {"consul"}, set(root.get("/v1/catalog/services")) - {"consul"})
        self.assertEqual(len(names), len(set(names)))
        self.assertEqual(root.get("/v1/browse/kv-usage")["Keys"], 500)
        self.assertEqual(root.get("/v1/browse/kv?prefix=" + "x" * 600)["Items"], [])

        team = self.client(agent, service_prefix={"new": "read"}, node_prefix={"node-1a": "read"},
                           key_prefix={"config/ads-api/": "read"})
        self.assertEqual([item["Key"] for item in team.get("/v1/browse/kv")["Items"]], ["config/"])
        self.assert_denied(team.request("GET", "/v1/browse/tokens"))
        self.assertNotIn(ROOT, json.dumps(root.get("/v1/browse/tokens")))

        def register(node, status):
            root.put("/v1/catalog/register", {
                "Node": node, "Address": "10.0.0.1", "Service": {"Service": "new"},
                "Check": {"CheckID": "c", "ServiceID": "new", "Status": status}})

        def wake(target, change):
            index = team.request("GET", target).headers["X-Consul-Index"]
            with contextlib.closing(team.send(f"{target}&index={index}")) as waiting:
                change()
                return json.load(waiting.getresponse())["Items"]

        register("hidden", "critical")
        saved = root.request("GET", "/v1/snapshot").body
        [item] = wake("/v1/browse/services?name=new", lambda: register("node-1a-new", "warning"))
        self.assertEqual((item["Status"], item["Instances"]), ("warning", 1))
        [item] = wake("/v1/browse/kv?prefix=config/ads-api/new/",
                      lambda: root.put("/v1/kv/config/ads-api/new/a/b"))
        self.assertEqual(item["Key"], "config/ads-api/new/a/")

        before = team.get("/v1/browse/summary")
        self.restart(server)
        wait_until("the agent to reach the server", lambda: team.status("GET", "/v1/browse/summary") == 200)
        self.assertEqual(team.get("/v1/browse/summary"), before)
        root.put("/v1/snapshot", saved)
        self.assertEqual(team.get("/v1/browse/services")["Items"], [])

    def test_folds_sidecars_into_their_instances(self) -> None:
        server = self.secured()
        root = Client(server, ROOT)

        def register(node: str, name: str, instance: str, status: str, **proxy: str) -> None:
            kind = {"Kind": "connect-proxy",
                    "Proxy": {"DestinationServiceName": "web", **proxy}} if proxy else {}
            root.put("/v1/catalog/register", {
                "Node": node, "Address": "192.0.2.1",
                "Service": {"Service": name, "ID": instance, "Port": 1, **kind},
                "Check": {"CheckID": instance, "ServiceID": instance, "Status": status}})

        def counts(client: Client, query: str = "fold-sidecars") -> dict[str, tuple[int, ...]]:
            return {item["Name"]: tuple(item.get(key, 0)
                                        for key in ("Passing", "Warning", "Critical", "Sidecars"))
                    for item in client.get(f"/v1/browse/services?q=web&{query}")["Items"]}

        for node, instance in ("a", "w1"), ("a", "w2"), ("b", "w3"):
            register(node, "web", instance, "passing")
        register("a", "web-proxy", "p1", "passing", DestinationServiceID="w2")
        register("a", "web-proxy", "p2", "critical", DestinationServiceID="W2")
        register("b", "web-proxy", "p3", "warning", DestinationServiceID="")
        self.assertEqual(counts(root), {"web": (1, 1, 1, 3)})
        self.assertEqual(counts(root, ""), {"web": (3, 0, 0, 0), "web-proxy": (1, 1, 1, 0)})
        self.assertEqual(counts(root, "fold-sidecars&name=web-proxy"), {"web-proxy": (1, 1, 1, 0)})
        self.assertEqual(root.get("/v1/browse/summary?fold-sidecars")["Instances"]["Critical"], 1)
        target = "/v1/browse/instances?service=web&fold-sidecars"
        self.assertEqual([(i["Service"]["ID"], i["Status"], i.get("Sidecar", {}).get("ID"))
                          for i in root.get(target)["Items"]],
                         [("w2", "critical", "p2"), ("w3", "warning", "p3"), ("w1", "passing", None)])

        # Unreadable rows change nothing.
        for name, expected in ("web", (3, 0, 0, 0)), ("web-proxy", (1, 1, 1, 0)):
            reader = self.client(server, service={name: "read"}, node_prefix={"": "read"})
            self.assertEqual(counts(reader), {name: expected})
            self.assertNotIn("Sidecar", json.dumps(reader.get(target)))
        on_b = self.client(server, service_prefix={"": "read"}, node_prefix={"b": "read"})
        self.assertEqual(counts(on_b), {"web": (0, 1, 0, 1)})

        # The query watches the whole catalog, so the server's own registration would also end it.
        wait_until("the server to register", lambda: root.get("/v1/catalog/service/consul"))
        index = root.request("GET", target).headers["X-Consul-Index"]
        with contextlib.closing(root.send(f"{target}&index={index}")) as waiting:
            register("a", "web-proxy", "p2", "critical", DestinationServiceID="gone")
            self.assertEqual(json.load(waiting.getresponse())["Items"][0]["Status"], "warning")
        # No instance shows that failure now, so the proxies are listed.
        self.assertEqual(counts(root), {"web": (2, 1, 0, 3), "web-proxy": (1, 1, 1, 0)})
        self.assertEqual(counts(on_b), {"web": (0, 1, 0, 1)})


if __name__ == "__main__":
    unittest.main()
