// The parts of a request that all Eureka endpoints read. Nothing suspends or fails.
#ifndef KONSUL_CORE_EUREKA_REQUEST_H_
#define KONSUL_CORE_EUREKA_REQUEST_H_

#include <cstddef>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/string_view.h"

namespace konsul::eureka {

inline bool IsJson(absl::string_view header) { return absl::StrContains(header, "json"); }

// "APP" and "ID" of "APP/ID".
inline std::pair<absl::string_view, absl::string_view> Split(absl::string_view rest) {
  const size_t slash = rest.find('/');
  if (slash == absl::string_view::npos) return {rest, ""};
  return {rest.substr(0, slash), rest.substr(slash + 1)};
}

}  // namespace konsul::eureka

#endif  // KONSUL_CORE_EUREKA_REQUEST_H_
