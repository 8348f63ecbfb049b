// Client and server, talking over a stream in memory on virtual time.
#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "net/http2/client.h"
#include "net/http2/server.h"
#include "tests/support/core/base/exceptions.h"
#include "tests/support/net/http/memory_stream.h"

namespace konsul::http2 {
namespace {

using http::Request;
using http::Response;
using ::testing::HasSubstr;

// "/park" waits for `gate`, "/hold" does so on its fiber, "/stream" sends what `pieces` says,
// "/upload" tells what it was sent, everything else is answered with what was asked.
class Http2Test : public ::testing::Test {
 protected:
  void Start() {
    options.uploads = [](const Request& request) { return request.path == "/upload"; };
    server.emplace(world.env, options, [this](const Request& request) { return Handle(request); });
    listener = world.network.Listen(at).value();
    serving.emplace(world.scheduler);
    serving->Spawn("serve", [this] {
      while (true) {
        auto accepted = listener->Accept(Instant::Never());
        if (!accepted.ok()) return;
        connections.Spawn("connection", [this, stream = *std::move(accepted)] {
          ended = server->Serve(*stream);
        });
      }
    });
    Dial();
  }
  void Dial() {
    stream = world.network.Dial(at, Instant::Never()).value();
    client = std::make_unique<Client>(world.env, *stream, "konsul", limits);
    world.group.Spawn("client", [this, c = client.get()] { client_ended = c->Run(); });
    world.Run();
  }
  void TearDown() override {
    world.OnFiber([&] {
      calls.clear();
      if (client != nullptr) client->Close();
      if (listener != nullptr) listener->Close();
      connections.Cancel();
      connections.Join();
      serving.reset();
    });
    world.RunFor(1s);
  }

  struct Memory : http::Parked {
    ~Memory() override { ++*gone; }
    int* gone;
  };
  struct Stream : http::BodyStream {
    ~Stream() override { ++test->gone; }
    absl::StatusOr<Step> Next(std::string& out) override {
      ++test->asked;
      if (throws) ThrowPlanted();
      if (test->fails) return absl::DataLossError("no more");
      if (test->endless) {
        out.assign(10'000, 'x');
        return Step::kMore;
      }
      if (!test->pieces.empty()) {
        out = test->pieces.front();
        test->pieces.erase(test->pieces.begin());
        return Step::kMore;
      }
      if (test->open || answer_now) return Step::kEnd;
      wakes = std::make_unique<fiber::Continuation>(test->world.scheduler);
      wakes->WaitIn(test->gate);
      return Step::kWaits;
    }
    Http2Test* test = nullptr;
    bool throws = false;
  };

  Response Handle(const Request& request) {
    ++handled;
    request.name_space = std::string(request.Query("ns").value_or(""));
    if (request.path == "/throw") ThrowPlanted();
    if (request.path == "/hold") {
      const absl::Status status = open ? absl::OkStatus() : gate.Wait();
      if (absl::IsCancelled(status)) ++gone;
      return Response::Text(200, "held");
    }
    if (request.path == "/park") {
      if (request.parked != nullptr && request.HasQuery("then-hold")) gate.Wait().IgnoreError();
      if (open || (request.parked != nullptr && request.parked->answer_now)) {
        return Response::Text(200, "parked");
      }
      auto memory = std::make_shared<Memory>();
      memory->gone = &gone;
      memory->wakes = std::make_unique<fiber::Continuation>(world.scheduler);
      memory->wakes->WaitIn(gate);
      Response response;
      response.parked = memory;
      return response;
    }
    if (request.path == "/stream") {
      Response response;
      auto body = std::make_shared<Stream>();
      body->test = this;
      body->throws = request.HasQuery("throw");
      response.stream = body;
      return response;
    }
    if (request.path == "/upload") {
      std::string body;
      absl::StatusOr<bool> more = true;
      while (more.ok() && *more && !stops_reading) more = request.upload->Read(body);
      upload_status = more.status();
      return Response::Text(200, absl::StrCat(body.size()));
    }
    if (request.path == "/large") return Response::Text(200, std::string(3'000'000, 'l'));
    if (request.path == "/204") return {.status = 204};
    return Response::Text(
        200, absl::StrCat(request.method, " ", request.target, " ",
                          request.headers.Get("Host").value_or("-"), " ",
                          request.headers.Get("X-Name").value_or("-"), " ", request.body.size()));
  }
  void Open() {
    open = true;
    gate.WakeAll();
    world.Run();
  }

  absl::StatusOr<Response> Do(const Request& request) {
    absl::StatusOr<Response> response = absl::UnknownError("did not return");
    world.OnFiber([&] { response = client->Do(request, 4 << 20, world.env.After(60s)); });
    return response;
  }
  std::string Get(absl::string_view target) {
    const auto response = Do(Request::Make("GET", target));
    return response.ok() ? absl::StrCat(response->status, " ", response->body)
                         : response.status().ToString();
  }
  Call& Begin(const Request& request) {
    calls.push_back(client->Begin(request).value());
    world.Run();
    return *calls.back();
  }
  Call& Begin(absl::string_view target) { return Begin(Request::Make("GET", target)); }

  http::MemoryWorld world;
  const env::Endpoint at{"10.0.0.1", 8300};
  ServerOptions options;
  Limits limits;
  fiber::WaitList gate{world.scheduler};
  bool open = false;
  int handled = 0;
  int gone = 0;
  int asked = 0;
  bool endless = false;
  bool fails = false;
  bool stops_reading = false;
  std::vector<std::string> pieces;
  absl::Status upload_status = absl::UnknownError("nothing was read");
  absl::Status ended = absl::UnknownError("still open");
  absl::Status client_ended = absl::UnknownError("still open");
  std::optional<Server> server;
  std::unique_ptr<env::Listener> listener;
  std::optional<fiber::Group> serving;
  fiber::Group connections{world.scheduler};
  std::unique_ptr<env::Stream> stream;
  std::unique_ptr<Client> client;
  std::vector<std::unique_ptr<Call>> calls;
};

TEST_F(Http2Test, ARequestArrivesAsItWasMeant) {
  Start();
  Request request = Request::Make("PUT", "/v1/kv/a%20b?flags=1", "value");
  request.headers.Add("X-Name", " Ann\nBob ");
  request.headers.Add("Connection", "close");
  request.headers.Add("Host", "elsewhere");
  const auto response = Do(request);
  ASSERT_TRUE(response.ok()) << response.status();
  EXPECT_EQ(response->status, 200);
  EXPECT_EQ(response->body, "PUT /v1/kv/a%20b?flags=1 konsul Ann Bob 5");
  EXPECT_EQ(response->headers.Get("Content-Type"), "text/plain; charset=utf-8");
  EXPECT_EQ(Get("/204"), "204 ");
  EXPECT_EQ(Do(Request::Make("HEAD", "/x"))->body, "");
}

TEST_F(Http2Test, ManyRequestsAreUnderWayAtOnce) {
  Start();
  for (int i = 0; i < 16'000; ++i) Begin("/park");
  EXPECT_EQ(handled, 16'000);
  EXPECT_EQ(server->parked_count(), 16'000u);
  EXPECT_LT(world.scheduler.fiber_count(), 10u) << "they wait without fibers";
  EXPECT_EQ(Get("/x"), "200 GET /x konsul - 0") << "and nobody waits for them";
  Open();
  for (const auto& call : calls) {
    std::string body;
    call->Take(body);
    EXPECT_TRUE(call->complete());
    EXPECT_EQ(body, "parked");
  }
}

TEST_F(Http2Test, ANamespaceLeavesWaitingPlacesToOthers) {
  options.parked_max = 32;
  Start();
  for (int i = 0; i < 40; ++i) Begin("/park?ns=greedy");
  EXPECT_EQ(server->parked_count(), 32u);
  for (int i = 0; i < 40; ++i) Begin("/park?ns=team");
  EXPECT_EQ(server->parked_count(), 34u);
  Open();
  EXPECT_EQ(server->parked_count(), 0u);
}

TEST_F(Http2Test, LargeBodiesPassBothWays) {
  Start();
  const auto large = Do(Request::Make("GET", "/large"));
  ASSERT_TRUE(large.ok()) << large.status();
  EXPECT_EQ(large->body.size(), 3'000'000u);
  EXPECT_EQ(Do(Request::Make("PUT", "/x", std::string(500'000, 'a')))->body,
            "PUT /x konsul - 500000");
}

TEST_F(Http2Test, ABodyAboveTheLimitIsRefusedWhileItArrives) {
  Start();
  const auto response = Do(Request::Make("PUT", "/x", std::string(3'000'000, 'a')));
  ASSERT_TRUE(response.ok()) << response.status();
  EXPECT_EQ(response->status, 413);
  EXPECT_EQ(Get("/x"), "200 GET /x konsul - 0");
}

TEST_F(Http2Test, WhoeverTakesNothingHoldsUpOnlyHimself) {
  Start();
  endless = true;
  Call& slow = Begin("/stream");
  const int before = asked;
  EXPECT_EQ(slow.arrived(), static_cast<size_t>(limits.body_window));
  world.RunFor(1s);
  EXPECT_EQ(asked, before) << "what nobody takes is not made";
  EXPECT_EQ(Do(Request::Make("GET", "/large"))->body.size(), 3'000'000u);
  std::string body;
  slow.Take(body);
  world.Run();
  EXPECT_GT(asked, before);
  world.RunFor(40s);
  EXPECT_TRUE(absl::IsAborted(slow.status())) << slow.status();
  EXPECT_EQ(gone, 1) << "for how long it may be so is limited";
}

TEST_F(Http2Test, EventsPassAsTheyCome) {
  Start();
  pieces = {"one "};
  Call& call = Begin("/stream");
  std::string body;
  call.Take(body);
  EXPECT_EQ(body, "one ");
  EXPECT_EQ(server->parked_count(), 1u);
  pieces = {"two ", "three"};
  gate.WakeAll();
  world.Run();
  call.Take(body);
  EXPECT_EQ(body, "one two three");
  EXPECT_FALSE(call.complete());
  Open();
  EXPECT_TRUE(call.complete());
}

TEST_F(Http2Test, AnAnswerThatFailsIsNotTakenForWhole) {
  Start();
  fails = true;
  Call& call = Begin("/stream");
  EXPECT_FALSE(call.complete());
  EXPECT_TRUE(absl::IsAborted(call.status())) << call.status();
}

TEST_F(Http2Test, WhoIsNotWaitedForAnyMoreIsCancelled) {
  Start();
  Begin("/hold");
  Begin("/park");
  Begin("/stream");
  EXPECT_EQ(gone, 0);
  calls.clear();
  world.Run();
  EXPECT_EQ(gone, 3) << "on a fiber, without one, and in the middle of an answer";
  EXPECT_EQ(server->parked_count(), 0u);
  EXPECT_EQ(Get("/x"), "200 GET /x konsul - 0");
}

TEST_F(Http2Test, AnApiClientsResetLetsARunningHandlerFinish) {
  options.for_clients = true;
  Start();
  Begin("/hold");
  calls.clear();
  world.Run();
  Open();
  EXPECT_EQ(gone, 0);
  EXPECT_EQ(Get("/hold"), "200 held");
}

TEST_F(Http2Test, StoppingCancelsHandlersThatOutlivedTheirRequests) {
  options.for_clients = true;
  Start();
  Begin("/hold");
  calls.clear();
  world.Run();
  world.OnFiber([&] { server->Stop(Instant::Past()); });
  EXPECT_EQ(gone, 1);
}

TEST_F(Http2Test, APeerThatMayWaitIsIdleOnlyWithoutRequests) {
  options.limits.peer_may_wait = true;
  limits.ping = Duration::zero();
  limits.silence = 1h;
  Start();
  Call& call = Begin("/park");
  world.RunFor(10 * options.limits.silence);
  Open();
  EXPECT_TRUE(call.complete());
  world.RunFor(2 * options.limits.silence);
  EXPECT_TRUE(absl::IsDeadlineExceeded(ended)) << ended;
}

TEST_F(Http2Test, AConnectionTakesItsWorkWithIt) {
  Start();
  Begin("/hold");
  Begin("/park");
  client->Close();
  world.Run();
  EXPECT_EQ(gone, 2);
  EXPECT_EQ(server->connection_count(), 0u);
  EXPECT_TRUE(absl::IsAborted(calls[0]->status())) << "it may have done something";
  EXPECT_TRUE(absl::IsUnavailable(client->Begin(Request::Make("GET", "/x")).status()));
}

TEST_F(Http2Test, UploadsAreReadWhileTheyArrive) {
  Start();
  struct Nothing : http::BodyReader {
    absl::StatusOr<bool> Read(std::string&) override { return false; }
  } reader;
  Request request = Request::Make("PUT", "/upload");
  request.upload = &reader;
  Call& call = Begin(request);
  EXPECT_EQ(handled, 1) << "before any of the body is there";
  world.OnFiber([&] {
    for (int i = 0; i < 100; ++i) {
      ASSERT_TRUE(call.Send(std::string(50'000, 'u'), world.env.After(1s)).ok());
    }
    call.EndBody();
  });
  world.Run();
  std::string body;
  call.Take(body);
  EXPECT_EQ(body, "5000000");
  EXPECT_TRUE(upload_status.ok());

  stops_reading = true;
  Call& refused = Begin(request);
  world.Run();
  EXPECT_TRUE(refused.complete()) << "an answer need not wait for the rest";
}

TEST_F(Http2Test, AnUploadWhoseClientGoesAwayEnds) {
  Start();
  struct Nothing : http::BodyReader {
    absl::StatusOr<bool> Read(std::string&) override { return false; }
  } reader;
  Request request = Request::Make("PUT", "/upload");
  request.upload = &reader;
  Begin(request);
  world.RunFor(40s);
  EXPECT_TRUE(absl::IsCancelled(upload_status)) << upload_status;
}

TEST_F(Http2Test, AServerThatStopsAnswersAndRefusesClearly) {
  Start();
  Begin("/park");
  Begin("/hold");
  world.group.Spawn("stop", [&] { server->Stop(world.env.After(5s)); });
  world.Run();
  EXPECT_TRUE(calls[0]->complete()) << "what waited is answered";
  EXPECT_FALSE(client->open());
  EXPECT_TRUE(absl::IsUnavailable(client->Begin(Request::Make("GET", "/x")).status()));
  EXPECT_FALSE(calls[1]->complete());
  Open();
  EXPECT_TRUE(calls[1]->complete()) << "what is under way may end";
  world.RunFor(1s);
  EXPECT_EQ(server->connection_count(), 0u);
  EXPECT_EQ(handled, 3);
}

TEST_F(Http2Test, ARequestThatCrossesTheEndWasNotTaken) {
  Start();
  Begin("/hold");
  // The server's word is on its way when the client begins another one.
  world.group.Spawn("stop", [&] { server->Stop(world.env.After(5s)); });
  calls.push_back(client->Begin(Request::Make("PUT", "/x")).value());
  world.Run();
  EXPECT_TRUE(absl::IsUnavailable(calls[1]->status())) << calls[1]->status();
  EXPECT_EQ(handled, 1);
  Open();
}

TEST_F(Http2Test, ASilentPeerIsGivenUp) {
  Start();
  world.RunFor(60s);
  EXPECT_EQ(server->connection_count(), 1u) << "an idle connection stays";
  // A machine without power: nothing comes any more, and no end either.
  listener->Close();
  auto other = world.network.Listen({"10.0.0.2", 8300}).value();
  auto silent = world.network.Dial({"10.0.0.2", 8300}, Instant::Never()).value();
  Client lonely(world.env, *silent, "konsul");
  absl::Status status;
  world.group.Spawn("client", [&] { status = lonely.Run(); });
  const auto call = lonely.Begin(Request::Make("GET", "/x")).value();
  world.RunFor(10s);
  EXPECT_TRUE(absl::IsDeadlineExceeded(status)) << status;
  EXPECT_TRUE(absl::IsAborted(call->status()));
}

TEST_F(Http2Test, OneClientCannotHaveAllOfTheServer) {
  options.working_each_max = 10;
  Start();
  for (int i = 0; i < 12; ++i) Begin("/hold");
  EXPECT_EQ(handled, 10);
  Open();
  EXPECT_EQ(handled, 12);
  EXPECT_TRUE(calls[11]->complete()) << "the others waited their turn";
  EXPECT_EQ(Get("/x"), "200 GET /x konsul - 0");
}

TEST_F(Http2Test, OneNamespaceCannotHaveAllHandlers) {
  options.namespace_of = [](const Request& request) {
    return std::string(request.Query("ns").value_or(""));
  };
  options.working_each_max = 16;
  options.working_max = 16;
  Start();
  for (int i = 0; i < 40; ++i) Begin("/hold?ns=noisy");
  EXPECT_EQ(handled, 16);
  EXPECT_TRUE(Begin("/x?ns=quiet").complete());
  EXPECT_FALSE(Begin("/x?ns=noisy").complete());
  Open();
  EXPECT_EQ(handled, 42);
}

TEST_F(Http2Test, WokenRequestsLeaveTheReserveToOtherNamespaces) {
  options.namespace_of = [](const Request& request) {
    return std::string(request.Query("ns").value_or(""));
  };
  options.working_each_max = 16;
  Start();
  for (int i = 0; i < 40; ++i) Begin("/park?ns=noisy&then-hold");
  gate.WakeAll();
  world.Run();
  ASSERT_EQ(handled, 80);
  EXPECT_TRUE(Begin("/x?ns=quiet").complete());
  EXPECT_FALSE(Begin("/x?ns=noisy").complete());
}

TEST_F(Http2Test, OneNamespaceCannotHaveAllRequestMemory) {
  options.namespace_of = [](const Request& request) {
    return std::string(request.Query("ns").value_or(""));
  };
  options.request_bytes_max = 2 << 20;
  Start();
  const auto put = [](absl::string_view target, size_t size) {
    return Request::Make("PUT", target, std::string(size, 'x'));
  };
  for (int i = 0; i < 200; ++i) Begin(put("/hold?ns=noisy", 20'000));
  EXPECT_EQ(Do(put("/x?ns=noisy", 50'000))->status, 503);
  EXPECT_EQ(Do(put("/x?ns=quiet", 50'000))->status, 200);
  EXPECT_EQ(Do(put("/x?ns=quiet", 200'000))->status, 503) << "more than half the reserve";
}

TEST_F(Http2Test, UnreadResponsesDoNotFailOneThatIsRead) {
  Start();
  endless = true;
  for (int i = 0; i < 300; ++i) Begin("/stream");
  EXPECT_EQ(Get("/large").substr(0, 8), "200 llll");
  EXPECT_TRUE(absl::IsResourceExhausted(calls.front()->status()));
  EXPECT_EQ(calls.front()->arrived(), 0u);
}

TEST_F(Http2Test, ADiscardedResponseIsNotComplete) {
  Start();
  pieces = {std::string(100'000, 'p')};
  open = true;
  const Call& unread = Begin("/stream");
  ASSERT_TRUE(unread.complete());
  endless = true;
  for (int i = 0; i < 130; ++i) Begin("/stream");
  EXPECT_FALSE(unread.complete());
  EXPECT_TRUE(absl::IsResourceExhausted(unread.status()));
}

TEST_F(Http2Test, WhatNobodyTakesHasABound) {
  Start();
  endless = true;
  for (int i = 0; i < 300; ++i) Begin("/stream");
  size_t arrived = 0;
  for (const auto& call : calls) arrived += call->arrived();
  // A frame may come on top of what each may hold at any rate.
  EXPECT_LE(arrived, Client::kUntakenMax + 300 * (Client::kUntakenSmall + (16 << 10)));
  EXPECT_TRUE(std::any_of(calls.begin(), calls.end(), [](const auto& call) {
    return absl::IsResourceExhausted(call->status());
  }));
}

TEST_F(Http2Test, RequestsBeyondTheLimitOfAnOlderServerAreRefusedRatherThanQueued) {
  limits = ForAgentLink(limits);
  Start();
  for (uint32_t i = 0; i < options.limits.requests_max; ++i) Begin("/park");
  EXPECT_THAT(Get("/x"), HasSubstr("too many requests (16384)"));
}

TEST_F(Http2Test, AnOverlongHeadIsRefused) {
  Start();
  Request request = Request::Make("GET", "/x");
  request.headers.Add("X-Name", std::string(40'000, 'n'));
  const auto response = Do(request);
  ASSERT_TRUE(response.ok()) << response.status();
  EXPECT_EQ(response->status, 431);
  EXPECT_EQ(Do(Request::Make("GET", "/%zz"))->status, 400);
}

TEST_F(Http2Test, AnExceptionFailsOnlyItsRequest) {
  const AsInProduction production;
  Start();
  EXPECT_EQ(Get("/throw"), "500 Internal error: the log has the details");
  EXPECT_FALSE(Do(Request::Make("GET", "/stream?throw")).ok());
  EXPECT_EQ(Get("/204"), "204 ");
}

}  // namespace
}  // namespace konsul::http2
