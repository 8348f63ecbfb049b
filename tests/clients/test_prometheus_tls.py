"""Prometheus, unchanged, over mutual TLS with a least-privilege token.

KONSUL_PROMETHEUS names upstream's build, as for test_scrapers.py. http_sd runs on Debian's, because
conda-forge's 2.34.0 sends no request for it.
"""

import os
import unittest

from clients import PORT, Instance
from harness import wait_until
from secure_clients import SecureClientTest
from secured import MANAGEMENT

RULES = """
agent "NODE" { policy = "read" }
node "NODE" { policy = "read" }
service_prefix "shop" { policy = "read" }
"""


class Prometheus(SecureClientTest):
    @unittest.skipUnless(os.environ.get("KONSUL_PROMETHEUS"), "KONSUL_PROMETHEUS is not set")
    def test_consul_sd(self):
        self.check(os.environ["KONSUL_PROMETHEUS"], "consul_sd_configs", lambda address, token: {
            "server": address, "scheme": "https", "token": token})

    def test_http_sd(self):
        # Prometheus 2.42 applies the default type to scrapes, but not to http_sd.
        self.check("prometheus", "http_sd_configs", lambda address, token: {
            "url": f"https://{address}/v1/discovery/prometheus",
            "authorization": {"type": "Bearer", "credentials": token}})

    def check(self, program, kind, discovery):
        """It discovers only the services that its token may read, and scrapes the agent."""
        agent = self.secure_agent()
        self.addCleanup(Instance(agent.host, "orders_total 7\n").stop)
        token, own = self.least_token(agent, RULES), self.api(agent, self.tls, MANAGEMENT)
        for name in ("shop", "payroll"):
            own.call("PUT", "/v1/agent/service/register", {"Name": name, "Port": PORT})
        tls = {"tls_config": {"ca_file": self.ca.file, "cert_file": self.cli.cert, "key_file": self.cli.key}}
        scraper = self.scraper(agent.host, {"global": {"scrape_interval": "1s"}, "scrape_configs": [
            {"job_name": "services",
             kind: [{**discovery(agent.https_address, token), "refresh_interval": "1s", **tls}],
             "relabel_configs": [{"source_labels": ["__meta_consul_service"], "target_label": "service"}]},
            {"job_name": "konsul", "scheme": "https", "metrics_path": "/v1/agent/metrics",
             "params": {"format": ["prometheus"]}, "authorization": {"credentials": token}, **tls,
             "static_configs": [{"targets": [agent.https_address], "labels": {"service": "agent"}}]}]},
            program, "--config.file={settings}", "--web.listen-address={address}",
            "--storage.tsdb.path={data}")

        def wait_for_targets(*services):
            wait_until(f"{services} to be scraped", lambda: dict.fromkeys(("agent", *services), "up") == {
                target["labels"]["service"]: target["health"] for target in
                scraper.request("GET", "/api/v1/targets?state=active").json()["data"]["activeTargets"]})

        wait_for_targets("shop")
        own.call("PUT", "/v1/agent/service/register", {"Name": "shop-2", "Port": PORT})
        wait_for_targets("shop", "shop-2")
        policy = own.call("GET", f"/v1/acl/policy/name/{agent.name}")
        own.call("PUT", f"/v1/acl/policy/{policy['ID']}", {
            "Name": policy["Name"], "Rules": policy["Rules"] + 'service "shop" { policy = "deny" }'})
        wait_for_targets("shop-2")


if __name__ == "__main__":
    unittest.main()
