// /v1/stream/health: check status changes, from the health history (history.h).
#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/api/log_stream.h"
#include "core/base/status.h"
#include "core/catalog/access.h"
#include "core/catalog/feature.h"
#include "core/catalog/history.h"
#include "core/record/json_writer.h"
#include "core/state/keys.h"
#include "core/state/meta.h"
#include "core/state/rows.h"

namespace konsul::catalog {
namespace {

using state::Table;

// An empty set matches everything.
struct Filter {
  std::set<std::string> services, nodes, states;
  std::shared_ptr<const api::Identity> identity;

  bool Matches(const HealthChange& change) const {
    const auto has = [](const std::set<std::string>& set, const std::string& key) {
      return set.empty() || set.contains(key);
    };
    // A change without a node is one that the client's network segment hides.
    if (change.node.empty() || !has(services, state::ServiceNameKey(change.service)) ||
        !has(nodes, state::NodeKey(change.node)) || !has(states, change.status)) {
      return false;
    }
    return identity == nullptr ||
           (identity->authorizer.Reads(api::Resource::kNode, change.node) &&
            (change.service_id.empty() ||
             identity->authorizer.Reads(api::Resource::kService, change.service)));
  }
};

absl::StatusOr<Filter> ReadFilter(const api::Call& call) {
  Filter filter;
  filter.identity = call.caller.identity;
  for (const absl::string_view name : call.request.QueryAll("service")) {
    if (name.empty()) return absl::InvalidArgumentError("Missing service name");
    filter.services.insert(state::ServiceNameKey(name));
    NoteInstanceRead(call.caller, name);
  }
  if (filter.services.empty()) NoteInstanceRead(call.caller, "");
  for (const absl::string_view name : call.request.QueryAll("node")) {
    if (name.empty()) return absl::InvalidArgumentError("Missing node name");
    filter.nodes.insert(state::NodeKey(name));
  }
  const std::set<absl::string_view> known = {"passing", "warning",   "critical",
                                             "unknown", kRegistered, kDeregistered};
  for (const absl::string_view name : call.request.QueryAll("state")) {
    if (!known.contains(name)) {
      return absl::InvalidArgumentError(
          "Invalid state: use passing, warning, critical, unknown, registered or deregistered");
    }
    filter.states.emplace(name);
  }
  return filter;
}

void Write(const HealthChange& change, record::JsonWriter& json) {
  json.BeginObject();
  json.Add("Index", change.index);
  json.Add("Node", change.node);
  json.Add("ServiceID", change.service_id);
  json.Add("ServiceName", change.service);
  if (!json.name_space().empty()) json.Add("Namespace", json.name_space());
  json.Add("CheckID", change.check);
  json.Add("Status", change.status);
  json.Add("Output", change.output);
  json.EndObject();
}

// The indexes of removed rows are not recorded, and a restore removes all rows. They are at most
// that of the oldest row, and at most that of the catalog's last change.
absl::StatusOr<Index> Floor(const state::ReadTxn& txn) {
  if (txn.Get(Table::kHistory, state::EncodeU64(1))) return Index();
  KONSUL_ASSIGN_OR_RETURN(const Index checks, state::LastChange(txn, Table::kChecks));
  KONSUL_ASSIGN_OR_RETURN(const Index services, state::LastChange(txn, Table::kServices));
  Index floor = std::max(checks, services);
  KONSUL_RETURN_IF_ERROR(state::ScanRows<HealthChange>(txn, "", [&](const HealthChange& oldest) {
    floor = Index(oldest.index);
    return false;
  }));
  return floor;
}

api::Answer Open(api::Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const Filter filter, ReadFilter(call));
  const auto read = [filter](absl::string_view row,
                             record::JsonWriter* json) -> absl::StatusOr<std::optional<Index>> {
    KONSUL_ASSIGN_OR_RETURN(const HealthChange change, record::Decode<HealthChange>(row));
    if (json != nullptr && filter.Matches(change)) Write(change, *json);
    return Index(change.index);
  };
  return api::LogReply(call, {.table = Table::kHistory,
                              .count = state::kMetaHistoryCount,
                              .items = "Changes",
                              .names = filter.services.size() + filter.nodes.size(),
                              .floor = &Floor,
                              .read = read});
}

}  // namespace

api::Endpoints HealthStreamEndpoints() {
  return {{.method = "GET",
           .path = "/v1/stream/health",
           .name = "streamHealth",
           .about = "Stream health check status changes as server-sent events.",
           .needs = api::kServiceRead,
           .handler = &Open,
           .reads = api::Reads::kConsistency,
           .parameters = {"service", "node", "state", "index"},
           .uses = api::Uses::kNamedServices}};
}

}  // namespace konsul::catalog
