#include "sim/workloads/runners.h"

#include <algorithm>
#include <iterator>

#include "core/fiber/scheduler.h"

namespace konsul::workloads {

void RunClientPrograms(const Context& context, const env::Env& env, size_t datacenter,
                       size_t machine) {
  fiber::Group group(env.scheduler);
  const auto spawn = [&](const auto& programs) {
    for (const auto& program : programs) {
      group.Spawn("client", [&program, env, machine] { program(env, machine); });
    }
  };
  if (datacenter == 0) spawn(context.client_programs);
  spawn(context.sites[datacenter].client_programs);
  group.Join();
}

std::vector<Machine> ServerMachines(const Context& context) {
  if (context.provisioner != nullptr) return context.provisioner->Machines();
  std::vector<Machine> machines;
  for (const Site::Node& server : context.sites[0].servers) {
    machines.push_back(
        {.name = server.name, .http = server.http, .state = Machine::State::kDeployed});
  }
  return machines;
}

checkers::History AllOperations(const Context& context) {
  std::vector<checkers::Operation> operations;
  std::ranges::merge(context.history.operations(), context.replicated.operations(),
                     std::back_inserter(operations), {}, &checkers::Operation::invoked,
                     &checkers::Operation::invoked);
  checkers::History history;
  for (checkers::Operation& op : operations) history.Invoke(std::move(op));
  return history;
}

}  // namespace konsul::workloads
