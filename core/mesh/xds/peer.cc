#include "core/mesh/xds/peer.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/mutation.h"
#include "core/base/time.h"
#include "core/mesh/xds/messages.h"
#include "core/mesh/xds/resources.h"
#include "core/mesh/xds/types.h"

namespace konsul::xds {
namespace {

constexpr size_t kNameOverhead = 200;  // of a name in a set or a map

// Envoy may quote the whole resource, keys included, and gives the reason after it.
std::string Abridge(absl::string_view error) {
  constexpr absl::string_view kKey = "PRIVATE KEY", kGap = " [...] ";
  constexpr size_t kHeadMax = Peer::kErrorBytesMax / 4;
  if (error.empty()) return "rejected without a message";
  const size_t first = error.find(kKey), last = error.rfind(kKey);
  if (first == absl::string_view::npos && error.size() <= Peer::kErrorBytesMax) {
    return std::string(error);
  }
  absl::string_view tail = error;
  if (first != absl::string_view::npos) {
    // Nothing is safe to show after a key whose end the client has cut off.
    const size_t end = error.rfind("-----END");
    tail =
        end != absl::string_view::npos && error.find(kKey, end) == last ? error.substr(last) : "";
  }
  const size_t tail_max = Peer::kErrorBytesMax - kHeadMax - kGap.size();
  tail.remove_prefix(tail.size() - std::min(tail.size(), tail_max));
  return absl::StrCat(error.substr(0, std::min(first, kHeadMax)), kGap, tail);
}

}  // namespace

bool Peer::Round::Before(Instant deadline) {
  if (now < deadline) next = std::min(next, deadline);
  return now < deadline;
}

absl::Status Peer::Handle(const Request& request, Instant now) {
  if (!request.type) return absl::OkStatus();
  Subscription& subscription = subscriptions_[*request.type];
  if (!subscription.requested) subscription.requested_at = now;
  Answer(*request.type, request);
  Subscribe(*request.type, request);
  if (NameBytes() > kSubscribedBytesMax) {
    return absl::ResourceExhaustedError(absl::StrCat(
        "the resource names of a stream may take at most ", kSubscribedBytesMax, " bytes"));
  }
  if (subscription.names.size() <= kNamesMax) return absl::OkStatus();
  return absl::ResourceExhaustedError(absl::StrCat("a stream may subscribe to at most ", kNamesMax,
                                                   " ", kTypeNames[*request.type], " resources"));
}

void Peer::Answer(Type type, const Request& request) {
  using State = Entry::State;
  Subscription& subscription = subscriptions_[type];
  KONSUL_CHECK(subscription.answered_nonce <= subscription.sent_nonce &&
               subscription.sent_nonce <= nonce_);
  const uint64_t nonce = request.nonce;
  if (nonce <= subscription.answered_nonce || nonce > subscription.sent_nonce) return;
  subscription.answered_nonce = nonce;
  const auto is_answered = [&](const auto& each) {
    return each.second.state == State::kPending && each.second.nonce == nonce;
  };
  const auto count = std::ranges::count_if(subscription.entries, is_answered);
  // Omitting a resource from a complete response deletes it. That is safe only if the client has
  // accepted a response without it; gRPC, which names its resources, applies the valid ones anyway.
  const bool isolates =
      !IsComplete(type) || (subscription.wildcard && subscription.accepted_version != 0);
  const std::string error = request.error ? Abridge(*request.error) : "";
  if (!request.error && !subscription.awaits_ack()) {
    subscription.accepted_version = subscription.sent_version;
  }
  for (auto it = subscription.entries.begin(); it != subscription.entries.end();) {
    Entry& entry = it->second;
    if (is_answered(*it) && request.error) {
      entry.state = isolates && count > 1 ? State::kSuspect : State::kRejected;
      entry.withheld = isolates;
      entry.alone = count == 1;
      if (entry.state == State::kRejected) entry.error = error;
      entry.warm = true;
    } else if (entry.state == State::kPending && entry.nonce <= nonce) {
      // Envoy may answer only the last of several responses.
      entry.state = State::kAccepted;
      entry.accepted = entry.sent;
      entry.certain = true;
      entry.error.clear();
      entry.warm = entry.version != kUnknown;
    }
    const bool removed = entry.state == State::kAccepted && entry.version == kRemoved;
    it = removed ? subscription.entries.erase(it) : std::next(it);
  }
}

void Peer::Subscribe(Type type, const Request& request) {
  Subscription& subscription = subscriptions_[type];
  const bool first = !subscription.requested;
  const bool delta = protocol_ == Protocol::kDelta;
  subscription.requested = true;
  subscription.named = subscription.named || !request.subscribe.empty();
  if (!delta) subscription.names.clear();
  if (!delta || first) subscription.wildcard = !subscription.named;
  const auto resend = [&](absl::string_view name) {
    const auto it = subscription.entries.find(name);
    if (delta && it != subscription.entries.end()) it->second.version = kUnknown;
  };
  for (const absl::string_view name : request.unsubscribe) {
    if (name == "*") subscription.wildcard = false;
    // The client cannot know whether its wildcard still covers the resource.
    if (subscription.names.erase(std::string(name)) > 0) resend(name);
  }
  for (const absl::string_view name : request.subscribe) {
    if (name == "*") {
      subscription.wildcard = true;
    } else {
      subscription.names.emplace(name);
      resend(name);  // the client may have dropped its copy
    }
  }
  // An Envoy that reconnects while a cluster warms requests no clusters until it has been sent the
  // endpoints again.
  const bool warms = type == Type::kEndpoint && !subscriptions_[Type::kCluster].requested;
  for (const auto& [name, version] : request.initial_versions) {
    if (!first) break;
    subscription.initial_bytes += name.size() + kNameOverhead;
    subscription.entries[std::string(name)] = {
        .warm = true, .version = warms ? kUnknown : std::max(version, kUnknown)};
  }
  if (delta && request.subscribe.empty() && request.unsubscribe.empty() && !first) return;
  subscription.name_bytes = 0;
  for (const std::string& name : subscription.names) {
    subscription.name_bytes += name.size() + kNameOverhead;
  }
  if (subscription.wildcard) return;
  std::erase_if(subscription.entries,
                [&](const auto& each) { return !subscription.Covers(each.first); });
}

Instant Peer::Push(const Resources& resources, Instant now,
                   absl::FunctionRef<void(const Response&)> send) {
  Round round{resources, now};
  for (const Type type : kTypes) {
    Subscription& subscription = subscriptions_[type];
    if (!subscription.requested) continue;
    const std::vector<Change> changes = Changes(type, round);
    // A client waits for the first response to a wildcard, even if there is nothing to send.
    const bool first = subscription.sent_nonce == 0 && subscription.wildcard;
    if (changes.empty() && !first) {
      subscription.due_since = Instant::Never();
      continue;
    }
    subscription.due_since = std::min(subscription.due_since, now);
    if (mutation::On(Mutation::kEndpointUpdateLost) && type == Type::kEndpoint &&
        subscription.awaits_ack()) {
      for (const Change& change : changes) {
        if (change.resource) subscription.entries[change.name].version = change.resource->version;
      }
    }
    if (!MustWait(type, round)) send(Stage(type, changes, now));
  }
  return round.next;
}

std::vector<Peer::Change> Peer::Changes(Type type, Round& round) {
  using State = Entry::State;
  Subscription& subscription = subscriptions_[type];
  const ResourceMap& wanted = round.resources[type];
  std::vector<Change> changes;
  for (const auto& [name, resource] : wanted) {
    const auto it = subscription.entries.find(name);
    if (it == subscription.entries.end()) {
      if (subscription.Covers(name)) changes.push_back({name, resource});
      continue;
    }
    Entry& entry = it->second;
    entry.gone = Instant::Never();
    if (entry.version != resource->version) {
      changes.push_back({name, resource});
    } else if (entry.nonce == 0) {  // the client has it from an earlier stream
      entry.accepted = resource;
      entry.certain = true;
    }
  }
  const std::string* suspect = nullptr;
  subscription.settled = true;
  for (auto it = subscription.entries.begin(); it != subscription.entries.end();) {
    auto& [name, entry] = *it++;
    if (entry.state != State::kAccepted) subscription.settled = false;
    if (entry.version == kRemoved || wanted.contains(name)) {
      // The listener that enforces intentions goes first.
      const bool precedes = suspect == nullptr || absl::StartsWith(name, "public_listener");
      if (entry.state == State::kSuspect && precedes) suspect = &name;
    } else if (protocol_ == Protocol::kStateOfTheWorld && !IsComplete(type)) {
      subscription.entries.erase(std::prev(it));  // the protocol has no way to remove it
    } else {
      entry.gone = std::min(entry.gone, round.now);
      if (MayRemove(type, entry, round)) changes.push_back({name, nullptr});
    }
  }
  if (changes.empty() && suspect != nullptr) {
    const auto it = wanted.find(*suspect);
    changes.push_back({*suspect, it == wanted.end() ? nullptr : it->second});
  }
  if (!changes.empty()) subscription.settled = false;
  return changes;
}

bool Peer::MayRemove(Type type, const Entry& entry, Round& round) const {
  if (type == Type::kListener) return true;
  if (round.Before(entry.gone + kLingerMin)) return false;
  const auto is_settled = [&](Type user) {
    return user == type || !subscriptions_[user].requested || subscriptions_[user].settled;
  };
  if (is_settled(Type::kListener) && is_settled(Type::kRoute)) return true;
  // `settled` is from the previous round.
  return !round.Before(std::min(entry.gone + kLingerMax, round.now + kLingerMin));
}

bool Peer::MustWait(Type type, Round& round) const {
  const Subscription& subscription = subscriptions_[type];
  if (subscription.awaits_ack() && round.Before(subscription.sent_at + kAckWait)) return true;
  if (IsComplete(type) && subscription.sent_nonce == 0) {
    for (const std::string& name : subscription.names) {
      if (round.resources[type].contains(name)) continue;
      if (round.Before(subscription.requested_at + kMissingWait)) return true;
    }
  }
  const Subscription& clusters = subscriptions_[Type::kCluster];
  if ((type != Type::kListener && type != Type::kRoute) || !clusters.wildcard) return false;
  // Make before break: traffic goes to a new cluster once it has its endpoints.
  const auto& endpoints = subscriptions_[Type::kEndpoint].entries;
  const auto is_cold = [&](const auto& each) {
    const auto it = endpoints.find(each.first);
    return it == endpoints.end() || !it->second.warm;
  };
  const bool clusters_due = clusters.due_since != Instant::Never();
  const Instant since = clusters_due ? clusters.due_since : clusters.sent_at;
  return (clusters_due || clusters.awaits_ack() ||
          std::ranges::any_of(round.resources[Type::kEndpoint], is_cold)) &&
         round.Before(std::min(since, subscription.due_since) + kAckWait);
}

Response Peer::Stage(Type type, const std::vector<Change>& changes, Instant now) {
  using State = Entry::State;
  Subscription& subscription = subscriptions_[type];
  auto& dependents =
      subscriptions_[type == Type::kCluster ? Type::kEndpoint : Type::kRoute].entries;
  const bool complete = IsComplete(type);
  Response response{.type = type, .nonce = ++nonce_};
  for (const auto& [name, resource] : changes) {
    Entry& entry = subscription.entries[name];
    const bool is_undecided = entry.state == State::kPending || entry.state == State::kSuspect;
    if (is_undecided && entry.sent != resource) entry.certain = false;
    entry.sent = resource;
    entry.state = State::kPending;
    entry.withheld = false;
    entry.version = resource == nullptr ? kRemoved : resource->version;
    entry.nonce = response.nonce;
    if (!complete && resource == nullptr) {
      response.removed.push_back(name);
    } else if (!complete) {
      response.resources.push_back({name, resource->version, resource->bytes});
    }
    if (resource == nullptr || (type != Type::kCluster && type != Type::kListener)) continue;
    for (const std::string& dependent : resource->dependents) {
      const auto it = dependents.find(dependent);
      if (it == dependents.end() || it->second.version == kRemoved) continue;
      it->second.version = kUnknown;
      it->second.warm = false;
    }
  }
  response.version = Mix64(static_cast<uint64_t>(type) + 1);
  for (auto& [name, entry] : subscription.entries) {
    uint64_t version = entry.version;
    if (complete) {
      if (!entry.withheld && entry.state != State::kAccepted) {
        entry.state = State::kPending;
        entry.nonce = response.nonce;
      }
      const Resource* const resource = (entry.withheld ? entry.accepted : entry.sent).get();
      version = resource == nullptr ? kRemoved : resource->version;
      if (resource != nullptr) response.resources.push_back({name, version, resource->bytes});
    }
    if (version != kRemoved) response.version = Mix64(response.version + version);
  }
  KONSUL_CHECK(subscription.requested && response.nonce > subscription.sent_nonce);
  subscription.sent_nonce = response.nonce;
  subscription.sent_version = response.version;
  subscription.sent_at = now;
  subscription.due_since = Instant::Never();
  return response;
}

std::vector<Peer::Rejected> Peer::RejectedOf(Type type) const {
  std::vector<Rejected> rejected;
  for (const auto& [name, entry] : subscriptions_[type].entries) {
    if (entry.state != Entry::State::kRejected || !entry.alone || entry.sent == nullptr) continue;
    rejected.push_back({name, entry.error, entry.sent->version, entry.nonce,
                        entry.certain ? entry.accepted.get() : nullptr});
  }
  return rejected;
}

bool Peer::HasAccepted(Type type, absl::string_view name, uint64_t version) const {
  const auto& entries = subscriptions_[type].entries;
  const auto found = entries.find(name);
  return found != entries.end() && found->second.state == Entry::State::kAccepted &&
         found->second.accepted != nullptr && found->second.accepted->version == version;
}

size_t Peer::NameBytes() const {
  size_t bytes = 0;
  for (const Subscription& each : subscriptions_.items)
    bytes += each.name_bytes + each.initial_bytes;
  return bytes;
}

Peer::Status Peer::StatusOf(Type type) const {
  const Subscription& subscription = subscriptions_[type];
  Status status{.requested = subscription.requested,
                .pending = subscription.awaits_ack() || subscription.due_since != Instant::Never(),
                .sent = subscription.sent_version,
                .accepted = subscription.accepted_version};
  for (const auto& [name, entry] : subscription.entries) {
    if (entry.state == Entry::State::kAccepted) ++status.resources;
    if (status.error.empty()) status.error = entry.error;
  }
  return status;
}

}  // namespace konsul::xds
