#include "core/agent/access.h"

#include <memory>
#include <utility>

#include "core/agent/proxy.h"
#include "core/base/status.h"
#include "core/catalog/access.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"

namespace konsul::agent {
namespace {

absl::Status RequireReplaced(api::Call& call, const LocalState& state,
                             const CheckDefinition& check) {
  const LocalCheck* before = state.FindCheck(check.id);
  if (before == nullptr) return absl::OkStatus();
  return RequireOwner(call, before->row.service_id, api::Access::kWrite);
}

Agent& Hold(api::Call& call, const std::shared_ptr<Agent>& agent) {
  if (call.held.empty() || call.held.back() != agent) call.held.push_back(agent);
  return *agent;
}

absl::Status RequireWrite(api::Call& call, const Registration& registration) {
  KONSUL_RETURN_IF_ERROR(
      catalog::RequireServiceWrite(call.caller, call.node, registration.service));
  const LocalState& state = AgentOf(call).state();
  if (state.FindService(registration.service.id) != nullptr) {
    KONSUL_RETURN_IF_ERROR(RequireOwner(call, registration.service.id, api::Access::kWrite));
  }
  for (const CheckDefinition& check : registration.checks)
    KONSUL_RETURN_IF_ERROR(RequireReplaced(call, state, check));
  return absl::OkStatus();
}

// With the sidecar's own token, if it has one.
absl::Status RequireSidecar(api::Call& call, const Registration& parent) {
  KONSUL_ASSIGN_OR_RETURN(const Registration sidecar, SidecarOf(parent, 1));
  api::Call own = call;
  if (call.caller.identity != nullptr && sidecar.token != parent.token) {
    KONSUL_ASSIGN_OR_RETURN(own.caller.identity, call.node.root.access->ResolveIn(
                                                     call.caller.name_space, sidecar.token,
                                                     api::AccessControl::Freshness::kRefreshed));
  }
  absl::Status status = RequireWrite(own, sidecar);
  call.caller.uses = std::move(own.caller.uses);
  return status;
}

// The token with which the agent syncs a registration. With `?own-token` it is the one in the body,
// which may not exist until a snapshot is restored.
absl::StatusOr<std::string> SyncTokenOf(api::Call& call) {
  if (!call.request.HasQuery("own-token")) return api::TokenOf(call.request);
  KONSUL_RETURN_IF_ERROR(call.caller.Require(api::Resource::kAgent, AgentOf(call).state().node(),
                                             api::Access::kWrite));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, record::ParseJson(call.request.body));
  return record::JsonView(body).Option("Token").Text();
}

}  // namespace

Agent& AgentOf(api::Call& call) {
  if (call.caller.name_space == api::kDefaultNamespace) return *call.node.agent;
  return Hold(call, call.node.agent->In(call.caller.name_space));
}

absl::StatusOr<Agent*> OpenAgent(api::Call& call) {
  if (call.caller.name_space == api::kDefaultNamespace) return call.node.agent;
  KONSUL_ASSIGN_OR_RETURN(const auto agent, call.node.agent->Open(call.caller.name_space));
  return &Hold(call, agent);
}

api::Answer RunIn(absl::string_view name_space, api::Call& call, api::Handler handler) {
  api::Call there = call;
  there.caller.name_space = name_space;
  if (call.caller.identity != nullptr) {
    KONSUL_ASSIGN_OR_RETURN(there.caller.identity, call.node.root.access->ResolveIn(
                                                       name_space, call.caller.secret,
                                                       api::AccessControl::Freshness::kCached));
  }
  api::Answer answer = handler(there);
  call.caller.uses = std::move(there.caller.uses);
  call.caller.filtered = there.caller.filtered;
  return answer;
}

absl::Status RequireOwner(api::Call& call, absl::string_view service_id, api::Access access) {
  const LocalState& state = AgentOf(call).state();
  const catalog::Service* service = state.FindService(service_id);
  return service == nullptr ? call.caller.Require(api::Resource::kNode, state.node(), access)
                            : call.caller.Require(api::Resource::kService, service->name, access);
}

absl::Status Admit(api::Call& call, Registration& registration) {
  KONSUL_RETURN_IF_ERROR(RequireWrite(call, registration));
  KONSUL_ASSIGN_OR_RETURN(registration.token, SyncTokenOf(call));
  return registration.sidecar.empty() ? absl::OkStatus() : RequireSidecar(call, registration);
}

absl::Status Admit(api::Call& call, CheckDefinition& check) {
  KONSUL_RETURN_IF_ERROR(RequireOwner(call, check.service_id, api::Access::kWrite));
  KONSUL_ASSIGN_OR_RETURN(check.token, SyncTokenOf(call));
  return RequireReplaced(call, AgentOf(call).state(), check);
}

}  // namespace konsul::agent
