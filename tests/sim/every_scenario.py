"""Runs seed 1 of every scenario with each program. All runs must pass, with equal trace hashes.

    every_scenario.py KONSUL_SIM...
"""

import concurrent.futures
import json
import os
import pathlib
import subprocess
import sys
import time

SCENARIOS = pathlib.Path(__file__).resolve().parents[2] / "sim/scenarios"


def is_long(scenario: pathlib.Path) -> bool:
    return "suite: long" in scenario.read_text()


def check(scenario: pathlib.Path) -> bool:
    name, hashes, began = scenario.stem, [], time.monotonic()
    # The first check adds half to ASan's time, and the short scenarios run the same code with it.
    faster = "detect_stack_use_after_return=0:malloc_context_size=2"
    options = {"ASAN_OPTIONS": faster} if is_long(scenario) else {}
    for program in sys.argv[1:]:
        done = subprocess.run([program, "run", name, "--seed", "1", "--json", "--bundle="],
                              capture_output=True, text=True, check=False, env=options | os.environ)
        if done.returncode != 0:
            print(f"{name}: {program} failed:\n{done.stdout[:2000]}{done.stderr[:6000]}", flush=True)
            return False
        hashes.append(json.loads(done.stdout)["hash"])
    same = len(set(hashes)) == 1
    print(name, hashes[0] if same else f"DIFFERS: {hashes}", f"{time.monotonic() - began:.1f} s", flush=True)
    return same


def main() -> None:
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    long_first = sorted(SCENARIOS.glob("*.yaml"), key=is_long, reverse=True)
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        results = list(pool.map(check, long_first))
    print(f"{results.count(True)} passed, {results.count(False)} failed")
    sys.exit(not results or not all(results))


if __name__ == "__main__":
    main()
