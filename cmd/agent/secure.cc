#include "cmd/agent/secure.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <boost/json/serialize.hpp>
#include <boost/json/value_from.hpp>
#include <filesystem>
#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "cmd/agent/security_settings.h"
#include "cmd/flags/read_file.h"
#include "core/acl/records.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"
#include "net/tls/authority.h"

namespace konsul::agent {
namespace {

namespace fs = std::filesystem;

constexpr Duration kLifetime = 24h * 365 * 10;
constexpr int32_t kHttpsPort = 8501;
constexpr absl::string_view kServerPrefix = "konsul-server", kAgentPrefix = "konsul-agent";

// "konsul-server.PAYLOAD" or "konsul-agent.PAYLOAD.SECRET", where PAYLOAD is JSON in base64url.
struct JoinToken {
  static absl::StatusOr<JoinToken> Parse(absl::string_view text) {
    const std::vector<std::string> parts =
        absl::StrSplit(absl::StripAsciiWhitespace(absl::StripPrefix(text, "\xEF\xBB\xBF")), '.');
    const bool of_server = parts[0] == kServerPrefix && parts.size() == 2;
    std::string payload;
    const bool decoded = (of_server || (parts[0] == kAgentPrefix && parts.size() == 3)) &&
                         absl::WebSafeBase64Unescape(parts[1], &payload);
    const boost::json::value value = record::ParseJson(payload).value_or(false);
    JoinToken token;
    record::JsonReader reader(value);
    reader.Read("CA", token.authority.certificate);
    reader.Read("Key", token.authority.key);
    reader.Bytes("Gossip", token.gossip_key);
    reader.Read("Datacenter", token.datacenter);
    reader.Read("Servers", token.servers);
    reader.Read("Expect", token.expect);
    if (!decoded || !reader.status().ok() || token.authority.certificate.empty() ||
        of_server == token.authority.key.empty() || token.gossip_key.size() != 32) {
      return absl::InvalidArgumentError(
          "this is not a complete join token: copy server-join.token or agent-join.token from a "
          "server");
    }
    if (!of_server) token.secret = parts[2];
    return token;
  }

  bool of_server() const { return !authority.key.empty(); }
  std::string ToString() const {
    const std::string payload =
        boost::json::serialize(boost::json::object{{"CA", authority.certificate},
                                                   {"Key", authority.key},
                                                   {"Gossip", absl::Base64Escape(gossip_key)},
                                                   {"Datacenter", datacenter},
                                                   {"Servers", boost::json::value_from(servers)},
                                                   {"Expect", expect}});
    return absl::StrCat(of_server() ? kServerPrefix : kAgentPrefix, ".",
                        absl::WebSafeBase64Escape(payload), of_server() ? "" : ".", secret, "\n");
  }

  tls::KeyPair authority;  // without its key for agents
  std::string gossip_key, datacenter;
  std::vector<std::string> servers;
  uint64_t expect = 0;
  std::string secret;  // of agents: the ACL token that they exchange for their own
};

std::string StoredPath(const Config& config) { return SecureDir(config) + "/node.token"; }

absl::StatusOr<JoinToken> ReadToken(const std::string& path) {
  KONSUL_ASSIGN_OR_RETURN(const std::string text, flags::ReadFile(path));
  absl::StatusOr<JoinToken> token = JoinToken::Parse(text);
  return token.ok() ? token : Annotate(token.status(), path);
}

// Nothing: this is the first server, at its first start.
absl::StatusOr<std::optional<JoinToken>> FindToken(const Config& config) {
  std::optional<JoinToken> stored;
  std::error_code error;
  if (!config.data_dir.empty() && fs::exists(StoredPath(config), error)) {
    KONSUL_ASSIGN_OR_RETURN(stored, ReadToken(StoredPath(config)));
  }
  const std::string& text = config.join_token;
  // A damaged token must not be shown as a file name.
  const bool is_token = text.size() > 255 || absl::StrContains(text, ".eyJ");
  if (text.empty() || (stored && !is_token && !fs::exists(text, error))) return stored;
  const absl::StatusOr<JoinToken> given = is_token ? JoinToken::Parse(text) : ReadToken(text);
  if (!given.ok()) return Annotate(given.status(), "-join-token");
  if (stored && (stored->authority.certificate != given->authority.certificate ||
                 stored->of_server() != given->of_server())) {
    return absl::InvalidArgumentError(
        absl::StrCat("-join-token is for another cluster or role than ", config.data_dir,
                     ": use an empty -data-dir"));
  }
  return *given;
}

absl::Status WriteFile(const std::string& path, const std::string& text, mode_t mode = 0600) {
  if (flags::ReadFile(path).value_or("") == text) return absl::OkStatus();
  const std::string temporary = path + ".new";
  const int file = open(temporary.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, mode);
  const bool written = file >= 0 && write(file, text.data(), text.size()) == std::ssize(text) &&
                       fsync(file) == 0 && rename(temporary.c_str(), path.c_str()) == 0;
  const absl::Status status = written ? absl::OkStatus()
                                      : absl::ErrnoToStatus(errno == 0 ? ENOSPC : errno,
                                                            absl::StrCat("cannot write ", path));
  if (file >= 0) close(file);
  const int directory =
      open(fs::path(path).parent_path().c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (directory >= 0) {
    fsync(directory);
    close(directory);
  }
  return status;
}

absl::StatusOr<JoinToken> FoundCluster(const Config& config, WallTime now) {
  JoinToken token{.datacenter = config.datacenter, .expect = config.bootstrap_expect};
  KONSUL_ASSIGN_OR_RETURN(
      token.authority,
      tls::CreateAuthority({absl::StrCat("Konsul CA ", now.ns), now, kLifetime, {}}));
  token.gossip_key = config.encrypt.size() == 32
                         ? config.encrypt
                         : absl::HexStringToBytes(acl::Sha256Of("gossip " + token.authority.key));
  return token;
}

std::vector<std::string> AddressesOf(const Config& config) {
  std::set<std::string> all = {config.bind_addr, config.advertise_addr, "127.0.0.1", "::1"};
  for (const env::Endpoint& each : config.HttpsAddresses()) all.insert(each.host);
  for (const char* none : {"", "0.0.0.0", "::"}) all.erase(none);
  return {all.begin(), all.end()};
}

std::vector<std::string> HostNamesOf(const Config& config) {
  const auto good = [](char c) { return absl::ascii_isalnum(c) || c == '-' || c == '.'; };
  if (!absl::c_all_of(config.node_name, good) ||
      absl::StartsWithIgnoreCase(config.node_name, "server."))
    return {};
  return {config.node_name};
}

absl::Status PrepareServer(Config& config, JoinToken token, WallTime now) {
  const std::string directory = SecureDir(config);
  const std::string name = absl::AsciiStrToLower(
      absl::StrCat("server.", config.datacenter, ".", absl::StripSuffix(config.dns.domain, ".")));
  std::vector<std::string> names = HostNamesOf(config);
  names.insert(names.begin(), {name, "localhost"});
  KONSUL_ASSIGN_OR_RETURN(
      const tls::KeyPair own,
      tls::CreateLeaf(token.authority, {name, names, AddressesOf(config), now, kLifetime}));
  KONSUL_RETURN_IF_ERROR(WriteFile(directory + "/server.pem", own.certificate + own.key));
  const std::string& management =
      config.security
          .try_emplace("acl.tokens.initial_management",
                       acl::DerivedUuid("management " + token.authority.key))
          .first->second;
  KONSUL_RETURN_IF_ERROR(WriteFile(directory + "/management.token", management + "\n"));
  const env::Endpoint address{
      config.advertise_addr.empty() ? config.bind_addr : config.advertise_addr, config.server_port};
  if (!absl::c_linear_search(token.servers, address.ToString()))
    token.servers.push_back(address.ToString());
  KONSUL_RETURN_IF_ERROR(WriteFile(directory + "/server-join.token", token.ToString()));
  token.secret = config.join_acl_secret = acl::DerivedUuid("join " + token.authority.key);
  token.authority.key.clear();
  return WriteFile(directory + "/agent-join.token", token.ToString());
}

}  // namespace

std::string SecureDir(const Config& config) { return config.data_dir + "/secure"; }

absl::Status ReadSecure(Config& config) {
  KONSUL_ASSIGN_OR_RETURN(const std::optional<JoinToken> token, FindToken(config));
  config.secure = config.secure || token.has_value();
  if (!config.secure) return absl::OkStatus();
  if (config.data_dir.empty())
    return absl::InvalidArgumentError(
        "-secure keeps its keys in the data directory: set -data-dir=DIR");
  if (token && !token->of_server() && config.server) {
    return absl::InvalidArgumentError(
        "-server needs the server join token, and this is the one for client agents");
  }
  if (!token && !config.retry_join.empty()) {
    return absl::InvalidArgumentError(
        "-secure without -join-token creates a new CA, which no other server trusts: pass "
        "-join-token, or remove -retry-join");
  }
  config.server = !token || token->of_server();
  if (token) {
    config.datacenter = token->datacenter;
    for (const std::string& server : token->servers) {
      KONSUL_ASSIGN_OR_RETURN(config.retry_join.emplace_back(), env::Endpoint::Parse(server));
    }
  }
  if (config.server && config.bootstrap_expect == 0) {
    // Only the first server of a cluster of one may bootstrap alone.
    config.bootstrap_expect = !token ? 1
                              : token->expect > 1 || token->servers.empty()
                                  ? static_cast<uint32_t>(token->expect)
                                  : 0;
  }
  if (config.https_port == 0) config.https_port = kHttpsPort;
  const std::string own = SecureDir(config) + "/server.pem";
  record::Texts forced = {{"acl.enabled", "true"},
                          {"acl.default_policy", "deny"},
                          {"acl.enable_token_persistence", "true"},
                          {"tls.internal_rpc.ca_file", SecureDir(config) + "/ca.pem"},
                          {"tls.internal_rpc.verify_server_hostname", "true"}};
  if (config.server) {
    forced.insert({{"tls.internal_rpc.cert_file", own},
                   {"tls.internal_rpc.key_file", own},
                   {"tls.internal_rpc.verify_incoming", "true"},
                   {"auto_encrypt.allow_tls", "true"}});
    if (TlsSettingsOf(config).https.cert_file.empty())
      forced.insert({{"tls.https.cert_file", own}, {"tls.https.key_file", own}});
    if (const tls::PortSettings grpc = TlsSettingsOf(config).grpc;
        (grpc.cert_file + grpc.key_file).empty())
      config.security["tls.grpc.cert_file"] = config.security["tls.grpc.key_file"] = own;
  } else {
    forced.emplace("auto_encrypt.tls", "true");
  }
  for (const auto& [key, value] : forced) {
    if (config.security.try_emplace(key, value).first->second == value) continue;
    return absl::InvalidArgumentError(
        absl::StrCat("-secure sets ", key, " to ", value, ": remove it from the configuration"));
  }
  return absl::OkStatus();
}

absl::Status PrepareSecure(Config& config, WallTime now) {
  if (!config.secure) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(std::optional<JoinToken> token, FindToken(config));
  if (!token) {
    KONSUL_ASSIGN_OR_RETURN(token, FoundCluster(config, now));
  }
  std::error_code error;
  if (fs::create_directories(config.data_dir, error)) chmod(config.data_dir.c_str(), 0700);
  mkdir(SecureDir(config).c_str(), 0700);
  KONSUL_RETURN_IF_ERROR(WriteFile(StoredPath(config), token->ToString()));
  KONSUL_RETURN_IF_ERROR(
      WriteFile(SecureDir(config) + "/ca.pem", token->authority.certificate, 0644));
  if (config.encrypt.empty()) config.encrypt = token->gossip_key;
  if (config.server) return PrepareServer(config, *token, now);
  config.join_acl_secret = token->secret;
  config.security.try_emplace("auto_encrypt.dns_san", absl::StrJoin(HostNamesOf(config), ","));
  config.security.try_emplace("auto_encrypt.ip_san", absl::StrJoin(AddressesOf(config), ","));
  return absl::OkStatus();
}

}  // namespace konsul::agent
