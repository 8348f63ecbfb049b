#include "core/event/event.h"

#include <utility>

#include "absl/strings/numbers.h"
#include "core/base/status.h"
#include "core/base/uuid.h"
#include "core/event/recipients.h"
#include "core/record/codec_impl.h"
#include "core/record/json_impl.h"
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
  KONSUL_RETURN_IF_ERROR(
      effects.Put(Table::kEvents, EncodeU64(event.ltime), record::Encode(event)));
  if (event.ltime > kEventsKept) {
    KONSUL_RETURN_IF_ERROR(effects.Delete(Table::kEvents, EncodeU64(event.ltime - kEventsKept)));
  }
  KONSUL_RETURN_IF_ERROR(effects.Put(Table::kMeta, kMetaEventCount, EncodeU64(event.ltime)));
  return Outcome::Done();
}

absl::StatusOr<Index> LastOf(const state::ReadTxn& txn, absl::string_view name,
                             absl::string_view node) {
  Index last = state::kNeverChanged;
  KONSUL_RETURN_IF_ERROR(state::ScanRows<Event>(txn, "", [&](const Event& event) {
    // Ones that are forgotten may have been of that name.
    const bool forgotten = last == state::kNeverChanged && event.ltime > 1;
    if (((name.empty() || event.name == name) && IsFor(event, node)) || forgotten)
      last = Index(event.index);
    return true;
  }));
  return last;
}

}  // namespace konsul::event

namespace konsul::record {

template struct Codec<event::Event>;
template struct UnionCodec<event::Event>;
template void WriteJson(const event::Event&, JsonWriter&);
template std::vector<Member> Describe<event::Event>();

}  // namespace konsul::record
