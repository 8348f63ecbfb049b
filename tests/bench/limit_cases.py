"""The cases of limits.py. Each fills the servers up to some limits of docs/reference/limits.md.

It returns the requests to repeat, or a function that is the load.
"""

import base64
import dataclasses
import functools
import json
import time
import urllib.parse
from collections.abc import Callable
from typing import Any

import dataset
import edge_nodes
import secure
from deployment import HTTP_PORT, Failed, fresh_subnet, scratch, wait_until
from limit_site import Request, Site
from secured import DENY, MANAGEMENT

Load = list[Request] | Callable[[], None]
Fill = Callable[[Site], Load]
BODY_BYTES = 512 << 10


@dataclasses.dataclass
class Case:
    about: str
    fill: Fill
    secure: bool
    settings: dict[str, Any]


CASES: dict[str, Case] = {}


def case(about: str, secured: bool = False, **settings: Any) -> Callable[[Fill], Fill]:
    def register(fill: Fill) -> Fill:
        CASES[fill.__name__.replace("_", "-")] = Case(about, fill, secured, settings)
        return fill
    return register


get, put = functools.partial(Request, "GET"), functools.partial(Request, "PUT")


def set_key(key: str, value: bytes) -> dict[str, Any]:
    return {"KV": {"Verb": "set", "Key": key, "Value": base64.b64encode(value).decode()}}


def add_keys(site: Site, prefix: str, count: int, size: int, space: str = "default") -> None:
    site.transact((json.dumps(set_key(f"{prefix}{n}", b"x" * size)) for n in range(count)), space)


def add_namespaces(site: Site, services: int) -> None:
    names = [f"team-{n}" for n in range(1022)]
    site.transact(dataset.nodes(1))
    site.send(put("/v1/namespace", {"Name": name}) for name in names)
    batch = ",".join(dataset.instances((0, f"s{n}") for n in range(services)))
    site.send(put(f"/v1/txn?ns={name}", f"[{batch}]".encode()) for name in names)


@case("256 rules and 256 silences, 2,000 services that violate them")
def rules(site: Site) -> Load:
    site.add_services(2000, "first")
    silence = {"Duration": "1h", "Service": "x*"}
    site.send(put(f"/v1/alert/silence/s{n}?ns=first", silence) for n in range(256))
    rule = {"Type": "healthy-instances", "Threshold": 2, "For": "0s", "Description": "x" * 1024}
    site.send(put(f"/v1/alert/rule/r{n}?ns=first", rule) for n in range(256))
    return [get("/v1/alerts?ns=first"), get("/v1/alert/rules?ns=first")]


@case("10,000 firing alerts in 11 namespaces")
def alerts(site: Site) -> Load:
    names = [f"team-{n}" for n in range(11)]
    site.send(put("/v1/namespace", {"Name": name}) for name in names)
    for name in names:
        site.add_services(1000, name)
    site.send(put(f"/v1/alert/rule/r?ns={name}", {"Type": "healthy-instances", "Threshold": 2, "For": "0s"})
              for name in names)
    return [get("/v1/alerts?ns=team-1"), get("/v1/alerts?ns=*")]


@case("1,024 namespaces with 10 services each")
def namespaces(site: Site) -> Load:
    add_namespaces(site, 10)
    return [get("/v1/namespaces"), get("/v1/session/list?ns=*"), get("/v1/health/service/s1?ns=*"),
            get("/v1/agent/metrics?format=prometheus")]


@case("A snapshot of 1,024 namespaces and 100,000 keys is saved and restored")
def restore(site: Site) -> Load:
    add_namespaces(site, 2)
    add_keys(site, "k/", 100_000, 100)

    def save_and_restore() -> None:
        with site.client() as client:
            put("/v1/snapshot", get("/v1/snapshot").send(client)).send(client)
    return save_and_restore


@case("10,000 blocking queries with as many tokens, whose policy and key change", acl=DENY)
def watchers(site: Site) -> Load:
    policy = {"Name": "read", "Rules": 'key_prefix "" { policy = "read" }'}
    policy_id = wait_until("ACLs", lambda: site.call("PUT", "/v1/acl/policy", policy))["ID"]
    secrets = [secure.SECRET % n for n in range(1, 10_001)]
    site.send(put("/v1/acl/token", {"SecretID": each, "Policies": [{"Name": "read"}]}) for each in secrets)
    site.call("PUT", "/v1/kv/watched", b"1")
    index = site.call("GET", "/v1/kv/watched")[0]["ModifyIndex"]
    site.hold(get(f"/v1/kv/watched?index={index + 10**6}", token=each) for each in secrets[::2])
    last = site.call("PUT", "/v1/acl/token", {})["ModifyIndex"]
    site.hold(get(f"/v1/kv/watched?index={last}", token=each) for each in secrets[1::2])

    def change() -> None:
        for n in range(3):
            time.sleep(1)
            site.call("PUT", f"/v1/acl/policy/{policy_id}", policy | {"Description": str(n)})
            site.call("PUT", "/v1/kv/watched", b"2")
    return change


@case("10,000 change streams of one prefix")
def streams(site: Site) -> Load:
    site.hold(get("/v1/stream?prefix=s/&ns=first") for _ in range(10_000))

    def change() -> None:
        for n in range(5):
            time.sleep(1)
            site.call("PUT", f"/v1/kv/s/{n}?ns=first", b"x")
    return change


@case("10,000 edge nodes, of which 4 run and store 50,000 keys in 30 MiB")
def edge(site: Site) -> Load:
    site.send(put(f"/v1/edge/node/e{n}", {"Prefixes": ["config/"]}) for n in range(9996))
    add_keys(site, "config/", 49_990, 600)
    with site.client() as admin:
        for n in range(4):
            token = scratch(site.stack) / "token"
            token.write_text(edge_nodes.enroll(admin, f"http://{site.leader.host}:{HTTP_PORT}", f"run-{n}"))
            edge_nodes.start_node(site.stack, f"{fresh_subnet()}.1", f"-token-file={token}")
    return [put("/v1/kv/config/1", b"a"), get("/v1/edge/nodes"), put("/v1/kv/config/1", b"b")]


@case("Values of 512 KiB; transactions of 128 operations, and with 6 MiB of results")
def values(site: Site) -> Load:
    site.send(put(f"/v1/kv/large/{n}?ns=first", b"x" * BODY_BYTES) for n in range(11))
    return [put("/v1/kv/large/0?ns=first", b"y" * BODY_BYTES), get("/v1/kv/large/?recurse&ns=first"),
            put("/v1/txn?ns=first", [set_key(f"t/{n}", b"x" * 2900) for n in range(128)]),
            put("/v1/txn?ns=first", [{"KV": {"Verb": "get-tree", "Key": "large/"}}])]


@case("100,000 keys are listed, searched and deleted")
def keys(site: Site) -> Load:
    add_keys(site, "k/", 100_000, 300, "first")

    def use() -> None:
        for target in ("kv/k/?recurse", "kv/k/?keys", "browse/kv?prefix=k/&limit=1000", "search/kv?q=none"):
            site.call("GET", f"/v1/{target}&ns=first")
        site.call("DELETE", "/v1/kv/k/?recurse&ns=first")
    return use


@case("1,024 checks of 4 KiB on one node, and a session with all of them")
def checks(site: Site) -> Load:
    site.transact(dataset.nodes(1))
    node, ids = dataset.node_name(0), [f"c{n}" for n in range(1024)]
    site.send(put("/v1/catalog/register", {"Node": node, "SkipNodeUpdate": True, "Check": {
        "CheckID": each, "Name": each, "Status": "passing", "Output": "x" * 4096}}) for each in ids)
    site.transact(dataset.instances([(0, "web")]))
    return [get(f"/v1/health/node/{node}"), get("/v1/health/service/web"), get("/v1/health/explain/web"),
            put("/v1/session/create", {"Node": node, "NodeChecks": ids, "TTL": "10s"})]


@case("A service of 30,000 instances, sorted by `near`, and filtered by 32 regular expressions")
def instances(site: Site) -> Load:
    site.transact(dataset.nodes(30_000))
    site.transact(dataset.instances((n, "web") for n in range(30_000)))
    expression = " or ".join(f'Node.Node matches "a{n}.*b[0-9]{{20}}"' for n in range(32))
    site.call("POST", "/v1/query", {"Name": "q", "Service": {"Service": "web"}})
    return [get("/v1/health/service/web?near=_agent"), get("/v1/query/q/execute?limit=3"),
            get(f"/v1/health/service/web?filter={urllib.parse.quote(expression)}")]


@case("10,000 services: metering, metrics, browsing, the portal and a timeline",
      telemetry={"max_services": 10_000})
def services(site: Site) -> Load:
    site.add_services(10_000, "first")
    site.call("PUT", "/v1/usage/settings", {"FlushInterval": "2s"})
    site.send(get(f"/v1/health/service/s{n}?ns=first") for n in range(10_000))
    targets = ("catalog/services?", "browse/services?limit=1000&", "portal/services?", "timeline/s1?",
               "usage?", "usage/idle?for=1s&")
    return [get("/v1/agent/metrics?format=prometheus"), *(get(f"/v1/{each}ns=first") for each in targets)]


@case("256 anomaly watches, 10,000 series")
def anomalies(site: Site) -> Load:
    site.add_services(2500)
    site.send(put(f"/v1/anomaly/watch/w{n}", {"Service": f"s{n}*", "Interval": "2s"}) for n in range(256))
    return [get("/v1/anomaly/series"), get("/v1/anomalies")]


@case("10,000 sessions with a lock each expire together")
def sessions(site: Site) -> Load:
    site.send(put("/v1/session/create?ns=first", {"TTL": "10s"}) for _ in range(10_000))
    ids = [each["ID"] for each in site.call("GET", "/v1/session/list?ns=first")]
    locks = (json.dumps({"KV": {"Verb": "lock", "Key": each, "Session": each}}) for each in ids)
    site.transact(locks, "first")
    return [get("/v1/session/list?ns=first")]


@case("A session with 200,000 locks is destroyed")
def locks(site: Site) -> Load:
    session = site.call("PUT", "/v1/session/create?ns=first", {})["ID"]
    site.transact((json.dumps({"KV": {"Verb": "lock", "Key": f"l/{n}", "Session": session}})
                   for n in range(200_000)), "first")

    def destroy() -> None:
        site.call("PUT", f"/v1/session/destroy/{session}?ns=first")
    return destroy


def record_tree(site: Site, count: int) -> None:
    site.call("PUT", "/v1/history/rules?prefix=t/&ns=first", {})
    add_keys(site, "t/", count, 10, "first")


@case("A tree of 200,000 keys that history records is deleted")
def tree(site: Site) -> Load:
    record_tree(site, 200_000)

    def delete() -> None:
        site.call("DELETE", "/v1/kv/t/?recurse&ns=first")
    return delete


@case("A transaction deletes a tree of 131,072 keys that history records")
def txn_tree(site: Site) -> Load:
    record_tree(site, 131_072)

    def delete() -> None:
        site.call("PUT", "/v1/txn?ns=first", [{"KV": {"Verb": "delete-tree", "Key": "t/"}}])
    return delete


@case("A rollback of 10,000 keys and 16 MB")
def history(site: Site) -> Load:
    site.call("PUT", "/v1/history/rules?prefix=h/", {"MaxBytes": 1 << 30})
    add_keys(site, "h/", 10_000, 1600)
    site.call("PUT", "/v1/kv/mark", b"x")
    index = site.call("GET", "/v1/kv/mark")[0]["ModifyIndex"]
    add_keys(site, "h/", 10_000, 1)

    def roll_back() -> None:
        site.call("GET", "/v1/history/changes?prefix=h/&limit=1000")
        site.call("PUT", f"/v1/history/rollback?prefix=h/&at={index}")
    return roll_back


@case("A schema of 64 KiB with 256 patterns, and values of 512 KiB")
def schemas(site: Site) -> Load:
    members = {f"m{n}": {"type": "string", "pattern": f"^a{n}[a-z]{{1,50}}$", "description": "x" * 170}
               for n in range(256)}
    schema = {"type": "array", "items": {"type": "object", "properties": members}}
    site.call("PUT", "/v1/schema?prefix=typed/&ns=first", schema)
    value = [{f"m{n % 256}": f"a{n % 256}x"} for n in range(29_000)]
    return [put("/v1/kv/typed/a?ns=first", value)]


@case("A token with 256 policies of 256 KiB, which change", acl=DENY)
def policies(site: Site) -> Load:
    def policy(number: int) -> dict[str, Any]:
        rules = "".join(f'key_prefix "{number}/{n}" {{ policy = "read" }}\n' for n in range(6000))
        return {"Name": f"p{number}", "Rules": rules + 'key "a" { policy = "read" }'}
    first = wait_until("ACLs", lambda: site.call("PUT", "/v1/acl/policy", policy(0)))
    site.send(put("/v1/acl/policy", policy(n)) for n in range(1, 256))
    token = site.call("PUT", "/v1/acl/token", {"Policies": [{"Name": f"p{n}"} for n in range(256)]})
    site.call("PUT", "/v1/kv/a", b"x")
    return [get("/v1/kv/a", token=token["SecretID"]), get("/v1/acl/policies", token=MANAGEMENT),
            put(f"/v1/acl/policy/{first['ID']}", policy(0))]


@case("Intentions with 10,000 sources; a chain with 1,000 targets")
def entries(site: Site) -> Load:
    sources = [{"Name": f"s{n}", "Action": "allow"} for n in range(9990)]
    intentions = put("/v1/config", {"Kind": "service-intentions", "Name": "web", "Sources": sources})
    defaults = {"Kind": "proxy-defaults", "Name": "global", "Config": {"protocol": "http"}}
    site.call("PUT", "/v1/config", defaults)
    splits = [{"Weight": 0.1, "Service": f"s{n}"} for n in range(1000)]
    splitter = put("/v1/config", {"Kind": "service-splitter", "Name": "api", "Splits": splits})
    site.send([intentions, splitter])
    return [intentions, splitter, get("/v1/discovery-chain/api"), get("/v1/connect/intentions"),
            get("/v1/connect/intentions/match?by=destination&name=web")]


@case("64 MiB of retained events", event_retention="1h")
def events(site: Site) -> Load:
    site.send(put("/v1/event/fire/e", b"x" * BODY_BYTES) for _ in range(128))
    return [put("/v1/event/fire/e", b"x" * BODY_BYTES), get("/v1/browse/events"), get("/v1/event/list")]


@case("GraphQL: a batch of 32 operations; 256 aliases; 10,000 items")
def graphql(site: Site) -> Load:
    add_keys(site, "g/", 10_000, 100)
    aliases = " ".join(f'a{n}: key(key: "g/{n}") {{ value }}' for n in range(256))
    listing = '{ keys(prefix: "g/", first: 10000) { key value } }'
    return [Request("POST", "/graphql", body) for body in (
        {"query": f"{{ {aliases} }}"}, {"query": listing}, [{"query": '{ key(key: "g/1") { value } }'}] * 32)]


@case("4,096 services on one agent")
def agent(site: Site) -> Load:
    service = {"Tags": ["x" * 3000], "Check": {"TTL": "1h"}}
    site.send(put("/v1/agent/service/register", service | {"Name": f"s{n}"}) for n in range(4096))
    return [get("/v1/agent/services"), get("/v1/agent/checks"), put("/v1/agent/check/pass/service:s1"),
            put("/v1/agent/check/fail/service:s1")]


@case("5,000 simultaneous TLS handshakes", secured=True)
def handshakes(site: Site) -> Load:
    clients = [secure.Handshake(site.datacenter.tls, site.leader.host) for _ in range(5000)]

    def storm() -> None:
        if (completed := secure.shake_hands(clients, site.leader.host)) != len(clients):
            raise Failed(f"only {completed} handshakes were completed")
        time.sleep(2)  # Closing the connections is part of the load.
    return storm
