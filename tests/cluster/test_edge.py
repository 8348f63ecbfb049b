"""konsul-edge against real servers. clients/test_devices.py has its devices."""

import os
import pathlib
import select
import socket
import subprocess
import time
import unittest

from edge_support import EdgeTest
from federated import decoded, dig
from harness import BIN, DEADLINE, Server, fresh_subnet, wait_until
from secured import Authority, context, read


class Enrollment(EdgeTest):
    def test_a_secure_cluster_over_tls(self):
        host, home = fresh_subnet() + ".1", f"{self.directory}/secure"
        flags = ["-secure", "-node=s1", f"-bind={host}", f"-client={host}", f"-data-dir={home}"]
        server = self.adopt(Server("s1", host, home, flags)).start()
        wait_until("the secrets", lambda: os.path.exists(f"{home}/secure/agent-join.token"))
        ca, secret = f"{home}/secure/ca.pem", f"{home}/secure/management.token"
        admin = self.api(server, context(ca), read(secret).strip())
        wait_until("the node", lambda: admin.call("PUT", "/v1/edge/node/shop", {"SharedPrefixes": ["s/"]}))
        admin.put("s/down", b"1")
        admin.put("secret", b"1")
        token = self.cli(f"edge token shop -http-addr=https://{host}:8501 -ca-file={ca} -token-file={secret}")

        self.edge.args.append(f"-ca-file={Authority(self.directory).file}")
        self.edge.start(token)
        wait_until("a TLS error", lambda: "certificate" in self.edge.status()["Error"])
        self.edge.args.pop()
        self.edge.restart().wait_for(Synced=True, Error="")
        self.assertEqual(self.local.tree(), {"s/down": b"1"})
        self.local.write("s/up", b"2")
        wait_until("the write", lambda: admin.get("s/up") == b"2")
        self.assertEqual(self.edge.stop(), 0)

    def test_a_token_works_on_one_machine(self):
        self.enroll()
        second = self.machine().start(self.edge.token_file.read_text())
        second.wait_for(Revoked=True, Synced=False)
        self.assert_fails(second.http.request("GET", "/v1/kv/shop/a"), 503, "first sync")
        self.wait_for_sync()
        second.restart(self.token()).wait_for(Synced=True)
        self.edge.wait_for(Revoked=True)

    def test_revocation_and_a_new_token(self):
        self.dc.write("shop/a", b"old")
        self.enroll()
        self.cli("edge revoke shop")
        self.dc.write("shop/a", b"new")
        self.local.write("sales/a", b"queued")
        self.edge.wait_for(Revoked=True, Online=False)
        self.wait_for("node/shop", Online=False)
        self.assertEqual((self.local.read("shop/a"), self.dc.read("sales/a")), (b"old", None))
        self.edge.restart(self.token())
        self.dc.wait_for("sales/a", b"queued")
        self.local.wait_for("shop/a", b"new")
        self.cli("edge delete -yes shop")
        self.edge.wait_for(Revoked=True)
        wait_until("the catalog", lambda: "shop.edge" not in self.cli("catalog nodes"))

    def test_bad_flags(self):
        def refused(code, text, *flags):
            command = [f"{BIN}/konsul-edge", *self.edge.args, *flags]
            done = subprocess.run(command, capture_output=True, text=True, timeout=DEADLINE)
            self.assertEqual(done.returncode, code, done)
            self.assertIn(text, done.stderr)

        refused(1, "-token-file")
        for flag in [
            "-data-dir=",
            "-nonsense",
            "-token-file=/missing",
            "-queue-mb=1",
            "-http-addr=x",
            "-advertise=x",
            "-log-level=x",
            "-server=ftp://x",
            "-otlp-topic=a",
            "-bridge-topic=a",
            "-key-file=k",
        ]:
            refused(2, flag.partition("=")[0], flag)
        token, file = self.token(), self.edge.token_file
        file.write_text(token, "utf-16")
        refused(2, "UTF-16", f"-token-file={file}")
        for size in range(len(token.rstrip("A"))):  # Zero padding holds no data.
            file.write_text(token[:size])
            refused(2, "-token-file", f"-token-file={file}")
        self.enroll()
        refused(1, self.edge.data)
        refused(1, "-mqtt-addr", "-dev", f"-data-dir={self.directory}/other")
        self.edge.stop()
        refused(1, "another -data-dir", "-dev")
        self.cli("edge set other")
        file.write_text(self.cli("edge token other"))
        refused(1, "edge node shop", f"-token-file={file}")

    def test_the_data_is_private(self):
        self.enroll()
        self.assertEqual(pathlib.Path(self.edge.data).stat().st_mode & 0o077, 0)


class Offline(EdgeTest):
    def test_a_node_without_a_cluster_limits_its_keys(self):
        def write(keys):
            return [self.local.request("PUT", f"/v1/kv/{key}", bytes(512 << 10)).status for key in keys]

        self.edge.args.append("-dev")
        self.edge.start()
        self.assertEqual(write([0, 0, *range(65)]), [200] * 66 + [429])
        self.edge.restart()
        self.assertIn(b"32 MiB", self.local.request("PUT", "/v1/kv/a", b"").body)
        self.assertEqual(self.local.request("DELETE", "/v1/kv/0").status, 200)
        self.assertEqual(write("ab"), [200, 429])

    def test_reads_after_a_restart(self):
        self.dc.write_all({"shop/a": b"1", "shop/gone": b"1", "shop/again": b"1"})
        self.dc.register("n7", "10.0.0.7", "db")
        self.dc.register("n7", "10.0.0.7", "other")
        self.enroll()
        index = self.local.request("GET", "/v1/kv/shop/a").headers["X-Consul-Index"]
        with self.offline():
            self.wait_for("node/shop", Online=False)
            self.edge.restart()
            reply = self.local.request("GET", f"/v1/kv/shop/a?raw&index={index}&wait=100ms")
            self.assertEqual((reply.body, reply.headers["X-Consul-Index"]), (b"1", index))
            self.assertEqual(reply.headers["X-Consul-KnownLeader"], "false")
            self.assertGreater(int(reply.headers["X-Consul-LastContact"]), 1000)
            for query, status in {"consistent": 503, "max_stale=1s": 503, "max_stale=1h": 200}.items():
                self.assertEqual(self.local.status("GET", f"/v1/kv/shop/a?{query}"), status, query)
            self.assertEqual(list(self.local.get("/v1/catalog/services")), ["db"])
            self.assertEqual(dig(self.edge, "db.service.consul"), ("NOERROR", ["10.0.0.7"]))
            blocked = self.local.send(f"/v1/kv/shop/a?raw&index={index}")
            self.addCleanup(blocked.close)
            self.dc.delete("shop/", "?recurse")
            self.dc.write_all({"shop/a": b"2", "shop/again": b"2"})
            self.dc.register("n7", "10.0.0.7", "db", Check={"Name": "disk", "Status": "critical"})
            self.assertFalse(select.select([blocked.sock], [], [], 0.2)[0])
        self.assertEqual(blocked.getresponse().read(), b"2")
        wait_until("equal keys", lambda: self.local.tree("shop/") == {"shop/a": b"2", "shop/again": b"2"})
        wait_until("no healthy db", lambda: dig(self.edge, "db.service.consul")[1] == [])

    def test_local_checks(self):
        self.enroll("-advertise=10.1.1.1")
        till = self.enterContext(socket.create_server((self.edge.host, 18000)))
        register = "/v1/agent/service/register"
        with self.offline():
            self.local.put(
                register, {"Name": "till", "Check": {"TCP": f"{self.edge.host}:18000", "Interval": "1s"}}
            )
            self.local.put(register, {"Name": "db", "Check": {"TTL": "1h"}})
            script = {"Name": "x", "Check": {"Args": ["true"], "Interval": "1s"}}
            self.assertGreaterEqual(self.local.status("PUT", register, script), 400)
            self.edge.restart()
            self.local.put("/v1/agent/check/pass/service:db")
            wait_until("a healthy till", lambda: dig(self.edge, "till.service.consul")[1] == ["10.1.1.1"])
            self.assertEqual(dig(self.edge, "shop.edge.node.consul")[1], ["10.1.1.1"])
            till.close()
            wait_until("no till in DNS", lambda: not dig(self.edge, "till.service.consul")[1])
            wait_until("a failed till", lambda: not self.local.get("/v1/health/service/till?passing"))
        self.dc.register("n7", "10.0.0.7", "db")
        wait_until("both", lambda: dig(self.edge, "db.service.consul")[1] == ["10.0.0.7", "10.1.1.1"])
        self.assertNotIn("till", self.dc.get("/v1/catalog/services"))

    def test_writes_and_conflicts(self):
        self.dc.write_all({f"sales/{key}": b"0" for key in ("edge", "cluster", "deleted", "alone")})
        self.enroll()
        self.assert_fails(self.local.request("PUT", "/v1/kv/shop/a"), 400, "SharedPrefixes")
        self.assert_fails(self.local.request("PUT", "/v1/kv/sales/a?cas=0"), 400, "Check-and-set")
        with self.offline():
            self.dc.write("sales/edge", b"early")
            self.local.write("sales/cluster", b"early")
            time.sleep(1)  # The node's clock lags by the latency of its last response.
            self.local.write("sales/edge", b"late")
            self.dc.write("sales/cluster", b"late")
            self.local.write("sales/alone", b"1")
            self.local.delete("sales/deleted")
            self.edge.restart().wait_for(PendingWrites=4)
        merged = {"sales/edge": b"late", "sales/cluster": b"late", "sales/alone": b"1"}
        wait_until("the merge", lambda: self.local.tree() == self.dc.tree() == merged)
        self.dc.write("sales/deleted", b"again")
        self.local.wait_for("sales/deleted", b"again")
        for number in range(300):
            self.local.write("sales/alone", str(number))
        self.dc.wait_for("sales/alone", b"299")
        losers = [(each["Key"], each["Node"], decoded(each)) for each in self.conflicts()]
        self.assertCountEqual(losers, [("sales/edge", "", b"early"), ("sales/cluster", "shop", b"early")])

    def test_a_schema_rejects_one_write(self):
        self.cli("""kv schema set sales/ '{"type": "integer"}'""")
        self.dc.write("sales/bad", b"1")
        self.enroll()
        with self.offline():
            self.local.write("sales/bad", b"text")
            self.local.write("sales/good", b"2")
        wait_until(
            "the merge",
            lambda: self.local.tree() == self.dc.tree() == {"sales/bad": b"1", "sales/good": b"2"},
        )
        [conflict] = self.conflicts()
        self.assertIn("schema", conflict["Reason"])

    def test_an_uplink_that_goes_silent(self):
        self.enroll()
        self.link.silent = True
        self.local.write("sales/a", b"1")
        self.wait_for("node/shop", Online=False)
        self.link.silent = False
        self.dc.wait_for("sales/a", b"1")


class Sync(EdgeTest):
    def test_changed_prefixes_and_services(self):
        self.dc.write_all({"shop/a": b"1", "menu/a": b"2", "menu/sub/ä +#": b""})
        self.dc.register("n7", "10.0.0.7", "db")
        self.enroll()
        with self.offline():
            self.local.write("sales/a", b"3")
            self.cli("edge set shop -prefix=menu/ -prefix=menu/sub/ -shared-prefix= -service=")
        wait_until("the new prefix", lambda: self.local.tree() == self.dc.tree("menu/"))
        wait_until("no services", lambda: not self.local.get("/v1/catalog/services"))
        self.assertEqual([each["Key"] for each in self.conflicts()], ["sales/a"])
        self.assertIsNone(self.dc.read("sales/a"))

    def test_only_changes_are_sent(self):
        self.dc.write_all({f"shop/{number}": os.urandom(50) for number in range(20_000)})
        for number in range(8):
            self.dc.write(f"shop/large/{number}", os.urandom(512 << 10))
        self.link.break_at = 4 << 20
        self.enroll()
        self.assertLess(self.link.bytes, 8 << 20, "the interrupted first sync must resume")
        self.assertEqual(self.local.status("PUT", "/v1/kv/sales/large", bytes((256 << 10) + 1)), 413)
        self.local.write("sales/large", value := os.urandom(256 << 10))
        self.dc.wait_for("sales/large", value)
        self.wait_for_sync()
        before = self.link.bytes
        for number in range(3):
            with self.offline():
                self.dc.delete(f"shop/{number}")
                self.edge.restart()
            self.local.wait_for(f"shop/{number}", None)
        self.assertLess(self.link.bytes - before, 50_000)
        self.assertTrue(self.local.tree() == self.dc.tree())
        before = self.link.bytes
        time.sleep(2)
        self.assertLess(self.link.bytes - before, 4000, "an idle node sends only heartbeats")

    def in_namespace(self, quota=""):
        self.cli(f"namespace create team {quota}")
        self.cli("edge set shop -namespace=team -shared-prefix=sales/ -service=db -heartbeat=1s")
        self.edge.start(self.token("-namespace=team")).wait_for(Synced=True, Node="shop.team.edge")

    def test_a_namespace(self):
        self.dc.write("sales/default", b"1")
        self.in_namespace()
        self.dc.write("sales/a", b"1", "?ns=team")
        self.local.write("sales/b", b"2", "?ns=team")
        self.cli("services register -namespace=team -name=db -address=10.0.0.7")
        wait_until("the team's keys", lambda: list(self.local.tree()) == ["sales/a", "sales/b"])
        wait_until("the write", lambda: self.dc.read("sales/b", "?ns=team"))
        wait_until("db", lambda: dig(self.edge, "db.service.consul")[1] == ["10.0.0.7"])
        self.assertEqual(list(self.dc.tree()), ["sales/default"])
        self.assert_fails(self.local.request("GET", "/v1/kv/sales/a?ns=other"), 400, "team")
        self.cli("namespace delete -yes team")
        self.edge.wait_for(Online=False)

    def test_a_quota_keeps_writes_queued(self):
        self.in_namespace("-quota-keys=1")
        self.dc.write("sales/a", b"1", "?ns=team")
        self.local.write("sales/b", b"2")
        self.wait_for("node/shop?ns=team", PendingWrites=1, Online=True)
        self.assertIn("quota", self.status("node/shop?ns=team")["Error"].lower())
        self.dc.write("sales/a", b"3", "?ns=team")
        self.local.wait_for("sales/a", b"3")
        self.cli("namespace update team -quota-keys=2")
        self.wait_for("node/shop?ns=team", PendingWrites=0, Error="")
        self.assertEqual(self.dc.read("sales/b", "?ns=team"), b"2")

    def test_a_refused_catalog_update_is_retried_soon(self):
        self.in_namespace("-quota-instances=1")
        self.cli("services register -namespace=team -name=db")
        self.cli("device type set -namespace=team sensor")
        self.cli("device set -namespace=team -type=sensor shop.t1")
        wait_until("the refusal", lambda: "cannot update the catalog" in self.dc.node.log())
        self.cli("namespace update team -quota-instances=2")
        wait_until("the instance", lambda: self.dc.get("/v1/catalog/service/device-sensor?ns=team"))

    def test_a_snapshot_restore(self):
        self.dc.write("shop/a", b"saved")
        self.enroll()
        self.cli("snapshot save backup")
        self.dc.write("shop/a", b"later")
        self.wait_for_sync()
        self.cli("snapshot restore -yes backup")
        wait_until("the saved keys", lambda: self.local.tree() == {"shop/a": b"saved"})
        self.local.write("sales/a", b"1")
        self.dc.wait_for("sales/a", b"1")
        self.wait_for("node/shop", Online=True)

    def test_the_loss_of_a_leader(self):
        self.dc = self.datacenter("dc1", size=3)
        wait_until("the node", lambda: self.dc.put("/v1/edge/node/shop", {"SharedPrefixes": ["shop/"]}))
        leader = self.dc.servers.wait_for_leader()
        self.dc = self.dc.via(next(each for each in self.dc.servers if each is not leader))
        self.edge.start(self.cli("edge token shop")).wait_for(Synced=True)
        leader.kill()
        self.local.write("shop/a", b"1")
        self.dc.wait_for("shop/a", b"1")
        self.wait_for_sync()

    def test_a_failover_to_the_standby(self):
        standby = self.datacenter("dc2", self.dc)
        self.wait_for_paths(self.dc, standby)
        self.cli("dr setup -standby=dc2")
        standby.wait_for_stream("dr")
        self.edge.start(self.token(f"-server=http://{standby.node.http_address()}")).wait_for(Synced=True)
        self.local.write("sales/before", b"1")
        standby.wait_for("sales/before", b"1")
        self.dc.kill()
        self.local.write("sales/during", b"2")
        self.dc = standby
        self.cli("dr promote -force -yes")
        standby.wait_for("sales/during", b"2")
        self.wait_for_sync()
        self.wait_for("node/shop", Online=True)
        self.assertEqual(self.local.tree("sales/"), {"sales/before": b"1", "sales/during": b"2"})


if __name__ == "__main__":
    unittest.main()
