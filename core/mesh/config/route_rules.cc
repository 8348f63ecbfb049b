// The rules of rules.h for API gateways, their routes and JWT providers.
#include <map>
#include <set>
#include <string>

#include "absl/algorithm/container.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/filter/regex.h"
#include "core/mesh/config/rules.h"
#include "core/mesh/defaults/hosts.h"
#include "core/mesh/defaults/name.h"
#include "core/record/json_reader.h"

namespace konsul::mesh {
namespace {

constexpr size_t kApiListenersMax = 256, kHostnamesMax = 64, kMatchStepsMax = 50'000;
// Within Envoy's own limits, beyond which it would reject all routes of the port.
constexpr size_t kHeaderChangesMax = 256, kHeaderBytesMax = 8192, kMatchNameMax = 1024;
constexpr double kRedirectStatuses[] = {301, 302, 303, 307, 308};
constexpr size_t kRouteProductMax = 10'000;  // host names times matches times services

absl::Status CheckHostname(const Place& host) {
  KONSUL_REFUSE_IF(
      host && host.text() != "*" && !ConsistsOf(absl::StripPrefix(host.text(), "*."), "-_."), host,
      "must be a DNS name without a port, with a wildcard only as the leftmost label");
  return absl::OkStatus();
}

absl::Status CheckReferences(const Place& list) {
  for (const Place& each : list.items()) {
    const std::string name = Name::FromKey(each["Name"].text()).name;
    KONSUL_REFUSE_IF(name.empty() || name == "*", each["Name"], "is required, and is no wildcard");
  }
  return absl::OkStatus();
}

absl::Status CheckNewHost(const Place& host) {
  KONSUL_REFUSE_IF(host && (host.text().size() > kMatchNameMax || !ConsistsOf(host.text(), "-_.")),
                   host, "must be a DNS name without a port or a wildcard");
  return absl::OkStatus();
}

absl::Status CheckRespond(const Place& respond) {
  const double status = respond["Status"].number();
  const bool redirects = absl::c_linear_search(kRedirectStatuses, status);
  KONSUL_REFUSE_IF(!redirects && (status < 400 || status > 599), respond,
                   "needs a Status of 301, 302, 303, 307, 308, or from 400 to 599");
  KONSUL_REFUSE_IF(!redirects && respond.size() > 1, respond,
                   "takes a Scheme, Hostname or Port only for a redirect");
  KONSUL_REFUSE_IF(respond["Port"].number() > UINT16_MAX, respond["Port"], "is not a port");
  return CheckNewHost(respond["Hostname"]);
}

absl::Status CheckFilters(const Place& owner) {
  const Place respond = owner["Filters"]["Respond"], rewrite = owner["Filters"]["URLRewrite"];
  if (respond) KONSUL_RETURN_IF_ERROR(CheckRespond(respond));
  KONSUL_RETURN_IF_ERROR(CheckNewHost(rewrite["Hostname"]));
  KONSUL_REFUSE_IF(respond && rewrite["Hostname"], rewrite["Hostname"],
                   "has no effect on a response; use Respond.Hostname");
  KONSUL_REFUSE_IF(rewrite["WholePath"] && !rewrite["Path"], rewrite, "needs a Path for WholePath");
  size_t changes = 0;
  for (const char* side : {"Filters", "ResponseFilters"}) {
    for (const Place& each : owner[side]["Headers"].items()) {
      KONSUL_RETURN_IF_ERROR(CheckHeaderNames(each));
      for (const char* verb : {"Add", "Set"}) {
        for (const Place& value : each[verb].items()) {
          KONSUL_REFUSE_IF(++changes > kHeaderChangesMax ||
                               value.key().size() + value.text().size() > kHeaderBytesMax,
                           each[verb], "exceeds the limit of ", kHeaderChangesMax, " headers of ",
                           kHeaderBytesMax, " bytes each");
        }
      }
    }
  }
  return CheckJwt(owner["Filters"]);
}

// Of a path, header or query parameter.
absl::Status CheckMatch(const Place& match, bool of_path, size_t& steps) {
  const absl::string_view how = match["Match"].text();
  const Place value = match["Value"];
  KONSUL_REFUSE_IF(!of_path && match.Count({"Match", "Name"}) < 2, match,
                   "needs a Match and a Name");
  KONSUL_REFUSE_IF(match["Name"].text().size() > kMatchNameMax, match["Name"], "exceeds ",
                   kMatchNameMax, " bytes");
  KONSUL_REFUSE_IF(!value && how != "present", value, "is required");
  KONSUL_REFUSE_IF(match["Segments"] && (how == "exact" || how == "regex" ||
                                         value.text().find_first_of("?#") != std::string::npos),
                   match["Segments"], "needs the Match prefix, and a Value without '?' or '#'");
  if (how != "regex") {
    KONSUL_REFUSE_IF(of_path && !absl::StartsWith(value.text(), "/"), value, "must start with '/'");
    return absl::OkStatus();
  }
  const absl::StatusOr<filter::Regex> regex = filter::Regex::Compile(value.text());
  KONSUL_REFUSE_IF(!regex.ok(), value, "is invalid: ", regex.status().message());
  steps += regex->size();
  KONSUL_REFUSE_IF(steps > kMatchStepsMax, value, "exceeds the limit of ", kMatchStepsMax,
                   " steps for all regular expressions of an entry");
  return absl::OkStatus();
}

}  // namespace

absl::Status CheckJwt(const Place& owner) {
  KONSUL_RETURN_IF_ERROR(CheckReferences(owner["JWT"]["Providers"]));
  for (const Place& provider : owner["JWT"]["Providers"].items()) {
    for (const Place& claim : provider["VerifyClaims"].items()) {
      KONSUL_REFUSE_IF(claim.Count({"Path", "Value"}) < 2, claim, "needs a Path and a Value");
    }
  }
  return absl::OkStatus();
}

absl::Status CheckJwtProvider(const Place& entry) {
  const Place set = entry["JSONWebKeySet"], local = set["Local"], remote = set["Remote"];
  KONSUL_REFUSE_IF(set.size() != 1, set, "needs either Local or Remote");
  KONSUL_REFUSE_IF(local && local.size() != 1, local, "needs either JWKS or Filename");
  if (const Place keys = local["JWKS"]) {
    std::string text;
    const bool decoded = absl::Base64Unescape(keys.text(), &text);
    const boost::json::value parsed = record::ParseJson(text).value_or(nullptr);
    const auto complete = [](const Place& key) {
      return key["kty"] && (key.Count({"n", "e"}) == 2 || key["x"] || key["k"]);
    };
    KONSUL_REFUSE_IF(!decoded || absl::c_none_of(Place(&parsed)["keys"].items(), complete), keys,
                     "must be a JSON Web Key Set with at least one key, in base64");
  }
  KONSUL_REFUSE_IF(remote && !central::ServerOf(remote["URI"].text()), remote["URI"],
                   "must be an http or https URL without credentials");
  KONSUL_REFUSE_IF(!absl::c_all_of(remote["URI"].text(), absl::ascii_isgraph), remote["URI"],
                   "must have only ASCII characters and no spaces; percent-encode the others");
  const Place trusted = remote["JWKSCluster"]["TLSCertificates"]["TrustedCA"];
  KONSUL_REFUSE_IF(trusted && trusted.size() != 1, trusted, "needs exactly one source");
  const Place pem = trusted["InlineString"];
  KONSUL_REFUSE_IF(pem && !absl::StrContains(pem.text(), "BEGIN CERTIFICATE"), pem,
                   "must be in PEM");
  const Place backoff = remote["RetryPolicy"]["RetryPolicyBackOff"], most = backoff["MaxInterval"];
  KONSUL_REFUSE_IF(
      most && (!backoff["BaseInterval"] || most.number() < backoff["BaseInterval"].number()),
      backoff, "needs a BaseInterval of at most its MaxInterval");
  for (const Place& each : entry["Locations"].items()) {
    KONSUL_REFUSE_IF(each.size() != 1 || !each.items()[0]["Name"], each,
                     "needs one of Header, QueryParam and Cookie, with a Name");
    const Place header = each["Header"]["Name"];
    KONSUL_REFUSE_IF(header && !IsChangeableHeader(header.text()), header,
                     "is not a header that a proxy can change");
  }
  const Place forwarding = entry["Forwarding"];
  KONSUL_REFUSE_IF(forwarding && !forwarding["HeaderName"], forwarding, "needs a HeaderName");
  return absl::OkStatus();
}

absl::Status CheckApiGateway(const Place& entry) {
  const Place listeners = entry["Listeners"];
  KONSUL_REFUSE_IF(!listeners || listeners.size() > kApiListenersMax, listeners, "needs 1 to ",
                   kApiListenersMax, " elements");
  std::set<std::string> names;
  std::set<std::pair<double, absl::string_view>> addresses;
  std::map<double, std::string> tls_by_port;
  std::set<double> tcp_ports;
  for (const Place& each : listeners.items()) {
    if (each["Name"]) KONSUL_RETURN_IF_ERROR(CheckOnce(names, each["Name"]));
    KONSUL_REFUSE_IF(each.Count({"Port", "Protocol"}) < 2, each, "needs a Port and a Protocol");
    const bool tcp = each["Protocol"].text() == "tcp";
    KONSUL_REFUSE_IF(tcp && each.Count({"Hostname", "Override", "Default", "MaxRequestHeadersKB",
                                        "TrustedProxyHops"}) > 0,
                     each,
                     "needs the Protocol http for a Hostname, a policy, MaxRequestHeadersKB or "
                     "TrustedProxyHops");
    const double port = each["Port"].number();
    const Place tls = each["TLS"];
    if (tcp) tcp_ports.insert(port);
    std::string settings =
        absl::StrCat(tls ? "TLS" : "", tls["MinVersion"].text(), "-", tls["MaxVersion"].text());
    for (const Place& cipher : tls["CipherSuites"].items())
      absl::StrAppend(&settings, cipher.text());
    if (const Place hops = each["TrustedProxyHops"]) absl::StrAppend(&settings, " ", hops.number());
    const auto [first, alone] = tls_by_port.emplace(port, settings);
    const bool distinct =
        addresses.emplace(port, each["Hostname"] ? each["Hostname"].text() : "*").second;
    KONSUL_REFUSE_IF(!alone && (!distinct || tcp_ports.contains(port) || first->second != settings),
                     each, "can share port ", port,
                     " only as an http listener with another Hostname and the same TLS versions, "
                     "ciphers and TrustedProxyHops");
    KONSUL_REFUSE_IF(tls && !tls["Certificates"], tls["Certificates"], "is required");
    const absl::string_view max = tls["MaxVersion"].text();
    KONSUL_REFUSE_IF(absl::StartsWith(max, "TLSv") && tls["MinVersion"].text() > max, tls,
                     "has a MaxVersion below its MinVersion");
    KONSUL_RETURN_IF_ERROR(CheckReferences(tls["Certificates"]));
    KONSUL_RETURN_IF_ERROR(CheckHostname(each["Hostname"]));
    KONSUL_RETURN_IF_ERROR(CheckJwt(each["Override"]));
    KONSUL_RETURN_IF_ERROR(CheckJwt(each["Default"]));
  }
  return absl::OkStatus();
}

absl::Status CheckRoute(const Place& entry) {
  const Place hosts = entry["Hostnames"], services = entry["Services"];
  KONSUL_RETURN_IF_ERROR(CheckReferences(entry["Parents"]));
  KONSUL_RETURN_IF_ERROR(CheckReferences(services));
  KONSUL_REFUSE_IF(services.size() > 1, services, "of a tcp-route takes only one service");
  for (const Place& list : {hosts, entry["Parents"]}) {
    KONSUL_REFUSE_IF(list.size() > kHostnamesMax, list, "exceeds maximum element count ",
                     kHostnamesMax);
  }
  for (const Place& each : hosts.items()) KONSUL_RETURN_IF_ERROR(CheckHostname(each));
  size_t steps = 0, product = 0;
  for (const Place& rule : entry["Rules"].items()) {
    KONSUL_RETURN_IF_ERROR(CheckFilters(rule));
    KONSUL_RETURN_IF_ERROR(CheckReferences(rule["Services"]));
    for (const Place& each : rule["Services"].items()) KONSUL_RETURN_IF_ERROR(CheckFilters(each));
    for (const Place& match : rule["Matches"].items()) {
      if (match["Path"]) KONSUL_RETURN_IF_ERROR(CheckMatch(match["Path"], true, steps));
      for (const char* list : {"Headers", "Query"}) {
        for (const Place& each : match[list].items()) {
          KONSUL_RETURN_IF_ERROR(CheckMatch(each, false, steps));
        }
      }
    }
    product += std::max<size_t>(hosts.size(), 1) * std::max<size_t>(rule["Matches"].size(), 1) *
               std::max<size_t>(rule["Services"].size(), 1);
    KONSUL_REFUSE_IF(product > kRouteProductMax, rule, "exceeds the limit of ", kRouteProductMax,
                     " combinations of host names, matches and services");
  }
  return absl::OkStatus();
}

}  // namespace konsul::mesh
