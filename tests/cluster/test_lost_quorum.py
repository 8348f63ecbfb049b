"""Reads that wait end when their server loses the quorum, and only then. Slow disks lose no quorum."""

import http.client
import json
import signal
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

from harness import DEADLINE, HTTP_PORT, ClusterTest, wait_until
from test_websocket import WebSocket

DEFAULT_TIMING = "-raft-multiplier=1"
WAITING = ["/v1/kv/job?consistent&index={}", "/v1/kv/job?index={}", "/v1/kv/job?ns=team&index={}",
           "/v1/health/service/web?index={}", "/v1/health/service/web?cached&index={}",
           "/v1/health/service/web?ns=*&index={}", "/v1/stream?prefix=job", "/v1/stream/services?service=web",
           "/v1/stream/health", "/v1/stream/events"]


def read(node, target):
    """The status, or "cut" for a stream that broke, and when the response ended."""
    connection = http.client.HTTPConnection(node.host, HTTP_PORT, timeout=DEADLINE)
    try:
        connection.request("GET", target)
        response = connection.getresponse()
        response.read()
        return response.status, time.monotonic()
    except http.client.IncompleteRead:
        return "cut", time.monotonic()
    finally:
        connection.close()


class LostQuorum(ClusterTest):
    def start(self):
        cluster = self.cluster(3, [DEFAULT_TIMING])
        cluster.wait_for_voters(list(cluster))
        agent = self.agent(cluster, DEFAULT_TIMING)
        wait_until("a namespace", lambda: agent.ctl("namespace", "create", "-name=team").returncode == 0)
        wait_until("a write", lambda: agent.put("job", b"1"))
        return cluster, agent

    def agent_with_slow_timing(self, cluster):
        agent = self.agent(cluster, "-raft-multiplier=10")
        wait_until("a read", lambda: agent.get("job"))
        return agent

    def wait_on(self, nodes, targets):
        """{(node, target): future of read}, once all of them wait."""
        pool = ThreadPoolExecutor(len(nodes) * len(targets))
        self.addCleanup(pool.shutdown, wait=False)
        reads = {}
        for node in nodes:
            for target in targets:
                first = None if "{}" not in target else node.api.request("GET", target.format(0))
                index = first and first.headers["X-Consul-Index"]
                reads[node.name, target] = pool.submit(read, node, target.format(index))
        time.sleep(2)
        self.assertEqual([key for key, each in reads.items() if each.done()], [])
        return reads

    def assert_fail_soon(self, reads, since):
        for key, each in reads.items():
            status, ended = each.result(DEADLINE)
            self.assertEqual(status, "cut" if "/stream" in key[1] else 500, key)
            self.assert_faster(ended - since, 5, key)

    def test_waiting_reads_fail_without_a_quorum_unless_they_are_stale(self):
        cluster, agent = self.start()
        survivor = cluster[0]
        reads = self.wait_on([survivor, agent], WAITING)
        stale = self.wait_on([survivor, agent], ["/v1/kv/job?stale&index={}"])
        websocket = WebSocket(survivor)
        self.addCleanup(websocket.close)
        websocket.subscribe("key", "query", Path="/v1/kv/job")
        self.assertEqual(websocket.next("key")["Event"], "result")
        for server in cluster.servers[1:]:
            server.kill()
        self.assert_fail_soon(reads, time.monotonic())
        self.assertEqual(websocket.next("key")["Status"], 500)

        # Consul's Go client retries with these before it gives up its lock.
        for node in (survivor, agent):
            began = time.monotonic()
            for target in ("/v1/kv/job?consistent", "/v1/stream?prefix=job&index=2"):
                self.assertEqual(read(node, target)[0], 500, target)
            self.assert_faster(time.monotonic() - began, 1)

        self.assertEqual([key for key, each in stale.items() if each.done()], [])
        cluster[1].start()
        wait_until("a write", lambda: survivor.put("job", b"2"))
        self.assertEqual([each.result(DEADLINE)[0] for each in stale.values()], [200, 200])

    def test_a_query_of_all_namespaces_fails_while_it_rereads(self):
        cluster, _ = self.start()
        leader = cluster.wait_for_leader()
        reads = self.wait_on([leader], ["/v1/health/service/web?ns=*&index={}"])
        # The query looks once a second, so it notices this write only after the quorum is lost.
        time.sleep(0.2)
        self.assertTrue(leader.put("job", b"2"))
        for server in cluster:
            if server is not leader:
                server.kill()
        self.assert_fail_soon(reads, time.monotonic())

    def test_cached_certificates_are_served_but_marked_without_a_quorum(self):
        cluster, agent = self.start()

        def wait_for_marks(*marks):
            for node in (cluster[0], agent):
                for path in ("roots", "leaf/web"):
                    def is_marked(node=node, path=path):
                        reply = node.api.request("GET", f"/v1/agent/connect/ca/{path}")
                        names = ("X-Consul-KnownLeader", "X-Consul-Effective-Consistency")
                        return reply.status == 200 and tuple(reply.headers[name] for name in names) == marks
                    wait_until(f"{path} on {node.name} to have {marks}", is_marked)

        wait_for_marks("true", "leader")
        for server in cluster.servers[1:]:
            server.kill()
        wait_for_marks("false", "stale")
        cluster[1].start()
        wait_for_marks("true", "leader")

    def test_waiting_reads_fail_on_an_agent_whose_servers_are_silent(self):
        cluster, agent = self.start()
        reads = self.wait_on([agent, self.agent_with_slow_timing(cluster)], WAITING)
        for server in cluster:
            server.signal(signal.SIGSTOP)
        self.assert_fail_soon(reads, time.monotonic())

    def test_a_failover_interrupts_no_blocking_query(self):
        cluster, agent = self.start()
        for number, fault in enumerate((signal.SIGSTOP, signal.SIGKILL)):
            leader = cluster.wait_for_leader()
            others = [server for server in cluster if server is not leader]
            reads = self.wait_on([*others, agent], WAITING[:2])
            leader.signal(fault)
            time.sleep(7)
            self.assertEqual([key for key, each in reads.items() if each.done()], [])
            wait_until("a write",
                       lambda others=others, number=number: others[0].put("job", b"x" * (number + 2)))
            self.assertEqual({each.result(DEADLINE)[0] for each in reads.values()}, {200})
            leader.signal(signal.SIGCONT)


class SlowDisks(ClusterTest):
    def slow_down(self, server, delay="1200ms"):
        fault = {"Kind": "disk-latency", "Lease": "90s", "Methods": ["fsync"], "Delay": delay}
        reply = server.api.request("PUT", "/v1/agent/chaos/faults/slow", json.dumps(fault))
        self.assertEqual(reply.status, 200, reply.body)

    def test_equally_slow_disks_keep_their_leader_and_can_elect_another(self):
        cluster = self.cluster(3, ["-enable-chaos"])
        cluster.wait_for_voters(list(cluster))
        leader = cluster.wait_for_leader()
        followers = [server for server in cluster if server is not leader]
        for server in (*followers, leader):
            self.slow_down(server)
        term = leader.api.metrics()["konsul_raft_term"]
        with ThreadPoolExecutor(3) as pool:
            written = pool.map(lambda server: [server.put(server.name, b"1") for _ in range(4)], cluster)
            self.assertEqual(list(written), [[True] * 4] * 3)
        self.assertEqual(leader.api.metrics()["konsul_raft_term"], term)
        leader.kill()
        wait_until("a write under a new leader", lambda: followers[0].put("after", b"1"))
        self.assertLessEqual(followers[0].api.metrics()["konsul_raft_term"], term + 2)

    def test_a_follower_with_a_stalled_disk_tells_its_readers(self):
        cluster = self.cluster(3, ["-enable-chaos"])
        cluster.wait_for_voters(list(cluster))
        leader = cluster.wait_for_leader()
        stalled = next(server for server in cluster if server is not leader)
        wait_until("a write", lambda: leader.put("job", b"1"))

        def contact_ms(server):
            return int(server.api.request("GET", "/v1/kv/job?stale").headers["X-Consul-LastContact"])

        self.slow_down(stalled, "60s")
        self.assertTrue(leader.put("job", b"2"))
        self.assertTrue(leader.put("job", b"3"))
        began = time.monotonic()
        status, ended = read(stalled, "/v1/kv/job?consistent")
        self.assertEqual(status, 500)
        self.assert_faster(ended - began, 8.5)
        self.assertGreater(contact_ms(stalled), 5000)
        self.assertEqual(contact_ms(leader), 0)

    def test_sessions_are_renewed_through_a_leader_whose_disk_stalls(self):
        cluster = self.cluster(3, ["-enable-chaos"])
        cluster.wait_for_voters(list(cluster))
        leader = cluster.wait_for_leader()
        session = json.loads(leader.api.request("PUT", "/v1/session/create", '{"TTL": "15s"}').body)["ID"]
        self.slow_down(leader, "60s")
        began = time.monotonic()
        first = leader.api.request("PUT", f"/v1/session/renew/{session}")
        self.assertIn(b"the leadership was lost", first.body)
        self.assertEqual(leader.api.request("PUT", f"/v1/session/renew/{session}").status, 200)
        self.assert_faster(time.monotonic() - began, 4)


if __name__ == "__main__":
    unittest.main()
