"""The archive of `konsulctl debug` has what helps, and nothing that is secret."""

import json
import os
import signal
import subprocess
import tarfile
import unittest

from harness import BIN, DEADLINE, ClusterTest, wait_until

KEY = "cGxhbnRlZC1nb3NzaXAta2V5LW9mLTMyLWJ5dGVzISE="
SECRETS = {"value": "planted-value", "token": "planted-token", "environment": "planted-variable",
           "join secret": "planted-join-secret", "service": "planted-service-meta",
           "gossip key": KEY, "gossip key as it is": "planted-gossip-key"}


class Debug(ClusterTest):
    def setUp(self):
        super().setUp()
        secret = os.path.join(self.directory, "secret")
        with open(secret, "w") as file:
            file.write(SECRETS["join secret"])
        self.server = self.single(f"-encrypt={KEY}", f"-join-secret-file={secret}",
                                  "-log-level=trace", start=False)
        self.server.start(env={**os.environ, "PLANTED": SECRETS["environment"]})
        wait_until("the server to lead", self.server.api.leader)
        self.archive = os.path.join(self.directory, "it.tar.gz")

    def debug(self, *args, **more):
        return subprocess.Popen(
            [os.path.join(BIN, "konsulctl"), "debug", f"-output={self.archive}",
             f"-http-addr={self.server.http_address()}", f"-token={SECRETS['token']}", *args],
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, **more)

    def files(self):
        with tarfile.open(self.archive) as archive:
            return {os.path.basename(each.name): archive.extractfile(each).read().decode()
                    for each in archive.getmembers()}

    def test_it_has_no_secrets(self):
        token = {"X-Consul-Token": SECRETS["token"]}
        with self.debug("-duration=2s", "-interval=1s") as process:
            for _ in range(3):  # while the log is followed
                api = self.server.api
                api.request("PUT", "/v1/kv/a", SECRETS["value"].encode(), token)
                api.request("GET", f"/v1/kv/a?token={SECRETS['token']}")
                api.request("PUT", "/v1/agent/service/register", json.dumps(
                    {"Name": "web", "Meta": {"a": SECRETS["service"]}}).encode(), token)
            out = process.communicate(timeout=DEADLINE)[0]
        self.assertEqual(process.returncode, 0, out)
        files = self.files()
        self.assertEqual(json.loads(files["index.json"])["Missing"], {})
        self.assertEqual(json.loads(files["agent.json"])["Config"]["NodeName"], "n1")
        self.assertEqual(json.loads(files["raft.json"])["Servers"][0]["Node"], "n1")
        self.assertGreaterEqual(len(files["metrics.json"].splitlines()), 2)
        self.assertIn("konsul.log", files)
        for name in ("host.json", "members.json", "health.json", "autopilot.json", "stats.json"):
            json.loads(files[name])
        for what, secret in SECRETS.items():
            for name, text in files.items():
                self.assertNotIn(secret, text, f"{name} has the {what}")
        self.assertEqual(os.stat(self.archive).st_mode & 0o077, 0, "for its owner only")

    def test_what_is_there_by_then_is_kept_when_it_is_interrupted(self):
        with self.debug("-capture=agent", "-capture=metrics") as process:
            self.assertIn("Collecting agent, metrics", process.stdout.readline())
            process.send_signal(signal.SIGINT)
            self.assertIn(f"Saved debug archive: {self.archive}", process.communicate(timeout=DEADLINE)[0])
        self.assertIn("index.json", self.files())
        with self.debug("-capture=pprof") as process:
            self.assertIn("-capture is one of agent", process.communicate(timeout=DEADLINE)[0])
        self.assertEqual(process.returncode, 2)

    def test_an_archive_in_a_directory_gets_the_default_name(self):
        with self.debug(f"-output={self.directory}/", "-capture=agent", "-duration=1s") as process:
            self.assertIn(f"Saved debug archive: {self.directory}/konsul-debug-",
                          process.communicate(timeout=DEADLINE)[0])

    def test_without_an_archive_the_files_are_in_a_directory(self):
        directory = os.path.join(self.directory, "files")
        def debug():
            with self.debug("-archive=false", f"-output={directory}", "-capture=agent",
                            "-duration=1s") as process:
                return process.communicate(timeout=DEADLINE)[0], process.returncode
        out, code = debug()
        self.assertEqual(code, 0, out)
        self.assertIn(f"Saved debug archive: {directory}\n", out)
        self.assertEqual(sorted(os.listdir(directory)), ["agent.json", "index.json"])
        with open(os.path.join(directory, "agent.json")) as file:
            self.assertEqual(json.load(file)["Config"]["NodeName"], "n1")
        self.assertEqual(os.stat(directory).st_mode & 0o077, 0, "for its owner only")
        out, code = debug()
        self.assertEqual((out, code), (f"Error! {directory} is there already\n", 1))

    def test_where_nothing_can_be_written_is_said_at_once(self):
        for archive in ("true", "false"):
            with self.debug(f"-output={self.directory}/no/x", f"-archive={archive}") as process:
                out = process.communicate(timeout=DEADLINE)[0]  # not the five minutes of -duration
            self.assertRegex(out, "^Error! cannot (write|make) ")
            self.assertIn("No such file or directory", out)
            self.assertEqual(process.returncode, 1)


if __name__ == "__main__":
    unittest.main(verbosity=2)
