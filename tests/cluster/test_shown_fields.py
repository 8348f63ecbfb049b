"""A filter sees the Namespace that a response adds to the stored records. test_peering.py has PeerName."""

import json
import unittest
import urllib.parse

from acl_support import ROOT, AclTest, Client
from harness import wait_until

# Each list has exactly one item for the service `api`. Target, and the selector of its Namespace.
LISTS = (
    ("health/service/api", "Service.Namespace"), ("health/service/api", "Checks.Namespace"),
    ("health/connect/api", "Service.Namespace"), ("health/checks/api", "Namespace"),
    ("health/state/warning", "Namespace"), ("catalog/service/api", "Namespace"),
    ("catalog/connect/api", "Namespace"), ("agent/services", "Namespace"), ("agent/checks", "Namespace"))


def filtered(api, target, expression):
    return api.get(f"/v1/{target}&filter={urllib.parse.quote(expression)}")


class Namespace(AclTest):
    def test_filters_match_what_responses_show(self):
        server = self.secured({"tokens": {"initial_management": ROOT, "agent": ROOT}})
        agent = self.secured_agent({"tokens": {"agent": ROOT}})
        self.root.put("/v1/namespace", {"Name": "shop"})
        api = Client(agent, ROOT)
        for space in ("shop", "default"):
            api.put(f"/v1/agent/service/register?ns={space}", {
                "Name": "api", "Connect": {"Native": True}, "Check": {"TTL": "1h", "Status": "warning"}})
        wait_until("both instances", lambda: len(api.get("/v1/health/checks/api?ns=*")) == 2)
        for node, mode in ((server, ""), (agent, ""), (agent, "&cached"), (agent, "&index=1")):
            for path, selector in LISTS:
                if node is agent or not path.startswith("agent/"):
                    with self.subTest(node=node.name, path=path, mode=mode):
                        self.check_list(Client(node, ROOT), f"{path}?{mode}", selector)
        for target, selector in (("catalog/services?", "Namespace"), ("health/node/%s?", "Namespace"),
                                 ("catalog/node/%s?", "Namespace"),
                                 ("catalog/node-services/%s?", "Namespace"),
                                 ("browse/instances?service=api", "Service.Namespace"),
                                 ("discovery/prometheus?", "Service.Namespace")):
            target = target.replace("%s", agent.name) + "&ns=shop"
            self.assertIn('"api"', json.dumps(filtered(api, target, f"{selector} == shop")), target)
            self.assertNotIn('"api"', json.dumps(filtered(api, target, f"{selector} != shop")), target)

    def check_list(self, api, target, selector):
        def count(space, test):
            return len(filtered(api, f"{target}&ns={space}", f"{selector} {test}"))
        self.assertEqual((count("shop", "== shop"), count("shop", "== other")), (1, 0))
        self.assertEqual(count("*", "== shop"), 1)
        # Only `?ns=*` shows the default namespace, so the two must not share a cached result.
        self.assertEqual((count("default", "== default"), count("*", "== default")), (0, 1))


if __name__ == "__main__":
    unittest.main()
