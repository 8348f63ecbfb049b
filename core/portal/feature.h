// The descriptor of /v1/portal (core/api/feature.h). It has no tables: catalog entries and
// scorecards are config entries.
#ifndef KONSUL_CORE_PORTAL_FEATURE_H_
#define KONSUL_CORE_PORTAL_FEATURE_H_

#include "core/api/feature.h"

namespace konsul::portal {

api::Endpoints MakeEndpoints();

struct Feature : api::Feature {
  static constexpr std::array kEndpoints = {&MakeEndpoints};
  static constexpr absl::string_view kOptional = "portal";
  static constexpr api::Tenancy kTenancy = api::Tenancy::kScoped;
};

}  // namespace konsul::portal

#endif  // KONSUL_CORE_PORTAL_FEATURE_H_
