"""The default size of `make bench ARGS=agents` fits a real server's descriptor limit."""

import resource
import unittest

import fleet
from harness import ClusterTest, wait_until

DESCRIPTORS = 8192  # enough for the server to keep its whole reserve


class DefaultSize(ClusterTest):
    def test_the_server_accepts_it(self) -> None:
        server = self.single(f"-max-agents={fleet.most_agents(DESCRIPTORS)}", start=False)
        server.start(preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (DESCRIPTORS,) * 2))
        wait_until("a leader", lambda: not server.alive() or server.api.leader())
        self.assertTrue(server.alive(), server.log())


if __name__ == "__main__":
    unittest.main()
