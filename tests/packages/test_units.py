"""The systemd units, with the settings that systemd derives from them and from its defaults."""

import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

PACKAGES = pathlib.Path(__file__).resolve().parents[2] / "cmd/packages"
UNITS = ("konsul.service", "konsul-edge.service")
SKIPPED = 77


class Units(unittest.TestCase):
    def load(self, name):
        """The settings in systemd's dump of the unit. The programs need not be installed."""
        text = re.sub(r"^ExecStart=\S+", "ExecStart=/bin/true", (PACKAGES / name).read_text(), flags=re.M)
        with tempfile.TemporaryDirectory() as directory:
            unit = pathlib.Path(directory, name)
            unit.write_text(text)

            def verify(level):
                return subprocess.run(["systemd-analyze", "verify", unit], capture_output=True, text=True,
                                      env={**os.environ, "SYSTEMD_LOG_LEVEL": level}, check=True)

            self.assertNotIn(name, verify("warning").stderr, "systemd ignores a line")
            return dict(re.findall(r"^\s+(\w+): (.*)$", verify("debug").stdout, re.M))

    def test_a_long_start_is_not_interrupted(self):
        for name in UNITS:
            self.assertEqual(self.load(name)["TimeoutStartSec"], "infinity", name)

    def test_a_failed_start_is_retried_without_limit_and_with_a_pause(self):
        for name in UNITS:
            settings = self.load(name)
            self.assertEqual((settings["Restart"], settings["RestartSec"]), ("on-failure", "2s"), name)
            # The dump omits the start limit.
            section = (PACKAGES / name).read_text().partition("[Service]")[0]
            self.assertIn("\nStartLimitIntervalSec=0\n", section, name)


if __name__ == "__main__":
    if not shutil.which("systemd-analyze"):
        print("skipped: systemd-analyze is missing (Debian's package is called systemd)")
        sys.exit(SKIPPED)
    unittest.main(argv=sys.argv[:1])
