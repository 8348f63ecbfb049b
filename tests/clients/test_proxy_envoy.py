"""The built-in proxy with the real Envoy as its peer and as its mesh gateway."""

import shutil
import unittest

import clients  # noqa: F401  (it extends the path)
from acl_support import Client
from federated import FederationTest
from harness import BIN, wait_until
from sidecars import SidecarTest, greeting

PORTS = {"grpc": 8502}


@unittest.skipUnless(shutil.which("envoy"), "envoy is not on PATH")
class WithEnvoy(SidecarTest, FederationTest):
    def envoy(self, client: Client, proxy_id: str) -> None:
        host, port = self.address(client)
        self.launch(client, f"{BIN}/konsulctl", "connect", "envoy", f"-proxy-id={proxy_id}",
                    f"-grpc-addr={host}:{PORTS['grpc']}", f"-admin-bind={host}:{port}",
                    "--", "--concurrency", "1")

    def test_both_directions_through_a_rotation_and_a_deny(self) -> None:
        dc = self.datacenter("dc1", ports=PORTS)
        _, to_envoy = self.register(dc, "ours", upstreams=[{"DestinationName": "envoy"}])
        _, to_ours = self.register(dc, "envoy", upstreams=[{"DestinationName": "ours"}])
        proxy = self.proxy(dc, "-sidecar-for", "ours")
        self.envoy(dc, "envoy-sidecar-proxy")
        paths = ((to_envoy, "envoy"), (to_ours, "ours"))
        for path in paths:
            self.wait_for(*path)
        self.rotate(dc, 384)
        proxy.wait_for_log("loaded certificate", 2)
        for path in paths:
            self.wait_for(*path)
        self.intend(dc, "*", "*", "deny")
        self.wait_for(to_ours, "")

        def echoes() -> bool:  # Envoy evaluates intentions when the client first sends
            with self.connect(to_envoy) as connection:
                greeting(connection)
                connection.sendall(b"echo\n")
                return greeting(connection) == "echo"
        wait_until("Envoy to deny", lambda: not echoes())

    def test_through_the_gateways_of_both_datacenters(self) -> None:
        one, two = self.federation(primary_datacenter="dc1", ports=PORTS)
        for each in (one, two):
            host, port = self.address(each)
            each.put("/v1/agent/service/register",
                     {"Kind": "mesh-gateway", "Name": "gateway", "Address": host, "Port": port})
            self.envoy(each, "gateway")
        # Only the gateway of dc2 knows a working address.
        self.sidecar(two, "db", TaggedAddresses={"wan": {"Address": two.node.host, "Port": 1}})
        _, upstream = self.register(one, "web", upstreams=[
            {"DestinationName": "db", "Datacenter": "dc2", "MeshGateway": {"Mode": "local"}}])
        self.proxy(one, "-sidecar-for", "web")
        self.wait_for(upstream, "db")


if __name__ == "__main__":
    unittest.main()
