"""Local services, anti-entropy, DNS, caches and streams in namespaces, on a server and a client agent."""

import json
import os
import pathlib
import re
import signal
import subprocess
import unittest

from acl_support import ROOT, AclTest, Client, next_event, rules
from harness import Server, wait_until
from test_websocket import WebSocket

TTL = {"TTL": "1h", "Status": "passing"}


def dig(node: Server, name: str, kind: str = "SRV") -> tuple[str, list[str]]:
    """The status and the data of the answers."""
    text = subprocess.run(
        ["dig", f"@{node.host}", "-p", "8600", "+noall", "+comments", "+answer", name, kind],
        capture_output=True,
        text=True,
        check=True,
    ).stdout
    answers = [line.split(None, 4)[4] for line in text.splitlines() if line and not line.startswith(";")]
    return re.findall(r"status: (\w+)", text)[0], sorted(answers)


def dns_ports(node: Server, name: str) -> list[int] | str:
    status, answers = dig(node, f"{name}.consul")
    return [int(each.split()[2]) for each in answers] if status == "NOERROR" else status


class NamespaceTest(AclTest):
    """The client agent's own token has only its node identity. `self.admin` is the management token there."""

    def begin(self, **settings: object) -> None:
        self.server = self.secured()
        for name in ("a", "b"):
            wait_until("feature level 6", lambda name=name: self.root.put("/v1/namespace", {"Name": name}))
        own = self.root.put("/v1/acl/token", {"NodeIdentities": [{"NodeName": "a100", "Datacenter": "dc1"}]})
        tokens = {"agent": own["SecretID"], "dns": ROOT, "config_file_service_registration": ROOT}
        self.node = self.secured_agent({"tokens": tokens}, **settings)
        self.admin = Client(self.node, ROOT)
        wait_until("the node in the catalog", lambda: self.root.get("/v1/catalog/node/a100"))

    def team(self, name: str, node: Server | None = None) -> Client:
        token = self.root.put(f"/v1/acl/token?ns={name}", {"Policies": [{"Name": "namespace-management"}]})
        return Client(node or self.node, token["SecretID"])

    def register(self, client: Client, port: int, query: str = "", **fields: object) -> None:
        client.put(
            f"/v1/agent/service/register{query}", {"Name": "web", "Port": port, "Check": TTL, **fields}
        )

    def ports(self, name: str, service: str = "web") -> list[int]:
        """Of the healthy instances in the catalog."""
        found = self.root.get(f"/v1/health/service/{service}?ns={name}&passing")
        return sorted(each["Service"]["Port"] for each in found)

    def assert_refused(self, client: Client, target: str, body: dict, status: int, text: str) -> None:
        reply = client.request("PUT", target, body)
        self.assertEqual(reply.status, status, reply.body)
        self.assertIn(text, reply.body.decode())


class LocalServices(NamespaceTest):
    def test_equal_ids_stay_apart_across_restarts(self) -> None:
        self.begin()
        team = self.team("a")
        self.register(self.admin, 1)
        self.register(team, 2)
        self.register(self.admin, 3, "?ns=a", Namespace="B")
        self.assertEqual([self.ports(name) for name in ("default", "a", "b")], [[1], [2], [3]])
        self.assertEqual(team.get("/v1/agent/services")["web"]["Namespace"], "a")
        self.assertNotIn("Namespace", self.admin.get("/v1/agent/services")["web"])
        self.assertEqual(
            self.admin.request("GET", "/v1/agent/service/web", **{"X-Consul-Namespace": "b"}).json()["Port"],
            3,
        )
        everything = self.admin.get("/v1/agent/services?ns=*&pretty")
        self.assertEqual(
            {key: each["Port"] for key, each in everything.items()},
            {"default/web": 1, "a/web": 2, "b/web": 3},
        )
        self.assertEqual(list(team.get("/v1/agent/checks?ns=*")), ["a/service:web"])
        for name in ("default", "b", "missing"):
            self.assertEqual(team.status("PUT", f"/v1/agent/service/register?ns={name}", {"Name": "x"}), 403)
            self.assertIn(team.status("PUT", f"/v1/agent/check/fail/service:web?ns={name}"), (403, 404))
        self.assertEqual(self.admin.status("PUT", "/v1/agent/service/deregister/web?ns=*"), 400)

        team.put("/v1/agent/check/warn/service:web")
        self.assertEqual([self.ports(name) for name in ("default", "a", "b")], [[1], [], [3]])
        self.assertEqual(team.status("GET", "/v1/agent/health/service/name/web"), 429)
        self.node.stop()
        self.node.start()
        wait_until("the agent to start", self.node.api.leader)
        wait_until("the services to return", lambda: (self.ports("default"), self.ports("b")) == ([1], [3]))
        self.assertEqual(team.get("/v1/agent/checks")["service:web"]["Status"], "warning")
        team.put("/v1/agent/check/pass/service:web")
        wait_until("the team's service", lambda: self.ports("a") == [2])

        team.put("/v1/agent/service/maintenance/web?enable=true")
        self.assertEqual([self.ports(name) for name in ("a", "b")], [[], [3]])
        team.put("/v1/agent/service/deregister/web")
        self.assertEqual(self.root.get("/v1/catalog/service/web?ns=a"), [])
        self.assertEqual([self.ports(name) for name in ("default", "b")], [[1], [3]])
        wait_until(
            "the namespace's files to go", lambda: not list(pathlib.Path(self.node.data, "agent").glob("a.*"))
        )

    def test_the_agent_of_a_server(self) -> None:
        self.begin()
        team = self.team("a", self.server)
        self.register(team, 2)
        self.assertEqual([self.ports(name) for name in ("default", "a")], [[], [2]])
        self.assert_refused(
            self.root, "/v1/agent/service/register?ns=c", {"Name": "web"}, 400, "does not exist"
        )
        self.restart(self.server)
        self.assertEqual(list(team.get("/v1/agent/services")), ["web"])
        team.put("/v1/agent/service/deregister/web")
        wait_until("the service to go", lambda: self.root.get("/v1/catalog/service/web?ns=a") == [])

    def test_checks_of_the_node_scripts_and_aliases(self) -> None:
        self.begin(enable_local_script_checks=True)
        team = self.team("a")
        self.register(team, 2)
        check, service = "/v1/agent/check/register", "/v1/agent/service/register"
        self.assert_refused(team, check, {"Name": "disk", **TTL}, 403, "Permission denied")
        self.assertEqual(team.status("PUT", "/v1/agent/maintenance?enable=true"), 403)
        self.admin.put(f"{check}?ns=a", {"Name": "disk", **TTL})
        self.assertIn("disk", self.admin.get("/v1/agent/checks"))
        self.assertEqual(team.status("PUT", "/v1/agent/check/fail/disk"), 403)
        for name in ("disk", "_node_maintenance"):
            self.assert_refused(
                team, check, {"Name": name, "ServiceID": "web", **TTL}, 400, "belongs to the node"
            )
        self.admin.put("/v1/agent/check/fail/disk?ns=a")
        self.assertEqual((self.ports("a"), team.status("GET", "/v1/agent/health/service/id/web")), ([], 503))
        self.admin.put("/v1/agent/check/deregister/disk?ns=a")
        self.assertEqual(self.ports("a"), [2])

        for more in ({}, {"DockerContainerID": "c"}):
            script = {"Args": ["/bin/true"], "Interval": "1s", **more}
            self.assert_refused(team, service, {"Name": "x", "Check": script}, 500, "Scripts are disabled")

        self.register(self.admin, 3, "?ns=b")
        alias = {"AliasService": "web", "AliasNamespace": "b"}
        self.register(team, 4, Name="near", Check={"AliasService": "web"})
        self.register(team, 5, Name="spy", Check=alias)
        self.register(self.admin, 6, "?ns=a", Name="far", Check=alias)
        wait_until(
            "the aliases",
            lambda: (self.ports("a", service="near"), self.ports("a", service="far")) == ([4], [6]),
        )
        wait_until(
            "the denial", lambda: "Permission denied" in team.get("/v1/agent/checks")["service:spy"]["Output"]
        )

    def test_a_refusal_reaches_the_caller_and_blocks_no_other_namespace(self) -> None:
        self.begin(
            services=[{"name": "web", "port": 7, "namespace": "late"}, {"name": "web", "port": 1}],
            check={"id": "extra", "service_id": "web", "namespace": "late", "ttl": "1h", "status": "passing"},
        )
        service = "/v1/agent/service/register"
        self.assert_refused(
            self.admin, f"{service}?ns=none", {"Name": "web"}, 400, 'Namespace "none" does not exist'
        )
        self.assertEqual(self.admin.get("/v1/agent/services?ns=none"), {})
        self.root.put("/v1/namespace/a", {"Name": "a", "Quota": {"Instances": 1}})
        team = self.team("a")
        self.register(team, 2)
        self.assert_refused(team, service, {"Name": "db"}, 429, "1 of 1 Instances")
        self.assertEqual(list(team.get("/v1/agent/services")), ["web"])
        self.register(team, 3)
        self.assertEqual(self.ports("a"), [3])
        # The first sync is retried until the leader has registered the node.
        wait_until("the default namespace's service", lambda: self.ports("default") == [1])

        wait_until("the warning", lambda: "namespace=late" in self.node.log())
        metrics, gauge = "/v1/agent/metrics?format=prometheus", b"\nkonsul_agent_refused_namespaces 1\n"
        wait_until("the gauge", lambda: gauge in self.admin.request("GET", metrics).body)
        self.root.put("/v1/namespace", {"Name": "late"})
        wait_until("the file's service", lambda: self.ports("late") == [7])
        self.assertIn("extra", [each["CheckID"] for each in self.root.get("/v1/health/checks/web?ns=late")])
        self.assertEqual(self.node.log().count("namespace=late"), 1)

        path = pathlib.Path(self.node.args[-1].split("=", 1)[1])
        config = json.loads(path.read_text())
        del config["check"]
        config["services"][0]["namespace"] = "b"
        path.write_text(json.dumps(config))
        self.node.signal(signal.SIGHUP)
        wait_until("the service to move", lambda: (self.ports("late"), self.ports("b")) == ([], [7]))
        config["services"][0]["namespace"] = "no good"
        # Earlier versions started with any text in these keys.
        odd = self.single("-config-file=" + self.file("odd.json", json.dumps({**config, "segment": "a b"})))
        self.assertIn('`namespace` has no effect: Invalid namespace name "no good"', odd.log())
        self.assertIn('segment has no effect: Invalid segment name "a b"', odd.log())

    def test_strays_are_removed_with_the_agents_own_token(self) -> None:
        self.begin()
        self.register(self.team("a"), 2)
        for name in ("a", "b"):
            self.root.put(
                f"/v1/catalog/register?ns={name}",
                {
                    "Node": "a100",
                    "SkipNodeUpdate": True,
                    "Service": {"ID": "stray", "Service": "web", "Port": 9},
                },
            )
        self.assertEqual([self.ports(name) for name in ("a", "b")], [[2, 9], [9]])
        self.restart(self.node)
        wait_until("the strays to go", lambda: [self.ports(name) for name in ("a", "b")] == [[2], []])

    def test_eureka_uses_the_namespace_of_the_token(self) -> None:
        self.begin()
        team = self.team("a")
        team.call(
            "POST", "/eureka/apps/SHOP", {"instance": {"hostName": "h", "ipAddr": "10.0.0.1", "status": "UP"}}
        )
        team.put("/eureka/apps/SHOP/h")
        self.assertEqual(team.status("GET", "/eureka/apps/SHOP"), 200)
        self.assertEqual(self.admin.status("GET", "/eureka/apps/SHOP"), 404)
        self.assertEqual(self.admin.status("PUT", "/eureka/apps/SHOP/h"), 404)
        team.call("DELETE", "/eureka/apps/SHOP/h")
        self.assertEqual(team.status("GET", "/eureka/apps/SHOP"), 404)


class Discovery(NamespaceTest):
    def external(self, name: str, port: int) -> None:
        self.root.put(
            f"/v1/catalog/register?ns={name}",
            {
                "Node": "ext",
                "Address": "10.0.0.1",
                "Service": {
                    "ID": f"web{port}",
                    "Service": "web",
                    "Port": port,
                    "Address": f"10.0.1.{port}",
                    "Tags": ["v1"],
                },
            },
        )

    def test_dns_and_caches_do_not_outlive_a_namespace(self) -> None:
        self.begin(dns_config={"prefer_namespace": True})
        self.root.set_agent_token("dns", ROOT)
        for port, name in enumerate(("default", "a", "b"), 1):
            self.external(name, port)
        self.root.call(
            "POST", "/v1/query?ns=a", {"Name": "q", "Service": {"Service": "web", "Namespace": "a"}}
        )
        for node in (self.server, self.node):
            for name, wanted in {
                "web.service": [1],
                "web.service.default.ns": [1],
                "web.service.b.ns": [3],
                "q.query.a.ns": [2],
                "v1.web.service.A.ns.default.ap.dc1.dc": [2],
                "_web._tcp.service.a.ns": [2],
                "web.service.a.dc1": [2],
                "q.query": "NXDOMAIN",
                "web.service.none.ns": "NXDOMAIN",
                "web.service.*.ns": "NXDOMAIN",
                "none.ns": [],
                "web.service.dc1": [1],
                "web.service.a": [2] if node is self.node else "NXDOMAIN",
            }.items():
                self.assertEqual(dns_ports(node, name), wanted, name)
            self.assertEqual(
                dig(node, "1.1.0.10.in-addr.arpa", "PTR"), ("NOERROR", ["web.service.dc1.consul."])
            )
            self.assertEqual(dig(node, "2.1.0.10.in-addr.arpa", "PTR"), ("NXDOMAIN", []))

        team = self.team("b")

        def cached(client: Client, query: str = "", **headers: str) -> list[int] | int:
            reply = client.request("GET", f"/v1/health/service/web?cached{query}", **headers)
            return [each["Service"]["Port"] for each in reply.json()] if reply.status == 200 else reply.status

        for _ in range(2):
            self.assertEqual(
                [
                    cached(self.admin),
                    cached(self.admin, "&ns=a"),
                    cached(team),
                    cached(self.admin, "&ns=*"),
                    cached(self.admin, **{"X-Consul-Namespace": "b"}),
                ],
                [[1], [2], [3], [1, 2, 3], [3]],
            )
        self.root.call("DELETE", "/v1/namespace/a")
        wait_until("the cache to drop it", lambda: cached(self.admin, "&ns=a") == 400)
        for node in (self.server, self.node):
            for name in ("web.service.a.ns", "q.query.a.ns"):
                wait_until("DNS to drop it", lambda node=node, name=name: dns_ports(node, name) == "NXDOMAIN")

        # The agent sees neither the deletion nor the creation.
        self.assertEqual(dns_ports(self.node, "web.service.b.ns"), [3])
        self.node.signal(signal.SIGSTOP)
        self.root.call("DELETE", "/v1/namespace/b")
        self.root.put("/v1/namespace", {"Name": "b"})
        self.external("b", 4)
        self.node.signal(signal.SIGCONT)
        wait_until("the new namespace", lambda: dns_ports(self.node, "web.service.b.ns") == [4])
        wait_until("the old token to fail", lambda: cached(team) == 403)

        self.admin.set_agent_token("dns", self.team("b").secret)
        self.assertEqual(
            [dns_ports(self.node, name) for name in ("web.service.b.ns", "web.service")], [[4], "NXDOMAIN"]
        )
        self.assertEqual(dig(self.node, "4.1.0.10.in-addr.arpa", "PTR"), ("NXDOMAIN", []))
        self.admin.set_agent_token(
            "dns", self.root.token(rules(service_prefix={"": "read"}, node_prefix={"": "read"}))["SecretID"]
        )
        self.assertEqual(
            [dns_ports(self.node, name) for name in ("web.service.b.ns", "web.service")], ["NXDOMAIN", [1]]
        )

    def test_local_services_return_to_a_recreated_namespace(self) -> None:
        self.begin()
        self.register(self.admin, 2, "?ns=a")
        self.root.call("DELETE", "/v1/namespace/a")
        self.assert_refused(
            self.admin, "/v1/agent/service/register?ns=a", {"Name": "db"}, 400, "does not exist"
        )
        self.root.put("/v1/namespace", {"Name": "a"})
        wait_until("the service to return", lambda: self.ports("a") == [2])
        self.assertEqual(
            (list(self.root.get("/v1/catalog/services?ns=a")), self.ports("default")), (["web"], [])
        )

    def test_streams_name_their_namespace_and_end_with_it(self) -> None:
        output = os.path.join(self.directory, "watched")
        self.begin(
            watches=[
                {"type": "key", "key": "k", "namespace": "a", "token": ROOT, "handler": f"cat > {output}"}
            ]
        )
        streams = []
        for path in ("", "/services", "/health", "/events"):
            connection = self.admin.send(f"/v1/stream{path}?ns=a")
            self.addCleanup(connection.close)
            streams.append(connection.getresponse())
            next_event(streams[-1])
        websocket = WebSocket(self.node, f"/v1/ws?ns=a&token={ROOT}")
        self.addCleanup(websocket.close)
        websocket.subscribe("kv", "kv")
        self.assertEqual(websocket.next("kv")["Event"], "state")
        for name in ("b", "a"):
            self.root.put(f"/v1/kv/k?ns={name}", name)
            self.register(self.admin, 2, f"?ns={name}")
            self.assertEqual(self.root.put(f"/v1/event/fire/e?ns={name}&service=web")["Namespace"], name)
        for stream in streams:
            self.assertIn('"Namespace":"a"', next_event(stream))
        self.assertEqual(websocket.next("kv")["Data"]["Changes"][0]["Pair"]["Value"], "YQ==")
        wait_until("the watch", lambda: '"YQ=="' in pathlib.Path(output).read_text())
        self.assertEqual([len(each.get("/v1/event/list?ns=a")) for each in (self.admin, self.root)], [1, 0])
        labels = self.root.get("/v1/discovery/prometheus?ns=a")[0]["labels"]
        self.assertEqual(labels["__meta_consul_namespace"], "a")

        checks = [{"ID": "service:web", "Namespace": "a"}]
        session = self.admin.put("/v1/session/create?ns=a", {"ServiceChecks": checks})["ID"]
        self.assertEqual(self.admin.get(f"/v1/session/info/{session}?ns=a")[0]["ServiceChecks"], checks)
        self.assert_refused(
            self.admin, "/v1/session/create?ns=b", {"ServiceChecks": checks}, 400, "own namespace"
        )
        query = {"Name": "q", "Service": {"Service": "web", "Namespace": "a"}}
        self.assertEqual(self.root.status("POST", "/v1/query?ns=b", query), 400)
        self.root.call("POST", "/v1/query", query)
        self.assertEqual(self.root.get("/v1/query/q/execute?ns=a")["Namespace"], "a")

        self.root.call("DELETE", "/v1/namespace/a")
        for stream in streams:
            self.assertTrue(stream.read().decode().endswith("event: namespace-deleted\nid\ndata: {}\n\n"))
        self.assertEqual(websocket.next("kv")["Event"], "namespace-deleted")


if __name__ == "__main__":
    unittest.main()
