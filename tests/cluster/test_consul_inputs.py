"""Files, requests and flags that work with Consul keep their meaning."""

import base64
import io
import json
import os
import pathlib
import pty
import struct
import subprocess
import tarfile
import unittest
from hashlib import sha256

from acl_support import AclTest, Client, resolve
from harness import BIN, DEADLINE, wait_until
from secured import (
    HTTPS_PORT,
    VERIFY,
    Authority,
    OpensslAuthority,
    Pair,
    SecuredTest,
    configure,
    context,
    presented,
    read,
    run,
)


def pack(value):
    """MessagePack, for strings and objects."""
    if isinstance(value, str):
        return struct.pack(">BH", 0xDA, len(value)) + value.encode()
    return struct.pack(">BH", 0xDE, len(value)) + b"".join(pack(k) + pack(v) for k, v in value.items())


def consul_snapshot(*records):
    state = b"\x81\xa9LastIndex\x09" + b"".join(bytes([kind]) + pack(record) for kind, record in records)
    files = {"meta.json": json.dumps({"Version": 1, "ID": "2-9-1", "Index": 9, "Term": 2,
                                      "Size": len(state), "Configuration": {"Servers": []},
                                      "ConfigurationIndex": 1}).encode(),
             "state.bin": state}
    files["SHA256SUMS"] = "".join(f"{sha256(v).hexdigest()}  {k}\n" for k, v in files.items()).encode()
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w:gz", format=tarfile.USTAR_FORMAT) as archive:
        for name, data in files.items():
            member = tarfile.TarInfo(name)
            member.size = len(data)
            archive.addfile(member, io.BytesIO(data))
    return out.getvalue()


class Acls(AclTest):
    def test_objects(self):
        node = self.secured()
        for kind, body in (("policy", {"Name": "p", "ValidDatacenters": ["dc2"]}), ("token", {"TTL": "1h"}),
                           ("role", {"Name": "r", "ServiceIdentities": [{"ServiceName": "a", "DC": "b"}]})):
            self.assertEqual(self.root.status("PUT", f"/v1/acl/{kind}", body), 400, kind)
        user = Client(node, self.root.token(
            'key_prefix "" { policy = "Write" } key "a" { policy = "DENY" }')["SecretID"])
        self.assertEqual([user.status("PUT", f"/v1/kv/{key}") for key in "ab"], [403, 200])

        accessor = "00000000-DEAD-BEEF-0000-000000000000"
        wait_until("the level", lambda: "konsul_feature_level 10" in self.root.request(
            "GET", "/v1/agent/metrics?format=prometheus").body.decode())
        token = self.root.put("/v1/acl/token?ns=default", {"AccessorID": accessor})
        self.assertEqual((token["AccessorID"], token["Namespace"]), (accessor, "default"))
        self.assertEqual(self.root.put(f"/v1/acl/token/{accessor.lower()}", token)["AccessorID"], accessor)
        self.assertIn(accessor, [each["AccessorID"] for each in self.root.get("/v1/acl/tokens")])
        self.root.revoke(token)
        self.assertEqual(self.root.status("GET", f"/v1/acl/token/{accessor}"), 403)

        self.root.put("/v1/catalog/register", {"Node": "hidden", "Address": "192.0.2.7"})
        replies = [user.request("GET", f"/v1/catalog/nodes?filter=Address+==+%22192.0.2.{n}%22")
                   for n in "78"]
        self.assertEqual(*(each.headers["X-Consul-Results-Filtered-By-ACLs"] for each in replies))

    def test_async_cache_answers_without_servers(self):
        server = self.secured()
        user = self.client(self.secured_agent({"down_policy": "async-cache", "token_ttl": "1s"}),
                           service_prefix={"": "write"})
        user.put("/v1/agent/service/register", {"Name": "web", "Check": {"TTL": "1m"}})
        self.root.revoke(user.issued)
        wait_until("the revocation", lambda: user.status("PUT", "/v1/agent/check/pass/service:web") == 403)
        user = self.client(user.node, service_prefix={"": "write"})
        user.put("/v1/agent/check/pass/service:web")
        server.kill()
        wait_until("the agent to notice", lambda: not user.node.api.leader())
        user.put("/v1/agent/check/pass/service:web")


class Requests(AclTest):
    def setUp(self):
        super().setUp()
        self.node = self.single("-raft-multiplier=1")
        self.user = Client(self.node)

    def test_check_definitions(self):
        def define(**members):
            return self.user.status("PUT", "/v1/catalog/register", {
                "Node": "n", "Address": "a", "Check": {"CheckID": "c", "Definition": members}})
        self.assertEqual([define(Interval="10"), define(TCP=1), define(Header={"a": "b"}),
                          define(TLSSkipVerify="true"), define(tcp="a:1", interval=10**9)], [400] * 4 + [200])
        self.assertEqual(self.user.get("/v1/health/node/n")[0]["Definition"],
                         {"TCP": "a:1", "Interval": "1s"})

    def test_mesh_spellings(self):
        for entry in (
                {"Kind": "service-defaults", "Name": "feed", "Protocol": "http"},
                {"Kind": "service-resolver", "Name": "feed", "RequestTimeout": "-1s"},
                {"Kind": "service-router", "Name": "feed",
                 "Routes": [{"Destination": {"IdleTimeout": "-1s"}}]},
                {"Kind": "ingress-gateway", "Name": "edge", "Listeners": [{"Port": 1, "Services": [
                    {"Name": "db", "Hosts": None, "RequestHeaders": {}, "ResponseHeaders": {}}]}]}):
            self.assertIs(self.user.put("/v1/config", entry), True)
        self.assertEqual(self.user.get("/v1/config/service-resolver/feed")["RequestTimeout"], "-1s")
        for kind, status in (("mesh-gateway", 200), ("", 400)):
            self.assertEqual(self.user.status("PUT", "/v1/agent/service/register", {
                "Kind": kind, "Name": "g", "Port": 1, "Meta": {"consul-wan-federation": "1"}}), status)

    def test_queries_near_the_caller(self):
        for n in range(1, 7):
            self.user.put("/v1/catalog/register", {"Node": f"m{n}", "Address": f"127.0.0.{n}",
                                                   "Service": {"Service": "cache"}})
            self.user.put("/v1/coordinate/update", {"Node": f"m{n}", "Coord": {
                "Vec": [n / 100] + [0] * 7, "Error": 0.1, "Adjustment": 0, "Height": 1e-5}})
        wait_until("the coordinates", lambda: len(self.user.get("/v1/coordinate/nodes")) >= 6)
        self.user.call("POST", "/v1/query", {"Name": "q", "Service": {"Service": "cache", "Near": "_ip"}})
        for n in [*range(1, 7)] * 2:
            reply = self.user.request("GET", "/v1/query/q/execute", **{"X-Forwarded-For": f"127.0.0.{n}"})
            self.assertEqual(reply.json()["Nodes"][0]["Node"]["Node"], f"m{n}")
            count, response = resolve(self.node, "q.query.consul")  # from 127.0.0.1
            self.assertEqual(response[-16 * count:][12:16], bytes([127, 0, 0, 1]))

    def test_namespaces_in_templates_and_schemas(self):
        self.user.put("/v1/namespace", {"Name": "shop"})
        self.user.put("/v1/kv/color?ns=shop", "blue")
        template = self.file("in.tmpl", '{{ key "color?ns=shop" }}')
        self.assertEqual(self.succeeds(self.user, "template", "-once", f"-template={template}"), "blue")
        self.user.put("/v1/schema?prefix=app/", {"required": ["port"]})
        self.assertEqual([self.user.put("/v1/schema/check/app/a", value)["Valid"] for value in (
            {"port": 1, "namespace": "com.example"}, {"namespace": "shop"})], [True, False])

    def test_snapshot_with_namespaces(self):
        team, node = {"Namespace": "team"}, {"Node": "far", "Address": "192.0.2.1"}
        self.user.put("/v1/snapshot", consul_snapshot(
            (0, node), (0, {**node, "Service": {"Service": "web", **team}}),
            (0, {**node, "Check": {"Node": "far", "CheckID": "disk", "Status": "critical"}}),
            (0, {**node, "Check": {"Node": "far", "CheckID": "own", "ServiceID": "web", **team}}),
            (2, {"Key": "a", "Value": "default", "Namespace": "default"}),
            (2, {"Key": "a", "Value": "team", **team}),
            (2, {"Key": "b", "Value": "other", "Partition": "other"})))
        self.assertEqual([self.node.api.tree("", f"&ns={name}") for name in ("default", "team")],
                         [{"a": b"default"}, {"a": b"team"}])
        (instance,) = self.user.get("/v1/health/service/web?ns=team")
        self.assertEqual({each["CheckID"] for each in instance["Checks"]}, {"disk", "own"})
        self.assertEqual(self.user.get("/v1/health/service/web"), [])
        self.user.put("/v1/catalog/deregister", {"Node": "far"})
        self.assertEqual(self.user.get("/v1/health/service/web?ns=team"), [])

    def test_commands(self):
        for command in ("operator autopilot get-config -stale", "operator raft list-peers -detailed", "help"):
            self.succeeds(self.user, *command.split())
        for command in ("services register -name=j", "services deregister -id=j", "intention create a b",
                        "intention delete a b", "reload"):
            json.loads(self.succeeds(self.user, *command.split(), "-format=json"))
        self.assertIn("is empty", self.user.ctl("kv", "get", "-token-file=/dev/null", "a").stderr)
        self.assertRegex(self.user.ctl("kv", "get", "-datacenter=x", "a").stderr,
                         r"^Error! Unexpected response code: 500 .No path")

    def test_only_typed_commands_are_confirmed(self):
        command = [f"{BIN}/konsulctl", "kv", "delete", "-recurse",
                   f"-http-addr={self.node.http_address()}", "a"]
        for words, answer, kept in ((command, b"\n", True), (command, b"y\n", False),
                                    ([*command, "-yes"], b"", False),
                                    (["sh", "-c", '"$@"; true', "script", *command], b"", False)):
            self.node.put("a/b", b"1")
            terminal, device = pty.openpty()
            os.write(terminal, answer)
            subprocess.run(["setsid", "-cw", *words], stdin=device, stdout=device, stderr=device,
                           timeout=DEADLINE, check=False)
            os.close(device)
            os.close(terminal)
            self.assertEqual(self.node.get("a/b") is not None, kept, (words, answer))


class Files(SecuredTest):
    def joins(self, server_files, agent_files, **more):
        cluster = self.cluster(1, ["-raft-multiplier=1"], start=False)
        configure(cluster[0], tls={"defaults": server_files, "internal_rpc": VERIFY}, **more)
        agent = self.agent(cluster.start(), start=False)
        configure(agent, **agent_files).start()
        wait_until("the agent to reach the server", agent.api.leader)
        agent.kill()
        cluster[0].kill()

    def both_ends(self, files):
        self.joins(files, {"tls": {"defaults": files, "internal_rpc": VERIFY}})

    def test_certificates(self):
        authority = OpensslAuthority(self.directory)
        for usage in ("anyExtendedKeyUsage", "serverAuth,clientAuth\nnsCertType=server",
                      "serverAuth,clientAuth\nauthorityKeyIdentifier=none"):
            pair = authority.issue("server", usage=usage)
            self.both_ends(authority.files(pair))
        # The same names with other keys come first, and every line is followed by an empty one.
        twin, nested = OpensslAuthority(self.directory), authority.home / "cas/production"
        nested.mkdir(parents=True)
        (nested / "all.pem").write_text("".join(map(read, (
            twin.file, twin.intermediate.cert, authority.file))).replace("\n", "\n\n"))
        key = authority.home / "mislabelled.key"
        traditional = run("openssl", "rsa", "-traditional", "-in", pair.key)
        key.write_text(traditional.replace("RSA PRIVATE", "PRIVATE"))
        self.both_ends({"ca_path": str(nested.parent), "cert_file": pair.cert, "key_file": str(key)})

    def test_expired_copies_in_the_ca_file(self):
        authority = OpensslAuthority(self.directory)
        old_intermediate, old_root = authority.expired_copies()
        root, trusted = read(authority.file), authority.home / "trusted.pem"
        trusted.write_text(old_intermediate + old_root + root)
        self.both_ends({**authority.files(authority.issue("server")), "ca_file": str(trusted)})

        server = self.single("-raft-multiplier=1", start=False)
        pair = authority.issue("server", server.host)
        configure(server, ports={"https": HTTPS_PORT}, tls={"https": authority.files(pair)})
        self.start_single(server)

        def client_error(pem):
            trusted.write_text(pem)
            return subprocess.run(
                [f"{BIN}/konsulctl", "members", f"-http-addr=https://{server.host}:{HTTPS_PORT}",
                 f"-ca-file={trusted}"], capture_output=True, text=True, timeout=DEADLINE).stderr
        self.assertEqual(client_error(root + old_root + old_intermediate), "")
        self.assertIn("has expired", client_error(old_root))
        self.assertIn("not trusted", client_error(old_intermediate))
        leaf = read(pair.cert).removesuffix(read(authority.intermediate.cert))
        for sent in (leaf, leaf + old_intermediate):
            pathlib.Path(pair.cert).write_text(sent)
            self.api(server).call("PUT", "/v1/agent/reload")
            self.assertIn("has expired", client_error(root + old_intermediate))

    def test_auto_encrypt_names(self):
        authority = Authority(self.directory)
        files = authority.files(authority.issue("server"))

        def agent(*names):
            return {"ca_file": authority.file, "verify_outgoing": True,
                    "auto_encrypt": {"tls": True, "dns_san": names}}
        self.joins(files, agent("*.apps.example.test", "server.example.test"),
                   auto_encrypt={"allow_tls": True})
        cluster = self.tls_cluster(authority, 1, auto_encrypt={"allow_tls": True})
        for name in ("*.dc1.consul", "Server.dc2.consul."):
            refused = configure(self.agent(cluster, start=False), **agent(name)).start()
            self.wait_for_log(refused, "matches server.DATACENTER")

    def test_certificates_are_reloaded_automatically(self):
        authority = Authority(self.directory)
        server = self.tls_cluster(authority, 1, auto_reload_config=True, ports={"https": HTTPS_PORT})[0]
        new = authority.issue("server", server.host)
        os.replace(new.key, server.pair.key)
        os.replace(new.cert, server.pair.cert)
        wanted = Pair(server.pair.cert, "").der()
        wait_until("the new certificate", lambda: presented(server.host, context(authority.file)) == wanted)

    def test_gossip_keys(self):
        retired, current = (base64.b64encode(bytes([n]) * 32).decode() for n in (1, 2))
        server = self.single("-raft-multiplier=1", start=False)

        def keys(*flags):
            self.start_single(server, flags)
            listed = wait_until("both pools", lambda: (
                pools := server.api.request("GET", "/v1/operator/keyring").json())[1:] and pools)
            self.assertEqual([(each["WAN"], each["Keys"]) for each in listed],
                             [(False, listed[0]["Keys"]), (True, listed[0]["Keys"])])
            self.assertIn(next(iter(listed[0]["Keys"])), server.ctl("keyring", "-list-primary").stdout)
            server.stop()
            return list(listed[0]["Keys"])

        self.assertEqual([keys(f"-encrypt={retired}"), keys()], [[retired]] * 2)
        ring = pathlib.Path(server.data, "serf/local.keyring")
        ring.parent.mkdir()
        ring.write_text(json.dumps([current]))
        self.assertEqual(keys(f"-encrypt={retired}"), [current])

    def test_agents_find_another_server_port(self):
        cluster = self.cluster(1, ["-server-port=8400"], start=False)
        cluster[0].start()
        wait_until("the agent to reach the server", self.agent(cluster).api.leader)


if __name__ == "__main__":
    unittest.main()
