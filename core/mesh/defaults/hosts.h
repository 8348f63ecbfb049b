// Host names in config entries, which servers and proxies must read alike. Pure functions.
#ifndef KONSUL_CORE_MESH_DEFAULTS_HOSTS_H_
#define KONSUL_CORE_MESH_DEFAULTS_HOSTS_H_

#include <optional>
#include <string>

#include "absl/strings/match.h"

namespace konsul::central {

// Whether `pattern` matches every name that `host` does. Both may be "*" or start with "*.".
inline bool CoversHost(absl::string_view pattern, absl::string_view host) {
  return absl::StartsWith(pattern, "*") ? absl::EndsWith(host, pattern.substr(1)) : pattern == host;
}

struct Server {
  std::string host;
  int port = 0;
  bool tls = false;
};
// Nothing unless `url` is an http or https URL without credentials.
std::optional<Server> ServerOf(absl::string_view url);

}  // namespace konsul::central

#endif  // KONSUL_CORE_MESH_DEFAULTS_HOSTS_H_
