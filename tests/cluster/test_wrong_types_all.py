"""Every member of every JSON request with every wrong type and some extreme values."""

import unittest

from acl_support import ROOT
from wrong_types import TOO_LONG, WrongTypesTest, other_types, other_variables

EXTREMES = ([None], [{}], [[]], {"": None}, {"a": []}, "", TOO_LONG, 0, -1, 1e300, 2**64 - 1)


class AllTypes(WrongTypesTest):
    def test_server(self):
        self.run_table(self.start_server(),
                       lambda value: [*other_types(value), *other_variables(value), *EXTREMES])

    def test_client_agent(self):
        self.start_server()
        self.run_table(self.secured_agent({"tokens": {"agent": ROOT}}, **self.settings), other_types)


if __name__ == "__main__":
    unittest.main()
