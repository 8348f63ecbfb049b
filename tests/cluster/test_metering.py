"""Metered requests, storage and instances; prices, budgets and idle lists."""

import csv
import io
import time
import unittest

from acl_support import Client
from harness import wait_until
from test_quotas import TeamTest

SETTINGS = "/v1/usage/settings"


class Metering(TeamTest):
    def begin(self, *names: str, **settings: object) -> None:
        super().begin(*names, **settings)
        self.root.put(SETTINGS, {"FlushInterval": "100ms"})

    def await_requests(self, client: Client, query: str, reads: int, writes: int) -> dict:
        def counted():
            report = client.get(f"/v1/usage?{query}")
            return (report["Total"]["Reads"], report["Total"]["Writes"]) == (reads, writes) and report

        return wait_until(f"{reads} reads and {writes} writes in {query}", counted, 15)

    def test_all_servers_count_each_request_once(self) -> None:
        self.begin("a", "b", size=3)
        team, other = self.team("a"), self.team("b")  # one write each
        for server in self.servers:
            client = Client(server, team.secret)
            client.put("/v1/kv/k", "v")
            client.get("/v1/kv/k")
            client.get("/v1/kv/k?index=999999&wait=10ms")
        self.assertEqual(other.status("GET", "/v1/kv/k?ns=a"), 403)
        report = self.await_requests(team, "step=hour", 6, 4)
        self.assertEqual(sum(point["Reads"] for point in report["Rows"][0]["Points"]), 6)
        self.assert_denied(other.request("GET", "/v1/usage?ns=a"))
        self.assert_denied(other.request("GET", "/v1/usage?ns=default"))
        self.assertEqual(
            [row["Namespace"] for row in self.await_requests(other, "ns=*", 0, 1)["Rows"]], ["b"]
        )
        self.assertEqual(team.get("/v1/usage?from=2001-01-01&to=2001-02-01")["Rows"], [])

        self.root.call("DELETE", "/v1/namespace/a")
        self.create("a")
        self.await_requests(self.team("a"), "ns=*", 0, 1)
        rows = self.root.get("/v1/usage?ns=*")["Rows"]
        self.assertEqual(
            [(row["Namespace"], row["Total"]["Reads"]) for row in rows if row["Deleted"]], [("a", 6)]
        )

    def test_an_idle_cluster_accrues_storage_without_writing(self) -> None:
        self.begin("a")
        for name in ("a", "default"):
            self.root.put(f"/v1/kv/big?ns={name}", "x" * (1 << 18))
            for instance in "12":
                self.register(name, "web", instance)
            self.await_requests(self.root, f"ns={name}", 0, 3)
        time.sleep(1)
        # Public, because the use of a token would be recorded.
        self.root.put(
            "/v1/acl/token/00000000-0000-0000-0000-000000000002",
            {"Policies": [{"Name": "global-management"}]},
        )
        anonymous = Client(self.server)
        time.sleep(1)
        index = self.server.api.metrics()["konsul_raft_last_index"]
        before = anonymous.get("/v1/usage?ns=*")["Total"]
        time.sleep(2)
        rows = anonymous.get("/v1/usage?ns=*")["Rows"]
        self.assertEqual(self.server.api.metrics()["konsul_raft_last_index"], index)
        self.assertGreaterEqual(
            sum(row["Total"]["InstanceHours"] for row in rows) - before["InstanceHours"], 4 * 1.99 / 3600
        )
        for row in rows:
            total = row["Total"]
            self.assertAlmostEqual(total["GiBHours"] * 4096 / (total["InstanceHours"] / 2), 1, delta=0.4)
        self.root.call("DELETE", "/v1/namespace/a")
        time.sleep(1)
        final = anonymous.get("/v1/usage?ns=a")["Total"]
        self.assertGreaterEqual(final["InstanceHours"], rows[0]["Total"]["InstanceHours"])
        time.sleep(1.5)
        self.assertEqual(anonymous.get("/v1/usage?ns=a")["Total"], final)

    def test_prices_budgets_and_csv(self) -> None:
        self.begin("a", "b")
        team, other = self.team("a"), self.team("b")
        self.succeeds(
            self.root, "usage", "settings", "-currency=EUR", "-million-reads=500000", "-million-writes=2e6"
        )
        self.register("a", "=1+1,x")
        for service in ("=1+1,X", "=1+1,x", "made-up", "made-up-too"):
            team.get(f"/v1/health/service/{service}")
        self.assertAlmostEqual(self.await_requests(team, "", 4, 2)["Total"]["Cost"], 6)
        lines = list(
            csv.DictReader(io.StringIO(self.succeeds(team, "usage", "report", "-by=service", "-csv")))
        )
        self.assertEqual(
            [(line["Service"], line["Reads"], line["Cost"], line["Currency"]) for line in lines],
            [("'=1+1,x", "2", "1.000000", "EUR")],
        )
        self.assertRegex(self.succeeds(self.root, "usage", "report", "-namespace=*"), r"a +4 +2 .* 6\.00")
        for amount, state in (("1000", "ok"), ("6.000001", "at-risk"), ("5", "exceeded")):
            self.succeeds(self.root, "usage", "set-budget", "a", amount)
            self.assertEqual([each["State"] for each in team.get("/v1/usage/budgets")], [state])
        self.assertIn("exceeded", self.succeeds(team, "usage", "budgets"))
        wait_until("the warning", lambda: "budget exceeded" in self.server.log())
        self.assertIn(
            'konsul_namespace_spent{namespace="a"} 6',
            self.root.request("GET", "/v1/agent/metrics?format=prometheus").body.decode(),
        )
        self.assertEqual(other.get("/v1/usage/budgets"), [])
        self.assert_denied(team.request("PUT", "/v1/usage/budget/a", {"Amount": 9}))

        snapshot = self.root.request("GET", "/v1/snapshot").body
        self.root.call("DELETE", "/v1/namespace/a")
        self.assertEqual(self.root.get("/v1/usage/budgets"), [])
        self.root.put("/v1/snapshot", snapshot)
        self.assertEqual([each["Spent"] for each in team.get("/v1/usage/budgets")], [6])

        self.root.put(SETTINGS, {"FlushInterval": "1h"})
        team.put("/v1/kv/before-the-shutdown")
        self.server.stop()
        self.start_single(self.server)
        self.await_requests(team, "", 4, 3)

    def test_bad_input(self) -> None:
        self.begin("a")
        for body in (
            {"Currency": "=A1"},
            {"FlushInterval": "0s"},
            {"RetentionDays": 1},
            {"Prices": 3},
            "[]",
            {"Prices": {"GiBMonth": -1}},
            {"Prices": {"GiBMonth": "1"}},
            {"Prices": {"Other": 1}},
        ):
            self.assertEqual(self.root.status("PUT", SETTINGS, body), 400, body)
        for query in (
            "?from=x",
            "?from=2030-01-01&to=2020-01-01",
            "?step=week",
            "?by=service&step=hour",
            "?format=xml",
            "?to=infinite-future",
            "?ns=a%20b",
            "/idle?for=0s",
            "/idle?for=x",
            "/idle?limit=10001",
        ):
            self.assertEqual(self.root.status("GET", f"/v1/usage{query}"), 400, query)
        for name, body, status in (
            ("a", {}, 400),
            ("a", {"Amount": 1e99}, 400),
            ("a", "1", 400),
            ("missing", {"Amount": 1}, 404),
        ):
            self.assertEqual(self.root.status("PUT", f"/v1/usage/budget/{name}", body), status, body)

    def test_only_what_nobody_uses_is_idle(self) -> None:
        self.begin("a", "b")
        team, unused = self.team("a"), self.team("a")
        self.team("b")
        for key in ("read", "in-txn", "tree/deep/leaf", "old/unused"):
            team.put(f"/v1/kv/{key}", "v")
        for service in ("found", "queried", "unused"):
            self.register("a", service)
        team.call("POST", "/v1/query", {"Name": "q", "Service": {"Service": "queried"}})
        self.assertFalse(team.get("/v1/usage/idle")["Observed"])

        def idle():
            for target in (
                "kv/read",
                "kv/tree/?recurse",
                "kv/?keys",
                "health/service/found",
                "query/q/execute",
            ):
                team.get(f"/v1/{target}")
            team.put("/v1/txn", [{"KV": {"Verb": "get", "Key": "in-txn"}}])
            found = team.get("/v1/usage/idle?for=2s")
            return [
                [item[name] for item in found[kind]["Items"]]
                for kind, name in (("Services", "Name"), ("Keys", "Key"), ("Tokens", "AccessorID"))
            ]

        wait_until("an idle entry of each kind", lambda: all(idle()), 20)
        self.assertEqual(idle(), [["unused"], ["old/unused"], [unused.accessor]])
        self.assertIn("old/unused", self.succeeds(team, "usage", "idle", "-for=2s"))
        blind = self.root.put("/v1/acl/token?ns=a", {"ServiceIdentities": [{"ServiceName": "other"}]})
        found = Client(self.server, blind["SecretID"]).get("/v1/usage/idle?for=2s")
        self.assertEqual((found["Keys"]["Count"], found["Tokens"]["Count"]), (0, 0))


if __name__ == "__main__":
    unittest.main()
