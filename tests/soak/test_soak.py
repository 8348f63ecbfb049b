"""Builds up an installation from the packages, then leaves it under load and random faults.

    test_soak.py PACKAGES PREVIOUS_BIN DIRECTORY

DIRECTORY is replaced, and keeps the logs and usage.json. KONSUL_SOAK_MINUTES (60) sets the duration, and
KONSUL_SOAK_SEED repeats a sequence of faults.
"""

import json
import os
import pathlib
import random
import shutil
import signal
import statistics
import sys
import time
import unittest

import journey
import traffic
from deployment import DC1, DC2, HOSTS, Deployment, say
from harness import wait_until

# A restart would hide a leak, so these are killed only in the first quarter.
MEASURED = ["s1", "s2", "t1", "t2", "a1", "shop", "api", "web"]
# Growth from the third quarter to the last: MiB, or descriptors. Disk use is a sawtooth.
ALLOWED = {"memory": (statistics.median, 4), "descriptors": (statistics.median, 8), "disk": (max, 16)}


def inject_fault(site, rng, killable):
    seconds = rng.uniform(2, 20)
    kind = rng.choice(
        ["kill", "kill", "pause", "isolate", "cut", "transfer", "database", "service", "backup"]
    )
    say("fault:", kind)
    if kind == "kill":
        names = rng.sample(killable, rng.randint(1, len(killable)))
        site.kill(*names)
        time.sleep(seconds)
        for name in sorted(names, key=killable.index):  # a proxy needs its agent to start
            site.start(name)
            if name in HOSTS:
                site.run(f"until curl -sS ${name}:8500")
    elif kind == "pause":
        process = site.processes[rng.choice([*DC1, *DC2, "a1", "shop"])]
        process.send_signal(signal.SIGSTOP)
        time.sleep(seconds)
        process.send_signal(signal.SIGCONT)
    elif kind in ("isolate", "cut"):
        side = (
            "{"
            + ",".join(HOSTS[name] for name in (DC2 if kind == "cut" else [rng.choice([*DC1[1:], "a1"])]))
            + "}"
        )
        site.run(
            f"nft 'table ip fault {{ chain out {{ type filter hook input priority 0; "
            f"ip saddr {side} ip daddr != {side} drop; ip daddr {side} ip saddr != {side} drop; }}; }}'"
        )
        time.sleep(seconds)
        site.run("nft delete table ip fault")
    elif kind == "transfer":
        site.run(f"until konsulctl operator raft transfer-leader -datacenter={rng.choice(['dc1', 'dc2'])}")
    elif kind == "backup":
        site.run("until konsulctl backup run -interval=0 -retain=2 backups")
    else:
        (journey.switch_database if kind == "database" else journey.break_service)(site)


def growth(before, after):
    """Prints the usage in two lists of samples, and returns the resources that grew."""
    grown = []
    for name in MEASURED:
        for resource, (summary, allowed) in ALLOWED.items():
            old, new = (summary(sample[name][resource] for sample in samples) for samples in (before, after))
            say(f"{name} {resource}: {old:.1f} -> {new:.1f}")
            if new > old + allowed:
                grown.append(f"{resource} of {name}")
    return grown


def check_that_a_lost_write_is_noticed(site):
    client = site.client("s1", "admin")
    ledger = traffic.Ledger("lost/", "admin", [client])
    wait_until("two writes", lambda: ledger(1) and ledger(2) and ledger.is_in(client))
    client.kv("DELETE", "lost/1")
    wait_until("the final check to fail", lambda: not ledger.is_in(client))
    with unittest.TestCase().assertRaisesRegex(AssertionError, "lost write 1"):
        ledger(1)


def soak(site, seconds, rng):
    check_that_a_lost_write_is_noticed(site)
    ledgers = traffic.ledgers(site)
    loops = traffic.loops(site, ledgers)
    for loop in loops:
        loop.start()
    began, quarters = time.monotonic(), [[], [], [], []]
    while (quarter := int((time.monotonic() - began) * 4 / seconds)) < 4:
        inject_fault(site, rng, ["s3", "t3", *(MEASURED if quarter == 0 else [])])
        ended = [name for name, process in site.processes.items() if process.poll() is not None]
        assert not ended, f"exited: {ended}"
        for loop in loops:
            goal = loop.successes + 3
            wait_until(
                f"{loop.name} to recover",
                lambda at=loop, goal=goal: at.successes >= goal or not at.is_alive(),
                120,
            )
            assert loop.is_alive(), f"{loop.name} failed; see above"
        for servers in (DC1, DC2):
            site.wait_until_healthy(servers)
        time.sleep(10)
        quarters[quarter].append({name: site.usage(name) for name in MEASURED})
        (site.home / "usage.json").write_text(json.dumps(quarters))
    for loop in loops:
        assert loop.is_alive(), f"{loop.name} failed; see above"
        loop.stop.set()
        loop.join()
        say(f"{loop.name}: {loop.successes} operations")
    for ledger in ledgers:
        for name in (*DC1, *DC2):
            wait_until(
                f"all acknowledged writes of {ledger.prefix} on {name}",
                lambda ledger=ledger, name=name: ledger.is_in(site.client(name, ledger.token)),
            )
    journey.check_everything(site)
    grown = growth(*quarters[2:])
    assert not grown, f"grew: {grown}"


def main(packages, previous, home):
    shutil.rmtree(home, ignore_errors=True)
    home.mkdir(parents=True)
    (home / "previous").symlink_to(previous)
    # The first of each kind is for this machine.
    files = (packages / "SHA256SUMS").read_text().split()
    deb, edge = (packages / next(name for name in files if part in name) for part in (".deb", "konsul-edge"))
    seed = int(os.environ.get("KONSUL_SOAK_SEED") or random.getrandbits(32))
    site = Deployment(home)
    try:
        site.run(f"dpkg-deb -x '{deb}' root && tar -xf '{edge}' --strip-components=1 -C root/usr")
        for step in journey.STEPS:
            say("##", step.__name__)
            step(site)
        say(f"## soak, KONSUL_SOAK_SEED={seed}")
        soak(site, 60 * float(os.environ.get("KONSUL_SOAK_MINUTES") or 60), random.Random(seed))
    finally:
        site.kill(*site.processes)


if __name__ == "__main__":
    main(*(pathlib.Path(each).resolve() for each in sys.argv[1:]))
