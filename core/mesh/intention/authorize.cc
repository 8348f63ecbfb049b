// /v1/agent/connect/authorize. A client agent reads the intentions through its response cache,
// which follows them with a blocking query and keeps them while the servers are down.
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/api/mesh.h"
#include "core/api/runtimes.h"
#include "core/base/status.h"
#include "core/http/await.h"
#include "core/http/uri.h"
#include "core/mesh/ca/spiffe.h"
#include "core/mesh/config/request.h"
#include "core/mesh/intention/feature.h"
#include "core/mesh/intention/handlers.h"
#include "core/mesh/intention/intention.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"

namespace konsul::intention {
namespace {

namespace json = boost::json;
using record::JsonView;

constexpr size_t kResponseMax = 8 << 20;

struct AuthorizationCounts final : api::Runtime {
  explicit AuthorizationCounts(api::Node&) {}

  void AppendMetrics(std::vector<api::Reading>& readings) override {
    if (allowed + denied == 0) return;
    for (const auto& [result, count] : {std::pair("allow", allowed), {"deny", denied}}) {
      readings.push_back({"konsul_connect_authorizations_total",
                          "Decisions of /v1/agent/connect/authorize.",
                          {{"result", result}},
                          static_cast<double>(count)});
    }
  }

  uint64_t allowed = 0, denied = 0;
};

struct Decision {
  bool allowed;
  std::string reason;
};

absl::StatusOr<Decision> Decide(const api::Call& call, const ca::ServiceId& client,
                                const std::string& target) {
  if (client.partition != "default")
    return Decision{false, "The client is not in the default partition"};
  const std::string name = absl::StrCat("default/", call.caller.name_space, "/", target);
  json::value matches;
  KONSUL_ASSIGN_OR_RETURN(const http::Response response,
                          Query(call, "/v1/connect/intentions/match",
                                {{"by", "destination"},
                                 {"name", name},
                                 {call.node.options.server ? "stale" : "cached", ""}},
                                matches));
  // The only member. Its key may differ from `name`, if that is not UTF-8.
  if (!matches.is_object() || matches.get_object().size() != 1) {
    return absl::InternalError("unexpected response from /v1/connect/intentions/match");
  }
  for (const json::value& intention : JsonView(matches.get_object().begin()->value()).Array()) {
    if (!mesh::Name::OfSource(JsonView(intention)).Covers({client.service, client.name_space}))
      continue;
    const absl::string_view action =
        JsonView(intention)["JWT"] ? "" : JsonView(intention)["Action"].TextView();
    return Decision{action == "allow",
                    absl::StrCat("Matched ", action.empty() ? "L7" : "L4",
                                 " intention: ", Describe(intention.get_object()))};
  }
  if (mesh::DeniesUnmatched(JsonView(matches.get_object().begin()->value()))) {
    return Decision{false, "The intention for default/* also restricts other namespaces"};
  }
  const bool configured = !call.node.Get<api::Mesh>().options.default_intention_policy.empty();
  return Decision{response.headers.Get(kDefaultHeader) == "allow",
                  configured ? "Default intention policy" : "Default behavior configured by ACLs"};
}

}  // namespace

absl::StatusOr<http::Response> Query(const api::Call& call, const std::string& path,
                                     std::vector<http::QueryParameter> query, json::value& body) {
  if (std::none_of(query.begin(), query.end(), [](const auto& each) { return each.key == "ns"; })) {
    query.push_back({"ns", std::string(call.caller.name_space)});
  }
  // The caller's origin selects its network segment, and whether the default token applies.
  http::Request request{.target = http::BuildTarget(path, query),
                        .path = path,
                        .query = std::move(query),
                        .peer = call.request.peer,
                        .agent = call.request.agent,
                        .forwarded = call.request.forwarded};
  if (!call.caller.secret.empty()) request.headers.Set("X-Consul-Token", call.caller.secret);
  KONSUL_ASSIGN_OR_RETURN(
      http::Response response,
      http::Await(call.node.env, call.node.root.Get<api::Mesh>().ask, std::move(request)));
  KONSUL_RETURN_IF_ERROR(http::GatherBody(call.node.env, response, kResponseMax));
  if (response.status == 403) return absl::PermissionDeniedError(response.body);
  if (response.status == 429) return absl::ResourceExhaustedError(response.body);
  if (response.status != 200) return absl::UnavailableError(response.body);
  boost::system::error_code error;
  body = json::parse(response.body, error);
  if (error) return absl::InternalError(absl::StrCat("unexpected response from ", path));
  return response;
}

api::Answer AuthorizeConnection(api::Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckRequest(call));
  KONSUL_ASSIGN_OR_RETURN(const json::value body, record::ParseJson(call.request.body));
  record::JsonReader reader(body);
  std::string target, uri;
  reader.Read("Target", target);
  reader.Read("ClientCertURI", uri);

  KONSUL_RETURN_IF_ERROR(reader.status());
  if (target.empty()) return absl::InvalidArgumentError("Target service must be specified");

  // As in Consul, the trust domain is left to the caller's verification of the certificate.
  const auto client = ca::ParseServiceUri(uri);
  if (!client) return absl::InvalidArgumentError("ClientCertURI not a valid Service identifier");
  KONSUL_RETURN_IF_ERROR(call.caller.Require(api::Resource::kService, target, api::Access::kWrite));
  if (call.node.Find<api::Mesh>() == nullptr) {
    return absl::UnavailableError("this node does not serve the service mesh");
  }
  KONSUL_ASSIGN_OR_RETURN(const Decision decision, Decide(call, *client, target));
  auto& counts = call.node.Get<AuthorizationCounts>();
  ++(decision.allowed ? counts.allowed : counts.denied);
  return mesh::ValueReply(
      call.request, json::object{{"Authorized", decision.allowed}, {"Reason", decision.reason}});
}

void AddRuntimes(api::Runtimes& runtimes) { runtimes.Add<AuthorizationCounts>(); }

}  // namespace konsul::intention
