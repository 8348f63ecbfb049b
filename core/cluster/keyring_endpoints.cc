// The keys of gossip, which the LAN and WAN pools share: docs/reference/api/operator.md.
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/api/federation.h"
#include "core/api/flag.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/cluster/feature.h"
#include "core/gossip/pool.h"
#include "core/record/json_reader.h"
#include "core/secure/rotation.h"
#include "core/secure/runtime.h"

namespace konsul::cluster {
namespace {

using api::Answer;
using api::Call;
using gossip::KeyRequest;
using record::JsonWriter;

// FailedPrecondition names the members that stand in the way, and why.
absl::StatusOr<std::vector<gossip::KeyAnswer>> ChangeKeys(const api::Node& node,
                                                          const KeyRequest& request) {
  if (node.pool == nullptr)
    return absl::FailedPreconditionError("this node does not gossip: its ports.serf_lan is -1");
  std::vector<gossip::KeyAnswer> answers = node.pool->ChangeKeys(request);
  std::vector<std::string> reasons;
  for (const gossip::KeyAnswer& answer : answers) {
    if (answer.status.ok()) continue;
    reasons.push_back(absl::StrCat(answer.member, ": ", answer.status.message()));
  }
  if (reasons.empty()) return answers;
  return absl::FailedPreconditionError(absl::StrJoin(reasons, "; "));
}

bool IsLocal(const Call& call) {
  const auto* secure = call.node.Find<secure::Runtime>();
  return call.node.datacenters == nullptr || (secure != nullptr && secure->settings.federates) ||
         api::ParseFlag(call.request, "local-only").value_or(true);
}

// The bodies of the other datacenters' responses to the same request, unless it is local.
absl::StatusOr<std::vector<std::string>> AskOthers(const Call& call, absl::string_view method) {
  std::vector<std::string> bodies;
  if (IsLocal(call)) return bodies;
  http::Request request =
      http::Request::Make(method,
                          absl::StrCat("/v1/operator/keyring?local-only=true",
                                       call.request.HasQuery("first") ? "&first" : ""),
                          method == "GET" ? "" : call.request.body);
  if (!call.caller.secret.empty()) request.headers.Set("X-Consul-Token", call.caller.secret);
  for (const std::string& name : call.node.datacenters->Others()) {
    auto response = call.node.datacenters->Ask(name, request, 1 << 20, call.node.AdminDeadline());
    if (!response.ok() || response->status != 200) {
      return absl::FailedPreconditionError(absl::StrCat(
          "datacenter ", name, ": ", response.ok() ? response->body : response.status().message()));
    }
    bodies.push_back(std::move(response->body));
  }
  return bodies;
}

void WriteCounts(absl::string_view key, const std::map<std::string, uint64_t>& counts,
                 JsonWriter& json) {
  json.Key(key);
  json.BeginObject();
  for (const auto& [each, count] : counts) json.Add(each, count);
  json.EndObject();
}

void WritePool(const std::vector<gossip::KeyAnswer>& answers, bool wan,
               const std::string& datacenter, JsonWriter& json) {
  std::map<std::string, uint64_t> keys, in_use;
  for (const gossip::KeyAnswer& answer : answers) {
    for (const std::string& key : answer.keys) ++keys[absl::Base64Escape(key)];
    if (!answer.keys.empty()) ++in_use[absl::Base64Escape(answer.keys.front())];
  }
  json.BeginObject();
  json.Add("WAN", wan);
  json.Add("Datacenter", datacenter);
  json.Add("Segment", "");
  WriteCounts("PrimaryKeys", in_use, json);
  WriteCounts("Keys", keys, json);
  json.Add("NumNodes", static_cast<uint64_t>(answers.size()));
  json.EndObject();
}

Answer ListKeys(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const auto answers, ChangeKeys(call.node, {}));
  KONSUL_ASSIGN_OR_RETURN(const auto others, AskOthers(call, "GET"));
  gossip::Pool* const wan = IsLocal(call) ? nullptr : call.node.datacenters->pool();
  const auto servers = wan == nullptr ? std::vector<gossip::KeyAnswer>() : wan->ChangeKeys({});
  http::Response response = api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginArray();
    WritePool(answers, false, call.node.options.datacenter, json);
    if (wan != nullptr) WritePool(servers, true, call.node.options.datacenter, json);
    json.EndArray();
  });
  // Each is a list of one.
  for (const std::string& list : others) {
    if (list.size() > 2)
      response.body.insert(response.body.rfind(']'), "," + list.substr(1, list.size() - 2));
  }
  return response;
}

// A datacenter that used a key which another lacks would be cut off from it.
absl::Status CheckEverywhere(const Call& call, const KeyRequest& request) {
  KONSUL_ASSIGN_OR_RETURN(const auto others, AskOthers(call, "GET"));
  if (others.empty() || request.kind == KeyRequest::Kind::kInstall) return absl::OkStatus();
  const bool uses = request.kind == KeyRequest::Kind::kUse;
  const std::string key = absl::Base64Escape(request.key);
  for (const std::string& list : others) {
    KONSUL_ASSIGN_OR_RETURN(const boost::json::value pool,
                            record::ParseJson(list.substr(1, list.size() - 2)));
    record::JsonReader reader(pool);
    std::string name;
    uint64_t members = 0, with_key = 0;
    reader.Read("Datacenter", name);
    reader.Read("NumNodes", members);
    if (const auto* keys = reader.Object(uses ? "Keys" : "PrimaryKeys"))
      record::JsonReader(*keys).Read(key, with_key);
    if (with_key == (uses ? members : 0)) continue;
    return absl::FailedPreconditionError(
        absl::StrCat("datacenter ", name,
                     uses ? " does not have this key: install it first"
                          : " uses this key: use another one first"));
  }
  return absl::OkStatus();
}

template <KeyRequest::Kind kKind>
Answer ChangeKey(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const std::string text, record::ReadText(call.request.body, "Key"));
  KONSUL_ASSIGN_OR_RETURN(std::string key, gossip::ParseKey(text));
  const KeyRequest request{kKind, std::move(key)};
  if (call.node.pool != nullptr && call.node.pool->own_keys().empty() &&
      !call.request.HasQuery("first")) {
    return absl::FailedPreconditionError(
        "this pool has no gossip key: add one with `konsulctl credentials rotate gossip-key`");
  }
  KONSUL_RETURN_IF_ERROR(CheckEverywhere(call, request));
  KONSUL_RETURN_IF_ERROR(ChangeKeys(call.node, request).status());
  KONSUL_RETURN_IF_ERROR(secure::RecordGossipKeys(call.node));
  KONSUL_RETURN_IF_ERROR(AskOthers(call, call.request.method).status());
  return http::Response();
}

}  // namespace

api::Endpoints KeyringEndpoints() {
  const std::vector<absl::string_view> parameters = {"relay-factor", "local-only"};
  return {
      {.method = "GET",
       .path = "/v1/operator/keyring",
       .name = "keyringList",
       .about = "List gossip encryption keys and how many members have each.",
       .needs = api::kKeyringRead,
       .handler = &ListKeys,
       .parameters = parameters},
      {.method = "POST",
       .path = "/v1/operator/keyring",
       .name = "keyringInstall",
       .about = "Install a gossip encryption key on all members.",
       .needs = api::kKeyringWrite,
       .handler = &ChangeKey<KeyRequest::Kind::kInstall>,
       .parameters = {"relay-factor", "local-only", "first"}},
      {.method = "PUT",
       .path = "/v1/operator/keyring",
       .name = "keyringUse",
       .about = "Change the primary gossip encryption key on all members.",
       .needs = api::kKeyringWrite,
       .handler = &ChangeKey<KeyRequest::Kind::kUse>,
       .parameters = parameters},
      {.method = "DELETE",
       .path = "/v1/operator/keyring",
       .name = "keyringRemove",
       .about = "Remove an unused gossip encryption key.",
       .needs = api::kKeyringWrite,
       .handler = &ChangeKey<KeyRequest::Kind::kRemove>,
       .parameters = parameters},
  };
}

}  // namespace konsul::cluster
