"""How Konsul reaches outside services: through proxies, at every address, and past a failing one."""

import base64
import json
import os
import select
import socket
import ssl
import subprocess
import unittest
import unittest.mock
import urllib.parse

import edge_support
import stubs
import test_sync
from harness import BIN, wait_until
from secured import OpensslAuthority, read, run

CREDENTIALS = "Basic " + base64.b64encode(b"me:s3cret@").decode()
DATA_KEY = {"data": {"plaintext": base64.b64encode(b"k" * 32).decode(), "ciphertext": "vault:v1:YQ=="}}
AWS = "provider=aws tag_key=a tag_value=b access_key_id=c secret_access_key=d"


def machines(*hosts):
    items = "".join(f"<item><privateIpAddress>{host}</privateIpAddress></item>" for host in hosts)
    return (f"<DescribeInstancesResponse><reservationSet><item><instancesSet>{items}</instancesSet></item>"
            "</reservationSet></DescribeInstancesResponse>")


class Proxy:
    """Needs CREDENTIALS, and takes every request to the stub `to`. `seen` has the request lines."""

    def __init__(self, test, to):
        self.to, self.seen = to, []
        self.address = stubs.tcp(test, test.host, self.talk)
        self.url = f"http://me:s3cret%40@{self.address}"

    def talk(self, near):
        head = b""
        while not head.endswith(b"\r\n\r\n") and (byte := near.recv(1)):
            head += byte
        self.seen.append(head.decode().partition(" HTTP/")[0])
        if f"Proxy-Authorization: {CREDENTIALS}\r\n" not in head.decode():
            near.sendall(b"HTTP/1.1 407 Proxy Authentication Required\r\nContent-Length: 0\r\n\r\n")
            return
        with socket.create_connection(self.to.address.split(":")) as far:
            if head.startswith(b"CONNECT"):
                near.sendall(b"HTTP/1.0 200 Connection established\r\n\r\n")
            else:
                far.sendall(head)
            while data := (source := select.select([near, far], [], [])[0][0]).recv(65536):
                (far if source is near else near).sendall(data)


class Outside(test_sync.SyncTest):
    def secure_stub(self, respond, verifies=False):
        """For api.example and its address, with a certificate from `self.authority`."""
        self.authority = OpensslAuthority(self.directory)
        self.pair = self.authority.issue("server", self.host, name="api.example")
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.pair.cert, self.pair.key)
        if verifies:
            tls.verify_mode = ssl.CERT_REQUIRED
            tls.load_verify_locations(self.authority.file)
        return stubs.Web(self, self.host, respond, tls)

    def with_hosts(self, lines, *command):
        """The command, with its own /etc/hosts."""
        if subprocess.run(["unshare", "-rm", "true"], capture_output=True, check=False).returncode != 0:
            self.skipTest("there are no mount namespaces")
        return ["unshare", "-rm", "sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"',
                self.file("hosts", lines), *command]

    def start_with_hosts(self, node, lines, *flags):
        with open(node.log_path, "ab") as log:
            node.process = subprocess.Popen(
                self.with_hosts(lines, node.program, "agent", *node.args, *flags), stdout=log, stderr=log)

    def sync_with_hosts(self, server, lines, *words):
        run(*self.with_hosts(lines, f"{BIN}/konsulctl", "sync", *words,
                             f"-http-addr={server.http_address()}"))

    def test_commands_tunnel_https_through_the_proxy(self):
        def respond(request):
            self.assertNotIn("Proxy-Authorization", request.headers)
            return {"data": {"value": "hidden"}} if request.route.startswith("/v1/") else []
        server, proxy = self.single(), Proxy(self, self.secure_stub(respond))
        sync = ("sync", "docker", "-owner=o", "-endpoint=https://api.example",
                f"-source-ca-file={self.authority.file}")
        self.environment(HTTPS_PROXY=proxy.url, NO_PROXY="", no_proxy="", VAULT_CACERT=self.authority.file)
        self.ctl(server, *sync)
        self.assertEqual(proxy.seen, ["CONNECT api.example:443"])
        template = self.file("in", '{{ (secret "a/b").Data.value }}')
        self.assertIn("hidden", self.ctl(
            server, "template", "-once", f"-template={template}", "-vault-addr=https://api.example:8200"))
        self.assertEqual(proxy.seen[-1], "CONNECT api.example:8200")
        for url, error in ((proxy.url.replace("%40", ""), "407"),
                           ("socks5://me:s3cret@a", "HTTPS_PROXY must"),
                           (f"me:s3cret@{self.host}:1", f"the proxy {self.host}:1")):
            self.environment(HTTPS_PROXY=url)
            output = self.ctl(server, *sync, code=1)
            self.assertIn(error, output)
            self.assertNotIn("s3cret", output)

    def test_a_server_uses_the_proxy_but_not_for_checks(self):
        def respond(request):
            return DATA_KEY if "transit" in request.route else (403, {})
        stub = stubs.Web(self, self.host, respond)
        proxy, port = Proxy(self, stub), stub.address.split(":")[1]
        self.environment(http_proxy=proxy.url, HTTP_PROXY="", NO_PROXY="", no_proxy="",
                         OTEL_EXPORTER_OTLP_ENDPOINT="http://otlp.example", OTEL_BLRP_SCHEDULE_DELAY="100",
                         OTEL_LOGS_EXPORTER="console, otlp")
        server = self.single(start=False)
        self.start_with_hosts(server, f"{self.host} checked.example\n", "-encryption-vault-key-name=k",
                              "-encryption-vault-address=http://vault.example:8200",
                              f"-retry-join-wan={AWS} region=r endpoint=http://ec2.example")
        wait_until("a leader", server.api.leader)
        self.local(server.api, "a", {"HTTP": f"http://checked.example:{port}/transit"})
        self.expect(server.api, "a", "passing")
        server.api.request("PUT", "/v1/connect/ca/configuration", json.dumps({"Provider": "vault", "Config": {
            "Address": "http://ca.example", "Token": "t", "RootPKIPath": "r", "IntermediatePKIPath": "i"}}))
        wait_until("each service but the checked one", lambda: {
            urllib.parse.urlsplit(line.split()[1]).netloc for line in proxy.seen} == {
                "vault.example:8200", "otlp.example", "ec2.example", "ca.example"})
        self.wait_for_log(server, ["OTEL_LOGS_EXPORTER", "console"])

    def test_a_server_tunnels_to_vault(self):
        stub = self.secure_stub(lambda request: DATA_KEY if "transit" in request.route else (403, {}))
        proxy = Proxy(self, stub)
        self.environment(HTTPS_PROXY=proxy.url, NO_PROXY="", no_proxy="")
        server = self.single("-encryption-vault-address=https://api.example:1",
                             "-encryption-vault-key-name=k",
                             f"-encryption-vault-ca-file={self.authority.file}")
        config = {"Address": "https://api.example:2", "CAFile": self.authority.file, "Token": "t",
                  "RootPKIPath": "r", "IntermediatePKIPath": "i"}
        wait_until("Vault's response", lambda: b"Vault returned 403" in server.api.request(
            "PUT", "/v1/connect/ca/configuration", json.dumps({"Provider": "vault", "Config": config})).body)
        self.assertEqual(set(proxy.seen), {"CONNECT api.example:1", "CONNECT api.example:2"})

    def test_credential_services_are_reached_directly(self):
        def respond(request):
            return {"access_token": "t", "AccessKeyId": "a", "SecretAccessKey": "b",
                    "value": [], "Functions": []}
        server, stub = self.single(), stubs.Web(self, self.host, respond)
        named = stub.address.replace(self.host, "local.example")
        self.environment(HTTP_PROXY=f"{self.host}:1", NO_PROXY="", no_proxy="", GCE_METADATA_HOST=named,
                         AWS_CONTAINER_CREDENTIALS_FULL_URI=f"http://{named}", AWS_ACCESS_KEY_ID="",
                         IDENTITY_ENDPOINT=f"http://{named}", IDENTITY_HEADER="h", HOME=self.directory)
        for source in ("aws-lambda -region=r", "gcp-cloud-run -region=r p", "azure-containers 1"):
            self.sync_with_hosts(server, f"{self.host} local.example\n", *source.split(), "-owner=o",
                                 f"-endpoint={stub.url}")

    def test_every_address_of_a_name_is_tried(self):
        stub = stubs.Web(self, self.host, lambda request: DATA_KEY if request.body else [])
        url = stub.url.replace(self.host, "two.example")
        subnet = self.host.rpartition(".")[0]
        hosts = "".join(f"{subnet}.{number} two.example\n" for number in (2, 1, 3))
        self.environment(HTTP_PROXY=f"{self.host}:1", NO_PROXY="other.example, two.example")
        server = self.single(start=False)
        self.start_with_hosts(server, hosts, f"-encryption-vault-address={url}",
                              "-encryption-vault-key-name=k")
        wait_until("a leader", server.api.leader)
        self.sync_with_hosts(server, hosts, "docker", f"-endpoint={url}")

    def test_an_entry_that_fails_or_hangs_holds_up_no_other(self):
        def hang(connection):
            while connection.recv(4096):
                pass
        cluster = self.cluster(1, ["-serf-wan-port=8302"])
        found = stubs.Web(self, self.host, lambda _: machines(cluster[0].host))
        denied = stubs.Web(self, self.host, lambda _: (403, "UnauthorizedOperation"))
        bad = [f"{AWS} region=silent endpoint=http://{stubs.tcp(self, self.host, hang)}",
               f"{AWS} region=denied endpoint={denied.url}"]
        good = f"{AWS} region=good endpoint={found.url}"
        agent = self.agent(cluster, start=False)
        agent.args[-1:] = [f"-retry-join={entry}" for entry in (*bad, good)]
        agent.start()
        others = [self.single(f"-datacenter={name}", *(f"-retry-join-wan={entry}" for entry in (*bad, last)))
                  for name, last in (("dc2", good), ("dc3", cluster[0].host))]
        # A lookup times out after 30 s.
        wait_until("the agent to join", agent.api.leader, timeout=20)
        for other in others:
            wait_until("the WAN", lambda other=other: "dc1" in other.api.request(
                "GET", "/v1/catalog/datacenters").json(), timeout=20)
        self.wait_for_log(agent, ["region=denied", "403"])
        self.assertEqual(agent.stop(), 0)

    def test_a_wan_name_may_list_the_own_datacenter_first(self):
        first, second = self.single("-serf-wan-port=8302"), self.single("-datacenter=dc2", start=False)
        self.start_with_hosts(second, f"{second.host} wan.example\n{first.host} wan.example\n",
                              "-retry-join-wan=wan.example")
        wait_until("the WAN", lambda: "dc2" in first.api.request("GET", "/v1/catalog/datacenters").json())

    def test_the_default_endpoints_of_other_aws_partitions(self):
        server, proxy = self.single(), Proxy(self, None)
        self.environment(HTTPS_PROXY=proxy.address, NO_PROXY="", no_proxy="", AWS_ACCESS_KEY_ID="a",
                         AWS_SECRET_ACCESS_KEY="b", AWS_ENDPOINT_URL="", AWS_ENDPOINT_URL_STS="")
        for region, domain in (("eusc-de-east-1", "amazonaws.eu"), ("cn-north-1", "amazonaws.com.cn")):
            self.ctl(server, "sync", "aws-rds", f"-region={region}",
                     f"-endpoint=https://vpce-1.rds.{region}.vpce.{domain}", code=1)
            self.assertEqual(proxy.seen.pop(), f"CONNECT sts.{region}.{domain}:443")

    def test_a_protected_docker_daemon(self):
        server, daemon = self.single(), self.secure_stub(lambda _: [], verifies=True)
        self.environment(DOCKER_HOST=f"tcp://{daemon.address}", DOCKER_TLS_VERIFY="1",
                         DOCKER_CERT_PATH=self.directory)
        self.assertIn(".pem", self.ctl(server, "sync", "docker", code=2))
        for name, path in (("ca", self.authority.file), ("cert", self.pair.cert), ("key", self.pair.key)):
            self.file(f"{name}.pem", read(path))
        self.assertIn("0 instances", self.ctl(server, "sync", "docker"))


class Edge(edge_support.EdgeTest):
    def test_firmware_comes_through_the_proxy_after_a_dead_server(self):
        self.host = self.edge.host
        proxy = Proxy(self, stubs.Web(self, self.host, lambda _: (404, "")))
        self.enterContext(unittest.mock.patch.dict(
            os.environ, HTTP_PROXY=proxy.url, NO_PROXY="", no_proxy=""))
        self.cli("device type set lamp")
        self.cli("device set shop.a -type=lamp")
        self.cli(f"rollout set lamp -version=2 -url=http://files.example/2 -sha256={'0' * 64}")
        self.enroll(f"-server=http://{self.host}:1", f"-server={self.link.url}",
                    f"-update-addr={self.host}:8080")
        self.wait_for_error("404")
        self.assertEqual(set(proxy.seen), {"GET http://files.example/2"})


if __name__ == "__main__":
    unittest.main()
