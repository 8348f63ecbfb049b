"""`konsulctl connect proxy`: rotation, outages, load balancing, identities, limits and flags."""

import collections
import concurrent.futures
import functools
import select
import socket
import ssl
import subprocess
import threading
import unittest

from acl_support import Client
from federated import FederationTest
from harness import DEADLINE, quietly, wait_until
from sidecars import Address, SidecarTest, call, greeting

DB = {"DestinationName": "db"}


class OneDatacenter(SidecarTest):
    def setUp(self) -> None:
        super().setUp()
        self.api = Client(self.single("-raft-multiplier=1"))

    def web(self, **upstream: object) -> Address:
        _, address = self.register(self.api, "web", upstreams=[{**DB, **upstream}])
        self.outbound = self.proxy(self.api, "-sidecar-for", "web")
        return address

    def test_root_rotation_under_load(self) -> None:
        inbound = self.sidecar(self.api, "db")
        upstream = self.web()
        self.wait_for(upstream, "db")
        kept = self.connect(upstream)
        self.assertEqual(greeting(kept), "db")
        done = threading.Event()

        def load() -> collections.Counter[str]:
            seen: collections.Counter[str] = collections.Counter()
            while not done.wait(0.005):
                seen[call(upstream)] += 1
            return seen
        with concurrent.futures.ThreadPoolExecutor() as pool:
            loads = [pool.submit(load) for _ in range(3)]
            try:
                for count, bits in ((2, 384), (3, 256)):
                    self.rotate(self.api, bits)
                    for proxy in (inbound, self.outbound):
                        proxy.wait_for_log("loaded certificate", count)
            finally:
                done.set()
        for each in loads:
            self.assertEqual(set(each.result()), {"db"}, self.outbound.log())
        kept.sendall(b"still\n")
        self.assertEqual(greeting(kept), "still")

    def test_traffic_continues_until_the_agent_is_back(self) -> None:
        inbound = self.sidecar(self.api, "db")
        upstream = self.web()
        self.wait_for(upstream, "db")
        self.api.node.kill()
        inbound.wait_for_log("incomplete or outdated")
        self.assertEqual(call(upstream), "db")
        self.start_single(self.api.node)
        self.intend(self.api, "web", "db", "deny")
        self.wait_for(upstream, "")

    def test_weights_retries_splits_and_failover(self) -> None:
        one = self.sidecar(self.api, "db", "one", Meta={"v": "1"}, Weights={"Passing": 9, "Warning": 1})
        two = self.sidecar(self.api, "db", "two", Meta={"v": "2"})
        self.sidecar(self.api, "spare")
        upstream = self.web()
        self.wait_for(upstream, "two")
        self.assertIn(sum(call(upstream) == "two" for _ in range(300)), range(5, 70))

        self.configure(self.api, "proxy-defaults", "global", Config={"protocol": "http"})
        self.configure(self.api, "service-resolver", "db", Failover={"*": {"Service": "spare"}}, Subsets={
            f"v{n}": {"Filter": f'Service.Meta.v == "{n}"'} for n in (1, 2)})
        self.configure(self.api, "service-splitter", "db", Splits=[
            {"Weight": 0, "ServiceSubset": "v1"}, {"Weight": 100, "ServiceSubset": "v2"}])
        wait_until("the split", lambda: all(call(upstream) == "two" for _ in range(20)))
        self.api.call("DELETE", "/v1/config/service-splitter/db")
        self.wait_for(upstream, "one")

        one.kill()  # the catalog still lists it as healthy
        self.assertEqual({call(upstream) for _ in range(20)}, {"two"})
        two.kill()
        self.assertEqual(call(upstream), "spare")

    def test_peers_must_prove_their_identity(self) -> None:
        (host, port), = self.register(self.api, "other")
        inbound = self.proxy(self.api, "-sidecar-for", "other")
        self.api.put("/v1/agent/service/register", {
            "Kind": "connect-proxy", "Name": "impostor", "Address": host, "Port": port,
            "Proxy": {"DestinationServiceName": "db"}})
        upstream = self.web()
        wait_until("the refusal", lambda: call(upstream) or "is other in dc1, not db" in self.outbound.log())
        self.assertEqual(call(upstream), "")

        foreign = Client(self.single("-raft-multiplier=1")).get("/v1/agent/connect/ca/leaf/web")
        for pem, reason in (("", "did not return a certificate"),
                            (foreign["CertPEM"] + foreign["PrivateKeyPEM"], "certificate is not valid")):
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
            if pem:
                context.load_cert_chain(self.file("foreign.pem", pem))
            with context.wrap_socket(self.connect((host, port))) as secured:
                self.assertRaises(OSError, secured.recv, 1)
            inbound.wait_for_log(reason)

    def test_http_permissions_deny(self) -> None:
        inbound = self.sidecar(self.api, "db")
        upstream = self.web()
        self.wait_for(upstream, "db")
        self.configure(self.api, "service-defaults", "db", Protocol="http")
        self.configure(self.api, "service-intentions", "db", Sources=[
            {"Name": "web", "Permissions": [{"Action": "allow", "HTTP": {"PathPrefix": "/"}}]}])
        self.wait_for(upstream, "")
        inbound.wait_for_log("HTTP permissions need Envoy")

    def test_jwt_requirements_deny_and_rate_limits_are_reported(self) -> None:
        self.sidecar(self.api, "db")
        upstream = self.web()
        self.configure(self.api, "service-defaults", "db", Protocol="http",
                       RateLimits={"InstanceLevel": {"RequestsPerSecond": 1}})
        wait_until("the report", lambda: "RateLimits need" in str(self.api.get("/v1/connect/rejections")))
        self.assertRegex(self.api.ctl("connect", "status").stdout, "db-sidecar-proxy .* built-in +rejected")
        self.wait_for(upstream, "db")
        kept = self.connect(upstream)
        self.assertEqual(greeting(kept), "db")
        self.configure(self.api, "jwt-provider", "idp", JSONWebKeySet={"Local": {"Filename": "/keys.json"}})
        self.configure(self.api, "service-intentions", "db", JWT={"Providers": [{"Name": "idp"}]},
                       Sources=[{"Name": "web", "Action": "allow"}])
        self.assertEqual((greeting(kept), call(upstream)), ("", ""))
        self.assertRegex(self.api.ctl("intention", "explain", "web", "db").stdout,
                         "(?s)cannot reach.*valid JWT from idp.*Blocked: .*JWT requirements need Envoy")

    def test_a_namesake_in_another_namespace_is_denied(self) -> None:
        self.api.put("/v1/namespace", {"Name": "team"})
        host, port = self.application(self.api, "db")
        inbound = self.proxy(self.api, "-namespace=team", "-service=db", f"-service-addr={host}:{port}",
                             "-register", f"-listen={host}:{self.address(self.api)[1]}")
        own = self.address(self.api)
        self.proxy(self.api, "-namespace=team", "-service=web", f"-upstream=db:{host}:{own[1]}")
        namesake = self.web(DestinationNamespace="team")
        self.wait_for(namesake, "db")
        self.succeeds(self.api, "intention", "create", "-namespace=team", "web", "db")
        self.succeeds(self.api, "intention", "create", "-deny", "*/*", "team/db")
        self.wait_for(namesake, "")
        inbound.wait_for_log("web => team/db is denied by the intention */*")
        self.wait_for(own, "db")
        fix = self.api.ctl("intention", "explain", "default/web", "team/db").stdout.split("$ konsulctl ")[1]
        self.succeeds(self.api, *fix.splitlines()[0].split(), "-namespace=team")
        self.wait_for(namesake, "db")

    def test_a_peered_cluster_vouches_only_for_itself(self) -> None:
        def openssl(words: str) -> str:
            return subprocess.check_output(["openssl", *words.split()], text=True)
        other = Client(self.single("-raft-multiplier=1"))
        key = openssl("ecparam -genkey -noout -name prime256v1")
        wait_until("the CA", lambda: other.get("/v1/connect/ca/roots")["Roots"])
        other.put("/v1/connect/ca/configuration", {"Provider": "consul", "Config": {"PrivateKey": key}})
        token = self.api.call("POST", "/v1/peering/token", {"PeerName": "west"})
        other.call("POST", "/v1/peering/establish", {"PeerName": "east", **token})
        self.configure(self.api, "exported-services", "default",
                       Services=[{"Name": "db", "Consumers": [{"Peer": "west"}]}])
        public, = self.register(self.api, "db")
        self.proxy(self.api, "-sidecar-for", "db")
        _, upstream = self.register(other, "web", upstreams=[{**DB, "DestinationPeer": "east"}])
        self.proxy(other, "-sidecar-for", "web")
        self.wait_for(upstream, "db")
        for action, expected in (("deny", ""), ("allow", "db")):  # a local * restricts peers, too
            self.intend(self.api, "*", "db", action)
            self.wait_for(upstream, expected)
        self.succeeds(self.api, "intention", "create", "web", "db")
        self.succeeds(self.api, "intention", "create", "-deny", "peer:west/*", "db")
        self.wait_for(upstream, "")
        self.succeeds(self.api, "intention", "create", "-replace", "peer:west/*", "db")
        self.wait_for(upstream, "db")
        self.succeeds(self.api, "intention", "explain", "peer:west/web", "db")
        wait_until("the report", lambda: other.get("/v1/connect/rejections?all"))
        self.assertEqual(other.get("/v1/connect/rejections?all=false"), [])
        self.succeeds(other, "troubleshoot", "proxy", "-upstream=peer:east/db")

        root, = (each["RootCert"] for each in other.get("/v1/connect/ca/roots")["Roots"] if each["Active"])
        pem = self.file("root.pem", root + key)
        for cluster, expected in ((other, "db"), (self.api, "")):
            uri = cluster.get("/v1/agent/connect/ca/leaf/web")["ServiceURI"]
            leaf = openssl(f"req -x509 -config /dev/null -subj /CN=web -key {pem} -CA {pem} "
                           f"-addext subjectAltName=URI:{uri}")
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
            context.load_cert_chain(self.file("leaf.pem", leaf + key))
            with context.wrap_socket(self.connect(public)) as secured:
                self.assertEqual(quietly(functools.partial(greeting, secured)) or "", expected)

        self.api.call("DELETE", "/v1/config/exported-services/default")
        self.wait_for(upstream, "")
        self.assertIn("not exported", self.api.ctl("intention", "explain", "peer:west/web", "db").stdout)

    def test_back_pressure_and_the_connection_limit(self) -> None:
        self.sidecar(self.api, "db")
        upstream = self.web(Config={"limits": {"max_connections": 2}})
        self.wait_for(upstream, "db")
        stalled, block, sent = self.connect(upstream), bytes(range(256)) * 256, 0
        self.assertEqual(greeting(stalled), "db")
        while select.select([], [stalled], [], 1)[1]:
            sent += stalled.send(block[sent % 256:])
            self.assertLess(sent, 256 << 20, "the proxies buffer without a limit")
        second = self.connect(upstream)
        self.assertEqual(greeting(second), "db")
        self.assertEqual(call(upstream), "")
        self.outbound.wait_for_log("connection limit")
        stalled.shutdown(socket.SHUT_WR)
        with stalled.makefile("rb") as received:
            self.assertTrue(received.read() == (block * (sent // len(block) + 1))[:sent] + b"end")

    def test_flags_register_a_proxy_and_reach_a_prepared_query(self) -> None:
        host, port = self.application(self.api, "db")
        inbound = self.proxy(self.api, "-service=db", f"-service-addr={host}:{port}", "-register",
                             f"-listen={host}:{self.address(self.api)[1]}", "-log-level=DEBUG")
        wait_until("the registration", lambda: self.api.get("/v1/health/connect/db?passing"))
        self.api.call("POST", "/v1/query", {"Name": "any", "Service": {"Service": "db"}})
        plain, query = self.address(self.api), self.address(self.api)
        self.proxy(self.api, "-service=web", f"-upstream=db:{host}:{plain[1]}",
                   f"-upstream=any.query:{host}:{query[1]}")
        self.wait_for(plain, "db")
        self.wait_for(query, "db")
        inbound.process.terminate()
        self.assertEqual(inbound.process.wait(DEADLINE), 0)
        self.assertEqual(self.api.get("/v1/agent/services"), {})

        for flags, code, text in (
                ([], 2, "is required"), (["-service=a", "-proxy-id=b"], 2, "exclude each other"),
                (["-service=a", "-upstream=b"], 2, "NAME:PORT"),
                (["-service=a", "-upstream=b:70000"], 2, "1 to 65535"),
                (["-proxy-id=a", "-upstream=b:1"], 2, "needs -service"),
                (["-service=a", f"-upstream=b:{host}:{plain[1]}"], 1, "already in use"),
                (["-sidecar-for=a"], 1, "No sidecar proxy"), (["-proxy-id=a"], 1, "not registered")):
            with self.subTest(flags=flags):
                done = self.api.ctl("connect", "proxy", *flags)
                self.assertEqual(done.returncode, code, done.stderr)
                self.assertIn(text, done.stderr)

    def test_a_changed_registration_takes_effect(self) -> None:
        self.sidecar(self.api, "db")
        before = self.web()
        self.wait_for(before, "db")
        kept = self.connect(before)
        self.assertEqual(greeting(kept), "db")
        _, after = self.register(self.api, "web", upstreams=[DB])
        self.wait_for(after, "db")
        self.assertRaises(ConnectionRefusedError, call, before)
        kept.sendall(b"still\n")
        self.assertEqual(greeting(kept), "still")
        self.api.put("/v1/agent/service/deregister/web-sidecar-proxy")
        self.assertEqual(greeting(kept), "")
        _, again = self.register(self.api, "web", upstreams=[DB])
        self.wait_for(again, "db")


class Acls(SidecarTest):
    def test_a_revoked_token_stops_the_proxy(self) -> None:
        server = self.secured()
        db = self.identity(self.root, server, "db")
        public, = self.register(db, "db")
        inbound = self.proxy(db, "-sidecar-for", "db")
        self.root.revoke(db.issued)
        inbound.wait_for_log("not serving")
        self.assertRaises(ConnectionRefusedError, call, public)


class SharedLists(SidecarTest):
    def test_waiting_tokens_get_only_their_own_view(self) -> None:
        server = self.secured()
        self.register(self.root, "db", "one")
        nodes = {"": "read"}
        clients = [(self.identity(self.root, server, "web"), 2), (self.root, 2),
                   (self.client(server, service_prefix={"": "read"}), 0),
                   (self.client(server, service_prefix={"": "read", "db-": "deny"}, node_prefix=nodes), 0),
                   (self.client(server, service_prefix={"db": "read"}, node_prefix=nodes), 2)]
        self.register(self.root, "db", "two")
        target = "/v1/health/connect/db?index=1"
        wait_until("both instances", lambda: len(self.root.get(target)) == 2)
        for client, count in clients * 2:
            self.assertEqual(len(client.get(target)), count)


class TwoDatacenters(SidecarTest, FederationTest):
    def test_failover_directly_and_through_a_gateway(self) -> None:
        one, two = self.federation(primary_datacenter="dc1")
        remote, = self.register(two, "db", "remote")
        self.proxy(two, "-sidecar-for", "remote")
        self.configure(one, "service-resolver", "db", Failover={"*": {"Datacenters": ["dc9", "dc2"]}})
        hellos = []

        def forward(client: socket.socket) -> None:
            with socket.create_connection(remote) as server:
                hellos.append(client.recv(4096, socket.MSG_PEEK))
                while data := (ready := select.select([client, server], [], [])[0][0]).recv(4096):
                    (server if ready is client else client).sendall(data)
        host, port = self.serve(two, forward)
        two.put("/v1/agent/service/register", {
            "Kind": "mesh-gateway", "Name": "gateway", "Port": 1,
            "TaggedAddresses": {"wan": {"Address": host, "Port": port}}})
        upstreams = [DB, {**DB, "Datacenter": "dc2", "MeshGateway": {"Mode": "remote"}}]
        _, direct, gated = self.register(one, "web", upstreams=upstreams)
        self.proxy(one, "-sidecar-for", "web")
        self.wait_for(direct, "remote")
        self.assertEqual(hellos, [])
        self.wait_for(gated, "remote")
        self.assertIn(b"db.default.dc2.internal.", hellos[-1])
        self.sidecar(one, "db", "local")
        self.wait_for(direct, "local")


if __name__ == "__main__":
    unittest.main()
