"""A cluster for clients that must bring a certificate and a token."""

from clients import ClientTest
from harness import wait_until
from secured import DENY, HTTPS_PORT, MANAGEMENT, VERIFY, Authority, Secured, configure, context


class SecureClientTest(Secured, ClientTest):
    """Three default-deny servers. Their client agents serve only mutual HTTPS."""

    def setUp(self):
        super().setUp()
        self.ca = Authority(self.directory)
        self.cli = self.ca.issue("cli")
        self.tls = context(self.ca.file, pair=self.cli)
        self.servers = self.tls_cluster(self.ca, 3, acl=DENY)
        self.admin = self.api(self.servers[0], self.tls, MANAGEMENT)
        wait_until("the servers to be registered", lambda: len(self.admin.healthy_nodes()) == 3)

    def secure_agent(self):
        agent = self.agent(self.servers, start=False)
        token = self.admin.call("PUT", "/v1/acl/token", {
            "NodeIdentities": [{"NodeName": agent.name, "Datacenter": "dc1"}]})
        configure(agent, ports={"http": -1, "https": HTTPS_PORT}, **VERIFY,
                  **self.ca.files(self.ca.issue("client", agent.host)),
                  acl={"enabled": True, "tokens": {"agent": token["SecretID"]}}).start()
        agent.https_address = f"{agent.host}:{HTTPS_PORT}"
        wait_until("the agent to join", lambda: agent.name in self.admin.healthy_nodes())
        return agent

    def least_token(self, agent, rules):
        """The secret of a token with these rules, in which NODE stands for the agent's name."""
        secret = self.admin.create_token(agent.name, rules.replace("NODE", agent.name))["SecretID"]
        self.assertEqual(self.api(agent, self.tls, secret).request("PUT", "/v1/kv/other", b"1").status, 403)
        return secret

    def passing(self, service, tag):
        return [entry["Node"]["Node"] for entry in
                self.admin.call("GET", f"/v1/health/service/{service}?passing&tag={tag}")]
