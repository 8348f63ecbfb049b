"""What the tests of browser logins share."""

import os
import pathlib
import subprocess

from acl_support import AclTest, Client, rules
from harness import BIN, DEADLINE, Server


class SsoTest(AclTest):
    def sign_in_method(self, kind: str, group: str, config: dict) -> None:
        """Creates the method `corp`, whose members of `group` may write keys."""
        self.method = {"Name": "corp", "DisplayName": "Corp", "Type": kind, "Config": config}
        self.root.put("/v1/acl/auth-method", self.method)
        policy = self.root.policy(rules(key_prefix={"": "write"}))
        self.root.put("/v1/acl/role", {"Name": "writer", "Policies": [{"ID": policy["ID"]}]})
        self.root.put("/v1/acl/assignment",
                      {"Role": {"Name": "writer"}, "AuthMethod": "corp", "Group": group})

    def may_write(self, secret: str) -> bool:
        status = Client(self.servers[0], secret).status("PUT", "/v1/kv/key", "value")
        self.assertIn(status, (200, 403))
        return status == 200

    def start_cli(self, node: Server, listen: str, *args: str,
                  browser: str = "true") -> tuple[subprocess.Popen, str]:
        """`konsulctl login`, and the URL that it prints."""
        process = subprocess.Popen(
            [f"{BIN}/konsulctl", "login", f"-http-addr={node.http_address()}", "-method=corp",
             f"-oidc-callback-listen-addr={listen}", f"-token-sink-file={self.directory}/token", *args],
            stderr=subprocess.PIPE, text=True, env={**os.environ, "BROWSER": browser})
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        assert process.stderr
        lines = [process.stderr.readline() for _ in range(3)]
        self.assertIn("Complete the login", lines[0])
        return process, lines[2].strip()

    def finish_cli(self, process: subprocess.Popen) -> str:
        """The secret of the new token."""
        assert process.stderr
        self.assertEqual(process.wait(DEADLINE), 0, process.stderr.read())
        return pathlib.Path(self.directory, "token").read_text()
