"""disable_features, stalls and the reasons of elections, on real processes."""

import concurrent.futures
import json
import pathlib
import re
import signal
import time
import unittest

from harness import Cluster, ClusterTest, wait_until
from secured import configure


class Features(ClusterTest):
    def test_an_unknown_name_lists_the_known_ones(self):
        file = pathlib.Path(self.directory, "features.hcl")
        file.write_text('disable_features = ["eureka", "alert"]')
        done = self.konsul("agent", "-dev", f"-config-file={file}")
        self.assertNotEqual(done.returncode, 0)
        self.assertRegex(done.stderr, 'disable_features.*alert"')
        self.assertIn("alerts, anomalies, edge, eureka, graphql, metering, portal, remediation, timeline",
                      done.stderr)

    def test_restart_commands_need_remediation(self):
        done = self.konsul("agent", "-dev", "-disable-feature=remediation", "-restart-command=web=true")
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("restart_commands needs remediation", done.stderr)

    def test_commands_report_a_disabled_feature_and_apply_works_without_it(self):
        server = configure(self.single(start=False), disable_features=["alerts", "edge", "anomalies"])
        self.start_single(server)
        refused = server.ctl("alert", "rule", "list")
        self.assertEqual(refused.returncode, 1)
        self.assertIn('"alerts" is disabled', refused.stderr)
        wait_until("a write", lambda: server.put("a", b"1"))
        exported = server.ctl("export", "-f", f"{self.directory}/exported")
        self.assertEqual(exported.returncode, 0, exported.stderr)
        file = pathlib.Path(self.directory, "rule.yaml")
        file.write_text(json.dumps({"apiVersion": "konsul.io/v1alpha1", "kind": "AlertRule",
                                    "metadata": {"name": "r"}, "spec": {"type": "flapping"}}))
        applied = server.ctl("apply", "-f", str(file))
        self.assertNotEqual(applied.returncode, 0)
        self.assertIn('"alerts" is disabled', applied.stdout + applied.stderr)


class Stalls(ClusterTest):
    def test_the_longest_slice_of_a_route_is_in_the_metrics_and_the_debug_archive(self):
        server = self.single()
        wait_until("a write", lambda: server.put("large", b"x" * 500_000))
        server.get("large")
        seconds = server.api.metrics()['konsul_longest_slice_cpu_seconds{task="GET /v1/kv/{key}"}']
        self.assertTrue(0 < seconds < 10, seconds)
        self.assertNotRegex(str(server.api.metrics()), r'task="[^"]*127\.', "each client would add series")
        output = pathlib.Path(self.directory, "debug")
        done = server.ctl("debug", "-duration=1s", "-archive=false", f"-output={output}")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertRegex((output / "time-slices.txt").read_text(), r"\d\.\d +\d+\.\d  GET /v1/kv/\{key\}\n")

    def test_a_long_slice_is_logged_with_its_name(self):
        server = self.single(start=False)
        server.args.remove(Cluster.PATIENCE)
        self.start_single(server, ["-raft-election-timeout=10", "-raft-heartbeat=1"])

        def stalls():
            server.api.request("PUT", "/v1/txn", json.dumps([[0]] * 100_000))
            return re.search(r'the event loop stalled.*task="?PUT /v1/txn.*namespace=default', server.log())
        wait_until("a stall", stalls)
        self.assertGreater(server.api.metrics()['konsul_stalls_total{task="PUT /v1/txn"}'], 0)

    def test_a_large_write_is_logged_with_its_namespace(self):
        server = self.single()

        def put(path, body=None):
            reply = server.api.request("PUT", f"/v1/{path}?ns=team", body and json.dumps(body))
            self.assertEqual(reply.status, 200, reply.body)
            return reply.json()
        wait_until("the namespace", lambda: server.api.request(
            "PUT", "/v1/namespace", '{"Name": "team"}').status == 200)
        self.assertEqual(server.api.request("PUT", "/v1/history/rules?prefix=&ns=team", "{}").status, 200)
        for batch in range(512):
            put("txn", [{"KV": {"Verb": "set", "Key": f"{batch}/{n}"}} for n in range(128)])
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            deletion = pool.submit(put, "txn", [{"KV": {"Verb": "delete-tree", "Key": ""}}])
            time.sleep(0.1)
            server.signal(signal.SIGSTOP)  # so that it takes over a second on any machine
            time.sleep(1)
            server.signal(signal.SIGCONT)
            deletion.result()
        self.assertRegex(server.log(), "a large write has delayed all other requests: namespace=team ")

    def test_an_election_names_its_reason(self):
        cluster = self.cluster(3)
        cluster.wait_for_voters(cluster.servers)
        paused = cluster.wait_for_leader()
        others = [server for server in cluster if server is not paused]
        paused.signal(signal.SIGSTOP)
        wait_until("a silent leader", lambda: any(
            re.search('elected leader.*reason="lost messages, unless', each.log()) for each in others))
        time.sleep(6)  # the others close their connections, and a report of no leader becomes due
        before = len(paused.log())
        paused.signal(signal.SIGCONT)
        wait_until("the stall", lambda: 'reason="stall: ' in paused.log())
        self.assertNotRegex(paused.log()[before:], "closed its connection|elections fail")
        killed = cluster.wait_for_leader()
        killed.kill()
        wait_until("the closed connection", lambda: any(
            'reason="the leader closed its connection' in each.log() for each in cluster))


if __name__ == "__main__":
    unittest.main()
