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
import zlib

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
    seconds: float
    counts: array.array[int]  # by the number of the site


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
        # Sites keep their numbers, so that an edit recompiles only its own batch.
        kept = folder / "numbers.json"
        self.numbers: dict[str, int] = json.loads(kept.read_text()) if kept.exists() else {}
        for site in population:
            self.numbers.setdefault(site.id, len(self.numbers))
        kept.write_text(json.dumps(self.numbers))

    def compile(self, batch: dict[str, list[tuple[int, Site]]]) -> pathlib.Path | None:
        changed = {path: sites.with_counters((self.build.root / path).read_bytes(), numbered)
                   for path, numbered in batch.items()}
        name = hashlib.sha256(b"".join([*changed.values(), HEADER.read_bytes(),
                                        self.build.original(min(batch)).read_bytes()]))
        output = self.folder / "objects" / f"{name.hexdigest()[:20]}.o"
        errors = "" if output.exists() else self.build.compile(changed, output, "-include", str(HEADER))
        if not errors:
            return output
        faulty = {path for path in batch if f"{path}:" in errors} or set(batch)
        print(f"No counters in {', '.join(sorted(faulty))}; every step counts as reaching it\n{errors[:600]}")
        self.uncounted |= faulty
        rest = {path: each for path, each in batch.items() if path not in faulty}
        return self.compile(rest) if rest else None

    def measure(self, step: Step, program: pathlib.Path, version: str) -> Baseline | None:
        kept = self.folder / "steps" / sites.digest(f"{step.name} {version}")[:20]
        if not kept.exists():
            with tempfile.NamedTemporaryFile() as counters:
                counters.truncate(4 * len(self.numbers))
                outcome = steps.run(step, program, self.build.root, TIMEOUT, {"KONSUL_REACH": counters.name})
                if outcome.how:
                    print(f"fails without a mutant: {step.name}: {outcome.detail}")
                    return None
                kept.write_bytes(f"{outcome.seconds}\n".encode() + zlib.compress(counters.read(), 1))
        seconds, counts = kept.read_bytes().split(b"\n", 1)
        padded = zlib.decompress(counts).ljust(4 * len(self.numbers), b"\0")
        return Baseline(step, float(seconds), array.array("I", padded))

    def take(self, all_steps: list[Step], waiting_jobs: int) -> None:
        batches: dict[pathlib.Path, dict[str, list[tuple[int, Site]]]] = {}
        for site in self.population:
            batch = batches.setdefault(self.build.original(site.path), {})
            batch.setdefault(site.path, []).append((self.numbers[site.id], site))
        with concurrent.futures.ThreadPoolExecutor(self.jobs) as pool:
            compiled = zip(batches.values(), pool.map(self.compile, batches.values()), strict=True)
            objects = {min(batch): each for batch, each in compiled if each}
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
                measured = pool.map(self.measure, listed, [programs[s.program] for s in listed],
                                    [versions[s.program] for s in listed])
                self.baselines += filter(None, measured)

    def reaching(self, site: Site, stage: str) -> list[Baseline]:
        """The passing steps that the mutation affects: the most affected of each group first."""
        number = self.numbers[site.id]

        def weight(each: Baseline) -> float:
            count = each.counts[number]
            # Simulations are ranked without wall time, which would make their choice vary.
            return count if stage in steps.SIMULATED else count**0.25 / (1 + each.seconds)

        found = [each for each in self.baselines if each.step.stage == stage
                 and (each.counts[number] or site.path in self.uncounted)]
        groups: dict[str, list[Baseline]] = {}
        for each in sorted(found, key=weight, reverse=True):
            groups.setdefault(each.step.group, []).append(each)
        # The Nth most affected group gets a share of 1/N. Scripts are ranked among themselves,
        # because they run little code often but check every result.
        ranked = []
        for scripted in (True, False):
            chosen = [group for name, group in groups.items() if name.startswith("api-") == scripted]
            ranked += [((place + 1) * (turn + 1), place, each) for place, group in enumerate(chosen)
                       for turn, each in enumerate(group)]
        return [each for *_, each in sorted(ranked, key=lambda item: item[:2])]

    def reached(self, stage: str) -> set[str]:
        """The IDs of the sites that any step of this stage affects."""
        counts = [each.counts for each in self.baselines if each.step.stage == stage]
        return {site.id for site in self.population if any(each[self.numbers[site.id]] for each in counts)}


def file_digest(path: pathlib.Path) -> str:
    return hashlib.sha256(path.read_bytes()).hexdigest()
