"""Applications for a real node, and clients that call them."""

import contextlib
import json
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

from declared import Json
from kube import wait
from node import Node

CONSUL = "consul.hashicorp.com/"
# Sends a request every 20 ms until its input ends, then prints how often it got each response.
LOAD = """
import collections, json, select, socket, sys, urllib.request
seen = collections.Counter()
while not select.select([sys.stdin], [], [], 0.02)[0]:
    try:
        seen[urllib.request.urlopen(sys.argv[1], timeout=10).read().decode().strip()] += 1
    except OSError as error:
        seen[f"error: {error}"] += 1
print(json.dumps(seen))
"""


def resource(version: str, kind: str, name: str, spec: Json | None = None, **metadata: Any) -> Json:
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name, **metadata}} | (
        {} if spec is None else {"spec": spec}
    )


def consul(kind: str, name: str, **spec: Any) -> Json:
    return resource(CONSUL + "v1alpha1", kind, name, spec)


def allow(destination: str, *sources: str | Json) -> Json:
    listed = [{"name": each} if isinstance(each, str) else each for each in sources]
    allowed = [each | {"action": "allow"} for each in listed]
    return consul("ServiceIntentions", destination, destination={"name": destination}, sources=allowed)


def server(text: str, port: int = 8080) -> Json:
    """It responds with the text, is ready while /www/ready exists, and stops at once on SIGTERM."""
    script = (
        f"busybox mkdir -p /www; cd /www; echo {text} >index.html; echo 'own_metric 1' >metrics; : >ready;"
        f"trap exit TERM; busybox httpd -f -p {port} & wait"
    )
    return {
        "name": f"app-{port}",
        "image": "busybox:1",
        "command": ["sh", "-c", script],
        "ports": [{"name": f"http-{port}", "containerPort": port}],
        "readinessProbe": {
            "httpGet": {"path": "/ready", "port": port},
            "periodSeconds": 1,
            "timeoutSeconds": 5,
            "failureThreshold": 2,
        },
    }


def template(account: str, containers: list[Json], annotations: dict[str, str], **labels: str) -> Json:
    """A pod as written for consul-k8s. Annotations without a prefix get that of consul-k8s."""
    if "konsul.io/inject" not in annotations:
        annotations = {"connect-inject": "true", **annotations}
    return {
        "metadata": {
            "labels": {"app": account, **labels},
            "annotations": {key if "/" in key else CONSUL + key: value for key, value in annotations.items()},
        },
        "spec": {"serviceAccountName": account, "containers": containers},
    }


def application(name: str, pod: Json) -> list[Json]:
    """A Deployment with its ServiceAccount and Service, which comes last as in many manifests."""
    account, labels = pod["spec"]["serviceAccountName"], pod["metadata"]["labels"]
    service = {"selector": {"app": account}, "ports": [{"port": 80, "targetPort": "http-8080"}]}
    return [
        resource("v1", "ServiceAccount", account),
        resource("apps/v1", "Deployment", name, {"selector": {"matchLabels": labels}, "template": pod}),
        resource("v1", "Service", account, service),
    ]


class Namespace:
    def __init__(self, k: Node, name: str) -> None:
        self.k, self.name = k, name

    def kubectl(self, *arguments: str) -> Any:
        return self.k.kubectl("-n", self.name, *arguments)

    def create(self, *objects: Json) -> None:
        self.k.create(self.name, *objects)

    def get(self, name: str) -> Any:
        return json.loads(self.kubectl("get", name, "-o", "json"))

    def wait_rollout(self, *names: str) -> None:
        for name in names:
            self.kubectl("rollout", "status", "--timeout=4m", f"deployment/{name}")

    def wait_for(self, condition: str, *names: str) -> None:
        self.kubectl("wait", "--timeout=3m", f"--for=condition={condition}", *names)

    def pod(self, app: str) -> Any:
        """The first pod of an application that is not terminating."""

        def find() -> Any:
            pods = [
                each for each in self.k.list("pods", self.name) if "deletionTimestamp" not in each["metadata"]
            ]
            return next((each for each in pods if each["metadata"]["labels"].get("app") == app), None)

        return wait(find, f"a pod of {app}")

    def status(self, app: str, container: str) -> Any:
        status = self.pod(app)["status"]
        found = status.get("initContainerStatuses", []) + status.get("containerStatuses", [])
        return next(each for each in found if each["name"] == container)

    def process(self, app: str, container: str = "app-8080") -> int:
        identifier = self.status(app, container)["containerID"].removeprefix("containerd://")
        tasks = map(str.split, self.k.run("ctr", "-n", "k8s.io", "tasks", "list").splitlines())
        return next(int(each[1]) for each in tasks if each[0] == identifier)

    def shell(self, app: str, script: str) -> Any:
        return self.kubectl(
            "exec", self.pod(app)["metadata"]["name"], "-c", "app-8080", "--", "sh", "-c", script
        )

    def call(self, app: str, url: str) -> Any:
        """The response to a request from inside a pod, or the error."""
        return self.shell(app, f"busybox timeout 10 busybox wget -qO- {url} 2>&1 || true").strip()

    def reaches(self, app: str, url: str, text: str) -> None:
        def check() -> bool:
            if text not in (response := self.call(app, url)):
                raise OSError(response)
            return True

        wait(check, f"{text} from {url}", 90)

    @contextlib.contextmanager
    def load(self, app: str | None, url: str) -> Iterator[dict[str, int]]:
        """Calls from a pod's network, or from the node. The result is filled in at the end."""
        enter = ["nsenter", "-n", "-t", str(self.process(app))] if app else []
        seen: dict[str, int] = {}
        command = [*enter, sys.executable, "-c", LOAD, url]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as client:
            yield seen
            seen |= json.loads(client.communicate()[0])
