"""What checks and watch handlers call: an HTTP server that also stands in for Docker's API."""

import http.server
import json
import threading
import urllib.parse


class Handler(http.server.BaseHTTPRequestHandler):
    """/status/CODE, /go/CODE?LOCATION, /raw/RESPONSE, and /has/TEXT: 200 if the request has it."""

    def serve(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.requests.append((self.path, self.headers, body))
        path, _, location = self.path.partition("?")
        verb, _, rest = urllib.parse.unquote(path[1:]).partition("/")
        status, reply = 200, b""
        if verb == "raw":
            self.wfile.write(rest.encode())
            return
        if verb in ("status", "go"):
            status = int(rest)
        elif verb == "has" and rest not in f"{self.command} {self.headers}":
            status = 404
        elif verb == "containers":  # the command in container cN exits with N
            status, reply = 201 if rest[0] == "c" else 404, json.dumps({"Id": rest[1]}).encode()
        elif verb == "exec":
            reply = b"\1\0\0\0\0\0\0\2ok" if "start" in rest else b'{"ExitCode":%d}' % int(rest[0])
        self.send_response(status)
        if verb == "go":
            self.send_header("Location", location)
        self.send_header("Content-Length", str(len(reply)))
        self.end_headers()
        self.wfile.write(reply)

    do_GET = do_HEAD = do_POST = serve

    def log_message(self, *_):
        pass


class Targets(http.server.ThreadingHTTPServer):
    request_queue_size = 256

    def __init__(self, test, host="127.0.0.1"):
        super().__init__((host, 0), Handler)
        self.requests = []
        threading.Thread(target=self.serve_forever, args=(0.05,)).start()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)

    def handle_error(self, *_):
        """Checks hang up whenever they like."""
