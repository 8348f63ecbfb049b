// Which of an agent's own services and checks a request means, and the permissions that changes to
// them need. Errors are denials; only RunIn suspends, and Admit for a sidecar with its own token.
#ifndef KONSUL_CORE_AGENT_ACCESS_H_
#define KONSUL_CORE_AGENT_ACCESS_H_

#include "absl/strings/string_view.h"
#include "core/agent/agent.h"
#include "core/agent/definition.h"
#include "core/api/endpoint.h"

namespace konsul::agent {

// The agent of the request's namespace, valid until the request ends. It must not be given a new
// service; that needs OpenAgent, which has the errors of Agent::Open.
Agent& AgentOf(api::Call& call);
absl::StatusOr<Agent*> OpenAgent(api::Call& call);
// Runs `handler` in another namespace, with the token's rights there.
api::Answer RunIn(absl::string_view name_space, api::Call& call, api::Handler handler);

// Of the local service with this ID, or of the node if there is none.
absl::Status RequireOwner(api::Call& call, absl::string_view service_id, api::Access access);

// Requires write access to what is registered and to what it replaces, and stores the request's
// token in it for anti-entropy.
absl::Status Admit(api::Call& call, Registration& registration);
absl::Status Admit(api::Call& call, CheckDefinition& check);

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_ACCESS_H_
