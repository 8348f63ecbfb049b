"""Clients that record their requests to one machine's agent. Each `faults` judges all clients of a class.

All times are seconds of CLOCK_MONOTONIC.
"""

import base64
import http.client
import itertools
import json
import random
import subprocess
import threading
import time
from typing import NamedTuple

import dns.exception
import dns.message
import dns.query
import dns.rcode
from applications import TOKEN
from harness import DEADLINE, HttpError
from secured import Client

ERRORS = OSError, EOFError, http.client.HTTPException, HttpError, dns.exception.DNSException


class Traffic(threading.Thread):
    """Repeats `step()`, and counts those that succeed."""

    def __init__(self, machine):
        super().__init__(name=f"{type(self).__name__}@{machine.name}", daemon=True)
        self.machine, self.api = machine, Client(machine.host, token=TOKEN)
        self.api.timeout = DEADLINE
        self.record, self.steps, self.error, self.finished = [], 0, None, threading.Event()

    def run(self):
        while not self.finished.wait(random.uniform(0, 0.2)):
            try:
                self.step()
                self.steps += 1
            except ERRORS as error:
                self.error = error
            self.api.close()

    def read(self, key):
        """The entry with its value as text; for a missing key, one without a value."""
        reply = self.api.kv("GET", key, "?consistent")
        if reply.status == 404:
            return {"Value": None, "ModifyIndex": 0}
        entry = reply.json()[0]
        return {**entry, "Value": base64.b64decode(entry["Value"]).decode()}


class Period(NamedTuple):
    """While it lasts, lookups on the machines `down` may fail, and any lookup may miss those `absent`."""

    begin: float
    end: float
    down: set
    absent: set


class Lookups(Traffic):
    """Lists the addresses of `web`, which has a healthy instance on every machine."""

    def by_http(self):
        return {one["Node"]["Address"] for one in self.api.call("GET", "/v1/health/service/web?passing")}

    def by_dns(self):
        query = dns.message.make_query("web.service.consul", "A")
        response = dns.query.tcp(query, self.machine.host, DEADLINE, 8600)
        if response.rcode() != dns.rcode.NOERROR:
            raise dns.exception.DNSException(dns.rcode.to_text(response.rcode()))
        return {record.address for records in response.answer for record in records}

    def step(self):
        for lookup in self.by_http, self.by_dns:
            begin = time.monotonic()
            try:
                result = lookup()
            except ERRORS as error:
                result = error
            self.record.append((begin, time.monotonic(), lookup.__name__, result))

    @staticmethod
    def faults(clients, periods, began):
        hosts = {client.machine.host for client in clients}
        for client in clients:
            host = client.machine.host
            for begin, end, how, result in client.record:
                current = [one for one in periods if one.begin < end and begin < one.end]
                absent = {each for one in current for each in one.absent}
                what = f"{client.name} {how} at {begin - began:.1f}..{end - began:.1f}"
                if isinstance(result, Exception):
                    if not any(host in one.down for one in current):
                        yield f"{what} failed: {result!r}"
                elif host not in absent and (missed := hosts - absent - result):
                    yield f"{what} missed {sorted(missed)}"


class Registers(Traffic):
    """Reads a key, and then writes it with or without check-and-set. Records history.jsonl for Porcupine."""

    def step(self):
        # Each key is in use for 30 s. That bounds Porcupine's search, and two keys span any instant.
        key, value = f"history/{int(time.monotonic() / 15) + random.randrange(2)}", f"{random.random()}"
        begin = time.monotonic_ns()
        seen = self.read(key)
        self.note("read", key, seen["Value"], begin, "ok")
        op, query = random.choice([("put", ""), ("cas", f"?cas={seen['ModifyIndex']}")])
        begin, outcome = time.monotonic_ns(), "unknown"
        try:
            outcome = "ok" if self.api.put(key, value, query) else "failed"
        finally:
            self.note(op, key, value, begin, outcome, expected=seen["Value"])

    def note(self, op, key, value, begin, outcome, **more):
        times = {"invoked_ns": begin, "returned_ns": time.monotonic_ns()}
        self.record.append({"op": op, "key": key, "value": value, "outcome": outcome, **times, **more})

    @staticmethod
    def faults(clients):
        history = "\n".join(json.dumps(one) for client in clients for one in client.record)
        for key, verdict in json.loads(
            subprocess.check_output("porcupine", input=history, text=True)
        ).items():
            if verdict != "yes":
                yield f"Porcupine's verdict on {key}: {verdict}"


class Grant(NamedTuple):
    """The client held the lock at least from `begin` to `end`."""

    begin: float
    end: float
    lock_index: int
    modify_index: int
    client: str


class Locks(Traffic):
    """Takes and releases a lock that all machines share."""

    KEY = "fenced"
    session = None

    def step(self):
        if self.session:  # After an error, it may still have the lock.
            self.api.call("PUT", f"/v1/session/destroy/{self.session}")
        self.session = self.api.call("PUT", "/v1/session/create", {"LockDelay": "1ms"})["ID"]
        while not self.api.put(self.KEY, self.name, f"?acquire={self.session}"):
            if self.finished.wait(random.uniform(0, 0.2)):
                return
        begin, entry = time.monotonic(), self.read(self.KEY)
        time.sleep(0.05)
        end = time.monotonic()
        # Only a release that succeeds shows that the session lasted.
        if not self.api.put(self.KEY, self.name, f"?release={self.session}"):
            raise HttpError("the lock was lost")
        self.record.append(Grant(begin, end, entry["LockIndex"], entry["ModifyIndex"], self.name))

    @staticmethod
    def faults(clients):
        for first, second in itertools.pairwise(sorted(one for client in clients for one in client.record)):
            if second.begin < first.end:
                yield f"two holders: {first}, {second}"
            elif second.lock_index <= first.lock_index or second.modify_index <= first.modify_index:
                yield f"a fencing token did not increase: {first}, {second}"
