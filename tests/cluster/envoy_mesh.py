"""Services with sidecars and gateways on loopback, for tests and benchmarks. Needs `envoy` on PATH."""

import contextlib
import dataclasses
import json
import os
import pathlib
import subprocess
from typing import Any

from acl_support import Client
from harness import BIN, Api, Reply, wait_until

GRPC_PORT, APP_PORT, PROXY_PORT, ADMIN_PORT, UPSTREAM_PORT = 8502, 18000, 18001, 18002, 18100
Json = dict[str, Any]


def fetch(host: str, port: int, path: str = "/", method: str = "GET", **headers: str) -> Reply:
    """One request on a new connection."""
    with contextlib.closing(Api(host, port, timeout=10)) as api:
        return api.request(method, path, None, {key.replace("_", "-"): headers[key] for key in headers})


@dataclasses.dataclass
class Proxy:
    """A running sidecar or gateway."""

    id: str
    host: str
    process: subprocess.Popen[bytes]
    log: pathlib.Path

    def admin(self, path: str) -> str:
        assert self.process.poll() is None, f"{self.id} has ended:\n{self.log.read_text()}"
        return str(fetch(self.host, ADMIN_PORT, path).body.decode())

    def stats(self, pattern: str) -> dict[str, int]:
        """The counters and gauges with this pattern in their name, unless they are zero."""
        found = json.loads(self.admin(f"/stats?format=json&filter={pattern}"))["stats"]
        return {each["name"]: each["value"] for each in found if each.get("value")}

    def wait_until_ready(self) -> None:
        wait_until(f"{self.id} to be ready", lambda: self.admin("/ready").strip() == "LIVE")

    def upstream(self, number: int = 0, path: str = "/", method: str = "GET", **headers: str) -> Reply:
        return fetch(self.host, UPSTREAM_PORT + number, path, method, **headers)


class Mesh:
    """The mesh as one agent sees it. Each instance has a loopback address of its own."""

    def __init__(self, stack: contextlib.ExitStack, agent: Client) -> None:
        self.stack, self.agent = stack, agent
        self.proxies: list[Proxy] = []
        self.hosts: dict[str, str] = {}  # by service ID

    def host(self, service_id: str) -> str:
        subnet = self.agent.node.host.rpartition(".")[0]
        return self.hosts.setdefault(service_id, f"{subnet}.{20 + len(self.hosts)}")

    def enter(self, service_id: str) -> list[str]:
        """The command that runs another one where the instance is."""
        return []

    def write(self, kind: str, name: str, **fields: Any) -> None:
        assert self.agent.put("/v1/config", {"Kind": kind, "Name": name, **fields}) is True

    def intentions(self, destination: str, *sources: Json, **actions: str) -> None:
        self.write("service-intentions", destination, Sources=[
            *sources, *({"Name": name, "Action": action} for name, action in actions.items())])

    def register(self, name: str, service_id: str = "", **fields: Any) -> None:
        service_id = service_id or name
        self.agent.put("/v1/agent/service/register", {
            "ID": service_id, "Name": name, "Address": self.host(service_id), "Port": APP_PORT, **fields})

    def register_with_sidecar(self, name: str, service_id: str = "", upstreams: tuple[str | Json, ...] = (),
                              proxy: Json | None = None, **fields: Any) -> None:
        """Upstream number N listens on UPSTREAM_PORT + N."""
        host = self.host(service_id or name)
        self.register(name, service_id, **fields, Connect={"SidecarService": {
            "Port": PROXY_PORT, "Checks": [{"Name": "up", "TTL": "1h", "Status": "passing"}],
            "Proxy": {"LocalServiceAddress": host, **(proxy or {}), "Upstreams": [
                {"LocalBindAddress": host, "LocalBindPort": UPSTREAM_PORT + number,
                 **({"DestinationName": each} if isinstance(each, str) else each)}
                for number, each in enumerate(upstreams)]}}})

    def run(self, service_id: str, *arguments: str, token: str = "") -> Proxy:
        """Starts `konsulctl connect` with these arguments."""
        log = pathlib.Path(self.agent.node.directory, f"{service_id}.log")
        with log.open("ab") as out:
            process = subprocess.Popen(
                [*self.enter(service_id), f"{BIN}/konsulctl", "connect", *arguments],
                stdout=out, stderr=out, stdin=subprocess.DEVNULL,
                env={**os.environ, "CONSUL_HTTP_ADDR": self.agent.node.http_address(),
                     "CONSUL_HTTP_TOKEN": token or self.agent.secret})
        self.stack.callback(process.wait)
        self.stack.callback(process.kill)
        return Proxy(service_id, self.host(service_id), process, log)

    def envoy(self, service_id: str, *flags: str, token: str = "") -> Proxy:
        """Starts Envoy: as the service's sidecar, unless the flags select a gateway."""
        if not any(flag.startswith("-gateway") for flag in flags):
            flags = (f"-sidecar-for={service_id}", *flags)
        proxy = self.run(service_id, "envoy", *flags, f"-admin-bind={self.host(service_id)}:{ADMIN_PORT}",
                         "--", "--concurrency", "1", "--log-level", "warning", token=token)
        self.proxies.append(proxy)
        return proxy
