#include "net/faults/faulty_clock.h"

#include <algorithm>

namespace konsul::faults {
namespace {

__extension__ using Wide = __int128;

// The year 2200: callers can still add to it without overflow.
constexpr int64_t kWallNsMax = 7'258'118'400'000'000'000;

int64_t Scale(Duration time, int64_t ppm) {
  return static_cast<int64_t>(Wide{time.count()} * ppm / kMillion);
}

}  // namespace

Instant FaultyClock::At(Instant plain) const {
  return reading_ + Duration(Scale(plain - since_, rate_ppm_));
}

void FaultyClock::CountRead() const {
  if (faults_.empty()) return;
  leases_.Active();  // ends the expired ones
  for (const FaultPtr& fault : faults_) leases_.Count(*fault);
}

Instant FaultyClock::Now() const {
  CountRead();
  return Peek();
}

WallTime FaultyClock::WallNow() const {
  CountRead();
  if (faults_.empty()) return plain_.WallNow();
  const auto frozen =
      std::ranges::find_if(faults_, [](const FaultPtr& each) { return each->spec.freeze_wall; });
  const Instant now = frozen == faults_.end() ? plain_.Now() : (*frozen)->began;
  Wide wall = frozen == faults_.end() ? plain_.WallNow().ns : (*frozen)->began_wall.ns;
  for (const FaultPtr& fault : faults_) {
    if (fault->spec.wall) wall += fault->spec.offset.count();
    wall += Scale(std::max(now, fault->began) - fault->began, fault->spec.drift_ppm);
  }
  return {static_cast<int64_t>(std::clamp<Wide>(wall, 0, kWallNsMax))};
}

Duration FaultyClock::Until(Instant deadline) const {
  const Instant now = Peek();
  if (deadline <= now) return 0s;
  if (rate_ppm_ == 0 || deadline == Instant::Never()) return Duration::max();
  const Wide plain = (((Wide{deadline.ns} - now.ns) * kMillion) + rate_ppm_ - 1) / rate_ppm_;
  return Duration(static_cast<int64_t>(std::min<Wide>(plain, Duration::max().count())));
}

void FaultyClock::Begin(const FaultPtr& fault, bool first) {
  faults_.push_back(fault);
  Rebase();
  if (first && fault->spec.monotonic) {
    reading_ = reading_ + std::max<Duration>(fault->spec.offset, 0s);
  }
}

void FaultyClock::End(const Fault& fault) {
  std::erase_if(faults_, [&](const FaultPtr& each) { return each.get() == &fault; });
  Rebase();
}

void FaultyClock::Rebase() {
  const Instant now = plain_.Now();
  reading_ = At(now);
  since_ = now;
  int64_t drift = 0;
  bool frozen = false;
  for (const FaultPtr& fault : faults_) {
    if (!fault->spec.drift_wall_only) drift += fault->spec.drift_ppm;
    frozen = frozen || fault->spec.freeze;
  }
  rate_ppm_ = frozen ? 0 : kMillion + std::clamp(drift, -kDriftPpmMax, kDriftPpmMax);
}

}  // namespace konsul::faults
