"""A directory with the packaged programs, the administrator's shell, and the processes started there.

It uses fixed loopback addresses and nftables, so it runs only in a network namespace of its own.
"""

import http.server
import json
import os
import pathlib
import socket
import subprocess
import sys
import threading
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/cluster"))

from harness import DEADLINE, Api  # noqa: E402

DC1, DC2 = ["s1", "s2", "s3"], ["t1", "t2", "t3"]
HOSTS = {name: f"127.0.0.{n}" for n, name in enumerate([*DC1, "a1", *DC2, "shop", "consul", "db1", "db2"], 1)}


def say(*words):
    print(time.strftime("%T"), *words, flush=True)


class Client(Api):
    def __init__(self, name, token):
        super().__init__(HOSTS[name], timeout=15)
        self.token = token

    def request(self, method, target, body=None, headers=None):
        return super().request(method, target, body, {"X-Consul-Token": self.token, **(headers or {})})


class Application(http.server.BaseHTTPRequestHandler):
    """The service `api`, and the receiver of alerts."""

    status = 200
    alerts = []

    def respond(self, status):
        self.send_response(status)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def do_GET(self):
        self.respond(self.status)

    def do_POST(self):
        self.alerts.extend(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["Alerts"])
        self.respond(200)

    def log_message(self, *_):
        pass


class Deployment:
    def __init__(self, home):
        routes = subprocess.check_output(["ip", "route"])
        assert not routes, "run this with `make test-full PHASES=soak`, which creates a network namespace"
        self.home, self.commands, self.processes = home, {}, {}
        self.env = {
            "PATH": f"{home}/root/usr/bin:{os.environ['PATH']}",
            "HOME": str(home),
            **HOSTS,
            **{f"at_{name}": f"-http-addr=http://{host}:8500" for name, host in HOSTS.items()},
        }
        socket.getfqdn = str  # HTTPServer would wait for a resolver that the namespace lacks
        application = http.server.ThreadingHTTPServer(("127.0.0.1", 8080), Application)
        threading.Thread(target=application.serve_forever, daemon=True).start()

    def attempt(self, command):
        return subprocess.run(
            ["bash", "-eo", "pipefail", "-c", command],
            cwd=self.home,
            env=self.env,
            input="",
            capture_output=True,
            text=True,
            timeout=5 * DEADLINE,
            check=False,
        )

    def run(self, script):
        """Each line must succeed. One that starts with `until` is repeated for two minutes."""
        for line in filter(None, map(str.strip, script.splitlines())):
            say("$", line)
            end = time.monotonic() + 2 * DEADLINE
            while (done := self.attempt(line.removeprefix("until "))).returncode:
                assert line.startswith("until ") and time.monotonic() < end, (
                    f"{line}\n{done.stdout}{done.stderr}"
                )
                time.sleep(1)
        return done.stdout.strip()

    def start(self, name, command=None):
        self.commands[name] = command or self.commands[name]
        say("$", self.commands[name], "&")
        with (self.home / f"{name}.log").open("ab") as log:
            self.processes[name] = subprocess.Popen(
                ["bash", "-c", "exec " + self.commands[name]],
                cwd=self.home,
                env=self.env,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
            )

    def stop(self, name):
        self.processes[name].terminate()
        assert self.processes[name].wait(DEADLINE) == 0, name
        del self.processes[name]

    def kill(self, *names):
        for name in names:
            self.processes[name].kill()
        for name in names:
            self.processes.pop(name).wait()

    def client(self, name, token="admin"):
        return Client(name, (self.home / f"{token}.token").read_text().strip())

    def wait_until_healthy(self, servers):
        self.run(
            f'until curl -fsS -H "X-Consul-Token: $(<admin.token)" '
            f"${servers[0]}:8500/v1/operator/autopilot/health"
            " | jq -e '.FailureTolerance == 1'"
        )

    def usage(self, name):
        """Private memory and disk in MiB, and open descriptors."""
        proc = pathlib.Path(f"/proc/{self.processes[name].pid}")
        disk = self.attempt(f"du -sk {name}").stdout.split()
        return {
            "memory": int((proc / "status").read_text().partition("RssAnon:")[2].split()[0]) / 1024,
            "descriptors": len(os.listdir(proc / "fd")),
            "disk": int(disk[0]) / 1024 if disk else 0,
        }
