#!/usr/bin/env python3
"""KVConfig, ServiceEntry, ACLPolicy and ServiceIntentions, under the chart's RBAC."""

import base64
import time
from typing import Any

import declared
import kube
from declared import Json, resource


class Resources(kube.Case):
    konsul: kube.Konsul

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.konsul = cls.kube.cluster("main", servers=1)
        cls.konsul.request("PUT", "/v1/namespace", {"Name": "team"})

    def setUp(self) -> None:
        super().setUp()
        self.maxDiff = None
        self.created: list[Json] = []
        self.before = declared.state(self.konsul)

    def tearDown(self) -> None:
        """Every test also checks that deletion leaves nothing behind."""
        declared.delete(self.kube, *self.created)
        self.assertEqual(declared.state(self.konsul), self.before)
        super().tearDown()

    def apply(self, *resources: Json, reason: str = "Applied") -> None:
        self.created += resources
        declared.apply(self.kube, *resources, reason=reason)

    def keys(self, query: str = "", konsul: kube.Konsul | None = None) -> dict[str, bytes]:
        entries = (konsul or self.konsul).request("GET", f"/v1/kv/?recurse{query}") or []
        return {
            entry["Key"]: base64.b64decode(entry["Value"] or "")
            for entry in entries
            if not entry["Key"].startswith("konsul/")
        }

    def message(self, of: Json, condition: str = "Stalled") -> Any:
        found = kube.condition(declared.stored(self.kube, of), condition)
        return found and found["message"]

    def test_keys_are_text(self) -> None:
        names = ["a b", "%2F", "?#", "x/../y", "//", "é", "A", "a", "folder/"]
        data = {name: f"{name}\r\n<&>" for name in names} | {"empty": ""}
        self.apply(resource("KVConfig", "text", data=data, binaryData={"bin": "AP8="}))
        expected = {name: value.encode() for name, value in data.items()}
        self.assertEqual(self.keys(), expected | {"bin": b"\0\xff"})

    def test_edits_prune(self) -> None:
        kv, entry, policy, intentions = declared.each_kind("edit")
        self.apply(kv, entry, policy, intentions)
        self.konsul.request("PUT", "/v1/kv/edit/foreign", b"x")
        kv["spec"].update(prefix="moved/", data={"a": "9"})
        entry["spec"].update(name="renamed", endpoints=[{"address": "192.0.2.3", "port": 81}])
        policy["spec"]["name"] = "renamed"
        intentions["spec"]["destination"]["name"] = "renamed"
        self.apply(kv, entry, policy, intentions)
        self.assertEqual(self.keys(), {"edit/foreign": b"x", "moved/a": b"9"})
        self.konsul.request("DELETE", "/v1/kv/edit/foreign")
        state = declared.state(self.konsul)
        self.assertNotIn("'Name': 'edit'", str(state))
        self.assertEqual([entry["Name"] for entry in state["config"]], ["renamed"])
        self.assertEqual({node["Node"]["Node"] for node in state["nodes"]}, {"external-renamed"})
        self.assertEqual(len(state["records"]), 4)

        for each in kv, entry, policy:
            each["spec"]["namespace"] = "team"
        self.apply(kv, entry, policy)
        self.assertEqual((self.keys(), self.keys("&ns=team")), ({}, {"moved/a": b"9"}))
        for path in "/v1/catalog/service/renamed", "/v1/acl/policy/name/renamed":
            self.assertFalse(self.konsul.request("GET", path))
            self.assertTrue(self.konsul.request("GET", f"{path}?ns=team"))
        self.assertEqual(len(declared.stored(self.kube, kv)["status"]["locations"]), 1)

    def test_drift_is_corrected(self) -> None:
        self.apply(*declared.each_kind("drift"))
        request, expected = self.konsul.request, declared.state(self.konsul)
        policy = request("GET", "/v1/acl/policy/name/drift")
        instance = {"ID": "drift-192.0.2.1-80", "Service": "drift", "Port": 1}
        register = {"Node": "external-drift", "SkipNodeUpdate": True, "Service": instance}
        intention = "/v1/connect/intentions/exact?source=other&destination=drift"
        drifts: list[tuple[str, str, Any]] = [
            ("PUT", "/v1/kv/drift/a", b"changed"),
            ("DELETE", "/v1/kv/drift/b", None),
            ("PUT", "/v1/catalog/register", register),
            ("PUT", "/v1/catalog/deregister", {"Node": "external-drift"}),
            ("PUT", f"/v1/acl/policy/{policy['ID']}", {"Name": "drift", "Rules": 'acl = "write"'}),
            ("DELETE", f"/v1/acl/policy/{policy['ID']}", None),
            ("PUT", intention, {"Action": "allow"}),
            ("DELETE", "/v1/config/service-intentions/drift", None),
        ]
        writes = len(self.kube.operator_writes())
        for method, path, body in drifts:
            request(method, path, body)
            kube.wait(lambda: declared.state(self.konsul) == expected, f"undoing {method} {path}")
        self.assertEqual(self.kube.operator_writes()[writes:], [])

    def test_the_later_claim_conflicts_until_the_first_is_deleted(self) -> None:
        first, second = declared.each_kind("shared"), declared.each_kind("shared")
        self.apply(*first)
        expected = declared.state(self.konsul)
        for each in second:
            each["metadata"].update(name="later", annotations={"konsul.io/adopt": "true"})
        second[0]["spec"]["data"] = {"a": "later", "own": "x"}
        second[1]["spec"]["name"] = "shared"
        second[2]["spec"]["name"] = "SHARED"
        self.apply(*second, reason="Conflict")
        for each in second:
            self.assertIn(f"k8s/konsul/{each['kind']}/shared", self.message(each, "Conflict"))
        declared.delete(self.kube, second[0])
        self.assertEqual(declared.state(self.konsul), expected)
        self.apply(second[0], reason="Conflict")

        declared.delete(self.kube, *first)
        for each in second:
            self.assertIsNone(kube.condition(declared.wait_reason(self.kube, each), "Conflict"))
        self.assertEqual(self.keys(), {"shared/a": b"later", "shared/own": b"x"})

    def test_retain_and_adopt(self) -> None:
        resources = declared.each_kind("kept")
        for each in resources:
            each["spec"]["deletionPolicy"] = "Retain"
        self.apply(*resources)
        expected = declared.state(self.konsul)
        declared.delete(self.kube, *resources)
        self.assertEqual(declared.state(self.konsul), expected | {"records": []})

        resources = declared.each_kind("kept")
        self.apply(*resources, reason="Conflict")
        self.assertIn("konsul.io/adopt", self.message(resources[0]))
        for each in resources:
            each["metadata"]["annotations"] = {"konsul.io/adopt": "true"}
        self.apply(*resources)
        self.assertEqual(declared.state(self.konsul) | {"records": []}, expected | {"records": []})

    def test_invalid_resources_stall_alone_and_an_idle_operator_writes_nothing(self) -> None:
        host = [{"address": "192.0.2.1"}]
        source = [{"name": "a", "action": "deny"}]
        cases: list[tuple[str, Json, str]] = [
            ("ACLPolicy", {"rules": "key {"}, "line 1, column 6"),
            ("ACLPolicy", {"rules": "", "name": "a b"}, "invalid Name"),
            ("ACLPolicy", {"rules": "", "name": "Global-Management"}, "built in"),
            ("ACLPolicy", {"rules": "", "name": "konsul-operator-x"}, "reserved"),
            ("KVConfig", {"data": {"": "x"}}, "not a valid key"),
            ("KVConfig", {"data": {"fine": "", "k" * 512: ""}}, "the limit is 511"),
            ("KVConfig", {"data": {"big": "x" * (512 * 1024 + 1)}}, "the limit is 524288"),
            ("KVConfig", {"binaryData": {"a": "!"}}, "illegal base64"),
            ("KVConfig", {"data": {"a": ""}, "binaryData": {"a": ""}}, "in both"),
            ("KVConfig", {"prefix": "konsul/own", "data": {"ers/key/x": ""}}, "ownership records"),
            ("KVConfig", {"namespace": "*", "data": {"a": ""}}, "spec.namespace"),
            ("KVConfig", {"namespace": "Konsul-Operator", "data": {"a": ""}}, "spec.namespace"),
            ("ServiceEntry", {"name": "Consul", "endpoints": host}, "reserved for the servers"),
            ("ServiceEntry", {"endpoints": host + host}, "two endpoints"),
            ("ServiceEntry", {"endpoints": [host[0] | {"node": "pod-a"}]}, "injected agents"),
            (
                "ServiceIntentions",
                {"namespace": "*", "destination": {"name": "a"}, "sources": source},
                "spec.namespace",
            ),
        ]
        invalid = [resource(kind, f"bad-{i}", **spec) for i, (kind, spec, _) in enumerate(cases)]
        for each in invalid:
            each["metadata"]["annotations"] = {"konsul.io/adopt": "true"}
        self.apply(*invalid, reason="Invalid")
        for each, (_, _, text) in zip(invalid, cases, strict=True):
            self.assertIn(text, self.message(each))
        kube.wait(lambda: declared.state(self.konsul) == self.before, "no trace in Konsul")

        self.apply(*declared.each_kind("good"))
        self.apply(resource("KVConfig", "rival", data={"good/a": ""}), reason="Conflict")
        server = resource("ServiceEntry", "server", endpoints=[host[0] | {"node": "Main-Server-0"}])
        self.apply(server, reason="Conflict")
        self.assertIn("belongs to an agent", self.message(server))
        time.sleep(2)
        index, writes = self.konsul.index(), len(self.kube.operator_writes())
        # Unrelated records make the operator compare all kinds; then blocking queries time out.
        unrelated = [f"konsul/owners/{kind}/x" for kind in ("key", "service", "policy", "config")]
        self.konsul.request("PUT", "/v1/txn", [{"KV": {"Verb": "set", "Key": k}} for k in unrelated])
        time.sleep(13)
        self.assertEqual(self.kube.operator_writes()[writes:], [])
        self.assertEqual(self.konsul.index(), index + 1)
        self.konsul.request("PUT", "/v1/txn", [{"KV": {"Verb": "delete", "Key": k}} for k in unrelated])

        invalid[0]["spec"]["rules"] = ""
        self.apply(invalid[0])
        self.assertIsNone(self.message(invalid[0]))

    def test_a_bad_edit_keeps_the_applied_objects(self) -> None:
        kv, _, policy, _ = declared.each_kind("typo")
        self.apply(kv, policy)
        expected = declared.state(self.konsul)
        kv["spec"]["prefix"] = "p" * 600
        policy["spec"].update(name="other", rules="key {")
        self.apply(kv, policy, reason="Invalid")
        kube.wait(lambda: declared.state(self.konsul) == expected, "the previous objects")

    def test_a_rejected_resource_recovers_and_outlives_its_namespace(self) -> None:
        kv = resource("KVConfig", "late", namespace="late", data={"a": "1"})
        lost = resource("KVConfig", "lost", datacenter="nowhere", data={"a": "1"})
        self.apply(kv, lost, reason="Rejected")
        self.konsul.request("PUT", "/v1/namespace", {"Name": "late"})
        declared.wait_reason(self.kube, kv)
        self.konsul.request("DELETE", "/v1/namespace/late")
        declared.wait_reason(self.kube, kv, "Rejected")

    def test_a_schema_violation_rejects_all_keys(self) -> None:
        self.konsul.request("PUT", "/v1/schema?prefix=typed/", {"type": "integer"})
        kv = resource("KVConfig", "typed", prefix="typed/", data={"a": "1", "b": "true"})
        self.apply(kv, reason="Rejected")
        self.assertIn('"typed/b"', self.message(kv))
        self.assertEqual(self.keys(), {})
        self.konsul.request("DELETE", "/v1/schema?prefix=typed/")
        declared.wait_reason(self.kube, kv)

    def test_a_killed_operator_leaves_no_orphan(self) -> None:
        resources = [each for i in range(15) for each in declared.each_kind(f"kill-{i}")]
        self.created += resources
        with self.kube.operator_stopped():
            for each in resources:
                self.kube.apply(each)
        while not self.konsul.request("GET", "/v1/kv/konsul/owners/?keys"):
            time.sleep(0.002)
        self.kube.kill_operator()
        with self.kube.operator_stopped():
            for each in resources[::3]:
                self.kube.delete(declared.PLURALS[each["kind"]], each["metadata"]["name"])
            moved = [each for each in resources if each not in resources[::3]]
            for each in moved:
                if each["kind"] != "ServiceIntentions":
                    each["spec"]["namespace"] = "team"
                    self.kube.apply(each)
        for each in moved:
            declared.wait_reason(self.kube, each)
        kube.wait(lambda: not self.keys(), "pruning the default namespace")

    def test_clusters_come_and_go(self) -> None:
        self.kube.namespace("tenant")
        tenant = resource("KVConfig", "tenant", cluster="main", data={"tenant": "1"})
        tenant["metadata"]["namespace"] = "tenant"
        early = resource("KVConfig", "early", cluster="other", data={"early": "1"})
        self.apply(tenant, early, reason="WaitingForCluster")
        mover = resource("KVConfig", "mover", data={"mover": "1"})
        self.apply(mover)

        other = self.kube.cluster("other", servers=1)
        declared.wait_reason(self.kube, early)
        vague = resource("KVConfig", "vague", data={"vague": "1"})
        self.apply(vague, reason="AmbiguousCluster")
        mover["spec"]["data"]["mover"] = "2"
        self.apply(mover)
        self.assertEqual(self.keys(), {"mover": b"2"})
        mover["spec"]["cluster"] = "other"
        self.apply(mover)
        self.assertEqual(self.keys(), {})
        self.assertEqual(self.keys(konsul=other), {"early": b"1", "mover": b"2"})

        # Deletion waits for unreachable servers, but not for a deleted cluster.
        self.kube.patch("konsulclusters", "other", {"spec": {"image": "konsul:crash"}})
        kube.wait(lambda: "konsul:crash" in str(self.kube.get("pods", "other-server-0")), "the outage")
        self.kube.delete("kvconfigs", "mover")
        declared.wait_reason(self.kube, mover, "Unavailable")
        self.kube.delete("konsulclusters", "other")
        declared.wait_reason(self.kube, early, "WaitingForCluster")
        declared.wait_reason(self.kube, vague)


if __name__ == "__main__":
    kube.main()
