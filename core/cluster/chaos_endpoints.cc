// Fault injection into the agent's own process (docs/reference/api/chaos.md).
#include "core/api/endpoint.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/cluster/feature.h"
#include "core/env/fault_control.h"
#include "core/record/text.h"

namespace konsul::cluster {
namespace {

void Write(const env::FaultEntry& entry, record::JsonWriter& json) {
  json.BeginObject();
  json.Add("ID", entry.id);
  json.Add("Kind", entry.kind);
  json.Add("Count", entry.count);
  json.Add("Active", entry.active);
  json.Add("ExpiresIn", record::FormatDuration(entry.expires_in));
  json.EndObject();
}

api::Answer Reply(const api::Call& call, const absl::StatusOr<env::FaultEntry>& entry) {
  KONSUL_RETURN_IF_ERROR(entry.status());
  return api::JsonReply(call.request, [&](record::JsonWriter& json) { Write(*entry, json); });
}

api::Answer Put(const api::Call& call, env::FaultControl& faults) {
  return Reply(call, faults.Put(call.rest, call.request.body));
}

api::Answer Remove(const api::Call& call, env::FaultControl& faults) {
  return Reply(call, faults.Remove(call.rest));
}

api::Answer List(const api::Call& call, env::FaultControl& faults) {
  return api::JsonReply(call.request, [&](record::JsonWriter& json) {
    json.BeginArray();
    for (const env::FaultEntry& entry : faults.List()) Write(entry, json);
    json.EndArray();
  });
}

template <auto kHandler>
api::Answer IfEnabled(api::Call& call) {
  auto* target = dynamic_cast<env::FaultTarget*>(&call.node.process);
  if (target != nullptr && target->faults() != nullptr) return kHandler(call, *target->faults());
  return http::Response::Text(403,
                              "Fault injection is disabled on this agent: restart it with "
                              "-enable-chaos, or set enable_chaos = true");
}

}  // namespace

api::Endpoints ChaosEndpoints() {
  return api::Own({
      {.method = "GET",
       .path = "/v1/agent/chaos/faults",
       .name = "agentChaosList",
       .about = "List the faults injected into the agent.",
       .needs = api::kOperatorRead,
       .handler = &IfEnabled<&List>},
      {.method = "PUT",
       .path = "/v1/agent/chaos/faults/{id}",
       .name = "agentChaosPut",
       .about = "Inject a fault into the agent, or renew its lease.",
       .needs = api::kOperatorWrite,
       .handler = &IfEnabled<&Put>,
       .conflict_status = 409},
      {.method = "DELETE",
       .path = "/v1/agent/chaos/faults/{id}",
       .name = "agentChaosDelete",
       .about = "Heal an injected fault.",
       .needs = api::kOperatorWrite,
       .handler = &IfEnabled<&Remove>},
  });
}

}  // namespace konsul::cluster
