"""Measures what a pair of sidecars adds to an HTTP request: latency, throughput and CPU time.

wrk sends requests to nginx: directly, through two Envoys (as TCP and as HTTP), and through two built-in
proxies. Connections are kept open. Needs wrk, nginx and envoy (.ci/install-tools clients).
"""

import argparse
import contextlib
import functools
import os
import subprocess

import generators
import report
from deployment import PROBLEMS, Server, cpu_seconds, fresh_subnet, memory_bytes, program, scratch, wait_until

# isort: split
from acl_support import Client
from envoy_mesh import APP_PORT, GRPC_PORT, UPSTREAM_PORT, Mesh, fetch

PATHS = {"direct": "Direct", "envoy-tcp": "Envoy, TCP", "envoy-http": "Envoy, HTTP", "built-in": "Built-in"}
NGINX = """
daemon off; master_process off; pid nginx.pid; error_log error.log;
events {}
http {
  access_log off; keepalive_requests 1000000000;
  client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
  server { listen %s:%d; return 200 "%s"; }
}
"""
COLUMNS = {"p50_us": "p50, µs", "p99_us": "p99, µs", "per_second": "Requests/s",
           "cpu_us": "Proxy CPU per request, µs", "memory_mib": "Memory per proxy, MiB"}


def start(stack: contextlib.ExitStack, path: str) -> tuple[str, int, list[int]]:
    """The address to send requests to, and the process IDs of the proxies."""
    directory, host = scratch(stack), f"{fresh_subnet()}.1"
    agent = Server("n1", host, str(directory), [
        "-dev", f"-bind={host}", f"-client={host}", f"-grpc-port={GRPC_PORT}", "-log-level=warn"]).start()
    stack.callback(agent.kill)
    wait_until("a leader", agent.api.leader)
    mesh = Mesh(stack, Client(agent))
    (directory / "nginx.conf").write_text(NGINX % (mesh.host("api"), APP_PORT, "x" * 100))
    nginx = stack.enter_context(subprocess.Popen([program("nginx"), "-p", directory, "-e", "error.log",
                                                  "-c", "nginx.conf"]))
    stack.callback(nginx.kill)
    if path == "direct":
        return mesh.host("api"), APP_PORT, []
    mesh.write("service-defaults", "api", Protocol="http" if path == "envoy-http" else "tcp")
    mesh.intentions("api", web="allow")
    mesh.register_with_sidecar("api")
    mesh.register_with_sidecar("web", upstreams=("api",))
    proxies = [mesh.run(name, "proxy", f"-sidecar-for={name}") if path == "built-in"
               else mesh.envoy(name, f"-envoy-binary={program('envoy')}") for name in ("api", "web")]
    return mesh.host("web"), UPSTREAM_PORT, [proxy.process.pid for proxy in proxies]


def run(path: str, options: argparse.Namespace, cells: dict[int, report.Cell]) -> None:
    with contextlib.ExitStack() as stack:
        host, port, pids = start(stack, path)
        wait_until("a response", lambda: fetch(host, port).status == 200)
        wrk = functools.partial(generators.wrk, scratch(stack),
                                generators.Requests(f"http://{host}:{port}", "/"))
        for clients, cell in cells.items():
            for _ in range(options.runs):
                before = cpu_seconds(pids)
                load = wrk(clients, options.seconds)
                cell.runs.append({
                    "p50_us": 1000 * (load.p50_ms or 0), "p99_us": 1000 * (load.p99_ms or 0),
                    "per_second": load.requests / load.seconds,
                    "cpu_us": 1e6 * (cpu_seconds(pids) - before) / load.requests,
                    "memory_mib": max(map(memory_bytes, pids), default=0) / 2**20})


def measure(options: argparse.Namespace) -> report.Outcome:
    results = {path: {clients: report.Cell() for clients in (1, options.clients)} for path in PATHS}
    for path, cells in results.items():
        try:
            run(path, options, cells)
        except PROBLEMS as error:
            for cell in cells.values():
                cell.void(error)
    cases = [(path, clients, results[path][clients]) for clients in results["direct"] for path in PATHS]
    rows = [[PATHS[path], str(clients), *(report.figure(cell.median(name)) for name in COLUMNS)]
            for path, clients, cell in cases]
    problems = sorted({f"{PATHS[path]}: {cell.problem}" for path, _, cell in cases if cell.problem})
    return report.Outcome(
        [report.table(["Path", "Connections", *COLUMNS.values()], rows, options.markdown), *problems,
         f"Medians of {options.runs} runs on {os.cpu_count()} cores. CPU time is that of both proxies."],
        {f"{path}/{clients}": cell.runs for path, clients, cell in cases},
        [report.FAILED if cell.failed else report.NOT_MEASURED for *_, cell in cases if cell.problem])


def main(arguments: list[str]) -> int:
    parser = report.parser_for("proxies", __doc__)
    for name, default, text in (("seconds", 3, "duration of a run"), ("runs", 3, "runs of each case"),
                                ("clients", 32, "connections of the second case; the first has one")):
        parser.add_argument(f"--{name}", type=report.positive, default=default,
                            help=f"{text} (default {default})")
    return report.conclude(measure, parser.parse_args(arguments))
