"""The cases of limits.py for the mesh and for other clusters."""

import dataset
import xds_streams
from deployment import Datacenter, wait_until
from limit_cases import Load, add_keys, case, get, put
from limit_site import Site

# isort: split
import raw_ads

GRPC = {"grpc": xds_streams.PORT}


def entry(kind: str, name: str, space: str = "default", **fields: object) -> dict[str, object]:
    return {"Kind": kind, "Name": name, "Namespace": space, **fields}


def open_stream(site: Site, streams: xds_streams.Streams, proxy: str) -> None:
    streams.add(raw_ads.RawAds((site.leader.host, xds_streams.PORT), proxy))


@case("10,000 config entries in a namespace, and a change of the defaults that they depend on")
def entry_count(site: Site) -> Load:
    defaults = [put("/v1/config", entry("proxy-defaults", "global", Config={"protocol": each}))
                for each in ("http", "http2")]
    site.send(defaults[:1])
    site.send(put("/v1/config", entry("service-router", f"s{n}", "first", Routes=[
        {"Match": {"HTTP": {"PathPrefix": "/a"}}, "Destination": {"Service": "db"}}])) for n in range(9990))
    resolver = put("/v1/config", entry("service-resolver", "db", "first", ConnectTimeout="3s"))
    return [*defaults, resolver, get("/v1/config/service-router?ns=first")]


@case("An API gateway with 256 listeners and 256 routes of 64 host names", ports=GRPC)
def gateway(site: Site) -> Load:
    site.call("PUT", "/v1/config", entry("proxy-defaults", "global", Config={"protocol": "http"}))
    listeners = [{"Name": f"l{n}", "Port": 20_000 + n, "Protocol": "http"} for n in range(256)]
    site.call("PUT", "/v1/config", entry("api-gateway", "edge", Listeners=listeners))

    def route(number: int, path: str) -> dict[str, object]:
        match = {"Path": {"Match": "prefix", "Value": path}}
        rule = {"Matches": [match], "Services": [{"Name": f"s{number}"}]}
        return entry("http-route", f"r{number}", Parents=[{"Name": "edge", "SectionName": f"l{number}"}],
                     Hostnames=[f"h{n}.r{number}.example" for n in range(64)], Rules=[rule])
    site.send(put("/v1/config", route(n, "/")) for n in range(256))
    site.call("PUT", "/v1/agent/service/register", {"Name": "edge", "Kind": "api-gateway", "Port": 8443})
    streams = xds_streams.Streams(site.stack)
    open_stream(site, streams, "edge")

    def change() -> None:
        for n in range(3):
            site.call("PUT", "/v1/config", route(0, f"/changed{n}"))
            streams.receive(1, b"/changed%d" % n)
    return change


@case("4,000 xDS streams, whose upstream of 1,000 instances changes", ports=GRPC)
def proxies(site: Site) -> Load:
    site.send(put("/v1/catalog/register", xds_streams.instance(n, dataset.node_address(n)))
              for n in range(1000))
    proxy = {"DestinationServiceName": "web", "Upstreams": [{"DestinationName": "db", "LocalBindPort": 9191}]}
    site.send(put("/v1/agent/service/register", {
        "ID": f"p{n}", "Name": "web-sidecar-proxy", "Kind": "connect-proxy", "Port": 21000, "Proxy": proxy})
        for n in range(4000))
    streams = xds_streams.Streams(site.stack)
    for n in range(4000):
        open_stream(site, streams, f"p{n}")
    streams.receive(4000, dataset.node_address(999).encode())

    def change() -> None:
        site.call("PUT", "/v1/catalog/register", xds_streams.instance(0, "10.99.0.1"))
        streams.receive(4000, b"10.99.0.1")
    return change


@case("A peering that imports and exports 100,000 services and instances")
def peering(site: Site) -> Load:
    peer = Site(site.stack, Datacenter(site.stack, size=1, settings={"datacenter": "peer"}))
    token = site.call("POST", "/v1/peering/token", {"PeerName": "other"})
    peer.call("POST", "/v1/peering/establish", {"PeerName": "other", **token})
    for each in (site, peer):
        each.transact(dataset.nodes(1000))
        each.transact(dataset.instances((n % 1000, f"s{n // 1000}") for n in range(99_000)))

    def has_all(each: Site) -> bool:
        return all(len(each.call("GET", f"/v1/catalog/service/s{n}?peer=other")) == 1000 for n in (0, 9, 98))

    def exchange() -> None:
        everything = {"Name": "*", "Consumers": [{"Peer": "other"}]}
        exports = entry("exported-services", "default", Services=[everything])
        for each in (site, peer):
            each.call("PUT", "/v1/config", exports)
        wait_until("the imports", lambda: has_all(site) and has_all(peer), 120)
    return exchange


@case("100,000 keys are replicated to another datacenter, and as many from it")
def replication(site: Site) -> Load:
    settings = {"datacenter": "dc2", "retry_join_wan": [site.leader.host]}
    other = Site(site.stack, Datacenter(site.stack, size=1, settings=settings))
    wait_until("a federation", lambda: "dc2" in site.call("GET", "/v1/catalog/datacenters"))
    directions = ((site, other, "out/", "dc2"), (other, site, "in/", "dc1"))
    for writer, _, prefix, _ in directions:
        add_keys(writer, prefix, 100_000, 100)

    def await_key(reader: Site, key: str) -> None:
        with reader.client() as client:
            wait_until(key, lambda: client.request("GET", f"/v1/kv/{key}").status == 200, 120)

    def replicate() -> None:
        for writer, _, prefix, to in directions:
            writer.call("PUT", "/v1/operator/replication/kv",
                        {"Prefix": prefix, "Mode": "mirrored", "Datacenters": [to]})
        for _, reader, prefix, _ in directions:
            await_key(reader, f"{prefix}99999")
    return replicate
