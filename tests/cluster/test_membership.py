"""Servers come and go under load; nothing that was acknowledged is lost, and who left stays out."""

import json
import os
import shutil
import signal
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

from harness import ClusterTest, DiskProbe, crc32c, wait_until
from load import Load


class Membership(ClusterTest):
    def assert_ok(self, result):
        self.assertEqual(result.returncode, 0, result)
        return result.stdout

    def leave(self, cluster, server, asked):
        """Removes `server` through `asked`, which must stay."""
        self.assert_ok(asked.ctl("cluster", "leave", cluster.ids()[server.name]))

    def test_three_grow_to_five_and_shrink_to_three(self):
        # Newcomers are sent a snapshot, and snapshots are written all the while.
        cluster = self.cluster(3, ["-raft-snapshot-threshold=500", "-raft-trailing-logs=50"])
        load = Load(self, cluster.servers[:3], clients=16, pace_ms=2)
        wait_until("snapshots", lambda: all(
            s.api.metrics()["konsul_raft_snapshot_index"] > 0 for s in cluster))
        for _ in range(2):
            self.add_server(cluster).start()
        cluster.wait_for_voters(cluster.servers)

        # One follower, then the leader itself, both of the first three; the newcomers stay.
        leader = cluster.wait_for_leader()
        newcomers = cluster.servers[3:]
        follower = next(s for s in cluster.servers[:3] if s is not leader)
        stays = next(s for s in cluster.servers if s not in (leader, follower) + tuple(newcomers))
        self.leave(cluster, follower, newcomers[0])
        cluster.wait_for_voters([s for s in cluster.servers if s is not follower])
        if leader in newcomers:
            leader = next(s for s in cluster.servers[:3] if s not in (follower, stays))
        self.leave(cluster, leader, newcomers[1])
        cluster.wait_for_voters([stays] + newcomers)
        for gone in (follower, leader):
            gone.stop()
        for server in newcomers:
            self.assertGreaterEqual(server.api.metrics()["konsul_raft_snapshot_installed_total"], 1)
        report = load.stop()
        self.assertGreater(report["acknowledged"], 500)
        cluster.wait_until_caught_up([stays] + newcomers)
        for server in [stays] + newcomers:
            load.verify(server)

    def test_the_leader_itself_is_removed(self):
        cluster = self.cluster(3)
        leader = cluster.wait_for_leader()
        rest = [s for s in cluster if s is not leader]
        load = Load(self, rest, clients=8, pace_ms=2)
        wait_until("writes", lambda: rest[0].api.tree("bench/load", "&stale"))
        # Asked of the leader: it goes on until the configuration without it is committed.
        self.assert_ok(leader.ctl("cluster", "leave", cluster.ids()[leader.name]))
        cluster.wait_for_voters(rest)
        report = load.stop()
        self.assert_faster(report["longest_gap_ms"], 10000)
        leader.stop()
        cluster.wait_until_caught_up(rest)
        self.assertGreater(load.verify(*rest), 0)

    def test_who_was_removed_does_not_disturb_and_does_not_come_back(self):
        cluster = self.cluster(3, ["-raft-multiplier=10"])  # no election but for it
        leader = cluster.wait_for_leader()
        removed = next(s for s in cluster if s is not leader)
        rest = [s for s in cluster if s is not removed]
        removed.kill()
        identity = cluster_id(leader, removed)
        self.assert_ok(leader.ctl("operator", "raft", "remove-peer", f"-id={identity}"))
        cluster.wait_for_voters(rest)
        # It never heard of its removal, and stands for election as soon as it hears of no leader.
        removed.start(["-raft-multiplier=1"])
        for _ in range(5):
            wait_until("both to know a leader", lambda: all(s.api.leader() for s in rest))
            before = {s.name: {**s.api.metrics(), "leader": s.api.leader()} for s in rest}
            with DiskProbe(self.directory) as disk:
                load = Load(self, rest, clients=4, pace_ms=5)
                time.sleep(3)  # many times its time-out; what must not happen has to have had time
                report = load.stop()
            # Else there was another reason for an election.
            if disk.longest_ms < 500:
                break
        self.assertEqual(report["failed"], 0, load.errors)
        for server in rest:
            self.assertEqual(server.api.leader(), before[server.name]["leader"])
            for name in ("konsul_raft_leader_changes_total", "konsul_raft_term"):
                self.assertEqual(server.api.metrics()[name], before[server.name][name], name)
        cluster.wait_for_voters(rest)

        # Its log says how it can be had back, as a new server.
        self.assertRegex(removed.log(), "was removed from the cluster.*run `konsulctl leave`")
        self.leave_and_start_again(removed)
        cluster.wait_for_voters(cluster.servers)
        self.assertNotEqual(cluster_id(leader, removed), identity)
        cluster.wait_until_caught_up()
        load.verify(removed, stale=True)

    def leave_and_start_again(self, server):
        # Refused while one of the others is slower than an election time-out.
        wait_until("it to leave", lambda: server.ctl("leave").returncode == 0)
        self.assertEqual(server.wait_exit(), 0, server.log())
        server.api.close()
        server.start()

    def test_who_is_killed_while_it_leaves_comes_back_as_a_new_server(self):
        cluster = self.cluster(3)
        self.assertTrue(cluster[0].put("k", b"v"))
        leader = cluster.wait_for_leader()
        leaves = next(s for s in cluster if s is not leader)
        before = cluster_id(leader, leaves)
        leaves.kill()
        note_that_it_leaves(leaves)
        self.assert_ok(leader.ctl("operator", "raft", "remove-peer", f"-id={before}"))
        leaves.start()
        cluster.wait_for_voters(cluster.servers)
        self.assertNotEqual(cluster_id(leader, leaves), before)
        self.assertEqual(leaves.get("k"), b"v")

    def test_servers_leave_and_come_back_one_after_the_other(self):
        cluster = self.cluster(3)
        self.assertTrue(cluster[0].put("k", b"v"))
        for server in cluster:
            before = cluster_id(server, server)
            self.leave_and_start_again(server)
            cluster.wait_for_voters(cluster.servers)
            self.assertNotEqual(cluster_id(server, server), before)
            self.assertEqual(server.get("k"), b"v")
            for puzzling in ("refused us: server", "this server was removed", "the machine was started anew"):
                self.assertNotIn(puzzling, server.log())

    def test_another_leader_lets_go_whom_the_first_one_kept_waiting(self):
        cluster = self.cluster(5, ["-raft-multiplier=10"])
        leader = cluster.wait_for_leader()
        leaves, follows, *silent = [s for s in cluster if s is not leader]
        for server in silent:
            server.signal(signal.SIGSTOP)
        with ThreadPoolExecutor() as pool:
            left = pool.submit(leaves.ctl, "leave")
            time.sleep(0.5)  # the leader waits for the silent ones, for 2.6 s
            self.assert_ok(leader.ctl("operator", "raft", "transfer-leader",
                                      f"-id={cluster_id(follows, follows)}"))
            for server in silent:
                server.signal(signal.SIGCONT)
            self.assert_ok(left.result())
        cluster.wait_for_voters([s for s in cluster if s is not leaves])

    def test_who_is_stopped_leaves_only_when_told_to_and_enough_others_vote(self):
        cluster = self.cluster(4, ["-hcl=leave_on_terminate = true"])
        first, second, *rest = cluster.servers
        self.assertEqual(first.stop(), 0, first.log())
        cluster.wait_for_voters([second] + rest)
        self.assertEqual(second.stop(), 0, second.log())
        self.assertIn("does not leave: fewer than 3", second.log())
        self.assertTrue(cluster_id(rest[0], second))
        for server in (first, second):
            server.start()
        cluster.wait_for_voters(cluster.servers)

    def test_a_cluster_that_is_shut_down_comes_back(self):
        """hashicorp/consul#750, #454: servers that all leave when they are stopped, at once."""
        cluster = self.cluster(3, ["-hcl=leave_on_terminate = true"])
        self.assertTrue(cluster[0].put("k", b"v"))
        for server in cluster:
            server.signal(signal.SIGTERM)
        for server in cluster:
            self.assertEqual(server.wait_exit(), 0, server.log())
            server.api.close()
        cluster.start()
        cluster.wait_for_voters(cluster.servers)
        self.assertEqual(cluster[0].get("k"), b"v")

    def test_all_leave_and_are_joined_by_hand(self):
        """hashicorp/consul#2080, #3110: nobody knows an address by his configuration."""
        cluster = self.cluster(3)
        self.assertTrue(cluster[0].put("k", b"v"))
        for server in cluster:
            wait_until("it to leave", lambda s=server: s.ctl("leave").returncode == 0)
            self.assertEqual(server.wait_exit(), 0, server.log())
            server.api.close()
        for server in cluster:
            server.args = [arg for arg in server.args if not arg.startswith("-retry-join")]
            server.start()
        wait_until("the last one to lead", lambda: cluster[2].api.leader())
        for server in cluster.servers[:2]:
            self.assert_ok(server.ctl("join", cluster[2].host))
        cluster.wait_for_voters(cluster.servers)
        self.assertEqual(cluster[0].get("k"), b"v")

    def test_the_last_one_stays_and_who_has_left_begins_no_cluster(self):
        cluster = self.cluster(2)
        leaves, stays = cluster.servers
        self.assertTrue(stays.put("k", b"v"))
        self.assert_ok(leaves.ctl("leave"))
        self.assertEqual(leaves.wait_exit(), 0, leaves.log())
        self.assert_ok(stays.ctl("leave"))
        self.assertEqual(stays.wait_exit(), 0, stays.log())
        # Alone, and told to begin a cluster of one.
        leaves.args = [arg.replace("expect=2", "expect=1") for arg in leaves.args]
        leaves.start()
        wait_until("it to wait", lambda: "this server had left its cluster" in leaves.log())
        time.sleep(2)  # what must not happen has to have had time
        self.assertIsNone(leaves.api.leader())
        stays.start()
        cluster.wait_for_voters(cluster.servers)
        self.assertEqual(leaves.get("k"), b"v")

    def test_a_removal_that_would_leave_no_majority_is_refused(self):
        cluster = self.cluster(3)
        leader = cluster.wait_for_leader()
        silent, well = [s for s in cluster if s is not leader]
        silent.kill()
        ids = {s.name: cluster_id(leader, s) for s in cluster}
        removal = ("operator", "raft", "remove-peer")
        refused = wait_until("its silence to be noticed", lambda: (
            lambda r: r if r.returncode != 0 else None)(leader.ctl(*removal, f"-id={ids[well.name]}")))
        self.assertIn("have no majority", refused.stderr)
        self.assertIn(silent.name, refused.stderr)
        # Nothing has changed, and the right order works.
        self.assertTrue(leader.put("k", b"v"))
        self.assert_ok(leader.ctl(*removal, f"-id={ids[silent.name]}"))
        cluster.wait_for_voters([leader, well])

    def test_a_server_that_lost_its_log_but_not_its_identity_does_not_start(self):
        cluster = self.cluster(3)
        victim = next(s for s in cluster if s is not cluster.wait_for_leader())
        self.assertTrue(victim.put("k", b"v"))
        cluster.wait_until_caught_up()
        victim.kill()
        for name in os.listdir(victim.data):
            if "identity" not in name and "node" not in name:
                path = os.path.join(victim.data, name)
                (shutil.rmtree if os.path.isdir(path) else os.remove)(path)
        victim.start()
        self.assertEqual(victim.wait_exit(), 1, victim.log())
        self.assertIn("log", victim.log().splitlines()[-1])
        self.assertTrue(cluster.wait_for_leader().put("k", b"w"))

    def test_a_server_is_told_to_join_while_it_runs(self):
        cluster = self.cluster(3)
        late = self.add_server(cluster)
        # It must have somebody to ask; nobody is there.
        late.args = [a for a in late.args if not a.startswith("-retry-join")]
        late.args.append(f"-retry-join={cluster.subnet}.99")
        late.start()
        wait_until("it to serve", lambda: "serving" in late.log())
        self.assert_ok(late.ctl("cluster", "join", cluster[1].rpc_address()))
        cluster.wait_for_voters(cluster.servers)
        peers = json.loads(self.assert_ok(late.ctl("operator", "raft", "list-peers",
                                                   "-format=json")))
        self.assertIn("n4", json.dumps(peers))


def cluster_id(asked, server):
    """The id of a member that may be down, as another one knows it."""
    return next(p["ID"] for p in asked.api.configuration() if p["Node"] == server.name)


def note_that_it_leaves(server):
    """What a server does before it asks to be removed (docs/internals/formats/wal.md, the node file)."""
    path = os.path.join(server.data, "node")
    with open(path, "rb") as file:
        content = bytearray(file.read()[:-4])
    content[32] |= 4
    with open(path, "wb") as file:
        file.write(content + crc32c(content).to_bytes(4, "little"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
