"""A konsul-edge process behind an uplink that a test can cut. Python's standard library only."""

import contextlib
import json
import pathlib
import select
import shlex
import socket
import socketserver
import subprocess
import threading

from federated import Datacenter, FederationTest
from harness import BIN, HTTP_PORT, Server, fresh_subnet, wait_until


def serve(test, server):
    server.daemon_threads = True
    threading.Thread(target=server.serve_forever, args=(0.05,)).start()
    test.addCleanup(server.server_close)
    test.addCleanup(server.shutdown)
    return "http://{}:{}".format(*server.server_address)


class Link(socketserver.ThreadingTCPServer):
    """Relays and counts bytes. `cut` closes connections, and `silent` discards their data for good."""

    def __init__(self, test, *to):
        super().__init__((fresh_subnet() + ".1", 0), None)
        self.to, self.cut, self.silent, self.bytes = to, False, False, 0
        self.break_at = float("inf")  # closes one connection at this value of `bytes`
        self.url = serve(test, self)

    def finish_request(self, near, _):
        dead = False
        with contextlib.suppress(OSError), socket.create_connection(self.to) as far:
            while not self.cut:
                for source in select.select([near, far], [], [], 0.05)[0]:
                    if not (data := source.recv(65536)) or self.cut:
                        return
                    self.bytes += len(data)
                    if self.bytes > self.break_at:
                        self.break_at = float("inf")
                        return
                    if not (dead := dead or self.silent):
                        (far if source is near else near).sendall(data)


class EdgeNode(Server):
    def __init__(self, directory):
        host = fresh_subnet() + ".1"
        super().__init__("edge", host, f"{directory}/{host}", [])
        self.token_file = pathlib.Path(self.directory, "token")
        self.args = [
            f"-data-dir={self.data}",
            f"-http-addr={host}:{HTTP_PORT}",
            f"-dns-addr={host}:8600",
            f"-mqtt-addr={host}:1883",
        ]
        self.http = Datacenter("the edge node", [self], "")

    def start(self, token=None):
        if token:
            self.token_file.write_text(token)
        with open(self.log_path, "ab") as log:
            flags = [*self.args, *[f"-token-file={self.token_file}"] * bool(token)]
            self.process = subprocess.Popen([f"{BIN}/konsul-edge", *flags], stdout=log, stderr=log)
        wait_until("the edge node to listen", lambda: not self.alive() or self.status())
        assert self.alive(), self.log()
        return self

    def restart(self, token=None):
        self.kill()
        return self.start(token)

    def status(self):
        return self.http.get("/v1/edge/status")

    def wait_for(self, **fields):
        wait_for_fields(self.status, fields)


def wait_for_fields(read, fields):
    try:
        wait_until(fields, lambda: fields.items() <= read().items())
    except AssertionError as error:
        raise AssertionError(f"{error}; found {read()}") from None


class EdgeTest(FederationTest):
    """`self.dc` is a cluster with the edge node `shop`, which enroll() starts as `self.edge`."""

    def setUp(self):
        super().setUp()
        self.dc = self.datacenter("dc1")
        self.link = Link(self, self.dc.node.host, HTTP_PORT)
        self.edge = self.machine()
        self.local = self.edge.http
        shop = {"Prefixes": ["shop/"], "SharedPrefixes": ["sales/"], "Services": ["db"], "Heartbeat": "1s"}
        wait_until("the feature level", lambda: self.dc.put("/v1/edge/node/shop", shop))

    def machine(self):
        return self.adopt(EdgeNode(self.directory))

    def cli(self, line):
        done = self.dc.ctl(*shlex.split(line))
        self.assertEqual(done.returncode, 0, f"{line}: {done.stderr}")
        return done.stdout.strip()

    def token(self, flags=""):
        return self.cli(f"edge token shop -server={self.link.url} {flags}")

    def enroll(self, *flags):
        self.edge.args += flags
        self.edge.start(self.token()).wait_for(Synced=True)

    def status(self, path):
        return self.dc.get(f"/v1/edge/{path}")["Status"]

    def wait_for(self, path, **fields):
        wait_for_fields(lambda: self.status(path), fields)

    def wait_for_error(self, text):
        wait_until(f"the error {text}", lambda: text in self.status("node/shop")["Error"])

    def wait_for_sync(self):
        """The second marker arrives after all pages of the first one's sync."""
        for value in (b"1", b"2"):
            self.dc.write("shop/marker", value)
            self.local.wait_for("shop/marker", value)

    def conflicts(self):
        return json.loads(self.cli("edge conflicts -format=json"))

    @contextlib.contextmanager
    def offline(self):
        self.link.cut = True
        self.edge.wait_for(Online=False)
        yield
        self.link.cut = False
        self.edge.wait_for(Online=True)
