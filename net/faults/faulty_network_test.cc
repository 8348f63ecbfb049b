#include "net/faults/faulty_network.h"

#include <memory>
#include <string>
#include <vector>

#include "tests/support/net/faults/fixture.h"

namespace konsul::faults {
namespace {

constexpr Instant kNever = Instant::Never();
constexpr absl::string_view kSend = R"("Send":true,)";
constexpr absl::string_view kReceive = R"("Receive":true,)";

class NetworkTest : public FaultTest {
 protected:
  Entry Shape(absl::string_view id, absl::string_view direction, absl::string_view fields,
              absl::string_view lease = "10m") {
    const std::string peers = R"("Peers":["10.0.0.2:8300","10.0.0.1:9000"],)";
    return Put(id, Body("network", absl::StrCat(peers, direction, fields), lease));
  }

  Duration RoundTrip(env::Stream& stream, const std::string& data = "ping") {
    return Time([&] {
      EXPECT_TRUE(stream.Write(data, kNever).ok());
      EXPECT_EQ(sim::ReadBytes(stream, data.size()), data);
    });
  }

  // Sends to a socket of this host, and returns how many datagrams arrive within `wait` of the
  // last.
  int Datagrams(const env::Env& env, int count, Duration wait, size_t size = 1) {
    const auto to = env.network.Bind({"10.0.0.1", 9000}).value();
    const auto from = env.network.Bind({"10.0.0.1", 0}).value();
    int received = 0;
    fiber::Group group(env.scheduler);
    group.Spawn("receiver", [&] {
      while (to->Receive(kNever).ok()) ++received;
    });
    for (int i = 0; i < count; ++i) {
      EXPECT_TRUE(from->Send(to->local(), std::string(size, 'x')).ok());
      EXPECT_TRUE(env.Sleep(100us).ok());
    }
    EXPECT_TRUE(env.Sleep(wait).ok());
    return received;
  }
};

TEST_F(NetworkTest, FaultsReachOpenStreamsToTheirPeersOnlyAndAddUp) {
  Run([&](const env::Env& env) {
    const auto stream = env.network.Dial(kPeer, kNever).value();
    const auto other = env.network.Dial(kOtherPeer, kNever).value();
    Shape("a", kSend, R"("Delay":"100ms")");
    Shape("b", kSend, R"("Delay":"200ms")");
    Shape("c", kReceive, R"("Delay":"400ms")");
    EXPECT_THAT(RoundTrip(*stream), About(700ms));
    EXPECT_THAT(RoundTrip(*other), About(0s));
    EXPECT_THAT(Time([&] { EXPECT_TRUE(env.network.Dial(kPeer, kNever).ok()); }), About(300ms));
    EXPECT_GE(Remove("a"), 2);
    EXPECT_THAT(RoundTrip(*stream), About(600ms));
    EXPECT_EQ(Remove("c"), 2);
    Remove("b");
    EXPECT_THAT(RoundTrip(*stream), About(0s));
    EXPECT_THAT(RoundTrip(*stream), About(0s));
  });
}

TEST_F(NetworkTest, DelayDoesNotLimitThroughput) {
  Run([&](const env::Env& env) {
    const auto stream = env.network.Dial(kPeer, kNever).value();
    Shape("a", absl::StrCat(kSend, kReceive), R"("Delay":"1s")");
    const auto pipeline = [&] {
      for (int i = 0; i < 100; ++i) {
        ASSERT_TRUE(stream->Write("x", kNever).ok());
        ASSERT_TRUE(env.Sleep(1ms).ok());
      }
      EXPECT_EQ(sim::ReadBytes(*stream, 100).size(), 100);
    };
    EXPECT_THAT(Time(pipeline), About(2099ms));
  });
}

TEST_F(NetworkTest, ACutHoldsBytesAndDialsUntilItsLeaseEnds) {
  Run([&](const env::Env& env) {
    const auto stream = env.network.Dial(kPeer, kNever).value();
    for (const absl::string_view direction : {kSend, kReceive}) {
      Shape("cut", direction, R"("Cut":true)", "5s");
      ASSERT_TRUE(stream->Write("ping", kNever).ok());
      char byte = 0;
      EXPECT_TRUE(absl::IsDeadlineExceeded(stream->Read({&byte, 1}, env.After(1s)).status()));
      EXPECT_THAT(Time([&] { EXPECT_EQ(sim::ReadBytes(*stream, 4), "ping"); }), About(4s));
      EXPECT_EQ(Remove("cut"), 1);
    }
    Shape("cut", kSend, R"("Cut":true)", "5s");
    EXPECT_TRUE(absl::IsDeadlineExceeded(env.network.Dial(kPeer, env.After(1s)).status()));
    EXPECT_THAT(Time([&] { EXPECT_TRUE(env.network.Dial(kPeer, kNever).ok()); }), About(4s));
  });
}

TEST_F(NetworkTest, HealingReleasesHeldBytesButNotThoseOfAnotherFault) {
  Run([&](const env::Env& env) {
    const auto stream = env.network.Dial(kPeer, kNever).value();
    for (const char* fields : {R"("Delay":"10m")", R"("Rate":1)", R"("LossPPM":1000000)"}) {
      Shape("first", kSend, fields, "1s");
      EXPECT_THAT(RoundTrip(*stream, std::string(1000, 'x')), About(1s)) << fields;
      Shape("first", kSend, fields, "1s");
      Shape("cut", kSend, R"("Cut":true)", "3s");
      EXPECT_THAT(RoundTrip(*stream), About(3s)) << fields;
      Remove("first");
    }
  });
}

TEST_F(NetworkTest, ACutThatBeginsDuringAWaitForBandwidthHoldsTheBytes) {
  Run([&](const env::Env& env) {
    const auto stream = env.network.Dial(kPeer, kNever).value();
    Shape("rate", kSend, R"("Rate":1)");
    ASSERT_TRUE(stream->Write("x", kNever).ok());
    ASSERT_TRUE(env.Sleep(500ms).ok());
    Shape("cut", kSend, R"("Cut":true)", "3s");
    EXPECT_THAT(Time([&] { EXPECT_EQ(sim::ReadBytes(*stream, 1), "x"); }), About(3s));
  });
}

TEST_F(NetworkTest, FullQueuesPushBack) {
  Run([&](const env::Env& env) {
    const std::string part(kChunkBytesMax, 'x');
    for (const absl::string_view direction : {kSend, kReceive}) {
      const auto stream = env.network.Dial(kPeer, kNever).value();
      Shape("cut", direction, R"("Cut":true)");
      fiber::Group group(env.scheduler);
      size_t written = 0;
      std::string echoed;
      group.Spawn("reader", [&] { echoed = sim::ReadBytes(*stream, kQueuedBytesMax); });
      while (stream->Write(part, env.After(1s)).ok()) {
        written += part.size();
        ASSERT_LT(written, (direction == kSend ? 2 : 32) * kQueuedBytesMax);
      }
      EXPECT_GE(written, kQueuedBytesMax);
      Remove("cut");
      group.Join();
      EXPECT_EQ(echoed.size(), kQueuedBytesMax);
    }
  });
}

TEST_F(NetworkTest, StreamsShareTheRate) {
  Run([&](const env::Env& env) {
    const auto first = env.network.Dial(kPeer, kNever).value();
    const auto second = env.network.Dial(kPeer, kNever).value();
    const std::string data(50'000, 'x');
    for (const absl::string_view direction : {kSend, kReceive}) {
      Shape("rate", direction, R"("Rate":10000)");
      EXPECT_THAT(RoundTrip(*first, data), About(4990ms, 30ms));
      fiber::Group group(env.scheduler);
      group.Spawn("second", [&] { EXPECT_THAT(RoundTrip(*second, data), About(9900ms, 150ms)); });
      EXPECT_THAT(RoundTrip(*first, data), About(9900ms, 150ms));
      group.Join();
      Remove("rate");
    }
  });
}

TEST_F(NetworkTest, LossDelaysAStreamByRetransmissions) {
  Run([&](const env::Env& env) {
    const auto stream = env.network.Dial(kPeer, kNever).value();
    Shape("loss", kSend, R"("LossPPM":200000)");
    uint64_t late = 0;
    for (int i = 0; i < 500; ++i) late += RoundTrip(*stream) >= 200ms ? 1 : 0;
    EXPECT_NEAR(late, 100, 30);
    EXPECT_EQ(Remove("loss"), late);
  });
}

TEST_F(NetworkTest, BytesStayInOrderWhileFaultsComeAndGo) {
  Run([&](const env::Env& env) {
    const std::vector<std::string> faults = {R"("Cut":true)", R"("Delay":"30ms","Jitter":"50ms")",
                                             R"("LossPPM":300000)", R"("Rate":50000)"};
    env::Random random(1);
    std::string data(1 << 20, '\0');
    for (char& c : data) c = static_cast<char>(random.Next());
    const auto stream = env.network.Dial(kPeer, kNever).value();
    fiber::Group group(env.scheduler);
    group.Spawn("faults", [&] {
      while (env.Sleep(Duration(random.Below(200'000'000))).ok()) {
        const uint64_t which = random.Below(2 * faults.size());
        Shape(absl::StrCat(which), which % 2 == 0 ? kSend : kReceive, faults[which / 2], "150ms");
      }
    });
    group.Spawn("writer", [&] {
      for (absl::string_view rest = data; !rest.empty() && env.Sleep(20ms).ok();) {
        const absl::string_view part = rest.substr(0, random.Below(2000));
        ASSERT_TRUE(stream->Write(part, kNever).ok());
        rest.remove_prefix(part.size());
      }
      stream->CloseWrite();
    });
    EXPECT_TRUE(sim::ReadBytes(*stream, data.size() + 1) == data);
    for (const Entry& entry : faulty_->List()) EXPECT_GT(entry.count, 0) << entry.id;
  });
}

TEST_F(NetworkTest, ADroppedStreamStillDeliversItsBytesAndItsEnd) {
  Run([&](const env::Env& env) {
    const auto listener = env.network.Listen({"10.0.0.1", 9000}).value();
    auto stream = env.network.Dial(listener->local(), kNever).value();
    const auto accepted = listener->Accept(kNever).value();
    Shape("cut", kSend, R"("Cut":true)", "2s");
    ASSERT_TRUE(stream->Write("la", kNever).ok());
    stream->WriteLast("st");
    stream.reset();
    EXPECT_THAT(Time([&] { EXPECT_EQ(sim::ReadBytes(*accepted, 100), "last"); }), About(2s));
    ASSERT_TRUE(env.Sleep(1s).ok());
    EXPECT_EQ(env.scheduler.fiber_count(), 1);
  });
}

TEST_F(NetworkTest, ResetClosesStreamsOnceAndWakesTheirFibers) {
  Run([&](const env::Env& env) {
    const auto stream = env.network.Dial(kPeer, kNever).value();
    const auto other = env.network.Dial(kOtherPeer, kNever).value();
    Shape("cut", kReceive, R"("Cut":true)");
    ASSERT_TRUE(stream->Write("held", kNever).ok());
    fiber::Group group(env.scheduler);
    group.Spawn("reader", [&] {
      char byte = 0;
      EXPECT_TRUE(absl::IsUnavailable(stream->Read({&byte, 1}, kNever).status()));
    });
    ASSERT_TRUE(env.Sleep(1s).ok());
    EXPECT_EQ(Shape("reset", "", R"("Reset":true)").count, 1);
    EXPECT_THAT(Time([&] { group.Join(); }), About(0s));
    EXPECT_TRUE(absl::IsUnavailable(stream->Write("x", kNever)));
    RoundTrip(*other);
    EXPECT_EQ(env.scheduler.fiber_count(), 1);
    Remove("cut");
    const auto again = env.network.Dial(kPeer, kNever).value();
    EXPECT_EQ(Shape("reset", "", R"("Reset":true)").count, 1);
    RoundTrip(*again);
  });
}

TEST_F(NetworkTest, DatagramsAreDroppedOrDelayed) {
  Run([&](const env::Env& env) {
    const auto arrive = [&](absl::string_view direction, absl::string_view fields, int count,
                            Duration wait, size_t size = 1) {
      faulty_->HealAll();
      Shape("f", direction, fields);
      return Datagrams(env, count, wait, size);
    };
    EXPECT_EQ(arrive(kSend, R"("Cut":true)", 10, 1s), 0);
    EXPECT_EQ(Remove("f"), 10);
    EXPECT_EQ(arrive(kReceive, R"("Cut":true)", 10, 1s), 10);
    const int lucky = arrive(kSend, R"("LossPPM":300000)", 1000, 1s);
    EXPECT_NEAR(lucky, 700, 50);
    EXPECT_EQ(Remove("f"), 1000 - lucky);
    EXPECT_EQ(arrive(kSend, R"("Delay":"1s")", 10, 990ms), 0);
    EXPECT_EQ(arrive(kSend, R"("Delay":"1s")", 10, 1010ms), 10);
    EXPECT_NEAR(arrive(kSend, R"("Delay":"10s","Jitter":"5s")", 200, 10s), 100, 25);
    EXPECT_EQ(arrive(kSend, R"("Delay":"10s","Jitter":"5s")", 2000, 20s), kDelayedDatagramsMax);
    EXPECT_EQ(arrive(kSend, R"("Rate":1000)", 100, 10s, 100), 11);  // a backlog of one second
  });
}

TEST_F(NetworkTest, AConnectionWaitsWhileAcceptFails) {
  Run([&](const env::Env& env) {
    const auto listener = env.network.Listen({"10.0.0.1", 9000}).value();
    Put("fd", Body("no-descriptors"));
    EXPECT_TRUE(absl::IsDeadlineExceeded(listener->Accept(env.After(1s)).status()));
    const auto stream = env.network.Dial(listener->local(), kNever).value();
    ASSERT_TRUE(stream->Write("early", kNever).ok());
    EXPECT_TRUE(absl::IsResourceExhausted(listener->Accept(kNever).status()));
    EXPECT_TRUE(absl::IsResourceExhausted(listener->Accept(kNever).status()));
    EXPECT_EQ(Remove("fd"), 2);
    EXPECT_EQ(sim::ReadBytes(*listener->Accept(kNever).value(), 5), "early");
  });
}

}  // namespace
}  // namespace konsul::faults
