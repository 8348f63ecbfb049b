"""Machines move from the real Consul to Konsul, and back, beside a bridge. Needs consul on PATH."""

import json
import os
import pathlib
import shutil
import signal
import subprocess
import time
import unittest

from acl_support import ROOT, AclTest, Client, resolve, rules
from harness import BIN, Server, fresh_subnet, wait_until
from observe import SECURED, Subject

KONSUL_ROOT = "00000004-aaaa-4bbb-8ccc-000000000004"
WEB = {"Service": "web", "Port": 80}


@unittest.skipUnless(shutil.which("consul"), "consul is not on PATH")
class MoveMachines(AclTest):
    def setUp(self):
        super().setUp()
        subject = Subject(self, shutil.which("consul"))
        subject.start({**SECURED, "node_name": "old"})
        self.consul = Client(subject.server, ROOT)
        self.konsul = Client(self.secured({"default_policy": "allow"}, secret=KONSUL_ROOT), KONSUL_ROOT)
        self.subnet = fresh_subnet()
        self.log = pathlib.Path(self.directory, "bridge.log")

    def words(self, command, *flags):
        return "migrate", command, f"-from={self.consul.node.http_address()}", f"-from-token={ROOT}", *flags

    def bridge(self, *flags):
        address = self.konsul.node.http_address()
        command = f"{BIN}/konsulctl", *self.words("bridge", *flags), f"-http-addr={address}"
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
        wait_until("the bridge", lambda: (seen := self.status())["BridgeActive"] and not seen["Behind"])

    def machine(self, number, cluster):
        """Starts the agent of a machine, with a passing instance of `web`."""
        name, host, is_consul = f"m{number}", f"{self.subnet}.{number}", cluster is self.consul
        config = {
            "node_name": name,
            "bind_addr": host,
            "client_addr": host,
            "retry_join": [cluster.node.host],
            "retry_interval": "1s",
            "disable_update_check": True,
            "acl": {"enabled": True, "tokens": {"default": cluster.secret}},
            "service": {"name": "web", "port": 80, "check": {"ttl": "1h", "status": "passing"}},
            **({"encrypt": SECURED["encrypt"]} if is_consul else {}),
        }
        folder = f"{self.directory}/{name}-{is_consul}"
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
            return "konsul-mirror" in (self.instances(each)[name]["Service"]["Meta"] or {})

        def has_moved():
            Client(agent).request("PUT", "/v1/agent/check/pass/service:web")  # as the application would
            is_in_both = name in self.instances(cluster) and name in self.instances(other)
            return is_in_both and not is_mirror(cluster) and is_mirror(other)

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
        cluster.put("/v1/catalog/register", {**body, **more})

    def test_machines_move_and_return(self):
        first, second = (self.machine(number, self.consul) for number in (1, 2))
        self.register(self.consul, "db", {"Service": "db"})
        bridges = [self.bridge()]
        self.expect("m1", "m2")
        bridges.append(self.bridge())
        self.assertEqual(resolve(self.konsul.node, "web.service.consul")[0], 2)
        self.assertEqual(list(self.instances(self.konsul, "consul")), [self.konsul.node.name])

        first.stop()  # It leaves.
        first = self.machine(1, self.konsul)
        self.expect_agent(first, self.konsul)
        self.assertNotIn("m1", [each["Name"] for each in self.consul.get("/v1/agent/members")])
        for agent, rest in (first, "m2"), (second, "m1"):
            Client(agent).put("/v1/agent/check/fail/service:web")
            self.expect(rest)
            Client(agent).put("/v1/agent/check/pass/service:web")
            self.expect("m1", "m2")
        self.settle()
        self.assertEqual([self.status()[key] for key in ("OnConsul", "OnKonsul")], [["m2"], ["m1"]])

        bridges[0].kill()
        second.kill()  # It stays a member.
        second = self.machine(2, self.konsul)
        self.expect_agent(second, self.konsul)

        for stop in Server.stop, Server.kill:
            stop(first)
            first = self.machine(1, self.consul)
            self.expect_agent(first, self.consul)
            stop(first)
            first = self.machine(1, self.konsul)
            self.expect_agent(first, self.konsul)
        wait_until(
            "the agent's metadata", lambda: "mirror" not in json.dumps(self.instances(self.konsul)["m1"])
        )
        self.assertNotIn("[ERROR]", first.log())
        second.kill()
        self.expect("m1")

        self.assertIn("still running", self.konsul.ctl(*self.words("bridge", "-finish")).stderr)
        bridges[1].terminate()
        self.assertEqual(bridges[1].wait(), 0)
        self.succeeds(self.konsul, *self.words("bridge", "-finish"))
        self.assertEqual([each["Node"] for each in self.consul.get("/v1/catalog/nodes")], ["db", "old"])
        self.assertNotIn("mirror", json.dumps(self.konsul.get("/v1/catalog/nodes")))
        self.assertNotIn("mirror", json.dumps(self.instances(self.konsul, "db")["db"]))

    def test_changes_cross_and_an_idle_bridge_writes_nothing(self):
        self.bridge()
        for cluster, other in (self.consul, self.konsul), (self.konsul, self.consul):
            service = {
                **WEB,
                "Tags": ["a b", "\u00e9"],
                "Meta": {"v": ""},
                "Weights": {"Passing": 3, "Warning": 0},
                "TaggedAddresses": {"wan": {"Address": "192.0.2.9", "Port": 1}},
            }
            self.register(cluster, "Ext 1", service, "critical", NodeMeta={"external-probe": "true"})
            mirror = wait_until("the mirror", lambda o=other: self.instances(o, query="").get("Ext 1"))
            self.assertEqual([each["Status"] for each in mirror["Checks"]], ["critical"])
            self.assertNotIn("external-probe", mirror["Node"]["Meta"])
            for key in "Tags", "Weights", "TaggedAddresses":
                self.assertEqual(mirror["Service"][key], service[key])
            self.register(cluster, "Ext 1", service)
            self.expect("Ext 1")
            self.register(cluster, "Ext 1", {**service, "Port": 81})
            wait_until("the port", lambda o=other: self.instances(o)["Ext 1"]["Service"]["Port"] == 81)
            self.register(cluster, "Ext 1", service, Address="192.0.2.2")
            wait_until(
                "the address", lambda o=other: self.instances(o)["Ext 1"]["Node"]["Address"][-1] == "2"
            )
            proxy = {
                "Service": "proxy",
                "Kind": "connect-proxy",
                "Port": 1,
                "Proxy": {"DestinationServiceName": "web"},
            }
            self.register(cluster, "Ext 1", proxy)
            other.put("/v1/catalog/deregister", {"Node": "Ext 1"})
            self.expect("Ext 1")
            self.assertEqual(self.instances(other, "proxy"), {})
            self.settle()
            written = self.log.read_text()
            time.sleep(6)
            self.assertEqual(self.log.read_text(), written)
            cluster.put("/v1/catalog/deregister", {"Node": "Ext 1"})
            wait_until("its removal", lambda o=other: o.get("/v1/catalog/node/Ext%201") is None)

    def test_it_changes_only_what_it_owns(self):
        self.register(self.consul, "shared")
        self.register(self.consul, "team")
        self.register(self.consul, "twice", {"Service": "db", "Port": 1})
        self.register(self.konsul, "twice", {"Service": "db", "Port": 2})
        bridge = self.bridge()
        self.expect("shared", "team")
        self.register(self.konsul, "shared", {"Service": "own"}, SkipNodeUpdate=True)
        self.expect("shared", service="own")
        wait_until("namespaces", lambda: self.konsul.put("/v1/namespace", {"Name": "a"}))
        self.register(self.konsul, "team", {**WEB, "Namespace": "a"}, SkipNodeUpdate=True)
        self.succeeds(self.konsul, *self.words("copy", "-delete"))  # also the bridge's lock
        self.settle()
        for node in "shared", "team":
            self.consul.put("/v1/catalog/deregister", {"Node": node})
        self.expect()
        self.expect("shared", service="own")
        self.assertEqual(list(self.instances(self.konsul, query="?ns=a")), ["team"])

        self.register(self.konsul, "twice", {"Service": "db", "Port": 2})
        self.assertIn("differs", self.status()["Conflicts"]["twice"])
        self.assertEqual(self.konsul.ctl(*self.words("status")).returncode, 3)
        wait_until(
            "the warning", lambda: "node twice: service db is registered in both" in self.log.read_text()
        )
        bridge.terminate()
        bridge.wait()
        self.succeeds(self.konsul, *self.words("bridge", "-purge"))
        self.assertEqual([each["Node"] for each in self.consul.get("/v1/catalog/nodes")], ["old", "twice"])
        self.assertEqual(list(self.instances(self.konsul, "own")), ["shared"])

    def test_nothing_is_removed_while_consul_cannot_be_read(self):
        weak = self.consul.token(rules(node_prefix={"": "write"}, service_prefix={"": "write"}))
        refused = self.konsul.ctl(*self.words("bridge", f"-from-token={weak['SecretID']}"))
        self.assertIn("-from-token must have the policy global-management", refused.stderr)
        itself = self.konsul.ctl(*self.words("bridge", f"-from={self.konsul.node.http_address()}"))
        self.assertIn("in the same cluster", itself.stderr)
        self.assertIsNone(self.konsul.get("/v1/catalog/node/old"))

        management = {"Policies": [{"Name": "global-management"}]}
        token = self.consul.put("/v1/acl/token", management)
        self.register(self.consul, "a")
        self.bridge(f"-from-token={token['SecretID']}")
        self.expect("a")
        self.consul.put(f"/v1/acl/token/{token['AccessorID']}", {"Policies": []})
        self.register(self.consul, "b")  # The bridge now gets empty lists.
        wait_until("the error", lambda: "no lock: Consul" in self.log.read_text())
        self.assertEqual(list(self.instances(self.konsul)), ["a"])
        self.consul.put(f"/v1/acl/token/{token['AccessorID']}", management)
        self.expect("a", "b")

        def is_stale():
            return "konsul-stale-since" in self.instances(self.konsul)["a"]["Node"]["Meta"]

        self.consul.node.signal(signal.SIGSTOP)
        wait_until("the age", is_stale, 120)
        self.assertEqual(list(self.instances(self.konsul)), ["a", "b"])
        self.consul.node.signal(signal.SIGCONT)
        wait_until("the bridge to resume", lambda: not is_stale(), 60)


if __name__ == "__main__":
    unittest.main()
