// What members believe of what they are told (SWIM 4.2), and how they part.
#include <gtest/gtest.h>

#include "tests/support/core/gossip/one_member.h"

namespace konsul::gossip::testing {
namespace {

class NewsTest : public OneMemberTest {
 protected:
  News AboutSelf(State state, uint64_t incarnation) {
    return Doubt(state, gossip_->self(), incarnation, "m1");
  }
};

TEST_F(NewsTest, ASuspicionAboutOneselfIsRefutedInAGreaterIncarnation) {
  StartWith(3);
  for (const State state : {State::kSuspect, State::kFailed, State::kLeft}) {
    const uint64_t before = gossip_->Find("self")->incarnation;
    packets_.clear();
    Hear(AboutSelf(state, before));
    Pass(options_.gossip_interval);
    ASSERT_TRUE(Told("self").has_value());
    EXPECT_EQ(Told("self")->state, State::kAlive);
    EXPECT_EQ(Told("self")->incarnation, before + 1);
    EXPECT_EQ(StateOf("self"), State::kAlive);
  }
  EXPECT_EQ(gossip_->counters().refutations, 3);
}

TEST_F(NewsTest, AnOldSuspicionAboutOneselfIsNotWorthAnAnswer) {
  StartWith(3);
  const uint64_t before = gossip_->Find("self")->incarnation;
  Hear(AboutSelf(State::kSuspect, before - 1));
  EXPECT_EQ(gossip_->Find("self")->incarnation, before);
  EXPECT_EQ(gossip_->counters().refutations, 0);
}

TEST_F(NewsTest, NobodyIsSilencedByAnIncarnationThatCannotBe) {
  StartWith(3);
  const uint64_t before = gossip_->Find("self")->incarnation;
  Hear(AboutSelf(State::kSuspect, uint64_t{1} << 56));
  Hear(Suspect(1, uint64_t{1} << 56, "m2"));
  EXPECT_EQ(gossip_->Find("self")->incarnation, before);
  EXPECT_EQ(StateOf("m1"), State::kAlive);
  News unknown = MakeAlive(ProfileOf(9), uint64_t{1} << 56);
  unknown.state = State::kFailed;
  gossip_->Merge(now_, {unknown});
  EXPECT_FALSE(gossip_->Find("m9").has_value());
}

TEST_F(NewsTest, ASuspicionAtTheHighestAcceptedIncarnationCanBeRefuted) {
  StartWith(3);
  uint64_t highest = 0;
  for (uint64_t bit = uint64_t{1} << 55; bit != 0; bit >>= 1) {
    Hear(Suspect(1, highest | bit, "m2"));
    if (gossip_->Find("m1")->incarnation == (highest | bit)) highest |= bit;
  }
  ASSERT_EQ(StateOf("m1"), State::kSuspect);
  Pass(1ms);
  Hear(Alive(1, highest + 1));
  EXPECT_EQ(StateOf("m1"), State::kAlive);
}

// Its own incarnation is that of 1970, those of the others are 56 years ahead.
TEST_F(NewsTest, AWrongClockAtTheStartHidesNobody) {
  constexpr uint64_t kIn2026 = 1'780'000'000'000;
  Start();
  Hear(Alive(1, kIn2026));
  EXPECT_EQ(StateOf("m1"), State::kAlive);
  gossip_->Merge(now_, {Alive(2, kIn2026)});
  EXPECT_EQ(StateOf("m2"), State::kAlive);
  Hear(AboutSelf(State::kFailed, kIn2026));  // of its process before
  EXPECT_EQ(gossip_->Find("self")->incarnation, kIn2026 + 1);

  // Nor is this node hidden from the others when its clock shows the year 2200.
  gossip_ = std::make_unique<Gossip>(options_, MakeProfile("late", "10.0.0.101", 7'258'000'000'000),
                                     env::Random(7), now_);
  const News late = gossip_->StateBeyond(now_, {}).front();
  Start();
  Hear(late);
  EXPECT_EQ(StateOf("late"), State::kAlive);
}

TEST_F(NewsTest, WhoeverIsBackWithAnOldIncarnationIsTold) {
  StartWith(3);
  Hear(Doubt(State::kFailed, ProfileOf(1), 100, "m2"));
  packets_.clear();
  Hear(Alive(1, 50));  // its clock was set back
  EXPECT_EQ(StateOf("m1"), State::kFailed);
  ASSERT_TRUE(Told("m1").has_value());
  EXPECT_EQ(packets_.back().to, Address(1));
  EXPECT_EQ(Told("m1")->incarnation, 100);
}

TEST_F(NewsTest, OnlyAGreaterIncarnationRefutes) {
  StartWith(3);
  Hear(Suspect(1, 10, "m2"));
  EXPECT_EQ(StateOf("m1"), State::kSuspect);
  Hear(Alive(1, 10));
  EXPECT_EQ(StateOf("m1"), State::kSuspect);
  Hear(Alive(1, 11));
  EXPECT_EQ(StateOf("m1"), State::kAlive);
  EXPECT_TRUE(Happened(Event::Kind::kRefuted, "m1"));
  Hear(Suspect(1, 10, "m2"));  // an echo
  EXPECT_EQ(StateOf("m1"), State::kAlive);
}

TEST_F(NewsTest, OfOneIncarnationTheWorstIsBelieved) {
  StartWith(3);
  Hear(Doubt(State::kFailed, ProfileOf(1), 10, "m2"));
  EXPECT_EQ(StateOf("m1"), State::kFailed);
  Hear(Suspect(1, 10, "m3"));
  Hear(Alive(1, 10));
  EXPECT_EQ(StateOf("m1"), State::kFailed);
  Hear(Doubt(State::kLeft, ProfileOf(1), 10, "m1"));
  EXPECT_EQ(StateOf("m1"), State::kLeft);
  Hear(Alive(1, 11));
  EXPECT_EQ(StateOf("m1"), State::kAlive);
  EXPECT_EQ(gossip_->members_up(), 4);
}

TEST_F(NewsTest, WhoeverHasLeftIsNotSuspectedAndOthersAreTold) {
  StartWith(3);
  Hear(Doubt(State::kLeft, ProfileOf(1), 10, "m1"));
  EXPECT_TRUE(Happened(Event::Kind::kLeft, "m1"));
  Pass(10s);  // the good-bye has been told often enough
  packets_.clear();
  Hear(Suspect(1, 10, "m2"));
  Pass(options_.gossip_interval);
  EXPECT_EQ(StateOf("m1"), State::kLeft);
  ASSERT_TRUE(Told("m1").has_value());
  EXPECT_EQ(Told("m1")->state, State::kLeft);
}

TEST_F(NewsTest, GoneMembersAreForgottenAfterTheirTime) {
  answering_ = 3;
  StartWith(3);
  Hear(Doubt(State::kLeft, ProfileOf(1), 10, "m1"));
  Hear(Doubt(State::kFailed, ProfileOf(2), 10, "m3"));
  Pass(options_.reap_left - 1s);
  EXPECT_EQ(gossip_->members_known(), 4);
  Pass(2s);
  EXPECT_FALSE(gossip_->Find("m1").has_value());
  EXPECT_TRUE(Happened(Event::Kind::kReaped, "m1"));
  Pass(options_.reap_failed - options_.reap_left);
  EXPECT_FALSE(gossip_->Find("m2").has_value());
  EXPECT_EQ(gossip_->members_known(), 2);
}

TEST_F(NewsTest, AGoodByeIsToldUntilEverybodyMayKnow) {
  answering_ = 3;
  StartWith(3);
  gossip_->Leave(now_);
  EXPECT_FALSE(gossip_->has_left(now_));
  Pass(options_.gossip_interval);
  ASSERT_TRUE(Told("self").has_value());
  EXPECT_EQ(Told("self")->state, State::kLeft);
  Hear(AboutSelf(State::kLeft, kSince));  // its own good-bye comes back
  Pass(2s);
  EXPECT_TRUE(gossip_->has_left(now_));
  EXPECT_EQ(StateOf("self"), State::kLeft);
  EXPECT_TRUE(TakeSent<Ping>().empty());
}

TEST_F(NewsTest, WhoeverIsAloneLeavesAtOnce) {
  Start();
  gossip_->Leave(now_);
  EXPECT_TRUE(gossip_->has_left(now_));
}

TEST_F(NewsTest, AnotherOneCanBeDeclaredToHaveLeft) {
  StartWith(3);
  Hear(Doubt(State::kFailed, ProfileOf(1), 10, "m2"));
  ASSERT_TRUE(gossip_->ForceLeave(now_, "m1").ok());
  EXPECT_EQ(StateOf("m1"), State::kLeft);
  EXPECT_TRUE(absl::IsNotFound(gossip_->ForceLeave(now_, "nobody")));
  EXPECT_TRUE(gossip_->ForceLeave(now_, "self").ok());
  EXPECT_EQ(StateOf("self"), State::kAlive) << "as whoever is up";
}

TEST_F(NewsTest, WhoHadLeftAndDiesLaterHasFailed) {
  StartWith(3);
  Hear(Doubt(State::kLeft, ProfileOf(1), 10, "m1"));
  // It came back in incarnation 20, of which this node has not heard.
  Hear(Suspect(1, 20, "m2"));
  EXPECT_EQ(gossip_->Find("m1")->incarnation, 10u);
  Hear(Doubt(State::kFailed, ProfileOf(1), 20, "m2"));
  EXPECT_EQ(StateOf("m1"), State::kFailed);
  Hear(Doubt(State::kLeft, ProfileOf(1), 30, "m1"));
  EXPECT_EQ(StateOf("m1"), State::kLeft);
  News failed = Doubt(State::kFailed, ProfileOf(1), 40, "m2");
  failed.profile = std::make_shared<const Profile>(ProfileOf(1));
  gossip_->Merge(now_, {failed});
  EXPECT_EQ(StateOf("m1"), State::kFailed);
}

TEST_F(NewsTest, APrunedMemberIsNotShownAndSoonForgotten) {
  StartWith(3);
  answering_ = 3;
  const auto shown = [&] {
    size_t members = 0;
    gossip_->ForEachMember([&](const Member&) { ++members; });
    return members;
  };
  Hear(Doubt(State::kLeft, ProfileOf(1), 10, "m1"));
  EXPECT_EQ(shown(), 4u);
  packets_.clear();
  ASSERT_TRUE(gossip_->ForceLeave(now_, "m1", /*prune=*/true).ok());
  EXPECT_EQ(shown(), 3u);
  Pass(options_.gossip_interval);
  ASSERT_TRUE(Told("m1").has_value()) << "or others would bring it back";
  News told = *Told("m1");
  Pass(5min);
  EXPECT_FALSE(gossip_->Find("m1").has_value());

  StartWith(3);
  Hear(std::move(told));
  EXPECT_EQ(shown(), 3u);
}

// After a clock rollback, an earlier process of this node has the greater incarnation.
TEST_F(NewsTest, ALeavingMemberIgnoresTheFailureOfItsEarlierProcess) {
  StartWith(3);
  News earlier = MakeAlive(gossip_->self(), gossip_->Find("self")->incarnation + 1);
  earlier.state = State::kFailed;
  earlier.age = options_.reap_failed - 1s;
  gossip_->Leave(now_);
  gossip_->Merge(now_, {earlier});
  Pass(2s);
  ASSERT_TRUE(gossip_->Find("self").has_value());
  EXPECT_EQ(StateOf("self"), State::kLeft);
}

TEST_F(NewsTest, NewTagsReachTheOthersInANewIncarnation) {
  StartWith(2);
  Profile profile = gossip_->self();
  profile.tags["build"] = "2";
  ASSERT_TRUE(gossip_->Update(now_, profile).ok());
  Pass(options_.gossip_interval);
  ASSERT_TRUE(Told("self").has_value());
  EXPECT_EQ(Told("self")->incarnation, kSince + 1);
  EXPECT_EQ(Told("self")->profile->tags.at("build"), "2");
  // What this process said before is neither news nor somebody else.
  Hear(MakeAlive(MakeProfile("self", "10.0.0.100", kSince), kSince));
  EXPECT_EQ(gossip_->Find("self")->incarnation, kSince + 1);

  profile.name = "other";
  EXPECT_TRUE(absl::IsInvalidArgument(gossip_->Update(now_, profile)));
  profile.name = "self";
  profile.tags["build"] = std::string(Profile::kTextMax, 'x');
  EXPECT_TRUE(absl::IsInvalidArgument(gossip_->Update(now_, profile)));
}

TEST_F(NewsTest, AfterARestartWithTheClockSetBackOneIsBelievedAgain) {
  Start();
  gossip_->Merge(now_, {Alive(1, 10), MakeAlive(MakeProfile("self", "10.0.0.100", 500), 501)});
  Pass(options_.gossip_interval);
  ASSERT_TRUE(Told("self").has_value());
  EXPECT_EQ(Told("self")->incarnation, 502);
}

TEST_F(NewsTest, AMemberTooManyIsRefused) {
  options_.members_max = 3;
  StartWith(3);
  EXPECT_EQ(gossip_->members_known(), 3);
  EXPECT_EQ(gossip_->counters().refused_members, 1);
  EXPECT_FALSE(gossip_->Find("m3").has_value());
}

// ---- Full states.

TEST_F(NewsTest, AFullStateBringsAllMembersButNoNewsOfThem) {
  answering_ = 3;
  StartWith(3);
  Hear(Doubt(State::kFailed, ProfileOf(1), 10, "m2"));
  Hear(Doubt(State::kLeft, ProfileOf(2), 10, "m2"));
  Pass(1min);
  const std::vector<News> state = gossip_->StateBeyond(now_, {});
  ASSERT_EQ(state.size(), 4);

  Start();
  gossip_->Merge(now_, state);
  EXPECT_EQ(gossip_->members_known(), 4);
  EXPECT_EQ(StateOf("m1"), State::kFailed);
  EXPECT_EQ(StateOf("m2"), State::kLeft);
  Pass(options_.gossip_interval);
  EXPECT_TRUE(Told("self").has_value());
  EXPECT_FALSE(Told("m3").has_value());
  // The time that they were gone counts.
  Pass(options_.reap_left - 1min);
  EXPECT_FALSE(gossip_->Find("m2").has_value());
}

TEST_F(NewsTest, OfTwoThatAreGoneTheLaterOneIsRemembered) {
  StartWith(3);
  Hear(Doubt(State::kLeft, ProfileOf(1), 10, "m1"));
  const Profile later = MakeProfile("m1", "10.0.0.50");
  News failed = Doubt(State::kFailed, later, 20, "m2");
  failed.profile = std::make_shared<const Profile>(later);
  gossip_->Merge(now_, {failed});
  EXPECT_EQ(StateOf("m1"), State::kFailed);
  EXPECT_EQ(gossip_->Find("m1")->profile->id, later.id);
}

TEST_F(NewsTest, WhoHasFailedForOthersGetsTheTimeToRefute) {
  StartWith(3);
  News failed = Doubt(State::kFailed, ProfileOf(1), 10, "m2");
  failed.profile = std::make_shared<const Profile>(ProfileOf(1));
  gossip_->Merge(now_, {failed});
  EXPECT_EQ(StateOf("m1"), State::kSuspect);
}

TEST_F(NewsTest, ExchangesAreRareAndGoToMembersThatAreUp) {
  answering_ = 2;
  StartWith(2);
  Hear(Doubt(State::kLeft, ProfileOf(1), 10, "m1"));
  Pass(5min);
  EXPECT_GE(exchanges_.size(), 9);
  EXPECT_LE(exchanges_.size(), 11);
  for (const env::Endpoint& to : exchanges_) EXPECT_EQ(to, Address(2));
}

TEST_F(NewsTest, FailedMembersAreTriedAgain) {
  answering_ = 1;
  StartWith(2);
  Hear(Doubt(State::kFailed, ProfileOf(2), 10, "m1"));
  Pass(5min);
  EXPECT_TRUE(std::count(exchanges_.begin(), exchanges_.end(), Address(2)) > 5);
}

}  // namespace
}  // namespace konsul::gossip::testing
