"""What the tests with the real Envoy share. `.ci/install-tools clients` installs it."""

import contextlib
import http.server
import json
import shutil
import socket
import ssl
import threading
import unittest
from collections.abc import Callable
from typing import Any

import clients  # noqa: F401  (it extends the path)
from acl_support import Client
from envoy_mesh import APP_PORT, GRPC_PORT, Json, Mesh, Proxy
from federated import FederationTest
from harness import Reply, quietly, wait_until

PORTS = {"grpc": GRPC_PORT}


class Echo(http.server.BaseHTTPRequestHandler):
    """Describes the request. /flaky fails twice out of three times, and /hang never responds."""

    protocol_version = "HTTP/1.1"
    wbufsize = -1
    server: Any

    def do_GET(self) -> None:
        self.server.count += 1
        if self.path == "/hang":
            self.rfile.read(1)
            return
        body = json.dumps({"name": self.server.name, "path": self.path,
                           "headers": {key.lower(): value for key, value in self.headers.items()}}).encode()
        self.send_response(503 if self.path == "/flaky" and self.server.count % 3 else 200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_PUT = do_GET

    def log_message(self, *_: Any) -> None:
        pass


@unittest.skipUnless(shutil.which("envoy"), "envoy is not on PATH")
class EnvoyTest(FederationTest):
    """A test fails if Envoy rejected an update or waited in vain for one, unless it is in `faulty`."""

    def setUp(self) -> None:
        super().setUp()
        self.stack = self.enterContext(contextlib.ExitStack())
        self.meshes: list[Mesh] = []
        self.faulty: list[Proxy] = []

    def tearDown(self) -> None:
        for proxy in (proxy for mesh in self.meshes for proxy in mesh.proxies):
            if log := [line for line in proxy.log.read_text().splitlines() if "downstream conn" not in line]:
                print(f"--- end of the log of {proxy.id}", *log[-5:], sep="\n")
        for proxy in (proxy for mesh in self.meshes for proxy in mesh.proxies if proxy not in self.faulty):
            self.assertEqual(proxy.stats("update_rejected|init_fetch_timeout"), {}, proxy.id)

    def mesh(self, agent: Client) -> Mesh:
        self.meshes.append(Mesh(self.stack, agent))
        return self.meshes[-1]

    def app(self, mesh: Mesh, service_id: str, tls: ssl.SSLContext | None = None, host: str = "") -> int:
        """Starts the instance's application, and returns its port: a free one if there is a `host`."""
        server: Any = http.server.ThreadingHTTPServer(
            (host, 0) if host else (mesh.host(service_id), APP_PORT), Echo)
        server.name, server.count, server.handle_error = service_id, 0, lambda *_: None
        server.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if tls:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.05,)).start()
        self.stack.callback(server.server_close)
        self.stack.callback(server.shutdown)
        return int(server.server_port)

    def service(self, mesh: Mesh, name: str, service_id: str = "", flags: tuple[str, ...] = (),
                token: str = "", **fields: Any) -> Proxy:
        """Registers and starts an application and its sidecar."""
        mesh.register_with_sidecar(name, service_id, **fields)
        self.app(mesh, service_id or name)
        return mesh.envoy(service_id or name, *flags, token=token)

    def reaches(self, name: str, request: Callable[[], Reply]) -> Json:
        """Waits until the instance responds, and returns what it saw."""
        def attempt() -> Any:
            reply = request()
            return reply.status == 200 and reply.json()["name"] == name and reply.json()
        return dict(wait_until(f"a response from {name}", attempt))

    def gets(self, status: int | None, request: Callable[[], Reply]) -> None:
        """Waits for this status; None is a closed connection."""
        wait_until(f"status {status}", lambda: getattr(quietly(request), "status", None) == status)
