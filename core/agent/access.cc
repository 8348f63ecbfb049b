#include "core/agent/access.h"

#include "core/agent/agent.h"
#include "core/base/status.h"
#include "core/catalog/access.h"

namespace konsul::agent {
namespace {

absl::Status RequireReplaced(const api::Call& call, const CheckDefinition& check) {
  const LocalCheck* before = call.node.agent->state().FindCheck(check.id);
  if (before == nullptr) return absl::OkStatus();
  return RequireOwner(call, before->row.service_id, api::Access::kWrite);
}

}  // namespace

absl::Status RequireOwner(const api::Call& call, absl::string_view service_id, api::Access access) {
  const LocalState& state = call.node.agent->state();
  const catalog::Service* service = state.FindService(service_id);
  return service == nullptr ? call.caller.Require(api::Resource::kNode, state.node(), access)
                            : call.caller.Require(api::Resource::kService, service->name, access);
}

absl::Status Admit(const api::Call& call, Registration& registration) {
  KONSUL_RETURN_IF_ERROR(catalog::RequireServiceWrite(call.caller, registration.service));
  if (call.node.agent->state().FindService(registration.service.id) != nullptr) {
    KONSUL_RETURN_IF_ERROR(RequireOwner(call, registration.service.id, api::Access::kWrite));
  }
  for (const CheckDefinition& check : registration.checks)
    KONSUL_RETURN_IF_ERROR(RequireReplaced(call, check));
  registration.token = api::TokenOf(call.request);
  return absl::OkStatus();
}

absl::Status Admit(const api::Call& call, CheckDefinition& check) {
  KONSUL_RETURN_IF_ERROR(RequireOwner(call, check.service_id, api::Access::kWrite));
  check.token = api::TokenOf(call.request);
  return RequireReplaced(call, check);
}

}  // namespace konsul::agent
