// A log, a state machine and a snapshot store in memory. A trial can delay or fail each of their
// operations, and each checks that its caller keeps to the interface's contract. The episode
// outlives them.
#ifndef KONSUL_SIM_TRIALS_SERVER_STORES_H_
#define KONSUL_SIM_TRIALS_SERVER_STORES_H_

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/status.h"
#include "core/raft/log_storage.h"
#include "core/server/snapshot_store.h"
#include "core/state/command.h"
#include "core/state/level.h"
#include "core/state/state_machine.h"
#include "sim/trials/server/episode.h"

namespace konsul::sim::server_trials {

using server::SnapshotMeta;

// The faults and counters of one kind of operation.
struct Gate {
  void Fail(Code with, uint64_t times = 1) {
    code = with;
    failures = times;
  }
  // Suspends for `delay`.
  absl::Status Pass(Episode& e) {
    ++calls;
    if (delay > 0ms) KONSUL_RETURN_IF_ERROR(e.env.Sleep(delay));
    if (failures > 0) {
      --failures;
      return absl::Status(code, message);
    }
    ++passed;
    return absl::OkStatus();
  }

  Duration delay{};
  Code code = Code::kOk;
  const char* message = "injected error";
  uint64_t failures = 0;  // still to come
  uint64_t calls = 0, passed = 0;
};

// Checks that long work yields to other fibers.
struct RowMeter {
  void Count(Episode& e) {
    if (slice != e.slice()) *this = {e.slice(), 0};
    if (++rows > state::Pace::kRowsPerTurnMax) e.Expect(false, "too many rows in one time slice");
  }
  uint64_t slice = 0, rows = 0;
};

// The state at an index is that index and a salt, which every row repeats.
struct Rows final : state::RowSource {
  Rows(const Hash128& digest, uint64_t count)
      : key(std::to_string(digest.hi)), value(std::to_string(digest.lo)), left(count) {}
  absl::StatusOr<bool> Next(state::Row& row) override {
    row = {.key = key, .value = value};
    return left-- > 0;
  }
  std::string key, value;
  uint64_t left;
};

struct Log final : raft::LogStorage {
  explicit Log(Episode& episode) : e(episode) {}
  absl::Status Append(const raft::LogBatch& batch) override {
    e.Expect(batch.hard_state || !batch.entries.empty(), "the log was synced for an empty batch");
    KONSUL_RETURN_IF_ERROR(append.Pass(e));
    if (batch.hard_state) term = batch.hard_state->term;
    if (batch.entries.empty()) return absl::OkStatus();
    entries.erase(entries.lower_bound(batch.entries.front().index), entries.end());
    for (const raft::Entry& entry : batch.entries) {
      if (entry.index != last() + 1) e.Expect(false, "appended entries are not contiguous");
      entries[entry.index] = entry;
      ++written;
    }
    return absl::OkStatus();
  }
  absl::Status Compact(Index upto) override {
    e.Expect(upto > compacted, "the log was compacted twice to one index");
    KONSUL_RETURN_IF_ERROR(compact.Pass(e));
    compacted = upto;
    return absl::OkStatus();
  }
  absl::Status Reset(raft::LogPosition to) override {
    KONSUL_RETURN_IF_ERROR(reset.Pass(e));
    entries.clear();
    base = to.index;
    return absl::OkStatus();
  }
  Index last() const { return entries.empty() ? base : entries.rbegin()->first; }

  Episode& e;
  Gate append, compact, reset;
  std::map<Index, raft::Entry> entries;  // including compacted ones
  Term term;
  Index base, compacted;
  uint64_t written = 0;
};

// The result of a command is its length. Commands that begin with '-' add nothing.
struct Machine final : state::StateMachine {
  explicit Machine(Episode& episode) : e(episode) {}
  absl::StatusOr<std::vector<std::string>> Apply(absl::Span<const state::Committed> entries,
                                                 state::Pace& pace) override {
    e.Expect(!entries.empty(), "a transaction has no entries");
    e.Expect(busy_in != e.slice(), "two transactions ran in one time slice");
    KONSUL_RETURN_IF_ERROR(apply.Pass(e));
    entries = entries.subspan(0, stops_after);
    for (size_t i = 0; i < entries.size(); ++i) pace.Touch(0);
    std::vector<std::string> results;
    for (const state::Committed& entry : entries) {
      if (entry.index != ++at) e.Expect(false, "entries were applied out of order");
      state::RaiseLevel raise;
      if (state::CommandKind(entry.command) == state::RaiseLevel::kCommand &&
          state::DecodeCommand(entry.command, raise)) {
        e.Expect(raise.level > feature_level, "a feature level was proposed again");
        feature_level = raise.level;
      }
      lengths[at] = entry.command.size();
      results.push_back(std::to_string(entry.command.size()));
    }
    busy_in = e.slice();
    return results;
  }
  absl::StatusOr<Frozen> Freeze() override {
    KONSUL_RETURN_IF_ERROR(freeze.Pass(e));
    return Frozen{at, digest(), std::make_unique<Rows>(digest(), rows)};
  }
  absl::Status Restore(state::RowSource& source) override {
    KONSUL_RETURN_IF_ERROR(restore.Pass(e));
    state::Row row, last;
    for (RowMeter meter;; last = row) {
      KONSUL_ASSIGN_OR_RETURN(const bool more, source.Next(row));
      if (!more) break;
      meter.Count(e);
    }
    at = Index(std::stoull(std::string(last.key)));
    salt = std::stoull(std::string(last.value));
    busy_in = e.slice();
    return absl::OkStatus();
  }
  bool AddsNothing(absl::string_view command) const override { return command[0] == '-'; }
  Index applied() const override { return at; }
  Hash128 digest() const override { return {at.value, salt}; }
  std::optional<Hash128> DigestAt(Index index) const override {
    if (index > at || index == evicted) return std::nullopt;
    return Hash128{index.value, salt};
  }
  uint64_t level() const override { return feature_level; }

  Episode& e;
  Gate apply, freeze, restore;
  Index at, evicted{UINT64_MAX};
  uint64_t salt = 7, feature_level = 0, rows = 1, busy_in = 0;
  size_t stops_after = SIZE_MAX;    // entries per transaction
  std::map<Index, size_t> lengths;  // of the commands that were applied
};

struct Snapshots final : server::SnapshotStore {
  // The contents of a part of the file.
  static std::string Bytes(uint64_t offset, uint64_t size) {
    std::string bytes;
    for (uint64_t i = 0; i < size; ++i) bytes.push_back(static_cast<char>(offset + i));
    return bytes;
  }

  struct File final : server::SnapshotFile {
    explicit File(Snapshots& store) : s(store), held(*store.newest) {}
    const SnapshotMeta& meta() const override { return held; }
    absl::StatusOr<std::string> ReadAt(uint64_t offset, uint64_t most) override {
      return Bytes(offset, s.truncated ? 0 : std::min(most, held.bytes - offset));
    }
    std::unique_ptr<state::RowSource> Rows() override {
      return std::make_unique<server_trials::Rows>(s.contents.value_or(held.digest), s.rows);
    }
    Snapshots& s;
    const SnapshotMeta held;
  };

  struct Writer final : server::SnapshotWriter {
    Writer(Snapshots& store, const SnapshotMeta& of) : s(store), meta(of) {
      s.e.Expect(!std::exchange(s.writing, true), "two snapshots are written at once");
      s.rows_written = 0;
    }
    ~Writer() override { s.writing = false; }
    absl::Status Add(const state::Row&) override {
      meter.Count(s.e);
      ++s.rows_written;
      return s.add.Pass(s.e);
    }
    absl::StatusOr<SnapshotMeta> Finish() override {
      s.e.Expect(meta.point.last.index + s.damaged > s.index(), "a redundant snapshot was kept");
      s.e.Equal(meta.digest.hi, meta.point.last.index, "index of the snapshot's digest");
      KONSUL_RETURN_IF_ERROR(s.finish.Pass(s.e));
      meta.bytes = s.file_bytes;
      s.damaged = s.truncated = false;
      return *(s.newest = meta);
    }
    Snapshots& s;
    SnapshotMeta meta;
    RowMeter meter;
  };

  // A new receiver starts at offset 0.
  struct Receiver final : server::SnapshotReceiver {
    Receiver(Snapshots& store, const SnapshotMeta& of) : s(store), meta(of) {
      s.e.Expect(!std::exchange(s.receiving, true), "two snapshots are received at once");
    }
    ~Receiver() override { s.receiving = false; }
    uint64_t offset() const override { return size; }
    absl::Status Write(uint64_t at, absl::string_view bytes) override {
      KONSUL_RETURN_IF_ERROR(s.write.Pass(s.e));
      s.e.Expect(at == size && !bytes.empty(), "a chunk that adds nothing was written");
      size += bytes.size();
      return absl::OkStatus();
    }
    absl::StatusOr<SnapshotMeta> Finish() override {
      s.e.Equal(size, meta.bytes, "bytes of a received snapshot");
      KONSUL_RETURN_IF_ERROR(s.verify.Pass(s.e));
      return *(s.newest = meta);
    }
    Snapshots& s;
    const SnapshotMeta meta;
    uint64_t size = 0;
  };

  explicit Snapshots(Episode& episode) : e(episode) {}
  Index index() const { return newest ? newest->point.last.index : Index(); }
  std::optional<SnapshotMeta> latest() const override { return newest; }
  bool latest_is_damaged() const override { return damaged; }
  absl::Status CheckLatest() override {
    const absl::Status status = check.Pass(e);
    damaged |= absl::IsDataLoss(status);
    return status;
  }
  absl::StatusOr<std::unique_ptr<server::SnapshotWriter>> Create(const SnapshotMeta& of) override {
    KONSUL_RETURN_IF_ERROR(create.Pass(e));
    return std::make_unique<Writer>(*this, of);
  }
  absl::StatusOr<std::unique_ptr<server::SnapshotFile>> OpenLatest() override {
    if (!newest) return absl::NotFoundError("no snapshot");
    return std::make_unique<File>(*this);
  }
  absl::StatusOr<std::unique_ptr<server::SnapshotReceiver>> Receive(
      const SnapshotMeta& of) override {
    KONSUL_RETURN_IF_ERROR(receive.Pass(e));
    return std::make_unique<Receiver>(*this, of);
  }
  absl::StatusOr<std::unique_ptr<server::SnapshotSpool>> Spool() override { return nullptr; }
  absl::Status Sweep() override { return absl::OkStatus(); }

  Episode& e;
  Gate create, add, finish, check, receive, write, verify;
  std::optional<SnapshotMeta> newest;
  std::optional<Hash128> contents;  // if the rows differ from what the metadata says
  uint64_t file_bytes = 50, rows = 1, rows_written = 0;
  bool damaged = false, truncated = false, writing = false, receiving = false;
};

}  // namespace konsul::sim::server_trials

#endif  // KONSUL_SIM_TRIALS_SERVER_STORES_H_
