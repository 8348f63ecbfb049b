"""OIDC and SAML logins at a real Keycloak, in Chromium, through konsulctl and the web UI.

KONSUL_UI_DIR names a built UI, for a binary without one.
"""

import os
import pathlib
import shutil
import subprocess
import tempfile
import time
import unittest

from acl_support import Client
from harness import fresh_subnet, wait_until
from keycloak import PROGRAM, Keycloak
from sso_support import SsoTest

HERE = pathlib.Path(__file__).parent
BROWSER = shutil.which("chromium") and (HERE / "../../ui/node_modules/playwright-core").exists()


@unittest.skipUnless(PROGRAM and BROWSER, "needs Keycloak, Chromium and the UI's packages")
class RealKeycloak(SsoTest):
    keycloak: Keycloak

    @classmethod
    def setUpClass(cls) -> None:
        cls.keycloak = Keycloak(f"{fresh_subnet()}.1", cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.addClassCleanup(cls.keycloak.stop)
        cls.keycloak.wait()

    def start(self, realm: str, client: dict) -> str:
        """Creates a realm in which alice is in the group dev, and returns its URL."""
        directory = os.environ.get("KONSUL_UI_DIR")
        self.server = self.secured(ui_config={"dir": directory} if directory else {"enabled": True})
        self.realm, self.listen = f"/{realm}", f"{self.server.host}:8550"
        self.ui = f"http://{self.server.http_address()}/ui/"
        self.redirects = [f"http://{self.listen}/oidc/callback", f"{self.ui}oidc/callback"]
        self.keycloak.admin("POST", "", {
            "realm": realm, "enabled": True, "revokeRefreshToken": True, "groups": [{"name": "dev"}],
            "clients": [{"clientId": "konsul", "redirectUris": self.redirects, **client}],
            "users": [{"username": "alice", "enabled": True, "firstName": "A", "lastName": "L",
                       "email": "alice@corp.invalid", "groups": ["dev"],
                       "credentials": [{"type": "password", "value": "wonderland"}]}]})
        user, group = (self.keycloak.admin("GET", f"/{realm}/{kind}")[0]["id"]
                       for kind in ("users", "groups"))
        self.user = f"/{realm}/users/{user}"
        self.membership = f"{self.user}/groups/{group}"
        return f"{self.keycloak.url}/realms/{realm}"

    def browse(self, client: str, url: str) -> str:
        return subprocess.run(["node", HERE / "sign_in.mjs", client, url], check=True, text=True,
                              stdout=subprocess.PIPE).stdout.strip()

    def cli_login(self) -> str:
        process, url = self.start_cli(self.server, self.listen, "-type=" + self.method["Type"])
        self.assertIn("Signed in", self.browse("cli", url))
        return self.finish_cli(process)

    def rotate_keys(self) -> None:
        old = [each["id"] for each in self.keycloak.admin("GET", f"{self.realm}/components")
               if each["providerId"] == "rsa-generated"]
        self.assertEqual(len(old), 1)
        self.keycloak.admin("POST", f"{self.realm}/components", {
            "name": "new", "providerId": "rsa-generated", "providerType": "org.keycloak.keys.KeyProvider",
            "config": {"priority": ["200"]}})
        self.keycloak.admin("DELETE", f"{self.realm}/components/{old[0]}")

    def test_oidc(self) -> None:
        url = self.start("oidc", {
            "secret": "s3cret", "attributes": {"pkce.code.challenge.method": "S256"},
            "protocolMappers": [{
                "name": "groups", "protocol": "openid-connect",
                "protocolMapper": "oidc-group-membership-mapper",
                "config": {"claim.name": "groups", "full.path": "false", "id.token.claim": "true"}}]})
        self.sign_in_method("oidc", "dev", {
            "OIDCDiscoveryURL": url, "OIDCClientID": "konsul", "OIDCClientSecret": "s3cret",
            "AllowedRedirectURIs": self.redirects, "UserClaim": "preferred_username", "SyncInterval": "2s"})
        secrets = [self.cli_login()]
        self.assertEqual(Client(self.server, secrets[0]).get("/v1/acl/token/self")["User"], "alice")
        self.rotate_keys()
        secrets.append(self.browse("ui", self.ui))
        self.assertEqual([self.may_write(each) for each in secrets], [True, True])

        self.keycloak.admin("DELETE", self.membership)
        removed = time.monotonic()
        wait_until("access to end", lambda: not any(map(self.may_write, secrets)))
        took = time.monotonic() - removed
        print(f"access ended {took:.1f} s after the removal from the group")
        self.assert_faster(took, 2 + 2)
        self.keycloak.admin("PUT", self.membership)
        wait_until("access to return", lambda: all(map(self.may_write, secrets)))
        self.keycloak.admin("PUT", self.user, {"enabled": False})
        wait_until("the tokens to be revoked", lambda: not self.root.get("/v1/acl/tokens?authmethod=corp"))

    def test_saml(self) -> None:
        url = self.start("saml", {
            "protocol": "saml",
            "attributes": {"saml.client.signature": "false", "saml.server.signature": "true",
                           "saml.authnstatement": "true", "saml_name_id_format": "username"},
            "protocolMappers": [{
                "name": "groups", "protocol": "saml", "protocolMapper": "saml-group-membership-mapper",
                "config": {"attribute.name": "groups", "full.path": "false", "single": "true"}}]})
        self.sign_in_method("saml", "dev", {
            "EntityID": "konsul", "IDPMetadataURL": f"{url}/protocol/saml/descriptor",
            "AllowedRedirectURIs": self.redirects})
        secrets = [self.cli_login()]
        self.rotate_keys()
        secrets.append(self.browse("ui", self.ui))
        self.assertEqual([self.may_write(each) for each in secrets], [True, True])

        # SAML reports groups only at a login.
        self.keycloak.admin("DELETE", self.membership)
        self.root.put("/v1/acl/binding-rule",
                      {"AuthMethod": "corp", "BindType": "service", "BindName": "web"})
        secrets.append(self.cli_login())
        self.assertEqual([self.may_write(each) for each in secrets], [False] * 3)


if __name__ == "__main__":
    unittest.main()
