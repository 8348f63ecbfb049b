#include "core/query/run.h"

#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/admission.h"
#include "core/api/imported.h"
#include "core/api/list.h"
#include "core/api/parameters.h"
#include "core/base/status.h"
#include "core/catalog/access.h"
#include "core/catalog/instances.h"
#include "core/catalog/near.h"
#include "core/catalog/subscription.h"
#include "core/catalog/views.h"
#include "core/client/protocol.h"
#include "core/env/random.h"
#include "core/mesh/config/gateways.h"
#include "core/peering/imports.h"
#include "core/query/execute.h"
#include "core/query/failover.h"
#include "core/record/codec.h"
#include "core/record/json.h"
#include "core/state/meta.h"

namespace konsul::query {
namespace {

// Writes the first `limit` instances that the query finds.
catalog::WriteInstance Writer(const ServiceQuery& service, uint64_t limit,
                              const std::shared_ptr<bool>& found) {
  return [left = limit, service, found](const api::FrozenTables& tables, catalog::Node node,
                                        catalog::Service row,
                                        record::JsonWriter& json) mutable -> absl::Status {
    if (left == 0) return absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(const catalog::Instance instance,
                            catalog::WithChecks(tables, std::move(node), std::move(row)));
    if (!Finds(service, instance)) return absl::OkStatus();
    --left;
    *found = true;
    record::WriteJson(instance, json);
    return absl::OkStatus();
  };
}

// The same of a peer's instances, in the peer's namespace with the name of the query's.
api::Rows ImportedRows(const api::Call& call, const ServiceQuery& service, bool connect,
                       uint64_t limit, const std::shared_ptr<bool>& found) {
  if (call.node.root.Find<api::ImportedReads>() == nullptr) limit = 0;  // peering is disabled
  return peering::HealthRows(
      peering::PrefixOf(service.peer, connect ? peering::kProxies : peering::kInstances,
                        call.node.name_space, service.service),
      [left = limit, service, found](const auto&, const catalog::Instance& instance) mutable {
        if (left == 0 || !Finds(service, instance)) return false;
        --left;
        return *found = true;
      });
}

api::Rows InEnvelope(const api::Call& call, const PreparedQuery& query, uint64_t failovers,
                     api::Rows rows) {
  rows.begin = [name = query.service.service](record::JsonWriter& json) {
    json.BeginObject();
    json.Add("Service", name);
    if (!json.name_space().empty()) json.Add("Namespace", json.name_space());
    json.Key("Nodes");
    json.BeginArray();
  };
  rows.end = [dns = query.dns, datacenter = call.node.options.datacenter, meta = *call.meta,
              peer = query.service.peer, failovers](record::JsonWriter& json) {
    json.EndArray();
    json.Key("DNS");
    record::WriteJson(dns, json);
    json.Add("Datacenter", peer.empty() ? datacenter : "");
    json.Add("PeerName", peer);
    json.Add("Failovers", failovers);
    WriteMeta(meta, json);
    json.EndObject();
  };
  return rows;
}

// The query's own token replaces the caller's. May suspend.
absl::StatusOr<std::optional<api::Call>> AsQuery(const api::Call& call,
                                                 const PreparedQuery& query) {
  if (query.token.empty() || call.node.access == nullptr) {
    catalog::NoteInstanceRead(call.caller, query.service.service);
    return std::nullopt;
  }
  api::Call as_query = call;
  KONSUL_ASSIGN_OR_RETURN(
      as_query.caller.identity,
      call.node.access->Resolve(query.token, api::AccessControl::Freshness::kCached));
  if (call.node.admission != nullptr) {
    KONSUL_RETURN_IF_ERROR(call.node.admission->CheckSuspension(*as_query.caller.identity));
  }
  return as_query;
}

// Nothing unless the request subscribes.
std::optional<absl::string_view> CursorOf(const http::Request& request) {
  if (!subscription::IsPossible(request)) return std::nullopt;
  return request.Query(request.path == kRemotePath ? kRemoteCursor : subscription::kParameter);
}

}  // namespace

api::Answer Run(api::Call& call, Resolved resolved, uint64_t failovers,
                const std::shared_ptr<bool>& found) {
  KONSUL_ASSIGN_OR_RETURN(const auto requested, api::ParseNumber(call.request, "limit"));
  const PreparedQuery& query = resolved.query;
  const ServiceQuery& service = query.service;
  const bool is_here = service.peer.empty() && service.sameness_group.empty();
  const uint64_t limit = !service.sameness_group.empty() ? 0
                         : requested.value_or(0) > 0     ? *requested
                                                         : UINT64_MAX;
  const bool connect = service.connect || call.request.Query("connect") == "true";
  absl::string_view near = call.request.Query("near").value_or("");
  if (near.empty()) near = service.near;

  const catalog::WriteInstance write = Writer(service, limit, found);
  api::Rows rows;
  if (!service.peer.empty()) {
    rows = ImportedRows(call, service, connect, limit, found);
    near = "";  // coordinates mean nothing in another cluster
  } else if (connect) {
    resolved.tables.reset();
    const auto same_index = [&](const state::ReadTxn& txn, state::WatchSet&, const auto&) {
      return state::LastChange(txn, state::Table::kQueries);
    };
    KONSUL_ASSIGN_OR_RETURN(mesh::InstanceList list,
                            mesh::ListConnected(call, service.service, same_index, write));
    resolved.tables = std::move(list.tables);
    rows = std::move(list.rows);
  } else {
    rows = catalog::InstancesOf(service.service, write);
  }
  rows = InEnvelope(call, query, failovers, std::move(rows));
  KONSUL_ASSIGN_OR_RETURN(const std::optional<api::Call> as_query, AsQuery(call, query));
  const api::Call& reader = as_query ? *as_query : call;
  env::Random random(call.node.ids.NewRandom());

  catalog::Views* const views = call.node.Find<catalog::Views>();
  if (is_here && !connect && views != nullptr) {
    KONSUL_ASSIGN_OR_RETURN(const catalog::Version version,
                            catalog::Version::Read(reader, *resolved.tables, service.service,
                                                   record::Encode(PreparedQuery{
                                                       .service = service, .dns = query.dns})));
    KONSUL_ASSIGN_OR_RETURN(
        const std::shared_ptr<const catalog::Selection> selection,
        views->Select(reader.caller, *resolved.tables, service.service, version,
                      [&](const catalog::Instance& each) { return Finds(service, each); }));
    if (selection != nullptr) {
      reader.caller.filtered |= selection->hides();
      const std::optional<absl::string_view> cursor = CursorOf(call.request);
      // An empty result stays a plain list, which failover may replace.
      if (cursor && near.empty() && limit == UINT64_MAX && selection->size() > 0) {
        *found = true;
        return catalog::SubscriptionReply(reader, std::move(resolved.tables), service.service,
                                          version, *cursor, std::move(rows), selection.get());
      }
      rows.keys = selection->Sample(near.empty() ? limit : SIZE_MAX, random.Fork("sample"));
    }
  }
  // Clients take the first instance, and should not all take the same.
  rows.rank = [random](const api::FrozenTables&, absl::string_view, absl::string_view) mutable {
    return static_cast<double>(random.Next());
  };
  rows = catalog::NearestFirst(call, near, std::move(rows));
  api::Answer answer = api::ListReply(reader, std::move(resolved.tables), std::move(rows));
  // DNS then repeats the query for each client address.
  if (answer.ok() && near == catalog::kNearCaller) answer->headers.Set("Konsul-Near", near);
  if (answer.ok() && !is_here && peering::ValidateName(service.peer).ok())
    answer->headers.Set("Konsul-Peer", service.peer);
  return answer;
}

void WriteMeta(const api::ReadMeta& meta, record::JsonWriter& json) {
  const bool stale = meta.consistency == server::Consistency::kStale;
  json.Add("Index", uint64_t{0});
  json.Add("LastContact", static_cast<uint64_t>(meta.last_contact.count()));
  json.Add("KnownLeader", meta.known_leader);
  json.Add("ConsistencyLevel", stale ? "stale" : "leader");
  json.Add("NotModified", false);
  json.Add("Backend", uint64_t{0});
  json.Add("ResultsFilteredByACLs", false);
}

}  // namespace konsul::query
