"""The real Envoy between namespaces, with default-deny ACLs and a second datacenter."""

import unittest

from envoy_support import PORTS, EnvoyTest

# isort: split
from envoy_mesh import PROXY_PORT, fetch
from federated import acls


def to(name, namespace, **fields):
    return {"DestinationName": name, "DestinationNamespace": namespace, **fields}


def source(namespace, name, action="allow"):
    return {"Namespace": namespace, "Name": name, "Action": action}


class Namespaces(EnvoyTest):
    def setUp(self):
        super().setUp()
        self.one, self.two = map(self.mesh, self.federation(ports=PORTS, **acls()))
        self.one.agent.policy(
            'namespace_prefix "" { service_prefix "" { policy = "read" } '
            'node_prefix "" { policy = "read" } }',
            "discovery",
        )
        for name in ("shop", "pay"):
            self.one.agent.put(
                "/v1/namespace", {"Name": name, "ACLs": {"PolicyDefaults": [{"Name": "discovery"}]}}
            )

    def member(self, mesh, namespace, name, **fields):
        """Only its token tells the sidecar its namespace."""
        token = self.one.agent.put(
            f"/v1/acl/token?ns={namespace}", {"ServiceIdentities": [{"ServiceName": name}]}
        )["SecretID"]
        self.gets(200, lambda: mesh.agent.via(secret=token).request("GET", "/v1/catalog/services"))
        return self.service(mesh, name, f"{namespace}-{name}", token=token, Namespace=namespace, **fields)

    def gateway(self, mesh, kind, *flags):
        return mesh.envoy(
            kind,
            f"-gateway={kind}",
            f"-service={kind}",
            "-register",
            f"-address={mesh.host(kind)}:{PROXY_PORT}",
            *flags,
        )

    def test_equal_names_are_different_services(self):
        one = self.one
        for namespace in ("shop", "pay"):
            self.member(one, namespace, "db")
        shop = self.member(one, "shop", "web", upstreams=("db", to("db", "pay")))
        pay = self.member(one, "pay", "web", upstreams=("db", to("db", "shop")))
        one.write("service-intentions", "*", Namespace="shop", Sources=[{"Name": "*", "Action": "allow"}])
        self.reaches("shop-db", shop.upstream)
        for protocol, denied in (("tcp", None), ("http", 403)):
            one.write("proxy-defaults", "global", Config={"protocol": protocol})
            one.write("service-intentions", "db", Namespace="pay", Sources=[source("pay", "web")])
            self.reaches("pay-db", pay.upstream)
            self.gets(denied, lambda: shop.upstream(1))
            self.gets(denied, lambda: pay.upstream(1))
            one.write(
                "service-intentions",
                "db",
                Namespace="pay",
                Sources=[source("*", "*"), source("pay", "web", "deny")],
            )
            self.reaches("pay-db", lambda: shop.upstream(1))
            self.gets(denied, pay.upstream)
        one.agent.call("DELETE", "/v1/namespace/pay")
        self.gets(503, lambda: shop.upstream(1))

    def test_gateways(self):
        one, two = self.one, self.two
        one.write("proxy-defaults", "global", Config={"protocol": "http"}, MeshGateway={"Mode": "remote"})
        one.write("service-intentions", "*", Namespace="*", Sources=[source("*", "*")])
        one.write("terminating-gateway", "terminating", Services=[{"Name": "*", "Namespace": "pay"}])
        one.write(
            "ingress-gateway",
            "ingress",
            Listeners=[{"Port": 18200, "Protocol": "http", "Services": [{"Name": "*", "Namespace": "shop"}]}],
        )
        one.write("api-gateway", "api", Namespace="pay", Listeners=[{"Port": 18200, "Protocol": "http"}])
        one.write(
            "http-route",
            "web",
            Namespace="shop",
            Parents=[{"Name": "api", "Namespace": "pay"}],
            Rules=[{"Services": [{"Name": "web"}]}],
        )
        one.write(
            "service-resolver",
            "db",
            Namespace="shop",
            Failover={"*": {"Namespace": "pay", "Datacenters": ["dc2"]}},
        )
        self.member(two, "pay", "db")
        self.gateway(two, "mesh")
        for mesh, name in ((one, "near"), (two, "far")):
            mesh.register("bank", name, Namespace="pay")
            self.app(mesh, name)
            self.gateway(mesh, "terminating")
        ingress, api = self.gateway(one, "ingress"), self.gateway(one, "api", "-namespace=pay")
        web = self.member(
            one, "shop", "web", upstreams=("db", to("bank", "pay"), to("bank", "pay", Datacenter="dc2"))
        )
        self.reaches("pay-db", web.upstream)
        self.reaches("near", lambda: web.upstream(1))
        self.reaches("shop-web", lambda: fetch(ingress.host, 18200, Host="web.ingress.shop.ns.consul"))
        self.reaches("shop-web", lambda: fetch(api.host, 18200))
        self.reaches("far", lambda: web.upstream(2))


if __name__ == "__main__":
    unittest.main()
