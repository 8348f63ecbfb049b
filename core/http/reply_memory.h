// Memory for answers that clients have not taken yet: one account for a whole server, so that any
// number of slow readers cannot use up what the others need.
#ifndef KONSUL_CORE_HTTP_REPLY_MEMORY_H_
#define KONSUL_CORE_HTTP_REPLY_MEMORY_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/base/reserve.h"

namespace konsul::http {

// Whoever is about to make a large answer looks at full() first and gives up if it is; so the
// account goes over its limit by one answer at most. Fibers of one scheduler only.
//
// Beyond the limit lies a reserve for the namespaces that hold little (reserve.h). Memory that is
// charged to no namespace counts for the default one.
class ReplyMemory {
 public:
  static constexpr size_t kDefaultBytes = 256 << 20;
  static constexpr size_t kSmall = 8 << 10;

  explicit ReplyMemory(size_t most = kDefaultBytes) : all_(*this), most_(most) {}
  // The account `all`, which outlives this, as one namespace uses it.
  ReplyMemory(ReplyMemory& all, absl::string_view name_space)
      : all_(all), most_(all.most_), owner_(OwnerOf(name_space)) {}
  ReplyMemory(const ReplyMemory&) = delete;
  ReplyMemory& operator=(const ReplyMemory&) = delete;

  // ResourceExhausted when there is no room for an answer of this size. Small ones are always
  // given. A quarter more is kept for `operators`, who have to see what is going on.
  absl::Status Check(size_t bytes, bool operators = false) {
    const bool fits_headroom = operators && used() < most_ + most_ / 4;
    return bytes > kSmall && full() && !fits_headroom ? Full() : absl::OkStatus();
  }
  bool full() const { return used() >= most_ && !FitsReserve(most_, used(), UsedByOwner()); }
  size_t used() const { return all_.used_; }
  // What to tell then; counts who was told.
  absl::Status Full() {
    ++all_.refused_;
    return absl::ResourceExhaustedError(absl::StrCat("Clients of this server have not taken ",
                                                     used(), " bytes of answers yet; try again"));
  }
  uint64_t refused() const { return all_.refused_; }

  // What one answer holds; given back when this goes.
  class Part {
   public:
    explicit Part(ReplyMemory& memory, size_t bytes = 0)
        : memory_(memory.all_), owner_(memory.owner_) {
      Add(bytes);
    }
    ~Part() { Remove(bytes_); }
    Part(const Part&) = delete;
    Part& operator=(const Part&) = delete;

    void Add(size_t bytes) {
      bytes_ += bytes;
      memory_.used_ += bytes;
      if (bytes > 0 && !owner_.empty()) memory_.by_owner_[owner_] += bytes;
    }
    void Remove(size_t bytes) {
      bytes_ -= bytes;
      memory_.used_ -= bytes;
      if (bytes == 0 || owner_.empty()) return;
      const auto held = memory_.by_owner_.find(owner_);
      held->second -= bytes;
      if (held->second == 0) memory_.by_owner_.erase(held);
    }
    // Also moves the bytes that it holds already.
    void ChargeTo(absl::string_view name_space) {
      const size_t bytes = bytes_;
      Remove(bytes);
      owner_ = OwnerOf(name_space);
      Add(bytes);
    }

   private:
    ReplyMemory& memory_;
    std::string owner_;
    size_t bytes_ = 0;
  };

 private:
  // Empty for the default namespace, so that its responses need no lookup.
  static std::string OwnerOf(absl::string_view name_space) {
    return name_space == "default" ? std::string() : std::string(name_space);
  }
  size_t UsedByOwner() const {
    if (const auto held = all_.by_owner_.find(owner_); held != all_.by_owner_.end())
      return held->second;
    if (!owner_.empty()) return 0;
    size_t rest = used();
    for (const auto& [owner, bytes] : all_.by_owner_) rest -= bytes;
    return rest;
  }

  ReplyMemory& all_;
  const size_t most_;
  const std::string owner_;
  // These are kept only in `all_`.
  size_t used_ = 0;
  uint64_t refused_ = 0;
  std::map<std::string, size_t> by_owner_;  // no entry is zero
};

}  // namespace konsul::http

#endif  // KONSUL_CORE_HTTP_REPLY_MEMORY_H_
