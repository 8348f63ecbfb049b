#!/usr/bin/env python3
"""Loads a large, reproducible catalog and KV tree into a running cluster, through /v1/txn.

Instance counts are skewed: a few services have hundreds. About 3% of the services have failing
instances, and 15% depend on others. Keys are below config/, cache/ (one flat folder) and tenants/.
The token is taken from CONSUL_HTTP_TOKEN. Python's standard library only.
"""

import argparse
import base64
import collections
import http.client
import itertools
import json
import os
import random
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

OPERATIONS_MAX = 128  # in one transaction
WRITERS = 4
TEAMS = ("ads", "auth", "billing", "cart", "catalog", "chat", "checkout", "email", "fraud", "geo",
         "inventory", "ledger", "media", "orders", "payments", "pricing", "reviews", "search", "shipping",
         "users")
ROLES = ("api", "cache", "db", "exporter", "gateway", "indexer", "queue", "scheduler", "web", "worker")
ZONES = ("eu-west-1a", "eu-west-1b", "eu-west-1c")
SETTINGS = ("database/url", "database/pool.json", "features.json", "limits/rate", "log-level")
OUTPUTS = {"passing": "HTTP GET /health: 200 OK", "warning": "HTTP GET /health: 429 Too Many Requests",
           "critical": "dial tcp: connect: connection refused"}


def service_name(number):
    rest, team = divmod(number, len(TEAMS))
    shard, role = divmod(rest, len(ROLES))
    return f"{TEAMS[team]}-{ROLES[role]}" + (f"-{shard}" if shard else "")


def node_name(number):
    return f"node-{ZONES[number % len(ZONES)][-2:]}-{number:05}"


def check(node, check_id, status, **fields):
    return {"Check": {"Verb": "set", "Check": {
        "Node": node, "CheckID": check_id, "Name": check_id, "Status": status, "Output": OUTPUTS[status],
        **fields}}}


def nodes(count, rng):
    """Groups of operations. No node has serfHealth: the leader would remove it as a lost member."""
    for number in range(count):
        name = node_name(number)
        address = ".".join(str(byte) for byte in (10, *(number + 1).to_bytes(3, "big")))
        meta = {"zone": ZONES[number % len(ZONES)], "rack": f"r{number // 40}"}
        status = rng.choices(tuple(OUTPUTS), (997, 2, 1))[0]
        yield [{"Node": {"Verb": "set", "Node": {"Node": name, "Address": address, "Meta": meta}}},
               check(name, "node-health", status)]


def instances(services, count, node_count, rng):
    weights = [1 / (number + 20) for number in range(services)]
    extra = collections.Counter(rng.choices(range(services), weights, k=count - services))
    for number in range(services):
        name = service_name(number)
        meta = {"team": name.partition("-")[0], "version": f"{rng.randint(1, 4)}.{rng.randint(0, 20)}.0"}
        if number > 0 and rng.random() < 0.15:
            needs = {service_name(int(number * rng.random() ** 3)) for _ in range(rng.randint(1, 3))}
            meta["depends-on"] = ",".join(sorted(needs))
        failure = rng.choices(tuple(OUTPUTS), (97, 1.5, 1.5))[0]
        for replica in range(1 + extra[number]):
            node, instance = node_name(rng.randrange(node_count)), f"{name}.{replica}"
            tags = ["production", f"v{meta['version'][0]}", *["canary"] * (replica % 10 == 9)]
            status = failure if replica == 0 or rng.random() < 0.3 else "passing"
            yield [{"Service": {"Verb": "set", "Node": node, "Service": {
                       "ID": instance, "Service": name, "Tags": tags, "Meta": meta,
                       "Port": 20000 + rng.randrange(10000)}}},
                   check(node, f"service:{instance}", status, ServiceID=instance)]


def keys(count, services, rng):
    settings = min(count // 10, services * len(SETTINGS))
    for number in range(count):
        if number < settings:
            name, setting = service_name(number // len(SETTINGS)), SETTINGS[number % len(SETTINGS)]
            key = f"config/{name}/{setting}"
            value = (json.dumps({"enabled": True, "size": rng.randint(1, 64)}) if key.endswith(".json")
                     else f"postgres://{name}.db.example.com:5432/main" if key.endswith("url")
                     else "info" if key.endswith("level") else str(rng.randint(10, 5000)))
        elif number % 10 == 0:
            key, value = f"cache/{rng.getrandbits(64):016x}", f"{rng.getrandbits(128):032x}"
        else:
            key = f"tenants/tenant-{number // 1000:04}/users/user-{number % 1000:03}"
            value = f'{{"plan": "{rng.choice(("free", "team", "enterprise"))}", "quota": {number % 977}}}'
        yield [{"KV": {"Verb": "set", "Key": key, "Value": base64.b64encode(value.encode()).decode()}}]


def load(address, groups):
    """Sends groups of one or two operations; a group is never split. Returns their number."""
    lock, headers = threading.Lock(), {"X-Consul-Token": os.environ.get("CONSUL_HTTP_TOKEN", "")}

    def write(_):
        connection, sent = http.client.HTTPConnection(address, timeout=60), 0
        while True:
            with lock:
                batch = list(itertools.islice(groups, 1))
                batch += itertools.islice(groups, OPERATIONS_MAX // len(batch[0]) - 1 if batch else 0)
            if not batch:
                connection.close()
                return sent
            connection.request("PUT", "/v1/txn", json.dumps(list(itertools.chain(*batch))), headers)
            response = connection.getresponse()
            body = response.read()
            if response.status != 200:
                raise OSError(f"PUT /v1/txn: {response.status} {body[:300].decode(errors='replace')}")
            sent += len(batch)

    with ThreadPoolExecutor(WRITERS) as pool:
        return sum(pool.map(write, range(WRITERS)))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("address", help="HOST:PORT of an agent's HTTP API")
    for name, default in (("services", 10_000), ("instances", 100_000), ("nodes", 5_000),
                          ("keys", 1_000_000), ("seed", 1)):
        parser.add_argument(f"--{name}", type=int, default=default, help="default: %(default)s")
    args = parser.parse_args()
    if not (1 <= args.services <= args.instances and 1 <= args.nodes < 1 << 24 and args.keys >= 0):
        parser.error("give at least one node and service, one instance per service, and zero or more keys")
    rng = random.Random(args.seed)
    for what, groups in (("nodes", nodes(args.nodes, rng)),
                         ("instances", instances(args.services, args.instances, args.nodes, rng)),
                         ("keys", keys(args.keys, args.services, rng))):
        start = time.monotonic()
        try:
            print(f"{load(args.address, groups)} {what} in {time.monotonic() - start:.1f} s", flush=True)
        except (OSError, http.client.HTTPException) as error:
            sys.exit(f"Cannot load the {what} into {args.address}: {error}")


if __name__ == "__main__":
    main()
