"""Intentions: both APIs, blocking matches, authorize, explain, ACLs and the CLI."""

import concurrent.futures
import contextlib
import itertools
import json
import select
import unittest
import urllib.parse
from typing import Any

from acl_support import ROOT, AclTest, Client
from federated import FederationTest
from harness import Api, wait_until

BASE = "/v1/connect/intentions"
DEFAULT = "X-Konsul-Default-Intention-Policy"
FAST = "-raft-multiplier=1"


def url(path: str, source: str, destination: str, /, **more: Any) -> str:
    query = {"source": source, "destination": destination, **more}
    return f"{BASE}/{path}?{urllib.parse.urlencode(query, doseq=True)}"


def put(client: Client, source: str, destination: str, action: Any, **query: str) -> bool:
    body = {"Action" if isinstance(action, str) else "Permissions": action}
    return client.put(url("exact", source, destination, **query), body)


def authorize(client: Client, source: str, target: str, space: str = "default") -> bool:
    uri = f"spiffe://a.consul/ns/{space}/dc/dc1/svc/{urllib.parse.quote(source, safe='')}"
    return client.call("POST", "/v1/agent/connect/authorize",
                       {"Target": target, "ClientCertURI": uri})["Authorized"]


def pairs(intentions: list[dict[str, Any]]) -> list[str]:
    return [f"{each['SourceName']}>{each['DestinationName']}" for each in intentions]


def sidecar(client: Client, service: str, *upstreams: str, status: str = "passing") -> None:
    name = f"{service}-sidecar"
    client.put("/v1/catalog/register", {
        "Node": "host", "Address": "192.0.2.1",
        "Service": {"Kind": "connect-proxy", "Service": name, "Port": 21000, "Proxy": {
            "DestinationServiceName": service,
            "Upstreams": [{"DestinationName": each, "LocalBindPort": 9000 + i}
                          for i, each in enumerate(upstreams)]}},
        "Check": {"Name": name, "ServiceID": name, "Status": status}})
    running(client, name, service)


def running(client: Client, proxy: str, service: str) -> None:
    client.put("/v1/internal/connect/rejections",
               {"Node": "host", "ProxyID": proxy, "Service": service, "Program": "envoy"})


class Open(AclTest):
    def setUp(self) -> None:
        super().setUp()
        self.root = Client(self.single(FAST))

    def use_http(self, service: str) -> None:
        self.root.put("/v1/config", {"Kind": "service-defaults", "Name": service, "Protocol": "http"})

    def test_every_combination_of_wildcards(self) -> None:
        order = [("web", "db"), ("*", "db"), ("web", "*"), ("*", "*")]
        current: tuple[str | None, ...] = (None,) * 4
        for actions in itertools.product((None, "allow", "deny"), repeat=4):
            for pair, before, action in zip(order, current, actions, strict=True):
                if action and action != before:
                    put(self.root, *pair, action)
                elif action != before:
                    self.root.call("DELETE", url("exact", *pair))
            current = actions
            allowed = next(filter(None, actions), "allow") == "allow"
            self.assertEqual([self.root.get(url("check", "WEB", "Db"))["Allowed"],
                              self.root.get(url("explain", "web", "db"))["Allowed"],
                              authorize(self.root, "Web", "db")], [allowed] * 3, actions)
            expected = [">".join(pair) for pair, action in zip(order, actions, strict=True) if action]
            for by, name in (("source", "web"), ("destination", "db")):
                self.assertEqual(pairs(self.root.get(f"{BASE}/match?by={by}&name={name}")[name]), expected)
        self.assertEqual([each["Precedence"] for each in self.root.get(BASE)], [9, 8, 6, 5])
        self.assertEqual(pairs(self.root.get(f"{BASE}/match?by=destination&name=*")["*"]), ["web>*", "*>*"])

    def test_both_apis_edit_one_entry(self) -> None:
        root, entry = self.root, "/v1/config/service-intentions/db"
        body = {"SourceName": "web", "DestinationName": "db", "Action": "allow", "Meta": {"a": "b"}}
        by_id = f"{BASE}/{root.call('POST', BASE, body)['ID']}"
        put(root, "api", "db", "deny")
        put(root, "web", "db", "deny")
        self.assertEqual([root.get(by_id)[key] for key in ("Action", "Meta")], ["deny", {"a": "b"}])
        root.put(by_id, {**body, "SourceName": "shop"})
        self.assertEqual([each["Name"] for each in root.get(entry)["Sources"]], ["shop", "api"])
        self.assertEqual([pairs(root.get(f"{BASE}?filter={each}"))
                          for each in ("Meta.a==b", "Action==deny", "Precedence==8")],
                         [["shop>db"], ["api>db"], []])
        self.assertEqual(root.status("GET", f"{BASE}?filter=Nothing==x"), 500)

        seen = root.get(url("exact", "api", "db"))["Hash"]
        root.call("DELETE", by_id)
        self.assertFalse(put(root, "api", "db", "allow", cas="0"))
        self.assertTrue(put(root, "api", "db", "allow", cas=seen), "another source is no conflict")
        self.assertFalse(put(root, "api", "db", "deny", cas=seen))
        self.assertFalse(root.call("DELETE", url("exact", "api", "db", cas=seen)))
        for _ in range(2):
            self.assertTrue(root.call("DELETE", url("exact", "api", "db")))
        self.assertFalse(put(root, "api", "db", "deny", cas=seen))
        self.assertEqual([root.status("GET", entry), root.get(BASE)], [404, []])

        put(root, "default/default/a/b c", 'default/default/"d/e', "deny")
        self.assertEqual([authorize(root, each, '"d/e') for each in ("a/b c", "a")], [False, True])
        self.assertTrue(authorize(root, "a", "db", space="team"))
        put(root, "*", "db", "deny")
        self.assertFalse(authorize(root, "a", "db", space="team"))

    def test_bad_input_changes_nothing(self) -> None:
        exact, rule = url("exact", "web", "db"), [{"Action": "allow", "HTTP": {"PathExact": "/"}}]
        self.use_http("http")
        for target, body, text in (
                (exact, "{", "decode"), (exact, {}, "Action"), (exact, {"Permissions": rule}, "protocol"),
                (exact, {"Action": "allow", "JWT": {"Providers": [{"Name": "a"}]}}, "JWT"),
                (exact, {"Action": "allow", "SourcePeer": "p"}, "SourcePeer"),
                (exact, {"Action": "allow", "Meta": {"a": "b"}}, "Meta must not"),
                (exact + "&ns=team", {"Action": "allow"}, "amespace"),
                (url("exact", "web", "team/db"), {"Action": "allow"}, "amespace"),
                (url("exact", "web-*", "db"), {"Action": "allow"}, "wildcard"),
                (url("exact", "web", "d" * 2000), {"Action": "allow"}, "Name"),
                (url("exact", "web", "*"), {"Permissions": rule}, "wildcard"),
                (url("exact", "web", "http"),
                 {"Permissions": [{"Action": "allow", "HTTP": {"PathExakt": "/", "Methods": ["GET"]}}]},
                 "PathExakt")):
            reply = self.root.request("PUT", target, body)
            self.assertIn(reply.status, (400, 500), body)
            self.assertIn(text, reply.body.decode())
        self.assertEqual(self.root.get(BASE), [])
        self.assertTrue(self.root.get(url("check", "web", "d" * 2000))["Allowed"])
        names = "".join(f"&name={i}" for i in range(65))
        for target in (f"{BASE}/match?by=source{names}", url("explain", "a", "*"),
                       url("explain", "a", "b", path="x"), url("explain", "a", "b", header="x")):
            self.assertEqual(self.root.status("GET", target), 400, target)

    def test_concurrent_writers_lose_nothing(self) -> None:
        def write(number: int) -> list[bytes]:
            with contextlib.closing(Api(self.root.node.host)) as api:
                once = api.request("PUT", url("exact", "once", "db", cas="0"), '{"Action":"deny"}').body
                return [once, *(api.request("PUT", url("exact", f"s{number}-{i}", "db"),
                                            '{"Action":"allow"}').body for i in range(5))]
        with concurrent.futures.ThreadPoolExecutor(16) as pool:
            results = list(pool.map(write, range(16)))
        self.assertEqual(sorted(each[0] for each in results), [b"false"] * 15 + [b"true"])
        self.assertEqual({body for each in results for body in each[1:]}, {b"true"})
        self.assertEqual(len(self.root.get(BASE)), 81)

    def test_match_wakes_only_for_its_destination(self) -> None:
        root, target = self.root, f"{BASE}/match?by=destination&name=db"
        for change, expected in ((lambda: put(root, "web", "DB", "deny"), ["web>DB"]),
                                 (lambda: put(root, "*", "*", "deny"), ["web>DB", "*>*"]),
                                 (lambda: root.call("DELETE", url("exact", "web", "db")), ["*>*"])):
            index = root.request("GET", target).headers["X-Consul-Index"]
            with contextlib.closing(root.send(f"{target}&index={index}")) as waiting:
                self.assertFalse(select.select([waiting.sock], [], [], 0.1)[0])
                put(root, "web", "other", "deny")
                root.call("DELETE", url("exact", "web", "other"))
                self.assertFalse(select.select([waiting.sock], [], [], 0.1)[0])
                change()
                self.assertEqual(pairs(json.load(waiting.getresponse())["db"]), expected)

    def test_permissions(self) -> None:
        root = self.root
        self.use_http("db")
        put(root, "*", "*", "deny")
        put(root, "web", "db", [{"Action": action, "HTTP": http} for action, http in (
            ("deny", {"PathExact": "/admin"}),
            ("allow", {"PathRegex": "/a|/b[0-9]", "Methods": ["POST"]}),
            ("deny", {"PathPrefix": "/h", "Header": [{"Name": "X-A", "Present": True, "Invert": True}]}),
            ("allow", {"Header": [{"Name": "x-a", "Prefix": "Y", "IgnoreCase": True},
                                  {"Name": "x-b", "Exact": "no", "Invert": True}]}))])
        for request, permission, allowed in (
                ({"path": "/admin?a=b"}, 0, False), ({"path": "/admin/"}, None, True),
                ({"path": "/b1", "method": "post"}, 1, True), ({"path": "/b1"}, None, True),
                ({"path": "/ax", "method": "POST"}, None, True), ({"path": "/h"}, 2, False),
                ({"path": "/h", "header": ["X-a: yes", "x-b:1"]}, 3, True),
                ({"path": "/h", "header": ["x-a:yes", "x-b:no"]}, None, True)):
            found = root.get(url("explain", "web", "db", **request))
            self.assertEqual([found.get("Permission"), found["Allowed"]], [permission, allowed], request)
        self.assertEqual([root.get(url("check", "web", "db"))["Allowed"], authorize(root, "web", "db")],
                         [False, False])
        self.assertEqual(self.succeeds(root, "intention", "match", "db"),
                         "web => db (4 permissions)\n* => * (deny)\n")
        self.assertIn("Blocked: Permission 1 of the intention web => db denies GET /admin",
                      root.ctl("intention", "explain", "-path=/admin", "web", "db").stdout)
        sidecar(root, "web", "db", "cache")
        self.assertEqual([(edge["From"], edge["To"], edge["Intention"])
                          for edge in root.get("/v1/browse/dependencies")["Edges"]],
                         [("web", "cache", "deny"), ("web", "db", "l7")])

    def test_the_graph_of_a_namespace_has_its_own_upstreams(self) -> None:
        root = self.root
        root.put("/v1/namespace", {"Name": "team"})
        upstreams = [{"DestinationName": "db"}, {"DestinationName": "a", "DestinationPeer": "east"},
                     {"DestinationName": "b", "DestinationNamespace": "default"}]
        root.put("/v1/catalog/register?ns=team", {"Node": "host", "Address": "192.0.2.1", "Service": {
            "Kind": "connect-proxy", "Service": "web-sidecar", "Port": 21000, "Proxy": {
                "DestinationServiceName": "web",
                "Upstreams": [{**each, "LocalBindPort": 9000 + i} for i, each in enumerate(upstreams)]}}})
        for prefix, expected in ("", "allow"), ("team/", "deny"):
            put(root, prefix + "web", prefix + "db", "deny")
            edges = root.get("/v1/browse/dependencies?ns=team")["Edges"]
            self.assertEqual([(edge["To"], edge["Intention"]) for edge in edges], [("db", expected)])

    def test_explain_leads_to_a_working_connection(self) -> None:
        root = self.root

        def causes() -> dict[str, Any]:
            return {each["Kind"]: each for each in root.get(url("explain", "web", "db"))["Causes"]}
        self.succeeds(root, "intention", "create", "-deny", "*", "db")
        for name in ("web", "db"):
            root.put("/v1/catalog/register",
                     {"Node": "host", "Address": "192.0.2.1", "Service": {"Service": name}})
        self.assertEqual(list(causes()), ["denied", "no-sidecar", "not-in-mesh"])
        self.succeeds(root, *causes()["denied"]["Fix"].split()[1:])
        sidecar(root, "web", "cache")
        sidecar(root, "db", status="critical")
        self.assertEqual(list(causes()), ["no-upstream", "unhealthy"])
        self.assertIn("critical", root.ctl(*causes()["unhealthy"]["Fix"].split()[1:]).stdout)
        self.assertEqual(root.ctl("intention", "explain", "web", "db").returncode, 1)
        sidecar(root, "web", "cache", "db")
        sidecar(root, "db", status="warning")
        self.assertEqual(self.succeeds(root, "intention", "explain", "web", "db"),
                         "web can reach db\n\nAllowed: The intention web => db allows the connection\n")
        root.put("/v1/internal/connect/rejections", {
            "Node": "host", "ProxyID": "db-sidecar", "Service": "db",
            "Rejections": [{"Type": "LDS", "Message": "cannot bind"}]})
        self.assertRegex(causes()["rejected"]["Message"], "db-sidecar on host .* LDS .*: cannot bind")
        root.put("/v1/config", {"Kind": "service-resolver", "Name": "db", "Redirect": {"Service": "db2"}})
        self.assertIn("may go to db2 in dc1", causes()["routed"]["Message"])

    def test_explain_reports_a_mistyped_name_first(self) -> None:
        sidecar(self.root, "web", "db")
        sidecar(self.root, "db")
        for action in ("allow", "deny"):
            put(self.root, "*", "*", action)
            for source, destination, typo in (("web", "dbb", "dbb"), ("webb", "db", "webb")):
                lines = self.root.ctl("intention", "explain", source, destination).stdout.splitlines()
                self.assertEqual(lines[2], f"Blocked: No service named {typo} is registered in dc1")

    def test_explain_warns_of_targets_without_healthy_instances(self) -> None:
        def write(kind: str, **fields: Any) -> None:
            self.root.put("/v1/config", {"Kind": kind, "Name": "db", **fields})

        def warned() -> list[str]:
            found = self.root.get(url("explain", "web", "db"))
            self.assertTrue(found["Reachable"])
            return [each["Message"].split(" routed to ")[1].split(" fails")[0]
                    for each in found["Causes"] if each["Kind"] != "routed"]
        sidecar(self.root, "web", "db")
        sidecar(self.root, "db", status="warning")
        subsets = {"all": {}, "canary": {"Filter": "Service.Meta.v == 2"}, "strict": {"OnlyPassing": True}}
        write("proxy-defaults", Name="global", Config={"protocol": "http"})
        write("service-resolver", Subsets=subsets)
        write("service-splitter", Splits=[{"Weight": 25, "Service": "next"},
                                          *({"Weight": 25, "ServiceSubset": name} for name in subsets)])
        sidecar(self.root, "next", status="critical")
        self.assertEqual(warned(),
                         ["subset canary of db in dc1", "next in dc1", "subset strict of db in dc1"])
        write("service-resolver", Subsets=subsets, Failover={"canary": {"ServiceSubset": "all"}})
        sidecar(self.root, "next")
        sidecar(self.root, "db")
        self.assertEqual(warned(), [])

    def test_explain_an_ingress_gateway(self) -> None:
        self.root.put("/v1/catalog/register", {
            "Node": "host", "Address": "192.0.2.1",
            "Service": {"Kind": "ingress-gateway", "Service": "edge", "Port": 80}})
        sidecar(self.root, "db")
        running(self.root, "edge", "edge")
        target = url("explain", "edge", "db")
        self.assertEqual([each["Kind"] for each in self.root.get(target)["Causes"]], ["no-upstream"])
        self.root.put("/v1/config", {"Kind": "ingress-gateway", "Name": "edge",
                                     "Listeners": [{"Port": 81, "Services": [{"Name": "db"}]}]})
        self.assertEqual(self.root.get(target)["Causes"], [])

    def test_cli(self) -> None:
        root = self.root
        self.assertEqual(root.ctl("intention", "list").returncode, 2)
        path = self.file("a.json", '{"SourceName": "web", "DestinationName": "db", "Action": "allow"}')
        self.succeeds(root, "intention", "create", "-file", path)
        put(root, "api", "db", "allow")
        for source in ("web", "api"):
            self.assertIn("add -replace", root.ctl("intention", "create", "-deny", source, "db").stderr)
            self.succeeds(root, "intention", "create", "-deny", "-replace", source, "db")
        by_id = root.get(url("exact", "web", "db"))["ID"]
        self.assertEqual([line.split() for line in self.succeeds(root, "intention", "list").splitlines()[1:]],
                         [["api", "deny", "db", "9"], [by_id, "web", "deny", "db", "9"]])
        self.assertIn("Source:       web\n", self.succeeds(root, "intention", "get", by_id))
        self.succeeds(root, "intention", "delete", by_id)
        self.assertEqual(root.ctl("intention", "get", by_id).returncode, 1)
        self.assertEqual(root.ctl("intention", "check", "part/team/web", "db").returncode, 2)


class Secured(AclTest):
    def test_rules_and_authorize_without_servers(self) -> None:
        server = self.secured({"tokens": {"initial_management": ROOT, "agent": ROOT}})
        agent, root = self.secured_agent({"tokens": {"agent": ROOT}}), self.root

        def client(text: str) -> Client:
            return Client(agent, root.token(text)["SecretID"])
        owner = client('service "db" { policy = "write" intentions = "write" }')
        caller = client('service "web" { policy = "write" }')
        blind = client('service "db" { policy = "read" intentions = "deny" }')
        almost = client('service_prefix "" { policy = "read" intentions = "write" }\n'
                        'service "vault" { policy = "read" intentions = "read" }')
        self.assertFalse(authorize(owner, "web", "db"))
        put(owner, "web", "db", "allow")
        put(almost, "api", "db", "deny")
        for who, destination in ((caller, "db"), (owner, "*"), (almost, "*")):
            self.assert_denied(who.request("PUT", url("exact", "web", destination), {"Action": "allow"}))
        listed = caller.request("GET", BASE)
        self.assertEqual(pairs(listed.json()), ["web>db"])
        self.assertEqual([listed.headers[name] for name in ("X-Consul-Results-Filtered-By-ACLs", DEFAULT)],
                         ["true", "deny"])
        sidecar(root, "api", "secret")
        found = blind.get(url("explain", "api", "db"))
        self.assertEqual([found["Allowed"], "Intention" in found, "secret" in json.dumps(found)],
                         [False, False, False])
        self.assertEqual([each["Kind"] for each in found["Causes"] if each["Blocking"]], ["denied"])

        wait_until("the agent's cache to follow", lambda: authorize(owner, "web", "db"))
        server.kill()
        self.assertEqual([authorize(owner, each, "db") for each in ("web", "api", "new")],
                         [True, False, False])
        server.start()
        wait_until("a leader", server.api.leader)
        put(root, "web", "db", "deny")
        wait_until("the deny to arrive", lambda: not authorize(owner, "web", "db"))

    def test_default_intention_policy(self) -> None:
        self.secured({"tokens": {"initial_management": ROOT}}, default_intention_policy="allow")
        strict = Client(self.secured_agent(default_intention_policy="deny"), ROOT)
        self.assertEqual([authorize(each, "web", "db") for each in (self.root, strict)], [True, False])
        self.assertIn("allow (default_intention_policy)", self.root.get(url("explain", "a", "b"))["Reason"])
        self.assertIn(b'konsul_connect_authorizations_total{result="deny"} 1',
                      strict.request("GET", "/v1/agent/metrics?format=prometheus").body)


class Federated(FederationTest):
    def test_a_secondary_writes_to_the_primary(self) -> None:
        first, second = self.federation(primary_datacenter="dc1")
        exact = url("exact", "web", "db")
        first.write("shifts", "the indexes")
        put(second, "web", "db", "deny")
        self.assertEqual(first.get(exact)["Action"], "deny")
        seen = wait_until("replication", lambda: second.get(exact))
        self.assertTrue(put(second, "web", "db", "allow", cas=seen["Hash"]))
        wait_until("replication", lambda: second.get(url("check", "web", "db"))["Allowed"])

        first.put("/v1/config", {"Kind": "service-resolver", "Name": "db", "Redirect": {"Datacenter": "dc2"}})
        sidecar(first, "web", "db")
        sidecar(first, "db")
        for status, kinds in (("critical", ["routed", "empty-target"]), ("passing", ["routed"])):
            sidecar(second, "db", status=status)
            for client in (first, second):
                causes = client.get(url("explain", "web", "db", dc="dc1"))["Causes"]
                self.assertEqual([each["Kind"] for each in causes], kinds)


if __name__ == "__main__":
    unittest.main()
