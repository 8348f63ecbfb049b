"""The workload that profile-guided optimisation learns from. It needs no load generator.

Three servers and a client agent of $KONSUL_BIN serve KV, catalog, blocking and DNS requests, without and then
with TLS, ACLs and I/O threads. They stop gracefully, so that they write their profiles.
"""

import concurrent.futures
import contextlib
import functools

import dataset
from deployment import Client, Datacenter, Failed, Server, exit_on_sigterm

CLIENTS, ROUNDS, SERVICES = 16, 60, 50


def use(site: Datacenter, leader: Server, number: int) -> None:
    node = [leader, leader, *site.agents, site.servers[number % 3]][number % 4]
    with contextlib.closing(Client(node.host, site.tls, site.token)) as client, site.client(node) as admin:
        def send(method: str, target: str, body: bytes | None = None) -> str:
            reply = client.request(method, target, body, {"Accept-Encoding": "gzip"} if number % 3 else {})
            if reply.status != 200:
                raise Failed(f"{method} {target}: {reply.status} {reply.body[:200]!r}")
            return str(reply.headers.get("X-Consul-Index"))

        for step in range(number * ROUNDS, (number + 1) * ROUNDS):
            key, service = f"/v1/kv/{dataset.KEY % step}", f"service-{step % SERVICES}"
            for mode in ("", "?consistent", "?consistent"):
                send("PUT", key, dataset.VALUE)
                send("GET", key + mode)
                index = send("GET", f"/v1/health/service/{service}?passing")
                for kind in dataset.TYPES:
                    dataset.lookup(leader.host if site.tls else node.host,
                                   f"{service}.service.consul", kind, bool(mode))
            send("GET", f"/v1/health/service/{service}?stale&wait=1ms&index={index}")
            if step % 5 == 0:
                dataset.set_check(admin, dataset.check(0, service) | {"Output": str(step)})


def main() -> None:
    exit_on_sigterm()
    for secure in (False, True):
        with contextlib.ExitStack() as stack:
            site = Datacenter(stack, secure=secure, settings={
                "performance": {"io_threads": 2 * secure, "raft_multiplier": 5},
                "raft_snapshot_threshold": 1000})
            dataset.load(site, dataset.nodes(10))
            dataset.load(site, dataset.instances(
                (node, f"service-{service}") for service in range(SERVICES) for node in range(10)))
            site.add_agents(1)
            with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
                list(pool.map(functools.partial(use, site, site.leader()), range(CLIENTS)))
            for node in (*site.agents, *site.servers):
                node.stop()


if __name__ == "__main__":
    main()
