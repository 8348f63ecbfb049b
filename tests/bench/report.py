"""Results of benchmarks: medians, verdicts on targets, tables, charts, and the common command line."""

import argparse
import dataclasses
import html
import json
import pathlib
import statistics
import sys
from collections.abc import Callable
from typing import Any

from deployment import PROBLEMS, ROOT, Unavailable, exit_on_sigterm

MET, MISSED, FAILED, NOT_MEASURED = "met", "missed", "failed", "not measured"
COLORS = {"Konsul": "#2563eb", "Consul": "#d9467a", "etcd": "#d98e04", "Unbound": "#2f9e6e"}

Bars = list[tuple[str, list[tuple[str, float]]]]  # for each group: its title, and labelled values


@dataclasses.dataclass
class Cell:
    """The runs of one workload on one system. A single problem voids them all."""

    runs: list[dict[str, float]] = dataclasses.field(default_factory=list)
    problem: str = ""
    failed: bool = False

    def void(self, error: BaseException) -> None:
        if not self.failed:
            self.failed = not isinstance(error, Unavailable)
            self.problem = f"failed: {error}" if self.failed else str(error)

    def median(self, metric: str) -> float | None:
        values = [run[metric] for run in self.runs if metric in run]
        return statistics.median(values) if values and not self.problem else None

    def spread(self, metric: str) -> str:
        """The median with the minimum and maximum, or the problem."""
        if self.problem:
            return self.problem
        values = [run[metric] for run in self.runs]
        if len(values) == 1:
            return figure(values[0])
        return f"{figure(self.median(metric))} ({figure(min(values))} to {figure(max(values))})"


@dataclasses.dataclass(frozen=True)
class Bound:
    relation: str
    limit: float
    text: str = ""  # for the limit, if it is no round number

    def __str__(self) -> str:
        return f"{self.relation} {self.text or f'{self.limit:g}'}"

    def verdict(self, value: float) -> str:
        holds = {"at least": value >= self.limit, "at most": value <= self.limit, "under": value < self.limit}
        return MET if holds[self.relation] else MISSED


def compare(ours: Cell, theirs: Cell, metric: str, bound: Bound | None) -> tuple[float | None, str]:
    """The ratio of the medians, and the verdict. Without a bound, a ratio has no verdict."""
    top, bottom = ours.median(metric), theirs.median(metric)
    if top is None or not bottom:
        return None, FAILED if ours.failed or theirs.failed else NOT_MEASURED
    return top / bottom, bound.verdict(top / bottom) if bound else ""


def figure(value: float | None) -> str:
    """At least three significant digits, down to 0.1."""
    if value is None:
        return ""
    return f"{value:,.{sum(abs(value) < limit for limit in (100, 10, 1)) if value else 0}f}"


def marked(verdict: str) -> str:
    return f"**{verdict}**" if verdict in (MISSED, FAILED) else verdict


def table(head: list[str], rows: list[list[str]], markdown: bool) -> str:
    if markdown:
        lines = ["| " + " | ".join(row) + " |" for row in (head, *rows)]
        return "\n".join([lines[0], "|" + "---|" * len(head), *lines[1:]])
    plain = [[cell.replace("**", "").replace("`", "") for cell in row] for row in (head, *rows)]
    widths = [max(map(len, column)) for column in zip(*plain, strict=True)]
    return "\n".join("  ".join(map(str.ljust, row, widths, strict=True)).rstrip() for row in plain)


def text_chart(bars: Bars, width: int = 60) -> str:
    """All bars share one linear scale."""
    most, lines = max(value for _, group in bars for _, value in group), []
    for title, group in bars:
        lines += [title, *(f"  {label:7} {'#' * max(1, round(width * value / most))} {figure(value)}"
                           for label, value in group)]
    return "\n".join(lines)


def svg_chart(heading: str, bars: Bars) -> str:
    most, y = max(value for _, group in bars for _, value in group), 44
    parts = [f'<text x="12" y="26" font-size="15" font-weight="bold">{html.escape(heading)}</text>']
    for title, group in bars:
        parts.append(f'<text x="12" y="{y + 11}">{html.escape(title)}</text>')
        for label, value in group:
            width, color = max(1, round(440 * value / most)), COLORS.get(label, "#888")
            parts += [f'<rect x="330" y="{y}" width="{width}" height="13" fill="{color}"/>',
                      f'<text x="{336 + width}" y="{y + 11}">{label} {figure(value)}</text>']
            y += 15
        y += 9
    return "\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" width="900" height="{y + 4}" viewBox="0 0 900 {y + 4}" '
        f'font-family="sans-serif" font-size="12" role="img" aria-label="{html.escape(heading)}">',
        '<rect width="100%" height="100%" fill="#fff"/>', *parts, "</svg>\n"])


@dataclasses.dataclass
class Outcome:
    blocks: list[str]  # printed with empty lines between them
    data: Any  # written as JSON
    verdicts: list[str]


def exit_code(verdicts: list[str], strict: bool) -> int:
    return int(FAILED in verdicts or strict and (MISSED in verdicts or NOT_MEASURED in verdicts))


def positive(text: str) -> int:
    if int(text) < 1:
        raise ValueError(text)
    return int(text)


def parser_for(name: str, description: str | None) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--markdown", action="store_true", help="print tables as Markdown")
    parser.add_argument("--json", type=pathlib.Path, default=ROOT / f"out/bench/{name}.json", metavar="FILE",
                        help=f"where to write all results (default out/bench/{name}.json)")
    parser.add_argument("--strict", action="store_true",
                        help="exit with 1 unless every target is met (default: only if a request fails)")
    return parser


def conclude(measure: Callable[[argparse.Namespace], Outcome], options: argparse.Namespace) -> int:
    """Measures, prints the outcome and returns the exit code."""
    exit_on_sigterm()
    try:
        options.json.parent.mkdir(parents=True, exist_ok=True)
        outcome = measure(options)
    except KeyboardInterrupt:
        return 130
    except PROBLEMS as error:
        print(error if isinstance(error, Unavailable) else f"failed: {error}", file=sys.stderr)
        return 1
    summary = ", ".join(f"{count} {verdict}" for verdict in (MET, MISSED, FAILED, NOT_MEASURED)
                        if (count := outcome.verdicts.count(verdict)))
    print(*outcome.blocks, *[f"Targets: {summary}"] * bool(summary), sep="\n\n")
    options.json.write_text(json.dumps(outcome.data, indent=1, default=dataclasses.asdict) + "\n")
    return exit_code(outcome.verdicts, options.strict)
