"""The real Envoy between two peered clusters that have the same datacenter name."""

import functools
import http.client
import re
import socket
import unittest

from envoy_support import PORTS, EnvoyTest

# isort: split
from envoy_mesh import PROXY_PORT, UPSTREAM_PORT
from federated import acls
from harness import wait_until


class Peers(EnvoyTest):
    def setUp(self):
        super().setUp()
        self.east, self.west = (self.mesh(self.datacenter("dc1", ports=PORTS, **acls())) for _ in range(2))
        token = self.west.agent.call("POST", "/v1/peering/token", {"PeerName": "east"})
        self.east.agent.call("POST", "/v1/peering/establish", {"PeerName": "west", **token})

    def export(self, *names, **fields):
        self.west.write(
            "exported-services",
            "default",
            Services=[{"Name": name, "Consumers": [{"Peer": "east"}], **fields} for name in names],
        )

    def web(self, *upstreams):
        token = self.east.agent.put("/v1/acl/token", {"ServiceIdentities": [{"ServiceName": "web"}]})
        return self.service(self.east, "web", upstreams=upstreams, token=token["SecretID"])

    def test_failover_through_gateways(self):
        east, west = self.east, self.west
        gateways = [
            each.envoy("mesh", "-gateway=mesh", "-register", f"-address={each.host('mesh')}:{PROXY_PORT}")
            for each in (east, west)
        ]
        east.write("service-resolver", "db", Failover={"*": {"Targets": [{"Peer": "west"}]}})
        east.intentions("db", web="allow")
        west.intentions("db", {"Name": "web", "Peer": "east", "Action": "allow"})
        self.export("db")
        self.service(east, "db", "near")
        self.service(west, "db", "far")
        web = self.web("db")
        self.reaches("near", web.upstream)
        east.agent.put("/v1/agent/service/maintenance/near-sidecar-proxy?enable=true")

        def used():
            self.reaches("far", web.upstream)
            return [bool(each.stats("^cluster.*internal.*upstream_cx_total")) for each in gateways]

        wait_until("traffic through the peer's gateway", lambda: used() == [False, True])
        east.write("proxy-defaults", "global", MeshGateway={"Mode": "local"})
        wait_until("traffic through both gateways", lambda: used() == [True, True])
        west.intentions("db", {"Name": "*", "Action": "allow"}, web="allow")  # neither is the peer's
        self.gets(None, web.upstream)
        west.intentions("db", {"Name": "*", "Peer": "east", "Action": "allow"})
        self.reaches("far", web.upstream)
        west.agent.call("DELETE", "/v1/peering/east")
        self.gets(None, web.upstream)
        east.agent.put("/v1/agent/service/maintenance/near-sidecar-proxy?enable=false")
        self.reaches("near", web.upstream)

    def test_the_mode_local_dials_a_peer_without_gateways(self):
        east, west = self.east, self.west
        east.envoy("mesh", "-gateway=mesh", "-register", f"-address={east.host('mesh')}:{PROXY_PORT}")
        east.write("proxy-defaults", "global", MeshGateway={"Mode": "local"})
        west.intentions("db", {"Name": "web", "Peer": "east", "Action": "allow"})
        self.export("db")
        self.service(west, "db")
        self.reaches("db", self.web({"DestinationName": "db", "DestinationPeer": "west"}).upstream)

    def test_http_in_a_namespace_of_the_peer(self):
        east, west = self.east, self.west
        west.agent.put("/v1/namespace", {"Name": "pay"})
        west.write("proxy-defaults", "global", Config={"protocol": "http"})
        west.write(
            "service-intentions",
            "api",
            Namespace="pay",
            Sources=[
                {"Name": "web", "Namespace": "default", "Action": "allow"},
                {
                    "Name": "web",
                    "Namespace": "default",
                    "Peer": "east",
                    "Permissions": [{"Action": "allow", "HTTP": {"Methods": ["GET"]}}],
                },
            ],
        )
        self.export("*", Namespace="pay")
        api = {"DestinationName": "api", "DestinationNamespace": "pay"}
        self.service(west, "api", flags=("-namespace=pay",), Namespace="pay")
        web, local = self.web({**api, "DestinationPeer": "west"}), self.service(west, "web", upstreams=(api,))
        self.reaches("api", web.upstream)
        self.reaches("api", lambda: local.upstream(method="PUT"))
        self.assertEqual(web.upstream(method="PUT").status, 403)
        self.assertEqual(
            len(east.agent.get("/v1/mesh/virtual-address/api?ns=pay&peer=west")["VirtualIPs"]), 2
        )
        # The caller never hears of the unexport, so the destination has to enforce it.
        east.agent.kill()
        self.reaches("api", web.upstream)
        self.export()
        wait_until("a refusal", lambda: web.upstream().status in (403, 503))
        self.reaches("api", local.upstream)

    def test_calls_obey_the_exporters_routing(self):
        east, west = self.east, self.west
        west.write("proxy-defaults", "global", Config={"protocol": "http"})
        subsets = {each: {"Filter": f"Service.Meta.version == {each}"} for each in ("v1", "v2")}
        west.write("service-resolver", "blue", Subsets=subsets, DefaultSubset="v1")
        west.write("service-resolver", "admin", Failover={"*": {"Service": "blue", "ServiceSubset": "v2"}})
        west.write("service-splitter", "api", Splits=[{"Weight": 100, "Service": "blue"}])
        admin = {"Service": "admin", "PrefixRewrite": "/x", "RequestHeaders": {"Set": {"via": "west"}}}
        west.write(
            "service-router",
            "api",
            Routes=[{"Match": {"HTTP": {"PathPrefix": "/admin"}}, "Destination": admin}],
        )
        west.intentions("*", {"Name": "web", "Peer": "east", "Action": "allow"})
        for version in subsets:
            self.service(west, "blue", version, Meta={"version": version})
        self.service(west, "admin")
        self.export("api")
        east.write("service-defaults", "alias", Protocol="http")
        east.write("service-resolver", "alias", Redirect={"Service": "api", "Peer": "west"})
        web = self.web({"DestinationName": "api", "DestinationPeer": "west"}, "alias")

        def obeys(default, routed):
            for number in 0, 1:
                self.reaches(default, functools.partial(web.upstream, number))
                self.assertEqual({web.upstream(number).json()["name"] for _ in range(10)}, {default})
                seen = self.reaches(routed, functools.partial(web.upstream, number, "/admin"))
                self.assertEqual((seen["path"], seen["headers"]["via"]), ("/x", "west"))

        obeys("v1", "admin")
        self.assertEqual(east.agent.get("/v1/catalog/services?peer=west"), {})
        gateway = west.envoy(
            "mesh", "-gateway=mesh", "-register", f"-address={west.host('mesh')}:{PROXY_PORT}"
        )
        wait_until(
            "traffic through the gateway",
            lambda: web.upstream() and gateway.stats("^cluster.v1.blue.*upstream_cx_total"),
        )
        west.write(
            "service-splitter", "api", Splits=[{"Weight": 100, "Service": "blue", "ServiceSubset": "v2"}]
        )
        west.agent.put("/v1/agent/service/maintenance/admin-sidecar-proxy?enable=true")
        obeys("v2", "v2")
        # The caller never hears that these services are no longer reached.
        east.agent.kill()
        self.export("other")
        wait_until("a refusal", lambda: web.upstream().status in (403, 503))

    def test_calls_fail_over_past_a_lost_peer(self):
        east, west = self.east, self.west
        targets = [{"Peer": "west"}, {"Service": "backup"}]
        east.write("service-resolver", "db", Failover={"*": {"Targets": targets}})
        east.intentions("backup", web="allow")
        west.intentions("db", {"Name": "web", "Peer": "east", "Action": "allow"})
        self.export("db")
        far = self.service(west, "db", "far")
        self.service(east, "backup")
        web = self.web("db")
        east.agent.call(
            "POST",
            "/v1/query",
            {"Name": "db", "Service": {"Service": "db", "Failover": {"Targets": targets}}},
        )
        self.reaches("far", web.upstream)

        def probed(status):
            return re.search(f"failover-target~1.*health_flags::{status}", web.admin("/clusters"))

        # Without its servers, the peer's instances are still the right ones.
        west.agent.kill()
        wait_until("a probe", lambda: web.stats("health_check.success"))
        self.assertEqual(web.upstream().json()["name"], "far")
        wait_until("the query", lambda: east.agent.get("/v1/query/db/execute")["Service"] == "backup")
        far.process.kill()
        west.proxies.remove(far)
        wait_until("a failed probe", lambda: probed("/failed_active_hc"))
        self.assertEqual({web.upstream().json()["name"] for _ in range(20)}, {"backup"})

    def test_a_deletion_closes_open_connections(self):
        self.west.intentions("db", {"Name": "web", "Peer": "east", "Action": "allow"})
        self.export("db")
        self.service(self.west, "db")
        web = self.web({"DestinationName": "db", "DestinationPeer": "west"})
        self.reaches("db", web.upstream)
        idle = self.stack.enter_context(socket.create_connection((web.host, UPSTREAM_PORT), 60))
        idle.sendall(b"GET /hang HTTP/1.1\r\n\r\n")
        busy = http.client.HTTPConnection(web.host, UPSTREAM_PORT, timeout=10)
        self.stack.callback(busy.close)

        def call():
            busy.request("GET", "/")
            return busy.getresponse().read()

        call()
        self.east.agent.kill()  # so the former peer keeps its side open
        self.west.agent.call("DELETE", "/v1/peering/east")
        self.gets(None, web.upstream)
        self.assertRaises(ConnectionError, call)
        self.assertEqual(idle.recv(1), b"")


if __name__ == "__main__":
    unittest.main()
