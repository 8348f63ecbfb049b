// The record of a namespace, in the JSON of Consul's API (docs/reference/api/namespaces.md).
// Values; only reading the tables may suspend. core/tenancy/namespaces changes them.
#ifndef KONSUL_CORE_TENANCY_TENANT_NAMESPACE_H_
#define KONSUL_CORE_TENANCY_TENANT_NAMESPACE_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/record/field.h"
#include "core/state/level.h"
#include "core/state/table.h"
#include "core/state/table_store.h"

namespace konsul::tenant {

inline constexpr size_t kNamespacesMax = 1024;  // besides the default one

// The key of a namespace's Meta that holds the time of its deletion.
inline constexpr char kExpiresMeta[] = "konsul.io/expires";
// An RFC 3339 time, as kExpiresMeta holds it.
std::optional<WallTime> ParseExpiry(const std::string& text);

// To a policy or role of the default namespace. The name is looked up whenever it is shown.
struct Link {
  std::string id, name;

  static constexpr auto Fields() {
    return record::List(record::Field("ID", &Link::id, 0),
                        record::Field("Name", &Link::name, record::kNotStored));
  }
  friend bool operator==(const Link& a, const Link& b) { return a.id == b.id; }
};

// Granted to every token of the namespace.
struct Defaults {
  std::vector<Link> policies = {}, roles = {};

  static constexpr auto Fields() {
    return record::List(record::Field("PolicyDefaults", &Defaults::policies, 0),
                        record::Field("RoleDefaults", &Defaults::roles, 1));
  }
  friend bool operator==(const Defaults&, const Defaults&) = default;
};

// 0 is unlimited. The state machine enforces the first four, and each server the others.
struct Quota {
  uint64_t keys = 0, bytes = 0, instances = 0, sessions = 0;
  uint64_t watches = 0, rate = 0, burst = 0;

  static constexpr auto Fields() {
    using record::Field;
    return record::List(
        Field("Keys", &Quota::keys, 0), Field("Bytes", &Quota::bytes, 1),
        Field("Instances", &Quota::instances, 2), Field("Sessions", &Quota::sessions, 3),
        Field("Watches", &Quota::watches, 4), Field("RequestsPerSecond", &Quota::rate, 5),
        Field("Burst", &Quota::burst, 6));
  }
  friend bool operator==(const Quota&, const Quota&) = default;
};

// The default namespace has a row only once it has been updated.
struct Namespace {
  std::string name;
  // Its scope (core/state/scope.h): random, so never reused, and equal in all datacenters. 0 for
  // the default namespace.
  uint64_t id = 0;
  std::string description = {};
  Defaults acls = {};
  record::Texts meta = {};
  Quota quota = {};
  bool suspended = false;
  uint64_t create_index = 0, modify_index = 0;

  static constexpr state::Table kTable = state::Table::kNamespaces;
  static constexpr absl::string_view kNoun = "namespace";
  static constexpr uint64_t kLevel = state::kLevelTenancy;
  std::string Key() const { return name; }
  // InvalidArgument names the member.
  absl::Status Validate() const;
  static constexpr auto Fields() {
    using record::Field;
    return record::List(Field("Name", &Namespace::name, 0), record::Hidden(&Namespace::id, 1),
                        Field("Description", &Namespace::description, 2),
                        Field("ACLs", &Namespace::acls, 3), Field("Meta", &Namespace::meta, 4),
                        Field("Quota", &Namespace::quota, 5),
                        Field("Suspended", &Namespace::suspended, 6),
                        Field("CreateIndex", &Namespace::create_index, 7).Label("indexes"),
                        Field("ModifyIndex", &Namespace::modify_index, 8).Label("indexes"),
                        record::Unused{"Partition"}, record::Unused{"DeletedAt"});
  }
  friend bool operator==(const Namespace&, const Namespace&) = default;
};

// The default namespace is always found. DataLoss for a damaged row.
absl::StatusOr<std::optional<Namespace>> Find(const state::ReadTxn& txn, absl::string_view name);

}  // namespace konsul::tenant

#endif  // KONSUL_CORE_TENANCY_TENANT_NAMESPACE_H_
