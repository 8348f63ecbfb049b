// The applications that take locks.
#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/fiber/scheduler.h"
#include "core/kv/semaphore.h"
#include "sim/workloads/application.h"
#include "sim/workloads/episode.h"

namespace konsul::workloads {
namespace {

constexpr Duration kGoSessionTtl = 15s;
constexpr Duration kGoRenewalRetry = 1s;
constexpr Duration kGoLockRetry = 5s;  // during a lock delay
// How long a job keeps its lock, and pauses before it competes again.
constexpr uint64_t kJobMinMs = 2000, kJobMaxMs = 120'000, kJobPauseMaxMs = 1000;

constexpr Duration kPatroniLoopWait = 10s;
constexpr Duration kPatroniRetryTimeout = 10s;
constexpr Duration kPatroniRetryPause = 1s;

class GoLock {
 public:
  GoLock(const Application& app, const GoLockOptions& options)
      : app_(app), options_(options), key_(absl::StrCat(kApplicationKeys, app.program, "/")) {}

  // Waits for the lock, and holds it until it is lost or `job` has passed.
  absl::Status RunJob(Duration job) {
    // The lock delay and the node's health check are the servers' defaults.
    const std::string body =
        absl::Substitute(R"({"Name":"$0","TTL":"$1s","Behavior":"$2"})", app_.name,
                         ToSeconds(kGoSessionTtl), is_semaphore() ? "delete" : "release");
    KONSUL_ASSIGN_OR_RETURN(const auto created, app_.Send("PUT", "/v1/session/create", body));
    KONSUL_ASSIGN_OR_RETURN(session_, ParseSessionId(created.body));
    fiber::Group renewal(app_.env.scheduler);
    renewal.Spawn("renewal", [this] { Renew(); });
    if ((is_semaphore() ? AcquireSlot() : AcquireLock()).ok()) {
      app_.holders.OnActs(app_.name, {app_.program, options_.limit, app_.node.name, requested_},
                          app_.context.Now());
      Monitor(app_.env.After(job));
      app_.holders.OnStops(app_.name);
      Put(absl::StrCat(OwnKey(), "?release=", session_)).IgnoreError();
    }
    renewal.Cancel();
    return app_.Send("PUT", "/v1/session/destroy/" + session_).status();
  }

 private:
  bool is_semaphore() const { return options_.limit > 1; }
  std::string OwnKey() const { return key_ + (is_semaphore() ? session_ : ".lock"); }
  std::string Query(uint64_t index) const {
    return absl::StrCat(key_, is_semaphore() ? "?recurse&" : ".lock?", "index=", index);
  }

  // Whether the conditional write succeeded.
  absl::StatusOr<bool> Put(const std::string& query, std::string body = "") {
    requested_ = app_.context.Now();
    KONSUL_ASSIGN_OR_RETURN(const auto reply, app_.Send("PUT", "/v1/kv/" + query, std::move(body)));
    return reply.body == "true";
  }

  void Renew() const {
    Instant expires = app_.env.After(kGoSessionTtl);
    Duration pause = kGoSessionTtl / 2;
    while (app_.env.clock.Now() <= expires && app_.env.Sleep(pause).ok()) {
      const Duration sent = app_.context.Now();
      const auto reply = app_.Send("PUT", "/v1/session/renew/" + session_);
      pause = reply.ok() ? kGoSessionTtl / 2 : kGoRenewalRetry;
      if (!reply.ok()) continue;
      if (reply->status == 404) return;
      app_.holders.OnRenewed(app_.name, sent);
      expires = app_.env.After(kGoSessionTtl);
    }
  }

  const KvItem* FindLock(const Application::Keys& keys) const {
    const auto lock = std::ranges::find(keys.items, key_ + ".lock", &KvItem::key);
    return lock == keys.items.end() ? nullptr : &*lock;
  }

  // A semaphore's holder counts only while its session also holds its contender key.
  std::set<std::string> HoldersIn(const Application::Keys& keys) const {
    const KvItem* lock = FindLock(keys);
    const Json slots = lock == nullptr ? Json() : ParseJson(lock->value);
    std::set<std::string> holders;
    for (const KvItem& item : keys.items) {
      if (item.session.empty()) continue;
      if (&item == lock || At(slots, "/Holders/" + item.session).is_bool())
        holders.insert(item.session);
    }
    return holders;
  }

  // Waits until there are fewer holders than the limit.
  absl::StatusOr<Application::Keys> AwaitVacancy() const {
    for (uint64_t index = 0;;) {
      KONSUL_ASSIGN_OR_RETURN(auto keys, app_.Read(Query(index) + "&wait=15s"));
      if (HoldersIn(keys).size() < options_.limit) return keys;
      index = keys.index;
    }
  }

  absl::Status AcquireLock() {
    while (true) {
      KONSUL_RETURN_IF_ERROR(AwaitVacancy().status());
      KONSUL_ASSIGN_OR_RETURN(const bool won, Put(absl::StrCat(OwnKey(), "?acquire=", session_)));
      if (won) return absl::OkStatus();
      KONSUL_ASSIGN_OR_RETURN(const auto keys, app_.Read(Query(0)));
      if (HoldersIn(keys).empty()) KONSUL_RETURN_IF_ERROR(app_.env.Sleep(kGoLockRetry));
    }
  }

  absl::Status AcquireSlot() {
    KONSUL_ASSIGN_OR_RETURN(const bool entered, Put(absl::StrCat(OwnKey(), "?acquire=", session_)));
    if (!entered) return absl::AbortedError("the contender key was refused");
    while (true) {
      KONSUL_ASSIGN_OR_RETURN(const auto keys, AwaitVacancy());
      boost::json::object holders = {{session_, true}};
      for (const std::string& holder : HoldersIn(keys)) holders[holder] = true;
      const KvItem* lock = FindLock(keys);
      KONSUL_ASSIGN_OR_RETURN(const bool won,
                              Put(absl::StrCat(key_, ".lock?flags=", kv::kSemaphoreFlags,
                                               "&cas=", lock == nullptr ? 0 : lock->modify_index),
                                  ToText({{"Limit", options_.limit}, {"Holders", holders}})));
      if (won) return absl::OkStatus();
    }
  }

  // Returns when the client considers the lock lost, or at the end of the job.
  void Monitor(Instant job_ends) const {
    int retries = options_.monitor_retries;
    uint64_t index = 0;
    while (true) {
      const auto keys = app_.Read(Query(index) + "&consistent", job_ends);
      if (keys.ok() && HoldersIn(*keys).contains(session_)) {
        retries = options_.monitor_retries;
        index = keys->index;
        continue;
      }
      if (!absl::IsUnavailable(keys.status()) || retries == 0) return;
      if (!app_.env.Sleep(options_.monitor_retry_time).ok()) return;
      --retries;
      index = 0;
    }
  }

  const Application& app_;
  const GoLockOptions options_;
  const std::string key_;
  std::string session_;
  Duration requested_{};  // when the last write was sent
};

class Patroni {
 public:
  explicit Patroni(const Application& app)
      : app_(app), key_(absl::StrCat(kApplicationKeys, app.program, "/leader")) {}

  void Run() {
    while (!app_.env.scheduler.cancelled()) {
      const Instant next = app_.env.After(kPatroniLoopWait);
      leader_index_ = 0;
      if (!Lead().ok()) app_.holders.OnStops(app_.name);
      Wait(next);
    }
    app_.holders.OnStops(app_.name);
  }

 private:
  // Repeats a request until retry_timeout has passed; each attempt has a third of it.
  absl::StatusOr<http::Response> Retry(const char* method, const std::string& target,
                                       const std::string& body = "") const {
    const Instant end = app_.env.After(kPatroniRetryTimeout);
    while (true) {
      auto reply =
          app_.Send(method, target, body, std::min(end, app_.env.After(kPatroniRetryTimeout / 3)));
      const bool passes =
          absl::IsUnavailable(reply.status()) || absl::IsDeadlineExceeded(reply.status());
      if (!passes || app_.env.After(kPatroniRetryPause) >= end) return reply;
      KONSUL_RETURN_IF_ERROR(app_.env.Sleep(kPatroniRetryPause));
    }
  }

  absl::Status RefreshSession() {
    if (!session_.empty()) {
      KONSUL_ASSIGN_OR_RETURN(const auto renewed, Retry("PUT", "/v1/session/renew/" + session_));
      if (renewed.status == 200) return absl::OkStatus();
    }
    // Patroni requests half of its `ttl`, because Consul expires a session after twice its TTL.
    const std::string body = absl::Substitute(
        R"({"Name":"$0","TTL":"15s","LockDelay":"1ms","Behavior":"delete","Checks":[]})",
        app_.name);
    KONSUL_ASSIGN_OR_RETURN(const auto created, Retry("PUT", "/v1/session/create", body));
    KONSUL_ASSIGN_OR_RETURN(session_, ParseSessionId(created.body));
    return absl::OkStatus();
  }

  // One cycle. Any error means that this member must not be the primary.
  absl::Status Lead() {
    const Duration began = app_.context.Now();
    KONSUL_ASSIGN_OR_RETURN(const auto reply, Retry("GET", "/v1/kv/" + key_));
    const auto items = ParseKvReply(reply.body);
    const KvItem leader = items.ok() && !items->empty() ? items->front() : KvItem();
    if (!leader.session.empty() && leader.session != session_) {
      app_.holders.OnStops(app_.name);
      leader_index_ = leader.modify_index;
      return RefreshSession();
    }
    KONSUL_RETURN_IF_ERROR(RefreshSession());
    if (leader.session != session_) {
      KONSUL_ASSIGN_OR_RETURN(const auto acquired,
                              Retry("PUT", absl::StrCat("/v1/kv/", key_, "?acquire=", session_)));
      if (acquired.body != "true") return absl::AbortedError("another member is the leader");
    }
    app_.holders.OnActs(app_.name, {app_.program, 1, app_.node.name, began}, app_.context.Now());
    return absl::OkStatus();
  }

  // A replica starts its next cycle early if the leader key changes.
  void Wait(Instant next) const {
    const std::string query = absl::StrCat(key_, "?index=", leader_index_);
    if (leader_index_ > 0 && app_.Read(query, next).ok()) return;
    app_.env.scheduler.SleepUntil(next).IgnoreError();
  }

  const Application& app_;
  const std::string key_;
  std::string session_;
  uint64_t leader_index_ = 0;  // of the leader key, if another member holds it
};

}  // namespace

void RunGoLock(const Application& app, const GoLockOptions& options) {
  env::Random random = app.env.random.Fork(app.name);
  while (app.env.Sleep(std::chrono::milliseconds(random.Between(1, kJobPauseMaxMs))).ok()) {
    const std::chrono::milliseconds job(random.Between(kJobMinMs, kJobMaxMs));
    GoLock(app, options).RunJob(job).IgnoreError();
  }
}

void RunPatroni(const Application& app) { Patroni(app).Run(); }

}  // namespace konsul::workloads
