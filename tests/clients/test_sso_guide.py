"""The commands and files of docs/guides/single-sign-on.md, twice, with OpenLDAP and mock providers.

The page uses the default ports, so the test has its own network namespace.
"""

import functools
import http.server
import json
import os
import pathlib
import re
import sys
import threading
import unittest

import clients  # noqa: F401  (it extends the path)
import ldap_support as ldap
import test_saml
from acl_support import ROOT, AclTest, Client, rules
from harness import BIN
from mock_oauth import SECRET, Provider
from printed import DOCS, Reader
from test_acl_login import Key

PAGE = (DOCS / "guides/single-sign-on.md").read_text()


class Guide(AclTest):
    metadata = test_saml.SamlTest.metadata

    def save(self, name, **placeholders):
        config = json.loads(re.search(rf"`{name}`.*?```json(.*?)```", PAGE, re.S)[1])
        self.assertLessEqual(set(placeholders), set(config))
        (self.home / name).write_text(json.dumps(config | placeholders))

    def start_providers(self):
        oidc = Provider("127.0.0.1", Key(self.directory, "oidc", "RSA"))
        self.addCleanup(oidc.stop)
        self.save("corp.json", OIDCDiscoveryURL=oidc.url, OIDCClientSecret=SECRET)

        slapd = ldap.Slapd(self.directory, "127.0.0.1", "127.0.0.2")
        config = slapd.home / "slapd.conf"  # with OpenLDAP's default limits
        config.write_text(re.sub(r"\nsizelimit .*", "", config.read_text()))
        slapd.start()
        self.addCleanup(slapd.stop)
        slapd.populate()
        slapd.apply(ldap.user("alice"), ldap.group("developers", ldap.user_dn("alice")))
        self.save("ldap.json", URLs=[slapd.ldaps], CACert=slapd.ca, BindPassword=ldap.SERVICE_PASSWORD)

        self.certificates = {"idp": ldap.certificate(f"{self.home}/idp")}
        (self.home / "descriptor").write_text(self.metadata(idp=""))
        files = functools.partial(http.server.SimpleHTTPRequestHandler, directory=self.home)
        saml = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), files))
        threading.Thread(target=saml.serve_forever).start()
        self.addCleanup(saml.shutdown)
        self.save("saml.json", IDPMetadataURL=f"http://127.0.0.1:{saml.server_port}/descriptor")

    def check_token(self):
        secret = (self.home / "token").read_text().strip()
        self.assertEqual(Client(self.server, secret).status("PUT", "/v1/kv/key", "value"), 200)
        self.secrets.add(secret)

    def test_commands(self):
        self.home, self.secrets = pathlib.Path(self.directory), set()
        self.server = self.secured(addresses={"http": "0.0.0.0"})
        policy = self.root.policy(rules(key_prefix={"": "write"}))
        self.root.put("/v1/acl/role", {"Name": "developer", "Policies": [{"ID": policy["ID"]}]})
        self.start_providers()
        browser = self.home / "browser"
        browser.write_text('#!/bin/sh\nexec curl -sSL "$1"\n')
        browser.chmod(0o755)
        env = {"PATH": f"{BIN}:{os.environ['PATH']}", "KONSUL_HTTP_TOKEN": ROOT, "BROWSER": browser}
        Reader(cwd=self.home, env=env, input=ldap.PASSWORD).follow_twice(
            PAGE, after={"konsulctl login": self.check_token}
        )
        self.assertEqual(len(self.secrets), 4)
        self.assertIn('entityID="https://konsul.example.org"', (self.home / "konsul.xml").read_text())


if __name__ == "__main__":
    if os.getpid() != 1:
        inside = ["sh", "-c", 'ip link set lo up && exec "$0" "$@"', sys.executable, *sys.argv]
        os.execvp("unshare", ["unshare", "-rnpf", "--kill-child", "--mount-proc", *inside])
    unittest.main()
