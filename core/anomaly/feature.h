// The descriptor of anomalies and capacity (core/api/feature.h). store/feature.h has the tables.
#ifndef KONSUL_CORE_ANOMALY_FEATURE_H_
#define KONSUL_CORE_ANOMALY_FEATURE_H_

#include <array>
#include <memory>

#include "core/anomaly/store/series.h"
#include "core/api/feature.h"

namespace konsul::anomaly {

api::Endpoints MakeEndpoints();
void AddRuntimes(api::Runtimes& runtimes);
// Stores this server's tally at the end of each interval.
std::unique_ptr<api::Job> MakeReportJob(api::Node& node);
// Runs the detectors.
std::unique_ptr<api::Job> MakeSampleJob(api::Node& node);

struct Feature : api::Feature {
  static constexpr std::array kEndpoints = {&MakeEndpoints};
  static constexpr std::array kLeaderTasks = {
      api::LeaderTask{.name = "anomalies",
                      .make = &MakeSampleJob,
                      .used_by = {{{Watch::kTable}, {kStateTable, kSeriesRow}}},
                      .scoped = true},
      api::LeaderTask{.name = "anomaly-reports",
                      .make = &MakeReportJob,
                      .used_by = {{{Watch::kTable}}},
                      .scoped = true,
                      .on_followers = true}};
  static constexpr absl::string_view kOptional = kFeatureName;
  static constexpr api::RuntimeDeclaration kRuntime = {api::kOnServers | api::kInNamespaces,
                                                       &AddRuntimes};
  static constexpr api::Tenancy kTenancy = api::Tenancy::kScoped;
};

}  // namespace konsul::anomaly

#endif  // KONSUL_CORE_ANOMALY_FEATURE_H_
