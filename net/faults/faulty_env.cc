#include "net/faults/faulty_env.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/base/status.h"

namespace konsul::faults {
namespace {

// Steps of the monotonic clock are permanent, and an Instant spans 292 years.
constexpr Duration kSkewMax = 10 * kOffsetMax;

absl::Status CheckId(absl::string_view id) {
  if (!id.empty() && id.size() <= kIdBytesMax && std::ranges::all_of(id, absl::ascii_isgraph)) {
    return absl::OkStatus();
  }
  return absl::InvalidArgumentError(absl::StrCat("a fault ID must have 1 to ", kIdBytesMax,
                                                 " printable ASCII characters, without spaces"));
}

bool NeedsHook(Kind kind) { return kind >= Kind::kSlow; }

}  // namespace

FaultyEnv::FaultyEnv(const env::Env& plain, ProcessHook* hook)
    : hook_(hook),
      leases_(plain, [this](Fault& fault) { End(fault); }),
      clock_(plain.clock, leases_),
      disk_(plain.disk, leases_),
      network_(plain, leases_, clock_),
      env_{.clock = clock_,
           .network = network_,
           .disk = disk_,
           .random = plain.random,
           .secrets = plain.secrets,
           .scheduler = plain.scheduler,
           .logger = plain.logger} {}

absl::StatusOr<Entry> FaultyEnv::Put(absl::string_view id, absl::string_view json_body) {
  KONSUL_RETURN_IF_ERROR(CheckId(id));
  KONSUL_ASSIGN_OR_RETURN(Spec spec, ParseSpec(json_body));
  FaultPtr fault = leases_.Find(id);
  const bool first = fault == nullptr;
  if (first) {
    fault = std::make_shared<Fault>();
    fault->id = std::string(id);
  } else {
    Spec known = fault->spec;
    known.lease = spec.lease;
    if (known != spec) {
      return absl::FailedPreconditionError(absl::StrCat(
          "fault \"", id, "\" exists with other settings; delete it first, or use another ID"));
    }
  }
  fault->spec = std::move(spec);
  const bool begins = !fault->active;
  if (begins) KONSUL_RETURN_IF_ERROR(Begin(fault, first));
  leases_.Grant(fault);
  if (begins && fault->spec.kind == Kind::kClock) clock_.Begin(fault, first);
  if (first && fault->spec.reset) network_.Reset(*fault);
  if (first && (fault->spec.kind == Kind::kPause || fault->spec.kind == Kind::kKill)) {
    leases_.Count(*fault);
  }
  return leases_.EntryOf(*fault);
}

absl::Status FaultyEnv::Begin(const FaultPtr& fault, bool first) {
  const Spec& spec = fault->spec;
  if (leases_.Active().size() >= kActiveMax) {
    return absl::ResourceExhaustedError(
        absl::StrCat(kActiveMax, " faults are active already; delete one first"));
  }
  if ((spec.ChangesMonotonicClock() && !leases_.driven()) ||
      (NeedsHook(spec.kind) && hook_ == nullptr)) {
    return absl::FailedPreconditionError(
        absl::StrCat("only an agent can inject this ", KindName(spec.kind), " fault"));
  }
  if (first && spec.monotonic && clock_.skew() + spec.offset > kSkewMax) {
    return absl::FailedPreconditionError(
        "the monotonic clock would be over 100 years ahead; restart the agent first");
  }
  return NeedsHook(spec.kind) ? hook_->Begin(fault, first) : absl::OkStatus();
}

void FaultyEnv::End(Fault& fault) {
  if (fault.spec.kind == Kind::kClock) clock_.End(fault);
  if (NeedsHook(fault.spec.kind)) hook_->End(fault);
}

absl::StatusOr<Entry> FaultyEnv::Remove(absl::string_view id) {
  KONSUL_RETURN_IF_ERROR(CheckId(id));
  const FaultPtr fault = leases_.Find(id);
  if (fault == nullptr) return absl::NotFoundError(absl::StrCat("unknown fault \"", id, "\""));
  leases_.Remove(fault);
  return leases_.EntryOf(*fault);
}

void FaultyEnv::HealAll() {
  for (const FaultPtr& fault : std::vector(leases_.Active())) leases_.Remove(fault);
}

void FaultyEnv::Stop() {
  HealAll();
  network_.Stop();
}

Instant FaultyEnv::Tick() {
  leases_.Tick();
  return clock_.Peek();
}

Duration FaultyEnv::SleepLimit(Instant next_deadline) const {
  const Instant now = leases_.PlainNow();
  const Instant alarm = leases_.NextAlarm();
  return std::min(clock_.Until(next_deadline),
                  alarm == Instant::Never() ? Duration::max() : std::max(alarm, now) - now);
}

}  // namespace konsul::faults
