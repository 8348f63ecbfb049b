"""The real Envoy as a sidecar: intentions, routing, certificates and outages."""

import collections
import concurrent.futures
import contextlib
import json
import pathlib
import socket
import threading
import unittest

from envoy_support import PORTS, EnvoyTest

# isort: split
from acl_support import rules
from envoy_mesh import APP_PORT, PROXY_PORT, UPSTREAM_PORT, Json, Proxy, fetch
from federated import acls
from harness import Api, wait_until

SOTW = ("-xds-protocol=sotw",)
READ = {"service_prefix": {"": "read"}, "node_prefix": {"": "read"}}
TYPE = "type.googleapis.com/envoy.extensions."


def permit(action: str, **http: object) -> Json:
    return {"Action": action, "HTTP": http}


def route(prefix: str, **destination: object) -> Json:
    return {"Match": {"HTTP": {"PathPrefix": prefix}}, "Destination": destination}


def serial(proxy: Proxy) -> set[str]:
    return {chain["serial_number"] for each in json.loads(proxy.admin("/certs"))["certificates"]
            for chain in each["cert_chain"]}


class Sidecars(EnvoyTest):
    def test_intentions(self) -> None:
        """With default-deny ACLs, on a client agent, and with each service's own token."""
        datacenter = self.datacenter("dc1", **acls())
        mesh = self.mesh(self.client_agent(datacenter, ports=PORTS, **acls()))
        tokens = {name: datacenter.token(rules(
            service={name: "write", f"{name}-sidecar-proxy": "write"}, **READ))["SecretID"]
            for name in ("web.v2", "db")}
        db = self.service(mesh, "db", token=tokens["db"], flags=SOTW)
        web = self.service(mesh, "web.v2", upstreams=("db",), token=tokens["web.v2"])
        web.wait_until_ready()
        self.assertNotIn(tokens["db"], pathlib.Path(f"/proc/{db.process.pid}/cmdline").read_text())

        def denied(counter: str = "ssl.fail_verify_san") -> None:
            """By default in the handshake, before the server can send anything."""
            before = sum(db.stats(counter).values())
            wait_until("a denial", lambda: self.gets(None, web.upstream) or
                       sum(db.stats(counter).values()) > before)

        db.wait_until_ready()
        denied()
        mesh.intentions("db", {"Name": "web.v2", "Action": "allow"})
        self.reaches("db", web.upstream)
        mesh.intentions("db", {"Name": "web-v2", "Action": "allow"})
        denied()
        mesh.intentions("*", {"Name": "*", "Action": "allow"})
        self.reaches("db", web.upstream)
        many = [{"Name": f"{number:03}-service", "Action": "deny"} for number in range(400)]
        mesh.intentions("db", *many[:350], {"Name": "web.v2", "Action": "deny"})
        denied()
        mesh.intentions("db", *many[:350], web="deny")
        self.reaches("db", web.upstream)
        mesh.intentions("db", *many, {"Name": "web.v2", "Action": "deny"})
        denied("rbac.denied")  # too many names for the handshake

        mesh.write("service-defaults", "db", Protocol="http")
        self.gets(403, web.upstream)
        mesh.intentions("db", {"Name": "web.v2", "Permissions": [
            permit("deny", PathPrefix="/api/admin"),
            permit("allow", PathPrefix="/api/", Methods=["GET"]),
            permit("allow", PathRegex="/v[0-9]+", Header=[{"Name": "X-Team", "Exact": "a"}])]})
        seen = self.reaches("db", lambda: web.upstream(0, "/api/items"))
        self.assertIn("/dc/dc1/svc/web.v2", seen["headers"]["x-forwarded-client-cert"])
        for path in ("/", "/api/admin", "/api/x/../admin", "/api/%61dmin", "/v1"):
            self.assertEqual(web.upstream(0, path).status, 403, path)
        self.assertEqual(web.upstream(0, "/api/items", "PUT").status, 403)
        self.assertEqual(web.upstream(0, "/v1?x=1", X_Team="a").status, 200)

        # The deny applies to the connections that the sidecars hold open, without draining them.
        connections, routes = db.stats("public_listener.downstream_cx_total"), db.stats("rds.*config_reload$")
        mesh.intentions("db", {"Name": "web.v2", "Action": "deny"})
        wait_until("the new rules", lambda: db.stats("rds.*config_reload$") != routes)
        self.assertEqual(web.upstream(0, "/api/items").status, 403)
        self.assertEqual(db.stats("public_listener.downstream_cx_total"), connections)

    def test_routing(self) -> None:
        mesh = self.mesh(self.datacenter("dc1", ports=PORTS))
        mesh.write("proxy-defaults", "global", Config={"protocol": "http"})
        mesh.write("mesh", "mesh", TLS={"Incoming": {"TLSMinVersion": "TLSv1_3"}, "Outgoing": {
            "TLSMinVersion": "TLSv1_2", "CipherSuites": ["TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
                                                         "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"]}})
        mesh.agent.call("POST", "/v1/query", {"Name": "newest", "Service": {
            "Service": "api", "Connect": True, "ServiceMeta": {"version": "2"}}})
        for version in "12":
            self.service(mesh, "api", f"api{version}", Meta={"version": version})
        # A malformed address must not make Envoy reject the other endpoints.
        mesh.register("api", "typo", Address="127.0.0.256", Connect={"Native": True})
        path = f"{self.directory}/api.sock"
        web = self.service(mesh, "web", upstreams=(
            {"DestinationName": "api", "Config": {"limits": {"max_connections": 77}, "passive_health_check": {
                "interval": "1500ms", "max_failures": 50}}},
            {"DestinationType": "prepared_query", "DestinationName": "newest"},
            {"DestinationName": "api", "Datacenter": "dc1", "LocalBindAddress": "", "LocalBindPort": 0,
             "LocalBindSocketPath": path, "LocalBindSocketMode": "0600", "Config": {"protocol": "http2"}}))
        self.reaches("api1", web.upstream)
        self.reaches("api2", web.upstream)
        self.reaches("api2", lambda: web.upstream(1))
        self.assertIn("max_connections::77", web.admin("/clusters"))

        def over_socket() -> bool:
            with socket.socket(socket.AF_UNIX) as connection:
                connection.connect(path)
                connection.sendall(b"GET / HTTP/1.1\r\nHost: api\r\n\r\n")
                return connection.recv(100).startswith(b"HTTP/1.1 200")
        wait_until("HTTP/2 behind a socket", over_socket)
        self.assertEqual(pathlib.Path(path).stat().st_mode & 0o777, 0o600)

        subsets = {f"v{n}": {"Filter": f"Service.Meta.version == {n}"} for n in "12"}
        mesh.write("service-resolver", "api", Subsets=subsets)
        mesh.write("service-splitter", "api", Splits=[
            {"Weight": weight, "ServiceSubset": subset, "ResponseHeaders": {"Set": {"X-Split": subset}}}
            for weight, subset in ((90, "v1"), (10, "v2"))])
        wait_until("the split", lambda: web.upstream().headers["X-Split"] == "v2")
        with contextlib.closing(Api(web.host, UPSTREAM_PORT)) as api:
            counts = collections.Counter(api.request("GET", "/").json()["name"] for _ in range(1000))
        self.assertAlmostEqual(counts["api2"], 100, delta=50)  # over five standard deviations

        mesh.write("service-router", "api", Routes=[
            route("/new/", ServiceSubset="v2", PrefixRewrite="/", RequestHeaders={
                "Set": {"X-Share": "10% of %PROTOCOL%"}, "Remove": ["X-Secret"]}),
            route("/flaky", ServiceSubset="v1", NumRetries=2, RetryOnStatusCodes=[503]),
            route("/hang", RequestTimeout="100ms", IdleTimeout="1m"),
            {"Match": {"HTTP": {"PathExact": "/Pick", "CaseInsensitive": True, "Methods": ["PUT"],
                                "Header": [{"Name": "X-Old", "Present": True, "Invert": True}],
                                "QueryParam": [{"Name": "v", "Regex": "2+"}]}},
             "Destination": {"ServiceSubset": "v2", "PrefixRewrite": "/picked"}}])
        wait_until("the router", lambda: web.upstream(0, "/new/x").json()["path"] == "/x")
        seen = web.upstream(0, "/new/x", X_Secret="1").json()
        self.assertEqual((seen["name"], seen["headers"]["x-share"]), ("api2", "10% of HTTP/1.1"))
        self.assertNotIn("x-secret", seen["headers"])
        self.assertEqual([web.upstream(0, "/flaky").status for _ in range(5)], [200] * 5)
        self.assertGreaterEqual(sum(web.stats("upstream_rq_retry$").values()), 8)
        self.assertEqual(web.upstream(0, "/hang").status, 504)
        self.assertEqual(web.upstream(0, "/pick?v=22", "PUT").json()["path"], "/picked?v=22")
        self.assertEqual(web.upstream(0, "/pick?v=22", "PUT", X_Old="1").json()["path"], "/pick?v=22")

        for kind in ("service-router", "service-splitter"):
            mesh.agent.call("DELETE", f"/v1/config/{kind}/api")
        mesh.write("service-resolver", "api", LoadBalancer={"Policy": "ring_hash", "HashPolicies": [
            {"Field": "header", "FieldValue": "X-User", "Terminal": True},
            {"Field": "cookie", "FieldValue": "id", "CookieConfig": {"TTL": "1h"}}]})
        wait_until("the hash policy", lambda: web.upstream().headers["Set-Cookie"])
        chosen = [{web.upstream(X_User=str(user)).json()["name"] for _ in range(4)} for user in range(30)]
        self.assertEqual({*map(frozenset, chosen)}, {frozenset(["api1"]), frozenset(["api2"])})

    def test_rotation_and_outage(self) -> None:
        datacenter = self.datacenter("dc1")
        mesh = self.mesh(self.client_agent(datacenter, ports=PORTS))
        db = self.service(mesh, "db")
        web = self.service(mesh, "web", upstreams=("db",), flags=SOTW)
        self.reaches("db", web.upstream)
        done = threading.Event()

        def load() -> int:
            """Over TCP, every request needs a new handshake."""
            count = 0
            while not done.wait(0.01):
                self.assertEqual(web.upstream().status, 200)
                count += 1
            return count

        with concurrent.futures.ThreadPoolExecutor() as pool, contextlib.ExitStack() as stack:
            stack.callback(done.set)
            loads = [pool.submit(load) for _ in range(2)]
            before = [serial(db), serial(web)]
            datacenter.put("/v1/connect/ca/configuration", {
                "Provider": "consul", "Config": {"PrivateKeyType": "ec", "PrivateKeyBits": 384}})
            wait_until("new leaves", lambda: serial(db) != before[0] and serial(web) != before[1])
            datacenter.kill()
            handshakes = sum(db.stats("ssl.handshake").values())
            wait_until("traffic without servers", lambda: any(each.done() for each in loads) or
                       sum(db.stats("ssl.handshake").values()) > handshakes + 300)
        self.assertGreater(sum(each.result() for each in loads), 300)
        self.assertEqual(db.stats("listener_modified|listener_in_place|cluster_modified"), {})
        self.assertEqual(web.stats("listener_modified|listener_in_place|cluster_modified"), {})

        # A proxy can be restarted without servers, and all follow them again once they are back.
        web.process.kill()
        web.process.wait()
        mesh.proxies.remove(web)
        web = mesh.envoy("web", "-no-central-config")
        self.reaches("db", web.upstream)
        datacenter.start()
        wait_until("a write", lambda: mesh.intentions("db", web="deny") or True)
        self.gets(None, web.upstream)

    def test_escape_hatches_and_rejections(self) -> None:
        mesh = self.mesh(self.datacenter("dc1", ports=PORTS))
        host = mesh.host("db")
        listener = {"name": "mine", "address": {"socketAddress": {"address": host, "portValue": PROXY_PORT}},
                    "filterChains": [{"filters": [{"name": "tcp", "typedConfig": {
                        "@type": f"{TYPE}filters.network.tcp_proxy.v3.TcpProxy",
                        "statPrefix": "mine", "cluster": "local_app"}}]}]}
        statsd = self.stack.enter_context(socket.socket(socket.AF_INET, socket.SOCK_DGRAM))
        statsd.bind((host, 18125))
        statsd.settimeout(60)
        self.service(mesh, "db", proxy={
            "Expose": {"Paths": [{"Path": "/health", "LocalPathPort": APP_PORT, "ListenerPort": 18200}]},
            "Config": {"envoy_public_listener_json": json.dumps(listener),
                       "envoy_prometheus_bind_addr": f"{host}:18201", "envoy_stats_tags": ["team=a"],
                       "envoy_dogstatsd_url": f"udp://{host}:18125", "envoy_stats_flush_interval": "1s"}})
        web = self.service(mesh, "web", upstreams=(
            "db", {"DestinationName": "cache", "Config": {"envoy_listener_json": "{"}}), proxy={
                "Config": {"envoy_prometheus_bind_addr": f"{mesh.host('web')}:18201"}})
        self.reaches("db", web.upstream)
        self.gets(None, lambda: fetch(host, PROXY_PORT))
        self.reaches("db", lambda: fetch(host, 18200, "/health"))
        self.assertEqual(fetch(host, 18200, "/other").status, 404)
        self.assertIn(b'consul_destination_service="db"', fetch(web.host, 18201, "/metrics").body)
        self.assertEqual(fetch(host, 18201, "/config_dump").status, 404)
        self.assertIn(b"team:a", statsd.recv(65536))
        self.assertIn("envoy_listener_json of cache", str(mesh.agent.get("/v1/agent/connect/proxies")))

        # Envoy cannot bind the port of the application.
        self.faulty.append(web)
        mesh.register_with_sidecar("web", upstreams=(
            "db", {"DestinationName": "cache", "LocalBindPort": APP_PORT}))
        report, = wait_until("the rejection", lambda: [
            each for each in mesh.agent.get("/v1/connect/rejections") if "cannot bind" in str(each)])
        self.assertEqual((report["Service"], report["Rejections"][0]["Type"]), ("web", "LDS"))
        self.assertEqual({each["Service"]: each["Status"] for each in
                          mesh.agent.get("/v1/agent/connect/proxies")}, {"web": "rejected", "db": "synced"})
        self.assertGreaterEqual(mesh.agent.metric("konsul_xds_rejections_total", type="LDS"), 1)
        self.reaches("db", web.upstream)
        mesh.register_with_sidecar("web", upstreams=("db",))
        wait_until("the rejection to clear", lambda: not mesh.agent.get("/v1/connect/rejections"))
        mesh.intentions("db", web="deny")
        self.gets(None, web.upstream)

    def test_options(self) -> None:
        """Also the built-in proxy as a peer, and a restart of the agent."""
        datacenter = self.datacenter("dc1", ports=PORTS)
        mesh, log = self.mesh(datacenter), pathlib.Path(self.directory, "access.log")
        mesh.write("proxy-defaults", "global", AccessLogs={
            "Enabled": True, "Type": "file", "Path": str(log), "JSONFormat": '{"path": "%REQ(:PATH)%"}'},
            Config={"protocol": "http", "local_request_timeout_ms": 200, "local_idle_timeout_ms": 0,
                    "max_inbound_connections": "500", "balance_inbound_connections": "exact_balance",
                    "envoy_listener_tracing_json": '{"random_sampling": {"value": 1}}'})
        mesh.write("mesh", "mesh", HTTP={"SanitizeXForwardedClientCert": True, "Incoming": {
            "RequestNormalization": {"MergeSlashes": True,
                                     "PathWithEscapedSlashesAction": "REJECT_REQUEST"}}})
        api = self.service(mesh, "api", proxy={"Expose": {"Checks": True}}, Checks=[
            {"HTTP": f"http://{mesh.host('api')}:{APP_PORT}/health", "Interval": "200ms"}])

        def address(name: str, port: int) -> Json:
            return {"socket_address": {"address": mesh.host(name), "port_value": port}}

        def cluster(name: str, port: int) -> str:
            return json.dumps({"name": f"to_{name}", "connect_timeout": "1s", "load_assignment": {
                "cluster_name": name, "endpoints": [
                    {"lb_endpoints": [{"endpoint": {"address": address(name, port)}}]}]}})

        manager = {"@type": f"{TYPE}filters.network.http_connection_manager.v3.HttpConnectionManager",
                   "statPrefix": "mine", "httpFilters": [
                       {"name": "router", "typedConfig": {"@type": f"{TYPE}filters.http.router.v3.Router"}}],
                   "routeConfig": {"virtualHosts": [{"name": "all", "domains": ["*"], "routes": [
                       {"match": {"prefix": "/"}, "route": {"cluster": "to_own"}}]}]}}
        self.service(mesh, "own", proxy={"Config": {
            "envoy_local_cluster_json": cluster("own", APP_PORT), "envoy_public_listener_json": json.dumps({
                "address": address("own", PROXY_PORT),
                "defaultFilterChain": {"filters": [{"name": "http", "typedConfig": manager}]}})}})
        mesh.intentions("own", {"Name": "web", "Permissions": [permit("deny", PathPrefix="/admin")]})
        mesh.register_with_sidecar("simple", upstreams=("api",))
        self.app(mesh, "simple")
        simple = mesh.run("simple", "proxy", "-sidecar-for=simple")
        web = self.service(mesh, "web", upstreams=(
            "api", {"DestinationName": "own", "Config": {"envoy_cluster_json": cluster("own", PROXY_PORT)}},
            "simple",
            {"DestinationName": "db", "Config": {"envoy_cluster_json": cluster("api", PROXY_PORT)}}))

        seen = self.reaches("api", lambda: web.upstream(0, "/a//b"))
        self.assertEqual((seen["path"], seen["headers"].get("x-forwarded-client-cert")), ("/a/b", None))
        self.assertEqual([web.upstream(0, path).status for path in ("/a%2Fb", "/hang")], [400, 504])
        wait_until("the exposed check", lambda: api.stats("exposed_path.*downstream_rq_2xx"))
        self.reaches("own", lambda: web.upstream(1))
        self.assertEqual(web.upstream(1, "/x/../admin").status, 403)
        self.reaches("simple", lambda: web.upstream(2))
        self.reaches("api", simple.upstream)
        self.assertEqual(web.upstream(3).status, 503)  # api is not db
        self.assertTrue(web.stats("fail_verify_san"))
        for policy in ({"Policy": "least_request", "LeastRequestConfig": {"ChoiceCount": 3}},
                       {"Policy": "maglev", "HashPolicies": [{"SourceIP": True}]}, {"Policy": "random"}):
            mesh.write("service-resolver", "api", LoadBalancer=policy)
            wait_until(str(policy), lambda name=policy["Policy"]: name.upper() in web.admin("/config_dump"))
            self.reaches("api", web.upstream)

        datacenter.kill()
        self.assertEqual(web.upstream().status, 200)
        datacenter.start()
        wait_until("the proxies to reconnect", lambda: self.assertEqual(web.upstream().status, 200) or sum(
            each["Status"] == "synced" for each in datacenter.get("/v1/agent/connect/proxies")) == 3)
        wait_until("the access log", lambda: '{"path":"/a/b"}' in log.read_text())

    def test_command_errors(self) -> None:
        mesh = self.mesh(self.datacenter("dc1", ports=PORTS))
        mesh.register("plain")
        mesh.register_with_sidecar("web")
        mesh.register_with_sidecar("odd", proxy={"Config": {"envoy_statsd_url": "udp://statsd:8125"}})
        for flags, message in (
                ((), "one of -sidecar-for"), (("-sidecar-for=plain",), "No sidecar proxy"),
                (("-proxy-id=plain",), "not a proxy"), (("-proxy-id=none",), 'No service "none"'),
                (("-gateway=mesh",), "Use -register"), (("-register",), "requires -gateway"),
                (("-sidecar-for=odd",), "envoy_statsd_url"),
                (("-sidecar-for=web", "-admin-bind=:x"), "HOST:PORT"),
                (("-sidecar-for=web", f"-grpc-addr=https://{mesh.agent.node.host}"), "-grpc-ca-file"),
                (("-sidecar-for=web",), "Cannot run")):
            done = mesh.agent.ctl("connect", "envoy", *flags, f"-envoy-binary={self.directory}/none")
            self.assertNotEqual(done.returncode, 0, flags)
            self.assertIn(message, done.stderr)
        printed = json.loads(mesh.agent.ctl("connect", "envoy", "-sidecar-for=web", "-bootstrap").stdout)
        self.assertEqual(printed["node"]["id"], "web-sidecar-proxy")


if __name__ == "__main__":
    unittest.main()
