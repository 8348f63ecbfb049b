"""Lints every file that exempt.txt does not list, and type-checks such Python outside tests/.

    lint.py BUILD [--alone]

clang-tidy takes the files of a batch together, or with --alone one by one, which is slower but also
finds missing includes and unused aliases. BUILD is a complete build. clang-tidy runs again on a
file only when its inputs have changed.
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
PLUGIN_SOURCE = "tests/lint/skip_system_headers.cc"
PLUGIN = ROOT / "build/tools/clang-tidy/plugin.so"  # built by .ci/install-tools
NOT_IN_PACKAGED_LIBRARY = (
    r"ranges::(contains|to|fold_\w+|starts_with|ends_with|find_last\w*|iota)\b"
    r"|views::(zip|enumerate|chunk|slide|adjacent|pairwise|cartesian|join_with|stride|repeat|as_)"
    r"|std::(print|println|format|flat_map|flat_set|generator|forward_like|from_range|bind_back)\b"
    r"|\.(append|insert|assign)_range\(")
sys.path.insert(0, str(HERE.parent / "layering"))

from tree import source_files, table_lines  # noqa: E402
from units import units_of  # noqa: E402


def passes(*command):
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        print(f"{command[0]} failed:\n{done.stdout}{done.stderr}")
    return done.returncode == 0


def finds_planted(build, command):
    """A plugin that hid our own code from the checks would let every file pass."""
    planted = shutil.copyfile(HERE / "planted.txt", build / "linted/planted.h")
    done = subprocess.run([*command, planted, "--", "-xc++", "-std=c++23"],
                          capture_output=True, text=True, check=False)
    listed = subprocess.check_output([*command, "--list-checks"], text=True)
    missed = [check for check in listed.split(":")[1].split() if f"[{check}," not in done.stdout]
    if missed:
        print(f"not reported in planted.txt: {' '.join(missed)}\n{done.stderr}")
    return not missed


def clang_tidy(build, sources, headers):
    """Yields a job for each source, and for each header that none of them includes."""
    command = ["clang-tidy-22", "--quiet",
               f"--config-file={HERE}/clang-tidy.yaml", "--extra-arg=-w"]
    units = units_of(build, ROOT)
    included = {name: re.findall(r'#include "(.*)"', (ROOT / name).read_text())
                for name in sources + headers}
    (build / "linted").mkdir(exist_ok=True)
    if PLUGIN.exists():
        command.append(f"--load={PLUGIN}")
        yield finds_planted, build, command
    else:
        print("clang-tidy is slow without its plugin; run .ci/install-tools lint")
        included.pop(PLUGIN_SOURCE, None)  # needs clang's headers

    def inputs(name):
        return [ROOT / name] + [path for each in included[name] if each in headers
                                for path in inputs(each)]

    def lint(names, file):
        paths = [*(path for name in names for path in inputs(name)), HERE / "clang-tidy.yaml",
                 ROOT / PLUGIN_SOURCE, units[names[0]].output if names[0] in units else file]
        flags = ["--", "-std=c++23", f"-isystem{PLUGIN.parent}/include"] if names == [PLUGIN_SOURCE] else []
        stamp = build / "linted" / hashlib.sha256(b"".join(p.read_bytes() for p in paths)).hexdigest()
        if not stamp.exists() and passes(*command, f"-p={build}/linted", file,
                                         f"--header-filter={'|'.join(headers + names)}", *flags):
            stamp.touch()
        return stamp.exists()

    reached = {each for names in included.values() for each in names}
    # Precompiled headers count as system headers, on which clang-tidy is silent.
    precompiled = re.findall(r"<(core/.*?)>", (ROOT / "cmake/compile.cmake").read_text())
    for name in precompiled:
        precompiled += set(re.findall(r'#include "(core/.*)"', (ROOT / name).read_text())) - set(precompiled)
    groups, commands = {}, {ROOT / name: unit.command for name, unit in units.items()}
    for name in included:
        if name not in reached or name in precompiled:
            batch = units[name].sources if name in units and "--alone" not in sys.argv else [name]
            names, file = [each for each in batch if each in included], ROOT / name
            if len(names) > 1:
                file = build / "linted" / names[0].replace("/", "-")
                file.write_text("".join(f'#include "{each}"\n' for each in names))
                commands[file] = units[name].command
            groups[file] = names
    # clang-tidy does not follow a link to the compiler's configuration file, which may select a libstdc++.
    (build / "linted/compile_commands.json").write_text(json.dumps([
        {"directory": str(build), "file": str(file),
         "arguments": [f"{os.path.dirname(os.path.realpath(compiler))}/clang++", *flags, str(file)]}
        for file, (compiler, *flags) in commands.items()]))
    for file, names in groups.items():
        yield lint, names, file


def uses_only_the_packaged_library(files):
    """`make dist` links Debian's libstdc++, which is older than that of the other builds."""
    found = [f"{name}: {match[0]}" for name in files
             for match in re.finditer(NOT_IN_PACKAGED_LIBRARY, (ROOT / name).read_text())]
    if found:
        print("libstdc++ 12, which the packages use, lacks these:", *found, sep="\n")
    return not found


def go_is_formatted(files):
    wrong = subprocess.check_output(["gofmt", "-l", *files], cwd=ROOT, text=True)
    if wrong:
        print(f"run gofmt -w on:\n{wrong}")
    return not wrong


def go_vet(files):
    """Yields a job for each module, and for each file that is a program without one."""
    modules = [os.path.dirname(name) for name in source_files(ROOT, "go.mod")]
    for module in modules:
        # These have third-party clients to download; the test that builds one vets it.
        if not re.match("tests/(clients/|holders/|operator/(adapter|conformance|flux))", module):
            yield passes, "env", f"--chdir={module}", "govet", "./..."
    for name in files:
        if not any(name.startswith(f"{module}/") for module in modules):
            yield passes, "govet", name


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
            (uses_only_the_packaged_library, source_files(ROOT, ".cc") + source_files(ROOT, ".h")),
            (go_is_formatted, ending(".go")),
            *go_vet(ending(".go")),
            *clang_tidy(build, ending(".cc"), ending(".h"))]
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        results = [each.result() for each in [pool.submit(*job) for job in jobs]]
    print(f"{results.count(True)} passed, {results.count(False)} failed")
    sys.exit(not all(results))


if __name__ == "__main__":
    main()
