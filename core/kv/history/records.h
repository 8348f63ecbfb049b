// The stored records of KV history (docs/internals/formats/kv.md#history). Plain values; nothing
// suspends. Validate returns InvalidArgument.
#ifndef KONSUL_CORE_KV_HISTORY_RECORDS_H_
#define KONSUL_CORE_KV_HISTORY_RECORDS_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/api/feature.h"
#include "core/base/time.h"
#include "core/record/field.h"
#include "core/state/level.h"
#include "core/state/table.h"

namespace konsul::history {

inline constexpr size_t kRulesMax = 128;
inline constexpr uint64_t kVersionsMax = 1000;
inline constexpr uint64_t kBytesMin = 1 << 10;
inline constexpr uint64_t kBytesMax = 1 << 30;
inline constexpr Duration kAgeMin = 1s;
inline constexpr Duration kAgeMax = 87'600h;
inline constexpr size_t kGapsMax = 16;

// In kMeta: the index at which a rule was last set, deleted or restored.
inline constexpr absl::string_view kMetaRules = "kv.history";

// When something happened.
struct Stamp {
  // The command carried no time. The leader supplies one shortly afterwards; until then the stamp
  // is later than any time.
  static constexpr uint64_t kUndated = 0;

  uint64_t index = 0;
  uint64_t time = kUndated;  // nanoseconds since the Unix epoch

  static constexpr auto Fields() {
    return record::List(record::Field("Index", &Stamp::index, 0),
                        record::Field("Time", &Stamp::time, 1));
  }
  friend bool operator==(const Stamp&, const Stamp&) = default;
};

// The unknown interval between a snapshot and its restore. Both ends are known.
struct Gap {
  Stamp begin, end;

  static constexpr auto Fields() {
    return record::List(record::Field("Begin", &Gap::begin, 0), record::Field("End", &Gap::end, 1));
  }
  friend bool operator==(const Gap&, const Gap&) = default;
};

// Enables history for a prefix, and accounts for it. Prefixes of rules do not overlap.
struct Rule {
  std::string prefix;
  uint64_t max_versions = 100;
  Duration max_age = 720h;
  uint64_t max_bytes = 64 << 20;
  uint64_t id = 0;  // the index of its creation; a restore keeps it
  uint64_t changes = 0;
  uint64_t bytes = 0;
  Stamp oldest = {};           // the earliest point that can be read
  std::vector<Gap> gaps = {};  // ascending
  uint64_t clock = 0;          // the latest time given to a stamp
  uint64_t first_time = 0;     // no retained change is older
  bool undated = false;        // some stamps have no time yet
  uint64_t last_change = 0;    // index
  uint64_t last_bytes = 0;     // added by that command
  uint64_t revised = 0;        // the index at which versions were last dated or evicted
  uint64_t create_index = 0;
  uint64_t modify_index = 0;

  static constexpr state::Table kTable = state::Table::kKvHistoryRules;
  static constexpr absl::string_view kNoun = "KV history rule";
  static constexpr uint64_t kLevel = state::kLevelHistory;
  std::string Key() const { return prefix + '\0'; }
  std::string Title() const { return prefix; }
  absl::Status Validate() const;
  // Restore hook: the row comes from a snapshot, and the keys may have differed until `index`.
  void RestoredAt(uint64_t index);
  static constexpr auto Fields() {
    using record::Field;
    using record::Hidden;
    return record::List(
        Field("Prefix", &Rule::prefix, 0), Field("MaxVersions", &Rule::max_versions, 3),
        Field("MaxAge", &Rule::max_age, 4), Field("MaxBytes", &Rule::max_bytes, 5),
        Hidden(&Rule::id, 6), Field("Changes", &Rule::changes, 7), Field("Bytes", &Rule::bytes, 8),
        Hidden(&Rule::oldest, 9), Hidden(&Rule::gaps, 10), Hidden(&Rule::clock, 11),
        Hidden(&Rule::first_time, 12), Hidden(&Rule::undated, 13), Hidden(&Rule::last_change, 14),
        Hidden(&Rule::last_bytes, 15), Hidden(&Rule::revised, 16),
        Field("CreateIndex", &Rule::create_index, 1).Label("indexes"),
        Field("ModifyIndex", &Rule::modify_index, 2).Label("indexes"));
  }
  friend bool operator==(const Rule&, const Rule&) = default;
};

struct Author {
  std::string accessor, description, address;

  static constexpr auto Fields() {
    using record::Field;
    return record::List(
        Field("AccessorID", &Author::accessor, 0).About("Empty without ACLs or without a caller."),
        Field("Description", &Author::description, 1)
            .About("The token's description. Shown with `acl:read`, or to that token."),
        Field("Address", &Author::address, 2).About("The host that sent the request to a server."));
  }
  friend bool operator==(const Author&, const Author&) = default;
};

// One change of a key, with the entry that it replaced. Rows are ordered newest first.
struct Version {
  uint64_t rule = 0;  // Rule::id
  std::string key;
  Stamp stamp = {};
  Stamp previous = {};      // the key's preceding change; index 0: none after Rule::oldest
  std::string before = {};  // the encoded kv::Entry; empty: the key did not exist
  bool deleted = false;
  uint64_t size = 0;  // of the new value
  Author author = {};

  static constexpr state::Table kTable = state::Table::kKvVersions;
  static constexpr absl::string_view kNoun = "KV version";
  static constexpr uint64_t kLevel = state::kLevelHistory;
  std::string Key() const;
  std::string Title() const;
  absl::Status Validate() const;
  // What it counts towards Rule::max_bytes.
  uint64_t Cost() const;
  static constexpr auto Fields() {
    using record::Field;
    return record::List(record::Hidden(&Version::rule, 0), record::Bytes("Key", &Version::key, 1),
                        Field("Stamp", &Version::stamp, 2), record::Hidden(&Version::previous, 3),
                        record::Bytes("Before", &Version::before, 4),
                        Field("Deleted", &Version::deleted, 5), Field("Size", &Version::size, 6),
                        Field("Author", &Version::author, 7));
  }
  friend bool operator==(const Version&, const Version&) = default;
};

// Keys of kKvVersions: those of a rule, those of one command under it, and one version.
std::string VersionPrefix(uint64_t rule);
std::string VersionPrefix(uint64_t rule, uint64_t index);
std::string VersionKey(uint64_t rule, uint64_t index, absl::string_view key);

// A readable name for the key of a rule or version; for other tables, the key itself.
std::string NameOfRow(state::Table table, absl::string_view key);

// A row of kKvVersionKeys: the stamps of a key's versions, newest first.
std::string EncodeStamps(const std::vector<Stamp>& stamps);
std::vector<Stamp> DecodeStamps(absl::string_view bytes);

// Contributes the version's stamp to that row; the restore concatenates them.
void OnRestore(const Version& version, api::Restored& restored);

}  // namespace konsul::history

#endif  // KONSUL_CORE_KV_HISTORY_RECORDS_H_
