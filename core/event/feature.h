// The descriptor of user events (core/api/feature.h).
#ifndef KONSUL_CORE_EVENT_FEATURE_H_
#define KONSUL_CORE_EVENT_FEATURE_H_

#include "core/api/feature.h"
#include "core/event/event.h"
#include "core/event/retention.h"

namespace konsul::event {

api::Endpoints MakeEndpoints();
api::Endpoints LiveEndpoints();
void AddRuntimes(api::Runtimes& runtimes);
std::unique_ptr<api::Job> MakeExpirer(api::Node& node);

struct Feature : api::Feature {
  using Commands = std::tuple<Event, Expire>;
  using Records = std::tuple<Event>;
  static constexpr std::array kEndpoints = {&MakeEndpoints, &LiveEndpoints};
  static constexpr std::array kLeaderTasks = {api::LeaderTask{.name = "event-expirer",
                                                              .make = &MakeExpirer,
                                                              .used_by = {{{Event::kTable}}},
                                                              .level = Expire::kLevel,
                                                              .scoped = true}};
  static constexpr api::RuntimeDeclaration kRuntime = {api::kOnServers, &AddRuntimes};
  static constexpr api::Tenancy kTenancy = api::Tenancy::kScoped;
};

}  // namespace konsul::event

#endif  // KONSUL_CORE_EVENT_FEATURE_H_
