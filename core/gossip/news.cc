// What a piece of news changes. SWIM 4.2 says which of two is right.
#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "core/base/check.h"
#include "core/base/mutation.h"
#include "core/gossip/core.h"

namespace konsul::gossip {
News NewsOf(const Member& member, State state, const std::string& from) {
  News news;
  news.state = state;
  news.name = member.profile->name;
  news.holder = HolderOf(member.profile->id);
  news.incarnation = member.incarnation;
  news.from = from;
  if (state == State::kAlive) news.profile = member.profile;
  return news;
}

void Gossip::Core::Learn(const News& news) {
  if (!IsPlausible(news)) return;
  if (own != nullptr && IsOwnName(news.name)) {
    LearnAboutSelf(news);
  } else if (news.state == State::kAlive) {
    LearnAlive(news);
  } else {
    LearnDoubts(news);
  }
  if (own != nullptr || leaving) return;
  const Entry* taker = Find(self->name);
  if (taker == nullptr || !IsUp(taker->member.state)) ReclaimName();
}

void Gossip::Core::LearnAboutSelf(const News& news) {
  if (leaving) return;
  const bool is_mine = news.holder == holder;
  if (news.state == State::kAlive) {
    const Profile& said = *news.profile;
    const bool by_this_process = is_mine && said.since_ms == self->since_ms;
    if (said.address != self->address && !by_this_process) return AskRival(news);
    // An earlier process at this address; the clock may have gone back since.
    if (news.incarnation > incarnation || (news.incarnation == incarnation && said != *self)) {
      Announce(news.incarnation);
    }
    return;
  }
  if (news.incarnation < incarnation) return;
  if (is_mine) {
    // A refutation (SWIM 4.2). Whoever has to refute was slow to answer (Lifeguard IV-A).
    ++counters.refutations;
    ChangeHealth(+1);
  }
  // Of another one that had the name: those who waited for its end believe this node now.
  Announce(news.incarnation);
}

void Gossip::Core::LearnAlive(const News& news) {
  Entry* entry = Find(news.name);
  if (entry == nullptr) {
    entry = Insert(news.name, news.profile);
    if (entry == nullptr) return;
  } else {
    const Member& known = entry->member;
    const bool same_id = known.profile->id == news.profile->id;
    const bool same_address = known.profile->address == news.profile->address;
    if (!same_id && !same_address && IsUp(known.state)) return TellBoth(*entry, news);
    if (news.incarnation <= known.incarnation) {
      // It is there, and does not know that it has to go beyond that.
      if (!same_id || !IsUp(known.state)) TellClaimant(*entry, news.profile->address);
      return;
    }
    if (mutation::On(Mutation::kRefutationUnheard) && entry->suspicion &&
        entry->suspicion->accusers.front() == self->name) {
      return;
    }
  }
  Member& member = entry->member;
  const bool changed = *member.profile != *news.profile;
  const State before = member.state;
  if (before == State::kFailed && now < member.since + 1min) ++counters.flaps;
  member.profile = news.profile;
  member.incarnation = news.incarnation;
  if (before != State::kAlive) {
    SetState(*entry, State::kAlive,
             before == State::kSuspect ? Event::Kind::kRefuted : Event::Kind::kJoined);
  }
  if (changed && IsUp(before)) Emit(Event::Kind::kUpdated, member);
  Broadcast(news);
}

// Somebody says that a member does not answer, has failed or has left.
void Gossip::Core::LearnDoubts(const News& news) {
  Entry* entry = Find(news.name);
  if (entry == nullptr) return;
  Member& known = entry->member;
  if (news.holder != HolderOf(known.profile->id) || news.incarnation < known.incarnation) return;
  // Nobody would tell this node of the refutation.
  if (news.state == State::kSuspect && own == nullptr) return;
  const bool is_newer = news.incarnation > known.incarnation;
  if (is_newer && !IsUp(known.state)) return LearnOfReturn(*entry, news);
  known.incarnation = news.incarnation;
  if (news.state == State::kSuspect && IsUp(known.state)) {
    if (known.state == State::kAlive || is_newer) {
      BeginSuspicion(*entry, news);
    } else {
      Confirm(*entry, news);
    }
  } else if (news.state > known.state) {
    const bool has_left = news.state == State::kLeft && !mutation::On(Mutation::kLeaveIsFailure);
    SetState(*entry, has_left ? State::kLeft : State::kFailed,
             has_left ? Event::Kind::kLeft : Event::Kind::kFailed, news.from);
    if (has_left) NoteAge(*entry, news);
    Broadcast(news);
  } else if (news.state == State::kLeft && news.age >= PrunedAge() && !IsPruned(known)) {
    NoteAge(*entry, news);
    Broadcast(news);
  } else if (news.state < known.state && known.state == State::kLeft && !is_newer &&
             !broadcasts.Has(news.name)) {
    // Who has left cannot say so any more; whoever knows it does.
    Broadcast(NewsOf(known, State::kLeft, news.name));
  }
}

// Who was gone was back, which this node has missed. What it knows is old, and must not be taken
// for an end in the new incarnation: a member that dies now has not left, though it had before.
void Gossip::Core::LearnOfReturn(Entry& entry, const News& news) {
  if (news.state == State::kSuspect) return;  // its end, or its refutation, will be told
  entry.member.incarnation = news.incarnation;
  if (entry.member.state != news.state) {
    const bool has_left = news.state == State::kLeft;
    SetState(entry, news.state, has_left ? Event::Kind::kLeft : Event::Kind::kFailed, news.from);
  }
  Broadcast(news);
}

void Gossip::Core::Announce(uint64_t above) {
  incarnation = std::max(incarnation, above + (mutation::On(Mutation::kOldRefutation) ? 0 : 1));
  own->member.profile = self;
  own->member.incarnation = incarnation;
  Broadcast(NewsOf(own->member, State::kAlive));
}

void Gossip::Core::Broadcast(News news) {
  if (own == nullptr || (IsOwnName(news.name) ? withholds : quiet)) return;
  if (broadcasts.empty()) gossip_due = now + Spread(options.gossip_interval);
  broadcasts.Add(std::move(news));
  if (broadcasts.size() <= options.news_max) return;
  // More than packets can carry. Who misses some of it gets it in an exchange, as this node does.
  broadcasts.DropOneBut(self->name);
  exchange_due = std::min(exchange_due, now + ExchangeInterval() / options.catch_up);
}

void Gossip::Core::SetState(Entry& entry, State state, Event::Kind event, const std::string& from) {
  Member& member = entry.member;
  up = up - (IsUp(member.state) ? 1 : 0) + (IsUp(state) ? 1 : 0);
  failed = failed - (member.state == State::kFailed ? 1 : 0) + (state == State::kFailed ? 1 : 0);
  member.state = state;
  member.since = now;
  if (state != State::kSuspect) entry.suspicion.reset();
  Instant due = Instant::Never();
  if (state == State::kFailed) due = now + options.reap_failed;
  if (state == State::kLeft) due = now + options.reap_left;
  SetDue(entry, due);
  Emit(event, member, from);
}

void Gossip::Core::SetDue(Entry& entry, Instant due) {
  if (entry.due != Instant::Never()) dues.erase({entry.due, entry.number});
  entry.due = due;
  if (due != Instant::Never()) dues.emplace(std::pair(due, entry.number), &entry);
}

// It has left so long ago.
void Gossip::Core::NoteAge(Entry& entry, const News& news) {
  const Duration age = std::min(news.age, PrunedAge());
  entry.member.since = now - age;
  SetDue(entry, now + (options.reap_left - age));
}

Entry* Gossip::Core::Find(absl::string_view name) const {
  const auto it = by_name.find(absl::AsciiStrToLower(name));
  return it == by_name.end() ? nullptr : it->second;
}

Entry* Gossip::Core::Insert(const std::string& name, std::shared_ptr<const Profile> profile) {
  if (entries.size() >= options.members_max) {
    ++counters.refused_members;
    return nullptr;
  }
  const auto place = entries.try_emplace(absl::AsciiStrToLower(name)).first;
  Entry& entry = place->second;
  by_name[place->first] = &entry;
  entry.member.profile = std::move(profile);
  entry.member.state = State::kLeft;
  entry.number = ++arrivals;
  // At a random place of the round, as SWIM 4.3 has it: nobody waits longer than two rounds.
  const size_t turn = random.Below(order.size() + 1);
  order.push_back(&entry);
  SwapTurns(turn, order.size() - 1);
  return &entry;
}

void Gossip::Core::SwapTurns(size_t one, size_t other) {
  std::swap(order[one], order[other]);
  order[one]->turn = one;
  order[other]->turn = other;
}

void Gossip::Core::Forget(Entry& entry) {
  SetDue(entry, Instant::Never());
  Emit(Event::Kind::kReaped, entry.member);
  if (entry.member.state == State::kFailed) --failed;
  if (IsUp(entry.member.state)) --up;
  KONSUL_CHECK(order[entry.turn] == &entry);
  // Those that were probed in this round stay before those that were not.
  if (entry.turn < next_target) SwapTurns(entry.turn, --next_target);
  SwapTurns(entry.turn, order.size() - 1);
  order.pop_back();
  const std::string name = absl::AsciiStrToLower(entry.member.profile->name);
  by_name.erase(name);
  entries.erase(name);
}

}  // namespace konsul::gossip
