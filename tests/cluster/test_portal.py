"""Templates, scorecards and previews, with ACLs, namespaces and a second datacenter."""

import json
import pathlib
import unittest

from acl_support import rules
from federated import FederationTest, acls
from harness import wait_until

PAGE = pathlib.Path(__file__).parents[2] / "docs/reference/service-templates.md"
TEMPLATE = PAGE.read_text().split("```")[1].removeprefix("yaml\n")
AWKWARD = ["", "007", "null", '", "admin": true, "x": "', "a\n---\nkind: Namespace", "${name} $${ \\ é"]


class Portal(FederationTest):
    def exits(self, code, text, client, *args):
        done = client.ctl(*args)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        self.assertIn(text, done.stdout + done.stderr)
        return done.stdout

    def test_templates_and_scorecards(self):
        one, _ = self.federation(**acls())
        one.put("/v1/namespace", {"Name": "team"})
        one.put(
            "/v1/acl/policy?ns=team",
            {
                "Name": "admin",
                "Rules": rules(
                    key_prefix={"": "write"},
                    acl="write",
                )
                + '\nservice_prefix "" { policy = "write" intentions = "write" }',
            },
        )
        team = one.via(secret=one.put("/v1/acl/token?ns=team", {"Policies": [{"Name": "admin"}]})["SecretID"])
        for name, *more in (["web-service"], ["worker"], ["database", "caller=web"]):
            new = ("new", name, f"name={name}", "owner=a", *more)
            self.exits(3, "Nothing was changed", team, *new)
            self.assertIsNone(team.read(f"{name}/config"))
            self.exits(0, "create policy", team, *new, "-yes")
            self.exits(0, "No changes", team, *new)
            file = pathlib.Path(self.directory, "printed.yaml")
            file.write_text(self.exits(0, "", team, *new, "-print", "-namespace=team"))
            self.exits(
                0, "No changes", team, "diff", "-namespace=team", f"-owner={name}.{name}", f"-f={file}"
            )
        self.exits(
            1, "worker.worker", team, "new", "-namespace=team", "web-service", "name=worker", "owner=b"
        )
        self.exits(1, "denied", team, "new", "-yes", "-namespace=default", "worker", "name=x", "owner=a")
        for wrong in ("port=0", "port=1e3", "protocol=ftp", "caller=A", "prot=http", "name=b", "port"):
            self.exits(2, wrong.split("=")[0], one, "new", "web-service", "name=a", "owner=a", wrong)
        self.exits(0, "namespace: team", team, "catalog", "export", "-allow-partial")
        self.assertEqual(team.get("/v1/config/service-intentions/worker")["Sources"][0]["Namespace"], "*")
        self.exits(3, "two-nodes: Run instances", team, "scorecard", "worker")
        self.exits(1, "No service matches", team, "scorecard", "-owner=typo")
        self.assertEqual(self.exits(1, "-allow-partial", one.via(secret=""), "catalog", "export"), "")
        for node in ("m1", "m2"):
            one.register(node, "192.0.2.1", "web", Check={"Name": "c", "ServiceID": "web", "Type": "tcp"})
        self.exits(3, "owner:", one, "scorecard")
        self.exits(0, "", one, "catalog", "set", "-owner=front", "web")
        self.exits(0, "", one, "catalog", "set", "-page=# Hello", "web")
        self.exits(0, "PASS 4/4 web", one, "scorecard", "-owner=front")

        file = pathlib.Path(self.directory, "mine", "template.yaml")
        file.parent.mkdir()
        for old, new, error in (
            ("${retries}", "${retry}", "template.yaml:17"),
            ("default: 3", "default: 11", "at most"),
            ("config:", "${schedule}:", "free text"),
            ("maximum", "max", "max"),
            ("KVConfig", "KVConfg", "kind"),
        ):
            file.write_text(TEMPLATE.replace(old, new))
            self.exits(1, error, one, "new", "-publish", str(file.parent))
        file.write_text(TEMPLATE)
        self.exits(0, "Published", one, "new", "-publish", str(file.parent))
        for text in AWKWARD:
            self.exits(0, "", one, "new", "-yes", "cron-job", "name=007", f"schedule={text}")
            self.assertEqual(json.loads(one.read("007/config")), {"schedule": text, "retries": 3})

    def test_a_search_continues_after_a_page_without_matches(self):
        one = self.datacenter("dc1")
        for name in (*(f"s-{number}" for number in range(2048)), "wanted"):
            one.register(name[-1], "192.0.2.1", name)
        self.assertEqual(one.get("/v1/portal/services?q=wanted")["Items"], [])
        self.exits(0, '"wanted"', one, "catalog", "search", "-format=json", "wanted")

    def test_preview_in_a_secondary_datacenter(self):
        one, two = self.federation(**acls())
        wait_until(
            "replicated ACLs", lambda: two.put("/v1/namespace", {"Name": "team", "Quota": {"Keys": 99}})
        )
        self.exits(
            0, "", two, "new", "-yes", "-namespace=team", "database", "name=db", "owner=a", "caller=web"
        )
        two.write("db/secrets/password", b"planted", "?ns=team")
        two.write("db/blob", b"\xff\0", "?ns=team")
        wait_until("the entry in dc2", lambda: two.get("/v1/portal/service/db?ns=team"))
        preview = ("namespace", "preview", "-from=team")
        self.assertNotIn("planted", self.exits(0, "Skipped the secret", two, *preview, "pr"))
        self.assertIsNone(two.read("db/secrets/password", "?ns=pr"))
        self.assertEqual(two.read("db/blob", "?ns=pr"), b"\xff\0")
        self.assertEqual(two.get("/v1/secret-prefixes?ns=pr"), ["db/secrets/"])
        self.assertEqual(one.get("/v1/config/service-intentions/db?ns=pr")["Sources"][0]["Namespace"], "pr")
        self.assertEqual(one.get("/v1/namespace/pr")["Quota"]["Keys"], 99)
        self.assertIn("db/", one.get("/v1/acl/policy/name/db?ns=pr")["Rules"])
        for name in ("team", "default"):
            self.exits(1, "is not a preview", two, *preview, name)
        self.exits(0, "", one, "intention", "create", "-deny", "*", "old")
        self.exits(0, "", one, "namespace", "preview", "of-default")
        sources = one.get("/v1/config/service-intentions/old?ns=of-default")["Sources"]
        self.assertEqual([each["Namespace"] for each in sources], ["of-default", "*"])
        file = pathlib.Path(self.directory, "tried.yaml")
        for source, code, text in (("team", 1, "outside the preview"), ("default", 0, "Applied")):
            file.write_text(
                one.ctl("new", "-print", f"-namespace={source}", "worker", "name=db", "owner=b").stdout
            )
            self.exits(code, text, two, "apply", "-adopt", "-namespace=pr", f"-f={file}")
        self.assertEqual(one.status("GET", "/v1/portal/service/db"), 404)
        two.write("db/later", b"1", "?ns=team")
        self.exits(0, 'create key "db/later"', two, *preview, "pr")
        self.assertIn(b"concurrency", two.read("db/config", "?ns=pr"))
        two.ctl(*preview, "-ttl=1s", "pr")
        wait_until("the expiry", lambda: two.status("GET", "/v1/namespace/pr") == 404)
        self.assertEqual(
            [each["Name"] for each in one.get("/v1/namespaces")], ["default", "of-default", "team"]
        )
        self.assertEqual(two.read("db/secrets/password", "?ns=team"), b"planted")


if __name__ == "__main__":
    unittest.main()
