// WatchIndex::Follow for an object that ends before the index does, such as one on a task's stack.
// At shutdown, the state machine can still commit after other fibers have been cancelled.
#ifndef KONSUL_CORE_STATE_FOLLOWING_H_
#define KONSUL_CORE_STATE_FOLLOWING_H_

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/state/table.h"
#include "core/state/watch_index.h"

namespace konsul::state {

// A member of the follower. Its callbacks are not called after it is destroyed. Never suspends.
class Following {
 public:
  void Add(WatchIndex& watches, Table table, std::function<void(std::vector<std::string>)> changed,
           std::function<void()> replaced) {
    const std::weak_ptr<bool> alive = alive_;
    watches.Follow(
        table,
        [alive, changed = std::move(changed)](std::vector<std::string> keys) {
          if (!alive.expired()) changed(std::move(keys));
        },
        [alive, replaced = std::move(replaced)] {
          if (!alive.expired()) replaced();
        });
  }

 private:
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>();
};

}  // namespace konsul::state

#endif  // KONSUL_CORE_STATE_FOLLOWING_H_
