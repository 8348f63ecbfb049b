"""Data of every feature, and the requests that read it back, for the upgrade tests.

Nothing here expires within a century, except KV history and usage, which are kept for ten years at most.
Silences and revisions stay stored, but the API hides them after a year and after 30 days (`Data.dated`).
"""

import datetime
import json
import unittest
import urllib.parse
import uuid
from collections.abc import Iterable, Set
from typing import Any

from acl_support import Client, rules
from entry_support import entry, write_samples
from harness import wait_until
from mock_oauth import CLIENT, SECRET, Provider, query_of
from test_acl_login import Key

CENTURY, DECADE = "876000h", "87600h"
# The feature level of 1.0.0, which added the tables from 55 on.
LEVEL_1_0 = 9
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
    "/v1/timeline/": {"Failure", "Causes", "Summary", "Detail", "Hint"},
    "/v1/config-history/": {"Summary", "Detail"},
    "/v1/alerts": {"Summary"},
    "/v1/peering/": {"State", "Error", "StreamStatus", "ModifyIndex"},
    # A restore removes the imports, which include the last two.
    "/v1/peerings": {"State", "Error", "StreamStatus", "ModifyIndex", "PeerCAPems", "Remote"},
    "/v1/operator/credentials": {"WaitingFor"},
}


class Data:
    """Writes through a management client. `restored` and `kept` collect the paths that read the data:
    a restore brings back the former, and only the data directory has the latter. The data directory also
    has `dated`, whose responses depend on the wall clock. `level` is the cluster's feature level."""

    def __init__(self, client: Client, level: int) -> None:
        self.client, self.level = client, level
        self.dated: list[str] = []
        self.restored: list[str] = []
        self.kept: list[str] = []

    def fill(self, part: str) -> None:
        """Some of everything that one datacenter stores. Each `part` has names of its own."""
        self.client.put("/v1/namespace", {
            "Name": part, "Meta": {"a": "b"}, "Quota": {"Keys": 1000, "Sessions": 10, "Watches": 100}})
        self.restored += ["/v1/namespaces", f"/v1/quota?ns={part}"]
        scoped = [self.catalog, self.keys, self.acls]
        shared = [self.cluster, self.login, self.mesh, self.metering]
        if self.level >= LEVEL_1_0:
            scoped += [self.deployments, self.alert_rules, self.anomalies, self.remediation, self.edge]
            shared += [self.alerts, self.gateways, self.receipt]
        for namespace in ("default", part):
            client = Client(self.client.node, self.client.secret)
            client.headers["X-Consul-Namespace"] = namespace
            for write in scoped:
                restored, kept = write(client, part)
                self.restored += [f"{path}{'&' if '?' in path else '?'}ns={namespace}" for path in restored]
                self.kept += [f"{path}{'&' if '?' in path else '?'}ns={namespace}" for path in kept]
        for write in shared:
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

    def deployments(self, client: Client, part: str) -> tuple[list[str], list[str]]:
        """Revisions of a service and of a config entry, and the fields that 1.0.0 added to older tables."""
        name, namespace = f"{part}-shop", client.headers["X-Consul-Namespace"]
        for version in (1, 2):
            register(client, name, Meta={"version": str(version)}, Ports=[
                {"Name": "http", "Port": 80, "Default": True}, {"Name": "admin", "Port": 90}])
            client.put("/v1/config", entry("service-defaults", name, Protocol="http", RateLimits={
                "InstanceLevel": {"RequestsPerSecond": version}}))
        client.put("/v1/config", entry("catalog-entry", name, Owner="team"))
        client.call("POST", "/v1/query", {
            "Name": name, "Service": {"Service": name, "Failover": {"CriticalAsLastResort": True}}})
        client.put(f"/v1/schema?prefix={name}/",
                   {"$schema": "http://json-schema.org/draft-04/schema#", **PORT})
        accessor = client.put("/v1/acl/token", {"AccessorID": str(uuid.uuid4()).upper()})["AccessorID"]
        self.dated += [f"/v1/timeline/{name}?kind=deployment&ns={namespace}",
                       f"/v1/config-history/service-defaults/{name}?ns={namespace}"]
        return ([f"/v1/catalog/service/{name}", f"/v1/config/service-defaults/{name}",
                 f"/v1/config/catalog-entry/{name}", f"/v1/acl/token/{accessor}"], [])

    def alert_rules(self, client: Client, part: str) -> tuple[list[str], list[str]]:
        client.put(f"/v1/alert/rule/{part}", {
            "Type": "flapping", "Service": "pg", "Threshold": 9, "Severity": "warning", "Description": "a"})
        client.put(f"/v1/alert/silence/{part}", {"Rule": part, "Comment": "planned", "Duration": "8760h"})
        self.dated.append(f"/v1/alert/silences?ns={client.headers['X-Consul-Namespace']}")
        return [f"/v1/alert/rule/{part}"], []

    def anomalies(self, client: Client, part: str) -> tuple[list[str], list[str]]:
        """The service is deregistered again, so that later servers add no samples to its series."""
        name = f"{part}-watched"
        history = f"/v1/anomaly/history/{name}?metric=healthy"
        register(client, name)
        client.put(f"/v1/anomaly/watch/{part}", {"Service": name, "Interval": "1h", "MaxReplicas": 9})
        wait_until("a sample", lambda: client.get(history)["Recent"]["Values"])
        client.put("/v1/catalog/deregister", {"Node": "store", "ServiceID": name})
        return [f"/v1/anomaly/watch/{part}"], [history]

    def remediation(self, client: Client, part: str) -> tuple[list[str], list[str]]:
        steps = [{"Action": "approval"}, {"Action": "verify", "For": "20s"}]
        client.put(f"/v1/remediation/policy/{part}", {"Service": "pg", "Steps": steps, "Cooldown": "20m"})
        plan = {"Service": "pg", "Steps": steps}
        trigger = client.put("/v1/remediation/preview", plan)["Trigger"]
        number = client.put("/v1/remediation/start", {**plan, "Trigger": trigger})["ID"]
        run = f"/v1/remediation/run/{number}"
        wait_until("the run to wait", lambda: client.get(run)["Status"] == "waiting")
        client.put(f"/v1/remediation/cancel/{number}")
        wait_until("the run to stop", lambda: client.get(run)["Status"] == "stopped")
        return [f"/v1/remediation/policy/{part}", run], []

    def edge(self, client: Client, part: str) -> tuple[list[str], list[str]]:
        """An edge node that has never connected. Only such a node would fetch the firmware."""
        client.put(f"/v1/edge/node/{part}", {"Prefixes": [f"{part}/"], "SharedPrefixes": [f"{part}-edge/"],
                                             "Services": ["pg"], "Meta": {"city": "Oslo"}})
        client.call("POST", f"/v1/edge/node-token/{part}", {"Servers": ["https://konsul.invalid:8501"]})
        client.put(f"/v1/kv/{part}-edge/stamped", "x")
        client.put(f"/v1/edge/type/{part}", {"Publish": ["readings/{device}"], "Subscribe": ["orders/#"]})
        client.put(f"/v1/edge/device/{part}.s1", {"Type": part, "Desired": {"interval": 60}})
        for token in (f"type-token/{part}", f"device-token/{part}.s1"):
            client.call("POST", f"/v1/edge/{token}")
        rollout, instances = f"/v1/edge/rollout/{part}", f"/v1/catalog/service/device-{part}"
        client.put(rollout, {"Version": "1.1", "URL": "https://firmware.invalid/1.1", "SHA256": "ab" * 32})
        wait_until("the device's instance", lambda: client.get(instances))
        return ["/v1/edge/nodes", "/v1/edge/types", "/v1/edge/devices", rollout, instances], []

    def alerts(self, client: Client, part: str) -> tuple[list[str], list[str]]:
        """One alert that keeps firing, in a namespace that gets no others. The destinations name the
        server itself, and cover no service in the end, so that no later server sends them a request."""
        namespace = f"{part}-alerting"
        watch = f"/v1/anomaly/watch/load?ns={namespace}"

        def cover(kind: str, service: str) -> None:
            client.put(f"/v1/alert/destination/{part}-{kind}", {
                "Type": kind, "URL": f"http://{client.node.http_address()}/v1/none", "Secret": "A" * 32,
                "Namespaces": [namespace], "Services": [service]})

        client.put("/v1/namespace", {"Name": namespace})
        cover("prometheus", "lonely")
        client.put(watch, {"Service": "lonely", "Source": f"{part}-prometheus", "Query": "up",
                           "Interval": "1h", "PerInstance": 5})
        for kind in ("prometheus", "webhook"):
            cover(kind, "unused")
        register(client, "lonely", f"?ns={namespace}")
        client.put(f"/v1/alert/rule/pair?ns={namespace}",
                   {"Type": "healthy-instances", "Threshold": 2, "For": "0s"})
        wait_until("the alert", lambda: client.get(f"/v1/alerts?ns={namespace}"))
        return ["/v1/alert/destinations", watch], [f"/v1/alerts?ns={namespace}"]

    def gateways(self, client: Client, part: str) -> tuple[list[str], list[str]]:
        """The kinds of config entries that 1.0.0 added, which `mesh` reads, and a virtual address."""
        for each in (
                entry("jwt-provider", part, JSONWebKeySet={"Local": {"Filename": "/keys.json"}}),
                entry("api-gateway", part, Listeners=[{"Name": "web", "Port": 80, "Protocol": "http"},
                                                      {"Name": "sql", "Port": 81, "Protocol": "tcp"}]),
                entry("http-route", part, Parents=[{"Name": part, "SectionName": "web"}],
                      Rules=[{"Services": [{"Name": "web"}]}]),
                entry("tcp-route", part, Parents=[{"Name": part, "SectionName": "sql"}],
                      Services=[{"Name": "pg"}]),
                entry("exported-services", "default",
                      Services=[{"Name": "pg", "Consumers": [{"Peer": part}]}]),
                entry("scorecard", part,
                      Rules=[{"Name": "owned", "Expression": 'Owner != ""', "Fix": "Own it"}]),
                entry("service-intentions", f"{part}-shop", JWT={"Providers": [{"Name": part}]}, Sources=[
                    {"Name": "pg", "Namespace": part, "Action": "allow"},
                    {"Name": "pg", "Peer": part, "Action": "deny"}])):
            client.put("/v1/config", each)
        client.get("/v1/mesh/virtual-address/pg")
        return ["/v1/mesh/virtual-address/pg"], []

    def receipt(self, client: Client, part: str) -> tuple[list[str], list[str]]:
        assert create_once(client, part)
        return [f"/v1/kv/{part}-once"], []


def register(client: Client, service: str, query: str = "", **fields: object) -> None:
    client.put(f"/v1/catalog/register{query}", {
        "Node": "store", "Address": "192.0.2.1", "SkipNodeUpdate": True,
        "Service": {"Service": service, **fields}})


def create_once(client: Client, part: str) -> bool:
    """True for the first request, and for later ones only while the servers have its receipt."""
    return client.request("PUT", f"/v1/kv/{part}-once?cas=0", "x", **{"Idempotency-Key": part}).json()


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
