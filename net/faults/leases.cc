#include "net/faults/leases.h"

#include <algorithm>
#include <utility>

#include "core/base/status.h"
#include "core/record/text.h"

namespace konsul::faults {

Leases::Leases(const env::Env& plain, std::function<void(Fault&)> on_end)
    : plain_(plain),
      on_end_(std::move(on_end)),
      random_(plain.random.Fork("faults")),
      changed_(plain.scheduler) {}

const std::vector<FaultPtr>& Leases::Active() {
  while (!active_.empty() && PlainNow() >= next_expiry_) {
    const FaultPtr fault = *std::ranges::min_element(active_, {}, &Fault::expires);
    End(fault, "lease expired");
    Remember(fault);
  }
  return active_;
}

FaultPtr Leases::Find(absl::string_view id) {
  for (const FaultPtr& fault : Active()) {
    if (fault->id == id) return fault;
  }
  const auto found = std::ranges::find(expired_, id, &Fault::id);
  return found == expired_.end() ? nullptr : *found;
}

std::vector<env::FaultEntry> Leases::List() {
  std::vector<env::FaultEntry> entries;
  for (const FaultPtr& fault : Active()) entries.push_back(EntryOf(*fault));
  for (const FaultPtr& fault : expired_) entries.push_back(EntryOf(*fault));
  std::ranges::sort(entries, {}, &env::FaultEntry::id);
  return entries;
}

env::FaultEntry Leases::EntryOf(const Fault& fault) const {
  const Duration left = fault.active ? fault.expires - PlainNow() : 0s;
  return {.id = fault.id,
          .kind = std::string(KindName(fault.spec.kind)),
          .count = fault.count,
          .active = fault.active,
          .expires_in = std::chrono::ceil<std::chrono::milliseconds>(std::max<Duration>(left, 0s))};
}

void Leases::Grant(const FaultPtr& fault) {
  fault->expires = PlainNow() + fault->spec.lease;
  if (!fault->active) {
    fault->active = true;
    fault->began = PlainNow();
    fault->began_wall = plain_.clock.WallNow();
    fault->link_free_at = {fault->began, fault->began};
    std::erase(expired_, fault);
    active_.push_back(fault);
    plain_.logger.Warn("chaos", "chaos fault injected",
                       {{"id", fault->id},
                        {"kind", KindName(fault->spec.kind)},
                        {"lease", record::FormatDuration(fault->spec.lease)}});
  }
  Changed();
}

void Leases::Remove(const FaultPtr& fault) {
  if (fault->active) End(fault, "removed");
  std::erase(expired_, fault);
}

void Leases::Remember(const FaultPtr& fault) {
  if (expired_.size() == kExpiredMax) expired_.pop_front();
  expired_.push_back(fault);
}

void Leases::End(const FaultPtr& fault, absl::string_view reason) {
  fault->active = false;
  std::erase(active_, fault);
  Changed();
  on_end_(*fault);
  plain_.logger.Info("chaos", "chaos fault healed",
                     {{"id", fault->id}, {"reason", reason}, {"count", fault->count}});
}

void Leases::Changed() {
  next_expiry_ = Instant::Never();
  for (const FaultPtr& fault : active_) next_expiry_ = std::min(next_expiry_, fault->expires);
  Notify();
}

void Leases::Count(Fault& fault, uint64_t amount) const {
  if (amount > 0 && fault.count == 0) {
    plain_.logger.Warn("chaos", "chaos fault took effect",
                       {{"id", fault.id}, {"kind", KindName(fault.spec.kind)}});
  }
  fault.count += amount;
}

absl::Status Leases::Wait(Instant until, Instant deadline) {
  Instant wake_at = deadline;
  if (driven_) {
    alarm_ = std::min(alarm_, until);
  } else {
    wake_at = std::min({deadline, until, next_expiry_});
  }
  absl::Status status = changed_.Wait(wake_at);
  Active();
  return absl::IsDeadlineExceeded(status) && wake_at < deadline ? absl::OkStatus() : status;
}

absl::Status Leases::Hold(const FaultPtr& fault, Instant until, Instant deadline) {
  while (fault->active && PlainNow() < until) KONSUL_RETURN_IF_ERROR(Wait(until, deadline));
  return absl::OkStatus();
}

void Leases::Tick() {
  driven_ = true;
  Active();
  if (alarm_ == Instant::Never() || PlainNow() < alarm_) return;
  alarm_ = Instant::Never();  // waiters that are not due yet set it again
  Notify();
}

}  // namespace konsul::faults
