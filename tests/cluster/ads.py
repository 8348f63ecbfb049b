"""An ADS client on grpcio, which decodes responses with Envoy's own protobuf definitions."""

import contextlib
import importlib
import queue
import threading
from typing import Any

import grpc
from envoy.service.discovery.v3 import ads_pb2_grpc, discovery_pb2
from google.protobuf import json_format
from harness import DEADLINE

TYPES = {"CDS": "config.cluster.v3.Cluster", "EDS": "config.endpoint.v3.ClusterLoadAssignment",
         "LDS": "config.listener.v3.Listener", "RDS": "config.route.v3.RouteConfiguration",
         "SDS": "extensions.transport_sockets.tls.v3.Secret"}
URLS = {kind: f"type.googleapis.com/envoy.{name}" for kind, name in TYPES.items()}
MODULES = """config.cluster.v3.cluster config.endpoint.v3.endpoint config.listener.v3.listener
        config.route.v3.route extensions.transport_sockets.tls.v3.tls
        extensions.filters.http.rbac.v3.rbac extensions.filters.http.router.v3.router
        extensions.filters.network.http_connection_manager.v3.http_connection_manager
        extensions.filters.network.rbac.v3.rbac extensions.filters.network.tcp_proxy.v3.tcp_proxy
        extensions.filters.listener.original_dst.v3.original_dst
        extensions.upstreams.http.v3.http_protocol_options"""
for module in MODULES.split():
    importlib.import_module(f"envoy.{module}_pb2")


class Ads:
    """One stream. It accepts every response, unless `rejects` or `silent` says otherwise."""

    def __init__(self, channel: grpc.Channel, node: dict[str, Any], delta: bool = True,
                 token: str = "") -> None:
        self.node, self.delta = node, delta
        self.have: dict[str, dict[str, Any]] = {kind: {} for kind in TYPES}  # by name, as JSON
        self.versions: dict[str, dict[str, str]] = {kind: {} for kind in TYPES}
        self.names: dict[str, list[str]] = {}
        self.log: list[tuple[str, list[str]]] = []  # the type and the names of each response
        self.rejects = ""  # a response that contains this text
        self.silent: set[str] = set()  # types that are never answered
        self.requests: queue.Queue[Any] = queue.Queue()
        stub = ads_pb2_grpc.AggregatedDiscoveryServiceStub(channel)
        method = stub.DeltaAggregatedResources if delta else stub.StreamAggregatedResources
        self.call = method(iter(self.requests.get, None), metadata=[("x-consul-token", token)] * bool(token))
        self.reader = threading.Thread(target=self._read, daemon=True)
        self.reader.start()

    def subscribe(self, kind: str, *names: str, **fields: Any) -> Ads:
        self.names[kind] = list(names)
        if self.delta:
            fields["resource_names_subscribe"] = names
        self._send(kind, node=self.node, **fields)
        return self

    def subscribe_all(self) -> Ads:
        for kind in TYPES:
            self.subscribe(kind)
        return self

    def end(self) -> tuple[str, str]:
        """Waits for the end of the stream. Returns its status code and message."""
        self.reader.join(DEADLINE)
        assert not self.reader.is_alive(), "the stream is still open"
        return self.call.code().name, self.call.details()

    def close(self) -> None:
        self.call.cancel()
        self.requests.put(None)

    def _send(self, kind: str, **fields: Any) -> None:
        self.requests.put(
            discovery_pb2.DeltaDiscoveryRequest(type_url=URLS[kind], **fields) if self.delta else
            discovery_pb2.DiscoveryRequest(type_url=URLS[kind], resource_names=self.names[kind], **fields))

    def _read(self) -> None:
        with contextlib.suppress(grpc.RpcError):
            for response in self.call:
                self._handle(response)

    def _handle(self, response: Any) -> None:
        kind = next(kind for kind, url in URLS.items() if url == response.type_url)
        resources = {}
        for each in response.resources:
            resource = json_format.MessageToDict(each.resource if self.delta else each,
                                                 preserving_proto_field_name=True)
            del resource["@type"]
            name = resource.get("name") or resource["cluster_name"]
            resources[name] = resource
            self.versions[kind][name] = each.version if self.delta else response.version_info
        self.log.append((kind, sorted(resources)))
        if self.rejects and self.rejects in str(resources):
            self._send(kind, response_nonce=response.nonce, error_detail={"message": "no \x1b<b>"})
            return
        kept = {} if not self.delta and kind in ("CDS", "LDS") else self.have[kind]
        removed = response.removed_resources if self.delta else ()
        self.have[kind] = {name: kept[name] for name in kept if name not in removed} | resources
        if kind not in self.silent:
            self._send(kind, response_nonce=response.nonce)
