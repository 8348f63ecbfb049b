"""A mock OpenID Connect provider and a mock of GitHub, on one loopback port."""

import base64
import hashlib
import http.server
import json
import secrets
import threading
import urllib.parse
from collections.abc import Callable
from typing import Any

from acl_support import base64url
from test_acl_login import Key

CLIENT, SECRET = "konsul", "s3cret +/:%&"
Fields = dict[str, Any]


def query_of(url: str) -> dict[str, str]:
    return dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(url).query))


class Handler(http.server.BaseHTTPRequestHandler):
    server: Provider

    def do_GET(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        path = urllib.parse.urlsplit(self.path).path
        self.server.paths.append(path)
        status, document = self.server.failures.get(path) or self.server.respond(
            path, query_of(f"?{body}" if body else self.path), self.headers.get("Authorization", ""))
        if "User-Agent" not in self.headers and self.server.firewall:
            status = 403
        text = json.dumps(document).encode()
        self.send_response(status)
        if status == 302:
            self.send_header("Location", document)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    do_POST = do_GET

    def log_message(self, *_: object) -> None:
        pass


class Provider(http.server.ThreadingHTTPServer):
    """Signs in `alice` without asking. Tests change the attributes."""

    def __init__(self, host: str, key: Key) -> None:
        super().__init__((host, 0), Handler)
        self.url = f"http://{host}:{self.server_port}"
        self.key, self.published = key, [key]
        self.claims: Fields = {"groups": ["dev"]}  # of ID tokens; None omits one
        self.user_info: Fields = {"sub": "alice"}
        self.edit_token: Callable[[str], str | None] = str
        self.failures: dict[str, tuple[int, Any]] = {}  # by path
        self.reusable_codes = False
        self.offline = True  # whether it issues refresh tokens
        self.codes: dict[str, Fields] = {}
        self.refresh_tokens: set[str] = set()  # each works once
        self.access_tokens: set[str] = set()
        self.login, self.organizations, self.teams = "Alice", ["Acme"], [("Acme", "dev")]
        self.parents: dict[str, str] = {}  # of teams
        self.application_keys: list[Key] = []  # listed only with ?appid=
        self.firewall = False
        self.paths: list[str] = []
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def stop(self) -> None:
        self.shutdown()
        self.server_close()

    def authorize(self, request: Fields) -> str:
        assert (request["client_id"], request["code_challenge_method"]) == (CLIENT, "S256"), request
        code = secrets.token_hex(8) + "/+="
        self.codes[code] = request
        return code

    def respond(self, path: str, form: Fields, authorization: str) -> tuple[int, Any]:
        if path == "/.well-known/openid-configuration":
            return 200, {"issuer": self.url, "jwks_uri": f"{self.url}/keys?{urllib.parse.urlencode(form)}",
                         "authorization_endpoint": f"{self.url}/authorize?tenant=1",
                         "token_endpoint": f"{self.url}/token", "userinfo_endpoint": f"{self.url}/userinfo"}
        if path == "/keys":
            keys = self.application_keys if form.get("appid") == CLIENT else self.published
            return 200, {"keys": [key.jwk() for key in keys]}
        if path.endswith("/authorize"):
            return 302, form["redirect_uri"] + "?" + urllib.parse.urlencode(
                {"code": self.authorize(form), "state": form["state"]})
        if path == "/token":
            pair = base64.b64decode(authorization.removeprefix("Basic ")).decode().split(":")
            if [urllib.parse.unquote_plus(each) for each in pair] != [CLIENT, SECRET]:
                return 401, {"error": "invalid_client"}
            return self.grant(form, (400, {"error": "invalid_grant"}))
        if path == "/login/oauth/access_token":
            if (form["client_id"], form["client_secret"]) != (CLIENT, SECRET):
                return 200, {"error": "incorrect_client_credentials"}
            error = "bad_verification_code" if "code" in form else "bad_refresh_token"
            return self.grant(form, (200, {"error": error}))
        if authorization.removeprefix("Bearer ") not in self.access_tokens:
            return 401, {}
        if path.startswith("/api/v3/orgs/acme/teams/"):
            return 200, self.team("Acme", path.rpartition("/")[2])
        size, page = int(form.get("per_page", 30)), int(form.get("page", 1))
        part = slice(size * (page - 1), size * page)
        return 200, {
            "/userinfo": self.user_info,
            "/api/v3/user": {"id": 583231, "login": self.login},
            "/api/v3/user/orgs": [{"login": name} for name in self.organizations[part]],
            "/api/v3/user/teams": [self.team(*each) for each in self.teams[part]]}[path]

    def team(self, owner: str, slug: str) -> Fields:
        parent = self.parents.get(slug)
        return {"organization": {"login": owner}, "slug": slug, "parent": parent and {"slug": parent}}

    def grant(self, form: Fields, refusal: tuple[int, Any]) -> tuple[int, Any]:
        request: Fields = {}
        if form["grant_type"] == "refresh_token":
            if form["refresh_token"] not in self.refresh_tokens:
                return refusal
            self.refresh_tokens.remove(form["refresh_token"])
        else:
            request = (self.codes.get if self.reusable_codes else self.codes.pop)(form["code"], {})
            challenge = base64url(hashlib.sha256(form["code_verifier"].encode()).digest())
            if (request.get("code_challenge"), request.get("redirect_uri")) != (
                    challenge, form["redirect_uri"]):
                return refusal
        access, refresh = secrets.token_hex(8), secrets.token_hex(8)
        self.access_tokens.add(access)
        self.refresh_tokens.add(refresh)
        claims = {"iss": self.url, "aud": CLIENT, "sub": "alice", "nonce": request.get("nonce"),
                  **self.claims}
        ignores_scope = "offline_access" in request.get("scope", "") and request.get("prompt") != "consent"
        offline = self.offline and not ignores_scope
        return 200, {"access_token": access, "refresh_token": refresh if offline else None,
                     "id_token": self.edit_token(self.key.sign(**claims))}
