"""The committed JSON Schema of experiment files is the one that the parser yields."""

import json
import pathlib
import unittest

from chaos_support import ChaosTest

SCHEMA = pathlib.Path(__file__).resolve().parents[2] / "docs/reference/experiment.schema.json"


class Schema(ChaosTest):
    def test_is_current(self):
        generated = self.chaos("validate", "-schema").stdout
        self.assertEqual(json.loads(generated)["properties"]["kind"], {"enum": ["Experiment"]})
        self.assertEqual(SCHEMA.read_text(), generated,
                         f"run: konsulctl chaos validate -schema > {SCHEMA}")


if __name__ == "__main__":
    unittest.main()
