"""OTLP and statsd with the OpenTelemetry Collector, and statsd's names against the real Consul."""

import contextlib
import gzip
import http.server
import json
import os
import pathlib
import re
import socket
import ssl
import subprocess
import threading
import time
import unittest

from clients import ClientTest, block_of
from harness import Api, fresh_subnet, wait_until
from printed import DOCS, commands

PRIVATE = "5ec4e700-0000-4000-8000-000000000001"
FAST = {"OTEL_METRIC_EXPORT_INTERVAL": "300", "OTEL_BSP_SCHEDULE_DELAY": "100"}


def attributes(item):
    return {each["key"]: next(iter(each["value"].values())) for each in item.get("attributes", [])}


def points(metric):
    return next(metric[kind] for kind in ("gauge", "sum", "histogram", "summary") if kind in metric)[
        "dataPoints"
    ]


class Telemetry(ClientTest):
    def setUp(self):
        super().setUp()
        self.host = fresh_subnet() + ".1"
        self.file = pathlib.Path(self.directory, "collected")
        self.scraper(
            self.host,
            {
                "receivers": {
                    "otlp": {"protocols": {"http": {"endpoint": f"{self.host}:4318"}}},
                    "statsd": {
                        "endpoint": f"{self.host}:8125",
                        "aggregation_interval": "200ms",
                        "timer_histogram_mapping": [{"statsd_type": "timing", "observer_type": "summary"}],
                    },
                },
                "exporters": {"file": {"path": str(self.file), "flush_interval": "100ms"}},
                "service": {
                    "telemetry": {"metrics": {"level": "none"}},
                    "pipelines": {
                        signal: {
                            "receivers": ["otlp"] + ["statsd"] * (signal == "metrics"),
                            "exporters": ["file"],
                        }
                        for signal in ("metrics", "traces", "logs")
                    },
                },
            },
            "otelcol",
            "--config={settings}",
        )
        wait_until("the collector", lambda: socket.create_connection((self.host, 4318)).close() is None)

    def collected(self, signal):
        """The records of Spans, Metrics or Logs, each with its node and the number of its request."""
        return [
            {**record, "node": attributes(group["resource"]).get("service.instance.id"), "request": number}
            for number, line in enumerate(self.file.read_text().split("\n")[:-1])
            for group in json.loads(line).get(f"resource{signal}", [])
            for scope in group[f"scope{signal}"]
            for record in scope["logRecords" if signal == "Logs" else signal.lower()]
        ]

    def series(self, name, **labels):
        return [
            point
            for metric in self.collected("Metrics")
            if metric["name"] == name
            for point in points(metric)
            if labels.items() <= attributes(point).items()
        ]

    def gateway(self, decide):
        """HTTPS in front of the collector. It passes a request on if decide(request, body) is 200."""
        host = self.host

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                body = self.rfile.read(int(self.headers["Content-Length"]))
                status = decide(self, gzip.decompress(body) if self.headers["Content-Encoding"] else body)
                if status == 200:
                    with contextlib.closing(Api(host, 4318)) as api:
                        status = api.request(
                            "POST", self.path[self.path.index("/v1/") :], body, self.headers
                        ).status
                self.send_response_only(status)
                self.send_header("Content-Length", "0")
                self.end_headers()

        key, cert = f"{self.directory}/key", f"{self.directory}/cert"
        subprocess.run(
            [
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "rsa:2048",
                "-nodes",
                "-subj",
                "/CN=vendor",
                "-addext",
                f"subjectAltName=IP:{host}",
                "-keyout",
                key,
                "-out",
                cert,
            ],
            check=True,
            capture_output=True,
        )
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(cert, key)
        server = http.server.ThreadingHTTPServer((host, 0), Handler)
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return {
            "OTEL_EXPORTER_OTLP_ENDPOINT": f"https://{host}:{server.server_port}",
            "OTEL_EXPORTER_OTLP_CERTIFICATE": cert,
        }

    def exporting(self, variables, *flags):
        server = self.single(*flags, start=False).start(env={**os.environ, **FAST, **variables})
        wait_until("a leader", server.api.leader)
        return server

    def test_one_trace_from_an_agent_to_the_followers_of_another_datacenter(self):
        flags = [
            "-hcl=" + block_of("telemetry.md", "OTLP").replace("localhost", self.host),
            "-log-level=debug",
            '-hcl=primary_datacenter = "dc1" acl { enabled = true default_policy = "deny" '
            f'tokens {{ initial_management = "{PRIVATE}" }} }}',
        ]
        first = self.cluster(3, flags)
        agent = self.agent(
            self.cluster(1, [*flags, "-datacenter=dc2", f"-retry-join-wan={first[0].host}"]),
            *flags,
            "-datacenter=dc2",
        )
        token = {"X-Consul-Token": PRIVATE}
        wait_until(
            "a namespace",
            lambda: agent.api.request("PUT", "/v1/namespace?dc=dc1", '{"Name": "team"}', token).status == 200,
        )
        for trace, method, query, sampled in (
            ("c", "PUT", "", 0),
            ("b", "GET", "&index=9999&wait=1s", 1),
            ("a", "PUT", "", 1),
        ):
            reply = agent.api.request(
                method,
                f"/v1/kv/{PRIVATE}?dc=dc1&ns=team{query}",
                None if query else PRIVATE,
                {**token, "traceparent": f"00-{trace * 32}-{'1' * 16}-0{sampled}"},
            )
            self.assertEqual(reply.status, 200, reply.body)

        def paths(trace):
            """Each span that descends from the caller's, after its ancestors."""
            spans = [span for span in self.collected("Spans") if span["traceId"] == trace * 32]
            found = [("1" * 16, "")]
            for parent, path in found:
                found.extend(
                    (span["spanId"], f"{path}>{span['node']} {span['name']}")
                    for span in spans
                    if span["parentSpanId"] == parent
                )
            return "\n".join(path for _, path in found)

        hops = r">a100.dc2 PUT /v1/kv/\{key\}>n1.dc2 PUT [^>]+>n\d.dc1 PUT [^>\n]+"
        stages = hops + r"(?:>n\d.dc1 raft.forward)?>n\d.dc1 raft.write>(.*)"
        wait_until(
            "the write",
            lambda: (
                sorted(re.findall(stages, paths("a")))
                == [
                    f"{server.name}.dc1 raft.{stage}"
                    for server in first
                    for stage in ("apply", "commit", "log_sync")
                ]
            ),
        )
        self.assertEqual(len(re.findall(hops.replace("PUT", "GET") + "$", paths("b"), re.MULTILINE)), 1)
        self.assertEqual(paths("c"), "")
        self.assertEqual(first[0].stop(), 0)
        wait_until("the last metrics", lambda: self.series("konsul_raft_term", **{"konsul.node": "n1.dc1"}))
        wait_until(
            "the last log lines",
            lambda: any(
                line["body"] == {"stringValue": "shutting down"}
                and line["severityNumber"] == 9
                and attributes(line) == {"component": "server"}
                for line in self.collected("Logs")
            ),
        )
        self.assertNotIn(PRIVATE, self.file.read_text())

    def test_deltas_add_up_across_failures(self):
        statuses = [200, 503, 200, 400, 429, 401, 200, 500]
        server = self.exporting(
            {
                **self.gateway(lambda *_: statuses.pop(0) if statuses else 200),
                "OTEL_TRACES_EXPORTER": "none",
                "OTEL_LOGS_EXPORTER": "none",
                "OTEL_EXPORTER_OTLP_METRICS_TEMPORALITY_PREFERENCE": "delta",
            }
        )
        writes = []
        wait_until("all failures", lambda: writes.append(server.put("k", b"v")) or not statuses)
        self.assertEqual(server.stop(), 0)
        wait_until(
            "the sum",
            lambda: (
                len(writes)
                == sum(
                    point["asDouble"]
                    for point in self.series("konsul_http_responses_total", kind="write", code="200")
                )
            ),
        )
        self.assertEqual(
            len(writes),
            sum(
                int(count)
                for point in self.series("konsul_http_request_duration_seconds", kind="write")
                for count in point["bucketCounts"]
            ),
        )
        self.assertEqual(sum(point["asDouble"] for point in self.series("konsul_otlp_failures_total")), 5)
        self.assertEqual(server.log().count("OTLP export failed"), 3)

    def test_a_collector_that_hangs_takes_bounded_memory(self):
        silent = self.enterContext(socket.create_server((self.host, 0)))
        server = self.exporting(
            {
                "OTEL_EXPORTER_OTLP_ENDPOINT": f"http://{self.host}:{silent.getsockname()[1]}",
                "OTEL_EXPORTER_OTLP_TIMEOUT": "3600000",
            }
        )
        before = server.api.metrics()
        for _ in range(50_000):
            server.get("k")
        after = server.api.metrics()
        self.assertGreater(after['konsul_otlp_dropped_total{signal="traces"}'], 70_000)
        self.assertLess(
            after["process_resident_memory_bytes"] - before["process_resident_memory_bytes"], 8 << 20
        )
        self.assertEqual(server.stop(), 0)

    def check_vendor(self, vendor, header, value, base="", temporality=1):
        requests = []
        local = self.gateway(
            lambda request, body: (
                requests.append((request.path, request.headers[header], len(body) < 500_000)) or 200
            )
        )
        example = re.sub(
            r"https://[\w.-]+", local["OTEL_EXPORTER_OTLP_ENDPOINT"], block_of("telemetry.md", vendor)
        )
        server = self.exporting(
            {
                **local,
                **dict(line.split("=", 1) for line in example.split()),
                "OTEL_METRIC_EXPORT_INTERVAL": "3000",
                "OTEL_RESOURCE_ATTRIBUTES": "long=" + "x" * 9000,
            },
            "-hcl=telemetry { max_services = 2000 }",
        )
        for i in range(2009):
            server.api.request(
                "PUT",
                "/v1/catalog/register",
                json.dumps({"Node": f"x{i // 10}", "Address": "192.0.2.1", "Service": {"Service": f"s{i}"}}),
            )
        wait_until(
            "all services", lambda: any(p["asDouble"] == 10 for p in self.series("konsul_services_omitted"))
        )
        self.assertEqual(server.stop(), 0)
        self.assertEqual(
            set(requests), {(f"{base}/v1/{each}", value, True) for each in ("metrics", "traces", "logs")}
        )
        healthy = self.series("konsul_service_instances", status="passing")
        self.assertGreaterEqual(len({attributes(p)["service"] for p in healthy if p["asDouble"] == 1}), 2000)
        metrics = self.collected("Metrics")
        self.assertEqual(
            {(m.get("sum") or m["histogram"])["aggregationTemporality"] for m in metrics if "gauge" not in m},
            {temporality},
        )
        for request in {m["request"] for m in metrics}:
            self.assertLess(sum(len(points(m)) for m in metrics if m["request"] == request), 15_000)
        self.assertNotIn("x" * 4096, self.file.read_text())
        self.assertNotRegex(server.log(), "API_KEY|export failed")

    def test_every_example_of_the_guide_exports_before_and_after_a_restart(self):
        text = (DOCS / "guides/telemetry.md").read_text().replace("localhost", self.host)
        local = self.gateway(lambda *_: 200)
        text = re.sub(r"https://[\w.-]+", local.pop("OTEL_EXPORTER_OTLP_ENDPOINT"), text)
        examples = re.findall(r"^```(sh|hcl).*\n((?s:.*?))^```", text, re.M)
        variables = [line for kind, block in examples if kind == "sh" for line in block.splitlines()]
        self.assertEqual(commands(text, re.compile(".")), [v for v in variables if v.startswith("OTEL_")])
        self.assertTrue(variables)
        server = self.single(
            "-raft-multiplier=1", '-hcl=telemetry { statsd_interval = "200ms" }', start=False
        )

        def exported_key_counts():
            otlp = [p for p in self.series("konsul_state_entries") if "keys" in attributes(p).values()]
            return {p["asDouble"] for p in otlp + self.series("consul.state.kv_entries")}

        for keys, (kind, block) in enumerate(examples * 2, 1):
            env = dict(line.split("=", 1) for line in block.split() if kind == "sh")
            server.start([f"-hcl={block}"] * (kind == "hcl"), env={**os.environ, **FAST, **local, **env})
            # The number of keys distinguishes this run's metrics from earlier ones.
            wait_until("a write", lambda n=keys: server.api.request("PUT", f"/v1/kv/{n}", "v").status == 200)
            wait_until(block, lambda n=keys: n in exported_key_counts())
            self.assertEqual(server.stop(), 0)
        self.assertNotIn("export failed", server.log())

    def test_datadog(self):
        self.check_vendor("Datadog", "dd-api-key", "API_KEY")

    def test_new_relic(self):
        self.check_vendor("New Relic", "api-key", "API_KEY")

    def test_dynatrace(self):
        self.check_vendor("Dynatrace", "Authorization", "Api-Token API_KEY", "/api/v2/otlp")

    def test_honeycomb(self):
        self.check_vendor("Honeycomb", "x-honeycomb-team", "API_KEY", temporality=2)

    def test_dogstatsd_counts_every_write_although_another_receiver_is_down(self):
        server = self.single(
            "-hcl=" + block_of("telemetry.md", "statsd").replace("localhost", self.host),
            f'-hcl=telemetry {{ statsd_interval = "200ms" statsite_address = "{self.host}:8126" }}',
        )
        for _ in range(500):
            server.put("k", b"v")
            time.sleep(0.005)  # over many intervals, with different counts
        wait_until(
            "the timers",
            lambda: (
                sum(int(point["count"]) for point in self.series("consul.api.http", env="prod", method="PUT"))
                == 500
            ),
        )
        wait_until("a warning", lambda: server.log().count("cannot send to statsd") == 1)
        with socket.create_server((self.host, 8126)) as statsite, statsite.accept()[0] as connection:
            self.assertIn(".state.kv_entries:1.000000|g\n", connection.makefile().read())

    def test_statsd_names_are_those_of_consul(self):
        for program in ("consul", None):
            server = self.single(start=False)
            sink = self.enterContext(socket.socket(type=socket.SOCK_DGRAM))
            sink.bind((server.host, 8125))
            sink.settimeout(60)
            server.program = program or server.program
            server.args = [
                "-dev",
                f"-bind={server.host}",
                f"-client={server.host}",
                "-hcl=disable_update_check = true",
                f'-hcl=telemetry {{ statsd_address = "{server.host}:8125" metrics_prefix = "p" }}',
            ]
            self.start_single(server)
            wait_until("a write", lambda server=server: server.put("k", b"v"))
            missing = {
                "p.kvs.apply|ms",
                "p.raft.apply|c",
                "p.raft.commitTime|ms",
                "p.raft.leader.dispatchLog|ms",
                "p.raft.state.leader|c",
                "p.serf.member.join|c",
                "p.memberlist.msg.alive|c",
                f"p.{socket.gethostname()}.runtime.sys_bytes|g",
                f"p.{socket.gethostname()}.autopilot.healthy|g",
            }
            wait_until(
                f"the names of {server.program}",
                lambda sink=sink, missing=missing: (
                    missing.difference_update(
                        map("".join, re.findall(r"(.*):[\d.]+(\|\w+)", sink.recv(2000).decode()))
                    )
                    or not missing
                ),
            )


if __name__ == "__main__":
    unittest.main()
