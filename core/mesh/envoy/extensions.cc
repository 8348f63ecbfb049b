// The Lua and external authorization extensions, as filters in the generated listeners.
#include <algorithm>
#include <string>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "core/mesh/defaults/extension.h"
#include "core/mesh/defaults/header_value.h"
#include "core/mesh/envoy/parts.h"

namespace konsul::envoy {
namespace {

namespace json = boost::json;

constexpr Duration kAuthorizerTimeout = 1s;

// Scripts written for Consul find the caller's identity in this metadata.
constexpr char kIdentityScript[] = R"(function envoy_on_request(request)
  local info = request:streamInfo()
  local tls = info:downstreamSslConnection()
  local uri = tls and tls:uriSanPeerCertificate()[1] or ""
  local domain, space, datacenter, service = uri:match("^spiffe://(.-)/ns/(.-)/dc/(.-)/svc/(.*)$")
  for key, value in pairs({["trust-domain"] = domain, partition = domain and "default",
                           namespace = space, datacenter = datacenter, service = service}) do
    info:dynamicMetadata():set("consul", key, value)
  end
end)";

Message LuaFilter(const char* name, const std::string& script) {
  return Extension("", "filters.http.lua.v3.Lua", {"default_source_code.inline_string", script})
      .Set("name", name);
}

void SetPatterns(JsonView patterns, const std::string& path, Message& to) {
  for (const JsonView each : patterns.List()) {
    const Message regex("safe_regex.regex", each["SafeRegex"].Text());
    to.Add(path + ".patterns", StringMatcher(each, "").value_or(regex));
  }
}

void SetHeaders(JsonView pairs, const char* path, Message& to) {
  for (const JsonView each : pairs.List()) {
    const central::HeaderValue value =
        central::ReadHeaderValue(each["Value"].TextView(), central::Author::kOwnerOfProxy);
    to.Add(path, Message("key", each["Key"].Text()).Set("value", value.format));
  }
}

// Adds a cluster unless the authorizer is a known upstream. That cluster has no endpoints while the
// upstream is unknown, so requests are denied.
std::string AuthorizerCluster(Context& context, const central::Extension& extension) {
  const std::string id = extension.UpstreamId(mesh::Name::FromKey(context.identity).space);
  const std::string uri = extension.Service()["Target"]["URI"].Text();
  const auto upstream = std::ranges::find(context.snapshot.upstreams, id, &proxycfg::Upstream::id);
  if (upstream != context.snapshot.upstreams.end()) return DefaultCluster(context, *upstream);
  const std::string name = id + uri;
  if (context.out.clusters.contains(name)) return name;
  const central::Server server = central::AuthorizerAt(uri).value_or(central::Server());
  AddLocalCluster(context, name, SocketAddress(server.host, server.port),
                  extension.UsesGrpc() ? "grpc" : "http");
  if (uri.empty()) {
    context.out.clusters[name].erase("load_assignment");
    context.out.problems.push_back("requests are denied while the upstream " + id + " is unknown");
  }
  return name;
}

// The members that the HTTP and the network filter share. An error of the authorizer denies.
Message Authorization(Context& context, const central::Extension& extension) {
  const JsonView config = extension.Config(), service = extension.Service();
  const std::string cluster = AuthorizerCluster(context, extension);
  context.out.authorizers.insert(cluster);
  const JsonView own_timeout = service["Target"]["Timeout"];
  const Duration timeout = own_timeout ? own_timeout.Time() : kAuthorizerTimeout;
  Message filter("stat_prefix", config["StatPrefix"].Text("response"));
  filter.Set("transport_api_version", "V3")
      .Set("include_peer_certificate", config["IncludePeerCertificate"].IsTrue())
      .SetText("bootstrap_metadata_labels_key", config["BootstrapMetadataLabelsKey"]);
  if (extension.UsesGrpc()) {
    SetHeaders(service["InitialMetadata"], "grpc_service.initial_metadata", filter);
    return filter.Set("grpc_service.envoy_grpc.cluster_name", cluster)
        .Set("grpc_service.envoy_grpc.authority", service["Authority"].Text("localhost"))
        .Set("grpc_service.timeout", timeout);
  }
  filter.Set("http_service.server_uri", Message("uri", cluster).Set("cluster", cluster))
      .Set("http_service.server_uri.timeout", timeout)
      .SetText("http_service.path_prefix", service["PathPrefix"]);
  const JsonView request = service["AuthorizationRequest"];
  SetPatterns(request["AllowedHeaders"], "allowed_headers", filter);
  SetHeaders(request["HeadersToAdd"], "http_service.authorization_request.headers_to_add", filter);
  for (const auto& [name, patterns] : service["AuthorizationResponse"].Members()) {
    SetPatterns(patterns, "http_service.authorization_response." + SnakeCase(name), filter);
  }
  return filter;
}

Message HttpAuthorization(Context& context, const central::Extension& extension) {
  const JsonView config = extension.Config();
  Message filter = Authorization(context, extension);
  filter.Set("clear_route_cache", config["ClearRouteCache"].IsTrue())
      .SetCount("status_on_error.code", config["StatusOnError"]);
  for (const std::string& name : config["MetadataContextNamespaces"].Texts())
    filter.Add("metadata_context_namespaces", name);
  if (const JsonView body = config["WithRequestBody"]) {
    filter.SetCount("with_request_body.max_request_bytes", body["MaxRequestBytes"])
        .Set("with_request_body.allow_partial_message", body["AllowPartialMessage"].IsTrue())
        .Set("with_request_body.pack_as_bytes", body["PackAsBytes"].IsTrue());
  }
  return Extension("filters.http.ext_authz", "filters.http.ext_authz.v3.ExtAuthz", filter);
}

// Never after the last of `filters`, which forwards the traffic.
void Insert(Message filter, JsonView options, json::array& filters) {
  const std::string location = options["Location"].Text();
  size_t position = location == "First" ? 0 : filters.size();
  for (size_t i = 0; i < filters.size() && location.ends_with("Match"); ++i) {
    if (!JsonView(filters[i])["name"].Text().starts_with(options["FilterName"].Text())) continue;
    position = location.starts_with("After") ? i + 1 : i;
    if (location.ends_with("FirstMatch")) break;
  }
  filters.insert(filters.begin() + std::min(position, filters.size() - 1), std::move(filter.json));
}

// A member of a message that may be the user's, in either spelling. Null if there is none.
json::value* MemberOf(json::value* message, absl::string_view name) {
  if (message == nullptr || !message->is_object()) return nullptr;
  for (auto& member : message->get_object()) {
    if (SnakeCase(std::string(member.key())) == name) return &member.value();
  }
  return nullptr;
}

// Null unless it is a list with elements.
json::array* ListOf(json::value* message, absl::string_view name) {
  json::value* member = MemberOf(message, name);
  return member != nullptr && !JsonView(*member).Array().empty() ? member->if_array() : nullptr;
}

void ExtendChain(Context& context, const central::Extension& extension, json::value& chain) {
  json::array* filters = ListOf(&chain, "filters");
  if (filters == nullptr) return;
  json::array* http = ListOf(MemberOf(&filters->back(), "typed_config"), "http_filters");
  const JsonView arguments = extension.json["Arguments"], options = arguments["InsertOptions"];
  if (extension.IsLua()) {
    if (http == nullptr) return;
    const Message identity = LuaFilter("envoy.filters.http.lua.identity", kIdentityScript);
    if (extension.IsInbound() && !absl::c_linear_search(*http, json::value(identity.json)))
      Insert(identity, {}, *http);
    Insert(
        LuaFilter(extension.IsRequired() ? kRequiredLua : kOptionalLua, arguments["Script"].Text()),
        {}, *http);
  } else if (http != nullptr) {
    Insert(HttpAuthorization(context, extension), options, *http);
  } else if (extension.UsesGrpc()) {
    Insert(Extension("filters.network.ext_authz", "filters.network.ext_authz.v3.ExtAuthz",
                     Authorization(context, extension)),
           options, *filters);
  } else {
    filters->clear();  // closes each connection
    const std::string problem =
        "TCP connections are denied, because ext-authz needs a GrpcService for them";
    if (!absl::c_linear_search(context.out.problems, problem))
      context.out.problems.push_back(problem);
  }
}

// Ingress and API gateways have one kind of listener, which counts as both directions.
bool AppliesTo(const Context& context, const central::Extension& extension, JsonView listener) {
  if (context.kind != Context::Kind::kSidecar) return true;
  const std::string name = listener["name"].Text();
  if (name.starts_with("exposed_path:")) return false;
  return extension.IsInbound() == (name == context.public_listener);
}

}  // namespace

Message WithExtensionsOf(Context& context, const std::string& service, Message chain) {
  json::value extended = std::move(chain.json);
  for (const JsonView each : context.Entry("service-config", service)["EnvoyExtensions"].List()) {
    const central::Extension extension{each};
    if (extension.IsAccessRule()) ExtendChain(context, extension, extended);
  }
  return Message(std::move(extended.get_object()));
}

void AddExtensions(Context& context) {
  if (context.proxy["EnvoyExtensions"])
    context.out.problems.emplace_back("EnvoyExtensions have no effect in a registration");
  const JsonView all = context.Entry("service-config", context.identity)["EnvoyExtensions"];
  for (const JsonView each : all.List()) {
    const central::Extension extension{each};
    if (extension.ProxyType() != context.service["Kind"].Text()) continue;
    for (auto& [name, object] : context.out.listeners) {
      context.Work(Context::kMessageSteps);
      json::value listener = std::move(object);
      if (AppliesTo(context, extension, JsonView(listener))) {
        if (json::array* chains = ListOf(&listener, "filter_chains")) {
          for (json::value& chain : *chains) ExtendChain(context, extension, chain);
        }
        if (json::value* chain = MemberOf(&listener, "default_filter_chain"))
          ExtendChain(context, extension, *chain);
      }
      object = std::move(listener.get_object());
    }
  }
}

}  // namespace konsul::envoy
