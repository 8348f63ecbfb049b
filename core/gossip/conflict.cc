// Two nodes that claim one name. Third parties keep whom they know, as long as it is up, and tell
// both of each other; the two ask whether the other one is really there, and the one that began
// later gives way. So neither old news of a dead node nor a copy of a machine takes a name away.
#include <algorithm>
#include <tuple>
#include <utility>

#include "core/base/mutation.h"
#include "core/gossip/core.h"

namespace konsul::gossip {
namespace {

auto SeniorityOf(const Profile& profile) {
  return std::tie(profile.since_ms, profile.id, profile.address);
}

}  // namespace

void Gossip::Core::TellBoth(Entry& entry, const News& claim) {
  ++counters.name_conflicts;
  if (now < entry.told + kTellPause) return;
  Send(entry.member.profile->address, {}, &claim);
  TellClaimant(entry, claim.profile->address);
}

void Gossip::Core::TellClaimant(Entry& entry, const env::Endpoint& claimant) {
  if (now < entry.told + kTellPause) return;
  entry.told = now;
  const State state = IsUp(entry.member.state) ? State::kAlive : entry.member.state;
  const News known = NewsOf(entry.member, state, state == State::kAlive ? "" : self->name);
  Send(claimant, {}, &known);
}

void Gossip::Core::AskRival(const News& rival) {
  ++counters.name_conflicts;
  if (conflict || now < next_conflict) return;
  next_conflict = now + kTellPause;
  conflict =
      NameConflict{rival.profile, rival.incarnation, next_seq++, now + options.probe_timeout * 2};
  const Ping ping{conflict->seq, rival.name};
  Send(rival.profile->address, ping);
  // One lost datagram must not let a copy take the name.
  if (withholds) out.stream_ping = {rival.profile->address, ping, conflict->ends};
}

// A firewall or partition may separate a copy from its original, but not from the other members.
void Gossip::Core::AskOthersForRival() {
  if (!withholds || !conflict || conflict->others_asked) return;
  const std::vector<Entry*> helpers = PickRandom(options.indirect_probes, [](const Entry& entry) {
    return entry.member.state == State::kAlive;
  });
  conflict->others_asked = !helpers.empty();
  for (const Entry* helper : helpers) {
    Send(helper->member.profile->address,
         PingRequest{conflict->seq, conflict->rival->name, conflict->rival->address});
  }
}

void Gossip::Core::RivalHasOtherKey(uint32_t seq) {
  if (!withholds || !conflict || conflict->seq != seq) return;
  GiveUpName(*std::exchange(conflict, std::nullopt));
  // The process may belong to another cluster, so the name is free once the pool says so.
  is_copy = false;
}

void Gossip::Core::RivalAnswered() {
  const NameConflict settled = *std::exchange(conflict, std::nullopt);
  const bool is_senior = !withholds && SeniorityOf(*self) < SeniorityOf(*settled.rival);
  if (is_senior || mutation::On(Mutation::kNameForBoth)) {
    Announce(settled.incarnation);
  } else {
    GiveUpName(settled);
  }
}

void Gossip::Core::GiveUpName(const NameConflict& lost) {
  // Where this node was known under the name, it makes room for the other. Said by a copy, that
  // would deregister the original and end its sessions.
  const bool same_id = lost.rival->id == self->id;
  if (!same_id) Broadcast(NewsOf(own->member, State::kLeft, self->name));
  is_copy = same_id && withholds && has_moved;
  probe.reset();
  // From now on nobody tells this node of refutations.
  for (Entry* entry : order) {
    if (entry->suspicion) SetState(*entry, State::kAlive, Event::Kind::kRefuted);
  }
  // The rival goes on above what this node has said of itself, which is therefore old news.
  const uint64_t above_own = withholds ? 0 : incarnation + 1;
  own->member = {lost.rival, State::kAlive, std::max(lost.incarnation, above_own), now};
  Emit(Event::Kind::kNameTaken, own->member);
  own = nullptr;
  exchange_due = now + options.reconnect_interval;
}

void Gossip::Core::EndWithholding() {
  if (!withholds || is_copy || !is_member() || conflict) return;
  withholds = false;
  Announce(0);
}

void Gossip::Core::ReclaimName() {
  if (is_copy) return;
  Entry* entry = Find(self->name);
  if (entry == nullptr) entry = Insert(self->name, self);
  if (entry == nullptr) return;
  own = entry;
  withholds = false;
  own->member.profile = self;
  SetState(*own, State::kAlive, Event::Kind::kNameRegained);
  Announce(own->member.incarnation);
  exchange_due = now;
}

}  // namespace konsul::gossip
