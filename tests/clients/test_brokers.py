"""Native checks, `discover` and `export-changes` against Kafka, OpenSearch, RabbitMQ and NATS."""

import json
import os
import pathlib
import socket
import unittest

from clients import HERE
from databases import PASSWORD, STARTUP, TOOLS, DatabaseTest, Program
from harness import BIN, Api, quietly, wait_until


class Brokers(DatabaseTest):
    def java(self, name, *arguments):
        if not (TOOLS / name).exists():
            self.skipTest(f"{name} is not installed")
        return "java", "-Xmx384m", "-XX:TieredStopAtLevel=1", "-cp", f"{TOOLS}/{name}/*", *arguments

    def kafka(self, number):
        """Both of the two nodes are brokers and controllers."""
        host, module = self.hosts[number], "org.apache.kafka.common.security"
        settings = self.file(f"{host}.properties", "\n".join([
            "process.roles=broker,controller", f"node.id={number}",
            f"controller.quorum.voters=0@{self.hosts[0]}:9093,1@{self.hosts[1]}:9093",
            f"listeners=PLAINTEXT://{host}:9092,CONTROLLER://{host}:9093,SASL_PLAINTEXT://{host}:9094",
            "controller.listener.names=CONTROLLER", f"log.dirs={self.home(host)}",
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,"
            "SASL_PLAINTEXT:SASL_PLAINTEXT",
            "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512",
            f"listener.name.sasl_plaintext.plain.sasl.jaas.config={module}.plain.PlainLoginModule required "
            'user_konsul="s3cret";',
            f"listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config={module}.scram.ScramLoginModule "
            "required;"]))
        self.run_ok(*self.java("kafka", "kafka.tools.StorageTool", "format", "-t", "A" * 21 + "w", "-c",
                               settings, "--add-scram", "SCRAM-SHA-512=[name=konsul,password=s3cret]"))
        return Program(self, *self.java("kafka", "kafka.Kafka", settings))

    def test_kafka(self):
        self.password, self.wrong = self.file("password", "s3cret"), self.file("wrong", "wrong")
        host, brokers = self.hosts[0], [self.kafka(0), self.kafka(1)]
        wait_until("Kafka", lambda: all("Kafka Server started" in each.log() for each in brokers), STARTUP)
        check = {"Kafka": f"{host}:9094", "Username": "konsul", "PasswordFile": self.password}
        self.a_thousand_probes(check, brokers[0], "WARN|ERROR")
        self.a_thousand_probes({"Kafka": f"{host}:9094"}, brokers[0], "WARN|ERROR|Exception|Failed auth")
        self.refuses_wrong_password(check, "Authentication failed")
        self.discover(f"kafka://{host}:9094", "-username=konsul", f"-password-file={self.password}",
                      "-sasl-mechanism=SCRAM-SHA-512", members=self.hosts[:2])

    def opensearch(self, host):
        Program(self, *self.java(
            "opensearch", f"{HERE}/java/Search.java", f"path.home={self.home(host)}", f"node.name={host}",
            f"cluster.initial_cluster_manager_nodes={self.hosts[0]}", f"discovery.seed_hosts={self.hosts[0]}",
            f"network.host={host}", "http.type=netty4", "transport.type=netty4",
            "cluster.routing.allocation.disk.threshold_enabled=false")).listening(host, 9200)

    def test_opensearch(self):
        host = self.hosts[0]
        self.opensearch(host)
        self.discover(f"elasticsearch://{host}", members=[host])
        api = Api(host, 9200)
        self.addCleanup(api.close)
        # A replica shard has no second node.
        self.assertEqual(api.request("PUT", "/index").status, 200)
        self.expect(self.client, next(iter(self.instances(self.client))), "warning", "yellow")
        self.opensearch(self.hosts[1])
        self.discover(f"elasticsearch://{host}", members=self.hosts[:2])
        for name in self.instances(self.client):
            self.expect(self.client, name, "passing", "green")

    def test_rabbitmq(self):
        host, home = self.hosts[0], self.home("rabbit")
        program = pathlib.Path(self.need("upstream-rabbitmq-server")).readlink()
        (home / "plugins").write_text("[rabbitmq_management].")
        (home / "rabbitmq.conf").write_text(
            f"listeners.tcp.1 = {host}:5672\nmanagement.tcp.ip = {host}\ndefault_user = konsul\n"
            f"default_pass = s3cret\ndistribution.listener.interface = {host}\n")
        self.password = self.file("password", "s3cret")
        environment = {
            "PATH": f"{program.parent}:{os.environ['PATH']}", "HOME": str(home), "LC_ALL": "C.UTF-8",
            "ERL_EPMD_PORT": "14369", "RABBITMQ_NODENAME": f"rabbit@{host}", "RABBITMQ_USE_LONGNAME": "true",
            "RABBITMQ_MNESIA_BASE": str(home), "RABBITMQ_LOGS": "-", "RABBITMQ_LOG_BASE": str(home),
            "RABBITMQ_CONFIG_FILE": f"{home}/rabbitmq.conf",
            "RABBITMQ_ENABLED_PLUGINS_FILE": f"{home}/plugins"}
        # Otherwise the broker starts one as a daemon.
        Program(self, "epmd", "-address", host, env=environment).listening(host, 14369)
        broker = Program(self, program, env=environment).listening(host, 15672)
        wait_until("RabbitMQ", lambda: "startup complete" in broker.log(), STARTUP)
        check = {"RabbitMQ": host, "Username": "konsul", "PasswordFile": self.password}
        self.refuses_wrong_password(check, "401")
        self.discover(f"rabbitmq://{host}", "-username=konsul", f"-password-file={self.password}",
                      "-port=5672", members=[host])
        # A broker with an alarm blocks publishers (rabbitmq-management issue 270).
        self.run_ok("rabbitmqctl", "set_vm_memory_high_watermark", "0.000001", env=environment)
        self.expect(self.client, next(iter(self.instances(self.client))), "critical", "alarm")

    def nats(self, host, *flags):
        return Program(self, self.need("nats-server"), "-a", host, "-m", "8222", *flags).listening(host, 8222)

    def test_nats(self):
        host = self.hosts[0]
        server = self.nats(host, "--user", "konsul", "--pass", PASSWORD, "-js", "-sd", self.home("nats"),
                           "-c", self.file("nats.conf", "max_payload: 10000"))
        self.discover(f"nats://{host}", "-port=4222", members=[host])
        self.server.put("a", "1")
        exporter = Program(self, f"{BIN}/konsulctl", "export-changes", "-cursor=cursor", "-table=kv",
                           f"-secret-file={self.password}", f"-http-addr={self.server.http_address()}",
                           f"nats://konsul@{host}/changes")
        wait_until("an error", lambda: "no JetStream stream" in exporter.log())
        stream = json.dumps({"name": "s", "subjects": ["changes"]})
        login = json.dumps({"user": "konsul", "pass": PASSWORD})
        connection = self.enterContext(socket.create_connection((host, 4222)))
        connection.sendall(
            f"CONNECT {login}\r\nPUB $JS.API.STREAM.CREATE.s reply {len(stream)}\r\n{stream}\r\n".encode())
        self.server.put("b", "too large" * 2000)
        monitor = Api(host, 8222)
        self.addCleanup(monitor.close)
        wait_until("both events", lambda: quietly(monitor.request("GET", "/jsz").json)["messages"] == 2)
        server.kill()
        self.expect(self.client, next(iter(self.instances(self.client))), "critical", "refused")


if __name__ == "__main__":
    unittest.main()
