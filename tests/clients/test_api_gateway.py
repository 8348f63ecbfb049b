"""The real Envoy as an API gateway, and with JWT requirements and rate limits."""

import base64
import collections
import functools
import http.client
import http.server
import pathlib
import socket
import ssl
import threading
import unittest

from gateway_support import HTTP, KEY, TCP, TLS, ApiGatewayTest, bearer, key_set, requires, rule

# isort: split
from envoy_mesh import fetch
from harness import HttpError, wait_until


class ApiGateway(ApiGatewayTest):
    def test_splits_and_rewrites(self):
        for name in ("old", "new"):
            self.service(self.one, name)
        get = self.gateway({"Port": HTTP, "Protocol": "http"}, {"Port": TCP, "Protocol": "tcp"})
        self.route("all", rule("/", "old", URLRewrite={"Path": "/app"}), rule("/none"))
        self.reaches("old", get)
        self.route(
            "shop",
            rule(
                "/v1",
                {"Name": "old", "Weight": 3},
                {
                    "Name": "new",
                    "Weight": 1,
                    "Filters": {"URLRewrite": {"Path": "/v2"}},
                    "ResponseFilters": {"Headers": [{"Set": {"canary": "yes"}}]},
                },
                URLRewrite={"Path": "/"},
                Headers=[{"Add": {"via-route": "caf%C3%A9 100%"}, "Remove": ["secret"]}],
            ),
            rule("/v1/cart", {"Name": "new", "Weight": 1}, "old", how="exact", URLRewrite={"Path": "basket"}),
            rule("/flaky", "old", RetryFilter={"NumRetries": 3, "RetryOnStatusCodes": [503]}),
            rule("/ha.*", "old", how="regex", TimeoutFilter={"RequestTimeout": "100ms"}),
            {
                "Services": [{"Name": "new"}],
                "Matches": [
                    {"Headers": [{"Match": "suffix", "Name": "user", "Value": "@beta"}]},
                    {"Method": "put", "Query": [{"Match": "present", "Name": "draft"}]},
                ],
            },
            Hostnames=["*.shop.example"],
        )
        shop = functools.partial(get, Host=f"www.shop.example:{HTTP}")
        self.assertEqual(self.reaches("new", lambda: shop("/v1/cart"))["path"], "/basket")
        self.assertEqual({shop("/v1/cart").json()["name"] for _ in range(20)}, {"new"})
        seen = collections.Counter()
        for _ in range(400):
            reply = shop("/v1/x?y=1", secret="1")
            body = reply.json()
            self.assertEqual(
                (body["headers"]["via-route"], "secret" in body["headers"]), ("caf%C3%A9 100%", False)
            )
            seen[body["name"], body["path"], reply.headers.get("canary")] += 1
        self.assertEqual(set(seen), {("old", "/x?y=1", None), ("new", "/v2/x?y=1", "yes")})
        self.assertAlmostEqual(seen["old", "/x?y=1", None], 300, delta=50)  # 5.8 standard deviations
        self.assertEqual(get("/v1/cart").json()["path"], "/app/v1/cart")
        self.assertEqual(
            [
                each.json()["name"]
                for each in (shop("/"), shop("/", user="a@beta"), shop("/?draft"), shop("/?draft", "PUT"))
            ],
            ["old", "new"] * 2,
        )
        self.assertEqual(
            [shop(path).status for path in ("/flaky", "/flaky", "/hang", "/none")], [200, 200, 504, 503]
        )
        self.assertIn("max_connections::77", self.edge.admin("/clusters"))
        self.one.write("tcp-route", "raw", Parents=[{"Name": "edge"}], Services=[{"Name": "new"}])
        self.reaches("new", lambda: fetch(self.edge.host, TCP))
        self.one.intentions("old", edge="deny")
        self.gets(403, get)
        self.one.agent.call("DELETE", "/v1/config/http-route/all")
        self.gets(404, get)

    def test_segments_redirects_and_fixed_responses(self):
        self.service(self.one, "old")
        get = self.gateway({"Port": HTTP, "Protocol": "http"})
        self.route("moved", rule("/", Respond={"Status": 301, "Scheme": "https", "Hostname": "new.example"}))
        whole = rule("/v1/", "old", URLRewrite={"Path": "/one", "WholePath": True, "Hostname": "inner"})
        whole["Matches"][0]["Path"]["Segments"] = True
        self.route(
            "all",
            whole,
            rule("/gone", Respond={"Status": 410}),
            rule(
                "/docs", Respond={"Status": 308, "Hostname": "docs.example"}, URLRewrite={"Path": "/manual"}
            ),
        )
        self.assertEqual(self.reaches("old", lambda: get("/v1"))["path"], "/one")
        body = get("/v1/x?y").json()
        self.assertEqual((body["path"], body["headers"]["host"]), ("/one?y", "inner"))
        self.assertEqual(
            [(each.status, each.headers.get("location")) for each in map(get, ("/v10", "/gone", "/docs/a"))],
            [(301, "https://new.example/v10"), (410, None), (308, f"http://docs.example:{HTTP}/manual/a")],
        )

    def test_certificates(self):
        self.service(self.one, "web")
        get = self.gateway(
            {"Port": HTTP, "Protocol": "http"},
            *(
                {"Port": TLS, "Protocol": "http", "Hostname": name, "TLS": {"Certificates": [{"Name": name}]}}
                for name in ("a.example", "b.example")
            ),
        )
        self.route("all", rule("/", "web"))
        self.reaches("web", get)
        self.assertRaises(ConnectionRefusedError, fetch, self.edge.host, TLS)

        def status(name, pair):
            context = ssl.create_default_context(cadata=pair["Certificate"])
            with context.wrap_socket(
                socket.create_connection((self.edge.host, TLS), 10), server_hostname=name
            ) as tls:
                connection = http.client.HTTPConnection(name)
                connection.sock = tls
                connection.request("GET", "/")
                return connection.getresponse().status

        pairs = {}
        for name in ("a.example", "b.example", "a.example"):  # the last one is a renewal
            pairs[name] = self.certificate(name)
            self.one.write("inline-certificate", name, **pairs[name])
            wait_until("the certificates", lambda: all(status(*each) == 200 for each in pairs.items()))
        with self.assertRaisesRegex(HttpError, "the key does not match"):
            self.one.write(
                "inline-certificate",
                "a.example",
                Certificate=pairs["a.example"]["Certificate"],
                PrivateKey=pairs["b.example"]["PrivateKey"],
            )

    def test_refuses_what_envoy_would_reject(self):
        curve = ("ec", "-pkeyopt", "ec_paramgen_curve:P-256")
        self.one.write("inline-certificate", "a", **self.certificate("a", *curve))
        for text, *key in (
            ("named curves", "ec", "-pkeyopt", "ec_paramgen_curve:secp256k1"),
            ("named curves", *curve, "-pkeyopt", "ec_param_enc:explicit"),
            ("must-staple", *curve, "-addext", "tlsfeature=status_request"),
        ):
            with self.assertRaisesRegex(HttpError, text):
                self.one.write("inline-certificate", "a", **self.certificate("a", *key))
        for text, each in (
            ("8192 bytes", rule("/", Headers=[{"Set": {"a": "x" * 8192}}])),
            ("256 headers", rule("/", Headers=[{"Add": {"a": "x"}}] * 257)),
            ("1024 bytes", {"Matches": [{"Query": [{"Match": "present", "Name": "x" * 1025}]}]}),
        ):
            self.assertRaisesRegex(HttpError, text, self.route, "a", each)
        with self.assertRaisesRegex(HttpError, "at least one key"):
            self.one.write(
                "jwt-provider",
                "a",
                JSONWebKeySet={"Local": {"JWKS": base64.b64encode(b'{"keys":[{"kty":"RSA"}]}').decode()}},
            )

    def test_changes_reach_pooled_connections(self):
        self.service(self.one, "api")
        web = self.service(self.one, "web", upstreams=("api",))
        self.reaches("api", web.upstream)
        keys = self.one.agent.get("/v1/config/jwt-provider/idp")["JSONWebKeySet"]
        for issuer in ("idp", "second", "third"):  # at first, that of the other provider too
            self.one.write("jwt-provider", "twin", Issuer=issuer, JSONWebKeySet=keys)
            self.one.write(
                "service-intentions",
                "api",
                Sources=[
                    {
                        "Name": "web",
                        "Permissions": [
                            {"Action": "allow", "HTTP": {"PathPrefix": path}, "JWT": requires(name)}
                            for path, name in (("/a", "idp"), ("/", "twin"))
                        ],
                    }
                ],
            )
            self.gets(200, functools.partial(web.upstream, authorization=bearer(iss=issuer)))
            self.gets(403, web.upstream)
        self.assertIn('"Immediate"', self.one.proxies[0].admin("/server_info"))

    def test_tokens_at_the_gateway(self):
        self.service(self.one, "web")
        get = self.gateway(
            {"Port": HTTP, "Protocol": "http"},
            {
                "Port": HTTP,
                "Protocol": "http",
                "Hostname": "staff.example",
                "Override": {"JWT": requires(org="us")},
                "Default": {"JWT": requires(role="staff")},
            },
        )
        self.route("all", rule("/", "web"), rule("/admin", "web", JWT=requires(role="admin")))
        self.route("orphan", rule("/orphan", "web", JWT=requires("missing")))
        self.reaches("web", get)
        self.gets(403, lambda: get("/orphan", authorization=bearer()))
        for host, path, claims, status in (
            ("x", "/admin", {}, 403),
            ("x", "/x/../admin", {}, 403),
            ("x", "/admin", {"role": "admin"}, 200),
            ("staff.example", "/", {"org": "us"}, 403),
            ("Staff.example.:1", "/", {}, 403),
            ("staff.example", "/", {"org": "us", "role": "staff"}, 200),
            ("staff.example", "/admin", {"role": "admin"}, 403),
            ("staff.example", "/admin", {"org": "us", "role": "admin"}, 200),
        ):
            self.assertEqual(
                get(path, Host=host, authorization=bearer(**claims)).status, status, (host, path, claims)
            )
        self.assertNotIn("claims", get(claims="forged").json()["headers"])
        self.assertEqual(
            [
                "authorization" in get(path, authorization=bearer(role="admin")).json()["headers"]
                for path in ("/", "/admin")
            ],
            [True, False],
        )

    def test_tokens_in_intentions(self):
        pair = self.certificate("localhost")
        pem = pathlib.Path(self.directory, "server.pem")
        pem.write_text(pair["Certificate"] + pair["PrivateKey"])
        pathlib.Path(self.directory, "keys").write_text(key_set(KEY[::-1]))
        server = http.server.HTTPServer(
            ("127.0.0.1", 0),
            functools.partial(http.server.SimpleHTTPRequestHandler, directory=self.directory),
        )
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(pem)
        server.socket = self.stack.enter_context(context.wrap_socket(server.socket, server_side=True))
        threading.Thread(target=server.serve_forever, args=(0.05,)).start()
        self.stack.callback(server.shutdown)
        self.one.write(
            "jwt-provider",
            "Remote",
            Issuer="idp",
            JSONWebKeySet={
                "Remote": {
                    "URI": f"https://localhost:{server.server_port}/keys",
                    "CacheDuration": "5m",
                    "FetchAsynchronously": True,
                    "RetryPolicy": {
                        "NumRetries": 2,
                        "RetryPolicyBackOff": {"BaseInterval": "1s", "MaxInterval": "2s"},
                    },
                    "JWKSCluster": {"TLSCertificates": {"TrustedCA": {"InlineString": pair["Certificate"]}}},
                }
            },
        )
        self.service(self.one, "api")
        web, other = (self.service(self.one, name, upstreams=("api",)) for name in ("web", "other"))
        self.reaches("api", other.upstream)
        self.one.write(
            "service-intentions",
            "api",
            JWT={"Providers": [{"Name": "idp"}, {"Name": "remote"}]},
            Sources=[
                {
                    "Name": "web",
                    "Permissions": [
                        {"Action": "allow", "HTTP": {"PathPrefix": "/admin"}, "JWT": requires(roles="admin")},
                        {"Action": "allow", "HTTP": {"PathPrefix": "/"}},
                    ],
                }
            ],
        )
        self.gets(403, other.upstream)  # also where the default policy allows
        self.assertIn("claims", self.reaches("api", lambda: web.upstream(authorization=bearer()))["headers"])
        self.reaches("api", lambda: web.upstream(authorization=bearer(KEY[::-1])))
        for path, token, status in (
            ("/", "", 403),
            ("/", bearer(b"x" * 32), 403),
            ("/", bearer(exp=5), 403),
            ("/", bearer(aud="x"), 403),
            ("/", bearer(iss="x"), 403),
            ("/admin", bearer(), 403),
            ("/admin", bearer(roles=["a", "admin"]), 200),
            ("/admin", bearer(KEY[::-1], roles="admin"), 403),
        ):
            self.assertEqual(web.upstream(0, path, authorization=token).status, status, (path, token))

    def test_rate_limits(self):
        self.one.write(
            "service-defaults",
            "api",
            RateLimits={
                "InstanceLevel": {
                    "RequestsPerSecond": 1,
                    "RequestsMaxBurst": 30,
                    "Routes": [{"PathPrefix": "/login", "RequestsPerSecond": 1}],
                }
            },
        )
        self.service(self.one, "api")
        web = self.service(self.one, "web", upstreams=("api",))
        self.reaches("api", web.upstream)
        self.assertIn(429, [web.upstream(0, "/login").status for _ in range(40)])
        self.assertEqual({web.upstream().status for _ in range(20)}, {200})
        self.assertIn(429, [web.upstream().status for _ in range(60)])


if __name__ == "__main__":
    unittest.main()
