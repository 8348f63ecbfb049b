// Mutual TLS between services, which are identified by the URI in their certificates.
#ifndef KONSUL_NET_TLS_MUTUAL_H_
#define KONSUL_NET_TLS_MUTUAL_H_

#include <functional>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "core/base/time.h"
#include "core/env/network.h"
#include "core/fiber/scheduler.h"
#include "net/tls/context.h"
#include "net/tls/stream.h"

namespace konsul::tls {

// One certificate with the roots that it trusts. Its connections may outlive it.
class Mutual {
 public:
  struct Connection {
    std::unique_ptr<env::Stream> stream;
    std::string peer;  // the only URI in the peer's certificate, whose chain was verified
  };

  // The only roots that vouch for a URI, in PEM; empty for those of the Material. Any thread.
  using RootsOf = std::function<std::string(const std::string& uri)>;

  // InvalidArgument says why the certificate, key or cipher suites cannot be used.
  static absl::StatusOr<std::unique_ptr<Mutual>> Make(fiber::Scheduler& scheduler,
                                                      const PortSettings& settings,
                                                      const Material& material, RootsOf roots);
  Mutual(fiber::Scheduler& scheduler, Context context, RootsOf roots);

  // Both suspend for the handshake, during which this object may be destroyed. Unavailable says why
  // it failed; Aborted: the peer closed the connection without sending anything.
  absl::StatusOr<Connection> Accept(std::unique_ptr<env::Stream> below, Instant deadline) const;
  absl::StatusOr<Connection> Connect(std::unique_ptr<env::Stream> below, const std::string& sni,
                                     Instant deadline) const;

 private:
  fiber::Scheduler& scheduler_;
  const Context context_;
  const std::shared_ptr<RootsOf> roots_;  // shared with handshakes
};

}  // namespace konsul::tls

#endif  // KONSUL_NET_TLS_MUTUAL_H_
