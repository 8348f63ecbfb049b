// Each node disables some of the optional features that the run's other workloads do not use. A
// client uses those features through all nodes, so that disabled replicas apply their commands.
//   disabled-features  a node refuses what it has disabled, and nobody refuses what nobody has.
//                      After healing, each server refuses exactly what it or its leader has
//                      disabled
#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "cmd/node/node.h"
#include "core/base/status.h"
#include "core/features/optional.h"
#include "net/http/client.h"
#include "sim/workloads/composition.h"
#include "sim/workloads/context.h"
#include "sim/workloads/episode.h"
#include "sim/workloads/watcher.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr char kFeatureOracle[] = "disabled-features";
constexpr int kDisabledStatus = 501;

struct FeatureProbe {
  const char *feature, *method, *target, *body;
  std::vector<std::string> users;  // the workloads that need the feature
};

const std::vector<FeatureProbe>& FeatureProbes() {
  static const auto* const all = new std::vector<FeatureProbe>{
      {"alerts",
       "PUT",
       "/v1/alert/rule/switched",
       R"({"Type":"flapping","Service":"switched"})",
       {"alert", "anomaly", "incident", "remediation"}},
      {"anomalies", "GET", "/v1/anomalies", "", {"anomaly", "remediation"}},
      {"edge", "PUT", "/v1/edge/type/switched", "{}", {"edge"}},
      {"eureka", "GET", "/eureka/apps/switched", "", {"view-model"}},
      {"graphql", "POST", "/graphql", R"({"query":"{__typename}"})", {"view-model"}},
      {"metering", "GET", "/v1/usage/idle", "", {"metering", "object-model"}},
      {"portal", "GET", "/v1/portal/service/switched", "", {"portal-model"}},
      {"remediation", "GET", "/v1/remediation/policies", "", {"remediation"}},
      {"timeline", "GET", "/v1/timeline/switched", "", {"incident", "remediation"}}};
  return *all;
}

class FeatureWorkload final : public Workload {
 public:
  explicit FeatureWorkload(Context& context)
      : context_(context),
        host_(context.AddHost("switcher")),
        random_(context.stage.Fork("features")) {
    KONSUL_CHECK(FeatureProbes().size() == features::OptionalNames().size(), "a probe is missing");
    const std::vector<std::string> running = FeaturesOf(context.experiment);
    for (const FeatureProbe& probe : FeatureProbes()) {
      if (std::ranges::find_first_of(probe.users, running) == probe.users.end())
        probes_.push_back(&probe);
    }
  }

  void Configure(node::Options& options) override {
    Disable(options, 2);
    ++servers_;
  }
  void ConfigureAgent(node::Options& options) override { Disable(options, 4); }

  void Begin() override {
    context_.Checks(kFeatureOracle);
    host_.Start([this](env::Env env) {
      while (!probes_.empty() && !context_.stop && env.Sleep(100ms).ok()) {
        const node::Options& node = *nodes_[env.random.Below(nodes_.size())];
        const FeatureProbe& probe = *probes_[env.random.Below(probes_.size())];
        const absl::StatusOr<bool> refused = IsRefused(env, node, probe);
        if (!refused.ok()) continue;
        const bool contradicts =
            *refused ? !anywhere_.contains(probe.feature) : Disables(node, probe);
        if (contradicts) Report(node, probe, *refused);
      }
    });
  }

  void Settle() override {
    host_.Kill();
    if (context_.may_be_ruined()) return;
    const std::vector<Machine> machines = context_.provisioner->Machines();
    context_.WhenAllIsWell(
        "the disabled features", 10min, [&](const env::Env& env) -> absl::Status {
          for (size_t i = 0; i < servers_; ++i) {
            if (machines[i].state != Machine::State::kDeployed) continue;
            for (const FeatureProbe* probe : probes_)
              KONSUL_RETURN_IF_ERROR(
                  UntilDone(env, [&] { return Compare(env, *nodes_[i], *probe); }));
          }
          return absl::OkStatus();
        });
  }

  void Summarize(Summary& out) const override { out.probes["disabled_refusals"] = refusals_; }

 private:
  void Disable(node::Options& options, uint64_t one_in) {
    for (const FeatureProbe* probe : probes_) {
      if (!random_.Chance(1, one_in)) continue;
      options.disabled_features.emplace_back(probe->feature);
      anywhere_.insert(probe->feature);
    }
    nodes_.push_back(&options);
  }

  static bool Disables(const node::Options& node, const FeatureProbe& probe) {
    return std::ranges::count(node.disabled_features, probe.feature) > 0;
  }

  absl::StatusOr<http::Response> Send(const env::Env& env, const node::Options& node,
                                      http::Request request) const {
    return http::Client(env, node.http.front()).Do(request, env.After(5s));
  }

  // Unavailable if the response says nothing about the feature.
  absl::StatusOr<bool> IsRefused(const env::Env& env, const node::Options& node,
                                 const FeatureProbe& probe) {
    http::Request request = context_.Request(probe.method, probe.target);
    request.body = probe.body;
    if (!request.body.empty()) request.headers.Set("Content-Type", "application/json");
    KONSUL_ASSIGN_OR_RETURN(const http::Response response, Send(env, node, std::move(request)));
    const bool refused = response.status == kDisabledStatus;
    refusals_ += refused ? 1 : 0;
    if (!refused && response.status >= 500) return absl::UnavailableError(response.body);
    return refused;
  }

  // As `node` knows it, with the term.
  absl::StatusOr<std::pair<const node::Options*, std::string>> LeaderOf(const env::Env& env,
                                                                        const node::Options& node) {
    KONSUL_ASSIGN_OR_RETURN(const http::Response response,
                            Send(env, node, context_.Request("GET", "/v1/agent/self")));
    const Json self = ParseJson(response.body);
    const auto address = env::Endpoint::Parse(TextAt(self, "/Stats/consul/leader_addr"));
    for (size_t i = 0; address.ok() && i < servers_; ++i) {
      if (nodes_[i]->http.front().host == address->host)
        return std::pair(nodes_[i], TextAt(self, "/Stats/raft/term"));
    }
    return absl::UnavailableError("no leader");
  }

  absl::Status Compare(const env::Env& env, const node::Options& node, const FeatureProbe& probe) {
    KONSUL_ASSIGN_OR_RETURN(const auto before, LeaderOf(env, node));
    KONSUL_ASSIGN_OR_RETURN(const bool refused, IsRefused(env, node, probe));
    KONSUL_ASSIGN_OR_RETURN(const auto after, LeaderOf(env, node));
    if (before != after) return absl::UnavailableError("the leader has changed");
    if (refused != (Disables(node, probe) || Disables(*after.first, probe)))
      Report(node, probe, refused);
    return absl::OkStatus();
  }

  void Report(const node::Options& node, const FeatureProbe& probe, bool refused) const {
    context_.findings.Report(
        kFeatureOracle,
        absl::StrCat(node.name, refused ? " refuses the enabled" : " serves the disabled",
                     " feature ", probe.feature));
  }

  Context& context_;
  sim::Host& host_;
  env::Random random_;
  std::vector<const FeatureProbe*> probes_;
  std::vector<const node::Options*> nodes_;  // the server machines in order, then the agents
  std::set<std::string> anywhere_;           // the features that some node has disabled
  size_t servers_ = 0;
  uint64_t refusals_ = 0;
};

}  // namespace

WorkloadType DisabledFeatures() {
  return {.name = kFeatureOracle,
          .usual = 1,
          .needs = kPrimary,
          .settings = {{"disabledFeatures", chaos::Setting::Kind::kFlag}},
          .invariants = {{kFeatureOracle, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            if (context.experiment.Get("disabledFeatures") == 0) return nullptr;
            return std::make_unique<FeatureWorkload>(context);
          }};
}

}  // namespace konsul::workloads
