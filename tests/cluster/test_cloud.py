"""Servers find each other among the machines of a cloud, which Moto plays: `pip install moto[server]`."""

import http.server
import json
import os
import shutil
import subprocess
import threading
import unittest
import urllib.parse
import urllib.request

from harness import ClusterTest, fresh_subnet, wait_until

MOTO = shutil.which("moto_server")


class Metadata(http.server.BaseHTTPRequestHandler):
    """What a machine is told of itself, by whoever has asked for a token first."""

    def do_PUT(self):
        self.answer("a token" if self.headers["X-aws-ec2-metadata-token-ttl-seconds"] else None)

    def do_GET(self):
        role = {"AccessKeyId": "a", "SecretAccessKey": "b", "Token": "c"}
        known = {"placement/region": "eu-west-1", "iam/security-credentials/": "reader",
                 "iam/security-credentials/reader": json.dumps(role)}
        allowed = self.headers["X-aws-ec2-metadata-token"] == "a token"
        self.answer(known.get(self.path.removeprefix("/latest/meta-data/")) if allowed else None)

    def answer(self, text):
        self.send_response(404 if text is None else 200)
        self.end_headers()
        self.wfile.write((text or "").encode())

    def log_message(self, *_):
        pass


@unittest.skipUnless(MOTO, "there is no moto_server on PATH")
class Cloud(ClusterTest):
    def setUp(self):
        super().setUp()
        self.subnet = fresh_subnet()
        self.endpoint = f"http://{self.subnet}.250:5000"
        moto = subprocess.Popen([MOTO, "-H", f"{self.subnet}.250", "-p", "5000"],
                                stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(moto.wait)
        self.addCleanup(moto.terminate)
        wait_until("the cloud", lambda: self.ask("DescribeVpcs"))
        metadata = http.server.ThreadingHTTPServer((f"{self.subnet}.251", 0), Metadata)
        threading.Thread(target=metadata.serve_forever, daemon=True).start()
        self.addCleanup(metadata.server_close)
        self.addCleanup(metadata.shutdown)
        self.metadata = f"http://{self.subnet}.251:{metadata.server_port}"

    def ask(self, action, **parameters):
        """The cloud's answer, as XML. Moto looks at no signature, but for the region in it."""
        body = urllib.parse.urlencode({"Action": action, "Version": "2016-11-15", **parameters})
        scope = "a/20260101/eu-west-1/ec2/aws4_request"
        request = urllib.request.Request(self.endpoint, body.encode(), {
            "Authorization": f"AWS4-HMAC-SHA256 Credential={scope}, SignedHeaders=host, Signature=x"})
        with urllib.request.urlopen(request, timeout=10) as reply:
            return reply.read().decode()

    def test_servers_and_agents_find_the_servers_by_their_tag(self):
        def made(name, answer):
            return answer.split(f"<{name}>")[1].split("<")[0]

        network = made("vpcId", self.ask("CreateVpc", CidrBlock=f"{self.subnet}.0/24"))
        subnet = made("subnetId", self.ask("CreateSubnet", VpcId=network,
                                           CidrBlock=f"{self.subnet}.0/24"))
        cluster = self.cluster(3, start=False)
        for number, server in enumerate(cluster, 11):
            tag = {"TagSpecification.1.ResourceType": "instance",
                   "TagSpecification.1.Tag.1.Key": "role", "TagSpecification.1.Tag.1.Value": "a server"}
            host = f"{self.subnet}.{number}"
            self.ask("RunInstances", ImageId="ami-12c6146b", MinCount=1, MaxCount=1, SubnetId=subnet,
                     PrivateIpAddress=host, **tag)
            server.args = [a.replace(server.host, host) for a in server.args
                           if not a.startswith("-retry-join")]
            server.args.append('-retry-join=provider=aws tag_key=role tag_value="a server"')
            server.host = server.api.host = host
        environment = {name: value for name, value in os.environ.items() if "AWS_" not in name}
        environment |= {"AWS_ENDPOINT_URL": self.endpoint, "HOME": self.directory,
                        "AWS_EC2_METADATA_SERVICE_ENDPOINT": self.metadata}
        for server in cluster:
            server.start(env=environment)
        cluster.wait_for_leader()
        self.assertEqual(len(cluster[0].api.configuration()), 3)
        agent = self.agent(cluster, start=False)
        agent.args = [a for a in agent.args if not a.startswith("-retry-join")]
        agent.args.append("-retry-join=provider=aws region=eu-west-1 tag_key=role tag_value=nobody")
        agent.start(env=environment)
        wait_until("the log to say that no machine has it", lambda: "no machine fits" in agent.log())
        agent.kill()
        agent.args[-1] = cluster[0].args[-1]
        agent.start(env=environment)
        wait_until("the agent to have a server", lambda: agent.put("a", b"b"))
        # A pod's web identity, where the machine's role must not be used.
        agent.kill()
        environment |= {"AWS_EC2_METADATA_DISABLED": "true", "AWS_REGION": "eu-west-1"}
        shutil.rmtree(agent.data)
        agent.start(["-serf-lan-port=-1"], env=environment)
        wait_until("the log to name the variable", lambda: "AWS_EC2_METADATA_DISABLED" in agent.log())
        agent.kill()
        agent.start(["-serf-lan-port=-1"], env=environment | {
            "AWS_WEB_IDENTITY_TOKEN_FILE": __file__, "AWS_ROLE_ARN": "arn:aws:iam::123456789012:role/pod"})
        wait_until("the agent to have a server again", lambda: agent.put("a", b"c"))


if __name__ == "__main__":
    unittest.main()
