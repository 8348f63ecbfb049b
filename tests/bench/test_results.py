"""Tests the benchmarks' parsers, ratios, verdicts and calculations. Starts no server."""

import argparse
import contextlib
import io
import os
import pathlib
import tempfile
import unittest
from unittest import mock
from xml.etree import ElementTree

import compare
import deployment
import report
import scale
import sizing
import systems
from deployment import Failed, Unavailable
from generators import Load, parse_dnsperf, parse_h2load, parse_wrk
from report import FAILED, MET, MISSED, NOT_MEASURED, Bound, Cell

WRK = """  61309 requests in 1.00s, 31.11MB read
Requests/sec:  61309.00
result 61309 1000150 %d 1010 1420
"""
H2LOAD = """finished in 2.00s, 100.00 req/s, 1.02MB/s
requests: 200 total, 264 started, 200 done, 200 succeeded, %d failed, 0 errored, 0 timeout
status codes: 200 2xx, 0 3xx, 0 4xx, 0 5xx
"""
H2LOAD_LOG = "".join(f"1798282500000000\t200\t{1000 * n}\n" for n in range(200, 0, -1))
DNSPERF = """Statistics:

  Queries sent:         %d
  Queries completed:    1000 (100.00%%)
  Queries lost:         0 (0.00%%)

  Response codes:       %s
  Average packet size:  request 44, response 200
  Run time (s):         2.000500
  Queries per second:   499.875031
"""


def cell(*rates: float, **others: float) -> Cell:
    return Cell([{"rate": rate, **others} for rate in rates])


class Parsers(unittest.TestCase):
    def test_wrk(self) -> None:
        self.assertEqual(parse_wrk(WRK % 0), Load(61309, 1.00015, 1.01, 1.42))

    def test_h2load_takes_percentiles_from_its_log(self) -> None:
        self.assertEqual(parse_h2load(H2LOAD % 0, H2LOAD_LOG, 2), Load(200, 2, 100, 198))

    def test_h2load_accepts_a_response_that_spans_the_end_of_the_warm_up(self) -> None:
        self.assertEqual(parse_h2load(H2LOAD % 0, "1\t0\t5\n" + H2LOAD_LOG, 2).requests, 200)

    def test_dnsperf(self) -> None:
        self.assertEqual(parse_dnsperf(DNSPERF % (1000, "NOERROR 1000 (100.00%)"), 201), Load(1000, 2.0005))

    def test_a_single_failure_voids_the_run(self) -> None:
        for message, parse, *arguments in (
                ("1 requests failed", parse_wrk, WRK % 1),
                ("no request completed", parse_wrk, "result 0 1000000 0 0 0"),
                ("unexpected output", parse_wrk, ""),
                ("1 requests failed", parse_h2load, H2LOAD % 1, H2LOAD_LOG, 2),
                ("1 requests failed", parse_h2load, H2LOAD % 0, H2LOAD_LOG + "1\t307\t5\n", 2),
                ("no request completed", parse_h2load, H2LOAD % 0, "", 2),
                ("1 requests failed", parse_dnsperf, DNSPERF % (1001, "NOERROR 1000 (100.00%)"), 200),
                ("1 requests failed", parse_dnsperf, DNSPERF % (1000, "NOERROR 999, SERVFAIL 1"), 200),
                ("1000 requests failed", parse_dnsperf, DNSPERF % (1000, "REFUSED 1000 (100.00%)"), 200),
                ("instead of 500", parse_dnsperf, DNSPERF % (1000, "NOERROR 1000 (100.00%)"), 500)):
            with self.subTest(arguments=arguments), self.assertRaisesRegex(Failed, message):
                parse(*arguments)

    def test_grpc_message(self) -> None:
        self.assertEqual(systems.grpc_message(b"k", b"v" * 256),
                         b"\0\0\0\x01\x06\x0a\x01k\x12\x80\x02" + b"v" * 256)


class Verdicts(unittest.TestCase):
    def test_bounds_at_their_limits(self) -> None:
        for relation, expected in (("at least", [MISSED, MET, MET]), ("at most", [MET, MET, MISSED]),
                                   ("under", [MET, MISSED, MISSED])):
            self.assertEqual([Bound(relation, 10).verdict(value) for value in (9.999, 10, 10.001)], expected)

    def test_the_ratio_is_of_medians(self) -> None:
        self.assertEqual(report.compare(cell(1, 90, 900), cell(10, 9, 11), "rate", Bound("at least", 10)),
                         (9, MISSED))
        self.assertEqual(cell(1, 9000, 90).spread("rate"), "90.0 (1.00 to 9,000)")

    def test_one_failed_run_voids_the_others(self) -> None:
        broken = cell(1, 1)
        broken.void(Failed("3 requests failed"))
        broken.void(Unavailable("a later problem"))
        self.assertEqual(broken.spread("rate"), "failed: 3 requests failed")
        for pair in ((cell(100), broken), (broken, cell(0.01))):
            self.assertEqual(report.compare(*pair, "rate", Bound("at least", 10)), (None, FAILED))

    def test_exit_code(self) -> None:
        for verdict, codes in ((MET, [0, 0]), (MISSED, [0, 1]), (NOT_MEASURED, [0, 1]), (FAILED, [1, 1])):
            self.assertEqual([report.exit_code([MET, verdict], strict) for strict in (False, True)], codes)

    def test_a_paused_leader_does_not_count_as_cut_off(self) -> None:
        self.assertEqual([scale.failover_verdict(wanted, {"how": done, "first_write": {"p99_ms": 200}})
                          for wanted, done in (("kill", "kill"), ("cut", "cut"), ("cut", "stop"))],
                         [MISSED, MET, NOT_MEASURED])

    def test_cache_savings(self) -> None:
        result = {"idle_percent": 2, "servers_percent": 10, "agent_percent": 2.5, "servers_answers": 4,
                  "agent_answers": 4}
        self.assertEqual(scale.cache_savings(result), (75, 93.75))
        self.assertEqual(scale.cache_savings(result | {"servers_answers": 2})[0], 87.5)
        self.assertIsNone(scale.cache_savings(result | {"idle_percent": 10})[1])


class Comparison(unittest.TestCase):
    def setUp(self) -> None:
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.options = argparse.Namespace(markdown=True, json=directory / "result.json", seconds=1, runs=2,
                                          systems=list(compare.NAMES))
        self.enterContext(contextlib.redirect_stderr(io.StringIO()))

    def test_rows_are_judged_against_their_own_targets(self) -> None:
        rows = [compare.ROWS["put"], compare.ROWS["put-h2"]]
        outcome = compare.present(rows, {
            rows[0].key("konsul"): cell(600, p99_ms=10, servers_us=10),
            rows[0].key("consul"): cell(61, servers_us=59),
            rows[0].key("etcd"): cell(100, p99_ms=30, servers_us=30),
            rows[1].key("konsul"): cell(900, p99_ms=11, servers_us=10),
        }, self.options)
        self.assertEqual(outcome.verdicts, [MISSED, NOT_MEASURED, NOT_MEASURED, "", MET, "", MISSED])
        self.assertIn("| Put | Consul, CPU time | 0.169 | at most 1/6 | **missed** |", outcome.blocks[1])
        bars = ElementTree.parse(self.options.json.with_suffix(".svg")).findall(".//{*}rect[@x]")
        self.assertEqual([bar.get("width") for bar in bars], ["293", "30", "49", "440", "49"])

    def test_a_missing_peer_is_no_pass(self) -> None:
        self.options.systems, rows = ["consul"], [compare.ROWS["health"]]
        with mock.patch.dict(os.environ, CONSUL=str(self.options.json)), mock.patch("os.sync"):
            cells = compare.collect(rows, self.options)
        outcome = compare.present(rows, cells | {rows[0].key("konsul"): cell(9, servers_us=1)}, self.options)
        self.assertEqual(outcome.verdicts, [NOT_MEASURED] * 3)
        self.assertIn(f"consul not installed ({deployment.INSTALL['consul']})", outcome.blocks[0])

    def test_systems_alternate(self) -> None:
        def start(_: object, name: str, __: bool) -> mock.Mock:
            return mock.Mock(prepare=lambda _: name)

        with mock.patch("systems.start", start), mock.patch("compare.timed") as timed, mock.patch("os.sync"):
            compare.collect([compare.ROWS["get"], compare.ROWS["get-h2"]], self.options)
        self.assertEqual([call.args[1] for call in timed.call_args_list],
                         ["konsul", "consul", "threads", "baseline", "etcd", "epoll", "uring"] * 2 +
                         ["konsul"] * 2)

    def test_text_chart(self) -> None:
        self.assertEqual(report.text_chart([("Put", [("Konsul", 4000), ("etcd", 1000), ("Consul", 1)])], 8),
                         "Put\n  Konsul  ######## 4,000\n  etcd    ## 1,000\n  Consul  # 1.00")


class Sizing(unittest.TestCase):
    def test_servers_hold_all_agents_with_one_down(self) -> None:
        self.assertEqual(list(map(sizing.servers_for, (0, 50_000, 50_001, 100_000))), [3, 3, 5, 5])

    def test_data_is_on_every_server_and_agents_are_shared_out(self) -> None:
        costs = {unit: {"memory": 1.0, "disk": 2, "snapshot": 3, "cpu_ms": 6} for unit in sizing.UNITS}
        self.assertEqual(sizing.calculate(costs, 100), {
            "servers": 3, "connected": 50, "memory": 1601 + 300, "disk": 3202, "snapshot": 4803})

    def test_limits_are_the_documented_ones(self) -> None:
        limits = (deployment.ROOT / "docs/reference/limits.md").read_text()
        self.assertIn(f"| `-max-agents`, up to {2 * sizing.AGENTS_PER_SERVER:,}.", limits)


if __name__ == "__main__":
    unittest.main()
