// What only the kernel's network has; the rest is in tests/contract.
#include "net/reactor/network.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>
#include <string>

#include "absl/strings/str_cat.h"
#include "net/reactor/address.h"
#include "net/reactor/real_world.h"

namespace konsul::reactor {
namespace {

using env::Endpoint;

class NetworkTest : public ::testing::Test {
 protected:
  Instant Soon() { return world.clock().Now() + 10s; }
  env::Network& network() { return world.network(); }

  RealWorld world{{.catch_signals = false}};
};

TEST(AddressTest, RoundTrips) {
  for (const Endpoint& endpoint :
       {Endpoint{"127.0.0.1", 8300}, Endpoint{"::1", 1}, Endpoint{"2001:db8::7", 65535}}) {
    EXPECT_EQ(ToEndpoint(ToSocketAddress(endpoint).value()), endpoint);
  }
  for (const char* host : {"", "localhost", "1.2.3", "1.2.3.4.5", "256.0.0.1", ":::", "1::2::3"}) {
    EXPECT_TRUE(absl::IsInvalidArgument(ToSocketAddress({host, 1}).status())) << host;
  }
}

TEST(AddressTest, KnowsWildcards) {
  EXPECT_TRUE(ToSocketAddress({"0.0.0.0", 1})->wildcard());
  EXPECT_TRUE(ToSocketAddress({"::", 1})->wildcard());
  EXPECT_FALSE(ToSocketAddress({"127.0.0.1", 1})->wildcard());
  EXPECT_FALSE(ToSocketAddress({"::1", 1})->wildcard());
}

TEST_F(NetworkTest, UnixSockets) {
  const Endpoint at{absl::StrCat(testing::TempDir(), "/konsul-", getpid(), ".sock"), 0};
  const char* path = at.host.c_str();
  // As a process leaves it that was killed.
  const int dead = socket(AF_UNIX, SOCK_STREAM, 0);
  const SocketAddress address = ToSocketAddress(at).value();
  ASSERT_EQ(bind(dead, &address.any, address.size), 0);
  close(dead);
  RealWorld other({.catch_signals = false, .socket_files = {.mode = 0600}});
  other.Run([&] {
    auto listener = other.network().Listen(at);
    ASSERT_TRUE(listener.ok()) << listener.status();
    EXPECT_EQ((*listener)->local(), at);
    struct stat info;
    ASSERT_EQ(stat(path, &info), 0);
    EXPECT_EQ(info.st_mode & 0777, 0600);
    auto to = other.network().Dial(at, Soon());
    ASSERT_TRUE(to.ok()) << to.status();
    auto from = (*listener)->Accept(Soon());
    ASSERT_TRUE(from.ok()) << from.status();
    EXPECT_EQ((*from)->peer(), at);
    ASSERT_TRUE((*to)->Write("hello", Soon()).ok());
    char buffer[8];
    EXPECT_EQ((*from)->Read(absl::MakeSpan(buffer), Soon()).value(), 5u);
    // Somebody listens: that is no file to be replaced.
    EXPECT_TRUE(absl::IsFailedPrecondition(other.network().Listen(at).status()));
    listener->reset();
    EXPECT_NE(access(path, F_OK), 0);
    EXPECT_TRUE(absl::IsUnavailable(other.network().Dial(at, Soon()).status()));
  });
  const absl::Status too_long =
      ToSocketAddress({absl::StrCat("/", std::string(200, 'a')), 0}).status();
  EXPECT_THAT(std::string(too_long.message()), testing::HasSubstr("may have 107 characters"));
}

TEST_F(NetworkTest, KeepsWhatIsNoSocket) {
  const std::string path = absl::StrCat(testing::TempDir(), "/konsul-file-", getpid());
  std::ofstream(path) << "mine";
  world.Run([&] { EXPECT_TRUE(absl::IsFailedPrecondition(network().Listen({path, 0}).status())); });
  EXPECT_EQ(unlink(path.c_str()), 0);
}

TEST_F(NetworkTest, Ipv6AndIpv4WildcardsOnOnePort) {
  world.Run([&] {
    auto v6 = network().Listen({"::", 0});
    if (!v6.ok()) GTEST_SKIP() << v6.status();
    const uint16_t port = (*v6)->local().port;
    auto& v4 = v6;  // one listener serves both

    auto to_v6 = network().Dial({"::1", port}, Soon());
    ASSERT_TRUE(to_v6.ok()) << to_v6.status();
    auto from_v6 = (*v6)->Accept(Soon());
    ASSERT_TRUE(from_v6.ok()) << from_v6.status();
    EXPECT_EQ((*from_v6)->local(), (Endpoint{"::1", port}));
    EXPECT_EQ((*from_v6)->peer(), (*to_v6)->local());

    auto to_v4 = network().Dial({"127.0.0.1", port}, Soon());
    ASSERT_TRUE(to_v4.ok()) << to_v4.status();
    auto from_v4 = (*v4)->Accept(Soon());
    ASSERT_TRUE(from_v4.ok()) << from_v4.status();
    EXPECT_EQ((*from_v4)->local(), (Endpoint{"127.0.0.1", port}));
  });
}

TEST_F(NetworkTest, DatagramsOverIpv6) {
  world.Run([&] {
    auto a = network().Bind({"::1", 0});
    if (!a.ok()) GTEST_SKIP() << a.status();
    auto b = network().Bind({"::1", 0});
    ASSERT_TRUE((*a)->Send((*b)->local(), "six").ok());
    const auto got = (*b)->Receive(Soon());
    ASSERT_TRUE(got.ok()) << got.status();
    EXPECT_EQ(got->from, (*a)->local());
    EXPECT_EQ(got->data, "six");
    EXPECT_TRUE(absl::IsInvalidArgument((*a)->Send({"127.0.0.1", 9}, "four")));
  });
}

TEST_F(NetworkTest, DatagramsAreAnsweredFromWhereTheyWereSent) {
  world.Run([&] {
    const auto all = network().Bind({"0.0.0.0", 0}).value();
    const auto client = network().Bind({"127.0.0.1", 0}).value();
    const Endpoint at{"127.0.0.7", all->local().port};
    ASSERT_TRUE(client->Send(at, "question").ok());
    const env::Datagram question = all->Receive(Soon()).value();
    EXPECT_EQ(question.host, "127.0.0.7");
    ASSERT_TRUE(all->SendFrom(question.host, question.from, "answer").ok());
    EXPECT_EQ(client->Receive(Soon()).value().from, at);
    // Who is bound to one address need not say it.
    ASSERT_TRUE(all->Send(client->local(), "more").ok());
    EXPECT_EQ(client->Receive(Soon()).value().host, "");

    const auto all_v6 = network().Bind({"::", 0});
    const auto client_v6 = network().Bind({"::1", 0});
    if (!all_v6.ok() || !client_v6.ok()) GTEST_SKIP() << "no IPv6";
    ASSERT_TRUE((*client_v6)->Send({"::1", (*all_v6)->local().port}, "question").ok());
    const env::Datagram other = (*all_v6)->Receive(Soon()).value();
    EXPECT_EQ(other.host, "::1");
    ASSERT_TRUE((*all_v6)->SendFrom(other.host, other.from, "answer").ok());
    EXPECT_EQ((*client_v6)->Receive(Soon()).value().data, "answer");
  });
}

TEST_F(NetworkTest, AResetIsUnavailable) {
  world.Run([&] {
    auto listener = network().Listen({"127.0.0.1", 0}).value();
    const SocketAddress to = ToSocketAddress(listener->local()).value();
    const int raw = socket(AF_INET, SOCK_STREAM, 0);
    ASSERT_EQ(connect(raw, &to.any, to.size), 0);
    auto stream = listener->Accept(Soon()).value();
    const linger hard{.l_onoff = 1, .l_linger = 0};
    setsockopt(raw, SOL_SOCKET, SO_LINGER, &hard, sizeof(hard));
    close(raw);
    char byte;
    EXPECT_TRUE(absl::IsUnavailable(stream->Read(absl::MakeSpan(&byte, 1), Soon()).status()));
    EXPECT_TRUE(absl::IsUnavailable(stream->Write("x", Soon())));
  });
}

TEST_F(NetworkTest, AcceptWithoutDescriptorsIsResourceExhaustedAndMayBeRepeated) {
  world.Run([&] {
    auto listener = network().Listen({"127.0.0.1", 0}).value();
    auto dialed = network().Dial(listener->local(), Soon()).value();
    // UBSan opens a pipe to look at an object of a type it has not seen destroyed before.
    EXPECT_FALSE(network().Dial({"127.0.0.1", 1}, Soon()).ok());
    rlimit before;
    getrlimit(RLIMIT_NOFILE, &before);
    rlimit none = before;
    const int next = dup(0);
    close(next);
    none.rlim_cur = static_cast<rlim_t>(next);
    setrlimit(RLIMIT_NOFILE, &none);
    const absl::Status accept = listener->Accept(Soon()).status();
    const absl::Status dial = network().Dial(listener->local(), Soon()).status();
    setrlimit(RLIMIT_NOFILE, &before);
    EXPECT_TRUE(absl::IsResourceExhausted(accept)) << accept;
    EXPECT_TRUE(absl::IsResourceExhausted(dial)) << dial;
    EXPECT_TRUE(listener->Accept(Soon()).ok());
  });
}

TEST_F(NetworkTest, ConnectsFromTheAddressThatItWasGiven) {
  RealWorld from_second({.catch_signals = false, .from = "127.0.0.2"});
  from_second.Run([&] {
    env::Network& network = from_second.network();
    auto listener = network.Listen({"127.0.0.1", 0}).value();
    const auto dialed = network.Dial(listener->local(), from_second.clock().Now() + 5s);
    ASSERT_TRUE(dialed.ok()) << dialed.status();
    EXPECT_EQ(listener->Accept(from_second.clock().Now() + 5s).value()->peer().host, "127.0.0.2");
  });
  RealWorld from_nowhere({.catch_signals = false, .from = "192.0.2.1"});
  from_nowhere.Run([&] {
    const absl::Status status =
        from_nowhere.network().Dial({"127.0.0.1", 1}, from_nowhere.clock().Now() + 5s).status();
    EXPECT_THAT(status.ToString(), ::testing::HasSubstr("from 192.0.2.1 connect to 127.0.0.1:1"));
  });
}

TEST_F(NetworkTest, ADialNeverConnectsToItself) {
  // Dialling every port the kernel may lend, one of the attempts would get its own as source.
  int low = 32768, high = 60999;
  if (FILE* range = fopen("/proc/sys/net/ipv4/ip_local_port_range", "r"); range != nullptr) {
    if (fscanf(range, "%d %d", &low, &high) != 2) low = 32768;
    fclose(range);
  }
  world.Run([&] {
    for (int port = low; port <= high; port += 2) {
      auto stream = network().Dial({"127.0.0.1", static_cast<uint16_t>(port)}, Soon());
      EXPECT_TRUE(!stream.ok() || (*stream)->local() != (*stream)->peer()) << port;
    }
  });
}

}  // namespace
}  // namespace konsul::reactor
