"""Certificates, HTTPS clients and nodes with a reloadable configuration, for tests of TLS."""

import dataclasses
import http.client
import itertools
import json
import pathlib
import socket
import ssl
import subprocess
import tempfile
import threading

from harness import BIN, DEADLINE, HTTP_PORT, Api, ClusterTest, HttpError, wait_until

HTTPS_PORT = 8501
SERVER_NAME, CLIENT_NAME = "server.dc1.consul", "client.dc1.consul"
MANAGEMENT = "00000000-0000-4000-8000-00000000aaaa"
VERIFY = {"verify_incoming": True, "verify_outgoing": True, "verify_server_hostname": True}
DENY = {"enabled": True, "default_policy": "deny",
        "tokens": {"initial_management": MANAGEMENT, "agent": MANAGEMENT}}


def run(*command, cwd=None):
    done = subprocess.run([str(word) for word in command], cwd=cwd, capture_output=True, text=True,
                          timeout=DEADLINE)
    if done.returncode != 0:
        raise AssertionError(f"{command}: {done.stdout}{done.stderr}")
    return done.stdout


def read(path):
    return pathlib.Path(path).read_text()


@dataclasses.dataclass
class Pair:
    cert: str
    key: str

    def der(self):
        """The first certificate of the file, as a peer sees it."""
        end = "-----END CERTIFICATE-----"
        return ssl.PEM_cert_to_DER_cert(read(self.cert).split(end)[0] + end)


class Authority:
    """A CA from `konsulctl tls`."""

    def __init__(self, directory):
        self.home = pathlib.Path(tempfile.mkdtemp(prefix="ca-", dir=directory))
        self.file = str(self.home / "consul-agent-ca.pem")
        self.create()

    def create(self):
        run(f"{BIN}/konsulctl", "tls", "ca", "create", cwd=self.home)

    def issue(self, role, *addresses):
        """A certificate for `server`, `client` or `cli`."""
        before = set(self.home.iterdir())
        run(f"{BIN}/konsulctl", "tls", "cert", "create", f"-{role}",
            *(f"-additional-ipaddress={address}" for address in addresses), cwd=self.home)
        return Pair(*sorted(map(str, set(self.home.iterdir()) - before), key=len))

    def files(self, pair):
        return {"ca_file": self.file, "cert_file": pair.cert, "key_file": pair.key}


class OpensslAuthority(Authority):
    """An RSA root with an intermediate CA. Certificate files hold the leaf and the intermediate."""

    def create(self):
        self.numbers = itertools.count(1)
        (self.home / "index").touch()
        (self.home / "ca.cnf").write_text(
            "[ca]\ndefault_ca=own\n[own]\ndatabase=index\nnew_certs_dir=.\nrand_serial=yes\n"
            "default_md=sha256\nunique_subject=no\npolicy=names\n[names]\ncommonName=supplied\n")
        run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=Test root",
            "-addext", "keyUsage=critical,keyCertSign", "-keyout", "root.key", "-out", self.file,
            cwd=self.home)
        self.intermediate = self.sign(
            Pair(self.file, "root.key"), "Test intermediate",
            "basicConstraints=critical,CA:true\nkeyUsage=critical,keyCertSign", ("-days", "30"))

    def sign(self, issuer, name, extensions, validity):
        stem = self.home / str(next(self.numbers))
        pair = Pair(f"{stem}.pem", f"{stem}.key")
        stem.write_text(extensions)
        run("openssl", "req", "-newkey", "rsa:2048", "-nodes", "-subj", f"/CN={name}", "-keyout", pair.key,
            "-out", "request", cwd=self.home)
        run("openssl", "ca", "-batch", "-notext", "-config", "ca.cnf", "-cert", issuer.cert, "-keyfile",
            issuer.key, "-in", "request", "-extfile", stem, *validity, "-out", pair.cert, cwd=self.home)
        return pair

    def expired_copies(self):
        """PEM of the intermediate and of the root as they were before a renewal with the same keys."""
        copies = []
        for pair, signer in ((self.intermediate, ("-cert", self.file)),
                             (Pair(self.file, "root.key"), ("-selfsign",))):
            run("openssl", "x509", "-x509toreq", "-in", pair.cert, "-key", pair.key, "-out", "request",
                cwd=self.home)
            copies.append(run(
                "openssl", "ca", "-batch", "-notext", "-config", "ca.cnf", *signer, "-keyfile", "root.key",
                "-in", "request", "-extfile", "1", "-startdate", "20200101000000Z", "-enddate",
                "20200102000000Z", cwd=self.home))
        return copies

    def issue(self, role, *addresses, name=None, usage="serverAuth,clientAuth", expired=False):
        name = name or f"{role}.dc1.consul"
        names = ",".join([f"DNS:{name}", *(f"IP:{address}" for address in addresses)])
        validity = ("-startdate", "20200101000000Z", "-enddate", "20200102000000Z")
        pair = self.sign(self.intermediate, name, f"subjectAltName={names}\nextendedKeyUsage={usage}",
                         validity if expired else ("-days", "7"))
        pathlib.Path(pair.cert).write_text(read(pair.cert) + read(self.intermediate.cert))
        return pair


def context(*ca_files, pair=None):
    """Verifies the chain and the name, as strictly as OpenSSL can."""
    made = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    made.verify_flags |= ssl.VERIFY_X509_STRICT
    for file in ca_files:
        made.load_verify_locations(file)
    if pair:
        made.load_cert_chain(pair.cert, pair.key)
    return made


def unverified():
    made = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    made.check_hostname = False
    made.verify_mode = ssl.CERT_NONE
    return made


def connect(host, tls, name=None, port=HTTPS_PORT):
    """A connection after its handshake. Reading raises SSLError if it ends without close_notify."""
    tls.options &= ~ssl.OP_IGNORE_UNEXPECTED_EOF
    return tls.wrap_socket(socket.create_connection((host, port), timeout=DEADLINE),
                           server_hostname=name or host, suppress_ragged_eofs=False)


def presented(host, tls, name=None):
    with connect(host, tls, name) as connection:
        return connection.getpeercert(binary_form=True)


class Client(Api):
    """The API with a token; over HTTPS if `tls` is an SSLContext."""

    def __init__(self, host, tls=None, token=None, port=None):
        super().__init__(host, port or (HTTPS_PORT if tls else HTTP_PORT))
        self.tls, self.token = tls, token

    def open(self):
        if self.tls:
            return http.client.HTTPSConnection(self.host, self.port, timeout=self.timeout, context=self.tls)
        return http.client.HTTPConnection(self.host, self.port, timeout=self.timeout)

    def request(self, method, target, body=None, headers=None):
        self.connection = self.connection or self.open()
        token = {"X-Consul-Token": self.token} if self.token else {}
        return super().request(method, target, body, {**token, **(headers or {})})

    def call(self, method, target, body=None):
        """The JSON of a response with status 200; HttpError for any other."""
        reply = self.request(method, target, None if body is None else json.dumps(body))
        if reply.status != 200:
            raise HttpError(f"{method} {target}: {reply.status} {reply.body.decode(errors='replace')}")
        return reply.json() if reply.body else None

    def create_token(self, name, rules):
        """A token with one new policy."""
        self.call("PUT", "/v1/acl/policy", {"Name": name, "Rules": rules})
        return self.call("PUT", "/v1/acl/token", {"Policies": [{"Name": name}]})

    def healthy_nodes(self):
        return {check["Node"] for check in self.call("GET", "/v1/health/state/passing")
                if check["CheckID"] == "serfHealth"}


class Writer(threading.Thread):
    """Writes new keys until stop(), each over a new connection to the first client that takes it."""

    def __init__(self, test, prefix, clients):
        super().__init__(daemon=True)
        self.prefix, self.clients = prefix, clients
        self.acknowledged = {}
        self.errors = []  # of single attempts
        self.unavailable = []  # keys that no client took
        self.end = threading.Event()
        test.addCleanup(self.stop)
        self.start()

    def run(self):
        for number in itertools.count():
            if self.end.wait(0.005):
                return
            key, value, first = f"{self.prefix}/{number}", str(number).encode(), number % len(self.clients)
            for client in self.clients[first:] + self.clients[:first]:
                try:
                    if client.put(key, value):
                        self.acknowledged[key] = value
                        break
                except (OSError, http.client.HTTPException, HttpError) as error:
                    self.errors.append(f"{client.host}: {error!r}")
                finally:
                    client.close()
            else:
                self.unavailable.append((key, self.errors[-len(self.clients):]))

    def wait_for_progress(self):
        count = len(self.acknowledged) + 3 * len(self.clients)
        wait_until("more acknowledged writes", lambda: len(self.acknowledged) >= count)

    def stop(self):
        self.end.set()
        self.join()


def configure(node, **settings):
    """Replaces the node's configuration file."""
    file = pathlib.Path(node.directory, "settings.json")
    file.with_suffix(".new").write_text(json.dumps(settings))
    file.with_suffix(".new").replace(file)
    if f"-config-file={file}" not in node.args:
        node.args.append(f"-config-file={file}")
    return node


class Secured:
    """Helpers for a ClusterTest."""

    def api(self, node, tls=None, token=None):
        client = Client(node.host, tls, token)
        self.addCleanup(client.close)
        return client

    def tls_cluster(self, authority, size, extra=(), **settings):
        """Running servers with mutual TLS on the server port, and HTTPS."""
        cluster = self.cluster(size, extra, start=False)
        for server in cluster:
            server.pair = authority.issue("server", server.host)
            configure(server, **{
                "ports": {"https": HTTPS_PORT},
                "tls": {"defaults": authority.files(server.pair), "internal_rpc": VERIFY}, **settings})
        return cluster.start()

    def wait_for_log(self, node, pattern):
        """Until a line of the log has all of the given words."""
        words = [pattern] if isinstance(pattern, str) else pattern
        wait_until(f"{node.name} to log {words}", lambda: any(
            all(word in line for word in words) for line in node.log().splitlines()))

    def refused_start(self, node, *extra):
        """The output of a start that must fail."""
        done = self.konsul("agent", *node.args, *extra)
        self.assertIn(done.returncode, (1, 2), done)
        return done.stdout + done.stderr


class SecuredTest(Secured, ClusterTest):
    pass
