"""A semaphore's slot is not taken while its former holder may still be stopping."""

import json
import time
import unittest

from harness import ClusterTest

FLAGS = 0xe0f69a2baa414de0


class Slots(ClusterTest):
    def setUp(self):
        super().setUp()
        self.server = self.single()

    def contender(self, lock_delay):
        body = json.dumps({"Behavior": "delete", "LockDelay": lock_delay, "NodeChecks": []})
        session = self.server.api.request("PUT", "/v1/session/create", body).json()["ID"]
        self.assertTrue(self.server.put(f"job/{session}", b"", f"?acquire={session}&flags={FLAGS}"))
        return session

    def end(self, session):
        self.server.api.request("PUT", f"/v1/session/destroy/{session}")

    def write(self, value):
        """The seconds that it took."""
        began = time.monotonic()
        self.assertTrue(self.server.put("job/.lock", value, f"?flags={FLAGS}"))
        return time.monotonic() - began

    def hold(self, *holders):
        return self.write(json.dumps({"Limit": 2, "Holders": dict.fromkeys(holders, True)}).encode())

    def test_a_write_that_drops_an_ended_holder_waits(self):
        ended, stays, successor = (self.contender("15s") for _ in range(3))
        self.hold(ended, stays)
        began = time.monotonic()
        self.end(ended)
        self.hold(stays, successor)
        self.assertGreaterEqual(time.monotonic() - began, 15)

    def test_the_delay_applies_to_lists_of_up_to_64_kib(self):
        for size, waits in (64 << 10, True), ((64 << 10) + 1, False):
            ended, successor = self.contender("10s"), self.contender("10s")
            self.write(json.dumps({"Holders": {ended: True}}).ljust(size).encode())
            self.end(ended)
            self.assertEqual(self.hold(successor) >= 6, waits, size)

    def test_other_writes_do_not_wait(self):
        holder, undelayed, waiter = self.contender("60s"), self.contender("0s"), self.contender("60s")
        self.hold(undelayed)
        self.end(undelayed)
        self.end(waiter)
        times = [self.hold(holder)]
        self.end(holder)
        times.append(self.hold())
        times += map(self.write, (b"", b"null", b"{", b'{"Holders":[1]}', b'{"Holders":{"":1}}', b"{}"))
        self.assertLess(max(times), 6)


if __name__ == "__main__":
    unittest.main()
