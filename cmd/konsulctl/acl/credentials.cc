// Commands that obtain, install or destroy a token: `acl bootstrap`, `acl set-agent-token`, `login`
// and `logout`.
#include <unistd.h>

#include <boost/json.hpp>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/acl/api.h"
#include "cmd/konsulctl/acl/aws_login.h"
#include "cmd/konsulctl/acl/format.h"
#include "cmd/konsulctl/browser_login.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/output_file.h"
#include "cmd/konsulctl/pretty_json.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using flags::Kind;

// `path` may be "-". An empty file is an error.
absl::StatusOr<std::string> ReadSecret(const std::string& path) {
  KONSUL_ASSIGN_OR_RETURN(std::string secret, ReadFile(path));
  secret = TrimSecret(secret);
  if (secret.empty()) return absl::NotFoundError(absl::StrCat("Error! No token found in ", path));
  return secret;
}

// From `path`, which may be "-"; without one, from the terminal without echo, or standard input.
absl::StatusOr<std::string> ReadPassword(const std::string& path) {
  if (path.empty() && isatty(STDIN_FILENO) == 1) {
    const char* typed = getpass("Password: ");
    return std::string(typed == nullptr ? "" : typed);
  }
  KONSUL_ASSIGN_OR_RETURN(const std::string text, ReadFile(path.empty() ? "-" : path));
  // Spaces may be part of it.
  return std::string(absl::StripSuffix(absl::StripSuffix(text, "\n"), "\r"));
}

absl::StatusOr<Outcome> RunBootstrap(Api& api, const flags::Parsed& parsed) {
  Api::Question request = {.method = "PUT", .path = "/v1/acl/bootstrap"};
  if (!parsed.positional.empty()) {
    const absl::StatusOr<std::string> secret = ReadSecret(parsed.positional[0]);
    // The cause would quote the argument, which may be the secret itself.
    if (!secret.ok()) return Outcome::Failed("Error! The secret's file is unreadable or empty");
    request.body = json::serialize(json::object{{"BootstrapSecret", *secret}});
  }
  KONSUL_ASSIGN_OR_RETURN(const json::object token, CallAclObject(api, std::move(request)));
  return Outcome::Ok(WantsJson(parsed) ? PrettyJson(token) : FormatAcl(kToken, token, false));
}

// False if the servers cannot be reached, as while a cluster is set up.
bool IsUnknownToken(const Api& api, const std::string& secret) {
  Api::Options options = api.options();
  options.token = secret;
  options.name_space.clear();
  Api holder(api.env(), api.server(), std::move(options));
  const auto self = holder.Send({.path = "/v1/acl/token/self", .timeout = 2s});
  return self.ok() && self->status == 403;
}

absl::StatusOr<Outcome> RunSetAgentToken(Api& api, const flags::Parsed& parsed) {
  constexpr const char* kTypes[] = {"default", "agent",       "recovery",
                                    "master",  "replication", "config_file_service_registration",
                                    "dns"};
  const std::string& type = parsed.positional[0];
  if (!absl::c_linear_search(kTypes, type)) {
    // Does not quote `type`: with the arguments swapped, it is the secret.
    return absl::InvalidArgumentError("TYPE must be one of " + absl::StrJoin(kTypes, ", "));
  }
  KONSUL_ASSIGN_OR_RETURN(std::string token, ReadValue(parsed.positional[1]));
  token = TrimSecret(token);
  const char* const prefix = type == "recovery" || type == "master" ? "agent_" : "";
  KONSUL_RETURN_IF_ERROR(CallAcl(api, {.method = "PUT",
                                       .path = absl::StrCat("/v1/agent/token/", prefix, type),
                                       .body = json::serialize(json::object{{"Token", token}})})
                             .status());
  Outcome outcome = Outcome::Ok(absl::StrCat("ACL token \"", type, "\" set successfully\n"));
  // The recovery token exists only on the agent.
  if (!token.empty() && *prefix == 0 && IsUnknownToken(api, token))
    outcome.AddNote("Warning: the cluster has no token with this secret, so its requests fail.");
  return outcome;
}

absl::StatusOr<Outcome> RunLogin(Api& api, const flags::Parsed& parsed) {
  for (const char* flag : {"method", "token-sink-file"}) {
    if (parsed.Get(flag).empty()) {
      return absl::InvalidArgumentError(absl::StrCat("-", flag, " is required"));
    }
  }
  const std::string type = parsed.Get("type");
  const bool aws = parsed.GetBool("aws-auto-bearer-token");
  if (aws && parsed.Has("bearer-token-file")) {
    return absl::InvalidArgumentError(
        "-aws-auto-bearer-token and -bearer-token-file exclude each other");
  }
  const bool bearer = aws || !parsed.Get("bearer-token-file").empty();
  const bool password = !parsed.Get("username").empty();
  if (bearer && password)
    return absl::InvalidArgumentError("-bearer-token-file and -username exclude each other");
  if (!password && (type == "ldap" || !parsed.Get("password-file").empty()))
    return absl::InvalidArgumentError("-username is required");
  if (!bearer && (type == "jwt" || type == "kubernetes" || type == "aws-iam"))
    return absl::InvalidArgumentError("-bearer-token-file is required");
  json::object meta;
  for (const std::string& each : ValuesOf(parsed, "meta")) {
    if (!absl::StrContains(each, '=')) return absl::InvalidArgumentError("-meta must be KEY=VALUE");
    const std::pair<std::string, std::string> pair = absl::StrSplit(each, absl::MaxSplits('=', 1));
    meta[pair.first] = pair.second;
  }
  json::object login = {{"AuthMethod", parsed.Get("method")}};
  if (bearer) {
    KONSUL_ASSIGN_OR_RETURN(
        login["BearerToken"],
        aws ? AwsBearerToken(api.env(), parsed) : ReadSecret(parsed.Get("bearer-token-file")));
  }
  // Tried first, so that an unwritable path does not leave an unused token on the servers.
  const std::string path = parsed.Get("token-sink-file");
  if (!IsStream(path)) KONSUL_RETURN_IF_ERROR(OutputFile::Create(path).status());
  if (password) {
    login["Username"] = parsed.Get("username");
    KONSUL_ASSIGN_OR_RETURN(login["Password"], ReadPassword(parsed.Get("password-file")));
  }
  login["Meta"] = meta;
  // A token left over from an earlier login may have expired.
  Api::Options anonymous = api.options();
  anonymous.token.clear();
  Api login_api(api.env(), api.server(), anonymous);
  const std::string address = parsed.Get("oidc-callback-listen-addr");
  KONSUL_ASSIGN_OR_RETURN(
      const json::object token,
      bearer || password
          ? CallAclObject(
                login_api,
                {.method = "POST", .path = "/v1/acl/login", .body = json::serialize(login)})
          : LoginInBrowser(login_api, login,
                           {address.empty() ? "localhost:8550" : address,
                            parsed.Get("oidc-callback-cert-file"),
                            parsed.Get("oidc-callback-key-file"), !parsed.GetBool("no-browser")}));
  const std::string secret = Text(token, "SecretID");
  if (secret.empty()) return NotUnderstood();
  KONSUL_ASSIGN_OR_RETURN(const std::unique_ptr<OutputFile> sink, OutputFile::Create(path));
  KONSUL_RETURN_IF_ERROR(sink->Write(secret));
  KONSUL_RETURN_IF_ERROR(sink->Publish());
  return Outcome::Ok("");
}

absl::StatusOr<Outcome> RunLogout(Api& api, const flags::Parsed&) {
  KONSUL_RETURN_IF_ERROR(CallAcl(api, {.method = "POST", .path = "/v1/acl/logout"}).status());
  return Outcome::Ok("");
}

}  // namespace

std::vector<Command> AclSetupCommands() {
  return {{"acl bootstrap",
           "[FILE|-]",
           "Create the first management token.\n\n"
           "Works once per cluster. FILE or standard input may supply the secret, a UUID.",
           {},
           0,
           1,
           RunBootstrap},
          {"acl set-agent-token",
           "TYPE TOKEN|@FILE|-",
           "Set one of the agent's own tokens.\n\n"
           "TYPE is default, agent, recovery (formerly master), replication, dns or\n"
           "config_file_service_registration. An empty TOKEN clears it.",
           {},
           2,
           2,
           RunSetAgentToken}};
}

std::vector<Command> LoginCommands() {
  return {{"login", "",
           "Log in with a browser, a password or a JWT.\n\n"
           "Without -username or -bearer-token-file, opens the identity provider in $BROWSER.\n"
           "Writes the new token's secret to a file that only its owner can read.",
           WithAwsLoginFlags(
               {{"method", Kind::kString, "NAME", "Auth method. Required."},
                {"bearer-token-file", Kind::kString, "FILE", "File containing the JWT."},
                {"username", Kind::kString, "NAME", "User name, for an ldap method."},
                {"password-file", Kind::kString, "FILE|-",
                 "File containing the password. Default: a prompt, or standard input."},
                {"oidc-callback-listen-addr", Kind::kString, "HOST:PORT",
                 "Address that the browser returns to; may start with https://. Default: "
                 "localhost:8550."},
                {"oidc-callback-cert-file", Kind::kString, "FILE",
                 "HTTPS certificate for the browser's return. Default: a temporary one."},
                {"oidc-callback-key-file", Kind::kString, "FILE",
                 "Private key of -oidc-callback-cert-file."},
                {"no-browser", Kind::kBool, "", "Only print the login URL."},
                {"token-sink-file", Kind::kString, "FILE", "File for the new token. Required."},
                {"meta", Kind::kList, "KEY=VALUE", "Metadata for the token. May be repeated."},
                {"type", Kind::kString, "TYPE", "Type of the auth method. Optional."}}),
           0, 0, RunLogin},
          {"logout",
           "",
           "Destroy the current token, which must come from a login.",
           {},
           0,
           0,
           RunLogout}};
}

}  // namespace konsul::ctl
