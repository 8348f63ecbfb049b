"""Lists the mutations of some files that the simulator misses, to guide work on its oracles.

One simulator contains all mutations, and KONSUL_MUTANT selects one. This needs no compiler
per mutant. It is not the measurement; see docs/development/mutation.md.
"""

import argparse
import collections
import concurrent.futures
import os
import pathlib
import re
import signal
import time

import sites
import steps
from build import Build
from report import Result
from sites import Site
from survey import Survey

ROOT = pathlib.Path(__file__).resolve().parents[2]
HELD_OUT = 120  # a sample of 100 redraws those that do not compile


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("paths", nargs="+", metavar="PATH", help="start of the paths of files")
    parser.add_argument("--steps", default="^run", metavar="REGEX", help="only steps that match: 'run mesh'")
    parser.add_argument("--seeds", type=int, default=4, help="seeds of each scenario to choose from")
    parser.add_argument("--most", type=int, default=4, help="steps per mutant")
    parser.add_argument("--for", dest="seconds", type=float, default=60, help="stop trying after this time")
    parser.add_argument("--hold-out", type=int, nargs="*", default=[], metavar="SEED",
                        help="ignore the mutants of these samples, to measure with them later")
    parser.add_argument("--forget", action="store_true", help="try mutants again that were killed before")
    parser.add_argument("--build", type=pathlib.Path, default=ROOT / "build/dev")
    parser.add_argument("--out", type=pathlib.Path, default=ROOT / "out/mutation/survey")
    return parser.parse_args()


def killer(survey: Survey, site: Site, most: int) -> str:
    """The scenario or trial that kills this mutant, and its oracle; empty if none does."""
    number = str(survey.numbers[site.id])
    for baseline in [each for stage in steps.SIMULATED for each in survey.reaching(site, stage)[:most]]:
        outcome = steps.run(baseline.step, survey.folder / "programs" / steps.SIMULATOR, ROOT, 60,
                            {"KONSUL_MUTANT": number}, cpu_seconds=1 + round(2 * baseline.seconds))
        if outcome.how:
            named = outcome.how == "finding" and re.match(r"(?:finding )?([\w-]+): ", outcome.detail)
            return f"{baseline.step.group}/{named[1] if named else outcome.how}"
    return ""


def show(title: str, listed: list[Site]) -> None:
    path = ""
    for site in sorted(listed, key=lambda each: (each.path, each.line)):
        if site.path != path:
            path = site.path
            print(f"{title} in {path}")
        print(f"  {site.line} {site.kind} {Result.of(site).original[:70]}")


def main() -> None:
    options = parse_arguments()
    for each in (signal.SIGINT, signal.SIGTERM):
        signal.signal(each, steps.interrupt)
    build = Build(options.build.resolve(), ROOT)
    population = sites.population(ROOT, build.libraries(steps.SIMULATOR))
    hidden = {site.id for seed in options.hold_out for site in sites.shuffled(population, seed)[:HELD_OUT]}
    chosen = [site for site in sites.shuffled(population, 0)
              if site.path.startswith(tuple(options.paths)) and site.id not in hidden]
    if not chosen:
        raise SystemExit(f"explore: no simulated file starts with {' or '.join(options.paths)}")

    survey = Survey(build, population, options.out.resolve(), len(os.sched_getaffinity(0)))
    survey.take([step for step in steps.simulator_steps(build, options.seeds)
                 if re.search(options.steps, step.name)], 1)
    ledger = survey.folder / "killed.txt"
    ledger.touch()
    killed = dict(line.split() for line in ledger.read_text().splitlines())
    if options.forget:
        for site in chosen:
            killed.pop(site.id, None)

    reached = survey.reached("cluster") | survey.reached("trials")
    remaining = [site for site in chosen if site.id not in killed]
    unreached = [site for site in remaining if site.id not in reached]
    survivors = []
    end = time.monotonic() + options.seconds

    def attempt(site: Site) -> None:
        if site.id in reached and time.monotonic() < end:
            if group := killer(survey, site, options.most):
                killed[site.id] = group
            else:
                survivors.append(site)

    with concurrent.futures.ThreadPoolExecutor(survey.jobs) as pool:
        list(pool.map(attempt, remaining))
    ledger.write_text("".join(f"{name} {group}\n" for name, group in killed.items()))

    show("Unreached", unreached)
    show("Survived", survivors)
    by = collections.Counter(killed[site.id] for site in chosen if site.id in killed)
    print(f"Of {len(chosen)}: {by.total()} killed, {len(survivors)} survived, {len(unreached)} unreached, "
          f"{len(chosen) - by.total() - len(survivors) - len(unreached)} not tried")
    print("Killed by", ", ".join(f"{group} {count}" for group, count in sorted(by.items())))


if __name__ == "__main__":
    main()
