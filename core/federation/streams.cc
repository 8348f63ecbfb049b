#include "core/federation/streams.h"

#include <algorithm>
#include <array>
#include <tuple>
#include <type_traits>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/acl/builtin.h"
#include "core/acl/commands.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/features/registry/registry.h"
#include "core/federation/triggers.h"
#include "core/kv/history/recorder.h"
#include "core/kv/rules.h"
#include "core/query/query.h"
#include "core/state/meta.h"
#include "core/state/rows.h"
#include "core/state/scope.h"
#include "core/state/table_info.h"
#include "core/tenancy/tenant/namespace.h"

namespace konsul::federation {
namespace {

using state::Effects;
using state::Table;
using Text = absl::StatusOr<std::string>;

constexpr absl::string_view kRulePrefix = "kv:";

Text ErrorOf(const state::OutcomeOr& outcome) {
  KONSUL_RETURN_IF_ERROR(outcome.status());
  return outcome->error;
}

Text PortableKey(absl::string_view, absl::string_view stored) {
  KONSUL_ASSIGN_OR_RETURN(const auto entry, record::Decode<kv::EntryView>(stored));
  return record::Encode(kv::EntryView{.value = entry.value, .flags = entry.flags});
}

Text StoreKey(Effects& effects, absl::string_view key, absl::string_view portable) {
  if (portable.empty()) return ErrorOf(Apply(effects, kv::Delete{key}));
  const auto entry = record::Decode<kv::EntryView>(portable);
  if (!entry.ok()) return std::string(entry.status().message());
  return ErrorOf(Apply(effects, kv::Put{key, entry->value, entry->flags}));
}

template <typename Record>
bool IsLocal(const Record& row) {
  if constexpr (std::is_same_v<Record, acl::Token>) return row.local;
  if constexpr (std::is_same_v<Record, query::PreparedQuery>) return !row.session.empty();
  return false;
}

template <typename Record>
Text Portable(absl::string_view, absl::string_view stored) {
  KONSUL_ASSIGN_OR_RETURN(Record row, record::Decode<Record>(stored));
  if constexpr (requires { row.create_index; }) row.create_index = row.modify_index = 0;
  return IsLocal(row) ? "" : record::Encode(row);
}

bool IsBuiltinObject(absl::string_view key) {
  return absl::StartsWith(key, acl::kReservedIdPrefix);
}

template <typename Record>
Text Store(Effects& effects, absl::string_view key, absl::string_view portable) {
  KONSUL_ASSIGN_OR_RETURN(const auto before, state::FindRow<Record>(effects.read(), key));
  if (before && IsLocal(*before)) return portable.empty() ? "" : "a local one has its ID";
  constexpr bool kIsQuery = std::is_same_v<Record, query::PreparedQuery>;
  if (portable.empty()) {
    if (!before || IsBuiltinObject(key)) return "";
    if constexpr (kIsQuery) return ErrorOf(Apply(effects, query::Remove{std::string(key)}));
    return ErrorOf(Apply(effects, acl::Remove{Record::kTable, {std::string(key)}}));
  }
  const auto row = record::Decode<Record>(portable);
  if (!row.ok() || row->Key() != key || IsLocal(*row) || !row->Validate().ok())
    return "it is malformed";
  if constexpr (kIsQuery) {
    return query::StoreReplica(effects, *row);
  } else {
    return acl::StoreReplica(effects, *row);
  }
}

Text StoreRoot(Effects& effects, absl::string_view key, absl::string_view portable) {
  if (!portable.empty() && !record::Decode<Root>(portable).ok()) return "it is malformed";
  KONSUL_RETURN_IF_ERROR(portable.empty() ? effects.Delete(Root::kTable, key)
                                          : effects.Put(Root::kTable, key, portable));
  return "";
}

Text StoreNamespace(Effects& effects, absl::string_view key, absl::string_view portable) {
  using tenant::Namespace;
  if (portable.empty()) {
    KONSUL_RETURN_IF_ERROR(effects.Delete(Namespace::kTable, key));
    return "";
  }
  const auto row = record::Decode<Namespace>(portable);
  if (!row.ok() || row->Key() != key || !row->Validate().ok()) return "it is malformed";
  KONSUL_ASSIGN_OR_RETURN(auto before, state::FindRow<Namespace>(effects.read(), key));
  if (before && before->id != row->id) before.reset();
  KONSUL_RETURN_IF_ERROR(state::StoreRow(effects, *row, before));
  return "";
}

// Without the checks against other rows: the source has made them, and rows arrive in any order.
template <typename Entry>
Text StoreEntry(Effects& effects, absl::string_view key, absl::string_view portable) {
  if (portable.empty()) {
    KONSUL_RETURN_IF_ERROR(effects.Delete(Entry::kTable, key));
    return "";
  }
  const auto row = record::Decode<Entry>(portable);
  if (!row.ok() || row->Key() != key || !row->Validate().ok()) return "it is malformed";
  KONSUL_ASSIGN_OR_RETURN(const auto before, state::FindRow<Entry>(effects.read(), key));
  KONSUL_RETURN_IF_ERROR(state::StoreRow(effects, *row, before));
  return "";
}

// Null for a table that is not replicated.
const Kind* KindOf(Table table);

// Of the table within the namespace, for a key of Table::kScoped.
const Kind* ScopedKindOf(absl::string_view key) {
  const Kind* kind = KindOf(SeenTable(Table::kScoped, key));
  return kind != nullptr && state::InfoOf(kind->table).scoped ? kind : nullptr;
}

Text PortableScoped(absl::string_view key, absl::string_view stored) {
  const Kind* kind = ScopedKindOf(key);
  return kind == nullptr ? "" : kind->portable(key, stored);
}

// The namespace itself may arrive later, in another stream.
Text StoreScoped(Effects& effects, absl::string_view key, absl::string_view portable) {
  const std::optional<state::ScopedKey> seen = state::ScopedKey::Parse(key);
  const Kind* kind = ScopedKindOf(key);
  if (!seen || seen->scope == 0 || kind == nullptr) return "it is malformed";
  std::string why;
  const auto run = [&](Effects& inside) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(why, kind->store(inside, seen->key, portable));
    return history::FinishCommand(inside);
  };
  KONSUL_RETURN_IF_ERROR(state::RunInScope(effects, seen->scope, run).status());
  return why;
}

template <typename Record>
Text WithoutTenancyFields(const std::string& portable) {
  KONSUL_ASSIGN_OR_RETURN(Record row, record::Decode<Record>(portable));
  if (!row.name_space.empty()) return "";
  // The role alone would lack the deny rules that it inherits.
  if constexpr (requires { row.inherits; }) {
    if (!row.inherits.empty()) return "";
  }
  if constexpr (requires { row.user; }) row.user.clear();
  if constexpr (requires { row.namespace_rules; }) {
    if (!row.namespace_rules.empty()) return "";
  }
  return record::Encode(row);
}

bool Never(absl::string_view) { return false; }
bool Always(absl::string_view) { return true; }

template <Table kTable, size_t kAt = 0>
auto RegisteredRecord() {
  using Records = registry::Features<>::Records;
  static_assert(kAt < std::tuple_size_v<Records>,
                "a replicated table needs a record in core/features/registry");
  using Record = std::tuple_element_t<kAt, Records>;
  if constexpr (Record::kTable == kTable) {
    return std::type_identity<Record>();
  } else {
    return RegisteredRecord<kTable, kAt + 1>();
  }
}

template <typename Record>
constexpr Kind KindOfRecord() {
  constexpr Table kTable = Record::kTable;
  if constexpr (kTable == Table::kNamespaces) {
    return {kTable, Record::kNoun, &Portable<Record>, &StoreNamespace, &Never};
  } else if constexpr (kTable == Table::kQueries || std::is_constructible_v<acl::Row, Record>) {
    return {kTable, Record::kNoun, &Portable<Record>, &Store<Record>,
            kTable == Table::kAclBootstrap ? &Always : &IsBuiltinObject};
  } else {
    return {kTable, Record::kNoun, &Portable<Record>, &StoreEntry<Record>, &Never};
  }
}

template <Table kTable>
constexpr Kind KindOfTable() {
  if constexpr (kTable == Table::kKv) {
    return {kTable, "key", &PortableKey, &StoreKey, &Never};
  } else if constexpr (kTable == Table::kScoped) {
    return {kTable, "namespaced row", &PortableScoped, &StoreScoped, &Never};
  } else if constexpr (kTable == Root::kTable) {
    return {kTable, Root::kNoun, &Portable<Root>, &StoreRoot, &Always};
  } else {
    return KindOfRecord<typename decltype(RegisteredRecord<kTable>())::type>();
  }
}

// Ascending by table.
constexpr auto kKinds = []<size_t... I>(std::index_sequence<I...>) {
  return std::array{KindOfTable<kReplicatedTables[I]>()...};
}(std::make_index_sequence<kReplicatedTables.size()>());

const Kind* KindOf(Table table) {
  for (const Kind& kind : kKinds) {
    if (kind.table == table) return &kind;
  }
  return nullptr;
}

// Unless a rule says otherwise.
absl::string_view StreamOf(const Settings& settings, const Kind& kind) {
  const state::Stream stream = state::InfoOf(kind.table).stream;
  const bool acl = stream == state::Stream::kAcl ||
                   (stream == state::Stream::kAclOrDr && settings.acl.epoch > 0);
  return acl ? kAclStream : kDrStream;
}

}  // namespace

Table SeenTable(Table table, absl::string_view key) {
  if (table != Table::kScoped || key.size() < state::kScopeBytes) return table;
  return static_cast<Table>(key[state::kScopeBytes - 1]);
}

uint64_t LevelOfRow(absl::string_view row) {
  const auto table = static_cast<Table>(row.front());
  const Kind* inner = table == Table::kScoped ? ScopedKindOf(row.substr(1)) : nullptr;
  return std::max(state::InfoOf(table).level,
                  inner == nullptr ? 0 : state::InfoOf(inner->table).level);
}

uint64_t LastReplicatedLevel(uint64_t level) {
  uint64_t last = 0;
  for (const Table table : kReplicatedTables) {
    const uint64_t added = state::InfoOf(table).level;
    if (added <= level) last = std::max(last, added);
  }
  return last;
}

Text WithoutTenancy(absl::string_view row, std::string portable) {
  const auto table = static_cast<Table>(row.front());
  if (portable.empty() || table >= Table::kNamespaces) return "";
  switch (table) {
    case Table::kAclPolicies:
      return WithoutTenancyFields<acl::Policy>(portable);
    case Table::kAclRoles:
      return WithoutTenancyFields<acl::Role>(portable);
    case Table::kAclMethods:
      return WithoutTenancyFields<acl::AuthMethod>(portable);
    case Table::kAclBindingRules:
      return WithoutTenancyFields<acl::BindingRule>(portable);
    case Table::kAclTokens:
      return WithoutTenancyFields<acl::Token>(portable);
    default:
      return portable;
  }
}

std::string StreamOf(const Rule& rule) { return absl::StrCat(kRulePrefix, rule.prefix); }

const Role* RoleOf(const Settings& settings, absl::string_view stream) {
  if (stream == kAclStream && settings.acl.epoch > 0) return &settings.acl;
  return stream == kDrStream && settings.dr.Pairs(settings.self) ? &settings.dr : nullptr;
}

const Rule* RuleOf(const Settings& settings, absl::string_view stream) {
  if (!absl::ConsumePrefix(&stream, kRulePrefix)) return nullptr;
  for (const Rule& rule : settings.rules) {
    if (rule.prefix == stream) return &rule;
  }
  return nullptr;
}

std::string StreamOfRow(const Settings& settings, Table table, absl::string_view key) {
  for (const Rule& rule : settings.rules) {
    if (table == Table::kKv && absl::StartsWith(key, rule.prefix)) return StreamOf(rule);
  }
  const Kind* kind = KindOf(table);
  if (kind == nullptr || (table == Table::kScoped && ScopedKindOf(key) == nullptr)) return "";
  const absl::string_view stream = StreamOf(settings, *kind);
  return RoleOf(settings, stream) != nullptr ? std::string(stream) : "";
}

uint64_t SourceSince(const Settings& settings, absl::string_view stream) {
  if (const Role* role = RoleOf(settings, stream)) return role->since;
  const Rule* rule = RuleOf(settings, stream);
  return rule != nullptr && (rule->is_shared() || rule->writer == settings.self) ? rule->since : 0;
}

std::string RestoreOf(const state::ReadTxn& txn) {
  return std::string(txn.Get(Table::kMeta, state::kMetaRestored).value_or(""));
}

std::string HistoryOf(const state::ReadTxn& txn, uint64_t since) {
  return absl::StrCat(since, "/",
                      mutation::On(Mutation::kSourceRestoreUnnoticed) ? "" : RestoreOf(txn));
}

std::string Inflow::Key() const {
  return absl::StrCat(stream, absl::string_view("\0", 1), shared ? source : "");
}

std::vector<Inflow> InflowsOf(const Settings& settings) {
  std::vector<Inflow> all;
  for (const absl::string_view stream : {kAclStream, kDrStream}) {
    const Role* role = RoleOf(settings, stream);
    // While a role is pending, only its next primary replicates.
    if (role == nullptr || role->pending != (role->primary == settings.self)) continue;
    const std::string& source = role->pending ? role->previous : role->primary;
    if (!source.empty()) all.push_back({std::string(stream), source});
  }
  for (const Rule& rule : settings.rules) {
    for (const std::string& source : rule.datacenters) {
      if (source != settings.self && (rule.is_shared() || source == rule.writer))
        all.push_back({StreamOf(rule), source, rule.is_shared()});
    }
  }
  return all;
}

absl::StatusOr<Cursor> CursorOf(const state::ReadTxn& txn, const Inflow& inflow) {
  KONSUL_ASSIGN_OR_RETURN(auto found, state::FindRow<Cursor>(txn, inflow.Key()));
  Cursor cursor =
      std::move(found).value_or(Cursor{.stream = inflow.stream, .source = inflow.source});
  if (std::string restored = RestoreOf(txn);
      restored != cursor.restored || cursor.source != inflow.source) {
    cursor.restored = std::move(restored);
    cursor.history.clear();
    cursor.complete = false;
  }
  return cursor;
}

std::string RowId(Table table, absl::string_view key) {
  return absl::StrCat(std::string(1, static_cast<char>(table)), key);
}

const Kind* KindOf(absl::string_view row) {
  const bool fits = row.size() > 1 && row.size() <= 1 + state::TableStore::kMaxKeySize;
  return fits ? KindOf(static_cast<Table>(row.front())) : nullptr;
}

Text PortableOf(const state::ReadTxn& txn, absl::string_view row) {
  const Kind* kind = KindOf(row);
  const auto stored = kind == nullptr ? std::nullopt : txn.Get(kind->table, row.substr(1));
  return stored ? kind->portable(row.substr(1), *stored) : "";
}

absl::Status ScanStream(const state::ReadTxn& txn, absl::string_view stream,
                        absl::string_view after,
                        absl::FunctionRef<bool(std::string, std::string)> visit) {
  absl::string_view prefix = stream;
  const bool by_rule = absl::ConsumePrefix(&prefix, kRulePrefix);
  if (!by_rule) prefix = "";
  absl::Status status;
  bool more = true;
  KONSUL_ASSIGN_OR_RETURN(const Settings settings, SettingsOf(txn));
  for (const Kind& kind : kKinds) {
    if (!more || (by_rule ? kind.table != Table::kKv : StreamOf(settings, kind) != stream))
      continue;
    const std::string first = std::max(RowId(kind.table, prefix), std::string(after));
    if (first.front() != static_cast<char>(kind.table)) continue;
    txn.Scan(kind.table, first.substr(1, state::TableStore::kMaxKeySize),
             [&](absl::string_view key, absl::string_view stored) {
               if (!absl::StartsWith(key, prefix)) return false;
               std::string row = RowId(kind.table, key);
               if (row <= after) return true;
               Text portable = kind.portable(key, stored);
               status = portable.status();
               more = portable.ok() &&
                      (portable->empty() || visit(std::move(row), *std::move(portable)));
               return more;
             });
  }
  return status;
}

}  // namespace konsul::federation
