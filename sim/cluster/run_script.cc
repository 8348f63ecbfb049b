// The experiment's script (docs/reference/script.md). It runs after all workloads have read their
// final state, so that it disturbs none of them.
#include "sim/cluster/run.h"
#include "sim/script/connection.h"
#include "sim/script/interpreter.h"
#include "sim/script/mock.h"
#include "sim/workloads/federation_client.h"
#include "sim/workloads/token_admin.h"

namespace konsul::cluster {
namespace {

constexpr Duration kScriptLimit = 24h;

void Act(sim::World& world, Cluster& cluster, Injector& injector, const std::string& name,
         script::Action action) {
  using script::Action;
  using Kind = chaos::Injection::Kind;
  if (action == Action::kKill) return injector.Stop(name, Kind::kKill);
  if (action == Action::kPowerOff) return injector.Stop(name, Kind::kPowerLoss);
  if (action == Action::kStart) return injector.Start(name);
  if (action == Action::kStop) return injector.Terminate(name, kScriptLimit, Kind::kKill);
  if (action == Action::kSkipDay) return cluster.HostOf(name).clock().SkipCalendar(24h);
  const sim::HostId own = cluster.HostOf(name).id();
  const auto change = action == Action::kIsolate ? &sim::Network::CutBoth : &sim::Network::HealBoth;
  for (const script::Node& each : cluster.Nodes()) {
    if (each.name != name) (world.network().*change)(own, cluster.HostOf(each.name).id());
  }
}

}  // namespace

struct Run::Script {
  script::Steps steps;
  script::Mock mock;
  script::Nodes nodes;
};

void Run::PrepareScript() {
  if (!experiment_.script) return;
  context_.in_use.emplace_back("script");
  context_.skipped["resources"] = "a script may leave watches and connections behind";
  const auto act = [this](const std::string& name, script::Action action) {
    world_.At(world_.now(), [=, this] { Act(world_, cluster_, injector_, name, action); });
  };
  script_.reset(new Script{script::Parse(*experiment_.script).value(),
                           script::Mock(context_.auditor->ip()),
                           {[this] { return cluster_.Nodes(); }, act}});
  script::Mock* const mock = &script_->mock;
  for (const script::Node& node : cluster_.Nodes()) {
    node::Options& options = *node.options;
    options.dns_addresses = {{node.ip, script::kDnsPort}};
    options.mesh.grpc = {{node.ip, script::kGrpcPort}};
    options.names = options.mesh.names = mock;
    options.tls = options.mesh.tls = mock;
    options.watch_programs = mock;
    options.identity_helper = mock;
    options.sample_memory = [] { return uint64_t{1} << 20; };
    if (!options.acl.enabled) {
      options.acl.default_deny = true;
      options.acl.initial_management = options.tokens.agent = options.tokens.replication =
          workloads::kManagementSecret;
    }
    if (cluster_.datacenters() > 1 && options.wan.port < 0)
      workloads::ConfigureFederation(context_, options, node.server);
  }
  const absl::Status status =
      script::Prepare(script_->steps, script_->nodes, *mock, workloads::kManagementSecret);
  if (!status.ok()) findings_.Report("script", std::string(status.message()));
  for (const script::Node& node : cluster_.Nodes())
    node.options->acl.default_deny &= node.options->acl.enabled;
}

void Run::RunScript() {
  context_.Phase("the script runs");
  context_.Checks("script");
  context_.WhenAllIsWell("the script's steps", kScriptLimit, [this](const env::Env& env) {
    const script::Outcome outcome = script::Run(env, script_->steps, script_->nodes, script_->mock,
                                                workloads::kManagementSecret);
    for (const std::string& each : outcome.failures) findings_.Report("script", each);
    probes_["script-expectations"] = outcome.checked;
    return absl::OkStatus();
  });
}

}  // namespace konsul::cluster
