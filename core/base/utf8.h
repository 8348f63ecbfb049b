// Characters of a text that may be no UTF-8.
#ifndef KONSUL_CORE_BASE_UTF8_H_
#define KONSUL_CORE_BASE_UTF8_H_

#include <cstddef>
#include <cstdint>
#include <string>

#include "absl/strings/string_view.h"

namespace konsul {

struct Rune {
  bool valid = false;
  size_t size = 1;     // in bytes; of what is invalid, one
  uint32_t value = 0;  // when valid
};
// `text` is not empty.
Rune FirstRune(absl::string_view text);
bool IsUtf8(absl::string_view text);

// Appends a code point in UTF-8. It must be below 0x110000 and no surrogate.
void AppendRune(uint32_t value, std::string& out);

}  // namespace konsul

#endif  // KONSUL_CORE_BASE_UTF8_H_
