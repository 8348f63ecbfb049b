"""Config entries for tests."""

import json
import pathlib

from acl_support import Client

CORPUS = pathlib.Path(__file__).parents[2] / "fuzz/corpus"
# In an order in which they can be written. Each is as the API shows it.
KINDS = ("mesh", "proxy-defaults", "service-defaults", "service-resolver", "service-splitter",
         "service-router", "service-intentions", "ingress-gateway", "terminating-gateway")
SAMPLES = {kind: json.loads((CORPUS / f"config_entry/{kind}.json").read_text()) for kind in KINDS}


def entry(kind: str, name: str, **fields: object) -> dict:
    return {"Kind": kind, "Name": name, **fields}


def entries(client: Client) -> dict[str, dict]:
    """All of them by KIND/NAME, without their indexes."""
    return {f"{each['Kind']}/{each['Name']}": {k: v for k, v in each.items() if "Index" not in k}
            for each in client.get("/v1/config/")}


def write_samples(client: Client) -> dict[str, dict]:
    """Returns what entries() must show."""
    for each in SAMPLES.values():
        client.put("/v1/config", each)
    return {f"{kind}/{each['Name']}": each for kind, each in SAMPLES.items()}
