"""Stores data with the programs of a release, and packs it as released/COMMIT.tar.xz for test_released.py.

    KONSUL_BIN=DIRECTORY_OF_ITS_PROGRAMS python3 record_release.py COMMIT

It fails unless every table of COMMIT has rows: extend release_data.py for new ones. The keys and tokens in
the result protect nothing. The file holds:

    data/          a secure server's directory: a snapshot with rows in every table, and log entries after it
    client/        the directory of its client agent
    backup.snap    an archive of the state in that snapshot
    data.json, client.json, backup.json   the release's responses for each, by path
    dated.json     the responses for data/ that hold only at the time of the recording
    encrypted/     a key, a small data/ and backup.snap that are encrypted with it, and their responses
    release.json   that time, the feature level, the tables, the gossip keys and a browser login
"""

import base64
import contextlib
import datetime
import http.client
import json
import pathlib
import re
import resource
import sys
import tarfile
import time

from acl_support import Client, base64url
from edge_support import EdgeNode
from federated import REPLICATION, Datacenter
from harness import BIN, Cluster, ClusterTest, Server, wait_until
from release_data import CENTURY, Data, filled_tables, register, responses
from secured import Authority, configure, read, run
from test_released import RELEASED, SERVER_SETTINGS, management_client

# The stored addresses are dialled whenever the data is opened. No test listens in this subnet.
SUBNET = "127.18.0"
LOCAL = ["/v1/agent/services", "/v1/agent/checks", "/v1/agent/services?ns=first", "/v1/agent/checks?ns=first"]


class CenturyAuthority(Authority):
    """Valid for a century; the CA that `-secure` creates would expire after ten years."""

    def create(self) -> None:
        run(f"{BIN}/konsulctl", "tls", "ca", "create", "-days=36500", cwd=self.home)

    def join_token(self, datacenter: str) -> str:
        """With it, a server founds a datacenter as with `-secure` (cmd/agent/secure.cc)."""
        payload = {"CA": read(self.file), "Key": read(self.home / "consul-agent-ca-key.pem"),
                   "Gossip": base64.b64encode(bytes(range(32))).decode(), "Datacenter": datacenter,
                   "Servers": [], "Expect": 1}
        return "konsul-server." + base64url(json.dumps(payload).encode())


class Recorder(ClusterTest):
    def node(self, name: str, *flags: str, **settings: object) -> Server:
        host, home = f"{SUBNET}.{1 + len(self._servers)}", f"{self.directory}/{len(self._servers)}"
        node = self.adopt(Server(name, host, home, [
            f"-node={name}", f"-bind={host}", f"-client={host}", f"-data-dir={home}/data", *flags]))
        return configure(node, **settings).start()

    def plain_cluster(self, *flags: str) -> Client:
        """One server without TLS or ACLs."""
        server = self.node("n1", "-server", "-bootstrap-expect=1", *flags)
        wait_until("the feature level", lambda: server.api.metrics().get("konsul_feature_level"))
        return Client(server)

    def datacenter(self, name: str, token: str, **settings: object) -> Datacenter:
        servers = Cluster(self.directory, 0)
        servers.servers = [self.node("n1", f"-datacenter={name}", f"-join-token={token}", **settings)]
        server = servers.wait_for_leader()
        return Datacenter(name, servers, wait_until("its token", lambda: management_client(server)).secret)

    def interrupt_a_restore(self, datacenter: Datacenter) -> None:
        """Leaves staged chunks: the log reaches a file size limit before the restore's last step."""
        source = Client(self.single())
        for number in range(8):
            source.put(f"/v1/kv/staged/{number}", bytes(300_000))
        archive = source.request("GET", "/v1/snapshot").body
        server = datacenter.node
        resource.prlimit(server.process.pid, resource.RLIMIT_CORE, (0, 0))
        resource.prlimit(server.process.pid, resource.RLIMIT_FSIZE, (500_000, 500_000))
        with contextlib.suppress(OSError, http.client.HTTPException):
            self.assertNotEqual(datacenter.status("PUT", "/v1/snapshot", archive), 200)
        server.kill()
        datacenter.start()

    def share(self, one: Datacenter, two: Datacenter, prefix: str) -> None:
        """Replicates a prefix both ways, with one write that `one` loses."""
        for each in (one, two):
            each.write(f"{prefix}contested", each.name)
            each.write(f"{prefix}{each.name}", "own")
        one.put(f"{REPLICATION}/kv", {"Prefix": prefix, "Mode": "shared", "Datacenters": ["dc1", "dc2"]})
        one.wait_for_stream(f"kv:{prefix}")
        wait_until("the conflict", lambda: f"{prefix}contested" in [each["Key"] for each in one.conflicts()])

    def peer(self, one: Datacenter, name: str, dials: bool) -> list[str]:
        """Imports a service from a new cluster, which then stops. Returns the paths that read both."""
        other = self.plain_cluster()
        register(other, "imported", Port=80)
        other.put("/v1/config", {"Kind": "exported-services", "Name": "default",
                                 "Services": [{"Name": "imported", "Consumers": [{"Peer": name}]}]})
        acceptor, dialer = (other, one) if dials else (one, other)
        peering = {"PeerName": name, "Meta": {"env": "test"}}
        dialer.call("POST", "/v1/peering/establish",
                    {**peering, **acceptor.call("POST", "/v1/peering/token", peering)})
        imported = f"/v1/health/service/imported?peer={name}"
        wait_until("the import", lambda: one.get(imported))
        other.node.kill()
        return [f"/v1/peering/{name}", imported]

    def connect_an_edge_node(self, one: Datacenter) -> list[str]:
        """It reports, loses a write to the schema, and goes offline. Returns the paths that read this."""
        node, conflicts = "/v1/edge/node/connected", "/v1/edge/conflicts"
        one.put(node, {"SharedPrefixes": ["second/app/"], "Heartbeat": "1s"})
        token = one.call("POST", "/v1/edge/node-token/connected",
                         {"Servers": [f"http://{one.node.http_address()}"]})["Token"]
        edge = self.adopt(EdgeNode(self.directory)).start(token)
        edge.wait_for(Synced=True)
        edge.http.write("second/app/refused", {"port": "x"})
        wait_until("the conflict", lambda: one.get(conflicts))
        edge.kill()
        wait_until("the node to be offline", lambda: not one.get(node)["Status"]["Online"])
        return [node, conflicts]

    def encrypt(self, level: int) -> pathlib.Path:
        """Returns a directory with the content of encrypted/."""
        key = pathlib.Path(self.directory, "key")
        key.write_text(run(f"{BIN}/konsulctl", "keygen", cwd=self.directory))
        client = self.plain_cluster(f"-encryption-key-file={key}")
        home, data = pathlib.Path(client.node.directory), Data(client, level)
        paths = [*data.catalog(client, "first")[0], *data.keys(client, "first")[0]]
        client.ctl("snapshot", "save", f"-encryption-key-file={key}", "backup.snap").check_returncode()
        (home / "backup.json").write_text(json.dumps(responses(client, paths), indent=1))
        client.put("/v1/kv/first/logged", "after the snapshot")
        (home / "data.json").write_text(json.dumps(responses(client, paths), indent=1))
        self.assertEqual(client.node.stop(), 0)
        key.rename(home / "key")
        return home

    def register_locally(self, client: Client) -> None:
        for namespace in ("default", "first"):
            client.put(f"/v1/agent/service/register?ns={namespace}", {
                "ID": "local", "Name": "local", "Port": 80, "Check": {"TTL": CENTURY}})
            client.put(f"/v1/agent/check/pass/service:local?ns={namespace}&note=reported")
        client.put("/v1/agent/service/register", {
            "Name": "meshed", "Port": 81, "Connect": {"SidecarService": {"Checks": [{"TTL": CENTURY}]}}})
        client.put("/v1/agent/check/register", {"Name": "node", "TTL": CENTURY, "Status": "warning"})
        client.set_agent_token("dns", client.token('service_prefix "" { policy = "read" }\n'
                                                   'node_prefix "" { policy = "read" }')["SecretID"])

    def record(self, commit: str) -> None:
        one = self.datacenter("dc1", CenturyAuthority(self.directory).join_token("dc1"), **SERVER_SETTINGS)
        level = int(wait_until("the feature level", lambda: one.metric("konsul_feature_level")))
        self.interrupt_a_restore(one)
        two = self.datacenter("dc2", wait_until(
            "a federation token", lambda: one.put("/v1/operator/federation/token", {}))["Token"])
        two.wait_for_stream("acl")
        agent = self.node("a100", f"-join-token={one.node.data}/secure/agent-join.token",
                          leave_on_terminate=False)
        wait_until("the agent to join", lambda: one.get("/v1/catalog/node/a100"))
        home, data = pathlib.Path(one.node.directory), Data(one, level)
        files = {}

        data.fill("first")
        self.share(one, two, "first-shared/")
        data.restored.append("/v1/kv/first-shared/?recurse")
        data.kept += [*self.peer(one, "first", dials=False), "/v1/operator/credentials"]
        data.restored.append("/v1/peerings")
        one.ctl("snapshot", "save", "backup.snap").check_returncode()
        files["backup.json"] = responses(one, data.restored)
        source = run("git", "show", f"{commit}:core/state/table_info.h", cwd=RELEASED)
        tables = re.findall(r'\.type = "(\w+)"', source)
        self.assertEqual(filled_tables(one, "backup.snap"), set(tables))

        data.fill("second")
        self.share(one, two, "second-shared/")
        data.kept += self.peer(one, "second", dials=True) + self.connect_an_edge_node(one)
        one.call("POST", "/v1/operator/keyring", {"Key": base64.b64encode(bytes(range(1, 33))).decode()})
        for client in (one, one.via(agent)):
            self.register_locally(client)
        keys = sorted(one.get("/v1/operator/keyring")[0]["Keys"])
        files_of_peers = [pathlib.Path(node.data, "gossip.peers") for node in (one.node, agent)]
        wait_until("the gossip peers to be saved", lambda: all(file.exists() for file in files_of_peers))
        two.kill()
        federation = [f"{REPLICATION}{path}" for path in ("?", "/kv", "/roots", "/conflicts")]
        files["data.json"] = responses(one, [*data.restored, *data.kept, *federation, *LOCAL,
                                             "/v1/kv/second-shared/?recurse"])
        files["dated.json"], now = responses(one, data.dated), time.time()
        self.assertEqual(one.node.stop(), 0)
        # The catalog misses this status, so only the agent's `ttl` file has it.
        one.via(agent).put("/v1/agent/check/warn/service:local?note=unsynced")
        files["client.json"] = responses(one.via(agent), LOCAL)
        self.assertEqual(agent.stop(), 0)
        files["release.json"] = {
            "Date": str(datetime.datetime.now(datetime.UTC).date()), "Time": now, "Level": level,
            "Tables": tables, "Callback": data.callback, "UserSecret": data.user_token["SecretID"],
            "GossipKeys": keys}
        encrypted = self.encrypt(level)

        with tarfile.open(RELEASED / f"{commit}.tar.xz", "w:xz") as archive:
            archive.add(agent.data, "client")
            for name, content in files.items():
                (home / name).write_text(json.dumps(content, indent=1))
            for name in ("data", "backup.snap", *files):
                archive.add(home / name, name)
            for name in ("key", "data", "backup.snap", "data.json", "backup.json"):
                archive.add(encrypted / name, f"encrypted/{name}")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    recorder = Recorder()
    recorder.setUp()
    try:
        recorder.record(sys.argv[1])
    finally:
        recorder.doCleanups()
