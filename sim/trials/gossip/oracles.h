// The oracles of the `gossip-member` trial. Each follows one part of the protocol from a member's
// inputs and outputs, and accepts any of its random choices. The episode owns them and shows them
// every Step, in the order of this file. Nothing here suspends.
#ifndef KONSUL_SIM_TRIALS_GOSSIP_ORACLES_H_
#define KONSUL_SIM_TRIALS_GOSSIP_ORACLES_H_

#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/trials/gossip/step.h"

namespace konsul::sim::gossip_trial {

inline constexpr uint64_t kIncarnationBound = uint64_t{1} << 42;
// Between two notices about one name, and between two probes of a rival.
inline constexpr Duration kNoticePause = 5s;

// Totals over all episodes of a seed, for properties of random choices.
struct Totals {
  struct Rate {
    double observed = 0, expected = 0;
  };
  // While fewer members have failed than are up; before and after a failed member was reaped.
  Rate reconnects[2];
  int stable_probes = 0;  // in pools where the order of a round can vary
  bool reshuffled = false;
};

struct Row : Member {
  // While suspect.
  std::vector<std::string> accusers;
  size_t confirmations_needed = 0;
  Instant suspected, expires, recheck;

  Instant notified = Instant::Past();
  std::optional<Coordinate> coordinate;
  std::vector<Duration> round_trips;
};

// The member table: precedence of updates (SWIM 4.2), refutation, suspicion timeouts (Lifeguard
// IV-B), name conflicts, leaving, reaping and events.
class Membership {
 public:
  Membership(const gossip::Options& options, ProfilePtr self);

  void Apply(Step& step);
  void Hear(Step& step, const News& news);
  // Returns whether `seq` belongs to the probe of a rival.
  bool RivalAcked(Step& step, uint32_t seq);
  // Compares the table and the step's events with the member's.
  void Check(Step& step, const gossip::Gossip& real);

  Row* Find(absl::string_view name);
  std::map<std::string, Row>& rows() { return rows_; }
  const ProfilePtr& self() const { return self_; }
  bool IsOwnName(absl::string_view name) const;
  bool IsSelf(const Row& row) const { return named_ && IsOwnName(row.profile->name); }
  bool named() const { return named_; }
  std::optional<Instant> left_at() const { return left_at_; }
  bool active() const { return named_ && !left_at_; }
  size_t Count(State state) const;
  size_t up() const { return Count(State::kAlive) + Count(State::kSuspect); }
  size_t others_up() const { return up() - (active() ? 1 : 0); }
  uint64_t admissions() const { return admissions_; }
  Duration pruned_age() const { return options_.reap_left - options_.reap_left / 1000; }
  Instant ReapTime(const Row& row) const;
  // The highest incarnation that it accepts.
  uint64_t BoundAt(Instant now) const {
    return kIncarnationBound + std::min(self_->since_ms, kIncarnationBound) +
           static_cast<uint64_t>((now - started_) / 1ms);
  }

 private:
  struct Rival {
    News claim;
    uint32_t seq;
    Instant timeout;
  };

  void Defend(Step& step, const News& news);
  void HearAlive(Step& step, const News& news);
  void HearDoubt(Step& step, Row& row, const News& news);
  void Merge(Step& step, News news);
  void Expire(Step& step);
  void Notify(Step& step, Row& row, const News& claim, bool both);
  void Announce(Step& step, uint64_t above);
  void Reclaim(Step& step);
  void Spread(Step& step, const News& news, const std::string& unless_queued = "") const;
  void Enter(Step& step, Row& row, State state, Event::Kind kind, const std::string& from = "");
  Row* Admit(const ProfilePtr& profile);
  void Reap(absl::FunctionRef<bool(const Row&)> which);
  Duration ShortestSuspicion() const;
  Instant Expiry(const Row& row) const;

  const gossip::Options& options_;
  ProfilePtr self_;
  uint64_t incarnation_;
  Instant started_;
  std::map<std::string, Row> rows_;  // by lower-case name
  std::vector<Event> events_;        // of this step
  uint64_t changes_ = 0, admissions_ = 0;
  bool named_ = true;
  bool first_contact_ = false;  // merging the state of a pool that it has just found
  std::optional<Instant> left_at_;
  std::optional<Rival> rival_;
  Instant rival_probed_ = Instant::Past();
};

// The failure detector: direct and indirect probes (SWIM 3.1), round-robin order (4.3), local
// health and nacks (Lifeguard IV-A), the buddy system (IV-C), and round-trip samples.
class Detector {
 public:
  Detector(const gossip::Options& options, Membership& table, Totals& totals, Instant start);
  void Check(Step& step, const gossip::Gossip& real);

 private:
  struct Probe {
    News accusation;
    uint32_t seq;
    Instant sent, timeout, ends;
    int nacks_missing = 0;
  };
  struct Relay {
    env::Endpoint asker;
    uint32_t seq;
    Instant nack, ends;
  };

  void OnPing(Step& step, const gossip::Ping& ping);
  void OnAck(Step& step, const gossip::Ack& ack, const gossip::Gossip& real);
  void OnTick(Step& step);
  void CheckIndirect(Step& step);
  void CheckNewProbe(Step& step);
  void CheckRound(Step& step, const std::string& target);
  void AddHealth(int change);

  const gossip::Options& options_;
  Membership& table_;
  Totals& totals_;
  const Instant start_;
  int health_ = 0;
  Window next_probe_;
  std::optional<Probe> probe_;
  std::map<uint32_t, Relay> relays_;
  std::set<uint32_t> seqs_;
  Instant stranger_dialled_ = Instant::Past();
  Coordinate position_;
  // For members (a, b): the greatest excess of probes of a over b in any period that ends now.
  std::map<std::pair<std::string, std::string>, int> leads_;
  uint64_t admissions_ = 0;
};

// Dissemination (SWIM 4.1) and anti-entropy: what each packet carries, gossip rounds, the end of a
// graceful leave, and when and with whom the member exchanges states.
class Traffic {
 public:
  Traffic(const gossip::Options& options, Membership& table, Totals& totals, Instant start);
  void Check(Step& step, const gossip::Gossip& real);

  // Set while a gossip round without targets may or may not have emptied the queue. Only ticks are
  // unambiguous until after that time.
  std::optional<Instant> unsettled_until() const { return unsettled_until_; }

 private:
  void Queue(Step& step, const Rumor& rumor);
  void CheckPiggyback(Step& step, const Packet& packet, size_t first);
  void CheckRound(Step& step, bool just_queued);
  void CheckExchanges(Step& step);
  bool IsQueued(const std::string& name) const;
  Duration ExchangeInterval(size_t up) const;

  const gossip::Options& options_;
  Membership& table_;
  Totals& totals_;
  std::vector<Rumor> queue_;  // least sent first, then newest first
  int serial_ = 0;
  Window round_{}, exchange_, reconnect_;
  std::optional<Instant> unsettled_until_;
  Instant last_tick_;
  bool has_reaped_ = false;
};

}  // namespace konsul::sim::gossip_trial

#endif  // KONSUL_SIM_TRIALS_GOSSIP_ORACLES_H_
