// The Eureka endpoints that register instances with this agent and keep their leases.
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "core/agent/access.h"
#include "core/agent/agent.h"
#include "core/agent/requests.h"
#include "core/api/endpoint.h"
#include "core/base/status.h"
#include "core/catalog/instances.h"
#include "core/eureka/feature.h"
#include "core/eureka/instance.h"
#include "core/eureka/request.h"
#include "core/eureka/xml.h"
#include "core/record/json_reader.h"

namespace konsul::eureka {
namespace {

namespace json = boost::json;
using api::Answer;
using api::Call;

Answer Register(Call& call) {
  const http::Request& request = call.request;
  json::object body;
  if (IsJson(request.headers.Get("Content-Type").value_or("json"))) {
    KONSUL_ASSIGN_OR_RETURN(json::value value, record::ParseJson(request.body));
    if (!value.is_object()) return absl::InvalidArgumentError("the body is no JSON object");
    body = std::move(value.get_object());
  } else {
    KONSUL_ASSIGN_OR_RETURN(body, FromXml(request.body));
  }
  KONSUL_ASSIGN_OR_RETURN(agent::Registration registration,
                          ReadInstance(body, absl::StripSuffix(call.rest, "/")));
  const agent::LocalState& state = agent::AgentOf(call).state();
  registration.service.node = state.node();
  KONSUL_RETURN_IF_ERROR(registration.service.Validate());
  const std::string id = registration.service.id;
  if (const auto* check = state.FindCheck(OverrideOf(id))) {
    registration.checks.push_back(check->definition);
  }
  KONSUL_RETURN_IF_ERROR(agent::Admit(call, registration));
  KONSUL_ASSIGN_OR_RETURN(agent::Agent* const agent, agent::OpenAgent(call));
  agent::Registration before = agent->Before(registration);
  KONSUL_RETURN_IF_ERROR(agent->RegisterService(std::move(registration), true));
  KONSUL_RETURN_IF_ERROR(agent->Hear(LeaseOf(id), catalog::kPassing, ""));
  KONSUL_RETURN_IF_ERROR(agent->AwaitOrUndo(id, std::move(before)));
  http::Response done;
  done.status = 204;
  return done;
}

// The service that the path names, if it was registered here by a client of Eureka.
absl::StatusOr<const catalog::Service*> Find(Call& call) {
  const auto [app, id] = Split(call.rest);
  const agent::LocalState& state = agent::AgentOf(call).state();
  const catalog::Service* service = state.FindService(ServiceIdOf(app, id));
  if (service != nullptr && state.FindCheck(LeaseOf(service->id)) != nullptr) {
    KONSUL_RETURN_IF_ERROR(agent::RequireOwner(call, service->id, api::Access::kWrite));
    return service;
  }
  // Its client registers it anew then. Without a body: Netflix's client would take that for an
  // instance, fail to read it, and never come back (spring-cloud-netflix #1033).
  return absl::NotFoundError("");
}

Answer Renew(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const catalog::Service* service, Find(call));
  KONSUL_RETURN_IF_ERROR(agent::AgentOf(call).Hear(LeaseOf(service->id), catalog::kPassing, ""));
  // The client has newer data than the agent; 404 makes it register again.
  const auto known =
      DirtyTimeOf(agent::AgentOf(call).state().FindCheck(LeaseOf(service->id))->definition);
  int64_t time = 0;
  if (known && absl::SimpleAtoi(call.request.Query("lastDirtyTimestamp").value_or(""), &time) &&
      time > *known)
    return absl::NotFoundError("");
  return http::Response();
}

Answer Cancel(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const catalog::Service* service, Find(call));
  KONSUL_RETURN_IF_ERROR(agent::AgentOf(call).DeregisterService(std::string(service->id)));
  agent::AgentOf(call).AwaitCatalog();
  return http::Response();
}

// Sets the operator's status, or with `ends` removes it; ?value= is then the instance's own status.
// The new check comes before the old one goes, so the instance is never healthy in between.
Answer SetStatus(Call& call, bool ends) {
  const absl::string_view status = call.request.Query("value").value_or("");
  const bool is_down = status == "DOWN" || status == "STARTING" || status == "UNKNOWN";
  if (!is_down && status != "OUT_OF_SERVICE" && status != "UP" && !(ends && status.empty())) {
    return absl::InvalidArgumentError("?value= is DOWN, STARTING, UNKNOWN, OUT_OF_SERVICE or UP");
  }
  KONSUL_ASSIGN_OR_RETURN(const catalog::Service* service, Find(call));
  agent::Agent& agent = agent::AgentOf(call);
  const std::string maintenance = absl::StrCat(catalog::kServiceMaintenance, service->id),
                    overridden = OverrideOf(service->id);
  agent::CheckDefinition check = StatusCheck(service->id, status);
  if (!ends && status != "UP") {
    check.id = is_down ? overridden : maintenance;
    check.name = is_down ? "Eureka status override" : "Service Maintenance Mode";
  }
  if (!ends || (!status.empty() && status != "UNKNOWN")) {
    KONSUL_RETURN_IF_ERROR(agent.RegisterCheck(check));
    agent.AwaitCatalog();
  }
  for (const std::string& id : {maintenance, overridden}) {
    if (id != check.id) KONSUL_RETURN_IF_ERROR(agent.DeregisterCheck(id));
  }
  agent.AwaitCatalog();
  return http::Response();
}

Answer Override(Call& call) { return SetStatus(call, false); }
Answer EndOverride(Call& call) { return SetStatus(call, true); }

Answer UpdateMetadata(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const catalog::Service* service, Find(call));
  agent::Agent& agent = agent::AgentOf(call);
  record::Texts more;
  for (const auto& [key, value] : call.request.query) more[key] = value;
  if (call.node.access != nullptr) more.erase("token");  // the caller's secret
  more.erase("ns");
  const catalog::Instance instance{.service = *service,
                                   .checks = {agent.state().FindCheck(LeaseOf(service->id))->row}};
  KONSUL_ASSIGN_OR_RETURN(agent::Registration registration,
                          ReadInstance(WithMetadata(instance, more), service->name));
  registration.service.node = service->node;
  registration.checks.resize(1);  // the lease; the status stays
  KONSUL_RETURN_IF_ERROR(agent::Admit(call, registration));
  KONSUL_RETURN_IF_ERROR(agent.RegisterService(std::move(registration), false));
  agent.AwaitCatalog();
  return http::Response();
}

}  // namespace

api::Endpoints LeaseEndpoints() {
  return api::Own(api::With(
      api::Tenancy::kNamed,
      {
          {.method = "POST",
           .path = "/eureka/apps/{app}",
           .name = "eurekaRegister",
           .about = "Register a Eureka instance with the agent.",
           .needs = api::kServiceWrite,
           .handler = &Register},
          {.method = "PUT",
           .path = "/eureka/apps/{instance}",
           .name = "eurekaRenew",
           .about = "Renew the lease of the Eureka instance APP/ID.",
           .needs = api::kServiceWrite,
           .handler = &Renew},
          {.method = "DELETE",
           .path = "/eureka/apps/{instance}",
           .name = "eurekaCancel",
           .about = "Deregister the Eureka instance APP/ID.",
           .needs = api::kServiceWrite,
           .handler = &Cancel},
          {.method = "PUT",
           .path = "/eureka/apps/{instance}/status",
           .name = "eurekaOverride",
           .about = "Override the status of the Eureka instance APP/ID.",
           .needs = api::kServiceWrite,
           .handler = &Override,
           .parameters = {"value"}},
          {.method = "DELETE",
           .path = "/eureka/apps/{instance}/status",
           .name = "eurekaEndOverride",
           .about = "Remove the status override of the Eureka instance APP/ID.",
           .needs = api::kServiceWrite,
           .handler = &EndOverride,
           .parameters = {"value"}},
          {.method = "PUT",
           .path = "/eureka/apps/{instance}/metadata",
           .name = "eurekaMetadata",
           .about = "Add the query parameters to the metadata of the Eureka instance APP/ID.",
           .needs = api::kServiceWrite,
           .handler = &UpdateMetadata},
      }));
}

}  // namespace konsul::eureka
