#include "net/reactor/socket.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "gtest/gtest.h"
#include "net/reactor/programs.h"
#include "net/reactor/real_world.h"

namespace konsul::reactor {
namespace {

// Entries of all epoll instances of this process (proc(5)).
int CountWatched() {
  int count = 0;
  for (const auto& entry : std::filesystem::directory_iterator("/proc/self/fdinfo")) {
    std::ifstream info(entry.path());
    for (std::string line; std::getline(info, line);) count += line.starts_with("tfd:") ? 1 : 0;
  }
  return count;
}

TEST(SocketTest, CloseLeavesEpollWhileACopyIsOpen) {
  RealWorld world;
  const int before = CountWatched();
  Socket watched(world.reactor(), socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK, 0));
  ASSERT_TRUE(watched.Watch().ok());
  ASSERT_EQ(CountWatched(), before + 1);
  const int copy = dup(watched.fd());
  watched.Close();
  EXPECT_EQ(CountWatched(), before);
  close(copy);
}

TEST(SocketTest, ProgramsInheritInputAndVariablesButNoDescriptor) {
  RealWorld world;
  RealPrograms programs(world.reactor(), world.io_pool());
  const int leaked = open("/dev/null", O_RDONLY);
  world.Run([&] {
    const auto end = programs.Run({"sh", "-c", "ls /proc/$$/fd; cat; echo $HOME"}, 100,
                                  Instant::Never(), {.input = "in ", .variables = {"HOME=x"}});
    EXPECT_EQ(end.value().output, "0\n1\n2\nin x\n");
  });
  close(leaked);
}

TEST(SocketTest, WildcardsServeBothFamilies) {
  RealWorld world;
  env::Network& network = world.network();
  if (!network.Listen({"::1", 0}).ok()) GTEST_SKIP() << "this machine has no IPv6";
  world.Run([&] {
    const Instant deadline = world.clock().Now() + 30s;
    for (const char* wildcard : {"0.0.0.0", "::"}) {
      const auto tcp = network.Listen({wildcard, 0}).value();
      const auto udp = network.Bind({wildcard, 0}).value();
      EXPECT_EQ(tcp->local().host, wildcard);
      for (const char* host : {"127.0.0.2", "::1"}) {
        const auto stream = network.Dial({host, tcp->local().port}, deadline).value();
        EXPECT_EQ(tcp->Accept(deadline).value()->peer(), stream->local());
        const auto client = network.Bind({host, 0}).value();
        ASSERT_TRUE(client->Send({host, udp->local().port}, "a").ok());
        const env::Datagram request = udp->Receive(deadline).value();
        EXPECT_EQ(request.from, client->local());
        ASSERT_TRUE(udp->SendFrom(request.host, request.from, "b").ok());
        EXPECT_EQ(client->Receive(deadline).value().from.host, host);
      }
    }
  });
}

TEST(SocketTest, ConnectedUdpReportsAClosedPort) {
  RealWorld world;
  world.Run([&] {
    const auto client = world.network().Bind({"0.0.0.0", 0}).value();
    const env::Endpoint closed = world.network().Bind({"127.0.0.1", 0}).value()->local();
    ASSERT_TRUE(client->ReportErrorsOf(closed).ok());
    ASSERT_TRUE(client->Send(closed, "a").ok());
    EXPECT_TRUE(absl::IsUnavailable(client->Receive(world.clock().Now() + 30s).status()));
  });
}

}  // namespace
}  // namespace konsul::reactor
