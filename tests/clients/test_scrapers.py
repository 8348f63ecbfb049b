"""Prometheus and Debian's VictoriaMetrics, unchanged, scrape what the catalog says is well.

Debian's Prometheus is built without its discovery by Consul, so that test runs only where KONSUL_PROMETHEUS
names another one. conda-forge has it:

    micromamba create -p /tmp/prometheus -c conda-forge prometheus
    KONSUL_PROMETHEUS=/tmp/prometheus/bin/prometheus python3 tests/clients/test_scrapers.py
"""

import json
import os
import unittest

from clients import HERE, PORT, ClientTest, Instance, block_of
from harness import quietly, wait_until


def by_consul(**settings):
    return lambda address: {"consul_sd_configs": [{"server": address, **settings}]}


def by_http(address):
    return {"http_sd_configs": [
        {"url": f"http://{address}/v1/discovery/prometheus?tag=metrics", "refresh_interval": "1s"}]}


class Scrapers(ClientTest):
    def follow(self, agent, discovery, *command):
        """What is tagged "metrics", by the agent on its machine."""
        return self.scraper(agent.host, {"scrape_configs": [{
            "job_name": "all", "scrape_interval": "1s", "metrics_path": "/v1/agent/metrics",
            "params": {"format": ["prometheus"]},
            **discovery(agent.http_address()),
            "relabel_configs": [
                {"source_labels": ["__meta_consul_tags"], "regex": ".*,metrics,.*", "action": "keep"},
                {"source_labels": ["__meta_consul_health"], "regex": "passing", "action": "keep"},
                {"source_labels": ["__meta_consul_node"], "target_label": "node"}]}]}, *command)

    def check_targets(self, discovery, *command):
        """That they follow the catalog."""
        cluster = self.three()
        agents = [self.agent(cluster) for _ in range(3)]
        for agent in agents:
            wait_until("the agent to serve", agent.api.leader)
            # Each is asked for its own metrics.
            reply = agent.api.request("PUT", "/v1/agent/service/register", json.dumps(
                {"Name": "agent", "Tags": ["metrics"], "Port": 8500}))
            self.assertEqual(reply.status, 200, reply.body)
        scraper = self.follow(agents[0], discovery, *command)

        def scraped():
            """The nodes that are asked, and whether their metrics came the last time."""
            reply = quietly(lambda: scraper.request("GET", "/api/v1/targets?state=active"))
            if reply is None or reply.status != 200:
                return None
            return {target["labels"]["node"]: target["health"]
                    for target in reply.json()["data"]["activeTargets"]}

        everybody = {agent.name: "up" for agent in agents}
        wait_until("metrics of all agents", lambda: scraped() == everybody)
        agents[2].kill()
        wait_until("the dead one to be left alone", lambda: scraped() ==
                   {agent.name: "up" for agent in agents[:2]})
        agents[2].start()
        wait_until("it to be back", lambda: scraped() == everybody)

    def test_victoria_metrics(self):
        self.check_targets(by_consul(), "victoria-metrics", "-promscrape.config={settings}",
                           "-httpListenAddr={address}", "-storageDataPath={data}",
                           "-promscrape.consulSDCheckInterval=1s")

    def test_debians_prometheus(self):
        self.check_targets(by_http, "prometheus", "--config.file={settings}",
                           "--web.listen-address={address}", "--storage.tsdb.path={data}")

    def test_the_guide(self):
        """docs/guides/prometheus.md: a service that says where its metrics are, and Konsul's servers."""
        cluster = self.three()
        instance = Instance(f"{cluster.subnet}.200", "orders_total 7\n")
        self.addCleanup(instance.stop)
        reply = cluster[0].api.request("PUT", "/v1/agent/service/register", json.dumps({
            "Name": "shop", "Tags": ["metrics"], "Address": f"{cluster.subnet}.200", "Port": PORT,
            "Meta": {"metrics_path": "/internal/metrics"}}))
        self.assertEqual(reply.status, 200, reply.body)
        scraper = self.scraper(
            cluster[0].host, "global: {scrape_interval: 1s}\n" + block_of("prometheus.md", "Prometheus")
            .replace("127.0.0.1:8500", cluster[0].http_address())
            .replace("/usr/share/konsul", os.path.abspath(os.path.join(HERE, "../../cmd/packages/dashboards"))),
            "prometheus", "--config.file={settings}", "--web.listen-address={address}", "--storage.tsdb.path={data}")
        wanted = {("shop", cluster[0].name, f"http://{cluster.subnet}.200:{PORT}/internal/metrics", "up")} | {
            ("konsul", server.name, f"http://{server.http_address()}/v1/agent/metrics?format=prometheus", "up")
            for server in cluster}

        def scraped():
            reply = quietly(lambda: scraper.request("GET", "/api/v1/targets?state=active"))
            return reply and reply.status == 200 and {
                (target["labels"]["job"], target["labels"]["node"], target["scrapeUrl"], target["health"])
                for target in reply.json()["data"]["activeTargets"]}

        wait_until("all to be scraped", lambda: scraped() == wanted)

    @unittest.skipUnless(os.environ.get("KONSUL_PROMETHEUS"), "see above")
    def test_prometheus(self):
        self.check_targets(by_consul(refresh_interval="1s"), os.environ["KONSUL_PROMETHEUS"],
                           "--config.file={settings}", "--web.listen-address={address}",
                           "--storage.tsdb.path={data}")


if __name__ == "__main__":
    unittest.main()
