"""The pod network and cluster DNS of a test, inside its private network namespace.

There is no kube-proxy: a Service's name resolves to its ready endpoints.
"""

import contextlib
import itertools
import socket
import struct
import subprocess
import threading

HOST = "10.64.0.1"
DOMAIN = "cluster.local"
_numbers = itertools.count(2)


def sh(script):
    subprocess.run(["sh", "-ec", script], check=True)


def create_bridge():
    # Without a fixed MAC address, a bridge takes the lowest of its ports, and pods' ARP caches go stale.
    sh("ip link set lo up; ip link add name pods address 02:00:00:00:00:01 type bridge; "
       f"ip addr add {HOST}/16 dev pods; ip link set pods up")


class Sandbox:
    """A pod's network namespace. Addresses are not reused."""

    def __init__(self):
        self.number = next(_numbers)
        self.ip = f"10.64.{self.number // 256}.{self.number % 256}"
        self.holder = subprocess.Popen(["unshare", "-n", "sh", "-c", "echo; exec cat"],
                                       stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.holder.stdout.readline()
        self.enter = ["nsenter", "-n", "-t", str(self.holder.pid)]
        link = f"pod{self.number}"
        sh(f"ip link add name {link} type veth peer name eth0 netns {self.holder.pid}; "
           f"ip link set {link} master pods up; {' '.join(self.enter)} sh -ec "
           f"'ip link set lo up; ip addr add {self.ip}/16 dev eth0; ip link set eth0 up'")

    def close(self):
        sh(f"ip link delete pod{self.number}")
        self.holder.communicate()


def serve_dns(endpoint_slices):
    """Answers A queries for Services and their pods from endpoint_slices()."""
    server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    server.bind((HOST, 53))

    def resolve(name):
        for each in endpoint_slices():
            meta = each["metadata"]
            service = f"{meta['labels'].get('kubernetes.io/service-name')}.{meta['namespace']}.svc.{DOMAIN}"
            for endpoint in each.get("endpoints") or []:
                names = (service, f"{endpoint.get('hostname')}.{service}")
                if name in names and endpoint.get("conditions", {}).get("ready", True):
                    yield endpoint["addresses"][0]

    def serve():
        while True:
            query, client = server.recvfrom(4096)
            labels, at = [], 12
            while query[at]:
                labels.append(query[at + 1:at + 1 + query[at]].decode().lower())
                at += 1 + query[at]
            found = list(resolve(".".join(labels)))
            answers = found if query[at + 1:at + 3] == b"\0\1" else []
            response = query[:2] + struct.pack(">5H", 0x8580 if found else 0x8583, 1, len(answers), 0, 0)
            response += query[12:at + 5]
            for address in answers:
                response += struct.pack(">3HIH", 0xC00C, 1, 1, 0, 4) + socket.inet_aton(address)
            with contextlib.suppress(OSError):
                server.sendto(response, client)

    threading.Thread(target=serve, daemon=True).start()
