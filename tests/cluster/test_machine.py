"""How a node lives on its machine: sockets, files, signals."""

import contextlib
import os
import signal
import stat
import subprocess
import time
import unittest

from harness import BIN, ClusterTest, quietly, wait_until


class Machine(ClusterTest):
    def ctl(self, *args, **environment):
        return subprocess.run([os.path.join(BIN, "konsulctl"), *args], capture_output=True,
                              text=True, timeout=60, env={**os.environ, **environment})

    def test_http_on_a_unix_socket_alone(self):
        server = self.single(start=False)
        path = f"{self.directory}/http.sock"
        server.args = [f"-client=unix://{path}" if a.startswith("-client") else a
                       for a in server.args] + ['-hcl=unix_sockets { mode = "0600" }']
        for _ in range(2):  # the second one finds what the first one left
            server.start()
            wait_until("the leader", lambda: self.ctl(
                "kv", "put", "a", "b", f"-http-addr=unix://{path}").returncode == 0)
            self.assertEqual(stat.S_IMODE(os.stat(path).st_mode), 0o600)
            self.assertIsNone(quietly(lambda: server.api.request("GET", "/v1/status/leader")))
            found = self.ctl("kv", "get", "a", CONSUL_HTTP_ADDR=f"unix://{path}", KONSUL_HTTP_ADDR="")
            self.assertEqual(found.stdout, "b\n", found.stderr)
            server.kill()
            self.assertTrue(os.path.exists(path))
        server.start()
        wait_until("the server to answer", lambda: self.ctl(
            "kv", "get", "a", f"-http-addr=unix://{path}").returncode == 0)
        self.assertEqual(server.stop(), 0)
        self.assertFalse(os.path.exists(path))

    def test_http_may_be_off(self):
        cluster = self.cluster(1)
        quiet = self.add_server(cluster)
        quiet.start(["-http-port=-1"])
        wait_until("it to be a member", lambda: len(cluster[0].api.configuration()) == 2)
        self.assertIn("serving: http=off", quiet.log())
        self.assertIsNone(quietly(lambda: quiet.api.request("GET", "/v1/status/leader")))

    def test_dev_leaves_nothing_behind(self):
        server = self.single(start=False)
        server.args = ["-dev", f"-bind={server.host}", f"-client={server.host}"]
        os.makedirs(f"{self.directory}/tmp")
        server.start(env={**os.environ, "TMPDIR": f"{self.directory}/tmp"})
        wait_until("the server to lead", server.api.leader)
        self.assertTrue(server.put("a", b"b"))
        self.assertEqual(server.api.request("GET", "/v1/snapshot").status, 200)
        files = []
        for fd in os.listdir(f"/proc/{server.process.pid}/fd"):
            with contextlib.suppress(FileNotFoundError):  # closed since the listing
                files.append(os.readlink(f"/proc/{server.process.pid}/fd/{fd}"))
        self.assertEqual([f for f in files if f.startswith(self.directory) and f != server.log_path], [])
        server.kill()
        self.assertEqual(os.listdir(f"{self.directory}/tmp"), [])

    def test_log_files(self):
        logs = f"{self.directory}/logs"
        os.makedirs(logs)
        server = self.single(f"-log-file={logs}/", "-log-rotate-bytes=100", "-log-rotate-max-files=2")
        self.assertEqual(server.stop(), 0)
        names = sorted(os.listdir(logs))
        self.assertEqual((len(names), names[-1]), (3, "consul.log"))
        with open(f"{logs}/consul.log") as file:
            self.assertIn(file.read(), server.log())
        failed = self.konsul("agent", "-dev", f"-log-file={logs}/none/a.log")
        self.assertEqual(failed.returncode, 1)
        self.assertIn("none/a.log cannot be written (-log-file): No such file", failed.stderr)

    def test_agents_leave_or_are_to_be_back(self):
        cluster = self.cluster(1)

        def state(agent):
            members = cluster[0].api.request("GET", "/v1/agent/members").json()
            return next((m["Status"] for m in members if m["Name"] == agent.name), None)

        kept = "-hcl=leave_on_terminate = false skip_leave_on_interrupt = true"
        for extra, number, left in (([], signal.SIGTERM, True), ([kept], signal.SIGTERM, False),
                                    ([], signal.SIGINT, True), ([kept], signal.SIGINT, False)):
            agent = self.agent(cluster, *extra)
            wait_until("the agent to be a member", lambda a=agent: state(a) == 1)
            agent.signal(number)
            self.assertEqual(agent.wait_exit(), 0)
            wanted = 3 if left else 4
            wait_until(f"{agent.name} to be {wanted}", lambda a=agent, w=wanted: state(a) == w)

    def test_a_wish_to_stop_may_come_twice(self):
        """Ctrl-C reaches all processes of a terminal, and `make run` or `timeout` pass it on."""
        agent = self.agent(self.cluster(1))
        wait_until("it to have a server", lambda: "connected to a server" in agent.log())
        agent.signal(signal.SIGINT)
        told = time.monotonic()
        # Also when it has stopped, and is about to end.
        while agent.alive() and time.monotonic() < told + 0.2:
            agent.signal(signal.SIGTERM)
        self.assertEqual(agent.wait_exit(), 0, agent.log())

    def test_an_agent_may_be_told_to_reload_before_it_is_ready(self):
        """hashicorp/consul#2769: who installs it changes its files a moment after the start."""
        cluster = self.cluster(1, start=False)  # nor is there a server yet
        agent = self.agent(cluster)

        def hears():
            with open(f"/proc/{agent.process.pid}/status", encoding="ascii") as file:
                blocked = next(line for line in file if line.startswith("SigBlk:")).split()[1]
            return int(blocked, 16) >> (signal.SIGHUP - 1) & 1

        wait_until("the program to begin", hears)
        agent.signal(signal.SIGHUP)
        wait_until("it to reload", lambda: "configuration reloaded" in agent.log())
        self.assertEqual(agent.stop(), 0, agent.log())

    def test_misspelt_variables_are_named(self):
        found = self.ctl("version", CONSUL_HTTP_ADR="127.0.0.1:1")
        self.assertIn("CONSUL_HTTP_ADR has no effect, did you mean CONSUL_HTTP_ADDR?", found.stderr)
        self.assertEqual(found.returncode, 0)


if __name__ == "__main__":
    unittest.main()
