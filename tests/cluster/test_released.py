"""Data directories and archives that released versions stored open whole.

released/COMMIT.tar.xz holds a server's directory (a snapshot, and log entries after it), an archive, and
the responses of that version. From e7af7d6 it has rows in every table. record_release.py adds a release.
"""

import datetime
import json
import pathlib
import shutil
import tarfile
import time
import unittest
from collections.abc import Set

from acl_support import AclTest, Client, resolve
from encrypted import MAGIC
from harness import Server, wait_until
from release_data import (
    DECADE_PATHS,
    DECADE_TABLES,
    INDEXES,
    LEVEL_1_0,
    assert_responses,
    create_once,
    filled_tables,
    without,
)
from secured import configure, read

RELEASED = pathlib.Path(__file__).with_name("released")
SERVER_SETTINGS = {"primary_datacenter": "dc1"}


def management_client(server: Server) -> Client:
    return Client(server, read(f"{server.data}/secure/management.token").strip())


def level_of(client: Client) -> float:
    text = client.request("GET", "/v1/agent/metrics?format=prometheus").body.decode()
    return float(text.partition("\nkonsul_feature_level ")[2].partition("\n")[0] or 0)


class Released(AclTest):
    def unpack(self, commit: str) -> Server:
        """A server with the release's data directory, not yet started."""
        server = self.single("-raft-multiplier=1", start=False)
        self.home = pathlib.Path(server.directory)
        with tarfile.open(RELEASED / f"{commit}.tar.xz") as archive:
            archive.extractall(self.home)
        described = self.home / "release.json"
        self.release = json.loads(described.read_text()) if described.exists() else {}
        return server

    def is_a_decade_old(self) -> bool:
        today = datetime.datetime.now(datetime.UTC).date()
        return bool(self.release) and (today - datetime.date.fromisoformat(self.release["Date"])).days >= 3649

    def check(self, client: Client, file: str, ignored: Set[str] = frozenset()) -> None:
        recorded = without(json.loads((self.home / file).read_text()), ignored)
        if self.is_a_decade_old():
            recorded = {path: each for path, each in recorded.items() if not path.startswith(DECADE_PATHS)}
        assert_responses(self, client, recorded)

    def opens(self, commit: str) -> None:
        server = self.unpack(commit)
        for _ in ("migrated", "reopened"):
            self.start_single(server)
            self.check(Client(server), "data.json")
            self.assertEqual(server.stop(), 0)

        # The second archive is in the portable form, as this client sends no User-Agent.
        backup = self.home / "backup.snap"
        for other in (self.single("-raft-multiplier=1") for _ in range(2)):
            other.ctl("snapshot", "restore", str(backup)).check_returncode()
            self.check(Client(other), "backup.json", INDEXES)
            wait_until("a feature level", lambda s=other: s.api.metrics()["konsul_feature_level"])
            backup.write_bytes(other.api.request("GET", "/v1/snapshot").body)

    def assert_enforced(self, root: Client, part: str) -> None:
        """The stored lock delays and schemas still refuse writes."""
        for namespace in ("default", part):
            session = root.get(f"/v1/kv/{part}/lock?ns={namespace}")[0]["Session"]
            self.assertIs(root.put(f"/v1/kv/{part}/delayed?ns={namespace}&acquire={session}"), False)
            self.assertEqual(root.status("PUT", f"/v1/kv/{part}/app/web?ns={namespace}", {"port": "x"}), 400)

    def assert_login_is_kept(self, server: Server) -> None:
        user = Client(server, self.release["UserSecret"])
        self.assertEqual([user.status("GET", f"/v1/kv/{part}/lock") for part in ("first", "second")],
                         [403, 200])
        # Without the stored key, the state would be "not valid".
        replayed = Client(server).request("POST", "/v1/acl/oidc/callback", self.release["Callback"])
        self.assertRegex(replayed.body.decode(), "login state has (been used|expired)")

    def assert_dated_responses(self, root: Client) -> None:
        """Sets the server's wall clock back to the recording, when nothing was too old to be shown."""
        fault, age = "/v1/agent/chaos/faults/recording", time.time() - self.release["Time"]
        root.put(fault, {"Kind": "clock", "Offset": f"{-age:.0f}s", "Lease": "1m"})
        self.check(root, "dated.json")
        root.call("DELETE", fault)

    def assert_client_agent_rejoins(self, root: Client) -> None:
        home = self.home / "a100"
        host = root.node.host.rpartition(".")[0] + ".100"
        agent = self.adopt(Server("a100", host, str(home), [
            "-node=a100", f"-bind={host}", f"-client={host}", f"-data-dir={home}/data",
            f"-retry-join={root.node.host}"]))
        shutil.move(self.home / "client", agent.data)
        agent.start()
        wait_until("the agent to sync", lambda: root.get("/v1/catalog/node/a100")["Node"]["Address"] == host)
        self.check(Client(agent, root.secret), "client.json")
        ring = next(each for each in root.get("/v1/operator/keyring") if not each["WAN"])
        self.assertEqual(ring["Keys"], dict.fromkeys(self.release["GossipKeys"], 2))
        for node in (root.node, agent):
            self.assertEqual(resolve(node, "pg.service.consul")[0], 1, "needs the stored DNS token")

    def opens_secure(self, commit: str, tables: int) -> None:
        server = configure(self.unpack(commit), **SERVER_SETTINGS)
        root = management_client(server)
        self.assertEqual(len(set(self.release["Tables"])), tables)
        self.assertEqual(filled_tables(root, "backup.snap"), set(self.release["Tables"]))
        retained = set(self.release["Tables"]) - (DECADE_TABLES if self.is_a_decade_old() else set())
        for stage in ("migrated", "reopened"):
            self.start_single(server, ["-enable-chaos"])
            self.check(root, "data.json")
            self.assertGreaterEqual(level_of(root), self.release["Level"])
            self.assert_enforced(root, "second")
            self.assert_login_is_kept(server)
            self.succeeds(root, "snapshot", "save", "new.snap")
            self.assertEqual(retained - filled_tables(root, "new.snap"), set())
            if self.release["Level"] >= LEVEL_1_0:
                self.assertEqual([create_once(root, part) for part in ("first", "second")], [True, True])
                if not self.is_a_decade_old():  # the largest offset of a clock fault
                    self.assert_dated_responses(root)
            if stage == "migrated":
                self.assertEqual(server.stop(), 0)
        if not self.is_a_decade_old():  # then the stored auto_encrypt CA has expired
            self.assert_client_agent_rejoins(root)
            self.succeeds(root, "credentials", "rotate", "-timeout=0s", "ca")
            wait_until("a new management token", lambda: management_client(server).secret != root.secret)
            self.succeeds(management_client(server), "credentials", "list")
        self.restores(root.secret)

    def restores(self, secret: str) -> None:
        backup = self.home / "backup.snap"
        for _ in ("as saved", "in the portable form"):
            self.secured(secret=secret)
            wait_until("the feature level", lambda: level_of(self.root) >= self.release["Level"])
            self.succeeds(self.root, "snapshot", "restore", str(backup))
            self.check(self.root, "backup.json", INDEXES)
            self.assert_enforced(self.root, "first")
            backup.write_bytes(self.root.request("GET", "/v1/snapshot").body)

    def opens_encrypted(self) -> None:
        """Checks encrypted/ of the release that was unpacked last."""
        home = self.home / "encrypted"
        key, backup = f"-encryption-key-file={home}/key", home / "backup.snap"
        self.assertEqual(((home / "data/node").read_bytes()[8], backup.read_bytes()[:8]), (4, MAGIC))
        server = self.single("-raft-multiplier=1", key, start=False)
        shutil.move(home / "data", server.data)
        for _ in ("migrated", "reopened"):
            self.start_single(server)
            self.check(Client(server), "encrypted/data.json")
            self.assertEqual(server.stop(), 0)
        other = Client(self.single("-raft-multiplier=1"))
        wait_until("the feature level", lambda: level_of(other) >= self.release["Level"])
        self.succeeds(other, "snapshot", "restore", key, str(backup))
        self.check(other, "encrypted/backup.json", INDEXES)

    def test_89eab35(self) -> None:
        self.opens("89eab35")

    def test_c126b0a(self) -> None:
        self.opens("c126b0a")

    def test_e7af7d6(self) -> None:
        self.opens_secure("e7af7d6", tables=55)

    def test_e0f54dfe(self) -> None:
        self.opens_secure("e0f54dfe", tables=74)
        self.opens_encrypted()

    def test_every_release_has_a_test(self) -> None:
        self.assertEqual([file.name for file in RELEASED.iterdir()
                          if not hasattr(self, f"test_{file.name.removesuffix('.tar.xz')}")], [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
