"""Clients of Eureka, unchanged: they register, follow all services, and their instances end with them."""

import json
import os
import shutil
import subprocess
import sys
import unittest

from clients import HERE, PACKAGES, ClientTest
from harness import wait_until

# As eureka/Follow.java.
PROGRAM = """
import sys, time
import py_eureka_client.eureka_client as eureka
eureka.init(eureka_server=sys.argv[1], app_name="My-App", instance_port=9090, instance_host="localhost",
            instance_ip="127.0.0.1", renewal_interval_in_secs=1, duration_in_secs=10)
told = None
while True:
    apps = eureka.get_client().applications.applications
    found = sorted(f"{app.name}:{instance.port.port}" for app in apps for instance in app.instances)
    if found != told:
        print(*found, flush=True)
        told = found
    time.sleep(0.1)
"""


class Eureka(ClientTest):
    def check(self, command, statuses=(), **env):
        """That the program, which gets the URL of an agent as its last argument, keeps up."""
        cluster = self.cluster(1)
        server = cluster[0].api
        agent = self.agent(cluster)
        wait_until("the agent to serve", agent.api.leader)
        with open(os.path.join(self.directory, "client.log"), "wb") as log:
            program = subprocess.Popen([*command, f"http://{agent.http_address()}/eureka/"], text=True, stdin=subprocess.PIPE,
                                       stdout=subprocess.PIPE, stderr=log, env={**os.environ, **env})
        self.addCleanup(program.stdout.close)
        self.addCleanup(program.wait)
        self.addCleanup(program.kill)

        def ask(method, target, body=None):
            reply = agent.api.request(method, target, body and json.dumps(body), {"Content-Type": "application/json"})
            self.assertLess(reply.status, 300, reply.body)

        def register(port):
            ask("PUT", "/v1/agent/service/register", {"Name": "shop", "ID": f"shop{port}", "Port": port})

        def await_apps(*wanted, timeout=20.0):
            wait_until(f"it to know {wanted}", lambda: set(program.stdout.readline().split()) == {
                "CONSUL:8300", *wanted}, timeout)

        def lists():
            """How often it has asked for all, which is /eureka/apps/ to it, and not for the delta."""
            return server.metrics()['konsul_api_answer_time_seconds_count{endpoint="eurekaApp"}']

        def passing():
            return len(server.request("GET", "/v1/health/service/my-app?passing").json())

        await_apps("MY-APP:9090", timeout=60.0)
        self.assertEqual(passing(), 1)
        register(1)
        await_apps("MY-APP:9090", "SHOP:1")
        before = lists()
        register(2)
        await_apps("MY-APP:9090", "SHOP:1", "SHOP:2")
        # As many as before.
        register(3)
        ask("PUT", "/v1/agent/service/deregister/shop1")
        await_apps("MY-APP:9090", "SHOP:2", "SHOP:3")
        self.assertEqual(lists(), before)
        # What no Eureka of Netflix's would take must not keep it from seeing the others.
        ask("POST", "/eureka/apps/ODD", {"instance": {
            "hostName": "odd", "port": "7", "dataCenterInfo": {"name": "mine"}}})
        await_apps("MY-APP:9090", "ODD:7", "SHOP:2", "SHOP:3")
        # Nobody knows its lease any more.
        def own():
            return [name for name in agent.api.request("GET", "/v1/agent/services").json() if "my-app" in name]

        ask("PUT", f"/v1/agent/service/deregister/{own()[0]}")
        wait_until("it to register anew", own)
        for status in statuses:
            print(status, file=program.stdin, flush=True)
            wait_until(status, lambda: passing() == (status == "UP"))
        program.stdin.close()
        program.kill()
        wait_until("its lease to end", lambda: passing() == 0)

    def test_python(self):
        packages = os.path.join(PACKAGES, "eureka")
        self.fetch(f"{packages}/py_eureka_client", [
            sys.executable, "-m", "pip", "install", "--quiet", "--target", packages, "py-eureka-client"])
        self.check([sys.executable, "-c", PROGRAM], PYTHONPATH=packages)

    @unittest.skipUnless(shutil.which("mvn") and shutil.which("java"), "there is no Maven, or no Java")
    def test_java(self):
        packages = os.path.join(PACKAGES, "eureka-java")
        self.fetch(f"{packages}/eureka-client-2.0.6.jar", [
            "mvn", "-q", "-B", "-f", f"{HERE}/eureka", "dependency:copy-dependencies", f"-DoutputDirectory={packages}"])
        self.check(["java", "-Xmx200m", "-cp", f"{packages}/*", f"{HERE}/eureka/Follow.java"],
                   statuses=("DOWN", "UP", "OUT_OF_SERVICE", "UP"))

    def test_javascript(self):
        packages = os.path.join(PACKAGES, "eureka-js")
        self.fetch(f"{packages}/node_modules/eureka-js-client", [
            "npm", "install", "--no-audit", "--ignore-scripts", "--prefix", packages, "eureka-js-client@4.5.0"])
        self.check(["node", f"{HERE}/eureka/follow.js"], NODE_PATH=f"{packages}/node_modules")


if __name__ == "__main__":
    unittest.main()
