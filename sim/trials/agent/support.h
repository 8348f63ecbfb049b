// What the agent's trials share: random choices, a process on a simulated host, and a catalog of
// one node. Fibers of that host only; the catalog's calls suspend when `before` does.
#ifndef KONSUL_SIM_TRIALS_AGENT_SUPPORT_H_
#define KONSUL_SIM_TRIALS_AGENT_SUPPORT_H_

#include <functional>
#include <initializer_list>
#include <map>
#include <string>

#include "absl/strings/ascii.h"
#include "core/agent/catalog.h"
#include "core/base/status.h"
#include "sim/trials/trial.h"
#include "sim/world.h"

namespace konsul::sim::agent_trials {

inline constexpr char kNode[] = "n1";

void Definitions(TrialRun& run);
void Probes(TrialRun& run);
void Schedules(TrialRun& run);
void AntiEntropy(TrialRun& run);
void Registry(TrialRun& run);
void Files(TrialRun& run);

// Base of each trial's generator. `run` outlives it.
class Generator {
 public:
  explicit Generator(TrialRun& run) : run_(run) {}

 protected:
  uint64_t Below(uint64_t limit) { return run_.random().Below(limit); }
  bool OneIn(uint64_t n) { return Below(n) == 0; }
  std::string Any(std::initializer_list<const char*> all) { return all.begin()[Below(all.size())]; }
  Duration AnyTime(std::initializer_list<Duration> all) { return all.begin()[Below(all.size())]; }
  std::string AnyStatus() { return Any({"passing", "warning", "critical"}); }
  template <typename List>
  const auto& Pick(const List& all) {
    return all[Below(std::size(all))];
  }
  bool Same(absl::string_view oracle, absl::string_view actual, absl::string_view expected) {
    return run_.Expect(actual == expected, oracle, "expected <", expected.substr(0, 2000),
                       ">, got <", actual.substr(0, 2000), ">");
  }

  TrialRun& run_;
};

// Runs `main` on the host until it returns or the host is stopped.
inline void RunProcess(TrialRun& run, World& world, Host& host,
                       std::function<void(env::Env)> main) {
  host.Start(std::move(main));
  run.Expect(world.RunUntilTrue([&] { return !host.running(); }, 24h), "termination",
             "the process still runs after a day");
}

// Applies commands as docs/reference/api/catalog.md describes.
class ScriptedCatalog final : public agent::Catalog {
 public:
  absl::StatusOr<agent::NodeRows> Read(const std::string&, const Token& token, Instant) override {
    KONSUL_RETURN_IF_ERROR(before(nullptr, nullptr, token));
    agent::NodeRows rows{.nodes = nodes};
    for (const auto& [key, row] : services) rows.services.push_back(row);
    for (const auto& [id, row] : checks) rows.checks.push_back(row);
    return rows;
  }
  absl::Status Write(const catalog::Register& command, const Token& token, Instant) override {
    KONSUL_RETURN_IF_ERROR(before(&command, nullptr, token));
    return Apply(command);
  }
  absl::Status Write(const catalog::Deregister& command, const Token& token, Instant) override {
    KONSUL_RETURN_IF_ERROR(before(nullptr, &command, token));
    return Apply(command);
  }
  std::string restored() const override { return restore; }

  absl::Status Apply(const catalog::Register& command) {
    if (!command.skip_node) nodes = {command.node};
    for (const catalog::Service& row : command.services)
      services[absl::AsciiStrToLower(row.id)] = row;
    for (const catalog::Check& row : command.checks) {
      if (!row.service_id.empty() && !services.contains(absl::AsciiStrToLower(row.service_id)))
        return absl::FailedPreconditionError("Unknown service ID");
      catalog::Check& stored = checks[row.id] = row;
      if (!row.service_id.empty())
        stored.service_tags = services[absl::AsciiStrToLower(row.service_id)].tags;
    }
    return absl::OkStatus();
  }
  absl::Status Apply(const catalog::Deregister& command) {
    checks.erase(command.check);
    if (!command.service.empty()) RemoveService(absl::AsciiStrToLower(command.service));
    return absl::OkStatus();
  }
  void RemoveService(const std::string& key) {
    services.erase(key);
    std::erase_if(checks, [&](const auto& each) {
      return absl::AsciiStrToLower(each.second.service_id) == key;
    });
  }
  // The index of serfHealth changes whenever the node is marked failed or alive.
  void SetPresence(uint64_t index) {
    checks["serfHealth"] = {
        .node = kNode, .id = "serfHealth", .status = "passing", .modify_index = index};
  }

  // Sees each call first, a read without a command. An error fails the call.
  std::function<absl::Status(const catalog::Register*, const catalog::Deregister*, const Token&)>
      before = [](auto*, auto*, const Token&) { return absl::OkStatus(); };
  std::vector<catalog::Node> nodes = {{.name = kNode, .address = "192.0.2.1"}};
  std::map<std::string, catalog::Service> services;  // by ID in lower case
  std::map<std::string, catalog::Check> checks;
  std::string restore;
};

}  // namespace konsul::sim::agent_trials

#endif  // KONSUL_SIM_TRIALS_AGENT_SUPPORT_H_
