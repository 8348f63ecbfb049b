"""A new cluster is secure, the operator repairs drift and is otherwise idle, and deletion keeps data."""

import base64
import json
import socket
import ssl
import time
import urllib.request

import kube
from kube import OPERATOR, wait

AUDIT = 'audit { path = "/konsul/data/audit.json" }'
SERVERS = [f"main-server-{i}" for i in range(3)]


class Install(kube.Case):
    values = {"replicas": 2}

    def setUp(self):
        self.konsul = self.kube.cluster("main", agents=True, config=AUDIT)

    def pod_uids(self):
        return {pod.uid for pod in self.kube.kubelet.running("main-")}

    def test_secure_by_default(self):
        k, konsul = self.kube, self.konsul
        self.assertEqual(sorted(p["Node"] for p in konsul.peers() if p["Voter"]), SERVERS)
        self.assertEqual(k.get("poddisruptionbudgets", "main-server")["spec"]["maxUnavailable"], 1)
        for host in ("main.konsul.svc", "main-agent.konsul.svc"):
            with self.assertRaisesRegex(kube.ApiError, "403"):
                konsul.request("PUT", "/v1/kv/a", b"1", token="", host=host)
            self.assertIs(konsul.request("PUT", "/v1/kv/a", b"1", host=host), True)
            with self.assertRaises(ConnectionRefusedError):
                socket.create_connection((host, 8500))
        secret = k.secret("main-secrets")
        lan = next(ring for ring in konsul.request("GET", "/v1/operator/keyring") if not ring["WAN"])
        self.assertEqual(lan["Keys"], {secret["gossip-key"]: 5})

        public = json.dumps([k.list(plural) for plural in ("pods", "configmaps", "konsulclusters")])
        public += "".join(log.read_text() for log in (k.directory / "logs").iterdir())
        for key in ("token", "server-token", "gossip-key"):
            self.assertNotIn(secret[key], public)
        self.assertNotIn("ca.key", k.secret("main-server"))

        for pod in k.kubelet.running("main-agent"):
            token = (pod.volumes["konsul-data"] / "token").read_text().strip()
            asked = [("node", f"pod-{pod.uid}"), ("node", SERVERS[0]), ("service", "main-agent"),
                     ("key", "a"), ("acl", "")]
            allowed = konsul.request("POST", "/v1/internal/acl/authorize", token=token, body=[
                {"Resource": resource, "Segment": name, "Access": "write"} for resource, name in asked])
            self.assertEqual([each["Allow"] for each in allowed], [True, False, False, False, False])
        addresses = k.run("dig", "+short", "-p", "8600", "@" + pod.sandbox.ip, "consul.service.consul")
        self.assertEqual(len(addresses.split()), 3)

    def test_idle_operator_writes_nothing(self):
        k = self.kube
        wait(lambda: len(self.konsul.request("GET", "/v1/agent/members")) == 5
             and len(self.konsul.request("GET", "/v1/acl/tokens?authmethod=konsul-operator")) == 2,
             "the cleanup after earlier tests")
        writes, konsul_writes = k.operator_writes(), self.konsul_writes()
        self.assertTrue(any("statefulsets" in write for write in writes))
        self.assertIn("PUT /v1/acl/auth-method", konsul_writes)
        time.sleep(22)
        self.assertEqual(k.operator_writes(), writes)
        with k.operator_stopped():
            pass
        time.sleep(22)
        # A new leader records its election as an event.
        self.assertEqual([w for w in k.operator_writes()[len(writes):] if "/events" not in w], [])
        self.assertEqual(self.konsul_writes(), konsul_writes)

    def konsul_writes(self):
        """The management token's writes in the audit logs of the servers."""
        accessor = self.konsul.request("GET", "/v1/acl/token/self")["AccessorID"]
        entries = [json.loads(line) for pod in self.kube.kubelet.running("main-server")
                   for line in (pod.volumes["data"] / "audit.json").read_text().split("\n")[:-1]]
        return [f"{e['method']} {e['path']}" for e in entries
                if e.get("accessor") == accessor and e["method"] != "GET"]

    def test_drift_is_repaired(self):
        k, konsul, pods = self.kube, self.konsul, self.pod_uids()
        config = k.get("configmaps", "main-server")["data"]
        k.patch("configmaps", "main-server", {"data": {"extra.hcl": "ui = true"}})
        k.patch("statefulsets", "main-server", {"spec": {"template": {"spec": {"hostname": "x"}}}})
        k.delete("services", "main-agent")
        k.delete("poddisruptionbudgets", "main-server")
        policy = konsul.request("GET", "/v1/acl/policy/name/konsul-operator-agent")
        konsul.request("PUT", f"/v1/acl/policy/{policy['ID']}", {**policy, "Rules": 'acl = "write"'})
        konsul.request("PUT", "/v1/acl/binding-rule",
                       {"AuthMethod": "konsul-operator", "BindType": "role", "BindName": "mine"})
        wait(lambda: k.get("configmaps", "main-server")["data"] == config, "the ConfigMap")
        wait(lambda: "hostname" not in k.get("statefulsets", "main-server")["spec"]["template"]["spec"],
             "the StatefulSet")
        wait(lambda: k.get("services", "main-agent") and k.get("poddisruptionbudgets", "main-server"), "both")
        wait(lambda: konsul.request("GET", f"/v1/acl/policy/{policy['ID']}")["Rules"] == policy["Rules"],
             "the policy")
        k.wait_ready("konsulclusters", "main")
        self.assertEqual(self.pod_uids(), pods)
        self.assertIn("mine", [rule["BindName"] for rule in konsul.request("GET", "/v1/acl/binding-rules")])

    def test_missing_secret_is_not_regenerated(self):
        k, pods = self.kube, self.pod_uids()
        saved = k.get("secrets", "main-secrets")
        k.delete("secrets", "main-secrets")
        self.assertEqual(k.wait_condition("konsulclusters", "main", "Stalled")["reason"], "SecretMissing")
        self.assertIsNone(k.get("secrets", "main-secrets"))
        k.apply({**saved, "metadata": {"name": "main-secrets"}})
        k.wait_ready("konsulclusters", "main")
        self.assertEqual(self.pod_uids(), pods)

    def test_certificate_is_renewed(self):
        k, d = self.kube, self.kube.directory

        def served():
            return {ssl.get_server_certificate((f"{server}.main-server.konsul.svc", 8501))
                    for server in SERVERS}

        # The same key and names, in a certificate at the end of its lifetime.
        root, leaf = k.secret("main-secrets"), k.secret("main-server")
        self.assertEqual(served(), {leaf["tls.crt"]})
        for name, text in {**root, **leaf}.items():
            (d / name).write_text(text)
        k.run("openssl", "x509", "-x509toreq", "-in", d / "tls.crt", "-key", d / "tls.key",
              "-copy_extensions", "copy", "-out", d / "request")
        expiring = k.run("openssl", "x509", "-req", "-in", d / "request", "-copy_extensions", "copy",
                         "-CA", d / "ca.crt", "-CAkey", d / "ca.key", "-days", "0")
        k.patch("secrets", "main-server", {"data": {"tls.crt": base64.b64encode(expiring.encode()).decode()}})
        renewed = wait(lambda: {k.secret("main-server")["tls.crt"]} - {expiring, leaf["tls.crt"]}, "renewal")
        wait(lambda: served() == renewed, "the servers to use the new certificate")
        self.assertEqual(k.secret("main-secrets"), root)

    def test_bad_resources_do_not_block_others(self):
        k = self.kube
        for patch, message in (({"servers": {"replicas": 4}}, "Unsupported value"),
                               ({"datacenter": "dc2"}, "immutable"), ({"image": ""}, "should match"),
                               ({"servers": {"storage": {"size": "20Gi"}}}, "immutable")):
            with self.assertRaisesRegex(kube.ApiError, message):
                k.patch("konsulclusters", "main", {"spec": patch})
        k.namespace("elsewhere")
        k.kubectl("create", "service", "clusterip", "taken", "--tcp=80")
        for name, namespace, spec, reason in (
                ("main", "elsewhere", {}, "Forbidden"), ("taken", "konsul", {}, "NameConflict"),
                ("bad", "konsul", {"servers": {"nodeSelector": {"a b": "c"}}}, "Invalid")):
            created = k.apply({"apiVersion": "konsul.io/v1alpha1", "kind": "KonsulCluster",
                               "metadata": {"name": name, "namespace": namespace},
                               "spec": {"image": "konsul:1", **spec}})
            self.assertEqual(created["status"], {"observedGeneration": -1})
            self.assertEqual(k.wait_condition("konsulclusters", name, "Stalled", namespace)["reason"], reason)
            k.delete("konsulclusters", name, namespace)
        k.wait_ready("konsulclusters", "main")

    def test_metrics_and_leader_election(self):
        def leads(pod):
            with urllib.request.urlopen(f"http://{pod.sandbox.ip}:8080/metrics") as response:
                return f'leader_election_master_status{{name="{OPERATOR}"}} 1' in response.read().decode()

        wait(lambda: sorted(map(leads, self.kube.kubelet.running(OPERATOR))) == [False, True], "one leader")
        leader = next(filter(leads, self.kube.kubelet.running(OPERATOR)))
        self.kube.delete("pods", leader.name, kube.SYSTEM)
        wait(lambda: any(map(leads, self.kube.kubelet.running(OPERATOR))), "another")


class Deletion(kube.Case):
    values = Install.values

    def left(self):
        plurals = ("pods", "secrets", "configmaps", "services", "statefulsets", "daemonsets",
                   "serviceaccounts", "poddisruptionbudgets", "persistentvolumeclaims")
        return sorted(each["metadata"]["name"] for plural in plurals for each in self.kube.list(plural)
                      if each["metadata"].get("labels", {}).get("konsul.io/cluster") == "short")

    def test_data_is_kept_unless_asked(self):
        k = self.kube
        k.cluster("short", agents=True, deletionPolicy="Delete").request("PUT", "/v1/kv/kept", b"yes")
        secret = k.secret("short-secrets")
        with k.operator_stopped():
            k.patch("konsulclusters", "short", {"spec": {"deletionPolicy": "Retain"}})
            k.delete("konsulclusters", "short")
        kept = [f"data-short-server-{i}" for i in range(3)] + ["short-secrets"]
        wait(lambda: self.left() == kept, "only the data to remain")

        # One server has no quorum in the stored configuration, so all three must start first.
        konsul = k.cluster("short", servers=1, deletionPolicy="Delete")
        self.assertEqual(konsul.request("GET", "/v1/kv/kept?raw"), "yes")
        self.assertEqual(len(konsul.peers()), 1)
        self.assertEqual(k.secret("short-secrets"), secret)
        k.delete("konsulclusters", "short")
        wait(lambda: not self.left(), "everything to be deleted")


if __name__ == "__main__":
    kube.main()
