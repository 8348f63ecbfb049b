// /v1/segment, /v1/segments and /v1/operator/segment (docs/guides/segments.md).
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/api/execute.h"
#include "core/api/list.h"
#include "core/api/reply.h"
#include "core/api/segments.h"
#include "core/base/status.h"
#include "core/catalog/reader.h"
#include "core/record/json.h"
#include "core/record/json_reader.h"
#include "core/state/meta.h"
#include "core/tenancy/segment/enforcer.h"
#include "core/tenancy/segment/feature.h"
#include "core/tenancy/segment/inventory.h"
#include "core/tenancy/segment/policy.h"
#include "core/tenancy/segment/segment.h"

namespace konsul::segment {
namespace {

using api::Answer;
using api::Call;
using record::JsonWriter;

struct Moment {
  std::unique_ptr<api::FrozenTables> tables;
  Policy policy;
};

absl::StatusOr<Moment> Freeze(Call& call) {
  Moment now;
  const auto query = [&](const state::ReadTxn& txn,
                         state::WatchSet& watches) -> absl::StatusOr<Index> {
    watches.Prefix(Segment::kTable, "");
    KONSUL_ASSIGN_OR_RETURN(now.policy, Policy::Read(txn));
    return now.policy.changed();
  };
  KONSUL_ASSIGN_OR_RETURN(now.tables, api::Freeze(call, query));
  return now;
}

Answer List(Call& call) { return api::ListAll<Segment>(call, &api::AlwaysVisible); }

// In Consul's form, where the default segment has no name.
Answer ListNames(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const Moment now, Freeze(call));
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginArray();
    json.String("");
    for (const auto& [name, row] : now.policy.segments()) {
      if (name != kDefault) json.String(name);
    }
    json.EndArray();
  });
}

Answer Show(Call& call) {
  KONSUL_RETURN_IF_ERROR(ValidateName(call.rest));
  KONSUL_ASSIGN_OR_RETURN(const Moment now, Freeze(call));
  const auto found = now.policy.segments().find(call.rest);
  if (found != now.policy.segments().end()) return api::RecordReply(call.request, found->second);
  return http::Response::Text(404, absl::StrCat("Segment \"", call.rest, "\" is not defined"));
}

Answer Run(Call& call, const Write& write) {
  KONSUL_RETURN_IF_ERROR(write.row.Validate());
  KONSUL_RETURN_IF_ERROR(api::ExecuteAsServer(call.node, write).status());
  return api::BoolReply(call.request, true);
}

Answer Put(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, record::ParseJson(call.request.body));
  Segment row;
  KONSUL_RETURN_IF_ERROR(record::ReadJson(body, record::Others::kRefused, row));
  if (!row.name.empty() && row.name != call.rest) {
    return absl::InvalidArgumentError("A segment cannot be renamed: Name must match the path");
  }
  row.name = std::string(call.rest);
  return Run(call, {.row = std::move(row)});
}

Answer Delete(Call& call) {
  return Run(call, {.row = {.name = std::string(call.rest)}, .remove = true});
}

Answer Check(Call& call) {
  const std::string from(call.request.Query("from").value_or(""));
  const std::string to(call.request.Query("to").value_or(""));
  if (from.empty() || to.empty()) {
    return absl::InvalidArgumentError("Missing segment name: use ?from=NAME&to=NAME");
  }
  KONSUL_RETURN_IF_ERROR(ValidateName(from));
  KONSUL_RETURN_IF_ERROR(ValidateName(to));
  KONSUL_ASSIGN_OR_RETURN(const Moment now, Freeze(call));
  const Policy& policy = now.policy;
  const std::set<std::string> names = policy.Discovered(from);
  const auto reason = [&]() -> std::string {
    if (policy.segments().empty()) return "no segments are defined";
    if (from == to) return "a segment always discovers itself";
    if (!policy.segments().contains(from)) {
      return absl::StrCat(from, " is not defined, so it discovers only itself");
    }
    const bool lists = names.contains(to) || names.contains(kEvery);
    return absl::StrCat("the Discover list of ", from, lists ? " contains " : " does not contain ",
                        lists && !names.contains(to) ? kEvery : to);
  };
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginObject();
    json.Add("From", from);
    json.Add("To", to);
    json.Add("Allowed", policy.Allows(from, to));
    json.Add("Reason", reason());
    json.EndObject();
  });
}

Answer Self(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const Moment now, Freeze(call));
  KONSUL_ASSIGN_OR_RETURN(const Client client,
                          Client::Of(api::Origin::Of(call.request), now.policy, call.node));
  const std::set<std::string> names = api::SeesAllSegments(call.caller)
                                          ? std::set<std::string>{kEvery}
                                          : now.policy.Discovered(client.segment);
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginObject();
    json.Add("Segment", client.segment);
    json.Add("Source", client.source);
    json.Add("Restricted", !names.contains(kEvery));
    json.Key("Discover");
    json.BeginArray();
    for (const std::string& name : names) json.String(name);
    json.EndArray();
    json.EndObject();
  });
}

Answer Members(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const Moment now, Freeze(call));
  KONSUL_ASSIGN_OR_RETURN(const Inventory all, Inventory::Read(*now.tables, now.policy, "", ""));
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginArray();
    for (const auto& [name, members] : all.segments) {
      json.BeginObject();
      json.Add("Name", name);
      json.Add("Defined", now.policy.segments().contains(name));
      json.Add("Nodes", members.nodes);
      json.Add("Instances", members.instances);
      json.EndObject();
    }
    json.EndArray();
  });
}

Answer Nftables(Call& call) {
  const absl::string_view node = call.request.Query("node").value_or("");
  const std::string segment(call.request.Query("segment").value_or(""));
  if (node.empty() == segment.empty()) {
    return absl::InvalidArgumentError("Name either a node or a segment: ?node= or ?segment=");
  }
  KONSUL_ASSIGN_OR_RETURN(const Moment now, Freeze(call));
  KONSUL_ASSIGN_OR_RETURN(const auto known, catalog::FindNode(*now.tables, node));
  KONSUL_ASSIGN_OR_RETURN(const Inventory all,
                          Inventory::Read(*now.tables, now.policy, node, segment));
  // An empty ruleset for a misspelled name would open all ports.
  if (!known && !all.segments.contains(segment)) {
    return absl::NotFoundError(absl::StrCat(node.empty() ? "No segment \"" : "No node \"",
                                            absl::Utf8SafeCEscape(node.empty() ? segment : node),
                                            "\" in the catalog"));
  }
  KONSUL_ASSIGN_OR_RETURN(const std::string ruleset, all.Nftables(*now.tables, now.policy));
  return http::Response::Text(200, ruleset);
}

}  // namespace

api::Endpoints MakeEndpoints() {
  using api::Reads;
  const api::Schema schema = {"Segment", &record::Describe<Segment>};
  return {
      {.method = "GET",
       .path = "/v1/operator/segment",
       .name = "operatorSegmentList",
       .about = "List the names of the network segments.",
       .needs = api::kOperatorRead,
       .handler = &ListNames,
       .reads = Reads::kConsistency},
      {.method = "GET",
       .path = "/v1/segments",
       .name = "segmentList",
       .about = "List network segments.",
       .needs = api::kOperatorRead,
       .handler = &List,
       .reads = Reads::kBlocking,
       .records = {schema}},
      {.method = "GET",
       .path = "/v1/segment/{name}",
       .name = "segmentRead",
       .about = "Read a network segment.",
       .needs = api::kOperatorRead,
       .handler = &Show,
       .reads = Reads::kBlocking,
       .records = {schema}},
      {.method = "PUT",
       .path = "/v1/segment/{name}",
       .name = "segmentWrite",
       .about = "Create or replace a network segment.",
       .needs = api::kOperatorWrite,
       .handler = &Put,
       .records = {schema},
       .conflict_status = 409},
      {.method = "DELETE",
       .path = "/v1/segment/{name}",
       .name = "segmentDelete",
       .about = "Delete a network segment.",
       .needs = api::kOperatorWrite,
       .handler = &Delete},
      {.method = "GET",
       .path = "/v1/segments/check",
       .name = "segmentCheck",
       .about = "Test whether one network segment may discover another.",
       .needs = api::kOperatorRead,
       .handler = &Check,
       .reads = Reads::kConsistency,
       .parameters = {"from", "to"}},
      {.method = "GET",
       .path = "/v1/segments/self",
       .name = "segmentSelf",
       .about = "Show the caller's network segment and the segments that it may discover.",
       .needs = api::kAnyToken,
       .handler = &Self,
       .reads = Reads::kConsistency},
      {.method = "GET",
       .path = "/v1/segments/members",
       .name = "segmentMembers",
       .about = "Count the nodes and service instances in each network segment.",
       .needs = api::kOperatorRead,
       .handler = &Members,
       .reads = Reads::kConsistency},
      {.method = "GET",
       .path = "/v1/segments/nftables",
       .name = "segmentNftables",
       .about = "Generate nftables rules that enforce the network segments on service ports.",
       .needs = api::kOperatorRead,
       .handler = &Nftables,
       .reads = Reads::kConsistency,
       .parameters = {"node", "segment"}},
  };
}

}  // namespace konsul::segment
