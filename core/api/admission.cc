#include "core/api/admission.h"

#include <algorithm>
#include <iterator>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/api/caller.h"
#include "core/api/parameters.h"
#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/status.h"

namespace konsul::api {
namespace {

using Kind = Limiter::Kind;

constexpr uint64_t kPromptRefusals = 10;  // per second and limiter
// Up to twice as long, at random: otherwise all connections of a flood would return together.
constexpr Duration kDelay = 100ms;
constexpr size_t kSweptPerTurn = 512;

struct Delayed : http::Parked {
  http::Response refusal;
};

bool IsGlobal(const Endpoint& endpoint) {
  return endpoint.tenancy != Tenancy::kScoped && endpoint.tenancy != Tenancy::kNamed;
}

// Shows or changes the limits themselves.
bool IsControl(const Endpoint& endpoint) {
  return IsGlobal(endpoint) && (absl::StartsWith(endpoint.path, "/v1/quota") ||
                                absl::StartsWith(endpoint.path, "/v1/usage") ||
                                absl::StartsWith(endpoint.path, "/v1/namespace") ||
                                endpoint.path == "/v1/acl/token/self");
}

bool IsAcl(const Endpoint& endpoint) { return absl::StartsWith(endpoint.path, "/v1/acl/"); }

// Refusing these would lose locks, or leave health checks outdated.
bool IsEssential(const Endpoint& endpoint, const http::Request& request) {
  constexpr absl::string_view kNames[] = {"sessionRenew",    "sessionDestroy", "agentCheckPass",
                                          "agentCheckWarn",  "agentCheckFail", "eurekaRenew",
                                          "agentCheckUpdate"};
  return absl::StartsWith(endpoint.path, "/agent/") ||
         absl::c_linear_search(kNames, endpoint.name) ||
         (endpoint.name == "kvPut" && request.HasQuery("release"));
}

// May suspend.
bool IsOperator(const Call& call) {
  std::shared_ptr<const Identity> identity = call.caller.identity;
  if (identity == nullptr || identity->home != kDefaultNamespace) return false;
  if (call.caller.name_space != kDefaultNamespace) {
    identity = call.node.root.access->Resolve(call.caller.secret, AccessControl::Freshness::kCached)
                   .value_or(nullptr);
  }
  return identity != nullptr &&
         identity->authorizer.Decide(Resource::kOperator, "", Access::kWrite).allowed;
}

std::string Title(const Limiter& limiter) {
  return limiter.kind == Kind::kToken ? absl::StrCat("token with AccessorID '", limiter.name, "'")
                                      : absl::StrCat("namespace \"", limiter.name, "\"");
}

absl::Status Suspended(const Limiter& limiter) {
  return absl::PermissionDeniedError(absl::StrCat("Permission denied: ", Title(limiter),
                                                  " is suspended; an operator can resume it"));
}

void Refill(Limiter& limiter, Instant now) {
  const double added = ToSeconds(now - limiter.refilled) * static_cast<double>(limiter.limits.rate);
  limiter.available =
      std::min(limiter.available + added, static_cast<double>(limiter.limits.capacity()));
  limiter.refilled = now;
}

// A change of limits does not refill the bucket.
void Configure(Limiter& limiter, const Limits& limits, Instant now) {
  Refill(limiter, now);
  if (limiter.limits.rate == 0) limiter.available = static_cast<double>(limits.capacity());
  if (limits.suspended) limiter.suspending.WakeAll();
  limiter.limits = limits;
  limiter.outdated = false;
}

// No request or watch holds the limiter, and it restricts nothing.
bool IsUnused(const std::shared_ptr<Limiter>& limiter) {
  return limiter.use_count() == 1 && limiter->limits == Limits();
}

}  // namespace

void Window::Advance(Instant now) {
  const int64_t second = now.ns / Duration(1s).count();
  if (second == second_) return;
  previous_ = second == second_ + 1 ? current_ : 0;
  current_ = 0;
  second_ = second;
}

uint64_t Window::PerSecond(Instant now) {
  Advance(now);
  return std::max(current_, previous_);
}

WatchSlot::~WatchSlot() {
  for (Limiter* each : {limiters_.token.get(), limiters_.payer.get()}) {
    if (each == nullptr) continue;
    KONSUL_CHECK(taken_ && each->watches > 0);
    --each->watches;
  }
}

bool WatchSlot::IsSuspended() const {
  const auto is = [](const auto& each) { return each != nullptr && each->limits.suspended; };
  return is(limiters_.token) || is(limiters_.payer) || is(limiters_.target);
}

void WatchSlot::WakeOnSuspension(fiber::Continuation& continuation) const {
  if (limiters_.token != nullptr) continuation.WaitIn(limiters_.token->suspending);
  // The default namespace cannot be suspended.
  Limiter *payer = limiters_.payer.get(), *target = limiters_.target.get();
  if (payer != nullptr && payer->scope != 0) continuation.WaitIn(payer->suspending);
  if (target != nullptr && target != payer && target->scope != 0) {
    continuation.WaitIn(target->suspending);
  }
}

absl::Status Admission::Admit(const Endpoint& endpoint, const Call& call, Ticket& ticket) {
  const Identity* identity = call.caller.identity.get();
  Limiters& limiters = ticket.limiters;
  limiters.token = identity == nullptr ? nullptr : Find(Kind::kToken, identity->accessor);
  limiters.target = IsGlobal(endpoint) ? nullptr : Find(Kind::kNamespace, call.caller.name_space);
  limiters.payer = identity == nullptr || identity->home == kDefaultNamespace
                       ? limiters.target
                       : Find(Kind::kNamespace, identity->home);
  // Proxies watch these in every namespace, also in those that use no mesh.
  if ((endpoint.name == "meshServices" || endpoint.name == "meshUpstreams") &&
      (identity == nullptr || identity->home == kDefaultNamespace))
    limiters.payer = Find(Kind::kNamespace, kDefaultNamespace);
  // Operators must always be able to lift a limit.
  if (IsControl(endpoint) && IsOperator(call)) limiters = {};
  KONSUL_RETURN_IF_ERROR(CheckSuspension(endpoint, call, ticket));
  if (ticket.charged) return absl::OkStatus();

  const Instant now = env_.clock.Now();
  if (limiters.token != nullptr) limiters.token->requests.Add(now);
  const bool yields = limiters.payer != nullptr && TakesMoreThanItsShare(*limiters.payer, now);
  KONSUL_RETURN_IF_ERROR(Charge(endpoint, call, ticket, now));
  ticket.charged = true;
  if (limiters.payer != nullptr) ++limiters.payer->admitted;
  return yields ? env_.scheduler.YieldInBackground() : absl::OkStatus();
}

absl::Status Admission::CheckSuspension(const Endpoint& endpoint, const Call& call,
                                        Ticket& ticket) {
  const Limiters& limiters = ticket.limiters;
  for (Limiter* each : {limiters.token.get(), limiters.payer.get(), limiters.target.get()}) {
    if (each == nullptr || !each->limits.suspended) continue;
    if (each->kind == Kind::kNamespace) {
      const bool inspects = (endpoint.method == "GET" || IsAcl(endpoint)) && IsOperator(call) &&
                            call.caller.identity->accessor != kAnonymousAccessor;
      if (inspects || (IsControl(endpoint) && endpoint.method == "GET")) continue;
    }
    return Refuse(*each, each->while_suspended, ticket, Suspended(*each));
  }
  return absl::OkStatus();
}

absl::Status Admission::CheckSuspension(const Identity& identity) {
  for (const auto& each :
       {Find(Kind::kToken, identity.accessor), Find(Kind::kNamespace, identity.home)}) {
    if (each->limits.suspended) return Suspended(*each);
  }
  return absl::OkStatus();
}

absl::Status Admission::Charge(const Endpoint& endpoint, const Call& call, Ticket& ticket,
                               Instant now) {
  const auto limited = [](const std::shared_ptr<Limiter>& each) {
    return each != nullptr && each->limits.rate != 0 ? each.get() : nullptr;
  };
  Limiter *token = limited(ticket.limiters.token), *space = limited(ticket.limiters.payer);
  if ((token == nullptr && space == nullptr) || IsEssential(endpoint, call.request)) {
    return absl::OkStatus();
  }
  // To revoke a token that has used up the namespace's rate.
  if (space != nullptr && IsAcl(endpoint) && IsOperator(call)) space = nullptr;
  for (Limiter* each : {token, space}) {
    if (each == nullptr) continue;
    Refill(*each, env_.clock.Now());
    if (each->available >= 1) continue;
    // Lock clients give their lock up when the query that monitors it fails.
    if (endpoint.reads == Reads::kBlocking && !ticket.all_namespaces &&
        ParseRead(call.request).value_or(ReadParameters()).index > 0) {
      ticket.deferred = true;
      return absl::OkStatus();
    }
    // The rate is at least 1, so ErrorReply's Retry-After of one second is always enough.
    return Refuse(
        *each, each->over_rate, ticket,
        absl::ResourceExhaustedError(absl::StrCat(
            "Quota exceeded: ", Title(*each), " uses ", each->requests.PerSecond(now), " of ",
            each->limits.rate, " RequestsPerSecond (Burst ", each->limits.capacity(),
            ") on this server. Retry in a second, or have the quota raised")));
  }
  if (token != nullptr) token->available -= 1;
  if (space != nullptr) space->available -= 1;
  KONSUL_CHECK(token == nullptr || token->available >= 0);
  KONSUL_CHECK(space == nullptr || space->available >= 0);
  ticket.paid = space != nullptr;
  return absl::OkStatus();
}

void Admission::Refund(Ticket& ticket) {
  if (std::exchange(ticket.paid, false) && ticket.limiters.payer != nullptr) {
    ticket.limiters.payer->available += 1;
  }
}

absl::Status Admission::Watch(Ticket& ticket, WatchSlot& slot) {
  if (slot.taken_) return absl::OkStatus();
  const Limiters& limiters = ticket.limiters;
  for (Limiter* each : {limiters.token.get(), limiters.payer.get(), limiters.target.get()}) {
    if (each == nullptr || !each->limits.suspended) continue;
    return Refuse(*each, each->while_suspended, ticket, Suspended(*each));
  }
  for (Limiter* each : {limiters.token.get(), limiters.payer.get()}) {
    if (each == nullptr || each->limits.watches == 0 || each->watches < each->limits.watches) {
      continue;
    }
    return Refuse(
        *each, each->over_watches, ticket,
        absl::ResourceExhaustedError(absl::StrCat(
            "Quota exceeded: ", Title(*each), " uses ", each->watches, " of ", each->limits.watches,
            " Watches on this server. End some blocking queries or streams, or have the "
            "quota raised")));
  }
  for (Limiter* each : {limiters.token.get(), limiters.payer.get()}) {
    if (each != nullptr) ++each->watches;
  }
  slot.taken_ = true;
  slot.limiters_ = limiters;
  return absl::OkStatus();
}

absl::Status Admission::Refuse(Limiter& limiter, uint64_t& counter, Ticket& ticket,
                               absl::Status why) {
  ++counter;
  if (limiter.kind == Kind::kToken) ++token_refusals_;
  const Instant now = env_.clock.Now();
  limiter.refusals.Add(now);
  ticket.slowed = limiter.refusals.PerSecond(now) > kPromptRefusals;
  return why;
}

bool Admission::TakesMoreThanItsShare(Limiter& space, Instant now) {
  if (space.requests.Add(now) == 1) active_.Add(now);
  all_.Add(now);
  const uint64_t own = space.requests.PerSecond(now), active = active_.PerSecond(now);
  // Half as much again as the mean.
  return own > kBusyRate && active > 1 && 2 * own * active > 3 * all_.PerSecond(now);
}

http::Response Admission::Delay(const http::Request& request, http::Response refusal) {
  if (request.upload != nullptr || request.parked != nullptr ||
      static_cast<size_t>(delayed_.use_count()) > kDelayedMax) {
    return refusal;
  }
  auto delayed = std::make_shared<Delayed>();
  delayed->refusal = std::move(refusal);
  delayed->held.push_back(delayed_);
  delayed->wakes = std::make_unique<fiber::Continuation>(env_.scheduler);
  const uint64_t jitter = Mix64(++delays_) % static_cast<uint64_t>(kDelay.count());
  delayed->deadline = env_.After(kDelay + Duration(static_cast<int64_t>(jitter)));
  return {.parked = std::move(delayed)};
}

bool Admission::IsDelayed(const http::Request& request) {
  return request.parked != nullptr && dynamic_cast<Delayed*>(request.parked.get()) != nullptr;
}

http::Response Admission::Resume(const http::Request& request) const {
  const auto delayed = std::static_pointer_cast<Delayed>(request.parked);
  if (delayed->answer_now || env_.clock.Now() >= delayed->deadline) return delayed->refusal;
  delayed->wakes = std::make_unique<fiber::Continuation>(env_.scheduler);
  return {.parked = delayed};
}

std::shared_ptr<Limiter> Admission::Find(Kind kind, absl::string_view name) {
  Map& map = MapOf(kind);
  auto known = map.find(name);
  if (known != map.end() && known->second->outdated) {
    Reload(kind, name);
    known = map.find(name);
  }
  if (known != map.end()) return known->second;
  auto limiter = std::make_shared<Limiter>(env_.scheduler, kind, name);
  const Loaded loaded = load_(kind, name);
  limiter->scope = loaded.scope;
  Configure(*limiter, loaded.limits, env_.clock.Now());
  map.emplace(name, limiter);
  return limiter;
}

void Admission::Reload(Kind kind, absl::string_view name) {
  Map& map = MapOf(kind);
  const auto known = map.find(name);
  if (known == map.end()) return;
  const Loaded loaded = load_(kind, name);
  if (loaded.scope == known->second->scope) {
    Configure(*known->second, loaded.limits, env_.clock.Now());
  } else {
    map.erase(known);
  }
}

void Admission::ReloadAll() {
  for (const Kind kind : {Kind::kNamespace, Kind::kToken}) {
    std::vector<std::string> names;
    // There can be too many limiters to load in one time slice, so the unused ones wait for Find.
    for (const auto& [name, limiter] : MapOf(kind)) {
      limiter->outdated = true;
      if (!IsUnused(limiter)) names.push_back(name);
    }
    for (const std::string& name : names) Reload(kind, name);
  }
}

absl::Status Admission::Sweep() {
  for (auto it = tokens_.begin(); it != tokens_.end();) {
    const Instant now = env_.clock.Now();
    for (size_t n = 0; n < kSweptPerTurn && it != tokens_.end(); ++n) {
      const bool is_idle = IsUnused(it->second) && it->second->requests.PerSecond(now) == 0;
      it = is_idle ? tokens_.erase(it) : std::next(it);
    }
    if (it == tokens_.end()) break;
    const std::string next = it->first;
    KONSUL_RETURN_IF_ERROR(env_.scheduler.YieldInBackground());
    it = tokens_.lower_bound(next);
  }
  return absl::OkStatus();
}

}  // namespace konsul::api
