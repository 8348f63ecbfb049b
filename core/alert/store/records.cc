#include "core/alert/store/records.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/alert/store/checks.h"
#include "core/base/status.h"
#include "core/record/json_impl.h"
#include "core/record/text.h"

namespace konsul::alert {
namespace {

// By Type.
constexpr struct {
  absl::string_view name, unit;
  uint64_t usual, least, most;
} kRuleTypes[] = {{"healthy-instances", "instances", 1, 1, 1'000'000},
                  {"healthy-percent", "percent", 50, 1, 100},
                  {"flapping", "failures", 5, 2, 1000},
                  {"multiple-primaries", "primaries", 2, 2, 1000},
                  {"no-primary", "primary", 1, 1, 1},
                  {"vanished", "seconds", 60, 0, kLifetimeMax / 1s},
                  {"replica-lag", "replicas", 1, 1, 1000},
                  {"anomaly", "(2: only critical ones)", 1, 1, 2},
                  {"remediation", "(2: only failures and approvals)", 1, 1, 2},
                  {"proxy-rejection", "(2: only if traffic is denied)", 1, 1, 2},
                  {"stale-results", "nodes", 1, 1, 1'000'000},
                  {"quota", "percent", 90, 1, 100},
                  {"replication-lag", "seconds", 60, 1, 86'400},
                  {"certificate-expiry", "days", 7, 1, kCertificateDaysMax},
                  {"destination", "failed attempts", 3, 1, 1000}};
static_assert(std::size(kRuleTypes) == static_cast<size_t>(Type::kUnknown));

constexpr size_t kAlertTextMax = 1024;

}  // namespace

bool Matches(absl::string_view pattern, absl::string_view name) {
  if (pattern.empty()) return true;
  return absl::ConsumeSuffix(&pattern, "*")
             ? !name.empty() && absl::StartsWithIgnoreCase(name, pattern)
             : absl::EqualsIgnoreCase(name, pattern);
}

Type TypeNamed(absl::string_view name) {
  return static_cast<Type>(
      std::ranges::find_if(kRuleTypes, [&](const auto& each) { return each.name == name; }) -
      kRuleTypes);
}

std::vector<Rule> Rule::BuiltIn(bool in_default) {
  std::vector<Rule> rules;
  const auto add = [&](const char* name, Type type, const char* hold,
                       const char* severity) -> Rule& {
    const auto& info = kRuleTypes[static_cast<size_t>(type)];
    return rules.emplace_back(Rule{name, std::string(info.name), "", info.usual, hold, severity});
  };
  add("service-down", Type::kHealthyInstances, "30s", "critical");
  add("service-flapping", Type::kFlapping, "30s", "warning");
  add("multiple-primaries", Type::kPrimaries, "30s", "critical");
  add("no-primary", Type::kNoPrimary, "1m", "critical");
  add("service-vanished", Type::kVanished, "2m", "warning");
  add("stale-results", Type::kStale, "1m", "warning");
  add("replica-lag", Type::kReplicaLag, "1m", "warning");
  add("anomaly", Type::kAnomaly, "0s", "warning");
  add("remediation", Type::kRemediation, "0s", "warning");
  add("proxy-rejection", Type::kProxyRejection, "10s", "critical");
  if (!in_default) {
    add("quota-nearly-used", Type::kQuota, "1m", "warning");
    return rules;
  }
  add("replication-lag", Type::kReplicationLag, "1m", "warning");
  add("certificate-expiring", Type::kCertificate, "1m", "warning");
  add("destination-failing", Type::kDestination, "0s", "warning");
  Rule& servers = add("server-down", Type::kHealthyPercent, "2m", "critical");
  servers.service = "consul";
  servers.threshold = 100;
  return rules;
}

uint64_t Rule::LevelOfType() const {
  const Type known = TypeNamed(type);
  const bool is_later = known == Type::kNoPrimary || known == Type::kVanished ||
                        known == Type::kStale || known == Type::kProxyRejection;
  return is_later ? state::kLevelShares : kLevel;
}

absl::StatusOr<Rule> Rule::Parse(absl::string_view name, const boost::json::value& json,
                                 bool in_default) {
  Rule rule{std::string(name)};
  KONSUL_RETURN_IF_ERROR(record::ReadJson(json, record::Others::kRefused, rule));
  if (const Type type = TypeNamed(rule.type); type != Type::kUnknown)
    rule.threshold = kRuleTypes[static_cast<size_t>(type)].usual;
  for (const Rule& each : BuiltIn(in_default)) {
    if (each.name == name && (rule.type.empty() || rule.type == each.type)) rule = each;
  }
  KONSUL_RETURN_IF_ERROR(record::ReadJson(json, record::Others::kRefused, rule));
  const Type type = TypeNamed(rule.type);
  Checks checks{rule.Validate()};
  checks.Require(rule.name == name, "Name", "must match the path");
  checks.Require(in_default || type <= Type::kQuota, "Type",
                 rule.type + " works only in the default namespace");
  checks.Require(!in_default || type != Type::kQuota, "Type",
                 "the default namespace has no storage quota");
  KONSUL_RETURN_IF_ERROR(checks.status);
  return rule;
}

absl::Status Rule::Validate() const {
  Checks checks;
  checks.Name("Name", name);
  const Type known = TypeNamed(type);
  if (known == Type::kUnknown) {
    std::string names;
    for (const auto& each : kRuleTypes)
      absl::StrAppend(&names, names.empty() ? "" : ", ", each.name);
    checks.Require(false, "Type", "use one of " + names);
    return checks.status;
  }
  const auto& info = kRuleTypes[static_cast<size_t>(known)];
  checks.Pattern("Service", service);
  checks.Require(service.empty() || known < Type::kStale, "Service",
                 "remove it, since the type " + type + " is not about services");
  checks.Require(threshold >= info.least && threshold <= info.most, "Threshold",
                 absl::StrCat("use ", info.least, " to ", info.most, " ", info.unit));
  checks.Time("For", hold);
  checks.Severity("Severity", severity);
  checks.Size("Description", description.size(), kAlertTextMax);
  return checks.status;
}

absl::Status Silence::Validate() const {
  Checks checks;
  checks.Name("Name", name);
  checks.Pattern("Rule", rule);
  checks.Pattern("Service", service);
  checks.Size("Comment", comment.size(), kAlertTextMax);
  return checks.status;
}

bool Destination::Covers(const std::string& name_space, const std::string& service,
                         const std::string& owner) const {
  const auto any = [](const std::vector<std::string>& patterns, const std::string& name) {
    return patterns.empty() ||
           std::ranges::any_of(patterns, [&](const auto& each) { return Matches(each, name); });
  };
  return any(namespaces, name_space) && any(services, service) && any(owners, owner);
}

std::string Destination::SigningKey() const {
  std::string key;
  return absl::Base64Unescape(absl::StripPrefix(secret, "whsec_"), &key) ? key : "";
}

absl::Status Destination::Validate() const {
  Checks checks;
  checks.Name("Name", name);
  checks.Require(GetsAlerts() || type == kAction || type == kGrpc || type == kPrometheus, "Type",
                 "use alertmanager, slack, webhook, action, grpc or prometheus");
  const Destination usual;
  checks.Require(GetsAlerts() || (min_severity == usual.min_severity &&
                                  group_wait == usual.group_wait && heartbeat == usual.heartbeat),
                 "Type", type + " gets no alerts, so remove MinSeverity, GroupWait and Heartbeat");
  checks.Size("URL", url.size(), 4096);
  checks.Size("Secret", secret.size(), 4096);
  checks.Require(std::ranges::all_of(secret, &absl::ascii_isgraph), "Secret",
                 "use printable ASCII without spaces");
  checks.Require(!IsSigned() || SigningKey().size() >= 24, "Secret",
                 "use 24 or more bytes in base64, as from konsulctl keygen");
  checks.Size("CACert", ca_pem.size(), 64 << 10);
  for (const auto& [field, patterns] :
       {std::pair("Namespaces", &namespaces), std::pair("Services", &services),
        std::pair("Owners", &owners)}) {
    checks.Size(field, patterns->size(), 64, " names");
    for (const std::string& each : *patterns) {
      checks.Require(!each.empty(), field, "remove the empty name");
      checks.Pattern(field, each);
    }
  }
  checks.Require(owners.empty() || GetsAlerts(), "Owners",
                 "remove it, since this type gets no alerts");
  checks.Severity("MinSeverity", min_severity);
  checks.Time("GroupWait", group_wait);
  checks.Time("Heartbeat", heartbeat);
  return checks.status;
}

}  // namespace konsul::alert

namespace konsul::record {

template void WriteJson(const alert::Rule&, JsonWriter&);
template std::vector<Member> Describe<alert::Rule>();
template void WriteJson(const alert::Silence&, JsonWriter&);
template std::vector<Member> Describe<alert::Silence>();
template void WriteJson(const alert::Destination&, JsonWriter&);
template std::vector<Member> Describe<alert::Destination>();
template void WriteJson(const alert::Alert&, JsonWriter&);
template std::vector<Member> Describe<alert::Alert>();
template absl::Status ReadJson(const boost::json::value&, Others, alert::Silence&);
template absl::Status ReadJson(const boost::json::value&, Others, alert::Destination&);

}  // namespace konsul::record
