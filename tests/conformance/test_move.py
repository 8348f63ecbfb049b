"""A Consul cluster moves to Konsul by its snapshot and its unchanged configuration.

Vault, a running Nomad job and HAProxy then work on it. Needs consul, vault, nomad and haproxy on
PATH, and a network namespace of its own: `make test-full PHASES=conformance` provides them.
"""

import json
import os
import pathlib
import shutil
import subprocess
import unittest

from harness import BIN, Api, ClusterTest, Server, wait_until
from targets import Targets

DEFINITIONS = """
enable_local_script_checks = true
node_meta { rack = "r1" zone = "z1" }
dns_config { service_ttl { "*" = "1s" "web" = "2s" } }
services { name = "alias" check { alias_service = "web" } }
services { name = "rpc" check { grpc = "127.0.0.1:1" interval = "1s" } }
services {
  name = "web"
  port = PORT
  checks = [
    { http = "http://u:p@localhost:PORT/go/302?/has/Basic", interval = "1s" },
    { tcp = ":PORT", interval = "1s" },
    { args = ["true"], interval = "1s" },
    { args = ["true"], docker_container_id = "c0", shell = "/bin/sh", interval = "1s" },
    { ttl = "1h", status = "passing" },
  ]
}
watches = [{ type = "key", key = "release", args = ["sh", "-c", "cat >HOME/release"] }]
"""
VAULT = """
storage "consul" { address = "127.0.0.4:8500" }
listener "tcp" { address = "127.0.0.1:8200" tls_disable = true }
api_addr = "http://127.0.0.1:8200"
disable_mlock = true
"""
NOMAD = """
disable_update_check = true
consul { address = "127.0.0.4:8500" }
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
    network {
      port "http" {}
    }
    task "shop" {
      driver = "raw_exec"
      config {
        command = "/usr/bin/python3"
        args = ["-m", "http.server", "-b", "127.0.0.1", "-d", "local", "${NOMAD_PORT_http}"]
      }
      template {
        data = "{{ key \\"release\\" }}"
        destination = "local/index.html"
        change_mode = "noop"
      }
      service {
        name = "shop"
        port = "http"
        check {
          type = "http"
          path = "/"
          interval = "1s"
          timeout = "5s"
        }
      }
    }
  }
}
"""
HAPROXY = """
defaults
  mode http
  timeout connect 5s
  timeout client 30s
  timeout server 30s
resolvers consul
  nameserver agent 127.0.0.4:8600
  accepted_payload_size 8192
listen many
  bind 127.0.0.1:8080
  http-response set-header Backend %si
  server-template many 60 _many._tcp.service.consul resolvers consul init-addr none
"""


@unittest.skipUnless(shutil.which("consul"), "consul is not on PATH")
class Move(ClusterTest):
    def file(self, name, text):
        path = pathlib.Path(self.directory, name)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return str(path)

    def background(self, *command):
        with open(f"{self.directory}/{command[0]}.log", "ab") as log:
            process = subprocess.Popen(command, stdout=log, stderr=log)
        self.addCleanup(process.wait)
        self.addCleanup(process.terminate)
        return process

    def call(self, api, method, target, body=None, **headers):
        reply = api.request(method, target, body and json.dumps(body), headers)
        self.assertLess(reply.status, 300, reply.body)
        return reply.body and reply.json()

    def passing(self, service):
        return self.api.request("GET", f"/v1/health/service/{service}?passing").json()

    def start_all(self, program):
        for node in self.nodes:
            node.program = program
            node.start(env={**os.environ, "DOCKER_HOST": f"tcp://127.0.0.1:{self.port}"})
        wait_until("the checks to pass", lambda: self.passing("web") and self.passing("alias"))

    def start_vault(self):
        process = self.background("vault", "server", "-config", self.file("vault.hcl", VAULT))
        wait_until("Vault to listen", lambda: self.vault.request("GET", "/v1/sys/init").status == 200)
        self.keys = self.keys or self.call(
            self.vault, "PUT", "/v1/sys/init", {"secret_shares": 1, "secret_threshold": 1})
        self.call(self.vault, "PUT", "/v1/sys/unseal", {"key": self.keys["keys"][0]})
        wait_until("Vault to lead", lambda: self.vault.request("GET", "/v1/sys/health").status == 200)
        return process

    def test_move(self):
        self.port = Targets(self, "0.0.0.0").server_port
        self.nodes, self.vault, self.keys = [], Api("127.0.0.1", 8200), None
        for n in range(1, 5):
            host, home = f"127.0.0.{n}", f"{self.directory}/n{n}"
            self.file(f"n{n}/conf/agent.json", json.dumps({
                "node_name": f"n{n}", "server": n < 4, "bootstrap_expect": 3 if n < 4 else 0,
                "bind_addr": host, "client_addr": host, "data_dir": f"{home}/data",
                "retry_join": ["127.0.0.1"], "retry_interval": "1s", "disable_update_check": True,
                "performance": {"raft_multiplier": 3}}))
            self.nodes.append(self.adopt(Server(f"n{n}", host, home, [f"-config-dir={home}/conf"])))
        self.file("n4/conf/web.hcl",
                  DEFINITIONS.replace("PORT", str(self.port)).replace("HOME", self.directory))
        self.api = self.nodes[3].api
        self.start_all("consul")
        for n in range(60):
            self.call(self.api, "PUT", "/v1/catalog/register", {
                "Node": f"m{n}", "Address": f"127.0.1.{n + 1}",
                "Service": {"Service": "many", "Port": self.port}})
        session = self.call(self.api, "PUT", "/v1/session/create", {"Name": "holder"})["ID"]
        self.api.put("app/lock", bytes(range(256)) * 2000, f"?acquire={session}")
        self.call(self.api, "POST", "/v1/query", {"Name": "q", "Service": {"Service": "web"}})
        vault = self.start_vault()
        token = {"X-Vault-Token": self.keys["root_token"]}
        self.call(self.vault, "PUT", "/v1/cubbyhole/a", {"b": "c"}, **token)
        vault.terminate()
        vault.wait()
        keys = self.api.tree("")
        archive = f"{self.directory}/consul.snap"
        subprocess.run(["consul", "snapshot", "save", archive], check=True)
        for node in self.nodes:
            node.kill()

        self.start_all(f"{BIN}/konsul")
        restored = self.nodes[3].ctl("snapshot", "restore", archive)
        self.assertIn("Skipped Consul record types: Autopilot (1)", restored.stdout, restored.stderr)
        self.assertEqual(self.api.tree(""), keys)
        wait_until("the agents to take over their nodes", lambda: (
            len(self.passing("consul")) == 3 and self.passing("web")[0]["Node"]["ID"]))
        self.assertEqual(self.passing("rpc"), [])
        self.assertEqual(len(self.call(self.api, "GET", "/v1/query/q/execute")["Nodes"]), 1)
        self.api.put("release", b"one")
        wait_until("the watch", lambda: "b25l" in pathlib.Path(self.directory, "release").read_text())

        self.start_vault()
        self.assertEqual(self.call(self.vault, "GET", "/v1/cubbyhole/a", **token)["data"], {"b": "c"})
        wait_until("Vault to register", lambda: self.passing("vault"))

        self.background("nomad", "agent", "-dev", "-config", self.file("nomad.hcl", NOMAD))
        wait_until("Nomad to register", lambda: self.passing("nomad-client"))
        subprocess.run(["nomad", "job", "run", "-detach", self.file("job.hcl", JOB)], check=True)
        shop = Api("127.0.0.1", wait_until("the job", lambda: self.passing("shop"))[0]["Service"]["Port"])
        self.api.put("release", b"two")
        wait_until("the job's template", lambda: shop.request("GET", "/").body == b"two")

        self.background("haproxy", "-f", self.file("haproxy.cfg", HAPROXY))
        balancer = Api("127.0.0.1", 8080)
        wait_until("60 backends", lambda: len(
            {balancer.request("GET", "/").headers["Backend"] for _ in range(60)} - {None}) == 60)
        self.assertEqual(self.call(self.api, "GET", "/v1/kv/app/lock")[0]["Session"], session)


if __name__ == "__main__":
    unittest.main()
