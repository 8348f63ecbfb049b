#include "core/event/event.h"

#include <algorithm>
#include <utility>

#include "absl/strings/numbers.h"
#include "core/base/status.h"
#include "core/base/uuid.h"
#include "core/event/recipients.h"
#include "core/event/retention.h"
#include "core/record/codec_impl.h"
#include "core/record/json_impl.h"
#include "core/state/level.h"
#include "core/state/meta.h"

namespace konsul::event {

using state::EncodeU64;
using state::kMetaEventCount;
using state::Outcome;
using state::Table;

std::string EventId(uint64_t random, Index index) {
  return FormatUuid(random ^ index.value, random);
}

state::OutcomeOr Apply(state::Effects& effects, const Event& fire) {
  if (fire.name.empty()) return Outcome::Refused("Missing name");
  uint64_t random = 0;
  if (!absl::SimpleHexAtoi(fire.id, &random)) return Outcome::Refused("Missing id");
  KONSUL_ASSIGN_OR_RETURN(const uint64_t before, ReadMetaU64(effects.read(), kMetaEventCount));
  Event event = fire;
  event.id = EventId(random, effects.index());
  event.ltime = before + 1;
  event.index = effects.index().value;
  event.retained = event.expired = false;
  if (state::LevelOf(effects.read()) < state::kLevelHistory) event.time = {};
  KONSUL_RETURN_IF_ERROR(
      effects.Put(Table::kEvents, EncodeU64(event.ltime), record::Encode(event)));
  KONSUL_RETURN_IF_ERROR(Trim(effects, event, fire.retained));
  KONSUL_RETURN_IF_ERROR(effects.Put(Table::kMeta, kMetaEventCount, EncodeU64(event.ltime)));
  return Outcome::Done();
}

absl::StatusOr<std::vector<std::string>> NewestKeys(const state::ReadTxn& txn) {
  KONSUL_ASSIGN_OR_RETURN(const uint64_t count, ReadMetaU64(txn, kMetaEventCount));
  std::vector<std::string> keys;
  for (uint64_t before = count - std::min(count, kEventsKept); before < count; ++before) {
    keys.push_back(EncodeU64(before + 1));
  }
  return keys;
}

absl::StatusOr<Index> LastOf(const state::ReadTxn& txn, absl::string_view name,
                             absl::string_view node) {
  Index last = state::kNeverChanged;
  KONSUL_ASSIGN_OR_RETURN(const std::vector<std::string> keys, NewestKeys(txn));
  for (const std::string& key : keys) {
    KONSUL_ASSIGN_OR_RETURN(const auto found, state::FindRow<Event>(txn, key));
    if (!found) continue;
    const Event& event = *found;
    // Ones that are forgotten may have been of that name.
    const bool forgotten = last == state::kNeverChanged && event.ltime > 1;
    if (((name.empty() || event.name == name) && IsFor(event, node)) || forgotten)
      last = Index(event.index);
  }
  return last;
}

}  // namespace konsul::event

namespace konsul::record {

template struct Codec<event::Event>;
template struct UnionCodec<event::Event>;
template void WriteJson(const event::Event&, JsonWriter&);
template std::vector<Member> Describe<event::Event>();

}  // namespace konsul::record
