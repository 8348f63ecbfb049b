"""Runs konsul-chaos on real clusters, for tests."""

import json
import os
import pathlib
import subprocess

from harness import BIN, ClusterTest

PROGRAM = os.path.join(BIN, "konsul-chaos")
EXPERIMENTS = pathlib.Path(__file__).resolve().parents[2] / "chaos/experiments"
EXIT_CODES = {"pass": 0, "fail": 1, "error": 2, "aborted": 3, "inconclusive": 4}
RUN_LIMIT = 240
LEADER = {"labelSelectors": {"raft": "leader"}}
SERVERS = {"labelSelectors": {"component": "server"}}
QUORUM_LOSS = {"blastRadius": {"perDatacenter": "all", "allowQuorumLoss": True}}
LEADER_PROBE = {"probes": [{"name": "leader", "url": "http://dc1/v1/status/leader", "contains": ":"}]}


def fault(kind, beside=(), at="200ms", **body):
    key = "ioChaos" if kind == "IOChaos" else kind[0].lower() + kind[1:]
    return {"name": f"{body.get('action', key)}-{at}", "at": at, "type": kind,
            key: {"mode": "one", "selector": SERVERS, **body}, **dict(beside)}


def partition(**body):
    return fault("NetworkChaos", action="partition", direction="both", **body)


def processes_using(text):
    """The command lines, by process ID, that contain the text."""
    found = {}
    for path in pathlib.Path("/proc").glob("[0-9]*/cmdline"):
        try:
            words = path.read_text(errors="replace").split("\0")
        except OSError:
            continue
        if any(text in word for word in words):
            found[int(path.parent.name)] = words
    return found


class ChaosTest(ClusterTest):
    def setUp(self):
        super().setUp()
        self.runs = 0

    def experiment(self, *faults, datacenter=(), **spec):
        """Writes a short experiment and returns its path."""
        path = pathlib.Path(self.directory, f"experiment{self.runs}.yaml")
        path.write_text(json.dumps({
            "apiVersion": "konsul.io/v1alpha1", "kind": "Experiment", "metadata": {"name": "test"},
            "spec": {"mode": "real", "duration": "2s", "faults": faults,
                     "topology": {"datacenters": [{"name": "dc1", "servers": 3, "clients": 2,
                                                   **dict(datacenter)}]},
                     "workload": [{"name": "reg", "type": "kv", "keys": 50}], **spec}}))
        return str(path)

    def start(self, experiment, *flags, prefix=(PROGRAM,), **popen):
        """Starts a real run, whose files will be in `self.results`."""
        self.runs += 1
        out = pathlib.Path(self.directory, f"out{self.runs}")
        self.results = out / "test/1/real"
        self.output = out.with_suffix(".txt")
        with self.output.open("w") as output:
            process = subprocess.Popen(
                [*prefix, "run", "-mode=real", "-seed=1", f"-out={out}",
                 *flags, experiment], stdout=output, stderr=output, **popen)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def finish(self, process, verdict, reason=""):
        code = process.wait(RUN_LIMIT)
        self.assertEqual(code, EXIT_CODES[verdict], self.output.read_text())
        result = json.loads((self.results / "result.json").read_text())
        self.assertEqual(result["verdict"], verdict)
        self.assertRegex(result["reason"], reason or ".*")
        return result

    def check(self, experiment, verdict, reason="", *flags, **options):
        return self.finish(self.start(experiment, *flags, **options), verdict, reason)
