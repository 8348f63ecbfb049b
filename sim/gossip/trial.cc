#include "sim/gossip/trial.h"

#include <map>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/gossip/pool.h"

namespace konsul::sim {
namespace {

using Condition = GossipPool::Condition;
using gossip::State;

constexpr Duration kAgreeWithin = 5min;

// A pool, and what is true of its members.
class World {
 public:
  explicit World(const PoolOptions& options) : pool(options) {
    pool.SetObserver([this](size_t member, const gossip::Event& event) {
      events[{member, event.member.profile->name}].push_back(event.kind);
      if (event.kind != gossip::Event::Kind::kFailed || !first_failure.empty()) return;
      first_failure = absl::StrCat("after ", ToMillis(pool.now() - Time{}), " ms ", NameOf(member),
                                   " takes ", event.member.profile->name, " for failed");
    });
  }

  static std::string NameOf(size_t member) { return absl::StrCat("m", member); }

  // Each joins through one that is there already.
  void Add(size_t count) {
    for (; count > 0; --count) {
      const size_t member = pool.Add(NameOf(pool.size()));
      is_up.push_back(true);
      if (member > 0) pool.Join(member, member / 2);
    }
  }
  void Kill(size_t member) {
    pool.Kill(member);
    is_up[member] = false;
  }
  void Leave(size_t member) {
    pool.at(member)->Leave(pool.Now());
    pool.Pump(member);
    while (!pool.at(member)->has_left(pool.Now())) pool.RunFor(100ms);
    Kill(member);
  }
  void Heal() {
    pool.SetFaults({});
    for (size_t member = 0; member < pool.size(); ++member) {
      pool.SetSide(member, 0);
      pool.SetCondition(member, Condition::kWell);
    }
  }

  // The first thing in which a member is wrong, or two differ; empty when there is none.
  std::string Disagreement() {
    for (size_t of = 0; of < is_up.size(); ++of) {
      std::optional<State> first;
      for (size_t member = 0; member < is_up.size(); ++member) {
        if (!is_up[member]) continue;
        const auto known = pool.at(member)->Find(NameOf(of));
        // Who was gone before anybody heard of it need not be known.
        if (!known && !is_up[of]) continue;
        const bool is_true =
            known && (is_up[of] ? known->state == State::kAlive : !gossip::IsUp(known->state));
        if (is_true && known->state == first.value_or(known->state)) {
          first = known->state;
          continue;
        }
        return absl::StrCat(NameOf(of), " is ", is_up[of] ? "up" : "gone", ", for ", NameOf(member),
                            " it is ", known ? gossip::StateName(known->state) : "unknown",
                            first ? ", for others " : "", first ? gossip::StateName(*first) : "");
      }
    }
    return "";
  }
  std::string AwaitAgreement() {
    const Time began = pool.now();
    while (pool.now() - began < kAgreeWithin) {
      if (Disagreement().empty()) return "";
      pool.RunFor(1s);
    }
    return absl::StrCat("agreement: ", Disagreement());
  }

  GossipPool pool;
  std::vector<bool> is_up;
  std::string first_failure;
  // By the member that reported them and the name that they concern.
  std::map<std::pair<size_t, std::string>, std::vector<gossip::Event::Kind>> events;
};

std::string TryCalm(World& world, env::Random random) {
  world.Add(random.Between(2, 40));
  world.pool.RunFor(random.Chance(1, 2) ? 5min : 1min);
  if (!world.first_failure.empty()) return "false-failure: " + world.first_failure;
  for (size_t member = 0; member < world.pool.size(); ++member) {
    if (world.pool.at(member)->counters().failed_probes == 0) continue;
    return absl::StrCat("false-failure: ", World::NameOf(member), " has suspected somebody");
  }
  return world.AwaitAgreement();
}

std::string TryLossy(World& world, env::Random random) {
  world.pool.SetFaults({.lost = 10, .doubled = 10, .late = 10});
  world.Add(random.Between(5, 40));
  for (int minute = 0; minute < 3; ++minute) {
    world.pool.RunFor(1min);
    const size_t leaver = random.Below(world.is_up.size());
    if (leaver > 0 && world.is_up[leaver]) world.Leave(leaver);
  }
  world.pool.RunFor(1min);
  if (!world.first_failure.empty()) return "false-failure: " + world.first_failure;
  world.Heal();
  return world.AwaitAgreement();
}

// One thing that happens to a pool.
void Break(World& world, env::Random& random) {
  const size_t member = random.Below(world.is_up.size());
  switch (random.Below(8)) {
    case 0:
      if (world.is_up[member] && member > 0) world.Kill(member);
      break;
    case 1:
      if (world.is_up[member]) break;
      world.pool.Restart(member, {.address = random.Chance(1, 4),
                                  .id = random.Chance(1, 4),
                                  .clock_behind = random.Chance(1, 4) ? 1h : 0h});
      world.pool.Join(member, 0);
      world.is_up[member] = true;
      break;
    case 2:
      if (world.is_up[member] && member > 0) world.Leave(member);
      break;
    case 3:
      world.pool.SetCondition(member, random.Chance(1, 2) ? Condition::kSlow : Condition::kStopped);
      break;
    case 4:
      world.pool.SetCondition(member, Condition::kWell);
      break;
    case 5:
      world.pool.SetFaults({.lost = static_cast<uint32_t>(random.Below(50)),
                            .doubled = static_cast<uint32_t>(random.Below(50)),
                            .late = static_cast<uint32_t>(random.Below(50))});
      break;
    case 6:
      for (size_t each = 0; each < world.is_up.size(); ++each) {
        world.pool.SetSide(each, static_cast<int>(random.Below(2)));
      }
      break;
    default:
      world.Add(1);
  }
}

std::string TryFaults(World& world, env::Random random) {
  world.Add(random.Between(2, 24));
  world.pool.RunFor(5s);
  for (uint64_t step = random.Below(40); step > 0; --step) {
    Break(world, random);
    world.pool.RunFor(std::chrono::milliseconds(random.Below(20'000)));
  }
  world.Heal();
  for (size_t member = 1; member < world.is_up.size(); ++member) {
    // Who joined while there was nobody to be reached knows nobody, and its operator tries again.
    if (world.is_up[member]) world.pool.Join(member, 0);
  }
  return world.AwaitAgreement();
}

// The node that all take for the twin; nothing when they differ, or know of none.
std::optional<size_t> TheTwin(GossipPool& pool) {
  std::optional<size_t> found;
  for (size_t member = 0; member < pool.size(); ++member) {
    if (pool.at(member) == nullptr) continue;
    const auto known = pool.at(member)->Find("twin");
    if (!known || !gossip::IsUp(known->state)) return std::nullopt;
    const size_t holder = GossipPool::MemberAt(known->profile->address);
    if (found.value_or(holder) != holder) return std::nullopt;
    found = holder;
  }
  return found;
}

std::string TryTwins(World& world, env::Random random) {
  GossipPool& pool = world.pool;
  pool.SetFaults({.lost = static_cast<uint32_t>(random.Below(10)), .late = 10});
  const size_t others = random.Between(1, 12);
  for (size_t i = 0; i < others; ++i) {
    pool.Add(World::NameOf(i));
    if (i > 0) pool.Join(i, 0);
  }
  for (int i = 0; i < 2; ++i) {
    pool.Join(pool.Add("twin"), random.Below(others));
    pool.RunFor(std::chrono::milliseconds(random.Below(30'000)));
  }
  pool.RunFor(2min);
  const std::optional<size_t> first = TheTwin(pool);
  if (!first) return "one-name: the others differ about who has it";
  const size_t second = *first == others ? others + 1 : others;
  if (!pool.at(second)->name_taken_by()) return "one-name: the other one does not know of it";
  pool.Kill(*first);
  pool.RunFor(3min);
  if (TheTwin(pool) != second) return "one-name: the other one does not get it when it is free";
  return "";
}

// One change at a time in a healthy pool. Nearly every other member has to report it in time, by
// exactly these events, and nobody may report anything else.
class Steps {
 public:
  using Kind = gossip::Event::Kind;

  Steps(World& world, env::Random random) : world_(world), pool_(world.pool), random_(random) {}

  std::string Run() {
    world_.Add(random_.Between(4, 30));
    finding_ = world_.AwaitAgreement();
    pool_.RunFor(1min);
    world_.events.clear();
    Idle();
    constexpr void (Steps::* kAll[])(size_t) = {&Steps::Retag, &Steps::Crash, &Steps::Leave,
                                                &Steps::Accuse, &Steps::Stall};
    for (int i = 0; i < 8 && finding_.empty(); ++i)
      (this->*kAll[random_.Below(std::size(kAll))])(random_.Between(1, pool_.size() - 1));
    return finding_;
  }

 private:
  void Require(bool holds, const char* oracle, absl::string_view otherwise) {
    if (!holds && finding_.empty()) finding_ = absl::StrCat(oracle, ": ", otherwise);
  }
  // Suspicions and refutations may overtake each other, so they are left out unless `quiet`.
  void Expect(const char* what, size_t of, std::vector<Kind> expected, Duration within,
              bool quiet = true) {
    pool_.RunFor(within);
    size_t missed = 0;
    for (size_t member = 0; member < pool_.size(); ++member) {
      for (size_t about = 0; about < pool_.size() && member != of; ++about) {
        std::vector<Kind> seen = world_.events[{member, World::NameOf(about)}];
        if (!quiet && about == of)
          std::erase_if(
              seen, [](Kind kind) { return kind == Kind::kSuspected || kind == Kind::kRefuted; });
        // Gossip misses a member now and then, which then learns from an exchange of states.
        if (about == of && seen.empty() && !expected.empty() && ++missed <= 2) continue;
        Require(seen == (about == of ? expected : std::vector<Kind>()), "dissemination",
                absl::StrCat(ToSeconds(within), " s after m", of, " ", what, ", m", member,
                             " has reported ", seen.size(), " events about m", about,
                             ", not the expected ones"));
      }
    }
    if (missed > 0) pool_.RunFor(3min);
    world_.events.clear();
  }

  // A ping and an acknowledgement per second, good health and usable coordinates.
  void Idle() {
    const uint64_t before = pool_.at(0)->counters().packets, exchanged = pool_.exchanged_bytes();
    Expect("did nothing", 0, {}, 5min);
    const uint64_t packets = pool_.at(0)->counters().packets - before;
    Require(packets >= 500 && packets <= 700, "idle-cost",
            absl::StrCat("m0 sent ", packets, " packets in 300 s"));
    // Every 30 s, each member exchanges two lists of eight-byte marks, and no state.
    const uint64_t bytes = pool_.exchanged_bytes() - exchanged,
                   marks = 10 * pool_.size() * pool_.size() * 16;
    Require(bytes >= marks / 2 && bytes <= 2 * marks, "idle-cost",
            absl::StrCat("exchanges took ", bytes, " bytes"));
    for (size_t member = 1; member < pool_.size(); ++member) {
      const auto here = pool_.at(0)->CoordinateOf("m0"),
                 there = pool_.at(0)->CoordinateOf(World::NameOf(member));
      const Duration estimate = here && there ? gossip::RoundTrip(*here, *there) : Duration::max();
      Require(estimate > 0us && estimate < 10ms, "coordinates",
              absl::StrCat("round trips take 0.2 to 4 ms; m0 estimates ", estimate.count(),
                           " ns to m", member));
      Require(pool_.at(member)->health() == 0, "false-failure", "a healthy member doubts itself");
    }
  }

  void Retag(size_t member) {
    gossip::Profile profile = pool_.at(member)->self();
    profile.tags = {{"tag", absl::StrCat(random_.Next())}};
    Require(pool_.at(member)->Update(pool_.Now(), profile).ok(), "dissemination",
            "an update is refused");
    pool_.Pump(member);
    Expect("changed a tag", member, {Kind::kUpdated}, kSpread);
  }

  void Crash(size_t member) {
    world_.Kill(member);
    Expect("crashed", member, {}, 3s, false);
    Expect("crashed", member, {Kind::kFailed}, kDetection, false);
    if (random_.Chance(1, 2)) {
      ForceLeave(member);
      Expect("was forced to leave", member, {Kind::kLeft}, kSpread);
    }
    Return(member);
  }

  void Leave(size_t member) {
    const Time began = pool_.now();
    world_.Leave(member);
    Require(pool_.now() - began < 3s, "dissemination", "leaving takes too long");
    Expect("left", member, {Kind::kLeft}, kSpread, false);
    Return(member);
  }

  // A live member objects.
  void Accuse(size_t member) {
    ForceLeave(member);
    pool_.RunFor(2 * kSpread);
    Require(world_.AwaitAgreement().empty(), "false-failure", "a live member was forced to leave");
    pool_.RunFor(2min);
    world_.events.clear();
  }

  // Shorter than any suspicion. When it resumes, its expired timers accuse nobody.
  void Stall(size_t member) {
    pool_.SetCondition(member, Condition::kStopped);
    pool_.RunFor(std::chrono::milliseconds(random_.Between(500, 3000)));
    pool_.SetCondition(member, Condition::kWell);
    Expect("stalled", member, {}, kDetection, false);
  }

  void ForceLeave(size_t member) {
    Require(pool_.at(0)->ForceLeave(pool_.Now(), World::NameOf(member)).ok(), "dissemination",
            "force-leave fails");
    pool_.Pump(0);
  }

  void Return(size_t member) {
    pool_.Restart(member, {});
    pool_.Join(member, 0);
    world_.is_up[member] = true;
    Expect("returned", member, {Kind::kJoined}, kSpread);
  }

  // Both are less than the interval between exchanges of full states, which would hide lost news.
  static constexpr Duration kSpread = 5s, kDetection = 20s;

  World& world_;
  GossipPool& pool_;
  env::Random random_;
  std::string finding_;
};

std::string TrySteps(World& world, env::Random random) { return Steps(world, random).Run(); }

template <std::string (*kTrial)(World&, env::Random)>
PoolVerdict Run(uint64_t seed) {
  World world({.seed = seed});
  std::string finding = kTrial(world, env::Random(seed).Fork("trial"));
  return {std::move(finding), world.pool.now() - Time{}};
}

}  // namespace

const std::vector<PoolTrial>& PoolTrials() {
  static const auto* const all = new std::vector<PoolTrial>{
      {"gossip-calm", "members join, and nothing is wrong", &Run<&TryCalm>},
      {"gossip-lossy", "packets are lost, come twice and late; some members say good-bye",
       &Run<&TryLossy>},
      {"gossip-faults",
       "members die, come back as others, are slow or stopped; partitions, lost packets",
       &Run<&TryFaults>},
      {"gossip-twins", "two nodes claim one name", &Run<&TryTwins>},
      {"gossip-steps", "single changes reach every member in time; an idle pool is cheap",
       &Run<&TrySteps>},
  };
  return *all;
}

const PoolTrial* FindPoolTrial(absl::string_view name) {
  for (const PoolTrial& trial : PoolTrials()) {
    if (trial.name == name) return &trial;
  }
  return nullptr;
}

}  // namespace konsul::sim
