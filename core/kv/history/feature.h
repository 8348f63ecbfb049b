// The descriptor of KV history (core/api/feature.h).
#ifndef KONSUL_CORE_KV_HISTORY_FEATURE_H_
#define KONSUL_CORE_KV_HISTORY_FEATURE_H_

#include <array>
#include <tuple>

#include "core/api/feature.h"
#include "core/kv/history/commands.h"
#include "core/kv/history/recorder.h"
#include "core/kv/history/records.h"

namespace konsul::history {

api::Endpoints RuleEndpoints();
api::Endpoints VersionEndpoints();
// Proposes Upkeep.
std::unique_ptr<api::Job> MakeUpkeepJob(api::Node& node);

inline constexpr state::Trigger kRecorder = {
    .table = state::Table::kKv, .run = &RecordChange, .before = true, .scoped = true};

struct Feature : api::Feature {
  using Commands = std::tuple<SetRule, DeleteRule, Upkeep, Rollback>;
  using Records = std::tuple<Rule, Version>;
  static constexpr std::array kEndpoints = {&RuleEndpoints, &VersionEndpoints};
  static constexpr std::array kTriggers = {&kRecorder};
  static constexpr std::array kLeaderTasks = {
      api::LeaderTask{.name = "kv-history",
                      .make = &MakeUpkeepJob,
                      .interval = 250ms,
                      .used_by = {{{Rule::kTable}, {Version::kTable}}},
                      .scoped = true}};
  static constexpr api::Tenancy kTenancy = api::Tenancy::kScoped;
};

}  // namespace konsul::history

#endif  // KONSUL_CORE_KV_HISTORY_FEATURE_H_
