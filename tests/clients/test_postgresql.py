"""Native checks and `discover` against PostgreSQL, through a failover by Patroni, with a backup host
and PgBouncer."""

import json
import os
import pathlib
import re
import signal
import time
import types
import unittest

from databases import PASSWORD, STARTUP, DatabaseTest, Program
from harness import wait_until
from test_patroni import PROGRAMS, USER, Database, sql


class Patroni(DatabaseTest):
    def database(self, host):
        """Patroni registers nothing, so all tags come from checks."""
        database = self.adopt(Database(types.SimpleNamespace(
            name=host, host=host, directory=str(self.home(host)), http_address=self.server.http_address)))
        file = pathlib.Path(database.settings)
        settings = json.loads(file.read_text())
        settings["consul"]["register_service"] = False
        settings["bootstrap"]["dcs"].update(ttl=20, retry_timeout=8, synchronous_mode=False)
        settings["postgresql"]["parameters"]["wal_receiver_timeout"] = "20s"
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
        sender = int(sql((primary.host, 5432), "SELECT pid FROM pg_stat_replication").stdout)
        os.kill(sender, signal.SIGSTOP)  # The link stays open, and is silent.
        try:
            self.expect(self.client, "lag", "critical", "s (MaxLag is 2s)")
        finally:
            os.kill(sender, signal.SIGCONT)
        self.expect(self.client, "lag", "passing")
        self.client.request("PUT", "/v1/agent/service/deregister/lag")

    def reads_other_states(self, check, primary, replica):
        address = primary.host, 5432
        sql(address, "CREATE DATABASE other")
        sql(address, "ALTER ROLE konsul SET default_transaction_read_only = on")
        self.local(self.client, "own", check)
        self.expect(self.client, "own", "passing", tags=["primary"])
        sql(address, "ALTER ROLE konsul RESET ALL")
        # The functions of Aurora, whose readers cannot read pg_stat_wal_receiver.
        self.run_ok(f"{PROGRAMS}/psql", "-h", primary.host, "-U", "postgres", "other", "-c", (
            "CREATE FUNCTION aurora_db_instance_identifier() RETURNS text RETURN 'b';"
            "CREATE FUNCTION aurora_replica_status(OUT server_id text, OUT replica_lag_in_msec real) "
            "RETURNS SETOF record AS $$ VALUES ('a', 0), ('b', 1500) $$ LANGUAGE sql;"
            "ALTER DATABASE other SET default_transaction_read_only = on"))
        self.local(self.client, "frozen", {**check, "Database": "other", "MaxLag": "1m"})
        self.expect(self.client, "frozen", "warning", "refuses writes", ["failed-primary"])
        self.local(self.client, "aurora", {**check, "PostgreSQL": replica.host, "Database": "other"})
        self.expect(self.client, "aurora", "passing", "lag 1.5s")
        for name in ("own", "frozen", "aurora"):
            self.client.request("PUT", f"/v1/agent/service/deregister/{name}")

    def pooler(self, database):
        host = self.hosts[2]
        users = self.file("users", f'"konsul" "{PASSWORD}"')
        settings = self.file("pgbouncer.ini", "\n".join([
            "[databases]", f"* = host={database.host}", "[pgbouncer]", f"listen_addr = {host}",
            "unix_socket_dir =", "pool_mode = transaction", "auth_type = scram-sha-256",
            f"auth_file = {users}"]))
        Program(self, self.need("pgbouncer"), settings, **USER).listening(host, 6432)
        return f"postgresql://{host}:6432"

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
        self.reads_other_states(check, primary, replica)
        Program(self, f"{PROGRAMS}/pg_receivewal", "-h", primary.host, "-U", "postgres",
                "-D", self.home("wal"))
        wait_until("the backup stream", lambda: "pg_receivewal" in sql(
            address, "SELECT application_name FROM pg_stat_replication").stdout)
        # On loopback a replica connects from 127.0.0.1, where it does not listen.
        flags = "-username=konsul", f"-password-file={self.password}", "-max-lag=1m"
        done = self.server.ctl("discover", "-service=db", "-check-interval=1s", *flags,
                               f"postgresql://{primary.host}")
        self.assertIn("only 1 of at least 2 running members", done.stderr)
        self.assertEqual(done.returncode, 1)
        hosts, pooler = self.hosts[:2], self.pooler(primary)
        for url in f"postgresql://{replica.host}", pooler:
            self.discover(url, *flags, members=hosts)
        self.assertEqual(len(self.services()), 2)
        self.follows(primary.host)
        primary.kill()
        wait_until("the promotion", lambda: sql(
            (replica.host, 5432), "SELECT pg_is_in_recovery()").stdout.strip() == "f", STARTUP)
        self.follows(replica.host)
        self.discover(f"postgresql://{primary.host}", *flags, members=[replica.host])
        detached = {**check, "PostgreSQL": replica.host, "Database": "other", "MaxLag": "1m"}
        self.local(self.client, "detached", detached)
        self.expect(self.client, "detached", "critical", "not replicating", ["replica"])


if __name__ == "__main__":
    unittest.main()
