// What became of instances and their checks lately, for people who ask why (/v1/health/explain). It
// lies in the tables, so that every server tells the same, also when it has become the leader
// since.
#ifndef KONSUL_CORE_CATALOG_HISTORY_H_
#define KONSUL_CORE_CATALOG_HISTORY_H_

#include <cstddef>
#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/catalog/node.h"
#include "core/catalog/service.h"
#include "core/record/field.h"
#include "core/state/effects.h"
#include "core/state/table.h"

namespace konsul::catalog {

// Older ones are forgotten.
inline constexpr uint64_t kHistoryMax = 16'384;
// Of a check's output. The check itself has all of it.
inline constexpr size_t kHistoryOutputMax = 200;

inline constexpr char kRegistered[] = "registered", kDeregistered[] = "deregistered";

inline constexpr char kLeasePrefix[] = "eureka:";

struct HealthChange {
  Duration time{};  // state::Effects::asked
  uint64_t index = 0;
  std::string node;
  std::string service_id, service;  // empty: it is a check of the node
  std::string check;                // empty: the instance has come or gone
  std::string status;               // what it is now: of the check, or one of the two above
  std::string output;
  // Of a deregistered instance: some Eureka clients find it in their cache by these, not by its ID.
  std::string address;
  uint64_t port = 0;
  std::string lease;  // the notes of its check kLeasePrefix + ID
  // What its network segment followed from; those of the node only while segments are defined.
  std::string segment, node_segment, node_address;
  // From kLevelShares: its metadata `owner`, and whether it was a working or failed primary.
  std::string owner = {};
  bool was_primary = false;

  static constexpr state::Table kTable = state::Table::kHistory;
  static constexpr auto Fields() {
    using record::Hidden;
    return record::List(Hidden(&HealthChange::time, 0), Hidden(&HealthChange::index, 1),
                        Hidden(&HealthChange::node, 2), Hidden(&HealthChange::service_id, 3),
                        Hidden(&HealthChange::service, 4), Hidden(&HealthChange::check, 5),
                        Hidden(&HealthChange::status, 6), Hidden(&HealthChange::output, 7),
                        Hidden(&HealthChange::address, 8), Hidden(&HealthChange::port, 9),
                        Hidden(&HealthChange::lease, 10), Hidden(&HealthChange::segment, 11),
                        Hidden(&HealthChange::node_segment, 12),
                        Hidden(&HealthChange::node_address, 13), Hidden(&HealthChange::owner, 14),
                        Hidden(&HealthChange::was_primary, 15));
  }
};

// What happened since `time`, as far as it is remembered.
struct RecentChanges {
  // Of the last change before; 0: nobody knows one any more. Whatever changed since has a higher
  // index, also what is not remembered, such as the port of a service.
  uint64_t before = 0;
  // The key of the first one since, whether or not there is one.
  std::string first;
};
// Looks at a few rows only.
absl::StatusOr<RecentChanges> FindRecent(const state::ReadTxn& txn, Duration time);

absl::Status Remember(state::Effects& effects, const Service& service, absl::string_view status);
absl::Status Remember(state::Effects& effects, const Check& check, absl::string_view status);

// The change to remember of an instance that is about to be removed, while its checks are still
// there.
absl::StatusOr<HealthChange> DepartureOf(const state::ReadTxn& txn, const Service& service);
absl::Status Remember(state::Effects& effects, HealthChange change);

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_HISTORY_H_
