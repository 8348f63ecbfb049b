"""Tests of the generator of mutations."""

import itertools
import pathlib
import subprocess
import tempfile
import unittest

import sites
import targeted

HERE = pathlib.Path(__file__).resolve().parent


def mutants(body: str) -> list[str]:
    source = f"void F() {{ {body} }}".encode()
    return [site.apply(source).decode()[11:-2] for site in sites.sites_of("core/raft/f.cc", source)]


class Sites(unittest.TestCase):
    def test_each_kind(self) -> None:
        self.assertEqual(mutants("if (a < b) Do();"),
                         ["if (!(a < b)) Do();", "if (false) Do();", "if (a <= b) Do();", "if (a < b) ;"])
        self.assertEqual(mutants("return a && (b || c);"),
                         ["return true && (b || c);", "return a && true;", "return a && (false || c);",
                          "return a && (b || false);"])

    def test_logging_counting_and_assertions_are_excluded(self) -> None:
        self.assertEqual(mutants('if (a) { env_.logger.Info("x", b ? "y" : "z"); ++counters.probes; }'
                                 "KONSUL_CHECK(a < b); probe::Reached(Probe::kSplitVote);"), [])

    def test_planted_bugs_are_excluded(self) -> None:
        self.assertEqual(len(mutants("if (mutation::On(M) && a < b) { Bug(); } else { Do(); }")), 1)
        self.assertEqual(mutants("return a && !mutation::On(M);"), ["return true && !mutation::On(M);"])

    def test_declarations_stay(self) -> None:
        self.assertEqual(mutants("KONSUL_ASSIGN_OR_RETURN(const std::pair<A, B> a, Get()); int b = 1;"), [])

    def test_ids_survive_other_changes_and_differ_for_equal_lines(self) -> None:
        def ids(source: bytes) -> list[str]:
            return [site.id for site in sites.sites_of("core/raft/f.cc", source)]

        source = b"void F() {\nDo();\nDo();\n}"
        self.assertEqual(ids(source), ids(b"// more\n" + source))
        self.assertEqual(len(set(ids(source))), 2)

    def test_samples_depend_only_on_the_seed_and_the_node_libraries(self) -> None:
        population = sites.population(HERE.parents[1], ["core/raft", "core/kv", "storage/wal", "sim/cluster"])
        self.assertEqual({site.area for site in population}, {"core/raft", "core/kv", "storage/wal"})
        self.assertEqual(len({site.id for site in population}), len(population))
        first = sites.shuffled(population, 1)[:10]
        self.assertEqual(first, sites.shuffled(population[::-1], 1)[:10])
        self.assertNotEqual(first, sites.shuffled(population, 2)[:10])

    def test_counters_count_only_differences_and_switches_apply_them(self) -> None:
        source = b"int main() { int n = 0; for (int i = 0; i < 5; ++i) if (i > 0 && i != 3) ++n; return n; }"
        found = sites.sites_of("core/raft/f.cc", source)
        with tempfile.TemporaryDirectory() as folder:
            counters = pathlib.Path(folder, "counters")
            counters.write_bytes(bytes(4 * len(found)))
            subprocess.run(["g++", "-std=c++23", f"-include{HERE}/reach.h", "-xc++", "-", f"-o{folder}/a"],
                           input=sites.with_counters(source, list(enumerate(found))), check=True)
            done = subprocess.run([f"{folder}/a"], env={"KONSUL_REACH": str(counters)}, check=False)
            counts = counters.read_bytes()[::4]
            mutated = [subprocess.run([f"{folder}/a"], env={"KONSUL_MUTANT": str(n)}, check=False).returncode
                       for n in range(len(found))]
        self.assertEqual(mutated, [4, 2, 4, 4, 4, 0])
        self.assertEqual(done.returncode, 3)
        self.assertEqual([(site.kind, site.original, n) for site, n in zip(found, counts, strict=True)],
                         [("boundary", "i < 5", 1), ("negate", "i > 0 && i != 3", 5), ("drop", "i > 0", 1),
                          ("drop", "i != 3", 1), ("boundary", "i > 0", 1), ("remove", "++n;", 3)])


class Targeted(unittest.TestCase):
    def test_every_bug_still_changes_its_file(self) -> None:
        for name, (_, *edits) in targeted.BUGS.items():
            for path, replacements in itertools.batched(edits, 2, strict=True):
                with self.subTest(name):
                    self.assertNotEqual(targeted.plant(name, path, replacements),
                                        (targeted.ROOT / path).read_bytes())


if __name__ == "__main__":
    unittest.main()
