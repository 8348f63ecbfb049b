"""The script of `make run-federation`, and the commands that it prints."""

import contextlib
import os
import pathlib
import re
import signal
import subprocess
import unittest

from harness import BIN, DEADLINE, Api, ClusterTest, fresh_subnet, wait_until

SCRIPT = pathlib.Path(__file__).resolve().parents[2] / "cmd/dev-federation.sh"


class RunFederation(ClusterTest):
    def start(self):
        self.output.write_text("")
        with self.output.open("a") as output:
            script = subprocess.Popen([SCRIPT, BIN, self.data], stdout=output, stderr=output,
                                      env=self.environment, start_new_session=True)

        def kill():
            with contextlib.suppress(ProcessLookupError):
                os.killpg(script.pid, signal.SIGKILL)
            script.wait()
        self.addCleanup(kill)
        wait_until("the instructions", lambda: script.poll() or "Ctrl-C" in self.output.read_text())
        self.assertIsNone(script.poll(), self.output.read_text())
        return script

    def interrupt(self, script):
        os.killpg(script.pid, signal.SIGINT)
        self.assertEqual(script.wait(DEADLINE), 0)
        self.assertRaises(ProcessLookupError, os.killpg, script.pid, 0)

    def test_the_printed_commands_work(self):
        subnet = fresh_subnet()
        self.data, self.output = f"{self.directory}/run", pathlib.Path(self.directory, "output")
        self.environment = {**os.environ, "KONSUL_SUBNET": subnet, "KONSUL_DOWNTIME": "3"}
        script = self.start()
        second = subprocess.run([SCRIPT, BIN, self.data], capture_output=True, text=True,
                                env=self.environment, timeout=DEADLINE)
        self.assertIn("is taken", second.stderr)

        commands = re.findall(r"^  (?!dc\d)(.+)", self.output.read_text(), re.M)
        done = subprocess.run(["bash", "-ec", "\n".join(commands)], capture_output=True, text=True,
                              timeout=DEADLINE)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertRegex(done.stdout, rf"(?s)n1\.dc1.*\nweb\n{subnet}\.101\n.*equal.*primary.*\nhello\n$")
        with contextlib.closing(Api(f"{subnet}.11")) as dc1:
            wait_until("dc1 to return as the standby",
                       lambda: dc1.request("GET", "/v1/operator/dr").json()["Role"] == "standby")
            self.interrupt(script)
            script = self.start()
            wait_until("the data of the first run", lambda: dc1.get("greeting") == b"hello")
        self.interrupt(script)


if __name__ == "__main__":
    unittest.main()
