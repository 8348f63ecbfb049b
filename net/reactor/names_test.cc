#include "net/reactor/names.h"

#include "absl/strings/match.h"
#include "core/env/named_network.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "net/reactor/real_world.h"

namespace konsul::reactor {
namespace {

using ::testing::HasSubstr;

using ::testing::ElementsAre;

// Serves 127.0.0.8 and 127.0.0.9 for names that begin with "two", is silent for "slow", and
// denies all others.
void ServeNames(env::DatagramSocket& socket) {
  for (auto query = socket.Receive(Instant::Never()); query.ok();
       query = socket.Receive(Instant::Never())) {
    if (absl::StrContains(query->data, "slow")) continue;
    std::string reply = query->data.substr(0, query->data.find('\0', 12) + 5);
    const bool known = absl::StrContains(reply, "two");
    reply[2] = '\x81';
    reply[3] = known ? '\x80' : '\x83';
    reply[11] = 0;
    if (known && reply[reply.size() - 3] == 1) {
      reply[7] = 2;
      for (const char last : {8, 9})
        reply += std::string("\xc0\x0c\0\1\0\1\0\0\0\0\0\4\x7f\0\0", 15) + last;
    }
    ASSERT_TRUE(socket.Send(query->from, reply).ok());
  }
}

void WithNames(const std::function<void(RealWorld&, RealNames&)>& body) {
  RealWorld world;
  world.Run([&] {
    const auto socket = world.network().Bind({"127.0.0.1", 0}).value();
    RealNames names(world.reactor(), socket->local().ToString());
    fiber::Group server(world.scheduler());
    server.Spawn("names", [&] { ServeNames(*socket); });
    body(world, names);
  });
}

TEST(NamesTest, AreFoundOrNamed) {
  WithNames([](RealWorld&, RealNames& names) {
    const auto find = [&](const char* host) { return names.Find(host, Instant::Never()); };
    EXPECT_THAT(find("127.0.0.1").value(), ElementsAre("127.0.0.1"));
    EXPECT_THAT(find("::1").value(), ElementsAre("::1"));
    EXPECT_THAT(find("::").value(), ElementsAre("::", "0.0.0.0"));
    EXPECT_THAT(find("two.test.").value(), ElementsAre("127.0.0.8", "127.0.0.9"));
    EXPECT_THAT(find("localhost").value(), ElementsAre("127.0.0.1", "::1"));
    EXPECT_THAT(find("two.test").value(), ElementsAre("127.0.0.8", "127.0.0.9"));
    const absl::Status missing = find("no such host").status();
    EXPECT_TRUE(absl::IsNotFound(missing));
    EXPECT_THAT(missing.message(), HasSubstr("\"no such host\" cannot be resolved"));
  });
}

TEST(NamesTest, NobodyWaitsLongerThanHeLikes) {
  WithNames([](RealWorld& world, RealNames& names) {
    EXPECT_TRUE(
        absl::IsDeadlineExceeded(names.Find("slow.test", world.clock().Now() + 10ms).status()));
  });
}

TEST(NamesTest, PendingLookupsDelayNoOther) {
  WithNames([](RealWorld& world, RealNames& names) {
    fiber::Group pending(world.scheduler());
    for (int i = 0; i < 20; ++i) {
      pending.Spawn("slow", [&] {
        EXPECT_TRUE(absl::IsCancelled(names.Find("slow.test", Instant::Never()).status()));
      });
    }
    ASSERT_TRUE(world.scheduler().Yield().ok());
    EXPECT_TRUE(names.Find("two.test", Instant::Never()).ok());
  });
}

TEST(NamesTest, DialTriesEveryAddress) {
  WithNames([](RealWorld& world, RealNames& names) {
    env::NamedNetwork network(world.clock(), world.network(), names);
    const auto listener = network.Listen({"127.0.0.9", 0}).value();
    const auto stream = network.Dial({"two.test", listener->local().port}, Instant::Never());
    ASSERT_TRUE(stream.ok()) << stream.status();
    EXPECT_EQ((*stream)->peer(), listener->local());
  });
}

}  // namespace
}  // namespace konsul::reactor
