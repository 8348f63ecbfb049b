"""An HTTPS proxy in front of an agent that logs requests and injects faults."""

import contextlib
import dataclasses
import http.client
import http.server
import select
import socket
import ssl
import threading
import urllib.parse
from typing import Any

PROXY_PORT = 8601


@dataclasses.dataclass
class Rule:
    """`drop` forwards the request and closes; `hang` and `respond` do not forward it."""

    action: str
    agent: int | None = None
    match: str = ""
    count: int | None = None
    status: int = 500
    body: str = ""
    headers: dict[str, str] = dataclasses.field(default_factory=dict)

    def __post_init__(self) -> None:
        if self.action not in ("drop", "hang", "respond"):
            raise ValueError(f"unknown action {self.action!r}")


class Faults:
    """The rules and the request log of all proxies."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.rules: list[Rule] = []
        self.requests: list[dict[str, Any]] = []
        self.healed = threading.Event()

    def record(self, agent: int, request: str, token: str) -> Rule | None:
        """Logs a request and returns the first rule that applies to it."""
        with self.lock:
            self.requests.append({"agent": agent, "request": request, "token": token})
            for rule in self.rules:
                if rule.agent in (None, agent) and rule.match in request and rule.count != 0:
                    if rule.count is not None:
                        rule.count -= 1
                    return rule
        return None

    def heal(self) -> None:
        with self.lock:
            self.rules = []
            self.healed.set()
            self.healed = threading.Event()


class Handler(http.server.BaseHTTPRequestHandler):
    """Keep-alive connections and no access log."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self) -> None:
        with contextlib.suppress(OSError, http.client.HTTPException):
            super().handle()

    def read_body(self) -> bytes:
        return self.rfile.read(int(self.headers.get("Content-Length", 0)))

    def respond(self, status: int, headers: dict[str, str], body: bytes) -> None:
        self.send_response_only(status)
        for name, value in headers.items():
            if name.lower() not in ("content-length", "transfer-encoding", "connection"):
                self.send_header(name, value)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: Any) -> None:
        pass


class Listener(http.server.ThreadingHTTPServer):
    """Serves in a background thread until close()."""

    request_queue_size = 128

    def start(self) -> None:
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def close(self) -> None:
        self.shutdown()
        self.server_close()


class Proxy(Listener):
    def __init__(self, agent: int, host: str, port: int, tls: ssl.SSLContext, faults: Faults) -> None:
        super().__init__((host, PROXY_PORT), ProxyHandler)
        self.agent, self.host, self.port, self.tls, self.faults = agent, host, port, tls, faults
        self.start()

    def get_request(self) -> tuple[socket.socket, Any]:
        connection, address = super().get_request()
        return self.tls.wrap_socket(connection, server_side=True, do_handshake_on_connect=False), address


class ProxyHandler(Handler):
    server: Proxy

    def forward(self) -> None:
        proxy, body = self.server, self.read_body()
        healed = proxy.faults.healed
        request = f"{self.command} {urllib.parse.unquote(self.path)}"
        rule = proxy.faults.record(proxy.agent, request, self.headers.get("X-Consul-Token", ""))
        if rule and rule.action == "respond":
            self.respond(rule.status, rule.headers, rule.body.encode())
            return
        self.close_connection = True
        if rule and rule.action == "hang":
            healed.wait()
            return
        with contextlib.closing(http.client.HTTPConnection(proxy.host, proxy.port)) as upstream:
            upstream.request(self.command, self.path, body, dict(self.headers.items()))
            if upstream.sock not in select.select([upstream.sock, self.connection], [], [])[0]:
                return  # the client has cancelled a blocking query
            response = upstream.getresponse()
            body = response.read()
        if rule is None:
            self.close_connection = False
            self.respond(response.status, dict(response.getheaders()), body)

    do_GET = do_PUT = do_POST = do_DELETE = do_OPTIONS = forward
