"""Native checks, result tags, HTTP expectations and external checks, against stubs."""

import json
import time
import unittest

import stubs
from harness import fresh_subnet, wait_until
from native import ChecksTest
from secured import DENY, MANAGEMENT

SYSTEMS = ["PostgreSQL", "MySQL", "Redis", "MongoDB", "Kafka", "Elasticsearch", "RabbitMQ", "NATS"]


class Local(ChecksTest):
    def test_tags_follow_the_role_on_one_connection(self):
        server = self.single()
        redis = stubs.Redis(self, server.host)
        self.local(server.api, "a", {"Redis": redis.address, "MaxLag": "5s"}, Tags=["v1", "replica"])
        self.assertEqual(
            self.expect(server.api, "a", "passing", "primary", ["v1", "primary"])["Type"], "redis"
        )
        redis.role = "slave"
        self.expect(server.api, "a", "passing", tags=["v1", "replica"])
        redis.lag = 6
        self.expect(server.api, "a", "critical", "lag 6s (MaxLag is 5s)", ["v1", "replica"])
        self.assertEqual(redis.connections, 1)
        redis.role = None
        self.expect(server.api, "a", "critical", tags=["v1"])
        redis.role = "master"
        self.expect(server.api, "a", "passing", tags=["v1", "primary"])
        redis.role = None
        self.expect(server.api, "a", "critical", tags=["v1", "failed-primary"])

    def test_the_roles_of_keydb_and_dragonfly(self):
        server = self.single()
        for role, tags in ("active-replica", ["primary", "multi-primary"]), ("replica", ["replica"]):
            self.local(server.api, role, {"Redis": stubs.Redis(self, server.host, role).address})
            self.expect(server.api, role, "passing", tags=tags)

    def test_replicas_may_have_their_primary_in_another_datacenter(self):
        first = self.single()
        federated = self.single("-datacenter=dc2", f"-retry-join-wan={first.host}")
        alone = self.single()
        wait_until("dc1", lambda: "dc1" in federated.api.request("GET", "/v1/catalog/datacenters").json())
        replica = stubs.Redis(self, alone.host, "slave")
        replica.link = "down"

        def set_delay(api, rule):
            path = f"/v1/alert/rule/{rule}"
            wait_until(rule, lambda: api.request("PUT", path, '{"For":"1s"}').status == 200)

        def firing(server):
            return {each["Rule"] for each in server.api.request("GET", "/v1/alerts").json()}

        for server in federated, alone:
            for rule in "no-primary", "replica-lag":
                set_delay(server.api, rule)
            self.local(server.api, "a", {"Redis": replica.address})
        wait_until("both alerts", lambda: firing(alone) == {"no-primary", "replica-lag"})
        self.assertEqual(wait_until("an alert", lambda: firing(federated)), {"replica-lag"})

    def test_more_checks_than_kept_connections(self):
        server = self.single()
        redis = stubs.Redis(self, server.host)
        for number in range(1050):
            self.local(server.api, f"db{number}", {"Redis": redis.address, "Interval": "3s"})
        wait_until("logins for each probe", lambda: redis.connections > 1100)
        wait_until("all to pass", lambda: len(self.instances(server.api, query="?passing")) == 1050)
        wait_until("1,024 open connections", lambda: redis.connections - redis.closed == 1024)

    def test_a_restart_keeps_the_role_until_the_next_result(self):
        server = self.single()
        self.local(server.api, "a", {"Redis": stubs.Redis(self, server.host).address, "Interval": "1h"})
        self.expect(server.api, "a", "passing", tags=["primary"])
        before = self.instances(server.api)["a"]["Service"]
        server.stop()
        self.start_single(server)
        wait_until("the agent's tags", lambda: server.api.request(
            "GET", "/v1/agent/service/a").json()["Tags"] == ["primary"])
        self.assertEqual(self.instances(server.api)["a"]["Service"], before)

    def test_any_check_sets_tags_until_it_is_deregistered(self):
        api = self.single().api
        check = {"TTL": "1h", "Interval": None, "PassingTags": ["up"], "CriticalTags": ["down"]}
        self.local(api, "a", check, Tags=["v1"])
        self.expect(api, "a", "critical", tags=["v1", "down"])
        api.request("PUT", "/v1/agent/check/pass/service:a")
        self.expect(api, "a", "passing", tags=["v1", "up"])
        api.request("PUT", "/v1/agent/check/deregister/service:a")
        self.assertEqual(self.instances(api)["a"]["Service"]["Tags"], ["v1"])

    def test_http_expectations(self):
        server = self.single()
        url = stubs.Web(self, server.host, lambda request: (int(request.route[1:]), "x" * 9000 + "ready")).url
        cases = [(404, {"ExpectStatus": 404}, "passing", ""),
                 (200, {"ExpectStatus": "401,403-404"}, "critical", "expected status 401,403-404"),
                 (429, {"ExpectStatus": "200"}, "critical", "429"),
                 (200, {"ExpectBody": "rea.y$"}, "passing", ""),
                 (200, {"ExpectBody": "^ready"}, "critical", "does not match"),
                 (500, {"ExpectBody": "ready"}, "critical", "500")]
        for number, (code, check, *_) in enumerate(cases):
            self.local(server.api, f"h{number}", {"HTTP": f"{url}/{code}", **check})
        for number, (_, _, status, text) in enumerate(cases):
            self.expect(server.api, f"h{number}", status, text)

    def test_other_protocols_and_endless_responses(self):
        server = self.single()

        def endless(connection):
            connection.sendall(b"+")
            while True:
                connection.sendall(b"N" * 65536)

        def ssh(connection):
            connection.sendall(b"SSH-2.0-OpenSSH_9.2p1 Debian\r\n")
            time.sleep(1)
        other, flood = stubs.tcp(self, server.host, ssh), stubs.tcp(self, server.host, endless)
        for system in SYSTEMS:
            self.local(server.api, system, {system: other, "Interval": "1h"})
        self.local(server.api, "flood", {"Redis": flood, "Interval": "1h"})
        for system in SYSTEMS:
            cause = "another protocol" if system in SYSTEMS[:5] else "closed the connection inside a reply"
            self.expect(server.api, system, "critical", cause)
        self.expect(server.api, "flood", "critical", "exceeds 1 MiB")

    def test_passwords_go_only_where_the_agent_allows(self):
        subnet, secret = fresh_subnet(), self.file("password", "\ufeffs3cret-planted\r\n \n")
        server = self.single(f"-check-password-file={secret}={subnet}.0/28")
        inside = stubs.Redis(self, f"{subnet}.1", password="s3cret-planted")
        wrong, outside = stubs.Redis(self, f"{subnet}.2", password="other"), stubs.Redis(self, f"{subnet}.99")
        for name, redis in {"inside": inside, "wrong": wrong, "outside": outside}.items():
            self.local(server.api, name, {"Redis": redis.address, "PasswordFile": secret})
        self.expect(server.api, "inside", "passing")
        self.expect(server.api, "wrong", "critical", "WRONGPASS")
        self.expect(server.api, "outside", "critical", "check_password_files does not allow")
        self.assertEqual(outside.connections, 0)
        self.assertIn("check_password_files", self.local(
            server.api, "x", {"Redis": inside.address, "PasswordFile": self.file("other", "x")}, 400))
        self.assertNotIn("s3cret", json.dumps(self.instances(server.api)) + server.log())

    def test_refusals_name_the_member(self):
        api = self.single().api
        for check, text in [({"Redis": "a", "Password": "hunter2"}, "PasswordFile"),
                            ({"Redis": "redis://u:hunter2@a"}, "HOST:PORT"),
                            ({"Redis": "a", "TCP": "a:1"}, "cannot be combined"),
                            ({"Redis": "a", "Kafka": "a"}, "cannot be combined"),
                            ({"Redis": "a", "Interval": None}, "Interval"),
                            ({"Kafka": "a", "MaxLag": "1s"}, "MaxLag"),
                            ({"TCP": "a:1", "ExpectBody": "a"}, "for HTTP checks"),
                            ({"HTTP": "http://a", "ExpectBody": "("}, "ExpectBody"),
                            ({"HTTP": "http://a", "ExpectStatus": "2xx"}, "ExpectStatus")]:
            error = self.local(api, "x", check, 400)
            self.assertIn(text, error)
            self.assertNotIn("hunter2", error)


class External(ChecksTest):
    def test_agents_share_checks_and_take_over(self):
        cluster = self.cluster(1)
        api = cluster[0].api
        agents = [self.agent(cluster, f"-external-checks={cluster.subnet}.0/24") for _ in range(2)]
        databases = {f"db{n}": stubs.Redis(self, f"{cluster.subnet}.200", "slave") for n in range(20)}
        for name, redis in databases.items():
            self.external(api, name, {"Redis": redis.address})

        def runners():
            return {each["Checks"][0]["Output"].partition("checked by ")[2][:4]
                    for each in self.instances(api).values()}
        wait_until("both agents to run checks", lambda: runners() == {each.name for each in agents})
        agents[0].kill()
        for redis in databases.values():
            redis.role = "master"
        for name in databases:
            self.expect(api, name, "passing", agents[1].name, ["static", "primary"])
        # Unchanged results are not written.
        before, probes = self.instances(api), databases["db0"].probes
        wait_until("more probes", lambda: databases["db0"].probes > probes + 2)
        self.assertEqual(self.instances(api), before)

    def test_a_namespace_with_too_many_checks_for_one_list_stops_no_other(self):
        server = self.single("-external-checks=127.0.0.0/8")
        api = server.api
        for name in ("greedy", "other"):
            wait_until("the namespace", lambda name=name: api.request(
                "PUT", "/v1/namespace", json.dumps({"Name": name})).status == 200)
        for node in range(90):
            checks = [{"CheckID": f"c{n}", "ServiceID": "s", "Output": "x" * 4000} for n in range(100)]
            self.assertEqual(api.request("PUT", "/v1/catalog/register?ns=greedy", json.dumps({
                "Node": f"g{node}", "Address": "192.0.2.1", "NodeMeta": {"external-node": "true"},
                "Service": {"Service": "s"}, "Checks": checks})).status, 200)
        self.assertEqual(api.request("GET", "/v1/health/state/any?ns=*").status, 413)
        for name in ("other", "default"):
            self.external(api, name, {"Redis": stubs.Redis(self, server.host).address}, f"?ns={name}")
            self.expect(api, name, "passing", query=f"?ns={name}")

    def test_targets_are_restricted_and_scripts_never_run(self):
        subnet = fresh_subnet()
        server = self.single("-enable-script-checks", f"-external-checks={subnet}.1")
        reached = []
        other = stubs.Web(self, f"{subnet}.2", lambda request: reached.append(request) or "")
        redirect = stubs.Web(self, f"{subnet}.1", lambda _: (302, "", {"Location": other.url}))
        cases = {"http": {"HTTP": other.url}, "redirect": {"HTTP": redirect.url},
                 "udp": {"UDP": other.address}, "tcp": {"TCP": other.address}}
        for name, check in cases.items():
            self.external(server.api, name, check)
        self.external(server.api, "script", {"ScriptArgs": ["true"]})
        self.external(server.api, "typo", {"TCP": redirect.address, "Intervall": "1s"})
        for name in cases:
            self.expect(server.api, name, "critical", "external_checks does not allow")
        self.expect(server.api, "script", "critical", "never run scripts")
        self.expect(server.api, "typo", "critical", "Intervall")
        self.assertEqual(reached, [])

    def test_registrations_change_under_a_running_check(self):
        """consul-esm issues 36, 119 and 296."""
        server = self.single("-external-checks=127.0.0.0/8")
        redis, other = stubs.Redis(self, server.host), stubs.Redis(self, server.host, "slave")
        for _ in range(2):  # The second time resets the status and the tags.
            self.external(server.api, "a", {"Redis": redis.address})
            self.expect(server.api, "a", "passing", tags=["static", "primary"])
        server.api.request("PUT", "/v1/catalog/deregister", '{"Node": "a"}')
        self.external(server.api, "a", {"Redis": other.address})
        self.expect(server.api, "a", "passing", tags=["static", "replica"])
        old, new = redis.probes, other.probes
        wait_until("more probes", lambda: other.probes > new + 1)
        self.assertEqual(redis.probes, old)

    def test_definitions_as_users_of_consul_esm_write_them(self):
        """Its issues 7, 9, 51, 73, 247 and 315."""
        server = self.single("-external-checks=127.0.0.0/8")
        codes, seen = [200], []
        web = stubs.Web(self, server.host,
                        lambda request: seen.append(request.headers["X-A"]) or (codes[0], ""))
        closed = f"{server.host}:{stubs.free_port(server.host)}"
        checks = {
            "lower": {"http": web.url, "interval": "1s", "header": {"X-A": ["b"]}, "Name": "a", "TCP": "",
                      "OSService": "", "Timeout": "0s", "FailuresBeforeCritical": 3},
            "tls": {"TCP": web.address, "TCPUseTLS": True, "Interval": "1s"},
            "gone": {"TCP": closed, "Interval": 1_000_000_000, "DeregisterCriticalServiceAfter": "1m"}}
        server.api.request("PUT", "/v1/catalog/register", json.dumps({
            "Node": "n", "Address": "192.0.2.1",
            "NodeMeta": {"external-node": "true", "external-probe": "true"}}))
        for name, definition in checks.items():
            server.api.request("PUT", "/v1/catalog/register", json.dumps({
                "Node": "n", "SkipNodeUpdate": True, "Service": {"ID": name, "Service": "db"},
                "Checks": [{"Name": name, "ServiceID": name, "status": "warning",
                            "Definition": definition}]}))
        self.expect(server.api, "lower", "passing")
        self.expect(server.api, "tls", "critical")
        wait_until("the deregistration", lambda: "gone" not in self.instances(server.api), 120)
        codes[0], before = 500, len(seen)
        self.expect(server.api, "lower", "critical")
        self.assertGreaterEqual(len(seen) - before, 3)
        self.assertEqual(set(seen), {"b"})

    def test_loopback_needs_to_be_listed(self):
        server = self.single("-config-file=" + self.file("c.hcl", "external_checks = true"))
        self.external(server.api, "own", {"HTTP": f"http://{server.http_address()}/v1/status/leader"})
        self.expect(server.api, "own", "critical", "does not allow")

    def test_with_acls_namespaces_and_a_restore(self):
        acl = {**DENY, "tokens": {**DENY["tokens"], "external_checks": MANAGEMENT}}
        config = self.file("c.json", json.dumps({"acl": acl, "external_checks": ["127.0.0.0/8"]}))
        server = self.single(f"-config-file={config}")
        api = self.api(server, token=MANAGEMENT)
        wait_until("a namespace", lambda: api.call("PUT", "/v1/namespace", {"Name": "team"}))
        redis = stubs.Redis(self, server.host)
        self.external(api, "a", {"Redis": redis.address}, "?ns=team")
        self.expect(api, "a", "passing", tags=["static", "primary"], query="?ns=team")
        snapshot = api.request("GET", "/v1/snapshot").body
        redis.role = "slave"
        self.expect(api, "a", "passing", tags=["static", "replica"], query="?ns=team")
        self.assertEqual(api.request("PUT", "/v1/snapshot", snapshot).status, 200)
        self.expect(api, "a", "passing", tags=["static", "replica"], query="?ns=team")


if __name__ == "__main__":
    unittest.main()
