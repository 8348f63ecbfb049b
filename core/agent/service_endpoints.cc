// /v1/agent/service and /v1/agent/health: this agent's own services
// (https://developer.hashicorp.com/consul/api-docs/agent/service).
#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "core/agent/access.h"
#include "core/agent/agent.h"
#include "core/agent/answers.h"
#include "core/agent/requests.h"
#include "core/api/endpoint.h"
#include "core/api/filtering.h"
#include "core/api/parameters.h"
#include "core/api/reply.h"
#include "core/api/warning.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/catalog/instances.h"
#include "core/record/json.h"
#include "core/record/json_view.h"

namespace konsul::agent {
namespace {

using api::Answer;
using api::Call;
using http::Response;
using record::JsonWriter;

absl::Status UnknownService(absl::string_view id) {
  return absl::NotFoundError(
      absl::StrCat("Unknown service ID \"", absl::Utf8SafeCEscape(id),
                   "\". Ensure that the service ID is passed, not the service name."));
}

bool HasExtensions(const Registration& registration) {
  if (registration.service.proxy.Has("EnvoyExtensions")) return true;
  if (registration.sidecar.empty()) return false;
  const boost::json::value sidecar = record::ParseJson(registration.sidecar).value_or(nullptr);
  return !record::JsonView(sidecar).Option("Proxy").Option("EnvoyExtensions").IsEmpty();
}

Answer Register(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(Registration registration,
                          ReadService(call.request.body, call.node.agent->state().node()));
  KONSUL_RETURN_IF_ERROR(Admit(call, registration));
  const auto replace = call.request.Query("replace-existing-checks");
  const bool replaces = replace && (replace->empty() || *replace == "true");
  KONSUL_ASSIGN_OR_RETURN(Agent* const agent, OpenAgent(call));
  const std::string id = registration.service.id;
  Response response;
  if (HasExtensions(registration)) {
    response.headers.Add(api::kWarningHeader,
                         "EnvoyExtensions have no effect in a registration: move them to the "
                         "service-defaults entry.");
  }
  Registration before = agent->Before(registration);
  KONSUL_RETURN_IF_ERROR(agent->RegisterService(std::move(registration), replaces));
  KONSUL_RETURN_IF_ERROR(agent->AwaitOrUndo(id, std::move(before)));
  return response;
}

Answer Deregister(Call& call) {
  Agent& agent = AgentOf(call);
  const catalog::Service* service = agent.state().FindService(call.rest);
  if (service == nullptr) return UnknownService(call.rest);
  KONSUL_RETURN_IF_ERROR(
      call.caller.Require(api::Resource::kService, service->name, api::Access::kWrite));
  KONSUL_RETURN_IF_ERROR(agent.DeregisterService(std::string(call.rest)));
  agent.AwaitCatalog();
  return Response();
}

Answer Maintain(Call& call) {
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing service ID");
  KONSUL_ASSIGN_OR_RETURN(const bool enable, ReadEnable(call.request));
  const catalog::Service* service = AgentOf(call).state().FindService(call.rest);
  if (service == nullptr) return UnknownService(call.rest);
  std::string id = absl::StrCat(catalog::kServiceMaintenance, service->id);
  // The service may have been registered again with its ID in another case.
  for (const CheckDefinition& check : AgentOf(call).state().RegistrationOf(service->id).checks) {
    if (absl::EqualsIgnoreCase(check.id, id)) id = check.id;
  }
  return SetMaintenance(call, enable,
                        {.id = id, .name = "Service Maintenance Mode", .service_id = service->id});
}

Answer ListOne(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const auto filter, api::RecordFilter::Make<AgentService>(call.request));
  // Copied, for they may change while others run.
  std::vector<AgentService> services;
  const auto copy = [&](const catalog::Service& service) {
    if (!call.caller.Sees(api::Resource::kService, service.name)) return;
    services.push_back(ShownOf(service, call.node.options.datacenter));
  };
  KONSUL_RETURN_IF_ERROR(ForEachPaced(call, AgentOf(call).state().services(), copy));
  return MapReply(call, filter, services);
}

Answer List(Call& call) { return ListNamespaces(call, &ListOne); }

struct ParkedShow : http::Parked {
  Instant until;
};

// Waits, without a fiber, while the service is as the client knows it.
Answer Show(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const api::ReadParameters parameters, api::ParseRead(call.request));
  const LocalState& state = AgentOf(call).state();
  const catalog::Service* service = state.FindService(call.rest);
  if (service == nullptr) {
    return absl::NotFoundError(absl::StrCat("unknown service ID: ", call.rest));
  }
  KONSUL_RETURN_IF_ERROR(
      call.caller.Require(api::Resource::kService, service->name, api::Access::kRead));
  AgentService shown = ShownOf(*service, call.node.options.datacenter);
  shown.proxy = state.ProxyWithChecks(*service);
  JsonWriter json(false);
  record::WriteJson(shown, json);
  shown.content_hash = absl::StrFormat("%x", HashName(json.Take(), 0));

  auto parked = std::dynamic_pointer_cast<ParkedShow>(call.request.parked);
  const env::Env& env = call.node.env;
  if (call.request.Query("hash") == shown.content_hash) {
    if (parked == nullptr) {
      parked = std::make_shared<ParkedShow>();
      const Duration wait =
          parameters.wait > Duration::zero() ? parameters.wait : api::Blocking::kDefaultWait;
      parked->until = env.After(std::min(wait, api::Blocking::kLongestWait));
    }
    if (!parked->answer_now && env.clock.Now() < parked->until) {
      parked->wakes = std::make_unique<fiber::Continuation>(env.scheduler);
      parked->wakes->WaitIn(state.WatchersOf(*service));
      parked->deadline = parked->until;
      if (const auto& identity = call.caller.identity) {
        parked->deadline = std::min(parked->until, identity->Watch(*parked->wakes));
      }
      Response waits;
      waits.parked = std::move(parked);
      return waits;
    }
  }
  Response response = api::RecordReply(call.request, shown);
  response.headers.Set("X-Consul-ContentHash", shown.content_hash);
  return response;
}

bool WantsText(const http::Request& request) {
  if (absl::StartsWith(request.headers.Get("Accept").value_or(""), "text/plain")) return true;
  return request.Query("format") == "text";
}

Response HealthReply(int status, absl::string_view text, const Call& call,
                     absl::FunctionRef<void(JsonWriter&)> write) {
  if (WantsText(call.request)) return Response::Text(status, text);
  Response response = api::JsonReply(call.request, write);
  response.status = status;
  return response;
}

Answer HealthById(Call& call) {
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing serviceID");
  const LocalState& state = AgentOf(call).state();
  const catalog::Service* service = state.FindService(call.rest);
  if (service == nullptr) {
    return HealthReply(404, absl::StrCat("ServiceId ", call.rest, " not found"), call,
                       [](JsonWriter& json) {
                         json.BeginObject();
                         json.Add("AggregatedStatus", catalog::kCritical);
                         json.Key("Service");
                         json.Null();
                         json.Key("Checks");
                         json.Null();
                         json.EndObject();
                       });
  }
  KONSUL_RETURN_IF_ERROR(
      call.caller.Require(api::Resource::kService, service->name, api::Access::kRead));
  const ServiceHealth health = HealthOf(state, *service, call.node.options.datacenter);
  return HealthReply(HttpStatusOf(health.status), health.status, call,
                     [&](JsonWriter& json) { record::WriteJson(health, json); });
}

// The status is that of the worst instance.
Answer HealthByName(Call& call) {
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing service Name");
  const LocalState& state = AgentOf(call).state();
  int worst = 404;
  std::string text = absl::StrCat("ServiceName ", call.rest, " Not Found");
  std::vector<ServiceHealth> all;
  for (const auto& [key, service] : state.services()) {
    if (!absl::EqualsIgnoreCase(service.name, call.rest)) continue;
    all.push_back(HealthOf(state, service, call.node.options.datacenter));
    const int status = HttpStatusOf(all.back().status);
    if (all.size() > 1 && status <= worst) continue;
    worst = status;
    text = all.back().status;
  }
  return HealthReply(worst, text, call, [&](JsonWriter& json) { record::WriteJson(all, json); });
}

}  // namespace

api::Endpoints ServiceEndpoints() {
  const api::Schema service = {"AgentService", &record::Describe<AgentService>};
  const api::Schema health = {"AgentServiceHealth", &record::Describe<ServiceHealth>};
  return api::Own({
      {.method = "PUT",
       .path = "/v1/agent/service/register",
       .name = "agentServiceRegister",
       .about = "Register a local service and its checks.",
       .needs = api::kServiceWrite,
       .handler = &Register,
       .parameters = {"replace-existing-checks", "own-token"}},
      {.method = "PUT",
       .path = "/v1/agent/service/deregister/{id}",
       .name = "agentServiceDeregister",
       .about = "Deregister a local service and its checks.",
       .needs = api::kServiceWrite,
       .handler = &Deregister},
      {.method = "PUT",
       .path = "/v1/agent/service/maintenance/{id}",
       .name = "agentServiceMaintenance",
       .about = "Enable or disable maintenance mode for a service.",
       .needs = api::kServiceWrite,
       .handler = &Maintain,
       .parameters = {"enable", "reason"}},
      {.method = "GET",
       .path = "/v1/agent/services",
       .name = "agentServices",
       .about = "List the agent's services, keyed by ID.",
       .needs = api::kServiceRead.Rows(),
       .handler = &List,
       .parameters = {"filter"},
       .records = {service}},
      {.method = "GET",
       .path = "/v1/agent/service/{id}",
       .name = "agentService",
       .about = "Read a local service.",
       .needs = api::kServiceRead,
       .handler = &Show,
       .parameters = {"hash", "wait"},
       .records = {service}},
      {.method = "GET",
       .path = "/v1/agent/health/service/id/{id}",
       .name = "agentServiceHealth",
       .about = "Report a local service's health by ID, as a status code.",
       .needs = api::kServiceRead,
       .handler = &HealthById,
       .parameters = {"format"},
       .records = {health}},
      {.method = "GET",
       .path = "/v1/agent/health/service/name/{service}",
       .name = "agentServiceHealthByName",
       .about = "Report local services' aggregate health by name, as a status code.",
       .needs = api::kServiceRead.OnPath(),
       .handler = &HealthByName,
       .parameters = {"format"},
       .records = {health}},
  });
}

}  // namespace konsul::agent
