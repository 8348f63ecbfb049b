"""The web UI's files, settings, metric history and chaos results on servers and client agents."""

import gzip
import json
import os
import pathlib
import re
import signal
import subprocess
import unittest

from harness import BIN, ClusterTest, wait_until

PAGE = b'<base href="/ui/"><script src="./assets/app.js"></script>'
SERVER_SERIES = {"reads", "writes", "store_bytes", "keys", "service_instances", "replication_lag"}
HISTORY = "/v1/agent/metrics/history"


def get(node, target, **headers):
    return node.api.request("GET", target, headers={k.replace("_", "-"): v for k, v in headers.items()})


def values(node, name):
    return [value for value in get(node, HISTORY).json()["Series"][name] if value is not None]


class UiServing(ClusterTest):
    def write(self, name, content):
        path = pathlib.Path(self.directory, name)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content if isinstance(content, bytes) else json.dumps(content).encode())
        return str(path)

    def test_built_in_ui(self):
        node = self.single("-dev", "-ui-content-path=console")
        self.assertEqual(get(node, "/").status, 301, get(node, "/").body)
        page = get(node, "/console/dc1/services")
        self.assertIn(b'<base href="/console/"', page.body)
        assets = re.findall(r'"\./(assets/[^"]+)"', page.body.decode())
        self.assertGreaterEqual(len(assets), 2)
        compressed = 0
        for name in assets:
            plain, packed = (get(node, f"/console/{name}", Accept_Encoding=e) for e in ("identity", "gzip"))
            self.assertIn("immutable", plain.headers["Cache-Control"])
            if packed.headers["Content-Encoding"] == "gzip":
                self.assertEqual(gzip.decompress(packed.body), plain.body)
                compressed += 1
        self.assertGreater(compressed, 0)

    def test_off_by_default(self):
        for flags in ((), ("-dev", "-ui=false")):
            node = self.single(*flags)
            self.assertEqual(get(node, "/").body, b"Consul Agent")
            self.assertEqual(get(node, "/ui/").status, 404)
            self.assertIn(b"web UI", get(node, "/ui/").body)
            self.assertFalse(get(node, "/v1/agent/ui").json()["ChaosResults"])
            self.assertIn(b"chaos_results_dir", get(node, "/v1/chaos/runs").body)

    def test_directory_on_a_client_agent_without_servers(self):
        self.write("ui/index.html", PAGE)
        self.write("ui/assets/app.js", b"1;" * 5000)
        self.write("private", b"private")
        node = self.agent(self.cluster(1, start=False), f"-ui-dir={self.directory}/ui")
        wait_until("the agent to serve", lambda: get(node, "/ui/dc1/nodes").body == PAGE)
        self.assertFalse(get(node, "/v1/agent/ui").json()["Server"])
        self.assertEqual(get(node, "/ui?a=b%26").headers["Location"], "/ui/?a=b%26")
        script = get(node, "/ui/assets/app.js", Accept_Encoding="gzip")
        self.assertEqual(gzip.decompress(script.body), b"1;" * 5000)
        self.assertEqual(get(node, "/ui/assets/app.js", If_None_Match=script.headers["ETag"]).status, 304)
        head = node.api.request("HEAD", "/ui/")
        self.assertEqual((head.status, head.headers["Content-Length"]), (200, str(len(PAGE))))
        for target in ("/ui/../private", "/ui/%2e%2e/private", "/ui/..%2fprivate"):
            self.assertEqual(get(node, target).body, PAGE)
        refused = get(node, "/ui/", Host="consul.example.com", Sec_Fetch_Site="none")
        self.assertEqual(refused.status, 403)
        self.assertIn(b"-http-allowed-host", refused.body)

    def test_reload(self):
        def configure(url, path, headers):
            return self.write("agent.json", {
                "ui_config": {"dir": f"{self.directory}/ui", "content_path": path,
                              "dashboard_url_templates": {"service": url}},
                "http_config": {"response_headers": headers}})

        def template():
            return get(node, "/v1/agent/ui").json()["DashboardURLTemplates"]["service"]

        self.write("ui/index.html", PAGE)
        node = self.single("-config-file=" + configure("https://a/{{Service.Name}}", "ui", {"X-A": "b"}))
        self.assertEqual(template(), "https://a/{{Service.Name}}")
        self.assertEqual(get(node, "/ui/").headers["X-A"], "b")
        self.assertIn("default-src 'none'", get(node, "/ui/").headers["Content-Security-Policy"])
        configure("http://b:3000/", "moved", {"content-security-policy": "default-src *"})
        self.assertEqual(node.api.request("PUT", "/v1/agent/reload").status, 200)
        self.assertEqual(template(), "http://b:3000/")
        self.assertEqual(get(node, "/ui/").headers.get_all("Content-Security-Policy"), ["default-src *"])
        self.assertIn("ui_config.content_path: /ui/ -> /moved/", node.log())
        configure("javascript:alert(1)", "ui", {})
        self.assertEqual(node.api.request("PUT", "/v1/agent/reload").status, 200)
        self.assertIn("is not an http or https URL", node.log())
        self.assertFalse(get(node, "/v1/agent/ui").json()["DashboardURLTemplates"])

    def test_metric_history(self):
        cluster = self.cluster(3)
        leader, agent = cluster.wait_for_leader(), self.agent(cluster)
        wait_until("a write through the agent", lambda: agent.put("small", b"x"))
        stopped = next(server for server in cluster[1:] if server is not leader)
        stopped.signal(signal.SIGSTOP)
        agent.put("large", b"x" * 400_000)
        index = get(agent, "/v1/kv/small").headers["X-Consul-Index"]
        get(agent, f"/v1/kv/small?index={index}&wait=5s")
        wait_until("the lag to show", lambda: values(leader, "replication_lag")[-1] > 0)
        stopped.signal(signal.SIGCONT)
        wait_until("the follower to catch up", lambda: values(stopped, "keys")[-1:] == [2])
        self.assertIn(None, get(stopped, HISTORY).json()["Series"]["keys"])
        self.assertGreater(values(leader, "store_bytes")[-1], 400_000)
        self.assertGreater(max(values(leader, "writes")), 0)
        self.assertGreater(max(values(cluster[0], "reads")), 0)
        self.assertGreater(values(agent, "memory_bytes")[-1], 1 << 20)
        self.assertTrue(values(agent, "write_latency_p50"))
        self.assertLess(max(values(agent, "request_latency_p99")[-3:]), 4.5)
        of_server, of_agent = get(leader, HISTORY + "?range=24h").json(), get(agent, HISTORY).json()
        self.assertEqual(set(of_server["Series"]) - set(of_agent["Series"]), SERVER_SERIES)
        self.assertEqual({len(each) for each in of_server["Series"].values()}, {len(of_server["Times"])})
        for bad in ("", "0s", "-1m", "24h1s", "5"):
            self.assertEqual(get(agent, f"{HISTORY}?range={bad}").status, 400, bad)

    def test_chaos_results(self):
        out = f"{self.directory}/out"
        node = self.single(f"-chaos-results-dir={out}")
        self.assertTrue(get(node, "/v1/agent/ui").json()["ChaosResults"])
        self.assertEqual(get(node, "/v1/chaos/runs").json(), {"total": 0, "runs": []})
        subprocess.run([os.path.join(BIN, "konsul-chaos"), "run", "leader-kill", "-mode=sim", "-runs=1",
                        f"-out={out}"], check=True, capture_output=True)
        for number, content in enumerate((b"", b"[]", b'{"started": 1}', b"[" * 100_000)):
            self.write(f"out/broken{number}/result.json", content)
        (run,) = get(node, "/v1/chaos/runs").json()["runs"]
        self.assertEqual((run["experiment"], run["verdict"]), ("leader-kill", "pass"))
        self.assertEqual(get(node, "/v1/chaos/runs?verdict=fail").json()["total"], 0)
        self.assertEqual(get(node, "/v1/chaos/runs?limit=1001").status, 400)
        result = get(node, f"/v1/chaos/runs/{run['id']}").json()
        self.assertGreater(result["write_latency"]["count"], 0)
        self.assertIn("report.html", result["files"])
        self.assertEqual(get(node, f"/v1/chaos/runs/{run['id']}/files/report.html").status, 404)


if __name__ == "__main__":
    unittest.main()
