"""The config entries of docs/guides/mesh.md apply in their order, and do what the guide says."""

import pathlib
import re
import unittest

from envoy_support import PORTS, EnvoyTest

# isort: split
from envoy_mesh import fetch

GUIDE = pathlib.Path(__file__).resolve().parents[2] / "docs/guides/mesh.md"


class MeshGuide(EnvoyTest):
    def test_entries(self) -> None:
        mesh = self.mesh(self.client_agent(self.datacenter("dc1"), ports=PORTS))
        self.service(mesh, "api")
        self.service(mesh, "api", "api-2", Meta={"version": "2"})
        web = self.service(mesh, "web", upstreams=("api",))
        mesh.intentions("*", {"Name": "*", "Action": "deny"})
        for entry in re.findall(r"^```hcl entry\n(.*?)^```", GUIDE.read_text(), re.M | re.S):
            done = mesh.agent.ctl("config", "write", "-", stdin=entry)
            self.assertEqual(done.returncode, 0, done.stderr)
        self.reaches("api", web.upstream)
        self.reaches("api-2", web.upstream)
        self.gets(403, lambda: web.upstream(method="POST"))

    def test_api_gateway(self) -> None:
        mesh = self.mesh(self.datacenter("dc1", ports=PORTS))
        self.service(mesh, "api")
        page = (GUIDE.parents[1] / "reference/api-gateway.md").read_text()
        gateway, route, provider, intentions, defaults = re.findall(
            r"^```hcl entry\n(.*?)^```", page, re.M | re.S)
        edge = mesh.envoy("edge", "-gateway=api", "-service=edge", "-register",
                          f"-address={mesh.host('edge')}:8444")
        for entries, status in (((gateway, route, defaults), 200), ((provider, intentions), 403)):
            for entry in entries:
                done = mesh.agent.ctl("config", "write", "-",
                                      stdin=entry.replace("idp.example/", "127.0.0.1:1/"))
                self.assertEqual(done.returncode, 0, done.stderr)
            self.gets(status, lambda: fetch(edge.host, 8443, "/v1/"))


if __name__ == "__main__":
    unittest.main()
