// Cached results of catalog scans, updated from the changed rows
// (docs/internals/decisions/0031-catalog-scans-are-cached-incrementally.md).
//
// The first request for a scan reads its whole range. Later ones classify only the rows that the
// changes since then affect. Nothing here is replicated or stored.
#ifndef KONSUL_CORE_CATALOG_SCAN_CACHE_H_
#define KONSUL_CORE_CATALOG_SCAN_CACHE_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/catalog/scan_state.h"
#include "core/state/table.h"
#include "core/state/watch_index.h"

namespace konsul::catalog {

// Owned by SecondaryIndex; outlives every request. Fibers of one scheduler only.
class ScanCache {
 public:
  struct Limits {
    size_t scans = 4096;      // the least recently used are evicted
    size_t bytes = 64 << 20;  // of all scans, likewise; also of one optional scan
    size_t keys = 8192;       // of one result of Scan::Kind::kKeys
    size_t changes = 16'384;  // a scan that is further behind reads its whole range again
    size_t retry = 1024;      // changes until a scan that exceeded a limit is tried again
  };
  // A result, and the tables that it is exact for.
  struct Snapshot {
    std::unique_ptr<api::FrozenTables> tables;
    std::shared_ptr<const ScanResult> result;  // null: an optional scan exceeds a limit
  };

  // Follows no changes, so it is valid for one request only.
  ScanCache() = default;
  ScanCache(state::WatchIndex& watches, const Limits& limits);
  ScanCache(const ScanCache&) = delete;
  ScanCache& operator=(const ScanCache&) = delete;

  // As api::Freeze. The query's index must change whenever the result may. Marks the response as
  // filtered if a row is hidden. Suspends; ResourceExhausted when another request keeps this scan
  // busy beyond the read timeout.
  absl::StatusOr<Snapshot> Read(api::Call& call, api::Query query, const Scan& scan);

  size_t size() const { return recent_.size(); }
  size_t bytes() const { return bytes_; }

 private:
  struct Entry;
  struct Change {
    state::Table table;
    std::string key;
  };
  using Recent = std::list<std::shared_ptr<Entry>>;

  void Note(state::Table table, std::vector<std::string> keys);
  void Invalidate();
  uint64_t end() const { return begin_ + log_.size(); }
  std::shared_ptr<Entry> Find(const api::Call& call, const Scan& scan);
  // With the entry's mutex held.
  absl::StatusOr<Snapshot> Refresh(api::Call& call, api::Query query, const Scan& scan,
                                   Entry& entry);
  // Applies the log up to `last`. False: the whole range has to be read instead. `all` includes
  // the rows of hidden network segments.
  absl::StatusOr<bool> CatchUp(const api::FrozenTables& tables, const api::FrozenTables& all,
                               const Scan& scan, Entry& entry, uint64_t last);
  // Accounts for the entry's size, and evicts others to make room.
  absl::Status Evict(const api::FrozenTables& tables, Entry& used);

  const Limits limits_ = {};
  std::deque<Change> log_;
  uint64_t begin_ = 1;  // the sequence number of log_.front()
  uint64_t epoch_ = 1;  // incremented when the tables are replaced
  Recent recent_;       // most recently used first
  std::map<absl::string_view, Recent::iterator> by_name_;
  size_t bytes_ = 0;
  std::vector<state::WatchIndex::Following> following_;
};

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_SCAN_CACHE_H_
