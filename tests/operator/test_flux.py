"""The Flux recipe of the examples, run by Flux's own controllers from a Git repository."""

import base64
import http.server
import json
import os
import pathlib
import shutil
import subprocess
import threading
import time

import kube
from kube import wait

EXAMPLES = kube.MODULE / "examples"
CONTROLLERS = ("source-controller", "kustomize-controller", "helm-controller")
GIT_PORT, STORAGE_PORT, FIRST_HEALTH_PORT = 9080, 9090, 9440
# What the manual tells users to replace.
REPLACED = {
    "https://git.example.com/konsul.git": f"http://127.0.0.1:{GIT_PORT}/.git",
    "registry.example.com/konsul:1.0.0": "konsul:1",
    "registry.example.com/": "",
}


def adapted(path: pathlib.Path) -> str:
    text = path.read_text()
    for old, new in REPLACED.items():
        text = text.replace(old, new)
    return text


def serve_git(repository: pathlib.Path) -> None:
    class Backend(http.server.BaseHTTPRequestHandler):
        def respond(self) -> None:
            path, _, query = self.path.partition("?")
            env = os.environ | {
                "GIT_PROJECT_ROOT": str(repository),
                "GIT_HTTP_EXPORT_ALL": "1",
                "REQUEST_METHOD": self.command,
                "PATH_INFO": path,
                "QUERY_STRING": query,
                "CONTENT_TYPE": self.headers.get("Content-Type", ""),
            }
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            output = subprocess.check_output(["git", "http-backend"], input=body, env=env)
            self.wfile.write(b"HTTP/1.0 200 OK\r\n" + output)

        do_GET = do_POST = respond  # noqa: N815

    server = http.server.ThreadingHTTPServer(("127.0.0.1", GIT_PORT), Backend)
    threading.Thread(target=server.serve_forever, daemon=True).start()


class Flux(kube.Case):
    values = None

    def setUp(self) -> None:
        k = self.kube
        self.repository = k.directory / "repository"
        shutil.copytree(kube.MODULE / "chart", self.repository / "cmd/konsul-operator/chart")
        self.resources = self.repository / "cmd/konsul-operator/examples/konsul"
        self.resources.mkdir(parents=True)
        for path in (EXAMPLES / "konsul").iterdir():
            (self.resources / path.name).write_text(adapted(path))
        self.git("init", "--initial-branch=main")
        self.commit()
        serve_git(self.repository)

        k.kubectl("create", "-f", os.environ["KONSUL_FLUX_CRDS"])
        k.kubectl("wait", "--for=condition=Established", "--timeout=120s", "crd", "--all")
        k.namespace("flux-system")
        os.environ.update(KUBECONFIG=k.env["KUBECONFIG"], RUNTIME_NAMESPACE="flux-system")
        storage = [f"--storage-path={k.directory}/artifacts", f"--storage-addr=127.0.0.1:{STORAGE_PORT}",
                   f"--storage-adv-addr=127.0.0.1:{STORAGE_PORT}"]
        (k.directory / "artifacts").mkdir()
        for port, name in enumerate(CONTROLLERS, FIRST_HEALTH_PORT):
            own = storage if name == "source-controller" else []
            k.processes.append(k.start(name, "--metrics-addr=0", f"--health-addr=127.0.0.1:{port}", *own))

    def git(self, *arguments: str) -> str:
        author = ("-c", "user.name=Test", "-c", "user.email=test@example.com")
        return str(self.kube.run("git", "-C", self.repository, *author, *arguments))

    def commit(self) -> None:
        self.git("add", "--all")
        self.git("commit", "--message=Change")

    def flux(self, *arguments: str) -> str:
        return str(self.kube.kubectl("-n", "flux-system", *arguments))

    def reconcile(self, name: str) -> None:
        self.flux("annotate", "--overwrite", name, f"reconcile.fluxcd.io/requestedAt={time.time()}")

    def edit(self, old: str, new: str) -> None:
        path = self.resources / "shop.yaml"
        self.assertIn(old, path.read_text())
        path.write_text(path.read_text().replace(old, new))
        self.commit()
        self.reconcile("gitrepository/konsul")

    def wait_result(self, reason: str) -> str:
        """Returns the message of the Kustomization, once it has this result for the last commit."""
        commit = self.git("rev-parse", "HEAD").strip()

        def check() -> str:
            status = json.loads(self.flux("get", "kustomization/konsul", "-o", "json"))["status"]
            ready = next((each for each in status.get("conditions", []) if each["type"] == "Ready"), {})
            if ready.get("reason") != reason or not status["lastAttemptedRevision"].endswith(commit):
                raise OSError(status)
            return str(ready["message"])

        return str(wait(check, reason, 420))

    def test_install_change_mistake_and_removal(self) -> None:
        k = self.kube
        for path in sorted((EXAMPLES / "flux").iterdir()):
            (k.directory / path.name).write_text(adapted(path))
            k.kubectl("apply", "-f", k.directory / path.name)
        self.wait_result("ReconciliationSucceeded")
        self.flux("wait", "--for=condition=Ready", "helmrelease/konsul-operator")
        konsul = kube.Konsul(k, "main")

        def stored(key: str) -> bytes | None:
            found = konsul.request("GET", f"/v1/kv/shop/{key}")
            return found and base64.b64decode(found[0]["Value"])

        # Flux reports success only when applications can read the values.
        self.assertEqual(stored("currency"), b"EUR")
        self.assertEqual(len(konsul.request("GET", "/v1/catalog/service/orders-db")), 2)
        self.edit('currency: EUR\n    limits/basket: "100"', "currency: CHF")
        self.wait_result("ReconciliationSucceeded")
        self.assertEqual([stored("currency"), stored("limits/basket")], [b"CHF", None])

        self.edit('policy = "read"', 'policy = "raed"')
        self.assertIn("ACLPolicy/konsul/shop-read", self.wait_result("HealthCheckFailed"))
        self.edit('policy = "raed"', 'policy = "read"')
        self.wait_result("ReconciliationSucceeded")
        # Neither Flux nor the operator has edited what the other one wrote.
        self.assertEqual(k.get("konsulclusters", "main")["metadata"]["generation"], 1)

        # Flux deletes the cluster and its resources together.
        self.flux("delete", "kustomization/konsul", "--timeout=3m")
        kinds = ("konsulclusters", "kvconfigs", "serviceentries", "aclpolicies", "serviceintentions", "pods")
        wait(lambda: not any(k.list(each) for each in kinds), "the resources to go")


def find_crds() -> str:
    modules = [f"github.com/fluxcd/{name}" for name in CONTROLLERS]
    command = ["go", "list", "-m", "-f", "{{.Dir}}/config/crd/bases", *modules]
    found = subprocess.check_output(command, cwd=kube.ROOT / "tests/operator/flux", text=True)
    return ",".join(found.split())


if __name__ == "__main__":
    if not all(map(shutil.which, CONTROLLERS)):
        print("Needs Flux's controllers; see .ci/install-tools operator\nOK (skipped=1)")
    else:
        if "KONSUL_FLUX_CRDS" not in os.environ:
            os.environ["KONSUL_FLUX_CRDS"] = find_crds()
        kube.main()
