"""KV history on real servers: authors, ACLs, failover, restores, replication and the CLI."""

import base64
import contextlib
import json
import unittest

from acl_support import ROOT, AclTest, Client, rules
from federated import REPLICATION, FederationTest
from harness import wait_until

RULES = "/v1/history/rules"


def changes(client, query):
    return client.get(f"/v1/history/changes?{query}")["Items"]


def values(client, query):
    return {item["Key"]: base64.b64decode(item["Value"] or "").decode()
            for item in client.get(f"/v1/history/kv?{query}")["Items"]}


def write(client, key, value):
    """Returns the index of the write."""
    client.put(f"/v1/kv/{key}", value)
    return client.get(f"/v1/kv/{key}")[0]["ModifyIndex"]


class History(AclTest):
    def test_history_survives_failover_restart_and_restore(self):
        self.secured(size=3)
        self.root.put(f"{RULES}?prefix=app/")
        long_key = "app/" + "k" * 507
        write(self.root, long_key, "v" * 400_000)
        first = write(self.root, "app/a", "1")
        leader = self.servers.wait_for_leader()
        leader.kill()
        root = Client(next(server for server in self.servers if server is not leader), ROOT)
        wait_until("a new leader", lambda: root.status("PUT", "/v1/kv/app/a", "2") == 200)
        root.call("DELETE", f"/v1/kv/{long_key}")
        snapshot = root.request("GET", "/v1/snapshot").body
        saved = changes(root, "prefix=app/")
        self.assertEqual([change["Op"] for change in saved], ["delete", "update", "create", "create"])
        lost = write(root, "app/a", "lost")
        archive = self.archive(snapshot)
        self.assertRegex(self.succeeds(root, "snapshot", "inspect", archive), r"KVVersion +4 ")
        self.assertRegex(self.succeeds(root, "backup", "drill", archive), r"KVVersion +4 .* equal")
        preview = root.put("/v1/snapshot?dry-run", snapshot)
        self.assertEqual((preview["Versions"]["Removed"], preview["HistoryRules"]["Changed"]), (1, 1))
        root.put("/v1/snapshot", snapshot)
        leader.start()
        self.restart(root.node)
        wait_until("the old leader to rejoin", leader.api.leader)
        then = {"app/a": "1", long_key: "v" * 400_000}
        for client in (Client(server, ROOT) for server in self.servers):
            self.assertEqual(changes(client, "prefix=app/"), saved)
            self.assertEqual(values(client, f"prefix=app/&at={first}&stale"), then)
            self.assertEqual(values(client, f"prefix=app/&time={saved[2]['Time']}"), then)
            reply = client.request("GET", f"/v1/history/kv?key=app/a&at={lost}")
            self.assertEqual(reply.status, 410)
            self.assertIn(b"snapshot restore", reply.body)
        result = root.put(f"/v1/history/rollback?prefix=app/&at={first}")
        self.assertEqual((result["Created"], result["Updated"], result["Deleted"]), (1, 1, 0))
        self.assertEqual(values(root, f"prefix=app/&at={result['Index']}"), then)

    def archive(self, snapshot):
        path = f"{self.directory}/saved.snap"
        with open(path, "wb") as file:
            file.write(snapshot)
        return path

    def test_authors_and_permissions(self):
        node = self.secured()
        self.root.put(f"{RULES}?prefix=app/", {"MaxVersions": 2})
        token = self.root.token(rules(key_prefix={"app/": "write", "app/hush": "deny"}), Description="Ann")
        writer = Client(self.secured_agent({"tokens": {"agent": ROOT}}), token["SecretID"])
        reader = self.client(node, key_prefix={"app/": "read"})
        operator = self.client(node, operator="write")
        start = write(writer, "app/a", "1")
        writer.put("/v1/txn", [{"KV": {"Verb": "set", "Key": "app/a", "Value": "Mg=="}}])
        for value in "123":
            write(self.root, "app/hush", value)

        for client, description in ((self.root, "Ann"), (writer, "Ann"), (reader, "")):
            authors = [change["Author"] for change in changes(client, "key=app/a")]
            self.assertEqual([(each["AccessorID"], each["Description"]) for each in authors],
                             [(token["AccessorID"], description)] * 2)
            self.assertRegex(authors[0]["Address"], r"^127\.")
        # The hidden key has evicted versions, and is newer: it causes no 410 and no cursor.
        self.assertEqual(values(writer, f"prefix=app/&at={start}"), {"app/a": "1"})
        self.assertEqual(self.root.status("GET", f"/v1/history/kv?prefix=app/&at={start}"), 410)
        page = writer.get("/v1/history/changes?prefix=app/&limit=2")
        self.assertEqual((len(page["Items"]), page["Next"]), (2, ""))
        self.assertEqual([client.get(RULES)[0]["Changes"] for client in (reader, writer, operator)],
                         [4, 0, 0])
        self.assertEqual(changes(operator, "prefix=app/"), [])
        for client, scope in ((writer, "prefix=app/"), (reader, "key=app/a"), (operator, "key=app/a")):
            self.assert_denied(client.request("PUT", f"/v1/history/rollback?{scope}&at={start}"))
        self.assertEqual(writer.put(f"/v1/history/rollback?key=app/a&at={start}")["Updated"], 1)
        self.root.revoke(token)
        self.assertEqual(changes(self.root, "key=app/a")[0]["Author"]["Description"], "Ann")

    def test_locks_blocking_and_expiry(self):
        node = self.secured()
        root = self.root
        root.put(f"{RULES}?prefix=")
        before = write(root, "k", "before")
        session = root.put("/v1/session/create", {"Checks": [], "Node": self.registered(node)})["ID"]
        root.put(f"/v1/kv/k?acquire={session}", "held")
        locked = changes(root, "key=k")[0]
        self.assertNotEqual(locked["Author"]["AccessorID"], "")
        reply = root.request("PUT", f"/v1/history/rollback?key=k&at={before}")
        self.assertEqual((reply.status, b"is locked" in reply.body), (409, True))
        with contextlib.closing(root.send(f"/v1/history/changes?key=k&index={locked['Index']}")) as waiting:
            root.put(f"/v1/session/destroy/{session}")
            self.assertEqual(len(json.load(waiting.getresponse())["Items"]), 3)
        wait_until("the leader to date the release", lambda: changes(root, "key=k")[0]["Time"])
        write(root, "k", "after")
        root.put(f"/v1/history/rollback?key=k&at={locked['Index']}")
        self.assertEqual([(each["Value"], each.get("Session")) for each in root.get("/v1/kv/k")],
                         [("aGVsZA==", None)])
        root.put(f"{RULES}?prefix=", {"MaxAge": "1s"})
        wait_until("the history to expire", lambda: root.get(RULES)[0]["Bytes"] == 0)
        self.assertEqual(root.status("GET", f"/v1/history/kv?key=k&at={before}"), 410)

    def registered(self, node):
        self.root.put("/v1/catalog/register", {"Node": "holder", "Address": node.host})
        return "holder"

    def test_cli(self):
        self.secured()
        root = self.root

        def run(*args):
            return self.succeeds(root, "kv", *args)

        def fails(text, *args):
            done = root.ctl("kv", *args)
            self.assertNotEqual(done.returncode, 0)
            self.assertIn(text, done.stdout + done.stderr)
            return done

        fails("No history rule covers", "get", "-at=1", "app/a")
        run("history-rule", "set", "-max-versions=5", "-max-age=1h", "app/")
        fails("Invalid MaxAge", "history-rule", "set", "-max-age=1ms", "app/")
        at = write(root, "app/a", "x\nold\nz")
        write(root, "app/a", "x\nnew\nz")
        write(root, "app/b", "\x1b[31m")
        self.assertRegex(run("history-rule", "list"), r'"app/" +5 +1h +67108864 +3 ')
        self.assertRegex(run("history", "-limit=1", "app/a"), r"update +7 +app/a .*\n.*older changes")
        self.assertEqual(len(json.loads(run("history", "-recurse", "-format=json", "app/"))), 3)
        self.assertEqual(run("get", f"-at={at}", "app/a"), "x\nold\nz\n")
        self.assertEqual(run("get", "-at=1ns", "-recurse", "app/a"), "app/a:x\nnew\nz\n")
        fails("No key exists", "get", f"-at={at}", "app/b")
        fails("oldest usable index", "get", "-at=24h", "app/a")
        fails("-at needs an index", "get", "-at=yesterday", "app/a")
        diff = run("diff", f"-from={at}", "-recurse", "app/")
        self.assertIn("=== app/a (updated)\n x\n-old\n+new\n z\n=== app/b (created)\n", diff)
        self.assertNotIn("\x1b", diff)

        rollback = ("rollback", f"-at={at}", "-recurse")
        self.assertIn("0 created, 1 updated, 1 deleted", run(*rollback, "-dry-run", "-yes", "app/"))
        cas = fails("1 updated, 1 deleted", *rollback, "app/").stderr.split()[-1]
        write(root, "app/c", "")
        fails("changed at index", *rollback, cas, "app/")
        self.assertIn("0 created, 1 updated, 2 deleted", run(*rollback, "-yes", "app/"))
        self.assertEqual(run("get", "-recurse", "app/"), "app/a:x\nold\nz\n")
        fails("7 changes", "history-rule", "delete", "app/")
        run("history-rule", "delete", "-yes", "app/")
        self.assertEqual(root.get(RULES), [])


class Replicas(FederationTest):
    def test_a_replica_records_changes_but_cannot_roll_back(self):
        one, two = self.federation()
        for datacenter in (one, two):
            datacenter.put(f"{RULES}?prefix=app/")
        one.put(f"{REPLICATION}/kv", {"Prefix": "app/", "Mode": "mirrored", "Datacenters": ["dc1", "dc2"]})
        for value in (b"1", b"2"):
            one.write("app/a", value)
            two.wait_for("app/a", value)
        wait_until("the leader to date the change", lambda: changes(two, "key=app/a")[0]["Time"])
        local = changes(two, "key=app/a")[-1]["Index"]
        self.assertEqual(values(two, f"key=app/a&at={local}"), {"app/a": "1"})
        self.assert_fails(two.request("PUT", f"/v1/history/rollback?prefix=app/&at={local}"), 409, "mirrored")
        one.put(f"/v1/history/rollback?prefix=app/&at={changes(one, 'key=app/a')[-1]['Index']}")
        two.wait_for("app/a", b"1")


if __name__ == "__main__":
    unittest.main()
