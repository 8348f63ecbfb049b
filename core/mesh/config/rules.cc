#include "core/mesh/config/rules.h"

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <boost/system/error_code.hpp>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <set>
#include <string>

#include "absl/algorithm/container.h"
#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "core/api/filtering.h"
#include "core/base/status.h"
#include "core/catalog/answers.h"
#include "core/filter/filter.h"
#include "core/filter/type.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/extensions.h"
#include "core/mesh/config/place.h"
#include "core/mesh/config/schema.h"
#include "core/mesh/defaults/extension.h"
#include "core/mesh/defaults/name.h"
#include "core/portal/model/profile.h"
#include "core/record/json.h"

namespace konsul::mesh {
namespace {

using absl::OkStatus;
using absl::Status;

constexpr size_t kMetaPairsMax = 64, kMetaKeyMax = 128, kMetaValueMax = 512, kSubsetsMax = 100;
constexpr size_t kFilterStepsMax = 20'000;                         // of all subsets
constexpr double kRingSizeMax = 8 << 20, kRingSizeDefault = 1024;  // Envoy's
constexpr size_t kEnvoyHeaderBytesMax = 16384,
                 kEnvoyParameterBytesMax = 1024;  // of a name or value

// Without its namespace and peer.
std::string Bare(const Place& name) { return Name::FromKey(name.text()).name; }

Status CheckMeta(const Place& meta) {
  KONSUL_REFUSE_IF(meta.size() > kMetaPairsMax, meta, "exceeds maximum element count ",
                   kMetaPairsMax);
  for (const Place& each : meta.items()) {
    KONSUL_REFUSE_IF(each.key().size() > kMetaKeyMax || each.size() > kMetaValueMax, each,
                     "exceeds maximum length ", kMetaKeyMax, " for a key or ", kMetaValueMax,
                     " for a value");
  }
  return OkStatus();
}

// Nomad and Terraform send empty blocks.
bool ChangesHeaders(const Place& owner) {
  return owner["RequestHeaders"].size() + owner["ResponseHeaders"].size() > 0;
}

Status CheckHeaderChanges(const Place& owner) {
  KONSUL_RETURN_IF_ERROR(CheckHeaderNames(owner["RequestHeaders"]));
  return CheckHeaderNames(owner["ResponseHeaders"]);
}

Status CheckPassiveHealth(const Place& owner) {
  for (const char* name :
       {"EnforcingConsecutive5xx", "EnforcingConsecutiveGatewayFailure", "MaxEjectionPercent"}) {
    const Place percent = owner["PassiveHealthCheck"][name];
    KONSUL_REFUSE_IF(percent.number() > 100, percent, "must be a percentage between 0 and 100");
  }
  return OkStatus();
}

Status CheckTls(const Place& tls) {
  const absl::string_view min = tls["TLSMinVersion"].text(), max = tls["TLSMaxVersion"].text();
  KONSUL_REFUSE_IF(absl::StartsWith(max, "TLSv") && min > max, tls, "has a TLSMaxVersion of ", max,
                   ", which is less than its TLSMinVersion of ", min);
  KONSUL_REFUSE_IF(min == "TLSv1_3" && tls["CipherSuites"], tls["CipherSuites"],
                   "only applies to TLS 1.2 or earlier, but TLSMinVersion is TLSv1_3");
  return OkStatus();
}

Status CheckRates(const Place& rates) {
  KONSUL_REFUSE_IF(rates["RequestsMaxBurst"] && !rates["RequestsPerSecond"], rates,
                   "needs RequestsPerSecond for its RequestsMaxBurst");
  for (const Place& each : rates["Routes"].items()) {
    KONSUL_REFUSE_IF(each.Count({"PathExact", "PathPrefix", "PathRegex"}) != 1, each,
                     "needs one of PathExact, PathPrefix and PathRegex");
    KONSUL_REFUSE_IF(!each["RequestsPerSecond"], each["RequestsPerSecond"], "is required");
  }
  return OkStatus();
}

Status CheckPeerTarget(const Place& target) {
  KONSUL_REFUSE_IF(!Name::FromKey(target["Service"].text()).peer.empty() &&
                       target.Count({"ServiceSubset", "Datacenter"}) > 0,
                   target["Peer"], "cannot be set with ServiceSubset or Datacenter");
  return OkStatus();
}

Status CheckExports(const Place& entry) {
  KONSUL_REFUSE_IF(entry["Name"].text() != "default", entry["Name"], "must be \"default\"");
  for (const Place& each : entry["Services"].items()) {
    KONSUL_REFUSE_IF(each.Count({"Name", "Consumers"}) < 2, each, "needs a Name and Consumers");
    KONSUL_REFUSE_IF(each["Namespace"].text() == "*" && each["Name"].text() != "*", each,
                     "needs the Name * for the Namespace *");
    for (const Place& consumer : each["Consumers"].items()) {
      KONSUL_REFUSE_IF(!ConsistsOf(consumer["Peer"].text(), "-"), consumer["Peer"],
                       "must be the name of a peer");
    }
  }
  return OkStatus();
}

Status CheckDefaults(const Place& entry, Origin origin) {
  const Place protocol = entry["Config"]["protocol"], logs = entry["AccessLogs"];
  const std::string lower = absl::AsciiStrToLower(protocol.text());
  KONSUL_REFUSE_IF(protocol && origin != Origin::kImport && lower != "tcp" && lower != "http" &&
                       lower != "http2" && lower != "grpc",
                   protocol, "must be one of tcp, http, http2, grpc");
  KONSUL_REFUSE_IF((logs["Type"].text() == "file") == !logs["Path"], logs["Path"],
                   "must be set if Type is \"file\", and only then");
  KONSUL_REFUSE_IF(logs["JSONFormat"] && logs["TextFormat"], logs,
                   "cannot have both JSONFormat and TextFormat");
  boost::system::error_code error;
  const Place format = logs["JSONFormat"];
  KONSUL_REFUSE_IF(format && !boost::json::parse(std::string(format.text()), error).is_object(),
                   format, "must be a JSON object");
  const Place defaults = entry["UpstreamConfig"]["Defaults"], destination = entry["Destination"];
  KONSUL_REFUSE_IF(defaults["Name"], defaults["Name"], "must be empty");
  KONSUL_RETURN_IF_ERROR(CheckPassiveHealth(defaults));
  std::set<std::string> names, addresses;
  for (const Place& each : entry["UpstreamConfig"]["Overrides"].items()) {
    KONSUL_RETURN_IF_ERROR(CheckOnce(names, each["Name"]));
    KONSUL_REFUSE_IF(Bare(each["Name"]) == "*", each["Name"], "cannot be a wildcard");
    KONSUL_RETURN_IF_ERROR(CheckPassiveHealth(each));
  }
  KONSUL_REFUSE_IF(destination && destination.Count({"Addresses", "Port"}) < 2, destination,
                   "needs Addresses and a Port");
  for (const Place& each : destination["Addresses"].items()) {
    KONSUL_RETURN_IF_ERROR(CheckOnce(addresses, each));
    KONSUL_REFUSE_IF(!ConsistsOf(each.text(), "-_.:"), each, "must be a host name or IP address");
  }
  return CheckRates(entry["RateLimits"]["InstanceLevel"]);
}

// An extension that proxies cannot run is stored only if access does not depend on it.
Status CheckExtensions(record::JsonView entry) {
  size_t index = 0;
  for (const record::JsonView each : entry["EnvoyExtensions"].List()) {
    const std::string path = absl::StrCat("EnvoyExtensions[", index++, "]");
    const Status status = ReadExtension(each, path).status();
    const bool is_optional = !each["Required"] && each["Name"].TextView() != central::kExtAuthz;
    if (status.ok() || is_optional) continue;
    KONSUL_REFUSE_IF(absl::IsUnimplemented(status), Place(nullptr, path),
                     "cannot be Required: ", status.message());
    return status;
  }
  return OkStatus();
}

Status CheckLoadBalancer(const Place& balancer) {
  const absl::string_view policy = balancer["Policy"].text();
  const Place ring = balancer["RingHashConfig"], least = balancer["LeastRequestConfig"];
  KONSUL_REFUSE_IF(ring && policy != "ring_hash", ring, "needs the Policy ring_hash");
  KONSUL_REFUSE_IF(least && policy != "least_request", least, "needs the Policy least_request");
  KONSUL_REFUSE_IF(least["ChoiceCount"].number() == 1, least["ChoiceCount"], "must be at least 2");
  const double min = ring["MinimumRingSize"] ? ring["MinimumRingSize"].number() : kRingSizeDefault;
  const double max = ring["MaximumRingSize"] ? ring["MaximumRingSize"].number() : kRingSizeMax;
  KONSUL_REFUSE_IF(min > max || max > kRingSizeMax, ring,
                   "needs MinimumRingSize (default 1024) <= MaximumRingSize <= 8388608");
  for (const Place& hash : balancer["HashPolicies"].items()) {
    KONSUL_REFUSE_IF(policy != "ring_hash" && policy != "maglev", hash,
                     "needs the Policy ring_hash or maglev");
    KONSUL_REFUSE_IF(hash.Count({"Field", "FieldValue"}) != (hash["SourceIP"] ? 0 : 2), hash,
                     "needs either Field and FieldValue, or SourceIP");
    const Place cookie = hash["CookieConfig"];
    KONSUL_REFUSE_IF(cookie && hash["Field"].text() != "cookie", cookie, "needs the Field cookie");
    KONSUL_REFUSE_IF(cookie["Session"] && cookie["TTL"], cookie, "cannot have Session and a TTL");
  }
  return OkStatus();
}

Status CheckResolver(const Place& entry, Origin origin) {
  const Place subsets = entry["Subsets"], redirect = entry["Redirect"];
  KONSUL_REFUSE_IF(subsets.size() > kSubsetsMax, subsets, "exceeds maximum element count ",
                   kSubsetsMax);
  const filter::Type instance = api::TypeOf(record::Describe<catalog::Instance>());
  size_t steps = 0;
  for (const Place& each : subsets.items()) {
    const std::string& name = each.key();
    KONSUL_REFUSE_IF(!ConsistsOf(name, "-") || name != absl::AsciiStrToLower(name) ||
                         name.size() > 63 || name.front() == '-' || name.back() == '-',
                     each, "is invalid: use up to 63 lower case letters, digits and inner hyphens");
    // Consul stores filters that cannot be evaluated.
    if (!each["Filter"] || origin == Origin::kImport) continue;
    const auto made = filter::Filter::Make(each["Filter"].text(), instance);
    KONSUL_REFUSE_IF(!made.ok(), each["Filter"],
                     "is not a valid expression: ", made.status().message());
    steps += made->steps();
    KONSUL_REFUSE_IF(steps > kFilterStepsMax, subsets, "have filters of more than ",
                     kFilterStepsMax, " steps");
  }
  const auto check_subset = [&](const Place& service, const Place& subset) {
    const bool own = !service || absl::EqualsIgnoreCase(service.text(), entry["Name"].text());
    KONSUL_REFUSE_IF(own && subset && !subsets[subset.text()], subset, InQuotes(subset.text()),
                     " is not a valid subset");
    return OkStatus();
  };
  KONSUL_RETURN_IF_ERROR(check_subset(entry["Name"], entry["DefaultSubset"]));
  KONSUL_REFUSE_IF(redirect && entry["Failover"], redirect, "and Failover cannot both be set");
  KONSUL_REFUSE_IF(redirect && redirect.size() == 0, redirect, "is empty");
  KONSUL_REFUSE_IF(redirect["ServiceSubset"] && !redirect["Service"], redirect["ServiceSubset"],
                   "defined without Redirect.Service");
  KONSUL_RETURN_IF_ERROR(check_subset(redirect["Service"], redirect["ServiceSubset"]));
  KONSUL_RETURN_IF_ERROR(CheckPeerTarget(redirect));
  for (const Place& each : entry["Failover"].items()) {
    KONSUL_REFUSE_IF(each.key() != "*" && !subsets[each.key()], each, "is not a valid subset");
    const int fields = each.Count({"Service", "ServiceSubset", "Datacenters"});
    KONSUL_REFUSE_IF((fields == 0) == !each["Targets"], each,
                     "needs either Targets, or any of Service, ServiceSubset and Datacenters");
    KONSUL_RETURN_IF_ERROR(check_subset(each["Service"], each["ServiceSubset"]));
    for (const Place& target : each["Targets"].items()) {
      KONSUL_RETURN_IF_ERROR(CheckPeerTarget(target));
      KONSUL_RETURN_IF_ERROR(check_subset(target["Service"], target["ServiceSubset"]));
    }
  }
  return CheckLoadBalancer(entry["LoadBalancer"]);
}

Status CheckSplitter(const Place& entry) {
  KONSUL_REFUSE_IF(!entry["Splits"], entry, "no splits configured");
  std::set<std::string> seen;
  int64_t hundredths = 0;
  for (const Place& each : entry["Splits"].items()) {
    const Place service = each["Service"] ? each["Service"] : entry["Name"];
    const std::string target =
        absl::StrCat("service=", InQuotes(absl::AsciiStrToLower(service.text())),
                     ", subset=", InQuotes(each["ServiceSubset"].text()));
    KONSUL_REFUSE_IF(
        each.Count({"RequestHeaders", "ResponseHeaders"}) == 0 && !seen.insert(target).second,
        entry, "split destination occurs more than once: ", target);
    KONSUL_RETURN_IF_ERROR(CheckHeaderChanges(each));
    hundredths += std::llround(each["Weight"].number() * 100);
  }
  KONSUL_REFUSE_IF(hundredths != 10'000, entry, "the sum of all split weights must be 100, not ",
                   static_cast<double>(hundredths) / 100);
  return OkStatus();
}

// Of a route or a permission.
Status CheckHttpMatch(const Place& http) {
  KONSUL_REFUSE_IF(http.Count({"PathExact", "PathPrefix", "PathRegex"}) > 1, http,
                   "should only contain at most one of PathExact, PathPrefix, or PathRegex");
  for (const char* list : {"Header", "QueryParam"}) {
    for (const Place& each : http[list].items()) {
      KONSUL_REFUSE_IF(!each["Name"], each, "missing required Name field");
      KONSUL_REFUSE_IF(
          each.Count({"Present", "Exact", "Prefix", "Suffix", "Contains", "Regex"}) != 1, each,
          "should contain exactly one match, such as Present, Exact or Regex");
      KONSUL_REFUSE_IF(
          each["IgnoreCase"] && (each["Present"] || each["Regex"]), each,
          "should set one of Exact, Prefix, Suffix, or Contains when using IgnoreCase");
    }
  }
  for (const Place& each : http["QueryParam"].items()) {
    KONSUL_REFUSE_IF(each["Name"].size() > kEnvoyParameterBytesMax, each["Name"], "exceeds ",
                     kEnvoyParameterBytesMax, " bytes");
  }
  std::set<std::string> methods;
  for (const Place& each : http["Methods"].items())
    KONSUL_RETURN_IF_ERROR(CheckOnce(methods, each));
  return OkStatus();
}

Status CheckRouter(const Place& entry) {
  for (const Place& route : entry["Routes"].items()) {
    const Place http = route["Match"]["HTTP"], destination = route["Destination"];
    KONSUL_RETURN_IF_ERROR(CheckHttpMatch(http));
    KONSUL_REFUSE_IF(
        destination["PrefixRewrite"] && http.Count({"PathExact", "PathPrefix"}) == 0, route,
        "cannot make use of PrefixRewrite without configuring either PathExact or PathPrefix");
    KONSUL_RETURN_IF_ERROR(CheckHeaderChanges(destination));
  }
  return OkStatus();
}

Status CheckWildcard(const Place& name) {
  KONSUL_REFUSE_IF(Bare(name) != "*" && absl::StrContains(Bare(name), '*'), name,
                   "is invalid: wildcard character '*' cannot be used with partial values");
  return OkStatus();
}

Status CheckIntentions(const Place& entry, Origin origin, state::Pace& pace) {
  KONSUL_RETURN_IF_ERROR(CheckWildcard(entry["Name"]));
  KONSUL_RETURN_IF_ERROR(CheckJwt(entry));
  KONSUL_REFUSE_IF(entry["JWT"] && Bare(entry["Name"]) == "*", entry["JWT"],
                   "cannot be specified on intentions with wildcarded destinations");
  KONSUL_REFUSE_IF(!entry["Sources"] && !entry["JWT"], entry, "At least one source is required");
  std::set<std::string> seen;
  for (const Place& source : entry["Sources"].items()) {
    pace.Touch(0);
    const Place action = source["Action"], permissions = source["Permissions"];
    KONSUL_RETURN_IF_ERROR(CheckOnce(seen, source["Name"]));
    KONSUL_RETURN_IF_ERROR(CheckWildcard(source["Name"]));
    KONSUL_REFUSE_IF(source["Description"].size() > kMetaValueMax, source["Description"],
                     "exceeds maximum length ", kMetaValueMax);
    KONSUL_RETURN_IF_ERROR(CheckMeta(source["LegacyMeta"]));
    KONSUL_REFUSE_IF(origin == Origin::kConfig && source["LegacyMeta"], source["LegacyMeta"],
                     "must be omitted");
    KONSUL_REFUSE_IF(origin == Origin::kLegacy && !source["LegacyID"], source["LegacyID"],
                     "must be set");
    KONSUL_REFUSE_IF(!action && (!permissions || origin == Origin::kLegacy), action,
                     "must be set to 'allow' or 'deny'");
    KONSUL_REFUSE_IF(action && permissions, action, "must be omitted if Permissions are specified");
    KONSUL_REFUSE_IF(permissions && Bare(entry["Name"]) == "*", permissions,
                     "cannot be specified on intentions with wildcarded destinations");
    for (const Place& each : permissions.items()) {
      KONSUL_REFUSE_IF(!each["Action"], each["Action"], "must be set to 'allow' or 'deny'");
      KONSUL_REFUSE_IF(each["HTTP"].size() == 0, each["HTTP"], "should not be empty");
      KONSUL_RETURN_IF_ERROR(CheckHttpMatch(each["HTTP"]));
      KONSUL_RETURN_IF_ERROR(CheckJwt(each));
    }
  }
  return OkStatus();
}

// Each part is inherited from the enclosing `tls` blocks.
Status CheckSds(const Place& owner, std::initializer_list<Place> tls) {
  const auto has = [&](const char* part) {
    return absl::c_any_of(tls, [&](const Place& each) { return each["SDS"][part].size() > 0; });
  };
  KONSUL_REFUSE_IF(has("CertResource") && !has("ClusterName"), owner["TLS"]["SDS"]["ClusterName"],
                   "is required if CertResource is set");
  return OkStatus();
}

Status CheckListener(const Place& listener, const Place& gateway_tls) {
  const Place services = listener["Services"];
  const bool tcp = listener["Protocol"].text() == "tcp";
  const bool tls = gateway_tls["Enabled"].number() + listener["TLS"]["Enabled"].number() > 0;
  KONSUL_RETURN_IF_ERROR(CheckTls(listener["TLS"]));
  KONSUL_RETURN_IF_ERROR(CheckSds(listener, {gateway_tls, listener["TLS"]}));
  KONSUL_REFUSE_IF(!services, services, "is required");
  KONSUL_REFUSE_IF(tcp && services.size() > 1, listener,
                   "has several services, which needs the Protocol http, http2 or grpc");
  std::set<std::string> names, hosts;
  for (const Place& service : services.items()) {
    KONSUL_RETURN_IF_ERROR(CheckOnce(names, service["Name"]));
    const bool wildcard = Bare(service["Name"]) == "*";
    KONSUL_REFUSE_IF(
        tcp && (wildcard || service["Hosts"] || ChangesHeaders(service)), service,
        "has a wildcard, hosts or headers, which needs the Protocol http, http2 or grpc");
    KONSUL_REFUSE_IF(wildcard && service["Hosts"], service, "cannot have a wildcard and Hosts");
    KONSUL_REFUSE_IF(service["TLS"]["SDS"]["CertResource"] && !service["Hosts"], service,
                     "needs Hosts for a certificate of its own");
    KONSUL_RETURN_IF_ERROR(CheckSds(service, {gateway_tls, listener["TLS"], service["TLS"]}));
    KONSUL_RETURN_IF_ERROR(CheckHeaderChanges(service));
    KONSUL_RETURN_IF_ERROR(CheckPassiveHealth(service));
    for (const Place& host : service["Hosts"].items()) {
      KONSUL_RETURN_IF_ERROR(CheckOnce(hosts, host));
      KONSUL_REFUSE_IF(host.text() == "*" && tls, host, "cannot be '*' when TLS is enabled");
      KONSUL_REFUSE_IF(
          host.text() != "*" && !ConsistsOf(absl::StripPrefix(host.text(), "*."), "-_.:[]"), host,
          "must be a valid DNS hostname, with a wildcard only as the leftmost label");
    }
  }
  return OkStatus();
}

Status CheckIngress(const Place& entry) {
  KONSUL_RETURN_IF_ERROR(CheckTls(entry["TLS"]));
  KONSUL_RETURN_IF_ERROR(CheckPassiveHealth(entry["Defaults"]));
  std::set<double> ports;
  for (const Place& listener : entry["Listeners"].items()) {
    const Place port = listener["Port"];
    KONSUL_REFUSE_IF(!port, port, "is required");
    KONSUL_REFUSE_IF(!ports.insert(port.number()).second, entry, "port ", port.number(),
                     " declared on two listeners");
    KONSUL_REFUSE_IF(listener["TrustedProxyHops"] && listener["Protocol"].text() == "tcp", listener,
                     "needs the Protocol http, http2 or grpc for TrustedProxyHops");
    KONSUL_RETURN_IF_ERROR(CheckListener(listener, entry["TLS"]));
  }
  return OkStatus();
}

Status CheckTerminating(const Place& entry) {
  std::set<std::string> seen;
  for (const Place& service : entry["Services"].items()) {
    KONSUL_RETURN_IF_ERROR(CheckOnce(seen, service["Name"]));
    KONSUL_REFUSE_IF(service.Count({"CertFile", "KeyFile"}) > 0 &&
                         service.Count({"CertFile", "KeyFile", "CAFile"}) < 3,
                     service,
                     "must have a CertFile, CAFile, and KeyFile specified for TLS origination");
  }
  return OkStatus();
}

}  // namespace

bool ConsistsOf(absl::string_view text, absl::string_view punctuation) {
  return !text.empty() && absl::c_all_of(text, [&](char c) {
    return absl::ascii_isalnum(static_cast<unsigned char>(c)) || absl::StrContains(punctuation, c);
  });
}

Status CheckOnce(std::set<std::string>& seen, const Place& place) {
  KONSUL_REFUSE_IF(Bare(place).empty(), place, "is required");
  KONSUL_REFUSE_IF(!seen.insert(absl::AsciiStrToLower(place.text())).second, place, "defines ",
                   InQuotes(place.text()), " more than once");
  return OkStatus();
}

Status CheckHeaderValue(const Place& value) {
  // Percent signs are doubled for Envoy.
  KONSUL_REFUSE_IF(value.size() + absl::c_count(value.text(), '%') > kEnvoyHeaderBytesMax, value,
                   "exceeds ", kEnvoyHeaderBytesMax, " bytes");
  return OkStatus();
}

Status CheckHeaderNames(const Place& changes) {
  for (const char* verb : {"Add", "Set"}) {
    for (const Place& each : changes[verb].items()) {
      KONSUL_REFUSE_IF(!IsChangeableHeader(each.key()), each,
                       "is not a header that a proxy can change");
      KONSUL_RETURN_IF_ERROR(CheckHeaderValue(each));
    }
  }
  return OkStatus();
}

bool IsChangeableHeader(absl::string_view name) {
  return ConsistsOf(name, "!#$%&'*+-.^_`|~") && !absl::EqualsIgnoreCase(name, "host") &&
         name.size() <= kEnvoyHeaderBytesMax;
}

Status CheckRules(const boost::json::value& value, Origin origin, state::Pace& pace) {
  const Place entry(&value), name = entry["Name"];
  const absl::string_view kind = entry["Kind"].text();
  KONSUL_REFUSE_IF(Bare(name).empty(), name, "is required");
  KONSUL_REFUSE_IF(kind == kProxyDefaults && name.text() != "global", name, "must be \"global\"");
  KONSUL_REFUSE_IF(kind == kMeshKind && name.text() != "mesh", name, "must be \"mesh\"");
  KONSUL_REFUSE_IF((kind == kServiceDefaults || kind == portal::kCatalogEntry) &&
                       Bare(name) == "*" && origin != Origin::kImport,
                   name, "must be the name of a service, and not a wildcard");
  KONSUL_RETURN_IF_ERROR(CheckMeta(entry["Meta"]));
  KONSUL_RETURN_IF_ERROR(CheckExtensions(record::JsonView(value)));
  if (kind == kProxyDefaults || kind == kServiceDefaults) return CheckDefaults(entry, origin);
  if (kind == kServiceResolver) return CheckResolver(entry, origin);
  if (kind == kServiceSplitter) return CheckSplitter(entry);
  if (kind == kServiceRouter) return CheckRouter(entry);
  if (kind == kServiceIntentions) return CheckIntentions(entry, origin, pace);
  if (kind == kIngressGateway) return CheckIngress(entry);
  if (kind == kTerminatingGateway) return CheckTerminating(entry);
  if (kind == kExportedServices) return CheckExports(entry);
  if (kind == kJwtProvider) return CheckJwtProvider(entry);
  if (kind == portal::kCatalogEntry) return portal::CheckCatalogEntry(record::JsonView(value));
  if (kind == portal::kScorecard)
    return portal::Scorecard::Compile(record::JsonView(value)).status();
  if (kind == kApiGateway) return CheckApiGateway(entry);
  if (kind == kHttpRoute || kind == kTcpRoute) return CheckRoute(entry);
  const bool is_certificate = kind == kInlineCertificate || kind == kFileCertificate;
  KONSUL_REFUSE_IF(is_certificate && entry.Count({"Certificate", "PrivateKey"}) < 2, entry,
                   "needs a Certificate and a PrivateKey");
  KONSUL_RETURN_IF_ERROR(CheckTls(entry["TLS"]["Incoming"]));
  return CheckTls(entry["TLS"]["Outgoing"]);
}

}  // namespace konsul::mesh
