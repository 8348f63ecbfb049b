"""Compiles changed copies of source files and links them ahead of the libraries of a build."""

import functools
import os
import pathlib
import re
import shlex
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "layering"))

from units import units_of  # noqa: E402

COMMAND_FOLDER = re.compile("^cmd/[^/]+")  # its subfolders belong to its library


class Build:
    """A complete build, which is only read."""

    def __init__(self, folder: pathlib.Path, root: pathlib.Path) -> None:
        self.folder = folder
        self.root = root
        self.units = units_of(folder, root)
        self.link_command = functools.cache(self.find_link_command)

    def ninja(self, *arguments: str) -> list[str]:
        return subprocess.check_output(["ninja", "-t", *arguments], cwd=self.folder, text=True).splitlines()

    def programs(self) -> list[str]:
        return sorted(line.split(":")[0] for line in self.ninja("targets", "all")
                      if "EXECUTABLE_LINKER" in line)

    def find_link_command(self, program: str) -> list[str]:
        words = shlex.split(self.ninja("commands", "-s", program)[-1])[2:]  # after ": &&"
        return words[:words.index("&&")]

    def libraries(self, program: str) -> set[str]:
        """The folders whose code a program links. Each folder is a library."""
        return {os.path.dirname(word) for word in self.link_command(program) if word.endswith(".a")}

    def compile(self, changed: dict[str, bytes], output: pathlib.Path, *flags: str) -> str:
        """Compiles one batch with other contents for some of its files. Returns the errors, if any."""
        path = min(changed)
        copy = output.with_suffix("") / pathlib.Path(path).name  # objects contain this name
        copy.parent.mkdir(exist_ok=True)
        unit = self.units[path]
        copy.write_bytes(b"".join(f'#line 1 "{each}"\n'.encode() + changed[each] if each in changed
                                  else f'#include "{each}"\n'.encode() for each in unit.sources))
        command = [*unit.command, "-w", *flags, "-o", str(output), "-c", str(copy)]
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, check=False)
        return "" if done.returncode == 0 else done.stderr or "the compiler failed"

    def link(self, program: str, objects: dict[str, pathlib.Path], into: pathlib.Path) -> pathlib.Path:
        """Links the objects in place of those of their source files, where the program has these."""
        output = into / program
        if not output.exists():
            output.parent.mkdir(parents=True, exist_ok=True)
            # Optimised objects are linked directly. Of the others, the linker takes each symbol from
            # the first library that has it.
            replaced = {self.original(path): str(each) for path, each in objects.items()}
            words = [replaced.pop(self.folder / os.path.normpath(word), word)
                     for word in self.link_command(program)]
            folders = self.libraries(program)
            used = [each for path, each in objects.items() if self.original(path) in replaced
                    and folders & {os.path.dirname(path), *COMMAND_FOLDER.findall(path)}]
            library = output.with_suffix(".a")
            subprocess.run(["ar", "rcs", library, *used], check=True)
            at = words.index("-o")
            words[at + 1:at + 2] = [str(output), str(library)]
            subprocess.run(words, cwd=self.folder, check=True)
            library.unlink()
        return output

    def link_tools(self, objects: dict[str, pathlib.Path], into: pathlib.Path) -> None:
        """The programs that process tests expect beside the agent."""
        for program in ("bin/konsulctl", "bin/konsul-bench", "bin/konsul-identity"):
            self.link(program, objects, into)

    def is_unchanged(self, path: str, compiled: pathlib.Path) -> bool:
        """True if the optimiser made the same machine code of the copy as of the original."""
        return code(self.original(path)) == code(compiled)

    def original(self, path: str) -> pathlib.Path:
        return self.units[path].output


def code(compiled: pathlib.Path) -> list[str]:
    dump = subprocess.check_output(["objdump", "-s", "-r", os.fspath(compiled)], text=True)
    return dump.splitlines()[2:]  # without the file name
