"""The cases of limits.py for replication, disaster recovery and peerings."""

import dataset
from deployment import Datacenter, wait_until
from limit_cases import Load, add_keys, case
from limit_site import Request, Site

RULES, DR, FAULT = "/v1/operator/replication/kv", "/v1/operator/dr", "/v1/agent/chaos/faults/cut"


def federate(site: Site) -> Site:
    settings = site.datacenter.settings | {"datacenter": "dc2", "retry_join_wan": [site.leader.host]}
    other = Site(site.stack, Datacenter(site.stack, size=1, settings=settings))
    for each, name in ((site, "dc2"), (other, "dc1")):
        wait_until("a federation", lambda one=each, to=name: has(one, f"/v1/catalog/nodes?dc={to}"))
    return other


def has(site: Site, target: str) -> bool:
    with site.client() as client:
        return bool(client.request("GET", target).status == 200)


def await_copy(writer: Site, reader: Site, key: str) -> None:
    writer.call("PUT", f"/v1/kv/{key}", b"x")
    wait_until(f"the replication of {key}", lambda: has(reader, f"/v1/kv/{key}"), 120)


def delete_keys(site: Site, prefix: str, count: int) -> None:
    """One by one, so that the journal has an entry for each."""
    site.transact(f'{{"KV": {{"Verb": "delete", "Key": "{prefix}{n}"}}}}' for n in range(count))


@case("A namespace with 200,000 keys is deleted in the primary of a DR pair", primary_datacenter="dc1")
def dr_namespace(site: Site) -> Load:
    standby = federate(site)
    site.call("PUT", DR, {"Standby": "dc2"})
    add_keys(site, "k/", 200_000, 100, "first")
    await_copy(site, standby, "mark?ns=first")
    site.expect("/v1/kv/k/?keys&ns=first", 200_000)

    def delete() -> None:
        site.call("DELETE", "/v1/namespace/first")
        await_copy(site, standby, "deleted")
    return delete


@case("A DR pair is dissolved, whose journal has 100,000 keys and 100,000 deletions",
      primary_datacenter="dc1")
def dr_removal(site: Site) -> Load:
    standby = federate(site)
    site.call("PUT", DR, {"Standby": "dc2"})
    add_keys(site, "k/", 200_000, 10)
    delete_keys(site, "k/", 100_000)
    await_copy(site, standby, "mark")
    return lambda: site.call("DELETE", DR)


@case("64 KV rules; one is removed, whose journal has 100,000 keys and 100,000 deletions")
def rule_removal(site: Site) -> Load:
    mirror = federate(site)
    for n in range(64):
        site.call("PUT", RULES, {"Prefix": f"r{n}/", "Mode": "mirrored", "Datacenters": ["dc2"]})
    site.expect(RULES, 64)
    add_keys(site, "r0/", 200_000, 10)
    delete_keys(site, "r0/", 100_000)
    await_copy(site, mirror, "r0/mark")
    return lambda: site.call("DELETE", f"{RULES}?prefix=r0/")


@case("10,000 conflicts on a shared prefix, with 29 MB of values", enable_chaos=True)
def conflicts(site: Site) -> Load:
    other = federate(site)
    site.call("PUT", RULES, {"Prefix": "s/", "Mode": "shared", "Datacenters": ["dc1", "dc2"]})
    await_copy(site, other, "s/mark")
    # Each datacenter writes while the other is cut off, and the later writes win.
    cut = {"Kind": "network", "Lease": "5m", "Cut": True, "Send": True, "Receive": True}
    for each, peer in ((site, other), (other, site)):
        peers = [f"{one.host}:{port}" for one in peer.datacenter.servers for port in (8300, 8302)]
        for server in each.datacenter.servers:
            Site(site.stack, each.datacenter, server).call("PUT", FAULT, cut | {"Peers": peers})
    add_keys(site, "s/", 10_000, 2900)
    add_keys(other, "s/", 10_000, 1)

    def heal() -> None:
        for each in (site, other):
            for server in each.datacenter.servers:
                Site(site.stack, each.datacenter, server).call("DELETE", FAULT)
        site.await_metric("konsul_replication_conflicts", 10_000)
        site.expect("/v1/operator/replication/conflicts", 10_000)
    return heal


@case("64 peerings; one with 100,000 imported services and instances is deleted")
def peering_removal(site: Site) -> Load:
    peer = Site(site.stack, Datacenter(site.stack, size=1, settings={"datacenter": "peer"}))
    site.send(Request("POST", "/v1/peering/token", {"PeerName": f"p{n}"}) for n in range(63))
    token = site.call("POST", "/v1/peering/token", {"PeerName": "other"})
    peer.call("POST", "/v1/peering/establish", {"PeerName": "other", **token})
    site.expect("/v1/peerings", 64)
    peer.transact(dataset.nodes(1000))
    peer.transact(dataset.instances((n % 1000, f"s{n // 1000}") for n in range(99_000)))
    peer.call("PUT", "/v1/config", {"Kind": "exported-services", "Name": "default",
                                    "Services": [{"Name": "*", "Consumers": [{"Peer": "other"}]}]})
    for n in range(99):
        target = f"/v1/catalog/service/s{n}?peer=other"
        wait_until("the imports", lambda each=target: len(site.call("GET", each)) == 1000, 120)

    def delete() -> None:
        site.call("DELETE", "/v1/peering/other")
        wait_until("the removal", lambda: len(site.call("GET", "/v1/peerings")) == 63)
    return delete
