"""Vault, unchanged, over mutual TLS with least-privilege tokens: storage, failover and registration."""

import json
import os
import pathlib
import shutil
import subprocess
import unittest

from harness import Server, wait_until
from secure_clients import SecureClientTest
from secured import Client

RULES = """
key_prefix "vault/" { policy = "write" }
service "vault" { policy = "write" }
session "NODE" { policy = "write" }
"""


@unittest.skipUnless(shutil.which("vault"), "vault is not on PATH")
class Vault(SecureClientTest):
    def vault(self, agent):
        vault = self.adopt(Server(f"vault-{agent.name}", agent.host, f"{agent.directory}/vault", []))
        vault.api = Client(agent.host, port=8200)
        settings = pathlib.Path(vault.directory, "vault.json")
        settings.write_text(json.dumps({
            "storage": {"consul": {
                "address": agent.https_address, "scheme": "https", "token": self.least_token(agent, RULES),
                "tls_ca_file": self.ca.file, "tls_cert_file": self.cli.cert, "tls_key_file": self.cli.key}},
            "listener": {"tcp": {"address": f"{agent.host}:8200", "tls_disable": True}},
            "api_addr": f"http://{agent.host}:8200", "disable_mlock": True}))
        with open(vault.log_path, "ab") as log:
            vault.process = subprocess.Popen(["vault", "server", f"-config={settings}"], stdout=log,
                                             stderr=log, env={"PATH": os.environ["PATH"]})
        wait_until("Vault to listen", lambda: vault.api.call("GET", "/v1/sys/init"))
        return vault

    def test_standby_takes_over_with_the_secrets(self):
        agents = [self.secure_agent() for _ in range(2)]
        first, second = (self.vault(agent) for agent in agents)
        keys = first.api.call("PUT", "/v1/sys/init", {"secret_shares": 1, "secret_threshold": 1})
        root = {"X-Vault-Token": keys["root_token"]}
        for vault, agent, tag in ((first, agents[0], "active"), (second, agents[1], "standby")):
            vault.api.call("PUT", "/v1/sys/unseal", {"key": keys["keys"][0]})
            wait_until(f"the {tag} Vault", lambda a=agent, tag=tag: self.passing("vault", tag) == [a.name])
        for target, body in (("/v1/sys/mounts/secret", {"type": "kv"}), ("/v1/secret/a", {"b": "c"})):
            reply = first.api.request("POST", target, json.dumps(body), root)
            self.assertEqual(reply.status, 204, reply.body)
        self.assertIn("Session", self.admin.call("GET", "/v1/kv/vault/core/lock")[0])

        first.kill()
        wait_until("a new active Vault", lambda: self.passing("vault", "active") == [agents[1].name], 120)
        self.assertEqual(second.api.request("GET", "/v1/secret/a", None, root).json()["data"], {"b": "c"})
        for process in (first, second, *agents):
            self.assertNotIn("Permission denied", process.log())


if __name__ == "__main__":
    unittest.main()
