"""Runs wrk, h2load and dnsperf, each with one thread, and parses what they print.

Every function raises Failed if a request failed or none completed.
"""

import dataclasses
import math
import pathlib
import re
import resource
import subprocess

from deployment import DNS_PORT, Failed, program

WRK_DONE = """
function done(summary, latency)
  local e = summary.errors
  print(string.format("result %d %d %d %d %d", summary.requests, summary.duration,
    e.connect + e.read + e.write + e.status + e.timeout, latency:percentile(50), latency:percentile(99)))
end
"""
WRK_IN_TURN = """
local requests, n = {}, 0
function init()
  for i = 1, count do requests[i] = wrk.format(nil, string.format(target, i - 1)) end
end
function request()
  n = n % count + 1
  return requests[n]
end
"""
WRK_AT_RANDOM = """
local form
function init() form = wrk.format(nil, target) end
function request() return string.format(form, math.random(count) - 1) end
"""


@dataclasses.dataclass
class Load:
    """What a generator reports of one run."""

    requests: int
    seconds: float
    p50_ms: float | None = None
    p99_ms: float | None = None
    generator_seconds: float = 0
    warm_up_seconds: float = 0  # load before `seconds`, whose requests are not counted


@dataclasses.dataclass
class Requests:
    """HTTP requests for `count` targets. If there are several, `target` has a %d for the number."""

    url: str
    target: str
    count: int = 1
    method: str = "GET"
    body: bytes = b""
    headers: dict[str, str] = dataclasses.field(default_factory=dict)


def _find(pattern: str, output: str) -> list[float]:
    found = re.search(pattern, output)
    if not found:
        raise Failed(f"unexpected output of the generator: {output[-300:]!r}")
    return [float(group) for group in found.groups()]


def _require_success(succeeded: float, failed: float) -> None:
    if failed or not succeeded:
        raise Failed(f"{failed:.0f} requests failed" if failed else "no request completed")


def percentile(ordered: list[int], percent: int) -> int:
    """By nearest rank."""
    return ordered[math.ceil(len(ordered) * percent / 100) - 1]


def parse_wrk(output: str) -> Load:
    requests, duration, errors, p50, p99 = _find(r"result (\d+) (\d+) (\d+) (\d+) (\d+)", output)
    _require_success(requests, errors)
    return Load(int(requests), duration / 1e6, p50 / 1000, p99 / 1000)


def parse_h2load(output: str, log: str, seconds: float) -> Load:
    """`log` has a line for each request: start, status and microseconds."""
    succeeded, *failures = _find(r"(\d+) succeeded, (\d+) failed, (\d+) errored, (\d+) timeout", output)
    lines = [line.split("\t") for line in log.splitlines()]
    # The status is 0 if the response's headers arrived during the warm-up and its body after it.
    others = sum(line[1] not in ("200", "0") for line in lines)
    _require_success(min(succeeded, len(lines)), max(*failures, others))
    times = sorted(int(line[2]) for line in lines)
    return Load(int(succeeded), seconds, percentile(times, 50) / 1000, percentile(times, 99) / 1000)


def parse_dnsperf(output: str, response_bytes: int) -> Load:
    """Truncated and empty responses have NOERROR too, but fall short of `response_bytes`."""
    sent, completed = _find(r"Queries sent:\s+(\d+)\s+Queries completed:\s+(\d+)", output)
    answered = _find(r"NOERROR (\d+)", output)[0] if "NOERROR" in output else 0
    _require_success(completed, sent - answered)
    size, seconds = _find(r"response (\d+)\s+Run time \(s\):\s+([\d.]+)", output)
    if size < 0.95 * response_bytes:
        raise Failed(f"responses have {size:.0f} bytes on average instead of {response_bytes}")
    return Load(int(completed), seconds)


def _run(name: str, seconds: int, *arguments: str) -> tuple[str, float]:
    """The output and the CPU time."""
    def used() -> float:
        usage = resource.getrusage(resource.RUSAGE_CHILDREN)
        return usage.ru_utime + usage.ru_stime

    before = used()
    try:
        done = subprocess.run([program(name), *arguments], capture_output=True, text=True, check=False,
                              timeout=seconds + 60)
    except subprocess.TimeoutExpired:
        raise Failed(f"{name} did not finish") from None
    if done.returncode:
        raise Failed(f"{name}: {(done.stdout + done.stderr)[-300:].strip()}")
    return done.stdout, used() - before


def wrk(directory: pathlib.Path, requests: Requests, clients: int, seconds: int,
        seed: int | None = None) -> Load:
    """A connection per client. Takes the targets in turn, or uniformly at random if there is a seed."""
    script = directory / "wrk.lua"
    script.write_text("\n".join([
        f'local target, count = "{requests.target}", {requests.count}', f'wrk.method = "{requests.method}"',
        f'wrk.body = "{requests.body.decode()}"' if requests.body else "",
        *(f'wrk.headers["{name}"] = "{value}"' for name, value in requests.headers.items()),
        WRK_IN_TURN if seed is None else f"math.randomseed({seed}){WRK_AT_RANDOM}", WRK_DONE]))
    output, cpu = _run("wrk", seconds, "-t1", f"-c{clients}", f"-d{seconds}s", "--timeout=30s",
                       f"-s{script}", requests.url)
    return dataclasses.replace(parse_wrk(output), generator_seconds=cpu)


def h2load(directory: pathlib.Path, requests: Requests, clients: int, seconds: int) -> Load:
    """In plaintext, HTTP/2 with four clients to a connection. With TLS, HTTP/1.1 with a connection each.

    TLS handshakes fall into a warm-up. wrk has none and spins during them, which cost Consul half a second.
    """
    warm_up = 1 if requests.url.startswith("https:") else 0
    shape = (["--h1", f"-c{clients}", f"--warm-up-time={warm_up}"] if warm_up else
             [f"-c{math.ceil(clients / 4)}", f"-m{min(clients, 4)}"])
    body, targets, log = (directory / f"h2load.{name}" for name in ("body", "targets", "log"))
    body.write_bytes(requests.body)
    targets.write_text("".join(
        f"{requests.url}{requests.target % n if requests.count > 1 else requests.target}\n"
        for n in range(requests.count)))
    log.write_text("")
    headers = {":method": requests.method, **requests.headers}
    output, cpu = _run("h2load", seconds, *shape, f"-D{seconds}", f"-i{targets}", f"--log-file={log}",
                       *([f"-d{body}"] if requests.body else []),
                       *(f"-H{name}: {value}" for name, value in headers.items()))
    return dataclasses.replace(parse_h2load(output, log.read_text(), seconds), generator_seconds=cpu,
                               warm_up_seconds=warm_up)


def dnsperf(directory: pathlib.Path, host: str, queries: list[str], edns: bool, response_bytes: int,
            clients: int, seconds: int) -> Load:
    """`clients` queries outstanding, over four sockets. dnsperf reports no percentiles."""
    file = directory / "dnsperf.queries"
    file.write_text("\n".join(queries) + "\n")
    output, cpu = _run("dnsperf", seconds, f"-s{host}", f"-p{DNS_PORT}", f"-d{file}", f"-l{seconds}", "-c4",
                       f"-q{clients}", *["-e"] * edns)
    return dataclasses.replace(parse_dnsperf(output, response_bytes), generator_seconds=cpu)
