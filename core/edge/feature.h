// The servers' side of edge nodes and devices: the descriptor (core/api/feature.h), and what its
// parts share. store/feature.h has the tables and commands. Functions suspend as their tables do,
// and return their errors.
#ifndef KONSUL_CORE_EDGE_FEATURE_H_
#define KONSUL_CORE_EDGE_FEATURE_H_

#include <memory>

#include "core/api/endpoint.h"
#include "core/edge/store/feature.h"

namespace konsul::edge {

// Offline if the last report came from a revoked machine.
absl::StatusOr<SiteStatus> StatusOf(const state::ReadTxn& tables, const Site& site);

// Fills in the status of each rollout, and advances its progress by the devices' results.
absl::Status Evaluate(const state::ReadTxn& tables, absl::Span<Rollout> rollouts);

api::Endpoints MakeEndpoints();
api::Endpoints SyncEndpoints();
// Marks silent nodes offline, mirrors nodes and devices in the catalog, and advances rollouts.
std::unique_ptr<api::Job> MakeMirror(api::Node& node);
std::unique_ptr<api::Job> MakeSweeper(api::Node& root);

struct Feature : api::Feature {
  static constexpr std::array kEndpoints = {&MakeEndpoints, &SyncEndpoints};
  static constexpr std::array kLeaderTasks = {
      api::LeaderTask{.name = "edge",
                      .make = &MakeMirror,
                      .used_by = {{{Site::kTable}}},
                      .scoped = true,
                      .wind_down = &MakeMirror},
      api::LeaderTask{.name = "edge-sweep", .make = &MakeSweeper, .level = Site::kLevel}};
  static constexpr absl::string_view kOptional = "edge";
  static constexpr api::Tenancy kTenancy = api::Tenancy::kScoped;
};

}  // namespace konsul::edge

#endif  // KONSUL_CORE_EDGE_FEATURE_H_
