#include "chaos/real/switch.h"

#include <arpa/inet.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <net/if.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstring>
#include <mutex>
#include <thread>
#include <vector>

#include "absl/strings/str_cat.h"
#include "chaos/real/packet_queue.h"
#include "chaos/real/port.h"
#include "core/base/status.h"

namespace konsul::chaos::real {
namespace {

constexpr size_t kDestinationOffset = ETH_HLEN + 16;
constexpr int kBufferBytes = 8 << 20;
constexpr int kBatch = 64;
constexpr uint64_t kStop = UINT64_MAX;

absl::Status SystemError(absl::string_view what) {
  return absl::FailedPreconditionError(absl::StrCat(what, ": ", std::strerror(errno)));
}

Duration Now() { return std::chrono::steady_clock::now().time_since_epoch(); }

class Switch final : public Fabric {
 public:
  Switch(std::unique_ptr<NetworkNamespace> home, env::Random random)
      : home_(std::move(home)), queue_(random) {
    Poll(stop_, kStop);
    thread_ = std::thread([this] { Forward(); });
  }

  ~Switch() override {
    eventfd_write(stop_, 1);
    thread_.join();
    for (const int each : sockets_) close(each);
    close(stop_);
    close(epoll_);
  }

  absl::StatusOr<const NetworkNamespace*> Attach(const std::string& ip) override {
    const std::string port = absl::StrCat("port", machines_.size());
    KONSUL_ASSIGN_OR_RETURN(auto machine, ConnectMachine(*home_, port, ip));
    KONSUL_RETURN_IF_ERROR(home_->Enter());
    KONSUL_RETURN_IF_ERROR(Open(port, ip));
    return machines_.emplace_back(std::move(machine)).get();
  }

  absl::Status Shape(const std::map<Link, LinkShape>& links) override {
    const std::lock_guard lock(mutex_);
    for (const auto& [link, shape] : links) queue_.Shape(PortsOf(link), shape);
    return absl::OkStatus();
  }

  absl::StatusOr<Traffic> Count(const std::vector<Link>& links) override {
    const std::lock_guard lock(mutex_);
    Traffic sum;
    for (const Link& link : links) {
      const Traffic traffic = queue_.Count(PortsOf(link));
      sum.packets += traffic.packets;
      sum.dropped += traffic.dropped;
    }
    return sum;
  }

  const char* name() const override { return "userspace"; }

 private:
  PacketQueue::Link PortsOf(const Link& link) const {
    return {ports_.at(inet_addr(link.first.c_str())), ports_.at(inet_addr(link.second.c_str()))};
  }

  bool Poll(int descriptor, uint64_t tag) const {
    epoll_event event{.events = EPOLLIN, .data = {.u64 = tag}};
    return epoll_ctl(epoll_, EPOLL_CTL_ADD, descriptor, &event) == 0;
  }

  absl::Status Open(const std::string& port, const std::string& ip) {
    const int packets = socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (packets < 0) return SystemError("cannot open a packet socket (CONFIG_PACKET)");
    const std::lock_guard lock(mutex_);
    ports_[inet_addr(ip.c_str())] = sockets_.size();
    sockets_.push_back(packets);
    // Only root may exceed net.core.rmem_max.
    for (const int option : {SO_RCVBUF, SO_RCVBUFFORCE}) {
      setsockopt(packets, SOL_SOCKET, option, &kBufferBytes, sizeof(kBufferBytes));
    }
    // The kernel activates a new port's queue asynchronously, and drops packets until it has.
    const int bypass = 1;
    if (setsockopt(packets, SOL_PACKET, PACKET_QDISC_BYPASS, &bypass, sizeof(bypass)) != 0) {
      return SystemError("cannot set PACKET_QDISC_BYPASS");
    }
    sockaddr_ll address{};
    address.sll_family = AF_PACKET;
    address.sll_protocol = htons(ETH_P_IP);
    address.sll_ifindex = static_cast<int>(if_nametoindex(port.c_str()));
    if (bind(packets, reinterpret_cast<sockaddr*>(&address), sizeof(address)) != 0 ||
        !Poll(packets, sockets_.size() - 1)) {
      return SystemError("cannot bind a packet socket");
    }
    return absl::OkStatus();
  }

  void Receive(size_t port) {
    char frame[ETH_FRAME_LEN];
    for (int i = 0; i < kBatch; ++i) {
      const ssize_t size = recv(sockets_[port], frame, sizeof(frame), 0);
      in_addr_t destination = 0;
      if (size < static_cast<ssize_t>(kDestinationOffset + sizeof(destination))) return;
      std::memcpy(&destination, frame + kDestinationOffset, sizeof(destination));
      const auto to = ports_.find(destination);
      if (to == ports_.end()) continue;
      queue_.Push(Now(), {port, to->second}, std::string(frame, static_cast<size_t>(size)));
    }
  }

  void Forward() {
    sigset_t all;
    sigfillset(&all);
    pthread_sigmask(SIG_BLOCK, &all, nullptr);
    for (Duration next = Duration::max();;) {
      // epoll_wait counts in milliseconds, and links are faster.
      const Duration wait = std::clamp<Duration>(next - Now(), 0s, 999ms);
      const timespec timeout{.tv_sec = 0, .tv_nsec = wait.count()};
      pollfd ready{.fd = epoll_, .events = POLLIN, .revents = 0};
      ppoll(&ready, 1, &timeout, nullptr);
      epoll_event events[kBatch];
      const int count = epoll_wait(epoll_, events, kBatch, 0);
      const std::lock_guard lock(mutex_);
      for (int i = 0; i < count; ++i) {
        if (events[i].data.u64 == kStop) return;
        Receive(events[i].data.u64);
      }
      while (const std::optional<PacketQueue::Packet> packet = queue_.Pop(Now())) {
        send(sockets_[packet->port], packet->frame.data(), packet->frame.size(), 0);
      }
      next = queue_.next();
    }
  }

  const std::unique_ptr<NetworkNamespace> home_;
  std::vector<std::unique_ptr<NetworkNamespace>> machines_;
  const int epoll_ = epoll_create1(EPOLL_CLOEXEC);
  const int stop_ = eventfd(0, EFD_CLOEXEC);

  std::mutex mutex_;                   // protects the next three
  std::vector<int> sockets_;           // by port
  std::map<in_addr_t, size_t> ports_;  // by the machine's address
  PacketQueue queue_;

  std::thread thread_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<Fabric>> MakeSwitch(env::Random random) {
  KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<NetworkNamespace> home, NetworkNamespace::Current());
  return std::make_unique<Switch>(std::move(home), random);
}

}  // namespace konsul::chaos::real
