#!/usr/bin/env python3
"""Writes schema.txt and testdata/messages.jsonl (docs/reference/xds.md).

    pip install xds-protos==1.86.1 && python core/mesh/xds/make_schema.py

The names, numbers and types come from the descriptors in xds-protos: the Envoy and xDS APIs,
(c) the Envoy Project Authors and the CNCF xDS authors, Apache License 2.0.

schema.txt has one line for each type, sorted by name, after its comment line:

    M NAME FIELD:NUMBER:TYPE:FLAGS:ONEOF ...    a message, with its fields in ascending order
    E NAME VALUE:NUMBER ...                     an enum

TYPE is a letter of SCALARS or the index of a type. FLAGS: r repeated, m map, s sensitive. Fields
with the same ONEOF other than 0 exclude each other, and are sent even with a default value.

messages.jsonl has random messages as Python's protobuf writes them, for protobuf_test.cc.
"""

import importlib
import json
import os
import random
from pathlib import Path
from typing import Any

# The default implementation orders map entries differently.
os.environ["PROTOCOL_BUFFERS_PYTHON_IMPLEMENTATION"] = "python"

# The messages of these files, and all that they refer to. Other types are sent as TypedStruct.
FILES = """
    envoy.service.discovery.v3.discovery
    envoy.config.cluster.v3.cluster
    envoy.config.endpoint.v3.endpoint
    envoy.config.listener.v3.listener
    envoy.config.route.v3.route
    envoy.config.trace.v3.datadog
    envoy.config.trace.v3.opentelemetry
    envoy.config.trace.v3.zipkin
    envoy.extensions.access_loggers.file.v3.file
    envoy.extensions.access_loggers.stream.v3.stream
    envoy.extensions.clusters.aggregate.v3.cluster
    envoy.extensions.clusters.dns.v3.dns_cluster
    envoy.extensions.filters.http.cors.v3.cors
    envoy.extensions.filters.http.ext_authz.v3.ext_authz
    envoy.extensions.filters.http.fault.v3.fault
    envoy.extensions.filters.http.grpc_http1_bridge.v3.config
    envoy.extensions.filters.http.grpc_stats.v3.config
    envoy.extensions.filters.http.grpc_web.v3.grpc_web
    envoy.extensions.filters.http.local_ratelimit.v3.local_rate_limit
    envoy.extensions.filters.http.lua.v3.lua
    envoy.extensions.filters.http.rbac.v3.rbac
    envoy.extensions.filters.http.router.v3.router
    envoy.extensions.filters.listener.http_inspector.v3.http_inspector
    envoy.extensions.filters.listener.original_dst.v3.original_dst
    envoy.extensions.filters.listener.proxy_protocol.v3.proxy_protocol
    envoy.extensions.filters.listener.tls_inspector.v3.tls_inspector
    envoy.extensions.filters.network.connection_limit.v3.connection_limit
    envoy.extensions.filters.network.ext_authz.v3.ext_authz
    envoy.extensions.filters.network.http_connection_manager.v3.http_connection_manager
    envoy.extensions.filters.network.rbac.v3.rbac
    envoy.extensions.filters.network.sni_cluster.v3.sni_cluster
    envoy.extensions.filters.network.tcp_proxy.v3.tcp_proxy
    envoy.extensions.retry.host.previous_hosts.v3.previous_hosts
    envoy.extensions.transport_sockets.raw_buffer.v3.raw_buffer
    envoy.extensions.transport_sockets.tls.v3.secret
    envoy.extensions.transport_sockets.tls.v3.tls
    envoy.extensions.upstreams.http.v3.http_protocol_options
    udpa.type.v1.typed_struct
    xds.type.v3.typed_struct
"""

# By FieldDescriptor.type: double, float, int64, uint64, int32, bool, string, bytes, uint32.
SCALARS = {1: "d", 2: "f", 3: "I", 4: "U", 5: "i", 8: "b", 9: "s", 12: "y", 13: "u"}
SAMPLES: dict[str, list[Any]] = {
    "d": [0.0, -2.5, 1e300],
    "f": [0.0, 0.25],
    "I": [0, -(2**63), 2**63 - 1],
    "U": [0, 2**64 - 1],
    "i": [0, -(2**31), 300],
    "u": [0, 1, 2**32 - 1],
    "b": [False, True],
    "s": ["", "a", 'é"\n', "zz"],
    "y": [b"", b"\xff\xfe\x00"],
}
HERE = Path(__file__).parent


def collect(descriptor: Any, types: dict[str, Any]) -> None:
    if descriptor is None or descriptor.full_name in types:
        return
    types[descriptor.full_name] = descriptor
    for field in getattr(descriptor, "fields", []):
        collect(field.message_type or field.enum_type, types)


def is_map(field: Any) -> bool:
    return bool(field.message_type and field.message_type.GetOptions().map_entry)


def describe(field: Any, index: dict[str, int]) -> str:
    target = field.message_type or field.enum_type
    kind = index[target.full_name] if target else SCALARS[field.type]
    flags = "m" if is_map(field) else "r" if field.is_repeated else ""
    if any(option.name == "sensitive" for option, _ in field.GetOptions().ListFields()):
        flags += "s"
    oneof = field.containing_oneof.index + 1 if field.containing_oneof else 0
    return f"{field.name}:{field.number}:{kind}:{flags}:{oneof}"


def sample(field: Any, rng: random.Random) -> Any:
    if field.enum_type:
        return rng.choice(field.enum_type.values).number
    return rng.choice(SAMPLES[SCALARS[field.type]])


def fill(message: Any, depth: int, rng: random.Random, roots: list[Any]) -> None:
    """Sets a few fields of `message` to random values."""
    message.SetInParent()
    name = message.DESCRIPTOR.full_name
    if name == "google.protobuf.Duration":
        message.FromNanoseconds(rng.choice([0, 1, -1_500_000_000, 250_000, 90 * 10**9]))
    elif name == "google.protobuf.Struct":
        message.update(rng.choice([{}, {"b": [1.5, None, "", {"c": False}], "a": [], "": {}}]))
    elif name == "google.protobuf.Value":
        message.string_value = "v"
    elif name == "google.protobuf.Any":
        inner = rng.choice(roots)()
        fill(inner, depth - 1, rng, roots)
        message.Pack(inner, deterministic=True)
    elif depth > 0:
        fields = list(message.DESCRIPTOR.fields)
        for field in rng.sample(fields, min(len(fields), depth + 1)):
            value = getattr(message, field.name)
            for _ in range(rng.randint(1, 2) if field.is_repeated else 1):
                if is_map(field):
                    key, item = field.message_type.fields
                    if item.message_type:
                        fill(value[sample(key, rng)], depth - 1, rng, roots)
                    else:
                        value[sample(key, rng)] = sample(item, rng)
                elif field.message_type:
                    fill(value.add() if field.is_repeated else value, depth - 1, rng, roots)
                elif field.is_repeated:
                    value.append(sample(field, rng))
                else:
                    setattr(message, field.name, sample(field, rng))


def main() -> None:
    json_format = importlib.import_module("google.protobuf.json_format")
    types: dict[str, Any] = {}
    roots = []
    for file in FILES.split():
        module = importlib.import_module(file + "_pb2")
        for name, descriptor in module.DESCRIPTOR.message_types_by_name.items():
            collect(descriptor, types)
            roots.append(getattr(module, name))
    index = {name: i for i, name in enumerate(sorted(types))}
    lines = ["# Generated by make_schema.py from xds-protos (Envoy and xDS APIs, Apache-2.0)."]
    for name in index:
        if hasattr(types[name], "fields"):
            fields = sorted(types[name].fields, key=lambda field: field.number)
            lines.append(" ".join(["M", name, *(describe(field, index) for field in fields)]))
        else:
            lines.append(" ".join(["E", name, *(f"{v.name}:{v.number}" for v in types[name].values)]))
    (HERE / "schema.txt").write_text("\n".join(lines) + "\n")

    rng = random.Random(1)
    lines = []
    for root in roots:
        message = root()
        fill(message, 3, rng, roots)
        row = {
            "type": root.DESCRIPTOR.full_name,
            "hex": message.SerializeToString(deterministic=True).hex(),
            "json": json_format.MessageToDict(message, preserving_proto_field_name=True),
            "camel": json_format.MessageToDict(message, use_integers_for_enums=True),
        }
        lines.append(json.dumps(row, separators=(",", ":")))
    (HERE / "testdata/messages.jsonl").write_text("\n".join(lines) + "\n")


if __name__ == "__main__":
    main()
