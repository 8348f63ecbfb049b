"""The cases of limits.py for the work of an agent: checks, watches, caches, connections and faults."""

import contextlib
import json
import pathlib
import socket
import struct
import threading
import time
from collections.abc import Callable

import dataset
from deployment import DNS_PORT, Failed, fresh_subnet, wait_until
from limit_cases import Load, case, get, put
from limit_site import Request, Site

# isort: split
from secured import configure

SILENT = fresh_subnet() + ".1"  # the address of the recursor, which is needed before the servers start


def sink(site: Site, delay: float = 0, notify: Callable[[], None] = lambda: None) -> str:
    """The address of an HTTP server that responds to anything with 200."""
    address = (f"{site.datacenter.subnet}.250", 0)
    listener = site.stack.enter_context(socket.create_server(address, backlog=4096))

    def respond(connection: socket.socket) -> None:
        with connection, contextlib.suppress(OSError):
            connection.recv(1 << 20)
            notify()
            time.sleep(delay)
            connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
            while connection.recv(1 << 20):
                pass

    def accept() -> None:
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=respond, args=[listener.accept()[0]], daemon=True).start()
    threading.Thread(target=accept, daemon=True).start()
    return "{}:{}".format(*listener.getsockname())


@case("1,024 HTTP checks run at once, for services in 256 namespaces")
def running_checks(site: Site) -> Load:
    check = {"HTTP": f"http://{sink(site, 2)}/", "Interval": "1s"}
    site.send(put("/v1/namespace", {"Name": f"t{n}"}) for n in range(256))
    site.send(put(f"/v1/agent/service/register?ns=t{n}", {"Name": "web", "Checks": [check] * 8})
              for n in range(256))
    return [get("/v1/agent/checks?ns=t0"), get("/v1/health/service/web?ns=*")]


@case("100,000 external checks, which the three servers share", external_checks=["127.0.0.0/8"])
def external_checks(site: Site) -> Load:
    definition = {"TCP": sink(site), "Interval": "10m"}
    site.send(put("/v1/catalog/register", {
        "Node": f"e{n}", "Address": f"{site.datacenter.subnet}.250", "NodeMeta": {"external-node": "true"},
        "Checks": [{"CheckID": f"c{each}", "Name": "c", "Definition": definition} for each in range(100)]})
        for n in range(1000))
    servers = [Site(site.stack, site.datacenter, each) for each in site.datacenter.servers]
    wait_until("all checks to run", lambda: sum(
        each.metric("konsul_external_checks") for each in servers) == 100_000)
    return [get("/v1/health/node/e0")]


@case("1,024 watches of one key, with HTTP handlers; 16 log monitors")
def watches(site: Site) -> Load:
    calls = threading.Semaphore(0)
    address = sink(site, notify=calls.release)
    # An agent runs equal definitions only once, so the paths differ.
    definitions = [{"type": "key", "key": "w", "namespace": "first", "handler_type": "http",
                    "http_handler_config": {"path": f"http://{address}/{n}"}} for n in range(1024)]
    settings = json.loads(pathlib.Path(site.leader.directory, "settings.json").read_text())
    configure(site.leader, **settings, watches=definitions)
    site.call("PUT", "/v1/agent/reload")
    site.hold(get("/v1/agent/monitor?loglevel=trace") for _ in range(16))

    def change() -> None:
        for n in range(3):
            site.call("PUT", "/v1/kv/w?ns=first", b"%d" % n)
            if not all(calls.acquire(timeout=10) for _ in range(1024)):
                raise Failed("a watch did not call its handler")
    return change


@case("A client agent caches 1,024 responses, and its DNS subscribes to 16,384 changing services")
def subscriptions(site: Site) -> Load:
    site.add_services(16_384)
    agent = Site(site.stack, site.datacenter, site.datacenter.add_agents(1)[0])
    agent.send(get(f"/v1/health/service/s{n}?cached") for n in range(1024))
    for n in range(16_384):
        dataset.lookup(agent.leader.host, f"s{n}.service.consul")
    return lambda: site.transact(json.dumps({"Check": {"Verb": "set", "Check": dataset.check(
        n % 100, f"s{n}", "warning")}}) for n in range(16_384))


@case("A client agent's cache holds 64 MiB in responses of 4 MB, which change")
def cache_bytes(site: Site) -> Load:
    def register(name: str, service: int, **fields: object) -> Request:
        return put("/v1/catalog/register", {"Node": dataset.node_name(service), "SkipNodeUpdate": True,
                                            "Service": {"ID": name, "Service": f"s{service}", **fields}})
    services, tags = range(17), [f"{n:0250}" for n in range(64)]
    site.transact(dataset.nodes(len(services)))
    site.send(register(f"i{n}", each, Tags=tags) for each in services for n in range(230))
    agent = Site(site.stack, site.datacenter, site.datacenter.add_agents(1)[0])

    def read_and_change() -> None:
        for port in range(1, 4):
            agent.send(get(f"/v1/catalog/service/s{each}?cached") for each in services)
            site.send(register("changing", each, Port=port) for each in services)
    return read_and_change


@case("9,900 active connections, and requests with 32 KiB of headers")
def connections(site: Site) -> Load:
    site.hold(get("/v1/status/leader") for _ in range(9900))
    site.await_metric("konsul_http_connections", 9900)
    headers = {f"X-{n:02}": "x" * 352 for n in range(90)}
    return [get("/v1/kv/plain?ns=first", headers=headers)]


def question(name: str, number: int = 1) -> bytes:
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    return struct.pack(">6H", number, 0x100, 1, 0, 0, 0) + labels + struct.pack(">BHH", 0, 1, 1)


@case("DNS: 256 TCP connections get responses of 64 KiB, while 512 queries await a recursor",
      recursors=[f"{SILENT}:{DNS_PORT}"])
def dns_tcp(site: Site) -> Load:
    site.transact(dataset.nodes(5000))
    site.transact(dataset.instances((n, "web") for n in range(5000)))
    recursor, asker = (site.stack.enter_context(socket.socket(type=socket.SOCK_DGRAM)) for _ in range(2))
    recursor.bind((SILENT, DNS_PORT))
    address, query = (site.leader.host, DNS_PORT), question("web.service.consul")

    def look_up() -> None:
        links = [site.stack.enter_context(socket.create_connection(address, 30)) for _ in range(256)]
        for _ in range(3):
            for n in range(512):
                asker.sendto(question(f"h{n}.example", n), address)
                recursor.settimeout(0.01)
                with contextlib.suppress(TimeoutError):
                    recursor.recv(512)
            for link in links:
                link.sendall(len(query).to_bytes(2) + query)
            for link in links:
                with link.makefile("rb") as reader:
                    if (size := len(reader.read(int.from_bytes(reader.read(2))))) < 65_000:
                        raise Failed(f"a DNS response has only {size} bytes")
    return look_up


@case("64 active network faults with 1,024 peers each", enable_chaos=True)
def faults(site: Site) -> Load:
    peers = [f"{site.datacenter.subnet}.250:{1024 + n}" for n in range(1024)]
    writes = [put(f"/v1/agent/chaos/faults/{n:0128}", {
        "Kind": "network", "Lease": "10m", "Send": True, "Delay": "1ms", "Peers": peers}) for n in range(64)]
    site.send(writes)
    return [writes[0], get("/v1/agent/chaos/faults"), put("/v1/kv/a?ns=first", b"x")]
