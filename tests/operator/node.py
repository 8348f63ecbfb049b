"""A real one-node Kubernetes cluster: kubelet, containerd, runc, CNI, kube-proxy, the scheduler and CoreDNS.

main() runs a test in new network, mount, PID and cgroup namespaces, below cgroups that it creates and
removes. The kernel's global settings are read-only there, so the node changes nothing else on the machine.
Only a cloud provider's parts are stand-ins: volumes are directories, and load balancers are addresses
that kube-proxy serves.
"""

import contextlib
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import threading
import unittest
from collections.abc import Iterator
from typing import Any

import container_images
import kube
import network
from container_images import TOOLS, with_libraries
from declared import Json
from kube import MODULE, OPERATOR, ROOT, SYSTEM, wait
from test_injection import envoy_binary

CGROUPS = pathlib.Path("/sys/fs/cgroup")
PODS = "10.65.0.0/16"
VOLUMES = 12
# Directories in which the node's programs write whatever their settings say.
PRIVATE = ("/run", "/var/lib", "/var/log", "/dev/shm")
# The kubelet insists on these. It sees ordinary files in their place.
KERNEL_SETTINGS = {
    "vm/overcommit_memory": 1,
    "vm/panic_on_oom": 0,
    "kernel/panic": 10,
    "kernel/panic_on_oops": 1,
    "kernel/keys/root_maxkeys": 1_000_000,
    "kernel/keys/root_maxbytes": 25_000_000,
}


def hierarchies() -> dict[pathlib.Path, tuple[str, str]]:
    """For each mounted cgroup hierarchy: its arguments of mount, and the cgroup of this process."""
    lines = pathlib.Path("/proc/self/cgroup").read_text().split()
    own = dict(line.split(":", 2)[1:] for line in lines)
    found = {}
    for line in pathlib.Path("/proc/mounts").read_text().splitlines():
        _, point, kind, options, *_ = line.split()
        if kind == "cgroup":
            name = next(name for name in own if name and set(name.split(",")) <= set(options.split(",")))
            prefix = "none," if name.startswith("name=") else ""
            found[pathlib.Path(point)] = (f"-t cgroup -o {prefix}{name}", own[name])
        elif kind == "cgroup2" and pathlib.Path(point) == CGROUPS:
            # Only the root may have both processes and children with controllers.
            found[CGROUPS] = ("-t cgroup2", "/")
    return found


@contextlib.contextmanager
def own_cgroups() -> Iterator[list[pathlib.Path]]:
    groups = [
        point / own.lstrip("/") / f"konsul-test-{os.getpid()}" for point, (_, own) in hierarchies().items()
    ]
    for group in groups:
        group.mkdir()
        for name in ("cpuset.cpus", "cpuset.mems"):  # Version 1 starts them empty.
            if (group / name).exists() and (group.parent / name).exists():
                (group / name).write_text((group.parent / name).read_text())

    def remove() -> bool:
        for group in groups:
            for directory, _, _ in group.walk(top_down=False):
                directory.rmdir()
        return True

    try:
        yield groups
    finally:
        wait(remove, "the test's cgroups to empty", 60)


def isolate() -> None:
    """Runs as the first process of the new namespaces."""
    mounted = hierarchies()
    script = [
        "mount --make-rprivate /",
        "mount -t sysfs -o ro sysfs /sys",
        f"mount -t tmpfs cgroup {CGROUPS}",
    ]
    script += [f"mkdir -p {point}; mount {how} cgroup {point}" for point, (how, _) in mounted.items()]
    script += [f"mount -t tmpfs -o mode=755 private {path}" for path in PRIVATE]
    script += [
        f"mount --bind -o ro {path} {path}" for path in ("/proc/sys/vm", "/proc/sys/kernel", "/proc/sys/fs")
    ]
    for number, (name, value) in enumerate(KERNEL_SETTINGS.items()):
        script += [f"echo {value} >/run/sysctl-{number}; mount --bind /run/sysctl-{number} /proc/sys/{name}"]
    script += ["mount --make-rshared /"]  # within this namespace, for the kubelet's volumes
    network.sh("\n".join(script))
    if CGROUPS in mounted:
        (CGROUPS / "node").mkdir()
        (CGROUPS / "node/cgroup.procs").write_text("1")
        controllers = (CGROUPS / "cgroup.controllers").read_text().split()
        (CGROUPS / "cgroup.subtree_control").write_text(" ".join(f"+{each}" for each in controllers))


class Node(kube.Kube):
    controllers = "*"

    def __init__(self, values: Json | None) -> None:
        # Overlay file systems and volumes belong on a disk.
        self.disk = pathlib.Path(os.environ["KONSUL_NODE"])
        super().__init__(values)

    def start_nodes(self) -> None:
        network.sh("ip route add default dev pods; echo 1 >/proc/sys/net/ipv4/ip_forward")
        self.start_runtime()
        d, config = self.directory, f"--kubeconfig={self.directory}/kubeconfig"
        settings = {
            "apiVersion": "kubelet.config.k8s.io/v1beta1",
            "kind": "KubeletConfiguration",
            "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}},
            "authorization": {"mode": "AlwaysAllow"},
            "containerRuntimeEndpoint": "unix:///run/containerd/containerd.sock",
            "clusterDNS": [network.HOST],
            "clusterDomain": network.DOMAIN,
            "resolvConf": "",
            "oomScoreAdj": int(pathlib.Path("/proc/self/oom_score_adj").read_text()),
            "failSwapOn": False,
            "failCgroupV1": False,
            "evictionHard": {"memory.available": "1Mi"},
            "imageGCHighThresholdPercent": 100,
            "volumePluginDir": f"{d}/plugins",
        }
        (d / "kubelet.json").write_text(json.dumps(settings))
        (d / "Corefile").write_text(
            f".:53 {{\nbind {network.HOST}\n"
            f"kubernetes {network.DOMAIN} {{\nkubeconfig {d}/kubeconfig test\n}}\n"
            "template ANY ANY . {\nmatch (?i)^(.*[^l]|)[.]$\nrcode NXDOMAIN\nfallthrough\n}\n}\n"
        )
        name = f"--hostname-override={network.HOST}"
        self.processes += [
            self.start("kube-scheduler", config, "--leader-elect=false", "--secure-port=0"),
            self.start("kubelet", config, name, f"--config={d}/kubelet.json", f"--node-ip={network.HOST}"),
            self.start("coredns", f"-conf={d}/Corefile"),
        ]
        wait(lambda: self.request("GET", "/api/v1/nodes")["items"], "the node", 60)
        self.import_images()
        conntrack = ("max-per-core=0", "tcp-timeout-established=0", "tcp-timeout-close-wait=0")
        flags = [
            f"--cluster-cidr={PODS}",
            "--oom-score-adj=0",
            *(f"--conntrack-{each}" for each in conntrack),
        ]
        self.processes.append(self.start("kube-proxy", config, name, *flags))
        self.kubectl("wait", "--for=condition=Ready", "--timeout=2m", "nodes", "--all")
        self.provide_volumes()
        threading.Thread(target=self.provide_load_balancers, daemon=True).start()

    def start_runtime(self) -> None:
        d = self.directory
        (d / "cni").mkdir()
        ipam = {"type": "host-local", "subnet": PODS, "routes": [{"dst": "0.0.0.0/0"}]}
        plugins = {"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "ptp", "ipam": ipam}]}
        (d / "cni/pods.conflist").write_text(json.dumps(plugins))
        (d / "containerd.toml").write_text(f"""version = 2
root = "{self.disk}/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "pause:1"
restrict_oom_score_adj = true
disable_apparmor = true
cni = {{ bin_dir = "{TOOLS}/usr/lib/cni", conf_dir = "{d}/cni" }}
""")
        self.processes = [*self.processes, self.start("containerd", f"--config={d}/containerd.toml")]
        wait(pathlib.Path("/run/containerd/containerd.sock").exists, "containerd")

    def add_image(
        self, names: list[str], files: container_images.Files, on_base: bool, **settings: Any
    ) -> None:
        path = self.disk / "image.tar"
        container_images.write(
            path, names, files, container_images.base_archive() if on_base else None, **settings
        )
        self.run("ctr", "-n", "k8s.io", "images", "import", path)
        path.unlink()

    def import_images(self) -> None:
        built = pathlib.Path(os.environ.get("KONSUL_BIN", ROOT / "build/dev/bin"))
        previous = pathlib.Path(os.environ.get("KONSUL_PREVIOUS", built))
        for name, directory in (("konsul:1", previous), ("konsul:2", built)):
            programs = {each: directory / each for each in ("konsul", "konsulctl")}
            self.add_image([name], with_libraries(programs), True, Labels={"name": name})
        self.add_image(["envoy:1"], with_libraries({"envoy": envoy_binary()}), True, Entrypoint=[], Cmd=[])
        operator = with_libraries({OPERATOR: pathlib.Path(os.environ["KONSUL_OPERATOR"])}, on_base=False)
        self.add_image(
            [f"{OPERATOR}:1.0.0"], operator, False, Entrypoint=[f"/usr/bin/{OPERATOR}"], User="100:100"
        )
        busybox = {f"bin/{name}": TOOLS / "bin/busybox" for name in ("busybox", "sh")}
        self.add_image(["busybox:1", "pause:1"], busybox, False, Cmd=["/bin/busybox", "sleep", "inf"])

    def provide_volumes(self) -> None:
        default = {"name": "local", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}}
        storage = {"metadata": default, "provisioner": "kubernetes.io/no-provisioner"}
        self.request("POST", "/apis/storage.k8s.io/v1/storageclasses", storage)
        here = {"matchExpressions": [{"key": "kubernetes.io/os", "operator": "Exists"}]}
        for number in range(VOLUMES):
            path = self.disk / f"volume-{number}"
            path.mkdir()
            spec = {
                "storageClassName": "local",
                "capacity": {"storage": "10Gi"},
                "accessModes": ["ReadWriteOnce"],
                "local": {"path": str(path)},
                "nodeAffinity": {"required": {"nodeSelectorTerms": [here]}},
            }
            self.request("POST", "/api/v1/persistentvolumes", {"metadata": {"name": path.name}, "spec": spec})

    def provide_load_balancers(self) -> None:
        for event in self.watch("/api/v1/services"):
            meta, spec = event["object"]["metadata"], event["object"]["spec"]
            if spec["type"] == "LoadBalancer" and not event["object"]["status"]["loadBalancer"]:
                status = {
                    "loadBalancer": {"ingress": [{"ip": spec["clusterIP"].replace("10.96.", "10.97.", 1)}]}
                }
                with contextlib.suppress(OSError):
                    self.patch("services", f"{meta['name']}/status", {"status": status}, meta["namespace"])

    def install(self, namespaces: list[str], **values: Any) -> None:
        """Installs the Gateway API's CRDs and the chart, and creates unrestricted namespaces."""
        module = ["go", "list", "-C", MODULE, "-m", "-f", "{{.Dir}}", "sigs.k8s.io/gateway-api"]
        crds = pathlib.Path(subprocess.check_output(module, text=True).strip(), "config/crd/standard")
        self.kubectl("apply", "--server-side", "-f", crds)
        self.kubectl("wait", "--for=condition=Established", "crds", "--all")
        for name in (kube.NAMESPACE, SYSTEM):
            self.namespace(name)
        for name in namespaces:
            self.kubectl("create", "namespace", name)
        self.values = self.directory / "values.json"
        self.values.write_text(json.dumps({"replicas": 1, "consulResources": True, **values}))
        self.helm("install", OPERATOR, MODULE / "chart", "-f", self.values)
        self.wait_operator()

    def cluster(self, name: str, count: int = 3, **spec: Any) -> kube.Konsul:
        """As in the guide, the servers request CPU time. A busy node would otherwise give them none."""
        servers = {"replicas": count, "config": kube.SLOW, "resources": {"requests": {"cpu": "200m"}}}
        spec = {"image": "konsul:1", "servers": servers, "agents": {"enabled": False}, **spec}
        self.apply(
            {
                "apiVersion": "konsul.io/v1alpha1",
                "kind": "KonsulCluster",
                "metadata": {"name": name},
                "spec": spec,
            }
        )
        self.wait_ready("konsulclusters", name)
        return kube.Konsul(self, name)

    def wait_operator(self) -> None:
        self.kubectl("-n", SYSTEM, "rollout", "status", "--timeout=3m", f"deployment/{OPERATOR}")

    def create(self, namespace: str, *objects: Json) -> None:
        """Like `kubectl apply`."""
        with tempfile.NamedTemporaryFile("w", dir=self.directory) as file:
            json.dump({"apiVersion": "v1", "kind": "List", "items": objects}, file)
            file.flush()
            self.kubectl("-n", namespace, "apply", "-f", file.name)

    def save_logs(self) -> None:
        if keep := os.environ.get("KONSUL_KEEP"):
            super().save_logs()
            with contextlib.suppress(shutil.Error):  # A pod may be deleted meanwhile.
                shutil.copytree("/var/log/pods", f"{keep}/pods", dirs_exist_ok=True)
            pathlib.Path(keep, "events").write_text(self.kubectl("get", "-A", "pods,events"))


class Case(unittest.TestCase):
    """All cases of a file share one node, on which they install the chart."""

    k: Node

    @classmethod
    def setUpClass(cls) -> None:
        if not hasattr(Case, "k"):
            Case.k = Node(None)

    def tearDown(self) -> None:
        self.k.save_logs()


def main() -> None:
    if os.getpid() == 1:
        isolate()
        os.umask(0o022)
        # The first process has to reap the containers' orphans.
        runner = os.fork()
        if runner == 0:
            unittest.main(module="__main__", verbosity=2, warnings="ignore")
        while (ended := os.wait())[0] != runner:
            pass
        sys.exit(os.waitstatus_to_exitcode(ended[1]))
    os.environ["PATH"] = f"{TOOLS}/usr/bin:{TOOLS}/usr/sbin:{os.environ['PATH']}:/usr/sbin"
    tools = (
        "kubelet",
        "kube-proxy",
        "containerd",
        "coredns",
        "helm",
        "envoy",
        "buildah",
        "mmdebstrap",
        "iptables",
    )
    if missing := [tool for tool in tools if not shutil.which(tool)] + ["root"] * (os.getuid() != 0):
        print(f"Needs {', '.join(missing)}; see .ci/install-tools operator\nOK (skipped=1)")
        return
    container_images.base_archive()
    with tempfile.TemporaryDirectory() as directory, own_cgroups() as groups:
        pathlib.Path(directory).chmod(0o755)
        os.environ["KONSUL_NODE"] = directory
        if "KONSUL_OPERATOR" not in os.environ:
            os.environ["KONSUL_OPERATOR"] = f"{directory}/{OPERATOR}"
            subprocess.run(["go", "build", "-o", directory, "."], cwd=MODULE, check=True)
        enter = "".join(f"echo $$ >{group}/cgroup.procs; " for group in groups)
        unshare = ["unshare", "--net", "--pid", "--ipc", "--uts", "--cgroup", "--kill-child", "--mount-proc"]
        code = subprocess.call(
            ["sh", "-ec", enter + 'exec "$@"', "sh", *unshare, sys.executable, "-B", *sys.argv]
        )
    sys.exit(code)
