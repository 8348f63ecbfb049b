"""Data directories and archives that released versions stored open whole.

released/COMMIT.tar.xz holds a server's directory (a snapshot, and log entries after it), an
archive, and the responses of that version. To add a release:

    test_released.py --record COMMIT PATH_OF_ITS_KONSUL
"""

import json
import pathlib
import sys
import tarfile
import unittest

from harness import ClusterTest, wait_until

RELEASED = pathlib.Path(__file__).with_name("released")
REPLICATED = ["/v1/kv/?recurse", "/v1/session/list", "/v1/health/node/db", "/v1/query",
              "/v1/catalog/service/sql", "/v1/health/service/sql?passing"]
NOT_IN_ARCHIVES = ["/v1/event/list", "/v1/agent/services"]
AUTOPILOT = "/v1/operator/autopilot/configuration"


def fill(server, part):
    def put(path, body):
        return server.api.request("PUT", path, json.dumps(body))

    put("/v1/catalog/register", {
        "Node": "db", "Address": "10.9.9.9", "Check": {"Name": part, "Status": "passing"},
        "Service": {"ID": part, "Service": "sql", "Port": 5432, "Tags": ["a", "b"]}})
    session = put("/v1/session/create", {"Node": "db", "NodeChecks": [part]}).json()["ID"]
    assert server.put(f"{part}/lock", b"mine", f"?acquire={session}&flags=7")
    for key, value in (("empty", b""), ("binary", bytes(range(256))), ("a//é", b"x"), ("gone", b"x")):
        assert server.put(f"{part}/{key}", value)
    server.api.kv("DELETE", f"{part}/gone")
    put(f"/v1/event/fire/{part}", "payload")
    put("/v1/agent/service/register", {"Name": part, "Port": 80, "Check": {"TTL": "1h"}})
    server.api.request("POST", "/v1/query", json.dumps({"Name": part, "Service": {"Service": "sql"}}))


def record(commit, program):
    test = ClusterTest()
    test.setUp()
    server = test.single(start=False)
    server.program = program
    home = pathlib.Path(server.directory)

    def keep(name, paths):
        responses = {path: server.api.request("GET", path) for path in paths}
        (home / name).write_text(json.dumps(
            {path: each.json() for path, each in responses.items() if each.status == 200}))

    try:
        test.start_single(server)
        fill(server, "first")
        (home / "backup.snap").write_bytes(server.api.request("GET", "/v1/snapshot").body)
        keep("backup.json", REPLICATED)
        fill(server, "second")
        stored = server.api.request("PUT", AUTOPILOT, b'{"MinQuorum":3}').status == 200
        keep("data.json", REPLICATED + NOT_IN_ARCHIVES + ([AUTOPILOT] if stored else []))
        assert server.stop() == 0
        with tarfile.open(RELEASED / f"{commit}.tar.xz", "w:xz") as archive:
            for name in ("data", "data.json", "backup.snap", "backup.json"):
                archive.add(home / name, name)
    finally:
        test.doCleanups()


class Released(ClusterTest):
    def assert_holds(self, now, then, where, ignored):
        """Everything that the release returned is unchanged; objects may have new fields."""
        if isinstance(then, dict):
            for key in then.keys() - ignored:
                self.assert_holds(now[key], then[key], f"{where}.{key}", ignored)
        elif isinstance(then, list):
            for pair in zip(now, then, strict=True):
                self.assert_holds(*pair, where, ignored)
        else:
            self.assertEqual(now, then, where)

    def check(self, server, responses, ignored=frozenset()):
        for path, then in json.loads(responses.read_text()).items():
            self.assert_holds(server.api.request("GET", path).json(), then, path, ignored)

    def opens(self, commit):
        server = self.single(start=False)
        home = pathlib.Path(server.directory)
        with tarfile.open(RELEASED / f"{commit}.tar.xz") as archive:
            archive.extractall(home)
        for _ in ("migrated", "reopened"):
            self.start_single(server)
            self.check(server, home / "data.json")
            self.assertEqual(server.stop(), 0)

        # The second archive is in the portable form, as this client sends no User-Agent.
        backup = home / "backup.snap"
        for other in (self.single(), self.single()):
            other.ctl("snapshot", "restore", str(backup)).check_returncode()
            self.check(other, home / "backup.json", {"CreateIndex", "ModifyIndex", "LockIndex"})
            wait_until("a feature level", lambda s=other: s.api.metrics()["konsul_feature_level"])
            backup.write_bytes(other.api.request("GET", "/v1/snapshot").body)

    def test_89eab35(self):
        self.opens("89eab35")

    def test_c126b0a(self):
        self.opens("c126b0a")


if __name__ == "__main__":
    if sys.argv[1:2] == ["--record"]:
        record(*sys.argv[2:])
    else:
        unittest.main(verbosity=2)
