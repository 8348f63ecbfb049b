// The permissions that session commands need: session:write on the session's node. Errors are
// denials, or DataLoss; nothing suspends.
#ifndef KONSUL_CORE_SESSION_ACCESS_H_
#define KONSUL_CORE_SESSION_ACCESS_H_

#include "core/api/endpoint.h"
#include "core/base/status.h"
#include "core/session/reader.h"
#include "core/session/session.h"

namespace konsul::session {

inline absl::Status Authorize(const api::Caller& caller, api::Node&, const Create& create) {
  return caller.Require(api::Resource::kSession, create.session.node, api::Access::kWrite);
}

// A command for a missing session has no effect, and IDs cannot be predicted.
template <typename Command>
  requires std::is_same_v<Command, Destroy> || std::is_same_v<Command, Renew>
absl::Status Authorize(const api::Caller& caller, api::Node& node, const Command& command) {
  KONSUL_ASSIGN_OR_RETURN(const auto session, Find(*node.store.Read(), command.id));
  if (!session) return absl::OkStatus();
  return caller.Require(api::Resource::kSession, session->node, api::Access::kWrite);
}

}  // namespace konsul::session

#endif  // KONSUL_CORE_SESSION_ACCESS_H_
