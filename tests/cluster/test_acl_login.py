"""Logins with JWTs that the openssl program signs, and with a mock of the Kubernetes API server."""

import base64
import hashlib
import hmac
import http.server
import json
import pathlib
import ssl
import subprocess
import threading
import time
import unittest

from acl_support import ROOT, AclTest, Client, base64url, rules, unsigned_jwt
from harness import wait_until
from mock_aws import BEARER_TOKEN, aws_method, start_sts

ISSUER = "https://issuer.invalid"
REVIEWER = "reviewer-credential"


def openssl(*args, stdin=None):
    return subprocess.run(("openssl", *args), input=stdin, check=True, capture_output=True).stdout


class Key:
    """An RSA, EC (P-256), Ed25519 or Ed448 key."""

    def __init__(self, directory, name, kind):
        self.path, self.name, self.kind = f"{directory}/{name}.pem", name, kind
        option = {"RSA": "rsa_keygen_bits:2048", "EC": "ec_paramgen_curve:P-256"}.get(kind)
        openssl("genpkey", "-algorithm", kind, *(("-pkeyopt", option) if option else ()), "-out", self.path)
        self.public = openssl("pkey", "-in", self.path, "-pubout").decode()

    def jwk(self):
        der = base64.b64decode("".join(self.public.splitlines()[1:-1]))
        if self.kind == "RSA":  # ends with the modulus and the exponent 65537
            return {"kty": "RSA", "kid": self.name, "n": base64url(der[-261:-5]), "e": "AQAB"}
        if self.kind != "EC":
            return {"kty": "OKP", "kid": self.name, "crv": self.kind, "x": base64url(der[12:])}
        return {"kty": "EC", "kid": self.name, "crv": "P-256",
                "x": base64url(der[-64:-32]), "y": base64url(der[-32:])}

    def sign(self, algorithm=None, header=(), **claims):
        """A claim that is None is left out."""
        now = int(time.time())
        claims = {"iss": ISSUER, "aud": "konsul", "sub": "Web", "iat": now, "exp": now + 3600, **claims}
        algorithm = algorithm or {"RSA": "RS256", "EC": "ES256"}.get(self.kind, "EdDSA")
        text = unsigned_jwt({name: value for name, value in claims.items() if value is not None},
                            algorithm, **{"kid": self.name, **dict(header)})
        if self.kind.startswith("Ed"):  # which cannot sign a pipe
            pathlib.Path(f"{self.path}.in").write_text(text)
            return text + "." + base64url(
                openssl("pkeyutl", "-sign", "-rawin", "-inkey", self.path, "-in", f"{self.path}.in"))
        padding = ("-sigopt", "rsa_padding_mode:pss", "-sigopt", "rsa_pss_saltlen:digest")
        signature = openssl("dgst", f"-sha{algorithm[2:]}", "-sign", self.path,
                            *(padding if algorithm.startswith("PS") else ()), stdin=text.encode())
        if self.kind == "EC":  # from two DER integers to r || s
            end = 4 + signature[3]
            signature = b"".join(int.from_bytes(number).to_bytes(32)
                                 for number in (signature[4:end], signature[end + 2:]))
        return f"{text}.{base64url(signature)}"


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.requests.append((self.path, self.headers["Authorization"]))
        document = self.server.documents.get(self.path)
        if callable(document):
            document = document(json.loads(body))
        text = json.dumps(document).encode()
        self.send_response(404 if document is None else 201 if body else 200)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    do_POST = do_GET

    def log_message(self, *_):
        pass


class LoginTest(AclTest):
    def setUp(self):
        super().setUp()
        self.server = self.secured(log_level="trace", audit={"path": f"{self.directory}/audit.json"})

    def certificate(self, name):
        path = f"{self.directory}/{name}"
        openssl("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                "-subj", f"/CN={name}", "-addext", f"subjectAltName=IP:{self.server.host}",
                "-keyout", f"{path}.key", "-out", f"{path}.crt")
        return path

    def provider(self):
        """An HTTPS server for its `documents`, {path: JSON value or function of the request's}."""
        path = self.certificate("provider")
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(f"{path}.crt", f"{path}.key")
        mock = http.server.ThreadingHTTPServer((self.server.host, 0), Handler)
        mock.socket = context.wrap_socket(mock.socket, server_side=True)
        mock.documents, mock.requests = {}, []
        mock.url = f"https://{self.server.host}:{mock.server_port}"
        mock.ca = pathlib.Path(f"{path}.crt").read_text()
        threading.Thread(target=mock.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(mock.server_close)
        self.addCleanup(mock.shutdown)
        return mock

    def other_ca(self):
        return pathlib.Path(self.certificate("other") + ".crt").read_text()

    def bind(self, kind, name, selector="", **fields):
        return self.root.put("/v1/acl/binding-rule", {
            "AuthMethod": "m", "BindType": kind, "BindName": name, "Selector": selector, **fields})

    def attempt(self, bearer, node=None):
        return Client(node or self.server).request(
            "POST", "/v1/acl/login", {"AuthMethod": "m", "BearerToken": bearer})

    def login(self, bearer, node=None):
        reply = self.attempt(bearer, node)
        self.assertEqual(reply.status, 200, reply.body)
        return reply.json()

    def assert_refused(self, bearer, why=None, statuses=(403,)):
        before = self.root.get("/v1/acl/tokens?authmethod=m")
        reply = self.attempt(bearer)
        self.assertIn(reply.status, statuses, (why, reply.body))
        self.assertEqual(self.root.get("/v1/acl/tokens?authmethod=m"), before, why)
        if len(bearer) > 20:
            self.assertNotIn(bearer, reply.body.decode() + self.server.log(), why)


class Jwt(LoginTest):
    def key(self, name, kind="EC"):
        return Key(self.directory, name, kind)

    def method(self, fields=(), **config):
        self.root.put("/v1/acl/auth-method", {"Name": "m", "Type": "jwt", **dict(fields), "Config": {
            "BoundAudiences": ["konsul"], "JWTSupportedAlgs": ["RS256", "PS384", "ES256"],
            "ClaimMappings": {"sub": "name", "/org/team": "team"},
            "ListClaimMappings": {"groups": "groups"}, **config}})

    def test_eddsa(self):
        small, large = self.key("small", "Ed25519"), self.key("large", "Ed448")
        provider, foreign = self.provider(), self.key("foreign", "Ed25519")
        unusable = [{**foreign.jwk(), **each} for each in (
            {"crv": "X25519"}, {"crv": "Ed448"}, {"crv": None}, {"kty": "EC"}, {"x": ""}, {"x": 1})]
        provider.documents["/keys"] = {"keys": [*unusable, small.jwk(), large.jwk()]}
        self.method(JWTValidationPubKeys=[small.public])
        self.bind("service", "web")
        self.assert_refused(small.sign(), "unlisted algorithm")
        for keys in ({"JWTValidationPubKeys": [self.key("ec").public, small.public, large.public]},
                     {"JWKSURL": f"{provider.url}/keys", "JWKSCACert": provider.ca}):
            self.method(JWTSupportedAlgs=["EdDSA", "ES256"], **keys)
            good = small.sign()
            self.login(good)
            self.login(large.sign())
            for bearer in (foreign.sign(), small.sign("ES256"), good[:-4],
                           small.sign(sub="db").rpartition(".")[0] + good[good.rindex("."):]):
                self.assert_refused(bearer)

    def test_static_keys(self):
        rsa, ec, foreign = self.key("rsa", "RSA"), self.key("ec"), self.key("foreign")
        self.method(JWTValidationPubKeys=[rsa.public, ec.public], BoundIssuer=ISSUER)
        self.bind("service", "${value.name}")
        for bearer in (rsa.sign(), rsa.sign("PS384"), ec.sign(), ec.sign(aud=["other", "konsul"])):
            token = self.login(bearer)
            self.assertEqual((token["AuthMethod"], token["Local"], token["ServiceIdentities"]),
                             ("m", True, [{"ServiceName": "web"}]))
        now, good = int(time.time()), ec.sign()
        claims = {"iss": ISSUER, "aud": "konsul", "sub": "web", "exp": now + 3600}
        symmetric = unsigned_jwt(claims, "HS256")
        for why, bearer in {
                "audience": ec.sign(aud="other"), "no audience": ec.sign(aud=None),
                "issuer": ec.sign(iss=ISSUER + "x"), "no issuer": ec.sign(iss=None),
                "expired": ec.sign(iat=now - 7200, exp=now - 3600), "not yet valid": ec.sign(nbf=now + 1800),
                "no times": ec.sign(iat=None, exp=None), "expiry as text": ec.sign(exp="never"),
                "foreign key": foreign.sign(), "embedded key": foreign.sign(header={"jwk": foreign.jwk()}),
                "unlisted algorithm": rsa.sign("RS512"), "none": unsigned_jwt(claims, "none") + ".",
                "HS256 with the public key": symmetric + "." + base64url(
                    hmac.digest(rsa.public.encode(), symmetric.encode(), hashlib.sha256)),
                "other claims": ec.sign(sub="db").rpartition(".")[0] + "." + good.rpartition(".")[2],
                "zero signature": good.rpartition(".")[0] + "." + base64url(bytes(64)),
                "no signature": good.rpartition(".")[0] + ".", "truncated": good[:-8],
                "empty": "", "no JWT": "a.b.c"}.items():
            self.assert_refused(bearer, why)

    def test_selectors_ask_whether_a_claim_is_present(self):
        key = self.key("ec")
        self.method(JWTValidationPubKeys=[key.public])
        self.bind("service", "with", '"team" in value')
        self.bind("service", "without", '"team" not in value')
        self.assertEqual([self.login(key.sign(org=org))["ServiceIdentities"] for org in ({"team": "a"}, {})],
                         [[{"ServiceName": "with"}], [{"ServiceName": "without"}]])

    def test_bad_methods_are_refused(self):
        key = self.key("ec")
        for config in ({}, {"JWTValidationPubKeys": ["no PEM"]},
                       {"JWTValidationPubKeys": [key.public], "JWTSupportedAlgs": ["none"]},
                       {"JWTValidationPubKeys": [key.public], "JWTSupportedAlgs": ["HS256"]},
                       {"JWTValidationPubKeys": [key.public], "BoundAudience": ["misspelled"]}):
            self.assertGreaterEqual(self.root.status(
                "PUT", "/v1/acl/auth-method", {"Name": "m", "Type": "jwt", "Config": config}), 400, config)
        self.assertEqual(self.root.get("/v1/acl/auth-methods"), [])

    def test_jwks_with_rotation(self):
        old, new, mock = self.key("old", "RSA"), self.key("new"), self.provider()
        mock.documents["/keys"] = {"keys": [old.jwk()]}
        self.method(JWKSURL=f"{mock.url}/keys", JWKSCACert=mock.ca)
        self.bind("service", "web")
        self.login(old.sign())
        fetched = len(mock.requests)
        self.login(old.sign())
        self.assertEqual(len(mock.requests), fetched, "known keys are cached")
        self.assert_refused(new.sign())
        mock.documents["/keys"] = {"keys": [new.jwk()]}
        self.login(new.sign())
        self.assert_refused(old.sign())
        mock.documents.clear()
        self.login(new.sign())
        self.assert_refused(old.sign(), "the provider fails", (500, 503))
        mock.documents["/keys"] = {"keys": [new.jwk()]}
        self.method(JWKSURL=f"{mock.url}/keys", JWKSCACert=self.other_ca())
        self.assert_refused(new.sign(), "untrusted provider", (500, 503))

    def test_oidc_discovery(self):
        key, mock = self.key("ec"), self.provider()
        discovery = {"issuer": mock.url, "jwks_uri": f"{mock.url}/keys"}
        mock.documents |= {"/.well-known/openid-configuration": discovery, "/keys": {"keys": [key.jwk()]}}
        self.method(OIDCDiscoveryURL=mock.url, OIDCDiscoveryCACert=mock.ca)
        self.bind("service", "web")
        self.login(key.sign(iss=mock.url))
        self.assert_refused(key.sign(), "not the discovered issuer")
        discovery["issuer"] = ISSUER
        self.method(OIDCDiscoveryURL=mock.url + "/", OIDCDiscoveryCACert=mock.ca)
        self.assert_refused(key.sign(), "the document is another issuer's", (500, 503))

    def test_binding_rules(self):
        key = self.key("ec")
        self.method(JWTValidationPubKeys=[key.public])
        self.assert_refused(key.sign(), "no rule")
        policy = self.root.policy(rules(key_prefix={"blue/": "write"}), "team-blue")
        self.root.put("/v1/acl/role", {"Name": "ops", "Policies": [
            {"ID": self.root.policy(rules(operator="read"))["ID"]}]})
        self.bind("policy", "team-${value.team}")
        self.bind("role", "ops", "ops in list.groups and value.team != red")
        self.bind("node", "${value.name}", "nodes in list.groups")
        self.bind("templated-policy", "builtin/service", 'value.team matches "^svc"',
                  BindVars={"Name": "${value.name}"})

        def rights(**claims):
            client = Client(self.server, self.login(key.sign(**claims))["SecretID"])
            return [client.status(*request) == 200 for request in (
                ("PUT", "/v1/kv/blue/a"), ("GET", "/v1/operator/raft/configuration"),
                ("PUT", "/v1/catalog/register", {"Node": "web", "Address": "127.0.0.9"}),
                ("PUT", "/v1/agent/service/register", {"Name": "web"}))]
        self.assertEqual(rights(org={"team": "blue"}), [True, False, False, False])
        self.assertEqual(rights(groups=["dev", "ops"]), [False, True, False, False])
        self.assertEqual(rights(groups="nodes"), [False, False, True, False])
        self.assertEqual(rights(org={"team": "svc1"}), [False, False, False, True])
        self.assert_refused(key.sign(org={"team": "red"}, groups=["ops"]))
        self.assert_refused(key.sign(groups=["devops"]))
        for name in ('a" { policy = "read" } acl = "write" node "b', "*", ""):
            for claims in ({"groups": ["nodes"]}, {"org": {"team": "svc"}}):
                self.assert_refused(key.sign(sub=name, **claims), name, (403, 500))
        self.root.call("DELETE", f"/v1/acl/policy/{policy['ID']}")
        self.assert_refused(key.sign(org={"team": "blue"}))
        for rule in ({"Selector": "other.team == a"}, {"BindName": "${value.unmapped}"}):
            self.assertGreaterEqual(self.root.status("PUT", "/v1/acl/binding-rule", {
                "AuthMethod": "m", "BindType": "service", "BindName": "a", **rule}), 400, rule)

    def test_login_and_logout_commands_on_a_client_agent(self):
        key, agent = self.key("ec"), self.secured_agent()
        self.method(JWTValidationPubKeys=[key.public])
        self.bind("service", "web")
        sink, bearer = pathlib.Path(self.directory, "sink"), key.sign()
        flags = ("-method=m", f"-token-sink-file={sink}", "-meta=pod=a")
        failed = Client(agent).ctl("login", *flags, "-bearer-token-file=" + self.file("jwt", bearer[:-8]))
        self.assertEqual((failed.returncode, sink.exists()), (1, False))
        self.succeeds(Client(agent), "login", *flags, "-bearer-token-file=" + self.file("jwt", bearer + "\n"))
        self.assertEqual(sink.stat().st_mode & 0o777, 0o600)
        client = Client(agent, sink.read_text())
        token = client.get("/v1/acl/token/self")
        self.assertEqual(token["Description"], 'token created via login: {"pod":"a"}')
        client.put("/v1/agent/service/register", {"Name": "web"})
        self.succeeds(client, "logout")
        self.assert_denied(client.request("GET", "/v1/acl/token/self"), "ACL not found")
        self.assertEqual(client.ctl("logout").returncode, 1)
        self.assertEqual(Client(agent, ROOT).ctl("logout").returncode, 1)
        self.server.stop()
        audit = pathlib.Path(self.directory, "audit.json").read_text()
        self.assertRegex(audit, f"{token['AccessorID']}.*aclLogin")
        for secret in (bearer[:-8], client.secret):
            self.assertNotIn(secret, audit + self.server.log() + agent.log() + failed.stderr)

    def test_tokens_end_with_their_ttl_or_their_method(self):
        key = self.key("ec")
        self.method(JWTValidationPubKeys=[key.public])
        self.bind("service", "web")
        lasting = Client(self.server, self.login(key.sign())["SecretID"])
        self.method({"MaxTokenTTL": "1s"}, JWTValidationPubKeys=[key.public])
        brief = Client(self.server, self.login(key.sign())["SecretID"])
        wait_until("the token to expire", lambda: brief.status("GET", "/v1/catalog/services") == 403)
        lasting.get("/v1/catalog/services")
        self.root.call("DELETE", "/v1/acl/auth-method/m")
        self.assert_denied(lasting.request("GET", "/v1/catalog/services"), "ACL not found")
        self.assertEqual(self.root.get("/v1/acl/binding-rules"), [])
        self.assert_refused(key.sign())


class Kubernetes(LoginTest):
    USERS = {
        "credential-of-the-web-pod": "system:serviceaccount:shop:web",
        "credential-of-an-annotated-pod": "system:serviceaccount:shop:annotated",
        "credential-in-another-namespace": "system:serviceaccount:other:web",
        "credential-of-a-deleted-account": "system:serviceaccount:shop:deleted",
        "credential-of-a-person": "alice",
    }

    def review(self, request):
        user = self.USERS.get(request["spec"]["token"])
        return {"status": {"authenticated": bool(user), "user": {
            "username": user or "system:serviceaccount:shop:web", "uid": "u1"}}}

    def test_service_accounts(self):
        mock, accounts = self.provider(), "/api/v1/namespaces/{}/serviceaccounts/{}"
        mock.documents |= {
            "/apis/authentication.k8s.io/v1/tokenreviews": self.review,
            accounts.format("shop", "web"): {"metadata": {}},
            accounts.format("other", "web"): {"metadata": {}},
            accounts.format("shop", "annotated"): {
                "metadata": {"annotations": {"consul.hashicorp.com/service-name": "cart"}}}}
        self.succeeds(self.root, "acl", "auth-method", "create", "-name=m", "-type=kubernetes",
                      f"-kubernetes-host={mock.url}", f"-kubernetes-ca-cert={mock.ca}",
                      f"-kubernetes-service-account-jwt={REVIEWER}")
        self.bind("service", "${serviceaccount.name}", "serviceaccount.namespace == shop")
        agent = self.secured_agent()
        for bearer, service in (("credential-of-the-web-pod", "web"),
                                ("credential-of-an-annotated-pod", "cart")):
            self.assertEqual(self.login(bearer, agent)["ServiceIdentities"], [{"ServiceName": service}])
        for bearer in ("credential-in-another-namespace", "credential-of-a-person", "unknown"):
            self.assert_refused(bearer, bearer)
        self.assert_refused("credential-of-a-deleted-account", statuses=(403, 500, 503))
        self.assertEqual({authorization for _, authorization in mock.requests}, {f"Bearer {REVIEWER}"})

        mock.requests.clear()
        self.succeeds(self.root, "acl", "auth-method", "update", "-name=m",
                      f"-kubernetes-ca-cert={self.other_ca()}")
        self.assert_refused("credential-of-the-web-pod", "untrusted API server", (500, 503))
        self.assertEqual(mock.requests, [])
        self.assertNotIn(REVIEWER, self.server.log() + str(self.root.get("/v1/acl/auth-methods")))


class AwsIam(AclTest):
    def test_binding_rules_use_claims_without_a_dot(self):
        server = self.secured()
        self.root.put("/v1/acl/auth-method", aws_method(start_sts(self)))

        def bind(name):
            return self.root.request("PUT", "/v1/acl/binding-rule",
                                     {"AuthMethod": "aws", "BindType": "service", "BindName": name})
        for name in ("${entity_name}", "id-${entity_id}", "${account_id}-${ entity_name }"):
            self.assertEqual(bind(name).status, 200, name)
        for name in ("${account_id.value}", "${entity_name.}", "${entity_nam}", "${entity_path}", "${}"):
            self.assertIn(b"unknown variable", bind(name).body, name)
        login = {"AuthMethod": "aws", "BearerToken": BEARER_TOKEN}
        token = Client(server).call("POST", "/v1/acl/login", login)
        self.assertEqual({each["ServiceName"] for each in token["ServiceIdentities"]},
                         {"web", "id-aroa1", "123456789012-web"})


if __name__ == "__main__":
    unittest.main()
