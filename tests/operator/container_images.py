"""Images for a real container runtime, made without a registry.

The agent's image is the last stage of the project's recipe, on a base made of Debian's packages. The
package that the recipe installs is empty, and the programs under test are a further layer, so that the
slow part can stay in build/tools/node.
"""

import hashlib
import io
import json
import os
import pathlib
import re
import subprocess
import sysconfig
import tarfile
import tempfile
from collections.abc import Mapping
from typing import Any

from kube import ROOT

TOOLS = ROOT / "build/tools/node"
RECIPE = ROOT / "cmd/packages/container/Containerfile"
ENTRYPOINT = RECIPE.with_name("entrypoint.sh")
CONTROL = """Package: konsul
Version: 0
Architecture: all
Maintainer: Konsul
Description: Stands in for the package
Depends: ca-certificates
Recommends: bash
"""
Files = Mapping[str, pathlib.Path]


def base_archive() -> pathlib.Path:
    """Builds the agent's image without its programs, unless it is current. This needs the network."""
    digest = hashlib.sha256(RECIPE.read_bytes() + ENTRYPOINT.read_bytes()).hexdigest()[:16]
    archive = TOOLS / f"base-{digest}.tar"
    if archive.exists():
        return archive
    with tempfile.TemporaryDirectory() as name:
        work = pathlib.Path(name)

        def run(*words: str | pathlib.Path) -> str:
            env = {**os.environ, "BUILDAH_ISOLATION": "chroot"}
            return subprocess.check_output(words, env=env, text=True).strip()

        def buildah(*words: str | pathlib.Path) -> str:
            return run(
                "buildah", f"--root={work}/store", f"--runroot={work}/run", "--storage-driver=vfs", *words
            )

        run("mmdebstrap", "--quiet", "--variant=minbase", "bookworm", work / "debian.tar")
        container = buildah("from", "scratch")
        buildah("add", container, work / "debian.tar", "/")
        buildah("commit", "--rm", container, "docker.io/library/debian:12-slim")
        (work / "deb/DEBIAN").mkdir(parents=True)
        (work / "deb/DEBIAN/control").write_text(CONTROL)
        (work / "stage/konsul/out/dist").mkdir(parents=True)
        run("dpkg-deb", "--build", work / "deb", work / "stage/konsul/out/dist/konsul_0.deb")
        stage = f"--build-context=build={work}/stage"
        buildah("build", "--pull-never", stage, "-f", RECIPE, "-t", "base", ROOT)
        buildah("push", "base", f"docker-archive:{work}/base.tar:base:1")
        (work / "base.tar").move(archive)
    return archive


def with_libraries(programs: Files, on_base: bool = True) -> Files:
    """The programs in /usr/bin, and the shared libraries that the package would depend on."""
    files = {f"usr/bin/{name}": path for name, path in programs.items()}
    for program in programs.values():
        loaded = subprocess.run(["ldd", program], capture_output=True, text=True, check=False).stdout
        directory = f"usr/lib/{sysconfig.get_config_var('MULTIARCH')}"
        files |= {
            f"{directory}/{name}": pathlib.Path(path) for name, path in re.findall(r"(\S+) => (/\S+)", loaded)
        }
        if not on_base:  # the dynamic loader
            files |= {path[1:]: pathlib.Path(path) for path in re.findall(r"\t(/\S+)", loaded)}
    return files


def write(
    path: pathlib.Path, names: list[str], files: Files, base: pathlib.Path | None, **settings: Any
) -> None:
    """Writes an image in the format of `docker save`. The settings are those of its configuration."""
    architecture = subprocess.check_output(["dpkg", "--print-architecture"], text=True).strip()
    config: dict[str, Any] = {"architecture": architecture, "os": "linux", "config": {}}
    config["rootfs"] = {"type": "layers", "diff_ids": []}
    layers = []
    if base:
        with tarfile.open(base) as archive:

            def read(name: str) -> bytes:
                return (archive.extractfile(name) or io.BytesIO()).read()

            (manifest,) = json.loads(read("manifest.json"))
            config = json.loads(read(manifest["Config"]))
            layers = [read(name) for name in manifest["Layers"]]
    layer = io.BytesIO()
    with tarfile.open(fileobj=layer, mode="w", dereference=True) as archive:
        for target, source in files.items():
            archive.add(source, target, filter=lambda entry: entry.replace(mode=0o755, deep=False))
    layers.append(layer.getvalue())
    config.pop("history", None)
    config["config"] |= settings
    config["rootfs"]["diff_ids"].append("sha256:" + hashlib.sha256(layers[-1]).hexdigest())
    members = {f"{number}/layer.tar": each for number, each in enumerate(layers)}
    manifest = {"Config": "config.json", "RepoTags": names, "Layers": list(members)}
    members |= {"config.json": json.dumps(config).encode(), "manifest.json": json.dumps([manifest]).encode()}
    with tarfile.open(path, "w") as archive:
        for name, content in members.items():
            entry = tarfile.TarInfo(name)
            entry.size = len(content)
            archive.addfile(entry, io.BytesIO(content))
