#include "chaos/target_check.h"

#include <algorithm>
#include <string>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "chaos/inventory.h"
#include "chaos/plan.h"

namespace konsul::chaos {
namespace {

// The word of a fault that only servers and client agents can have; null for other faults.
const char* NeedsKonsul(const FaultBody& body) {
  const auto* process = std::get_if<ProcessChaos>(&body);
  if (process != nullptr && process->action == ProcessChaos::Action::kClone) return "clone";
  const auto* pod = std::get_if<PodChaos>(&body);
  return pod != nullptr && pod->rollback > Duration::zero() ? "restart.rollback" : nullptr;
}

bool CanHave(const Labels& node, const std::string& key, const std::string& text) {
  if (key == "raft") {
    return node.at("component") == "server" && (text == "leader" || text == "follower");
  }
  const auto it = node.find(key);
  return it != node.end() && it->second == text;
}

}  // namespace

void CheckFault(MapIo& map, const Fault& fault, const Experiment& experiment) {
  const SimMapping simulated = MapToSimulator(fault);
  if (!simulated.supported && experiment.execution.worlds != Worlds::kReal) {
    map.Problem("", absl::StrCat(simulated.what, ": ", simulated.how));
  }
  const Labels& protect = experiment.blast_radius.protect;
  const std::vector<Labels> nodes = experiment.StaticLabels();
  const auto check = [&](const auto& possible, const std::string& what) {
    const bool found = std::any_of(nodes.begin(), nodes.end(), possible);
    if (!found) map.Problem("", absl::StrCat("fault \"", fault.name, "\": ", what));
    return found;
  };
  const auto check_node = [&](const std::string& name) {
    check([&](const Labels& node) { return node.at("node") == name; },
          absl::StrCat("the topology has no node \"", name, "\""));
  };
  const auto check_set = [&](const TargetSet& set) {
    check([&](const Labels& node) { return set.group.empty() || node.contains(set.group); },
          absl::StrCat("no node of the topology has the label ", set.group));
    for (const std::string& name : set.nodes) check_node(name);
    const auto matches = [&](const Labels& node) {
      return std::all_of(set.labels.begin(), set.labels.end(), [&](const auto& wanted) {
        return CanHave(node, wanted.first, wanted.second);
      });
    };
    const std::string labels = absl::StrJoin(set.labels, ", ", absl::PairFormatter(": "));
    if (!check(matches, absl::StrCat("no node of the topology can match {", labels, "}"))) return;
    const auto selects = [&](const Labels& node) {
      const bool named = set.nodes.empty() || std::ranges::count(set.nodes, node.at("node")) > 0;
      return named && matches(node);
    };
    if (const char* word = NeedsKonsul(fault.body); word != nullptr && map.sound()) {
      check([&](const Labels& node) { return selects(node) && RunsKonsul(node); },
            absl::StrCat(word, " needs a selector that matches a server or an agent"));
    }
    if (protect.empty() || !map.sound()) return;
    check([&](const Labels& node) { return selects(node) && !Protects(protect, node); },
          "safety.blastRadius.protect covers every node that it selects");
  };
  std::visit([&](const auto& body) { check_set(body.targets); }, fault.body);
  const auto* network = std::get_if<NetworkChaos>(&fault.body);
  if (network == nullptr) return;
  if (network->others.has_value()) check_set(*network->others);
  for (const Link& link : network->links) {
    check_node(link.from);
    check_node(link.to);
  }
}

}  // namespace konsul::chaos
