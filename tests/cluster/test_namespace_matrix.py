"""Every endpoint with the administrator token of one team: nothing of another namespace shows or changes.

The requests are those of acl_matrix.py, which has a row for each route. All three namespaces hold
data under the same names, with a marker of their own in it.
"""

import base64
import contextlib
import http.client
import itertools
import json
import re
import string
import unittest

from acl_matrix import BINDING, GOSSIP_KEY, INSTANCE, ROWS, Fixture, Row
from acl_support import ROOT, AclTest, Client, kubernetes_method, next_event
from harness import DEADLINE, HTTP_PORT, Reply, Server, wait_until

OWN = "team-a"
MARKERS = {"default": "zdefault", OWN: "zalpha", "team-b": "zbravo"}
OTHERS = ("default", "team-b")
STATE = ("kv/?recurse", "session/list", "event/list", "query", "catalog/nodes", "catalog/services",
         "catalog/node/same-node", "health/state/any", "coordinate/node/same-node", "agent/services",
         "agent/checks", "acl/policies", "acl/roles", "acl/auth-methods", "acl/binding-rules", "acl/tokens",
         "acl/assignments", "history/rules", "namespaces", "operator/autopilot/configuration",
         "operator/keyring", "schemas",
         "acl/assignments", "quota/tokens")
# The rows of these routes name no existing token.
MORE_ROWS = [Row("quotaTokenRead", "GET /v1/quota/token/$aclToken"),
             Row("quotaTokenUpdate", 'PUT /v1/quota/token/$aclToken {"Suspended":true}')]
# These must show the team its own data, or the test proves nothing about them.
SHOWING = {"kvGet", "kvSearch", "historyGet", "sessionList", "eventList", "queryList", "queryExecute",
           "catalogServices", "catalogService", "catalogNode", "healthService", "healthState",
           "agentServices", "agentChecks", "aclTokenList", "aclPolicyRead", "aclRoleList",
           "aclAuthMethodList", "aclBindingRuleList", "browseServices", "browseKv", "browseTokens",
           "stream", "streamServices", "eurekaApps", "discoveryPrometheus", "aclAssignmentList",
           "schemaGet", "schemaList", "portalServices", "portalService"}


def send(node: Server, secret: str, request: str, way: str = "", name: str = "", mode: str = "") -> Reply:
    """Names the namespace in one `way`: query, header or body. Of a stream, returns the first event."""
    method, target, *body = request.split(" ", 2)
    headers = {"X-Consul-Token": secret}
    if way == "body":
        body = [json.dumps({**json.loads(body[0]), "Namespace": name})]
    if way == "header":
        headers["X-Consul-Namespace"] = name
    for parameter in filter(None, (f"ns={name}" if way == "query" else "", mode)):
        target += ("&" if "?" in target else "?") + parameter
    if not target.startswith(("/v1/stream", "/v1/agent/monitor")):
        return node.api.request(method, target, body[0] if body else None, headers)
    with contextlib.closing(http.client.HTTPConnection(node.host, HTTP_PORT, timeout=DEADLINE)) as connection:
        connection.request(method, target, headers=headers)
        response = connection.getresponse()
        if response.status != 200:
            return Reply(response.status, response.headers, response.read())
        return Reply(200, response.headers, next_event(response).encode() if "stream" in target else b"")


def ways(request: str) -> list[str]:
    return ["query", "header", *["body"] * (request.count(" ") > 1 and request.split(" ", 2)[2][0] == "{")]


def encoded(marker: str) -> str:
    return base64.b64encode(f"same-value {marker}".encode()).decode()


class Matrix(AclTest):
    maxDiff = None

    def plant(self, name: str) -> dict[str, str]:
        """Returns the values for the rows' variables."""
        marker, client = MARKERS[name], Client(self.node, ROOT)
        client.headers["X-Consul-Namespace"] = name
        client.put("/v1/history/rules?prefix=same/", {})
        client.put("/v1/schema?prefix=same/typed/", {"title": marker})
        ids = {"history": client.get("/v1/history/rules")[-1]["OldestIndex"]}
        for key in ("same/same-key", f"same/{marker}", marker):
            client.put(f"/v1/kv/{key}", f"same-value {marker}")
        for service in ("same-svc", f"{marker}-svc"):
            client.put("/v1/catalog/register", {
                "Node": "same-node", "SkipNodeUpdate": True,
                "Service": {"Service": service, "Port": 80, "Tags": [marker], "Connect": {"Native": True},
                            "Meta": {"m": marker, "depends-on": f"{marker}-db"}},
                "Check": {"Name": service, "ServiceID": service, "Status": "passing", "Output": marker}})
        client.put("/v1/agent/service/register", {
            "Name": "same-local", "Meta": {"m": marker},
            "Check": {"TTL": "1h", "Status": "passing", "Notes": marker}})
        client.call("POST", "/eureka/apps/same-java",
                    INSTANCE.replace("$x-host", marker).replace("$x", "same"))
        client.put(f"/v1/event/fire/{marker}", f"same-value {marker}")
        ids["session"] = client.put("/v1/session/create", {
            "Name": marker, "Node": "same-node", "Checks": [], "TTL": "1h"})["ID"]
        client.put(f"/v1/kv/{marker}-held?acquire={ids['session']}")
        # Any caller can execute a query of the default namespace with its stored token.
        ids["query"] = client.call("POST", "/v1/query", {
            "Name": "same-query", "Token": "" if name == "default" else ROOT,
            "Service": {"Service": "same-svc", "Tags": [marker]}})["ID"]
        if name != "default":  # the Fixture has filled that one, with the same names
            for variable, kind, fields in (
                    ("aclPolicy", "policy", {"Name": "policy"}), ("aclRole", "role", {"Name": "role"}),
                    ("aclToken", "token", {}),
                    ("aclAuthMethod", "auth-method", kubernetes_method("method", self.node)),
                    ("aclBindingRule", "binding-rule", json.loads(BINDING)),
                    ("aclAssignment", "assignment", {"Role": {"Name": "role"}, "AuthMethod": "method",
                                                     "Group": marker, "ExpirationTTL": "1h"})):
                made = client.put(f"/v1/acl/{kind}", {"Description": marker, **fields})
                ids[variable] = made.get("AccessorID") or made.get("ID") or made["Name"]
        for target, text in (("/v1/health/checks/same-local", "passing"), ("/v1/event/list", marker),
                             ("/v1/health/checks/same-java", "passing")):
            wait_until(f"{text} in {target} of {name}",
                       lambda target=target, text=text: text in json.dumps(client.get(target)))
        return {**self.fixture.names, **ids, "x": "same", "space": name}

    def prepare(self, node: Server) -> None:
        self.node, self.fixture, self.problems, self.showing = node, Fixture(node), [], set()
        root = self.fixture.root
        root.put("/v1/catalog/register", {"Node": "same-node", "Address": "127.0.0.9",
                                          "NodeMeta": {"m": "same-meta"}})
        secrets = {name: json.loads(self.succeeds(
            root, "namespace", "onboard", name, "-admin-token", "-format=json",
            f"-description={MARKERS[name]}"))["Token"]["SecretID"] for name in (OWN, "team-b")}
        self.secret = secrets[OWN]
        self.variables = {name: self.plant(name) for name in MARKERS}
        ids = [value for name in OTHERS for value in self.variables[name].values()
               if re.fullmatch("[-0-9a-f]{36}", str(value))]
        self.foreign = re.compile("|".join([
            "team-b", "hush-(?!node|meta)", ROOT, secrets["team-b"], *ids,
            *(re.escape(text) for name in OTHERS for text in (MARKERS[name], encoded(MARKERS[name])))]),
            re.IGNORECASE)

    def expand(self, row: Row, name: str) -> str:
        return string.Template(row.request).substitute(self.variables[name])

    def check(self, row: Row, request: str, way: str = "", name: str = "", mode: str = "") -> Reply:
        reply = send(self.node, self.secret, request, way, name, mode)
        text = reply.body.decode(errors="replace") + str(reply.headers)
        if leaks := {each for each in self.foreign.findall(text) if each not in request + name}:
            self.problems.append(f"{request} ({way} {name} {mode}) shows {leaks}: {text[:300]}")
        if MARKERS[OWN] in text.lower() or encoded(MARKERS[OWN]) in text:
            self.showing.add(row.operation)
        return reply

    def check_outside(self, row: Row, mode: str = "") -> None:
        """With the IDs of other namespaces, and with their names."""
        for name in OTHERS:
            request = self.expand(row, name)
            if request != self.expand(row, OWN):
                self.check(row, request, mode=mode)
            for way in ways(request):
                reply = self.check(row, request, way, name, mode)
                if name == "default":
                    continue
                missing = self.check(row, request, way, "team-x", mode)
                if reply.status != missing.status or (
                        reply.status >= 400 and reply.body != missing.body.replace(b"team-x", b"team-b")):
                    self.problems.append(f"{request} ({way}) reveals that team-b exists: {reply.status} "
                                         f"{reply.body[:200]!r}, {missing.status} {missing.body[:200]!r}")
        self.check(row, self.expand(row, OWN), "query", "*", mode)

    def state(self) -> dict[str, object]:
        state = {(name, path): send(self.node, ROOT, f"GET /v1/{path}", "query", name).body.decode()
                 for name in OTHERS for path in STATE}
        return {f"{path} in {name}": text for (name, path), text in state.items()}

    def run_matrix(self, node: Server) -> None:
        self.prepare(node)
        reads = [row for row in MORE_ROWS + ROWS if row.request.startswith("GET")]
        writes = [row for row in MORE_ROWS + ROWS if row not in reads]
        before = self.state()
        for row, mode in itertools.product(reads, ("", "cached")):
            request = self.expand(row, OWN)
            if row.operation != "snapshotSave":
                for name in OTHERS:  # fills the caches
                    send(node, ROOT, request, "query", name, mode)
            for way in ("", "query", "header"):
                self.check(row, request, way, OWN, mode)
            self.check_outside(row, mode)
        for row in writes:
            self.check_outside(row)
        for row in writes:
            request = self.expand(row, OWN)
            for way in ("", *ways(request)):
                self.check(row, request, way, OWN)
        self.assertFalse(bool(self.problems), "\n" + "\n".join(self.problems))
        self.assertEqual(self.state(), before, "a team's write changed another namespace")
        self.assertEqual(SHOWING - self.showing, set())
        self.assertEqual(Client(node, self.secret).status("GET", "/v1/kv/same/same-key"), 404,
                         "the team's own writes had no effect")

    def test_server(self) -> None:
        self.run_matrix(self.secured({"tokens": {"initial_management": ROOT, "agent": ROOT}},
                                     encrypt=GOSSIP_KEY, enable_chaos=True))

    def test_client_agent(self) -> None:
        self.secured({"tokens": {"initial_management": ROOT, "agent": ROOT, "default": ROOT}},
                     encrypt=GOSSIP_KEY)
        self.run_matrix(self.secured_agent({"tokens": {"agent": ROOT}}, encrypt=GOSSIP_KEY,
                                           enable_chaos=True))


if __name__ == "__main__":
    unittest.main()
