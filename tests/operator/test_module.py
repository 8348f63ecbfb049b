"""The operator's unit tests pass, its generated files are current, and the chart checks its values."""

import pathlib
import shutil
import subprocess
import tempfile
import unittest

from kube import MODULE, ROOT


def template(release, *settings):
    return subprocess.run(["helm", "template", "-n", "default", release, MODULE / "chart",
                           *(f"--set={s}" for s in settings)],
                          capture_output=True, text=True, check=False)


class Module(unittest.TestCase):
    def test_units(self):
        subprocess.run(["go", "test", "./..."], cwd=MODULE, check=True)

    def test_generated_files_are_current(self):
        with tempfile.TemporaryDirectory() as directory:
            copy = shutil.copytree(MODULE, pathlib.Path(directory, MODULE.relative_to(ROOT)))
            pathlib.Path(directory, "sdk").symlink_to(ROOT / "sdk")
            shutil.rmtree(copy / "chart/crds")
            subprocess.run([copy / "generate.sh"], check=True)
            subprocess.run(["diff", "-ru", MODULE, copy], check=True)

    @unittest.skipUnless(shutil.which("helm"), "needs helm")
    def test_chart_values(self):
        subprocess.run(["helm", "lint", "--strict", "--quiet", MODULE / "chart"], check=True)
        for setting in ("replica=1", "replicas=two", "image.pullPolicy=always", "clusterNamespaces[0]=A",
                        "clusterNamespaces=null", "clusterNames={a|b}", "injectionNamespaces={A}",
                        "admissionPolicy=off", "webhookPort=443", "webhookPort=8080"):
            self.assertIn("schema", template("konsul", setting).stderr, setting)
        self.assertIn("in its own namespace", template("konsul", "clusterNamespaces={a,default}").stderr)
        rendered = template("1.dev", "clusterNamespaces={a,b}", "image.tag=2", "image.pullSecrets={key}",
                            "nodeSelector.disk=ssd", "tolerations[0].operator=Exists").stdout
        for text in ("name: konsul-1-dev-operator\n", 'namespace: "b"', "konsul-operator:2", "disk: ssd",
                     "-cluster-namespaces=a,b\n", "kubernetes.io/os: linux"):
            self.assertIn(text, rendered)
        # `helm upgrade --reuse-values` from an earlier release lacks these.
        missing = template("konsul", "clusterNames=null,injectionNamespaces=null,admissionPolicy=null",
                           "webhookPort=null")
        self.assertEqual(missing.stdout, template("konsul").stdout)

    def test_base_images_name_their_registry(self):
        self.assertNotRegex((MODULE / "Containerfile").read_text(),
                            r"(?m)^FROM (?!scratch$|(--platform=\S+ )?docker\.io/)")


if __name__ == "__main__":
    unittest.main()
