"""Values below a secret prefix appear only on request, with ACLs and in a namespace."""

import base64
import json
import pathlib
import unittest

from harness import wait_until
from secured import DENY, MANAGEMENT, SecuredTest, configure, read

PLANTED = "planted-value-1"


class SecretPrefixes(SecuredTest):
    def setUp(self):
        super().setUp()
        self.audit = f"{self.directory}/audit.log"
        cluster = self.cluster(1, start=False)
        self.server = configure(cluster[0], acl=DENY, audit={"path": self.audit}).start()
        self.admin = self.api(self.server, token=MANAGEMENT)
        wait_until("a namespace", lambda: self.admin.call("PUT", "/v1/namespace", {"Name": "team"}))

    def ctl(self, *args, token=MANAGEMENT):
        done = self.server.ctl(*args, f"-token={token}")
        return (done.stdout + done.stderr).replace(base64.b64encode(PLANTED.encode()).decode(), PLANTED)

    def test_commands_hide_them_without_reveal(self):
        file = pathlib.Path(self.directory, "keys.yaml")
        for scope in ("-namespace=default", "-namespace=team"):
            self.ctl("kv", "history-rule", "set", scope, "app/")
            self.ctl("kv", "put", scope, "app/first", "0")
            index = self.admin.call("GET", f"/v1/kv/app/first?ns={scope[11:]}")[0]["ModifyIndex"]
            for key, value in (("app/db/password", PLANTED), ("app/db2", "open-value")):
                self.ctl("kv", "put", scope, key, value)
            self.assertIn(PLANTED, self.ctl("kv", "search", scope, "value"))
            for prefix in ("app/db/", "app/db/a"):
                self.ctl("kv", "secret", "mark", scope, prefix)
            file.write_text(json.dumps({
                "apiVersion": "konsul.io/v1alpha1", "kind": "KVConfig", "metadata": {"name": "a"},
                "spec": {"data": {"app/db/password": "next", "app/db2": "next"}}}))
            for command in (("kv", "search", scope, "value"), ("diff", scope, "-adopt", f"-f={file}"),
                            ("diff", scope, "-adopt", "-format=json", f"-f={file}"),
                            ("kv", "diff", scope, "-recurse", f"-from={index}", "app/"),
                            ("kv", "export", scope), ("kv", "export", "-namespace=*")):
                self.assertIn("app/db2", self.ctl(*command), command)
                self.assertNotIn(PLANTED, self.ctl(*command), command)
                self.assertIn(PLANTED, self.ctl(*command, "-reveal"), command)
            for flags in ((), ("-reveal",)):
                self.ctl("export", scope, "-force", f"-f={file}", *flags)
                self.assertEqual(PLANTED in file.read_text(), bool(flags))
            self.assertEqual(self.ctl("kv", "get", scope, "app/db/password"), PLANTED + "\n")
        reader = self.admin.create_token("app", 'key "app/db/password" { policy = "read" }')["SecretID"]
        self.assertRegex(self.ctl("kv", "export", token=reader), r"^\[\]\n.*left out: 1")
        self.assertEqual(self.server.api.request("GET", "/v1/secret-prefixes").json(), [])
        self.assertIn("denied", self.ctl("kv", "secret", "unmark", "app/db/", token=reader))
        self.assertIn("No mark", self.ctl("kv", "secret", "unmark", "app/"))
        self.ctl("kv", "secret", "unmark", "app/db/")
        self.assertIn(PLANTED, self.ctl("kv", "search", PLANTED))
        self.assertEqual(self.server.stop(), 0)
        audit = "".join(read(each) for each in pathlib.Path(self.directory).glob("audit*"))
        self.assertIn('"reveal"', audit)
        self.assertNotIn(PLANTED, audit)

    def test_reveal_is_a_boolean(self):
        self.ctl("kv", "history-rule", "set", "app/")
        self.ctl("kv", "secret", "mark", "app/")
        self.ctl("kv", "put", "app/key", "0")
        index = self.admin.call("GET", "/v1/kv/app/key")[0]["ModifyIndex"]
        self.ctl("kv", "put", "app/key", PLANTED)
        encoded = base64.b64encode(PLANTED.encode()).decode()
        for target, value in ((f"/v1/search/kv?q={PLANTED}", PLANTED),
                              (f"/v1/history/diff?key=app/key&from={index}", encoded)):
            with self.subTest(target):
                self.assertIn(value, str(self.admin.call("GET", target + "&reveal=true")))
                self.assertNotIn(value, str(self.admin.call("GET", target + "&reveal=false")))
                self.assertEqual(self.admin.request("GET", target + "&reveal=maybe").status, 400)

    def test_a_mark_takes_effect_in_the_plan_that_creates_it(self):
        file = pathlib.Path(self.directory, "keys.yaml")
        file.write_text(json.dumps({
            "apiVersion": "konsul.io/v1alpha1", "kind": "KVConfig", "metadata": {"name": "a"},
            "spec": {"data": {"app/password": PLANTED, "konsul/secret-prefixes/app/": ""}}}))
        self.assertIn("(secret)", self.ctl("diff", f"-f={file}"))
        self.assertNotIn(PLANTED, self.ctl("apply", f"-f={file}"))
        self.assertIn("no wildcards", self.ctl("kv", "secret", "mark", "app/*"))

    def test_too_many_marks_hide_everything(self):
        for first in range(0, 1024, 64):
            self.admin.call("PUT", "/v1/txn", [{"KV": {"Verb": "set", "Key": f"konsul/secret-prefixes/{n}/"}}
                                               for n in range(first, first + 64)])
        self.assertEqual(len(self.admin.call("GET", "/v1/secret-prefixes")), 1024)
        self.ctl("kv", "secret", "mark", "z")
        self.assertEqual(self.ctl("kv", "secret", "list"), '""\n')


if __name__ == "__main__":
    unittest.main()
