"""A disk hangs for a while: a leader must make room for another instead of going on, and reads go on.

A server's directory is a file system of its own in a file, and that is frozen: writes and syncs hang,
without an error, until it is thawed.
"""

import os
import subprocess
import threading
import time
import unittest

from harness import ClusterTest, wait_until
from load import Load


@unittest.skipUnless(os.getuid() == 0, "only root can mount and freeze a file system")
class DiskStall(ClusterTest):
    def mount(self, directory):
        """Makes it a file system that can be frozen."""
        image = os.path.join(self.directory, "image")
        self.mounted = directory
        os.makedirs(directory)
        with open(image, "wb") as file:
            file.truncate(512 << 20)
        for command in (["mkfs.ext4", "-q", image], ["mount", "-o", "loop", image,
                                                     directory]):
            try:
                done = subprocess.run(command, capture_output=True, text=True)
            except FileNotFoundError as error:
                self.skipTest(f"this machine cannot make one: {error}")
            if done.returncode != 0:
                self.skipTest(f"this machine does not let us: {' '.join(command)}: {done.stderr}")
        # Registered last, so done first: a frozen file system would hold the server's process.
        self.addCleanup(subprocess.run, ["umount", "-l", self.mounted])
        self.addCleanup(self.thaw)

    def freeze(self):
        subprocess.run(["fsfreeze", "-f", self.mounted], check=True)
        # Thawed even if this test is stuck.
        self.watchdog = threading.Timer(60, self.thaw)
        self.watchdog.daemon = True
        self.watchdog.start()

    def thaw(self):
        subprocess.run(["fsfreeze", "-u", self.mounted], capture_output=True)

    def make_leader(self, cluster, victim):
        if cluster.wait_for_leader() is not victim:
            done = victim.ctl("operator", "raft", "transfer-leader",
                              f"-id={cluster.ids()[victim.name]}")
            self.assertEqual(done.returncode, 0, done)
            wait_until("it to lead", lambda: victim.api.leader() == victim.rpc_address())

    def test_another_server_leads_while_the_leaders_disk_hangs(self):
        cluster = self.cluster(3, start=False)
        victim = cluster[0]
        self.mount(os.path.join(victim.data, "wal"))
        cluster.start()
        cluster.wait_for_voters(cluster.servers)
        self.make_leader(cluster, victim)
        rest = cluster.servers[1:]
        self.assertTrue(rest[0].put("before", b"1"))

        load = Load(self, rest, clients=8, pace_ms=5)
        self.freeze()
        # Before it is thawed.
        wait_until("another leader", lambda: all(
            s.api.leader() in [r.rpc_address() for r in rest] for s in rest), timeout=30)
        wait_until("writes to be taken again", lambda: rest[1].put("during", b"2"))
        # Frozen as before, and it knows that it does not lead.
        self.assertTrue(victim.alive(), victim.log())
        self.assertNotEqual(victim.api.leader(), victim.rpc_address())

        self.thaw()
        self.watchdog.cancel()
        cluster.wait_until_caught_up()
        load.stop()
        for server in cluster:
            load.verify(server)
            self.assertEqual(server.get("before"), b"1")
            self.assertEqual(server.get("during"), b"2")

    def test_stalled_table_commits_cause_no_election(self):
        cluster = self.cluster(3, start=False)
        victim = cluster[0]
        self.mount(os.path.join(victim.data, "tables"))
        cluster.start()
        cluster.wait_for_voters(cluster.servers)
        self.make_leader(cluster, victim)

        def term():
            return victim.api.request("GET", "/v1/agent/self").json()["Stats"]["raft"]["term"]

        before = term()
        self.freeze()
        # Several times the flush interval and the disk stall timeout.
        for i in range(40):
            self.assertTrue(victim.put("key", str(i).encode()))
            self.assertEqual(victim.get("key", "?consistent"), str(i).encode())
            time.sleep(0.1)
        self.assertEqual(term(), before)
        self.thaw()
        self.watchdog.cancel()

    def test_reads_go_on_while_all_of_the_disk_hangs(self):
        server = self.single(start=False)
        self.mount(server.data)
        self.start_single(server)
        self.assertTrue(server.put("before", b"1"))
        wait_until("the server to have written what it does by itself",
                   lambda: server.api.request("GET", "/v1/catalog/nodes").json())
        self.freeze()
        for query in ("", "?stale"):
            self.assertEqual(server.get("before", query), b"1")
        self.assertEqual(server.api.leader(), server.rpc_address())
        self.thaw()
        self.watchdog.cancel()
        self.assertTrue(server.put("after", b"2"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
