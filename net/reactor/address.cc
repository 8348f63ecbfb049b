#include "net/reactor/address.h"

#include <arpa/inet.h>
#include <net/if.h>

#include <cstring>
#include <string>

#include "absl/strings/str_cat.h"
#include "core/env/unix_socket.h"

namespace konsul::reactor {

bool SocketAddress::wildcard() const {
  if (family() == AF_INET) return v4.sin_addr.s_addr == htonl(INADDR_ANY);
  return family() == AF_INET6 && IN6_IS_ADDR_UNSPECIFIED(&v6.sin6_addr);
}

absl::StatusOr<SocketAddress> ToSocketAddress(const env::Endpoint& endpoint) {
  SocketAddress address;
  if (env::IsUnixSocket(endpoint)) {
    constexpr size_t kPathMax = sizeof(address.file.sun_path) - 1;
    if (endpoint.host.size() > kPathMax) {
      return absl::InvalidArgumentError(
          absl::StrCat("the path of a unix socket may have ", kPathMax, " characters, and ",
                       endpoint.host, " has ", endpoint.host.size(), ": choose a shorter one"));
    }
    address.file.sun_family = AF_UNIX;
    endpoint.host.copy(address.file.sun_path, kPathMax);
    return address;
  }
  if (inet_pton(AF_INET, endpoint.host.c_str(), &address.v4.sin_addr) == 1) {
    address.v4.sin_family = AF_INET;
    address.v4.sin_port = htons(endpoint.port);
    address.size = sizeof(address.v4);
    return address;
  }
  address.v6 = {};  // the failed attempt may have left its mark
  const size_t percent = endpoint.host.find('%');
  const std::string host = endpoint.host.substr(0, percent);
  if (inet_pton(AF_INET6, host.c_str(), &address.v6.sin6_addr) == 1) {
    if (percent != std::string::npos) {
      address.v6.sin6_scope_id = if_nametoindex(endpoint.host.c_str() + percent + 1);
    }
    address.v6.sin6_family = AF_INET6;
    address.v6.sin6_port = htons(endpoint.port);
    address.size = sizeof(address.v6);
    return address;
  }
  return absl::InvalidArgumentError(
      absl::StrCat("\"", endpoint.host, "\" is not a numeric IPv4 or IPv6 address"));
}

env::Endpoint ToEndpoint(const SocketAddress& address) {
  char text[INET6_ADDRSTRLEN] = "";
  if (address.family() == AF_UNIX) return {address.file.sun_path, 0};
  const bool mapped = address.family() == AF_INET6 && IN6_IS_ADDR_V4MAPPED(&address.v6.sin6_addr);
  if (address.family() == AF_INET || mapped) {
    // For each datagram; inet_ntop takes four times as long.
    const uint32_t host =
        ntohl(mapped ? address.v6.sin6_addr.s6_addr32[3] : address.v4.sin_addr.s_addr);
    return {absl::StrCat(host >> 24, ".", host >> 16 & 255, ".", host >> 8 & 255, ".", host & 255),
            ntohs(address.v4.sin_port)};
  }
  if (address.family() != AF_INET6) return {};
  inet_ntop(AF_INET6, &address.v6.sin6_addr, text, sizeof(text));
  std::string host = text;
  char zone[IF_NAMESIZE];
  if (address.v6.sin6_scope_id != 0 && if_indextoname(address.v6.sin6_scope_id, zone) != nullptr) {
    absl::StrAppend(&host, "%", zone);
  }
  return {std::move(host), ntohs(address.v6.sin6_port)};
}

env::Endpoint LocalEndpoint(int fd) {
  SocketAddress address;
  if (getsockname(fd, &address.any, &address.size) != 0) return {};
  return ToEndpoint(address);
}

SocketAddress MappedToV6(const SocketAddress& address) {
  if (address.family() != AF_INET) return address;
  SocketAddress mapped;
  mapped.v6 = {.sin6_family = AF_INET6, .sin6_port = address.v4.sin_port};
  mapped.v6.sin6_addr.s6_addr16[5] = 0xffff;
  mapped.v6.sin6_addr.s6_addr32[3] = address.v4.sin_addr.s_addr;
  mapped.size = sizeof(mapped.v6);
  return mapped;
}

int OpenForBinding(SocketAddress& address, int type) {
  type |= SOCK_NONBLOCK | SOCK_CLOEXEC;
  const int fd = address.wildcard() ? socket(AF_INET6, type, 0) : -1;
  if (fd < 0) return socket(address.family(), type, 0);
  const int off = 0;
  setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof(off));
  address = MappedToV6(address);
  address.v6.sin6_addr = in6addr_any;
  return fd;
}

}  // namespace konsul::reactor
