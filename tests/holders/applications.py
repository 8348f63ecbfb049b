"""Unmodified applications that use their machine's agent with an ACL token.

The caller enters the machine's zone first, as for the classes of contenders.py.
"""

import json
import pathlib
import sys
from unittest import mock

import contenders
from harness import Api, quietly, wait_until
from secured import run

TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path.insert(0, str(TESTS / "conformance"))

from test_move import JOB, NOMAD  # noqa: E402  (the path comes first)

TOKEN = "00000005-aaaa-4bbb-8ccc-000000000005"
SPRING_JARS = TESTS.parent / "build/tools/spring"
RELEASE_KEY = "config/shop/release"
# Replaces Nomad's implicit constraint, which asks for Consul 1.8.
ANY_VERSION = 'constraint {\nattribute = "${attr.consul.version}"\noperator = "is_set"\n}\n'
# By default, Nomad waits 5 s before it renders a change.
NO_PAUSE = 'wait {\nmin = "10ms"\nmax = "10ms"\n}\n'


class Application(contenders.Contender):
    def run(self, *command):
        super().run("env", f"CONSUL_HTTP_TOKEN={TOKEN}", f"TMPDIR={self.directory}", *command)

    def file(self, name, text):
        path = pathlib.Path(self.directory, name)
        path.write_text(text)
        return path


class GoLock(Application, contenders.GoLock):
    pass


class Vault(Application, contenders.Vault):
    pass


class Database(contenders.Database):
    def start(self):
        file = pathlib.Path(self.settings)
        settings = json.loads(file.read_text())
        settings["consul"]["token"] = TOKEN
        file.write_text(json.dumps(settings))
        return super().start()


class Patroni(contenders.Patroni):
    def __init__(self, node, name):
        with mock.patch.object(contenders, "Database", Database):
            super().__init__(node, name)

    def switch_over(self, standby):
        body = json.dumps({"leader": self.node.name, "candidate": standby.node.name})

        def has_switched():
            if self.is_acting():
                self.database.api.request("POST", "/switchover", body)
                self.database.api.close()
            return standby.is_acting()

        wait_until(f"the switchover to {standby.name}", has_switched, 120)


class Template(Application):
    """Like the classes below, `shows(n)` if it has seen release n, and a `canary` with port n."""

    def __init__(self, node):
        super().__init__(node)
        self.output = self.file("out", "")
        self.file(
            "in", f'release={{{{key "{RELEASE_KEY}"}}}} ' + '{{range service "canary"}}{{.Port}} {{end}}'
        )
        self.run("consul-template", "-template=in:out", "-log-level=info")

    def shows(self, number):
        return {f"release={number}", str(number)} <= set(self.output.read_text().split())


class Spring(Application):
    def __init__(self, node):
        super().__init__(node)
        self.api = Api(self.host, 8080)
        self.file(
            "application.properties",
            f"""
            spring.application.name=spring
            spring.config.import=consul:{node.http_address()}
            spring.cloud.consul.host={self.host}
            spring.cloud.consul.config.name=shop
            spring.cloud.consul.config.default-context=shop
            # It watches one prefix after another, each for this long.
            spring.cloud.consul.config.watch.wait-time=1
            spring.cloud.consul.config.acl-token={TOKEN}
            spring.cloud.consul.discovery.acl-token={TOKEN}
            spring.cloud.consul.discovery.hostname={self.host}
            spring.cloud.consul.discovery.health-check-interval=2s
            spring.cloud.consul.discovery.query-passing=true
            """,
        )
        source = TESTS / "clients/java/Shop.java"
        self.run("java", "-Xmx256m", "-XX:TieredStopAtLevel=1", "-cp", f"{SPRING_JARS}/*", source)

    def shows(self, number):
        view = self.api.request("GET", "/").json()
        return view.get("release") == str(number) and number in view["ports"]


class Nomad(Application):
    """Runs the service `shop`, which serves the release from a template."""

    def __init__(self, node):
        super().__init__(node)
        self.file("nomad.hcl", NOMAD.replace("127.0.0.4:8500", node.http_address()))
        self.run("nomad", "agent", "-dev", "-config=nomad.hcl", f"-data-dir={self.data}")

    def run_job(self):
        text = JOB.replace('\\"release', f'\\"{RELEASE_KEY}').replace("config {", ANY_VERSION + "config {")
        job = self.file("job.hcl", text.replace("change_mode", NO_PAUSE + "change_mode"))
        with self.node.zone.entered():
            run("nomad", "job", "run", "-detach", job)

    def shows(self, number):
        with self.node.zone.entered():  # The job listens on loopback.
            return any(
                quietly(lambda one=one: Api("127.0.0.1", one["Service"]["Port"]).request("GET", "/").body)
                == str(number).encode()
                for one in self.node.instances("shop")
            )
