// The descriptor of replication between datacenters (core/api/feature.h). Background work is in
// runtime.h.
#ifndef KONSUL_CORE_FEDERATION_FEATURE_H_
#define KONSUL_CORE_FEDERATION_FEATURE_H_

#include "core/api/feature.h"
#include "core/federation/commands.h"
#include "core/federation/triggers.h"

namespace konsul::federation {

api::Endpoints StatusEndpoints();
api::Endpoints SetupEndpoints();
void AddRuntimes(api::Runtimes& runtimes);
api::Endpoints OperationEndpoints();  // a part of those

struct Feature : api::Feature {
  using Commands = std::tuple<Configure, Replicate, Prune, PublishRoot>;
  using Records = std::tuple<Settings, Cursor, Conflict, Root>;
  static constexpr std::array kEndpoints = {&StatusEndpoints, &SetupEndpoints};
  static constexpr std::array kTriggers = kJournalTriggers;
  static constexpr api::RuntimeDeclaration kRuntime = {api::kOnServers, &AddRuntimes};
};

}  // namespace konsul::federation

#endif  // KONSUL_CORE_FEDERATION_FEATURE_H_
