"""The three SDKs and `konsulctl lock` contend for one lock, and report to one file."""

import collections
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

from cluster import ROOT, SdkCluster, harness

NAMES = ("go", "python", "typescript", "konsulctl")
PYTHON = """
import time
import konsul

with konsul.Client() as client:
    for _ in range(5):
        with client.lock("shared/.lock") as lock:
            print(f"enter python {lock.fencing_token}\\n", end="", flush=True)
            time.sleep(0.1)
            print("exit python\\n", end="", flush=True)
        time.sleep(0.1)
"""
TYPESCRIPT = """
import { setTimeout } from 'node:timers/promises';
import { Client } from '@konsul/sdk';

const client = new Client();
for (let round = 0; round < 5; round++) {
  const lock = await client.lock('shared/.lock');
  console.log(`enter typescript ${lock.fencingToken}`);
  await setTimeout(100);
  console.log('exit typescript');
  await lock.unlock();
  await setTimeout(100);
}
await client.close();
"""
# Its first turn lasts until the file `release` exists.
KONSULCTL = """
for round in 1 2 3 4 5; do
  "$KONSUL_BIN/konsulctl" lock -http-addr="$1" -monitor-retry=30 shared \\
    'echo enter konsulctl; until sleep 0.1; [ -e release ]; do :; done; echo exit konsulctl' || exit
  sleep 0.1
done
"""


class SharedLock(unittest.TestCase):
    def setUp(self) -> None:
        self.home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="konsul-lock-")))
        shutil.copytree(ROOT / "sdk/typescript", self.home, dirs_exist_ok=True,
                        ignore=shutil.ignore_patterns("node_modules", "dist"))
        for command in (
            ["go", "-C", ROOT / "tests/sdk/go", "build", "-o", self.home / "contender", "./contender"],
            [sys.executable, "-m", "venv", "venv"],
            ["venv/bin/pip", "install", "--quiet", ROOT / "sdk/python"],
            ["npm", "ci", "--ignore-scripts", "--no-audit", "--prefer-offline", "--loglevel=error"],
            ["npm", "run", "--silent", "prepack"],
        ):
            subprocess.run(command, cwd=self.home, check=True)

    def test_one_holder_at_a_time(self) -> None:
        cluster, log = self.enterContext(SdkCluster()), self.home / "log"
        environment, output = cluster.environment(), self.enterContext(log.open("a"))

        def start(*command: str) -> subprocess.Popen[bytes]:
            process = subprocess.Popen(command, cwd=self.home, env=environment, stdout=output)
            self.addCleanup(process.wait)
            self.addCleanup(process.kill)
            return process

        follower = (cluster.control.leader()["agent"] + 1) % 3
        processes = [start("sh", "-c", KONSULCTL, "sh", environment["CONSUL_HTTP_ADDR"].split(",")[follower])]
        self.addCleanup((self.home / "release").touch)
        harness.wait_until("konsulctl to hold the lock", log.read_text)
        processes += [
            start("./contender"),
            start("venv/bin/python", "-c", PYTHON),
            start("node", "--input-type=module", "--eval", TYPESCRIPT),
        ]
        api = cluster.agents[follower].api
        harness.wait_until("all contenders to wait", lambda: len(api.call("GET", "/v1/session/list")) >= 4)
        cluster.control.kill_leader()
        cluster.control.leader()
        self.assertEqual(log.read_text(), "enter konsulctl\n")
        (self.home / "release").touch()
        self.assertEqual([process.wait(harness.DEADLINE) for process in processes], [0] * 4)

        lines = [line.split() for line in log.read_text().splitlines()]
        holders = [line[1] for line in lines[::2]]
        print(*holders)
        self.assertEqual([line[:2] for line in lines],
                         [[event, holder] for holder in holders for event in ("enter", "exit")])
        self.assertEqual(collections.Counter(holders), dict.fromkeys(NAMES, 5))
        tokens = [int(line[2]) for line in lines if len(line) > 2]
        self.assertEqual((len(tokens), tokens), (15, sorted(set(tokens))))


if __name__ == "__main__":
    unittest.main()
