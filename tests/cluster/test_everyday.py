"""konsulctl health, doctor, wait, timeline and query, and the conventions that all commands share."""

import json
import pathlib
import shlex
import subprocess
import unittest

from acl_support import AclTest, Client
from harness import BIN, DEADLINE, wait_until

RELEASED = pathlib.Path(__file__).with_name("commands-1.0.txt")


class CommandTest(AclTest):
    def ctl(self, line, code=0, client=None, stdin=""):
        """Returns what the command printed on both streams."""
        done = (client or self.root).ctl(*shlex.split(line), stdin=stdin)
        self.assertEqual(done.returncode, code, f"{line}: {done.stdout}{done.stderr}")
        return done.stdout + done.stderr

    def register(self, name, status, query=""):
        check = {"TTL": "10m", "Status": status}
        self.root.put(f"/v1/agent/service/register{query}", {"Name": name, "Port": 80, "Check": check})
        wait_until(name, lambda: self.root.get(f"/v1/health/checks/{name}{query}"))

    def team(self, name):
        """An administrator of a new namespace."""
        self.root.put("/v1/namespace", {"Name": name})
        token = self.root.put(f"/v1/acl/token?ns={name}", {"Policies": [{"Name": "namespace-management"}]})
        return Client(self.servers[0], token["SecretID"])


class Health(CommandTest):
    def test_it_exits_with_0_only_if_it_saw_everything_and_nothing_fails(self):
        node = self.secured()
        self.ctl("wait servers 1")
        self.register("web", "passing")
        self.assertRegex(self.ctl("health"), "(?s)1 of 1 healthy.*checks: none.*alerts: none")
        self.assertIn("No token was sent", self.ctl("health", 1, Client(node)))
        narrow = self.client(node, operator="read", node_prefix={"": "read"})
        self.ctl("maint -enable -service=web -reason=upgrade")
        self.ctl("wait service -failing web")
        self.assertRegex(self.ctl("health"), "maintenance .*web .*upgrade")

        team = self.team("shop")
        self.register("cart", "critical", "?ns=shop")
        self.assertRegex(self.ctl("health", 3), "critical +shop +cart")
        self.assertRegex(self.ctl("health", 3, team), "(?s)critical +shop +cart.*incomplete")
        self.assertIn("incomplete", self.ctl("health", 1, narrow))
        self.ctl("health -namespace=default")
        self.assertIn("shp", self.ctl("health -namespace=shp", 1))

        for number in range(20):
            self.register(f"worker{number}", "warning")
        self.assertIn("And 14 more", self.ctl("health", 3))
        self.assertIn("worker9", self.ctl("health -all", 3))
        self.assertEqual(len(json.loads(self.ctl("health -format=json", 3))["Checks"]), 22)

    def test_failed_servers(self):
        self.secured(size=3)
        self.ctl("wait servers 3")
        self.ctl("wait members 3")
        self.servers[2].kill()
        self.ctl("wait servers 3 -timeout=2s", 1)
        wait_until("the failure", lambda: self.root.ctl("health").returncode == 3)
        self.ctl("wait servers 2")
        self.ctl("cluster remove", 2)
        self.servers[1].kill()
        self.assertIn("Timed out after 1s", self.ctl("wait leader -timeout=1s", 1))
        wait_until("no leader", lambda: not self.servers[0].api.leader())
        self.assertIn("no leader", self.ctl("health", 3))
        self.assertRegex(self.ctl("doctor", 3), "PROBLEM +leader")


class Doctor(CommandTest):
    def problems(self, client, *flags):
        done = client.ctl("doctor", "-format=json", *flags)
        return done.returncode, {each["Name"] for each in json.loads(done.stdout)["Checks"] if not each["OK"]}

    def test_a_careless_cluster(self):
        servers = self.cluster(2, ["-enable-chaos", "-enable-script-checks"])
        self.ctl("wait servers 2", client=Client(servers[0]))
        expected = {"voters", "machines", "acls", "scripts", "chaos", "tls", "gossip", "backups", "alerts"}
        self.assertEqual(self.problems(Client(servers[0])), (3, expected))

    def test_the_fixes_work(self):
        node = self.cluster(1, start=False)[0]
        node.args = [each for each in node.args if not each.startswith("-bootstrap")]
        node.start(["-secure"])
        self.ctl("wait leader", client=Client(node))
        secret = pathlib.Path(node.directory, "data/secure/management.token").read_text().strip()
        self.root = Client(node, secret)
        self.ctl("wait servers 1")
        self.assertEqual(self.problems(self.root), (3, {"voters", "backups", "alerts"}))
        destination = f"alert destination write -type=slack -url=http://{node.host}:1/"
        warnings = self.ctl(f"{destination} -match-service=wbe -match-namespace=shp main")
        self.assertRegex(warnings, '(?s)no service "wbe".*no namespace "shp"')
        self.ctl("alert silence write -rule=* -duration=1h all")
        self.assertEqual(self.problems(self.root), (3, {"voters", "backups", "alerts", "silences"}))
        self.ctl("alert silence delete all")
        self.ctl(f"{destination} main")
        self.register("konsul-backup", "critical")
        self.assertEqual(self.problems(self.root), (3, {"voters", "backups", "heartbeat"}))
        self.ctl(f"{destination} -heartbeat=1h main")
        self.root.put("/v1/agent/check/pass/service:konsul-backup")
        self.ctl("wait service konsul-backup")
        self.assertEqual(self.problems(self.root, "-skip=voters"), (0, set()))
        self.assertEqual(Client(node).ctl("doctor").returncode, 1)
        self.ctl("doctor -skip=voter", 2)


class Commands(CommandTest):
    def setUp(self):
        super().setUp()
        self.node = self.secured()
        self.register("web", "passing")

    def test_wait_outlasts_a_restart_and_says_what_is_missing(self):
        self.node.kill()
        line = ["wait", "key", "-value=2", "k", f"-http-addr={self.node.http_address()}"]
        with subprocess.Popen(
            [f"{BIN}/konsulctl", *line, f"-token={self.root.secret}"], stdout=subprocess.DEVNULL
        ) as waiting:
            self.restart(self.node)
            self.ctl("kv put k 1")
            self.assertIn("another value", self.ctl("wait key -value=2 -timeout=500ms k", 1))
            self.assertIsNone(waiting.poll())
            self.ctl("kv put k 2")
            self.assertEqual(waiting.wait(DEADLINE), 0)
        self.ctl("wait leader -token=unknown")
        self.ctl("wait service web")
        self.assertIn("web: 1 (waiting for 2)", self.ctl("wait service -instances=2 -timeout=300ms web", 1))
        self.assertIn("No such instance", self.ctl("wait service -failing -timeout=300ms wbe", 1))
        self.assertIn("No token", self.ctl("wait service -timeout=300ms web", 1, Client(self.node)))
        self.assertIn("does not exist", self.ctl("wait key -namespace=nope k", 1))
        self.ctl("wait api /v1/catalog/services web")
        for wrong in (
            "wait members 0",
            "wait leader -timeout=0",
            "wait leader -timeout=5",
            "wait api /v1/ (",
        ):
            self.ctl(wrong, 2)

    def test_the_timeline_of_the_datacenter_shows_only_what_the_token_can_read(self):
        team = self.team("shop")
        self.register("cart", "critical", "?ns=shop")
        self.register("vault", "critical")
        for namespace, name in (("default", "vault"), ("shop", "cart")):
            self.ctl(f"kv put -namespace={namespace} {name}/size 1")
            entry = {"Kind": "service-defaults", "Name": name}
            self.ctl(f"config write -namespace={namespace} -", stdin=json.dumps(entry))
        whole = self.ctl("timeline -since=7d")
        for part in (
            "vault/size",
            r"\[shop\] .*cart/size",
            "defaults/vault",
            r"\[shop\] .*defaults/cart",
            "web",
        ):
            self.assertRegex(whole, part)
        self.assertLessEqual(whole.count("elected"), 1)
        self.assertEqual(len(json.loads(self.ctl("timeline -limit=2 -format=json"))["Changes"]), 2)
        own = self.ctl("timeline", client=team)
        self.assertRegex(own, "(?s)cart/size.*defaults/cart")
        self.assertNotIn("vault", own)
        narrow = self.client(
            self.node, service_prefix={"": "read"}, service={"vault": "deny"}, node_prefix={"": "read"}
        )
        part = self.ctl("timeline", client=narrow)
        self.assertRegex(part, "(?s)web.*ACLs hide")
        self.assertNotRegex(part, "vault|cart")
        self.assertIn("did you mean web?", self.ctl("timeline wbe", 1))

    def test_prepared_queries(self):
        self.assertEqual(self.ctl("query list"), "None.\nNo prepared queries.\n")
        self.assertIn("did you mean web?", self.ctl("query write -service=wbe front"))
        self.assertIn("No healthy instance", self.ctl("query execute front", 1))
        self.ctl("query write -service=web -failover-datacenter=dc2 -failover-nearest=2 -dns-ttl=10s front")
        (stored,) = self.root.get("/v1/query")
        self.assertEqual((stored["Service"]["Failover"]["NearestN"], stored["DNS"]["TTL"]), (2, "10s"))
        self.assertRegex(self.ctl("query execute front"), r"n1 +web +127\S+ +80 +dc1")
        self.ctl("query write -f=- front", stdin=self.ctl("query read -format=json front"))
        self.assertEqual(self.root.get("/v1/query")[0]["Service"], stored["Service"])
        self.assertIn("did you mean front?", self.ctl("query delete fornt", 1))
        self.ctl("query delete -if-exists front", 1, Client(self.node))
        self.ctl(f"query delete {stored['ID']}")
        self.assertEqual(self.root.get("/v1/query"), [])

    def test_a_silence_that_is_named_like_its_scope_is_refused(self):
        self.ctl("alert rule write -type=healthy-instances -service=web web-down")
        for name, advice in (
            ("web-down", "-rule=web-down"),
            ("web-dwon", "-rule=web-down"),
            ("web", "-service=web"),
        ):
            self.assertIn(advice, self.ctl(f"alert silence write -duration=2h {name}", 2))
        self.ctl("alert silence write -duration=2h -service= quiet", 2)
        self.assertEqual(self.ctl("alert silence list"), "None.\nNo alert silences.\n")
        self.assertIn("all alerts", self.ctl("alert silence write -duration=1d migration"))
        self.assertEqual(self.ctl("alert silence write -duration=1d -rule=* web"), "Wrote silence web\n")

    def test_deleting_nothing(self):
        self.ctl("alert rule write -type=healthy-instances -service=web web-down")
        self.assertIn("did you mean web-down?", self.ctl("alert rule delete web-dwon", 1))
        self.assertIn("built in", self.ctl("alert rule delete service-down", 1))
        self.ctl("alert rule delete -if-exists web-down", 1, self.client(self.node, key={"k": "read"}))
        self.assertEqual(self.ctl("alert rule delete web-down"), "Deleted rule web-down\n")
        self.assertNotIn("Deleted", self.ctl("alert rule delete -if-exists web-down"))
        secret = self.root.token("")["SecretID"]
        self.assertNotIn(secret, self.ctl(f"acl token delete -accessor-id={secret}", 1))
        self.ctl("acl policy delete -if-exists -name=nope")
        self.ctl("kv put app/a 1")
        self.assertIn("nothing was deleted", self.ctl("kv delete app/"))
        self.assertNotIn("nothing", self.ctl("kv delete -recurse app/"))

    def test_files_from_windows_and_a_forgotten_at_sign(self):
        path = pathlib.Path(self.node.directory, "web.hcl")
        for encoding in ("utf-8-sig", "utf-16"):
            path.write_text('service "web" {\r\n  policy = "read"\r\n}\r\n', encoding=encoding)
            self.ctl(f"acl policy create -name={encoding} -rules=@web.hcl")
            self.ctl("kv put file @web.hcl")
            self.assertEqual(self.root.request("GET", "/v1/kv/file?raw").body, path.read_bytes())
        for command in (
            "kv import -",
            "txn -",
            "services register -",
            "config write -",
            "query write -f=- q",
        ):
            self.assertIn("line 3: JSON", self.ctl(command, 1, stdin='{\n"a": 1,\n}'))
        self.assertIn("write @web.hcl", self.ctl("acl set-agent-token dns web.hcl", 2))
        self.assertIn("no token with this secret", self.ctl("acl set-agent-token dns dns.token"))
        self.assertNotIn("Warning", self.ctl(f"acl set-agent-token dns {self.root.secret}"))

    def test_files_adopt_what_a_template_created_but_not_what_other_files_own(self):
        self.ctl("new web-service name=checkout owner=payments -yes")
        self.ctl("export -f platform")
        self.assertIn("pass -adopt", self.ctl("apply -f platform", 1))
        self.assertIn("Nothing was changed", self.ctl("apply -f platform -adopt -dry-run"))
        self.ctl("diff -f platform -adopt", 3)
        self.ctl("apply -f platform -adopt")
        self.ctl("diff -f platform")
        self.assertIn("is owned by", self.ctl("apply -f platform -adopt -owner=other", 1))
        self.assertIn("is owned by", self.ctl("new web-service name=checkout owner=x -yes -adopt", 1))

    def test_a_team_turns_on_history_within_its_quota(self):
        team = self.team("shop")
        self.team("bank")
        self.ctl("namespace update -quota-bytes=20000 shop")
        self.ctl("kv history-rule write -max-age=7d app/", client=team)
        self.assertRegex(self.ctl("kv history-rule read app/", client=team), "MaxAge: +7d")
        statuses = [team.status("PUT", "/v1/kv/app/a", str(number) * 3000) for number in range(9)]
        self.assertEqual(set(statuses), {200})
        self.assertIn("leaves 5000 bytes", self.ctl("kv history-rule write -max-bytes=6000 web/", 1, team))
        self.assertIn("update", self.ctl("kv history app/a", client=team))
        for namespace in ("default", "bank"):
            self.ctl(f"kv history-rule write -namespace={namespace} app/", 1, team)
        for text in ('key_prefix "" { policy = "write" }', 'acl = "write"'):
            member = Client(self.node, team.token(text)["SecretID"])
            self.assert_denied(member.request("DELETE", "/v1/history/rules?prefix=app/"))
        owner = self.client(self.node, acl="write", key_prefix={"": "write"})
        self.assert_denied(owner.request("PUT", "/v1/history/rules?prefix=app/"))
        self.ctl("kv history-rule delete -yes app/", client=team)

    def test_other_mistakes_are_reported(self):
        pathlib.Path(self.node.directory, "t.tpl").write_text('{{ range service "web" }}{{ .Port }}{{ end }}')
        for client, why in (
            (Client(self.node), "No token"),
            (self.client(self.node, key={"k": "read"}), "ACLs hide"),
        ):
            self.assertIn(why, self.ctl("template -once -template=t.tpl:t.out", client=client))
            self.assertIn(why, self.ctl("watch -type=service -service=web", client=client))
        self.assertEqual(self.ctl("template -once -template=t.tpl:t.out"), "")
        self.assertIn("changed an agent in dc1", self.ctl("services register -datacenter=dc2 -name=db"))
        self.assertNotIn("Warning", self.ctl("services register -datacenter=dc1 -name=db"))
        self.assertRegex(self.ctl("services export -name=wbe -consumer-peers=x"), '(?s)"wbe".*Peer "x"')
        self.ctl("kv import -", 1, stdin='[{"key": "a", "vaule": "YQ=="}]')
        self.assertIn("No alert rule", self.ctl("wait alert -timeout=200ms servce-down", 1))
        self.assertIn("n1", self.ctl("members -status=^a"))

    def test_ask_keeps_the_direction_of_traffic(self):
        self.register("billing", "passing")
        for question, expected in (
            ("block all traffic to billing", "-deny '*' billing"),
            ("block traffic to billing from web", "-deny web billing"),
            ("block traffic from web to billing", "-deny web billing"),
            ("block traffic to billing", "-deny SOURCE billing"),
        ):
            self.assertIn(expected, self.ctl(f"ask {question}").splitlines()[0])


class Released(unittest.TestCase):
    def test_the_examples_of_1_0_still_parse(self):
        lines = [line for line in RELEASED.read_text().splitlines() if not line.startswith("chaos")]
        self.assertGreater(len(lines), 280)
        for line in lines:
            words = shlex.split(line)
            # After a positional argument, these two pass flags on to their child.
            at = 1 if words[0] == "lock" else len(words) - (words[0] == "watch")
            done = subprocess.run([f"{BIN}/konsulctl", *words[:at], "-h"], capture_output=True, check=False)
            self.assertEqual((done.returncode, done.stderr), (0, b""), line)


if __name__ == "__main__":
    unittest.main()
