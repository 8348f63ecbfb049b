"""Network segments: HTTP, DNS, caches, streams and the generated firewall rules."""

import concurrent.futures
import http.client
import json
import os
import subprocess
import sys
import unittest
from typing import Any

from federated import FederationTest
from harness import HTTP_PORT, Api, ClusterTest, Reply, Server, wait_until
from test_websocket import WebSocket

META = "consul-network-segment"
SOURCE = "127.17.1.1"  # outside the subnets that the harness gives to agents
FAST = "-raft-multiplier=1"
# Each shows "vault" to a client that may discover the segment db.
TARGETS = """/v1/catalog/nodes /v1/catalog/nodes?node-meta=rack:1 /v1/catalog/services
/v1/catalog/services?node-meta=rack:1 /v1/catalog/service/api /v1/catalog/service/api?tag=t
/v1/catalog/node/vault-host /v1/catalog/node-services/vault-host /v1/catalog/connect/api
/v1/catalog/nodes?filter=Address==%22192.0.2.9%22 /v1/catalog/dependencies /v1/health/service/api
/v1/health/service/api?delta= /v1/health/service/api?cached /v1/health/connect/api
/v1/health/checks/api /v1/health/node/vault-host /v1/health/state/any /v1/health/state/warning
/v1/health/explain/api /v1/query/q/execute /v1/discovery/prometheus /v1/coordinate/nodes
/v1/browse/nodes /v1/browse/services /v1/browse/instances?service=api /v1/browse/dependencies
/eureka/apps /eureka/apps/delta /eureka/apps/API"""
READS = TARGETS.split()


def call(api: Api, method: str, target: str, body: Any = None, **headers: str) -> Reply:
    return api.request(method, target, None if body is None else json.dumps(body), headers)


def api_from(source: str, server: Server) -> Api:
    api = Api(server.host)
    api.connection = http.client.HTTPConnection(
        server.host, HTTP_PORT, timeout=30, source_address=(source, 0))
    return api


def dig(server: Server, *question: str) -> list[str]:
    done = subprocess.run(["dig", f"@{server.host}", "-p", "8600", "+short", *question],
                          capture_output=True, text=True, timeout=30, check=True)
    return sorted(done.stdout.split())


def events(stream: http.client.HTTPResponse) -> Any:
    name = ""
    for line in stream:
        if line.startswith(b"event: "):
            name = line[7:].strip().decode()
        elif line.startswith(b"data: ") and name != "progress":
            yield name, line[6:].decode()


class SegmentTest(ClusterTest):
    server: Server
    headers: dict[str, str] = {}

    def put(self, target: str, body: Any) -> None:
        reply = call(self.server.api, "PUT", target, body, **self.headers)
        self.assertEqual(reply.status, 200, reply.body)

    def define(self, name: str, *discover: str, cidrs: tuple[str, ...] = ()) -> None:
        self.put(f"/v1/segment/{name}", {"Discover": discover, "CIDRs": cidrs})

    def register(self, node: str, address: str, segment: str, query: str = "", **service: Any) -> None:
        service = {"ID": node, "Service": "api", "Tags": ["t"], "Port": 80, **service}
        self.put("/v1/catalog/register" + query, {
            "Node": node, "Address": address, "NodeMeta": {META: segment, "rack": "1"},
            "Service": service,
            "Check": {"Name": f"{node}-check", "ServiceID": service["ID"], "Status": "warning"}})

    def ids(self, api: Api, query: str = "", **headers: str) -> list[str]:
        found = call(api, "GET", "/v1/health/service/api" + query, **headers).json()
        return sorted(each["Service"]["ID"] for each in found)

    def stream(self, server: Server, target: str) -> Any:
        connection = http.client.HTTPConnection(server.host, HTTP_PORT, timeout=20)
        self.addCleanup(connection.close)
        connection.request("GET", target)
        return events(connection.getresponse())

    def woken(self, server: Server, target: str, change: Any) -> bytes:
        index = int(server.api.request("GET", target).headers["X-Consul-Index"])
        waiter = Api(server.host)
        self.addCleanup(waiter.close)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            waiting = pool.submit(waiter.request, "GET", f"{target}&index={index}&wait=25s")
            self.assertFalse(concurrent.futures.wait([waiting], 0.1).done, target)
            change()
            reply = waiting.result(10)
        self.assertGreater(int(reply.headers["X-Consul-Index"]), index)
        return reply.body


class Discovery(SegmentTest):
    def setUp(self) -> None:
        super().setUp()
        self.servers = self.cluster(1, [FAST])
        self.server = self.servers[0]
        wait_until("the server's node", lambda: self.server.api.request("GET", "/v1/catalog/nodes").json())
        self.register("front-host", "192.0.2.1", "web")
        self.register("vault-host", "192.0.2.9", "db", Connect={"Native": True},
                      Meta={"depends-on": "vault-disk"})

    def join(self, segment: str) -> Server:
        agent = self.agent(self.servers, f"-segment={segment}")
        wait_until("the agent to join", lambda: (self.server.api.request(
            "GET", f"/v1/catalog/node/{agent.name}").json() or {}).get("Node"))
        return agent

    def test_every_read_obeys_the_policy(self) -> None:
        self.put("/v1/catalog/register", {"Node": "vault-host", "SkipNodeUpdate": True,
                                          "Service": {"Service": "vault", "Port": 81}})
        self.put("/v1/coordinate/update", {"Node": "vault-host", "Coord": {"Vec": [0] * 8}})
        call(self.server.api, "POST", "/v1/query", {"Name": "q", "Service": {"Service": "api"}}).json()
        web, db = self.join("web"), self.join("db")

        def showing(agent: Server) -> list[str]:
            replies = {target: agent.api.request("GET", target) for target in READS}
            for target, reply in replies.items():
                self.assertIn(reply.status, (200, 404), (target, reply.body))
            return [target for target, reply in replies.items() if b"vault" in reply.body.lower()]

        self.assertEqual(showing(web), READS)
        self.assertEqual(dig(web, "api.service.consul"), ["192.0.2.1", "192.0.2.9"])
        watch = self.stream(web, "/v1/stream/services")
        self.assertIn("vault", next(watch)[1])
        self.assertNotIn(b"vault", self.woken(web, "/v1/health/service/api?", lambda: self.define("web")))
        self.assertEqual(next(watch)[0], "access-changed")
        wait_until("the caches to follow", lambda: dig(web, "api.service.consul") == ["192.0.2.1"]
                   and self.ids(web.api, "?cached") == ["front-host"])
        for _ in range(2):  # the second time from the server's caches
            self.assertEqual(showing(db), READS)
            self.assertEqual(showing(web), [])
        for question in (["vault-host.node.consul"], ["-x", "192.0.2.9"], ["vault.service.consul"]):
            self.assertTrue(dig(db, *question), question)
            self.assertEqual(dig(web, *question), [], question)
        self.assertEqual(dig(web, "q.query.consul"), ["192.0.2.1"])
        for _ in range(8):  # the limit applies to the visible instances
            self.assertIn(b"front-host", web.api.request("GET", "/v1/query/q/execute?limit=1").body)
        get = {"Node": {"Verb": "get", "Node": {"Node": "vault-host"}}}
        for txn in ([get], [{"KV": {"Verb": "set", "Key": "k"}}, get]):
            self.assertEqual(call(db.api, "PUT", "/v1/txn", txn).status, 200)
            errors = call(web.api, "PUT", "/v1/txn", txn).json()["Errors"]
            self.assertEqual([error["OpIndex"] for error in errors], [len(txn) - 1])
        members = web.api.request("GET", "/v1/agent/members").json()
        self.assertEqual({m["Name"]: m["Tags"]["segment"] for m in members},
                         {self.server.name: "", web.name: "web"})
        members = self.server.api.request("GET", "/v1/agent/members?segment=_all").json()
        self.assertEqual([m["Name"] for m in members], [self.server.name])
        for agent in (web, db):
            websocket = WebSocket(agent)
            self.addCleanup(websocket.close)
            websocket.subscribe("s", "services")
            self.assertEqual("vault" in json.dumps(websocket.next("s")), agent is db)

        # An agent syncs a service that it may not discover. The service makes its node visible.
        call(web.api, "PUT", "/v1/agent/service/register", {"Name": "api", "Meta": {META: "db"}})
        wait_until("the service to be synced", lambda: self.ids(db.api) == ["api", "vault-host"])
        self.assertEqual(self.ids(web.api), ["front-host"])
        self.assertEqual(dig(db, f"{web.name}.node.consul"), [web.host])

        self.put("/v1/namespace", {"Name": "team"})
        self.register("front-host", "192.0.2.1", "web", "?ns=team", ID="front-team")
        self.register("vault-host", "192.0.2.9", "db", "?ns=team", ID="vault-team")
        self.assertEqual(self.ids(web.api, "?ns=team"), ["front-team"])
        self.assertEqual(self.ids(web.api, "?ns=*"), ["front-host", "front-team"])
        self.assertIn(b"vault-team", self.woken(web, "/v1/health/service/api?ns=team",
                                                lambda: self.define("web", "db")))
        self.assertEqual(self.ids(db.api, "?ns=team"), ["vault-team"])
        wait_until("DNS to follow", lambda: "192.0.2.9" in dig(web, "api.service.consul"))
        self.assertEqual(showing(web), READS)
        self.assertGreater(self.server.api.metrics()["konsul_segment_restricted_reads_total"], 0)

    def test_moves_reach_watches_streams_and_subscriptions(self) -> None:
        self.define("default", "web")
        server = self.server

        def move(segment: str) -> None:
            self.put("/v1/catalog/register", {"Node": "vault-host", "Address": "192.0.2.9",
                                              "NodeMeta": {META: segment, "rack": "1"}})

        self.register("vault-host", "192.0.2.9", "db", Tags=["vault"])
        for target in ("/v1/health/state/warning?", "/v1/catalog/services?", "/v1/health/service/api?",
                       "/v1/catalog/nodes?node-meta=rack:1", "/v1/health/node/vault-host?"):
            self.assertIn(b"vault", self.woken(server, target, lambda: move("web")), target)
            self.assertNotIn(b"vault", self.woken(server, target, lambda: move("db")), target)
        for target in ("/v1/health/state/warning?", "/v1/catalog/nodes?node-meta=rack:1"):
            for segment in ("web", ""):
                body = self.woken(server, target, lambda s=segment: self.register(
                    "vault-host", "192.0.2.9", "db", Meta={META: s}))
                self.assertEqual(b"vault" in body, segment == "web", target)

        services = self.stream(server, "/v1/stream/services?service=api")
        health = self.stream(server, "/v1/stream/health?service=api")
        self.assertNotIn("vault", next(services)[1])
        cursor = server.api.request("GET", "/v1/health/service/api?delta=").headers["Konsul-Cursor"]
        self.register("vault-other", "192.0.2.8", "db")
        self.put("/v1/catalog/deregister", {"Node": "vault-other"})
        self.put("/v1/catalog/deregister", {"Node": "front-host"})
        self.assertEqual(json.loads(next(services)[1])["Instances"], {"api/front-host/front-host": None})
        self.assertEqual([(c["Node"], c["Status"]) for c in json.loads(next(health)[1])["Changes"]],
                         [("front-host", "deregistered")])
        delta = server.api.request("GET", f"/v1/health/service/api?delta={cursor}")
        self.assertEqual(delta.json(), [None, b"front-host\0front-host".hex()])
        move("web")
        self.assertIn("192.0.2.9", next(services)[1])
        move("db")
        self.assertEqual(json.loads(next(services)[1])["Instances"], {"api/vault-host/vault-host": None})

    def test_an_agent_changes_its_segment(self) -> None:
        agent = self.join("web")
        self.define("web")
        self.assertEqual(self.ids(agent.api), ["front-host"])
        services = self.stream(agent, "/v1/stream/services")
        next(services)
        self.woken(agent, "/v1/health/service/api?", lambda: self.put("/v1/catalog/register", {
            "Node": agent.name, "Address": agent.host, "NodeMeta": {META: "db"}}))
        self.assertEqual(next(services)[0], "access-changed")
        for flags, segment in ((["-segment=other"], "other"), ([], "default")):
            agent.kill()
            agent.args = [each for each in agent.args if not each.startswith("-segment")]
            agent.start(flags)
            wait_until(f"the segment {segment}", lambda wanted=segment: agent.api.request(
                "GET", "/v1/segments/self").json()["Segment"] == wanted)

    def test_cidrs_decide_for_direct_clients_and_pin_nodes(self) -> None:
        self.define("web", cidrs=("127.17.0.0/16",))
        self.define("db", cidrs=("127.17.1.0/31",))
        near, far = api_from(SOURCE, self.server), api_from("127.17.1.2", self.server)
        self.addCleanup(near.close)
        self.addCleanup(far.close)
        for _ in range(2):
            self.assertEqual([self.ids(api) for api in (near, far, self.server.api)],
                             [["vault-host"], ["front-host"], []])
            for transport in ("+tcp", "+notcp"):
                self.assertEqual([dig(self.server, transport, "-b", source, "api.service.consul")
                                  for source in (SOURCE, "127.17.1.2", "127.0.0.1")],
                                 [["192.0.2.9"], ["192.0.2.1"], []])
        self.assertEqual(self.ids(far, **{"X-Forwarded-For": SOURCE}), ["front-host"])
        self.assertEqual(near.request("GET", "/v1/segments/self").json(),
                         {"Segment": "db", "Source": "cidr", "Restricted": True, "Discover": ["db"]})
        self.define("db", cidrs=("127.17.1.0/31", "192.0.2.1/32"))
        self.assertEqual([self.ids(near), self.ids(far)], [["front-host", "vault-host"], []])
        self.assertEqual(dig(self.server, "-b", "127.17.1.2", "api.service.consul"), [])

        saved = f"{self.directory}/snapshot"
        self.assertEqual(self.server.ctl("snapshot", "save", saved).returncode, 0)
        for name in ("web", "db"):
            self.assertEqual(self.server.ctl("segment", "delete", name).returncode, 0)
        self.assertEqual(self.ids(far), ["front-host", "vault-host"])
        self.assertEqual(self.server.ctl("snapshot", "restore", saved).returncode, 0)
        self.assertEqual(self.ids(far), [])

    def test_the_cli_and_bad_input(self) -> None:
        ctl, api = self.server.ctl, self.server.api
        self.assertEqual(ctl("segment", "write", "web", "-discover=db,cache", "-cidr=fd00::/8").returncode, 0)
        self.assertRegex(ctl("segment", "list").stdout, r"web +db,cache +fd00::/8")
        self.assertEqual(ctl("segment", "read", "web").stdout, ctl("segment", "list").stdout)
        self.assertIn('No network segment "db"', ctl("segment", "read", "db").stderr)
        self.assertEqual(ctl("segment", "check", "web", "db").returncode, 0)
        self.assertEqual(ctl("segment", "check", "db", "web").returncode, 1)
        self.assertEqual(api.request("GET", "/v1/operator/segment").json(), ["", "web"])
        self.assertIn({"Name": "db", "Defined": False, "Nodes": 1, "Instances": 1},
                      api.request("GET", "/v1/segments/members").json())
        for cidr in ("", "10.0.0.0", "8", "10.0.0.1/8", "10.0.0.0/33", "10.0.0.0/+8", "a/8", "::ffff:0:0/0"):
            self.assertEqual(call(api, "PUT", "/v1/segment/x", {"CIDRs": [cidr]}).status, 400, cidr)
        for name, body in (("", {}), ("a%20b", {}), ("x" * 65, {}), ("x", {"Name": "y"}), ("x", {"Other": 1}),
                           ("x", {"Discover": [""]}), ("x", []), ("x", {"CIDRs": ["::/0"] * 65})):
            self.assertEqual(call(api, "PUT", f"/v1/segment/{name}", body).status, 400, (name, body))
        self.assertEqual(call(api, "PUT", "/v1/segment/x", {"CIDRs": ["fd00:0::/8"]}).status, 409)
        self.assertEqual(api.request("GET", "/v1/segments/nftables?node=typo").status, 404)


class WithAcls(SegmentTest):
    headers = {"X-Consul-Token": "3a376be5-7dc3-4a01-ac5e-12c449e3e0e5"}

    def test_only_an_operator_token_sees_everything(self) -> None:
        self.server = self.single(FAST, '-hcl=acl { enabled = true default_policy = "allow" tokens { '
                                  f'initial_management = "{self.headers["X-Consul-Token"]}" }} }}')
        wait_until("ACLs", lambda: call(self.server.api, "GET", "/v1/acl/tokens", **self.headers).json())
        self.register("vault-host", "192.0.2.9", "db")
        self.define("db")
        plain = call(self.server.api, "PUT", "/v1/acl/token", {}, **self.headers).json()["SecretID"]
        callers = (self.headers, {}, {"X-Consul-Token": plain})
        self.assertEqual([self.ids(self.server.api, **each) for each in callers], [["vault-host"], [], []])


class BetweenDatacenters(FederationTest):
    def test_another_datacenter_is_in_the_default_segment(self) -> None:
        here = self.datacenter("dc1", segment="db")
        there = self.datacenter("dc2", join=here)
        wait_until("the federation", lambda: there.reaches(here))
        here.register("vault-host", "192.0.2.9", "api", NodeMeta={META: "db"})
        here.register("plain-host", "192.0.2.1", "api")
        here.put("/v1/segment/db", {})
        wait_until("the server to be in its segment",
                   lambda: [each["Node"] for each in here.get("/v1/catalog/service/api")] == ["vault-host"])
        self.assertEqual([each["Node"] for each in there.get("/v1/catalog/service/api?dc=dc1")],
                         ["plain-host"])


# Runs in a new network namespace, with a second one for the clients. Prints who could connect.
PROBE = """
import socket, subprocess, sys
def run(*words): subprocess.run(words, check=True)
peer = subprocess.Popen(["unshare", "-n", "sh", "-c", "echo; cat"],
                        stdin=subprocess.PIPE, stdout=subprocess.PIPE)
peer.stdout.readline()
there = ["nsenter", "-n", "-t", str(peer.pid)]
run("ip", "link", "add", "name", "v0", "up", "type", "veth", "peer", "name", "v1", "netns", str(peer.pid))
run(*there, "ip", "link", "set", "v1", "up")
run("ip", "addr", "add", "10.0.0.1/8", "dev", "v0")
run("ip", "addr", "add", "fd00::1/8", "dev", "v0", "nodad")
for source in sys.argv[2:]:
    run(*there, "ip", "addr", "add", source + "/8", "dev", "v1", *(["nodad"] if ":" in source else []))
run("nft", "add", "table", "inet", "other")
run("nft", "-f", sys.argv[1])
once = subprocess.check_output(["nft", "list", "ruleset"])
run("nft", "-f", sys.argv[1])
assert subprocess.check_output(["nft", "list", "ruleset"]) == once and b"inet other" in once
listeners = [socket.create_server(("::", port), family=socket.AF_INET6, dualstack_ipv6=True)
             for port in (5432, 22)]
run(*there, sys.executable, "-c", '''
import socket, sys
for source in sys.argv[1:]:
    for port, timeout in (22, 10), (5432, 0.3):
        try:
            socket.create_connection(("fd00::1" if ":" in source else "10.0.0.1", port), timeout, (source, 0))
            print(source, port)
        except TimeoutError:
            pass
''', *sys.argv[2:])
"""


class Firewall(SegmentTest):
    def test_the_rules_accept_and_drop_connections(self) -> None:
        self.server = self.single(FAST)
        wait_until("the server's node", lambda: self.server.api.request("GET", "/v1/catalog/nodes").json())
        self.put("/v1/namespace", {"Name": "team"})
        self.register("vault-host", "10.0.0.1", "db", "?ns=team", Port=5432, Service='x" }\nflush ruleset')
        self.register("front-host", "10.3.0.1", "web")
        self.register("named", "a.example; flush ruleset", "web")
        self.register("odd", "10.3.0.2", "x\nflush ruleset")
        self.define("web", "db", cidrs=("10.1.0.0/16", "10.1.1.0/24", "fd01::/16"))
        self.define("guest", cidrs=("10.1.2.0/24", "fd01:2::/32"))
        ruleset = self.server.ctl("segment", "nftables", "-node=vault-host").stdout
        self.assertIn("th dport { 5432 }", ruleset)
        self.assertNotIn("flush", ruleset)
        self.assertEqual(self.server.ctl("segment", "nftables", "-segment=db").stdout, ruleset)
        self.assertNotIn("8300", self.server.ctl("segment", "nftables", "-segment=default").stdout)
        isolated = ["unshare", "-n" if os.geteuid() == 0 else "-rn"]
        if subprocess.run([*isolated, "nft", "list", "ruleset"], capture_output=True, check=False).returncode:
            self.skipTest("nft does not work in a new network namespace")
        path = f"{self.directory}/rules.nft"
        with open(path, "w", encoding="ascii") as file:
            file.write(ruleset)
        subprocess.run([*isolated, "nft", "-c", "-f", path], check=True)
        allowed = ["10.1.1.1", "10.3.0.1", "fd01::5"]
        sources = allowed + ["10.1.2.1", "10.3.0.2", "10.9.9.9", "fd01:2::5"]
        done = subprocess.run([*isolated, sys.executable, "-c", PROBE, path, *sources],
                              capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertCountEqual(done.stdout.splitlines(),
                              [f"{each} 22" for each in sources] + [f"{each} 5432" for each in allowed])


if __name__ == "__main__":
    unittest.main()
