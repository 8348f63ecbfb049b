"""The tests in py-consul's source package, with Konsul in place of Consul."""

import os
import re
import shutil
import unittest

from clients import HERE, PACKAGES, ClientTest, counted
from harness import BIN

VERSION = "1.8.0"
# Tests that need what Konsul lacks or does differently (docs/reference/compatibility.md).
MISSING = {
    "the index of the Raft configuration": "test_operator",
    "an empty keyring": "test_keyring_without_encryption_errors",
    "the build tag": "test_agent_members",
    "403 for a missing policy": "test_acl_policy_delete",
    "the case of template variables": "test_acl_token_create_templated",
}


class PyConsul(ClientTest):
    @unittest.skipUnless(shutil.which("pytest-python"), "pytest-python is not on PATH")
    def test_its_own_tests(self):
        archive = os.path.join(PACKAGES, f"py_consul-{VERSION}.tar.gz")
        self.fetch(archive, ["pytest-python", "-m", "pip", "download", "--no-deps", "--no-binary=py-consul",
                             "-d", PACKAGES, f"py-consul=={VERSION}"])
        shutil.unpack_archive(archive, self.directory)
        source = os.path.join(self.directory, f"py_consul-{VERSION}")
        shutil.copy(os.path.join(HERE, "py_consul_fixtures.py"), os.path.join(source, "conftest.py"))
        _, output = self.client(
            ["unshare", "-rn", "sh", "-c",
             "ip link set lo up; pytest-python -m pytest -o addopts= -v --tb=short"],
            cwd=source, env={**os.environ, "KONSUL_PROGRAM": os.path.abspath(f"{BIN}/konsul")}, timeout=500)
        failed = set(re.findall(r"^(?:FAILED|ERROR) \S+::(\w+)", output, re.M))
        self.assertEqual(failed, set(" ".join(MISSING.values()).split()), output)
        self.assertGreater(counted(" PASSED ", output), 150)


if __name__ == "__main__":
    unittest.main()
