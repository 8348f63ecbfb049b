"""grpcio as a proxyless xDS client. `.ci/install-tools clients` installs it as grpc-python."""

import json
import os
import pathlib
import shutil
import subprocess
import unittest
from collections.abc import Callable

from envoy_support import PORTS, EnvoyTest

# isort: split
from envoy_mesh import APP_PORT, UPSTREAM_PORT, Mesh
from federated import acls
from harness import wait_until

Session = Callable[..., dict[str, int]]


@unittest.skipUnless(shutil.which("grpc-python"), "grpc-python is not on PATH")
class Proxyless(EnvoyTest):
    def session(self, mesh: Mesh, *flags: str) -> Session:
        done = mesh.agent.ctl("connect", "grpc", "bootstrap", *flags)
        self.assertEqual(done.returncode, 0, done.stderr)
        process = self.stack.enter_context(subprocess.Popen(
            ["grpc-python", pathlib.Path(__file__).with_name("grpc_session.py")], text=True, bufsize=1,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE,
            env={"PATH": os.environ["PATH"], "GRPC_XDS_BOOTSTRAP_CONFIG": done.stdout}))
        self.stack.callback(process.kill)

        def send(*words: object) -> dict[str, int]:
            assert process.stdin and process.stdout
            print(*words, file=process.stdin)
            self.last = json.loads(process.stdout.readline())
            return dict(self.last)
        return send

    def served_by(self, session: Session, target: str, *names: str) -> None:
        try:
            wait_until(f"responses from {names}", lambda: set(session("call", target, 20)) == set(names))
        except AssertionError:
            self.fail(f"{target} gives {self.last} instead of {names}")

    def test_plain_services(self) -> None:
        mesh = self.mesh(self.datacenter("dc1", ports=PORTS, **acls()))
        session = self.session(mesh)
        for version in "12":
            mesh.register("api", f"api{version}", Meta={"version": version})
            session("serve", f"api{version}", f"{mesh.host(f'api{version}')}:{APP_PORT}")
        self.served_by(session, "xds:///api", "api1", "api2")

        mesh.write("service-defaults", "api", Protocol="grpc")
        mesh.write("service-resolver", "api", DefaultSubset="v1", RequestTimeout="5s", Subsets={
            f"v{n}": {"Filter": f"Service.Meta.version == {n}"} for n in "12"},
            Failover={"v1": {"ServiceSubset": "v2"}})
        self.served_by(session, "xds:///api", "api1")
        mesh.write("service-splitter", "api", Splits=[
            {"Weight": 90, "ServiceSubset": "v1"}, {"Weight": 10, "ServiceSubset": "v2"}])
        self.served_by(session, "xds:///api", "api1", "api2")
        counts = session("call", "xds:///api", 1000)
        self.assertEqual(counts["api1"] + counts["api2"], 1000, counts)
        self.assertAlmostEqual(counts["api2"], 100, delta=50)  # over five standard deviations
        mesh.agent.put("/v1/agent/service/maintenance/api1?enable=true")
        self.served_by(session, "xds:///api", "api2")
        self.assertEqual(mesh.agent.get("/v1/connect/rejections"), [])
        self.assertNotIn("rejected", str(mesh.agent.get("/v1/agent/connect/proxies")))

    def test_mutual_tls(self) -> None:
        mesh = self.mesh(self.datacenter("dc1", ports=PORTS))
        mesh.write("service-defaults", "api", Protocol="grpc")
        mesh.register("client", Connect={"Native": True})
        mesh.register_with_sidecar("api")
        mesh.register_with_sidecar("web", upstreams=("api",))
        mesh.envoy("api")
        web = mesh.envoy("web")
        flags = ("-service-id=client", f"-cert-dir={self.directory}/certs")
        mesh.run("client", "grpc", "certs", *flags)
        identity = pathlib.Path(self.directory, "certs/identity.pem")
        first = wait_until("the certificate", identity.read_text)
        self.assertEqual(identity.stat().st_mode & 0o777, 0o600)
        session = self.session(mesh, *flags)
        session("serve", "api", f"{mesh.host('api')}:{APP_PORT}")
        self.served_by(session, "xds:///api", "api")
        self.served_by(session, f"{web.host}:{UPSTREAM_PORT}", "api")

        mesh.intentions("api", client="deny")
        self.served_by(session, "xds:///api", "PERMISSION_DENIED: RBAC: access denied")
        self.served_by(session, f"{web.host}:{UPSTREAM_PORT}", "api")
        mesh.agent.put("/v1/connect/ca/configuration", {
            "Provider": "consul", "Config": {"PrivateKeyType": "ec", "PrivateKeyBits": 384}})
        wait_until("a new certificate", lambda: identity.read_text() != first)


if __name__ == "__main__":
    unittest.main()
