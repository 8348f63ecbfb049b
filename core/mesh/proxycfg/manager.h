// Keeps the Snapshots of proxies current by following the HTTP API with each proxy's own token
// (docs/internals/proxy-state.md). All calls are on fibers of env's scheduler.
#ifndef KONSUL_CORE_MESH_PROXYCFG_MANAGER_H_
#define KONSUL_CORE_MESH_PROXYCFG_MANAGER_H_

#include <cstddef>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/env/env.h"
#include "core/fiber/scheduler.h"
#include "core/http/message.h"
#include "core/mesh/proxycfg/snapshot.h"

namespace konsul::proxycfg {

struct Identity {
  std::string id;     // of a service that is registered with the agent
  std::string token;  // empty: the agent's default token
  // A gRPC client without a proxy. Its upstreams are those passed to Subscription::AddUpstream, and
  // it gets no intentions. It gets roots, a leaf and instances in the mesh if `id` is a native
  // service. If `id` is not registered, Snapshot::service is an empty object.
  bool proxyless = false;
  // Used instead of the registration, in the form of GET /v1/agent/service/ID. Usually null.
  Json service = nullptr;
  std::string name_space = {};  // of `id`; empty: that of the token
};

class Proxy;

// One subscriber's view of a proxy; destroyed before its Manager. Nothing here suspends.
class Subscription {
 public:
  explicit Subscription(std::shared_ptr<Proxy> proxy);
  ~Subscription();
  Subscription(const Subscription&) = delete;
  Subscription& operator=(const Subscription&) = delete;

  // Null until the first one is complete, and after the end. It may be there at once.
  std::shared_ptr<const Snapshot> snapshot() const;
  // OK until the subscription ends, which is final. PermissionDenied: the token is unknown or lacks
  // service:write on the proxy or its destination. NotFound: the proxy is not registered (any
  // more). FailedPrecondition: the service is not a proxy or gateway. Unavailable: the manager was
  // closed.
  absl::Status status() const;
  // For operators: what the snapshot lacks or cannot refresh, and why. Empty if nothing.
  std::string problem() const;
  // Woken when snapshot() or status() changes. Leave it before destroying the subscription.
  fiber::WaitList& changed() const;

  // For proxyless clients. `name` is "SERVICE" or "SERVICE?dc=DATACENTER", and becomes the
  // Upstream::id in a later snapshot. Repeats are ignored; it lasts as long as this subscription.
  // InvalidArgument for a malformed name, ResourceExhausted beyond 1,024 names.
  absl::Status AddUpstream(absl::string_view name);

 private:
  const std::shared_ptr<Proxy> proxy_;
};

// Starts nothing before the first subscription.
class Manager {
 public:
  struct Options {
    std::string datacenter;         // of the agent; empty: taken from the first leaf
    std::string domain = "consul";  // of DNS, for the certificates of ingress gateways
    // Whether `ask` is a Konsul node in this process, which may park its responses. Otherwise it
    // blocks, and is cancelled when its response is no longer needed.
    bool in_process = true;
    size_t proxies_max = 16384;
    bool ipv6 = false;  // Snapshot::ipv6
  };
  struct Stats {
    size_t proxies = 0;
    size_t watches = 0;  // including those that are kept for a while without a subscriber
    size_t failing_watches = 0;
  };

  // `ask` is given requests with `path`, `query` and `target`. A status of 500 or above is retried.
  Manager(const env::Env& env, http::Handler ask, Options options);
  // Suspends, as Close.
  ~Manager();
  Manager(const Manager&) = delete;
  Manager& operator=(const Manager&) = delete;

  // Never suspends. ResourceExhausted beyond `proxies_max`, Unavailable after Close,
  // InvalidArgument for a malformed identity.
  absl::StatusOr<std::unique_ptr<Subscription>> Subscribe(const Identity& identity);
  // Ends all subscriptions and watches. Suspends; may be repeated.
  void Close();
  Stats stats() const;

 private:
  struct State;
  const std::unique_ptr<State> state_;
};

}  // namespace konsul::proxycfg

#endif  // KONSUL_CORE_MESH_PROXYCFG_MANAGER_H_
