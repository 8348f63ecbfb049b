// The parts of the ACL model (acl_workload.cc).
#ifndef KONSUL_SIM_WORKLOADS_ACL_MODEL_H_
#define KONSUL_SIM_WORKLOADS_ACL_MODEL_H_

#include <string>

#include "sim/workloads/episode.h"

namespace konsul::workloads::acl_model {

// Draws auth methods and binding rules, and predicts each login from them. `provider` is the
// address of ServeProvider.
void CheckLogins(Episode& episode, const std::string& provider);
// An OIDC provider and a Kubernetes API server.
void ServeProvider(const env::Env& env, const std::string& address);
// Adds, changes, breaks and removes policy files. Only for calm episodes.
void CheckPolicyFiles(Episode& episode);
// Objects at and beyond each limit, and malformed ones.
void CheckRefusals(Episode& episode);

}  // namespace konsul::workloads::acl_model

#endif  // KONSUL_SIM_WORKLOADS_ACL_MODEL_H_
