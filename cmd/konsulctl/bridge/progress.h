// How far a migration has come, for `migrate status` and for the bridge's report. Pure.
#ifndef KONSUL_CMD_KONSULCTL_BRIDGE_PROGRESS_H_
#define KONSUL_CMD_KONSULCTL_BRIDGE_PROGRESS_H_

#include <boost/json/object.hpp>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "cmd/konsulctl/bridge/mirror.h"
#include "core/base/time.h"

namespace konsul::ctl::bridge {

// A node in both clusters, and what each of them lacks.
struct Comparison {
  NodeState in_consul, in_konsul;
  Plan for_consul = {}, for_konsul = {};
};

// Servers count only if they run services.
bool RunsApplications(const NodeState& node);
// The first few of them, for a message.
std::string Some(const std::set<std::string>& names);

struct Progress {
  // Replaces what is known of the node, except for `behind`.
  void Take(const std::string& name, const Comparison& both);
  // `phase` is that of the migration API.
  std::string NextStep(absl::string_view phase) const;
  boost::json::object Report(absl::string_view phase) const;  // for that API

  bool has_bridge = false;
  std::set<std::string> on_consul, on_konsul, on_both;  // machines, by their live agents
  std::set<std::string> failed;                         // or left, in Consul, and not in Konsul
  std::set<std::string> behind;                         // nodes whose mirror is not current
  std::map<std::string, std::string> conflicts;         // by node
  std::vector<std::string> problems;                    // all that the bridge cannot mirror
  std::map<std::string, size_t> instances;              // in Consul, by node
  Duration lag{};
};

}  // namespace konsul::ctl::bridge

#endif  // KONSUL_CMD_KONSULCTL_BRIDGE_PROGRESS_H_
