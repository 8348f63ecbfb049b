// The state of one member and the rules on it. Private to core/gossip.
//
//   news.cc       what a piece of news changes (SWIM 4.2), and refutations
//   suspicion.cc  how long a suspicion lasts (Lifeguard IV-B)
//   probe.cc      asking members, by oneself and through others (SWIM 3.1, 4.3; Lifeguard IV-A)
//   conflict.cc   two nodes that claim one name
//   exchange.cc   full states, good-byes
//   gossip.cc     timers, output, and the public class
#ifndef KONSUL_CORE_GOSSIP_CORE_H_
#define KONSUL_CORE_GOSSIP_CORE_H_

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/functional/function_ref.h"
#include "absl/strings/match.h"
#include "core/gossip/broadcasts.h"
#include "core/gossip/gossip.h"

namespace konsul::gossip {

// Between two attempts to tell the same thing to the same member.
inline constexpr Duration kTellPause = 5s;
// Incarnations begin at the time in milliseconds. This is the year 2109, later than a clock with 32
// bits of seconds can show. Core::IsPlausible allows that much above this node's clock.
inline constexpr uint64_t kIncarnationMax = uint64_t{1} << 42;

struct Suspicion {
  Instant began;
  Instant ends;
  Instant asks;                       // this node asks the member by itself
  uint32_t expected = 0;              // confirmations that make it as short as it gets
  std::vector<std::string> accusers;  // the first, and who has confirmed it
};

struct Entry {
  Member member;
  uint64_t number = 0;                 // of its arrival: an order that is the same in each run
  size_t turn = 0;                     // its position in Core::order
  Instant due = Instant::Never();      // see SuspicionIsDue; or what is gone is forgotten
  std::optional<Suspicion> suspicion;  // while suspect
  Instant told = Instant::Past();      // when somebody at its address, or of its name, was told
  std::optional<Coordinate> coordinate;
  // The last ones: one that a busy process has made long says nothing of the network.
  std::array<Duration, 3> round_trips{};
};

// The member that is being asked.
struct Probe {
  News accusation;  // if it does not answer
  uint32_t seq = 0;
  Instant sent;
  Instant indirect_due;  // Never() once others were asked
  Instant ends;
  size_t helpers = 0;
  size_t nacks = 0;
};

// A ping on behalf of another member.
struct Relay {
  env::Endpoint asker;
  uint32_t seq = 0;  // the asker's
  Instant nack_due;  // Never() once it was sent
  Instant ends;
};

// Another node has this node's name. It is being asked whether it is there.
struct NameConflict {
  std::shared_ptr<const Profile> rival;
  uint64_t incarnation = 0;  // the rival's
  uint32_t seq = 0;
  Instant ends;
  bool others_asked = false;
};

// What is to be told of a member.
News NewsOf(const Member& member, State state, const std::string& from = "");

struct Gossip::Core {
  Core(const Options& options, Profile profile, env::Random stream, Instant time);

  // ---- news.cc
  void Learn(const News& news);
  void LearnAboutSelf(const News& news);
  void LearnAlive(const News& news);
  void LearnDoubts(const News& news);
  void LearnOfReturn(Entry& entry, const News& news);
  // This node is alive, in an incarnation above `above`.
  void Announce(uint64_t above);
  void Broadcast(News news);
  void SetState(Entry& entry, State state, Event::Kind event, const std::string& from = "");
  void SetDue(Entry& entry, Instant due);
  Entry* Find(absl::string_view name) const;
  // Null when there is no room. It counts as having left at first.
  Entry* Insert(const std::string& name, std::shared_ptr<const Profile> profile);
  void Forget(Entry& entry);
  void SwapTurns(size_t one, size_t other);
  // Who is pruned counts as having left long ago, but not so long that it is forgotten before
  // everybody knows it: whoever does not would bring it back.
  Duration PrunedAge() const { return options.reap_left - options.reap_left / 1000; }
  bool IsPruned(const Member& member) const {
    return member.state == State::kLeft && now - member.since >= PrunedAge();
  }
  void NoteAge(Entry& entry, const News& news);

  // ---- suspicion.cc
  void BeginSuspicion(Entry& entry, const News& news);
  void Confirm(Entry& entry, const News& news);
  void SuspicionIsDue(Entry& entry);
  Duration ShortestSuspicion() const;
  Duration SuspicionTimeout(const Suspicion& suspicion) const;

  // ---- probe.cc
  void StartProbe();
  void AskOthers();
  void ProbeFailed();
  Entry* NextTarget();
  // `doubts`: the packet says that this node is suspected, or gone.
  void HandlePing(const env::Endpoint& from, const Ping& ping, bool doubts);
  void AskWhoIsBack(const env::Endpoint& asker);
  void HandlePingRequest(const env::Endpoint& from, const PingRequest& request);
  void HandleAck(const Ack& ack);
  void NoteRoundTrip(const Coordinate& coordinate);
  void HandleNack(const Nack& nack);
  void TickRelays();
  void ChangeHealth(int by);
  int64_t Slowness() const { return options.health_aware_probes ? 1 + int64_t{health} : 1; }

  // ---- conflict.cc
  void TellBoth(Entry& entry, const News& claim);
  void TellClaimant(Entry& entry, const env::Endpoint& claimant);
  void AskRival(const News& rival);
  void AskOthersForRival();
  void RivalAnswered();
  void RivalHasOtherKey(uint32_t seq);
  void GiveUpName(const NameConflict& lost);
  void ReclaimName();
  void EndWithholding();

  // ---- exchange.cc
  uint64_t MarkOf(const Member& member) const;
  std::vector<uint64_t> Marks(const Pause& pause) const;
  std::vector<News> StateBeyond(Instant time, const std::vector<uint64_t>& marks,
                                const Pause& pause) const;
  void Merge(const std::vector<News>& state, const Pause& pause);
  bool IsUnknownPast(const News& news) const;
  void LearnOfThePast(const News& news);
  void StartExchange();
  void Reconnect();
  Duration ExchangeInterval() const;
  void Leave();

  // ---- gossip.cc
  void Receive(const env::Endpoint& from, const Packet& packet);
  void Tick();
  // Before each input.
  void Advance(Instant time);
  void NoteStall(Duration missed);
  void SendGossip();
  Instant NextDeadline() const;
  // With as many news as fit; `first` (if any) before all others.
  void Send(const env::Endpoint& to, decltype(Packet::body) body, const News* first = nullptr);
  void Emit(Event::Kind kind, Member& member, const std::string& from = "");
  // In the order of names.
  void ForEach(absl::FunctionRef<void(const Entry&)> visit, const Pause& pause) const;
  // Up to `count` different members that are not this node.
  std::vector<Entry*> PickRandom(size_t count, absl::FunctionRef<bool(const Entry&)> may);
  // Between 0 and `most`, so that members which began together do not act together.
  Duration Spread(Duration most) {
    return Duration(static_cast<int64_t>(random.Below(static_cast<uint64_t>(most.count()) + 1)));
  }
  uint32_t RetransmitLimit() const;
  bool is_member() const { return own != nullptr && !leaving; }
  // Nobody else may have a name that differs by the case of its letters only: the catalog, and DNS,
  // take both for one.
  bool IsOwnName(absl::string_view name) const { return absl::EqualsIgnoreCase(name, self->name); }
  // The limit rises with time. Nobody could refute a forged suspicion at a fixed one.
  bool IsPlausible(const News& news) const {
    const auto age_ms = static_cast<uint64_t>((now - started) / 1ms);
    return news.incarnation <= kIncarnationMax + std::min(self->since_ms, kIncarnationMax) + age_ms;
  }
  size_t others_up() const { return up - (is_member() ? 1 : 0); }

  const Options options;
  env::Random random;
  Position position;
  Instant now;  // of the latest input
  const Instant started = now;
  std::shared_ptr<const Profile> self;
  const uint32_t holder;
  uint64_t incarnation;

  std::map<std::string, Entry> entries;                    // everybody by name in lower case
  absl::flat_hash_map<absl::string_view, Entry*> by_name;  // the same, to be found quickly
  std::map<std::string, const Member*> servers;  // those among them, as of their last event
  Entry* own = nullptr;                          // of this node; null while its name is taken
  std::vector<Entry*> order;                     // of probes; shuffled after each round
  size_t next_target = 0;
  std::map<std::pair<Instant, uint64_t>, Entry*> dues;  // by (due, number)
  uint64_t arrivals = 0;
  uint64_t changes = 0;
  size_t up = 0;
  size_t failed = 0;

  Broadcasts broadcasts;
  bool quiet = false;  // what is learned of others now need not be told
  uint32_t health = 0;
  uint32_t next_seq;
  std::optional<Probe> probe;
  std::map<uint32_t, Relay> relays;  // by the number of this node's ping

  // Each member re-probes each suspect, which would flood the network when a whole zone fails.
  static constexpr size_t kReprobesMax = 512;
  size_t reprobes = 0;  // until:
  Instant reprobes_until = Instant::Past();

  std::optional<NameConflict> conflict;
  Instant next_conflict = Instant::Past();
  bool withholds = false;  // see Gossip::Withhold
  bool has_moved = false;
  bool is_copy = false;  // it never takes the name, not even while its original is down

  bool leaving = false;
  Instant leave_ends;

  // Until then this node may not know all that are there.
  static constexpr Duration kNewFor = 1min;
  const Instant new_until;
  Instant stranger_told = Instant::Past();  // that this node has asked one that it does not know

  Instant probe_due;
  Instant gossip_due;  // counts while there are news
  Instant exchange_due;
  Instant reconnect_due;

  Ready out;
  Counters counters;
};

}  // namespace konsul::gossip

#endif  // KONSUL_CORE_GOSSIP_CORE_H_
