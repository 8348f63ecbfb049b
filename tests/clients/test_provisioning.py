"""Nomad's workload identity, Terraform's Consul provider and Ansible's modules, unchanged."""

import json
import os
import pathlib
import shutil
import subprocess
import unittest

import clients  # noqa: F401  (it extends the path)
from acl_support import ROOT, AclTest
from harness import wait_until

NOMAD = """
disable_update_check = true
bind_addr = "HOST"
advertise { http = "HOST" rpc = "HOST" serf = "HOST" }
consul {
  service_identity { aud = ["consul.io"] ttl = "1h" }
  task_identity { aud = ["consul.io"] ttl = "1h" }
}
client {
  cpu_total_compute = 2000
  options {
    "fingerprint.allowlist" = "arch,cgroup,consul,cpu,host,memory,network,nomad,signal,storage"
    "driver.allowlist" = "raw_exec"
  }
}
"""
JOB = """
job "shop" {
  group "shop" {
    service { name = "shop" }
    task "shop" {
      driver = "raw_exec"
      consul {}
      config {
        command = "/bin/sh"
        args = ["-c", "cp local/motto HOME/motto; sleep 120"]
      }
      template {
        data = "{{ key \\"motto\\" }}"
        destination = "local/motto"
      }
    }
  }
}
"""
RULES = 'key_prefix "app/" { policy = "write" }'
RESOURCES = {
    "consul_acl_policy": {"name": "app", "rules": RULES, "datacenters": ["dc1"], "namespace": "default"},
    "consul_acl_role": {"name": "app", "policies": ["${consul_acl_policy.it.id}"],
                        "service_identities": {"service_name": "web"}},
    "consul_acl_token": {"accessor_id": "00000000-DEAD-BEEF-0000-000000000000", "policies": ["app"],
                         "roles": ["${consul_acl_role.it.name}"], "expiration_time": "2099-01-01T00:00:00Z"},
    "consul_acl_auth_method": {"name": "ci", "type": "jwt", "max_token_ttl": "1h", "config_json":
                               '${jsonencode({JWKSURL = "http://127.0.0.1:1/keys", '
                               'ClaimMappings = {sub = "name"}})}'},
    "consul_acl_binding_rule": {"auth_method": "${consul_acl_auth_method.it.name}", "bind_type": "service",
                                "bind_name": "web", "selector": '"name" in value'},
    "consul_namespace": {"name": "team", "description": "A team", "meta": {"a": "b"}},
    "consul_keys": {"key": {"path": "app/a", "value": "1", "delete": True}},
    "consul_key_prefix": {"path_prefix": "tree/", "subkeys": {"a": "1", "b/c": ""},
                          "namespace": "${consul_namespace.it.name}"},
    "consul_node": {"name": "far", "address": "192.0.2.1", "meta": {"external-node": "true"}},
    "consul_service": {"name": "db", "node": "${consul_node.it.name}", "port": 5432, "tags": ["a"], "check": {
        "check_id": "db", "name": "db", "status": "passing", "tcp": "192.0.2.1:5432", "interval": "10s",
        "timeout": "1s"}},
    "consul_prepared_query": {"name": "db", "service": "db", "near": "_ip", "failover": {"nearest_n": 2}},
    "consul_config_entry": {"kind": "service-defaults", "name": "web", "config_json": json.dumps(
        {"Protocol": "http", "Expose": {}, "MeshGateway": {}, "TransparentProxy": {}})},
    "consul_config_entry_service_intentions": {"name": "api", "sources": {
        "name": "web", "action": "allow", "type": "consul", "precedence": 9}},
    "consul_autopilot_config": {"redundancy_zone_tag": "zone"},
}
# The modules always report a change for a role's policy without an ID, and for a TTL in whole minutes.
TASKS = {
    "consul_policy": {"name": "app", "rules": RULES},
    "consul_role": {"name": "app", "node_identities": [{"node_name": "n", "datacenter": "dc1"}]},
    "consul_token": {"accessor_id": "00000000-0000-4000-8000-00000000beef", "roles": [{"name": "app"}]},
    "consul_auth_method": {"name": "ci", "type": "jwt", "max_token_ttl": "90s",
                           "config": {"jwks_url": "http://127.0.0.1:1/keys"}},
    "consul_binding_rule": {"name": "r", "auth_method": "ci", "bind_type": "role", "bind_name": "app"},
    "consul_agent_service": {"name": "web", "id": "web", "service_port": 80, "tags": ["a"]},
    "consul_kv": {"key": "app/a", "value": "1"},
}


class Provisioning(AclTest):
    def setUp(self):
        super().setUp()
        self.node = self.secured()
        self.env = {**os.environ, "CONSUL_HTTP_ADDR": self.node.http_address(), "CONSUL_HTTP_TOKEN": ROOT,
                    "NOMAD_ADDR": f"http://{self.node.host}:4646", "CHECKPOINT_DISABLE": "1",
                    "HOME": self.directory, "LC_ALL": "C.UTF-8"}

    def tool(self, *command, code=0):
        done = subprocess.run(command, env=self.env, cwd=self.directory, stdin=subprocess.DEVNULL, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=200, check=False)
        self.assertEqual(done.returncode, code, done.stdout)
        return done.stdout

    @unittest.skipUnless(shutil.which("nomad"), "nomad is not on PATH")
    def test_nomad(self):
        log, motto = (pathlib.Path(self.directory, name) for name in ("nomad.log", "motto"))
        self.root.put("/v1/kv/motto", "fine")
        with log.open("w") as out:
            nomad = subprocess.Popen(
                ["nomad", "agent", "-dev", "-config",
                 self.file("nomad.hcl", NOMAD.replace("HOST", self.node.host))],
                env=self.env, stdout=out, stderr=out)
        self.addCleanup(nomad.wait)
        self.addCleanup(nomad.terminate)
        wait_until("Nomad to register", lambda: "node registration complete" in log.read_text())
        self.tool("nomad", "setup", "consul", "-y",
                  f"-jwks-url={self.env['NOMAD_ADDR']}/.well-known/jwks.json")
        self.tool("nomad", "job", "run", "-detach", self.file("job.hcl", JOB.replace("HOME", self.directory)))
        wait_until("the task", lambda: motto.exists() and motto.read_text() == "fine")
        wait_until("the service", lambda: self.root.get("/v1/catalog/service/shop"))
        tokens = self.root.get("/v1/acl/tokens?authmethod=nomad-workloads")
        self.assertEqual(sorted("Roles" in token for token in tokens), [False, True])
        self.assertNotIn("upgrade Consul", log.read_text())

    @unittest.skipUnless(shutil.which("tofu"), "tofu is not on PATH")
    def test_terraform(self):
        plugins = pathlib.Path(shutil.which("tofu")).resolve().parents[1] / "plugins"
        self.file("main.tf.json", json.dumps({
            "terraform": {"required_providers": {
                "consul": {"source": "registry.terraform.io/hashicorp/consul"}}},
            "resource": {kind: {"it": fields} for kind, fields in RESOURCES.items()}}))
        self.tool("tofu", "init", "-no-color", f"-plugin-dir={plugins}")
        self.tool("tofu", "apply", "-no-color", "-auto-approve")
        self.tool("tofu", "plan", "-no-color", "-detailed-exitcode")
        self.assertEqual(self.root.get("/v1/kv/tree/?keys&ns=team"), ["tree/a", "tree/b/c"])
        self.tool("tofu", "destroy", "-no-color", "-auto-approve")

    @unittest.skipUnless(shutil.which("tofu"), "tofu is not on PATH")
    def test_terraform_peering(self) -> None:
        plugins = pathlib.Path(str(shutil.which("tofu"))).resolve().parents[1] / "plugins"
        other = self.single()
        self.file("main.tf.json", json.dumps({
            "terraform": {"required_providers": {
                "consul": {"source": "registry.terraform.io/hashicorp/consul"}}},
            "provider": {"consul": [{}, {"alias": "other", "address": other.http_address()}]},
            "resource": {
                "consul_peering_token": {"it": {"peer_name": "east", "meta": {"a": "b"}}},
                "consul_peering": {"it": {
                    "provider": "consul.other", "peer_name": "west", "meta": {"c": "d"},
                    "peering_token": "${consul_peering_token.it.peering_token}"}},
                "consul_config_entry": {"it": {
                    "kind": "exported-services", "name": "default", "config_json": json.dumps({
                        "Services": [{"Name": "web", "Consumers": [{"Peer": "east"}]}]})}}}}))
        self.tool("tofu", "init", "-no-color", f"-plugin-dir={plugins}")
        self.tool("tofu", "apply", "-no-color", "-auto-approve")
        wait_until("the import", lambda: other.api.request(
            "GET", "/v1/peering/west").json()["StreamStatus"]["ImportedServices"] == ["web"])
        self.tool("tofu", "plan", "-no-color", "-detailed-exitcode")
        self.tool("tofu", "destroy", "-no-color", "-auto-approve")

    @unittest.skipUnless(shutil.which("tofu"), "tofu is not on PATH")
    def test_a_large_terraform_state(self):
        """In chunks by default, and as one value with a higher limit."""
        self.file("main.tf.json", json.dumps({
            "terraform": {"backend": {"consul": {"path": "state"}}},
            "output": {"large": {"value": "x" * 1_500_000, "sensitive": True}}}))
        roomy = self.single("-hcl=limits { kv_max_value_size = 3000000 }")
        for node, api, chunked in (self.node, self.root, True), (roomy, roomy.api, False):
            self.env["CONSUL_HTTP_ADDR"] = node.http_address()
            self.tool("tofu", "init", "-no-color", "-reconfigure")
            self.tool("tofu", "apply", "-no-color", "-auto-approve")
            self.tool("tofu", "plan", "-no-color", "-detailed-exitcode")
            self.assertEqual(len(api.request("GET", "/v1/kv/state?raw").body) < 1000, chunked)

    @unittest.skipUnless(shutil.which("ansible-python"), "ansible-python is not on PATH")
    def test_ansible(self):
        def play(tasks, code=0):
            play = {"hosts": "localhost", "gather_facts": False}
            playbook = self.file("play.yaml", json.dumps([{**play, "tasks": [
                {f"community.general.{name}": {"host": self.node.host, "token": ROOT, **fields}}
                for name, fields in tasks.items()]}]))
            return self.tool("ansible-python", "-m", "ansible", "playbook", playbook, code=code)
        self.assertRegex(play(TASKS), f"changed={len(TASKS)} .*failed=0")
        self.assertRegex(play(TASKS), "changed=0 .*failed=0")
        # Consul has no member by the name that this module sends, so the restriction must not vanish.
        self.assertRegex(play({"consul_policy": {"name": "b", "valid_datacenters": ["dc2"]}}, 2), "400")


if __name__ == "__main__":
    unittest.main()
