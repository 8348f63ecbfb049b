"""Other people's tools on the result files of `konsulctl chaos run`: Porcupine, promtool, junitparser."""

import collections
import json
import os
import random
import subprocess
import sys
import unittest

from clients import HERE, PACKAGES, ClientTest

# isort: split
from chaos_support import BLACKOUT, KILL_LEADER, SERVERS, ChaosTest
from harness import BIN

CUT_LEADER = {"name": "cut", "at": "2s", "type": "NetworkChaos", "networkChaos": {
    "action": "partition", "mode": "one", "selector": {"labelSelectors": {"raft": "leader"}},
    "direction": "both", "target": {"mode": "all", "selector": SERVERS}, "duration": "1s"}}
LOAD = {"duration": "4s", "faults": [KILL_LEADER, CUT_LEADER],
        "topology": {"datacenters": [{"name": "dc1", "servers": 3, "clients": 6}]},
        "workload": [{"name": "reg", "type": "register", "keys": 6, "rate": "600/s"},
                     {"name": "kv", "type": "kv", "keys": 6, "rate": "300/s",
                      "mix": {"get": 4, "put": 2, "delete": 2, "cas": 2}}]}


def corrupt(ops, rng):
    """A copy of one key's operations with one changed or removed. It may still be linearizable."""
    ops = [dict(op) for op in ops]
    at = rng.choice([i for i, op in enumerate(ops) if "returned_ns" in op])
    op = ops[at]
    nearby = [None, *(each.get("value") for each in ops[max(0, at - 4):at + 4])]
    how = rng.randrange(4)
    if how == 0:
        shift = rng.choice([-1, 1]) * int(10 ** rng.uniform(5, 8.5))
        op["invoked_ns"] += shift
        op["returned_ns"] += shift
    elif op["op"] == "read":
        op["value"] = rng.choice(nearby)
    elif how == 1:
        del ops[at]
    elif how == 2 or op["op"] != "cas":
        op["outcome"] = "unknown"
        del op["returned_ns"]
    else:
        op["outcome"] = "failed" if op["outcome"] == "ok" else "ok"
    return sorted(ops, key=lambda each: each["invoked_ns"])


class Porcupine(ChaosTest, ClientTest):
    @classmethod
    def setUpClass(cls):
        cls.porcupine = os.path.join(os.path.abspath(PACKAGES), "porcupine")
        for command in (["go", "vet", "."], ["go", "build", "-buildvcs=false", "-o", cls.porcupine, "."]):
            subprocess.run(command, cwd=os.path.join(HERE, "porcupine"), check=True)

    def compare(self, what, histories):
        """Checks that both checkers agree on every key; returns how often they gave each verdict."""
        text = "".join(json.dumps({**op, "key": f"{i}/{op['key']}"}) + "\n"
                       for i, history in enumerate(histories) for op in history)
        ours, theirs = (json.loads(subprocess.check_output([program], input=text, text=True))
                        for program in (os.path.join(BIN, "history-verdicts"), self.porcupine))
        pairs = {key: (ours[key], verdict) for key, verdict in theirs.items()}
        self.assertEqual([key for key, pair in pairs.items() if set(pair) == {"yes", "no"}], [])
        counts = collections.Counter(a if a == b else "undecided" for a, b in pairs.values())
        print(f"{what}: {len(histories)} histories, {text.count(chr(10))} operations, keys: {dict(counts)}")
        self.assertLessEqual(counts["undecided"], len(pairs) // 10)
        return counts

    def check_recorded_and_corrupted(self, world, seeds):
        file = self.experiment(**LOAD, mode=world)
        histories = [self.lines(self.results(file, f"-seed={seed}")[0], "history.jsonl") for seed in seeds]
        self.assertTrue(any(op["outcome"] == "unknown" for history in histories for op in history))
        self.assertEqual(self.compare(world, histories)["no"], 0)
        rng = random.Random(1)
        keys = collections.defaultdict(list)
        for i, history in enumerate(histories):
            for op in history:
                keys[i, op["key"]].append(op)
        chosen = rng.choices(list(keys.values()), k=500)
        counts = self.compare(f"{world}, corrupted", [corrupt(ops, rng) for ops in chosen])
        self.assertGreater(min(counts["yes"], counts["no"]), 50)

    def test_simulated(self):
        self.check_recorded_and_corrupted("sim", range(10))

    def test_real(self):
        self.need_real_clusters()
        self.check_recorded_and_corrupted("real", range(3))

    def test_planted_bug(self):
        file = self.experiment(**{**LOAD, **BLACKOUT}, invariants=[{"type": "linearizability"}])
        found = {"pass": [], "linearizability": []}
        # About one seed in four shows the bug, and each change to the node selects other seeds.
        for seed in range(90):
            if seed >= 30 and len(found["linearizability"]) > 5:
                break
            process = self.start("run", "-json", file, f"-seed={seed}", "-mutant=grow-without-sync")
            result = json.loads(process.stdout.read())
            invariant = result["findings"][0]["invariant"] if result["findings"] else result["verdict"]
            found.setdefault(invariant, []).append(self.lines(result, "history.jsonl"))
        self.assertGreater(len(found["linearizability"]), 5)
        self.assertEqual(self.compare("planted bug, passed", found["pass"])["no"], 0)
        failed = found["linearizability"]
        self.assertGreaterEqual(self.compare("planted bug, failed", failed)["no"], len(failed))


class Formats(ChaosTest, ClientTest):
    NAME = "a\"b'<c>&]]>\\n{é}|"

    def setUp(self):
        super().setUp()
        slo = {"type": "slo", "name": self.NAME, "measure": "leader-gap", "max": "1ms"}
        file = self.experiment(self.NAME, "odd.yaml", faults=[{**KILL_LEADER, "name": self.NAME}],
                               invariants=[slo, {"type": "linearizability"}])
        self.result, = self.results(file, code=1)

    def test_promtool(self):
        code, output = self.client(["promtool", "check", "metrics"],
                                   input=self.path(self.result, "metrics.prom").read_text())
        self.assertEqual((code, output), (0, ""))

    def test_junitparser(self):
        target = os.path.join(PACKAGES, "junitparser")
        self.fetch(f"{target}/junitparser/__init__.py",
                   [sys.executable, "-m", "pip", "install", "-q", "--target", target, "junitparser==5.0.3"])
        sys.path.append(target)
        import junitparser
        suite, = junitparser.JUnitXml.fromfile(str(self.path(self.result, "junit.xml")))
        self.assertEqual(suite.name, f"{self.NAME}.sim")
        self.assertEqual([case.name for case in suite if case.is_failure], ["verdict", "slo"])
        skipped = {case.name for case in suite if case.is_skipped}
        self.assertIn("durability", skipped)  # the experiment lists other invariants
        self.assertEqual(skipped, set(self.result["unchecked"]))
        self.assertLess({"linearizability", f"fault {self.NAME}"}, {case.name for case in suite})
        written = suite.tests, suite.failures, suite.errors, suite.skipped
        suite.update_statistics()
        self.assertEqual(written, (suite.tests, 2, 0, len(skipped)))


if __name__ == "__main__":
    unittest.main()
