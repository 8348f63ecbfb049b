// By what a cluster decides on its own which servers vote, and which of them are well: Consul's
// autopilot (https://developer.hashicorp.com/consul/api-docs/operator/autopilot). What follows from
// it: docs/reference/api/operator.md.
#ifndef KONSUL_CORE_SERVER_AUTOPILOT_H_
#define KONSUL_CORE_SERVER_AUTOPILOT_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/outcome.h"
#include "core/state/table.h"
#include "core/state/table_store.h"

namespace konsul::server {

struct AutopilotConfig {
  bool cleanup_dead_servers = true;
  Duration last_contact_threshold = 200ms;  // a server that is silent for longer is not well
  uint64_t max_trailing_logs = 250;         // nor is one that lacks more entries
  uint64_t min_quorum = 0;                  // so many keep their votes, dead or not
  Duration server_stabilization_time{};     // for which a learner has to be well before it votes
  std::string redundancy_zone_tag;          // the node metadata key that names a server's zone
  uint64_t create_index = 0, modify_index = 0;  // 0: nobody has changed anything

  static constexpr state::Table kTable = state::Table::kMeta;
  static constexpr absl::string_view kNoun = "configuration of autopilot";
  static std::string Key() { return "autopilot"; }
  // InvalidArgument.
  absl::Status Validate() const;
  static constexpr auto Fields() {
    using record::Constant;
    using record::Field;
    using C = AutopilotConfig;
    using Time = Field<C, Duration, record::Form::kSpelled>;
    return record::List(
        Field("CleanupDeadServers", &C::cleanup_dead_servers, 0)
            .About("Demote and eventually remove failed servers."),
        Time("LastContactThreshold", &C::last_contact_threshold, 1),
        Field("MaxTrailingLogs", &C::max_trailing_logs, 2), Field("MinQuorum", &C::min_quorum, 3),
        Time("ServerStabilizationTime", &C::server_stabilization_time, 4),
        Field("RedundancyZoneTag", &C::redundancy_zone_tag, 7),
        Constant("DisableUpgradeMigration", false), Constant("UpgradeVersionTag", ""),
        Field("CreateIndex", &C::create_index, 5), Field("ModifyIndex", &C::modify_index, 6));
  }
  friend bool operator==(const AutopilotConfig&, const AutopilotConfig&) = default;
};

struct ConfigureAutopilot {
  AutopilotConfig config;
  std::optional<uint64_t> cas = std::nullopt;  // only if modify_index is this

  static constexpr uint8_t kCommand = 15;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  static constexpr auto Fields() {
    return record::List(record::Field("", &ConfigureAutopilot::config, 0),
                        record::Field("", &ConfigureAutopilot::cas, 1));
  }
  friend bool operator==(const ConfigureAutopilot&, const ConfigureAutopilot&) = default;
};
state::OutcomeOr Apply(state::Effects& effects, const ConfigureAutopilot& configure);

// What holds: `first` until somebody has changed it.
absl::StatusOr<AutopilotConfig> FindAutopilot(const state::ReadTxn& txn,
                                              const AutopilotConfig& first);

// How many votes of dead voters to take, so that as many others as possible may fail, and no more
// than that needs. None as long as nothing is gained, which is so for one of three: it may come
// back, and then be the one that helps. `well`: voters that answer.
size_t VotesToTake(size_t voters, size_t well, size_t dead, uint64_t min_quorum);

// Servers that are gone, as the leader has found by the configuration at this index.
struct Pruning {
  Index configuration_index;
  std::vector<NodeId> muted;    // voters: they lose their votes until they have caught up again
  std::vector<NodeId> removed;  // others: they lose their membership
};

}  // namespace konsul::server

#endif  // KONSUL_CORE_SERVER_AUTOPILOT_H_
