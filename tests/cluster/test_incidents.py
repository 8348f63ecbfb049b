"""Fifteen incidents on three servers and two agents: the alert, the first cause, and what a policy
does. All but the last happen at the same time, beside healthy services."""

import concurrent.futures
import json
import pathlib
import time
import unittest

import stubs
from harness import wait_until
from native import ChecksTest

ENDED = {"succeeded", "failed", "stopped", "skipped"}


class Incidents(ChecksTest):
    def setUp(self):
        super().setUp()
        self.servers = self.cluster(3)
        self.broken = set()  # services and instances
        self.restarted = pathlib.Path(self.directory, "restarted")
        self.restarted.touch()
        restartable = "hung", "restarter", "looping"
        commands = [f'{name}=echo "$KONSUL_SERVICE_ID" >>{self.restarted}' for name in restartable]
        config = self.file("agent.json", json.dumps({"restart_commands": commands}))
        self.agents = [self.agent(self.servers, f"-config-file={config}") for _ in range(2)]
        self.runner = self.agent(self.servers, f"-external-checks={self.servers.subnet}.0/24")
        self.app = stubs.Web(self, self.agents[0].host, self.respond)
        wait_until("the feature level", lambda: self.put("/v1/namespace", {"Name": "pay"}) or True)
        for query in "", "&ns=pay":
            self.put(f"/v1/history/rules?prefix={query}", {})
            self.put(f"/v1/alert/rule/service-down?{query}", {"For": "6s"})
        self.put("/v1/alert/rule/no-primary", {"For": "1s"})
        for number in range(30):
            self.put(
                "/v1/catalog/register",
                {"Node": "n", "Address": "192.0.2.1", "Service": {"Service": f"s{number}"}},
            )

    def request(self, method, path, body=None):
        api = self.api(self.agents[0])
        try:
            return api.request(
                method, path, body if body is None or isinstance(body, str) else json.dumps(body)
            )
        finally:
            api.close()

    def put(self, path, body=None):
        wait_until(path, lambda: self.request("PUT", path, body).status == 200)

    def get(self, path):
        return wait_until(
            path, lambda: (reply := self.request("GET", path)).status == 200 and [reply.json()]
        )[0]

    def key(self, name):
        return self.request("GET", f"/v1/kv/{name}?raw").body.decode()

    def respond(self, request):
        """/SERVICE/ID fails if either is broken, unless it was restarted, or if its key `workers` is 0."""
        service, instance = request.route.split("/")[1:]
        is_broken = {service, instance} & self.broken and instance not in self.restarted.read_text().split()
        is_broken = is_broken or f"{service} again" in self.broken
        return (500 if is_broken or self.key(f"{service}/workers") == "0" else 200), ""

    def register(self, service, number, version="1", needs="", query=""):
        check = {"HTTP": f"{self.app.url}/{service}/{service}-{number}", "Interval": "1s"}
        api = self.api(self.agents[number])
        wait_until(
            "a registration",
            lambda: (
                api.request(
                    "PUT",
                    f"/v1/agent/service/register{query}",
                    json.dumps(
                        {
                            "Name": service,
                            "ID": f"{service}-{number}",
                            "Check": check,
                            "Meta": {"version": version, "depends-on": needs},
                        }
                    ),
                ).status
                == 200
            ),
        )

    def deregister(self, service, number):
        self.api(self.agents[number]).request("PUT", f"/v1/agent/service/deregister/{service}-{number}")

    def await_healthy(self, service, count, query=""):
        wait_until(
            f"{count} of {service}",
            lambda: count == len(self.get(f"/v1/health/service/{service}{query or '?'}&passing")),
        )

    def start(self, service, action="rollback", needs="", query=""):
        """A healthy service with two instances, three keys and a policy."""
        for name in ("workers", "banner", "password"):
            self.put(f"/v1/kv/{service}/{name}{query}", "old")
        for number in range(2):
            self.register(service, number, needs=needs, query=query)
        self.await_healthy(service, 2, query)
        if action:
            self.put(
                f"/v1/remediation/policy/{service}",
                {
                    "Service": service,
                    "DryRun": False,
                    "Steps": [{"Action": action}, {"Action": "verify", "For": "15s"}],
                },
            )
        time.sleep(3)

    def await_alert(self, service, rule="service-down"):
        wait_until(
            f"an alert for {service}",
            lambda: any(
                (each["Service"], each["Rule"]) == (service, rule) for each in self.get("/v1/alerts?all")
            ),
            60,
        )

    def causes(self, service):
        return [each["Summary"] for each in self.get(f"/v1/timeline/{service}")["Causes"] or []]

    def outcome(self, service, statuses=ENDED):
        def last():
            runs = self.get(f"/v1/remediation/runs?service={service}")
            return runs and runs[-1]["Status"] in statuses and runs[-1]

        run = wait_until(f"a run for {service}", last, 90)
        return f"{run['Status']}: {run['Events'][-1]['Message']}"

    def deploy(self, service, numbers=(0, 1)):
        for number in numbers:
            self.register(service, number, "2")

    def bad_deployment(self):
        self.start("deployed")
        self.deploy("deployed")
        self.broken.add("deployed")
        self.assertIn("skipped", self.outcome("deployed"))
        self.assertIn("version 2", self.causes("deployed")[0])

    def bad_canary(self):
        self.start("canary")
        self.deploy("canary", [0])
        self.broken.add("canary-0")
        self.await_healthy("canary", 1)
        self.assertIn("version 2", self.causes("canary")[0])

    def fails_after_a_harmless_key(self, service, cause):
        """Nothing tells the two changes apart. The policy tries the later one, and puts it back."""
        time.sleep(12)
        self.put(f"/v1/kv/{service}/banner", "new")
        self.broken.add(service)
        self.await_alert(service)
        self.assertIn(cause, str(self.causes(service)[:2]))
        self.assertIn("the rollback was undone", self.outcome(service))
        self.assertEqual(self.key(f"{service}/banner"), "new")

    def delayed_key(self):
        self.start("delayed")
        self.put("/v1/kv/delayed/pool", "1")
        self.fails_after_a_harmless_key("delayed", "delayed/pool")

    def delayed_deployment(self):
        self.start("leaking")
        self.deploy("leaking")
        self.fails_after_a_harmless_key("leaking", "version 2")

    def two_keys(self):
        self.start("two")
        self.put("/v1/txn", [{"KV": {"Verb": "set", "Key": "two/workers", "Value": "MA=="}}])
        self.put("/v1/kv/two/banner", "new")
        self.assertRegex(self.outcome("two"), "succeeded: .*konsulctl kv rollback")
        self.assertIn("two/workers", self.causes("two")[0])

    def database_dies(self, service, action):
        """Its check notices later than those of its caller."""
        redis = stubs.Redis(self, self.runner.host)
        replica = stubs.Redis(self, self.runner.host, "slave")
        for number, each in enumerate((redis, replica, replica)):
            self.put(
                "/v1/catalog/register",
                {
                    "Node": f"{service}-db{number}",
                    "Address": "192.0.2.1",
                    "NodeMeta": {"external-node": "true"},
                    "Service": {"Service": f"{service}-db"},
                    "Check": {
                        "Name": "db",
                        "ServiceID": f"{service}-db",
                        "Definition": {"Redis": each.address, "Interval": "1s"},
                    },
                },
            )
        self.await_healthy(f"{service}-db", 3)
        self.start(service, action, needs=f"{service}-db")
        self.put(f"/v1/kv/{service}/banner", "new")
        self.broken.add(service)
        self.await_healthy(service, 0)
        redis.role = None
        self.await_alert(f"{service}-db", "no-primary")
        self.assertIn("skipped: a dependency is failing", self.outcome(service))
        self.assertRegex(self.causes(service)[0], f"{service}-db0(: check db is critical| is no longer)")
        self.assertEqual(self.key(f"{service}/banner"), "new")
        self.assertNotIn(service, self.restarted.read_text())

    def rotated_password(self):
        self.start("rotated")
        self.put("/v1/kv/rotated/password", "new")
        self.broken.add("rotated")
        self.outcome("rotated", {"waiting"})
        self.assertIn("rotated/password", self.causes("rotated")[0])
        self.broken.remove("rotated")
        self.assertIn("stopped: its alert was resolved", self.outcome("rotated"))
        self.assertEqual(self.key("rotated/password"), "new")

    def scheduler_removes_the_instances(self):
        self.start("removed")
        self.put("/v1/kv/removed/workers", "0")
        self.await_healthy("removed", 0)
        for number in range(2):
            self.deregister("removed", number)
        self.await_alert("removed")
        self.assertIn("removed/workers", self.causes("removed")[0])

    def other_namespace(self):
        self.start("billing", None, query="?ns=pay")
        self.start("checkout", needs="pay/billing")
        self.put("/v1/kv/billing/banner?ns=pay", "new")
        self.put("/v1/kv/checkout/banner", "new")
        self.broken |= {"billing", "checkout"}
        self.assertIn("skipped", self.outcome("checkout"))
        self.assertEqual(self.causes("checkout")[0], "key billing/banner was updated in namespace pay")

    def no_change(self):
        self.start("expired")
        self.broken.add("expired")
        self.assertIn("skipped", self.outcome("expired"))
        self.assertEqual(self.causes("expired"), [])

    def both_hang(self):
        self.start("hung", "restart")
        self.broken.add("hung")
        self.assertIn("failed: verify failed: 1 of 2 instances are healthy", self.outcome("hung"))
        self.assertEqual(self.causes("hung"), [])

    def crash_loop(self):
        """The restart helps for five seconds."""
        self.start("looping", "restart")
        self.deregister("looping", 1)
        self.broken.add("looping")
        wait_until("the restart", lambda: "looping" in self.restarted.read_text(), 60)
        time.sleep(5)
        self.broken.add("looping again")
        self.assertIn("failed: verify failed", self.outcome("looping"))

    def rolling_restart(self):
        self.start("rolling")
        for number in range(2):
            self.deregister("rolling", number)
            self.register("rolling", number)
            self.await_healthy("rolling", 2)
        time.sleep(8)
        self.assertEqual(self.causes("rolling"), [])
        self.assertNotIn('"rolling"', json.dumps(self.get("/v1/alerts?all")))

    def node_and_leader_lost(self):
        self.put("/v1/kv/alone/banner", "old")
        self.register("alone", 1)
        self.await_healthy("alone", 1)
        self.put("/v1/kv/alone/banner", "new")
        self.agents[1].kill()
        self.servers.wait_for_leader().kill()
        self.await_alert("alone")
        self.assertIn(f"node {self.agents[1].name}: check serfHealth", self.causes("alone")[0])

    def test_incidents(self):
        incidents = [
            (each,)
            for each in (
                self.bad_deployment,
                self.bad_canary,
                self.delayed_key,
                self.delayed_deployment,
                self.two_keys,
                self.rotated_password,
                self.scheduler_removes_the_instances,
                self.other_namespace,
                self.no_change,
                self.both_hang,
                self.crash_loop,
                self.rolling_restart,
            )
        ]
        incidents += [
            (self.database_dies, "reverter", "rollback"),
            (self.database_dies, "restarter", "restart"),
        ]
        with concurrent.futures.ThreadPoolExecutor(len(incidents)) as pool:
            results = [pool.submit(*each) for each in incidents]
        for (incident, *_), result in zip(incidents, results, strict=True):
            with self.subTest(incident.__name__):
                result.result()
        self.node_and_leader_lost()


if __name__ == "__main__":
    unittest.main()
