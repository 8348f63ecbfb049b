"""Runs one step of test_generated_clients.py with the generated package `api`, like main.go.

    main.py STEP [FILE]
"""

import base64
import importlib
import io
import json
import os
import pathlib
import sys

import api
import httpx
from api import models
from api.api.agent import agent_service_register
from api.api.event import event_fire
from api.api.health import health_connect
from api.api.kv import kv_get, kv_put
from api.api.snapshot import snapshot_restore, snapshot_save
from api.api.txn import txn
from api.types import File

KEY = "app/a b/ü?#%2F"
BYTES = b"\x00\xff\n"


def upload(content):
    return File(io.BytesIO(content))


def put(client):
    created = [kv_put.sync(KEY, client=client, body=upload(BYTES), flags=2**64 - 1, cas=0) for _ in range(2)]
    [entry] = kv_get.sync(KEY, client=client)
    return [*created, entry.key, entry.value, kv_get.sync_detailed("app/none", client=client).status_code]


def transact(client):
    body = [
        models.TxnOp(kv=models.KvOp("cas", "app/txn", value=base64.b64encode(BYTES).decode(), index=0)),
        models.TxnOp(node=models.TxnOpNode("set", models.Node(node="db1", address="127.0.0.1"))),
        models.TxnOp(check=models.TxnOpCheck("set", models.Check(node="db1", name="disk", status="warning"))),
    ]
    results = txn.sync(client=client, body=body).results
    [conflict] = txn.sync(client=client, body=body).errors
    return [results[0].kv.modify_index, results[0].kv.value, results[2].check.status, conflict.op_index]


def fire(client):
    return [event_fire.sync("deploy", client=client, body=upload(BYTES)).id,
            event_fire.sync("empty", client=client).payload]


def save(client, file):
    return file.write_bytes(snapshot_save.sync(client=client).payload.read())


def restore(client, file):
    with file.open("rb") as archive:
        return snapshot_restore.sync_detailed(client=client, body=File(archive)).status_code


def register(client):
    upstream = models.UpstreamDefinition(destination_name="db", local_bind_port=9191)
    body = models.ServiceDefinition(
        name="web", ports=[models.NamedPort("http", 8080, default=True)],
        check=models.CheckDefinition(
            check_id="self", http=f"http://{os.environ['CONSUL_HTTP_ADDR']}/v1/agent/self", interval=10**9,
            header=models.CheckDefinitionHeader.from_dict({"X-Consul-Token": [client.token]})),
        connect=models.ConnectDefinition(sidecar_service=models.SidecarDefinition(
            check=models.CheckDefinition(ttl=600 * 10**9),
            proxy=models.ProxyDefinition(upstreams=[upstream]))))
    return agent_service_register.sync_detailed(client=client, body=body).status_code


def discover(client):
    return [entry.service.id for entry in health_connect.sync("web", client=client)]


def parse(client, file):
    """Returns the operations that are missing, and the responses that cannot be parsed."""
    modules = {path.stem.replace("_", ""): f"api.api.{path.parent.name}.{path.stem}"
               for path in pathlib.Path(api.__file__).parent.glob("api/*/*.py")}
    problems = []
    for operation, responses in json.loads(file.read_text()).items():
        if operation.lower() not in modules:
            problems.append(f"{operation} is missing")
            continue
        module = importlib.import_module(modules[operation.lower()])
        for each in responses:
            # The client parses only the first media type, so not a text format such as that of ?raw.
            if each["Type"] == "text/plain" and each["Types"][0] == "application/json":
                continue
            try:
                module._parse_response(
                    client=client, response=httpx.Response(each["Status"], text=each["Body"]))
            except Exception as error:
                problems.append(f"{operation}, step {each['Step']}: {error!r}")
    return problems


def main():
    steps = {step.__name__: step for step in (put, transact, fire, save, restore, register, discover, parse)}
    url = f"http://{os.environ['CONSUL_HTTP_ADDR']}"
    with api.AuthenticatedClient(url, os.environ["CONSUL_HTTP_TOKEN"]) as client:
        print(json.dumps(steps[sys.argv[1]](client, *map(pathlib.Path, sys.argv[2:]))))


if __name__ == "__main__":
    main()
