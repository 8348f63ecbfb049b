// Names of hosts. Everything else in a node knows numeric addresses only (network.h).
#ifndef KONSUL_CORE_ENV_NAMES_H_
#define KONSUL_CORE_ENV_NAMES_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "core/base/time.h"

namespace konsul::env {

// Outlives those who ask.
class Names {
 public:
  virtual ~Names() = default;
  // All numeric addresses of a name, at least one, IPv4 first; a numeric address is its own.
  // Suspends. NotFound names the host, ResourceExhausted when too many lookups are pending;
  // DeadlineExceeded, Cancelled.
  virtual absl::StatusOr<std::vector<std::string>> Find(const std::string& host,
                                                        Instant deadline) = 0;
};

}  // namespace konsul::env

#endif  // KONSUL_CORE_ENV_NAMES_H_
