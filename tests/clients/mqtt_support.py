"""Brokers for the MQTT tests, and a client that shares no code with them.

A packet is written as its name, its values and its options: `publish TOPIC PAYLOAD qos=1 retain`.
`-` is an empty value, and `x*100` repeats a text.
"""

import contextlib
import getpass
import re
import shutil
import socket
import subprocess
from pathlib import Path

from clients import ClientTest
from harness import BIN, DEADLINE, Api, Server, fresh_subnet, wait_until

PORT, HTTP_PORT = 11883, 18500
TYPES = re.findall(
    r"\w+",
    """reserved connect connack publish puback pubrec pubrel pubcomp subscribe suback
    unsubscribe unsuback pingreq pingresp disconnect""",
)
# MQTT 5, section 2.2.2.2: the ID, and a size in bytes or another form.
PROPERTIES = {
    "utf8": (1, 1), "expiry": (2, 4), "content": (3, "text"), "response": (8, "text"),
    "correlation": (9, "text"), "sid": (11, "varint"), "session": (17, 4), "assigned": (18, "text"),
    "alive": (19, 2), "auth": (21, "text"), "delay": (24, 4), "window": (33, 2), "aliases": (34, 2),
    "alias": (35, 2), "user": (38, "pair"), "size": (39, 4),
}  # fmt: skip
OF_WILL = {"delay", "expiry", "content", "user"}


def varint(value):
    return bytes([value]) if value < 128 else bytes([value & 127 | 128]) + varint(value >> 7)


def plain(word):
    text, _, count = word.removeprefix("-").partition("*")
    return text.encode() * int(count or 1)


def field(value, form):
    if form == "pair":
        return b"".join(field(each, "text") for each in value.split(":"))
    if form == "text":
        return field(len(plain(value)), 2) + plain(value)
    return varint(int(value)) if form == "varint" else int(value).to_bytes(form, "big")


def encode(line, version):
    kind, *words = line.split()
    if kind == "raw":
        return bytes.fromhex("".join(words).replace("VV", f"0{version}").replace("PP", "00" * (version - 4)))
    if kind == "framed":  # as raw, without the length
        data = encode(line.replace("framed", "raw"), version)
        return data[:1] + varint(len(data) - 1) + data[1:]
    pairs = [word.split("=") for word in words if "=" in word]
    values = [word for word in words if "=" not in word]
    if "keep" in values and "session" not in dict(pairs):
        pairs.append(("session", 600))
    option = dict(pairs).get
    qos, retain = int(option("qos", 0)), "retain" in values
    flags, body = 2 * (kind in ("pubrel", "subscribe", "unsubscribe")), b""

    def properties(names=PROPERTIES):
        data = b"".join(varint(PROPERTIES[k][0]) + field(v, PROPERTIES[k][1]) for k, v in pairs if k in names)
        return varint(len(data)) + data if version == 5 else b""

    if kind == "connect":
        will, login = option("will"), option("login")
        bits = 2 * ("keep" not in values) | 4 * bool(will) | qos << 3 | retain << 5 | 192 * bool(login)
        body = b"\0\4MQTT" + bytes([version, bits]) + field(option("keepalive", 600), 2)
        body += properties(PROPERTIES.keys() - OF_WILL) + field(values[0], "text")
        body += properties(OF_WILL) + field(will, "pair") if will else b""
        body += field(login, "pair") if login else b""
    elif kind == "publish":
        flags = 8 * ("dup" in values) | qos << 1 | retain
        body = (
            field(values[0], "text") + field(option("id", 1), 2) * bool(qos) + properties() + plain(values[1])
        )
    elif kind in ("subscribe", "unsubscribe"):
        options = bytes([qos | int(option("options", 0))]) * (kind == "subscribe")
        body = b"\0\1" + properties() + b"".join(field(each, "text") + options for each in values)
    else:
        body = b"".join(field(each, 2) for each in values)
        body += bytes.fromhex(option("reason", "00")) + properties() if pairs else b""
    return bytes([TYPES.index(kind) << 4 | flags]) + varint(len(body)) + body


def take(data, form):
    """Removes a field from the start of a bytearray."""
    if form == "pair":
        return take(data, "text") + ":" + take(data, "text")
    if form == "varint":
        return byte if (byte := data.pop(0)) < 128 else byte - 128 + 128 * take(data, form)
    size = take(data, 2) if form == "text" else form
    value, data[:size] = data[:size], b""
    return value.decode() if form == "text" else int.from_bytes(value, "big")


def decode(first, body, version):
    kind, qos, words, properties = TYPES[first >> 4], first >> 1 & 3, [], []
    if kind == "connect":
        return kind
    if kind == "publish":
        words = [take(body, "text") or "-"] + ([f"qos={qos}", f"id={take(body, 2)}"] if qos else [])
        words += ["retain"] * (first & 1) + ["dup"] * (first >> 3 & 1)
    elif kind.endswith("suback"):
        assert take(body, 2) == 1
    else:
        words = ["present"] * take(body, 1) if kind == "connack" else []
        words += [str(take(body, 2))] if kind.startswith("pub") else []
        words += [f"reason={reason:02x}"] if (reason := take(body, 1)) else []
    size = take(body, "varint") if version == 5 and body else 0
    block, rest = body[:size], body[size:]
    while block:
        name = {number: name for name, (number, _) in PROPERTIES.items()}[take(block, 1)]
        properties.append((name, take(block, PROPERTIES[name][1])))
    if kind == "publish":
        words.insert(1, rest.decode() or "-")
    elif rest:
        words.append(rest.hex(" "))
    return " ".join([kind, *words, *(f"{k}={v}" for k, v in sorted(properties, key=lambda each: each[0]))])


class Peer:
    """One connection. Unless it is `manual`, it continues each QoS flow as it reads."""

    def __init__(self, connection, version, manual=False):
        self.socket, self.version, self.manual = connection, version, manual
        connection.settimeout(DEADLINE)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def send(self, *lines):
        with contextlib.suppress(ConnectionError):
            self.socket.sendall(b"".join(encode(line, self.version) for line in lines))
        return self

    def _take(self, size):
        data = bytearray()
        while len(data) < size:
            self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_QUICKACK, 1)
            if not (chunk := self.socket.recv(size - len(data))):
                raise ConnectionError
            data += chunk
        return data

    def read(self):
        try:
            head = self._take(2)
            while head[-1] > 127:
                head += self._take(1)
            line = decode(head.pop(0), self._take(take(head, "varint")), self.version)
        except ConnectionError:
            return "closed"
        flow = re.search(r"(qos=.|^pubre.) (?:id=)?(\d+)\b(?! reason)", line)
        if flow and not self.manual:
            responses = {"qos=1": "puback", "qos=2": "pubrec", "pubrec": "pubrel", "pubrel": "pubcomp"}
            self.send(f"{responses[flow[1]]} {flow[2]}")
        return line

    def exchange(self, *lines):
        """Sends packets, and returns what arrives until two pings in a row find nothing."""
        self.send(*lines)
        seen = []
        while seen[-2:] != ["pingresp"] * 2 and seen[-1:] != ["closed"]:
            if seen[-1:] in ([], ["pingresp"]):
                self.send("pingreq")
            seen.append(self.read())
        return [line for line in seen if line != "pingresp"]

    def payloads(self, count):
        found = []
        while len(found) < count and (line := self.read()) != "closed":
            found += line.split()[2:3] if line.startswith("publish") else []
        return found


class Broker(Server):
    def __init__(self, name, directory):
        host = fresh_subnet() + ".1"
        super().__init__(name, host, f"{directory}/{host}", [])
        self.api = Api(host, HTTP_PORT)

    def start(self, *extra):
        with open(self.log_path, "ab") as log:
            self.process = subprocess.Popen([*self.args, *extra], stdout=log, stderr=log)
        wait_until("the broker", lambda: not self.alive() or not self.dial().close())
        assert self.alive(), self.log()
        return self

    def dial(self):
        return socket.create_connection((self.host, PORT))

    def status(self):
        return self.api.request("GET", "/v1/edge/status").json()


class MqttTest(ClientTest):
    def edge(self, *flags):
        edge = self.adopt(Broker("konsul-edge", self.directory))
        edge.args = [f"{BIN}/konsul-edge", "-dev", f"-data-dir={edge.data}", "-dns-addr=", *flags]
        edge.args += [f"-mqtt-addr={edge.host}:{PORT}", f"-http-addr={edge.host}:{HTTP_PORT}"]
        return edge.start()

    def mosquitto(self, *settings):
        """Not started yet. A setting may contain {host} and {directory}."""
        broker = self.adopt(Broker("mosquitto", self.directory))
        lines = [f"user {getpass.getuser()}", f"listener {PORT} {{host}}", "allow_anonymous true", *settings]
        file = Path(broker.directory, "mosquitto.conf")
        file.write_text("\n".join(lines).format_map(vars(broker)) + "\n")
        broker.args = [shutil.which("mosquitto") or "/usr/sbin/mosquitto", "-c", file]
        return broker

    def connect(self, broker, words, *lines, version=5):
        """A client that has completed `lines`."""
        peer = Peer(self.enterContext(broker.dial()), version, "manual" in words)
        self.assertRegex(peer.send(f"connect {words}").read(), "^connack(?! reason)")
        if lines:
            self.assertNotIn("closed", peer.exchange(*lines))
        return peer

    def publish(self, broker, numbers, qos=1):
        """Returns the payloads, once all are acknowledged."""
        seen = self.connect(broker, "-").exchange(*(f"publish t {n} qos={qos} id={n + 1}" for n in numbers))
        self.assertEqual(len(seen), qos * len(numbers))
        return [str(n) for n in numbers]
