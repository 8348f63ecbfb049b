"""Agents that are no servers: the whole API on localhost, whichever server is alive."""

import http.client
import json
import statistics
import threading
import time
import unittest

from harness import Api, ClusterTest, quietly, wait_until

IDLE_PRIVATE_KB_MAX = 8 << 10
FAST = 0.005  # for a cached answer; it is well below 1 ms where nothing else runs


class Reader(threading.Thread):
    """Reads through the agent all the while, and notes everything that is no answer."""

    def __init__(self, host, target):
        super().__init__()
        self.api, self.target = Api(host, timeout=30.0), target
        self.answers, self.failures = 0, []
        self.longest = 0.0
        self._end = threading.Event()

    def run(self):
        while not self._end.is_set():
            begin = time.monotonic()
            try:
                reply = self.api.request("GET", self.target)
                if reply.status == 200:
                    self.answers += 1
                else:
                    self.failures.append((reply.status, reply.body))
            except (OSError, http.client.HTTPException) as error:
                self.failures.append(error)
            self.longest = max(self.longest, time.monotonic() - begin)
        self.api.close()

    def finish(self):
        self._end.set()
        self.join()


class Forwarding(ClusterTest):
    def private_kb(self, server):
        """Heap, stacks and modified pages of files, such as relocations; not the shared code.

        Private_Dirty would also count the code of a program that is not yet written back to disk.
        """
        with open(f"/proc/{server.process.pid}/smaps_rollup", encoding="ascii") as rollup:
            sizes = dict(line.split()[:2] for line in rollup)
        return int(sizes["Anonymous:"]) + int(sizes["Swap:"])

    def test_an_agent_has_the_whole_api_and_little_memory(self):
        cluster = self.cluster(3)
        agent = self.agent(cluster)
        wait_until("the agent to serve", agent.api.leader)
        idle = self.private_kb(agent)
        self.assertLess(idle, IDLE_PRIVATE_KB_MAX)
        print(f"an idle agent has {idle} kB of private memory", flush=True)

        self.assertTrue(agent.put("a", b"x" * 400_000))
        self.assertEqual(cluster[1].get("a"), b"x" * 400_000)
        self.assertEqual(agent.get("a"), b"x" * 400_000)
        self.assertEqual(agent.api.request("GET", "/v1/kv/none").status, 404)
        self.assertEqual(agent.api.request("GET", "/other").status, 404)
        saved = f"{self.directory}/snapshot"
        done = agent.ctl("snapshot", "save", saved)
        self.assertEqual(done.returncode, 0, done)
        agent.put("a", b"changed")
        done = agent.ctl("snapshot", "restore", saved)
        self.assertEqual(done.returncode, 0, done)
        self.assertEqual(agent.get("a"), b"x" * 400_000)

        index = agent.api.request("GET", "/v1/kv/a").headers["X-Consul-Index"]
        waiter = Api(agent.host)
        answer = []
        thread = threading.Thread(target=lambda: answer.append(
            waiter.request("GET", f"/v1/kv/a?raw&wait=9s&index={index}")))
        thread.start()
        cluster[2].put("a", b"news")
        thread.join()
        waiter.close()
        self.assertEqual(answer[0].body, b"news")
        self.assertEqual(agent.stop(), 0)

    def test_no_read_fails_while_servers_are_killed(self):
        cluster = self.cluster(3)
        cluster[0].put("key", b"value")
        agent = self.agent(cluster)
        wait_until("the agent to serve", agent.api.leader)
        readers = [Reader(agent.host, "/v1/kv/key"), Reader(agent.host, "/v1/kv/key?stale"),
                   Reader(agent.host, "/v1/catalog/services")]
        for reader in readers:
            reader.start()
        for _ in range(2):
            for server in cluster:
                before = readers[0].answers
                server.kill()
                wait_until("reads to go on", lambda: readers[0].answers > before + 20)
                server.start()
                cluster.wait_for_leader()
                cluster.wait_until_caught_up()
        for reader in readers:
            reader.finish()
        self.assertEqual([reader.failures for reader in readers], [[], [], []])
        print(f"{sum(r.answers for r in readers)} reads, the longest took "
              f"{max(r.longest for r in readers) * 1000:.0f} ms", flush=True)

        # And when there is no server for a while, who asks waits.
        for server in cluster:
            server.kill()
        late = threading.Timer(2.0, lambda: [server.start() for server in cluster])
        late.start()
        self.assertEqual(agent.get("key"), b"value")
        late.join()

    def test_what_is_asked_often_is_answered_at_once(self):
        cluster = self.cluster(3)
        agent = self.agent(cluster)
        wait_until("the agent to serve", agent.api.leader)
        service = "/v1/health/service/web?cached"

        def register(number):
            instance = {"Node": f"w{number}", "Address": "10.0.0.1", "Service": {"Service": "web"}}
            reply = cluster[0].api.request("PUT", "/v1/catalog/register", json.dumps(instance))
            self.assertEqual(reply.status, 200, reply.body)

        def seen():
            return len(agent.api.request("GET", service).json())

        register(1)
        first = agent.api.request("GET", service)
        self.assertEqual((first.headers["X-Cache"], first.headers["Age"]), ("MISS", "0"))
        times = []
        for _ in range(2000):
            begin = time.monotonic()
            reply = agent.api.request("GET", service)
            times.append(time.monotonic() - begin)
            self.assertEqual((reply.headers["X-Cache"], reply.headers["Age"]), ("HIT", "0"))
            self.assertEqual(reply.body, first.body)
        # What else runs on the machine delays many of them, but not all.
        fast = statistics.quantiles(times, n=10)[0]
        print(f"a cached answer takes {fast * 1000:.2f} ms", flush=True)
        self.assertLess(fast, FAST)

        register(2)
        wait_until("the second instance", lambda: seen() == 2)
        for server in cluster:
            server.kill()
        wait_until("the answer to age",
                   lambda: int(agent.api.request("GET", service).headers["Age"]) > 0)
        self.assertEqual(seen(), 2)
        for server in cluster:
            server.start()
        cluster.wait_for_leader()
        register(3)
        wait_until("the third instance", lambda: seen() == 3)
        self.assertEqual(agent.api.request("GET", service).headers["Age"], "0")

    def test_a_server_says_why_it_wants_no_agent(self):
        cluster = self.cluster(1)
        agent = self.agent(cluster, "-datacenter=elsewhere")
        wait_until("the reason", lambda: 'is in datacenter \\"elsewhere\\"' in agent.log()
                   or 'is in datacenter "elsewhere"' in agent.log())
        reply = quietly(lambda: agent.api.request("GET", "/v1/kv/a"))
        self.assertEqual(reply.status, 500)
        self.assertIn(b"No server of the cluster can be reached", reply.body)


if __name__ == "__main__":
    unittest.main(verbosity=2)
