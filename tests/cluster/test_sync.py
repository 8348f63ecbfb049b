"""`konsulctl sync`, `export-changes` and auto-join, against stubs of the providers' published APIs."""

import base64
import hashlib
import hmac
import json
import os
import pathlib
import subprocess
import time
import unittest
import unittest.mock
import urllib.parse

import stubs
from harness import BIN, Api, fresh_subnet, wait_until
from native import ChecksTest
from secured import DENY, MANAGEMENT, run


def container(name, port, **labels):
    return {"Names": [f"/{name}"], "Image": "web:1", "State": "running", "Status": "Up 1 hour",
            "Labels": {"konsul.service": "web", **labels},
            "Ports": [{"PrivatePort": 80, "PublicPort": port, "Type": "tcp"}],
            "NetworkSettings": {"Networks": {"bridge": {"IPAddress": "172.17.0.2"}}}}


class SyncTest(ChecksTest):
    def setUp(self):
        super().setUp()
        self.host = f"{fresh_subnet()}.1"
        # No credentials or metadata addresses but the test's own.
        self.environment(GCE_METADATA_HOST=f"{self.host}:1", AWS_EC2_METADATA_DISABLED="true",
                         AZURE_POD_IDENTITY_AUTHORITY_HOST=f"http://{self.host}:1")

    def environment(self, **variables):
        self.enterContext(unittest.mock.patch.dict(os.environ, variables))

    def ctl(self, server, *words, code=0):
        done = server.ctl(*words)
        self.assertEqual(done.returncode, code, done)
        return done.stdout + done.stderr

    def background(self, server, *words):
        process = subprocess.Popen([f"{BIN}/konsulctl", *words, f"-http-addr={server.http_address()}"],
                                   stdout=subprocess.DEVNULL)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def addresses(self, server, service, query=""):
        return sorted((each["Service"]["Address"], each["Service"]["Port"])
                      for each in self.instances(server.api, service, query).values())


class Cloud:
    """Issues tokens that last for two requests, throttles once, and has one item on each page."""

    def __init__(self, test, page):
        self.page, self.grants, self.uses, self.throttled, self.broken = page, [], 0, False, False
        self.web = stubs.Web(test, test.host, self.respond)

    def respond(self, request):
        if request.route.endswith("/token"):
            self.grants.append(dict(urllib.parse.parse_qsl(request.body.decode())) or request.query)
            self.uses = 0
            return {"access_token": f"t{len(self.grants)}", "expires_in": "3600"}
        self.uses += 1
        if request.headers["Authorization"] != f"Bearer t{len(self.grants)}" or self.uses > 2:
            return 401, {"error": "expired"}
        number = int(request.query.get("pageToken", 0))
        if number == 1 and not self.throttled:
            self.throttled, self.uses = True, 0
            return 429, {}, {"Retry-After": "1"}
        return (403, {"error": "denied"}) if self.broken and number == 2 else self.page(number, request)


class Sync(SyncTest):
    def docker(self):
        self.containers = [container("a", 8001), container("b", 8002, **{"konsul.tags": "x,y"}),
                           container("unlabelled", 8003, **{"konsul.service": ""})]
        daemon = stubs.Web(self, f"{self.directory}/docker.sock", lambda request: (
            {"ID": "1", "Name": "h"} if request.route == "/info" else self.containers))
        return "sync", "docker", f"-endpoint={daemon.url}", "-address=10.0.0.7"

    def test_it_changes_only_what_differs_and_is_its_own(self):
        server, command = self.single(), self.docker()
        self.assertIn("would create web 10.0.0.7:8001", self.ctl(server, *command, "-dry-run"))
        self.assertEqual(self.addresses(server, "web"), [])
        self.ctl(server, *command)
        self.assertEqual(self.addresses(server, "web", "?passing&tag=y"), [("10.0.0.7", 8002)])
        before = self.instances(server.api, "web")
        self.assertIn("2 instances, 0 changes", self.ctl(server, *command))
        self.assertEqual(self.instances(server.api, "web"), before)
        self.containers[0]["Status"] = "Up 1 hour (unhealthy)"
        self.ctl(server, *command)
        self.assertEqual(self.addresses(server, "web", "?passing"), [("10.0.0.7", 8002)])
        server.api.request("PUT", "/v1/catalog/register", json.dumps({
            "Node": min(before), "SkipNodeUpdate": True, "Service": {"Service": "web", "Port": 1}}))
        self.containers = (404, "gone")
        self.ctl(server, *command, code=1)
        self.assertEqual(len(self.addresses(server, "web")), 3)
        self.containers = []
        self.assertIn("0 changes", self.ctl(server, *command, "-owner=another"))
        self.assertIn("2 changes", self.ctl(server, *command))
        self.assertEqual(self.addresses(server, "web"), [("", 1)])
        self.assertIn("0 changes", self.ctl(server, *command))

    def test_docker_addresses_and_purging(self):
        """Registrator's issues 13 and 316, and consul-aws issue 10."""
        server, command = self.single(), (*self.docker(), "-owner=mine")
        self.containers[0]["Ports"][0]["IP"] = "127.0.0.1"
        self.assertIn("skipping container a", self.ctl(server, *command))
        self.assertEqual(self.addresses(server, "web"), [("10.0.0.7", 8002)])
        self.containers[0]["Labels"]["konsul.network"] = "shop"
        self.containers[0]["NetworkSettings"]["Networks"]["shop"] = {"IPAddress": "172.18.0.9"}
        self.ctl(server, *command[:3], "-owner=mine")
        self.assertEqual(self.addresses(server, "web"), [("172.17.0.2", 80), ("172.18.0.9", 80)])
        self.ctl(server, "sync", "docker", f"-endpoint=unix://{self.directory}/gone", "-owner=mine", "-purge")
        self.assertEqual(self.addresses(server, "web"), [])

    def test_docker_labels_and_host_networking(self):
        """Registrator's issues 152 and 474."""
        server, command = self.single(), self.docker()
        host = {"Ports": [], "HostConfig": {"NetworkMode": "host"}}
        self.containers = [container("a", 1, **{"konsul.port": "http"}), container("b", 2) | host,
                           container("c", 3, **{"konsul.port": "65616"}) | host,
                           container("d", 4, **{"konsul.port": "81", "konsul.tags": "x, y, "}) | host]
        self.assertRegex(self.ctl(server, *command), "(?s)a: the label.*b: host networking.*c: the label")
        self.assertEqual([(each["Service"]["Port"], each["Service"]["Tags"])
                          for each in self.instances(server.api, "web").values()], [(81, ["x", "y"])])

    def test_in_namespaces_with_acls_and_a_quota(self):
        server = self.single("-config-file=" + self.file("c.json", json.dumps({"acl": DENY})))
        api, command = self.api(server, token=MANAGEMENT), self.docker()
        rules = """node_prefix "docker-" { policy = "write" } service "web" { policy = "write" }
                   key_prefix "konsul-sync/" { policy = "write" } session_prefix "" { policy = "write" }
                   namespace "default" { policy = "read" }"""
        tokens = {"default": wait_until("a token", lambda: api.create_token("sync", rules))}
        for team in "ab":
            api.call("PUT", "/v1/namespace", {"Name": team, "Quota": {"Instances": 2},
                                              "ACLs": {"PolicyDefaults": [{"Name": "sync"}]}})
            tokens[team] = api.call("PUT", f"/v1/acl/token?ns={team}", {})
        commands = {team: (*command, f"-token={token['SecretID']}") for team, token in tokens.items()}

        def ports(team):
            return sorted(each["Service"]["Port"]
                          for each in self.instances(api, "web", f"?ns={team}").values())
        for changes in (2, 0):
            for words in commands.values():
                self.assertIn(f"2 instances, {changes} changes", self.ctl(server, *words))
        self.assertIn("one namespace", self.ctl(server, *commands["a"], "-namespace=*", code=2))
        self.containers[0] = container("c", 8003)
        follower = self.background(server, *commands["a"], "-follow", "-interval=1s")
        wait_until("a replacement within the quota", lambda: ports("a") == [8002, 8003])
        follower.terminate()
        self.assertEqual((follower.wait(), ports("b"), ports("default")), (0, [8001, 8002], [8001, 8002]))
        self.ctl(server, *commands["a"], "-purge")
        # One is hidden from the sync's token, and one is in another namespace.
        for team in ("default", "b"):
            api.call("PUT", "/v1/catalog/register", {
                "Node": min(self.instances(api, "web", f"?ns={team}")), "SkipNodeUpdate": True,
                "Service": {"Service": "theirs"}})
        self.ctl(server, *commands["default"], "-purge")
        self.ctl(server, *command, f"-token={MANAGEMENT}", "-namespace=b", "-purge")
        self.assertEqual(ports("*"), [])
        self.assertEqual(len(api.call("GET", "/v1/catalog/service/theirs")), 2)
        self.assertEqual(len(api.call("GET", "/v1/catalog/nodes?node-meta=external-node:true")), 2)

    def test_discover_refuses_too_many_members(self):
        server, redis = self.single(), stubs.Redis(self, self.host)
        redis.peers = [f"127.254.{n // 250}.{n % 250 + 1}" for n in range(1024)]
        self.assertIn("more than 1,024 members",
                      self.ctl(server, "discover", "-service=db", f"redis://{redis.address}", code=1))

    def test_discover_goes_on_while_a_member_is_starting(self):
        def postgres(*messages):
            def talk(connection):
                for kind, body in messages:
                    connection.sendall(kind + (len(body) + 4).to_bytes(4, "big") + body)
                while connection.recv(1000):
                    pass
            return stubs.tcp(self, self.host, talk)
        server, command = self.single(), ("discover", "-service=db")
        starting = postgres((b"E", b"C57P03\0Mthe database system is starting up\0\0"))
        ready, row = (b"Z", b"I"), (b"D", b"\0\3" + b"\0\0\0\1f" * 3)
        alone = postgres((b"R", bytes(4)), ready, row, ready, row, ready, ready, ready)
        self.ctl(server, *command, f"postgresql://{alone}")
        self.assertIn("starting up", self.ctl(server, *command, f"postgresql://{starting}"))

    def test_a_second_instance_waits_for_the_lock(self):
        server, command = self.single(), (*self.docker(), "-follow", "-interval=1s")
        ports = [stubs.free_port(self.host) for _ in range(2)]

        def active(port):
            text = Api(self.host, port).request("GET", "/metrics").body.decode()
            return next(line for line in text.splitlines() if line.startswith("konsul_sync_active"))[-1]
        first = self.background(server, *command, f"-metrics-addr={self.host}:{ports[0]}")
        wait_until("the first to lead", lambda: active(ports[0]) == "1")
        self.background(server, *command, f"-metrics-addr={self.host}:{ports[1]}")
        wait_until("the second to wait", lambda: active(ports[1]) == "0")
        first.terminate()
        self.assertEqual(first.wait(), 0)
        self.containers = self.containers[:1]
        wait_until(
            "the second to sync", lambda: active(ports[1]) == "1" and len(self.addresses(server, "web")) == 1
        )

    def check_cloud(self, cloud, *command):
        server, command = self.single(), (*command, f"-endpoint={cloud.web.url}")
        self.assertIn("5 instances, 5 changes", self.ctl(server, *command))
        self.assertTrue(cloud.throttled and len(cloud.grants) > 1)
        cloud.broken = True
        self.assertIn("403", self.ctl(server, *command, code=1))
        return [self.addresses(server, f"s{n}", "?passing") for n in range(5)]

    def test_cloud_run(self):
        cloud = Cloud(self, lambda n, _: {"nextPageToken": str(n + 1) if n < 4 else "", "services": [{
            "name": f"projects/p/locations/r/services/s{n}", "uri": f"https://s{n}.run.example",
            "latestReadyRevision": "r1"}]})
        key = f"{self.directory}/key.pem"
        run("openssl", "genrsa", "-out", key)
        self.environment(GOOGLE_APPLICATION_CREDENTIALS=self.file("account.json", json.dumps({
            "type": "service_account", "client_email": "sync@example.com",
            "private_key": pathlib.Path(key).read_text(), "token_uri": f"{cloud.web.url}/token"})))
        self.assertEqual(self.check_cloud(cloud, "sync", "gcp-cloud-run", "-region=r", "p"),
                         [[(f"s{n}.run.example", 443)] for n in range(5)])
        text, _, signature = cloud.grants[0]["assertion"].rpartition(".")
        pathlib.Path(self.directory, "signature").write_bytes(base64.urlsafe_b64decode(signature + "=="))
        run("openssl", "dgst", "-sha256", "-prverify", key, "-signature", f"{self.directory}/signature",
            self.file("text", text))

    def test_azure_containers(self):
        cloud = Cloud(
            self,
            lambda n, request: {
                "nextLink": f"{cloud.web.url}{request.route}?pageToken={n + 1}" if n < 4 else None,
                "properties": {"instanceView": {"state": "Running"}},
                "value": [
                    {
                        "id": f"/subscriptions/1/s{n}",
                        "name": "group" if n else "s0",
                        "tags": {"Konsul-Service": f"s{n}"} if n else {},
                        "properties": {
                            "provisioningState": "Succeeded",
                            "ipAddress": {"ip": f"10.0.0.{n}", "ports": [{"port": 80}]},
                        },
                    }
                ],
            },
        )
        self.environment(AZURE_AUTHORITY_HOST=cloud.web.url, AZURE_TENANT_ID="t", AZURE_CLIENT_ID="c",
                         AZURE_CLIENT_SECRET="a&b")
        self.assertEqual(self.check_cloud(cloud, "sync", "azure-containers", "1"),
                         [[(f"10.0.0.{n}", 80)] for n in range(5)])
        self.assertEqual(cloud.grants[0]["client_secret"], "a&b")

    def test_an_azure_id_in_another_case_is_the_same_instance(self):
        group = {"name": "web", "properties": {"ipAddress": {"ip": "10.0.0.1"}}}
        server, cloud = self.single(), Cloud(self, lambda *_: {"value": [group]})
        self.environment(AZURE_POD_IDENTITY_AUTHORITY_HOST=cloud.web.url)
        for name, action in (("Shop", "create"), ("SHOP", "update")):
            group["id"] = f"/subscriptions/1/resourceGroups/{name}/web"
            out = self.ctl(server, "sync", "azure-containers", "1", f"-endpoint={cloud.web.url}")
            self.assertIn(f"{action} web", out)

    def test_only_running_container_groups_pass_with_the_identity_of_app_service(self):
        names, grants = ("Running", "Stopped", "Failed", "deleted"), []

        def respond(request):
            name = request.route.rpartition("/")[2]
            if name == "identity":
                grants.append((request.headers["X-IDENTITY-HEADER"], request.query["api-version"]))
                return {"access_token": "t", "expires_on": str(int(time.time()) + 3600)}
            if name == "containerGroups":
                return {"value": [{"id": f"/{each}", "name": "web", "properties": {
                    "provisioningState": "Succeeded", "ipAddress": {"ip": f"10.0.0.{n}"}}}
                    for n, each in enumerate(names)]}
            return (404, {}) if name == "deleted" else {"properties": {"instanceView": {"state": name}}}
        server, azure = self.single(), stubs.Web(self, self.host, respond)
        command = "sync", "azure-containers", "1", f"-endpoint={azure.url}"
        self.environment(IDENTITY_ENDPOINT=f"{azure.url}/identity")
        self.assertIn("without IDENTITY_HEADER", self.ctl(server, *command, code=1))
        self.environment(IDENTITY_HEADER="h")
        self.assertIn("3 instances", self.ctl(server, *command))
        self.assertEqual(self.addresses(server, "web", "?passing"), [("10.0.0.0", 0)])
        self.assertEqual(grants, [("h", "2019-08-01")])


class AutoJoin(SyncTest):
    def join(self, cluster, query):
        agent = self.agent(cluster, start=False)
        agent.args[-1] = f"-retry-join=provider={query}"
        return agent.start()

    def test_a_flexible_scale_set(self):
        cluster = self.cluster(1)

        def respond(request):
            if request.route.endswith("/token"):
                return {"access_token": "t", "expires_in": 3600}
            if request.route.endswith("/virtualMachines"):
                cards = {"networkInterfaces": [{"id": "/deleted"}, {"id": "/card"}]}
                is_member = request.query["$filter"].endswith("/virtualMachineScaleSets/servers'")
                return {"value": [{"properties": {"networkProfile": cards}}] * is_member}
            address = {"properties": {"privateIPAddress": cluster[0].host}}
            return {"properties": {"ipConfigurations": [address]}} if request.route == "/card" else (404, {})
        azure = stubs.Web(self, self.host, respond)
        self.environment(AZURE_POD_IDENTITY_AUTHORITY_HOST=azure.url)
        query = f"azure subscription_id=1 resource_group=g endpoint={azure.url} vm_scale_set="
        wait_until("the agent to join", self.join(cluster, query + "servers").api.leader)
        self.wait_for_log(self.join(cluster, query + "srevers"), ["srevers", "404"])

    def test_google_is_asked_only_for_what_selects_a_machine(self):
        queries = []
        google = Cloud(self, lambda _, request: queries.append(request.query) or {})
        self.environment(GCE_METADATA_HOST=google.web.address)
        self.join(self.cluster(1, start=False),
                  f"gce project_name=p label_key=role label_value=konsul endpoint={google.web.url}")
        wait_until("a query", lambda: queries)
        self.assertEqual(queries[0]["filter"], "labels.role eq konsul")
        self.assertEqual(
            queries[0]["fields"],
            "items/*/instances(status,tags/items,labels,networkInterfaces/networkIP),nextPageToken")

    def test_each_provider_finds_the_server(self):
        cluster = self.cluster(1)
        found = cluster[0].host
        google = Cloud(
            self,
            lambda *_: {
                "items": {
                    "zones/a": {
                        "instances": [
                            {
                                "status": "RUNNING",
                                "tags": {"items": ["konsul"]},
                                "networkInterfaces": [{"networkIP": found}],
                            }
                        ]
                    }
                }
            },
        )
        azure = Cloud(self, lambda *_: {"value": [{"tags": {"Role": "konsul"}, "properties": {
            "ipConfigurations": [{"properties": {"privateIPAddress": found}}]}}]})
        pods = stubs.Web(
            self,
            self.host,
            lambda request: {
                "items": [{"status": {"phase": "Running", "podIP": found}}]
                * (request.query["labelSelector"] == "a=b,c=d")
            },
        )
        self.environment(
            GCE_METADATA_HOST=google.web.address, AZURE_POD_IDENTITY_AUTHORITY_HOST=azure.web.url
        )
        for query in (
            f"gce project_name=p tag_value=konsul endpoint={google.web.url}",
            f"azure subscription_id=1 tag_name=role tag_value=konsul endpoint={azure.web.url}",
            f'k8s label_selector="a=b,c=d" token_file={self.file("token", "t")} endpoint={pods.url}',
        ):
            wait_until(query, self.join(cluster, query).api.leader)


class Export(SyncTest):
    def test_a_webhook_gets_every_change_across_failures(self):
        server, key, events, down = self.single(), os.urandom(32), [], []

        def receive(request):
            signed = f"{request.headers['webhook-id']}.{request.headers['webhook-timestamp']}.".encode()
            signature = base64.b64encode(hmac.digest(key, signed + request.body, hashlib.sha256)).decode()
            if down or request.headers["webhook-signature"] != f"v1,{signature}":
                return 400, ""
            if len(request.body) > 10_000:
                return 413, ""
            events.append(json.loads(request.body))
            return ""

        def wait_for(kind, subject):
            return wait_until(
                f"{kind} {subject}",
                lambda: next(
                    (
                        each
                        for each in events
                        if (each["type"], each["subject"]) == (f"io.konsul.{kind}", subject)
                    ),
                    None,
                ),
            )

        cursor = pathlib.Path(self.directory, "cursor")
        command = ("export-changes", f"-cursor={cursor}", stubs.Web(self, self.host, receive).url,
                   "-secret-file=" + self.file("secret", "\ufeff" + base64.b64encode(key).decode()))
        server.put("konsul/secret-prefixes/s/", "")
        server.put("s/a", "hidden")
        server.put("large", "x" * 10_000)
        exporter = self.background(server, *command)
        self.assertIsNone(wait_for("kv.put", "s/a")["data"]["Value"])
        self.assertEqual(wait_for("kv.put", "large")["data"]["Hidden"], "size")
        wait_until("both cursors", lambda: {"kv", "catalog"} <= json.loads(cursor.read_text()).keys())
        down.append(True)
        server.put("b", "1")
        server.api.kv("DELETE", "b")
        self.external(server.api, "x", {})
        exporter.kill()
        down.clear()
        exporter = self.background(server, *command)
        self.assertEqual(wait_for("kv.put", "b")["data"]["Value"], "MQ==")
        wait_for("kv.deleted", "b")
        wait_for("service.registered", "db")
        exporter.kill()
        snapshot = server.api.request("GET", "/v1/snapshot").body
        server.put("c", "1")
        server.api.request("PUT", "/v1/snapshot", snapshot)
        self.background(server, *command)
        wait_for("resync", "kv")

    def test_a_consumer_that_drops_duplicates_follows_a_restore_and_a_new_prefix(self):
        server, file = self.single(), pathlib.Path(self.file("changes", ""))
        command = ("export-changes", f"-cursor={file}.cursor", "-table=kv", "-prefix=a", str(file))

        def wait_for(**expected):
            def copy():
                events = {each["id"]: each for each in map(json.loads, file.read_text().split("\n")[:-1])}
                return {each["subject"]: base64.b64decode(each["data"]["Value"])
                        for each in events.values() if each["type"] == "io.konsul.kv.put"}
            wait_until(f"the copy {expected}", lambda: copy() == expected)
        server.put("a", "1")
        server.put("b", "1")
        snapshot = server.api.request("GET", "/v1/snapshot").body
        exporter = self.background(server, *command)
        wait_for(a=b"1")
        for _ in range(2):
            server.put("a", "2")
            wait_for(a=b"2")
            server.api.request("PUT", "/v1/snapshot", snapshot)
            wait_for(a=b"1")
        exporter.terminate()
        exporter.wait()
        self.background(server, *command, "-prefix=b")
        wait_for(a=b"1", b=b"1")

    def test_a_file_continues_after_half_a_line(self):
        server, file = self.single(), pathlib.Path(self.file("changes", '{"cut'))
        server.put("a", "1")
        server.put("other", "1")
        self.background(
            server, "export-changes", f"-cursor={file}.cursor", "-table=kv", "-prefix=a", str(file)
        )
        wait_until("an event", lambda: file.read_text().count("\n") == 2)
        self.assertEqual(json.loads(file.read_text().splitlines()[1])["subject"], "a")


if __name__ == "__main__":
    unittest.main()
