// What the timeline stores because no other history has it: revisions of config entries and service
// definitions, elections and restores (docs/internals/formats/kv.md#timeline). Deterministic.
// Functions suspend as their transaction does, and their errors are the store's.
#ifndef KONSUL_CORE_TIMELINE_REVISIONS_H_
#define KONSUL_CORE_TIMELINE_REVISIONS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/level.h"
#include "core/state/outcome.h"

namespace konsul::timeline {

inline constexpr Duration kRetention = 720h;
inline constexpr uint64_t kBytesMax = 32 << 20, kNamespaceBytesMax = 2 << 20;
inline constexpr char kVersionMeta[] = "version";

// The first byte of a subject. The rest is a service's name in lower case, or an entry's key.
inline constexpr char kOfService = 's', kOfEntry = 'e';

struct Revision {
  uint64_t index = 0;
  Duration time = {};                   // 0: unknown
  std::string before = {}, after = {};  // the encoded row; empty: it did not exist
  // Of a deployment, which is the first instance with another version than the last one's.
  std::string version = {}, previous_version = {};

  static constexpr state::Table kTable{57};
  static constexpr absl::string_view kNoun = "revision";
  static constexpr uint64_t kLevel = state::kLevelZones;
  static constexpr auto Fields() {
    using record::Hidden;
    return record::List(Hidden(&Revision::index, 0), Hidden(&Revision::time, 1),
                        record::Bytes("", &Revision::before, 2),
                        record::Bytes("", &Revision::after, 3), Hidden(&Revision::version, 4),
                        Hidden(&Revision::previous_version, 5));
  }
};

// Visits the revisions of the `wanted` subjects, newest first, until `visit` returns false.
absl::Status ScanRevisions(
    const state::ReadTxn& txn, absl::FunctionRef<bool(absl::string_view subject)> wanted,
    absl::FunctionRef<absl::StatusOr<bool>(absl::string_view subject, const Revision&)> visit);
// A long name is replaced by its hash.
std::string Subject(char kind, absl::string_view name);

// Triggers that run before the row changes.
absl::Status ReviseService(state::Effects& effects, absl::string_view key,
                           std::optional<absl::string_view> value);
absl::Status ReviseEntry(state::Effects& effects, absl::string_view key,
                         std::optional<absl::string_view> value);

// An election or a restore, which every namespace sees. Also the command that stores it.
struct Milestone {
  std::string leader;  // empty: a restore
  Duration time = {};
  uint64_t index = 0;

  static constexpr size_t kKept = 64;
  static constexpr uint8_t kCommand = 46;
  static constexpr uint64_t kLevel = state::kLevelZones;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  static constexpr auto Fields() {
    using record::Hidden;
    return record::List(Hidden(&Milestone::leader, 0), Hidden(&Milestone::time, 1),
                        Hidden(&Milestone::index, 2));
  }
  friend bool operator==(const Milestone&, const Milestone&) = default;
};

state::OutcomeOr Apply(state::Effects& effects, const Milestone& milestone);
// Oldest first.
absl::StatusOr<std::vector<Milestone>> ReadMilestones(const state::ReadTxn& txn);

}  // namespace konsul::timeline

#endif  // KONSUL_CORE_TIMELINE_REVISIONS_H_
