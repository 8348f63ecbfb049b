// Connections and listeners: TCP, and unix sockets, which are used alike.
#ifndef KONSUL_NET_REACTOR_STREAM_H_
#define KONSUL_NET_REACTOR_STREAM_H_

#include <atomic>
#include <memory>
#include <mutex>
#include <string>

#include "core/env/network.h"
#include "core/env/threaded_stream.h"
#include "net/reactor/socket.h"
#include "net/reactor/socket_file.h"

namespace konsul::reactor {

class TcpStream final : public env::ThreadedStream {
 public:
  // Connects, from an address of the kernel's choice when `from` is empty; suspends. Errors as
  // env::Network::Dial.
  static absl::StatusOr<std::unique_ptr<env::Stream>> Dial(Reactor& reactor,
                                                           const std::string& from,
                                                           const env::Endpoint& to,
                                                           Instant deadline);
  // Takes a connected descriptor. ResourceExhausted when it cannot be watched.
  static absl::StatusOr<std::unique_ptr<env::Stream>> Adopt(Reactor& reactor, int fd,
                                                            env::Endpoint local,
                                                            env::Endpoint peer);

  ~TcpStream() override;

  absl::StatusOr<size_t> Read(absl::Span<char> buffer, Instant deadline) override;
  absl::Status Write(absl::string_view data, Instant deadline) override;
  size_t threads() const override;
  absl::StatusOr<size_t> ReadAndDecode(absl::Span<char> buffer, Instant deadline,
                                       absl::FunctionRef<void(size_t)> decode) override;
  absl::Status EncodeAndWrite(absl::FunctionRef<absl::string_view()> encode,
                              Instant deadline) override;
  void Compute(absl::FunctionRef<void()> work) override;
  void WakeWhenReadable(fiber::Continuation& continuation) override;
  void WriteLast(absl::string_view data) override;
  void ResetOnClose(bool resets) override;
  void CloseWrite() override;
  void Close() override;
  const env::Endpoint& local() const override { return local_; }
  const env::Endpoint& peer() const override { return peer_; }
  // The address that the peer dialed: local(), unless netfilter has redirected the connection.
  env::Endpoint OriginalDestination() const;

 private:
  TcpStream(Reactor& reactor, int fd) : socket_(reactor, fd) {}
  absl::Status BindTo(const std::string& from);
  absl::Status AwaitConnected(Instant deadline);
  absl::Status Broken(absl::string_view what, int error) const;
  absl::Status Closed() const;
  // Runs `call` with the descriptor, perhaps on an I/O thread. `active` is true meanwhile.
  template <typename Call>
  void Run(bool& active, const Call& call);
  // Any thread. A size, or a negative errno.
  ssize_t Receive(int fd, absl::Span<char> buffer, int flags);
  ssize_t Send(int fd, absl::string_view data);

  Socket socket_;
  env::Endpoint local_;
  env::Endpoint peer_;
  bool receiving_ = false;
  bool sending_ = false;
  // CloseWrite and Close take effect after the calls that are under way.
  bool close_write_due_ = false;
  int close_due_ = -1;
  // The kernel tells of a reset once, to whoever asks first, and shows an orderly end from then on.
  std::atomic<int> broken_ = 0;
  std::mutex send_mutex_;  // held from a send until its error is stored
};

class TcpListener final : public env::Listener {
 public:
  static absl::StatusOr<std::unique_ptr<env::Listener>> Listen(Reactor& reactor,
                                                               const env::Endpoint& at,
                                                               const SocketFileOptions& files = {});

  absl::StatusOr<std::unique_ptr<env::Stream>> Accept(Instant deadline) override;
  void Close() override { socket_.Close(); }
  const env::Endpoint& local() const override { return local_; }

 private:
  TcpListener(Reactor& reactor, int fd) : socket_(reactor, fd) {}

  Socket socket_;
  std::unique_ptr<SocketFile> file_;
  env::Endpoint local_;
  bool wildcard_ = false;
};

}  // namespace konsul::reactor

#endif  // KONSUL_NET_REACTOR_STREAM_H_
