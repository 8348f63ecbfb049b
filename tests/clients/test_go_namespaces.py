"""github.com/hashicorp/consul/api with its Namespace settings, through a client agent."""

import os
import shutil
import unittest

from clients import PACKAGES, ClientTest, counted
from harness import wait_until
from test_consul_api import MODULE


class GoNamespaces(ClientTest):
    def test_two_namespaces(self) -> None:
        cluster = self.cluster(1)
        agent = self.agent(cluster)
        source = os.path.join(self.directory, "program")
        shutil.copytree(os.path.join(os.path.dirname(__file__), "namespaces"), source)
        env = {
            **os.environ,
            "GOFLAGS": "-mod=mod",
            "GOCACHE": os.path.join(PACKAGES, "go-cache"),
            "CONSUL_HTTP_ADDR": agent.http_address(),
        }
        code, output = self.client(["go", "get", MODULE], cwd=source, env=env)
        if code != 0:
            self.skipTest(f"{MODULE} cannot be downloaded: {output[-200:]}")
        wait_until(
            "the node in the catalog",
            lambda: agent.api.request("GET", f"/v1/catalog/node/{agent.name}").json(),
        )
        self.assertEqual(self.client(["go", "vet", "."], cwd=source, env=env)[0], 0)
        code, output = self.client(["go", "run", "."], cwd=source, env=env)
        self.assertEqual((code, counted(r"^ok ", output)), (0, 20), output)


if __name__ == "__main__":
    unittest.main()
