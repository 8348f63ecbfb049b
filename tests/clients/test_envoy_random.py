"""The real Envoy accepts what Konsul generates from random config entries that it has stored.

KONSUL_SEED and KONSUL_ROUNDS select other and more entries.
"""

import base64
import collections
import os
import random
import re
import unittest

from gateway_support import HTTP, KEY, ApiGatewayTest, key_set

# isort: split
from envoy_mesh import PROXY_PORT
from harness import wait_until

SERVICES = ("a", "b", "c")
NUMBERS = (0, 1, 2, 99, 100, 503, 65536, 2**31, 2**32 - 1)
TIMES = ("0s", "1ns", "500us", "1ms", "3s", "2000000h")
TEXTS = ("a", "A b", " a ", "é", "%", "\\", "*", "(", "a=b;c", '"', "x" * 300, "x" * 20000)
PATHS = ("/", "/a", "//", "/a b", "/é?x#y", "/%2F", "/(", "/\\1", "/" + "x" * 3000)
REGEXES = (".*", "/a|b", "(?i)x", "[a-z]{200}", "\\pL+", "(a{30}){30}", "\\C", "(?P<n>a)")
NAMES = ("x-a", "X-B", "cookie", "content-length", "x-envoy-retry-on", "te", "x" * 300, "x" * 20000)
MATCHED = (*NAMES, "host", ":path", "a b", "é")
VARIABLES = (
    "PROTOCOL",
    "PROTOCOL(a)",
    "PROTOCOL:3",
    "REQ",
    "REQ()",
    "REQ(a)",
    "REQ(a?b?c)",
    "REQ(a):9",
    "REQ(?)",
    "REQ(a):99999999999999999999",
    "CLIENT_IP",
    "req(a)",
    "START_TIME(%s)",
    "START_TIME(%n)",
    "RESP(:status)",
    "PATH(x)",
    "PATH(NQ:ORIG)",
    "UPSTREAM_METADATA(a:b)",
    "DYNAMIC_METADATA(a:b):2",
    "FILTER_STATE(a:x)",
    "FILTER_STATE(a:PLAIN)",
    "GRPC_STATUS(x)",
    "GRPC_STATUS(NUMBER)",
    "COMMON_DURATION(x)",
    "COMMON_DURATION(DS_RX_BEG:DS_RX_END:ms)",
    "QUERY_PARAMS(x)",
    "QUERY_PARAMS(DECODED)",
    "REQUESTED_SERVER_NAME(x)",
    "HOSTNAME",
    "PER_REQUEST_STATE(a)",
    "REQ_WITHOUT_QUERY(:path)",
    "ENVIRONMENT(HOME)",
    "DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT(x)",
    "C3",
    "",
)


class Draw(random.Random):
    def some(self, **members):
        """An object with about half of these members. Each is a function, or values to choose from."""
        return {
            name: each() if callable(each) else self.choice(each)
            for name, each in members.items()
            if self.random() < 0.5
        }

    def one(self, **members):
        name = self.choice(sorted(members))
        return {name: self.choice(members[name])}

    def few(self, make):
        return lambda: [make() for _ in range(self.randint(1, 3))]

    def value(self):
        parts = (self.choice(TEXTS), f"%{self.choice(VARIABLES)}%", f"%{self.choice(VARIABLES)}%")
        return "".join(self.sample(parts, self.randint(0, 2)))

    def headers(self):
        def pairs():
            return {self.choice(NAMES): self.value()}

        return self.some(Add=pairs, Set=pairs, Remove=self.few(lambda: self.choice(NAMES)))

    def http(self):
        def header():
            how = self.one(Present=[True], Exact=TEXTS, Prefix=TEXTS, Suffix=TEXTS, Regex=REGEXES)
            return {"Name": self.choice(MATCHED), **how, **self.some(Invert=[True])}

        path = self.one(PathExact=PATHS, PathPrefix=PATHS, PathRegex=REGEXES)
        return {**path, **self.some(Header=self.few(header), Methods=[["GET", "PUT"]])}

    def retries(self):
        codes = self.few(lambda: self.choice(NUMBERS))
        return self.some(NumRetries=NUMBERS, RetryOnStatusCodes=codes, RetryOn=[["5xx"]])

    def jwt(self):
        claim = {"Path": [self.choice(TEXTS)], "Value": self.choice(TEXTS)}
        return {"Providers": [{"Name": "idp", **self.some(VerifyClaims=[[claim]])}]}

    def passive(self):
        return self.some(
            Interval=TIMES, MaxFailures=NUMBERS, BaseEjectionTime=TIMES, MaxEjectionPercent=NUMBERS[:5]
        )

    def service_router(self):
        def query():
            return {"Name": self.choice(MATCHED), **self.one(Present=[True], Exact=TEXTS, Regex=REGEXES)}

        def route():
            match = self.http() | self.some(QueryParam=self.few(query), CaseInsensitive=[True])
            destination = self.some(
                Service=SERVICES,
                PrefixRewrite=PATHS + TEXTS,
                RequestTimeout=TIMES,
                IdleTimeout=TIMES,
                RequestHeaders=self.headers,
                ResponseHeaders=self.headers,
            )
            return {"Match": {"HTTP": match}, "Destination": destination | self.retries()}

        return {"Routes": [route()]}

    def service_splitter(self):
        weight = self.choice((0, 0.01, 33.33, 100))
        return {
            "Splits": [
                {"Weight": each, "Service": name, **self.some(RequestHeaders=self.headers)}
                for each, name in zip((weight, 100 - weight), self.sample(SERVICES, 2), strict=True)
            ]
        }

    def service_resolver(self):
        field = self.choice(("header", "cookie", "query_parameter"))
        hashed = {"Field": field, "FieldValue": self.choice(MATCHED)}
        if field == "cookie":
            hashed["CookieConfig"] = self.some(TTL=TIMES, Path=TEXTS)
        ring = self.some(MinimumRingSize=NUMBERS[:6], MaximumRingSize=NUMBERS)
        balancers = (
            {"Policy": "ring_hash", "RingHashConfig": ring, "HashPolicies": [hashed]},
            {"Policy": "maglev", "HashPolicies": [hashed, {"SourceIP": True}]},
            {"Policy": "least_request", "LeastRequestConfig": self.some(ChoiceCount=NUMBERS)},
        )
        targets = [{"Service": self.choice(SERVICES)}, {"Datacenter": "dc1"}, {"Peer": "other"}]
        failover = {"*": {"Targets": self.sample(targets, 2)}}
        return self.some(
            ConnectTimeout=TIMES, RequestTimeout=TIMES, LoadBalancer=balancers, Failover=[failover]
        )

    def extension(self):
        def patterns():
            return [
                self.one(Exact=TEXTS, Prefix=TEXTS, Contains=TEXTS, SafeRegex=REGEXES)
                | self.some(IgnoreCase=[True])
            ]

        def pairs():
            return [{"Key": self.choice(NAMES), "Value": self.value()}]

        target = self.one(URI=("localhost:1", "[::1]:1", "a_b:65535"), Service=[{"Name": "c"}]) | self.some(
            Timeout=TIMES
        )
        grpc = self.some(Authority=TEXTS, InitialMetadata=pairs)
        http = self.some(
            PathPrefix=PATHS,
            AuthorizationRequest=lambda: self.some(AllowedHeaders=patterns, HeadersToAdd=pairs),
            AuthorizationResponse=lambda: self.some(
                AllowedClientHeaders=patterns, DynamicMetadataFromHeaders=patterns
            ),
        )
        config = self.one(GrpcService=[grpc | {"Target": target}], HttpService=[http | {"Target": target}])
        body = self.some(MaxRequestBytes=NUMBERS, PackAsBytes=[True], AllowPartialMessage=[True])
        config |= self.some(
            StatPrefix=TEXTS,
            StatusOnError=(403, 503),
            WithRequestBody=[body],
            ClearRouteCache=[True],
            MetadataContextNamespaces=[["a"]],
            BootstrapMetadataLabelsKey=TEXTS,
        )
        place = {"Location": self.choice(("First", "Last", "AfterLastMatch")), "FilterName": "envoy"}
        arguments = self.some(ListenerType=("inbound", "outbound"), InsertOptions=[place])
        return {"Name": "builtin/ext-authz", "Arguments": arguments | {"Config": config}}

    def service_defaults(self):
        def rate():
            return {"RequestsPerSecond": self.choice(NUMBERS), **self.some(RequestsMaxBurst=NUMBERS)}

        limits = rate() | self.some(
            Routes=self.few(lambda: rate() | self.one(PathExact=PATHS, PathRegex=REGEXES))
        )
        upstream = self.some(
            ConnectTimeoutMs=NUMBERS,
            PassiveHealthCheck=self.passive,
            Limits=lambda: self.some(MaxConnections=NUMBERS),
        )
        return self.some(
            MaxInboundConnections=NUMBERS,
            LocalConnectTimeoutMs=NUMBERS,
            LocalRequestTimeoutMs=NUMBERS,
            MaxRequestHeadersKB=NUMBERS,
            RateLimits=[{"InstanceLevel": limits}],
            UpstreamConfig=[{"Defaults": upstream}],
            EnvoyExtensions=lambda: [self.extension()],
        )

    def service_intentions(self):
        def permission():
            return {"Action": self.choice(("allow", "deny")), "HTTP": self.http(), **self.some(JWT=self.jwt)}

        return {"Sources": [{"Name": self.choice(("a", "*", *TEXTS)), "Permissions": self.few(permission)()}]}

    def http_route(self):
        def match():
            how = self.choice(("exact", "prefix", "regex"))
            value = self.choice(REGEXES if how == "regex" else PATHS)
            named = {"Match": how, "Name": self.choice(MATCHED), "Value": value}
            path = {"Match": how, "Value": value, **self.some(Segments=[how == "prefix"])}
            return self.some(Path=[path], Headers=[[named]], Query=[[named]])

        def filters():
            return self.some(
                Headers=self.few(self.headers),
                URLRewrite=lambda: (
                    {"Path": self.choice(PATHS + TEXTS)}
                    | self.some(WholePath=[True], Hostname=("a.b", "A_b.", "x" * 300))
                ),
                Respond=lambda: (
                    {"Status": self.choice((301, 302, 308, 500))}
                    | self.some(Scheme=["https"], Hostname=TEXTS, Port=NUMBERS)
                ),
                RetryFilter=self.retries,
                TimeoutFilter=lambda: self.some(RequestTimeout=TIMES, IdleTimeout=TIMES),
                JWT=self.jwt,
            )

        def service():
            return {"Name": self.choice(SERVICES), **self.some(Weight=NUMBERS, Filters=filters)}

        rule = {"Services": self.few(service)(), **self.some(Matches=self.few(match), Filters=filters)}
        hosts = self.few(lambda: self.choice(("*", "*.a", "A.b", "a.", "x" * 300)))
        return {"Parents": [{"Name": "edge"}], "Rules": [rule], **self.some(Hostnames=hosts)}

    def ingress_gateway(self):
        hosts = self.few(lambda: self.choice(("*", "*.a", "A.b", "a.b:1", "[::1]", "x" * 300)))
        services = [
            {
                "Name": name,
                **self.some(Hosts=hosts, RequestHeaders=self.headers, PassiveHealthCheck=self.passive),
            }
            for name in self.sample(SERVICES, 2)
        ]
        listener = {"Port": HTTP, "Protocol": "http", "Services": services}
        return {
            "Listeners": [listener | self.some(TrustedProxyHops=NUMBERS)],
            **self.some(TLS=[{"Enabled": True}]),
        }

    def jwt_provider(self):
        backoff = self.some(BaseInterval=TIMES, MaxInterval=TIMES)
        remote = self.some(
            RequestTimeoutMs=NUMBERS,
            CacheDuration=TIMES,
            JWKSCluster=lambda: self.some(ConnectTimeout=TIMES),
            RetryPolicy=lambda: self.some(NumRetries=NUMBERS, RetryPolicyBackOff=[backoff]),
        )
        keys = self.one(
            Local=[{"JWKS": base64.b64encode(key_set(KEY).encode()).decode()}],
            Remote=[remote | {"URI": f"http://127.0.0.1:1{self.choice(PATHS)}"}],
        )
        header = {"Name": self.choice(NAMES), **self.some(ValuePrefix=TEXTS)}
        named = [{"Name": self.choice(TEXTS)}]
        return {"JSONWebKeySet": keys} | self.some(
            Issuer=TEXTS,
            ClockSkewSeconds=NUMBERS,
            CacheConfig=lambda: self.some(Size=NUMBERS[:7]),
            Locations=self.few(lambda: self.one(Header=[header], Cookie=named, QueryParam=named)),
            Forwarding=[{"HeaderName": self.choice(NAMES)}],
        )


KINDS = {
    "service-router": SERVICES,
    "service-splitter": SERVICES[:1],
    "service-resolver": SERVICES,
    "service-defaults": SERVICES[:1],
    "service-intentions": SERVICES[:1],
    "http-route": ("one", "two"),
    "ingress-gateway": ("door",),
    "jwt-provider": ("idp",),
}


class RandomEntries(ApiGatewayTest):
    def test_envoy_accepts_them(self):
        mesh, agent = self.one, self.one.agent
        self.service(mesh, "a", upstreams=SERVICES)
        self.gateway({"Port": HTTP, "Protocol": "http"})
        mesh.envoy(
            "door",
            "-gateway=ingress",
            "-service=door",
            "-register",
            f"-address={mesh.host('door')}:{PROXY_PORT}",
        )

        def settled():
            proxies = agent.get("/v1/agent/connect/proxies")
            states = {each["Status"] for proxy in proxies for each in proxy["Types"]}
            return len(proxies) == len(mesh.proxies) and states <= {"synced", "rejected"} and proxies

        draw = Draw(os.environ.get("KONSUL_SEED", "1"))
        stored = collections.Counter()
        for _ in range(int(os.environ.get("KONSUL_ROUNDS", "60"))):
            for kind, names in KINDS.items():
                entry = {"Kind": kind, "Name": draw.choice(names), **getattr(draw, kind.replace("-", "_"))()}
                stored[kind] += agent.status("PUT", "/v1/config", entry) == 200
            wait_until("the proxies' responses", settled)
        # Envoy gives the reason after the whole resource.
        logs = "".join(each.log.read_text() for each in mesh.proxies)
        reasons = re.findall(r"rejected: .{0,300}|(?<=caused by )[^|\n]*$", logs, re.MULTILINE)
        self.assertFalse(set(reasons), "\n" + "\n".join(sorted(set(reasons))))
        self.assertGreater(min(stored.values()), 10, stored)


if __name__ == "__main__":
    unittest.main()
