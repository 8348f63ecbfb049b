"""Machines move from the real Consul to Konsul, and back, beside a bridge. Needs consul on PATH."""

import contextlib
import json
import signal
import subprocess
import time
import unittest

from acl_support import ROOT, Client, resolve, rules
from harness import BIN, HTTP_PORT, Api, Server, wait_until
from migration_support import KONSUL_ROOT, LOCAL, MIGRATION, WEB, MigrationTest


class MoveMachines(MigrationTest):
    def test_machines_move_and_return(self):
        first, second = (self.machine(number, self.consul) for number in (1, 2))
        self.register(self.consul, "db", {"Service": "db"})
        bridges = [self.bridge()]
        self.expect("m1", "m2")
        bridges.append(self.bridge())
        self.assertEqual(resolve(self.konsul.node, "web.service.consul")[0], 2)
        self.assertEqual(list(self.instances(self.konsul, "consul")), [self.konsul.node.name])

        first.stop()  # It leaves.
        wait_until("the missing machine", lambda: "not joined Konsul: m1" in self.status()["NextStep"])
        first = self.machine(1, self.konsul)
        self.expect_agent(first, self.konsul)
        self.assertNotIn("m1", [each["Name"] for each in self.consul.get("/v1/agent/members")])
        for agent, rest in (Client(first, KONSUL_ROOT), "m2"), (Client(second, ROOT), "m1"):
            agent.put("/v1/agent/check/fail/service:web")
            self.expect(rest)
            agent.put("/v1/agent/check/pass/service:web")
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
            # Without the bridge, it can take Consul's leader a minute.
            wait_until("a session", lambda one=first: Client(one, ROOT).put("/v1/session/create"), 30)
            stop(first)
            first = self.machine(1, self.konsul)
            self.expect_agent(first, self.konsul)
        wait_until(
            "the agent's metadata", lambda: "mirror" not in json.dumps(self.instances(self.konsul)["m1"])
        )
        self.assertNotIn("[ERROR]", first.log())
        second.kill()
        self.expect("m1")
        wait_until(
            "the service check to fail too",
            lambda: {each["Status"] for each in self.consul.get("/v1/health/node/m2")} == {"critical"},
        )

        self.assertIn("no cut-over", self.refusal("finish"))
        self.settle()
        self.migrate("cutover", "-observe=1s")
        self.assertIn("still running", self.refusal("finish"))
        self.finish(bridges[1])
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
            other.request("PUT", "/v1/catalog/deregister", {"Node": "Ext 1"}, **LOCAL)
            self.expect("Ext 1")
            self.assertEqual(self.instances(other, "proxy"), {})
            self.settle()
            time.sleep(3)  # for the report
            written = self.log.read_text(), self.konsul.request("GET", MIGRATION).headers["X-Consul-Index"]
            time.sleep(6)
            self.assertEqual(self.log.read_text(), written[0])
            self.assertEqual(self.konsul.request("GET", MIGRATION).headers["X-Consul-Index"], written[1])
            cluster.put("/v1/catalog/deregister", {"Node": "Ext 1"})
            wait_until("its removal", lambda o=other: o.get("/v1/catalog/node/Ext%201") is None)

    def test_registrations_maintenance_and_ttls_move_and_return(self):
        self.bridge()
        folder, token = f"{self.directory}/shared", self.consul.token(rules(service_prefix={"": "write"}))
        agent = self.machine(1, self.consul, folder)
        self.expect("m1")

        def register(name):
            checks = [
                {"TTL": "1h"},
                {"HTTP": f"http://{agent.http_address()}/", "Interval": "1s", "Header": {"A": ["b"]}},
            ]
            app = Client(agent, token["SecretID"])
            app.put(
                "/v1/agent/service/register", {"Name": name, "Meta": {"a": ""}, "Port": 1, "Checks": checks}
            )
            app.put(f"/v1/agent/check/pass/service:{name}:1?note=fine")

        def convert(to):
            return subprocess.run(
                [f"{BIN}/konsulctl", "migrate", "machine", f"-to={to}", agent.data],
                capture_output=True,
                text=True,
            )

        def state():
            app = Client(agent, ROOT)
            checks = app.get("/v1/agent/checks")
            kept = {
                key: (one["Status"], one["Notes"]) for key, one in checks.items() if one["Type"] != "http"
            }
            services = app.get("/v1/agent/services")
            return (
                kept,
                sorted(checks),
                {key: (one["Port"], one["Meta"] or {}) for key, one in services.items()},
            )

        def move(cluster, to):
            before = state()
            agent.stop()
            self.assertEqual((done := convert(to)).returncode, 0, done.stderr)
            self.assertIn("nothing was changed", convert(to).stderr)
            moved = self.machine(1, cluster, folder)
            wait_until("its token", lambda: Client(moved, ROOT).get("/v1/agent/services"))
            self.assertEqual(state(), before)
            return moved

        register("old")
        Client(agent, ROOT).put("/v1/agent/check/warn/service:web")
        Client(agent, ROOT).put("/v1/agent/service/maintenance/web?enable=true&reason=disk")
        agent = move(self.konsul, "konsul")
        self.expect("m1", service="old")
        self.expect()
        self.assertIn("in use", convert("consul").stderr)
        register("new")
        Client(agent, ROOT).put("/v1/agent/service/deregister/old")
        Client(agent, ROOT).put("/v1/agent/service/maintenance/web?enable=false")
        Client(agent, ROOT).put("/v1/agent/check/pass/service:web")
        agent = move(self.consul, "consul")
        self.expect("m1", service="new")
        Client(agent, ROOT).put("/v1/agent/service/deregister/new")
        Client(agent, ROOT).put("/v1/agent/maintenance?enable=true&reason=kernel")
        agent = move(self.konsul, "konsul")
        self.assertEqual(list(state()[2]), ["web"])

    def test_a_watch_misses_no_change_when_its_machine_moves_or_returns(self):
        self.bridge()
        agent = self.machine(1, self.consul)
        self.expect("m1")
        for number, cluster in enumerate([self.konsul, self.consul]):
            self.settle()
            app = Client(agent, ROOT)
            index = app.request("GET", "/v1/health/service/db").headers["X-Consul-Index"]
            watch = app.send(f"/v1/health/service/db?index={index}")
            time.sleep(1)
            agent.stop()
            with contextlib.suppress(OSError):
                index = watch.getresponse().headers.get("X-Consul-Index", index)
            self.register(self.consul, f"db{number}", {"Service": "db"})
            agent = self.machine(1, cluster)
            self.expect_agent(agent, cluster)
            changed = self.instances(Client(agent, ROOT), "db", f"?index={index}&wait=10m")
            self.assertIn(f"db{number}", changed)

    def test_a_moved_application_changes_its_nodes_in_consul(self):
        for node in "a", "b":
            self.register(self.consul, node)
        bridge = self.bridge(f"-metrics-addr={self.subnet}.9:{HTTP_PORT}")
        self.expect("a", "b")
        metrics = Api(f"{self.subnet}.9")
        wait_until("the metric", lambda: b'instances{owner="bridge"} 3' in metrics.request("GET", "/").body)
        app = Client(self.konsul.node, ROOT)
        self.register(app, "a", status="critical")
        self.expect("b")
        app.put("/v1/txn", [{"Node": {"Verb": "delete", "Node": {"Node": "b", "Address": "192.0.2.1"}}}])
        self.expect()
        app.put("/v1/catalog/deregister", {"Node": "a"})
        self.assertIsNone(self.consul.get("/v1/catalog/node/a"))

        for node in "c", "d":
            self.register(app, node)
        self.expect("c", "d")
        self.consul.put("/v1/catalog/deregister", {"Node": "c"})
        self.expect("d")
        self.settle()
        self.migrate("cutover", "-observe=1s")
        app.put("/v1/catalog/deregister", {"Node": "d"})
        self.register(app, "e")
        self.finish(bridge)
        self.assertEqual(list(self.instances(app)), ["e"])

    def test_it_changes_only_what_it_owns(self):
        self.register(self.consul, "shared")
        self.register(self.consul, "team")
        self.register(self.consul, "twice", {"Service": "db", "Port": 1})
        self.register(self.konsul, "twice", {"Service": "db", "Port": 2})
        bridge = self.bridge()
        self.expect("shared", "team")
        own = {"Node": "shared", "SkipNodeUpdate": True, "Service": {"Service": "own"}}
        self.konsul.request("PUT", "/v1/catalog/register", own, **LOCAL)
        self.expect("shared", service="own")
        wait_until("namespaces", lambda: self.konsul.put("/v1/namespace", {"Name": "a"}))
        self.register(self.konsul, "team", {**WEB, "Namespace": "a"}, SkipNodeUpdate=True)
        self.konsul.call("DELETE", "/v1/kv/konsul-sync/?recurse")
        wait_until("the lock", lambda: self.status()["BridgeActive"])
        for node in "shared", "team":
            self.consul.put("/v1/catalog/deregister", {"Node": node})
        self.expect()
        self.expect("shared", service="own")
        self.assertEqual(list(self.instances(self.konsul, query="?ns=a")), ["team"])

        self.register(self.konsul, "twice", {"Service": "db", "Port": 2})
        self.assertRegex(self.status()["Problems"][0], "node twice: .* differs")
        self.assertEqual(self.konsul.ctl(*self.words("status")).returncode, 3)
        wait_until(
            "the warning", lambda: "node twice: service db is registered in both" in self.log.read_text()
        )
        bridge.terminate()
        bridge.wait()
        self.migrate("abort")
        self.assertEqual(
            [each["Node"] for each in self.consul.get("/v1/catalog/nodes")], ["old", "shared", "twice"]
        )
        self.assertNotIn("mirror", json.dumps(self.instances(self.consul, "own")["shared"]["Service"]))
        self.assertEqual(list(self.instances(self.konsul, "own")), ["shared"])

    def test_nothing_is_removed_while_consul_cannot_be_read(self):
        weak = self.consul.token(rules(node_prefix={"": "write"}, service_prefix={"": "write"}))
        refused = self.konsul.ctl(*self.words("start", f"-from-token={weak['SecretID']}"))
        self.assertIn("-from-token must have the policy global-management", refused.stderr)
        itself = self.konsul.ctl(*self.words("start", f"-from={self.konsul.node.http_address()}"))
        self.assertIn("in the same cluster", itself.stderr)
        self.assertIn("migrate start", self.refusal("bridge"))
        self.assertIn("No migration", self.refusal("abort"))
        self.assertIn("is Konsul", self.refusal("start", f"-servers={self.konsul.node.http_address()}"))
        self.assertIn("does not know the -from-token", self.refusal("start", "-from-token=nope"))
        self.assertEqual(self.phase(), "none")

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
