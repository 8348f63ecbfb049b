"""An instance that registers by Eureka's API reaches prepared queries and templates."""

import json
import pathlib
import unittest

from harness import ClusterTest


class Discovery(ClusterTest):
    def test_a_status_change_reaches_every_consumer(self):
        server = self.single()
        request = server.api.request
        instance = {"instance": {"instanceId": "i", "ipAddr": "10.0.0.7", "port": 80}}
        self.assertEqual(request("POST", "/eureka/apps/WEB", json.dumps(instance)).status, 204)
        request("POST", "/v1/query", b'{"Name":"q","Service":{"Service":"web"}}')
        source, output = (pathlib.Path(self.directory, name) for name in ("in", "out"))
        source.write_text('{{ range service "web" }}{{ .Address }} {{ end }}\n')
        for status, addresses in (("DOWN", []), ("UP", ["10.0.0.7"])):
            request("PUT", f"/eureka/apps/WEB/i/status?value={status}")
            nodes = request("GET", "/v1/query/q/execute").json()["Nodes"]
            self.assertEqual([node["Service"]["Address"] for node in nodes], addresses)
            server.ctl("template", "-once", f"-template={source}:{output}").check_returncode()
            self.assertEqual(output.read_text().split(), addresses)


if __name__ == "__main__":
    unittest.main(verbosity=2)
