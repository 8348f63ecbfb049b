"""Runs phases.sh with small phases in a scratch repository: what is recorded, skipped and counted."""

import pathlib
import signal
import subprocess
import tempfile
import time
import unittest

SCRIPT = f"""
set -u
. {pathlib.Path(__file__).resolve().parent}/phases.sh
resume=yes
phase_good() {{ counted good echo '3 passed, 0 failed'; }}
phase_bad() {{ counted bad false; }}
phase_stopped() {{ count first 1 0; must false; count second 1 0; }}
phase_broken() {{ count first 1 0; echo "$unset"; }}
phase_empty() {{ :; }}
phase_skips() {{ count skips 1 0 1; }}
phase_edits() {{ count edits 1 0; echo more >>code; }}
prepare_lint() {{ :; }}
phase_lint() {{ sleep 0.2; count lint 1 0; }}
prepare_slow() {{ :; }}
phase_slow() {{ sh -c 'echo $$ >build/pid; exec sleep 60'; }}
phase_queued1() {{
  must mkdir build/busy
  must timeout 60 sh -c 'until [ -e build/ran ]; do sleep 0.1; done'
  must rmdir build/busy
  count queued 1 0
}}
phase_queued2() {{ phase_queued1; }}
phase_beside() {{ sleep 0.2; touch build/ran; count beside 1 0; }}
for phase; do if [[ $phase == queued? ]]; then queue_phase; else run_phase; fi; done
finish "$@"
"""


class Phases(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.git("init")
        self.commit({".gitignore": "/build/\n", "code": "1", "page.md": "1"})

    def git(self, *words):
        return subprocess.check_output(["git", "-c", "user.name=t", "-c", "user.email=t@localhost", *words],
                                       cwd=self.root, text=True, stderr=subprocess.DEVNULL)

    def commit(self, files):
        for name, text in files.items():
            (self.root / name).write_text(text)
        self.git("add", "-A")
        self.git("commit", "-m", "change")

    def results(self, *phases):
        self.done = subprocess.run(["bash", "-c", SCRIPT, "-", *phases], cwd=self.root, text=True,
                                   capture_output=True, check=False)
        return [line.split()[1].split("@")[0] + ("@" if "@" in line else "")
                for line in self.done.stdout.splitlines()[-1 - len(phases):-1]]

    def recorded(self):
        return {path.name: path.read_text() for path in (self.root / "build/test-logs/passed").iterdir()}

    def test_the_run_continues_after_a_failure_and_records_only_passes(self):
        self.assertEqual(self.results("lint", "bad", "stopped", "broken", "empty", "skips", "good"),
                         ["passed", "FAILED", "FAILED", "FAILED", "FAILED", "incomplete", "passed"])
        self.assertEqual(self.done.stdout.splitlines()[-1], "7 passed, 4 failed, 1 skipped")
        self.assertEqual(self.done.returncode, 1)
        self.assertEqual(self.recorded(), dict.fromkeys(["good", "lint"], self.git("rev-parse", "HEAD")))

    def test_a_pass_holds_until_the_code_changes(self):
        self.results("good", "lint")
        self.assertEqual(self.results("good", "lint"), ["passed@", "passed@"])
        self.assertEqual(self.done.returncode, 0)
        self.commit({"page.md": "2"})
        self.assertEqual(self.results("good", "lint"), ["passed@", "passed"])
        self.commit({"code": "2"})
        self.assertEqual(self.results("good"), ["passed"])
        (self.root / "untracked").touch()
        self.assertEqual(self.results("good"), ["passed"])

    def test_nothing_is_recorded_for_a_tree_that_is_or_becomes_dirty(self):
        self.assertEqual(self.results("edits", "good"), ["passed", "passed"])
        self.assertEqual(self.recorded(), {})

    def test_queued_phases_run_one_at_a_time_beside_later_ones(self):
        self.assertEqual(self.results("queued1", "queued2", "beside"), ["passed"] * 3)
        self.assertEqual(sorted(self.recorded()), ["beside", "queued1", "queued2"])

    def test_an_interrupt_ends_a_background_phase(self):
        run = subprocess.Popen(["env", "--default-signal=INT", "bash", "-c", SCRIPT, "-", "slow"],
                               cwd=self.root, stdout=subprocess.PIPE, start_new_session=True)
        while not (self.root / "build/pid").exists() and run.poll() is None:
            time.sleep(0.02)
        subprocess.run(["bash", "-c", f"kill -INT -- -{run.pid}"], check=True)
        run.communicate(timeout=30)  # returns when the last process has closed the pipe
        self.assertEqual(run.returncode, -signal.SIGINT)


if __name__ == "__main__":
    unittest.main()
