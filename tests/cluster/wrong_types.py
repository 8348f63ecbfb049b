"""Sends the requests of wrong_types.txt with the management token, each member replaced in turn.

A variant may be accepted or refused. It must not end a node or cause an exception, neither in its
handler nor in what reads the stored result.
"""

import contextlib
import dataclasses
import http.client
import itertools
import json
import pathlib
import re
import string

from acl_matrix import GOSSIP_KEY, NO_ID, SPARE_KEY, operations
from acl_support import ROOT, AclTest, Client
from harness import DEADLINE
from mock_aws import BEARER_TOKEN, aws_method, start_sts
from raw_ads import RawAds
from secured import Authority, read

GRPC_PORT = 8502
TABLE = pathlib.Path(__file__).with_suffix(".txt")
# One of each JSON type. No variant has a new string in place of a string, so none has a new address.
TYPES = (None, True, 1, "x", [], {})
TOO_LONG = "a" * 600  # for the key of a row, and for a host name


@dataclasses.dataclass
class Seed:
    operation: str
    target: str
    status: int
    body: str = ""
    reads: list = dataclasses.field(default_factory=list)
    proxy: str = ""


def seeds():
    found = []
    for line in TABLE.read_text().splitlines():
        if line.startswith(" "):
            found[-1].body += line
        elif line.startswith("GET "):
            found[-1].reads.append(line.split()[1])
        elif line.startswith("PROXY "):
            found[-1].proxy = line.split()[1]
        elif line and not line.startswith("#"):
            operation, target, status = (*line.split(), 200)[:3]
            found.append(Seed(operation, target, int(status)))
    return found


def other_types(value):
    return [each for each in TYPES if type(each) is not type(value)]


def other_variables(value):
    """A ${variable} of a binding rule selects a member too, which may be of the wrong type."""
    if not isinstance(value, str) or "${" not in value:
        return []
    return [value.replace("}", ".x}"), re.sub(r"\.\w+}", "}", value)]


def variants(value, replacements):
    """Copies of `value` in which one part, or the whole, is one of `replacements(part)`."""
    yield from replacements(value)
    if isinstance(value, dict | list):
        for key in list(value) if isinstance(value, dict) else range(len(value)):
            for part in variants(value[key], replacements):
                copy = value.copy()
                copy[key] = part
                yield copy


class WrongTypesTest(AclTest):
    def start_server(self):
        self.port = start_sts(self)
        # The default check of a sidecar dials the sidecar's port.
        self.settings = {"encrypt": GOSSIP_KEY, "enable_chaos": True,
                         "ports": {"grpc": GRPC_PORT, "sidecar_min_port": self.port,
                                   "sidecar_max_port": self.port}}
        return self.secured({"tokens": {"initial_management": ROOT, "agent": ROOT}}, **self.settings)

    def fill(self, api):
        """Creates what the requests refer to, and returns the values of their $names."""
        def add(kind, **fields):
            return api.put(f"/v1/acl/{kind}", fields)
        mock, pair = f"http://127.0.0.1:{self.port}/", Authority(self.directory).issue("client")
        api.put("/v1/namespace", {"Name": "shop"})
        api.put("/v1/agent/service/register", {"Name": "web", "Check": {"TTL": "1h"}})
        for kind in ("ingress-gateway", "terminating-gateway", "api-gateway"):
            api.put("/v1/agent/service/register", {"Kind": kind, "Name": kind, "Port": 1})
        api.put("/v1/config", {"Kind": "api-gateway", "Name": "api-gateway",
                               "Listeners": [{"Name": "a", "Port": 1, "Protocol": "http"}]})
        add("auth-method", **aws_method(self.port))
        add("auth-method", Name="oidc", Type="oidc", Config={
            "OIDCDiscoveryURL": mock, "OIDCClientID": "c", "OIDCClientSecret": "s",
            "AllowedRedirectURIs": [mock]})
        return {
            "mock": mock, "port": self.port, "absent": NO_ID, "gossipKey": GOSSIP_KEY, "spareKey": SPARE_KEY,
            "certificate": json.dumps(read(pair.cert)), "privateKey": json.dumps(read(pair.key)),
            "bearer": json.dumps(BEARER_TOKEN), "n": "$n",
            "policy": add("policy", Name="policy")["ID"], "role": add("role", Name="role")["ID"],
            "token": add("token")["AccessorID"],
            "rule": add("binding-rule", AuthMethod="aws", BindType="service", BindName="a")["ID"],
            "assignment": add("assignment", Role={"Name": "role"}, AuthMethod="aws", Group="g",
                              ExpirationTTL="1h")["ID"],
            "query": api.call("POST", "/v1/query", {"Name": "query", "Service": {"Service": "db"}})["ID"],
            "intention": api.call("POST", "/v1/connect/intentions", {
                "SourceName": "a", "DestinationName": "legacy", "Action": "deny"})["ID"]}

    def send(self, api, method, target, body=None, cause=""):
        request = f"{cause}{method} {target} {body or ''}"
        try:
            reply = api.request(method, target, body, **{"Content-Type": "application/json"})
        except (OSError, http.client.HTTPException) as error:
            self.fail(f"no response ({error}) to {request}")
        self.assertNotIn(b"Internal error", reply.body, request)
        return reply

    def is_configured(self, node, proxy, timeout):
        """Whether a new xDS stream gets a response, for which the node generates all resources."""
        ads = RawAds((node.host, GRPC_PORT), proxy, ROOT)
        with ads.socket, contextlib.suppress(TimeoutError):
            ads.socket.settimeout(timeout)
            while not ads.ended:
                if any(ads.receive()):
                    return True
        return False

    def try_body(self, api, seed, method, body, is_valid):
        reply = self.send(api, method, seed.target, body)
        if is_valid:
            self.assertEqual(reply.status, seed.status, f"{seed.operation} {body}: {reply.body}")
        if reply.status >= 300:
            return
        for target in seed.reads:
            shown = self.send(api, "GET", target, cause=f"after {body}: ")
            self.assertTrue(shown.status == 200 or not is_valid, f"{target}: {shown.body}")
        if seed.proxy:
            configured = self.is_configured(api.node, seed.proxy, DEADLINE if is_valid else 0.1)
            self.assertTrue(configured or not is_valid, f"{seed.proxy} after {body}")

    def send_long_paths(self, api, names):
        bodies = {seed.operation: string.Template(seed.body).substitute(names) for seed in seeds()}
        for operation, (method, path, _) in operations().items():
            if "{" in path and operation != "agentJoin":
                self.send(api, method, re.sub("{.*?}", TOO_LONG, path), bodies.get(operation))

    def run_table(self, node, replacements):
        api, numbers = Client(node, ROOT), itertools.count()
        names = self.fill(api)
        methods = {"graphql": "POST", **{name: row[0] for name, row in operations().items()}}
        for seed in seeds():
            seed.target = string.Template(seed.target).substitute(names)
            valid = json.loads(string.Template(seed.body).substitute(names))
            # The valid request comes last as well, because later ones rely on what it stores.
            for value in (valid, *variants(valid, replacements), valid):
                body = re.sub(r"\$n\b", str(next(numbers)), json.dumps(value))
                self.try_body(api, seed, methods[seed.operation], body, value is valid)
        self.send_long_paths(api, names)
        for each in self._servers:
            self.assertTrue(each.alive())
            self.assertEqual(re.findall(".*unexpected exception.*", each.log()), [])
