"""Tests the TypeScript SDK as a user gets it: packed, and installed outside the checkout."""

import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

import cluster

SDK = cluster.ROOT / "sdk/typescript"
TOOLS = SDK / "node_modules"
EXAMPLES = {"config": "color = blue", "leader": "finished", "service": "healthy: 127.0.0.1:8080"}


def run(*command, cwd=SDK, env=None):
    done = subprocess.run([str(each) for each in command], cwd=cwd, env=env, text=True, timeout=300,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    if done.returncode != 0:
        raise AssertionError(f"{command} failed:\n{done.stdout}")
    return done.stdout


class TypeScriptTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.home = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="konsul-ts-")))
        run(SDK / "generate.sh", cls.home / "generated.ts")  # also installs the tools
        run("npm", "pack", "--pack-destination", cls.home)
        (cls.home / "package.json").write_text('{"type": "module"}')
        run("npm", "install", "--no-audit", "--prefer-offline", *cls.home.glob("*.tgz"), cwd=cls.home)
        for name in ("@types", "esbuild", "playwright-core"):
            (cls.home / "node_modules" / name).symlink_to(TOOLS / name)
        for name in ("test", "examples"):
            shutil.copytree(SDK / name, cls.home / name)
        # Type-checks the tests and examples against the installed declarations.
        run(TOOLS / ".bin/tsc", "-p", "test", cwd=cls.home)

    def in_cluster(self, *command, **variables):
        with cluster.SdkCluster() as running:
            return run(*command, cwd=self.home, env={**running.environment(), **variables})

    def test_generated_types_are_current(self):
        current = (self.home / "generated.ts").read_text() == (SDK / "src/generated.ts").read_text()
        self.assertTrue(current, "run sdk/typescript/generate.sh")

    def test_scenarios_in_node(self):
        # c8 skips node_modules unless told otherwise.
        print(self.in_cluster(
            TOOLS / ".bin/c8", "--all", "--src=node_modules/@konsul/sdk/dist", "--no-exclude-node-modules",
            "--include=node_modules/@konsul/sdk/dist/*.js", "--exclude=**/generated.js",
            "--reporter=text", "--reporter=json-summary",
            "node", "--test-reporter=spec", "test/node.test.js"))
        total = json.loads((self.home / "coverage/coverage-summary.json").read_text())["total"]
        self.assertGreater(total["lines"]["total"], 500)
        for measure in ("lines", "branches", "functions"):
            self.assertGreater(total[measure]["pct"], 80, measure)

    def test_scenarios_in_chromium(self):
        found = map(shutil.which, ("chromium", "chromium-browser", "google-chrome"))
        browser = os.environ.get("CHROMIUM") or next(filter(None, found), None)
        self.assertTrue(browser, "Chromium is not on PATH. Install it, or set CHROMIUM to its path.")
        print(self.in_cluster("node", "--test-reporter=spec", "test/browser.test.js", CHROMIUM=browser))

    def test_examples(self):
        self.assertEqual({each.stem for each in SDK.glob("examples/*.ts")}, {*EXAMPLES, "browser"})
        with cluster.SdkCluster() as running:
            for name, expected in EXAMPLES.items():
                output = run("node", f"examples/{name}.js", cwd=self.home, env=running.environment())
                self.assertIn(expected, output)

    def test_declarations_in_a_browser_project(self):
        """No Node.js types, and the declarations themselves are checked."""
        (self.home / "browser.json").write_text(json.dumps({
            "files": ["examples/browser.ts"],
            "compilerOptions": {"strict": True, "noEmit": True, "target": "es2022", "module": "esnext",
                                "moduleResolution": "bundler", "types": [], "skipDefaultLibCheck": True},
        }))
        run(TOOLS / ".bin/tsc", "-p", "browser.json", cwd=self.home)

    def test_api_docs(self):
        run("npm", "run", "docs", "--", "--out", self.home / "docs")
        self.assertIn("fencingToken", (self.home / "docs/interfaces/Lock.html").read_text())


if __name__ == "__main__":
    unittest.main()
