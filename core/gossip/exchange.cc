// Full states, which mend what news did not reach: now and then with a random member, and with
// those that have failed, as it may be this side that was cut off. And good-byes.
#include <algorithm>
#include <bit>
#include <utility>

#include "absl/container/flat_hash_set.h"
#include "core/base/hash.h"
#include "core/gossip/core.h"

namespace konsul::gossip {

// Of all by which Learn tells two pieces of news apart.
uint64_t Gossip::Core::MarkOf(const Member& member) const {
  const auto state = static_cast<uint64_t>(member.state) + (IsPruned(member) ? 4 : 0);
  return HashContent(member.profile->name,
                     HashContent(member.profile->id, 8 * member.incarnation + state));
}

std::vector<uint64_t> Gossip::Core::Marks(const Pause& pause) const {
  std::vector<uint64_t> marks;
  marks.reserve(entries.size());
  ForEach([&](const Entry& entry) { marks.push_back(MarkOf(entry.member)); }, pause);
  return marks;
}

std::vector<News> Gossip::Core::StateBeyond(Instant time, const std::vector<uint64_t>& marks,
                                            const Pause& pause) const {
  const absl::flat_hash_set<uint64_t> known(marks.begin(), marks.end());
  std::vector<News> state;
  state.reserve(entries.size() - std::min(entries.size(), marks.size()));
  const auto add = [&](const Entry& entry) {
    const Member& member = entry.member;
    if (known.contains(MarkOf(member))) return;
    const std::string& from = entry.suspicion ? entry.suspicion->accusers.front() : self->name;
    News& news = state.emplace_back(NewsOf(member, member.state, from));
    news.profile = member.profile;
    // The other side can still refuse this node, but keeps any member that it knows by the name.
    if (withholds && &entry == own) news.incarnation = 1;
    if (!IsUp(member.state)) news.age = std::max(time, now) - member.since;
  };
  ForEach(add, pause);
  return state;
}

void Gossip::Core::Merge(const std::vector<News>& state, const Pause& pause) {
  // Who knows nobody else has nobody to tell.
  const bool alone = others_up() == 0;
  size_t done = 0;
  for (const News& news : state) {
    quiet = false;
    if (pause && ++done % options.members_per_turn == 0) pause();
    quiet = alone;
    if (IsOwnName(news.name) && news.holder != holder) {
      // The name still belongs to somebody else there: until that one has failed, ask again soon.
      exchange_due = std::min(exchange_due, now + options.reconnect_interval);
    } else if (IsUnknownPast(news)) {
      LearnOfThePast(news);
      continue;
    }
    News told = news;
    if (news.state != State::kLeft) told.age = {};
    if (IsUp(news.state)) {
      told.state = State::kAlive;
      Learn(told);
    }
    if (news.state == State::kAlive) continue;
    // Who has failed there may be back, or the other side was cut off: it gets the time to refute.
    // But nobody would tell a node without a name of that.
    told.state = news.state == State::kFailed && own != nullptr ? State::kSuspect : news.state;
    told.profile = nullptr;
    Learn(told);
  }
  quiet = false;
}

// A member that is gone, and that this node never saw: or only an earlier life of it, or of its
// name, which is over, too.
bool Gossip::Core::IsUnknownPast(const News& news) const {
  if (IsUp(news.state)) return false;
  const Entry* entry = Find(news.name);
  if (entry == nullptr) return true;
  // A leaving member must not schedule its own entry for reaping.
  if (entry == own) return false;
  const Member& known = entry->member;
  return !IsUp(known.state) && known.incarnation < news.incarnation;
}

// This node has to know it all the same, or it would take old news that it is alive for true, and
// could not tell others.
void Gossip::Core::LearnOfThePast(const News& news) {
  const bool has_failed = news.state == State::kFailed;
  const Duration reaped = has_failed ? options.reap_failed : options.reap_left;
  if (news.age >= reaped || !IsPlausible(news)) return;
  Entry* entry = Find(news.name);
  if (entry == nullptr) entry = Insert(news.name, news.profile);
  if (entry == nullptr) return;
  entry->member.profile = news.profile;
  entry->member.incarnation = news.incarnation;
  SetState(*entry, news.state, has_failed ? Event::Kind::kFailed : Event::Kind::kLeft, news.from);
  entry->member.since = now - news.age;
  SetDue(*entry, now + (reaped - news.age));
}

void Gossip::Core::StartExchange() {
  // Those who begin one together, as when many have joined, do not begin the next one together.
  const Duration interval = own == nullptr ? options.reconnect_interval : ExchangeInterval();
  exchange_due = now + interval / 2 + Spread(interval);
  for (const Entry* entry :
       PickRandom(1, [](const Entry& each) { return IsUp(each.member.state); })) {
    out.exchanges.push_back(entry->member.profile->address);
  }
}

// Each exchange costs in proportion to the members, so large pools have fewer of them.
Duration Gossip::Core::ExchangeInterval() const {
  constexpr size_t kSmall = 32;
  return options.exchange_interval *
         static_cast<int64_t>(up <= kSmall ? 1 : 1 + std::bit_width((up - 1) / kSmall));
}

void Gossip::Core::Reconnect() {
  reconnect_due = now + options.reconnect_interval;
  if (failed == 0 || leaving || !random.Chance(failed, std::max(up, failed))) return;
  for (const Entry* entry :
       PickRandom(1, [](const Entry& each) { return each.member.state == State::kFailed; })) {
    out.exchanges.push_back(entry->member.profile->address);
  }
}

void Gossip::Core::Leave() {
  if (leaving) return;
  leaving = true;
  leave_ends = now;
  probe.reset();
  conflict.reset();
  if (own == nullptr) return;
  leave_ends = now + options.leave_timeout;
  SetState(*own, State::kLeft, Event::Kind::kLeft);
  SetDue(*own, Instant::Never());
  Broadcast(NewsOf(own->member, State::kLeft, self->name));
}

}  // namespace konsul::gossip
