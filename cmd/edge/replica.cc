#include "cmd/edge/replica.h"

#include "core/base/check.h"
#include "core/base/fixed.h"
#include "core/base/status.h"
#include "core/catalog/reader.h"
#include "core/catalog/rules.h"
#include "core/kv/rules.h"
#include "core/record/codec_impl.h"
#include "core/state/command.h"
#include "core/state/keys.h"
#include "core/state/level.h"
#include "core/state/meta.h"

extern template struct konsul::record::UnionCodec<konsul::catalog::Register>;
extern template struct konsul::record::UnionCodec<konsul::catalog::Deregister>;

namespace konsul::edge {
namespace {

using state::Effects;
using state::Outcome;
using state::Table;

constexpr char kClockRow[] = "C", kSettingsRow[] = "O", kWriteRow[] = "W";
constexpr char kItemRow[] = "H";  // ID -> its hash, and for a key KeyWrite::base
constexpr size_t kQueuedWritesMax = 50'000, kQueuedBytesMax = 32 << 20;

std::string ItemRow(const std::string& key) { return kItemRow + (char{Item::kKey} + key); }

std::string EncodeHeld(uint64_t hash, uint64_t base) {
  std::string out;
  PutFixed64(out, hash);
  PutFixed64(out, base);
  return out;
}

uint64_t BaseIn(const journal::Value& held) {
  return held == nullptr ? 0 : GetFixed64(held->data() + 8);
}

}  // namespace

absl::Status Replica::Load() {
  if (const journal::Value row = journal_.Get(kClockRow)) {
    KONSUL_ASSIGN_OR_RETURN(clock_, record::Decode<Clock>(*row));
  }
  if (const journal::Value row = journal_.Get(kSettingsRow)) {
    KONSUL_ASSIGN_OR_RETURN(site_, record::Decode<Site>(*row));
  }
  // A clock that was behind may have been set since, and one without a battery starts in the past.
  const Duration wall(env_.clock.WallNow().ns);
  const bool was_set = clock_.offset > 48h && wall >= clock_.latest;
  time_ = std::max(was_set ? wall : wall + clock_.offset, clock_.latest);
  time_at_ = env_.clock.Now();
  absl::Status status = tombstones_.Load(*tables_.Read());
  journal_.Scan(kWriteRow, [&](auto, const journal::Value& value) {
    const auto write = record::Decode<KeyWrite>(*value);
    status.Update(write.status());
    if (write.ok()) queue_[write->key] = write->sequence;
    queue_bytes_ += value->size();
    return true;
  });
  status.Update(
      tables_.Write()->Put(Table::kMeta, state::kMetaLevel, state::EncodeU64(Site::kLevel)));
  return status;
}

void Replica::SaveClock() {
  clock_.latest = Now();
  clock_.offset = clock_.latest - Duration(env_.clock.WallNow().ns);
  journal_.Put(kClockRow, record::Encode(clock_));
}

void Replica::SetTime(Duration now) {
  time_ = now;
  time_at_ = env_.clock.Now();
}

absl::Status Replica::Confirm(Duration time) {
  KONSUL_RETURN_IF_ERROR(tables_.AwaitVisible(Instant::Never()));
  clock_.confirmed = time;
  if (!journal_.saturated()) SaveClock();
  return absl::OkStatus();
}

uint64_t Replica::NextSequence() {
  // By the time, so that a data directory from a backup does not repeat numbers.
  clock_.sequence = std::max<uint64_t>(clock_.sequence + 1, std::max(Now(), 0ns).count());
  SaveClock();
  return clock_.sequence;
}

absl::StatusOr<server::ReadPoint> Replica::ReadBarrier(server::Consistency, Instant) {
  return server::ReadPoint{online || standalone_, synced() ? Staleness() : 0s};
}

state::OutcomeOr Replica::Transact(absl::FunctionRef<state::OutcomeOr(Effects&)> change) {
  const auto txn = tables_.Write();
  KONSUL_ASSIGN_OR_RETURN(const uint64_t applied, state::ReadMetaU64(*txn, state::kMetaApplied));
  const Index index = std::max(Index(applied), state::kNeverChanged) + 1;
  RollingHash digest;
  state::Pace pace;
  Effects effects(*txn, index, tombstones_, {}, digest, {}, pace, Now());
  KONSUL_ASSIGN_OR_RETURN(Outcome outcome, change(effects));
  outcome.index = index;
  KONSUL_RETURN_IF_ERROR(
      txn->Put(Table::kMeta, state::kMetaApplied, state::EncodeU64(index.value)));
  return outcome;
}

absl::Status Replica::Admit(absl::string_view key, bool conditional, size_t bytes) const {
  if (!journal_.HasRoom())
    return absl::ResourceExhaustedError(
        "The edge node's disk is full or busy: nothing was written");
  if (standalone_) return absl::OkStatus();
  if (!HasPrefixIn(site_.shared, key))
    return absl::InvalidArgumentError(
        "An edge node writes only below its SharedPrefixes: write this key in the cluster");
  if (conditional)
    return absl::InvalidArgumentError(
        "Check-and-set cannot hold on an edge node: use it in the cluster");
  if (bytes > kWriteBytesMax)
    return absl::OutOfRangeError(
        absl::StrCat("An edge node writes values of at most ", kWriteBytesMax, " bytes"));
  if (queue_.size() < kQueuedWritesMax && queue_bytes_ < kQueuedBytesMax) return absl::OkStatus();
  return absl::ResourceExhaustedError(
      "The edge node's write queue is full until it reaches a server: nothing was written");
}

state::OutcomeOr Replica::Dispatch(Effects& effects, absl::string_view command) {
  if (catalog::Register each; state::DecodeCommand(command, each)) return Apply(effects, each);
  if (catalog::Deregister each; state::DecodeCommand(command, each)) return Apply(effects, each);
  if (kv::Put put; state::DecodeCommand(command, put)) {
    KONSUL_RETURN_IF_ERROR(Admit(put.key, put.cas.has_value(), put.value.size()));
    // Otherwise the servers and the write queue set the limit.
    if (standalone_ && (tables_.CountRows(Table::kKv) >= kItemsMax ||
                        tables_.CountBytes(Table::kKv) >= kItemBytesMax))
      return absl::ResourceExhaustedError(absl::StrCat("An edge node stores at most ", kItemsMax,
                                                       " keys and ", kItemBytesMax >> 20,
                                                       " MiB: delete some keys first"));
    Enqueue({std::string(put.key), std::string(put.value), put.flags});
    return Apply(effects, put);
  }
  kv::Delete remove;
  if (!state::DecodeCommand(command, remove))
    return absl::InvalidArgumentError(
        "An edge node has no locks or idempotency keys: send this request to the cluster");
  KONSUL_RETURN_IF_ERROR(Admit(remove.key, remove.cas.has_value(), 0));
  std::vector<std::string> keys;
  if (remove.recurse) {
    effects.read().ScanPrefix(Table::kKv, remove.key, [&](absl::string_view key, auto) {
      return keys.emplace_back(key), true;
    });
  } else {
    keys.emplace_back(remove.key);
  }
  for (const std::string& key : keys) Enqueue({.key = key, .deleted = true});
  return Apply(effects, remove);
}

absl::StatusOr<std::string> Replica::Execute(std::string command, Instant deadline) {
  if (journal_.saturated()) KONSUL_RETURN_IF_ERROR(journal_.Await(journal_.position(), deadline));
  KONSUL_ASSIGN_OR_RETURN(const Outcome outcome,
                          Transact([&](Effects& effects) { return Dispatch(effects, command); }));
  // The agent has its own files, from which it registers again.
  if (state::CommandKind(command) <= kv::Delete::kCommand)
    KONSUL_RETURN_IF_ERROR(
        Annotate(journal_.Await(journal_.position(), deadline),
                 "the disk has not confirmed the write, which may still take effect"));
  KONSUL_RETURN_IF_ERROR(tables_.AwaitVisible(deadline));
  return record::Encode(outcome);
}

void Replica::Enqueue(KeyWrite write) {
  if (standalone_) return;
  Dequeue(write.key);
  write.sequence = queue_[write.key] = NextSequence();
  write.time = Now();
  write.base = BaseIn(journal_.Get(ItemRow(write.key)));
  std::string bytes = record::Encode(write);
  queue_bytes_ += bytes.size();
  journal_.Put(kWriteRow + state::EncodeU64(write.sequence), std::move(bytes));
  on_write();
}

void Replica::Dequeue(const std::string& key) {
  const auto queued = queue_.extract(key);
  if (!queued) return;
  const std::string row = kWriteRow + state::EncodeU64(queued.mapped());
  const journal::Value bytes = journal_.Get(row);
  KONSUL_CHECK(bytes != nullptr, "a queued write is not in the journal");
  queue_bytes_ -= bytes->size();
  journal_.Delete(row);
}

absl::StatusOr<std::vector<KeyWrite>> Replica::NextWrites(size_t bytes_max) const {
  std::vector<journal::Value> rows;
  size_t bytes = 0;
  journal_.Scan(kWriteRow, [&](auto, const journal::Value& value) {
    bytes += rows.emplace_back(value)->size();
    return bytes < bytes_max && rows.size() < kBatchMax;
  });
  std::vector<KeyWrite> writes(rows.size());
  for (size_t i = 0; i < rows.size(); ++i) {
    KONSUL_ASSIGN_OR_RETURN(writes[i], record::Decode<KeyWrite>(*rows[i]));
  }
  return writes;
}

void Replica::Settle(const KeyWrite& write) {
  if (!queue_.contains(write.key) || queue_[write.key] != write.sequence) return;
  Dequeue(write.key);
  // No item of the servers has this hash, so they replace or remove the key.
  journal_.Put(ItemRow(write.key), EncodeHeld(Mix64(write.sequence), write.base));
}

void Replica::ScanItems(absl::FunctionRef<void(absl::string_view, uint64_t)> visit) const {
  journal_.Scan(kItemRow, [&](absl::string_view id, const journal::Value& held) {
    return visit(id, GetFixed64(held->data())), true;
  });
}

state::OutcomeOr Replica::StoreInstance(Effects& effects, const Item& item) {
  const size_t split = item.id.find('\0');
  const std::string node = item.id.substr(1, split - 1), id = item.id.substr(split + 1);
  if (node == node_) return Outcome::Done();  // the local agent owns this node
  if (item.value.empty()) {
    KONSUL_RETURN_IF_ERROR(
        Apply(effects, catalog::Deregister{.node = node, .service = id}).status());
    bool unused = true;
    effects.read().ScanPrefix(Table::kServices, state::NodePrefix(node),
                              [&](auto, auto) { return unused = false; });
    return unused ? Apply(effects, catalog::Deregister{node}) : Outcome::Done();
  }
  catalog::Register instance;
  if (!state::DecodeCommand(item.value, instance))
    return absl::DataLossError("a malformed instance");
  for (const std::string& owner : {id, std::string()}) {
    KONSUL_ASSIGN_OR_RETURN(const auto checks, catalog::ListChecks(effects.read(), node, owner));
    for (const catalog::Check& each : checks) {
      if (std::ranges::count(instance.checks, each.id, &catalog::Check::id) == 0)
        KONSUL_RETURN_IF_ERROR(Apply(effects, catalog::Deregister{node, each.id}).status());
    }
  }
  return Apply(effects, instance);
}

absl::Status Replica::Store(const Item& item) {
  const std::string key = item.id.substr(1);
  const bool removes = item.value.empty();
  uint64_t base = 0;
  state::OutcomeOr outcome = Outcome::Done();
  if (item.id[0] == Item::kSite && !removes) {
    KONSUL_ASSIGN_OR_RETURN(site_, record::Decode<Site>(item.value));
    journal_.Put(kSettingsRow, item.value);
  } else if (item.id[0] == Item::kInstance) {
    outcome = Transact([&](Effects& effects) { return StoreInstance(effects, item); });
  } else if (item.id[0] == Item::kKey && queue_.contains(key)) {
    base = BaseIn(journal_.Get(ItemRow(key)));  // local programs keep seeing their own write
  } else if (item.id[0] == Item::kKey) {
    if (!removes && item.value.size() < 16) return absl::DataLossError("a malformed key");
    if (!removes) base = GetFixed64(&item.value[8]);
    outcome = Transact([&](Effects& effects) {
      return removes ? Apply(effects, kv::Delete{key})
                     : Apply(effects, kv::Put{key, absl::string_view(item.value).substr(16),
                                              GetFixed64(item.value.data())});
    });
  }
  KONSUL_RETURN_IF_ERROR(outcome.status());
  if (!outcome->error.empty())
    env_.logger.Error("edge", "cannot store an item from the servers", {{"error", outcome->error}});
  removes ? journal_.Delete(kItemRow + item.id)
          : journal_.Put(kItemRow + item.id, EncodeHeld(item.Hash(), base));
  return absl::OkStatus();
}

}  // namespace konsul::edge
