"""The cases of limits.py for DNS, Eureka, HTTP/2, WebSocket and access rules."""

import itertools
import socket
import time
from collections.abc import Callable

import dataset
from deployment import HTTP_PORT, wait_until
from limit_cases import Load, add_keys, case, get, put
from limit_site import Request, Site

# isort: split
import raw_ads
from secured import DENY
from test_websocket import WebSocket

HEADERS_FRAME, SETTINGS_FRAME, END_OF_HEADERS_AND_STREAM = 1, 4, 5


def change_key(site: Site, target: str) -> Callable[[], None]:
    def change() -> None:
        for n in range(3):
            time.sleep(1)
            site.call("PUT", target, b"%d" % n)
        time.sleep(1)
    return change


@case("2,048 WebSocket connections with 8,192 subscriptions")
def websockets(site: Site) -> Load:
    for _ in range(2048):
        websocket = WebSocket(site.leader, "/v1/ws?ns=first")
        site.stack.callback(websocket.close)
        for n in range(2):
            websocket.subscribe(f"stream{n}", "kv", Params={"prefix": ["s/"]})
            websocket.subscribe(f"query{n}", "query", Path="/v1/kv/s/a")
    return change_key(site, "/v1/kv/s/a?ns=first")


@case("56,000 blocking queries for one key over HTTP/2")
def http2(site: Site) -> Load:
    site.call("PUT", "/v1/kv/watched?ns=first", b"x")
    index = site.call("GET", "/v1/kv/watched?ns=first")[0]["ModifyIndex"]
    path = f"/v1/kv/watched?ns=first&index={index}".encode()
    # HPACK: GET, http, and literal values for the path and the authority.
    head = b"\x82\x86\x04" + bytes([len(path)]) + path + b"\x01\x09localhost"
    streams = (raw_ads.frame(HEADERS_FRAME, END_OF_HEADERS_AND_STREAM, 2 * n + 1, head) for n in range(1000))
    text = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + raw_ads.frame(SETTINGS_FRAME, 0, 0) + b"".join(streams)
    for _ in range(56):
        site.stack.enter_context(socket.create_connection((site.leader.host, HTTP_PORT))).sendall(text)
    site.await_metric("konsul_blocking_queries", 56_000)
    return change_key(site, "/v1/kv/watched?ns=first")


@case("DNS: a changing service of 30,000 instances, and 16,384 other names")
def dns(site: Site) -> Load:
    site.transact(dataset.nodes(30_000))
    site.transact(dataset.instances((n, "web") for n in range(30_000)))

    def look_up() -> None:
        for n in range(16_384):
            dataset.lookup(site.leader.host, f"{dataset.node_name(n)}.node.consul")
            if n % 2048 == 0:
                site.transact(dataset.instances([(n, "other")]))
                for kind in dataset.TYPES:
                    dataset.lookup(site.leader.host, "web.service.consul", kind, edns=True)
    return look_up


@case("Eureka's registry and delta of 10,000 services")
def eureka(site: Site) -> Load:
    site.add_services(10_000)
    return [Request("GET", f"/eureka/{path}", accept="application/json")
            for path in ("apps", "apps/delta", "vips/s1")]


@case("A namespace with 20,000 tokens, 2,000 policies and 2,000 roles", acl=DENY)
def acl_objects(site: Site) -> Load:
    rules = 'key_prefix "" { policy = "read" }'
    site.send(put("/v1/acl/policy?ns=first", {"Name": f"p{n}", "Rules": rules}) for n in range(1990))
    site.send(put("/v1/acl/role?ns=first", {"Name": f"r{n}", "Policies": [{"Name": f"p{n}"}]})
              for n in range(1990))
    site.send(put("/v1/acl/token?ns=first", {"Roles": [{"Name": f"r{n % 1990}"}]}) for n in range(19_990))

    def list_and_delete() -> None:
        for kind in ("tokens", "policies", "roles"):
            site.call("GET", f"/v1/acl/{kind}?ns=first")
        site.call("DELETE", "/v1/namespace/first")
    return list_and_delete


@case("A token that holds 4,096 roles, one of which changes", acl=DENY)
def roles(site: Site) -> Load:
    policy = {"Name": "read", "Rules": 'key "a" { policy = "read" }'}
    wait_until("ACLs", lambda: site.call("PUT", "/v1/acl/policy", policy))
    site.send(put("/v1/acl/role", {"Name": f"low{n}", "Policies": [{"Name": "read"}]}) for n in range(3840))
    inherited = [[{"Name": f"low{15 * n + each}"} for each in range(15)] for n in range(256)]
    site.send(put("/v1/acl/role", {"Name": f"top{n}", "Inherits": inherited[n]}) for n in range(256))
    token = site.call("PUT", "/v1/acl/token", {"Roles": [{"Name": f"top{n}"} for n in range(256)]})
    site.call("PUT", "/v1/kv/a", b"x")
    role = site.call("GET", "/v1/acl/role/name/low0")
    changes = (put(f"/v1/acl/role/{role['ID']}", role | {"Description": text}) for text in "ab")
    return list(itertools.chain(*((each, get("/v1/kv/a", token=token["SecretID"])) for each in changes)))


@case("A token with 256 policies of 64 globs lists 2,000 keys", acl=DENY)
def globs(site: Site) -> Load:
    def policy(number: int) -> Request:
        rules = "".join(f'key_glob "**/x{number}/*/y{n}/**" {{ policy = "deny" }}\n' for n in range(64))
        return put("/v1/acl/policy?ns=first",
                   {"Name": f"p{number}", "Rules": rules + 'key_prefix "" { policy = "read" }'})
    site.send(policy(n) for n in range(256))
    token = site.call("PUT", "/v1/acl/token?ns=first", {"Policies": [{"Name": f"p{n}"} for n in range(256)]})
    add_keys(site, "service/config/production/", 2000, 10, "first")
    return [get("/v1/kv/service/?keys&ns=first", token=token["SecretID"])]


@case("256 segments with 64 CIDRs each, and 10,000 nodes")
def segments(site: Site) -> Load:
    site.transact(dataset.nodes(10_000))
    site.transact(dataset.instances((n, "web") for n in range(10_000)))
    names = [f"s{n}" for n in range(255)]
    site.call("PUT", "/v1/segment/default", {"Discover": names})
    writes = [put(f"/v1/segment/{name}", {
        "Discover": names[:8], "CIDRs": [f"10.{each}.{n}.0/24" for each in range(64)]})
        for n, name in enumerate(names)]
    site.send(writes)
    return [writes[0], get("/v1/health/service/web"), get("/v1/segments"), get("/v1/segments/members"),
            get("/v1/segments/nftables?segment=s0")]


@case("A node with 4,096 services and 4,096 sessions is deregistered; a namespace of 100,000 keys is deleted")
def removals(site: Site) -> Load:
    node = dataset.node_name(0)
    site.transact(dataset.nodes(1))
    site.transact(dataset.instances((0, f"s{n}") for n in range(4096)), "first")
    site.send(put("/v1/session/create?ns=first", {"Node": node, "NodeChecks": []}) for _ in range(4096))
    add_keys(site, "k/", 100_000, 100, "first")

    def remove() -> None:
        site.call("PUT", "/v1/catalog/deregister", {"Node": node})
        site.call("DELETE", "/v1/namespace/first")
    return remove


@case("A scorecard of 32 rules over 2,048 services")
def scorecards(site: Site) -> Load:
    site.add_services(2048, "first")
    rules = [{"Name": f"r{n}", "Expression": f'Owner matches "a{n}.*b[0-9]{{50}}"', "Fix": "x" * 1024}
             for n in range(32)]
    site.call("PUT", "/v1/config?ns=first", {"Kind": "scorecard", "Name": "production", "Rules": rules})
    return [get("/v1/portal/services?ns=first&limit=1000")]
