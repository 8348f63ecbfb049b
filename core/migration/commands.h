// The commands of a migration from Consul, and what they do (docs/internals/migration.md). Nothing
// suspends but through `effects` or `txn`; errors are the store's.
#ifndef KONSUL_CORE_MIGRATION_COMMANDS_H_
#define KONSUL_CORE_MIGRATION_COMMANDS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "core/migration/records.h"
#include "core/query/query.h"
#include "core/session/session.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/outcome.h"

namespace konsul::migration {

// The numbers are stored.
enum class Step : uint8_t { kStart, kPrepare, kHold, kRelease, kCommit, kCancel, kEnd };

// Changes the phase. It also keeps this cluster's indexes far above `seen`.
struct Change {
  Step step = Step::kStart;
  Upstream consul = {};  // kStart
  uint64_t attempt = 0;  // kHold to kCancel
  Duration limit = {};   // kPrepare to kRelease
  uint64_t seen = 0;     // an index of Consul
  uint64_t late = 0;     // kCommit: Migration::late before Consul was last read
  std::vector<query::PreparedQuery> queries = {};  // kCommit: those of sessions

  static constexpr uint8_t kCommand = 67;
  static constexpr uint64_t kLevel = Migration::kLevel;
  static constexpr auto kWrites = state::Writes::kUnfenced;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  static constexpr bool kAddsNothing = true;
  static constexpr auto Fields() {
    return record::List(Hidden(&Change::step, 0), Field("Consul", &Change::consul, 1),
                        Field("Attempt", &Change::attempt, 2), Field("Limit", &Change::limit, 3),
                        Field("ConsulIndex", &Change::seen, 4),
                        Field("LateIndex", &Change::late, 5),
                        record::Embedded("", &Change::queries, 6), record::Unused{"Queries"});
  }
  friend bool operator==(const Change&, const Change&) = default;
};

// Copies Consul's state during a cut-over, in the order of the members.
struct Import {
  struct Key {
    std::string key, value;
    uint64_t flags = 0, create_index = 0, modify_index = 0, lock_index = 0;
    std::string session;

    static constexpr bool kReadInLists = true;
    static constexpr auto Fields() {
      return record::List(
          Field("Key", &Key::key, 0), record::Bytes("Value", &Key::value, 1),
          Field("Flags", &Key::flags, 2), Field("CreateIndex", &Key::create_index, 3),
          Field("ModifyIndex", &Key::modify_index, 4), Field("LockIndex", &Key::lock_index, 5),
          Field("Session", &Key::session, 6), record::Unused{"Namespace"},
          record::Unused{"Partition"});
    }
    friend bool operator==(const Key&, const Key&) = default;
  };

  uint64_t attempt = 0;
  std::vector<session::Session> sessions;
  std::vector<std::string> deleted;
  std::vector<Key> keys;
  std::vector<std::string> delayed;  // keys that cannot be locked for `delay`
  Duration delay{};

  static constexpr uint8_t kCommand = 68;
  static constexpr uint64_t kLevel = Migration::kLevel;
  static constexpr auto kWrites = state::Writes::kUnfenced;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  static constexpr auto Fields() {
    return record::List(Field("Attempt", &Import::attempt, 0),
                        record::Embedded("", &Import::sessions, 1), record::Unused{"Sessions"},
                        Field("Deleted", &Import::deleted, 2), Field("Keys", &Import::keys, 3),
                        Field("Delayed", &Import::delayed, 4),
                        Field("LockDelay", &Import::delay, 5));
  }
  friend bool operator==(const Import&, const Import&) = default;
};

// A server has sent a write to Consul. No success if a cut-over may have missed that write.
struct Note {
  std::vector<Mark> written;
  bool wants_mirror = false;

  static constexpr uint8_t kCommand = 69;
  static constexpr uint64_t kLevel = Migration::kLevel;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  static constexpr auto Fields() {
    return record::List(Hidden(&Note::written, 0), Hidden(&Note::wants_mirror, 1));
  }
  friend bool operator==(const Note&, const Note&) = default;
};

// What the bridge stores. It writes the other objects through their own endpoints.
struct Mirror {
  std::vector<Mark> marks;
  std::vector<std::string> unmarked;
  std::vector<query::PreparedQuery> queries;  // with their IDs
  uint64_t mirrored = 0;
  Report report;  // stored unless its next step is empty

  static constexpr uint8_t kCommand = 70;
  static constexpr uint64_t kLevel = Migration::kLevel;
  static constexpr auto kWrites = state::Writes::kUnfenced;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  static constexpr auto Fields() {
    return record::List(Field("Marks", &Mirror::marks, 0), Field("Unmarked", &Mirror::unmarked, 1),
                        record::Embedded("", &Mirror::queries, 2), record::Unused{"Queries"},
                        Field("MirroredIndex", &Mirror::mirrored, 3),
                        Field("Report", &Mirror::report, 4));
  }
  friend bool operator==(const Mirror&, const Mirror&) = default;
};

state::OutcomeOr Apply(state::Effects& effects, const Change& change);
// After an operation that fails, which Outcome::txn_errors names, the earlier ones stay.
state::OutcomeOr Apply(state::Effects& effects, const Import& import);
state::OutcomeOr Apply(state::Effects& effects, const Note& note);
state::OutcomeOr Apply(state::Effects& effects, const Mirror& mirror);

// Whether an encoded command, which writes these rows, would change what Consul owns. This stops
// the features that are not forwarded, and a server that has not heard of the migration yet.
absl::StatusOr<bool> IsFenced(const state::ReadTxn& txn, absl::string_view command,
                              const state::WrittenRows& writes);
inline constexpr char kFenced[] =
    "Consul owns the keys and sessions until `konsulctl migrate cutover`. Only the KV, transaction "
    "and session APIs reach them";

}  // namespace konsul::migration

#endif  // KONSUL_CORE_MIGRATION_COMMANDS_H_
