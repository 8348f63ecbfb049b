// The descriptor of token quotas and metering (core/api/feature.h). Background work is in meter.h.
#ifndef KONSUL_CORE_TENANCY_QUOTA_FEATURE_H_
#define KONSUL_CORE_TENANCY_QUOTA_FEATURE_H_

#include <array>
#include <tuple>

#include "core/api/feature.h"
#include "core/tenancy/quota/records.h"

namespace konsul::quota {

api::Endpoints QuotaEndpoints();
api::Endpoints UsageEndpoints();
api::Endpoints IdleEndpoints();
void AddRuntimes(api::Runtimes& runtimes);

inline constexpr state::Trigger kTokens = {state::Table::kAclTokens, &OnToken};
inline constexpr state::Trigger kBudgets = {state::Table::kNamespaces, &OnNamespace};

struct Feature : api::Feature {
  using Commands = std::tuple<SetTokenQuota, SetSettings, Flush, EndObservation>;
  using Records = std::tuple<TokenQuota, UsageRow, Settings>;
  static constexpr std::array kEndpoints = {&QuotaEndpoints};
  static constexpr std::array kTriggers = {&kTokens, &kBudgets};
  static constexpr api::RuntimeDeclaration kRuntime = {api::kOnServers, &AddRuntimes};
};

// Quotas stay enforced without it.
struct MeteringFeature : api::Feature {
  static constexpr std::array kEndpoints = {&UsageEndpoints, &IdleEndpoints};
  static constexpr absl::string_view kOptional = "metering";
};

}  // namespace konsul::quota

#endif  // KONSUL_CORE_TENANCY_QUOTA_FEATURE_H_
