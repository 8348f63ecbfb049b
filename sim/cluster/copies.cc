#include "sim/cluster/copies.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_cat.h"
#include "cmd/node/agent.h"
#include "cmd/node/signal.h"
#include "core/base/check.h"
#include "core/secure/runtime.h"
#include "sim/programs.h"

namespace konsul::cluster {
namespace {

// The options of a node as they are on another machine.
node::Options MovedTo(const sim::Host& host, node::Options options) {
  options.server_address.host = host.ip();
  for (auto* ports : {&options.http, &options.https, &options.dns_addresses, &options.mesh.grpc}) {
    for (env::Endpoint& port : *ports) port.host = host.ip();
  }
  if (options.wan.gateway.has_value()) options.wan.gateway->host = host.ip();
  if (!options.tables_path.empty()) options.tables_path += ".copy";
  options.boot_id = ToHex(host.boot_id());
  // These belong to the original's machine.
  options.observer = nullptr;
  options.meter = nullptr;
  options.on_serving = nullptr;
  options.reloaded = nullptr;
  // The original's function would install the copy's credentials in the original.
  if (const auto* original = options.settings.Find<secure::Settings>()) {
    secure::Settings settings = *original;
    settings.install = [](const auto&) { return absl::OkStatus(); };
    options.settings.Set(std::move(settings));
  }
  return options;
}

}  // namespace

Copies::Copy& Copies::MachineFor(const sim::Host& original) {
  if (const auto it = copies_.find(original.name()); it != copies_.end()) return it->second;
  const std::string name = absl::StrCat(original.name(), "-copy");
  sim::Host& host = world_.AddHost(workloads::AddressOfCopy(original.ip()), {.name = name});
  world_.network().ShareLinks(host.id(), original.id());
  on_host_(host);
  return copies_.try_emplace(original.name(), host, name).first->second;
}

void Copies::Start(const std::string& name) {
  const std::vector<script::Node> nodes = cluster_.Nodes();
  const auto node = std::ranges::find(nodes, name, &script::Node::name);
  KONSUL_CHECK(node != nodes.end(), name, " is no server or agent");
  sim::Host& original = cluster_.HostOf(name);
  Copy& copy = MachineFor(original);
  copy.host.disk().Restore(original.disk().TakeImage());
  sim::SimClock& clock = copy.host.clock();
  clock.StepWall(Duration(original.clock().WallNow().ns - clock.WallNow().ns));
  copy.options = MovedTo(copy.host, *node->options);
  copy.options.mesh.pki = &copy.pki;
  if (const auto* tls = dynamic_cast<const sim::Tls*>(copy.options.node_tls))
    copy.options.node_tls = &copy.tls.emplace(*tls);
  if (node->server) {
    copy.options.observer =
        &copy.observer.emplace(oracles_[workloads::DatacenterOf(original)], copy.host.ip());
  }
  copy.host.Start([&copy](env::Env env) {
    node::Stop stop(env.scheduler);
    copy.options.stop = &stop;
    sim::Programs programs(env.clock, env.scheduler);
    copy.options.programs = &programs;
    const absl::Status end = copy.observer.has_value() ? node::Run(env, copy.options)
                                                       : node::RunAgent(env, copy.options);
    if (!end.ok()) env.logger.Warn("simulator", absl::StrCat("the copy exits: ", end.ToString()));
  });
}

void Copies::Destroy(const std::string& name) {
  Copy& copy = copies_.at(name);
  if (copy.observer.has_value()) copy.observer->Mute(true);
  copy.host.PowerLoss();
}

void Copies::DestroyAll() {
  for (const auto& [name, copy] : copies_) Destroy(name);
}

}  // namespace konsul::cluster
