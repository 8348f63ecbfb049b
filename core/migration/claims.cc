#include "core/migration/claims.h"

#include <algorithm>
#include <boost/json.hpp>
#include <map>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "core/acl/records.h"
#include "core/api/parameters.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/catalog/reader.h"
#include "core/mesh/config/entry.h"
#include "core/migration/names.h"
#include "core/portal/model/profile.h"
#include "core/query/query.h"
#include "core/record/json_reader.h"
#include "core/session/feature.h"
#include "core/session/reader.h"
#include "core/state/keys.h"
#include "core/state/rows.h"
#include "core/txn/body.h"

namespace konsul::migration {
namespace {

using api::Call;
using Kind = Claim::Kind;
using ClaimOr = absl::StatusOr<Claim>;

// Consul would refuse these, or they are set for each request.
constexpr absl::string_view kOwnParameters[] = {"token",  "dc",    "ns",   "partition",
                                                "cached", "index", "wait", "if-hash"};

Claim Forwarded(const Call& call, Kind kind) {
  const http::Request& request = call.request;
  Claim claim = {kind, {.method = request.method, .path = request.path, .body = request.body}};
  for (const http::QueryParameter& each : request.query) {
    if (!absl::c_linear_search(kOwnParameters, each.key)) claim.request.query.push_back(each);
  }
  return claim;
}

template <Kind kKind>
ClaimOr Always(const Call& call) {
  return Forwarded(call, kKind);
}

Mark Written(const char* kind, absl::string_view key) {
  return {absl::StrCat(kind, absl::Hex(HashContent(key))), std::string(key)};
}

ClaimOr OfKey(const Call& call) {
  const http::Request& request = call.request;
  if (absl::StartsWith(call.rest, kSyncPrefix)) return Claim();
  if (request.method == "GET") return Forwarded(call, Kind::kRead);
  Claim claim = Forwarded(call, Kind::kWrite);
  const char* kind = request.HasQuery("acquire") ? kLockMarks : kKeyMarks;
  if (request.method == "DELETE" && request.HasQuery("recurse")) kind = kTreeMarks;
  claim.written = {Written(kind, call.rest)};
  return claim;
}

// A node without an agent that the bridge has mirrored. It would undo a change that was made here.
bool IsConsulsNode(const Call& call, absl::string_view name) {
  const auto tables = call.node.store.Read();
  const auto node = catalog::FindNode(*tables, name).value_or(std::nullopt);
  if (!node || !node->meta.contains(kMirrorMeta)) return false;
  return !tables->Get(state::Table::kChecks, state::CheckKey(name, state::kAliveCheck)) &&
         !tables->Get(state::Table::kChecks, state::CheckKey(name, kMirroredAgentCheck));
}

ClaimOr OfDeregistration(const Call& call) {
  const std::string node = record::ReadText(call.request.body, "Node").value_or("");
  return IsConsulsNode(call, node) ? Forwarded(call, Kind::kCatalogWrite) : Claim();
}

// A new node is Consul's too, so that applications on both sides can change it.
ClaimOr OfRegistration(const Call& call) {
  const std::string name = record::ReadText(call.request.body, "Node").value_or("");
  KONSUL_ASSIGN_OR_RETURN(const auto node, catalog::FindNode(*call.node.store.Read(), name));
  return node ? OfDeregistration(call) : Forwarded(call, Kind::kCatalogWrite);
}

// Empty for an operation outside the catalog.
absl::string_view NodeOf(const txn::Op& op) {
  if (const auto* node = std::get_if<catalog::NodeOp>(&op)) return node->row.name;
  if (const auto* check = std::get_if<catalog::CheckOp>(&op)) return check->row.node;
  if (const auto* service = std::get_if<catalog::ServiceOp>(&op)) return service->row.node;
  return "";
}

ClaimOr OfTransaction(const Call& call) {
  const auto body = txn::ReadBody(call.request.body, call.node.options.datacenter);
  if (!body.ok() || !body->errors.empty()) return Claim();  // the handler reports that
  Claim claim = Forwarded(call, txn::IsReadOnly(body->txn) ? Kind::kRead : Kind::kWrite);
  bool is_owned = false, has_consuls_node = false;
  for (const txn::Op& each : body->txn.ops) {
    is_owned |= std::holds_alternative<session::Destroy>(each);
    has_consuls_node |= IsConsulsNode(call, NodeOf(each));
    const auto* op = std::get_if<kv::Op>(&each);
    if (op == nullptr || op->key.starts_with(kSyncPrefix)) continue;
    is_owned = true;
    const char* kind = op->verb == kv::Verb::kLock ? kLockMarks : kKeyMarks;
    if (op->verb == kv::Verb::kDeleteTree) kind = kTreeMarks;
    if (kv::Writes(op->verb)) claim.written.push_back(Written(kind, op->key));
  }
  if (is_owned) return claim;
  return has_consuls_node ? Forwarded(call, Kind::kCatalogWrite) : Claim();
}

ClaimOr OfSessions(const Call& call) {
  Claim claim = Forwarded(call, Kind::kRead);
  claim.shows_sessions = true;
  return claim;
}

template <Kind kKind>
ClaimOr OfSession(const Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const auto here, session::Find(*call.node.store.Read(), call.rest));
  if (here && here->name == kSyncSession) return Claim();
  return kKind == Kind::kRead ? OfSessions(call) : Forwarded(call, kKind);
}

// In Consul, the session depends on the mirrors of the node's checks.
ClaimOr OfNewSession(const Call& call) {
  const std::string asked = api::AskedNode(call);
  KONSUL_ASSIGN_OR_RETURN(session::Session session,
                          session::ReadSession(call.request.body, asked, call.node.name_space));
  if (session.name == kSyncSession) return Claim();
  Claim claim = Forwarded(call, Kind::kWrite);
  const auto tables = call.node.store.Read();
  KONSUL_ASSIGN_OR_RETURN(const auto alive,
                          catalog::FindCheck(*tables, session.node, state::kAliveCheck));
  const bool has_agent = alive || absl::EqualsIgnoreCase(session.node, asked);
  claim.may_be_early = has_agent;
  for (const std::string& id : ChecksOf(session)) {
    KONSUL_ASSIGN_OR_RETURN(const auto check, catalog::FindCheck(*tables, session.node, id));
    if (alive && (!check || check->status == catalog::kCritical)) claim.may_be_early = false;
  }
  const auto in_consul = [&](std::vector<std::string> checks) {
    if (has_agent) std::ranges::replace(checks, state::kAliveCheck, kMirroredAgentCheck);
    return boost::json::value_from(checks);
  };
  boost::json::array service_checks;
  for (const std::string& id : session.service_checks)
    service_checks.push_back(boost::json::object{{"ID", id}});
  boost::json::object body = {{"Name", session.name},
                              {"Node", session.node},
                              {"LockDelay", absl::StrCat(session.lock_delay.count(), "ns")},
                              {"Behavior", std::string(NameOf(session.behavior))},
                              {"TTL", session.ttl_text},
                              {"NodeChecks", in_consul(session.checks)}};
  // Consul takes an empty list of the older kind for "no node checks".
  if (!session.old_checks.empty()) body["Checks"] = in_consul(session.old_checks);
  if (!service_checks.empty()) body["ServiceChecks"] = std::move(service_checks);
  claim.request.body = serialize(body);
  return claim;
}

// An object that exists here without a mark is Konsul's own. A condition that does not hold for the
// mirror is left to the handler too, which then changes nothing.
template <typename Record>
ClaimOr OfStored(const Call& call, absl::string_view key, const std::string& path) {
  const auto tables = call.node.store.Read();
  KONSUL_ASSIGN_OR_RETURN(const auto object, state::FindRow<Record>(*tables, key));
  KONSUL_ASSIGN_OR_RETURN(const auto mark, state::FindRow<Mark>(*tables, path));
  if (object && !mark) return Claim();
  if constexpr (requires { object->hash; }) {
    const auto hash = call.request.Query("if-hash");
    if (hash && (!object || *hash != absl::Base64Escape(object->hash))) return Claim();
  }
  Claim claim = Forwarded(call, Kind::kObjectWrite);
  KONSUL_ASSIGN_OR_RETURN(const auto cas, api::ParseNumber(call.request, "cas"));
  if (cas.value_or(0) == 0 || !std::is_same_v<Record, mesh::Entry>) return claim;
  if (!object || object->modify_index != *cas) return Claim();
  for (http::QueryParameter& each : claim.request.query) {
    if (each.key == "cas") each.value = absl::StrCat(mark->index);
  }
  return claim;
}

// The path ends with the ID, or with that and "/clone".
template <typename Record>
ClaimOr OfObject(const Call& call) {
  const std::string id = absl::AsciiStrToLower(call.rest);
  const absl::string_view path = absl::StripSuffix(call.request.path, "/clone");
  return OfStored<Record>(call, id, absl::StrCat(path.substr(0, path.size() - id.size()), id));
}

ClaimOr OfMethod(const Call& call, absl::string_view name) {
  acl::AuthMethod method;
  method.name = std::string(name);
  return OfStored<acl::AuthMethod>(call, method.Key(),
                                   "/v1/acl/auth-method/" + absl::AsciiStrToLower(name));
}
ClaimOr OfNamedMethod(const Call& call) { return OfMethod(call, call.rest); }
// For a login and for a new binding rule.
ClaimOr OfMethodInBody(const Call& call) {
  return OfMethod(call, record::ReadText(call.request.body, "AuthMethod").value_or(""));
}

ClaimOr OfLogout(const Call& call) {
  const std::string id = call.caller.identity == nullptr ? "" : call.caller.identity->accessor;
  return OfStored<acl::Token>(call, id, "/v1/acl/token/" + id);
}

ClaimOr OfEntry(const Call& call) {
  std::pair<std::string, std::string> entry = absl::StrSplit(call.rest, absl::MaxSplits('/', 1));
  auto& [kind, name] = entry;
  if (call.request.method == "PUT") {
    kind = record::ReadText(call.request.body, "Kind").value_or("");
    name = record::ReadText(call.request.body, "Name").value_or("");
  }
  if (kind == portal::kCatalogEntry || kind == portal::kScorecard) return Claim();
  return OfStored<mesh::Entry>(call, mesh::EntryKey(kind, name),
                               absl::AsciiStrToLower(absl::StrCat("/v1/config/", kind, "/", name)));
}

// A scheduled backup must not lose the keys without notice.
ClaimOr OfSnapshot(const Call& call) {
  if (call.request.HasQuery("without-keys")) return Claim();
  return absl::InvalidArgumentError(
      "Consul owns the keys until the cut-over, so save its snapshot from one of its own agents. "
      "`konsulctl snapshot save -without-keys` saves what Konsul has");
}

using Claimer = ClaimOr (*)(const Call&);

// By Endpoint::name.
const std::map<absl::string_view, Claimer>& Claimers() {
  constexpr Claimer kObject = &Always<Kind::kObjectWrite>, kRefused = &Always<Kind::kRefused>;
  static const auto* const kAll = new std::map<absl::string_view, Claimer>{
      {"kvGet", &OfKey},
      {"kvPut", &OfKey},
      {"kvDelete", &OfKey},
      {"txn", &OfTransaction},
      {"catalogRegister", &OfRegistration},
      {"catalogDeregister", &OfDeregistration},
      {"sessionCreate", &OfNewSession},
      {"sessionDestroy", &OfSession<Kind::kWrite>},
      {"sessionRenew", &OfSession<Kind::kRead>},
      {"sessionInfo", &OfSession<Kind::kRead>},
      {"sessionNode", &OfSessions},
      {"sessionList", &OfSessions},
      {"aclPolicyCreate", kObject},
      {"aclPolicyUpdate", &OfObject<acl::Policy>},
      {"aclPolicyDelete", &OfObject<acl::Policy>},
      {"aclRoleCreate", kObject},
      {"aclRoleUpdate", &OfObject<acl::Role>},
      {"aclRoleDelete", &OfObject<acl::Role>},
      {"aclTokenCreate", kObject},
      {"aclTokenUpdate", &OfObject<acl::Token>},
      {"aclTokenClone", &OfObject<acl::Token>},
      {"aclTokenDelete", &OfObject<acl::Token>},
      {"aclAuthMethodCreate", kObject},
      {"aclAuthMethodUpdate", &OfNamedMethod},
      {"aclAuthMethodDelete", &OfNamedMethod},
      {"aclBindingRuleCreate", &OfMethodInBody},
      {"aclBindingRuleUpdate", &OfObject<acl::BindingRule>},
      {"aclBindingRuleDelete", &OfObject<acl::BindingRule>},
      {"aclLogin", &OfMethodInBody},
      {"aclLogout", &OfLogout},
      {"queryCreate", kObject},
      {"queryUpdate", &OfObject<query::PreparedQuery>},
      {"queryDelete", &OfObject<query::PreparedQuery>},
      {"configWrite", &OfEntry},
      {"configDelete", &OfEntry},
      // The mirrors of intentions have no IDs.
      {"intentionList", &Always<Kind::kRead>},
      {"intentionRead", &Always<Kind::kRead>},
      {"intentionCreate", kObject},
      {"intentionUpdate", kObject},
      {"intentionDelete", kObject},
      {"intentionPutExact", kObject},
      {"intentionDeleteExact", kObject},
      {"snapshotSave", &OfSnapshot},
      {"stream", kRefused},
      {"kvSearch", kRefused},
      {"kvSecretPrefixes", kRefused},
      {"browseKv", kRefused},
      {"browseKvUsage", kRefused},
      {"browseSessions", kRefused},
      {"browseLocks", kRefused},
      {"schemaPut", kRefused},
      {"historyRulePut", kRefused},
      {"replicationRulePut", kRefused},
      {"drSetup", kRefused},
      {"edgeNodeWrite", kRefused}};
  return *kAll;
}

}  // namespace

bool MayClaim(const api::Endpoint& endpoint) { return Claimers().contains(endpoint.name); }

ClaimOr ClaimOf(const api::Endpoint& endpoint, const Call& call) {
  return Claimers().at(endpoint.name)(call);
}

http::Response Translate(const Claim& claim, http::Response from_consul) {
  http::Response response = {.status = from_consul.status, .body = std::move(from_consul.body)};
  for (size_t i = 0; i < from_consul.headers.size(); ++i) {
    const auto [name, value] = from_consul.headers[i];
    if (absl::StartsWithIgnoreCase(name, "X-Consul-") || absl::EqualsIgnoreCase(name, "Location") ||
        absl::EqualsIgnoreCase(name, "Content-Type")) {
      response.headers.Add(name, value);
    }
  }
  // Older versions of Consul let a browser run a stored page.
  if (claim.request.HasQuery("raw") && response.status == 200) {
    response.headers.Set("Content-Type", "text/plain");
    response.headers.Set("X-Content-Type-Options", "nosniff");
    response.headers.Set("Content-Security-Policy", "sandbox");
  }
  if (claim.shows_sessions) {
    const auto quoted = [](absl::string_view text) { return absl::StrCat("\"", text, "\""); };
    absl::StrReplaceAll({{quoted(kMirroredAgentCheck), quoted(state::kAliveCheck)}},
                        &response.body);
  }
  // A client agent would take "No cluster leader" for a fault of its server.
  if (response.status == 500) absl::StrAppend(&response.body, " (in Consul)");
  return response;
}

}  // namespace konsul::migration
