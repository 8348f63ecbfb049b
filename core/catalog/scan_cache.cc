#include "core/catalog/scan_cache.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/api/segments.h"
#include "core/base/check.h"
#include "core/base/ids.h"
#include "core/base/status.h"
#include "core/catalog/node.h"
#include "core/catalog/scan_state.h"
#include "core/catalog/service.h"
#include "core/catalog/tables.h"
#include "core/fiber/mutex.h"
#include "core/state/keys.h"
#include "core/state/rows.h"
#include "core/state/table.h"
#include "core/state/watch_index.h"

namespace konsul::catalog {
namespace {

using api::FrozenTables;
using state::Table;

// Finds the rows of a scan that changes may have affected.
class Affected {
 public:
  // `restricted`: the scan sees only some network segments. `tables` have all rows.
  Affected(const FrozenTables& tables, const Scan& scan, bool restricted)
      : tables_(tables), scan_(scan), restricted_(restricted) {}

  absl::Status Add(Table table, const std::string& key) {
    if (table == scan_.table) AddRow(key);
    if (restricted_ && (table == Table::kNodes || table == Table::kServices)) {
      const std::string node = key.substr(0, key.find('\0'));
      if (scan_.table == Table::kNodes) {
        AddRow(node);
      } else if (table == Table::kNodes || scan_.table == Table::kChecks) {
        owners_.insert(state::NodePrefix(node));
      }
    }
    if (scan_.table == Table::kNodes) return absl::OkStatus();
    if (table == Table::kNodes && scan_.reads_nodes) owners_.insert(state::NodePrefix(key));
    if (scan_.table == Table::kChecks) return absl::OkStatus();
    if (table == Table::kServices && table != scan_.table) owners_.insert(key);
    if (!scan_.reads_checks) return absl::OkStatus();
    // This names the previous owner of a check that was removed or has moved.
    if (table == Table::kServiceChecks) owners_.insert(key.substr(0, key.rfind('\0')));
    if (table == Table::kChecks) {
      KONSUL_ASSIGN_OR_RETURN(const auto check, state::FindRow<Check>(tables_, key));
      if (check) owners_.insert(state::ServiceKey(check->node, check->service_id));
    }
    return absl::OkStatus();
  }

  absl::StatusOr<std::set<std::string>> Finish() {
    for (const std::string& owner : owners_) KONSUL_RETURN_IF_ERROR(AddRowsOf(owner));
    return std::move(rows_);
  }

 private:
  void AddRow(absl::string_view key) {
    if (absl::StartsWith(key, scan_.prefix)) rows_.emplace(key);
  }

  // Rows that no longer exist are not found here; their deletion is a change of its own.
  absl::Status AddRowsOf(const std::string& owner) {
    if (scan_.table == Table::kChecks) {
      tables_.ScanPrefix(Table::kChecks, owner, [&](absl::string_view key, absl::string_view) {
        AddRow(key);
        return true;
      });
      return absl::OkStatus();
    }
    const auto add = [&](const Service& service) {
      AddRow(scan_.table == Table::kServices ? service.Key() : RowOf(service).key);
      return true;
    };
    if (owner.back() == '\0') return state::ScanRows<Service>(tables_, owner, add);
    KONSUL_ASSIGN_OR_RETURN(const auto service, state::FindRow<Service>(tables_, owner));
    if (service) add(*service);
    return absl::OkStatus();
  }

  const FrozenTables& tables_;
  const Scan& scan_;
  const bool restricted_;
  std::set<std::string> owners_;  // keys of instances; an empty ID stands for the node
  std::set<std::string> rows_;
};

}  // namespace

struct ScanCache::Entry {
  Entry(fiber::Scheduler& scheduler, std::string name_in, Scan::Kind kind)
      : name(std::move(name_in)), mutex(scheduler), state(kind) {}

  const std::string name;
  fiber::Mutex mutex;  // guards `state` and `position`
  ScanState state;
  uint64_t position = 0;  // the first change that `state` lacks; 0: it is invalid
  // These three change together, and are read without the mutex.
  std::shared_ptr<const ScanResult> result;
  Index index;
  uint64_t epoch = 0;
  size_t bytes = 0;  // its share of ScanCache::bytes_
  bool evicted = false;
};

ScanCache::ScanCache(state::WatchIndex& watches, const Limits& limits) : limits_(limits) {
  for (const Table table : {Table::kNodes, Table::kServices, Table::kServiceNames, Table::kChecks,
                            Table::kServiceChecks}) {
    following_.push_back(watches.Follow(
        table, [=, this](std::vector<std::string> keys) { Note(table, std::move(keys)); },
        [this] { Invalidate(); }));
  }
}

void ScanCache::Note(Table table, std::vector<std::string> keys) {
  if (recent_.empty()) return;
  if (keys.size() > limits_.changes) return Invalidate();
  for (std::string& key : keys) log_.push_back({table, std::move(key)});
  for (; log_.size() > limits_.changes; ++begin_) log_.pop_front();
}

void ScanCache::Invalidate() {
  begin_ = end() + 1;
  log_.clear();
  ++epoch_;
}

std::shared_ptr<ScanCache::Entry> ScanCache::Find(const api::Call& call, const Scan& scan) {
  const absl::string_view segments = api::SegmentFingerprint(call.caller);
  std::string name =
      absl::StrCat(segments.size(), " ", segments, scan.prefix.size(), " ", scan.prefix, scan.name);
  if (const auto known = by_name_.find(name); known != by_name_.end()) {
    recent_.splice(recent_.begin(), recent_, known->second);
  } else {
    recent_.push_front(
        std::make_shared<Entry>(call.node.env.scheduler, std::move(name), scan.kind));
    by_name_.emplace(recent_.front()->name, recent_.begin());
  }
  KONSUL_CHECK(by_name_.size() == recent_.size() && !recent_.front()->evicted);
  return recent_.front();
}

absl::StatusOr<ScanCache::Snapshot> ScanCache::Read(api::Call& call, api::Query query,
                                                    const Scan& scan) {
  Snapshot snapshot;
  KONSUL_ASSIGN_OR_RETURN(snapshot.tables, api::Freeze(call, query));
  const std::shared_ptr<Entry> entry = Find(call, scan);
  if (entry->epoch == epoch_ && entry->index == call.data_index) {
    snapshot.result = entry->result;
  } else {
    snapshot.tables.reset();  // the mutex's holder may need its long read slot
    const absl::Status locked = entry->mutex.Lock(call.node.ReadDeadline());
    if (absl::IsDeadlineExceeded(locked)) {
      return absl::ResourceExhaustedError("Too many catalog scans on this server; try again");
    }
    KONSUL_RETURN_IF_ERROR(locked);
    const fiber::MutexLock lock(entry->mutex);
    KONSUL_ASSIGN_OR_RETURN(snapshot, Refresh(call, query, scan, *entry));
  }
  if (snapshot.result != nullptr && snapshot.result->hidden) call.caller.filtered = true;
  return snapshot;
}

absl::StatusOr<ScanCache::Snapshot> ScanCache::Refresh(api::Call& call, api::Query query,
                                                       const Scan& scan, Entry& entry) {
  // Nothing suspends between these statements, so the log leads exactly to the tables.
  auto tables =
      std::make_unique<FrozenTables>(call.node.long_reads, call.node.store, &call.node.replies);
  std::optional<FrozenTables> all;
  if (api::IsRestricted(call.caller)) all.emplace(call.node.long_reads, *call.caller.segment->all);
  const uint64_t last = end(), epoch = epoch_;
  KONSUL_CHECK(entry.position <= last && entry.epoch <= epoch, "an entry is ahead of the log");
  const auto update = [&]() -> absl::StatusOr<std::shared_ptr<const ScanResult>> {
    // The tables may have advanced while this request waited.
    state::WatchSet unwatched(false);
    if (all) {
      KONSUL_RETURN_IF_ERROR(api::QueryInSegment(call, query, *tables, unwatched).status());
    } else {
      KONSUL_ASSIGN_OR_RETURN(call.data_index, query(*tables, unwatched));
    }
    call.meta->index = std::max(call.meta->index, call.data_index);
    if (entry.position >= begin_ && entry.result == nullptr &&
        last - entry.position < limits_.retry) {
      return nullptr;
    }
    constexpr size_t kNoLimit = std::numeric_limits<size_t>::max();
    const ScanState::Room room = {.rows = scan.kind == Scan::Kind::kKeys ? limits_.keys : kNoLimit,
                                  .bytes = scan.optional ? limits_.bytes : kNoLimit};
    KONSUL_ASSIGN_OR_RETURN(const bool current,
                            CatchUp(*tables, all ? *all : *tables, scan, entry, last));
    if (!current) KONSUL_RETURN_IF_ERROR(entry.state.Load(*tables, scan, room));
    entry.position = last;
    if (entry.state.Fits(room)) return entry.state.Result(*tables);
    KONSUL_RETURN_IF_ERROR(entry.state.Clear(*tables));
    return nullptr;
  };
  const absl::StatusOr<std::shared_ptr<const ScanResult>> result = update();
  // An interrupted read makes rows seem missing, so its error comes first.
  const absl::Status status = tables->status().ok() ? result.status() : tables->status();
  if (!status.ok()) entry.position = 0;
  entry.result = status.ok() ? *result : nullptr;
  entry.index = call.data_index;
  entry.epoch = status.ok() ? epoch : 0;
  const absl::Status evicted = Evict(*tables, entry);
  KONSUL_RETURN_IF_ERROR(status);
  KONSUL_RETURN_IF_ERROR(evicted);
  return Snapshot{std::move(tables), *result};
}

absl::StatusOr<bool> ScanCache::CatchUp(const FrozenTables& tables, const FrozenTables& all,
                                        const Scan& scan, Entry& entry, uint64_t last) {
  constexpr uint64_t kAlwaysCheap = 64;
  if (entry.result == nullptr || entry.position < begin_ ||
      last - entry.position > std::max<uint64_t>(entry.state.scanned(), kAlwaysCheap)) {
    return false;
  }
  Affected affected(all, scan, &all != &tables);
  for (uint64_t at = entry.position; at < last; ++at) {
    KONSUL_RETURN_IF_ERROR(tables.Work(ScanState::kEntryWork));
    if (at < begin_) return false;            // trimmed during a suspension
    const Change change = log_[at - begin_];  // copied for the same reason
    KONSUL_RETURN_IF_ERROR(affected.Add(change.table, change.key));
  }
  KONSUL_ASSIGN_OR_RETURN(const std::set<std::string> rows, affected.Finish());
  KONSUL_RETURN_IF_ERROR(all.status());
  for (const std::string& key : rows) {
    if (scan.optional && entry.state.bytes() > limits_.bytes) return false;
    KONSUL_RETURN_IF_ERROR(entry.state.Update(tables, scan, key));
  }
  return entry.state.is_exact();
}

absl::Status ScanCache::Evict(const FrozenTables& tables, Entry& used) {
  if (used.evicted) return absl::OkStatus();
  KONSUL_CHECK(bytes_ >= used.bytes);
  bytes_ -= used.bytes;
  used.bytes = sizeof(Entry) + used.name.size() + used.state.bytes();
  bytes_ += used.bytes;
  while (recent_.size() > 1 && (recent_.size() > limits_.scans || bytes_ > limits_.bytes)) {
    const std::shared_ptr<Entry> oldest = std::move(recent_.back());
    by_name_.erase(oldest->name);
    recent_.pop_back();
    KONSUL_CHECK(!oldest->evicted && bytes_ >= oldest->bytes);
    bytes_ -= oldest->bytes;
    oldest->evicted = true;
    // Freeing a large state at once would hold up other fibers.
    if (oldest.use_count() == 1 && tables.status().ok()) {
      KONSUL_RETURN_IF_ERROR(oldest->state.Clear(tables));
    }
  }
  return absl::OkStatus();
}

}  // namespace konsul::catalog
