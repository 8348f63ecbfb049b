// Encrypted connections (docs/internals/decisions/0020-tls-is-a-network.md).
#ifndef KONSUL_CORE_ENV_TLS_H_
#define KONSUL_CORE_ENV_TLS_H_

#include <memory>
#include <string>

#include "core/env/network.h"

namespace konsul::env {

// Outlives those who connect.
class Tls {
 public:
  struct Peer {
    // What its certificate has to be for: the name of a host, or a numeric address.
    std::string name;
    bool anybody = false;  // whoever answers will do, with whatever certificate
    std::string protocol;  // that both will speak (ALPN, RFC 7301), as "h2"; may be empty
  };

  virtual ~Tls() = default;
  // As `network`, which outlives it; but Dial returns when the peer has shown who it is, and what
  // is read and written is encrypted on the way. Unavailable says what is wrong with its
  // certificate.
  virtual std::unique_ptr<Network> Over(Network& network, Peer peer) = 0;
  // The same, trusting only the certificates in `ca_pem`.
  virtual std::unique_ptr<Network> OverWith(Network& network, Peer peer, std::string ca_pem) = 0;
};

}  // namespace konsul::env

#endif  // KONSUL_CORE_ENV_TLS_H_
