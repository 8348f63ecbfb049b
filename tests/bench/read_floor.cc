// The least work that a server does for a read: the baseline for the CPU time of a get, and a
// comparison of epoll with io_uring. systems.py compiles and starts it; it is no part of the build.
//
//   read_floor epoll|uring ADDRESS RESPONSE
//
// Takes whatever one read returns for a request, and sends RESPONSE. Any error of its own ends the
// process.
#include <arpa/inet.h>
#include <linux/io_uring.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/types.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <string_view>
#include <utility>

namespace {

constexpr uint16_t kPort = 8500;
constexpr unsigned kEntries = 1024;  // two for each connection

void Require(bool ok, const char* what) {
  if (ok) return;
  std::perror(what);
  std::exit(1);
}

int Listen(const char* address) {
  sockaddr_in at{.sin_family = AF_INET, .sin_port = htons(kPort), .sin_addr = {inet_addr(address)}};
  const int fd = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  Require(setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on) == 0 &&
              bind(fd, reinterpret_cast<sockaddr*>(&at), sizeof at) == 0 &&
              listen(fd, SOMAXCONN) == 0,
          address);
  return fd;
}

[[noreturn]] void ServeWithEpoll(int listener, std::string_view response) {
  const int epoll = epoll_create1(0);
  const auto watch = [&](int fd, uint32_t events) {
    epoll_event event{events, {.fd = fd}};
    Require(epoll_ctl(epoll, EPOLL_CTL_ADD, fd, &event) == 0, "epoll_ctl");
  };
  watch(listener, EPOLLIN);
  std::array<epoll_event, kEntries> events{};
  std::array<char, 4096> request{};
  while (true) {
    const int count = epoll_wait(epoll, events.data(), kEntries, -1);
    for (int i = 0; i < count; ++i) {
      const int fd = events[i].data.fd;
      if (fd == listener) {
        watch(accept4(listener, nullptr, nullptr, SOCK_NONBLOCK), EPOLLIN | EPOLLET);
      } else if (const ssize_t got = recv(fd, request.data(), request.size(), 0); got > 0) {
        send(fd, response.data(), response.size(), MSG_NOSIGNAL);
      } else if (got == 0) {
        close(fd);
      }
    }
  }
}

// One system call submits all sends and receives of a turn. Needs Linux 6.1.
[[noreturn]] void ServeWithUring(int listener, std::string_view response) {
  io_uring_params params{.flags = IORING_SETUP_SINGLE_ISSUER | IORING_SETUP_DEFER_TASKRUN};
  const auto ring = static_cast<int>(syscall(SYS_io_uring_setup, kEntries, &params));
  Require(ring >= 0, "io_uring_setup");
  const auto map = [&](size_t bytes, off_t offset) {
    void* memory = mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, ring, offset);
    Require(memory != MAP_FAILED, "mmap");
    return static_cast<char*>(memory);
  };
  char* const queues = map(params.sq_off.array + kEntries * sizeof(unsigned), IORING_OFF_SQ_RING);
  const auto word = [&](size_t at) {
    return std::atomic_ref(*reinterpret_cast<unsigned*>(queues + at));
  };
  auto* const calls =
      reinterpret_cast<io_uring_sqe*>(map(kEntries * sizeof(io_uring_sqe), IORING_OFF_SQES));
  const auto* const results = reinterpret_cast<io_uring_cqe*>(queues + params.cq_off.cqes);
  for (unsigned i = 0; i < kEntries; ++i) word(params.sq_off.array + i * sizeof(unsigned)) = i;

  unsigned tail = 0, head = 0, submitted = 0;
  const auto add = [&](uint8_t operation, int fd, std::string_view bytes) -> io_uring_sqe& {
    io_uring_sqe& call = calls[tail++ % kEntries] = {.opcode = operation, .fd = fd};
    call.addr = reinterpret_cast<uintptr_t>(bytes.data());
    call.len = static_cast<uint32_t>(bytes.size());
    call.user_data = operation == IORING_OP_SEND ? 0 : static_cast<uint64_t>(fd);
    return call;
  };
  std::array<char, 4096> request{};
  const auto receive = [&](int fd) {
    add(IORING_OP_RECV, fd, {request.data(), request.size()}).ioprio = IORING_RECVSEND_POLL_FIRST;
  };
  add(IORING_OP_ACCEPT, listener, {}).ioprio = IORING_ACCEPT_MULTISHOT;
  while (true) {
    word(params.sq_off.tail) = tail;
    syscall(SYS_io_uring_enter, ring, tail - std::exchange(submitted, tail), 1,
            IORING_ENTER_GETEVENTS, nullptr, 0);
    for (; head != word(params.cq_off.tail); ++head) {
      const io_uring_cqe& result = results[head % params.cq_entries];
      const auto fd = static_cast<int>(result.user_data);
      if (fd == listener) {
        receive(result.res);
      } else if (fd != 0 && result.res > 0) {
        add(IORING_OP_SEND, fd, response).flags = IOSQE_CQE_SKIP_SUCCESS;
        receive(fd);
      } else if (fd != 0) {
        close(fd);
      }
    }
    word(params.cq_off.head) = head;
  }
}

}  // namespace

int main(int argc, char** argv) {
  Require(argc == 4, "usage: read_floor epoll|uring ADDRESS RESPONSE");
  if (std::string_view(argv[1]) == "uring") ServeWithUring(Listen(argv[2]), argv[3]);
  ServeWithEpoll(Listen(argv[2]), argv[3]);
}
