#include "core/features/table_machine.h"

#include <algorithm>
#include <array>
#include <functional>
#include <iterator>
#include <map>
#include <optional>
#include <tuple>
#include <type_traits>
#include <utility>

#include "absl/memory/memory.h"
#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/features/features.h"
#include "core/features/schema_fence.h"
#include "core/federation/fence.h"
#include "core/federation/journal.h"
#include "core/idempotency/receipts.h"
#include "core/kv/history/recorder.h"
#include "core/migration/commands.h"
#include "core/snapshot/restoration.h"
#include "core/state/command.h"
#include "core/state/meta.h"
#include "core/state/scopes.h"
#include "core/state/table_rows.h"

namespace konsul::features {
namespace {

using state::Committed;
using state::Effects;
using state::EncodeU64;
using state::Outcome;
using state::Replacement;
using state::Row;
using state::Table;

// Of rows in one transaction of Restore: well below a millisecond.
constexpr size_t kRestoreChunkBytes = 64 << 10;
constexpr size_t kRestoreChunkRows = state::Pace::kRowsPerTurn / 2;
constexpr size_t kRowOverheadBytes = 64;
// Numbers beyond 2^53 are not exact in all that reads JSON; this leaves as many to the cluster.
constexpr uint64_t kSeenMax = uint64_t{1} << 52;

// Several seconds at full load, which is more than healthy replicas are apart.
constexpr size_t kDigestsKept = 65'536;

// A range deletion runs no triggers, so every trigger on kKv needs a condition here.
absl::StatusOr<bool> RecordsDeletions(const state::ReadTxn& txn, absl::string_view prefix) {
  KONSUL_ASSIGN_OR_RETURN(const bool versioned, history::RecordsUnder(txn, prefix));
  if (versioned || edge::SharesUnder(txn, prefix)) return true;
  return federation::ReplicatesUnder(txn, prefix);
}

struct Declared {
  state::InNamespace in_namespace = state::InNamespace::kRefused;
  bool local = false;
  bool adds_nothing = false;
};

template <typename Command, typename... Registered>
constexpr bool IsOneOf(const std::tuple<Registered...>*) {
  return (std::is_same_v<Command, Registered> || ...);
}

template <typename Command>
constexpr Declared DeclaredBy() {
  static_assert(state::DeclaresPolicy<Command>, "see core/state/command_policy.h");
  static_assert(!state::ListsWrites<Command> ||
                    IsOneOf<Command>(static_cast<registry::Features<>::Commands*>(nullptr)),
                "the fence knows only the commands of core/features/registry");
  Declared declared = {Command::kInNamespace, Command::kWrites == state::Writes::kLocal};
  if constexpr (requires { Command::kAddsNothing; }) declared.adds_nothing = Command::kAddsNothing;
  return declared;
}

// By command number.
constexpr auto kDeclared = []<size_t... I>(std::index_sequence<I...>) {
  return std::array{Declared(), DeclaredBy<std::tuple_element_t<I, Commands>>()...};
}(std::make_index_sequence<kCommandCount>());

Declared DeclaredBy(absl::string_view bytes) {
  const size_t kind = state::CommandKind(bytes);
  return kind <= kCommandCount ? kDeclared[kind] : Declared();
}

// `scoped`: inside a namespace, whose envelope has passed the fence.
state::OutcomeOr Dispatch(Effects& effects, absl::string_view bytes, bool scoped);

state::OutcomeOr Apply(Effects& effects, const namespaces::Scoped& scoped) {
  return namespaces::Apply(
      effects, scoped, DeclaredBy(scoped.command).in_namespace,
      [](Effects& inside, absl::string_view bytes) { return Dispatch(inside, bytes, true); });
}

state::OutcomeOr Apply(Effects& effects, const idempotency::Once& once) {
  // Only the commands of clients run in a namespace.
  if (DeclaredBy(once.command).in_namespace == state::InNamespace::kRefused &&
      state::CommandKind(once.command) != namespaces::Scoped::kCommand)
    return Outcome::Refused("unknown command");
  return idempotency::Apply(effects, once, [&] { return Dispatch(effects, once.command, false); });
}

template <typename Command>
state::OutcomeOr DecodeAndApply(Effects& effects, absl::string_view bytes, bool scoped) {
  // Below its level, a command has the outcome that older servers compute.
  if constexpr (requires { Command::kLevel; }) {
    if (state::LevelOf(effects.read()) < Command::kLevel &&
        !mutation::On(Mutation::kLevelUnchecked))
      return Outcome::Refused("unknown command");
  }
  Command command;
  if (!state::DecodeCommand(bytes, command)) return Outcome::Refused("malformed command");
  if constexpr (requires { command.asked; }) effects.SetAsked(command.asked);
  if constexpr (requires { command.author; }) effects.SetAuthor(command.author);
  if constexpr (requires { IsStale(effects.read(), command); }) {
    KONSUL_ASSIGN_OR_RETURN(const bool stale, IsStale(effects.read(), command));
    if (stale) return Outcome::Refused(std::string(schema::kStale));
  }
  const auto apply = [&] { return Apply(effects, command); };
  return scoped ? apply() : federation::ApplyFenced(effects, bytes, apply);
}

state::OutcomeOr Dispatch(Effects& effects, absl::string_view bytes, bool scoped) {
  static constexpr auto kApply = []<size_t... I>(std::index_sequence<I...>) {
    return std::array{&DecodeAndApply<std::tuple_element_t<I, Commands>>...};
  }(std::make_index_sequence<kCommandCount>());
  const size_t kind = state::CommandKind(bytes);
  state::OutcomeOr outcome = kApply[kind - 1](effects, bytes, scoped);
  KONSUL_CHECK(!kDeclared[kind].local || !effects.wrote_replicated(), "command ", kind,
               " declares Writes::kLocal, but changed a replicated table");
  return outcome;
}

}  // namespace

TableMachine::TableMachine(state::TableStore& store, Options options)
    : store_(store),
      max_tombstones_(options.max_tombstones),
      level_max_(options.level_max),
      tombstones_(options.max_tombstones, &RecordsDeletions) {}

absl::StatusOr<std::unique_ptr<TableMachine>> TableMachine::Open(state::TableStore& store,
                                                                 Options options) {
  auto machine = absl::WrapUnique(new TableMachine(store, options));
  KONSUL_RETURN_IF_ERROR(machine->Load());
  KONSUL_RETURN_IF_ERROR(machine->tombstones_.Load(*store.Read()));
  machine->tombstones_outdated_ = false;
  return machine;
}

absl::Status TableMachine::Load() {
  const auto txn = store_.Read();
  KONSUL_ASSIGN_OR_RETURN(const uint64_t applied, ReadMetaU64(*txn, state::kMetaApplied));
  KONSUL_RETURN_IF_ERROR(LoadMigration(*txn));
  KONSUL_ASSIGN_OR_RETURN(const Hash128 digest, ReadMetaDigest(*txn));
  tombstones_outdated_ = true;
  applied_ = Index(applied);
  digest_.Restore(digest);
  digests_.clear();
  level_ = state::LevelOf(*txn);
  return CheckLevel(level_);
}

absl::Status TableMachine::LoadMigration(const state::ReadTxn& txn) {
  KONSUL_ASSIGN_OR_RETURN(offset_, ReadMetaU64(txn, state::kMetaIndexOffset));
  is_migrating_ = txn.Get(migration::Migration::kTable, migration::Migration::kNoun).has_value();
  return absl::OkStatus();
}

absl::Status TableMachine::CheckLevel(uint64_t level) const {
  if (level <= level_max_) return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrCat(
      "the cluster is at feature level ", level, ", and this server supports only level ",
      level_max_, ": upgrade it, or raise its feature_level_max"));
}

std::optional<Hash128> TableMachine::DigestAt(Index index) const {
  if (index == applied_) return digest();
  if (index > applied_ || digests_.empty() || digests_end_ - index >= digests_.size())
    return std::nullopt;
  return digests_[digests_.size() - 1 - (digests_end_ - index)];
}

void TableMachine::RecordIn(state::ChangeLog& changes) {
  listeners_.changes = &changes;
  changes.Restart(Seen(applied_));
}

void TableMachine::RouteTo(state::Scopes& scopes) {
  listeners_.scopes = &scopes;
  scopes.Restart(Seen(applied_));
}

absl::StatusOr<state::StateMachine::Frozen> TableMachine::Freeze() {
  return Frozen{applied_, digest(), std::make_unique<state::TableRows>(store_.Freeze())};
}

absl::Status TableMachine::Restore(state::RowSource& rows) {
  KONSUL_ASSIGN_OR_RETURN(const std::unique_ptr<Replacement> replacement, store_.Replace());
  std::vector<Replacement::Row> chunk;
  bool is_snapshot = false;
  bool more = true;
  while (more) {
    // Gathered first: the source suspends, and a transaction is not held across that.
    chunk.clear();
    for (size_t bytes = 0;
         more && bytes < kRestoreChunkBytes && chunk.size() < kRestoreChunkRows;) {
      Row row;
      KONSUL_ASSIGN_OR_RETURN(more, rows.Next(row));
      if (!more) break;
      is_snapshot |= row.table == Table::kMeta && row.key == state::kMetaApplied;
      chunk.push_back({row.table, std::string(row.key), std::string(row.value)});
      bytes += row.key.size() + row.value.size() + kRowOverheadBytes;
    }
    KONSUL_RETURN_IF_ERROR(replacement->Add(chunk));
  }
  if (!is_snapshot) return absl::DataLossError("a snapshot without an applied index");
  KONSUL_RETURN_IF_ERROR(replacement->Finish());
  KONSUL_RETURN_IF_ERROR(Load());
  if (listeners_.scopes != nullptr) listeners_.scopes->Restart(Seen(applied_));
  if (listeners_.changes != nullptr) listeners_.changes->Restart(Seen(applied_));
  if (listeners_.watches != nullptr) listeners_.watches->PublishAll();
  return absl::OkStatus();
}

absl::StatusOr<std::vector<std::string>> TableMachine::Apply(absl::Span<const Committed> entries,
                                                             state::Pace& pace) {
  const auto restores = std::find_if(entries.begin(), entries.end(), [](const Committed& entry) {
    return state::IsLongCommand(entry.command);
  });
  if (entries.empty() || restores != entries.begin()) {
    return ApplyTogether(entries.first(static_cast<size_t>(restores - entries.begin())), pace);
  }
  KONSUL_ASSIGN_OR_RETURN(std::string result, ApplyRestore(entries.front(), pace));
  return std::vector{std::move(result)};
}

absl::StatusOr<std::string> TableMachine::ApplyRestore(const Committed& entry, state::Pace& pace) {
  snapshot::Restore restore;
  if (state::DecodeCommand(entry.command, restore)) {
    KONSUL_ASSIGN_OR_RETURN(const auto check, snapshot::CheckCommit(*store_.Read(), restore));
    if (check == snapshot::CommitCheck::kComplete) {
      const absl::Status done = CommitRestore(entry, restore, pace);
      if (done.ok()) return record::Encode(Outcome{.index = Seen(entry.index)});
      if (!absl::IsInvalidArgument(done)) return done;
      refused_ = std::string(done.message());
    }
  }
  const auto results = ApplyTogether({&entry, 1}, pace);
  refused_.clear();
  KONSUL_RETURN_IF_ERROR(results.status());
  return results->front();
}

absl::Status TableMachine::CommitRestore(const Committed& entry, const snapshot::Restore& restore,
                                         state::Pace& pace) {
  const auto yield = [&pace] { return pace.GiveWay(); };
  KONSUL_CHECK(entry.index == applied_ + 1, "entry ", entry.index.value, " after ", applied_.value);
  if (restore.seen > kSeenMax) {
    return absl::InvalidArgumentError(
        absl::StrCat("a snapshot of a cluster at index ", restore.seen, ", more than ", kSeenMax));
  }
  const Index index = std::max(Seen(entry.index), Index(restore.seen) + 1);
  const state::PacedTables present(store_.Freeze(), pace);
  RollingHash digest = digest_;
  digest.Add(entry.index.value);
  digest.Add(entry.command);
  // Once to see whether it makes sense and what the digest will be, which comes first in the
  // tables; once to write.
  std::map<std::string, std::string> meta;
  {
    snapshot::Restoration restoration(present, index, restore.seen, max_tombstones_);
    snapshot::StagedRows rows(present);
    KONSUL_RETURN_IF_ERROR(restoration.Run(
        rows,
        [&](Table table, absl::string_view key, absl::string_view value) {
          digest.Add(static_cast<uint64_t>(table));
          digest.Add(key);
          digest.Add(value);
          return absl::OkStatus();
        },
        yield));
    meta = restoration.MetaRows();
  }
  digest.Add(uint64_t{1});
  meta[std::string(state::kMetaRestored)] = std::string(restore.id);
  meta[std::string(state::kMetaApplied)] = EncodeU64(entry.index.value);
  if (index > entry.index) {
    meta[std::string(state::kMetaIndexOffset)] = EncodeU64(index - entry.index);
  }
  meta[std::string(state::kMetaDigest)] = state::EncodeHash(digest.value());

  KONSUL_ASSIGN_OR_RETURN(const std::unique_ptr<Replacement> replacement, store_.Replace());
  std::vector<Replacement::Row> chunk;
  for (const auto& [key, value] : meta) chunk.push_back({Table::kMeta, key, value});
  size_t bytes = 0;
  snapshot::Restoration restoration(present, index, restore.seen, max_tombstones_);
  snapshot::StagedRows rows(present);
  KONSUL_RETURN_IF_ERROR(restoration.Run(
      rows,
      [&](Table table, absl::string_view key, absl::string_view value) {
        chunk.push_back({table, std::string(key), std::string(value)});
        bytes += key.size() + value.size() + kRowOverheadBytes;
        if (bytes < kRestoreChunkBytes && chunk.size() < kRestoreChunkRows) return absl::OkStatus();
        bytes = 0;
        // What was read for it counts as well.
        KONSUL_RETURN_IF_ERROR(yield());
        KONSUL_RETURN_IF_ERROR(replacement->Add(std::exchange(chunk, {})));
        return yield();
      },
      yield));
  KONSUL_RETURN_IF_ERROR(yield());
  KONSUL_RETURN_IF_ERROR(replacement->Add(chunk));
  KONSUL_RETURN_IF_ERROR(yield());
  KONSUL_RETURN_IF_ERROR(replacement->Finish());
  KONSUL_RETURN_IF_ERROR(Load());
  if (listeners_.scopes != nullptr) listeners_.scopes->Restart(Seen(applied_));
  if (listeners_.changes != nullptr && !mutation::On(Mutation::kRestoreUntold)) {
    listeners_.changes->Restart(Seen(applied_));
  }
  if (listeners_.watches != nullptr && !mutation::On(Mutation::kRestoreWakesNobody)) {
    listeners_.watches->PublishAll();
  }
  return absl::OkStatus();
}

absl::StatusOr<std::vector<std::string>> TableMachine::ApplyTogether(
    absl::Span<const Committed> entries, state::Pace& pace) {
  if (entries.empty()) return std::vector<std::string>();
  KONSUL_RETURN_IF_ERROR(store_.AwaitCapacity());
  RollingHash digest = digest_;
  auto txn = store_.Write();
  auto results = ApplyIn(*txn, entries, digest, pace);
  if (!results.ok()) {
    // The order of tombstones in memory ran ahead of a transaction that never was.
    txn.reset();
    digests_.clear();
    if (listeners_.watches != nullptr) listeners_.watches->Discard();
    if (listeners_.changes != nullptr) listeners_.changes->Discard();
    if (listeners_.scopes != nullptr) listeners_.scopes->Discard();
    KONSUL_RETURN_IF_ERROR(tombstones_.Load(*store_.Read()));
    KONSUL_RETURN_IF_ERROR(LoadMigration(*store_.Read()));
    return results;
  }
  applied_ = entries[results->size() - 1].index;
  digest_ = digest;
  // First, because the watches open new namespaces.
  if (listeners_.scopes != nullptr) listeners_.scopes->Publish(Seen(applied_));
  if (listeners_.watches != nullptr) listeners_.watches->Publish();
  if (listeners_.changes != nullptr) listeners_.changes->Publish(Seen(applied_));
  return results;
}

absl::StatusOr<std::vector<std::string>> TableMachine::ApplyIn(state::WriteTxn& txn,
                                                               absl::Span<const Committed> entries,
                                                               RollingHash& digest,
                                                               state::Pace& pace) {
  // Too many for the last step of a restore, which must not suspend.
  if (std::exchange(tombstones_outdated_, false)) {
    KONSUL_RETURN_IF_ERROR(tombstones_.Load(state::PacedTxn(txn, pace)));
    KONSUL_RETURN_IF_ERROR(pace.status());
  }
  std::vector<std::string> results;
  results.reserve(entries.size());
  Index last = applied_;
  uint64_t level = level_;
  std::vector<state::Trigger> triggers;
  All::ForEach([&](auto feature) {
    for (const state::Trigger* each : feature.kTriggers) triggers.push_back(*each);
  });
  for (const Committed& entry : entries) {
    KONSUL_CHECK(entry.index == last + 1, "entry ", entry.index.value, " after ", last.value);
    last = entry.index;
    digest.Add(entry.index.value);
    digest.Add(entry.command);
    std::string bytes;
    if (!entry.command.empty()) {
      if (state::RaiseLevel raise; state::DecodeCommand(entry.command, raise)) {
        KONSUL_RETURN_IF_ERROR(CheckLevel(raise.level));
        level = std::max(level, raise.level);
      }
      const Index index = Seen(entry.index);
      if (listeners_.changes != nullptr) listeners_.changes->Begin(index);
      if (listeners_.scopes != nullptr) listeners_.scopes->Begin(index);
      Effects effects(txn, index, tombstones_, triggers, digest, listeners_, pace);
      KONSUL_ASSIGN_OR_RETURN(Outcome outcome, ApplyCommand(effects, entry.command));
      KONSUL_RETURN_IF_ERROR(history::FinishCommand(effects));
      if (listeners_.changes != nullptr) listeners_.changes->End(pace);
      if (listeners_.scopes != nullptr) listeners_.scopes->End(pace);
      // It may have gone on with half of what it wanted to read.
      KONSUL_RETURN_IF_ERROR(pace.status());
      if (state::CommandKind(entry.command) == migration::Change::kCommand)
        KONSUL_RETURN_IF_ERROR(LoadMigration(txn));
      outcome.index = index;
      // Not the text: another version of the program may word it differently.
      digest.Add((outcome.success ? 1u : 0u) | (outcome.error.empty() ? 0u : 2u));
      bytes = record::Encode(outcome);
    }
    results.push_back(std::move(bytes));
    if (digests_.size() == kDigestsKept) digests_.pop_front();
    digests_.push_back(digest.value());
    digests_end_ = last;
    // Whoever waits for what was done so far has waited long.
    if (pace.gave_way()) break;
  }
  KONSUL_RETURN_IF_ERROR(txn.Put(Table::kMeta, state::kMetaApplied, EncodeU64(last.value)));
  KONSUL_RETURN_IF_ERROR(
      txn.Put(Table::kMeta, state::kMetaDigest, state::EncodeHash(digest.value())));
  KONSUL_RETURN_IF_ERROR(txn.Commit());
  level_ = level;
  return results;
}

state::OutcomeOr TableMachine::ApplyCommand(Effects& effects, absl::string_view command) const {
  const size_t kind = state::CommandKind(command);
  if (kind == 0) return Outcome::Refused("malformed command");
  if (kind > kCommandCount) return Outcome::Refused("unknown command");
  if (!refused_.empty()) return Outcome::Refused(refused_);
  if (is_migrating_) {
    KONSUL_ASSIGN_OR_RETURN(const auto writes, federation::WritesOf(effects.read(), command));
    KONSUL_ASSIGN_OR_RETURN(const bool is_fenced,
                            migration::IsFenced(effects.read(), command, writes));
    if (is_fenced) return Outcome::Refused(migration::kFenced);
  }
  return Dispatch(effects, command, false);
}

bool TableMachine::AddsNothing(absl::string_view command) const {
  switch (state::CommandKind(command)) {
    case namespaces::Scoped::kCommand: {
      namespaces::Scoped scoped;
      return state::DecodeCommand(command, scoped) &&
             state::CommandKind(scoped.command) != namespaces::Scoped::kCommand &&
             state::CommandKind(scoped.command) != idempotency::Once::kCommand &&
             AddsNothing(scoped.command);
    }
    case idempotency::Once::kCommand: {  // its receipt is small
      idempotency::Once once;
      return state::DecodeCommand(command, once) &&
             state::CommandKind(once.command) != idempotency::Once::kCommand &&
             AddsNothing(once.command);
    }
    case kv::Op::kCommand: {
      kv::Op op;
      return state::DecodeCommand(command, op) && op.verb == kv::Verb::kUnlock;
    }
    default:
      return DeclaredBy(command).adds_nothing;
  }
}

}  // namespace konsul::features
