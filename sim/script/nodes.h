// The simulated nodes, as a script sees them. sim/cluster implements this.
#ifndef KONSUL_SIM_SCRIPT_NODES_H_
#define KONSUL_SIM_SCRIPT_NODES_H_

#include <functional>
#include <string>
#include <vector>

#include "sim/script/settings.h"

namespace konsul::script {

enum class Action { kKill, kPowerOff, kStop, kStart, kIsolate, kHeal, kSkipDay };

struct Node {
  std::string name, ip, datacenter;
  bool server = false, running = false, leads = false;
  node::Options* options = nullptr;  // for its next start; outlives the script
};

// Both are callable from fibers, and never suspend.
struct Nodes {
  std::function<std::vector<Node>()> list;  // the first is a server of the first datacenter
  std::function<void(const std::string& node, Action)> act;  // takes effect right afterwards
};

}  // namespace konsul::script

#endif  // KONSUL_SIM_SCRIPT_NODES_H_
