"""The main path of `konsulctl connect proxy`. More is in test_proxy_traffic.py."""

import socket
import unittest

from sidecars import SidecarTest, call, greeting


class Proxy(SidecarTest):
    def test_allow_deny_and_outage(self) -> None:
        server = self.secured()
        agent = self.secured_agent({"tokens": {"agent": self.root.secret}})
        web, db = (self.identity(self.root, agent, name) for name in ("web", "db"))
        inbound = self.sidecar(db, "db")
        _, upstream = self.register(web, "web", upstreams=[{"DestinationName": "db"}])
        outbound = self.proxy(web, "-sidecar-for", "web")
        self.intend(self.root, "web", "db", "allow")
        self.wait_for(upstream, "db")

        half = self.connect(upstream)
        half.sendall(b"echo ")
        half.shutdown(socket.SHUT_WR)
        with half.makefile("rb") as received:
            self.assertEqual(received.read(), b"db\necho end")

        kept = self.connect(upstream)
        self.assertEqual(greeting(kept), "db")
        self.intend(self.root, "web", "db", "deny")
        self.assertEqual(greeting(kept), "")
        self.assertEqual(call(upstream), "")
        inbound.wait_for_log("web => db is denied by the intention web => db")
        self.root.call("DELETE", "/v1/config/service-intentions/db")
        self.intend(self.root, "*", "db", "allow")
        self.wait_for(upstream, "db")

        server.kill()
        self.assertEqual({call(upstream) for _ in range(50)}, {"db"})
        server.start()
        self.servers.wait_for_leader()
        self.intend(self.root, "other", "db", "allow")
        self.wait_for(upstream, "")
        inbound.wait_for_log("web => db is denied by default")

        stolen = web.ctl("connect", "proxy", "-proxy-id", "db-sidecar-proxy")
        self.assertEqual(stolen.returncode, 1)
        self.assertIn("needs service:write", stolen.stderr)
        outbound.process.terminate()
        self.assertEqual(outbound.process.wait(), 0)


if __name__ == "__main__":
    unittest.main()
