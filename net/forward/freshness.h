// A request's Cache-Control header (RFC 9111, section 5.2.1), for the agent cache. A non-zero
// max-age has no effect, because an entry only ages while no server is reachable.
#ifndef KONSUL_NET_FORWARD_FRESHNESS_H_
#define KONSUL_NET_FORWARD_FRESHNESS_H_

#include "absl/status/statusor.h"
#include "core/base/time.h"
#include "core/http/message.h"

namespace konsul::forward {

struct Freshness {
  bool revalidate = false;  // a server must be queried
  // If that fails, the maximum age of a cached response. Negative: none is acceptable.
  Duration age_max = Duration::max();
};

// InvalidArgument for an age that is not a number. Never suspends.
absl::StatusOr<Freshness> ParseFreshness(const http::Request& request);

}  // namespace konsul::forward

#endif  // KONSUL_NET_FORWARD_FRESHNESS_H_
