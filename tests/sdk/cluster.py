"""Runs a command against a real cluster with TLS, ACLs and a JWT auth method, for the SDK tests.

    KONSUL_BIN=build/dev/bin python3 tests/sdk/cluster.py go -C sdk/go test -tags cluster ./...

Agents 0 to 2 are servers. Agent 3 is a client agent whose HTTPS port requires a client certificate.
SdkCluster.environment lists the command's variables. The control API maps
`POST $SDK_CONTROL/kill-leader` to Control.kill_leader and so on; the JSON body holds the arguments.
"""

import contextlib
import itertools
import json
import os
import pathlib
import signal
import ssl
import subprocess
import sys
import tempfile
import threading
from typing import Any, Self

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "tests/cluster"))

import harness  # noqa: E402
import secured  # noqa: E402
from fault_proxy import PROXY_PORT, Faults, Handler, Listener, Proxy, Rule  # noqa: E402
from test_acl_login import Key  # noqa: E402

CORS = {
    "Access-Control-Allow-Origin": "*",
    "Access-Control-Allow-Headers": "*",
    "Access-Control-Allow-Methods": "*",
    "Access-Control-Expose-Headers": "*",
}
LOGIN_RULES = """
key_prefix "" { policy = "write" }
service_prefix "" { policy = "write" }
session_prefix "" { policy = "write" }
node_prefix "" { policy = "read" }
"""


class SdkCluster:
    """A context manager that starts the agents, a fault proxy for each server and the control API."""

    def __enter__(self) -> Self:
        with contextlib.ExitStack() as stack:
            self.directory = stack.enter_context(
                tempfile.TemporaryDirectory(prefix="konsul-sdk-", dir=harness.scratch_root())
            )
            self.faults = Faults()
            self.key = Key(self.directory, "jwt", "EC")
            self._configure()
            for agent in self.agents:
                agent.start()
                stack.callback(agent.kill)
            self.control = Control(self)
            self.control.reset()
            self._create_objects()
            for number, server in enumerate(self.servers):
                tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
                tls.load_cert_chain(server.pair.cert, server.pair.key)
                stack.callback(Proxy(number, server.host, harness.HTTP_PORT, tls, self.faults).close)
            stack.callback(self._proxy_with_renewed_intermediate(self.agents[3]).close)
            self.listener = ControlServer(self.servers[0].host, self.control)
            stack.callback(self.listener.close)
            self._stack = stack.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self._stack.close()

    def _proxy_with_renewed_intermediate(self, agent: harness.Server) -> Proxy:
        """Also writes CA files with expired copies of the chain: one with the root, and one without."""
        authority = secured.OpensslAuthority(self.directory)
        pair, expired = authority.issue("client", agent.host), "".join(authority.expired_copies())
        pathlib.Path(self.directory, "renewed.pem").write_text(expired + secured.read(authority.file))
        pathlib.Path(self.directory, "expired.pem").write_text(expired)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(pair.cert, pair.key)
        return Proxy(self.agents.index(agent), agent.host, harness.HTTP_PORT, tls, self.faults)

    def _configure(self) -> None:
        self.authority = secured.Authority(self.directory)
        self.other_authority = secured.Authority(self.directory)
        self.client_pair = self.authority.issue("cli")
        self.servers = harness.Cluster(self.directory, 3)
        host, home = f"{self.servers.subnet}.100", f"{self.directory}/a100"
        args = ["-node=a100", f"-bind={host}", f"-client={host}", f"-data-dir={home}/data"]
        args += [f"-retry-join={server.host}" for server in self.servers]
        self.agents = [*self.servers, harness.Server("a100", host, home, args)]
        for agent in self.agents:
            agent.pair = self.authority.issue("server" if agent.is_server else "client", agent.host)
            agent.api = secured.Client(agent.host, token=secured.MANAGEMENT)
            agent.args += ["-http-allowed-host=localhost", "-http-allowed-host=127.0.0.1"]
            secured.configure(
                agent,
                ports={"https": secured.HTTPS_PORT},
                acl=secured.DENY if agent.is_server else {
                    **secured.DENY, "tokens": {"agent": secured.MANAGEMENT}},
                session_ttl_min="1s",
                http_config={"response_headers": CORS},
                tls={
                    "defaults": self.authority.files(agent.pair),
                    "internal_rpc": secured.VERIFY,
                    "https": {"verify_incoming": not agent.is_server},
                },
            )

    def _create_objects(self) -> None:
        call = self.servers[0].api.call
        call("PUT", "/v1/namespace", {"Name": "team"})
        call("PUT", "/v1/acl/policy", {"Name": "login", "Rules": LOGIN_RULES})
        keys = {"JWTValidationPubKeys": [self.key.public], "JWTSupportedAlgs": ["ES256"]}
        method = {"Name": "jwt", "Type": "jwt", "MaxTokenTTL": "3s"}
        call("PUT", "/v1/acl/auth-method", {**method, "Config": {**keys, "BoundAudiences": ["konsul"]}})
        call("PUT", "/v1/acl/binding-rule", {"AuthMethod": "jwt", "BindType": "policy", "BindName": "login"})
        pathlib.Path(self.directory, "bearer").write_text(self.key.sign() + "\n")

    def environment(self) -> dict[str, str]:
        """This process's environment, with its client settings replaced by those of the cluster."""

        def addresses(scheme: str, port: int, agents: Any) -> str:
            return ",".join(f"{scheme}://{agent.host}:{port}" for agent in agents)

        return {
            **{key: text for key, text in os.environ.items() if not key.startswith(("CONSUL_", "KONSUL_"))},
            "KONSUL_BIN": os.path.abspath(harness.BIN),
            "CONSUL_HTTP_ADDR": addresses("https", secured.HTTPS_PORT, self.servers),
            "CONSUL_HTTP_TOKEN": secured.MANAGEMENT,
            "CONSUL_CACERT": self.authority.file,
            "SDK_HTTP_ADDRS": addresses("http", harness.HTTP_PORT, self.agents),
            "SDK_PROXY_ADDRS": addresses("https", PROXY_PORT, self.servers),
            "SDK_MTLS_ADDR": addresses("https", secured.HTTPS_PORT, self.agents[3:]),
            "SDK_CLIENT_CERT": self.client_pair.cert,
            "SDK_CLIENT_KEY": self.client_pair.key,
            "SDK_OTHER_CA": self.other_authority.file,
            "SDK_RENEWED_ADDR": addresses("https", PROXY_PORT, self.agents[3:]),
            "SDK_RENEWED_CA": f"{self.directory}/renewed.pem",
            "SDK_EXPIRED_CA": f"{self.directory}/expired.pem",
            "SDK_SERVER_NAME": secured.SERVER_NAME,
            "SDK_DEAD_ADDR": f"https://{self.servers.subnet}.200:{secured.HTTPS_PORT}",
            "SDK_AUTH_METHOD": "jwt",
            "SDK_BEARER_FILE": f"{self.directory}/bearer",
            "SDK_NAMESPACE": "team",
            "SDK_SCENARIOS": str(ROOT / "sdk/scenarios.json"),
            "SDK_CONTROL": f"http://{self.servers[0].host}:{self.listener.server_port}",
        }


class Control:
    """The operations of the control API."""

    def __init__(self, cluster: SdkCluster) -> None:
        self._cluster = cluster
        self._numbers = itertools.count()

    def reset(self) -> None:
        """Clears faults and the request log, and waits until all agents run and are healthy."""
        self.heal()
        agents = self._cluster.agents
        for agent in agents:
            if not agent.alive():
                agent.start()
        self._cluster.servers.wait_until_caught_up(agents)
        self._cluster.servers.wait_for_voters(agents[:3])
        harness.wait_until("healthy nodes", lambda: len(agents[0].api.healthy_nodes()) == len(agents))
        self._cluster.faults.requests = []

    def leader(self) -> dict[str, int]:
        return {"agent": self._cluster.agents.index(self._cluster.servers.wait_for_leader())}

    def kill_leader(self) -> dict[str, int]:
        leader = self.leader()
        self.stop(**leader)
        return leader

    def stop(self, agent: int) -> None:
        self._cluster.agents[agent].kill()

    def start(self, agent: int) -> None:
        node = self._cluster.agents[agent]
        if not node.alive():
            node.start()
        harness.wait_until(f"{node.name} to serve", lambda: node.api.request("GET", "/").status == 200)

    def fault(self, **rule: Any) -> None:
        self._cluster.faults.rules.append(Rule(**rule))

    def heal(self) -> None:
        self._cluster.faults.heal()

    def requests(self, match: str = "") -> dict[str, Any]:
        return {"requests": [each for each in self._cluster.faults.requests if match in each["request"]]}

    def token(self, rules: str) -> dict[str, str]:
        leader = self._cluster.servers.wait_for_leader()
        token = leader.api.create_token(f"sdk-{next(self._numbers)}", rules)
        return {"secret": token["SecretID"], "accessor": token["AccessorID"]}

    def jwt(self) -> dict[str, str]:
        return {"jwt": self._cluster.key.sign()}


class ControlServer(Listener):
    def __init__(self, host: str, control: Control) -> None:
        super().__init__((host, 0), ControlHandler)
        self.control = control
        self.lock = threading.Lock()  # the harness's connections are not thread-safe
        self.start()


class ControlHandler(Handler):
    server: ControlServer

    def do_OPTIONS(self) -> None:
        self.respond(200, CORS, b"")

    def do_POST(self) -> None:
        try:
            arguments = json.loads(self.read_body() or "{}") or {}
            with self.server.lock:
                result = getattr(self.server.control, self.path.strip("/_").replace("-", "_"))(**arguments)
        except Exception as error:
            self.respond(500, CORS, f"{self.path}: {error!r}".encode())
        else:
            self.respond(200, {**CORS, "Content-Type": "application/json"}, json.dumps(result or {}).encode())


def main() -> int:
    if len(sys.argv) < 2:
        print(__doc__, file=sys.stderr)
        return 2
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # stop the agents in either case
    with SdkCluster() as cluster:
        return subprocess.run(sys.argv[1:], env=cluster.environment(), check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
