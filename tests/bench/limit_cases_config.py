"""The cases of limits.py for the number and size of config entries, and for the mesh CA."""

import json
import time

import dataset
from deployment import wait_until
from limit_cases import Load, case, get, put
from limit_cases_mesh import entry
from limit_site import Request, Site

# isort: split
import mesh_ca

CA = "/v1/connect/ca/configuration"
UNLIMITED = {"ca_config": {"CSRMaxPerSecond": 0}}


def defaults(protocol: str) -> Request:
    return put("/v1/config", entry("proxy-defaults", "global", Config={"protocol": protocol}))


@case("100,000 config entries with 2,000 resolvers, and a change of the defaults that they depend on")
def all_entries(site: Site) -> Load:
    site.send([defaults("http")])
    # Each write of these kinds reads all resolvers, so those come last, and there are fewer.
    site.send_many(put("/v1/config", entry("service-defaults", f"s{n}")) for n in range(97_999))
    site.send_many(put("/v1/config", entry("service-resolver", f"s{n}")) for n in range(2000))
    site.await_metric("konsul_config_entries", 100_000)
    return [defaults("http2"), get("/v1/config/service-defaults"), defaults("http")]


@case("A resolver with 100 subsets and 20,000 filter steps, behind 32 nested splitters and 32 redirects")
def deep_chain(site: Site) -> Load:
    subsets = {f"v{n}": {"Filter": f'Service.ID matches "a{n}b[0-9]{{180}}"'} for n in range(100)}
    resolver = put("/v1/config", entry("service-resolver", "r0", "first", Subsets=subsets))
    site.send([defaults("http"), resolver])
    for n in range(32):
        redirect = entry("service-resolver", f"r{n + 1}", "first", Redirect={"Service": f"r{n}"})
        site.call("PUT", "/v1/config", redirect)
    splits = [{"Weight": 1, "Service": "r32", "ServiceSubset": name} for name in subsets]
    for n in range(32):
        site.call("PUT", "/v1/config", entry("service-splitter", f"s{n}", "first", Splits=splits))
        splits = [{"Weight": 50, "Service": f"s{n}"}, {"Weight": 50, "Service": f"other{n}"}]
    return [resolver, get("/v1/discovery-chain/s31?ns=first")]


@case("Intentions are matched for 64 names, among 64 destinations with 9,990 sources each")
def matches(site: Site) -> Load:
    sources = [{"Name": f"s{n}", "Action": "allow"} for n in range(9990)]
    site.send(put("/v1/config", entry("service-intentions", f"s{n}", Sources=sources)) for n in range(64))
    names = "&".join(f"name=s{n}" for n in range(64))

    def match() -> None:
        # One at a time, because a match by destination takes most of the memory for responses.
        with site.client() as client:
            for side in ("source", "destination") * 2:
                get(f"/v1/connect/intentions/match?by={side}&{names}").send(client)
    return match


@case("100,000 virtual addresses of a namespace, which is deleted")
def virtual_addresses(site: Site) -> Load:
    site.transact(dataset.nodes(100))
    site.transact((json.dumps({"Service": {"Verb": "set", "Node": dataset.node_name(n % 100), "Service": {
        "Service": f"s{n}", "Port": 1, "Connect": {"Native": True}}}}) for n in range(100_000)), "first")
    wait_until("the last address", lambda: dataset.lookup(
        site.leader.host, "s99999.virtual.first.ns.consul"))
    return lambda: site.call("DELETE", "/v1/namespace/first")


def rotate(site: Site) -> None:
    config = {"PrivateKey": mesh_ca.new_key(), "CSRMaxPerSecond": 0}
    site.call("PUT", CA, {"Provider": "consul", "Config": config})


@case("32 CA roots, and signing requests with 100 DNS names", connect=UNLIMITED)
def roots(site: Site) -> Load:
    site.call("GET", "/v1/connect/ca/roots")
    for _ in range(31):
        rotate(site)
    site.await_metric("konsul_mesh_ca_roots", 32)
    request = {"CSR": mesh_ca.CSR, "Service": "s" * 511, "DNSNames": [f"{n:060}.example" for n in range(100)]}
    return [Request("POST", "/v1/connect/ca/sign?ns=first", request), get("/v1/connect/ca/roots"),
            get("/v1/agent/connect/ca/roots")]


@case("8,192 leaf certificates on one agent, whose renewal a root rotation starts", connect=UNLIMITED)
def leaves(site: Site) -> Load:
    site.send(get(f"/v1/agent/connect/ca/leaf/s{n}?ns=first") for n in range(8192))
    site.await_metric("konsul_mesh_leaves", 8192)
    rotate(site)
    time.sleep(2)  # Renewals begin then.
    return lambda: site.await_metric("konsul_mesh_leaf_renewals_total", 8192)
