"""The tests inside github.com/hashicorp/consul/api: each starts `consul agent` with a configuration of its own,
and that is Konsul."""

import json
import os
import re
import shutil
import unittest

from clients import PACKAGES, ClientTest
from harness import BIN
from secured import Authority

MODULE = "github.com/hashicorp/consul/api@v1.35.0"
TESTS = ("ACL|Agent|AuthMethod|Catalog|Client|ConfigEntr|Connect|Coordinate|DiscoveryChain|Event|Headers|"
         "Health|KV|Lock|Operator|Options|Peering|PreparedQuery|Semaphore|Session|"
         "Snapshot|Status|Token|Txn|Unix")
# Of what Konsul has not, or has in another way (docs/reference/compatibility.md).
MISSING = {
    "the test_state hook of Consul's CA": "ConnectCAConfig_get_set",
    "other datacenters": "MembersOpts",
    "peering on the gRPC port": "GenerateToken_ExternalAddresses",
    "IDs of nodes that others choose": "CatalogNodes$|LeaderTransfer|RemovePeer|AutopilotState",
    "services with several ports": "MultiPort",
    "hashes and names of Consul's own making": "AgentService$|AgentMetrics|ClientTxn$",
    "files that the module lacks": "TLSOptions",
}


class ConsulApi(ClientTest):
    def test_its_own_tests(self):
        env = {**os.environ, "GOFLAGS": "-mod=mod", "GOCACHE": os.path.join(PACKAGES, "go-cache")}
        code, output = self.client(["go", "mod", "download", "-json", MODULE], env=env)
        if code != 0:
            self.skipTest(f"{MODULE} cannot be had here: {output[-200:]}")
        source = os.path.join(self.directory, "api")
        shutil.copytree(json.loads(output)["Dir"], source, copy_function=shutil.copyfile)
        for folder, _, _ in os.walk(source):
            os.chmod(folder, 0o755)
        # The module lacks the certificates that some peering tests load.
        authority, certificates = Authority(self.directory), f"{self.directory}/test/client_certs"
        os.makedirs(certificates)
        shutil.copy(authority.file, f"{certificates}/rootca.crt")
        for role in "server", "client":
            pair = authority.issue(role)
            shutil.copy(pair.cert, f"{certificates}/{role}.crt")
            shutil.copy(pair.key, f"{certificates}/{role}.key")
        path = os.path.join(self.directory, "path")
        os.mkdir(path)
        os.symlink(os.path.realpath(f"{BIN}/konsul"), f"{path}/consul")
        code, output = self.client(
            ["go", "test", "-v", "-parallel=8", f"-run={TESTS}", f"-skip={'|'.join(MISSING.values())}", "."],
            cwd=source, env={**env, "PATH": f"{path}:{os.environ['PATH']}", "TMPDIR": self.directory})
        failed = re.findall(r"^--- FAIL: (\w+)", output, re.M)
        self.assertEqual((code, failed), (0, []), output[-4000:])
        self.assertGreater(len(re.findall(r"^--- PASS", output, re.M)), 140)


if __name__ == "__main__":
    unittest.main()
