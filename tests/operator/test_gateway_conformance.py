"""The HTTP profile of the Gateway API's conformance tests, on a real node with mirrored namespaces.

The suite's HTTP backends are injected, and each has one replica. Its other backends are left out.
"""

import json
import pathlib
import shutil
import subprocess

import kube
import node
from container_images import with_libraries
from workloads import CONSUL, Namespace, consul, resource

MODULE = pathlib.Path(__file__).with_name("conformance")
NAMESPACES = [f"gateway-conformance-{name}" for name in ("infra", "app-backend", "web-backend")]
BACKENDS = ("infra-backend-", "app-backend-", "web-backend")
FEATURES = [
    "Gateway",
    "HTTPRoute",
    "ReferenceGrant",
    "GatewayPort8080",
    "GatewayHTTPListenerIsolation",
    "HTTPRouteQueryParamMatching",
    "HTTPRouteMethodMatching",
    "HTTPRouteResponseHeaderModification",
    "HTTPRouteBackendRequestHeaderModification",
    "HTTPRoutePortRedirect",
    "HTTPRouteSchemeRedirect",
    "HTTPRoutePathRedirect",
    "HTTPRouteHostRewrite",
    "HTTPRoutePathRewrite",
    "HTTPRouteRequestTimeout",
    "HTTPRouteParentRefPort",
]


def in_the_mesh(manifest):
    """What replaces one of the suite's base manifests."""
    name, namespace = manifest["metadata"]["name"], manifest["metadata"].get("namespace")
    if manifest["kind"] != "Deployment":
        return [manifest]
    if not name.startswith(BACKENDS):
        return []
    pod = manifest["spec"]["template"]
    annotations = {"connect-inject": "true", "connect-service-port": "3000", "transparent-proxy": "false"}
    pod["metadata"]["annotations"] = {CONSUL + key: value for key, value in annotations.items()}
    pod["spec"]["serviceAccountName"] = name
    manifest["spec"]["replicas"] = 1
    return [resource("v1", "ServiceAccount", name, namespace=namespace), manifest]


class Conformance(node.Case):
    def test_the_http_profile(self):
        k = self.k
        k.install(NAMESPACES, gatewayNamespaces=NAMESPACES)
        injection = {"namespaces": NAMESPACES, "envoyImage": "envoy:1", "mirrorNamespaces": True}
        k.cluster("main", 1, injection=injection | {"resources": {"requests": {"cpu": "10m"}}})
        everyone = {"name": "*", "namespace": "*"}
        Namespace(k, kube.NAMESPACE).create(
            consul("ProxyDefaults", "global", config={"protocol": "http"}),
            consul(
                "ServiceIntentions", "all", destination=everyone, sources=[everyone | {"action": "allow"}]
            ),
        )
        locate = ["go", "list", "-C", MODULE, "-m", "-f", "{{.Dir}}", "sigs.k8s.io/gateway-api/conformance"]
        base = pathlib.Path(subprocess.check_output(locate, text=True).strip(), "base/manifests.yaml")
        lines = k.kubectl(
            "patch", "--local", "--type=merge", "--patch={}", "-f", base, '-o=jsonpath={@}{"\\n"}'
        )
        manifests = [each for line in lines.splitlines() for each in in_the_mesh(json.loads(line))]
        (k.directory / "base.yaml").write_text("\n---\n".join(map(json.dumps, manifests)))
        pods = [each["spec"]["template"]["spec"] for each in manifests if each["kind"] == "Deployment"]
        echo = with_libraries({"echo-basic": pathlib.Path(shutil.which("echo-basic"))}, on_base=False)
        k.add_image(
            sorted({pod["containers"][0]["image"] for pod in pods}), echo, False, Cmd=["/usr/bin/echo-basic"]
        )

        report, log = k.directory / "logs/report.yaml", k.directory / "logs/conformance.log"
        flags = {
            "gateway-class": "konsul",
            "conformance-profiles": "GATEWAY-HTTP",
            "supported-features": ",".join(FEATURES),
            "cleanup-base-resources": "false",
            "report-output": report,
            "organization": "Konsul",
            "project": "konsul-operator",
            "version": "1.0.0",
            "url": "https://konsul.io",
            "contact": "Konsul",
        }
        command = ["gateway-conformance", "-test.v", *(f"-{name}={value}" for name, value in flags.items())]
        with log.open("w") as output:
            done = subprocess.run(
                command, cwd=k.directory, env=k.env, stdout=output, stderr=output, check=False
            )
        failures = [line for line in log.read_text().splitlines() if "--- FAIL" in line]
        self.assertEqual((done.returncode, failures), (0, []), log.read_text()[-3000:])
        print(report.read_text())
        self.assertEqual(report.read_text().count("result: success"), 2)  # core and extended


if __name__ == "__main__":
    node.main()
