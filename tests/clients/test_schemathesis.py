"""Schemathesis against docs/reference/openapi.yaml and a real server with ACLs.

Generated checks and joins name arbitrary hosts, so the test moves into a network namespace that has
only loopback.
"""

import json
import os
import pathlib
import re
import shutil
import sys
import unittest

from clients import HERE, ClientTest
from harness import quietly, wait_until
from secured import DENY, MANAGEMENT, Secured, configure

SPEC = pathlib.Path(HERE, "../../docs/reference/openapi.yaml").resolve()
SETTINGS = pathlib.Path(HERE, "schemathesis.toml")
HOOKS = """import schemathesis
schemathesis.serializer.alias("application/x-gzip", "application/octet-stream")
"""


@unittest.skipUnless(shutil.which("schemathesis"), "needs schemathesis")
class Schemathesis(Secured, ClientTest):
    def setUp(self):
        super().setUp()
        self.server = configure(self.single(start=False), acl=DENY)
        self.start_single(self.server)
        self.admin = self.api(self.server, token=MANAGEMENT)
        wait_until("ACLs", lambda: quietly(lambda: self.admin.call("GET", "/v1/acl/token/self")))

    def run_schemathesis(self, *args, settings="", spec=SPEC):
        home = pathlib.Path(self.directory)
        (home / "settings.toml").write_text(SETTINGS.read_text() + settings)
        (home / "hooks.py").write_text(HOOKS)
        return self.client(
            ["schemathesis", "--config-file=settings.toml", "run", spec, "--no-color",
             f"--url=http://{self.server.http_address()}", f"--header=X-Consul-Token: {MANAGEMENT}", *args],
            cwd=home, env={**os.environ, "SCHEMATHESIS_HOOKS": "hooks"}, timeout=350)

    def passes(self, operations_min, *args, **kwargs):
        code, output = self.run_schemathesis(*args, **kwargs)
        self.assertEqual(code, 0, output)
        self.assertGreaterEqual(int(re.search(r"Tested: (\d+)", output)[1]), operations_min, output)
        print(re.search(r"\d+ generated.*", output)[0])
        self.admin.close()  # on a busy machine, the run outlasts the server's idle timeout
        self.assertEqual(self.admin.request("GET", "/v1/status/leader").json(), self.server.rpc_address())

    def populate(self):
        """Creates one object of most kinds; returns settings that put their names into paths."""
        call = self.admin.call
        call("PUT", "/v1/history/rules?prefix=web", {})
        call("PUT", "/v1/agent/service/register", {
            "Name": "web", "Port": 80, "Tags": ["a"], "Meta": {"k": "v"}, "Connect": {"SidecarService": {}},
            "Check": {"CheckID": "web", "TTL": "10m", "Status": "passing"}})
        wait_until("the service", lambda: call("GET", "/v1/catalog/connect/web"))
        session = call("PUT", "/v1/session/create", {"TTL": "10m"})["ID"]
        call("PUT", f"/v1/kv/web?flags={2**64 - 1}&acquire={session}", "value")
        call("PUT", "/v1/event/fire/web", "payload")
        query = call("POST", "/v1/query", {"Name": "web", "Service": {"Service": "web"}})["ID"]
        call("PUT", "/v1/config", {"Kind": "service-defaults", "Name": "web", "Protocol": "http"})
        call("PUT", "/v1/namespace", {"Name": "web"})
        intention = call("POST", "/v1/connect/intentions",
                         {"SourceName": "web", "DestinationName": "web", "Action": "allow"})["ID"]
        token = self.admin.create_token("web", 'service "web" { policy = "write" }')
        role = call("PUT", "/v1/acl/role", {"Name": "web", "ServiceIdentities": [{"ServiceName": "web"}]})
        everywhere = {f"path.{name}": "web" for name in ("key", "service", "name", "id")}
        everywhere |= {"path.node": self.server.name, "path.entry": "service-defaults/web",
                       "path.query": query, "query.source": "web", "query.destination": "web"}
        ids = {"sessionInfo": session, "intentionRead": intention, "aclRoleRead": role["ID"],
               "(acl|quota)TokenRead": token["AccessorID"], "aclPolicyRead": token["Policies"][0]["ID"]}
        rules = [(f"^{name}$", {**everywhere, "path.id": value}) for name, value in ids.items()]
        return "".join(
            f'\n[[operations]]\ninclude-operation-id-regex = "{pattern}"\n[operations.parameters]\n'
            + "".join(f'"{name}" = {json.dumps(value)}\n' for name, value in values.items())
            for pattern, values in [*rules, (".", everywhere)])

    def test_generated_requests(self):
        self.passes(255, "--phases=examples,fuzzing")

    def test_reads_of_existing_objects(self):
        self.passes(130, "--phases=fuzzing", "--mode=positive", "--include-method=GET",
                    settings=self.populate())

    def test_a_wrong_schema_is_noticed(self):
        wrong = pathlib.Path(self.directory, "wrong.yaml")
        wrong.write_text(SPEC.read_text().replace("Flags: {type: integer", "Flags: {type: string"))
        code, output = self.run_schemathesis(
            "--phases=fuzzing", "--mode=positive", "--include-operation-id=kvGet",
            settings=self.populate(), spec=wrong)
        self.assertEqual(code, 1, output)
        self.assertIn("Response violates schema", output)


if __name__ == "__main__":
    if "KONSUL_ISOLATED" not in os.environ:
        os.environ["KONSUL_ISOLATED"] = "1"
        os.execvp("unshare", ["unshare", "-n" if os.geteuid() == 0 else "-rn", "sh", "-c",
                              'ip link set lo up && exec "$@"', "-", sys.executable, *sys.argv])
    unittest.main()
