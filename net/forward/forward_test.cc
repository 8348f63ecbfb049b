// An agent between its clients and three servers, all in memory on virtual time.
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "net/forward/forwarder.h"
#include "net/forward/server_link.h"
#include "net/http/client.h"
#include "net/http/server.h"
#include "net/http2/server.h"
#include "net/rpc/rpc_server.h"
#include "tests/support/net/http/memory_stream.h"
#include "tests/support/net/rpc/fake_handler.h"

namespace konsul::forward {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

using http::Request;
using http::Response;

// What a server answers is its number and what it was asked.
class TestServer {
 public:
  TestServer(http::MemoryWorld& world, uint64_t id, http::Handler handler)
      : http_(world.env, {.uploads = [](const Request& r) { return r.path == "/upload"; }},
              std::move(handler)),
        handler_(world.scheduler, id),
        rpc_(world.env, handler_, [](NodeId) {}),
        listener_(*world.network.Listen(rpc::AddressOf(id))),
        serving_(std::make_unique<fiber::Group>(world.scheduler)) {
    rpc_.ServeAgents(1000, [this, &world](const server::Introduction& agent, env::Stream& stream) {
      if (mute) return world.env.Sleep(1h);
      return http_.Serve(stream, agent.name);
    });
    serving_->Spawn("serve", [this] { rpc_.Serve(*listener_).IgnoreError(); });
  }
  // On a fiber. All at once, as when the process is killed.
  void End() {
    serving_.reset();
    listener_.reset();
  }
  http2::Server& http() { return http_; }
  rpc::FakeHandler& handler() { return handler_; }
  rpc::RpcServer& rpc() { return rpc_; }

  bool mute = false;  // sends nothing to agents after the handshake

 private:
  http2::Server http_;
  rpc::FakeHandler handler_;
  rpc::RpcServer rpc_;
  std::unique_ptr<env::Listener> listener_;
  std::unique_ptr<fiber::Group> serving_;
};

class ForwardTest : public ::testing::Test {
 protected:
  ForwardTest() {
    for (const uint64_t id : {1, 2, 3}) Start(id);
  }
  ~ForwardTest() override {
    world.OnFiber([&] {
      if (http) http->Stop(Instant::Past()).IgnoreError();
      running.reset();
      link.reset();
    });
    for (const uint64_t id : {1, 2, 3}) Kill(id);
    world.RunFor(1s);
  }

  void Start(uint64_t id) {
    servers[id] = std::make_unique<TestServer>(
        world, id, [this, id](const Request& request) { return Handle(id, request); });
  }
  void Kill(uint64_t id) {
    if (servers[id] == nullptr) return;
    world.OnFiber([&] { servers[id]->End(); });
    servers[id].reset();
  }
  void StartAgent() {
    options.agent = {NodeId(77), "web-1", "dc1"};
    link = std::make_unique<ServerLink>(world.env, options, [this] {
      ++rounds;
      std::vector places{rpc::AddressOf(1), rpc::AddressOf(2), rpc::AddressOf(3)};
      places.insert(places.end(), more_places.begin(), more_places.end());
      return places;
    });
    forwarder.emplace(world.env, *link);
    http.emplace(
        world.env,
        http::ServerOptions{.uploads = [](const Request& r) { return r.path == "/upload"; }},
        [this](const Request& request) { return forwarder->Handle(request); });
    running = std::make_unique<fiber::Group>(world.scheduler);
    running->Spawn("link", [this] { link->Run(); });
    running->Spawn("http",
                   [this] { http->Serve(world.network.Listen(agent).value()).IgnoreError(); });
    world.RunFor(10ms);
  }
  uint64_t Current() {
    const auto current = link->current();
    return current == nullptr ? 0 : current->tunnel.server.id.value;
  }

  Response Handle(uint64_t id, const Request& request) {
    if (request.path == "/v1/status/peers") return Response::Json(200, peers);
    if (request.path == "/v1/status/leader") {
      if (looks_left > 0 && --looks_left == 0) look.Wait().IgnoreError();
      return Response::Json(200, lonely.contains(id) ? R"("")" : R"("10.0.0.1:8300")");
    }
    if (request.parked == nullptr) asked.push_back(absl::StrCat(id, " ", request.target));
    if (request.path == "/events") {
      Response response;
      response.headers.Add("Content-Type", "text/event-stream");
      auto events = std::make_shared<Events>();
      events->test = this;
      response.stream = events;
      return response;
    }
    if (request.path.ends_with("/hold")) {
      if (absl::IsCancelled(gate.Wait())) ++cancelled;
      Response refusal = Response::Text(500, "No cluster leader");
      if (request.path == "/relayed/hold") refusal.headers.Add("Konsul-Relayed", "true");
      if (lonely.contains(id) || request.path == "/relayed/hold") return refusal;
    }
    if (request.HasQuery("index") && !open &&
        (request.parked == nullptr || !request.parked->answer_now)) {
      Response response;
      response.parked = std::make_shared<http::Parked>();
      response.parked->wakes = std::make_unique<fiber::Continuation>(world.scheduler);
      response.parked->wakes->WaitIn(gate);
      return response;
    }
    std::string body = request.body;
    while (request.upload != nullptr && request.upload->Read(body).value_or(false)) {
    }
    if (request.path == "/large-head") {
      Response response;
      response.headers.Add("X-Large", std::string(40'000, 'l'));
      return response;
    }
    if (request.path == "/large") return Response::Text(200, std::string(1'000'000, 'l'));
    return Response::Text(200, absl::StrCat(id, " ", request.method, " ", body.size()));
  }
  struct Events : http::BodyStream {
    absl::StatusOr<Step> Next(std::string& out) override {
      out = std::exchange(test->event, "");
      if (answer_now) return Step::kEnd;
      wakes = std::make_unique<fiber::Continuation>(test->world.scheduler);
      wakes->WaitIn(test->gate);
      return Step::kWaits;
    }
    ForwardTest* test = nullptr;
  };
  void Open() {
    open = true;
    gate.WakeAll();
    world.Run();
  }

  // One client of the agent, on a fiber of its own.
  struct Client {
    Client(ForwardTest& test, const Request& request) {
      test.world.group.Spawn("client", [this, &test, request] {
        http::Client client(test.world.env, test.agent);
        const auto response = client.Do(request, Instant::Never());
        answer = response.ok() ? absl::StrCat(response->status, " ", response->body)
                               : response.status().ToString();
      });
    }
    std::string answer;
  };
  Client& Ask(absl::string_view method, absl::string_view target, std::string body = "") {
    clients.push_back(
        std::make_unique<Client>(*this, Request::Make(method, target, std::move(body))));
    world.RunFor(1ms);
    return *clients.back();
  }

  http::MemoryWorld world;
  const env::Endpoint agent{"127.0.0.1", 8500};
  std::string peers = "[\"10.0.0.1:8300\",\"10.0.0.2:8300\",\"10.0.0.3:8300\"]";
  fiber::WaitList gate{world.scheduler};
  bool open = false;
  int cancelled = 0;
  std::string event;
  std::set<uint64_t> lonely;  // servers that have lost the others
  int looks_left = 0;         // until one for a leader is answered only when `look` is woken
  fiber::WaitList look{world.scheduler};
  std::vector<std::string> asked;
  std::map<uint64_t, std::unique_ptr<TestServer>> servers;
  int rounds = 0;  // in which the agent has looked for a server
  std::vector<env::Endpoint> more_places;
  ServerLink::Options options;
  std::unique_ptr<ServerLink> link;
  std::optional<Forwarder> forwarder;
  std::optional<http::Server> http;
  std::unique_ptr<fiber::Group> running;
  std::vector<std::unique_ptr<Client>> clients;
};

TEST_F(ForwardTest, ClientsAreAnsweredByOneServer) {
  StartAgent();
  const uint64_t id = Current();
  ASSERT_NE(id, 0u);
  EXPECT_EQ(Ask("GET", "/a?b=c").answer, absl::StrCat("200 ", id, " GET 0"));
  EXPECT_EQ(Ask("PUT", "/a", "value").answer, absl::StrCat("200 ", id, " PUT 5"));
  EXPECT_EQ(Ask("PUT", "/upload", std::string(3'000'000, 'u')).answer,
            absl::StrCat("200 ", id, " PUT 3000000"));
  EXPECT_EQ(Ask("GET", "/large").answer.size(), 1'000'004u);
  EXPECT_THAT(asked.front(), HasSubstr("/a?b=c"));
}

TEST_F(ForwardTest, AReadGoesOnElsewhereWhenItsServerDies) {
  StartAgent();
  const Client& reads = Ask("GET", "/hold");
  const Client& writes = Ask("PUT", "/hold", "value");
  const uint64_t first = Current();
  Kill(first);
  world.RunFor(1s);
  EXPECT_NE(Current(), first);
  EXPECT_EQ(reads.answer, "") << "another one works on it";
  EXPECT_THAT(writes.answer, HasSubstr("500 server n"));
  EXPECT_THAT(writes.answer, HasSubstr("whether it has done anything is unknown"));
  Open();
  EXPECT_EQ(reads.answer, absl::StrCat("200 ", Current(), " GET 0"));
  EXPECT_EQ(asked.size(), 3u);
}

TEST_F(ForwardTest, TheOtherPortsOfALostServerAreTriedLast) {
  StartAgent();
  const uint64_t lost = Current();
  std::vector<std::unique_ptr<env::Listener>> silent;
  for (uint16_t port = 8301; port < 8331; ++port) {
    more_places.push_back({rpc::AddressOf(lost).host, port});
    silent.push_back(*world.network.Listen(more_places.back()));
  }
  Ask("GET", "/a?index=1");
  Kill(lost);
  world.RunFor(100ms);
  EXPECT_NE(Current(), 0u);
}

TEST_F(ForwardTest, ARenewalLeavesAServerThatHasLostTheOthers) {
  StartAgent();
  const Client& renews = Ask("PUT", "/v1/session/renew/hold");
  Ask("PUT", "/hold");
  lonely.insert(Current());
  world.RunFor(9s);
  ASSERT_EQ(asked.size(), 3u) << "other writes stay";
  EXPECT_EQ(asked.back(), absl::StrCat(Current(), " /v1/session/renew/hold"));
  Open();
  EXPECT_EQ(renews.answer, absl::StrCat("200 ", Current(), " PUT 0"));
}

TEST_F(ForwardTest, ARefusalFromAnotherDatacenterIsPassedOnAtOnce) {
  StartAgent();
  const Client& waits = Ask("GET", "/relayed/hold?index=7");
  world.RunFor(2s);
  Open();
  EXPECT_EQ(waits.answer, "500 No cluster leader");
}

TEST_F(ForwardTest, AWriteWhoseResponseIsDiscardedIsNotReportedAsRefused) {
  StartAgent();
  EXPECT_THAT(Ask("GET", "/large-head").answer, HasSubstr("429 server n"));
  const std::string write = Ask("PUT", "/large-head").answer;
  EXPECT_THAT(write, HasSubstr("500 server n"));
  EXPECT_THAT(write, HasSubstr("the outcome is unknown"));
}

TEST_F(ForwardTest, AQueryWaitsElsewhereForTheRestOfItsTime) {
  StartAgent();
  const Client& query = Ask("GET", "/q?index=7&wait=60s&x=y");
  EXPECT_EQ(world.scheduler.continuation_count(), 2u) << "neither side holds a fiber";
  world.RunFor(20s);
  Kill(Current());
  world.RunFor(1s);
  ASSERT_EQ(asked.size(), 2u);
  EXPECT_THAT(asked[1], HasSubstr("/q?index=7&x=y&wait=39."));
  EXPECT_EQ(query.answer, "");
  Open();
  EXPECT_EQ(query.answer, absl::StrCat("200 ", Current(), " GET 0"));
}

TEST_F(ForwardTest, AllWhoWaitMoveAtOnce) {
  StartAgent();
  for (int i = 0; i < 2000; ++i) Ask("GET", "/q?index=7");
  Kill(Current());
  world.RunFor(1s);
  EXPECT_EQ(asked.size(), 4000u);
  Open();
  world.RunFor(1s);
  for (const auto& client : clients) {
    ASSERT_EQ(client->answer, absl::StrCat("200 ", Current(), " GET 0"));
  }
}

TEST_F(ForwardTest, WhoStopsInGoodOrderFailsNobody) {
  StartAgent();
  const uint64_t first = Current();
  const Client& under_way = Ask("PUT", "/hold", "value");
  world.group.Spawn("stop", [&] { servers[first]->http().Stop(world.env.After(5s)); });
  // These meet a server that takes nothing more.
  const Client& next = Ask("PUT", "/a", "value");
  world.RunFor(100ms);
  EXPECT_NE(Current(), first);
  EXPECT_EQ(next.answer, absl::StrCat("200 ", Current(), " PUT 5"));
  Open();
  EXPECT_EQ(under_way.answer, absl::StrCat("200 ", first, " PUT 5"));
}

TEST_F(ForwardTest, AReadWaitsUntilTheOnlyServerIsBack) {
  for (const uint64_t id : {2, 3}) Kill(id);
  StartAgent();
  const Client& under_way = Ask("PUT", "/hold", "value");
  servers[1]->rpc().RefuseAgents();
  world.group.Spawn("stop", [&] { servers[1]->http().Stop(world.env.After(5s)); });
  const Client& reads = Ask("GET", "/a");
  rounds = 0;
  world.RunFor(5s);
  EXPECT_THAT(under_way.answer, HasSubstr("whether it has done anything is unknown"));
  EXPECT_EQ(reads.answer, "");
  EXPECT_LT(rounds, 15);
  Kill(1);
  Start(1);
  world.RunFor(1s);
  EXPECT_EQ(reads.answer, "200 1 GET 0");
}

TEST_F(ForwardTest, WhoEndsConnectionsAtOnceIsNotDialledWithoutAPause) {
  for (const uint64_t id : {2, 3}) Kill(id);
  StartAgent();
  world.group.Spawn("stop", [&] { servers[1]->http().Stop(world.env.After(5s)); });
  const Client& reads = Ask("GET", "/a");
  rounds = 0;
  world.RunFor(5s);
  EXPECT_LT(rounds, 15);
  EXPECT_EQ(reads.answer, "");
}

TEST_F(ForwardTest, NobodyStaysWithAServerThatHasLostTheOthers) {
  StartAgent();
  const uint64_t first = Current();
  const Client& query = Ask("GET", "/q?index=7&wait=60s");
  const Client& writes = Ask("PUT", "/hold", "value");
  lonely = {first};
  world.RunFor(7s);
  const uint64_t second = Current();
  EXPECT_NE(second, first);
  EXPECT_EQ(asked.size(), 3u) << "the query has moved";
  Open();
  EXPECT_EQ(query.answer, absl::StrCat("200 ", second, " GET 0"));
  Open();
  EXPECT_EQ(writes.answer, absl::StrCat("200 ", second, " PUT 5"));
  lonely = {first, second};
  world.RunFor(7s);
  EXPECT_EQ(Current(), 6 - first - second);
}

TEST_F(ForwardTest, WhereNobodyKnowsALeaderItStays) {
  lonely = {1, 2, 3};
  StartAgent();
  const uint64_t first = Current();
  const Client& query = Ask("GET", "/q?index=7&wait=60s");
  world.RunFor(1min);
  EXPECT_EQ(Current(), first);
  EXPECT_EQ(asked.size(), 1u);
  EXPECT_EQ(query.answer, "");
  lonely = {first};
  world.RunFor(40s);
  EXPECT_NE(Current(), first);
}

TEST_F(ForwardTest, AServerThatStopsMaySayThatItKnowsNoLeader) {
  lonely = {1, 2, 3};
  looks_left = 2;
  StartAgent();
  const uint64_t first = Current();
  for (int i = 0; i < 100 && looks_left > 0; ++i) world.RunFor(50ms);
  ASSERT_EQ(looks_left, 0);
  world.group.Spawn("stop", [&] { servers[first]->http().Stop(world.env.After(5s)); });
  world.RunFor(1ms);
  const Client& reads = Ask("GET", "/a");
  look.WakeAll();
  world.RunFor(2s);
  EXPECT_NE(Current(), first);
  EXPECT_EQ(reads.answer, absl::StrCat("200 ", Current(), " GET 0"));
}

TEST_F(ForwardTest, ItGoesToAnotherClusterOnlyWhenItsOwnIsGone) {
  StartAgent();
  Kill(1);
  Start(1);
  servers[1]->handler().cluster = ClusterId(8);
  for (int i = 0; i < 40; ++i) {
    world.RunFor(30s);
    ASSERT_NE(Current(), 1u);
    if (i % 10 == 9) {
      const uint64_t id = Current();
      Kill(id);
      world.RunFor(2s);
      EXPECT_EQ(Current(), 5 - id);
      Start(id);
    }
  }
  Kill(2);
  Kill(3);
  world.RunFor(2s);
  EXPECT_EQ(Current(), 1u);
  Start(2);
  world.RunFor(10min);
  EXPECT_EQ(Current(), 1u) << "that is its cluster now";
}

TEST_F(ForwardTest, ItLearnsOfWhichClusterItsServerHasBecome) {
  for (const uint64_t id : {2, 3}) Kill(id);
  lonely = {1};
  servers[1]->handler().cluster = ClusterId();
  StartAgent();
  EXPECT_EQ(Current(), 1u);
  lonely = {};
  servers[1]->handler().cluster = ClusterId(8);
  world.RunFor(5s);
  ASSERT_EQ(Current(), 1u);
  EXPECT_EQ(link->current()->tunnel.server.cluster, ClusterId(8));
}

TEST_F(ForwardTest, TheLogTellsOfAnOutageOnce) {
  StartAgent();
  for (const uint64_t id : {1, 2, 3}) Kill(id);
  world.logger.lines.clear();
  world.RunFor(10min);
  EXPECT_EQ(world.logger.lines.size(), 3u) << "one for each server";
}

TEST_F(ForwardTest, ARequestWaitsForAServer) {
  for (const uint64_t id : {1, 2, 3}) Kill(id);
  StartAgent();
  const Client& patient = Ask("PUT", "/a", "value");
  world.RunFor(5s);
  EXPECT_EQ(patient.answer, "");
  Start(2);
  world.RunFor(2s);
  EXPECT_EQ(patient.answer, "200 2 PUT 5");
  Kill(2);
  const Client& in_vain = Ask("GET", "/a");
  world.RunFor(11s);
  EXPECT_THAT(in_vain.answer, HasSubstr("500 No server of the cluster can be reached: "));
  EXPECT_THAT(in_vain.answer, HasSubstr("connection refused"));
}

TEST_F(ForwardTest, ARequestThatEndsServersDoesNotEndAllOfThem) {
  StartAgent();
  const Client& deadly = Ask("GET", "/hold");
  for (int i = 0; i < 4; ++i) {
    const uint64_t id = Current();
    Kill(id);
    Start(id);
    world.RunFor(100ms);
  }
  EXPECT_THAT(deadly.answer, HasSubstr("500 server n"));
  EXPECT_THAT(deadly.answer, Not(HasSubstr("unknown"))) << "it only reads";
  EXPECT_EQ(asked.size(), 4u);
}

TEST_F(ForwardTest, AnAgentThatShutsDownDoesNotRepeatAWrite) {
  StartAgent();
  const Client& writes = Ask("DELETE", "/hold");
  world.group.Spawn("stop", [&] { http->Stop(world.env.After(5s)).IgnoreError(); });
  world.RunFor(100ms);
  Open();
  EXPECT_EQ(asked.size(), 1u);
  EXPECT_THAT(writes.answer, HasSubstr(" DELETE 0"));
}

TEST_F(ForwardTest, EventsPassAtOnce) {
  StartAgent();
  event = "one";
  std::string got;
  bool more = true;
  world.group.Spawn("follow", [&] {
    http::Client client(world.env, agent);
    if (!client.Begin(Request::Make("GET", "/events"), Instant::Never()).ok()) return;
    while (more) more = client.ReadBody(got, Instant::Never()).value_or(false);
  });
  world.Run();
  EXPECT_EQ(got, "one");
  event = "two";
  gate.WakeAll();
  world.Run();
  EXPECT_EQ(got, "onetwo");
  Kill(Current());
  world.RunFor(1s);
  EXPECT_FALSE(more) << "the client has to say from where to go on";
}

TEST_F(ForwardTest, AClientThatLeavesIsNotWorkedFor) {
  StartAgent();
  world.OnFiber([&] {
    http::Client client(world.env, agent);
    const auto response = client.Do(Request::Make("GET", "/hold"), world.env.After(1s));
    EXPECT_TRUE(absl::IsDeadlineExceeded(response.status()));
  });
  world.Run();
  EXPECT_EQ(cancelled, 1);
}

TEST_F(ForwardTest, AnAgentThatStopsAnswersThoseWhoWait) {
  StartAgent();
  const Client& query = Ask("GET", "/q?index=7");
  const Client& writes = Ask("PUT", "/hold", "value");
  world.group.Spawn("stop", [&] { http->Stop(world.env.After(5s)).IgnoreError(); });
  world.RunFor(100ms);
  EXPECT_EQ(query.answer, absl::StrCat("200 ", Current(), " GET 0"));
  Open();
  EXPECT_EQ(writes.answer, absl::StrCat("200 ", Current(), " PUT 5"));
}

TEST_F(ForwardTest, AgentsSpreadAndComeBack) {
  std::vector<std::unique_ptr<ServerLink>> agents;
  fiber::Group links(world.scheduler);
  options.agent = {NodeId(77), "web", "dc1"};
  for (uint64_t i = 0; i < 90; ++i) {
    env::Env env = world.env;
    env.random = env::Random(i);
    // Where they begin is one server; the others it names.
    agents.push_back(
        std::make_unique<ServerLink>(env, options, [] { return std::vector{rpc::AddressOf(1)}; }));
    links.Spawn("link", [&, i] { agents[i]->Run(); });
  }
  const auto counts = [&] {
    std::vector<size_t> out;
    for (const uint64_t id : {1, 2, 3}) {
      out.push_back(servers[id] == nullptr ? 0 : servers[id]->http().connection_count());
    }
    return out;
  };
  world.RunFor(1s);
  EXPECT_THAT(counts(), ElementsAre(90, 0, 0));
  const auto spread = ::testing::Each(::testing::AllOf(::testing::Gt(15u), ::testing::Lt(45u)));
  world.RunFor(10min);
  EXPECT_THAT(counts(), spread);
  Kill(2);
  world.RunFor(100ms);
  EXPECT_LT(counts()[0] + counts()[2], 90u) << "those that nobody asks do not come at once";
  world.RunFor(1s);
  EXPECT_EQ(counts()[0] + counts()[2], 90u);
  Start(2);
  world.RunFor(10min);
  EXPECT_THAT(counts(), spread);
  world.OnFiber([&] {
    links.Cancel();
    links.Join();
    agents.clear();
  });
}

TEST_F(ForwardTest, AnAgentOfALargePoolStaysLongerAndSpreadsItsReconnect) {
  options.members = [] { return size_t{100'000}; };
  StartAgent();
  world.RunFor(15min);
  EXPECT_EQ(rounds, 1);
  Kill(Current());
  world.RunFor(10ms);
  EXPECT_EQ(Current(), 0u);
  world.RunFor(6s);
  EXPECT_NE(Current(), 0u);
}

TEST_F(ForwardTest, AWaitingReadOfALargePoolFailsWithinFiveSeconds) {
  options.members = [] { return size_t{100'000}; };
  Kill(2);
  Kill(3);
  servers[1]->mute = true;
  StartAgent();
  servers[1]->rpc().RefuseAgents();
  const Client& stale = Ask("GET", "/a?index=1&stale");
  world.RunFor(4s);
  ASSERT_EQ(Current(), 1u) << "a stale read leaves the timers slow";
  const Client& waiting = Ask("GET", "/a?index=1");
  world.RunFor(4900ms);
  EXPECT_THAT(waiting.answer, HasSubstr("500 No server of the cluster can be reached"));
  EXPECT_EQ(stale.answer, "");
}

TEST_F(ForwardTest, AWaitingReadOfALargePoolSurvivesIdleTimeAndTheLossOfAServer) {
  options.members = [] { return size_t{1'000'000}; };
  StartAgent();
  world.RunFor(1min);
  const Client& waiting = Ask("GET", "/a?index=1");
  world.RunFor(1min);
  EXPECT_EQ(rounds, 1);
  Kill(Current());
  world.RunFor(1s);
  EXPECT_NE(Current(), 0u);
  Open();
  EXPECT_THAT(waiting.answer, HasSubstr("200 "));
}

}  // namespace
}  // namespace konsul::forward
