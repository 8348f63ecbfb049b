#!/usr/bin/env python3
"""Kubernetes Services in the catalog, under the chart's RBAC."""

import time
from typing import Any

import declared
import kube
from declared import Json

SYNC = {"konsul.io/sync": "true"}


class ServiceSync(kube.Case):
    konsul: kube.Konsul

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        for namespace in "shop", "blog", "unlisted":
            cls.kube.namespace(namespace)
        cls.konsul = cls.kube.cluster("main", servers=1, serviceSync={"namespaces": ["shop", "blog"]})

    def setUp(self) -> None:
        self.services: set[tuple[str, str]] = set()
        self.before = declared.state(self.konsul)

    def tearDown(self) -> None:
        for name, namespace in self.services:
            if self.kube.get("services", name, namespace):
                self.kube.delete("services", name, namespace)
        kube.wait(lambda: declared.state(self.konsul) == self.before, "removal of all traces")
        super().tearDown()

    def service(self, name: str, annotations: Json, namespace: str = "shop", **spec: Any) -> None:
        self.services.add((name, namespace))
        metadata = {"name": name, "namespace": namespace, "annotations": annotations}
        spec = {"ports": [{"name": "http", "port": 80}]} | spec
        self.kube.apply({"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": spec})

    def slice(
        self, name: str, ready: dict[str, bool | None], namespace: str = "shop", **ports: int
    ) -> None:
        """Creates an EndpointSlice for the Service whose name precedes the last hyphen."""
        labels = {"kubernetes.io/service-name": name.rpartition("-")[0]}
        self.kube.apply(
            {
                "apiVersion": "discovery.k8s.io/v1",
                "kind": "EndpointSlice",
                "metadata": {"name": name, "namespace": namespace, "labels": labels},
                "addressType": "IPv6" if any(":" in address for address in ready) else "IPv4",
                "ports": [{"name": n, "port": p} for n, p in (ports or {"http": 8080}).items()],
                "endpoints": [
                    {"addresses": [address], "conditions": {} if up is None else {"ready": up}}
                    for address, up in ready.items()
                ],
            }
        )

    def instances(self, name: str) -> list[str]:
        return sorted(
            f"{each['Service']['Address']}:{each['Service']['Port']}"
            + "".join(f" {check['Status']}" for check in each["Checks"])
            for each in self.konsul.request("GET", f"/v1/health/service/{name}")
        )

    def expect(self, name: str, *instances: str) -> None:
        try:
            kube.wait(lambda: self.instances(name) == list(instances), name)
        except AssertionError:
            self.assertEqual(self.instances(name), list(instances))

    def warning(self, name: str, text: str) -> None:
        kube.wait(
            lambda: any(
                event["involvedObject"]["name"] == name and text in event["message"]
                for event in self.kube.list("events", "shop")
            ),
            f"a warning about {text}",
        )

    def test_endpoints_ports_readiness_and_drift(self) -> None:
        ports = [{"name": "http", "port": 80}, {"name": "metrics", "port": 9}]
        self.service("web", SYNC | {"konsul.io/service-tags": "a, b,,a"}, ports=ports)
        self.slice("web-1", {"192.0.2.1": True, "192.0.2.2": False}, metrics=9090, http=8080)
        # Pods may resolve a named target port differently, and may be in two slices.
        self.slice("web-2", {"192.0.2.3": None}, http=8081)
        self.slice("web-3", {"192.0.2.1": False}, metrics=9090, http=8080)
        all_three = ["192.0.2.1:8080 passing", "192.0.2.2:8080 critical", "192.0.2.3:8081 passing"]
        self.expect("web-shop", *all_three)
        first = self.konsul.request("GET", "/v1/catalog/service/web-shop")[0]
        self.assertEqual((first["Node"], first["ServiceTags"]), ("web.shop.svc", ["k8s", "a", "b"]))
        meta = {"k8s-namespace": "shop", "k8s-service": "web"}
        self.assertEqual(first["ServiceMeta"], meta | {"port-http": "8080", "port-metrics": "9090"})

        check = {"Node": "web.shop.svc", "CheckID": f"kubernetes-ready:{first['ServiceID']}"}
        self.konsul.request("PUT", "/v1/catalog/deregister", check)
        self.expect("web-shop", *all_three)
        index, writes = self.konsul.index(), len(self.kube.operator_writes())
        time.sleep(3)
        self.assertEqual((self.konsul.index(), self.kube.operator_writes()[writes:]), (index, []))

        self.slice("web-1", {"192.0.2.2": True}, metrics=9090, http=8080)
        self.kube.delete("endpointslices", "web-3", "shop")
        self.expect("web-shop", "192.0.2.2:8080 passing", "192.0.2.3:8081 passing")
        self.service("web", SYNC | {"konsul.io/service-port": "9"}, ports=ports)
        self.expect("web-shop", "192.0.2.2:9090 passing")
        self.service("web", {}, ports=ports)
        self.expect("web-shop")

    def test_headless_and_external_name(self) -> None:
        self.service("peers", SYNC, clusterIP="None")
        self.slice("peers-1", {"2001:db8::1": True})
        self.service("mail", SYNC, type="ExternalName", externalName="mx.example.com.", ports=[])
        self.expect("peers-shop", "2001:db8::1:8080 passing")
        self.expect("mail-shop", "mx.example.com:0")

    def test_slices_of_the_real_controller(self) -> None:
        selector = self.kube.get("services", "main-server")["spec"]["selector"]
        self.service("servers", SYNC, kube.NAMESPACE, selector=selector)
        address = self.kube.get("pods", "main-server-0")["status"]["podIP"]
        self.expect("servers-konsul", f"{address}:80 passing")

    def test_selection_and_equal_names(self) -> None:
        for host, namespace in enumerate(["unlisted", "shop", "blog"], 1):
            self.service("api", SYNC, namespace)
            self.slice("api-1", {f"192.0.2.{host}": True}, namespace)
        for name, annotations in ("plain", {}), ("private", {"konsul.io/sync": "false"}):
            self.service(name, annotations)
            self.slice(f"{name}-1", {"192.0.2.9": True})
        self.expect("api-shop", "192.0.2.2:8080 passing")
        self.expect("api-blog", "192.0.2.3:8080 passing")
        selected = {"consul", "api-shop", "api-blog"}
        self.assertEqual(set(self.konsul.request("GET", "/v1/catalog/services")), selected)

        patch = {"spec": {"serviceSync": {"namespaces": ["*"], "all": True}}}
        self.kube.patch("konsulclusters", "main", patch)
        self.expect("api-unlisted", "192.0.2.1:8080 passing")
        self.expect("plain-shop", "192.0.2.9:8080 passing")
        self.expect("private-shop")
        patch = {"spec": {"serviceSync": {"namespaces": ["shop", "blog"], "all": False}}}
        self.kube.patch("konsulclusters", "main", patch)
        kube.wait(
            lambda: set(self.konsul.request("GET", "/v1/catalog/services")) == selected,
            "deselection",
        )

        for namespace in "shop", "blog":
            self.service("api", SYNC | {"konsul.io/service-name": "api"}, namespace)
        self.expect("api", "192.0.2.2:8080 passing", "192.0.2.3:8080 passing")
        self.kube.delete("services", "api", "shop")
        self.expect("api", "192.0.2.3:8080 passing")

    def test_deletion_while_the_operator_is_down(self) -> None:
        for name in "gone", "stays":
            self.service(name, SYNC)
            self.slice(f"{name}-1", {"192.0.2.1": True})
            self.expect(f"{name}-shop", "192.0.2.1:8080 passing")
        stays = self.konsul.request("GET", "/v1/health/service/stays-shop")
        foreign = {"Service": "gone-shop", "Address": "192.0.2.7", "Port": 7, "Tags": ["k8s"]}
        register = {"Node": "gone.shop.svc", "SkipNodeUpdate": True, "Service": foreign}
        self.konsul.request("PUT", "/v1/catalog/register", register)
        with self.kube.operator_stopped():
            self.kube.delete("services", "gone", "shop")
        self.expect("gone-shop", "192.0.2.7:7")
        self.assertEqual(self.konsul.request("GET", "/v1/health/service/stays-shop"), stays)
        self.konsul.request("PUT", "/v1/catalog/deregister", {"Node": "gone.shop.svc"})

    def test_bad_annotations_and_reserved_names(self) -> None:
        servers = self.instances("consul")
        self.service("app", SYNC)
        self.slice("app-1", {"192.0.2.1": True})
        self.expect("app-shop", "192.0.2.1:8080 passing")
        for annotation, value, text in [
            ("service-name", "Consul", "reserved for the servers"),
            ("service-name", "a/b", "letters, digits"),
            ("service-port", "htp", 'no port with the name or number "htp"'),
            ("sync", "yes", 'not "yes"'),
        ]:
            self.service("app", SYNC | {f"konsul.io/{annotation}": value})
            self.warning("app", text)
            self.assertEqual(self.instances("app-shop"), ["192.0.2.1:8080 passing"])
        self.assertEqual(self.instances("consul"), servers)

        node = {"Node": "taken.shop.svc", "Address": "192.0.2.8"}
        self.konsul.request("PUT", "/v1/catalog/register", node)
        self.service("taken", SYNC | {"konsul.io/adopt": "true"})
        self.slice("taken-1", {"192.0.2.1": True})
        self.warning("taken", "belongs to an agent")
        self.assertEqual(self.instances("taken-shop"), [])
        self.konsul.request("PUT", "/v1/catalog/deregister", node)
        self.expect("taken-shop", "192.0.2.1:8080 passing")


if __name__ == "__main__":
    kube.main()
