#include "core/mesh/defaults/hosts.h"

#include <optional>
#include <string>

#include "absl/strings/numbers.h"
#include "re2/re2.h"

namespace konsul::central {

std::optional<Server> ServerOf(absl::string_view url) {
  static const LazyRE2 kUrl = {
      R"(http(s?)://(?:([\w.-]+)|\[([[:xdigit:]:.]+)\])(?::(\d+))?(?:/\S*)?)"};
  std::string secure, name, ipv6, port;
  if (!RE2::FullMatch(std::string(url), *kUrl, &secure, &name, &ipv6, &port)) return std::nullopt;
  Server server{name + ipv6, secure.empty() ? 80 : 443, !secure.empty()};
  if (!port.empty() && !absl::SimpleAtoi(port, &server.port)) return std::nullopt;
  return server.port > 0 && server.port <= UINT16_MAX ? std::optional(server) : std::nullopt;
}

}  // namespace konsul::central
