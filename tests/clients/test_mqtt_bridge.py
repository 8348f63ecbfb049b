"""konsul-edge's bridge, to Mosquitto and to a scripted broker. Comments name faults of other bridges."""

import socket
import unittest
from pathlib import Path

from mqtt_support import DEADLINE, PORT, MqttTest, Peer, fresh_subnet, wait_until

NEW_SESSION, OLD_SESSION = "framed 20 0000", "framed 20 0100"


class ToMosquitto(MqttTest):
    def test_outage_and_crash(self):  # mosquitto#2666, #2634, #3275
        upstream = self.mosquitto("persistence true", "persistence_location {directory}/").start()
        self.connect(upstream, "s keep", "subscribe shop/t qos=2").exchange("disconnect")
        edge = self.edge(f"-bridge=mqtt://{upstream.host}:{PORT}", "-bridge-topic=t", "-bridge-prefix=shop/")
        wait_until("the bridge", lambda: edge.status()["BridgeConnected"])
        sent = self.publish(edge, range(300), 2)
        upstream.stop()
        sent += self.publish(edge, range(300, 600), 2)
        edge.kill()
        self.assertFalse(edge.start().status()["BridgeConnected"])
        upstream.start()
        wait_until("an empty queue", lambda: edge.status()["QueuedBytes"] == 0)
        self.assertEqual(self.connect(upstream, "s keep").payloads(600), sent)

    def test_tls_and_password(self):
        host, home = fresh_subnet() + ".1", self.directory
        for command in (
            f"openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=upstream -addext subjectAltName=IP:{host} "
            "-keyout key -out cert",
            "mosquitto_passwd -c -b users shop right",
        ):
            self.assertEqual(self.client(command.split(), cwd=home)[0], 0)
        files = f"certfile {home}/cert", f"keyfile {home}/key", f"password_file {home}/users"
        subscriber = self.connect(
            self.mosquitto(f"listener {PORT} {host}", *files).start(), "s", "subscribe t"
        )
        password, ca = Path(home, "password"), f"-bridge-ca-file={home}/cert"
        password.write_text("wrong\n")
        login = "-bridge-user=shop", f"-bridge-password-file={password}"
        edge = self.edge(f"-bridge=mqtts://{host}:{PORT}", "-bridge-topic=t", *login)
        sent = self.publish(edge, range(3), 0) + self.publish(edge, range(3, 6))
        wait_until("an untrusted certificate", lambda: "certificate" in edge.status()["Error"])
        edge.kill()
        edge.start(ca)
        wait_until("a refused login", lambda: "not authorized" in edge.status()["Error"])
        edge.kill()
        password.write_text("right\n")
        edge.start(ca)
        self.assertEqual(subscriber.payloads(6), sent)


class ToScriptedBroker(MqttTest):
    def setUp(self):
        super().setUp()
        host = fresh_subnet() + ".1"
        self.listener = self.enterContext(socket.create_server((host, PORT)))
        self.listener.settimeout(DEADLINE)
        self.node = self.edge(
            f"-bridge=mqtt://{host}:{PORT}", "-bridge-topic=t", "-bridge-inflight=2", "-queue-mb=4"
        )

    def accept(self, *lines, manual=True):
        link = Peer(self.enterContext(self.listener.accept()[0]), 4, manual)
        self.assertEqual(link.read(), "connect")
        return link.send(*lines)

    def test_resends_within_its_window_also_to_a_new_session(self):  # mosquitto#3002, #3275
        self.publish(self.node, range(3), 2)
        for lines, expected in (
            ([NEW_SESSION, "pubrec 1"], ["publish t 0 qos=2 id=1", "publish t 1 qos=2 id=2", "pubrel 1"]),
            (
                [OLD_SESSION, "pubrec 9"],
                ["pubrel 1", "publish t 1 qos=2 id=2 dup", "pubrel 9"],
            ),  # mosquitto#57
            ([NEW_SESSION], ["publish t 0 qos=2 id=1 dup", "publish t 1 qos=2 id=2 dup"]),
        ):
            link = self.accept(*lines)
            self.assertEqual([link.read() for _ in expected], expected)
            link.socket.close()

    def test_lower_qos_and_new_id_apply_to_messages_in_flight(self):  # mosquitto#2224
        self.publish(self.node, [0], 2)
        self.assertEqual(self.accept(NEW_SESSION).read(), "publish t 0 qos=2 id=1")
        self.node.kill()
        self.node.start("-bridge-qos=1", "-bridge-client-id=other")
        self.assertEqual(self.accept(NEW_SESSION, manual=False).read(), "publish t 0 qos=1 id=1 dup")
        wait_until("an empty queue", lambda: self.node.status()["QueuedBytes"] == 0)

    def test_a_discarded_message_releases_its_packet_id(self):
        self.publish(self.node, [0], 2)
        self.assertEqual(self.accept(NEW_SESSION).read(), "publish t 0 qos=2 id=1")
        self.assertEqual(self.node.api.request("DELETE", "/v1/edge/session/$bridge").status, 200)
        self.assertEqual(self.accept(NEW_SESSION).read(), "pubrel 1")

    def test_ignores_subscriptions_of_an_earlier_client(self):
        link = self.accept(OLD_SESSION, "publish command x qos=1", "pubrel 2", manual=False)
        sent = self.publish(self.node, range(5))
        self.assertEqual(link.payloads(5), sent)

    def test_full_queue_drains(self):  # mosquitto#1729, #2256, thin-edge.io#3083
        messages = [f"publish t {n}*50000 qos=1 id={n}" for n in range(10, 32)]
        self.assertEqual(len(self.connect(self.node, "p").exchange(*messages)), 21)
        received = self.accept(NEW_SESSION, manual=False).payloads(22)
        self.assertEqual([int(each[:2]) for each in received], list(range(10, 32)))

    def test_reconnects_without_an_acknowledgement(self):  # mosquitto#2176; takes 90 s
        sent = self.publish(self.node, [0])
        link = self.accept(NEW_SESSION)
        self.assertEqual(link.payloads(1), sent)
        link.socket.settimeout(90 + DEADLINE)
        self.assertIn("closed", (link.send("pingresp").read() for _ in range(4)))
        self.assertEqual(self.accept(OLD_SESSION).payloads(1), sent)


if __name__ == "__main__":
    unittest.main()
