"""The cases of limits.py for the catalog: its largest rows, its caches and its histories."""

import json
import urllib.parse
from typing import Any

import dataset
from deployment import wait_until
from limit_cases import Load, case, get, put
from limit_site import Request, Site


def instance(node: int, name: str, **fields: Any) -> dict[str, Any]:
    service = {"Service": name, **fields}
    return {"Service": {"Verb": "set", "Node": dataset.node_name(node), "Service": service}}


@case("An external node with 100,000 services is deregistered")
def large_node(site: Site) -> Load:
    node = dataset.node_name(0)
    site.call("PUT", "/v1/catalog/register",
              {"Node": node, "Address": dataset.node_address(0), "NodeMeta": {"external-node": "true"}})
    site.transact(dataset.instances((0, f"s{n}") for n in range(100_000)), "first")
    site.expect("/v1/catalog/services?ns=first", 100_000)

    def deregister() -> None:
        site.call("PUT", "/v1/catalog/deregister", {"Node": node})
        wait_until("the removal", lambda: not site.call("GET", "/v1/catalog/services?ns=first"))
    return deregister


@case("100 instances with 16 KiB of tags, 64 `Meta` pairs, 128 ports and a check of 8 KiB; 1 MiB of distinct "
      "tags; an instance with those tags and 1,024 checks")
def large_rows(site: Site) -> Load:
    def register(node: int, name: str, checks: range, size: int, version: str = "a") -> Request:
        service = {"Service": name, "Tags": [f"{version}{node:03}{n:012}" for n in range(1024)],
                   "Meta": {f"{n:k>128}": "x" * 512 for n in range(64)},
                   "Ports": [{"Name": f"{n:p>63}", "Port": 1 + n, "Default": n == 0} for n in range(128)]}
        return put("/v1/catalog/register?ns=first", dataset.node(node) | {"Service": service, "Checks": [
            dataset.check(node, name) | {"CheckID": f"c{n}", "Output": "x" * size, "Notes": "x" * size}
            for n in checks]})
    site.send(register(n, "web", range(1), 3950) for n in range(100))
    site.send(register(100, "db", range(n, n + 64), 1) for n in range(0, 1024, 64))
    site.expect("/v1/health/checks/db?ns=first", 1024)
    reads = ("health/service/web", "health/service/db", "catalog/services", "browse/services")
    return [*(get(f"/v1/{each}?ns=first") for each in reads),
            *(register(100, "db", range(0), 0, version) for version in "ba")]


@case("65,536 nodes and instances are sorted by `near`")
def near(site: Site) -> Load:
    site.transact(dataset.nodes(65_533))  # The servers are nodes, too.
    site.transact(dataset.instances((n, "web") for n in range(65_533)), "first")
    site.expect("/v1/catalog/nodes", 65_536)
    return [get(f"/v1/{each}?near=_agent&ns=first") for each in ("catalog/nodes", "catalog/service/web")]


@case("10,000 dependencies of 1,000 services")
def dependencies(site: Site) -> Load:
    site.transact(dataset.nodes(1))
    site.transact((json.dumps(instance(0, f"s{n}", Meta={"depends-on": ",".join(
        f"s{(n + step * step) % 1000}" for step in range(1, 11))})) for n in range(1000)), "first")
    targets = ("catalog/dependencies?", "catalog/dependencies?format=dot&", "timeline/s0?",
               "portal/services?")
    return [get(f"/v1/{each}ns=first") for each in targets]


@case("4,096 cached scans, one of them with 8,192 rows, which fall 16,384 changes behind")
def scans(site: Site) -> Load:
    def scan(number: int) -> Request:
        expression = urllib.parse.quote(f'ServiceName != "{number}" and Node == "node-0"')
        return get(f"/v1/health/state/passing?filter={expression}&ns=first")
    site.add_services(100, "first")
    site.send(scan(n) for n in range(4095))

    def change_and_scan() -> None:
        site.add_services(8192, "first")
        site.expect("/v1/health/state/passing?ns=first", 8192)
        site.add_services(8192, "first")
        site.send(scan(n) for n in range(64))
    return change_and_scan


@case("16,384 changes in the health history, with 200 bytes of output each")
def health_history(site: Site) -> Load:
    site.transact(dataset.nodes(512))
    site.transact(dataset.instances((n, "web") for n in range(512)), "first")
    site.call("PUT", "/v1/kv/mark", b"x")
    for turn in range(32):
        checks = (dataset.check(n, "web", ("critical", "passing")[turn % 2]) for n in range(512))
        site.transact((json.dumps({"Check": {"Verb": "set", "Check": each | {"Output": "x" * 200}}})
                       for each in checks), "first")
    return [get("/v1/health/explain/web?ns=first"), get("/v1/timeline/web?ns=first")]


@case("32 MiB of timeline revisions; a timeline of 64 services, 256 prefixes and 200,000 keys")
def revisions(site: Site) -> Load:
    site.transact(dataset.nodes(64))
    # A name with a capital letter has six default prefixes.
    meta = {"depends-on": ",".join(f"S{n}" for n in range(64)), "padding": "x" * 512}
    for turn in range(500):
        site.call("PUT", "/v1/txn", [instance(n, f"S{n}", Port=1 + turn, Meta=meta) for n in range(64)])
    site.transact(json.dumps({"KV": {"Verb": "set", "Key": f"config/s{n % 64}/{n}"}}) for n in range(200_000))
    return [get("/v1/timeline/S0"), put("/v1/txn", [instance(0, "S0", Meta=meta)])]


@case("100 prepared query templates of 63 KiB, with a `Regexp` of 16 groups, on 1,000 instances")
def queries(site: Site) -> Load:
    site.transact(dataset.nodes(1000))
    site.transact(dataset.instances((n, "web") for n in range(1000)), "first")
    template = {"Type": "name_prefix_match", "Regexp": "^" + "(.*)" * 15 + "(x{0,150})$"}
    service = {"Service": "web", "Tags": [f"!${{match(16)}}{n:04}" for n in range(3200)]}
    query = {"Template": template, "Service": service}
    site.send(Request("POST", "/v1/query?ns=first", query | {"Name": f"q{n}-"}) for n in range(100))
    return [get("/v1/query?ns=first"),
            *(get(f"/v1/query/q{n}-{'y' * 250}/execute?ns=first") for n in range(9))]
