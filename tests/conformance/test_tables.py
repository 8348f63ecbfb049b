"""Konsul gives the same results as Consul for the rows of tables/, except those of accepted.toml.

With CONSUL=/path/to/consul the rows go to that program, and KONSUL_RECORD=1 saves its results in
recorded/. Without, Konsul is compared with the saved results.
"""

import json
import os
import tomllib
import unittest

from acl_matrix import cases
from harness import BIN, ClusterTest
from observe import HERE, Subject, rows

ACCEPTED = {row for each in tomllib.loads((HERE / "accepted.toml").read_text())["difference"]
            for row in each["rows"]}


def differences(consul, konsul, path=""):
    """Konsul may add fields. Go's zero values count as one, since Consul's versions differ there."""
    if isinstance(consul, dict) and isinstance(konsul or {}, dict):
        return [each for key, value in consul.items()
                for each in differences(value, (konsul or {}).get(key), f"{path}.{key}")]
    if isinstance(consul, list) and isinstance(konsul, list) and len(consul) == len(konsul):
        return [each for i, value in enumerate(consul)
                for each in differences(value, konsul[i], f"{path}[{i}]")]
    same = consul == konsul or not (consul or konsul)
    return [] if same else [f"{path}: Consul {consul!r}, Konsul {konsul!r}"]


class Tables(ClusterTest):
    def compare(self, table):
        file = HERE / "recorded" / f"{table}.jsonl"
        if os.environ.get("CONSUL"):
            expected = getattr(Subject(self, os.environ["CONSUL"]), table)()
        else:
            expected = dict(json.loads(line) for line in file.read_text().splitlines())
        if "KONSUL_RECORD" in os.environ:
            file.write_text("".join(json.dumps(item) + "\n" for item in expected.items()))
        seen = getattr(Subject(self, os.path.join(BIN, "konsul")), table)()
        self.assertEqual(list(seen), list(expected), "record Consul's results for the new rows")
        problems = []
        for row, result in seen.items():
            found = differences(expected[row], result)
            if bool(found) != (row in ACCEPTED):
                problems += [row, *(found or ["no longer differs: remove it from accepted.toml"])]
        self.assertFalse(bool(problems), "\n" + "\n".join(problems))

    def test_requests(self):
        self.compare("requests")

    def test_config_entries(self):
        self.compare("config_entries")

    def test_sidecars(self):
        self.compare("sidecars")

    def test_ca(self):
        self.compare("ca")

    def test_intentions(self):
        self.compare("intentions")

    def test_ui(self):
        self.compare("ui")

    def test_acl(self):
        self.compare("acl")

    def test_federation(self):
        self.compare("federation")

    def test_federation_acl(self):
        self.compare("federation_acl")

    def test_matrix(self):
        self.compare("matrix")

    def test_checks(self):
        self.compare("checks")

    def test_configs(self):
        self.compare("configs")

    def test_no_request_hides_another(self):
        tables = [rows(f"{name}.txt") for name in ("requests", "acl", "federation", "federation_acl")]
        for table in (*tables, [str(case) for case in cases()]):
            self.assertEqual(len(table), len(set(table)))


if __name__ == "__main__":
    unittest.main()
