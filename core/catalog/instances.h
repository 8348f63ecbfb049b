// Instances of services, found by name, for the endpoints that list them.
#ifndef KONSUL_CORE_CATALOG_INSTANCES_H_
#define KONSUL_CORE_CATALOG_INSTANCES_H_

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/list.h"
#include "core/catalog/answers.h"
#include "core/http/message.h"
#include "core/state/table_store.h"
#include "core/state/watch_index.h"

namespace konsul::catalog {

// What `?tag=` (all of them), `?node-meta=` and `?passing` ask of an instance.
struct Wanted {
  // InvalidArgument for a `passing` that says neither yes nor no.
  static absl::StatusOr<Wanted> Read(const http::Request& request);
  bool Has(const Node& node, const Service& service) const;
  // The instance with its checks; nothing: it is not wanted.
  absl::StatusOr<std::optional<Instance>> Pick(const state::ReadTxn& txn, Node node,
                                               Service service) const;

  std::vector<std::string> tags;
  record::Texts node_meta;
  bool passing = false;
};
// Whether the node has all of these.
bool HasMeta(const Node& node, const record::Texts& wanted);
// Whether `?passing` accepts the check.
bool Passes(const Check& check);
// The ids of the checks that say that somebody works on the node, or on a service.
inline constexpr absl::string_view kNodeMaintenance = "_node_maintenance";
inline constexpr absl::string_view kServiceMaintenance = "_service_maintenance:";
bool IsMaintenance(absl::string_view check);
// Whether checks of this Type tag their instance as a primary or a replica.
bool HasRoles(absl::string_view check_type);
// The worst of all, or "maintenance".
std::string StatusOf(const std::vector<Check>& checks);
// The instance with the checks of its node, and then its own.
absl::StatusOr<Instance> WithChecks(const state::ReadTxn& txn, Node node, Service service);

// The index of a query for rows of these tables that begin with `prefix`: of the last change to any
// row. Watches those rows.
absl::StatusOr<Index> WatchTables(const state::ReadTxn& txn, state::WatchSet& watches,
                                  const std::vector<state::Table>& tables,
                                  absl::string_view prefix = "");
// The index of a query for the service: of the last change to its instances or their nodes, or that
// the last one went. Watches it.
absl::StatusOr<Index> WatchService(const state::ReadTxn& txn, state::WatchSet& watches,
                                   absl::string_view name);
// The same for a query that also shows checks.
absl::StatusOr<Index> WatchHealth(const state::ReadTxn& txn, state::WatchSet& watches,
                                  absl::string_view name);

// All instances of the service, by node and id. `write` is called with each.
using WriteInstance = std::function<absl::Status(const api::FrozenTables& tables, Node node,
                                                 Service service, record::JsonWriter& json)>;
api::Rows InstancesOf(absl::string_view name, WriteInstance write);
// Of all services, by node and id.
api::Rows AllInstances(WriteInstance write);
// By the names of their services; those of one service in the order of InstancesOf.
api::Rows InstancesByName(WriteInstance write);
// The service that can be reached by this instance in a service mesh: it is a proxy for it, or its
// own and needs none. Empty: there is none.
std::string ConnectedName(const Service& service);
// The same of those by which the service can be reached so: of all instances, or of those with
// these keys (secondary_index.h).
api::Rows ConnectedTo(absl::string_view name, std::optional<std::vector<std::string>> keys,
                      WriteInstance write);

// Write the instances that match the request's filters, as /v1/health/service and
// /v1/catalog/service show them. Errors are fit for the client.
absl::StatusOr<WriteInstance> HealthWriter(const http::Request& request);
absl::StatusOr<WriteInstance> CatalogWriter(const http::Request& request);

// Responds with the instances of the service in the request's path. `query` is the list's blocking
// query. Suspends.
api::Answer ReplyWithInstances(api::Call& call, api::Query query, const WriteInstance& write);

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_INSTANCES_H_
