"""A real Consul and a Konsul, both with ACLs, for the tests of a gradual migration."""

import json
import os
import pathlib
import shutil
import subprocess
import unittest

from acl_support import ROOT, AclTest, Client
from harness import BIN, Server, fresh_subnet, wait_until
from observe import GOSSIP_KEY, SECURED, Subject

KONSUL_ROOT = "00000004-aaaa-4bbb-8ccc-000000000004"
MIGRATION = "/v1/operator/migration"
LOCAL = {"Konsul-Local": "true"}
WEB = {"Service": "web", "Port": 80}


@unittest.skipUnless(shutil.which("consul"), "consul is not on PATH")
class MigrationTest(AclTest):
    has_mesh = False

    def setUp(self):
        super().setUp()
        subject = Subject(self, shutil.which("consul"))
        shared = {"connect": {"enabled": self.has_mesh}, "encrypt": GOSSIP_KEY}
        subject.start({**SECURED, "node_name": "old", "primary_datacenter": "dc1", **shared})
        self.consul = Client(subject.server, ROOT)
        tokens = {"initial_management": KONSUL_ROOT, "agent": KONSUL_ROOT, "dns": KONSUL_ROOT}
        self.konsul = Client(self.secured({"tokens": tokens}, secret=KONSUL_ROOT, **shared), KONSUL_ROOT)
        wait_until("the feature level", lambda: self.konsul.status("DELETE", MIGRATION) == 200)
        self.subnet = fresh_subnet()
        self.log = pathlib.Path(self.directory, "bridge.log")

    def words(self, command, *flags):
        return "migrate", command, f"-from={self.consul.node.http_address()}", f"-from-token={ROOT}", *flags

    def migrate(self, command, *flags):
        return self.succeeds(self.konsul, *self.words(command, *flags))

    def refusal(self, command, *flags):
        done = self.konsul.ctl(*self.words(command, *flags))
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        return done.stderr

    def phase(self):
        return self.konsul.get(MIGRATION)["Phase"]

    def bridge(self, *flags):
        if self.phase() == "none":
            self.migrate("start")
        return self.spawn("bridge", *flags)

    def finish(self, bridge):
        bridge.terminate()
        self.assertEqual(bridge.wait(), 0)
        self.migrate("finish")

    def spawn(self, *words):
        address = self.konsul.node.http_address()
        command = f"{BIN}/konsulctl", *self.words(*words), f"-http-addr={address}"
        with self.log.open("ab") as log:
            process = subprocess.Popen(
                command, stdout=log, stderr=log, env={**os.environ, "CONSUL_HTTP_TOKEN": KONSUL_ROOT}
            )
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def status(self):
        return json.loads(self.konsul.ctl(*self.words("status", "-format=json")).stdout)

    def settle(self):
        try:
            wait_until("the bridge", lambda: self.konsul.ctl(*self.words("status")).returncode == 0, 60)
        except AssertionError:
            self.fail(f"{self.status()}\n{self.log.read_text()}")
        wait_until("its first report", lambda: self.konsul.get(MIGRATION)["Report"]["NextStep"])

    def machine(self, number, cluster, folder=None):
        """Starts the agent of a machine, with a passing instance of `web`."""
        name, host, is_consul = f"m{number}", f"{self.subnet}.{number}", cluster is self.consul
        check = {"ttl": "1h", "status": "passing"}
        config = {
            "node_name": name,
            "bind_addr": host,
            "client_addr": host,
            "retry_join": [cluster.node.host],
            "retry_interval": "1s",
            "disable_update_check": True,
            "acl": {"enabled": True, "default_policy": "deny", "tokens": {"agent": cluster.secret}},
            "service": {"name": "web", "port": 80, "token": cluster.secret, "check": check},
            "encrypt": GOSSIP_KEY,
        }
        folder = folder or f"{self.directory}/{name}-{is_consul}"
        file = self.file(f"{name}-{is_consul}.json", json.dumps(config))
        agent = self.adopt(Server(name, host, folder, [f"-config-file={file}", f"-data-dir={folder}/data"]))
        if is_consul:
            agent.program = shutil.which("consul")
        return agent.start()

    @staticmethod
    def instances(cluster, service="web", query="?passing"):
        return {each["Node"]["Node"]: each for each in cluster.get(f"/v1/health/service/{service}{query}")}

    def expect(self, *names, service="web"):
        for cluster in self.consul, self.konsul:
            try:
                wait_until(
                    names, lambda each=cluster: sorted(self.instances(each, service)) == sorted(names), 60
                )
            except AssertionError:
                self.fail(f"{names}: {self.instances(cluster, service, '')}\n{self.log.read_text()}")

    def expect_agent(self, agent, cluster):
        """The instance is the cluster's own, and the other one has its mirror."""
        name, other = agent.name, self.konsul if cluster is self.consul else self.consul

        def is_mirror(each):
            instance = self.instances(each).get(name)
            return instance and "konsul-mirror" in (instance["Service"]["Meta"] or {})

        def has_moved():
            Client(agent, cluster.secret).request(
                "PUT", "/v1/agent/check/pass/service:web"
            )  # as the application would
            return [is_mirror(cluster), is_mirror(other)] == [False, True]

        wait_until(f"{name} to move", has_moved, 60)

    @staticmethod
    def register(cluster, node, service=None, status="passing", **more):
        service = service or WEB
        check = {"Name": "probe", "CheckID": service["Service"], "ServiceID": service["Service"]}
        body = {
            "Node": node,
            "Address": "192.0.2.1",
            "Service": service,
            "Check": {**check, "Status": status},
        }
        # With Konsul's own token, the node is to be Konsul's own.
        headers = LOCAL if cluster.secret == KONSUL_ROOT else {}
        reply = cluster.request("PUT", "/v1/catalog/register", {**body, **more}, **headers)
        assert reply.status == 200, reply.body
