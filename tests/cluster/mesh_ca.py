"""A client of the mesh CA that checks certificates with the openssl program."""

import dataclasses
import itertools
import pathlib
import subprocess
import tempfile
import time
from typing import Any

from acl_support import Client
from harness import wait_until

ROOTS, CONFIGURATION, SIGN = (f"/v1/connect/ca/{name}" for name in ("roots", "configuration", "sign"))
HOUR = 3600
_faults = itertools.count()


def openssl(*args: str, text: str = "") -> str:
    return subprocess.run(["openssl", *args], input=text, capture_output=True, text=True, check=True).stdout


def new_key(curve: str = "prime256v1") -> str:
    return openssl("ecparam", "-name", curve, "-genkey", "-noout")


def request(key: str, *more: str) -> str:
    return openssl("req", "-new", "-key", "/dev/stdin", "-subj", "/CN=ignored", *more, text=key)


CSR = request(new_key())


@dataclasses.dataclass
class Proxy:
    """What a proxy keeps if it is cut off now."""

    leaf: dict[str, Any]
    roots: dict[str, Any]

    def refusal_of(self, peer: Proxy, hours_ahead: float = 0) -> str:
        """Empty if it accepts the peer's chain."""
        with tempfile.TemporaryDirectory() as directory:
            roots, chain = pathlib.Path(directory, "roots"), pathlib.Path(directory, "chain")
            roots.write_text("".join(root["RootCert"] for root in self.roots["Roots"]))
            chain.write_text(peer.leaf["CertPEM"])
            done = subprocess.run(
                ["openssl", "verify", "-x509_strict", "-purpose", "sslserver", "-no-CApath", "-no-CAstore",
                 "-attime", str(int(time.time() + hours_ahead * HOUR)), "-CAfile", roots, "-untrusted", chain,
                 chain], capture_output=True, text=True, check=False)
        return "" if done.returncode == 0 else done.stderr


def proxy(client: Client, service: str = "web") -> Proxy:
    roots = client.get(ROOTS)
    return Proxy(client.call("POST", SIGN, {"CSR": CSR, "Service": service}), roots)


def refusals(*proxies: Proxy, hours_ahead: float = 0) -> list[tuple[int, int, str]]:
    """(verifier, peer, reason) for each pair that cannot connect."""
    return [(i, j, reason) for (i, one), (j, other) in itertools.product(enumerate(proxies), repeat=2)
            if (reason := one.refusal_of(other, hours_ahead))]


def configure_ca(client: Client, provider: str = "consul", force: bool = False, **config: object) -> None:
    client.put(CONFIGURATION, {"Provider": provider, "Config": config, "ForceWithoutCrossSigning": force})


def active_root(client: Client) -> dict[str, Any]:
    return next(root for root in client.get(ROOTS)["Roots"] if root["Active"])


def follow(primary: Client, *secondaries: Client) -> None:
    for each in secondaries:
        wait_until("a secondary to have the primary's root",
                   lambda each=each: active_root(each)["ID"] == active_root(primary)["ID"])


def skip_ahead(hours: float, *clients: Client) -> None:
    """Advances the wall clocks of servers that have enable_chaos."""
    for client in clients:
        client.put(f"/v1/agent/chaos/faults/clock-{next(_faults)}",
                   {"Kind": "clock", "Offset": f"{hours}h", "Lease": "5m"})
