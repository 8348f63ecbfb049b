#include "core/federation/fence.h"

#include <array>
#include <tuple>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/features/registry/registry.h"
#include "core/federation/journal.h"
#include "core/federation/streams.h"
#include "core/idempotency/receipts.h"
#include "core/state/command.h"
#include "core/state/scope.h"
#include "core/state/table_info.h"
#include "core/tenancy/namespaces/scoped.h"

namespace konsul::federation {
namespace {

using state::Table;
using state::WrittenRow;
using state::WrittenRows;

// Returns no rows for a malformed command.
using WriteLister = WrittenRows (*)(absl::string_view command);

template <typename Command>
constexpr WriteLister WriteListerOf() {
  if constexpr (state::ListsWrites<Command>) {
    return [](absl::string_view bytes) {
      Command command;
      return state::DecodeCommand(bytes, command) ? command.ListWrites() : WrittenRows();
    };
  } else {
    return nullptr;
  }
}

// By command number; null for a command that lists no rows.
constexpr auto kWriteListers = []<typename... Command>(const std::tuple<Command...>*) {
  std::array<WriteLister, UINT8_MAX + 1> listers = {};
  ((listers[Command::kCommand] = WriteListerOf<Command>()), ...);
  return listers;
}(static_cast<registry::Features<>::Commands*>(nullptr));

absl::StatusOr<bool> IsFenced(const state::ReadTxn& txn, const WrittenRow& row) {
  // A command may name any table.
  if (row.table >= Table{state::kTableCount}) return false;
  if (row.when == WrittenRow::When::kAlways) return true;
  const bool can_exist = !row.key.empty() && row.key.size() <= state::TableStore::kMaxKeySize;
  const bool missing =
      row.when == WrittenRow::When::kUnlessLocal && !(can_exist && txn.Get(row.table, row.key));
  KONSUL_ASSIGN_OR_RETURN(const std::string portable, PortableOf(txn, RowId(row.table, row.key)));
  return missing || !portable.empty();
}

std::string RefusalOf(const Settings& settings, const Rule& rule, const WrittenRow& write) {
  if (write.table != Table::kKv || !(absl::StartsWith(write.key, rule.prefix) ||
                                     (write.prefix && absl::StartsWith(rule.prefix, write.key))))
    return "";
  if (!rule.is_shared() && rule.writer != settings.self) {
    return absl::StrCat("Keys below \"", rule.prefix, "\" are mirrored from datacenter ",
                        rule.writer, ": write them there, with ?dc=", rule.writer);
  }
  if (!rule.is_shared() || !write.conditional) return "";
  return absl::StrCat("Keys below \"", rule.prefix,
                      "\" are shared between datacenters, where locks and check-and-set cannot "
                      "hold: use a mirrored or unreplicated prefix");
}

}  // namespace

absl::StatusOr<WrittenRows> WritesOf(const state::ReadTxn& txn, absl::string_view command) {
  WrittenRows writes;
  if (idempotency::Once once; state::CommandKind(command) == idempotency::Once::kCommand &&
                              state::DecodeCommand(command, once)) {
    command = once.command;
  }
  const uint8_t kind = state::CommandKind(command);
  if (const WriteLister list = kWriteListers[kind]) {
    for (WrittenRow& row : list(command)) {
      KONSUL_ASSIGN_OR_RETURN(const bool fenced, IsFenced(txn, row));
      if (fenced) writes.push_back(std::move(row));
    }
  } else if (namespaces::Scoped scoped;
             kind == namespaces::Scoped::kCommand && state::DecodeCommand(command, scoped) &&
             state::CommandKind(scoped.command) != kind &&
             state::CommandKind(scoped.command) != idempotency::Once::kCommand) {
    KONSUL_ASSIGN_OR_RETURN(writes, WritesOf(state::ScopedTables(txn, scoped.id), scoped.command));
    for (WrittenRow& write : writes) {
      write.key = state::ScopedKey{scoped.id, std::exchange(write.table, Table::kScoped), write.key}
                      .Stored();
    }
  }
  return writes;
}

std::string RefusalOf(const Settings& settings, const WrittenRows& writes) {
  for (const WrittenRow& write : writes) {
    for (const Rule& rule : settings.rules) {
      if (std::string refusal = RefusalOf(settings, rule, write); !refusal.empty()) return refusal;
    }
    const std::string stream = StreamOfRow(settings, write.table, write.key);
    const Role* role = RoleOf(settings, stream);
    if (role == nullptr || role->IsLedBy(settings.self)) continue;
    const char* what = stream == kAclStream ? "ACL" : "DR";
    if (role->pending)
      return absl::StrCat("The ", what, " primary is moving to datacenter ", role->primary,
                          ": retry there shortly");
    return absl::StrCat("Datacenter ", settings.self, " has a read-only replica: write in the ",
                        what, " primary, with ?dc=", role->primary);
  }
  return "";
}

state::OutcomeOr ApplyFenced(state::Effects& effects, absl::string_view command,
                             absl::FunctionRef<state::OutcomeOr()> apply) {
  if (!effects.read().Get(Settings::kTable, Settings::kNoun)) return apply();
  KONSUL_ASSIGN_OR_RETURN(const WrittenRows writes, WritesOf(effects.read(), command));
  if (writes.empty()) return apply();
  KONSUL_ASSIGN_OR_RETURN(const Settings settings, SettingsOf(effects.read()));
  if (std::string refusal = RefusalOf(settings, writes); !refusal.empty())
    return state::Outcome::Refused(std::move(refusal));
  KONSUL_ASSIGN_OR_RETURN(state::Outcome outcome, apply());
  for (const WrittenRow& write : writes) {
    if (SeenTable(write.table, write.key) == Table::kQueries &&
        write.key.size() <= state::TableStore::kMaxKeySize &&
        effects.read().Get(write.table, write.key)) {
      // A query that got a session is no longer replicated.
      KONSUL_ASSIGN_OR_RETURN(const std::string portable,
                              PortableOf(effects.read(), RowId(write.table, write.key)));
      if (portable.empty())
        KONSUL_RETURN_IF_ERROR(NoteWrite(effects, write.table, write.key, true));
    }
    // A write that changes nothing here must still win over older ones from elsewhere.
    const Rule* rule = RuleOf(settings, StreamOfRow(settings, write.table, write.key));
    const std::string row = RowId(write.table, write.key);
    if (!outcome.success || write.prefix || rule == nullptr || !rule->is_shared() ||
        KindOf(row) == nullptr)
      continue;
    KONSUL_ASSIGN_OR_RETURN(const Mark mark, MarkOf(effects.read(), row, settings.self));
    if (mark.index == effects.index().value) continue;
    KONSUL_RETURN_IF_ERROR(
        NoteWrite(effects, write.table, write.key, !effects.read().Get(write.table, write.key)));
  }
  return outcome;
}

}  // namespace konsul::federation
