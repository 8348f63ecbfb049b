"""konsul-edge's broker: unmodified clients, crashes, back-pressure and limits."""

import os
import sys
import time
import unittest

from clients import PACKAGES
from harness import wait_until
from mqtt_support import PORT, MqttTest, Peer

# Each takes a host, a port and a version, and prints a message of each QoS that it sent to itself.
PAHO = """
import queue, sys, paho.mqtt.client as mqtt
client, seen = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2, protocol=int(sys.argv[3])), queue.Queue()
client.on_connect = lambda *_: seen.put(client.subscribe("paho", 2))
client.on_message = lambda _, __, message: seen.put(f"{message.qos} {message.payload.decode()}")
client.connect(sys.argv[1], int(sys.argv[2]))
client.loop_start()
seen.get()
for qos in range(3):
    client.publish("paho", "x", qos).wait_for_publish()
    print(seen.get())
"""
NPM = """
const [host, port, version] = process.argv.slice(1);
const options = {protocolVersion: +version, autoAssignTopicAlias: true, properties: {topicAliasMaximum: 4}};
const client = require("mqtt").connect(`mqtt://${host}:${port}`, options);
client.on("connect", () => client.subscribe("npm", {qos: 2}, () => client.publish("npm", "x")));
client.on("message", (topic, payload, {qos}) => {
  console.log(`${qos} ${payload}`);
  qos < 2 ? client.publish(topic, "x", {qos: qos + 1}) : client.end();
});
"""
MOSQUITTO = """
to="-h $0 -p $1 -V ${2/4/311} -t mosquitto"
for qos in 0 1 2; do
  mosquitto_pub $to -q $qos -r -m x
  mosquitto_sub $to -q 2 -C 1 -F '%q %p'
  mosquitto_pub $to -q 1 -r -n
done
"""
FILTERS = " ".join(map(str, range(1000)))
# The packets within a limit, one beyond it, and the response to that in 3.1.1 and in 5.
LIMITS = {
    "packet": ([f"publish t x*{2**20 - 8}"], f"publish t x*{2**20 - 6}", "closed", "disconnect reason=95"),
    "announced packet": (["publish /*65535 x"], "raw 30ffffff7f", "closed", "disconnect reason=95"),
    "filter": (["subscribe x*1024"], "subscribe x*1025", "suback 80", "suback 8f"),
    "subscriptions": ([f"subscribe {FILTERS}"] * 2, "subscribe t", "suback 80", "suback 97"),
    "retained": (
        ["publish a x*900000 retain"] * 2,
        "publish b x*200000 retain qos=1",
        "closed",
        "puback 1 reason=97",
    ),
    "unreleased": (
        [f"publish t x qos=2 id={n}" for n in range(2, 1026)],
        "publish t x qos=2",
        "pubrec 1",
        "disconnect reason=93",
    ),
}


class EdgeBroker(MqttTest):
    def test_clients(self):
        home = os.path.join(PACKAGES, "npm-mqtt")
        os.makedirs(home, exist_ok=True)
        install = ["npm", "install", "--no-audit", "--ignore-scripts", "--prefix", home, "mqtt@5.18.1"]
        self.fetch(f"{home}/node_modules/mqtt/package.json", install)
        edge = self.edge()
        for command in ([sys.executable, "-c", PAHO], ["node", "-e", NPM], ["bash", "-ec", MOSQUITTO]):
            for version in "45":
                with self.subTest(command[0], version=version):
                    result = self.client([*command, edge.host, str(PORT), version], timeout=60, cwd=home)
                    self.assertEqual(result, (0, "0 x\n1 x\n2 x\n"))

    def test_acknowledged_messages_survive_kill(self):
        for qos in (1, 2):
            edge = self.edge()
            self.connect(edge, "s keep", "subscribe t qos=2").exchange("disconnect")
            sent = self.publish(edge, range(500), qos)
            edge.kill()
            subscriber = self.connect(edge.start(), "s keep")
            self.assertEqual(subscriber.payloads(500), sent)
            self.assertNotIn("publish", str(subscriber.exchange()))
            self.assertEqual(edge.status()["QueuedBytes"], 0)

    def test_reconnects_do_not_use_up_the_window(self):  # mosquitto#898, #2362
        edge = self.edge()
        self.connect(edge, "s keep manual window=2", "subscribe t qos=2")
        sent = self.publish(edge, range(50), 2)
        for _ in range(30):
            self.assertEqual(self.connect(edge, "s keep manual window=2").payloads(2), sent[:2])
        self.assertEqual(self.connect(edge, "s keep window=2").payloads(50), sent)

    def test_slow_subscribers_delay_nobody(self):
        edge = self.edge("-queue-mb=8")
        _, _, fast = (self.connect(edge, f"s{n}", f"subscribe t qos={qos}") for n, qos in enumerate("011"))
        publisher = self.connect(edge, "p")
        for _ in range(600):
            begin = time.monotonic()
            self.assertEqual(publisher.send("publish t x*50000 qos=1").read(), "puback 1")
            self.assertEqual(len(fast.payloads(1)), 1)
            self.assert_faster(time.monotonic() - begin, 0.25)
        sessions = edge.api.request("GET", "/v1/edge/sessions").json()
        self.assertEqual([each["ID"][-2:] for each in sessions], ["/p", "s0", "s2"])
        self.assertGreater(edge.api.metrics()["konsul_edge_dropped_messages_total"], 0)
        self.assertEqual(edge.stop(), 0)

    def test_long_subscribe_delays_nobody(self):
        edge = self.edge()
        self.connect(edge, "p", *(f"publish t/{n} x retain" for n in range(20000)))
        costly = "subscribe" + " +/u" * 100000
        first = self.connect(edge, "s").send(costly)
        wait_until("a scan", lambda: edge.api.request("GET", "/v1/edge/sessions").json()[1]["Subscriptions"])
        self.connect(edge, "s").send(costly)
        self.assertEqual(first.read(), "disconnect reason=8e")
        self.assertEqual(edge.stop(), 0)

    def test_back_pressure_and_its_release(self):
        for release in ("s keep", "s"):  # by draining the session, and by ending it
            edge = self.edge("-queue-mb=4")
            self.connect(edge, "s keep", "subscribe t qos=1").exchange("disconnect")
            publisher = self.connect(edge, "p")
            messages = [f"publish t {n}*50000 qos=1 id={n}" for n in range(10, 35)]
            self.assertEqual(len(publisher.exchange(*messages[:22])), 21)
            publisher.send(*messages[22:])  # so many that the broker stops reading
            other = self.connect(edge, "o keep", "subscribe u qos=1")
            self.assertEqual(other.send("publish u x qos=1").payloads(1), ["x"])
            subscriber = self.connect(edge, release)
            if "keep" in release:
                self.assertEqual([int(each[:2]) for each in subscriber.payloads(25)], list(range(10, 35)))
            for n in range(31, 35):
                self.assertRegex(publisher.read(), f"^puback {n}( reason=10)?$")

    def test_limits(self):
        edge = self.edge("-queue-mb=4")
        bystander = self.connect(edge, "b")
        for name, (within, beyond, *responses) in LIMITS.items():
            for version, response in enumerate(responses, 4):
                with self.subTest(name, version=version):
                    peer = self.connect(edge, "a manual", version=version)
                    self.assertNotRegex(str(peer.exchange(*within)), "closed|reason|suback[ 0]*[89]")
                    self.assertEqual(peer.send(beyond).read(), response)
        large = Peer(self.enterContext(edge.dial()), 5).send("connect a login=x*65535:x*65535")
        self.assertEqual(large.read(), "connack reason=95")
        self.assertEqual(bystander.exchange(), [])


if __name__ == "__main__":
    unittest.main()
