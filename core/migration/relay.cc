#include "core/migration/relay.h"

#include <algorithm>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "core/api/execute.h"
#include "core/api/quorum.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/migration/commands.h"
#include "core/migration/names.h"

namespace konsul::migration {
namespace {

using api::Answer;
using api::Call;
using server::Consistency;
using Kind = Claim::Kind;

// A watch of a server that has gone silent is noticed only at its end.
constexpr Duration kWatchMax = 30s;
// For the blocking queries that find no connection. A lock holder must notice a loss in time.
constexpr Duration kPollMin = 1s, kPollMax = 5s, kPollPerQuery = 2ms;
constexpr Duration kMirrorWait = 5s, kMirrorPoll = 200ms;

void Sign(http::Request& request, const Call& call) {
  request.headers.Set(kRelayedHeader, "true");
  // Without a token, Consul's server would use its own default token.
  const std::string& secret = call.caller.secret;
  if (!secret.empty() || call.node.access != nullptr)
    request.headers.Set("X-Consul-Token", secret.empty() ? "anonymous" : secret);
}

bool HasIndex(const Answer& answer, uint64_t index) {
  uint64_t found = 0;
  return answer.ok() &&
         absl::SimpleAtoi(answer->headers.Get("X-Consul-Index").value_or(""), &found) &&
         found == index;
}

bool HasFailed(const Answer& answer) { return !answer.ok() || answer->status >= 500; }

absl::Status UnknownOutcome(absl::string_view why) {
  return absl::AbortedError(
      absl::StrCat("The write was sent to Consul, and may or may not have taken effect: ", why));
}

}  // namespace

// A blocking query in Consul. It runs to its end, because Consul counts the connection until then.
struct Relay::Watch {
  explicit Watch(fiber::Scheduler& scheduler) : done(scheduler) {}

  fiber::WaitList done;
  std::optional<Answer> result;
};

struct Relay::Waiting : http::Parked {
  explicit Waiting(size_t& count_in) : count(count_in) { ++count; }
  ~Waiting() override {
    wakes.reset();
    --count;
  }

  size_t& count;
  Instant until;
  Instant next_watch = Instant::Past();
  std::shared_ptr<Watch> watch;
};

Relay::Relay(api::Node& node, LinkFactory links)
    : node_(node),
      links_(std::move(links)),
      changed_(node.env.scheduler),
      ended_(node.env.scheduler),
      following_(node.blocking.watches().Follow(
          Migration::kTable, [this](const auto&) { Load(); }, [this] { Load(); })),
      watches_(node.env.scheduler) {
  if (node.store.CountRows(Migration::kTable) > 0) Load();
}

void Relay::Stop() {
  watches_.Cancel();
  watches_.Join();
}

void Relay::Load() {
  absl::StatusOr<Migration> now = MigrationOf(*node_.store.Read());
  if (!now.ok()) return node_.env.logger.Error("migration", now.status().message());
  if (now->phase != migration_.phase)
    node_.env.logger.Info("migration", absl::StrCat("phase: ", NameOf(now->phase)));
  if (!now->IsOwnedByConsul()) ended_.WakeAll();
  if (now->phase == Phase::kNone || links_.make == nullptr) {
    link_ = nullptr;
  } else if (link_ == nullptr || now->consul != migration_.consul) {
    link_ = links_.make(now->consul, node_.replies);
  }
  migration_ = *std::move(now);
  node_.runtimes.At<api::Relay>() = link_ == nullptr ? nullptr : this;
  changed_.WakeAll();
}

absl::Status Relay::Probe(const Upstream& consul) const {
  if (links_.make == nullptr) return absl::UnimplementedError("This node cannot reach Consul");
  for (const std::string& server : consul.servers) {
    Upstream one = consul;
    one.servers = {server};
    const Answer leader = links_.make(one, node_.replies)
                              ->Send({.path = "/v1/status/leader"}, Link::Repeat::kUnlessSent);
    if (leader.ok() && leader->headers.Has("Konsul-Version"))
      return absl::FailedPreconditionError(absl::StrCat(server, " is Konsul, and not Consul"));
    if (leader.ok() && leader->status == 200) continue;
    return absl::FailedPreconditionError(
        absl::StrCat("Server ", node_.options.name, " cannot use Consul's API: ",
                     leader.ok() ? absl::StrCat(server, " responds with status ", leader->status)
                                 : leader.status().message()));
  }
  return absl::OkStatus();
}

void Relay::AppendMetrics(std::vector<api::Reading>& readings) {
  if (migration_.phase == Phase::kNone) return;
  for (const auto& [result, count] : {std::pair("response", responses_), {"failure", failures_}}) {
    readings.push_back({"konsul_migration_requests_total",
                        "Requests that this server has sent to Consul during a migration.",
                        {{"result", result}},
                        static_cast<double>(count)});
  }
}

Relay::Served Relay::Serve(const api::Endpoint& endpoint, Call& call) {
  const http::Request& request = call.request;
  if (request.headers.Has(kLocalHeader)) return std::nullopt;
  if (request.headers.Has(kRelayedHeader)) {
    return http::Response::Text(
        508, "An address of Consul leads to Konsul. Correct it with `konsulctl migrate start`");
  }
  api::Caller unchanged = call.caller;
  Identify(call);
  const auto& identity = call.caller.identity;
  const bool is_elsewhere =
      call.caller.name_space != api::kDefaultNamespace ||
      (call.inherits_namespace && identity != nullptr && identity->home != api::kDefaultNamespace);
  Served served = is_elsewhere || !MayClaim(endpoint) ? std::nullopt : Forward(endpoint, call);
  if (served) return served;
  const bool is_unknown = node_.access != nullptr && identity == nullptr;
  if (is_unknown && !call.caller.secret.empty() && request.parked == nullptr) AwaitToken(call);
  call.caller = std::move(unchanged);
  return std::nullopt;
}

// For the namespace and the audit log. Consul authorizes what it owns.
void Relay::Identify(Call& call) {
  api::Caller& caller = call.caller;
  caller.secret = api::TokenOf(call.request);
  if (caller.secret.empty() && !call.request.forwarded) caller.secret = node_.tokens.fallback;
  if (node_.access == nullptr) return;
  caller.identity = node_.access->Resolve(caller.secret, api::AccessControl::Freshness::kCached)
                        .value_or(nullptr);
}

// A token that was created in Consul a moment ago is valid before the bridge has mirrored it.
void Relay::AwaitToken(const Call& call) {
  if (!migration_.IsOwnedByConsul()) return;
  http::Request request = {.path = "/v1/acl/token/self"};
  Sign(request, call);
  const Answer token = Send(request, Link::Repeat::kUnlessSent);
  if (!token.ok() || token->status != 200) return;
  const auto noted = api::ExecuteAsServer(node_, Note{.wants_mirror = true});
  if (noted.ok() && noted->success) AwaitMirror(noted->index.value, kMirrorWait).IgnoreError();
}

Relay::Served Relay::Forward(const api::Endpoint& endpoint, Call& call) {
  const http::Request& request = call.request;
  api::ReadParameters read;
  if (endpoint.reads != api::Reads::kNothing) {
    const absl::StatusOr<api::ReadParameters> parsed = api::ParseRead(request);
    if (!parsed.ok()) return parsed.status();
    read = *parsed;
  }
  if (endpoint.reads != api::Reads::kBlocking) read.index = 0;
  // A write must not go to Consul because this server lags.
  if (request.method != "GET" && read.consistency != Consistency::kStale) {
    const auto point = node_.consensus.ReadBarrier(Consistency::kDefault, node_.ReadDeadline());
    if (!point.ok()) return point.status();
  }
  if (link_ == nullptr) return std::nullopt;
  absl::StatusOr<Claim> claim = ClaimOf(endpoint, call);
  const bool is_for_catalog = claim.ok() && claim->kind == Kind::kCatalogWrite;
  if (!is_for_catalog && !migration_.IsOwnedByConsul()) return std::nullopt;
  if (!claim.ok()) return claim.status();
  if (claim->kind == Kind::kLocal) return std::nullopt;
  if (claim->kind == Kind::kRefused) return http::Response::Text(409, kFenced);
  if (claim->kind == Kind::kWrite && request.headers.Has("Idempotency-Key")) {
    return absl::InvalidArgumentError(
        "Consul owns the keys until the cut-over, and would ignore the Idempotency-Key");
  }
  Sign(claim->request, call);
  Served served = is_for_catalog               ? Send(claim->request, Link::Repeat::kUnlessSent)
                  : claim->kind == Kind::kRead ? Read(call, *claim, read)
                                               : Write(*claim);
  if (!served || !served->ok() || (*served)->parked != nullptr) return served;
  return Translate(*claim, **std::move(served));
}

Answer Relay::Send(const http::Request& request, Link::Repeat repeat) {
  const std::shared_ptr<Link> link = link_;
  KONSUL_CHECK(link != nullptr, "no migration is in progress");
  Answer answer = link->Send(request, repeat);
  ++(answer.ok() ? responses_ : failures_);
  if (answer.ok() || absl::IsCancelled(answer.status())) return answer;
  if (absl::IsAborted(answer.status())) return UnknownOutcome(answer.status().message());
  return Annotate(answer.status(), "Consul owns this data until the cut-over, and is unreachable");
}

// During a hold, Consul may show a write that the cut-over has missed. So the response waits.
Relay::Served Relay::Read(const Call& call, const Claim& claim, const api::ReadParameters& read) {
  Answer answer = read.index > 0 ? ReadOrWait(call, claim, read)
                                 : Send(claim.request, Link::Repeat::kAfterAnyFailure);
  if (answer.ok() && answer->parked != nullptr) return answer;
  if (read.consistency != Consistency::kStale) {
    const http::ReplyMemory::Part memory(node_.replies, answer.ok() ? answer->body.size() : 0);
    api::Quorum* const quorum = api::Quorum::Of(node_);
    const bool fails_early =
        quorum != nullptr && (read.index > 0 || read.consistency == Consistency::kConsistent);
    const auto point = fails_early
                           ? quorum->Barrier(read.consistency, node_.ReadDeadline())
                           : node_.consensus.ReadBarrier(read.consistency, node_.ReadDeadline());
    if (!point.ok()) return point.status();
    if (const absl::Status ended = AwaitEndOfHold(); !ended.ok()) return ended;
  }
  return migration_.IsOwnedByConsul() ? Served(std::move(answer)) : Served();
}

Answer Relay::ReadOrWait(const Call& call, const Claim& claim, const api::ReadParameters& read) {
  const env::Env& env = node_.env;
  auto waiting = std::dynamic_pointer_cast<Waiting>(call.request.parked);
  if (waiting == nullptr) {
    waiting = std::make_shared<Waiting>(waiting_);
    const Duration wait = read.wait > Duration::zero() ? read.wait : api::Blocking::kDefaultWait;
    waiting->until = env.After(std::min(wait, api::Blocking::kLongestWait));
    waiting->answer_now = call.request.parked != nullptr;  // it has waited for Konsul's own keys
  }
  const api::Quorum* const quorum = api::Quorum::Of(node_);
  if (quorum != nullptr && read.consistency != Consistency::kStale)
    KONSUL_RETURN_IF_ERROR(quorum->Check());
  const auto is_due = [&] { return waiting->answer_now || env.clock.Now() >= waiting->until; };
  const auto can_watch = [&] {
    return env.clock.Now() >= waiting->next_watch && link_->CanWatch();
  };
  const bool has_result = waiting->watch != nullptr && waiting->watch->result;
  if (has_result || is_due() || (waiting->watch == nullptr && !can_watch())) {
    Answer answer = absl::UnavailableError("no watch has ended");
    if (has_result) answer = *std::move(std::exchange(waiting->watch, nullptr)->result);
    if (HasFailed(answer)) answer = Send(claim.request, Link::Repeat::kAfterAnyFailure);
    if (!HasIndex(answer, read.index) || is_due() || !migration_.IsOwnedByConsul()) return answer;
  }
  if (waiting->watch == nullptr && can_watch()) StartWatch(*waiting, claim.request, read.index);
  return Park(std::move(waiting), read);
}

void Relay::StartWatch(Waiting& waiting, http::Request request, uint64_t index) {
  const Duration wait = std::clamp<Duration>(waiting.until - node_.env.clock.Now(), 1ms, kWatchMax);
  request.query.push_back({"index", absl::StrCat(index)});
  request.query.push_back({"wait", absl::StrCat(wait / 1ms, "ms")});
  waiting.watch = std::make_shared<Watch>(node_.env.scheduler);
  waiting.next_watch = node_.env.After(kPollMin);
  watches_.Spawn("consul-watch",
                 [this, link = link_, watch = waiting.watch, request = std::move(request), wait] {
                   watch->result = link->Watch(request, wait);
                   ++(watch->result->ok() ? responses_ : failures_);
                   watch->done.WakeAll();
                 });
}

http::Response Relay::Park(std::shared_ptr<Waiting> waiting, const api::ReadParameters& read) {
  waiting->wakes = std::make_unique<fiber::Continuation>(node_.env.scheduler);
  waiting->wakes->WaitIn(ended_);
  api::Quorum* const quorum = api::Quorum::Of(node_);
  if (quorum != nullptr && read.consistency != Consistency::kStale)
    waiting->wakes->WaitIn(quorum->lost());
  waiting->deadline = waiting->until;
  if (waiting->watch != nullptr) {
    waiting->wakes->WaitIn(waiting->watch->done);
  } else {
    const Duration pause = std::clamp(kPollPerQuery * int64_t(waiting_), kPollMin, kPollMax);
    waiting->deadline = std::min(waiting->until, node_.env.After(pause));
  }
  return {.parked = std::move(waiting)};
}

Relay::Served Relay::Write(const Claim& claim) {
  const Instant last_attempt = node_.env.After(kMirrorWait);
  while (true) {
    if (const absl::Status ended = AwaitEndOfHold(); !ended.ok()) return ended;
    if (!migration_.IsOwnedByConsul()) return std::nullopt;
    const uint64_t started = migration_.started;
    Answer answer = Send(claim.request, Link::Repeat::kUnlessSent);
    if (!answer.ok() && !absl::IsAborted(answer.status())) return answer;
    const bool is_rejected = answer.ok() && answer->status / 100 == 4 && answer->status != 409;
    if (is_rejected) return answer;
    const bool wants_mirror = claim.kind == Kind::kObjectWrite && !HasFailed(answer);
    if (absl::Status settled = Settle(claim, wants_mirror, started); !settled.ok()) return settled;
    const bool is_early = claim.may_be_early && answer.ok() && answer->status == 500;
    if (!is_early || node_.env.clock.Now() >= last_attempt) return answer;
    if (absl::Status slept = node_.env.Sleep(kMirrorPoll); !slept.ok()) return slept;
  }
}

absl::Status Relay::Settle(const Claim& claim, bool wants_mirror, uint64_t started) {
  constexpr char kOvertaken[] = "the migration has ended meanwhile";
  const auto point = node_.consensus.ReadBarrier(Consistency::kConsistent, node_.ReadDeadline());
  if (!point.ok()) return UnknownOutcome(point.status().message());
  if (!migration_.IsOwnedByConsul() || migration_.started != started)
    return UnknownOutcome(kOvertaken);
  if (!migration_.IsCuttingOver() && !wants_mirror) return absl::OkStatus();
  const auto noted = api::ExecuteAsServer(node_, Note{claim.written, wants_mirror});
  if (!noted.ok()) return UnknownOutcome(noted.status().message());
  if (!noted->success) return UnknownOutcome(kOvertaken);
  return wants_mirror ? AwaitMirror(noted->index.value, node_.options.write_timeout)
                      : absl::OkStatus();
}

absl::Status Relay::AwaitMirror(uint64_t index, Duration timeout) {
  const Instant deadline = node_.env.After(timeout);
  while (migration_.mirrored < index) {
    if (changed_.Wait(deadline).ok()) continue;
    return absl::AbortedError(
        "Consul has applied the write, but it is not in effect in Konsul yet. See whether a bridge "
        "is active with `konsulctl migrate status`");
  }
  return absl::OkStatus();
}

absl::Status Relay::AwaitEndOfHold() {
  const Instant deadline = node_.env.After(migration_.limit + node_.options.write_timeout);
  while (migration_.phase == Phase::kHolding) {
    if (!changed_.Wait(deadline).ok())
      return absl::UnavailableError("A cut-over from Consul holds this request; try again");
  }
  return absl::OkStatus();
}

}  // namespace konsul::migration
