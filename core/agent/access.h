// The permissions that changes to an agent's own services and checks need. Errors are denials;
// nothing suspends.
#ifndef KONSUL_CORE_AGENT_ACCESS_H_
#define KONSUL_CORE_AGENT_ACCESS_H_

#include "core/agent/definition.h"
#include "core/api/endpoint.h"

namespace konsul::agent {

// Of the local service with this ID, or of the node if there is none.
absl::Status RequireOwner(const api::Call& call, absl::string_view service_id, api::Access access);

// Requires write access to what is registered and to what it replaces, and stores the request's
// token in it for anti-entropy.
absl::Status Admit(const api::Call& call, Registration& registration);
absl::Status Admit(const api::Call& call, CheckDefinition& check);

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_ACCESS_H_
