#include "core/base/trace_context.h"

#include "absl/strings/str_cat.h"

namespace konsul {

TraceContext TraceContext::Parse(absl::string_view text) {
  constexpr size_t kSize = 55;
  if (text.size() < kSize || text[2] != '-' || text[35] != '-' || text[52] != '-') return {};
  bool valid = true;
  const auto number = [&](size_t at, size_t digits) {
    uint64_t value = 0;
    for (const char c : text.substr(at, digits)) {
      const size_t digit = absl::string_view("0123456789abcdef").find(c);
      valid = valid && digit != absl::string_view::npos;
      value = (value << 4) | (digit & 15);
    }
    return value;
  };
  const uint64_t version = number(0, 2);
  const TraceContext context{number(3, 16), number(19, 16), number(36, 16),
                             (number(53, 2) & 1) != 0};
  // Later versions may append fields.
  if (version == 0xff || (text.size() > kSize && (version == 0 || text[kSize] != '-'))) return {};
  return valid && (context.high | context.low) != 0 && !context.empty() ? context : TraceContext();
}

std::string TraceContext::ToString() const {
  if (empty()) return "";
  return absl::StrCat("00-", absl::Hex(high, absl::kZeroPad16), absl::Hex(low, absl::kZeroPad16),
                      "-", absl::Hex(span, absl::kZeroPad16), sampled ? "-01" : "-00");
}

}  // namespace konsul
