"""sdk/backstage, packed and installed in a real catalog backend on PostgreSQL."""

import contextlib
import glob
import http.server
import json
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
import threading
import time
import unittest

from cluster import ROOT
from harness import DEADLINE, Api, ClusterTest, wait_until
from secured import DENY, MANAGEMENT
from test_typescript import run

PORT = 17007
POSTGRES = {"user": "postgres", "group": "postgres", "extra_groups": []} if os.getuid() == 0 else {}
READ_ALL = 'service_prefix "" { policy = "read" } node_prefix "" { policy = "read" }'
INCOMPLETE = "no entity is deleted"
TEXTS = ["Team A", "team-a", "a--b", "_edge_", "x" * 63, "x" * 64, "x" * 65, "y" * 53 + " tail", "ÄRGER İ",
         "日本語 🙂", "!!!", "true", "null", "1e3", "0o17", "2026-01-01", "a: b #c", "\"'\\", "a/b", "c++",
         "user:default/ada", "group:ops", "group:", "a\n---\nb\n", "a\u2028b", "{$text: ./file}", " "]
LINKS = ["https://git.example/a?b=c#d", "http://wiki:8080", "http://[::1]/", "http://999.1.1.1", "http://%",
         "http://a.example:99999", "https://u:p@a.example", "https://bücher.example", "javascript:alert(1)",
         "https://a.example/ü\u2028", "http://a.0x1", "http://-.a-"]


class Backstage(ClusterTest):
    maxDiff = None

    @classmethod
    def setUpClass(cls) -> None:
        home = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="konsul-backstage-")))
        packages = ROOT / "sdk/backstage/node_modules"
        assert packages.exists(), "run .ci/install-tools sdk"
        (home / "node_modules").symlink_to(packages)
        for name in ("typescript", "backstage"):
            shutil.copytree(ROOT / "sdk" / name, home / name, ignore=shutil.ignore_patterns("node_modules"))
        cls.app = shutil.copytree(home / "backstage/test", home / "app")
        (cls.app / "package.json").write_text('{"name": "app", "type": "module"}')
        run("npm", "ci", "--omit=dev", "--prefer-offline", cwd=home / "typescript")
        for name in ("typescript", "backstage"):
            run("npm", "pack", "--pack-destination", home, cwd=home / name)
        run("npm", "install", "--no-audit", "--prefer-offline", "--legacy-peer-deps", *home.glob("*.tgz"),
            cwd=cls.app)
        run(packages / ".bin/tsc", "--strict", "--skipLibCheck", "--module", "nodenext", "--types", "node",
            *cls.app.glob("*.ts"), cwd=cls.app)

    def setUp(self) -> None:
        super().setUp()
        self.home = pathlib.Path(self.directory)
        self.log = self.home / "backstage.log"
        (self.home / "acl.json").write_text(json.dumps({"acl": DENY}))
        self.server = self.single(f"-config-file={self.home}/acl.json", "-raft-multiplier=1")
        wait_until("ACLs and namespaces", lambda: self.put("/v1/namespace", {"Name": "team"}))
        self.catalog = Api(self.server.host, PORT)
        self.addCleanup(self.catalog.close)
        self.backend = None

    def put(self, path: str, body: object) -> dict:
        return self.server.api.request("PUT", path, json.dumps(body), {"X-Consul-Token": MANAGEMENT}).json()

    def register(self, name: str, namespace: str = "default", **fields: object) -> None:
        self.put(f"/v1/catalog/register?ns={namespace}",
                 {"Node": "host", "Address": self.server.host, "Service": {"Service": name, **fields}})

    def deregister(self, name: str) -> None:
        self.put("/v1/catalog/deregister", {"Node": "host", "ServiceID": name})

    def start_database(self) -> None:
        programs = max(glob.glob("/usr/lib/postgresql/*/bin"))
        data = self.home / "postgres"
        data.mkdir()
        self.home.chmod(0o711)
        if POSTGRES:
            shutil.chown(data, "postgres")
        options = {"cwd": data, "stdout": subprocess.DEVNULL, **POSTGRES}
        subprocess.check_call(
            [f"{programs}/initdb", "-N", "-Atrust", "-Upostgres", "-EUTF8", "--locale=C", data], **options)
        process = subprocess.Popen([f"{programs}/postgres", "-F", "-h", "", "-D", data, "-k", data],
                                   stderr=subprocess.DEVNULL, **options)
        self.addCleanup(process.wait)
        self.addCleanup(process.send_signal, signal.SIGQUIT)
        wait_until("PostgreSQL", lambda: not subprocess.call([f"{programs}/pg_isready", "-qh", data]))

    def restart(self, **settings: object) -> None:
        if self.backend:
            self.backend.terminate()
            self.backend.wait(DEADLINE)
        else:
            self.start_database()
        (self.home / "app.yaml").write_text(json.dumps({
            "backend": {
                "baseUrl": f"http://{self.server.host}:{PORT}",
                "listen": {"host": self.server.host, "port": PORT},
                "auth": {"dangerouslyDisableDefaultAuthPolicy": True},
                "database": {"client": "pg",
                             "connection": {"host": f"{self.home}/postgres", "user": "postgres"}}},
            "catalog": {"providers": {"konsul": {"addresses": [self.server.http_address()], **settings}}}}))
        with self.log.open("w") as log:
            self.backend = subprocess.Popen(["node", "backend.js", "--config", self.home / "app.yaml"],
                                            cwd=self.app, stdout=log, stderr=log)
        self.addCleanup(self.backend.wait)
        self.addCleanup(self.backend.kill)

    def entities(self) -> dict[str, dict]:
        self.assertIsNone(self.backend.poll(), self.log.read_text()[-3000:])
        time.sleep(0.3)  # Faster polling would starve the backend.
        reply = self.catalog.request("GET", "/api/catalog/entities")
        return {each["metadata"]["title"]: each for each in reply.json()} if reply.status == 200 else {}

    def expect(self, *names: str) -> dict[str, dict]:
        return wait_until(f"exactly {names}", lambda: set(found := self.entities()) == set(names) and found)

    def wait_for_runs(self, message: str) -> None:
        """Until two more runs have logged it, of which one began after this call."""
        def count() -> int:
            return sum(message in line for line in self.log.read_text().splitlines())
        before = count()
        wait_until(f"{message!r} in the log", lambda: count() >= before + 2)

    def test_entities_equal_the_export_and_follow_changes(self) -> None:
        self.register("team a", "team", ID="0")  # Must be one entity with "Team A".
        for number, text in enumerate(TEXTS):
            meta = dict.fromkeys(("owner", "system", "type", "lifecycle", "description"), text)
            links = zip(("repository", "runbook", "api-docs"), LINKS[number:], strict=False)
            self.register(text, "team", Tags=TEXTS, Meta={**meta, **dict(links), "depends-on": "a--b,true"})
        self.register("web", Meta={"owner": "Team A", "system": "shop", "depends-on": "db"})
        self.register("db")
        self.put("/v1/config", {"Kind": "catalog-entry", "Name": "db", "Owner": "user:default/ada"})
        done = self.server.ctl("catalog", "export", "-namespace=*", f"-token={MANAGEMENT}")
        self.assertEqual(done.returncode, 0, done.stderr)
        (self.home / "export.yaml").write_text(done.stdout)
        exported = json.loads(run("node", "validate.js", self.home / "export.yaml", cwd=self.app))
        self.assertCountEqual([each["metadata"]["title"] for each in exported], ["web", "db", *TEXTS])

        self.restart(token=MANAGEMENT, namespaces=["default", "team"], datacenter="dc1")
        found = self.expect("web", "db", *TEXTS)
        self.assertEqual({each["type"]: each["targetRef"] for each in found["web"]["relations"]}, {
            "ownedBy": "group:default/team-a-35a62206", "partOf": "system:default/shop",
            "dependsOn": "component:default/db"})
        for wanted in exported:
            entity = found[wanted["metadata"]["title"]]
            metadata = entity["metadata"]
            del entity["relations"], metadata["uid"], metadata["etag"]
            for key in ("backstage.io/managed-by-location", "backstage.io/managed-by-origin-location"):
                self.assertEqual(metadata["annotations"].pop(key), f"konsul:{metadata['namespace']}")
            self.assertEqual(entity, wanted)

        began = time.monotonic()
        for instance in ("db", "web"):
            self.deregister(instance)
        self.register("new")
        self.assertEqual(self.expect("db", "new", *TEXTS)["db"]["spec"]["owner"], "user:default/ada")
        print(f"changes arrived after {time.monotonic() - began:.1f} s")
        self.assert_faster(time.monotonic() - began, 30)

    def test_failed_and_filtered_reads_delete_nothing(self) -> None:
        policy = self.put("/v1/acl/policy", {"Name": "backstage", "Rules": READ_ALL})
        token = self.put("/v1/acl/token", {"Policies": [{"ID": policy["ID"]}]})["SecretID"]
        self.register("web")
        self.register("db")
        self.restart(token=token, intervalSeconds=1)
        before = self.expect("web", "db")

        self.server.kill()
        self.wait_for_runs("ECONNREFUSED")
        self.assertEqual(self.entities(), before)
        self.start_single(self.server)

        narrow = {"Name": "backstage", "Rules": READ_ALL + ' service "db" { policy = "deny" }'}
        wait_until("the policy to change", lambda: self.put(f"/v1/acl/policy/{policy['ID']}", narrow))
        self.deregister("web")
        self.register("new")
        before = self.expect("web", "db", "new")
        for settings, message in (({"token": token}, INCOMPLETE), ({}, INCOMPLETE),
                                  ({"token": MANAGEMENT, "datacenter": "dc9"}, "No path to datacenter")):
            self.restart(intervalSeconds=1, **settings)
            self.wait_for_runs(message)
            self.assertEqual(wait_until("the catalog", self.entities), before)

    def test_every_page_counts(self) -> None:
        faults = {}
        agent = self.server.host

        class OneServiceAPage(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                with contextlib.closing(Api(agent)) as api:
                    reply = api.request("GET", self.path.replace("limit=1000", "limit=1"), None, self.headers)
                fault = next((faults.get(each["Name"]) for each in reply.json()["Items"]), None)
                self.send_response_only(502 if fault == "failed" else 200)
                if fault != "incomplete":
                    self.send_header("Konsul-Complete", reply.headers["Konsul-Complete"])
                self.end_headers()
                self.wfile.write(b"planted failure" if fault == "failed" else reply.body)

        proxy = self.enterContext(http.server.ThreadingHTTPServer((agent, 0), OneServiceAPage))
        threading.Thread(target=proxy.serve_forever).start()
        self.addCleanup(proxy.shutdown)
        for name in "bcde":
            self.register(name)
        self.restart(addresses=[f"{agent}:{proxy.server_port}"], token=MANAGEMENT, intervalSeconds=1)
        before = self.expect(*"bcde")
        faults["c"] = "failed"
        self.wait_for_runs("planted failure")
        self.register("a")
        self.deregister("e")
        self.wait_for_runs("planted failure")
        self.assertEqual(self.entities(), before)
        faults["c"] = "incomplete"
        self.expect(*"abcde")
        faults.clear()
        self.expect(*"abcd")

    def test_settings(self) -> None:
        settings = {"addresses": [self.server.http_address()], "token": "hush", "namespaces": ["team"],
                    "datacenter": "dc1", "intervalSeconds": 5}
        config = json.dumps({"catalog": {"providers": {"konsul": settings}}})
        secrets = json.loads(run("node", "secrets.js", config, cwd=self.app))
        self.assertEqual(secrets["catalog"]["providers"]["konsul"], {"token": "hush"})
        for key, value in (("namespace", "team"), ("namespaces", ["*"]), ("intervalSeconds", 0)):
            self.restart(**{key: value})
            self.assertEqual(self.backend.wait(DEADLINE), 1)
            self.assertIn(f"catalog.providers.konsul.{key} ", self.log.read_text())


if __name__ == "__main__":
    unittest.main()
