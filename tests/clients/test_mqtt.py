"""The packets of mqtt_scripts.txt get the same responses from konsul-edge and from Mosquitto."""

import re
import socket
import time
import tomllib
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from clients import HERE
from mqtt_support import MqttTest, Peer


def scripts():
    text = Path(HERE, "mqtt_scripts.txt").read_text(encoding="utf-8").replace("\n  ", " ")
    for name, versions, steps in re.findall(r"^([\w.-]+)/?(\d?): (.*)", text, re.M):
        for version in versions or "45":
            yield name, int(version), steps.split("; ")


def normal(line):
    """Without the broker's own limits, and what depends on chance or time."""
    line = re.sub(r" (window|aliases|size|alive)=\d+|(?<=assigned)=\S+", "", line)
    return re.sub(r"expiry=9\d\d", "expiry=reduced", line)


class Scripts(MqttTest):
    def play(self, broker, version, steps):
        """{step number and connection: the packets that it received}"""
        peers, transcript = {}, {}
        for number, step in enumerate(steps, 1):
            name, _, line = step.partition(" ")
            first = []
            if name == "sleep":
                time.sleep(int(line))
            elif name == "restart":
                broker.stop() if broker.name == "mosquitto" else broker.kill()
                broker.start()
                peers.clear()
            elif line == "drop":
                peers[name].socket.shutdown(socket.SHUT_WR)
            elif line == "wait":
                first = [peers[name].read()]
            elif line.startswith("connect") or name == "z":
                peers[name] = Peer(self.enterContext(broker.dial()), version, "manual" in line)
                first = [peers[name].send(line).read()]
            else:
                peers[name] = (peers.get(name) or self.connect(broker, name, version=version)).send(line)
            for each in sorted(peers, key=name.__ne__):
                seen = first if each == name else []
                seen += [] if "closed" in seen else peers[each].exchange()
                if seen:
                    transcript[f"{number}{each}"] = ", ".join(map(normal, seen))
                if "closed" in seen:
                    peers.pop(each).socket.close()
        self.assertTrue(broker.alive(), broker.log())
        broker.kill()
        return transcript

    def play_both(self, script):
        mosquitto = self.mosquitto("persistence true", "persistence_location {directory}/")
        return [self.play(broker, *script[1:]) for broker in (self.edge(), mosquitto.start())]

    def test_scripts(self):
        accepted = tomllib.loads(Path(HERE, "mqtt_accepted.toml").read_text(encoding="utf-8"))["difference"]
        with ThreadPoolExecutor(6) as pool:
            runs = [(script, pool.submit(self.play_both, script)) for script in scripts()]
        for (name, version, _), run in runs:
            with self.subTest(f"{name}/{version}"):
                ours, expected = run.result()
                for difference in accepted:
                    for places, packets in difference.items():
                        for script, at in re.findall(r"([^ ,]+) ([^,]+)", places):
                            if script in (name, f"{name}/{version}"):
                                expected |= dict.fromkeys(at.split(), packets)
                self.assertEqual(ours, {place: packets for place, packets in expected.items() if packets})


if __name__ == "__main__":
    unittest.main()
