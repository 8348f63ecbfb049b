#include "net/mqtt/broker.h"

#include <gtest/gtest.h>

#include <array>
#include <string>
#include <vector>

#include "tests/support/core/base/exceptions.h"
#include "tests/support/net/http/memory_stream.h"

namespace konsul::mqtt {
namespace {

struct ThrowsForClientX final : Policy {
  Reason Login(const Packet& connect, const std::vector<std::string>&, std::string&) override {
    if (connect.client_id == "x") ThrowPlanted();
    return kSuccess;
  }
  Reason CheckPublish(const Content&) const override { return kSuccess; }
  bool MaySubscribe(absl::string_view, absl::string_view) const override { return true; }
  void OnConnection(absl::string_view, bool) override {}
  void OnMessage(const Content&) override {}
  void ListReserved(absl::string_view,
                    absl::FunctionRef<void(const std::string&, absl::string_view)>) const override {
  }
};

TEST(BrokerTest, AnExceptionClosesOnlyItsConnection) {
  const AsInProduction production;
  http::MemoryWorld world;
  journal::Journal journal(world.env, 1 << 20);
  ThrowsForClientX policy;
  world.OnFiber([&] {
    const env::Endpoint at{"10.0.0.1", 1883};
    const auto listener = world.network.Listen(at).value();
    Broker broker(world.env, journal, policy, {});
    fiber::Group serving(world.scheduler);
    serving.Spawn("serve", [&] { broker.Serve(*listener, nullptr); });
    const auto connect = [&](char id) {
      const auto stream = world.network.Dial(at, Instant::Never()).value();
      const std::string packet = std::string("\x10\x0d\0\x04MQTT\x04\x02\0\0\0\x01", 14) + id;
      EXPECT_TRUE(stream->Write(packet, Instant::Never()).ok());
      std::array<char, 16> bytes{};
      const size_t size = stream->Read(absl::MakeSpan(bytes), world.env.After(1s)).value();
      return std::string(bytes.data(), size);
    };
    EXPECT_EQ(connect('x'), "");
    EXPECT_EQ(connect('y'), std::string("\x20\x02\0\0", 4));
  });
}

}  // namespace
}  // namespace konsul::mqtt
