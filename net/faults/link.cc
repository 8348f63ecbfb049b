#include "net/faults/link.h"

#include <algorithm>

#include "core/base/status.h"

namespace konsul::faults {
namespace {

constexpr int64_t kChunksPerSecond = 50;
// Linux's minimum retransmission timeout, which doubles with each further loss.
constexpr Duration kRetransmission = 200ms;
constexpr int kRetransmissionsMax = 10;
constexpr Duration kDatagramBacklogMax = 1s;

// Uniform within Jitter of Delay, and not negative.
Duration Latency(const Spec& spec, env::Random& random) {
  const auto span = static_cast<uint64_t>(2 * spec.jitter.count());
  const Duration drawn(static_cast<int64_t>(random.Between(0, span)));
  return std::max<Duration>(spec.delay - spec.jitter + drawn, 0s);
}

Duration Retransmissions(const Spec& spec, env::Random& random) {
  int losses = 0;
  while (losses < kRetransmissionsMax &&
         random.Chance(static_cast<uint64_t>(spec.loss_ppm), kMillion)) {
    ++losses;
  }
  return kRetransmission * ((1 << losses) - 1);
}

}  // namespace

bool Link::IsPeerOf(const Fault& fault) {
  if (!key_) key_ = PeerKey(peer_);
  return std::ranges::binary_search(fault.spec.peers, *key_);
}

std::vector<FaultPtr> Link::Faults() {
  std::vector<FaultPtr> faults;
  for (const FaultPtr& fault : leases_.Active()) {
    const Spec& spec = fault->spec;
    if (!(direction_ == Direction::kSend ? spec.send : spec.receive)) continue;
    const bool shapes =
        spec.cut || spec.delay + spec.jitter > 0s || spec.loss_ppm > 0 || spec.rate > 0;
    if (shapes && IsPeerOf(*fault)) faults.push_back(fault);
  }
  return faults;
}

size_t Link::ChunkBytes() {
  auto bytes = static_cast<int64_t>(kChunkBytesMax);
  for (const FaultPtr& fault : Faults()) {
    if (fault->spec.rate > 0) bytes = std::min(bytes, (fault->spec.rate / kChunksPerSecond) + 1);
  }
  return static_cast<size_t>(bytes);
}

Instant Link::Due(Passage& passage) {
  Instant due = passage.entered;
  for (const FaultPtr& fault : Faults()) {
    const Spec& spec = fault->spec;
    env::Random random = env::Random(passage.seed).Fork(fault->id);
    const Duration latency = Latency(spec, random);
    const Duration delay = latency + Retransmissions(spec, random);
    due = spec.cut || spec.loss_ppm == kMillion ? Instant::Never() : due + delay;
    const bool affected = spec.cut || delay > 0s || spec.rate > 0;
    if (affected && std::ranges::count(passage.counted, fault.get()) == 0) {
      passage.counted.push_back(fault.get());
      leases_.Count(*fault);
    }
  }
  return due;
}

Instant Link::Reserve(Fault& fault, size_t bytes) {
  Instant& free_at = fault.link_free_at[static_cast<size_t>(direction_)];
  const Duration takes = Duration(1s) * static_cast<int64_t>(bytes) / fault.spec.rate;
  // The credit makes up for late wake-ups, which would otherwise lower the rate.
  constexpr Duration kCredit = 2ms;
  free_at = std::max(free_at, leases_.PlainNow() - kCredit) + takes;
  return free_at;
}

absl::Status Link::Cross(Passage& passage, size_t bytes, const bool& abandoned, Instant deadline) {
  const auto await_due = [&] {
    for (Instant due = Due(passage); !abandoned && leases_.PlainNow() < due; due = Due(passage)) {
      KONSUL_RETURN_IF_ERROR(leases_.Wait(due, deadline));
    }
    return absl::OkStatus();
  };
  KONSUL_RETURN_IF_ERROR(await_due());
  for (const FaultPtr& fault : Faults()) {
    if (fault->spec.rate == 0 || abandoned) continue;
    const Instant passed = Reserve(*fault, bytes);
    while (!abandoned && fault->active && leases_.PlainNow() < passed) {
      KONSUL_RETURN_IF_ERROR(leases_.Wait(passed, deadline));
    }
  }
  return await_due();  // a cut may have begun meanwhile
}

std::optional<Instant> Link::Schedule(size_t bytes) {
  const Instant now = leases_.PlainNow();
  Instant due = now;
  bool dropped = false;
  for (const FaultPtr& fault : Faults()) {
    const Spec& spec = fault->spec;
    const Instant free_at = fault->link_free_at[static_cast<size_t>(direction_)];
    const bool drops =
        spec.cut || leases_.Draw(spec.loss_ppm) || free_at > now + kDatagramBacklogMax;
    Duration delay = Latency(spec, leases_.random());
    if (!drops && spec.rate > 0) delay += std::max(Reserve(*fault, bytes), now) - now;
    if (drops || delay > 0s) leases_.Count(*fault);
    dropped = dropped || drops;
    due = due + delay;
  }
  return dropped ? std::nullopt : std::optional(due);
}

}  // namespace konsul::faults
