"""A listener that makes the real Envoy reject a whole response does not hold back intentions."""

import json
import unittest

from envoy_support import PORTS, EnvoyTest

# isort: split
from harness import wait_until

# It fails Envoy's validation, which comes before any resource of the response is applied.
INVALID = {"name": "invalid", "address": {"socket_address": {"address": "127.0.0.1", "port_value": 70000}}}


class Rejections(EnvoyTest):
    def check(self, *flags: str) -> None:
        mesh = self.mesh(self.datacenter("dc1", ports=PORTS))
        db = self.service(mesh, "db", flags=flags)
        web = self.service(mesh, "web", upstreams=("db",), flags=flags)
        self.faulty.append(db)
        self.reaches("db", web.upstream)
        mesh.register_with_sidecar("db", upstreams=(
            {"DestinationName": "cache", "Config": {"envoy_listener_json": json.dumps(INVALID)}},))
        wait_until("the rejection", lambda: "65535" in str(mesh.agent.get("/v1/connect/rejections")))
        rejected = db.stats("lds.update_rejected")
        self.assertTrue(rejected)
        mesh.intentions("db", web="deny")
        self.gets(None, web.upstream)
        mesh.intentions("db", web="allow")
        self.reaches("db", web.upstream)
        self.assertEqual(db.stats("lds.update_rejected"), rejected)
        mesh.register_with_sidecar("db")
        wait_until("the recovery", lambda: not mesh.agent.get("/v1/connect/rejections"))

    def test_delta(self) -> None:
        self.check()

    def test_state_of_the_world(self) -> None:
        self.check("-xds-protocol=sotw")


if __name__ == "__main__":
    unittest.main()
