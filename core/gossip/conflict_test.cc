// Two nodes claim one name.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/gossip/broadcasts.h"
#include "tests/support/core/gossip/one_member.h"

namespace konsul::gossip::testing {
namespace {

using ::testing::SizeIs;

class ConflictTest : public OneMemberTest {
 protected:
  const Profile elder_ = MakeProfile("self", "10.0.0.50", kSince - 1);
  const Profile younger_ = MakeProfile("self", "10.0.0.50", kSince + 1);

  // Somebody says that the name is another one's, who is asked and answers.
  void Meet(const Profile& rival, uint64_t incarnation) {
    packets_.clear();
    Hear(MakeAlive(rival, incarnation));
    const auto pings = TakeSent<Ping>();
    ASSERT_THAT(pings, SizeIs(1));
    EXPECT_EQ(pings[0].first, rival.address);
    Receive(rival.address, Packet{Ack{pings[0].second.seq}, {}});
  }
};

TEST_F(ConflictTest, OldNewsOfANodeThatIsGoneTakesNoNameAway) {
  StartWith(2);
  Hear(MakeAlive(elder_, 700));
  EXPECT_THAT(TakeSent<Ping>(), SizeIs(1));
  EXPECT_TRUE(gossip_->name_is_disputed());
  Pass(2s);
  EXPECT_FALSE(gossip_->name_is_disputed());
  EXPECT_FALSE(gossip_->name_taken_by().has_value());
  EXPECT_EQ(gossip_->Find("self")->incarnation, 701);
}

TEST_F(ConflictTest, WhoeverBeganFirstKeepsTheName) {
  StartWith(2);
  Meet(younger_, 700);
  EXPECT_FALSE(gossip_->name_taken_by().has_value());
  EXPECT_EQ(gossip_->Find("self")->incarnation, 701);
}

// The catalog takes both names for one.
TEST_F(ConflictTest, LettersOfEitherCaseMakeNoOtherName) {
  StartWith(2);
  Meet(MakeProfile("SELF", "10.0.0.50", kSince - 1), 700);
  EXPECT_TRUE(gossip_->name_taken_by().has_value());
}

TEST_F(ConflictTest, WhoeverBeganLaterIsNoMemberUntilTheOtherOneIsGone) {
  answering_ = 2;
  StartWith(2);
  Meet(elder_, 700);
  ASSERT_TRUE(gossip_->name_taken_by().has_value());
  EXPECT_TRUE(gossip_->name_is_disputed());
  EXPECT_EQ(gossip_->name_taken_by()->profile->address, elder_.address);
  EXPECT_TRUE(Happened(Event::Kind::kNameTaken, "self"));
  EXPECT_EQ(gossip_->members_up(), 3);
  Pass(options_.gossip_interval);
  EXPECT_EQ(Told("self")->state, State::kLeft);
  EXPECT_EQ(Told("self")->holder, HolderOf(gossip_->self().id));

  Pass(1min);
  EXPECT_THAT(TakeSent<Ping>(), SizeIs(0));
  Receive(Address(1), Packet{Ping{5, "self"}, {}});
  EXPECT_THAT(TakeSent<Ack>(), SizeIs(0));
  EXPECT_GE(exchanges_.size(), 5);  // it asks whether the name is free

  News failed = Doubt(State::kFailed, elder_, 700, "m1");
  failed.profile = std::make_shared<const Profile>(elder_);
  gossip_->Merge(now_, {failed});
  EXPECT_FALSE(gossip_->name_taken_by().has_value());
  Pass(options_.gossip_interval);
  EXPECT_TRUE(Happened(Event::Kind::kNameRegained, "self"));
  EXPECT_EQ(Told("self")->state, State::kAlive);
  EXPECT_EQ(Told("self")->profile->address, gossip_->self().address);
  EXPECT_GT(Told("self")->incarnation, 700);
}

TEST_F(ConflictTest, OthersKeepWhomTheyKnowAndTellBoth) {
  StartWith(2);
  const Profile claimant = MakeProfile("m1", "10.0.0.50");
  for (int i = 0; i < 3; ++i) Hear(MakeAlive(claimant, 20));
  EXPECT_EQ(gossip_->Find("m1")->profile->address, Address(1));
  ASSERT_THAT(packets_, SizeIs(2));
  EXPECT_EQ(packets_[0].to, Address(1));
  EXPECT_EQ(packets_[0].packet.news[0].profile->address, claimant.address);
  EXPECT_EQ(packets_[1].to, claimant.address);
  EXPECT_EQ(packets_[1].packet.news[0].profile->address, Address(1));

  // When the first one has gone, the name is free.
  Hear(Doubt(State::kFailed, ProfileOf(1), 10, "m2"));
  Hear(MakeAlive(claimant, 20));
  EXPECT_EQ(gossip_->Find("m1")->profile->address, claimant.address);
  // What is said of the first one does not concern the second.
  Hear(Suspect(1, 20, "m2"));
  EXPECT_EQ(StateOf("m1"), State::kAlive);
}

TEST_F(ConflictTest, ARestartedNodeMayHaveMoved) {
  StartWith(2);
  Profile moved = ProfileOf(1);
  moved.address.host = "10.0.0.51";
  moved.since_ms = 11;
  Hear(MakeAlive(moved, 12));
  EXPECT_EQ(gossip_->Find("m1")->profile->address, moved.address);
  EXPECT_EQ(gossip_->counters().name_conflicts, 0);
}

// A node that has moved, and hears that its name and ID are still known at the old address.
class MovedTest : public OneMemberTest {
 protected:
  void SetUp() override {
    Start();
    gossip_->Withhold(/*has_moved=*/true);
    former_ = gossip_->self();
    former_.address.host = "10.0.0.50";
    former_.since_ms = kSince - 1;
    for (const News& news : {MakeAlive(former_, 700), Alive(1, 10), Alive(2, 10)}) Hear(news);
    const auto pings = TakeSent<Ping>();
    ASSERT_THAT(pings, SizeIs(1));
    seq_ = pings[0].second.seq;
  }

  Profile former_;
  uint32_t seq_ = 0;
};

TEST_F(MovedTest, ACopyFindsItsOriginalThroughOtherMembers) {
  EXPECT_FALSE(gossip_->Claim(now_));
  EXPECT_FALSE(gossip_->Claim(now_));
  Hear(Alive(1, 10));
  const auto requests = TakeSent<PingRequest>();
  ASSERT_THAT(requests, SizeIs(2));
  EXPECT_EQ(requests[0].second.address, former_.address);
  Receive(requests[0].first, Packet{Ack{requests[0].second.seq}, {}});
  EXPECT_TRUE(gossip_->is_copy());
}

TEST_F(MovedTest, AProcessWithAnotherKeyKeepsTheNameUntilItHasFailed) {
  gossip_->NoteOtherKey(now_, seq_ + 1);
  EXPECT_FALSE(gossip_->name_taken_by().has_value());
  gossip_->NoteOtherKey(now_, seq_);
  Pass(5s);
  EXPECT_TRUE(gossip_->name_taken_by().has_value());
  Hear(Doubt(State::kFailed, former_, 700, "m1"));
  EXPECT_FALSE(gossip_->name_taken_by().has_value());
}

TEST_F(MovedTest, TheNameMovesWhenNobodyReachesTheOldAddress) {
  EXPECT_FALSE(gossip_->Claim(now_));
  Pass(2s);
  EXPECT_TRUE(gossip_->Claim(now_));
  EXPECT_EQ(gossip_->Find("self")->profile->address, gossip_->self().address);
}

// ---- What rides on a packet (SWIM 4.1).

TEST(BroadcastsTest, WhatWasSentLeastComesFirst) {
  Broadcasts broadcasts;
  const auto take = [&](size_t bytes) {
    std::vector<News> news;
    broadcasts.Take(bytes, 2, news);
    std::string names;
    for (const News& each : news) names += each.name;
    return names;
  };
  News news;
  for (const char* name : {"a", "b", "c"}) {
    news.name = name;
    broadcasts.Add(news);
  }
  const size_t one = WireBytesMax(news);
  EXPECT_EQ(take(one), "c");
  EXPECT_EQ(take(2 * one), "ba");
  news.name = "a";
  news.incarnation = 5;  // replaces what was to be said of it
  broadcasts.Add(news);
  EXPECT_EQ(broadcasts.size(), 3);
  EXPECT_EQ(take(3 * one - 1), "ac");
  EXPECT_FALSE(broadcasts.Has("c"));
  EXPECT_EQ(take(3 * one), "ab");
  EXPECT_TRUE(broadcasts.empty());
}

TEST(ProfileTest, LimitsAreNamed) {
  Profile profile = MakeProfile("m1", "10.0.0.1");
  EXPECT_TRUE(CheckProfile(profile).ok());
  for (size_t i = 0; i < 40; ++i) profile.tags[absl::StrCat(i)] = "";
  EXPECT_EQ(CheckProfile(profile).message(), "member \"m1\" has 40 tags (limit 32)");
  profile = MakeProfile(std::string(200, 'x'), "10.0.0.1");
  EXPECT_EQ(CheckProfile(profile).message(), "the name of a member is 200 bytes long (limit 128)");
  profile = MakeProfile("", "10.0.0.1");
  EXPECT_EQ(CheckProfile(profile).message(), "a member needs a name");
}

}  // namespace
}  // namespace konsul::gossip::testing
