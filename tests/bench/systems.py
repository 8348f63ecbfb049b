"""The systems that compare.py measures. Each starts with its data loaded, and offers workloads by name."""

import base64
import concurrent.futures
import contextlib
import functools
import itertools
import pathlib
import re
import socket
import subprocess
import threading
import time
from collections.abc import Callable
from typing import Protocol

import dataset
import generators
from deployment import (DNS_PORT, HTTP_PORT, ROOT, Client, Datacenter, Failed, Unavailable, fresh_subnet,
                        program, scratch, settle, wait_until)
from generators import Load, Requests

KEYS, SERVICES, INSTANCES = 1000, 1000, 10  # instances per service; there are as many nodes as services
SERVICE = "service-%d"
CLIENTS = 64
CHANGES_PER_SECOND = 100
IO_THREADS = {"konsul": 0, "threads": 2}
# By workload: record type, EDNS, and the number of answers. Without EDNS, both Consul and Konsul send three.
LOOKUPS = {"dns": ("SRV", False, 3), "dns-srv": ("SRV", True, INSTANCES), "dns-a": ("A", True, INSTANCES)}
HTTP2_PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + bytes([0, 0, 0, 4, 0, 0, 0, 0, 0])

Run = Callable[[int], Load]  # takes seconds


class System(Protocol):
    def pids(self) -> list[int]: ...

    def prepare(self, workload: str) -> Run:
        """Checks one response of the workload. Raises Failed or Unavailable."""


def hosts_of(service: int) -> list[int]:
    return [(service + 101 * replica) % SERVICES for replica in range(INSTANCES)]


def _spawn(stack: contextlib.ExitStack, log: pathlib.Path, *command: str) -> int:
    with log.open("ab") as file:
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=file, stderr=file)
    stack.callback(process.wait)
    stack.callback(process.kill)
    return process.pid


def _await_listener(host: str, port: int) -> None:
    wait_until(f"{host} to listen", lambda: socket.create_connection((host, port)).close() is None, 20)


def _lookups(directory: pathlib.Path, host: str, workload: str) -> Run:
    kind, edns, expected = LOOKUPS[workload]
    names = [f"{SERVICE % number}.service.consul" for number in range(SERVICES)]
    answers, size = dataset.lookup(host, names[SERVICES // 2], kind, edns)
    if answers != expected:
        raise Failed(f"{answers} DNS answers instead of {expected}")
    return functools.partial(generators.dnsperf, directory, host, [f"{name} {kind}" for name in names], edns,
                             size, CLIENTS)


class ConsulApi:
    """Three servers of Konsul or Consul. Requests go to the leader."""

    def __init__(self, name: str, stack: contextlib.ExitStack, secure: bool = False) -> None:
        settings = {"performance": {"io_threads": IO_THREADS[name]}} if name in IO_THREADS else {}
        self.datacenter = Datacenter(stack, "konsul" if settings else name, secure=secure, settings=settings)
        dataset.load(self.datacenter, dataset.nodes(SERVICES))
        dataset.load(self.datacenter, dataset.instances(
            (node, SERVICE % service) for service in range(SERVICES) for node in hosts_of(service)))
        dataset.load(self.datacenter, dataset.keys(range(KEYS)))

    def pids(self) -> list[int]:
        return self.datacenter.pids()

    def _while_changing(self, run: Run, seconds: int) -> Load:
        """One service after the other has a check fail and recover."""
        def change(writer: int) -> float:
            with self.datacenter.client(leader) as client:
                begin, count = time.monotonic(), 0
                first = begin + 2 * writer / CHANGES_PER_SECOND
                while not stop.wait(first + count * writers / CHANGES_PER_SECOND - time.monotonic()):
                    service = next(numbers) % SERVICES
                    for status in ("critical", "passing"):
                        check = dataset.check(hosts_of(service)[0], SERVICE % service, status)
                        dataset.set_check(client, check)
                        count += 1
            return count / (time.monotonic() - begin)

        leader = self.datacenter.leader()
        # Enough writers to keep the rate when a write takes half a second.
        stop, writers, numbers = threading.Event(), 50, itertools.count()
        with concurrent.futures.ThreadPoolExecutor(writers) as pool:
            jobs = [pool.submit(change, writer) for writer in range(writers)]
            try:
                load = run(seconds)
            finally:
                stop.set()
        if (rate := sum(job.result() for job in jobs)) < 0.9 * CHANGES_PER_SECOND:
            raise Failed(f"only {rate:.0f} check changes a second")
        return load

    def prepare(self, workload: str) -> Run:
        if workload.endswith("-changing"):
            return functools.partial(self._while_changing, self.prepare(workload.removesuffix("-changing")))
        site = self.datacenter
        node = site.add_agents(1)[0] if workload == "agent" else site.leader()
        if workload in LOOKUPS:
            return _lookups(site.directory, node.host, workload)
        if workload.endswith("-h2"):
            with socket.create_connection((node.host, HTTP_PORT), timeout=10) as connection:
                connection.sendall(HTTP2_PREFACE)
                if connection.recv(9)[3:4] != b"\x04":  # a SETTINGS frame
                    raise Unavailable("the API port does not offer HTTP/2")
        key, headers = f"/v1/kv/{dataset.KEY}", {"X-Consul-Token": site.token} if site.token else {}
        if workload.startswith("put"):
            requests = Requests(site.url(node), key, KEYS, "PUT", dataset.VALUE, headers)
            expected = b"true", 1
        elif workload.startswith("get"):
            requests = Requests(site.url(node), f"{key}?consistent", KEYS, headers=headers)
            expected = base64.b64encode(dataset.VALUE), 1
        else:
            requests = Requests(site.url(node), f"/v1/health/service/{SERVICE}?passing", SERVICES,
                                headers=headers)
            expected = b'"Checks"', INSTANCES
        # ACLs filter a response without changing its status.
        with contextlib.closing(Client(node.host, site.tls, site.token)) as client:
            body = client.request(requests.method, requests.target % 1, requests.body or None).body
        if body.count(expected[0]) != expected[1]:
            raise Failed(f"{requests.method} {requests.target % 1}: {body[:200]!r}")
        if workload.endswith("-gzip"):
            headers["Accept-Encoding"] = "gzip"
        generator = generators.h2load if site.tls or workload.endswith("-h2") else generators.wrk
        return functools.partial(generator, site.directory, requests, 1 if workload[-2:] == "-1" else CLIENTS)


def grpc_message(*fields: bytes) -> bytes:
    """A gRPC frame with a protobuf message of byte fields 1, 2, ..., each shorter than 16 KiB."""
    def length(size: int) -> bytes:
        return bytes([size] if size < 128 else [size & 127 | 128, size >> 7])

    message = b"".join(bytes([n << 3 | 2]) + length(len(field)) + field for n, field in enumerate(fields, 1))
    return b"\0" + len(message).to_bytes(4, "big") + message


class Etcd:
    """Three servers, driven over gRPC with one key. Requests go to the leader."""

    def __init__(self, stack: contextlib.ExitStack) -> None:
        etcd, subnet, self.directory = program("etcd"), fresh_subnet(), scratch(stack)
        self.hosts = [f"{subnet}.{number}" for number in (1, 2, 3)]
        members = ",".join(f"{host}=http://{host}:2380" for host in self.hosts)
        self._pids = [_spawn(
            stack, self.directory / "log", etcd, f"--name={host}", f"--data-dir={self.directory}/{host}",
            f"--initial-cluster={members}", f"--listen-peer-urls=http://{host}:2380",
            f"--initial-advertise-peer-urls=http://{host}:2380", f"--listen-client-urls=http://{host}:2379",
            f"--advertise-client-urls=http://{host}:2379") for host in self.hosts]

    def pids(self) -> list[int]:
        return self._pids

    @staticmethod
    def _metric(host: str, pattern: str) -> float:
        with contextlib.closing(Client(host, port=2379)) as client:
            text = client.request("GET", "/metrics").body.decode()
        return sum(map(float, re.findall(rf"^{pattern} (\S+)$", text, re.MULTILINE)))

    def prepare(self, workload: str) -> Run:
        leader = wait_until("etcd to elect a leader", lambda: next(
            (host for host in self.hosts if self._metric(host, "etcd_server_is_leader")), None))
        key = (dataset.KEY % 0).encode()
        with contextlib.closing(Client(leader, port=2379)) as client:
            client.call("POST", "/v3/kv/put", {"key": base64.b64encode(key).decode(),
                                               "value": base64.b64encode(dataset.VALUE).decode()})
        method, fields = ("Put", [key, dataset.VALUE]) if workload.startswith("put") else ("Range", [key])
        requests = Requests(f"http://{leader}:2379", f"/etcdserverpb.KV/{method}", 1, "POST",
                            grpc_message(*fields), {"content-type": "application/grpc", "te": "trailers"})
        counter = f'grpc_server_handled_total{{grpc_code="OK",grpc_method="{method}",.*}}'

        def run(seconds: int) -> Load:
            """A gRPC error has HTTP status 200, so the server's count of successes decides."""
            before = self._metric(leader, counter)
            load = generators.h2load(self.directory, requests, 1 if workload == "put-1" else CLIENTS, seconds)
            if (missing := load.requests - (self._metric(leader, counter) - before)) > 0:
                raise Failed(f"{missing:.0f} gRPC calls failed")
            return load
        return run


class Unbound:
    """One thread that serves the catalog's names as local data, and refuses all others."""

    def __init__(self, stack: contextlib.ExitStack) -> None:
        unbound, self.host, self.directory = program("unbound"), f"{fresh_subnet()}.1", scratch(stack)
        lines = ["server:", f"interface: {self.host}@{DNS_PORT}", f"outgoing-interface: {self.host}",
                 "num-threads: 1", "do-ip6: no", 'username: ""', 'chroot: ""', 'pidfile: ""',
                 "use-syslog: no", f'directory: "{self.directory}"', 'module-config: "iterator"',
                 'local-zone: "." refuse', 'local-zone: "consul." static']
        for service in range(SERVICES):
            for node in hosts_of(service):
                name, target = f"{SERVICE % service}.service.consul", dataset.node_name(node)
                lines += [f'local-data: "{name}. 0 A {dataset.node_address(node)}"',
                          f'local-data: "{name}. 0 SRV 1 1 8080 {target}.node.dc1.consul."']
        file = self.directory / "unbound.conf"
        file.write_text("\n".join(lines) + "\n")
        self._pid = _spawn(stack, self.directory / "log", unbound, "-d", "-c", str(file))
        _await_listener(self.host, DNS_PORT)

    def pids(self) -> list[int]:
        return [self._pid]

    def prepare(self, workload: str) -> Run:
        return _lookups(self.directory, self.host, workload)


def _compiled(name: str) -> str:
    source, binary = pathlib.Path(__file__).with_name(f"{name}.cc"), ROOT / "build/tools" / name
    if not binary.exists() or binary.stat().st_mtime < source.stat().st_mtime:
        binary.parent.mkdir(parents=True, exist_ok=True)
        subprocess.run([program("c++"), "-std=c++23", "-O2", "-o", binary, source], check=True)
    return str(binary)


class Floor:
    """Three processes of sync_floor.cc, driven like Konsul."""

    def __init__(self, stack: contextlib.ExitStack) -> None:
        binary, subnet, self.directory = _compiled("sync_floor"), fresh_subnet(), scratch(stack)
        *followers, self.host = (f"{subnet}.{number}" for number in (1, 2, 3))
        self._pids = []
        for host in (*followers, self.host):
            self._pids.append(_spawn(stack, self.directory / "log", binary, f"{self.directory}/{host}",
                                     host, *(followers if host == self.host else [])))
            _await_listener(host, HTTP_PORT)

    def pids(self) -> list[int]:
        return self._pids

    def prepare(self, workload: str) -> Run:
        return functools.partial(generators.wrk, self.directory, Requests(
            f"http://{self.host}:{HTTP_PORT}", f"/v1/kv/{dataset.KEY}", KEYS, "PUT", dataset.VALUE), 1)


class ReadFloor:
    """One process of read_floor.cc, which returns the bytes of a response of Konsul's."""

    TARGET = f"/v1/kv/{dataset.KEY}?consistent"

    def __init__(self, interface: str, stack: contextlib.ExitStack) -> None:
        with contextlib.ExitStack() as brief:
            site = Datacenter(brief, size=1)
            dataset.load(site, dataset.keys([0]))
            connection = brief.enter_context(socket.create_connection((site.leader().host, HTTP_PORT)))
            connection.sendall(f"GET {self.TARGET % 0} HTTP/1.1\r\nHost: a\r\n\r\n".encode())
            response = connection.recv(65536).decode()
        self.host, self.directory = f"{fresh_subnet()}.1", scratch(stack)
        log = self.directory / "log"
        self._pid = _spawn(stack, log, _compiled("read_floor"), interface, self.host, response)
        settle([self._pid], 0.1)
        if log.read_text():  # containers often forbid io_uring
            raise Unavailable(log.read_text().strip())
        _await_listener(self.host, HTTP_PORT)

    def pids(self) -> list[int]:
        return [self._pid]

    def prepare(self, workload: str) -> Run:
        requests = Requests(f"http://{self.host}:{HTTP_PORT}", self.TARGET, KEYS)
        return functools.partial(generators.wrk, self.directory, requests, CLIENTS)


def start(stack: contextlib.ExitStack, name: str, secure: bool) -> System:
    if name in ("konsul", "threads", "baseline", "consul"):
        return ConsulApi(name, stack, secure)
    if name in ("epoll", "uring"):
        return ReadFloor(name, stack)
    peers: dict[str, Callable[[contextlib.ExitStack], System]] = {
        "etcd": Etcd, "unbound": Unbound, "floor": Floor}
    return peers[name](stack)
