// The stored records of KV history. Plain values; nothing suspends.
#ifndef KONSUL_CORE_HISTORY_RECORDS_H_
#define KONSUL_CORE_HISTORY_RECORDS_H_

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "core/record/field.h"
#include "core/state/level.h"
#include "core/state/table.h"

namespace konsul::history {

// Enables history for a prefix.
struct Rule {
  std::string prefix;
  uint64_t create_index = 0;
  uint64_t modify_index = 0;

  static constexpr state::Table kTable = state::Table::kKvHistoryRules;
  static constexpr absl::string_view kNoun = "KV history rule";
  static constexpr uint64_t kLevel = state::kLevelHistory;
  std::string Key() const { return prefix + '\0'; }
  absl::Status Validate() const { return absl::OkStatus(); }
  static constexpr auto Fields() {
    using record::Field;
    return record::List(Field("Prefix", &Rule::prefix, 0),
                        Field("CreateIndex", &Rule::create_index, 1).Label("indexes"),
                        Field("ModifyIndex", &Rule::modify_index, 2).Label("indexes"));
  }
  friend bool operator==(const Rule&, const Rule&) = default;
};

// One change of a key.
struct Version {
  std::string key;
  uint64_t create_index = 0;
  uint64_t modify_index = 0;

  static constexpr state::Table kTable = state::Table::kKvVersions;
  static constexpr absl::string_view kNoun = "KV version";
  static constexpr uint64_t kLevel = state::kLevelHistory;
  std::string Key() const { return key; }
  absl::Status Validate() const { return absl::OkStatus(); }
  static constexpr auto Fields() {
    using record::Field;
    return record::List(Field("Key", &Version::key, 0),
                        Field("CreateIndex", &Version::create_index, 1).Label("indexes"),
                        Field("ModifyIndex", &Version::modify_index, 2).Label("indexes"));
  }
  friend bool operator==(const Version&, const Version&) = default;
};

}  // namespace konsul::history

#endif  // KONSUL_CORE_HISTORY_RECORDS_H_
