"""Runs `konsulctl chaos` on small experiments, for the tests of its commands and result files."""

import contextlib
import json
import os
import pathlib
import subprocess

from harness import BIN, DEADLINE, ClusterTest

KONSULCTL = os.path.join(BIN, "konsulctl")
SERVERS = {"labelSelectors": {"component": "server"}}
KILL_LEADER = {"name": "kill", "at": "500ms", "type": "PodChaos", "restart": {"after": "500ms"},
               "podChaos": {"action": "pod-kill", "mode": "one",
                            "selector": {"labelSelectors": {"raft": "leader"}}}}
# Exposes planted bugs that skip a sync.
BLACKOUT = {"faults": [{"name": "blackout", "at": "1s", "type": "PodChaos",
                        "restart": {"after": "10ms", "loseUnsynced": True},
                        "podChaos": {"action": "pod-kill", "mode": "all", "selector": SERVERS}}],
            "safety": {"blastRadius": {"perDatacenter": "all", "allowQuorumLoss": True}}}


class ChaosTest(ClusterTest):
    """Commands run in self.home, with their scratch space in self.scratch."""

    def setUp(self):
        super().setUp()
        self.home = pathlib.Path(self.directory)
        self.scratch = self.home / "scratch"
        self.scratch.mkdir()
        self.environment = {**os.environ, "TMPDIR": str(self.scratch)}

    def experiment(self, name="small", file=None, **spec):
        """Writes an experiment whose spec has these keys replaced; returns the file's name."""
        file = file or f"{name}.yaml"
        spec = {"seed": 7, "duration": "2s",
                "topology": {"datacenters": [{"name": "dc1", "servers": 3, "clients": 3}]},
                "workload": [{"name": "reg", "type": "register", "keys": 4, "rate": "200/s"}],
                "faults": [KILL_LEADER], **spec}
        (self.home / file).write_text(json.dumps(
            {"apiVersion": "konsul.io/v1alpha1", "kind": "Experiment", "metadata": {"name": name},
             "spec": spec}, ensure_ascii=False))
        return file

    def start(self, *args, **more):
        process = subprocess.Popen([KONSULCTL, "chaos", *args], cwd=self.home, env=self.environment,
                                   stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, **more)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return process

    def chaos(self, *args, code=0):
        done = subprocess.run([KONSULCTL, "chaos", *args], cwd=self.home, env=self.environment,
                              capture_output=True, text=True, timeout=3 * DEADLINE, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def results(self, *args, code=0):
        """The results of `chaos run`."""
        return [json.loads(line) for line in self.chaos("run", "-json", *args, code=code).stdout.splitlines()]

    def path(self, result, name):
        return self.home / result["directory"] / name

    def lines(self, result, name):
        return [json.loads(line) for line in self.path(result, name).read_text().splitlines()]

    def processes(self):
        """{pid: name} of the running processes that this test's commands started."""
        found = {}
        for entry in pathlib.Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if os.readlink(entry / "cwd").startswith(self.directory):
                    found[int(entry.name)] = (entry / "comm").read_text().strip()
        return found

    def need_real_clusters(self):
        if subprocess.run(["unshare", "-rnmpf", "true"], capture_output=True, check=False).returncode != 0:
            self.skipTest("user namespaces are not available")
