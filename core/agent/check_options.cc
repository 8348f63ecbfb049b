#include "core/agent/check_options.h"

#include <re2/re2.h>

#include <optional>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "core/agent/url.h"
#include "core/base/status.h"
#include "core/catalog/instances.h"

namespace konsul::agent {
namespace {

using Def = CheckDefinition;
using protocols::System;

constexpr size_t kResultTagBytesMax = 1024;
constexpr absl::string_view kStatusOk = R"("status"\s*:\s*"ok")";
constexpr NativeSystem kSystems[] = {
    {"PostgreSQL", "postgresql", &Def::postgresql, 5432, System::kPostgres},
    {"MySQL", "mysql", &Def::mysql, 3306, System::kMysql},
    {"MariaDB", "mariadb", &Def::mariadb, 3306, System::kMysql},
    {"Redis", "redis", &Def::redis, 6379, System::kRedis},
    {"MongoDB", "mongodb", &Def::mongodb, 27017, System::kMongo},
    {"Kafka", "kafka", &Def::kafka, 9092, System::kKafka},
    {"Elasticsearch", "elasticsearch", &Def::elasticsearch, 9200, std::nullopt,
     "/_cluster/health?local=true&filter_path=status", R"re("status"\s*:\s*"(green|yellow)")re"},
    {"RabbitMQ", "rabbitmq", &Def::rabbitmq, 15672, std::nullopt, "/api/health/checks/local-alarms",
     kStatusOk},
    {"NATS", "nats", &Def::nats, 8222, std::nullopt, "/healthz", kStatusOk}};

// Whether a list such as "200-299,404" has `status`; nothing if it is malformed.
std::optional<bool> ListsStatus(absl::string_view list, int status) {
  bool found = false;
  for (const absl::string_view range : absl::StrSplit(list, ',')) {
    const size_t dash = range.find('-');
    int low = 0, high = 0;
    if (!absl::SimpleAtoi(range.substr(0, dash), &low) ||
        !absl::SimpleAtoi(range.substr(dash + 1), &high) || low < 200 || high < low || high > 599) {
      return std::nullopt;
    }
    found = found || (low <= status && status <= high);
  }
  return found;
}

absl::Status RefuseUnused(const CheckDefinition& check) {
  const NativeSystem* const system = check.System();
  const bool native = system != nullptr, http = check.Kind() == CheckKind::kHttp;
  const auto is = [&](System each) { return native && system->protocol == each; };
  const std::pair<bool, absl::string_view> rules[] = {
      {!native && (!check.username.empty() || !check.password_file.empty() || check.use_tls),
       "Username, PasswordFile and UseTLS are for database and broker checks"},
      {!check.database.empty() && !is(System::kPostgres) && !is(System::kMongo),
       "Database is for PostgreSQL and MongoDB checks"},
      {!check.sasl_mechanism.empty() && (!is(System::kKafka) || check.username.empty()),
       "SASLMechanism is for Kafka checks with a Username"},
      {check.max_lag != Duration::zero() && !catalog::HasRoles(check.Type()),
       "MaxLag is for PostgreSQL, MySQL, MariaDB, Redis and MongoDB checks"},
      {!http && (!check.expect_status.empty() || !check.expect_body.empty()),
       "ExpectStatus and ExpectBody are for HTTP checks"},
      {native && !check.use_tls && (check.tls_skip_verify || !check.tls_server_name.empty()),
       "TLSSkipVerify and TLSServerName need UseTLS"},
      {native && !check.password_file.empty() && check.username.empty() && !is(System::kRedis) &&
           !is(System::kPostgres),
       "PasswordFile needs a Username"},
      {is(System::kRedis) && !check.username.empty() && check.password_file.empty(),
       "Username needs a PasswordFile"},
      {check.service_id.empty() &&
           check.passing_tags.size() + check.warning_tags.size() + check.critical_tags.size() > 0,
       "PassingTags, WarningTags and CriticalTags need a check that belongs to a service"}};
  for (const auto& [broken, message] : rules) {
    if (broken) return absl::InvalidArgumentError(message);
  }
  return absl::OkStatus();
}

}  // namespace

absl::Span<const NativeSystem> NativeSystems() { return kSystems; }

const NativeSystem* CheckDefinition::System() const {
  for (const NativeSystem& each : kSystems) {
    if (!(this->*each.address).empty()) return &each;
  }
  return nullptr;
}

absl::StatusOr<env::Endpoint> CheckDefinition::NativeEndpoint() const {
  const std::string& address = this->*System()->address;
  // The usual error would quote it.
  if (address.find_first_of("@/") != std::string::npos) {
    return absl::InvalidArgumentError(absl::StrCat(
        System()->member, " must be HOST or HOST:PORT; log in with Username and PasswordFile"));
  }
  const bool has_port = absl::StrContains(address, ':') && !absl::EndsWith(address, "]");
  return ParseHostPort(has_port ? address : absl::StrCat(address, ":", System()->port));
}

absl::Status ValidateOptions(const CheckDefinition& check) {
  KONSUL_RETURN_IF_ERROR(RefuseUnused(check));
  if (const NativeSystem* system = check.System()) {
    const auto is_set = [&](const NativeSystem& each) { return !(check.*each.address).empty(); };
    if (absl::c_count_if(kSystems, is_set) > 1 || check.Kind() != CheckKind::kNative) {
      return absl::InvalidArgumentError(
          absl::StrCat(system->member, " cannot be combined with another kind of check"));
    }
    KONSUL_RETURN_IF_ERROR(check.NativeEndpoint().status());
  }
  if (check.max_lag < Duration::zero()) return absl::InvalidArgumentError("MaxLag is negative");
  if (absl::StrContains(check.username + check.database + check.password_file, '\0')) {
    return absl::InvalidArgumentError("Username, Database or PasswordFile has a zero byte");
  }
  constexpr absl::string_view kMechanisms[] = {"", "PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"};
  if (!absl::c_linear_search(kMechanisms, check.sasl_mechanism)) {
    return absl::InvalidArgumentError("SASLMechanism is PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512");
  }
  if (!check.expect_status.empty() && !ListsStatus(check.expect_status, 0).has_value()) {
    return absl::InvalidArgumentError(
        "ExpectStatus must list status codes from 200 to 599, such as \"200-299,404\"");
  }
  if (!check.expect_body.empty()) {
    const RE2 pattern(check.expect_body, RE2::Quiet);
    if (!pattern.ok()) return absl::InvalidArgumentError("ExpectBody: " + pattern.error());
  }
  size_t bytes = 0;
  for (const auto* tags : {&check.passing_tags, &check.warning_tags, &check.critical_tags}) {
    for (const std::string& tag : *tags) bytes += tag.size() + 1;
  }
  if (bytes <= kResultTagBytesMax) return absl::OkStatus();
  return absl::InvalidArgumentError("PassingTags, WarningTags and CriticalTags exceed 1 KiB");
}

std::string UnmetExpectation(const CheckDefinition& check, int status, absl::string_view body) {
  if (!check.expect_status.empty() && !ListsStatus(check.expect_status, status).value_or(false)) {
    return absl::StrCat("expected status ", check.expect_status);
  }
  if (check.expect_body.empty() ||
      RE2::PartialMatch({body.data(), body.size()}, RE2(check.expect_body, RE2::Quiet))) {
    return "";
  }
  return absl::StrCat("the body does not match ", check.expect_body);
}

}  // namespace konsul::agent
