// How long a suspicion lasts (Lifeguard IV-B): long, unless others share it. A member that hears
// nobody, because it is slow itself, waits long enough to hear the refutation.
#include <algorithm>
#include <cmath>

#include "core/gossip/core.h"

namespace konsul::gossip {
namespace {

bool Contains(const std::vector<std::string>& names, const std::string& name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

}  // namespace

void Gossip::Core::BeginSuspicion(Entry& entry, const News& news) {
  if (entry.member.state != State::kSuspect) {
    SetState(entry, State::kSuspect, Event::Kind::kSuspected, news.from);
  }
  // In a small pool there may not be so many others.
  const size_t witnesses = up > 2 ? up - 2 : 0;
  const auto expected = std::min<size_t>(options.confirmations, witnesses);
  entry.suspicion = Suspicion{.began = now,
                              .asks = Instant::Never(),
                              .expected = static_cast<uint32_t>(expected),
                              .accusers = {news.from}};
  Suspicion& suspicion = *entry.suspicion;
  suspicion.ends = now + SuspicionTimeout(suspicion);
  if (options.double_check) suspicion.asks = now + ShortestSuspicion() / 2;
  SetDue(entry, std::min(suspicion.asks, suspicion.ends));
  Broadcast(news);
}

void Gossip::Core::Confirm(Entry& entry, const News& news) {
  Suspicion& suspicion = *entry.suspicion;
  if (!options.dynamic_suspicion || suspicion.accusers.size() > suspicion.expected ||
      Contains(suspicion.accusers, news.from)) {
    return;
  }
  suspicion.accusers.push_back(news.from);
  suspicion.ends = std::max(now, suspicion.began + SuspicionTimeout(suspicion));
  SetDue(entry, std::min(suspicion.asks, suspicion.ends));
  // The first few are told to everybody, so that all can count them.
  Broadcast(news);
}

void Gossip::Core::SuspicionIsDue(Entry& entry) {
  Suspicion& suspicion = *entry.suspicion;
  const Member& member = entry.member;
  if (now >= suspicion.ends) return Learn(NewsOf(member, State::kFailed, self->name));
  // The refutation would be here by now. If there is one that this node has missed, the answer
  // brings it.
  suspicion.asks = now + ShortestSuspicion() / 2;
  if (now >= reprobes_until) {
    reprobes = 0;
    reprobes_until = suspicion.asks;
  }
  if (++reprobes <= kReprobesMax) {
    const News doubt = NewsOf(member, State::kSuspect, suspicion.accusers.front());
    Send(member.profile->address, Ping{next_seq++, member.profile->name}, &doubt);
  }
  SetDue(entry, std::min(suspicion.asks, suspicion.ends));
}

Duration Gossip::Core::ShortestSuspicion() const {
  const double nodes = std::max(1.0, std::log10(static_cast<double>(up)));
  return Duration(static_cast<int64_t>(options.suspicion_alpha * nodes *
                                       static_cast<double>(options.probe_interval.count())));
}

Duration Gossip::Core::SuspicionTimeout(const Suspicion& suspicion) const {
  const Duration shortest = ShortestSuspicion();
  if (!options.dynamic_suspicion || suspicion.expected == 0) return shortest;
  const Duration longest = shortest * options.suspicion_beta;
  const auto confirmations = static_cast<double>(suspicion.accusers.size() - 1);
  const double share = std::log(confirmations + 1) / std::log(suspicion.expected + 1.0);
  const auto less =
      Duration(static_cast<int64_t>(share * static_cast<double>((longest - shortest).count())));
  return std::max(shortest, longest - less);
}

}  // namespace konsul::gossip
