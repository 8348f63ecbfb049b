#!/usr/bin/env python3
"""Measures the accuracy and time of `konsulctl ask`, and the export of 5,000 services.

The questions are model-written and model-labelled: a question, a tab, and the commands that answer it.
Tune only on tuning.tsv, and replace held-out.tsv once its failures have been read.
"""

import json
import pathlib
import statistics
import sys
import time
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).parents[1] / "cluster"))
from acl_support import Client
from harness import ClusterTest, wait_until


def timed(client: Client, *args: str) -> tuple[str, float]:
    began = time.monotonic()
    return client.ctl(*args).stdout, 1000 * (time.monotonic() - began)


def register(client: Client, name: str) -> None:
    meta = {
        "owner": "payments",
        "description": "A service",
        "runbook": "https://wiki.example/a",
        "depends-on": "db",
    }
    for node in ("n2", "worker-7"):
        client.put(
            "/v1/catalog/register",
            {
                "Node": node,
                "Address": "192.0.2.1",
                "Service": {"Service": name, "Tags": ["v1"], "Meta": meta},
                "Check": {"Name": name, "ServiceID": name, "Status": "passing"},
            },
        )


class Portal(ClusterTest):
    def test_measure(self) -> None:
        client = Client(self.cluster(1)[0])
        wait_until("a namespace", lambda: client.put("/v1/namespace", {"Name": "payments"}))
        for name in ("web", "checkout", "billing-api", "db", "redis", *(f"s-{i}" for i in range(4995))):
            register(client, name)
        for key in ("app/port", "checkout/db/host", "flags/dark-mode"):
            client.put(f"/v1/kv/{key}", "1")
        exports = [timed(client, "catalog", "export") for _ in range(5)]
        self.assertEqual(exports[0][0].count("kind: Component"), 5000)
        print(f"export: median {statistics.median(each[1] for each in exports):.0f} ms")
        for file in sorted(pathlib.Path(__file__).with_name("questions").iterdir()):
            first, top, times = 0, 0, []
            for line in file.read_text().splitlines():
                question, _, labels = line.partition("\t")
                out, took = timed(client, "ask", "-format=json", "--", question)
                wanted = tuple(f"konsulctl {each} " for each in labels.split("|"))
                right = [f"{each['Command']} ".startswith(wanted) for each in json.loads(out)] or [not labels]
                first, top = first + right[0], top + any(right[:3])
                times.append(took)
            print(
                f"{file.name}: of {len(times)}, {top} in the first three and {first} first; "
                f"median {statistics.median(times):.0f} ms"
            )


if __name__ == "__main__":
    unittest.main()
