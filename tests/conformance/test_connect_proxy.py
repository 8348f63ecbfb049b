"""Consul's own `consul connect proxy` as a client of Konsul, and as a peer of Konsul's proxy."""

import shutil
import unittest

from sidecars import SidecarTest


@unittest.skipUnless(shutil.which("consul"), "consul is not on PATH")
class ConsulProxy(SidecarTest):
    def test_both_directions_through_a_rotation_and_a_deny(self) -> None:
        server = self.secured()
        ours, theirs = (self.identity(self.root, server, name) for name in ("ours", "theirs"))
        _, to_theirs = self.register(ours, "ours", upstreams=[{"DestinationName": "theirs"}])
        _, to_ours, to_itself = self.register(
            theirs, "theirs", upstreams=[{"DestinationName": "ours"}, {"DestinationName": "theirs"}])
        proxy = self.proxy(ours, "-sidecar-for", "ours")
        self.launch(theirs, "consul", "connect", "proxy", "-sidecar-for", "theirs")
        self.intend(self.root, "*", "*", "allow")
        paths = ((to_theirs, "theirs"), (to_ours, "ours"), (to_itself, "theirs"))
        for path in paths:
            self.wait_for(*path)
        self.rotate(self.root, 384)
        proxy.wait_for_log("loaded certificate", 2)
        for path in paths:
            self.wait_for(*path)
        self.intend(self.root, "*", "*", "deny")
        for address, _ in paths:
            self.wait_for(address, "")


if __name__ == "__main__":
    unittest.main()
