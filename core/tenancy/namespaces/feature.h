// The descriptor of namespaces (core/api/feature.h).
#ifndef KONSUL_CORE_TENANCY_NAMESPACES_FEATURE_H_
#define KONSUL_CORE_TENANCY_NAMESPACES_FEATURE_H_

#include <array>
#include <tuple>

#include "core/api/feature.h"
#include "core/tenancy/namespaces/commands.h"
#include "core/tenancy/namespaces/nodes.h"
#include "core/tenancy/namespaces/removal.h"
#include "core/tenancy/namespaces/scoped.h"

namespace konsul::namespaces {

api::Endpoints MakeEndpoints();
absl::Status RemoveExpired(api::Node& node);

inline constexpr state::Trigger kContents = {state::Table::kNamespaces, &DeleteContents, true};
inline constexpr state::Trigger kNodes = {state::Table::kNodes, &ForwardNode, true};
inline constexpr state::Trigger kNodeChecks = {state::Table::kChecks, &ForwardCheck};

struct Feature : api::Feature {
  using Commands = std::tuple<Scoped, Store, Remove, DeleteKeys>;
  using Records = std::tuple<tenant::Namespace>;
  static constexpr std::array kEndpoints = {&MakeEndpoints};
  static constexpr std::array kTriggers = {&kContents, &kNodes, &kNodeChecks};
  static constexpr std::array kLeaderTasks = {
      api::LeaderTask{.name = "namespace-expiry",
                      .make = &api::Repeating<&RemoveExpired>,
                      .interval = 10s,
                      .used_by = {{{tenant::Namespace::kTable}}},
                      .level = state::kLevelZones}};
};

}  // namespace konsul::namespaces

#endif  // KONSUL_CORE_TENANCY_NAMESPACES_FEATURE_H_
