// The `gossip-member` trial: one real member among scripted peers. Each episode draws small limits
// and a mix of inputs, most of them next to a boundary of the member's current state. The oracles
// of oracles.h judge every step.
#include <cmath>
#include <utility>

#include "absl/strings/ascii.h"
#include "sim/trials/gossip/oracles.h"

namespace konsul::sim::gossip_trial {
namespace {

using gossip::Ack, gossip::Nack, gossip::Ping, gossip::PingRequest;

constexpr int kStepsPerSeed = 24'000;
constexpr const char* kInputs[] = {"start",  "tick",  "packet",      "merge",
                                   "update", "leave", "force-leave", "forget"};

template <typename T>
T Pick(env::Random& random, std::initializer_list<T> values) {
  return values.begin()[random.Below(values.size())];
}

gossip::Options DrawOptions(env::Random& random) {
  const auto between = [&](uint32_t low, uint32_t high) {
    return static_cast<uint32_t>(random.Between(low, high));
  };
  gossip::Options options;
  options.probe_interval = between(600, 2000) * 1ms + 1ns;
  options.probe_timeout = between(100, 500) * 1ms;
  options.indirect_probes = between(0, 3);
  options.suspicion_alpha = between(1, 5);
  options.suspicion_beta = between(1, 4);
  options.confirmations = between(0, 3);
  options.gossip_interval = Pick(random, {200ms, 500ms});
  options.gossip_fanout = between(1, 4);
  options.retransmit = between(1, 4);
  options.news_max = Pick<size_t>(random, {2, 3, 32, 32});
  options.catch_up = between(2, 60);
  options.gossip_to_failed = options.gossip_interval * between(1, 10);
  options.packet_bytes = random.Chance(1, 3) ? 1360 : between(90, 300);
  options.exchange_interval = between(4, 30) * 1s;
  options.reconnect_interval = Pick(random, {400ms, 1000ms, 3000ms, 8000ms});
  options.reap_failed = between(3, 30) * 1s;
  options.reap_left = between(3, 40) * 1s;
  options.members_max = Pick<size_t>(random, {3, 5, 200, 200});
  options.relays_max = between(1, 3);
  options.health_max = between(1, 5);
  for (bool* feature : {&options.health_aware_probes, &options.dynamic_suspicion,
                        &options.buddy_system, &options.stall_aware, &options.double_check}) {
    *feature = random.Chance(3, 4);
  }
  return options;
}

// Number 0 is the real member.
Profile PeerProfile(size_t number, uint64_t since_ms) {
  return {.name = absl::StrCat("Node", number),
          .id = absl::StrCat("id", number),
          .address = {absl::StrCat("10.0.0.", number), 8301},
          .datacenter = number % 3 == 2 ? "dc2" : "dc1",
          .role = gossip::kClientRole,
          .since_ms = since_ms};
}

class Episode {
 public:
  Episode(TrialRun& run, Totals& totals, const gossip::Options& options, size_t peers)
      : run_(run), random_(run.random()), options_(options), peers_(peers), totals_(totals) {}

  // Returns the number of steps taken.
  int Run(int steps) {
    run_.Note("episode with ", peers_, " peers");
    Do({.kind = Input::kStart}, now_);
    Input join{.kind = random_.Chance(1, 2) ? Input::kMerge : Input::kPacket};
    for (size_t peer = 1; peer <= peers_; ++peer) {
      const Member member{std::make_shared<const Profile>(PeerProfile(peer, 5)), State::kAlive, 5};
      join.packet.news.push_back(NewsAbout(member, State::kAlive));
    }
    if (calm_ || peers_ > 8 || random_.Chance(2, 3)) Do(join, now_);
    Input stranger{Input::kPacket, {"10.9.9.9", 1}, {Ping{1, table_.self()->name}, {}}};
    planned_.emplace(now_ + 1min - Pick(random_, {0ns, 1ns}), stranger);
    if (random_.Chance(1, 5)) {
      planned_.emplace(now_ + Below(40s), Input{.kind = Input::kLeave});
    }
    while (steps_ < steps && !over_ && run_.ok()) Advance();
    return steps_;
  }

 private:
  Duration Below(Duration limit) {
    return Duration(static_cast<int64_t>(random_.Below(static_cast<uint64_t>(limit.count()))));
  }

  // Runs the next timer, scripted response or generated input.
  void Advance() {
    const Instant deadline = std::max(now_, real_.NextDeadline());
    if (const auto until = traffic_.unsettled_until())
      return Do({}, std::min(deadline, *until + 1ns));
    const bool probes_rival = table_.named() && real_.name_is_disputed();
    if (random_.Chance(1, probes_rival ? 6 : 40)) {
      const Duration stall = options_.probe_timeout / 2;
      const Duration late = Pick(random_, {stall - 1ns, stall, Below(2s), Below(8s)});
      return Do(random_.Chance(1, 2) ? Input{} : Draw(), deadline + late);
    }
    if (real_.name_is_disputed() && !table_.left_at() && random_.Chance(1, 25)) {
      // The dispute ends by a leave, or the holder of the name is evicted.
      return Do({.kind = random_.Chance(1, 5) ? Input::kLeave : Input::kForget, .name = "dc1"},
                now_);
    }
    if (!planned_.empty() && planned_.begin()->first <= std::min(deadline, next_input_)) {
      const auto next = planned_.extract(planned_.begin());
      return Do(next.mapped(), std::max(now_, next.key()));
    }
    // Some inputs share their instant with a timer, or carry an outdated time.
    if (deadline < next_input_ && !random_.Chance(1, calm_ ? 100 : 15)) return Do({}, deadline);
    const Input input = Draw();
    Do(input, random_.Chance(1, 30) ? now_ - 1ms : std::clamp(next_input_, now_, deadline));
    next_input_ = now_ + Below(pace_);
    if (input.kind == Input::kPacket && random_.Chance(1, 4)) {
      const Duration pause =
          Pick(random_, {kNoticePause, kNoticePause, options_.reconnect_interval});
      planned_.emplace(now_ + pause - Pick(random_, {0ns, 0ns, 1ns}), input);
    }
  }

  // The known profile of a node, or one that differs in some fields.
  ProfilePtr DrawProfile(size_t number) {
    Profile profile = PeerProfile(number, number == 0 ? since_ms_ : 5);
    const Row* row = table_.Find(profile.name);
    if (row != nullptr && random_.Chance(4, 5)) profile = *row->profile;
    const uint64_t odds = number == 0 ? 3 : 9;
    if (random_.Chance(1, odds)) profile.id = Pick(random_, {"a", "z"});
    if (random_.Chance(1, odds))
      profile.address.host = absl::StrCat("10.", number, ".0.", random_.Below(2));
    if (random_.Chance(1, odds)) profile.since_ms += Pick<uint64_t>(random_, {1, ~uint64_t{0}});
    if (random_.Chance(1, 9)) profile.tags["t"] = std::string(random_.Below(12), 'x');
    if (random_.Chance(1, 40)) profile.address = PeerProfile(random_.Below(peers_ + 1), 0).address;
    if (random_.Chance(1, 40)) absl::AsciiStrToUpper(&profile.name);
    return std::make_shared<const Profile>(std::move(profile));
  }

  size_t DrawNumber() {
    return random_.Chance(about_self_, 10) ? 0 : random_.Between(1, peers_ + (calm_ ? 0 : 1));
  }

  News DrawNews(bool full_state) {
    Member member{DrawProfile(DrawNumber())};
    const Row* row = table_.Find(member.profile->name);
    member.incarnation = std::max<uint64_t>(row != nullptr ? row->incarnation : 5, 1) - 1 +
                         Pick<uint64_t>(random_, {0, 1, 1, 1, 2, 2, 3});
    if (random_.Chance(1, 60))
      member.incarnation = table_.BoundAt(next_input_) + (random_.Chance(1, 3) ? 0 : 1);
    using enum State;
    const State state = Pick(random_, {kAlive, kAlive, kAlive, kSuspect, kSuspect, kFailed, kLeft});
    if (calm_ && row == nullptr) member.incarnation = 3 * kIncarnationBound;
    const std::string from = state == kAlive ? "" : absl::StrCat("Node", random_.Below(5));
    News news = NewsAbout(member, state, from);
    if (full_state) news.profile = member.profile;
    if (!IsUp(state)) {
      const Duration kept = state == kLeft ? options_.reap_left : options_.reap_failed;
      const Duration edge = Pick(random_, {kept, table_.pruned_age()}) - Pick(random_, {0ns, 1ns});
      news.age = Pick(random_, {0ns, 0ns, Below(kept), edge, edge});
    }
    return news;
  }

  Input Draw() {
    const ProfilePtr peer = DrawProfile(DrawNumber());
    Input input{Input::kPacket, peer->address};
    const auto seq = static_cast<uint32_t>(random_.Below(1000));
    uint64_t updates = Pick<uint64_t>(random_, {0, 0, 0, 1, 2});
    const uint64_t choice = random_.Below(100);
    if (choice < 30) {
      updates = Pick<uint64_t>(random_, {1, 1, 1, 2, peers_ > 8 ? 14u : 3u});
    } else if (choice < 42) {
      input.kind = Input::kMerge;
      updates = Pick<uint64_t>(random_, {1, 1, 2, 3});
    } else if (choice < 60) {
      input.packet.body = Ping{seq, random_.Chance(7, 8) ? table_.self()->name : peer->name};
    } else if (choice < 70) {
      input.packet.body = PingRequest{seq, peer->name, DrawProfile(DrawNumber())->address};
    } else if (choice < 73) {
      input.packet.body = Ack{last_seq_ - seq % 3};
    } else if (choice < 77) {
      input.packet.body = Nack{last_seq_ - seq % 3};
    } else if (choice < 88) {
      // A confirmation, often a repeated one.
      for (const auto& [name, row] : table_.rows()) {
        if (row.state != State::kSuspect) continue;
        input.packet.news = {NewsAbout(row, row.state, absl::StrCat("Node", random_.Below(5)))};
      }
      return input;
    } else if (choice < 91) {
      Profile profile = *DrawProfile(0);
      profile.name = table_.self()->name;
      profile.id = table_.self()->id;
      return {.kind = Input::kUpdate, .profile = std::make_shared<const Profile>(profile)};
    } else if (choice < 96) {
      return {.kind = Input::kForceLeave, .name = peer->name, .prune = random_.Chance(1, 2)};
    } else if (choice < 98) {
      return {.kind = Input::kForget, .name = Pick(random_, {"dc1", "dc2", "dc3"})};
    } else {
      return {.kind = table_.left_at() || !table_.named() ? Input::kLeave : Input::kTick};
    }
    for (; updates > 0; --updates)
      input.packet.news.push_back(DrawNews(input.kind == Input::kMerge));
    return input;
  }

  // Peers answer in time, late, twice or not at all.
  void Respond(const gossip::Outgoing& sent) {
    Input response{Input::kPacket, sent.to};
    if (const auto* ping = std::get_if<Ping>(&sent.packet.body)) {
      last_seq_ = ping->seq;
      if (!random_.Chance(responsive_, 10)) return;
      Coordinate place{.height = random_.Chance(1, 10) ? NAN : 0.001, .error = 0.5};
      place.vec[random_.Below(place.vec.size())] = 1 + ToSeconds(Below(50ms));
      response.packet.body =
          Ack{ping->seq, random_.Chance(1, 10) ? std::nullopt : std::optional(place)};
    } else if (const auto* request = std::get_if<PingRequest>(&sent.packet.body)) {
      if (random_.Chance(1, 4)) return;
      response.packet.body = Nack{request->seq};
    } else {
      return;
    }
    for (int copies = Pick(random_, {1, 1, 1, 1, 2}); copies > 0; --copies) {
      planned_.emplace(now_ + Below(Pick<Duration>(random_, {50ms, 100ms, 1s})), response);
    }
  }

  void Feed(const Input& input, Instant time) {
    switch (input.kind) {
      case Input::kStart:
        return;
      case Input::kTick:
        return real_.Tick(time);
      case Input::kPacket:
        return real_.Receive(time, input.from, input.packet);
      case Input::kMerge:
        return real_.Merge(time, input.packet.news);
      case Input::kUpdate:
        run_.Expect(real_.Update(time, *input.profile).ok(), "api", "a valid update is refused");
        return;
      case Input::kLeave:
        return real_.Leave(time);
      case Input::kForceLeave: {
        const absl::Status status = real_.ForceLeave(time, input.name, input.prune);
        run_.Expect(table_.Find(input.name) != nullptr ? status.ok() : absl::IsNotFound(status),
                    "api", "force-leave of ", input.name, " returns ", status.ToString());
        return;
      }
      case Input::kForget:
        real_.Forget(time, [&](const Profile& each) { return each.datacenter == input.name; });
    }
  }

  void Do(const Input& input, Instant time) {
    if (over_) return;
    ++steps_;
    std::string updates;
    for (const News& news : input.packet.news) absl::StrAppend(&updates, "; ", Describe(news));
    run_.Note(ToMicros(time - Instant{}), " us: ", kInputs[input.kind], " ", input.name,
              input.from.host, " body ", input.packet.body.index(), updates);

    Step step(input, std::max(now_, time));
    const Duration late = step.now - std::max(now_, real_.NextDeadline());
    if (options_.stall_aware && late >= options_.probe_timeout / 2) step.stall = late;
    now_ = step.now;
    Feed(input, time);
    if (real_.HasReady()) {
      step.ready = real_.TakeReady();
      const gossip::Ready& ready = step.ready;
      step.Expect(ready.packets.size() + ready.events.size() + ready.exchanges.size() > 0 ||
                      ready.stream_ping,
                  "wake-ups", "HasReady without output");
    }
    step.uses.resize(step.ready.packets.size());
    table_.Apply(step);
    detector_.Check(step, real_);
    table_.Check(step, real_);
    traffic_.Check(step, real_);
    const Instant deadline = real_.NextDeadline();
    step.Expect(deadline >= step.wake.earliest, "wake-ups", "the deadline precedes every timer");
    step.Expect(deadline <= step.wake.latest, "wake-ups", "the deadline misses a timer");
    if (random_.Chance(1, 25)) Audit(step);

    over_ = step.ambiguous;
    if (!over_)
      run_.Expect(step.oracle == nullptr, step.oracle ? step.oracle : "step", step.finding);
    for (const gossip::Outgoing& sent : step.ready.packets) Respond(sent);
  }

  // Checks the member list and invalid updates. An exchange with the member as it was at the last
  // audit must carry exactly the differences.
  void Audit(Step& step) {
    std::set<std::string> versions;
    std::vector<std::string> listed, visible;
    const std::vector<News> state = real_.StateBeyond(now_, audited_marks_);
    size_t next = 0;
    for (const auto& [name, row] : table_.rows()) {
      const bool pruned = row.state == State::kLeft && now_ - row.since >= table_.pruned_age();
      if (!pruned) visible.push_back(row.profile->name);
      const std::string version = absl::StrCat(row.profile->name, " ", row.profile->id, " ",
                                               row.incarnation, StateName(row.state), pruned);
      versions.insert(version);
      if (audited_versions_.contains(version)) continue;
      News news = NewsAbout(row, row.state,
                            row.state == State::kSuspect ? row.accusers[0] : table_.self()->name);
      news.profile = row.profile;
      news.age = IsUp(row.state) ? 0s : now_ - row.since;
      step.Expect(next < state.size() && SameNews(state[next++], news), "exchange",
                  "the differences omit or misreport ", name);
    }
    step.Expect(next == state.size(), "exchange", "an exchange repeats what the peer knows");
    audited_versions_ = std::move(versions);
    audited_marks_ = real_.Marks();
    real_.ForEachMember([&](const Member& member) { listed.push_back(member.profile->name); });
    step.Expect(listed == visible, "member-table",
                "the list is not the table without pruned members");
    CheckIndexes(step);
    step.Expect(!real_.Find("nobody") && !real_.CoordinateOf("nobody"), "api",
                "finds an unknown name");

    Profile invalid = *table_.self();
    *Pick(random_, {&invalid.name, &invalid.id, &invalid.role}) += "x";
    if (invalid.role != table_.self()->role) invalid.address.port = 0;
    step.Expect(absl::IsInvalidArgument(real_.Update(now_, invalid)), "api",
                "an update with another name, another ID or no port is accepted");
  }

  void CheckIndexes(auto& step) {
    std::vector<const Member*> servers, indexed;
    std::map<State, size_t> counts;
    real_.ForEachMember([&](const Member& member) {
      ++counts[member.state];
      if (member.profile->role == konsul::gossip::kServerRole) servers.push_back(&member);
    });
    real_.ForEachServer([&](const Member& member) { indexed.push_back(&member); });
    step.Expect(servers == indexed && counts[State::kFailed] == real_.members_failed() &&
                    counts[State::kLeft] == real_.members_left(),
                "member-table", "the servers or the counts differ from the list");
  }

  TrialRun& run_;
  env::Random& random_;
  const gossip::Options options_;
  const size_t peers_;
  Totals& totals_;

  // The mix of inputs. A calm pool gets few updates and no new members, so rounds complete.
  const bool calm_ = random_.Chance(1, 4);
  const Duration pace_ = calm_ ? 8s : Pick<Duration>(random_, {300ms, 1s, 3s});
  const uint64_t responsive_ = calm_ ? 10 : Pick<uint64_t>(random_, {2, 6, 9});  // in tenths
  const uint64_t about_self_ = calm_ ? 0 : Pick<uint64_t>(random_, {0, 1, 3, 7});
  const uint64_t since_ms_ = Pick<uint64_t>(random_, {1000, 1000, 1000, kIncarnationBound});

  Instant now_ = Instant{} + 1h, next_input_ = now_;
  Membership table_{options_, std::make_shared<const Profile>(PeerProfile(0, since_ms_))};
  Detector detector_{options_, table_, totals_, now_};
  Traffic traffic_{options_, table_, totals_, now_};
  gossip::Gossip real_{options_, *table_.self(), env::Random(random_.Next()), now_};

  std::multimap<Instant, Input> planned_;
  uint32_t last_seq_ = 0;
  std::vector<uint64_t> audited_marks_;
  std::set<std::string> audited_versions_;
  int steps_ = 0;
  bool over_ = false;
};

}  // namespace

void MemberTrial(TrialRun& run) {
  env::Random& random = run.random();
  Totals totals;
  // Timeouts and intervals grow with the pool.
  for (const size_t peers : {size_t{12}, size_t{20}, Pick<size_t>(random, {33, 34, 40, 65, 100})}) {
    gossip::Options options = DrawOptions(random);
    options.members_max = 200;
    options.exchange_interval = 2s;
    options.news_max = 32;
    options.packet_bytes = random.Between(150, 400);
    Episode(run, totals, options, peers).Run(200);
  }
  for (int steps = 0; steps < kStepsPerSeed && run.ok();) {
    const gossip::Options options = DrawOptions(random);
    steps += Episode(run, totals, options, random.Between(1, 7)).Run(400);
  }
  for (const auto [observed, expected] : totals.reconnects) {
    run.Expect(observed < expected + 5 * std::sqrt(expected) + 5, "reconnect", observed,
               " attempts, expected about ", expected);
  }
  run.Expect(totals.reshuffled || totals.stable_probes < 200, "round-robin",
             "the order of probes never changes");
}

}  // namespace konsul::sim::gossip_trial
