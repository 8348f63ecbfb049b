// The reference model of the member table. docs/internals/gossip.md and core/gossip/types.h state
// its rules.
#include <cmath>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "sim/trials/gossip/oracles.h"

namespace konsul::sim::gossip_trial {
namespace {

using enum Event::Kind;

Event::Kind KindOf(State state) {
  constexpr Event::Kind kKinds[] = {kJoined, kSuspected, kFailed, kLeft};
  return kKinds[static_cast<size_t>(state)];
}

// The greater incarnation wins, then the stronger state.
auto Precedence(const auto& claim) { return std::pair(claim.incarnation, claim.state); }

Duration Scale(Duration duration, double factor) {
  return std::chrono::duration_cast<Duration>(factor * duration);
}

std::string Show(const std::vector<Event>& events) {
  std::string text = "[";
  for (const Event& event : events) {
    absl::StrAppend(&text, " ", event.member.profile->name, " ", gossip::EventName(event.kind));
  }
  return text + " ]";
}

}  // namespace

Membership::Membership(const gossip::Options& options, ProfilePtr self)
    : options_(options),
      self_(std::move(self)),
      incarnation_(std::min(self_->since_ms, kIncarnationBound / 2)) {}

void Membership::Apply(Step& step) {
  const Input& input = step.input;
  step.up_min = step.up_max = up();
  // A stall does not count against any member.
  if (rival_) rival_->timeout = rival_->timeout + step.stall;
  for (auto& [name, row] : rows_) {
    for (Instant* time : {&row.suspected, &row.expires, &row.recheck}) *time = *time + step.stall;
  }
  switch (input.kind) {
    case Input::kStart:
      started_ = step.now;
      Enter(step, *Admit(self_), State::kAlive, kJoined);
      return Announce(step, 0);
    case Input::kTick:
      return Expire(step);
    case Input::kPacket:
      for (const News& news : input.packet.news) Hear(step, news);
      return;
    case Input::kMerge:
      first_contact_ = others_up() == 0;
      for (const News& news : input.packet.news) Merge(step, news);
      first_contact_ = false;
      return;
    case Input::kUpdate: {
      Profile updated = *input.profile;
      updated.since_ms = self_->since_ms;
      self_ = std::make_shared<const Profile>(std::move(updated));
      if (!active()) return;
      Announce(step, incarnation_);
      return events_.push_back({kUpdated, *Find(self_->name), ""});
    }
    case Input::kLeave:
      if (active()) {
        Enter(step, *Find(self_->name), State::kLeft, kLeft);
        Spread(step, NewsAbout(*Find(self_->name), State::kLeft, self_->name));
      }
      left_at_ = left_at_.value_or(step.now);
      return rival_.reset();
    case Input::kForceLeave:
      if (const Row* row = Find(input.name); row != nullptr && !IsUp(row->state)) {
        News removal = NewsAbout(*row, State::kLeft, self_->name);
        removal.age = input.prune ? pruned_age() : 0s;
        Hear(step, removal);
      }
      return;
    case Input::kForget:
      Reap([&](const Row& row) { return !IsSelf(row) && row.profile->datacenter == input.name; });
      step.drops_rumors = !events_.empty();
  }
}

void Membership::Hear(Step& step, const News& news) {
  if (news.incarnation > BoundAt(step.now)) return;
  step.interleaved |= step.has_claimed();
  if (named_ && IsOwnName(news.name)) return Defend(step, news);
  if (news.state == State::kAlive) {
    HearAlive(step, news);
  } else if (Row* row = Find(news.name); row && gossip::HolderOf(row->profile->id) == news.holder) {
    HearDoubt(step, *row, news);
  }
  Reclaim(step);
}

// The member outbids every claim about its name that would otherwise prevail. It first probes
// another process at another address.
void Membership::Defend(Step& step, const News& news) {
  if (left_at_) return;
  const bool own_id = news.holder == gossip::HolderOf(self_->id);
  const bool alive = news.state == State::kAlive;
  if (alive && news.profile->address != self_->address &&
      !(own_id && news.profile->since_ms == self_->since_ms)) {
    if (rival_ || step.now < rival_probed_ + kNoticePause) return;
    const auto* sent =
        step.ExpectPacket("name-conflict", news.profile->address, gossip::Ping{0, news.name});
    if (sent == nullptr) return;
    rival_probed_ = step.now;
    rival_ = {news, std::get<gossip::Ping>(sent->packet.body).seq,
              step.now + 2 * options_.probe_timeout};
  } else if (Precedence(news) > std::pair(incarnation_, State::kAlive) ||
             (news.incarnation == incarnation_ && *news.profile != *self_)) {
    step.refutations += own_id && !alive ? 1 : 0;
    Announce(step, news.incarnation);
  }
}

void Membership::HearAlive(Step& step, const News& news) {
  Row* row = Find(news.name);
  if (row != nullptr) {
    const bool other_node = row->profile->id != news.profile->id;
    if (other_node && IsUp(row->state) && row->profile->address != news.profile->address) {
      return Notify(step, *row, news, /*both=*/true);
    }
    if (Precedence(news) <= Precedence(*row)) {
      if (other_node || !IsUp(row->state)) Notify(step, *row, news, /*both=*/false);
      return;
    }
  } else if (row = Admit(news.profile); row == nullptr) {
    return;
  }
  const bool updated = IsUp(row->state) && *row->profile != *news.profile;
  row->profile = news.profile;
  row->incarnation = news.incarnation;
  if (row->state == State::kSuspect) Enter(step, *row, State::kAlive, kRefuted);
  if (row->state != State::kAlive) Enter(step, *row, State::kAlive, kJoined);
  if (updated) events_.push_back({kUpdated, *row, ""});
  Spread(step, news);
}

void Membership::HearDoubt(Step& step, Row& row, const News& news) {
  const bool suspect = news.state == State::kSuspect;
  // Nobody sends refutations to a node without a name.
  if (news.incarnation < row.incarnation || (suspect && !named_)) return;
  const Duration age = std::min(news.age, pruned_age());
  if (Precedence(news) > Precedence(row)) {
    // A suspicion does not revive a member, and an age belongs to a departure that was observed.
    const bool returned = !IsUp(row.state) && news.incarnation > row.incarnation;
    if (returned && suspect) return;
    row.incarnation = news.incarnation;
    if (row.state != news.state) Enter(step, row, news.state, KindOf(news.state), news.from);
    if (news.state == State::kLeft && !returned) row.since = step.now - age;
    if (suspect) {
      row.accusers = {news.from};
      row.confirmations_needed =
          options_.dynamic_suspicion
              ? std::min<size_t>(options_.confirmations, up() - std::min<size_t>(up(), 2))
              : 0;
      row.suspected = step.now;
      row.expires = Expiry(row);
      row.recheck = options_.double_check ? step.now + ShortestSuspicion() / 2 : Instant::Never();
    }
  } else if (row.state == State::kSuspect) {
    if (row.accusers.size() > row.confirmations_needed ||
        std::ranges::count(row.accusers, news.from) > 0) {
      return;
    }
    row.accusers.push_back(news.from);
    row.expires = std::max(step.now, Expiry(row));
  } else if (row.state != State::kLeft) {
    return;
  } else if (news.state != State::kLeft) {
    return Spread(step, NewsAbout(row, State::kLeft, news.name), news.name);
  } else if (age == pruned_age() && step.now - row.since < age) {
    row.since = step.now - age;
  } else {
    return;
  }
  Spread(step, news);
}

// One member of a full state. Unlike an update, it introduces members that are suspect or gone, and
// a failure counts only as a suspicion.
void Membership::Merge(Step& step, News news) {
  Row* row = Find(news.name);
  if (IsOwnName(news.name) && news.holder != gossip::HolderOf(self_->id)) {
    step.exchange_by = step.now + options_.reconnect_interval;
  } else if (!IsUp(news.state) && (!row || (!IsSelf(*row) && !IsUp(row->state) &&
                                            row->incarnation < news.incarnation))) {
    const Duration kept = news.state == State::kLeft ? options_.reap_left : options_.reap_failed;
    if (news.age >= kept || news.incarnation > BoundAt(step.now)) return;
    if (row == nullptr && (row = Admit(news.profile)) == nullptr) return;
    row->profile = news.profile;
    row->incarnation = news.incarnation;
    Enter(step, *row, news.state, KindOf(news.state), news.from);
    row->since = step.now - news.age;
    return;
  }
  const State state = std::exchange(news.state, State::kAlive);
  if (state != State::kLeft) news.age = {};
  if (IsUp(state)) Hear(step, news);
  news.state = state == State::kFailed && named_ ? State::kSuspect : state;
  news.profile = nullptr;
  if (state != State::kAlive) Hear(step, news);
}

void Membership::Expire(Step& step) {
  // Simultaneous failures may come in any order.
  for (const Event& event : step.ready.events) {
    const Row* row = Find(event.member.profile->name);
    if (row != nullptr && row->state == State::kSuspect && step.now >= row->expires) {
      Hear(step, NewsAbout(*row, State::kFailed, self_->name));
    }
  }
  for (auto& [name, row] : rows_) {
    if (row.state != State::kSuspect) continue;
    step.Expect(step.now < row.expires, "suspicion", "no failure after the timeout of ", name);
    if (step.now < row.recheck) continue;
    const gossip::Ping ping{0, row.profile->name};
    if (const auto* sent = step.ExpectPacket("suspicion", row.profile->address, ping)) {
      step.ExpectFirst(*sent, NewsAbout(row, State::kSuspect, row.accusers.front()));
    }
    row.recheck = step.now + ShortestSuspicion() / 2;
    step.interleaved = true;
  }
  Reap([&](const Row& row) { return step.now >= ReapTime(row); });
  if (Find(self_->name) == nullptr) Reclaim(step);
  if (rival_ && step.now >= rival_->timeout) {
    Announce(step, rival_->claim.incarnation);
    rival_.reset();
  }
}

// Of two live nodes with one name, the later starter withdraws.
bool Membership::RivalAcked(Step& step, uint32_t seq) {
  if (!rival_ || rival_->seq != seq) return false;
  const News claim = std::exchange(rival_, std::nullopt)->claim;
  const Profile& other = *claim.profile;
  if (std::tie(self_->since_ms, self_->id, self_->address) <
      std::tie(other.since_ms, other.id, other.address)) {
    Announce(step, claim.incarnation);
    return true;
  }
  Row& own = *Find(self_->name);
  if (claim.profile->id != self_->id) Spread(step, NewsAbout(own, State::kLeft, self_->name));
  for (auto& [name, row] : rows_) {
    if (row.state == State::kSuspect) Enter(step, row, State::kAlive, kRefuted);
  }
  named_ = false;
  own.profile = claim.profile;
  own.incarnation = std::max(claim.incarnation, incarnation_ + 1);
  Enter(step, own, State::kAlive, kNameTaken);
  step.exchange_at = step.now + options_.reconnect_interval;
  return true;
}

void Membership::Reclaim(Step& step) {
  if (named_ || left_at_) return;
  Row* row = Find(self_->name);
  if (row == nullptr) row = Admit(self_);
  if (row == nullptr || IsUp(row->state)) return;
  named_ = true;
  row->profile = self_;
  Enter(step, *row, State::kAlive, kNameRegained);
  Announce(step, row->incarnation);
  step.exchange_at = step.now;
}

// A rejected claimant learns what is known under its name. In a conflict, the holder learns of it.
void Membership::Notify(Step& step, Row& row, const News& claim, bool both) {
  if (step.now < row.notified + kNoticePause) return;
  row.notified = step.now;
  const auto notice = [&](const env::Endpoint& to, const News& news) {
    if (const auto* sent = step.ExpectPacket("name-conflict", to, {}))
      step.ExpectFirst(*sent, news);
  };
  if (both) notice(row.profile->address, claim);
  notice(claim.profile->address,
         IsUp(row.state) ? NewsAbout(row, State::kAlive) : NewsAbout(row, row.state, self_->name));
}

void Membership::Announce(Step& step, uint64_t above) {
  Row& own = *Find(self_->name);
  own.profile = self_;
  own.incarnation = incarnation_ = std::max(incarnation_, above + 1);
  Spread(step, NewsAbout(own, State::kAlive));
}

void Membership::Spread(Step& step, const News& news, const std::string& unless_queued) const {
  if (!named_ || (first_contact_ && !IsOwnName(news.name))) return;
  step.interleaved |= step.has_claimed();
  step.rumors.push_back({news, unless_queued});
}

void Membership::Enter(Step& step, Row& row, State state, Event::Kind kind,
                       const std::string& from) {
  row.state = state;
  row.since = step.now;
  events_.push_back({kind, row, from});
  step.up_min = std::min(step.up_min, up());
  step.up_max = std::max(step.up_max, up());
}

Row* Membership::Admit(const ProfilePtr& profile) {
  if (rows_.size() == options_.members_max) return nullptr;
  ++admissions_;
  Row& row = rows_[absl::AsciiStrToLower(profile->name)];
  row.profile = profile;
  row.state = State::kLeft;
  return &row;
}

void Membership::Reap(absl::FunctionRef<bool(const Row&)> which) {
  std::erase_if(rows_, [&](const auto& each) {
    if (!which(each.second)) return false;
    events_.push_back({kReaped, each.second, ""});
    return true;
  });
}

Duration Membership::ShortestSuspicion() const {
  return Scale(options_.probe_interval,
               options_.suspicion_alpha * std::max(1.0, std::log10(static_cast<double>(up()))));
}

// Lifeguard IV-B: Max - (Max - Min) * log(C + 1) / log(K + 1).
Instant Membership::Expiry(const Row& row) const {
  const Duration min = ShortestSuspicion(), max = min * options_.suspicion_beta;
  if (row.confirmations_needed == 0) return row.suspected + min;
  const double share = std::log(static_cast<double>(row.accusers.size())) /
                       std::log(static_cast<double>(row.confirmations_needed + 1));
  return row.suspected + (max - Scale(max - min, share));
}

Instant Membership::ReapTime(const Row& row) const {
  if (IsUp(row.state) || IsSelf(row)) return Instant::Never();
  return row.since + (row.state == State::kLeft ? options_.reap_left : options_.reap_failed);
}

Row* Membership::Find(absl::string_view name) {
  const auto it = rows_.find(absl::AsciiStrToLower(name));
  return it == rows_.end() ? nullptr : &it->second;
}

bool Membership::IsOwnName(absl::string_view name) const {
  return absl::EqualsIgnoreCase(name, self_->name);
}

size_t Membership::Count(State state) const {
  size_t count = 0;
  for (const auto& [name, row] : rows_) count += row.state == state ? 1 : 0;
  return count;
}

void Membership::Check(Step& step, const gossip::Gossip& real) {
  for (const auto& [name, row] : rows_) {
    const std::optional<Member> got = real.Find(name);
    if (!got || Precedence(*got) != Precedence(row) || *got->profile != *row.profile) {
      step.Expect(false, "member-table", "expected " + Describe(NewsAbout(row, row.state)),
                  got ? ", found " + Describe(NewsAbout(*got, got->state)) : ", found nothing");
    }
    step.Expect(got && got->since == row.since, "member-table", "wrong time of change: ", name);
    step.Pending(row.state == State::kSuspect ? std::min(row.expires, row.recheck) : ReapTime(row));
  }
  if (rival_) step.Pending(rival_->timeout);
  step.Expect(real.members_known() == rows_.size() && real.members_up() == up(), "member-table",
              "the member counts differ from the table");
  step.Expect(real.self() == *self_, "member-table", "the own profile is not the last one set");
  step.Expect(real.name_is_disputed() == (!named_ || rival_) &&
                  real.name_taken_by().has_value() == (!named_ && Find(self_->name) != nullptr),
              "name-conflict", "the member misreports who has its name");

  // Only the events of one member have a defined order.
  std::vector<Event> missing = std::exchange(events_, {});
  bool expected = missing.size() == step.ready.events.size();
  for (const Event& got : step.ready.events) {
    step.Expect(got.member.change == ++changes_, "events", "change numbers are not consecutive");
    const auto next = std::ranges::find_if(missing, [&](const Event& each) {
      return absl::EqualsIgnoreCase(each.member.profile->name, got.member.profile->name);
    });
    expected = expected && next != missing.end() && next->kind == got.kind &&
               next->from == got.from && next->member.state == got.member.state &&
               *next->member.profile == *got.member.profile;
    if (expected) missing.erase(next);
  }
  if (!expected) {
    step.Expect(false, "events", "got " + Show(step.ready.events), ", missing " + Show(missing));
  }
}

}  // namespace konsul::sim::gossip_trial
