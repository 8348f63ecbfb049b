"""The chart without the operator forms a -secure cluster, and keeps it through lost pods and volumes."""

import http.client
import re
import socket
import ssl

import kube
from kube import wait
from pages import NAME_IN_USE, open_page

CHART = kube.ROOT / "cmd/packages/helm"


class PlainChart(kube.Case):
    def helm(self, verb, release, *settings):
        return self.kube.run("helm", verb, release, CHART, "--set=image.tag=2", "--set-literal",
                             f"config={kube.SLOW}", *(f"--set={each}" for each in settings))

    def pods(self, release="safe"):
        return sorted((p for p in self.kube.kubelet.running("") if re.fullmatch(rf"{release}-\d", p.name)),
                      key=lambda pod: pod.name)

    def wait_servers(self, count, replaced=(), release="safe"):
        wait(lambda: [p not in replaced and p.main[0].ready for p in self.pods(release)] == [True] * count,
             f"{count} ready servers")

    def request(self, method, path, body=None, token=None):
        connection = http.client.HTTPConnection("safe.konsul.svc", 8501, timeout=30)
        connection.connect()
        connection.sock = ssl.create_default_context(cadata=self.files["ca.pem"]).wrap_socket(
            connection.sock, server_hostname="server.west.consul")
        return kube.exchange(connection, method, path, body, {
            "X-Consul-Token": self.files["management.token"].strip() if token is None else token})

    def test_secure(self):
        k, settings = self.kube, ("secure=true", "datacenter=West")
        notes = self.helm("install", "safe", *settings)
        wait(lambda: self.pods() and self.pods()[0].main[0].started, "the first server")
        self.assertEqual([bool(pod.main[0].running()) for pod in self.pods()], [True, False, False])

        # Follow the notes. The stand-in kubelet does not serve `kubectl exec`.
        self.files, script = {}, [f"cd {k.directory}"]
        for line in notes.split("NOTES:")[1].splitlines():
            if " exec " in line:
                command, name = line.split(" -- ")[1].split(" > ")
                self.files[name] = self.pods()[0].main[0].execute(*command.split()).stdout
                (k.directory / name).write_text(self.files[name])
            elif line.startswith("  ") and "rollout" not in line:
                script.append(line)
        k.run("sh", "-ec", "\n".join(script))
        for pod in self.pods():
            pod.refresh()
        self.wait_servers(3)
        wait(lambda: self.request("PUT", "/v1/kv/kept", b"yes"), "a write")
        self.assertRaisesRegex(kube.ApiError, "403", self.request, "GET", "/v1/kv/kept", token="")
        self.assertRaises(ConnectionRefusedError, socket.create_connection, ("safe.konsul.svc", 8500))
        k.run("helm", "test", "safe", "--timeout=90s")
        self.assertRaisesRegex(AssertionError, "secure cannot be changed", self.helm, "upgrade", "safe")

        # Without its volume, the first server joins rather than creating a second cluster.
        first = self.pods()[:1]
        k.kubectl("delete", "--wait=false", "pvc/data-safe-0", "pod/safe-0")
        self.wait_servers(3, first)
        self.assertEqual((self.pods()[0].volumes["data"] / "secure/ca.pem").read_text(), self.files["ca.pem"])
        three = self.pods()
        self.helm("upgrade", "safe", *settings, "servers=5")
        self.wait_servers(5)
        self.assertEqual(self.pods()[:3], three)
        raft = "/v1/operator/raft/configuration"
        wait(lambda: sum(each["Voter"] for each in self.request("GET", raft)["Servers"]) == 5, "five voters")

        # Servers with data ignore the token, and find each other at new addresses.
        k.patch("secrets", "safe-join", {"stringData": {"server-join.token": "outdated"}})
        five = self.pods()
        k.kubectl("delete", "--wait=false", "pods", "-l", "app.kubernetes.io/instance=safe")
        self.wait_servers(5, five)
        self.assertEqual(wait(lambda: self.request("GET", "/v1/kv/kept?raw"), "a read"), "yes")

    def test_installation_page(self):
        """Its three alternative releases. tests/packages/test_packages.py has the page's first part."""
        text, reader = open_page(self.kube, "operations/install.md")
        _, plain, keys, secure = re.split("\n## Kubernetes\n|\nPut extra settings|\n### Secure Helm", text)

        def task(name):
            for command in re.findall("`(.*?)`", re.search(rf"^\| {name} \|.*", text, re.M)[0]):
                reader.run(command)

        def ready(count=3):
            self.wait_servers(count, release="konsul")

        def scale_up():
            task("Scale up")
            ready(5)

        def first_server():
            wait(lambda: any(pod.main[0].started for pod in self.pods("konsul")), "the first server")

        def update_mounts():
            for pod in self.pods("konsul"):
                pod.refresh()

        for section, once, before, after in (
            (plain, {}, {"helm test": ready}, {}),
            (keys, {"create secret": "already exists"}, {"remove konsul-4": scale_up},
             {"helm install": ready, "delete pvc": ready}),
            (secure, {}, {"umask": first_server, "rollout status": update_mounts}, {}),
        ):
            reader.follow_twice(section, (), {"helm install": NAME_IN_USE, **once}, before, after)
            task("Uninstall and delete data")

    def test_existing_data_is_not_secured(self):
        k, secure = self.kube, ("open", "servers=1", "secure=true")
        self.helm("install", "open", "servers=1")
        self.wait_servers(1, release="open")
        self.assertRaisesRegex(AssertionError, "secure cannot be changed", self.helm, "upgrade", *secure)
        k.run("helm", "uninstall", "open")
        self.helm("install", *secure)
        pod, = wait(lambda: [p for p in self.pods("open") if p.init and p.init[0].restarts], "a refusal")
        self.assertIn("without -secure", pod.init[0].log.read_text())
        self.assertFalse((pod.volumes["data"] / "secure").exists())

        k.kubectl("delete", "--wait=false", "pvc/data-open-0", "pod/open-0")
        self.wait_servers(1, release="open")
        k.run("helm", "uninstall", "open")


if __name__ == "__main__":
    kube.main()
