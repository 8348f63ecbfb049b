"""`konsulctl diff` and `apply` on the example of the GitOps guide: create, update and prune."""

import base64
import json
import unittest

from apply_support import CHANGES, ApplyTest, keys


class Example(ApplyTest):
    def test_the_example(self):
        empty = self.state()
        self.use_example()
        plan = self.ctl("diff", code=CHANGES)
        self.assertIn('create key "web/debug" in dc1/default\n    + Value: true\n', plan)
        self.assertEqual(self.state(), empty)
        self.assertEqual(self.apply(), plan + "Applied.\n")
        self.assertEqual(
            self.data(),
            {"web/debug": b"true", "web/log-level": b"debug", "web/limits/api": b'{"requests": 100}'},
        )
        self.assertEqual(self.dc.read("currency", "?ns=payments"), b"EUR")
        self.assertEqual(
            self.dc.get("/v1/namespace/payments")["ACLs"]["PolicyDefaults"][0]["Name"], "read-nodes"
        )
        self.assertEqual(self.dc.get("/v1/config/service-intentions/api")["Sources"][0]["Name"], "web")
        self.assertEqual(self.dc.status("PUT", "/v1/kv/web/limits/other", b"{}"), 400)
        self.assertEqual(self.ctl("diff"), "No changes.\n")
        self.assert_writes_nothing()

        changes = json.loads(self.ctl("diff", "-env=prod", "-owner=platform", "-format=json", code=CHANGES))[
            "Changes"
        ]
        self.assertEqual(
            [(each["Action"], each["Name"]) for each in changes],
            [
                ("update", "web/log-level"),
                ("create", "external-db/db-192.0.2.20-5432"),
                ("create", "external-db/db-192.0.2.21-5432"),
                ("delete", "external-db/db-192.0.2.10-5432"),
                ("delete", "web/debug"),
            ],
        )
        self.assertEqual(base64.b64decode(changes[0]["After"]["Value"]), b"warn")
        self.apply("-env=prod", "-owner=platform")
        self.assertEqual(
            [
                (each["ServiceAddress"], each["ServicePort"], each["ServiceTags"])
                for each in self.dc.get("/v1/catalog/service/db")
            ],
            [("192.0.2.20", 5432, ["postgres"]), ("192.0.2.21", 5432, ["postgres"])],
        )

        for file in self.source.glob("*.yaml"):
            file.unlink()
        self.write(keys())
        self.apply("-owner=platform")
        self.assertEqual(self.state(), empty)


if __name__ == "__main__":
    unittest.main()
