// Servers begin at feature level 0, and faults with `restart.version` upgrade them. Clients store
// coordinates, which need level 1: none is accepted before every server supports it, and all are
// afterwards. Beside other workloads, they begin at a level that the seed draws, and an operator
// completes the upgrade after the faults.
#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "cmd/node/node.h"
#include "core/base/status.h"
#include "net/http/client.h"
#include "sim/workloads/composition.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

class UpgradeWorkload final : public Workload, public checkers::ServerOracle {
 public:
  UpgradeWorkload(Context& context, size_t clients)
      : context_(context), host_(context.AddHost("upgrade-client")), clients_(clients) {
    context.server_oracles.push_back(this);
    const std::vector<const WorkloadType*> types = TypesOf(context.experiment);
    alone_ = types.size() == 1;
    if (alone_) return;
    uint64_t least = context.acls ? state::kLevelSecurity : 0;
    for (const WorkloadType* type : types) least = std::max(least, type->level);
    first_level_ =
        context.stage.Fork("level").Between(least, std::max(least, state::kLevelMax - 1));
  }

  void Configure(node::Options& options) override {
    options.level_max = first_level_;
    levels_.push_back(&options.level_max);
  }

  void Begin() override {
    context_.Checks("feature-level");
    context_.Checks("coordinates");
    Context::StartClients(host_, "upgrade-client", clients_, [this](const env::Env& env, size_t) {
      while (!context_.stop && env.Sleep(200ms).ok()) MoveNewNode(env).IgnoreError();
    });
  }

  void Decided(const Output& output) override {
    if (stored_ > 0 || output.status.role != raft::Role::kLeader || output.status.term < term_)
      return;
    term_ = output.status.term;
    members_ = output.raft.configuration();
  }

  void Healed(bool all) override {
    // An operator may have added an old server, which cannot join until it is upgraded.
    if (!all || (alone_ && !context_.experiment.has_operator())) return;
    const std::vector<Machine> machines = context_.provisioner->Machines();
    for (size_t i = 0; i < machines.size(); ++i) {
      if (std::exchange(*levels_[i], state::kLevelMax) == state::kLevelMax) continue;
      context_.provisioner->Restart(machines[i].name);
      context_.world().RunFor(5s);
    }
  }

  void Settle() override {
    host_.Kill();
    if (!IsUpgraded()) return;
    context_.WhenAllIsWell("storing a coordinate after the upgrade", 60s,
                           [this](const env::Env& env) -> absl::Status {
                             while (!MoveNewNode(env).ok())
                               KONSUL_RETURN_IF_ERROR(env.Sleep(200ms));
                             return absl::OkStatus();
                           });
  }

  void Summarize(Summary& out) const override { out.probes["coordinates-stored"] = stored_; }

 private:
  // An old server that was removed, or that joins too late and is refused, has no vote.
  bool IsUpgraded(bool only_voters = false) const {
    const std::vector<Machine> machines = context_.provisioner->Machines();
    for (size_t i = 0; i < machines.size(); ++i) {
      if (only_voters && !members_.IsVoter(machines[i].id)) continue;
      if (machines[i].state != Machine::State::kSpare && *levels_[i] < state::kLevelConsulParity)
        return false;
    }
    return true;
  }

  // The body of a 200 response, from the next server in turn.
  absl::StatusOr<std::string> Send(const env::Env& env, const char* method,
                                   const std::string& target, const std::string& body = "") {
    http::Client client(env, context_.servers[++requests_ % context_.servers.size()]);
    KONSUL_ASSIGN_OR_RETURN(const auto response,
                            client.Do(http::Request::Make(method, target, body), env.After(2s)));
    if (response.status != 200) return absl::UnavailableError(response.body);
    return response.body;
  }

  // Each attempt has its own node, so a write that timed out cannot disturb a later one.
  absl::Status MoveNewNode(const env::Env& env) {
    const std::string node = absl::StrCat("placed-", requests_);
    const Duration began = context_.Now();
    KONSUL_RETURN_IF_ERROR(Send(env, "PUT", "/v1/catalog/register",
                                absl::StrFormat(R"({"Node":"%s","Address":"10.9.0.1"})", node))
                               .status());
    for (const int place : {1, 2}) {
      const std::string update = absl::StrFormat(
          R"({"Node":"%s","Coord":{"Vec":[%d,0,0,0,0,0,0,0],"Error":1}})", node, place);
      KONSUL_RETURN_IF_ERROR(Send(env, "PUT", "/v1/coordinate/update", update).status());
      if (++stored_ == 1 && !IsUpgraded(true)) {
        context_.findings.Report("feature-level",
                                 "a coordinate was stored while a server was at level 0");
      }
      KONSUL_ASSIGN_OR_RETURN(const std::string read,
                              Send(env, "GET", "/v1/coordinate/node/" + node + "?consistent"));
      if (!absl::StrContains(read, absl::StrCat(R"("Vec":[)", place)) &&
          !context_.restores.Since(began)) {
        context_.findings.Report("coordinates", absl::StrCat("stored ", update, ", read ", read));
      }
    }
    return absl::OkStatus();
  }

  Context& context_;
  sim::Host& host_;
  const size_t clients_;
  bool alone_ = true;
  uint64_t first_level_ = 0;
  std::vector<uint64_t*> levels_;  // that the servers support, by machine
  Term term_;
  raft::Configuration members_;  // of the leader of `term_`
  uint64_t requests_ = 0;
  uint64_t stored_ = 0;
};

}  // namespace

WorkloadType Upgrades() {
  return {.name = "upgrade",
          .usual = 1,
          .needs = kPrimary,
          .settings = {{"upgradeClients"}},
          .invariants = {{"feature-level", true}, {"coordinates", true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            const uint64_t clients = context.experiment.Get("upgradeClients");
            if (clients == 0) return nullptr;
            return std::make_unique<UpgradeWorkload>(context, clients);
          }};
}

}  // namespace konsul::workloads
