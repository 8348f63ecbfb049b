// The commands that change ACL objects, and lookups through their index table
// (docs/internals/formats/kv.md). Lookups suspend only as their `txn` does; errors are DataLoss.
#ifndef KONSUL_CORE_ACL_COMMANDS_H_
#define KONSUL_CORE_ACL_COMMANDS_H_

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/acl/directory.h"
#include "core/acl/records.h"
#include "core/api/feature.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/outcome.h"
#include "core/state/rows.h"

namespace konsul::acl {

// Append only: the position is stored.
using Row = std::variant<Policy, Role, Token, AuthMethod, BindingRule, Bootstrap, Authority,
                         Assignment, User>;

struct Store {
  enum class Mode : uint8_t {
    kCreate,
    kUpdate,
    kReplace,    // creates or updates
    kIfMissing,  // skips the rows whose key, name or secret is taken
  };

  Mode mode = Mode::kCreate;
  // Stored together or not at all. They must not depend on or conflict with each other.
  std::vector<Row> rows = {};
  // Not empty: only if the stored policy, role or token has this hash. Needs kLevelHistory.
  std::string if_hash = {};
  // Not 0: only if the rows' namespace still has this ID.
  uint64_t scope = 0;

  static constexpr absl::string_view kChanged =
      "The object has changed: read it again, and retry with its new Hash";

  static constexpr uint8_t kCommand = 18;
  static constexpr uint64_t kLevel = state::kLevelSecurity;
  static constexpr auto kWrites = state::Writes::kListed;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  state::WrittenRows ListWrites() const;
  static constexpr auto Fields() {
    return record::List(record::Hidden(&Store::mode, 0), record::Hidden(&Store::rows, 1),
                        record::Bytes("", &Store::if_hash, 2), record::Hidden(&Store::scope, 3));
  }
  bool IsValid() const { return mode <= Mode::kIfMissing; }
  friend bool operator==(const Store&, const Store&) = default;
};

// An auth method takes its binding rules and tokens with it; relations.h deletes what else depends
// on a row. Missing rows are no error.
struct Remove {
  state::Table table = state::Table::kAclTokens;
  std::vector<std::string> keys = {};
  uint64_t index = 0;  // not 0: only rows that have not changed after it

  static constexpr uint8_t kCommand = 19;
  static constexpr uint64_t kLevel = state::kLevelSecurity;
  static constexpr auto kWrites = state::Writes::kListed;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  state::WrittenRows ListWrites() const;
  static constexpr auto Fields() {
    return record::List(record::Hidden(&Remove::table, 0), record::Hidden(&Remove::keys, 1),
                        record::Hidden(&Remove::index, 2));
  }
  friend bool operator==(const Remove&, const Remove&) = default;
};

state::OutcomeOr Apply(state::Effects& effects, const Store& store);
state::OutcomeOr Apply(state::Effects& effects, const Remove& remove);

// The trigger that runs before a row of kNamespaces changes. A namespace's objects are deleted with
// it, and a new namespace gets its built-in policy.
absl::Status FollowNamespace(state::Effects& effects, absl::string_view name,
                             std::optional<absl::string_view> value);

// In Table::kMeta while global tokens belong to another datacenter, so that they outlast a local
// auth method of the same name as theirs.
inline constexpr absl::string_view kMetaReplica = "acl.replica";

// Stores a row of the primary datacenter, which has checked it. It takes over a name or secret from
// a replica whose own change is yet to arrive. Returns why it cannot be stored, or nothing.
absl::StatusOr<std::string> StoreReplica(state::Effects& effects, const Row& row);

// Keys of kAclIndex. The value is the key of the row that it points to.
std::string SecretKey(absl::string_view secret);
// Here and below, `name_space` is empty or "default" for the default namespace.
std::string NameKey(state::Table table, absl::string_view name, absl::string_view name_space = {});
// Followed by the keys of the table's rows in a namespace other than the default one.
std::string NamespacePrefix(state::Table table, absl::string_view name_space);
// Followed by the keys of the auth method's rows in that table. `method` is its Key().
std::string MethodPrefix(state::Table table, absl::string_view method);
// Followed by the time, in order.
inline constexpr absl::string_view kExpiryPrefix = "e";
std::string ExpiryKey(WallTime time, absl::string_view accessor);

template <typename Record>
absl::StatusOr<std::optional<Record>> FindByIndex(const state::ReadTxn& txn,
                                                  const std::string& index_key) {
  if (index_key.size() > state::TableStore::kMaxKeySize) return std::nullopt;
  const std::string key(txn.Get(state::Table::kAclIndex, index_key).value_or(""));
  return state::FindRow<Record>(txn, key);
}

template <typename Record>
absl::StatusOr<std::optional<Record>> FindByName(const state::ReadTxn& txn, absl::string_view name,
                                                 absl::string_view name_space = {}) {
  return FindByIndex<Record>(txn, NameKey(Record::kTable, name, name_space));
}

// The row's keys in kAclIndex.
std::vector<std::string> IndexKeysOf(const Row& row);

template <typename Record>
  requires std::is_base_of_v<Object, Record>
void OnRestore(const Record& row, api::Restored& restored) {
  for (std::string& key : IndexKeysOf(row))
    restored.derived[{state::Table::kAclIndex, std::move(key)}] = row.Key();
}

}  // namespace konsul::acl

#endif  // KONSUL_CORE_ACL_COMMANDS_H_
