#include "cmd/konsulctl/credentials.h"

#include <boost/json.hpp>
#include <iostream>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/time.h"
#include "cmd/konsulctl/api.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/listing.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"
#include "core/gossip/pool.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "core/state/meta.h"

namespace konsul::ctl {
namespace {

using flags::Kind;
using flags::Parsed;
using record::JsonView;

absl::StatusOr<boost::json::value> Operate(Api& api, const char* method, const std::string& path,
                                           const boost::json::object& body = {},
                                           std::vector<http::QueryParameter> query = {}) {
  KONSUL_ASSIGN_OR_RETURN(const std::string text,
                          RequestBody(api, method, "/v1/operator/" + path, std::move(query),
                                      body.empty() ? "" : boost::json::serialize(body)));
  return record::ParseJson(text).value_or(nullptr);
}

Outcome JsonOr(const Parsed& parsed, const boost::json::value& json, const std::string& text) {
  return Outcome::Ok((WantsJson(parsed) ? boost::json::serialize(json) : text) + "\n");
}

std::string AgeOf(const Api& api, const std::string& created) {
  absl::Time time;
  if (!absl::ParseTime(absl::RFC3339_full, created, &time, nullptr)) return "-";
  const int64_t minutes = std::max<int64_t>(
      0, absl::ToInt64Minutes(absl::FromUnixNanos(api.env().clock.WallNow().ns) - time));
  if (minutes < 120) return absl::StrCat(minutes, "m");
  return minutes < 2880 ? absl::StrCat(minutes / 60, "h") : absl::StrCat(minutes / 1440, "d");
}

absl::StatusOr<Outcome> ListCredentials(Api& api, const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const auto json, Operate(api, "GET", "credentials"));
  const JsonView report(json);
  if (!report["Secure"].IsTrue())
    return Outcome::Failed("This cluster was not created with -secure");
  std::vector<std::vector<std::string>> rows = {{"Name", "ID", "Age", "Expires"}};
  for (const JsonView each : report["Credentials"].List()) {
    rows.push_back({each["Name"].Text(), each["ID"].Text(), AgeOf(api, each["Created"].Text()),
                    each["Expires"].Text("never")});
  }
  std::string text = Table(rows);
  text.pop_back();
  if (!report["WaitingFor"].IsEmpty()) {
    absl::StrAppend(&text, "\n\nRotating: ", report["Rotating"].Text("nothing"),
                    "\nWaiting for: ", absl::StrJoin(report["WaitingFor"].Texts(), ", "));
  }
  return JsonOr(parsed, json, text);
}

// The keyring API skips failed members, which could not return after their key is removed.
absl::Status CheckNoMemberFailed(Api& api) {
  const auto get =
      [&](const char* path,
          std::vector<http::QueryParameter> query) -> absl::StatusOr<boost::json::value> {
    KONSUL_ASSIGN_OR_RETURN(const std::string text,
                            RequestBody(api, "GET", path, std::move(query)));
    return record::ParseJson(text);
  };
  KONSUL_ASSIGN_OR_RETURN(const auto datacenters, get("/v1/catalog/datacenters", {}));
  for (const std::string& name : JsonView(datacenters).Texts()) {
    KONSUL_ASSIGN_OR_RETURN(
        const auto checks,
        get("/v1/health/state/critical", {{"dc", name}, {"filter", "CheckID == serfHealth"}}));
    const std::string node = JsonView(checks).At("/0/Node").Text();
    if (node.empty()) continue;
    return absl::FailedPreconditionError(
        absl::StrCat("node ", absl::CHexEscape(node), " in ", name,
                     " is down and would miss the new key: start it, remove it, or add -force"));
  }
  return absl::OkStatus();
}

// In a cluster without -secure, with the steps of `konsulctl keyring`.
absl::StatusOr<Outcome> RotateByKeyring(Api& api, const Parsed& parsed) {
  if (!parsed.GetBool("force")) KONSUL_RETURN_IF_ERROR(CheckNoMemberFailed(api));
  std::string bytes;
  while (bytes.size() < gossip::kKeyBytes) bytes += state::EncodeU64(api.env().secrets.Next());
  const std::string key = absl::Base64Escape(bytes);
  KONSUL_RETURN_IF_ERROR(Operate(api, "POST", "keyring", {{"Key", key}}, {{"first", ""}}).status());
  KONSUL_RETURN_IF_ERROR(Operate(api, "PUT", "keyring", {{"Key", key}}).status());
  KONSUL_ASSIGN_OR_RETURN(const auto pools, Operate(api, "GET", "keyring"));
  std::set<std::string> done = {key};
  for (const JsonView pool : JsonView(pools).List()) {
    for (const auto& [old, count] : pool["Keys"].Members()) {
      if (!done.insert(old).second) continue;
      KONSUL_RETURN_IF_ERROR(Operate(api, "DELETE", "keyring", {{"Key", old}}).status());
    }
  }
  return JsonOr(parsed, {{"Key", key}}, "Rotated gossip-key. Start new nodes with -encrypt=" + key);
}

absl::Status AwaitRotation(Api& api, Duration timeout) {
  const Instant end = api.env().After(timeout);
  std::string shown, last;
  while (true) {
    const auto report = Operate(api, "GET", "credentials");
    if (absl::IsPermissionDenied(report.status())) return report.status();
    const std::string waiting = report.ok()
                                    ? absl::StrJoin(JsonView(*report)["WaitingFor"].Texts(), ", ")
                                    : absl::StrCat("the cluster: ", report.status().message());
    if (waiting.empty()) return absl::OkStatus();
    if (api.env().clock.Now() >= end) {
      return absl::DeadlineExceededError(
          absl::StrCat("still waiting for ", waiting,
                       "; the rotation continues: see `konsulctl credentials list`"));
    }
    if (std::exchange(last, waiting) == waiting && std::exchange(shown, waiting) != waiting) {
      std::cerr << "Waiting for " << absl::CHexEscape(waiting) << "\n";
    }
    KONSUL_RETURN_IF_ERROR(api.env().Sleep(1s));
  }
}

absl::StatusOr<Outcome> RotateCredential(Api& api, const Parsed& parsed) {
  const std::string& name = parsed.positional[0];
  const auto timeout = flags::ParseDuration(parsed.Has("timeout") ? parsed.Get("timeout") : "10m");
  if (!timeout) return absl::InvalidArgumentError("-timeout must be a duration such as 10m");
  KONSUL_ASSIGN_OR_RETURN(const auto before, Operate(api, "GET", "credentials"));
  if (name == "gossip-key" && !JsonView(before)["Secure"].IsTrue())
    return RotateByKeyring(api, parsed);
  KONSUL_ASSIGN_OR_RETURN(const auto begun,
                          Operate(api, "PUT", "credentials/rotate/" + name, {},
                                  {{"force", parsed.GetBool("force") ? "true" : "false"}}));
  Api::Options options = api.options();
  if (const std::string token = JsonView(begun)["ManagementToken"].Text(); !token.empty()) {
    std::cerr << "The management token is being replaced; the servers have the new one in "
                 "DATA_DIR/secure/management.token\n";
    options.token = token;
  }
  if (*timeout == 0s) return JsonOr(parsed, begun, "Began to rotate " + name);
  Api watcher(api.env(), api.server(), options);
  KONSUL_RETURN_IF_ERROR(AwaitRotation(watcher, *timeout));
  return JsonOr(parsed, begun, "Rotated " + name);
}

absl::StatusOr<Outcome> FederationToken(Api& api, const Parsed& parsed) {
  boost::json::object body;
  if (parsed.Has("ttl")) body["TTL"] = parsed.Get("ttl");
  KONSUL_ASSIGN_OR_RETURN(const auto json, Operate(api, "PUT", "federation/token", body));
  return JsonOr(parsed, json, JsonView(json)["Token"].Text());
}

absl::StatusOr<Outcome> FederationJoin(Api& api, const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::string token, ReadValue(parsed.positional[0]));
  if (absl::StrContains(token, '\0'))
    return absl::InvalidArgumentError("the token is binary or UTF-16: save it as UTF-8");
  const boost::json::object body = {{"Token", token},
                                    {"KeepACLs", parsed.GetBool("keep-acls")},
                                    {"Force", parsed.GetBool("force")}};
  KONSUL_ASSIGN_OR_RETURN(const auto json, Operate(api, "PUT", "federation/join", body));
  std::string text =
      "Joined the federation; the ACL primary is " + JsonView(json)["Primary"].Text();
  if (parsed.GetBool("force") && !parsed.GetBool("keep-acls")) {
    text += "\nTo replace this datacenter's objects, run `konsulctl replication accept acl`";
  }
  return JsonOr(parsed, json, text);
}

absl::StatusOr<Outcome> FederationRemove(Api& api, const Parsed& parsed) {
  const std::string& name = parsed.positional[0];
  if (!parsed.GetBool("force")) {
    KONSUL_ASSIGN_OR_RETURN(const auto roles, Operate(api, "GET", "replication"));
    for (const char* role : {"/Primary/Primary", "/DR/Primary", "/DR/Standby", "/DR/Witness"}) {
      if (!absl::EqualsIgnoreCase(JsonView(roles).At(role).Text(), name)) continue;
      return absl::FailedPreconditionError(absl::StrCat(
          name,
          " is the ACL primary or a part of the DR pair: move that role first, or add -force"));
    }
  }
  KONSUL_ASSIGN_OR_RETURN(const auto json, Operate(api, "DELETE", "federation/datacenter/" + name));
  return JsonOr(parsed, json, "Removed datacenter " + name);
}

}  // namespace

std::vector<Command> CredentialsCommands() {
  return {
      {"credentials list",
       "",
       "Show the age and expiry of a secure cluster's credentials.",
       {},
       0,
       0,
       ListCredentials},
      {"credentials rotate",
       "NAME",
       "Replace a credential while the cluster runs.\n\n"
       "NAME is ca, server-join-token, agent-join-token, gossip-key or management-token. The\n"
       "credentials that it reveals are replaced too. Without -secure, only gossip-key works; it\n"
       "also adds a first key.",
       {{"timeout", Kind::kString, "DURATION", "How long to wait; 0s only begins. Default: 10m."},
        {"force", Kind::kBool, "", "Rotate even if some nodes cannot follow."}},
       1,
       1,
       RotateCredential},
      {"federation token",
       "",
       "Create a single-use token for federating another secure cluster.",
       {{"ttl", Kind::kString, "DURATION", "Lifetime, up to 168h. Default: 1h."}},
       0,
       0,
       FederationToken},
      {"federation join",
       "TOKEN|@FILE|-",
       "Federate this secure cluster with the issuer of a token.",
       {{"keep-acls", Kind::kBool, "", "Keep separate ACLs instead of replicating the primary's."},
        {"force", Kind::kBool, "",
         "Join even if the primary would replace objects of this cluster."}},
       1,
       1,
       FederationJoin},
      {"federation remove",
       "DATACENTER",
       "Stop trusting a datacenter in the whole federation.",
       {{"force", Kind::kBool, "", "Remove it even if it is the ACL primary or in the DR pair."}},
       1,
       1,
       FederationRemove},
  };
}

}  // namespace konsul::ctl
