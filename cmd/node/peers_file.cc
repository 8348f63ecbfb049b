#include "cmd/node/peers_file.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/acl/runtime.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "core/server/node_uuid.h"

namespace konsul::node {
namespace {

constexpr char kDirectory[] = "raft";
constexpr char kPath[] = "raft/peers.json";
// A forgotten file must not split a working cluster, so a leader gets time to appear.
constexpr Duration kLeaderWait = 5s;
constexpr Duration kInterval = 500ms;
constexpr Duration kProbeTimeout = 2s;

absl::StatusOr<ListedPeer> ParsePeer(record::JsonView entry) {
  ListedPeer peer;
  std::string address = entry.Text();  // Raft protocol 2 lists only addresses
  for (const auto& [key, value] : entry.Members()) {
    if (absl::EqualsIgnoreCase(key, "id") && value.Value().is_string()) {
      peer.id = value.Text();
    } else if (absl::EqualsIgnoreCase(key, "address")) {
      address = value.Text();
    } else if (absl::EqualsIgnoreCase(key, "non_voter") && value.Value().is_bool()) {
      peer.votes = !value.IsTrue();
    } else {
      return absl::InvalidArgumentError(
          absl::StrCat("\"", key, "\" is unknown or has the wrong type"));
    }
  }
  if (address.empty()) return absl::InvalidArgumentError("the address is missing");
  KONSUL_ASSIGN_OR_RETURN(peer.address, env::Endpoint::Parse(address));
  return peer;
}

absl::Status DeleteFile(const env::Env& env) {
  KONSUL_RETURN_IF_ERROR(env.disk.Remove(kPath));
  return env.disk.SyncDir(kDirectory);
}

// The evidence that the cluster goes on without a recovery here, or empty if there is none.
absl::string_view WhyObsolete(const server::ServerStats& self) {
  if (self.removed) return "it was removed from the cluster";
  if (self.is_copy) return "it is a copy of another server";
  return self.leader == NodeId() ? "" : "the cluster has a leader";
}

void DeleteObsolete(const env::Env& env, absl::string_view why) {
  const absl::Status deleted = DeleteFile(env);
  env.logger.Warn("recovery",
                  absl::StrCat("this server does not apply raft/peers.json, because ", why, "; ",
                               deleted.ok() ? "the file was deleted" : deleted.message(),
                               ". To force a recovery anyway, see `konsul recover -h`"));
}

// The members to force, or the reason why this server does not recover now.
absl::StatusOr<std::vector<ForcedVoter>> Decide(const env::Env& env, server::Server& server,
                                                const std::vector<ListedPeer>& listed,
                                                absl::string_view alias) {
  const server::Introduction self = server.Introduce();
  if (self.log_end == Index(0)) {
    return absl::FailedPreconditionError(
        "this server has no data to recover; it will join instead");
  }
  const auto recency = [](const server::Introduction& each, bool votes) {
    return std::tuple(each.last_term, each.log_end, votes, each.id);
  };
  const auto own = std::ranges::find_if(listed, [&](const ListedPeer& each) {
    return each.address.ToString() == self.address || server::ParseNodeId(each.id) == self.id ||
           (!alias.empty() && absl::EqualsIgnoreCase(each.id, alias));
  });
  if (own == listed.end()) {
    return absl::FailedPreconditionError(absl::StrCat("the file does not list this server, ",
                                                      self.address,
                                                      "; correct it and restart the server"));
  }
  // It votes in any case: only a voter can replicate the most recent log.
  std::vector<ForcedVoter> members = {{self.id, self.address}};
  for (const ListedPeer& each : listed) {
    if (&each == &*own) continue;
    const auto peer = server.Handshake(each.address, env.After(kProbeTimeout));
    if (!peer.ok()) {
      return Annotate(peer.status(), absl::StrCat("waiting for ", each.address.ToString(),
                                                  "; start it, or list only the survivors"));
    }
    if (peer->log_end == Index(0) || peer->id == self.id) continue;  // a new server joins later
    if (peer->last_term == Term(0)) {
      return absl::FailedPreconditionError(
          absl::StrCat(peer->name, " runs an older version; use `konsul recover`"));
    }
    if (recency(*peer, each.votes) > recency(self, own->votes)) {
      return absl::FailedPreconditionError(absl::StrCat(
          "waiting for ", peer->name, ", which has a more recent log and needs the file too"));
    }
    members.push_back({peer->id, peer->address, each.votes});
  }
  return members;
}

}  // namespace

absl::StatusOr<std::vector<ListedPeer>> ParsePeers(absl::string_view text) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value document, record::ParseJson(text));
  std::vector<ListedPeer> peers;
  for (const record::JsonView entry : record::JsonView(document).List()) {
    absl::StatusOr<ListedPeer> peer = ParsePeer(entry);
    if (peer.ok() && std::ranges::count(peers, peer->address, &ListedPeer::address) > 0) {
      peer = absl::InvalidArgumentError("the address is listed twice");
    }
    if (!peer.ok()) return Annotate(peer.status(), absl::StrCat("entry ", peers.size() + 1));
    peers.push_back(*std::move(peer));
  }
  if (std::ranges::none_of(peers, &ListedPeer::votes)) {
    return absl::InvalidArgumentError("no voter is listed");
  }
  return peers;
}

absl::StatusOr<std::vector<ListedPeer>> ReadPeersFile(const env::Env& env) {
  if (!env.disk.Exists(kPath).value_or(false)) return std::vector<ListedPeer>();
  const absl::StatusOr<std::string> text = acl::ReadSmallFile(env.disk, kPath);
  auto peers = text.ok() ? ParsePeers(*text) : text.status();
  if (peers.ok()) return peers;
  return absl::InvalidArgumentError(absl::StrCat(
      env.disk.root(), "/", kPath, ": ", peers.status().message(),
      R"(; write [{"id":"ID","address":"IP:8300","non_voter":false}], or delete the file)"));
}

std::vector<ForcedVoter> AwaitRecovery(const env::Env& env, server::Server& server,
                                       const std::vector<ListedPeer>& listed,
                                       absl::string_view alias) {
  env.logger.Warn("recovery", "found raft/peers.json; recovering unless a leader appears");
  const Instant earliest = env.After(kLeaderWait);
  std::string logged;
  while (env.Sleep(kInterval).ok()) {
    auto members = Decide(env, server, listed, alias);
    if (const absl::string_view why = WhyObsolete(server.Stats()); !why.empty()) {
      DeleteObsolete(env, why);
      break;
    }
    if (env.clock.Now() < earliest) continue;
    if (members.ok()) return *std::move(members);
    if (members.status().message() == logged) continue;
    logged = std::string(members.status().message());
    env.logger.Warn("recovery", absl::StrCat("raft/peers.json: ", logged));
  }
  return {};
}

void DeleteUnusedPeersFiles(const env::Env& env, const server::Server& server) {
  // An operator may write the file just before stopping the server, so it survives one check.
  constexpr Duration kCheckInterval = 10s;
  bool was_unused = false;
  while (env.Sleep(kCheckInterval).ok()) {
    const bool exists = env.disk.Exists(kPath).value_or(false);
    const absl::string_view why = exists ? WhyObsolete(server.Stats()) : "";
    if (was_unused && !why.empty()) DeleteObsolete(env, why);
    was_unused = !why.empty();
  }
}

absl::Status Recover(const env::Env& env, const StorageOptions& options,
                     std::vector<ForcedVoter> members) {
  Storage storage(env.scheduler);
  KONSUL_RETURN_IF_ERROR(storage.Open(env, options));
  KONSUL_ASSIGN_OR_RETURN(
      const ForcedConfiguration forced,
      ForceConfiguration(storage.TakeRecovered(), storage.identity().id, std::move(members)));
  KONSUL_RETURN_IF_ERROR(WriteForced(forced, env.disk, storage.log()));
  env.logger.Warn("recovery",
                  "applied raft/peers.json; servers that it does not list must rejoin with empty "
                  "data directories",
                  {{"voters", forced.after.voters.size()}});
  return DeleteFile(env);
}

}  // namespace konsul::node
