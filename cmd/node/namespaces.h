// Keeps an api::Node, with its runtimes and leader tasks, for each namespace in a server's tables.
//
// Owned by the composition root. It outlives all requests, and its destructor suspends.
#ifndef KONSUL_CMD_NODE_NAMESPACES_H_
#define KONSUL_CMD_NODE_NAMESPACES_H_

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/api/feature.h"
#include "core/api/namespaces.h"
#include "core/api/runtime.h"
#include "core/fiber/scheduler.h"
#include "core/state/scopes.h"

namespace konsul::node {

class Namespaces final : public api::Namespaces {
 public:
  // Enters itself in the root node. All arguments outlive it.
  Namespaces(const api::TaskContext& root, const api::RuntimeSettings& settings,
             state::Scopes& scopes);
  ~Namespaces() override;

  // Once the root node is complete, and before the state machine runs. The tasks of all namespaces
  // end with `fibers`.
  void Start(fiber::Group& fibers);

  std::shared_ptr<api::Node> Find(absl::string_view name) const override;
  std::vector<std::string> Names() const override;

 private:
  struct Space;

  // Opens or closes the namespace, as the tables say. Never suspends.
  void Update(const std::string& name);
  void UpdateAll();
  // Destroys closed namespaces once no request uses them, until the fiber is cancelled.
  void Collect();

  const api::TaskContext& root_;
  const api::RuntimeSettings& settings_;
  state::Scopes& scopes_;
  std::map<std::string, std::shared_ptr<Space>, std::less<>> open_;
  std::vector<std::shared_ptr<Space>> closed_;
  fiber::WaitList closing_;
  std::optional<state::WatchIndex::Following> following_;  // from Start until Collect ends
};

}  // namespace konsul::node

#endif  // KONSUL_CMD_NODE_NAMESPACES_H_
