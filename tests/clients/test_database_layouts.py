"""Checks, `discover` and alerts through failovers of Redis Sentinel, Redis Cluster, MariaDB with named
connections and MySQL's Group Replication."""

import os
import signal
import time
import unittest

import stubs
from databases import PASSWORD, STARTUP, DatabaseTest, MysqlTest, Program
from harness import wait_until


class Redis(DatabaseTest):
    def start(self, host, port, *flags):
        return Program(
            self,
            self.need("redis-server"),
            *flags,
            "--bind",
            host,
            "--port",
            str(port),
            "--dir",
            self.home(f"{host}-{port}"),
        ).listening(host, port)

    def cli(self, host, port, *words):
        return self.run_ok("redis-cli", "-h", host, "-p", str(port), *words)

    def test_sentinel_with_host_names(self):
        host = "127.0.0.1"
        *ports, sentinel = (stubs.free_port(host) for _ in range(4))
        servers = [
            self.start(
                host,
                port,
                "--save",
                "",
                "--repl-diskless-sync-delay",
                "0",
                *(("--replicaof", "localhost", str(ports[0])) if port != ports[0] else ()),
            )
            for port in ports
        ]
        self.start(
            host,
            sentinel,
            self.file(
                "sentinel.conf",
                "\n".join(
                    [
                        "sentinel resolve-hostnames yes",
                        "sentinel announce-hostnames yes",
                        f"sentinel monitor other localhost {stubs.free_port(host)} 1",
                        f"sentinel monitor db localhost {ports[0]} 1",
                        "sentinel down-after-milliseconds db 8000",
                        "sentinel failover-timeout db 5000",
                    ]
                ),
            ),
            "--sentinel",
        )
        url = f"redis://{host}:{sentinel}"
        self.assertIn("name the service after one", self.server.ctl("discover", "-service=x", url).stderr)

        def roles():
            self.server.ctl("discover", "-service=db", "-check-interval=1s", url)
            return sorted((each["Port"], each["Tags"]) for each in self.services())

        wait_until(
            "three members",
            lambda: (
                roles() == sorted((port, ["primary" if port == ports[0] else "replica"]) for port in ports)
            ),
            STARTUP,
        )
        self.assertIn("localhost", [each["Address"] for each in self.services()])
        wait_until("Sentinel to know them", lambda: "slaves=2" in self.cli(host, sentinel, "info"), STARTUP)
        self.shorten_rules()
        servers[0].kill()
        wait_until("the alert", lambda: "no-primary" in self.firing())
        wait_until(
            "one primary",
            lambda: sorted(tags for _, tags in roles()) == [["failed-primary"], ["primary"], ["replica"]],
            STARTUP,
        )
        wait_until("no alert", lambda: not self.firing(), STARTUP)

        # The old primary returns writable, until the Sentinel demotes it.
        Program(self, self.need("redis-server"), "--bind", host, "--port", str(ports[0]), "--save", "",
                "--dir", self.home("returned")).listening(host, ports[0])
        path = "/v1/health/service/db"
        wait_until("the doubt", lambda: b"may demote it" in self.server.api.request("GET", path).body)
        wait_until(
            "its demotion",
            lambda: sorted(tags for _, tags in roles()) == [["primary"], ["replica"], ["replica"]],
            STARTUP,
        )

    def test_a_cluster(self):
        nodes = {
            (host, port): self.start(
                host,
                port,
                "--save",
                "",
                "--cluster-enabled",
                "yes",
                "--cluster-node-timeout",
                "3000",
                "--cluster-announce-ip",
                host,
                "--bind-source-addr",
                host,
                "--protected-mode",
                "no",
                "--repl-diskless-sync-delay",
                "0",
            )
            for port in (7001, 7002)
            for host in self.hosts
        }
        self.run_ok(
            "redis-cli",
            "--cluster",
            "create",
            *(f"{host}:{port}" for host, port in nodes),
            "--cluster-replicas",
            "1",
            "--cluster-yes",
        )

        def primaries():
            return [(each["Address"], each["Port"]) for each in self.services("?passing&tag=primary")]

        def has(count, *flags):
            self.server.ctl(
                "discover", "-service=db", "-check-interval=1s", *flags, f"redis://{self.hosts[0]}:7001"
            )
            return len(self.services("?passing")) == count

        wait_until("one shard", lambda: has(2), STARTUP)
        wait_until("all shards", lambda: has(6, "-all-shards"), STARTUP)
        self.shorten_rules()
        first = primaries()
        self.assertEqual(len(first), 3)
        nodes[first[0]].kill()
        wait_until("the failover", lambda: len(set(primaries()) - {first[0]}) == 3, STARTUP)
        time.sleep(2)
        self.assertNotIn("multiple-primaries", self.client.request("GET", "/v1/alerts?all").body.decode())
        self.assertEqual(self.firing(), [])
        for node in primaries()[:2]:
            nodes[node].kill()
        wait_until("a cluster without a majority to fail", lambda: not self.services("?passing"), STARTUP)

    def test_a_check_that_comes_before_the_sentinel(self):
        host = self.hosts[0]
        self.start(host, 6379, "--save", "", "--protected-mode", "no")
        self.local(self.client, "a", {"Redis": host, "Interval": "1h", "Timeout": "10s"})
        time.sleep(0.5)
        Program(self, self.need("redis-cli"), "-h", host, "subscribe", "__sentinel__:hello")
        self.expect(self.client, "a", "warning", "may demote it", ["failed-primary"])

    def test_a_primary_that_refuses_writes(self):
        host = self.hosts[0]
        self.start(host, 6379, "--save", "", "--protected-mode", "no")
        self.local(self.client, "a", {"Redis": host})
        for setting in ("maxmemory", "min-replicas-to-write"):
            self.expect(self.client, "a", "passing", tags=["primary"])
            self.cli(host, 6379, "config", "set", setting, "1")
            self.expect(self.client, "a", "warning", setting, ["failed-primary"])
            self.cli(host, 6379, "config", "set", setting, "0")


class Mysql(MysqlTest):
    def test_mariadb_with_named_connections_and_default_settings(self):
        first, second = hosts = self.hosts[:2]
        programs = [self.mariadb(host) for host in hosts]

        def follow(host, source):
            self.sql(
                host,
                f"CHANGE MASTER 'main' TO MASTER_HOST='{source}', MASTER_USER='copy', "
                "MASTER_HEARTBEAT_PERIOD=1; START SLAVE 'main'",
            )

        follow(second, first)
        login = {"Username": "konsul", "PasswordFile": self.password}
        for host in hosts:
            self.local(self.client, host, {"MariaDB": host, "MaxLag": "3s", **login}, Address=host)
        self.expect(self.client, second, "passing", "lag 0s", ["replica"])
        self.follows(first)
        os.kill(programs[0].process.pid, signal.SIGSTOP)  # The link stays open, and is silent.
        self.expect(self.client, second, "critical", "s (MaxLag is 3s)", ["replica"])
        os.kill(programs[0].process.pid, signal.SIGCONT)
        self.sql(second, "STOP SLAVE 'main'")  # as for a backup
        self.expect(self.client, second, "critical", "not replicating", ["replica"])
        self.sql(second, "START SLAVE 'main'")
        self.shorten_rules()
        self.sql(first, "SET GLOBAL read_only=1")
        self.expect(self.client, first, "warning", "refuses writes", ["failed-primary"])
        wait_until("the alert", lambda: "no-primary" in self.firing())
        # Each replicates from the other, and only one is writable.
        follow(first, second)
        self.expect(self.client, first, "passing", tags=["replica"])
        self.expect(self.client, second, "passing", tags=["primary"])
        self.sql(second, "SET GLOBAL read_only=0")
        programs[0].kill()
        self.expect(self.client, first, "critical", tags=[])
        time.sleep(2)
        self.assertEqual((self.resolve("primary.db"), self.firing()), ([second], []))

        # A read-only server that is cut off from the others has data of unknown age.
        self.sql(second, "STOP SLAVE 'main'; RESET SLAVE 'main' ALL; SET GLOBAL read_only=1")
        self.expect(self.client, second, "critical", "no replication source", ["replica"])
        wait_until("it to leave DNS", lambda: self.resolve("db") == [])

    def test_a_replication_group_with_the_default_login(self):
        # A member's address for the group must be that of an interface.
        seeds = [f"127.0.0.1:{stubs.free_port('127.0.0.1')}" for _ in self.hosts]
        programs = {}
        for host, seed in zip(self.hosts, seeds, strict=True):
            programs[host] = self.mysql(
                host,
                "--gtid-mode=ON",
                "--enforce-gtid-consistency=ON",
                "--plugin-load-add=group_replication.so",
                "--group-replication-group-name=aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee",
                "--group-replication-start-on-boot=OFF",
                f"--group-replication-local-address={seed}",
                f"--group-replication-group-seeds={','.join(seeds)}",
                "--group-replication-member-expel-timeout=0",
            )
            self.sql(
                host,
                f"SET sql_log_bin=0; CREATE USER konsul IDENTIFIED BY '{PASSWORD}', copy;"
                "GRANT REPLICATION CLIENT, REPLICATION SLAVE ON *.* TO konsul, copy;"
                "GRANT SELECT ON performance_schema.* TO konsul; GRANT CONNECTION_ADMIN ON *.* TO copy",
            )
        first = self.hosts[0]
        self.local(
            self.client, "early", {"MySQL": first, "Username": "konsul", "PasswordFile": self.password}
        )
        self.expect(self.client, "early", "critical", "OFFLINE", [])
        self.client.request("PUT", "/v1/agent/service/deregister/early")
        self.sql(first, "SET GLOBAL group_replication_bootstrap_group=ON")
        for host in self.hosts:
            self.sql(
                host, "START GROUP_REPLICATION USER='copy'; SET GLOBAL group_replication_bootstrap_group=OFF"
            )
        self.discover(
            f"mysql://{self.hosts[2]}",
            "-username=konsul",
            f"-password-file={self.password}",
            "-max-lag=30s",
            members=self.hosts,
        )
        self.follows(first)
        programs.pop(first).kill()
        (second,) = wait_until("a new primary", lambda: set(self.resolve("primary.db")) - {first}, STARTUP)
        self.sql(second, "CREATE DATABASE written")
        del programs[second]
        programs.popitem()[1].kill()
        wait_until("a primary without a majority to fail", lambda: self.resolve("db") == [], STARTUP)

    def test_a_mysql_replica_with_default_settings(self):
        first, second = hosts = self.hosts[:2]
        programs = [self.mysql(host) for host in hosts]
        for host in hosts:
            self.sql(
                host,
                "SET sql_log_bin=0; CREATE USER konsul; GRANT SELECT ON performance_schema.* TO konsul;"
                "GRANT REPLICATION CLIENT, REPLICATION SLAVE ON *.* TO konsul",
            )
        self.sql(
            second,
            f"CHANGE REPLICATION SOURCE TO SOURCE_HOST='{first}', SOURCE_USER='konsul', "
            "SOURCE_HEARTBEAT_PERIOD=1; START REPLICA",
        )
        self.local(self.client, "a", {"MySQL": second, "Username": "konsul", "MaxLag": "3s"})
        self.expect(self.client, "a", "passing", "lag 0s", ["replica"])
        time.sleep(5)
        self.expect(self.client, "a", "passing", "lag 0s")
        os.kill(programs[0].process.pid, signal.SIGSTOP)
        self.expect(self.client, "a", "critical", "s (MaxLag is 3s)", ["replica"])
        programs[0].kill()
        time.sleep(2)
        self.expect(self.client, "a", "critical", tags=["replica"])
        self.sql(second, "STOP REPLICA; SET GLOBAL read_only=0")
        self.expect(self.client, "a", "passing", tags=["primary"])


if __name__ == "__main__":
    unittest.main()
