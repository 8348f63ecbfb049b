// The descriptor of sessions (core/api/feature.h).
#ifndef KONSUL_CORE_SESSION_FEATURE_H_
#define KONSUL_CORE_SESSION_FEATURE_H_

#include "core/api/feature.h"
#include "core/session/rules.h"
#include "core/session/session.h"

namespace konsul::session {

api::Endpoints MakeEndpoints();
// The body of a request that creates a session. Errors are fit for the client.
absl::StatusOr<Session> ReadSession(absl::string_view body, std::string node,
                                    absl::string_view name_space);
void RunExpirer(const api::TaskContext& context);
absl::Status SweepRemainders(api::Node& node);

struct Feature : api::Feature {
  using Commands = std::tuple<Create, Destroy, Renew, Expire, Sweep>;
  using Records = std::tuple<Session, Remainder>;
  static constexpr std::array kEndpoints = {&MakeEndpoints};
  static constexpr std::array kTasks = {api::Task{"expirer", &RunExpirer, /*scoped=*/true}};
  static constexpr std::array kLeaderTasks = {
      api::LeaderTask{.name = "session-sweep",
                      .make = &api::Repeating<&SweepRemainders>,
                      .interval = 5ms,
                      .used_by = {{{Remainder::kTable}}},
                      .level = Sweep::kLevel,
                      .scoped = true}};
  static constexpr std::array kTriggers = {session::kTriggers.data(), &session::kTriggers[1]};
  static constexpr api::Tenancy kTenancy = api::Tenancy::kScoped;
};

}  // namespace konsul::session

#endif  // KONSUL_CORE_SESSION_FEATURE_H_
