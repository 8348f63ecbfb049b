"""Native checks and `discover` against Redis, MongoDB, MariaDB and MySQL, with failovers."""

import json
import re
import subprocess
import unittest

from databases import PASSWORD, STARTUP, DatabaseTest, MysqlTest, Program
from harness import wait_until


class Redis(DatabaseTest):
    def cli(self, host, *words):
        return self.run_ok("redis-cli", "-h", host, "-a", PASSWORD, "--no-auth-warning", *words)

    def start(self, host, *flags):
        return Program(self, self.need("redis-server"), "--bind", host, "--bind-source-addr", host,
                       "--save", "", "--dir", self.home(host), "--requirepass", PASSWORD,
                       "--masterauth", PASSWORD, "--repl-diskless-sync-delay", "0",
                       *flags).listening(host, 6379)

    def test_failover_and_two_primaries(self):
        first, second, third = self.hosts
        primary = self.start(first)
        check = {"Redis": first, "PasswordFile": self.password}
        self.a_thousand_probes(check, primary, r" # ", lambda: int(re.search(
            r"cmdstat_ping:calls=(\d+)|$", self.cli(first, "info", "commandstats"))[1] or 0))
        self.refuses_wrong_password(check, "WRONGPASS")
        self.start(second, "--replicaof", first, "6379")
        self.start(third, "--replicaof", first, "1")
        self.local(self.client, "empty", {**check, "Redis": third})
        self.expect(self.client, "empty", "critical", "has not synced", [])
        self.client.request("PUT", "/v1/agent/service/deregister/empty")
        self.cli(third, "replicaof", first, "6379")
        self.discover(f"redis://{third}", f"-password-file={self.password}", members=self.hosts)
        self.assertEqual((self.resolve("primary.db"), self.resolve("replica.db")), ([first], [second, third]))

        def primaries():
            return self.client.request("GET", "/v1/browse/services?name=db").json()["Items"][0]["Primaries"]
        primary.kill()
        self.cli(second, "replicaof", "no", "one")
        self.follows(second)
        self.assertEqual(primaries(), 1)
        self.cli(third, "replicaof", "no", "one")
        wait_until("the report of two primaries", lambda: primaries() == 2)


class Mongo(DatabaseTest):
    def command(self, host, command, login=True):
        """The response, or None after an error."""
        script = ("import json, pymongo, sys; print(json.dumps(pymongo.MongoClient(sys.argv[1], "
                  "directConnection=True, **json.loads(sys.argv[2])).admin.command(json.loads(sys.argv[3])), "
                  "default=str))")
        user = {"username": "root", "password": PASSWORD} if login else {}
        done = subprocess.run([self.need("mongo-python"), "-c", script, host, json.dumps(user),
                               json.dumps(command)], capture_output=True, text=True, check=False)
        return json.loads(done.stdout or "null")

    def primary(self, hosts):
        return wait_until("a primary", lambda: next((
            host for host in hosts if self.command(host, {"hello": 1}, False)["isWritablePrimary"]), None),
            STARTUP)

    def test_an_election(self):
        members = {host: Program(self, self.need("mongod"), "--bind_ip", host, "--dbpath", self.home(host),
                                 "--replSet", "db", "--nounixsocket", "--wiredTigerCacheSizeGB", "0.25",
                                 "--oplogSize", "16") for host in self.hosts}
        for host, program in members.items():
            program.listening(host, 27017)
        self.assertTrue(self.command(self.hosts[0], {"replSetInitiate": {
            "_id": "db", "settings": {"electionTimeoutMillis": 3000},
            "members": [{"_id": n, "host": host} for n, host in enumerate(self.hosts)]}}, False))
        first = self.primary(self.hosts)
        self.assertTrue(
            self.command(first, {"createUser": "root", "pwd": PASSWORD, "roles": ["root"]}, False)
        )
        check = {"MongoDB": first, "Username": "root", "PasswordFile": self.password}
        self.a_thousand_probes(check, members[first], r'"s":"[EF]"', lambda: self.command(
            first, {"serverStatus": 1})["metrics"]["commands"].get("isMaster", {}).get("total", 0))
        self.refuses_wrong_password(check, "Authentication failed")
        self.discover(f"mongodb://{first}", "-username=root", f"-password-file={self.password}",
                      "-max-lag=1m", members=self.hosts)
        members.pop(self.primary(self.hosts)).kill()
        self.follows(self.primary(list(members)))


class Mysql(MysqlTest):
    def probes(self, host):
        return lambda: int(self.sql(host, "SHOW GLOBAL STATUS LIKE 'Com_show_variables'").split()[1])

    def test_mariadb_with_a_lagging_replica(self):
        first, second = hosts = self.hosts[:2]
        programs = [self.mariadb(host) for host in hosts]
        self.sql(second, f"SET GLOBAL read_only=1; CHANGE MASTER TO MASTER_HOST='{first}', "
                         "MASTER_USER='copy', MASTER_DELAY=3600; START SLAVE")
        check = {"MariaDB": first, "Username": "konsul", "PasswordFile": self.password}
        self.a_thousand_probes(check, programs[0], r"\[(Warning|ERROR)", self.probes(first))
        self.refuses_wrong_password(check, "Access denied")
        self.discover(f"mariadb://{first}", "-username=konsul", f"-password-file={self.password}",
                      "-max-lag=2s", members=hosts)
        self.assertEqual(self.resolve("replica.db"), [second])
        self.sql(first, "CREATE DATABASE late")
        wait_until("the lag to exceed its limit", lambda: self.resolve("replica.db") == [])
        self.sql(first, "SET GLOBAL read_only=1")
        self.sql(second, "STOP SLAVE; SET GLOBAL read_only=0")
        self.follows(second)

    def test_a_galera_node_without_quorum(self):
        host = self.hosts[0]
        self.run_ok(self.need("mariadb-install-db"), "--no-defaults", f"--datadir={self.home(host)}",
                    "--auth-root-authentication-method=normal", "--skip-test-db")
        self.start(self.need("mariadbd"), host, "--binlog-format=row", "--wsrep-on", "--wsrep-new-cluster",
                   "--wsrep-provider=/usr/lib/galera/libgalera_smm.so", "--wsrep-cluster-address=gcomm://",
                   f"--wsrep-node-address={host}",
                   f"--wsrep-provider-options=gmcast.listen_addr=tcp://{host}:4567;gcache.size=8M")
        wait_until("the cluster", lambda: "ON" in self.sql(host, "SHOW STATUS LIKE 'wsrep_ready'"))
        self.sql(host, "CREATE USER konsul")
        self.local(self.client, "a", {"MariaDB": host, "Username": "konsul"})
        self.expect(self.client, "a", "passing", tags=["primary", "multi-primary"])
        self.sql(host, "SET GLOBAL wsrep_cluster_address=''")
        self.expect(self.client, "a", "critical", "not synced", ["failed-primary"])

    def test_mysql_with_its_default_login(self):
        host = self.hosts[0]
        server = self.mysql(host)
        self.sql(host, f"CREATE USER konsul IDENTIFIED BY '{PASSWORD}'")
        plain = {"MySQL": host, "Username": "konsul", "PasswordFile": self.password}
        self.local(self.client, "plain", {**plain, "Interval": "1h"})
        self.expect(self.client, "plain", "warning", "needs the privilege REPLICATION CLIENT", ["primary"])
        self.sql(host, "GRANT REPLICATION CLIENT ON *.* TO konsul")
        self.local(self.client, "verified", {**plain, "UseTLS": True, "Interval": "1h"})
        self.expect(self.client, "verified", "critical", "certificate")
        check = {**plain, "UseTLS": True, "TLSSkipVerify": True}
        self.a_thousand_probes(check, server, r"\[(Warning|ERROR)", self.probes(host))
        self.assertIn("Aborted_clients\t0", self.sql(host, "SHOW GLOBAL STATUS LIKE 'Aborted_clients'"))
        self.refuses_wrong_password(check, "Access denied")


if __name__ == "__main__":
    unittest.main()
