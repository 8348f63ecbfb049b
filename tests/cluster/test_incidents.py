"""Undo commands in a real shell, alert rules in `apply`, signed webhooks and Grafana annotations."""

import base64
import hmac
import json
import os
import pathlib
import subprocess
import unittest
import urllib.parse

import stubs
from acl_support import Client
from apply_support import ApplyTest, resource
from federated import FederationTest, acls
from harness import BIN, wait_until
from secured import OpensslAuthority


def instance(dc, status, query="", **meta):
    check = {"Name": "http", "ServiceID": "web", "Status": status, "Output": "\x1b[2Jno\nworkers"}
    node = {"Node": "host", "Address": "192.0.2.1"}
    dc.put(
        f"/v1/catalog/register{query}", {**node, "Service": {"Service": "web", "Meta": meta}, "Check": check}
    )


class Incidents(FederationTest):
    def shell(self, dc, command, code=0):
        env = {
            "PATH": f"{BIN}:{os.environ['PATH']}",
            "KONSUL_HTTP_ADDR": dc.node.http_address(),
            "KONSUL_HTTP_TOKEN": dc.secret,
        }
        done = subprocess.run(
            ["bash", "-c", command], env=env, cwd=self.directory, capture_output=True, text=True, check=False
        )
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def undo(self, dc, flags):
        text = self.shell(dc, f"konsulctl timeline {flags} web")
        self.assertNotIn("\x1b", text)
        self.shell(dc, text.split("Undo: ")[1].split("\n")[0])

    def test_printed_commands_undo_changes_in_another_datacenter(self):
        one, two = self.federation(**acls())
        two.put("/v1/namespace", {"Name": "team"})
        two.put("/v1/history/rules?prefix=&ns=team", {})
        meta = {"kv-prefixes": "web/,-"}
        for key in ("web/a  b'$(touch pwned)", "-x", "web/'ü\\"):
            path = f"/v1/kv/{urllib.parse.quote(key)}?ns=team"
            instance(two, "passing", "?ns=team", **meta)
            two.put(path, "1")
            two.put(path, "2")
            instance(two, "critical", "?ns=team", **meta)
            self.undo(one, "-datacenter=dc2 -namespace=team")
            self.assertEqual(two.get(path + "&raw"), 1, key)
        self.assertFalse(pathlib.Path(self.directory, "pwned").exists())

        instance(two, "passing", **{"depends-on": "db"})
        intention = {"SourceName": "web", "DestinationName": "db", "Meta": {"a": "b"}}
        made = two.call("POST", "/v1/connect/intentions", {**intention, "Action": "allow"})
        two.put(f"/v1/connect/intentions/{made['ID']}", {**intention, "Action": "deny"})
        instance(two, "critical", **{"depends-on": "db"})
        for flags in ("", "-before=1 -yes"):
            self.shell(one, f"konsulctl config rollback -kind=service-intentions -name=db {flags}", 1)
        self.assertEqual(one.get("/v1/connect/intentions")[0]["Action"], "deny")
        self.undo(one, "-datacenter=dc2")
        self.assertEqual(one.get("/v1/connect/intentions")[0]["Action"], "allow")

        two.put("/v1/alert/rule/replication-lag", {"Threshold": 3, "For": "0s"})
        one.kill()
        wait_until("the lag's alert", lambda: "acl from dc1" in str(two.get("/v1/alerts")))

    def test_a_signed_webhook_gets_the_expiring_certificate_of_every_server(self):
        cluster = self.tls_cluster(OpensslAuthority(self.directory), 3)
        dc, requests, key = Client(cluster[0]), [], os.urandom(32)
        hook = stubs.Web(self, cluster[0].host, lambda request: requests.append(request) or "")
        pathlib.Path(self.directory, "key").write_bytes(b"\xef\xbb\xbf" + base64.b64encode(key) + b"\r\n")
        self.shell(
            dc,
            f"konsulctl alert destination write -type=webhook -url={hook.url} "
            "-secret-file=key -heartbeat=1s -group-wait=0s hook",
        )
        self.shell(dc, "konsulctl alert rule write -threshold=90 -for=0s certificate-expiring")

        def subjects():
            return {alert["Subject"] for each in requests for alert in json.loads(each.body)["Alerts"]}

        wait_until("three alerts", lambda: subjects() == {server.name for server in cluster}, 90)
        for each in requests:
            signed = f"{each.headers['webhook-id']}.{each.headers['webhook-timestamp']}.".encode() + each.body
            self.assertEqual(
                each.headers["webhook-signature"],
                "v1," + base64.b64encode(hmac.digest(key, signed, "sha256")).decode(),
            )
        self.assertEqual(json.loads(requests[0].body)["Type"], "heartbeat")

    def test_a_namespace_cannot_exceed_its_share_of_alerts(self):
        dc = self.datacenter("dc1")
        dc.put("/v1/namespace", {"Name": "team"})
        for i in range(200):
            dc.put(f"/v1/alert/rule/r{i}?ns=team", {"Type": "healthy-instances", "Threshold": 2, "For": "0s"})
        # The later services sort first.
        for names, omitted in (("uvwxyz", 200), ("ab", 600)):
            for name in names:
                dc.put(
                    "/v1/catalog/register?ns=team",
                    {"Node": "host", "Address": "192.0.2.1", "Service": {"Service": name}},
                )
            wait_until("the limit", lambda n=omitted: dc.metric("konsul_alerts_omitted") == n)
            self.assertEqual(len(dc.get("/v1/alerts?all&ns=team")), 1000)

    def test_a_refused_alert_does_not_block_the_others(self):
        dc, received, refused = self.datacenter("dc1"), set(), {"a"}

        def hook(request):
            services = {alert["Service"] for alert in json.loads(request.body)["Alerts"]}
            return (400, {}) if services & refused else received.update(services) or ""

        rule = {"Type": "healthy-instances", "Threshold": 2, "For": "0s"}
        for name in ("a", "ab"):
            node = {"Node": "host", "Address": "192.0.2.1"}
            dc.put("/v1/catalog/register", {**node, "Service": {"Service": name}})
        dc.put("/v1/alert/rule/first", {**rule, "Service": "a*"})
        dc.put("/v1/alert/rule/second", {**rule, "Service": "b"})
        wait_until("three alerts", lambda: len(dc.get("/v1/alerts")) == 3)
        url = stubs.Web(self, dc.node.host, hook).url
        dc.put("/v1/alert/destination/hook", {"Type": "webhook", "URL": url, "Secret": "A" * 32})
        wait_until("the other alerts", lambda: received == {"ab", "b"})
        wait_until("the error", lambda: "400" in dc.get("/v1/alert/destinations")[0]["Error"])
        refused.clear()
        wait_until("the refused alert", lambda: "a" in received)

    def test_details_show_members_called_name_or_type(self):
        dc = self.datacenter("dc1")
        dc.put("/v1/alert/rule/service-down", {})  # waits for the feature level
        for value in "ab":
            instance(dc, "passing", Type=value)
            entry = {"Kind": "terminating-gateway", "Name": "web", "Services": [{"Name": value}]}
            dc.put("/v1/config", entry)
        details = {each["Kind"]: each["Detail"] for each in dc.get("/v1/timeline/web")["Changes"]}
        self.assertIn('Meta.Type: "a" -> "b"', details["update"])
        self.assertIn('Services[a].Name: "a" -> unset', details["config"])

    def test_deployments_are_posted_to_grafana_once(self):
        dc, stored = self.datacenter("dc1"), []

        def grafana(request):
            if (request.route, request.headers["Authorization"]) != ("/g/api/annotations", "Bearer t"):
                return 401, {}
            if request.command == "POST":
                return stored.append(json.loads(request.body)) or {}
            return [a for a in stored if int(request.query["from"]) <= a["time"] <= int(request.query["to"])]

        command = f"konsulctl timeline -grafana={stubs.Web(self, dc.node.host, grafana).url}/g/ web"
        dc.put("/v1/alert/rule/service-down", {})  # waits for the feature level
        for version in ("1", "<2>", "<2>"):
            instance(dc, "passing", version=version)
            self.shell(dc, "GRAFANA_TOKEN=t " + command)
        self.assertEqual([each["text"].split()[1] for each in stored], ["1", "&lt;2&gt;"])
        self.shell(dc, command, 1)


class Rules(ApplyTest):
    def test_apply_creates_exports_and_prunes_rules(self):
        own = resource("AlertRule", "web", type="healthy-percent", service="web")
        self.write(own, resource("AlertRule", "service-down", disabled=True))
        self.apply()
        self.assertEqual(self.dc.get("/v1/alert/rule/web")["Threshold"], 50)
        self.assertTrue(self.dc.get("/v1/alert/rule/service-down")["Disabled"])
        self.assert_writes_nothing()
        exported = pathlib.Path(self.directory, "exported")
        self.ctl("export", path=exported)
        self.assertEqual(
            "".join(each.read_text() for each in exported.rglob("*.yaml")).count("kind: AlertRule"), 2
        )
        self.write(own)
        self.apply()
        self.assertFalse(self.dc.get("/v1/alert/rule/service-down")["Disabled"])
        self.write(resource("AlertRule", "web", type="healthy-percent", threshold=101))
        self.assert_refused("spec.threshold", "1 to 100 percent")


if __name__ == "__main__":
    unittest.main()
