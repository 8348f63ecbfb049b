"""JSON Schemas on KV prefixes: messages, limits, overload, permissions, snapshots and DR."""

import base64
import concurrent.futures
import http.client
import json
import random
import select
import signal
import threading
import time
import unittest
from typing import Any

from acl_support import Client
from federated import DR, FederationTest
from harness import DEADLINE, HTTP_PORT, Api, wait_until
from secured import configure

APP = "/v1/schema?prefix=app/"
PORT = {"type": "object", "required": ["port"], "additionalProperties": False,
        "properties": {"port": {"type": "integer", "maximum": 65535}}}
GOOD, BAD = '{"port": 80}', '{"port": "80"}'
REASON = ('Schema violation: key "app/a" does not satisfy version 1 of the schema for prefix "app/": '
          "/port: must be an integer, not a string")
INTEGERS = {"type": "array", "items": {"type": "integer"}}
LARGE = json.dumps([0] * 250_000, separators=(",", ":")).encode()
VALIDATION_SECONDS, VALIDATED_AT_ONCE = 10, 4


def operation(verb: str, key: str, value: str = "", **more: object) -> dict[str, Any]:
    return {"KV": {"Verb": verb, "Key": key, "Value": base64.b64encode(value.encode()).decode(), **more}}


def reasons(client: Client, key: str, value: str | bytes) -> list[str]:
    verdict = client.put(f"/v1/schema/check/{key}", value)
    return [f"{each['Field']} {each['Reason']}".strip() for each in verdict["Violations"]]


def within(client: Client, namespace: str) -> Client:
    other = Client(client.node, client.secret)
    other.headers["X-Consul-Namespace"] = namespace
    return other


class Schemas(FederationTest):
    def test_all_matching_prefixes_apply(self) -> None:
        client, draw = self.datacenter("dc1"), random.Random(1)
        words = ["".join(draw.choices("abé", k=draw.randint(1, 5))) for _ in range(200)]
        prefixes = sorted({"", *words[:40]})
        for prefix in prefixes:
            self.succeeds(client, "kv", "schema", "set", prefix, "false")
        for key in words:
            found = client.put(f"/v1/schema/check/{key.replace('é', '%C3%A9')}", "1")["Violations"]
            self.assertEqual([each["Prefix"] for each in found], list(filter(key.startswith, prefixes)))

    def test_values_and_messages(self) -> None:
        client = self.datacenter("dc1")
        nullable = {"anyOf": [PORT, {"type": "null"}]}
        for schema, value, expected in (
                (PORT, '{"a/b": 1}', ['missing required property "port"', '/a~1b unknown property "a/b"']),
                (nullable, '{"port": 65536}', ["/port must be at most 65535"]),
                (PORT, '{\n "port": x}', ["must be JSON (syntax error at line 2, column 10)"]),
                (PORT, GOOD + "}", ["must be JSON (extra data at line 1, column 13)"]),
                (PORT, '{"port": 1, "port": 1.5}', ["/port must be an integer, not a number"]),
                ({"type": "string", "maxLength": 4}, "8080", []),
                ({"type": "string", "enum": ["on"]}, '"on"', ['must be one of: "on"']),
                ({"type": "string"}, b"\xff", ["must be UTF-8 text"]),
                ({"type": ["object", "string"], "maxLength": 0}, "", []),
                ({"type": ["object", "string"], "maxLength": 0}, "{", [
                    "number of characters must be at most 0, not 1"]),
                ({"items": {"multipleOf": 0.01}}, "[20.29, 4.02, 1e300, 0.001]", [
                    "/3 must be a multiple of 0.01"]),
                ({"maximum": 2**63}, str(2**63 + 1), [f"must be at most {2**63}"]),
                ({"type": "integer"}, "1e999", ["must be an integer, not a number"])):
            client.put(APP, schema)
            self.assertEqual(reasons(client, "app/a", value), expected, value)
        self.assertEqual(reasons(client, "app/folder/", ""), [])
        self.assertEqual(len(reasons(client, "app/folder/", "x")), 1)

    def test_bad_and_expensive_input(self) -> None:
        client = self.datacenter("dc1")
        for schema, words in (
                ("", "line 1"), ("[]", "must be an object or boolean"),
                ({"properties": {"a": {"requierd": []}}}, "/properties/a/requierd: unknown"),
                ({"type": "int"}, "/type: must be"), ({"minLength": -1}, "non-negative"),
                ({"pattern": "(?=a)"}, "RE2"), ({"$ref": "other.json"}, "within the schema"),
                ({"$ref": "#/$defs/none"}, "refers to no schema"), ({"allOf": [{"$ref": "#"}]}, "itself"),
                ('{"not":' * 5000, "too deep"),
                ({"anyOf": [{"pattern": str(n)} for n in range(257)]}, "256 patterns")):
            self.assert_fails(client.request("PUT", APP, schema), 400, "Invalid schema", words)
        self.assert_fails(client.request("PUT", APP, {"title": "x" * 65536}), 413, "65536")
        self.assert_fails(client.request("PUT", "/v1/schema", {}), 400, "Missing prefix")
        self.assert_fails(client.request("PUT", APP + "x" * 600, {}), 400, "256 bytes")

        def chain(length: int, width: int) -> dict[str, Any]:
            links = {str(n): {"allOf": [{"$ref": f"#/$defs/{n + 1}"}] * width} for n in range(length)}
            return {"$ref": "#/$defs/0", "$defs": {**links, str(length): True}}
        for schema, value, words in (
                (chain(60, 2), "1", "steps"), (chain(1000, 1), "1", "nests more than 256"),
                ({"type": "string", "pattern": "(a|b)*a[ab]{500}c"}, "ab" * 200_000, "too long"),
                ({"items": {"$ref": "#"}}, "[" * 100_000, "too deep"),
                ({"uniqueItems": True}, json.dumps([*range(70_000), 7.0]), "items 7 and 70000")):
            client.put(APP, schema)
            self.assert_fails(client.request("PUT", "/v1/kv/app/a", value), 400, words)
        client.put(APP, {"items": False})
        self.assertEqual(len(reasons(client, "app/a", json.dumps([0] * 1000))), 20)
        for number in range(255):
            client.put(f"/v1/schema?prefix={number}/", {})
        self.assert_fails(client.request("PUT", "/v1/schema?prefix=more", {}), 409, "256 schemas")

    def test_a_schema_change_among_writes_to_all_servers(self) -> None:
        servers, stop = self.cluster(3), threading.Event()
        admin = Client(servers[0])
        admin.put(APP, {})

        def write(number: int) -> list[dict[str, Any]]:
            api, stored = Api(servers[number % 3].host), []
            while not stop.is_set():
                reply = api.request("PUT", "/v1/txn", json.dumps([operation("set", f"app/{number}", "1"),
                                                                  operation("delete", f"app/{number}")]))
                self.assertIn(reply.status, (200, 409), reply.body)
                stored += reply.json()["Results"] or []
            api.close()
            return stored
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            writers = [pool.submit(write, number) for number in range(6)]
            try:
                closed = [(admin.put(APP, "false")["ModifyIndex"], admin.put(APP, "true")["ModifyIndex"])
                          for _ in range(100)]
            finally:
                stop.set()
        indexes = [each["KV"]["ModifyIndex"] for writer in writers for each in writer.result()]
        self.assertGreater(len(indexes), 20)
        self.assertEqual([index for index in indexes for begin, end in closed if begin < index < end], [])

    def test_many_large_values_at_once(self) -> None:
        root = self.datacenter("dc1")
        root.put(APP, INTEGERS)

        def check(number: int) -> bytes:
            """On a slow machine, the server refuses those that it cannot validate in time."""
            api = Api(root.node.host)
            self.addCleanup(api.close)
            while (reply := api.request("PUT", f"/v1/schema/check/app/{number}", LARGE)).status == 429:
                time.sleep(int(reply.headers["Retry-After"]))
            return reply.body

        with concurrent.futures.ThreadPoolExecutor(96) as pool:
            self.assertEqual(set(pool.map(check, range(96))), {b'{"Valid":true,"Violations":[]}'})
        with open(f"/proc/{root.node.process.pid}/status", encoding="ascii") as status:
            peak_kb = int(next(line for line in status if line.startswith("VmHWM")).split()[1])
        self.assertLess(peak_kb, 400_000)

    def test_large_values_that_time_out_behind_others_get_429(self) -> None:
        root = self.datacenter("dc1")
        root.put(APP, INTEGERS)
        checks = [f"/v1/schema/check/app/{number}" for number in range(96)]
        writes = [f"/v1/kv/app/{number}" for number in range(4)]
        connections = {}
        for path in checks + writes:
            connections[path] = http.client.HTTPConnection(root.node.host, HTTP_PORT, timeout=DEADLINE)
            self.addCleanup(connections[path].close)
            connections[path].request("PUT", path, LARGE[:-1], {"Content-Length": str(len(LARGE))})

        def responded() -> int:
            return len(select.select([each.sock for each in connections.values()], [], [], 0)[0])

        # The writes wait behind the checks.
        for paths in (checks, writes):
            for path in paths:
                connections[path].send(LARGE[-1:])
            wanted = responded() + VALIDATED_AT_ONCE + 1
            wait_until("the server to validate", lambda wanted=wanted: responded() >= wanted)
        root.node.signal(signal.SIGSTOP)
        time.sleep(VALIDATION_SECONDS)
        root.node.signal(signal.SIGCONT)
        results = {}
        for path, connection in connections.items():
            reply = connection.getresponse()
            results[path] = (reply.status, reply.headers["Retry-After"], reply.read().decode())
        refusal = (429, "1", "Too many large values are being validated on this server; try again")
        self.assertEqual({results[path] for path in checks if results[path][0] != 200}, {refusal})
        # A write can overtake the checks. It has then been validated, and the pause may catch it in Raft.
        overtook = [path.removeprefix("/v1/kv/") for path in writes if results[path] != refusal]
        self.assertEqual(len(overtook), root.metric("konsul_kv_schema_checks_total", result="valid"), results)
        self.assertLess(len(overtook), len(writes))
        self.assertLessEqual(set(root.tree("app/")), set(overtook))

    def test_permissions(self) -> None:
        node = self.secured()
        keys = {"app/": "write"}
        writer = self.client(node, key_prefix=keys)
        for client, status in ((writer, 403), (self.client(node, operator="write"), 403),
                               (self.client(node, key_prefix={**keys, "app/x": "read"}, acl="write"), 403),
                               (self.client(node, key_prefix=keys, operator="write"), 200)):
            self.assertEqual([client.status(method, APP, PORT) for method in ("DELETE", "PUT")], [status] * 2)
        self.assert_fails(writer.request("PUT", "/v1/kv/app/a", BAD), 400, REASON)
        self.assert_denied(Client(node).request("PUT", "/v1/kv/app/a", BAD))
        team = json.loads(self.succeeds(self.root, "namespace", "onboard", "team", "-admin-token",
                                        "-format=json"))["Token"]["SecretID"]
        self.assertEqual(Client(node, team).put(APP, {})["Version"], 1)
        self.assertEqual(Client(node, team).status("DELETE", f"{APP}&ns=default"), 403)

    def test_snapshots_and_levels(self) -> None:
        root = self.datacenter("dc1")
        empty = root.snapshot()
        root.put("/v1/namespace", {"Name": "team"})
        for client in (root, within(root, "team")):
            client.put(APP, {})
            client.put(APP, PORT)
        saved = root.snapshot()
        root.put("/v1/snapshot", empty)
        self.assertIs(root.write("app/a", BAD), True)
        other = self.datacenter("dc2")
        for each in (root, other):
            each.put("/v1/snapshot", saved)
            for client in (each, within(each, "team")):
                self.assertEqual(client.get(f"{APP}&version=1")["Schema"], "{}")
                self.assertEqual([client.status("PUT", "/v1/kv/app/a", v) for v in (BAD, GOOD)], [400, 200])
        old = self.datacenter("dc3", feature_level_max=7)
        self.assert_fails(old.request("PUT", APP, PORT), 409, "feature level 8")
        self.assertIn(b"level", old.request("PUT", "/v1/snapshot", saved).body)
        self.assertEqual((old.get("/v1/schemas"), old.write("app/a", BAD)), ([], True))

    def test_a_standby_gets_the_schemas_once_it_has_the_level(self) -> None:
        one = self.datacenter("dc1")
        two = self.datacenter("dc2", one, feature_level_max=7)
        self.wait_for_paths(one, two)
        one.put("/v1/namespace", {"Name": "team"})
        one.put(DR, {"Standby": "dc2"})
        for client in (one, within(one, "team")):
            client.put("/v1/kv/app/a", BAD)
            client.put(f"{APP}&force", PORT)
        one.write("marker", "1")
        two.wait_for("marker", b"1")
        self.assert_verified(two)
        self.assertEqual(two.get("/v1/schemas"), [])

        two.kill()
        del two.node.settings["feature_level_max"]
        configure(two.node, **two.node.settings)
        two.start()
        wait_until("the schemas", lambda: two.get(APP) and two.get(f"{APP}&ns=team"))
        self.assert_fails(two.request("DELETE", APP), 409, "read-only")
        one.call("DELETE", APP)
        one.write("app/a", "unchecked")
        one.put(f"{APP}&force", "false")
        two.wait_for("app/a", b"unchecked")
        wait_until("the switchover", lambda: two.put(f"{DR}/promote") or True)
        two.wait_for_role("primary")
        self.assert_fails(two.request("PUT", "/v1/kv/app/a", GOOD), 400, "is not allowed")
        self.assert_fails(two.request("PUT", "/v1/kv/app/a?ns=team", BAD), 400, REASON)


if __name__ == "__main__":
    unittest.main()
