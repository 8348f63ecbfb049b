"""Native checks and `discover` against PostgreSQL, through a failover by Patroni."""

import json
import os
import pathlib
import re
import signal
import time
import types
import unittest

from databases import PASSWORD, STARTUP, DatabaseTest
from harness import wait_until
from test_patroni import Database, sql


class Patroni(DatabaseTest):
    def database(self, host):
        """Patroni registers nothing, so all tags come from checks."""
        database = self.adopt(Database(types.SimpleNamespace(
            name=host, host=host, directory=str(self.home(host)), http_address=self.server.http_address)))
        file = pathlib.Path(database.settings)
        settings = json.loads(file.read_text())
        settings["consul"]["register_service"] = False
        settings["bootstrap"]["dcs"].update(ttl=20, retry_timeout=8, synchronous_mode=False)
        settings["postgresql"]["pg_hba"] = [
            "host all konsul 127.0.0.0/8 scram-sha-256", *settings["bootstrap"].pop("pg_hba")]
        file.write_text(json.dumps(settings))
        return database.start()

    def role(self, databases, role):
        return wait_until(f"a {role}", lambda: next((each for each in databases if (
            each.status().get("role"), each.status().get("state")) == (role, "running")), None), STARTUP)

    def idle_time_is_no_lag(self, check, primary, replica):
        began = time.monotonic()
        self.local(self.client, "lag", {**check, "PostgreSQL": replica.host, "MaxLag": "2s"})
        self.expect(self.client, "lag", "passing")
        # Patroni would undo pg_wal_replay_pause().
        replayer = int(sql(
            (replica.host, 5432), "SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'").stdout)
        os.kill(replayer, signal.SIGSTOP)
        try:
            sql((primary.host, 5432), "CREATE TABLE late ()")
            output = self.expect(self.client, "lag", "critical", "MaxLag")["Output"]
        finally:
            os.kill(replayer, signal.SIGCONT)
        self.assertLess(float(re.search(r"lag ([\d.]+)s", output)[1]), time.monotonic() - began)
        self.expect(self.client, "lag", "passing")
        self.client.request("PUT", "/v1/agent/service/deregister/lag")

    def test_dns_follows_a_failover(self):
        os.chmod(self.directory, 0o711)  # for PostgreSQL's user
        databases = [self.database(host) for host in self.hosts[:2]]
        primary, replica = self.role(databases, "master"), self.role(databases, "replica")
        address = primary.host, 5432
        made = sql(address, f"CREATE USER konsul PASSWORD '{PASSWORD}' IN ROLE pg_monitor")
        self.assertEqual(made.returncode, 0, made.stderr)
        check = {"PostgreSQL": primary.host, "Username": "konsul", "PasswordFile": self.password}
        self.a_thousand_probes(check, primary, r"ERROR|FATAL|LOG: .*(could not|unexpected)")
        self.refuses_wrong_password(check, "password authentication failed")
        self.idle_time_is_no_lag(check, primary, replica)
        # On loopback a replica connects from 127.0.0.1, so only its own view of the primary is of use.
        done = self.server.ctl("discover", "-service=db", "-dry-run", "-username=konsul",
                               f"-password-file={self.password}", f"postgresql://{replica.host}")
        self.assertIn(primary.host, done.stdout, done.stderr)
        for each in databases:
            self.client.request("PUT", "/v1/agent/service/register", json.dumps({
                "ID": each.host, "Name": "db", "Address": each.host,
                "Check": {**check, "PostgreSQL": each.host, "Interval": "1s", "MaxLag": "1m"}}))
        self.expect(self.client, replica.host, "passing", tags=["replica"])
        self.follows(primary.host)
        primary.kill()
        wait_until("the promotion", lambda: sql(
            (replica.host, 5432), "SELECT pg_is_in_recovery()").stdout.strip() == "f", STARTUP)
        self.follows(replica.host)


if __name__ == "__main__":
    unittest.main()
