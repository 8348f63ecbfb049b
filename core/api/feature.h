// The descriptor by which a feature registers itself (docs/development/add-a-feature.md).
// Descriptors are compile-time data; core/features/registry/registry.h lists them.
#ifndef KONSUL_CORE_API_FEATURE_H_
#define KONSUL_CORE_API_FEATURE_H_

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/api/leader_task.h"
#include "core/state/effects.h"

namespace konsul::raft {

struct Options;
}
namespace konsul::server {

class Server;
}

namespace konsul::api {

// All of it outlives the task.
struct TaskContext {
  Node& node;
  server::Server& server;
  state::WatchIndex& watches;
  const raft::Options& raft;
  Duration reconnect_timeout;
};

// Work that has a fiber on every server, so that it can follow the state before an election. It
// logs its errors and returns when cancelled. Prefer a LeaderTask.
struct Task {
  absl::string_view name;
  void (*run)(const TaskContext&);
  bool scoped = false;  // it also runs for each other namespace, with its node and watches
};

// Filled by the optional restore hook `void OnRestore(const Record&, Restored&)` in a record's
// namespace. The hook must not suspend.
struct Restored {
  using RowId = std::pair<state::Table, std::string>;
  std::map<RowId, std::string> derived;  // index rows, in tables after the record's
  // Sessions, or rows of later tables, without which the snapshot is rejected.
  std::vector<RowId> needed;
};

class Runtimes;

// The roles of a Node. kOnServers is the root node, which serves the default namespace, and
// kInNamespaces the node of each other one.
inline constexpr uint8_t kOnServers = 1, kOnClientAgents = 2, kInNamespaces = 4;

// A feature's state in memory (runtime.h). `add` is called for each node with one of the roles, and
// calls Runtimes::Add for each object that the settings enable. It must not suspend.
struct RuntimeDeclaration {
  uint8_t roles = 0;
  void (*add)(Runtimes&) = nullptr;
};

// A feature derives from this and redeclares the members that it has.
struct Feature {
  using Commands = std::tuple<>;  // each with kCommand, Fields() and a function Apply
  using Records = std::tuple<>;   // each with the kTable that stores it
  static constexpr std::array<Endpoints (*)(), 0> kEndpoints = {};
  static constexpr std::array<const state::Trigger*, 0> kTriggers = {};
  static constexpr std::array<Task, 0> kTasks = {};
  static constexpr std::array<LeaderTask, 0> kLeaderTasks = {};
  // Its name in `disable_features` (optional.h); empty if it cannot be disabled.
  static constexpr absl::string_view kOptional = {};
  static constexpr RuntimeDeclaration kRuntime = {};
  static constexpr Tenancy kTenancy = Tenancy::kGlobal;  // of its endpoints
};

// As std::tuple_cat, which would instantiate every tuple and take a second in each file.
template <typename Tuple, typename... More>
struct Joined {
  using Type = Tuple;
};
template <typename... First, typename... Second, typename... More>
struct Joined<std::tuple<First...>, std::tuple<Second...>, More...>
    : Joined<std::tuple<First..., Second...>, More...> {};

template <typename... Features>
struct FeatureList {
  template <typename... More>
  using With = FeatureList<Features..., More...>;
  using Commands = typename Joined<typename Features::Commands...>::Type;
  using Records = typename Joined<typename Features::Records...>::Type;
  static void ForEach(auto visit) { (visit(Features()), ...); }
};

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_FEATURE_H_
