#include "net/reactor/names.h"

#include <ares.h>
#include <arpa/inet.h>
#include <netdb.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/cleanup/cleanup.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "net/reactor/address.h"

namespace konsul::reactor {

absl::StatusOr<std::vector<std::string>> FindAddresses(const std::string& host) {
  addrinfo hints = {};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  const int error = getaddrinfo(host.c_str(), nullptr, &hints, &found);
  if (error != 0) {
    return absl::NotFoundError(
        absl::StrCat("\"", host, "\" cannot be resolved: ", gai_strerror(error)));
  }
  std::vector<std::string> addresses;
  for (const addrinfo* it = found; it != nullptr; it = it->ai_next) {
    char address[NI_MAXHOST] = "";
    getnameinfo(it->ai_addr, it->ai_addrlen, address, sizeof(address), nullptr, 0, NI_NUMERICHOST);
    addresses.emplace_back(address);
  }
  freeaddrinfo(found);
  absl::c_stable_partition(addresses,
                           [](const std::string& each) { return !absl::StrContains(each, ':'); });
  return addresses;
}

absl::StatusOr<std::string> FindName(const std::string& host) {
  KONSUL_ASSIGN_OR_RETURN(const std::vector<std::string> addresses, FindAddresses(host));
  return addresses.front();
}

namespace {

absl::Status Unresolved(const std::string& host, int error) {
  return absl::NotFoundError(
      absl::StrCat("\"", host, "\" cannot be resolved: ", ares_strerror(error)));
}

// One lookup, on a channel of its own.
class Lookup final : public EventSink {
 public:
  explicit Lookup(Reactor& reactor) : reactor_(reactor), events_(reactor.scheduler()) {}
  ~Lookup() {
    if (channel_ != nullptr) ares_destroy(channel_);
  }

  absl::StatusOr<std::vector<std::string>> Run(const std::string& host, const std::string& servers,
                                               Instant deadline, bool hosts_file_only = false) {
    // Forms such as 127.1, which the C library accepts and c-ares does not.
    if (in_addr raw{}; inet_aton(host.c_str(), &raw) != 0) {
      std::array<char, INET_ADDRSTRLEN> text{};
      return std::vector<std::string>{inet_ntop(AF_INET, &raw, text.data(), text.size())};
    }
    ares_options options{};
    options.sock_state_cb = &OnSocket;
    options.sock_state_cb_data = this;
    options.timeout =
        1000;  // ms, doubled in each round: a second server is tried within a check's timeout
    char from_file[] = "f";
    options.lookups = from_file;
    int error = ares_init_options(
        &channel_, &options,
        ARES_OPT_SOCK_STATE_CB | ARES_OPT_TIMEOUTMS | (hosts_file_only ? ARES_OPT_LOOKUPS : 0));
    if (error == ARES_SUCCESS && !servers.empty()) {
      error = ares_set_servers_ports_csv(channel_, servers.c_str());
    }
    if (error != ARES_SUCCESS) return Unresolved(host, error);
    const ares_addrinfo_hints hints{.ai_flags = ARES_AI_NOSORT, .ai_family = AF_UNSPEC};
    ares_getaddrinfo(channel_, host.c_str(), nullptr, &hints, &OnResult, this);
    while (!result_) {
      if (const absl::Status status = Step(deadline); !status.ok()) {
        return Annotate(status, absl::StrCat("resolve \"", host, "\""));
      }
    }
    if (addresses_.empty())
      return Unresolved(host, *result_ == ARES_SUCCESS ? ARES_ENODATA : *result_);
    absl::c_stable_partition(addresses_,
                             [](const std::string& each) { return !absl::StrContains(each, ':'); });
    return addresses_;
  }

  void OnEvents(uint32_t) override { events_.WakeAll(); }

 private:
  absl::Status Step(Instant deadline) {
    const Instant now = reactor_.clock().Now();
    if (now >= deadline) return absl::DeadlineExceededError("no response from the name server");
    // The reactor reports edges, and c-ares may leave bytes unread, so ask for the level.
    std::vector<pollfd> ready = sockets_;
    if (poll(ready.data(), ready.size(), 0) > 0) {
      for (const pollfd& each : ready) {
        ares_process_fd(channel_, (each.revents & ~POLLOUT) != 0 ? each.fd : ARES_SOCKET_BAD,
                        (each.revents & POLLOUT) != 0 ? each.fd : ARES_SOCKET_BAD);
      }
      return reactor_.YieldPeriodically();
    }
    timeval longest{.tv_sec = 1}, buffer{};
    const timeval* wait = ares_timeout(channel_, &longest, &buffer);
    const absl::Status woken =
        events_.Wait(std::min(deadline, now + wait->tv_sec * 1s + wait->tv_usec * 1us));
    if (absl::IsDeadlineExceeded(woken))
      ares_process_fd(channel_, ARES_SOCKET_BAD, ARES_SOCKET_BAD);
    return absl::IsCancelled(woken) ? woken : absl::OkStatus();
  }

  static void OnSocket(void* data, ares_socket_t fd, int reads, int writes) {
    auto& self = *static_cast<Lookup*>(data);
    if (std::erase_if(self.sockets_, [&](const pollfd& each) { return each.fd == fd; }) > 0) {
      self.reactor_.Unwatch(fd);
    }
    if (reads == 0 && writes == 0) return;
    self.sockets_.push_back({fd, static_cast<short>(POLLIN | (writes != 0 ? POLLOUT : 0)), 0});
    // If this fails, Step still polls once a second.
    self.reactor_.Watch(fd, &self, EPOLLIN | EPOLLOUT).IgnoreError();
  }

  static void OnResult(void* data, int status, int /*timeouts*/, ares_addrinfo* found) {
    auto& self = *static_cast<Lookup*>(data);
    self.result_ = status;
    if (found == nullptr) return;
    for (const ares_addrinfo_node* node = found->nodes; node != nullptr; node = node->ai_next) {
      SocketAddress address;
      std::memcpy(&address.file, node->ai_addr, node->ai_addrlen);
      self.addresses_.push_back(ToEndpoint(address).host);
    }
    ares_freeaddrinfo(found);
  }

  Reactor& reactor_;
  fiber::WaitList events_;
  ares_channel channel_ = nullptr;
  std::vector<pollfd> sockets_;
  std::optional<int> result_;
  std::vector<std::string> addresses_;
};

}  // namespace

absl::StatusOr<std::vector<std::string>> RealNames::Find(const std::string& host,
                                                         Instant deadline) {
  // As in Go, "::" stands for this machine in both families.
  if (host == "::") return std::vector<std::string>{host, "0.0.0.0"};
  if (ToSocketAddress({host, 0}).ok()) return std::vector{host};
  // RFC 6761, 6.3.
  if (absl::EqualsIgnoreCase(absl::StripSuffix(host, "."), "localhost")) {
    return std::vector<std::string>{"127.0.0.1", "::1"};
  }
  if (open_ >= kOpenMax) {
    return absl::ResourceExhaustedError(
        absl::StrCat("\"", host, "\" cannot be resolved: ", kOpenMax, " lookups are pending"));
  }
  ++open_;
  const absl::Cleanup done = [this] { --open_; };
  // c-ares does not find a name with a final dot in the hosts file.
  if (host.ends_with('.')) {
    auto listed = Lookup(reactor_).Run(host.substr(0, host.size() - 1), servers_, deadline, true);
    if (listed.ok()) return listed;
  }
  return Lookup(reactor_).Run(host, servers_, deadline);
}

}  // namespace konsul::reactor
