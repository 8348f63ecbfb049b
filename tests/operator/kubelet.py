"""Stands in for the scheduler, the kubelets and the container runtime.

Each pod gets a network namespace. Each container is a process with the pod's command, environment,
user and mounts, in a read-only root that has the host's /usr. An image is a directory of programs.
Volumes are updated before a container restarts. There are no resource limits and no seccomp.
"""

import base64
import contextlib
import http.client
import os
import pathlib
import re
import shlex
import shutil
import signal
import socket
import ssl
import subprocess
import threading
import time
import traceback

import network

NODES = ("node-1.test", "node-2.test")
WINDOWS_NODE = "windows.test"  # Its pods never start.
API_PORT = 6443


def now():
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())


def expand(text, variables):
    """Expands $(NAME) and $$ as Kubernetes does."""
    return re.sub(r"\$\$|\$\((\w+)\)", lambda m: variables.get(m[1], m[0]) if m[1] else "$", text)


class Container:
    def __init__(self, pod, spec, once):
        self.pod, self.spec, self.once = pod, spec, once
        self.process, self.restarts, self.retry_at, self.probe_at = None, 0, 0, 0
        self.started = self.ready = self.done = False
        self.failures = 0
        self.state, self.last_state = {"waiting": {"reason": "PodInitializing"}}, {}
        self.log = pod.kubelet.directory / "logs" / f"{pod.name}.{spec['name']}.log"

    def status(self):
        return {"name": self.spec["name"], "image": self.spec["image"], "imageID": "", "ready": self.ready,
                "started": self.started, "restartCount": self.restarts, "state": self.state,
                "lastState": self.last_state}

    def running(self):
        return (process := self.process) and process.poll() is None

    def start(self):
        image = self.pod.kubelet.images.get(self.spec["image"])
        if not image:
            self.state = {"waiting": {"reason": "ImagePullBackOff"}}
            return
        programs, entrypoint = image
        self.env = {"PATH": "/image:/usr/sbin:/usr/bin:/bin", "KUBERNETES_SERVICE_HOST": network.HOST,
                    "KUBERNETES_SERVICE_PORT": str(API_PORT)}
        for each in self.spec.get("env", []):
            self.env[each["name"]] = (self.pod.field(each["valueFrom"]["fieldRef"]) if "valueFrom" in each
                                      else expand(each.get("value", ""), self.env))
        command = [expand(word, self.env)
                   for word in self.spec.get("command", entrypoint) + self.spec.get("args", [])]
        root = self.pod.directory / f"root-{self.spec['name']}"
        root.mkdir(exist_ok=True)
        mounts = [("/usr", "/usr", True), (programs, "/image", True), ("/dev", "/dev", False),
                  (self.pod.directory / "etc", "/etc", True)]
        mounts += [(self.pod.volumes[m["name"]], m["mountPath"], m.get("readOnly"))
                   for m in self.spec.get("volumeMounts", [])]
        script = [f"mount -t tmpfs -o mode=755 root {root}; cd {root}", "mkdir -p proc konsul/config",
                  "mount --rbind /proc proc", "ln -s usr/bin usr/lib usr/lib64 ."]
        for source, target, read_only in mounts:
            script += [f"mkdir -p .{target}",
                       f"mount -o {'bind,ro' if read_only else 'rbind'} {source} .{target}"]
        script += [f"mount -o remount,ro {root}", f"exec {shlex.join(self.as_user(root, command))}"]
        with self.log.open("a") as log:
            self.process = subprocess.Popen(
                [*self.pod.sandbox.enter, "unshare", "-m", "sh", "-ec", "\n".join(script)],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.state, self.failures, self.probe_at = {"running": {"startedAt": now()}}, 0, time.time() + 0.5

    def as_user(self, root, command):
        context = self.pod.spec.get("securityContext", {}) | self.spec["securityContext"]
        groups = self.pod.spec.get("securityContext", {}).get("fsGroup", "")
        if added := context.get("capabilities", {}).get("add"):
            bounds = ",+".join(["-all", *added]).lower()
            command = ["setpriv", "--inh-caps=-all", f"--bounding-set={bounds}", *command]
        return ["chroot", f"--userspec={context['runAsUser']}:{context['runAsGroup']}", f"--groups={groups}",
                str(root), "env", "-i", *(f"{k}={v}" for k, v in self.env.items()), *command]

    def inside(self, *command):
        pid = str(self.process.pid)
        return ["nsenter", "-n", "-t", pid, *self.as_user(f"/proc/{pid}/root", command)]

    def execute(self, *command, timeout=30):
        """Like `kubectl exec`."""
        return subprocess.run(self.inside(*command),
                              capture_output=True, text=True, timeout=timeout, check=False)

    def probe(self, kind):
        probe = self.spec.get(kind)
        if not probe:
            return True
        ip, timeout = self.pod.sandbox.ip, probe["timeoutSeconds"]
        self.probe_at = time.time() + probe["periodSeconds"]
        port = (probe.get("tcpSocket") or probe.get("httpGet", {})).get("port")
        port = {each["name"]: each["containerPort"] for each in self.spec.get("ports", [])}.get(port, port)
        try:
            if "exec" in probe:
                return self.execute(*probe["exec"]["command"], timeout=timeout).returncode == 0
            if "tcpSocket" in probe:
                socket.create_connection((ip, port), timeout).close()
                return True
            get = probe["httpGet"]
            connection = (http.client.HTTPConnection(ip, port, timeout) if get["scheme"] == "HTTP" else
                          http.client.HTTPSConnection(ip, port, timeout=timeout,
                                                      context=ssl._create_unverified_context()))
            with contextlib.closing(connection):
                connection.request("GET", get["path"])
                return connection.getresponse().status < 400
        except (OSError, http.client.HTTPException, subprocess.TimeoutExpired):
            return False

    def step(self):
        if self.process and self.process.poll() is not None:
            code = self.process.returncode
            ended = {"terminated": {"exitCode": code if code >= 0 else 128 - code}}
            self.process, self.started, self.ready = None, False, False
            if self.once and code == 0:
                self.done, self.ready, self.state = True, True, ended
            else:
                self.state, self.last_state = {"waiting": {"reason": "CrashLoopBackOff"}}, ended
                self.restarts, self.retry_at = self.restarts + 1, time.time() + 3
        elif not self.process:
            if not self.done and time.time() >= self.retry_at:
                if self.restarts:
                    self.pod.refresh()
                self.start()
        elif self.once or time.time() < self.probe_at:
            pass
        elif not self.started:
            # The liveness probe is tried once, to show that it can pass.
            self.started = self.probe("startupProbe") and self.probe("livenessProbe")
            self.probe_at = time.time() + (0 if self.started else 1)
        elif self.probe("readinessProbe"):
            self.ready, self.failures = True, 0
        else:
            self.failures += 1
            self.ready &= self.failures < self.spec["readinessProbe"]["failureThreshold"]

    def stop(self, deadline):
        if self.process:
            self.process.terminate()
            try:
                self.process.wait(max(0, deadline - time.time()))
            except subprocess.TimeoutExpired:
                self.process.kill()
                self.process.wait()


class Pod(threading.Thread):
    def __init__(self, kubelet, pod):
        super().__init__(daemon=True)
        self.kubelet, self.api, self.meta, self.spec = kubelet, kubelet.api, pod["metadata"], pod["spec"]
        self.name, self.namespace, self.uid = self.meta["name"], self.meta["namespace"], self.meta["uid"]
        self.path = f"/api/v1/namespaces/{self.namespace}/pods/{self.name}"
        self.directory = kubelet.directory / "pods" / self.uid
        self.init = [Container(self, c, "restartPolicy" not in c)
                     for c in self.spec.get("initContainers", [])]
        self.main = [Container(self, c, self.spec["restartPolicy"] == "Never")
                     for c in self.spec["containers"]]
        self.deleted, self.reported, self.volumes = threading.Event(), None, {}
        self.conditions = set()  # the true ones
        self.sandbox = network.Sandbox()
        self.start()

    def container(self, name):
        return next(c for c in self.init + self.main if c.spec["name"] == name)

    def field(self, reference):
        return {"metadata.name": self.name, "metadata.namespace": self.namespace, "metadata.uid": self.uid,
                "status.podIP": self.sandbox.ip,
                **{f"metadata.annotations['{k}']": v for k, v in self.meta.get("annotations", {}).items()},
                "spec.nodeName": self.spec["nodeName"]}[reference["fieldPath"]]

    def files(self, source):
        (kind, spec), = source.items()
        base = f"/api/v1/namespaces/{self.namespace}"
        if kind == "configMap":
            return {k: v.encode()
                    for k, v in self.api.request("GET", f"{base}/configmaps/{spec['name']}")["data"].items()}
        if kind == "secret":
            if spec.get("optional") and not self.api.get("secrets", spec["name"], self.namespace):
                return {}
            data = self.api.request("GET", f"{base}/secrets/{spec['name']}")["data"]
            paths = {item["key"]: item["path"] for item in spec.get("items", [])} or {k: k for k in data}
            return {path: base64.b64decode(data[key]) for key, path in paths.items()}
        if kind == "downwardAPI":
            return {item["path"]: self.field(item["fieldRef"]).encode() for item in spec["items"]}
        token = self.api.request("POST", f"{base}/serviceaccounts/{self.spec['serviceAccountName']}/token", {
            "spec": {"audiences": [spec["audience"]] if "audience" in spec else [],
                     "expirationSeconds": spec["expirationSeconds"],
                     "boundObjectRef": {"kind": "Pod", "name": self.name, "uid": self.uid}}})
        return {spec["path"]: token["status"]["token"].encode()}

    def mount(self, volume):
        directory = self.directory / volume["name"]
        if "persistentVolumeClaim" in volume:
            claim = self.api.get("persistentvolumeclaims", volume["persistentVolumeClaim"]["claimName"],
                                 self.namespace)
            if not claim or "deletionTimestamp" in claim["metadata"]:
                raise OSError("the claim is not usable")
            directory = self.kubelet.directory / "volumes" / claim["metadata"]["uid"]
        directory.mkdir(parents=True, exist_ok=True)
        directory.chmod(0o777)
        sources = volume.get("projected", {}).get("sources", [])
        for source in [{"configMap": volume["configMap"]}] if "configMap" in volume else sources:
            for name, content in self.files(source).items():
                (directory / name).parent.mkdir(exist_ok=True)
                (directory / name).write_bytes(content)
                (directory / name).chmod((volume.get("projected") or volume["configMap"])["defaultMode"])
                os.chown(directory / name, 0, self.spec.get("securityContext", {}).get("fsGroup", 0))
        return directory

    def refresh(self):
        """Updates the mounted files, as a kubelet does about once a minute."""
        for volume in self.spec.get("volumes", []):
            with contextlib.suppress(OSError):
                self.mount(volume)

    def report(self):
        ready = all(c.ready for c in self.init + self.main) and not self.deleted.is_set()
        ready &= all(gate["conditionType"] in self.conditions for gate in self.spec.get("readinessGates", []))
        status = {"phase": "Running" if any(c.process or c.restarts for c in self.main) else "Pending",
                  "podIP": self.sandbox.ip, "podIPs": [{"ip": self.sandbox.ip}],
                  "conditions": [{"type": "Ready", "status": str(ready)}],
                  "initContainerStatuses": [c.status() for c in self.init],
                  "containerStatuses": [c.status() for c in self.main]}
        if all(c.done for c in self.main):
            status["phase"] = "Succeeded"
        if status != self.reported:
            stamped = {**status, "conditions": [{**status["conditions"][0], "lastTransitionTime": now()}]}
            if self.reported and self.reported["conditions"] == status["conditions"]:
                del stamped["conditions"]
            # A merge patch would drop the conditions of readiness gates.
            self.api.request("PATCH", self.path + "/status",
                             {"metadata": {"uid": self.uid}, "status": stamped},
                             "application/strategic-merge-patch+json")
            self.reported = status

    def run(self):
        etc = self.directory / "etc"
        etc.mkdir(parents=True)
        (etc / "hosts").write_text("127.0.0.1 localhost\n")
        (etc / "resolv.conf").write_text(
            f"nameserver {network.HOST}\noptions ndots:5\n"
            f"search {self.namespace}.svc.{network.DOMAIN} svc.{network.DOMAIN} {network.DOMAIN}\n")
        while not self.deleted.wait(0.2):
            try:
                self.volumes = self.volumes or {v["name"]: self.mount(v)
                                                for v in self.spec.get("volumes", [])}
                blocked = False
                for container in self.init + self.main:
                    if not blocked or container.process or container.restarts:
                        container.step()
                    blocked |= container in self.init and not (container.done or container.started)
                self.report()
            except OSError as error:
                with self.main[0].log.open("a") as log:
                    print("kubelet:", error, file=log)
        deadline = time.time() + self.spec["terminationGracePeriodSeconds"]
        for container in self.init + self.main:  # Sidecars' hooks do not wait for the main containers.
            hook = container.spec.get("lifecycle", {}).get("preStop", {})
            if "exec" in hook and container.running():
                with contextlib.suppress(subprocess.TimeoutExpired):
                    container.execute(*hook["exec"]["command"])
        for container in reversed(self.init + self.main):
            container.stop(deadline)
        shutil.rmtree(self.directory)
        with contextlib.suppress(OSError):
            self.api.request("DELETE", self.path,
                             {"gracePeriodSeconds": 0, "preconditions": {"uid": self.uid}})
        time.sleep(5)  # Until DNS has caught up, connections are refused rather than left to time out.
        self.sandbox.close()

    def kill(self):
        for container in self.init + self.main:
            if process := container.process:
                process.send_signal(signal.SIGKILL)


class Kubelet:
    """images maps a name to (directory of programs, entrypoint)."""

    def __init__(self, api, directory, images):
        self.api, self.directory, self.images = api, pathlib.Path(directory), images
        self.pods = {}  # by UID, including ended ones
        self.slices = {}
        (self.directory / "logs").mkdir(exist_ok=True)
        for node in (*NODES, WINDOWS_NODE):
            labels = {"kubernetes.io/os": "linux" if node in NODES else "windows"}
            api.request("POST", "/api/v1/nodes", {"metadata": {"name": node, "labels": labels}})
            api.request("PATCH", f"/api/v1/nodes/{node}", {"spec": {"taints": None}})
        network.serve_dns(lambda: list(self.slices.values()))
        for path, handler in (("/api/v1/pods", self.on_pod),
                              ("/apis/discovery.k8s.io/v1/endpointslices", self.on_slice)):
            threading.Thread(target=self.follow, args=(path, handler), daemon=True).start()

    def follow(self, path, handler):
        for event in self.api.watch(path):
            try:
                handler(event["object"], event["type"] == "DELETED")
            except OSError:
                traceback.print_exc()

    def on_slice(self, endpoints, deleted):
        self.slices[endpoints["metadata"]["uid"]] = {**endpoints, **({"endpoints": []} if deleted else {})}

    def on_pod(self, pod, deleted):
        meta, spec = pod["metadata"], pod["spec"]
        deleted = deleted or "deletionTimestamp" in meta
        if "nodeName" in spec:
            if meta["uid"] not in self.pods:
                self.pods[meta["uid"]] = Pod(self, pod)
            self.pods[meta["uid"]].conditions = {each["type"] for each in pod["status"].get("conditions", [])
                                                 if each["status"] == "True"}
            if deleted:
                self.pods[meta["uid"]].deleted.set()
        elif not deleted and WINDOWS_NODE not in str(spec.get("affinity")):
            # The DaemonSet controller names the node in an affinity.
            node = next((node for node in NODES if node in str(spec.get("affinity"))), NODES[0])
            self.api.request("POST", f"/api/v1/namespaces/{meta['namespace']}/pods/{meta['name']}/binding",
                             {"metadata": {"name": meta["name"]}, "target": {"name": node}})

    def running(self, prefix):
        """The pods whose names start with prefix."""
        return [pod for pod in list(self.pods.values())
                if pod.name.startswith(prefix) and not pod.deleted.is_set()]
