// /v1/discovery-chain, /v1/mesh/service-config and /v1/mesh/api-gateway
// (docs/reference/api/discovery-chain.md).
#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/api/flag.h"
#include "core/api/permission.h"
#include "core/base/ids.h"
#include "core/base/status.h"
#include "core/base/time.h"
#include "core/http/message.h"
#include "core/mesh/ca/trust_domain.h"
#include "core/mesh/config/api_gateway.h"
#include "core/mesh/config/chain.h"
#include "core/mesh/config/entry_watch.h"
#include "core/mesh/config/exported_routing.h"
#include "core/mesh/config/extensions.h"
#include "core/mesh/config/feature.h"
#include "core/mesh/config/request.h"
#include "core/mesh/config/service_config.h"
#include "core/mesh/config/store.h"
#include "core/mesh/config/tenancy.h"
#include "core/mesh/defaults/merge.h"
#include "core/mesh/defaults/name.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "core/record/text.h"
#include "core/state/meta.h"
#include "core/state/rows.h"
#include "core/state/table.h"
#include "core/state/table_store.h"
#include "core/state/watch_index.h"

namespace konsul::mesh {
namespace {

namespace json = boost::json;
using record::JsonView;

constexpr size_t kProtocolBytesMax = 64;

absl::Status Undecodable(absl::string_view name, absl::string_view expected) {
  return absl::InvalidArgumentError(
      absl::StrCat("Request decoding failed: ", name, " must be ", expected));
}

// Keys may be in any case, with or without underscores. Null if `parent` is.
absl::StatusOr<json::value> Member(const json::value& parent, absl::string_view parent_name,
                                   absl::string_view name) {
  if (!parent.is_null() && !parent.is_object()) return Undecodable(parent_name, "a JSON object");
  for (const auto& [key, value] : JsonView(parent).Object()) {
    if (absl::EqualsIgnoreCase(absl::StrReplaceAll(std::string(key), {{"_", ""}}), name)) {
      return value;
    }
  }
  return json::value();
}

// From the body of a POST, or else from the query.
absl::Status ReadOverrides(const http::Request& request, ChainRequest& chain) {
  json::value body;
  if (request.method == "POST") {
    KONSUL_ASSIGN_OR_RETURN(body, record::ParseJson(request.body));
  }
  KONSUL_ASSIGN_OR_RETURN(json::value protocol, Member(body, "the body", "OverrideProtocol"));
  KONSUL_ASSIGN_OR_RETURN(json::value timeout, Member(body, "the body", "OverrideConnectTimeout"));
  KONSUL_ASSIGN_OR_RETURN(const json::value gateway,
                          Member(body, "the body", "OverrideMeshGateway"));
  KONSUL_ASSIGN_OR_RETURN(json::value mode, Member(gateway, "OverrideMeshGateway", "Mode"));
  for (const auto& [value, parameter] : {std::pair(&protocol, "override-protocol"),
                                         {&timeout, "override-connect-timeout"},
                                         {&mode, "override-mesh-gateway"}}) {
    if (value->is_null()) *value = std::string(request.Query(parameter).value_or(""));
  }
  if (!protocol.is_string() || protocol.get_string().size() > kProtocolBytesMax) {
    return Undecodable("OverrideProtocol", "the name of a protocol");
  }
  chain.protocol = JsonView(protocol).Text();
  if (mode != "" && mode != "none" && mode != "local" && mode != "remote") {
    return absl::InvalidArgumentError("Invalid OverrideMeshGateway.Mode parameter");
  }
  chain.mesh_gateway = JsonView(mode).Text();
  const std::optional<Duration> duration = timeout == "" ? Duration()
                                           : timeout.is_int64()
                                               ? Duration(timeout.get_int64())
                                               : record::ParseDuration(JsonView(timeout).Text());
  if (!duration) return Undecodable("OverrideConnectTimeout", "a duration such as \"5s\"");
  chain.connect_timeout = *duration;
  return absl::OkStatus();
}

// A parked request comes again without its body, so it holds the overrides.
absl::StatusOr<ChainRequest> OverridesOf(api::Call& call) {
  const bool posted = call.request.method == "POST";
  if (const auto& parked = call.request.parked; posted && parked != nullptr) {
    if (!parked->held.empty()) return *static_cast<ChainRequest*>(parked->held.front().get());
    return absl::ResourceExhaustedError("The request was delayed by a rate limit; send it again");
  }
  ChainRequest overrides;
  KONSUL_RETURN_IF_ERROR(ReadOverrides(call.request, overrides));
  if (posted) call.held.push_back(std::make_shared<ChainRequest>(overrides));
  return overrides;
}

// EntryWatch does not count its reads, so pipelined requests need this to yield.
api::Answer Respond(api::Call& call, const json::value& value) {
  http::Response response = ValueReply(call.request, value);
  KONSUL_RETURN_IF_ERROR(call.node.long_reads.Work(response.body.size()));
  return response;
}

// /v1/health/connect lists one namespace, so chains name the gateways in others. Returns the index
// of what it has read. Reads nothing in a cluster without namespaces.
absl::StatusOr<Index> FindForeignGateways(const state::ReadTxn& txn, state::WatchSet& watches,
                                          ChainRequest& request) {
  request.foreign_gateways.clear();
  const std::string prefix = EntryKey(kTerminatingGateway, "");
  watches.Prefix(Entry::kTable, prefix);
  bool any = false;
  txn.ScanPrefix(state::Table::kNamespaces, "", [&](absl::string_view name, absl::string_view) {
    any = name != api::kDefaultNamespace;
    return !any;
  });
  if (!any) return Index();
  KONSUL_ASSIGN_OR_RETURN(Index index, state::LastRemoval(txn, Entry::kTable));
  KONSUL_RETURN_IF_ERROR(state::ScanRows<Entry>(txn, prefix, [&](const Entry& entry) {
    index = std::max(index, Index(entry.modify_index));
    if (!HasQualifiedNames(entry)) return true;
    const json::object json = entry.Json();
    const Name gateway = Name::FromKey(entry.name);
    for (const JsonView each : JsonView(json, "Services").List()) {
      const Name linked = Name::FromKey(each["Name"].Text());
      if (linked.space != gateway.space) request.foreign_gateways.emplace_back(linked, gateway);
    }
    return true;
  }));
  return index;
}

}  // namespace

api::Answer ReadChainOf(api::Call& call, const std::string& service) {
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing chain name");
  KONSUL_ASSIGN_OR_RETURN(ChainRequest request, OverridesOf(call));
  request.service = service;
  request.datacenter = std::string(call.request.Query("compile-dc").value_or(""));
  if (request.datacenter.empty()) request.datacenter = call.node.options.datacenter;
  KONSUL_RETURN_IF_ERROR(ca::EnsureInitialized(call.node.root));
  json::object response;
  const auto query = [&](const state::ReadTxn& txn,
                         state::WatchSet& watches) -> absl::StatusOr<Index> {
    // Not from `txn`, which may suspend.
    KONSUL_ASSIGN_OR_RETURN(request.trust_domain,
                            ca::TrustDomain(*call.node.store.Read(), &watches));
    if (request.trust_domain.empty()) {
      return absl::UnavailableError("The mesh CA is not initialized yet; try again");
    }
    KONSUL_ASSIGN_OR_RETURN(const Index gateways,
                            FindForeignGateways(*call.node.store.Read(), watches, request));
    const auto* const imports = call.node.root.Find<ImportedRouting>();
    const bool follows_peers = imports != nullptr && imports->watch(call, watches);
    const EntryWatch watched(call.node, txn, watches);
    KONSUL_ASSIGN_OR_RETURN(const Index roots, state::LastChange(watched, state::Table::kCaRoots));
    StoredEntries entries(watched);
    Index imported;
    KONSUL_ASSIGN_OR_RETURN(response["Chain"],
                            follows_peers
                                ? CompileWithPeers(*imports, watched, entries, request, imported)
                                : CompileChain(entries, request));
    return std::max({roots, gateways, imported, entries.index()});
  };
  KONSUL_RETURN_IF_ERROR(api::Freeze(call, query).status());
  return Respond(call, std::move(response));
}

namespace {

api::Answer ReadChain(api::Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckTenancy(call.request));
  return ReadChainOf(call, KeyIn(call, call.rest));
}

// Adds the peers that may call the service: by its own name, or through the routing of another.
// Returns the index of what it has read besides `entries`.
absl::StatusOr<Index> AddCallingPeers(api::Node& root, const EntryWatch& watched, Entries& entries,
                                      const std::string& service, json::object& config) {
  KONSUL_ASSIGN_OR_RETURN(const json::object* exports, entries.Find(kExportedServices, "default"));
  if (exports == nullptr) return Index();
  std::set<std::string> peers = ConsumersOf(*exports, service);
  watched.Widen();
  KONSUL_ASSIGN_OR_RETURN(const auto reach, root.Get<ExportedRouting>().Current());
  for (const auto& [peer, services] : reach->peers) {
    const auto found = services.find(absl::AsciiStrToLower(service));
    if (found != services.end() && found->second.is_target) peers.insert(peer);
  }
  central::SetIfAny(config, "ExportedTo", json::array(peers.begin(), peers.end()));
  return reach->index;
}

api::Answer ReadServiceConfig(api::Call& call) {
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing service name");
  KONSUL_RETURN_IF_ERROR(CheckTenancy(call.request));
  central::Subject subject{.service = KeyIn(call, call.rest)};
  KONSUL_ASSIGN_OR_RETURN(subject.inferred, api::ParseFlag(call.request, "inferred"));
  for (const absl::string_view name : call.request.QueryAll("upstream")) {
    subject.upstreams.emplace(name);
  }
  json::object config;
  const auto query = [&](const state::ReadTxn& txn,
                         state::WatchSet& watches) -> absl::StatusOr<Index> {
    const EntryWatch watched(call.node, txn, watches);
    StoredEntries entries(watched);
    KONSUL_ASSIGN_OR_RETURN(config, ResolveConfig(entries, subject));
    if (subject.inferred ||
        !call.caller.Allows(api::Resource::kService, call.rest, api::Access::kWrite)) {
      return entries.index();
    }
    KONSUL_RETURN_IF_ERROR(AddInboundConfig(entries, subject.service, config));
    KONSUL_RETURN_IF_ERROR(AddExtensions(entries, subject.service, config));
    KONSUL_ASSIGN_OR_RETURN(const Index routing, AddCallingPeers(call.node.root, watched, entries,
                                                                 subject.service, config));
    return std::max(routing, entries.index());
  };
  // One change wakes the queries of all sidecars. They wait for its result here, without tables.
  KONSUL_RETURN_IF_ERROR(call.node.root.Get<ExportedRouting>().Current().status());
  KONSUL_RETURN_IF_ERROR(api::Freeze(call, query).status());
  // An agent of version 1.0 runs no extensions. A requirement that no token meets makes it deny.
  if (config.contains("ExtensionsRestrict") && !call.request.HasQuery("extensions")) {
    config["JWT"] = json::object{
        {"Providers", json::array{json::object{{"Name", "upgrade-the-agent-for-extensions"}}}}};
  }
  return Respond(call, std::move(config));
}

api::Answer ReadApiGateway(api::Call& call) {
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing gateway name");
  json::object gateway;
  const auto query = [&](const state::ReadTxn& txn,
                         state::WatchSet& watches) -> absl::StatusOr<Index> {
    StoredEntries entries(txn, &watches);
    KONSUL_ASSIGN_OR_RETURN(gateway, BindGateway(entries, KeyIn(call, call.rest)));
    return entries.index();
  };
  KONSUL_RETURN_IF_ERROR(api::Freeze(call, query).status());
  return Respond(call, std::move(gateway));
}

}  // namespace

api::Endpoints ChainEndpoints() {
  return {
      {.method = "GET",
       .path = "/v1/discovery-chain/{service}",
       .name = "discoveryChain",
       .about = "Read a service's compiled discovery chain.",
       .needs = api::kServiceRead.OnPath(),
       .handler = &ReadChain,
       .reads = api::Reads::kBlocking,
       .parameters = {"peer", "compile-dc", "override-protocol", "override-connect-timeout",
                      "override-mesh-gateway"},
       .uses = api::Uses::kService},
      {.method = "POST",
       .path = "/v1/discovery-chain/{service}",
       .name = "discoveryChainOverride",
       .about = "Read a service's discovery chain, compiled with an upstream's overrides.",
       .needs = api::kServiceRead.OnPath(),
       .handler = &ReadChain,
       .reads = api::Reads::kBlocking,
       .parameters = {"compile-dc"},
       .uses = api::Uses::kService},
      {.method = "GET",
       .path = "/v1/mesh/service-config/{service}",
       .name = "meshServiceConfig",
       .about = "Resolve proxy-defaults and service-defaults for a service and its upstreams.",
       .needs = api::kServiceRead.OnPath(),
       .handler = &ReadServiceConfig,
       .reads = api::Reads::kBlocking,
       .parameters = {"upstream", "inferred", "extensions"},
       .uses = api::Uses::kService},
      {.method = "GET",
       .path = "/v1/mesh/api-gateway/{gateway}",
       .name = "meshApiGateway",
       .about = "Read an API gateway's listeners with their routes, certificates and keys.",
       .needs = api::kServiceWrite.OnPath(),
       .handler = &ReadApiGateway,
       .reads = api::Reads::kBlocking},
  };
}

}  // namespace konsul::mesh
