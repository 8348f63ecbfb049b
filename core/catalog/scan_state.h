// What ScanCache (scan_cache.h) keeps of one scan: the matching rows, and their totals.
#ifndef KONSUL_CORE_CATALOG_SCAN_STATE_H_
#define KONSUL_CORE_CATALOG_SCAN_STATE_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/container/btree_map.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/long_reads.h"
#include "core/state/table.h"

namespace konsul::catalog {

// The classification of one row.
struct Match {
  enum class Verdict : uint8_t { kSkipped, kHidden, kMatched };

  Verdict verdict = Verdict::kSkipped;  // kHidden: by ACLs
  std::string title = {};
  std::vector<std::string> texts = {};  // to be counted

  friend auto operator<=>(const Match&, const Match&) = default;
};

// A pass over the rows of kNodes, kChecks, kServices or kServiceNames below a prefix.
struct Scan {
  enum class Kind : uint8_t {
    kKeys,       // lists the matching rows
    kTotal,      // counts their texts in one group
    kByService,  // counts them for each service; kServiceNames only
  };
  // May read the row's service, and its node and checks as declared below. May suspend.
  using Classify = std::function<absl::StatusOr<Match>(
      const api::FrozenTables& tables, absl::string_view key, absl::string_view value)>;

  // Scans with the same name and prefix must be the same in every other respect.
  std::string name;
  Kind kind = Kind::kKeys;
  state::Table table = state::Table::kNone;
  std::string prefix = {};
  Classify classify;
  bool reads_nodes = false, reads_checks = false;
  bool optional = false;  // the caller can do without a result; required for kKeys
};

// Immutable, and shared by requests.
struct ScanResult {
  struct Group {
    std::string key;                                // in kServiceChanges; empty for kTotal
    std::string title;                              // of its last row
    absl::btree_map<std::string, uint64_t> counts;  // by text; never 0
  };
  // Null when no row of the group matches.
  const Group* Find(absl::string_view key) const;

  std::vector<std::string> keys;                     // ascending
  std::vector<std::shared_ptr<const Group>> groups;  // ascending by key
  bool hidden = false;                               // whether any row is
};

// For one fiber at a time. Methods that return a status suspend as api::FrozenTables does, whose
// own status the caller must check. After an error, only Load and Clear may be called.
class ScanState {
 public:
  // The cost of visiting an entry in memory, in terms of api::FrozenTables::Work.
  static constexpr size_t kEntryWork = 32;
  // Hidden rows that are remembered. One is enough to know that there are any.
  static constexpr size_t kWitnessesMax = 16;
  struct Room {
    size_t rows, bytes;
  };

  explicit ScanState(Scan::Kind kind) : kind_(kind) {}

  // Reads the whole range, or until the state no longer fits.
  absl::Status Load(const api::FrozenTables& tables, const Scan& scan, Room room);
  // Classifies one row again; it may have been deleted.
  absl::Status Update(const api::FrozenTables& tables, const Scan& scan, const std::string& key);
  absl::Status Clear(const api::FrozenTables& tables);
  // The previous result itself if nothing has changed.
  absl::StatusOr<std::shared_ptr<const ScanResult>> Result(const api::FrozenTables& tables);

  bool Fits(Room room) const { return rows_.size() <= room.rows && bytes_ <= room.bytes; }
  // False: all remembered hidden rows are gone, and only Load can tell whether others remain.
  bool is_exact() const { return !witnesses_.empty() || !more_hidden_; }
  size_t scanned() const { return scanned_; }  // by the last Load
  size_t bytes() const { return bytes_; }      // an estimate, including the result

 private:
  using Matches = std::map<Match, size_t>;  // stored once, with the number of their rows
  using Rows = absl::btree_map<std::string, Matches::iterator>;
  struct Group {
    size_t rows = 0;
    absl::btree_map<std::string, uint64_t> counts;
    std::shared_ptr<const ScanResult::Group> result;  // null after a change
  };

  void Set(absl::string_view key, Match match);
  void Remove(Rows::iterator row);
  // Adds the row to its group, or subtracts it.
  void Count(absl::string_view key, const Match& match, bool add);
  absl::Status Summarize(const api::FrozenTables& tables, const std::string& key, Group& group);

  const Scan::Kind kind_;
  Rows rows_;
  Matches matches_;
  std::map<std::string, Group, std::less<>> groups_;
  std::set<std::string, std::less<>> witnesses_;
  bool more_hidden_ = false;                  // there may be hidden rows besides the witnesses
  std::shared_ptr<const ScanResult> result_;  // null after a change
  size_t scanned_ = 0, bytes_ = 0;
};

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_SCAN_STATE_H_
