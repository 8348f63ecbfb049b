"""WebSocket subscriptions and event retention on real processes.

The client here is minimal; tests/clients/test_websocket.py uses a third-party one.
"""

import base64
import json
import socket
import struct
import unittest

from acl_support import ROOT, Client
from federated import FederationTest
from harness import DEADLINE, HTTP_PORT, wait_until
from secured import Authority, connect, context


class WebSocket:
    def __init__(self, node, target="/v1/ws", tls=None, **headers):
        self.socket = (connect(node.host, tls) if tls
                       else socket.create_connection((node.host, HTTP_PORT), timeout=DEADLINE))
        self.file = self.socket.makefile("rb")
        headers = {"Host": node.http_address(), "Upgrade": "websocket", "Connection": "Upgrade",
                   "Sec-WebSocket-Version": "13", "Sec-WebSocket-Key": "dGhlIHNhbXBsZSBub25jZQ==", **headers}
        lines = [f"GET {target} HTTP/1.1", *(f"{name}: {value}" for name, value in headers.items())]
        self.socket.sendall(("\r\n".join(lines) + "\r\n\r\n").encode())
        self.status = int(self.file.readline().split()[1])
        while self.file.readline().strip():
            pass
        self.pending = []

    def close(self):
        self.file.close()
        self.socket.close()

    def subscribe(self, name, topic, **fields):
        data = json.dumps({"Op": "subscribe", "ID": name, "Topic": topic, **fields}).encode()
        self.socket.sendall(struct.pack(">BBHI", 0x81, 0x80 | 126, len(data), 0) + data)

    def frame(self):
        first, size = self.file.read(2)
        if size > 125:
            size = int.from_bytes(self.file.read(2 if size == 126 else 8), "big")
        return first & 0xF, self.file.read(size)

    def next(self, name, skip=("progress",)):
        """The next message of one subscription. Heartbeats bound the wait."""
        for _ in range(24):
            for message in [each for each in self.pending if each.get("ID") == name]:
                self.pending.remove(message)
                if message["Event"] not in skip:
                    return message
            opcode, payload = self.frame()
            if opcode == 1:
                self.pending.append(json.loads(payload))
        raise AssertionError(f"no message for {name}: {self.pending}")


class WebSockets(FederationTest):
    def connect(self, node, target="/v1/ws", **headers):
        websocket = WebSocket(node, target, **headers)
        self.addCleanup(websocket.close)
        return websocket

    def assert_error(self, message, status, text=""):
        self.assertEqual((message["Event"], message.get("Status")), ("error", status), message)
        self.assertIn(text, message["Error"])

    def register(self, service, status):
        self.root.put("/v1/catalog/register", {
            "Node": "host", "Address": "127.0.0.9", "Service": {"Service": service},
            "Check": {"CheckID": service, "ServiceID": service, "Status": status}})

    def change(self, name, value):
        """One change for each topic."""
        self.root.put(f"/v1/kv/{name}/key", value)
        self.root.put(f"/v1/event/fire/{name}", value)
        self.register(name, value)

    def app_client(self, node):
        return self.client(node, key_prefix={"app/": "read"}, service={"app": "read"},
                           node_prefix={"": "read"}, event={"app": "read"})

    def subscribe_to_all(self, websocket, indexes=None):
        # Not the service "consul", which the leader may register at any time.
        for topic, fields in (("kv", {}), ("events", {}),
                              ("services", {"Params": {"service": ["app", "hush"]}}),
                              ("health", {"Params": {"state": ["warning", "critical"]}}),
                              ("query", {"Path": "/v1/kv/app/key"})):
            websocket.subscribe(topic, topic, Index=(indexes or {}).get(topic, 0), **fields)

    def assert_start(self, websocket):
        for topic, event in (("kv", "state"), ("services", "state"), ("events", "progress"),
                             ("health", "progress"), ("query", "result")):
            self.assertEqual(websocket.next(topic, skip=())["Event"], event)

    def assert_change(self, websocket, value):
        """The next message of each topic is exactly change("app", value). Returns their indexes."""
        got = {topic: websocket.next(topic) for topic in ("kv", "events", "health", "services", "query")}
        encoded = base64.b64encode(value.encode()).decode()
        self.assertEqual([(c["Pair"]["Key"], c["Pair"]["Value"]) for c in got["kv"]["Data"]["Changes"]],
                         [("app/key", encoded)])
        self.assertEqual([(e["Name"], e["Payload"]) for e in got["events"]["Data"]["Events"]],
                         [("app", encoded)])
        self.assertEqual([(c["ServiceName"], c["Status"]) for c in got["health"]["Data"]["Changes"]],
                         [("app", value)])
        self.assertEqual({name: each["Checks"][0]["Status"]
                          for name, each in got["services"]["Data"]["Instances"].items()},
                         {"app/host/app": value})
        self.assertEqual(got["query"]["Data"][0]["Value"], encoded)
        return {topic: message["Index"] for topic, message in got.items()}

    def test_resumes_on_another_server_after_the_leader_is_killed(self):
        self.secured(size=3)
        leader = self.servers.wait_for_leader()
        others = [server for server in self.servers if server is not leader]
        self.root = Client(others[0], ROOT)
        wait_until("ACLs to be ready", lambda: self.root.get("/v1/acl/tokens"))
        headers = self.app_client(leader).headers
        websocket = self.connect(leader, **headers)
        self.subscribe_to_all(websocket)
        self.assert_start(websocket)
        self.change("hush", "critical")
        self.change("app", "warning")
        indexes = self.assert_change(websocket, "warning")

        leader.kill()
        self.servers.wait_for_leader()
        wait_until("a write to succeed", lambda: self.root.put("/v1/kv/hush/ready", "1"))
        self.change("hush", "warning")
        self.change("app", "critical")
        websocket = self.connect(others[1], **headers)
        self.subscribe_to_all(websocket, indexes)
        self.assert_change(websocket, "critical")

    def test_revocation_ends_subscriptions_on_servers_and_client_agents(self):
        server = self.secured(log_level="debug")
        agent = self.secured_agent(log_level="debug")
        for node, value in ((server, "warning"), (agent, "critical")):
            client = self.app_client(node)
            websocket = self.connect(node, f"/v1/ws?token={client.secret}")
            self.subscribe_to_all(websocket)
            self.assert_start(websocket)
            self.change("app", value)
            self.assert_change(websocket, value)
            websocket.subscribe("root", "kv", Token=ROOT, Params={"prefix": "hush/"})
            self.assertEqual(websocket.next("root")["Event"], "state")

            self.root.revoke(client.issued)
            for topic in ("kv", "services", "events", "health"):
                self.assertEqual(websocket.next(topic)["Event"], "access-changed")
            self.assert_error(websocket.next("query"), 403, "ACL not found")
            websocket.subscribe("kv", "kv")
            self.assert_error(websocket.next("kv"), 403, "ACL not found")
            self.root.put("/v1/kv/hush/key", value)
            self.assertEqual(websocket.next("root")["Event"], "change")
            self.assertIn("/v1/ws", node.log())
            for secret in (client.secret, ROOT):
                self.assertNotIn(secret, server.log() + agent.log())

        # The agent outlives its server, and then shuts down gracefully.
        server.kill()
        self.assert_error(websocket.next("root"), 503, "interrupted")
        agent.process.terminate()
        close = wait_until("a close frame", lambda: (frame := websocket.frame())[0] == 8 and frame[1])
        self.assertEqual(close[:2], struct.pack(">H", 1001))
        self.assertEqual(agent.wait_exit(), 0)

    def test_the_number_of_parameters_is_limited(self):
        websocket = self.connect(self.single("-raft-multiplier=1"))
        for count in (256, 257):
            websocket.subscribe(str(count), "query", Path="/v1/catalog/nodes", Params={"a": [""] * count})
        self.assertEqual(websocket.next("256")["Event"], "result")
        self.assert_error(websocket.next("257"), 400, "256 parameter values")

    def test_tls(self):
        authority = Authority(self.directory)
        server = self.tls_cluster(authority, 1, ["-raft-multiplier=1"])[0]
        self.root = Client(server)
        websocket = self.connect(server, tls=context(authority.file))
        self.subscribe_to_all(websocket)
        self.assert_start(websocket)
        self.change("app", "warning")
        self.assert_change(websocket, "warning")

    def test_another_datacenter(self):
        here, self.root = self.federation()
        websocket = self.connect(here.node, "/v1/ws?dc=dc2")
        self.subscribe_to_all(websocket)
        self.assert_start(websocket)
        self.change("app", "warning")
        self.assert_change(websocket, "warning")

    def test_large_health_changes_are_split_and_a_restore_ends_the_stream(self):
        websocket = self.connect(self.secured(), **self.root.headers)
        snapshot = self.root.request("GET", "/v1/snapshot").body
        websocket.subscribe("a", "health", Params={"node": "HOST"})
        self.assertEqual(websocket.next("a", skip=())["Event"], "progress")
        names = [f"check-{number}" for number in range(1000)]
        self.root.put("/v1/catalog/register", {
            "Node": "host", "Address": "127.0.0.9", "Checks": [{"CheckID": name} for name in names]})
        first, last = websocket.next("a"), websocket.next("a")
        self.assertEqual([("Index" in part, "More" in part["Data"]) for part in (first, last)],
                         [(False, True), (True, False)])
        changes = first["Data"]["Changes"] + last["Data"]["Changes"]
        self.assertEqual([each["CheckID"] for each in changes], names)

        self.root.put("/v1/snapshot", snapshot)
        self.assertEqual(websocket.next("a")["Event"], "too-late")
        websocket.subscribe("a", "health", Index=last["Index"])
        self.assert_error(websocket.next("a"), 410)
        websocket.subscribe("a", "health")
        now = websocket.next("a", skip=())["Index"]
        websocket.subscribe("b", "health", Index=now, Params={"service": "app"})
        self.register("app", "critical")
        self.assertEqual([each["Status"] for each in websocket.next("b")["Data"]["Changes"]],
                         ["registered", "critical"])

    def test_refusals(self):
        server = self.secured(http_config={"block_endpoints": ["/v1/catalog/nodes"]})
        own = server.http_address()
        for status, headers in ((101, {}), (101, {"Origin": f"http://{own}"}), (403, {"Origin": "null"}),
                                (403, {"Origin": "http://other.example"}),
                                (403, {"Origin": f"http://{server.host}:8080"}),
                                (403, {"Origin": "http://rebound.example", "Host": "rebound.example"}),
                                (426, {"Upgrade": "h2c"})):
            self.assertEqual(self.connect(server, **headers).status, status, headers)
        websocket = self.connect(server, **self.root.headers)
        for path, status in (("/v1/snapshot", 400), ("/v1/agent/monitor", 400), ("/v1/stream", 400),
                             ("/v1/ws", 400), ("/v1/query/q/execute", 400), ("/v1/kv/a?raw", 400),
                             ("/v1/catalog/nodes", 403), ("/v1/catalog/services?dc=nowhere", 500)):
            websocket.subscribe("a", "query", Path=path)
            self.assert_error(websocket.next("a"), status)
        for topic in ("kv", "health", "events"):
            websocket.subscribe("a", topic, Index=10**9)
            self.assert_error(websocket.next("a"), 410, "ahead of this cluster")

    def test_events_expire_without_moving_the_index_of_the_list(self):
        server = self.secured(event_retention="3s")
        websocket = self.connect(server, **self.root.headers)
        websocket.subscribe("page", "query", Path="/v1/browse/events")
        self.assertEqual(websocket.next("page")["Data"], {"Items": [], "Next": ""})
        self.root.put("/v1/event/fire/deploy", "1")
        first = websocket.next("page")
        self.assertRegex(first["Data"]["Items"][0]["Time"], r"^\d{4}-.*Z$")
        self.root.put("/v1/event/fire/other", "2")
        while websocket.next("page")["Data"]["Items"]:
            pass
        reply = self.root.request("GET", "/v1/event/list?name=deploy")
        self.assertEqual((reply.json(), int(reply.headers["X-Consul-Index"])), ([], first["Index"]))
        websocket.subscribe("late", "events", Index=first["Index"])
        self.assert_error(websocket.next("late"), 410, "no longer known")

    def test_retention_keeps_more_than_the_list_returns(self):
        self.secured(event_retention="1h")
        for number in range(300):
            self.root.put("/v1/event/fire/deploy", str(number))
        self.assertEqual([each["LTime"] for each in self.root.get("/v1/event/list")], list(range(45, 301)))
        pages = [self.root.get("/v1/browse/events")]
        while pages[-1]["Next"]:
            pages.append(self.root.get(f"/v1/browse/events?cursor={pages[-1]['Next']}"))
        self.assertEqual([[each["LTime"] for each in page["Items"]] for page in pages],
                         [list(range(top, top - 100, -1)) for top in (300, 200, 100)])
        self.assertEqual(self.root.status("GET", "/v1/browse/events?cursor=AA"), 400)


if __name__ == "__main__":
    unittest.main()
