#include "core/federation/fence.h"

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/acl/builtin.h"
#include "core/acl/commands.h"
#include "core/base/status.h"
#include "core/federation/journal.h"
#include "core/federation/streams.h"
#include "core/kv/entry.h"
#include "core/kv/history/commands.h"
#include "core/kv/schema/store.h"
#include "core/mesh/config/write.h"
#include "core/query/query.h"
#include "core/state/command.h"
#include "core/state/rows.h"
#include "core/state/scope.h"
#include "core/tenancy/namespaces/commands.h"
#include "core/tenancy/namespaces/scoped.h"
#include "core/txn/txn.h"

namespace konsul::federation {
namespace {

using state::Table;
using Writes = std::vector<Write>;

void Add(const kv::Op& op, Writes& writes) {
  using enum kv::Verb;
  if (!kv::Writes(op.verb)) return;
  writes.push_back({Table::kKv, op.key, op.verb == kDeleteTree,
                    op.verb != kSet && op.verb != kDelete && op.verb != kDeleteTree});
}

void Add(const txn::Txn& txn, Writes& writes) {
  for (const txn::Op& each : txn.ops) {
    if (const auto* op = std::get_if<kv::Op>(&each)) Add(*op, writes);
  }
  // A check of a key that the transaction writes is a check-and-set.
  for (const txn::Op& each : txn.ops) {
    const auto* op = std::get_if<kv::Op>(&each);
    if (op == nullptr ||
        (op->verb != kv::Verb::kCheckIndex && op->verb != kv::Verb::kCheckSession &&
         op->verb != kv::Verb::kCheckNotExists))
      continue;
    for (Write& write : writes) write.conditional = write.conditional || write.key == op->key;
  }
}

void Add(const acl::Store& store, Writes& writes) {
  for (const acl::Row& any : store.rows) {
    std::visit(
        [&]<typename Record>(const Record& row) {
          if constexpr (requires { row.local; }) {
            if (row.local) return;
          }
          // Every datacenter creates the built-in objects, so that it works before it has
          // replicated.
          if (store.mode == acl::Store::Mode::kIfMissing &&
              absl::StartsWith(row.Key(), acl::kReservedIdPrefix))
            return;
          writes.push_back({Record::kTable, row.Key()});
        },
        any);
  }
}

absl::Status AddRemoval(const state::ReadTxn& txn, Table table, const std::string& key,
                        Writes& writes) {
  KONSUL_ASSIGN_OR_RETURN(const std::string portable, PortableOf(txn, RowId(table, key)));
  if (!portable.empty()) writes.push_back({table, key});
  return absl::OkStatus();
}

std::string RefusalOf(const Settings& settings, const Rule& rule, const Write& write) {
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

absl::StatusOr<Writes> WritesOf(const state::ReadTxn& txn, absl::string_view command) {
  Writes writes;
  const uint8_t kind = state::CommandKind(command);
  const auto is = [&]<typename Command>(Command& decoded) {
    return kind == Command::kCommand && state::DecodeCommand(command, decoded);
  };
  if (kv::Put put; is(put)) {
    writes.push_back({Table::kKv, std::string(put.key), false, put.cas.has_value()});
  } else if (kv::Delete erase; is(erase)) {
    writes.push_back({Table::kKv, std::string(erase.key), erase.recurse, erase.cas.has_value()});
  } else if (kv::Op op; is(op)) {
    Add(op, writes);
  } else if (txn::Txn ops; is(ops)) {
    Add(ops, writes);
  } else if (history::Rollback rollback; is(rollback)) {
    writes.push_back(
        {Table::kKv, rollback.scope.key, rollback.scope.prefix, rollback.cas.has_value()});
  } else if (acl::Store store; is(store)) {
    Add(store, writes);
  } else if (acl::Remove remove; is(remove)) {
    for (const std::string& key : remove.keys) {
      // An object that is missing here may not have been replicated yet.
      if (!txn.Get(remove.table, key)) writes.push_back({remove.table, key});
      KONSUL_RETURN_IF_ERROR(AddRemoval(txn, remove.table, key, writes));
    }
  } else if (query::Store query; is(query)) {
    if (query.query.session.empty()) writes.push_back({Table::kQueries, query.query.id});
    KONSUL_RETURN_IF_ERROR(AddRemoval(txn, Table::kQueries, query.query.id, writes));
  } else if (query::Remove removal; is(removal)) {
    KONSUL_RETURN_IF_ERROR(AddRemoval(txn, Table::kQueries, removal.id, writes));
  } else if (namespaces::Store space; is(space)) {
    writes.push_back({Table::kNamespaces, space.row.name});
  } else if (namespaces::Remove deletion; is(deletion)) {
    writes.push_back({Table::kNamespaces, deletion.name});
  } else if (mesh::Write config; is(config)) {
    writes.push_back({Table::kConfigEntries, config.entry.Key()});
  } else if (schema::Set set; is(set)) {
    writes.push_back({Table::kKvSchemas, schema::RowKey(set.prefix)});
  } else if (schema::Remove unset; is(unset)) {
    writes.push_back({Table::kKvSchemas, schema::RowKey(unset.prefix)});
  } else if (namespaces::Scoped scoped; is(scoped) && state::CommandKind(scoped.command) != kind) {
    KONSUL_ASSIGN_OR_RETURN(writes, WritesOf(state::ScopedTables(txn, scoped.id), scoped.command));
    for (Write& write : writes) {
      write.key = state::ScopedKey{scoped.id, std::exchange(write.table, Table::kScoped), write.key}
                      .Stored();
    }
  }
  return writes;
}

std::string RefusalOf(const Settings& settings, const Writes& writes) {
  for (const Write& write : writes) {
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
  KONSUL_ASSIGN_OR_RETURN(const Writes writes, WritesOf(effects.read(), command));
  if (writes.empty()) return apply();
  KONSUL_ASSIGN_OR_RETURN(const Settings settings, SettingsOf(effects.read()));
  if (std::string refusal = RefusalOf(settings, writes); !refusal.empty())
    return state::Outcome::Refused(std::move(refusal));
  KONSUL_ASSIGN_OR_RETURN(state::Outcome outcome, apply());
  for (const Write& write : writes) {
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
