// The oracle for piggybacked updates, gossip rounds and state exchanges, and the accounting of a
// step's packets that it relies on.
#include <utility>

#include "sim/trials/gossip/oracles.h"

namespace konsul::sim::gossip_trial {
namespace {

using gossip::Outgoing;

// A packet is closed after this many updates did not fit.
constexpr int kMisfits = 8;
constexpr uint32_t kRetired = UINT32_MAX;
constexpr const char* kBodies[] = {"gossip", "ping", "indirect ping", "ack", "nack"};

bool SameBody(const decltype(Packet::body)& a, const decltype(Packet::body)& b) {
  if (a.index() != b.index()) return false;
  if (const auto* ping = std::get_if<gossip::Ping>(&a)) {
    return ping->name == std::get<gossip::Ping>(b).name;
  }
  if (const auto* ack = std::get_if<gossip::Ack>(&a)) {
    const auto& other = std::get<gossip::Ack>(b);
    return ack->seq == other.seq && ack->coordinate == other.coordinate;
  }
  const auto* nack = std::get_if<gossip::Nack>(&a);
  return nack == nullptr || nack->seq == std::get<gossip::Nack>(b).seq;
}

}  // namespace

News NewsAbout(const Member& member, State state, const std::string& from) {
  return {state,
          member.profile->name,
          gossip::HolderOf(member.profile->id),
          member.incarnation,
          from,
          state == State::kAlive ? member.profile : nullptr};
}

bool SameNews(const News& a, const News& b) {
  return std::tie(a.state, a.name, a.holder, a.incarnation, a.from, a.age) ==
             std::tie(b.state, b.name, b.holder, b.incarnation, b.from, b.age) &&
         (a.profile && b.profile ? *a.profile == *b.profile : a.profile == b.profile);
}

std::string Describe(const News& news) {
  return absl::StrCat(news.name, "/", absl::Hex(news.holder & 0xff), " ",
                      gossip::StateName(news.state), " #", news.incarnation,
                      news.profile ? " at " + news.profile->address.host : "",
                      news.from.empty() ? "" : " by ", news.from, " age ", ToMillis(news.age));
}

const Outgoing* Step::Claim(absl::FunctionRef<bool(const Outgoing&)> matches) {
  for (size_t i = 0; i < uses.size(); ++i) {
    if (uses[i] != kUnclaimed || !matches(ready.packets[i])) continue;
    uses[i] = kClaimed;
    return &ready.packets[i];
  }
  return nullptr;
}

void Step::ExpectFirst(const Outgoing& sent, const News& news) {
  if (!sent.packet.news.empty() && SameNews(sent.packet.news.front(), news)) {
    uses[static_cast<size_t>(&sent - ready.packets.data())] = kWithFirst;
  } else {
    Expect(false, "notice", "the packet to " + sent.to.host + " lacks ", Describe(news));
  }
}

const Outgoing* Step::ExpectPacket(const char* name, const env::Endpoint& to,
                                   const decltype(Packet::body)& body) {
  const Outgoing* sent = Claim(
      [&](const Outgoing& each) { return each.to == to && SameBody(each.packet.body, body); });
  if (sent == nullptr) {
    Expect(false, name, absl::StrCat("missing or wrong ", kBodies[body.index()], " to "), to.host);
  }
  return sent;
}

void Step::ExpectTimer(const char* name, Window& window, bool fired, bool visible,
                       Duration shortest, Duration longest) {
  if (now < window.earliest) {
    Expect(!fired, name, "the timer fired early");
  } else if (fired || now >= window.latest) {
    Expect(fired || !visible, name, "the timer was due and did not fire");
    window = {now + shortest, now + longest};
  } else {
    window = {now + 1ns, visible ? window.latest : std::max(window.latest, now + longest)};
  }
}

Traffic::Traffic(const gossip::Options& options, Membership& table, Totals& totals, Instant start)
    : options_(options),
      table_(table),
      totals_(totals),
      exchange_{start, start + options.exchange_interval},
      reconnect_{start, start + options.reconnect_interval},
      last_tick_(start) {}

void Traffic::Check(Step& step, const gossip::Gossip& real) {
  if (unsettled_until_ && step.now > *unsettled_until_) {
    unsettled_until_.reset();
    queue_.clear();
  }
  // Simultaneous timers have no defined order, and pool size scales timeouts and retransmissions.
  step.ambiguous |= (step.interleaved && !step.rumors.empty()) ||
                    (step.interleaved && step.up_min != step.up_max && step.up_max > 10) ||
                    (unsettled_until_ && (!step.rumors.empty() || !step.uses.empty()));
  if (step.drops_rumors) queue_.clear();
  const bool was_empty = queue_.empty();
  for (const Rumor& rumor : step.rumors) Queue(step, rumor);
  if (was_empty) round_ = {step.now, step.now + options_.gossip_interval};

  for (size_t i = 0; i < step.uses.size(); ++i) {
    const Outgoing& sent = step.ready.packets[i];
    if (step.uses[i] != Step::kUnclaimed) {
      CheckPiggyback(step, sent.packet, step.uses[i] == Step::kWithFirst ? 1 : 0);
    } else if (!step.is_tick() || sent.packet.body.index() != 0 || queue_.empty()) {
      step.Expect(false, "traffic",
                  absl::StrCat("unexpected ", kBodies[sent.packet.body.index()], " to "),
                  sent.to.host);
    }
  }
  if (step.is_tick() && !queue_.empty()) CheckRound(step, was_empty);
  if (!queue_.empty()) {
    step.Pending({round_.earliest, unsettled_until_ ? Instant::Never() : round_.latest});
  }
  CheckExchanges(step);

  // A leave ends when the update is fully disseminated, nobody is left to hear it, or it times out.
  if (unsettled_until_) return;
  const std::optional<Instant> began = table_.left_at();
  const Instant timeout = began.value_or(step.now) + options_.leave_timeout;
  const bool done = !table_.named() || table_.others_up() == 0 || !IsQueued(table_.self()->name);
  step.Expect(real.has_left(timeout) == began.has_value() &&
                  real.has_left(timeout - 1ns) == (began && done),
              "leave", "has_left is wrong at the timeout or just before it");
}

void Traffic::Queue(Step& step, const Rumor& rumor) {
  if (IsQueued(rumor.unless_queued)) return;
  std::erase_if(queue_, [&](const Rumor& each) { return each.news.name == rumor.news.name; });
  queue_.insert(queue_.begin(), rumor)->serial = ++serial_;
  if (queue_.size() <= options_.news_max) return;
  // An overflow drops the last in line, except for the member's own, and hastens the next exchange.
  queue_.erase(
      std::find_if(queue_.rbegin(), queue_.rend(),
                   [&](const Rumor& each) { return each.news.name != table_.self()->name; })
          .base() -
      1);
  exchange_ = {
      std::min(exchange_.earliest, step.now + ExchangeInterval(step.up_min) / options_.catch_up),
      std::min(exchange_.latest, step.now + ExchangeInterval(step.up_max) / options_.catch_up)};
}

// A packet carries the least-sent updates that fit, each `retransmit * ceil(log10(n + 1))` times.
void Traffic::CheckPiggyback(Step& step, const Packet& packet, size_t first) {
  size_t bytes = WireBytesMax(packet), next = first;
  for (size_t i = first; i < packet.news.size(); ++i) bytes -= WireBytesMax(packet.news[i]);
  const uint32_t limit = options_.retransmit * (table_.up() < 100 ? 2 : 3);
  int misfits = 0;
  for (Rumor& rumor : queue_) {
    const size_t with = bytes + WireBytesMax(rumor.news);
    if (with > options_.packet_bytes) {
      if (++misfits == kMisfits) break;
    } else if (next < packet.news.size() && SameNews(packet.news[next++], rumor.news)) {
      bytes = with;
      if (++rumor.sent >= limit) rumor.sent = kRetired;
    } else {
      step.Expect(false, "dissemination", "a packet with room omits ", Describe(rumor.news));
    }
  }
  if (next < packet.news.size()) {
    step.Expect(false, "dissemination", "not queued, or too large: ", Describe(packet.news[next]));
  }
  std::erase_if(queue_, [](const Rumor& rumor) { return rumor.sent == kRetired; });
  std::ranges::sort(queue_, {},
                    [](const Rumor& rumor) { return std::pair(rumor.sent, -rumor.serial); });
}

// Each round goes to `gossip_fanout` distinct members that are up or have failed recently.
void Traffic::CheckRound(Step& step, bool just_queued) {
  std::multiset<env::Endpoint> candidates;
  for (const auto& [name, row] : table_.rows()) {
    const bool recent = step.now - row.since < options_.gossip_to_failed;
    if (!table_.IsSelf(row) && (IsUp(row.state) || (row.state == State::kFailed && recent))) {
      candidates.insert(row.profile->address);
    }
  }
  const size_t fanout = std::min<size_t>(options_.gossip_fanout, candidates.size());
  size_t targets = 0;
  while (const Outgoing* sent = step.Claim([](const Outgoing&) { return true; })) {
    step.Expect(!candidates.extract(sent->to).empty() && !queue_.empty(), "gossip-round",
                "needless packet to ", sent->to.host);
    CheckPiggyback(step, sent->packet, 0);
    ++targets;
  }
  step.Expect(targets == 0 || targets == fanout || (targets < fanout && queue_.empty()),
              "gossip-round", "the number of targets is not the fanout");
  if (fanout > 0) {
    step.ExpectTimer("gossip-round", round_, targets > 0, true, options_.gossip_interval,
                     options_.gossip_interval);
  } else if (step.now >= round_.latest) {
    queue_.clear();
    unsettled_until_.reset();
  } else if (step.now >= round_.earliest && !just_queued) {
    unsettled_until_ = round_.latest;
  }
}

// Periodic exchanges go to a live member, reconnection attempts to a failed one.
void Traffic::CheckExchanges(Step& step) {
  exchange_ = {std::min(exchange_.earliest, step.exchange_by),
               std::min(exchange_.latest, step.exchange_by)};
  if (step.exchange_at) exchange_ = {*step.exchange_at, *step.exchange_at};
  const std::vector<env::Endpoint>& dialled = step.ready.exchanges;
  bool periodic = false, reconnect = false;
  if (step.is_tick()) {
    for (const auto& [name, row] : table_.rows()) {
      if (dialled.empty() || table_.IsSelf(row)) continue;
      periodic |= IsUp(row.state) && row.profile->address == dialled.front();
      reconnect |= row.state == State::kFailed && row.profile->address == dialled.back();
    }
    step.ambiguous |= periodic && reconnect && dialled.size() == 1;
    const Duration interval =
        table_.named() ? ExchangeInterval(table_.up()) : options_.reconnect_interval;
    step.ExpectTimer("exchange", exchange_, periodic, table_.others_up() > 0, interval / 2,
                     interval / 2 + interval);

    // The live members together try each failed one once per interval.
    const size_t failed = table_.left_at() ? 0 : table_.Count(State::kFailed), up = table_.up();
    step.Expect(!reconnect || failed > 0, "reconnect", "a member reconnects after leaving");
    step.ExpectTimer("reconnect", reconnect_, reconnect, failed > 0 && failed >= up,
                     options_.reconnect_interval, options_.reconnect_interval);
    const Duration elapsed = step.now - std::exchange(last_tick_, step.now);
    if (failed < up) {
      Totals::Rate& rate = totals_.reconnects[has_reaped_ ? 1 : 0];
      rate.observed += reconnect ? 1 : 0;
      rate.expected += ToSeconds(elapsed) / ToSeconds(options_.reconnect_interval) *
                       static_cast<double>(failed) / static_cast<double>(up);
    }
  }
  step.Expect(dialled.size() == size_t{periodic} + size_t{reconnect}, "exchange",
              "an exchange without a reason");
  for (const Event& event : step.ready.events) {
    has_reaped_ |= event.kind == Event::Kind::kReaped && event.member.state == State::kFailed;
  }
  step.Pending(exchange_);
  step.Pending(reconnect_);
}

bool Traffic::IsQueued(const std::string& name) const {
  return std::ranges::any_of(queue_, [&](const Rumor& rumor) { return rumor.news.name == name; });
}

// One more interval for each doubling of the pool beyond 32 members.
Duration Traffic::ExchangeInterval(size_t up) const {
  Duration interval = options_.exchange_interval;
  for (size_t size = 32; size < up; size *= 2) interval += options_.exchange_interval;
  return interval;
}

}  // namespace konsul::sim::gossip_trial
