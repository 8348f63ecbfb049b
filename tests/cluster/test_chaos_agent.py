"""Fault injection through /v1/agent/chaos/faults: each kind has its effect, and heals."""

import concurrent.futures
import contextlib
import json
import os
import pathlib
import signal
import socket
import time
import unittest

from acl_support import ROOT, AclTest, Client
from harness import HTTP_PORT, Api, quietly, wait_until

FAULTS = "/v1/agent/chaos/faults"
FLAG = "-enable-chaos"
MIB = 1 << 20


def put(node, name, kind, lease="5m", secret="", **fields):
    return Client(node, secret).put(f"{FAULTS}/{name}", {"Kind": kind, "Lease": lease, **fields})


def delete(node, name, secret=""):
    return Client(node, secret).call("DELETE", f"{FAULTS}/{name}")


def listed(node):
    return {entry["ID"]: entry for entry in Client(node).get(FAULTS)}


def seconds(action):
    begin = time.monotonic()
    action()
    return time.monotonic() - begin


def status_field(node, name):
    lines = pathlib.Path(f"/proc/{node.process.pid}/status").read_text().splitlines()
    return next(line.split()[1] for line in lines if line.startswith(name + ":"))


def cpu_seconds(node):
    fields = pathlib.Path(f"/proc/{node.process.pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def wall_error(node):
    """How far the node's wall clock is ahead, in seconds, rounded down."""
    stamp = Client(node).get("/v1/agent/metrics")["Timestamp"]
    return time.mktime(time.strptime(stamp[:19], "%Y-%m-%d %H:%M:%S")) - time.mktime(time.gmtime())


def elsewhere(node, action):
    """Runs `action(api)` on a connection of its own."""
    with contextlib.closing(Api(node.host)) as api:
        return action(api)


def accepts(node):
    with socket.socket() as probe:
        return probe.connect_ex((node.host, HTTP_PORT)) == 0


def addresses(servers):
    return [f"{server.host}:{port}" for server in servers for port in (8300, 8301)]


class ChaosTest(AclTest):
    def setUp(self):
        super().setUp()
        self.pool = concurrent.futures.ThreadPoolExecutor(2)
        self.addCleanup(self.pool.shutdown, wait=False)

    def node(self, *extra):
        node = self.single(FLAG, "-raft-multiplier=1", *extra)
        wait_until("a first write", lambda: node.put("k", b"v"))
        return node

    def in_background(self, node, action):
        return self.pool.submit(elsewhere, node, action)

    def assert_pending(self, future, duration=0.4):
        self.assertFalse(concurrent.futures.wait([future], duration).done)

    def expire(self, node, name, kind, secret="", **fields):
        """Shortens the lease, and waits for the log line without sending the node anything."""
        before = node.log().count("lease expired")
        put(node, name, kind, "100ms", secret, **fields)
        wait_until("the lease to expire", lambda: node.log().count("lease expired") > before)

    def both_ways(self, node, kind, secret="", **fields):
        """Yields twice with the fault active, and a function that heals it: by DELETE, then by expiry."""
        def by_delete():
            entry = delete(node, "deleted", secret)
            self.assertFalse(entry["Active"])
            self.assertGreater(entry["Count"], 0)

        def by_expiry():
            self.expire(node, "expired", kind, secret, **fields)
            entry = delete(node, "expired", secret)
            self.assertGreater(entry["Count"], 0)

        for name, heal in (("deleted", by_delete), ("expired", by_expiry)):
            self.assertTrue(put(node, name, kind, secret=secret, **fields)["Active"])
            yield heal


class Access(ChaosTest):
    def test_an_agent_that_did_not_opt_in_refuses(self):
        node = self.single("-raft-multiplier=1")
        for method, path in (("GET", ""), ("PUT", "/x"), ("DELETE", "/x")):
            self.assert_denied(Client(node).request(method, FAULTS + path, {"Kind": "kill", "Lease": "1s"}),
                               "-enable-chaos")
        self.assertNotIn("chaos", node.log().replace(self.directory, ""))

    def test_a_reload_does_not_opt_in(self):
        node = self.single("-raft-multiplier=1", "-config-file=" + self.file("c.hcl", ""))
        self.file("c.hcl", "enable_chaos = true")
        Client(node).put("/v1/agent/reload")
        self.assertRegex(node.log(), "only after a restart.*enable_chaos")
        self.assertEqual(Client(node).status("GET", FAULTS), 403)
        self.restart(node)
        self.assertEqual(listed(node), {})
        self.assertRegex(node.log(), "WARN.*fault injection is enabled")
        self.assertTrue(Client(node).get("/v1/agent/self")["DebugConfig"]["EnableChaos"])

    def test_tokens(self):
        node = self.secured(enable_chaos=True)
        body = {"Kind": "clock", "Lease": "1m", "Offset": "1s"}
        nothing, agent = self.client(node, operator="deny"), self.client(node, agent_prefix={"": "write"})
        reader, writer = self.client(node, operator="read"), self.client(node, operator="write")
        for client in (Client(node), nothing, agent, reader):
            self.assert_denied(client.request("PUT", FAULTS + "/x", body))
        self.assertEqual(reader.get(FAULTS), [])
        writer.put(FAULTS + "/x", body)
        for client in (Client(node), nothing, agent):
            self.assert_denied(client.request("GET", FAULTS))
        self.assert_denied(reader.request("DELETE", FAULTS + "/x"))
        self.assertEqual(writer.status("DELETE", FAULTS + "/x"), 200)

    def test_bad_input(self):
        client = Client(self.node())
        clock = {"Kind": "clock", "Lease": "1m"}
        client.put(FAULTS + "/taken", clock)
        for name, body, status, text in (
                ("x", "{", 400, "no JSON"),
                ("x", {"Kind": "meteor"}, 400, "use one of disk-error"),
                ("x", {"Kind": "clock"}, 400, '"Lease" must be a duration from 100ms to 10m0s'),
                ("x", {**clock, "Ofset": "1s"}, 400, 'unknown field "Ofset"'),
                ("a%20b", clock, 400, "fault ID"),
                ("x" * 129, clock, 400, "fault ID"),
                ("x", json.dumps(clock) + " " * 65536, 413, "65536 bytes"),
                ("taken", {**clock, "Freeze": True}, 409, "other settings"),
                ("x", {"Kind": "stress", "Lease": "1s", "MemoryBytes": 1 << 40}, 409, "are available")):
            reply = client.request("PUT", f"{FAULTS}/{name}", body)
            self.assertEqual(reply.status, status, reply.body)
            self.assertIn(text, reply.body.decode())
        self.assertEqual(client.status("DELETE", FAULTS + "/x"), 404)
        self.assertEqual(list(listed(client.node)), ["taken"])

    def test_limits(self):
        node = self.node()
        idle = {"Kind": "stress", "Lease": "1m", "Load": 0}
        Client(node).put(FAULTS + "/0", {**idle, "Workers": 1})
        reply = Client(node).request("PUT", FAULTS + "/1", {**idle, "Workers": 256})
        self.assertEqual(reply.status, 429, reply.body)
        for number in range(1, 64):
            put(node, number, "clock")
        self.assertEqual(Client(node).status("PUT", FAULTS + "/64", {"Kind": "clock", "Lease": "1m"}), 429)
        self.assertTrue(put(node, 63, "clock")["Active"])


class Disk(ChaosTest):
    def test_an_error_ends_the_server_and_leaves_evidence(self):
        node = self.node()
        put(node, "eio", "disk-error", Path="wal/*", Methods=["fsync"], Errno=5)
        self.assertFalse(quietly(lambda: node.put("lost", b"v")))
        self.assertEqual(node.wait_exit(), 1)
        self.assertRegex(node.log(), "chaos fault took effect.*eio")
        node.api.close()
        self.start_single(node)
        self.assertEqual(listed(node), {})
        wait_until("the old value", lambda: node.get("k") == b"v")

    def test_errors_heal(self):
        node = self.node()
        for heal in self.both_ways(node, "disk-error", Path="agent/*", Errno=28):
            reply = Client(node).request("PUT", "/v1/agent/service/register", {"Name": "web"})
            self.assertIn(b"No space left", reply.body)
            self.assertTrue(node.put("k", b"other files work"))
            heal()
            Client(node).put("/v1/agent/service/register", {"Name": "web"})
            Client(node).put("/v1/agent/service/deregister/web")

    def test_latency(self):
        node = self.node()
        put(node, "short", "disk-latency", Methods=["fsync"], Delay="300ms")
        self.assertGreaterEqual(seconds(lambda: node.put("k", b"slow")), 0.3)
        delete(node, "short")
        self.holds_a_write(node, "disk-latency", Delay="10m")

    def test_stall(self):
        self.holds_a_write(self.node(), "disk-stall", Path="wal/*")

    def holds_a_write(self, node, kind, **fields):
        for heal in self.both_ways(node, kind, **fields):
            write = self.in_background(node, lambda api: quietly(lambda: api.put("k", b"held")))
            self.assert_pending(write)
            heal()
            write.result(30)
            wait_until("a write", lambda: node.put("k", b"healed"))


class Clock(ChaosTest):
    def blocking_query(self, node, wait):
        index = node.api.kv("GET", "k").headers["X-Consul-Index"]
        return self.in_background(node, lambda api: api.get("k", f"?stale&index={index}&wait={wait}"))

    def test_the_wall_clock_is_restored(self):
        node = self.node()
        for heal in self.both_ways(node, "clock", Offset="-10h", Wall=True):
            self.assertAlmostEqual(wall_error(node), -36000, delta=30)
            heal()
            self.assertAlmostEqual(wall_error(node), 0, delta=30)

    def test_a_frozen_clock_holds_timers_without_spinning(self):
        node = self.node()
        for heal in self.both_ways(node, "clock", Freeze=True):
            query, cpu = self.blocking_query(node, "50ms"), cpu_seconds(node)
            self.assert_pending(query, 1)
            self.assertLess(cpu_seconds(node) - cpu, 0.2)
            heal()
            self.assertEqual(query.result(30), b"v")

    def test_a_step_fires_timers_once(self):
        node = self.node()
        step = {"Offset": "10m", "Monotonic": True}
        query = self.blocking_query(node, "5m")
        self.assert_pending(query)
        put(node, "step", "clock", **step)
        self.assertEqual(query.result(30), b"v")
        node.api.close()  # idle for ten minutes, by the node's clock
        query = self.blocking_query(node, "5m")
        self.assert_pending(query)
        self.assertTrue(put(node, "step", "clock", **step)["Active"])
        delete(node, "step")
        self.assert_pending(query)
        wait_until("a write", lambda: node.put("k", b"new"))
        self.assertEqual(query.result(30), b"new")

    def test_drift_stretches_timers(self):
        node = self.node()
        put(node, "drift", "clock", DriftPPM=-500000)
        self.assertGreaterEqual(seconds(self.blocking_query(node, "400ms").result), 0.7)

    def test_the_largest_offsets_leave_the_node_responsive(self):
        node = self.node()
        for offset in ("87600h", "-87600h"):
            put(node, "far", "clock", Offset=offset, Wall=True, Monotonic=True)
            wait_until("a write", lambda: node.put("k", b"far"))
            cpu = cpu_seconds(node)
            self.assertEqual(self.blocking_query(node, "500ms").result(30), b"far")
            self.assertLess(cpu_seconds(node) - cpu, 0.2)
            delete(node, "far")

    def test_a_stop_signal_heals(self):
        node = self.node()
        put(node, "frozen", "clock", Freeze=True)
        put(node, "stalled", "disk-stall")
        put(node, "stress", "stress", Workers=1, Load=10, MemoryBytes=MIB)
        self.assertEqual(node.stop(), 0)


class Process(ChaosTest):
    def test_slow(self):
        node = self.node()
        for heal in self.both_ways(node, "slow", Delay="100ms"):
            self.assertGreaterEqual(seconds(lambda: node.put("k", b"slow")), 0.1)
            heal()
        put(node, "long", "slow", "300ms", Delay="10m")
        wait_until("the lease to end the delay", lambda: not listed(node)["long"]["Active"])

    def test_no_descriptors(self):
        node = self.node()
        for heal in self.both_ways(node, "no-descriptors"):
            request = self.in_background(node, lambda api: api.get("k"))
            self.assert_pending(request)
            heal()
            self.assertEqual(request.result(30), b"v")

    def test_stress(self):
        node = self.node()
        threads, resident = status_field(node, "Threads"), int(status_field(node, "VmRSS")) << 10

        def grown():
            return (int(status_field(node, "VmRSS")) << 10) - resident

        for heal in self.both_ways(node, "stress", Workers=1, Load=50, MemoryBytes=64 * MIB):
            wait_until("the memory to be used", lambda: grown() > 56 * MIB)
            cpu = cpu_seconds(node)
            wait_until("CPU time to be used", lambda cpu=cpu: cpu_seconds(node) > cpu + 0.15)
            heal()
            wait_until("threads and memory to be released",
                       lambda: status_field(node, "Threads") == threads and grown() < 32 * MIB)

    def test_pause_outlasts_its_lease_and_is_not_repeated(self):
        node = self.node()
        put(node, "other", "clock", "500ms", Offset="1h")
        begin = time.monotonic()
        self.assertEqual(put(node, "pause", "pause", "100ms", Duration="1s")["Count"], 1)
        wait_until("the pause to pass", lambda: not listed(node)["pause"]["Active"])
        self.assertGreaterEqual(time.monotonic() - begin, 1)
        self.assertFalse(listed(node)["other"]["Active"])
        self.assertEqual(put(node, "pause", "pause", Duration="1s")["Count"], 1)

    def test_kill(self):
        node = self.node(f"-pid-file={self.directory}/pid")
        name, descriptors = status_field(node, "Name"), f"/proc/{node.process.pid}/fd"
        put(node, "other", "clock", Offset="1h")
        begin = time.monotonic()
        self.assertEqual(put(node, "kill", "kill", Duration="1500ms")["Count"], 1)
        wait_until("all descriptors to be closed", lambda: len(os.listdir(descriptors)) == 3)
        # The kernel releases a socket shortly after its descriptor.
        wait_until("the port to be closed", lambda: not accepts(node))
        wait_until("the old value", lambda: node.get("k") == b"v")
        self.assertGreaterEqual(time.monotonic() - begin, 1.5)
        self.assertNotIn("stopping", node.log())
        self.assertEqual(status_field(node, "Name"), name)
        self.assertEqual({key: entry["Count"] for key, entry in listed(node).items()}, {"kill": 1})
        # A late renewal does not kill it again.
        put(node, "kill", "kill", "200ms", Duration="1500ms")
        wait_until("the lease to expire", lambda: "lease expired" in node.log())
        self.assertEqual(node.log().count("fault injection is enabled"), 2)
        self.assertEqual(node.stop(), 0)

    def test_kill_keeps_the_service_manager_informed(self):
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
            manager.bind(f"{self.directory}/notify")
            manager.settimeout(30)
            node = self.single(FLAG, start=False)
            node.start(env={**os.environ, "NOTIFY_SOCKET": manager.getsockname()})
            for name in ("first", "second"):
                self.assertEqual(manager.recv(100), b"READY=1")
                node.api.close()
                put(node, name, "kill")
            self.assertEqual(manager.recv(100), b"READY=1")
        self.assertEqual(list(wait_until("the list", lambda: listed(node))), ["second"])

    def test_a_stop_signal_ends_a_pause_and_the_wait_after_a_kill(self):
        for kind in ("pause", "kill"):
            node = self.node()
            put(node, kind, kind, Duration="10m")
            with contextlib.closing(Api(node.host, timeout=0.3)) as api:
                wait_until("no response", lambda api=api: not api.leader())
            node.signal(signal.SIGTERM)
            self.assertEqual(node.wait_exit(), 0)


class Network(ChaosTest):
    def test_a_partitioned_server_heals_without_a_leader(self):
        self.secured(size=3, enable_chaos=True)
        cut = {"Send": True, "Receive": True, "Cut": True}
        victim = self.servers.wait_for_leader()
        others = [server for server in self.servers if server is not victim]
        for server in self.servers:
            wait_until("the token to replicate", lambda server=server: Client(server, ROOT).get(FAULTS) == [])
        for heal in self.both_ways(victim, "network", ROOT, Peers=addresses(others), **cut):
            for server in others:
                put(server, "cut", "network", secret=ROOT, Peers=addresses([victim]), **cut)
            wait_until("the server to lose its leader", lambda: not victim.api.leader())
            value = str(time.monotonic())
            wait_until("the majority to write",
                       lambda value=value: Client(others[0], ROOT).put("/v1/kv/k", value))
            self.assertNotIn(value.encode(), Client(victim, ROOT).request("GET", "/v1/kv/k?raw&stale").body)
            heal()
            for server in others:
                delete(server, "cut", ROOT)
            wait_until("the server to catch up", lambda value=value: value.encode() == Client(
                victim, ROOT).request("GET", "/v1/kv/k?raw&stale").body)

    def test_a_client_agent_injects_into_itself(self):
        cluster = self.cluster(1, ["-raft-multiplier=1"])
        agent = self.agent(cluster, FLAG)
        wait_until("a write", lambda: agent.put("k", b"v"))
        peers = addresses(cluster)
        for heal in self.both_ways(agent, "network", Peers=peers, Send=True, Receive=True, Delay="150ms"):
            self.assertGreaterEqual(seconds(lambda: agent.get("k")), 0.3)
            heal()
        put(agent, "rate", "network", Peers=peers, Send=True, Rate=200_000)
        value = os.urandom(100_000)
        self.assertGreaterEqual(seconds(lambda: agent.put("big", value)), 0.45)
        self.assertEqual(cluster[0].get("big"), value)
        delete(agent, "rate")
        self.assertGreaterEqual(put(agent, "reset", "network", Peers=peers, Reset=True)["Count"], 1)
        wait_until("a new connection", lambda: agent.get("k") == b"v")
        self.assertEqual(Client(cluster[0]).status("GET", FAULTS), 403)
        put(agent, "cut", "network", Peers=peers, Send=True, Receive=True, Cut=True)
        self.assert_pending(self.in_background(agent, lambda api: quietly(lambda: api.get("k"))))
        self.assertEqual(agent.stop(), 0)

    def test_a_client_agent_without_servers_still_accepts_its_token(self):
        self.secured()
        agent = self.secured_agent({"token_ttl": "1s"}, enable_chaos=True)
        cut = {"Peers": addresses(self.servers), "Send": True, "Receive": True, "Cut": True}
        put(agent, "cut", "network", secret=ROOT, **cut)
        self.assert_pending(self.in_background(agent, lambda api: api.leader()), 1.2)
        self.assertGreater(delete(agent, "cut", ROOT)["Count"], 0)


if __name__ == "__main__":
    unittest.main()
