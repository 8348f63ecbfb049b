"""Servers and whole datacenters leave a federation while it is in use."""

import concurrent.futures
import threading
import unittest

from federated import LEFT, FederationTest
from harness import Api, wait_until


class Leaving(FederationTest):
    def test_no_remote_write_fails_and_the_datacenter_disappears(self):
        one, two = self.federation(sizes=(1, 3))
        agent = self.client_agent(one)
        wait_until("all servers, as a client agent lists them", lambda: len(agent.members()) == 4)
        self.assertEqual(len(agent.request("GET", "/v1/kv/a?dc=dc2").headers.get_all("X-Request-Id")), 1)
        done = threading.Event()

        def write():
            api, statuses = Api(one.node.host), []
            while not done.wait(0.01):
                statuses.append(api.request("PUT", "/v1/kv/a?dc=dc2", b"1").status)
            api.close()
            return statuses

        with concurrent.futures.ThreadPoolExecutor() as pool:
            statuses = pool.submit(write)
            try:
                for server in two.servers[1:]:
                    self.succeeds(two.via(server), "leave")
                    name = f"{server.name}.dc2"
                    wait_until(f"{name} to have left", lambda name=name: one.members()[name] == LEFT)
            finally:
                done.set()
        self.assertEqual(set(statuses.result()), {200})
        self.succeeds(two, "leave")
        wait_until("dc2 to disappear", lambda: one.get("/v1/catalog/datacenters") == ["dc1"])

    def test_lock_gives_up_where_it_can_never_hold(self):
        one, _ = self.federation()
        self.succeeds(one, "replication", "kv", "add", "-mode=shared", "-datacenters=dc1,dc2", "flags/")
        one.session()
        refused = one.ctl("lock", "flags/a", "true")
        self.assertEqual(refused.returncode, 1, refused.stderr)
        self.assertIn("shared between datacenters", refused.stderr)


if __name__ == "__main__":
    unittest.main()
