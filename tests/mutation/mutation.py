"""Applies a seeded sample of mutations, one at a time, and reports what killed each.

See docs/development/mutation.md. An interrupted run continues where it stopped.
"""

import argparse
import collections
import concurrent.futures
import dataclasses
import json
import os
import pathlib
import shutil
import signal
import sys
import time

import report
import sites
import steps
from build import Build
from report import Result
from sites import Site
from survey import Survey

ROOT = pathlib.Path(__file__).resolve().parents[2]
# The most steps that one mutant runs.
STEPS_MAX = {"cluster": 32, "trials": 32, "unit": 24, "process": 5}


class Sample:
    def __init__(self, survey: Survey, folder: pathlib.Path, stages: list[str]) -> None:
        self.survey = survey
        self.build = survey.build
        self.folder = folder
        self.stages = stages
        folder.mkdir(parents=True, exist_ok=True)

    def kills(self, site: Site, stage: str, result: Result) -> bool:
        work = self.folder / site.id
        objects = {site.path: work / "mutant.o"}
        began = time.monotonic()
        for baseline in self.survey.reaching(site, stage)[:STEPS_MAX[stage]]:
            step = baseline.step
            program = self.build.link(step.program, objects, work)
            if stage == "process":
                self.build.link_tools(objects, work)
            timeout = 90 + 2 * baseline.seconds if stage == "process" else 20 + 10 * baseline.seconds
            result.tried[stage] = result.tried.get(stage, 0) + 1
            outcome = steps.run(step, program, ROOT, timeout)
            # Real processes can fail by chance, and a busy machine can cause a timeout.
            if outcome.how and (stage == "process" or outcome.how == "timeout"):
                outcome = steps.run(step, program, ROOT, timeout)
            if outcome.how:
                result.verdict, result.step = stage, step.name
                result.how, result.detail = outcome.how, outcome.detail
                break
        result.seconds += time.monotonic() - began
        return result.verdict == stage

    def begin(self, site: Site) -> Result:
        """The stages that keep a CPU busy."""
        result = Result.of(site)
        compiled = self.folder / site.id / "mutant.o"
        shutil.rmtree(compiled.parent, ignore_errors=True)
        compiled.parent.mkdir()
        if self.build.compile({site.path: site.apply((ROOT / site.path).read_bytes())}, compiled):
            result.verdict = "invalid"
        elif self.build.is_unchanged(site.path, compiled):
            result.verdict = "same-code"
        else:
            any(self.kills(site, stage, result) for stage in self.stages if stage != "process")
        return result

    def finish(self, site: Site, result: Result) -> Result:
        if result.verdict == "survived" and "process" in self.stages:
            self.kills(site, "process", result)
        shutil.rmtree(self.folder / site.id)
        (self.folder / f"{site.id}.json").write_text(json.dumps(dataclasses.asdict(result)))
        print(f"{result.verdict:9} {site.id} {result.place} {site.kind} {result.original[:70]!r} "
              f"{result.step} {result.detail[:60]}")
        return result

    def run(self, queues: list[list[Site]], jobs: int, waiting_jobs: int) -> list[Result]:
        """Takes the first mutation that compiles from each queue. Queues may be the same list."""
        def one(queue: list[Site]) -> list[concurrent.futures.Future[Result]]:
            taken = []
            while queue:
                site = queue.pop(0)
                kept = self.folder / f"{site.id}.json"
                if kept.exists():
                    result = Result(**json.loads(kept.read_text()))
                    taken.append(resolved(result))
                else:
                    result = self.begin(site)
                    taken.append(waiting.submit(self.finish, site, result) if result.verdict == "survived"
                                 else resolved(self.finish(site, result)))
                if result.verdict != "invalid":
                    break
            return taken

        with (concurrent.futures.ThreadPoolExecutor(waiting_jobs) as waiting,
              concurrent.futures.ThreadPoolExecutor(jobs) as busy):
            futures = [each for taken in busy.map(one, queues) for each in taken]
            return sorted((each.result() for each in futures), key=lambda each: each.place)


def resolved(result: Result) -> concurrent.futures.Future[Result]:
    future: concurrent.futures.Future[Result] = concurrent.futures.Future()
    future.set_result(result)
    return future


def write_reach(survey: Survey, path: pathlib.Path) -> None:
    """Lists the mutations of the whole population that change nothing in any cluster scenario."""
    reached = survey.reached("cluster")
    missed = [site for site in survey.population if site.id not in reached]
    path.write_text("".join(f"{each.place} {each.id} {each.kind} {each.original}\n"
                            for each in map(Result.of, missed)))
    misses = collections.Counter(site.area for site in missed)
    for area, total in sorted(collections.Counter(site.area for site in survey.population).items()):
        print(f"{area:18} {total:5} mutations, {1 - misses[area] / total:.0%} change a cluster scenario")


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1, help="selects the sample")
    parser.add_argument("--count", type=int, default=100, help="mutants; 0 only surveys")
    parser.add_argument("--only", nargs="+", metavar="ID", help="these mutants instead of a sample")
    parser.add_argument("--stages", nargs="+", choices=steps.STAGES, default=list(steps.STAGES))
    parser.add_argument("--sim-seeds", type=int, default=4, help="seeds of each scenario to choose from")
    parser.add_argument("--jobs", type=int, default=len(os.sched_getaffinity(0)))
    parser.add_argument("--process-jobs", type=int, default=4, help="process tests at once; they mostly wait")
    parser.add_argument("--build", type=pathlib.Path, default=ROOT / "build/dev")
    parser.add_argument("--out", type=pathlib.Path, default=ROOT / "out/mutation")
    return parser.parse_args()


def main() -> None:
    options = parse_arguments()
    for each in (signal.SIGINT, signal.SIGTERM):
        signal.signal(each, steps.interrupt)
    out = options.out.resolve()
    if not (options.build / steps.SIMULATOR).exists():
        sys.exit(f"mutation: {options.build} is not a complete build; run make test")
    build = Build(options.build.resolve(), ROOT)
    population = sites.population(ROOT, build.libraries(steps.SIMULATOR))
    by_id = {site.id: site for site in population}
    if unknown := set(options.only or []) - set(by_id):
        sys.exit(f"mutation: no such mutant: {' '.join(sorted(unknown))}")
    stages = [stage for stage in steps.STAGES if stage in options.stages]
    listed = steps.simulator_steps(build, options.sim_seeds) + steps.process_steps(ROOT)
    if "unit" in stages:
        listed += steps.unit_steps(build)
    survey = Survey(build, population, out / "survey", options.jobs)
    survey.take([step for step in listed if step.stage in stages], options.process_jobs)
    if "cluster" in stages:
        write_reach(survey, out / "unreached.txt")
    if options.only:
        queues = [[by_id[name]] for name in options.only]
    else:
        queues = [sites.shuffled(population, options.seed)] * options.count
    # Results are kept for as long as the programs and the settings stay the same.
    version = sites.digest(f"{survey.version} {stages} {options.sim_seeds} {STEPS_MAX}")[:12]
    sample = Sample(survey, out / "results" / version, stages)
    results = sample.run(queues, options.jobs, options.process_jobs)
    if results and not options.only:
        name = out / f"sample-{options.seed}"
        name.with_suffix(".json").write_text(json.dumps([dataclasses.asdict(r) for r in results], indent=1))
        text = report.markdown(results, options.seed)
        name.with_suffix(".md").write_text(text)
        print(f"\n{text.split('## ')[0]}Details: {name}.md")


if __name__ == "__main__":
    main()
