"""The SLO rules, and the dashboards for SLOs, federation, the mesh and namespaces, in Prometheus."""

import json
import pathlib
import unittest
import urllib.parse

from clients import HERE, SCRAPER_PORT, ClientTest
from harness import wait_until

FOLDER = pathlib.Path(HERE, "../../cmd/packages/dashboards").resolve()
RULES = [str(FOLDER / "slo.yaml")]


class Objectives(ClientTest):
    def test_burn_rates_and_budget(self):
        def case(good, bad, alerts, percent_left):
            return {
                "interval": "1m",
                "input_series": [
                    {"series": f'konsul_http_responses_total{{code="{code}"}}', "values": values}
                    for code, values in ((200, good), (500, bad))
                ],
                "promql_expr_test": [
                    {
                        "expr": 'count by (alertname) (ALERTS{alertstate="firing"})',
                        "eval_time": "100m",
                        "exp_samples": [
                            {"labels": f'{{alertname="KonsulBudgetBurn{each}"}}', "value": 1}
                            for each in alerts
                        ],
                    },
                    {
                        "expr": "round(100 * konsul:slo_budget_remaining:30d)",
                        "eval_time": "30m",
                        "exp_samples": [
                            {"labels": '{slo="availability"}', "value": each} for each in percent_left
                        ],
                    },
                ],
            }

        tests = pathlib.Path(self.directory, "tests.yaml")
        tests.write_text(
            json.dumps(
                {
                    "rule_files": RULES,
                    "tests": [
                        case("0x100", "0x100", [], []),
                        case("0+9996x100", "0+4x100", [], [60]),
                        case("0+990x100", "0+10x100", ["Slow"], [-900]),
                        case("0+980x100", "0+20x100", ["Fast", "Slow"], [-1900]),
                        case("0+900x100", "0+100x50 5000x50", [], [-9900]),
                    ],
                }
            )
        )
        code, output = self.client(["promtool", "test", "rules", tests])
        self.assertEqual(code, 0, output)

    def test_every_panel_has_data(self):
        flags = [
            '-hcl=primary_datacenter = "dc1" acl { enabled = true default_policy = "allow" '
            'tokens { initial_management = "root" } } connect { enabled = true } ports { grpc = 8502 } '
            "telemetry { max_services = 10 }"
        ]
        first = self.single(*flags)
        second = self.single(*flags, "-datacenter=dc2", f"-retry-join-wan={first.host}")
        prometheus = self.scraper(
            first.host,
            {
                "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
                "rule_files": RULES,
                "scrape_configs": [
                    {
                        "job_name": "konsul",
                        "metrics_path": "/v1/agent/metrics",
                        "params": {"format": ["prometheus"]},
                        "static_configs": [{"targets": [first.http_address(), second.http_address()]}],
                    }
                ],
            },
            "prometheus",
            "--config.file={settings}",
            "--web.listen-address={address}",
            "--storage.tsdb.path={data}",
        )
        for request in (
            ("PUT", "/v1/namespace", '{"Name": "team", "Quota": {"Keys": 10}}'),
            ("GET", "/v1/agent/connect/ca/leaf/web", None),
            ("PUT", "/v1/kv/k?ns=team", "v"),
            ("PUT", "/v1/agent/service/register?ns=team", '{"Name": "db", "Check": {"TTL": "1h"}}'),
        ):
            wait_until(
                request,
                lambda each=request: first.api.request(*each, {"X-Consul-Token": "root"}).status == 200,
            )
        queries = [
            panel["targets"][0]["expr"].replace("$job", "konsul").replace("$__rate_interval", "1m")
            for file in FOLDER.glob("grafana-*.json")
            for panel in json.loads(file.read_text())["panels"]
        ]
        self.assertEqual(len(queries), 20)
        for query in [
            *queries,
            "count(konsul:slo_budget_remaining:30d) == 3",
            'konsul_service_instances{namespace="team",service="db",status="critical"} == 1',
        ]:
            wait_until(
                query,
                lambda query=query: (
                    first.put("k", b"v")
                    and prometheus.request("GET", "/api/v1/query?query=" + urllib.parse.quote(query)).json()[
                        "data"
                    ]["result"]
                ),
            )
        self.assertIn(
            'slo="write-latency"} => ',
            self.client(
                [
                    "promtool",
                    "query",
                    "instant",
                    f"http://{first.host}:{SCRAPER_PORT}",
                    "konsul:slo_budget_remaining:30d",
                ]
            )[1],
        )


if __name__ == "__main__":
    unittest.main()
