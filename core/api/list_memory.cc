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

void ListMemory::Keep(const std::string& name, std::optional<std::string> list) {
  constexpr size_t kOverhead = 160;
  KONSUL_CHECK(lists_.Find(name) == nullptr, name, " was written twice");
  const size_t bytes = kOverhead + name.size() + (list ? list->size() : 0);
  lists_.Put(name, std::move(list), bytes);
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
