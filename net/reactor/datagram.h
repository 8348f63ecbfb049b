// UDP.
#ifndef KONSUL_NET_REACTOR_DATAGRAM_H_
#define KONSUL_NET_REACTOR_DATAGRAM_H_

#include <deque>
#include <memory>
#include <shared_mutex>

#include "absl/status/status.h"
#include "core/env/network.h"
#include "net/reactor/socket.h"

namespace konsul::reactor {

class UdpSocket final : public env::DatagramSocket {
 public:
  static absl::StatusOr<std::unique_ptr<env::DatagramSocket>> Bind(Reactor& reactor,
                                                                   const env::Endpoint& at);

  ~UdpSocket() override { Close(); }

  absl::StatusOr<env::Datagram> Receive(Instant deadline) override;
  absl::Status Send(const env::Endpoint& to, absl::string_view data) override {
    return SendFrom("", to, data);
  }
  absl::Status SendFrom(const std::string& host, const env::Endpoint& to,
                        absl::string_view data) override;
  absl::Status ReportErrorsOf(const env::Endpoint& peer) override;
  void Close() override;
  const env::Endpoint& local() const override { return local_; }

 private:
  struct Outgoing;
  // For the I/O threads, which may outlive the socket.
  struct Shared {
    std::shared_mutex mutex;
    bool closed = false;
  };

  // As many as one system call takes; of the memory, only what they need is ever touched.
  static constexpr size_t kReadAhead = 16;
  static constexpr size_t kLongest = 64 << 10;

  UdpSocket(Reactor& reactor, int fd)
      : socket_(reactor, fd), buffer_(new char[kReadAhead * kLongest]) {}
  // What has come goes into `ahead_`.
  void ReadAhead();
  absl::Status Closed() const;

  Socket socket_;
  const std::unique_ptr<char[]> buffer_;
  const std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
  std::deque<env::Datagram> ahead_;
  int family_ = 0;
  bool dual_stack_ = false;
  bool connected_ = false;
  int error_ = 0;  // errno that Receive has yet to report
  env::Endpoint local_;
};

}  // namespace konsul::reactor

#endif  // KONSUL_NET_REACTOR_DATAGRAM_H_
