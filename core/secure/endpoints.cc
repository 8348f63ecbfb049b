// The HTTP API of -secure clusters (docs/reference/api/operator.md#credentials).
#include "core/acl/endpoints.h"

#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "core/acl/builtin.h"
#include "core/api/flag.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"
#include "core/record/text.h"
#include "core/secure/feature.h"
#include "core/secure/federation.h"
#include "core/secure/rotation.h"
#include "core/secure/runtime.h"

namespace konsul::secure {
namespace {

using record::FormatRfc3339;

constexpr Duration kTokenTtl = 1h, kTokenTtlMax = 24h * 7;

struct Listed {
  std::string name, id, created, expires = {};
};

absl::StatusOr<std::vector<Listed>> Inventory(api::Node& node, acl::Credentials all) {
  std::vector<Listed> list;
  const auto id_of = [](const std::string& text) { return acl::Sha256Of(text).substr(0, 8); };
  const auto add_ca = [&](const std::string& name, const std::string& pem, bool own) {
    const auto info = PkiOf(node).Inspect(pem);
    if (!info.ok()) return;
    list.push_back({name, id_of(pem), own ? all.created[kCa] : FormatRfc3339(info->not_before),
                    FormatRfc3339(info->not_after)});
  };
  add_ca(kCa, all.certificate, true);
  add_ca(kServerJoinToken, all.certificate, true);
  add_ca("previous-ca", all.previous, false);
  const auto txn = node.store.Read();
  KONSUL_ASSIGN_OR_RETURN(const auto agents,
                          state::FindRow<acl::Authority>(*txn, acl::Authority().Key()));
  if (agents) add_ca("agent-ca", agents->certificate, false);
  KONSUL_ASSIGN_OR_RETURN(const auto join, state::FindRow<acl::Token>(*txn, acl::kJoinAccessor));
  if (join) list.push_back({kAgentJoinToken, id_of(join->created), join->created, join->expires});
  const std::string& key = all.next_gossip_key.empty() ? all.gossip_keys[0] : all.next_gossip_key;
  list.push_back({kGossipKey, id_of(key), all.created[kGossipKey]});
  KONSUL_ASSIGN_OR_RETURN(const auto manager,
                          acl::FindByIndex<acl::Token>(*txn, acl::SecretKey(all.management)));
  if (manager) list.push_back({kManagementToken, manager->id.substr(0, 8), manager->created});
  for (const acl::Invitation& each : all.invitations) {
    if (!each.used_by.empty() || each.expires <= node.env.clock.WallNow().ns) continue;
    list.push_back({"federation-token", each.hash.substr(0, 8), FormatRfc3339({each.created}),
                    FormatRfc3339({each.expires})});
  }
  for (const acl::Site& peer : PeersOf(node, all)) {
    for (const std::string& root : peer.roots) add_ca("ca/" + peer.name, root, false);
  }
  return list;
}

api::Answer ListCredentials(api::Call& call) {
  const bool secure = Runtime::Of(call.node).ok();
  acl::Credentials all;
  std::vector<Listed> list;
  std::vector<std::string> waiting;
  if (secure) {
    KONSUL_ASSIGN_OR_RETURN(all, Latest(call.node));
    KONSUL_ASSIGN_OR_RETURN(list, Inventory(call.node, all));
    KONSUL_ASSIGN_OR_RETURN(waiting, Outstanding(call.node, all));
  }
  if (waiting.empty() && !all.rotating.empty()) waiting = {"client agents"};
  return api::JsonReply(call.request, [&](record::JsonWriter& json) {
    json.BeginObject();
    json.Add("Secure", secure);
    json.Add("Rotating", all.rotating);
    json.Key("WaitingFor");
    json.BeginArray();
    for (const std::string& each : waiting) json.String(each);
    json.EndArray();
    json.Key("Credentials");
    json.BeginArray();
    for (const Listed& each : list) {
      json.BeginObject();
      json.Add("Name", each.name);
      json.Add("ID", each.id);
      json.Add("Created", each.created);
      json.Add("Expires", each.expires);
      json.EndObject();
    }
    json.EndArray();
    json.EndObject();
  });
}

api::Answer TextReply(const api::Call& call, absl::string_view name, const std::string& text) {
  return api::JsonReply(call.request, [&](record::JsonWriter& json) {
    json.BeginObject();
    json.Add(name, text);
    json.EndObject();
  });
}

api::Answer RotateCredential(api::Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const bool force, api::ParseFlag(call.request, "force"));
  KONSUL_ASSIGN_OR_RETURN(const std::string token,
                          Rotate(call.node, std::string(call.rest), force));
  return TextReply(call, "ManagementToken", token);
}

api::Answer CreateToken(api::Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, acl::ReadBody(call));
  Duration ttl = kTokenTtl;
  record::JsonReader reader(body);
  reader.Known({"TTL"});
  reader.Read("TTL", ttl);
  KONSUL_RETURN_IF_ERROR(reader.status());
  if (ttl < 1s || ttl > kTokenTtlMax) return absl::InvalidArgumentError("TTL is from 1s to 168h");
  KONSUL_ASSIGN_OR_RETURN(const JoinToken token, Invite(call.node, ttl));
  std::string text = token.ToString();
  text.pop_back();
  return TextReply(call, "Token", text);
}

api::Answer JoinFederation(api::Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, acl::ReadBody(call));
  std::string text;
  JoinOptions options;
  record::JsonReader reader(body);
  reader.Known({"Token", "KeepACLs", "Force"});
  reader.Read("Token", text);
  reader.Read("KeepACLs", options.keep_acls);
  reader.Read("Force", options.force);
  KONSUL_RETURN_IF_ERROR(reader.status());
  const absl::StatusOr<JoinToken> token = JoinToken::Parse(text);
  if (!token.ok() || token->kind != JoinToken::Kind::kFederation) {
    return absl::InvalidArgumentError(
        "this is not a complete federation token: create one with `konsulctl federation token`");
  }
  KONSUL_RETURN_IF_ERROR(Join(call.node, *token, options));
  return TextReply(call, "Primary", PrimaryOf(call.node));
}

api::Answer RemoveDatacenter(api::Call& call) {
  KONSUL_RETURN_IF_ERROR(RemoveSite(call.node, absl::AsciiStrToLower(call.rest)));
  return api::BoolReply(call.request, true);
}

}  // namespace

api::Endpoints MakeEndpoints() {
  api::Endpoints all = {
      {"GET", "/v1/operator/credentials", "credentialsList",
       "List the credentials of a secure cluster, with their age and expiry.", api::kOperatorRead,
       &ListCredentials},
      {.method = "PUT",
       .path = "/v1/operator/credentials/rotate/{name}",
       .name = "credentialsRotate",
       .about = "Begin to replace a credential of a secure cluster.",
       .needs = api::kManagement,
       .handler = &RotateCredential,
       .parameters = {"force"}},
      {"PUT", "/v1/operator/federation/token", "federationToken",
       "Create a single-use token with which another secure cluster federates.", api::kManagement,
       &CreateToken},
      {"PUT", "/v1/operator/federation/join", "federationJoin",
       "Federate this secure cluster with the one that issued a token.", api::kManagement,
       &JoinFederation},
      {"DELETE", "/v1/operator/federation/datacenter/{name}", "federationRemove",
       "Stop trusting a datacenter of a secure federation.", api::kManagement, &RemoveDatacenter},
  };
  for (api::Endpoint& each : all) each.conflict_status = 409;
  return all;
}

}  // namespace konsul::secure
