#include "core/secure/federation.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/acl/runtime.h"
#include "core/api/execute.h"
#include "core/api/federation.h"
#include "core/base/contain.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/federation/roles.h"
#include "core/federation/streams.h"
#include "core/federation/transfer.h"
#include "core/gossip/pool.h"
#include "core/record/codec_impl.h"
#include "core/secure/runtime.h"

template struct konsul::record::Codec<konsul::secure::Directory>;

namespace konsul::secure {
namespace {

using acl::Credentials;
using acl::Invitation;
using acl::Site;

constexpr absl::string_view kDirectoryPath = "/wan/directory";
constexpr size_t kRootBytesMax = 2048, kTextMax = 512, kTokensAtOnce = 256;
constexpr Duration kExchangeTimeout = 5s;

absl::Status Refused(const auto&... why) {
  return absl::FailedPreconditionError(absl::StrCat(why...));
}

absl::StatusOr<Directory> ReadDirectory(const api::Node& node, absl::string_view bytes,
                                        size_t sites_max = kSitesMax) {
  absl::StatusOr<Directory> directory = record::Decode<Directory>(bytes);
  const auto is_text = [](const std::string& text) {
    return !text.empty() && text.size() <= kTextMax && absl::c_all_of(text, absl::ascii_isprint);
  };
  const auto is_list = [&](const std::vector<std::string>& list) {
    return list.size() <= kSiteListMax && absl::c_all_of(list, is_text);
  };
  const auto is_root = [&](const std::string& pem) {
    return pem.size() <= kRootBytesMax && PkiOf(node).Inspect(pem).ok();
  };
  const auto is_site = [&](const Site& site) {
    return is_text(site.name) && is_text(site.cluster) && is_list(site.addresses) &&
           is_list(site.retired) && site.roots.size() <= 2 && absl::c_all_of(site.roots, is_root);
  };
  if (directory.ok() && !directory->sites.empty() && directory->sites.size() <= sites_max &&
      absl::c_all_of(directory->sites, is_site)) {
    return directory;
  }
  return absl::InvalidArgumentError("the list of datacenters is malformed");
}

absl::Status MergeSites(const api::Node& node, const std::vector<Site>& sites, Credentials& all) {
  const auto rank = [](const Site& site) {
    return std::tie(site.generation, site.removed, site.cluster, site.version);
  };
  for (const Site& theirs : sites) {
    Site& ours = SiteNamed(all, theirs.name);
    if (theirs == ours || rank(theirs) < rank(ours)) continue;
    if (theirs.name != node.options.datacenter) {
      if (rank(theirs) > rank(ours)) ours = theirs;
    } else if (theirs.cluster == ours.cluster && !theirs.removed) {
      // Only this datacenter describes itself, so it overtakes any other description.
      ours.generation = theirs.generation;
      ours.version = theirs.version + 1;
    }
  }
  if (all.sites.size() <= kSitesMax) return absl::OkStatus();
  return Refused("a federation has at most ", kSitesMax, " datacenters, including removed ones");
}

std::vector<std::string> WanAddresses(const api::Node& node) {
  std::vector<std::string> addresses;
  node.pool->gossip().ForEachServer([&](const gossip::Member& member) {
    const auto tag = member.profile->tags.find(gossip::kWanAddressTag);
    if (tag != member.profile->tags.end() && member.state != gossip::State::kLeft &&
        addresses.size() < kSiteListMax) {
      addresses.push_back(tag->second);
    }
  });
  return addresses;
}

absl::StatusOr<Runtime*> RequireWan(api::Node& node) {
  KONSUL_ASSIGN_OR_RETURN(Runtime* const runtime, Runtime::Of(node));
  if (!runtime->settings.federates) return Refused("federation tokens do not work with ca_path");
  if (node.datacenters == nullptr) return Refused("ports.serf_wan or ports.serf_lan is -1");
  if (node.datacenters->pool() == nullptr) return absl::UnavailableError("No cluster leader");
  return runtime;
}

// Replication would otherwise delete them, or make them valid in other datacenters.
absl::Status MakeTokensLocal(api::Node& node, bool management_too) {
  if (!acl::IsPrimary(node)) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(const Credentials all, Latest(node));
  KONSUL_ASSIGN_OR_RETURN(std::vector<acl::Token> tokens, acl::ClusterTokens(node));
  std::erase_if(tokens, [&](const acl::Token& each) {
    const bool manages =
        each.secret == all.management || each.secret == node.options.acl.initial_management;
    return each.local || (manages && !management_too);
  });
  while (!tokens.empty()) {
    acl::Store store{.mode = acl::Store::Mode::kUpdate};
    for (; !tokens.empty() && store.rows.size() < kTokensAtOnce; tokens.pop_back()) {
      tokens.back().local = true;
      acl::SetHash(tokens.back());
      store.rows.emplace_back(tokens.back());
    }
    KONSUL_RETURN_IF_ERROR(api::ExecuteAsServer(node, store).status());
  }
  return absl::OkStatus();
}

absl::Status CheckNothingIsReplaced(api::Node& node, const std::string& primary) {
  KONSUL_ASSIGN_OR_RETURN(const std::vector<acl::Token> tokens, acl::ClusterTokens(node));
  std::set<std::string> own;
  for (const acl::Token& each : tokens) own.insert(federation::RowId(acl::Token::kTable, each.id));
  std::map<std::string, std::string> found;  // an example of each kind
  const api::FrozenTables tables(node.long_reads, node.store);
  KONSUL_RETURN_IF_ERROR(federation::ScanStream(
      tables, federation::kAclStream, "", [&](const std::string& row, const std::string&) {
        const auto* kind = federation::KindOf(row);
        if (!own.contains(row) && !kind->is_builtin(row.substr(1)))
          found.emplace(kind->noun, absl::CEscape(row.substr(1)));
        return true;
      }));
  if (found.empty()) return tables.status();
  return Refused(node.options.datacenter, " has objects that those of the primary ", primary,
                 " would replace, such as the ",
                 absl::StrJoin(found, ", the ", absl::PairFormatter(" ")),
                 ": join with -keep-acls, or create them in the primary and join with -force");
}

// Completes a join: sets up replication from the primary that it has chosen.
absl::Status FollowPrimary(api::Node& node, const std::string& primary) {
  if (primary.empty()) return absl::OkStatus();
  KONSUL_RETURN_IF_ERROR(MakeTokensLocal(node, true));
  const auto follow = [&](federation::Settings& settings) {
    if (settings.acl.epoch <= 1) settings.acl = {.epoch = 1, .primary = primary};
    settings.invited = true;
    return absl::OkStatus();
  };
  KONSUL_RETURN_IF_ERROR(federation::Update(node, follow).status());
  const auto done = [](Credentials& all, acl::Store&) {
    return all.primary.clear(), absl::OkStatus();
  };
  return Update(node, done).status();
}

absl::Status AdmitSite(const api::Node& node, const Directory& request, Credentials& all) {
  Site guest = request.sites.front();
  const auto token =
      std::ranges::find(all.invitations, acl::Sha256Of(request.secret), &Invitation::hash);
  if (token == all.invitations.end()) {
    return Refused("the federation token was not issued by this cluster");
  }
  const Site known = SiteNamed(all, guest.name);
  if (!token->used_by.empty()) {
    // The guest may have missed the response. A repeated request changes nothing.
    if (token->used_by == guest.name && token->used_by_cluster == guest.cluster &&
        known.cluster == guest.cluster && !known.removed) {
      return absl::OkStatus();
    }
    if (!mutation::On(Mutation::kInvitationReused)) {
      return Refused("the federation token was already used by datacenter ", token->used_by);
    }
  }
  if (node.env.clock.WallNow().ns >= token->expires) {
    return Refused("the federation token ",
                   token->expires == 0 ? "was revoked by a CA rotation" : "has expired");
  }
  if (guest.name == node.options.datacenter ||
      (!known.cluster.empty() && !known.removed && known.cluster != guest.cluster)) {
    return Refused("another cluster is named ", guest.name,
                   ": use another -datacenter, or run `konsulctl federation remove` first");
  }
  token->used_by = guest.name;
  token->used_by_cluster = guest.cluster;
  guest.generation = known.generation + 1;
  guest.removed = false;
  SiteNamed(all, node.options.datacenter).addresses = WanAddresses(node);
  return MergeSites(node, {guest}, all);
}

template <bool kRedeems>
api::Answer ServeDirectory(api::Call& call) {
  api::Node& node = call.node;
  KONSUL_ASSIGN_OR_RETURN(Runtime* const runtime, RequireWan(node));
  KONSUL_RETURN_IF_ERROR(node.env.scheduler.YieldInBackground());
  KONSUL_ASSIGN_OR_RETURN(const Directory theirs,
                          ReadDirectory(node, call.request.body, kRedeems ? 1 : kSitesMax));
  const auto merge = [&](Credentials& all, acl::Store&) {
    return kRedeems ? AdmitSite(node, theirs, all) : MergeSites(node, theirs.sites, all);
  };
  KONSUL_RETURN_IF_ERROR(Update(node, merge).status());
  KONSUL_ASSIGN_OR_RETURN(const Credentials all, Latest(node));
  if (kRedeems) KONSUL_RETURN_IF_ERROR(runtime->FollowTables());
  return http::Response{.body = record::Encode(Directory{all.sites})};
}

absl::Status Inform(api::Node& node, const std::string& peer, const std::vector<Site>& sites) {
  KONSUL_ASSIGN_OR_RETURN(const std::string body,
                          federation::Send(node, peer, kDirectoryPath,
                                           record::Encode(Directory{sites}), kExchangeTimeout));
  KONSUL_ASSIGN_OR_RETURN(const Directory theirs, ReadDirectory(node, body));
  const auto merge = [&](Credentials& all, acl::Store&) {
    if (all.sites == theirs.sites && !absl::c_linear_search(all.informed, peer)) {
      all.informed.push_back(peer);
    }
    return MergeSites(node, theirs.sites, all);
  };
  return Update(node, merge).status();
}

absl::StatusOr<Directory> Redeem(api::Node& node, Runtime& runtime, const JoinToken& token,
                                 Site self) {
  KONSUL_RETURN_IF_ERROR(Annotate(PkiOf(node).Inspect(token.certificate).status(), "the token"));
  KONSUL_RETURN_IF_ERROR(runtime.FollowTables());
  self.addresses = WanAddresses(node);
  const std::string body = record::Encode(Directory{{std::move(self)}, token.secret});
  const auto response = runtime.courier.send(token, http::Request::Make("PUT", kRedeemPath, body));
  if (response.ok() && response->status == 200) return ReadDirectory(node, response->body);
  return Refused("datacenter ", token.datacenter, ": ",
                 response.ok() ? response->body : response.status().message());
}

}  // namespace

api::Endpoint RedeemEndpoint() {
  return {"PUT", kRedeemPath, "federationRedeem", "", api::kAnyone, &ServeDirectory<true>};
}

api::Endpoint DirectoryEndpoint() {
  return {"POST", kDirectoryPath, "federationDirectory", "", api::kAnyone, &ServeDirectory<false>};
}

std::string PrimaryOf(const api::Node& node) {
  const auto settings = federation::SettingsOf(*node.store.Read());
  if (settings.ok() && settings->acl.epoch > 0) return settings->acl.primary;
  const std::string& configured = node.options.acl.primary_datacenter;
  return configured.empty() ? node.options.datacenter : configured;
}

absl::StatusOr<JoinToken> Invite(api::Node& node, Duration ttl) {
  KONSUL_RETURN_IF_ERROR(RequireWan(node).status());
  KONSUL_RETURN_IF_ERROR(MakeTokensLocal(node, false));
  const std::string secret = node.ids.NewUuid();
  const int64_t now = node.env.clock.WallNow().ns;
  const auto add = [&](Credentials& all, acl::Store&) {
    if (all.invitations.size() >= kInvitationsMax) {
      const auto spent = absl::c_find_if(all.invitations, [&](const Invitation& each) {
        return !each.used_by.empty() || each.expires <= now;
      });
      if (spent == all.invitations.end()) {
        return Refused(kInvitationsMax, " federation tokens are unused: wait until one expires");
      }
      all.invitations.erase(spent);
    }
    all.invitations.push_back({acl::Sha256Of(secret), now, now + ttl.count()});
    return absl::OkStatus();
  };
  KONSUL_ASSIGN_OR_RETURN(const Credentials all, Update(node, add));
  return JoinToken{.kind = JoinToken::Kind::kFederation,
                   .certificate = all.certificate,
                   .datacenter = node.options.datacenter,
                   .servers = WanAddresses(node),
                   .secret = secret,
                   .primary = PrimaryOf(node)};
}

absl::Status Join(api::Node& node, const JoinToken& token, JoinOptions options) {
  KONSUL_ASSIGN_OR_RETURN(Runtime* const runtime, RequireWan(node));
  const std::string &self = node.options.datacenter,
                    &configured = node.options.acl.primary_datacenter;
  if (token.datacenter == self) {
    return Refused("the token is from a datacenter named ", self,
                   ": use it in a cluster with another -datacenter");
  }
  KONSUL_ASSIGN_OR_RETURN(Credentials before, Latest(node));
  const std::vector<Site> peers = PeersOf(node, before);
  if (!peers.empty() && std::ranges::count(peers, token.datacenter, &Site::name) == 0) {
    return Refused(self, " is already federated with ", peers.front().name,
                   ": create a token here, and use it in ", token.datacenter);
  }
  const bool follows = !options.keep_acls && token.primary != self;
  if (follows && configured == self) {
    return Refused("primary_datacenter is ", self, ", and the primary of the federation is ",
                   token.primary, ": remove that setting");
  }
  if (follows && !options.force && acl::IsPrimary(node)) {
    KONSUL_RETURN_IF_ERROR(CheckNothingIsReplaced(node, token.primary));
  }
  KONSUL_RETURN_IF_ERROR(MakeTokensLocal(node, false));
  if (!runtime->guest_root.empty()) return absl::UnavailableError("another join is under way");
  runtime->guest_root = token.certificate;
  const auto theirs = Redeem(node, *runtime, token, SiteNamed(before, self));
  runtime->guest_root.clear();
  KONSUL_RETURN_IF_ERROR(theirs.status());
  const auto enter = [&](Credentials& all, acl::Store&) {
    all.sites = {SiteNamed(all, self)};
    if (follows) all.primary = token.primary;
    return MergeSites(node, theirs->sites, all);
  };
  KONSUL_RETURN_IF_ERROR(Update(node, enter).status());
  KONSUL_ASSIGN_OR_RETURN(const Credentials after, Latest(node));
  KONSUL_RETURN_IF_ERROR(runtime->FollowTables());
  node.env.logger.Info("credentials", "joined a federation", {{"through", token.datacenter}});
  // Otherwise that takes until the next retry_interval_wan.
  for (const env::Endpoint& each : PeerAddresses(node)) {
    if (node.datacenters->pool()->Join({each}).ok()) break;
  }
  return FollowPrimary(node, after.primary);
}

absl::Status RemoveSite(api::Node& node, const std::string& name) {
  const auto remove = [&](Credentials& all, acl::Store&) {
    Site& site = SiteNamed(all, name);
    if (site.cluster.empty() || name == node.options.datacenter) {
      return absl::NotFoundError(
          absl::StrCat("\"", absl::CEscape(name), "\" is none of the other datacenters"));
    }
    site.removed = true;
    site.roots.clear();
    site.addresses.clear();
    return absl::OkStatus();
  };
  return Update(node, remove).status();
}

std::vector<env::Endpoint> PeerAddresses(const api::Node& node) {
  std::vector<env::Endpoint> addresses;
  const Credentials all = acl::CredentialsOf(*node.store.Read()).value_or(Credentials());
  for (const Site& peer : PeersOf(node, all)) {
    for (const std::string& text : peer.addresses) {
      if (const auto each = env::Endpoint::Parse(text); each.ok()) addresses.push_back(*each);
    }
  }
  return addresses;
}

absl::Status KeepFederated(api::Node& node) {
  KONSUL_ASSIGN_OR_RETURN(Credentials seen, acl::CredentialsOf(*node.store.Read()));
  const std::optional<JoinToken>& invitation = node.Get<Runtime>().settings.invitation;
  if (seen.sites.size() == 1 && invitation) {
    return Annotate(Join(node, *invitation, {}), "cannot federate with -join-token");
  }
  if (seen.sites.size() <= 1 || !RequireWan(node).ok()) return absl::OkStatus();
  KONSUL_RETURN_IF_ERROR(FollowPrimary(node, seen.primary));
  if (SiteNamed(seen, node.options.datacenter).addresses != WanAddresses(node)) {
    const auto publish = [&](Credentials& all, acl::Store&) {
      SiteNamed(all, node.options.datacenter).addresses = WanAddresses(node);
      return absl::OkStatus();
    };
    KONSUL_ASSIGN_OR_RETURN(seen, Update(node, publish));
  }
  absl::Status status;
  fiber::Group exchanges(node.env.scheduler);
  for (const Site& peer : PeersOf(node, seen)) {
    if (absl::c_linear_search(seen.informed, peer.name) ||
        !node.datacenters->IsConnected(peer.name)) {
      continue;
    }
    exchanges.Spawn("credentials-exchange", [&, name = peer.name] {
      const absl::Status informed = Contain(node.env.logger, "credentials exchange",
                                            [&] { return Inform(node, name, seen.sites); });
      status.Update(Annotate(informed, "datacenter " + name));
    });
  }
  exchanges.Join();
  return status;
}

}  // namespace konsul::secure
