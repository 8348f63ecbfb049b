"""External and synced results whose source has stopped."""

import json
import unittest

import stubs
from harness import wait_until
from secured import DENY, MANAGEMENT
from test_sync import SyncTest, container

STALE = "konsul-stale-since"


class StaleTest(SyncTest):
    def shorten_rule(self, api, query=""):
        wait_until(
            "the rule",
            lambda: api.request("PUT", f"/v1/alert/rule/stale-results{query}", '{"For": "1s"}').status == 200,
        )

    def alerts(self, api, query=""):
        listed = api.request("GET", f"/v1/alerts{query}").json()
        return " ".join(each["Summary"] for each in listed if each["Rule"] == "stale-results")

    def stale(self, api, service, query=""):
        return sorted(
            name
            for name, each in self.instances(api, service, query).items()
            if STALE in each["Node"]["Meta"]
        )


class Syncs(StaleTest):
    def test_a_sync_that_dies_or_loses_its_source(self):
        server, query = self.single(), "?ns=team"
        api = server.api
        wait_until(
            "a namespace", lambda: api.request("PUT", "/v1/namespace", '{"Name": "team"}').status == 200
        )
        self.shorten_rule(api, query)
        responses = [[container("web", 8080)]]
        docker = stubs.Web(self, self.host, lambda _: responses[-1])

        def command(owner, *flags):
            return ("sync", "docker", f"-endpoint={docker.url}", "-namespace=team", f"-owner={owner}", *flags)

        def passing():
            return sorted(name[:5] for name in self.instances(api, "web", f"{query}&passing"))

        self.ctl(server, *command("fixed"))
        loose = self.background(server, *command("loose", "-follow", "-interval=1s"))
        self.background(server, *command("tight", "-follow", "-interval=1s", "-critical-when-stale"))
        wait_until("all instances", lambda: passing() == ["fixed", "loose", "tight"])
        loose.terminate()
        responses.append((403, "denied"))
        wait_until(
            "both alerts",
            lambda: all(
                text in self.alerts(api, query)
                for text in ("loose/.lock is not running", "tight/.lock cannot list")
            ),
            60,
        )
        wait_until("both marks", lambda: len(self.stale(api, "web", query)) == 2, 60)
        self.assertEqual(passing(), ["fixed", "loose"])
        self.assertEqual(self.alerts(api), "")
        responses.pop()
        self.ctl(server, *command("loose"))  # Nothing follows these any more.
        wait_until("the recovery", lambda: len(passing()) == 3 and not self.stale(api, "web", query))
        wait_until("no alert", lambda: not self.alerts(api, query), 60)


class Runners(StaleTest):
    def test_the_only_runner_leaves_and_returns(self):
        cluster = self.cluster(1)
        api, flag = cluster[0].api, f"-external-checks={cluster.subnet}.0/24"
        self.shorten_rule(api)
        runner, redis = self.agent(cluster, flag), stubs.Redis(self, f"{cluster.subnet}.200")
        for name in ("kept", "strict"):
            self.external(api, name, {"Redis": redis.address})
            self.expect(api, name, "passing")
        api.request(
            "PUT",
            "/v1/catalog/register",
            json.dumps(
                {
                    "Node": "strict",
                    "Address": "192.0.2.1",
                    "NodeMeta": {"external-node": "true", "konsul-critical-when-stale": "true"},
                }
            ),
        )
        api.request("PUT", "/v1/namespace", '{"Name": "team"}')
        self.shorten_rule(api, "?ns=team")
        check = {"Name": "c", "ServiceID": "own", "Definition": {"Redis": redis.address, "Interval": "1s"}}
        own = {"Node": "kept", "SkipNodeUpdate": True, "Service": {"Service": "own"}, "Check": check}
        api.request("PUT", "/v1/catalog/register?ns=team", json.dumps(own))
        wait_until("the team's result", lambda: self.instances(api, "own", "?ns=team&passing"))
        runner.stop()
        self.external(api, "never", {"Redis": redis.address})  # Another program may run this check.
        wait_until("the alert", lambda: "2 nodes are stale. No agent runs" in self.alerts(api), 60)
        wait_until("the team's alert", lambda: "1 node are stale" in self.alerts(api, "?ns=team"), 60)
        wait_until("the marks", lambda: self.stale(api, "db") == ["kept", "strict"], 60)
        self.assertEqual(list(self.instances(api, query="?passing")), ["kept"])
        self.agent(cluster, flag)
        wait_until("the recovery", lambda: len(self.instances(api, query="?passing")) == 3)
        wait_until("no alert", lambda: not self.alerts(api) and not self.stale(api, "db"), 60)

    def test_an_agent_that_cannot_store_results_gives_up_its_share(self):
        own = "22222222-2222-4222-8222-222222222222"

        def flags(name, token):
            tokens = {**DENY["tokens"], "agent": MANAGEMENT, "external_checks": token}
            config = {"acl": {**DENY, "tokens": tokens}, "external_checks": ["127.0.0.0/8"]}
            return f"-config-file={self.file(name, json.dumps(config))}"

        cluster = self.cluster(1, [flags("server.json", MANAGEMENT)])
        api = self.api(cluster[0], token=MANAGEMENT)

        def grant(access, **policy):
            rules = f'node_prefix "" {{ policy = "{access}" }} service_prefix "" {{ policy = "{access}" }}'
            return api.call(
                "PUT",
                f"/v1/acl/policy/{policy.get('ID', '')}".rstrip("/"),
                {"Name": "runner", "Rules": rules},
            )

        policy = wait_until("a policy", lambda: grant("write"))
        token = api.call("PUT", "/v1/acl/token", {"SecretID": own, "Policies": [{"Name": "runner"}]})
        runner, redis = self.agent(cluster, flags("agent.json", own)), stubs.Redis(self, self.host)
        for number in range(16):
            self.external(api, f"db{number}", {"Redis": redis.address})

        def outputs():
            return [each["Checks"][0]["Output"] for each in self.instances(api).values()]

        def is_shared():
            return any(f"checked by {runner.name}" in each for each in outputs())

        wait_until("a share for the agent", is_shared)
        grant("read", **policy)
        redis.role = "slave"
        wait_until("the takeover", lambda: all(": replica" in each for each in outputs()), 60)
        grant("write", **policy)
        wait_until("its share again", is_shared, 60)
        api.request("DELETE", f"/v1/acl/token/{token['AccessorID']}")
        redis.role = "master"
        wait_until("the second takeover", lambda: all(": primary" in each for each in outputs()), 90)


if __name__ == "__main__":
    unittest.main()
