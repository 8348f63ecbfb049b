// /v1/stream/services: docs/reference/api/stream.md.
#include <memory>
#include <utility>

#include "core/api/endpoint.h"
#include "core/api/events.h"
#include "core/api/segments.h"
#include "core/base/status.h"
#include "core/catalog/access.h"
#include "core/catalog/stream.h"

namespace konsul::catalog {
namespace {

api::Answer Open(api::Call& call) {
  ServiceStream::Request wanted;
  wanted.consistency = call.read.consistency;
  KONSUL_ASSIGN_OR_RETURN(wanted.after, api::ParseLastEvent(call.request));
  KONSUL_ASSIGN_OR_RETURN(wanted.wanted, Wanted::Read(call.request));
  for (const absl::string_view name : call.request.QueryAll("service")) {
    if (name.empty()) return absl::InvalidArgumentError("Missing service name");
    wanted.names.emplace_back(name);
    NoteInstanceRead(call.caller, name);
  }
  if (wanted.names.empty()) NoteInstanceRead(call.caller, "");
  wanted.identity = call.caller.identity;
  // What the client knows was filtered by other rights.
  if (wanted.identity != nullptr && wanted.after < wanted.identity->changed) wanted.after.reset();
  // Or by other segments. A restricted stream also has to know which instances its client has.
  wanted.restricted = api::IsRestricted(call.caller);
  // The new state must not be older than the client's.
  if (wanted.restricted && wanted.after > call.node.streams.changes.end() &&
      wanted.consistency == server::Consistency::kStale)
    wanted.consistency = server::Consistency::kDefault;
  const auto& view = call.caller.segment;
  if (wanted.restricted || (view != nullptr && wanted.after < view->changed)) wanted.after.reset();
  KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<ServiceStream> stream,
                          ServiceStream::Open(call.node, std::move(wanted)));
  return api::EventReply(std::move(stream), &call.node);
}

}  // namespace

api::Endpoints StreamEndpoints() {
  return {{.method = "GET",
           .path = "/v1/stream/services",
           .name = "streamServices",
           .about = "Stream service instances and health changes as server-sent events.",
           .needs = api::kServiceRead,
           .handler = &Open,
           .reads = api::Reads::kConsistency,
           .parameters = {"service", "passing", "tag", "node-meta", "index"},
           .uses = api::Uses::kNamedServicesOrAll}};
}

}  // namespace konsul::catalog
