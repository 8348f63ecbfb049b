"""The translation unit in which a build compiles each source file: its own, or a batch."""

import dataclasses
import json
import os
import pathlib
import re
import shlex


@dataclasses.dataclass(frozen=True)
class Unit:
    command: list[str]  # the compiler and its flags, without input and output
    sources: list[str]  # relative to the repository, in the order of compilation
    output: pathlib.Path


def units_of(build: pathlib.Path, root: pathlib.Path) -> dict[str, Unit]:
    units = {}
    for each in json.loads((build / "compile_commands.json").read_text()):
        file, words = pathlib.Path(each["file"]), shlex.split(each["command"])
        if file.is_relative_to(build / "batches"):
            sources = re.findall(r'#include "(.*)"', file.read_text())
        elif file.is_relative_to(build):
            continue
        else:
            sources = [str(file.relative_to(root))]
        at = words.index("-o")
        units |= dict.fromkeys(sources, Unit(words[:at], sources, build / os.path.normpath(words[at + 1])))
    return units
