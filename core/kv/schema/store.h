// The stored JSON Schemas of KV prefixes, and the commands that change them
// (docs/internals/formats/kv.md#schemas). The state machine never interprets a schema.
//
// Deterministic; suspends as the tables do. Errors are the store's.
#ifndef KONSUL_CORE_KV_SCHEMA_STORE_H_
#define KONSUL_CORE_KV_SCHEMA_STORE_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/level.h"
#include "core/state/outcome.h"

namespace konsul::schema {

inline constexpr size_t kSchemasMax = 256;  // in a namespace
inline constexpr size_t kPrefixBytesMax = 256;
inline constexpr size_t kTextBytesMax = 64 << 10;
// Of the versions before the current one.
inline constexpr size_t kEarlierMax = 15;
inline constexpr size_t kEarlierBytesMax = 7 * kTextBytesMax;

inline std::string RowKey(absl::string_view prefix) { return "/" + std::string(prefix); }

// All retained versions of one prefix's schema.
struct Schema {
  std::string prefix;
  uint64_t version = 0;
  std::string text = {};
  std::vector<std::string> earlier = {};  // consecutive versions, ending with version - 1
  uint64_t create_index = 0;
  uint64_t modify_index = 0;

  static constexpr state::Table kTable = state::Table::kKvSchemas;
  static constexpr absl::string_view kNoun = "KV schema";
  static constexpr uint64_t kLevel = state::kLevelSchemas;
  std::string Key() const { return RowKey(prefix); }
  std::string Title() const { return prefix; }
  absl::Status Validate() const;
  static constexpr auto Fields() {
    using record::Field;
    return record::List(Field("Prefix", &Schema::prefix, 0), Field("Version", &Schema::version, 1),
                        Field("Schema", &Schema::text, 2), record::Hidden(&Schema::earlier, 3),
                        Field("CreateIndex", &Schema::create_index, 4).Label("indexes"),
                        Field("ModifyIndex", &Schema::modify_index, 5).Label("indexes"));
  }
  friend bool operator==(const Schema&, const Schema&) = default;
};

// The current version, read from a stored Schema without copying. It points into the tables.
struct Current {
  absl::string_view prefix;
  uint64_t version = 0;
  absl::string_view text = {};
  uint64_t modify_index = 0;

  static constexpr absl::string_view kNoun = Schema::kNoun;
  static constexpr auto Fields() {
    using record::Hidden;
    return record::List(Hidden(&Current::prefix, 0), Hidden(&Current::version, 1),
                        Hidden(&Current::text, 2), Hidden(&Current::modify_index, 5));
  }
};

// Adds a version, unless the text is unchanged. The only TxnResult has the stored Schema.
struct Set {
  std::string prefix;
  std::string text;
  std::optional<uint64_t> cas = std::nullopt;  // the current version; 0: there is none

  static constexpr uint8_t kCommand = 41;
  static constexpr uint64_t kLevel = state::kLevelSchemas;
  static constexpr auto kWrites = state::Writes::kListed;
  static constexpr auto kInNamespace = state::InNamespace::kChecked;
  state::WrittenRows ListWrites() const;
  static constexpr auto Fields() {
    using record::Hidden;
    return record::List(Hidden(&Set::prefix, 0), Hidden(&Set::text, 1), Hidden(&Set::cas, 2));
  }
  friend bool operator==(const Set&, const Set&) = default;
};

// Deletes all versions.
struct Remove {
  std::string prefix;
  std::optional<uint64_t> cas = std::nullopt;  // as in Set

  static constexpr uint8_t kCommand = 42;
  static constexpr uint64_t kLevel = state::kLevelSchemas;
  static constexpr auto kWrites = state::Writes::kListed;
  static constexpr auto kInNamespace = state::InNamespace::kChecked;
  static constexpr bool kAddsNothing = true;
  state::WrittenRows ListWrites() const;
  static constexpr auto Fields() {
    return record::List(record::Hidden(&Remove::prefix, 0), record::Hidden(&Remove::cas, 1));
  }
  friend bool operator==(const Remove&, const Remove&) = default;
};

state::OutcomeOr Apply(state::Effects& effects, const Set& set);
state::OutcomeOr Apply(state::Effects& effects, const Remove& remove);

// FailedPrecondition unless `cas` is unset or the current version.
absl::Status CheckVersion(const std::optional<Schema>& current, std::optional<uint64_t> cas);

// One lookup. False: there is no schema. True: there may be one.
bool MayHaveSchemas(const state::ReadTxn& txn);
// The schemas whose prefix `key` begins with, shortest first.
absl::StatusOr<std::vector<Current>> SchemasOf(const state::ReadTxn& txn, absl::string_view key);

// The fence in the log. A write carries `validated`, the highest modify index of the schemas that
// it was validated against, and is refused with kStale if its key has a newer one.
absl::StatusOr<bool> IsStale(const state::ReadTxn& txn, absl::string_view key, uint64_t validated);
inline constexpr absl::string_view kStale =
    "The write was not validated against the current schema";

}  // namespace konsul::schema

#endif  // KONSUL_CORE_KV_SCHEMA_STORE_H_
