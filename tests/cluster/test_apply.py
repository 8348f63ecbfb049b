"""konsulctl apply, diff and export against real servers with ACLs."""

import hashlib
import itertools
import json
import threading
import unittest

from acl_support import Client
from apply_support import CHANGES, OWNERS, ApplyTest, entry, is_write, keys, resource, typed
from harness import DEADLINE, wait_until


class Applying(ApplyTest):
    def test_scalars_stay_as_typed(self):
        values = [
            "007",
            "1.10",
            "1.5",
            "no",
            "true",
            "18446744073709551615",
            "99999999999999999999",
            "1e3",
            "0x1F",
            "-0",
            "12:30",
            "2026-01-02",
            "-9223372036854775808",
            "1_000",
            ".inf",
        ]
        self.write(
            typed(
                "KVConfig",
                "data:\n"
                + "".join(f"  {each}: {each}\n" for each in values)
                + "flags:\n  007: 18446744073709551615\n",
            ),
            "---\n",
            typed("ConfigEntry", "Kind: service-defaults\nMeta: {version: 1.10}\n"),
        )
        self.apply()
        self.assertEqual(self.data(), {each: each.encode() for each in values})
        self.assertEqual(self.dc.get("/v1/kv/007")[0]["Flags"], 2**64 - 1)
        self.assertEqual(self.dc.get("/v1/config/service-defaults/x")["Meta"], {"version": "1.10"})

    def test_what_servers_normalize_is_no_change(self):
        self.write(
            entry("proxy-defaults", "defaults", Config={"protocol": "http", "ratio": 0.1}),
            entry("service-resolver", "Web", connect_timeout="90s", Subsets={"a": {}, "b": {}}),
            entry(
                "service-splitter",
                "web",
                Splits=[{"Weight": 33.333, "ServiceSubset": "a"}, {"Weight": 66.667, "ServiceSubset": "b"}],
            ),
            resource("ACLPolicy", "Mixed/Case", rules="", datacenters=["dc2", "dc1"]),
            resource("Namespace", "Team", policyDefaults=["MIXED/case"], meta={"b": "", "a": "1"}),
            resource(
                "KVSchema",
                "s",
                prefix="",
                schema={"maximum": 1.7e300, "minimum": 1.0, "multipleOf": 0.123456789},
            ),
            resource(
                "ServiceEntry",
                "DB",
                namespace="team",
                meta={"a": "1"},
                tags=["b", "a"],
                endpoints=[
                    {
                        "address": "db.example.com",
                        "node": "Far Away",
                        "id": "A/b",
                        "tags": ["a", "c"],
                        "meta": {"a": "2"},
                    }
                ],
            ),
        )
        self.apply()
        self.assertEqual(self.assert_writes_nothing(), "No changes.\n")
        (instance,) = self.dc.get("/v1/catalog/service/db?ns=team")
        self.assertEqual((instance["ServiceTags"], instance["ServiceMeta"]), (["b", "a", "c"], {"a": "2"}))

    def test_config_entries_are_written_in_an_order_that_works(self):
        self.write(
            entry("service-router", "web", Routes=[{"Destination": {"Service": "web"}}]),
            entry("service-defaults", "web", Protocol="http"),
        )
        self.apply()
        self.write(entry("service-defaults", "web", Protocol="tcp"))
        self.apply()
        before = self.state()
        self.assertEqual([each["Protocol"] for each in before["/v1/config/"]], ["tcp"])
        self.write(entry("service-defaults", "web", Protocol="tcp"), entry("service-router", "web"))
        self.assertIn('cannot create config "service-router/web"', self.apply(code=1))
        self.assertEqual(self.state(), before)

    def test_overlays(self):
        self.write(keys("a", a="1"), keys("b", b="1"))
        self.write(
            "$patch: delete\nkind: KVConfig\nmetadata: {name: b}\n",
            keys("c", c="1"),
            name="overlays/dev/x.yaml",
        )
        self.write(
            typed("ServiceEntry", "endpoints:\n- address: a\n  port: high\n"), name="overlays/bad/x.yaml"
        )
        self.write("$patch: delete\nkind: KVConfig\nmetadata: {name: z}\n", name="overlays/bad/y.yaml")
        self.apply("-env=dev")
        self.assertEqual(self.data(), {"a": b"1", "c": b"1"})
        for name in ("prod", "..", "dev/"):
            self.assert_refused("unknown environment; the known ones are: bad, dev", flags=[f"-env={name}"])
        self.assert_refused(
            "overlays/bad/x.yaml:8: spec.endpoints[0].port: must be an integer",
            "y.yaml:3: metadata.name: matches 0",
            flags=["-env=bad"],
        )
        self.assert_refused("last applied from another source")  # -env was forgotten
        self.apply("-env=", code=2)

    def test_ten_thousand_keys_and_large_values(self):
        many = {f"app/{i:05}": f"value {i}" for i in range(10_000)}
        large = {
            f"large/{i}": chr(97 + i) * size for i, size in enumerate([512 << 10] * 13 + [200 << 10] * 3)
        }
        self.write(keys(**many), keys("large", **large))
        self.apply()
        self.assertEqual(self.data(), {key: value.encode() for key, value in (many | large).items()})
        self.assertEqual(self.ctl("diff"), "No changes.\n")
        self.write(keys(kept="1"))
        self.assertIn("10016 to delete", self.apply())
        self.assertEqual(len(self.dc.tree()), 3)


class Ownership(ApplyTest):
    def test_only_what_is_owned_is_changed(self):
        self.dc.write("app/manual", b"kept")
        self.dc.write("app/a", b"old")
        self.write(keys(**{"app/a": "1", "app/b": "1"}))
        self.assert_refused('key "app/a" in dc1/default: it exists and has no owner')
        self.assertIn("(adopted)\n    - Value: old\n    + Value: 1\n", self.apply("-adopt"))
        record = self.dc.read(OWNERS + "key/" + hashlib.sha256(b"app/a").hexdigest())
        self.assertEqual(json.loads(record), {"Owner": "konsulctl/platform", "Name": "app/a"})
        self.assert_refused('it is owned by "konsulctl/platform"', flags=["-owner=other", "-adopt"])

        self.write(keys(c="1"), name="../elsewhere/platform/main.yaml")
        self.assert_refused("last applied from another source", path=self.source / "../elsewhere/platform")
        self.apply(path=self.source / "../elsewhere/platform/main.yaml")

        self.write(resource("KVConfig", "k", deletionPolicy="Retain", data={"app/a": "1"}))
        self.apply()
        self.write(keys())
        self.assertIn('release key "app/a"', self.apply())
        self.assertEqual(self.data(), {"app/manual": b"kept", "app/a": b"1", "c": b"1"})

    def test_nodes_of_others_are_kept(self):
        self.write(resource("ServiceEntry", "db", endpoints=[{"address": "a", "node": "n1"}]))
        self.assert_refused("may be an agent's", flags=["-adopt"])
        self.write(resource("ServiceEntry", "db", endpoints=[{"address": "a"}]))
        self.apply()
        self.dc.put("/v1/namespace", {"Name": "team"})
        self.dc.register("external-db", "a", "other", Namespace="team", SkipNodeUpdate=True)
        self.write(keys())
        self.apply()
        self.assertEqual(
            [len(self.dc.get(f"/v1/catalog/service/{name}")) for name in ("db", "other?ns=team")], [0, 1]
        )

    def test_only_created_and_unused_nodes_are_removed(self):
        put = self.dc.put
        put("/v1/namespace", {"Name": "team"})
        put(
            "/v1/catalog/register", {"Node": "foreign", "Address": "a", "NodeMeta": {"external-node": "true"}}
        )
        nodes = ("foreign", "checked", "locked", "unused")
        self.write(
            resource("ServiceEntry", "db", endpoints=[{"address": "a", "node": each} for each in nodes])
        )
        self.apply()
        put(
            "/v1/catalog/register",
            {"Node": "checked", "Address": "a", "SkipNodeUpdate": True, "Check": {"Name": "ping"}},
        )
        put("/v1/session/create?ns=team", {"Node": "locked", "NodeChecks": []})
        self.write(keys())
        self.apply()
        self.assertEqual(self.state()["nodes"], ["checked", "foreign", "locked", "n1"])

    def test_a_node_is_kept_if_segments_may_hide_an_instance(self):
        self.write(resource("ServiceEntry", "db", endpoints=[{"address": "a"}]))
        self.apply()
        self.dc.put("/v1/segment/hidden", {})
        hidden = {"Service": "other", "Meta": {"consul-network-segment": "hidden"}}
        self.dc.register("external-db", "a", "other", Service=hidden, SkipNodeUpdate=True)
        writes = "".join(f'{each}_prefix "" {{ policy = "write" }}\n' for each in ("key", "service", "node"))
        self.write(keys())
        self.apply(client=self.token(writes + 'operator = "read"'))
        self.assertEqual(
            [len(self.dc.get(f"/v1/catalog/service/{each}")) for each in ("db", "other")], [0, 1]
        )

    def test_a_directory_of_the_same_name_overwrites_nothing(self):
        self.write(keys(url="x"))
        self.apply()
        self.write(keys(url="y"), name="../elsewhere/platform/main.yaml")
        self.assert_refused("last applied from another source", path=self.source / "../elsewhere/platform")
        self.assertIn(
            "apply would refuse", self.ctl("diff", path=self.source / "../elsewhere/platform", code=CHANGES)
        )
        self.apply("-owner=platform", path=self.source / "../elsewhere/platform")
        self.assertEqual(self.data(), {"url": b"y"})

    def test_a_token_of_one_namespace(self):
        self.dc.put("/v1/namespace", {"Name": "team"})
        team = self.token('key_prefix "" { policy = "write" }', "team")
        for data in ({"a": "1", "b": "1"}, {"a": "2"}):
            self.write(keys(**data))
            self.apply("-namespace=team", client=team)
        self.assertEqual([self.dc.read(key, "?ns=team") for key in "ab"], [b"2", None])

    def test_a_hidden_or_failed_read_is_not_absence(self):
        self.use_example()
        self.apply()
        everything = (
            'acl = "write" key_prefix "" { policy = "write" } service_prefix "" { policy = "write" }\n'
            'node_prefix "" { policy = "write" } operator = "write"\n'
            'namespace_prefix "" { key_prefix "" { policy = "write" } }\n'
        )
        self.ctl("diff", client=self.token(everything))
        for hidden in (
            'key "web/debug"',
            f'key_prefix "{OWNERS}key/"',
            'service "db"',
            'service "api"',
            'node "external-db"',
        ):
            self.assert_refused(
                "Permission denied", client=self.token(everything + hidden + ' { policy = "deny" }')
            )
        self.assert_refused("Permission denied", client=Client(self.dc.node))
        for failing in itertools.count():
            count = itertools.count()
            proxy = self.proxy(
                lambda *_, count=count, failing=failing: 500 if next(count) == failing else None
            )
            done = self.dc.ctl("diff", "-f", str(self.source), proxy)
            if next(count) <= failing:
                break
            self.assertEqual((done.returncode, done.stdout), (1, ""), failing)
        self.assertGreater(failing, 8)

    def test_an_edit_after_the_plan_is_not_lost(self):
        put = self.dc.put
        cases = [
            (lambda v: keys(k=v), lambda: put("/v1/kv/k", b"edited")),
            (lambda v: keys(big=v * 300_000), lambda: put("/v1/kv/big", b"edited")),
            (
                lambda v: entry("service-defaults", "web", Meta={"v": v}),
                lambda: put(
                    "/v1/config", {"Kind": "service-defaults", "Name": "web", "Meta": {"v": "edited"}}
                ),
            ),
            (
                lambda v: resource("KVSchema", "s", prefix="s/", schema={"title": v}),
                lambda: put("/v1/schema?prefix=s/", {"title": "edited"}),
            ),
            (
                lambda v: resource("ACLPolicy", "p", rules="", description=v),
                lambda: put(f"/v1/acl/policy/{self.dc.get('/v1/acl/policy/name/p')['ID']}", {"Name": "p"}),
            ),
            (
                lambda v: resource("ServiceEntry", "db", endpoints=[{"address": v, "id": "db"}]),
                lambda: self.dc.register("external-db", "a", "db", SkipNodeUpdate=True),
            ),
            (
                lambda v: resource("Namespace", "team", description=v),
                lambda: put("/v1/namespace/team", {"Description": "edited"}),
            ),
        ]
        for number, (document, edit) in enumerate(cases):
            for after in (document("2"), keys()):
                with self.subTest(number=number, prune=after == keys()):
                    self.write(document("1"))
                    self.apply(f"-owner=o{number}")
                    self.write(after)
                    # Where the API has no check-and-set, the edit comes before the last read.
                    early = number == 6 or (number == 4 and after == keys())
                    edited, reads = [], itertools.count(1)

                    def hook(method, path, body, edit=edit, early=early, edited=edited, reads=reads):
                        due = (
                            path.startswith(("/v1/namespace/team", "/v1/acl/policy/name"))
                            and next(reads) == 2
                            if early
                            else is_write(method, body)
                        )
                        if due and not edited:
                            edit()
                            edited.append(self.state())

                    self.apply(f"-owner=o{number}", self.proxy(hook), code=1)
                    self.assertEqual([self.state()], edited)

    def test_a_write_that_arrives_after_its_timeout_keeps_its_owner(self):
        self.write(entry("service-defaults", "web"))
        late = []

        def delay(method, path, body):
            if method == "PUT" and path.startswith("/v1/config"):
                late.append((path, body))
                return 504
            return None

        self.apply(self.proxy(delay), code=1)
        self.dc.put(*late[0])
        self.assertEqual(self.assert_writes_nothing(), "No changes.\n")

    def test_a_crash_at_any_write_is_repaired(self):
        self.write(keys(), name="../none.yaml")
        nothing = ("-owner=platform", "-f", str(self.source / "../none.yaml"))
        example = ("-owner=platform", "-f", str(self.source))
        self.use_example()
        states = {nothing: self.state()}
        self.apply()
        states[example] = self.state()

        def converge(flags):
            self.succeeds(self.dc, "apply", *flags)
            self.assertEqual(self.state(), states[flags])

        def crashes(flags, number):
            count, started = itertools.count(), threading.Event()

            def hook(method, _, body):
                if not is_write(method, body) or next(count) != number:
                    return None
                started.wait(DEADLINE)
                process.kill()
                return 500

            process = self.spawn("apply", *flags, self.proxy(hook))
            started.set()
            return process.wait() != 0

        for number in itertools.count():
            crashed = crashes(nothing, number)
            converge(nothing)
            crashed |= crashes(example, number)
            if number % 2:
                converge(nothing)
            converge(example)
            if not crashed:
                break
        self.assertGreater(number, 12)


class TwoDatacenters(ApplyTest):
    datacenters = 2

    def test_a_datacenter_that_the_files_no_longer_name_is_pruned(self):
        two = self.all[1]
        self.write(
            resource("Namespace", "team"),
            resource("ACLPolicy", "p", rules=""),
            entry("service-defaults", "web"),
            resource("KVConfig", "far", datacenter="dc2", namespace="team", data={"a": "1"}),
        )
        self.apply()
        self.assertEqual([each.read("a", "?ns=team") for each in self.all], [None, b"1"])
        self.ctl("diff", "-owner=platform", client=two)
        self.write(resource("Namespace", "team"), resource("ACLPolicy", "p", datacenter="dc2", rules=""))
        two.kill()
        self.assert_refused("dc2")
        self.wait_for_paths(self.dc, two.start())
        self.apply("-adopt")
        self.assertIsNone(two.read("a", "?ns=team"))
        self.assertEqual(self.dc.get("/v1/acl/policy/name/p")["Name"], "p")

    def test_the_same_files_in_several_places(self):
        self.dc.put("/v1/namespace", {"Name": "team"})
        runs = [((), self.dc), (("-namespace=team",), self.dc), ((), self.all[1])]

        def apply_all():
            for flags, client in runs:
                self.apply("-owner=p", *flags, client=client)
            for flags, client in runs:
                self.ctl("diff", "-owner=p", *flags, client=client)
            return [self.dc.read("a", query) for query in ("", "?ns=team", "?dc=dc2")]

        self.write(keys(a="1"), entry("service-defaults", "web"))
        self.assertEqual(apply_all(), [b"1"] * 3)
        self.write(keys())
        self.assertEqual((apply_all(), self.dc.get("/v1/config/")), ([None] * 3, []))

    def test_a_replicated_object_has_one_owner(self):
        self.write(resource("ACLPolicy", "p", rules=""))
        self.apply()
        wait_until("the policy in dc2", lambda: self.all[1].get("/v1/acl/policy/name/p"))
        other = ("-owner=other", "-adopt")
        self.assert_refused('owned by "konsulctl/platform"', flags=[*other, "-datacenter=dc2"])
        self.write(resource("ACLPolicy", "p", datacenter="dc2", rules=""))
        self.assert_refused('owned by "konsulctl/platform"', flags=other)
        self.write(resource("ACLPolicy", "p", rules=""))

        self.all[1].put("/v1/operator/replication/promote")
        self.dc.wait_for_stream("acl")
        self.assertIn('adopt policy "p" in dc2/default', self.apply())
        self.assertIn('owned by "konsulctl/platform"', self.apply(*other, code=1, client=self.all[1]))
        self.write(keys())
        self.apply()
        self.assertEqual(self.all[1].status("GET", "/v1/acl/policy/name/p"), 404)

    def test_a_config_entry_has_one_owner_without_acls(self):
        one, two = self.federation(primary_datacenter="dc1")
        two.wait_for_stream("acl")
        self.write(entry("service-defaults", "web"))
        self.apply(client=one)
        output = self.apply("-owner=other", "-adopt", "-datacenter=dc2", client=one, code=1)
        self.assertIn('owned by "konsulctl/platform"', output)

    def test_a_namespace_is_kept_while_a_datacenter_is_away(self):
        two = self.all[1]
        self.write(resource("Namespace", "team"))
        self.apply()
        self.dc.put(
            "/v1/operator/replication/kv", {"Prefix": "m/", "Mode": "mirrored", "Datacenters": ["dc2"]}
        )
        self.succeeds(two, "leave")
        wait_until("dc2 to leave", lambda: self.dc.get("/v1/catalog/datacenters") == ["dc1"])
        self.write(keys())
        self.assertIn("dc2, which is not in the WAN pool", self.apply())
        self.assertEqual(self.dc.status("GET", "/v1/namespace/team"), 200)

    def test_a_namespace_with_foreign_data_is_not_deleted(self):
        foreign = {
            "key": lambda: self.all[1].write("k", b"1", "?ns=key"),
            "token": lambda: self.dc.put("/v1/acl/token?ns=token", {}),
            "query": lambda: self.dc.call(
                "POST", "/v1/query?ns=query", {"Name": "q", "Service": {"Service": "a"}}
            ),
            "schema": lambda: self.dc.put("/v1/schema?ns=schema&prefix=a", {}),
            "service": lambda: self.dc.register("far", "192.0.2.1", "web", Namespace="service"),
        }
        self.write(
            *(
                resource("Namespace", name) + resource("KVConfig", name, namespace=name, data={"own": "1"})
                for name in [*foreign, "empty"]
            )
        )
        self.apply()
        for write in foreign.values():
            write()
        self.write(keys())
        self.assertIn(
            'did not delete, namespace "key" in dc1/default: it still has Keys: 1 in dc2', self.apply()
        )
        self.assertEqual({each["Name"] for each in self.dc.get("/v1/namespaces")}, {"default", *foreign})
        self.assertIsNone(self.dc.read("own", "?ns=key"))


if __name__ == "__main__":
    unittest.main()
