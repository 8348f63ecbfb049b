"""HTTP/2 with prior knowledge on the API port, with curl as the client."""

import json
import socket
import struct
import subprocess
import unittest

from harness import DEADLINE, HTTP_PORT, ClusterTest, raw_exchange, wait_until

PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
DATA, HEADERS, RESET, SETTINGS = 0, 1, 3, 4
END_STREAM, END_HEADERS = 1, 4


def start_curl(node, target, *args):
    return subprocess.Popen(
        ["curl", "-s", "--noproxy", "*", "--http2-prior-knowledge", "-w", "\n%{http_version} %{http_code}",
         *args, f"http://{node.http_address()}{target}"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)


def result(process, body=b""):
    output, _, status = process.communicate(body, timeout=DEADLINE)[0].rpartition(b"\n")
    return status.decode(), output


def curl(node, target, *args):
    return result(start_curl(node, target, *args))


def put(node, target, body):
    return result(start_curl(node, target, "-X", "PUT", "--data-binary", "@-"), body)


def frame(kind, flags, stream, payload=b""):
    return struct.pack(">I", len(payload))[1:] + struct.pack(">BBI", kind, flags, stream) + payload


def get_frame(stream, target):
    """A GET with HPACK's static entries for the method and scheme, and literal path and authority."""
    return frame(HEADERS, END_STREAM | END_HEADERS, stream,
                 b"\x82\x86\x04" + bytes([len(target)]) + target.encode() + b"\x01\x01x")


def blocked(node):
    return node.api.metrics()["konsul_blocking_queries"]


class Http2(ClusterTest):
    def test_reads_and_writes_on_a_server_and_a_client_agent(self):
        cluster = self.cluster(1)
        value = bytes(range(256)) * 2048
        for node in (cluster[0], self.agent(cluster)):
            wait_until("the node to serve", node.api.leader)
            with self.subTest(node.name):
                self.assertEqual(put(node, "/v1/kv/a", value), ("2 200", b"true"))
                self.assertEqual(curl(node, "/v1/kv/a?raw"), ("2 200", value))
                self.assertEqual(put(node, "/v1/kv/a", value + b"x")[0], "2 413")
                self.assertEqual(put(node, "/v1/kv/empty", b""), ("2 200", b"true"))
                self.assertEqual(curl(node, "/v1/kv/missing")[0], "2 404")
                self.assertEqual(json.loads(curl(node, "/v1/agent/self")[1])["Config"]["NodeName"], node.name)
                head = curl(node, "/v1/kv/empty", "-i")[1]
                for name in (b"x-consul-index: ", b"x-request-id: ", b"date: "):
                    self.assertIn(name, head)
                self.assertEqual(curl(node, "/v1/kv/a", "-X", "DELETE", "-H", "Origin: http://b.example")[0],
                                 "2 403")

    def test_a_snapshot_streams_both_ways(self):
        server = self.single()
        server.put("a", b"1")
        status, archive = curl(server, "/v1/snapshot")
        self.assertEqual(status, "2 200")
        server.put("a", b"2")
        self.assertEqual(put(server, "/v1/snapshot", archive)[0], "2 200")
        self.assertEqual(server.get("a"), b"1")

    def test_expect_100_continue(self):  # h2o/h2o#3306
        server = self.single()
        server.put("a", b"1")
        for target, body in (("/v1/kv/a", b"2"), ("/v1/snapshot", curl(server, "/v1/snapshot")[1])):
            status, output = result(start_curl(
                server, target, "-i", "-X", "PUT", "-H", "Expect: 100-continue", "--data-binary", "@-"), body)
            self.assertEqual(status, "2 200")
            self.assertIn(b"HTTP/2 100", output)

    def test_the_default_token_applies(self):
        tokens = 'tokens { initial_management = "m" default = "m" }'
        server = self.single(f'-hcl=acl {{ enabled = true default_policy = "deny" {tokens} }}')
        wait_until("the token", lambda: put(server, "/v1/kv/a", b"1") == ("2 200", b"true"))
        self.assertEqual(curl(server, "/v1/kv/a", "-H", "X-Consul-Token: other")[0], "2 403")

    def test_a_blocking_query_does_not_delay_other_streams_and_ends_with_its_stream(self):
        server = self.single()
        server.put("a", b"value")
        with socket.create_connection((server.host, HTTP_PORT), timeout=DEADLINE) as connection:
            connection.sendall(PREFACE + frame(SETTINGS, 0, 0) + get_frame(1, "/v1/kv/a?index=1000000") +
                               get_frame(3, "/v1/kv/a?raw"))
            received = b""
            while frame(DATA, END_STREAM, 3, b"value") not in received:
                piece = connection.recv(4096)
                self.assertTrue(piece, received)
                received += piece
            self.assertEqual(blocked(server), 1)
            connection.sendall(frame(RESET, 0, 1, struct.pack(">I", 8)))
            wait_until("the query to end", lambda: blocked(server) == 0)

    def test_a_stopping_server_answers_blocking_queries(self):
        server = self.single()
        server.put("a", b"value")
        query = start_curl(server, "/v1/kv/a?raw&index=1000000")
        wait_until("the query to block", lambda: blocked(server) == 1)
        server.stop()
        self.assertEqual(result(query), ("2 200", b"value"))

    def test_the_preface_is_accepted_only_at_the_start_of_a_connection(self):
        server = self.single()
        reply = raw_exchange(server.host, HTTP_PORT, b"GET / HTTP/1.1\r\nHost: x\r\n\r\n" + PREFACE)
        self.assertIn(b"HTTP/1.1 505 ", reply)


if __name__ == "__main__":
    unittest.main()
