// What a node keeps of its pool for its next start: members and keys. And good-byes, after which
// there is nothing to come back to.
#include <algorithm>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "net/gossip/driver.h"
#include "net/gossip/lines_file.h"

namespace konsul::gossip {
namespace {

// Enough for some of them to be there after a long time, too.
constexpr size_t kServersKept = 16;
constexpr size_t kPeersKept = 64;
// Lines of the peers file: this node's own address, and DriverOptions::joins when it left.
constexpr absl::string_view kSelfLine = "#self ";
constexpr absl::string_view kLeftLine = "#left ";
// Before each peer after a leave. Version 1.0 skips such lines, so it does not rejoin the pool.
constexpr absl::string_view kFormerLine = "#former ";
// Of the file with the name under which this client agent found itself to be a copy.
constexpr char kCopySuffix[] = ".copy";
// Of the file with the node's address at its first start, which counts until `kSelfLine` is saved.
constexpr char kFirstSuffix[] = ".first";
// Of the file with the last `encrypt` key, which stays in use when the setting is removed.
constexpr char kConfiguredSuffix[] = ".configured";
// After a key rotation, Consul has the current keys only here.
constexpr char kConsulKeyring[] = "serf/local.keyring";

// A JSON array of Base64 strings, the primary key first.
absl::StatusOr<std::vector<std::string>> ReadConsulKeyring(env::Disk& disk) {
  KONSUL_ASSIGN_OR_RETURN(const std::vector<std::string> lines, ReadLines(disk, kConsulKeyring));
  return std::vector<std::string>(
      absl::StrSplit(absl::StrJoin(lines, ""), absl::ByAnyChar("[]\", \t\r"), absl::SkipEmpty()));
}

}  // namespace

void Driver::LoadPeers() {
  if (options_.peers_file.empty() || loaded_peers_) return;
  const auto lines = ReadLines(env_.disk, options_.peers_file);
  if (!lines.ok()) env_.logger.Warn("gossip", lines.status().message());
  std::string address;
  bool rejoins = true;
  loaded_peers_.emplace();
  for (const std::string& each : lines.value_or(std::vector<std::string>())) {
    absl::string_view line = each;
    if (absl::ConsumePrefix(&line, kSelfLine)) {
      address = std::string(line);
    } else if (absl::ConsumePrefix(&line, kLeftLine)) {
      rejoins = line == options_.joins;
    } else {
      loaded_peers_->emplace_back(absl::StripPrefix(line, kFormerLine));
    }
  }
  if (!rejoins) loaded_peers_->clear();
  const std::string own = gossip_.self().address.ToString();
  if (!options_.checks_name || address == own) return;
  gossip_.Withhold(/*has_moved=*/!address.empty());
  if (address.empty()) address = LoadFirstAddress();
  const auto previous = env::Endpoint::Parse(address);
  if (address != own && previous.ok()) previous_address_ = *previous;
}

std::string Driver::LoadFirstAddress() {
  const std::string path = options_.peers_file + kFirstSuffix;
  const auto lines = ReadLines(env_.disk, path);
  if (lines.ok() && !lines->empty()) return lines->front();
  std::string own = gossip_.self().address.ToString();
  const absl::Status saved = WriteLines(env_.disk, path, {own});
  if (!saved.ok()) env_.logger.Warn("gossip", saved.message());
  return own;
}

// Otherwise it would take its original's place whenever it starts while that one is down.
absl::Status Driver::RefuseKnownCopy() const {
  if (options_.peers_file.empty() || !gossip_.withholds()) return absl::OkStatus();
  const std::string path = options_.peers_file + kCopySuffix;
  KONSUL_ASSIGN_OR_RETURN(const std::vector<std::string> names, ReadLines(env_.disk, path));
  if (names.empty() || names.front() != gossip_.self().name) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("this data directory is a copy of that of node ", names.front(),
                   ": start with an empty one and another -node, or delete its file ", path,
                   " if the original is gone for good"));
}

void Driver::Rejoin() {
  LoadPeers();
  std::vector<env::Endpoint> peers;
  for (const std::string& line : loaded_peers_.value_or(std::vector<std::string>())) {
    const auto peer = env::Endpoint::Parse(line);
    if (peer.ok()) peers.push_back(*peer);
  }
  for (size_t i = peers.size(); i > 1; --i) std::swap(peers[i - 1], peers[random_.Below(i)]);
  while (!peers.empty() && gossip_.members_up() < 2) {
    for (const env::Endpoint& peer : peers) {
      if (Exchange(peer).ok() || gossip_.members_up() > 1 || env_.scheduler.cancelled()) return;
    }
    if (!env_.Sleep(options_.protocol.reconnect_interval).ok()) return;
  }
}

void Driver::KeepPeers() {
  if (options_.peers_file.empty()) return;
  // The first list is saved soon: a copy of this disk needs it to find its original.
  const auto pause = [&] { return options_.save_interval / (saved_peers_.empty() ? 10 : 1); };
  for (uint64_t saved = 0; env_.Sleep(pause()).ok();) {
    if (gossip_.is_copy() && gossip_.self().role == kClientRole &&
        WriteLines(env_.disk, options_.peers_file + kCopySuffix, {gossip_.self().name}).ok()) {
      return;
    }
    const uint64_t changes = gossip_.changes();
    if (changes == saved || gossip_.withholds()) continue;
    const absl::Status status = SavePeers();
    if (status.ok()) saved = changes;
    if (!status.ok() && !absl::IsCancelled(status)) {
      env_.logger.Warn("gossip", status.message());
    }
  }
}

std::vector<std::string> Driver::PeersToKeep() const {
  // Servers live longest; the others are those that follow in the order of names, so that not all
  // members have the same ones.
  std::vector<std::string> peers;
  std::vector<std::string> before;
  std::vector<std::string> behind;
  ScanMembers(env_.scheduler, gossip_, [&](const Member& member) {
    const Profile& profile = *member.profile;
    const bool awaited = options_.saves_failed_peers && member.state == State::kFailed;
    if ((!IsUp(member.state) && !awaited) || profile.name == gossip_.self().name) return;
    const bool is_kept = profile.role == kServerRole && peers.size() < kServersKept;
    std::vector<std::string>& place = is_kept                              ? peers
                                      : profile.name < gossip_.self().name ? before
                                                                           : behind;
    if (place.size() < kPeersKept) place.push_back(profile.address.ToString());
  });
  peers.insert(peers.end(), behind.begin(), behind.end());
  peers.insert(peers.end(), before.begin(), before.end());
  peers.resize(std::min(peers.size(), kPeersKept));
  return peers;
}

absl::Status Driver::WritePeers(std::vector<std::string> lines) {
  if (options_.checks_name) {
    lines.push_back(absl::StrCat(kSelfLine, gossip_.self().address.ToString()));
  }
  return WriteLines(env_.disk, options_.peers_file, lines);
}

absl::Status Driver::SavePeers() {
  std::vector<std::string> peers = PeersToKeep();
  // Whoever is alone keeps those that it had: it may be the one that was cut off.
  if (peers.empty() || peers == saved_peers_) return absl::OkStatus();
  KONSUL_RETURN_IF_ERROR(files_.Lock());
  const fiber::MutexLock lock(files_);
  if (leaving_) return absl::OkStatus();
  KONSUL_RETURN_IF_ERROR(WritePeers(peers));
  saved_peers_ = std::move(peers);
  return absl::OkStatus();
}

absl::Status Driver::Leave() {
  leaving_ = true;
  gossip_.Leave(Now());
  WakeIfNeeded();
  while (!gossip_.has_left(Now())) {
    KONSUL_RETURN_IF_ERROR(env_.Sleep(options_.protocol.gossip_interval / 2));
  }
  if (options_.peers_file.empty()) return absl::OkStatus();
  // It has not been a member since its start, so the file is still right.
  if (gossip_.withholds() && !options_.joins.empty()) return absl::OkStatus();
  KONSUL_RETURN_IF_ERROR(files_.Lock());
  const fiber::MutexLock lock(files_);
  if (!options_.joins.empty()) {
    std::vector<std::string> lines = PeersToKeep();
    if (lines.empty()) lines = saved_peers_.empty() ? loaded_peers_.value_or(lines) : saved_peers_;
    for (std::string& line : lines) line = absl::StrCat(kFormerLine, line);
    lines.push_back(absl::StrCat(kLeftLine, options_.joins));
    return WritePeers(std::move(lines));
  }
  const absl::Status status = env_.disk.Remove(options_.peers_file);
  return absl::IsNotFound(status) ? absl::OkStatus() : status;
}

// ---- Keys.

absl::Status Driver::LoadKeys() {
  if (options_.keys_file.empty()) return absl::OkStatus();
  const std::string configured = options_.keys_file + kConfiguredSuffix;
  std::string file = options_.keys_file;
  KONSUL_ASSIGN_OR_RETURN(std::vector<std::string> lines, ReadLines(env_.disk, file));
  if (lines.empty()) {
    file = kConsulKeyring;
    KONSUL_ASSIGN_OR_RETURN(lines, ReadConsulKeyring(env_.disk));
  }
  if (lines.empty()) {
    file = configured;
    KONSUL_ASSIGN_OR_RETURN(lines, ReadLines(env_.disk, file));
    if (!options_.key.empty()) {
      const std::vector<std::string> now = {absl::Base64Escape(options_.key)};
      const absl::Status saved = lines == now ? absl::OkStatus() : WriteLines(env_.disk, file, now);
      if (!saved.ok()) env_.logger.Warn("gossip", saved.message());
      return absl::OkStatus();
    }
  }
  if (lines.empty()) return absl::OkStatus();
  const std::string path = absl::StrCat(env_.disk.root(), "/", file);
  std::vector<std::string> keys;
  for (const std::string& line : lines) {
    absl::StatusOr<std::string> key = ParseKey(line);
    if (!key.ok()) return Annotate(key.status(), path);
    keys.push_back(*std::move(key));
  }
  if (!options_.key.empty() && std::find(keys.begin(), keys.end(), options_.key) == keys.end()) {
    env_.logger.Warn("gossip", absl::StrCat("the gossip keys are those of ", path,
                                            "; the one that was given is not among them"));
  } else if (file != options_.keys_file) {
    env_.logger.Info("gossip", absl::StrCat("using the gossip keys of ", path,
                                            "; delete that file to use only `encrypt`"));
  }
  keyring_.Replace(std::move(keys));
  return absl::OkStatus();
}

absl::Status Driver::SaveKeys() {
  if (options_.keys_file.empty() || mutation::On(Mutation::kGossipKeysNotSaved))
    return absl::OkStatus();
  KONSUL_RETURN_IF_ERROR(files_.Lock());
  const fiber::MutexLock lock(files_);
  std::vector<std::string> lines;
  for (const std::string& key : keyring_.keys()) lines.push_back(absl::Base64Escape(key));
  return WriteLines(env_.disk, options_.keys_file, lines);
}

absl::Status Driver::ReplaceKeys(std::vector<std::string> keys) {
  keyring_.Replace(std::move(keys));
  return SaveKeys();
}

KeyReply Driver::ChangeOwnKeys(const KeyRequest& request) {
  if (keys_locked) return {{}, "a rotation is under way: see `konsulctl credentials list`"};
  absl::Status status = keyring_.Change(request);
  if (status.ok() && request.kind != KeyRequest::Kind::kList) status = SaveKeys();
  return {keyring_.keys(), std::string(status.message())};
}

std::vector<KeyAnswer> Driver::AskAll(const KeyRequest& request) {
  constexpr int kAtOnce = 16;
  std::vector<KeyAnswer> answers;
  std::vector<env::Endpoint> addresses;
  ScanMembers(env_.scheduler, gossip_, [&](const Member& member) {
    if (!IsUp(member.state)) return;
    answers.push_back({member.profile->name, absl::OkStatus(), {}});
    addresses.push_back(member.profile->address);
  });
  size_t next = 0;
  const auto ask = [&] {
    while (next < answers.size()) {
      const env::Endpoint& address = addresses[next];
      KeyAnswer& answer = answers[next++];
      absl::StatusOr<KeyReply> reply = answer.member == gossip_.self().name
                                           ? ChangeOwnKeys(request)
                                           : AskForKeys(address, request);
      if (!reply.ok()) {
        answer.status = reply.status();
      } else {
        answer.keys = std::move(reply->keys);
        if (!reply->error.empty()) answer.status = absl::FailedPreconditionError(reply->error);
      }
    }
  };
  fiber::Group fibers(env_.scheduler);
  for (int i = 0; i < kAtOnce; ++i) fibers.Spawn("gossip-keys", ask);
  fibers.Join();
  return answers;
}

std::vector<KeyAnswer> Driver::ChangeKeys(const KeyRequest& request) {
  std::vector<KeyAnswer> answers = AskAll({});
  bool is_allowed = true;
  for (KeyAnswer& answer : answers) {
    const std::vector<std::string>& keys = answer.keys;
    if (!answer.status.ok()) {
      // It says why.
    } else if (request.kind == KeyRequest::Kind::kUse &&
               std::find(keys.begin(), keys.end(), request.key) == keys.end()) {
      answer.status = absl::FailedPreconditionError("it does not have this key: install it first");
    } else if (request.kind == KeyRequest::Kind::kRemove && !keys.empty() &&
               keys.front() == request.key) {
      answer.status = absl::FailedPreconditionError("it uses this key: use another one first");
    }
    is_allowed = is_allowed && answer.status.ok();
  }
  if (!is_allowed || request.kind == KeyRequest::Kind::kList) return answers;
  return AskAll(request);
}

}  // namespace konsul::gossip
