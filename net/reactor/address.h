// env::Endpoint to and from the kernel's socket addresses: IPv4, IPv6, and files of unix sockets.
#ifndef KONSUL_NET_REACTOR_ADDRESS_H_
#define KONSUL_NET_REACTOR_ADDRESS_H_

#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "absl/status/statusor.h"
#include "core/env/network.h"

namespace konsul::reactor {

struct SocketAddress {
  union {
    sockaddr any;
    sockaddr_in v4;
    sockaddr_in6 v6;
    sockaddr_un file;
  };
  socklen_t size = sizeof(file);  // until it is known: what there is room for

  SocketAddress() : file{} {}
  int family() const { return any.sa_family; }
  // True for 0.0.0.0 and ::, "all addresses of this machine".
  bool wildcard() const;
};

// InvalidArgument when the host is not a numeric address, or the file's path too long. An IPv6 host
// may carry a zone
// ("fe80::1%eth0").
absl::StatusOr<SocketAddress> ToSocketAddress(const env::Endpoint& endpoint);
// Unix sockets that connect have no name: an empty endpoint.
env::Endpoint ToEndpoint(const SocketAddress& address);

// What getsockname says; an empty endpoint when it fails.
env::Endpoint LocalEndpoint(int fd);

// A non-blocking socket of `type` to bind to `address`, or -1 with errno. Either wildcard serves
// IPv4 and IPv6, as far as the machine has them: `address` becomes "::" then.
int OpenForBinding(SocketAddress& address, int type);

// An IPv4 address as a dual-stack socket takes it (RFC 4291, 2.5.5.2); others as they are.
SocketAddress MappedToV6(const SocketAddress& address);

}  // namespace konsul::reactor

#endif  // KONSUL_NET_REACTOR_ADDRESS_H_
