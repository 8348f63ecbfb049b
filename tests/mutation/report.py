"""The results of a sample as Markdown."""

import collections
import dataclasses
import pathlib

from sites import Site
from steps import SIMULATED, STAGES

EQUIVALENT = pathlib.Path(__file__).resolve().parent / "equivalent.txt"


@dataclasses.dataclass
class Result:
    id: str
    area: str
    place: str
    kind: str
    original: str
    replacement: str
    verdict: str = "survived"  # or the stage that killed it, "invalid" or "same-code"
    how: str = ""
    step: str = ""
    detail: str = ""
    tried: dict[str, int] = dataclasses.field(default_factory=dict)  # steps by stage
    seconds: float = 0

    @staticmethod
    def of(site: Site) -> Result:
        return Result(site.id, site.area, f"{site.path}:{site.line}", site.kind,
                      " ".join(site.original.split()), " ".join(site.replacement.split()))


def labels() -> dict[str, str]:
    lines = [line for line in EQUIVALENT.read_text().splitlines() if line and not line.startswith("#")]
    return {line.split()[0]: line.split(maxsplit=2)[2] for line in lines}


def cell(words: str, most: int = 90) -> str:
    return (words if len(words) <= most else words[:most - 1] + "…").replace("|", "\\|")


def change(result: Result) -> str:
    to = f" → `{result.replacement}`" if result.kind == "drop" else ""
    return f"| `{result.id}` | {result.place} | {result.kind} `{cell(result.original)}`{to} |"


def markdown(results: list[Result], seed: int) -> str:
    reasons = labels() | {each.id: "Same machine code" for each in results if each.verdict == "same-code"}
    valid = [each for each in results if each.verdict != "invalid"]
    killed = [each for each in valid if each.verdict in STAGES]
    equivalent = [each for each in valid if each not in killed and each.id in reasons]
    survivors = [each for each in valid if each not in killed and each not in equivalent]
    total = max(1, len(killed) + len(survivors))
    simulated = sum(each.verdict == "cluster" for each in killed)
    hows = collections.Counter(each.how for each in killed)
    lines = [f"# Mutation sample {seed}", "",
             f"Of {len(valid)} mutants, {len(equivalent)} are equivalent. Of the others, {len(killed)} "
             f"({len(killed) / total:.0%}) were killed, "
             f"{simulated} ({simulated / total:.0%}) by cluster scenarios.",
             f"Kills by kind: {', '.join(f'{n} {how}' for how, n in hows.most_common())}. "
             f"Mutations that did not compile and were redrawn: {len(results) - len(valid)}.", "",
             "| Area | Mutants | Scenarios | Trials | Unit tests | Process tests | Survived | Equivalent |",
             "|---|---|---|---|---|---|---|---|"]
    for area in [*sorted({each.area for each in valid}), "all"]:
        columns = [valid, *([each for each in killed if each.verdict == stage] for stage in STAGES),
                   survivors, equivalent]
        counts = [sum(area in (each.area, "all") for each in column) for column in columns]
        lines.append(f"| {area} | {' | '.join(map(str, counts))} |")
    lines += ["", "## Survivors", "", f"| ID | Place | Mutation | Steps run: {', '.join(STAGES)} |",
              "|---|---|---|---|"]
    lines += [f"{change(each)} {', '.join(str(each.tried.get(stage, 0)) for stage in STAGES)} |"
              for each in survivors]
    lines += ["", "## Equivalent", "", "Model-labelled, except where the code is the same.", "",
              "| ID | Place | Mutation | Reason |", "|---|---|---|---|"]
    lines += [f"{change(each)} {cell(reasons[each.id], 200)} |" for each in equivalent]
    lines += ["", "## Killed", "", "| ID | Place | Mutation | Stage | Step | Result |",
              "|---|---|---|---|---|---|"]
    for each in killed:
        by_oracle = each.verdict in SIMULATED and each.how == "finding"
        oracle = each.detail.split(":")[0] if by_oracle else each.how
        lines.append(f"{change(each)} {each.verdict} | `{each.step}` | {cell(oracle, 40)} |")
    return "\n".join(lines) + "\n"
