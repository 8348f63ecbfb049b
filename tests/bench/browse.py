#!/usr/bin/env python3
"""Times /v1/browse and /v1/search/kv on a cluster that large_dataset.py has filled.

Run it right after starting the server to include loading the browse cache. It changes checks on the
node "bench-churn", and removes that node afterwards. The token is taken from CONSUL_HTTP_TOKEN;
with ACLs it must be a management token, and a restricted token is created, timed and deleted too.
"""

import argparse
import contextlib
import http.client
import itertools
import json
import os
import statistics
import threading
import time

FIRST_VIEW = ("summary", "services?status=critical&status=warning")
ROUTES = (
    *FIRST_VIEW, "services?q=no-such-text", "services?sort=name&limit=1000", "instances?service=ads-api",
    "instances?service=ads-api&q=no-such-text", "instances?node=node-1a-00000", "nodes",
    "nodes?q=no-such-text", "dependencies", "dependencies?service=ads-api", "kv", "kv?prefix=tenants/",
    "kv?prefix=cache/", "kv-usage")
RESTRICTED = """service_prefix "" { policy = "read" }  service_prefix "billing" { policy = "deny" }
node_prefix "node-1a" { policy = "read" }  key_prefix "config/" { policy = "read" }"""


class Client:
    def __init__(self, address, token):
        self.address, self.token = address, token
        self.connection = http.client.HTTPConnection(address, timeout=60)

    def call(self, method, target, body=None):
        self.connection.request(method, target, body and json.dumps(body), {"X-Consul-Token": self.token})
        response = self.connection.getresponse()
        text = response.read()
        if response.status != 200:
            raise OSError(f"{method} {target}: {response.status} {text[:300].decode(errors='replace')}")
        return text

    def time(self, *routes):
        """Milliseconds for the routes, one after the other."""
        start = time.monotonic()
        for route in routes:
            self.call("GET", f"/v1/browse/{route}")
        return (time.monotonic() - start) * 1000


def report(what, times):
    print(f"{what:64} median {statistics.median(times):7.1f} ms   max {max(times):7.1f} ms", flush=True)


@contextlib.contextmanager
def churn(root):
    """Changes checks as fast as one client can, and reports how long these writes took."""
    client, stop, times = Client(root.address, root.token), threading.Event(), []

    def write():
        for number in itertools.takewhile(lambda _: not stop.is_set(), itertools.count()):
            start, name = time.monotonic(), f"churn-{number % 101}"
            client.call("PUT", "/v1/catalog/register", {
                "Node": "bench-churn", "Address": "10.255.0.1", "Service": {"Service": name},
                "Check": {"CheckID": name, "ServiceID": name, "Status": ("passing", "critical")[number % 2]}})
            times.append((time.monotonic() - start) * 1000)

    thread = threading.Thread(target=write)
    thread.start()
    try:
        yield
    finally:
        stop.set()
        thread.join()
        client.call("PUT", "/v1/catalog/deregister", {"Node": "bench-churn"})
    report(f"  meanwhile, {len(times)} check changes", times)


def measure(client, label, runs):
    report(f"{label}: first view", [client.time(*FIRST_VIEW) for _ in range(runs)])
    for route in ROUTES:
        report(f"  {route}", [client.time(route) for _ in range(runs)])


def search(client, text):
    times, cursor = [], ""
    while cursor or not times:
        start = time.monotonic()
        cursor = json.loads(client.call("GET", f"/v1/search/kv?q={text}&cursor={cursor}"))["Next"]
        times.append((time.monotonic() - start) * 1000)
    report(f"search for {text}: {sum(times):.0f} ms in {len(times)} pages; per page", times)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("address", help="HOST:PORT of an agent's HTTP API")
    parser.add_argument("--runs", type=int, default=9, help="requests per route; default: %(default)s")
    args = parser.parse_args()
    root = Client(args.address, os.environ.get("CONSUL_HTTP_TOKEN", ""))
    with churn(root):
        report("first request: first view", [root.time(*FIRST_VIEW)])
    with churn(root):
        measure(root, "unrestricted", args.runs)
    search(root, "no-such-text")
    if not root.token:
        return
    policy = json.loads(root.call("PUT", "/v1/acl/policy", {"Name": "bench-browse", "Rules": RESTRICTED}))
    token = json.loads(root.call("PUT", "/v1/acl/token", {"Policies": [{"ID": policy["ID"]}]}))
    try:
        with churn(root):
            measure(Client(args.address, token["SecretID"]), "restricted", args.runs)
    finally:
        root.call("DELETE", f"/v1/acl/token/{token['AccessorID']}")
        root.call("DELETE", f"/v1/acl/policy/{policy['ID']}")


if __name__ == "__main__":
    main()
