"""The server's validator against the official JSON Schema Test Suite and Python's jsonschema."""

import importlib.util
import json
import os
import pathlib
import random
import re
import shutil
import sys
import unittest
from typing import Any

from harness import ClusterTest, Reply

PYTHON = shutil.which("jsonschema-python")
# The documented reasons for refusing a valid schema.
UNSUPPORTED = re.compile(r"references must stay within|/\$dynamicRef: is not supported|\$schema: must be")
NAMES = ["a", "b", "ab", "", "a/~", "é"]
SCALARS = [None, True, False, 0, 1, 1.0, -1, 2.5, 3, 6, 2**53 + 1, 2**64 - 1, -2**63, 2.0**53, *NAMES, "😀😀"]
TYPES = ["object", "array", "string", "number", "integer", "boolean", "null"]


def any_value(draw: random.Random, depth: int) -> Any:
    kind = draw.randrange(4) if depth else 3
    if kind == 0:
        return {name: any_value(draw, depth - 1) for name in draw.sample(NAMES, draw.randrange(4))}
    if kind == 1:
        return [any_value(draw, depth - 1) for _ in range(draw.randrange(4))]
    return draw.choice(SCALARS)


def any_schema(draw: random.Random, depth: int, refers: bool = True) -> Any:
    if depth < 0 or draw.random() < 0.1:
        return draw.random() < 0.6

    def one() -> Any:
        return any_schema(draw, depth - 1, refers)

    def names() -> list[str]:
        return draw.sample(NAMES, draw.randrange(3))
    makers = {
        "type": lambda: draw.sample(TYPES, draw.randint(1, 4)),
        "const": lambda: any_value(draw, 1),
        "enum": lambda: [any_value(draw, 1) for _ in range(6)],
        "minimum maximum exclusiveMinimum exclusiveMaximum": lambda: draw.choice([0, 1.0, 2.5, 2.0**53]),
        # Python divides binary fractions, so only integers are comparable.
        "multipleOf": lambda: draw.choice([1, 2, 3]),
        "minLength maxLength minItems maxItems minProperties maxProperties minContains maxContains":
            lambda: draw.randrange(3),
        "pattern": lambda: draw.choice(["^a", "b$", "^.$", "^$"]),
        "uniqueItems": lambda: draw.random() < 0.8,
        "required": names,
        "dependentRequired": lambda: {name: names() for name in names()},
        "properties dependentSchemas": lambda: {name: one() for name in names()},
        "patternProperties": lambda: {draw.choice(["^a", "b$"]): one()},
        "prefixItems allOf anyOf oneOf": lambda: [one() for _ in range(draw.randint(1, 3))],
        "items contains additionalProperties propertyNames not if then else unevaluatedItems "
        "unevaluatedProperties": one,
        **({"$ref": lambda: "#/$defs/shared"} if refers else {})}
    keywords = [(keyword, make) for group, make in makers.items() for keyword in group.split()]
    return {keyword: make() for keyword, make in draw.sample(keywords, draw.randint(1, 4))}


@unittest.skipUnless(PYTHON, "there is no jsonschema-python on PATH (.ci/install-tools cluster)")
class Validator(ClusterTest):
    def setUp(self) -> None:
        super().setUp()
        self.api = self.single("-raft-multiplier=1").api

    def set(self, schema: Any) -> Reply:
        # A "type" at the root would select text mode, in which only strings can be tried.
        if isinstance(schema, dict) and "type" in schema:
            schema = dict(schema)
            schema["allOf"] = [*schema.get("allOf", []), {"type": schema.pop("type")}]
        return self.api.request("PUT", "/v1/schema?prefix=", json.dumps(schema))

    def accepts(self, value: Any) -> bool:
        return self.api.request("PUT", "/v1/schema/check/k", json.dumps(value)).json()["Valid"] is True

    def test_official_suite(self) -> None:
        home = pathlib.Path(str(PYTHON)).parents[1] / "json-schema-suite"
        for draft, declared, least in (
                ("draft2020-12", {}, 1000),
                ("draft7", {"$schema": "http://json-schema.org/draft-07/schema#"}, 700),
                ("draft4", {"$schema": "http://json-schema.org/draft-04/schema#"}, 500)):
            passed, refused, wrong = 0, 0, []
            for file in sorted(home.glob(f"**/tests/{draft}/*.json")):
                for group in json.loads(file.read_text()):
                    schema, name = group["schema"], f"{draft}/{file.stem}: {group['description']}"
                    reply = self.set({**declared, **schema} if isinstance(schema, dict) else schema)
                    if reply.status == 400 and UNSUPPORTED.search(reply.body.decode()):
                        refused += len(group["tests"])
                    elif reply.status != 200:
                        wrong.append(f"{name}: {reply.body!r}")
                    else:
                        wrong += [f"{name}: {case['description']}" for case in group["tests"]
                                  if self.accepts(case["data"]) != case["valid"]]
                        passed += len(group["tests"])
            print(f"{draft}: {passed} cases evaluated, {refused} with a refused schema")
            self.assertFalse(wrong, "\n".join(wrong))
            self.assertGreaterEqual(passed, least)

    def test_ecmascript_patterns(self) -> None:
        for pattern, good, bad in (
                (r"^\u00e9\u{1F600}\ud83d\ude00$", "é😀😀", "e"), (r"^(?<n>a)[^]$", "a\n", "a"),
                (r"^(?!\.)(?=.*\d)[a-z.\d]+$", "a.1", ".a1"), (r"^(?!a|b)", "c", "b"),
                (r"^\p{Letter}\cJ[\b]$", "é\n\b", "1\n\b")):
            self.assertEqual(self.set({"pattern": pattern}).status, 200, pattern)
            self.assertEqual((self.accepts(good), self.accepts(bad)), (True, False), pattern)
        for pattern in (r"(a)\1", "a(?=b)", "(?<!a)b", "^(?=a)b|c", "^(?=a", ")"):
            self.assertEqual(self.set({"pattern": pattern}).status, 400, pattern)

    def test_annotations_and_typos(self) -> None:
        self.assertEqual(self.set({"markdownDescription": 1, "enumDescriptions": [], "id": "a"}).status, 200)
        for keyword in ("requird", "maxlength", "tpye", "additionalproperties"):
            self.assertIn(b"did you mean", self.set({keyword: 1}).body)

    def test_files_are_bundled(self) -> None:
        home = pathlib.Path(self.directory)
        (home / "parts").mkdir()
        for name, schema in (("root.json", {"items": {"$ref": "parts/a.json#/definitions/port"}}),
                             ("parts/a.json", {"definitions": {"port": {"$ref": "../b.json"}}}),
                             ("b.json", {"maximum": 9, "items": {"$ref": "root.json"}})):
            (home / name).write_text(json.dumps(schema))
        done = self._servers[0].ctl("kv", "schema", "set", "k", f"@{home}/root.json")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual([self.accepts(each) for each in ([9], [10], [[[10]]])], [True, False, False])

    def test_generated_cases(self) -> None:
        reference = importlib.import_module("jsonschema").Draft202012Validator
        draw, verdicts = random.Random(int(os.environ.get("SEED", "1"))), []
        for _ in range(int(os.environ.get("SCHEMAS", "600"))):
            schema = {"allOf": [any_schema(draw, 3)], "$defs": {"shared": any_schema(draw, 1, refers=False)}}
            reply = self.set(schema)
            self.assertEqual(reply.status, 200, (reply.body, schema))
            for value in (any_value(draw, 3) for _ in range(15)):
                verdicts.append(reference(schema).is_valid(value))
                self.assertEqual(self.accepts(value), verdicts[-1], json.dumps([schema, value]))
        self.assertTrue(0.25 < sum(verdicts) / len(verdicts) < 0.75, "the verdicts are too one-sided")


if __name__ == "__main__":
    if PYTHON and importlib.util.find_spec("jsonschema") is None:
        os.execv(PYTHON, [PYTHON, *sys.argv])
    unittest.main()
