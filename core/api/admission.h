// Request rates, concurrent watches and suspensions of namespaces and tokens, which each server
// enforces for itself (docs/reference/api/quotas.md). Used by AnswerTo; core/tenancy/quota supplies
// the limits. Fibers of the node's scheduler only.
#ifndef KONSUL_CORE_API_ADMISSION_H_
#define KONSUL_CORE_API_ADMISSION_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "absl/container/btree_map.h"
#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/base/time.h"
#include "core/env/env.h"
#include "core/fiber/continuation.h"
#include "core/fiber/scheduler.h"
#include "core/http/message.h"

namespace konsul::api {

// 0 is unlimited. Without a burst, it is one second of the rate.
struct Limits {
  uint64_t watches = 0, rate = 0, burst = 0;
  bool suspended = false;

  uint64_t capacity() const { return burst != 0 ? burst : rate; }
  friend bool operator==(const Limits&, const Limits&) = default;
};

// Counts events in the current and the previous second.
class Window {
 public:
  uint64_t Add(Instant now) {
    Advance(now);
    return ++current_;
  }
  // The larger of the two counts.
  uint64_t PerSecond(Instant now);

 private:
  void Advance(Instant now);

  int64_t second_ = 0;
  uint64_t current_ = 0, previous_ = 0;
};

// The limits and the use of one namespace or token on this server. Never suspends.
struct Limiter {
  enum class Kind : uint8_t { kNamespace, kToken };

  Limiter(fiber::Scheduler& scheduler, Kind kind_in, absl::string_view name_in)
      : kind(kind_in), name(name_in), suspending(scheduler) {}
  ~Limiter() { suspending.WakeAll(); }

  const Kind kind;
  const std::string name;  // of a token: its accessor ID
  uint64_t scope = 0;      // of a namespace
  Limits limits;
  bool outdated = false;  // Admission::Find loads `limits` again
  double available = 0;   // requests in the token bucket at `refilled`
  Instant refilled;
  uint64_t watches = 0;
  Window requests, refusals;
  uint64_t admitted = 0, over_rate = 0, over_watches = 0, while_suspended = 0;
  fiber::WaitList suspending;
};

// The limiters that apply to a request. Each may be null.
struct Limiters {
  std::shared_ptr<Limiter> token;
  std::shared_ptr<Limiter> payer;   // the token's namespace; `target` if that is the default one
  std::shared_ptr<Limiter> target;  // the request's namespace
};

// One request's state in one call of AnswerTo, which may run the handler several times.
struct Ticket {
  bool charged = false;  // it has been counted, maybe before it was parked
  bool metered = false;
  bool all_namespaces = false;
  bool paid = false;      // out of the payer's rate
  bool deferred = false;  // a blocking query over the rate, to be evaluated after kDeferral
  bool slowed = false;    // refused, like many before it
  Limiters limiters = {};
};

// A place among the concurrent watches, for as long as it lives. Never suspends.
class WatchSlot {
 public:
  WatchSlot() = default;
  WatchSlot(const WatchSlot&) = delete;
  WatchSlot& operator=(const WatchSlot&) = delete;
  ~WatchSlot();

  bool IsSuspended() const;
  void WakeOnSuspension(fiber::Continuation& continuation) const;

 private:
  friend class Admission;
  bool taken_ = false;
  Limiters limiters_;
};

// Owned by the composition root; outlives every request.
class Admission {
 public:
  static constexpr Duration kDeferral = 1s;
  static constexpr size_t kDelayedMax = 4096;
  // Requests per second above which a namespace may have to yield to the others.
  static constexpr uint64_t kBusyRate = 200;

  struct Loaded {
    Limits limits;
    uint64_t scope = 0;
  };
  // Reads this server's tables, without suspending.
  using Load = std::function<Loaded(Limiter::Kind kind, absl::string_view name)>;

  Admission(const env::Env& env, Load load) : env_(env), load_(std::move(load)) {}

  // Before the handler; may suspend. A denial for a suspension, ResourceExhausted over the rate.
  absl::Status Admit(const Endpoint& endpoint, const Call& call, Ticket& ticket);
  // The first part of Admit, for a read whose replica has caught up since.
  absl::Status CheckSuspension(const Endpoint& endpoint, const Call& call, Ticket& ticket);
  // For a token that acts without a request of its own. Never suspends.
  absl::Status CheckSuspension(const Identity& identity);
  // For a request that access control has denied: its namespace does not pay.
  static void Refund(Ticket& ticket);
  // Takes the slot, unless it is taken. Errors as Admit. Never suspends.
  absl::Status Watch(Ticket& ticket, WatchSlot& slot);
  // The response to a slowed request: parked briefly if there is room, so that a flood of refusals
  // costs little. While IsDelayed, pass the request to Resume and nowhere else.
  http::Response Delay(const http::Request& request, http::Response refusal);
  static bool IsDelayed(const http::Request& request);
  http::Response Resume(const http::Request& request) const;

  // For namespaces and tokens that exist. Never null. None of these suspends.
  std::shared_ptr<Limiter> Find(Limiter::Kind kind, absl::string_view name);
  void Reload(Limiter::Kind kind, absl::string_view name);
  void ReloadAll();
  // Evicts the tokens without limits, watches and recent requests. Suspends; Cancelled.
  absl::Status Sweep();
  uint64_t token_refusals() const { return token_refusals_; }

 private:
  // A hash table of 100,000 tokens would hold the event loop while it grows.
  using Map = absl::btree_map<std::string, std::shared_ptr<Limiter>>;

  Map& MapOf(Limiter::Kind kind) { return kind == Limiter::Kind::kToken ? tokens_ : spaces_; }
  absl::Status Charge(const Endpoint& endpoint, const Call& call, Ticket& ticket, Instant now);
  absl::Status Refuse(Limiter& limiter, uint64_t& counter, Ticket& ticket, absl::Status why);
  // Counts the request. True if the namespace is far busier than another active one.
  bool TakesMoreThanItsShare(Limiter& space, Instant now);

  const env::Env env_;
  const Load load_;
  Map spaces_, tokens_;
  Window all_;     // requests of all namespaces
  Window active_;  // namespaces with requests
  uint64_t delays_ = 0, token_refusals_ = 0;
  const std::shared_ptr<bool> delayed_ = std::make_shared<bool>();  // shared by delayed requests
};

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_ADMISSION_H_
