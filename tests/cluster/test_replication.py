"""Replication of ACLs and KV prefixes between real datacenters."""

import concurrent.futures
import contextlib
import os
import time
import unittest
import uuid

from acl_support import ANONYMOUS, ROOT, rules
from federated import LAG, REPLICATION, FederationTest, acls, decoded
from harness import HttpError, wait_until
from secured import configure
from test_acl_login import Key

RULES = f"{REPLICATION}/kv"
READ, WRITE = (rules(key_prefix={"": level}) for level in ("read", "write"))


class AclReplication(FederationTest):
    def objects(self, datacenter):
        """The replicated objects, without the indexes, which are local."""
        return sorted(str({key: value for key, value in each.items() if not key.endswith("Index")})
                      for kind in ("policies", "roles", "tokens")
                      for each in datacenter.get(f"/v1/acl/{kind}") if not each.get("Local"))

    def wait_for_replica(self, replica, primary):
        wait_until(f"{replica.name} to have the ACLs of {primary.name}",
                   lambda: self.objects(replica) == self.objects(primary))

    def can_write(self, datacenter, token):
        return datacenter.via(secret=token["SecretID"]).status("PUT", "/v1/kv/k") == 200

    def has_policy(self, datacenter, name):
        return name in [each["Name"] for each in datacenter.get("/v1/acl/policies")]


class Acls(AclReplication):
    def test_bootstrap_through_a_secondary_and_status(self):
        one = self.datacenter("dc1", **acls(tokens={})).via(secret="")
        two = self.datacenter("dc2", one, **acls()).via(secret="")
        self.wait_for_paths(one, two)
        secret = two.put("/v1/acl/bootstrap")["SecretID"]
        for each in (one, two):
            self.assertEqual(each.status("PUT", "/v1/acl/bootstrap"), 403)
        self.assert_denied(two.via(secret=ROOT).request("GET", "/v1/acl/tokens"), "ACL not found")
        self.assert_denied(two.request("GET", REPLICATION))
        one, two = one.via(secret=secret), two.via(secret=secret)
        stream = two.wait_for_stream("acl")
        self.assertEqual([stream[key] for key in ("Source", "LastError", "Repairs", "Skipped")],
                         ["dc1", "", 0, []])
        self.assertTrue(stream["Verified"])
        index = one.policy("")["ModifyIndex"]
        wait_until("the index", lambda: two.get("/v1/acl/replication")["ReplicatedIndex"] >= index)
        self.assertEqual(one.get(REPLICATION)["Streams"], [])
        self.assertRegex(self.succeeds(two, "replication", "status"), r"acl\s+dc1\s+replicating")
        self.assertIn("equal", self.succeeds(two, "replication", "verify"))
        self.assertEqual(one.status("PUT", f"{REPLICATION}/verify"), 409)
        self.assertEqual(two.metric("konsul_replication_repairs_total", stream="acl", source="dc1"), 0)
        self.assertIsNone(two.metric("konsul_dr_writable"))
        # The bootstrap state moves with the primary.
        two.put(f"{REPLICATION}/promote")
        self.assertEqual(two.status("PUT", "/v1/acl/bootstrap"), 403)

    def test_new_objects_work_at_once_despite_the_distance(self):
        self.use_relay(0.05)
        one, two = self.federation(**acls())
        agent = self.client_agent(two, **acls())
        for creator in (one, two, agent):
            token = creator.token(WRITE)
            self.assertTrue(self.can_write(agent, token))
            self.assertEqual(two.status("GET", f"/v1/acl/token/{token['AccessorID']}"), 200)
        token = one.token(WRITE)

        def write(_):
            with contextlib.closing(two.via(secret=token["SecretID"]).send("/v1/kv/k")) as connection:
                return connection.getresponse().status
        with concurrent.futures.ThreadPoolExecutor(30) as pool:
            self.assertEqual(set(pool.map(write, range(30))), {200})
        self.assertTrue(self.can_write(agent, token))
        agent.revoke(token)
        self.assertFalse(self.can_write(two, token))
        wait_until("the agent to deny it", lambda: not self.can_write(agent, token))

    def test_rapid_updates_and_swapped_names(self):
        self.use_relay()
        one, two, three = self.federation(3, **acls())
        first, second = one.policy(READ, "first"), one.policy(WRITE, "second")

        def update(policy, name, text):
            one.put(f"/v1/acl/policy/{policy['ID']}", {"Name": name, "Rules": text})
        for number in range(30):
            update(first, "first", rules(key={str(number): "read"}))
        self.wait_for_replica(two, one)
        self.relay.cut("dc1", "dc2")
        update(first, "spare", READ)
        update(second, "first", WRITE)
        update(first, "second", READ)
        one.put(f"/v1/acl/token/{ANONYMOUS}", {"Policies": [{"ID": first["ID"]}]})
        self.relay.heal()
        for each in (two, three):
            self.wait_for_replica(each, one)
            self.assertEqual(each.get("/v1/acl/policy/name/first")["Rules"], WRITE)
            self.assertEqual(each.get("/v1/acl/policy/name/second")["Rules"], READ)
            self.assertEqual(each.via(secret="").status("GET", "/v1/kv/k"), 404)
            self.assert_verified(each)

    def test_a_secondary_authorizes_without_the_primary(self):
        self.use_relay()
        one, two = self.federation(**acls(down_policy="deny", token_ttl="1s", policy_ttl="1s"))
        revoked, expiring = one.token(WRITE), one.token(WRITE, ExpirationTTL="3s")
        self.wait_for_replica(two, one)
        self.relay.cut("dc1", "dc2")
        one.revoke(revoked)
        two.kill()
        two.start()
        self.assertTrue(self.can_write(two, revoked))
        self.assertFalse(self.can_write(two, {"SecretID": str(uuid.uuid4())}))
        self.assert_fails(two.request("PUT", "/v1/acl/policy", {"Name": "p"}), 500, "dc1")
        local = two.put("/v1/acl/token", {"Local": True, "Policies": revoked["Policies"]})
        self.assertTrue(two.wait_for_stream("acl", "failing")["LastError"])
        self.assertGreater(two.metric("konsul_replication_lag_seconds", stream="acl", source="dc1"), 0)
        self.assertEqual(two.status("PUT", f"{REPLICATION}/verify"), 409)
        wait_until("the token to expire", lambda: not self.can_write(two, expiring))
        self.relay.heal()
        wait_until("the revocation", lambda: not self.can_write(two, revoked))
        self.assertTrue(self.can_write(two, local))

    def test_replication_follows_leadership_on_both_sides(self):
        one, two = self.federation(sizes=(2, 2), **acls())
        # With two servers, every second transfer makes a former leader lead again.
        for side in (two, two, one, one):
            before = side.servers.wait_for_leader()
            wait_until("a transfer", lambda side=side: side.call("POST", "/v1/operator/raft/transfer-leader"))
            wait_until("another leader", lambda side=side, before=before: (
                side.servers.wait_for_leader() is not before))
            wait_until("a write", lambda: one.policy(READ))
            self.wait_for_replica(two, one)
        for server in two.servers:
            two.via(server).wait_for_stream("acl")
            self.assert_verified(two.via(server))

    def test_a_token_that_collides_is_skipped(self):
        one, two = self.federation(**acls())
        secret = str(uuid.uuid4())
        same = ({"SecretID": secret}, {"AccessorID": str(uuid.uuid4())})
        local = [two.token(READ, Local=True, **each) for each in same]
        colliding = [one.token(WRITE, **each) for each in same]
        self.assertTrue(self.can_write(two, one.token(WRITE)))
        skipped = two.wait_for_stream("acl")["Skipped"]
        self.assertEqual([each["AccessorID"] in str(skipped) for each in colliding], [True, True], skipped)
        self.assertNotIn(secret, str(skipped) + two.node.log())
        self.assertFalse(any(self.can_write(two, each) for each in local + colliding))
        self.assertEqual(two.metric("konsul_replication_skipped_rows", stream="acl"), 2)
        self.assertEqual(two.ctl("replication", "verify").returncode, 1)
        for each in local:
            two.revoke(each)
        two.put(f"{REPLICATION}/verify")
        self.assertEqual(two.stream("acl")["Skipped"], [])
        self.assertTrue(all(self.can_write(two, each) for each in colliding))

    def test_logins(self):
        one, two = self.federation(**acls())
        key = Key(self.directory, "key", "EC")

        def login(datacenter, locality):
            name = f"{datacenter.name}-{locality}"
            datacenter.put("/v1/acl/auth-method", {
                "Name": name, "Type": "jwt", "TokenLocality": locality, "Config": {
                    "JWTValidationPubKeys": [key.public], "JWTSupportedAlgs": ["ES256"],
                    "BoundAudiences": ["konsul"]}})
            datacenter.put("/v1/acl/binding-rule",
                           {"AuthMethod": name, "BindType": "service", "BindName": "a"})
            return datacenter.call("POST", "/v1/acl/login", {"AuthMethod": name, "BearerToken": key.sign()})

        def known(token):
            return [each.via(secret=token["SecretID"]).status("GET", "/v1/acl/token/self") == 200
                    for each in (one, two)]
        everywhere, local = login(one, "global"), login(two, "local")
        self.assertEqual([known(everywhere), known(local)], [[True, True], [False, True]])
        self.assertEqual([each["Name"] for each in two.get("/v1/acl/auth-methods")], ["dc2-local"])
        self.assertRaisesRegex(HttpError, "primary", login, two, "global")
        for token in (everywhere, local):
            two.via(secret=token["SecretID"]).call("POST", "/v1/acl/logout")
            self.assertEqual(known(token), [False, False])

    def test_an_existing_datacenter_is_held_until_accepted(self):
        one = self.datacenter("dc1", **acls())
        two = self.datacenter("dc2", **acls("dc2"))
        one.policy("", "theirs")
        two.policy("", "own")
        local = two.put("/v1/acl/token", {"Local": True})
        two.kill()
        configure(two.node, **acls(), retry_join_wan=[one.node.host])
        self.assertIn("accept", two.start().wait_for_stream("acl", "held")["LastError"])
        self.assertFalse(two.get("/v1/acl/replication")["Running"])
        self.assertEqual([self.has_policy(two, name) for name in ("own", "theirs")], [True, False])
        self.assertEqual(two.status("PUT", f"{REPLICATION}/promote"), 409)
        self.succeeds(two, "replication", "accept", "acl")
        self.wait_for_replica(two, one)
        self.assertEqual(two.status("GET", f"/v1/acl/token/{local['AccessorID']}"), 200)
        self.assertEqual(two.status("PUT", f"{REPLICATION}/accept?stream=acl"), 409)

    def test_a_rebuilt_primary_does_not_wipe_the_replica(self):
        one, two = self.federation(**acls())
        token = one.token(WRITE)
        self.wait_for_replica(two, one)
        one.rebuild()
        self.assertIn("different cluster", two.wait_for_stream("acl", "held")["LastError"])
        self.assertTrue(self.can_write(two, token))
        two.put(f"{REPLICATION}/accept?stream=acl&source=dc1")
        self.wait_for_replica(two, one)
        self.assertFalse(self.can_write(two, token))

    def test_a_primary_without_acls_is_reported(self):
        one = self.datacenter("dc1")
        two = self.datacenter("dc2", one, **acls(default_policy="allow")).via(secret="")
        self.wait_for_paths(one, two)
        wait_until("the cause", lambda: "ACL" in two.stream("acl").get("LastError", ""))

    def test_restores_on_either_side(self):
        one, two = self.federation(**acls())
        deleted = one.token(WRITE)
        self.wait_for_replica(two, one)
        primary, secondary = one.snapshot(), two.snapshot()
        one.revoke(deleted)
        later = one.token(WRITE)
        self.wait_for_replica(two, one)
        two.put("/v1/snapshot", secondary)
        self.wait_for_replica(two, one)
        self.assertEqual([self.can_write(two, deleted), self.can_write(two, later)], [False, True])
        one.put("/v1/snapshot", primary)
        one.policy("", "after")
        self.wait_for_replica(two, one)
        self.assertEqual([self.can_write(two, deleted), self.can_write(two, later)], [True, False])


class AclPrimary(AclReplication):
    def wait_for_primary(self, name, *datacenters):
        for each in datacenters:
            wait_until(f"{each.name} to follow {name}", lambda each=each: (
                (role := each.get(REPLICATION)["Primary"])["Primary"] == name and not role["Pending"]))

    def test_a_planned_move(self):
        one, two, three = made = self.federation(3, **acls())
        one.policy("", "before")
        self.assertRegex(self.succeeds(two, "replication", "promote"), r"ACL primary\s+dc2 \(epoch 2\)")
        self.assertTrue(self.has_policy(two, "before"))
        self.wait_for_primary("dc2", *made)
        # The configuration still names dc1.
        one.kill()
        three.policy("", "without-dc1")
        one.start()
        wait_until("a write through dc1", lambda: one.policy("", "through-dc1"))
        self.assertTrue(self.has_policy(two, "through-dc1"))
        late = self.datacenter("dc4", three, **acls())
        for each in (one, three, late):
            self.wait_for_replica(each, two)
        one.put(f"{REPLICATION}/promote")
        self.wait_for_primary("dc1", *made)

    def test_a_forced_move_lists_the_lost_writes(self):
        self.use_relay()
        one, two = self.federation(**acls())
        self.relay.cut("dc1", "dc2")
        lost = one.put("/v1/acl/token", {})
        self.assert_fails(two.request("PUT", f"{REPLICATION}/promote"), 409, "-force")
        self.assertEqual(two.get(REPLICATION)["Primary"]["Primary"], "dc1")
        self.assertTrue(two.put(f"{REPLICATION}/promote?force")["Primary"]["Forced"])
        two.policy("", "after")
        self.relay.heal()
        self.wait_for_primary("dc2", one)
        self.wait_for_replica(one, two)
        listed = one.conflicts()
        self.assertEqual([(each["Kind"], each["Type"], each["Key"], each["Value"]) for each in listed],
                         [("lost", "token", lost["AccessorID"], None)])
        self.assertNotIn(lost["SecretID"], str(listed))
        operator = one.token(rules(operator="read", key_prefix={"": "read"}))
        self.assertEqual(one.via(secret=operator["SecretID"]).conflicts(), [])

    def test_split_brain(self):
        self.use_relay()
        one, two, three = self.federation(3, **acls())
        one.kill()
        self.relay.cut("dc2", "dc3")
        for each in (two, three):
            each.put(f"{REPLICATION}/promote?force")
            each.policy("", f"of-{each.name}")
        self.relay.heal()
        for each in (two, three):
            wait_until("the report", lambda each=each: each.get(REPLICATION)["SplitBrain"])
            self.wait_for_log(each.node, "two ACL primaries")
            self.assertEqual(each.metric("konsul_replication_split_brain"), 1)
            self.assertTrue(self.has_policy(each, f"of-{each.name}"))
        self.assertIn("SPLIT BRAIN", self.succeeds(two, "replication", "status"))
        self.succeeds(three, "replication", "promote", "-force")
        for each in (two, one.start()):
            # Neither handed the role to dc3, so replacing its data needs consent.
            each.wait_for_stream("acl", "held")
            self.succeeds(each, "replication", "accept", "acl")
            self.wait_for_replica(each, three)
        self.assertFalse(self.has_policy(three, "of-dc2"))
        wait_until("the report to end", lambda: not three.get(REPLICATION)["SplitBrain"])


class KvTest(FederationTest):
    def rule(self, prefix, mode, *datacenters):
        return {"Prefix": prefix, "Mode": mode, "Datacenters": [each.name for each in datacenters]}

    def replicate(self, prefix, mode, first, *others):
        first.put(RULES, self.rule(prefix, mode, first, *others))
        for each in others:
            each.wait_for_stream(f"kv:{prefix}", source=first.name)

    def wait_for_tree(self, prefix, values, *datacenters):
        for each in datacenters:
            wait_until(f"{each.name} to have {values!r:.200}", lambda each=each: each.tree(prefix) == values)


class Rules(KvTest):
    def test_bad_rules_change_nothing(self):
        one, two, three = made = self.federation(3)
        good = self.rule("app/", "mirrored", two)
        for change in ({"Prefix": ""}, {"Prefix": None}, {"Prefix": "x" * 201}, {"Prefix": "a\n"},
                       {"Mode": "both"}, {"Mode": None}, {"Datacenters": []}, {"Datacenters": None},
                       {"Datacenters": ["dc1", "DC1"]}, {"Datacenters": [""]}, {"Datacenters": [None]},
                       {"Datacenters": [f"d{n}" for n in range(32)]}, {"Mode": "shared", "Writer": "dc1"},
                       {"Prefixes": ["a/"]}):
            self.assertEqual(one.status("PUT", RULES, {**good, **change}), 400, change)
        for body in ("", "null", "[]", "{"):
            self.assertEqual(one.status("PUT", RULES, body), 400, body)
        self.assert_fails(one.request("PUT", RULES, {**good, "Datacenters": ["dc2", "dc9"]}), 409, "dc9")
        self.assertEqual(one.status("DELETE", RULES), 400)
        self.assertEqual(one.status("DELETE", f"{RULES}?prefix=app/"), 404)
        one.put(f"{RULES}?dry-run", good)
        session = two.session()
        two.write("app/lock", b"", f"?acquire={session}")
        self.assert_fails(one.request("PUT", RULES, good), 409, "app/lock", "locked")
        self.assertEqual([each.get(RULES) for each in made], [[], [], []])

        self.replicate("db/a/", "shared", two, three)
        for prefix in ("db/", "db/a/b", "d"):
            self.assert_fails(one.request("PUT", RULES, {**good, "Prefix": prefix}), 409, "overlaps", "db/a/")
        self.assert_fails(one.request("PUT", RULES, {**good, "Prefix": "db/a/"}), 409, "already shared")
        self.assertEqual(one.get(RULES), [])
        self.assertRegex(self.succeeds(three, "replication", "kv", "list"), r"db/a/\s+shared\s+any\s+dc2,dc3")

    def test_the_most_rules(self):
        one, two = self.federation()
        prefixes = [f"{n:02}" + "&/ %?"[n % 5] * 198 for n in range(64)]
        for prefix in prefixes:
            one.put(RULES, self.rule(prefix, "mirrored", two))
            one.write(prefix + "k", b"v")
        self.assert_fails(one.request("PUT", RULES, self.rule("more", "mirrored", two)), 409, "64")
        self.wait_for_tree("", {prefix + "k": b"v" for prefix in prefixes}, two)
        self.assertEqual(len(two.put(f"{REPLICATION}/verify")), 64)
        self.succeeds(one, "replication", "kv", "remove", prefixes[0])
        self.assertEqual(len(two.get(RULES)), 63)

    def test_rules_need_the_token_in_every_datacenter(self):
        one, two = self.federation(**acls())
        rule, full = self.rule("app/", "mirrored", two), rules(operator="write", key_prefix={"app/": "write"})
        for text in (rules(operator="write"), rules(operator="write", key={"app/": "write"}), WRITE):
            self.assert_denied(one.via(secret=one.token(text)["SecretID"]).request("PUT", RULES, rule))
        local = one.via(secret=one.token(full, Local=True)["SecretID"])
        self.assert_fails(local.request("PUT", RULES, rule), 409, "dc2")
        self.assertEqual(one.get(RULES), [])
        one.via(secret=one.token(full)["SecretID"]).put(RULES, rule)

    def test_changing_the_datacenters(self):
        one, two, three = self.federation(3)
        self.replicate("app/", "mirrored", one, two)
        one.write("app/a", b"1")
        two.wait_for("app/a", b"1")
        self.replicate("app/", "mirrored", one, three)
        self.assertEqual(two.get(RULES), [])
        two.write("app/own", b"1")
        one.write("app/a", b"2")
        three.wait_for("app/a", b"2")
        self.assertEqual(two.tree(), {"app/a": b"1", "app/own": b"1"})
        one.kill()
        self.assert_fails(three.request("DELETE", f"{RULES}?prefix=app/"), 409, "dc1")
        self.succeeds(three, "replication", "kv", "remove", "-local", "app/")
        self.assertTrue(three.write("app/a", b"3"))


class Mirrored(KvTest):
    def test_only_the_writer_writes(self):
        one, two = self.federation()
        agent = self.client_agent(two)
        one.write("app/before", b"")
        self.replicate("app/", "mirrored", one, two)
        one.write("apple", b"outside")
        one.write("app/lock", b"held", f"?acquire={one.session()}&flags=18446744073709551615")
        self.assertTrue(one.write("app/cas", b"1", "?cas=0"))
        self.wait_for_tree("", {"app/before": b"", "app/lock": b"held", "app/cas": b"1"}, two)
        entry = two.get("/v1/kv/app/lock")[0]
        self.assertEqual((entry.get("Session"), entry["Flags"]), (None, 2**64 - 1))
        transaction = [{"KV": {"Verb": "set", "Key": key}} for key in ("free", "app/x")]
        for request in (("PUT", "/v1/kv/app/x"), ("DELETE", "/v1/kv/app/cas"), ("DELETE", "/v1/kv/?recurse"),
                        ("DELETE", "/v1/kv/app/c?recurse"), ("PUT", f"/v1/kv/app/x?acquire={two.session()}"),
                        ("PUT", "/v1/txn", transaction)):
            reply = agent.request(*request)
            self.assertNotEqual(reply.status, 200, request)
            self.assertIn(b"mirrored from datacenter dc1", reply.body)
        self.assertEqual(len(two.tree()), 3)
        self.assertTrue(two.write("apple", b"own"))
        for target in ("app/cas", "app/missing", "app/?keys", "?recurse", "app/cas?stale"):
            self.assertGreaterEqual(int(agent.request("GET", f"/v1/kv/{target}").headers[LAG]), 0, target)
        self.assertIn(LAG, one.request("GET", "/v1/kv/app/cas?dc=dc2").headers)
        self.assertNotIn(LAG, one.request("GET", "/v1/kv/app/cas").headers)
        self.assertNotIn(LAG, two.request("GET", "/v1/kv/apple").headers)

        index = two.request("GET", "/v1/kv/app/cas").headers["X-Consul-Index"]
        with contextlib.closing(agent.send(f"/v1/kv/app/cas?index={index}")) as blocked:
            agent.delete("app/", "?recurse&dc=dc1")
            self.assertEqual(blocked.getresponse().status, 404)
        self.wait_for_tree("", {"apple": b"own"}, two)

    def test_a_large_prefix_and_catching_up(self):
        self.use_relay()
        one, two = self.federation()
        values = {f"app/{n}": str(n).encode() for n in range(50_000)}
        one.write_all(values)
        for number in range(8):
            values[key := f"app/big{number:0504}"] = os.urandom(512 << 10)
            one.write(key, values[key])
        self.replicate("app/", "mirrored", one, two)
        self.assertTrue(two.tree() == values)
        two.kill()
        before = self.relay.request_bytes
        one.write("app/7", b"changed")
        two.start().wait_for("app/7", b"changed")
        two.wait_for_stream("kv:app/")
        self.assertLess(self.relay.request_bytes - before, 100_000, "it resumes from its cursor")
        self.assert_verified(two)
        one.delete("app/", "?recurse")
        wait_until("the deletion", lambda: two.get("/v1/kv/?keys&separator=/") == [])

    def test_more_deletions_than_the_journal_keeps(self):
        self.use_relay()
        one, two = self.federation()
        self.replicate("app/", "mirrored", one, two)
        one.write_all({"app/kept": b"1", "app/deleted": b"1"})
        two.wait_for("app/deleted", b"1")
        two.kill()
        one.delete("app/deleted")
        one.write_all({f"app/x/{n}": b"" for n in range(110_000)})
        one.delete("app/x/", "?recurse")
        self.wait_for_tree("", {"app/kept": b"1"}, two.start())

    def test_the_lag_header_bounds_the_staleness(self):
        self.use_relay()
        one, two = self.federation()
        self.replicate("app/", "mirrored", one, two)
        self.relay.cut("dc1", "dc2", silent=True)
        one.write("app/a", b"1")
        written = time.monotonic()

        def lag():
            stale_ms = int((time.monotonic() - written) * 1000)
            reported = int(two.request("GET", "/v1/kv/app/a").headers[LAG])
            self.assertGreaterEqual(reported, stale_ms)
            return reported
        wait_until("the lag to grow", lambda: lag() > 3000)
        two.kill()
        self.assertEqual(two.start().request("GET", "/v1/kv/app/a").headers[LAG], "-1")
        self.assertEqual(two.stream("kv:app/")["LagMillis"], -1)
        self.relay.heal()
        two.wait_for("app/a", b"1")

    def test_held_rebuilt_and_restored(self):
        one, two = self.federation()
        two.write("app/own", b"1")
        one.write("app/a", b"1")
        one.put(RULES, self.rule("app/", "mirrored", two))
        two.wait_for_stream("kv:app/", "held")
        self.assertEqual(two.tree(), {"app/own": b"1"})
        self.assertEqual(two.status("PUT", f"{REPLICATION}/accept"), 400)
        self.assertEqual(two.status("PUT", f"{REPLICATION}/accept?stream=kv:other/"), 409)
        self.succeeds(two, "replication", "accept", "kv:app/")
        self.wait_for_tree("", {"app/a": b"1"}, two)

        snapshot = one.snapshot()
        one.write_all({"app/a": b"2", "app/b": b"2"})
        two.wait_for("app/b", b"2")
        one.put("/v1/snapshot", snapshot)
        self.wait_for_tree("", {"app/a": b"1"}, two)

        self.wait_for_paths(one.rebuild(), two)
        two.wait_for_stream("kv:app/", "failing")
        one.put(RULES, self.rule("app/", "mirrored", two))
        self.assertIn("different cluster", two.wait_for_stream("kv:app/", "held")["LastError"])
        self.assertEqual(two.tree(), {"app/a": b"1"})


class Shared(KvTest):
    def test_existing_keys_merge_and_conditions_are_refused(self):
        one, two = self.federation()
        one.write_all({"s/one": b"1", "s/both": b"1"})
        two.write_all({"s/two": b"2", "s/both": b"2"})
        self.replicate("s/", "shared", one, two)
        wait_until("both to agree", lambda: len(one.tree()) == 3 and one.tree() == two.tree())
        self.assertEqual([each["Key"] for each in one.conflicts() + two.conflicts()], ["s/both"])
        session = one.session()
        for request in (("PUT", "/v1/kv/s/a?cas=0"), ("DELETE", "/v1/kv/s/one?cas=1"),
                        ("PUT", f"/v1/kv/s/a?acquire={session}"),
                        ("PUT", "/v1/txn", [{"KV": {"Verb": "cas", "Key": "s/a", "Index": 0}}]),
                        ("PUT", "/v1/txn", [{"KV": {"Verb": "check-not-exists", "Key": "s/a"}},
                                            {"KV": {"Verb": "set", "Key": "s/a"}}])):
            reply = one.request(*request)
            self.assertNotEqual(reply.status, 200, request)
            self.assertIn(b"shared", reply.body)
        self.assertIn(LAG, one.request("GET", "/v1/kv/s/one").headers)

    def test_concurrent_writes_are_listed_as_conflicts(self):
        self.use_relay()
        one, two = self.federation(**acls())
        self.replicate("s/", "shared", one, two)
        for number, (writer, reader) in enumerate([(one, two), (two, one)] * 3):
            writer.write("s/turns", b"%d" % number)
            reader.wait_for("s/turns", b"%d" % number)
        one.write_all({"s/deleted": b"0", "s/revived": b"0"})
        two.wait_for("s/revived", b"0")
        self.assertEqual(one.conflicts() + two.conflicts(), [])
        reader = one.via(secret=two.token(rules(operator="read", key={"s/a": "read"}))["SecretID"])

        self.relay.cut("dc1", "dc2")
        one.write("s/a", b"loses", "?flags=3")
        one.write("s/deleted", b"")
        one.delete("s/revived")
        two.write_all({"s/a": b"wins", "s/revived": b"wins"})
        two.delete("s/deleted")
        self.relay.heal()
        self.wait_for_tree("", {"s/a": b"wins", "s/revived": b"wins", "s/turns": b"5"}, one, two)
        listed = one.conflicts()
        self.assertEqual(
            sorted((each["Key"], decoded(each), each["Flags"], each["Deleted"]) for each in listed),
            [("s/a", b"loses", 3, False), ("s/deleted", b"", 0, False), ("s/revived", b"", 0, True)])
        self.assertEqual(
            {(each["Kind"], each["Type"], each["Datacenter"], each["Winner"]) for each in listed},
            {("conflict", "key", "dc1", "dc2")})
        self.assertEqual(two.conflicts(), [])
        self.assertEqual([each["Key"] for each in reader.conflicts()], ["s/a"])
        first = one.get("/v1/browse/conflicts?limit=2")
        rest = one.get("/v1/browse/conflicts?limit=2&cursor=" + first["Next"])
        self.assertEqual((first["Items"], rest["Items"], rest["Next"]), (listed[:2], listed[2:], ""))
        self.assertEqual(reader.get("/v1/browse/conflicts?limit=1"),
                         {"Items": reader.conflicts(), "Next": ""})
        self.assertEqual(one.metric("konsul_replication_conflicts"), 3)
        self.assertEqual(one.get(REPLICATION)["Conflicts"], 3)
        one.call("DELETE", f"{REPLICATION}/conflicts?until=0")
        one.call("DELETE", f"{REPLICATION}/conflicts?until={listed[0]['ID']}")
        self.assertEqual(one.conflicts(), listed[1:])
        self.assertIn(listed[2]["Key"], self.succeeds(one, "replication", "conflicts", "-clear"))
        self.assertEqual(one.conflicts(), [])

    def test_the_conflict_list_is_bounded(self):
        self.use_relay()
        one, two = self.federation()
        self.replicate("s/", "shared", one, two)
        self.relay.cut("dc1", "dc2")
        for each in (one, two):
            each.write_all({f"s/{n}": each.name.encode() for n in range(10_100)})
        self.relay.heal()
        # The last key need not arrive last: dc2 journals each key again when it overrules dc1's value.
        self.wait_for_tree("s/", {f"s/{n}": b"dc2" for n in range(10_100)}, one)
        reply = one.request("GET", f"{REPLICATION}/conflicts")
        self.assertEqual((len(reply.json()), reply.headers["X-Konsul-Conflicts-Dropped"]), (10_000, "100"))

    def test_a_restore_does_not_undo_a_deletion_made_there(self):
        one, two = self.federation()
        self.replicate("s/", "shared", one, two)
        one.write("s/k", b"v")
        two.wait_for("s/k", b"v")
        snapshot = one.snapshot()
        one.delete("s/k")
        two.wait_for("s/k", None)
        one.put("/v1/snapshot", snapshot)
        self.wait_for_tree("", {}, one, two)

    def test_changes_relay_and_deleted_keys_stay_deleted(self):
        self.use_relay()
        one, two, three = made = self.federation(3)
        self.replicate("s/", "shared", *made)
        one.write_all({"s/a": b"1", "s/b": b"1"})
        self.wait_for_tree("", {"s/a": b"1", "s/b": b"1"}, *made)
        snapshot = three.snapshot()
        self.relay.cut("dc1", "dc3")
        one.delete("s/a")
        three.write("s/b", b"3")
        self.wait_for_tree("", {"s/b": b"3"}, *made)
        self.relay.heal()
        three.put("/v1/snapshot", snapshot)
        self.wait_for_tree("", {"s/b": b"3"}, *made)
        for each in made:
            for source in set(made) - {each}:
                each.wait_for_stream("kv:s/", source=source.name)
            self.assert_verified(each)
            self.assertEqual((each.tree(), each.conflicts()), ({"s/b": b"3"}, []))


if __name__ == "__main__":
    unittest.main()
