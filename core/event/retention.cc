#include "core/event/retention.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/string_view.h"
#include "core/base/status.h"
#include "core/record/codec_impl.h"
#include "core/state/meta.h"
#include "core/state/rows.h"

namespace konsul::event {
namespace {

using state::EncodeU64;
using state::ReadMetaU64;
using state::Table;

// In Table::kMeta, each a u64.
constexpr absl::string_view kMetaBytes = "events.bytes";      // the sum of BytesOf
constexpr absl::string_view kMetaDropped = "events.dropped";  // index of the newest removed event
constexpr absl::string_view kMetaExpired = "events.expired";  // index of the last Expire

// Per Expire command.
constexpr uint64_t kBatchEvents = 1024, kBatchBytes = 4 << 20;

// Events from before kLevelHistory have no time and are not counted.
uint64_t BytesOf(const Event& event) {
  if (event.time == Duration::zero()) return 0;
  return event.name.size() + event.payload.size() + event.node_filter.size() +
         event.service_filter.size() + event.tag_filter.size() + event.recipients.size();
}

absl::StatusOr<std::optional<Event>> Oldest(const state::ReadTxn& txn) {
  std::optional<Event> oldest;
  KONSUL_RETURN_IF_ERROR(state::ScanRows<Event>(txn, "", [&](Event event) {
    oldest = std::move(event);
    return false;
  }));
  return oldest;
}

// `count` is the newest LTime.
absl::Status Remove(state::Effects& effects, const Event& event, uint64_t count) {
  if (event.ltime + kEventsKept <= count) {
    KONSUL_RETURN_IF_ERROR(effects.Delete(Table::kEvents, EncodeU64(event.ltime)));
  } else if (!event.expired) {
    const Event stub{.name = event.name,
                     .node_filter = event.node_filter,
                     .ltime = event.ltime,
                     .index = event.index,
                     .recipients = event.recipients,
                     .expired = true};
    KONSUL_RETURN_IF_ERROR(
        effects.Put(Table::kEvents, EncodeU64(event.ltime), record::Encode(stub)));
  }
  if (event.expired) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(const uint64_t bytes, ReadMetaU64(effects.read(), kMetaBytes));
  KONSUL_RETURN_IF_ERROR(effects.Put(Table::kMeta, kMetaBytes, EncodeU64(bytes - BytesOf(event))));
  return effects.Put(Table::kMeta, kMetaDropped, EncodeU64(event.index));
}

}  // namespace

absl::Status Trim(state::Effects& effects, const Event& added, bool retained) {
  if (state::LevelOf(effects.read()) < state::kLevelHistory) {
    if (added.ltime <= kEventsKept) return absl::OkStatus();
    return effects.Delete(Table::kEvents, EncodeU64(added.ltime - kEventsKept));
  }
  KONSUL_ASSIGN_OR_RETURN(uint64_t bytes, ReadMetaU64(effects.read(), kMetaBytes));
  bytes += BytesOf(added);
  KONSUL_RETURN_IF_ERROR(effects.Put(Table::kMeta, kMetaBytes, EncodeU64(bytes)));
  while (true) {
    KONSUL_ASSIGN_OR_RETURN(const std::optional<Event> oldest, Oldest(effects.read()));
    const uint64_t rows = oldest ? added.ltime - oldest->ltime + 1 : 0;
    if (!oldest || rows <= kEventsKept) return absl::OkStatus();
    if (retained && !oldest->expired && rows <= kRetainedMax && bytes <= kRetainedBytesMax) {
      return absl::OkStatus();
    }
    KONSUL_RETURN_IF_ERROR(Remove(effects, *oldest, added.ltime));
    bytes -= BytesOf(*oldest);
  }
}

state::OutcomeOr Apply(state::Effects& effects, const Expire& expire) {
  if (state::LevelOf(effects.read()) < Expire::kLevel) {
    return state::Outcome::Refused("Event retention needs feature level 4");
  }
  KONSUL_ASSIGN_OR_RETURN(const uint64_t count,
                          ReadMetaU64(effects.read(), state::kMetaEventCount));
  KONSUL_ASSIGN_OR_RETURN(const std::optional<Event> oldest, Oldest(effects.read()));
  if (!oldest) return state::Outcome::Done();
  for (uint64_t ltime = oldest->ltime; ltime <= std::min(expire.through, count); ++ltime) {
    KONSUL_ASSIGN_OR_RETURN(const auto event,
                            state::FindRow<Event>(effects.read(), EncodeU64(ltime)));
    if (event) KONSUL_RETURN_IF_ERROR(Remove(effects, *event, count));
  }
  KONSUL_RETURN_IF_ERROR(effects.Put(Table::kMeta, kMetaExpired, EncodeU64(effects.index().value)));
  return state::Outcome::Done();
}

absl::StatusOr<uint64_t> DueThrough(const state::ReadTxn& txn, Duration cutoff, Duration unknown) {
  uint64_t through = 0, events = 0, bytes = 0;
  KONSUL_RETURN_IF_ERROR(state::ScanRows<Event>(txn, "", [&](const Event& event) {
    if (event.expired) return true;
    if ((event.time == Duration::zero() ? unknown : event.time) > cutoff) return false;
    through = event.ltime;
    bytes += event.payload.size() + event.recipients.size();
    return ++events < kBatchEvents && bytes < kBatchBytes;
  }));
  return through;
}

absl::StatusOr<Index> FloorOf(const state::ReadTxn& txn) {
  KONSUL_ASSIGN_OR_RETURN(const uint64_t dropped, ReadMetaU64(txn, kMetaDropped));
  if (dropped != 0) return Index(dropped);
  // Removals below kLevelHistory are not recorded.
  KONSUL_ASSIGN_OR_RETURN(const std::optional<Event> oldest, Oldest(txn));
  return Index(oldest && oldest->ltime > 1 ? oldest->index - 1 : 0);
}

absl::StatusOr<Index> LastChangeOf(const state::ReadTxn& txn) {
  KONSUL_ASSIGN_OR_RETURN(const uint64_t expired, ReadMetaU64(txn, kMetaExpired));
  KONSUL_ASSIGN_OR_RETURN(const uint64_t count, ReadMetaU64(txn, state::kMetaEventCount));
  KONSUL_ASSIGN_OR_RETURN(const auto newest, state::FindRow<Event>(txn, EncodeU64(count)));
  return Index(std::max(expired, newest ? newest->index : 0));
}

}  // namespace konsul::event

namespace konsul::record {

template struct UnionCodec<event::Expire>;

}  // namespace konsul::record
