#include "core/mesh/config/warnings.h"

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/mesh/config/chain.h"
#include "core/mesh/config/chain_parts.h"
#include "core/mesh/config/extensions.h"
#include "core/mesh/config/place.h"
#include "core/mesh/config/schema.h"
#include "core/mesh/defaults/extension.h"
#include "core/mesh/defaults/header_value.h"
#include "re2/re2.h"

namespace konsul::mesh {
namespace {

namespace json = boost::json;
using record::JsonView;
using Warnings = std::vector<std::string>;

// The keys of Proxy.Config that Envoy or the built-in proxy reads, without underscores.
const LazyRE2 kProxyOption = {
    "protocol|bind(address|port)|balanceinboundconnections|max(inboundconnections|requestheaderskb)"
    "|"
    "(connect|handshake|local(connect|request|idle))timeoutms|localserviceaddress|"
    "envoy((prometheus|stats|ready)bindaddr|(dog)?statsdurl|stats(tags|flushinterval)|"
    "dnsdiscoverytype|(publiclistener|localcluster|listenertracing|tracing|statsconfig|"
    "extrastatic(clusters|listeners)|extrastatssinks)json|"
    "(mesh)?gateway(bind(tagged)?addresses|nodefaultbind)|"
    "gatewayremotetcp(enablekeepalive|keepalive(time|interval|probes)))"};
const LazyRE2 kCountOption = {".*timeoutms|bindport|max.*|.*keepalive(time|interval|probes)"};
const LazyRE2 kCount = {R"(\d+(\.\d+)?(?i:e\+?\d+)?)"};
const LazyRE2 kDiscoveryType = {"(?i)(strict|logical)_dns"};

constexpr char kNoLocality[] = " has no effect: instances are not ordered by locality.";

// `path` leads to `value`, which is `name` in its object.
void FindHeaderWarnings(JsonView value, absl::string_view name, std::string& path,
                        central::Author author, Warnings& out) {
  if (out.size() >= kWarningsMax || name == "Meta") return;
  const size_t size = path.size();
  for (size_t i = 0; i < value.Array().size(); ++i) {
    absl::StrAppend(&path, "[", i, "]");
    FindHeaderWarnings(JsonView(value.Array()[i]), "", path, author, out);
    path.resize(size);
  }
  for (const auto& member : value.Object()) {
    const absl::string_view key(member.key().data(), member.key().size());
    const JsonView inner(member.value());
    if (name == "Add" || name == "Set") {
      const std::string problem = central::ReadHeaderValue(inner.TextView(), author).problem;
      if (!problem.empty())
        out.push_back(absl::StrCat(path, "[", InQuotes(key), "]: ", problem, "."));
    } else if (member.value().is_structured()) {
      absl::StrAppend(&path, size == 0 ? "" : ".", key);
      FindHeaderWarnings(inner, key, path, author, out);
      path.resize(size);
    }
  }
}

Warnings HeaderWarnings(const json::object& entry) {
  const absl::string_view kind = JsonView(entry, "Kind").TextView();
  const bool of_gateway = kind == kHttpRoute || kind == kIngressGateway;
  Warnings out;
  if (!of_gateway && kind != kServiceRouter && kind != kServiceSplitter) return out;
  for (const char* list : {"Rules", "Listeners", "Routes", "Splits"}) {
    std::string path = list;
    FindHeaderWarnings(JsonView(entry, list), list, path,
                       of_gateway ? central::Author::kOwnerOfProxy : central::Author::kUpstream,
                       out);
  }
  return out;
}

// Why an extension in the service-defaults of `service` reaches none of its proxies; or empty.
absl::StatusOr<std::string> WhyUnused(Entries& entries, const std::string& service,
                                      const central::Extension& extension) {
  if (absl::EqualsIgnoreCase(extension.AuthorizerKey(Name::FromKey(service).space), service))
    return "a service cannot authorize its own requests";
  for (const absl::string_view kind : {kApiGateway, kIngressGateway}) {
    KONSUL_ASSIGN_OR_RETURN(const json::object* gateway, entries.Find(kind, service));
    if ((gateway != nullptr) == (extension.ProxyType() == kind)) continue;
    return gateway != nullptr ? absl::StrCat("this gateway needs the ProxyType ", kind)
                              : absl::StrCat(NameOf(kind, service), " does not exist");
  }
  return "";
}

// `protocol` is empty for proxy-defaults.
absl::Status AddForExtensions(Entries& entries, const json::object& entry,
                              const std::string& protocol, Warnings& out) {
  size_t index = 0;
  for (const JsonView each : JsonView(entry, "EnvoyExtensions").List()) {
    const std::string path = absl::StrCat("EnvoyExtensions[", index++, "]");
    const absl::StatusOr<json::object> arguments = ReadExtension(each, path);
    if (!arguments.ok()) {
      const absl::string_view why =
          absl::StripPrefix(arguments.status().message(), kDecodingFailed);
      out.push_back(absl::StrCat(path, " has no effect: ", why, "."));
      continue;
    }
    const json::value normalized =
        json::object{{"Name", each["Name"].Value()}, {"Arguments", *arguments}};
    const central::Extension extension{JsonView(normalized)};
    if (!protocol.empty()) {
      KONSUL_ASSIGN_OR_RETURN(const std::string why,
                              WhyUnused(entries, JsonView(entry, "Name").Text(), extension));
      if (!why.empty()) out.push_back(absl::StrCat(path, " has no effect: ", why, "."));
    }
    const bool meets_tcp =
        protocol == "tcp" && extension.IsInbound() && extension.ProxyType() == "connect-proxy";
    if (meets_tcp && extension.IsLua())
      out.push_back(path + " has no effect until the service has an HTTP protocol.");
    if (meets_tcp && !extension.IsLua() && !extension.UsesGrpc())
      out.push_back(path + " denies all connections until the service has an HTTP protocol.");
    if (each["EnvoyVersion"] || each["ConsulVersion"])
      out.push_back(path + " applies whatever its EnvoyVersion and ConsulVersion are.");
  }
  return absl::OkStatus();
}

// The end of a sentence; empty if the option has an effect.
std::string WhyOptionIsIgnored(absl::string_view key, JsonView value) {
  const std::string name = absl::AsciiStrToLower(absl::StrReplaceAll(key, {{"_", ""}}));
  if (!RE2::FullMatch(name, *kProxyOption)) return " in Envoy or the built-in proxy.";
  const std::string text =
      value.Value().is_string() ? value.Text() : json::serialize(value.Value());
  if (RE2::FullMatch(name, *kCountOption) && !RE2::FullMatch(text, *kCount))
    return ": it must be a number that is not negative.";
  if (name == "envoydnsdiscoverytype" && !RE2::FullMatch(text, *kDiscoveryType))
    return ": it must be STRICT_DNS or LOGICAL_DNS.";
  return "";
}

absl::Status AddForDefaults(Entries& entries, const json::object& entry, Warnings& out) {
  std::string protocol;
  if (JsonView(entry, "Kind").TextView() == kServiceDefaults) {
    KONSUL_ASSIGN_OR_RETURN(protocol, ProtocolOf(entries, JsonView(entry, "Name").TextView()));
  }
  KONSUL_RETURN_IF_ERROR(AddForExtensions(entries, entry, protocol, out));
  if (JsonView(entry, "RateLimits") && !IsHttp(protocol))
    out.emplace_back("RateLimits has no effect until the service has an HTTP protocol.");
  for (const auto& [key, value] : JsonView(entry, "Config").Members()) {
    const std::string why = WhyOptionIsIgnored(key, value);
    if (!why.empty()) out.push_back(absl::StrCat("Config[", InQuotes(key), "] has no effect", why));
  }
  const JsonView upstreams(entry, "UpstreamConfig");
  std::vector<JsonView> all = upstreams["Overrides"].List();
  all.push_back(upstreams["Defaults"]);
  if (std::ranges::any_of(all,
                          [](JsonView each) { return !!each["Limits"]["PassiveHealthCheck"]; }))
    out.emplace_back(
        "UpstreamConfig: PassiveHealthCheck has no effect inside Limits; move it out.");
  return absl::OkStatus();
}

absl::Status AddForRoute(Entries& entries, const json::object& route, Warnings& out) {
  for (const JsonView parent : JsonView(route, "Parents").List()) {
    const std::string name = parent["Name"].Text();
    KONSUL_ASSIGN_OR_RETURN(const json::object* gateway, entries.Find(kApiGateway, name));
    if (gateway == nullptr)
      out.push_back(absl::StrCat("Parents: ", NameOf(kApiGateway, name), " does not exist yet."));
  }
  std::set<std::string> names;
  for (const JsonView rule : JsonView(route, "Rules").List()) {
    for (const JsonView each : rule["Services"].List()) names.insert(each["Name"].Text());
  }
  for (const std::string& name : names) {
    KONSUL_ASSIGN_OR_RETURN(const json::object* router, entries.Find(kServiceRouter, name));
    if (router == nullptr) continue;
    out.push_back(absl::StrCat("Rules: ", NameOf(kServiceRouter, name),
                               " does not apply to this route's requests."));
  }
  return absl::OkStatus();
}

bool OrdersByLocality(JsonView policy) {
  return policy["Mode"].TextView() == "order-by-locality" || policy["Regions"];
}

}  // namespace

std::string HeaderWarningOf(const json::object& entry) {
  const Warnings all = HeaderWarnings(entry);
  return all.empty() ? "" : all.front();
}

absl::StatusOr<Warnings> WarningsOf(Entries& entries, const json::object& entry) {
  Warnings out = HeaderWarnings(entry);
  const absl::string_view kind = JsonView(entry, "Kind").TextView();
  if (kind == kProxyDefaults || kind == kServiceDefaults)
    KONSUL_RETURN_IF_ERROR(AddForDefaults(entries, entry, out));
  if (kind == kHttpRoute || kind == kTcpRoute)
    KONSUL_RETURN_IF_ERROR(AddForRoute(entries, entry, out));
  if (JsonView(entry, "PrioritizeByLocality")["Mode"].TextView() == "failover")
    out.push_back(absl::StrCat("PrioritizeByLocality", kNoLocality));
  if (OrdersByLocality(JsonView(entry, "FailoverPolicy")))
    out.push_back(absl::StrCat("FailoverPolicy", kNoLocality));
  for (const auto& [subset, failover] : JsonView(entry, "Failover").Members()) {
    if (OrdersByLocality(failover["Policy"]))
      out.push_back(absl::StrCat("Failover[", InQuotes(subset), "].Policy", kNoLocality));
  }
  if (JsonView(entry, "Peering")["PeerThroughMeshGateways"]) {
    out.emplace_back(
        "Peering.PeerThroughMeshGateways has no effect: a peer's servers connect to the server "
        "port, or to the -server-external-addresses of the token.");
  }
  if (JsonView(entry, "ValidateClusters")) out.emplace_back("ValidateClusters has no effect.");
  out.resize(std::min(out.size(), kWarningsMax));
  return out;
}

}  // namespace konsul::mesh
