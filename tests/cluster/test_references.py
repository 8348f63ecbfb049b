"""The tables of the CLI, configuration and metrics references match the programs.

KONSUL_WRITE_REFERENCES=1 updates them. A table between `<!-- generated: REGEX -->` and `<!-- end -->`
gets the rows whose names start with a match, unless an earlier table has them. Its last column holds
what the programs do not print: it is written by hand, and kept.
"""

import os
import pathlib
import re
import subprocess
import unittest

from harness import BIN, ClusterTest

ROOT = pathlib.Path(__file__).resolve().parents[2]
REGION = re.compile(r"(<!-- generated: (\S+) -->\n.*\n.*\n)((?:\|.*\n)*)(?=<!-- end -->)")
# A metric's name and help text, with the method of cluster::Collector if they are passed to one.
METRIC = re.compile(r'(?:out\.(\w+)\(\s*)?"((?:konsul|process)_\w+)",\s*(?:\.help = )?((?:"[^"]*"\s*)+)')

# The generated cells of each row, by the name in its first column.
Rows = dict[str, list[str]]


def commands(help_all: str) -> Rows:
    """Lists the subcommands of each command, or its summary if it has none."""
    groups: dict[str, list[str]] = {}
    for name, summary in re.findall(r"^  (\S.*?)  +(.*)", help_all, re.M):
        parent, _, last = name.rpartition(" ")
        groups.setdefault(parent or name, []).append(f"`{last}`" if parent else summary)
    return {name: [", ".join(items)] for name, items in groups.items()}


def flags(usage: str) -> Rows:
    return {flag: [re.sub(r"(?<= )(-[a-z][\w=.-]*\w|\*\S+|\{\{.*?\}\})", r"`\1`", " ".join(text.split()))]
            for flag, text in re.findall(r"^  (-\S+)\n((?: {6}.*\n)+)", usage, re.M)}


def metrics() -> Rows:
    """Reads the sources, because an agent exports only the metrics of the features that it uses."""
    rows: Rows = {}
    for path in sorted(path for top in ("cmd/node", "core", "net") for path in (ROOT / top).rglob("*.cc")):
        if path.name.endswith("_test.cc") or path.name == "consul_metrics.cc":
            continue
        for method, name, literals in METRIC.findall(path.read_text()):
            text = "".join(re.findall(r'"([^"]*)"', literals))
            if method == "Timing":
                rows[f"{name}_seconds"] = ["summary", f"{text}."]
                rows[f"{name}_max_seconds"] = ["gauge", f"{text}: the longest since the start."]
            elif method == "Summaries":
                rows[name] = ["summary", text]
            elif name.endswith("_duration_seconds"):
                rows[name] = ["histogram", text]
            else:
                rows[name] = ["counter" if name.endswith("_total") else "gauge", text]
    return rows


class References(ClusterTest):
    maxDiff = None

    def assert_current(self, page: str, rows: Rows) -> None:
        path = ROOT / "docs/reference" / page
        text = path.read_text()
        tables = "".join(region[3] for region in REGION.finditer(text)).replace("\\|", "|")
        by_hand = dict(re.findall(r"^\| `(.*?)` .*\|(.*)\|$", tables, re.M))
        unplaced = dict(rows)

        def fill(region: re.Match[str]) -> str:
            table = region[1]
            for name in [name for name in unplaced if re.match(region[2], name)]:
                cells = [cell.replace("|", "\\|") for cell in (f"`{name}`", *unplaced.pop(name))]
                table += f"| {' | '.join(cells)} |{by_hand.get(name, ' ')}|\n"
            return table

        current = REGION.sub(fill, text)
        self.assertTrue(rows, "the program printed no table")
        self.assertEqual(list(unplaced), [], f"no table of {page} matches these names")
        if os.environ.get("KONSUL_WRITE_REFERENCES"):
            path.write_text(current)
        self.assertEqual(path.read_text(), current, "run this test with KONSUL_WRITE_REFERENCES=1")

    def test_commands(self) -> None:
        help_all = subprocess.check_output([f"{BIN}/konsulctl", "help", "all"], text=True)
        self.assert_current("cli.md", commands(help_all))

    def test_agent_flags(self) -> None:
        self.assert_current("configuration.md", flags(self.konsul("agent", "-h", check=True).stdout))

    def test_metrics(self) -> None:
        self.assert_current("metrics.md", metrics())

    def test_a_server_exports_the_metrics_as_they_were_read(self) -> None:
        server = self.single("-raft-multiplier=1", "-grpc-port=8502")
        scrape = server.api.request("GET", "/v1/agent/metrics?format=prometheus").body.decode()
        exported = re.findall(r"^# HELP (\S+) (.*)\n# TYPE \1 (\w+)", scrape, re.M)
        self.assertTrue(exported, scrape)
        rows = metrics()
        for name, text, kind in exported:
            self.assertEqual(rows.get(name), [kind, text], name)


if __name__ == "__main__":
    unittest.main()
