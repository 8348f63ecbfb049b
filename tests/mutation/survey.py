"""Runs every step once without mutations, and records the sites that each would notice.

A step that fails here kills nothing. A mutant runs only the steps in which it changes something.
"""

import array
import concurrent.futures
import dataclasses
import hashlib
import itertools
import json
import pathlib
import shutil
import tempfile

import sites
import steps
from build import Build
from sites import Site
from steps import Step

HEADER = pathlib.Path(__file__).resolve().parent / "reach.h"
TIMEOUT = 240


@dataclasses.dataclass(frozen=True)
class Baseline:
    step: Step
    passed: bool
    seconds: float
    counts: dict[str, int]  # by the ID of the site


class Survey:
    def __init__(self, build: Build, population: list[Site], folder: pathlib.Path, jobs: int) -> None:
        self.build = build
        self.population = population
        self.folder = folder
        self.jobs = jobs
        self.baselines: list[Baseline] = []
        self.version = ""  # of all programs
        self.uncounted: set[str] = set()  # files that do not compile with counters
        (folder / "objects").mkdir(parents=True, exist_ok=True)
        (folder / "steps").mkdir(exist_ok=True)

    def compile(self, path: str) -> pathlib.Path | None:
        numbered = [each for each in enumerate(self.population) if each[1].path == path]
        source = sites.with_counters((self.build.root / path).read_bytes(), numbered)
        name = hashlib.sha256(source + HEADER.read_bytes() + self.build.original(path).read_bytes())
        output = self.folder / "objects" / f"{name.hexdigest()[:20]}.o"
        errors = "" if output.exists() else self.build.compile(path, source, output, "-include", str(HEADER))
        if errors:
            print(f"{path} does not compile with counters; every step counts as reaching it\n{errors[:600]}")
            self.uncounted.add(path)
        return None if errors else output

    def measure(self, step: Step, program: pathlib.Path, version: str) -> Baseline:
        kept = self.folder / "steps" / sites.digest(f"{step.name} {version}")[:20]
        if not kept.exists():
            with tempfile.NamedTemporaryFile() as counters:
                counters.truncate(4 * len(self.population))
                outcome = steps.run(step, program, self.build.root, TIMEOUT, {"KONSUL_REACH": counters.name})
                values = array.array("I", counters.read())
            if outcome.how:
                print(f"fails without a mutant: {step.name}: {outcome.detail}")
                return Baseline(step, False, outcome.seconds, {})
            counts = {site.id: n for site, n in zip(self.population, values, strict=True) if n}
            kept.write_text(json.dumps([True, outcome.seconds, counts]))
        return Baseline(step, *json.loads(kept.read_text()))

    def take(self, all_steps: list[Step], waiting_jobs: int) -> None:
        with concurrent.futures.ThreadPoolExecutor(self.jobs) as pool:
            paths = sorted({site.path for site in self.population})
            compiled = zip(paths, pool.map(self.compile, paths), strict=True)
            objects = {path: each for path, each in compiled if each}
        shutil.rmtree(self.folder / "programs", ignore_errors=True)
        for stage, group in itertools.groupby(all_steps, lambda step: step.stage):
            listed = list(group)
            print(f"Surveying {len(listed)} {stage} steps")
            programs = {name: self.build.link(name, objects, self.folder / "programs")
                        for name in {step.program for step in listed}}
            if stage == "process":
                self.build.link_tools(objects, self.folder / "programs")
            # Real processes do not repeat exactly, so only changed sites make their counts outdated.
            of_sites = sites.digest(" ".join(site.id for site in self.population))
            versions = {name: of_sites if stage == "process" else file_digest(program)
                        for name, program in programs.items()}
            self.version = sites.digest(f"{self.version} {sorted(versions.items())}")
            jobs = waiting_jobs if stage == "process" else self.jobs
            with concurrent.futures.ThreadPoolExecutor(jobs) as pool:
                self.baselines += pool.map(self.measure, listed, [programs[s.program] for s in listed],
                                           [versions[s.program] for s in listed])

    def reaching(self, site: Site, stage: str) -> list[Baseline]:
        """The passing steps that the mutation affects: the most affected of each group first."""
        def weight(each: Baseline) -> float:
            count = each.counts.get(site.id, 0)
            # Simulations are ranked without wall time, which would make their choice vary.
            return count if stage == "simulator" else count**0.25 / (1 + each.seconds)

        found = [each for each in self.baselines if each.step.stage == stage and each.passed
                 and (site.id in each.counts or site.path in self.uncounted)]
        groups: dict[str, list[Baseline]] = {}
        # A cluster passes a hot site far more often than the trial that is written to check it.
        for each in sorted(found, key=lambda b: (b.step.arguments[0] == "trials", weight(b)), reverse=True):
            groups.setdefault(each.step.group, []).append(each)
        # The Nth most affected group gets a share of 1/N.
        ranked = [((place + 1) * (turn + 1), place, each) for place, group in enumerate(groups.values())
                  for turn, each in enumerate(group)]
        return [each for *_, each in sorted(ranked, key=lambda item: item[:2])]

    def reached(self, stage: str) -> set[str]:
        return {name for each in self.baselines if each.step.stage == stage for name in each.counts}


def file_digest(path: pathlib.Path) -> str:
    return hashlib.sha256(path.read_bytes()).hexdigest()
