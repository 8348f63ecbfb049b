"""Scheduled backups to a directory and to S3, which Moto plays; drills; restoring a prefix."""

import json
import os
import re
import shutil
import subprocess
import unittest
import urllib.parse
import urllib.request
from datetime import datetime
from itertools import pairwise

from harness import BIN, DEADLINE, ClusterTest, fresh_subnet, wait_until

MOTO = shutil.which("moto_server")


class Backup(ClusterTest):
    def setUp(self):
        super().setUp()
        self.server = self.single()
        self.backups = os.path.join(self.directory, "backups")
        os.mkdir(self.backups)
        self.env = {"HOME": self.directory, "TMPDIR": self.backups, "AWS_EC2_METADATA_DISABLED": "true",
                    "KONSUL_HTTP_ADDR": self.server.http_address()}

    def ctl(self, *args, code=0):
        done = subprocess.run([os.path.join(BIN, "konsulctl"), *args], env=self.env,
                              capture_output=True, text=True, timeout=DEADLINE)
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stdout + done.stderr

    def listed(self, *destination):
        return json.loads(self.ctl("backup", "list", "-format=json", *destination))

    def start(self, *args):
        process = subprocess.Popen([os.path.join(BIN, "konsulctl"), "backup", "run", *args], env=self.env,
                                   stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def wait_for_check(self, status):
        def states():
            checks = self.server.api.request("GET", "/v1/health/checks/konsul-backup").json()
            return [check["Status"] for check in checks]
        wait_until(f"a {status} check", lambda: states() == [status])

    def test_instances_share_the_schedule_and_survive_failures(self):
        instances = [self.start("-interval=1s", "-retain=0", self.backups) for _ in range(3)]
        wait_until("three backups", lambda: len(self.listed(self.backups)) >= 3)
        self.wait_for_check("passing")
        times = [datetime.strptime(each["Name"].split("-")[2], "%Y%m%dT%H%M%S.%f%z")
                 for each in self.listed(self.backups)]
        self.assertGreaterEqual(min((b - a).total_seconds() for a, b in pairwise(times)), 1)

        os.rename(self.backups, self.backups + ".away")
        self.wait_for_check("critical")
        os.rename(self.backups + ".away", self.backups)
        self.wait_for_check("passing")
        self.server.stop()
        count = len(self.listed(self.backups))
        self.start_single(self.server)
        wait_until("a backup after the restart", lambda: len(self.listed(self.backups)) > count)
        for instance in instances:
            instance.terminate()
            self.assertEqual(instance.wait(DEADLINE), 0)

    def test_drill_and_restore_of_a_prefix(self):
        saved = {"app/large": os.urandom(512 << 10), "app/medium": os.urandom(300 << 10),
                 "app/more": os.urandom(300 << 10), **{f"app/{i}": b"v" for i in range(150)}}
        for key, value in saved.items():
            self.server.put(key, value)
        session = self.ctl("session", "create").strip()
        self.server.put("app/lock", "held", f"?acquire={session}&flags=7")
        self.server.put("other", "old")
        self.ctl("services", "register", "-name=web")
        self.ctl("backup", "run", "-interval=0", self.backups)
        path = os.path.join(self.backups, self.listed(self.backups)[0]["Name"])
        self.assertEqual(os.stat(path).st_mode & 0o777, 0o600)

        self.ctl("kv", "delete", "-recurse", "app/")
        self.server.put("app/new", "new")
        self.server.put("other", "new")
        self.assertIn("154 added", self.ctl("snapshot", "restore", "-prefix=app/", path))
        self.assertIn("0 added, 0 changed, 1 removed, 154 unchanged",
                      self.ctl("snapshot", "restore", "-prefix=app/", "-prune", path))
        self.assertEqual(self.ctl("kv", "get", "other"), "new\n")
        self.assertNotIn(session, self.ctl("kv", "get", "-detailed", "app/lock"))

        self.server.stop()
        self.assertRegex(self.ctl("backup", "drill", self.backups), r"KVS +155 .* equal\nSession +1 ")
        os.truncate(path, os.path.getsize(path) - 1)
        self.assertIn("cannot be restored", self.ctl("backup", "drill", self.backups, code=1))

    @unittest.skipUnless(MOTO, "there is no moto_server on PATH")
    def test_s3(self):
        host = f"{fresh_subnet()}.250"
        endpoint = f"http://{host}:5000"
        moto = subprocess.Popen([MOTO, "-H", host, "-p", "5000"],
                                env={**os.environ, "MOTO_S3_DEFAULT_MAX_KEYS": "2"},
                                stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(moto.wait)
        self.addCleanup(moto.terminate)

        def ask(method, path, body=b"", service="s3"):
            scope = f"a/20260101/us-east-1/{service}/aws4_request"
            headers = {
                "Authorization": f"AWS4-HMAC-SHA256 Credential={scope}, SignedHeaders=host, Signature=x"}
            if service == "s3":
                headers["Content-Type"] = "text/plain"
            with urllib.request.urlopen(urllib.request.Request(endpoint + path, body, headers, method=method),
                                        timeout=30) as reply:
                return reply.read().decode()

        wait_until("the bucket", lambda: ask("PUT", "/bucket") is not None)
        ask("PUT", "/bucket/a%20%26b/notes.txt", b"not a backup")
        where = (f"-s3-endpoint={endpoint}", "s3://bucket/a &b/")
        self.assertIn("AWS_ACCESS_KEY_ID", self.ctl("backup", "list", *where, code=1))
        self.env.update(AWS_ACCESS_KEY_ID="dummy", AWS_SECRET_ACCESS_KEY="dummy")
        self.assertIn("NoSuchBucket", self.ctl("backup", "run", "-interval=0", where[0], "s3://typo", code=1))

        self.server.put("app/key", os.urandom(400 << 10))
        names = [self.ctl("backup", "run", "-interval=0", "-retain=3", *where).split()[-1] for _ in range(5)]
        self.assertEqual([each["Name"] for each in self.listed(*where)], names[2:])
        self.assertEqual(ask("GET", "/bucket/a%20%26b/notes.txt"), "not a backup")
        self.assertIn(names[-1], self.ctl("backup", "drill", *where))
        path = os.path.join(self.directory, "copy.snap")
        self.ctl("backup", "get", f"-name={names[2]}", *where, path)
        self.ctl("snapshot", "restore", path)
        self.assertEqual(os.listdir(self.backups), [], "temporary files are left")

        def iam(action, **parameters):
            body = urllib.parse.urlencode({"Action": action, "UserName": "u", **parameters})
            return ask("POST", "/", body.encode(), "iam")

        # From here on Moto checks signatures and permissions. Only uploads are permitted: it
        # rejects every signature of a listing with a delimiter, including boto3's.
        iam("CreateUser")
        allow = {"Effect": "Allow", "Action": "s3:PutObject", "Resource": "*"}
        iam("PutUserPolicy", PolicyName="p",
            PolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": [allow]}))
        key = dict(re.findall(r"<(\w+)>([^<]+)</", iam("CreateAccessKey")))
        self.env.update(AWS_ACCESS_KEY_ID=key["AccessKeyId"], AWS_SECRET_ACCESS_KEY=key["SecretAccessKey"])
        ask("POST", "/moto-api/reset-auth", b"0")
        once = ("backup", "run", "-interval=0", where[0], "s3://bucket")
        self.ctl(*once, "-retain=0")
        self.assertRegex(self.ctl(*once, code=1), "was saved, but .*s3:ListBucket")
        self.env["AWS_SECRET_ACCESS_KEY"] = "wrong"
        self.assertIn("SignatureDoesNotMatch", self.ctl(*once, code=1))


if __name__ == "__main__":
    unittest.main()
