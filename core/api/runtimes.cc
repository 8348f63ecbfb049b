#include "core/api/runtimes.h"

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace konsul::api {

size_t NewTypeSlot() {
  static constinit size_t count = 0;
  return count++;
}

Runtimes::~Runtimes() {
  Stop();
  for (; !entries_.empty(); entries_.pop_back()) {
    Entry& last = entries_.back();
    std::erase(node_.metrics, last.runtime.get());
    last.clear_slot(node_);
    last.runtime.reset();
  }
}

void Runtimes::Create(const RuntimeDeclaration& declaration) {
  const uint8_t role = node_.scope != 0       ? kInNamespaces
                       : node_.options.server ? kOnServers
                                              : kOnClientAgents;
  if ((declaration.roles & role) != 0) declaration.add(*this);
}

absl::Status Runtimes::Reload(const RuntimeSettings& settings) {
  absl::Status status;
  for (const Entry& entry : entries_) status.Update(entry.runtime->Reload(settings));
  return status;
}

void Runtimes::Start(fiber::Group& fibers) {
  KONSUL_CHECK(!started_ && !stopped_, "runtimes start once");
  started_ = true;
  for (const Entry& entry : entries_) entry.runtime->Start(fibers);
}

void Runtimes::Drain(Instant deadline) {
  for (auto it = entries_.rbegin(); it != entries_.rend(); ++it) it->runtime->Drain(deadline);
}

void Runtimes::Stop() {
  if (std::exchange(stopped_, true)) return;
  for (auto it = entries_.rbegin(); it != entries_.rend(); ++it) it->runtime->Stop();
}

}  // namespace konsul::api
