"""The Go SDK, installed from its module zip outside the checkout."""

import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest
import zipfile

from cluster import ROOT, SdkCluster

SDK = ROOT / "sdk/go"
MODULE, VERSION = "konsul.io/sdk/go", "v1.0.0"


def publish(proxy: pathlib.Path) -> None:
    """Writes the module in the layout of the GOPROXY protocol."""
    home = proxy / MODULE / "@v"
    home.mkdir(parents=True)
    (home / "list").write_text(f"{VERSION}\n")
    (home / f"{VERSION}.info").write_text(f'{{"Version": "{VERSION}"}}')
    shutil.copy(SDK / "go.mod", home / f"{VERSION}.mod")
    with zipfile.ZipFile(home / f"{VERSION}.zip", "w") as archive:
        archive.write(ROOT / "LICENSE", f"{MODULE}@{VERSION}/LICENSE")
        for file in filter(pathlib.Path.is_file, SDK.rglob("*")):
            archive.write(file, f"{MODULE}@{VERSION}/{file.relative_to(SDK)}")


class GoSdk(unittest.TestCase):
    home: pathlib.Path
    settings: dict[str, str]

    @classmethod
    def setUpClass(cls) -> None:
        cls.home = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="konsul-go-")))
        publish(cls.home / "proxy")
        shutil.copytree(ROOT / "tests/sdk/go", cls.home / "user")
        # The proxy has no other module, so the SDK cannot have a dependency.
        cls.settings = {
            "GOPROXY": (cls.home / "proxy").as_uri(),
            "GOSUMDB": "off",
            "GOMODCACHE": str(cls.home / "modules"),
            "GOFLAGS": "-modcacherw -buildvcs=false",
            "GOWORK": "off",
        }
        cls.go("mod", "edit", f"-dropreplace={MODULE}", f"-droprequire={MODULE}")
        cls.go("get", f"{MODULE}@{VERSION}")

    @classmethod
    def go(cls, *args: str, environment: dict[str, str] | None = None) -> str:
        done = subprocess.run(
            ["go", *args], cwd=cls.home / "user", env={**(environment or os.environ), **cls.settings},
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        if done.returncode != 0:
            raise AssertionError(f"go {' '.join(args)}:\n{done.stdout}")
        return done.stdout

    def test_scenarios_and_examples(self) -> None:
        self.assertIn(self.settings["GOMODCACHE"], self.go("list", "-f={{.Dir}}", MODULE))
        with SdkCluster() as cluster:
            environment = cluster.environment()
            for count in (1, 2):
                output = self.go("run", f"{MODULE}/examples/counter", environment=environment)
                self.assertIn(f"examples/go/counter is {count} at index", output)
                output = self.go("run", f"{MODULE}/examples/worker", environment=environment)
                self.assertIn("leads with fencing token", output)
            output = self.go("test", "-v", "-count=1", "-timeout=300s", f"-coverpkg={MODULE}", ".",
                             environment=environment)
        print(output)
        self.assertGreater(float(re.findall(r"coverage: ([\d.]+)%", output)[-1]), 80)

    def test_api_docs(self) -> None:
        self.assertIn("--- PASS: ExampleNew", self.go("test", "-v", MODULE))
        lines = self.go("doc", "-all", MODULE).splitlines()
        functions = [i for i, line in enumerate(lines) if re.match(r"func (?!.* Error\(\))", line)]
        self.assertGreater(len(functions), 50)
        self.assertEqual([lines[i] for i in functions if not lines[i + 1].startswith("    ")], [])

    def test_generated_types_are_current(self) -> None:
        generated = self.home / "types.gen.go"
        subprocess.run([SDK / "generate.sh", generated], check=True)
        self.assertTrue(
            generated.read_text() == (SDK / "api/types.gen.go").read_text(), "run sdk/go/generate.sh")

    def test_anonymous_structs_are_as_released(self) -> None:
        def structs(source: str) -> set[tuple[str, ...]]:
            return {(name, *field.split())
                    for name, body in re.findall(r"^type (\w+) struct {(.*?)^}", source, re.M | re.S)
                    for field in re.findall(r"^\t\w[^\n]*struct {.*?^\t}", body, re.M | re.S)}
        released = structs(subprocess.check_output(
            ["git", "-C", ROOT, "show", "e7af7d6:sdk/go/api/types.gen.go"], text=True))
        self.assertGreater(len(released), 20)
        changed = released - structs((SDK / "api/types.gen.go").read_text())
        self.assertEqual([each[:2] for each in changed], [], "remove the new fields in api/overlay.yaml")


if __name__ == "__main__":
    unittest.main()
