"""npm's ws, unchanged, on /v1/ws."""

import os
import shutil
import unittest

from clients import HERE, PACKAGES, ClientTest


class NpmWs(ClientTest):
    def test_subscriptions(self):
        home = os.path.join(PACKAGES, "npm-ws")
        os.makedirs(home, exist_ok=True)
        self.fetch(os.path.join(home, "node_modules", "ws", "package.json"),
                   ["npm", "install", "--silent", "--no-fund", "--no-audit", "--prefix", home, "ws@8.23.4"])
        shutil.copy(os.path.join(HERE, "websocket_session.js"), home)
        code, output = self.client(
            ["node", os.path.join(home, "websocket_session.js"), self.single().http_address()], timeout=60)
        self.assertEqual(code, 0, output)
        self.assertIn("all done", output)


if __name__ == "__main__":
    unittest.main()
