"""The mesh CA over time, with wall clocks that skip ahead, and across datacenters."""

import time
import unittest

from federated import REPLICATION, FederationTest, acls
from harness import wait_until
from mesh_ca import (
    CONFIGURATION,
    CSR,
    ROOTS,
    SIGN,
    active_root,
    configure_ca,
    follow,
    new_key,
    openssl,
    proxy,
    refusals,
    skip_ahead,
)
from secured import configure

SHORT = {"LeafCertTTL": "1h", "IntermediateCertTTL": "100h", "RootCertTTL": "1000h"}
MAINTENANCE = 6  # seconds within which the leader has looked at the CA
FEDERATED = {"primary_datacenter": "dc1", "enable_chaos": True}


class Lifetime(FederationTest):
    def test_a_new_leader_renews_rotates_and_prunes(self) -> None:
        dc = self.datacenter("dc1", size=3, enable_chaos=True)
        configure_ca(dc, **SHORT)
        first = active_root(dc)
        leader = dc.servers.wait_for_leader()
        leader.kill()
        live = [dc.via(server) for server in dc.servers if server is not leader]
        dc = live[0]
        skip_ahead(49, *live)
        time.sleep(MAINTENANCE)
        self.assertEqual(active_root(dc), first)
        skip_ahead(2, *live)
        wait_until("a new intermediate", lambda: active_root(dc)["SigningKeyID"] != first["SigningKeyID"])
        self.assertEqual(active_root(dc)["ID"], first["ID"])
        skip_ahead(448.9, *live)  # the intermediate has expired meanwhile
        before = wait_until("a leaf", lambda: proxy(dc))
        skip_ahead(0.2, *live)
        wait_until("a new root", lambda: active_root(dc)["ID"] != first["ID"], 40)
        self.assertEqual(refusals(before, proxy(dc), hours_ahead=500.1), [])
        skip_ahead(3.1, *live)
        wait_until("the old root to be pruned", lambda: len(dc.get(ROOTS)["Roots"]) == 1)
        self.assertEqual(proxy(dc).leaf["CertPEM"].count("BEGIN"), 2)

    def test_a_supplied_root_that_expires_is_reported(self) -> None:
        dc = self.datacenter("dc1", enable_chaos=True)
        key = new_key()
        root = openssl("req", "-x509", "-key", "/dev/stdin", "-subj", "/CN=Example", "-days", "1", text=key)
        configure_ca(dc, PrivateKey=key, RootCert=root)
        self.assertEqual(proxy(dc).leaf["ValidBefore"], active_root(dc)["NotAfter"])
        self.assertEqual(dc.metric("konsul_mesh_ca_shortened_total"), 1)
        wait_until("a warning", lambda: "shorter than LeafCertTTL" in dc.node.log())
        skip_ahead(25, dc)
        self.assert_fails(dc.request("POST", SIGN, {"CSR": CSR, "Service": "web"}), 500, "expired")
        configure_ca(dc)
        self.assertEqual(refusals(proxy(dc), hours_ahead=25), [])


class Datacenters(FederationTest):
    def test_a_secondary_is_cut_off_during_two_rotations(self) -> None:
        self.use_relay()
        one, two, three = self.federation(3, **FEDERATED)
        for each in (one, two, three):
            configure_ca(each, **SHORT)
        proxies = [proxy(each) for each in (one, two, three)]
        self.assertEqual(len({each.leaf["SigningKeyID"] for each in proxies}), 3)
        self.assertIn("/dc/dc2/", proxies[1].leaf["ServiceURI"])
        self.relay.cut("dc2", "dc1", "dc3")
        for _ in range(2):
            configure_ca(one, PrivateKey=new_key(), **SHORT)
            follow(one, three)
            proxies += [proxy(each) for each in (one, two, three)]
        self.assertEqual(refusals(*proxies), [])

        # dc2 still signs under the first root, so only the second one may go.
        time.sleep(MAINTENANCE)
        skip_ahead(10, one, two, three)
        kept = {proxies[0].leaf["RootID"], proxies[-1].leaf["RootID"]}
        for each in (one, three):
            wait_until("pruning", lambda each=each: {root["ID"] for root in each.get(ROOTS)["Roots"]} == kept)
        proxies = [proxy(each) for each in (one, two, three)]
        self.relay.heal()
        self.wait_for_paths(one, two)
        follow(one, two)
        time.sleep(2 * MAINTENANCE)
        self.assertEqual(refusals(*proxies, *map(proxy, (one, two, three)), hours_ahead=10), [])
        skip_ahead(3.1, one, two, three)
        for each in (one, two, three):
            wait_until("pruning", lambda each=each: len(each.get(ROOTS)["Roots"]) == 1)

        signer = active_root(two)["SigningKeyID"]
        skip_ahead(48, one, two, three)
        wait_until("a new intermediate", lambda: active_root(two)["SigningKeyID"] != signer)
        # Nothing is written while nothing is due.
        time.sleep(2 * MAINTENANCE)
        before = [each.get(CONFIGURATION) for each in (one, two, three)]
        time.sleep(MAINTENANCE)
        self.assertEqual([each.get(CONFIGURATION) for each in (one, two, three)], before)

    def test_a_datacenter_that_used_the_mesh_joins(self) -> None:
        one, two = self.datacenter("dc1", primary_datacenter="dc1"), self.datacenter("dc2")
        alone = proxy(two)
        proxy(one)
        configure_ca(one, PrivateKey=new_key())
        two.kill()
        configure(two.node, primary_datacenter="dc1", retry_join_wan=[one.node.host])
        two.start()
        follow(one, two)
        joined = proxy(two)
        self.assertEqual(joined.roots["TrustDomain"], one.get(ROOTS)["TrustDomain"])
        self.assertEqual(refusals(alone, joined) + refusals(joined, proxy(one)), [])

    def test_a_secondary_never_creates_its_own_trust_domain(self) -> None:
        two = self.datacenter("dc2", primary_datacenter="dc1")
        self.assert_fails(two.request("GET", ROOTS), 500, "primary datacenter dc1")
        one = self.datacenter("dc1", two, primary_datacenter="dc1")
        self.wait_for_paths(one, two)
        self.assertEqual(refusals(wait_until("the CA", lambda: proxy(two)), proxy(one)), [])
        for query in ("", "?dc=dc1"):
            self.assertNotEqual(two.status("POST", f"/wan/ca{query}", b"x"), 200)

    def test_a_primary_below_the_feature_level(self) -> None:
        one = self.datacenter("dc1", primary_datacenter="dc1", feature_level_max=6)
        two = self.datacenter("dc2", one, primary_datacenter="dc1")
        self.wait_for_paths(one, two)
        self.assert_fails(two.request("GET", ROOTS), 500, "primary datacenter dc1", "level")
        one.kill()
        configure(one.node, primary_datacenter="dc1")
        one.start()
        self.assertEqual(refusals(wait_until("the CA", lambda: proxy(two)), proxy(one)), [])

    def test_a_promoted_secondary_takes_over(self) -> None:
        one, two, three = self.federation(3, **acls())
        proxies = [proxy(each) for each in (one, two, three)]
        one.kill()
        two.put(f"{REPLICATION}/promote?force")
        wait_until("a new root", lambda: active_root(two)["ID"] != proxies[0].leaf["RootID"], 40)
        proxies += [proxy(two), proxy(three)]
        one.start()
        follow(two, one, three)
        proxies += [proxy(each) for each in (one, two, three)]
        self.assertEqual(refusals(*proxies), [])
        self.assertEqual(len({each.roots["TrustDomain"] for each in proxies}), 1)


if __name__ == "__main__":
    unittest.main()
