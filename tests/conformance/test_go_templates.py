"""printf, regular expressions and case mapping in templates give what Go gives."""

import itertools
import pathlib
import subprocess
import unittest

from harness import BIN, ClusterTest
from observe import HERE

VALUES = ("0", "7", "-255", "233", "1.5", "-1234567.25", '"aé b"', '""', "true", '(split "," "a,b")')
OTHERS = (
    'printf "%[2]s %[1]s %s" "a" "b"', 'printf "%[3]s|%[x]d" 1', 'printf "%-*d|%.*f" 4 7 1 2.25',
    'printf "%*d" "a" 1', 'printf "%[2]*[1]d" 1 3', 'printf "%d" 1 "a"', 'printf "%s %"',
    'printf "%#v %#q %+q %# x" "a" "b" "é" "ab"', 'printf "%#x %#o %#b %#U" 255 8 2 233',
    'printf "%#v" (split "" "aé")', 'toUpper "éж"', 'toLower "ÉЖ"',
    'regexReplaceAll "(a)(b)(c)(d)(e)(f)(g)(h)(i)(j)" "${10}$1x$$\\\\" "abcdefghij"',
    'regexReplaceAll "a*" "-" "baaéc"', 'regexReplaceAll "^(?P<n>a)" "<$n>" "aa"',
)


class GoTemplates(ClusterTest):
    def test_the_same_text(self):
        actions = [f'printf "%{flags}{verb}" {value}' for flags, verb, value in itertools.product(
            ("", "8", "-8", "08", ".2"), "vsdqxXobcUefgtT", VALUES)
            if not ("." in value and verb in "xXb")]  # binary exponents are not supported
        actions += OTHERS
        file = pathlib.Path(self.directory, "in.tmpl")
        file.write_text("".join(f"{{{{{each}}}}}\n" for each in actions))
        go, ours = (subprocess.check_output(command, text=True).split("\n")[:-1] for command in (
            ["go", "run", HERE / "render.go", file],
            [f"{BIN}/konsulctl", "template", "-once", f"-template={file}"]))
        wrong = [row for row in zip(actions, go, ours, strict=True) if row[1] != row[2]]
        self.assertFalse(wrong[:20], f"{len(wrong)} of {len(actions)} differ")


if __name__ == "__main__":
    unittest.main()
