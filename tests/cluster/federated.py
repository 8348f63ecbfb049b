"""Federated datacenters of real processes, for tests. Python's standard library only."""

import base64
import functools
import json
import pathlib
import shutil
import subprocess
import urllib.parse

from acl_support import ROOT, AclTest, Client
from harness import DEADLINE, wait_until
from relay import Relay
from secured import Secured, configure

REPLICATION, DR = "/v1/operator/replication", "/v1/operator/dr"
LAG = "X-Konsul-Replication-Lag"
ALIVE, LEFT, FAILED = 1, 3, 4


def acls(primary="dc1", **acl):
    """The settings of a default-deny datacenter. Secondaries ignore initial_management."""
    return {"primary_datacenter": primary, "acl": {
        "enabled": True, "default_policy": "deny", "tokens": {"initial_management": ROOT, "agent": ROOT},
        **acl}}


def decoded(entry):
    return base64.b64decode(entry["Value"] or "")


def dig(node, name, kind="A"):
    """(status, the sorted data of the answers)."""
    text = subprocess.run(["dig", f"@{node.host}", "-p8600", "+noall", "+comments", "+answer", "+tries=1",
                           f"+time={DEADLINE:.0f}", name, kind], capture_output=True, text=True).stdout
    answers = [line.split(maxsplit=4)[4] for line in text.splitlines() if line and line[0] != ";"]
    return text.partition("status: ")[2].partition(",")[0], sorted(answers)


class Datacenter(Client):
    """A cluster, and a client of its first server with the management token if it has ACLs."""

    def __init__(self, name, servers, secret):
        super().__init__(servers[0], secret)
        self.name, self.servers = name, servers

    def via(self, node=None, secret=None):
        """The same through another node, or with another token."""
        other = Datacenter(self.name, self.servers, self.secret if secret is None else secret)
        other.node = node or self.node
        return other

    def start(self):
        self.servers.start()
        return self

    def kill(self):
        for server in self.servers:
            server.kill()

    def rebuild(self):
        """Starts again without data: a different cluster with the same name and addresses."""
        self.kill()
        for server in self.servers:
            shutil.rmtree(server.data)
        return self.start()

    def members(self):
        return {member["Name"]: member["Status"] for member in self.get("/v1/agent/members?wan=1")}

    def wait_until_saved(self, other):
        """Until a restart finds the other datacenter without retry_join_wan."""
        file = pathlib.Path(self.node.data, "gossip-wan.peers")
        wait_until(f"{other.name} in {file}", lambda: other.node.wan_host in file.read_text())

    def reaches(self, other):
        return self.get(f"/v1/status/leader?dc={other.name}")

    def write(self, key, value, query=""):
        return self.put(f"/v1/kv/{urllib.parse.quote(key)}{query}", value)

    def delete(self, key, query=""):
        return self.call("DELETE", f"/v1/kv/{urllib.parse.quote(key)}{query}")

    def write_all(self, values):
        operations = [{"KV": {"Verb": "set", "Key": key, "Value": base64.b64encode(value).decode()}}
                      for key, value in values.items()]
        for first in range(0, len(operations), 64):
            self.put("/v1/txn", operations[first:first + 64])

    def _entries(self, target):
        reply = self.request("GET", target)
        return [] if reply.status == 404 else reply.json()

    def read(self, key, query=""):
        """The value, or None."""
        return next(map(decoded, self._entries(f"/v1/kv/{urllib.parse.quote(key)}{query}")), None)

    def tree(self, prefix=""):
        return {entry["Key"]: decoded(entry) for entry in self._entries(f"/v1/kv/{prefix}?recurse")}

    def wait_for(self, key, value):
        wait_until(f"{key} to be {value!r:.40} in {self.name}", lambda: self.read(key) == value)

    def register(self, node, address, service, **fields):
        self.put("/v1/catalog/register", {
            "Node": node, "Address": address, "Service": {"Service": service, "Port": 80}, **fields})

    def session(self):
        return wait_until("a session", lambda: self.put("/v1/session/create", {"LockDelay": "0s"}))["ID"]

    def snapshot(self):
        reply = self.request("GET", "/v1/snapshot")
        assert reply.status == 200, reply.body
        return reply.body

    def stream(self, name, source=None):
        """The status of a stream into this datacenter; empty if there is none."""
        return next((each for each in self.get(REPLICATION)["Streams"]
                     if each["Stream"] == name and source in (None, each["Source"])), {})

    def wait_for_stream(self, name, state="replicating", source=None):
        def reached():
            stream = self.stream(name, source)
            known = state != "replicating" or stream.get("LagMillis", -1) >= 0
            return stream.get("State") == state and known and stream
        return wait_until(f"stream {name} to be {state} in {self.name}", reached)

    def conflicts(self):
        return self.get(f"{REPLICATION}/conflicts")

    def dr(self):
        return self.get(DR)

    def wait_for_role(self, role):
        return wait_until(f"{self.name} to be {role}", lambda: (now := self.dr())["Role"] == role and now)

    def metric(self, name, **labels):
        """The value of the series that has these labels, or None."""
        text = self.request("GET", "/v1/agent/metrics?format=prometheus").body.decode()
        for line in text.splitlines():
            series, _, value = line.rpartition(" ")
            if series.partition("{")[0] == name and all(
                    f"{label}={json.dumps(wanted)}" in series for label, wanted in labels.items()):
                return float(value)
        return None


class FederationTest(Secured, AclTest):
    """After `self.use_relay()`, new datacenters reach each other only through `self.relay`."""

    maxDiff = None
    relay = None

    def use_relay(self, delay=0.0):
        self.relay = Relay(delay)
        self.addCleanup(self.relay.close)

    def datacenter(self, name, join=None, size=1, start=True, **settings):
        # A sole server has no rival, and is elected sooner with short timeouts.
        servers = self.cluster(size, [f"-datacenter={name}", *["-raft-multiplier=1"] * (size == 1)], False)
        for number, server in enumerate(servers):
            server.wan_host = f"{servers.subnet}.{200 + number}" if self.relay else server.host
            server.settings = {"retry_interval_wan": "200ms", **settings}
            if self.relay:
                self.relay.add(name, server, server.wan_host)
                server.settings["advertise_addr_wan"] = server.wan_host
            if join and number == 0:
                server.settings["retry_join_wan"] = [join.node.wan_host]
            configure(server, **server.settings)
        datacenter = Datacenter(name, servers, ROOT if "acl" in settings else "")
        return datacenter.start() if start else datacenter

    def federation(self, count=2, sizes=(), **settings):
        """Running datacenters dc1, dc2 and so on, each of which reaches the others."""
        sizes = [*sizes, *[1] * count]
        first = self.datacenter("dc1", size=sizes[0], **settings)
        made = [first, *(self.datacenter(f"dc{i + 1}", first, sizes[i], **settings) for i in range(1, count))]
        self.wait_for_paths(*made)
        if "acl" in settings:
            for each in made[1:]:
                each.wait_for_stream("acl")
        return made

    def client_agent(self, datacenter, **settings):
        agent = configure(self.agent(datacenter.servers, f"-datacenter={datacenter.name}", start=False),
                          **settings).start()
        wait_until("the agent to reach a server", agent.api.leader)
        return datacenter.via(agent)

    def wait_for_paths(self, *datacenters):
        for one in datacenters:
            for server in filter(lambda server: server.alive(), one.servers):
                for other in datacenters:
                    wait_until(f"{server.name} of {one.name} to reach {other.name}",
                               functools.partial(one.via(server).reaches, other))

    def assert_fails(self, reply, status, *words):
        self.assertEqual(reply.status, status, reply.body)
        for word in words:
            self.assertIn(word, reply.body.decode())

    def assert_verified(self, datacenter):
        results = datacenter.put(f"{REPLICATION}/verify")
        self.assertTrue(results and all(each["Equal"] and not each["Repairs"] for each in results), results)
