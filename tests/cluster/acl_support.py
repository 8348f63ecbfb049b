"""Clients and clusters for the ACL tests. Python's standard library only."""

import base64
import http.client
import itertools
import json
import os
import pathlib
import socket
import struct
import subprocess

from harness import BIN, DEADLINE, HTTP_PORT, ClusterTest, HttpError, wait_until

ROOT = "00000001-aaaa-4bbb-8ccc-000000000001"  # the initial management token
MANAGEMENT_POLICY = "00000000-0000-0000-0000-000000000001"
ANONYMOUS = "00000000-0000-0000-0000-000000000002"
DNS_PORT = 8600

_names = itertools.count()


def rules(**grants):
    """rules(key_prefix={"a/": "read"}, operator="read") as HCL."""
    lines = []
    for kind, grant in grants.items():
        if isinstance(grant, str):
            lines.append(f'{kind} = "{grant}"')
        else:
            lines += [f'{kind} "{name}" {{ policy = "{level}" }}' for name, level in grant.items()]
    return "\n".join(lines)


def base64url(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def unsigned_jwt(claims, algorithm="RS256", **header):
    parts = ({"alg": algorithm, **header}, claims)
    return ".".join(base64url(json.dumps(part).encode()) for part in parts)


def kubernetes_method(name, node):
    """An auth method that Consul accepts too, for tests that never log in with it."""
    authority = pathlib.Path(node.directory, "consul-agent-ca.pem")
    if not authority.exists():
        subprocess.run([f"{BIN}/konsulctl", "tls", "ca", "create"], cwd=node.directory, check=True,
                       capture_output=True)
    return {"Name": name, "Type": "kubernetes", "Config": {
        "Host": f"https://{node.http_address()}", "CACert": authority.read_text(),
        "ServiceAccountJWT": unsigned_jwt({"sub": "reviewer"}) + ".c2ln"}}


class Client:
    """One node's HTTP API with one token."""

    def __init__(self, node, secret=""):
        self.node, self.secret = node, secret
        self.headers = {"X-Consul-Token": secret} if secret else {}

    def request(self, method, target, body=None, **headers):
        if isinstance(body, dict | list):
            body = json.dumps(body)
        return self.node.api.request(method, target, body, {**self.headers, **headers})

    def status(self, method, target, body=None):
        return self.request(method, target, body).status

    def call(self, method, target, body=None):
        """The decoded response of a request that must succeed."""
        reply = self.request(method, target, body)
        if reply.status >= 300:
            raise HttpError(f"{method} {target}: {reply.status} {reply.body.decode(errors='replace')}")
        return reply.json() if reply.body else None

    def get(self, target):
        return self.call("GET", target)

    def put(self, target, body=None):
        return self.call("PUT", target, body)

    def policy(self, text, name=None):
        return self.put("/v1/acl/policy", {"Name": name or f"policy-{next(_names)}", "Rules": text})

    def token(self, text, **fields):
        """Creates a token with one new policy."""
        return self.put("/v1/acl/token", {"Policies": [{"ID": self.policy(text)["ID"]}], **fields})

    def revoke(self, token):
        self.call("DELETE", f"/v1/acl/token/{token['AccessorID']}")

    def set_agent_token(self, kind, secret):
        self.put(f"/v1/agent/token/{kind}", {"Token": secret})

    def send(self, target):
        """Sends a GET on a connection of its own, for streams and blocking queries."""
        connection = http.client.HTTPConnection(self.node.host, HTTP_PORT, timeout=DEADLINE)
        connection.request("GET", target, headers=self.headers)
        return connection

    def ctl(self, *args, stdin=""):
        return subprocess.run(
            [f"{BIN}/konsulctl", *args], input=stdin, capture_output=True, text=True, timeout=DEADLINE,
            cwd=self.node.directory, check=False,
            env={**os.environ, "CONSUL_HTTP_ADDR": self.node.http_address(),
                 "CONSUL_HTTP_TOKEN": self.secret})


def next_event(response):
    """The text of the next server-sent event that has data; empty at the end of the stream."""
    text = ""
    while line := response.readline().decode():
        if line == "\n" and "data:" in text:
            break
        text += line
    return text


def resolve(node, name, kind=1):
    """(number of answers, the whole DNS response)."""
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as udp:
        udp.settimeout(DEADLINE)
        udp.sendto(struct.pack(">6H", 1, 0, 1, 0, 0, 0) + labels + struct.pack(">BHH", 0, kind, 1),
                   (node.host, DNS_PORT))
        response = udp.recv(4096)
    return struct.unpack_from(">H", response, 6)[0], response


class AclTest(ClusterTest):
    """Default-deny clusters. `self.root` is the management token's client on the first server."""

    def file(self, name, text):
        path = pathlib.Path(self.directory, name)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.with_suffix(".new").write_text(text)
        path.with_suffix(".new").replace(path)
        return str(path)

    def config(self, acl, **settings):
        acl = {"enabled": True, "default_policy": "deny", **acl}
        return "-config-file=" + self.file(f"{next(_names)}.json", json.dumps({"acl": acl, **settings}))

    def secured(self, acl=(), size=1, secret=ROOT, **settings):
        config = self.config({"tokens": {"initial_management": secret}, **dict(acl)}, **settings)
        # A sole server has no rival, and is elected sooner with short timeouts.
        self.servers = self.cluster(size, [config, *["-raft-multiplier=1"] * (size == 1)])
        self.root = Client(self.servers[0], secret)
        return self.servers[0]

    def secured_agent(self, acl=(), **settings):
        agent = self.agent(self.servers, self.config(dict(acl), **settings))
        wait_until("the agent to reach a server", agent.api.leader)
        return agent

    def restart(self, node):
        node.kill()
        node.start()
        wait_until(f"{node.name} to know the leader", node.api.leader)

    def client(self, node, **grants):
        """A client with a new token, which is its `issued`."""
        token = self.root.token(rules(**grants))
        client = Client(node, token["SecretID"])
        client.issued = token
        return client

    def assert_denied(self, reply, text="Permission denied"):
        self.assertEqual(reply.status, 403, reply.body)
        self.assertIn(text, reply.body.decode())

    def succeeds(self, client, *args, stdin=""):
        done = client.ctl(*args, stdin=stdin)
        self.assertEqual(done.returncode, 0, f"{args}: {done.stdout}{done.stderr}")
        return done.stdout
