"""The cases of limits.py for keys: values, receipts, history, schemas, streams and long reads."""

import concurrent.futures
import time

from deployment import Failed
from limit_cases import Load, add_keys, case, get, put, set_key
from limit_site import Request, Site


def modify_index(site: Site, key: str) -> int:
    return int(site.call("GET", f"/v1/kv/{key}?ns=first")[0]["ModifyIndex"])


@case("Values of 3,000,000 bytes, and transactions of 4 MiB: the highest settings",
      limits={"http_max_conns_per_client": 0, "kv_max_value_size": 3_000_000, "txn_max_req_len": 4 << 20})
def largest_values(site: Site) -> Load:
    return [put("/v1/kv/large?ns=first", b"x" * 3_000_000), get("/v1/kv/large?ns=first"),
            put("/v1/txn?ns=first", [set_key("large", b"y" * 3_000_000)]),
            put("/v1/txn?ns=first", [set_key(f"t/{n}", b"x" * 24_500) for n in range(128)])]


@case("200 connections write 512 KiB each, which exceeds the limit on uncommitted writes")
def uncommitted(site: Site) -> Load:
    def write(number: int) -> None:
        site.call("PUT", f"/v1/kv/k{number % 200}?ns=first", b"%08d" % number * (64 << 10))

    def write_together() -> None:
        with concurrent.futures.ThreadPoolExecutor(200) as pool:
            list(pool.map(write, range(1000)))
    return write_together


@case("Clients that read nothing fill the 256 MiB for responses")
def slow_readers(site: Site) -> Load:
    site.call("PUT", "/v1/kv/large?ns=first", b"x" * (512 << 10))
    read = get("/v1/kv/large?raw&ns=first")

    def fill() -> None:
        for link in site.hold([read] * 1000):
            link.sendall(read.head() * 20)
        site.await_metric("konsul_http_refused_replies_total", 1)
    return fill


@case("64 MiB of receipts with transaction results, and 30,000 others; retries are replayed")
def receipts(site: Site) -> Load:
    def keyed(number: int, target: str, body: object) -> Request:
        return put(f"/v1/{target}?ns=first", body, headers={"Idempotency-Key": f"{number:0128}"})
    site.call("PUT", "/v1/kv/large?ns=first", b"x" * 64_000)
    operations = [{"KV": {"Verb": "get", "Key": "large"}}, set_key("a", b"x")]
    reads = [keyed(n, "txn", operations) for n in range(1100)]
    writes = [keyed(n, "kv/a", b"x") for n in range(2000, 32_000)]
    site.send(reads + writes)
    return reads[:100] + writes[:100]


@case("128 history rules with prefixes of 500 bytes, and a key with 1,000 versions")
def versions(site: Site) -> Load:
    prefixes = [f"{n:0499}/" for n in range(128)]
    site.send(put(f"/v1/history/rules?prefix={each}", {"MaxVersions": 1000}) for each in prefixes)
    site.expect("/v1/history/rules", 128)
    writes = [put(f"/v1/kv/{prefixes[0]}k", b"%04000d" % n) for n in range(1001)]
    site.send(writes)
    return [*writes[:2], get(f"/v1/history/changes?key={prefixes[0]}k&limit=1000"), get("/v1/history/rules"),
            put("/v1/txn", [set_key(f"{each}k", b"x") for each in prefixes])]


@case("256 schemas of 64 KiB in a namespace, one with 15 earlier versions, and a transaction under 128")
def schema_count(site: Site) -> Load:
    def write(number: int, members: int) -> Request:
        properties = {f"m{number}-{n}": {"type": "string", "maxLength": 10} for n in range(members)}
        return put(f"/v1/schema?prefix=p{number}/&ns=first", {"type": "object", "properties": properties})
    site.send(write(n, 1400) for n in range(256))
    site.send(write(0, 600 + n) for n in range(16))
    site.expect("/v1/schemas?ns=first", 256)
    transactions = [put("/v1/txn?ns=first", [set_key(f"p{first + n}/k", b"{}") for n in range(128)])
                    for first in (0, 128)]
    return [*transactions, get("/v1/schemas?ns=first"), write(1, 1399), write(1, 1400)]


@case("64 streams with 64 prefixes resume 175,000 changes (about 32 MiB) back; 64 read their initial state")
def stream_history(site: Site) -> Load:
    site.call("PUT", "/v1/kv/mark", b"x")
    index = site.call("GET", "/v1/kv/mark")[0]["ModifyIndex"]
    add_keys(site, "k", 175_000, 1)
    target = "/v1/stream?" + "&".join(f"prefix=k{n}" for n in range(100, 164))

    def resume() -> None:
        for each in site.hold([get(f"{target}&index={index}"), get(target)] * 64):
            if not (head := each.recv(1 << 20)).startswith(b"HTTP/1.1 200"):
                raise Failed(f"a stream was refused: {head[:200]!r}")
    return resume


@case("256 long reads whose clients do not receive, and 4,096 queued ones")
def long_reads(site: Site) -> Load:
    add_keys(site, "k/", 20_000, 500, "first")

    def stall() -> None:
        site.hold(get("/v1/kv/k/?recurse&ns=first") for _ in range(256 + 4096))
        site.await_metric("konsul_long_reads", 256)
        time.sleep(3)
    return stall


@case("4 concurrent snapshot transfers of 100,000 keys")
def transfers(site: Site) -> Load:
    add_keys(site, "k/", 100_000, 100)
    return [get("/v1/snapshot")]
