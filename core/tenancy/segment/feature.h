// The descriptor of network segments (core/api/feature.h).
#ifndef KONSUL_CORE_TENANCY_SEGMENT_FEATURE_H_
#define KONSUL_CORE_TENANCY_SEGMENT_FEATURE_H_

#include <array>
#include <tuple>

#include "core/api/feature.h"
#include "core/tenancy/segment/segment.h"

namespace konsul::segment {

api::Endpoints MakeEndpoints();
void AddRuntimes(api::Runtimes& runtimes);

struct Feature : api::Feature {
  using Commands = std::tuple<Write>;
  using Records = std::tuple<Segment>;
  static constexpr std::array kEndpoints = {&MakeEndpoints};
  static constexpr api::RuntimeDeclaration kRuntime = {api::kOnServers, &AddRuntimes};
};

}  // namespace konsul::segment

#endif  // KONSUL_CORE_TENANCY_SEGMENT_FEATURE_H_
