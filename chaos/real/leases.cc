#include "chaos/real/leases.h"

#include <algorithm>
#include <boost/json/serialize.hpp>

#include "absl/strings/str_cat.h"
#include "chaos/real/agent_api.h"
#include "core/base/status.h"
#include "core/record/json_view.h"

namespace konsul::chaos::real {
namespace {

// An agent that was restarted has lost its faults.
constexpr Duration kRetryInterval = 100ms;
constexpr Duration kFirstRenewal = 25ms;
constexpr Duration kRenewalIntervalMax = 500ms;

}  // namespace

// One lease, on its own fiber.
class Leases::Holder {
 public:
  Holder(Leases& leases, uint64_t injection, AgentFault fault, Effect* effect, std::string id)
      : leases_(leases),
        env_(leases.stage_.control()),
        injection_(injection),
        deadman_(leases.cluster_.experiment().execution.deadman),
        fault_(std::move(fault)),
        effect_(effect),
        id_(std::move(id)),
        api_(env_, fault_.member->http, leases.cluster_.token(), deadman_ / 2) {
    fault_.body["Lease"] = FormatDuration(deadman_);
  }

  void Run() {
    Instant expires = env_.clock.Now();
    // Early renewals fetch the count before another fault can restart the agent.
    Duration interval = kFirstRenewal;
    // At least once, however short the fault is.
    do {
      const absl::Status status = Put();
      const bool refused = absl::IsInvalidArgument(status) || absl::IsNotFound(status) ||
                           (absl::IsPermissionDenied(status) && !armed_);
      if (refused) return leases_.status_.Update(status);
      armed_ |= status.ok();
      if (status.ok() || api_.maybe_sent()) expires = env_.After(deadman_);
      if (fault_.once && (status.ok() || api_.maybe_sent())) break;
      Wait(status.ok() ? interval : kRetryInterval);
      interval = std::min({2 * interval, deadman_ / 4, kRenewalIntervalMax});
    } while (active());
    while (active()) Wait(1h);
    while (!Remove() && env_.clock.Now() < expires && env_.Sleep(kRetryInterval).ok()) {
    }
  }

 private:
  bool active() const { return leases_.active_[injection_] && !env_.scheduler.cancelled(); }
  bool local() const { return fault_.member->role == Member::Role::kClient; }

  void Wait(Duration longest) {
    const Instant deadline = env_.After(longest);
    while (active() && leases_.wake_.Wait(deadline).ok()) {
    }
  }

  absl::Status Put() {
    const std::string body = boost::json::serialize(fault_.body);
    if (!local()) return Call("PUT", body);
    KONSUL_ASSIGN_OR_RETURN(const auto entry,
                            leases_.stage_.FaultsOf(*fault_.member).Put(id_, body));
    Count(entry.count);
    return absl::OkStatus();
  }

  // True when the fault is certainly gone.
  bool Remove() {
    if (local()) {
      const auto entry = leases_.stage_.FaultsOf(*fault_.member).Remove(id_);
      if (entry.ok()) Count(entry->count);
      return true;
    }
    const absl::Status status = Call("DELETE", "");
    const bool dead = leases_.cluster_.Running(*fault_.member) == false;
    return status.ok() || absl::IsNotFound(status) || dead;
  }

  absl::Status Call(const char* method, const std::string& body) {
    KONSUL_ASSIGN_OR_RETURN(const auto entry,
                            api_.Call(method, absl::StrCat(kFaultsPath, "/", id_), body));
    Count(record::JsonView(entry)["Count"].Unsigned());
    return absl::OkStatus();
  }

  // The agent's count starts again when it restarts.
  void Count(uint64_t count) {
    if (effect_ != nullptr) effect_->count += count >= counted_ ? count - counted_ : count;
    counted_ = count;
  }

  Leases& leases_;
  const env::Env env_;
  const uint64_t injection_;
  const Duration deadman_;
  AgentFault fault_;
  Effect* const effect_;
  const std::string id_;
  AgentApi api_;
  bool armed_ = false;
  uint64_t counted_ = 0;
};

void Leases::Begin(uint64_t injection, AgentFault fault, Effect* effect) {
  active_[injection] = true;
  if (effect != nullptr) effect->unit = fault.unit;
  std::string id =
      absl::StrCat(cluster_.lease_prefix(), effect == nullptr ? "topology-" : "fault-", ++begun_);
  fibers_.Spawn("lease", [=, this, fault = std::move(fault), id = std::move(id)]() mutable {
    Holder(*this, injection, std::move(fault), effect, std::move(id)).Run();
  });
}

void Leases::End(uint64_t injection) {
  active_[injection] = false;
  wake_.WakeAll();
}

void Leases::EndAll() {
  for (auto& [injection, active] : active_) active = false;
  wake_.WakeAll();
}

}  // namespace konsul::chaos::real
