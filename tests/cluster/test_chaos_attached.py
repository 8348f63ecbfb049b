"""Chaos experiments on a running cluster: opting in, ACLs, and healing when the runner is gone."""

import os
import signal
import subprocess
import unittest

from acl_support import ROOT, AclTest, Client
from chaos_runs import LEADER, PROGRAM, ChaosTest, fault, partition, processes_using
from harness import wait_until
from secured import HTTPS_PORT, Authority, Secured

POLICY = '''operator = "write"
agent_prefix "" { policy = "read" }
key_prefix "konsul-chaos/" { policy = "write" }'''


def listed(nodes):
    return "-agents=" + ",".join(node.http_address() for node in nodes)


def active_faults(nodes):
    return [f["ID"] for node in nodes for f in Client(node).get("/v1/agent/chaos/faults") if f["Active"]]


def keys(cluster):
    reply = cluster[0].api.request("GET", "/v1/kv/?keys&consistent")
    return [] if reply.status == 404 else reply.json()


class Attached(ChaosTest, AclTest, Secured):
    def start_long_run(self, cluster):
        experiment = self.experiment(partition(selector={"nodes": ["n3"]}), duration="5m",
                                     safety={"deadman": "2s"})
        process = self.start(experiment, listed(cluster))
        wait_until("the fault and a key", lambda: active_faults(cluster) and keys(cluster))
        return process

    def test_faults_take_effect_and_only_the_users_keys_remain(self):
        cluster = self.cluster(3, ["-enable-chaos"])
        agent = self.agent(cluster, "-enable-chaos")
        wait_until("a write", lambda: agent.put("reg/0", b"mine"))
        result = self.check(self.experiment(
            partition(selector=LEADER, duration="2s"),
            fault("PodChaos", {"restart": {"after": "500ms"}}, action="pod-kill", at="4s"),
            fault("ProcessChaos", action="pause", duration="500ms", at="8s"),
            fault("NetworkChaos", action="delay", delay={"latency": "20ms"}, duration="1s", at="10s"),
            fault("TimeChaos", timeOffset="1h", duration="500ms", at="12s"),
            duration="13s"), "pass", "", listed([*cluster, agent]))
        for server in cluster:
            server.api.close()
        self.assertEqual(result["backend"], "agents")
        self.assertGreater(result["failover"]["max_ns"], 500e6)
        self.assertEqual((keys(cluster), active_faults(cluster)), (["reg/0"], []))
        self.assertEqual(cluster[0].api.request("GET", "/v1/kv/reg/0?raw").body, b"mine")
        self.assertFalse((self.results / "undo.json").exists())

    def test_refusals_change_nothing(self):
        experiment = self.experiment(partition())
        closed = self.cluster(1)
        self.check(experiment, "error", "enable.chaos", listed(closed))
        cluster = self.cluster(3, ["-enable-chaos"])
        self.check(experiment, "error", "has 3 servers; list each", listed(cluster.servers[:2]))
        self.check(experiment, "error", "once", listed([cluster[0], cluster[0], cluster[1]]))
        cluster[2].kill()
        self.check(experiment, "error", cluster[2].http_address(), listed(cluster))
        self.assertEqual((keys(closed), active_faults(cluster.servers[:2])), ([], []))

    def test_acls(self):
        self.secured(size=3, enable_chaos=True)
        experiment = self.experiment(partition(duration="500ms"))

        def check(policy, verdict, reason):
            token = self.root.token(policy)["SecretID"] if policy else ""
            self.check(experiment, verdict, reason, listed(self.servers),
                       env={**os.environ, "CONSUL_HTTP_TOKEN": token})

        check("", "error", "403")
        check(POLICY.replace('operator = "write"', 'operator = "read"'), "error", "403")
        check(POLICY.replace("konsul-chaos/", "other/"), "error", "403")
        check(POLICY, "pass", "")
        self.assertEqual(Client(self.servers[0], ROOT).status("GET", "/v1/kv/konsul-chaos/?keys"), 404)

    def test_tls(self):
        authority = Authority(self.directory)
        cluster = self.tls_cluster(authority, 3, ["-enable-chaos"])
        agents = "-agents=" + ",".join(f"https://{server.host}:{HTTPS_PORT}" for server in cluster)
        experiment = self.experiment(partition(duration="500ms"))
        self.check(experiment, "error", "certificate", agents)
        self.check(experiment, "pass", "", agents, env={**os.environ, "CONSUL_CACERT": authority.file})

    def test_ctrl_c_heals_and_a_second_run_is_refused(self):
        cluster = self.cluster(3, ["-enable-chaos"])
        process = self.start_long_run(cluster)
        first = self.results
        self.check(self.experiment(partition()), "error", "active fault", listed(cluster))
        self.results = first
        process.send_signal(signal.SIGINT)
        self.finish(process, "aborted")
        self.assertEqual((keys(cluster), active_faults(cluster)), ([], []))

    def test_an_agent_that_dies_fails_the_run_and_the_keys_are_deleted(self):
        cluster = self.cluster(3, ["-enable-chaos"])
        experiment = self.experiment(partition(selector={"nodes": ["n1"]}), duration="4s",
                                     liveness={"within": "3s"})
        process = self.start(experiment, listed(reversed(cluster.servers)))
        wait_until("the fault and a key", lambda: active_faults(cluster) and keys(cluster))
        cluster[2].kill()
        self.finish(process, "fail", "^liveness.*n1")
        self.assertEqual(keys(cluster), [])

    def test_the_child_cleans_up_after_kill_9(self):
        cluster = self.cluster(3, ["-enable-chaos"])
        self.start_long_run(cluster).kill()
        wait_until("the runner to end", lambda: not processes_using(f"{self.directory}/out"))
        self.assertEqual((keys(cluster), active_faults(cluster)), ([], []))

    def test_leases_expire_and_recover_removes_the_keys(self):
        cluster = self.cluster(3, ["-enable-chaos"])
        self.start_long_run(cluster)
        runners = processes_using(f"{self.directory}/out")
        for number in (signal.SIGSTOP, signal.SIGKILL):
            for pid in runners:
                os.kill(pid, number)
        wait_until("the leases to expire", lambda: not active_faults(cluster))
        cluster.wait_until_caught_up()
        self.assertIn("konsul-chaos/", keys(cluster)[-1])
        subprocess.run([PROGRAM, "recover", self.results], check=True, capture_output=True)
        self.assertEqual([key for key in keys(cluster) if key.startswith("konsul-chaos/")], [])
        self.assertFalse((self.results / "undo.json").exists())


if __name__ == "__main__":
    unittest.main()
