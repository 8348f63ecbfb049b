"""Cluster peering between two independent clusters with TLS and ACLs, through konsulctl."""

import functools
import json
import pathlib
import unittest

from federated import FederationTest, acls
from harness import Cluster, Server, wait_until
from secured import DENY, VERIFY, Authority, Client, SecuredTest, configure


class Peering(SecuredTest):
    def independent(self, name: str, size: int) -> Cluster:
        """With its own CA and management token, but the same datacenter and node names as the other."""
        home = pathlib.Path(self.directory, name)
        home.mkdir()
        authority, cluster = Authority(home), Cluster(str(home), size)
        for server in cluster:
            self.tokens[server.host] = name
            files = authority.files(authority.issue("server", server.host))
            configure(self.adopt(server), tls={"defaults": files, "internal_rpc": VERIFY},
                      acl={**DENY, "tokens": {"initial_management": name, "agent": name}})
        cluster.start()
        wait_until("ACLs", lambda: self.admin(cluster[0]).put("ready", b"1"))
        return cluster

    def admin(self, node: Server) -> Client:
        client: Client = self.api(node, token=self.tokens[node.host])
        return client

    def ctl(self, node: Server, line: str, code: int = 0) -> str:
        done = node.ctl(*line.split(), f"-token={self.tokens[node.host]}")
        self.assertEqual(done.returncode, code, done)
        return str(done.stderr if code else done.stdout)

    def register(self, node: Server, service: str, port: int) -> None:
        wait_until("a registration", lambda: self.admin(node).call("PUT", "/v1/catalog/register", {
            "Node": "host", "Address": "192.0.2.1", "Service": {"Service": service, "Port": port}}))

    def wait_for_ports(self, node: Server, peer: str, ports: list[int]) -> None:
        api = self.admin(node)
        wait_until(f"{peer}'s web to have the ports {ports}", lambda: ports == [
            each["Service"]["Port"] for each in api.call("GET", f"/v1/health/service/web?peer={peer}")])

    def test_from_the_token_to_the_deletion(self) -> None:
        self.tokens: dict[str, str] = {}
        west, cluster = self.independent("west", 1)[0], self.independent("east", 3)
        leader = cluster.wait_for_leader()
        east = next(server for server in cluster if server is not leader)
        token = self.ctl(west, "peering generate-token -name=east -meta=env=test")
        file = pathlib.Path(self.directory, "token")
        file.write_text(token.strip() + "\r\n")
        establish = f"peering establish -name=west -peering-token=@{file}"
        self.assertIn("itself", self.ctl(west, establish, 1))
        self.ctl(east, establish)
        self.assertIn("already used", self.ctl(east, establish, 1))

        for node, peer, port in (west, "east", 1), (east, "west", 2):
            self.register(node, "web", port)
            self.register(node, "db", port)
            for consumers in "third", f"{peer},third":
                self.ctl(node, f"services export -name=web -consumer-peers={consumers}")
        self.wait_for_ports(east, "west", [1])
        self.wait_for_ports(west, "east", [2])
        self.assertEqual(self.ctl(east, "catalog services -peer=west"), "web\n")
        for path, selector in (("health", "Node.PeerName"), ("health", "Service.PeerName"),
                               ("health", "Checks.PeerName"), ("catalog", "PeerName")):
            target = f"/v1/{path}/service/web?peer=west&filter={selector}"
            found = [len(self.admin(east).call("GET", target + test)) for test in ("==west", "!=west")]
            self.assertEqual(found, [1, 0], target)
        self.assertEqual(self.ctl(west, "peering exported-services -name=east"), "web\n")
        self.assertRegex(self.ctl(west, "services exported-services"), r"\nweb +east, third\n$")
        self.assertRegex(self.ctl(west, "peering list"), r"east +ACTIVE +1 +1 +env=test")
        self.assertEqual(self.api(east).call("GET", "/v1/health/service/web?peer=west"), [])

        self.admin(west).call("PUT", "/v1/connect/ca/configuration", {
            "Provider": "consul", "Config": {"PrivateKeyType": "ec", "PrivateKeyBits": 384}})
        wait_until("the new root", lambda: len(
            json.loads(self.ctl(east, "peering read -name=west -format=json"))["PeerCAPems"]) == 2)

        snapshot = pathlib.Path(self.directory, "snapshot")
        self.ctl(west, f"snapshot save {snapshot}")
        leader.kill()
        west.kill()
        west.start()
        self.register(west, "web", 3)
        self.wait_for_ports(east, "west", [3])
        self.assertEqual(self.admin(west).request("PUT", "/v1/snapshot", snapshot.read_bytes()).status, 200)
        self.wait_for_ports(east, "west", [1])
        self.wait_for_ports(west, "east", [2])

        self.assertIn("not found", self.ctl(west, "peering delete -name=eats", 1))
        self.ctl(west, "peering delete -name=east")
        self.wait_for_ports(east, "west", [])
        self.assertRegex(self.ctl(east, "peering read -name=west"), "State: +TERMINATED")

    def test_a_disabled_server_neither_dials_nor_accepts(self) -> None:
        acceptor, dialer = self.single(), self.single()
        self.tokens = {acceptor.host: "", dialer.host: ""}
        token = self.ctl(acceptor, "peering generate-token -name=other")
        self.ctl(dialer, f"peering establish -name=other -peering-token={token}")
        for node, other in (acceptor, dialer), (dialer, acceptor):
            wait_until("the trust bundle", functools.partial(self.api(node).call, "GET", "/v1/mesh/peers"))
            node.stop()
            self.start_single(node, ["-hcl=peering { enabled = false }"])
            self.assertIn("must be enabled", self.ctl(node, "peering generate-token -name=new", 1))
            self.assertIn("disabled", self.ctl(node, "catalog services -peer=other", 1))
            self.assertEqual(self.api(node).call("GET", "/v1/mesh/peers"), [])
            self.wait_for_peering(other, "disabled there" if node is acceptor else "FAILING")
            node.stop()
            self.start_single(node)
            self.wait_for_peering(other, "ACTIVE")

    def wait_for_peering(self, node: Server, text: str) -> None:
        wait_until(text, lambda: text in self.ctl(node, "peering read -name=other"))


class Misspelt(FederationTest):
    def test_only_a_token_that_reads_peerings_learns_that_one_is_missing(self) -> None:
        admin = self.datacenter("dc1", **acls())
        admin.call("POST", "/v1/peering/token", {"PeerName": "east"})
        reader = admin.via(secret=admin.token('service "web" { policy = "read" }')["SecretID"])
        for client, peer, warns in (admin, "eats", True), (admin, "east", False), (reader, "eats", False):
            for fields in ({"Kind": "service-resolver", "Failover": {"*": {"Targets": [{"Peer": peer}]}}},
                           {"Kind": "service-intentions",
                            "Sources": [{"Name": "api", "Peer": peer, "Action": "deny"}]}):
                admin.put("/v1/config", {"Name": "web", **fields})
                reply = client.request("GET", f"/v1/config/{fields['Kind']}/web")
                self.assertEqual(reply.status, 200, reply.body)
                self.assertEqual(f'Peer "{peer}"' in reply.headers.get("Konsul-Warning", ""), warns, fields)


class Standby(FederationTest):
    def test_its_peering_outlasts_the_promotion(self) -> None:
        primary, standby = self.federation(**acls())
        other = self.datacenter("dc3")
        primary.ctl("dr", "setup", "-standby=dc2").check_returncode()
        standby.wait_for_stream("dr")
        for ours, name in (primary, "one"), (standby, "two"):
            token = ours.call("POST", "/v1/peering/token", {"PeerName": "other"})
            other.call("POST", "/v1/peering/establish", {"PeerName": name, **token})
        for each, peer in (primary, "other"), (other, "two"):
            each.put("/v1/config", {"Kind": "exported-services", "Name": "default",
                                    "Services": [{"Name": "web", "Consumers": [{"Peer": peer}]}]})

        def exchange(address: str) -> None:
            for each in standby, other:
                each.register("host", address, "web")
            wait_until("both imports", lambda: [address, address] == [
                row["Address"] for each, peer in ((standby, "other"), (other, "two"))
                for row in each.get(f"/v1/catalog/service/web?peer={peer}")])

        exchange("192.0.2.1")
        self.assertEqual(other.get("/v1/catalog/service/web?peer=one"), [])
        primary.kill()
        standby.ctl("dr", "promote", "-force", "-yes").check_returncode()
        exchange("192.0.2.2")


if __name__ == "__main__":
    unittest.main()
