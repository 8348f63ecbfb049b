"""Runs the sh blocks of cluster.md, backup.md and upgrade.md in docs/operations twice on one cluster.

A command that fails is repeated for a while, as a person does who waits for a server to be ready.
`# exit code N` behind a command says that it has to end with that. The page's addresses are
replaced by ones of our own.
"""

import glob
import os
import re
import signal
import subprocess
import tempfile
import time
import unittest

from harness import BIN, DEADLINE, Cluster, fresh_subnet, wait_until

PAGES = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../docs/operations")


def page(name):
    with open(os.path.join(PAGES, name), encoding="utf-8") as file:
        return file.read()


# The pages end with n2, n7 and n8, and begin by starting n1, n2 and n3.
BEFORE_SECOND_RUN = "kill $(cat n2.pid)\nrm -r n3 n2.before-recovery n1.log n2.log\n"
AFTER_SECOND_START = """konsulctl operator raft list-peers | grep -cE '(follower|leader) +true' | grep -x 5
konsulctl cluster leave n7
konsulctl cluster leave n8
kill $(cat n7.pid) $(cat n8.pid)
rm -r n7 n8
"""


def commands():
    """[(line, exit code)] of the pages, in order."""
    # The backup and upgrade examples need n1, n2 and n6 at their original addresses.
    before, after = page("cluster.md").split("## Change server addresses\n")
    text = before + page("backup.md") + page("upgrade.md") + after
    blocks = re.findall(r"^```sh\n(.*?)^```", text, re.DOTALL | re.MULTILINE)
    blocks += [BEFORE_SECOND_RUN, blocks[0], AFTER_SECOND_START, *blocks[1:]]
    for line in "".join(blocks).splitlines():
        command, _, code = line.partition(" # exit code ")
        yield command, int(code or 0)


def exists(pid):
    """Also while it is ending, and one of its threads, which have its ports, waits for the disk."""
    for stat in glob.glob(f"/proc/{pid}/task/*/stat"):
        try:
            with open(stat, encoding="utf-8") as file:
                if file.read().rpartition(")")[2].split()[0] != "Z":
                    return True
        except OSError:
            pass
    return False


class OperationsPage(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory(prefix="konsul-page-")
        self.addCleanup(directory.cleanup)
        self.directory = directory.name
        self.addCleanup(self.end_servers)
        self.subnet = fresh_subnet()
        self.exports = []

    def end_servers(self):
        for name in os.listdir(self.directory):
            # What a killed server leaves behind may name anybody by now.
            if name.endswith(".pid") and self.is_ours(self.pid_of(name)):
                os.kill(self.pid_of(name), signal.SIGKILL)

    def pid_of(self, name):
        with open(os.path.join(self.directory, name), encoding="ascii") as file:
            return int(file.read())

    def is_ours(self, pid):
        try:
            with open(f"/proc/{pid}/cmdline", encoding="utf-8") as file:
                return f"-bind={self.subnet}." in file.read()
        except OSError:
            return False

    def run_once(self, command):
        script = "\n".join(["set -o pipefail"] + self.exports + [command])
        environment = dict(os.environ, PATH=BIN + ":" + os.environ["PATH"])
        return subprocess.run(["bash", "-c", script.replace("127.0.0.", self.subnet + ".")],
                              cwd=self.directory, env=environment, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              timeout=DEADLINE)

    def logs(self):
        """The ends of the servers' logs."""
        ends = []
        for name in sorted(os.listdir(self.directory)):
            if name.endswith(".log"):
                with open(os.path.join(self.directory, name), encoding="utf-8") as file:
                    ends.append(f"--- {name}\n" + "".join(file.readlines()[-8:]))
        return "\n".join(ends)

    def test_each_command_does_what_it_should(self):
        count = 0
        for command, code in commands():
            if command.startswith("export "):
                self.exports.append(command)
                continue
            if command.startswith("konsul agent"):
                # It must not hold our pipe open. The backup page needs one leader throughout.
                command = command.replace(" &", f" {Cluster.PATIENCE} >/dev/null &")
            end = time.monotonic() + DEADLINE
            # A quorum can form before the last server has started.
            files = re.findall(r"cat (\S+\.pid)", command)
            wait_until("PID files", lambda: all(os.path.exists(f"{self.directory}/{f}") for f in files))
            ending = [self.pid_of(name) for name in files]
            done = self.run_once(command)
            while done.returncode != code and time.monotonic() < end:
                time.sleep(0.2)
                done = self.run_once(command)
            self.assertEqual(done.returncode, code, f"{command}\n{done.stdout}\n{self.logs()}")
            # Nobody types so fast that a server has no time to end.
            wait_until("servers to end", lambda: not [p for p in ending if exists(p)])
            count += 1
        self.assertGreater(count, 80, "the page has lost its commands")
        # In the end, what was written in the beginning is there, by way of all that happened.
        last = self.run_once("konsulctl kv get greeting")
        self.assertEqual(last.stdout, "hello\n")


if __name__ == "__main__":
    unittest.main(verbosity=2)
