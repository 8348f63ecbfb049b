"""Three servers are restarted one after the other under load, and no client has a request fail.

What the clients are: 64 connections of konsul-bench load, each with a write under way at any time.
A request that was sent, or may have been, and was not answered with 200 is a failure. A connection
that is refused is none: the client goes on at the next server, and the time it lost counts as its
wait. So a server that stops has to answer what it was sent, to say `Connection: close`, and to hand
the leadership over before.
"""

import os
import unittest

from harness import TIMING, ClusterTest, DiskProbe, wait_until
from load import Load

# A goal of the project on a machine of its own; tests run several at a time.
GAP_MS_MAX = float(os.environ.get("KONSUL_ROLLING_GAP_MS", "50"))
ATTEMPTS = 4


class RollingRestart(ClusterTest):
    def restart_all(self, cluster):
        for server in list(cluster):
            was_leader = cluster.wait_for_leader() is server
            self.assertEqual(server.stop(), 0, server.log())
            server.start()
            cluster.wait_until_caught_up()
            yield server, was_leader

    def test_no_request_fails(self):
        for attempt in range(ATTEMPTS):
            cluster = self.cluster(3)
            with DiskProbe(self.directory) as disk:
                report = self.restart_under_load(cluster, f"bench/load-{attempt}")
            gap = report["longest_gap_ms"]
            if not TIMING or gap <= GAP_MS_MAX:
                return
            # No server answers while the machine's disk does not.
            self.assertGreater(disk.longest_ms, gap / 2, report)
            print(f"no write for {gap} ms, but the disk took {disk.longest_ms:.0f} ms for a sync")
            for server in cluster:
                server.stop()
        self.fail(f"the disk of this machine stalls too often: {ATTEMPTS} times of as many")

    def restart_under_load(self, cluster, prefix):
        load = Load(self, cluster.servers, clients=64, prefix=prefix)
        wait_until("writes", lambda: cluster[0].api.tree(f"{prefix}/0/", "&stale"))
        leaders = sum(was_leader for _, was_leader in self.restart_all(cluster))
        report = load.stop()
        self.assertGreaterEqual(leaders, 1, "no leader was restarted, so nothing was tested")
        self.assertEqual(report["failed"], 0, load.errors)
        self.assertEqual(report["busy"], 0)
        self.assertGreater(report["acknowledged"], 1000)
        load.verify(*cluster)
        return report


if __name__ == "__main__":
    unittest.main(verbosity=2)
