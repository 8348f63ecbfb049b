"""Named ports and large values, with files, the CLI and a held feature level."""

import base64
import json
import os
import unittest

from federated import DR, FederationTest
from harness import wait_until
from native import ChecksTest

PORTS = [{"Name": "http", "Port": 80, "Default": True}, {"Name": "admin", "Port": 90, "Default": False}]


class Options(ChecksTest):
    def ok(self, server, *words):
        done = server.ctl(*words)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def test_ports_in_files_outlast_a_restart(self):
        server = self.single("-config-file=" + self.file("a.hcl", """service {
            name = "list"
            ports = [{ name = "http", port = 80, default = true }, { name = "admin", port = 90 }]
        }"""))
        self.ok(server, "services", "register", self.file("b.hcl", """service {
            name = "block"
            ports { name = "http" port = 80 default = true }
        }"""))
        server.stop()
        self.start_single(server)
        for name, ports in ("list", PORTS), ("block", PORTS[:1]):
            service = wait_until(name, lambda n=name: self.instances(server.api, n))[name]["Service"]
            self.assertEqual((service["Port"], service["Ports"]), (80, ports))
            self.assertEqual(server.api.request("GET", f"/v1/agent/service/{name}").json()["Ports"], ports)

    def test_new_fields_wait_for_the_feature_level(self):
        api = self.single("-feature-level-max=8").api
        service = {"Service": "a", "Ports": PORTS}
        for method, path, body in [
                ("PUT", "catalog/register", {"Node": "n", "Address": "192.0.2.1", "Service": service}),
                ("PUT", "txn", [{"Service": {"Verb": "set", "Node": "n", "Service": service}}]),
                ("POST", "query", {"Name": "q", "Service": {
                    "Service": "a", "Failover": {"CriticalAsLastResort": True}}})]:
            self.assertIn(b"feature level", api.request(method, f"/v1/{path}", json.dumps(body)).body)

    def test_the_largest_value_survives_copies_and_restores(self):
        server = self.single("-hcl=limits { kv_max_value_size = 8388608 }")
        self.assertIn("lowered to its maximum, 3000000", server.log())
        value, key = os.urandom(3_000_000), "state/" + "k" * 505
        self.ok(server, "kv", "history-rule", "set", "state/")
        for each in value[::-1], value:
            self.assertEqual(server.api.kv("PUT", key, body=each).status, 200)
        snapshot = f"{self.directory}/backup.snap"
        self.ok(server, "snapshot", "save", snapshot)
        exported = self.file("keys.json", self.ok(server, "kv", "export", "state/"))
        for command in (("snapshot", "restore", snapshot), ("kv", "import", f"@{exported}"),
                        ("snapshot", "restore", "-prefix=state/", snapshot)):
            server.api.kv("DELETE", key)
            self.ok(server, *command)
            self.assertTrue(base64.b64decode(server.api.kv("GET", key).json()[0]["Value"]) == value, command)


class Standby(FederationTest):
    def test_the_largest_values_are_copied_and_streamed(self):
        primary, standby = self.federation(limits={"kv_max_value_size": 3_000_000})
        value = b"x" * 3_000_000
        for key in "a", "b":
            primary.write(key, value)
        primary.put(DR, {"Standby": standby.name})
        standby.wait_for_stream("dr")
        primary.write("c", value)
        wait_until("the copies", lambda: standby.tree() == dict.fromkeys("abc", value))
        self.assert_verified(standby)


if __name__ == "__main__":
    unittest.main()
