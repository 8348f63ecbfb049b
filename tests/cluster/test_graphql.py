"""/graphql on real processes. tests/clients/test_graphql.py uses the JavaScript libraries."""

import base64
import concurrent.futures
import hashlib
import json
import pathlib
import struct
import unittest
import urllib.parse

from acl_support import ROOT, Client
from federated import FederationTest
from harness import Api, wait_until
from test_websocket import WebSocket

JSON = {"Content-Type": "application/json"}
MAX = str(2**64 - 1)


def post(client, body, target="/graphql", **headers):
    return client.request("POST", target, body, **JSON, **headers)


def run(client, query, **variables):
    return post(client, {"query": query, "variables": variables}).json()


def codes(result):
    return [error["extensions"]["code"] for error in result.get("errors", ())]


class Socket(WebSocket):
    def __init__(self, node, target="/graphql", **headers):
        super().__init__(node, target, **{"Sec-WebSocket-Protocol": "graphql-transport-ws", **headers})

    def send(self, kind, **fields):
        data = json.dumps({"type": kind, **fields}).encode()
        self.socket.sendall(struct.pack(">BBHI", 0x81, 0x80 | 126, len(data), 0) + data)

    def start(self, name, query):
        self.send("subscribe", id=name, payload={"query": query})

    def receive(self):
        """The next message, or the close code. Heartbeats bound the wait."""
        for _ in range(8):
            opcode, payload = self.frame()
            if opcode == 8:
                return int.from_bytes(payload[:2], "big")
            if opcode == 1 and (message := json.loads(payload))["type"] != "pong":
                return message
        raise AssertionError("no message")

    def data(self):
        message = self.receive()
        assert message["type"] == "next" and "errors" not in message["payload"], message
        return message["payload"]["data"]

    def error(self):
        message = self.receive()
        assert message["type"] == "error", message
        return message["payload"][0]["extensions"]["code"]


class GraphQLTest(FederationTest):
    def data(self, client, query, **variables):
        result = run(client, query, **variables)
        self.assertNotIn("errors", result)
        return result["data"]

    def fails(self, client, query, code, text="", **variables):
        result = run(client, query, **variables)
        self.assertEqual(codes(result)[:1], [code], str(result)[:500])
        self.assertIn(text, result["errors"][0]["message"])
        return result

    def socket(self, node, target="/graphql", init=True, payload=None, **headers):
        socket = Socket(node, target, **headers)
        self.addCleanup(socket.close)
        if init:
            socket.send("connection_init", payload=payload)
            self.assertEqual(socket.receive(), {"type": "connection_ack"})
        return socket

    def register(self, client, node, service, status="passing"):
        self.data(
            client,
            """mutation($node: String!, $service: String!, $status: String) {
              register(node: $node, address: "10.0.0.1", nodeMeta: {rack: $node},
                       service: {service: $service, port: 80, tags: [$node], meta: {v: "1"}},
                       checks: {checkID: $service, serviceID: $service, status: $status}) }""",
            node=node, service=service, status=status)

    def fill(self, client, prefix, count, value=b"v"):
        encoded = base64.b64encode(value).decode()
        keys = [f"{prefix}{i:05}" for i in range(count)]
        step = min(64, 300_000 // len(value))
        for at in range(0, count, step):
            client.put("/v1/txn", [{"KV": {"Verb": "set", "Key": key, "Value": encoded}}
                                   for key in keys[at:at + step]])


class Operations(GraphQLTest):
    def setUp(self):
        super().setUp()
        self.server = self.single("-raft-multiplier=1", "-log-level=debug")
        self.api = Client(self.server)

    def test_keys_and_values_are_exact(self):
        put = "mutation($k: String!, $v: Base64, $f: Uint64, $c: Uint64) { putKey(key: $k, value: $v, " \
              "flags: $f, cas: $c) }"
        get = "query($k: String!) { key(key: $k) { key value text flags modifyIndex } }"
        for key in ("a b", "%2F", "a?b#c", "x/../y", "p//q", "é😀"):
            for value, text in ((b"\xff\0", None), ('é"\n\0'.encode(), 'é"\n\0'), (b"", "")):
                encoded = base64.b64encode(value).decode()
                self.assertTrue(self.data(self.api, put, k=key, v=encoded, f=MAX)["putKey"])
                stored = self.api.get("/v1/kv/" + urllib.parse.quote(key))[0]
                self.assertEqual((stored["Flags"], stored["Value"]), (int(MAX), encoded or None))
                self.assertEqual(self.data(self.api, get, k=key)["key"], {
                    "key": key, "value": encoded or None, "text": text, "flags": MAX,
                    "modifyIndex": str(stored["ModifyIndex"])})
        self.assertIsNone(self.data(self.api, get, k="./a b")["key"])
        self.assertFalse(self.data(self.api, put, k="a b", v="eA==", c=0)["putKey"])
        self.assertTrue(self.data(self.api, put, k=key, v="eA==", c=stored["ModifyIndex"])["putKey"])
        for bad in ({"f": 2**53}, {"f": -1}, {"f": str(2**64)}, {"f": 1.5}, {"f": " 1"}, {"f": ""},
                    {"v": "eA"}, {"v": None}, {"k": ""}, {"k": "a\nb"}):
            self.fails(self.api, put, "BAD_USER_INPUT", **{"k": "bad", "v": "eA==", **bad})
        self.assertEqual(self.data(self.api, '{ keyNames(prefix: "bad") keys(prefix: "bad") { key } }'),
                         {"keyNames": [], "keys": []})
        self.assertEqual(
            self.data(self.api, 'mutation { a: deleteKey(key: "a b", cas: 1) b: deleteKey(key: "%2F") '
                                'deleteKeys(prefix: "a?") }'),
            {"a": False, "b": True, "deleteKeys": True})
        self.assertEqual(self.data(self.api, '{ keyNames(separator: "/") }')["keyNames"],
                         ["a b", "p/", "x/", "é😀"])

    def test_free_form_json_is_exact(self):
        config = {"large": int(MAX), "deep": json.loads("[" * 28 + "]" * 28)}
        proxy = {"DestinationServiceName": "web", "Config": config}
        self.api.put("/v1/catalog/register", {"Node": "w1", "Address": "10.0.0.1", "Service": {
            "Service": "a", "Kind": "connect-proxy", "Port": 1, "Proxy": proxy}})
        self.assertEqual(self.data(self.api, '{ instances(service: "a") { service { proxy } } }')
                         ["instances"][0]["service"]["proxy"]["Config"], config)

    def test_large_integers_in_json_are_stored_exactly(self):
        self.data(self.api, """mutation($n: JSON) { register(node: "w1", address: "10.0.0.1", service: {
            service: "a", kind: "connect-proxy", port: 1,
            proxy: {DestinationServiceName: "web", Config: {literal: MAX, variable: $n}}}) }"""
                  .replace("MAX", MAX), n=int(MAX))
        self.assertEqual(self.api.get("/v1/health/service/a")[0]["Service"]["Proxy"]["Config"],
                         {"literal": int(MAX), "variable": int(MAX)})

    def test_variables_do_not_bypass_the_body_limit(self):
        def txn(count):
            operations = " ".join(f'{{verb: SET, key: "k{i}", text: $t}}' for i in range(count))
            return f"mutation($t: String) {{ txn(operations: [{operations}]) {{ committed }} }}"

        register = 'mutation($t: String) { register(node: "big", address: "10.0.0.1", ' \
                   'checks: {checkID: "c", notes: $t, output: $t}) }'
        # The second and fourth exceed it only when encoded.
        for query, text in ((txn(4), "x" * 500_000), (txn(2), "x" * 200_000), (register, "x" * 300_000),
                            (register, "\1" * 50_000)):
            self.fails(self.api, query, "LIMIT_EXCEEDED", "524288 bytes", t=text)
        self.assertEqual(self.data(self.api, '{ keyNames node(name: "big") { id } }'),
                         {"keyNames": [], "node": None})
        self.assertTrue(self.data(self.api, txn(2), t="x" * 190_000)["txn"]["committed"])
        self.assertEqual(post(self.api, {"query": txn(1), "variables": {"t": "x" * 524_288}}).status, 413)

    def test_batches_and_persisted_queries(self):
        read = {"query": '{ key(key: "a") { text } }'}
        results = post(self.api, [read, {"query": 'mutation { putKey(key: "a", text: "1") }'}, 7, read])
        self.assertEqual([each.get("data") or codes(each) for each in results.json()],
                         [{"key": None}, {"putKey": True}, ["BAD_REQUEST"], {"key": {"text": "1"}}])
        costly = {"query": "{ services { instances(first: 3000) { status } } }"}
        self.assertEqual(codes(post(self.api, [costly]).json()[0]), [])
        for batch, code in (([], "BAD_REQUEST"), ([read] * 33, "LIMIT_EXCEEDED"),
                            ([costly] * 2, "LIMIT_EXCEEDED")):
            reply = post(self.api, batch)
            self.assertEqual((reply.status, codes(reply.json())), (400, [code]))

        def persisted(query):
            digest = hashlib.sha256(query.encode()).hexdigest()
            return {"persistedQuery": {"version": 1, "sha256Hash": digest}}

        def by_hash(query):
            return self.api.request(
                "GET", "/graphql?" + urllib.parse.urlencode({"extensions": json.dumps(persisted(query))}))

        def store(query):
            self.assertEqual(codes(post(self.api, {"query": query, "extensions": persisted(query)}).json()),
                             [])

        query, write = read["query"], 'mutation { deleteKey(key: "b") }'
        self.assertEqual(post(self.api, {"query": write, "extensions": persisted(query)}).status, 400)
        self.assertEqual(by_hash(query).json()["errors"][0]["message"], "PersistedQueryNotFound")
        store(query)
        store(write)
        self.assertEqual(by_hash(query).json(), {"data": {"key": {"text": "1"}}})
        self.assertEqual(by_hash(write).status, 405)
        for i in range(70):
            store(f"{{ __typename }} # {i} {'x' * 60_000}")
        self.assertEqual(codes(by_hash(query).json()), ["PERSISTED_QUERY_NOT_FOUND"])
        metrics = self.server.api.metrics()
        self.assertEqual(metrics['konsul_graphql_persisted_queries_total{result="miss"}'], 2)
        self.assertEqual(metrics['konsul_graphql_executions_total{type="mutation",result="ok"}'], 2)

    def test_pages_of_other_sites_change_nothing(self):
        write = {"query": 'mutation { putKey(key: "a", text: "1") }'}
        foreign = {"Origin": "http://other.example"}
        self.assertEqual(post(self.api, write, **foreign).status, 403)
        self.assertEqual(post(self.api, write, Origin="http://a.example", Host="a.example").status, 403)
        self.assertEqual(self.api.status("GET", "/graphql?" + urllib.parse.urlencode(write)), 405)
        self.assertEqual(
            self.api.request("POST", "/graphql", write, **{"Content-Type": "text/plain"}).status, 415)
        self.assertEqual(self.socket(self.server, init=False, **foreign).status, 403)
        self.assertEqual(codes(post(self.api, write, "/graphql?partition=p").json()), ["BAD_USER_INPUT"])
        self.assertIsNone(self.server.get("a"))
        self.assertEqual(post(self.api, write, Origin=f"http://{self.server.http_address()}").status, 200)
        self.assertEqual(self.server.get("a"), b"1")

    def test_execution_budgets(self):
        self.fill(self.api, "small/", 101)
        self.fails(self.api, '{ keys(prefix: "small/") { key } }', "LIMIT_EXCEEDED", "101 items")
        self.assertEqual(len(self.data(self.api, '{ keyNames(first: 10000) }')["keyNames"]), 101)
        self.assertEqual(self.data(self.api, "{ a: keyNames(offset: 100) b: keyNames(offset: 999) "
                                             "c: keyNames(first: 0) }"),
                         {"a": ["small/00100"], "b": [], "c": []})
        self.fails(self.api, "{ keyNames(first: -1) }", "BAD_USER_INPUT")
        self.fill(self.api, "large/", 10, b"x" * 300_000)
        large = 'keys(prefix: "large/") { value }'
        result = self.fails(self.api, f"{{ a: {large} b: {large} c: {large} datacenters }}",
                            "LIMIT_EXCEEDED", "bytes for its result")
        self.assertEqual([value is None for value in result["data"].values()], [False, False, True, True])
        reads = [{"query": '{ keys(prefix: "large/") { key } }'}] * 9
        write = {"query": 'mutation { putKey(key: "late", text: "") }'}
        self.assertEqual([codes(each) for each in post(self.api, [*reads, write]).json()],
                         [[]] * 8 + [["LIMIT_EXCEEDED"]] * 2)
        self.assertIsNone(self.server.get("late"))
        many = {"query": "{" + " ".join(f'k{i}: key(key: "{i}") {{ key }}' for i in range(250)) + "}"}
        self.assertEqual([set(codes(each)) for each in post(self.api, [many] * 11).json()],
                         [set()] * 10 + [{"LIMIT_EXCEEDED"}])

    def test_the_websocket_protocol(self):
        key = 'subscription { key(key: "a") { text } }'
        self.fails(self.api, key, "BAD_REQUEST", "WebSocket")
        self.assertEqual(self.socket(self.server, init=False, **{"Sec-WebSocket-Protocol": "x"}).status, 400)
        silent = self.socket(self.server, init=False)
        for init, send, code in (
                (False, lambda s: s.start("1", key), 4401), (True, lambda s: s.send("connection_init"), 4429),
                (True, lambda s: s.send("odd"), 4400), (True, lambda s: s.send("subscribe", id="1"), 4400),
                (False, lambda s: s.send("connection_init", payload={"token": "a\r\nb: c"}), 4400),
                (True, lambda s: (s.start("1", key), s.data(), s.start("1", key)), 4409)):
            socket = self.socket(self.server, init=init)
            send(socket)
            self.assertEqual(socket.receive(), code)
            socket.close()
        socket = self.socket(self.server)
        for _ in range(2):  # the ID is free after each ending
            socket.start("1", "{ unknown }")
            self.assertEqual(socket.error(), "GRAPHQL_VALIDATION_FAILED")
            socket.start("1", 'subscription { nodes(filter: "No == 1") { id } }')
            self.assertEqual(socket.error(), "BAD_USER_INPUT")
            socket.start("1", "{ datacenters }")
            self.assertEqual(socket.data(), {"datacenters": ["dc1"]})
            self.assertEqual(socket.receive(), {"id": "1", "type": "complete"})
            socket.start("1", key)
            self.assertEqual(socket.data(), {"key": None})
            socket.send("complete", id="1")
        for i in range(128):
            socket.start(str(i), key)
            socket.data()
        socket.start("more", key)
        self.assertEqual(socket.error(), "TOO_MANY_REQUESTS")
        self.assertEqual(self.server.api.metrics()["konsul_graphql_subscriptions"], 128)
        socket.close()
        wait_until("the subscriptions to end",
                   lambda: self.server.api.metrics()["konsul_graphql_subscriptions"] == 0)
        self.assertEqual(silent.receive(), 4408)
        socket = self.socket(self.server)
        self.assertEqual(self.server.stop(), 0)
        self.assertEqual(socket.receive(), 1001)

    def test_a_slow_reader_skips_to_the_latest_result(self):
        self.fill(self.api, "large/", 18, b"x" * 300_000)
        socket = self.socket(self.server)
        socket.start("slow", "subscription { keys { value } }")
        fast = self.socket(self.server)
        fast.start("fast", 'subscription { key(key: "a") { text } }')
        fast.data()
        for i in range(12):
            self.server.put("a", str(i))
            self.assertEqual(fast.data(), {"key": {"text": str(i)}})
        results = 1
        while socket.data()["keys"][0]["value"] != base64.b64encode(b"11").decode():
            results += 1
        self.assertLessEqual(results, 6)


class Clusters(GraphQLTest):
    def test_hostile_documents_are_refused_and_leave_the_leader_alone(self):
        cluster = self.cluster(3)
        leader = cluster.wait_for_leader()
        api = Client(leader)

        def chain(body, count):
            return "".join(f"fragment F{i} on __Type {{ {body.replace('NEXT', f'...F{i + 1}')} }}"
                           for i in range(count)) + f"fragment F{count} on __Type {{ name }}"

        start = '{ __type(name: "Query") { ...F0 } }'
        refused = {
            "bytes": "{ __typename }" + " " * 65536,
            "tokens": "{" + "a " * 10_001 + "}",
            "A name": "{" + "a" * 256 + "}",
            "Brackets": "{a" * 4000,
            "Brackets are": "{a(b:" + "[" * 9000,
            "Brackets are nested": "query($a:" + "[" * 9000,
            "Fragments": start + chain("NEXT", 1000),
            "Fragments are": start + chain("... { ... { NEXT } }", 60),
            "Fields": start + chain("ofType { NEXT }", 19),
            "aliases": start + chain("a: ofType { NEXT } b: ofType { NEXT }", 17),
            "expanding": start + chain("ofType { NEXT } interfaces { NEXT } possibleTypes { NEXT }", 17),
            "cost": "{ services { instances { node { checks { host { id } } } } } }",
            "at most": "{ keyNames(first: 10001) }",
        }
        for text, query in refused.items():
            self.fails(api, query, "LIMIT_EXCEEDED", text)
        copies = "query($k: String!) {" + " ".join(f"k{i}: key(key: $k) {{ key }}" for i in range(200)) + "}"
        self.fails(api, copies, "LIMIT_EXCEEDED", "expanding", k="x" * 400_000)
        self.fails(api, "mutation($m: JSON) { register(node: \"n\", nodeMeta: $m) }", "LIMIT_EXCEEDED",
                   m=[0] * 150_000)
        self.fails(api, start + "fragment F0 on __Type { ofType { ...F0 } }", "GRAPHQL_VALIDATION_FAILED",
                   "spreads itself")
        merged = ["{" + "__typename " * 5000 + "}", "{" + 'key(key: "a") { key } ' * 1000 + "}",
                  start + chain("NEXT NEXT", 60)]
        for query in merged:
            self.data(api, query)

        def flood(query):
            connection = Api(leader.host)
            for _ in range(3):
                reply = connection.request("POST", "/graphql", json.dumps([{"query": query}] * 4), JSON)
                self.assertEqual(reply.status, 200)
            connection.close()

        term = leader.api.metrics()["konsul_raft_term"]
        with concurrent.futures.ThreadPoolExecutor(40) as pool:
            list(pool.map(flood, [*merged, refused["expanding"]] * 10))
        self.assertEqual(leader.api.metrics()["konsul_raft_term"], term)

    def test_acls_apply_on_servers_and_client_agents(self):
        audit = pathlib.Path(self.directory, "audit.json")
        server = self.secured(audit={"path": str(audit)})
        agent = self.secured_agent()
        self.root.put("/v1/kv/app/a", "1")
        self.root.put("/v1/kv/secret", "2")
        for service in ("app", "secret"):
            self.register(self.root, "w1", service)
        for node in (server, agent):
            client = self.client(node, key_prefix={"app/": "read"}, service={"app": "read"},
                                 node_prefix={"w1": "read"})
            self.assertEqual(self.data(client, "{ keyNames services { name } nodes { services { id } } }"), {
                "keyNames": ["app/a"], "services": [{"name": "app"}],
                "nodes": [{"services": [{"id": "app"}]}]})
            self.assertEqual(self.data(Client(node), "{ keyNames nodes { id } }"),
                             {"keyNames": [], "nodes": []})
            self.fails(client, '{ key(key: "secret") { text } }', "FORBIDDEN")
            self.fails(client, 'mutation { putKey(key: "app/a", text: "") }', "FORBIDDEN")
            self.fails(client, 'mutation { deregisterNode(node: "w1") }', "FORBIDDEN")
            sockets = [self.socket(node, **client.headers),
                       self.socket(node, payload={"token": client.secret}, **self.root.headers),
                       self.socket(node, payload={"Authorization": f"Bearer {client.secret}"})]
            for socket in sockets:
                socket.start("1", "subscription { keyNames }")
                self.assertEqual(socket.data(), {"keyNames": ["app/a"]})
            self.root.revoke(client.issued)
            self.assertEqual([socket.error() for socket in sockets], ["FORBIDDEN"] * 3)
        self.data(self.root, 'mutation { deleteKey(key: "audited") }')
        wait_until("the audit entry", lambda: "/v1/kv/audited" in audit.read_text())

    def test_namespaces_and_quotas(self):
        server = self.secured()
        wait_until("feature level 6", lambda: self.root.status("PUT", "/v1/namespace", {"Name": "a"}) == 200)
        token = self.root.put("/v1/acl/token?ns=a", {"Policies": [{"Name": "namespace-management"}]})
        team = Client(server, token["SecretID"])
        self.data(self.root, 'mutation { a: putKey(key: "k", text: "default") '
                             'b: putKey(key: "k", text: "a", namespace: "a") '
                             'register(node: "n", address: "10.0.0.1", service: {service: "web"}, '
                             'namespace: "a") }')
        read = {"query": '{ key(key: "k") { text } }'}
        for reply in (post(team, read), post(self.root, read, "/graphql?ns=a"),
                      post(self.root, read, **{"X-Consul-Namespace": "a"})):
            self.assertEqual(reply.json(), {"data": {"key": {"text": "a"}}})
        self.assertEqual(
            self.data(self.root, '{ a: node(name: "n", namespace: "a") { services { id } } '
                                 'b: node(name: "n") { services { id } } }'),
            {"a": {"services": [{"id": "web"}]}, "b": {"services": []}})
        self.fails(team, '{ key(key: "k", namespace: "default") { text } }', "FORBIDDEN")
        self.fails(self.root, '{ keyNames(namespace: "*") }', "BAD_USER_INPUT")

        self.root.put("/v1/namespace/a", {"Quota": {"Watches": 1, "Keys": 1}})
        self.fails(team, 'mutation { putKey(key: "more", text: "") }', "TOO_MANY_REQUESTS", "Quota")
        socket = self.socket(server, **team.headers)
        for name in "12":
            socket.start(name, "subscription { keyNames }")
            self.assertEqual(socket.data(), {"keyNames": ["k"]})
        self.assertEqual(socket.error(), "TOO_MANY_REQUESTS")
        self.root.put("/v1/namespace/a", {"Quota": {"RequestsPerSecond": 1, "Burst": 5}})
        aliases = " ".join(f'k{i}: key(key: "{i}") {{ key }}' for i in range(12))
        self.fails(team, f"{{ {aliases} }}", "TOO_MANY_REQUESTS", "RequestsPerSecond")

    def test_http_config_applies_to_each_field(self):
        self.secured(http_config={"block_endpoints": ["/v1/catalog/nodes"],
                                  "allow_write_http_from": ["10.0.0.0/8"]})
        self.assertEqual(self.data(self.root, "{ keyNames }"), {"keyNames": []})
        self.fails(self.root, "{ nodes { id } }", "FORBIDDEN", "blocked")
        self.fails(self.root, 'mutation { deleteKey(key: "a") }', "FORBIDDEN", "restricted")

    def test_datacenters(self):
        first, second = self.federation()
        self.data(first, 'mutation { register(node: "far", address: "10.0.0.1", service: {service: "web"}, '
                         'datacenter: "dc2") putKey(key: "k", text: "2", datacenter: "dc2") }')
        self.assertEqual(second.get("/v1/kv/?keys"), ["k"])
        self.assertEqual(
            self.data(first, '{ keyNames node(name: "far", datacenter: "dc2") { services { id } } }'),
            {"keyNames": [], "node": {"services": [{"id": "web"}]}})
        self.assertEqual(post(first, {"query": "{ keyNames }"}, "/graphql?dc=dc2").json()["data"],
                         {"keyNames": ["k"]})
        self.fails(first, '{ keyNames(datacenter: "dc9") }', "INTERNAL_SERVER_ERROR", "No path")

    def test_subscriptions_survive_a_leader_kill(self):
        self.secured(size=3)
        leader = self.servers.wait_for_leader()
        follower = next(server for server in self.servers if server is not leader)
        root = Client(follower, ROOT)
        wait_until("ACLs to be ready", lambda: root.get("/v1/acl/tokens"))
        sockets = [self.socket(node, **root.headers) for node in (follower, self.secured_agent())]
        for socket in sockets:
            socket.start("1", 'subscription { key(key: "a") { text } }')
            self.assertEqual(socket.data(), {"key": None})
        for value in ("before", "after"):
            wait_until("a write to succeed", lambda value=value: root.put("/v1/kv/a", value))
            self.assertEqual([socket.data() for socket in sockets], [{"key": {"text": value}}] * 2)
            if leader.alive():
                leader.kill()

    def test_only_a_stale_subscription_outlasts_an_outage_of_all_servers(self):
        server = self.secured()
        agent = self.secured_agent()
        default, socket = (self.socket(agent, **self.root.headers) for _ in range(2))
        default.start("1", 'subscription { key(key: "a") { text } }')
        socket.start("1", 'subscription { key(key: "a", consistency: STALE) { text } }')
        self.assertEqual([default.data(), socket.data()], [{"key": None}] * 2)
        server.kill()
        self.assertRaisesRegex(AssertionError, "'type': 'error'.*No server of the cluster", default.data)
        wait_until("a read to fail", lambda: "request failed: method=GET path=/v1/kv/a" in agent.log(), 60)
        self.restart(server)
        self.root.put("/v1/kv/a", "1")
        self.assertEqual(socket.data(), {"key": {"text": "1"}})


if __name__ == "__main__":
    unittest.main()
