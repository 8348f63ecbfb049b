"""A real Kubernetes control plane with the operator's chart installed.

main() runs a test in new network, mount and PID namespaces, so nothing outside is reachable and no
process outlives it. That, and running containers as their own users, needs root.

KONSUL_BIN: Konsul's programs. KONSUL_OPERATOR: the operator, else it is built.
KONSUL_KEEP: a directory that receives the logs.
KONSUL_PREVIOUS: other programs for the image konsul:1, from which the upgrade tests start.
"""

import base64
import contextlib
import http.client
import json
import os
import pathlib
import shutil
import ssl
import subprocess
import sys
import tempfile
import time
import unittest

import kubelet
import network

ROOT = pathlib.Path(__file__).resolve().parents[2]
MODULE = ROOT / "cmd/konsul-operator"
NAMESPACE = "konsul"
SYSTEM = "konsul-system"  # the operator's namespace
OPERATOR = "konsul-operator"
CONTROLLERS = ("statefulset,daemonset,deployment,replicaset,garbagecollector,endpointslice,disruption,"
               "namespace,serviceaccount,root-ca-cert-publisher,pvc-protection,endpoint")
GROUPS = {"apps/v1": ("statefulsets", "daemonsets", "deployments"), "policy/v1": ("poddisruptionbudgets",),
          "discovery.k8s.io/v1": ("endpointslices",), "coordination.k8s.io/v1": ("leases",),
          "v1": ("pods", "services", "secrets", "configmaps", "serviceaccounts", "persistentvolumeclaims",
                 "events")}
# Shared test machines stall for longer than the default election timeout.
SLOW = "performance { raft_multiplier = 8 }\n"


class ApiError(OSError):
    def __init__(self, status, text):
        super().__init__(f"{status}: {text}")
        self.status = status


def wait(check, what, timeout=180):
    """Returns check()'s first true result. Connection and API errors count as false."""
    deadline, error = time.monotonic() + timeout, None
    while time.monotonic() < deadline:
        try:
            if result := check():
                return result
        except (OSError, http.client.HTTPException) as caught:
            error = caught
        time.sleep(0.3)
    raise AssertionError(f"timed out waiting for {what}; last error: {error}")


def condition(resource, kind):
    """The condition if it is true for the current generation, else None."""
    return next((each for each in resource.get("status", {}).get("conditions", [])
                 if each["type"] == kind and each["status"] == "True"
                 and each["observedGeneration"] == resource["metadata"]["generation"]), None)


def exchange(connection, method, path, body, headers):
    with contextlib.closing(connection):
        data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
        connection.request(method, path, data, headers)
        response = connection.getresponse()
        text = response.read().decode(errors="replace")
    if response.status >= 400:
        raise ApiError(response.status, text)
    return json.loads(text) if text and "json" in response.getheader("Content-Type", "") else text


class Konsul:
    """The HTTPS API of a KonsulCluster, with the management token."""

    def __init__(self, kube, name):
        self.kube, self.name = kube, name
        secret = kube.secret(f"{name}-secrets")
        self.token = secret["token"]
        self.context = ssl.create_default_context(cadata=secret["ca.crt"])

    def request(self, method, path, body=None, token=None, host=None):
        """Returns None for 404. Without a host, it uses any ready server."""
        connection = http.client.HTTPSConnection(host or f"{self.name}.{NAMESPACE}.svc", 8501, timeout=30,
                                                 context=self.context)
        try:
            return exchange(connection, method, path, body,
                            {"X-Consul-Token": self.token if token is None else token})
        except ApiError as error:
            if error.status != 404:
                raise
            return None

    def index(self):
        return self.request("GET", "/v1/cluster/peers")["LastIndex"]

    def peers(self):
        return self.request("GET", "/v1/operator/raft/configuration")["Servers"]


class Kube:
    controllers = CONTROLLERS

    def __init__(self, values):
        self.directory = pathlib.Path(tempfile.mkdtemp(dir="/dev/shm"))
        self.directory.chmod(0o755)
        self.env = {**os.environ, "KUBECONFIG": f"{self.directory}/kubeconfig", "HOME": str(self.directory)}
        self.start_control_plane()
        self.start_nodes()
        if values is None:  # The test installs the operator.
            return
        self.namespace(NAMESPACE)
        self.namespace(SYSTEM)
        self.values = self.directory / "values.json"
        self.values.write_text(json.dumps({"replicas": 1, **values}))
        self.helm("install", OPERATOR, MODULE / "chart", "-f", self.values)
        self.wait_operator()

    def start_nodes(self):
        self.kubelet = kubelet.Kubelet(self, self.directory, self.images())

    def start(self, *command):
        with (self.directory / "logs" / f"{command[0]}.log").open("w") as log:
            return subprocess.Popen(command, stdout=log, stderr=log)

    def images(self):
        def image(name, **programs):
            directory = self.directory / "images" / name
            directory.mkdir(parents=True)
            for target, source in programs.items():
                shutil.copy(source, directory / target)
                (directory / target).chmod(0o755)
            return directory

        built = pathlib.Path(os.environ.get("KONSUL_BIN", ROOT / "build/dev/bin"))
        programs = {"konsulctl": built / "konsulctl", "entry": ROOT / "cmd/packages/container/entrypoint.sh"}
        old = {name: pathlib.Path(os.environ.get("KONSUL_PREVIOUS", built), name)
               for name in ("konsul", "konsulctl")}
        self.image = image
        return {f"{OPERATOR}:1.0.0": (image(OPERATOR, operator=os.environ["KONSUL_OPERATOR"]), ["operator"]),
                "konsul:1": (image("1", **programs | old), ["entry"]),
                "konsul:2": (image("2", konsul=built / "konsul", **programs), ["entry"]),
                "konsul:crash": (image("crash", konsul="/bin/false", **programs), ["entry"]),
                "debian": (image("debian"), [])}

    def start_control_plane(self):
        d, host, port = self.directory, network.HOST, kubelet.API_PORT
        (d / "logs").mkdir()
        (d / "resolv.conf").write_text(f"nameserver {host}\nsearch {network.DOMAIN}\noptions ndots:5\n")
        network.create_bridge()
        network.sh(f"mount --bind {d}/resolv.conf /etc/resolv.conf")
        self.run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=kubernetes",
                 "-addext", f"subjectAltName=IP:{host},IP:10.96.0.1",
                 "-keyout", d / "key", "-out", d / "cert")
        self.context = ssl.create_default_context(cafile=d / "cert")
        (d / "tokens").write_text("admin,admin,admin,system:masters\n")
        (d / "kubeconfig").write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test", "cluster": {"server": f"https://{host}:{port}",
                                                      "certificate-authority": f"{d}/cert"}}],
            "users": [{"name": "test", "user": {"token": "admin"}}],
            "contexts": [{"name": "test",
                          "context": {"cluster": "test", "user": "test", "namespace": NAMESPACE}}]}))
        (d / "audit.json").write_text(json.dumps({
            "apiVersion": "audit.k8s.io/v1", "kind": "Policy", "omitStages": ["RequestReceived"],
            "rules": [{"level": "Metadata", "users": [f"system:serviceaccount:{SYSTEM}:{OPERATOR}"],
                       "verbs": ["create", "update", "patch", "delete", "deletecollection"]}]}))

        start = self.start
        self.processes = [
            start("etcd", f"--data-dir={d}/etcd", "--unsafe-no-fsync"),
            start("kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", f"--secure-port={port}",
                  f"--bind-address={host}", f"--advertise-address={host}", f"--tls-cert-file={d}/cert",
                  f"--tls-private-key-file={d}/key", f"--token-auth-file={d}/tokens",
                  "--authorization-mode=RBAC", "--service-account-issuer=https://kubernetes.default.svc",
                  f"--service-account-key-file={d}/key", f"--service-account-signing-key-file={d}/key",
                  "--service-cluster-ip-range=10.96.0.0/16", "--enable-aggregator-routing",
                  "--enable-admission-plugins=OwnerReferencesPermissionEnforcement", "--allow-privileged",
                  f"--audit-policy-file={d}/audit.json", f"--audit-log-path={d}/logs/audit.log")]
        wait(lambda: self.request("GET", "/readyz"), "the API server")
        self.processes.append(start(
            "kube-controller-manager", f"--kubeconfig={d}/kubeconfig", "--leader-elect=false",
            "--secure-port=0", f"--controllers={self.controllers}", f"--root-ca-file={d}/cert",
            f"--flex-volume-plugin-dir={d}/plugins", "--kube-api-qps=500", "--kube-api-burst=500"))

    def save_logs(self):
        if keep := os.environ.get("KONSUL_KEEP"):
            shutil.copytree(self.directory / "logs", keep, dirs_exist_ok=True)

    def run(self, *command):
        done = subprocess.run(command, env=self.env, capture_output=True, text=True, check=False, timeout=600)
        if done.returncode:
            raise AssertionError(f"{command}: {done.stdout}{done.stderr}")
        return done.stdout

    def helm(self, *arguments):
        return self.run("helm", "-n", SYSTEM, *arguments)

    def kubectl(self, *arguments):
        return self.run("kubectl", *arguments)

    def connect(self, timeout):
        return http.client.HTTPSConnection(network.HOST, kubelet.API_PORT, timeout=timeout,
                                           context=self.context)

    def request(self, method, path, body=None, content_type=None):
        content_type = content_type or f"application/{'merge-patch+' if method == 'PATCH' else ''}json"
        return exchange(self.connect(60), method, path, body,
                        {"Authorization": "Bearer admin", "Content-Type": content_type})

    def watch(self, path):
        """Yields events for ever. After an error it starts again with the existing objects."""
        while True:
            with contextlib.suppress(OSError, http.client.HTTPException), \
                    contextlib.closing(self.connect(None)) as connection:
                connection.request("GET", f"{path}?watch=1&resourceVersion=0&timeoutSeconds=86400",
                                   headers={"Authorization": "Bearer admin"})
                events = map(json.loads, connection.getresponse())
                yield from (event for event in events if event.get("type", "ERROR") != "ERROR")
            time.sleep(1)

    @staticmethod
    def path(plural, namespace):
        version = next((v for v, plurals in GROUPS.items() if plural in plurals), "konsul.io/v1alpha1")
        return f"/{'api' if version == 'v1' else 'apis'}/{version}/namespaces/{namespace}/{plural}"

    def apply(self, resource):
        kind, meta = resource["kind"].lower(), resource["metadata"]
        plural = kind[:-1] + "ies" if kind.endswith("y") else kind.removesuffix("s") + "s"
        path = self.path(plural, meta.get("namespace", NAMESPACE))
        return self.request("PATCH", f"{path}/{meta['name']}?fieldManager=test&force=true", resource,
                            "application/apply-patch+yaml")

    def get(self, plural, name, namespace=NAMESPACE):
        try:
            return self.request("GET", f"{self.path(plural, namespace)}/{name}")
        except ApiError as error:
            if error.status != 404:
                raise
            return None

    def list(self, plural, namespace=NAMESPACE):
        return self.request("GET", self.path(plural, namespace))["items"]

    def patch(self, plural, name, patch, namespace=NAMESPACE):
        return self.request("PATCH", f"{self.path(plural, namespace)}/{name}", patch)

    def delete(self, plural, name, namespace=NAMESPACE):
        return self.request("DELETE", f"{self.path(plural, namespace)}/{name}")

    def secret(self, name, namespace=NAMESPACE):
        data = self.get("secrets", name, namespace)["data"]
        return {k: base64.b64decode(v).decode() for k, v in data.items()}

    def namespace(self, name):
        """Creates a namespace that enforces the restricted Pod Security Standard."""
        self.request("POST", "/api/v1/namespaces", {
            "metadata": {"name": name, "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}})
        wait(lambda: self.get("serviceaccounts", "default", name), "the default ServiceAccount")

    def wait_condition(self, plural, name, kind, namespace=NAMESPACE, timeout=240):
        try:
            return wait(lambda: condition(self.get(plural, name, namespace), kind), f"{name} {kind}", timeout)
        except AssertionError as error:
            raise AssertionError(f"{error}; {self.get(plural, name, namespace).get('status')}") from None

    def wait_ready(self, plural, name, namespace=NAMESPACE, timeout=240):
        return self.wait_condition(plural, name, "Ready", namespace, timeout)

    def cluster(self, name, servers=3, agents=False, config="", **spec):
        self.apply({"apiVersion": "konsul.io/v1alpha1", "kind": "KonsulCluster", "metadata": {"name": name},
                    "spec": {"image": "konsul:1", "servers": {"replicas": servers, "config": SLOW + config},
                             "agents": {"enabled": agents}, **spec}})
        self.wait_ready("konsulclusters", name)
        return Konsul(self, name)

    def wait_operator(self):
        wait(lambda: any(pod.main[0].ready for pod in self.kubelet.running(OPERATOR)), "the operator")

    def kill_operator(self):
        """Sends SIGKILL. The kubelet restarts it, and it leads again once the old Lease has expired."""
        for pod in self.kubelet.running(OPERATOR):
            pod.kill()

    @contextlib.contextmanager
    def operator_stopped(self):
        replicas = self.get("deployments", OPERATOR, SYSTEM)["spec"]["replicas"]
        self.patch("deployments", OPERATOR, {"spec": {"replicas": 0}}, SYSTEM)
        wait(lambda: not self.list("pods", SYSTEM), "exit")
        try:
            yield
        finally:
            self.patch("deployments", OPERATOR, {"spec": {"replicas": replicas}}, SYSTEM)
            self.wait_operator()

    def operator_writes(self):
        """The operator's write requests so far, as "VERB URI STATUS", except for its Lease."""
        events = map(json.loads, (self.directory / "logs/audit.log").read_text().split("\n")[:-1])
        return [f"{e['verb']} {e['requestURI']} {e['responseStatus']['code']}" for e in events
                if e["objectRef"]["resource"] != "leases"]


class Case(unittest.TestCase):
    """All cases of a file share one control plane, installed with the first one's Helm values."""

    values = {}
    kube = None

    @classmethod
    def setUpClass(cls):
        if not Case.kube:
            Case.kube = Kube(cls.values)

    def tearDown(self):
        self.kube.save_logs()


def main():
    if os.getpid() == 1:
        network.sh("mount -t tmpfs shm /dev/shm")
        os.umask(0o022)
        unittest.main(module="__main__", verbosity=2, warnings="ignore")
    tools = ("etcd", "kube-apiserver", "kube-controller-manager", "helm", "kubectl", "ip")
    missing = [tool for tool in tools if not shutil.which(tool)] + ["root"] * (os.getuid() != 0)
    if missing:
        print(f"Needs {', '.join(missing)}; see .ci/install-tools operator\nOK (skipped=1)")
        return
    with tempfile.TemporaryDirectory() as directory:
        if "KONSUL_OPERATOR" not in os.environ:
            os.environ["KONSUL_OPERATOR"] = f"{directory}/{OPERATOR}"
            subprocess.run(["go", "build", "-o", directory, "."], cwd=MODULE, check=True)
        sys.exit(subprocess.call(["unshare", "--net", "--pid", "--kill-child", "--mount-proc",
                                  sys.executable, "-B", *sys.argv]))
