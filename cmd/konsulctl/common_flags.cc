#include "cmd/konsulctl/common_flags.h"

#include <cstdint>
#include <cstdlib>
#include <iostream>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/input.h"
#include "core/base/status.h"

namespace konsul::ctl {

using flags::Kind;

namespace {

struct TlsFlag {
  const char* name;
  const char* variable;
  std::string client::TlsSettings::* member;
  const char* placeholder;
  const char* help;
};
constexpr TlsFlag kTlsFlags[] = {
    {"ca-file", "CACERT", &client::TlsSettings::ca_file, "FILE",
     "CA certificates to trust for TLS"},
    {"ca-path", "CAPATH", &client::TlsSettings::ca_path, "DIR", "Directory of CA certificates"},
    {"client-cert", "CLIENT_CERT", &client::TlsSettings::cert_file, "FILE", "Client certificate"},
    {"client-key", "CLIENT_KEY", &client::TlsSettings::key_file, "FILE", "Client certificate key"},
    {"tls-server-name", "TLS_SERVER_NAME", &client::TlsSettings::server_name, "NAME",
     "Name expected in the agent's certificate"}};

absl::StatusOr<bool> BoolVariable(const Variables& variables, const std::string& name,
                                  bool fallback) {
  const std::optional<std::string> text = Variable(variables, name);
  const std::optional<bool> value = text ? flags::ParseBool(*text) : fallback;
  if (value) return *value;
  return absl::InvalidArgumentError(
      absl::StrCat("KONSUL_", name, " and CONSUL_", name, " must be true or false"));
}

}  // namespace

std::vector<flags::Flag> TlsFlags(const std::string& prefix) {
  std::vector<flags::Flag> all;
  for (const TlsFlag& flag : kTlsFlags) {
    const std::string more =
        prefix.empty()
            ? absl::StrCat(". Default: KONSUL_", flag.variable, " or CONSUL_", flag.variable, ".")
            : absl::StrCat(", for -", absl::StripSuffix(prefix, "-"), ".");
    all.push_back({prefix + flag.name, Kind::kString, flag.placeholder, flag.help + more});
  }
  return all;
}

void ApplyTlsFlags(const flags::Parsed& parsed, const std::string& prefix,
                   client::TlsSettings& settings) {
  for (const TlsFlag& flag : kTlsFlags) {
    settings.*flag.member = parsed.Get(prefix + flag.name, settings.*flag.member);
  }
}

std::vector<flags::Flag> GlobalFlags() {
  std::vector<flags::Flag> all = {
      {"http-addr", Kind::kString, "ADDR",
       "Agent HTTP address; https://HOST:PORT for TLS. Default: KONSUL_HTTP_ADDR or "
       "CONSUL_HTTP_ADDR, else 127.0.0.1:8500."},
      {"token", Kind::kString, "TOKEN",
       "Token sent with every request. Default: KONSUL_HTTP_TOKEN or CONSUL_HTTP_TOKEN."},
      {"token-file", Kind::kString, "FILE",
       "File containing the token. Default: KONSUL_HTTP_TOKEN_FILE or CONSUL_HTTP_TOKEN_FILE."},
      {"datacenter", Kind::kString, "NAME",
       "Datacenter to query. Default: the agent's. Commands that act on the agent itself ignore "
       "it."},
      {"namespace", Kind::kString, "NAME",
       "Namespace to use; \"*\" lists across all. Default: KONSUL_NAMESPACE or CONSUL_NAMESPACE, "
       "else the token's."},
      {"partition",
       Kind::kString,
       "NAME",
       "Admin partition; only \"default\" exists.",
       {"default"}},
      {"format",
       Kind::kString,
       "FORMAT",
       "Output format: pretty (default) or json.",
       {"pretty", "json"}}};
  for (flags::Flag& flag : TlsFlags("")) all.push_back(std::move(flag));
  return all;
}

flags::Flag IdempotencyKey() {
  return {"idempotency-key", Kind::kString, "KEY",
          "Apply the write at most once: retry it if its outcome is unknown, and give a repeated "
          "command with this key the first result."};
}

std::vector<flags::Flag> WithReadFlags(std::vector<flags::Flag> own) {
  own.push_back(
      {"stale", Kind::kBool, "", "Allow any server to respond, possibly with stale data."});
  own.push_back({"consistent", Kind::kBool, "",
                 "Confirm leadership with a quorum first. Default reads are also linearizable."});
  return own;
}

flags::Flag ShellFlag() {
  return {"shell", Kind::kBool, "",
          "Run COMMAND through $SHELL or /bin/sh (default); -shell=false executes it directly."};
}

std::vector<std::string> ValuesOf(const flags::Parsed& parsed, const std::string& flag) {
  return parsed.Has(flag) ? parsed.values.at(flag) : std::vector<std::string>();
}

bool WantsJson(const flags::Parsed& parsed) { return parsed.Get("format") == "json"; }

absl::StatusOr<std::vector<http::QueryParameter>> WithMode(
    const flags::Parsed& parsed, std::vector<http::QueryParameter> query) {
  const bool stale = parsed.GetBool("stale");
  const bool consistent = parsed.GetBool("consistent");
  if (stale && consistent) {
    return absl::InvalidArgumentError("-stale and -consistent contradict each other");
  }
  if (stale) query.push_back({"stale", ""});
  if (consistent) query.push_back({"consistent", ""});
  return query;
}

absl::StatusOr<std::string> NumberOf(const flags::Parsed& parsed, const std::string& flag) {
  std::string text = parsed.Get(flag, "0");
  if (!flags::ParseNumber(text, 0, UINT64_MAX)) {
    return absl::InvalidArgumentError(absl::StrCat("-", flag, ": \"", text, "\" is not a number"));
  }
  return text;
}

std::string KeyOf(const flags::Parsed& parsed) {
  if (parsed.positional.empty()) return "";
  return std::string(absl::StripPrefix(parsed.positional[0], "/"));
}

std::vector<std::string> ProgramOf(const flags::Parsed& parsed,
                                   const std::vector<std::string>& words) {
  if (parsed.Get("shell", "true") == "false") return words;
  const char* shell = std::getenv("SHELL");
  return {shell == nullptr || *shell == '\0' ? "/bin/sh" : shell, "-c", absl::StrJoin(words, " ")};
}

std::optional<std::string> Variable(const Variables& variables, const std::string& name) {
  for (const char* prefix : {"KONSUL_", "CONSUL_"}) {
    std::optional<std::string> value = variables(absl::StrCat(prefix, name));
    if (value && !value->empty()) return value;
  }
  return std::nullopt;
}

std::string ServerAddress(const flags::Parsed& parsed, const Variables& variables) {
  if (parsed.Has("http-addr")) return parsed.Get("http-addr");
  return Variable(variables, "HTTP_ADDR").value_or("127.0.0.1:8500");
}

absl::StatusOr<Api::Options> ApiOptions(const flags::Parsed& parsed, const Variables& variables) {
  Api::Options options{.token = parsed.Get("token"), .datacenter = parsed.Get("datacenter")};
  if (parsed.Has("idempotency-key")) options.idempotency_key = parsed.Get("idempotency-key");
  std::string file = parsed.Get("token-file");
  if (options.token.empty() && file.empty()) {
    options.token = Variable(variables, "HTTP_TOKEN").value_or("");
    file = Variable(variables, "HTTP_TOKEN_FILE").value_or("");
  }
  if (options.token.empty() && !file.empty()) {
    KONSUL_ASSIGN_OR_RETURN(const std::string content, ReadFile(file));
    options.token = TrimSecret(content);
    if (options.token.empty()) {
      std::cerr << "Warning: the token file " << file << " is empty, so no token is sent\n";
    }
    if (!absl::c_all_of(options.token, absl::ascii_isprint) ||
        absl::StrContains(options.token, ".eyJDQSI")) {
      return absl::InvalidArgumentError(
          absl::StrCat(file, " is not an ACL token: it must hold one secret ID, as plain text"));
    }
  }
  options.stale = parsed.GetBool("stale");
  options.name_space = parsed.Get("namespace", Variable(variables, "NAMESPACE").value_or(""));
  if (!absl::c_all_of(options.name_space, absl::ascii_isgraph)) {
    return absl::InvalidArgumentError("-namespace: a name has only letters, digits and hyphens");
  }
  options.basic_auth = Variable(variables, "HTTP_AUTH").value_or("");
  KONSUL_ASSIGN_OR_RETURN(options.tls.enabled, BoolVariable(variables, "HTTP_SSL", false));
  KONSUL_ASSIGN_OR_RETURN(options.tls.verify, BoolVariable(variables, "HTTP_SSL_VERIFY", true));
  for (const TlsFlag& flag : kTlsFlags) {
    options.tls.*flag.member = Variable(variables, flag.variable).value_or("");
  }
  ApplyTlsFlags(parsed, "", options.tls);
  return options;
}

}  // namespace konsul::ctl
