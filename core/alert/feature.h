// The descriptor of alerting (core/api/feature.h). store/feature.h has its tables and commands.
#ifndef KONSUL_CORE_ALERT_FEATURE_H_
#define KONSUL_CORE_ALERT_FEATURE_H_

#include <array>

#include "core/api/feature.h"

namespace konsul::alert {

api::Endpoints MakeEndpoints();
void AddRuntimes(api::Runtimes& runtimes);
// Evaluates the rules and sends notifications while this server leads.
void RunAlerts(const api::TaskContext& context);

struct Feature : api::Feature {
  static constexpr std::array kEndpoints = {&MakeEndpoints};
  static constexpr std::array kTasks = {api::Task{"alerts", &RunAlerts}};
  static constexpr api::RuntimeDeclaration kRuntime = {api::kOnServers, &AddRuntimes};
  static constexpr api::Tenancy kTenancy = api::Tenancy::kScoped;
};

}  // namespace konsul::alert

#endif  // KONSUL_CORE_ALERT_FEATURE_H_
