"""Resources of consul-k8s, transparent proxies and mirrored namespaces."""

import subprocess
import time
from typing import Any

import kube
import network
from declared import Json
from kube import wait
from test_injection import envoy_binary, pod

GROUP = "consul.hashicorp.com"
TRANSPARENT = f"{GROUP}/transparent-proxy"
SERVE = ["python3", "-m", "http.server", "8080"]  # on all addresses
PROBE = {
    "httpGet": {"path": "/etc/resolv.conf?probe", "port": "http"},
    "periodSeconds": 1,
}
JWKS = {"remote": {"uri": "https://issuer.test/keys", "cacheDuration": "5m"}}
# In the reverse order of their dependencies.
RESOURCES: list[tuple[str, str, Json]] = [
    ("ExportedServices", "default", {"services": [{"name": "a", "consumers": [{"peer": "p"}]}]}),
    ("TerminatingGateway", "out", {"services": [{"name": "db", "caFile": "/ca.pem"}]}),
    ("IngressGateway", "in", {"listeners": [{"port": 80, "services": [{"name": "db"}]}]}),
    ("ServiceIntentions", "all", {"destination": {"name": "*", "namespace": "*"},
                                  "sources": [{"name": "*", "namespace": "*", "action": "deny"}]}),
    ("ServiceRouter", "a", {"routes": [{"destination": {"requestTimeout": "90s"}}]}),
    ("ServiceSplitter", "a", {"splits": [{"weight": 99.5}, {"weight": 0.5, "serviceSubset": "v2"}]}),
    ("ServiceResolver", "a", {"subsets": {"v2": {"onlyPassing": True}}}),
    ("ServiceDefaults", "a", {"protocol": "HTTP"}),
    ("JWTProvider", "idp", {"jsonWebKeySet": JWKS}),
    ("ProxyDefaults", "global", {"config": {"local_connect_timeout_ms": 5000}}),
    ("Mesh", "mesh", {}),
]  # fmt: skip


def app(name: str, mode: str, annotations: Json, **fields: Any) -> Json:
    manifest: Json = pod(name, name, {"inject": mode, "port": "8080"})
    manifest["metadata"]["annotations"] |= annotations
    manifest["metadata"]["labels"] = {"app": name}
    ports = [{"name": "http", "containerPort": 8080}]
    manifest["spec"]["containers"][0] |= {"command": SERVE, "ports": ports, **fields}
    manifest["spec"]["terminationGracePeriodSeconds"] = 2
    return manifest


class Mesh(kube.Case):
    values = {"consulResources": True, "transparentProxy": True}
    k: kube.Kube
    konsul: kube.Konsul

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        assert cls.kube
        k = cls.k = cls.kube
        k.kubelet.images["envoy"] = (k.image("envoy", envoy=envoy_binary()), [])
        for namespace in ("shop", "bank", "direct", "other"):
            k.kubectl("create", "namespace", namespace)
            for account in ("web", "api", "cli"):
                k.request(
                    "POST",
                    k.path("serviceaccounts", namespace),
                    {"metadata": {"name": account}},
                )
        k.kubectl("label", "namespace", "direct", f"{TRANSPARENT}=false")
        injection = {"namespaces": ["shop", "bank", "direct"], "envoyImage": "envoy"}
        cls.konsul = k.cluster(
            "main", servers=1, injection={**injection, "mirrorNamespaces": True}
        )

    def declare(
        self, kind: str, name: str, spec: Json, namespace: str = kube.NAMESPACE
    ) -> str:
        plural = "meshes" if kind == "Mesh" else kind.lower().removesuffix("s") + "s"
        path = f"/apis/{GROUP}/v1alpha1/namespaces/{namespace}/{plural}/{name}"
        body = {
            "apiVersion": f"{GROUP}/v1alpha1",
            "kind": kind,
            "metadata": {"name": name},
            "spec": spec,
        }
        self.k.request(
            "PATCH", f"{path}?fieldManager=test", body, "application/apply-patch+yaml"
        )
        return path

    def reach(self, path: str, state: str = "Ready", message: str = "") -> None:
        def reached() -> bool:
            found = self.k.request("GET", path)
            if (
                not (true := kube.condition(found, state))
                or message not in true["message"]
            ):
                raise OSError(found["status"])
            return True

        wait(reached, f"{state} of {path}", 60)

    def create(
        self, manifest: Json, namespace: str = "shop", query: str = "?dryRun=All"
    ) -> Any:
        return self.k.request("POST", self.k.path("pods", namespace) + query, manifest)

    def start(self, manifest: Json, namespace: str) -> Any:
        uid = self.create(manifest, namespace, "")["metadata"]["uid"]
        started = wait(lambda: self.k.kubelet.pods.get(uid), "the pod")
        route = ["ip", "route", "add", "default", "via", network.HOST]
        subprocess.run([*started.sandbox.enter, *route], check=True)
        wait(lambda: started.main[0].ready, f"the readiness of {started.name}", 90)
        return started

    def test_each_kind_is_applied_repaired_and_pruned(self) -> None:
        def entries() -> Any:
            return self.konsul.request("GET", "/v1/config/?ns=*")

        def idle() -> bool:
            index = self.konsul.index()
            time.sleep(12)  # covers a pass over the cluster
            return bool(index == self.konsul.index())

        before = entries()
        paths = [self.declare(*each) for each in RESOURCES]
        for path in paths:
            self.reach(path)
        self.assertEqual(len(entries()), len(before) + len(RESOURCES))
        drift = {"Kind": "service-defaults", "Name": "a", "Protocol": "http"}
        self.konsul.request(
            "PUT", "/v1/config?ns=konsul", {**drift, "Meta": {"drift": "yes"}}
        )
        wait(lambda: "drift" not in str(entries()), "the repair", 30)
        wait(idle, "no more writes", 50)
        operator = {
            "Authorization": "Bearer admin",
            "Content-Type": "application/merge-patch+json",
            "Impersonate-User": f"system:serviceaccount:{kube.SYSTEM}:{kube.OPERATOR}",
        }
        with self.assertRaisesRegex(kube.ApiError, "may not change the spec"):
            kube.exchange(self.k.connect(30), "PATCH", paths[0], {"spec": {"a": 1}}, operator)
        for path in reversed(paths):
            self.k.request("DELETE", path)
        wait(lambda: entries() == before, "pruning", 90)

    def test_resources_stay_in_their_namespace(self) -> None:
        for namespace, protocol in (("shop", "http"), ("bank", "grpc")):
            self.reach(
                self.declare(
                    "ServiceDefaults", "twin", {"protocol": protocol}, namespace
                )
            )
        stored = self.konsul.request("GET", "/v1/config/service-defaults/twin?ns=shop")
        self.assertEqual(stored["Protocol"], "http")
        refused: list[tuple[str, Json, str]] = [
            ("Mesh", {}, "create it in namespace"),
            (
                "ServiceIntentions",
                {"destination": {"name": "a", "namespace": "bank"}},
                "create it in",
            ),
            (
                "ServiceIntentions",
                {"destination": {"name": "*/*"}},
                "not a service name",
            ),
            (
                "ServiceDefaults",
                {"name_space": "bank"},
                "spec.name_space is not a field",
            ),
            ("ServiceDefaults", {"protocl": "http"}, 'invalid config key "protocl"'),
        ]
        for kind, spec, message in refused:
            self.reach(self.declare(kind, "bad", spec, "shop"), "Stalled", message)
        self.reach(
            self.declare("ServiceDefaults", "a", {}, "other"),
            "Reconciling",
            "injection.namespaces",
        )

    def test_annotation_overrides_label_and_chart(self) -> None:
        for namespace, mode, annotations, first in (
            ("shop", "proxy", {}, "konsul-redirect"),
            ("shop", "agent", {}, "konsul-agent"),
            ("shop", "proxy", {TRANSPARENT: "false"}, "konsul-agent"),
            ("direct", "proxy", {}, "konsul-agent"),
            ("direct", "envoy", {TRANSPARENT: "true"}, "konsul-redirect"),
        ):
            created = self.create(app("cli", mode, annotations), namespace)
            self.assertEqual(created["spec"]["initContainers"][0]["name"], first)

    def test_probes(self) -> None:
        for mode, annotations, port in (
            ("envoy", {}, 20300),
            ("envoy", {f"{TRANSPARENT}-overwrite-probes": "false"}, "http"),
            ("proxy", {f"{TRANSPARENT}-exclude-inbound-ports": "1, 8080"}, "http"),
        ):
            created = self.create(app("cli", mode, annotations, livenessProbe=PROBE))
            self.assertEqual(
                created["spec"]["containers"][0]["livenessProbe"]["httpGet"]["port"],
                port,
            )
            self.assertEqual(self.create(created)["spec"], created["spec"])

    def test_pods_that_cannot_work_are_denied(self) -> None:
        for manifest, message in (
            (
                app("cli", "agent", {TRANSPARENT: "true"}),
                "needs konsul.io/inject: proxy",
            ),
            (app("cli", "proxy", {TRANSPARENT: "yes"}), "not true or false"),
            (
                app("cli", "proxy", {f"{TRANSPARENT}-exclude-outbound-ports": "65536"}),
                "not a port",
            ),
            (
                app("cli", "proxy", {f"{TRANSPARENT}-exclude-outbound-cidrs": "10/8"}),
                "CIDR",
            ),
            (
                app("cli", "proxy", {f"{TRANSPARENT}-exclude-uids": "root"}),
                "not a user ID",
            ),
            (app("cli", "proxy", {"konsul.io/upstreams": "a:15001"}), "already used"),
            (app("cli", "proxy", {}, readinessProbe=PROBE), "cannot pass the proxy"),
            (
                app("cli", "envoy", {}, readinessProbe=PROBE, ports=[]),
                "which the container lacks",
            ),
            (
                app("cli", "envoy", {}, securityContext={"runAsUser": 5995}),
                "would bypass",
            ),
        ):
            self.assertRaisesRegex(
                kube.ApiError, f"^403.*{message}", self.create, manifest
            )

    def test_service_token_is_confined_and_revoked(self) -> None:
        started = self.start(app("web", "agent", {}), "direct")
        wait(
            lambda: self.konsul.request(
                "GET", "/v1/health/service/web?passing&ns=direct"
            ),
            "web",
            60,
        )
        for namespace, status in (
            ("direct", "200"),
            ("default", "403"),
            ("shop", "403"),
        ):
            leaf = f"127.0.0.1:8500/v1/agent/connect/ca/leaf/web?ns={namespace}"
            done = started.container("app").execute(
                "curl", "-so/dev/null", "-w%{http_code}", leaf
            )
            self.assertEqual(done.stdout, status, namespace)
        self.assertEqual(len(self.konsul.request("GET", "/v1/acl/tokens?ns=direct")), 1)
        self.k.delete("pods", "web", "direct")
        wait(
            lambda: not self.konsul.request("GET", "/v1/acl/tokens?ns=direct"),
            "revocation",
            60,
        )

    def test_traffic_between_namespaces(self) -> None:
        def curl(client: Any, host: str) -> bool:
            return (
                "localhost"
                in client.container("app")
                .execute("curl", "-sm3", f"{host}/etc/hosts")
                .stdout
            )

        spec = {"selector": {"app": "api"}, "ports": [{"port": 80, "targetPort": 8080}]}
        service = {"metadata": {"name": "api"}, "spec": spec}
        address = self.k.request("POST", self.k.path("services", "bank"), service)[
            "spec"
        ]["clusterIP"]
        annotations = {
            "konsul.io/upstreams": "api.bank:9191",
            f"{TRANSPARENT}-exclude-outbound-cidrs": "192.0.2.1, 2001:db8::/32",
            f"{TRANSPARENT}-exclude-outbound-ports": "5432",
            f"{TRANSPARENT}-exclude-uids": "7",
        }
        clients = [
            self.start(app(*each, annotations), "shop")
            for each in (("web", "envoy"), ("cli", "proxy"))
        ]
        api = self.start(app("api", "envoy", {}, readinessProbe=PROBE), "bank")
        namesake = self.start(app("web", "proxy", annotations), "bank")
        sources = [
            {"name": name, "namespace": "shop", "action": "allow"}
            for name in ("web", "cli")
        ]
        intentions = {"destination": {"name": "api"}, "sources": sources}
        self.reach(self.declare("ServiceIntentions", "api", intentions, "bank"))
        hosts = ("127.0.0.1:9191", "api.virtual.bank.ns.consul", address)
        for client in clients:
            for host in hosts:
                with self.subTest(client=client.name, host=host):
                    wait(
                        lambda client=client, host=host: curl(client, host),
                        "a response",
                        40,
                    )
        for host in (*hosts, f"{api.sandbox.ip}:8080", f"{api.sandbox.ip}:20300"):
            self.assertFalse(curl(namesake, host), host)
        # The name resolves once the pod is ready, which follows its health in the mesh.
        lookup = ("getent", "ahostsv4", "api.bank.svc")
        wait(
            lambda: api.sandbox.ip in namesake.container("app").execute(*lookup).stdout,
            "cluster DNS through the agent",
            30,
        )
        self.assertEqual([each.restarts for each in api.init], [0] * 4)


if __name__ == "__main__":
    kube.main()
