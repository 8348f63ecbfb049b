"""Servers that stand in for databases and cloud APIs."""

import contextlib
import http.server
import json
import socket
import socketserver
import threading
import urllib.parse


def serve(test, server):
    server.daemon_threads = True
    server.socket.listen(1024)
    threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
    test.addCleanup(server.server_close)
    test.addCleanup(server.shutdown)
    return server


def tcp(test, host, talk):
    """Calls `talk(socket)` for each connection. Returns HOST:PORT."""
    class Handler(socketserver.BaseRequestHandler):
        def handle(self):
            with contextlib.suppress(OSError):
                talk(self.request)
    return f"{host}:{serve(test, socketserver.ThreadingTCPServer((host, 0), Handler)).server_address[1]}"


class Redis:
    """Responds to PING, AUTH and INFO. With `role` None, it closes its connections."""

    def __init__(self, test, host, role="master", password=None):
        self.role, self.lag, self.link, self.password = role, 0, "up", password
        self.connections, self.closed, self.probes, self.passwords = 0, 0, 0, []
        self.peers = []  # listed as its replicas
        self.address = tcp(test, host, self.talk)

    def talk(self, connection):
        self.connections += 1
        lines, admitted = connection.makefile("rb"), self.password is None
        while (head := lines.readline()) and self.role:
            words = [lines.readline() and lines.readline().strip().decode() for _ in range(int(head[1:]))]
            reply = "+PONG"
            if words[0] == "AUTH":
                self.passwords.append(words[-1])
                admitted = words[-1] == self.password
                reply = "+OK" if admitted else "-WRONGPASS invalid password"
            elif not admitted:
                reply = "-NOAUTH Authentication required."
            elif words[0] == "INFO":
                self.probes += 1
                info = (f"role:{self.role}\r\nmaster_link_status:{self.link}\r\n"
                        f"master_last_io_seconds_ago:{self.lag}\r\n")
                info += "".join(f"slave{n}:ip={host},port=1\r\n" for n, host in enumerate(self.peers))
                reply = f"${len(info)}\r\n{info}"
            connection.sendall(reply.encode() + b"\r\n")
        self.closed += 1


class Web:
    """Calls `respond(request)`, which returns a body, or (status, body), or (status, body, headers)."""

    def __init__(self, test, host, respond, tls=None):
        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                url = urllib.parse.urlsplit(self.path)
                self.route, self.query = url.path, dict(urllib.parse.parse_qsl(url.query))
                self.body = self.rfile.read(int(self.headers["Content-Length"] or 0))
                reply = respond(self)
                status, body, headers = (*reply, {})[:3] if isinstance(reply, tuple) else (200, reply, {})
                data = (body if isinstance(body, str) else json.dumps(body)).encode()
                self.send_response(status)
                for name, value in {**headers, "Content-Length": len(data)}.items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(data)
            do_POST = do_GET

            def log_message(self, *_):
                pass

        if host.startswith("/"):
            serve(test, socketserver.ThreadingUnixStreamServer(host, Handler))
            self.url = f"unix://{host}"
            return
        server = socketserver.ThreadingTCPServer((host, 0), Handler)
        if tls:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        self.address = f"{host}:{serve(test, server).server_address[1]}"
        self.url = f"{'https' if tls else 'http'}://{self.address}"


def free_port(host):
    with socket.create_server((host, 0)) as probe:
        return probe.getsockname()[1]
