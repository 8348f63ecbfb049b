"""The packages on a machine: installed, used, upgraded, removed, reinstalled, and that of Debian purged.

    test_packages.py BUILD DEB|RPM

The machine is this one, with all that is written going to memory and forgotten at the end, so it takes
root and an overlay file system; without them, or without rpmbuild, the test is skipped. What an RPM
depends on is not looked at here, as these are Debian's packages.
"""

import os
import pathlib
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "cluster"))

from printed import DOCS, Reader  # noqa: E402  (the path comes first)

BUILD = os.path.abspath(sys.argv[1])
KIND = sys.argv[2]
SKIPPED = 77
DEADLINE = 60.0
API = "http://127.0.0.1:8500/v1"
CONFIG, DATA, LOGS = map(pathlib.Path, ("/etc/konsul.d", "/var/lib/konsul", "/var/log/konsul"))
RELEASED = "e0f54dfe"  # 1.0.0
# tests/operator/test_plain_chart.py has the rest of the page.
PAGE = (DOCS / "operations/install.md").read_text().partition("\n## Kubernetes\n")[0]
RUNTIME = "needs a container runtime; test_container.py builds and runs the image with buildah"
NOT_RUN = {
    "make install                  # into /usr/local; PREFIX and DESTDIR change that": "compiles Konsul",
    "make install UI=OFF           # or cmake -DKONSUL_UI=OFF": "compiles Konsul",
    "make dist": "compiles Konsul; the phase runs it once, before this test",
    "editor /etc/konsul.d/konsul.hcl": "interactive",
    "systemctl enable --now konsul": "needs systemd; Service runs the unit's ExecStart",
    "systemctl enable --now konsul-edge": "needs systemd",
    "podman build -f cmd/packages/container/Containerfile -t konsul .": RUNTIME,
    "podman run -p 127.0.0.1:8500:8500 konsul": RUNTIME,
    "podman network create konsul": RUNTIME,
    "podman run --network konsul --name konsul-0 -v konsul-0:/konsul/data konsul agent -server "
    "-node=konsul-0 -bootstrap-expect=3 -retry-join=konsul-0 -retry-join=konsul-1 "
    "-retry-join=konsul-2": RUNTIME,
}


def run(*words, **more):
    return subprocess.run(words, check=True, text=True, stdout=subprocess.PIPE, **more).stdout


def package(directory, version, *settings):
    run("cpack", "-G", KIND, "--config", f"{BUILD}/CPackConfig.cmake", "-B", directory,
        "-R", version, *(f"-D{each}" for each in settings))
    return next(pathlib.Path(directory).glob(f"konsul?{version}*.{KIND.lower()}")).name


def released_package(directory):
    """Today's programs with the scripts of 1.0.0, whose RPM also listed the configuration directory."""
    scripts = [pathlib.Path(directory, name) for name in ("postinst", "prerm", "postrm")]
    for each in scripts:
        each.write_text(run("git", "-C", DOCS.parent, "show", f"{RELEASED}:cmd/packages/{each.name}"))
        each.chmod(0o755)
    control = ";".join(map(str, [*scripts, f"{BUILD}/cmd/packages/conffiles"]))
    return package(directory, "0.0.1", f"CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA={control}",
                   f"CPACK_RPM_POST_INSTALL_SCRIPT_FILE={scripts[0]}",
                   f"CPACK_RPM_PRE_UNINSTALL_SCRIPT_FILE={scripts[1]}", "CPACK_RPM_PRE_INSTALL_SCRIPT_FILE=",
                   "CPACK_RPM_EXCLUDE_FROM_AUTO_FILELIST_ADDITION=/etc;/usr/lib/systemd;/usr/share/man")


def install(name):
    if KIND == "DEB":
        run("dpkg", "-i", f"/{name}")
    else:
        run("rpm", "--force-debian", "-U", "--nodeps", f"/{name}")


def remove():
    run(*(["dpkg", "-r"] if KIND == "DEB" else ["rpm", "-e"]), "konsul")


def enter(directory):
    """Into a copy of this machine, in the mount namespace that this process has for itself."""
    run("mount", "--make-rprivate", "/")
    run("mount", "-t", "tmpfs", "packages", directory)
    for name in ("upper", "work", "root"):
        os.mkdir(f"{directory}/{name}")
    run("mount", "-t", "overlay", "overlay", "-o",
        f"lowerdir=/,upperdir={directory}/upper,workdir={directory}/work", f"{directory}/root")
    for name in ("proc", "dev"):
        run("mount", "--rbind", f"/{name}", f"{directory}/root/{name}")
    os.chroot(f"{directory}/root")
    os.chdir("/")


class Service:
    """What systemd does with the unit's ExecStart."""

    def __enter__(self):
        self.notify = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.notify.bind("\0konsul-test")
        self.notify.settimeout(DEADLINE)
        words = [line for line in pathlib.Path("/usr/lib/systemd/system/konsul.service").read_text()
                 .splitlines() if line.startswith("ExecStart=")][0][len("ExecStart="):].split()
        self.process = subprocess.Popen(
            ["setpriv", "--reuid=konsul", "--regid=konsul", "--clear-groups", *words],
            env={"NOTIFY_SOCKET": "@konsul-test", "WATCHDOG_USEC": "200000"})
        self.await_message(b"READY=1")
        self.await_message(b"WATCHDOG=1")
        return self

    def await_message(self, message):
        while self.notify.recv(100) != message:
            pass

    def __exit__(self, *_):
        self.process.terminate()
        self.await_message(b"STOPPING=1")
        assert self.process.wait(DEADLINE) == 0
        self.notify.close()


def ask(method, path, body=None):
    """Answered as soon as there is a leader."""
    end = time.monotonic() + DEADLINE
    while True:
        try:
            request = urllib.request.Request(API + path, body, method=method)
            return urllib.request.urlopen(request, timeout=DEADLINE).read()
        except OSError:
            if time.monotonic() > end:
                raise
            time.sleep(0.1)


def attributes(*paths):
    return run("stat", "-c", "%n %U:%G %a", *paths)


def install_as_printed(deb):
    os.makedirs("/checkout/out/dist")
    shutil.copy(f"/{deb}", "/checkout/out/dist")
    for each in DOCS.parent.glob("out/dist/konsul-edge-*"):
        shutil.copy(each, "/checkout/out/dist")
    pathlib.Path("/checkout/shop.token").touch()
    # There is no network, so apt must not know of newer versions than the installed ones.
    run("mount", "-t", "tmpfs", "lists", "/var/lib/apt/lists")
    not_run = dict(NOT_RUN)
    if "bookworm" not in pathlib.Path("/etc/os-release").read_text():
        not_run["apt install libldap-2.5-0 libxmlsec1-openssl    # Debian 12"] = "needs Debian 12"
    os.chmod("/usr/local/bin", 0o2775)
    Reader(cwd="/checkout").follow_twice(PAGE, not_run)
    assert attributes("/usr/local/bin").endswith(" 2775\n"), "the tarball keeps existing directories"
    assert run("/usr/local/bin/konsul-edge", "-version").startswith("Konsul")


def test(first, second):
    (install_as_printed if KIND == "DEB" else install)(first)
    assert attributes(CONFIG, DATA) == f"{CONFIG} root:konsul 750\n{DATA} konsul:konsul 700\n"
    run("konsul", "validate", "/etc/konsul.d")
    assert "leader-kill" in run("konsulctl", "chaos", "list")
    with Service():
        assert ask("PUT", "/kv/kept", b"hello") == b"true"
    config = pathlib.Path("/etc/konsul.d/konsul.hcl")
    config.write_text(config.read_text() + 'http_config { slow_request_ms = 7 }\n')
    install(second)
    assert "slow_request_ms = 7" in config.read_text(), "an upgrade keeps the configuration"
    with Service():
        assert ask("GET", "/kv/kept?raw") == b"hello"
    remove()
    assert not os.path.exists("/usr/bin/konsul")
    assert os.path.exists("/var/lib/konsul/wal"), "a removal keeps the data"
    if KIND == "RPM":
        saved = pathlib.Path("/etc/konsul.d/konsul.hcl.rpmsave").read_text()
        assert "slow_request_ms = 7" in saved, "a removal keeps a changed configuration"
        return
    run("dpkg", "-P", "konsul")
    assert not os.path.exists("/var/lib/konsul") and not os.path.exists("/etc/konsul.d")
    assert "konsul" not in pathlib.Path("/etc/passwd").read_text()


def secure():
    """Adds encryption at rest, TLS, ACLs and a gossip key. Returns the administrator's files."""
    (CONFIG / "keys").mkdir()
    LOGS.mkdir()
    (CONFIG / "keys/data.key").write_text(run("konsulctl", "keygen"))
    (CONFIG / "secure.hcl").write_text(
        f'secure = true\nencryption {{ key_file = "{CONFIG}/keys/data.key" }}\n')
    (CONFIG / "backup.key").write_text(run("konsulctl", "keygen"))
    files = {CONFIG: "konsul:adm 710", CONFIG / "konsul.hcl": "konsul:adm 440",
             CONFIG / "secure.hcl": "konsul:konsul 600", CONFIG / "keys": "konsul:root 500",
             CONFIG / "keys/data.key": "konsul:konsul 400", CONFIG / "backup.key": "root:root 640",
             DATA: "konsul:adm 750", LOGS: "konsul:adm 2750"}
    for path, wanted in files.items():
        run("chown", wanted.split()[0], path)
        run("chmod", wanted.split()[1], path)
    return list(files)


def securely(*words):
    """The output of konsulctl over HTTPS with the management token, as soon as there is a leader."""
    settings = {"KONSUL_HTTP_ADDR": "https://127.0.0.1:8501", "KONSUL_CACERT": f"{DATA}/secure/ca.pem",
                "KONSUL_HTTP_TOKEN_FILE": f"{DATA}/secure/management.token"}
    end = time.monotonic() + DEADLINE
    while True:
        try:
            return run("konsulctl", *words, env={**os.environ, **settings})
        except subprocess.CalledProcessError:
            if time.monotonic() > end:
                raise
            time.sleep(0.1)


def test_secured(released, first, second):
    install(released)
    files = secure()
    with Service():
        securely("kv", "put", "kept", "a secret value")
        assert "=" in securely("keyring", "-list"), "gossip has a key"
    assert not any(b"a secret value" in each.read_bytes() for each in (DATA / "wal").iterdir())
    files += [DATA / "secure", *(DATA / "secure").iterdir()]

    def keeps_files(name):
        before = attributes(*files)
        install(name)
        assert attributes(*files) == before, f"{name} changed\n{before}to\n{attributes(*files)}"
        assert not list(CONFIG.glob(".*")), "no temporary file is left"
        with Service():
            assert securely("kv", "get", "kept") == "a secret value\n"

    keeps_files(first)
    keeps_files(second)
    remove()
    if KIND == "RPM":
        files.remove(CONFIG / "konsul.hcl")  # RPM removes it with the package.
    keeps_files(second)


def main():
    if len(sys.argv) > 3:
        directory, packages = sys.argv[3], sys.argv[4:]
        texts = [pathlib.Path(directory, name).read_bytes() for name in packages]
        enter(directory)
        for name, text in zip(packages, texts):
            pathlib.Path("/", name).write_bytes(text)
        # Its own loopback.
        run("ip", "link", "set", "lo", "up")
        return (test if len(packages) == 2 else test_secured)(*packages)
    own = ["unshare", "--mount", "--net", "--pid", "--fork", "--kill-child"]
    if subprocess.run([*own, "true"], capture_output=True).returncode != 0:
        print("skipped: no namespaces of our own here (not root?)")
        sys.exit(SKIPPED)
    if KIND == "RPM" and not (shutil.which("rpmbuild") and shutil.which("rpm")):
        print("skipped: rpmbuild is not there (Debian's package is called rpm)")
        sys.exit(SKIPPED)
    with tempfile.TemporaryDirectory() as directory:
        current = re.search(r"project\(.* VERSION (.*)\)", (DOCS.parent / "CMakeLists.txt").read_text())[1]
        packages = [package(directory, version) for version in (current, f"{current}.1")]
        machine = [*own, sys.executable, __file__, BUILD, KIND, directory]
        sys.exit(subprocess.run([*machine, released_package(directory), *packages]).returncode or
                 subprocess.run([*machine, *packages]).returncode)


main()
