"""konsulctl's commands and resources for edge nodes, devices and firmware rollouts. No edge node runs."""

import base64
import json
import pathlib
import shlex
import unittest

import stubs
from acl_support import rules
from apply_support import CHANGES, ApplyTest, keys, resource, typed
from harness import wait_until

FILE = {"version": "1.10", "url": "http://files.invalid/a", "sha256": "0" * 64}
FILE_FLAGS = " ".join(f"-{name}={value}" for name, value in FILE.items())
GROUPS = {"rollout": "lamp", "device": "shop.A:1", "device type": "lamp", "edge": "shop"}
DESIRED = {"Name": "", "status": None, "on": False, "n": 0, "t": 21.5, "l": [{"a": {}}, "1"]}


class EdgeTest(ApplyTest):
    def setUp(self):
        super().setUp()
        wait_until("the feature level", lambda: self.dc.put("/v1/edge/type/probe", {}))
        self.cli("device type delete probe")

    def cli(self, line, client=None, **options):
        return self.succeeds(client or self.dc, *shlex.split(line), **options)

    def fails(self, line, text, client=None):
        done = (client or self.dc).ctl(*shlex.split(line))
        self.assertEqual((done.returncode in (1, 2), done.stdout), (True, ""), line)
        self.assertIn(text, done.stderr, line)

    def read(self, line, client=None):
        return json.loads(self.cli(line + " -format=json", client))

    def assert_fields(self, group, **fields):
        found = self.read(f"{group} show {GROUPS[group]}")
        self.assertEqual({name: found[name] for name in fields}, fields)

    def everything(self, flags=""):
        """Without indexes, which a restore changes."""
        found = [each for group in GROUPS for each in self.read(f"{group} list {flags}")]
        return [{**each, "CreateIndex": 0, "ModifyIndex": 0} for each in found]

    def create(self, flags=""):
        self.cli(f"edge set shop -prefix=a/ -prefix=b/ -shared-prefix=s/ -service=web -meta=k=a=b {flags}")
        self.cli(f"device type set lamp -publish=up/{{device}}/# -subscribe=down/+ {flags}")
        self.cli(f"device set shop.A:1 -type=lamp -desired='{json.dumps(DESIRED)}' {flags}")
        self.cli(f"rollout set lamp {FILE_FLAGS} {flags}")


class Commands(EdgeTest):
    def test_repairs_a_node_that_a_late_registration_has_created(self):
        # What remains if a restore overtakes the registration of a device.
        self.dc.put("/v1/catalog/register", {"Node": "shop.edge", "SkipNodeUpdate": True})
        self.create()
        wait_until("the device", lambda: self.dc.get("/v1/health/service/device-lamp"))

    def test_set_changes_only_the_given_fields(self):
        self.create()
        self.cli("edge set shop -heartbeat=5s")
        self.assert_fields("edge", Prefixes=["a/", "b/"], Meta={"k": "a=b"}, Heartbeat="5s")
        self.cli("edge set shop -prefix= -meta=")
        self.assert_fields("edge", Prefixes=[], Meta={}, SharedPrefixes=["s/"], Services=["web"])
        self.cli("device type set lamp -subscribe=")
        self.assert_fields("device type", Publish=["up/{device}/#"], Subscribe=[])
        self.cli("device set shop.A:1 -disabled")
        self.assert_fields("device", Desired=DESIRED, Disabled=True)
        self.cli("device set shop.A:1 -desired=@" + self.file("state", '\ufeff{"a": 1}\r\n'))
        self.assert_fields("device", Desired={"a": 1}, Disabled=True)
        self.cli("device set shop.A:1 -desired= -disabled=false")
        self.assert_fields("device", Desired={}, Disabled=False)
        self.cli("rollout set lamp -paused -error-percent=0 -wave=2 -wave=100%")
        self.cli("rollout set lamp -completion-percent=50")
        self.assert_fields("rollout", Paused=True, ErrorPercent=0, Waves=["2", "100%"], CompletionPercent=50)

    def test_set_keeps_a_concurrent_change(self):
        self.create()
        writes = []

        def interfere(method, path, _):
            if method == "PUT":
                if not writes:
                    self.cli("rollout set lamp -paused")
                writes.append(path)

        self.cli(f"rollout set lamp -retry -error-percent=5 {self.proxy(interfere)}")
        self.assert_fields("rollout", Paused=True, ErrorPercent=5)
        self.assertEqual(["retry=true" in each for each in writes], [True, True])

    def test_the_deepest_state_can_be_listed(self):
        self.create()
        deepest = '{"a":[' * 10 + "]}" * 10
        self.cli(f"device set shop.A:1 -desired='{deepest}'")
        self.fails(f"device set shop.A:1 -desired='{deepest.replace('[]', '[[]]')}'", "20 levels")
        self.assertEqual(self.read("device list")[0]["Desired"], json.loads(deepest))

    def test_only_a_true_retry_restarts_a_rollout(self):
        self.create()
        body = {"Version": FILE["version"], "URL": FILE["url"], "SHA256": FILE["sha256"]}
        before = self.read("rollout show lamp")["ModifyIndex"]
        for value in ("false", "0", "False", "1"):
            self.dc.put(f"/v1/edge/rollout/lamp?retry={value}", body)
            self.assertEqual(self.read("rollout show lamp")["ModifyIndex"] != before, value == "1", value)

    def test_bad_input_changes_nothing(self):
        self.create()
        before = self.everything()
        for line, text in {
            "edge set ''": "Name",
            "edge delete ''": "NAME is empty",
            "edge set shop -heartbeat=0": "Heartbeat",
            "edge set shop -heartbeat=": "Heartbeat",
            "edge set shop -prefix= -prefix=a/": "Prefixes",
            "edge set shop -meta=k": "KEY=VALUE",
            "edge set shop -meta==v": "Meta",
            "edge token shop -server=": "Servers",
            "edge show absent": "No edge node",
            "edge token absent": "not defined",
            "device revoke shop.absent": "No device",
            "device set shop -type=lamp": "NODE.ID",
            "device set shop.new": "Type",
            "device set absent.a -type=lamp": "create it first",
            "device set shop.A:1 -desired=null": "JSON object",
            "device set shop.A:1 -desired=-": "JSON object",
            "device set shop.A:1 -desired=@absent": "absent",
            "device type delete lamp": "in use",
            "rollout set lamp -wave=": "Waves",
            "rollout set lamp -wave=0 -wave=100%": "Waves",
            "rollout set lamp -completion-percent=0": "CompletionPercent",
            "rollout set lamp -error-percent=": "ErrorPercent",
            "rollout set lamp -error-percent=-1": "ErrorPercent",
        }.items():
            with self.subTest(line):
                self.fails(line, text)
        self.assertEqual(self.everything(), before)

    def test_lists_filter_and_show_the_status(self):
        self.create()
        self.assertRegex(self.cli("edge list"), r"\nshop +false")
        self.assertRegex(self.cli("rollout list"), r"\nlamp +1.10 +running +1 +1 +1 +0 +0\n")
        self.assertRegex(self.cli("device list -node=shop -type=lamp"), r"\nshop.A:1 +lamp +false")
        self.assertEqual(self.cli("device list -node=sho"), "None.\n")
        self.assertEqual(self.read("device list -type=other") + self.read("edge conflicts"), [])

    def test_control_characters_are_escaped(self):
        text = "x\x1b[2J\x9b\r\ny"
        row = json.dumps({"Key": text, "Status": {"Firmware": text, "Error": text}}, ensure_ascii=False)
        server = stubs.Web(self, self.dc.node.host, lambda _: (200, row if "a.b" in line else f"[{row}]"))
        for line in (
            "device list",
            "device list -format=json",
            "device show a.b",
            "device read a.b",
            "edge list",
            "edge conflicts",
        ):
            self.assertRegex(self.cli(f"{line} -http-addr={server.url}"), r"x\\u001b\[2J\\u009b[ -~]+y")

    def test_tokens(self):
        def enrollment(flags):
            return base64.urlsafe_b64decode(self.cli(f"edge token shop {flags}").strip().split(".")[1] + "==")

        self.create()
        for group, name in list(GROUPS.items())[1:]:
            self.assertRegex(self.cli(f"{group} token {name}"), r"^\S{36,}\n\Z")
            self.assertEqual(list(self.read(f"{group} token {name}")), ["Token"])
            index = self.read(f"{group} show {name}")["ModifyIndex"]
            self.cli(f"{group} revoke {name}")
            self.assertGreater(self.read(f"{group} show {name}")["ModifyIndex"], index)
        self.assertIn(f"http://{self.dc.node.http_address()}".encode(), enrollment(""))
        self.cli("tls ca create")
        ca = pathlib.Path(self.dc.node.directory, "consul-agent-ca.pem")
        token = enrollment(f"-server=https://a.invalid -server=https://b.invalid -ca-file={ca}")
        for part in (b"https://a.invalid", b"https://b.invalid", ca.read_bytes()):
            self.assertIn(part, token)

    def test_a_service_token_manages_only_its_devices(self):
        self.create()
        self.cli("device type set lock")
        self.cli("device set shop.door -type=lock")
        team = self.token(rules(service={"device-lamp": "write"}, node_prefix={"": "write"}))
        for line in ("device set shop.A:1 -disabled", "device token shop.A:1", "rollout set lamp -paused"):
            self.cli(line, team)
        self.assertEqual([each["Name"] for each in self.read("device list", team)], ["shop.A:1"])
        for line in (
            "edge set shop",
            "edge token shop",
            "device type set lamp",
            "device type token lamp",
            "device set shop.A:1 -type=lock",
            "device set shop.door -type=lamp",
            "device token shop.door",
        ):
            self.fails(line, "Permission denied", team)

    def test_a_snapshot_restores_a_namespace(self):
        self.dc.put("/v1/namespace", {"Name": "team"})
        self.create("-namespace=team")
        before = self.everything("-namespace=team")
        self.assertEqual((len(before), self.everything()), (4, []))
        self.cli("snapshot save edge.snap")
        for group, name in GROUPS.items():
            self.cli(f"{group} delete {name} -namespace=team")
        self.assertEqual(self.everything("-namespace=team"), [])
        self.cli("edge set later")
        self.cli("snapshot restore edge.snap")
        self.assertEqual((self.everything("-namespace=team"), self.everything()), (before, []))


class Resources(EdgeTest):
    def test_apply_exports_and_prunes_in_dependency_order(self):
        self.write(
            resource("FirmwareRollout", "lamp", namespace="team", errorPercent=0, waves=[2, "100%"], **FILE),
            resource("Device", "shop.A:1", namespace="team", type="lamp", desired=DESIRED, meta={"Url": ""}),
            resource("DeviceType", "lamp", namespace="team", publish=["up/{device}/#"]),
            resource("EdgeNode", "shop", namespace="team", sharedPrefixes=["s/"], services=[]),
            resource("Namespace", "team"),
        )
        self.apply()
        self.assertEqual(self.read("device show shop.A:1 -namespace=team")["Desired"], DESIRED)
        self.cli("edge token shop -namespace=team")
        self.ctl("diff")
        wait_until("the catalog", lambda: self.dc.get("/v1/catalog/service/device-lamp?ns=team"))
        exported = pathlib.Path(self.directory, "exported.yaml")
        self.ctl("export", "-namespace=*", path=exported)
        self.assertNotRegex(exported.read_text(), "(?m)^  status|ServiceEntry")
        self.write(exported.read_text())
        self.ctl("diff")
        self.cli("edge set shop -heartbeat=9s -namespace=team")
        self.assertIn("9s", self.ctl("diff", code=CHANGES))
        self.apply()
        self.ctl("diff")
        self.write(resource("Namespace", "team"))
        self.apply()
        self.assertEqual(self.everything("-namespace=team"), [])

    def test_unowned_devices_are_not_pruned(self):
        self.cli("device type set lamp")
        self.write(resource("EdgeNode", "shop"))
        self.apply()
        self.cli("device set shop.A:1 -type=lamp")
        self.ctl("diff")
        self.write(keys(a="1"))
        self.assertIn("still has the device shop.A:1", self.apply(code=1))
        self.assert_fields("device", Type="lamp")
        self.cli("edge delete shop")
        self.apply()

    def test_invalid_resources_are_refused_before_any_write(self):
        for document, field in (
            (resource("EdgeNode", "Shop"), "metadata.name"),
            (typed("EdgeNode", "heartbeat: 0"), "spec.heartbeat"),
            (typed("EdgeNode", "prefixes:"), "spec.prefixes"),
            (resource("EdgeNode", "a", sharedPrefixes=[""]), "spec.sharedPrefixes"),
            (resource("DeviceType", "a", publish=["#/a"]), "spec.publish"),
            (resource("Device", "a.b", type="a", desired=None), "spec.desired"),
            (resource("FirmwareRollout", "a", waves=[], **FILE), "spec.waves"),
            (resource("FirmwareRollout", "a", **{**FILE, "sha256": ""}), "spec.sha256"),
        ):
            with self.subTest(field):
                self.write(document)
                self.assert_refused(field)

    def test_services_and_devices_of_other_tools_are_skipped(self):
        self.write("apiVersion: v1\nkind: Service\nmetadata: {name: a}\nspec: {}\n",
                   "---\napiVersion: devices.example/v1\nkind: Device\nspec: {}\n", keys(a="1"))
        self.apply()


if __name__ == "__main__":
    unittest.main()
