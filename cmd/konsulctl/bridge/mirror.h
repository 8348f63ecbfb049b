// Decides how one cluster mirrors a node of the other one (docs/internals/migration.md). Pure.
//
// Each mirrored node, service and check has a mark. Only what has no mark is mirrored, so there are
// no loops, and only what has one is changed or removed.
#ifndef KONSUL_CMD_KONSULCTL_BRIDGE_MIRROR_H_
#define KONSUL_CMD_KONSULCTL_BRIDGE_MIRROR_H_

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/record/json_view.h"

namespace konsul::ctl::bridge {

inline constexpr char kOwner[] = "bridge";  // as a sync (sync/loop.h)

enum class Membership : uint8_t { kNone, kAlive, kLeaving, kLeft, kOther };  // of a gossip pool

// A node as one cluster has it, with the members of the API's responses.
struct NodeState {
  using Items = std::map<std::string, boost::json::value>;  // by ID

  bool exists() const { return node.is_object(); }
  bool HasAgent() const;
  bool HasLiveAgent() const;
  bool IsFromAgent() const;  // an agent has written its metadata
  bool IsServer() const;
  bool IsOwn() const;           // it is more than a mirror
  bool HasOwnServices() const;  // that can be mirrored
  std::string name() const { return record::JsonView(node)["Node"].Text(); }

  boost::json::value node = nullptr;
  Items services = {}, checks = {};
  // It counts only if the node has no `serfHealth`, which Consul can be a minute late with.
  Membership membership = Membership::kNone;
};

// Whether this node, service or check was written by a bridge.
bool IsMirrored(record::JsonView item);

enum class Origin : uint8_t { kConsul, kKonsul };
absl::string_view NameOf(Origin origin);

// One PUT request.
struct Write {
  std::string action;   // "create", "update" or "delete"
  std::string subject;  // "service web-1"
  std::string path;
  boost::json::value body;
};

struct Plan {
  bool is_empty() const { return writes.empty() && !evicts_agent; }

  // In an order in which no instance ever looks healthier than it is.
  std::vector<Write> writes = {};
  bool creates_node = false;  // with the first write
  size_t node_writes = 0;     // the first writes, on which all others depend
  bool deletes_node = false;  // with the last write
  // The machine has moved without leaving, so its failed agent must be removed first.
  bool evicts_agent = false;
  std::vector<std::string> conflicts = {};  // sentences that say what to do
};

// What makes `copy` a mirror of `original`, which is in the cluster `origin`.
Plan PlanMirror(Origin origin, const NodeState& original, const NodeState& copy);
// For five minutes after it has evicted an agent, Consul's leader is up to a minute late with the
// check of one that returns, so that no session can be created there. This adds that check.
void PlanAgentCheck(const NodeState& in_consul, Plan& plan);

}  // namespace konsul::ctl::bridge

#endif  // KONSUL_CMD_KONSULCTL_BRIDGE_MIRROR_H_
