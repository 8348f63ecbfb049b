"""Transparent proxies, Envoy and built-in, with real nftables rules and an unmodified curl.

Runs as root, in its own network, mount and PID namespaces. Each instance has a network namespace.
"""

import contextlib
import os
import pathlib
import re
import shutil
import subprocess
import sys
import unittest
from typing import Any

import clients  # noqa: F401  (it extends the path)
from acl_support import ROOT, AclTest, Client
from envoy_mesh import ADMIN_PORT, APP_PORT, GRPC_PORT, PROXY_PORT, Json, Mesh, Proxy
from harness import BIN, DEADLINE, Server, wait_until
from secured import Authority

ISOLATED = "KONSUL_TEST_TRANSPARENT"
AGENT, AGENT6 = "10.78.0.1", "fd78::1"
SETUP = f"""
ip link set lo up
mount -t tmpfs none /run
mkdir /run/upper /run/work
mount -t overlay -o lowerdir=/etc,upperdir=/run/upper,workdir=/run/work none /etc
rm -f /etc/resolv.conf /etc/hosts
echo 'nameserver {AGENT}' > /etc/resolv.conf
ip link add hub address 02:00:00:00:00:01 up type bridge
ip address add {AGENT}/24 dev hub
ip address add {AGENT6}/64 dev hub nodad
exec "$@"
"""
# Responds with its name and the address that the connection came from. A certificate and key turn on TLS.
APP = f"""
import http.server, socket, socketserver, ssl, sys
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(f"{{sys.argv[1]}} {{self.client_address[0].removeprefix('::ffff:')}}".encode())
socketserver.TCPServer.address_family = socket.AF_INET6
server = socketserver.ThreadingTCPServer(("::", 443 if sys.argv[2:] else {APP_PORT}), Handler)
if sys.argv[2:]:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*sys.argv[2:])
    server.socket = context.wrap_socket(server.socket, server_side=True)
server.serve_forever()
"""
GUIDE = pathlib.Path(__file__).resolve().parents[2] / "docs/guides/transparent-proxy.md"


def shell(script: str) -> str:
    return subprocess.check_output(["sh", "-ec", script], text=True)


class Pods(Mesh):
    """Proxies run as root, and curl as another user."""

    count = 1

    def host(self, service_id: str) -> str:
        if service_id not in self.hosts:
            Pods.count += 1
            self.hosts[service_id], ip = f"10.78.0.{Pods.count}", f"ip -n {service_id}"
            shell(f"""ip netns add {service_id}
                ip link add v{Pods.count} master hub up type veth peer name eth0 netns {service_id}
                {ip} link set lo up; {ip} link set eth0 addrgenmode none; {ip} link set eth0 up
                {ip} address add {self.hosts[service_id]}/24 dev eth0
                {ip} address add {self.host6(service_id)}/64 dev eth0 nodad
                {ip} route add default via {AGENT}; {ip} route add default via {AGENT6}""")
            self.stack.callback(shell, f"ip netns delete {service_id}")
            app = subprocess.Popen([*self.enter(service_id), sys.executable, "-c", APP, service_id],
                                   stderr=subprocess.DEVNULL)
            self.stack.callback(app.wait)
            self.stack.callback(app.kill)
        return self.hosts[service_id]

    def host6(self, service_id: str) -> str:
        return self.host(service_id).replace("10.78.0.", "fd78::")

    def enter(self, service_id: str) -> list[str]:
        self.host(service_id)
        return ["nsenter", f"--net=/run/netns/{service_id}"]

    def addresses(self, service_id: str) -> list[str]:
        return [f"{self.host(service_id)}:{APP_PORT}", f"[{self.host6(service_id)}]:{APP_PORT}"]

    def curl(self, source: str, address: str, *flags: str) -> str:
        """The response; empty after a failure."""
        return subprocess.run(
            [*self.enter(source), "setpriv", "--reuid=1000", "curl", "-fsm3", *flags, address],
            capture_output=True, text=True, check=False).stdout


@unittest.skipUnless(ISOLATED in os.environ, "needs root, nft and envoy")
class PodTest(AclTest):
    program = "proxy"

    def setUp(self) -> None:
        super().setUp()
        config = self.config({"tokens": {"initial_management": ROOT, "dns": ROOT, "agent": ROOT}},
                             ports={"grpc": GRPC_PORT})
        self.node = self.adopt(Server("n1", AGENT, self.directory, [
            "-dev", "-node=n1", f"-bind={AGENT}", f"-client={AGENT}", config]).start())
        self.root = Client(self.node, ROOT)
        self.pods = Pods(self.enterContext(contextlib.ExitStack()), self.root)
        wait_until("the CA", lambda: self.root.get("/v1/connect/ca/roots")["Roots"])
        self.pods.write("proxy-defaults", "global", Mode="transparent")

    def redirect(self, pod: str, *flags: str) -> subprocess.CompletedProcess[str]:
        self.pods.host(pod)
        return self.root.ctl("connect", "redirect-traffic", f"-netns=/run/netns/{pod}", *flags)

    def service(self, name: str, pod: str = "", space: str = "default", proxy: Json | None = None,
                **sidecar: Any) -> Proxy:
        pod, flag = pod or name, f"-namespace={space}"
        tagged = {"lan_ipv6": {"Address": self.pods.host6(pod)}, **sidecar.pop("TaggedAddresses", {})}
        self.pods.register(name, pod, Namespace=space, Connect={"SidecarService": {
            "Port": PROXY_PORT, "TaggedAddresses": tagged, "Proxy": proxy or {}, **sidecar,
            "Checks": [{"Name": "up", "TTL": "1h", "Status": "passing"}]}})
        done = self.redirect(pod, flag, f"-proxy-id={pod}-sidecar-proxy", "-proxy-uid=0",
                             f"-consul-dns-ip={AGENT}", "-consul-dns-port=8600",
                             f"-exclude-inbound-port={ADMIN_PORT}")
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        token = self.root.put(f"/v1/acl/token?ns={space}",
                              {"ServiceIdentities": [{"ServiceName": name}]})["SecretID"]
        if self.program == "envoy":
            return self.pods.envoy(pod, token=token)
        return self.pods.run(pod, "proxy", f"-sidecar-for={pod}", token=token)

    def gets(self, expected: str, source: str, address: str, *flags: str) -> None:
        try:
            wait_until(f"{expected!r} from {address} {flags}",
                       lambda: self.pods.curl(source, address, *flags) == expected)
        except AssertionError:
            print(self.root.ctl("connect", "status").stdout, shell(f"tail -n 5 {self.directory}/*.log"))
            raise

    def prints(self, pattern: str, code: int, *arguments: str) -> None:
        with contextlib.suppress(AssertionError):
            wait_until(pattern, lambda: re.search(pattern, self.root.ctl(*arguments).stdout))
        done = self.root.ctl(*arguments)
        self.assertRegex(done.stdout + done.stderr, pattern)
        self.assertEqual(done.returncode, code, done.stdout)


class BuiltIn(PodTest):
    def test_intentions_cannot_be_bypassed(self) -> None:
        pods = self.pods
        self.service("web", TaggedAddresses={"virtual": {"Address": "10.79.0.1", "Port": 80}})
        self.service("six", Address=pods.host6("six"))
        self.service("app")
        self.service("denied")
        for name in ("web", "six"):
            pods.intentions(name, app="allow")
            for family in ("-4", "-6"):
                self.gets(f"{name} 127.0.0.1", "app", f"{name}.virtual.consul", family)
        self.gets("web 127.0.0.1", "app", "10.79.0.1:81")
        self.gets(f"plain {pods.host('denied')}", "denied", pods.addresses("plain")[0])
        self.assertEqual(pods.curl("denied", "web.virtual.consul"), "")
        for source in ("denied", "plain", "app"):
            for address in (*pods.addresses("web"), *pods.addresses("six")):
                self.assertEqual(pods.curl(source, address), "")
        self.prints(r"web +transparent +2[45]\d\.", 0, "troubleshoot", "upstreams", "-sidecar-for=app")
        address = self.root.get("/v1/mesh/virtual-address/web")["VirtualIPs"][0]
        self.prints("synced\n\napp can reach web\n\nAllowed.*\n$", 0,
                    "troubleshoot", "proxy", "-sidecar-for=app", f"-upstream-ip={address}")
        self.prints("denied cannot reach web", 1,
                    "troubleshoot", "proxy", "-sidecar-for=denied", "-upstream=web")
        pods.intentions("web", app="deny")
        self.gets("", "app", "web.virtual.consul")
        self.redirect("web", "-remove")
        self.gets(f"web {pods.host('plain')}", "plain", pods.addresses("web")[0])

    def test_leaving_the_mesh(self) -> None:
        pods = self.pods
        app = self.service("app")
        outside = pods.addresses("outside")
        for address, source in zip(outside, (pods.host("app"), pods.host6("app")), strict=True):
            self.gets(f"outside {source}", "app", address)
        for address in ("127.0.0.1:15001", "[::1]:15001"):  # must not make the proxy dial itself
            self.assertEqual(pods.curl("app", address), "")
        self.assertLess(shell(f"nsenter -t {app.process.pid} -n ss -tan").count(":15001"), 20)
        pods.write("mesh", "mesh", TransparentProxy={"MeshDestinationsOnly": True})
        for address in outside:
            self.gets("", "app", address)
        pods.write("service-defaults", "ext", Destination={
            "Addresses": [pods.host("outside"), pods.host6("second")], "Port": APP_PORT})
        pods.write("terminating-gateway", "exit", Services=[{"Name": "ext"}])
        pods.register("exit", Kind="terminating-gateway", Port=PROXY_PORT)
        pods.envoy("exit", "-gateway=terminating")
        pods.intentions("ext", app="allow")
        self.gets(f"outside {pods.host('exit')}", "app", outside[0])
        self.gets(f"second {pods.host6('exit')}", "app", pods.addresses("second")[1])
        self.prints("app can reach ext", 0, "intention", "explain", "app", "ext")
        pods.intentions("ext", app="deny")
        self.gets("", "app", outside[0])

    def test_a_service_of_a_peer(self) -> None:
        host = "10.78.0.254"
        shell(f"ip address replace {host}/24 dev hub")
        west = Pods(self.pods.stack, Client(self.adopt(Server("west", host, self.directory, [
            "-dev", f"-bind={host}", f"-client={host}"]).start())))
        token = wait_until("a token", lambda: west.agent.call(
            "POST", "/v1/peering/token", {"PeerName": "east"}))
        self.root.call("POST", "/v1/peering/establish", {"PeerName": "west", **token})
        west.register_with_sidecar("web", "far")
        west.run("far", "proxy", "-sidecar-for=far")
        west.write("exported-services", "default",
                   Services=[{"Name": "web", "Consumers": [{"Peer": "east"}]}])
        self.service("app")
        self.service("web")
        self.pods.intentions("web", app="allow")
        self.gets(f"far {west.host('far')}", "app", "web.virtual.west.peer.consul")
        self.gets("web 127.0.0.1", "app", "web.virtual.consul")
        west.intentions("web", {"Name": "app", "Peer": "east", "Action": "deny"})
        self.gets("", "app", "web.virtual.west.peer.consul")

    def test_dialed_directly_and_permissive(self) -> None:
        pods = self.pods
        self.service("app")
        self.service("db", "db1")
        self.service("db", "db2")
        pods.intentions("db", app="allow")
        pods.write("mesh", "mesh", AllowEnablingPermissiveMutualTLS=True,
                   TransparentProxy={"MeshDestinationsOnly": True})
        for mode, plain in (("strict", ""), ("permissive", "db1 127.0.0.1"), ("strict", "")):
            pods.write("service-defaults", "db", TransparentProxy={"DialedDirectly": True},
                       MutualTLSMode=mode)
            self.gets(plain, "plain", pods.addresses("db1")[0])
            for pod in ("db1", "db2"):
                self.gets(f"{pod} 127.0.0.1", "app", pods.addresses(pod)[0])
                self.assertEqual({pods.curl("app", pods.addresses(pod)[0]) for _ in range(5)},
                                 {f"{pod} 127.0.0.1"})
            self.assertEqual(pods.curl("plain", f"{pods.host('db1')}:{PROXY_PORT}"), "")
            self.assertEqual("plaintext" in self.succeeds(self.root, "intention", "explain", "app", "db"),
                             bool(plain))

    def test_redirects_failover_and_contested_addresses(self) -> None:
        pods = self.pods
        self.service("app", proxy={"Upstreams": [{"DestinationName": "alias", "LocalBindPort": 9191}]})
        pods.write("service-resolver", "alias", Redirect={"Service": "web"})
        pods.write("service-resolver", "web", Failover={"*": {"Service": "spare"}})
        for name in ("web", "spare"):
            self.service(name, TaggedAddresses={"virtual": {"Address": "10.79.0.1"}})
        pods.intentions("*", app="allow")
        addresses = ("web.virtual.consul", "alias.virtual.consul", "127.0.0.1:9191")
        for address in addresses:
            self.gets("web 127.0.0.1", "app", address)
        self.root.put("/v1/agent/service/deregister/web")
        for address in addresses:
            self.gets("spare 127.0.0.1", "app", address)
        pods.intentions("web", app="deny")
        self.gets("", "app", "web.virtual.consul")
        taken = self.root.get("/v1/mesh/virtual-address/web")["VirtualIPs"][0]
        self.service("claims", TaggedAddresses={"virtual": {"Address": taken}})
        self.gets("claims 127.0.0.1", "app", "claims.virtual.consul")
        self.assertEqual(pods.curl("app", taken), "")

    def test_namespaces(self) -> None:
        self.root.put("/v1/namespace", {"Name": "team"})
        self.service("web", space="team")
        self.service("app", space="team")
        self.service("web", "other")
        for flag in ("-deny", "-replace"):
            self.succeeds(self.root, "intention", "create", flag, "team/app", "team/web")
        self.gets("web 127.0.0.1", "app", "web.virtual.team.ns.consul")
        self.assertEqual(self.pods.curl("app", "web.virtual.consul"), "")
        self.prints("team/app can reach team/web\n\nAllowed.*\n$", 0,
                    "troubleshoot", "proxy", "-namespace=team", "-sidecar-for=app", "-upstream=web")
        self.prints("other-sidecar-proxy", 0, "connect", "status", "-partition=default")
        self.assertNotIn("app", self.succeeds(self.root, "connect", "status"))
        self.root.put("/v1/agent/service/deregister/app?ns=team")
        wait_until("the report to go", lambda: [
            each["Service"] for each in self.root.get("/v1/connect/rejections?all&ns=team")] == ["web"])

    def test_explain_agrees_with_the_traffic(self) -> None:
        pods, envoy = self.pods, self.program == "envoy"
        pods.write("service-defaults", "web", Protocol="http")
        app = self.service("app")
        self.service("web")
        pods.intentions("web", app="allow")
        self.gets("web 127.0.0.1", "app", "web.virtual.consul")
        pods.intentions("web", {"Name": "app", "Permissions": [
            {"Action": "allow", "HTTP": {"PathExact": "/"}}]})
        self.gets("", "app", "web.virtual.consul/admin")
        self.gets("web 127.0.0.1" if envoy else "", "app", "web.virtual.consul")
        self.prints("app can reach" if envoy else "Blocked: .* need Envoy", int(not envoy),
                    "intention", "explain", "app", "web")
        app.process.terminate()
        self.prints("proxies of app have not acknowledged", int(not envoy),
                    "intention", "explain", "app", "web")
        self.prints("not connected", 1, "troubleshoot", "proxy", "-sidecar-for=app")

    def test_the_guide(self) -> None:
        os.makedirs("/run/bin", exist_ok=True)
        for program in (f"{BIN}/konsulctl", str(shutil.which("envoy"))):  # for the unprivileged user
            shell(f"to=/run/bin/{os.path.basename(program)}; [ -e $to ] || touch $to; mount -B {program} $to")
        script = "".join(re.findall(r"```sh\n(.*?)```", GUIDE.read_text(), re.DOTALL))
        done = subprocess.run(
            ["unshare", "-nmpf", "--kill-child", "--mount-proc", "bash", "-ec",
             "mount -t tmpfs -m none /run/netns; ip link set lo up\n"
             + script.replace("connect proxy", f"connect {self.program}")],
            cwd=self.directory, env={"PATH": f"/run/bin:{BIN}:{os.environ['PATH']}"},
            capture_output=True, text=True, timeout=2 * DEADLINE, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertRegex(done.stdout, "(?s)Directory listing.*refused.*app can reach web.*8502 is open")


class Envoy(BuiltIn):
    program = "envoy"

    def tearDown(self) -> None:
        self.assertEqual(self.root.get("/v1/connect/rejections"), [])

    def test_a_destination_with_a_host_name(self) -> None:
        pods = self.pods
        pathlib.Path("/etc/hosts").write_text(f"{pods.host('outside')} ext.test other.test\n")
        pods.write("service-defaults", "ext", Protocol="http",
                   Destination={"Addresses": ["ext.test"], "Port": APP_PORT})
        pods.write("terminating-gateway", "exit", Services=[{"Name": "ext"}])
        pods.register("exit", Kind="terminating-gateway", Port=PROXY_PORT)
        pods.envoy("exit", "-gateway=terminating")
        pods.intentions("*", app="allow")
        self.service("app")
        self.service("web")
        self.gets(f"outside {pods.host('exit')}", "app", f"ext.test:{APP_PORT}")
        self.gets(f"outside {pods.host('app')}", "app", f"other.test:{APP_PORT}")
        self.gets("web 127.0.0.1", "app", f"web.virtual.consul:{APP_PORT}")

    def test_a_destination_with_tls(self) -> None:
        pods, authority = self.pods, Authority(self.directory)
        name, pair = "server.dc1.consul", authority.issue("server")
        pathlib.Path("/etc/hosts").write_text(f"{pods.host('outside')} {name} other.test\n")
        app = self.enterContext(subprocess.Popen(
            [*pods.enter("outside"), sys.executable, "-c", APP, "secure", pair.cert, pair.key],
            stderr=subprocess.DEVNULL))
        self.addCleanup(app.kill)
        destination = {"Addresses": [name], "Port": 443}
        pods.write("service-defaults", "ext", Destination=destination)
        pods.write("terminating-gateway", "exit", Services=[{"Name": "ext"}])
        pods.register("exit", Kind="terminating-gateway", Port=PROXY_PORT)
        pods.envoy("exit", "-gateway=terminating")
        pods.intentions("ext", app="allow")
        self.service("app")
        self.gets(f"secure {pods.host('exit')}", "app", f"https://{name}", "-k")
        self.gets(f"secure {pods.host('app')}", "app", "https://other.test", "-k")
        # Now the gateway encrypts, and verifies the server's name.
        pods.write("service-defaults", "ext", Protocol="http", Destination=destination)
        for sni, expected in ((name, f"secure {pods.host('exit')}"), ("other.test", "")):
            pods.write("terminating-gateway", "exit",
                       Services=[{"Name": "ext", "CAFile": authority.file, "SNI": sni}])
            self.gets(expected, "app", f"{name}:443")

    def test_an_api_gateway_as_the_source(self) -> None:
        pods = self.pods
        self.service("web")
        pods.envoy("edge", "-gateway=api", "-register", "-service=edge", f"-address={pods.host('edge')}:8443")
        pods.intentions("web", edge="allow")
        pods.write("api-gateway", "edge", Listeners=[{"Name": "a", "Port": 81, "Protocol": "tcp"}])
        self.prints("No listener of edge", 1, "intention", "explain", "edge", "web")
        pods.write("tcp-route", "web", Parents=[{"Name": "edge"}], Services=[{"Name": "web"}])
        self.gets("web 127.0.0.1", "plain", f"{pods.host('edge')}:81")
        self.prints("edge can reach web\n\nAllowed.*\n$", 0, "intention", "explain", "edge", "web")

    def test_exposed_paths_and_metrics_are_excluded(self) -> None:
        self.service("web", proxy={
            "Config": {"envoy_prometheus_bind_addr": "0.0.0.0:9102"},
            "Expose": {"Paths": [{"Path": "/up", "LocalPathPort": APP_PORT, "ListenerPort": 21500}]}})
        self.gets("web 127.0.0.1", "plain", f"{self.pods.host('web')}:21500/up")
        self.assertIn("envoy_", self.pods.curl("plain", f"{self.pods.host('web')}:9102/metrics"))


class Rules(PodTest):
    BASE = ("-proxy-uid=root", "-proxy-inbound-port=1")

    def test_exclusions(self) -> None:
        four, six = self.pods.addresses("plain")
        self.gets(f"plain {self.pods.host('app')}", "app", four)
        for flags, reached in (
                ([], []), (["-exclude-uid=1000"], [four, six]),
                ([f"-exclude-outbound-port=1:{APP_PORT}", "-exclude-outbound-port=5"], [four, six]),
                (["-exclude-outbound-cidr=10.78.0.1/24", "-consul-dns-port=8600"], [four]),
                ([f"-exclude-outbound-cidr={self.pods.host6('plain')}", "-consul-dns-ip=::1"], [six]),
                ([], []), (["-remove"], [four, six]), (["-remove"], [four, six]),
                (["-dry-run"], [four, six])):
            self.assertEqual(self.redirect("app", *self.BASE, *flags).stderr, "")
            self.assertEqual([each for each in (four, six) if self.pods.curl("app", each)], reached, flags)

    def test_a_failure_keeps_the_rules(self) -> None:
        self.redirect("app", *self.BASE)
        before = shell("nsenter --net=/run/netns/app nft list ruleset")
        self.assertIn("redirect to :15001", before)
        for flag, code in (("-exclude-uid=no-such-user", 1), ("-exclude-uid=a;b", 2), ("-proxy-uid=", 2),
                           ("-exclude-inbound-port=9:8", 2), ("-exclude-outbound-cidr=::/129", 2),
                           ("-consul-dns-ip=dns", 2), ("-proxy-outbound-port=65536", 2), ("-proxy-id=p", 2),
                           ("-node-name=n1", 2), ("-netns=", 2), ("-partition=other", 2)):
            self.assertEqual(self.redirect("app", *self.BASE, flag).returncode, code, flag)
        self.assertEqual(shell("nsenter --net=/run/netns/app nft list ruleset"), before)

    def test_a_proxy_with_the_wrong_user_does_not_loop(self) -> None:
        app = self.service("app", proxy={"TransparentProxy": {"OutboundListenerPort": 15002}})
        address = self.pods.addresses("plain")[0]
        self.gets(f"plain {self.pods.host('app')}", "app", address)
        self.redirect("app", "-node-name=n1", "-proxy-id=app-sidecar-proxy", "-proxy-uid=7",
                      f"-exclude-outbound-cidr={AGENT}")
        self.assertEqual(self.pods.curl("app", address), "")
        self.assertIn("run it as the user in -proxy-uid", app.log.read_text())


if __name__ == "__main__":
    if os.geteuid() == 0 and shutil.which("envoy") and shutil.which("nft") and ISOLATED not in os.environ:
        environment = {key: value for key, value in os.environ.items() if not key.lower().endswith("_proxy")}
        os.execvpe("unshare", ["unshare", "-nmpf", "--kill-child", "--mount-proc", "sh", "-ec", SETUP, "-",
                               sys.executable, "-B", *sys.argv], {**environment, ISOLATED: "1"})
    unittest.main()
