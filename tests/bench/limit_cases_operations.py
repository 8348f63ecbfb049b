"""The cases of limits.py for alert destinations, remediation, usage reports, devices and imports."""

import base64

import dataset
import edge_nodes
from deployment import HTTP_PORT, fresh_subnet, scratch, wait_until
from limit_cases import Load, case, get, put
from limit_cases_agent import sink
from limit_site import Site

# isort: split
from test_consul_inputs import consul_snapshot

CONSUL_REGISTRATION, CONSUL_KEY = 0, 2
RULE = {"Type": "healthy-instances", "Threshold": 2, "For": "0s"}


@case("64 destinations receive 1,000 alerts")
def destinations(site: Site) -> Load:
    site.add_services(1000, "first")
    destination = {"Type": "alertmanager", "URL": f"http://{sink(site)}/", "GroupWait": "1s"}
    site.send(put(f"/v1/alert/destination/d{n}", destination) for n in range(64))

    def fire() -> None:
        site.call("PUT", "/v1/alert/rule/r?ns=first", RULE)
        site.await_metric('konsul_alert_notifications_total{result="sent"}', 640)
    return fire


@case("256 remediation policies of 16 steps, and 1,000 alerts; 256 runs of 32 instances, 16 active")
def remediation(site: Site) -> Load:
    site.add_services(1000, "first")
    site.transact(dataset.instances((n, f"web{each}") for n in range(64) for each in range(16)), "first")
    steps = [{"Action": "maintenance", "For": "10m"}, *[{"Action": "verify"}] * 15]
    for n in range(256):
        plan = {"Service": f"web{n % 16}", "Steps": steps,
                "Instances": [{"Node": dataset.node_name(each), "ID": f"web{n % 16}"} for each in range(32)]}
        trigger = site.call("PUT", "/v1/remediation/preview?ns=first", plan)["Trigger"]
        run = site.call("PUT", "/v1/remediation/start?ns=first", plan | {"Trigger": trigger})
        if n < 240:
            site.call("PUT", f"/v1/remediation/cancel/{run['ID']}?ns=first")
    site.expect("/v1/remediation/runs?ns=first", 256)
    site.call("PUT", "/v1/alert/rule/r?ns=first", RULE)
    site.send(put(f"/v1/remediation/policy/p{n}?ns=first", {"Service": "s*", "Rule": "r", "Steps": steps})
              for n in range(256))
    return [get("/v1/remediation/runs?ns=first"), get("/v1/remediation/policies?ns=first")]


@case("A usage report of 49,000 services, which has 98,000 rows and points")
def usage(site: Site) -> Load:
    for n in range(5):
        site.call("PUT", "/v1/namespace", {"Name": f"t{n}"})
        site.add_services(9800, f"t{n}")
    site.call("PUT", "/v1/usage/settings", {"FlushInterval": "2s"})
    target = "/v1/usage?ns=*&by=service&step=day"
    wait_until("a sample of all services", lambda: len(site.call("GET", target)["Rows"]) >= 49_000)
    return [get(target), get(f"{target}&format=csv")]


@case("256 device types; a running edge node with 5,000 devices and 4 KiB of desired state each is deleted")
def devices(site: Site) -> Load:
    site.send(put(f"/v1/edge/type/t{n}", {}) for n in range(256))
    token = scratch(site.stack) / "token"
    with site.client() as admin:
        token.write_text(edge_nodes.enroll(admin, f"http://{site.leader.host}:{HTTP_PORT}", "shop"))
    site.send(put(f"/v1/edge/device/shop.d{n}", {"Type": f"t{n % 256}", "Desired": {"a": "x" * 4096}})
              for n in range(5000))
    edge_nodes.start_node(site.stack, f"{fresh_subnet()}.1", f"-token-file={token}")
    wait_until("the node's report", lambda: len(site.call("GET", "/v1/catalog/services")) > 256)

    def list_and_delete() -> None:
        site.expect("/v1/edge/devices", 5000)
        site.call("DELETE", "/v1/edge/node/shop")
    return list_and_delete


@case("A Consul snapshot of 200,000 keys and 50,000 instances is imported: about 100 MB of the 2 GiB allowed")
def consul_import(site: Site) -> Load:
    keys = [{"Key": "probe", "Value": "x", "Namespace": "second"},
            *({"Key": f"k/{n * 7919 % 200_000}", "Value": "x" * 256} for n in range(200_000))]
    instances = ({"Node": dataset.node_name(n // 10), "Address": dataset.node_address(n // 10),
                  "Service": {"Service": f"s{n % 1000}"}} for n in range(50_000))
    archive = consul_snapshot(*((CONSUL_REGISTRATION, each) for each in instances),
                              *((CONSUL_KEY, each) for each in keys))

    def restore() -> None:
        site.call("PUT", "/v1/snapshot", archive)
        site.expect("/v1/kv/k/?keys", 200_000)
    return restore


@case("A cut-over imports lists of 256 keys in bodies of 4 MB; a mock of Consul serves the second team")
def migration(site: Site) -> Load:
    path = "/v1/operator/migration"
    site.call("PUT", path, {"Consul": {"Servers": [sink(site)]}})
    attempt = site.call("PUT", f"{path}/cutover/prepare", {"Limit": "5m"})["Index"]
    value = base64.b64encode(b"x" * 11_600).decode()
    return [put(f"{path}/import", {"Attempt": attempt, "Keys": [
        {"Key": f"k/{batch}/{n}", "Value": value, "CreateIndex": 1, "ModifyIndex": 1} for n in range(256)]})
        for batch in range(8)]
