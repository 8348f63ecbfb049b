// How members find out who does not answer: SWIM 3.1 and 4.3, Lifeguard IV.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "tests/support/core/gossip/one_member.h"

namespace konsul::gossip::testing {
namespace {

using ::testing::SizeIs;

class ProbeTest : public OneMemberTest {
 protected:
  // So that each ping is that of a probe.
  ProbeTest() { options_.double_check = false; }

  // Until the next ping, which nobody answers. Who was asked?
  std::pair<env::Endpoint, Ping> NextPing() {
    const int answering = std::exchange(answering_, 0);
    packets_.clear();
    for (int i = 0; i < 1000; ++i) {
      Pass(10ms);
      const auto pings = TakeSent<Ping>();
      if (pings.empty()) continue;
      answering_ = answering;
      return pings.front();
    }
    ADD_FAILURE() << "nobody is asked";
    return {};
  }
};

// ---- Asking.

TEST_F(ProbeTest, EachIsAskedOnceInARound) {
  answering_ = 10;
  StartWith(10);
  Pass(options_.probe_interval * 50);
  const auto pings = TakeSent<Ping>();
  ASSERT_THAT(pings, SizeIs(50));
  // The first round began while members were still coming.
  for (size_t round = 1; round < 5; ++round) {
    std::set<std::string> asked;
    for (size_t i = 0; i < 10; ++i) asked.insert(pings[10 * round + i].second.name);
    EXPECT_THAT(asked, SizeIs(10));
  }
}

TEST_F(ProbeTest, WhoDoesNotAnswerIsAskedThroughOthersAndThenSuspected) {
  StartWith(6);
  const auto [to, ping] = NextPing();
  Pass(options_.probe_timeout);
  const auto requests = TakeSent<PingRequest>();
  ASSERT_THAT(requests, SizeIs(3));
  for (const auto& [helper, request] : requests) {
    EXPECT_NE(helper, to);
    EXPECT_EQ(request.name, ping.name);
    EXPECT_EQ(request.address, to);
  }
  EXPECT_EQ(StateOf(ping.name), State::kAlive);
  Pass(options_.probe_timeout);
  EXPECT_EQ(StateOf(ping.name), State::kSuspect);
  EXPECT_TRUE(Happened(Event::Kind::kSuspected, ping.name));
}

TEST_F(ProbeTest, AnAnswerThroughAnotherOneWillDo) {
  StartWith(6);
  const auto [to, ping] = NextPing();
  Pass(options_.probe_timeout);
  const auto requests = TakeSent<PingRequest>();
  ASSERT_FALSE(requests.empty());
  Receive(requests[0].first, Packet{Ack{requests[0].second.seq}, {}});
  Pass(options_.probe_timeout);
  EXPECT_EQ(StateOf(ping.name), State::kAlive);
  EXPECT_EQ(gossip_->counters().failed_probes, 0);
}

TEST_F(ProbeTest, OnlyWhoIsMeantAnswers) {
  StartWith(1);
  Receive(Address(1), Packet{Ping{5, "self"}, {}});
  Receive(Address(1), Packet{Ping{6, "somebody"}, {}});
  const auto acks = TakeSent<Ack>();
  ASSERT_THAT(acks, SizeIs(1));
  EXPECT_EQ(acks[0].first, Address(1));
  EXPECT_EQ(acks[0].second.seq, 5);
}

// ---- Asking for others.

TEST_F(ProbeTest, AnAnswerIsPassedOn) {
  StartWith(2);
  Receive(Address(1), Packet{PingRequest{5, "m2", Address(2)}, {}});
  const auto pings = TakeSent<Ping>();
  ASSERT_THAT(pings, SizeIs(1));
  EXPECT_EQ(pings[0].first, Address(2));
  Receive(Address(2), Packet{Ack{pings[0].second.seq}, {}});
  const auto acks = TakeSent<Ack>();
  ASSERT_THAT(acks, SizeIs(1));
  EXPECT_EQ(acks[0].first, Address(1));
  EXPECT_EQ(acks[0].second.seq, 5);
}

TEST_F(ProbeTest, SilenceIsToldInTime) {
  StartWith(2);
  Receive(Address(1), Packet{PingRequest{5, "m2", Address(2)}, {}});
  Pass(options_.probe_timeout - 1ms);  // whoever asks waits so long
  const auto nacks = TakeSent<Nack>();
  ASSERT_THAT(nacks, SizeIs(1));
  EXPECT_EQ(nacks[0].first, Address(1));
  EXPECT_EQ(nacks[0].second.seq, 5);
}

TEST_F(ProbeTest, WhoIsAskedBySomebodyThatIsGoneLooksAfterIt) {
  StartWith(3);
  const auto ask = [&](int member) {
    exchanges_.clear();
    Receive(Address(member), Packet{Ping{1, "self"}, {}});
    return exchanges_.size();
  };
  EXPECT_EQ(ask(1), 0u);
  Hear(Doubt(State::kLeft, ProfileOf(1), 10, "m1"));
  EXPECT_EQ(ask(1), 1u);
  EXPECT_EQ(ask(1), 0u) << "not again so soon";
  now_ = now_ + 10s;
  Profile successor = ProfileOf(9);
  successor.address = Address(1);
  Hear(MakeAlive(successor, 10));
  EXPECT_EQ(ask(1), 0u) << "somebody else is there now";
}

// As when all servers were restarted together, and the agents were not.
TEST_F(ProbeTest, WhoHasBegunLatelyLooksAfterStrangersThatAsk) {
  StartWith(2);
  const auto ask = [&](int member) {
    exchanges_.clear();
    Receive(Address(member), Packet{Ping{1, "self"}, {}});
    return exchanges_.size();
  };
  EXPECT_EQ(ask(7), 1u);
  EXPECT_EQ(ask(8), 0u) << "not all at once";
  now_ = now_ + 20s;
  EXPECT_EQ(ask(1), 0u) << "it is a member";
  EXPECT_EQ(ask(8), 1u);
  now_ = now_ + 1min;
  EXPECT_EQ(ask(7), 0u);
}

TEST_F(ProbeTest, PingsForOthersAreLimited) {
  options_.relays_max = 10;
  StartWith(2);
  for (uint32_t i = 0; i < 20; ++i) {
    Receive(Address(1), Packet{PingRequest{i, "m2", Address(2)}, {}});
  }
  EXPECT_THAT(TakeSent<Ping>(), SizeIs(10));
  Pass(options_.probe_interval);
  packets_.clear();
  Receive(Address(1), Packet{PingRequest{21, "m2", Address(2)}, {}});
  EXPECT_THAT(TakeSent<Ping>(), SizeIs(1));
}

// ---- Local health (Lifeguard IV-A).

TEST_F(ProbeTest, SilenceOfTheHelpersIsASignOfOnesOwnFault) {
  StartWith(6);
  NextPing();
  Pass(options_.probe_interval);
  const uint32_t without_nacks = gossip_->health();

  StartWith(6);
  const auto [to, ping] = NextPing();
  Pass(options_.probe_timeout);
  for (const auto& [helper, request] : TakeSent<PingRequest>()) {
    Receive(helper, Packet{Nack{request.seq}, {}});
  }
  Pass(options_.probe_timeout);
  EXPECT_EQ(StateOf(ping.name), State::kSuspect);
  EXPECT_LT(gossip_->health(), without_nacks);
}

TEST_F(ProbeTest, WhoIsInABadStateAsksMoreSlowlyAndWaitsLonger) {
  StartWith(8);
  Pass(1min);  // nobody answers
  EXPECT_EQ(gossip_->health(), options_.health_max);
  StartWith(8);
  while (gossip_->health() < 3) Pass(10ms);
  const auto [to, ping] = NextPing();
  const uint32_t health = gossip_->health();
  Pass(options_.probe_timeout * (1 + health) - 20ms);
  EXPECT_THAT(TakeSent<PingRequest>(), SizeIs(0));
  Receive(to, Packet{Ack{ping.seq}, {}});
  EXPECT_EQ(gossip_->health(), health - 1);
}

TEST_F(ProbeTest, AStoppedProcessGivesOthersTheTimeThatItMissed) {
  StartWith(6);
  const auto [to, ping] = NextPing();
  Hear(Suspect(1, 10, "m2"));
  // Stopped for a minute. The answer is among what arrived meanwhile, but is not read yet.
  now_ = now_ + 1min;
  gossip_->Tick(now_);
  EXPECT_EQ(gossip_->counters().stalls, 1);
  EXPECT_GT(gossip_->health(), 0);
  EXPECT_EQ(StateOf("m1"), State::kSuspect);
  EXPECT_EQ(gossip_->counters().failed_probes, 0);
  Receive(to, Packet{Ack{ping.seq}, {}});
  Hear(Alive(1, 11));
  Pass(1s);
  EXPECT_EQ(gossip_->counters().failed_probes, 0);
  EXPECT_FALSE(Happened(Event::Kind::kFailed, "m1"));
}

TEST_F(ProbeTest, WhatBeginsAfterAStopEndsInItsTime) {
  options_.confirmations = 0;
  StartWith(6);
  now_ = now_ + 1min;
  answering_ = 6;
  Hear(Suspect(1, 10, "m2"));  // before the first Tick
  Pass(options_.suspicion_alpha * options_.probe_interval);
  EXPECT_EQ(StateOf("m1"), State::kFailed);
}

// ---- Suspicions (Lifeguard IV-B and C).

class SuspicionTest : public ProbeTest {
 protected:
  // m1 is suspected by the first, and then by the others. When has it failed?
  Duration TimeToFail(const std::vector<std::string>& accusers) {
    answering_ = 9;
    StartWith(9);
    const Instant began = now_;
    for (const std::string& accuser : accusers) Hear(Suspect(1, 10, accuser));
    while (StateOf("m1") == State::kSuspect) Pass(10ms);
    EXPECT_EQ(StateOf("m1"), State::kFailed);
    return now_ - began;
  }
  const Duration shortest_ = options_.suspicion_alpha * options_.probe_interval;
  const Duration longest_ = options_.suspicion_beta * shortest_;
};

TEST_F(SuspicionTest, IsTheShorterTheMoreShareIt) {
  const Duration alone = TimeToFail({"m2"});
  EXPECT_GE(alone, longest_);
  EXPECT_LT(alone, longest_ + 20ms);
  EXPECT_EQ(TimeToFail({"m2", "m2", "m2", "m2"}), alone);
  const Duration with_one = TimeToFail({"m2", "m3"});
  const Duration with_two = TimeToFail({"m2", "m3", "m4"});
  const Duration with_three = TimeToFail({"m2", "m3", "m4", "m5"});
  // log(2) / log(4) is a half.
  EXPECT_NEAR(ToSeconds(with_one), ToSeconds(longest_ + shortest_) / 2, 0.02);
  EXPECT_LT(with_two, with_one);
  EXPECT_GE(with_three, shortest_);
  EXPECT_LT(with_three, shortest_ + 20ms);
}

TEST_F(SuspicionTest, WithoutTheExtensionItIsAlwaysShort) {
  options_.dynamic_suspicion = false;
  EXPECT_LT(TimeToFail({"m2"}), shortest_ + 20ms);
}

TEST_F(SuspicionTest, OnlyTheFirstFewAreToldToEverybody) {
  StartWith(9);
  for (const char* accuser : {"m2", "m3", "m4", "m5"}) {
    Hear(Suspect(1, 10, accuser));
    Pass(options_.gossip_interval);
    ASSERT_TRUE(Told("m1").has_value());
    EXPECT_EQ(Told("m1")->from, accuser);
  }
  Hear(Suspect(1, 10, "m6"));
  Pass(options_.gossip_interval);
  EXPECT_EQ(Told("m1")->from, "m5");
}

TEST_F(SuspicionTest, ARefutationInTimeEndsIt) {
  StartWith(9);
  Hear(Suspect(1, 10, "m2"));
  Pass(shortest_);
  Hear(Alive(1, 11));
  answering_ = 9;
  Pass(longest_);
  EXPECT_EQ(StateOf("m1"), State::kAlive);
}

TEST_F(SuspicionTest, WhoeverMissedTheRefutationAsksForIt) {
  options_.double_check = true;
  answering_ = 9;
  StartWith(9);
  Hear(Suspect(1, 10, "m2"));
  packets_.clear();
  Pass(shortest_ / 2);
  const auto question = std::find_if(packets_.begin(), packets_.end(), [](const Outgoing& sent) {
    return sent.to == Address(1) && !sent.packet.news.empty() &&
           sent.packet.news[0].state == State::kSuspect;
  });
  ASSERT_NE(question, packets_.end());
  EXPECT_EQ(std::get<Ping>(question->packet.body).name, "m1");
  Receive(Address(1), Packet{Ack{std::get<Ping>(question->packet.body).seq}, {Alive(1, 11)}});
  EXPECT_EQ(StateOf("m1"), State::kAlive);
}

TEST_F(SuspicionTest, AMassFailureCausesNoFloodAndNoLongTurn) {
  options_.double_check = true;
  StartWith(5000);
  for (int i = 1; i <= 5000; ++i) Hear(Suspect(i, 10, "m0"));
  packets_.clear();
  Pass(10s);  // one round of re-probes
  const size_t pings = TakeSent<Ping>().size();
  EXPECT_GE(pings, 512);
  EXPECT_LE(pings, 512 + 10);
  for (const Instant end = now_ + 2min; now_ < end;) {
    now_ = std::max(now_, gossip_->NextDeadline());
    gossip_->Tick(now_);
    ASSERT_LE(gossip_->TakeReady().events.size(), options_.members_per_turn);
  }
  EXPECT_EQ(gossip_->members_failed(), 5000);
}

TEST_F(SuspicionTest, WhoIsSuspectedIsToldWithTheNextPing) {
  answering_ = 9;
  StartWith(9);
  Hear(Suspect(1, 10, "m2"));
  Pass(3s);  // all news have been told
  while (true) {
    packets_.clear();
    Pass(10ms);
    const auto ping = std::find_if(packets_.begin(), packets_.end(), [](const Outgoing& sent) {
      return sent.to == Address(1) && std::holds_alternative<Ping>(sent.packet.body);
    });
    if (ping == packets_.end()) continue;
    ASSERT_FALSE(ping->packet.news.empty());
    EXPECT_EQ(ping->packet.news[0].name, "m1");
    EXPECT_EQ(ping->packet.news[0].state, State::kSuspect);
    break;
  }
}

}  // namespace
}  // namespace konsul::gossip::testing
