// The descriptor of the migration from Consul (core/api/feature.h; docs/internals/migration.md).
#ifndef KONSUL_CORE_MIGRATION_FEATURE_H_
#define KONSUL_CORE_MIGRATION_FEATURE_H_

#include "core/api/feature.h"
#include "core/migration/commands.h"

namespace konsul::migration {

api::Endpoints MakeEndpoints();
void AddRuntimes(api::Runtimes& runtimes);
// Cancels a cut-over whose konsulctl has stopped.
std::unique_ptr<api::Job> MakeCanceller(api::Node& root);

struct Feature : api::Feature {
  using Commands = std::tuple<Change, Import, Note, Mirror>;
  using Records = std::tuple<Migration, Mark>;
  static constexpr std::array kEndpoints = {&MakeEndpoints};
  static constexpr std::array kLeaderTasks = {api::LeaderTask{.name = "cut-over-limit",
                                                              .make = &MakeCanceller,
                                                              .interval = 250ms,
                                                              .used_by = {{{Migration::kTable}}},
                                                              .level = Migration::kLevel}};
  static constexpr api::RuntimeDeclaration kRuntime = {api::kOnServers, &AddRuntimes};
};

}  // namespace konsul::migration

#endif  // KONSUL_CORE_MIGRATION_FEATURE_H_
