// An operator keeps changing the metadata in the configuration of a node, and reloads it.
//   reload  the node reports the new metadata at once, and after healing the catalog has it too
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "cmd/node/node.h"
#include "core/base/status.h"
#include "sim/workloads/episode.h"
#include "sim/workloads/watcher.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr char kReloadOracle[] = "reload";
constexpr Duration kCatalogBound = 30s;

class ReloadWorkload final : public Workload {
 public:
  explicit ReloadWorkload(Context& context)
      : context_(context), host_(context.AddHost("reloader")) {}

  void Configure(node::Options& options) override {
    options.reloaded = [&options] { return options; };
    nodes_.push_back(&options);
  }
  void ConfigureAgent(node::Options& options) override { Configure(options); }

  void Begin() override {
    context_.Checks(kReloadOracle);
    host_.Start([this](env::Env env) {
      while (!context_.stop && env.Sleep(300ms).ok())
        Reload(env, *nodes_[env.random.Below(nodes_.size())]).IgnoreError();
    });
  }

  void Settle() override {
    host_.Kill();
    if (context_.may_be_ruined()) return;
    // Spares do not run.
    const std::vector<Machine> servers = context_.provisioner->Machines();
    context_.WhenAllIsWell("the reloads", 10min, [&](const env::Env& env) -> absl::Status {
      for (size_t i = 0; i < nodes_.size(); ++i) {
        if (i < servers.size() && servers[i].state != Machine::State::kDeployed) continue;
        KONSUL_RETURN_IF_ERROR(UntilDone(env, [&] { return Reload(env, *nodes_[i]); }));
        KONSUL_RETURN_IF_ERROR(AwaitCatalog(env, *nodes_[i]));
      }
      return absl::OkStatus();
    });
  }

  void Summarize(Summary& out) const override { out.probes["reloads"] = done_; }

 private:
  absl::StatusOr<Json> Call(const env::Env& env, const node::Options& node, const char* method,
                            const std::string& target) const {
    http::Client client(env, node.http.front());
    const auto response = client.Do(context_.Request(method, target), env.After(5s));
    KONSUL_RETURN_IF_ERROR(Answered(target, client, response));
    return ParseJson(response->body);
  }

  absl::Status Reload(const env::Env& env, node::Options& node) {
    node.meta["generation"] = absl::StrCat(++generation_);
    KONSUL_RETURN_IF_ERROR(Call(env, node, "PUT", "/v1/agent/reload").status());
    KONSUL_ASSIGN_OR_RETURN(const Json self, Call(env, node, "GET", "/v1/agent/self"));
    ++done_;
    Expect(node, TextAt(self, "/Meta/generation"), "it reports");
    return absl::OkStatus();
  }

  absl::Status AwaitCatalog(const env::Env& env, const node::Options& node) {
    std::string seen;
    for (const Instant end = env.After(kCatalogBound);
         seen != node.meta.at("generation") && env.clock.Now() < end;) {
      KONSUL_RETURN_IF_ERROR(env.Sleep(200ms));
      const auto row = Call(env, node, "GET", "/v1/catalog/node/" + node.name);
      if (row.ok()) seen = TextAt(*row, "/Node/Meta/generation");
    }
    Expect(node, seen, "the catalog has");
    return absl::OkStatus();
  }

  void Expect(const node::Options& node, const std::string& seen, const char* where) const {
    const std::string& wanted = node.meta.at("generation");
    if (seen == wanted) return;
    context_.findings.Report(
        kReloadOracle, absl::StrCat(node.name, " has reloaded generation ", wanted, ", and ", where,
                                    " \"", seen, "\""));
  }

  Context& context_;
  sim::Host& host_;
  std::vector<node::Options*> nodes_;  // the server machines in order, then the agents
  uint64_t generation_ = 0, done_ = 0;
};

}  // namespace

WorkloadType Reloads() {
  return {.name = "reload",
          .usual = 1,
          .needs = kPrimary,
          .settings = {{"reloads", chaos::Setting::Kind::kFlag}},
          .invariants = {{kReloadOracle, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            if (context.experiment.Get("reloads") == 0) return nullptr;
            return std::make_unique<ReloadWorkload>(context);
          }};
}

}  // namespace konsul::workloads
