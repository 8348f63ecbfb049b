// Last writer wins below shared prefixes (docs/internals/edge.md#shared-prefixes).
#include "core/base/status.h"
#include "core/edge/store/feature.h"
#include "core/kv/origin.h"
#include "core/kv/reader.h"
#include "core/kv/rules.h"
#include "core/kv/schema/store.h"
#include "core/record/codec_impl.h"
#include "core/record/text.h"
#include "core/state/rows.h"
#include "core/state/table_info.h"

namespace konsul::edge {
namespace {

using state::Effects;
using state::Outcome;

static_assert(state::InfoOf(Site::kTable).needs_write_times);

constexpr char kPrefixRow[] = "p", kStampRow[] = "s", kDeletionRow[] = "t", kCounterRow[] = "#";
constexpr uint64_t kDeletionsKept = 10'000;
// Leaves room to count on, whatever time a node claims.
constexpr Duration kTimeMax = Duration::max() - 24h;

// The last write of a key.
struct Stamp {
  Duration time{};
  std::string writer;     // empty: the cluster
  uint64_t deletion = 0;  // its number; 0: the key exists

  static constexpr auto Fields() {
    return record::List(Hidden(&Stamp::time, 0), Hidden(&Stamp::writer, 1),
                        Hidden(&Stamp::deletion, 2));
  }
};

// Keys may have the greatest length that a table allows.
std::string StampKey(absl::string_view key) { return kStampRow + HashOfSecret(key).substr(0, 32); }

std::string PrefixKey(absl::string_view prefix, absl::string_view site) {
  return absl::StrCat(kPrefixRow, prefix, absl::string_view("\0", 1), site);
}

bool HasRowUnder(const state::ReadTxn& txn, const std::string& prefix) {
  bool found = false;
  if (prefix.size() < 256)
    txn.ScanPrefix(kStateTable, prefix, [&](auto, auto) { return std::exchange(found, true); });
  return found;
}

bool IsShared(const state::ReadTxn& txn, absl::string_view key) {
  for (size_t end = key.find('/'); end != key.npos; end = key.find('/', end + 1)) {
    if (HasRowUnder(txn, PrefixKey(key.substr(0, end + 1), ""))) return true;
  }
  return false;
}

absl::StatusOr<uint64_t> NextNumber(Effects& effects, const char* row) {
  const std::string key = absl::StrCat(kCounterRow, row);
  const uint64_t next =
      state::DecodeU64(effects.read().Get(kStateTable, key).value_or("")).value_or(0) + 1;
  KONSUL_RETURN_IF_ERROR(effects.Put(kStateTable, key, state::EncodeU64(next)));
  return next;
}

absl::Status StoreStamp(Effects& effects, const std::string& row, Stamp stamp, bool deleted) {
  if (deleted && stamp.deletion == 0) {
    KONSUL_ASSIGN_OR_RETURN(stamp.deletion, NextNumber(effects, kDeletionRow));
    const std::string slot = kDeletionRow + state::EncodeU64(stamp.deletion % kDeletionsKept);
    const std::string oldest(effects.read().Get(kStateTable, slot).value_or(row));
    KONSUL_ASSIGN_OR_RETURN(const Stamp old, ReadState<Stamp>(effects.read(), oldest));
    if (old.deletion != 0 && old.deletion + kDeletionsKept == stamp.deletion)
      KONSUL_RETURN_IF_ERROR(effects.Delete(kStateTable, oldest));
    KONSUL_RETURN_IF_ERROR(effects.Put(kStateTable, slot, row));
  }
  return effects.Put(kStateTable, row, record::Encode(stamp));
}

Duration TimeAfter(const Stamp& before, Duration time) {
  return std::max(before.time + 1ns, std::min(time, kTimeMax));
}

absl::Status StampKeyWrite(Effects& effects, absl::string_view key,
                           std::optional<absl::string_view> value) {
  if (!effects.read().Get(state::Table::kMeta, state::InfoOf(Site::kTable).changed))
    return absl::OkStatus();
  // A namespace has all indexes from its creation, also without edge nodes.
  if (!HasRowUnder(effects.read(), "")) return absl::OkStatus();
  const std::string row = StampKey(key);
  KONSUL_ASSIGN_OR_RETURN(const Stamp before, ReadState<Stamp>(effects.read(), row));
  if (IsShared(effects.read(), key))
    return StoreStamp(effects, row, {TimeAfter(before, effects.asked())}, !value);
  return before.time == 0s ? absl::OkStatus() : effects.Delete(kStateTable, row);
}

absl::Status IndexPrefixes(Effects& effects, absl::string_view name,
                           std::optional<absl::string_view> value) {
  KONSUL_ASSIGN_OR_RETURN(const auto stored, state::FindRow<Site>(effects.read(), name));
  const Site before = stored.value_or(Site());
  for (const std::string& prefix : before.shared)
    KONSUL_RETURN_IF_ERROR(effects.Delete(kStateTable, PrefixKey(prefix, name)));
  if (!value) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(const Site after, record::Decode<Site>(*value));
  for (const std::string& prefix : after.shared)
    KONSUL_RETURN_IF_ERROR(effects.Put(kStateTable, PrefixKey(prefix, name), ""));
  return absl::OkStatus();
}

absl::Status ListLoser(Effects& effects, const KeyWrite& lost, const std::string& writer,
                       const std::string& reason) {
  KONSUL_ASSIGN_OR_RETURN(const uint64_t id, NextNumber(effects, kConflictRow));
  if (id > Conflict::kRowsMax)
    KONSUL_RETURN_IF_ERROR(
        effects.Delete(kStateTable, kConflictRow + state::EncodeU64(id - Conflict::kRowsMax)));
  return effects.Put(
      kStateTable, kConflictRow + state::EncodeU64(id),
      record::Encode(Conflict{id, lost.key, lost.value.substr(0, Conflict::kValueBytesMax),
                              lost.value.size(), lost.flags, lost.deleted, writer,
                              lost.time < 24h ? "" : record::FormatRfc3339({lost.time.count()}),
                              reason.substr(0, 1024)}));
}

absl::Status ResolveWrite(Effects& effects, const Merge& merge) {
  const KeyWrite& write = merge.write;
  const std::string row = StampKey(write.key);
  KONSUL_ASSIGN_OR_RETURN(const Stamp stamp, ReadState<Stamp>(effects.read(), row));
  KONSUL_ASSIGN_OR_RETURN(const auto found, kv::Find(effects.read(), write.key));
  const kv::EntryView entry = found.value_or(kv::EntryView());
  const KeyWrite present{write.key, std::string(entry.value), entry.flags, !found, 0, stamp.time};
  const bool saw_present = stamp.writer == merge.site || write.base == entry.modify_index;
  const bool differs = std::tie(write.value, write.flags, write.deleted) !=
                       std::tie(present.value, present.flags, present.deleted);
  // A missing key may have been written and deleted meanwhile, so only its time can tell.
  const bool follows = stamp.writer == merge.site || (saw_present && (found || stamp.time == 0s));
  const bool deleted_at_unknown_time = !found && stamp.time == 0s;
  const bool wins = follows || (!deleted_at_unknown_time && std::tie(write.time, merge.site) >
                                                                std::tie(stamp.time, stamp.writer));
  const auto reason = [](const std::string& writer, bool deleted) {
    return absl::StrCat(deleted ? "deleted" : "written", " later ",
                        writer.empty() ? "in the cluster" : "on ", writer);
  };
  if (!wins)
    return differs ? ListLoser(effects, write, merge.site, reason(stamp.writer, !found))
                   : absl::OkStatus();
  if (!saw_present && differs)
    KONSUL_RETURN_IF_ERROR(
        ListLoser(effects, present, stamp.writer, reason(merge.site, write.deleted)));
  KONSUL_RETURN_IF_ERROR((write.deleted
                              ? kv::Apply(effects, kv::Delete{write.key})
                              : kv::Apply(effects, kv::Put{write.key, write.value, write.flags}))
                             .status());
  KONSUL_ASSIGN_OR_RETURN(const Stamp triggered, ReadState<Stamp>(effects.read(), row));
  // A clock that is ahead must not also win against future writes.
  const Duration time = TimeAfter(stamp, std::min(write.time, merge.asked));
  return StoreStamp(effects, row, {time, merge.site, triggered.deletion}, write.deleted);
}

}  // namespace

const state::Trigger kPrefixIndexer = {
    .table = Site::kTable, .run = &IndexPrefixes, .before = true, .scoped = true};
const state::Trigger kKeyStamper = {
    .table = state::Table::kKv, .run = &StampKeyWrite, .scoped = true};

void OnRestore(const Site& site, api::Restored& restored) {
  for (const std::string& prefix : site.shared)
    restored.derived[{kStateTable, PrefixKey(prefix, site.name)}] = "";
}

bool SharesUnder(const state::ReadTxn& txn, absl::string_view prefix) {
  return IsShared(txn, prefix) || HasRowUnder(txn, absl::StrCat(kPrefixRow, prefix));
}

state::WrittenRows Merge::ListWrites() const {
  if (!rejected.empty()) return {};
  return {{state::Table::kKv, write.key}};
}

absl::StatusOr<bool> IsStale(const state::ReadTxn& txn, const Merge& merge) {
  if (merge.write.deleted || !merge.rejected.empty()) return false;
  return schema::IsStale(txn, merge.write.key, merge.validated);
}

state::OutcomeOr Apply(Effects& effects, const Merge& merge) {
  if (!kv::ValidateKey(merge.write.key).ok()) return Outcome::Refused("malformed command");
  KONSUL_ASSIGN_OR_RETURN(const auto site, state::FindRow<Site>(effects.read(), merge.site));
  if (!site || site->key != merge.key) return Outcome::No();
  KONSUL_ASSIGN_OR_RETURN(auto status,
                          ReadState<SiteStatus>(effects.read(), kSiteRow + site->name));
  if (status.key != merge.key) return Outcome::No();
  if (merge.write.sequence <= status.sequence) return Outcome::Done();
  status.sequence = merge.write.sequence;
  KONSUL_RETURN_IF_ERROR(effects.Put(kStateTable, kSiteRow + site->name, record::Encode(status)));
  const std::string rejected = HasPrefixIn(site->shared, merge.write.key)
                                   ? merge.rejected
                                   : "the node no longer shares this prefix";
  KONSUL_RETURN_IF_ERROR(rejected.empty() ? ResolveWrite(effects, merge)
                                          : ListLoser(effects, merge.write, merge.site, rejected));
  return Outcome::Done();
}

}  // namespace konsul::edge

template struct konsul::record::UnionCodec<konsul::edge::Merge>;
