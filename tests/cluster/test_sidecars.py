"""Sidecar and proxy registration, and the mesh's configuration keys, with real processes."""

import http.server
import json
import select
import socket
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from acl_support import AclTest, Client, resolve
from harness import Api, Server, wait_until
from secured import Authority, context

REGISTER = "/v1/agent/service/register"


def meshed(name: str, **sidecar: Any) -> dict[str, Any]:
    return {"Name": name, "Port": 80, "Connect": {"SidecarService": sidecar}}


def ports(client: Client) -> dict[str, int]:
    """Of the proxies, by the service that each one is for."""
    return {
        each["Proxy"]["DestinationServiceID"]: each["Port"]
        for each in client.get("/v1/agent/services").values()
        if each.get("Kind")
    }


def checked(name: str, node: Server) -> dict[str, Any]:
    return {"Name": name, "Check": {"HTTP": f"http://{node.host}:80/health", "Interval": "1s"}}


def exposing(node: Server, proxy_id: str, name: str, service_id: str) -> dict[str, Any]:
    proxy = {"DestinationServiceName": name, "DestinationServiceID": service_id, "Expose": {"Checks": True}}
    place = {"Address": node.host, "Port": 1}
    return {"Name": name, "ID": proxy_id, "Kind": "connect-proxy", "Proxy": proxy, **place}


def exposers(client: Client) -> list[str]:
    """The proxies through which checks run."""
    return [
        name
        for name, each in client.get("/v1/agent/services").items()
        if each.get("Kind") and client.get(f"/v1/agent/service/{name}")["Proxy"]["Expose"].get("Paths")
    ]


class Registration(AclTest):
    def started(self, text: str = "") -> tuple[Server, Client]:
        node = self.single("-raft-multiplier=1", "-config-file=" + self.file("agent.hcl", text))
        return node, Client(node)

    def test_defaults_persistence_and_removal(self) -> None:
        node, client = self.started()
        self.enterContext(socket.create_server((node.host, 21000)))
        client.put(
            REGISTER,
            {
                **meshed("web", Proxy={"upstreams": {"destination_name": "db", "local_bind_port": 9191}}),
                "ID": "web-1",
                "Address": node.host,
                "Tags": ["v1"],
                "Meta": {"a_b": "c"},
            },
        )
        sidecar = client.get("/v1/agent/service/web-1-sidecar-proxy")
        self.assertEqual(
            [sidecar[key] for key in ("Kind", "Service", "Address", "Port", "Tags", "Meta")],
            ["connect-proxy", "web-sidecar-proxy", node.host, 21000, ["v1"], {"a_b": "c"}],
        )
        self.assertEqual(
            sidecar["Proxy"],
            {
                "DestinationServiceName": "web",
                "DestinationServiceID": "web-1",
                "LocalServiceAddress": "127.0.0.1",
                "LocalServicePort": 80,
                "Mode": "",
                "MeshGateway": {},
                "Expose": {},
                "Upstreams": [
                    {
                        "DestinationType": "service",
                        "DestinationName": "db",
                        "LocalBindPort": 9191,
                        "MeshGateway": {},
                    }
                ],
            },
        )
        self.assertNotIn("Connect", client.get("/v1/agent/service/web-1"))
        wait_until("both checks to pass", lambda: resolve(node, "web.connect.consul")[0] == 1)
        self.assertEqual(
            sorted(each["Type"] for each in client.get("/v1/agent/checks").values()), ["alias", "tcp"]
        )
        self.restart(node)
        self.assertEqual(client.get("/v1/agent/service/web-1-sidecar-proxy"), sidecar)
        # A proxy that was registered by itself stays, whatever its ID.
        client.put(REGISTER, {"Name": "db"})
        client.put(REGISTER, {"Name": "db-sidecar-proxy"})
        for each in ("web-1", "db"):
            client.put(f"/v1/agent/service/deregister/{each}")
        self.assertEqual(list(client.get("/v1/agent/services")), ["db-sidecar-proxy"])

    def test_concurrent_registrations_get_different_ports_until_none_is_left(self) -> None:
        node, client = self.started("ports { sidecar_min_port = 30000 sidecar_max_port = 30019 }")
        with ThreadPoolExecutor(20) as pool:
            replies = pool.map(
                lambda i: Api(node.host).request("PUT", REGISTER, json.dumps(meshed(f"s{i}"))), range(20)
            )
            self.assertEqual({reply.status for reply in replies}, {200})
        before = ports(client)
        self.assertEqual(sorted(before.values()), list(range(30000, 30020)))
        refused = client.request("PUT", REGISTER, meshed("late"))
        self.assertEqual(refused.status, 400)
        self.assertIn(b"none left in the configured range [30000, 30019]", refused.body)
        self.assertEqual(client.status("GET", "/v1/agent/service/late"), 404)
        client.put(REGISTER, meshed("s7", Tags=["new"]))
        self.assertEqual(ports(client), before)

    def test_ports_from_files_survive_reloads_and_restarts(self) -> None:
        def files(*names: str) -> str:
            return "".join(
                f'service {{ name = "{name}" connect {{ sidecar_service {{}} }} }}\n' for name in names
            )

        node, client = self.started(files("c", "b"))
        self.assertEqual(ports(client), {"c": 21000, "b": 21001})
        self.file("agent.hcl", files("a", "c", "b"))
        client.put("/v1/agent/reload")
        self.assertEqual(ports(client), {"c": 21000, "b": 21001, "a": 21002})
        self.file("agent.hcl", files("a", "b", "d") + 'check { name = "own" ttl = "1h" }')
        self.restart(node)
        self.assertEqual(ports(client), {"d": 21000, "b": 21001, "a": 21002})
        self.file("agent.hcl", 'check { name = "own" ttl = "1h" }')
        client.put("/v1/agent/reload")
        self.assertEqual(
            (client.get("/v1/agent/services"), list(client.get("/v1/agent/checks"))), ({}, ["own"])
        )

    def test_invalid_definitions_are_refused_but_do_not_stop_an_agent(self) -> None:
        db = {"DestinationName": "db", "LocalBindPort": 1}
        proxies = [
            ({"Upstreams": [db, {**db, "LocalBindPort": 2}]}, 'duplicates of service "db"'),
            ({"Upstreams": [db, {**db, "DestinationName": "b"}]}, '"127.0.0.1:1" is specified twice'),
            ({"Upstreams": [{"DestinationName": "db"}]}, "local bind port or local socket path"),
            (
                {"Upstreams": [{**db, "LocalBindPort": 65536}]},
                "Proxy.Upstreams[0].LocalBindPort must be a port",
            ),
            ({"Upstreams": [{**db, "DestinationPartition": "team"}]}, "default partition"),
            ({"Upstreams": [None]}, "must be an object"),
            ({"Upstream": [db]}, 'unknown field "Upstream"'),
            ({"MeshGateway": {"Mode": "near"}}, "Invalid Mesh Gateway Mode"),
            (
                {"Expose": {"Paths": [{"Path": "/", "ListenerPort": 1, "Protocol": "tcp"}]}},
                "'tcp' not supported",
            ),
            ({"EnvoyExtensions": [{"Name": "builtin/ext-authz"}]}, "may restrict traffic"),
        ]
        cases = [(meshed("", Proxy=proxy), text) for proxy, text in proxies] + [
            (meshed("", ID="x"), "cannot specify an ID"),
            (meshed("", Connect={"SidecarService": {}}), "nested SidecarService"),
            (meshed("", Check={"Args": ["true"], "Interval": "1s"}), "Scripts are disabled"),
            ({"Kind": "mesh-gateway"}, "Port must be non-zero"),
            ({"Kind": "ingress-gateway", "Proxy": {"Upstreams": [db]}}, "invalid for a ingress-gateway"),
        ]
        services = [{**service, "Name": f"s{i}"} for i, (service, _) in enumerate(cases)]
        node, client = self.started(json.dumps({"services": services}))
        self.assertEqual((len(client.get("/v1/agent/services?ns=*")), ports(client)), (len(cases), {}))
        self.assertEqual(node.log().count(" is ignored"), len(cases), node.log())
        for service, text in cases:
            reply = client.request("PUT", REGISTER, {**service, "Name": "new"})
            self.assertIn(text, reply.body.decode())
        self.assertEqual(client.status("GET", "/v1/agent/service/new"), 404)

    def test_both_services_need_write_access_and_watchers_see_each_end(self) -> None:
        node = self.secured()
        web = self.client(node, service={"web": "write"})
        both = self.client(node, service={"web": "write", "web-sidecar-proxy": "write"})
        self.assert_denied(web.request("PUT", REGISTER, meshed("web")), "web-sidecar-proxy")
        self.assert_denied(
            both.request("PUT", REGISTER, meshed("web", Proxy={"DestinationServiceName": "db"})), "db"
        )
        self.assert_denied(
            both.request("PUT", REGISTER, meshed("web", Token=web.secret)), "web-sidecar-proxy"
        )
        self.assertEqual(self.root.get("/v1/agent/services"), {})
        web.put(REGISTER, meshed("web", Token=both.secret))
        wait_until("the sidecar to be synced", lambda: self.root.get("/v1/catalog/connect/web"))
        target = "/v1/agent/service/web-sidecar-proxy"
        for watcher, change, status in (
            (both, lambda: both.put(REGISTER, meshed("web", Tags=["v2"])), 200),
            (both, lambda: self.root.revoke(both.issued), 403),
            (self.root, lambda: web.put("/v1/agent/service/deregister/web"), 404),
        ):
            waiting = watcher.send(f"{target}?hash={self.root.get(target)['ContentHash']}")
            self.addCleanup(waiting.close)
            self.assertEqual(select.select([waiting.sock], [], [], 0.1)[0], [])
            change()
            self.assertEqual(waiting.getresponse().status, status)

    def test_exposed_checks_run_through_the_proxy(self) -> None:
        node, client = self.started()
        paths = []

        class Proxy(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                paths.append(self.path)
                self.send_error(500)

            def log_message(self, *_: object) -> None:
                pass

        proxy = http.server.HTTPServer((node.host, 21500), Proxy)
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        self.addCleanup(proxy.server_close)
        self.addCleanup(proxy.shutdown)
        client.put(REGISTER, {**meshed("web", Proxy={"Expose": {"Checks": True}}), "Address": node.host})
        target = "/v1/agent/service/web-sidecar-proxy"
        waiting = client.send(f"{target}?hash={client.get(target)['ContentHash']}")
        self.addCleanup(waiting.close)
        client.put(
            "/v1/agent/check/register",
            {"Name": "c", "ServiceID": "web", "HTTP": f"http://{node.host}:80/health?full", "Interval": "1s"},
        )
        self.assertEqual(
            json.load(waiting.getresponse())["Proxy"]["Expose"]["Paths"],
            [
                {
                    "ListenerPort": 21500,
                    "Path": "/health",
                    "LocalPathPort": 80,
                    "Protocol": "http",
                    "ParsedFromCheck": True,
                }
            ],
        )
        wait_until("the check to reach the proxy", lambda: "/health?full" in paths)
        client.put("/v1/agent/service/deregister/web-sidecar-proxy")
        wait_until(
            "the check to run directly",
            lambda: f"{node.host}:80" in client.get("/v1/agent/checks")["c"]["Output"],
        )

    def test_only_a_proxy_of_the_service_exposes_its_checks(self) -> None:
        node = self.secured()
        web, db = (self.client(node, service={name: "write"}) for name in ("web", "db"))
        web.put(REGISTER, exposing(node, "early", "web", "db"))
        db.put(REGISTER, checked("db", node))
        web.put(REGISTER, exposing(node, "late", "web", "db"))
        self.assertEqual(exposers(self.root), [])
        wait_until(
            "the check to run directly",
            lambda: f"{node.host}:80" in db.get("/v1/agent/checks")["service:db"]["Output"],
        )
        db.put(REGISTER, exposing(node, "own", "db", "db"))
        self.assertEqual(exposers(self.root), ["own"])
        self.root.put(REGISTER, {**checked("other", node), "ID": "db"})
        self.assertEqual(exposers(self.root), [])
        db.put("/v1/agent/service/deregister/own")
        self.root.put(REGISTER, {**checked("web", node), "ID": "db"})
        self.assertIn(exposers(self.root), (["early"], ["late"]))

    def test_exposed_checks_pass_to_a_remaining_proxy(self) -> None:
        node, client = self.started()
        client.put(REGISTER, exposing(node, "old", "web", "web"))
        client.put(REGISTER, checked("web", node))
        client.put(REGISTER, exposing(node, "new", "web", "web"))
        self.assertEqual(exposers(client), ["old"])
        target = "/v1/agent/service/new"
        waiting = client.send(f"{target}?hash={client.get(target)['ContentHash']}&wait=20s")
        self.addCleanup(waiting.close)
        client.put("/v1/agent/service/deregister/old")
        self.assertEqual(exposers(client), ["new"])
        self.assertEqual(len(json.load(waiting.getresponse())["Proxy"]["Expose"]["Paths"]), 1)
        client.put(REGISTER, exposing(node, "third", "web", "web"))
        client.put(REGISTER, exposing(node, "new", "web", "elsewhere"))
        self.assertEqual(exposers(client), ["third"])


class Settings(AclTest):
    def test_self_shows_ports_and_no_secrets(self) -> None:
        authority = Authority(self.directory)
        node = self.single(start=False)
        pair = authority.issue("server", node.host)
        self.start_single(
            node,
            [
                "-grpc-port=8502",
                "-config-file="
                + self.file(
                    "a.json",
                    json.dumps(
                        {
                            "ports": {"grpc_tls": 8503},
                            "tls": {"grpc": authority.files(pair)},
                            "connect": {
                                "ca_config": {
                                    "leaf_cert_ttl": "2h",
                                    "token": "s3cret",
                                    "auth_method": {"params": {"jwt": "s3cret"}},
                                }
                            },
                        }
                    ),
                ),
            ],
        )
        reply = node.api.request("GET", "/v1/agent/self")
        self.assertNotIn(b"s3cret", reply.body)
        xds, debug = reply.json()["xDS"], reply.json()["DebugConfig"]
        self.assertEqual((xds["Port"], xds["Ports"]), (8503, {"Plaintext": 8502, "TLS": 8503}))
        self.assertEqual(
            (debug["ConnectEnabled"], debug["GRPCAddrs"], debug["ConnectCAConfig"]["LeafCertTTL"]),
            (True, [f"tcp://{node.host}:8502"], "2h"),
        )
        tls = context(authority.file)
        tls.set_alpn_protocols(["http/1.1", "h2"])
        with tls.wrap_socket(
            socket.create_connection((node.host, 8503)), server_hostname=node.host
        ) as stream:
            self.assertEqual(stream.selected_alpn_protocol(), "h2")

    def test_invalid_values_are_warnings_and_close_the_ports(self) -> None:
        node = self.single(
            "-raft-multiplier=1",
            """-hcl=
            connect { enabled = "maybe" ca_config = "text" other = 1 }
            config_entries { bootstrap = [1] }
            addresses { grpc = "no address" }
            ports { grpc = 8502 grpc_tls = 8503 }
            ports { sidecar_min_port = 2 sidecar_max_port = 1 expose_min_port = [1, 2] }
            tls { grpc { cert_file = "missing" key_file = "missing" verify_incoming = "yes please" } }""",
        )
        shown = Client(node).get("/v1/agent/self")
        self.assertEqual((shown.get("xDS"), shown["DebugConfig"]["GRPCTLSPort"]), (None, -1))
        for key in (
            "connect.enabled",
            "connect.ca_config",
            "connect.other",
            "config_entries.bootstrap",
            "addresses.grpc",
            "ports.grpc_tls",
            "ports.sidecar_min_port",
            "ports.expose_min_port",
        ):
            self.assertIn(key, node.log())
        self.assertIn(b"auto-assignment disabled", Client(node).request("PUT", REGISTER, meshed("web")).body)


if __name__ == "__main__":
    unittest.main()
