"""Stands in for AWS STS, which names every caller the role `Web`, and for OIDC discovery."""

import base64
import http.server
import json
import threading

ROLE = "arn:aws:iam::123456789012:role/Web"
IDENTITY = (b"<GetCallerIdentityResponse><GetCallerIdentityResult><UserId>AROA1:session</UserId>"
            b"<Arn>arn:aws:sts::123456789012:assumed-role/Web/session</Arn>"
            b"</GetCallerIdentityResult></GetCallerIdentityResponse>")
BEARER_TOKEN = json.dumps({name: base64.b64encode(value).decode() for name, value in {
    "iam_request_headers": b"{}", "iam_request_body": b"Action=GetCallerIdentity"}.items()})


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        asked = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.respond(IDENTITY if b"GetCallerIdentity" in asked else b"")

    def do_GET(self):
        """One document serves as the discovery document and as the key set."""
        url = f"http://127.0.0.1:{self.server.server_port}/"
        document = dict.fromkeys(("issuer", "authorization_endpoint", "token_endpoint", "jwks_uri"), url)
        document["keys"] = [{"kty": "RSA", "n": "_" * 344, "e": "AQAB"}]
        self.respond(json.dumps(document).encode())

    def respond(self, body):
        self.send_response(200 if body else 404)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


def start_sts(test):
    """Its port on 127.0.0.1, until the test ends."""
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
    test.addCleanup(server.server_close)
    test.addCleanup(server.shutdown)
    return server.server_port


def aws_method(port):
    url = f"http://127.0.0.1:{port}/"
    return {"Name": "aws", "Type": "aws-iam",
            "Config": {"BoundIAMPrincipalARNs": [ROLE], "STSEndpoint": url, "IAMEndpoint": url}}
