#include "cmd/konsulctl/bridge/side.h"

#include <algorithm>
#include <boost/json.hpp>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/migrate_acl.h"
#include "core/base/status.h"

namespace konsul::ctl::bridge {
namespace {

namespace json = boost::json;
using record::JsonView;

// Another bridge may reach the cluster, so this one must notice soon that it does not.
constexpr Duration kRequestTimeout = 10s;
constexpr size_t kReadAttempts = 3;

// Whether the cluster has ACLs.
absl::StatusOr<bool> VerifyToken(Side& side) {
  const auto response = side.api().Send({.path = "/v1/acl/token/self", .timeout = kRequestTimeout});
  if (!response.ok()) return side.Named(response.status());
  if (response->status == 401) return false;
  if (response->status >= 500) return side.Named(UnexpectedReply(*response));
  const char* const flag = side.origin() == Origin::kConsul ? "-from-token" : "-token";
  if (response->status == 403 && !side.api().options().token.empty())
    return side.Named(absl::PermissionDeniedError(absl::StrCat("it does not know the ", flag)));
  if (IsManagement(ParseObject(response->body).value_or(json::object()))) return true;
  return side.Named(absl::PermissionDeniedError(
      absl::StrCat(flag, " must have the policy global-management, and no other policy or role")));
}

absl::StatusOr<json::value> PeersOf(Side& side) {
  KONSUL_ASSIGN_OR_RETURN(const json::value leader, side.Get("/v1/status/leader"));
  if (JsonView(leader).IsEmpty()) return side.Named(absl::UnavailableError("it has no leader"));
  return side.Get("/v1/status/peers");
}

}  // namespace

std::unique_ptr<Api> OwnCopy(const Api& konsul) {
  Api::Options options = konsul.options();
  options.own_copy = true;
  return std::make_unique<Api>(konsul.env(), konsul.server(), std::move(options));
}

absl::Status Side::Named(const absl::Status& error) const {
  return absl::Status(error.code(), absl::StrCat(NameOf(origin_), " at ", api_.address(), ": ",
                                                 absl::StripPrefix(error.message(), "Error! ")));
}

absl::StatusOr<json::value> Side::BodyOf(const absl::StatusOr<http::Response>& response) const {
  if (!response.ok()) return Named(response.status());
  const bool is_bad_path = response->status / 100 == 3 || response->status == 400;
  if (is_bad_path)
    return Named(absl::FailedPreconditionError(UnexpectedReply(*response).message()));
  if (response->status != 200) return Named(UnexpectedReply(*response));
  boost::system::error_code error;
  json::value body = json::parse(response->body, error);
  if (error) return Named(NotUnderstood());
  return body;
}

absl::StatusOr<json::value> Side::Get(const std::string& path,
                                      std::vector<http::QueryParameter> query) {
  return BodyOf(api_.Send({.path = path, .query = std::move(query), .timeout = kRequestTimeout}));
}

absl::StatusOr<json::value> Side::Await(client::Follower& follower, const std::string& path) {
  KONSUL_RETURN_IF_ERROR(follower.Wait());
  std::vector<http::QueryParameter> query = {{"consistent", ""}};
  follower.Prepare(query);
  const auto response = api_.Send(
      {.path = path, .query = std::move(query), .timeout = follower.wait() + kRequestTimeout});
  if (response.ok() && response->status == 200) follower.Take(*response);
  return BodyOf(response);
}

absl::Status Side::Put(const std::string& path, const json::value& body,
                       std::vector<http::QueryParameter> query) {
  const absl::StatusOr<http::Response> response =
      api_.Send({"PUT", path, std::move(query), serialize(body), kRequestTimeout});
  if (!response.ok()) return Named(response.status());
  if (response->status == 200) return absl::OkStatus();
  return Named(absl::FailedPreconditionError(UnexpectedReply(*response).message()));
}

absl::StatusOr<json::value> Side::Send(const char* method, const std::string& path,
                                       const json::value& body) {
  const auto response = api_.Send({method, path, {}, serialize(body), kRequestTimeout});
  if (!response.ok() || response->status != 409) return BodyOf(response);
  return absl::FailedPreconditionError(absl::StripAsciiWhitespace(response->body));
}

absl::StatusOr<json::value> Side::ReadMigration() {
  KONSUL_ASSIGN_OR_RETURN(json::value state, Get(kMigrationPath, {{"consistent", ""}}));
  if (JsonView(state)["Phase"].TextView() != "none") return state;
  return absl::NotFoundError("No migration is in progress. Run `konsulctl migrate start` first");
}

absl::StatusOr<std::map<std::string, Mark>> Side::ReadMarks(const char* prefix) {
  KONSUL_ASSIGN_OR_RETURN(const json::value list, Get(absl::StrCat(kMigrationPath, "/marks"),
                                                      {{"prefix", prefix}, {"consistent", ""}}));
  std::map<std::string, Mark> marks;
  for (const JsonView each : JsonView(list).List()) {
    Mark& mark = marks[each["Name"].Text()];
    mark.index = each["Index"].Unsigned();
    if (!absl::Base64Unescape(each["Value"].TextView(), &mark.value)) return Named(NotUnderstood());
  }
  return marks;
}

// No request returns both. Services without their checks would look healthy.
absl::StatusOr<NodeState> Side::ReadNode(const std::string& name) {
  const auto read = [&](const char* path) { return Get(path + name, {{"consistent", ""}}); };
  KONSUL_ASSIGN_OR_RETURN(json::value before, read("/v1/catalog/node/"));
  for (size_t attempt = 0; attempt < kReadAttempts; ++attempt) {
    if (before.is_null()) return NodeState();
    KONSUL_ASSIGN_OR_RETURN(const json::value checks, read("/v1/health/node/"));
    KONSUL_ASSIGN_OR_RETURN(json::value after, read("/v1/catalog/node/"));
    if (before != after) {
      before = std::move(after);
      continue;
    }
    NodeState state = {JsonView(after)["Node"].Value()};
    if (!state.exists() || !checks.is_array()) return Named(NotUnderstood());
    for (const auto& [id, service] : JsonView(after)["Services"].Members())
      state.services[id] = service.Value();
    for (const JsonView check : JsonView(checks).List())
      state.checks[check["CheckID"].Text()] = check.Value();
    return state;
  }
  return Named(absl::AbortedError("its services keep changing"));
}

absl::StatusOr<bool> Side::HasServicesInOtherNamespaces(const std::string& node) {
  const absl::StatusOr<http::Response> response = api_.Call("GET", "/v1/namespaces");
  if (response.ok() && response->status == 404) return false;
  KONSUL_ASSIGN_OR_RETURN(const json::value spaces, BodyOf(response));
  for (const JsonView space : JsonView(spaces).List()) {
    if (space["Name"].TextView() == "default") continue;
    KONSUL_ASSIGN_OR_RETURN(const json::value listed,
                            Get("/v1/catalog/node/" + node, {{"ns", space["Name"].Text()}}));
    if (!JsonView(listed)["Services"].IsEmpty()) return true;
  }
  return false;
}

absl::StatusOr<Membership> Side::MembershipOf(const std::string& node) {
  constexpr uint64_t kStatusAlive = 1, kStatusLeaving = 2, kStatusLeft = 3;
  if (api_.env().clock.Now() >= members_expire_) {
    KONSUL_ASSIGN_OR_RETURN(const json::value members, Get("/v1/agent/members"));
    members_.clear();
    for (const JsonView member : JsonView(members).List()) {
      Membership& membership = members_[absl::AsciiStrToLower(member["Name"].TextView())];
      membership = Membership::kOther;
      if (member["Status"].Unsigned() == kStatusAlive) membership = Membership::kAlive;
      if (member["Status"].Unsigned() == kStatusLeaving) membership = Membership::kLeaving;
      if (member["Status"].Unsigned() == kStatusLeft) membership = Membership::kLeft;
    }
    members_expire_ = api_.env().After(1s);
  }
  const auto found = members_.find(absl::AsciiStrToLower(node));
  return found == members_.end() ? Membership::kNone : found->second;
}

absl::StatusOr<std::vector<std::string>> Side::LeftMembers() {
  KONSUL_RETURN_IF_ERROR(MembershipOf("").status());
  std::vector<std::string> names;
  for (const auto& [name, membership] : members_) {
    if (membership == Membership::kLeft) names.push_back(name);
  }
  return names;
}

absl::Status Side::Evict(const std::string& node) {
  ExpireMembers();
  return Put("/v1/agent/force-leave/" + node, nullptr, {{"prune", ""}});
}

absl::Status VerifySides(Side& consul, Side& konsul) {
  KONSUL_ASSIGN_OR_RETURN(const json::value consul_servers, PeersOf(consul));
  KONSUL_ASSIGN_OR_RETURN(const json::value konsul_servers, PeersOf(konsul));
  for (const JsonView server : JsonView(consul_servers).List()) {
    if (absl::c_linear_search(JsonView(konsul_servers).Array(), server.Value())) {
      return absl::FailedPreconditionError(
          "-from and -http-addr are in the same cluster. Name a server of each one");
    }
  }
  const auto state = konsul.api().Send({.path = kMigrationPath, .timeout = kRequestTimeout});
  if (state.ok() && state->status == 404) {
    return absl::FailedPreconditionError(
        "-http-addr must name a Konsul server that is newer than 1.0, and -from a Consul server");
  }
  KONSUL_ASSIGN_OR_RETURN(const bool consul_has_acls, VerifyToken(consul));
  KONSUL_ASSIGN_OR_RETURN(const bool konsul_has_acls, VerifyToken(konsul));
  if (!consul_has_acls || konsul_has_acls) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "Consul has ACLs, and Konsul would let anybody read and write its catalog. Enable ACLs in "
      "Konsul first");
}

}  // namespace konsul::ctl::bridge
