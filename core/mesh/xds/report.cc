#include "core/mesh/xds/report.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/base/status.h"
#include "core/record/codec_impl.h"
#include "core/record/json_impl.h"
#include "core/state/effects.h"
#include "core/state/keys.h"
#include "core/state/outcome.h"
#include "core/state/rows.h"
#include "core/state/table.h"

namespace konsul::xds {

std::string Report::Key() const { return state::ServiceKey(node, proxy_id); }

absl::Status Report::Validate() const {
  KONSUL_RETURN_IF_ERROR(state::ValidateNodeName(node));
  KONSUL_RETURN_IF_ERROR(state::ValidateService(node, proxy_id, "-"));
  if (!program.empty() && program != "envoy" && program != "built-in") {
    return absl::InvalidArgumentError("Program must be envoy or built-in");
  }
  const auto is_long = [](const Rejection& each) {
    return each.type.size() + each.message.size() > kTextMax;
  };
  if (service.size() > kTextMax || rejections.size() > kRejectionsMax ||
      std::ranges::any_of(rejections, is_long)) {
    return absl::InvalidArgumentError(absl::StrCat("A proxy report may have ", kRejectionsMax,
                                                   " rejections of up to ", kTextMax, " bytes"));
  }
  return absl::OkStatus();
}

state::OutcomeOr Apply(state::Effects& effects, const Report& report) {
  if (const absl::Status valid = report.Validate(); !valid.ok()) {
    return state::Outcome::Refused(std::string(valid.message()));
  }
  if (report.empty()) {
    KONSUL_RETURN_IF_ERROR(RemoveWithService(effects, report.Key(), std::nullopt));
    return state::Outcome::Done();
  }
  if (!effects.read().Get(state::Table::kServices, report.Key())) return state::Outcome::No();
  KONSUL_ASSIGN_OR_RETURN(const auto before, state::FindRow<Report>(effects.read(), report.Key()));
  KONSUL_RETURN_IF_ERROR(state::StoreRow(effects, report, before));
  return state::Outcome::Done();
}

absl::Status RemoveWithService(state::Effects& effects, absl::string_view key,
                               std::optional<absl::string_view> value) {
  if (value || !effects.read().Get(Report::kTable, key)) return absl::OkStatus();
  return effects.Delete(Report::kTable, key);
}

}  // namespace konsul::xds

namespace konsul::record {

template struct Codec<xds::Report>;
template struct UnionCodec<xds::Report>;
template void WriteJson(const xds::Report&, JsonWriter&);
template std::vector<Member> Describe<xds::Report>();

}  // namespace konsul::record
