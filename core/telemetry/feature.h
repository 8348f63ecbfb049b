// The descriptor of telemetry (core/api/feature.h). It has no commands, tables or endpoints.
#ifndef KONSUL_CORE_TELEMETRY_FEATURE_H_
#define KONSUL_CORE_TELEMETRY_FEATURE_H_

#include "core/api/feature.h"

namespace konsul::telemetry {

void AddRuntimes(api::Runtimes& runtimes);

struct Feature : api::Feature {
  static constexpr api::RuntimeDeclaration kRuntime = {api::kOnServers | api::kOnClientAgents,
                                                       &AddRuntimes};
};

}  // namespace konsul::telemetry

#endif  // KONSUL_CORE_TELEMETRY_FEATURE_H_
