"""A real agent under every check type, watches, reloads and connection churn.

The simulator does not run net/reactor. `make test-full` runs this under ASan and TSan.
"""

import concurrent.futures
import json
import os
import pathlib
import signal
import socket
import time
import unittest

from harness import HTTP_PORT, Api, ClusterTest, wait_until
from targets import Targets

SECONDS = float(os.environ.get("KONSUL_STRESS_SECONDS", "5"))


class Stress(ClusterTest):
    def test_the_agent_survives(self):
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
        file = pathlib.Path(self.directory, "checks.json")

        def configure(version):
            """Half of the checks and one watch change with each version."""
            file.with_suffix(".new").write_text(json.dumps({
                "checks": [{"name": f"{name}{n}", "interval": "1s", "notes": str(n % 2 * version), **kind}
                           for name, kind in kinds.items() for n in range(20)],
                "watches": [{"type": "checks", "args": ["true", str(n)]} for n in (-1, version)]}))
            file.with_suffix(".new").replace(file)

        def churn():
            while time.monotonic() < end:
                with socket.create_connection((server.host, HTTP_PORT)) as dropped:
                    dropped.sendall(b"GET /v1/kv/a?index=99999 HTTP/1.1\r\nHost: a\r\n\r\n")
                    api = Api(server.host)
                    self.assertEqual(api.request("GET", "/").status, 200)
                    api.close()
                time.sleep(0.002)

        configure(0)
        server.start([f"-config-file={file}"], env={**os.environ, "DOCKER_HOST": f"tcp://{other}"})
        wait_until("a leader", server.api.leader)
        end = time.monotonic() + SECONDS
        with concurrent.futures.ThreadPoolExecutor() as pool:
            clients = [pool.submit(churn) for _ in range(2)]
            while time.monotonic() < end:
                configure(time.monotonic_ns())
                server.signal(signal.SIGHUP)
                time.sleep(0.4)
            for client in clients:
                client.result()
        wait_until("every check to have its status", lambda: 20 * len(kinds) == sum(
            check["Status"] == ("critical" if name.startswith("bad") else "passing")
            for name, check in server.api.request("GET", "/v1/agent/checks").json().items()))
        self.assertEqual(server.stop(), 0)
        self.assertNotIn("Sanitizer", server.log())


if __name__ == "__main__":
    unittest.main()
