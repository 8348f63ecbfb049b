"""The real Envoy between two peered clusters that have the same datacenter name."""

import unittest

from envoy_support import PORTS, EnvoyTest

# isort: split
from envoy_mesh import PROXY_PORT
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


if __name__ == "__main__":
    unittest.main()
