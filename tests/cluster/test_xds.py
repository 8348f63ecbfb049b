"""The xDS server, with a Python ADS client: protocol, authorization, status and bad input."""

import importlib.util
import json
import os
import pathlib
import shutil
import socketserver
import ssl
import struct
import sys
import threading
import unittest
from typing import Any

import raw_ads
from acl_support import ROOT, AclTest, Client
from harness import DEADLINE, wait_until
from secured import Authority

HAS_GRPC = importlib.util.find_spec("envoy") is not None
if HAS_GRPC:
    import grpc
    from ads import Ads

PORT, TLS_PORT = 8502, 8503
PROXY = "web-sidecar-proxy"


@unittest.skipUnless(HAS_GRPC, "there is no xds-python on PATH (.ci/install-tools cluster)")
class Xds(AclTest):
    def start(self, agent: bool = False, **settings: Any) -> None:
        """A sidecar for web with the upstream db, on a server or a client agent."""
        tokens = {"tokens": {"initial_management": ROOT, "agent": ROOT}}
        settings = {"ports": {"grpc": PORT}, **settings}
        self.node = self.secured(tokens, **settings)
        if agent:
            self.node = self.secured_agent({"tokens": {"agent": ROOT}}, **settings)
        self.local = Client(self.node, ROOT)
        self.register()
        self.add_db(1)
        self.token = self.identity("web")

    def register(self, *upstreams: dict[str, Any]) -> None:
        self.local.put("/v1/agent/service/register", {"Name": "web", "Port": 80, "Connect": {
            "SidecarService": {"Proxy": {"Upstreams": [
                {"DestinationName": "db", "LocalBindPort": 9191}, *upstreams]}}}})

    def add_db(self, number: int) -> None:
        self.root.put("/v1/catalog/register", {
            "Node": f"db{number}", "Address": f"192.0.2.{number}", "Service": {
                "Service": "db-sidecar-proxy", "Kind": "connect-proxy", "Port": 21000,
                "Proxy": {"DestinationServiceName": "db"}}})

    def identity(self, service: str) -> Any:
        return self.root.put("/v1/acl/token", {"ServiceIdentities": [{"ServiceName": service}]})

    def allow(self, source: str) -> None:
        self.root.put("/v1/config", {"Kind": "service-intentions", "Name": "web",
                                     "Sources": [{"Name": source, "Action": "allow"}]})

    def connect(self, delta: bool = True, token: str | None = None, channel: Any = None,
                **node: Any) -> Ads:
        channel = channel or grpc.insecure_channel(f"{self.node.host}:{PORT}")
        ads = Ads(channel, {"id": PROXY, **node}, delta, self.token["SecretID"] if token is None else token)
        self.addCleanup(channel.close)
        self.addCleanup(ads.close)
        return ads

    def wait_for(self, ads: Ads, kind: str, text: str) -> None:
        wait_until(f"{text} in {kind}", lambda: text in str(ads.have[kind]) or ads.call.done())
        self.assertIn(text, str(ads.have[kind]), ads.call.done() and ads.end())

    def wait_for_status(self, *statuses: str) -> Any:
        def streams() -> Any:
            found = self.local.get("/v1/agent/connect/proxies")
            return [found] * (tuple(each["Status"] for each in found) == statuses)
        return wait_until(f"streams that are {statuses}", streams)[0]

    def synced(self, delta: bool = True) -> Ads:
        ads = self.connect(delta).subscribe_all()
        for kind, text in (("SDS", "PRIVATE KEY"), ("EDS", "192.0.2.1"), ("LDS", "public_listener")):
            self.wait_for(ads, kind, text)
        return ads

    def rejections(self, count: int) -> Any:
        return wait_until(f"{count} reports", lambda: [
            found for found in [self.root.get("/v1/connect/rejections")] if len(found) == count])[0]

    def test_both_protocols_follow_the_catalog(self) -> None:
        self.start(agent=True)
        delta, sotw = self.synced(), self.synced(delta=False)
        streams = self.wait_for_status("synced", "synced")
        self.assertEqual([(each["Service"], each["Kind"], each["Protocol"]) for each in streams],
                         [("web", "connect-proxy", "delta"), ("web", "connect-proxy", "sotw")])
        self.assertEqual(delta.have, sotw.have)
        dump = self.local.get(f"/v1/agent/connect/xds/{PROXY}")
        for kind, key in (("CDS", "Clusters"), ("EDS", "Endpoints"), ("LDS", "Listeners")):
            self.assertEqual(dump[key], [resource for _, resource in sorted(delta.have[kind].items())])
        self.assertIn("BEGIN CERTIFICATE", str(dump))
        self.assertNotIn("PRIVATE KEY", str(dump))

        for ads in (delta, sotw):
            ads.log.clear()
        self.add_db(2)
        for ads in (delta, sotw):
            self.wait_for(ads, "EDS", "192.0.2.2")
            self.assertEqual([kind for kind, _ in ads.log], ["EDS"])

        again = self.connect()
        for kind in ("CDS", "EDS", "LDS"):
            again.subscribe(kind, initial_resource_versions=delta.versions[kind])
        wait_until("three responses", lambda: len(again.log) == 3)
        self.assertEqual([names for _, names in again.log], [[], [], []])

        self.register({"DestinationName": "cache", "LocalBindPort": 9192})
        self.wait_for(sotw, "LDS", "9192")
        self.register()
        for ads in (delta, sotw):
            wait_until("the upstream's removal", lambda ads=ads: "cache" not in str(
                [ads.have["CDS"], ads.have["LDS"]]))
        self.assertEqual(self.node.stop(), 0)
        self.assertEqual(delta.end()[0], "UNAVAILABLE")

    def test_a_transparent_proxy_among_a_thousand_services(self) -> None:
        def register(number: int, port: int) -> None:
            self.root.put("/v1/catalog/register", {"Node": "many", "Address": "192.0.2.9", "Service": {
                "Service": f"s{number}-proxy", "Kind": "connect-proxy", "Port": port,
                "Proxy": {"DestinationServiceName": f"s{number}"}}})
        self.start()
        self.root.put("/v1/config", {"Kind": "service-defaults", "Name": "web", "Mode": "transparent"})
        for number in range(1000):
            register(number, 21000)
        for name in ("s1", "s500", "s999"):
            self.succeeds(self.root, "intention", "create", "web", name)
        ads = self.synced()
        self.wait_for_status("synced")
        self.assertEqual({name.split(".")[0] for name in ads.have["CDS"]},
                         {"db", "s1", "s500", "s999", "local_app", "original-destination"})
        ads.log.clear()
        for number in (2, 500):
            register(number, 31234)
        self.wait_for(ads, "EDS", "31234")
        self.wait_for_status("synced")
        self.assertEqual([(kind, [name.split(".")[0] for name in names]) for kind, names in ads.log],
                         [("EDS", ["s500"])])

    def test_a_rejection_is_reported_and_holds_back_no_intention(self) -> None:
        self.start(agent=True)
        ads = self.synced()
        ads.rejects, ads.silent = "9192", {"CDS"}
        self.register({"DestinationName": "cache", "LocalBindPort": 9192})
        report, = self.rejections(1)
        self.assertEqual((report["Node"], report["ProxyID"], report["Service"], report["Rejections"]),
                         (self.node.name, PROXY, "web", [{"Type": "LDS", "Message": "no \x1b<b>"}]))
        ads.log.clear()
        self.allow("billing")
        self.wait_for(ads, "LDS", "billing")
        self.assertEqual([len(names) for _, names in ads.log], [1])
        self.assertEqual(self.rejections(1), [report])
        self.assertIn("a proxy rejected its configuration", self.node.log())
        status = self.local.ctl("connect", "status")
        self.assertEqual(status.returncode, 1, status.stderr)
        self.assertRegex(status.stdout, r"web +connect-proxy +delta +rejected(?s:.*)LDS +no \\u001b<b>")
        metrics = self.local.request("GET", "/v1/agent/metrics?format=prometheus").body.decode()
        self.assertIn('konsul_xds_streams{status="rejected"} 1', metrics)

        other = self.client(self.node, service={"db": "write"}, node_prefix={"": "read"})
        self.assertEqual(other.get("/v1/connect/rejections") + other.get("/v1/agent/connect/proxies"), [])
        self.assert_denied(other.request("GET", f"/v1/agent/connect/xds/{PROXY}"))
        for forged in ({"Service": "db"}, {"Rejections": []}, {"Service": "db", "Rejections": []}):
            self.assert_denied(other.request("PUT", "/v1/internal/connect/rejections", report | forged))

        self.register()
        self.rejections(0)
        self.assertNotIn("rejected", self.succeeds(self.local, "connect", "status").lower())
        self.register({"DestinationName": "cache", "LocalBindPort": 9192})
        self.rejections(1)
        ads.close()
        self.rejections(0)

    def test_a_report_ends_with_the_registration(self) -> None:
        self.start()
        ads = self.synced()
        self.register({"DestinationName": "cache", "LocalBindPort": 9192,
                       "Config": {"envoy_cluster_json": json.dumps({"name": "x", "connectTimeout": 5})}})
        rejection, = self.rejections(1)[0]["Rejections"]
        self.assertEqual(rejection["Type"], "config")
        self.assertIn("connect_timeout: expected a duration", rejection["Message"])
        self.local.put("/v1/agent/service/deregister/web")
        self.assertEqual(ads.end()[0], "NOT_FOUND")
        self.rejections(0)

    def test_a_token_gets_only_its_own_proxy(self) -> None:
        self.start()
        owner = self.synced()
        reader = self.client(self.node, service_prefix={"": "read"}, node_prefix={"": "read"}).secret
        for token in ("", "no-such-token", reader, self.identity("db")["SecretID"]):
            for node in ({}, {"id": "web", "user_agent_name": "gRPC Python"}):
                with self.subTest(token=token, node=node):
                    ads = self.connect(token=token, **node).subscribe_all()
                    wait_until("a result", lambda ads=ads: ads.call.done() or len(ads.log) == 5)
                    self.assertEqual(ads.have["SDS"], {})
                    if not node:
                        self.assertEqual((ads.end()[0], ads.log), ("PERMISSION_DENIED", []))
        foreign = self.connect(metadata={"partition": "team-a"}).subscribe("SDS")
        self.assertEqual(foreign.end()[0], "INVALID_ARGUMENT")
        self.assertEqual(self.connect(id="other").subscribe("SDS").end()[0], "NOT_FOUND")
        self.root.revoke(self.token)
        self.assertEqual(owner.end()[0], "PERMISSION_DENIED")
        self.local.set_agent_token("default", self.identity("web")["SecretID"])
        self.wait_for(self.connect(token="").subscribe("SDS"), "SDS", "PRIVATE KEY")

    def test_a_proxyless_client_names_its_listeners(self) -> None:
        self.start()
        ads = self.connect(delta=False, token="", id="unregistered", user_agent_name="gRPC Go",
                           metadata={"x-consul-token": self.token["SecretID"]})
        self.wait_for(ads.subscribe("LDS", "db"), "LDS", "api_listener")
        self.assertEqual(ads.log, [("LDS", ["db"])])

    def test_a_reader_cannot_speak_for_a_proxy_or_service(self) -> None:
        self.start()
        reader = self.client(self.node, service_prefix={"": "read"}, node_prefix={"": "read"}).secret
        ads = self.connect(token=reader, user_agent_name="gRPC Go").subscribe("LDS", "db")
        self.assertEqual(ads.end()[0], "FAILED_PRECONDITION")
        ads = self.connect(token=reader, id="web", user_agent_name="gRPC Go")
        ads.rejects = "api_listener"
        ads.subscribe("LDS", "db")
        self.wait_for_status("rejected")
        # Reports are written in the order of their IDs, so a forged one would come before this one.
        proxy = self.connect()
        proxy.rejects = "public_listener"
        proxy.subscribe("LDS")
        self.assertEqual([each["ProxyID"] for each in self.rejections(1)], [PROXY])

    def test_clients_without_a_token_share_a_budget(self) -> None:
        self.start()
        proxy = self.synced()
        channel = grpc.insecure_channel(f"{self.node.host}:{PORT}")

        def guest() -> Any:
            return self.connect(token="", channel=channel, id="", user_agent_name="gRPC Go")

        names = [f"{number:01000}" for number in range(3500)]
        greedy = guest().subscribe("CDS", *names).subscribe("RDS", *names)
        self.assertIn("at most 8388608 bytes", greedy.end()[1])
        small = guest().subscribe("LDS", "db")
        large = [guest().subscribe("LDS", *map(str, range(1000))) for _ in range(6)]
        wait_until("two evictions", lambda: sum(each.call.done() for each in large) == 2)
        self.assertEqual({each.end()[0] for each in large if each.call.done()}, {"RESOURCE_EXHAUSTED"})
        self.add_db(2)
        self.wait_for(proxy, "EDS", "192.0.2.2")
        self.assertFalse(small.call.done())

    def test_a_proxy_displaces_an_idle_stream_at_the_limit(self) -> None:
        self.start()
        for _ in range(128):
            idle = raw_ads.RawAds((self.node.host, PORT), "", requests=False)
            self.addCleanup(idle.socket.close)
            idle.socket.sendall(b"".join(map(idle.open, range(3, 256, 2))))
        wait_until("all streams", lambda: b'konsul_xds_streams{status="waiting"} 16384' in self.root.request(
            "GET", "/v1/agent/metrics?format=prometheus").body)
        self.synced()

    def test_one_namespace_cannot_have_all_streams(self) -> None:
        self.start()
        wait_until("the namespace", lambda: self.root.put("/v1/namespace", {"Name": "team"}))
        self.local.put("/v1/agent/service/register?ns=team",
                       {"Name": "web", "Port": 81, "Connect": {"SidecarService": {}}})
        team = self.root.put("/v1/acl/token?ns=team", {"ServiceIdentities": [{"ServiceName": "web"}]})
        first = raw_ads.field(1, raw_ads.field(1, PROXY.encode())) + raw_ads.field(2, raw_ads.URLS[0])
        for _ in range(128):
            greedy = raw_ads.RawAds((self.node.host, PORT), PROXY, self.token["SecretID"], window=0)
            self.addCleanup(greedy.socket.close)
            greedy.socket.sendall(b"".join(
                greedy.open(stream) + raw_ads.request(first, stream) for stream in range(3, 256, 2)))
        wait_until("all streams", lambda: b'konsul_xds_streams{status="pending"} 16384' in self.root.request(
            "GET", "/v1/agent/metrics?format=prometheus").body)
        self.assertIn("at most 16384 xDS streams", self.connect().subscribe("CDS").end()[1])
        other = self.connect(token=team["SecretID"], metadata={"namespace": "team"})
        self.wait_for(other.subscribe("CDS"), "CDS", "local_app")

    def test_a_stalled_proxy_delays_nobody_and_gets_the_latest_state(self) -> None:
        self.start()
        stalled = raw_ads.RawAds((self.node.host, PORT), PROXY, self.token["SecretID"], window=0)
        self.addCleanup(stalled.socket.close)
        ads = self.synced()
        for number in range(2, 100):
            self.add_db(number)
            self.wait_for(ads, "EDS", f"'192.0.2.{number}'")
        stalled.socket.sendall(raw_ads.frame(raw_ads.WINDOW_UPDATE, 0, 1, struct.pack(">I", raw_ads.WINDOW)))
        responses: list[bytes] = []
        while not any(b"192.0.2.99" in each for each in responses):
            responses += stalled.receive()
            self.assertFalse(stalled.ended)
        self.assertLess(len(responses), 50)

    def test_bad_requests_end_only_their_stream(self) -> None:
        self.start()
        channel = grpc.insecure_channel(f"{self.node.host}:{PORT}")
        ads = self.connect(channel=channel).subscribe("EDS")
        method = raw_ads.METHOD.decode()
        for path, message, code, options in (
                ("/grpc.health.v1.Health/Check", b"", "UNIMPLEMENTED", {}),
                (method, b"\x0a\x7f", "INVALID_ARGUMENT", {}), (method, b"", "INVALID_ARGUMENT", {}),
                (method, b"\x1a\x00" * 10_001, "RESOURCE_EXHAUSTED", {}),
                (method, bytes(5 << 20), "RESOURCE_EXHAUSTED", {}),
                (method, bytes(1000), "UNIMPLEMENTED", {"compression": grpc.Compression.Gzip})):
            with self.subTest(path=path, message=message[:4]), self.assertRaises(grpc.RpcError) as raised:
                list(channel.stream_stream(path)(iter([message]), timeout=DEADLINE, **options))
            self.assertEqual(raised.exception.code().name, code, raised.exception.details())
        self.add_db(2)
        self.wait_for(ads, "EDS", "192.0.2.2")
        ads.requests.put(None)
        self.assertEqual(ads.end()[0], "OK")

    def test_tls(self) -> None:
        authority = Authority(pathlib.Path(self.directory))
        files = authority.files(authority.issue("server", "127.0.0.1"))
        self.start(ports={"grpc_tls": TLS_PORT}, tls={"grpc": files})
        credentials = grpc.ssl_channel_credentials(pathlib.Path(files["ca_file"]).read_bytes())
        channel = grpc.secure_channel(f"{self.node.host}:{TLS_PORT}", credentials,
                                      [("grpc.ssl_target_name_override", "server.dc1.consul")])
        self.wait_for(self.connect(channel=channel).subscribe("SDS"), "SDS", "PRIVATE KEY")
        plain = self.connect(channel=grpc.insecure_channel(f"{self.node.host}:{TLS_PORT}"))
        self.assertEqual(plain.subscribe("SDS").end()[0], "UNAVAILABLE")

    def connect_envoy(self, *flags: str) -> str:
        """The warnings of `connect envoy`, which must succeed, with a service identity's token."""
        done = Client(self.node, self.token["SecretID"]).ctl(
            "connect", "envoy", "-sidecar-for=web", "-envoy-binary=true", *flags)
        self.assertEqual(done.returncode, 0, done.stderr)
        return str(done.stderr)

    def test_connect_envoy_warns_of_an_unusable_port(self) -> None:
        authority, other = Authority(self.directory), Authority(self.directory)
        pair = authority.issue("server")
        self.start(ports={"grpc_tls": TLS_PORT}, tls={"grpc": authority.files(pair)})
        self.assertRegex(self.connect_envoy(), f"agent:read; assuming {PORT}.*\n.*Nothing accepts .*:{PORT}")
        self.assertRegex(self.connect_envoy("-bootstrap"), f"^Warning: .*assuming {PORT}.*\n$")

        address = f"-grpc-addr=https://{self.node.host}:{TLS_PORT}"
        name = "-tls-server-name=server.dc1.consul"
        trust, distrust = f"-grpc-ca-file={authority.file}", f"-grpc-ca-file={other.file}"
        self.assertEqual(self.connect_envoy(address, trust, name), "")
        self.assertEqual(self.connect_envoy(address, distrust, name, "-bootstrap"), "")
        self.assertNotIn("handshake failed", self.node.log())
        self.assertRegex(self.connect_envoy(address, distrust, name), "TLS handshake .* not trusted")
        wait_until("the log entry", lambda: "handshake failed on the gRPC listener" in self.node.log())
        self.assertIn(f"not for {self.node.host}", self.connect_envoy(address, trust))

    def test_connect_envoy_checks_no_name_on_a_socket(self) -> None:
        authority = Authority(pathlib.Path(self.directory))
        pair, context = authority.issue("server"), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(pair.cert, pair.key)
        self.start()
        path = f"{self.directory}/xds.sock"
        server = self.enterContext(socketserver.UnixStreamServer(path, socketserver.BaseRequestHandler))
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.05,)).start()
        self.addCleanup(server.shutdown)
        flags = (f"-grpc-addr=unix://{path}", f"-grpc-ca-file={authority.file}")
        self.assertEqual(self.connect_envoy(*flags), "")
        self.assertIn("not for other", self.connect_envoy(*flags, "-tls-server-name=other"))


if __name__ == "__main__":
    if not HAS_GRPC and (python := shutil.which("xds-python")):
        os.execv(python, [python, *sys.argv])
    unittest.main()
