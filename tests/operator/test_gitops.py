#!/usr/bin/env python3
"""The examples: their health in Argo CD and Flux, and the same result from konsulctl apply."""

import json
import os
import pathlib
import shutil
import subprocess
import tempfile

import declared
import kube
from declared import Json, resource

EXAMPLES = kube.MODULE / "examples"
SHOP = EXAMPLES / "konsul/shop.yaml"
UPSTREAM_CRDS = {
    "github.com/argoproj/argo-cd/v3@v3.6.7": "manifests/crds/application-crd.yaml",
    "github.com/fluxcd/kustomize-controller@v1.10.3": "config/crd/bases",
}
HEALTHY = ["Current", "Healthy"]
PROGRESSING = ["InProgress", "Progressing"]
FAILED = ["Failed", "Degraded"]


def prepare(directory: str) -> None:
    """Builds and downloads what the tests need, before they lose the network."""
    health = pathlib.Path(__file__).parent / "health"
    subprocess.run(["go", "build", "-o", directory, "."], cwd=health, check=True)
    os.environ["KONSUL_HEALTH"] = f"{directory}/health"
    crds = []
    for module, path in UPSTREAM_CRDS.items():
        found = subprocess.check_output(["go", "mod", "download", "-json", module], cwd=directory)
        crds.append(f"{json.loads(found)['Dir']}/{path}")
    os.environ["KONSUL_UPSTREAM_CRDS"] = ",".join(crds)


class GitOps(kube.Case):
    konsul: kube.Konsul

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.konsul = cls.kube.cluster("main", servers=1)

    def documents(self, path: pathlib.Path) -> list[Json]:
        """Parses a file without the API server, and so without defaults."""
        text = self.kube.kubectl("label", "--local", "-f", path, "absent-", "-o", "json").strip()
        found = []
        while text:
            document, end = json.JSONDecoder().raw_decode(text)
            found.append(document)
            text = text[end:].strip()
        return found

    def assert_health(self, resources: list[Json], expected: list[str]) -> list[str]:
        """Returns Argo CD's messages."""
        objects = [declared.stored(self.kube, each) for each in resources]
        command = [os.environ["KONSUL_HEALTH"], str(EXAMPLES / "argocd/argocd-cm.yaml")]
        results = json.loads(subprocess.check_output(command, input=json.dumps(objects), text=True))
        self.assertEqual([result[:2] for result in results], [expected] * len(resources))
        return [result[2] for result in results]

    def test_health_of_all_five_kinds(self) -> None:
        k = self.kube
        resources = declared.each_kind("health")
        for each in resources:
            each["spec"]["cluster"] = "main"
        main, new = resource("KonsulCluster", "main"), resource("KonsulCluster", "new", image="konsul:1")
        with k.operator_stopped():
            for each in [*resources, new]:
                k.apply(each)
            self.assert_health([*resources, new], PROGRESSING)
            k.delete("konsulclusters", "new")
        declared.apply(k, *resources)
        self.assert_health([*resources, main], HEALTHY)

        # Ready=True of an older generation is not healthy.
        with k.operator_stopped():
            for each in resources:
                each["spec"]["namespace"] = "Not valid"
                k.apply(each)
            k.patch("konsulclusters", "main", {"spec": {"serviceSync": {"namespaces": ["shop"]}}})
            self.assert_health([*resources, main], PROGRESSING)
        declared.apply(k, *resources, reason="Invalid")
        for message in self.assert_health(resources, FAILED):
            self.assertIn("spec.namespace", message)

        for each in resources:
            each["spec"].update(namespace="default", cluster="absent")
        declared.apply(k, *resources, reason="WaitingForCluster")
        self.assert_health(resources, PROGRESSING)
        declared.delete(k, *resources)

    def test_examples_satisfy_the_upstream_crds(self) -> None:
        k = self.kube
        k.kubectl("create", "-f", os.environ["KONSUL_UPSTREAM_CRDS"])
        k.kubectl("wait", "--for=condition=Established", "--timeout=120s", "crd", "--all")
        for namespace in "argocd", "flux-system":
            k.namespace(namespace)
        files = ["argocd/applications.yaml", "flux/resources.yaml", "konsul"]
        for name in files:
            k.kubectl("apply", "--dry-run=server", "--validate=strict", "-f", EXAMPLES / name)
        k.kubectl("-n", "argocd", "create", "configmap", "argocd-cm")
        patch = EXAMPLES / "argocd/argocd-cm.yaml"
        k.kubectl("-n", "argocd", "patch", "configmap", "argocd-cm", "--patch-file", patch)

        checks = self.documents(EXAMPLES / "flux/resources.yaml")[0]["spec"]["healthChecks"]
        self.assertCountEqual(
            [(check["kind"], check["namespace"], check["name"]) for check in checks],
            [
                (each["kind"], each["metadata"]["namespace"], each["metadata"]["name"])
                for each in self.documents(EXAMPLES / "konsul")
            ],
        )

    def konsulctl(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        ca = self.kube.directory / "ca.crt"
        ca.write_text(self.kube.secret("main-secrets")["ca.crt"])
        env = {
            "CONSUL_HTTP_ADDR": "https://main.konsul.svc:8501",
            "CONSUL_HTTP_TOKEN": self.konsul.token,
            "CONSUL_CACERT": str(ca),
        }
        program = self.kube.directory / "images/1/konsulctl"
        return subprocess.run(
            [program, *arguments], env=env, capture_output=True, text=True, check=False
        )

    def test_konsulctl_gives_the_same_state_and_respects_ownership(self) -> None:
        http = {"Kind": "service-defaults", "Name": "api", "Protocol": "http"}
        self.konsul.request("PUT", "/v1/config", http)
        self.konsul.request("PUT", "/v1/namespace", {"Name": "team"})
        directory = self.kube.directory / "files"
        directory.mkdir()
        for path in *SHOP.parent.iterdir(), pathlib.Path(__file__).with_name("all_fields.yaml"):
            (directory / path.name).write_bytes(path.read_bytes())
        files = f"{SHOP},{directory}/all_fields.yaml"
        resources = self.documents(SHOP) + self.documents(directory / "all_fields.yaml")
        before = declared.state(self.konsul)

        self.kube.kubectl("apply", "--validate=strict", "-f", files)
        for each in resources:
            declared.wait_reason(self.kube, each)
        self.assertRegex(self.kube.kubectl("get", "kvconfigs"), r"shop +True +shop/ +Objects in")
        by_operator = declared.state(self.konsul)
        apply = ["apply", "-f", str(directory), "-owner", "test"]
        refused = self.konsulctl(*apply, "-adopt")
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn("k8s/konsul/KVConfig/shop", refused.stdout + refused.stderr)
        self.assertEqual(declared.state(self.konsul), by_operator)
        declared.delete(self.kube, *resources)
        self.assertEqual(declared.state(self.konsul)["keys"], before["keys"])

        done = self.konsulctl(*apply)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        by_konsulctl = declared.state(self.konsul)
        self.maxDiff = None
        self.assertEqual(by_konsulctl | {"records": []}, by_operator | {"records": []})
        self.assertLessEqual(
            {record["Key"] for record in by_operator["records"]},
            {record["Key"] for record in by_konsulctl["records"]},
        )
        for each in resources:
            each["metadata"]["annotations"] = {"konsul.io/adopt": "true"}
        declared.apply(self.kube, *resources, reason="Conflict")
        declared.delete(self.kube, *resources)
        self.assertEqual(declared.state(self.konsul), by_konsulctl)


class Removal(kube.Case):
    def test_deleting_the_namespace_releases_finalizers(self) -> None:
        k = self.kube
        k.cluster("main", servers=1)
        declared.apply(k, *declared.each_kind("last"))
        k.kubectl("delete", "namespace", kube.NAMESPACE, "--timeout=120s")

        k.namespace(kube.NAMESPACE)
        k.helm("upgrade", kube.OPERATOR, kube.MODULE / "chart", "--reuse-values", "--force-conflicts")
        k.cluster("main", servers=1)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        if "KONSUL_HEALTH" not in os.environ and shutil.which("kube-apiserver"):
            prepare(scratch)
        kube.main()
