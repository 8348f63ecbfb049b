"""The image of cmd/packages/container, made and run without a registry and without a daemon.

Debian's image is made of Debian's packages (mmdebstrap), and micromamba's of this machine's copy. Both stages
of the recipe are built and run by buildah in a chroot, with this machine's compiler cache. Skipped without
these tools, or when not root; it takes minutes and some gigabytes.
"""

import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time
import urllib.request

ROOT = pathlib.Path(__file__).resolve().parents[2]
RECIPE = ROOT / "cmd/packages/container/Containerfile"
# The base image, where somebody has made one before.
BASE = os.environ.get("KONSUL_BASE_TAR")
HOST = "127.19.0.1"
API = f"http://{HOST}:8500/v1"
SKIPPED = 77
DEADLINE = 60.0


def run(*words, **more):
    done = subprocess.run(words, check=False, text=True, stdout=subprocess.PIPE, **more)
    assert done.returncode == 0, f"{words} failed:\n{done.stdout[-5000:]}"
    return done.stdout


def ask(method, path, body=None):
    end = time.monotonic() + DEADLINE
    while True:
        try:
            request = urllib.request.Request(API + path, body, method=method)
            return urllib.request.urlopen(request, timeout=DEADLINE).read()
        except OSError:
            if time.monotonic() > end:
                raise
            time.sleep(0.1)


def check_release_image_is_reproducible(directory):
    storage = pathlib.Path(directory, "storage.conf")
    storage.write_text(f'[storage]\ndriver="vfs"\ngraphroot="{directory}/store"\nrunroot="{directory}/run"\n')
    env = {"SOURCE_DATE_EPOCH": "1700000000", **os.environ,
           "CONTAINERS_STORAGE_CONF": str(storage), "BUILDAH_ISOLATION": "chroot"}
    architecture, sums = run("dpkg", "--print-architecture").strip(), []
    for copy in ("first", "second"):
        dist = shutil.copytree(ROOT / "out/dist", pathlib.Path(directory, copy))
        run(ROOT / "cmd/packages/images.sh", dist, architecture, "konsul", env=env)
        assert ".oci.tar: OK" in run("sha256sum", "--check", "SHA256SUMS", cwd=dist)
        sums.append((dist / "SHA256SUMS").read_text())
    assert sums[0] == sums[1], sums


def test(directory):
    def buildah(*words, **more):
        return run("buildah", "--root", f"{directory}/store", "--runroot", f"{directory}/run",
                   "--storage-driver", "vfs", *words, **more).strip()

    base = BASE or f"{directory}/base.tar"
    if not BASE:
        run("mmdebstrap", "--variant=minbase", "bookworm", base, stderr=subprocess.DEVNULL)
    container = buildah("from", "scratch")
    buildah("add", container, base, "/")
    # The locale is part of ccache's keys.
    for name in sorted({"LANG", "LC_ALL", "LC_CTYPE", "LC_MESSAGES"} & os.environ.keys()):
        buildah("config", "--env", f"{name}={os.environ[name]}", container)
    buildah("commit", "--rm", container, "docker.io/library/debian:12-slim")

    buildah("tag", "docker.io/library/debian:12-slim", "docker.io/library/debian:12")
    container = buildah("from", "scratch")
    buildah("copy", container, shutil.which("micromamba"), "/bin/micromamba")
    buildah("commit", "--rm", container, "docker.io/mambaorg/micromamba:2")
    check_release_image_is_reproducible(directory)
    cache = run("ccache", "--get-config", "cache_dir").strip()
    mounts = ["-v", f"{cache}:/root/.cache/ccache"]
    # Behind a TLS proxy, npm and micromamba in the build stage need the CAs that this machine's npm trusts.
    if authorities := os.environ.get("NODE_EXTRA_CA_CERTS"):
        pathlib.Path(directory, "npmrc").write_text("cafile=/npm-ca.pem\n")
        pathlib.Path(directory, "condarc").write_text("ssl_verify: /npm-ca.pem\n")
        mounts += ["-v", f"{authorities}:/npm-ca.pem:ro", "-v", f"{directory}/npmrc:/root/.npmrc:ro",
                   "-v", f"{directory}/condarc:/root/.condarc:ro"]
    buildah("build", "--isolation", "chroot", "--pull-never", *mounts, "-f", RECIPE, "-t", "konsul", ROOT)

    container = buildah("from", "--pull-never", "konsul")
    config = json.loads(buildah("inspect", container))["OCIv1"]["config"]
    assert config["User"] == "konsul", config
    words = ["buildah", "--root", f"{directory}/store", "--runroot", f"{directory}/run",
             "--storage-driver", "vfs", "run", "--isolation", "chroot", container, "--",
             *config["Entrypoint"]]
    assert run(*words, "version").startswith("Konsul v")
    assert run(*words[:-1], "id", "-u") == "100\n", "Kubernetes is told this number"
    run(*words[:-1], "test", "-s", "/etc/ssl/certs/ca-certificates.crt")
    # A server with data, not the development agent of the image's own words; twice, as after an update.
    for value in (None, b"hello"):
        with subprocess.Popen([*words, "agent", "-server", "-bootstrap-expect=1", f"-bind={HOST}",
                               f"-client={HOST}"]) as server:
            try:
                assert value is None or ask("GET", "/kv/a?raw") == value, "the data is in /konsul/data"
                assert ask("PUT", "/kv/a", b"hello") == b"true"
                ask("PUT", "/agent/leave")
                assert server.wait(DEADLINE) == 0
            finally:
                server.kill()


def main():
    has_tools = shutil.which("buildah") and shutil.which("micromamba") and (BASE or shutil.which("mmdebstrap"))
    if os.getuid() != 0 or not has_tools:
        print("skipped: needs root, buildah, micromamba and mmdebstrap")
        sys.exit(SKIPPED)
    with tempfile.TemporaryDirectory() as directory:
        test(directory)


main()
