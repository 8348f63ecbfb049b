"""Every endpoint against no, unknown, expired, read-only, prefix and management tokens.

The endpoints and their permissions come from docs/reference/openapi.yaml, which a unit test compares
with the router. acl_matrix.py has the requests.
"""

import re
import unittest

from acl_matrix import GOSSIP_KEY, ROWS, TOKENS, Fixture, cases, operations
from acl_support import ROOT, AclTest, resolve

STATE = ("kv/?recurse", "session/list", "event/list", "query", "catalog/nodes", "catalog/node/app-node",
         "catalog/node/hush-node", "catalog/services", "health/state/any", "coordinate/node/app-node",
         "coordinate/node/hush-node", "agent/services", "agent/checks", "operator/keyring",
         "operator/autopilot/configuration", "acl/policies", "acl/roles", "acl/auth-methods",
         "acl/binding-rules", "operator/replication/kv", "operator/dr", "agent/chaos/faults",
         "connect/intentions", "history/rules", "schemas", "namespaces")
A, PTR, SRV = 1, 12, 33


class Table(unittest.TestCase):
    def test_every_endpoint_has_a_row(self):
        self.assertEqual({row.operation for row in ROWS}, set(operations()))

    def test_rows_use_the_method_and_path_of_their_endpoint(self):
        table = operations()
        for row in ROWS:
            method, path, _ = table[row.operation]
            self.assertRegex(row.request.replace("/eureka/v2", "/eureka"),
                             f"^{method} {re.sub('{[^}]*}', '[^ ?]*', path)}([ ?]|$)")


class Matrix(AclTest):
    maxDiff = None

    def check(self, case, token, parameter="", **headers):
        row, reply = case.row, self.fixture.send(case, token, parameter, **headers)
        allowed, problems = token in case.allowed(), []
        invalid = not allowed and (
            token in ("unknown", "expired") or (token, row.operation) == ("none", "aclTokenSelf"))
        status = row.allowed if allowed else 403 if invalid else row.denied
        if reply.status != status:
            problems.append(f"expected {status}")
        elif invalid and b"ACL not found" not in reply.body:
            problems.append("expected ACL not found")
        elif status in (403, 409) and not (allowed or invalid) and b"Permission denied" not in reply.body:
            problems.append("expected Permission denied")
        shown = self.fixture.expand(row.shows, case.variant)
        if shown and (shown.encode() in reply.body) != allowed:
            problems.append(f"{'lacks' if allowed else 'shows'} {shown}")
        revealed = self.fixture.expand(row.reveals, case.variant)
        if leaks := set(self.fixture.leaks(case, token, reply)) - {revealed}:
            problems.append(f"leaks {leaks}")
        if problems:
            self.problems.append(f"{case} {parameter} with token {token}: {', '.join(problems)}; "
                                 f"got {reply.status} {reply.body[:200]!r}")

    def state(self):
        root = self.fixture.root
        tokens = [token for token in root.get("/v1/acl/tokens") if not token.get("ExpirationTime")]
        return {"tokens": tokens, **{path: root.get(f"/v1/{path}") for path in STATE}}

    def check_dns(self):
        for token in TOKENS:
            self.fixture.root.set_agent_token("dns", self.fixture.secrets[token])
            for x, address in (("app", "7"), ("hush", "8")):
                allowed = token in ("management", "read-only") or (token, x) == ("prefix", "app")
                for name, kind in ((f"{x}-svc.service.consul", A), (f"{x}-svc.service.consul", SRV),
                                   (f"{x}-node.node.consul", A), (f"{x}-query.query.consul", SRV),
                                   (f"{address}.0.0.127.in-addr.arpa", PTR)):
                    for _ in range(2):
                        answers, response = resolve(self.fixture.node, name, kind)
                        leaks = token not in ("management", "read-only") and (
                            response.count(b"hush") > name.count("hush") or b"\x7f\0\0\x08" in response)
                        if bool(answers) != allowed or leaks:
                            self.problems.append(f"DNS {name} {kind} with token {token}: {response!r}")

    def run_matrix(self, node):
        self.fixture, self.problems = Fixture(node), []
        reads = [case for case in cases() if not case.writes()]
        writes = [case for case in cases() if case.writes()]
        before = self.state()
        for case in reads:
            modes = ("", "cached", "stale") if case.row.request.startswith("GET") else ("",)
            for mode in modes:
                # Stronger tokens fill the caches first; afterwards they must not get a weaker one's view.
                for token in ("management", *TOKENS, "management"):
                    self.check(case, token, mode)
            if case.row.operation.startswith("eureka"):
                for token in TOKENS:
                    self.check(case, token, Accept="application/json")
        self.check_dns()
        for case in writes:
            for token in TOKENS:
                if token not in case.allowed():
                    self.check(case, token)
        self.assertEqual(self.state(), before, "a denied write changed something")
        for case in writes:
            self.check(case, case.allowed()[-1])
        self.assertFalse(bool(self.problems), "\n" + "\n".join(self.problems))

    def test_server(self):
        self.run_matrix(self.secured({"tokens": {"initial_management": ROOT, "agent": ROOT}},
                                     encrypt=GOSSIP_KEY, enable_chaos=True))

    def test_client_agent(self):
        # Neither node's own tokens may stand in for a caller's.
        self.secured({"tokens": {"initial_management": ROOT, "agent": ROOT, "default": ROOT}},
                     encrypt=GOSSIP_KEY)
        self.run_matrix(self.secured_agent({"tokens": {"agent": ROOT}}, encrypt=GOSSIP_KEY,
                                           enable_chaos=True))


if __name__ == "__main__":
    unittest.main()
