"""A HorizontalPodAutoscaler follows Konsul's recommendation, as the capacity guide sets it up."""

import json
import re

import kube
import network
import node
from kube import ROOT, wait
from workloads import Namespace, application, resource, server, template

ADAPTER_PORT, PROMETHEUS = 6444, f"{network.HOST}:9090"


def example(key):
    blocks = re.findall(r"(?s)```yaml\n(.*?)```", (ROOT / "docs/guides/capacity.md").read_text())
    return next(block for block in blocks if key in block)


class Autoscaler(node.Case):
    def start_prometheus(self, konsul):
        k, d = self.k, self.k.directory
        job = {
            "job_name": "konsul",
            "scrape_interval": "2s",
            "honor_labels": True,
            "scheme": "https",
            "metrics_path": "/v1/agent/metrics",
            "params": {"format": ["prometheus"]},
            "authorization": {"credentials": konsul.token},
            "tls_config": {"ca_file": f"{d}/konsul.pem"},
            "static_configs": [{"targets": ["main.konsul.svc:8501"]}],
        }
        (d / "konsul.pem").write_text(k.secret("main-secrets")["ca.crt"])
        (d / "prometheus.yml").write_text(json.dumps({"scrape_configs": [job]}))
        flags = (f"--config.file={d}/prometheus.yml", f"--storage.tsdb.path={d}/series")
        self.addCleanup(k.start("upstream-prometheus", *flags, f"--web.listen-address={PROMETHEUS}").kill)

    def start_adapter(self):
        """It runs on the node, and the API server calls it without credentials."""
        k, d = self.k, self.k.directory
        (d / "rules.yaml").write_text(example("externalRules"))
        flags = [
            f"--{use}-kubeconfig={d}/kubeconfig" for use in ("lister", "authentication", "authorization")
        ]
        flags += [f"--config={d}/rules.yaml", f"--cert-dir={d}/adapter", f"--secure-port={ADAPTER_PORT}"]
        flags += [
            f"--prometheus-url=http://{PROMETHEUS}",
            "--metrics-relist-interval=5s",
            "--metrics-max-age=1m",
        ]
        self.addCleanup(k.start("adapter", "--authentication-skip-lookup", *flags).kill)
        group, ports = "external.metrics.k8s.io", [{"port": ADAPTER_PORT}]
        endpoints = {"addressType": "IPv4", "ports": ports, "endpoints": [{"addresses": [network.HOST]}]}
        api = {"group": group, "version": "v1beta1", "groupPriorityMinimum": 100, "versionPriority": 100}
        api |= {
            "service": {"namespace": "default", "name": "adapter", **ports[0]},
            "insecureSkipTLSVerify": True,
        }
        owner = {"kubernetes.io/service-name": "adapter"}
        k.create(
            "default",
            resource("v1", "Service", "adapter", {"ports": ports}),
            resource("discovery.k8s.io/v1", "EndpointSlice", "adapter", labels=owner) | endpoints,
            resource("apiregistration.k8s.io/v1", "APIService", f"v1beta1.{group}", api),
        )
        rules = [{"apiGroups": [group], "resources": ["*"]}, {"nonResourceURLs": ["/apis", "/apis/*"]}]
        role = resource("rbac.authorization.k8s.io/v1", "ClusterRole", "metrics")
        k.create("default", role | {"rules": [rule | {"verbs": ["get", "list"]} for rule in rules]})
        k.kubectl(
            "create", "clusterrolebinding", "metrics", "--clusterrole=metrics", "--user=system:anonymous"
        )

    def test_the_replicas_follow_the_load(self):
        k, apps = self.k, Namespace(self.k, "apps")
        if not k.get("deployments", kube.OPERATOR, kube.SYSTEM):
            k.install(["apps"])
            k.cluster("main", 1, injection={"namespaces": ["apps"]})
        konsul = kube.Konsul(k, "main")
        self.start_prometheus(konsul)
        self.start_adapter()
        apps.create(*application("web", template("web", [server("web")], {"konsul.io/inject": "false"})))
        (k.directory / "hpa.yaml").write_text(example("HorizontalPodAutoscaler"))
        apps.kubectl("apply", "-f", str(k.directory / "hpa.yaml"))
        # Kubernetes would otherwise wait five minutes before it scales down.
        patch = {"spec": {"behavior": {"scaleDown": {"stabilizationWindowSeconds": 0}}}}
        apps.kubectl("patch", "hpa/web", "--type=merge", "-p", json.dumps(patch))
        konsul.request(
            "PUT", "/v1/alert/destination/metrics", {"Type": "prometheus", "URL": f"http://{PROMETHEUS}"}
        )
        for load, replicas in ((450, 5), (250, 3)):
            watch = {"Service": "web", "Source": "metrics", "Query": f"vector({load})", "Interval": "1s"}
            konsul.request("PUT", "/v1/anomaly/watch/requests", watch | {"PerInstance": 100})

            def follows(replicas=replicas):
                if apps.get("deployment/web")["status"].get("readyReplicas") != replicas:
                    raise OSError(apps.get("hpa/web").get("status"))
                return True

            wait(follows, f"{replicas} replicas")
            self.assertEqual(konsul.request("GET", "/v1/capacity/web")["Replicas"], replicas)


if __name__ == "__main__":
    node.main()
