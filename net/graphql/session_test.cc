#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "net/graphql/gateway.h"
#include "net/http/server.h"
#include "net/websocket/client.h"
#include "tests/support/core/base/exceptions.h"
#include "tests/support/net/http/memory_stream.h"

namespace konsul::net_graphql {
namespace {

constexpr absl::string_view kHandshake =
    "GET /graphql HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
    "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n"
    "Sec-WebSocket-Protocol: graphql-transport-ws\r\n\r\n";

TEST(SessionTest, AnExceptionFailsOnlyItsOperation) {
  using ::testing::HasSubstr;
  const AsInProduction production;
  http::MemoryWorld world;
  world.OnFiber([&] {
    const env::Endpoint at{"127.0.0.1", 8500};
    const std::vector<std::string> hosts;
    http::ReplyMemory replies;
    const auto api = [](const http::Request&) -> http::Response { ThrowPlanted(); };
    Gateway gateway({.env = world.env, .handler = api, .replies = replies}, &http::ByAddress,
                    hosts);
    http::Server server(world.env, {},
                        [&](const http::Request& request) { return gateway.Handle(request); });
    fiber::Group serving(world.scheduler);
    serving.Spawn("serve", [&, listener = world.network.Listen(at).value()]() mutable {
      server.Serve(std::move(listener)).IgnoreError();
    });
    const Instant deadline = world.env.After(5s);
    websocket::Client client;
    EXPECT_THAT(client.Connect(world.env, at, deadline, kHandshake).value(), HasSubstr(" 101 "));
    const auto exchange = [&](const std::string& text) {
      EXPECT_TRUE(client.Write(ClientFrame(websocket::Opcode::kText, text), deadline).ok());
      return client.Receive(deadline).value().payload;
    };
    const auto run = [&](absl::string_view query) {
      return exchange(
          absl::StrCat(R"({"type":"subscribe","id":"a","payload":{"query":")", query, R"("}})"));
    };
    EXPECT_THAT(exchange(R"({"type":"connection_init"})"), HasSubstr("connection_ack"));
    EXPECT_THAT(run("{datacenters}"), HasSubstr("Internal error"));
    EXPECT_THAT(run("{__typename}"), HasSubstr("Query"));
    server.Stop(Instant::Past()).IgnoreError();
  });
}

}  // namespace
}  // namespace konsul::net_graphql
