// Targets of health checks, in the forms that Go accepts. Pure; errors are InvalidArgument.
#ifndef KONSUL_CORE_AGENT_URL_H_
#define KONSUL_CORE_AGENT_URL_H_

#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/env/network.h"

namespace konsul::agent {

// "127.0.0.1:80", "[::1]:80", "web.example:http". Without a host, ":80", it is localhost.
absl::StatusOr<env::Endpoint> ParseHostPort(absl::string_view text);

// An http or https URL (RFC 3986). Characters that URLs cannot have are percent-encoded.
struct Url {
  bool is_secure = false;
  env::Endpoint endpoint;   // its host may be a name
  std::string host;         // with its port, if one is written: the Host header
  std::string target;       // "/health?full"
  std::string credentials;  // "user:password", decoded; empty: none

  static absl::StatusOr<Url> Parse(absl::string_view text);
  // Resolves the Location of a response from this URL (RFC 3986, 5).
  absl::StatusOr<Url> Resolve(absl::string_view location) const;
  // Without the credentials.
  std::string ToString() const;
};

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_URL_H_
