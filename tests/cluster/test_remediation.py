"""Remediation, capacity and usage advice through konsulctl, with real servers and agents."""

import json
import math
import pathlib
import shlex
import unittest
import urllib.parse

import stubs
from acl_support import ROOT, AclTest, Client, rules
from apply_support import CHANGES, ApplyTest, resource
from harness import wait_until


class Remediation(AclTest):
    def setUp(self):
        super().setUp()
        self.audit = pathlib.Path(self.directory, "audit.json")
        self.node = self.secured(audit={"path": str(self.audit)})
        wait_until("the feature level", lambda: self.root.put("/v1/remediation/resume"))

    def cli(self, line, **options):
        return self.succeeds(self.root, *shlex.split(line), **options)

    def data(self, line, **options):
        return json.loads(self.cli(line + " -format=json", **options))

    def start_web(self, healthy, status, **settings):
        self.web_agent = self.secured_agent({"tokens": {"agent": ROOT}}, **settings)
        app = stubs.Web(self, self.web_agent.host, lambda _: (200 if healthy() else 503, ""))
        service = {"Name": "web", "ID": "web's 1", "Check": {"HTTP": app.url, "Interval": "1s"}}
        Client(self.web_agent, ROOT).put("/v1/agent/service/register", service)
        wait_until(
            status, lambda: [each["Status"] for each in self.root.get("/v1/health/checks/web")] == [status]
        )

    def last_run(self, status):
        wait_until("a run", lambda: self.data("remediation list"))
        wait_until("its steps", lambda: self.data("remediation list")[-1]["Status"] != "running")
        run = self.data("remediation list")[-1]
        self.assertEqual(run["Status"], status, run)
        return run["ID"]

    def test_a_policy_rolls_back_a_bad_key_and_reports_why(self):
        alerts = []
        hook = stubs.Web(self, self.node.host, lambda sent: alerts.extend(json.loads(sent.body)["Alerts"]))
        key = self.file("key", "a" * 44)
        self.cli(f"alert destination write -type=webhook -url={hook.url} -secret-file={key} -group-wait=0s a")
        self.cli("kv history-rule set web/")
        self.cli("kv put web/workers 4")
        self.start_web(lambda: self.root.ctl("kv", "get", "web/workers").stdout == "4\n", "passing")
        token = self.root.token(rules(service={"web": "write"}, key_prefix={"web/": "write"}))["AccessorID"]
        self.cli("alert rule write -for=1s service-down")
        self.cli(
            "remediation policy set -service=web -step=rollback -step=verify:20s "
            f"-dry-run=false -accessor-id={token} undo"
        )

        self.cli("kv put web/workers 0")
        run = self.last_run("succeeded")
        self.assertEqual(self.cli("kv get web/workers"), "4\n")
        self.assertRegex(self.cli(f"remediation show {run}"), r"Cause: +key web/workers")
        sent = wait_until(
            "the notification", lambda: [each for each in alerts if each["Rule"] == "remediation"]
        )
        self.assertIn("succeeded", str(sent))
        self.assertIn("key web/workers", str(sent))
        wait_until("the audit log", lambda: f"/run/{run}/succeeded" in self.audit.read_text())
        entries = {each.get("path"): each for each in map(json.loads, self.audit.read_text().splitlines())}
        for step in ("1/rollback/started", "1/rollback/done", "2/verify/started", "2/verify/done"):
            self.assertEqual(entries[f"/v1/remediation/run/{run}/{step}"]["accessor"], token)
        self.assertIn("Blocked", self.data("remediation policy list")[0])
        self.cli("remediation policy reset undo")
        self.assertNotIn("Blocked", self.data("remediation policy list")[0])

    def test_the_previewed_command_restarts_an_instance(self):
        log = pathlib.Path(self.directory, "restarts")
        command = f'web=echo "$KONSUL_SERVICE_ID $KONSUL_RUN_ID" >>{log}'
        self.start_web(log.exists, "critical", restart_commands=[command])

        def preview():
            text = self.cli(
                f"remediation preview -token={ROOT} -step=approval -step=restart:20s -step=verify "
                f'"-instance={self.web_agent.name}/web\'s 1" web'
            )
            self.assertNotIn(ROOT, text)
            return text.rpartition("konsulctl ")[2]

        start = preview()
        self.assertIn("plan has changed", self.root.ctl(*shlex.split(start.replace("20s", "30s"))).stderr)
        self.cli("remediation stop -reason='a\x1b[2J\nb'")
        self.assertIn("a\\u001b[2J b", self.cli("remediation status"))
        self.assertIn("stopped", self.root.ctl(*shlex.split(start)).stderr)
        self.cli("remediation resume")
        self.cli(start)
        self.cli(f"remediation cancel {self.last_run('waiting')}")
        self.cli(preview())
        approve = "remediation", "approve", str(self.last_run("waiting"))
        self.assertIn("somebody else must approve", self.root.ctl(*approve).stderr)
        self.succeeds(self.client(self.node, service={"web": "write"}), *approve)
        run = self.last_run("succeeded")
        self.assertEqual(log.read_text(), f"web's 1 {run}\n")

    def test_capacity_and_each_kind_of_advice(self):
        def prometheus(request):
            form, series = dict(urllib.parse.parse_qsl(request.body.decode())), {"value": [0, "100"]}
            if request.route.endswith("_range"):
                hours = range(int(form["start"]), int(form["end"]) + 1, 3600)
                series = {"values": [[t, f"{100 + 50 * math.sin(t * math.tau / 86400):.1f}"] for t in hours]}
            return {"status": "success", "data": {"result": [series]}}

        self.assertIn("no prices", self.cli("usage advice"))
        self.cli("usage settings -instance-month=10 -gib-month=1024 -flush-interval=100ms")
        self.root.put("/v1/namespace", {"Name": "team", "Quota": {"Instances": 7}})
        for i, name in enumerate(["old"] + ["web"] * 5):
            instance = {"Node": "host", "Address": "192.0.2.1", "Service": {"Service": name, "ID": str(i)}}
            self.root.put("/v1/catalog/register?ns=team", instance)
        self.cli("kv history-rule set -namespace=team big/")
        for digit in "123456789":
            self.root.put("/v1/kv/big/a?ns=team", digit * 2**18)
        source = stubs.Web(self, self.node.host, prometheus)
        self.cli(f"alert destination write -type=prometheus -url={source.url} p")
        self.cli(
            "anomaly watch set -namespace=team -service=web -interval=1s "
            "-source=p -query=q -per-instance=100 rps"
        )
        wait_until(
            "a forecast",
            lambda: "BacktestError" in self.root.ctl("capacity", "-namespace=team", "web").stdout,
        )
        self.assertRegex(
            self.cli("capacity -namespace=team -horizon=24h -per-instance=60 web"), r"Replicas: +3\n"
        )
        self.assertRegex(self.cli("anomaly series -namespace=team -metric=rps web"), r"Hourly.*\n150 +\|")

        def advice():
            self.root.get("/v1/health/service/web?ns=team")
            report = self.data("usage advice -namespace=team -for=3s")
            found = {each["Kind"]: (each["Subject"], each["MonthlySaving"]) for each in report["Advice"]}
            return len(found) == 5 and not report["NotJudged"] and found

        found = wait_until("five kinds of advice", advice)
        self.assertEqual(found["idle"], ("old", 10))
        self.assertEqual(found["over-provisioned"], ("web", 30))
        self.assertEqual(found["quota"], ("Instances", None))
        self.assertAlmostEqual(found["history"][1], 1, 1)
        limited = self.client(self.node, service={"web": "read"})
        self.assertIn("Permission denied", self.succeeds(limited, "usage", "advice"))

    def test_detect_reads_standard_input(self):
        rows = "".join(f"{60 * i},{90 if i == 150 else i % 3}\n" for i in range(200))
        (found,) = self.data("anomaly detect -", stdin="timestamp,value\n" + rows)
        self.assertEqual((found["Index"], found["Time"], found["Value"]), (150, "1970-01-01T02:30:00Z", 90))
        self.assertRegex(self.cli("anomaly detect -plot -", stdin=rows), r"^90 +\| +X\n")
        self.assertEqual(self.data("anomaly detect -", stdin="1,1"), [])


class Resources(ApplyTest):
    def test_apply_creates_exports_and_prunes_watches_and_policies(self):
        source = stubs.Web(self, self.dc.node.host, lambda _: (500, ""))
        self.dc.put("/v1/alert/destination/p", {"Type": "prometheus", "URL": source.url})
        steps = [{"action": "weight", "weight": 1, "for": "5s"}, {"action": "verify"}]
        self.write(
            resource("RemediationPolicy", "a", service="web", rule="z", steps=steps),
            resource("AnomalyWatch", "rps", service="web", interval="1s", source="p", query="q"),
            resource("AlertRule", "z", type="flapping"),
        )
        self.apply()
        self.dc.put("/v1/remediation/stop")
        self.assertIn("Blocked", self.dc.get("/v1/remediation/policies")[0])
        wait_until("the watch's error", lambda: "Error" in self.dc.get("/v1/anomaly/watches")[0])
        self.ctl("diff")
        exported = pathlib.Path(self.directory, "exported.yaml")
        self.ctl("export", "-stale", path=exported)
        self.write(exported.read_text())
        self.ctl("diff")
        self.succeeds(self.dc, "remediation", "policy", "set", "-service=web", "-step=weight:2:9s", "a")
        self.assertIn("9s", self.ctl("diff", code=CHANGES))
        self.apply()
        self.assertEqual(self.dc.get("/v1/remediation/policy/a")["Steps"][0]["For"], "5s")
        self.write(resource("AlertRule", "z", type="flapping"))
        self.apply()
        self.assertEqual(self.dc.get("/v1/remediation/policies") + self.dc.get("/v1/anomaly/watches"), [])
        self.write(
            resource("RemediationPolicy", "a", service="web", steps=[{"action": "verify", "for": "1s"}])
        )
        self.assert_refused("spec.steps[0].for", "at least 5s")


if __name__ == "__main__":
    unittest.main()
