"""The real Envoy when it rejects an update, and with extensions, certificate files and trusted hops."""

import concurrent.futures
import functools
import http.client
import http.server
import json
import pathlib
import shutil
import ssl
import subprocess
import threading
import unittest

from envoy_support import PORTS, EnvoyTest
from gateway_support import HTTP, TLS, ApiGatewayTest, bearer, requires, rule

# isort: split
from envoy_mesh import fetch
from harness import wait_until

# Konsul takes this for a variable, and Envoy cannot parse its expression.
REJECTED = [{"Set": {"x-broken": "%CEL(1 +)%"}}]
REFUSE = "function envoy_on_request(h) h:respond({[':status'] = '401'}, 'no') end"


def lua(script, listener="inbound", proxy="connect-proxy", **fields):
    arguments = {"ProxyType": proxy, "Listener": listener, "Script": script}
    return {"Name": "builtin/lua", "Arguments": arguments, **fields}


def authz(kind, proxy="connect-proxy", **service):
    return {"Name": "builtin/ext-authz", "Arguments": {"ProxyType": proxy, "Config": {kind: service}}}


class Gateway(ApiGatewayTest):
    def rejections(self):
        return [
            each["Type"]
            for report in self.one.agent.get("/v1/connect/rejections")
            for each in report["Rejections"]
        ]

    def test_a_mistyped_variable_holds_back_nothing(self):
        self.service(self.one, "web")
        get = self.gateway({"Port": HTTP, "Protocol": "http"})
        headers = {"x-client": "%CLIENT_IP%", "x-good": "%REQ(a?b):3% %PROTOCOL% 100%"}
        self.route("all", rule("/", "web", Headers=[{"Set": headers}]))
        seen = self.reaches("web", lambda: get(x_client="forged", b="value"))["headers"]
        self.assertEqual((seen["x-client"], seen["x-good"]), ("%CLIENT_IP%", "val HTTP/1.1 100%"))
        accepted, bound = self.one.agent.get("/v1/config/http-route/all")["Status"]["Conditions"]
        self.assertEqual((accepted["Reason"], bound["Status"]), ("UnsupportedValue", "True"))
        self.assertIn("%CLIENT_IP% is sent as text", accepted["Message"])
        listener = {"Port": HTTP, "Protocol": "http", "Override": {"JWT": requires()}}
        self.one.write("api-gateway", "edge", Listeners=[listener])
        self.gets(403, get)

    def test_a_rejected_restriction_denies_only_its_host(self):
        self.service(self.one, "web")
        get = self.gateway({"Port": HTTP, "Protocol": "http"})
        self.faulty.append(self.edge)
        shop, admin = (functools.partial(get, Host=name) for name in ("shop", "admin"))
        for name in "shop", "admin":
            self.route(name, rule("/", "web"), Hostnames=[name])
        self.reaches("web", admin)
        self.route("other", rule("/", "web", Headers=REJECTED), Hostnames=["other"])
        wait_until("the rejection", lambda: self.rejections() == ["RDS"])
        self.assertEqual((shop().status, admin().status), (200, 200))

        self.route("admin", rule("/", "web", JWT=requires()), Hostnames=["admin"])
        self.gets(503, admin)
        self.assertEqual(shop().status, 200)
        wait_until("the report", lambda: self.rejections() == ["RDS", "denied"])
        self.assertEqual(self.one.agent.ctl("connect", "status").returncode, 1)
        wait_until(
            "the alert",
            lambda: "edge rejects its configuration, and denies" in str(self.one.agent.get("/v1/alerts")),
        )
        self.one.agent.call("DELETE", "/v1/config/http-route/shop")
        self.gets(404, shop)

        self.one.agent.call("DELETE", "/v1/config/http-route/other")
        self.gets(403, admin)
        self.reaches("web", lambda: admin(authorization=bearer()))
        wait_until("the recovery", lambda: not self.rejections())

    def test_a_rejected_listener_closes_until_its_file_exists(self):
        logs = pathlib.Path(self.directory, "logs")
        for name, flag in ("delta", "-xds-protocol=delta"), ("sotw", "-xds-protocol=sotw"):
            self.one.write("service-defaults", name, Protocol="tcp")
            self.faulty.append(self.service(self.one, name, flags=(flag,)))
        web = self.service(self.one, "web", upstreams=("delta", "sotw"))
        self.faulty.append(web)
        calls = {
            name: functools.partial(web.upstream, number) for number, name in enumerate(("delta", "sotw"))
        }
        for name, call in calls.items():
            self.one.intentions(name, web="allow", **{"*": "deny"})
            self.reaches(name, call)
        access_logs = {"Enabled": True, "Type": "file", "Path": f"{logs}/access"}
        self.one.write("proxy-defaults", "global", Config={"protocol": "http"}, AccessLogs=access_logs)
        wait_until("the rejections", lambda: self.rejections() == ["LDS"] * 3)
        for name in calls:
            self.one.intentions(name, web="allow", guest="allow", **{"*": "deny"})
        wait_until(
            "more rejections",
            lambda: all(
                each.stats("lds.update_rejected")["listener_manager.lds.update_rejected"] > 1
                for each in self.faulty[:2]
            ),
        )
        self.assertEqual([call().status for call in calls.values()], [200, 200])

        for name, call in calls.items():
            self.one.intentions(name, guest="allow", **{"*": "deny"})
            self.gets(None, call)
            self.one.intentions(name, web="allow", **{"*": "deny"})
        wait_until("the reports", lambda: self.rejections().count("denied") == 2)
        logs.mkdir()
        for name, call in calls.items():
            self.reaches(name, call)
        wait_until("the recovery", lambda: "denied" not in self.rejections())

    def test_certificate_files_are_followed(self):
        self.service(self.one, "web")
        home = pathlib.Path(self.directory, "site")
        files = {"Certificate": f"{home}/crt", "PrivateKey": f"{home}/key"}

        def install():
            pair = self.certificate("localhost")
            for member, path in files.items():
                pathlib.Path(f"{path}.new").write_text(pair[member])
            for path in files.values():
                shutil.move(f"{path}.new", path)
            return ssl.create_default_context(cadata=pair["Certificate"])

        def status(context):
            context.check_hostname = False
            connection = http.client.HTTPSConnection(self.edge.host, TLS, timeout=10, context=context)
            connection.request("GET", "/", headers={"X-Forwarded-Proto": "http"})
            return json.load(connection.getresponse())["headers"]["x-forwarded-proto"]

        self.one.write("file-system-certificate", "site", **files)
        use = {"Kind": "file-system-certificate", "Name": "site"}
        self.gateway({"Port": TLS, "Protocol": "http", "TLS": {"Certificates": [use]}})
        self.faulty.append(self.edge)
        self.route("all", rule("/", "web"))
        wait_until("the missing directory", lambda: self.rejections() == ["SDS"])
        home.mkdir()
        context = install()
        wait_until("the first certificate", lambda: status(context) == "https", timeout=90)
        wait_until("the report to end", lambda: not self.rejections())
        context = install()
        wait_until("its renewal", lambda: status(context) == "https")

    def test_trusted_hops(self):
        self.service(self.one, "web")
        listeners = [
            {"Port": HTTP + n, "Protocol": "http", "TrustedProxyHops": hops}
            for n, hops in enumerate((None, 0, 1))
        ]
        self.gateway(*listeners)
        self.route(
            "all", rule("/", "web", Headers=[{"Set": {"client": "%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%"}}])
        )
        sent = {"X-Forwarded-Proto": "https", "X-Forwarded-For": "192.0.2.1, 192.0.2.7"}
        seen = [
            self.reaches("web", functools.partial(fetch, self.edge.host, each["Port"], **sent))["headers"]
            for each in listeners
        ]
        self.assertEqual(
            [(each["x-forwarded-proto"], each["client"]) for each in seen],
            [("https", "127.0.0.1"), ("http", "127.0.0.1"), ("https", "192.0.2.7")],
        )

    def test_extensions_of_a_gateway(self):
        self.service(self.one, "web")
        get = self.gateway({"Port": HTTP, "Protocol": "http"})
        self.route("all", rule("/", "web"))
        self.one.write("service-defaults", "edge", EnvoyExtensions=[lua(REFUSE)])
        self.reaches("web", get)
        self.one.write("service-defaults", "edge", EnvoyExtensions=[lua(REFUSE, "outbound", "api-gateway")])
        self.gets(401, get)
        missing = authz("HttpService", "api-gateway", Target={"Service": {"Name": "judge"}})
        self.one.write("service-defaults", "edge", EnvoyExtensions=[missing])
        self.gets(403, get)
        self.service(self.one, "judge")
        self.reaches("web", get)


class Authorizer(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200 if (self.path, self.headers["ticket"]) == ("/check/", "valid") else 401)
        self.send_header("x-user", self.headers["realm"])
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass


# Allows the callers whose SPIFFE ID is in the request, which has it as plain text.
GRPC_AUTHORIZER = """
import concurrent.futures, sys, grpc
allow = lambda request, _: b"\\n\\x00" if b"/svc/web" in request else b"\\n\\x02\\x08\\x07"
handlers = {"Check": grpc.unary_unary_rpc_method_handler(allow)}
server = grpc.server(concurrent.futures.ThreadPoolExecutor(2))
service = grpc.method_handlers_generic_handler("envoy.service.auth.v3.Authorization", handlers)
server.add_generic_rpc_handlers([service])
server.add_insecure_port(sys.argv[1])
server.start()
server.wait_for_termination()
"""


class Sidecars(EnvoyTest):
    def setUp(self):
        super().setUp()
        self.one = self.mesh(self.datacenter("dc1", ports=PORTS))
        self.one.write("service-defaults", "api", Protocol="http")
        self.api = self.service(self.one, "api")
        self.web = self.service(self.one, "web", upstreams=("api",))
        self.reaches("api", self.web.upstream)

    def extend(self, *extensions, protocol="http"):
        self.one.write("service-defaults", "api", Protocol=protocol, EnvoyExtensions=extensions)

    def test_lua(self):
        add = 'function envoy_on_request(h) h:headers():add("%s", %s) end'
        caller = 'h:streamInfo():dynamicMetadata():get("consul")["service"]'
        self.one.write("proxy-defaults", "global", EnvoyExtensions=[lua(add % ("out", "1"), "outbound")])
        self.extend(lua(add % ("caller", caller)), lua(add % ("caller", "2")))
        wait_until(
            "both scripts",
            lambda: {"out", "caller"} <= self.reaches("api", self.web.upstream)["headers"].keys(),
        )
        self.extend(lua(add % ("who", caller)))
        wait_until(
            "the identity", lambda: self.reaches("api", self.web.upstream)["headers"].get("who") == "web"
        )
        self.faulty.append(self.api)
        self.extend(lua("not Lua"))
        wait_until("the rejection", lambda: self.one.agent.get("/v1/connect/rejections"))
        self.assertEqual(self.web.upstream().status, 200)
        self.extend(lua("not Lua"), lua(REFUSE, Required=True))  # The broken one holds nothing back.
        self.gets(401, self.web.upstream)
        self.assertTrue(self.one.agent.get("/v1/connect/rejections"))
        self.extend(lua("not Lua", Required=True))
        self.gets(503, self.web.upstream)
        self.extend(lua(REFUSE, Required=True))
        self.gets(401, self.web.upstream)

    def test_an_http_authorizer(self):
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Authorizer)
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        extension = authz(
            "HttpService",
            Target={"URI": f"localhost:{server.server_port}", "Timeout": "5s"},
            PathPrefix="/check",
            AuthorizationRequest={
                "AllowedHeaders": [{"SafeRegex": "tick.*"}],
                "HeadersToAdd": [{"Key": "realm", "Value": "100%"}],
            },
            AuthorizationResponse={"AllowedUpstreamHeaders": [{"Exact": "x-user"}]},
        )
        self.extend(extension)
        self.gets(401, self.web.upstream)
        valid = functools.partial(self.web.upstream, ticket="valid", x_user="forged")
        self.assertEqual(self.reaches("api", valid)["headers"]["x-user"], "100%")
        server.shutdown()
        server.server_close()
        self.gets(403, valid)
        self.extend(extension, protocol="tcp")
        self.gets(None, valid)

    @unittest.skipUnless(shutil.which("grpc-python"), "grpc-python is not on PATH")
    def test_a_grpc_authorizer_in_the_mesh(self):
        other = self.service(self.one, "other", upstreams=("api",))
        self.one.write("service-defaults", "judge", Protocol="grpc")
        self.one.register_with_sidecar("judge")
        self.one.envoy("judge")
        judge = subprocess.Popen(["grpc-python", "-c", GRPC_AUTHORIZER, f"{self.one.host('judge')}:18000"])
        self.stack.callback(judge.wait)
        self.stack.callback(judge.kill)
        extension = authz("GrpcService", Target={"Service": {"Name": "judge"}, "Timeout": "5s"})
        for protocol, refusal in ("http", 403), ("tcp", None):
            self.extend(extension, protocol=protocol)
            self.gets(refusal, other.upstream)
            self.reaches("api", self.web.upstream)
            self.gets(refusal, other.upstream)
        # Pooled connections still use the previous listener, whose authorizer must stay reachable.
        self.extend(extension)
        self.gets(403, other.upstream)
        self.reaches("api", self.web.upstream)
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            list(pool.map(lambda _: self.web.upstream(), range(64)))
        self.extend()
        self.reaches("api", other.upstream)
        self.assertEqual({self.web.upstream().status for _ in range(20)}, {200})

    def test_the_built_in_proxy_denies_what_it_cannot_authorize(self):
        self.api.process.kill()
        self.one.proxies.remove(self.api)
        self.gets(503, self.web.upstream)
        self.one.run("api", "proxy", "-sidecar-for=api")
        self.reaches("api", self.web.upstream)
        self.extend(authz("HttpService", Target={"URI": "localhost:1"}))
        self.gets(503, self.web.upstream)
        self.assertIn("EnvoyExtensions need Envoy", self.one.agent.ctl("connect", "status").stdout)

    def test_a_router_cannot_read_its_callers_environment(self):
        headers = {"stolen": "%ENVIRONMENT(CONSUL_HTTP_ADDR)%"}
        entry = {
            "Kind": "service-router",
            "Name": "api",
            "Routes": [{"Destination": {"RequestHeaders": {"Set": headers}}}],
        }
        done = self.one.agent.ctl("config", "write", "-", stdin=json.dumps(entry))
        self.assertRegex(done.stderr, "Warning: service-router .* could reveal the callers' tokens")
        seen = wait_until(
            "the header", lambda: self.reaches("api", self.web.upstream)["headers"].get("stolen")
        )
        self.assertEqual(seen, headers["stolen"])


if __name__ == "__main__":
    unittest.main()
