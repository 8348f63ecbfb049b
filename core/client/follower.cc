#include "core/client/follower.h"

#include <algorithm>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"

namespace konsul::client {
namespace {

// An overloaded server responds without waiting. A query that took this long has waited.
constexpr Duration kBlockedMin = 5s;

uint64_t IndexOrZero(absl::string_view text) {
  uint64_t index = 0;
  return absl::SimpleAtoi(text, &index) ? index : 0;
}

}  // namespace

uint64_t IndexOf(const http::Response& response) {
  return IndexOrZero(response.headers.Get("X-Consul-Index").value_or(""));
}

absl::Status Follower::Wait() const {
  if (due_ > env_.clock.Now()) return env_.scheduler.SleepUntil(due_);
  return env_.scheduler.cancelled() ? absl::CancelledError("fiber cancelled") : absl::OkStatus();
}

void Follower::Prepare(std::vector<http::QueryParameter>& query) {
  Begin();
  if (!blocks()) return;
  query.push_back({options_.by_hash ? "hash" : "index", position_});
  if (options_.wait > 0s) query.push_back({"wait", absl::StrCat(options_.wait / 1s, "s")});
}

void Follower::Take(absl::string_view position) {
  const bool missing = options_.by_hash ? position.empty() : IndexOrZero(position) == 0;
  due_ = env_.After(missing ? options_.poll : options_.interval);
  if (!missing && position == position_ && env_.clock.Now() < sent_ + kBlockedMin) {
    due_ = std::max(due_, sent_ + NextDelay());
    return;
  }
  options_.backoff.Reset();
  position_ = missing || IndexOrZero(position) < index() ? "" : std::string(position);
}

void Follower::Fail() {
  position_.clear();
  due_ = env_.After(NextDelay());
}

void Follower::Restart() {
  position_.clear();
  due_ = Instant::Past();
}

absl::string_view Follower::PositionOf(const http::Response& response) const {
  const char* const header = options_.by_hash ? "X-Consul-ContentHash" : "X-Consul-Index";
  return response.headers.Get(header).value_or("");
}

uint64_t Follower::index() const { return options_.by_hash ? 0 : IndexOrZero(position_); }

}  // namespace konsul::client
