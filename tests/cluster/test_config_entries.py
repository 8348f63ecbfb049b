"""Config entries on real servers: schema, concurrency, permissions, CLI, bootstrap and snapshots."""

import concurrent.futures
import hashlib
import io
import json
import struct
import tarfile
import time
import unittest

from acl_support import AclTest, Client
from entry_support import CORPUS, SAMPLES, entries, entry, write_samples
from harness import Api, Server, wait_until
from secured import configure

FAST = "-raft-multiplier=1"


def source(**fields: object) -> dict:
    return entry("service-intentions", "db", Sources=[{"Name": "web", **fields}])


def route(**http: object) -> dict:
    return entry("service-router", "web", Routes=[{"Match": {"HTTP": http}}])


def listeners(*each: dict, **fields: object) -> dict:
    return entry("ingress-gateway", "in", Listeners=list(each), **fields)


def balancer(**fields: object) -> dict:
    return entry("service-resolver", "web", LoadBalancer=fields)


WEB, GET = [{"Name": "web"}], [{"Action": "allow", "HTTP": {"Methods": ["GET"]}}]
REFUSED = [
    (400, 'invalid config key "Routes[0].Match.HTTP.Path"', route(Path="/")),
    (400, "mesh_gateway is given twice", entry("service-defaults", "a", MeshGateway={}, mesh_gateway={})),
    (400, "must be a single value", entry("service-defaults", "a", Protocol=["http"])),
    (400, "must be a whole number", listeners({"Port": 1.5})),
    (400, "default partition", entry("service-defaults", "a", Partition="team")),
    (400, "Sources[0].SamenessGroup", source(Action="allow", SamenessGroup="other")),
    (500, "needs one of", entry("service-defaults", "a", RateLimits={"InstanceLevel": {"Routes": [{}]}})),
    (400, "20 levels", entry("proxy-defaults", "global", Config=json.loads('{"a":' * 25 + "1" + "}" * 25))),
    (500, "control character", entry("service-defaults", "a\0b")),
    (500, "longer than 256", entry("service-defaults", "a" * 257)),
    (500, "not a wildcard", entry("service-defaults", "*")),
    (500, "element count 64", entry("mesh", "mesh", Meta={str(n): "" for n in range(65)})),
    (500, "EnvoyExtensions[0]", entry("service-defaults", "a", EnvoyExtensions=[{"Required": True}])),
    (500, "Config.protocol", entry("proxy-defaults", "global", Config={"protocol": 1})),
    (500, "must be 100, not 99.99", entry("service-splitter", "web", Splits=[{"Weight": 99.99}])),
    (500, "a proxy can change", entry("service-splitter", "web", Splits=[
        {"Weight": 100, "RequestHeaders": {"Set": {"Host": "a"}}}])),
    (500, "PathRegex is invalid", route(PathRegex="(?=a)")),
    (500, "50000 steps", route(Header=[{"Name": "a", "Regex": "a{1000}"}] * 60)),
    (500, "10000 items", entry("service-router", "web", Routes=[{}] * 10001)),
    (500, "20000 steps", entry("service-resolver", "web", Subsets={
        f"s{n}": {"Filter": "Service.ID matches `a{999}`"} for n in range(30)})),
    (500, "not a valid expression", entry("service-resolver", "web", Subsets={"a": {"Filter": "a b c"}})),
    (500, "needs the Policy ring_hash", balancer(HashPolicies=[{"SourceIP": True}])),
    (500, "either Field and FieldValue", balancer(Policy="maglev", HashPolicies=[{"Field": "header"}])),
    (500, "At least one source", entry("service-intentions", "db", Sources=[])),
    (500, "Action must be set", source()),
    (500, "Action must be one of allow, deny", source(Action="Deny")),
    (500, "Action must be omitted", source(Action="allow", Permissions=GET)),
    (500, "HTTP should not be empty", source(Permissions=[{"Action": "deny", "HTTP": {}}])),
    (500, "LegacyMeta must be omitted", source(Action="allow", LegacyMeta={"a": "b"})),
    (500, "partial values", source(Name="web-*", Action="deny")),
    (500, "wildcarded destinations", {**source(Permissions=GET), "Name": "*"}),
    (500, 'Sources[1].Name defines "WEB" more than once', entry("service-intentions", "db", Sources=[
        {"Name": name, "Action": "deny"} for name in ("web", "WEB")])),
    (500, "tcp", source(Permissions=GET)),
    (500, "port 80 declared on two listeners", listeners(*[{"Port": 80, "Services": WEB}] * 2)),
    (500, "Port must be from 0 to 65535", listeners({"Port": 65536})),
    (500, "needs the Protocol http", listeners({"Port": 80, "Services": [{"Name": "*"}]})),
    (500, "leftmost", listeners({"Port": 80, "Protocol": "http",
                                 "Services": [{"Name": "web", "Hosts": ["a.*"]}]})),
    (500, "less than", listeners(TLS={"TLSMinVersion": "TLSv1_3", "TLSMaxVersion": "TLSv1_2"})),
    (500, "CertFile, CAFile, and KeyFile", entry("terminating-gateway", "out", Services=[
        {"Name": "a", "CertFile": "c"}])),
]


def pack(value: object) -> bytes:
    """MessagePack."""
    if isinstance(value, dict):
        return struct.pack(">BH", 0xde, len(value)) + b"".join(pack(k) + pack(v) for k, v in value.items())
    if isinstance(value, list):
        return struct.pack(">BH", 0xdc, len(value)) + b"".join(map(pack, value))
    if isinstance(value, str | bytes):
        data = value.encode() if isinstance(value, str) else value
        return struct.pack(">BH", 0xda, len(data)) + data
    return b"\xc0" if value is None else struct.pack(">BQ", 0xcf, value)


def consul_archive(*more: dict) -> bytes:
    """What Consul 1.7.3 saved, followed by entries with the fields of later versions."""
    state = (CORPUS / "consul_state/consul-1.7.3-entries").read_bytes() + b"".join(
        b"\x16" + pack(pack(each.pop("Kind")) + pack({"Op": "", "Entry": each})) for each in more)
    files = {"meta.json": json.dumps({"Version": 1, "ID": "a", "Index": 21, "Term": 2,
                                      "ConfigurationIndex": 1, "Configuration": {"Servers": []},
                                      "Size": len(state)}).encode(), "state.bin": state}
    files["SHA256SUMS"] = "".join(
        f"{hashlib.sha256(data).hexdigest()}  {name}\n" for name, data in files.items()).encode()
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w:gz", format=tarfile.USTAR_FORMAT) as archive:
        for name, data in files.items():
            info = tarfile.TarInfo(name)
            info.size = len(data)
            archive.addfile(info, io.BytesIO(data))
    return out.getvalue()


class ConfigEntries(AclTest):
    maxDiff = None

    def assert_fails(self, client: Client, request: tuple, status: int, *words: str) -> None:
        reply = client.request(*request)
        for word in words:
            self.assertIn(word, reply.body.decode())
        self.assertEqual(reply.status, status, reply.body)

    def test_bad_entries_are_refused_by_name(self) -> None:
        client = Client(self.single(FAST))
        for status, text, each in REFUSED:
            with self.subTest(text):
                self.assert_fails(client, ("PUT", "/v1/config", each), status, text,
                                  f"config entry {each['Kind']} \"{each['Name'][0]}")
        self.assert_fails(client, ("PUT", "/v1/config", entry("sameness-group", "a")), 400, "supports only")
        for query, text in ("ns=team", "does not exist"), ("sameness-group=a", "are not supported"):
            self.assert_fails(client, ("GET", f"/v1/config/mesh?{query}"), 400, text)
        self.assertEqual(client.get("/v1/config/?ns=default"), [])

    def test_entries_survive_a_snapshot_and_block_until_they_change(self) -> None:
        client = Client(self.single(FAST))
        written = write_samples(client)
        self.assertEqual(entries(client), written)
        self.assertEqual(client.node.api.metrics()["konsul_config_entries"], len(written))
        self.assert_fails(client, ("DELETE", "/v1/config/service-resolver/web"), 500, "cannot delete", "v1")
        saved, before = client.request("GET", "/v1/snapshot").body, client.get("/v1/config/")
        for each in before:
            self.assertTrue(client.put(f"/v1/config?cas={each['ModifyIndex']}", each))
        self.assertEqual(client.get("/v1/config/"), before)

        for path, change, status in (("db", ("PUT", "/v1/config", source(Action="deny")), 200),
                                     ("db", ("PUT", "/v1/snapshot", saved), 404),
                                     ("WEB", ("DELETE", "/v1/config/service-intentions/web"), 404)):
            target = f"/v1/config/service-intentions/{path}"
            index = client.request("GET", target).headers["X-Consul-Index"]
            waiting = client.send(f"{target}?index={index}")
            self.addCleanup(waiting.close)
            client.put("/v1/config", entry("service-defaults", "unrelated", Meta={"at": index}))
            time.sleep(0.1)
            client.call(*change)
            response = waiting.getresponse()
            self.assertEqual(response.status, status)
            self.assertGreater(int(response.headers["X-Consul-Index"]), int(index))
        filtered = client.get("/v1/config/service-defaults?filter=at+in+Meta")
        self.assertEqual([each["Name"] for each in filtered], ["unrelated"])
        client.put("/v1/snapshot", saved)
        self.assertEqual(entries(client), written)

        old = Client(self.start_with(feature_level_max=6))
        self.assert_fails(old, ("PUT", "/v1/config", SAMPLES["mesh"]), 500, "feature level 7")
        self.assertIn(b"level", old.request("PUT", "/v1/snapshot", saved).body)
        self.assertEqual(entries(old), {})

    def start_with(self, **settings: object) -> Server:
        server = configure(self.single(FAST, start=False), **settings)
        self.start_single(server)
        return server

    def test_concurrent_writers_succeed_but_never_close_a_cycle(self) -> None:
        servers = self.cluster(3)

        def write(number: int, each: dict, query: str = "") -> tuple[int, bytes]:
            api = Api(servers[number % 3].host)
            reply = api.request("PUT", f"/v1/config{query}", json.dumps(each))
            api.close()
            return reply.status, reply.body.strip()
        with concurrent.futures.ThreadPoolExecutor(30) as pool:
            resolvers = [entry("service-resolver", f"s{n}") for n in range(90)]
            self.assertEqual(set(pool.map(write, range(90), resolvers)), {(200, b"true")})
            pairs = [entry("service-resolver", f"s{n}", Redirect={"Service": f"s{n ^ 1}"}) for n in range(60)]
            statuses = [status for status, _ in pool.map(write, range(60), pairs)]
            self.assertEqual([sorted(statuses[n:n + 2]) for n in range(0, 60, 2)], [[200, 500]] * 30)
            rivals = [entry("mesh", "mesh", Meta={"by": str(n)}) for n in range(30)]
            self.assertEqual(sorted(pool.map(write, range(30), rivals, ["?cas=0"] * 30)),
                             [(200, b"false")] * 29 + [(200, b"true")])

    def test_permissions_depend_on_the_kind(self) -> None:
        node = self.secured()
        self.root.put("/v1/config", {**source(Action="deny"), "Name": "*"})
        self.root.put("/v1/config", source(Action="deny"))
        owner = self.client(node, service={"web": "write", "api": "read"})
        token = self.root.token('service "web" { policy = "read" intentions = "write" }')
        guard = Client(node, token["SecretID"])
        operator = self.client(node, operator="write")
        own = {**source(Action="allow"), "Name": "web"}
        for each, allowed in (
                (entry("service-resolver", "web", Redirect={"Service": "api"}), owner),
                (entry("service-resolver", "web", Failover={"*": {"Targets": [{"Service": "db"}]}}), None),
                (entry("service-router", "web", Routes=[{"Destination": {"Service": "db"}}]), None),
                (own, guard), ({**own, "Name": "*"}, None),
                (entry("terminating-gateway", "web"), operator),
                (entry("proxy-defaults", "global"), operator)):
            for client in (owner, guard, operator):
                self.assertEqual(client.status("PUT", "/v1/config", each),
                                 200 if client is allowed else 403, each)
        self.assertEqual(list(entries(Client(node))), ["proxy-defaults/global"])
        self.assertEqual(list(entries(owner)), [
            "proxy-defaults/global", "service-intentions/*", "service-intentions/web", "service-resolver/web",
            "terminating-gateway/web"])
        for client, status in ((owner, 200), (operator, 403)):
            self.assertEqual(client.status("GET", "/v1/config/service-intentions/*"), status)
        self.assert_denied(owner.request("DELETE", "/v1/config/service-intentions/web"))

    def test_commands(self) -> None:
        client = Client(self.single(FAST))
        hcl, names = str(CORPUS / "config_entry/resolver.hcl"), ("-kind=service-resolver", "-name=web")
        self.assertEqual(self.succeeds(client, "config", "write", hcl),
                         "Config entry written: service-resolver/web\n")
        self.assertEqual(entries(client), {"service-resolver/web": SAMPLES["service-resolver"]})
        self.succeeds(client, "config", "write", "-cas", "-", stdin='\ufeff {"Kind": "mesh"}')
        self.assertEqual(self.succeeds(client, "config", "list"), "mesh/mesh\nservice-resolver/web\n")
        self.assertEqual(self.succeeds(client, "config", "list", names[0], "-filter=v2 in Subsets"), "")
        index = json.loads(self.succeeds(client, "config", "read", *names))["ModifyIndex"]
        for code, text, *args in ((1, "not written", "write", "-cas", hcl),
                                  (1, "line 1", "write", self.file("bad.hcl", "Kind = = 1")),
                                  (1, "line 2", "write", self.file("bad.json", '{"Kind": 1,\n}\n\n')),
                                  (1, "not deleted", "delete", "-cas", f"-modify-index={index + 1}", *names),
                                  (1, "not found", "read", names[0], "-name=other"),
                                  (2, "-filename", "delete", names[0])):
            done = client.ctl("config", *args)
            self.assertEqual((done.returncode, text in done.stderr), (code, True), done.stderr)
        self.succeeds(client, "config", "delete", "-cas", f"-modify-index={index}", f"-filename={hcl}")
        self.assertEqual(list(entries(client)), ["mesh/mesh"])

    def test_bootstrap_creates_missing_entries_in_any_order(self) -> None:
        node = self.start_with(config_entries={"bootstrap": [
            entry("service-resolver", "alias", Redirect={"Service": "web", "ServiceSubset": "v1"}),
            entry("service-resolver", "lost", Redirect={"Service": "web", "ServiceSubset": "v9"}),
            entry("service-splitter", "empty"), *reversed(SAMPLES.values())]})
        client = Client(node)
        wait_until("the refusal", lambda: "v9" in node.log())
        self.assertIn("no splits configured", node.log())
        self.assertEqual(len(entries(client)), len(SAMPLES) + 1)
        client.put("/v1/config", entry("mesh", "mesh", Meta={"changed": "yes"}))
        client.call("DELETE", "/v1/config/service-resolver/alias")
        self.restart(node)
        wait_until("the entry", lambda: "service-resolver/alias" in entries(client))
        self.assertEqual(entries(client)["mesh/mesh"]["Meta"], {"changed": "yes"})

    def test_import_from_consul(self) -> None:
        client = Client(self.single(FAST))
        jwt = {**source(Action="allow"), "JWT": {"Providers": [{"Name": "a"}]}}
        client.put("/v1/snapshot", consul_archive(jwt))
        self.assertEqual(entries(client)["service-intentions/db"]["JWT"], jwt["JWT"])
        client.put("/v1/snapshot", consul_archive(
            {"Kind": "mesh", "Hash": 2**63, "Later": {"a": 1}, "TLS": None},
            entry("sameness-group", "all"),
            entry("service-resolver", "far", Redirect={"Service": "far", "Partition": "other"}),
            entry("service-intentions", "web", JWT=None, Sources=[
                {"Name": "api", "Peer": "other", "Action": "deny"},
                {"Name": "api", "Partition": "other", "Action": "allow"},
                {"Name": "api", "Peer": "", "Permissions": GET, "LegacyCreateTime": None}])))
        found = entries(client)
        self.assertEqual(list(found), [
            "mesh/mesh", "proxy-defaults/global", "service-defaults/cache", "service-intentions/*",
            "service-intentions/db", "service-intentions/web", "service-resolver/web", "service-router/web",
            "service-splitter/web"])
        self.assertEqual(found["proxy-defaults/global"]["Config"],
                         {"protocol": "http", "limits": {"max_connections": 5}})
        self.assertEqual(found["service-resolver/web"]["ConnectTimeout"], "5s")
        self.assertEqual([each["Weight"] for each in found["service-splitter/web"]["Splits"]], [66.67, 33.33])
        self.assertEqual({each.get("Peer"): each.get("Permissions")
                          for each in found["service-intentions/web"]["Sources"]}, {None: GET, "other": None})
        web, others = found["service-intentions/db"]["Sources"]
        self.assertEqual(web["LegacyCreateTime"], "2026-12-26T17:05:03.090209044Z")
        self.assertEqual((web["LegacyID"][:8], web["LegacyMeta"], web["Description"], web["Precedence"]),
                         ("9e8a468a", {"k": "v"}, "reads", 9))
        self.assertEqual((others["Name"], others["Action"]), ("*", "deny"))
        for skipped in ("sameness-group", "far", "Intention of a peer or namespace (1)"):
            self.assertIn(skipped, client.node.log())


if __name__ == "__main__":
    unittest.main()
