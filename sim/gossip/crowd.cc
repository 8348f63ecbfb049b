#include "sim/gossip/crowd.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <deque>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/env/random.h"
#include "core/gossip/broadcasts.h"
#include "core/gossip/gossip.h"

namespace konsul::sim {
namespace {

// A member's name and host are its number. The servers come first, then the killed agents.
class Crowd {
 public:
  Crowd(uint64_t seed, size_t size) : random_(seed), agents_(size) {
    std::vector<gossip::News> all;
    for (size_t i = 0; i < size; ++i) {
      all.emplace_back(NewsOf(i, gossip::State::kAlive)).profile =
          std::make_shared<gossip::Profile>(gossip::Profile{
              .name = Name(i),
              .id = Name(i),
              .address = {Name(i), 1},
              .role = i < kCrowdServers ? gossip::kServerRole : gossip::kClientRole});
    }
    for (size_t i = 0; i < kCrowdServers; ++i) {
      servers_.emplace_back(options_, *all[i].profile, random_.Fork(Name(i)), now_)
          .Merge(now_, all);
    }
  }

  CrowdResult Run() {
    const size_t agents = agents_.size() - kCrowdServers - kCrowdKilled;
    for (size_t step = 0; now_ < Instant() + 3min && !(result_.all_know && result_.servers_know);
         ++step) {
      now_ = now_ + kStep;
      for (Flying& each : std::exchange(flying_, {})) Deliver(each);
      for (size_t i = 0; i < kCrowdServers; ++i) RunServer(i);
      for (size_t i = kCrowdServers + kCrowdKilled; i < agents_.size(); ++i) RunAgent(i, step + i);
      const auto knows = [](const gossip::Gossip& server) {
        return server.members_failed() >= kCrowdKilled;
      };
      if (!std::all_of(servers_.begin(), servers_.end(), knows)) continue;
      if (!result_.servers_know) result_.servers_know = now_ - Instant();
      if (failures_heard_ == agents * kCrowdKilled) result_.all_know = now_ - Instant();
    }
    result_.members_up = agents_.size();
    for (const gossip::Gossip& server : servers_) {
      result_.members_up = std::min(result_.members_up, server.members_up());
    }
    const double member_seconds = static_cast<double>(agents_.size()) * ToSeconds(now_ - Instant());
    result_.packets /= member_seconds;
    result_.bytes /= member_seconds;
    return result_;
  }

 private:
  static constexpr Duration kStep = 50ms;

  struct Heard {
    absl::InlinedVector<size_t, 4> accusers;
    bool failed = false;
  };
  struct Agent {
    gossip::Broadcasts queue;
    std::array<Heard, kCrowdKilled> heard;
    size_t probed = 0;
  };
  struct Flying {
    size_t from, to;
    gossip::Packet packet;
  };

  static std::string Name(size_t member) {
    return absl::StrCat(absl::Dec(member, absl::kZeroPad12));
  }
  static size_t Number(const std::string& name) {
    size_t member = 0;
    KONSUL_CHECK(absl::SimpleAtoi(name, &member));
    return member;
  }
  static bool IsKilled(size_t member) {
    return member >= kCrowdServers && member < kCrowdServers + kCrowdKilled;
  }
  static gossip::News NewsOf(size_t member, gossip::State state, std::string from = "") {
    return {.state = state,
            .name = Name(member),
            .holder = gossip::HolderOf(Name(member)),
            .from = std::move(from)};
  }

  void Transmit(Flying flying) {
    ++result_.packets;
    result_.bytes += static_cast<double>(WireBytesMax(flying.packet));
    if (!IsKilled(flying.to) && !random_.Chance(1, 100)) flying_.push_back(std::move(flying));
  }

  void Send(size_t agent, size_t to, gossip::Packet packet) {
    agents_[agent].queue.Take(options_.packet_bytes - WireBytesMax(packet), retransmits_,
                              packet.news);
    Transmit({agent, to, std::move(packet)});
  }

  void Hear(Agent& agent, const gossip::News& news) {
    const size_t about = Number(news.name);
    if (!IsKilled(about)) return;
    Heard& heard = agent.heard[about - kCrowdServers];
    if (heard.failed) return;
    if (news.state == gossip::State::kFailed) {
      heard.failed = true;
      ++failures_heard_;
    } else if (heard.accusers.size() > options_.confirmations ||
               std::count(heard.accusers.begin(), heard.accusers.end(), Number(news.from)) > 0) {
      return;
    } else {
      heard.accusers.push_back(Number(news.from));
    }
    agent.queue.Add(news);
  }

  void Deliver(Flying& flying) {
    auto& [from, to, packet] = flying;
    if (to < kCrowdServers) return servers_[to].Receive(now_, {Name(from), 1}, std::move(packet));
    for (const gossip::News& news : packet.news) Hear(agents_[to], news);
    if (const auto* ping = std::get_if<gossip::Ping>(&packet.body)) {
      Send(to, from, {gossip::Ack{ping->seq, gossip::Coordinate()}, {}});
    }
  }

  // A lost probe of a live member succeeds over TCP, here and in RunAgent.
  void RunServer(size_t member) {
    gossip::Gossip& server = servers_[member];
    server.Tick(now_);
    gossip::Ready ready = server.TakeReady();
    for (gossip::Outgoing& each : ready.packets) {
      Transmit({member, Number(each.to.host), std::move(each.packet)});
    }
    if (const auto& again = ready.stream_ping; again && !IsKilled(Number(again->to.host))) {
      server.Receive(now_, again->to, {gossip::Ack{again->ping.seq}, {}});
    }
  }

  void RunAgent(size_t member, size_t step) {
    const auto is_due = [&](Duration interval) {
      return step % static_cast<size_t>(interval / kStep) == 0;
    };
    Agent& agent = agents_[member];
    if (is_due(options_.probe_interval)) {
      if (IsKilled(agent.probed))
        Hear(agent, NewsOf(agent.probed, gossip::State::kSuspect, Name(member)));
      agent.probed = random_.Below(agents_.size());
      Send(member, agent.probed, {gossip::Ping{0, Name(agent.probed)}, {}});
    }
    if (!is_due(options_.gossip_interval)) return;
    for (uint32_t i = 0; i < options_.gossip_fanout && !agent.queue.empty(); ++i) {
      Send(member, random_.Below(agents_.size()), {});
    }
  }

  const gossip::Options options_;
  env::Random random_;
  Instant now_;
  std::deque<gossip::Gossip> servers_;
  std::vector<Agent> agents_;  // by member, so the first are unused
  const uint32_t retransmits_ =
      options_.retransmit *
      static_cast<uint32_t>(std::ceil(std::log10(static_cast<double>(agents_.size() + 1))));
  std::vector<Flying> flying_;
  size_t failures_heard_ = 0;
  CrowdResult result_;
};

}  // namespace

CrowdResult SimulateCrowd(uint64_t seed, size_t members) { return Crowd(seed, members).Run(); }

}  // namespace konsul::sim
