#include "sim/cluster/provisioner.h"

#include <utility>

#include "core/base/check.h"

namespace konsul::cluster {

std::vector<workloads::Machine> ClusterProvisioner::Machines() const {
  using State = workloads::Machine::State;
  std::vector<workloads::Machine> machines;
  for (const auto& server : cluster_.servers(0)) {
    machines.push_back({server->name(), server->http(), server->rpc(),
                        !server->deployed() ? State::kSpare
                        : server->broken()  ? State::kBroken
                                            : State::kDeployed,
                        server->observer().id(), server->rollbacks()});
  }
  return machines;
}

void ClusterProvisioner::Later(const std::string& machine, const std::string& text,
                               std::function<void(ServerHost&)> work) {
  Note(machine, text);
  ServerHost* server = cluster_.ServerOf(machine);
  KONSUL_CHECK(server != nullptr, "there is no machine ", machine);
  world_.At(world_.now(), [server, work = std::move(work)] { work(*server); });
}

void ClusterProvisioner::Deploy(const std::string& machine) {
  Later(machine, "deploy", [this](ServerHost& server) { cluster_.Deploy(server); });
}

void ClusterProvisioner::Retire(const std::string& machine) {
  Later(machine, "wipe", [this](ServerHost& server) { cluster_.Retire(server); });
}

void ClusterProvisioner::Restart(const std::string& machine) {
  Later(machine, "start again", [](ServerHost& server) {
    server.Stop(false);
    server.Start();
  });
}

void ClusterProvisioner::RestoreBackup(const std::string& machine) {
  Later(machine, "restore the first backup",
        [](ServerHost& server) { (void)server.RestoreBackup(); });
}

void ClusterProvisioner::Note(const std::string& machine, const std::string& text) {
  chaos::Injection done;
  done.kind = chaos::Injection::Kind::kOperator;
  done.fault = "operator";
  done.targets = {machine};
  done.why = text;
  record_(std::move(done));
}

}  // namespace konsul::cluster
