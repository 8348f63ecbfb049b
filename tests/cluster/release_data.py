"""Data of every feature, and the requests that read it back, for the upgrade tests.

Nothing here expires within a century, except KV history and usage, which are kept for ten years at most.
"""

import datetime
import json
import unittest
import urllib.parse
from collections.abc import Iterable, Set
from typing import Any

from acl_support import Client, rules
from entry_support import write_samples
from harness import wait_until
from mock_oauth import CLIENT, SECRET, Provider, query_of
from test_acl_login import Key

CENTURY, DECADE = "876000h", "87600h"
PORT = {"type": "object", "properties": {"port": {"type": "integer"}}}
# KV history and usage, which servers evict after DECADE.
DECADE_PATHS, DECADE_TABLES = ("/v1/history/", "/v1/usage?"), {"KVVersion", "KVVersionKey", "Usage"}
# A restore gives every row that it changes its own index.
INDEXES = {"CreateIndex", "ModifyIndex", "LockIndex"}
# Response fields that change without a write, or that are prose, by the start of the path.
VOLATILE = {
    "/v1/usage?": {"Reads", "GiBHours", "InstanceHours", "Cost", "Points"},
    "/v1/usage/budgets": {"Month", "Spent", "Forecast", "State"},
    "/v1/health/explain/": {"Why", "History"},
    "/v1/quota": {"Server", "Use", "Refused"},
    "/v1/query/": {"Index", "LastContact", "KnownLeader", "ConsistencyLevel"},
    "/v1/operator/replication?": {"State", "LagMillis", "LastSuccess", "LastError", "Verified"},
}


class Data:
    """Writes through a management client. `restored` and `kept` collect the paths that read the data:
    a restore brings back the former, and only the data directory has the latter."""

    def __init__(self, client: Client) -> None:
        self.client = client
        self.restored: list[str] = []
        self.kept: list[str] = []

    def fill(self, part: str) -> None:
        """Some of everything that one datacenter stores. Each `part` has names of its own."""
        self.client.put("/v1/namespace", {
            "Name": part, "Meta": {"a": "b"}, "Quota": {"Keys": 1000, "Sessions": 10, "Watches": 100}})
        self.restored += ["/v1/namespaces", f"/v1/quota?ns={part}"]
        for namespace in ("default", part):
            client = Client(self.client.node, self.client.secret)
            client.headers["X-Consul-Namespace"] = namespace
            for write in (self.catalog, self.keys, self.acls):
                restored, kept = write(client, part)
                self.restored += [f"{path}{'&' if '?' in path else '?'}ns={namespace}" for path in restored]
                self.kept += [f"{path}{'&' if '?' in path else '?'}ns={namespace}" for path in kept]
        for write in (self.cluster, self.login, self.mesh, self.metering):
            restored, kept = write(self.client, part)
            self.restored += restored
            self.kept += kept

    def catalog(self, client: Client, part: str) -> tuple[list[str], list[str]]:
        for status in ("critical", "passing"):
            client.put("/v1/catalog/register", {
                "Node": "store", "ID": "00000002-aaaa-4bbb-8ccc-000000000002", "Address": "192.0.2.1",
                "NodeMeta": {"rack": "r1"}, "TaggedAddresses": {"wan": "198.51.100.1"},
                "Service": {"ID": part, "Service": "pg", "Port": 5432, "Tags": ["a"], "Meta": {"v": "1"}},
                "Check": {"Name": part, "ServiceID": part, "Status": status, "Output": f"is {status}"}})
        self.client.put("/v1/catalog/register", {
            "Node": "store", "Address": "192.0.2.1", "SkipNodeUpdate": True,
            "Check": {"Name": "disk", "Status": "passing"}})
        client.put(f"/v1/event/fire/{part}", "payload")
        return (["/v1/catalog/node/store", "/v1/catalog/service/pg", "/v1/health/service/pg?passing",
                 "/v1/health/checks/pg"], ["/v1/event/list", "/v1/health/explain/pg"])

    def keys(self, client: Client, part: str) -> tuple[list[str], list[str]]:
        client.put(f"/v1/history/rules?prefix={part}/app/", {"MaxVersions": 5, "MaxAge": DECADE})
        for schema in ({"type": "object"}, PORT):
            client.put(f"/v1/schema?prefix={part}/app/", schema)
        for key, value in (("app/web", {"port": 1}), ("app/web", {"port": 2}), ("app/gone", {}),
                           ("empty", b""), ("binary", bytes(range(256))), ("a//é", b"x"),
                           ("large", b"0123456789" * 500)):
            assert client.put(f"/v1/kv/{part}/{urllib.parse.quote(key)}", value)
        client.call("DELETE", f"/v1/kv/{part}/app/gone")

        session = {"Node": "store", "NodeChecks": ["disk"], "TTL": "24h", "LockDelay": "60s"}
        holder, ended = (client.put("/v1/session/create", session)["ID"] for _ in range(2))
        assert client.put(f"/v1/kv/{part}/lock?acquire={holder}&flags=7", "mine")
        assert client.put(f"/v1/kv/{part}/delayed?acquire={ended}", "lost")
        client.put(f"/v1/session/renew/{holder}")
        client.put(f"/v1/session/destroy/{ended}")
        client.call("POST", "/v1/query", {"Name": part, "Session": holder, "Service": {"Service": "pg"}})
        return ([f"/v1/kv/{part}/?recurse", "/v1/session/node/store", f"/v1/session/info/{holder}",
                 "/v1/query", f"/v1/query/{part}/explain", "/v1/schemas",
                 f"/v1/schema?prefix={part}/app/&version=1", f"/v1/history/changes?key={part}/app/web"],
                ["/v1/history/rules", f"/v1/history/changes?prefix={part}/app/"])

    def acls(self, client: Client, part: str) -> tuple[list[str], list[str]]:
        client.policy(rules(key_prefix={f"{part}/": "read"}), part)
        client.put("/v1/acl/role", {"Name": f"{part}-base", "Policies": [{"Name": part}]})
        client.put("/v1/acl/role", {"Name": part, "Inherits": [{"Name": f"{part}-base"}]})
        accessor = client.put("/v1/acl/token", {
            "ServiceIdentities": [{"ServiceName": "pg"}], "ExpirationTTL": CENTURY})["AccessorID"]
        client.put("/v1/acl/assignment",
                   {"Role": {"Name": part}, "AccessorID": accessor, "ExpirationTTL": CENTURY})
        client.put(f"/v1/quota/token/{accessor}", {"RequestsPerSecond": 1000, "Watches": 10})
        return ([f"/v1/acl/policy/name/{part}", f"/v1/acl/role/name/{part}", f"/v1/acl/token/{accessor}",
                 f"/v1/acl/effective?accessor={accessor}", "/v1/acl/assignments", "/v1/quota/tokens"], [])

    def cluster(self, client: Client, part: str) -> tuple[list[str], list[str]]:
        client.put(f"/v1/segment/{part}", {"Discover": ["other"]})
        client.put("/v1/coordinate/update", {"Node": "store", "Coord": {"Vec": [0.5] * 8, "Error": 1}})
        client.put("/v1/operator/autopilot/configuration", {"MaxTrailingLogs": 1000 + len(part)})
        return ["/v1/segments"], ["/v1/coordinate/node/store", "/v1/operator/autopilot/configuration"]

    def login(self, client: Client, part: str) -> tuple[list[str], list[str]]:
        """A browser login, whose callback stays in `self.callback`."""
        provider = Provider(client.node.host, Key(client.node.directory, part, "EC"))
        try:
            client.put("/v1/acl/auth-method", {
                "Name": part, "Type": "oidc", "MaxTokenTTL": CENTURY, "Config": {
                    "OIDCDiscoveryURL": provider.url, "OIDCClientID": CLIENT, "OIDCClientSecret": SECRET,
                    "JWTSupportedAlgs": ["ES256"], "AllowedRedirectURIs": ["https://ui.invalid/"],
                    "SyncInterval": "0s"}})
            client.put("/v1/acl/binding-rule",
                       {"AuthMethod": part, "BindType": "role", "BindName": f"{part}-base"})
            client.put("/v1/acl/assignment", {"Role": {"Name": part}, "AuthMethod": part, "Group": "dev"})
            login = {"AuthMethod": part, "ClientNonce": "mine"}
            request = query_of(client.call("POST", "/v1/acl/oidc/auth-url", {
                **login, "RedirectURI": "https://ui.invalid/"})["AuthURL"])
            self.callback = {**login, "State": request["state"], "Code": provider.authorize(request)}
            self.user_token = client.call("POST", "/v1/acl/oidc/callback", self.callback)
        finally:
            provider.stop()
        return ([f"/v1/acl/auth-method/{part}", "/v1/acl/binding-rules", "/v1/acl/users",
                 f"/v1/acl/effective?accessor={self.user_token['AccessorID']}"], [])

    def mesh(self, client: Client, part: str) -> tuple[list[str], list[str]]:
        wait_until("the mesh CA", lambda: client.put("/v1/connect/ca/configuration", {
            "Provider": "consul", "Config": {"RootCertTTL": CENTURY, "IntermediateCertTTL": CENTURY,
                                             "CSRMaxPerSecond": 50 + len(part)}}) or True)
        write_samples(client)
        client.put("/v1/config", {"Kind": "service-intentions", "Name": part,
                                  "Sources": [{"Name": "pg", "Action": "allow"}]})
        client.put("/v1/catalog/register", {
            "Node": "store", "Address": "192.0.2.1", "SkipNodeUpdate": True, "Service": {
                "ID": f"{part}-proxy", "Service": "pg-proxy", "Kind": "connect-proxy", "Port": 21000,
                "Proxy": {"DestinationServiceName": "pg",
                          "Upstreams": [{"DestinationName": "web", "LocalBindPort": 9191}]}}})
        client.put("/v1/internal/connect/rejections", {
            "Node": "store", "ProxyID": f"{part}-proxy", "Service": "pg",
            "Rejections": [{"Type": "LDS", "Message": "rejected"}]})
        return (["/v1/config/", "/v1/connect/intentions", "/v1/connect/ca/roots",
                 "/v1/connect/ca/configuration", "/v1/health/connect/pg"], ["/v1/connect/rejections"])

    def metering(self, client: Client, part: str) -> tuple[list[str], list[str]]:
        """Uses a namespace that gets no other writes, so that its count stays."""
        namespace, today = f"{part}-metered", datetime.datetime.now(datetime.UTC).date()
        usage = f"/v1/usage?ns={namespace}&from={today}&to={today + datetime.timedelta(days=2)}"
        client.put("/v1/namespace", {"Name": namespace})
        client.put("/v1/usage/settings", {"Currency": "EUR", "Prices": {"MillionWrites": 1.5},
                                          "RetentionDays": 3660, "FlushInterval": "100ms"})
        client.put(f"/v1/usage/budget/{namespace}", {"Amount": 200})
        client.put(f"/v1/kv/counted?ns={namespace}", "x")
        wait_until("the usage to be stored", lambda: client.get(usage)["Total"]["Writes"])
        client.put("/v1/usage/settings", {"FlushInterval": "1h"})
        return ["/v1/usage/settings", "/v1/usage/budgets", usage], []


def without(value: Any, keys: Set[str]) -> Any:
    if isinstance(value, dict):
        return {key: without(each, keys) for key, each in value.items() if key not in keys}
    return [without(each, keys) for each in value] if isinstance(value, list) else value


def responses(client: Client, paths: Iterable[str]) -> dict[str, Any]:
    """By path, without the volatile fields. None may be empty."""
    found = {}
    for path in paths:
        volatile = next((keys for start, keys in VOLATILE.items() if path.startswith(start)), set())
        found[path] = without(client.get(path), volatile)
        assert found[path], path
    return found


def assert_holds(test: unittest.TestCase, now: Any, then: Any, where: str) -> None:
    """Everything that the release returned is unchanged; objects may have new fields."""
    if isinstance(then, dict) and isinstance(now, dict):
        for key in then:
            test.assertIn(key, now, where)
            assert_holds(test, now[key], then[key], f"{where}.{key}")
    elif isinstance(then, list) and isinstance(now, list) and len(now) == len(then):
        for number, pair in enumerate(zip(now, then, strict=True)):
            assert_holds(test, *pair, f"{where}[{number}]")
    else:
        test.assertEqual(now, then, where)


def assert_responses(test: unittest.TestCase, client: Client, recorded: dict[str, Any]) -> None:
    for path, then in recorded.items():
        assert_holds(test, client.get(path), then, path)


def filled_tables(client: Client, archive: str) -> set[str]:
    """The types of the tables that have rows in the archive."""
    done = client.ctl("snapshot", "inspect", "-format=json", archive)
    assert done.returncode == 0, done.stderr
    return {each["Name"] for each in json.loads(done.stdout)["Stats"] if each["Count"] > 0}
