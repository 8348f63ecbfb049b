// /v1/catalog/gateway-services and /v1/mesh/services
// (docs/reference/api/discovery-chain.md#gateways).
#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/api/blocking.h"
#include "core/api/endpoint.h"
#include "core/api/long_reads.h"
#include "core/api/permission.h"
#include "core/base/ids.h"
#include "core/base/status.h"
#include "core/catalog/instances.h"
#include "core/catalog/kept.h"
#include "core/catalog/scan_cache.h"
#include "core/catalog/scan_state.h"
#include "core/catalog/scans.h"
#include "core/catalog/service.h"
#include "core/http/message.h"
#include "core/mesh/config/api_gateway.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/entry_watch.h"
#include "core/mesh/config/feature.h"
#include "core/mesh/config/gateways.h"
#include "core/mesh/config/request.h"
#include "core/mesh/config/store.h"
#include "core/mesh/config/tenancy.h"
#include "core/mesh/defaults/merge.h"
#include "core/mesh/defaults/name.h"
#include "core/record/codec.h"
#include "core/record/json_view.h"
#include "core/record/json_writer.h"
#include "core/state/meta.h"
#include "core/state/table.h"
#include "core/state/table_store.h"
#include "core/state/watch_index.h"

namespace konsul::mesh {
namespace {

namespace json = boost::json;
using api::FrozenTables;
using record::JsonView;
using state::Table;

constexpr size_t kResponseBytesMax = 32 << 20;
constexpr size_t kNameWork = api::LongReads::kRowBytes;

// Service names by their lower case.
using Names = std::map<std::string, std::string>;

// The index of `query` must include that of kServices.
absl::StatusOr<Candidates> FindCandidates(api::Call& call, api::Query query) {
  using catalog::Match;
  static constexpr char kInMesh = 'm', kPlain = 'p';  // ascending
  const auto classify = [](const FrozenTables&, absl::string_view,
                           absl::string_view value) -> absl::StatusOr<Match> {
    KONSUL_ASSIGN_OR_RETURN(const auto instance, record::Decode<catalog::Service>(value));
    const std::string name = catalog::ConnectedName(instance);
    if (name.empty() && !IsPlain(instance)) return Match();
    return Match{.verdict = Match::Verdict::kMatched,
                 .texts = {name.empty() ? kPlain + instance.name : kInMesh + name}};
  };
  KONSUL_ASSIGN_OR_RETURN(catalog::ScanCache::Snapshot snapshot,
                          catalog::FreezeAndScan(call, query,
                                                 {.name = "mesh services",
                                                  .kind = catalog::Scan::Kind::kTotal,
                                                  .table = Table::kServices,
                                                  .classify = classify}));
  Candidates found{std::move(snapshot.tables), {}, {}};
  for (const auto& group : snapshot.result->groups) {
    for (const auto& [text, count] : group->counts) {
      KONSUL_RETURN_IF_ERROR(found.tables->Work(kNameWork));
      const std::string name = KeyIn(call, text.substr(1)), key = absl::AsciiStrToLower(name);
      if (found.in_mesh.contains(key)) continue;
      (text[0] == kInMesh ? found.in_mesh : found.plain).emplace(key, name);
    }
  }
  return found;
}

bool IsWildcard(const json::value& service) {
  return Name::FromKey(JsonView(service)["Name"].Text()).name == "*";
}

// The listeners of an ingress gateway, or a terminating gateway itself: each has Services.
std::vector<const json::object*> OwnersOf(const json::object& gateway) {
  std::vector<const json::object*> owners = {&gateway};
  for (JsonView each : JsonView(gateway, "Listeners").List()) owners.push_back(&each.Object());
  return owners;
}

// Empty if there is none.
absl::StatusOr<json::object> FindGateway(Entries& entries, absl::string_view name) {
  for (const absl::string_view kind : {kIngressGateway, kTerminatingGateway}) {
    KONSUL_ASSIGN_OR_RETURN(const json::object* gateway, entries.Find(kind, name));
    if (gateway != nullptr) return *gateway;
  }
  return BindGateway(entries, name);
}

// A service behind a gateway. The pointers lead into the gateway's entry.
struct Link {
  std::string service;
  const json::object* owner;
  const json::value* settings;
};
using Links = std::map<std::pair<std::string, int64_t>, Link>;  // by service in lower case and port

absl::Status TooLarge() {
  return absl::OutOfRangeError(absl::StrCat("The gateway's services exceed ", kResponseBytesMax,
                                            " bytes; use fewer wildcards"));
}

// `any` is the wildcard of the namespace of `candidates`.
absl::StatusOr<Links> LinksOf(const json::object& gateway, const Candidates& candidates,
                              const std::string& any) {
  constexpr size_t kLinkBytesMin = 128;
  StoredEntries entries(*candidates.tables);
  Names protocols;
  Links links;
  for (const json::object* owner : OwnersOf(gateway)) {
    const int64_t* port = JsonView(*owner, "Port").Value().if_int64();
    const auto key_of = [&](const std::string& name) {
      return std::pair(absl::AsciiStrToLower(name), port == nullptr ? 0 : *port);
    };
    const bool listener = owner != &gateway;
    for (const json::value& each : JsonView(*owner, "Services").Array()) {
      if (!IsWildcard(each)) {
        const std::string name = JsonView(each)["Name"].Text();
        links.insert_or_assign(key_of(name), Link{name, owner, &each});
        continue;
      }
      if (JsonView(each)["Name"].Text() != any) continue;
      for (const auto& [key, name] : listener ? candidates.in_mesh : candidates.plain) {
        KONSUL_RETURN_IF_ERROR(candidates.tables->Work(kNameWork));
        if (listener && !protocols.contains(key)) {
          KONSUL_ASSIGN_OR_RETURN(protocols[key], WildcardProtocolOf(entries, name));
        }
        if (listener && protocols[key] != JsonView(*owner, "Protocol").Text()) continue;
        links.emplace(key_of(name), Link{name, owner, &each});
        if (links.size() * kLinkBytesMin > kResponseBytesMax) return TooLarge();
      }
    }
  }
  return links;
}

json::object Show(const json::object& gateway, const Link& link) {
  json::object row = {{"Gateway", json::object{{"Name", JsonView(gateway, "Name").Value()}}},
                      {"Service", json::object{{"Name", link.service}}},
                      {"GatewayKind", JsonView(gateway, "Kind").Value()}};
  for (const char* name : {"Gateway", "Service"}) UnfoldName(row[name].get_object(), "Name", false);
  for (const char* name : {"Port", "Protocol"}) {
    central::SetIfAny(row, name, JsonView(*link.owner, name).Value());
  }
  for (const char* name : {"Hosts", "CAFile", "CertFile", "KeyFile", "SNI"}) {
    central::SetIfAny(row, name, JsonView(*link.settings)[name].Value());
  }
  central::SetIfAny(row, "FromWildcard", IsWildcard(*link.settings));
  for (const char* name : {"CreateIndex", "ModifyIndex"})
    row[name] = JsonView(gateway, name).Value();
  return row;
}

api::Answer GatewayServices(api::Call& call) {
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing gateway name");
  KONSUL_RETURN_IF_ERROR(CheckTenancy(call.request));
  const std::string name =
      Name(call.rest, call.request.Query("gateway-ns").value_or(call.caller.name_space)).Key();
  Rights rights(call);
  KONSUL_RETURN_IF_ERROR(rights.Require(api::Resource::kService, name, api::Access::kRead));
  json::object gateway;
  bool wildcard = false;  // stays set, because FindCandidates runs the query again
  const auto query = [&](const state::ReadTxn& txn,
                         state::WatchSet& watches) -> absl::StatusOr<Index> {
    const EntryWatch watched(call.node, txn, watches, {Entry::kTable, Table::kServices});
    StoredEntries entries(watched);
    KONSUL_ASSIGN_OR_RETURN(gateway, FindGateway(entries, name));
    for (const json::object* owner : OwnersOf(gateway)) {
      wildcard |= absl::c_any_of(JsonView(*owner, "Services").Array(), &IsWildcard);
    }
    if (!wildcard) return entries.index();
    watched.Widen();
    KONSUL_ASSIGN_OR_RETURN(const Index services, state::LastChange(watched, Table::kServices));
    KONSUL_ASSIGN_OR_RETURN(const Index changed, state::LastChange(watched, Entry::kTable));
    return std::max(services, changed);
  };
  Candidates candidates;
  KONSUL_ASSIGN_OR_RETURN(candidates.tables, api::Freeze(call, query));
  if (wildcard) {
    candidates.tables.reset();
    KONSUL_ASSIGN_OR_RETURN(candidates, FindCandidates(call, query));
  }
  KONSUL_ASSIGN_OR_RETURN(const Links links, LinksOf(gateway, candidates, KeyIn(call, "*")));
  record::JsonWriter out(call.request.HasQuery("pretty"));
  out.BeginArray();
  for (const auto& [key, link] : links) {
    const size_t before = out.size();
    const bool visible = rights.Allows(api::Resource::kService, link.service, api::Access::kRead);
    call.caller.filtered |= !visible;
    if (visible) catalog::CopyJson(Show(gateway, link), out);
    if (out.size() > kResponseBytesMax) return TooLarge();
    KONSUL_RETURN_IF_ERROR(candidates.tables->Work(kNameWork + out.size() - before));
  }
  out.EndArray();
  KONSUL_RETURN_IF_ERROR(candidates.tables->status());
  return http::Response::Json(200, out.Take());
}

api::Answer MeshServices(api::Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckTenancy(call.request));
  KONSUL_ASSIGN_OR_RETURN(const Candidates found, FindMeshServices(call));
  record::JsonWriter out(call.request.HasQuery("pretty"));
  out.BeginArray();
  for (const auto& each : found.in_mesh) {
    const std::string name = Name::FromKey(each.second).name;
    KONSUL_RETURN_IF_ERROR(found.tables->Work(kNameWork));
    if (call.caller.Sees(api::Resource::kService, name)) out.String(name);
  }
  out.EndArray();
  KONSUL_RETURN_IF_ERROR(found.tables->status());
  return http::Response::Json(200, out.Take());
}

}  // namespace

absl::StatusOr<Candidates> FindMeshServices(api::Call& call) {
  const auto query = [](const state::ReadTxn& txn, state::WatchSet& watches) {
    return catalog::WatchTables(txn, watches, {Table::kServices, Entry::kTable});
  };
  KONSUL_ASSIGN_OR_RETURN(Candidates found, FindCandidates(call, query));
  KONSUL_RETURN_IF_ERROR(
      StoredEntries(*found.tables).ForEach(kTerminatingGateway, [&](const json::object& gateway) {
        for (const JsonView each : JsonView(gateway, "Services").List()) {
          const std::string key = each["Name"].Text();
          if (Name::FromKey(key).space != call.caller.name_space) continue;
          if (IsWildcard(each.Value())) {
            found.in_mesh.merge(found.plain);
          } else {
            found.in_mesh.emplace(absl::AsciiStrToLower(key), key);
          }
        }
        return absl::OkStatus();
      }));
  return found;
}

api::Endpoints GatewayEndpoints() {
  return {
      {.method = "GET",
       .path = "/v1/catalog/gateway-services/{gateway}",
       .name = "catalogGatewayServices",
       .about = "List the services of an ingress or terminating gateway.",
       .needs = api::kServiceRead.OnPath(),
       .handler = &GatewayServices,
       .reads = api::Reads::kBlocking,
       .parameters = {"gateway-ns"},
       .tenancy = api::Tenancy::kScoped},
      {.method = "GET",
       .path = "/v1/mesh/services",
       .name = "meshServices",
       .about = "List the names of the services in the mesh.",
       .needs = api::kServiceRead.Rows(),
       .handler = &MeshServices,
       .reads = api::Reads::kBlocking,
       .tenancy = api::Tenancy::kScoped},
  };
}

}  // namespace konsul::mesh
