// The descriptor of backup and restore (core/api/feature.h).
#ifndef KONSUL_CORE_SNAPSHOT_FEATURE_H_
#define KONSUL_CORE_SNAPSHOT_FEATURE_H_

#include "core/api/feature.h"
#include "core/snapshot/staging.h"

namespace konsul::snapshot {

api::Endpoints MakeEndpoints();

struct Feature : api::Feature {
  using Commands = std::tuple<Restore>;
  static constexpr std::array kEndpoints = {&MakeEndpoints};
};

}  // namespace konsul::snapshot

#endif  // KONSUL_CORE_SNAPSHOT_FEATURE_H_
