// Answers the clients of an agent by asking a server. It is a handler like any other, so that
// net/http serves it.
//
// A server may end at any time, and the client shall not notice if that is possible. What it
// certainly has not taken, and what only reads, is asked again of another one. A write that may
// have been done is answered with an error that says so.
#ifndef KONSUL_NET_FORWARD_FORWARDER_H_
#define KONSUL_NET_FORWARD_FORWARDER_H_

#include <memory>
#include <optional>

#include "absl/status/status.h"
#include "core/api/parameters.h"
#include "core/env/env.h"
#include "core/http/message.h"
#include "net/forward/server_link.h"

namespace konsul::forward {

// How long a server lets this blocking query wait.
Duration WaitOf(const api::ReadParameters& read);

// Whether another server may do better than the one that sent this response and did nothing.
bool CannotServe(const http::Request& request, const http::Response& answer);

// Owned by the composition root; outlives the HTTP server that uses its handler, and is outlived by
// the link.
class Forwarder {
 public:
  struct Options {
    // How long a request waits for a server, each time that it needs one: about as long as a
    // server waits for a leader.
    Duration patience = 10s;
    // Servers that may end while they work on one request. It could be the reason.
    int losses_max = 3;
  };

  Forwarder(const env::Env& env, ServerLink& link, const Options& options);
  Forwarder(const env::Env& env, ServerLink& link) : Forwarder(env, link, Options()) {}

  // A request without a body waits without a fiber, one with a body on its own. May suspend.
  http::Response Handle(const http::Request& request);

 private:
  struct Forwarding;

  // Goes on as far as possible. Nothing: it has to wait, for `state.call` or for a server.
  std::optional<http::Response> Advance(const http::Request& request, Forwarding& state);
  // When a request that has no server fails.
  Instant GiveUpTime(const http::Request& request, const Forwarding& state) const;
  // Sends the request to the current server. OK also when there is none at the moment.
  absl::Status Begin(const http::Request& request, Forwarding& state);
  // Nothing while too little of it has come.
  std::optional<http::Response> AnswerOf(Forwarding& state) const;

  const env::Env env_;
  ServerLink& link_;
  const Options options_;
};

}  // namespace konsul::forward

#endif  // KONSUL_NET_FORWARD_FORWARDER_H_
