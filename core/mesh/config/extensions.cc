#include "core/mesh/config/extensions.h"

#include "absl/strings/match.h"
#include "core/base/status.h"
#include "core/mesh/config/chain.h"
#include "core/mesh/config/fields.h"
#include "core/mesh/config/rules.h"
#include "core/mesh/defaults/extension.h"
#include "core/mesh/defaults/merge.h"

namespace konsul::mesh {
namespace {

using enum Field::Type;
using enum Field::Flag;
using record::JsonView;

constexpr size_t kAuthorityMax = 1024;

constexpr Field kProxyType = Choice("ProxyType", "connect-proxy api-gateway ingress-gateway");
constexpr Field kLuaArguments[] = {
    kProxyType, Choice("Listener", "inbound outbound"), {"Script", kProse}};

constexpr Field kAuthorizerName[] = {
    {"Name", kService}, {"Namespace", kText, kLower}, {"Partition", kTenant}};
constexpr Field kAuthorizerPlace[] = {
    Object("Service", kAuthorizerName, kOmitEmpty), {"URI"}, {"Timeout", kDuration}};
constexpr Field kPair[] = {{"Key", kHeaderName, kLower}, {"Value"}};
constexpr Field kPattern[] = {
    {"Exact"}, {"Prefix"}, {"Suffix"}, {"Contains"}, {"SafeRegex", kRegex}, {"IgnoreCase", kBool}};
constexpr Field kGrpcAuthorizer[] = {
    Object("Target", kAuthorizerPlace), {"Authority"}, Object("InitialMetadata", kPair, kList)};
constexpr Field kCheckRequest[] = {Object("AllowedHeaders", kPattern, kList),
                                   Object("HeadersToAdd", kPair, kList)};
constexpr Field kCheckResponse[] = {Object("AllowedUpstreamHeaders", kPattern, kList),
                                    Object("AllowedUpstreamHeadersToAppend", kPattern, kList),
                                    Object("AllowedClientHeaders", kPattern, kList),
                                    Object("AllowedClientHeadersOnSuccess", kPattern, kList),
                                    Object("DynamicMetadataFromHeaders", kPattern, kList)};
constexpr Field kHttpAuthorizer[] = {Object("Target", kAuthorizerPlace),
                                     {"PathPrefix", kPath},
                                     Object("AuthorizationRequest", kCheckRequest),
                                     Object("AuthorizationResponse", kCheckResponse)};
constexpr Field kBodyBuffer[] = {
    {"MaxRequestBytes", kNumber}, {"AllowPartialMessage", kBool}, {"PackAsBytes", kBool}};
constexpr Field kAuthorization[] = {
    Object("GrpcService", kGrpcAuthorizer),
    Object("HttpService", kHttpAuthorizer),
    {"BootstrapMetadataLabelsKey"},
    {"ClearRouteCache", kBool},
    {"IncludePeerCertificate", kBool},
    {"MetadataContextNamespaces", kText, kList},
    {"StatPrefix"},
    Choice("StatusOnError",
           "400 401 403 404 407 408 409 410 412 421 422 423 424 429 500 501 502 503 504"),
    Choice("TransportApiVersion", "auto v3", kLower),
    Object("WithRequestBody", kBodyBuffer, kOmitEmpty)};
constexpr Field kInsertion[] = {
    Choice("Location",
           "First Last BeforeFirstMatch AfterFirstMatch BeforeLastMatch AfterLastMatch"),
    {"FilterName"}};
constexpr Field kAuthzArguments[] = {kProxyType, Choice("ListenerType", "inbound outbound"),
                                     Object("InsertOptions", kInsertion),
                                     Object("Config", kAuthorization)};

absl::Status CheckHttpAuthorizer(const Place& service) {
  std::vector<Place> lists = service["AuthorizationResponse"].items();
  lists.push_back(service["AuthorizationRequest"]["AllowedHeaders"]);
  for (const Place& list : lists) {
    for (const Place& each : list.items()) {
      KONSUL_REFUSE_IF(each.Count({"Exact", "Prefix", "Suffix", "Contains", "SafeRegex"}) != 1,
                       each, "needs one of Exact, Prefix, Suffix, Contains and SafeRegex");
    }
  }
  return absl::OkStatus();
}

absl::Status CheckAuthorization(const Place& arguments) {
  const Place config = arguments["Config"], insertion = arguments["InsertOptions"];
  KONSUL_REFUSE_IF(config.Count({"GrpcService", "HttpService"}) != 1, config,
                   "needs either GrpcService or HttpService");
  const Place service = config["GrpcService"] ? config["GrpcService"] : config["HttpService"];
  const Place target = service["Target"], name = target["Service"]["Name"];
  KONSUL_REFUSE_IF(target.Count({"Service", "URI"}) != 1, target, "needs either Service or URI");
  KONSUL_REFUSE_IF(target["Service"] && (!name || name.text() == "*"), name,
                   "is required, and is no wildcard");
  KONSUL_REFUSE_IF(target["URI"] && !central::AuthorizerAt(target["URI"].text()), target["URI"],
                   "must be HOST:PORT, such as localhost:9191");
  for (const Place& list :
       {service["InitialMetadata"], service["AuthorizationRequest"]["HeadersToAdd"]}) {
    for (const Place& each : list.items()) {
      KONSUL_REFUSE_IF(!each["Key"], each, "needs a Key");
      KONSUL_RETURN_IF_ERROR(CheckHeaderValue(each["Value"]));
    }
  }
  KONSUL_REFUSE_IF(service["Authority"].text().size() > kAuthorityMax, service["Authority"],
                   "exceeds ", kAuthorityMax, " bytes");
  const Place body = config["WithRequestBody"];
  KONSUL_REFUSE_IF(body && !body["MaxRequestBytes"], body, "needs MaxRequestBytes");
  KONSUL_REFUSE_IF(
      absl::EndsWith(insertion["Location"].text(), "Match") && !insertion["FilterName"], insertion,
      "needs a FilterName for this Location");
  return CheckHttpAuthorizer(service);
}

}  // namespace

absl::StatusOr<boost::json::object> ReadExtension(JsonView extension, const std::string& path) {
  const bool is_lua = extension["Name"].TextView() == central::kLua;
  if (!is_lua && extension["Name"].TextView() != central::kExtAuthz) {
    return absl::UnimplementedError(absl::StrCat("proxies run only the extensions ", central::kLua,
                                                 " and ", central::kExtAuthz));
  }
  const std::string own_path = path + ".Arguments";
  KONSUL_ASSIGN_OR_RETURN(
      boost::json::value decoded,
      DecodeFields(is_lua ? absl::MakeConstSpan(kLuaArguments) : kAuthzArguments,
                   extension["Arguments"].Value(), own_path));
  const Place arguments(&decoded, own_path);
  KONSUL_REFUSE_IF(is_lua && arguments.Count({"Listener", "Script"}) < 2, arguments,
                   "needs a Listener and a Script");
  if (!is_lua) KONSUL_RETURN_IF_ERROR(CheckAuthorization(arguments));
  return std::move(decoded.get_object());
}

absl::Status AddExtensions(Entries& entries, const std::string& service,
                           boost::json::object& config) {
  KONSUL_ASSIGN_OR_RETURN(const auto* global, entries.Find(kProxyDefaults, "global"));
  KONSUL_ASSIGN_OR_RETURN(const auto* own, entries.Find(kServiceDefaults, service));
  KONSUL_ASSIGN_OR_RETURN(const std::string protocol, ProtocolOf(entries, service));
  boost::json::array extensions;
  for (const boost::json::object* entry : {global, own}) {
    if (entry == nullptr) continue;
    for (const JsonView each : JsonView(*entry, "EnvoyExtensions").List()) {
      // One that cannot run was not Required when it was stored, and its entry has a warning.
      absl::StatusOr<boost::json::object> arguments = ReadExtension(each, "");
      if (!arguments.ok()) continue;
      boost::json::value extension = each.Value();
      extension.get_object()["Arguments"] = *std::move(arguments);
      const central::Extension view{JsonView(extension)};
      // A service would otherwise have to authorize the requests that ask it for authorization.
      if (absl::EqualsIgnoreCase(view.AuthorizerKey(Name::FromKey(service).space), service))
        continue;
      if (view.IsAccessRule() && (!view.IsLua() || IsHttp(protocol)))
        config["ExtensionsRestrict"] = true;
      extensions.push_back(std::move(extension));
    }
  }
  central::SetIfAny(config, "EnvoyExtensions", std::move(extensions));
  return absl::OkStatus();
}

}  // namespace konsul::mesh
