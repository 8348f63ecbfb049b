// auto_encrypt: client agents get their certificates from the servers, and in a -secure cluster
// their ACL token too (docs/operations/tls.md).
#ifndef KONSUL_CORE_ACL_ENROLLMENT_H_
#define KONSUL_CORE_ACL_ENROLLMENT_H_

#include <string>
#include <vector>

#include "core/acl/runtime.h"
#include "core/api/endpoint.h"

namespace konsul::acl {

// Served only on the connections of client agents, even those without a certificate.
inline constexpr absl::string_view kEnrollPath = "/agent/certificate";
api::Endpoint EnrollEndpoint();

// On a server: trusts the cluster's CA for agents once it exists. Until the fiber is cancelled.
void FollowAuthority(api::Node& node);

struct Enrollment {
  std::vector<std::string> dns_names = {}, ip_addresses = {};  // beside the standard ones
  std::string join_secret = {};                                // of -join-token
};

// On a client agent: gets a certificate and renews it, until the fiber is cancelled. `ask` needs
// no certificate. `linked`: whether a server accepts the present one. Failures are logged.
void KeepEnrolled(api::Node& node, const Enrollment& enrollment, const Ask& ask,
                  const std::function<bool()>& linked);

}  // namespace konsul::acl

#endif  // KONSUL_CORE_ACL_ENROLLMENT_H_
