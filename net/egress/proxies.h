// Which HTTP proxy, if any, leads to an outside service: HTTPS_PROXY, HTTP_PROXY and NO_PROXY, with
// the rules of Go's net/http (docs/reference/configuration.md#http-proxies). Plain values.
#ifndef KONSUL_NET_EGRESS_PROXIES_H_
#define KONSUL_NET_EGRESS_PROXIES_H_

#include <optional>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "core/env/network.h"

namespace konsul::egress {

struct Proxy {
  env::Endpoint address;
  std::string authorization;  // the value of Proxy-Authorization; empty: none
};

// By default there are none.
struct Proxies {
  // `variable` is like getenv.
  static Proxies Read(absl::FunctionRef<const char*(const char*)> variable);

  // Nothing: connect directly. FailedPrecondition if the variable that applies is unusable; the
  // error names it, but not its value, which may hold a password.
  absl::StatusOr<std::optional<Proxy>> For(const env::Endpoint& server, bool secure) const;

  std::string https_proxy, http_proxy, no_proxy;
};

}  // namespace konsul::egress

#endif  // KONSUL_NET_EGRESS_PROXIES_H_
