"""KV throughput of three servers that trace 1% of the requests, against three that do not trace."""

import argparse
import contextlib
import http.server
import statistics
import threading

import dataset
import generators
import report
from deployment import Datacenter, Failed


class Collector(http.server.BaseHTTPRequestHandler):
    spans = 0

    def do_POST(self) -> None:
        Collector.spans += self.rfile.read(int(self.headers["Content-Length"])).count(b"http.route")
        self.send_response_only(200)
        self.end_headers()


def measure(options: argparse.Namespace) -> report.Outcome:
    lines, costs, verdicts, traced = [], {}, [], 0
    with contextlib.ExitStack() as stack:
        collector = stack.enter_context(http.server.HTTPServer(("127.0.0.1", 0), Collector))
        threading.Thread(target=collector.serve_forever).start()
        stack.callback(collector.shutdown)
        sites = [
            Datacenter(stack),
            Datacenter(
                stack,
                settings={
                    "telemetry": {
                        "otlp": {
                            "traces_endpoint": f"http://127.0.0.1:{collector.server_port}",
                            "traces_interval": "500ms",
                            "sample_ratio": 0.01,
                        }
                    }
                }
                if not options.control
                else {},
            ),
        ]
        for site in sites:
            dataset.load(site, dataset.keys(range(1000)))
        for method in ("PUT", "GET"):
            percents = []
            for pair in range(options.pairs):
                rates = [0.0, 0.0]
                for on in (pair % 2, 1 - pair % 2):
                    site = sites[on]
                    requests = generators.Requests(
                        site.url(site.leader()),
                        f"/v1/kv/{dataset.KEY}",
                        1000,
                        method,
                        dataset.VALUE if method == "PUT" else b"",
                    )
                    load = generators.wrk(site.directory, requests, 64, 2)
                    rates[on] = load.requests / load.seconds
                    traced += on * load.requests
                percents.append(100 * (1 - rates[1] / rates[0]))
            low, costs[method], high = statistics.quantiles(percents)
            verdicts.append(report.Bound("under", 3).verdict(costs[method]))
            lines.append(
                f"{method} is {costs[method]:.1f}% slower (quartiles {low:.1f}, {high:.1f}): {verdicts[-1]}"
            )
    if not options.control and Collector.spans < 0.009 * traced:
        raise Failed(f"only {Collector.spans} of {traced} requests were traced")
    return report.Outcome(lines, costs, verdicts)


def main(arguments: list[str]) -> int:
    parser = report.parser_for("tracing", __doc__)
    parser.add_argument(
        "--pairs",
        type=int,
        choices=range(2, 1000),
        metavar="N",
        default=20,
        help="pairs of 2 s runs; default: 20",
    )
    parser.add_argument("--control", action="store_true", help="trace in neither cluster, to see the noise")
    return report.conclude(measure, parser.parse_args(arguments))
