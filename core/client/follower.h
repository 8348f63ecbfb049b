// The client side of blocking queries (docs/guides/watching.md): the parameters and the time of the
// next request. The caller sends the requests, over any transport:
//
//   while (follower.Wait().ok()) {
//     follower.Prepare(query);
//     ...send it, then call follower.Take(response) or follower.Fail()
//   }
//
// Only Wait suspends, and it fails only on cancellation.
#ifndef KONSUL_CORE_CLIENT_FOLLOWER_H_
#define KONSUL_CORE_CLIENT_FOLLOWER_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/env/backoff.h"
#include "core/env/env.h"
#include "core/http/message.h"

namespace konsul::client {

// X-Consul-Index; 0 if it is missing or malformed.
uint64_t IndexOf(const http::Response& response);

class Follower {
 public:
  struct Options {
    Duration wait{};      // zero: the server's default
    Duration interval{};  // at least, from a response to the next request
    Duration poll = 1s;   // replaces `interval` after a response without an index
    // After errors, and between queries that return unchanged without waiting.
    env::Backoff backoff{1s, 1s};
    std::optional<env::Random> jitter{};  // a forked stream; without one, the delays are exact
    bool by_hash = false;                 // blocks on X-Consul-ContentHash instead of the index
  };

  // `env` outlives it.
  Follower(const env::Env& env, const Options& options) : env_(env), options_(options) {}

  // Suspends until the next request is due.
  absl::Status Wait() const;
  // Appends the parameters that make a request block, if it should, and calls Begin.
  void Prepare(std::vector<http::QueryParameter>& query);
  // A request is about to be sent.
  void Begin() { sent_ = env_.clock.Now(); }

  // After a response that the caller accepts. If its index is zero, missing or lower than the last
  // one, the next request does not block.
  void Take(const http::Response& response) { Take(PositionOf(response)); }
  void Take(absl::string_view position);
  // After an error. The next request does not block: it may reach a server with another history.
  void Fail();
  // The next request is due at once and does not block. Keeps the backoff.
  void Restart();

  // The index or hash of a response; empty if it has none.
  absl::string_view PositionOf(const http::Response& response) const;
  bool blocks() const { return !position_.empty(); }  // the next request
  uint64_t index() const;                             // that it blocks on, or 0
  Duration wait() const { return options_.wait; }
  Instant sent() const { return sent_; }
  Instant due() const { return due_; }

 private:
  Duration NextDelay() {
    return options_.jitter ? options_.backoff.Next(*options_.jitter) : options_.backoff.Next();
  }

  const env::Env& env_;
  Options options_;
  std::string position_;
  Instant sent_ = Instant::Past(), due_ = Instant::Past();
};

}  // namespace konsul::client

#endif  // KONSUL_CORE_CLIENT_FOLLOWER_H_
