#!/usr/bin/env python3
"""Measures the cost of TLS and ACLs on three servers of its own, with default Raft timeouts.

  tokens      latency with an uncached token, and the token cache's hit rate
  encryption  write throughput with and without encryption at rest; without TLS and ACLs

Needs wrk. Programs come from $KONSUL_BIN; set it to build/release/bin. Data goes to $TMPDIR.
"""

import argparse
import base64
import concurrent.futures
import contextlib
import json
import os
import pathlib
import random
import re
import selectors
import shutil
import socket
import ssl
import statistics
import subprocess
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "cluster"))

from harness import DEADLINE, Cluster, Server, wait_until  # noqa: E402
from secured import DENY, HTTPS_PORT, MANAGEMENT, VERIFY, Authority, Client, configure, context  # noqa: E402

HITS, MISSES = "konsul_acl_token_cache_hits_total", "konsul_acl_token_cache_misses_total"
VALUE_BYTES, POLICIES = 100, 1000
SECRET = "00000000-0000-4000-8000-%012d"

# The token of rank r is drawn with a probability close to 1/r (Zipf).
ZIPF_SCRIPT = """
function request()
  local rank = math.floor((%(tokens)d + 1) ^ math.random())
  return wrk.format("GET", "%(target)s", {["X-Consul-Token"] = string.format("%(secret)s", rank)})
end
"""


def run_wrk(url, script, clients, seconds):
    """A failed request ends the benchmark."""
    output = subprocess.run(["wrk", "-t1", f"-c{clients}", f"-d{seconds}s", "--timeout=10s", f"-s{script}",
                             url], check=True, capture_output=True, text=True).stdout
    if "Non-2xx" in output or "Socket errors" in output:
        sys.exit(f"requests failed:\n{output}")
    return output


class Site:
    """Three running servers, and a client agent that is not started."""

    def __init__(self, stack):
        self.directory = stack.enter_context(tempfile.TemporaryDirectory(prefix="konsul-bench-"))
        self.cluster = Cluster(self.directory, 3, ["-http-max-conns-per-client=0"])
        host, home = f"{self.cluster.subnet}.100", f"{self.directory}/agent"
        self.agent = Server("agent", host, home, [
            "-node=agent", f"-bind={host}", f"-client={host}", f"-data-dir={home}/data",
            f"-retry-join={self.cluster[0].host}"])
        stack.callback(self.stop)
        for server in self.cluster:
            server.args.remove(Cluster.PATIENCE)
        authority = Authority(self.directory)
        self.tls = context(authority.file)
        for node in (*self.cluster, self.agent):
            pair = authority.issue("server" if node.is_server else "client", node.host)
            configure(node, ports={"https": HTTPS_PORT}, acl=DENY,
                      tls={"defaults": authority.files(pair), "internal_rpc": VERIFY})
        self.cluster.start()
        with self.client(self.leader()) as admin:
            wait_until("a write", lambda: admin.put("bench/1", b"x" * VALUE_BYTES))

    def stop(self):
        for node in (*self.cluster, self.agent):
            if node.alive():
                node.kill()

    def leader(self):
        return self.cluster.wait_for_leader()

    def client(self, node):
        return contextlib.closing(Client(node.host, self.tls, MANAGEMENT))

    def metrics(self, node):
        with self.client(node) as admin:
            return admin.metrics()

    def wrk(self, node, script, clients, seconds):
        file = pathlib.Path(self.directory, "wrk.lua")
        file.write_text(script)
        run_wrk(f"https://{node.host}:{HTTPS_PORT}", file, clients, seconds)


def create_tokens(site, count, workers=32):
    """Each token has a shared policy and its own pair of team policies."""
    leader = site.leader()
    with site.client(leader) as admin:
        admin.call("PUT", "/v1/acl/policy", {"Name": "all", "Rules": 'key "bench/1" { policy = "read" }'})
        for n in range(POLICIES):
            admin.call("PUT", "/v1/acl/policy", {"Name": f"team{n}", "Rules": "".join(
                f'key_prefix "team{n}/{part}/" {{ policy = "write" }}\n'
                f'service "team{n}-{part}" {{ policy = "write" }}\n' for part in range(5))})

    def create(first):
        with site.client(leader) as admin:
            for n in range(first + 1, count + 1, workers):
                names = {"all", f"team{n % POLICIES}", f"team{(n + 1 + n // POLICIES) % POLICIES}"}
                admin.call("PUT", "/v1/acl/token", {
                    "SecretID": SECRET % n, "Policies": [{"Name": name} for name in sorted(names)]})

    with concurrent.futures.ThreadPoolExecutor(workers) as pool:
        list(pool.map(create, range(workers)))


def latency(site, node, target, numbers):
    """Whole requests over one HTTPS connection: the first with each token, and the second."""
    took = {"uncached_ms": [], "cached_ms": []}
    before = site.metrics(node)
    with site.client(node) as client:
        client.request("GET", target)
        for number in numbers:
            client.token = SECRET % number
            for times in took.values():
                begin = time.perf_counter()
                reply = client.request("GET", target)
                times.append((time.perf_counter() - begin) * 1000)
                if reply.status != 200:
                    sys.exit(f"{target}: {reply.status} {reply.body}")
    misses = site.metrics(node)[MISSES] - before[MISSES]
    report = {"target": target, "samples": len(numbers), "misses": misses}
    for name, times in took.items():
        cuts = statistics.quantiles(times, n=1000, method="inclusive")
        report[name] = {f"p{p:g}": round(cuts[round(p * 10) - 1], 3) for p in (50, 90, 99, 99.9)}
    return report


def hit_rate(site, node, target, options):
    """Two consecutive windows, the first with a cold cache."""
    script = ZIPF_SCRIPT % {"tokens": options.tokens, "target": target, "secret": SECRET}
    report = {"target": target, "pattern": f"Zipf (1/rank), {options.window} s per window"}
    for seed, window in enumerate(("cold", "warm")):
        before = site.metrics(node)
        site.wrk(node, f"math.randomseed({seed})\n{script}", options.clients, options.window)
        after = site.metrics(node)
        hits, misses = (after[name] - before[name] for name in (HITS, MISSES))
        report[window] = {"hits": hits, "misses": misses, "rate": round(hits / (hits + misses), 4)}
    return report


def tokens(stack, options):
    site = Site(stack)
    create_tokens(site, options.tokens)
    leader = site.leader()
    follower = next(server for server in site.cluster if server is not leader)
    numbers = random.Random(1).sample(range(1, options.tokens + 1), min(10_000, options.tokens))
    report = {"tokens": options.tokens,
              "server_latency": latency(site, leader, "/v1/kv/bench/1", numbers[::2]),
              "server_cache": hit_rate(site, follower, "/v1/kv/bench/1", options)}
    # A client agent resolves tokens only for its own endpoints. Each start empties its cache.
    for name, measure, argument in (("agent_latency", latency, numbers[1::2]),
                                    ("agent_cache", hit_rate, options)):
        wait_until("the agent to connect", site.agent.start().api.leader)
        report[name] = measure(site, site.agent, "/v1/agent/services", argument)
        site.agent.kill()
    return report


class Handshake:
    """A client whose ClientHello is computed in advance, so that all can be sent at once."""

    def __init__(self, tls, host):
        self.incoming, self.outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        self.session = tls.wrap_bio(self.incoming, self.outgoing, server_hostname=host)
        self.socket = socket.socket()
        self.socket.settimeout(DEADLINE)
        self.requested = False
        with contextlib.suppress(ssl.SSLWantReadError):
            self.session.do_handshake()

    def flush(self):
        self.socket.sendall(self.outgoing.read())

    def advance(self):
        """True once the server has responded to a request, which proves its side of the handshake."""
        if not (data := self.socket.recv(65536)):
            raise ConnectionError("closed by the server")
        self.incoming.write(data)
        try:
            if not self.requested:
                self.session.do_handshake()
                self.session.write(b"GET /v1/status/leader HTTP/1.1\r\nHost: konsul\r\n\r\n")
                self.requested = True
            if b" 200 " not in (response := self.session.read(4096)):
                raise ConnectionError(response)
        except ssl.SSLWantReadError:
            self.flush()
            return False
        return True


def shake_hands(clients, host):
    """Returns how many handshakes were completed, after closing all connections."""
    completed = 0
    with selectors.DefaultSelector() as selector, contextlib.ExitStack() as sockets:
        for client in clients:
            sockets.enter_context(client.socket).connect((host, HTTPS_PORT))
            selector.register(client.socket, selectors.EVENT_READ, client)
        begin = time.monotonic()
        for client in clients:
            with contextlib.suppress(OSError):
                client.flush()
        while selector.get_map() and time.monotonic() < begin + DEADLINE:
            for key, _ in selector.select(1):
                with contextlib.suppress(OSError):
                    if not key.data.advance():
                        continue
                    completed += 1
                selector.unregister(key.fileobj)
    return completed


def puts_per_second(directory, flags, size, options):
    script = pathlib.Path(directory, "wrk.lua")
    script.write_text(f"""value = string.rep("x", {size})
function request() return wrk.format("PUT", "/v1/kv/" .. math.random(10000), nil, value) end""")
    with tempfile.TemporaryDirectory(dir=directory) as data, contextlib.ExitStack() as servers:
        cluster = Cluster(data, 3, flags)
        for server in cluster:
            servers.callback(server.start().kill)
        url = f"http://{cluster.wait_for_leader().http_address()}"
        output = run_wrk(url, script, options.clients, options.seconds)
    return float(re.search(r"Requests/sec: *(\S+)", output)[1])


def encryption(stack, options):
    """Alternates between new clusters without and with a key."""
    directory = stack.enter_context(tempfile.TemporaryDirectory(prefix="konsul-bench-"))
    key, report = pathlib.Path(directory, "key"), {}
    key.write_bytes(base64.b64encode(os.urandom(32)))
    for size in (VALUE_BYTES, 4096):
        pairs = [[puts_per_second(directory, flags, size, options)
                  for flags in ([], [f"-encryption-key-file={key}"])] for _ in range(options.runs)]
        report[f"{size} bytes"] = {"plain_and_encrypted": pairs, "median_ratio": round(
            statistics.median(encrypted / plain for plain, encrypted in pairs), 3)}
    return report


def main():
    commands = {command.__name__: command for command in (tokens, encryption)}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("command", choices=commands)
    for name, default, text in (("clients", 64, "connections of wrk"), ("runs", 5, "repetitions"),
                                ("seconds", 5, "duration of a throughput run"),
                                ("tokens", 100_000, "tokens to create"),
                                ("window", 30, "seconds over which a hit rate is taken")):
        parser.add_argument(f"--{name}", type=int, default=default, help=f"{text} (default {default})")
    options = parser.parse_args()
    if not shutil.which("wrk"):
        sys.exit("wrk is not on PATH: apt-get install wrk")
    with contextlib.ExitStack() as stack:
        print(json.dumps(commands[options.command](stack, options), indent=2))


if __name__ == "__main__":
    main()
