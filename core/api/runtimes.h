// Owns the runtimes of one Node (runtime.h), and calls their hooks: Reload and Start in the order
// in which they were added; Drain, Stop and the destructors in reverse.
//
// Owned by the composition root. Destroy it before the node, and after the group that was passed to
// Start has ended. Each function suspends as its hook does, and the destructor as Stop does.
#ifndef KONSUL_CORE_API_RUNTIMES_H_
#define KONSUL_CORE_API_RUNTIMES_H_

#include <memory>
#include <type_traits>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "core/api/feature.h"
#include "core/api/node.h"
#include "core/api/runtime.h"
#include "core/base/check.h"
#include "core/base/time.h"
#include "core/fiber/scheduler.h"
#include "core/state/watch_index.h"

namespace konsul::api {

class Runtimes {
 public:
  explicit Runtimes(Node& node, RuntimeSettings settings = {})
      : node_(node), settings_(std::move(settings)) {}
  ~Runtimes();
  Runtimes(const Runtimes&) = delete;
  Runtimes& operator=(const Runtimes&) = delete;

  Node& node() const { return node_; }
  state::WatchIndex& watches() const { return node_.blocking.watches(); }
  // As at the node's start.
  const RuntimeSettings& settings() const { return settings_; }

  // Adds the runtimes that a feature declares for the role of the node.
  void Create(const RuntimeDeclaration& declaration);
  // Constructs T(node, arguments...) for Node::Get<T>. A node has at most one of each type.
  template <typename T, typename... Arguments>
  T& Add(Arguments&&... arguments) {
    static_assert(std::is_base_of_v<Runtime, T>);
    KONSUL_CHECK(!started_ && !stopped_, "a runtime is added too late");
    KONSUL_CHECK(node_.runtimes.Find<T>() == nullptr, "the node already has this runtime");
    auto runtime = std::make_unique<T>(node_, std::forward<Arguments>(arguments)...);
    T& added = *runtime;
    node_.runtimes.At<T>() = &added;
    node_.metrics.push_back(&added);
    entries_.push_back({std::move(runtime), [](Node& node) { node.runtimes.At<T>() = nullptr; }});
    return added;
  }

  // Calls every runtime, and returns the first error.
  absl::Status Reload(const RuntimeSettings& settings);
  void Start(fiber::Group& fibers);
  void Drain(Instant deadline);
  // May be repeated.
  void Stop();

 private:
  struct Entry {
    std::unique_ptr<Runtime> runtime;
    void (*clear_slot)(Node&);
  };

  Node& node_;
  const RuntimeSettings settings_;
  std::vector<Entry> entries_;
  bool started_ = false, stopped_ = false;
};

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_RUNTIMES_H_
