"""Debian's Patroni, unchanged, over mutual TLS with least-privilege tokens."""

import json
import os
import pathlib
import shutil
import unittest

import test_patroni
from harness import wait_until
from secure_clients import SecureClientTest
from secured import read

RULES = """
key_prefix "service/db/" { policy = "write" }
service "db" { policy = "write" }
session "NODE" { policy = "write" }
"""


class Patroni(SecureClientTest):
    def database(self):
        database = self.adopt(test_patroni.Database(self.secure_agent()))
        settings = json.loads(read(database.settings))
        settings["consul"].update(host=database.agent.https_address, scheme="https", verify=True,
                                  token=self.least_token(database.agent, RULES))
        for key, file in (("cacert", self.ca.file), ("cert", self.cli.cert), ("key", self.cli.key)):
            settings["consul"][key] = shutil.copy(file, database.directory)
            os.chmod(settings["consul"][key], 0o644)  # for PostgreSQL's user
        pathlib.Path(database.settings).write_text(json.dumps(settings))
        return database.start()

    def test_replica_takes_over_with_the_data(self):
        os.chmod(self.directory, 0o711)
        first = self.database()
        wait_until("a primary", lambda: self.passing("db", "primary") == [first.agent.name], 120)
        second = self.database()
        wait_until("a synchronous replica", lambda: self.passing("db", "replica") == [second.agent.name] and
                   json.loads(self.admin.get("service/db/sync") or "{}").get("sync_standby"), 120)
        created = test_patroni.sql((first.host, 5432), "CREATE TABLE written AS SELECT 7")
        self.assertEqual(created.returncode, 0, created.stderr)

        first.agent.kill()
        first.kill()
        wait_until("a new primary", lambda: self.passing("db", "primary") == [second.agent.name], 120)
        self.assertEqual(test_patroni.sql((second.host, 5432), "SELECT * FROM written").stdout, "7\n")
        for process in (first, second, first.agent, second.agent):
            self.assertNotRegex(process.log(), "Permission denied|ACLPermissionDenied")


if __name__ == "__main__":
    unittest.main()
