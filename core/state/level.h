// Feature levels keep replicas identical while servers of different versions run together. Anything
// that changes what applying the log computes (a command, a stored field, a table, a rule) takes
// effect only once the cluster has committed its level (docs/operations/upgrade.md).
#ifndef KONSUL_CORE_STATE_LEVEL_H_
#define KONSUL_CORE_STATE_LEVEL_H_

#include <cstdint>

#include "absl/strings/string_view.h"
#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/state/outcome.h"

namespace konsul::state {

class Effects;
class ReadTxn;

// Level 0 is what servers without feature levels do.
// Stored coordinates, event recipients, the check status "unknown", configured server IDs, and the
// addresses of deregistered instances.
inline constexpr uint64_t kLevelConsulParity = 1;
// ACL objects and the CA of auto_encrypt.
inline constexpr uint64_t kLevelSecurity = 2;
// Replication between datacenters.
inline constexpr uint64_t kLevelFederation = 3;
// KV history, time-based retention of events, and conditional ACL updates.
inline constexpr uint64_t kLevelHistory = 4;
// Large KV trees are deleted as a key range, without visiting each key.
inline constexpr uint64_t kLevelRangeDelete = 5;
// Namespaces, role inheritance and assignments, single sign-on, quotas, segments and metering.
inline constexpr uint64_t kLevelTenancy = 6;
// The service mesh: config entries, its CA, and reports of proxies.
inline constexpr uint64_t kLevelMesh = 7;
// JSON Schemas on KV prefixes.
inline constexpr uint64_t kLevelSchemas = 8;
// Redundancy zones, demotion at shutdown, metadata of mesh gateways, more schema dialects, the
// spelling of accessor IDs, and the time of namespaced writes in the replication journal.
inline constexpr uint64_t kLevelZones = 9;
// The byte quota counts all that a namespace stores, and virtual addresses have shares.
inline constexpr uint64_t kLevelShares = 10;
// All files depend on this header, so later features declare their level in their own.

// The highest that this version supports.
extern const uint64_t kLevelMax;

inline constexpr absl::string_view kMetaLevel = "level";  // u64, in Table::kMeta

// The committed level. May suspend, as any read of `txn`.
uint64_t LevelOf(const ReadTxn& txn);

// Proposed by the leader once every member supports `level`. Levels never go down.
struct RaiseLevel {
  uint64_t level = 0;

  static constexpr uint8_t kCommand = 16;
  static constexpr auto kWrites = Writes::kLocal;
  static constexpr auto kInNamespace = InNamespace::kRefused;
  static constexpr auto Fields() { return record::List(record::Hidden(&RaiseLevel::level, 0)); }
  friend bool operator==(const RaiseLevel&, const RaiseLevel&) = default;
};
OutcomeOr Apply(Effects& effects, const RaiseLevel& raise);

}  // namespace konsul::state

#endif  // KONSUL_CORE_STATE_LEVEL_H_
