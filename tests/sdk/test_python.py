"""The Python SDK, built into a wheel and installed outside the checkout, against a real cluster.

SDK_PYTHON selects the interpreter of the installation. Arguments select tests, as for unittest.
"""

import concurrent.futures
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

from cluster import ROOT, SdkCluster

SDK = ROOT / "sdk/python"
TOOLS = ROOT / "build/tools/bin/sdk-python"
GENERATED = ["types.py", "_sync.py"]
MISUSE = """
import konsul

client = konsul.Client()
client.kv.put("a", 1)
client.kv.get("a").value
client.register({"Port": 80})
client.health.service("web")[0]["Services"]
text: str = client.kv.watch_prefix("a").next().value[0].value
konsul.AsyncClient().lock("a").acquire()
"""


class PythonSdkTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.home = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="konsul-python-")))
        cls.python = cls.home / "venv/bin/python"
        cls.call(ROOT / ".ci/install-tools", "sdk-python")
        # By default, `build` makes the sdist and then the wheel from the sdist.
        cls.call(TOOLS, "-m", "build", "--no-isolation", "--outdir", "dist", SDK)
        cls.call(os.environ.get("SDK_PYTHON", sys.executable), "-m", "venv", "venv")
        cls.call(cls.python, "-m", "pip", "install", "coverage>=7,<8", *cls.home.glob("dist/*.whl"))
        shutil.copytree(SDK / "examples", cls.home / "examples")
        shutil.copytree(ROOT / "tests/sdk/python", cls.home / "scenarios")
        readme = re.search(r"```python\n(.*?)```", (SDK / "README.md").read_text(), re.DOTALL)
        (cls.home / "examples/readme.py").write_text(readme[1])

    @classmethod
    def call(cls, *command, env=os.environ, status=0):
        done = subprocess.run(command, cwd=cls.home, env=env, stdout=subprocess.PIPE, text=True,
                              stderr=subprocess.STDOUT, timeout=300, check=False)
        if done.returncode != status:
            raise AssertionError(f"{command} exited with {done.returncode}:\n{done.stdout}")
        return done.stdout

    def test_scenarios(self):
        (self.home / ".coveragerc").write_text(
            "[run]\nsource_pkgs = konsul\nbranch = true\nparallel = true\n"
            f"omit = {', '.join('*/konsul/' + name for name in GENERATED)}\n")

        def run(kind, cluster):
            return self.call(self.python, "-W", "always", "-m", "coverage", "run", "-m", "unittest",
                             "discover", "--start-directory", "scenarios",
                             env={**cluster.environment(), "SDK_CLIENT": kind})

        # The scenarios mostly wait, so both clients run at once.
        with SdkCluster() as one, SdkCluster() as two, concurrent.futures.ThreadPoolExecutor() as pool:
            for output in pool.map(run, ["sync", "async"], [one, two]):
                print(output)
                self.assertNotRegex(output, "never awaited|never retrieved|was destroyed but")
        self.call(self.python, "-m", "coverage", "combine")
        print(self.call(self.python, "-m", "coverage", "report", "--show-missing", "--fail-under=80"))

    def test_examples(self):
        expected = {
            "async_election.py": r"(\w leads with token \d+\n){3}",
            "fenced_lock.py": r"fencing token \d+\n",
            "kv_and_watch.py": r"counter is 0\ncounter is 1\ncounter is 2\ncounter is 3\n",
            "readme.py": r"\d+\n\d+ \['app/.lock', 'app/color'\]\n",
            "register_service.py": r"healthy: 127.0.0.1:8080\n",
        }
        with SdkCluster() as cluster:
            env = cluster.environment()
            for example in sorted(self.home.glob("examples/*.py")):
                output = self.call(self.python, example, env["SDK_AUTH_METHOD"], env["SDK_BEARER_FILE"],
                                   env=env)
                self.assertRegex(output, rf"\A{expected.pop(example.name)}\Z")
        self.assertEqual(expected, {})

    def test_types_of_the_installed_package(self):
        (self.home / "misuse.py").write_text(MISUSE)
        output = self.call(TOOLS, "-m", "mypy", "--strict", "--python-executable", self.python,
                           "examples", "misuse.py", status=1)
        self.assertEqual(set(re.findall(r"^(\S+): error", output, re.MULTILINE)),
                         {f"misuse.py:{line}" for line in range(5, 11)}, output)

    def test_api_docs(self):
        (packages,) = self.home.glob("venv/lib/*/site-packages")
        output = self.call(TOOLS, "-m", "pdoc", "--no-search", "--no-show-source", "--output-directory",
                           "docs", "konsul", env={**os.environ, "PYTHONPATH": str(packages)})
        self.assertNotIn("Warn", output)
        page = (self.home / "docs/konsul.html").read_text()
        for name in ("Client.lock", "AsyncClient.lock", "KV.watch_prefix", "Lock.fencing_token"):
            self.assertIn(f'id="{name}"', page)
        self.assertIn('id="ServiceDefinition"', (self.home / "docs/konsul/types.html").read_text())

    def test_generated_files_are_current(self):
        out = self.home / "generated"
        out.mkdir()
        self.call(SDK / "generate.sh", out)
        for name in GENERATED:
            self.assertTrue((out / name).read_text() == (SDK / "src/konsul" / name).read_text(),
                            f"{name} is out of date; run sdk/python/generate.sh")


if __name__ == "__main__":
    unittest.main()
