"""Request rates, watch limits and suspension of namespaces and tokens."""

import contextlib
import json
import time
import unittest

from acl_support import ROOT, AclTest, Client, next_event, resolve, rules
from harness import Server, wait_until
from test_websocket import WebSocket

FOREVER = "index=999999999&wait=5m"


class TeamTest(AclTest):
    def begin(self, *names: str, **settings: object) -> None:
        self.server = self.secured(**settings)
        for name in names:
            self.create(name)

    def create(self, name: str) -> None:
        wait_until("feature level 6", lambda: self.root.status("PUT", "/v1/namespace", {"Name": name}) == 200)

    def team(self, name: str, node: Server | None = None) -> Client:
        token = self.root.put(f"/v1/acl/token?ns={name}", {"Policies": [{"Name": "namespace-management"}]})
        client = Client(node or self.server, token["SecretID"])
        client.accessor = token["AccessorID"]
        client.quota = f"/v1/quota/token/{client.accessor}"
        return client

    def register(self, name: str, service: str, instance: str = "1") -> None:
        self.root.put(
            f"/v1/catalog/register?ns={name}",
            {
                "Node": "outside",
                "Address": "10.0.0.1",
                "Service": {"Service": service, "ID": service + instance},
            },
        )


class QuotaTest(TeamTest):
    def limit(self, name: str, **quota: int) -> None:
        self.root.put(f"/v1/namespace/{name}", {"Quota": quota})

    def exhaust(self, client: Client, target: str = "/v1/kv/k"):
        """The first refusal."""
        for _ in range(200):
            if (reply := client.request("GET", target)).status == 429:
                return reply
        raise AssertionError("no request was refused")

    def watch(self, client: Client, target: str):
        return self.enterContext(contextlib.closing(client.send(target)))

    def await_watches(self, name: str, count: int) -> None:
        wait_until(
            f"{count} watches", lambda: self.root.get(f"/v1/quota?ns={name}")["Use"]["Watches"] == count
        )


class Rates(QuotaTest):
    def test_a_namespace_gets_its_burst_and_rate(self) -> None:
        self.begin("a", "b")
        team, other = self.team("a"), self.team("b")
        self.limit("a", RequestsPerSecond=1, Burst=5)
        for _ in range(20):
            self.assertEqual(other.status("GET", "/v1/kv/k?ns=a"), 403)
        began = time.monotonic()
        statuses = [team.status("PUT", "/v1/kv/k", "v") for _ in range(8)]
        self.assertEqual(statuses[:5], [200] * 5, "outsiders have used up the rate")
        self.assertLessEqual(statuses.count(200), 5 + time.monotonic() - began)
        refusal = self.exhaust(team)
        self.assertRegex(refusal.body.decode(), r'namespace "a" uses \d+ of 1 RequestsPerSecond \(Burst 5\)')
        time.sleep(int(refusal.headers["Retry-After"]))
        self.assertEqual(team.status("GET", "/v1/kv/k"), 200)
        self.assertEqual({other.status("GET", "/v1/kv/k") for _ in range(20)}, {404})
        self.exhaust(team, "/v1/kv/?recurse&ns=*")
        self.assertEqual(self.succeeds(team, "kv", "get", "k"), "v\n", "konsulctl retries")
        self.assertIn(
            'konsul_namespace_limit{namespace="a",quota="rate"} 1',
            self.root.request("GET", "/v1/agent/metrics?format=prometheus").body.decode(),
        )
        self.limit("a", RequestsPerSecond=0)
        self.assertEqual({team.status("GET", "/v1/kv/k") for _ in range(20)}, {200})

    def test_a_flood_is_slowed_and_keeps_its_locks(self) -> None:
        self.begin("a")
        team = self.team("a")
        self.register("a", "web")
        session = self.root.put(
            "/v1/session/create?ns=a", {"Node": "outside", "NodeChecks": [], "TTL": "1m"}
        )["ID"]
        self.assertTrue(team.put(f"/v1/kv/lock?acquire={session}"))
        self.limit("a", RequestsPerSecond=1)
        began = time.monotonic()
        statuses = [team.status("PUT", "/v1/kv/k", "v") for _ in range(40)]
        self.assertIn(429, statuses)
        self.assertGreater(time.monotonic() - began, 1, "repeated refusals are delayed")
        self.exhaust(team)
        self.assertEqual({team.status("PUT", f"/v1/session/renew/{session}") for _ in range(5)}, {200})
        for _ in range(2):
            self.assertEqual(team.get("/v1/kv/lock?index=1")[0]["Session"], session)
        self.exhaust(team)
        self.assertTrue(team.put(f"/v1/kv/lock?release={session}"))

    def test_operators_cannot_lock_themselves_out(self) -> None:
        self.begin("a")
        own = f"/v1/quota/token/{self.root.get('/v1/acl/token/self')['AccessorID']}"
        self.limit("default", RequestsPerSecond=1)
        self.exhaust(self.root)
        self.assertEqual(
            {
                self.root.status("GET", target)
                for target in ("/v1/acl/tokens", "/v1/operator/raft/configuration", "/v1/namespaces") * 3
            },
            {200},
        )
        self.limit("default", RequestsPerSecond=0)
        self.assertEqual(self.root.status("PUT", own, {"Suspended": True}), 400)
        self.client(self.server, operator="write").put(own, {"Suspended": True, "RequestsPerSecond": 1})
        self.assert_denied(self.root.request("GET", "/v1/kv/k"), "is suspended")
        self.root.call("DELETE", own)
        self.assertEqual({self.root.status("GET", "/v1/kv/k") for _ in range(5)}, {404})

    def test_limits_apply_without_acls(self) -> None:
        self.root = Client(self.single("-raft-multiplier=1"))
        self.create("a")
        self.limit("a", RequestsPerSecond=1)
        self.exhaust(self.root, "/v1/kv/k?ns=a")
        self.root.put("/v1/namespace/a", {"Suspended": True})
        self.assert_denied(self.root.request("GET", "/v1/kv/k?ns=a"), 'namespace "a" is suspended')
        self.assertEqual(self.root.status("GET", "/v1/quota/tokens"), 401)


class Tokens(QuotaTest):
    def test_a_team_cannot_lift_what_an_operator_set(self) -> None:
        self.begin("a", "b")
        admin, robot, other = self.team("a"), self.team("a"), self.team("b")
        self.succeeds(self.root, "quota", "set", robot.accessor, "-rate=2")
        changed = admin.put(robot.quota, {"RequestsPerSecond": 900, "Burst": 900, "Watches": 3})
        self.assertEqual(changed["Limits"], {"Watches": 3, "RequestsPerSecond": 2, "Burst": 2})
        admin.call("DELETE", robot.quota)
        self.assertIn(robot.accessor, self.exhaust(robot).body.decode())
        self.succeeds(self.root, "quota", "suspend", robot.accessor)
        self.assertIn("operator", admin.ctl("quota", "resume", robot.accessor).stderr)
        for method in ("GET", "PUT", "DELETE"):
            self.assert_denied(other.request(method, robot.quota))
        self.assertEqual(other.get("/v1/quota/tokens"), [])
        self.assertIn(robot.accessor, self.succeeds(admin, "quota", "list"))
        self.assertIn("by an operator", self.succeeds(admin, "quota", "show", robot.accessor))
        for body in ({"Rate": 1}, {"Watches": -1}, {"Suspended": "yes"}, "[]"):
            self.assertEqual(self.root.status("PUT", robot.quota, body), 400, body)

        snapshot = self.root.request("GET", "/v1/snapshot").body
        self.succeeds(self.root, "quota", "clear", robot.accessor)
        self.assertEqual(robot.status("GET", "/v1/kv/k"), 404)
        self.root.put("/v1/snapshot", snapshot)
        self.assert_denied(robot.request("GET", "/v1/kv/k"), "is suspended")
        self.restart(self.server)
        self.assert_denied(robot.request("PUT", "/v1/kv/k"), "is suspended")

        self.root.call("DELETE", f"/v1/acl/token/{robot.accessor}?ns=a")
        self.root.put("/v1/acl/token", {"AccessorID": robot.accessor})
        self.assertFalse(self.root.get(robot.quota)["Suspended"], "the quota outlived its token")


class Watches(QuotaTest):
    def test_every_kind_takes_a_slot_until_it_ends(self) -> None:
        self.begin("a")
        team = self.team("a")
        self.limit("a", Watches=4)
        first = self.watch(team, f"/v1/kv/k?{FOREVER}")
        self.watch(team, "/v1/stream?prefix=k")
        self.watch(team, f"/v1/kv/?recurse&ns=*&{FOREVER}")
        websocket = self.enterContext(
            contextlib.closing(WebSocket(self.server, f"/v1/ws?token={team.secret}"))
        )
        websocket.subscribe("s", "kv")
        self.await_watches("a", 4)
        team.put("/v1/kv/k", "re-evaluates them")
        for target in (f"/v1/kv/k?{FOREVER}", "/v1/stream", f"/v1/kv/?recurse&ns=*&{FOREVER}"):
            reply = team.request("GET", target)
            self.assertEqual((reply.status, reply.headers["Retry-After"]), (429, "1"))
            self.assertIn('namespace "a" uses 4 of 4 Watches', reply.body.decode())
        self.register("a", "web")
        self.root.set_agent_token("dns", ROOT)
        for _ in range(15):
            self.assertEqual(resolve(self.server, "web.service.a.ns.consul")[0], 1)
        first.close()
        websocket.close()
        self.await_watches("a", 2)


class Suspension(QuotaTest):
    def test_it_ends_watches_and_reaches_client_agents(self) -> None:
        self.begin("a", "b")
        agent = self.secured_agent({"token_ttl": "1s", "tokens": {"agent": ROOT}})
        self.register("a", "web")
        for suspends in ("token", "namespace"):
            with self.subTest(suspends):
                team, other = self.team("a", agent), self.team("b", agent)
                target = team.quota if suspends == "token" else "/v1/namespace/a"
                cached = "/v1/health/service/web?cached"
                self.assertEqual({team.status("GET", each) for each in (cached, "/v1/agent/services")}, {200})
                query = self.watch(team, f"/v1/kv/k?{FOREVER}")
                stream = self.watch(team, "/v1/stream").getresponse()
                self.await_watches("a", 3)
                self.root.put(target, {"Suspended": True})
                self.assert_denied(team.request("PUT", "/v1/kv/k", "v"), "is suspended")
                ended = query.getresponse()
                self.assertEqual(ended.status, 403)
                self.assertIn(suspends, ended.read().decode())
                self.assertIn("access-changed", list(iter(lambda stream=stream: next_event(stream), ""))[-1])
                for each in (cached, "/v1/agent/services"):
                    wait_until(
                        f"{each} to be refused",
                        lambda team=team, each=each: team.status("GET", each) == 403,
                        10,
                    )
                self.await_watches("a", 0)
                self.assertEqual(other.status("PUT", "/v1/kv/k", "v"), 200)
                self.assertEqual(len(self.root.get("/v1/health/service/web?ns=a")), 1, "operators inspect")
                if suspends == "namespace":
                    self.assert_denied(self.root.request("PUT", "/v1/kv/k?ns=a"), "is suspended")
                    self.assertTrue(
                        json.loads(self.succeeds(team, "quota", "show", "-format=json"))["Suspended"]
                    )
                    self.assertEqual(
                        self.client(self.server, key_prefix={"": "read"}).status("GET", "/v1/kv/k"), 404
                    )
                self.root.put(target, {"Suspended": False})
                self.assertEqual(team.status("PUT", "/v1/kv/k", "v"), 200)

    def test_a_token_in_the_default_namespace(self) -> None:
        self.begin("a")
        token = self.root.token(rules(key_prefix={"": "write"}))
        robot = Client(self.server, token["SecretID"])
        query = self.watch(robot, f"/v1/kv/k?{FOREVER}")
        self.await_watches("default", 1)
        self.succeeds(self.root, "quota", "suspend", token["AccessorID"])
        self.assertEqual(query.getresponse().status, 403)
        self.succeeds(self.root, "quota", "resume", token["AccessorID"])
        self.assertEqual(robot.status("PUT", "/v1/kv/k"), 200)


class IndirectUse(TeamTest):
    def test_suspension_reaches_stored_tokens_and_hash_queries(self) -> None:
        self.begin("a")
        team, other = self.team("a"), self.team("a")
        self.register("a", "web")
        team.call("POST", "/v1/query", {"Name": "q", "Token": team.secret, "Service": {"Service": "web"}})
        self.assertEqual(len(other.get("/v1/query/q/execute")["Nodes"]), 1)
        other.put("/v1/agent/service/register", {"Name": "local"})
        digest = team.get("/v1/agent/service/local")["ContentHash"]
        with contextlib.closing(team.send(f"/v1/agent/service/local?hash={digest}&wait=5m")) as waiting:
            self.root.put(team.quota, {"Suspended": True})
            self.assertEqual(waiting.getresponse().status, 403)
        self.assertEqual(other.status("GET", "/v1/query/q/execute"), 403)
        self.root.put("/v1/namespace/a", {"Suspended": True})
        self.assertEqual(other.status("PUT", other.quota, {"Watches": 1}), 403)


if __name__ == "__main__":
    unittest.main()
