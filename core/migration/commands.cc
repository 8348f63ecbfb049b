#include "core/migration/commands.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/idempotency/receipts.h"
#include "core/kv/reader.h"
#include "core/kv/rules.h"
#include "core/migration/names.h"
#include "core/session/reader.h"
#include "core/session/rules.h"
#include "core/state/command.h"
#include "core/state/keys.h"
#include "core/state/rows.h"
#include "core/state/table_info.h"
#include "core/state/tombstones.h"

namespace konsul::migration {
namespace {

using state::Effects;
using state::EncodeU64;
using state::Outcome;
using state::OutcomeOr;
using state::Table;

// Consul's later writes must not catch up with this cluster's indexes. JSON is exact up to 2^53.
constexpr uint64_t kIndexLead = uint64_t{1} << 30, kSeenMax = uint64_t{1} << 52;
constexpr absl::string_view kMetaWritten = "migration.written";  // u64: the marks of written keys
constexpr uint64_t kWrittenMax = 1'000'000;

constexpr char kNotStarted[] = "No migration is in progress. Run `konsulctl migrate start`";
constexpr char kIsCutOver[] = "The cut-over is complete. Run `konsulctl migrate finish`";

static_assert(kBatchItemsMax == 2 * kv::kOpsMax, "see SlotOf in core/kv/rules.cc");

OutcomeOr Store(Effects& effects, const Migration& migration) {
  const std::string bytes = record::Encode(migration);
  if (effects.read().Get(Migration::kTable, Migration::kNoun) != bytes)
    KONSUL_RETURN_IF_ERROR(effects.Put(Migration::kTable, Migration::kNoun, bytes));
  return Outcome::Done();
}

std::string RestoredOf(const Effects& effects) {
  return std::string(effects.read().Get(Table::kMeta, state::kMetaRestored).value_or(""));
}

// Empty while Consul owns the keys.
std::string WhyNotOwned(const Migration& migration) {
  if (migration.IsOwnedByConsul()) return "";
  return migration.phase == Phase::kNone ? kNotStarted : kIsCutOver;
}

// Empty if this cut-over may continue.
std::string WhyOver(const Effects& effects, const Migration& migration, uint64_t attempt) {
  if (!migration.IsOwnedByConsul()) return WhyNotOwned(migration);
  if (migration.attempt != attempt) return "Another cut-over has begun";
  if (!migration.IsCuttingOver()) return "The cut-over was cancelled, or has taken too long";
  return migration.restored == RestoredOf(effects) ? "" : "A snapshot was restored meanwhile";
}

// It takes effect with the next command.
absl::Status StayAheadOf(Effects& effects, uint64_t seen) {
  const uint64_t index = effects.index().value;
  if (seen == 0 || index > seen + kIndexLead / 2 || mutation::On(Mutation::kCutOverKeepsIndexes))
    return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(const uint64_t offset,
                          state::ReadMetaU64(effects.read(), state::kMetaIndexOffset));
  return effects.Put(Table::kMeta, state::kMetaIndexOffset,
                     EncodeU64(offset + seen + kIndexLead - index));
}

absl::Status Enter(Effects& effects, Migration& migration, Phase phase) {
  migration.phase = phase;
  migration.since = effects.index().value;
  if (migration.IsCuttingOver()) return absl::OkStatus();
  KONSUL_RETURN_IF_ERROR(effects.Delete(Table::kMeta, kMetaWritten));
  return effects.DeletePrefix(Mark::kTable, migration.IsOwnedByConsul() ? kWrittenMarks : "");
}

// Why it was not stored, or nothing.
absl::StatusOr<std::string> StoreQuery(Effects& effects, const query::PreparedQuery& query) {
  if (const absl::Status valid = query.Validate(); !valid.ok()) return std::string(valid.message());
  KONSUL_ASSIGN_OR_RETURN(const auto before,
                          state::FindRow<query::PreparedQuery>(effects.read(), query.id));
  KONSUL_ASSIGN_OR_RETURN(const Outcome stored, Apply(effects, query::Store{query, !before}));
  return stored.error;
}

Outcome Failed(std::string why) { return {.success = false, .txn_errors = {{0, std::move(why)}}}; }

OutcomeOr Commit(Effects& effects, Migration& migration, const Change& change) {
  if (migration.phase != Phase::kHolding) return Outcome::Refused("Writes are not held");
  if (migration.late != change.late && !mutation::On(Mutation::kCutOverIgnoresLateWrite))
    return Outcome::Refused("A write reached Consul while it was being copied");
  if (migration.mirrored < migration.wanted)
    return Outcome::Refused("The bridge has not mirrored the last changes");
  for (const query::PreparedQuery& query : change.queries) {
    KONSUL_ASSIGN_OR_RETURN(const std::string why, StoreQuery(effects, query));
    if (!why.empty()) return Failed(absl::StrCat("prepared query ", query.id, ": ", why));
  }
  // Consul's index of a list or a missing entry may stem from a deletion that was not copied.
  KONSUL_RETURN_IF_ERROR(state::Tombstones::AddRange(effects));
  const state::TableInfo& sessions = state::InfoOf(Table::kSessions);
  for (const absl::string_view name : {sessions.changed, sessions.removed})
    KONSUL_RETURN_IF_ERROR(effects.Put(Table::kMeta, name, EncodeU64(effects.index().value)));
  KONSUL_RETURN_IF_ERROR(Enter(effects, migration, Phase::kCutOver));
  return Store(effects, migration);
}

OutcomeOr Start(Effects& effects, Migration& migration, const Change& change) {
  if (const absl::Status valid = change.consul.Validate(); !valid.ok())
    return Outcome::Refused(std::string(valid.message()));
  if (migration.phase == Phase::kCutOver) return Outcome::Refused(kIsCutOver);
  if (migration.phase == Phase::kNone) {
    migration.started = effects.index().value;
    KONSUL_RETURN_IF_ERROR(Enter(effects, migration, Phase::kForwarding));
  }
  migration.consul = change.consul;
  return Store(effects, migration);
}

OutcomeOr TakeStep(Effects& effects, Migration& migration, const Change& change) {
  if (change.step == Step::kStart) return Start(effects, migration, change);
  if (change.step == Step::kEnd) {
    KONSUL_RETURN_IF_ERROR(Enter(effects, migration, Phase::kNone));
    KONSUL_RETURN_IF_ERROR(effects.Delete(Migration::kTable, Migration::kNoun));
    return Outcome::Done();
  }
  const bool is_any_attempt = change.step == Step::kPrepare ||
                              (change.step == Step::kCancel && change.attempt == migration.attempt);
  std::string refusal =
      is_any_attempt ? WhyNotOwned(migration) : WhyOver(effects, migration, change.attempt);
  if (!refusal.empty()) return Outcome::Refused(std::move(refusal));
  if (change.step == Step::kCommit) return Commit(effects, migration, change);
  Phase next = Phase::kPreparing;
  if (change.step == Step::kPrepare) {
    migration.attempt = effects.index().value;
    migration.restored = RestoredOf(effects);
  } else if (change.step == Step::kHold) {
    migration.wanted = effects.index().value;
    next = Phase::kHolding;
  } else if (change.step != Step::kRelease) {
    next = Phase::kForwarding;
  }
  migration.limit = change.limit;
  KONSUL_RETURN_IF_ERROR(Enter(effects, migration, next));
  return Store(effects, migration);
}

// An earlier attempt's sessions may have left one.
absl::Status EndLockDelay(Effects& effects, absl::string_view key) {
  if (!effects.read().Get(Table::kLockDelays, key)) return absl::OkStatus();
  return effects.Delete(Table::kLockDelays, key);
}

// It keeps Consul's indexes, so that check-and-set and fencing tokens continue.
absl::Status ImportKey(Effects& effects, const Import::Key& key, size_t place) {
  KONSUL_ASSIGN_OR_RETURN(const auto before, kv::Find(effects.read(), key.key));
  if (!before) {
    KONSUL_RETURN_IF_ERROR(effects.tombstones().Remove(effects, key.key));
  } else if (!before->session.empty()) {
    KONSUL_RETURN_IF_ERROR(
        effects.Delete(Table::kSessionKeys, state::HeldKeyKey(before->session, before->lock_slot)));
  }
  kv::EntryView entry = {.value = key.value,
                         .flags = key.flags,
                         .create_index = key.create_index,
                         .modify_index = key.modify_index,
                         .lock_index = key.lock_index};
  if (!key.session.empty() && !mutation::On(Mutation::kCutOverDropsLocks)) {
    entry.session = key.session;
    entry.lock_slot = effects.index().value * kBatchItemsMax + place;
    KONSUL_RETURN_IF_ERROR(
        effects.Put(Table::kSessionKeys, state::HeldKeyKey(key.session, entry.lock_slot), key.key));
  }
  KONSUL_RETURN_IF_ERROR(effects.Put(Table::kKv, key.key, record::Encode(entry)));
  return EndLockDelay(effects, key.key);
}

// Empty if all of its keys can be stored.
std::string WhyInvalid(const Effects& effects, const Import& import) {
  if (import.keys.size() > kBatchItemsMax) return "too many keys";
  std::vector<absl::string_view> names(import.deleted.begin(), import.deleted.end());
  names.insert(names.end(), import.delayed.begin(), import.delayed.end());
  for (const Import::Key& key : import.keys) {
    names.emplace_back(key.key);
    if (key.modify_index == 0 || key.modify_index > kSeenMax ||
        (key.modify_index >= effects.index().value &&
         !mutation::On(Mutation::kCutOverKeepsIndexes)))
      return absl::StrCat("key ", key.key, ": its ModifyIndex must be from 1 to the current index");
  }
  for (const absl::string_view name : names) {
    if (const absl::Status valid = kv::ValidateKey(name); !valid.ok())
      return absl::StrCat("key ", name, ": ", valid.message());
  }
  return "";
}

absl::Status StoreMark(Effects& effects, const Mark& mark) {
  return effects.Put(Mark::kTable, mark.name, record::Encode(mark));
}

// Returns whether there was room for them.
absl::StatusOr<bool> MarkWritten(Effects& effects, const std::vector<Mark>& written) {
  KONSUL_ASSIGN_OR_RETURN(uint64_t count, state::ReadMetaU64(effects.read(), kMetaWritten));
  for (Mark mark : written) {
    if (!mark.Validate().ok()) continue;  // the cut-over refuses such a key in any case
    if (!effects.read().Get(Mark::kTable, mark.name)) ++count;
    mark.index = effects.index().value;
    KONSUL_RETURN_IF_ERROR(StoreMark(effects, mark));
  }
  KONSUL_RETURN_IF_ERROR(effects.Put(Table::kMeta, kMetaWritten, EncodeU64(count)));
  return count <= kWrittenMax;
}

}  // namespace

OutcomeOr Apply(Effects& effects, const Change& change) {
  if (change.seen > kSeenMax) return Outcome::Refused("ConsulIndex is too high");
  KONSUL_ASSIGN_OR_RETURN(Migration migration, MigrationOf(effects.read()));
  KONSUL_ASSIGN_OR_RETURN(Outcome outcome, TakeStep(effects, migration, change));
  if (outcome.success) KONSUL_RETURN_IF_ERROR(StayAheadOf(effects, change.seen));
  return outcome;
}

OutcomeOr Apply(Effects& effects, const Import& import) {
  KONSUL_ASSIGN_OR_RETURN(const Migration migration, MigrationOf(effects.read()));
  std::string refusal = WhyOver(effects, migration, import.attempt);
  if (refusal.empty()) refusal = WhyInvalid(effects, import);
  if (!refusal.empty()) return Outcome::Refused(std::move(refusal));
  for (const session::Session& session : import.sessions) {
    KONSUL_ASSIGN_OR_RETURN(const Outcome created, Apply(effects, session::Create{session}));
    if (!created.success) {
      return Failed(
          absl::StrCat("session ", session.id, " of node ", session.node, ": ", created.error));
    }
  }
  for (const std::string& key : import.deleted) {
    KONSUL_RETURN_IF_ERROR(Apply(effects, kv::Delete{key}).status());
    KONSUL_RETURN_IF_ERROR(EndLockDelay(effects, key));
  }
  for (size_t place = 0; place < import.keys.size(); ++place) {
    const Import::Key& key = import.keys[place];
    KONSUL_ASSIGN_OR_RETURN(const auto holder, session::Find(effects.read(), key.session));
    if (!key.session.empty() && !holder)
      return Failed(absl::StrCat("key ", key.key, ": ", kv::InvalidSession(key.session)));
    KONSUL_RETURN_IF_ERROR(ImportKey(effects, key, place));
  }
  const std::string delay =
      EncodeU64(effects.index().value) + EncodeU64(static_cast<uint64_t>(import.delay.count()));
  for (const std::string& key : import.delayed)
    KONSUL_RETURN_IF_ERROR(effects.Put(Table::kLockDelays, key, delay));
  return Outcome::Done();
}

OutcomeOr Apply(Effects& effects, const Note& note) {
  KONSUL_ASSIGN_OR_RETURN(Migration migration, MigrationOf(effects.read()));
  if (!migration.IsOwnedByConsul()) return Outcome::No();
  if (note.wants_mirror) migration.wanted = effects.index().value;
  if (migration.phase == Phase::kHolding) migration.late = effects.index().value;
  if (migration.IsCuttingOver()) {
    KONSUL_ASSIGN_OR_RETURN(const bool has_room, MarkWritten(effects, note.written));
    if (!has_room) KONSUL_RETURN_IF_ERROR(Enter(effects, migration, Phase::kForwarding));
  }
  return Store(effects, migration);
}

OutcomeOr Apply(Effects& effects, const Mirror& mirror) {
  KONSUL_ASSIGN_OR_RETURN(Migration migration, MigrationOf(effects.read()));
  const bool only_reports = mirror.marks.empty() && mirror.queries.empty();
  if (migration.phase == Phase::kNone || (!migration.IsOwnedByConsul() && !only_reports))
    return Outcome::Refused(WhyNotOwned(migration));
  for (const Mark& mark : mirror.marks) {
    if (const absl::Status valid = mark.Validate(); !valid.ok())
      return Outcome::Refused(std::string(valid.message()));
  }
  for (const query::PreparedQuery& query : mirror.queries) {
    KONSUL_ASSIGN_OR_RETURN(std::string why, StoreQuery(effects, query));
    if (!why.empty()) return Failed(std::move(why));
  }
  for (const Mark& mark : mirror.marks) KONSUL_RETURN_IF_ERROR(StoreMark(effects, mark));
  for (const std::string& name : mirror.unmarked) {
    if (Mark{name}.Validate().ok()) KONSUL_RETURN_IF_ERROR(effects.Delete(Mark::kTable, name));
  }
  migration.mirrored = std::max(migration.mirrored, std::min(mirror.mirrored, migration.wanted));
  if (!mirror.report.next_step.empty()) migration.report = mirror.report;
  return Store(effects, migration);
}

absl::StatusOr<bool> IsFenced(const state::ReadTxn& txn, absl::string_view command,
                              const state::WrittenRows& writes) {
  KONSUL_ASSIGN_OR_RETURN(const Migration migration, MigrationOf(txn));
  if (!migration.IsOwnedByConsul()) return false;
  if (idempotency::Once once; state::DecodeCommand(command, once)) command = once.command;
  if (session::Create create; state::DecodeCommand(command, create))
    return create.session.name != kSyncSession;
  // These would report the end of a session that lives in Consul.
  session::Renew renew;
  session::Destroy destroy;
  if (state::DecodeCommand(command, renew) || state::DecodeCommand(command, destroy)) {
    KONSUL_ASSIGN_OR_RETURN(const auto session, session::Find(txn, renew.id + destroy.id));
    KONSUL_ASSIGN_OR_RETURN(const auto left, session::FindLocksLeft(txn, destroy.id));
    return !session && !left;
  }
  return std::ranges::any_of(writes, [](const state::WrittenRow& row) {
    return row.table == Table::kKv && !row.key.starts_with(kSyncPrefix);
  });
}

}  // namespace konsul::migration
