#!/usr/bin/env python3
"""Measures how long 1,000 mixed resources take to converge.

See docs/reference/kubernetes-resources.md.
"""

import collections
import concurrent.futures
import contextlib
import json
import os
import pathlib
import time

import declared
import kube

COUNT = 1000
TARGET_SECONDS = 30
IDLE_SECONDS = 30


def cpu_ticks() -> collections.Counter[str]:
    """CPU time by program, in this PID namespace."""
    used: collections.Counter[str] = collections.Counter()
    for path in pathlib.Path("/proc").glob("[0-9]*/stat"):
        name, _, rest = path.read_text().partition("(")[2].rpartition(")")
        used[name] += sum(map(int, rest.split()[11:13]))
    return used


def report(what: str, seconds: float, before: collections.Counter[str]) -> None:
    ticks = os.sysconf("SC_CLK_TCK")
    used = ", ".join(f"{n} {t / ticks:.1f}" for n, t in (cpu_ticks() - before).most_common())
    print(f"\n{what}: {seconds:.1f} s (CPU seconds: {used})", flush=True)


class Benchmark(kube.Case):
    def test_convergence(self) -> None:
        k = self.kube
        konsul = k.cluster("main", servers=3)
        before = declared.state(konsul)
        resources = [each for i in range(COUNT // 4) for each in declared.each_kind(f"r{i}")]
        plurals = [declared.PLURALS[each["kind"]] for each in resources[:4]]

        def wait_ready(plural: str) -> None:
            ready = set()
            for event in k.watch(k.path(plural, kube.NAMESPACE)):
                if kube.condition(event["object"], "Ready"):
                    ready.add(event["object"]["metadata"]["name"])
                if len(ready) == COUNT // 4:
                    return
            raise AssertionError("the watch ended")

        def create(plural: str, batch: list[declared.Json]) -> None:
            """Keeps one connection open, as kubectl does."""
            headers = {"Authorization": "Bearer admin", "Content-Type": "application/json"}
            with contextlib.closing(k.connect(60)) as connection:
                for each in batch:
                    connection.request("POST", k.path(plural, kube.NAMESPACE), json.dumps(each), headers)
                    response = connection.getresponse()
                    self.assertEqual(response.status, 201, response.read())

        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            writes, cpu, start = len(k.operator_writes()), cpu_ticks(), time.monotonic()
            watches = [pool.submit(wait_ready, plural) for plural in plurals]
            list(pool.map(create, plurals, [resources[i::4] for i in range(4)]))
            for watch in watches:
                watch.result()
            seconds = time.monotonic() - start
        report(f"{COUNT} resources ready", seconds, cpu)
        print("Writes to Kubernetes:", len(k.operator_writes()) - writes)
        records = konsul.request("GET", "/v1/kv/konsul/owners/?keys")
        self.assertEqual(len(records), COUNT // 4 * 7)

        time.sleep(5)
        index, writes, cpu = konsul.index(), len(k.operator_writes()), cpu_ticks()
        time.sleep(IDLE_SECONDS)
        report("Idle", IDLE_SECONDS, cpu)
        self.assertEqual((konsul.index(), k.operator_writes()[writes:]), (index, []))

        cpu, start = cpu_ticks(), time.monotonic()
        konsul.request("DELETE", "/v1/kv/r249/a")
        kube.wait(lambda: konsul.request("GET", "/v1/kv/r249/a"), "the correction")
        report("Drift corrected", time.monotonic() - start, cpu)

        cpu, start = cpu_ticks(), time.monotonic()
        for plural in plurals:
            k.request("DELETE", k.path(plural, kube.NAMESPACE))
        lists = [f"{k.path(plural, kube.NAMESPACE)}?limit=1" for plural in plurals]
        kube.wait(lambda: not any(k.request("GET", path)["items"] for path in lists), "deletion")
        report("Deleted", time.monotonic() - start, cpu)
        self.assertEqual(declared.state(konsul), before)
        self.assertLess(seconds, TARGET_SECONDS)


if __name__ == "__main__":
    kube.main()
