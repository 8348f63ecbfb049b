"""Traefik, unchanged, sends requests where the catalog says that a service is well, as docs/guides/load-balancers.md has it.

Debian has no Traefik, so this test runs only where the program is on PATH. conda-forge has it:

    micromamba create -p /tmp/traefik -c conda-forge traefik
    PATH=/tmp/traefik/bin:$PATH python3 tests/clients/test_traefik.py
"""

import json
import os
import shutil
import subprocess
import unittest

from clients import PORT, ClientTest, Instance, block_of
from harness import Api, quietly, wait_until

TRAEFIK_PORT = 18080


@unittest.skipUnless(shutil.which("traefik"), "traefik is not on PATH")
class Traefik(ClientTest):
    def traefik(self, agent):
        """What asks it."""
        settings = os.path.join(self.directory, "traefik.yml")
        with open(settings, "w", encoding="utf-8") as file:
            file.write(block_of("load-balancers.md", "Traefik").replace("127.0.0.1:8500", agent.http_address())
                       .replace("':80'", f"'{agent.host}:{TRAEFIK_PORT}'"))
        with open(os.path.join(self.directory, "traefik.log"), "wb") as log:
            process = subprocess.Popen(["traefik", f"--configFile={settings}"], stdout=log, stderr=log)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        api = Api(agent.host, TRAEFIK_PORT)
        self.addCleanup(api.close)
        return api

    def test_routes_follow_the_catalog(self):
        cluster = self.three()
        machines = [self.agent(cluster) for _ in range(2)]
        instances = {}

        def begin(machine):
            instances[machine.name] = Instance(machine.host, machine.name)

        for machine in machines:
            wait_until("the agent to serve", machine.api.leader)
            begin(machine)
            self.addCleanup(lambda name=machine.name: instances[name].stop())
            reply = machine.api.request("PUT", "/v1/agent/service/register", json.dumps({
                "Name": "web", "Port": PORT, "Address": machine.host,
                "Tags": ["traefik.enable=true", "traefik.http.routers.web.rule=PathPrefix(`/shop`)"],
                "Check": {"HTTP": f"http://{machine.host}:{PORT}/", "Interval": "1s"}}))
            self.assertEqual(reply.status, 200, reply.body)
        traefik = self.traefik(machines[0])

        def answering():
            """Who answers some requests in a row; Traefik takes turns."""
            replies = [quietly(lambda: traefik.request("GET", "/shop")) for _ in range(4)]
            return {reply.body.decode() if reply else "nobody" for reply in replies}

        both = {machine.name for machine in machines}
        wait_until("both instances to answer", lambda: answering() == both)
        instances[machines[1].name].stop()
        wait_until("only one to be asked", lambda: answering() == {machines[0].name})
        begin(machines[1])
        wait_until("the other one to be asked again", lambda: answering() == both)
        machines[1].api.request("PUT", "/v1/agent/service/deregister/web")
        wait_until("only one to be asked", lambda: answering() == {machines[0].name})


if __name__ == "__main__":
    unittest.main()
