// Two servers' transports, talking over streams in memory on virtual time.
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "net/rpc/handshake.h"
#include "net/rpc/rpc_server.h"
#include "net/rpc/rpc_transport.h"
#include "tests/support/net/http/memory_stream.h"
#include "tests/support/net/rpc/fake_handler.h"

namespace konsul::rpc {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

class Node {
 public:
  Node(const env::Env& env, uint64_t id, const env::Endpoint& at, const Options& options = {})
      : handler(env.scheduler, id),
        env_(env),
        links_(std::make_unique<fiber::Group>(env.scheduler)),
        transport(env, handler, *links_, options),
        server_(
            env, handler, [this](NodeId peer) { transport.PeerIsUp(peer); }, options),
        listener_(*env.network.Listen(at)),
        serving_(std::make_unique<fiber::Group>(env.scheduler)) {
    serving_->Spawn("serve", [this] { (void)server_.Serve(*listener_); });
  }
  // On a fiber.
  void End() {
    links_.reset();
    serving_.reset();
    listener_.reset();
  }

  FakeHandler handler;

 private:
  env::Env env_;
  std::unique_ptr<fiber::Group> links_;

 public:
  RpcTransport transport;

 private:
  RpcServer server_;
  std::unique_ptr<env::Listener> listener_;
  std::unique_ptr<fiber::Group> serving_;
};

raft::Message Vote(uint64_t from, uint64_t to) {
  return {NodeId(from), NodeId(to), Term(3), raft::VoteReply{false, true}};
}

class LinkTest : public ::testing::Test {
 protected:
  LinkTest() { Start(1), Start(2); }
  ~LinkTest() override { Stop(1), Stop(2), Stop(3); }

  void Start(uint64_t id) { StartAt(AddressOf(id), id); }
  void StartAt(const env::Endpoint& at, uint64_t id, const std::string& secret = "") {
    Options options;
    options.join_secret = secret;
    nodes_[id] = std::make_unique<Node>(world_.env, id, at, options);
  }
  void Stop(uint64_t id) {
    if (nodes_[id] == nullptr) return;
    world_.OnFiber([&] { nodes_[id]->End(); });
    nodes_[id].reset();
  }
  void Connect() {
    At(1).transport.Learn(NodeId(2), AddressOf(2));
    At(2).transport.Learn(NodeId(1), AddressOf(1));
    world_.RunFor(1ms);
  }
  Node& At(uint64_t id) { return *nodes_[id]; }
  // The result of a call on a fiber.
  template <typename Body>
  auto On(Body body) {
    std::optional<decltype(body())> result;
    world_.OnFiber([&] { result = body(); });
    return *std::move(result);
  }
  absl::StatusOr<server::ExecuteReply> Execute(std::string command, Duration timeout = 1s) {
    return On([&] {
      return At(1).transport.Execute(NodeId(2), {std::move(command)}, world_.env.After(timeout));
    });
  }

  http::MemoryWorld world_;
  std::unique_ptr<Node> nodes_[4];
};

TEST_F(LinkTest, MessagesAndRequestsArrive) {
  Connect();
  At(1).transport.Send(Vote(1, 2));
  At(2).transport.Send(Vote(2, 1));
  world_.RunFor(1ms);
  EXPECT_THAT(At(2).handler.messages, ElementsAre(raft::Describe(Vote(1, 2))));
  EXPECT_THAT(At(1).handler.messages, ElementsAre(raft::Describe(Vote(2, 1))));
  EXPECT_EQ(Execute("it")->result, "done it");
  EXPECT_EQ(On([&] {
              return At(1).transport.ReadIndex(NodeId(2), {.lease = true}, world_.env.After(1s));
            })->index,
            Index(2));
  using Kind = server::AdminRequest::Kind;
  const raft::Member member{NodeId(9), "n9", "10.0.0.9:8300"};
  const auto added = On([&] {
    return At(1).transport.Admin(NodeId(2), {Kind::kAddServer, member}, world_.env.After(1s));
  });
  EXPECT_EQ(added->members.peers.front().member, member);
  const auto transfer = On([&] {
    return At(1).transport.Admin(NodeId(2), {Kind::kTransfer, {}}, world_.env.After(1s));
  });
  EXPECT_EQ(transfer.status(), absl::AbortedError("it did not catch up"));
}

TEST_F(LinkTest, AnEndedPeerIsNoticedAtOnceOnBothConnections) {
  Connect();
  Stop(2);
  world_.Run();  // without any time
  EXPECT_THAT(At(1).handler.lost, ElementsAre("2 closed", "2 closed"));
}

TEST_F(LinkTest, ARestartedPeerIsConnectedBothWaysBeforeTheNextAttemptWasDue) {
  Connect();
  Stop(2);
  world_.RunFor(10s);  // attempts are 125 to 250 ms apart by now
  Start(2);
  At(2).transport.Learn(NodeId(1), AddressOf(1));
  world_.RunFor(1ms);
  At(1).transport.Send(Vote(1, 2));
  At(2).transport.Send(Vote(2, 1));
  world_.RunFor(1ms);
  EXPECT_EQ(At(2).handler.messages.size(), 1u);
  EXPECT_EQ(At(1).handler.messages.size(), 1u);
}

TEST_F(LinkTest, AServerThatComesUpIsFoundWithinTheLongestPause) {
  Stop(2);
  At(1).transport.Learn(NodeId(2), AddressOf(2));
  world_.RunFor(10s);
  Start(2);
  world_.RunFor(250ms);
  EXPECT_TRUE(Execute("it").ok());
}

TEST_F(LinkTest, QuietLinksStayUp) {
  Connect();
  world_.RunFor(60s);
  EXPECT_THAT(At(1).handler.lost, IsEmpty());
  EXPECT_THAT(At(2).handler.lost, IsEmpty());
  EXPECT_EQ(At(1).handler.introductions, 2) << "one for each direction";
}

TEST_F(LinkTest, ASilentConnectionIsGivenUpAndDialledAnew) {
  // Somebody accepts, introduces itself as 2, and never says a word again.
  Stop(2);
  auto listener = *world_.network.Listen(AddressOf(2));
  FakeHandler impostor(world_.scheduler, 2);
  std::vector<std::unique_ptr<Connection>> held;
  fiber::Group silent(world_.scheduler);
  silent.Spawn("silent", [&] {
    while (true) {
      auto stream = listener->Accept(Instant::Never());
      if (!stream.ok()) return;
      held.push_back(std::make_unique<Connection>(world_.env, *std::move(stream)));
      (void)AwaitIntroduction(
          *held.back(), [&] { return impostor.Introduce(); },
          [](const Hello&) { return absl::OkStatus(); }, "", world_.env.secrets, Instant::Never());
    }
  });
  At(1).transport.Learn(NodeId(2), AddressOf(2));
  world_.RunFor(1s);
  EXPECT_THAT(At(1).handler.lost, IsEmpty());
  world_.RunFor(1500ms);
  EXPECT_THAT(At(1).handler.lost, ElementsAre("2 given up"));
  EXPECT_EQ(held.size(), 2u) << "dialled again";
  world_.OnFiber([&] {
    silent.Cancel();
    silent.Join();
    held.clear();
  });
}

TEST_F(LinkTest, AnInboundLinkThatFallsSilentIsClosed) {
  world_.OnFiber([&] {
    FakeHandler other(world_.scheduler, 3);
    auto introduced =
        Dialer(world_.env, other, {}).Introduce(AddressOf(1), Purpose::kLink, {}, Instant::Never());
    ASSERT_TRUE(introduced.ok()) << introduced.status();
    const Instant began = world_.env.clock.Now();
    EXPECT_TRUE(absl::IsUnavailable(introduced->connection->Receive(Instant::Never()).status()));
    EXPECT_EQ(world_.env.clock.Now() - began, Options().inbound_silence);
  });
  world_.Run();
  EXPECT_THAT(At(1).handler.lost, ElementsAre("3 given up"));
}

TEST_F(LinkTest, ANewLinkEndsTheOneBeforeIt) {
  world_.OnFiber([&] {
    FakeHandler other(world_.scheduler, 3);
    const auto dial = [&] {
      return Dialer(world_.env, other, {})
          .Introduce(AddressOf(1), Purpose::kLink, {}, Instant::Never());
    };
    auto first = dial();
    auto second = dial();
    EXPECT_TRUE(absl::IsUnavailable(first->connection->Receive(world_.env.After(1s)).status()));
    ASSERT_TRUE(second->connection->SendNow({.body = Ping{}}, Instant::Never()).ok());
    const auto pong = second->connection->Receive(world_.env.After(1s));
    ASSERT_TRUE(pong.ok()) << pong.status();
    EXPECT_TRUE(std::holds_alternative<Pong>(pong->body));
    EXPECT_THAT(At(1).handler.lost, ElementsAre("3 given up"));
  });
}

TEST_F(LinkTest, QuestionsAndSnapshotsSayNothingAboutTheirPeer) {
  const auto answer =
      On([&] { return At(1).transport.Introduce(AddressOf(2), world_.env.After(1s)); });
  EXPECT_EQ(answer->id, NodeId(2));
  world_.RunFor(1ms);
  EXPECT_THAT(At(2).handler.lost, IsEmpty());
}

server::SnapshotChunk Chunk(uint64_t offset) {
  server::SnapshotChunk chunk;
  chunk.from = NodeId(1);
  chunk.term = Term(7);
  chunk.meta.point.last = {Index(100), Term(6)};
  chunk.meta.point.configuration_index = Index(1);
  chunk.meta.point.configuration.voters = {{NodeId(1), "n1", "127.0.0.1:8300"}};
  chunk.meta.bytes = 4 << 20;
  chunk.offset = offset;
  chunk.bytes.assign(1 << 20, 'x');
  return chunk;
}

TEST_F(LinkTest, SnapshotsGoOverAConnectionOfTheirOwnThatEndsWhenIdle) {
  Connect();
  const size_t links = world_.network.accepted.size();
  for (const uint64_t offset : {0u, 1u << 20}) {
    const auto reply = On(
        [&] { return At(1).transport.SendChunk(NodeId(2), Chunk(offset), world_.env.After(1s)); });
    ASSERT_TRUE(reply.ok()) << reply.status();
    EXPECT_EQ(reply->offset, offset + (1 << 20));
  }
  EXPECT_EQ(world_.network.accepted.size(), links + 1) << "one for both";
  world_.RunFor(30s);
  EXPECT_THAT(At(1).handler.lost, IsEmpty());
  EXPECT_THAT(At(2).handler.lost, IsEmpty());
  // Afterwards there is a fresh one.
  ASSERT_TRUE(On([&] {
                return At(1).transport.SendChunk(NodeId(2), Chunk(0), world_.env.After(1s));
              }).ok());
  EXPECT_EQ(world_.network.accepted.size(), links + 2);
  EXPECT_THAT(At(2).handler.chunks, ElementsAre(0, 1 << 20, 0));
  Stop(2);
  const auto broken =
      On([&] { return At(1).transport.SendChunk(NodeId(2), Chunk(0), world_.env.After(1s)); });
  EXPECT_TRUE(absl::IsAborted(broken.status())) << broken.status();
  const auto gone =
      On([&] { return At(1).transport.SendChunk(NodeId(2), Chunk(0), world_.env.After(1s)); });
  EXPECT_TRUE(absl::IsUnavailable(gone.status())) << gone.status();
}

TEST_F(LinkTest, WhoeverIsRefusedTriesSeldomAndSaysItOnce) {
  At(2).handler.unwelcome = NodeId(1);
  At(1).transport.Learn(NodeId(2), AddressOf(2));
  world_.RunFor(60s);
  EXPECT_LE(At(2).handler.introductions, 25);
  EXPECT_GE(At(2).handler.introductions, 12);
  int complaints = 0;
  for (const std::string& line : world_.logger.lines) {
    if (line.find("peer 0000000000000002") != std::string::npos) ++complaints;
  }
  EXPECT_EQ(complaints, 1) << ::testing::PrintToString(world_.logger.lines);
  // Once it is welcome on the other side as well, that need not wait for the next attempt.
  At(2).handler.unwelcome = NodeId();
  At(2).transport.Learn(NodeId(1), AddressOf(1));
  world_.RunFor(1ms);
  EXPECT_TRUE(Execute("it", 1ms).ok());
}

// Its peers know of its removal before it does, when its disk is slow.
TEST_F(LinkTest, WhoLeavesDoesNotComplainOfBeingRefused) {
  At(1).handler.leaving = true;
  At(2).handler.unwelcome = NodeId(1);
  At(1).transport.Learn(NodeId(2), AddressOf(2));
  world_.RunFor(10s);
  EXPECT_GE(At(2).handler.introductions, 1);
  EXPECT_THAT(world_.logger.lines, Not(Contains(HasSubstr("refused us"))));
}

TEST_F(LinkTest, RequestsFailByWhatIsKnownOfThem) {
  EXPECT_TRUE(absl::IsUnavailable(Execute("before").status())) << "not known here";
  Connect();
  At(2).handler.hold = true;
  EXPECT_TRUE(absl::IsDeadlineExceeded(Execute("slow").status()));
  absl::StatusOr<server::ExecuteReply> lost;
  world_.group.Spawn(
      "lost", [&] { lost = At(1).transport.Execute(NodeId(2), {"lost"}, world_.env.After(60s)); });
  world_.RunFor(1ms);
  Stop(2);
  world_.Run();
  EXPECT_TRUE(absl::IsAborted(lost.status())) << lost.status();
  EXPECT_TRUE(absl::IsUnavailable(Execute("after").status()));
}

TEST_F(LinkTest, TooMuchUnderWayIsRefusedAndNotQueued) {
  Connect();
  At(2).handler.hold = true;
  size_t refused = 0;
  const size_t kRequests = 100;  // of 512 KiB: 50 MiB
  for (size_t i = 0; i < kRequests; ++i) {
    world_.group.Spawn("request", [&] {
      const auto reply =
          At(1).transport.Execute(NodeId(2), {std::string(512 << 10, 'x')}, world_.env.After(60s));
      if (absl::IsResourceExhausted(reply.status())) ++refused;
    });
    world_.RunFor(1ms);
  }
  EXPECT_EQ(At(2).handler.executing, 64) << "32 MiB of commands";
  EXPECT_EQ(refused, kRequests - 64);
  EXPECT_THAT(At(1).handler.lost, IsEmpty()) << "the link itself is in good health";
  At(2).handler.Release();
  world_.RunFor(1ms);
  EXPECT_TRUE(Execute("it").ok()) << "there is room again";
}

TEST_F(LinkTest, ASlowPeerCostsBoundedMemory) {
  Connect();
  // It takes nothing any more: its end of the stream is full, and so is our queue at last.
  raft::AppendRequest append{Index(4), Term(3), Index(3), 0, 0, {}};
  append.entries.push_back(
      {Index(5), Term(3), raft::EntryKind::kCommand, raft::MakePayload(std::string(1 << 20, 'x'))});
  // Without giving way, nothing is written.
  for (int i = 0; i < 64; ++i) {
    At(1).transport.Send({NodeId(1), NodeId(2), Term(3), append});
  }
  EXPECT_TRUE(absl::IsResourceExhausted(Execute(std::string(1 << 20, 'x')).status()));
  world_.RunFor(1s);
  EXPECT_EQ(At(2).handler.messages.size(), 15u) << "of a queue of 16 MiB, frames included";
  EXPECT_TRUE(Execute("it").ok()) << "drained";
}

TEST_F(LinkTest, AForgottenServerIsDialledNoMoreUntilItIsLearntAgain) {
  Connect();
  At(1).transport.Forget(NodeId(2));
  world_.RunFor(10s);
  EXPECT_THAT(At(1).handler.lost, ElementsAre("2 given up"));
  EXPECT_TRUE(absl::IsUnavailable(Execute("it").status()));
  EXPECT_EQ(At(2).handler.introductions, 2);
  At(1).transport.Learn(NodeId(2), AddressOf(2));
  world_.RunFor(1ms);
  EXPECT_TRUE(Execute("it").ok());
}

TEST_F(LinkTest, NobodySpeaksForAnother) {
  world_.OnFiber([&] {
    FakeHandler other(world_.scheduler, 3);
    auto introduced =
        Dialer(world_.env, other, {}).Introduce(AddressOf(1), Purpose::kLink, {}, Instant::Never());
    const Envelope lie{.body = Vote(2, 1)};
    ASSERT_TRUE(introduced->connection->SendNow(lie, Instant::Never()).ok());
    EXPECT_FALSE(introduced->connection->Receive(world_.env.After(1s)).ok());
  });
  EXPECT_THAT(At(1).handler.messages, IsEmpty());
  ASSERT_FALSE(world_.logger.lines.empty());
  EXPECT_THAT(world_.logger.lines.back(), HasSubstr("speaks for"));
}

TEST_F(LinkTest, AStrangerCannotMakeUsHoldMuch) {
  world_.OnFiber([&] {
    auto stream = *world_.network.Dial(AddressOf(1), Instant::Never());
    Connection connection(world_.env, std::move(stream));
    FakeHandler other(world_.scheduler, 3);
    server::Introduction long_one = other.Introduce();
    long_one.name.assign(1 << 20, 'x');
    (void)connection.SendNow({.body = Hello{long_one}}, world_.env.After(1s));
    const auto reply = connection.Receive(world_.env.After(1s));
    EXPECT_FALSE(reply.ok() && std::holds_alternative<Hello>(reply->body));
  });
  EXPECT_EQ(At(1).handler.introductions, 0);
}

TEST_F(LinkTest, StrangersDoNotFillTheLog) {
  const auto disturb = [&] {
    world_.logger.lines.clear();
    for (int i = 0; i < 100; ++i) {
      auto stream = *world_.network.Dial(AddressOf(1), Instant::Never());
      (void)stream->Write("GET / HTTP/1.1\r\nHost: x\r\n\r\n", world_.env.After(1s));
      char byte;
      while (stream->Read(absl::MakeSpan(&byte, 1), world_.env.After(1s)).value_or(0) > 0) {
      }
    }
    EXPECT_EQ(world_.logger.lines.size(), 10);
    EXPECT_THAT(world_.logger.lines.front(), HasSubstr("refused a connection from"));
    EXPECT_THAT(world_.logger.lines.back(), HasSubstr("more is not logged"));
  };
  world_.OnFiber(disturb);
  world_.RunFor(10s);
  world_.OnFiber(disturb);
}

// The address of a dead server was given to one that has nothing to do with it.
TEST_F(LinkTest, AnotherServerAtTheAddressIsNotTakenForThePeer) {
  Stop(2);
  StartAt(AddressOf(2), 3);
  At(1).transport.Learn(NodeId(2), AddressOf(2));
  world_.RunFor(1s);
  EXPECT_TRUE(absl::IsUnavailable(Execute("it").status()));
  EXPECT_EQ(At(3).handler.introductions, 0) << "it need not know who was looking for whom";
  EXPECT_EQ(At(1).handler.introductions, 0);
  EXPECT_THAT(world_.logger.lines,
              Contains(HasSubstr("this address is now that of server \"n3\"")));
}

TEST_F(LinkTest, APeerThatHasMovedIsFoundWhateverWasHeardLast) {
  Connect();
  Stop(2);
  StartAt(AddressOf(9), 2);
  At(1).transport.Learn(NodeId(2), AddressOf(9));
  At(1).transport.Learn(NodeId(2), AddressOf(8));  // nobody has ever been there
  At(1).transport.Learn(NodeId(2), AddressOf(2));
  world_.RunFor(250ms);
  EXPECT_TRUE(Execute("it").ok());
  // The other way, and somebody else is where it was.
  Stop(2);
  StartAt(AddressOf(9), 3);
  StartAt(AddressOf(2), 2);
  world_.RunFor(250ms);
  EXPECT_TRUE(Execute("it").ok());
}

TEST_F(LinkTest, OnlyWhoHasTheJoinSecretIsHeard) {
  const std::string secret = "correct horse battery staple";
  Stop(1);
  StartAt(AddressOf(1), 1, secret);
  const auto talk = [&](const std::string& others) {
    Stop(2);
    StartAt(AddressOf(2), 2, others);
    world_.logger.lines.clear();
    Connect();
    return Execute("it").ok();
  };
  EXPECT_TRUE(talk(secret));
  EXPECT_FALSE(talk("another secret, just as long"));
  EXPECT_THAT(world_.logger.lines, Contains(HasSubstr("has another join secret"))) << "here";
  EXPECT_THAT(world_.logger.lines, Contains(HasSubstr("refused us"))) << "and there";
  EXPECT_FALSE(talk(""));
  EXPECT_THAT(world_.logger.lines, Contains(HasSubstr("has no join secret")));
  EXPECT_EQ(At(2).handler.introductions, 0);
  EXPECT_TRUE(talk(secret)) << "refusals end with their reason";
}

// Somebody between two servers passes on what they say, to be taken for one of them elsewhere.
TEST_F(LinkTest, AProofIsGoodForTheServerThatWasMeantOnly) {
  const std::string secret = "correct horse battery staple";
  for (const uint64_t id : {1, 2}) Stop(id), StartAt(AddressOf(id), id, secret);
  auto listener = *world_.network.Listen(AddressOf(8));
  world_.OnFiber([&] {
    At(1).transport.Learn(NodeId(8), AddressOf(8));  // which is gone
    Connection from(world_.env, *listener->Accept(Instant::Never()));
    Connection to(world_.env, *world_.network.Dial(AddressOf(2), Instant::Never()));
    const auto pass = [&](Connection& a, Connection& b) {
      ASSERT_TRUE(b.SendNow(*a.Receive(world_.env.After(1s)), Instant::Never()).ok());
    };
    pass(from, to);
    pass(to, from);
    pass(from, to);
    const auto answer = to.Receive(world_.env.After(1s));
    ASSERT_TRUE(answer.ok()) << answer.status();
    EXPECT_TRUE(std::holds_alternative<absl::Status>(answer->body));
  });
  EXPECT_EQ(At(2).handler.introductions, 0);
}

// The same at an address where one server asks who is there: it must not send others astray.
TEST_F(LinkTest, WhatAServerSaysOfItselfArrivesUnchangedOrNotAtAll) {
  const std::string secret = "correct horse battery staple";
  for (const uint64_t id : {1, 2}) Stop(id), StartAt(AddressOf(id), id, secret);
  auto listener = *world_.network.Listen(AddressOf(8));
  const auto change = [](Hello& hello, int field) {
    if (field == 1) hello.introduction.address = AddressOf(8).ToString();
    if (field == 2) hello.introduction.view = {{NodeId(3), "n3", AddressOf(8).ToString()}};
  };
  for (const int field : {0, 1, 2}) {
    world_.group.Spawn(
        "ask", [&] { (void)At(1).transport.Introduce(AddressOf(8), world_.env.After(1s)); });
    world_.OnFiber([&] {
      Connection from(world_.env, *listener->Accept(Instant::Never()));
      Connection to(world_.env, *world_.network.Dial(AddressOf(2), Instant::Never()));
      ASSERT_TRUE(to.SendNow(*from.Receive(world_.env.After(1s)), Instant::Never()).ok());
      ASSERT_TRUE(from.SendNow(*to.Receive(world_.env.After(1s)), Instant::Never()).ok());
      Envelope hello = *from.Receive(world_.env.After(1s));
      change(std::get<Hello>(hello.body), field);
      ASSERT_TRUE(to.SendNow(std::move(hello), Instant::Never()).ok());
      const auto answer = to.Receive(world_.env.After(1s));
      ASSERT_TRUE(answer.ok()) << answer.status();
      EXPECT_EQ(std::holds_alternative<Hello>(answer->body), field == 0) << field;
    });
  }
  EXPECT_EQ(At(2).handler.introductions, 1);
}

TEST_F(LinkTest, SilentStrangersKeepNobodyOut) {
  std::vector<std::unique_ptr<env::Stream>> silent;
  const auto crowd = [&] {
    for (int i = 0; i < 1000; ++i) {
      silent.push_back(*world_.network.Dial(AddressOf(2), Instant::Never()));
    }
  };
  At(2).handler.members = {NodeId(1)};
  world_.OnFiber(crowd);
  const size_t fibers = world_.scheduler.fiber_count();
  EXPECT_LT(fibers, 100u) << "one for each connection that is open";
  Connect();
  EXPECT_TRUE(Execute("it", 1ms).ok());
  world_.OnFiber(crowd);
  EXPECT_TRUE(Execute("it", 1ms).ok());
  EXPECT_THAT(At(1).handler.lost, IsEmpty()) << "a member's connection makes no room for others";
  world_.RunFor(Options().introduction);
  EXPECT_LT(world_.scheduler.fiber_count(), 20u) << "who says nothing is not waited for";
}

TEST_F(LinkTest, AllConnectionsTogetherHaveALimit) {
  std::vector<std::unique_ptr<Connection>> held;
  world_.OnFiber([&] {
    for (uint64_t id = 100; id < 140; ++id) {
      At(2).handler.members.insert(NodeId(id));
      FakeHandler member(world_.scheduler, id);
      Dialer dialer(world_.env, member, {});
      for (size_t i = 0; i < Places::kEachMax / 2; ++i) {
        auto introduced =
            dialer.Introduce(AddressOf(2), Purpose::kSnapshot, NodeId(2), Instant::Never());
        ASSERT_TRUE(introduced.ok()) << introduced.status();
        held.push_back(std::move(introduced->connection));
      }
    }
  });
  world_.RunFor(1ms);
  EXPECT_GT(held.size(), Places::kMax);
  EXPECT_LT(world_.scheduler.fiber_count(), Places::kMax + 20);
  Connect();
  EXPECT_TRUE(Execute("it", 1ms).ok());
}

}  // namespace
}  // namespace konsul::rpc
