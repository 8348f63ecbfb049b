"""What applications experience under a real kubelet, with manifests written for consul-k8s."""

import contextlib
import itertools
import json
import os
import signal
import sys
import threading
import time
import urllib.request

import kube
import node
from kube import wait
from workloads import Namespace, allow, application, consul, resource, server, template

GATEWAY_API = "gateway.networking.k8s.io/v1"
API = {"service-meta-version": "1", "service-tags": r"a\,b, $POD_NAME", "connect-servce": "misspelt"}
METRICS = {"enable-metrics": "true", "enable-metrics-merging": "true"}

# Prints how many were answered. Among so many source ports, some equal those of the agent's own queries.
QUERIES = r"""
import socket
query = b"\0\1\1\0\0\1" + bytes(6) + b"\3api\4shop\3svc\7cluster\5local\0\0\1\0\1"
answers = 0
for _ in range(2000):
    with socket.socket(type=socket.SOCK_DGRAM) as client:
        client.settimeout(10)
        client.sendto(query, ("10.64.0.1", 53))
        answers += client.recv(512)[7]
print(answers)
"""


def fetch(url):
    with urllib.request.urlopen(url, timeout=10) as response:
        return response.read().decode().strip()


class RealNode(node.Case):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        k = cls.k
        cls.shop, cls.servers, cls.far = (
            Namespace(k, "shop"),
            Namespace(k, kube.NAMESPACE),
            Namespace(k, "far"),
        )
        if not k.get("deployments", kube.OPERATOR, kube.SYSTEM):
            k.install(["shop", "far"], clusterNamespaces=["konsul", "far"], gatewayNamespaces=["shop"])
        injection = {"namespaces": ["shop"], "envoyImage": "envoy:1"}
        cls.konsul = k.cluster("main", injection=injection)
        cls.servers.create(consul("ProxyDefaults", "global", config={"protocol": "http"}))
        cls.deploy("web", "web", [server("web")], METRICS)
        cls.deploy("api", "api", [server("one")], API, version="1")
        cls.servers.create(allow("api", "web", "job", "edge", {"name": "web", "peer": "far"}))
        cls.shop.wait_rollout("web", "api")
        cls.api = f"http://{cls.shop.get('service/api')['spec']['clusterIP']}"
        cls.shop.reaches("web", "http://api", "one")

    @classmethod
    def deploy(cls, name, account, containers, annotations, **labels):
        annotations = {"konsul.io/cluster": "konsul/main", **annotations}
        cls.shop.create(*application(name, template(account, containers, annotations, **labels)))

    def healthy(self, service):
        return self.konsul.request("GET", f"/v1/health/connect/{service}?passing")

    def test_annotations(self):
        pod = self.shop.pod("api")["metadata"]["name"]
        (instance,) = self.konsul.request("GET", "/v1/catalog/service/api")
        self.assertEqual(instance["ServiceTags"], ["a,b", pod])
        self.assertEqual(instance["ServiceMeta"], {"version": "1", "pod-name": pod, "k8s-namespace": "shop"})
        self.assertIn("connect-servce is unknown", self.shop.kubectl("events", f"--for=pod/{pod}"))
        web = self.shop.pod("web")
        self.assertEqual(web["metadata"]["annotations"]["prometheus.io/port"], "20200")
        metrics = fetch(f"http://{web['status']['podIP']}:20200/metrics")
        for text in ("\nenvoy_cluster_upstream_rq_total{", "\nown_metric 1\n", "metrics_success 1"):
            self.assertIn(text, metrics)
        with self.assertRaises(OSError):  # Nothing passes by the proxy.
            fetch(self.api)
        self.shop.reaches("api", "http://web", "wget:")  # It has no intention.

    def test_a_rolling_update_of_one_replica_loses_no_request(self):
        with self.shop.load("web", self.api) as seen:
            for text in ("two", "one"):
                old = self.shop.pod("api")["metadata"]["name"]
                self.deploy("api", "api", [server(text)], API, version="1")
                self.shop.wait_rollout("api")
                self.shop.kubectl("wait", "--for=delete", "--timeout=1m", f"pod/{old}")
        self.assertEqual(set(seen), {"one", "two"}, seen)

    def test_a_service_that_comes_after_its_pods(self):
        self.deploy("late", "late", [server("late")], {})
        self.addCleanup(self.shop.kubectl, "delete", "deployment/late")
        self.servers.create(allow("late", "web"))
        self.shop.reaches("web", "http://late", "late")
        addresses = {self.shop.get("service/late")["spec"]["clusterIP"]}
        with self.shop.load("web", "http://late.virtual.consul") as seen:
            for _ in range(2):
                self.shop.kubectl("delete", "service/late")
                wait(lambda: '"virtual"' not in json.dumps(self.healthy("late")), "the address to go", 30)
                self.shop.kubectl("expose", "deployment/late", "--port=80", "--target-port=8080")
                addresses.add(address := self.shop.get("service/late")["spec"]["clusterIP"])
                self.shop.reaches("web", f"http://{address}", "late")
        self.assertGreater(len(addresses), 1)
        self.assertEqual(set(seen), {"late"}, seen)  # The reloads disturbed no other call.

    def test_readiness_and_health_follow_each_other(self):
        self.shop.shell("api", "busybox rm /www/ready")
        wait(lambda: not self.healthy("api"), "an unready pod to leave the mesh", 30)
        self.shop.reaches("web", "http://api", "503")
        self.shop.shell("api", ": >/www/ready")
        self.shop.reaches("web", "http://api", "one")
        pod = self.shop.pod("api")["metadata"]["name"]
        for flag, ready in (("-enable", False), ("-disable", True)):
            self.shop.kubectl(
                "exec", pod, "-c", "konsul-agent", "--", "konsulctl", "maint", "-service=api", flag
            )
            self.shop.wait_for(f"Ready={ready}", f"pod/{pod}")

    def test_hung_sidecars_are_restarted(self):
        own = {"konsul.io/inject": "proxy", "konsul.io/port": "8080", "konsul.io/upstreams": "api:9191"}
        self.deploy("job", "job", [server("job")], own)
        self.addCleanup(self.shop.kubectl, "delete", "deployment/job")
        self.shop.wait_rollout("job")
        hung = (("job", "konsul-proxy"), ("api", "konsul-proxy"), ("web", "konsul-agent"))
        time.sleep(25)  # Their probes would have failed by now.
        self.assertEqual([self.shop.status(*each)["restartCount"] for each in hung], [0, 0, 0])
        self.assertNotIn(
            "WARN", self.shop.kubectl("logs", "deployment/job", "-c", "konsul-proxy", "--since=15s")
        )
        for each in hung:
            os.kill(self.shop.process(*each), signal.SIGSTOP)
        wait(lambda: all(self.shop.status(*each)["restartCount"] == 1 for each in hung), "the restarts")
        self.shop.reaches("job", "http://127.0.0.1:9191", "one")
        self.shop.reaches("web", "http://api", "one")
        wait(lambda: self.healthy("web"), "the restarted agent's service")

    def test_a_canary_gets_its_share(self):
        subsets = {f"v{n}": {"filter": f"Service.Meta.version == {n}"} for n in (1, 2)}
        splits = [{"weight": 75, "serviceSubset": "v1"}, {"weight": 25, "serviceSubset": "v2"}]
        self.servers.create(
            consul("ServiceResolver", "api", defaultSubset="v1", subsets=subsets),
            consul("ServiceSplitter", "api", splits=splits),
        )
        self.deploy("canary", "api", [server("canary")], {"service-meta-version": "2"}, version="2")
        self.addCleanup(self.shop.kubectl, "delete", "--cascade=foreground", "deployment/canary")
        self.addCleanup(self.servers.kubectl, "delete", "servicesplitter/api", "serviceresolver/api")
        self.shop.wait_rollout("canary")
        self.shop.reaches("web", "http://api", "canary")
        seen = self.shop.shell(
            "web", "for i in $(busybox seq 400); do busybox wget -qO- http://api 2>&1; done; true"
        ).splitlines()
        self.assertEqual((len(seen), set(seen)), (400, {"one", "canary"}))
        self.assertAlmostEqual(seen.count("canary"), 100, delta=45)  # 5.2 standard deviations

    def test_no_dns_query_is_lost(self):
        enter = ["nsenter", "-n", "-t", str(self.shop.process("web"))]
        self.assertEqual(self.k.run(*enter, sys.executable, "-c", QUERIES), "2000\n")

    def test_a_job_calls_the_mesh_and_ends(self):
        call = {"name": "call", "image": "busybox:1", "command": ["busybox", "wget", "-qO-", "http://api"]}
        pod = template("job", [call], {"konsul.io/cluster": "konsul/main"})
        pod["spec"]["restartPolicy"] = "Never"
        job = resource("batch/v1", "Job", "once", {"template": pod, "backoffLimit": 0})
        self.shop.create(resource("v1", "ServiceAccount", "job"), job)
        self.shop.wait_for("Complete", "job/once")
        self.assertEqual(self.shop.kubectl("logs", "job/once", "-c", "call"), "one\n")
        self.shop.kubectl("delete", "job/once")

    def test_several_ports(self):
        annotations = {
            "connect-service": "two,two-admin",
            "connect-service-port": "8080,http-9090",
            "connect-service-upstreams": "two-admin:1234",
            "transparent-proxy": "false",
        }
        self.shop.create(resource("v1", "ServiceAccount", "two-admin"))
        self.servers.create(allow("two", "web"), allow("two-admin", "two"))
        self.deploy("two", "two", [server("front"), server("admin", 9090)], annotations)
        self.addCleanup(self.shop.kubectl, "delete", "deployment/two")
        self.shop.wait_rollout("two")
        self.shop.reaches("web", "http://two.virtual.consul", "front")
        self.shop.reaches(
            "two", "http://$TWO_ADMIN_CONNECT_SERVICE_HOST:$TWO_ADMIN_CONNECT_SERVICE_PORT", "admin"
        )
        self.assertNotIn("admin\n", self.shop.call("web", "http://two-admin.virtual.consul") + "\n")

    def test_a_gateway_serves_through_rolling_updates(self):
        listeners = [
            {"name": "http", "port": 80, "protocol": "HTTP"},
            {"name": "tcp", "port": 81, "protocol": "TCP"},
        ]
        spec = {"gatewayClassName": "consul", "listeners": listeners}
        route = {"parentRefs": [{"name": "edge"}], "rules": [{"backendRefs": [{"name": "api", "port": 80}]}]}
        self.shop.create(
            resource(GATEWAY_API, "Gateway", "edge", spec, annotations={"konsul.io/cluster": "konsul/main"}),
            resource(GATEWAY_API, "HTTPRoute", "api", route),
            resource(GATEWAY_API, "TCPRoute", "api", route),
        )
        self.shop.wait_for("Programmed", "gateway/edge")
        url = "http://" + self.shop.get("gateway/edge")["status"]["addresses"][0]["value"]
        for port in (80, 81):
            self.assertEqual(wait(lambda port=port: fetch(f"{url}:{port}"), "the gateway", 30), "one")
        with self.shop.load(None, url) as seen:
            self.shop.kubectl("rollout", "restart", "deployment/edge", "deployment/api")
            self.shop.wait_rollout("edge", "api")
            time.sleep(30)  # until the old pods have stopped
        self.assertEqual(set(seen), {"one"}, seen)
        self.check_the_operators_limits()
        self.check_that_mistakes_stay_local(url, spec)
        self.shop.kubectl("delete", "gateway/edge")
        for kind in ("api-gateway", "http-route", "tcp-route"):
            self.assertEqual(self.konsul.request("GET", f"/v1/config/{kind}"), [])
        self.assertIsNone(self.k.get("services", "edge", "shop"))

    def check_that_mistakes_stay_local(self, url, spec):
        files = (f"{self.k.directory}/weak.crt", f"{self.k.directory}/weak.key")
        request = ("req", "-x509", "-newkey", "rsa:1024", "-nodes", "-subj", "/CN=weak")
        self.k.run("openssl", *request, "-out", files[0], "-keyout", files[1])
        self.shop.kubectl("create", "secret", "tls", "weak", f"--cert={files[0]}", f"--key={files[1]}")
        weak = {
            "name": "weak",
            "port": 443,
            "protocol": "HTTPS",
            "tls": {"certificateRefs": [{"name": "weak"}]},
        }
        spec = spec | {"listeners": [*spec["listeners"], weak]}
        self.shop.kubectl("patch", "gateway/edge", "--type=merge", "-p", json.dumps({"spec": spec}))
        wait(lambda: "at least 2048 bits" in str(self.shop.get("gateway/edge")["status"]), "the refusal", 30)
        self.assertEqual(fetch(url), "one")
        # A refused change must not keep a backend that the route may no longer use.
        host = {
            "type": "RequestHeaderModifier",
            "requestHeaderModifier": {"set": [{"name": "Host", "value": "a"}]},
        }
        rules = [{"filters": [host], "backendRefs": [{"name": "api", "namespace": "far", "port": 80}]}]
        self.shop.kubectl(
            "patch", "httproute/api", "--type=merge", "-p", json.dumps({"spec": {"rules": rules}})
        )
        wait(lambda: "UnsupportedValue" in str(self.shop.get("httproute/api")["status"]), "the refusal", 30)
        self.assertEqual(self.konsul.request("GET", "/v1/config/http-route"), [])

    def test_a_pod_without_a_port_gets_no_calls(self):
        worker = {"name": "app-8080", "image": "busybox:1"}
        pod = template("api", [worker], {"konsul.io/cluster": "konsul/main"}, app="worker")
        pod["spec"]["terminationGracePeriodSeconds"] = 5
        self.shop.create(resource("v1", "Pod", "worker", pod["spec"], **pod["metadata"]))
        self.addCleanup(self.shop.kubectl, "delete", "pod/worker")
        with self.shop.load("web", self.api) as seen:
            self.shop.wait_for("Ready", "pod/worker")
            time.sleep(15)  # All checks of its proxy pass by now.
        self.assertEqual(set(seen), {"one"}, seen)
        instances = self.konsul.request("GET", "/v1/catalog/service/api")
        self.assertIn("worker", [each["ServiceMeta"]["pod-name"] for each in instances])

    def check_the_operators_limits(self):
        token = self.k.kubectl("-n", kube.SYSTEM, "create", "token", kube.OPERATOR).strip()
        headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json-patch+json"}
        services, deployments = self.k.path("services", "shop"), self.k.path("deployments", "shop")
        gateway = f"/apis/{GATEWAY_API}/namespaces/shop/gateways/edge"
        edge, pod = f"{deployments}/edge", "/spec/template/spec/"
        for target, path, value, message in (
            (f"{deployments}/api", "/spec/replicas", 0, "name must belong"),
            (f"{services}/api", "/metadata/labels", {"konsul.io/gateway": "api"}, "with the label"),
            (f"{services}/edge", "/spec/selector", {"app": "api"}, "only ClusterIP"),
            (f"{services}/edge", "/spec/externalIPs", ["192.0.2.1"], "only ClusterIP"),
            (edge, pod + "serviceAccountName", "api", "another ServiceAccount"),
            (edge, pod + "securityContext/sysctls/0/name", "kernel.msgmax", "additional fields"),
            (edge, pod + "initContainers/0/securityContext", {"privileged": True}, "restricted"),
            (edge, pod + "containers/0/lifecycle/preStop", {"httpGet": {"port": 1}}, "hooks"),
            (gateway, "/spec/gatewayClassName", "other", "change the spec"),
        ):
            patch = [{"op": "add", "path": path, "value": value}]
            with self.subTest(path), self.assertRaisesRegex(kube.ApiError, f"denied request: .*{message}"):
                kube.exchange(self.k.connect(60), "PATCH", f"{target}?dryRun=All", patch, headers)

    def test_peers_call_through_the_mesh_gateway(self):
        self.k.patch("konsulclusters", "main", {"spec": {"meshGateway": {"replicas": 1}, "peering": {}}})
        servers = {"replicas": 1, "config": kube.SLOW}
        spec = {"image": "konsul:2", "servers": servers, "agents": {"enabled": False}}
        secret = {"secret": {"name": "peering-token", "key": "data", "backend": "kubernetes"}}
        self.far.create(
            resource(
                "konsul.io/v1alpha1", "KonsulCluster", "far", spec | {"injection": {"envoyImage": "envoy:1"}}
            ),
            consul("PeeringDialer", "near", peer=secret),
        )
        self.servers.create(
            consul("PeeringAcceptor", "far", peer=secret),
            consul("ExportedServices", "default", services=[{"name": "api", "consumers": [{"peer": "far"}]}]),
        )
        token = wait(
            lambda: (self.k.get("secrets", "peering-token") or {}).get("data", {}).get("data"), "a token"
        )
        self.far.create(resource("v1", "Secret", "peering-token") | {"data": {"data": token}})
        self.far.wait_for("Ready", "konsulcluster/far", "peeringdialer/near")
        self.servers.wait_for("Ready", "konsulcluster/main", "peeringacceptor/far")
        upstream = {"connect-service-upstreams": "api.svc.near.peer:1234"}
        self.far.create(*application("web", template("web", [server("far")], upstream)))
        self.far.wait_rollout("web")
        self.far.reaches("web", "http://127.0.0.1:1234", "one")
        admin = self.far.call("web", "http://127.0.0.1:19000/clusters")
        gateway = self.servers.get("service/main-mesh-gateway")["status"]["loadBalancer"]["ingress"][0]["ip"]
        self.assertIn(f"{gateway}:8443::health_flags::healthy", admin)
        self.servers.kubectl("delete", "peeringacceptor/far")
        self.far.reaches("web", "http://127.0.0.1:1234", "wget:")
        self.far.wait_for("Ready=False", "peeringdialer/near")
        self.far.kubectl("delete", "deployment/web", "peeringdialer/near", "konsulcluster/far")
        self.k.patch("konsulclusters", "main", {"spec": {"meshGateway": None, "peering": None}})
        wait(lambda: not self.k.get("deployments", "main-mesh-gateway"), "the gateway to go")

    def test_the_servers_upgrade_under_writes_and_calls(self):
        acknowledged, done = [], threading.Event()

        def write():
            for number in itertools.takewhile(lambda _: not done.wait(0.1), itertools.count()):
                with contextlib.suppress(OSError):
                    if self.konsul.request("PUT", f"/v1/kv/w/{number}", b""):
                        acknowledged.append((f"w/{number}", time.monotonic()))

        writer = threading.Thread(target=write)
        with self.shop.load("web", self.api) as seen:
            writer.start()
            try:
                self.k.patch("konsulclusters", "main", {"spec": {"image": "konsul:2"}})
                self.k.wait_ready("konsulclusters", "main", timeout=600)
            finally:
                done.set()
                writer.join()
        self.assertEqual({pod["spec"]["containers"][0]["image"] for pod in self.k.list("pods")}, {"konsul:2"})
        self.assertEqual(set(seen), {"one"}, seen)
        keys, times = zip(*acknowledged, strict=True)
        self.assertLessEqual(set(keys), set(self.konsul.request("GET", "/v1/kv/w/?keys")))
        self.assertGreater(len(keys), 100)
        print(
            f"longest pause of writes: {max(b - a for a, b in itertools.pairwise(times)):.1f} s", flush=True
        )


if __name__ == "__main__":
    node.main()
