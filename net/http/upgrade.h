// Protocol upgrades (RFC 9110, 7.8): a handler responds with 101 and an Upgrade as the stream, and
// the HTTP/1.1 server passes the connection to it.
#ifndef KONSUL_NET_HTTP_UPGRADE_H_
#define KONSUL_NET_HTTP_UPGRADE_H_

#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/env/network.h"
#include "core/http/message.h"

namespace konsul::http {

// Owned by the response, then by the connection.
class Upgrade : public BodyStream {
 public:
  // Serves the new protocol on the connection's fiber and suspends until it ends. `received` holds
  // the bytes that followed the request.
  virtual void Run(env::Stream& stream, std::string received) = 0;
  // The server is stopping, so Run should return soon. Called from any fiber, before or during Run.
  // Never suspends.
  virtual void Drain() = 0;

  absl::StatusOr<Step> Next(std::string& /*out*/) final {
    return absl::UnimplementedError("protocol upgrades need an HTTP/1.1 connection");
  }
};

}  // namespace konsul::http

#endif  // KONSUL_NET_HTTP_UPGRADE_H_
