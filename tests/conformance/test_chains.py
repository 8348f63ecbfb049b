"""Konsul accepts the same config entries as Consul, and compiles the same discovery chains.

The rows are those of tables/chains.txt, and random ones. CONSUL and KONSUL_RECORD work as in
test_tables.py. With CONSUL, CHAIN_ROUNDS sets the number of random rounds.
"""

import hashlib
import json
import os
import random
import re
import unittest
from typing import Any

from harness import BIN, ClusterTest, Reply, wait_until
from observe import CONFIG, HERE, Subject, rows

RECORDED_ROUNDS = 30
SERVICES = ("a", "b", "c", "d")
SUBSETS = ("v1", "v2")
REFUSAL = re.compile(
    r'detected circular [a-z ]+|does not have a subset named "\w+"|'
    r"uses inconsistent protocols|does not permit advanced routing|"
    r"cannot define \w+ for external services"
)
READS = (
    "",
    "?compile-dc=dc2",
    ' {"OverrideProtocol":"tcp","OverrideConnectTimeout":"7s"}',
    '?compile-dc=dc9 {"OverrideProtocol":"http2","OverrideMeshGateway":{"Mode":"local"}}',
)


def without_zeros(value: Any) -> Any:
    if isinstance(value, list):
        return [without_zeros(each) for each in value]
    if isinstance(value, dict):
        return {key: kept for key, each in value.items() if (kept := without_zeros(each))}
    return value


def comparable(text: str) -> Any:
    """Without what was added or changed after Consul 1.7.3. tests/cluster/test_chain.py covers that."""
    text = re.sub(r"[0-9a-f-]{36}\.consul", "DOMAIN", text)
    text = text.replace(".default.default", ".default")
    chain = json.loads(text)["Chain"]
    for name in ("Partition", "Default"):
        chain.pop(name, None)
    for target in chain["Targets"].values():
        for name in ("Partition", "ConnectTimeout", *["MeshGateway"] * (target["Datacenter"] == "dc1")):
            target.pop(name, None)
    for node in chain["Nodes"].values():
        for split in node.get("Splits", ()):
            split.pop("Definition", None)
        for route in node.get("Routes", ()):
            for name in ("Namespace", "Partition"):
                route["Definition"].get("Destination", {}).pop(name, None)
    return without_zeros(chain)


def random_row(rng: random.Random) -> str:
    def some(**members: Any) -> dict[str, Any]:
        return {name: value for name, value in members.items() if rng.random() < 0.4}

    def place() -> dict[str, Any]:
        return {"Service": rng.choice(SERVICES), **some(ServiceSubset=rng.choice(SUBSETS))}

    name, kind = rng.choice(SERVICES), rng.choice(("resolver", "resolver", "splitter", "router", "defaults"))
    protocol = rng.choice(("http",) * 6 + ("tcp", "grpc"))
    gateway = some(MeshGateway={"Mode": rng.choice(("none", "local", "remote"))})
    if rng.random() < 0.15:
        return f"delete service-{kind} {name}"
    if rng.random() < 0.05:
        return "proxy-defaults global " + json.dumps({"Config": {"protocol": protocol}, **gateway})
    if kind == "defaults":
        body = {"Protocol": protocol, **gateway, **(some(ExternalSNI="x.example") if name == "d" else {})}
    elif kind == "router":
        body = {
            "Routes": [
                {"Match": {"HTTP": {"PathPrefix": f"/{n}"}}, "Destination": place()}
                for n in range(rng.randrange(3))
            ]
        }
    elif kind == "splitter":
        # Multiples of 10, because Consul rounds three nested splitters in a random order.
        weight = rng.randrange(10, 100, 10)
        first, second = rng.sample(SERVICES, 2)
        body = {
            "Splits": [
                {**place(), "Service": first, "Weight": weight},
                {"Service": second, "Weight": 100 - weight},
            ]
        }
    elif rng.random() < 0.3:
        other = rng.choice([each for each in SERVICES if each != name])
        body = {"Redirect": {**place(), "Service": other, **some(Datacenter="dc2")}}
    else:
        failover = rng.choice(({"Datacenters": ["dc2", "dc3"]}, {**place(), **some(Datacenters=["dc2"])}))
        body = {
            "Subsets": {"v1": {"OnlyPassing": True}, **some(v2={"Filter": "Service.Meta.v == 2"})},
            **some(DefaultSubset="v1", ConnectTimeout="7s", Failover={rng.choice(("*", "v1")): failover}),
        }
    return f"service-{kind} {name} {json.dumps(body)}"


class Side:
    """A server of one of the two programs."""

    def __init__(self, test: ClusterTest, program: str) -> None:
        subject = Subject(test, program)
        subject.start({**CONFIG, "connect": {"enabled": True}}, CHECKPOINT_DISABLE="1")
        self.is_consul, self.api = subject.is_consul, subject.server.api
        wait_until("the CA", lambda: self.send("chain web").status == 200)

    def send(self, row: str) -> Reply:
        verb, name, body = [*row.split(" ", 2), ""][:3]
        if verb == "chain":
            return self.api.request("POST" if body else "GET", f"/v1/discovery-chain/{name}", body or None)
        if verb == "delete":
            return self.api.request("DELETE", f"/v1/config/{name}/{body}")
        return self.api.request(
            "PUT", "/v1/config", json.dumps({"Kind": verb, "Name": name, **json.loads(body)})
        )

    def observe(self, row: str) -> Any:
        reply = self.send(row)
        text = reply.body.decode()
        if reply.status != 200:
            return f"{reply.status} {found[0] if (found := REFUSAL.search(text)) else ''}"
        return comparable(text) if row.startswith("chain") else "accepted"

    def play(self, seed: int) -> list[tuple[str, Any]]:
        """One round of random writes, which it undoes at the end."""
        rng = random.Random(seed)
        writes = [
            'proxy-defaults global {"Config":{"protocol":"http"}}',
            *(random_row(rng) for _ in range(25)),
        ]
        stored: dict[str, str] = {}
        undo, seen = [], []
        for row in writes:
            key = " ".join(row.removeprefix("delete ").split()[:2])
            before = stored.get(key, f"delete {key}")
            accepted = self.send(row).status == 200
            # Consul compiles only the chains that refer to the entry directly, so it can break others.
            if accepted and self.is_consul and any(self.send(f"chain {x}").status != 200 for x in SERVICES):
                accepted = False
                assert self.send(before).status == 200
            seen.append((row, accepted))
            if accepted:
                stored[key] = row
                undo.append(before)
                reads = [f"chain {service}{rng.choice(READS)}" for service in SERVICES]
                seen += [(read, self.observe(read)) for read in reads]
        for row in reversed(undo):
            assert self.send(row).status == 200, row
        return seen


def digest(seen: list[tuple[str, Any]]) -> str:
    return hashlib.sha256(json.dumps(seen, sort_keys=True).encode()).hexdigest()[:16]


class Chains(ClusterTest):
    maxDiff = None

    def setUp(self) -> None:
        super().setUp()
        self.ours = Side(self, os.path.join(BIN, "konsul"))
        self.consul = Side(self, os.environ["CONSUL"]) if os.environ.get("CONSUL") else None

    def expected(self, name: str, results: list[Any]) -> list[Any]:
        """Consul's `results`, or else the recorded ones."""
        file = HERE / "recorded" / f"{name}.jsonl"
        if not self.consul:
            return [json.loads(line) for line in file.read_text().splitlines()]
        if "KONSUL_RECORD" in os.environ:
            file.write_text("".join(json.dumps(each, sort_keys=True) + "\n" for each in results))
        return results

    def test_table(self) -> None:
        table = rows("chains.txt")
        results = [[row, self.consul.observe(row)] for row in table] if self.consul else []
        for row, result in zip(table, self.expected("chains", results), strict=True):
            with self.subTest(row):
                self.assertEqual([row, self.ours.observe(row)], result)

    def test_random_entries(self) -> None:
        rounds = int(os.environ.get("CHAIN_ROUNDS", RECORDED_ROUNDS)) if self.consul else RECORDED_ROUNDS
        digests = []
        for seed in range(max(rounds, RECORDED_ROUNDS)):
            seen = self.ours.play(seed)
            if self.consul:
                for step, (ours, theirs) in enumerate(zip(seen, self.consul.play(seed), strict=False)):
                    self.assertEqual(
                        ours, theirs, f"seed {seed}, after {[r for r, v in seen[:step] if v is True]}"
                    )
            digests.append(digest(seen))
        recorded = digests[:RECORDED_ROUNDS]
        self.assertEqual(recorded, self.expected("chains_random", recorded), "set CONSUL for the details")


if __name__ == "__main__":
    unittest.main()
