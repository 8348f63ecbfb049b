#include "core/agent/definition.h"

#include <algorithm>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/agent/check_options.h"
#include "core/agent/proxy.h"
#include "core/agent/url.h"
#include "core/api/namespaces.h"
#include "core/base/status.h"
#include "core/catalog/instances.h"
#include "core/catalog/listed_checks.h"
#include "core/catalog/node.h"
#include "core/record/codec_impl.h"
#include "core/record/json_impl.h"

namespace konsul::agent {
namespace {

using record::JsonReader;

// What Consul can do besides, by the member that asks for it.
constexpr absl::string_view kUnsupported[] = {"Script", "OSService"};
constexpr absl::string_view kServiceMembers[] = {
    "ID",         "Name",  "Tags",      "Address",   "TaggedAddresses",
    "Meta",       "Port",  "Kind",      "Weights",   "EnableTagOverride",
    "SocketPath", "Check", "Checks",    "Proxy",     "Connect",
    "Locality",   "Token", "Namespace", "Partition", "Ports"};
// As in Consul. What is registered with less is raised to it.
constexpr Duration kIntervalMin = 1s;
constexpr Duration kDeregisterAfterMin = 1min;
constexpr uint64_t kWeightMax = 65535;
// What an alias looks at is in memory here, and at the servers elsewhere.
constexpr Duration kAliasPeriod = 1s, kRemoteAliasPeriod = 5s;

struct KindName {
  CheckKind kind;
  absl::string_view type;    // in answers
  absl::string_view member;  // in definitions
};
constexpr KindName kKinds[] = {{CheckKind::kTtl, "ttl", "TTL"},
                               {CheckKind::kHttp, "http", "HTTP"},
                               {CheckKind::kTcp, "tcp", "TCP"},
                               {CheckKind::kUdp, "udp", "UDP"},
                               {CheckKind::kGrpc, "grpc", "GRPC"},
                               {CheckKind::kH2Ping, "h2ping", "H2PING"},
                               {CheckKind::kScript, "script", "Args"},
                               {CheckKind::kNative, "", "a database or broker"},
                               {CheckKind::kAlias, "alias", "AliasService"}};

bool Is(const CheckDefinition& check, CheckKind kind) {
  switch (kind) {
    case CheckKind::kTtl:
      return check.ttl > Duration::zero();
    case CheckKind::kHttp:
      return !check.http.empty();
    case CheckKind::kTcp:
      return !check.tcp.empty();
    case CheckKind::kUdp:
      return !check.udp.empty();
    case CheckKind::kGrpc:
      return !check.grpc.empty();
    case CheckKind::kH2Ping:
      return !check.h2ping.empty();
    case CheckKind::kScript:
      return !check.args.empty();
    case CheckKind::kAlias:
      return !check.alias_node.empty() || !check.alias_service.empty();
    case CheckKind::kNative:
      return check.System() != nullptr;
    case CheckKind::kNone:
      break;
  }
  return false;
}

absl::Status Invalid(absl::string_view what) { return absl::InvalidArgumentError(what); }
absl::Status InvalidCheck(absl::string_view why) {
  return Invalid(absl::StrCat("Invalid check: ", why));
}

absl::Status ValidateKind(const CheckDefinition& check) {
  const KindName* found = nullptr;
  for (const KindName& each : kKinds) {
    if (!Is(check, each.kind)) continue;
    // Of several that run at an interval the first one counts, as in Consul.
    if (found != nullptr && found->kind != CheckKind::kTtl && each.kind != CheckKind::kAlias)
      continue;
    if (found != nullptr) {
      return InvalidCheck(
          absl::StrCat(found->member, " and ", each.member, " cannot both be specified"));
    }
    found = &each;
  }
  if (found == nullptr) return InvalidCheck("TTL must be > 0 for TTL checks");
  const bool timed = check.interval > Duration::zero();
  if (found->kind == CheckKind::kTtl && timed) {
    return InvalidCheck("Interval and TTL cannot both be specified");
  }
  if (timed || found->kind == CheckKind::kTtl || found->kind == CheckKind::kAlias) {
    return absl::OkStatus();
  }
  if (found->kind == CheckKind::kNative) return InvalidCheck("Interval must be > 0");
  return InvalidCheck(
      "Interval must be > 0 for Script, HTTP, H2PING, TCP, UDP or OSService checks");
}

absl::Status ValidateTarget(const CheckDefinition& check) {
  switch (check.Kind()) {
    case CheckKind::kHttp:
      return Url::Parse(check.http).status();
    case CheckKind::kTcp:
      return ParseHostPort(check.tcp).status();
    case CheckKind::kUdp:
      return ParseHostPort(check.udp).status();
    case CheckKind::kGrpc:
      return ParseHostPort(absl::string_view(check.grpc).substr(0, check.grpc.find('/'))).status();
    case CheckKind::kH2Ping:
      return ParseHostPort(check.h2ping).status();
    case CheckKind::kAlias:
      if (!check.alias_namespace.empty()) return api::ValidateNamespace(check.alias_namespace);
      if (!check.alias_node.empty() ||
          !absl::EqualsIgnoreCase(check.alias_service, check.service_id)) {
        break;
      }
      return Invalid(absl::StrCat("AliasService \"", check.alias_service,
                                  "\" is the service that this check belongs to: name another"));
    default:
      break;
  }
  return absl::OkStatus();
}

absl::Status Validate(const CheckDefinition& check) {
  KONSUL_RETURN_IF_ERROR(ValidateKind(check));
  if (check.failures_before_critical > 0 &&
      check.failures_before_warning > check.failures_before_critical) {
    return InvalidCheck("FailuresBeforeWarning can't be higher than FailuresBeforeCritical");
  }
  if (check.timeout < Duration::zero()) return InvalidCheck("Timeout must not be negative");
  if (!std::all_of(check.method.begin(), check.method.end(),
                   [](char c) { return absl::ascii_isalnum(c) || c == '-' || c == '_'; })) {
    return InvalidCheck("Method must be a word such as GET");
  }
  absl::Status target = ValidateTarget(check);
  target.Update(ValidateOptions(check));
  return target.ok() ? target : InvalidCheck(target.message());
}

// Members that clients send without a value ask for nothing.
bool IsEmpty(const boost::json::value& value) {
  if (const auto* text = value.if_string()) return text->empty();
  if (const auto* list = value.if_array()) return list->empty();
  if (const auto* yes = value.if_bool()) return !*yes;
  if (const auto* object = value.if_object()) {
    return std::all_of(object->begin(), object->end(),
                       [](const auto& each) { return IsEmpty(each.value()); });
  }
  return value.is_null() || value == 0;
}

absl::Status DropUnsupported(boost::json::object& definition) {
  boost::json::object supported;
  for (const auto& [name, member] : definition) {
    const absl::string_view key(name.data(), name.size());
    const auto* const unsupported =
        std::find_if(std::begin(kUnsupported), std::end(kUnsupported),
                     [&](absl::string_view each) { return absl::EqualsIgnoreCase(key, each); });
    if (absl::EqualsIgnoreCase(key, "ExpectStatus") && member.is_int64()) {
      supported[name] = absl::StrCat(member.get_int64());
    } else if (unsupported == std::end(kUnsupported)) {
      supported[name] = member;
    } else if (!IsEmpty(member)) {
      return InvalidCheck(absl::StrCat(
          "\"", *unsupported,
          "\" is not supported: use TTL, HTTP, TCP, UDP, GRPC, H2PING, Args or AliasService"));
    }
  }
  definition = std::move(supported);
  return absl::OkStatus();
}

// {"Accept": ["text/html", "text/plain"]}
absl::Status ReadHeader(const boost::json::value& value, std::vector<HeaderLine>& header) {
  JsonReader reader(value);
  for (const auto& [name, lines] : value.as_object()) {
    std::vector<std::string> values;
    reader.Read({name.data(), name.size()}, values);
    for (std::string& each : values) header.push_back({std::string(name), std::move(each)});
  }
  return reader.status();
}

// For a service with this id, or of whichever service it names.
absl::StatusOr<CheckDefinition> ReadDefinition(const boost::json::value& written,
                                               const std::string& service_id) {
  boost::json::value value = PlainDefinition(written);
  if (value.is_object()) KONSUL_RETURN_IF_ERROR(DropUnsupported(value.get_object()));
  if (JsonReader(value).IsThere("Password")) {
    return InvalidCheck("\"Password\" is not supported: put it in a file, and set PasswordFile");
  }
  CheckDefinition check;
  KONSUL_RETURN_IF_ERROR(record::ReadJson(value, record::Others::kRefused, check));
  JsonReader reader(value);
  reader.Read("CheckID", check.id);
  reader.Read("ScriptArgs", check.args);
  bool h2ping_by_tls = true;
  reader.Read("H2PingUseTLS", h2ping_by_tls);
  check.h2ping_plain = !h2ping_by_tls;
  const boost::json::value* header = reader.Object("Header");
  KONSUL_RETURN_IF_ERROR(reader.status());
  if (header != nullptr) KONSUL_RETURN_IF_ERROR(ReadHeader(*header, check.header));
  absl::AsciiStrToLower(&check.alias_namespace);
  if (!service_id.empty()) check.service_id = service_id;

  KONSUL_RETURN_IF_ERROR(Validate(check));
  if (check.interval > Duration::zero()) check.interval = std::max(check.interval, kIntervalMin);
  if (check.deregister_after > Duration::zero()) {
    check.deregister_after = std::max(check.deregister_after, kDeregisterAfterMin);
  }
  return check;
}

absl::Status ValidateWeights(const catalog::Weights& weights) {
  if (weights.passing < 1) return Invalid("Invalid Weights: Passing must be greater than 0");
  if (std::max(weights.passing, weights.warning) <= kWeightMax) return absl::OkStatus();
  return Invalid("Invalid Weights: DNS Weight must be between 0 and 65535");
}

// Consul names a service's own address as one that others can reach, too.
void AddAddresses(catalog::Service& service) {
  const std::string& address = service.address;
  const bool v6 = address.find(':') != std::string::npos;
  const bool v4 = !v6 && address.find_first_not_of("0123456789.") == std::string::npos;
  if (address.empty() || (!v4 && !v6)) return;
  for (const char* network : {"lan", "wan"}) {
    const std::string tag = absl::StrCat(network, v4 ? "_ipv4" : "_ipv6");
    const auto at =
        std::lower_bound(service.tagged_addresses.begin(), service.tagged_addresses.end(), tag,
                         [](const catalog::TaggedAddress& each, const std::string& text) {
                           return each.tag < text;
                         });
    if (at != service.tagged_addresses.end() && at->tag == tag) continue;
    service.tagged_addresses.insert(at, {tag, address, service.port});
  }
}

absl::Status AddCheck(const boost::json::value& value, size_t place, size_t count,
                      Registration& registration) {
  const catalog::Service& service = registration.service;
  KONSUL_ASSIGN_OR_RETURN(CheckDefinition check, ReadDefinition(value, service.id));
  if (!check.status.empty() && !catalog::IsStatus(check.status)) {
    return Invalid("Status for checks must 'passing', 'warning', 'critical'");
  }
  if (check.id.empty()) {
    check.id = absl::StrCat("service:", service.id);
    if (count > 1) absl::StrAppend(&check.id, ":", place);
  }
  if (check.name.empty()) check.name = absl::StrCat("Service '", service.name, "' check");
  // Of two with one id the last one counts.
  std::vector<CheckDefinition>& checks = registration.checks;
  checks.erase(std::remove_if(checks.begin(), checks.end(),
                              [&](const CheckDefinition& each) { return each.id == check.id; }),
               checks.end());
  checks.push_back(std::move(check));
  return absl::OkStatus();
}

}  // namespace

boost::json::value MergeBlocks(const boost::json::value& value) {
  const auto* const list = value.if_array();
  if (list == nullptr || list->empty() ||
      !absl::c_all_of(*list, [](const auto& each) { return each.is_object(); })) {
    return value;
  }
  boost::json::object merged;
  for (const boost::json::value& block : *list) {
    for (const auto& member : block.get_object()) merged[member.key()] = member.value();
  }
  return merged;
}

boost::json::value PlainDefinition(const boost::json::value& definition) {
  if (!definition.is_object()) return definition;
  boost::json::object plain;
  for (const auto& [name, member] : definition.as_object()) {
    if (member == "") continue;
    std::string key(name);
    std::erase(key, '_');
    if (absl::EqualsIgnoreCase(key, "Check") || absl::EqualsIgnoreCase(key, "Checks") ||
        absl::EqualsIgnoreCase(key, "Ports")) {
      plain[key] = member.is_object() ? boost::json::array(1, member) : member;
      continue;
    }
    boost::json::value& value = plain[key] = MergeBlocks(member);
    if (!value.is_object() || !absl::EqualsIgnoreCase(key, "TaggedAddresses")) continue;
    for (auto& address : value.get_object()) address.value() = MergeBlocks(address.value());
  }
  return plain;
}

CheckKind CheckDefinition::Kind() const {
  for (const KindName& each : kKinds) {
    if (Is(*this, each.kind)) return each.kind;
  }
  return CheckKind::kNone;
}

absl::string_view CheckDefinition::Type() const {
  if (Kind() == CheckKind::kScript && !container.empty()) return "docker";
  if (Kind() == CheckKind::kNative) return System()->type;
  for (const KindName& each : kKinds) {
    if (Is(*this, each.kind)) return each.type;
  }
  return catalog::IsMaintenance(id) ? "maintenance" : "";
}

Duration CheckDefinition::Period() const {
  if (Kind() != CheckKind::kAlias || interval > Duration::zero()) return interval;
  return alias_node.empty() && alias_namespace.empty() ? kAliasPeriod : kRemoteAliasPeriod;
}

absl::StatusOr<Registration> ReadService(absl::string_view body, absl::string_view node,
                                         bool of_file, std::vector<std::string>* warnings) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value written, record::ParseJson(body));
  Registration registration{.service = {.node = std::string(node)}};
  KONSUL_RETURN_IF_ERROR(ReadServiceInto(written, of_file, warnings, registration));
  return registration;
}

absl::Status ReadServiceInto(const boost::json::value& written, bool of_file,
                             std::vector<std::string>* warnings, Registration& registration) {
  const boost::json::value value = PlainDefinition(written);
  catalog::Service& service = registration.service;
  KONSUL_RETURN_IF_ERROR(record::ReadJson(value, record::Others::kAllowed, service));
  JsonReader reader(value);
  reader.Known(kServiceMembers);
  service.name.clear();  // the catalog calls it "Service"
  reader.Read("Name", service.name);
  if (of_file) reader.Read("Token", registration.token);
  const bool weighted = reader.IsThere("Weights");
  if (const auto* weights = reader.Object("Weights"); weights != nullptr && of_file) {
    if (!JsonReader(*weights).IsThere("Passing")) service.weights.passing = 1;
    if (!JsonReader(*weights).IsThere("Warning")) service.weights.warning = 1;
  }
  KONSUL_RETURN_IF_ERROR(reader.status());
  if (service.name.empty()) return Invalid("Missing service name");
  if (weighted) KONSUL_RETURN_IF_ERROR(ValidateWeights(service.weights));
  service.create_index = service.modify_index = 0;
  if (service.id.empty()) service.id = service.name;
  // A sidecar needs the default port.
  if (!service.ports.empty()) KONSUL_RETURN_IF_ERROR(catalog::Complete(service));
  KONSUL_RETURN_IF_ERROR(ReadMesh(value, registration, warnings));
  KONSUL_RETURN_IF_ERROR(catalog::Complete(service));
  KONSUL_RETURN_IF_ERROR(service.Validate());
  AddAddresses(service);

  std::vector<const boost::json::value*> checks;
  if (const auto* list = reader.List("Check")) {
    for (const boost::json::value& each : *list) {
      // Clients send an empty one for none.
      if (!IsEmpty(each)) checks.push_back(&each);
    }
  }
  if (const auto* list = reader.List("Checks")) {
    for (const boost::json::value& each : *list) checks.push_back(&each);
  }
  KONSUL_RETURN_IF_ERROR(reader.status());
  KONSUL_RETURN_IF_ERROR(catalog::CheckListed(checks.size()));
  for (size_t i = 0; i < checks.size(); ++i) {
    KONSUL_RETURN_IF_ERROR(AddCheck(*checks[i], i + 1, checks.size(), registration));
  }
  return absl::OkStatus();
}

absl::StatusOr<CheckDefinition> ReadCheck(absl::string_view body, bool of_file) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value value, record::ParseJson(body));
  std::string name;
  JsonReader reader(value);
  reader.Read("Name", name);
  if (of_file && name.empty()) reader.Read("ID", name);
  KONSUL_RETURN_IF_ERROR(reader.status());
  if (name.empty()) return Invalid("Missing check name");
  KONSUL_ASSIGN_OR_RETURN(CheckDefinition check, ReadDefinition(value, ""));
  if (!check.status.empty() && !catalog::IsStatus(check.status)) return Invalid("Bad check status");
  if (check.id.empty()) check.id = check.name;
  if (of_file) reader.Read("Token", check.token);
  KONSUL_RETURN_IF_ERROR(reader.status());
  return check;
}

}  // namespace konsul::agent

namespace konsul::record {

template struct Codec<agent::Registration>;
template std::vector<Member> Describe<agent::CheckDefinition>();

}  // namespace konsul::record
