"""Generated policies, records and certificates: what a running Consul accepts, Konsul accepts too.

Needs CONSUL, as test_tables.py does. Each test lists the variations that Konsul refuses on purpose.
"""

import itertools
import json
import os
import pathlib
import re
import unittest

from acl_support import ROOT, Client
from harness import BIN, ClusterTest
from observe import CONFIG, SECURED, Subject
from secured import HTTPS_PORT, Authority, Pair, connect, read, run, unverified

RULES = (
    'key "a" { policy = "%s" }', 'key = { "a" = { policy = "%s" } }', '"key" "a" { "policy" = "%s" }',
    'key a { policy = "%s", }', 'key "a" { policy = <<E\n%s\nE\n}',
    '/* c */ key "a" { policy = "%s" } // d',
    'key "\\u0061" {\r\n policy = "%s"\r\n}', 'key "a" { Policy = "%s" }', 'KEY "a" { policy = "%s" }',
    'key "a" { policy = "read" }\nkey "a" { policy = "%s" }',
    'key_prefix "" { policy = "%s" }\noperator = ""',
    '{"key": {"a": {"policy": "%s"}}}', '{"key": [{"a": [{"policy": "%s"}]}]}',
    '{"key": {"a": {"policy": "%s"}}, "node": {}}', '{"key": {"a": {"policy": "%s"}}, "operator": null}',
)
LEVELS = ("read", "write", "deny", "list", "Read", "WRITE", "", "none")

HTTP = {"PathPrefix": "/a", "Methods": ["GET"], "Header": [{"Name": "h", "Exact": "v", "Invert": True}],
        "QueryParam": [{"Name": "q", "Regex": "v"}]}
RECORDS = {
    "/v1/config": (
        {"Kind": "service-defaults", "Name": "NAME", "Protocol": "http", "MeshGateway": {"Mode": "local"},
         "Expose": {"Checks": True, "Paths": [{"Path": "/a", "LocalPathPort": 1, "ListenerPort": 2}]}},
        {"Kind": "service-resolver", "Name": "NAME", "ConnectTimeout": "1s", "DefaultSubset": "v1",
         "Subsets": {"v1": {"Filter": "Service.Port == 1", "OnlyPassing": True}},
         "Failover": {"*": {"Service": "other", "Datacenters": ["dc2"]}}},
        {"Kind": "service-splitter", "Name": "NAME", "Splits": [{"Weight": 100, "Service": "other"}]},
        {"Kind": "service-router", "Name": "NAME", "Routes": [{"Match": {"HTTP": HTTP}, "Destination": {
            "Service": "other", "PrefixRewrite": "/", "RequestTimeout": "1s", "NumRetries": 1,
            "RetryOnStatusCodes": [503]}}]}),
    "/v1/catalog/register": (
        {"Node": "NAME", "Address": "192.0.2.1", "NodeMeta": {"a": "b"}, "TaggedAddresses": {"lan": "a"},
         "Service": {"ID": "s", "Service": "s", "Tags": ["t"], "Port": 1, "Meta": {"a": "b"},
                     "Weights": {"Passing": 1, "Warning": 1}},
         "Check": {"CheckID": "c", "Name": "c", "Status": "passing", "Output": "o",
                   "Definition": {"HTTP": "http://a", "Interval": "1s"}}},),
}


def variations(value, path=""):
    """(description, copy) for each way to change one member."""
    others = {str: ("", "-1s", "0", str(value).upper(), "a b/\u00fc", "x" * 600), int: (0, -1, 70000),
              dict: ({},), list: ([], value * 2 if isinstance(value, list) else 0)}.get(type(value), ())
    if path and value != "NAME" and not path.endswith(".Kind"):
        yield from ((f"{path}={json.dumps(other)[:12]}", other) for other in (None, *others))
    if isinstance(value, dict):
        for key, member in value.items():
            yield from ((name, {**value, key: each}) for name, each in variations(member, f"{path}.{key}"))
    elif isinstance(value, list):
        yield from ((name, [each]) for name, each in variations(value[0], f"{path}[0]"))


def succeeds(client, target, body):
    try:
        return client.status("PUT", target, body) == 200
    except ConnectionError:  # Consul's handler panicked.
        return False


CA = "basicConstraints=critical,CA:true\n"
ISSUERS = (CA, CA + "keyUsage=keyCertSign", CA + "keyUsage=digitalSignature",
           CA + "extendedKeyUsage=serverAuth", CA + "extendedKeyUsage=anyExtendedKeyUsage",
           CA + "nsCertType=emailCA", CA + "subjectKeyIdentifier=none",
           CA + "nameConstraints=critical,permitted;DNS:consul", CA + "nameConstraints=permitted;DNS:example",
           "basicConstraints=CA:true,pathlen:0", "basicConstraints=CA:false", "keyUsage=keyCertSign")
LEAVES = ("", "extendedKeyUsage=clientAuth", "extendedKeyUsage=serverAuth",
          "extendedKeyUsage=anyExtendedKeyUsage", "keyUsage=keyEncipherment", "keyUsage=keyCertSign",
          "nsCertType=server", CA, "1.2.3=DER:05:00", "1.2.3=critical,DER:05:00",
          "authorityKeyIdentifier=none", "certificatePolicies=critical,1.2.3")


@unittest.skipUnless(os.environ.get("CONSUL"), "CONSUL is not set")
class Variations(ClusterTest):
    maxDiff = None

    def both(self, config):
        """Clients of Consul and of Konsul."""
        subjects = [Subject(self, program) for program in (os.environ["CONSUL"], f"{BIN}/konsul")]
        for subject in subjects:
            subject.start(config, CHECKPOINT_DISABLE="1")
        return [Client(subject.server, ROOT if "acl" in config else "") for subject in subjects]

    def assert_only(self, differences, intended):
        """Each difference matches one of the patterns, and each pattern a difference."""
        self.assertEqual([each for each in differences if not any(re.search(p, each) for p in intended)], [])
        self.assertEqual([p for p in intended if not any(re.search(p, each) for each in differences)], [])

    def test_policies(self):
        def access(root, name, rules):
            if root.status("PUT", "/v1/acl/policy", {"Name": name, "Rules": rules}) != 200:
                return None
            user = Client(root.node, root.put("/v1/acl/token", {"Policies": [{"Name": name}]})["SecretID"])
            return [user.status(method, "/v1/kv/a") != 403 for method in ("GET", "PUT")]

        consul, konsul = self.both(SECURED)
        seen = {rule % level: [access(each, f"p{number}", rule % level) for each in (consul, konsul)]
                for number, (rule, level) in enumerate(itertools.product(RULES, LEVELS))}
        self.assertGreater(sum(theirs is not None for theirs, _ in seen.values()), 60)
        self.assert_only([f"{rules!r} {theirs} {ours}" for rules, (theirs, ours) in seen.items()
                          if theirs is not None and theirs != ours],
                         ['"read".*"WRITE"'])  # Consul ranks only lower-case levels when it merges rules.
        konsul.put("/v1/snapshot", consul.request("GET", "/v1/snapshot").body)
        self.assertEqual(*(len(each.get("/v1/acl/tokens")) for each in (consul, konsul)))

    def test_records_and_their_snapshot(self):
        consul, konsul = self.both(CONFIG)
        for each in (consul, konsul):
            each.put("/v1/config", {"Kind": "proxy-defaults", "Name": "global",
                                    "Config": {"protocol": "http"}})
        stored, refused = {}, []
        for target, records in RECORDS.items():
            for record in records:
                for change, varied in variations(record):
                    name = f"v{len(stored)}"
                    body = json.loads(json.dumps(varied).replace('"NAME"', f'"{name}"'))
                    if succeeds(consul, target, body):
                        kind = record.get("Kind")
                        path = f"/v1/config/{kind}/{name}" if kind else f"/v1/catalog/node/{name}"
                        stored[path] = change = f"{kind or 'node'}{change}"
                        if (reply := konsul.request("PUT", target, body)).status != 200:
                            refused.append(f"{change}: {reply.body.decode()[:150]}")
        self.assertGreater(len(stored), 200)
        konsul.put("/v1/snapshot", consul.request("GET", "/v1/snapshot").body)
        missing = {change for path, change in stored.items()
                   if (reply := konsul.request("GET", path)).status != 200 or reply.json() is None}
        self.assertLessEqual(missing, {each.partition(": ")[0] for each in refused})
        # Consul 1.7 stores these values without checking them.
        self.assert_only(refused, (
            r"(Protocol|Mode|Methods\[0\]) (must be one of|is empty)", "doesn't start with '/'",
            "from 0 to ", "Invalid port 70000", "Filter is not a valid expression",
            "is longer than 256|is too long", "invalid check status"))

    def test_client_certificates(self):
        authority = Authority(self.directory)
        root = Pair(authority.file, authority.file.replace(".pem", "-key.pem"))
        consul, konsul = self.both({**CONFIG, **authority.files(authority.issue("server")),
                                    "ports": {"https": HTTPS_PORT}, "verify_incoming_https": True})
        key = f"{self.directory}/key.pem"
        run("openssl", "genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256", "-out", key)
        run("openssl", "pkey", "-in", key, "-pubout", "-out", f"{key}.pub")

        def sign(issuer, name, extensions):
            pathlib.Path(self.directory, "extensions").write_text(extensions)
            run("openssl", "x509", "-new", "-subj", f"/CN={name}", "-force_pubkey", f"{key}.pub",
                "-CA", issuer.cert, "-CAkey", issuer.key, "-extfile", "extensions",
                "-out", f"{name}.pem", cwd=self.directory)
            return Pair(f"{self.directory}/{name}.pem", key)

        def accepts(client, chain):
            tls = unverified()
            tls.load_cert_chain(chain, key)
            try:
                with connect(client.node.host, tls) as connection:
                    connection.sendall(b"GET /v1/status/leader HTTP/1.1\r\nHost: a\r\n\r\n")
                    return connection.recv(12) == b"HTTP/1.1 200"
            except OSError:
                return False

        seen = {}
        for of_issuer in ISSUERS:
            issuer = sign(root, "issuer", of_issuer)
            for of_leaf in LEAVES:
                leaf = sign(issuer, "leaf", "subjectAltName=DNS:client.dc1.consul\n" + of_leaf)
                for order in ((leaf, issuer), (leaf, root, issuer, issuer)):
                    chain = pathlib.Path(self.directory, "chain.pem")
                    chain.write_text("".join(read(each.cert) for each in order))
                    seen[f"{of_issuer!r} {of_leaf!r} {len(order)}"] = [
                        accepts(each, chain) for each in (consul, konsul)]
        self.assertGreater(sum(theirs for theirs, _ in seen.values()), 100)
        self.assert_only([f"{name} {theirs} {ours}" for name, (theirs, ours) in seen.items()
                          if theirs != ours], ())


if __name__ == "__main__":
    unittest.main()
