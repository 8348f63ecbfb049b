"""Konsul and Consul clusters on loopback for benchmarks, and the resources that they use.

Everything that is started belongs to an ExitStack, which kills it and removes its data. Konsul's programs
come from $KONSUL_BIN, Consul from $CONSUL or PATH. Data goes to $TMPDIR.
"""

import contextlib
import functools
import http.client
import os
import pathlib
import re
import shutil
import signal
import sys
import tempfile
import time
from collections.abc import Iterable
from typing import Any

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/cluster"))

from harness import BIN, HTTP_PORT, HttpError, Server, fresh_subnet, wait_until  # noqa: E402
from secured import HTTPS_PORT, MANAGEMENT, Authority, Client, configure, context  # noqa: E402

__all__ = ["HTTP_PORT", "Client", "Server", "fresh_subnet", "wait_until"]

DNS_PORT = 8600
INSTALL = {"konsul": "make build", "konsul-bench": "make build", "konsul-edge": "make build",
           "mosquitto": "apt-get install mosquitto",
           "consul": ".ci/install-tools conformance, or set CONSUL",
           "baseline": "set BASELINE to the konsul program of another version",
           "etcd": "apt-get install etcd-server", "unbound": "apt-get install unbound",
           "wrk": "apt-get install wrk", "h2load": "apt-get install nghttp2-client",
           "nginx": "apt-get install nginx-light", "envoy": ".ci/install-tools clients",
           "dnsperf": "apt-get install dnsperf", "c++": "apt-get install g++"}
READ_CATALOG = 'service_prefix "" { policy = "read" }\nnode_prefix "" { policy = "read" }\n'


class Unavailable(Exception):
    """A program or a protocol is missing, so there is nothing to measure."""


class Failed(Exception):
    """A request failed or a response was wrong, so the measurement is void."""


# What can end a measurement. wait_until raises AssertionError.
PROBLEMS = (Unavailable, Failed, HttpError, http.client.HTTPException, OSError, AssertionError)


def program(name: str) -> str:
    """The path of a program. Raises Unavailable, with the command that installs it."""
    wanted = os.path.join(BIN, name) if name.startswith("konsul") else name
    if name in ("consul", "baseline"):
        wanted = os.environ.get(name.upper()) or name
    found = shutil.which(wanted, path=f"{os.environ['PATH']}:/usr/sbin:{ROOT}/build/tools/bin")
    if not found:
        raise Unavailable(f"{name} not installed ({INSTALL[name]})")
    return os.path.abspath(found)


def exit_on_sigterm() -> None:
    """Lets SIGTERM unwind the stack as Ctrl-C does, so that no server is left running."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(128 + signal.SIGTERM))


def scratch(stack: contextlib.ExitStack) -> pathlib.Path:
    return pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="konsul-bench-")))


def cpu_seconds(pids: Iterable[int]) -> float:
    """User and system time of all threads, to the nanosecond: the clock of clock_getcpuclockid(3)."""
    return sum(time.clock_gettime(~pid << 3 | 2) for pid in pids)


def thread_seconds(pids: Iterable[int]) -> dict[tuple[int, str], float]:
    """The CPU time of each thread, by process and thread."""
    return {(pid, task.name): int((task / "schedstat").read_text().split()[0]) / 1e9
            for pid in pids for task in pathlib.Path(f"/proc/{pid}/task").iterdir()}


def memory_bytes(pid: int, field: str = "VmRSS") -> int:
    """VmRSS includes mapped files, such as the program and the tables; RssAnon does not."""
    status = pathlib.Path(f"/proc/{pid}/status").read_text()
    return 1024 * int(re.findall(rf"^{field}:\s+(\d+)", status, re.MULTILINE)[0])


def disk_bytes(directory: str | pathlib.Path) -> int:
    """Allocated blocks, so that a sparse file counts only as far as it is written."""
    total = 0
    for path in pathlib.Path(directory).rglob("*"):
        with contextlib.suppress(FileNotFoundError):
            total += 512 * path.stat().st_blocks
    return total


def settle(pids: list[int], window: float = 0.01, timeout: float = 30) -> None:
    """Returns once the processes neither run nor wait for a core, and use under 10% of one."""
    end = time.monotonic() + timeout
    while time.monotonic() < end:
        before = cpu_seconds(pids)
        time.sleep(window)
        if cpu_seconds(pids) - before < window / 10 and not any(
                pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2][0] == "R" for pid in pids):
            return


class Datacenter:
    """Running servers of Konsul or Consul, both from the same configuration.

    With `secure`: mutual TLS between agents, HTTPS, and default-deny ACLs. `token` may then write keys
    below bench/ and read the catalog; DNS uses a token that may read the catalog.
    """

    def __init__(self, stack: contextlib.ExitStack, name: str = "konsul", size: int = 3,
                 secure: bool = False, settings: dict[str, Any] | None = None, prefix: str = "n") -> None:
        self.settings, self.prefix = settings or {}, prefix
        self.stack, self.name, self.program = stack, name, program(name)
        self.directory, self.subnet = scratch(stack), fresh_subnet()
        self.authority = Authority(self.directory) if secure else None
        self.tls = context(self.authority.file) if self.authority else None
        self.token = ""
        self.seed = f"{self.subnet}.1"  # the server that new nodes join
        self.agents: list[Server] = []
        self.servers = [self._start(n + 1, "-server", f"-bootstrap-expect={size}") for n in range(size)]
        with self.client(self.leader()) as admin:
            if secure:
                wait_until("ACLs to be ready", lambda: admin.call("GET", "/v1/acl/policies"))
                self.token = admin.create_token(
                    "bench", READ_CATALOG + 'key_prefix "bench/" { policy = "write" }')["SecretID"]
                self._restrict(admin.create_token("dns", READ_CATALOG)["SecretID"])
            wait_until("all servers to be voters", lambda: size == sum(
                server["Voter"] for server in admin.configuration()))

    def _start(self, number: int, *flags: str) -> Server:
        host, home = f"{self.subnet}.{number}", f"{self.directory}/n{number}"
        name = f"{self.prefix}{number}"
        node = Server(name, host, home, [
            f"-node={name}", f"-bind={host}", f"-client={host}", f"-data-dir={home}/data", *flags,
            *([f"-retry-join={self.seed}"] if number > 1 else [])])
        node.program = self.program
        settings: dict[str, Any] = {"limits": {"http_max_conns_per_client": 0}, "disable_update_check": True}
        if self.authority:
            settings |= self.authority.files(self.authority.issue(
                "server" if node.is_server else "client", host)) | {
                "ports": {"https": HTTPS_PORT}, "primary_datacenter": "dc1", "verify_incoming_rpc": True,
                "verify_outgoing": True, "verify_server_hostname": True,
                "acl": {"enabled": True, "default_policy": "deny",
                        "tokens": {"master": MANAGEMENT, "agent": MANAGEMENT}}}
        configure(node, **settings | self.settings).start(env={**os.environ, "CHECKPOINT_DISABLE": "1"})
        self.stack.callback(node.kill)
        # A join that is refused is retried only much later.
        wait_until(f"{node.name} to listen", lambda: not node.alive() or node.api.request("GET", "/"))
        if not node.alive():
            raise Failed(f"{self.name} did not start: {node.log()[-500:]}")
        return node

    def _restrict(self, dns_token: str) -> None:
        for server in self.servers:
            with self.client(server) as admin:
                wait_until("the default token to be set", lambda: admin.request(
                    "PUT", "/v1/agent/token/default", f'{{"Token": "{dns_token}"}}').status == 200)
        wait_until("a write without a token to be denied",
                   lambda: self.servers[0].api.request("PUT", "/v1/kv/bench/0", b"").status == 403)

    def add_agents(self, count: int) -> list[Server]:
        """Starts client agents, and waits until they are in the catalog."""
        first = len(self.servers) + len(self.agents) + 1
        added = [self._start(first + n) for n in range(count)]
        self.agents += added
        for agent in added:
            with self.client(agent) as admin:
                wait_until("the agent to join",
                           functools.partial(admin.call, "GET", f"/v1/catalog/node/{agent.name}"))
        return added

    def leader(self) -> Server:
        def agreed() -> Server | None:
            leaders = {server.api.leader() for server in self.servers}
            return next((server for server in self.servers if leaders == {server.rpc_address()}), None)
        leader: Server = wait_until("a leader", agreed)
        return leader

    def client(self, node: Server) -> contextlib.closing[Client]:
        """A connection with all permissions."""
        return contextlib.closing(Client(node.host, self.tls,
                                         MANAGEMENT if self.tls or "acl" in self.settings else None))

    def url(self, node: Server) -> str:
        return f"https://{node.host}:{HTTPS_PORT}" if self.tls else f"http://{node.host}:{HTTP_PORT}"

    def pids(self) -> list[int]:
        return [node.process.pid for node in (*self.servers, *self.agents)]
