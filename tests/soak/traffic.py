"""Steady load whose live data does not grow, so that growth of a process is a leak."""

import itertools
import json
import socket
import threading

from deployment import DC1, HOSTS
from harness import Api, HttpError, quietly


class Loop(threading.Thread):
    """Calls step(number) until `stop` is set. Faults may fail a request; an assertion ends the thread."""

    def __init__(self, name, pause, step):
        super().__init__(name=name, daemon=True)
        self.pause, self.step, self.successes, self.stop = pause, step, 0, threading.Event()

    def run(self):
        for number in itertools.count(1):
            if self.stop.wait(self.pause):
                return
            self.successes += bool(quietly(lambda number=number: self.step(number)))


class Ledger:
    """Writes rising numbers to a ring of keys, and checks each acknowledged write before it overwrites it."""

    def __init__(self, prefix, token, clients):
        self.prefix, self.token, self.clients, self.acknowledged = prefix, token, clients, {}

    def __call__(self, number):
        client, key = self.clients[number % len(self.clients)], f"{self.prefix}{number % 499}"
        reply = client.kv("GET", key)
        entry = reply.json()[0] if reply.status == 200 else {"Flags": 0, "ModifyIndex": 0}
        assert entry["Flags"] >= self.acknowledged.get(key, 0), (
            f"{key} lost write {self.acknowledged[key]}: {entry}"
        )
        # A write that timed out may arrive later. An edge node has one writer, and no check-and-set.
        guard = "" if client.host == HOSTS["shop"] else f"&cas={entry['ModifyIndex']}"
        written = client.put(key, str(number).ljust(4096), f"?flags={number}{guard}")
        if written:
            self.acknowledged[key] = number
        return written

    def is_in(self, client):
        stored = client.tree(self.prefix, "&stale")
        return all(int(stored.get(key, 0)) >= number for key, number in self.acknowledged.items())


def ledgers(site):
    return [
        Ledger(prefix, token, [site.client(name, token) for name in names])
        for prefix, token, names in (
            ("orders/", "admin", DC1),
            ("invoices/", "team", ["a1"]),
            ("sales/till/", "admin", ["shop"]),
        )
    ]


def churn(client, number):
    """Objects with names that are never used again, and a blocking query whose caller disconnects."""

    def put(path, body=None):
        reply = client.request("PUT", "/v1/" + path, body and json.dumps(body))
        if reply.status != 200:
            raise HttpError(reply.body)
        return reply

    put(
        "agent/service/register",
        {
            "ID": f"job{number % 10}",
            "Name": "job",
            "Meta": {"run": str(number)},
            "Check": {"TTL": "10m", "Status": "passing"},
        },
    )
    session = put("session/create", {"TTL": "10s", "Behavior": "delete"}).json()["ID"]
    put(f"kv/locks/{number}?acquire={session}")
    token = put("acl/token", {"ExpirationTTL": "1m"}).json()["SecretID"]
    with socket.create_connection((client.host, client.port), 5) as connection:
        connection.sendall(
            f"GET /v1/health/service/s{number}?index={2**40} HTTP/1.1\r\n"
            f"Host: localhost\r\nX-Consul-Token: {token}\r\n\r\n".encode()
        )
        return put("event/fire/deploy")


def resolve(_number):
    with socket.socket(type=socket.SOCK_DGRAM) as connection:
        connection.settimeout(5)
        connection.sendto(b"\0\1\0\0\0\1\0\0\0\0\0\0\3api\7service\6consul\0\0\1\0\1", (HOSTS["a1"], 8600))
        return socket.inet_aton(HOSTS["a1"]) in connection.recv(512)


def call_through_mesh(_number):
    return Api("127.0.0.1", 9191, timeout=5).request("GET", "/").status == 200


def loops(site, writers):
    team = site.client("a1", "team")
    return [
        *(Loop(each.prefix, 0.1, each) for each in writers),
        Loop("churn", 1, lambda number: churn(team, number)),
        Loop("dns", 0.1, resolve),
        Loop("mesh", 0.5, call_through_mesh),
    ]
