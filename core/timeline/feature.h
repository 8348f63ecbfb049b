// The descriptor of the timeline (core/api/feature.h).
#ifndef KONSUL_CORE_TIMELINE_FEATURE_H_
#define KONSUL_CORE_TIMELINE_FEATURE_H_

#include <array>
#include <tuple>

#include "core/api/feature.h"
#include "core/timeline/revisions.h"

namespace konsul::timeline {

api::Endpoints MakeEndpoints();
// Proposes a Milestone after this server's election, and after a restore while it leads.
std::unique_ptr<api::Job> MakeMilestoneJob(api::Node& node);

inline constexpr state::Trigger kServiceReviser = {
    .table = state::Table::kServices, .run = &ReviseService, .before = true, .scoped = true};
inline constexpr state::Trigger kEntryReviser = {
    .table = state::Table::kConfigEntries, .run = &ReviseEntry, .before = true};

struct Feature : api::Feature {
  using Commands = std::tuple<Milestone>;
  using Records = std::tuple<Revision>;
  static constexpr std::array kEndpoints = {&MakeEndpoints};
  static constexpr std::array kTriggers = {&kServiceReviser, &kEntryReviser};
  static constexpr std::array kLeaderTasks = {api::LeaderTask{"milestones", &MakeMilestoneJob}};
  static constexpr absl::string_view kOptional = "timeline";
  static constexpr api::Tenancy kTenancy = api::Tenancy::kScoped;
};

}  // namespace konsul::timeline

#endif  // KONSUL_CORE_TIMELINE_FEATURE_H_
