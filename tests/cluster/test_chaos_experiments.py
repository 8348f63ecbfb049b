"""Every shipped experiment passes in the worlds that it names."""

import subprocess
import unittest

from chaos_runs import EXPERIMENTS, PROGRAM, RUN_LIMIT
from harness import ClusterTest


class Shipped(ClusterTest):
    def test_all_pass(self):
        files = sorted(EXPERIMENTS.glob("*.yaml"))
        both = [path for path in files if "mode: both" in path.read_text()]
        self.assertGreaterEqual(len(both), 15)
        for path in files:
            with self.subTest(path.stem):
                runs = ["-runs=10"] if path in both else []
                done = subprocess.run([PROGRAM, "run", "-seed=1", f"-out={self.directory}", *runs, path.stem],
                                      capture_output=True, text=True, timeout=RUN_LIMIT, check=False)
                self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


if __name__ == "__main__":
    unittest.main()
