#include "core/server/autopilot.h"

#include "core/base/status.h"
#include "core/record/codec_impl.h"
#include "core/record/json_impl.h"
#include "core/state/rows.h"

namespace konsul::server {

absl::Status AutopilotConfig::Validate() const {
  constexpr size_t kZoneTagBytesMax = 128;
  if (last_contact_threshold <= Duration::zero()) {
    return absl::InvalidArgumentError("LastContactThreshold must be more than 0s, such as 200ms");
  }
  if (server_stabilization_time < Duration::zero()) {
    return absl::InvalidArgumentError("ServerStabilizationTime must be 0s or more");
  }
  if (redundancy_zone_tag.size() > kZoneTagBytesMax) {
    return absl::InvalidArgumentError(
        "RedundancyZoneTag must be a node metadata key, which has at most 128 bytes");
  }
  return absl::OkStatus();
}

state::OutcomeOr Apply(state::Effects& effects, const ConfigureAutopilot& configure) {
  const AutopilotConfig& wanted = configure.config;
  if (const absl::Status valid = wanted.Validate(); !valid.ok()) {
    return state::Outcome::Refused(std::string(valid.message()));
  }
  KONSUL_ASSIGN_OR_RETURN(const auto before,
                          state::FindRow<AutopilotConfig>(effects.read(), AutopilotConfig::Key()));
  const uint64_t present = before ? before->modify_index : 0;
  if (configure.cas.value_or(present) != present) return state::Outcome::No();
  KONSUL_RETURN_IF_ERROR(state::StoreRow(effects, wanted, before));
  return state::Outcome::Done();
}

absl::StatusOr<AutopilotConfig> FindAutopilot(const state::ReadTxn& txn,
                                              const AutopilotConfig& first) {
  KONSUL_ASSIGN_OR_RETURN(const auto stored,
                          state::FindRow<AutopilotConfig>(txn, AutopilotConfig::Key()));
  return stored.value_or(first);
}

size_t VotesToTake(size_t voters, size_t well, size_t dead, uint64_t min_quorum) {
  // How many may fail; without a majority, nothing can be changed.
  const auto spare = [&](size_t of) { return well - (of / 2 + 1); };
  if (well <= voters / 2) return 0;
  size_t taken = 0;
  for (size_t more = 1; more <= dead && voters - more >= min_quorum; ++more) {
    if (spare(voters - more) > spare(voters - taken)) taken = more;
  }
  return taken;
}

}  // namespace konsul::server

namespace konsul::record {

template struct Codec<server::AutopilotConfig>;
template struct UnionCodec<server::ConfigureAutopilot>;
template void WriteJson(const server::AutopilotConfig&, JsonWriter&);
template absl::Status ReadJson(const boost::json::value&, Others, server::AutopilotConfig&);
template std::vector<Member> Describe<server::AutopilotConfig>();

}  // namespace konsul::record
