"""The real Alertmanager gets an alert with its cause, and its recovery from the next leader."""

import json
import unittest

from clients import SCRAPER_PORT, ClientTest

# isort: split
import stubs
from acl_support import Client
from harness import wait_until

NAME = 'caf\xe9 "{{ . }}"'


class Alertmanager(ClientTest):
    def test_an_alert_outlasts_the_leader_and_an_outage_of_alertmanager(self):
        cluster = self.three()
        leader = cluster.wait_for_leader()
        dc, seen = Client(next(each for each in cluster if each is not leader)), []
        host = dc.node.host

        def register(status):
            dc.put(
                "/v1/catalog/register",
                {
                    "Node": "host",
                    "Address": "192.0.2.1",
                    "Service": {"Service": NAME, "Meta": {"kv-prefixes": "app/"}},
                    "Check": {"Name": "http", "ServiceID": NAME, "Status": status, "Output": "€" * 100},
                },
            )  # cut inside a character

        def notified(name, status):
            return wait_until(
                f"{name} to be {status}",
                lambda: [a for a in seen if (a["labels"]["alertname"], a["status"]) == (name, status)],
            )[0]

        dc.put(
            "/v1/alert/destination/main",
            {
                "Type": "alertmanager",
                "URL": f"http://{host}:{SCRAPER_PORT}",
                "GroupWait": "0s",
                "Heartbeat": "1s",
            },
        )
        dc.put("/v1/alert/rule/service-down", {"For": "0s"})
        dc.put("/v1/history/rules?prefix=app/", {})
        register("passing")
        dc.put("/v1/kv/app/mode", "private-value")
        register("critical")
        wait_until("the error", lambda: "refused" in dc.ctl("alert", "destination", "list").stdout)

        hook = stubs.Web(self, host, lambda request: seen.extend(json.loads(request.body)["alerts"]) or "")
        settings = {
            "route": {"receiver": "hook", "group_wait": "0s", "group_interval": "1s"},
            "receivers": [{"name": "hook", "webhook_configs": [{"url": hook.url}]}],
        }
        flags = "--config.file={settings} --web.listen-address={address} --storage.path={data}"
        self.scraper(host, settings, "prometheus-alertmanager", "--cluster.listen-address=", *flags.split())
        alert = notified("service-down", "firing")
        self.assertEqual(alert["labels"]["service"], NAME)
        self.assertRegex(alert["annotations"]["causes"], "^key app/mode was created.*konsulctl kv rollback")
        notified("KonsulHeartbeat", "firing")

        leader.kill()
        wait_until("a write", lambda: register("passing") is None)
        self.assertEqual(notified("service-down", "resolved")["startsAt"], alert["startsAt"])
        wait_until("no alerts", lambda: dc.get("/v1/alerts") == [])
        self.assertNotIn("private-value", str(seen))


if __name__ == "__main__":
    unittest.main()
