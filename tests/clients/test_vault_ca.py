"""The Vault provider of the mesh CA, against Vault in dev mode with the documented policy."""

import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import time
import unittest
from typing import Any

from federated import FederationTest
from harness import Api, Server, fresh_subnet, wait_until
from mesh_ca import (
    CONFIGURATION,
    CSR,
    ROOTS,
    SIGN,
    active_root,
    configure_ca,
    follow,
    proxy,
    refusals,
    skip_ahead,
)

PAGE = pathlib.Path(__file__).parents[2] / "docs/reference/api/ca.md"
POLICY = re.findall(r"```text\n(path .*?)```", PAGE.read_text(), re.S)[0]


@unittest.skipUnless(shutil.which("vault"), "vault is not on PATH")
class VaultCa(FederationTest):
    def setUp(self) -> None:
        super().setUp()
        host = f"{fresh_subnet()}.1"
        self.vault = self.adopt(Server("vault", host, f"{self.directory}/vault", []))
        self.vault.api = Api(host, 8200)
        home = pathlib.Path(self.vault.directory)
        ctl = pathlib.Path(self.vault.program).with_name("konsulctl")
        for words in (["ca", "create"], ["cert", "create", "-server", f"-additional-ipaddress={host}"]):
            subprocess.run([ctl, "tls", *words], cwd=home, check=True, capture_output=True)
        (home / "tls.json").write_text(json.dumps({"listener": {"tcp": {
            "address": f"{host}:8300", "tls_cert_file": f"{home}/dc1-server-consul-0.pem",
            "tls_key_file": f"{home}/dc1-server-consul-0-key.pem"}}}))
        with open(self.vault.log_path, "ab") as log:
            self.vault.process = subprocess.Popen(
                ["vault", "server", "-dev", "-dev-root-token-id=root", "-dev-no-store-token",
                 f"-dev-listen-address={host}:8200", f"-config={home}/tls.json"],
                stdout=log, stderr=log, env={**os.environ, "HOME": str(home)})
        wait_until("Vault", lambda: self.ask("GET", "sys/mounts/secret"))
        self.ask("PUT", "sys/policies/acl/konsul", policy=POLICY)
        self.settings = {"Address": f"https://{host}:8300", "CAFile": f"{home}/consul-agent-ca.pem",
                         "RootPKIPath": "connect_root/", "IntermediatePKIPath": "connect_inter"}

    def ask(self, method: str, path: str, **body: object) -> Any:
        reply = self.vault.api.request(method, f"/v1/{path}", json.dumps(body), {"X-Vault-Token": "root"})
        return reply.status < 300 and (reply.json() if reply.body else True)

    def token(self, **fields: object) -> str:
        return self.ask("POST", "auth/token/create", policies=["konsul"], **fields)["auth"]["client_token"]

    def test_migration_to_vault_and_back(self) -> None:
        one, two = self.federation(2, primary_datacenter="dc1")
        proxies = [proxy(one), proxy(two)]
        token = self.token(period="20s")
        configure_ca(one, "vault", Token=token, **self.settings)
        started = time.monotonic()
        self.assertEqual(active_root(one)["RootCert"].strip(),
                         self.ask("GET", "connect_root/cert/ca")["data"]["certificate"].strip())
        follow(one, two)
        proxies += [proxy(one), proxy(two)]
        configure_ca(two, "vault", Token=token, **self.settings)
        proxies += [proxy(two, "a b/c")]
        self.assertEqual(one.status("POST", SIGN, {"CSR": "x", "Service": "web"}), 400)
        self.assertTrue(proxy(one, "a,spiffe:b").leaf["ServiceURI"].endswith("/svc/a,spiffe:b"))

        # The operator rotates the root in Vault.
        made = self.ask("POST", "connect_root/root/rotate/internal", common_name="Example", ttl="9000h")
        self.ask("POST", "connect_root/config/issuers", default=made["data"]["issuer_id"])
        wait_until("Vault's new root", lambda: active_root(one)["PrivateKeyType"] == "rsa", 40)
        follow(one, two)
        time.sleep(max(0, started + 25 - time.monotonic()))  # the token lives on only if it is renewed
        proxies += [proxy(one), proxy(two)]
        configure_ca(one)
        proxies += [proxy(one)]
        self.assertEqual(refusals(*proxies), [])
        self.assertNotIn(token, one.node.log() + two.node.log())

    def test_failures_leave_the_ca_in_place(self) -> None:
        dc = self.datacenter("dc1")
        configure_ca(dc, "vault", Token=self.token(), **self.settings)
        before, config = proxy(dc), dc.get(CONFIGURATION)
        for change in ({"Token": "wrong"}, {"CAFile": ""}, {"CAFile": "/none"}, {"RootPKIPath": "other"},
                       {"IntermediatePKIPath": "other"}, {"Address": "ftp://a"}):
            reply = dc.request("PUT", CONFIGURATION,
                               {"Provider": "vault", "Config": config["Config"] | change})
            self.assertEqual(reply.status, 500, change)
            self.assertNotIn(config["Config"]["Token"], reply.body.decode())
        self.assertEqual((dc.get(ROOTS), dc.get(CONFIGURATION)), (before.roots, config))
        # A failure after the new intermediate exists must not leave it in Vault.
        self.ask("PUT", "sys/policies/acl/half", policy=POLICY + """
            path "connect_inter/issuer/+/sign/*" { capabilities = ["deny"] }""")
        half = self.ask("POST", "auth/token/create", policies=["half"])["auth"]["client_token"]
        self.assert_fails(dc.request("PUT", CONFIGURATION, {"Provider": "vault", "Config": {
            **self.settings, "Token": half, "PrivateKeyBits": 384}}), 500, "403", "/sign/")
        for kind in ("issuers", "keys"):
            self.assertEqual(len(self.ask("LIST", f"connect_inter/{kind}")["data"]["keys"]), 1, kind)
        self.vault.signal(signal.SIGSTOP)
        self.assert_fails(dc.request("POST", SIGN, {"CSR": CSR, "Service": "web"}), 500, "cannot reach Vault")
        self.vault.signal(signal.SIGCONT)
        self.assertEqual(refusals(before, proxy(dc)), [])
        self.vault.kill()
        self.assert_fails(dc.request("PUT", CONFIGURATION, {"Provider": "consul"}), 500,
                          "ForceWithoutCrossSigning")
        configure_ca(dc, force=True)
        self.assertEqual(proxy(dc).refusal_of(before), "")

    def test_approle_and_renewal(self) -> None:
        self.ask("POST", "sys/auth/approle", type="approle")
        self.ask("POST", "auth/approle/role/konsul", token_policies=["konsul"],
                 token_ttl="4s", token_max_ttl="4s")
        login = {"role_id": self.ask("GET", "auth/approle/role/konsul/role-id")["data"]["role_id"],
                 "secret_id": self.ask("POST", "auth/approle/role/konsul/secret-id")["data"]["secret_id"]}
        dc = self.datacenter("dc1", enable_chaos=True, connect={"ca_provider": "vault", "ca_config": {
            **self.settings, "auth_method": {"type": "approle", "params": login},
            "leaf_cert_ttl": "1h", "intermediate_cert_ttl": "4h", "root_cert_ttl": "12h"}})
        first = proxy(dc)
        skip_ahead(2.1, dc)
        wait_until("a new intermediate",
                   lambda: active_root(dc)["SigningKeyID"] != first.leaf["SigningKeyID"])
        skip_ahead(3.5, dc)
        wait_until("another", lambda: dc.metric("konsul_mesh_ca_intermediate_expiry_seconds") > 3 * 3600)
        before = proxy(dc)
        skip_ahead(0.5, dc)
        wait_until("a new root", lambda: active_root(dc)["ID"] != first.leaf["RootID"], 40)
        self.assertEqual(refusals(before, proxy(dc), hours_ahead=6.1), [])


if __name__ == "__main__":
    unittest.main()
