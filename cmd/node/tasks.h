// Starts the background work that the features declare, for the root node or a namespace's.
#ifndef KONSUL_CMD_NODE_TASKS_H_
#define KONSUL_CMD_NODE_TASKS_H_

#include "core/api/feature.h"
#include "core/fiber/scheduler.h"

namespace konsul::node {

// `context` outlives the group. Never suspends.
void StartTasks(const api::TaskContext& context, fiber::Group& fibers);

}  // namespace konsul::node

#endif  // KONSUL_CMD_NODE_TASKS_H_
