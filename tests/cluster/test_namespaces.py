"""Namespaces on real servers: the same behaviour as the default one, quotas, deletion and restores."""

import base64
import http.client
import json
import pathlib
import random
import re
import select
import unittest

from acl_support import AclTest, Client, next_event
from harness import DEADLINE, HTTP_PORT, wait_until

UUID = re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")


def comparable(value):
    """Without what differs between two runs of the same requests."""
    if isinstance(value, list):
        return [comparable(each) for each in value]
    if isinstance(value, dict):
        return {key: comparable(each) for key, each in value.items()
                if key not in ("Namespace", "CreateIndex", "ModifyIndex", "Index")}
    return UUID.sub("ID", value) if isinstance(value, str) else value


def kv(verb, key, value=b"", **fields):
    return {"KV": {"Verb": verb, "Key": key, "Value": base64.b64encode(value).decode(), **fields}}


class Namespaces(AclTest):
    def setUp(self):
        super().setUp()
        self.server = self.single("-raft-multiplier=1")
        self.api = Client(self.server)

    def create(self, name, **quota):
        return self.api.put("/v1/namespace", {"Name": name, "Quota": quota})

    def register(self, space, node="n", service="web", **fields):
        return self.api.request("PUT", f"/v1/catalog/register?ns={space}", {
            "Node": node, "Address": "127.0.9.1", "Service": {"Service": service}, **fields})

    def session(self, space, **fields):
        return self.api.put(f"/v1/session/create?ns={space}", {
            "Node": "n", "NodeChecks": [], "LockDelay": "0s", **fields})["ID"]

    def usage(self, space):
        return self.api.get(f"/v1/namespace/{space}/usage")

    def refused(self, reply, status, *words):
        self.assertEqual(reply.status, status, reply.body)
        for word in words:
            self.assertIn(word, reply.body.decode())

    def test_behaves_as_the_default_namespace(self):
        reference = Client(self.single("-raft-multiplier=1"))
        self.create("team")
        self.create("other")
        draw = random.Random(1)
        sessions = [("0" * 8 + "-0000" * 3 + "-" + "0" * 12,) * 2]

        def both(method, target, body=None):
            session = draw.choice(sessions[-3:])
            replies = [client.request(method, target.replace("SESSION", own), body, **headers)
                       for client, own, headers in zip(
                           (reference, self.api), session, ({}, {"X-Consul-Namespace": "team"}), strict=True)]
            seen = [(each.status, comparable(each.json() if each.body[:1] in (b"[", b"{")
                                             else each.body.decode())) for each in replies]
            self.assertEqual(*seen, (method, target, body))
            return replies

        both("PUT", "/v1/history/rules?prefix=a/", {"MaxVersions": 3})
        for step in range(400):
            key, node, service = (draw.choice(each) for each in (("a/1", "a/2", "b"), "mn", ("web", "db")))
            status = draw.choice(("passing", "passing", "critical"))
            on_node = {"Node": node, "Address": f"127.0.9.{draw.randint(1, 2)}"}
            write = draw.choice([
                ("PUT", f"/v1/kv/{key}", str(step)), ("DELETE", f"/v1/kv/{key}"),
                ("DELETE", "/v1/kv/a?recurse"), ("PUT", f"/v1/kv/{key}?cas=0", "new"),
                *[("PUT", f"/v1/kv/{key}?acquire=SESSION", "held")] * 2,
                ("PUT", f"/v1/kv/{key}?release=SESSION"), ("PUT", "/v1/session/destroy/SESSION"),
                ("PUT", "/v1/txn", [kv("delete", "b"), kv("set", key, b"t"), kv("check-not-exists", "a/1")]),
                *[("PUT", "/v1/session/create", {"Node": node, "NodeChecks": ["alive"], "LockDelay": "0s",
                                                 "Behavior": draw.choice(("release", "delete"))})] * 2,
                *[("PUT", "/v1/catalog/register", {**on_node, "Service": {"Service": service}, "Checks": [
                    {"CheckID": "alive", "Name": "alive", "Status": status},
                    {"CheckID": service, "Name": "c", "ServiceID": service, "Status": "warning"}]})] * 3,
                ("PUT", "/v1/catalog/deregister", {"Node": node, **draw.choice([
                    {}, {"ServiceID": service}, {"CheckID": service},
                    {"CheckID": "alive", "Namespace": "default"}])})])
            replies = both(*write)
            if write[1] == "/v1/session/create" and replies[0].status == 200:
                sessions.append(tuple(each.json()["ID"] for each in replies))
            # Its neighbours use the same names.
            self.api.put(f"/v1/kv/{key}?ns={draw.choice(('default', 'other'))}", "foreign")
            for target in ("/v1/kv/?recurse", f"/v1/health/service/{service}", f"/v1/health/node/{node}",
                           f"/v1/catalog/node/{node}", "/v1/session/info/SESSION"):
                both("GET", target)
        self.assertGreater(len(sessions), 5)
        self.assertEqual(self.api.get("/v1/catalog/services?ns=other"), {})

    def test_watches_follow_their_namespace_and_its_nodes(self):
        self.create("team")
        self.register("team")
        self.api.put("/v1/kv/k?ns=team", "1")
        target = "/v1/health/service/web?ns=team&passing"
        index = self.api.request("GET", target).headers["X-Consul-Index"]
        health = self.api.send(f"{target}&index={index}")
        key, everywhere = (
            self.api.send(f"{each}&index={self.api.request('GET', each).headers['X-Consul-Index']}")
            for each in ("/v1/kv/k?ns=team", "/v1/kv/k?ns=*"))
        stream = self.api.send("/v1/stream?prefix=k&ns=team").getresponse()
        for each in (health, key, everywhere, stream):
            self.addCleanup(each.close)
        self.register("default", Check={"Name": "disk", "Status": "critical"})
        self.assertEqual(json.load(health.getresponse()), [])
        self.api.put("/v1/kv/k", "default")
        self.assertEqual([each["Namespace"] for each in json.load(everywhere.getresponse())],
                         ["default", "team"])
        self.api.call("DELETE", "/v1/namespace/team")
        self.assertEqual(key.getresponse().status, 400)
        self.create("team")
        self.assertGreater(int(self.api.request("GET", target).headers["X-Consul-Index"]), int(index))
        self.api.put("/v1/kv/k?ns=team", "successor")
        events = "".join(iter(lambda: next_event(stream), ""))
        self.assertIn("MQ==", events)
        self.assertNotRegex(events, "ZGVmYXVsdA|c3VjY2Vzc29y")

    def test_quotas(self):
        self.create("team", Keys=2, Instances=1, Sessions=1, Bytes=1000)
        self.assertEqual(self.register("team").status, 200)
        self.refused(self.register("team", node="new"), 429, "1 of 1 Instances")
        self.assertIsNone(self.api.get("/v1/catalog/node/new"))
        session = self.session("team")
        self.refused(self.api.request("PUT", "/v1/session/create?ns=team", {"Node": "n", "NodeChecks": []}),
                     429, "1 of 1 Sessions")
        self.api.put(f"/v1/kv/a?ns=team&acquire={session}", "1")
        reply = self.api.request("PUT", "/v1/txn", [kv("set", key, Namespace="team") for key in "bc"])
        self.refused(reply, 429, '"team" uses 1 of 2 Keys', "needs 2 more")
        self.assertIn("Retry-After", reply.headers)
        self.refused(self.api.request("PUT", "/v1/kv/b?ns=team", "x" * 1000), 429, "of 1000 Bytes")
        self.refused(self.api.request("PUT", f"/v1/kv/a?ns=team&release={session}", "x" * 1000), 429)

        # Over a lowered quota, whatever does not grow still works. Other members stay as they are.
        self.api.put("/v1/namespace/team", {"Quota": {"Bytes": 1}})
        self.api.put("/v1/namespace/team", {"Name": "team", "Description": "as Consul's CLI sends it"})
        self.assertEqual([self.usage("team")["Quota"][each] for each in ("Keys", "Bytes")], [2, 1])
        self.assertEqual(self.register("team", Check={"Name": "c", "ServiceID": "web"}).status, 200)
        self.assertTrue(self.api.put(f"/v1/kv/a?ns=team&release={session}", "2"))
        self.api.call("DELETE", "/v1/kv/?recurse&ns=team")
        self.api.put("/v1/catalog/deregister", {"Node": "n"})
        self.assertEqual({**self.usage("team"), "Quota": 0},
                         {"Keys": 0, "Bytes": 0, "Instances": 0, "Sessions": 0, "Quota": 0})

    def test_bad_input_changes_nothing(self):
        self.create("Team")
        for body in ("", "null", "[]", {"Name": None}, {"Name": "a b"}, {"Name": "-a"}, {"Name": "x" * 64},
                     {"Name": "*"}, {"Name": "a", "Quota": {"Keys": -1}}, {"Name": "a", "Quota": {"Kyes": 1}},
                     {"Name": "a", "ACLs": {"PolicyDefaults": [{"Name": "missing"}]}}):
            self.assertEqual(self.api.status("PUT", "/v1/namespace", body), 400, body)
        for name in ("team", "default"):
            self.refused(self.api.request("PUT", "/v1/namespace", {"Name": name}), 409, "already exists")
        for request in (("DELETE", "/v1/namespace/default"), ("PUT", "/v1/namespace/team", {"Name": "b"}),
                        ("PUT", "/v1/namespace/default", {"Quota": {"Keys": 1}}), ("PUT", "/v1/kv/a?ns=*"),
                        ("PUT", "/v1/kv/a?ns=typo"), ("GET", "/v1/catalog/services?ns=*"),
                        ("PUT", f"/v1/kv/{'k' * 503}?ns=team"),
                        ("PUT", "/v1/txn", [kv("set", "a", Namespace=each) for each in ("team", "default")])):
            self.assertEqual(self.api.status(*request), 400, request)
        self.assertEqual([each["Name"] for each in self.api.get("/v1/namespaces")], ["default", "team"])
        self.assertEqual(self.api.status("GET", "/v1/kv/?recurse&ns=*"), 404)
        self.api.put(f"/v1/kv/{'k' * 502}?ns=team", '{"Namespace": "a value is not a request"}')
        self.assertEqual(self.api.status("GET", f"/v1/kv/{'k' * 511}?ns=team&recurse"), 404)

        # A team cannot replace the checks of a node, or those of another namespace.
        self.register("default", Checks=[{"Name": "disk"}, {"Name": "theirs", "ServiceID": "web"}])
        self.refused(self.register("team", Check={"Name": "disk", "ServiceID": "web"}), 500, "disk")
        self.refused(self.register("team", Check={"Name": "theirs"}), 500, "theirs")
        self.api.put("/v1/catalog/deregister?ns=team", {"Node": "n", "CheckID": "theirs"})
        reply = self.api.request("PUT", "/v1/catalog/deregister?ns=team", {"Node": "n", "CheckID": "disk"})
        self.refused(reply, 500, "belongs to the node")
        self.assertEqual(len(self.api.get("/v1/health/node/n")), 2)

    def test_survives_restarts_and_restores(self):
        self.create("team")
        self.create("empty")
        self.register("team", Check={"Name": "alive", "Status": "passing"})
        session = self.session("team", NodeChecks=["alive"], Behavior="delete")
        self.api.put(f"/v1/kv/lock?ns=team&acquire={session}", "held")
        self.api.put("/v1/kv/large?ns=team", "x" * 100_000)
        self.api.call("POST", "/v1/query?ns=team", {"Name": "q", "Service": {"Service": "web"}})
        before, file = self.usage("team"), str(pathlib.Path(self.server.directory, "before.snap"))
        self.succeeds(self.api, "snapshot", "save", file)
        self.assertIn("equal", self.succeeds(self.api, "backup", "drill", file))

        self.api.call("DELETE", "/v1/kv/large?ns=team")
        self.succeeds(self.api, "snapshot", "save", f"{file}.2")
        self.assertIn("- key [team] large", self.api.ctl("snapshot", "diff", file, f"{file}.2").stdout)
        self.assertIn("[team] large", self.succeeds(self.api, "snapshot", "inspect", "-kvdetails", file))
        self.assertIn("needs -prefix", self.api.ctl("snapshot", "restore", "-namespace=team", file).stderr)
        self.assertIn("1 added", self.succeeds(
            self.api, "snapshot", "restore", "-namespace=team", "-prefix=la", file))
        self.assertEqual(self.api.get("/v1/kv/?keys&ns=*"), ["large", "lock"])
        self.api.call("DELETE", "/v1/namespace/team")
        self.create("team")
        self.api.put("/v1/kv/successor?ns=team", "1")
        self.assertIn("[team] successor", self.succeeds(self.api, "snapshot", "restore", "-dry-run", file))
        self.succeeds(self.api, "snapshot", "restore", file)
        self.server.kill()
        self.start_single(self.server)
        self.assertEqual(self.usage("team"), before)
        self.assertEqual(self.api.get("/v1/kv/?keys&ns=team"), ["large", "lock"])
        self.assertEqual(len(self.api.get("/v1/query/q/execute?ns=team")["Nodes"]), 1)
        self.register("default", Check={"Name": "alive", "Status": "critical"})
        self.assertEqual(self.api.get("/v1/kv/?keys&ns=team"), ["large"])

    def test_the_first_session_on_an_agent_does_not_wait_for_its_node(self):
        self.create("team")
        wait_until("the server to register itself", lambda: self.api.get("/v1/health/node/n1"))
        connection = http.client.HTTPConnection(self.server.host, HTTP_PORT, timeout=DEADLINE)
        self.addCleanup(connection.close)
        connection.request("PUT", "/v1/session/create?ns=team")
        while not select.select([connection.sock], [], [], 0.01)[0]:
            self.assertEqual(self.server.api.metrics()["konsul_blocking_queries"], 0)
        self.assertEqual(connection.getresponse().status, 200)
        self.assertEqual(self.api.get("/v1/session/list?ns=team")[0]["NodeChecks"], ["serfHealth"])

    def test_sessions_expire(self):
        self.server.stop()
        self.start_single(self.server, ["-hcl=session_ttl_min = \"200ms\""])
        self.create("team")
        self.register("team")
        self.api.put(f"/v1/kv/k?ns=team&acquire={self.session('team', TTL='1s', Behavior='delete')}")
        wait_until("the session to expire", lambda: self.api.status("GET", "/v1/kv/k?ns=team") == 404)


if __name__ == "__main__":
    unittest.main()
