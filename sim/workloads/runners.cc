#include "sim/workloads/runners.h"

#include <algorithm>
#include <iterator>

#include "core/fiber/scheduler.h"

namespace konsul::workloads {

void RunTogether(const env::Env& env, const char* name, size_t count,
                 absl::FunctionRef<void(size_t)> body) {
  // Group::Join would not notice the cancellation.
  fiber::WaitList ended(env.scheduler);
  fiber::Group group(env.scheduler);
  for (size_t i = 0; i < count; ++i) {
    group.Spawn(name, [&ended, body, i] {
      body(i);
      ended.WakeAll();
    });
  }
  while (!group.empty() && ended.Wait().ok()) {
  }
}

void RunClientPrograms(const Context& context, const env::Env& env, size_t datacenter,
                       size_t machine) {
  const size_t common = datacenter == 0 ? context.client_programs.size() : 0;
  const auto& own = context.sites[datacenter].client_programs;
  RunTogether(env, "client", common + own.size(), [&](size_t i) {
    (i < common ? context.client_programs[i] : own[i - common])(env, machine);
  });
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
