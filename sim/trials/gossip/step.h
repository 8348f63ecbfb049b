// One input to a gossip member, its output, and the expectations that the oracles derive from the
// input. The episode owns a Step until all oracles have seen it. Nothing here suspends.
#ifndef KONSUL_SIM_TRIALS_GOSSIP_STEP_H_
#define KONSUL_SIM_TRIALS_GOSSIP_STEP_H_

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/gossip/gossip.h"
#include "sim/trials/trial.h"

namespace konsul::sim::gossip_trial {

using gossip::Coordinate, gossip::Event, gossip::Member, gossip::News, gossip::Packet;
using gossip::Profile, gossip::State;
using ProfilePtr = std::shared_ptr<const Profile>;

struct Input {
  enum Kind : uint8_t { kStart, kTick, kPacket, kMerge, kUpdate, kLeave, kForceLeave, kForget };
  Kind kind = kTick;
  env::Endpoint from;
  Packet packet;       // kMerge uses only the updates
  ProfilePtr profile;  // kUpdate
  std::string name;    // kForceLeave: the member; kForget: the datacenter
  bool prune = false;
};

// The period in which a timer with a random phase must fire.
struct Window {
  Instant earliest, latest;
};

// An update that the member has to disseminate.
struct Rumor {
  News news;
  std::string unless_queued;  // a reminder, omitted while an update about this name is queued
  uint32_t sent = 0;
  int serial = 0;
};

struct Step {
  Step(const Input& given, Instant time) : input(given), now(time) {}

  bool is_tick() const { return input.kind == Input::kTick; }
  bool has_claimed() const { return std::ranges::any_of(uses, std::identity()); }

  // Only the first failure is kept. The episode reports it unless the step is ambiguous.
  bool Expect(bool holds, const char* name, absl::string_view text, absl::string_view detail = "") {
    if (!holds && oracle == nullptr) {
      oracle = name;
      finding = absl::StrCat(text, detail);
    }
    return holds;
  }

  // Accounts for the first unclaimed packet that `matches`. Null if there is none.
  const gossip::Outgoing* Claim(absl::FunctionRef<bool(const gossip::Outgoing&)> matches);
  // Requires a claimed packet to begin with `news`, which does not count as a retransmission.
  void ExpectFirst(const gossip::Outgoing& sent, const News& news);
  // Requires a packet to `to` with this body. A ping may have any sequence number.
  const gossip::Outgoing* ExpectPacket(const char* name, const env::Endpoint& to,
                                       const decltype(Packet::body)& body);

  // Judges a periodic timer after a tick and moves `window` to its next period. Unless `visible`,
  // the timer may have fired without any output.
  void ExpectTimer(const char* name, Window& window, bool fired, bool visible, Duration shortest,
                   Duration longest);
  // Registers a pending timer. The member's next deadline must be that of the first one.
  void Pending(Window timer) {
    wake = {std::min(wake.earliest, timer.earliest), std::min(wake.latest, timer.latest)};
  }
  void Pending(Instant timer) { Pending({timer, timer}); }

  const Input& input;
  const Instant now;
  Duration stall{};  // by how much the process overslept, if that counts as a stall
  gossip::Ready ready;

  enum Use : uint8_t { kUnclaimed, kClaimed, kWithFirst };
  std::vector<Use> uses;  // one per packet
  std::vector<Rumor> rumors;
  bool drops_rumors = false;
  int refutations = 0;
  size_t up_min = 0, up_max = 0;  // during the step
  std::optional<Instant> exchange_at;
  Instant exchange_by = Instant::Never();
  Window wake{Instant::Never(), Instant::Never()};

  // Some packet may have been sent before the step's last rumor was queued.
  bool interleaved = false;
  // The protocol allows several outcomes that the oracles cannot tell apart. This ends the episode.
  bool ambiguous = false;
  const char* oracle = nullptr;
  std::string finding;
};

News NewsAbout(const Member& member, State state, const std::string& from = "");
bool SameNews(const News& a, const News& b);
std::string Describe(const News& news);

// Checks one Vivaldi update (Dabek et al., figure 3, with heights). Returns what is wrong, or "".
std::string CheckSample(const Coordinate& before, const Coordinate& other, Duration round_trip,
                        const Coordinate& after);

void MemberTrial(TrialRun& run);
void VivaldiTrial(TrialRun& run);

}  // namespace konsul::sim::gossip_trial

#endif  // KONSUL_SIM_TRIALS_GOSSIP_STEP_H_
