"""What the tests of API gateways with the real Envoy share."""

import base64
import functools
import hmac
import json
import pathlib
import subprocess
import time

from envoy_support import PORTS, EnvoyTest

# isort: split
from envoy_mesh import PROXY_PORT, fetch

KEY = b"0123456789abcdef0123456789abcdef"
HTTP, TLS, TCP = 18200, 18201, 18202


def encode(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def bearer(key=KEY, **claims):
    parts = ({"alg": "HS256"}, {"iss": "idp", "aud": "shop", "exp": int(time.time()) + 600, **claims})
    text = ".".join(encode(json.dumps(each).encode()) for each in parts)
    return f"Bearer {text}.{encode(hmac.digest(key, text.encode(), 'sha256'))}"


def key_set(key):
    return json.dumps({"keys": [{"kty": "oct", "alg": "HS256", "k": encode(key)}]})


def requires(provider="idp", **claims):
    return {
        "Providers": [
            {
                "Name": provider,
                "VerifyClaims": [{"Path": [name], "Value": value} for name, value in claims.items()],
            }
        ]
    }


def rule(path, *services, how="prefix", **filters):
    return {
        "Matches": [{"Path": {"Match": how, "Value": path}}],
        "Filters": filters,
        "Services": [{"Name": each} if isinstance(each, str) else each for each in services],
    }


class ApiGatewayTest(EnvoyTest):
    def setUp(self):
        super().setUp()
        self.one = self.mesh(self.datacenter("dc1", ports=PORTS))
        self.one.write("proxy-defaults", "global", Config={"protocol": "http"})
        self.one.write(
            "jwt-provider",
            "idp",
            Issuer="idp",
            Audiences=["shop"],
            Forwarding={"HeaderName": "claims"},
            JSONWebKeySet={"Local": {"JWKS": base64.b64encode(key_set(KEY).encode()).decode()}},
        )

    def gateway(self, *listeners):
        self.one.write("api-gateway", "edge", Listeners=listeners, Defaults={"MaxConnections": 77})
        host = self.one.host("edge")
        self.edge = self.one.envoy(
            "edge", "-gateway=api", "-service=edge", "-register", f"-address={host}:{PROXY_PORT}"
        )
        return functools.partial(fetch, host, HTTP)

    def route(self, name, *rules, **fields):
        self.one.write("http-route", name, Parents=[{"Name": "edge"}], Rules=rules, **fields)

    def certificate(self, name, *key):
        path = pathlib.Path(self.directory, f"{name}.pem")
        key = subprocess.run(
            [
                "openssl",
                "req",
                "-x509",
                "-newkey",
                *(key or ["rsa:2048"]),
                "-nodes",
                "-keyout",
                "-",
                "-out",
                path,
                "-subj",
                f"/CN={name}",
                "-addext",
                f"subjectAltName=DNS:{name}",
            ],
            check=True,
            capture_output=True,
            text=True,
        )
        return {"Certificate": path.read_text(), "PrivateKey": key.stdout}
