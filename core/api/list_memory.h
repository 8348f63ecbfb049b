// Lists that were written and are still right. What thousands ask for again and again, or wait for
// together, is read from the tables once after each change.
#ifndef KONSUL_CORE_API_LIST_MEMORY_H_
#define KONSUL_CORE_API_LIST_MEMORY_H_

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/base/lru.h"
#include "core/fiber/scheduler.h"

namespace konsul::api {

// The name of a list says all that it depends on: what was asked, and the index of the query. Owned
// by the composition root; outlives all requests. Fibers of one scheduler.
class ListMemory {
 public:
  static constexpr size_t kListBytesMax = 256 << 10;  // longer ones are written for each who asks
  static constexpr size_t kBytesMax = 32 << 20;       // of all: those go that are used least

  explicit ListMemory(fiber::Scheduler& scheduler) : scheduler_(scheduler) {}
  ListMemory(const ListMemory&) = delete;
  ListMemory& operator=(const ListMemory&) = delete;

  // Null when nobody has written it; nothing: it is too long to be kept. Valid until the next
  // suspension.
  const std::optional<std::string>* Find(absl::string_view name);

  // Somebody writes the list now, and others better wait for him than do the same.
  bool IsBeingWritten(absl::string_view name) const { return writers_.count(name) > 0; }
  // Suspends until he has ended, well or not. Cancelled.
  absl::Status AwaitWriter(absl::string_view name);

  // Who writes a list, while this lives; there is no other then.
  class Writer {
   public:
    Writer(ListMemory& memory, std::string name);
    ~Writer();
    Writer(const Writer&) = delete;
    Writer& operator=(const Writer&) = delete;
    // It is complete, or too long: then nothing.
    void Keep(std::optional<std::string> list, absl::string_view name_space);

   private:
    ListMemory& memory_;
    const std::string name_;
  };

 private:
  fiber::Scheduler& scheduler_;
  std::map<std::string, fiber::WaitList, std::less<>> writers_;  // by list: who waits for them
  Lru<std::optional<std::string>> lists_{kBytesMax};
};

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_LIST_MEMORY_H_
