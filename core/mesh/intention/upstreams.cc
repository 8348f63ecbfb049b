// /v1/mesh/upstreams and /v1/mesh/virtual-address: what transparent proxies may call, and under
// which addresses (docs/reference/api/discovery-chain.md#transparent-proxies).
#include <optional>
#include <string>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/api/mesh.h"
#include "core/base/status.h"
#include "core/mesh/config/addresses.h"
#include "core/mesh/config/entry_watch.h"
#include "core/mesh/config/gateways.h"
#include "core/mesh/config/place.h"
#include "core/mesh/config/store.h"
#include "core/mesh/defaults/merge.h"
#include "core/mesh/defaults/name.h"
#include "core/mesh/intention/feature.h"
#include "core/mesh/intention/handlers.h"
#include "core/mesh/intention/intention.h"
#include "core/record/json_writer.h"
#include "core/state/meta.h"
#include "core/state/rows.h"

namespace konsul::intention {
namespace {

namespace json = boost::json;
using mesh::Entry;
using mesh::Name;
using record::JsonView;

// The default policy decides requests that no permission matches.
bool AllowsAny(const std::optional<json::object>& intention, bool by_default) {
  if (!intention) return by_default;
  const std::vector<JsonView> permissions = JsonView(*intention, "Permissions").List();
  if (permissions.empty()) return JsonView(*intention, "Action").Text() == "allow";
  return by_default || absl::c_any_of(permissions, [](JsonView each) {
           return each["Action"].Text() == "allow";
         });
}

// Adds the services in the call's namespace whose entry of this kind `wanted` accepts. Every proxy
// repeats this after each change, so it parses no entry.
absl::Status AddNamed(const api::Call& call, absl::string_view kind, mesh::Candidates& found,
                      absl::FunctionRef<bool(const std::string& body)> wanted) {
  return state::ScanRows<Entry>(
      *found.tables, mesh::EntryKey(kind, mesh::KeyIn(call, "")), [&](const Entry& entry) {
        const Name name = Name::FromKey(entry.name);
        if (name.space == call.caller.name_space && name.name != kWildcard && wanted(entry.body)) {
          found.in_mesh.emplace(absl::AsciiStrToLower(entry.name), entry.name);
        }
        return true;
      });
}

// A superset of what `source` may call. The catalog counts only if it may call unnamed services.
absl::StatusOr<mesh::Candidates> FindCallees(api::Call& call, const Name& source, bool by_default) {
  bool any = false;
  const auto query = [&](const state::ReadTxn& txn,
                         state::WatchSet& watches) -> absl::StatusOr<Index> {
    const mesh::EntryWatch watched(call.node, txn, watches,
                                   {Entry::kTable, state::Table::kServices});
    watches.Prefix(Entry::kTable, "");
    mesh::StoredEntries entries(watched);
    KONSUL_ASSIGN_OR_RETURN(const auto rule,
                            Deciding(entries, source.Key(), mesh::KeyIn(call, kWildcard)));
    any = AllowsAny(rule, by_default);
    if (any) watched.Widen();
    KONSUL_ASSIGN_OR_RETURN(const Index services,
                            state::LastChange(watched, state::Table::kServices));
    KONSUL_ASSIGN_OR_RETURN(const Index changed, state::LastChange(watched, Entry::kTable));
    return any ? std::max(services, changed) : changed;
  };
  mesh::Candidates found;
  KONSUL_ASSIGN_OR_RETURN(found.tables, api::Freeze(call, query));
  if (any) {
    found.tables.reset();
    KONSUL_ASSIGN_OR_RETURN(found, mesh::FindMeshServices(call));
    KONSUL_RETURN_IF_ERROR(AddNamed(
        call, mesh::kServiceDefaults, found,
        [](const std::string& body) { return absl::StrContains(body, R"("Destination":{)"); }));
    for (const auto kind : {mesh::kServiceRouter, mesh::kServiceSplitter, mesh::kServiceResolver}) {
      KONSUL_RETURN_IF_ERROR(AddNamed(call, kind, found, [](const std::string&) { return true; }));
    }
  }
  record::JsonWriter quoted(false);
  quoted.String(source.Key());
  const std::string needle = absl::AsciiStrToLower(quoted.Take());
  KONSUL_RETURN_IF_ERROR(
      AddNamed(call, mesh::kServiceIntentions, found, [&](const std::string& body) {
        return absl::StrContains(body, "*\"") ||
               absl::StrContains(absl::AsciiStrToLower(body), needle);
      }));
  return found;
}

api::Answer ListUpstreams(api::Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckRequest(call));
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing service name");
  const Name source(call.rest, call.request.Query("source-ns").value_or(call.caller.name_space));
  const bool by_default = DefaultPolicy::Of(call.node.root).allows;
  KONSUL_ASSIGN_OR_RETURN(mesh::Candidates found, FindCallees(call, source, by_default));
  json::array upstreams;
  std::vector<std::string> addressed;
  mesh::StoredEntries entries(*found.tables);
  for (const auto& [lower, key] : found.in_mesh) {
    const Name name = Name::FromKey(key);
    KONSUL_ASSIGN_OR_RETURN(const auto rule, Deciding(entries, source.Key(), key));
    if (!AllowsAny(rule, by_default) || !call.caller.Sees(api::Resource::kService, name.name))
      continue;
    json::object upstream = {{"DestinationName", name.name}, {"DestinationNamespace", name.space}};
    for (const auto& [kind, of] :
         {std::pair(mesh::kProxyDefaults, std::string("global")), {mesh::kServiceDefaults, key}}) {
      KONSUL_ASSIGN_OR_RETURN(const json::object* defaults, entries.Find(kind, of));
      if (defaults == nullptr) continue;
      central::SetIfAny(upstream, "Destination", JsonView(*defaults, "Destination").Value());
      central::SetIfAny(upstream, "DialedDirectly",
                        JsonView(*defaults, "TransparentProxy")["DialedDirectly"].Value());
    }
    if (!upstream.contains("Destination")) addressed.push_back(key);
    upstreams.push_back(std::move(upstream));
  }
  KONSUL_RETURN_IF_ERROR(found.tables->status());
  found.tables.reset();
  KONSUL_RETURN_IF_ERROR(mesh::EnsureAddresses(call.node.root, addressed));
  for (json::value& each : upstreams) {
    if (JsonView(each)["Destination"]) continue;
    KONSUL_RETURN_IF_ERROR(call.node.long_reads.Work(api::LongReads::kRowBytes));
    const std::string key = Name::OfUpstream(JsonView(each)).Key();
    KONSUL_ASSIGN_OR_RETURN(each.get_object()["VirtualIPs"],
                            mesh::AddressesOf(*call.node.root.store.Read(), key));
  }
  return mesh::ValueReply(call.request, upstreams);
}

// Names that nothing stands for get no address, so that lookups cannot fill the table.
absl::StatusOr<bool> IsInMesh(const api::Call& call, const Name& name) {
  for (const auto kind : {mesh::kServiceRouter, mesh::kServiceSplitter, mesh::kServiceResolver}) {
    KONSUL_RETURN_IF_ERROR(call.node.long_reads.Work(api::LongReads::kRowBytes));
    KONSUL_ASSIGN_OR_RETURN(
        const auto entry,
        state::FindRow<Entry>(*call.node.store.Read(), mesh::EntryKey(kind, name.Key())));
    if (entry) return true;
  }
  if (call.node.Find<api::Mesh>() == nullptr) return false;
  std::vector<http::QueryParameter> query = {{"ns", name.space}, {"stale", ""}};
  if (!name.peer.empty()) query.push_back({"peer", name.peer});
  json::value instances;
  const absl::Status status =
      Query(call, "/v1/health/connect/" + name.name, query, instances).status();
  if (absl::IsOutOfRange(status)) return true;
  KONSUL_RETURN_IF_ERROR(status);
  return !JsonView(instances).IsEmpty();
}

api::Answer ReadAddress(api::Call& call) {
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing service name");
  const absl::string_view peer = call.request.Query("peer").value_or("");
  const Name name(call.rest,
                  peer.empty() ? call.caller.name_space : call.request.Query("ns").value_or(""),
                  peer);
  KONSUL_RETURN_IF_ERROR(
      mesh::Rights(call).Require(api::Resource::kService, name.Key(), api::Access::kRead));
  KONSUL_RETURN_IF_ERROR(
      call.node.consensus.ReadBarrier(call.read.consistency, call.node.ReadDeadline()).status());
  KONSUL_ASSIGN_OR_RETURN(json::array addresses,
                          mesh::AddressesOf(*call.node.store.Read(), name.Key()));
  if (addresses.empty() || !peer.empty()) {  // the lookup also authorizes reading a peer's service
    KONSUL_ASSIGN_OR_RETURN(const bool exists, IsInMesh(call, name));
    if (!exists)
      return absl::NotFoundError(
          absl::StrCat("Service ", mesh::InQuotes(name.Key()), " is not in the mesh"));
    KONSUL_RETURN_IF_ERROR(mesh::EnsureAddresses(call.node, {name.Key()}));
    KONSUL_ASSIGN_OR_RETURN(addresses, mesh::AddressesOf(*call.node.store.Read(), name.Key()));
  }
  if (addresses.empty())
    return absl::FailedPreconditionError(
        "All virtual addresses are in use, or all of this namespace or peer; declare an upstream "
        "with a local port instead");
  return mesh::ValueReply(call.request, json::object{{"VirtualIPs", addresses}});
}

}  // namespace

api::Endpoints UpstreamEndpoints() {
  return {{.method = "GET",
           .path = "/v1/mesh/upstreams/{service}",
           .name = "meshUpstreams",
           .about = "List the services that intentions allow a service to call.",
           .needs = api::kServiceRead.Rows(),
           .handler = &ListUpstreams,
           .reads = api::Reads::kBlocking,
           .parameters = {"source-ns"},
           .tenancy = api::Tenancy::kScoped,
           .uses = api::Uses::kService},
          {.method = "GET",
           .path = "/v1/mesh/virtual-address/{service}",
           .name = "meshVirtualAddress",
           .about = "Read the virtual addresses of a service in the mesh.",
           .needs = api::kServiceRead,
           .handler = &ReadAddress,
           .reads = api::Reads::kConsistency,
           .parameters = {"peer"},
           .uses = api::Uses::kService}};
}

}  // namespace konsul::intention
