#include "cmd/client/address.h"

#include <cstdint>
#include <string>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "net/reactor/names.h"

namespace konsul::client {
namespace {

constexpr uint16_t kDefaultPort = 8500;
constexpr uint16_t kDefaultHttpsPort = 443;

}  // namespace

absl::StatusOr<env::Endpoint> ResolveHttpAddress(absl::string_view text) {
  if (absl::StartsWith(text, "https://")) {
    return absl::InvalidArgumentError(
        absl::StrCat("\"", text, "\": this command does not use TLS"));
  }
  KONSUL_ASSIGN_OR_RETURN(HttpAddress address, ResolveAgentAddress(text));
  return std::move(address.endpoint);
}

absl::StatusOr<HttpAddress> ResolveAgentAddress(absl::string_view text) {
  const absl::string_view file = absl::StripPrefix(text, "unix://");
  if (absl::StartsWith(file, "/")) return HttpAddress{{std::string(file), 0}};
  if (file.size() < text.size()) {
    return absl::InvalidArgumentError(
        absl::StrCat("\"", text, "\" is no unix socket's full path, as unix:///run/konsul.sock"));
  }
  const bool https = absl::StartsWith(text, "https://");
  absl::string_view rest = absl::StripPrefix(text, https ? "https://" : "http://");
  rest = absl::StripSuffix(rest, "/");
  KONSUL_ASSIGN_OR_RETURN(const env::Endpoint endpoint,
                          env::Endpoint::Parse(rest, https ? kDefaultHttpsPort : kDefaultPort));

  absl::StatusOr<std::string> host = reactor::FindName(endpoint.host);
  if (!host.ok()) return absl::InvalidArgumentError(host.status().message());
  return HttpAddress{{*std::move(host), endpoint.port}, endpoint.host, https};
}

}  // namespace konsul::client
