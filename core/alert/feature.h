// The descriptor of alerting (core/api/feature.h). store/feature.h has its tables and commands.
#ifndef KONSUL_CORE_ALERT_FEATURE_H_
#define KONSUL_CORE_ALERT_FEATURE_H_

#include <array>
#include <memory>

#include "core/alert/store/records.h"
#include "core/api/feature.h"

namespace konsul::alert {

api::Endpoints MakeEndpoints();
void AddRuntimes(api::Runtimes& runtimes);
// Evaluates the rules and sends notifications.
std::unique_ptr<api::Job> MakeEvaluator(api::Node& node);
// On every server. Writes only if the certificate has changed and a rule could be about it.
absl::Status ReportOwnCertificate(api::Node& node);

struct Feature : api::Feature {
  static constexpr std::array kEndpoints = {&MakeEndpoints};
  static constexpr std::array kLeaderTasks = {
      api::LeaderTask{.name = "alerts", .make = &MakeEvaluator, .level = Alert::kLevel},
      api::LeaderTask{.name = "certificate-report",
                      .make = &api::Repeating<&ReportOwnCertificate>,
                      .interval = 10s,
                      .level = Alert::kLevel,
                      .on_followers = true}};
  static constexpr absl::string_view kOptional = kFeatureName;
  static constexpr api::RuntimeDeclaration kRuntime = {api::kOnServers, &AddRuntimes};
  static constexpr api::Tenancy kTenancy = api::Tenancy::kScoped;
};

}  // namespace konsul::alert

#endif  // KONSUL_CORE_ALERT_FEATURE_H_
