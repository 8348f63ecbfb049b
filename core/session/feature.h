// The descriptor of sessions (core/api/feature.h).
#ifndef KONSUL_CORE_SESSION_FEATURE_H_
#define KONSUL_CORE_SESSION_FEATURE_H_

#include "core/api/feature.h"
#include "core/session/rules.h"
#include "core/session/session.h"

namespace konsul::session {

api::Endpoints MakeEndpoints();
void RunExpirer(const api::TaskContext& context);

struct Feature : api::Feature {
  using Commands = std::tuple<Create, Destroy, Renew, Expire>;
  using Records = std::tuple<Session>;
  static constexpr std::array kEndpoints = {&MakeEndpoints};
  static constexpr std::array kTasks = {api::Task{"expirer", &RunExpirer, /*scoped=*/true}};
  static constexpr std::array kTriggers = {session::kTriggers.data(), &session::kTriggers[1]};
  static constexpr api::Tenancy kTenancy = api::Tenancy::kScoped;
};

}  // namespace konsul::session

#endif  // KONSUL_CORE_SESSION_FEATURE_H_
