#include "core/gossip/gossip.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/gossip/core.h"

namespace konsul::gossip {

Gossip::Core::Core(const Options& given, Profile profile, env::Random stream, Instant time)
    : options(given),
      random(stream),
      position(stream.Fork("position")),
      now(time),
      self(std::make_shared<const Profile>(std::move(profile))),
      holder(HolderOf(self->id)),
      // Others would not believe a clock that is beyond all, and there have to be some to refute
      // with.
      incarnation(std::min(self->since_ms, kIncarnationMax / 2)),
      next_seq(static_cast<uint32_t>(random.Next())),
      new_until(time + kNewFor) {
  probe_due = now + Spread(options.probe_interval);
  exchange_due = now + Spread(options.exchange_interval);
  reconnect_due = now + Spread(options.reconnect_interval);
  own = Insert(self->name, self);
  SetState(*own, State::kAlive, Event::Kind::kJoined);
  Announce(0);
}

void Gossip::Core::Receive(const env::Endpoint& from, const Packet& packet) {
  bool doubts = false;
  for (const News& news : packet.news) {
    Learn(news);
    doubts = doubts || (IsOwnName(news.name) && news.state != State::kAlive);
  }
  if (const auto* ping = std::get_if<Ping>(&packet.body)) HandlePing(from, *ping, doubts);
  if (const auto* asked = std::get_if<PingRequest>(&packet.body)) HandlePingRequest(from, *asked);
  if (const auto* ack = std::get_if<Ack>(&packet.body)) HandleAck(*ack);
  if (const auto* nack = std::get_if<Nack>(&packet.body)) HandleNack(*nack);
}

void Gossip::Core::Tick() {
  for (size_t done = 0;
       done < options.members_per_turn && !dues.empty() && dues.begin()->first.first <= now;
       ++done) {
    Entry& entry = *dues.begin()->second;
    if (entry.member.state == State::kSuspect) {
      SuspicionIsDue(entry);
    } else {
      Forget(entry);
    }
  }
  if (own == nullptr && !leaving && Find(self->name) == nullptr) ReclaimName();
  if (conflict && now >= conflict->ends) {
    // Old news of a node that is gone.
    Announce(std::exchange(conflict, std::nullopt)->incarnation);
  }
  TickRelays();
  if (probe && now >= probe->ends) ProbeFailed();
  if (probe && now >= probe->indirect_due) AskOthers();
  if (now >= probe_due) StartProbe();
  if (now >= exchange_due) StartExchange();
  if (now >= reconnect_due) Reconnect();
  if (!broadcasts.empty() && now >= gossip_due) SendGossip();
}

void Gossip::Core::Advance(Instant time) {
  if (time <= now) return;
  // When this process should have run at the latest.
  const Instant due = std::max(now, NextDeadline());
  now = time;
  if (options.stall_aware && due < now && now - due >= options.probe_timeout / 2) {
    NoteStall(now - due);
  }
}

// This process did not run for a while. What it waits for has had less time than it seems.
void Gossip::Core::NoteStall(Duration missed) {
  ++counters.stalls;
  ChangeHealth(+1);
  for (Entry* entry : order) {
    if (!entry->suspicion) continue;
    Suspicion& suspicion = *entry->suspicion;
    suspicion.began = suspicion.began + missed;
    suspicion.ends = suspicion.ends + missed;
    suspicion.asks = suspicion.asks + missed;
    SetDue(*entry, entry->due + missed);
  }
  if (conflict) conflict->ends = conflict->ends + missed;
  if (!probe) return;
  probe->indirect_due = probe->indirect_due + missed;
  probe->ends = probe->ends + missed;
  probe_due = std::max(probe_due, probe->ends);
}

void Gossip::Core::SendGossip() {
  gossip_due = now + options.gossip_interval;
  const std::vector<Entry*> targets = PickRandom(options.gossip_fanout, [&](const Entry& entry) {
    const Member& member = entry.member;
    return IsUp(member.state) ||
           (member.state == State::kFailed && now - member.since < options.gossip_to_failed);
  });
  // Whoever comes later gets it all in an exchange.
  if (targets.empty()) broadcasts = {};
  for (const Entry* target : targets) {
    if (!broadcasts.empty()) Send(target->member.profile->address, {});
  }
}

Instant Gossip::Core::NextDeadline() const {
  Instant next = std::min({probe_due, exchange_due, reconnect_due});
  if (probe) next = std::min({next, probe->indirect_due, probe->ends});
  if (!broadcasts.empty()) next = std::min(next, gossip_due);
  if (!dues.empty()) next = std::min(next, dues.begin()->first.first);
  if (conflict) next = std::min(next, conflict->ends);
  for (const auto& [seq, relay] : relays) next = std::min({next, relay.nack_due, relay.ends});
  return next;
}

void Gossip::Core::Send(const env::Endpoint& to, decltype(Packet::body) body, const News* first) {
  Packet packet{std::move(body), {}};
  if (first != nullptr) packet.news.push_back(*first);
  const size_t used = WireBytesMax(packet);
  if (used < options.packet_bytes) {
    broadcasts.Take(options.packet_bytes - used, RetransmitLimit(), packet.news);
  }
  ++counters.packets;
  counters.bytes += WireBytesMax(packet);
  out.packets.push_back({to, std::move(packet)});
}

void Gossip::Core::Emit(Event::Kind kind, Member& member, const std::string& from) {
  member.change = ++changes;
  out.events.push_back({kind, member, from});
  const std::string name = absl::AsciiStrToLower(member.profile->name);
  servers.erase(name);
  if (kind != Event::Kind::kReaped && member.profile->role == kServerRole) servers[name] = &member;
}

void Gossip::Core::ForEach(absl::FunctionRef<void(const Entry&)> visit, const Pause& pause) const {
  size_t done = 0;
  for (auto next = entries.begin(); next != entries.end();) {
    visit(next++->second);
    if (!pause || ++done % options.members_per_turn != 0 || next == entries.end()) continue;
    const std::string name = next->first;
    pause();
    next = entries.lower_bound(name);
  }
}

std::vector<Entry*> Gossip::Core::PickRandom(size_t count,
                                             absl::FunctionRef<bool(const Entry&)> may) {
  std::vector<Entry*> picked;
  const auto consider = [&](Entry* entry) {
    if (picked.size() < count && entry != own && may(*entry) &&
        std::find(picked.begin(), picked.end(), entry) == picked.end()) {
      picked.push_back(entry);
    }
  };
  if (order.empty()) return picked;
  for (size_t tries = 4 * count; tries > 0 && picked.size() < count; --tries) {
    consider(order[random.Below(order.size())]);
  }
  // Few qualify: those that follow a random place.
  const size_t start = random.Below(order.size());
  for (size_t i = 0; i < order.size() && picked.size() < count; ++i) {
    consider(order[(start + i) % order.size()]);
  }
  return picked;
}

uint32_t Gossip::Core::RetransmitLimit() const {
  // Below ten members it would be once only: one change in a hundred missed one of them, which then
  // learned of it with the next exchange, half a minute later.
  constexpr size_t kSmall = 10;
  const auto members = static_cast<double>(std::max(up, kSmall));
  return options.retransmit * static_cast<uint32_t>(std::ceil(std::log10(members + 1)));
}

absl::string_view EventName(Event::Kind kind) {
  constexpr absl::string_view kNames[] = {"joined",  "updated",    "suspected",
                                          "refuted", "failed",     "left",
                                          "reaped",  "name taken", "name regained"};
  return kNames[static_cast<size_t>(kind)];
}

// ---- The public class.

Gossip::Gossip(const Options& options, Profile self, env::Random random, Instant now)
    : core_(std::make_unique<Core>(options, std::move(self), random, now)) {}
Gossip::~Gossip() = default;

void Gossip::Receive(Instant now, const env::Endpoint& from, Packet packet) {
  core_->Advance(now);
  core_->Receive(from, packet);
}
void Gossip::Tick(Instant now) {
  core_->Advance(now);
  core_->Tick();
}

std::vector<uint64_t> Gossip::Marks(const Pause& pause) const { return core_->Marks(pause); }
std::vector<News> Gossip::StateBeyond(Instant now, const std::vector<uint64_t>& marks,
                                      const Pause& pause) const {
  return core_->StateBeyond(now, marks, pause);
}
void Gossip::Merge(Instant now, std::vector<News> state, const Pause& pause) {
  core_->Advance(now);
  core_->Merge(state, pause);
}

void Gossip::Withhold(bool has_moved) {
  core_->withholds = true;
  core_->has_moved = has_moved;
  core_->broadcasts = {};
}
void Gossip::WithholdAsCopy() {
  Withhold(/*has_moved=*/true);
  core_->is_copy = true;
}
bool Gossip::withholds() const { return core_->withholds; }
bool Gossip::is_copy() const { return core_->is_copy; }
bool Gossip::Claim(Instant now) {
  core_->Advance(now);
  core_->AskOthersForRival();
  core_->EndWithholding();
  return !core_->conflict.has_value();
}
void Gossip::NoteOtherKey(Instant now, uint32_t seq) {
  core_->Advance(now);
  core_->RivalHasOtherKey(seq);
}

absl::Status Gossip::Update(Instant now, Profile profile) {
  const Profile& self = *core_->self;
  if (profile.name != self.name || profile.id != self.id) {
    return absl::InvalidArgumentError(
        absl::StrCat("member \"", self.name, "\" cannot get another name or id while it runs"));
  }
  const absl::Status status = CheckProfile(profile);
  if (!status.ok()) return status;
  core_->Advance(now);
  profile.since_ms = self.since_ms;
  core_->self = std::make_shared<const Profile>(std::move(profile));
  if (!core_->is_member()) return absl::OkStatus();
  core_->Announce(core_->incarnation);
  core_->Emit(Event::Kind::kUpdated, core_->own->member);
  return absl::OkStatus();
}

void Gossip::Leave(Instant now) {
  core_->Advance(now);
  core_->Leave();
}
bool Gossip::has_left(Instant now) const {
  return core_->leaving && (now >= core_->leave_ends || core_->others_up() == 0 ||
                            !core_->broadcasts.Has(core_->self->name));
}

absl::Status Gossip::ForceLeave(Instant now, absl::string_view name, bool prune) {
  core_->Advance(now);
  const Entry* entry = core_->Find(name);
  if (entry == nullptr) {
    return absl::NotFoundError(absl::StrCat("there is no member \"", name, "\""));
  }
  // It would object, but whoever hears of it first would have removed it by then.
  if (IsUp(entry->member.state)) return absl::OkStatus();
  News news = NewsOf(entry->member, State::kLeft, core_->self->name);
  if (prune) news.age = core_->PrunedAge();
  core_->Learn(news);
  return absl::OkStatus();
}

void Gossip::Forget(Instant now, const std::function<bool(const Profile&)>& is_stranger) {
  core_->Advance(now);
  std::vector<Entry*> strangers;
  for (Entry* entry : core_->order) {
    if (entry != core_->own && is_stranger(*entry->member.profile)) strangers.push_back(entry);
  }
  if (strangers.empty()) return;
  for (Entry* entry : strangers) core_->Forget(*entry);
  core_->broadcasts = {};  // may tell of them
}

bool Gossip::HasReady() const {
  const Ready& out = core_->out;
  return !out.packets.empty() || !out.exchanges.empty() || !out.events.empty() || out.stream_ping;
}
Ready Gossip::TakeReady() { return std::exchange(core_->out, {}); }
Instant Gossip::NextDeadline() const { return core_->NextDeadline(); }

const Profile& Gossip::self() const { return *core_->self; }
std::optional<Member> Gossip::name_taken_by() const {
  if (core_->own != nullptr) return std::nullopt;
  return Find(core_->self->name);
}
bool Gossip::name_is_disputed() const {
  const bool may_be_copy = core_->withholds && core_->has_moved && self().role == kClientRole;
  return core_->own == nullptr || core_->conflict.has_value() || may_be_copy;
}
std::optional<Member> Gossip::Find(absl::string_view name) const {
  const Entry* entry = core_->Find(name);
  if (entry == nullptr) return std::nullopt;
  return entry->member;
}
void Gossip::ForEachMember(const std::function<void(const Member&)>& visit, bool with_pruned,
                           const Pause& pause) const {
  const auto show = [&](const Entry& entry) {
    if (with_pruned || !core_->IsPruned(entry.member)) visit(entry.member);
  };
  core_->ForEach(show, pause);
}
void Gossip::ForEachServer(const std::function<void(const Member&)>& visit) const {
  for (const auto& [name, member] : core_->servers) {
    if (!core_->IsPruned(*member)) visit(*member);
  }
}
std::optional<Coordinate> Gossip::CoordinateOf(absl::string_view name) const {
  const Entry* entry = core_->Find(name);
  if (entry == nullptr) return std::nullopt;
  return entry == core_->own ? core_->position.coordinate() : entry->coordinate;
}
uint64_t Gossip::changes() const { return core_->changes; }
size_t Gossip::members_up() const { return core_->up; }
size_t Gossip::members_known() const { return core_->entries.size(); }
size_t Gossip::members_failed() const { return core_->failed; }
size_t Gossip::members_left() const {
  // Pruned members are forgotten soon, so only the first deadlines can be theirs.
  const Instant soon = core_->now + (core_->options.reap_left - core_->PrunedAge());
  size_t left = members_known() - core_->up - core_->failed;
  if (core_->own != nullptr && core_->IsPruned(core_->own->member)) --left;  // it has no deadline
  for (const auto& [due, entry] : core_->dues) {
    if (due.first > soon) break;
    if (core_->IsPruned(entry->member)) --left;
  }
  return left;
}
uint32_t Gossip::health() const { return core_->health; }
const Counters& Gossip::counters() const { return core_->counters; }

}  // namespace konsul::gossip
