"""Invalid files for konsulctl apply, and the files of konsulctl export."""

import itertools
import json
import pathlib
import unittest

from apply_support import CHANGES, OWNERS, ApplyTest, keys, resource, typed
from federated import acls


class BadInput(ApplyTest):
    def test_all_problems_are_reported_and_nothing_is_applied(self):
        cases = {
            "6: spec.dta: unknown property": typed("KVConfig", "dta: {}"),
            "7: spec.data.a: must be a string, not null": typed("KVConfig", "data:\n  a:\n\n  b: x"),
            "7: spec.data.b: must be a string, not an object": typed("KVConfig", "data:\n  b: {x: 1}"),
            '8: "a" stands here twice': typed("KVConfig", "data:\n  a: 1\n  a: 2"),
            "7: spec.data.c: the tag !secret": typed("KVConfig", "data:\n  c: !secret x"),
            "6: spec.binaryData.d: must be base64": typed("KVConfig", "binaryData: {d: '%%'}"),
            "6: spec.data.e: the value has more than 512 KiB": typed(
                "KVConfig", f"data: {{e: {'x' * 524289}}}"
            ),
            "7: spec.data.f: a key must have 1 to 511": typed(
                "KVConfig", f"prefix: {'x' * 511}\ndata: {{f: x}}"
            ),
            "7: spec.data.g: konsul/owners/ is reserved": typed(
                "KVConfig", f"prefix: {OWNERS}\ndata: {{g: x}}"
            ),
            '6: spec.data.good: key "good" in dc1/default is also defined at': typed(
                "KVConfig", "data: {good: x}"
            ),
            "5: spec: needs data or binaryData": typed("KVConfig", "prefix: a/"),
            "6: spec.port: must be at most 65535": typed("ServiceEntry", "port: 70000\nendpoints: []"),
            "7: spec.endpoints[0]: Invalid Service Meta": typed(
                "ServiceEntry", "endpoints:\n- {address: a, meta: {a b: c}}"
            ),
            "6: spec.rules: line 1": typed("ACLPolicy", 'rules: key "a" { policy = "wirte" }'),
            "10: spec.Routes[0].Match.HTTP.Path: config entry": typed(
                "ConfigEntry", "Kind: service-router\nRoutes:\n- Match:\n    HTTP:\n      Path: /"
            ),
            "8: spec.sources[0].action: must be one of": typed(
                "ServiceIntentions", "destination: {name: a}\nsources:\n- {name: b, action: permit}"
            ),
            "7: spec.schema: ": typed("KVSchema", "prefix: a\nschema: {type: integr}"),
            "8: spec.bakeTime: must be a duration": typed(
                "Rollout", "stages: [{namespace: a}]\nservices: []\nbakeTime: 5"
            ),
            "1: a resource must be a map": "- a\n",
            "2: a tab in the indentation": "a:\n\tb: c\n",
            "7: illegal EOF": typed("KVConfig", 'data:\n  h: "cut off'),
            "7: spec.data.i: the closing quote is missing": typed("KVConfig", 'data:\n  i: "open\n  j: 1\n'),
            " is empty": "\n",
        }
        self.write(keys(good="1"), name="a.yaml")
        for number, text in enumerate(cases.values()):
            self.write(text, name=f"bad/{number}.yml")
        self.assert_refused(*(f"bad/{number}.yml:{text}" for number, text in enumerate(cases)))

    def test_a_broken_source_never_prunes(self):
        self.write(keys(a="1"), resource("Namespace", "team"))
        self.write(keys("other", b="1"), name="other.yaml")
        self.apply()
        for good, typo in [
            ("konsul.io/v1alpha1", "konsul.io/v1"),
            ("konsul.io", "consul.io"),
            ("KVConfig", "KVconfig"),
            ("konsul.io/v1alpha1", "v1"),
            ("apiVersion", "apiversion"),
            ("KVConfig", "ConfigMap"),
        ]:
            for first, second in itertools.permutations([keys(a="1"), resource("Namespace", "team")]):
                if good in first:
                    self.write(first.replace(good, typo), second)
                    self.assert_refused("main.yaml:")
        (self.source / "main.yaml").unlink()
        (self.source / "main.yaml").symlink_to("gone")
        self.assert_refused("main.yaml: No such file")
        (self.source / "main.yaml").unlink()
        self.write("# nothing\n", name="other.yaml")
        self.assert_refused("has no resources")
        (self.source / "other.yaml").unlink()
        self.assert_refused("has no resources")
        self.source.rmdir()
        self.assert_refused("No such file")

    def test_a_file_or_directory_without_resources_never_prunes(self):
        self.write(keys(a="1"))
        self.write(keys("other", b="1"), name="team/other.yaml")
        self.apply()
        for text in ("# generated\n---\n", "---\n---\n", "null\n"):
            self.write(text, name="team/other.yaml")
            self.assert_refused("team/other.yaml: is empty or only comments")
        (self.source / "team/other.yaml").unlink()
        self.assert_refused("team: is an empty directory")
        self.write(name="team/.gitkeep")
        self.apply()
        self.assertEqual(self.data(), {"a": b"1"})

    def test_files_of_other_tools_are_skipped(self):
        self.write("resources: [main.yaml]\n", name="kustomization.yaml")
        self.write("{", name=".github/broken.yaml")
        self.write("{", name="README.md")
        self.write(
            "{apiVersion: v1, kind: Namespace, metadata: {name: k8s}}\n---\n",
            "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {}}\n",
            resource("KonsulCluster", "main"),
            resource("KVConfig", "k", cluster="main", data={"a": "1"}),
        )
        self.assertIn("main.yaml:3: skipped Deployment/web", self.apply())
        self.assertEqual(self.data(), {"a": b"1"})

    def test_values_are_checked_against_schemas_first(self):
        def files(kind, value):
            self.write(
                resource("KVSchema", "s", prefix="n/", schema={"type": kind}), keys(a="1", **{"n/x": value})
            )

        self.write(resource("KVSchema", "all", prefix="", schema={"type": "integer"}))
        self.assert_refused(f'spec.prefix: key "{OWNERS}')
        files("integer", "true")
        self.assert_refused('spec.data.n/x: key "n/x" in dc1/default does not satisfy the schema for "n/"')
        files("integer", "1")
        self.apply()
        files("integer", "{")
        self.assert_refused("must be JSON")
        self.dc.write("n/unmanaged", b"2")
        files("boolean", "true")
        self.assert_refused('spec.prefix: key "n/unmanaged"')
        self.dc.delete("n/unmanaged")
        self.apply()
        self.assertEqual(self.dc.get("/v1/schema?prefix=n/")["Version"], 2)
        self.write(keys(**{"n/x": "anything"}))
        self.apply()
        self.assertEqual(self.data(), {"n/x": b"anything"})

    def test_missing_namespaces_and_datacenters(self):
        self.write(keys(a="1"), resource("KVConfig", "b", namespace="nowhere", data={"b": "1"}))
        self.assert_refused('the namespace "nowhere" does not exist')
        self.write(keys(a="1"), resource("KVConfig", "b", datacenter="nowhere", data={"b": "1"}))
        self.assert_refused("No path to datacenter")


class Spellings(ApplyTest):
    def test_moved_resources_are_not_pruned(self):
        self.write(keys("one", one="1"), keys("two", two="2"))
        self.apply()
        one, two = (json.loads(keys(name, **{name: value})[4:])
                    for name, value in (("one", "1"), ("two", "2")))
        self.write(json.dumps({"apiVersion": "v1", "kind": "List", "items": [one]}))
        self.write(json.dumps(two), name="two.json")
        self.write('{"a": 1}', name="value.json")
        self.apply()
        self.assertEqual(self.data(), {"one": b"1", "two": b"2"})
        self.write(json.dumps({"apiVersion": "template.openshift.io/v1", "kind": "Template",
                               "objects": [one]}))
        self.assert_refused("contains a Konsul resource")

    def test_a_damaged_json_file_prunes_nothing(self):
        two = keys("two", two="2")[4:].strip()
        self.write(keys("one", one="1"))
        self.write('{"kind": "Namespace", /* settings of an editor */}', name="other.json")
        for readable in (two, "\ufeff" + two, two[:-1] + ",}"):
            self.write(readable, name="two.json")
            self.assertNotIn("skipped", self.apply())
            self.assertEqual(self.data(), {"one": b"1", "two": b"2"})
        for damaged in ("", two[:-1], two + two, f"[{two}]", f'{{"kind": "List", "items": [{two}]}}',
                        *(two.replace(word, word[:-1]) for word in ("apiVersion", "v1alpha1", "spec"))):
            self.write(damaged, name="two.json")
            self.assert_refused("two.json: skipped", "nothing can be pruned")
        (self.source / "two.json").write_text(two, encoding="utf-16")
        self.assert_refused("UTF-8")
        self.write(keys("one", one="changed"), keys("two", two="2"))
        self.assertIn("two.json: skipped", self.apply())
        (self.source / "two.json").unlink()
        self.write(keys("one", one="changed"))
        self.apply()
        self.assertEqual(self.data(), {"one": b"changed"})

    def test_core_schema_scalars(self):
        self.write(typed("KVSchema", "prefix: app/\nschema: {enum: [True, .5, 0x10, !!str 1]}\n"))
        self.write(typed("KVConfig", 'data: {hex: 0x10, flag: True, space: "\\_"}\n'), name="keys.yaml")
        self.apply()
        self.assertEqual(json.loads(self.dc.get("/v1/schemas")[0]["Schema"]), {"enum": [True, 0.5, 16, "1"]})
        self.assertEqual(self.data(), {"hex": b"0x10", "flag": b"True", "space": "\u00a0".encode()})


class Exporting(ApplyTest):
    def test_round_trip(self):
        self.use_example()
        self.apply()
        names = [
            "../../up",
            "/lead",
            "a//b",
            "a/./b",
            "a/",
            "a b",
            "%2F",
            "?#",
            "<<",
            "a/<<",
            "~",
            "null",
            "007",
            "é☃😀",
            "a\nb",
            "- x: y",
            '"' * 511,
            "\x01\x7f\u0085",
            "A/b",
            "a/b",
        ]
        values = [
            bytes(range(256)),
            b"",
            b"null",
            b"1.10",
            b" lead\n",
            b"a\n\n",
            b"a\r\nb\r\n",
            b"a\n  b\n\n---\nc",
            b"\n",
            b"a\n \n",
            b"a\n ",
            b"a\n\tb\n",
            b"# x\ny\n",
            "\ufeff\u2028\u00a0".encode(),
            "a:\u00a0b\nc".encode(),
            b"\0",
        ]
        self.dc.write_all(dict(zip(names, itertools.cycle(values))))
        self.dc.write("flagged", b"1", f"?flags={2**64 - 1}")
        self.dc.put("/v1/config", {"Kind": "service-defaults", "Name": "api2", "Protocol": "http"})
        self.dc.put(
            "/v1/config",
            {
                "Kind": "service-splitter",
                "Name": "api",
                "Splits": [{"Weight": 33.33}, {"Weight": 66.67, "Service": "API2"}],
            },
        )
        out = pathlib.Path(self.directory, "new/out")
        self.dc.put("/v1/namespace", {"Name": "konsul-operator"})
        self.dc.write("secret", b"1", "?ns=konsul-operator")
        self.ctl("export", "-namespace=*", path=out)
        self.dc.call("DELETE", "/v1/namespace/konsul-operator")
        self.assertEqual(
            sorted(each.name for each in out.parent.rglob("*")),
            [
                "config.yaml",
                "keys.payments.yaml",
                "keys.yaml",
                "namespaces.yaml",
                "out",
                "policies.yaml",
                "schemas.yaml",
                "services.yaml",
            ],
        )
        self.assertEqual({each.stat().st_mode & 0o777 for each in out.iterdir()}, {0o600})
        plan = json.loads(
            self.ctl("diff", "-owner=platform", "-adopt", "-format=json", path=out, code=CHANGES)
        )
        self.assertEqual({each["Action"] for each in plan["Changes"]}, {"adopt"})
        self.apply("-owner=platform", "-adopt", path=out)

        other = self.datacenter("dc1", **acls())
        self.wait_until_ready(other)
        self.apply("-owner=platform", path=out, client=other)
        self.assertEqual(self.state(other), self.state())

    def test_files_are_replaced_only_on_request(self):
        self.dc.write("a/x", b"1")
        self.dc.write("a/lock", b"1", f"?acquire={self.dc.session()}")
        self.dc.put("/v1/kv/a/%FF", b"1")
        self.dc.write("b", b"1")
        outside = pathlib.Path(self.file("outside", "kept"))
        (self.source / "keys.yaml").symlink_to(outside)
        self.assertIn("keys.yaml exists; pass -force", self.ctl("export", code=1))
        output = self.ctl("export", "-force", "-prefix=a/")
        self.assertIn("which a session holds", output)
        self.assertIn("whose name is not UTF-8", output)
        self.assertEqual(outside.read_text(), "kept")
        self.assertEqual(
            (self.source / "keys.yaml").read_text(),
            "---\n" + typed("KVConfig", 'prefix: a/\ndata:\n  x: "1"\n').replace("name: x", "name: a"),
        )
        single = self.source / "all.yaml"
        self.assertIn(
            "Permission denied",
            self.ctl(
                "export", "-prefix=", path=single, client=self.token('key "b" { policy = "read" }'), code=1
            ),
        )
        self.assertFalse(single.exists())
        self.ctl("export", path=single)
        self.assertIn("all.yaml: 3 to adopt.", self.ctl("diff", "-adopt", path=single, code=CHANGES))


if __name__ == "__main__":
    unittest.main()
