// Models of real client programs, with the timeouts and retries that they have by default. Each
// queries only the node on its own machine. They report when they act, and what they believe, to
// the oracles.
//
// All functions run on the calling fiber, suspend, and return only after cancellation unless they
// return a result.
#ifndef KONSUL_SIM_WORKLOADS_APPLICATION_H_
#define KONSUL_SIM_WORKLOADS_APPLICATION_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "core/env/env.h"
#include "core/http/message.h"
#include "sim/checkers/acting_holders.h"
#include "sim/checkers/watch_freshness.h"
#include "sim/workloads/context.h"
#include "sim/workloads/kv_reply.h"

namespace konsul::workloads {

// One program on one machine. What it refers to outlives its process.
struct Application {
  struct Keys {
    std::vector<KvItem> items;  // empty after a 404
    uint64_t index = 0;
    http::Headers headers;
  };

  // Unavailable for network errors and status 500, which clients retry; FailedPrecondition for
  // other statuses except 200 and 404; DeadlineExceeded; Cancelled.
  absl::StatusOr<http::Response> Send(const char* method, const std::string& target,
                                      std::string body = "",
                                      Instant deadline = Instant::Never()) const;
  // The same errors. `query` is a key with parameters.
  absl::StatusOr<Keys> Read(const std::string& query, Instant deadline = Instant::Never()) const;

  const env::Env& env;
  const Context& context;
  checkers::ActingHolders& holders;
  checkers::WatchFreshness& freshness;
  std::string program;
  std::string name;  // unique in the run
  Site::Node node;
};

inline constexpr char kApplicationKeys[] = "real-clients/";

// The lock or, with a limit above 1, the semaphore of Consul's Go client (api/lock.go,
// api/semaphore.go, api/session.go). Requests have no timeout. The holder learns of a loss only
// from its monitor, a `consistent` blocking query; a failed renewal does not stop it.
struct GoLockOptions {
  size_t limit = 1;
  int monitor_retries = 0;
  Duration monitor_retry_time = 2s;
};
void RunGoLock(const Application& app, const GoLockOptions& options);

// Patroni's leader loop (patroni/dcs/consul.py in 3.0) with ttl 30, loop_wait 10 and
// retry_timeout 10.
void RunPatroni(const Application& app);

// Increments a version, in a key and in the address of a service at once.
void RunPublisher(const Application& app);
// consul-template's watch of that key, with its default `max_stale` of 2 s or with 0.
void RunTemplate(const Application& app, bool allow_stale);
// Resolves that service, and caches the record for its TTL.
void RunResolver(const Application& app);
inline constexpr char kPublishedService[] = "released";
inline constexpr uint32_t kPublishedTtlSeconds = 5;

}  // namespace konsul::workloads

#endif  // KONSUL_SIM_WORKLOADS_APPLICATION_H_
