"""What operators do to servers: replace them, scale down, lose a zone, recover with peers.json."""

import json
import os
import pathlib
import signal
import unittest

from harness import Server, fresh_subnet, wait_until
from secured import SecuredTest, Writer, context, read
from test_secure import file_of


def voters(api):
    return {peer["Node"] for peer in api.configuration() if peer["Voter"]}


class Replacement(SecuredTest):
    def test_a_secure_cluster_is_replaced_twice_under_writes(self):
        subnet, servers = fresh_subnet(), []

        def start(*flags):
            name, host = f"s{len(servers) + 1}", f"{subnet}.{len(servers) + 1}"
            home = os.path.join(self.directory, name)
            servers.append(self.adopt(Server(name, host, home, [
                f"-node={name}", f"-bind={host}", f"-client={host}", f"-data-dir={home}/data",
                "-raft-multiplier=5", *flags])).start())
            wait_until("the join token", lambda: os.path.exists(file_of(servers[0], "server-join.token")))

        def admin(host):
            return self.api(Server("", host, self.directory, []), context(file_of(servers[0], "ca.pem")),
                            read(file_of(servers[0], "management.token")).strip())

        def add():
            # An autoscaling group has one launch template, with the token of the first server.
            start(f"-join-token={file_of(servers[0], 'server-join.token')}",
                  *(f"-retry-join={subnet}.{number}" for number in range(1, 10)))
            api = admin(servers[-1].host)
            wait_until(f"{servers[-1].name} to vote", lambda: servers[-1].name in voters(api))

        start("-secure")
        add()
        add()
        writer = Writer(self, "load", [admin(f"{subnet}.{number}") for number in range(1, 10)])
        for old in range(6):
            add()
            servers[old].signal(signal.SIGTERM if old < 3 else signal.SIGKILL)
        writer.wait_for_progress()
        writer.stop()
        last = admin(servers[-1].host)
        wait_until("three voters", lambda: voters(last) == {"s7", "s8", "s9"})
        self.assertLessEqual(writer.acknowledged.items(), last.tree("load/").items())

    def test_half_of_the_servers_stop_at_once(self):
        cluster = self.cluster(3)
        old, new = list(cluster), [self.add_server(cluster).start() for _ in range(3)]
        cluster.wait_for_voters(old + new)
        wait_until("the feature level", lambda: all(
            each.api.metrics()["konsul_feature_level"] >= 9 for each in old))
        for server in old:
            server.signal(signal.SIGTERM)
        self.assertEqual([server.wait_exit() for server in old], [0, 0, 0])
        wait_until("a write", lambda: new[0].put("a", b"1"))
        self.assertEqual(voters(new[0].api), {server.name for server in new})

    def test_zones_are_lost_one_after_the_other(self):
        cluster = self.cluster(6, ['-hcl=autopilot { redundancy_zone_tag = "zone" }'], start=False)
        zones = {server.name: "abc"[number % 3] for number, server in enumerate(cluster)}
        for server in cluster:
            server.args.append(f"-node-meta=zone:{zones[server.name]}")
        api = cluster.start()[0].api

        def voting():
            return "".join(sorted(zones[name] for name in voters(api)))

        wait_until("one voter per zone", lambda: voting() == "abc")
        state = api.request("GET", "/v1/operator/autopilot/state").json()
        self.assertEqual({name: (len(zone["Servers"]), len(zone["Voters"]))
                          for name, zone in state["RedundancyZones"].items()}, dict.fromkeys("abc", (2, 1)))
        cluster[2].kill()
        cluster[5].kill()
        wait_until("a standby to vote", lambda: voting() in ("aab", "abb"))
        cluster[2].start()
        wait_until("the zone to vote again", lambda: voting() == "abc")
        cluster[1].kill()
        cluster[4].kill()
        wait_until("a standby to vote", lambda: voting() == "aac")
        wait_until("a write", lambda: api.put("a", b"1"))

    def test_a_read_replica_serves_without_voting(self):
        cluster = self.cluster(1)
        replica = self.add_server(cluster).start(["-read-replica"])
        cluster.wait_until_caught_up()
        voter = self.add_server(cluster).start()
        wait_until("the later server to vote", lambda: voter.name in voters(cluster[0].api))
        self.assertNotIn(replica.name, voters(cluster[0].api))
        state = cluster[0].api.request("GET", "/v1/operator/autopilot/state").json()
        self.assertEqual([state["Servers"][each]["Name"] for each in state["ReadReplicas"]], [replica.name])
        replica.stop()
        replica.start()
        cluster.wait_for_voters(list(cluster))
        replica.stop()
        replica.start(["-non-voting-server"])
        wait_until("its demotion", lambda: replica.name not in voters(cluster[0].api))

    def write_peers(self, server, listed):
        file = pathlib.Path(server.data, "raft/peers.json")
        file.parent.mkdir(exist_ok=True)
        file.write_text(json.dumps(listed))
        return file

    def test_peers_json_keeps_the_most_recent_log(self):
        cluster = self.cluster(5)
        cluster.wait_for_voters(list(cluster))
        behind, ahead = cluster[0], cluster[1]
        behind.kill()
        wait_until("a write", lambda: ahead.put("late", b"1"))
        cluster.wait_until_caught_up()
        for server in cluster.servers[1:]:
            server.kill()
        listed = [{"address": each.rpc_address(), "non_voter": False} for each in (behind, ahead)]
        files = [self.write_peers(each, listed) for each in (behind, ahead)]
        behind.start()
        self.wait_for_log(behind, ["no cluster leader", "quorum needs 3 of 5", ahead.rpc_address()])
        self.wait_for_log(behind, f"waiting for {ahead.rpc_address()}")
        ahead.start()
        cluster.wait_for_voters([behind, ahead])
        self.assertEqual(wait_until("the last write", lambda: behind.get("late")), b"1")
        wait_until("the files to be deleted", lambda: not any(file.exists() for file in files))

    def test_a_forgotten_or_invalid_peers_json_splits_nothing(self):
        cluster = self.cluster(3)
        cluster.wait_for_voters(list(cluster))
        server = cluster[0]
        server.stop()
        for listed, reason in (([], "no voter"), ([{"adress": "a"}], "adress"), (["a:1", "a:1"], "twice")):
            self.write_peers(server, listed)
            self.assertRegex(self.refused_start(server), f"peers.json.*{reason}")
        file = self.write_peers(server, [server.rpc_address()])
        server.start()
        wait_until("the file to be deleted", lambda: not file.exists())
        cluster.wait_for_voters(list(cluster))


if __name__ == "__main__":
    unittest.main()
