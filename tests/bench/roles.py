#!/usr/bin/env python3
"""Measures authorized requests among 10,000 roles in chains of five, on one server of its own.

Each request reads a key that only the fifth role of the token's chain allows. Times include the
HTTP round trip of this Python client. Exits 1 if a p99 is not below 2 ms.
Programs come from $KONSUL_BIN; set it to build/release/bin. Data goes to $TMPDIR.
"""

import argparse
import concurrent.futures
import contextlib
import json
import pathlib
import statistics
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "cluster"))

from acl_support import ROOT, Client  # noqa: E402
from harness import Api, Cluster, Server  # noqa: E402

LEVELS, WRITERS, TARGET_MS = 5, 16, 2.0
MISSES = "konsul_acl_token_cache_misses_total "


def add_chain(host: str, chain: int) -> str:
    """Creates five roles with a policy each, and a token that has the first by an assignment."""
    with contextlib.closing(Api(host)) as api:
        def put(kind: str, body: dict) -> dict:
            reply = api.request("PUT", f"/v1/acl/{kind}", json.dumps(body), {"X-Consul-Token": ROOT})
            if reply.status != 200:
                sys.exit(f"{kind}: {reply.status} {reply.body.decode()}")
            return reply.json()
        below = []
        for level in range(LEVELS, 0, -1):
            name = f"chain-{chain}-{level}"
            policy = put("policy", {"Name": name, "Rules": f'key_prefix "{name}/" {{ policy = "read" }}'})
            role = put("role", {"Name": name, "Policies": [{"ID": policy["ID"]}], "Inherits": below})
            below = [{"ID": role["ID"]}]
        token = put("token", {})
        put("assignment", {"Role": below[0], "AccessorID": token["AccessorID"], "ExpirationTTL": "1h"})
        return token["SecretID"]


def misses(server: Server) -> int:
    text = Client(server, ROOT).request("GET", "/v1/agent/metrics?format=prometheus").body.decode()
    return next(int(float(line.split()[1])) for line in text.splitlines() if line.startswith(MISSES))


def measure(name: str, server: Server, secrets: list[str]) -> float:
    """Prints one line, and returns the p99 in milliseconds."""
    times, before = [], misses(server)
    for chain, secret in enumerate(secrets):
        begin = time.perf_counter()
        reply = server.api.request("GET", f"/v1/kv/chain-{chain}-{LEVELS}/key", None,
                                   {"X-Consul-Token": secret})
        times.append((time.perf_counter() - begin) * 1000)
        if reply.status != 404:  # allowed, and missing
            sys.exit(f"chain {chain}: {reply.status} {reply.body.decode()}")
    cuts = statistics.quantiles(times, n=100)
    print(f"{name:<20}{len(times):>9}{misses(server) - before:>8}{cuts[49]:>9.3f}{cuts[98]:>9.3f}")
    return cuts[98]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--roles", type=int, default=10_000)
    chains = parser.parse_args().roles // LEVELS
    with tempfile.TemporaryDirectory(prefix="konsul-bench-") as directory:
        config = pathlib.Path(directory, "acl.json")
        config.write_text(json.dumps(
            {"acl": {"enabled": True, "default_policy": "deny", "tokens": {"initial_management": ROOT}}}))
        cluster = Cluster(directory, 1, [f"-config-file={config}", "-raft-multiplier=1"])
        server = cluster[0]
        try:
            cluster.start()
            with concurrent.futures.ThreadPoolExecutor(WRITERS) as pool:
                secrets = list(pool.map(add_chain, [server.host] * chains, range(chains)))
            print(f"{len(Client(server, ROOT).get('/v1/acl/roles'))} roles")
            print(f"{'Token':<20}{'Requests':>9}{'Misses':>8}{'p50 ms':>9}{'p99 ms':>9}")
            measure("management", server, [ROOT] * chains)
            worst = max(measure(name, server, secrets) for name in ("uncached", "cached"))
        finally:
            server.kill()
    return 0 if worst < TARGET_MS else 1


if __name__ == "__main__":
    sys.exit(main())
