// /v1/agent/check, /v1/agent/checks, /v1/agent/maintenance: this agent's own checks
// (https://developer.hashicorp.com/consul/api-docs/agent/check).
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "core/agent/access.h"
#include "core/agent/agent.h"
#include "core/agent/answers.h"
#include "core/agent/requests.h"
#include "core/api/endpoint.h"
#include "core/api/filtering.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/catalog/instances.h"
#include "core/record/json_reader.h"

namespace konsul::agent {
namespace {

using api::Answer;
using api::Call;

// The checks of the node are in the default namespace, but clients name theirs in every request.
template <api::Handler kHandler>
Answer ById(Call& call) {
  if (call.caller.name_space == api::kDefaultNamespace) return kHandler(call);
  const LocalCheck* check = call.node.agent->state().FindCheck(call.rest);
  const bool of_node = check != nullptr && check->row.service_id.empty() &&
                       AgentOf(call).state().FindCheck(call.rest) == nullptr;
  return of_node ? RunIn(api::kDefaultNamespace, call, kHandler) : kHandler(call);
}

absl::Status CheckKnown(Call& call, api::Access access = api::Access::kWrite) {
  if (const LocalCheck* check = AgentOf(call).state().FindCheck(call.rest))
    return RequireOwner(call, check->row.service_id, access);
  return absl::NotFoundError(
      absl::StrCat("Unknown check ID \"", absl::Utf8SafeCEscape(call.rest),
                   "\". Ensure that the check ID is passed, not the check name."));
}

Answer Register(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(CheckDefinition check, ReadCheck(call.request.body));
  if (check.service_id.empty() && call.caller.name_space != api::kDefaultNamespace) {
    return RunIn(api::kDefaultNamespace, call, &Register);
  }
  KONSUL_RETURN_IF_ERROR(Admit(call, check));
  KONSUL_RETURN_IF_ERROR(AgentOf(call).RegisterCheck(std::move(check)));
  AgentOf(call).AwaitCatalog();
  return http::Response();
}

Answer Deregister(Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckKnown(call));
  KONSUL_RETURN_IF_ERROR(AgentOf(call).DeregisterCheck(std::string(call.rest)));
  AgentOf(call).AwaitCatalog();
  return http::Response();
}

Answer Hear(Call& call, absl::string_view status, std::string output) {
  KONSUL_RETURN_IF_ERROR(CheckKnown(call));
  KONSUL_RETURN_IF_ERROR(AgentOf(call).Hear(call.rest, status, std::move(output)));
  AgentOf(call).AwaitCatalog();
  return http::Response();
}

std::string NoteOf(const Call& call) {
  return std::string(call.request.Query("note").value_or(""));
}
Answer Pass(Call& call) { return Hear(call, catalog::kPassing, NoteOf(call)); }
Answer Warn(Call& call) { return Hear(call, catalog::kWarning, NoteOf(call)); }
Answer Fail(Call& call) { return Hear(call, catalog::kCritical, NoteOf(call)); }

Answer Update(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value value, record::ParseJson(call.request.body));
  record::JsonReader reader(value);
  std::string status, output;
  reader.Read("Status", status);
  reader.Read("Output", output);
  KONSUL_RETURN_IF_ERROR(reader.status());
  if (!catalog::IsStatus(status)) {
    return absl::InvalidArgumentError(absl::StrCat("Invalid check status: '", status, "'"));
  }
  return Hear(call, status, std::move(output));
}

Answer ListOne(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const auto filter, api::RecordFilter::Make<catalog::Check>(call.request));
  // Copied, for they may change while others run.
  std::vector<catalog::Check> checks;
  const LocalState& state = AgentOf(call).state();
  const auto copy = [&](const LocalCheck& check) {
    const catalog::Service* service = state.FindService(check.row.service_id);
    if (service == nullptr ? call.caller.Sees(api::Resource::kNode, check.row.node)
                           : call.caller.Sees(api::Resource::kService, service->name))
      checks.push_back(check.row);
  };
  KONSUL_RETURN_IF_ERROR(ForEachPaced(call, state.checks(), copy));
  return MapReply(call, filter, checks);
}

Answer List(Call& call) { return ListNamespaces(call, &ListOne); }

Answer Results(Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckKnown(call, api::Access::kRead));
  return api::RecordReply(call.request, ResultsOf(*AgentOf(call).state().FindCheck(call.rest)));
}

Answer MaintainNode(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const bool enable, ReadEnable(call.request));
  return SetMaintenance(
      call, enable,
      {.id = std::string(catalog::kNodeMaintenance), .name = "Node Maintenance Mode"});
}

api::Endpoint HearEndpoint(absl::string_view path, std::string name, absl::string_view about,
                           api::Handler handler) {
  return {.method = "PUT",
          .path = path,
          .name = std::move(name),
          .about = about,
          .needs = api::kServiceWrite,
          .handler = handler,
          .parameters = {"note"}};
}

}  // namespace

api::Endpoints CheckEndpoints() {
  return api::Own({
      {.method = "PUT",
       .path = "/v1/agent/check/register",
       .name = "agentCheckRegister",
       .about = "Register a local node or service check.",
       .needs = api::kServiceWrite,
       .handler = &Register,
       .parameters = {"own-token"},
       .records = {{"CheckDefinition", &record::Describe<CheckDefinition>}}},
      {.method = "PUT",
       .path = "/v1/agent/check/deregister/{id}",
       .name = "agentCheckDeregister",
       .about = "Deregister a local check.",
       .needs = api::kServiceWrite,
       .handler = &ById<Deregister>},
      HearEndpoint("/v1/agent/check/pass/{id}", "agentCheckPass", "Mark a TTL check as passing.",
                   &ById<Pass>),
      HearEndpoint("/v1/agent/check/warn/{id}", "agentCheckWarn", "Mark a TTL check as warning.",
                   &ById<Warn>),
      HearEndpoint("/v1/agent/check/fail/{id}", "agentCheckFail", "Mark a TTL check as critical.",
                   &ById<Fail>),
      {.method = "PUT",
       .path = "/v1/agent/check/update/{id}",
       .name = "agentCheckUpdate",
       .about = "Update a TTL check's status and output.",
       .needs = api::kServiceWrite,
       .handler = &ById<Update>},
      {.method = "GET",
       .path = "/v1/agent/checks",
       .name = "agentChecks",
       .about = "List the agent's checks, keyed by ID.",
       .needs = api::kNodeRead.Rows(api::Resource::kService),
       .handler = &List,
       .parameters = {"filter"},
       .records = {{"Check", &record::Describe<catalog::Check>}}},
      {.method = "GET",
       .path = "/v1/agent/check/results/{id}",
       .name = "agentCheckResults",
       .about = "List a check's last ten results, newest first.",
       .needs = api::kNodeRead,
       .handler = &ById<Results>,
       .records = {{"CheckResult", &record::Describe<ShownResult>}}},
      {.method = "PUT",
       .path = "/v1/agent/maintenance",
       .name = "agentMaintenance",
       .about = "Enable or disable maintenance mode for the node.",
       .needs = api::kNodeWrite,
       .handler = &MaintainNode,
       .parameters = {"enable", "reason"},
       .tenancy = api::Tenancy::kGlobal},
  });
}

}  // namespace konsul::agent
