#include "cmd/konsulctl/common_flags.h"

#include <cstdint>
#include <cstdlib>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/input.h"
#include "core/base/status.h"

namespace konsul::ctl {

using flags::Kind;

std::vector<flags::Flag> GlobalFlags() {
  return {
      {"http-addr", Kind::kString, "ADDR",
       "Agent HTTP address. Default: KONSUL_HTTP_ADDR or CONSUL_HTTP_ADDR, else 127.0.0.1:8500."},
      {"token", Kind::kString, "TOKEN",
       "Token sent with every request. Default: KONSUL_HTTP_TOKEN or CONSUL_HTTP_TOKEN."},
      {"token-file", Kind::kString, "FILE",
       "File containing the token. Default: KONSUL_HTTP_TOKEN_FILE or CONSUL_HTTP_TOKEN_FILE."},
      {"datacenter", Kind::kString, "NAME", "Datacenter to query. Default: the agent's."},
      {"format",
       Kind::kString,
       "FORMAT",
       "Output format: pretty (default) or json.",
       {"pretty", "json"}}};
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

absl::StatusOr<std::string> ServerAddress(const flags::Parsed& parsed, const Variables& variables) {
  const std::optional<std::string> tls = Variable(variables, "HTTP_SSL");
  if (tls && flags::ParseBool(*tls).value_or(true)) {
    return absl::InvalidArgumentError(
        "CONSUL_HTTP_SSL or KONSUL_HTTP_SSL asks for TLS, which is not spoken yet: unset it");
  }
  if (parsed.Has("http-addr")) return parsed.Get("http-addr");
  return Variable(variables, "HTTP_ADDR").value_or("127.0.0.1:8500");
}

absl::StatusOr<Api::Options> ApiOptions(const flags::Parsed& parsed, const Variables& variables) {
  Api::Options options{.token = parsed.Get("token"), .datacenter = parsed.Get("datacenter")};
  std::string file = parsed.Get("token-file");
  if (options.token.empty() && file.empty()) {
    options.token = Variable(variables, "HTTP_TOKEN").value_or("");
    file = Variable(variables, "HTTP_TOKEN_FILE").value_or("");
  }
  if (options.token.empty() && !file.empty()) {
    KONSUL_ASSIGN_OR_RETURN(const std::string content, ReadFile(file));
    options.token = std::string(absl::StripAsciiWhitespace(content));
  }
  return options;
}

}  // namespace konsul::ctl
