#include "core/federation/commands.h"

#include <tuple>

#include "absl/algorithm/container.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/acl/commands.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/federation/journal.h"
#include "core/federation/streams.h"
#include "core/kv/history/recorder.h"
#include "core/kv/rules.h"
#include "core/state/rows.h"
#include "core/state/scope.h"
#include "core/tenancy/tenant/namespace.h"

namespace konsul::federation {
namespace {

using state::Effects;
using state::Outcome;
using state::Table;

absl::Status ReleaseLocks(Effects& effects, absl::string_view prefix) {
  for (const std::string& key : LockedKeys(effects.read(), prefix))
    KONSUL_RETURN_IF_ERROR(kv::Release(effects, key));
  return absl::OkStatus();
}

absl::Status ReleaseLocksEverywhere(Effects& effects) {
  KONSUL_ASSIGN_OR_RETURN(const auto spaces, state::ListRows<tenant::Namespace>(effects.read()));
  const auto release = [](Effects& inside) {
    KONSUL_RETURN_IF_ERROR(ReleaseLocks(inside, ""));
    return history::FinishCommand(inside);
  };
  for (const tenant::Namespace& space : spaces.rows) {
    if (space.id != 0)
      KONSUL_RETURN_IF_ERROR(state::RunInScope(effects, space.id, release).status());
  }
  return ReleaseLocks(effects, "");
}

absl::Status DeleteCursors(Effects& effects, const std::string& stream) {
  std::vector<std::string> keys;
  effects.read().ScanPrefix(Cursor::kTable, Inflow{stream}.Key(),
                            [&](absl::string_view key, absl::string_view) {
                              keys.emplace_back(key);
                              return true;
                            });
  for (const std::string& key : keys) KONSUL_RETURN_IF_ERROR(effects.Delete(Cursor::kTable, key));
  return absl::OkStatus();
}

absl::Status EndStream(Effects& effects, const std::string& stream) {
  KONSUL_RETURN_IF_ERROR(DeleteCursors(effects, stream));
  return Purge(effects, stream, UINT64_MAX,
               [](absl::string_view, const Mark&) { return absl::OkStatus(); });
}

// This datacenter learns that its successor has taken over.
absl::Status HandOver(Effects& effects, const std::string& stream, const std::string& self,
                      const Role& role) {
  const bool direct = role.previous == self;
  uint64_t kept = 0;  // changes up to this index have arrived there
  if (direct && role.history == HistoryOf(effects.read(), role.since)) kept = role.replicated;
  if (direct && !role.forced) kept = UINT64_MAX;
  bool omits = mutation::On(Mutation::kLostWritesUnlisted);
  KONSUL_RETURN_IF_ERROR(Purge(effects, stream, kept, [&](absl::string_view row, const Mark& mark) {
    if (std::exchange(omits, false)) return absl::OkStatus();
    return AddConflict(effects, "lost", row, mark, role.primary);
  }));
  // Otherwise an operator has to agree that the successor's rows replace these.
  const Cursor cursor{.stream = stream, .source = role.primary, .accepted = direct};
  return effects.Put(Cursor::kTable, Inflow{stream}.Key(), record::Encode(cursor));
}

absl::Status ChangeRole(Effects& effects, const std::string& stream, const std::string& self,
                        const Role& before, Role& after) {
  after.since = before.since;
  if (after.epoch == 0) {
    after = {};
    return before.epoch == 0 ? absl::OkStatus() : EndStream(effects, stream);
  }
  if (after.IsLedBy(self)) {
    if (before.IsLedBy(self)) return absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(const Cursor cursor,
                            CursorOf(effects.read(), {stream, after.previous}));
    after.replicated = cursor.complete ? cursor.index : 0;
    after.history = cursor.complete ? cursor.history : "";
    for (const std::string& row : cursor.skipped_rows) {
      if (KindOf(row) != nullptr)
        KONSUL_RETURN_IF_ERROR(
            AddConflict(effects, "lost", row, {.version = {.stamp = {0, after.previous}}}, self));
    }
    // It may take back a role that it had begun to hand over; its journal is then still valid.
    if (after.since == 0) after.since = effects.index().value;
    return DeleteCursors(effects, stream);
  }
  if (after.since == 0 || after.pending) return absl::OkStatus();
  KONSUL_RETURN_IF_ERROR(HandOver(effects, stream, self, after));
  after.since = 0;
  return absl::OkStatus();
}

// Last writer wins. Returns whether the change is to be stored. `cursor` is the one from before the
// batch, because the last batch of the first sync already carries the time of its verification.
absl::StatusOr<bool> Resolve(Effects& effects, const Cursor& cursor, const std::string& self,
                             const Change& change, const std::string& present) {
  KONSUL_ASSIGN_OR_RETURN(Mark local, MarkOf(effects.read(), change.row, self));
  const bool known =
      !present.empty() || (local.sequence > 0 && !mutation::On(Mutation::kSharedDeleteForgotten));
  if (!known) return !change.value.empty() || local.sequence == 0;
  // Versions are equal and values differ only for rows older than their rule, or restored ones.
  const auto order =
      std::tie(change.version.stamp, change.value) <=> std::tie(local.version.stamp, present);
  const bool arrival_wins =
      mutation::On(Mutation::kLastArrivalWins) && !local.version.HasSeen(change.version.stamp);
  if (order == 0) return false;
  if (order < 0 && !arrival_wins) {
    // The sender may have lost this version in a restore.
    local.via.clear();
    KONSUL_RETURN_IF_ERROR(Append(effects, cursor.stream, change.row, local));
    return false;
  }
  // What a restore has brought back is no write of this datacenter.
  const bool restored =
      local.version.stamp.time == 0 && !cursor.restored.empty() && !cursor.verified.empty();
  if (!restored && !change.version.HasSeen(local.version.stamp) && change.value != present) {
    KONSUL_RETURN_IF_ERROR(
        AddConflict(effects, "conflict", change.row, local, change.version.stamp.datacenter));
  }
  return true;
}

void NoteSkipped(Cursor& cursor, const std::string& row, const std::string& why) {
  cursor.skipped.resize(cursor.skipped_rows.size());
  if (const auto at = absl::c_find(cursor.skipped_rows, row); at != cursor.skipped_rows.end()) {
    cursor.skipped.erase(cursor.skipped.begin() + (at - cursor.skipped_rows.begin()));
    cursor.skipped_rows.erase(at);
  }
  if (why.empty() || cursor.skipped.size() >= Cursor::kSkippedMax) return;
  cursor.skipped.push_back(
      absl::StrCat(KindOf(row)->noun, " ", absl::Utf8SafeCEscape(row.substr(1)), ": ", why));
  cursor.skipped_rows.push_back(row);
}

}  // namespace

std::vector<std::string> LockedKeys(const state::ReadTxn& txn, absl::string_view prefix) {
  std::vector<std::string> keys;
  txn.Scan(Table::kSessionKeys, "", [&](absl::string_view, absl::string_view key) {
    if (absl::StartsWith(key, prefix)) keys.emplace_back(key);
    return true;
  });
  return keys;
}

state::OutcomeOr Apply(Effects& effects, const Configure& configure) {
  KONSUL_ASSIGN_OR_RETURN(const Settings before, SettingsOf(effects.read()));
  Settings after = configure.settings;
  if (after.version++ != before.version) return Outcome::No();
  const auto malformed = [](const Rule& rule) {
    return rule.prefix.size() > Rule::kPrefixMax ||
           absl::c_any_of(rule.datacenters, [](const auto& name) { return name.size() > 128; });
  };
  if (absl::c_any_of(after.rules, malformed)) return Outcome::Refused("malformed replication rule");
  if (state::LevelOf(effects.read()) >= state::kLevelMesh) {
    const std::string stream = StreamOfRow(after, Table::kConfigEntries, "");
    const Role *was = RoleOf(before, stream), *is = RoleOf(after, stream);
    if (was != nullptr && is != nullptr && is->IsLedBy(after.self) && !was->IsLedBy(after.self)) {
      KONSUL_ASSIGN_OR_RETURN(const Cursor cursor,
                              CursorOf(effects.read(), {stream, is->previous}));
      after.inherited = was->since > 0 || cursor.mesh;
    }
  }
  KONSUL_RETURN_IF_ERROR(
      ChangeRole(effects, std::string(kAclStream), after.self, before.acl, after.acl));
  KONSUL_RETURN_IF_ERROR(
      ChangeRole(effects, std::string(kDrStream), after.self, before.dr, after.dr));
  for (const Rule& rule : before.rules) {
    if (RuleOf(after, StreamOf(rule)) == nullptr)
      KONSUL_RETURN_IF_ERROR(EndStream(effects, StreamOf(rule)));
  }
  for (Rule& rule : after.rules) {
    const Rule* old = RuleOf(before, StreamOf(rule));
    rule.since = old == nullptr ? effects.index().value : old->since;
    if (old == nullptr && rule.writer != after.self)
      KONSUL_RETURN_IF_ERROR(ReleaseLocks(effects, rule.prefix));
  }
  const bool replica = after.acl.epoch > 0 && !after.acl.IsLedBy(after.self);
  KONSUL_RETURN_IF_ERROR(replica ? effects.Put(Table::kMeta, acl::kMetaReplica, "1")
                                 : effects.Delete(Table::kMeta, acl::kMetaReplica));
  KONSUL_RETURN_IF_ERROR(effects.Put(Settings::kTable, after.Key(), record::Encode(after)));
  if (before.dr.IsLedBy(after.self) && after.dr.standby == after.self)
    KONSUL_RETURN_IF_ERROR(ReleaseLocksEverywhere(effects));
  return Outcome::Done();
}

state::OutcomeOr Apply(Effects& effects, const Replicate& replicate) {
  Cursor cursor = replicate.cursor;
  KONSUL_ASSIGN_OR_RETURN(const Settings settings, SettingsOf(effects.read()));
  const std::vector<Inflow> inflows = InflowsOf(settings);
  const auto inflow = absl::c_find_if(inflows, [&](const Inflow& each) {
    // A cursor that is held or accepted still names the source that it had before.
    return each.stream == cursor.stream &&
           (each.source == cursor.source ||
            (!each.shared && cursor.history.empty() && replicate.changes.empty()));
  });
  if (inflow == inflows.end()) return Outcome::No();
  KONSUL_ASSIGN_OR_RETURN(const Cursor stored, CursorOf(effects.read(), *inflow));
  if (cursor.version++ != stored.version || cursor.restored != stored.restored)
    return Outcome::No();
  // A restore may have brought locks, whose sessions would delete replicated keys.
  if (!stored.complete && cursor.stream != kAclStream) {
    const Rule* rule = RuleOf(settings, cursor.stream);
    KONSUL_RETURN_IF_ERROR(rule == nullptr ? ReleaseLocksEverywhere(effects)
                                           : ReleaseLocks(effects, rule->prefix));
  }
  bool changed = false;
  for (const Change& change : replicate.changes) {
    const Kind* kind = KindOf(change.row);
    if (kind == nullptr ||
        StreamOfRow(settings, kind->table, change.row.substr(1)) != cursor.stream)
      continue;
    // Older servers do not know the row's table.
    const uint64_t level = LevelOfRow(change.row);
    if (level > Replicate::kLevel && state::LevelOf(effects.read()) < level) continue;
    KONSUL_ASSIGN_OR_RETURN(const std::string present, PortableOf(effects.read(), change.row));
    if (inflow->shared) {
      KONSUL_ASSIGN_OR_RETURN(const bool wins,
                              Resolve(effects, stored, settings.self, change, present));
      if (!wins) continue;
    }
    std::string why;
    if (present != change.value) {
      effects.SetAsked(kind->table == Table::kConfigEntries ? replicate.received : Duration());
      KONSUL_ASSIGN_OR_RETURN(why, kind->store(effects, change.row.substr(1), change.value));
      effects.SetAsked({});
      if (!why.empty() && mutation::On(Mutation::kTokenBlocksReplication)) return Outcome::No();
      changed = changed || why.empty();
    }
    NoteSkipped(cursor, change.row, why);
    if (!inflow->shared || !why.empty()) continue;
    KONSUL_RETURN_IF_ERROR(Append(effects, cursor.stream, change.row,
                                  {.deleted = change.value.empty(),
                                   .version = change.version,
                                   .via = absl::StrCat(cursor.source, "/", cursor.history)}));
  }
  if (changed && replicate.repairs) ++cursor.repairs;
  KONSUL_RETURN_IF_ERROR(effects.Put(Cursor::kTable, inflow->Key(), record::Encode(cursor)));
  return Outcome::Done();
}

state::OutcomeOr Apply(Effects& effects, const Prune& prune) {
  if (prune.stream.empty()) {
    KONSUL_RETURN_IF_ERROR(ClearConflicts(effects, prune.through));
    return Outcome::Done();
  }
  KONSUL_ASSIGN_OR_RETURN(const Settings settings, SettingsOf(effects.read()));
  const uint64_t since = SourceSince(settings, prune.stream);
  if (since == 0 || prune.history != HistoryOf(effects.read(), since)) return Outcome::No();
  KONSUL_RETURN_IF_ERROR(ForgetDeletions(effects, prune.stream, prune.through));
  return Outcome::Done();
}

state::OutcomeOr Apply(Effects& effects, const PublishRoot& publish) {
  KONSUL_ASSIGN_OR_RETURN(const Settings settings, SettingsOf(effects.read()));
  if (!settings.acl.IsLedBy(settings.self) ||
      KindOf(RowId(Root::kTable, publish.root.id)) == nullptr)
    return Outcome::No();
  KONSUL_RETURN_IF_ERROR(effects.Put(Root::kTable, publish.root.id, record::Encode(publish.root)));
  return Outcome::Done();
}

}  // namespace konsul::federation
