// The built-in L4 sidecar proxy: listeners and connections (docs/reference/proxy.md).
#ifndef KONSUL_NET_PROXY_PROXY_H_
#define KONSUL_NET_PROXY_PROXY_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/env/env.h"
#include "core/env/names.h"
#include "core/env/network.h"
#include "core/env/random.h"
#include "core/fiber/scheduler.h"
#include "core/mesh/proxycfg/snapshot.h"
#include "net/proxy/plan.h"
#include "net/tls/mutual.h"

namespace konsul::proxy {

// Created, used and destroyed on one fiber. `names` outlives it. Reports through env's logger.
class Proxy {
 public:
  Proxy(const env::Env& env, env::Names& names);
  // Closes all connections. Suspends.
  ~Proxy();
  Proxy(const Proxy&) = delete;
  Proxy& operator=(const Proxy&) = delete;

  // New connections follow the snapshot; open ones are closed only if it denies them. If a listener
  // cannot be opened, everything else takes effect and the call may be repeated. FailedPrecondition
  // for that and for the snapshot of a gateway. Suspends to resolve host names.
  absl::Status Apply(const proxycfg::Snapshot& snapshot);
  // Closes the listeners, and suspends until the connections have ended or the deadline has come.
  void Drain(Instant deadline);
  // Null before the first Apply; valid until the next one.
  const Plan* plan() const { return plan_.get(); }

 private:
  struct Port {
    std::unique_ptr<env::Listener> listener;
    size_t connections = 0;
  };
  struct Inbound {
    std::string client;  // SPIFFE ID; empty for plaintext
    fiber::Fiber* fiber;
  };

  absl::Status UseCertificates(const proxycfg::Snapshot& snapshot);
  absl::Status OpenListeners();
  void AcceptAll(const env::Endpoint& address, const std::shared_ptr<Port>& port);
  void ServeInbound(std::unique_ptr<env::Stream> stream);
  void ServeRedirected(env::Stream& client);
  void PassThrough(env::Stream& client, const env::Endpoint& original);
  // Null if no instance can be reached.
  std::unique_ptr<env::Stream> ConnectUpstream(const Plan& plan, const Listener& listener,
                                               const env::Endpoint& peer);
  absl::StatusOr<std::unique_ptr<env::Stream>> Connect(const Plan& plan, const Target& target,
                                                       const env::Endpoint& address);
  absl::StatusOr<std::unique_ptr<env::Stream>> Dial(env::Endpoint address, Instant deadline);
  // A warning that peers can cause, and that is therefore rate-limited.
  void Warn(absl::string_view message, const env::Endpoint& peer, absl::string_view reason);

  const env::Env env_;
  env::Names& names_;
  env::Random random_;
  std::shared_ptr<const Plan> plan_;
  proxycfg::Json leaf_, roots_, mesh_;  // with `trust_`, what the two contexts were made of
  Trust trust_;
  std::unique_ptr<tls::Mutual> server_, client_;

  std::map<env::Endpoint, std::shared_ptr<Port>> ports_;
  std::map<uint64_t, Inbound> inbound_;  // those that were authorized
  uint64_t last_inbound_ = 0;
  size_t inbound_count_ = 0, outbound_count_ = 0;
  std::map<std::string, size_t> redirected_;                  // open connections, by upstream
  std::set<std::pair<env::Endpoint, env::Endpoint>> passed_;  // both ends of those passed through
  std::map<env::Endpoint, Instant> failed_;                   // instances to avoid, and until when
  Instant warnings_until_ = Instant::Past();
  size_t warnings_ = 0;
  fiber::WaitList closed_;  // woken when a connection ends
  fiber::Group fibers_;
};

}  // namespace konsul::proxy

#endif  // KONSUL_NET_PROXY_PROXY_H_
