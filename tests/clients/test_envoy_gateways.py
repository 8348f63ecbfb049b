"""The real Envoy as a mesh, ingress and terminating gateway."""

import contextlib
import http.client
import socket
import ssl
import unittest

from envoy_support import PORTS, EnvoyTest

# isort: split
from envoy_mesh import APP_PORT, PROXY_PORT, Mesh, Proxy, fetch
from harness import Reply, wait_until
from secured import Authority, configure


def register_gateway(mesh: Mesh, kind: str, *flags: str) -> Proxy:
    return mesh.envoy(kind, f"-gateway={kind}", "-register", f"-address={mesh.host(kind)}:{PROXY_PORT}",
                      *flags)


class Gateways(EnvoyTest):
    def test_failover_through_mesh_gateways(self) -> None:
        one, two = map(self.mesh, self.federation(ports=PORTS, primary_datacenter="dc1"))
        one.write("proxy-defaults", "global", MeshGateway={"Mode": "local"}, Config={
            "envoy_gateway_remote_tcp_enable_keepalive": True, "envoy_gateway_remote_tcp_keepalive_time": 30})
        one.write("service-resolver", "Db", Failover={"*": {"Datacenters": ["dc2"]}})
        near = register_gateway(one, "mesh")
        wan = f"{two.host('wan')}:{PROXY_PORT}"
        far = register_gateway(two, "mesh", f"-wan-address={wan}", f"-bind-address=wan={wan}",
                               "-xds-protocol=sotw")
        self.service(one, "Db", "db1")
        self.service(two, "Db", "db2")
        web = self.service(one, "web", upstreams=(
            "Db", {"DestinationName": "Db", "Datacenter": "dc2", "MeshGateway": {"Mode": "remote"}}))

        def connections(gateway: Proxy) -> int:
            return sum(gateway.stats("^cluster.*internal.*upstream_cx_total").values())

        self.reaches("db2", lambda: web.upstream(1))
        self.assertEqual((connections(near), connections(far) > 0), (0, True))
        self.assertEqual({web.upstream().json()["name"] for _ in range(20)}, {"db1"})
        one.agent.put("/v1/agent/service/maintenance/db1-sidecar-proxy?enable=true")
        self.reaches("db2", web.upstream)
        self.assertGreater(connections(near), 0)
        one.agent.put("/v1/agent/service/maintenance/db1-sidecar-proxy?enable=false")
        self.reaches("db1", web.upstream)
        one.intentions("Db", web="deny")
        self.gets(None, lambda: web.upstream(1))

        # A server name cannot select a cluster of the gateway's bootstrap.
        before = near.stats("local_agent.upstream_cx_total")
        with socket.create_connection((near.host, PROXY_PORT), 10) as connection, self.assertRaises(OSError):
            ssl.create_default_context().wrap_socket(connection, server_hostname="local_agent")
        self.assertEqual(near.stats("local_agent.upstream_cx_total"), before)

    def test_subsets_behind_a_terminating_gateway_and_large_headers(self) -> None:
        mesh = self.mesh(self.datacenter("dc1", ports=PORTS))
        mesh.write("proxy-defaults", "global", Config={"protocol": "http", "max_request_headers_kb": 96})
        for version in "12":
            mesh.register("till", f"till-{version}", Meta={"version": version})
            self.app(mesh, f"till-{version}")
        mesh.write("terminating-gateway", "exit", Services=[{"Name": "till"}])
        mesh.register("exit", Kind="terminating-gateway", Port=APP_PORT)
        mesh.write("service-resolver", "till", DefaultSubset="new", RequestTimeout="-1s",
                   Subsets={"new": {"Filter": "Service.Meta.version == 2"}})
        mesh.envoy("exit", "-gateway=terminating")
        web = self.service(mesh, "web", upstreams=("till",))
        self.reaches("till-2", lambda: web.upstream(one="x" * 35000, two="x" * 35000))
        self.assertEqual({web.upstream().json()["name"] for _ in range(6)}, {"till-2"})
        # The gateway enforces the access rules among the service's extensions.
        script = "function envoy_on_request(h) h:respond({[':status'] = '401'}, 'no') end"
        refuse = {"Name": "builtin/lua", "Required": True}
        refuse["Arguments"] = {"Listener": "inbound", "Script": script}
        mesh.write("service-defaults", "till", EnvoyExtensions=[refuse])
        self.gets(401, web.upstream)
        judge = {"Config": {"HttpService": {"Target": {"Service": {"Name": "judge"}}}}}
        ask = {"Name": "builtin/ext-authz", "Arguments": judge}
        mesh.write("service-defaults", "till", EnvoyExtensions=[ask])
        self.gets(403, web.upstream)

    def test_ingress_and_terminating(self) -> None:
        """Also xDS over TLS. The ingress gateway is the client of the terminating one."""
        authority = Authority(self.directory)
        datacenter = self.datacenter("dc1", start=False)
        pair = authority.issue("server", datacenter.node.host)
        configure(datacenter.node, ports={"grpc_tls": 8503}, tls={"grpc": authority.files(pair)})
        mesh, trust = self.mesh(datacenter.start()), f"-grpc-ca-file={authority.file}"
        for name in ("web", "legacy", "secure", "impostor"):
            mesh.write("service-defaults", name, Protocol="http")
        self.service(mesh, "web", flags=(trust,))
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(pair.cert, pair.key)
        mesh.register("legacy", Address="localhost", Port=self.app(mesh, "legacy", host="127.0.0.1"))
        for name in ("db", "secure", "impostor"):
            mesh.register(name)
            self.app(mesh, name, None if name == "db" else tls)
        mesh.register("exit", Kind="terminating-gateway", Port=APP_PORT)
        terminating = mesh.envoy("exit", "-gateway=terminating", trust)
        ingress = register_gateway(mesh, "ingress", trust)
        terminating.wait_until_ready()  # without a config entry
        self.gets(200, lambda: fetch(ingress.host, PROXY_PORT, "/ready"))

        mesh.write("terminating-gateway", "exit", Services=[
            {"Name": "db"}, {"Name": "legacy"},
            {"Name": "secure", "CAFile": authority.file, "SNI": "server.dc1.consul"},
            {"Name": "impostor", "CAFile": authority.file, "SNI": "bank.example.com"}])
        mesh.write("ingress-gateway", "ingress-gateway", Listeners=[
            {"Port": 18300, "Services": [{"Name": "db"}]},
            {"Port": 18301, "Protocol": "http", "Services": [
                {"Name": name, "MaxConnections": 55} for name in ("legacy", "secure", "impostor")]},
            {"Port": 18303, "Protocol": "http", "Services": [{"Name": "*"}]},
            {"Port": 18302, "Protocol": "http", "TLS": {"Enabled": True}, "Services": [
                {"Name": "web", "Hosts": ["*.example.com"], "RequestHeaders": {"Add": {"X-Via": "edge"}}}]}])

        def through(name: str, path: str = "/") -> Reply:
            return fetch(ingress.host, 18301, path, Host=f"{name}.ingress.consul:18301")

        self.reaches("db", lambda: fetch(ingress.host, 18300))
        self.reaches("web", lambda: fetch(ingress.host, 18303, Host="web.ingress.dc1.consul"))
        self.assertEqual(self.reaches("legacy", lambda: through("legacy"))["headers"]["host"], "localhost")
        self.reaches("secure", lambda: through("secure"))
        wait_until("a refused certificate", lambda: through("impostor").status == 503 and
                   terminating.stats("impostor.*fail_verify_san"))
        self.assertEqual(through("web").status, 404)
        self.assertIn("max_connections::55", ingress.admin("/clusters"))

        roots = datacenter.get("/v1/connect/ca/roots")["Roots"]
        client = ssl.create_default_context(cadata="".join(root["RootCert"] for root in roots))

        def https() -> Reply:
            with contextlib.closing(http.client.HTTPConnection("shop.example.com", 18302)) as connection:
                connection.sock = client.wrap_socket(socket.create_connection((ingress.host, 18302), 10),
                                                     server_hostname=connection.host)
                connection.request("GET", "/")
                response = connection.getresponse()
                return Reply(response.status, response.headers, response.read())
        self.assertEqual(self.reaches("web", https)["headers"]["x-via"], "edge")

        # Each service behind the terminating gateway has its own intentions.
        mesh.intentions("db", {"Name": "ingress-gateway", "Action": "deny"})
        mesh.intentions("legacy", {"Name": "ingress-gateway", "Permissions": [
            {"Action": "deny", "HTTP": {"PathPrefix": "/admin"}}]})
        self.gets(None, lambda: fetch(ingress.host, 18300))
        self.gets(403, lambda: through("legacy", "/x/../admin"))
        self.assertEqual([through("legacy").status, through("secure", "/admin").status], [200, 200])

        # A subset with the server name of another service does not open a way around its deny.
        mesh.register("x.legacy", Port=self.app(mesh, "x.legacy"))
        mesh.write("service-resolver", "legacy", Subsets={"x": {}})
        mesh.intentions("x.legacy", {"Name": "*", "Action": "deny"})
        mesh.write("terminating-gateway", "exit", Services=[{"Name": "legacy"}, {"Name": "x.legacy"}])
        wait_until("its own certificate and intentions", lambda: [
            "leaf:x.legacy" in str(chain)
            for listener in datacenter.get("/v1/agent/connect/xds/exit")["Listeners"]
            for chain in listener["filter_chains"] if "x.legacy." in str(chain["filter_chain_match"])
        ] == [True])

    def test_the_name_of_the_xds_server_is_verified(self) -> None:
        authority = Authority(self.directory)
        datacenter = self.datacenter("dc1", ports={"grpc_tls": 8503},
                                     tls={"grpc": authority.files(authority.issue("server"))})
        mesh, trust = self.mesh(datacenter), f"-grpc-ca-file={authority.file}"
        unnamed = self.service(mesh, "db", flags=(trust,))
        self.faulty.append(unnamed)
        self.service(mesh, "web", flags=(trust, "-tls-server-name=server.dc1.consul")).wait_until_ready()
        wait_until("a refused certificate", lambda: unnamed.stats("local_agent.ssl.fail_verify_san"))
        self.assertEqual([each["Service"] for each in datacenter.get("/v1/agent/connect/proxies")], ["web"])


if __name__ == "__main__":
    unittest.main()
