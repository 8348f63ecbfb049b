// The oracle for probes, relayed probes and local health.
#include <cmath>
#include <utility>

#include "sim/trials/gossip/oracles.h"

namespace konsul::sim::gossip_trial {

using gossip::Ack, gossip::Nack, gossip::Outgoing, gossip::Ping, gossip::PingRequest;

Detector::Detector(const gossip::Options& options, Membership& table, Totals& totals, Instant start)
    : options_(options),
      table_(table),
      totals_(totals),
      start_(start),
      next_probe_{start, start + options.probe_interval} {}

void Detector::Check(Step& step, const gossip::Gossip& real) {
  AddHealth(step.refutations + (step.stall > 0s ? 1 : 0));
  if (probe_) {
    probe_->timeout = probe_->timeout + step.stall;
    probe_->ends = probe_->ends + step.stall;
    next_probe_ = {probe_->ends, probe_->ends};
  }
  const auto& body = step.input.packet.body;
  if (step.is_tick()) {
    OnTick(step);
  } else if (const auto* ping = std::get_if<Ping>(&body)) {
    OnPing(step, *ping);
  } else if (const auto* ack = std::get_if<Ack>(&body)) {
    OnAck(step, *ack, real);
  } else if (const auto* nack = std::get_if<Nack>(&body)) {
    if (probe_ && probe_->seq == nack->seq) --probe_->nacks_missing;
  } else if (const auto* request = std::get_if<PingRequest>(&body);
             request != nullptr && relays_.size() < options_.relays_max) {
    if (const auto* sent = step.ExpectPacket("relay", request->address, Ping{0, request->name})) {
      relays_[std::get<Ping>(sent->packet.body).seq] = {step.input.from, request->seq,
                                                        step.now + options_.probe_timeout * 4 / 5,
                                                        step.now + options_.probe_interval};
    }
  }
  if (!table_.active()) probe_.reset();

  for (const Outgoing& sent : step.ready.packets) {
    const auto* ping = std::get_if<Ping>(&sent.packet.body);
    step.Expect(!ping || seqs_.insert(ping->seq).second, "probe", "a sequence number is reused");
  }
  step.Expect(!step.ready.stream_ping, "probe", "a TCP ping without a timed-out probe");
  if (real.health() != static_cast<uint32_t>(health_)) {
    step.Expect(false, "local-health", absl::StrCat("expected ", health_, ", got ", real.health()));
  }
  for (const auto& [name, row] : table_.rows()) {
    step.Expect(real.CoordinateOf(name) == (table_.IsSelf(row) ? position_ : row.coordinate),
                "coordinates", "not the result of the last direct ack: ", name);
  }
  step.Pending(next_probe_);
  if (probe_) step.Pending(probe_->timeout);
  for (const auto& [seq, relay] : relays_) step.Pending(std::min(relay.nack, relay.ends));
  if (!step.ready.events.empty()) {
    std::erase_if(leads_, [&](const auto& lead) {
      const Row *a = table_.Find(lead.first.first), *b = table_.Find(lead.first.second);
      return !table_.active() || a == nullptr || b == nullptr || !IsUp(a->state) ||
             !IsUp(b->state) || std::ranges::any_of(step.ready.events, [](const Event& event) {
               return event.kind == Event::Kind::kJoined;
             });
    });
  }
}

void Detector::OnPing(Step& step, const Ping& ping) {
  if (!table_.named() || ping.name != table_.self()->name) return;
  const Input& input = step.input;
  const Outgoing* ack = step.ExpectPacket("ack", input.from, Ack{ping.seq, position_});
  const bool doubted = std::ranges::any_of(input.packet.news, [&](const News& news) {
    return news.state != State::kAlive && table_.IsOwnName(news.name);
  });
  const Row& own = *table_.Find(ping.name);
  if (ack != nullptr && (doubted || table_.left_at())) {
    step.ExpectFirst(*ack, NewsAbout(own, own.state, ping.name));
  }

  // A ping from an address without a live member starts an exchange: if a member there is gone, or
  // during the first minute.
  Row* gone = nullptr;
  for (auto& [name, row] : table_.rows()) {
    if (row.profile->address != input.from || (&row == &own && table_.left_at())) continue;
    if (IsUp(row.state)) return;
    step.ambiguous |= gone != nullptr && table_.ReapTime(row) == table_.ReapTime(*gone);
    if (gone == nullptr || table_.ReapTime(row) > table_.ReapTime(*gone)) gone = &row;
  }
  if (gone != nullptr && step.now >= gone->notified + kNoticePause) {
    gone->notified = step.now;
  } else if (gone == nullptr && step.now < start_ + 1min &&
             step.now >= stranger_dialled_ + options_.reconnect_interval) {
    stranger_dialled_ = step.now;
  } else {
    return;
  }
  step.Expect(std::erase(step.ready.exchanges, input.from) == 1, "rejoin",
              "no exchange after a ping from a gone or unknown member");
}

void Detector::OnAck(Step& step, const Ack& ack, const gossip::Gossip& real) {
  if (table_.RivalAcked(step, ack.seq)) return;
  if (const auto relay = relays_.extract(ack.seq)) {
    step.ExpectPacket("relay", relay.mapped().asker, Ack{relay.mapped().seq});
  }
  if (!probe_ || probe_->seq != ack.seq) return;
  const Probe probe = *std::exchange(probe_, std::nullopt);
  AddHealth(-1);
  // After the timeout, the ack may have come by another path.
  Row* row = table_.Find(probe.accusation.name);
  if (row == nullptr || probe.timeout == Instant::Never() || !ack.coordinate ||
      std::isnan(ack.coordinate->height)) {
    return;
  }
  row->coordinate = ack.coordinate;
  // The sample is the median of the last three round trips.
  std::vector<Duration>& all = row->round_trips;
  all.insert(all.end(), all.empty() ? 3 : 1, step.now - probe.sent);
  const auto [low, high] = std::minmax(all.end()[-3], all.end()[-2]);
  const Coordinate moved = real.CoordinateOf(table_.self()->name).value_or(Coordinate());
  const std::string wrong =
      CheckSample(position_, *ack.coordinate, std::clamp(all.back(), low, high), moved);
  step.Expect(wrong.empty(), "coordinates", wrong);
  position_ = moved;
}

void Detector::OnTick(Step& step) {
  for (auto& [seq, relay] : relays_) {
    if (step.now < relay.nack) continue;
    step.ExpectPacket("nack", relay.asker, Nack{relay.seq});
    relay.nack = Instant::Never();
    step.interleaved = true;
  }
  std::erase_if(relays_, [&](const auto& relay) { return step.now >= relay.second.ends; });
  if (probe_ && step.now >= probe_->ends) {
    AddHealth(probe_->nacks_missing > 0 ? 2 : 1);
    table_.Hear(step, std::exchange(probe_, std::nullopt)->accusation);
  } else if (probe_ && step.now >= probe_->timeout) {
    CheckIndirect(step);
  }
  CheckNewProbe(step);
}

// The probe is repeated over TCP, and through distinct members that are not suspect.
void Detector::CheckIndirect(Step& step) {
  probe_->timeout = Instant::Never();
  const std::string& name = probe_->accusation.name;
  const Row* target = table_.Find(name);
  if (target == nullptr) return;
  const env::Endpoint& address = target->profile->address;
  const auto stream = std::exchange(step.ready.stream_ping, std::nullopt);
  step.Expect(stream && stream->to == address && stream->ping.seq == probe_->seq &&
                  stream->ping.name == name && stream->deadline == probe_->ends,
              "probe", "no matching TCP ping after the timeout of ", name);
  size_t candidates = 0, helpers = 0;
  for (const auto& [key, row] : table_.rows()) {
    if (row.state != State::kAlive || &row == target || table_.IsSelf(row)) continue;
    ++candidates;
    const env::Endpoint& helper = row.profile->address;
    helpers += nullptr != step.Claim([&](const Outgoing& sent) {
      const auto* request = std::get_if<PingRequest>(&sent.packet.body);
      return request != nullptr && sent.to == helper && request->seq == probe_->seq &&
             request->name == name && request->address == address;
    });
  }
  step.Expect(helpers == std::min<size_t>(candidates, options_.indirect_probes), "probe",
              "wrong number of indirect probes of ", name);
  probe_->nacks_missing += static_cast<int>(helpers);
}

void Detector::CheckNewProbe(Step& step) {
  const int slowdown = options_.health_aware_probes ? health_ + 1 : 1;
  const Duration interval = options_.probe_interval * slowdown;
  const Outgoing* sent = step.Claim(
      [](const Outgoing& each) { return std::holds_alternative<Ping>(each.packet.body); });
  // The search for a target is bounded, and may fail if most of the table cannot be probed.
  const bool certain = table_.active() && 2 * table_.others_up() >= table_.rows().size();
  step.ExpectTimer("probe", next_probe_, sent != nullptr, certain, interval, interval);
  if (sent == nullptr) return;
  const Ping& ping = std::get<Ping>(sent->packet.body);
  const Row* row = table_.Find(ping.name);
  if (!step.Expect(table_.active() && row != nullptr && IsUp(row->state) && !table_.IsSelf(*row) &&
                       row->profile->address == sent->to,
                   "probe", "must not probe ", ping.name)) {
    return;
  }
  if (options_.buddy_system && row->state == State::kSuspect) {
    step.ExpectFirst(*sent, NewsAbout(*row, State::kSuspect, row->accusers.front()));
  }
  probe_ = {NewsAbout(*row, State::kSuspect, table_.self()->name), ping.seq, step.now,
            step.now + options_.probe_timeout * slowdown, step.now + interval};
  CheckRound(step, ping.name);
}

// Each round probes every live member once, so one gets at most two probes ahead of another. It
// gets that far ahead only if the order changes between rounds.
void Detector::CheckRound(Step& step, const std::string& target) {
  if (std::exchange(admissions_, table_.admissions()) != table_.admissions()) leads_.clear();
  if (table_.others_up() > 10) return;
  const Row* probed = table_.Find(target);
  const auto own =
      std::ranges::find_if(table_.rows(), [&](const auto& each) { return &each.second == probed; });
  if (!leads_.empty()) ++totals_.stable_probes;
  for (const auto& [name, row] : table_.rows()) {
    if (&row == probed || !IsUp(row.state) || table_.IsSelf(row)) continue;
    int& behind = leads_[{name, own->first}];
    behind = std::max(0, behind - 1);
    const int lead = ++leads_[{own->first, name}];
    totals_.reshuffled |= lead == 2;
    step.Expect(lead <= 2, "round-robin", "a round has skipped ", name);
  }
}

void Detector::AddHealth(int change) {
  health_ = std::clamp(health_ + change, 0, static_cast<int>(options_.health_max));
}

}  // namespace konsul::sim::gossip_trial
