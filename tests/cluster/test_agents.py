"""Agents that are no servers: what runs on their machines, and whether it is well."""

import json
import os
import shutil
import unittest

from harness import ClusterTest, wait_until


class Agents(ClusterTest):
    def instances(self, server, service, query="passing"):
        reply = server.api.request("GET", f"/v1/health/service/{service}?{query}")
        self.assertEqual(reply.status, 200, reply.body)
        return reply.json()

    def test_a_service_is_found_while_its_machine_is_there(self):
        cluster = self.cluster(3)
        agent, other = self.agent(cluster), self.agent(cluster)
        wait_until("the agent to serve", agent.api.leader)
        web = json.dumps({"Name": "web", "Port": 80, "Check": {"TTL": "1h", "Status": "passing"}})
        reply = agent.api.request("PUT", "/v1/agent/service/register", web)
        self.assertEqual(reply.status, 200, reply.body)
        self.assertIn("web", agent.api.request("GET", "/v1/agent/services").json())

        def found(server):
            return [(one["Node"]["Node"], one["Node"]["Address"], one["Service"]["Port"])
                    for one in self.instances(server, "web")]

        here = [(agent.name, agent.host, 80)]
        wait_until("all servers to know the service", lambda: all(found(s) == here for s in cluster))
        # The agent itself is asked as well as any server.
        self.assertEqual(found(agent), here)
        wait_until("all to be members", lambda: sorted(
            member["Tags"]["role"] for member in agent.api.request(
                "GET", "/v1/agent/members").json()) == ["consul"] * 3 + ["node"] * 2)
        self.assertEqual(sorted(member["Name"] for member in agent.api.request(
            "GET", "/v1/agent/members?wan=1").json()), ["n1.dc1", "n2.dc1", "n3.dc1"])

        # What agents say to servers, clients of an agent cannot say in its name.
        reply = agent.api.request("GET", f"/agent/catalog?node={agent.name}")
        self.assertEqual(reply.status, 404, reply.body)

        # Nobody has to say that a machine is dead.
        agent.kill()
        wait_until("a dead agent's services to be gone", lambda: found(cluster[0]) == [])
        self.assertEqual(len(self.instances(cluster[0], "web", "")), 1)
        # When it is back, nobody knows whether its services are, until they say so.
        agent.start()
        wait_until("the machine to be back", lambda: [
            (check["CheckID"], check["Status"]) for check in cluster[0].api.request(
                "GET", f"/v1/health/node/{agent.name}").json()] ==
            [("serfHealth", "passing"), ("service:web", "critical")])
        agent.api.request("PUT", "/v1/agent/check/pass/service:web")
        wait_until("its services to be back", lambda: found(cluster[0]) == here)

        # An agent does without the only server that it was told of, also after a restart.
        wait_until("the agent to keep who is there",
                   lambda: os.path.exists(os.path.join(other.data, "gossip.peers")))
        other.kill()
        cluster[0].kill()
        other.start()
        wait_until("the agent to find another server", other.api.leader)
        self.assertEqual(found(other), here)

        # One that ends in good order leaves nothing behind.
        agent.stop()
        wait_until("its node to be gone", lambda: agent.name not in [
            node["Node"] for node in cluster[1].api.request("GET", "/v1/catalog/nodes").json()])

    def test_a_forgotten_server_flag_is_reported(self):
        server = self.single()
        server.put("a", b"1")
        server.stop()
        server.args = [each for each in server.args
                       if each != "-server" and not each.startswith("-bootstrap")]
        server.start()
        wait_until("the agent to serve", lambda: "agent: serving" in server.log())
        self.assertIn("client agent in a server's data directory", server.log())

    def test_agents_go_with_servers_that_begin_anew(self):
        cluster = self.cluster(1)
        server, agents = cluster[0], [self.agent(cluster), self.agent(cluster)]
        for agent in agents:
            wait_until("the agent to serve", agent.api.leader)
            agent.api.request("PUT", "/v1/agent/service/register", json.dumps({"Name": "web"}))
        wait_until("the services to be known", lambda: len(self.instances(server, "web")) == 2)
        server.kill()
        shutil.rmtree(server.data)
        self.start_single(server)
        # Sooner than agents compare with the catalog when nothing has happened.
        wait_until("the services to be known again",
                   lambda: len(self.instances(server, "web")) == 2)
        for agent in agents:
            self.assertEqual(agent.log().count("the servers now belong to another cluster"), 1)

    def test_a_namesake_takes_nothing_away(self):
        cluster = self.cluster(1)
        agent, other = self.agent(cluster), self.agent(cluster, start=False)
        wait_until("the agent to serve", agent.api.leader)
        agent.api.request("PUT", "/v1/agent/service/register", json.dumps({"Name": "web"}))
        wait_until("the service to be known", lambda: self.instances(cluster[0], "web"))
        other.args[other.args.index(f"-node={other.name}")] = f"-node={agent.name}"
        other.start()
        wait_until("the other one to say what is wrong",
                   lambda: "the catalog has another node named" in other.log())
        self.assertEqual(len(self.instances(cluster[0], "web")), 1)

    def test_ids_and_addresses_for_others_are_those_that_were_said(self):
        cluster = self.cluster(1, ["-advertise-wan=127.0.8.1"])
        wanted = "8f246b77-f3e1-ff88-5b48-8ec93abf3e05"
        agent = self.agent(cluster, f"-node-id={wanted}", "-advertise-wan=127.0.8.2")

        def node(name):
            reply = cluster[0].api.request("GET", f"/v1/catalog/node/{name}").json()
            return reply and (reply["Node"]["ID"], reply["Node"]["TaggedAddresses"])

        addresses = {"lan": agent.host, "lan_ipv4": agent.host,
                     "wan": "127.0.8.2", "wan_ipv4": "127.0.8.2"}
        wait_until("the agent's node", lambda: node(agent.name) == (wanted, addresses))
        wait_until("the server's node", lambda: node("n1")[1]["wan"] == "127.0.8.1")
        own = agent.api.request("GET", "/v1/agent/self").json()
        self.assertEqual((own["Config"]["NodeID"], own["DebugConfig"]["TaggedAddresses"]),
                         (wanted, addresses))

        other = self.agent(cluster, f"-node-id={wanted}")
        wait_until("the other one to say what is wrong",
                   lambda: f"node {agent.name} has the same ID" in other.log())
        self.assertEqual(node(agent.name), (wanted, addresses))


if __name__ == "__main__":
    unittest.main()
