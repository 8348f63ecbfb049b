"""Lints every file that exempt.txt does not list, and type-checks such Python outside tests/.

    lint.py BUILD

BUILD is a complete build. clang-tidy runs again on a file only when its inputs have changed.
"""

import concurrent.futures
import hashlib
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
sys.path.insert(0, str(HERE.parent / "layering"))

from tree import source_files, table_lines  # noqa: E402


def passes(*command):
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        print(f"{command[0]} failed:\n{done.stdout}{done.stderr}")
    return done.returncode == 0


def clang_tidy(build, sources, headers):
    """Yields a job for each source, and for each header that none of them includes."""
    program = shutil.which("clang-tidy-19") or "clang-tidy"
    objects = {each["file"]: build / re.search(r" -o (\S+)", each["command"])[1]
               for each in json.loads((build / "compile_commands.json").read_text())}
    included = {name: re.findall(r'#include "(.*)"', (ROOT / name).read_text())
                for name in sources + headers}
    (build / "linted").mkdir(exist_ok=True)

    def inputs(name):
        return [ROOT / name] + [path for each in included[name] if each in headers
                                for path in inputs(each)]

    def lint(name):
        paths = [*inputs(name), HERE / "clang-tidy.yaml", objects.get(str(ROOT / name), ROOT / name)]
        stamp = build / "linted" / hashlib.sha256(b"".join(p.read_bytes() for p in paths)).hexdigest()
        if not stamp.exists() and passes(
                program, "--quiet", f"-p={build}", f"--config-file={HERE}/clang-tidy.yaml",
                f"--header-filter={'|'.join(headers)}", "--extra-arg=-w", name):
            stamp.touch()
        return stamp.exists()

    reached = {each for names in included.values() for each in names}
    for name in included:
        if name not in reached:
            yield lint, name


def main():
    build = pathlib.Path(sys.argv[1]).resolve()
    exempt = set(table_lines(HERE / "exempt.txt"))
    files = [name for name in source_files(ROOT, "") if name not in exempt]

    def ending(suffix):
        return [name for name in files if name.endswith(suffix)]

    shell = [name for name in files if re.match(rb"#!.*sh\n", (ROOT / name).read_bytes())]
    typed = [name for name in ending(".py") if not name.startswith("tests/")]
    jobs = [(passes, "ruff", "check", "--no-cache", f"--config={HERE}/ruff.toml", *ending(".py")),
            (passes, "mypy", "--strict", f"--cache-dir={build}/mypy", *typed),
            (passes, "shellcheck", *shell),
            *((passes, "go", "vet", name) for name in ending(".go")),
            *clang_tidy(build, ending(".cc"), ending(".h"))]
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        results = [each.result() for each in [pool.submit(*job) for job in jobs]]
    print(f"{results.count(True)} passed, {results.count(False)} failed")
    sys.exit(not all(results))


if __name__ == "__main__":
    main()
