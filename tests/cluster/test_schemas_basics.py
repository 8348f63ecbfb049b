"""JSON Schemas on KV prefixes, on one server: every write path, versions and the commands."""

import json
import unittest

from federated import FederationTest
from harness import wait_until
from test_schemas import APP, BAD, GOOD, PORT, REASON, operation, within


class Basics(FederationTest):
    def test_every_write_path(self) -> None:
        root = self.datacenter("dc1")
        root.put("/v1/namespace", {"Name": "team"})
        for client in (within(root, "team"), root):
            client.put("/v1/history/rules?prefix=app/", {})
            client.put("/v1/kv/app/a", BAD)
            bad = client.get("/v1/kv/app/a")[0]["ModifyIndex"]
            client.put("/v1/kv/app/a", '{"port": 1}')
            good = client.get("/v1/kv/app/a")[0]["ModifyIndex"]
            client.put(APP, PORT)
            session = wait_until("a session", lambda client=client: client.put("/v1/session/create"))["ID"]
            for query in (f"?cas={good}", "", f"?acquire={session}", f"?release={session}"):
                self.assert_fails(client.request("PUT", f"/v1/kv/app/a{query}", BAD), 400, REASON)
                self.assert_fails(client.request("PUT", f"/v1/kv/app/a{query}"), 400, "must be JSON")
                self.assertIs(client.put(f"/v1/kv/app/a{query}", GOOD), True)
            for verb in ("set", "cas", "lock", "unlock"):
                reply = client.request("PUT", "/v1/txn", [
                    operation("set", "app/b", GOOD), operation(verb, "app/a", BAD, Session=session)])
                self.assertEqual((reply.status, reply.json()["Errors"]),
                                 (409, [{"OpIndex": 1, "What": REASON}]))
            self.assertEqual(client.status("GET", "/v1/kv/app/b"), 404)
            client.put("/v1/txn", [operation("set", "app/b", GOOD), operation("get", "app/a"),
                                   operation("set", "app", "free"), operation("delete", "app/c")])
            for query in ("key=app/a", "prefix=app/", "prefix=app/&dry-run"):
                reply = client.request("PUT", f"/v1/history/rollback?{query}&at={bad}")
                self.assert_fails(reply, 400, REASON)
            self.assertEqual(client.put(f"/v1/history/rollback?prefix=app/&at={good}")["Updated"], 1)
        done = root.ctl("kv", "import", stdin=json.dumps([operation("set", "app/a", BAD)["KV"]]))
        self.assertEqual((done.returncode, REASON in done.stderr), (1, True), done.stderr)
        mutation = {"query": 'mutation { putKey(key: "app/a", text: "{}") }'}
        reply = root.request("POST", "/graphql", mutation, **{"Content-Type": "application/json"})
        self.assertIn("Schema violation", reply.json()["errors"][0]["message"])
        self.assertEqual(root.read("app/a"), b'{"port": 1}')
        self.assertEqual([root.metric("konsul_kv_schema_checks_total", result=each)
                          for each in ("valid", "invalid")], [12, 30])

        root.call("DELETE", "/v1/namespace/team")
        root.put("/v1/namespace", {"Name": "team"})
        self.assertEqual((root.get("/v1/schemas?ns=team"), root.put("/v1/kv/app/a?ns=team", BAD)), ([], True))

    def test_versions_and_existing_values(self) -> None:
        client = self.datacenter("dc1")
        client.write_all({"app/": b"", "app/a": BAD.encode(), "app/b": GOOD.encode(), "apple": b"?"})
        self.assert_fails(client.request("PUT", APP, PORT), 409, 'key "app/a"', "/port")
        self.assertEqual(len(client.put(f"{APP}&force&dry-run", PORT)["Violations"]), 1)
        index = client.request("GET", APP).headers["X-Consul-Index"]
        waiting = client.send(f"{APP}&index={index}")
        self.addCleanup(waiting.close)
        first = client.put(f"{APP}&force&cas=0", PORT)
        self.assertEqual([each["Key"] for each in first["Violations"]], ["app/a"])
        self.assertEqual(json.load(waiting.getresponse())["Version"], 1)
        self.assertEqual(client.put(APP, json.dumps(PORT, sort_keys=True, indent=1)), first)
        for method in ("PUT", "DELETE"):
            self.assert_fails(client.request(method, f"{APP}&cas=2", {}), 409, "at version 1")
        for version in range(2, 21):
            self.assertEqual(client.put(APP, {"title": str(version)})["Version"], version)
        self.assertEqual(client.get(f"{APP}&version=5")["Schema"], '{"title": "5"}')
        for version in (0, 4, 21):
            self.assert_fails(client.request("GET", f"{APP}&version={version}"), 404, "5 to 20")
        for digit in "0123456789":
            last = client.put(APP, {"title": digit * 65000})
        self.assertEqual(last["Version"] - last["OldestVersion"], 7)
        for _ in range(2):
            self.assertIs(client.call("DELETE", APP), True)
        self.assertEqual((client.status("GET", APP), client.write("app/a", "free")), (404, True))

    def test_commands(self) -> None:
        client = self.datacenter("dc1")
        file = self.file("schema.json", "\ufeff" + json.dumps(PORT))
        self.assertEqual(self.succeeds(client, "kv", "schema", "set", "app/", f"@{file}"),
                         'The schema for "app/" is at version 1\n')
        client.write("app/a", GOOD)
        for code, text, *args in (
                (0, "is valid", "check", "app/a", GOOD), (1, "app/a: /port: must be", "check", "app/a", BAD),
                (1, 'key "app/a"', "set", "app/", "false"), (1, "version 1", "set", "-cas=0", "app/", "{}"),
                (0, "would be at version 2", "set", "-dry-run", "app/", "{}"),
                (0, "app/a: is not allowed", "set", "-force", "app/", "false"),
                (1, "in force, but", "set", "app/", "false"),
                (0, json.dumps(PORT), "get", "-version=1", "app/"), (0, '"app/"  2        1', "list"),
                (1, "no schema", "delete", "app"), (0, "Deleted", "delete", "-cas=2", "app/"),
                (1, "no schema", "get", "app/"), (2, "-version", "get", "-version=x", "app/")):
            done = client.ctl("kv", "schema", *args)
            self.assertEqual((done.returncode, text in done.stdout + done.stderr), (code, True), done)


if __name__ == "__main__":
    unittest.main()
