"""The tests that may kill a mutant, in stages: cluster scenarios, trials, unit and process tests."""

import contextlib
import dataclasses
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import tempfile
import threading
import time

from build import Build

STAGES = ("cluster", "trials", "unit", "process")
SIMULATED = STAGES[:2]
SIMULATOR = "bin/konsul-sim"
GOSSIP_TRIALS = ("gossip-calm", "gossip-lossy", "gossip-faults", "gossip-twins", "gossip-steps")
CRASH_WORKLOADS = ("appends", "truncation", "votes", "compaction", "concurrent", "installation", "restart")
# The other test programs test the simulator, and some of them compare trace hashes.
UNIT_FOLDERS = ("core/", "storage/", "net/", "cmd/", "sim/gossip/")
# These need mounts, other programs or an idle machine, or are load tests.
SLOW_SCRIPTS = {"addresses", "bench", "cloud", "descriptors", "disk_full", "disk_stall", "greedy_writes",
                "kill_leader", "machine", "overload", "run_federation", "siege", "stress", "upgrade"}
EVERYTHING_SHARE = 40  # of seeds, compared with another scenario; each draws only a few workloads
MEMORY_BYTES = 4 << 30
running: dict[int, str] = {}  # scratch folders by process group
ending = threading.RLock()


@dataclasses.dataclass(frozen=True)
class Step:
    stage: str
    group: str  # scenario, test program or script
    name: str
    program: str  # relative to the build
    arguments: tuple[str, ...]


@dataclasses.dataclass(frozen=True)
class Outcome:
    how: str  # empty if it passed; else finding, crash, timeout or memory
    detail: str
    seconds: float


def simulator_steps(build: Build, seeds: int) -> list[Step]:
    def step(group: str, *arguments: str) -> Step:
        stage = "cluster" if arguments[0] == "run" else "trials"
        return Step(stage, group, " ".join(arguments), SIMULATOR, arguments)

    scenarios = [path.stem for path in sorted((build.root / "sim/scenarios").glob("*.yaml"))
                 if "suite: search" in path.read_text()]
    listed = subprocess.check_output([build.folder / SIMULATOR, "trials", "--list"], text=True)
    trials = [line.split()[0] for line in listed.splitlines()]
    numbers = [str(seed) for seed in range(1, seeds + 1)]
    return [*(step(name, "run", name, "--seed", str(seed)) for name in scenarios
              for seed in range(1, 1 + seeds * (EVERYTHING_SHARE if name == "everything" else 1))),
            *(step(name, "gossip", name, "--start", seed, "--seeds", "1")
              for seed in numbers for name in GOSSIP_TRIALS),
            *(step(name, "trials", name, "--start", seed, "--seeds", "1")
              for seed in numbers for name in trials),
            *(step(name, "crash-images", name, "--bound", "16") for name in CRASH_WORKLOADS)]


def unit_steps(build: Build) -> list[Step]:
    steps = []
    for program in build.programs():
        if program.startswith(UNIT_FOLDERS) and program.endswith("_test"):
            listed = subprocess.check_output([build.folder / program, "--gtest_list_tests"], text=True)
            steps += [Step("unit", program, f"{program} {suite}", program,
                           (f"--gtest_filter={suite}.*", "--gtest_fail_fast", "--gtest_brief=1"))
                      for suite in re.findall(r"(?m)^(\S+)\.(?: |$)", listed)]
    return steps


def process_steps(root: pathlib.Path) -> list[Step]:
    steps = []
    for path in [*sorted((root / "tests/cluster").glob("test_*.py")),
                 root / "tests/conformance/test_tables.py"]:
        script, suite = str(path.relative_to(root)), ""
        if path.stem.split("_", 1)[1] in SLOW_SCRIPTS or "chaos" in path.stem:
            continue
        for new_suite, case in re.findall(r"(?m)^class (\w+)|^    def (test\w*)", path.read_text()):
            suite = new_suite or suite
            if case:
                steps.append(Step("process", script, f"{script} {suite}.{case}", "bin/konsul",
                                  (script, f"{suite}.{case}")))
    return steps


def command_of(step: Step, program: pathlib.Path, root: pathlib.Path) -> list[str]:
    if step.stage == "process":
        # A network with only loopback: a mutated agent reaches nothing but its test.
        return ["unshare", "-n" if os.getuid() == 0 else "-rn", "sh", "-c", 'ip link set lo up && exec "$@"',
                "-", str(root / "build/tools/bin/test-python"), str(root / step.arguments[0]),
                *step.arguments[1:]]
    extra = ["--json", "--bundle="] if step.arguments[0] == "run" else []
    return [str(program), *step.arguments, *extra]


def explain(step: Step, output: str) -> str:
    if step.arguments[0] == "run":
        for line in output.splitlines():
            with contextlib.suppress(ValueError, LookupError, TypeError):
                finding = json.loads(line)["findings"][0]
                return f"{finding['oracle']}: {finding['text']}"
    found = re.search(r"(?m)^(\[  FAILED  \].*|\w*Error.*|finding.*|.*[Cc]heck failed.*)", output)
    return found[0] if found else output.strip()[-200:]


def end(group: int) -> None:
    with ending:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(group, signal.SIGKILL)
        shutil.rmtree(running.pop(group), ignore_errors=True)


def interrupt(*_: object) -> None:
    """Holds the lock to the end, so that no step that it kills counts as failed."""
    with ending:
        for group in list(running):
            end(group)
        os._exit(130)


def run(step: Step, program: pathlib.Path, root: pathlib.Path, timeout: float,
        environment: dict[str, str] | None = None, cpu_seconds: int = 0) -> Outcome:
    """Runs a step with this copy of its program, and ends every process that it started."""
    scratch = tempfile.mkdtemp(prefix="mutation-", dir="/dev/shm" if os.access("/dev/shm", os.W_OK) else None)
    os.chmod(scratch, 0o755)  # a test runs the agent as another user
    variables = {**os.environ, **(environment or {}), "KONSUL_BIN": str(program.parent), "TMPDIR": scratch,
                 "PYTHONPATH": str(root / "tests/cluster"), "PYTHONDONTWRITEBYTECODE": "1",
                 "RC_PARAMS": "seed=1"}
    command = ["prlimit", f"--data={MEMORY_BYTES}", "--core=0", f"--cpu={cpu_seconds or 'unlimited'}",
               *command_of(step, program, root)]
    began = time.monotonic()
    with tempfile.TemporaryFile() as log:
        process = subprocess.Popen(command, cwd=scratch, env=variables, stdin=subprocess.DEVNULL, stdout=log,
                                   stderr=log, start_new_session=True)
        running[process.pid] = scratch
        try:
            status = process.wait(timeout)
        except subprocess.TimeoutExpired:
            status = None
        finally:
            end(process.pid)
            process.wait()
        log.seek(max(0, log.seek(0, os.SEEK_END) - (8 << 20)))
        output = log.read().decode(errors="replace")
    seconds = time.monotonic() - began
    if status == 0:
        return Outcome("", "", seconds)
    if status is None:
        return Outcome("timeout", f"no result after {timeout:.0f} s", seconds)
    how = "memory" if "bad_alloc" in output else "crash" if status < 0 else "finding"
    return Outcome(how, " ".join(explain(step, output).split())[:200] or f"status {status}", seconds)
