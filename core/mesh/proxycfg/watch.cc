#include "core/mesh/proxycfg/watch.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/base/check.h"
#include "core/base/contain.h"
#include "core/base/time.h"
#include "core/env/env.h"
#include "core/fiber/continuation.h"
#include "core/fiber/scheduler.h"
#include "core/http/await.h"
#include "core/http/message.h"
#include "core/http/uri.h"
#include "core/mesh/proxycfg/content.h"

namespace konsul::proxycfg {
namespace {

// A server that has lost the others can hide a change for as long as a query waits there.
constexpr Duration kWait = 1min;
constexpr Duration kIntentionsWait = 15s;
constexpr Duration kResponseTimeout = 30s;  // in addition to the wait
constexpr Duration kPollInterval = 10s;     // for what has no blocking queries
constexpr Duration kPausePerWatch = 100us;
constexpr Duration kPauseMax = 100ms;
constexpr Duration kBackoffMin = 50ms;
constexpr Duration kBackoffMax = 10s;
constexpr Duration kUrgentBackoffMax = 3s;
constexpr Duration kRemoteGrace = 2s;
constexpr int kFailuresMax = 3;  // after which nobody waits for the first response
constexpr Duration kLinger = 5min;
constexpr size_t kLingerWatchesMax = 65536;  // with more watches than this, none lingers
constexpr size_t kBodyBytesMax = 256 << 20;
constexpr size_t kErrorBytesMax = 512;
constexpr size_t kLaneFibers = 32;

client::Follower::Options FollowerOptionsOf(Lane lane, env::Random jitter) {
  const bool urgent = lane == Lane::kIntentions || lane == Lane::kCertificates;
  return {.wait = lane == Lane::kIntentions ? kIntentionsWait : kWait,
          .poll = kPollInterval,
          .backoff = {kBackoffMin, urgent ? kUrgentBackoffMax : kBackoffMax},
          .jitter = jitter,
          .by_hash = lane == Lane::kAgent};
}

// Whether any other request would have failed, too.
bool IsOutage(const http::Response& response) {
  for (const char* text :
       {"No cluster leader", "No server of the cluster", "Not ready", "connection to the server"}) {
    if (absl::StrContains(response.body, text)) return true;
  }
  return response.status == 429 || response.status > 500;
}

absl::Status ErrorOf(const http::Response& response) {
  const absl::StatusCode code = response.status == 403   ? absl::StatusCode::kPermissionDenied
                                : response.status == 404 ? absl::StatusCode::kNotFound
                                                         : absl::StatusCode::kUnavailable;
  const absl::string_view text = absl::StripAsciiWhitespace(response.body);
  return {code, absl::StrCat(response.status, " ", text.substr(0, kErrorBytesMax))};
}

}  // namespace

Watch::Watch(Watches& owner, std::string key, const Source& source, absl::string_view token)
    : owner_(owner),
      key_(std::move(key)),
      id_(++owner.clock_),
      format_(source.format),
      lane_(source.lane),
      follower_(owner.env_, FollowerOptionsOf(
                                lane_, owner.env_.random.Fork(absl::StrCat("proxy-watch-", id_)))),
      interrupted_(owner.env_.scheduler) {
  error_ = http::ParseTarget("GET", source.target, request_.path, request_.query);
  overdue_ = !error_.ok();
  parameters_ = request_.query.size();
  if (!token.empty()) request_.headers.Add("X-Consul-Token", token);
  request_.headers.Add("X-Consul-Namespace", "default");  // not that of the token
}

Watch::~Watch() = default;

std::string Watch::Problem() const {
  if (error_.ok() && content_ != nullptr) return "";
  const absl::string_view target = absl::string_view(key_).substr(0, key_.find('\n'));
  return absl::StrCat("GET ", target, ": ", error_.ok() ? "no response yet" : error_.message());
}

void Watch::Join(uint64_t number, User& user) {
  KONSUL_CHECK(!stopped_, "a proxy joins a watch that has ended");
  users_.emplace(number, &user);
  lingers_until_ = Instant::Never();
}

void Watch::Leave(uint64_t number, bool linger) {
  users_.erase(number);
  confirming_.erase(number);
  if (!users_.empty()) return;
  lingers_until_ = owner_.env_.After(kLinger);
  if (!linger || content_ == nullptr || owner_.size() > kLingerWatchesMax) Stop();
}

bool Watch::Confirm(const Watch& other, uint64_t number) {
  if (confirmed_ > other.changed_) return true;
  confirming_.emplace(number, users_.at(number));
  // Otherwise a request that will do is in flight or about to be sent.
  if (follower_.blocks() || asked_ < other.changed_) {
    restart_ = true;
    Interrupt();
  }
  return false;
}

void Watch::Interrupt() {
  interrupted_.WakeAll();
  // The node's own handlers return soon, and expect to be cancelled only when it stops.
  if (fiber_ != nullptr && !owner_.in_process_) {
    owner_.lanes_[static_cast<size_t>(lane_)]->Cancel(fiber_);
  }
}

void Watch::Stop() {
  if (std::exchange(stopped_, true)) return;
  KONSUL_CHECK(users_.empty() && confirming_.empty(), "a watch ends while it is used");
  Interrupt();
  owner_.all_.erase(key_);
}

void Watch::Schedule(Instant deadline, std::unique_ptr<fiber::Continuation> wakes) {
  if (wakes == nullptr) wakes = std::make_unique<fiber::Continuation>(owner_.env_.scheduler);
  if (restart_ || deadline <= owner_.env_.clock.Now()) wakes->Wake();
  wakes->WaitIn(interrupted_);
  owner_.lanes_[static_cast<size_t>(lane_)]->Park(std::move(wakes), "proxy-watch", deadline,
                                                  [self = shared_from_this()] { self->Step(); });
}

void Watch::Prepare() {
  request_.query.resize(parameters_);
  follower_.Prepare(request_.query);
  request_.target = http::BuildTarget(request_.path, request_.query);
  asked_ = ++owner_.clock_;
}

void Watch::Step() {
  const env::Env& env = owner_.env_;
  if (env.clock.Now() >= lingers_until_) Stop();
  if (stopped_ || env.scheduler.cancelled()) return;
  if (std::exchange(restart_, false)) {
    request_.parked.reset();
    follower_.Restart();
  }
  if (request_.parked == nullptr) Prepare();
  const Instant timeout = follower_.sent() + follower_.wait() + kResponseTimeout;

  KONSUL_CHECK(fiber_ == nullptr, "two requests of one watch");
  fiber_ = env.scheduler.current();
  http::Response response = owner_.ask_(request_);
  fiber_ = nullptr;
  request_.parked = std::move(response.parked);
  if (stopped_) return;
  if (env.scheduler.cancelled()) {
    if (restart_) Schedule(Instant::Past());
    return;
  }
  Duration pause;
  if (request_.parked == nullptr) {
    pause = Take(std::move(response));
  } else if (http::Parked& parked = *request_.parked; env.clock.Now() < timeout) {
    if (env.clock.Now() >= parked.deadline) parked.answer_now = true;
    Schedule(std::min(parked.deadline, timeout), std::move(parked.wakes));
    return;
  } else {
    request_.parked.reset();
    pause = Fail(absl::DeadlineExceededError("timed out"), true);
  }
  if (users_.empty() && content_ == nullptr) Stop();
  if (!stopped_ && !env.scheduler.cancelled())
    Schedule(std::max(follower_.due(), env.After(pause)));
}

Duration Watch::Take(http::Response response) {
  const env::Env& env = owner_.env_;
  if (absl::Status read = http::GatherBody(env, response, kBodyBytesMax); !read.ok()) {
    return Fail(std::move(read), true);
  }
  if (!Contents::Accepts(format_, response)) return Fail(ErrorOf(response), IsOutage(response));
  absl::StatusOr<std::shared_ptr<const Content>> parsed = Contain(env.logger, "proxy watch", [&] {
    return owner_.contents_.Parse(format_, response, content_.get());
  });
  if (!parsed.ok()) return Fail(parsed.status(), false);

  const std::shared_ptr<const Content> before = std::exchange(content_, *std::move(parsed));
  error_ = absl::OkStatus();
  failures_ = 0;
  KONSUL_CHECK(confirmed_ <= asked_ && asked_ <= owner_.clock_);
  confirmed_ = asked_;
  if (before == nullptr || before->default_allow != content_->default_allow ||
      (before->json != content_->json && format_ != Format::kInstances &&
       format_ != Format::kPassing)) {
    changed_ = ++owner_.clock_;
    Notify(false);
  } else if (before->instances != content_->instances) {
    Notify(true);
  }
  for (const auto& [number, user] : std::exchange(confirming_, {})) user->OnChange(false);

  follower_.Take(format_ == Format::kQuery ? "" : follower_.PositionOf(response));
  if (before == nullptr || before == content_) return {};
  // The watches that still hold the old response are about to get this change, and go first.
  return std::min(kPausePerWatch * (before.use_count() - 1), kPauseMax);
}

Duration Watch::Fail(absl::Status error, bool outage) {
  follower_.Fail();
  const bool is_new = error.code() != error_.code();
  error_ = std::move(error);
  // Another datacenter may just not have the token yet.
  const bool refused = !remote() && (absl::IsPermissionDenied(error_) ||
                                     (lane_ == Lane::kAgent && absl::IsNotFound(error_)));
  if (refused) content_.reset();
  failures_ = outage ? 0 : failures_ + 1;
  const bool was_overdue = overdue_;
  overdue_ = overdue_ || refused || remote() || failures_ >= kFailuresMax;
  if (overdue_ != was_overdue || (refused && is_new)) Notify(false);
  return {};
}

void Watch::Notify(bool endpoints) {
  for (const auto& [number, user] : users_) user->OnChange(endpoints);
}

Watches::Watches(const env::Env& env, http::Handler ask, bool in_process)
    : env_(env),
      ask_(std::move(ask)),
      in_process_(in_process),
      contents_(env_),
      timers_(env.scheduler) {
  for (std::unique_ptr<fiber::Group>& lane : lanes_) {
    lane = std::make_unique<fiber::Group>(env.scheduler);
    // A change can wake thousands of watches, which must not all get a stack.
    if (in_process) lane->LimitResumed(kLaneFibers);
  }
}

std::shared_ptr<Watch> Watches::Find(const Source& source, absl::string_view token) {
  std::string key = absl::StrCat(source.target, "\n", static_cast<int>(source.format), "\n", token);
  if (const auto known = all_.find(key); known != all_.end()) return known->second;
  auto watch = std::make_shared<Watch>(*this, std::move(key), source, token);
  all_.emplace(watch->key_, watch);
  if (!watch->error_.ok()) return watch;
  watch->Schedule(Instant::Past());
  if (watch->remote()) {
    timers_.Park(std::make_unique<fiber::Continuation>(env_.scheduler), "proxy-watch",
                 env_.After(kRemoteGrace), [watch] {
                   if (!watch->pending()) return;
                   watch->overdue_ = true;
                   watch->Notify(false);
                 });
  }
  return watch;
}

void Watches::Close() {
  timers_.Cancel();
  for (const auto& lane : lanes_) lane->Cancel();
  timers_.Join();
  for (const auto& lane : lanes_) lane->Join();
  all_.clear();
}

size_t Watches::failing() const {
  return static_cast<size_t>(std::count_if(
      all_.begin(), all_.end(), [](const auto& each) { return !each.second->error().ok(); }));
}

}  // namespace konsul::proxycfg
