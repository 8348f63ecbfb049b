#include "core/tenancy/segment/segment.h"

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/base/status.h"
#include "core/record/codec_impl.h"
#include "core/record/json_impl.h"
#include "core/state/effects.h"
#include "core/state/outcome.h"
#include "core/state/rows.h"
#include "core/tenancy/segment/policy.h"

namespace konsul::segment {

using state::Outcome;

absl::Status ValidateName(absl::string_view name) {
  const auto allowed = [](unsigned char c) {
    return absl::ascii_isalnum(c) || c == '-' || c == '_';
  };
  if (!name.empty() && name.size() <= kNameMax && absl::c_all_of(name, allowed)) {
    return absl::OkStatus();
  }
  return absl::InvalidArgumentError(
      absl::StrCat("Invalid segment name \"", absl::CEscape(name.substr(0, 2 * kNameMax)),
                   "\": use 1 to ", kNameMax, " letters, digits, - and _"));
}

absl::Status Segment::Validate() const {
  KONSUL_RETURN_IF_ERROR(ValidateName(name));
  if (description.size() > kDescriptionMax || cidrs.size() > kCidrsMax ||
      discover.size() > kSegmentsMax) {
    return absl::InvalidArgumentError(absl::StrCat(
        "Segment \"", name, "\" is too large: the limits are ", kDescriptionMax,
        " bytes in Description, ", kCidrsMax, " CIDRs and ", kSegmentsMax, " names in Discover"));
  }
  for (const std::string& cidr : cidrs) KONSUL_RETURN_IF_ERROR(Network::Parse(cidr).status());
  for (const std::string& other : discover) {
    if (other != kEvery) KONSUL_RETURN_IF_ERROR(ValidateName(other));
  }
  return absl::OkStatus();
}

state::OutcomeOr Apply(state::Effects& effects, const Write& write) {
  const Segment& row = write.row;
  if (const absl::Status valid = row.Validate(); !valid.ok()) {
    return Outcome::Refused(std::string(valid.message()));
  }
  KONSUL_ASSIGN_OR_RETURN(const auto before, state::FindRow<Segment>(effects.read(), row.Key()));
  if (write.remove) {
    if (before) KONSUL_RETURN_IF_ERROR(effects.Delete(Segment::kTable, row.Key()));
    return Outcome::Done();
  }
  KONSUL_ASSIGN_OR_RETURN(const Policy policy, Policy::Read(effects.read(), &effects.pace()));
  if (!before && policy.segments().size() >= kSegmentsMax) {
    return Outcome::Refused(absl::StrCat("Too many segments: the limit is ", kSegmentsMax));
  }
  for (const std::string& cidr : row.cidrs) {
    KONSUL_ASSIGN_OR_RETURN(const Network network, Network::Parse(cidr));
    const auto owner = policy.networks().find(network);
    if (owner == policy.networks().end() || owner->second == row.name) continue;
    return Outcome::Refused(absl::StrCat("CIDR ", cidr, " belongs to segment \"", owner->second,
                                         "\": remove it there first"));
  }
  KONSUL_RETURN_IF_ERROR(state::StoreRow(effects, row, before));
  return Outcome::Done();
}

}  // namespace konsul::segment

namespace konsul::record {

template struct Codec<segment::Segment>;
template struct UnionCodec<segment::Write>;
template void WriteJson(const segment::Segment&, JsonWriter&);
template absl::Status ReadJson(const boost::json::value&, Others, segment::Segment&);
template std::vector<Member> Describe<segment::Segment>();

}  // namespace konsul::record
