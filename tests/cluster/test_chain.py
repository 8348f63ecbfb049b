"""Discovery chains, central configuration and gateway lookups.

tests/conformance/test_chains.py compares what Consul 1.7.3 has. This covers the later fields.
"""

import concurrent.futures
import json
import unittest
from collections.abc import Callable
from typing import Any

from federated import FederationTest
from harness import Api, ClusterTest, Reply, Server, wait_until


def split(weight: float, service: str, **more: Any) -> dict[str, Any]:
    return {"Weight": weight, "Service": service, **more}


def listener(port: int, protocol: str, *names: str) -> dict[str, Any]:
    return {"Port": port, "Protocol": protocol, "Services": [{"Name": name} for name in names]}


class MeshTest(ClusterTest):
    def setUp(self) -> None:
        super().setUp()
        self.servers = self.cluster(1, ["-raft-multiplier=1"])
        self.node: Server = self.servers[0]
        wait_until("the feature level", lambda: self.write("mesh", "mesh").status == 200)
        # Until then, the server's own registration would end blocking queries.
        wait_until("the first sync", lambda: "consul-network-segment" in str(
            self.get("/v1/health/service/consul")))

    def write(self, kind: str, name: str, **members: Any) -> Reply:
        return self.node.api.request("PUT", "/v1/config", json.dumps({"Kind": kind, "Name": name, **members}))

    def entry(self, kind: str, name: str, **members: Any) -> None:
        reply = self.write(kind, name, **members)
        self.assertEqual(reply.status, 200, reply.body)

    def delete(self, kind: str, name: str) -> Reply:
        return self.node.api.request("DELETE", f"/v1/config/{kind}/{name}")

    def refused(self, reply: Reply, *texts: str) -> None:
        self.assertEqual(reply.status, 500, reply.body)
        for text in texts:
            self.assertIn(text, reply.body.decode())

    def get(self, target: str) -> Any:
        reply = self.node.api.request("GET", target)
        self.assertEqual(reply.status, 200, reply.body)
        return reply.json()

    def chain(self, name: str) -> Any:
        return self.get(f"/v1/discovery-chain/{name}")["Chain"]

    def register(self, name: str, query: str = "", status: str = "passing", **service: Any) -> None:
        reply = self.node.api.request("PUT", "/v1/catalog/register" + query, json.dumps({
            "Node": "host", "Address": "192.0.2.1", "Service": {"Service": name, "Port": 80, **service},
            "Check": {"Name": name, "ServiceID": name, "Status": status}}))
        self.assertEqual(reply.status, 200, reply.body)

    def sidecar(self, name: str, **proxy: Any) -> None:
        self.register(name)
        self.register(f"{name}-proxy", Kind="connect-proxy", Proxy={"DestinationServiceName": name, **proxy})

    def names(self, target: str) -> list[str]:
        return [each.get("ServiceName") or each["Service"]["Service"] for each in self.get(target)]

    def wakes(self, target: str, change: Callable[[], Any], unrelated: Callable[[], Any] = lambda: None,
              body: str | None = None) -> Any:
        """The response to a blocking query, which `change` must end and `unrelated` must not."""
        method, api = "POST" if body else "GET", Api(self.node.host)
        self.addCleanup(api.close)
        index = api.request(method, target, body).headers["X-Consul-Index"]
        target += f"{'&' if '?' in target else '?'}index={index}&wait=25s"
        with concurrent.futures.ThreadPoolExecutor() as pool:
            pending = pool.submit(api.request, method, target, body)
            self.assertFalse(concurrent.futures.wait([pending], 0.05).done)
            unrelated()
            self.assertFalse(concurrent.futures.wait([pending], 0.05).done)
            change()
            reply = pending.result(15)
        self.assertGreater(int(reply.headers["X-Consul-Index"]), int(index))
        return reply.json()


class Chains(MeshTest):
    def test_current_fields(self) -> None:
        chain = self.chain("web")
        name = "web.default.dc1.internal." + self.get("/v1/connect/ca/roots")["TrustDomain"]
        self.assertRegex(name, r"\.[0-9a-f-]{36}\.consul$")
        self.assertTrue(chain["Default"])
        self.assertEqual(chain["Targets"], {"web.default.default.dc1": {
            "ID": "web.default.default.dc1", "Service": "web", "Namespace": "default", "Partition": "default",
            "Datacenter": "dc1", "MeshGateway": {}, "Subset": {}, "ConnectTimeout": "5s", "SNI": name,
            "Name": name}})
        self.entry("service-resolver", "alias", Redirect={"Service": "web"})
        self.assertNotIn("Default", self.chain("alias"))

        self.entry("proxy-defaults", "global", Config={"protocol": "http"})
        self.entry("service-defaults", "web", Meta={"team": "a"}, MeshGateway={"Mode": "local"})
        balancer = {"Policy": "maglev", "HashPolicies": [{"SourceIP": True}]}
        self.entry("service-resolver", "web", RequestTimeout="3s", LoadBalancer=balancer,
                   Failover={"*": {"Targets": [{"Datacenter": "dc2"}, {"Service": "web"},
                                               {"Service": "spare"}]}})
        chain = self.chain("web")
        self.assertEqual((chain["Protocol"], chain["ServiceMeta"]), ("http", {"team": "a"}))
        self.assertEqual(chain["Nodes"][chain["StartNode"]]["Resolver"], {
            "ConnectTimeout": "5s", "RequestTimeout": "3s", "Target": "web.default.default.dc1",
            "Failover": {"Targets": ["web.default.default.dc2", "spare.default.default.dc1"]}})
        self.assertEqual(chain["Targets"]["web.default.default.dc1"]["MeshGateway"], {"Mode": "local"})

        self.entry("service-splitter", "inner", Splits=[
            split(50, "web", RequestHeaders={"Set": {"a": "inner"}, "Remove": ["x", "y"]}),
            split(50, "spare")])
        self.entry("service-splitter", "outer", Splits=[
            split(25, "inner", RequestHeaders={"Set": {"a": "outer", "b": "outer"}, "Remove": ["x"]}),
            split(75, "web")])
        node = self.chain("outer")["Nodes"]["splitter:outer.default.default"]
        self.assertEqual([each["Weight"] for each in node["Splits"]], [12.5, 12.5, 75])
        self.assertEqual(node["Splits"][0]["Definition"]["RequestHeaders"],
                         {"Set": {"a": "inner", "b": "outer"}, "Remove": ["x", "y"]})
        self.assertEqual(node["LoadBalancer"], balancer)

        posted = self.node.api.request("POST", "/v1/discovery-chain/outer", json.dumps({
            "OverrideProtocol": "tcp", "OverrideConnectTimeout": 2 * 10**9,
            "OverrideMeshGateway": {"Mode": "none"}}))
        self.assertEqual(posted.json()["Chain"], self.chain(
            "outer?override-protocol=tcp&override-connect-timeout=2s&override-mesh-gateway=none"))
        for query in ("ns=other", "override-connect-timeout=2", "override-mesh-gateway=x"):
            self.assertEqual(self.node.api.request("GET", f"/v1/discovery-chain/web?{query}").status, 400,
                             query)

    def test_writes_that_would_break_other_entries(self) -> None:
        self.entry("service-resolver", "c", Subsets={"v1": {}})
        self.entry("service-resolver", "b", Redirect={"Service": "c", "ServiceSubset": "v1"})
        self.refused(self.delete("service-resolver", "C"), 'subset named "v1"', 'service-resolver "b"')

        # Only the chain of the router, two references away, breaks.
        self.entry("proxy-defaults", "global", Config={"protocol": "http"})
        self.entry("service-splitter", "middle", Splits=[split(100, "leaf")])
        self.entry("service-router", "top", Routes=[{"Destination": {"Service": "middle"}}])
        self.refused(self.write("service-defaults", "leaf", Protocol="grpc"), 'chain "top" uses inconsistent',
                     '"leaf" has "grpc" which is not "http", the protocol of service "top": set the same')
        self.refused(self.delete("proxy-defaults", "global"), "does not permit advanced routing")
        self.entry("service-defaults", "raw", Protocol="tcp")
        self.refused(self.write("service-splitter", "api", Splits=[split(100, "raw")]),
                     'splitting behavior; service "raw" has "tcp": set Protocol', "service-defaults entry")
        self.entry("proxy-defaults", "global", Config={"protocol": "http", "other": 1})

        self.refused(self.write("ingress-gateway", "in", Listeners=[listener(80, "tcp", "web")]),
                     'service "web" has protocol "http"')
        self.entry("service-defaults", "db", Protocol="tcp")
        self.entry("ingress-gateway", "in",
                   Listeners=[listener(80, "http", "web"), listener(81, "tcp", "db")])
        self.refused(self.write("service-defaults", "web", Protocol="tcp"), 'ingress-gateway "in"')
        self.refused(self.write("terminating-gateway", "in"), "already exists")

        sources = [{"Name": "web", "Permissions": [{"Action": "allow", "HTTP": {"PathPrefix": "/"}}]}]
        self.refused(self.write("service-intentions", "db", Sources=sources), "incompatible with L7")
        self.entry("service-defaults", "db", Protocol="http")  # a TCP listener can pass HTTP on
        self.refused(self.write("service-router", "db"), 'listener protocol "tcp"')
        self.entry("service-intentions", "db", Sources=sources)
        self.refused(self.write("service-defaults", "db", Protocol="tcp"), "incompatible with L7")

        self.entry("service-resolver", "x", Subsets={"v1": {}})
        self.refused(self.write("service-splitter", "both", Splits=[
            split(50, "x", ServiceSubset="v1"), split(50, "v1.x")]), "two targets with the ID")

    def test_limits(self) -> None:
        self.entry("proxy-defaults", "global", Config={"protocol": "http"})
        for n in range(32):
            self.entry("service-resolver", f"r{n}", Redirect={"Service": f"r{n + 1}"})
            self.entry("service-splitter", f"s{n}", Splits=[split(100, f"s{n + 1}")])
        self.assertEqual(list(self.chain("r0")["Targets"]), ["r32.default.default.dc1"])
        self.assertEqual(len(self.chain("s0")["Nodes"]), 2)
        self.refused(self.write("service-resolver", "r32", Redirect={"Service": "r33"}),
                     "32 consecutive redirects")
        self.refused(self.write("service-splitter", "s32", Splits=[split(100, "s33")]),
                     "more than 32 splitters")

        def failover(count: int) -> Reply:
            return self.write("service-resolver", "wide", Failover={
                "*": {"Targets": [{"Service": f"t{n}"} for n in range(count)]}})
        self.refused(failover(1024), "more than 1024 targets")
        self.assertEqual(failover(1023).status, 200)
        # So large a chain watches all entries.
        woken = self.wakes("/v1/discovery-chain/wide",
                           lambda: self.entry("service-defaults", "t1022", ExternalSNI="t"),
                           lambda: self.entry("service-defaults", "unrelated"))
        self.assertEqual(woken["Chain"]["Targets"]["t1022.default.default.dc1"]["SNI"], "t")

        # Each level doubles the splits.
        replies = (self.write("service-splitter", f"{side}{n + 1}",
                              Splits=[split(50, f"p{n}"), split(50, f"q{n}")])
                   for n in range(20) for side in "pq")
        self.refused(next(reply for reply in replies if reply.status != 200), "is larger than")

    def test_blocking_queries_through_a_client_agent(self) -> None:
        self.node = self.agent(self.servers)
        wait_until("the agent to reach the server", lambda: self.write("mesh", "mesh").status == 200)
        target = "/v1/discovery-chain/web"

        def unrelated() -> None:
            self.entry("service-resolver", "other", ConnectTimeout=f"{next(seconds)}s")
            self.register("web")
        seconds = iter(range(1, 10))
        chain = self.wakes(target, lambda: self.entry("service-resolver", "web", Redirect={"Service": "db"}),
                           unrelated)
        self.assertIn("db.default.default.dc1", chain["Chain"]["Targets"])
        chain = self.wakes(target, lambda: self.entry("service-resolver", "db", ConnectTimeout="8s"),
                           unrelated,
                           body='{"OverrideProtocol":"http"}')
        self.assertEqual(chain["Chain"]["Targets"]["db.default.default.dc1"]["ConnectTimeout"], "8s")
        self.assertEqual(chain["Chain"]["Protocol"], "http")
        self.assertTrue(self.wakes(target, lambda: self.delete("service-resolver", "web"),
                                   unrelated)["Chain"]["Default"])
        config = self.wakes("/v1/mesh/service-config/app?upstream=api",
                            lambda: self.entry("service-defaults", "api", Protocol="grpc"), unrelated)
        self.assertEqual(config["UpstreamConfigs"]["api"], {"protocol": "grpc"})


class Catalog(MeshTest):
    def test_central_configuration(self) -> None:
        self.entry("proxy-defaults", "global", Config={"protocol": "http", "a": 1, "b": 1},
                   MeshGateway={"Mode": "none"}, Expose={"Checks": True})
        self.entry("service-defaults", "db", Protocol="tcp")
        self.entry("service-defaults", "web", Protocol="grpc", MaxInboundConnections=9, UpstreamConfig={
            "Defaults": {"ConnectTimeoutMs": 100, "MeshGateway": {"Mode": "remote"},
                         "Limits": {"MaxConnections": 5, "MaxPendingRequests": 6}},
            "Overrides": [{"Name": "api", "Protocol": "http2", "MeshGateway": {"Mode": "none"},
                           "PassiveHealthCheck": {"Interval": "2s", "EnforcingConsecutive5xx": 0}}]})
        upstreams = [{"DestinationName": "db", "LocalBindPort": 1,
                      "Config": {"limits": {"max_connections": 7}}},
                     {"DestinationName": "api", "LocalBindPort": 2},
                     {"DestinationName": "api", "Datacenter": "dc2", "LocalBindPort": 3,
                      "MeshGateway": {"Mode": "remote"}},
                     {"DestinationName": "db", "DestinationType": "prepared_query", "LocalBindPort": 4}]

        def merged(**proxy: Any) -> Any:
            self.sidecar("web", Config={"b": 2}, Upstreams=upstreams, **proxy)
            return self.get("/v1/health/connect/web?merge-central-config")[0]["Service"]["Proxy"]

        def modes(proxy: Any) -> list[str | None]:
            return [each.get("MeshGateway", {}).get("Mode") for each in (proxy, *proxy["Upstreams"])]
        proxy = merged()
        self.assertEqual(proxy["Config"], {"protocol": "grpc", "a": 1, "b": 2, "max_inbound_connections": 9})
        self.assertEqual(proxy["Expose"], {"Checks": True})
        db, api, _, query = (each.get("Config") for each in proxy["Upstreams"])
        self.assertEqual(db, {"protocol": "tcp", "connect_timeout_ms": 100,
                              "limits": {"max_connections": 7, "max_pending_requests": 6}})
        self.assertEqual((api["protocol"], api["passive_health_check"]),
                         ("http2", {"interval": "2s", "enforcing_consecutive_5xx": 0}))
        self.assertFalse(query)
        self.assertEqual(modes(proxy), ["none", "remote", "none", "remote", None])
        self.assertEqual(modes(merged(MeshGateway={"Mode": "local"})),
                         ["local", "local", "none", "remote", None])
        self.assertEqual(self.get("/v1/catalog/connect/web")[0]["ServiceProxy"]["Config"], {"b": 2})

    def test_lists_ignore_changes_to_other_services(self) -> None:
        self.sidecar("web")
        self.register("out", Kind="terminating-gateway")
        self.entry("terminating-gateway", "out", Services=[{"Name": "web"}])

        def unrelated() -> None:
            self.register("db", status="warning")
            self.sidecar("db")
            self.node.api.request("PUT", "/v1/catalog/deregister", '{"Node":"host","ServiceID":"db"}')

        def after(target: str, name: str, **service: Any) -> list[str]:
            found = self.wakes(target, lambda: self.register(name, **service), unrelated)
            return [each["Service"]["Service"] for each in found]
        target, proxy = "/v1/health/connect/web?passing", {"DestinationServiceName": "web"}
        self.assertEqual(after(target, "out", Kind="terminating-gateway", status="critical"), ["web-proxy"])
        self.assertEqual(after(target, "z", Kind="connect-proxy", Proxy=proxy), ["web-proxy", "z"])
        self.assertEqual(after(target, "z", Kind="connect-proxy", Proxy=proxy, status="critical"),
                         ["web-proxy"])
        self.assertEqual(after(target, "web-proxy"), [])
        self.assertEqual(after("/v1/health/kind/mesh-gateway", "edge", Kind="mesh-gateway"), ["edge"])

        # A query that times out reports the current index, so that the next one waits.
        index = self.node.api.request("GET", target).headers["X-Consul-Index"]
        api = Api(self.node.host)
        self.addCleanup(api.close)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            pending = pool.submit(api.request, "GET", f"{target}&index={index}&wait=2s")
            concurrent.futures.wait([pending], 0.05)
            self.register("other")
        self.assertGreater(int(pending.result().headers["X-Consul-Index"]), int(index))

    def test_terminating_gateways(self) -> None:
        self.sidecar("web")
        self.register("native", Connect={"Native": True})
        self.register("legacy")
        self.register("out", Kind="terminating-gateway")
        self.register("all", Kind="terminating-gateway", status="critical")
        self.register("impostor")
        self.entry("terminating-gateway", "impostor", Services=[{"Name": "billing"}])
        found = self.wakes("/v1/health/connect/billing", lambda: self.entry(
            "terminating-gateway", "out",
            Services=[{"Name": "web"}, {"Name": "billing", "SNI": "b.example"}]))
        self.assertEqual([each["Service"]["Service"] for each in found], ["out"])
        self.assertEqual(self.names("/v1/catalog/connect/WEB"), ["out", "web-proxy"])
        self.assertEqual(self.names("/v1/health/connect/web?filter=Service.Kind==%22connect-proxy%22"),
                         ["web-proxy"])
        self.node.api.request("POST", "/v1/query",
                              '{"Name":"q","Service":{"Service":"billing","Connect":true}}')
        self.assertEqual(self.get("/v1/query/q/execute")["Nodes"][0]["Service"]["Service"], "out")
        self.assertEqual(self.get("/v1/mesh/services"), ["billing", "native", "web"])

        self.entry("terminating-gateway", "all", Services=[{"Name": "*", "CAFile": "any"},
                                                           {"Name": "impostor", "CAFile": "own"}])
        rows = self.wakes("/v1/catalog/gateway-services/all", lambda: self.register("new"))
        self.assertEqual([(row["Service"]["Name"], row["CAFile"], row.get("FromWildcard")) for row in rows],
                         [("impostor", "own", None), ("legacy", "any", True), ("new", "any", True)])
        self.assertEqual((rows[0]["Gateway"], rows[0]["GatewayKind"]),
                         ({"Name": "all"}, "terminating-gateway"))
        for name, expected in (("legacy", ["all"]), ("legacy?passing", []), ("native", ["native"]),
                               ("unknown", []), ("consul", []), ("web", ["out", "web-proxy"]), ("*", [])):
            self.assertEqual(self.names(f"/v1/health/connect/{name}"), expected, name)
        self.assertEqual(self.wakes("/v1/mesh/services",
                                    lambda: self.delete("terminating-gateway", "impostor")),
                         ["billing", "impostor", "legacy", "native", "new", "web"])
        self.assertEqual(self.wakes("/v1/catalog/gateway-services/out",
                                    lambda: self.delete("terminating-gateway", "out"),
                                    lambda: self.register("newer")), [])

        # A namesake in another namespace gets no gateway.
        self.assertEqual(self.node.api.request("PUT", "/v1/namespace", '{"Name":"team"}').status, 200)
        self.register("legacy", "?ns=team")
        self.register("all", "?ns=team", Kind="terminating-gateway")
        self.assertEqual(self.get("/v1/health/connect/legacy?ns=team"), [])

    def test_ingress_and_mesh_gateways(self) -> None:
        for name in ("web", "db"):
            self.sidecar(name)
        self.register("plain")
        self.register("in", Kind="ingress-gateway")
        for name in ("web", "plain"):
            self.entry("service-defaults", name, Protocol="http")
        self.entry("ingress-gateway", "in",
                   Listeners=[listener(81, "tcp", "cache"), listener(80, "http", "*")])

        def links(rows: Any) -> list[tuple[str, int, str]]:
            return [(row["Service"]["Name"], row["Port"], row["Protocol"]) for row in rows]
        self.assertEqual(links(self.get("/v1/catalog/gateway-services/in")),
                         [("cache", 81, "tcp"), ("web", 80, "http")])
        for name, expected in (("web", ["in"]), ("cache", ["in"]), ("db", []), ("plain", [])):
            self.assertEqual(self.names(f"/v1/health/ingress/{name}"), expected, name)
        self.assertEqual(len(self.wakes("/v1/health/ingress/db", lambda: self.entry(
            "service-defaults", "db", Protocol="http"))), 1)
        self.assertEqual(links(self.wakes("/v1/catalog/gateway-services/in", lambda: self.delete(
            "service-defaults", "web"))), [("cache", 81, "tcp"), ("db", 80, "http")])

        self.assertEqual(len(self.wakes("/v1/health/kind/mesh-gateway", lambda: self.register(
            "edge", Kind="mesh-gateway"))), 1)
        self.assertEqual(self.wakes("/v1/health/kind/mesh-gateway?passing", lambda: self.register(
            "edge", Kind="mesh-gateway", status="critical")), [])
        self.assertEqual(self.names("/v1/health/kind/connect-proxy"), ["db-proxy", "web-proxy"])
        self.assertEqual(self.node.api.request("GET", "/v1/health/kind/other").status, 400)


class Datacenters(FederationTest):
    def test_gateways_and_chains_of_another_datacenter(self) -> None:
        one, two = self.federation(primary_datacenter="dc1")
        two.put("/v1/catalog/register", {"Node": "host", "Address": "192.0.2.1", "Service": {
            "Kind": "mesh-gateway", "Service": "edge", "Port": 443}})
        self.assertEqual(one.get("/v1/health/kind/mesh-gateway"), [])
        self.assertEqual(one.get("/v1/health/kind/mesh-gateway?dc=dc2")[0]["Service"]["Port"], 443)
        chain = wait_until("the secondary's CA", lambda: one.get("/v1/discovery-chain/web?dc=dc2"))
        self.assertEqual(chain, one.get("/v1/discovery-chain/web?compile-dc=dc2"))


if __name__ == "__main__":
    unittest.main()
