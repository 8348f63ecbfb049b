// /v1/ws on an HTTP server in memory, in front of a scripted API.
#include "net/websocket/gateway.h"

#include <algorithm>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "core/api/events.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "net/http/server.h"
#include "net/websocket/client.h"
#include "tests/support/core/base/exceptions.h"
#include "tests/support/net/http/memory_stream.h"

namespace konsul::websocket {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

class GatewayTest : public ::testing::Test {
 protected:
  // Sends the test's `events`, then waits for more.
  struct Source : api::EventSource {
    explicit Source(GatewayTest& owner) : test(owner) { ++test.streams; }
    ~Source() override { --test.streams; }
    absl::StatusOr<std::optional<api::Event>> Next() override {
      if (test.events.empty()) return std::nullopt;
      api::Event event = std::move(test.events.front());
      test.events.pop_front();
      return event;
    }
    std::unique_ptr<fiber::Continuation> Wait() override { return test.Waiter(); }
    Instant deadline() const override { return Instant::Never(); }
    GatewayTest& test;
  };

  // A long list: 16 chunks of 64 KiB, a millisecond apart.
  struct Chunks : http::BodyStream {
    explicit Chunks(GatewayTest& owner) : test(owner) {}
    ~Chunks() override { test.gathered -= bytes; }
    absl::StatusOr<Step> Next(std::string& out) override {
      if (absl::Status slept = test.world.env.Sleep(1ms); !slept.ok()) return slept;
      out.append(kChunk, '1');
      bytes += kChunk;
      test.gathered += kChunk;
      test.gathered_max = std::max(test.gathered_max, test.gathered);
      return bytes < 16 * kChunk ? Step::kMore : Step::kEnd;
    }
    GatewayTest& test;
    size_t bytes = 0;
  };
  static constexpr size_t kChunk = 64 << 10;

  std::unique_ptr<fiber::Continuation> Waiter() {
    auto continuation = std::make_unique<fiber::Continuation>(world.scheduler);
    continuation->WaitIn(changed);
    return continuation;
  }

  http::Response Api(const http::Request& request) {
    requests.push_back(request.target);
    if (result == "throw") ThrowPlanted();
    if (request.path == "/v1/stream") return api::EventReply(std::make_unique<Source>(*this));
    http::Response response = http::Response::Json(200, result);
    response.headers.Set("X-Consul-Index", absl::StrCat(index));
    if (request.Query("index") == absl::StrCat(index)) {
      response.parked = std::make_shared<http::Parked>();
      response.parked->wakes = Waiter();
    } else if (request.HasQuery("long")) {
      response.body.clear();
      response.stream = std::make_shared<Chunks>(*this);
    }
    return response;
  }

  // Runs `body` as a connected client, then checks that nothing is left.
  void Run(absl::AnyInvocable<void()> body) {
    world.OnFiber([&] {
      const http::Handler api = [this](const http::Request& request) { return Api(request); };
      Gateway gateway(
          {world.env, api, [](const auto& r) { return r.path == "/q"; }, replies, limits}, hosts);
      server.emplace(world.env, http::ServerOptions(),
                     [&](const http::Request& request) { return gateway.Handle(request, api); });
      fiber::Group serving(world.scheduler);
      serving.Spawn("serve", [&] { server->Serve(*world.network.Listen(at)).IgnoreError(); });
      Pass(1ms);
      // The example of RFC 6455, 1.3.
      EXPECT_THAT(Connect(), HasSubstr("Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n"));
      body();
      client = Client();
      Pass(3s);
      EXPECT_EQ(gateway.connections() + gateway.subscriptions() + streams + replies.used(), 0u);
      EXPECT_TRUE(server->Stop(Soon()).ok());
      server.reset();
    });
  }

  Instant Soon() { return world.env.After(2s); }
  void Pass(Duration time) { ASSERT_TRUE(world.env.Sleep(time).ok()); }
  std::string Connect(absl::string_view request = kHandshake) {
    client = Client();
    Pass(1ms);
    return client.Connect(world.env, at, Soon(), request).value();
  }
  void Write(const std::string& bytes) { ASSERT_TRUE(client.Write(bytes, Soon()).ok()); }
  static std::string Subscription(absl::string_view id, absl::string_view rest = R"("kv")") {
    return absl::StrCat(R"({"Op":"subscribe","ID":")", id, R"(","Topic":)", rest, "}");
  }
  void Send(const std::string& text) { Write(ClientFrame(Opcode::kText, text)); }
  // A text, "ping", "pong PAYLOAD", "close CODE", "silence" or "end".
  std::string Next(Duration wait = 2s) {
    const auto message = client.Receive(world.env.After(wait));
    if (!message.ok()) return absl::IsDeadlineExceeded(message.status()) ? "silence" : "end";
    const std::string& payload = message->payload;
    if (message->opcode == Opcode::kText) return payload;
    if (message->opcode == Opcode::kPing) return "ping";
    if (message->opcode == Opcode::kPong) return "pong " + payload;
    if (payload.empty()) return "close";
    return absl::StrCat("close ", uint8_t(payload[0]) * 256 + uint8_t(payload[1]));
  }
  std::string NextButHeartbeats() {
    std::string next(kHeartbeat);
    while (next == kHeartbeat) next = Next(10s);
    return next;
  }
  void Change(std::string value) {
    result = std::move(value);
    ++index;
    changed.WakeAll();
  }

  http::MemoryWorld world;
  const env::Endpoint at{"127.0.0.1", 8500};
  const std::vector<std::string> hosts = {"ui.example"};
  Limits limits;
  http::ReplyMemory replies;
  fiber::WaitList changed{world.scheduler};
  std::optional<http::Server> server;
  Client client;
  std::deque<api::Event> events;
  size_t streams = 0;
  size_t gathered = 0, gathered_max = 0;  // bytes taken from all open Chunks
  std::string result = "1";
  uint64_t index = 1;
  std::vector<std::string> requests;
};

constexpr absl::string_view kQuery = R"("query","Path":"/q")";

TEST_F(GatewayTest, Handshakes) {
  Run([&] {
    const auto with = [&](absl::string_view from, absl::string_view to) {
      return Connect(absl::StrReplaceAll(kHandshake, {{from, to}})).substr(9, 3);
    };
    EXPECT_EQ(with("Connection: Upgrade", "connection: keep-alive, UPGRADE"), "101");
    EXPECT_EQ(with("Version: 13", "Version: 8"), "426");
    EXPECT_EQ(with("dGhlIHNhbXBsZSBub25jZQ==", "c2hvcnQ="), "400");
    EXPECT_EQ(with("HTTP/1.1", "HTTP/1.0"), "400");
    const auto from = [&](absl::string_view host, absl::string_view origin) {
      return with("localhost", absl::StrCat(host, "\r\nOrigin: ", origin));
    };
    EXPECT_EQ(from("localhost:8500", "http://localhost:8500"), "101");
    EXPECT_EQ(from("localhost:8500", "https://ui.example"), "101");
    EXPECT_EQ(from("localhost:8500", "http://localhost:8501"), "403");
    EXPECT_EQ(from("localhost:8500", "https://ui.example.org"), "403");
    EXPECT_EQ(from("other.example", "http://other.example"), "403");
    EXPECT_EQ(from("localhost", "null\r\nSec-Fetch-Site: same-origin"), "403");
    EXPECT_EQ(from("localhost", ""), "403");
    Connect(absl::StrCat(kHandshake, ClientFrame(Opcode::kPing, "early")));
    EXPECT_EQ(Next(), "pong early");
  });
}

TEST_F(GatewayTest, InvalidFramesCloseTheConnection) {
  using enum Opcode;
  const std::string half(limits.message_bytes_max / 2, ' ');
  const std::pair<std::string, const char*> cases[] = {
      {std::string("\x81\x01x"), "close 1002"},
      {std::string("\xc1\x80mask"), "close 1002"},
      {ClientFrame(Opcode{3}, ""), "close 1002"},
      {ClientFrame(Opcode{11}, ""), "close 1002"},
      {ClientFrame(kContinuation, "x"), "close 1002"},
      {ClientFrame(kText, "x", false) + ClientFrame(kText, "x"), "close 1002"},
      {ClientFrame(kPing, "", false), "close 1002"},
      {ClientFrame(kPing, std::string(126, 'x')), "close 1002"},
      {ClientFrame(kBinary, "x"), "close 1003"},
      {ClientFrame(kText, "\xed\xa0\x80"), "close 1007"},
      {ClientFrame(kText, "\xc0\x80"), "close 1007"},
      {ClientFrame(kText, "\xf4\x90\x80\x80"), "close 1007"},
      {ClientFrame(kText, half, false) + ClientFrame(kContinuation, half + " "), "close 1009"},
      {"\x81" + std::string(13, '\xff'), "close 1009"},
      {ClientFrame(kClose, "\x03"), "close 1002"},
      {ClientFrame(kClose, "\x03\xed"), "close 1002"},
      {ClientFrame(kClose, "\x03\xe8\xff"), "close 1007"},
      {ClientFrame(kClose, "\x03\xe8 bye"), "close 1000"},
      {ClientFrame(kClose, ""), "close"}};
  Run([&] {
    for (const auto& [bytes, expected] : cases) {
      Connect();
      Send(Subscription("a"));
      Write(bytes);
      EXPECT_EQ(Next(), expected) << testing::PrintToString(bytes.substr(0, 20));
      EXPECT_EQ(Next(), "end");
    }
  });
}

TEST_F(GatewayTest, AMessageAtTheLimitMayBeSplitInsideACharacter) {
  Run([&] {
    std::string text = Subscription("\xc3\xa9", kQuery);
    text.resize(limits.message_bytes_max, ' ');
    const size_t cut = text.find('\xa9');
    Write(ClientFrame(Opcode::kText, text.substr(0, cut), false) + ClientFrame(Opcode::kPing, "p") +
          ClientFrame(Opcode::kContinuation, text.substr(cut)));
    EXPECT_EQ(Next(), "pong p");
    EXPECT_EQ(Next(), R"({"ID":"é","Event":"result","Index":1,"Status":200,"Data":1})");
  });
}

TEST_F(GatewayTest, InvalidMessagesLeaveTheConnectionOpen) {
  const auto with = [](absl::string_view field, size_t size, absl::string_view end = "") {
    return Subscription("a", absl::StrCat(R"("kv",)", field, std::string(size, 'x'), "\"", end));
  };
  const size_t prefix_max = kTargetBytesMax - absl::string_view("/v1/stream?p=").size();
  Run([&] {
    for (const std::string& text :
         {std::string(), std::string("null"), std::string("{}"), std::string(R"({"ID":"a"})"),
          Subscription(std::string(kIdBytesMax + 1, 'x')), Subscription("a", R"("nodes")"),
          Subscription("a", R"("query")"), Subscription("a", R"("query","Path":"/snapshot")"),
          Subscription("a", R"("query","Path":"/q?index=1")"),
          Subscription("a", R"("kv","Index":-1)"),
          Subscription("a", R"("kv","Params":{"prefix":[1]})"),
          Subscription("a", R"("kv","Prefix":"x")"), with(R"("Token":"a\r\n)", 1),
          with(R"("Token":")", kTokenBytesMax + 1),
          with(R"("Params":{"p":")", prefix_max + 1, "}")}) {
      Send(text);
      EXPECT_THAT(Next(), HasSubstr(R"("Event":"error","Status":400)")) << text.substr(0, 80);
    }
    EXPECT_TRUE(requests.empty());
    Send(Subscription(std::string(kIdBytesMax, 'x'),
                      absl::StrCat(R"("kv","Token":")", std::string(kTokenBytesMax, 'x'), "\"")));
    Send(with(R"("Params":{"p":")", prefix_max, "}"));
    EXPECT_EQ(Next(), "silence");
    EXPECT_EQ(streams, 2u);
  });
}

TEST_F(GatewayTest, StreamEventsKeepTheirResumePoints) {
  Run([&] {
    events = {{"change", "1"}, {}, {"change", "2", Index(8)}, {"too-late", "{}", Index(9), true}};
    Send(Subscription("a", R"("kv","Index":7,"Params":{"prefix":["a b","c"]})"));
    EXPECT_EQ(Next(), R"({"ID":"a","Event":"change","Data":1})");
    EXPECT_EQ(Next(), R"({"ID":"a","Event":"change","Index":8,"Data":2})");
    EXPECT_EQ(Next(), R"({"ID":"a","Event":"too-late","Data":{}})");
    EXPECT_THAT(requests, testing::ElementsAre("/v1/stream?prefix=a%20b&prefix=c&index=7"));
    Send(Subscription("a"));
    EXPECT_EQ(Next(), "silence");
    Send(Subscription("a"));
    EXPECT_THAT(Next(), HasSubstr(R"("Status":409)"));
    EXPECT_EQ(Next(), "silence");
    EXPECT_EQ(streams, 0u);
  });
}

TEST_F(GatewayTest, QueriesSendOnlyChangesAndAtMostFourPerSecond) {
  limits.result_bytes_max = 70'000;
  Run([&] {
    Send(Subscription("a", absl::StrCat(kQuery, R"(,"Index":1)")));
    Pass(1s);
    Change("1");
    EXPECT_EQ(Next(), "silence");
    for (int i = 100; i < 200; ++i) {
      Change(absl::StrCat(i));
      Pass(9ms);
    }
    std::vector<std::string> got;
    for (std::string next; (next = Next()) != "silence";) got.push_back(next);
    ASSERT_EQ(got.size(), 5u);  // at 0, 250, 500, 750 and 1000 ms
    EXPECT_THAT(got.back(), HasSubstr(R"("Index":102,"Status":200,"Data":199})"));
    Change(std::string(70'000, '1'));
    EXPECT_THAT(Next(), HasSubstr(result));
    Change(result + "1");
    EXPECT_THAT(Next(), HasSubstr(R"("Status":413)"));
  });
}

TEST_F(GatewayTest, ConnectionsAndSubscriptionsAreLimited) {
  limits = {.connections_max = 2, .subscriptions_max = 3, .subscriptions_per_connection_max = 2};
  Run([&] {
    for (const char* id : {"a", "b", "c"}) Send(Subscription(id));
    EXPECT_THAT(Next(), StartsWith(R"({"ID":"c","Event":"error","Status":429)"));
    const Client first = std::move(client);
    Connect();
    for (const char* id : {"a", "b"}) Send(Subscription(id));
    EXPECT_THAT(Next(), HasSubstr("Too many subscriptions (3) on this agent"));
    for (int i = 0; i < 50; ++i) {
      Send(R"({"Op":"unsubscribe","ID":"a"})");
      Send(Subscription("a"));
    }
    EXPECT_EQ(Next(), "silence");
    EXPECT_EQ(streams, 3u);
    EXPECT_THAT(*Client().Connect(world.env, at, Soon()), StartsWith("HTTP/1.1 429"));
  });
}

TEST_F(GatewayTest, ASlowReaderPausesItsSubscriptionsAndIsDisconnectedInTheEnd) {
  Run([&] {
    events.assign(1000, {"change", std::string(10'000, '1')});
    Send(Subscription("a"));
    Pass(20s);
    EXPECT_GT(events.size(), 950u);
    EXPECT_GT(replies.used(), 0u);
    EXPECT_LT(replies.used(), 3 * limits.queue_bytes);
    for (int i = 0; i < 500; ++i) ASSERT_EQ(Next().size(), 10'035u);
    Pass(limits.write_timeout + 1s);
    EXPECT_EQ(streams + server->connection_count(), 0u);
  });
}

TEST_F(GatewayTest, LargeMessagesAreRefusedWhileReplyMemoryIsFull) {
  Run([&] {
    const http::ReplyMemory::Part others(replies, http::ReplyMemory::kDefaultBytes);
    Change(std::string(http::ReplyMemory::kSmall, '1'));
    Send(Subscription("a", kQuery));
    EXPECT_THAT(Next(), HasSubstr(R"("Status":429)"));
  });
}

TEST_F(GatewayTest, ResultsCountAsReplyMemoryWhileTheyAreRead) {
  constexpr size_t kRoom = 4 << 20;
  constexpr int kQueries = 32;
  Run([&] {
    const http::ReplyMemory::Part others(replies, http::ReplyMemory::kDefaultBytes - kRoom);
    for (int i = 0; i < kQueries; ++i) {
      Send(Subscription(absl::StrCat(i), R"("query","Path":"/q?long")"));
    }
    int results = 0;
    for (int i = 0; i < kQueries; ++i) {
      const std::string next = Next();
      if (next.size() > 16 * kChunk) {
        ++results;
      } else {
        EXPECT_THAT(next, HasSubstr(R"("Status":429)"));
      }
    }
    EXPECT_GT(results, 0);
    EXPECT_LE(gathered_max, kRoom + 2 * kChunk);
  });
}

TEST_F(GatewayTest, AClientThatIgnoresPingsIsDisconnected) {
  Run([&] {
    EXPECT_EQ(Next(10s), kHeartbeat);
    EXPECT_EQ(NextButHeartbeats(), "ping");
    Write(ClientFrame(Opcode::kPong, ""));
    EXPECT_EQ(NextButHeartbeats(), "ping");
    EXPECT_EQ(NextButHeartbeats(), "close 1008");
  });
}

TEST_F(GatewayTest, ShutdownDoesNotWaitLongForTheClient) {
  Run([&] {
    Send(Subscription("a"));
    Send(Subscription("b", absl::StrCat(kQuery, R"(,"Index":1)")));
    Pass(1s);
    EXPECT_TRUE(server->Stop(Soon()).ok());
    EXPECT_EQ(Next(), "close 1001");
  });
}

TEST_F(GatewayTest, AnExceptionEndsOnlyItsSubscription) {
  const AsInProduction production;
  Run([&] {
    result = "throw";
    Send(Subscription("a", kQuery));
    EXPECT_THAT(Next(), HasSubstr("Internal error"));
    result = "7";
    Send(Subscription("a", kQuery));
    EXPECT_THAT(Next(), HasSubstr("result"));
  });
}

}  // namespace
}  // namespace konsul::websocket
