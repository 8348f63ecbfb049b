"""Clients that openapi-python-client and oapi-codegen generate from the whole specification.

The programs in generated/ run one step each against a server with ACLs and print what their client
parsed. The tests verify the effect with plain HTTP.
"""

import base64
import functools
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

from clients import HERE, ClientTest
from harness import quietly, wait_until
from secured import DENY, MANAGEMENT, Secured, configure

SPEC = pathlib.Path(HERE, "../../docs/reference/openapi.yaml").resolve()
PROGRAMS = pathlib.Path(HERE, "generated")
KEY = "app/a b/ü?#%2F"
BYTES = b"\x00\xff\n"
ENCODED = base64.b64encode(BYTES).decode()


def run(*command, **kwargs):
    done = subprocess.run(command, capture_output=True, text=True, timeout=300, **kwargs)
    if done.returncode != 0:
        raise AssertionError(f"{command}:\n{done.stdout}{done.stderr}")
    return done


@functools.cache
def examples():
    return run("openapi-python", PROGRAMS / "examples.py", SPEC).stdout


class Steps(Secured):
    """The tests of both clients. generate() returns the command of the program."""

    @classmethod
    def setUpClass(cls):
        cls.home = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="konsul-test-")))
        shutil.copytree(PROGRAMS, cls.home, dirs_exist_ok=True)
        cls.program = cls.generate()

    def setUp(self):
        super().setUp()
        self.server = configure(self.single(start=False), acl=DENY)
        self.start_single(self.server)
        self.admin = self.api(self.server, token=MANAGEMENT)
        wait_until("ACLs", lambda: quietly(lambda: self.admin.call("GET", "/v1/acl/token/self")))

    def step(self, *args, token=MANAGEMENT):
        self.admin.close()  # on a busy machine, the step outlasts the server's idle timeout
        env = {**os.environ, "CONSUL_HTTP_ADDR": self.server.http_address(), "CONSUL_HTTP_TOKEN": token}
        return json.loads(run(*self.program, *args, env=env).stdout)

    def test_put_a_key(self):
        self.assertEqual(self.step("put"), [True, False, KEY, ENCODED, 404])
        [entry] = self.admin.call("GET", "/v1/kv/app/?recurse")
        self.assertEqual((entry["Key"], entry["Value"], entry["Flags"]), (KEY, ENCODED, 2**64 - 1))

    def test_run_a_transaction(self):
        parsed = self.step("transact")
        [entry] = self.admin.call("GET", "/v1/kv/app/txn")
        [check] = self.admin.call("GET", "/v1/health/node/db1")
        self.assertEqual(parsed, [entry["ModifyIndex"], None, "warning", 0])
        self.assertEqual(entry["Value"], ENCODED)
        self.assertEqual((check["Name"], check["ModifyIndex"]), ("disk", entry["ModifyIndex"]))

    def test_fire_an_event(self):
        event_id, no_payload = self.step("fire")
        self.assertIsNone(no_payload)
        [event] = wait_until("the event", lambda: self.admin.call("GET", "/v1/event/list?name=deploy"))
        self.assertEqual((event["ID"], event["Payload"]), (event_id, ENCODED))

    def test_restore_a_snapshot(self):
        archive = pathlib.Path(self.directory, "backup.snap")
        self.admin.put("app/kept", BYTES)
        self.assertEqual(self.step("save", archive), archive.stat().st_size)
        self.admin.put("app/kept", b"changed")
        self.admin.put("app/added", b"")
        self.assertEqual(self.step("restore", archive), 200)
        self.assertEqual(self.admin.tree("app/"), {"app/kept": BYTES})

    def test_register_a_sidecar(self):
        self.assertEqual(self.step("register", token=self.admin.create_token(
            "reader", 'service_prefix "" { policy = "read" }')["SecretID"]), 403)
        self.assertEqual(self.step("register"), 200)
        services = self.admin.call("GET", "/v1/agent/services")
        self.assertEqual(services["web"]["Ports"], [{"Name": "http", "Port": 8080, "Default": True}])
        sidecar = services["web-sidecar-proxy"]
        self.assertEqual((sidecar["Kind"], sidecar["Proxy"]["LocalServicePort"]), ("connect-proxy", 8080))
        [upstream] = sidecar["Proxy"]["Upstreams"]
        self.assertEqual((upstream["DestinationName"], upstream["LocalBindPort"]), ("db", 9191))
        # The check reads /v1/agent/self, which needs the token in its Header.
        wait_until("the check to pass",
                   lambda: self.admin.call("GET", "/v1/agent/checks")["self"]["Status"] == "passing")
        wait_until("the sidecar in the catalog", lambda: self.admin.call("GET", "/v1/health/connect/web"))
        self.assertEqual(self.step("discover"), ["web-sidecar-proxy"])

    def test_every_operation_parses_its_examples(self):
        self.assertGreater(sum(map(len, json.loads(examples()).values())), 300)
        file = pathlib.Path(self.directory, "examples.json")
        file.write_text(examples())
        self.assertEqual(self.step("parse", file), [])


@unittest.skipUnless(shutil.which("openapi-python"), "needs openapi-python-client")
class Python(Steps, ClientTest):
    maxDiff = None

    @classmethod
    def generate(cls):
        (cls.home / "config.yaml").write_text("post_hooks: []")  # They only format the code.
        done = run("openapi-python", "-m", "openapi_python_client", "generate", f"--path={SPEC}",
                   "--config=config.yaml", "--meta=none", "--output-path=api", cwd=cls.home)
        cls.log = done.stdout + done.stderr
        return ["openapi-python", cls.home / "main.py"]

    def test_only_unsupported_media_types_are_skipped(self):
        warnings = re.findall(r"^((?:WARNING|ERROR|Unable to) .*)\s+(.*)", self.log, re.M)
        self.assertTrue(warnings, f"the log was not understood:\n{self.log}")
        unsupported = r"Unsupported content.type application/(x-gzip|(\w+\+)?xml)\b"
        self.assertEqual([(header, detail) for header, detail in warnings
                          if "will not be generated" in header or not re.search(unsupported, detail)], [])


@unittest.skipUnless(shutil.which("oapi-codegen") and shutil.which("openapi-python"), "needs both generators")
class Go(Steps, ClientTest):
    maxDiff = None

    @classmethod
    def generate(cls):
        (cls.home / "api").mkdir()
        run("oapi-codegen", "-generate=types,client", "-package=api", "-o=api/api.go", SPEC, cwd=cls.home)
        # The client has 100,000 lines: it is not optimized, and -trimpath lets Go cache it.
        flags = ["-trimpath", "-buildvcs=false", "-gcflags=konsul.io/...=-N -l"]
        run("go", "build", *flags, "-o=main", ".", cwd=cls.home)
        run("go", "vet", *flags, ".", cwd=cls.home)
        return [cls.home / "main"]


if __name__ == "__main__":
    unittest.main()
