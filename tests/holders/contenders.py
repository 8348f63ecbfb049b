"""Unmodified programs that contend for a lock, with their default timing.

Each class starts one contender for the lock `name`, which uses the HTTP API of `node`. `samples()`
returns its record so far. The caller enters the node's zone first, and closes the zone to end the
contender's processes.
"""

import json
import os
import pathlib
import subprocess
import sys
import threading
import time

import psycopg2
from harness import Api, Server, quietly, wait_until
from tenures import Sample

sys.path.insert(0, str(pathlib.Path(__file__).parents[1] / "clients"))

from test_patroni import Database  # noqa: E402  (the path comes first)

PROBE_INTERVAL = 0.1
# A holder that has not been seen acting for this many seconds counts as stopped.
LONGEST_GAP = 5


class Contender(Server):
    def __init__(self, node):
        kind = type(self).__name__
        super().__init__(f"{kind}@{node.name}", node.host, f"{node.directory}/{kind}", [])
        self.node = node

    def run(self, *command):
        with open(self.log_path, "ab") as log:
            self.process = subprocess.Popen(
                command, cwd=self.directory, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                env={"PATH": os.environ["PATH"], "HOME": self.directory, "CHECKPOINT_DISABLE": "1",
                     "CONSUL_HTTP_ADDR": self.node.http_address()})

    def prepare(self, holder):
        """Completes the start, outside the zone. `holder` is the first contender, possibly this one."""

    def is_ready(self):
        """Whether it could take over, given that it has a session."""
        return True

    def is_acting(self):
        """A Vault that steps down without a quorum stops responding, so an old sample does not count."""
        return any(one.acting and one.end > time.monotonic() - LONGEST_GAP for one in self.samples()[-1:])

    def stop_recording(self):
        pass


class Job(Contender):
    """Writes its own record, and is restarted when it exits, as under a supervisor."""

    COMMAND = None

    def __init__(self, node, name):
        super().__init__(node)
        self.record = pathlib.Path(self.directory, "record")
        self.record.touch()
        self.run("sh", "-c", f"while :; do {self.COMMAND.format(name)}; sleep 1; done")

    def samples(self):
        complete_lines = self.record.read_text().split("\n")[:-1]
        return [Sample(float(at), float(at), acting == "1") for at, acting in map(str.split, complete_lines)]


class GoLock(Job):
    COMMAND = "lock-holder lock {} >>record"


class GoSemaphore(Job):
    COMMAND = "lock-holder semaphore {} >>record"


class ConsulLock(Job):
    COMMAND = "consul lock -verbose {} 'exec lock-holder job >>record'"


class Probed(Contender):
    """Recorded by a client that calls `probe()`: True if it acts, False if not, None without a response."""

    def start_recording(self):
        self.record, self.finished = [], threading.Event()
        self.thread = threading.Thread(target=self.keep_probing, daemon=True)
        self.thread.start()

    def keep_probing(self):
        while not self.finished.wait(PROBE_INTERVAL):
            begin = time.monotonic()
            acting = self.probe()
            if acting is not None:
                self.record.append(Sample(begin, time.monotonic(), acting))

    def stop_recording(self):
        self.finished.set()

    def samples(self):
        return list(self.record)


class Vault(Probed):
    """Acts while it reports itself as active, which is how load balancers find it."""

    def __init__(self, node, name):
        super().__init__(node)
        self.api, self.health = Api(self.host, 8200), Api(self.host, 8200, timeout=2)
        pathlib.Path(self.directory, "vault.json").write_text(json.dumps({
            "storage": {"consul": {"address": node.http_address(), "path": name, "service": name}},
            "listener": {"tcp": {"address": f"{self.host}:8200", "tls_disable": True}},
            "api_addr": f"http://{self.host}:8200", "disable_mlock": True}))
        self.run("vault", "server", "-config=vault.json")
        self.start_recording()

    def prepare(self, holder):
        wait_until(f"{self.name} to listen", lambda: self.api.request("GET", "/v1/sys/init").status == 200)
        if holder is self:
            shares = json.dumps({"secret_shares": 1, "secret_threshold": 1})
            self.key = self.api.request("PUT", "/v1/sys/init", shares).json()["keys"][0]
        self.api.request("PUT", "/v1/sys/unseal", json.dumps({"key": holder.key}))

    def probe(self):
        reply = quietly(lambda: self.health.request("GET", "/v1/sys/health"))
        return reply and reply.status == 200


class Patroni(Probed):
    """Acts while its PostgreSQL commits writes."""

    def __init__(self, node, name):
        super().__init__(node)
        self.database, self.connection = Database(node), None
        file = pathlib.Path(self.database.settings)
        settings = json.loads(file.read_text().replace("127.0.0.0/8", "10.9.0.0/16"))
        settings["scope"] = name
        # The default timing, and asynchronous replication: a primary that is cut off can still commit.
        settings["bootstrap"]["dcs"] = {}
        file.write_text(json.dumps(settings))
        self.process, self.log_path = self.database.start().process, self.database.log_path
        self.start_recording()

    def is_ready(self):
        return self.database.status().get("state") == "running"

    def probe(self):
        try:
            if not self.connection or self.connection.closed:
                self.connection = psycopg2.connect(host=self.host, user="postgres", connect_timeout=5)
                self.connection.autocommit = True
            self.connection.cursor().execute("CREATE TABLE IF NOT EXISTS t (); INSERT INTO t DEFAULT VALUES")
        except psycopg2.Error:
            return False
        return True


KINDS = (GoLock, GoSemaphore, ConsulLock, Vault, Patroni)
