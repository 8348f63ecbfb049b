// The least work that a durable write to two of three processes takes: the baseline for the latency
// of one client's put. systems.py compiles and starts it; it is no part of the build.
//
//   sync_floor FILE ADDRESS                     a follower
//   sync_floor FILE ADDRESS FOLLOWER FOLLOWER   the leader
//
// The leader reads an HTTP request and sends its body to both followers. All three write it into a
// pre-zeroed file and sync, in parallel. The leader responds once it and one follower have done so.
// A follower that falls behind syncs several records at once. Any error ends the process.
#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/types.h>
#include <unistd.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>

namespace {

constexpr uint16_t kPort = 8500;
constexpr size_t kValueBytes = 256;
constexpr size_t kPageBytes = 4096;
constexpr size_t kFileBytes = 16 << 20;
constexpr std::string_view kResponse = "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\ntrue";

void Require(bool ok, const char* what) {
  if (ok) return;
  std::perror(what);
  std::exit(1);
}

// A ring of pre-zeroed pages, so that a sync changes no file system metadata.
class Log {
 public:
  explicit Log(const char* path) : file_(open(path, O_WRONLY | O_CREAT, 0600)) {
    Require(file_ >= 0, path);
    const std::string zeros(kPageBytes, '\0');
    while (end_ < kFileBytes) Write(zeros);
    Require(fsync(file_) == 0, "fsync");
  }

  void Append(std::string_view bytes) {
    if (end_ + bytes.size() > kFileBytes) end_ = 0;
    Write(bytes);
    Require(fdatasync(file_) == 0, "fdatasync");
  }

 private:
  void Write(std::string_view bytes) {
    const ssize_t written = pwrite(file_, bytes.data(), bytes.size(), static_cast<off_t>(end_));
    Require(written == static_cast<ssize_t>(bytes.size()), "pwrite");
    end_ += bytes.size();
  }

  int file_;
  size_t end_ = 0;
};

// Listens on the address or connects to it. Accepted sockets inherit TCP_NODELAY.
int Open(const char* address, bool listens) {
  sockaddr_in endpoint{};
  endpoint.sin_family = AF_INET;
  endpoint.sin_port = htons(kPort);
  Require(inet_pton(AF_INET, address, &endpoint.sin_addr) == 1, address);
  const auto* name = reinterpret_cast<const sockaddr*>(&endpoint);
  const int fd = socket(AF_INET, SOCK_STREAM, 0);
  const int on = 1;
  Require(setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on) == 0, "setsockopt");
  Require(listens ? bind(fd, name, sizeof endpoint) == 0 && listen(fd, 4) == 0
                  : connect(fd, name, sizeof endpoint) == 0,
          address);
  return fd;
}

// Valid until the next call. Empty when the connection has ended.
std::string_view Receive(int fd) {
  static std::array<char, 65536> buffer;
  const ssize_t count = read(fd, buffer.data(), buffer.size());
  return {buffer.data(), count > 0 ? static_cast<size_t>(count) : 0};
}

bool Send(int fd, std::string_view bytes) {
  return send(fd, bytes.data(), bytes.size(), MSG_NOSIGNAL) == static_cast<ssize_t>(bytes.size());
}

// Acknowledges each record with one byte.
void Follow(int leader, Log& log) {
  size_t pending = 0;
  for (std::string_view bytes; !(bytes = Receive(leader)).empty(); pending %= kValueBytes) {
    log.Append(bytes);
    pending += bytes.size();
    Require(Send(leader, std::string(pending / kValueBytes, '+')), "send");
  }
}

class Leader {
 public:
  Leader(Log& log, const char* first, const char* second)
      : log_(log),
        followers_{{{Open(first, false), POLLIN, 0}, {Open(second, false), POLLIN, 0}}} {}

  // Until the client disconnects.
  void Serve(int client) {
    std::string request;
    for (std::string_view bytes; !(bytes = Receive(client)).empty();) {
      request += bytes;
      const size_t head = request.find("\r\n\r\n");
      if (head == std::string::npos || request.size() < head + 4 + kValueBytes) continue;
      Commit(std::string_view(request).substr(head + 4, kValueBytes));
      request.clear();
      if (!Send(client, kResponse)) break;
    }
    close(client);
  }

 private:
  void Commit(std::string_view value) {
    for (const pollfd& follower : followers_) Require(Send(follower.fd, value), "send");
    log_.Append(value);
    ++written_;
    while (acknowledged_[0] < written_ && acknowledged_[1] < written_) {
      Require(poll(followers_.data(), followers_.size(), -1) > 0, "poll");
      for (size_t i = 0; i < followers_.size(); ++i) {
        if (followers_[i].revents == 0) continue;
        const size_t count = Receive(followers_[i].fd).size();
        Require(count > 0, "follower");
        acknowledged_[i] += count;
      }
    }
  }

  Log& log_;
  std::array<pollfd, 2> followers_;
  std::array<uint64_t, 2> acknowledged_{};
  uint64_t written_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
  if (argc != 3 && argc != 5) {
    std::fputs("usage: sync_floor FILE ADDRESS [FOLLOWER FOLLOWER]\n", stderr);
    return 2;
  }
  Log log(argv[1]);
  const int listener = Open(argv[2], true);
  if (argc == 3) {
    while (true) Follow(accept(listener, nullptr, nullptr), log);
  }
  Leader leader(log, argv[3], argv[4]);
  while (true) leader.Serve(accept(listener, nullptr, nullptr));
}
