// An in-memory digest of the catalog: the health and labels of every node, service and instance.
// It knows nothing of ACLs; View (view.h) applies them. Owned by Summaries, which serializes
// access.
#ifndef KONSUL_CORE_BROWSE_MODEL_H_
#define KONSUL_CORE_BROWSE_MODEL_H_

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/long_reads.h"
#include "core/state/table.h"

namespace konsul::browse {

// In the order of sort=health.
enum class Status : uint8_t { kCritical, kWarning, kPassing };
inline constexpr std::array<absl::string_view, 3> kStatusNames = {"critical", "warning", "passing"};
inline std::string NameOf(Status status) {
  return std::string(kStatusNames[static_cast<size_t>(status)]);
}

// Those of core/catalog/roles.h.
enum class Role : uint8_t { kNone, kReplica, kFailedPrimary, kMultiPrimary, kPrimary };

// The worst of some checks.
struct Health {
  Health With(Health other) const {
    return {std::min(status, other.status), maintenance || other.maintenance,
            std::max(role, other.role)};
  }

  bool serves_as(Role wanted) const { return role == wanted && status != Status::kCritical; }

  Status status = Status::kPassing;
  bool maintenance = false;  // implies kCritical
  Role role = Role::kNone;   // according to a database check
};

// The primaries of a service that are not critical.
struct Primaries {
  void Count(Health health, bool add) {
    if (health.serves_as(Role::kPrimary)) add ? ++single : --single;
    if (health.serves_as(Role::kMultiPrimary)) add ? ++multi : --multi;
  }
  // Those of a cluster that has several by design count as one.
  uint64_t independent() const { return single + std::min<uint64_t>(multi, 1); }

  uint64_t single = 0, multi = 0;
};

// Indexed by Status.
using Counts = std::array<uint64_t, kStatusNames.size()>;

// The cost of visiting an entry of the model, in terms of api::FrozenTables::Work.
inline constexpr size_t kEntryWork = 32;

// Stored once for all instances of a service that have the same.
struct Labels {
  std::string name, kind, depends_on;
  std::vector<std::string> tags;
  // Of a sidecar proxy: its service, and the service, datacenter and namespace of each upstream.
  std::string proxied = {};
  std::vector<std::array<std::string, 3>> upstreams = {};

  friend auto operator<=>(const Labels&, const Labels&) = default;
};

// The totals of some instances of one service.
struct Rollup {
  uint64_t instances() const { return counts[0] + counts[1] + counts[2]; }
  Status status() const {
    return counts[0] > 0 ? Status::kCritical : counts[1] > 0 ? Status::kWarning : Status::kPassing;
  }

  uint64_t audience = 0;  // Model::AudienceOf
  Counts counts = {};
  uint64_t maintenance = 0;
  Primaries primaries = {};
  uint64_t sidecars = 0;              // set by a View that folds them
  std::vector<const Labels*> labels;  // each once
  // Of the last instance, whose spelling of the name /v1/catalog/services also uses.
  const Labels* last = nullptr;
};

// The methods suspend as api::FrozenTables does. After an error, only Load may be called.
class Model {
 public:
  template <typename T>
  using Map = std::map<std::string, T, std::less<>>;

  struct Node {
    Health health;        // of node-level checks
    bool visible = true;  // to the current View
  };
  struct LabelUse {
    size_t instances = 0;
    uint64_t counted_in = 0;  // the last rollup that listed these labels
  };
  struct Instance;
  struct Service {
    // By the keys of Model::instances: all, and those that are not passing.
    std::map<absl::string_view, const Instance*> instances, unhealthy;
    Counts counts = {};
    uint64_t maintenance = 0;
    Primaries primaries = {};
    std::map<Labels, LabelUse> labels;
    std::vector<Rollup> rollups;  // cached, oldest first; cleared by any change
  };
  struct Instance {
    Health health() const { return own.With(of_node); }

    const Node* node = nullptr;
    Map<Service>::iterator service;
    std::map<Labels, LabelUse>::iterator labels;
    Health own, of_node;
    std::string proxied_id = {};  // a sidecar's DestinationServiceID, which is optional
  };
  struct Change {
    state::Table table;
    std::string key;
  };
  static constexpr std::array kTables = {state::Table::kNodes, state::Table::kServices,
                                         state::Table::kChecks, state::Table::kServiceChecks};

  static constexpr uint64_t kAllNodes = 0;
  static constexpr size_t kAudiencesMax = 8;  // that are cached

  // Calls `work` with the cost of each entry, and returns its first error.
  absl::Status Clear(absl::FunctionRef<absl::Status(size_t)> work);
  // Replaces the contents with those of `tables`.
  absl::Status Load(const api::FrozenTables& tables);
  // `changes`: the keys of kTables that changed between the previous tables and these.
  absl::Status Update(const api::FrozenTables& tables, const std::vector<Change>& changes);
  // Callers that see the same nodes share cached rollups. This numbers them by the fingerprint of
  // their rights, and never reuses a number. Does not suspend.
  uint64_t AudienceOf(const std::string& fingerprint);
  // Of the instances that the audience sees; valid until the next call. Unless it is kAllNodes,
  // Node::visible must be set for the audience.
  absl::StatusOr<const Rollup*> RollupOf(const api::FrozenTables& tables, Service& service,
                                         uint64_t audience);

  // By the keys of kNodes, kServiceChanges and kServices.
  Map<Node> nodes;
  Map<Service> services;
  Map<Instance> instances;
  std::map<absl::string_view, const Node*> unhealthy_nodes;  // by the keys of `nodes`
  Counts node_counts = {};

 private:
  absl::Status UpdateNode(const api::FrozenTables& tables, absl::string_view key);
  absl::Status SetHealth(const api::FrozenTables& tables, Map<Node>::iterator node, Health health);
  // Add the entry's current health to the totals, or subtract it.
  void Count(const Map<Node>::value_type& entry, bool add);
  static void Count(const Map<Instance>::value_type& entry, bool add);
  absl::Status UpdateInstance(const api::FrozenTables& tables, absl::string_view key);
  absl::Status Add(absl::string_view key, absl::string_view row, Health own);
  void Remove(Map<Instance>::iterator instance);

  uint64_t rollups_ = 0;
  uint64_t last_audience_ = kAllNodes;
  Map<uint64_t> audiences_;
};

// The node's part of a key in kServices or kChecks.
inline absl::string_view NodeOf(absl::string_view key) { return key.substr(0, key.find('\0')); }

}  // namespace konsul::browse

#endif  // KONSUL_CORE_BROWSE_MODEL_H_
