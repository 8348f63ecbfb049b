"""Files, processes and a proxy for the tests of konsulctl apply. Python's standard library only."""

import http.server
import json
import os
import pathlib
import shutil
import subprocess
import textwrap
import threading

from acl_support import Client
from federated import FederationTest, acls
from harness import BIN, DEADLINE, Api, wait_until

OWNERS = "konsul/owners/"
CHANGES = 3  # the exit code of diff
HEAD = "apiVersion: konsul.io/v1alpha1\nkind: {}\nmetadata:\n  name: x\nspec:\n"
EXAMPLE = pathlib.Path(__file__).resolve().parents[2] / "docs/guides/gitops-example"


def resource(kind, title, /, **spec):
    document = {"apiVersion": "konsul.io/v1alpha1", "kind": kind, "metadata": {"name": title}, "spec": spec}
    return f"---\n{json.dumps(document, indent=1, ensure_ascii=False)}\n"


def keys(title="keys", /, **data):
    return resource("KVConfig", title, data=data)


def typed(kind, spec):
    """A resource as people type it. Its spec starts in line 6."""
    return HEAD.format(kind) + textwrap.indent(textwrap.dedent(spec).lstrip("\n"), "  ")


def entry(kind, name, **fields):
    return resource("ConfigEntry", name, Kind=kind, **fields)


def is_write(method, body):
    return method != "GET" and b'"Verb":"get"' not in body


class Proxy(http.server.ThreadingHTTPServer):
    """Forwards to a server. `hook(method, path, body)` runs first, and may return an error status."""

    def __init__(self, node, hook):
        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"
            disable_nagle_algorithm = True

            def forward(self):
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                status, headers, text = hook(self.command, self.path, body), {}, b"injected"
                if not status:
                    api = Api(node.host)
                    reply = api.request(
                        self.command,
                        self.path,
                        body,
                        {"X-Consul-Token": self.headers.get("X-Consul-Token", "")},
                    )
                    api.close()
                    status, headers, text = reply.status, reply.headers, reply.body
                self.send_response(status)
                for name, value in headers.items():
                    if name.startswith("X-"):
                        self.send_header(name, value)
                self.send_header("Content-Length", str(len(text)))
                self.end_headers()
                self.wfile.write(text)

            do_GET = do_PUT = do_DELETE = forward

            def log_message(self, *_):
                pass

        super().__init__((node.host, 0), Handler)
        self.flag = f"-http-addr={node.host}:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def handle_error(self, *_):
        """Clients get killed."""


class Process:
    """A konsulctl in the background."""

    def __init__(self, client, log, args, **env):
        self.path = log
        with open(log, "wb") as out:
            self.popen = subprocess.Popen(
                [f"{BIN}/konsulctl", *args],
                stdout=out,
                stderr=out,
                stdin=subprocess.DEVNULL,
                env={
                    **os.environ,
                    "CONSUL_HTTP_ADDR": client.node.http_address(),
                    "CONSUL_HTTP_TOKEN": client.secret,
                    **env,
                },
            )

    def output(self):
        return self.path.read_text()

    def wait_for(self, text):
        wait_until(f"{text!r} in the output", lambda: text in self.output() or self.popen.poll() is not None)
        assert text in self.output(), self.output()

    def wait(self):
        return self.popen.wait(DEADLINE)

    def kill(self):
        self.popen.kill()
        self.popen.wait()


class ApplyTest(FederationTest):
    """`self.dc` is a datacenter with ACLs, and `self.source` the directory that is applied."""

    datacenters = 1

    def setUp(self):
        super().setUp()
        self.all = self.federation(self.datacenters, **acls())
        self.dc = self.all[0]
        self.wait_until_ready(self.dc)
        self.source = pathlib.Path(self.directory, "platform")
        self.source.mkdir()
        self.processes = 0

    def wait_until_ready(self, datacenter):
        wait_until("the server to register itself", lambda: datacenter.get("/v1/catalog/nodes"))

    def write(self, *documents, name="main.yaml"):
        path = self.source / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text("".join(documents))

    def use_example(self):
        shutil.copytree(EXAMPLE, self.source, dirs_exist_ok=True)

    def ctl(self, command, *flags, code=0, client=None, path=None):
        """The output of a command that must exit with `code`."""
        done = (client or self.dc).ctl(command, "-f", str(path or self.source), *flags)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def apply(self, *flags, **options):
        return self.ctl("apply", *flags, **options)

    def spawn(self, *args, **env):
        self.processes += 1
        process = Process(self.dc, pathlib.Path(self.directory, f"output-{self.processes}"), args, **env)
        self.addCleanup(process.kill)
        return process

    def proxy(self, hook):
        """The flag that sends requests through a Proxy."""
        proxy = Proxy(self.dc.node, hook)
        self.addCleanup(proxy.server_close)
        self.addCleanup(proxy.shutdown)
        return proxy.flag

    def token(self, rules, namespace="default"):
        policy = self.dc.put(f"/v1/acl/policy?ns={namespace}", {"Name": os.urandom(4).hex(), "Rules": rules})
        token = self.dc.put(f"/v1/acl/token?ns={namespace}", {"Policies": [{"ID": policy["ID"]}]})
        return Client(self.dc.node, token["SecretID"])

    def data(self, datacenter=None):
        """The keys of the default namespace, without the bookkeeping."""
        return {
            key: value for key, value in (datacenter or self.dc).tree().items() if not key.startswith(OWNERS)
        }

    def state(self, datacenter=None):
        """All that apply manages, without indexes and IDs."""

        def plain(value):
            if isinstance(value, list):
                return sorted(map(plain, value), key=json.dumps)
            if not isinstance(value, dict):
                return value
            return {
                name: plain(each)
                for name, each in value.items()
                if name not in ("CreateIndex", "ModifyIndex", "Hash", "ID", "Version")
            }

        dc = datacenter or self.dc
        found = {path: dc.get(path) for path in ("/v1/namespaces", "/v1/config/")}
        found["nodes"] = [each["Node"] for each in dc.get("/v1/catalog/nodes")]
        for space in (each["Name"] for each in found["/v1/namespaces"]):
            listed = dc.request("GET", f"/v1/kv/?recurse&ns={space}")
            found[space] = {
                "keys": [
                    each
                    for each in (listed.json() if listed.status == 200 else [])
                    if not each["Key"].startswith((OWNERS + "scopes", OWNERS + "status"))
                ],
                "schemas": [
                    (each["Prefix"], json.loads(each["Schema"])) for each in dc.get(f"/v1/schemas?ns={space}")
                ],
                "policies": [
                    dc.get(f"/v1/acl/policy/{each['ID']}?ns={space}")
                    for each in dc.get(f"/v1/acl/policies?ns={space}")
                ],
                "services": [
                    dc.get(f"/v1/catalog/service/{name}?ns={space}")
                    for name in dc.get(f"/v1/catalog/services?ns={space}")
                    if name != "consul"
                ],
            }
        return plain(found)

    def assert_writes_nothing(self, *flags, **options):
        """The output of an apply that must send no write."""
        writes = []
        proxy = self.proxy(lambda method, path, body: writes.append(path) if is_write(method, body) else None)
        output = self.apply(proxy, *flags, **options)
        self.assertEqual(writes, [], output)
        return output

    def assert_refused(self, *texts, flags=(), **options):
        output = self.assert_writes_nothing(*flags, code=1, **options)
        for text in texts:
            self.assertIn(text, output)
        return output
