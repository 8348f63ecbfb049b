#include "net/reactor/stream.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/env/unix_socket.h"
#include "net/reactor/address.h"
#include "net/reactor/errors.h"
#include "net/reactor/io_threads.h"

namespace konsul::reactor {
namespace {

// Small messages go out at once; and a peer that vanished without a word is noticed after about a
// minute, so that parked connections do not pile up. Set on a listener, accepted sockets inherit
// it.
void SetTcpOptions(int fd) {
  const auto set = [fd](int level, int option, int value) {
    setsockopt(fd, level, option, &value, sizeof(value));
  };
  set(IPPROTO_TCP, TCP_NODELAY, 1);
  set(SOL_SOCKET, SO_KEEPALIVE, 1);
  set(IPPROTO_TCP, TCP_KEEPIDLE, 15);
  set(IPPROTO_TCP, TCP_KEEPINTVL, 15);
  set(IPPROTO_TCP, TCP_KEEPCNT, 3);
}

}  // namespace

absl::StatusOr<std::unique_ptr<env::Stream>> TcpStream::Dial(Reactor& reactor,
                                                             const std::string& from,
                                                             const env::Endpoint& to,
                                                             Instant deadline) {
  KONSUL_RETURN_IF_ERROR(reactor.YieldPeriodically());
  KONSUL_ASSIGN_OR_RETURN(const SocketAddress address, ToSocketAddress(to));
  const int fd = socket(address.family(), SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  std::unique_ptr<TcpStream> stream(new TcpStream(reactor, fd));
  stream->peer_ = to;
  if (fd < 0) return stream->Broken("connect to", errno);
  SetTcpOptions(fd);
  if (!from.empty() && !env::IsUnixSocket(to)) KONSUL_RETURN_IF_ERROR(stream->BindTo(from));
  if (connect(fd, &address.any, address.size) != 0) {
    if (errno != EINPROGRESS && errno != EINTR) return stream->Broken("connect to", errno);
    stream->socket_.NotWritable();
  }
  KONSUL_RETURN_IF_ERROR(stream->socket_.Watch());
  KONSUL_RETURN_IF_ERROR(stream->AwaitConnected(deadline));
  stream->local_ = LocalEndpoint(fd);
  // A port that nobody listens on may be the one the kernel lends to us: TCP then connects the
  // socket to itself (simultaneous open).
  if (stream->local_ == to) return stream->Broken("connect to", ECONNREFUSED);
  return std::unique_ptr<env::Stream>(std::move(stream));
}

absl::Status TcpStream::BindTo(const std::string& from) {
  KONSUL_ASSIGN_OR_RETURN(const SocketAddress address, ToSocketAddress({from, 0}));
  // The port is chosen when the peer is known: there is one for each peer then, not one for all.
  const int one = 1;
  setsockopt(socket_.fd(), IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &one, sizeof(one));
  if (bind(socket_.fd(), &address.any, address.size) == 0) return absl::OkStatus();
  return Broken(absl::StrCat("from ", from, " connect to"), errno);
}

absl::Status TcpStream::AwaitConnected(Instant deadline) {
  if (absl::Status status = socket_.AwaitWritable(deadline); !status.ok()) {
    return Annotate(status, absl::StrCat("connect to ", peer_.ToString()));
  }
  int error = 0;
  socklen_t size = sizeof(error);
  getsockopt(socket_.fd(), SOL_SOCKET, SO_ERROR, &error, &size);
  return error == 0 ? absl::OkStatus() : Broken("connect to", error);
}

absl::StatusOr<std::unique_ptr<env::Stream>> TcpStream::Adopt(Reactor& reactor, int fd,
                                                              env::Endpoint local,
                                                              env::Endpoint peer) {
  std::unique_ptr<TcpStream> stream(new TcpStream(reactor, fd));
  stream->local_ = std::move(local);
  stream->peer_ = std::move(peer);
  KONSUL_RETURN_IF_ERROR(stream->socket_.Watch());
  return std::unique_ptr<env::Stream>(std::move(stream));
}

TcpStream::~TcpStream() { KONSUL_CHECK(!receiving_ && !sending_, "a fiber still uses the stream"); }

size_t TcpStream::threads() const { return socket_.reactor().io_threads().count(); }

void TcpStream::Compute(absl::FunctionRef<void()> work) {
  socket_.reactor().io_threads().Compute(work);
}

template <typename Call>
void TcpStream::Run(bool& active, const Call& call) {
  KONSUL_CHECK(!active, "two readers or two writers on the connection to ", peer_.ToString());
  const int fd = socket_.fd();
  active = true;
  socket_.reactor().io_threads().Run([&] { call(fd); });
  active = false;
  if (sending_) return;
  if (std::exchange(close_write_due_, false)) shutdown(fd, SHUT_WR);
  if (!receiving_ && close_due_ >= 0) close(std::exchange(close_due_, -1));
}

ssize_t TcpStream::Receive(int fd, absl::Span<char> buffer, int flags) {
  const ssize_t got = recv(fd, buffer.data(), buffer.size(), flags);
  if (got > 0) return got;
  if (got < 0 && (errno == EAGAIN || errno == EINTR)) return -errno;
  if (got < 0) broken_ = errno;
  const std::lock_guard lock(send_mutex_);
  return -broken_;
}

ssize_t TcpStream::Send(int fd, absl::string_view data) {
  const std::lock_guard lock(send_mutex_);
  const ssize_t sent = send(fd, data.data(), data.size(), MSG_NOSIGNAL);
  if (sent >= 0) return sent;
  // EPIPE: ended by us, or reset after the peer's orderly end, which stays one for the reader.
  if (errno != EAGAIN && errno != EINTR && errno != EPIPE) broken_ = errno;
  return -errno;
}

absl::StatusOr<size_t> TcpStream::Read(absl::Span<char> buffer, Instant deadline) {
  return ReadAndDecode(buffer, deadline, [](size_t) {});
}

absl::StatusOr<size_t> TcpStream::ReadAndDecode(absl::Span<char> buffer, Instant deadline,
                                                absl::FunctionRef<void(size_t)> decode) {
  KONSUL_CHECK(!buffer.empty(), "a read into nothing looks like the end of the stream");
  KONSUL_RETURN_IF_ERROR(socket_.reactor().YieldPeriodically());
  while (true) {
    KONSUL_RETURN_IF_ERROR(socket_.AwaitReadable(deadline));
    if (socket_.closed()) return Closed();
    socket_.NotReadable();
    ssize_t got = 0;
    Run(receiving_, [&](int fd) {
      got = Receive(fd, buffer, 0);
      if (got > 0) decode(static_cast<size_t>(got));
    });
    if (socket_.closed()) return Closed();
    if (got == -EAGAIN) continue;
    // A short read has emptied the socket: saves the call that would say EAGAIN (epoll(7)).
    socket_.AfterRead(got > 0 && static_cast<size_t>(got) < buffer.size());
    if (got >= 0) return static_cast<size_t>(got);
    if (got != -EINTR) return Broken("read from", static_cast<int>(-got));
  }
}

absl::Status TcpStream::Write(absl::string_view data, Instant deadline) {
  return EncodeAndWrite([data] { return data; }, deadline);
}

absl::Status TcpStream::EncodeAndWrite(absl::FunctionRef<absl::string_view()> encode,
                                       Instant deadline) {
  KONSUL_RETURN_IF_ERROR(socket_.reactor().YieldPeriodically());
  absl::string_view data;
  for (bool first = true;; first = false) {
    if (socket_.closed()) return Closed();
    socket_.NotWritable();
    ssize_t sent = 0;
    Run(sending_, [&](int fd) {
      if (first) data = encode();
      // Sends even when there are no bytes, since that tells whether the stream is still good.
      sent = Send(fd, data);
    });
    if (sent >= 0) {
      data.remove_prefix(static_cast<size_t>(sent));
      if (data.empty()) return absl::OkStatus();
    } else if (sent == -EAGAIN) {
      KONSUL_RETURN_IF_ERROR(socket_.AwaitWritable(deadline));
    } else if (sent != -EINTR) {
      return Broken("write to", static_cast<int>(-sent));
    }
  }
}

void TcpStream::WriteLast(absl::string_view data) {
  if (!socket_.closed() && !sending_) Send(socket_.fd(), data);
}

void TcpStream::WakeWhenReadable(fiber::Continuation& continuation) {
  // The socket counts as readable until a read finds it empty, which may not have happened yet.
  char byte = 0;
  if (!socket_.closed() && socket_.maybe_readable() &&
      Receive(socket_.fd(), {&byte, 1}, MSG_PEEK) == -EAGAIN) {
    socket_.NotReadable();
  }
  socket_.WakeWhenReadable(continuation);
}

void TcpStream::ResetOnClose(bool resets) {
  const linger option{.l_onoff = resets ? 1 : 0, .l_linger = 0};
  if (!socket_.closed()) setsockopt(socket_.fd(), SOL_SOCKET, SO_LINGER, &option, sizeof(option));
}

void TcpStream::CloseWrite() {
  close_write_due_ = sending_;
  if (!socket_.closed() && !sending_) shutdown(socket_.fd(), SHUT_WR);
}

void TcpStream::Close() {
  // Otherwise a new connection could get the number of a descriptor that is still in use.
  if (!socket_.closed() && (receiving_ || sending_)) close_due_ = socket_.Release();
  socket_.Close();
}

absl::Status TcpStream::Broken(absl::string_view what, int error) const {
  absl::Status status = SocketError(absl::StrCat(what, " ", peer_.ToString()), error);
  if (absl::IsResourceExhausted(status)) return status;
  // Whatever else ended the connection or kept it from being made, another attempt may succeed.
  return absl::UnavailableError(status.message());
}

absl::Status TcpStream::Closed() const {
  return absl::UnavailableError(absl::StrCat("connection to ", peer_.ToString(), " is closed"));
}

env::Endpoint TcpStream::OriginalDestination() const {
  constexpr int kOriginalDst = 80;  // SO_ORIGINAL_DST and IP6T_SO_ORIGINAL_DST
  const int level = local_.host.find(':') == std::string::npos ? IPPROTO_IP : IPPROTO_IPV6;
  SocketAddress address;
  if (getsockopt(socket_.fd(), level, kOriginalDst, &address.any, &address.size) != 0)
    return local_;
  return ToEndpoint(address);
}

absl::StatusOr<std::unique_ptr<env::Listener>> TcpListener::Listen(Reactor& reactor,
                                                                   const env::Endpoint& at,
                                                                   const SocketFileOptions& files) {
  KONSUL_ASSIGN_OR_RETURN(SocketAddress address, ToSocketAddress(at));
  const int fd = OpenForBinding(address, SOCK_STREAM);
  const std::string what = absl::StrCat("listen on ", at.ToString());
  if (fd < 0) return SocketError(what, errno);
  std::unique_ptr<TcpListener> listener(new TcpListener(reactor, fd));
  const int on = 1;
  // A restarted server takes its port back while old connections are in TIME_WAIT.
  setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
  SetTcpOptions(fd);
  if (env::IsUnixSocket(at)) {
    KONSUL_ASSIGN_OR_RETURN(listener->file_, SocketFile::Bind(fd, address, files));
  } else if (bind(fd, &address.any, address.size) != 0) {
    return SocketError(what, errno);
  }
  if (listen(fd, SOMAXCONN) != 0) return SocketError(what, errno);
  listener->local_ = LocalEndpoint(fd);
  listener->wildcard_ = address.wildcard();
  if (address.wildcard()) listener->local_.host = at.host;
  KONSUL_RETURN_IF_ERROR(listener->socket_.Watch());
  return std::unique_ptr<env::Listener>(std::move(listener));
}

absl::StatusOr<std::unique_ptr<env::Stream>> TcpListener::Accept(Instant deadline) {
  KONSUL_RETURN_IF_ERROR(socket_.reactor().YieldPeriodically());
  while (true) {
    KONSUL_RETURN_IF_ERROR(socket_.AwaitReadable(deadline));
    if (socket_.closed()) {
      return absl::UnavailableError(absl::StrCat("listener ", local_.ToString(), " is closed"));
    }
    SocketAddress peer;
    const int fd = accept4(socket_.fd(), &peer.any, &peer.size, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (fd >= 0) {
      return TcpStream::Adopt(socket_.reactor(), fd, wildcard_ ? LocalEndpoint(fd) : local_,
                              env::IsUnixSocket(local_) ? local_ : ToEndpoint(peer));
    }
    switch (errno) {
      case EAGAIN:
        socket_.NotReadable();
        break;
      case EMFILE:
      case ENFILE:
      case ENOBUFS:
      case ENOMEM:
        return SocketError(absl::StrCat("accept on ", local_.ToString()), errno);
      default:
        break;  // this connection died before it was accepted (accept(2)); take the next
    }
  }
}

}  // namespace konsul::reactor
