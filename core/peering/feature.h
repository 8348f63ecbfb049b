// The descriptor of cluster peering (core/api/feature.h; docs/internals/peering.md).
#ifndef KONSUL_CORE_PEERING_FEATURE_H_
#define KONSUL_CORE_PEERING_FEATURE_H_

#include "core/api/feature.h"
#include "core/mesh/config/addresses.h"
#include "core/peering/imports.h"
#include "core/peering/peering.h"

namespace konsul::peering {

api::Endpoints MakeEndpoints();
api::Endpoints ImportedEndpoints();  // for api::ImportedReads
void AddRuntimes(api::Runtimes& runtimes);
absl::Status ReleaseUnusedAddresses(api::Node& root);

struct Feature : api::Feature {
  using Commands = std::tuple<Change, Import>;
  // Without Item, so that a restore drops the imports.
  using Records = std::tuple<Peering>;
  static constexpr std::array kEndpoints = {&MakeEndpoints};
  static constexpr std::array kLeaderTasks = {
      api::LeaderTask{.name = "peer-addresses",
                      .make = &api::Repeating<&ReleaseUnusedAddresses>,
                      .interval = 10min,
                      .used_by = {{{mesh::VirtualAddress::kTable}}},
                      .level = mesh::ReleaseAddresses::kLevel}};
  static constexpr api::RuntimeDeclaration kRuntime = {api::kOnServers, &AddRuntimes};
};

}  // namespace konsul::peering

#endif  // KONSUL_CORE_PEERING_FEATURE_H_
