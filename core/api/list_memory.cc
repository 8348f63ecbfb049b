#include "core/api/list_memory.h"

#include <utility>

#include "core/base/check.h"

namespace konsul::api {

const std::optional<std::string>* ListMemory::Find(absl::string_view name) {
  return lists_.Find(name);
}

absl::Status ListMemory::AwaitWriter(absl::string_view name) {
  absl::Status status;
  for (auto writer = writers_.find(name); status.ok() && writer != writers_.end();
       writer = writers_.find(name)) {
    status = writer->second.Wait();
  }
  return status;
}

void ListMemory::Writer::Keep(std::optional<std::string> list, absl::string_view name_space) {
  constexpr size_t kOverhead = 160;
  KONSUL_CHECK(memory_.Find(name_) == nullptr, name_, " was written twice");
  const size_t bytes = kOverhead + name_.size() + (list ? list->size() : 0);
  memory_.lists_.Put(name_, std::move(list), bytes, name_space);
}

ListMemory::Writer::Writer(ListMemory& memory, std::string name)
    : memory_(memory), name_(std::move(name)) {
  const bool alone = memory_.writers_.try_emplace(name_, memory_.scheduler_).second;
  KONSUL_CHECK(alone, "two fibers write ", name_);
}

ListMemory::Writer::~Writer() {
  const auto self = memory_.writers_.find(name_);
  self->second.WakeAll();
  memory_.writers_.erase(self);
}

}  // namespace konsul::api
