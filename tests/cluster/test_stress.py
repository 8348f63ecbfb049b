"""A real agent under every check type, watches, reloads and connection churn, with mutual TLS, ACLs
and the audit log.

The simulator does not run net/reactor. `make test-full` runs this under ASan and TSan.
"""

import concurrent.futures
import contextlib
import itertools
import json
import os
import pathlib
import signal
import socket
import time
import unittest

from harness import HTTP_PORT, Api, wait_until
from secured import (DENY, HTTPS_PORT, MANAGEMENT, VERIFY, Authority, Client, SecuredTest, connect, context,
                     read)
from targets import Targets

SECONDS = float(os.environ.get("KONSUL_STRESS_SECONDS", "5"))


class Stress(SecuredTest):
    def test_the_agent_survives(self):
        self.survive(io_threads=0)

    def test_it_survives_with_every_socket_call_on_io_threads(self):
        self.survive(io_threads=2)

    def survive(self, io_threads):
        server = self.single("-enable-local-script-checks", "-http-max-conns-per-client=0", start=False)
        own, other = server.http_address(), f"localhost:{Targets(self).server_port}"
        kinds = {
            "script": {"args": ["true"]}, "http": {"http": f"http://{own}/"}, "tcp": {"tcp": own},
            "docker": {"args": ["true"], "docker_container_id": "c0"},
            "redirect": {"http": f"http://{other}/go/302?/"},
            "udp": {"udp": f"{server.host}:8600", "timeout": "100ms"},
            "bad-script": {"args": ["sleep", "9"], "timeout": "50ms"}, "bad-grpc": {"grpc": own},
            "bad-udp": {"udp": "localhost:1"}, "bad-tls": {"http": f"https://{own}/"},
            "bad-h2ping": {"h2ping": own}, "bad-alias": {"alias_service": "missing"},
            "bad-ttl": {"ttl": "1s", "interval": None},
        }
        file, audit = pathlib.Path(self.directory, "checks.json"), pathlib.Path(self.directory, "audit")
        authority = Authority(self.directory)
        pairs = itertools.cycle([authority.issue("server", server.host) for _ in range(2)])
        tls = context(authority.file, pair=authority.issue("cli"))
        blocking = (f"GET /v1/kv/a?index=99999 HTTP/1.1\r\nHost: a\r\n"
                    f"X-Consul-Token: {MANAGEMENT}\r\n\r\n").encode()

        def configure(version):
            """The certificate, half of the checks and one watch change with each version."""
            file.with_suffix(".new").write_text(json.dumps({
                **authority.files(next(pairs)), **VERIFY, "ports": {"https": HTTPS_PORT}, "acl": DENY,
                "audit": {"path": f"{audit}/audit.json", "hash_chain": True, "rotate_bytes": 50_000},
                "checks": [{"name": f"{name}{n}", "interval": "1s", "notes": str(n % 2 * version),
                            "token": MANAGEMENT, **kind}
                           for name, kind in kinds.items() for n in range(20)],
                "watches": [{"type": "checks", "token": MANAGEMENT, "args": ["true", str(n)]}
                            for n in (-1, version)]}))
            file.with_suffix(".new").replace(file)

        def churn():
            while time.monotonic() < end:
                with socket.create_connection((server.host, HTTP_PORT)) as dropped:
                    dropped.sendall(blocking)
                    api = Api(server.host)
                    self.assertEqual(api.request("GET", "/").status, 200)
                    api.close()
                time.sleep(0.002)

        def churn_tls():
            """Connections end at each stage of TLS, and a token is revoked under its stream."""
            no_certificate = context(authority.file)
            while time.monotonic() < end:
                with socket.create_connection((server.host, HTTPS_PORT)) as unfinished:
                    unfinished.sendall(b"\x16\x03\x01\x02\x00\x01")
                with self.assertRaises(OSError), connect(server.host, no_certificate) as refused:
                    refused.sendall(blocking)
                    refused.recv(1)
                with (connect(server.host, tls) as dropped,
                      contextlib.closing(Client(server.host, tls, MANAGEMENT)) as api,
                      contextlib.closing(api.open()) as stream):
                    dropped.sendall(blocking)
                    token = api.call("PUT", "/v1/acl/token", {"Policies": [{"Name": "app"}]})
                    header = {"X-Consul-Token": token["SecretID"]}
                    stream.request("GET", "/v1/stream?prefix=app/", headers=header)
                    events = stream.getresponse()
                    self.assertEqual(api.request("PUT", "/v1/kv/app/a", b"1", header).status, 200)
                    api.call("DELETE", f"/v1/acl/token/{token['AccessorID']}")
                    self.assertEqual(api.request("PUT", "/v1/kv/app/a", b"1", header).status, 403)
                    self.assertIn(b"event: access-changed", events.read())
                time.sleep(0.002)

        configure(0)
        server.start([f"-config-file={file}", f"-io-threads={io_threads}"],
                     env={**os.environ, "DOCKER_HOST": f"tcp://{other}", "KONSUL_TEST_IO_ALWAYS": "1"})
        wait_until("a leader", server.api.leader)
        admin = self.api(server, token=MANAGEMENT)
        wait_until("ACLs", lambda: admin.create_token("app", 'key_prefix "app/" { policy = "write" }'))
        end = time.monotonic() + SECONDS
        with concurrent.futures.ThreadPoolExecutor() as pool:
            clients = [pool.submit(each) for each in (churn, churn, churn_tls, churn_tls)]
            while time.monotonic() < end:
                configure(time.monotonic_ns())
                server.signal(signal.SIGHUP)
                time.sleep(0.4)
            for client in clients:
                client.result()
        wait_until("every check to have its status", lambda: 20 * len(kinds) == sum(
            check["Status"] == ("critical" if name.startswith("bad") else "passing")
            for name, check in admin.request("GET", "/v1/agent/checks").json().items()))
        names = [read(each) for each in pathlib.Path(f"/proc/{server.process.pid}/task").glob("*/comm")]
        self.assertEqual([names.count("konsul-io\n"), names.count("konsul-tls\n")], [io_threads] * 2)
        code = server.stop()
        self.assertNotIn("Sanitizer", server.log())  # first, because it prints the whole report
        self.assertEqual(code, 0)
        verified = server.ctl("audit", "verify", str(audit))
        self.assertEqual(verified.returncode, 0, verified)
        logged = "".join(read(each) for each in audit.iterdir())
        self.assertIn('"result":"denied"', logged)
        self.assertNotIn(MANAGEMENT, logged + server.log())


if __name__ == "__main__":
    unittest.main()
