"""One namespace uses up a server's response memory or descriptors; the others are still served."""

import resource
import socket
import unittest

from harness import DEADLINE, HTTP_PORT, Api, ClusterTest, wait_until

VALUE = b"x" * (400 << 10)


class GreedyTeam(ClusterTest):
    def start(self, *flags, descriptors=1024):
        self.server = self.single("-http-max-conns-per-client=0", *flags, start=False)
        limit = (descriptors, descriptors)
        self.server.start(preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, limit))
        wait_until("a leader", lambda: self.server.api.leader() == self.server.rpc_address())
        for name in ("greedy", "other"):
            wait_until("the namespace", lambda name=name: self.server.api.request(
                "PUT", "/v1/namespace", f'{{"Name": "{name}"}}').status == 200)
        for name in ("greedy", "other", "default"):
            self.assertTrue(self.server.put("a", VALUE, f"?ns={name}"))

    def send(self, target, times=1):
        """Sends requests on a new connection, and reads nothing."""
        connection = socket.socket()
        self.addCleanup(connection.close)
        connection.settimeout(DEADLINE)
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
        connection.connect((self.server.host, HTTP_PORT))
        connection.sendall(f"GET {target} HTTP/1.1\r\nHost: localhost\r\n\r\n".encode() * times)
        return connection

    def read(self, query):
        api = Api(self.server.host)
        self.addCleanup(api.close)
        return api.request("GET", f"/v1/kv/a?raw&{query}")

    def test_slow_readers(self):
        self.start("-http-reply-memory=16")
        for _ in range(100):
            self.send("/v1/kv/a?raw&ns=greedy", times=30)
        wait_until("full memory", lambda: self.read("ns=greedy").status == 429)
        for name in ("other", "default"):
            self.assertEqual(self.read(f"ns={name}").status, 200, name)
        self.assertEqual(self.read("ns=greedy").status, 429)

    def test_blocking_queries(self):
        self.start(descriptors=400)
        waiting = "index=1000000&wait="
        for _ in range(400):
            self.send(f"/v1/kv/a?{waiting}1m&ns=greedy")
        wait_until("a refusal", lambda: self.read(f"{waiting}1ms&ns=greedy").status == 429)
        for name in ("other", "default"):
            self.assertEqual(self.read(f"{waiting}50ms&ns={name}").status, 200, name)


if __name__ == "__main__":
    unittest.main()
