#include "core/mesh/ca/leaves.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "core/api/mesh.h"
#include "core/base/check.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/base/time.h"
#include "core/client/follower.h"
#include "core/env/env.h"
#include "core/env/pki.h"
#include "core/fiber/scheduler.h"
#include "core/http/await.h"
#include "core/http/message.h"
#include "core/http/uri.h"
#include "core/mesh/defaults/name.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "core/record/text.h"

namespace konsul::ca {
namespace {

namespace json = boost::json;
using record::JsonView;

constexpr size_t kSigningMax = 4, kTokensMax = 8, kResponseBytesMax = 4 << 20;
constexpr int kForbidden = 403, kTooManyRequests = 429;
constexpr Duration kSignTimeout = 30s, kRootsTimeout = 6min;
// The wall clock may jump, as after a suspension, so it is read at least this often.
constexpr Duration kClockCheck = 15s;
// Each renewal starts a pass over all leaves. With many, a pause before it leaves time for others.
constexpr size_t kLeavesWithoutPause = 256;
constexpr Duration kPausePerLeaf = 2us;
// Even a certificate with almost no lifetime is not renewed sooner.
constexpr Duration kRenewalMin = 5s;
// A leaf is unused after this time without a request; sooner if it was never issued.
constexpr Duration kUnused = 30min, kUnusedIfMissing = 1min;

std::optional<WallTime> TimeOf(const json::object& object, const char* name) {
  absl::Time time;
  if (!absl::ParseTime(absl::RFC3339_full, JsonView(object, name).Text(), &time, nullptr))
    return {};
  return WallTime{absl::ToUnixNanos(time)};
}

Duration Until(WallTime end, WallTime start) { return Duration(end.ns - start.ns); }

}  // namespace

Leaves::Leaves(const env::Env& env, const api::Mesh& mesh)
    : env_(env),
      mesh_(mesh),
      random_(env.random.Fork("leaves")),
      roots_(env.scheduler),
      roots_needed_(env.scheduler),
      work_(env.scheduler),
      fibers_(env.scheduler) {}

Leaves::~Leaves() {
  Close();
  roots_.changed.WakeAll();
}

void Leaves::Close() {
  started_ = true;
  fibers_.Cancel();
  fibers_.Join();
}

void Leaves::Start() {
  if (std::exchange(started_, true)) return;
  fibers_.Spawn("ca-roots", [this] { FollowRoots(); });
  fibers_.Spawn("ca-leaves", [this] { Maintain(); });
}

Duration Leaves::Between(Duration low, Duration high) {
  return low + Duration(random_.Below(static_cast<uint64_t>((high - low).count()) + 1));
}

http::Response Leaves::Ask(http::Request request, Duration timeout) {
  request.target = http::BuildTarget(request.path, request.query);
  std::optional<http::Response> result;
  fiber::WaitList done(env_.scheduler);
  fiber::Group asking(env_.scheduler);
  asking.Spawn("ca-request", [&] {
    absl::StatusOr<http::Response> response = http::Await(env_, mesh_.ask, std::move(request));
    const absl::Status status =
        response.ok() ? http::GatherBody(env_, *response, kResponseBytesMax) : response.status();
    result = status.ok() ? *std::move(response) : http::Response::Text(500, status.message());
    done.WakeAll();
  });
  const Instant deadline = env_.After(timeout);
  while (!result && done.Wait(deadline).ok()) {
  }
  return result ? *std::move(result)
                : http::Response::Text(500, "the servers did not respond in time");
}

Leaves::Item& Leaves::Roots(bool hurry) {
  Start();
  if (hurry && !roots_.usable) roots_needed_.WakeAll();
  return roots_;
}

std::optional<Duration> Leaves::Outage() const {
  if (!failing_since_) return std::nullopt;
  return env_.clock.Now() - *failing_since_;
}

// From the leader: the roots of a lagging server could take back a rotation.
void Leaves::FollowRoots() {
  client::Follower follower(
      env_, {.backoff = {kBackoffMin, kBackoffMax}, .jitter = env_.random.Fork("ca-roots")});
  do {
    http::Request request{.path = "/v1/connect/ca/roots"};
    follower.Prepare(request.query);
    const http::Response response = Ask(std::move(request), kRootsTimeout);
    if (env_.scheduler.cancelled()) return;
    if (response.status == 200 && TakeRoots(response, client::IndexOf(response))) {
      follower.Take(response);
      failing_since_.reset();
    } else {
      follower.Fail();
      ++roots_.failures;
      roots_.error = http::Response::Text(
          500, response.status == 200 ? "the CA has no active root" : response.body);
      roots_.changed.WakeAll();
      if (!failing_since_) {
        failing_since_ = env_.clock.Now();
        env_.logger.Warn("ca", "cannot read the CA roots; retrying",
                         {{"error", roots_.error.body}});
      }
    }
    if (follower.due() > env_.clock.Now()) roots_needed_.Wait(follower.due()).IgnoreError();
  } while (env_.Sleep(100ms).ok());
}

bool Leaves::TakeRoots(const http::Response& response, uint64_t index) {
  json::value value = record::ParseJson(response.body).value_or(nullptr);
  const JsonView roots(value);
  if (roots["ActiveRootID"].Text().empty()) return false;
  if (value == roots_.value) return true;
  active_root_ = roots["ActiveRootID"].Text();
  root_ids_.clear();
  for (const JsonView root : roots["Roots"].List()) {
    root_ids_.insert(root["ID"].Text());
  }
  roots_.value = std::move(value);
  roots_.usable = true;
  // A restore may bring other roots with the same index.
  roots_.index = index == roots_.index ? index + 1 : index;
  roots_.changed.WakeAll();
  work_.WakeAll();
  return true;
}

bool Leaves::IsUsable(const Entry& entry) const {
  return !entry.root.empty() && root_ids_.contains(entry.root) &&
         env_.clock.Now() < entry.expires && env_.clock.WallNow() < entry.expires_wall;
}

absl::StatusOr<Leaves::Item*> Leaves::Leaf(const Subject& subject, const std::string& token,
                                           const http::Holder& holder, bool hurry) {
  Roots(hurry);
  if (!entries_.contains(subject)) {
    KONSUL_ASSIGN_OR_RETURN(http::Shares::Slot slot, MakeRoom(subject.first, holder));
    Entry& added = *(entries_[subject] = std::make_unique<Entry>(env_.scheduler, subject));
    added.owner = OwnerOf(holder);
    added.slot = std::move(slot);
    added.attempted = env_.clock.Now();
    ++shares_[added.owner].leaves;
  }
  Entry& entry = *entries_.at(subject);
  entry.requested = env_.clock.Now();
  entry.usable = IsUsable(entry);
  const bool is_new_token = std::erase(entry.tokens, token) == 0;
  entry.tokens.insert(entry.tokens.begin(), token);
  if (entry.tokens.size() > kTokensMax) entry.tokens.pop_back();
  const bool may_succeed =
      (hurry && !entry.usable) || (is_new_token && entry.error.status == kForbidden);
  if (may_succeed && entry.retry_at != Instant::Never()) {
    entry.retry_at = std::min(entry.retry_at, entry.attempted + kBackoffMin);
    work_.WakeAll();
  } else if (!entry.busy && DueAt(entry) <= entry.requested) {
    work_.WakeAll();
  }
  return &entry;
}

Instant Leaves::DueAt(Entry& entry) {
  if (!IsUsable(entry)) return entry.retry_at;
  if (entry.root == active_root_) {
    entry.rotates = Instant::Never();
  } else if (entry.rotates == Instant::Never()) {
    // The delay lets the peers learn the new root first, and spreads the load on the servers.
    entry.rotates = env_.After(Between(2s, 12s));
  }
  const Instant by_wall = env_.After(Until(entry.renews_wall, env_.clock.WallNow()));
  return std::max(std::min({entry.renews, by_wall, entry.rotates}), entry.retry_at);
}

void Leaves::Maintain() {
  // Tokens take turns. For one token, certificates that are missing or close to their expiry come
  // first, and then those that have waited the longest.
  struct Due {
    Entry* entry;
    Share* share;
    bool can_wait;
    auto Rank() const { return std::tuple(share->turn, can_wait, entry->attempted); }
  };
  const auto can_wait = [&](const Entry& entry) {
    const Duration margin = Until(entry.expires_wall, entry.renews_wall) / 2;
    return IsUsable(entry) && Until(entry.expires_wall, env_.clock.WallNow()) > margin;
  };
  Instant next;
  do {
    if (entries_.size() > kLeavesWithoutPause && !env_.Sleep(entries_.size() * kPausePerLeaf).ok())
      return;
    const Instant now = env_.clock.Now();
    next = entries_.empty() ? Instant::Never() : now + kClockCheck;
    std::vector<Due> due;
    for (auto it = entries_.begin(); it != entries_.end();) {
      Entry& entry = *(it++)->second;
      const Instant at = entry.busy ? Instant::Never() : std::max(DueAt(entry), paused_until_);
      // An unused leaf is served until it would have to be renewed.
      if (at <= now && entry.changed.empty() &&
          now - entry.requested > (entry.root.empty() ? kUnusedIfMissing : kUnused)) {
        Evict(entry);
        continue;
      }
      if (at <= now) due.push_back({&entry, &shares_.at(entry.owner), can_wait(entry)});
      if (at > now) next = std::min(next, at);
    }
    for (; signing_ < kSigningMax && !due.empty(); ++signing_) {
      const auto first = std::ranges::min_element(due, {}, &Due::Rank);
      KONSUL_CHECK(!first->entry->busy, "two renewals of one leaf");
      first->entry->busy = true;
      first->share->turn = ++turns_;
      fibers_.Spawn("ca-renewal", [this, entry = first->entry] { Renew(*entry); });
      due.erase(first);
    }
  } while (!absl::IsCancelled(work_.Wait(next)));
}

void Leaves::Renew(Entry& entry) {
  http::Response response = Sign(entry);
  if (response.status == 200) {
    const absl::Status installed = Install(entry, response.body);
    if (!installed.ok()) response = http::Response::Text(500, installed.message());
  }
  KONSUL_CHECK(entry.busy && signing_ > 0 && signing_ <= kSigningMax);
  --signing_;
  entry.busy = false;
  if (env_.scheduler.cancelled()) return;
  entry.attempted = env_.clock.Now();
  work_.WakeAll();
  // After a denial, the watchers bring their tokens back.
  entry.changed.WakeAll();
  if (response.status == 200) {
    ++issued_;
    entry.backoff.Reset();
    entry.error = {};
    entry.retry_at = env_.After(kRenewalMin);
    return;
  }
  const bool is_new_error = entry.error.body != response.body && entry.backoff.retries() < 3;
  entry.error = http::Response::Text(response.status == 404 ? 500 : response.status, response.body);
  if (response.status == kTooManyRequests) {
    paused_until_ = env_.After(Between(100ms, 300ms));
    const Duration cap = IsUsable(entry) ? kBackoffMax : 4 * kBackoffMin;
    entry.retry_at = env_.After(env::Jitter(std::min(entry.backoff.Next(), cap), random_));
    return;
  }
  ++failed_;
  ++entry.failures;
  if (is_new_error || entry.backoff.retries() % 64 == 0) {
    env_.logger.Warn(
        "ca", "cannot obtain a leaf certificate; retrying",
        {{"service", mesh::Name::FromKey(entry.subject.first).Text()},
         {"error", response.body},
         {"expires", entry.root.empty() ? "" : record::FormatRfc3339(entry.expires_wall)}});
  }
  entry.retry_at = env_.After(entry.backoff.Next(random_));
  if (mutation::On(Mutation::kLeafNotRenewed) && !entry.root.empty())
    entry.retry_at = Instant::Never();
}

http::Response Leaves::Sign(Entry& entry) {
  env::Pki& pki = *mesh_.options.pki;
  if (entry.request.empty()) {
    const absl::StatusOr<std::string> key = pki.CreateKey({});
    const absl::StatusOr<std::string> request = key.ok() ? pki.CreateRequest(*key) : key;
    if (!request.ok()) return http::Response::Text(500, request.status().message());
    entry.key = *key;
    entry.request = *request;
  }
  const auto& [key, names] = entry.subject;
  const mesh::Name service = mesh::Name::FromKey(key);
  http::Request request{
      .method = "POST",
      .path = "/v1/connect/ca/sign",
      .query = {{"ns", service.space}},
      .body = json::serialize(json::object{{"CSR", entry.request},
                                           {"Service", service.name},
                                           {"DNSNames", json::array(names.begin(), names.end())}})};
  http::Response response;
  // The token of the latest caller may have been deleted with it. Callers change the list
  // meanwhile.
  for (const std::string& token : std::vector(entry.tokens)) {
    request.headers.Clear();
    if (!token.empty()) request.headers.Set("X-Consul-Token", token);
    response = Ask(request, kSignTimeout);
    if (response.status != kForbidden) break;
  }
  return response;
}

absl::Status Leaves::Install(Entry& entry, const std::string& signed_leaf) {
  const Instant received = env_.clock.Now();
  const WallTime received_wall = env_.clock.WallNow();
  const json::value parsed = record::ParseJson(signed_leaf).value_or(nullptr);
  const json::object& leaf = JsonView(parsed).Object();
  const std::string root = JsonView(leaf, "RootID").Text();
  const std::optional<WallTime> issued = TimeOf(leaf, "IssuedAt"),
                                end = TimeOf(leaf, "ValidBefore");
  if (root.empty() || !issued || !end)
    return absl::InternalError("the CA's response has no certificate");
  // By the signer's clock and by this node's, whichever leaves less.
  const Duration lifetime = std::min(Until(*end, *issued), Until(*end, received_wall));
  if (lifetime <= 0s) {
    return absl::FailedPreconditionError(
        absl::StrCat("the new certificate expired at ", record::FormatRfc3339(*end), ", and it is ",
                     record::FormatRfc3339(received_wall), " on this node: check the clocks"));
  }
  roots_needed_.WakeAll();
  while (!root_ids_.contains(root)) {
    if (roots_.changed.Wait(received + 10s).ok()) continue;
    return absl::UnavailableError(
        "this node has not yet received the CA root of the new certificate");
  }
  const Duration renewal = Between(lifetime / 2, lifetime / 10 * 7);
  entry.root = root;
  entry.renews = received + renewal;
  entry.renews_wall = {received_wall.ns + renewal.count()};
  entry.expires = received + Until(*end, *issued);
  entry.expires_wall = *end;
  // The signer has not switched to the active root yet, so another request would gain nothing now.
  entry.rotates = root == active_root_ ? Instant::Never() : env_.After(Between(10s, 30s));
  last_index_ = std::max(last_index_ + 1,
                         static_cast<uint64_t>(std::max<int64_t>(received_wall.ns / 1'000'000, 0)));
  KONSUL_CHECK(entry.index < last_index_, "watchers would miss the new leaf");
  KONSUL_CHECK(!entry.key.empty() && entry.renews <= entry.expires);
  entry.index = last_index_;
  json::object& shown = entry.value.emplace_object();
  for (const char* name : {"SerialNumber", "CertPEM", "PrivateKeyPEM", "Service", "ServiceURI",
                           "ValidAfter", "ValidBefore"}) {
    shown[name] = JsonView(leaf, name).Text();
  }
  shown["PrivateKeyPEM"] = std::exchange(entry.key, "");
  shown["CreateIndex"] = entry.index;
  shown["ModifyIndex"] = entry.index;
  entry.request.clear();
  return absl::OkStatus();
}

}  // namespace konsul::ca
