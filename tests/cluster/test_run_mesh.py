"""The script of `make run-mesh`, and the commands that it prints."""

import contextlib
import os
import pathlib
import re
import signal
import subprocess
import unittest

from harness import BIN, DEADLINE, ClusterTest, fresh_subnet, wait_until

SCRIPT = pathlib.Path(__file__).resolve().parents[2] / "cmd/dev-mesh.sh"


class RunMesh(ClusterTest):
    def run_once(self, subnet: str) -> None:
        output = pathlib.Path(self.directory, "output")
        with output.open("w") as file:
            script = subprocess.Popen([SCRIPT, BIN, f"{self.directory}/run"], stdout=file, stderr=file,
                                      env={**os.environ, "KONSUL_SUBNET": subnet}, start_new_session=True)

        def kill() -> None:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(script.pid, signal.SIGKILL)
            script.wait()
        self.addCleanup(kill)
        wait_until("the instructions", lambda: script.poll() or "Ctrl-C" in output.read_text())
        self.assertIsNone(script.poll(), output.read_text())

        # The pauses are those of a person who types.
        commands = "\nsleep 1\n".join(re.findall(r"^  (\S.+)", output.read_text(), re.M))
        done = subprocess.run(["bash", "-ec", commands], capture_output=True, text=True, timeout=DEADLINE)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertRegex(done.stdout,
                         r"(?s)says: I am db.*cannot reach db.*web => db is denied.*says: I am db")
        os.killpg(script.pid, signal.SIGINT)
        self.assertEqual(script.wait(DEADLINE), 0)
        self.assertRaises(ProcessLookupError, os.killpg, script.pid, 0)

    def test_the_printed_commands_work_also_after_a_restart(self) -> None:
        subnet = fresh_subnet()
        self.run_once(subnet)
        self.run_once(subnet)


if __name__ == "__main__":
    unittest.main()
