#include "cmd/node/tasks.h"

#include "core/api/supervisor.h"
#include "core/env/restarting.h"
#include "core/features/features.h"

namespace konsul::node {

void StartTasks(const api::TaskContext& context, fiber::Group& fibers) {
  api::Node& node = context.node;
  features::All::ForEach([&](auto feature) {
    for (const api::LeaderTask& task : feature.kLeaderTasks)
      node.root.Get<api::Supervisor>().Supervise(node, task, feature.kOptional, fibers);
    for (const api::Task& task : feature.kTasks) {
      if (node.scope != 0 && !task.scoped) continue;
      fibers.Spawn(task.name, [&context, &task] {
        env::RunRestarting(context.node.env, task.name, [&] { task.run(context); });
      });
    }
  });
}

}  // namespace konsul::node
