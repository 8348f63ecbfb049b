// The values of headers that config entries add, which may contain Envoy's variables
// (docs/reference/envoy.md#header-variables). Servers and proxies must read them alike. Pure.
#ifndef KONSUL_CORE_MESH_DEFAULTS_HEADER_VALUE_H_
#define KONSUL_CORE_MESH_DEFAULTS_HEADER_VALUE_H_

#include <cstdint>
#include <string>

#include "absl/strings/string_view.h"

namespace konsul::central {

// Who wrote the value. A router or splitter applies in the proxies of its callers, so it must not
// read their environment or configuration, which hold their tokens.
enum class Author : uint8_t { kOwnerOfProxy, kUpstream };

struct HeaderValue {
  std::string format;   // for Envoy: every percent sign outside a valid variable is escaped
  std::string problem;  // about the first part that looks like a variable, but is sent as text
};
HeaderValue ReadHeaderValue(absl::string_view text, Author author);

}  // namespace konsul::central

#endif  // KONSUL_CORE_MESH_DEFAULTS_HEADER_VALUE_H_
