// Clients of a cache, and one server behind it, all in memory on virtual time.
#include "net/forward/cache.h"

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/api/parameters.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "net/http/client.h"
#include "net/http/server.h"
#include "tests/support/net/http/memory_stream.h"

namespace konsul::forward {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

using http::Request;
using http::Response;

class CacheTest : public ::testing::Test {
 protected:
  CacheTest() { Start({}); }
  ~CacheTest() override { Stop(); }

  void Start(const Cache::Options& options) {
    cache.emplace(
        world.env,
        [this](const Request& request, size_t body_max, Instant deadline) {
          return Ask(request, body_max, deadline);
        },
        [this](const Request& request) { return Next(request); }, options);
    http.emplace(world.env, http::ServerOptions(),
                 [this](const Request& request) { return cache->Handle(request); });
    world.group.Spawn("http",
                      [this] { http->Serve(world.network.Listen(agent).value()).IgnoreError(); });
    world.RunFor(1ms);
  }
  void Stop() {
    world.OnFiber([&] {
      http->Stop(Instant::Past()).IgnoreError();
      cache.reset();
    });
    world.RunFor(1s);
    http.reset();
  }

  // As ServerLink::Ask, with a server that waits as it is told.
  absl::StatusOr<Response> Ask(const Request& request, size_t body_max, Instant deadline) {
    asked.push_back(request.target);
    while (!up) {
      if (!changed.Wait(deadline).ok()) return absl::UnavailableError("nobody there");
    }
    if (refusal) return *refusal;
    const auto read = api::ParseRead(request);
    const Instant until = std::min(deadline, world.env.After(read->wait));
    while (index <= read->index && world.clock.now < until) {
      const absl::Status status = changed.Wait(until);
      if (absl::IsCancelled(status)) return status;
      if (!up) return absl::AbortedError("the connection ended");
      if (refusal && request.HasQuery("dc")) return *refusal;
    }
    if (body.size() > body_max) return absl::OutOfRangeError("too large");
    Response response = Response::Text(200, body);
    response.headers.Add("X-Consul-Index", absl::StrCat(index));
    return response;
  }
  // As Forwarder::Handle.
  Response Next(const Request& request) {
    passed.push_back(request.target);
    return up ? refusal.value_or(Response::Text(200, "passed")) : Response::Text(500, "nobody");
  }
  void Change(std::string to, uint64_t by = 1) {
    body = std::move(to);
    index += by;
    changed.WakeAll();
    world.RunFor(1ms);
  }
  void SetUp(bool is) {
    up = is;
    changed.WakeAll();
    world.RunFor(1ms);
  }
  using ::testing::Test::SetUp;

  // "HIT 0 body", or the status when it is not 200.
  struct Client {
    Client(CacheTest& test, const std::string& target, const std::string& control) {
      test.world.group.Spawn("client", [this, &test, target, control] {
        Request request = Request::Make("GET", target);
        if (!control.empty()) request.headers.Add("Cache-Control", control);
        http::Client client(test.world.env, test.agent);
        const auto response = client.Do(request, Instant::Never());
        if (!response.ok()) {
          answer = response.status().ToString();
          return;
        }
        const auto header = [&](absl::string_view name) {
          return response->headers.Get(name).value_or("-");
        };
        answer = absl::StrCat(response->status == 200 ? "" : absl::StrCat(response->status, " "),
                              header("X-Cache"), " ", header("Age"), " ", response->body);
      });
    }
    std::string answer;
  };
  const Client& Get(const std::string& target, const std::string& control = "") {
    clients.push_back(std::make_unique<Client>(*this, target, control));
    world.RunFor(1ms);
    return *clients.back();
  }

  http::MemoryWorld world;
  const env::Endpoint agent{"127.0.0.1", 8500};
  fiber::WaitList changed{world.scheduler};
  bool up = true;
  std::optional<Response> refusal;
  std::string body = "a";
  uint64_t index = 7;
  std::vector<std::string> asked, passed;
  std::optional<Cache> cache;
  std::optional<http::Server> http;
  std::vector<std::unique_ptr<Client>> clients;
};

TEST_F(CacheTest, WhatWasAskedOnceIsKeptFresh) {
  EXPECT_EQ(Get("/s?cached&tag=x").answer, "MISS 0 a");
  for (int i = 0; i < 9; ++i) EXPECT_EQ(Get("/s?tag=x&cached").answer, "HIT 0 a");
  Change("b");
  EXPECT_EQ(Get("/s?cached&tag=x").answer, "HIT 0 b");
  EXPECT_THAT(asked,
              ElementsAre("/s?tag=x", "/s?tag=x&index=7&wait=1m0s", "/s?tag=x&index=8&wait=1m0s"));
  EXPECT_EQ(Get("/s?cached").answer, "MISS 0 b") << "another question";
  EXPECT_THAT(passed, IsEmpty());
}

TEST_F(CacheTest, ThousandsWaitForOneQuery) {
  SetUp(false);
  for (int i = 0; i < 1000; ++i) Get("/s?cached");
  SetUp(true);
  for (const auto& client : clients) ASSERT_EQ(client->answer, "MISS 0 a");
  EXPECT_THAT(asked, ElementsAre("/s", "/s?index=7&wait=1m0s"));

  clients.clear();
  for (int i = 0; i < 1000; ++i) Get("/s?cached&index=7&wait=5m");
  for (const auto& client : clients) ASSERT_EQ(client->answer, "");
  EXPECT_EQ(world.scheduler.continuation_count(), 1000u) << "none holds a fiber";
  Change("b");
  for (const auto& client : clients) ASSERT_EQ(client->answer, "MISS 0 b");
  EXPECT_THAT(asked, SizeIs(3));
}

TEST_F(CacheTest, AQueryEndsWithItsTime) {
  Get("/s?cached");
  const Client& client = Get("/s?cached&index=7&wait=90s");
  world.RunFor(80s);
  EXPECT_EQ(client.answer, "");
  world.RunFor(20s);
  EXPECT_EQ(client.answer, "MISS 0 a");
}

TEST_F(CacheTest, WithoutServersItSaysHowOldItIs) {
  Get("/s?cached");
  SetUp(false);
  world.RunFor(65s);
  EXPECT_EQ(Get("/s?cached").answer, "HIT 65 a");
  for (const char* control : {"max-age=30", "stale-if-error=30", "max-age=30, stale-if-error=70"}) {
    EXPECT_EQ(Get("/s?cached", control).answer, "HIT 65 a") << control;
  }
  EXPECT_THAT(passed, SizeIs(0));
  EXPECT_EQ(Get("/s?cached", "Must-Revalidate,stale-if-error=70").answer, "HIT 65 a");
  EXPECT_THAT(passed, SizeIs(1)) << "it wanted a server to be asked";
  for (const char* control : {"must-revalidate", "max-age=0", "max-age=0,stale-if-error=60"}) {
    EXPECT_EQ(Get("/s?cached", control).answer, "500 MISS - nobody") << control;
  }
  // What has changed meanwhile is seen at once, and so is that nothing is old any more.
  body = "b";
  index = 20;
  SetUp(true);
  world.RunFor(1s);
  EXPECT_EQ(Get("/s?cached", "max-age=1").answer, "HIT 0 b");
  EXPECT_EQ(Get("/s?cached", "max-age=0").answer, "MISS - passed");
}

TEST_F(CacheTest, AnIndexMayGoBack) {
  Get("/s?cached");
  const Client& client = Get("/s?cached&index=7");
  SetUp(false);
  body = "restored";
  index = 3;
  SetUp(true);
  world.RunFor(1s);
  EXPECT_EQ(client.answer, "MISS 0 restored");
  EXPECT_EQ(Get("/s?cached&index=2").answer, "HIT 0 restored");
}

TEST_F(CacheTest, AServerThatIsBehindDoesNotReplaceANewerResponse) {
  Get("/s?cached&stale");
  for (const auto& [known_leader, contact] :
       {std::pair("false", "0"), std::pair("true", "25000")}) {
    SetUp(false);
    refusal = Response::Text(200, "older");
    refusal->headers.Add("X-Consul-Index", "3");
    refusal->headers.Add("X-Consul-KnownLeader", known_leader);
    refusal->headers.Add("X-Consul-LastContact", contact);
    SetUp(true);
    world.RunFor(2s);
    EXPECT_THAT(Get("/s?cached&stale").answer, ::testing::MatchesRegex("HIT [24] a"));
  }
  refusal.reset();
  Change("b");
  world.RunFor(1s);
  EXPECT_EQ(Get("/s?cached&stale").answer, "HIT 0 b");
}

TEST_F(CacheTest, AWaiterFailsAtOnceWhenAnotherDatacenterIsUnreachable) {
  Get("/s?cached&dc=dc2");
  const Client& client = Get("/s?cached&dc=dc2&index=7");
  refusal = Response::Text(500, "Remote DC has no server currently reachable");
  changed.WakeAll();
  world.RunFor(10ms);
  EXPECT_THAT(client.answer, ::testing::HasSubstr("500"));
}

TEST_F(CacheTest, NobodyIsToldOfWhatWasBefore) {
  Get("/s?cached");
  EXPECT_EQ(Get("/s?cached&index=8").answer, "MISS - passed");
  SetUp(false);
  EXPECT_EQ(Get("/s?cached&index=8").answer, "500 MISS - nobody");
  EXPECT_EQ(Get("/s?cached&index=6").answer, "HIT 0 a");
}

TEST_F(CacheTest, ErrorsAreNotKept) {
  refusal = Response::Text(400, "no such filter");
  EXPECT_EQ(Get("/s?cached").answer, "400 MISS - no such filter");
  EXPECT_EQ(cache->size(), 0u);
  refusal.reset();
  EXPECT_EQ(Get("/s?cached").answer, "MISS 0 a");
  // A server without a leader has seen nothing since its last good answer.
  world.RunFor(50s);
  refusal = Response::Text(500, "No cluster leader");
  Change("b");
  world.RunFor(20s);
  EXPECT_EQ(Get("/s?cached").answer, "HIT 20 b");
}

TEST_F(CacheTest, WithoutAnyServerTheFirstAnswerIsAnError) {
  SetUp(false);
  const Client& client = Get("/s?cached");
  world.RunFor(11s);
  EXPECT_EQ(client.answer, "500 MISS - nobody there");
}

TEST_F(CacheTest, WhatIsWrongIsSaid) {
  EXPECT_EQ(Get("/s?cached", "max-age=soon").answer, "400 - - Invalid Cache-Control header.");
  EXPECT_EQ(Get("/s?cached&consistent").answer, "MISS - passed");
  EXPECT_EQ(Get("/s?cached&index=x").answer, "MISS - passed");
  EXPECT_EQ(cache->size(), 0u);
}

TEST_F(CacheTest, WhatIsTooLargeIsPassedOn) {
  body = std::string((4 << 20) + 1, 'l');
  EXPECT_EQ(Get("/s?cached").answer, "MISS - passed");
  EXPECT_EQ(Get("/s?cached").answer, "MISS - passed");
  EXPECT_THAT(asked, SizeIs(1)) << "not for every client";
  body = "small";
  world.RunFor(61s);
  EXPECT_EQ(Get("/s?cached").answer, "HIT 0 small");
  Change(std::string((4 << 20) + 1, 'l'));
  EXPECT_EQ(Get("/s?cached").answer, "MISS - passed");
  EXPECT_LT(cache->bytes(), 1000u);
}

TEST_F(CacheTest, TheLeastRecentlyUsedGoFirst) {
  Stop();
  Start({.entries_max = 3});
  for (const char* target : {"/1?cached", "/2?cached", "/3?cached", "/1?cached"}) Get(target);
  const Client& waits = Get("/2?cached&index=7");
  for (const char* target : {"/1?cached", "/3?cached"}) Get(target);
  EXPECT_EQ(waits.answer, "");
  EXPECT_EQ(Get("/4?cached").answer, "MISS 0 a");
  EXPECT_EQ(waits.answer, "MISS 0 a") << "nobody would tell it of changes";
  EXPECT_EQ(cache->size(), 3u);
  EXPECT_EQ(Get("/1?cached").answer, "HIT 0 a");
  EXPECT_EQ(Get("/2?cached").answer, "MISS 0 a");

  Stop();
  Start({.bytes_max = 2500});
  body = std::string(1000, 'x');
  for (const char* target : {"/1?cached", "/2?cached", "/3?cached"}) Get(target);
  EXPECT_EQ(cache->size(), 2u);
  EXPECT_LE(cache->bytes(), 2500u);
  Change(std::string(3000, 'x'));
  EXPECT_EQ(cache->size(), 0u);
  EXPECT_EQ(cache->bytes(), 0u);
}

TEST_F(CacheTest, OneTokenOrNamespaceCannotFlushTheOthers) {
  Stop();
  Start({.entries_max = 8});
  for (const char* target : {"/1?cached&ns=modest", "/1?cached&token=modest"}) Get(target);
  for (int n = 0; n < 30; ++n) Get(absl::StrCat("/", n, "?cached"));
  EXPECT_EQ(cache->size(), 8u);
  EXPECT_EQ(Get("/1?cached&ns=modest").answer, "HIT 0 a");
  EXPECT_EQ(Get("/1?cached&token=modest").answer, "HIT 0 a");
  EXPECT_EQ(Get("/1?cached").answer, "MISS 0 a");
}

TEST_F(CacheTest, WhatNobodyAsksForIsForgotten) {
  Get("/s?cached");
  world.RunFor(30min);
  Get("/s?cached");
  world.RunFor(45min);
  EXPECT_EQ(Get("/s?cached").answer, "HIT 0 a");
  world.RunFor(62min);
  EXPECT_EQ(cache->size(), 0u);
  EXPECT_EQ(cache->bytes(), 0u);
}

TEST_F(CacheTest, AnAgentThatStopsAnswersThoseWhoWait) {
  Get("/s?cached");
  const Client& query = Get("/s?cached&index=7");
  world.group.Spawn("stop", [&] { http->Stop(world.env.After(5s)).IgnoreError(); });
  world.RunFor(100ms);
  EXPECT_EQ(query.answer, "MISS 0 a");
}

}  // namespace
}  // namespace konsul::forward
