"""Reads the commands of a documentation page, and runs them against a test's own fixtures."""

import pathlib
import re
import subprocess
import time

DOCS = pathlib.Path(__file__).resolve().parents[2] / "docs"
PROGRAM = re.compile(
    r"(konsul|konsulctl|konsul-sim|curl|dig|jq|export|unset|kill|sleep|make|ninja|cat|echo) "
)


def commands(text, program=PROGRAM):
    """Of `sh` blocks, of indented blocks, and after `$ ` in other blocks."""
    found, fence = [], None
    for line in text.replace("\\\n", " ").splitlines():
        bare = line.strip()
        if bare.startswith("```"):
            fence = bare[3:] if fence is None else None
        elif found and (
            (fence == "sh" and found[-1].partition(" # ")[0].count("'") % 2)
            or ("<<'EOF'" in found[-1] and not found[-1].endswith("\nEOF"))
            or (re.match(r"for .*; do\b", found[-1]) and not re.search(r"\bdone\b", found[-1]))
        ):
            found[-1] += "\n" + line
        elif fence == "sh" or (fence is None and line.startswith("    ") and program.match(bare)):
            found.append(bare)
        elif fence is not None and bare.startswith("$ "):
            found.append(bare[2:])
    return found


def matching(table, command):
    return [value for part, value in dict(table).items() if part in command]


class Reader:
    """A person at a shell. prelude() returns shell functions; the options are those of subprocess.run."""

    def __init__(self, prelude=str, **options):
        self.prelude, self.options, self.settings = prelude, {"input": "", **options}, []

    def run(self, command, refusal=None):
        """The command must succeed, or fail with `refusal`. It is retried for 30 s, as for a new leader."""
        print(time.strftime("%T $"), command, flush=True)
        deadline = time.monotonic() + 30
        while True:
            script = "\n".join([self.prelude(), *self.settings, command])
            done = subprocess.run(
                ["bash", "-eo", "pipefail", "-c", script],
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                text=True,
                timeout=600,
                **self.options,
            )
            if refusal or not done.returncode or time.monotonic() > deadline:
                break
            print(done.stdout, flush=True)
            time.sleep(1)
        assert bool(done.returncode) == bool(refusal), (
            f"{command}: exit code {done.returncode}: {done.stdout}"
        )
        assert re.search(refusal or "", done.stdout), f"{command}: {done.stdout}"
        if command.startswith(("export ", "umask ")):
            self.settings.append(command)

    def follow_twice(self, text, not_run=(), once=(), before=(), after=()):
        """Runs the commands of all blocks, whatever their program, and then again on the resulting state.

        not_run: {whole command: reason}.
        once: {part of a command that creates something: pattern of its refusal in the second run}.
        before, after: {part of a command: function}, for checks and for the steps that are in prose.
        """
        found = commands(re.sub(r" *\\\n *", " ", text), re.compile(r"[^#]"))
        stale = [command for command in not_run if command not in found]
        stale += [part for part in (*once, *before, *after) if not any(part in each for each in found)]
        assert found and not stale, f"not on the page: {stale}"
        for refusals in ((), once):
            for command in found:
                for step in matching(before, command):
                    step()
                if command not in not_run:
                    self.run(command, *matching(refusals, command))
                for step in matching(after, command):
                    step()
