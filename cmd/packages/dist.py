"""Packs builds of the "dist" presets: tarballs, debs, CycloneDX SBOMs and their checksums.

    dist.py BUILD OUTPUT [CROSS_BUILD...]

The SBOM and the license texts come from the Debian packages that own the linked archives, and
from the npm packages of the web UI. Files are dated SOURCE_DATE_EPOCH, by default the commit's time.
"""

import hashlib
import json
import os
import platform
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from urllib.parse import quote

# Libraries that are compiled in from their headers.
HEADERS = ["boost/version.hpp", "flatbuffers/flatbuffers.h", "fmt/format.h", "protozero/version.hpp",
           "spdlog/spdlog.h", "xxhash.h"]
MACHINES = {"arm64": "aarch64", "armhf": "armv7l"}


def run(*command: str | Path, cwd: Path | None = None) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, cwd=cwd).stdout


def architecture(build: Path) -> str:
    """Empty for this machine's."""
    return "".join(re.findall(r"^KONSUL_ARCH:\w+=(\w+)", (build / "CMakeCache.txt").read_text(), re.M))


def sysroot(build: Path) -> str:
    arch = architecture(build)
    return arch and str((build.parent / f"tools/sysroot-{arch}").resolve())


def query(build: Path, *arguments: str) -> str:
    return run("dpkg-query", f"--admindir={sysroot(build)}/var/lib/dpkg", *arguments)


def linked_packages(build: Path, program: str) -> list[str]:
    files = [line.removeprefix(sysroot(build))
             for each in build.glob(f"bin/{program}*.archives") for line in each.read_text().splitlines()]
    owners = query(build, "--search", *files, *(f"/usr/include/{name}" for name in HEADERS))
    return sorted({line.split(": ")[0] for line in owners.splitlines()})


def component(build: Path, package: str) -> dict[str, str]:
    fields = "${Package} ${Version} ${Architecture} ${source:Package}"
    name, version, arch, source = query(build, "--show", f"--showformat={fields}", package).split()
    system = platform.freedesktop_os_release()
    distro = f"{system['ID']}-{system.get('VERSION_ID', 'unstable')}"
    purl = f"pkg:deb/{system['ID']}/{quote(name)}@{quote(version)}"
    return {"type": "library", "name": name, "version": version,
            "purl": f"{purl}?arch={arch}&distro={distro}&upstream={quote(source)}"}


def npm_packages(build: Path) -> list[Path]:
    """The directories of the packages that the embedded UI depends on."""
    if "\nKONSUL_UI:BOOL=OFF" in (build / "CMakeCache.txt").read_text():
        return []
    root = build / "ui-build/ui"
    found: set[Path] = set()

    def visit(package: Path) -> None:
        for name in json.loads((package / "package.json").read_text()).get("dependencies", {}):
            candidates = (each / "node_modules" / name for each in (package, *package.parents))
            directory = next(each for each in candidates if each.is_dir())
            if directory not in found:
                found.add(directory)
                # Vite and Rolldown add loaders to the bundle; their dependencies only run in the build.
                if name == "vite":
                    found.add(root / "node_modules/rolldown")
                else:
                    visit(directory)

    visit(root)
    return sorted(found)


def npm_component(directory: Path) -> dict[str, object]:
    package = json.loads((directory / "package.json").read_text())
    return {"type": "library", "name": package["name"], "version": package["version"],
            "purl": f"pkg:npm/{quote(package['name'])}@{quote(package['version'])}",
            "licenses": [{"expression": package["license"]}]}


def npm_license(directory: Path) -> bytes:
    files = sorted(directory.glob("[Ll][Ii][Cc][Ee][Nn][CcSs][Ee]*"))
    if not files:
        sys.exit(f"dist.py: {directory} has no license file, so it cannot be distributed")
    return b"\n".join(each.read_bytes() for each in files)


def describe(build: Path, version: str, program: str) -> None:
    to = build if program == "konsul" else build / f"{program}.doc"
    to.mkdir(exist_ok=True)
    components = [component(build, package) for package in linked_packages(build, program)]
    bundled = {each: npm_component(each) for each in npm_packages(build) if program == "konsul"}
    konsul = {"type": "application", "name": program, "version": version,
              "licenses": [{"license": {"id": "Apache-2.0"}}]}
    (to / "sbom.cdx.json").write_text(json.dumps({
        "bomFormat": "CycloneDX", "specVersion": "1.5", "version": 1,
        "metadata": {"component": konsul}, "components": [*components, *bundled.values()]},
        indent=2) + "\n")
    # Packages from one source have the same text.
    texts = {Path(f"{sysroot(build)}/usr/share/doc", each["name"], "copyright").read_bytes(): each["name"]
             for each in components}
    for directory, package in bundled.items():
        text = npm_license(directory)
        texts[text] = f"{texts[text]}, {package['name']}" if text in texts else str(package["name"])
    (to / "third-party-licenses.txt").write_bytes(
        b"".join(f"\n==== {name} ====\n\n".encode() + text for text, name in texts.items()))


def shared_libraries(build: Path, *programs: str) -> str:
    """The packages that these programs load, as in a Depends field."""
    with tempfile.TemporaryDirectory() as directory:
        Path(directory, "debian").mkdir()
        Path(directory, "debian/control").touch()
        found = run("dpkg-shlibdeps", "-O", *(build / "bin" / each for each in programs), cwd=Path(directory))
    return found.strip().removeprefix("shlibs:Depends=")


def tarball(build: Path, part: str, name: str, output: Path) -> Path:
    path = output / f"{name}.tar.gz"
    with tempfile.TemporaryDirectory() as stage:
        run("cmake", "--install", build, "--component", part, "--strip", "--prefix", f"{stage}/{name}")
        run("tar", "--owner=0", "--group=0", "--sort=name", f"--mtime=@{os.environ['SOURCE_DATE_EPOCH']}",
            "-czf", path, "-C", stage, name)
    return path


def pack(native: Path, output: Path, crossed: list[Path]) -> None:
    version = run(native / "bin/konsul", "version").split()[1].removeprefix("v")
    os.umask(0o022)
    if not os.environ.get("SOURCE_DATE_EPOCH"):
        failed, committed = subprocess.getstatusoutput("git log -1 --no-show-signature --format=%ct")
        os.environ["SOURCE_DATE_EPOCH"] = str(int(os.path.getmtime(__file__))) if failed else committed
    # The other architectures have the same packages.
    required = shared_libraries(native, "konsul", "konsulctl", "konsul-chaos")
    recommended = shared_libraries(native, "konsul-identity")
    output.mkdir(parents=True, exist_ok=True)
    files: list[Path] = []
    for build in (native, *crossed):
        suffix = f"{version}-linux-{MACHINES.get(architecture(build), platform.machine())}"
        if architecture(build) != "armhf":
            describe(build, version, "konsul")
            files.append(tarball(build, "programs", f"konsul-{suffix}", output))
            with tempfile.TemporaryDirectory() as stage:
                run("cpack", "-G", "DEB", "--config", build / "CPackConfig.cmake", "-B", stage,
                    "-D", f"CPACK_DEBIAN_PACKAGE_DEPENDS=ca-certificates, passwd, {required}",
                    "-D", f"CPACK_DEBIAN_PACKAGE_RECOMMENDS={recommended}")
                files.append(Path(shutil.copy(next(Path(stage).glob("*.deb")), output)))
            files.append(Path(shutil.copy(build / "sbom.cdx.json", output / f"konsul-{suffix}.cdx.json")))
        describe(build, version, "konsul-edge")
        files.append(tarball(build, "edge", f"konsul-edge-{suffix}", output))
    (output / "SHA256SUMS").write_text("".join(
        f"{hashlib.sha256(each.read_bytes()).hexdigest()}  {each.name}\n" for each in files))
    print(*files, output / "SHA256SUMS", sep="\n")


if __name__ == "__main__":
    pack(Path(sys.argv[1]).resolve(), Path(sys.argv[2]), [Path(each).resolve() for each in sys.argv[3:]])
