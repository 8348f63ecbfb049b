"""graphql-js, graphql-ws and the graphql-http audit, unchanged, on /graphql.

KONSUL_WRITE_GRAPHQL=1 updates docs/reference/schema.graphql.
"""

import os
import pathlib
import shutil
import unittest

from clients import HERE, PACKAGES, ClientTest

HOME = os.path.join(PACKAGES, "npm-graphql")
SCHEMA = pathlib.Path(HERE, "../../docs/reference/schema.graphql")


class GraphQL(ClientTest):
    def run_script(self, name: str) -> str:
        os.makedirs(HOME, exist_ok=True)
        self.fetch(os.path.join(HOME, "node_modules", "graphql-ws", "package.json"),
                   ["npm", "install", "--silent", "--no-fund", "--no-audit", "--prefix", HOME,
                    "graphql@17.2.0", "graphql-ws@6.5.0", "graphql-http@1.23.3", "ws@8.23.4"])
        shutil.copytree(os.path.join(HERE, "graphql"), HOME, dirs_exist_ok=True)
        server = self.single("-raft-multiplier=1")
        code, output = self.client(["node", os.path.join(HOME, name), server.http_address()])
        self.assertEqual(code, 0, output)
        return output

    def test_the_published_schema_is_current(self) -> None:
        schema = self.run_script("schema.mjs")
        if os.environ.get("KONSUL_WRITE_GRAPHQL"):
            SCHEMA.write_text(schema)
        self.assertEqual(SCHEMA.read_text(), schema, "run this test with KONSUL_WRITE_GRAPHQL=1")

    def test_graphql_over_http(self) -> None:
        print(self.run_script("audit.mjs"))

    def test_graphql_ws(self) -> None:
        self.assertIn("all done", self.run_script("subscriptions.mjs"))

    def test_documents_are_judged_as_by_graphql_js(self) -> None:
        print(self.run_script("differential.mjs"))


if __name__ == "__main__":
    unittest.main()
