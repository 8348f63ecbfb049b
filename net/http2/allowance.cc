#include "net/http2/allowance.h"

#include <cstdlib>
#include <cstring>

#include "core/base/check.h"

namespace konsul::http2 {
namespace {

// Before each piece: how large it is. Keeps what follows aligned.
struct alignas(std::max_align_t) Label {
  size_t size;
};

}  // namespace

void* Allowance::Resize(void* old, size_t size) {
  Label* label = old == nullptr ? nullptr : static_cast<Label*>(old) - 1;
  const size_t before = label == nullptr ? 0 : label->size;
  KONSUL_CHECK(before <= used_);
  if (size == 0) {
    used_ -= before;
    std::free(label);
    return nullptr;
  }
  if (size > most_ || used_ - before > most_ - size) return nullptr;
  auto* now = static_cast<Label*>(std::realloc(label, sizeof(Label) + size));
  if (now == nullptr) return nullptr;
  used_ += size - before;
  now->size = size;
  return now + 1;
}

void* Allowance::MakeZeroed(size_t count, size_t size) {
  if (size != 0 && count > most_ / size) return nullptr;
  void* made = Resize(nullptr, count * size);
  if (made != nullptr) std::memset(made, 0, count * size);
  return made;
}

}  // namespace konsul::http2
