// The descriptor of network segments (core/api/feature.h).
#ifndef KONSUL_CORE_TENANCY_SEGMENT_FEATURE_H_
#define KONSUL_CORE_TENANCY_SEGMENT_FEATURE_H_

#include <array>
#include <tuple>

#include "core/api/feature.h"
#include "core/tenancy/segment/segment.h"

namespace konsul::segment {

api::Endpoints MakeEndpoints();

struct Feature : api::Feature {
  using Commands = std::tuple<Write>;
  using Records = std::tuple<Segment>;
  static constexpr std::array kEndpoints = {&MakeEndpoints};
};

}  // namespace konsul::segment

#endif  // KONSUL_CORE_TENANCY_SEGMENT_FEATURE_H_
