"""One namespace uses up a limit of a server or client agent; the others are still served."""

import base64
import contextlib
import json
import resource
import select
import socket
import unittest

from acl_support import ROOT, AclTest, Client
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

    def test_an_intention_match_that_outgrows_the_reply_memory(self):
        self.start("-http-reply-memory=16")
        client = Client(self.server)
        sources = [{"Name": f"s{n}", "Action": "allow"} for n in range(5000)]
        client.put("/v1/config?ns=greedy", {"Kind": "service-intentions", "Name": "*", "Sources": sources})
        match = "/v1/connect/intentions/match?ns=greedy&by=destination"
        refusal = client.request("GET", match + "".join(f"&name=d{n}" for n in range(64)))
        self.assertEqual(refusal.status, 429)

        two = client.get(f"{match}&name=a&name=b")
        self.assertEqual({name: len(found) for name, found in two.items()}, {"a": 5000, "b": 5000})
        pretty = client.request("GET", f"{match}&name=a&name=b&pretty").body.decode()
        self.assertTrue(pretty == json.dumps(two, indent=4) + "\n", pretty[:300])

    def test_a_list_of_all_namespaces_that_is_copied_in_steps(self):
        self.start()
        client = Client(self.server)
        values = {(name, f"b/{n}"): f"{name}{n}".encode() * 50_000
                  for name in ("default", "other") for n in range(8)}
        for (name, key), value in values.items():
            client.put(f"/v1/kv/{key}?ns={name}", value)
        listed = [((row["Namespace"], row["Key"]), base64.b64decode(row["Value"]))
                  for row in client.get("/v1/kv/b/?recurse&ns=*")]
        self.assertTrue(listed == list(values.items()), [name for name, _ in listed])

    def test_blocking_queries(self):
        self.start(descriptors=400)
        waiting = "index=1000000&wait="
        for _ in range(400):
            self.send(f"/v1/kv/a?{waiting}1m&ns=greedy")
        wait_until("a refusal", lambda: self.read(f"{waiting}1ms&ns=greedy").status == 429)
        for name in ("other", "default"):
            self.assertEqual(self.read(f"{waiting}50ms&ns={name}").status, 200, name)


class Teams(AclTest):
    """The tokens `greedy` and `other` belong to namespaces of those names. No request names one."""

    def start(self, size=1, **settings):
        self.secured(size=size, **settings)
        self.greedy, self.other = self.team("greedy"), self.team("other")

    def team(self, name):
        wait_until("the namespace", lambda: self.root.put("/v1/namespace", {"Name": name}))
        return self.root.put(f"/v1/acl/token?ns={name}",
                             {"Policies": [{"Name": "namespace-management"}]})["SecretID"]

    def send(self, node, token, request, body=b""):
        """Sends a request on a new connection, and reads nothing."""
        connection = socket.socket()
        self.addCleanup(connection.close)
        connection.settimeout(DEADLINE)
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
        connection.connect((node.host, HTTP_PORT))
        with contextlib.suppress(ConnectionError):
            connection.sendall(f"{request} HTTP/1.1\r\nHost: localhost\r\nX-Consul-Token: {token}\r\n"
                               f"Content-Length: {len(body)}\r\n\r\n".encode() + body)
        return connection

    def status(self, node, token, request, body=b""):
        with self.send(node, token, request, body) as connection:
            return int(connection.recv(12)[9:])

    def test_connections_of_a_shared_address(self):
        self.start()
        agent = self.secured_agent({"tokens": {"agent": ROOT}}, limits={"http_max_conns_per_client": 16})
        for _ in range(20):
            self.send(agent, self.greedy, "GET /v1/kv/a?index=1000000")
        wait_until("a refusal", lambda: self.status(agent, self.greedy, "GET /v1/kv/a") == 429)
        self.assertEqual(self.status(agent, self.other, "GET /v1/kv/a"), 404)
        self.assertEqual(self.status(agent, "unknown", "GET /v1/kv/a"), 429)

    def test_slow_readers_behind_a_client_agent(self):
        self.start()
        agent = self.secured_agent({"tokens": {"agent": ROOT}}, limits={"http_max_conns_per_client": 0})
        value = base64.b64encode(b"x" * 2000).decode()
        for token, batches in ((self.greedy, 40), (self.other, 1)):
            for batch in range(batches):
                Client(agent, token).put("/v1/txn", [
                    {"KV": {"Verb": "set", "Key": f"{batch}/{n}", "Value": value}} for n in range(128)])
        readers = [self.send(agent, self.greedy, "GET /v1/kv/?recurse") for _ in range(900)]
        for _ in range(20):
            self.assertEqual(len(Client(agent, self.other).get("/v1/kv/?recurse")), 128)
        begun, _, _ = select.select(readers, [], [], 0)
        self.assertLess(len(begun), 900 - 256, "the other team has waited behind the slow readers")

    def test_blocking_queries_on_a_client_agent(self):
        self.start()
        agent = self.secured_agent({"tokens": {"agent": ROOT}}, limits={"http_max_conns_per_client": 0})
        agent.stop()
        agent.start(preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (1024, 1024)))
        waiting = "GET /v1/kv/a?index=1000000&wait="
        wait_until("the agent", lambda: Client(agent, self.other).request("GET", "/v1/kv/a").status == 404)
        for _ in range(600):
            self.send(agent, self.greedy, f"{waiting}1m")
        wait_until("a refusal", lambda: self.status(agent, self.greedy, f"{waiting}1ms") == 429)
        self.assertEqual(self.status(agent, self.other, f"{waiting}50ms"), 404)

    def fill(self, client, count, **operation):
        for first in range(0, count, 128):
            client.put("/v1/txn", [{"KV": {"Key": f"t/{n}", **operation}}
                                   for n in range(first, min(first + 128, count))])

    def test_a_session_with_many_locks(self):
        self.start()
        greedy = Client(self.root.node, self.greedy)

        def holders():
            return {entry.get("Session") for entry in greedy.get("/v1/kv/t/?recurse")}
        session = greedy.put("/v1/session/create", {"LockDelay": "0s"})["ID"]
        self.fill(greedy, 3000, Verb="lock", Session=session)
        greedy.put(f"/v1/session/destroy/{session}")
        self.assertEqual(holders(), {None})
        self.assertGreater(len({each["ModifyIndex"] for each in greedy.get("/v1/kv/t/?recurse")}), 2)

        session = greedy.put("/v1/session/create", {"LockDelay": "0s"})["ID"]
        self.fill(greedy, 3000, Verb="lock", Session=session)
        self.root.put("/v1/catalog/deregister", {"Node": self.root.node.name})
        wait_until("the locks to be released", lambda: holders() == {None})

    def test_an_interrupted_list_resets_an_http_1_0_connection(self):
        self.start()
        agent = self.secured_agent({"tokens": {"agent": ROOT}})
        for number in range(50):
            Client(agent, self.greedy).put(f"/v1/kv/{number}", VALUE)

        def begin():
            connection = socket.create_connection((agent.host, HTTP_PORT), DEADLINE)
            self.addCleanup(connection.close)
            connection.sendall(f"GET /v1/kv/?recurse&token={self.greedy} HTTP/1.0\r\n\r\n".encode())
            self.assertEqual(connection.recv(12)[9:], b"200")
            return connection.makefile("rb")
        self.assertTrue(begin().read().rstrip().endswith(b"]"))
        interrupted = begin()
        self.root.node.kill()
        self.assertRaises(ConnectionResetError, interrupted.read)

    def test_services_of_an_agent(self):
        self.start()
        greedy, other = Client(self.root.node, self.greedy), Client(self.root.node, self.other)
        check = {"TTL": "1h", "Notes": "x" * 3000}

        def register(client, name):
            service = {"Name": name, "Checks": [check] * 100}
            return client.request("PUT", "/v1/agent/service/register", service)
        refusal = next(reply for n in range(100) if (reply := register(greedy, f"s{n}")).status != 200)
        self.assertIn(b"deregister some", refusal.body)
        self.assertEqual(register(other, "web").status, 200)
        self.assertEqual(register(greedy, "s0").status, 200, "it can still renew what it has")

    def test_large_writes_through_a_follower(self):
        self.start(size=3)
        leader = self.servers.wait_for_leader()
        follower = next(server for server in self.servers if server is not leader)
        writes = [self.send(follower, self.greedy, "PUT /v1/kv/a", VALUE[1:] + b"y") for _ in range(150)]
        for _ in range(5):
            self.assertEqual(self.status(follower, self.other, "PUT /v1/kv/a", VALUE), 200)
        self.assertEqual({each.recv(12) for each in writes}, {b"HTTP/1.1 200"})


if __name__ == "__main__":
    unittest.main()
