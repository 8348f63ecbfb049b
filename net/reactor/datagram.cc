#include "net/reactor/datagram.h"

#include <errno.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <array>
#include <cstring>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "net/reactor/address.h"
#include "net/reactor/errors.h"
#include "net/reactor/io_threads.h"

namespace konsul::reactor {
namespace {

// Room for a burst while the loop is busy; the kernel grants what it allows.
constexpr int kReceiveBuffer = 4 * 1024 * 1024;

// Longer datagrams are sent at once, so that the caller learns if they are too long.
constexpr size_t kQueuedBytesMax = 8 << 10;

constexpr int kSendFlags = MSG_NOSIGNAL | MSG_DONTWAIT;

// What goes with a datagram beside its bytes: which address of this machine it is about (ip(7),
// ipv6(7)).
struct Place {
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(in6_pktinfo))> bytes{};
};

template <typename Info>
void Write(int level, int type, const Info& info, Place& place, msghdr& message) {
  message.msg_control = place.bytes.data();
  message.msg_controllen = CMSG_SPACE(sizeof(info));
  cmsghdr* const head = CMSG_FIRSTHDR(&message);
  head->cmsg_level = level;
  head->cmsg_type = type;
  head->cmsg_len = CMSG_LEN(sizeof(info));
  std::memcpy(CMSG_DATA(head), &info, sizeof(info));
}

void WritePlace(const SocketAddress& from, Place& place, msghdr& message) {
  if (from.family() == AF_INET) {
    const in_pktinfo info{.ipi_ifindex = 0, .ipi_spec_dst = from.v4.sin_addr, .ipi_addr = {}};
    Write(IPPROTO_IP, IP_PKTINFO, info, place, message);
  } else {
    const in6_pktinfo info{.ipi6_addr = from.v6.sin6_addr, .ipi6_ifindex = 0};
    Write(IPPROTO_IPV6, IPV6_PKTINFO, info, place, message);
  }
}

// Empty when nothing is said, or it was sent to a group of machines.
std::string ReadPlace(const msghdr& message) {
  const cmsghdr* const head = CMSG_FIRSTHDR(&message);
  if (head == nullptr) return "";
  SocketAddress address;
  if (head->cmsg_level == IPPROTO_IP && head->cmsg_type == IP_PKTINFO) {
    in_pktinfo info;
    std::memcpy(&info, CMSG_DATA(head), sizeof(info));
    address.v4 = {};
    address.v4.sin_family = AF_INET;
    address.v4.sin_addr = info.ipi_spec_dst;
  } else if (head->cmsg_level == IPPROTO_IPV6 && head->cmsg_type == IPV6_PKTINFO) {
    in6_pktinfo info;
    std::memcpy(&info, CMSG_DATA(head), sizeof(info));
    if (IN6_IS_ADDR_MULTICAST(&info.ipi6_addr)) return "";
    address.v6 = {};
    address.v6.sin6_family = AF_INET6;
    address.v6.sin6_addr = info.ipi6_addr;
  }
  return ToEndpoint(address).host;
}

ssize_t SendTo(int fd, const std::optional<SocketAddress>& from, SocketAddress& to,
               absl::string_view data) {
  // Which costs the kernel less.
  if (!from) return sendto(fd, data.data(), data.size(), kSendFlags, &to.any, to.size);
  iovec bytes = {const_cast<char*>(data.data()), data.size()};
  msghdr message{};
  message.msg_name = &to.any;
  message.msg_namelen = to.size;
  message.msg_iov = &bytes;
  message.msg_iovlen = 1;
  Place place;
  WritePlace(*from, place, message);
  return sendmsg(fd, &message, kSendFlags);
}

}  // namespace

// A datagram that an I/O thread sends. Any error counts as a loss.
struct UdpSocket::Outgoing final : Job {
  Outgoing(const UdpSocket& socket, const std::optional<SocketAddress>& source,
           const SocketAddress& target, absl::string_view bytes)
      : shared(socket.shared_), fd(socket.socket_.fd()), from(source), to(target), data(bytes) {}
  void Work() override {
    const std::shared_lock lock(shared->mutex);
    if (!shared->closed) SendTo(fd, from, to, data);
  }
  void Deliver() override { delete this; }

  const std::shared_ptr<Shared> shared;
  const int fd;
  const std::optional<SocketAddress> from;
  SocketAddress to;
  const std::string data;
};

void UdpSocket::Close() {
  const std::lock_guard lock(shared_->mutex);
  shared_->closed = true;
  socket_.Close();
}

absl::StatusOr<std::unique_ptr<env::DatagramSocket>> UdpSocket::Bind(Reactor& reactor,
                                                                     const env::Endpoint& at) {
  KONSUL_ASSIGN_OR_RETURN(SocketAddress address, ToSocketAddress(at));
  const std::string what = absl::StrCat("bind datagrams to ", at.ToString());
  const int fd = OpenForBinding(address, SOCK_DGRAM);
  if (fd < 0) return SocketError(what, errno);
  std::unique_ptr<UdpSocket> udp(new UdpSocket(reactor, fd));
  const int on = 1;
  // No SO_REUSEADDR: for UDP it would let two processes share the port.
  if (address.wildcard() && address.family() == AF_INET) {
    setsockopt(fd, IPPROTO_IP, IP_PKTINFO, &on, sizeof(on));
  } else if (address.wildcard()) {
    setsockopt(fd, IPPROTO_IPV6, IPV6_RECVPKTINFO, &on, sizeof(on));
  }
  setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &kReceiveBuffer, sizeof(kReceiveBuffer));
  if (bind(fd, &address.any, address.size) != 0) return SocketError(what, errno);
  udp->family_ = address.family();
  udp->dual_stack_ = address.wildcard() && address.family() == AF_INET6;
  udp->local_ = LocalEndpoint(fd);
  if (address.wildcard()) udp->local_.host = at.host;
  KONSUL_RETURN_IF_ERROR(udp->socket_.WatchReading());
  return std::unique_ptr<env::DatagramSocket>(std::move(udp));
}

absl::StatusOr<env::Datagram> UdpSocket::Receive(Instant deadline) {
  KONSUL_RETURN_IF_ERROR(socket_.reactor().YieldPeriodically());
  while (ahead_.empty() || socket_.closed()) {
    KONSUL_RETURN_IF_ERROR(socket_.AwaitReadable(deadline));
    if (socket_.closed()) return Closed();
    ReadAhead();
    if (error_ != 0) return absl::UnavailableError(ErrnoText(std::exchange(error_, 0)));
  }
  env::Datagram first = std::move(ahead_.front());
  ahead_.pop_front();
  return first;
}

void UdpSocket::ReadAhead() {
  std::array<mmsghdr, kReadAhead> messages{};
  std::array<iovec, kReadAhead> places;
  std::array<SocketAddress, kReadAhead> senders;
  std::array<Place, kReadAhead> hosts;
  for (size_t i = 0; i < kReadAhead; ++i) {
    places[i] = {&buffer_[i * kLongest], kLongest};
    msghdr& header = messages[i].msg_hdr;
    header.msg_iov = &places[i];
    header.msg_iovlen = 1;
    header.msg_name = &senders[i].any;
    header.msg_namelen = sizeof(senders[i].v6);
    header.msg_control = hosts[i].bytes.data();
    header.msg_controllen = hosts[i].bytes.size();
  }
  const int got = recvmmsg(socket_.fd(), messages.data(), kReadAhead, MSG_DONTWAIT, nullptr);
  for (int i = 0; i < got; ++i) {
    ahead_.push_back({ToEndpoint(senders[i]),
                      {&buffer_[i * kLongest], messages[i].msg_len},
                      ReadPlace(messages[i].msg_hdr)});
  }
  // Other errors report an earlier datagram's fate and are cleared by the call. They may also be
  // why fewer came than are there.
  if (got < 0 && errno == EAGAIN) {
    socket_.NotReadable();
  } else if (got < 0 && errno != EINTR && connected_) {
    error_ = errno;
  }
}

absl::Status UdpSocket::ReportErrorsOf(const env::Endpoint& peer) {
  KONSUL_ASSIGN_OR_RETURN(SocketAddress address, ToSocketAddress(peer));
  if (dual_stack_) address = MappedToV6(address);
  connected_ = connect(socket_.fd(), &address.any, address.size) == 0;
  return connected_ ? absl::OkStatus() : SocketError("connect", errno);
}

absl::Status UdpSocket::SendFrom(const std::string& host, const env::Endpoint& to,
                                 absl::string_view data) {
  if (socket_.closed()) return Closed();
  KONSUL_ASSIGN_OR_RETURN(SocketAddress address, ToSocketAddress(to));
  if (dual_stack_) address = MappedToV6(address);
  if (address.family() != family_) {  // which the kernel would call an unreachable network
    return absl::InvalidArgumentError(absl::StrCat("send datagram from ", local_.ToString(), " to ",
                                                   to.ToString(), ": IPv4 and IPv6 do not mix"));
  }
  std::optional<SocketAddress> from;
  if (!host.empty()) {
    KONSUL_ASSIGN_OR_RETURN(from, ToSocketAddress({host, 0}));
    if (dual_stack_) from = MappedToV6(*from);
  }
  // Only while more requests wait: a busy DNS port.
  IoThreads& threads = socket_.reactor().io_threads();
  if (!ahead_.empty() && data.size() <= kQueuedBytesMax && threads.Admit()) {
    threads.Add(new Outgoing(*this, from, address, data));
    return absl::OkStatus();
  }
  if (SendTo(socket_.fd(), from, address, data) >= 0) return absl::OkStatus();
  if (errno == EMSGSIZE || errno == EINVAL || errno == EAFNOSUPPORT) {
    return SocketError(absl::StrCat("send datagram of ", data.size(), " bytes to ", to.ToString()),
                       errno);
  }
  return absl::OkStatus();  // a full buffer or an unreachable target: lost, as datagrams may be
}

absl::Status UdpSocket::Closed() const {
  return absl::UnavailableError(absl::StrCat("datagram socket ", local_.ToString(), " is closed"));
}

}  // namespace konsul::reactor
