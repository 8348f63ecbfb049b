// The descriptor of remediation (core/api/feature.h). core/anomaly/store has its tables and
// commands.
#ifndef KONSUL_CORE_ANOMALY_REMEDY_FEATURE_H_
#define KONSUL_CORE_ANOMALY_REMEDY_FEATURE_H_

#include <array>
#include <memory>
#include <string>

#include "core/anomaly/store/runs.h"
#include "core/api/feature.h"
#include "core/env/programs.h"

namespace konsul::remedy {

api::Endpoints MakeEndpoints();
// Starts and drives runs.
std::unique_ptr<api::Job> MakeEngine(api::Node& node);
// Ends the active runs, so that their instances do not stay in maintenance. Suspends.
absl::Status StopRuns(api::Node& node);
// On any agent: runs `command` for each restart of a local instance of `name`, which is
// [NAMESPACE/]SERVICE. Suspends until the fiber is cancelled, and logs errors.
void ServeRestarts(api::Node& node, env::Programs& programs, const std::string& name,
                   const std::string& command);

struct Feature : api::Feature {
  static constexpr std::array kEndpoints = {&MakeEndpoints};
  static constexpr std::array kLeaderTasks = {
      api::LeaderTask{.name = "remediation",
                      .make = &MakeEngine,
                      .used_by = {{{Policy::kTable}, {Run::kTable}}},
                      .scoped = true,
                      .wind_down = &api::Repeating<&StopRuns>}};
  static constexpr absl::string_view kOptional = kFeatureName;
  static constexpr api::Tenancy kTenancy = api::Tenancy::kScoped;
};

}  // namespace konsul::remedy

#endif  // KONSUL_CORE_ANOMALY_REMEDY_FEATURE_H_
