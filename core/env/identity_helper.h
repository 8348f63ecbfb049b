// The blocking parts of LDAP and SAML logins, which run outside the node (decision 0035).
#ifndef KONSUL_CORE_ENV_IDENTITY_HELPER_H_
#define KONSUL_CORE_ENV_IDENTITY_HELPER_H_

#include <string>

#include "absl/status/statusor.h"
#include "core/base/time.h"

namespace konsul::env {

// Owned by the world; outlives the node.
class IdentityHelper {
 public:
  // Each has its own concurrency limit, so a flood of logins cannot delay a revocation.
  enum class Purpose { kLogin, kSync };

  virtual ~IdentityHelper() = default;

  // Request and response are JSON (cmd/konsul-identity/main.cc). Suspends. `timeout` starts when
  // the request leaves the queue. ResourceExhausted: too many requests. FailedPrecondition: the
  // helper is missing or failed. DeadlineExceeded, Cancelled. No error contains the request.
  // `method` is the auth method's key: one method cannot keep the others from running.
  virtual absl::StatusOr<std::string> Run(Purpose purpose, const std::string& method,
                                          std::string request, Duration timeout) = 0;
};

}  // namespace konsul::env

#endif  // KONSUL_CORE_ENV_IDENTITY_HELPER_H_
