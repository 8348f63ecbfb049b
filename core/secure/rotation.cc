#include "core/secure/rotation.h"

#include <algorithm>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/acl/builtin.h"
#include "core/acl/enrollment.h"
#include "core/api/execute.h"
#include "core/api/federation.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/federation/records.h"
#include "core/gossip/pool.h"
#include "core/record/text.h"
#include "core/secure/federation.h"
#include "core/secure/runtime.h"

namespace konsul::secure {
namespace {

using acl::Credentials;
using Names = std::vector<std::string>;

constexpr Duration kCaLifetime = 24h * 365 * 10, kBackdate = 1h;
constexpr Duration kGracePerAgent = 10ms;
constexpr size_t kChainMax = 8, kOldGossipKeysMax = 7, kNamedAgentsMax = 10;

absl::StatusOr<std::optional<acl::Token>> TokenWith(api::Node& node, absl::string_view secret) {
  return acl::FindByIndex<acl::Token>(*node.store.Read(), acl::SecretKey(secret));
}

void AddToken(acl::Token token, bool local, acl::Store& store) {
  token.local = local;
  acl::SetHash(token);
  store.rows.emplace_back(std::move(token));
}

std::string Today(const api::Node& node) { return record::FormatRfc3339(node.env.clock.WallNow()); }

// The client agents that are up, and follow rotations or do not. Suspends.
Names AgentsThat(bool follow, const api::Node& node) {
  Names names;
  if (node.pool == nullptr) return names;
  gossip::ScanMembers(node.env.scheduler, node.pool->gossip(), [&](const gossip::Member& member) {
    const gossip::Profile& profile = *member.profile;
    if (profile.role != gossip::kClientRole || !gossip::IsUp(member.state)) return;
    const auto tag = profile.tags.find(kFollowsTag);
    if ((tag != profile.tags.end() && tag->second == "1") == follow) names.push_back(profile.name);
  });
  return names;
}

// A global token stays global, so a secondary datacenter has the primary create it.
absl::Status AddManagement(api::Node& node, const std::string& secret,
                           const std::optional<acl::Token>& old, acl::Store& store) {
  const bool local = old ? old->local : !acl::IsPrimary(node);
  if (local || acl::IsPrimary(node) || node.datacenters == nullptr) {
    AddToken(acl::ManagementToken(node, secret), local, store);
    return absl::OkStatus();
  }
  KONSUL_ASSIGN_OR_RETURN(const auto created, TokenWith(node, secret));
  if (created) return absl::OkStatus();
  http::Request request = http::Request::Make(
      "PUT", "/v1/acl/token",
      absl::StrCat(R"({"Description":"Initial Management Token","SecretID":")", secret,
                   R"(","Policies":[{"ID":")", acl::kManagementPolicy, R"("}]})"));
  request.headers.Set("X-Consul-Token", old->secret);
  const std::string primary = PrimaryOf(node);
  const auto response = node.datacenters->Ask(primary, request, 64 << 10, node.WriteDeadline());
  if (response.ok() && response->status == 200 && node.replication->CatchUp()) {
    return absl::OkStatus();
  }
  return absl::UnavailableError(absl::StrCat(
      "the management token is global, and cannot be replaced through the primary datacenter ",
      primary, ": see `konsulctl replication status`"));
}

absl::Status ReplaceCa(api::Node& node, Credentials& all, acl::Store& store) {
  env::Pki& pki = PkiOf(node);
  const WallTime now = node.env.clock.WallNow();
  KONSUL_ASSIGN_OR_RETURN(std::string key, pki.CreateKey({}));
  const env::Pki::Profile profile{.common_name = "Konsul CA " + node.ids.NewUuid(),
                                  .uri = "urn:uuid:" + node.Get<Runtime>().own().cluster,
                                  .not_before = {now.ns - kBackdate.count()},
                                  .not_after = {now.ns + kCaLifetime.count()},
                                  .authority = true};
  KONSUL_ASSIGN_OR_RETURN(std::string certificate, pki.SelfSign(key, profile));
  KONSUL_ASSIGN_OR_RETURN(std::string link, pki.CrossSign(all.certificate, all.key, certificate));
  all.chain.insert(all.chain.begin(), std::move(link));
  all.chain.resize(std::min(all.chain.size(), kChainMax));
  all.previous = std::exchange(all.certificate, std::move(certificate));
  all.key = std::move(key);
  all.created[kCa] = Today(node);
  for (acl::Invitation& each : all.invitations) each.expires = 0;
  KONSUL_ASSIGN_OR_RETURN(acl::Authority agents, acl::NewAuthority(node));
  KONSUL_ASSIGN_OR_RETURN(const auto old,
                          state::FindRow<acl::Authority>(*node.store.Read(), agents.Key()));
  if (old) agents.previous = old->certificate;
  store.rows.emplace_back(std::move(agents));
  return absl::OkStatus();
}

// Returns whether `management` has become a token. A token that the operator has deleted is created
// again only if it is the one to rotate.
absl::StatusOr<bool> BeginRotation(api::Node& node, const std::string& management, Credentials& all,
                                   acl::Store& store) {
  const std::string& name = all.rotating;
  JoinToken derived{.key = all.key};
  derived.DeriveSecrets();
  const std::string present =
      all.management.empty() ? node.Get<Runtime>().own().management : all.management;
  bool replaced = false;
  if (name == kManagementToken || (name == kCa && present == derived.management)) {
    KONSUL_ASSIGN_OR_RETURN(const auto old, TokenWith(node, present));
    replaced = old || name == kManagementToken;
    if (replaced) KONSUL_RETURN_IF_ERROR(AddManagement(node, management, old, store));
    all.management = management;
    all.retiring.push_back(acl::SecretKey(present));
  } else if (name == kCa && all.chain.empty()) {
    all.retiring.push_back(acl::SecretKey(derived.management));
  }
  if (name == kCa) KONSUL_RETURN_IF_ERROR(ReplaceCa(node, all, store));
  if (name == kAgentJoinToken ||
      (name == kCa && node.store.Read()->Get(acl::Token::kTable, acl::kJoinAccessor))) {
    AddToken(acl::AgentJoinToken(node, node.ids.NewUuid()), true, store);
  }
  if (name != kManagementToken) {
    while (all.next_gossip_key.size() < gossip::kKeyBytes) {
      all.next_gossip_key += state::EncodeU64(node.env.secrets.Next());
    }
    all.gossip_keys.resize(std::min(all.gossip_keys.size(), kOldGossipKeysMax));
    all.gossip_keys.push_back(all.next_gossip_key);
    all.created[kGossipKey] = Today(node);
  }
  return replaced;
}

absl::Status NextStep(api::Node& node, Credentials& all, acl::Store& store) {
  ++all.epoch;
  Names& keys = all.gossip_keys;
  if (const auto next = absl::c_find(keys, all.next_gossip_key); next != keys.end()) {
    if (next != keys.begin()) return std::rotate(keys.begin(), next, next + 1), absl::OkStatus();
    keys.resize(1);
  }
  all.rotating.clear();
  all.next_gossip_key.clear();
  if (!mutation::On(Mutation::kRetiredCaTrusted)) all.previous.clear();
  Names& retired = SiteNamed(all, node.options.datacenter).retired;
  for (std::string& each : std::exchange(all.retiring, {})) retired.push_back(std::move(each));
  // The first one derives from the first server join token.
  while (retired.size() > kSiteListMax) retired.erase(retired.begin() + 1);
  KONSUL_ASSIGN_OR_RETURN(
      auto agents, state::FindRow<acl::Authority>(*node.store.Read(), acl::Authority().Key()));
  if (agents && !std::exchange(agents->previous, "").empty()) store.rows.emplace_back(*agents);
  return absl::OkStatus();
}

// Those that still exist here. A failover or another datacenter's restore can bring one back.
absl::StatusOr<std::vector<acl::Token>> RetiredTokens(api::Node& node, const Credentials& all) {
  std::vector<acl::Token> tokens;
  for (const acl::Site& site : all.sites) {
    for (const std::string& key : site.retired) {
      KONSUL_ASSIGN_OR_RETURN(auto token, acl::FindByIndex<acl::Token>(*node.store.Read(), key));
      if (token) tokens.push_back(*std::move(token));
    }
  }
  return tokens;
}

}  // namespace

absl::Status Found(api::Node& node, const JoinToken& own, Credentials& first, acl::Store& store) {
  const bool bootstrapped =
      node.store.Read()->Get(acl::Bootstrap::kTable, acl::Bootstrap().Key()).has_value();
  if (!bootstrapped && acl::IsPrimary(node)) {
    return absl::UnavailableError("ACLs are not initialized yet");
  }
  // A new secondary needs tokens of its own before it can join its primary.
  if (!bootstrapped) {
    store.mode = acl::Store::Mode::kIfMissing;
    AddToken(acl::ManagementToken(node, own.management), true, store);
    AddToken(acl::AgentJoinToken(node, own.secret), true, store);
  }
  KONSUL_ASSIGN_OR_RETURN(const auto management, TokenWith(node, own.management));
  if (management || !bootstrapped) first.management = own.management;
  first.epoch = own.epoch;
  first.certificate = own.certificate;
  first.key = own.key;
  if (node.pool != nullptr) first.gossip_keys = node.pool->own_keys();
  if (first.gossip_keys.empty()) first.gossip_keys = {own.gossip_key};
  KONSUL_ASSIGN_OR_RETURN(const env::Pki::Info info, PkiOf(node).Inspect(own.certificate));
  first.created[kCa] = first.created[kGossipKey] = record::FormatRfc3339(info.not_before);
  SiteNamed(first, node.options.datacenter).cluster = own.cluster;
  return absl::OkStatus();
}

absl::StatusOr<std::string> Rotate(api::Node& node, const std::string& name, bool force) {
  const Names known = {kCa, kServerJoinToken, kAgentJoinToken, kGossipKey, kManagementToken};
  if (!absl::c_linear_search(known, name)) {
    return absl::InvalidArgumentError(absl::StrCat("unknown credential \"", absl::CEscape(name),
                                                   "\": use ", absl::StrJoin(known, ", ")));
  }
  KONSUL_ASSIGN_OR_RETURN(const Runtime* const runtime, Runtime::Of(node));
  if (!runtime->settings.federates && name != kManagementToken && node.datacenters != nullptr &&
      !node.datacenters->Others().empty()) {
    return absl::FailedPreconditionError(
        "other datacenters share this gossip key: remove ca_path, and federate with a token");
  }
  if (Names fixed = AgentsThat(false, node); !fixed.empty() && !force && name != kManagementToken) {
    fixed.resize(std::min(fixed.size(), kNamedAgentsMax));
    return absl::FailedPreconditionError(absl::StrCat(
        "these agents would not receive the new gossip key: ", absl::StrJoin(fixed, ", "),
        "; upgrade them, start them with -join-token, give a custom agent token keyring:read, or "
        "rotate with -force"));
  }
  const std::string management = node.ids.NewUuid();
  bool replaced = false;
  const auto begin = [&](Credentials& all, acl::Store& store) -> absl::Status {
    if (!all.rotating.empty()) {
      return absl::FailedPreconditionError(absl::StrCat(
          "the rotation of ", all.rotating, " is under way: see `konsulctl credentials list`"));
    }
    ++all.epoch;
    all.rotating = name == kServerJoinToken ? kCa : name;
    KONSUL_ASSIGN_OR_RETURN(replaced, BeginRotation(node, management, all, store));
    return absl::OkStatus();
  };
  KONSUL_RETURN_IF_ERROR(Update(node, begin).status());
  node.env.logger.Info("credentials", "a rotation has begun", {{"credential", name}});
  return replaced ? management : "";
}

absl::StatusOr<Names> Outstanding(api::Node& node, const Credentials& all) {
  Names names;
  KONSUL_ASSIGN_OR_RETURN(const auto servers, node.cluster.Members(true, node.ReadDeadline()));
  for (const server::Peer& peer : servers.peers) {
    if (all.epoch > 0 && !absl::c_linear_search(all.acknowledged, ToHex(peer.member.id.value))) {
      names.push_back("server " + peer.member.name);
    }
  }
  if (!all.rotating.empty()) return names;
  for (const acl::Site& peer : PeersOf(node, all)) {
    if (!absl::c_linear_search(all.informed, peer.name)) names.push_back("datacenter " + peer.name);
  }
  KONSUL_ASSIGN_OR_RETURN(const auto tokens, RetiredTokens(node, all));
  for (const acl::Token& token : tokens) names.push_back("deletion of token " + token.id);
  return names;
}

absl::Status RecordGossipKeys(api::Node& node) {
  if (!Runtime::Of(node).ok() || node.cluster.Stats().level < Credentials::kLevel) {
    return absl::OkStatus();
  }
  const auto record = [&](Credentials& all, acl::Store&) {
    const Names& keys = node.pool->own_keys();
    if (!all.rotating.empty()) return absl::FailedPreconditionError("a rotation has begun");
    if (keys.front() != all.gossip_keys.front()) all.created[kGossipKey] = Today(node);
    all.gossip_keys = keys;
    return absl::OkStatus();
  };
  return Annotate(Update(node, record).status(), "the keys have changed, but are not recorded");
}

absl::Status Rotator::Step() {
  KONSUL_ASSIGN_OR_RETURN(const Credentials seen, acl::CredentialsOf(*node_.store.Read()));
  if (seen.version == 0) return Latest(node_).status();
  KONSUL_ASSIGN_OR_RETURN(const auto tokens, RetiredTokens(node_, seen));
  for (const acl::Token& token : tokens) {
    if (!token.local && !acl::IsPrimary(node_)) continue;
    KONSUL_RETURN_IF_ERROR(api::ExecuteAsServer(node_, acl::Remove{.keys = {token.id}}).status());
  }
  if (seen.rotating.empty()) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(const Names servers, Outstanding(node_, seen));
  if (!servers.empty() && !mutation::On(Mutation::kRotationSkipsServers)) return absl::OkStatus();
  const Instant now = node_.env.clock.Now();
  if (std::exchange(epoch_, seen.epoch) != seen.epoch) since_ = now;
  const auto agents = std::max(std::ssize(AgentsThat(true, node_)),
                               static_cast<ptrdiff_t>(node_.http_load().agents));
  if (agents > 0 && now < since_ + node_.Get<Runtime>().settings.grace + agents * kGracePerAgent) {
    return absl::OkStatus();
  }
  const auto advance = [&](Credentials& all, acl::Store& store) {
    return all.epoch == seen.epoch ? NextStep(node_, all, store) : absl::OkStatus();
  };
  return Update(node_, advance).status();
}

}  // namespace konsul::secure
