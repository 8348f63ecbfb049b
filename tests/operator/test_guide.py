"""The commands of docs/guides/kubernetes.md run as printed, twice, starting without an operator."""

import re

import kube
from kube import wait
from pages import NAME_IN_USE, open_page
from test_recovery import Base

RUNTIME = "needs a container runtime and a registry"
NOT_RUN = {
    "podman build -f cmd/packages/container/Containerfile -t registry.test/konsul:1.0.0 .": RUNTIME,
    "podman build -f cmd/konsul-operator/Containerfile -t registry.test/konsul-operator:1.0.0 .": RUNTIME,
    "podman push registry.test/konsul:1.0.0": RUNTIME,
    "podman push registry.test/konsul-operator:1.0.0": RUNTIME,
    "kubectl -n konsul port-forward service/main 8501 &": "needs a kubelet",
}
DIRECT = "export KONSUL_HTTP_ADDR=https://main.konsul.svc:8501 KONSUL_TLS_SERVER_NAME=localhost"


class Guide(Base):
    values, name = None, "main"

    def lose_two_volumes(self):
        k, self.konsul = self.kube, kube.Konsul(self.kube, "main")
        self.assertNotIn((k.directory / "ca.pem").read_text(), k.secret("main-secrets")["ca.crt"], "rotated")
        wait(lambda: self.konsul.request("PUT", "/v1/kv/kept", b"yes"), "a write")
        survivor = "main-server-1.main-server.konsul.svc"
        wait(lambda: self.konsul.request("GET", "/v1/kv/kept?stale", host=survivor), "replication")
        lost = [f"{kind}main-server-{i}" for kind in ("pvc/data-", "pod/") for i in (0, 2)]
        k.kubectl("delete", "--wait=false", *lost)
        self.wait_reason("QuorumLost")

    def wait_idle(self):
        def idle(pod):
            return "sleep" in str(pod.main[0].spec.get("command")) and bool(pod.main[0].running())

        wait(lambda: sum(map(idle, self.pods())) == 3, "idle pods")

    def check_recovered(self):
        self.kube.wait_ready("konsulclusters", "main")
        self.assertEqual(wait(lambda: self.konsul.request("GET", "/v1/kv/kept?raw"), "a read"), "yes")
        self.assertEqual([peer["Voter"] for peer in wait(self.konsul.peers, "the peers")], [True] * 3)

    def test_commands(self):
        text, reader = open_page(self.kube, "guides/kubernetes.md")
        (self.kube.directory / "cluster.yaml").write_text(re.search("```yaml\n(.*?)```", text, re.S)[1])
        reader.follow_twice(
            text,
            NOT_RUN,
            once={
                "helm install": NAME_IN_USE,
                "create namespace": "already exists",
                "create serviceaccount": "already exists",
                "intention create": "duplicate|already exists",
                "policy create": "already exists",
            },
            before={"paused=true": self.lose_two_volumes, "konsul recover": self.wait_idle},
            after={
                "port-forward": lambda: reader.run(DIRECT),
                "paused=true": lambda: self.wait_reason("Paused"),
                "paused-": self.check_recovered,
            },
        )


if __name__ == "__main__":
    kube.main()
