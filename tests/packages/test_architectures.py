"""The tarballs of `make dist` work together, ARM under qemu-user, and can take over each other's data."""

import json
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/cluster"))

from harness import Api, fresh_subnet, wait_until  # noqa: E402

DIST = ROOT / "out/dist"
EMULATORS = {
    "x86_64": [],
    # qemu cannot map the 64 GiB that the tables reserve without a limit.
    "aarch64": ["prlimit", f"--as={16 << 30}", "qemu-aarch64", "-L", ROOT / "build/tools/sysroot-arm64"],
    "armv7l": ["qemu-arm", "-L", ROOT / "build/tools/sysroot-armhf"],
}


def run(*words, **more):
    return subprocess.check_output(words, text=True, **more)


class Architectures(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for machine in EMULATORS:
            (self.directory / machine).mkdir()
            for each in DIST.glob(f"*-{machine}.tar.gz"):
                run("tar", "-xf", each, "--strip-components=1", "-C", self.directory / machine)

    def command(self, machine, program, *words):
        return [*EMULATORS[machine], self.directory / machine / "bin" / program, *words]

    def start(self, *words):
        process = self.enterContext(subprocess.Popen(self.command(*words), cwd=self.directory))
        self.addCleanup(process.kill)
        return process

    def test_the_edge_program_is_small_and_needs_only_glibc(self):
        for machine, arch in zip(EMULATORS, ("amd64", "arm64", "armhf"), strict=True):
            program = self.directory / machine / "bin/konsul-edge"
            self.assertLess(program.stat().st_size, 10_000_000)
            needed = re.findall(r"NEEDED.*\[(\w+)", run("readelf", "--dynamic", program))
            self.assertEqual(set(needed) - {"libm", "ld"}, {"libc"})
            sbom = json.loads((self.directory / machine / "share/doc/konsul-edge/sbom.cdx.json").read_text())
            (openssl,) = (each for each in sbom["components"] if each["name"] == "libssl-dev")
            self.assertIn(f"arch={arch}", openssl["purl"])

    def test_the_arm64_package_runs_an_experiment(self):
        self.assertEqual(run("dpkg-deb", "--field", *DIST.glob("*_arm64.deb"), "Architecture"), "arm64\n")
        run(
            *self.command("aarch64", "konsul-chaos", "run", "leader-kill", "-mode=sim", "-runs=1"),
            cwd=self.directory,
        )

    def test_edge_nodes_follow_an_arm64_server(self):
        server, host = (f"{fresh_subnet()}.1" for _ in range(2))
        self.start(
            "aarch64",
            "konsul",
            "agent",
            "-secure",
            "-bootstrap-expect=1",
            "-data-dir=s",
            f"-bind={server}",
            f"-client={server}",
        )
        wait_until("a leader", Api(server).leader)
        variables = {
            "PATH": "/usr/bin",
            "KONSUL_HTTP_ADDR": f"https://{server}:8501",
            "KONSUL_CACERT": "s/secure/ca.pem",
            "KONSUL_HTTP_TOKEN_FILE": "s/secure/management.token",
        }

        def ctl(*words):
            return subprocess.run(
                self.command("aarch64", "konsulctl", *words),
                env=variables,
                cwd=self.directory,
                stdout=subprocess.PIPE,
                text=True,
                check=False,
            ).stdout

        wait_until(
            "the node's definition",
            lambda: ctl("edge", "set", "-shared-prefix=a/", "-service=consul", "site"),
        )
        (self.directory / "token").write_text(ctl("edge", "token", "site"))
        flags = [f"-http-addr={host}:8500", f"-dns-addr={host}:8600", f"-mqtt-addr={host}:1883"]
        subscribe = ["mosquitto_sub", "-h", host, "-c", "-i", "s", "-q", "2", "-t", "t"]
        previous, api = None, Api(host)
        self.addCleanup(api.close)
        for machine in ("armv7l", "aarch64", "x86_64", "armv7l"):
            node = self.start(
                machine, "konsul-edge", "-data-dir=e", "-token-file=token", "-allow-anonymous", *flags
            )
            wait_until(
                "a write", lambda value=machine: api.request("PUT", "/v1/kv/a/b", value).status == 200
            )
            wait_until("its upload", lambda value=machine: value in ctl("kv", "get", "a/b"))
            self.assertEqual(
                run("dig", "+short", "-p8600", f"@{host}", "consul.service.consul").strip(), server
            )
            received = subprocess.run([*subscribe, "-W", "2"], stdout=subprocess.PIPE, text=True, check=False)
            self.assertEqual(received.stdout.strip() or None, previous)
            run("mosquitto_pub", "-h", host, "-q", "2", "-t", "t", "-m", machine)
            previous = machine
            node.kill()
            node.wait()


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
