// Asking members whether they are there: each once in a round of random order (SWIM 4.3), by
// oneself, then through others (3.1). A member whose own probes go wrong asks more slowly and waits
// longer, as the fault may be its own (Lifeguard IV-A).
#include <algorithm>
#include <utility>

#include "core/gossip/core.h"

namespace konsul::gossip {

void Gossip::Core::StartProbe() {
  const Duration interval = options.probe_interval * Slowness();
  probe_due = now + interval;
  Entry* target = is_member() ? NextTarget() : nullptr;
  if (target == nullptr) return;
  const Member& member = target->member;
  probe = Probe{.accusation = NewsOf(member, State::kSuspect, self->name),
                .seq = next_seq++,
                .sent = now,
                .indirect_due = now + options.probe_timeout * Slowness(),
                .ends = probe_due};
  ++counters.probes;
  if (Slowness() > 1) ++counters.degraded_probes;
  const Ping ping{probe->seq, member.profile->name};
  if (!options.buddy_system || !target->suspicion) return Send(member.profile->address, ping);
  // The buddy system (Lifeguard IV-C): whoever is suspected hears of it first.
  const News suspicion = NewsOf(member, State::kSuspect, target->suspicion->accusers.front());
  Send(member.profile->address, ping, &suspicion);
}

Entry* Gossip::Core::NextTarget() {
  for (size_t looked_at = 0; looked_at <= order.size(); ++looked_at) {
    if (next_target >= order.size()) {
      next_target = 0;
      for (size_t i = order.size(); i > 1; --i) SwapTurns(i - 1, random.Below(i));
    }
    if (order.empty()) return nullptr;
    Entry* entry = order[next_target++];
    if (IsUp(entry->member.state) && entry != own) return entry;
  }
  return nullptr;
}

void Gossip::Core::AskOthers() {
  probe->indirect_due = Instant::Never();
  const std::string& name = probe->accusation.name;
  const Entry* target = Find(name);
  if (target == nullptr) return;
  const std::vector<Entry*> helpers = PickRandom(options.indirect_probes, [&](const Entry& entry) {
    return entry.member.state == State::kAlive && &entry != target;
  });
  probe->helpers = helpers.size();
  out.stream_ping = {target->member.profile->address, {probe->seq, name}, probe->ends};
  for (const Entry* helper : helpers) {
    Send(helper->member.profile->address,
         PingRequest{probe->seq, name, target->member.profile->address});
  }
}

void Gossip::Core::ProbeFailed() {
  const Probe ended = *std::exchange(probe, std::nullopt);
  ++counters.failed_probes;
  // Helpers that hear nothing either say so. If they are silent, too, the fault may be here.
  ChangeHealth(ended.nacks < ended.helpers ? +2 : +1);
  Learn(ended.accusation);
}

void Gossip::Core::HandleAck(const Ack& ack) {
  if (probe && probe->seq == ack.seq) {
    if (ack.coordinate && probe->indirect_due != Instant::Never()) NoteRoundTrip(*ack.coordinate);
    counters.probe_time.Add(now - probe->sent);
    probe.reset();
    ChangeHealth(-1);
  } else if (conflict && conflict->seq == ack.seq) {
    RivalAnswered();
  } else if (const auto relay = relays.find(ack.seq); relay != relays.end()) {
    const Relay done = relay->second;
    relays.erase(relay);
    Send(done.asker, Ack{done.seq});
  }
}

// To the member that is being asked, which is there.
void Gossip::Core::NoteRoundTrip(const Coordinate& coordinate) {
  Entry* entry = Find(probe->accusation.name);
  if (entry == nullptr || !coordinate.IsValid()) return;
  if (!entry->coordinate) entry->round_trips.fill(now - probe->sent);
  entry->coordinate = coordinate;
  std::rotate(entry->round_trips.begin(), entry->round_trips.begin() + 1, entry->round_trips.end());
  entry->round_trips.back() = now - probe->sent;
  std::array<Duration, 3> sorted = entry->round_trips;
  std::sort(sorted.begin(), sorted.end());
  position.Observe(coordinate, sorted[1]);
}

void Gossip::Core::HandleNack(const Nack& nack) {
  if (probe && probe->seq == nack.seq) ++probe->nacks;
}

void Gossip::Core::HandlePing(const env::Endpoint& from, const Ping& ping, bool doubts) {
  // A node that withholds its news yields to a rival, so that one must not yield to it.
  if (ping.name != self->name || own == nullptr || (withholds && conflict)) return;
  AskWhoIsBack(from);
  const Ack ack{ping.seq, position.coordinate()};
  if (!doubts && !leaving) return Send(from, ack);
  // Whoever asks has missed the refutation, or the good-bye.
  const News known = NewsOf(own->member, own->member.state, self->name);
  Send(from, ack, &known);
}

// Whoever asks is there. If this node takes it for gone, it has missed its return.
void Gossip::Core::AskWhoIsBack(const env::Endpoint& asker) {
  const auto is_there = [&](const Entry& entry) {
    return IsUp(entry.member.state) && entry.member.profile->address == asker;
  };
  // There are few of these; looking at all members for each ping would be the most of its work.
  Entry* gone = nullptr;
  for (const auto& [due, entry] : dues) {
    if (!IsUp(entry->member.state) && entry->member.profile->address == asker) gone = entry;
  }
  // When several have begun anew and found each other, it may be the rest of the pool that asks.
  if (gone == nullptr && now >= new_until) return;
  Instant& told = gone != nullptr ? gone->told : stranger_told;
  if (now < told + (gone != nullptr ? kTellPause : options.reconnect_interval)) return;
  if (std::any_of(order.begin(), order.end(), [&](Entry* each) { return is_there(*each); })) return;
  told = now;
  out.exchanges.push_back(asker);
}

void Gossip::Core::HandlePingRequest(const env::Endpoint& from, const PingRequest& request) {
  if (relays.size() >= options.relays_max) return;
  const uint32_t seq = next_seq++;
  // Early enough for whoever asks to hear it in time.
  relays[seq] = {from, request.seq, now + options.probe_timeout * 4 / 5,
                 now + options.probe_interval};
  Send(request.address, Ping{seq, request.name});
}

void Gossip::Core::TickRelays() {
  for (auto it = relays.begin(); it != relays.end();) {
    Relay& relay = it->second;
    if (now >= relay.nack_due) {
      relay.nack_due = Instant::Never();
      Send(relay.asker, Nack{relay.seq});
    }
    it = now >= relay.ends ? relays.erase(it) : std::next(it);
  }
}

void Gossip::Core::ChangeHealth(int by) {
  health = static_cast<uint32_t>(
      std::clamp(static_cast<int>(health) + by, 0, static_cast<int>(options.health_max)));
}

}  // namespace konsul::gossip
