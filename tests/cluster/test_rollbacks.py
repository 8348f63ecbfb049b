"""A server whose disk has gone back in time loses no acknowledged write, and blocks no recovery."""

import os
import pathlib
import shutil
import signal
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

from harness import wait_until
from test_copies import CopyTest


class Rollbacks(CopyTest):
    def recover_together(self, *servers):
        for server in servers:
            self.list_peers(server, servers)
            server.start()
        wait_until("the recovered cluster", lambda: servers[0].put("a", b"1"))

    def test_a_server_that_was_rolled_back_does_not_vote_until_it_has_rejoined(self):
        cluster = self.cluster(3)
        cluster.wait_for_voters(list(cluster))
        leader = cluster.wait_for_leader()
        witness, victim = (server for server in cluster if server is not leader)
        image = os.path.join(self.directory, "image")
        self.snapshot_of(victim, image)
        cluster.wait_until_caught_up()
        time.sleep(2)  # for a ping to reach the witness
        # Only the leader and the victim have this write.
        witness.signal(signal.SIGSTOP)
        self.assertTrue(leader.put("acknowledged", b"1"))
        leader.kill()
        victim.kill()
        shutil.rmtree(victim.data)
        shutil.move(image, victim.data)
        witness.signal(signal.SIGCONT)
        victim.start()
        self.wait_for_log(victim, "disk has gone back")
        self.assertEqual(witness.api.request("PUT", "/v1/kv/a", b"1").status, 500)
        leader.start()
        self.assertEqual(wait_until("the write", lambda: victim.get("acknowledged")), b"1")
        self.wait_for_log(victim, "votes again")
        leader.kill()
        wait_until("its vote to count", lambda: witness.put("a", b"1"))

    def test_a_voter_that_was_rolled_back_to_before_it_joined_rejoins(self):
        cluster = self.cluster(2)
        victim = self.add_server(cluster)
        joining = victim.args
        victim.args = [arg for arg in joining if not arg.startswith("-retry-join")]
        victim.start()
        wait_until("its ID", pathlib.Path(victim.data, "node").exists)
        victim.kill()
        image = shutil.copytree(victim.data, os.path.join(self.directory, "image"))
        victim.args = joining
        victim.start()
        cluster.wait_for_voters(list(cluster))
        self.assertTrue(victim.put("k", b"1"))
        victim.kill()
        shutil.rmtree(victim.data)
        shutil.move(image, victim.data)
        victim.start()
        self.assertEqual(wait_until("the write", lambda: victim.get("k")), b"1")
        cluster.wait_for_voters(list(cluster))
        self.assertIn("a voter has no log", cluster[0].log() + cluster[1].log())
        cluster[0].kill()
        wait_until("its vote to count", lambda: victim.put("k", b"2"))

    def test_two_servers_that_were_rolled_back_wait_for_a_member_that_they_forgot(self):
        cluster = self.cluster(3)
        cluster.wait_for_voters(list(cluster))
        witness, *victims = cluster
        for victim in victims:
            self.snapshot_of(victim, victim.data + ".image")
        newcomer = self.add_server(cluster).start()
        cluster.wait_for_voters(list(cluster))
        self.assertTrue(witness.put("k", b"1"))
        cluster.wait_until_caught_up()
        time.sleep(2)  # for a ping to reach the witness
        for server in (newcomer, *victims):
            server.kill()
        wait_until("the loss of the leader", lambda: witness.api.leader() is None)
        for victim in victims:
            shutil.rmtree(victim.data)
            shutil.move(victim.data + ".image", victim.data)
            victim.start()
            self.wait_for_log(victim, "disk has gone back")
        # The newcomer may hold entries that nobody else has.
        self.assertEqual(witness.api.request("PUT", "/v1/kv/a", b"1").status, 500)
        newcomer.start()
        self.assertEqual(wait_until("the write", lambda: victims[0].get("k")), b"1")

    def test_a_restarted_peer_recognises_a_rollback(self):
        cluster = self.cluster(3)
        cluster.wait_for_voters(list(cluster))
        leader = cluster.wait_for_leader()
        witness, victim = (server for server in cluster if server is not leader)
        image = os.path.join(self.directory, "image")
        self.snapshot_of(victim, image)
        saved = pathlib.Path(witness.data, "witnessed")
        wait_until("the periodic save", saved.exists)
        self.assertTrue(leader.put("known", b"1"))
        time.sleep(2)  # for a ping to reach the witness
        witness.stop()
        # Only the leader and the victim have this write.
        self.assertTrue(leader.put("acknowledged", b"1"))
        leader.kill()
        victim.kill()
        shutil.rmtree(victim.data)
        shutil.move(image, victim.data)
        other_cluster = "0000000000000001 0000000000000002 9 9\n"
        saved.write_text(f"damaged\n{other_cluster}{saved.read_text()}")
        witness.start()
        victim.start()
        self.wait_for_log(witness, "ignoring a damaged line")
        self.wait_for_log(victim, "disk has gone back")
        self.assertEqual(witness.api.request("PUT", "/v1/kv/a", b"1").status, 500)
        # A forced recovery gives up the write, and must not keep the victim from voting.
        witness.stop()
        victim.stop()
        self.recover_together(witness, victim)

    def test_a_rolled_back_server_can_lead_a_forced_recovery(self):
        cluster = self.cluster(3)
        cluster.wait_for_voters(list(cluster))
        leader = cluster.wait_for_leader()
        witness, victim = (server for server in cluster if server is not leader)
        cluster.wait_until_caught_up()
        time.sleep(2)  # for a ping to reach the witness
        witness.stop()
        self.assertTrue(leader.put("newer", b"1"))
        leader.kill()
        victim.stop()
        # The witness has heard of entries that neither of the two has.
        saved = pathlib.Path(witness.data, "witnessed")
        lines = [line.rsplit(" ", 1)[0] + " 1000\n" for line in saved.read_text().splitlines()]
        saved.write_text("".join(lines))
        self.recover_together(witness, victim)
        self.wait_for_log(victim, "disk has gone back")
        self.assertEqual(witness.get("newer"), b"1")
        reports = victim.log().count("raft: this server's disk has gone back")
        victim.stop()
        victim.start()
        wait_until("a write", lambda: victim.put("b", b"1"))
        self.assertEqual(victim.log().count("raft: this server's disk has gone back"), reports)

    def test_a_watcher_behind_an_agent_sees_that_all_servers_were_rolled_back(self):
        cluster = self.cluster(1)
        server, agent = cluster[0], self.agent(cluster)
        wait_until("a write", lambda: agent.put("k", b"old"))
        image = os.path.join(self.directory, "image")
        self.snapshot_of(server, image)
        self.assertTrue(agent.put("k", b"lost"))
        index = agent.api.request("GET", "/v1/kv/k").headers["X-Consul-Index"]
        with ThreadPoolExecutor(1) as pool:
            watch = pool.submit(agent.api.request, "GET", f"/v1/kv/k?raw&index={index}&wait=25s")
            time.sleep(1)
            server.signal(signal.SIGKILL)
            server.wait_exit()
            shutil.rmtree(server.data)
            os.rename(image, server.data)
            server.start()
            self.assertNotEqual(watch.result(15).body, b"lost")


if __name__ == "__main__":
    unittest.main()
