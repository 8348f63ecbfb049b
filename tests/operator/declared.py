"""Builds the operator's resources for tests, and reads the state that they declare."""

from typing import Any

import kube

Json = dict[str, Any]
PLURALS = {
    "KonsulCluster": "konsulclusters",
    "KVConfig": "kvconfigs",
    "ServiceEntry": "serviceentries",
    "ACLPolicy": "aclpolicies",
    "ServiceIntentions": "serviceintentions",
}


def resource(kind: str, name: str, /, **spec: Any) -> Json:
    return {
        "apiVersion": "konsul.io/v1alpha1",
        "kind": kind,
        "metadata": {"name": name, "namespace": kube.NAMESPACE},
        "spec": spec,
    }


def each_kind(name: str) -> list[Json]:
    """One resource of each kind, with seven objects in total."""
    endpoints = [{"address": "192.0.2.1"}, {"address": "192.0.2.2"}]
    sources = [{"name": "*", "action": "deny"}, {"name": "web", "action": "allow"}]
    return [
        resource("KVConfig", name, prefix=f"{name}/", data={"a": "1", "b": "2", "c": "3"}),
        resource("ServiceEntry", name, port=80, endpoints=endpoints),
        resource("ACLPolicy", name, rules=f'key_prefix "{name}/" {{ policy = "read" }}'),
        resource("ServiceIntentions", name, destination={"name": name}, sources=sources),
    ]


def stored(k: kube.Kube, declared: Json) -> Any:
    metadata = declared["metadata"]
    return k.get(PLURALS[declared["kind"]], metadata["name"], namespace=metadata["namespace"])


def wait_reason(k: kube.Kube, declared: Json, reason: str = "Applied") -> Json:
    """Waits until the true condition of the current generation has this reason."""
    found: Json = {}

    def reached() -> bool:
        found.update(stored(k, declared))
        states = [kube.condition(found, kind) for kind in ("Ready", "Reconciling", "Stalled")]
        return [each["reason"] for each in states if each] == [reason]

    try:
        kube.wait(reached, f"{reason} of {declared['kind']} {declared['metadata']['name']}")
    except AssertionError as error:
        raise AssertionError(f"{error}: {found.get('status')}") from None
    return found


def apply(k: kube.Kube, *resources: Json, reason: str = "Applied") -> None:
    for each in resources:
        k.apply(each)
    for each in resources:
        wait_reason(k, each, reason)


def delete(k: kube.Kube, *resources: Json) -> None:
    for each in resources:
        metadata = each["metadata"]
        try:
            k.delete(PLURALS[each["kind"]], metadata["name"], namespace=metadata["namespace"])
        except kube.ApiError as error:
            if error.status != 404:
                raise
    kube.wait(lambda: not any(stored(k, each) for each in resources), "deletion")


def without(value: Any, *fields: str) -> Any:
    if isinstance(value, list):
        return [without(item, *fields) for item in value]
    if isinstance(value, dict):
        return {key: without(item, *fields) for key, item in value.items() if key not in fields}
    return value


def state(konsul: kube.Konsul) -> Json:
    """All objects and ownership records in all namespaces, without indexes and random IDs."""
    nodes = konsul.request("GET", "/v1/catalog/nodes?node-meta=external-node:true")
    keys = konsul.request("GET", "/v1/kv/?recurse&ns=*") or []
    policies = [
        konsul.request("GET", f"/v1/acl/policy/name/{each['Name']}?ns={each['Namespace']}")
        for each in konsul.request("GET", "/v1/acl/policies?ns=*")
    ]
    namespaces = [each["Name"] for each in konsul.request("GET", "/v1/namespaces")]
    found = {
        "keys": [key for key in keys if not key["Key"].startswith("konsul/owners/")],
        "records": [key for key in keys if key["Key"].startswith("konsul/owners/")],
        "nodes": [
            konsul.request("GET", f"/v1/catalog/node-services/{node['Node']}?ns={namespace}")
            for node in nodes
            for namespace in namespaces
        ],
        "policies": sorted(without(policies, "ID", "Hash"), key=str),
        "config": konsul.request("GET", "/v1/config/"),
    }
    return dict(without(found, "CreateIndex", "ModifyIndex"))
