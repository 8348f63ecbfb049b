"""What `make dist` wrote is hardened, and serves a service in a minimal Debian root.

Needs root and mmdebstrap.
"""

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile

DIST = pathlib.Path(__file__).resolve().parents[2] / "out/dist"
SKIPPED = 77
# The root has no DNS client but the C library.
RESOLVE = """
echo 'nameserver 127.0.0.1' >/etc/resolv.conf
konsulctl chaos run leader-kill -mode=sim -runs=2 -out=/tmp/chaos >&2 || exit
konsul agent -dev -node=n -dns-port=53 >/dev/null 2>&1 &
until konsulctl services register -name=web -address=10.1.2.3 >&2; do sleep 0.2; done
until getent hosts web.service.consul; do sleep 0.2; done
"""


def run(*words, **more):
    return subprocess.run(words, check=True, text=True, stdout=subprocess.PIPE, **more).stdout


def check_binary(path):
    elf = run("readelf", "--wide", "--dynamic", "--dyn-syms", "--segments", path)
    needed = re.findall(r"NEEDED.*\[(\w+)", elf)
    assert "libc" in needed and set(needed) <= {"libc", "libm", "ld"}, needed
    for mark in ("BIND_NOW", " PIE", "GNU_RELRO", "__stack_chk_fail", r"\w_chk@", "GNU_STACK.* RW "):
        assert re.search(mark, elf), (path, mark)


def check_resolves(root):
    inside = 'ip link set lo up && mount -t proc proc "$0/proc" && exec chroot "$0" sh -c "$1"'
    found = run("unshare", "-mnpf", "--kill-child", "sh", "-c", inside, root, RESOLVE, timeout=60)
    assert found.split() == ["10.1.2.3", "web.service.consul"], found


def check_reproducible(again):
    """Packing at another time and with another umask gives the same files."""
    top = DIST.parents[1]
    with tarfile.open(DIST / (DIST / "SHA256SUMS").read_text().split()[1]) as packed:
        env = {**os.environ, "SOURCE_DATE_EPOCH": str(packed.next().mtime)}
    run(sys.executable, "cmd/packages/dist.py", "build/dist", again, cwd=top, env=env, umask=0o077)
    first, second = (set(pathlib.Path(each, "SHA256SUMS").read_text().splitlines()) for each in (DIST, again))
    assert second and second <= first, second - first


def test(root):
    files = re.findall(r"(.*): OK", run("sha256sum", "--check", "SHA256SUMS", cwd=DIST))
    tarball, deb, sbom = (DIST / name for name in files[:3])
    names = {each["name"] for each in json.loads(sbom.read_text())["components"]}
    assert {"libssl-dev", "liblmdb-dev", "libspdlog-dev", "preact", "rolldown", "uplot"} <= names, names
    run("mmdebstrap", "--quiet", "--variant=minbase", "--include=ca-certificates,passwd", "trixie", root)

    run("tar", "-xf", tarball, "--strip-components=1", "-C", f"{root}/usr/local")
    check_resolves(root)
    shutil.rmtree(f"{root}/usr/local/bin")

    shutil.copy(deb, root)
    run("chroot", root, "dpkg", "--install", deb.name)
    check_resolves(root)
    for name in ("konsul", "konsulctl", "konsul-chaos"):
        check_binary(f"{root}/usr/bin/{name}")
    # The package was installed without these.
    recommended = run("dpkg-deb", "--field", deb, "Recommends")
    assert "libldap" in recommended and "libxmlsec1-openssl" in recommended, recommended
    assert "konsul-identity" in run(f"{root}/usr/bin/konsul-identity", input='{"Operation": "none"}')


if os.getuid() != 0 or not shutil.which("mmdebstrap"):
    print("skipped: needs root and mmdebstrap")
    sys.exit(SKIPPED)
with tempfile.TemporaryDirectory() as directory:
    os.chmod(directory, 0o755)
    check_reproducible(f"{directory}/again")
    test(f"{directory}/root")
