"""`migrate copy` copies Consul's config entries and intentions. Needs consul on PATH."""

import shutil
import unittest

from acl_support import ROOT, AclTest, Client
from observe import SECURED, Subject

ENTRIES = [
    {"Kind": "proxy-defaults", "Name": "global", "Config": {"protocol": "http"}},
    {"Kind": "service-defaults", "Name": "db", "Protocol": "tcp"},
    {
        "Kind": "service-resolver",
        "Name": "z",
        "Subsets": {"v1": {}},
        "ConnectTimeout": "3s",
    },
    # Listed before the resolver that it depends on.
    {
        "Kind": "service-resolver",
        "Name": "a",
        "Redirect": {"Service": "z", "ServiceSubset": "v1"},
    },
    {
        "Kind": "service-splitter",
        "Name": "web",
        "Splits": [{"Weight": 100, "Service": "a"}],
    },
    {
        "Kind": "service-router",
        "Name": "web",
        "Routes": [{"Destination": {"Service": "z"}}],
    },
    {"Kind": "service-defaults", "Name": "odd", "Protocol": "smtp"},
]


@unittest.skipUnless(shutil.which("consul"), "consul is not on PATH")
class MoveConfig(AclTest):
    def test_migrate_copy(self) -> None:
        subject = Subject(self, shutil.which("consul"))
        subject.start({**SECURED, "connect": {"enabled": True}})
        source = Client(subject.server, ROOT)
        for entry in ENTRIES:
            source.put("/v1/config", entry)
        for caller, called, action in (
            ("web", "db", "allow"),
            ("*", "db", "deny"),
            ("*", "*", "allow"),
        ):
            intention = {
                "SourceName": caller,
                "DestinationName": called,
                "Action": action,
            }
            source.call(
                "POST", "/v1/connect/intentions", {**intention, "Meta": {"a": "b"}}
            )
        self.secured(secret="00000004-aaaa-4bbb-8ccc-000000000004")
        flags = (f"-from={source.node.http_address()}", f"-from-token={ROOT}")

        check = self.root.ctl("migrate", "check", *flags)
        self.assertIn("would skip: config entry service-defaults/odd", check.stdout)
        copy = self.root.ctl("migrate", "copy", *flags)
        self.assertEqual(copy.returncode, 1)
        self.assertRegex(
            copy.stderr,
            r"^Error! not copied: config entry service-defaults/odd: .*smtp.*$",
        )
        self.assertIn("Config entries: 8 of 9 copied", copy.stdout)
        self.assertIn("the Meta of the intention web => db is not copied", copy.stdout)
        for caller, called in (("web", "db"), ("x", "db"), ("x", "y")):
            path = f"/v1/connect/intentions/check?source={caller}&destination={called}"
            self.assertEqual(self.root.get(path), source.get(path))
        self.assertEqual(
            self.root.get("/v1/config/service-resolver/z")["ConnectTimeout"], "3s"
        )

        copied = self.root.get("/v1/config/")
        source.call("DELETE", "/v1/config/service-defaults/odd")
        self.succeeds(self.root, "migrate", "copy", *flags)
        self.assertEqual(self.root.get("/v1/config/"), copied)

        self.root.put("/v1/namespace", {"Name": "team"})
        copy = self.root.ctl("migrate", "copy", "-namespace=team", *flags)
        self.assertIn(
            "proxy-defaults/global: it would apply to all namespaces", copy.stderr
        )
        self.assertEqual(len(self.root.get("/v1/config/?ns=team")), 7)


if __name__ == "__main__":
    unittest.main()
