"""Every member of every JSON request with one wrong type. test_wrong_types_all.py tries them all."""

import itertools
import re
import unittest

from acl_matrix import OPENAPI, operations
from wrong_types import WrongTypesTest, other_types, other_variables, seeds


def json_requests():
    """{operationId: the text of its requestBody}, for those that take JSON."""
    text, found = OPENAPI.read_text(), {}
    bodies = dict(re.findall(r"requestBody: &(\w+)(.*(?:\n {8}.*)*)", text))
    for block in text.split("      operationId: ")[1:]:
        if match := re.search(r"\n      requestBody:(?: \*(\w+))?(.*(?:\n {8}.*)*)", block):
            body = bodies[match[1]] if match[1] else match[2]
            if "application/json" in body:
                found[block.split()[0]] = body
    return found


def members_of(schema, components):
    """The property names in a schema's text and in the schemas that it refers to."""
    names = set(re.findall(r"\b([A-Z]\w*): \{(?:type|\$ref)", schema))
    for name in re.findall(r"#/components/schemas/(\w+)", schema):
        names |= members_of(components.pop(name, ""), components)
    return names


class Table(unittest.TestCase):
    def test_every_json_operation_has_a_request(self):
        covered, takes_json = {seed.operation for seed in seeds()}, set(json_requests())
        self.assertLessEqual({"txn", "aclTokenUpdate"}, takes_json, "the specification was not understood")
        self.assertEqual(takes_json - covered, set())
        self.assertEqual(covered - set(operations()), {"graphql"})

    def test_every_documented_member_is_in_a_request(self):
        schemas = OPENAPI.read_text().partition("\n  schemas:")[2]
        components = dict(re.findall(r"\n    (\w+):(.*(?:\n {6}.*)*)", schemas))
        documented = members_of("".join(json_requests().values()), components)
        self.assertIn("TemplateVariables", documented, "the specification was not understood")
        used = set(re.findall(r'"(\w+)":', "".join(seed.body for seed in seeds())))
        self.assertEqual(documented - used, set())


class Server(WrongTypesTest):
    def test_one_wrong_type_for_each_member(self):
        turns = itertools.count()

        def replacements(value):
            others = other_types(value)
            return [others[next(turns) % len(others)], *other_variables(value)]
        self.run_table(self.start_server(), replacements)


if __name__ == "__main__":
    unittest.main()
