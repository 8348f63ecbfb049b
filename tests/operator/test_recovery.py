"""Mistakes, disasters and leaked secrets: the documented procedures work, and damage does not spread."""

import base64
import http.client
import os
import signal
import socket
import ssl
import time
import uuid

import kube
from kube import wait


class Base(kube.Case):
    def create(self, name, **settings):
        self.name = name
        self.addCleanup(self.kube.delete, "konsulclusters", name)
        self.konsul = self.kube.cluster(name, **settings)
        return self.konsul

    def pods(self, component="server"):
        return sorted(self.kube.kubelet.running(f"{self.name}-{component}"), key=lambda pod: pod.name)

    def change(self, **patch):
        self.kube.patch("konsulclusters", self.name, patch)

    def wait_reason(self, reason):
        wait(lambda: any(each["reason"] == reason for each in
                         self.kube.get("konsulclusters", self.name)["status"]["conditions"]), reason)

    def konsulctl(self, pod, *arguments):
        done = pod.main[0].execute("env", f"KONSUL_HTTP_TOKEN={self.konsul.token}", "konsulctl", *arguments)
        self.assertEqual(done.returncode, 0, done.stderr)


class Servers(Base):
    def test_bad_configuration_does_not_reach_running_pods(self):
        self.create("typo")
        first = self.pods()
        self.change(spec={"servers": {"config": "x = ["}})
        self.wait_reason("ServerFailed")
        old = next(pod for pod in self.pods() if pod in first)
        old.kill()
        wait(lambda: old.main[0].restarts and old.main[0].ready, "the old server's restart", 60)

        # The rollout is blocked, but a reload picks up a renewed certificate.
        expiring = self.kube.secret("typo-server")["tls.crt"]
        self.kube.patch("secrets", "typo-server", {"data": {"tls.crt": None}})
        renewed = wait(lambda: {self.kube.secret("typo-server").get("tls.crt")} - {expiring, None}, "renewal")
        old.refresh()
        self.konsulctl(old, "reload")
        self.assertEqual({ssl.get_server_certificate((old.sandbox.ip, 8501))}, renewed)

    def test_operator_settings_take_precedence(self):
        konsul = self.create("order", config="""bootstrap_expect = 1
            bootstrap = true
            client_addr = "0.0.0.0"
            ports { http = 8080 }
            tls { https { verify_incoming = true } }
            node_meta { mine = "kept" }""")
        self.assertEqual(len(konsul.peers()), 3)
        self.assertEqual(konsul.request("GET", "/v1/agent/self")["Meta"]["mine"], "kept")
        for port in (8080, 8500):
            with self.assertRaises(ConnectionRefusedError):
                socket.create_connection((self.pods()[0].sandbox.ip, port))

    def test_budget_waits_for_a_replaced_server(self):
        k, konsul = self.kube, self.create("drain")

        def evict():
            return k.request("POST", k.path("pods", kube.NAMESPACE) + "/drain-server-1/eviction?dryRun=All", {
                "apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "drain-server-1"}})

        wait(evict, "an allowed eviction")
        old = self.pods()[0]
        with k.operator_stopped():  # The old ID stays in Raft.
            k.delete("persistentvolumeclaims", "data-drain-server-0")
            k.delete("pods", "drain-server-0")
            wait(lambda: [pod is not old and pod.main[0].ready for pod in self.pods()] == [True] * 3, "a pod")
            time.sleep(3)
            with self.assertRaisesRegex(kube.ApiError, "429"):
                evict()
        wait(evict, "an allowed eviction")
        self.assertEqual([peer["Voter"] for peer in konsul.peers()], [True] * 3)


class AgentsAndSecrets(Base):
    def edit_secret(self, key, value):
        self.kube.patch("secrets", f"{self.name}-secrets", {"stringData": {key: value}})

    def replace_agents(self):
        old = self.pods("agent")
        for pod in old:
            self.kube.delete("pods", pod.name)
        wait(lambda: [pod not in old and pod.main[0].ready for pod in self.pods("agent")] == [True] * 2,
             "new agents", 90)

    def test_agents_stay_available(self):
        k = self.kube
        self.create("dns", servers=1, agents=True)
        old = self.pods("agent")
        self.change(spec={"agents": {"config": "x = ["}})
        wait(lambda: any(pod.main[0].restarts for pod in self.pods("agent")), "a failing agent")
        self.assertLess(set(old), set(self.pods("agent")))

        def resolve():
            return k.run("dig", "+short", "-p", "8600", "@dns-agent.konsul.svc", "consul.service.consul")

        self.assertTrue(addresses := resolve())
        cached = [k.run("dig", "+short", "-p", "8600", "@" + pod.sandbox.ip, "consul.service.consul")
                  for pod in old]
        self.assertEqual(cached, [addresses] * 2)
        server = self.pods()[0].main[0].process
        server.send_signal(signal.SIGSTOP)
        self.addCleanup(server.send_signal, signal.SIGCONT)
        time.sleep(40)  # several probes
        self.assertEqual([pod.main[0].ready for pod in old], [True] * 2)
        self.assertEqual(wait(resolve, "DNS without servers", 30), addresses)

    def test_restore_from_another_cluster(self):
        k = self.kube
        source = self.create("source", servers=1)
        source.request("PUT", "/v1/kv/kept", b"yes")
        connection = http.client.HTTPSConnection("source.konsul.svc", 8501, context=source.context)
        connection.request("GET", "/v1/snapshot", headers={"X-Consul-Token": source.token})
        snapshot = connection.getresponse().read()
        konsul = self.create("copy", servers=1, agents=True)
        konsul.request("PUT", "/v1/snapshot", snapshot)
        token = k.secret("copy-secrets")["server-token"]
        wait(lambda: konsul.request("GET", "/v1/acl/token/self", token=token), "the servers' token", 60)
        self.replace_agents()
        k.wait_ready("konsulclusters", "copy")
        self.assertEqual(konsul.request("GET", "/v1/kv/kept?raw"), "yes")

    def test_rotation(self):
        k, konsul = self.kube, self.create("rotate", servers=1, agents=True)
        old, first = k.secret("rotate-secrets"), self.pods()
        self.edit_secret("token", old["token"] + "\n")
        self.wait_reason("SecretInvalid")
        self.assertNotIn("\\n", k.secret("rotate-server")["secrets.json"])

        token, server_token = str(uuid.uuid4()), str(uuid.uuid4())
        key = base64.b64encode(os.urandom(32)).decode()
        accessor = konsul.request("GET", "/v1/acl/token/self")["AccessorID"]
        self.konsulctl(first[0], "acl", "token", "create", "-policy-name=global-management",
                       f"-secret={token}")
        for name, value in {"gossip-key": key, "server-token": server_token, "token": token}.items():
            self.edit_secret(name, value)
        konsul.token = token
        wait(lambda: self.pods() not in ([], first), "the rollout")
        k.wait_ready("konsulclusters", "rotate")
        self.konsulctl(self.pods()[0], "acl", "token", "delete", f"-accessor-id={accessor}")
        self.konsulctl(self.pods()[0], "keyring", f"-remove={old['gossip-key']}")
        self.replace_agents()

        server = self.pods()[0]
        server.kill()  # A start creates the configured management token if it is missing.
        wait(lambda: server.main[0].restarts
             and konsul.request("GET", "/v1/acl/token/self", token=server_token), "the server's restart")
        for name in ("token", "server-token"):
            with self.assertRaisesRegex(kube.ApiError, "403"):
                konsul.request("GET", "/v1/acl/token/self", token=old[name])
        wait(lambda: konsul.request("GET", "/v1/operator/keyring")[0]["Keys"] == {key: 3}, "only the new key")


if __name__ == "__main__":
    kube.main()
