#include "core/federation/records.h"

#include <algorithm>
#include <tuple>

#include "absl/algorithm/container.h"
#include "core/base/status.h"
#include "core/federation/commands.h"
#include "core/federation/journal.h"
#include "core/record/codec_impl.h"
#include "core/record/json_impl.h"
#include "core/state/rows.h"

namespace konsul::federation {

bool Role::Supersedes(const Role& other) const {
  if (epoch != other.epoch) return epoch > other.epoch;
  if (primary != other.primary || !other.pending) return false;
  return !pending || (forced && !other.forced);
}

Role Role::HandedTo(const std::string& datacenter) const {
  return {.epoch = epoch + 1,
          .primary = datacenter,
          .standby = standby == datacenter ? primary : standby,
          .witness = witness,
          .pair = pair,
          .automatic = automatic,
          .failover_after = failover_after,
          .pending = true,
          .previous = primary == datacenter ? standby : primary};
}

bool Rule::Has(const std::string& datacenter) const {
  return absl::c_linear_search(datacenters, datacenter);
}

absl::StatusOr<Settings> SettingsOf(const state::ReadTxn& txn) {
  KONSUL_ASSIGN_OR_RETURN(auto settings, state::FindRow<Settings>(txn, Settings::kNoun));
  return std::move(settings).value_or(Settings());
}

bool Version::HasSeen(const Stamp& other) const {
  const auto covers = [&](const Stamp& each) {
    return each.datacenter == other.datacenter && each.time >= other.time;
  };
  return covers(stamp) || absl::c_any_of(seen, covers);
}

Version Version::Next(const std::string& datacenter, Duration now) const {
  Version next{
      .stamp = {std::max(stamp.time + 1, static_cast<uint64_t>(std::max<int64_t>(now.count(), 0))),
                datacenter},
      .seen = seen};
  std::erase_if(next.seen, [&](const Stamp& each) {
    return each.datacenter == stamp.datacenter || each.datacenter == datacenter;
  });
  if (stamp.datacenter != datacenter) next.seen.push_back(stamp);
  return next;
}

}  // namespace konsul::federation

namespace konsul::record {

template struct Codec<federation::Settings>;
template struct Codec<federation::Cursor>;
template struct Codec<federation::Conflict>;
template struct Codec<federation::Root>;
template struct Codec<federation::Pull>;
template struct Codec<federation::Page>;
template struct Codec<federation::Contact>;
template struct Codec<federation::Head>;
template struct Codec<federation::Mark>;
template struct UnionCodec<federation::Configure>;
template struct UnionCodec<federation::Replicate>;
template struct UnionCodec<federation::Prune>;
template struct UnionCodec<federation::PublishRoot>;
template void WriteJson(const federation::Role&, JsonWriter&);
template void WriteJson(const federation::Rule&, JsonWriter&);
template void WriteJson(const federation::Conflict&, JsonWriter&);
template void WriteJson(const federation::Root&, JsonWriter&);
template absl::Status ReadJson(const boost::json::value&, Others, federation::Rule&);
template std::vector<Member> Describe<federation::Role>();
template std::vector<Member> Describe<federation::Rule>();
template std::vector<Member> Describe<federation::Conflict>();
template std::vector<Member> Describe<federation::Root>();

}  // namespace konsul::record
