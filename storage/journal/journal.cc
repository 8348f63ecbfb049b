#include "storage/journal/journal.h"

#include "absl/strings/match.h"
#include "absl/strings/strip.h"
#include "core/base/check.h"
#include "core/base/fixed.h"
#include "core/base/status.h"

namespace konsul::journal {
namespace {

constexpr absl::string_view kFormat = "J1";
constexpr uint32_t kDeleted = UINT32_MAX;
constexpr size_t kChangeHeaderBytes = 8, kEntryOverheadBytes = 96;
constexpr uint64_t kSegmentsReserved = 3;

uint64_t SizeOf(absl::string_view key, const Value& value) {
  return kChangeHeaderBytes + key.size() + (value == nullptr ? 0 : value->size());
}

}  // namespace

absl::Status Journal::Open() {
  KONSUL_ASSIGN_OR_RETURN(
      wal::Wal::Opened opened,
      wal::Wal::Open(env_.disk, {"journal", segment_bytes_}, NodeId(1), env_.logger, background_));
  wal_ = std::move(opened.wal);
  next_ = opened.base.index.value + 1;
  for (raft::Entry& entry : opened.entries) {
    if (!Replay(*std::exchange(entry.payload, nullptr)))
      return absl::FailedPreconditionError(
          absl::StrCat(env_.disk.root(), "/journal: entry ", next_,
                       " has an unknown format; start the version that wrote it"));
    ++next_;
  }
  durable_ = next_ - 1;
  CheckFreeSpace();
  return absl::OkStatus();
}

bool Journal::Replay(absl::string_view entry) {
  if (!absl::ConsumePrefix(&entry, kFormat)) return false;
  while (entry.size() >= kChangeHeaderBytes) {
    const uint64_t key = GetFixed32(entry.data()), value = GetFixed32(entry.data() + 4);
    const uint64_t size = key + (value == kDeleted ? 0 : value);
    entry.remove_prefix(kChangeHeaderBytes);
    if (size > entry.size()) return false;
    Store(entry.substr(0, key),
          value == kDeleted ? nullptr
                            : std::make_shared<const std::string>(entry.substr(key, value)));
    entry.remove_prefix(size);
  }
  offset_ += kEntryOverheadBytes;
  return entry.empty();
}

Value Journal::Get(absl::string_view key) const {
  const auto found = rows_.find(key);
  return found == rows_.end() ? nullptr : found->second.value;
}

void Journal::Scan(absl::string_view prefix,
                   absl::FunctionRef<bool(absl::string_view, const Value&)> visit,
                   absl::string_view from) const {
  for (auto it = rows_.lower_bound(absl::StrCat(prefix, from));
       it != rows_.end() && absl::StartsWith(it->first, prefix); ++it) {
    if (!visit(absl::string_view(it->first).substr(prefix.size()), it->second.value)) return;
  }
}

bool Journal::Store(absl::string_view key, Value value) {
  auto it = rows_.lower_bound(key);
  if (it != rows_.end() && it->first == key) {
    live_bytes_ -= SizeOf(key, it->second.value);
  } else if (value == nullptr) {
    return false;
  } else {
    it = rows_.try_emplace(it, std::string(key));
  }
  Row& row = it->second;
  row.offset = offset_;
  offset_ += SizeOf(key, value);
  if (value == nullptr) return rows_.erase(it), true;
  live_bytes_ += SizeOf(key, value);
  row.key = &it->first;
  row.value = std::move(value);
  row.index = next_;
  row.unlink();
  by_age_.push_back(row);
  return true;
}

void Journal::Put(absl::string_view key, Value value) {
  const std::string* const bytes = value.get();
  if (!Store(key, std::move(value))) return;
  if (pending_.empty()) pending_ = std::string(kFormat);
  PutFixed32(pending_, static_cast<uint32_t>(key.size()));
  PutFixed32(pending_, bytes == nullptr ? kDeleted : static_cast<uint32_t>(bytes->size()));
  pending_.append(key.data(), key.size());
  if (bytes != nullptr) pending_ += *bytes;
  ++changes_;
  changed_.WakeAll();
}

absl::Status Journal::Await(uint64_t position, Instant deadline) {
  while (durable_ < position) KONSUL_RETURN_IF_ERROR(synced_.Wait(deadline));
  return absl::OkStatus();
}

// The log begins with the oldest row, so moving that to the end frees segments without a snapshot.
void Journal::RewriteOldest() {
  const uint64_t garbage_max = segment_bytes_ + (low_ ? live_bytes_ / 8 : live_bytes_);
  const uint64_t size_max =
      pending_.size() + segment_bytes_ / 16 + std::min<uint64_t>(pending_.size(), segment_bytes_);
  while (!by_age_.empty() && pending_.size() < size_max && by_age_.front().index < next_ &&
         offset_ - by_age_.front().offset > live_bytes_ + garbage_max)
    Put(*by_age_.front().key, by_age_.front().value);
}

void Journal::CheckFreeSpace() {
  if (env_.clock.Now() < check_at_ && offset_ < checked_offset_ + segment_bytes_ / 2) return;
  check_at_ = env_.After(1s);
  checked_offset_ = offset_;
  const absl::StatusOr<uint64_t> free = env_.disk.FreeBytes();
  if (!free.ok() || low_ == (*free < kSegmentsReserved * segment_bytes_)) return;
  low_ = !low_;
  env_.logger.Warn(
      "journal",
      low_ ? "the disk is nearly full; new messages and writes wait" : "the disk has room again",
      {{"path", env_.disk.root()}, {"free_bytes", *free}});
}

absl::Status Journal::Sync() {
  const uint64_t oldest = by_age_.empty() ? next_ : by_age_.front().index;
  const raft::Entry entry{Index(next_++), Term(1), raft::EntryKind::kCommand,
                          raft::MakePayload(std::exchange(pending_, {}))};
  offset_ += kEntryOverheadBytes;
  while (true) {
    const absl::Status status = wal_->Append({std::nullopt, {&entry, 1}});
    stalled_ = absl::IsResourceExhausted(status);
    if (status.ok()) break;
    if (!stalled_) return status;
    synced_.WakeAll();
    CheckFreeSpace();
    KONSUL_RETURN_IF_ERROR(env_.Sleep(250ms));
  }
  KONSUL_CHECK(entry.index.value == durable_ + 1 && oldest <= entry.index.value);
  durable_ = entry.index.value;
  synced_.WakeAll();
  return wal_->Compact(Index(oldest - 1));
}

absl::Status Journal::Run() {
  while (!env_.scheduler.cancelled()) {
    CheckFreeSpace();
    RewriteOldest();
    if (pending_.empty()) {
      changed_.Wait(low_ ? check_at_ : Instant::Never()).IgnoreError();
    } else {
      KONSUL_RETURN_IF_ERROR(Sync());
    }
  }
  return absl::CancelledError();
}

}  // namespace konsul::journal
