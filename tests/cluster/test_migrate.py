"""Another cluster's keys and nodes are copied, looked at, and followed."""

import hashlib
import http.server
import json
import os
import pathlib
import subprocess
import threading
import unittest

from acl_support import AclTest, Client
from harness import BIN, ClusterTest, wait_until


class Migrate(ClusterTest):
    def setUp(self):
        super().setUp()
        self.there, self.here = self.single(), self.single()
        for server in (self.there, self.here):
            wait_until("its node to be registered", lambda: server.api.request(
                "GET", "/v1/catalog/nodes").json())
        for i in range(150):
            self.assertTrue(self.there.put(f"app/{i}", b"x" * 5000))
        self.there.api.request("PUT", "/v1/catalog/register", json.dumps({
            "Node": "ext", "Address": "10.1.1.1", "Service": {"Service": "db", "Port": 5},
            "Check": {"Name": "ping", "Status": "passing", "ServiceID": "db"}}))
        self.there.api.request("POST", "/v1/query", json.dumps({
            "Name": "near", "Service": {"Service": "db"}}))

    def migrate(self, *args):
        result = self.here.ctl("migrate", *args, f"-from={self.there.host}")
        self.assertEqual(result.returncode, 0, result)
        return result.stdout

    def test_a_copy_is_complete_and_can_be_repeated(self):
        found = self.migrate("check")
        self.assertRegex(found, r"keys +150 +copied")
        self.assertRegex(found, r"nodes +1 +made anew")
        self.assertRegex(found, r"nodes without an agent +1 +copied")
        self.assertTrue(self.here.put("app/mine", b"kept"))
        self.assertIn("150 there, 150 written, 0 deleted", self.migrate("copy"))
        self.assertEqual(self.here.get("app/149"), b"x" * 5000)
        found = self.here.api.request("GET", "/v1/health/service/db?passing").json()
        self.assertEqual([i["Node"]["Node"] for i in found], ["ext"])
        for _ in range(2):
            self.assertIn("Prepared queries: 1 written", self.migrate("copy"))
            found = self.here.api.request("GET", "/v1/query/near/execute").json()
            self.assertEqual([i["Node"]["Node"] for i in found["Nodes"]], ["ext"])
        self.there.put("app/3", b"new")
        self.assertIn("150 there, 1 written, 0 deleted", self.migrate("copy"))
        self.assertIn("0 written, 1 deleted", self.migrate("copy", "-prefix=app/", "-delete"))

    def test_values_of_any_size_are_copied(self):
        for size in (390_000, 400_000, 512 << 10):
            self.assertTrue(self.there.put(f"large/{size}", b"x" * size, "?flags=7"))
        self.assertIn("153 there, 153 written", self.migrate("copy"))
        self.assertEqual(len(self.here.get(f"large/{512 << 10}")), 512 << 10)
        self.assertIn("153 there, 0 written", self.migrate("copy"))

    def test_what_is_refused_is_named_and_the_rest_copied(self):
        """Consul takes keys of any length, and services with any number of tags."""
        long_key = "a" * 600
        others = {
            "/v1/status/leader": "1.1.1.1:8300",
            "/v1/kv/": [{"Key": key, "Flags": 0, "Value": "eA=="} for key in (long_key, "b")],
            "/v1/catalog/nodes": [{"Node": name, "Address": "10.0.0.1"}
                                  for name in ("n" * 600, "ext")],
            "/v1/query": [{"ID": "1", "Name": name, "Service": {"Service": service}}
                          for name, service in (("bad", ""), ("good", "db"))]}

        class Other(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                path = self.path.partition("?")[0]
                node = {"Node": path.rpartition("/")[2], "Address": "10.0.0.1"}
                usual = {"Node": node, "Services": {}} if path.startswith("/v1/catalog/node/") else []
                body = json.dumps(others.get(path, usual)).encode()
                self.send_response(200)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_):
                pass
        with http.server.HTTPServer((self.there.host, 0), Other) as other:
            threading.Thread(target=other.serve_forever).start()
            result = self.here.ctl("migrate", "copy",
                                   f"-from={self.there.host}:{other.server_port}")
            other.shutdown()
        self.assertEqual(result.returncode, 1)
        for what in (f"key {long_key}: Key name (600 bytes) too long", "node " + "n" * 600,
                     "prepared query bad: Invalid prepared query: Must provide a Service name"):
            self.assertIn(f"Error! not copied: {what}", result.stderr)
        self.assertIn("2 there, 1 written, 0 deleted here; all others are the same", result.stdout)
        self.assertEqual(self.here.get("b"), b"x")
        self.assertEqual(self.here.api.request("GET", "/v1/query/good/execute").status, 200)
        nodes = self.here.api.request("GET", "/v1/catalog/nodes").json()
        self.assertIn("ext", [node["Node"] for node in nodes])

    def test_queries_are_told_apart_as_servers_do(self):
        def create(server, **query):
            server.api.request("POST", "/v1/query", json.dumps(query)).json()
        session = self.here.api.request("PUT", "/v1/session/create").json()["ID"]
        create(self.here, Session=session, Service={"Service": "mine"})
        create(self.here, Name="NEAR", Service={"Service": "old"})
        create(self.there, Template={"Type": "name_prefix_match"}, Service={"Service": "any"})
        for _ in range(2):
            self.assertIn("Prepared queries: 2 written", self.migrate("copy"))
            found = self.here.api.request("GET", "/v1/query").json()
            self.assertEqual(sorted((q["Name"], q["Session"], q["Service"]["Service"])
                                    for q in found),
                             [("", "", "any"), ("", session, "mine"), ("near", "", "db")])

    def test_a_copy_reaches_a_cluster_that_begins_later(self):
        """All machines move at once, by way of a temporary server."""
        self.migrate("copy")
        archive = os.path.join(self.directory, "all.tgz")
        later = self.single()
        for server, command in ((self.here, "save"), (later, "restore")):
            result = server.ctl("snapshot", command, archive)
            self.assertEqual(result.returncode, 0, result)
        self.assertEqual(later.get("app/149"), b"x" * 5000)
        found = later.api.request("GET", "/v1/query/near/execute").json()
        self.assertEqual([i["Node"]["Node"] for i in found["Nodes"]], ["ext"])

    def test_what_is_no_agent_is_refused(self):
        class Other(http.server.SimpleHTTPRequestHandler):
            def log_message(self, *_):
                pass
        with http.server.HTTPServer((self.there.host, 0), Other) as other:
            threading.Thread(target=other.serve_forever).start()
            for command in (["check"], ["copy", "-delete"]):
                result = self.there.ctl("migrate", *command,
                                        f"-from={self.there.host}:{other.server_port}")
                self.assertEqual(result.returncode, 1)
                self.assertIn("is it a Consul or Konsul agent?", result.stderr)
            other.shutdown()
        self.assertEqual(len(self.there.api.tree("app/")), 150)

    def test_changes_are_followed(self):
        with subprocess.Popen([BIN + "/konsulctl", "migrate", "copy", f"-from={self.there.host}",
                               "-follow", f"-http-addr={self.here.host}"],
                              stdout=subprocess.PIPE, text=True) as copying:
            self.assertIn("150 written", copying.stdout.readline())
            self.there.put("app/new", b"1")
            self.assertIn("1 written", copying.stdout.readline())
            self.assertEqual(self.here.get("app/new"), b"1")
            copying.terminate()


class Follow(ClusterTest):
    """Applications that have moved write to the new cluster, while the others write to the old one."""

    def setUp(self):
        super().setUp()
        self.there, self.here = self.single(), self.single()
        for server in (self.there, self.here):
            wait_until("a leader", server.api.leader)
        self.errors, self.rounds = pathlib.Path(self.directory, "errors"), 0

    def follow(self):
        with self.errors.open("w") as errors:
            follower = subprocess.Popen([BIN + "/konsulctl", "migrate", "copy", "-follow", "-delete",
                                         f"-from={self.there.host}", f"-http-addr={self.here.host}"],
                                        stdout=subprocess.DEVNULL, stderr=errors)
        self.addCleanup(follower.wait)
        self.addCleanup(follower.kill)
        self.catch_up()
        return follower

    def catch_up(self):
        for _ in range(2):  # The first round is complete once the second has begun.
            self.rounds += 1
            self.there.put("round", b"%d" % self.rounds)
            wait_until("the next round", lambda: self.here.get("round") == b"%d" % self.rounds)

    def test_writes_deletions_and_locks_here_are_kept_also_after_a_restart(self):
        keys = ("written", "deleted", "locked", "followed", "removed", "revived")
        for key in keys:
            self.there.put(key, b"old")
        self.here.put("own", b"here")
        follower = self.follow()
        session = self.here.api.request("PUT", "/v1/session/create").json()["ID"]
        self.assertTrue(self.here.put("locked", b"old", f"?acquire={session}"))
        self.here.api.request("DELETE", "/v1/kv/deleted")
        for key in ("written", "revived"):
            self.here.put(key, b"here")
        for value in (b"new", b"newer"):
            for key in keys:
                self.there.put(key, value)
            for key in ("removed", "revived"):
                self.there.api.request("DELETE", f"/v1/kv/{key}")
            if follower.poll() is not None:
                follower = self.follow()
            self.catch_up()
            self.assertEqual([self.here.get(key) for key in (*keys, "own")],
                             [b"here", None, b"old", value, None, b"here", b"here"])
            for key in ("written", "deleted", "locked"):
                self.assertEqual(self.errors.read_text().count(
                    f"key {key} is not followed, because it {'is' if key == 'locked' else 'was'} {key} here"), 1)
            follower.kill()
            follower.wait()
        self.here.put("written", b"newer")
        self.follow()
        self.there.put("written", b"agreed")
        self.catch_up()
        self.assertEqual(self.here.get("written"), b"agreed")

    def test_no_concurrent_write_is_lost(self):
        keys = [f"k/{n}" for n in range(100)]
        for key in keys:
            self.there.put(key, b"0")
        self.follow()
        for key in keys:
            self.there.put(key, b"there")
            self.here.put(key, b"here")
        self.catch_up()
        self.assertEqual({self.here.get(key) for key in keys}, {b"here"})


class MigrateServices(ClusterTest):
    """What Consul's agent keeps in its data directory, as version 1.7.3 writes it."""

    def setUp(self):
        super().setUp()
        self.server = self.single()
        wait_until("the server to lead", self.server.api.leader)
        self.kept = os.path.join(self.directory, "consul")
        self.service("web", ID="web1", Port=80, Tags=["a"], Meta={"v": "2"})
        self.check("service:web1", "web1", HTTP="http://127.0.0.1:1/", Interval=10 * 10**9,
                   Header={"A": ["b"]})
        self.service("old", Port=81)
        self.check("_service_maintenance:old", "old", notes="new disk")
        self.check("ram", TTL=3600 * 10**9, Status="passing")

    def keep(self, folder, name, content):
        os.makedirs(os.path.join(self.kept, folder), exist_ok=True)
        path = os.path.join(self.kept, folder, hashlib.md5(name.encode()).hexdigest())
        with open(path, "w") as file:
            file.write(content)
        return path

    def service(self, name, token="", **members):
        return self.keep("services", name, json.dumps({"Token": token, "Source": "remote", "Service": {
            "ID": name, "Service": name, "Tags": None, "Address": "", "Meta": None, "Port": 0,
            "Weights": {"Passing": 1, "Warning": 1}, "EnableTagOverride": False,
            "Proxy": {"MeshGateway": {}, "Expose": {}}, "Connect": {}, "CreateIndex": 0,
            "ModifyIndex": 0, **members}}))

    def check(self, check, service="", notes="", **kind):
        return self.keep("checks", check, json.dumps({"Token": "", "Source": "remote", "Check": {
            "Node": "c1", "CheckID": check, "Name": check, "Status": "critical", "Notes": notes,
            "Output": "", "ServiceID": service, "ServiceName": "", "ServiceTags": None,
            "Definition": {}, "CreateIndex": 0, "ModifyIndex": 0}, "ChkType": kind and {
                "CheckID": "", "Name": "", "Status": "", "Notes": "", "ScriptArgs": None,
                "HTTP": "", "Header": None, "Method": "", "TCP": "", "Interval": 0, "AliasNode": "",
                "DockerContainerID": "", "Shell": "", "GRPCUseTLS": False, "TTL": 0,
                "ProxyHTTP": "", "ProxyGRPC": "", "OutputMaxSize": 0, **kind} or None}))

    def migrate(self):
        result = self.server.ctl("migrate", "services", self.kept)
        return result.returncode, result.stdout, result.stderr

    def get(self, what):
        return self.server.api.request("GET", f"/v1/agent/{what}").json()

    def test_services_come_with_their_checks_and_maintenance(self):
        self.assertEqual(self.migrate(), (0, "Registered service: old\nMaintenance: old\n"
                                          "Registered service: web1\nRegistered check: ram\n", ""))
        web = self.get("services")["web1"]
        self.assertEqual((web["Service"], web["Port"], web["Tags"], web["Meta"]),
                         ("web", 80, ["a"], {"v": "2"}))
        checks = self.get("checks")
        self.assertEqual(
            {name: (c["ServiceID"], c["Type"], c["Interval"]) for name, c in checks.items()},
            {"service:web1": ("web1", "http", "10s"), "ram": ("", "ttl", ""),
             "_service_maintenance:old": ("old", "maintenance", "")})
        self.assertEqual(checks["_service_maintenance:old"]["Notes"], "new disk")
        self.assertEqual(checks["ram"]["Status"], "critical", "nobody has said so since")
        self.assertEqual(self.migrate(), (0, "There is nothing that the agent lacks\n", ""))

    def test_what_the_agent_has_stays_and_what_it_refuses_is_named(self):
        self.server.api.request("PUT", "/v1/agent/service/register", b'{"Name":"old","Port":99}')
        self.service("box")
        self.check("service:box", "box", DockerContainerID="x", ScriptArgs=["a"], Interval=10**10)
        broken = self.keep("services", "broken", "{")
        code, out, errors = self.migrate()
        self.assertEqual(code, 1)
        self.assertIn("Registered service: web1\n", out)
        self.assertIn("Maintenance: old\n", out)
        self.assertIn(f"Error! {broken} is not as Consul writes it\n", errors)
        self.assertIn('Error! box was refused: Scripts are disabled on this agent', errors)
        services = self.get("services")
        self.assertEqual(services["old"]["Port"], 99)
        self.assertNotIn("box", services, "without its check it would count as well")

    def test_a_service_keeps_its_own_token(self):
        self.service("db", token="token-of-db")
        self.assertEqual(self.migrate()[0], 0)
        stored = [path.read_bytes() for path in pathlib.Path(self.server.data, "agent").iterdir()]
        self.assertEqual(sum(b"token-of-db" in each for each in stored), 1)

    def test_another_directory_is_refused(self):
        self.kept = self.directory
        code, _, errors = self.migrate()
        self.assertEqual(code, 1)
        self.assertIn("is it the data_dir of a Consul agent?", errors)


class ServicesBeforeTheRestore(AclTest):
    def test_a_service_waits_for_its_own_token(self):
        self.secured(size=1)
        secret, kept = "33333333-3333-4333-8333-333333333333", pathlib.Path(self.directory, "consul")
        (kept / "services").mkdir(parents=True)
        (kept / "services/api").write_text(json.dumps({"Token": secret, "Service": {"Service": "api"}}))
        result = self.root.ctl("migrate", "services", str(kept))
        self.assertEqual((result.returncode, result.stdout), (0, "Registered service: api\n"))
        self.assertIn("stay out of the catalog until their tokens exist", result.stderr)
        self.assertIn("api", self.root.get("/v1/agent/services"))
        self.assertNotIn("api", self.root.get("/v1/catalog/services"))
        self.root.put("/v1/acl/token", {"SecretID": secret, "ServiceIdentities": [{"ServiceName": "api"}]})
        wait_until("the sync", lambda: "api" in self.root.get("/v1/catalog/services"), 90)

        path, owner = "/v1/agent/service/register?own-token", Client(self.root.node, secret)
        self.assertEqual(owner.request("PUT", path, {"Name": "api", "Token": "other"}).status, 403)


if __name__ == "__main__":
    unittest.main()
