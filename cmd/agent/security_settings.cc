#include "cmd/agent/security_settings.h"

#include <algorithm>
#include <charconv>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "cmd/addresses/addresses.h"
#include "cmd/agent/access.h"
#include "core/base/status.h"

namespace konsul::agent {
namespace {

using Names = std::vector<std::string>;

enum class Type { kBool, kText, kSecret, kList, kDuration, kNumber, kChoice };

struct Row {
  std::string keys;  // with spaces between; older names first, so that the current one wins
  Type type;
  bool live = false;
  absl::string_view choices = {};
};

absl::StatusOr<std::string> Checked(const Row& row, const Values& values) {
  if (row.type == Type::kList) return absl::StrJoin(values, ",");
  const std::string& value = values.back();
  switch (row.type) {
    case Type::kBool:
      if (const std::optional<bool> yes = flags::ParseBool(value)) return *yes ? "true" : "false";
      return Wrong(value, "true or false");
    case Type::kSecret:
      if (absl::c_all_of(value, absl::ascii_isprint)) return value;
      return absl::InvalidArgumentError(
          "the token has a line break or another unprintable character");
    case Type::kDuration:
      if (flags::ParseDuration(value)) return value;
      return Wrong(value, "a duration such as 30s");
    case Type::kNumber:
      if (int64_t number = 0; absl::SimpleAtoi(value, &number) && number >= -1) return value;
      return Wrong(value, "a number");
    case Type::kChoice:
      if (absl::c_linear_search(Names(absl::StrSplit(row.choices, ", ")), value)) return value;
      return Wrong(value, absl::StrCat("one of ", row.choices));
    default:
      return value;
  }
}

constexpr bool kLive = true;
constexpr absl::string_view kVersions =
    "TLS_AUTO, TLSv1_0, TLSv1_1, TLSv1_2, TLSv1_3, tls10, tls11, tls12, tls13";

void AddPortRows(std::vector<Row>& rows) {
  using enum Type;
  for (const std::string section : {"tls.internal_rpc.", "tls.https.", "tls.grpc."}) {
    for (const char* key : {"ca_file", "ca_path", "cert_file", "key_file"})
      rows.push_back({section + key, kText, kLive});
    for (const char* key : {"verify_incoming", "verify_outgoing"})
      rows.push_back({section + key, section == "tls.grpc." ? kText : kBool, kLive});
    rows.push_back({section + "tls_min_version", kChoice, kLive, kVersions});
    rows.push_back({section + "tls_cipher_suites", kList, kLive});
  }
}

std::vector<Row> Rows() {
  using enum Type;
  std::vector<Row> rows = {
      {"acl.enabled", kBool},
      {"acl_datacenter", kText},
      {"primary_datacenter", kText},
      {"acl_default_policy acl.default_policy", kChoice, false, "allow, deny"},
      {"acl_down_policy acl.down_policy", kChoice, false, "extend-cache, async-cache, deny, allow"},
      {"acl_ttl acl.token_ttl", kDuration},
      {"acl.policy_ttl", kDuration},
      {"acl.role_ttl", kDuration},
      {"acl_enable_key_list_policy acl.enable_key_list_policy", kBool},
      {"acl.enable_token_persistence", kBool},
      {"acl.policy_dir", kText},
      {"acl.restrict_mesh_gateways", kBool},
      {"acl_master_token acl.tokens.master acl.tokens.initial_management", kSecret},
      {"acl_token acl.tokens.default", kSecret, kLive},
      {"acl_agent_token acl.tokens.agent", kSecret, kLive},
      {"acl_agent_master_token acl.tokens.agent_master acl.tokens.agent_recovery", kSecret, kLive},
      {"acl_replication_token acl.tokens.replication", kSecret, kLive},
      {"acl.tokens.config_file_service_registration", kSecret, kLive},
      {"acl.tokens.dns", kSecret, kLive},
      {"acl.tokens.external_checks", kSecret},
      {"ca_file", kText, kLive},
      {"ca_path tls.defaults.ca_path", kText, kLive},
      {"cert_file tls.defaults.cert_file", kText, kLive},
      {"key_file tls.defaults.key_file", kText, kLive},
      {"tls_min_version tls.defaults.tls_min_version", kChoice, kLive, kVersions},
      {"tls_cipher_suites tls.defaults.tls_cipher_suites", kList, kLive},
      {"verify_incoming tls.defaults.verify_incoming", kBool, kLive},
      {"verify_outgoing tls.defaults.verify_outgoing", kBool, kLive},
      {"verify_server_hostname tls.defaults.verify_server_hostname", kBool, kLive},
      {"verify_incoming_rpc", kBool, kLive},
      {"verify_incoming_https", kBool, kLive},
      {"tls.internal_rpc.verify_server_hostname", kBool, kLive},
      {"enable_agent_tls_for_checks", kBool, kLive},
      {"limits.https_handshake_timeout", kDuration, kLive},
      {"auto_encrypt.allow_tls", kBool},
      {"auto_encrypt.tls", kBool},
      {"auto_encrypt.dns_san", kList},
      {"auto_encrypt.ip_san", kList},
      {"peering.enabled", kBool},
      {"auto_config.enabled", kBool},
      {"auto_config.intro_token", kSecret},
      {"auto_config.intro_token_file", kText},
      {"auto_config.server_addresses", kList},
      {"auto_config.dns_sans", kList},
      {"auto_config.ip_sans", kList},
      {"auto_config.authorization.enabled", kBool},
      {"auto_config.authorization.static", kList},
      {"audit.enabled", kBool},
      {"audit.path", kText},
      {"audit.hash_chain", kBool},
      {"audit.type", kChoice, false, "file"},
      {"audit.format", kChoice, false, "json"},
      {"audit.delivery_guarantee", kChoice, false, "best-effort"},
      {"audit.mode", kChoice, false, "0600, 0640, 0644, 600, 640, 644"},
      {"audit.rotate_bytes", kNumber},
      {"audit.rotate_duration", kDuration},
      {"audit.rotate_max_files", kNumber},
  };
  AddPortRows(rows);
  return rows;
}

bool IsTrue(const Config& config, const std::string& key) {
  return SecurityValue(config, key) == "true";
}

Names ListOf(const std::string& value) {
  Names list = absl::StrSplit(value, ',', absl::SkipWhitespace());
  for (std::string& each : list) absl::StripAsciiWhitespace(&each);
  return list;
}

// Of a section of `tls`, or else of its defaults.
std::string TlsValue(const Config& config, absl::string_view section, absl::string_view key) {
  std::string value = SecurityValue(config, absl::StrCat("tls.", section, ".", key));
  if (value.empty() && key == "verify_incoming" && section != "grpc" &&
      IsTrue(config, section == "https" ? "verify_incoming_https" : "verify_incoming_rpc")) {
    return "true";
  }
  if (value.empty())
    value = key == "ca_file" ? config.ca_file
                             : SecurityValue(config, absl::StrCat("tls.defaults.", key));
  return value.empty() && key == "ca_file" ? SecurityValue(config, "ca_file") : value;
}

tls::PortSettings PortOf(const Config& config, absl::string_view section) {
  const auto value = [&](absl::string_view key) { return TlsValue(config, section, key); };
  const std::string verifies = value("verify_incoming");  // for gRPC any text; a typo counts as on
  return {value("ca_file"),
          value("ca_path"),
          value("cert_file"),
          value("key_file"),
          flags::ParseBool(verifies).value_or(!verifies.empty()),
          value("tls_min_version").ends_with("3"),
          ListOf(value("tls_cipher_suites"))};
}

}  // namespace

std::string SecurityValue(const Config& config, const std::string& key) {
  const auto found = config.security.find(key);
  return found == config.security.end() ? "" : found->second;
}

std::vector<Setting> SecuritySettings() {
  using flags::Kind;
  const Access port = Port(&Config::https_port), secure = Bool(&Config::secure);
  std::vector<Setting> all = {
      {{"https-port", Kind::kString, "PORT",
        "HTTPS API port; needs a certificate. Default: none, or 8501 with -secure."},
       "ports.https",
       port.apply,
       port.show},
      {{},
       "addresses.https",
       [](const Values& values, Config& config) -> absl::Status {
         KONSUL_ASSIGN_OR_RETURN(config.https_addrs,
                                 FindAddresses(values.back(), MachineAddresses()));
         return absl::OkStatus();
       },
       Texts(&Config::https_addrs).show},
      {{"secure", Kind::kBool, "",
        "Set up a CA, certificates, a gossip key and default-deny ACLs in -data-dir. Without "
        "-join-token, start the first server of a new cluster."},
       "secure",
       secure.apply,
       secure.show},
      {{"join-token", Kind::kString, "FILE",
        "Join a -secure cluster: the file with its server or agent join token, or the token "
        "itself. A federation token starts a new datacenter. Needed at the first start only."},
       "join_token",
       Text(&Config::join_token).apply,
       [](const Config& config) -> std::string {
         return config.join_token.empty() ? "" : "(hidden)";
       }},
  };
  for (const Row& row : Rows()) {
    const Names keys = absl::StrSplit(row.keys, ' ');
    const std::string& name = keys.back();
    for (const std::string& key : keys) {
      Setting& setting = all.emplace_back(
          Setting{{"", row.type == Type::kList ? Kind::kList : Kind::kString}, key});
      setting.apply = [row, name](const Values& values, Config& config) -> absl::Status {
        KONSUL_ASSIGN_OR_RETURN(config.security[name], Checked(row, values));
        return absl::OkStatus();
      };
      setting.show = [name, secret = row.type == Type::kSecret,
                      shown = key == name](const Config& config) {
        const std::string value = shown ? SecurityValue(config, name) : "";
        return secret && !value.empty() ? "(hidden)" : value;
      };
      if (row.live)
        setting.adopt = [name](const Config& from, Config& to) {
          to.security[name] = SecurityValue(from, name);
        };
    }
  }
  return all;
}

static absl::Status CheckFederation(Config& config, const api::AclOptions& acl,
                                    const tls::NodeSettings& tls) {
  const auto wrong = [](const auto&... why) {
    return absl::InvalidArgumentError(absl::StrCat(why...));
  };
  const bool secondary = !acl.primary_datacenter.empty() &&
                         !absl::EqualsIgnoreCase(acl.primary_datacenter, config.datacenter);
  if (!config.server) {
    if (!config.retry_join_wan.empty())
      config.warnings.emplace_back("retry_join_wan has no effect: only servers federate");
    return absl::OkStatus();
  }
  const bool has_wan = config.serf_wan_port >= 0 && config.serf_lan_port >= 0;
  if (!has_wan && secondary && acl.enabled) {
    return wrong("primary_datacenter is \"", acl.primary_datacenter,
                 "\", but ACLs cannot be replicated while ports.serf_wan or ports.serf_lan is -1");
  }
  if (!has_wan && !config.retry_join_wan.empty())
    config.warnings.emplace_back(
        "retry_join_wan has no effect: ports.serf_wan or ports.serf_lan is -1");
  if (secondary && !(acl.initial_management + SecurityValue(config, "acl.policy_dir")).empty()) {
    config.warnings.emplace_back(
        "acl.tokens.initial_management and acl.policy_dir have no effect outside the primary "
        "datacenter");
  }
  if (config.wan_gateway.empty()) {
    if (!config.primary_gateways.empty())
      config.warnings.emplace_back(
          "primary_gateways has no effect: it needs wan_gateway, the address of this datacenter's "
          "gateway");
    config.primary_gateways.clear();
    return absl::OkStatus();
  }
  if (tls.rpc.cert_file.empty() || tls.rpc.ca_file.empty())
    return wrong("wan_gateway routes by TLS server name: set ca_file, cert_file and key_file");
  if (!config.primary_gateways.empty() && acl.primary_datacenter.empty())
    return wrong("primary_gateways needs primary_datacenter");
  if (secondary && absl::c_linear_search(config.primary_gateways, config.wan_gateway.front())) {
    return wrong(
        "gateway loop: ", config.wan_gateway.front().ToString(),
        " is both this datacenter's wan_gateway and in primary_gateways, which has to lead to ",
        acl.primary_datacenter);
  }
  return absl::OkStatus();
}

absl::Status CheckSecurity(Config& config) {
  const auto wrong = [](absl::string_view why) { return absl::InvalidArgumentError(why); };
  const api::AclOptions acl = AclOptionsOf(config);
  const tls::NodeSettings tls = TlsSettingsOf(config);
  KONSUL_RETURN_IF_ERROR(CheckFederation(config, acl, tls));
  if (tls.auto_encrypt && config.server)
    return wrong("auto_encrypt.tls is for client agents; servers use auto_encrypt.allow_tls");
  if (IsTrue(config, "auto_encrypt.allow_tls") && (!config.server || tls.rpc.cert_file.empty())) {
    return wrong(
        absl::StrCat("auto_encrypt.allow_tls is for servers that have cert_file and key_file",
                     config.server ? "" : ", and server = true is not set"));
  }
  if (!SecurityValue(config, "acl.policy_dir").empty() && !acl.enabled)
    return wrong("acl.policy_dir needs acl.enabled = true");
  if (const auto audit = AuditOptionsOf(config); audit && audit->file.path.empty())
    return wrong("audit.enabled needs audit.path, or a sink with a path");
  if (acl.token_ttl < 1s) return wrong("acl.token_ttl, policy_ttl and role_ttl are at least 1s");
  if (!acl.enabled && acl.default_deny && SecurityValue(config, "acl.enabled").empty()) {
    config.warnings.emplace_back("acl.default_policy has no effect without acl.enabled = true");
  }
  if (config.server && !config.dev && acl.enabled && !tls.rpc.verify_incoming) {
    config.warnings.emplace_back(
        "ACLs do not protect the server port: without verify_incoming, any peer that may join can "
        "act as a server");
  }
  // Consul's test SDK always sets this port. Without any certificate it can only stay closed.
  if (config.https_port > 0 && !tls.auto_encrypt && !tls.https.verify_incoming &&
      (tls.https.cert_file + tls.https.key_file + tls.rpc.cert_file).empty()) {
    config.https_port = -1;
    config.warnings.emplace_back("ports.https stays closed: set cert_file and key_file");
  }
  for (const char* section : {"internal_rpc", "https"}) {
    const std::string version = TlsValue(config, section, "tls_min_version");
    if (!version.ends_with("0") && !version.ends_with("1")) continue;
    config.warnings.emplace_back("tls_min_version is raised to TLSv1_2");
    break;
  }
  return absl::OkStatus();
}

api::AclOptions AclOptionsOf(const Config& config) {
  using Down = api::AclOptions::DownPolicy;
  const std::string down = SecurityValue(config, "acl.down_policy"),
                    enabled = SecurityValue(config, "acl.enabled");
  const std::string primary = SecurityValue(config, "primary_datacenter");
  std::optional<Duration> ttl;
  for (const char* key : {"acl.token_ttl", "acl.policy_ttl", "acl.role_ttl"}) {
    const Duration given = flags::ParseDuration(SecurityValue(config, key)).value_or(Duration());
    if (given > Duration()) ttl = std::min(given, ttl.value_or(given));
  }
  return {.enabled = enabled.empty() ? !SecurityValue(config, "acl_datacenter").empty()
                                     : enabled == "true",
          .default_deny = SecurityValue(config, "acl.default_policy") == "deny",
          .down_policy = down == "deny"          ? Down::kDeny
                         : down == "allow"       ? Down::kAllow
                         : down == "async-cache" ? Down::kAsyncCache
                                                 : Down::kExtendCache,
          .token_ttl = ttl.value_or(api::AclOptions().token_ttl),
          .key_list_policy = IsTrue(config, "acl.enable_key_list_policy"),
          .token_persistence = IsTrue(config, "acl.enable_token_persistence"),
          .initial_management = SecurityValue(config, "acl.tokens.initial_management"),
          .join_secret = config.server ? config.join_acl_secret : "",
          .primary_datacenter = absl::AsciiStrToLower(
              primary.empty() ? SecurityValue(config, "acl_datacenter") : primary)};
}

api::AgentTokens AgentTokensOf(const Config& config) {
  const auto token = [&](const std::string& name) {
    return SecurityValue(config, "acl.tokens." + name);
  };
  return {token("default"),
          token("agent"),
          token("agent_recovery"),
          token("replication"),
          token("config_file_service_registration"),
          token("dns")};
}

tls::NodeSettings TlsSettingsOf(const Config& config) {
  const Duration timeout =
      flags::ParseDuration(SecurityValue(config, "limits.https_handshake_timeout"))
          .value_or(Duration());
  return {
      .rpc = PortOf(config, "internal_rpc"),
      .https = PortOf(config, "https"),
      .grpc = PortOf(config, "grpc"),
      .verify_outgoing = TlsValue(config, "internal_rpc", "verify_outgoing") == "true",
      .verify_server_hostname =
          TlsValue(config, "internal_rpc", "verify_server_hostname") == "true",
      .serves_rpc = config.server,
      .serves_https = !config.HttpsAddresses().empty(),
      .serves_grpc = !config.mesh.grpc_tls.empty(),
      .auto_encrypt = EnrollmentOf(config).has_value(),
      .handshake_timeout = timeout > Duration() ? timeout : tls::NodeSettings().handshake_timeout};
}

tls::Client::Files CheckFilesOf(const Config& config) {
  if (!IsTrue(config, "enable_agent_tls_for_checks")) return {.ca_file = config.ca_file};
  const tls::PortSettings rpc = PortOf(config, "internal_rpc");
  return {rpc.ca_file, rpc.ca_path, rpc.cert_file, rpc.key_file};
}

std::optional<acl::Enrollment> EnrollmentOf(const Config& config) {
  if (IsTrue(config, "auto_config.enabled")) {
    return acl::Enrollment{ListOf(SecurityValue(config, "auto_config.dns_sans")),
                           ListOf(SecurityValue(config, "auto_config.ip_sans"))};
  }
  if (!IsTrue(config, "auto_encrypt.tls")) return std::nullopt;
  return acl::Enrollment{ListOf(SecurityValue(config, "auto_encrypt.dns_san")),
                         ListOf(SecurityValue(config, "auto_encrypt.ip_san")),
                         config.join_acl_secret};
}

std::optional<AuditOptions> AuditOptionsOf(const Config& config) {
  AuditOptions audit{.file = {.path = SecurityValue(config, "audit.path"), .mode = 0600},
                     .hash_chain = IsTrue(config, "audit.hash_chain")};
  const std::string enabled = SecurityValue(config, "audit.enabled"),
                    mode = SecurityValue(config, "audit.mode");
  if (enabled == "false" || (enabled.empty() && audit.file.path.empty())) return std::nullopt;
  std::from_chars(mode.data(), mode.data() + mode.size(), audit.file.mode, 8);
  if (!absl::SimpleAtoi(SecurityValue(config, "audit.rotate_bytes"), &audit.file.rotate_bytes))
    audit.file.rotate_bytes = 0;
  if (!absl::SimpleAtoi(SecurityValue(config, "audit.rotate_max_files"), &audit.file.files_max))
    audit.file.files_max = 0;
  const Duration age =
      flags::ParseDuration(SecurityValue(config, "audit.rotate_duration")).value_or(Duration());
  if (age > Duration()) audit.file.rotate_after = age;
  return audit;
}

}  // namespace konsul::agent
