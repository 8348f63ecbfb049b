// Agents on the port of the servers.
#include "net/rpc/tunnel.h"

#include <memory>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "net/rpc/agents.h"
#include "net/rpc/rpc_server.h"
#include "net/rpc/rpc_transport.h"
#include "tests/support/net/http/memory_stream.h"
#include "tests/support/net/rpc/fake_handler.h"

namespace konsul::rpc {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

class TunnelTest : public ::testing::Test {
 protected:
  void Start(size_t agents_max) {
    options.join_secret = "correct horse";
    server = std::make_unique<RpcServer>(world.env, handler, [](NodeId) {}, options);
    // Answers each byte, until the agent ends.
    server->ServeAgents(agents_max, [&](const server::Introduction&, env::Stream& stream) {
      char byte;
      while (stream.Read(absl::MakeSpan(&byte, 1), Instant::Never()).value_or(0) > 0) {
        KONSUL_CHECK(stream.Write("welcome", Instant::Never()).ok());
      }
      return absl::UnavailableError("the agent has gone");
    });
    listener = world.network.Listen(AddressOf(1)).value();
    world.group.Spawn("serve", [&] { server->Serve(*listener).IgnoreError(); });
  }
  ~TunnelTest() override {
    tunnels.clear();
    world.Run();
    if (listener != nullptr) listener->Close();
    world.RunFor(1s);
  }

  // What the server answers, or why there is no tunnel.
  std::string Open() {
    std::string said;
    world.OnFiber([&] {
      auto tunnel = OpenTunnel(world.env, AddressOf(1), agent, options);
      if (!tunnel.ok()) {
        said = tunnel.status().ToString();
        return;
      }
      char buffer[64];
      env::Stream& stream = tunnel->connection->TakeOver();
      stream.Write("?", Instant::Never()).IgnoreError();
      const auto n = stream.Read(absl::MakeSpan(buffer), Instant::Never());
      if (n.ok()) said.assign(buffer, *n);
      tunnels.push_back(*std::move(tunnel));
    });
    return said;
  }

  http::MemoryWorld world;
  Options options;
  AgentIdentity agent{NodeId(77), "web-1", "dc1"};
  FakeHandler handler{world.scheduler, 1};
  std::unique_ptr<RpcServer> server;
  std::unique_ptr<env::Listener> listener;
  std::vector<Tunnel> tunnels;
};

TEST_F(TunnelTest, AnAgentIsNoServer) {
  Start(10);
  EXPECT_EQ(Open(), "welcome");
  EXPECT_EQ(tunnels.front().server.name, "n1");
  tunnels.clear();
  world.Run();
  EXPECT_EQ(handler.introductions, 0) << "consensus never hears of it";
  EXPECT_THAT(handler.lost, IsEmpty());
}

TEST_F(TunnelTest, WhoeverIsRefusedIsToldWhy) {
  Start(10);
  agent.datacenter = "dc2";
  EXPECT_THAT(Open(),
              HasSubstr("agent \"web-1\" is in datacenter \"dc2\", this server in \"dc1\""));
  agent.datacenter = "DC1";
  EXPECT_EQ(Open(), "welcome");
  options.join_secret = "";
  EXPECT_THAT(Open(), HasSubstr("agent \"web-1\" has no join secret"));
}

TEST_F(TunnelTest, AServerThatStopsTakesNoMoreAgents) {
  Start(10);
  EXPECT_EQ(Open(), "welcome");
  server->RefuseAgents();
  EXPECT_THAT(Open(), HasSubstr("this server is stopping"));
}

TEST_F(TunnelTest, AgentsTakeNoPlacesOfServers) {
  Start(3);
  for (int i = 0; i < 3; ++i) EXPECT_EQ(Open(), "welcome");
  EXPECT_THAT(Open(), HasSubstr("too many agents (3) on this server"));
  handler.members = {NodeId(2)};
  FakeHandler member(world.scheduler, 2);
  Dialer dialer(world.env, member, options);
  world.OnFiber([&] {
    const auto link = dialer.Introduce(AddressOf(1), Purpose::kLink, NodeId(1), Instant::Never());
    EXPECT_TRUE(link.ok()) << link.status();
  });
  tunnels.pop_back();
  world.Run();
  EXPECT_EQ(Open(), "welcome");
}

TEST(AgentsTest, TheHostWithTheMostMakesRoomForOthers) {
  http::MemoryWorld world;
  std::vector<std::unique_ptr<Connection>> all;
  const auto from = [&](const std::string& host) -> Connection& {
    const auto pipe = std::make_shared<http::MemoryPipe>(world.scheduler, 1);
    all.push_back(std::make_unique<Connection>(
        world.env, std::make_unique<http::MemoryStream>(pipe, pipe, env::Endpoint{"10.0.0.1", 1},
                                                        env::Endpoint{host, 2})));
    return *all.back();
  };
  Agents agents;
  agents.SetMost(4);
  for (int i = 0; i < 4; ++i) agents.Add(from("a"));
  EXPECT_TRUE(absl::IsResourceExhausted(agents.Check("a")));
  for (const std::string host : {"b", "b"}) {
    ASSERT_TRUE(agents.Check(host).ok());
    agents.Add(from(host));
  }
  EXPECT_FALSE(agents.Check("b").ok()) << "it has as many as the other";
  EXPECT_TRUE(agents.Check("c").ok());
  for (const auto& connection : all) agents.Remove(*connection);
  EXPECT_TRUE(agents.Check("b").ok());
}

}  // namespace
}  // namespace konsul::rpc
