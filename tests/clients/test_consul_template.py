"""consul-template, unchanged, keeps a file as the catalog and the keys are; and `konsulctl template`
writes the same bytes.

Debian has none, so this test runs only where the program is on PATH. It is a Go module:

    GOBIN=/tmp/bin go install github.com/hashicorp/consul-template@latest
    PATH=/tmp/bin:$PATH python3 tests/clients/test_consul_template.py
"""

import json
import os
import shutil
import subprocess
import unittest

from clients import HERE, ClientTest
from harness import BIN, wait_until

TEMPLATE = """{{ range service "web" }}{{ .Node }}:{{ .Port }} {{ end }}{{ keyOrDefault "motto" "none" }}"""

KEYS = {"app/a": "1", "app/b/c": "2", "app/b/": "", "app/name": "shop", "app/number": "41",
        "app/json": json.dumps({"name": "n<1>", "list": [1, 2.5, "x"], "on": True,
                                "nested": {"deep": 7, "b": None}, "pool": {"size": 9}}),
        "app/yaml": "name: shop\nlist: [1, 2.5, x, ~]\nup: yes\nsize: &s {size: 9}\nother: {<<: *s}\n",
        "app/odd": json.dumps({
            "words": ["", "yes", "No", "1", "1.5", "1e3", "0x1F", "010", "~", "null", "2001-02-03",
                      "12:30", "a: b", "a:b", "a #b", "- a", "-a", "-", "it's", "'a'", "@a", " a",
                      "a ", "a,b", "[a", "?", "? a", ":", "---", "--- a", "%a", "é", "a\\b", "="],
            "lines": ["x\ny", "x\ny\n", "x\n\n", "\n", " x\ny", "x \ny", "x\n y", "\tx", "x\n "],
            "web10": [[1, [2]], {"a": [], "b": {}}], "web2": 1e6, "a-b": -0.5, "ab": 1, "a_b": 2,
            "10": 3, "9": 4, "yes": 5, "a: b": 6, "web02": 7})}
SERVICES = [
    {"ID": "w1", "Name": "web", "Port": 80, "Address": "10.0.0.1", "Tags": ["v1", "public"]},
    {"ID": "w2", "Name": "web", "Port": 81, "Tags": ["v2"]},
    {"ID": "w3", "Name": "web", "Port": 82, "Meta": {"version": "3"},
     "Check": {"TTL": "300s", "Status": "critical"}},
    {"Name": "db", "Port": 5432}]


@unittest.skipUnless(shutil.which("consul-template"), "consul-template is not on PATH")
class ConsulTemplate(ClientTest):
    def test_its_file_follows(self):
        cluster = self.three()
        agents = [self.agent(cluster) for _ in range(2)]
        template, result = (os.path.join(self.directory, name) for name in ("template", "result"))
        with open(template, "w", encoding="utf-8") as file:
            file.write(TEMPLATE)
        process = subprocess.Popen(
            ["consul-template", f"-consul-addr={agents[0].http_address()}",
             f"-template={template}:{result}"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)

        def wait_for(text, timeout=20.0):
            def read():
                if not os.path.exists(result):
                    return None
                with open(result, encoding="utf-8") as file:
                    return file.read()
            wait_until(f"the file to be '{text}'", lambda: read() == text, timeout)

        wait_for("none")
        names = [agent.name for agent in agents]
        for agent in agents:
            wait_until("the agent to serve", agent.api.leader)
            reply = agent.api.request("PUT", "/v1/agent/service/register", json.dumps(
                {"Name": "web", "Port": 80, "Check": {"TTL": "1h", "Status": "passing"}}))
            self.assertEqual(reply.status, 200, reply.body)
        wait_for(f"{names[0]}:80 {names[1]}:80 none")
        cluster[1].put("motto", b"fine")
        wait_for(f"{names[0]}:80 {names[1]}:80 fine")
        agents[1].api.request("PUT", "/v1/agent/check/fail/service:web")
        wait_for(f"{names[0]}:80 fine")
        cluster.wait_for_leader().kill()
        agents[1].api.request("PUT", "/v1/agent/check/pass/service:web")
        wait_for(f"{names[0]}:80 {names[1]}:80 fine")

    def test_konsulctl_writes_the_same(self):
        cluster = self.three()
        server, agent = cluster[0], self.agent(cluster)
        wait_until("the agent to serve", agent.api.leader)
        for key, value in KEYS.items():
            server.put(key, value.encode())
        for service in SERVICES:
            reply = agent.api.request("PUT", "/v1/agent/service/register", json.dumps(service))
            self.assertEqual(reply.status, 200, reply.body)
        wait_until("the services to be in the catalog", lambda: len(
            server.api.request("GET", "/v1/health/service/web").json()) == 3)
        environment = {**os.environ, "KONSUL_TEST_VARIABLE": "value",
                       "CONSUL_HTTP_ADDR": agent.http_address()}
        folder = os.path.join(HERE, "templates")
        for name in sorted(os.listdir(folder)):
            written = []
            for program in (["consul-template"], [os.path.join(BIN, "konsulctl"), "template"]):
                out = os.path.join(self.directory, f"{name}.{len(written)}")
                code, output = self.client(
                    [*program, "-once", f"-template={os.path.join(folder, name)}:{out}"],
                    timeout=30, env=environment)
                self.assertEqual(code, 0, f"{name}: {output}")
                with open(out, encoding="utf-8") as file:
                    written.append(file.read())
            with self.subTest(name):
                self.assertEqual(*written)


if __name__ == "__main__":
    unittest.main()
