"""Starts real databases and brokers, and registers them with an agent that runs external checks."""

import contextlib
import os
import pathlib
import shutil
import signal
import socket
import subprocess
import time

from clients import HERE
from harness import fresh_subnet, quietly, wait_until
from native import ChecksTest

TOOLS = pathlib.Path(HERE, "../../build/tools").resolve()
PASSWORD = "s3cret =,\u00e9-planted"
STARTUP = 120


class Program:
    """Runs in a session of its own, since some of these programs fork."""

    def __init__(self, test, *command, **popen):
        self.path = pathlib.Path(test.directory, f"{len(test.programs)}.log")
        with self.path.open("wb") as log:
            self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                            start_new_session=True, **{"cwd": test.directory, **popen})
        test.programs.append(self)
        test.addCleanup(self.kill)

    def log(self):
        return self.path.read_text(errors="replace")

    def listening(self, host, port):
        def connects():
            assert self.process.poll() is None, self.log()[-3000:]
            return quietly(lambda: socket.create_connection((host, port), 1).close() is None)
        wait_until(f"{host}:{port}", connects, STARTUP)
        return self

    def kill(self):
        if self.process.returncode is None:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.process.pid, signal.SIGKILL)
            self.process.wait()


class DatabaseTest(ChecksTest):
    def setUp(self):
        super().setUp()
        self.programs = []
        subnet = fresh_subnet()
        self.hosts = [f"{subnet}.{n}" for n in (1, 2, 3)]
        self.password, self.wrong = self.file("password", PASSWORD + "\n"), self.file("wrong", "wrong")
        self.server = self.single(
            "-external-checks=127.0.0.0/8", "-http-max-conns-per-client=0",
            *(f"-check-password-file={file}={subnet}.0/24" for file in (self.password, self.wrong)))
        self.client = self.server.api

    def need(self, program):
        return shutil.which(program, path=f"{TOOLS}/bin:{os.environ['PATH']}:/usr/sbin") or self.skipTest(
            f"{program} is not installed")

    def home(self, name):
        path = pathlib.Path(self.directory, name)
        path.mkdir()
        return path

    def run_ok(self, *command, **options):
        done = subprocess.run(command, capture_output=True, text=True, timeout=STARTUP, check=False,
                              **options)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout.strip()

    def discover(self, url, *flags, members):
        """Until the catalog has exactly these addresses, all passing."""
        def found():
            done = self.server.ctl("discover", "-service=db", "-check-interval=1s", *flags, url)
            return done.returncode == 0 and self.resolve("db") == sorted(members)
        wait_until(f"the members {members}", found, STARTUP)

    def resolve(self, name):
        return sorted(self.run_ok("dig", f"@{self.server.host}", "-p8600", "+short", "+tcp",
                                  f"{name}.service.consul").split())

    def services(self, query=""):
        return [each["Service"] for each in self.instances(self.client, query=query).values()]

    def shorten_rules(self):
        for rule in ("no-primary", "multiple-primaries"):
            reply = self.client.request("PUT", f"/v1/alert/rule/{rule}", '{"For": "1s"}')
            self.assertEqual(reply.status, 200)

    def firing(self):
        """The rules of the critical alerts."""
        return [each["Rule"] for each in self.client.request("GET", "/v1/alerts").json()
                if each["Severity"] == "critical"]

    def follows(self, primary):
        """Call it when `primary` has just become one."""
        began = time.monotonic()
        wait_until("DNS to name the new primary", lambda: self.resolve("primary.db") == [primary])
        self.assert_faster(time.monotonic() - began, 2)

    def refuses_wrong_password(self, check, text):
        self.local(self.client, "wrong", {**check, "PasswordFile": self.wrong, "Interval": "1h"})
        self.expect(self.client, "wrong", "critical", text)
        self.client.request("PUT", "/v1/agent/service/deregister/wrong")
        self.assertNotIn("s3cret", f"{self.instances(self.client)}{self.server.log()}")

    def a_thousand_probes(self, check, program, errors, count=None):
        """`count` returns how many the server has seen; without it, they are counted by time."""
        first = count and count()  # A server listens before it has logged its start.
        before = len(program.log())
        names = [f"probe{n}" for n in range(50)]
        for name in names:
            self.local(self.client, name, check)
        for name in names:
            self.expect(self.client, name, "passing")
        if count:
            wait_until("a thousand probes", lambda: time.sleep(1) or count() > first + 1100, STARTUP)
        else:
            time.sleep(21)
        for name in names:
            self.expect(self.client, name, "passing")
            self.client.request("PUT", f"/v1/agent/service/deregister/{name}")
        time.sleep(1)  # for entries about the closed connections
        self.assertNotRegex(program.log()[before:], errors)


class MysqlTest(DatabaseTest):
    def sql(self, host, text):
        return self.run_ok(self.need("mariadb"), "--no-defaults", "-uroot", "-N",
                           "--default-character-set=utf8mb4", f"-S{self.directory}/{host}.sock", "-e", text)

    def start(self, program, host, *flags):
        return Program(self, program, "--no-defaults", "--user=root", f"--datadir={self.directory}/{host}",
                       f"--socket={self.directory}/{host}.sock", f"--bind-address={host}",
                       f"--report-host={host}", f"--server-id={host.split('.')[3]}", "--log-bin=bin",
                       "--skip-name-resolve", "--character-set-server=utf8mb4", *flags).listening(host, 3306)

    def mariadb(self, host):
        """With the users `konsul` and `copy`."""
        self.run_ok(self.need("mariadb-install-db"), "--no-defaults", f"--datadir={self.home(host)}",
                    "--auth-root-authentication-method=normal", "--skip-test-db", "--innodb-log-file-size=8M")
        program = self.start(self.need("mariadbd"), host, "--innodb-log-file-size=8M")
        self.sql(host, f"SET sql_log_bin=0; CREATE USER konsul IDENTIFIED BY '{PASSWORD}';"
                       "GRANT SLAVE MONITOR, REPLICATION MASTER ADMIN ON *.* TO konsul;"
                       "CREATE USER copy; GRANT REPLICATION SLAVE ON *.* TO copy")
        return program

    def mysql(self, host, *flags):
        program = os.path.realpath(self.need("upstream-mysqld"))  # It finds its plugins from there.
        self.run_ok(program, "--no-defaults", "--initialize-insecure", "--user=root",
                    f"--datadir={self.home(host)}")
        return self.start(program, host, "--mysqlx=OFF", *flags)
