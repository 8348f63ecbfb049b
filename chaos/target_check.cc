#include "chaos/target_check.h"

#include <algorithm>
#include <string>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace konsul::chaos {
namespace {

bool CanHave(const Labels& node, const std::string& key, const std::string& text) {
  if (key == "raft") {
    return node.at("component") == "server" && (text == "leader" || text == "follower");
  }
  const auto it = node.find(key);
  return it != node.end() && it->second == text;
}

}  // namespace

void CheckTargets(MapIo& map, const Fault& fault, const Experiment& experiment) {
  const std::vector<Labels> nodes = experiment.StaticLabels();
  const auto check = [&](const auto& possible, const std::string& what) {
    if (std::any_of(nodes.begin(), nodes.end(), possible)) return;
    map.Problem("", absl::StrCat("fault \"", fault.name, "\": ", what));
  };
  const auto check_node = [&](const std::string& name) {
    check([&](const Labels& node) { return node.at("node") == name; },
          absl::StrCat("the topology has no node \"", name, "\""));
  };
  const auto check_set = [&](const TargetSet& set) {
    check([&](const Labels& node) { return set.group.empty() || node.contains(set.group); },
          absl::StrCat("no node of the topology has the label ", set.group));
    for (const std::string& name : set.nodes) check_node(name);
    check(
        [&](const Labels& node) {
          return std::all_of(set.labels.begin(), set.labels.end(), [&](const auto& wanted) {
            return CanHave(node, wanted.first, wanted.second);
          });
        },
        absl::StrCat("no node of the topology can match {",
                     absl::StrJoin(set.labels, ", ", absl::PairFormatter(": ")), "}"));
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
