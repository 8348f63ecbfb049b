"""Leaves that Consul signed stay valid after its snapshot is restored. Needs consul on PATH."""

import shutil
import unittest

from acl_support import AclTest, Client
from harness import wait_until
from mesh_ca import CONFIGURATION, ROOTS, Proxy, configure_ca, new_key, proxy, refusals
from observe import CONFIG, Subject


@unittest.skipUnless(shutil.which("consul"), "consul is not on PATH")
class MoveCa(AclTest):
    def test_roots_and_key_are_imported(self) -> None:
        subject = Subject(self, shutil.which("consul"))
        subject.start({**CONFIG, "connect": {"enabled": True}})
        consul = Client(subject.server)
        proxies = [Proxy(consul.get("/v1/agent/connect/ca/leaf/a"), consul.get(ROOTS))]
        configure_ca(consul, PrivateKey=new_key(), LeafCertTTL="10h")
        wait_until("the agent to see the rotation",
                   lambda: len(consul.get("/v1/agent/connect/ca/roots")["Roots"]) == 2)
        proxies += [Proxy(consul.get("/v1/agent/connect/ca/leaf/b"), consul.get(ROOTS))]

        konsul = Client(self.single())
        konsul.put("/v1/snapshot", consul.request("GET", "/v1/snapshot").body)
        proxies += [proxy(konsul)]
        own = ("CreateIndex", "ModifyIndex", "IntermediateCerts", "SigningKeyID")
        roots = [{root["ID"]: {**root, **dict.fromkeys(own)} for root in each.get(ROOTS)["Roots"]}
                 for each in (consul, konsul)]
        self.assertEqual(roots[0], roots[1])
        self.assertEqual(konsul.get(ROOTS)["TrustDomain"], consul.get(ROOTS)["TrustDomain"])
        self.assertEqual(konsul.get(CONFIGURATION)["Config"], consul.get(CONFIGURATION)["Config"])
        configure_ca(konsul)
        self.assertEqual(refusals(*proxies, proxy(konsul)), [])


if __name__ == "__main__":
    unittest.main()
