"""Sends the rows of tables/ to one program, Konsul or Consul, and notes what a client can see."""

import contextlib
import json
import os
import pathlib
import re
import shlex
import subprocess
import time

from acl_matrix import GOSSIP_KEY, TOKENS, Fixture, cases
from acl_support import ROOT, Client, kubernetes_method
from harness import Reply, Server, fresh_subnet, wait_until
from targets import Targets

HERE = pathlib.Path(__file__).parent
NODE_ID = "11111111-2222-3333-4444-555555555555"
CONFIG = {
    "server": True, "bootstrap_expect": 1, "node_name": "n1", "node_id": NODE_ID,
    "datacenter": "DC1", "session_ttl_min": "1s", "enable_script_checks": True,
    "disable_update_check": True, "performance": {"raft_multiplier": 3},
    "dns_config": {"service_ttl": {"*": "5s", "own": "30s"}},
    "http_config": {"block_endpoints": ["/v1/agent/host"], "response_headers": {"X-A": "b"}},
}
SECURED = {
    **CONFIG, "datacenter": "dc1", "http_config": {}, "encrypt": GOSSIP_KEY,
    "acl": {"enabled": True, "default_policy": "deny", "tokens": {"master": ROOT, "agent": ROOT}},
}
# They differ from run to run, or between any two versions.
VOLATILE = {"CreateIndex", "ModifyIndex", "Index", "ContentHash", "LTime", "LastContact"}
ZERO_VALUES = (None, 0, "", "0s", False, [], {})


def rows(table):
    lines = (HERE / "tables" / table).read_text().splitlines()
    return [line for line in lines if line and not line.startswith("#")]


def run(*command, cwd=None):
    return subprocess.run(command, capture_output=True, text=True, timeout=60, cwd=cwd, check=False)


class Subject:
    """One program under test. Each method named after a table returns {row: observation}."""

    def __init__(self, test, program):
        self.test, self.program = test, program
        self.is_consul = os.path.basename(program) == "consul"
        self.host = f"{fresh_subnet()}.1"
        self.server = Server("n1", self.host, f"{test.directory}/{self.host}", [])
        self.server.program = program
        self.last_id = ""
        self.hosts = {self.host: "HOST"}  # as results show them

    def _file(self, name, text):
        path = pathlib.Path(self.server.directory, name)
        path.write_text(text)
        return str(path)

    def start(self, config=CONFIG, **variables):
        self.test.adopt(self.server).start(
            [f"-bind={self.host}", f"-client={self.host}", f"-data-dir={self.server.data}",
             "-config-file=" + self._file("agent.json", json.dumps(config))],
            env={**os.environ, **variables})
        client = Client(self.server, ROOT if "acl" in config else "")
        wait_until("the server to be registered under its node_id", lambda: (
            config["node_id"].encode() in client.request("GET", "/v1/health/service/consul").body))
        wait_until("the node's first anti-entropy sync", lambda: (
            b"consul-network-segment" in client.request("GET", "/v1/health/service/consul").body))
        if "acl" in config:
            wait_until("Consul to leave its legacy ACL mode", lambda: client.get("/v1/acl/policies"))

    def _value(self, text):
        text = re.sub(rf"(?!{NODE_ID})\b\w{{8}}(-\w{{4}}){{3}}-\w{{12}}", "UUID", text)
        for host, name in self.hosts.items():
            text = text.replace(host, name)
        try:
            return json.loads(text, object_hook=lambda fields: {
                key: value for key, value in fields.items() if key not in VOLATILE})
        except ValueError:
            return text.strip()

    def _http(self, method, target, body=""):
        reply = self.server.api.request(method, target.replace("{ID}", self.last_id), body.encode())
        seen = {"status": reply.status}
        if 300 <= reply.status < 400:
            return {**seen, "location": reply.headers["Location"]}
        if reply.status in (200, 401, 403):
            seen["body"] = self._value(reply.body.decode())
        if reply.body.startswith(b'{"ID"'):
            self.last_id = reply.json()["ID"]
        for name in ("X-Consul-Index", "X-Consul-KnownLeader", "X-Consul-LastContact", "X-A"):
            if name in reply.headers and reply.status in (200, 404):
                seen[name] = True
        if self.is_consul and method == "PUT" and reply.status == 200:
            # Consul stores coordinates every 5 seconds, and delivers events by gossip.
            time.sleep(5.5 if "coordinate" in target else 0.2 if "event" in target else 0)
        return seen

    def _dig(self, *words):
        text = run("dig", f"@{self.host}", "-p8600", "+ignore", "+noauthority", *words).stdout
        records = [" ".join(line.split()) for line in text.splitlines()
                   if line and line[0] != ";" and "TXT" not in line]
        return {"status": re.search(r"status: (\w+)", text)[1], "truncated": " tc " in text,
                "records": sorted(records) if len(records) < 10 else len(records)}

    def _command(self, *words):
        done = run("env", f"CONSUL_HTTP_ADDR={self.server.http_address()}", self.program, *words)
        return {"exit": done.returncode, "out": self._value(done.stdout)}

    def _send(self, row):
        kind, _, rest = row.partition(" ")
        if kind == "repeat":
            count, _, rest = rest.partition(" ")
            return [self._send(rest.replace("{N}", str(n + 1))) for n in range(int(count))][-1]
        if kind in ("dig", "$"):
            return (self._dig if kind == "dig" else self._command)(*shlex.split(rest))
        return self._http(*row.split(" ", 2))

    def requests(self):
        self.start()
        return {row: self._send(row) for row in rows("requests.txt")}

    def config_entries(self):
        self.start({**CONFIG, "connect": {"enabled": True}})
        return {row: self._send(row) for row in rows("config_entries.txt")}

    def sidecars(self):
        self.start({**CONFIG, "datacenter": "dc1", "connect": {"enabled": True}})
        wait_until("the CA", lambda: self.server.api.request("GET", "/v1/connect/ca/roots").json()["Roots"])

        def shape(target):
            fields = self.server.api.request("GET", target).json()
            return {key: type(value).__name__ for key, value in fields.items()}
        return {row: shape(row.split()[1]) if row.startswith("shape ") else self._send(row)
                for row in rows("sidecars.txt")}

    def ca(self):
        self.start({**CONFIG, "connect": {"enabled": True}})
        return {row: self._send(row) for row in rows("ca.txt")}

    def intentions(self):
        self.start({**CONFIG, "connect": {"enabled": True}})
        unstable = re.compile(r'"(Hash|CreatedAt|UpdatedAt|Reason)": "[^"]+"|Created At: [^"]+')
        return {row: json.loads(unstable.sub(lambda found: f'"{found[1]}": "set"' if found[1] else "",
                                             json.dumps(self._send(row))))
                for row in rows("intentions.txt")}

    def ui(self):
        self._file("index.html", "page")
        self._file("app.js", "script")
        self.start({**CONFIG, "ui_dir": self.server.directory, "ui_content_path": "a/b",
                    "http_config": {"block_endpoints": ["/a/b/blocked"], "response_headers": {"X-A": "b"}}})
        return {row: self._send(row) for row in rows("ui.txt")}

    def _acl_result(self, reply):
        """Without hashes, times, the order of random IDs, and the details that follow a denial."""
        text = reply.body.decode()
        if reply.status == 403:
            return {"status": 403, "body": re.search("Permission denied|ACL not found|$", text)[0]}
        if reply.status != 200:
            return {"status": reply.status}
        text = re.sub(r'"(Hash|CreateTime|ExpirationTime|CACert)":"[^"]+"', r'"\1":"set"', text)
        body = self._value(text)
        if isinstance(body, list) and all(isinstance(each, dict) for each in body):
            body.sort(key=lambda each: (each.get("Name", ""), each.get("Description", "")))
        if isinstance(body, dict) and body.get("Policies"):
            body["Policies"].sort(key=lambda link: link["Name"])
        return {"status": 200, "body": body}

    def acl(self):
        self.start(SECURED)
        names = {"KUBERNETES": json.dumps(kubernetes_method("", self.server)["Config"])}
        secrets, seen = {None: ROOT, "nobody": ""}, {}
        for row in rows("acl.txt"):
            caller, request = re.fullmatch(r"(?:as (\S+) )?(.*)", row).groups()
            request = re.sub(r"{([\w-]+)}", lambda name: names.get(name[1], name[0]), request)
            reply = Client(self.server, secrets[caller]).request(*request.split(" ", 2))
            if request.startswith("PUT /v1/acl/") and reply.status == 200:
                stored = reply.json()
                name = stored.get("Name") or stored.get("Description")
                names.setdefault(name, stored.get("AccessorID") or stored.get("ID"))
                secrets.setdefault(name or "", stored.get("SecretID"))
            seen[row] = self._acl_result(reply)
        return seen

    def federation(self):
        return Federation(self, secured=False).observe(rows("federation.txt"))

    def federation_acl(self):
        return Federation(self, secured=True).observe(rows("federation_acl.txt"))

    def matrix(self):
        """The status for each token, and the data that the response shows or leaks."""
        self.start(SECURED)
        fixture, seen = Fixture(self.server, self.is_consul), {}

        def observe(case, token):
            reply = fixture.send(case, token)
            shown = fixture.expand(case.row.shows, case.variant)
            words = [str(reply.status), *["shown"] * bool(shown and shown.encode() in reply.body)]
            # Consul 1.7.3 names no resource in a denial; current versions do.
            leaks = fixture.leaks(case, token, reply) if reply.status != 403 else []
            seen.setdefault(str(case), {})[token] = " ".join(words + leaks)
        table = [case for case in cases() if case.row.consul]
        for case in table:
            for token in TOKENS:
                if not case.writes() or token not in case.allowed():
                    observe(case, token)
        for case in table:
            if case.writes():
                observe(case, case.allowed()[-1])
        return seen

    def checks(self):
        port = str(Targets(self.test).server_port)
        self.start(DOCKER_HOST=f"tcp://127.0.0.1:{port}")
        table = rows("checks.txt")
        for number, row in enumerate(table):
            self._http("PUT", "/v1/agent/check/register",
                       f'{{"Name":"{number}","Interval":"1s",{row.replace("{PORT}", port)}}}')

        def results():
            found = self.server.api.request("GET", "/v1/agent/checks").json()
            return all(check["Output"] for check in found.values()) and found
        found = wait_until("every check to run", results)
        return {row: found.get(str(n), {}).get("Status", "refused") for n, row in enumerate(table)}

    def configs(self):
        base = self._file("base.json", '{"data_dir":"d","bind_addr":"127.0.0.1"}')

        def is_valid(text):
            file = self._file("row.json" if text[0] == "{" else "row.hcl", text)
            return run(self.program, "validate", base, file).returncode == 0

        def nested(key, value):
            first, _, rest = key.partition(".")
            return {first: nested(rest, value) if rest else value}
        seen = {}
        for row in rows("configs.txt"):
            if not row.startswith("each "):
                seen[row] = "valid" if is_valid(row) else "invalid"
                continue
            for key in row.split()[1:]:
                seen[f"each {key}"] = {json.dumps(value): "valid" for value in ZERO_VALUES
                                       if is_valid(json.dumps(nested(key, value)))}
        return seen


class Federation:
    """Two datacenters of one server each. tables/federation.txt describes the rows."""

    # Not from the API's contract: measured, or specific to the gossip implementation.
    UNCOMPARED = re.compile(r'"(Coord|Tags)":{[^{}]*}|"(Protocol|Delegate)(Min|Max|Cur)":\d+')
    # Of these, only whether they are set is compared.
    SET = re.compile(r'"(Replicated\w*Index|LastSuccess)":("2[^"]+"|[1-9]\d*)')

    def __init__(self, first, secured):
        self.secured = secured
        self.sides = {"dc1": first, "dc2": Subject(first.test, first.program)}
        self.names = {name: side.host for name, side in self.sides.items()}
        self.secrets = {None: ROOT if secured else "", "nobody": ""}
        for side in self.sides.values():
            side.hosts = {host: name.upper() for name, host in self.names.items()}
        one = {**(SECURED if secured else CONFIG), "http_config": {}, "ports": {"serf_wan": 8302}}
        two = {**one, "datacenter": "dc2", "node_id": NODE_ID.replace("1", "6")}
        if secured:
            self.names["KUBERNETES"] = json.dumps(kubernetes_method("", first.server)["Config"])
            one["primary_datacenter"] = "dc1"
            two |= {"primary_datacenter": "dc1", "retry_join_wan": [first.host], "acl": {
                **one["acl"], "enable_token_replication": True,
                "tokens": {"agent": ROOT, "replication": ROOT}}}
        first.start({**one, "translate_wan_addrs": not secured})
        self.sides["dc2"].start(two)

    def observe(self, table):
        return {row: self._send(row) for row in table}

    def _send(self, row, side=None, caller=None):
        side = side or self.sides["dc1"]
        kind, word, rest = [*row.split(" ", 2), ""][:3]
        if kind == "in":
            return self._send(rest, self.sides[word], caller)
        if kind == "as":
            return self._send(rest, side, word)
        if kind == "until":
            return wait_until(row, lambda: re.search(word, json.dumps(seen := self._send(rest))) and seen)
        if kind == "kill":
            return self.sides[word].server.kill()
        if kind in ("dig", "$"):
            return side._send(row)
        client = Client(side.server, self.secrets[caller])
        if kind == "blocked":
            index = client.request("GET", word).headers["X-Consul-Index"]
            with contextlib.closing(client.send(f"{word}&index={index}")) as connection:
                self._send(rest)
                response = connection.getresponse()
                return self._result(side, Reply(response.status, response.headers, response.read()))
        row = re.sub(r"{([\w-]+)}", lambda name: self.names.get(name[1], name[0]), row)
        reply = client.request(*row.split(" ", 2))
        if kind != "GET" and reply.body.startswith(b"{") and reply.status == 200:
            stored = reply.json()
            name = stored.get("Name") or stored.get("Description")
            self.names["ID"] = stored.get("AccessorID") or stored.get("ID")
            self.names.setdefault(name, self.names["ID"])
            self.secrets.setdefault(name or "", stored.get("SecretID"))
        return self._result(side, reply)

    def _result(self, side, reply):
        text = self.UNCOMPARED.sub('"":0', reply.body.decode())
        reply.body = self.SET.sub(r'"\1":"set"', text).encode()
        seen = side._acl_result(reply)
        if isinstance(body := seen.get("body"), list) and body and "Datacenter" in body[0]:
            body.sort(key=lambda each: (each["Datacenter"], each.get("Node", "")))
        if "No path to datacenter" in text:
            seen["body"] = "No path to datacenter"
        for name in ("X-Consul-Index", "X-Consul-KnownLeader", "X-Consul-Translate-Addresses"):
            if name in reply.headers and reply.status in (200, 404) and not self.secured:
                seen[name] = True
        return seen
