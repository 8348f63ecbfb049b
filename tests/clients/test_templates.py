"""Load balancers whose files `konsulctl template` writes send requests to whoever is well.

The templates are those of docs/guides. What is not installed is skipped.
"""

import json
import os
import shutil
import signal
import subprocess
import unittest

from clients import PORT, ClientTest, Instance, block_of
from harness import BIN, Api, quietly, wait_until

BALANCER_PORT = 18081


class Templates(ClientTest):
    def setUp(self):
        super().setUp()
        self.servers = self.three()
        self.machines = [self.agent(self.servers) for _ in range(2)]
        self.instances = {}
        for machine in self.machines:
            wait_until("the agent to serve", machine.api.leader)
            self.begin(machine)
            self.addCleanup(lambda name=machine.name: self.instances[name].stop())
            reply = machine.api.request("PUT", "/v1/agent/service/register", json.dumps({
                "Name": "web", "Port": PORT, "Address": machine.host,
                "Check": {"HTTP": f"http://{machine.host}:{PORT}/", "Interval": "1s"}}))
            self.assertEqual(reply.status, 200, reply.body)
        self.agent_host = self.machines[0].host
        self.api = Api(self.agent_host, BALANCER_PORT)
        self.addCleanup(self.api.close)

    def begin(self, machine):
        self.instances[machine.name] = Instance(machine.host, machine.name)

    def path(self, name):
        return os.path.join(self.directory, name)

    def start(self, *command):
        with open(self.path("log"), "ab") as log:
            process = subprocess.Popen(command, stdout=log, stderr=log, env={
                **os.environ, "SHELL": "/bin/sh", "KONSUL_HTTP_ADDR": self.machines[0].http_address()})
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def templates(self, *flags):
        return self.start(os.path.join(BIN, "konsulctl"), "template", *flags)

    def write(self, guide, heading, name):
        """The guide's template as a file, whose result is written once."""
        with open(self.path("template"), "w", encoding="utf-8") as file:
            file.write(block_of(guide, heading))
        wait_until("both instances to be well", lambda: len(self.servers[0].api.request(
            "GET", "/v1/health/service/web?passing").json()) == 2)
        flag = f"-template={self.path('template')}:{self.path(name)}"
        self.rendered = name
        self.assertEqual(self.templates("-once", flag).wait(timeout=30), 0)
        return flag

    def read(self, name):
        with open(self.path(name), encoding="utf-8") as file:
            return file.read()

    def answering(self):
        """Who answers some requests in a row; they take turns."""
        replies = [quietly(lambda: self.api.request("GET", "/shop")) for _ in range(4)]
        return {reply.body.decode() if reply and reply.status == 200 else "nobody"
                for reply in replies}

    def check_that_it_follows(self):
        both = {machine.name for machine in self.machines}
        wait_until("both instances to answer", lambda: self.answering() == both)
        self.instances[self.machines[1].name].stop()
        # The balancer retries elsewhere by itself, so only the file shows that the change has arrived.
        backend = f"{self.machines[1].host}:{PORT}"
        wait_until("the instance to leave the file", lambda: backend not in self.read(self.rendered))
        wait_until("only one to be asked", lambda: self.answering() == {self.machines[0].name})
        self.servers.wait_for_leader().kill()
        self.begin(self.machines[1])
        wait_until("the instance to be back in the file", lambda: backend in self.read(self.rendered))
        wait_until("the other one to be asked again", lambda: self.answering() == both)

    @unittest.skipUnless(shutil.which("haproxy"), "there is no HAProxy")
    def test_haproxy(self):
        self.servers[0].put("haproxy/web/bind", f"{self.agent_host}:{BALANCER_PORT}".encode())
        flag = self.write("load-balancers.md", "HAProxy, by template", "haproxy.cfg")
        haproxy = self.start("haproxy", "-W", "-f", self.path("haproxy.cfg"))
        self.addCleanup(haproxy.send_signal, signal.SIGTERM)  # its workers, too
        self.templates(f"{flag}:kill -USR2 {haproxy.pid}", "-check=haproxy -c -f $KONSUL_TEMPLATE_NEXT")
        self.check_that_it_follows()
        # A value that HAProxy does not know never gets into its file.
        good = self.read("haproxy.cfg")
        self.machines[0].put("haproxy/web/balance", b"nonsense")
        wait_until("the check to refuse it", lambda: "stays as it is" in self.read("log"))
        self.assertEqual(self.read("haproxy.cfg"), good)
        self.machines[0].put("haproxy/web/balance", b"leastconn")
        wait_until("the next one to be written", lambda: "leastconn" in self.read("haproxy.cfg"))

    @unittest.skipUnless(shutil.which("nginx"), "there is no nginx")
    def test_nginx(self):
        self.servers[0].put("nginx/web/listen", f"{self.agent_host}:{BALANCER_PORT}".encode())
        flag = self.write("load-balancers.md", "nginx", "web.conf")
        with open(self.path("nginx.conf"), "w", encoding="utf-8") as file:
            file.write(f"daemon off; pid {self.path('pid')}; error_log {self.path('log')};\n"
                       f"events {{}} http {{ access_log off; include {self.path('web.conf')}; }}\n")
        nginx = f"nginx -c {self.path('nginx.conf')}"
        master = self.start(*nginx.split())
        self.addCleanup(master.wait, 10)  # it ends its workers before
        self.addCleanup(master.send_signal, signal.SIGTERM)
        self.templates(f"{flag}:{nginx} -t && {nginx} -s reload")
        self.check_that_it_follows()

    @unittest.skipUnless(shutil.which("promtool"), "there is no Prometheus")
    def test_prometheus(self):
        self.write("prometheus.md", "From a file", "targets.yml")
        with open(self.path("prometheus.yml"), "w", encoding="utf-8") as file:
            json.dump({"scrape_configs": [{"job_name": "all", "file_sd_configs": [
                {"files": [self.path("targets.yml")]}]}]}, file)
        code, output = self.client(["promtool", "check", "config", self.path("prometheus.yml")])
        self.assertEqual(code, 0, output)
        for machine in self.machines:
            self.assertIn(f'"{machine.host}:{PORT}"', self.read("targets.yml"))


if __name__ == "__main__":
    unittest.main()
