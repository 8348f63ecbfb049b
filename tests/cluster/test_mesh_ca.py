"""The mesh CA in one datacenter: signing, configuration, rotation and snapshots."""

import json
import pathlib
import unittest

from acl_support import Client, rules
from federated import FederationTest, acls
from mesh_ca import (
    CONFIGURATION,
    CSR,
    ROOTS,
    SIGN,
    active_root,
    configure_ca,
    new_key,
    openssl,
    proxy,
    refusals,
    request,
)


def names_of(leaf: dict[str, str]) -> str:
    return openssl("x509", "-noout", "-ext", "subjectAltName", text=leaf["CertPEM"]).splitlines()[1].strip()


class Signing(FederationTest):
    def test_first_use_on_any_server_creates_one_ca(self) -> None:
        dc = self.datacenter("dc1", size=3)
        self.assertIsNone(dc.metric("konsul_mesh_ca_roots"))
        clients = [dc.via(server) for server in dc.servers]
        pending = [client.send(ROOTS) for client in clients]
        seen = [json.load(connection.getresponse()) for connection in pending]
        for connection in pending:
            connection.close()
        self.assertEqual(seen, [dc.get(ROOTS)] * 3)
        self.assertEqual(refusals(*map(proxy, [*clients, self.client_agent(dc)])), [])
        root = active_root(dc)
        self.assertEqual(dc.request("GET", ROOTS + "?pem").body.decode(),
                         root["RootCert"] + root["IntermediateCerts"][0])
        self.assertAlmostEqual(dc.metric("konsul_mesh_ca_root_expiry_seconds"), 87600 * 3600, delta=600)
        self.assertAlmostEqual(dc.metric("konsul_mesh_ca_intermediate_expiry_seconds"),
                               8760 * 3600, delta=600)
        for server in dc.servers[1:]:
            server.kill()
        self.assertEqual(dc.get(ROOTS + "?stale"), seen[0])

    def test_the_server_decides_the_names(self) -> None:
        dc = self.datacenter("dc1", **acls())
        web = Client(dc.node, dc.token(rules(service={"web": "write", "db": "read"}))["SecretID"])
        base = f"URI:spiffe://{web.get(ROOTS)['TrustDomain']}"
        greedy = request(new_key(), "-addext", f"subjectAltName={base}/ns/default/dc/dc1/svc/db",
                         "-addext", "basicConstraints=CA:TRUE")
        leaf = web.call("POST", SIGN, {"CSR": greedy, "Service": "web"})
        self.assertEqual(names_of(leaf), f"{base}/ns/default/dc/dc1/svc/web")
        self.assertIn("CA:FALSE", openssl("x509", "-noout", "-text", text=leaf["CertPEM"]))
        self.assertEqual(names_of(proxy(dc, "a/b,URI:c é").leaf),
                         f"{base}/ns/default/dc/dc1/svc/a%2Fb,URI:c%20%C3%A9")
        self.assertEqual(names_of(dc.call("POST", SIGN, {"CSR": CSR, "Kind": "mesh-gateway"})),
                         f"{base}/gateway/mesh/dc/dc1")
        weak = request(openssl("genrsa", "1024"))
        for status, body in ((403, {"Service": "db"}), (403, {"Kind": "mesh-gateway"}), (400, {}),
                             (400, {"Service": "web", "Kind": "mesh-gateway"}), (400, {"Service": "w" * 512}),
                             (400, {"Service": "web", "CSR": "x"}), (400, {"Service": "web", "CSR": weak}),
                             (403, {"Service": "web", "Namespace": "a"}),
                             (400, {"Service": "web", "DNSNames": ["a,URI:spiffe://b"]})):
            self.assertEqual(web.status("POST", SIGN, {"CSR": CSR, **body}), status, body)
        self.assertEqual(web.status("POST", SIGN + "?ns=a", {"CSR": CSR, "Service": "web"}), 403)

    def test_dns_names_need_an_ingress_entry_or_mesh_write(self) -> None:
        one, two = self.federation(**acls())
        secret = one.token(rules(service={"edge": "write", "web": "write"}))["SecretID"]
        gateway = self.client_agent(two, acl={"enabled": True, "default_policy": "deny"}).via(secret=secret)

        def leaf(client: Client, service: str, *names: str):
            query = "&".join(f"dns-name={name}" for name in names)
            return client.request("GET", f"/v1/agent/connect/ca/leaf/{service}?{query}")

        self.assert_fails(leaf(gateway, "edge", "*.ingress.consul"), 403, "mesh:write", "*.ingress.consul")
        two.put("/v1/config", {"Kind": "service-defaults", "Name": "web", "Protocol": "http"})
        for host in ("Pay.example.com", "*.example.org"):
            two.put("/v1/config", {
                "Kind": "ingress-gateway", "Name": "edge", "TLS": {"Enabled": True},
                "Listeners": [{"Port": 443, "Protocol": "http",
                               "Services": [{"Name": "web", "Hosts": [f"{host}:443"]}]}]})
            names = names_of(leaf(gateway, "edge", "*.ingress.consul", "*.ingress.dc2.consul", host).json())
            self.assertIn(f"dns:{host.lower()}", names.lower())
            self.assertIn("DNS:*.ingress.dc2.consul", names)
            self.assert_fails(leaf(gateway, "web", host), 403, host)
        for name in ("pay.example.com", "*.ingress.dc1.consul", "*.org"):
            self.assert_fails(leaf(gateway, "edge", "*.ingress.consul", name), 403, name)
        self.assertIn("DNS:any.example", names_of(leaf(two, "web", "any.example").json()))
        for name in ("server.dc2.consul", "Server.dc1.consul.", "*.dc1.consul", "n1.server.dc2.consul"):
            self.assert_fails(leaf(two, "web", name), 400, "reserved")

    def test_one_token_cannot_use_up_the_rate(self) -> None:
        dc = self.datacenter("dc1", **acls())
        configure_ca(dc, CSRMaxPerSecond=0.01)
        greedy, other = (dc.via(secret=dc.token(rules(service_prefix={"": "write"}))["SecretID"])
                         for _ in range(2))
        self.assertEqual([greedy.status("POST", SIGN, {"CSR": CSR, "Service": name}) for name in "abc"],
                         [200, 429, 429])
        self.assertEqual(other.status("POST", SIGN, {"CSR": CSR, "Service": "db"}), 200)
        self.assertEqual(dc.status("POST", SIGN, {"CSR": CSR, "Service": "web"}), 429)

    def test_rate_limit(self) -> None:
        dc = self.datacenter("dc1")
        configure_ca(dc, CSRMaxPerSecond=0.01)
        self.assertEqual([dc.status("POST", SIGN, {"CSR": CSR, "Service": "web"}) for _ in range(3)],
                         [200, 429, 429])
        self.assertEqual(dc.metric("konsul_mesh_ca_rate_limited_total"), 2)
        configure_ca(dc)
        proxy(dc)

    def test_agent_configuration(self) -> None:
        off = self.datacenter("dc1", connect={"enabled": False})
        self.assert_fails(off.request("GET", ROOTS), 500, "Connect must be enabled")
        cluster = "11111111-2222-3333-4444-555555555555"
        dc = self.datacenter("dc1", connect={"ca_config": {"cluster_id": cluster, "private_key_bits": 384}})
        self.assertEqual((dc.get(ROOTS)["TrustDomain"], active_root(dc)["PrivateKeyBits"]),
                         (f"{cluster}.consul", 384))
        broken = self.datacenter("dc1", connect={"ca_provider": "aws-pca"})
        self.assert_fails(broken.request("GET", ROOTS), 500, "unknown CA provider")
        configure_ca(broken)
        self.assertEqual(refusals(proxy(broken)), [])


class Rotation(FederationTest):
    def own_root(self, key: str, *extensions: str) -> str:
        return openssl("req", "-x509", "-key", "/dev/stdin", "-subj", "/CN=Example", "-days", "900",
                       "-addext", "keyUsage=critical,keyCertSign",
                       *(word for each in extensions for word in ("-addext", each)), text=key)

    def test_every_generation_accepts_every_other(self) -> None:
        dc = self.datacenter("dc1")
        key, other = new_key(), new_key("secp384r1")
        supplied = {"PrivateKey": key, "RootCert": self.own_root(key).strip()}
        proxies = [proxy(dc)]
        for config in ({"PrivateKeyType": "rsa", "PrivateKeyBits": 2048}, supplied,
                       {"PrivateKey": other, "RootCert": self.own_root(other)},  # the same subject
                       supplied, {"PrivateKey": new_key()}, {}):
            configure_ca(dc, **config)
            proxies.append(proxy(dc))
            self.assertNotEqual(proxies[-1].leaf["RootID"], proxies[-2].leaf["RootID"])
        self.assertEqual(refusals(*proxies), [])
        self.assertEqual({each.roots["TrustDomain"] for each in proxies}, {proxies[0].roots["TrustDomain"]})
        configure_ca(dc, force=True, PrivateKeyBits=384)
        self.assertEqual([pair[:2] for pair in refusals(proxies[-1], proxy(dc))], [(0, 1)])

    def test_bad_settings_and_harmless_ones_leave_the_roots(self) -> None:
        dc = self.datacenter("dc1")
        before = dc.request("GET", ROOTS)
        watch = dc.send(f"{ROOTS}?index={before.headers['X-Consul-Index']}")
        self.addCleanup(watch.close)
        key = new_key()
        for config, words in (({"LeafCertTTL": "59m"}, "1h0m0s"), ({"RootCertTTL": "x"}, "RootCertTTL"),
                              ({"PrivateKey": "secret"}, "private key"),
                              ({"PrivateKey": key, "RootCert": self.own_root(new_key())}, "does not match"),
                              ({"PrivateKey": key, "RootCert": self.own_root(key) + key}, "must not contain"),
                              ({"PrivateKey": key, "RootCert": "x"}, "certificate")):
            reply = dc.request("PUT", CONFIGURATION, {"Provider": "consul", "Config": config})
            self.assert_fails(reply, 500, words)
            self.assertNotRegex(reply.body.decode(), "secret|BEGIN")
        self.assert_fails(dc.request("PUT", CONFIGURATION, {"Provider": "vault", "Config": {
            "Address": f"http://{dc.node.host}:8200", "Token": "t", "RootPKIPath": "r",
            "IntermediatePKIPath": "i"}}), 500, "cannot reach Vault")
        file = pathlib.Path(self.directory, "ca.json")
        file.write_text(json.dumps({"Provider": "consul", "Config": {"LeafCertTTL": "5h"}}))
        self.assertEqual(dc.ctl("connect", "ca", "set-config", f"-config-file={file}").returncode, 0)
        self.assertEqual(json.loads(dc.ctl("connect", "ca", "get-config").stdout)["Config"],
                         {"LeafCertTTL": "5h"})
        short = proxy(dc)
        self.assertEqual([bool(refusals(short, hours_ahead=hours)) for hours in (-0.9, 4.9, 5.1)],
                         [False, False, True])
        configure_ca(dc, PrivateKey=key)
        self.assertEqual(len(json.load(watch.getresponse())["Roots"]), 2)


class Snapshots(FederationTest):
    def test_a_restore_brings_back_the_ca_and_shows_no_key(self) -> None:
        one, other = self.datacenter("dc1"), self.datacenter("dc1")
        files = [pathlib.Path(self.directory, name) for name in "ab"]
        first = proxy(one)
        files[0].write_bytes(one.snapshot())
        key = new_key()
        configure_ca(one, PrivateKey=key)
        files[1].write_bytes(one.snapshot())
        proxy(other)
        other.put("/v1/snapshot", files[1].read_bytes())
        self.assertEqual(refusals(first, proxy(one), proxy(other)), [])
        shown = one.ctl("snapshot", "diff", *map(str, files)).stdout
        self.assertIn("CA root", shown)
        shown += one.ctl("snapshot", "inspect", str(files[1])).stdout + one.node.log() + str(one.get(ROOTS))
        self.assertNotIn("PRIVATE KEY", shown)
        self.assertNotIn(key.splitlines()[1], shown)


if __name__ == "__main__":
    unittest.main()
