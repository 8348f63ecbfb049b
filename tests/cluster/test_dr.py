"""A primary and a standby datacenter of real servers: switchover, failover and fencing."""

import contextlib
import http.client
import itertools
import os
import signal
import threading
import unittest

from acl_support import kubernetes_method
from federated import DR, LAG, REPLICATION, FederationTest, acls, decoded, dig
from harness import HTTP_PORT, Api, quietly, wait_until
from secured import configure


class Writers(threading.Thread):
    """Tries each datacenter in turn with a new key, and notes which acknowledged it."""

    def __init__(self, test, *datacenters):
        super().__init__(daemon=True)
        self.apis = {each.name: Api(each.node.host) for each in datacenters}
        self.acknowledged = []  # (datacenter, key), in order
        self.end = threading.Event()
        test.addCleanup(self.stop)
        self.start()

    def run(self):
        for number, (name, api) in enumerate(itertools.cycle(self.apis.items())):
            if self.end.wait(0.002):
                return
            if quietly(lambda api=api, number=number: api.put(f"w/{number}", b"1")):
                self.acknowledged.append((name, f"w/{number}"))

    def wait_for(self, datacenter):
        count = len(self.acknowledged)
        wait_until(f"writes in {datacenter.name}", lambda: (
            [name for name, _ in self.acknowledged[count:]].count(datacenter.name) >= 20))

    def stop(self):
        self.end.set()
        self.join()
        for api in self.apis.values():
            api.close()

    def written(self):
        return {key for _, key in self.acknowledged}

    def primaries(self):
        return [name for name, _ in itertools.groupby(name for name, _ in self.acknowledged)]


class DrTest(FederationTest):
    def pair(self, primary, standby, **fields):
        primary.put(DR, {"Standby": standby.name, **fields})
        standby.wait_for_stream("dr")

    def wait_until_in_sync(self, standby, primary):
        standby.wait_for_role("standby")
        standby.wait_for_stream("dr")
        wait_until("equal keys", lambda: standby.tree() == primary.tree())

    def assert_read_only(self, datacenter, *words, request=("PUT", "/v1/kv/refused")):
        reply = datacenter.request(*request)
        self.assertGreaterEqual(reply.status, 400, request)
        self.assert_fails(reply, reply.status, *words)


class Setup(DrTest):
    def test_bad_pairs_change_nothing(self):
        one, two, three = made = self.federation(3)
        for body in ("", "null", {}, {"Standby": None}, {"Standby": "dc1"}, {"Standby": "a b"},
                     {"Standby": "dc2", "Witness": "DC2"}, {"Standby": "dc2", "Automatic": True},
                     {"Standby": "dc2", "FailoverAfter": "4s"}, {"Standby": "dc2", "FailoverAfter": "soon"},
                     {"Standby": "dc2", "Epoch": 7}):
            self.assertEqual(one.status("PUT", DR, body), 400, body)
        self.assert_fails(one.request("PUT", DR, {"Standby": "dc2", "Witness": "nowhere"}), 409, "nowhere")
        for action in ("promote", "promote?force", "demote"):
            self.assert_fails(one.request("PUT", f"{DR}/{action}"), 409, "not part of a DR pair")
        self.succeeds(one, "dr", "setup", "-standby=dc2", "-dry-run")
        rule = {"Prefix": "a/", "Mode": "shared", "Datacenters": ["dc2", "dc3"]}
        three.put(f"{REPLICATION}/kv", rule)
        self.assert_fails(one.request("PUT", DR, {"Standby": "dc2"}), 409, "overlaps", "a/")
        three.call("DELETE", f"{REPLICATION}/kv?prefix=a/")
        for each in made:
            self.assertEqual(each.dr(), {
                "Datacenter": each.name, "Role": "none", "Writable": True, "State": None,
                "Replication": None, "SplitBrain": [], "LostWrites": 0})
        self.pair(one, two)
        self.pair(one, two)
        self.assert_fails(three.request("PUT", f"{REPLICATION}/kv", rule), 409, "DR pair")
        self.assert_fails(three.request("PUT", DR, {"Standby": "dc2"}), 409, "already belongs")
        self.assert_fails(two.request("PUT", DR, {"Standby": "dc1"}), 409, "already belongs")

    def test_what_the_standby_has_and_refuses(self):
        one, two = self.federation(**acls(default_policy="allow"))
        agent = self.client_agent(two, **acls(default_policy="allow"))
        session = one.session()
        one.write("lock", b"held", f"?acquire={session}")
        one.register("near", "127.0.9.1", "web")
        query = {"Name": "q", "Service": {"Service": "web"}}
        one.call("POST", "/v1/query", query)
        one.call("POST", "/v1/query", {**query, "Name": "bound", "Session": session})
        method = kubernetes_method("m", one.node)
        one.put("/v1/acl/auth-method", method)
        one.put("/v1/acl/binding-rule", {"AuthMethod": "m", "BindType": "service", "BindName": "a"})
        local = one.put("/v1/acl/token", {"Local": True})
        self.pair(one, two)

        self.assertEqual(two.tree(), {"lock": b"held"})
        self.assertFalse(two.get("/v1/kv/lock")[0].get("Session"))
        self.assertIn(LAG, agent.request("GET", "/v1/kv/lock").headers)
        self.assertEqual([each["Name"] for each in two.get("/v1/query")], ["q"])
        self.assertEqual([len(two.get(f"/v1/{path}")) for path in (
            "acl/auth-methods", "acl/binding-rules", "session/list", "catalog/service/web")], [1, 1, 0, 0])
        self.assertEqual(two.status("GET", f"/v1/acl/token/{local['AccessorID']}"), 403)
        for request in (("PUT", "/v1/kv/a"), ("DELETE", "/v1/kv/?recurse"),
                        ("PUT", f"/v1/kv/a?acquire={two.session()}"),
                        ("PUT", "/v1/txn", [{"KV": {"Verb": "set", "Key": "a"}}]),
                        ("POST", "/v1/query", {**query, "Name": "other"}),
                        ("DELETE", f"/v1/query/{two.get('/v1/query')[0]['ID']}"),
                        ("PUT", "/v1/acl/auth-method", {**method, "Name": "other"}),
                        ("DELETE", "/v1/acl/auth-method/m")):
            self.assert_read_only(agent, "dc1", request=request)
        agent.register("far", "127.0.9.2", "web")
        self.assertEqual(dig(agent.node, "q.query.consul"), ("NOERROR", ["127.0.9.2"]))
        agent.put("/v1/acl/token", {"Local": True})
        self.assertEqual([each.metric("konsul_dr_writable") for each in (one, two)], [1, 0])
        self.assertRegex(self.succeeds(agent, "dr", "status"), r"Role\s+standby\s+Writable\s+false")
        self.assertIn("equal", self.succeeds(one, "dr", "verify", "-datacenter=dc2"))
        self.assertEqual(one.ctl("dr", "verify").returncode, 1)

        # A query with a session is local, and keeps its name.
        two.call("POST", "/v1/query", {**query, "Name": "taken", "Session": two.session()})
        one.call("POST", "/v1/query", {**query, "Name": "taken"})
        one.write("after", b"1")
        two.wait_for("after", b"1")
        self.assertEqual(len(two.stream("dr")["Skipped"]), 1)

        self.succeeds(two, "dr", "remove")
        self.assertTrue(one.write("own", b"1") and two.write("own", b"2"))
        self.assertEqual((two.read("after"), one.read("own")), (b"1", b"1"))

    def test_a_standby_with_data_is_held(self):
        one, two = self.federation()
        two.write("own", b"1")
        one.put(DR, {"Standby": "dc2"})
        two.wait_for_stream("dr", "held")
        for side, action in ((two, "promote"), (two, "promote?force"), (one, "demote")):
            self.assert_fails(side.request("PUT", f"{DR}/{action}"), 409, "not in sync")
        self.assertEqual(two.tree(), {"own": b"1"})
        self.assertTrue(one.write("theirs", b"1"))
        self.succeeds(two, "replication", "accept", "dr")
        self.wait_until_in_sync(two, one)

    def test_separate_acls_are_refused(self):
        one = self.datacenter("dc1", **acls(""))
        two = self.datacenter("dc2", one, **acls(""))
        self.wait_for_paths(one, two)
        self.assert_fails(one.request("PUT", DR, {"Standby": "dc2"}), 409, "primary_datacenter")


class Switchover(DrTest):
    def test_no_acknowledged_write_is_lost(self):
        self.use_relay(0.02)
        one, two = self.federation(sizes=(1, 3))
        self.pair(one, two)
        writers = Writers(self, one, two)
        writers.wait_for(one)
        status = two.put(f"{DR}/promote")
        self.assertEqual((status["Role"], status["Writable"]), ("primary", True))
        self.assertEqual((status["State"]["Epoch"], status["State"]["Forced"]), (2, False))
        self.assertEqual(two.put(f"{DR}/promote")["State"]["Epoch"], 2)
        writers.wait_for(two)
        self.assert_read_only(one, "dc2")
        one.wait_for_stream("dr")
        self.assertRegex(self.succeeds(two, "dr", "demote"), r"Role\s+standby")
        writers.wait_for(one)
        writers.stop()
        self.assertEqual(writers.primaries(), ["dc1", "dc2", "dc1"])
        self.assertEqual(set(one.tree()), writers.written())
        self.wait_until_in_sync(two, one)
        self.assertEqual(one.conflicts() + two.conflicts(), [])

    def test_the_acl_primary_moves_and_locks_are_released(self):
        one, two, three = self.federation(3, **acls())
        self.pair(one, two)
        one.write("lock", b"held", f"?acquire={one.session()}")
        two.put(f"{DR}/promote")
        self.assertFalse(one.get("/v1/kv/lock")[0].get("Session"))
        self.assertTrue(two.write("lock", b"taken", f"?acquire={two.session()}"))
        wait_until("dc3 to follow dc2", lambda: three.stream("acl").get("Source") == "dc2")
        one.kill()
        token = three.token('key "lock" { policy = "read" }')
        self.assertEqual(two.via(secret=token["SecretID"]).read("lock"), b"taken")

    def test_a_large_store(self):
        one, two = self.federation()
        values = {f"k/{n}": str(n).encode() for n in range(50_000)}
        one.write_all(values)
        self.pair(one, two)
        for number in range(8):
            values[key := f"{number:0511}"] = os.urandom(512 << 10)
            one.write(key, values[key])
        one.put(f"{DR}/demote")
        self.assertTrue(two.tree() == values)
        one.wait_for_stream("dr")
        self.assert_verified(one)

    def test_force_drains_a_primary_that_responds(self):
        self.use_relay(0.05)
        one, two = self.federation()
        self.pair(one, two)
        writers = Writers(self, one)
        writers.wait_for(one)
        self.assertFalse(two.put(f"{DR}/promote?force")["State"]["Forced"])
        writers.stop()
        self.assertEqual(set(two.tree()), writers.written())


class Failover(DrTest):
    def test_lost_writes_are_listed_when_the_primary_returns(self):
        self.use_relay()
        one, two = self.federation(**acls())
        self.pair(one, two)
        one.write_all({"kept": b"1", "changed": b"1", "deleted": b"1", "both": b"1"})
        two.wait_for("kept", b"1")
        replicated = one.get("/v1/kv/kept")[0]["ModifyIndex"]
        self.relay.cut("dc1", "dc2")
        one.write("changed", b"lost")
        first_lost = one.get("/v1/kv/changed")[0]["ModifyIndex"]
        one.delete("deleted")
        token = one.put("/v1/acl/token", {})
        refused = two.ctl("dr", "promote")
        self.assertEqual(refused.returncode, 1)
        self.assertIn("-force", refused.stderr)
        self.assertEqual(one.status("PUT", f"{DR}/demote"), 409)
        self.assertEqual([each.dr()["Role"] for each in (one, two)], ["primary", "standby"])

        self.assertIn("Last replicated index of dc1", self.succeeds(two, "dr", "promote", "-force"))
        state = two.dr()["State"]
        self.assertEqual((state["Forced"], state["Previous"], state["Epoch"]), (True, "dc1", 2))
        self.assertIn(state["ReplicatedIndex"], range(replicated, first_lost))
        two.write("both", b"new")
        two.policy("", "after")
        # Without a witness, nothing tells the old primary.
        one.write("both", b"lost")
        self.relay.heal()
        self.wait_until_in_sync(one, two)
        one.wait_for_stream("acl")
        self.assertEqual(two.tree(), {"kept": b"1", "changed": b"1", "deleted": b"1", "both": b"new"})
        lost = one.conflicts()
        self.assertEqual(sorted((each["Key"], decoded(each), each["Deleted"]) for each in lost), sorted([
            ("both", b"lost", False), ("changed", b"lost", False), ("deleted", b"", True),
            (token["AccessorID"], b"", False)]))
        self.assertEqual({(each["Kind"], each["Winner"]) for each in lost}, {("lost", "dc2")})
        self.assertEqual(one.dr()["LostWrites"], 4)
        self.assertIn("changed", self.succeeds(two, "dr", "lost", "-datacenter=dc1"))
        self.assert_read_only(one, "dc2")
        one.put(f"{DR}/promote")
        self.wait_until_in_sync(two, one)
        self.assertEqual(two.conflicts(), [])

    def test_every_acknowledged_write_arrives_or_is_listed(self):
        self.use_relay(0.05)
        one, two = self.federation()
        self.pair(one, two)
        writers = Writers(self, one)
        writers.wait_for(one)
        wait_until("some to arrive", two.tree)
        self.relay.cut("dc1", "dc2")
        writers.wait_for(one)
        writers.stop()
        one.kill()
        self.relay.heal()
        two.put(f"{DR}/promote?force")
        two.kill()
        self.assertEqual(two.start().dr()["Role"], "primary")
        self.wait_until_in_sync(one.start(), two)
        self.assertEqual({each["Key"] for each in one.conflicts()}, writers.written() - set(two.tree()))

    def test_a_restored_primary_is_followed(self):
        one, two = self.federation()
        unpaired = one.snapshot()
        self.pair(one, two)
        one.write("a", b"1")
        paired = one.snapshot()
        one.write_all({"a": b"2", "b": b"2"})
        two.wait_for("b", b"2")
        one.put("/v1/snapshot", paired)
        wait_until("the restored keys", lambda: two.tree() == {"a": b"1"})

        # Neither snapshot makes dc1 the primary again.
        two.wait_for_stream("dr")
        two.put(f"{DR}/promote")
        two.write("c", b"3")
        self.wait_until_in_sync(one, two)
        for snapshot in (paired, unpaired):
            one.put("/v1/snapshot", snapshot)
            self.wait_until_in_sync(one, two)
            self.assertEqual(two.tree(), {"a": b"1", "c": b"3"})
            self.assert_read_only(one, "dc2")

    def test_a_rebuilt_primary_does_not_wipe_the_standby(self):
        one, two = self.federation()
        self.pair(one, two)
        one.write("a", b"1")
        two.wait_for("a", b"1")
        self.wait_for_paths(one.rebuild(), two)
        one.put(DR, {"Standby": "dc2"})
        self.assertIn("different cluster", two.wait_for_stream("dr", "held")["LastError"])
        two.put(f"{DR}/promote?force")
        self.assertEqual(two.tree(), {"a": b"1"})
        one.wait_for_role("standby")
        one.wait_for("a", b"1")

    def test_a_standby_without_the_acls_does_not_become_their_primary(self):
        one = self.datacenter("dc1", **acls())
        two = self.datacenter("dc2", **acls("dc2"))
        one.policy("", "production")
        two.policy("", "own")
        two.kill()
        configure(two.node, **acls(), retry_join_wan=[one.node.host])
        two.start().wait_for_stream("acl", "held")
        self.wait_for_paths(one, two)
        wait_until("dc1 to know its secondary", lambda: one.get(REPLICATION)["Primary"])
        self.pair(one, two)
        self.assert_fails(two.request("PUT", f"{DR}/promote"), 409, "acl")
        one.kill()
        two.put(f"{DR}/promote?force")
        one.start().wait_for_role("standby")
        one.wait_for_stream("dr")
        self.assertEqual(one.get(REPLICATION)["Primary"]["Primary"], "dc1")
        self.assertEqual(one.status("GET", "/v1/acl/policy/name/production"), 200)

    def test_a_lagging_server_does_not_revive_an_earlier_pair(self):
        one, two = self.federation(sizes=(1, 3))
        self.pair(one, two)
        two.put(f"{DR}/promote")
        wait_until("every server to know", lambda: all(
            two.via(server).dr()["Role"] == "primary" for server in two.servers))
        *current, lagging = two.servers
        lagging.stop()
        wait_until("the removal", lambda: two.call("DELETE", DR))
        one.write("k", b"new")
        wait_until("the new pair", lambda: one.put(DR, {"Standby": "dc2"}))
        for server in current:
            server.kill()
        lagging.start()
        wait_until("the old state", lambda: two.via(lagging).dr()["Role"] == "primary")
        wait_until("contact with dc1", lambda: two.via(lagging).dr()["SplitBrain"])
        for server in current:
            server.start()
        two.via(lagging).wait_for_role("standby")
        self.assertEqual((one.dr()["Role"], one.read("k"), one.conflicts()), ("primary", b"new", []))

    def test_a_skipped_row_blocks_a_switchover_and_is_listed_by_a_failover(self):
        one, two = self.federation()
        query = {"Name": "q", "Service": {"Service": "web"}}
        two.call("POST", "/v1/query", {**query, "Session": two.session()})
        skipped = one.call("POST", "/v1/query", query)["ID"]
        self.pair(one, two)
        self.assert_fails(two.request("PUT", f"{DR}/promote"), 409, skipped)
        one.kill()
        two.put(f"{DR}/promote?force")
        self.assertEqual([each["Kind"] for each in two.conflicts()], ["lost"])
        self.assertIn(skipped, str(two.conflicts()))

    def test_forcing_after_an_interrupted_first_sync(self):
        self.use_relay(0.05)
        one, two = self.federation()
        for number in range(40):
            one.write(f"k/{number:02}", os.urandom(400_000))
        one.put(DR, {"Standby": "dc2"})
        wait_until("a part", lambda: two.read("k/03"))
        self.relay.cut("dc1", "dc2")
        self.assertIsNone(two.read("k/39"))
        self.assert_fails(two.request("PUT", f"{DR}/promote?force"), 409, "not in sync")
        two.kill()
        self.relay.heal()
        two.start().wait_for_stream("dr")
        one.kill()
        two.put(f"{DR}/promote?force")
        self.assertEqual(len(two.get("/v1/kv/k/?keys")), 40)

    def test_a_lock_restored_on_the_standby_deletes_nothing(self):
        one, two = self.federation()
        one.register("external", "127.0.9.1", "web")
        session = one.put("/v1/session/create", {"Node": "external", "NodeChecks": [], "Behavior": "delete"})
        one.write("lock", b"v", f"?acquire={session['ID']}")
        snapshot = one.snapshot()
        self.pair(one, two)
        two.put("/v1/snapshot", snapshot)
        two.wait_for_stream("dr")
        self.assertFalse(two.get("/v1/kv/lock")[0].get("Session"))
        two.put(f"/v1/session/destroy/{session['ID']}")
        two.put(f"{DR}/promote")
        self.assertEqual(two.tree(), {"lock": b"v"})

    def test_split_brain(self):
        one, two = self.federation()
        for each, other in ((one, two), (two, one)):
            each.write("owner", each.name.encode())
            each.put(f"{DR}?local", {"Standby": other.name})
            each.write("later", each.name.encode())
        for each in (one, two):
            wait_until("the report", lambda each=each: each.dr()["SplitBrain"])
            self.wait_for_log(each.node, "two DR primaries")
            self.assertEqual(each.metric("konsul_replication_split_brain"), 1)
            self.assertEqual(each.read("owner"), each.name.encode())
        self.assertIn("SPLIT BRAIN", self.succeeds(one, "dr", "status"))
        self.succeeds(two, "dr", "promote", "-force")
        wait_until("the hold", lambda: (one.dr()["Replication"] or {}).get("State") == "held")
        self.assertEqual(one.tree(), {"owner": b"dc1", "later": b"dc1"})
        self.assertEqual([each["Key"] for each in one.conflicts()], ["later"])
        self.succeeds(one, "replication", "accept", "dr")
        self.wait_until_in_sync(one, two)
        self.assertEqual(one.tree(), {"owner": b"dc2", "later": b"dc2"})
        wait_until("the report to end", lambda: not one.dr()["SplitBrain"] + two.dr()["SplitBrain"])


class Witness(DrTest):
    def trio(self, **fields):
        self.use_relay()
        one, two, three = self.federation(3)
        self.pair(one, two, Witness="dc3", **fields)
        self.assertEqual(three.dr()["Role"], "witness")
        wait_until("a lease", lambda: one.dr()["Writable"])
        return one, two, three

    def test_automatic_failover_never_has_two_primaries(self):
        one, two, three = self.trio(Automatic=True, FailoverAfter="5s")
        self.assertTrue(three.write("own", b"1"))
        writers = Writers(self, one, two)
        writers.wait_for(one)
        self.relay.cut("dc1", "dc2", "dc3", silent=True)
        wait_until("the lease to end", lambda: not one.dr()["Writable"])
        self.assert_read_only(one, "lease")
        self.assertEqual(one.metric("konsul_dr_writable"), 0)
        one.register("near", "127.0.9.1", "web")
        writers.wait_for(two)
        self.relay.heal()
        one.wait_for_role("standby")
        writers.wait_for(two)
        writers.stop()
        self.assertEqual(writers.primaries(), ["dc1", "dc2"])
        self.wait_until_in_sync(one, two)
        self.assertLessEqual(writers.written() - set(two.tree()), {each["Key"] for each in one.conflicts()})
        self.assertEqual(three.tree(), {"own": b"1"})

    def test_a_frozen_primary_acknowledges_nothing_when_it_wakes(self):
        one, two, _ = self.trio(Automatic=True, FailoverAfter="5s")
        one.node.signal(signal.SIGSTOP)
        two.wait_for_role("primary")
        self.relay.cut("dc1", "dc2", "dc3")
        with contextlib.closing(http.client.HTTPConnection(one.node.host, HTTP_PORT)) as connection:
            connection.request("PUT", "/v1/kv/stale", b"1")
            one.node.signal(signal.SIGCONT)
            self.assertNotEqual(connection.getresponse().status, 200)

    def test_one_cut_link_causes_no_failover(self):
        one, two, _ = self.trio(Automatic=True, FailoverAfter="5s")
        self.relay.cut("dc1", "dc2")
        self.wait_for_log(two.node, "the witness still reaches")
        wait_until("the standby's lease to be over", lambda: two.stream("dr")["LagMillis"] > 11_000)
        self.assertTrue(one.write("a", b"1"))
        self.assertEqual(two.dr()["Role"], "standby")
        self.relay.heal()
        two.wait_for("a", b"1")

    def test_forcing_needs_the_witness(self):
        one, two, three = self.trio()
        three.wait_until_saved(two)
        one.kill()
        three.kill()
        self.assert_fails(two.request("PUT", f"{DR}/promote?force"), 409, "witness")
        self.assert_read_only(two)
        self.wait_for_paths(two, three.start())
        self.assertTrue(two.put(f"{DR}/promote?force")["State"]["Forced"])
        self.assertTrue(two.write("a", b"1"))
        # The old primary has no lease when it starts, and never gets one.
        self.assert_read_only(one.start())
        self.wait_until_in_sync(one, two)
        three.kill()
        one.put(f"{DR}/promote")
        self.assertTrue(one.write("a", b"2"))

        two.kill()
        self.assertEqual(one.status("DELETE", DR), 409)
        self.succeeds(one, "dr", "remove", "-local")
        self.assertEqual(one.dr()["Role"], "none")


if __name__ == "__main__":
    unittest.main()
