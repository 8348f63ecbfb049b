"""The real Consul owns the keys and locks until the cut-over. Needs consul on PATH."""

import base64
import http.server
import json
import signal
import threading
import time
import unittest

from acl_support import ROOT, Client, rules
from harness import HTTP_PORT, wait_until
from migration_support import LOCAL, MIGRATION, MigrationTest


def session(client, **members):
    return client.put("/v1/session/create", members)["ID"]


def entry(client, key):
    return client.get(f"/v1/kv/{key}?consistent")[0]


def index_of(client, target):
    return int(client.request("GET", target).headers["X-Consul-Index"])


class MoveKeys(MigrationTest):
    def moved(self, number=1):
        """A client of a machine that runs Konsul, with Consul's token."""
        agent = self.machine(number, self.konsul)
        self.expect_agent(agent, self.konsul)
        self.settle()
        return Client(agent, ROOT)

    def test_both_sides_share_keys_and_locks(self):
        self.bridge()
        app = self.moved()
        self.assertTrue(app.put("/v1/kv/a%20b/c?flags=7", "<html>"))
        self.assertEqual(entry(app, "a%20b/c"), entry(self.consul, "a%20b/c"))
        raw = app.request("GET", "/v1/kv/a%20b/c?raw")
        self.assertEqual((raw.body, raw.headers["Content-Type"]), (b"<html>", "text/plain"))
        operations = [{"KV": {"Verb": "set", "Key": key, "Value": "dg=="}} for key in "xy"]
        self.assertEqual(len(app.put("/v1/txn", operations)["Results"]), 2)
        self.assertEqual(app.get("/v1/kv/?keys"), self.consul.get("/v1/kv/?keys"))

        watch = app.send(f"/v1/kv/x?index={index_of(app, '/v1/kv/x')}&raw")
        self.consul.put("/v1/kv/x", "new")
        self.assertEqual(watch.getresponse().read(), b"new")

        here, there = session(app, LockDelay="1ms"), session(self.consul)
        shown = app.get(f"/v1/session/info/{here}")[0]
        self.assertEqual((shown["Node"], shown["NodeChecks"]), ("m1", ["serfHealth"]))
        self.assertTrue(app.put(f"/v1/kv/lock?acquire={here}"))
        self.assertFalse(self.consul.put(f"/v1/kv/lock?acquire={there}"))
        on_check = session(app, ServiceChecks=[{"ID": "service:web"}])
        app.put("/v1/agent/check/fail/service:web")
        wait_until("the check to end its session", lambda: not app.get(f"/v1/session/info/{on_check}"))
        self.assertEqual(entry(self.consul, "lock")["Session"], here)
        app.node.kill()
        wait_until("the machine's lock", lambda: self.consul.put(f"/v1/kv/lock?acquire={there}"), 60)

    def test_consul_authorizes_and_other_data_stays_in_konsul(self):
        self.bridge()
        app = self.moved()
        self.consul.set_agent_token("default", ROOT)  # Callers without a token must not get it.
        self.assertEqual(Client(app.node).status("PUT", "/v1/kv/a"), 403)
        self.assertEqual(Client(app.node, "unknown").status("GET", "/v1/kv/a"), 403)
        team = Client(app.node, self.consul.token(rules(key_prefix={"team/": "write"}))["SecretID"])
        self.assertEqual([team.status("PUT", f"/v1/kv/{key}") for key in ("team/a", "a")], [200, 403])
        self.assertEqual(team.status("GET", "/v1/acl/token/self"), 200)
        local = team.request("PUT", "/v1/kv/team/a", "hidden", **LOCAL)
        self.assertIn(b"Consul owns the keys", local.body)
        self.assertEqual(app.request("PUT", "/v1/kv/a", **{"Idempotency-Key": "1"}).status, 400)
        for target, status in ("/v1/browse/kv", 409), ("/v1/stream", 409), ("/v1/snapshot", 400):
            self.assertEqual(app.status("GET", target), status)

        self.konsul.put("/v1/namespace", {"Name": "new"})
        self.konsul.put("/v1/kv/own?ns=new", "1")
        self.assertEqual(self.konsul.get("/v1/kv/?keys&ns=new"), ["own"])
        self.assertEqual(self.consul.get("/v1/kv/?keys"), ["team/a"])

    def test_it_refuses_to_hide_keys_and_survives_a_restore(self):
        self.succeeds(self.konsul, "snapshot", "save", "before.snap")
        self.konsul.put("/v1/kv/mine", "1")
        self.assertIn("mine", self.refusal("start"))
        self.consul.put("/v1/kv/mine", "1")
        held = session(self.konsul)
        self.assertIn(held, self.refusal("start"))
        self.konsul.put(f"/v1/session/destroy/{held}")
        self.assertIn("cannot use Consul's API", self.refusal("start", f"-servers={self.subnet}.9"))
        self.assertEqual(self.phase(), "none")
        self.migrate("start")
        self.succeeds(self.konsul, "snapshot", "save", "-without-keys", "during.snap")
        self.succeeds(self.konsul, "snapshot", "restore", "before.snap")
        self.restart(self.konsul.node)
        self.assertEqual(entry(Client(self.konsul.node, ROOT), "mine"), entry(self.consul, "mine"))

    def test_an_outage_of_consul_stops_only_what_it_owns(self):
        self.register(self.consul, "db", {"Service": "db"})
        self.bridge()
        app = self.moved()
        app.put("/v1/kv/a", "1")
        self.consul.node.signal(signal.SIGSTOP)
        self.assertIn(b"may or may not have taken effect", app.request("PUT", "/v1/kv/a").body)
        stuck = [app.send("/v1/kv/a") for _ in range(50)]
        reasons = [each.getresponse().read() for each in stuck]
        self.assertGreaterEqual(sum(b"does not respond" in reason for reason in reasons), 49)
        self.consul.node.kill()
        for method in "GET", "PUT":
            failed = app.request(method, "/v1/kv/a")
            self.assertEqual(failed.status, 500)
            self.assertIn(b"Consul owns this data until the cut-over, and is unreachable", failed.body)
        self.assertEqual(list(self.instances(app, "db")), ["db"])

    def test_more_watches_than_consul_has_connections(self):
        self.migrate("start", "-max-connections=8")
        app = Client(self.konsul.node, ROOT)
        app.put("/v1/kv/a", "1")
        watches = [app.send(f"/v1/kv/a?raw&index={index_of(app, '/v1/kv/a')}") for _ in range(80)]
        time.sleep(2)
        app.put("/v1/kv/a", "2")
        self.assertEqual({watch.getresponse().read() for watch in watches}, {b"2"})

    def test_the_cut_over_keeps_keys_locks_and_indexes(self):
        bridge = self.bridge()
        app = self.moved()
        self.consul.put("/v1/kv/large", "x" * (512 << 10))
        self.consul.put("/v1/kv/odd?flags=18446744073709551615", b"\xff\0")
        for batch in range(10):
            keys = [f"many/{batch}/\u00e9{n}" for n in range(64)]
            self.consul.put("/v1/txn", [{"KV": {"Verb": "set", "Key": key}} for key in keys])
        self.consul.call("DELETE", "/v1/kv/many/9?recurse")
        holder, rival = session(app, TTL="1h", Behavior="delete", LockDelay="1ms"), session(app)
        app.put(f"/v1/kv/lock?acquire={holder}", "me")
        query = app.call("POST", "/v1/query", {"Session": holder, "Service": {"Service": "web"}})["ID"]
        lost = session(app, LockDelay="60s")
        for key in "delayed", "released":
            app.put(f"/v1/kv/{key}?acquire={lost}")
        app.put(f"/v1/kv/released?release={lost}")
        app.put(f"/v1/session/destroy/{lost}")
        before = self.consul.get("/v1/kv/?recurse")
        targets = "/v1/kv/lock", "/v1/kv/many/9?recurse", "/v1/kv/missing", "/v1/session/node/none"
        indexes = [index_of(app, target) for target in targets]
        watch = app.send(f"/v1/kv/odd?index={index_of(app, '/v1/kv/odd')}")

        self.assertIn("2 sessions and 1 locks", self.migrate("cutover", "-observe=1s"))
        self.assertEqual(watch.getresponse().status, 200)
        self.finish(bridge)
        self.consul.node.kill()
        after = [each for each in app.get("/v1/kv/?recurse") if not each["Key"].startswith("konsul-sync/")]
        self.assertEqual(after, before)
        for target, index in zip(targets, indexes, strict=True):
            self.assertGreaterEqual(index_of(app, target), index, target)
        attempts = [app.put(f"/v1/kv/{key}?acquire={rival}") for key in ("lock", "delayed", "released")]
        self.assertEqual(attempts, [False, False, True])
        self.assertEqual(app.put(f"/v1/session/renew/{holder}")[0]["NodeChecks"], ["serfHealth"])
        self.assertEqual(len(app.get(f"/v1/query/{query}/execute")["Nodes"]), 1)
        self.assertTrue(app.put(f"/v1/kv/odd?cas={entry(app, 'odd')['ModifyIndex']}", "new"))
        self.assertGreater(entry(app, "odd")["ModifyIndex"], max(indexes))
        app.put(f"/v1/session/destroy/{holder}")
        self.assertEqual(
            [app.status("GET", path) for path in ("/v1/kv/lock", f"/v1/query/{query}")], [404] * 2
        )

    def test_the_cut_over_names_who_still_uses_consul(self):
        for key in "long/" + "x" * 600, "raw/%FF":
            self.consul.put(f"/v1/kv/{key}")
        self.assertRegex(self.konsul.ctl(*self.words("start")).stderr, "Warning: .* long/x+..., raw/...")
        self.assertIn("No bridge", self.refusal("cutover"))
        self.bridge()
        self.settle()
        self.assertIn("cannot copy keys", self.refusal("cutover"))
        self.consul.call("DELETE", "/v1/kv/?recurse")
        app, old = self.moved(), self.machine(2, self.consul)
        self.expect("m1", "m2")
        self.assertIn("Consul agent: m2", self.refusal("cutover"))
        old.stop()
        self.expect("m1")
        direct = session(self.consul, Name="cron")
        self.assertIn('"cron" on old', self.refusal("cutover"))
        self.consul.put(f"/v1/session/destroy/{direct}")
        cutover = self.spawn("cutover", "-observe=3s")
        while cutover.poll() is None:
            self.consul.put("/v1/kv/direct", str(time.time()))
            app.put("/v1/kv/moved", str(time.time()))
            time.sleep(0.1)
        self.assertEqual((cutover.returncode, self.phase()), (1, "forwarding"))
        self.assertIn("to a Konsul agent: direct\n", self.log.read_text())

    def test_an_interrupted_cut_over_reverts_by_itself(self):
        bridge = self.bridge()
        app = self.moved()
        holder = session(app, Behavior="delete")
        app.put(f"/v1/kv/lock?acquire={holder}")
        app.put("/v1/kv/gone")
        bridge.send_signal(signal.SIGSTOP)  # The hold now waits for the mirror.
        cutover = self.spawn("cutover", "-observe=1s", "-max-hold=3s")
        wait_until("the copy", lambda: holder.encode() in app.request("GET", "/v1/kv/lock", **LOCAL).body)
        cutover.kill()
        self.assertEqual(self.phase(), "holding")
        self.assertTrue(app.call("DELETE", "/v1/kv/gone"))
        self.assertEqual((self.phase(), self.consul.status("GET", "/v1/kv/gone")), ("forwarding", 404))
        bridge.send_signal(signal.SIGCONT)
        self.settle()
        self.migrate("cutover", "-observe=1s")
        self.assertEqual((entry(app, "lock")["Session"], app.status("GET", "/v1/kv/gone")), (holder, 404))

    def test_a_session_that_ends_during_the_hold_does_not_outlive_its_lock(self):
        self.bridge()
        app, consul, phase = self.moved(), self.consul, self.phase
        holder = session(app)
        app.put(f"/v1/kv/lock?acquire={holder}")

        class Proxy(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                if self.path.startswith("/v1/kv/?") and phase() == "holding":
                    consul.put(f"/v1/session/destroy/{holder}")
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                reply = consul.request(self.command, self.path, body)
                self.send_response_only(reply.status)
                self.send_header("Content-Length", str(len(reply.body)))
                self.end_headers()
                self.wfile.write(reply.body)

            def do_PUT(self):
                self.do_GET()

        proxy = self.enterContext(http.server.HTTPServer((f"{self.subnet}.9", HTTP_PORT), Proxy))
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        self.addCleanup(proxy.shutdown)
        self.migrate("cutover", "-observe=1s", f"-from={self.subnet}.9:{HTTP_PORT}")
        self.assertEqual(app.status("PUT", f"/v1/session/renew/{holder}"), 404)
        self.assertFalse(app.put(f"/v1/kv/lock?acquire={session(app)}"), "the lock delay")

    def test_a_late_write_prevents_the_commit(self):
        self.bridge()
        app = self.moved()

        def step(name, **body):
            return self.konsul.request("PUT", f"{MIGRATION}/cutover/{name}", body)

        attempt = step("prepare", Limit="1m").json()["Index"]
        app.put("/v1/kv/first")
        self.consul.node.signal(signal.SIGSTOP)
        write = app.send("/v1/status/leader")
        write.getresponse().read()
        write.request("PUT", "/v1/kv/late", "1", app.headers)
        time.sleep(1)
        step("hold", Attempt=attempt, Limit="1m")
        self.consul.node.signal(signal.SIGCONT)
        self.assertEqual(json.load(write.getresponse()), True)
        self.assertIn(b"while it was being copied", step("commit", Attempt=attempt, LateIndex=0).body)
        marks = self.konsul.get(f"{MIGRATION}/marks?prefix=written/")
        self.assertEqual(sorted(base64.b64decode(mark["Value"]) for mark in marks), [b"first", b"late"])


if __name__ == "__main__":
    unittest.main()
