// The durable state of an edge node: a map in memory, whose changes go to the write-ahead log
// (docs/internals/edge.md#journal). Changes between two suspensions are atomic.
//
// Owned by the composition root; outlives its users. Only Open, Run and Await suspend.
#ifndef KONSUL_STORAGE_JOURNAL_JOURNAL_H_
#define KONSUL_STORAGE_JOURNAL_JOURNAL_H_

#include <boost/intrusive/list.hpp>
#include <map>
#include <memory>
#include <string>

#include "core/env/env.h"
#include "storage/wal/wal.h"

namespace konsul::journal {

using Value = std::shared_ptr<const std::string>;

class Journal {
 public:
  Journal(const env::Env& env, uint64_t segment_bytes)
      : env_(env),
        segment_bytes_(segment_bytes),
        changed_(env.scheduler),
        synced_(env.scheduler),
        background_(env.scheduler) {}

  // Once, before all else. Errors are those of wal::Wal::Open.
  absl::Status Open();
  // Syncs changes until it is cancelled or the disk fails. A full disk only delays it.
  absl::Status Run();

  // Reads include the changes that are not durable yet. Null if the key is missing.
  Value Get(absl::string_view key) const;
  // Visits the keys with `prefix`, without it, from `prefix` + `from` on, until `visit` returns
  // false.
  void Scan(absl::string_view prefix,
            absl::FunctionRef<bool(absl::string_view, const Value&)> visit,
            absl::string_view from = "") const;
  // A null value deletes the key.
  void Put(absl::string_view key, Value value);
  void Put(absl::string_view key, std::string value) {
    Put(key, std::make_shared<const std::string>(std::move(value)));
  }
  void Delete(absl::string_view key) { Put(key, Value()); }

  // All changes so far are durable once durable() has reached position().
  uint64_t position() const { return pending_.empty() ? next_ - 1 : next_; }
  uint64_t durable() const { return durable_; }
  uint64_t changes() const { return changes_; }
  // Woken when durable() or stalled() changes.
  fiber::WaitList& synced() { return synced_; }
  // DeadlineExceeded or Cancelled.
  absl::Status Await(uint64_t position, Instant deadline = Instant::Never());

  // Whether callers may add data. The last segments on the disk are kept for removing some.
  bool HasRoom() const { return !low_ && !stalled_ && !saturated(); }
  // The disk is so full that nothing can be written.
  bool stalled() const { return stalled_; }
  // So much awaits a sync that callers must refuse all that they can.
  bool saturated() const { return pending_.size() > segment_bytes_; }

 private:
  struct Row : boost::intrusive::list_base_hook<
                   boost::intrusive::link_mode<boost::intrusive::auto_unlink>> {
    const std::string* key = nullptr;
    Value value;
    uint64_t index = 0, offset = 0;  // of its last write, in entries and in bytes
  };

  // False if that changes nothing.
  bool Store(absl::string_view key, Value value);
  bool Replay(absl::string_view entry);
  void RewriteOldest();
  void CheckFreeSpace();
  absl::Status Sync();

  const env::Env env_;
  const uint64_t segment_bytes_;
  std::map<std::string, Row, std::less<>> rows_;
  boost::intrusive::list<Row, boost::intrusive::constant_time_size<false>> by_age_;
  std::string pending_;  // entry `next_`
  uint64_t next_ = 1, durable_ = 0, changes_ = 0;
  uint64_t offset_ = 0, live_bytes_ = 0, checked_offset_ = 0;
  Instant check_at_ = Instant::Past();
  bool low_ = false, stalled_ = false;
  fiber::WaitList changed_, synced_;
  std::unique_ptr<wal::Wal> wal_;
  fiber::Group background_;
};

}  // namespace konsul::journal

#endif  // KONSUL_STORAGE_JOURNAL_JOURNAL_H_
