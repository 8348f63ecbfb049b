"""Login with a service account token, reviewed by a real kube-apiserver."""

import json
import pathlib
import shutil
import subprocess
import unittest

from harness import BIN, HttpError, Server, wait_until
from secure_clients import SecureClientTest
from secured import Client, read, run

ACCOUNTS = "/api/v1/namespaces/default/serviceaccounts"
RBAC = "/apis/rbac.authorization.k8s.io/v1"


@unittest.skipUnless(shutil.which("kube-apiserver") and shutil.which("etcd"), "needs kube-apiserver and etcd")
class Kubernetes(SecureClientTest):
    def background(self, program, *args):
        process = self.adopt(Server(program, self.host, f"{self.directory}/{program}", []))
        with open(process.log_path, "ab") as log:
            process.process = subprocess.Popen([program, *args], stdout=log, stderr=log)

    def start_kubernetes(self):
        self.host = f"{self.servers.subnet}.200"
        etcd, peer = f"http://{self.host}:12379", f"http://{self.host}:12380"
        key, tokens = f"{self.directory}/accounts.key", pathlib.Path(self.directory, "tokens")
        run("openssl", "genrsa", "-out", key, "2048")
        tokens.write_text("admin,admin,admin,system:masters\n")
        pair = self.ca.issue("client", self.host)
        self.background("etcd", f"--data-dir={self.directory}/etcd/data", "--unsafe-no-fsync",
                        f"--listen-client-urls={etcd}", f"--advertise-client-urls={etcd}",
                        f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}",
                        f"--initial-cluster=default={peer}")
        self.background("kube-apiserver", f"--etcd-servers={etcd}", f"--bind-address={self.host}",
                        f"--advertise-address={self.host}", "--secure-port=16443",
                        f"--tls-cert-file={pair.cert}", f"--tls-private-key-file={pair.key}",
                        f"--token-auth-file={tokens}", "--authorization-mode=RBAC",
                        "--service-account-issuer=https://test", f"--service-account-key-file={key}",
                        f"--service-account-signing-key-file={key}",
                        "--service-cluster-ip-range=10.96.0.0/16", "--endpoint-reconciler-type=none")
        self.kubernetes = Client(self.host, self.tls, port=16443)
        self.addCleanup(self.kubernetes.close)
        wait_until("the API server", lambda: self.kube("GET", "/api/v1/namespaces/default"), 120)

    def kube(self, method, target, body=None):
        reply = self.kubernetes.request(method, target, body and json.dumps(body), {
            "Authorization": "Bearer admin", "Content-Type": "application/json"})
        if reply.status >= 300:
            raise HttpError(f"{reply.status} {reply.body}")
        return reply.json()

    def account(self, name):
        """The token of a new service account."""
        self.kube("POST", ACCOUNTS, {"metadata": {"name": name}})
        return self.kube("POST", f"{ACCOUNTS}/{name}/token", {"spec": {}})["status"]["token"]

    def test_login_gives_the_service_identity(self):
        self.start_kubernetes()
        reviewer, web, unbound = self.account("konsul"), self.account("web"), self.account("unbound")
        self.kube("POST", f"{RBAC}/clusterroles", {"metadata": {"name": "konsul"}, "rules": [
            {"apiGroups": ["authentication.k8s.io"], "resources": ["tokenreviews"], "verbs": ["create"]},
            {"apiGroups": [""], "resources": ["serviceaccounts"], "verbs": ["get"]}]})
        self.kube("POST", f"{RBAC}/clusterrolebindings", {
            "metadata": {"name": "konsul"}, "roleRef": {"kind": "ClusterRole", "name": "konsul"},
            "subjects": [{"kind": "ServiceAccount", "name": "konsul", "namespace": "default"}]})
        self.admin.call("PUT", "/v1/acl/auth-method", {"Name": "k8s", "Type": "kubernetes", "Config": {
            "Host": f"https://{self.host}:16443", "CACert": read(self.ca.file),
            "ServiceAccountJWT": reviewer}})
        self.admin.call("PUT", "/v1/acl/binding-rule", {
            "AuthMethod": "k8s", "BindType": "service", "BindName": "${serviceaccount.name}",
            "Selector": "serviceaccount.namespace == default and serviceaccount.name != unbound"})
        agent = self.secure_agent()
        api = self.api(agent, self.tls)

        def login(bearer):
            return api.request("POST", "/v1/acl/login",
                               json.dumps({"AuthMethod": "k8s", "BearerToken": bearer}))

        # Kubernetes applies the role binding asynchronously.
        wait_until("a login", lambda: login(web).json())
        bearer, sink = pathlib.Path(self.directory, "bearer"), pathlib.Path(self.directory, "sink")
        bearer.write_text(web)
        run(f"{BIN}/konsulctl", "login", "-method=k8s", f"-bearer-token-file={bearer}",
            f"-token-sink-file={sink}", f"-http-addr=https://{agent.https_address}",
            f"-ca-file={self.ca.file}", f"-client-cert={self.cli.cert}", f"-client-key={self.cli.key}")
        own = self.api(agent, self.tls, read(sink).strip())
        own.call("PUT", "/v1/agent/service/register", {"Name": "web"})
        self.assertEqual(own.request("PUT", "/v1/agent/service/register", '{"Name":"db"}').status, 403)
        self.assertEqual(login(unbound).status, 403)
        self.kube("DELETE", f"{ACCOUNTS}/web")
        wait_until("the deleted account to be refused", lambda: login(web).status == 403)
        own.call("POST", "/v1/acl/logout")
        self.assertEqual(own.request("GET", "/v1/acl/token/self").status, 403)
        for node in (*self.servers, agent):
            for secret in (reviewer, web):
                self.assertNotIn(secret.split(".")[2], node.log())


if __name__ == "__main__":
    unittest.main()
