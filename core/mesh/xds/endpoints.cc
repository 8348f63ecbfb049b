// The status of proxies: those of this agent, and the rejections in the datacenter
// (docs/reference/xds.md).
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/api/execute.h"
#include "core/api/flag.h"
#include "core/api/list.h"
#include "core/api/mesh.h"
#include "core/api/namespaces.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/catalog/reader.h"
#include "core/mesh/config/request.h"
#include "core/mesh/defaults/name.h"
#include "core/mesh/xds/feature.h"
#include "core/mesh/xds/messages.h"
#include "core/mesh/xds/peer.h"
#include "core/mesh/xds/protobuf.h"
#include "core/mesh/xds/proxies.h"
#include "core/mesh/xds/report.h"
#include "core/mesh/xds/reporter.h"
#include "core/mesh/xds/resources.h"
#include "core/mesh/xds/types.h"
#include "core/record/codec.h"
#include "core/record/json.h"
#include "core/record/json_reader.h"
#include "core/record/text.h"
#include "core/state/meta.h"
#include "core/state/rows.h"

namespace konsul::xds {
namespace {

namespace json = boost::json;
using api::Access;
using api::Answer;
using api::Call;
using record::JsonWriter;

const Proxies* ProxiesOf(const Call& call) {
  const auto* shared = call.node.Find<api::Mesh>();
  return shared == nullptr ? nullptr : shared->proxies;
}

void WriteStream(const Stream& stream, JsonWriter& out) {
  const auto version = [](uint64_t hash) { return hash == 0 ? "" : VersionText(hash); };
  out.BeginObject();
  out.Add("ProxyID", stream.proxy_id);
  out.Add("Service", stream.service);
  out.Add("Kind", stream.kind);
  out.Add("Protocol", stream.protocol == Protocol::kDelta ? "delta" : "sotw");
  out.Add("Address", stream.address);
  out.Add("UserAgent", stream.user_agent);
  out.Add("Connected", record::FormatRfc3339(stream.connected));
  out.Add("Status", stream.State());
  out.Key("Problems");
  out.BeginArray();
  if (const std::string text = stream.subscription->problem(); !text.empty()) out.String(text);
  for (const std::string& text : stream.config.problems()) out.String(text);
  out.EndArray();
  out.Key("Types");
  out.BeginArray();
  for (const Type type : kTypes) {
    const Peer::Status status = stream.StatusOf(type);
    if (!status.requested) continue;
    out.BeginObject();
    out.Add("Type", kTypeNames[type]);
    out.Add("Resources", status.resources);
    out.Add("Status", stream.config.snapshot() == nullptr ? "waiting"
                      : !status.error.empty()             ? "rejected"
                      : status.pending                    ? "pending"
                                                          : "synced");
    out.Add("Sent", version(status.sent));
    out.Add("Accepted", version(status.accepted));
    out.Add("Error", status.error);
    out.EndObject();
  }
  out.EndArray();
  out.EndObject();
}

void WriteBuiltIn(const BuiltIn& proxy, JsonWriter& out) {
  out.BeginObject();
  out.Add("ProxyID", proxy.report.proxy_id);
  out.Add("Service", proxy.report.service);
  out.Add("Kind", "connect-proxy");
  out.Add("Protocol", "built-in");
  out.Add("Address", proxy.address);
  out.Add("UserAgent", "konsulctl");
  out.Add("Connected", record::FormatRfc3339(proxy.connected));
  out.Add("Status", proxy.report.rejections.empty() ? "synced" : "rejected");
  out.Key("Problems");
  out.BeginArray();
  if (!proxy.problem.empty()) out.String(proxy.problem);
  for (const Rejection& each : proxy.report.rejections) out.String(each.message);
  out.EndArray();
  out.Key("Types");
  out.BeginArray();
  out.EndArray();
  out.EndObject();
}

Answer ListStreams(Call& call) {
  if (call.request.Query("ns") == api::kAllNamespaces ||
      call.request.headers.Get(api::kNamespaceHeader) == api::kAllNamespaces) {
    return absl::InvalidArgumentError("proxies are listed for one namespace at a time, not for *");
  }
  KONSUL_RETURN_IF_ERROR(mesh::CheckTenancy(call.request));
  http::Response response = api::JsonReply(call.request, [&](JsonWriter& out) {
    out.BeginArray();
    if (const Proxies* const proxies = ProxiesOf(call)) {
      for (const auto& [number, stream] : proxies->streams()) {
        if (stream.subscription == nullptr || stream.name_space != call.caller.name_space) continue;
        const bool visible = stream.service.empty()
                                 ? call.caller.Sees(api::Resource::kAgent, call.node.options.name)
                                 : call.caller.Sees(api::Resource::kService, stream.service);
        if (visible) WriteStream(stream, out);
      }
    }
    if (const Reporter* const reporter = call.node.Find<Reporter>()) {
      for (const auto& [key, proxy] : reporter->built_ins()) {
        if (key[0] == call.caller.name_space && proxy.expires > call.node.env.clock.Now() &&
            call.caller.Sees(api::Resource::kService, proxy.report.service))
          WriteBuiltIn(proxy, out);
      }
    }
    out.EndArray();
  });
  KONSUL_RETURN_IF_ERROR(call.node.replies.Check(response.body.size()));
  return response;
}

Answer Dump(Call& call) {
  KONSUL_RETURN_IF_ERROR(mesh::CheckTenancy(call.request));
  const Stream* found = nullptr;
  if (const Proxies* const proxies = ProxiesOf(call)) {
    for (const auto& [number, stream] : proxies->streams()) {
      if (stream.proxy_id != call.rest || stream.config.snapshot() == nullptr) continue;
      if (stream.name_space != call.caller.name_space) continue;
      if (found == nullptr || stream.authorized || !found->authorized) found = &stream;
    }
  }
  if (found == nullptr) {
    return absl::NotFoundError(absl::StrCat("No proxy \"", absl::Utf8SafeCEscape(call.rest),
                                            "\" receives xDS configuration from this agent"));
  }
  KONSUL_RETURN_IF_ERROR(
      found->service.empty()
          ? call.caller.Require(api::Resource::kAgent, call.node.options.name, Access::kWrite)
          : call.caller.Require(api::Resource::kService, found->service, Access::kWrite));
  constexpr ByType<const char*> kKeys = {
      {"Secrets", "Clusters", "Endpoints", "Listeners", "Routes"}};
  const Resources resources = found->config.resources();  // the stream may end while this yields
  json::object dump;
  for (const Type type : kTypes) {
    json::array& list = dump[kKeys[type]].emplace_array();
    for (const auto& [name, resource] : resources[type]) {
      KONSUL_ASSIGN_OR_RETURN(list.emplace_back(nullptr),
                              Decode(MessageOf(type), resource->bytes, Sensitive::kRedacted));
      KONSUL_RETURN_IF_ERROR(call.node.env.scheduler.YieldInBackground());
    }
  }
  http::Response response = mesh::ValueReply(call.request, std::move(dump));
  KONSUL_RETURN_IF_ERROR(call.node.replies.Check(response.body.size()));
  return response;
}

Answer ListReports(Call& call) {
  KONSUL_RETURN_IF_ERROR(mesh::CheckTenancy(call.request));
  const auto visible = [](const policy::Authorizer& rights, absl::string_view,
                          absl::string_view value) -> absl::StatusOr<bool> {
    KONSUL_ASSIGN_OR_RETURN(const Report report, record::Decode<Report>(value));
    return rights.Reads(api::Resource::kService, report.service) &&
           rights.Reads(api::Resource::kNode, report.node);
  };
  KONSUL_ASSIGN_OR_RETURN(const bool all, api::ParseFlag(call.request, "all"));
  return api::ListAll<Report>(
      call, visible,
      [service = std::string(call.request.Query("service").value_or("")),
       all](const Report& report) {
        return (all || !report.rejections.empty()) &&
               (service.empty() || absl::EqualsIgnoreCase(report.service, service));
      });
}

// Reads the members that agents and built-in proxies both send, and validates the result.
absl::Status ReadReport(record::JsonReader& reader, Report& report) {
  reader.Read("Service", report.service);
  if (const json::array* const list = reader.List("Rejections")) {
    for (const json::value& item : *list) {
      record::JsonReader each(item);
      each.Read("Type", report.rejections.emplace_back().type);
      each.Read("Message", report.rejections.back().message);
      KONSUL_RETURN_IF_ERROR(record::Within("Rejections", each.status()));
    }
  }
  KONSUL_RETURN_IF_ERROR(reader.status());
  return report.Validate();
}

// Of the sidecar in the path; empty if the caller sees no such registration. Suspends.
std::string RegisteredDestination(const Call& call) {
  const auto* shared = call.node.Find<api::Mesh>();
  if (shared == nullptr) return "";
  const mesh::Name id(call.rest, call.caller.name_space);
  http::Request lookup{.target = id.Target("/v1/agent/service/"),
                       .path = "/v1/agent/service/" + id.name,
                       .query = {{"ns", id.space}}};
  lookup.headers.Set("X-Consul-Token", call.caller.secret);
  const json::value found = record::ParseJson(shared->ask(lookup).body).value_or(nullptr);
  return record::JsonView(found)["Proxy"]["DestinationServiceName"].Text();
}

Answer PutBuiltIn(Call& call) {
  KONSUL_RETURN_IF_ERROR(mesh::CheckTenancy(call.request));
  KONSUL_ASSIGN_OR_RETURN(const json::value body, record::ParseJson(call.request.body));
  record::JsonReader reader(body);
  // The reporter sets the node.
  BuiltIn proxy{.report = {.node = "-", .proxy_id = std::string(call.rest), .program = "built-in"},
                .address = call.request.peer.ToString()};
  bool stopped = false;
  reader.Read("Problem", proxy.problem);
  reader.Read("Stopped", stopped);
  KONSUL_RETURN_IF_ERROR(ReadReport(reader, proxy.report));
  const std::string& service = proxy.report.service;
  if (service.empty() || proxy.problem.size() > Report::kTextMax) {
    return absl::InvalidArgumentError(
        absl::StrCat("Service is required, and Problem may have ", Report::kTextMax, " bytes"));
  }
  KONSUL_RETURN_IF_ERROR(call.caller.Require(api::Resource::kService, service, Access::kWrite));
  // Otherwise any service could replace the report of another one's sidecar.
  proxy.registered = RegisteredDestination(call) == service;
  if (!stopped) proxy.expires = call.node.env.After(Reporter::kBuiltInTtl);
  KONSUL_RETURN_IF_ERROR(call.node.Get<Reporter>().SetBuiltIn(
      std::string(call.caller.name_space), call.caller.secret, std::move(proxy)));
  return api::BoolReply(call.request, true);
}

// Writes to the log only if the report differs from the stored one.
Answer PutReport(Call& call) {
  KONSUL_RETURN_IF_ERROR(mesh::CheckTenancy(call.request));
  KONSUL_ASSIGN_OR_RETURN(const json::value body, record::ParseJson(call.request.body));
  record::JsonReader reader(body);
  Report report;
  reader.Read("Node", report.node);
  reader.Read("ProxyID", report.proxy_id);
  reader.Read("Program", report.program);
  KONSUL_RETURN_IF_ERROR(ReadReport(reader, report));
  // Rejections are still stored during an upgrade; the agent's next refresh adds the program.
  if (state::LevelOf(*call.node.store.Read()) < state::kLevelZones) report.program.clear();
  const bool removes = report.empty();
  const bool by_agent =
      removes && call.caller.Allows(api::Resource::kNode, report.node, Access::kWrite);
  if (!by_agent) {
    KONSUL_RETURN_IF_ERROR(
        call.caller.Require(api::Resource::kService, report.service, Access::kWrite));
  }
  std::optional<catalog::Service> proxy;
  std::optional<Report> stored;
  const auto query = [&](const state::ReadTxn& txn, state::WatchSet&) -> absl::StatusOr<Index> {
    KONSUL_ASSIGN_OR_RETURN(proxy, catalog::FindService(txn, report.node, report.proxy_id));
    KONSUL_ASSIGN_OR_RETURN(stored, state::FindRow<Report>(txn, report.Key()));
    return state::LastChange(txn, Report::kTable);
  };
  KONSUL_RETURN_IF_ERROR(api::Read(call, query));
  if (removes && !stored) return api::BoolReply(call.request, true);
  if (!proxy) return absl::NotFoundError("The proxy is not in the catalog");
  if (!by_agent) {
    KONSUL_RETURN_IF_ERROR(
        call.caller.Require(api::Resource::kService, proxy->name, Access::kWrite));
  }
  if (!stored || !state::SameRow(report, *stored)) {
    if (call.node.scope != 0)
      KONSUL_RETURN_IF_ERROR(api::RequireLevel(call.node, state::kLevelZones));
    KONSUL_RETURN_IF_ERROR(api::ExecuteAsServer(call.node, report).status());
  }
  return api::BoolReply(call.request, true);
}

}  // namespace

api::Endpoints MakeEndpoints() {
  const api::Schema schema = {"ProxyReport", &record::Describe<Report>};
  return {
      {.method = "GET",
       .path = "/v1/agent/connect/proxies",
       .name = "agentConnectProxies",
       .about = "List the xDS streams and built-in proxies of this agent.",
       .needs = api::kServiceRead.Rows(),
       .handler = &ListStreams,
       .own = true,
       .tenancy = api::Tenancy::kNamed},
      {.method = "PUT",
       .path = "/v1/agent/connect/proxy-status/{id}",
       .name = "agentConnectProxyStatus",
       .about = "Report the status of a built-in proxy. The proxy calls this.",
       .needs = api::kServiceWrite,
       .handler = &PutBuiltIn,
       .own = true,
       .tenancy = api::Tenancy::kNamed},
      {.method = "GET",
       .path = "/v1/agent/connect/xds/{id}",
       .name = "agentConnectXds",
       .about = "Read the xDS resources of a connected proxy, without private keys.",
       .needs = api::kServiceWrite,
       .handler = &Dump,
       .own = true,
       .tenancy = api::Tenancy::kNamed},
      {.method = "GET",
       .path = "/v1/connect/rejections",
       .name = "connectRejections",
       .about = "List the proxies that currently reject part of their configuration.",
       .needs = api::kServiceRead.Rows(api::Resource::kNode),
       .handler = &ListReports,
       .reads = api::Reads::kBlocking,
       .parameters = {"service", "all"},
       .records = {schema}},
      {.method = "PUT",
       .path = kReportPath,
       .name = "connectReportRejections",
       .about = "Store or clear the rejections of a proxy. Agents call this.",
       .needs = api::kServiceWrite,
       .handler = &PutReport,
       .records = {schema}},
  };
}

}  // namespace konsul::xds
