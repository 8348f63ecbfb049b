"""Latency of config entry writes and chain reads among 10,000 entries, on one server.

    KONSUL_BIN=build/release/bin PYTHONPATH=tests/cluster python3 tests/bench/chains.py [SERVICES]

Each service has defaults, a resolver with a failover, a splitter and a router.
"""

import json
import statistics
import sys
import time
import unittest
from collections.abc import Callable
from typing import Any

from harness import ClusterTest, wait_until

SERVICES = int(sys.argv.pop()) if sys.argv[-1].isdigit() else 2500


def entries(number: int) -> dict[str, dict[str, Any]]:
    other = f"s{number // 2}"
    return {
        "service-defaults": {"Protocol": "http"},
        "service-resolver": {"Subsets": {"v1": {}, "v2": {}}, "Failover": {"*": {"Service": other}}},
        "service-splitter": {"Splits": [{"Weight": 50, "ServiceSubset": each} for each in ("v1", "v2")]},
        "service-router": {"Routes": [{"Destination": {"Service": other}}]},
    }


class Chains(ClusterTest):
    def test_latency(self) -> None:
        api = self.single("-raft-multiplier=1").api
        wait_until("the CA", lambda: api.request("GET", "/v1/discovery-chain/s0").status == 200)

        def write(kind: str, name: str, members: dict[str, Any]) -> None:
            reply = api.request("PUT", "/v1/config", json.dumps({"Kind": kind, "Name": name, **members}))
            self.assertEqual(reply.status, 200, reply.body)

        def measure(label: str, action: Callable[[], Any], times: int = 9) -> None:
            took = []
            for _ in range(times):
                begin = time.perf_counter()
                action()
                took.append(time.perf_counter() - begin)
            print(f"{label:48}{statistics.median(took) * 1000:10.1f} ms", flush=True)

        def load() -> None:
            for kind in entries(0):
                for number in range(SERVICES):
                    write(kind, f"s{number}", entries(number)[kind])
        measure(f"write all {4 * SERVICES} entries", load, 1)
        last = SERVICES - 1
        for kind, members in entries(last).items():
            measure(f"write one {kind}", lambda k=kind, m=members: write(k, f"s{last}", m))
        measure("write the defaults that all chains lead to",
                lambda: write("service-defaults", "s0", {"Protocol": "http"}), 3)
        measure("write proxy-defaults", lambda: write("proxy-defaults", "global", {}), 3)
        measure("read a chain", lambda: api.request("GET", f"/v1/discovery-chain/s{last}").json(), 99)


if __name__ == "__main__":
    unittest.main()
