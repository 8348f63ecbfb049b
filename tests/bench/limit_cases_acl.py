"""The cases of limits.py for the ACL objects of the default namespace, and for logins."""

import functools
import http.server
import ssl
import threading

import secure
from deployment import scratch, wait_until
from limit_cases import Load, case, get, put
from limit_site import Request, Site

# isort: split
from secured import DENY
from test_acl_login import Handler, Key, openssl

READ = 'key_prefix "" { policy = "read" }'


def add_policy(site: Site, rules: str = READ) -> dict[str, object]:
    return dict(wait_until("ACLs", lambda: site.call("PUT", "/v1/acl/policy", {"Name": "p", "Rules": rules})))


def method(name: str, *keys: Key, algorithm: str = "ES256") -> dict[str, object]:
    return {"Name": name, "Type": "jwt", "Config": {
        "JWTValidationPubKeys": [key.public for key in keys], "JWTSupportedAlgs": [algorithm],
        "BoundAudiences": ["konsul"], "ClaimMappings": {"sub": "name"},
        "ListClaimMappings": {"groups": "groups"}}}


def serve_https(site: Site, documents: dict[str, object]) -> tuple[str, str]:
    """The URL and the certificate of a server for JSON documents by path."""
    host, path = f"{site.datacenter.subnet}.250", scratch(site.stack) / "provider.pem"
    certificate = openssl("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                          "-subj", "/CN=provider", "-addext", f"subjectAltName=IP:{host}",
                          "-keyout", str(path))
    path.write_bytes(path.read_bytes() + certificate)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(path)
    server = site.stack.enter_context(http.server.ThreadingHTTPServer((host, 0), Handler))
    server.socket = context.wrap_socket(server.socket, server_side=True)
    vars(server).update(documents=documents, requests=[])
    threading.Thread(target=server.serve_forever, daemon=True).start()
    site.stack.callback(server.shutdown)
    return f"https://{host}:{server.server_port}", certificate.decode()


def binding(selector: str = "") -> Request:
    return put("/v1/acl/binding-rule",
               {"AuthMethod": "m0", "Selector": selector, "BindType": "policy", "BindName": "p"})


def login(jwt: str) -> Request:
    return Request("POST", "/v1/acl/login", {"AuthMethod": "m0", "BearerToken": jwt})


@case("140,000 tokens of the 1,000,000 allowed, which exceed the token cache, are listed", acl=DENY)
def tokens(site: Site) -> Load:
    add_policy(site)
    site.call("PUT", "/v1/kv/a", b"x")
    secrets = [secure.SECRET % n for n in range(1, 140_001)]
    site.send_many(put("/v1/acl/token", {"SecretID": each, "Policies": [{"Name": "p"}]}) for each in secrets)
    site.send_many(get("/v1/kv/a", token=each) for each in secrets)
    return [get("/v1/acl/tokens")]


@case("100,000 policies are listed, and one changes", acl=DENY)
def policy_count(site: Site) -> Load:
    policy = add_policy(site)
    built_in = len(site.call("GET", "/v1/acl/policies"))
    site.send_many(put("/v1/acl/policy", {"Name": f"p{n}", "Rules": READ}) for n in range(built_in, 100_000))
    site.expect("/v1/acl/policies", 100_000)
    changes = [put(f"/v1/acl/policy/{policy['ID']}", {"Name": "p", "Rules": rules}) for rules in ("", READ)]
    return [get("/v1/acl/policies"), *changes]


@case("Logins after an identity provider returns 64 keys in 1 MiB", acl=DENY)
def provider_keys(site: Site) -> Load:
    add_policy(site)
    key = Key(scratch(site.stack), "key", "EC")
    others = [key.jwk() | {"kid": f"k{n}", "x5c": ["A" * 16_400]} for n in range(63)]
    url, authority = serve_https(site, {"/keys": {"keys": [key.jwk(), *others]}})
    settings = {"JWKSURL": f"{url}/keys", "JWKSCACert": authority, "JWTSupportedAlgs": ["ES256"],
                "BoundAudiences": ["konsul"]}
    site.call("PUT", "/v1/acl/auth-method", {"Name": "m0", "Type": "jwt", "Config": settings})
    site.send([binding()])
    return [login(key.sign())]


@case("1,000 auth methods; one with 50,000 tokens is deleted", acl=DENY)
def auth_methods(site: Site) -> Load:
    add_policy(site)
    key = Key(scratch(site.stack), "key", "RSA")
    site.send(put("/v1/acl/auth-method", method(f"m{n}", key, algorithm="RS256")) for n in range(1000))
    site.send_many(put("/v1/acl/import/token", {
        "AccessorID": secure.SECRET % (10**6 + n), "SecretID": secure.SECRET % (2 * 10**6 + n),
        "AuthMethod": "m0", "Policies": [{"Name": "p"}]}) for n in range(50_000))
    site.expect("/v1/acl/tokens?authmethod=m0", 50_000)

    def list_and_delete() -> None:
        site.expect("/v1/acl/auth-methods", 1000)
        site.call("DELETE", "/v1/acl/auth-method/m0")
    return list_and_delete


@case("Logins with a JWT of 64 KiB and the last of 64 keys, at a method with 256 namespace rules", acl=DENY)
def logins(site: Site) -> Load:
    add_policy(site)
    keys = [Key(scratch(site.stack), "key", "EC") for _ in range(64)]
    rules = [{"Selector": f"other{n} in list.groups", "BindNamespace": "first"} for n in range(256)]
    site.call("PUT", "/v1/acl/auth-method", method("m0", *keys) | {"NamespaceRules": rules})
    site.send([binding()])
    return [login(keys[-1].sign(groups=[f"g{n:08}" for n in range(3750)]))]


@case("Logins at an auth method with 100,000 binding rules", acl=DENY)
def binding_rules(site: Site) -> Load:
    add_policy(site)
    key = Key(scratch(site.stack), "key", "EC")
    site.call("PUT", "/v1/acl/auth-method", method("m0", key))
    site.send_many(binding(f'value.name == "user{n}"') for n in range(100_000))
    return [login(key.sign(sub="user0")), get("/v1/acl/binding-rules")]


@case("A role with 100,000 assignments is deleted", acl=DENY)
def assignments(site: Site) -> Load:
    add_policy(site)
    role = site.call("PUT", "/v1/acl/role", {"Name": "r", "Policies": [{"Name": "p"}]})
    unused = f"https://{site.datacenter.subnet}.250"  # Nobody logs in.
    site.call("PUT", "/v1/acl/auth-method", {"Name": "sso", "Type": "github", "Config": {
        "URL": unused, "ClientID": "a", "ClientSecret": "b", "AllowedRedirectURIs": [unused],
        "AllowedOrganizations": ["c"]}})
    site.send_many(put("/v1/acl/assignment", {"Role": {"Name": "r"}, "AuthMethod": "sso", "Group": f"g{n}"})
                   for n in range(100_000))

    def list_and_delete() -> None:
        site.expect("/v1/acl/assignments", 100_000)
        site.call("DELETE", f"/v1/acl/role/{role['ID']}")
    return list_and_delete


@case("A token whose changing policy has 256 namespace blocks reads in each, and tests 64 permissions",
      acl=DENY)
def namespace_blocks(site: Site) -> Load:
    grants = "".join(f'key_prefix "{n}/" {{ policy = "read" }}\n' for n in range(24))
    policy = add_policy(site, "".join(f'namespace "t{n}" {{\n{grants}}}\n' for n in range(256)))
    site.send(put("/v1/namespace", {"Name": f"t{n}"}) for n in range(256))
    site.send(put(f"/v1/kv/0/a?ns=t{n}", b"x") for n in range(256))
    token = site.call("PUT", "/v1/acl/token", {"Policies": [{"Name": "p"}]})["SecretID"]
    send = functools.partial(Request, token=token)
    tests = [{"Resource": "key", "Segment": f"{n}/a", "Access": "read"} for n in range(64)]
    return [put(f"/v1/acl/policy/{policy['ID']}", policy), send("POST", "/v1/internal/acl/authorize", tests),
            send("GET", "/v1/namespaces"), *(send("GET", f"/v1/kv/0/a?ns=t{n}") for n in range(256))]
