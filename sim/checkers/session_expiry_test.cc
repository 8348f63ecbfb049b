#include "sim/checkers/session_expiry.h"

#include <vector>

#include "core/session/session.h"
#include "core/state/command.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace konsul::checkers {
namespace {

using ::testing::HasSubstr;

constexpr char kId[] = "00000000-0000-4000-8000-000000000001";

class SessionExpiryTest : public ::testing::Test {
 protected:
  static std::vector<raft::Entry> Entry(uint64_t index, const auto& command) {
    return {{Index(index), Term(1), raft::EntryKind::kCommand,
             raft::MakePayload(state::EncodeCommand(command))}};
  }
  static session::Expire Expiry(uint64_t renewed) {
    session::Expire expire;
    expire.sessions.push_back({kId, renewed});
    return expire;
  }
  std::string Found() const { return findings_.empty() ? "" : findings_.list()[0].text; }

  Findings findings_;
  Leases leases_;
  SessionExpiry oracle_{leases_, findings_};
};

TEST_F(SessionExpiryTest, AClientIsNotToldThatALivingSessionIsGone) {
  leases_.OnCreated(kId, {.client = "first", .ttl = 10s});
  leases_.OnRenewed(kId, 5s);
  oracle_.OnGone(kId, 15s);
  EXPECT_EQ(Found(), "");
  oracle_.OnGone(kId, 14s);
  EXPECT_THAT(Found(), HasSubstr("first was told at 14 s"));
}

TEST_F(SessionExpiryTest, TimeWithoutALeaderDoesNotCount) {
  session::Create create;
  create.session.id = kId;
  create.session.ttl = 10s;
  oracle_.OnCommit(0s, Entry(1, create));
  oracle_.OnLeader(5s, 1s);
  oracle_.OnAppend(14s, Entry(2, Expiry(1)));
  EXPECT_EQ(Found(), "");
  oracle_.OnAppend(13s, Entry(2, Expiry(1)));
  EXPECT_THAT(Found(), HasSubstr("for 4 s there was no leader"));
}

TEST_F(SessionExpiryTest, WhoEndsItIsToldSo) {
  leases_.OnCreated(kId, {.client = "first", .ttl = 10s});
  leases_.OnGivenUp(kId);
  oracle_.OnGone(kId, 5s);
  EXPECT_EQ(Found(), "");
}

TEST_F(SessionExpiryTest, AProposalComesNotBeforeTheTtlIsOver) {
  session::Create create;
  create.session.id = kId;
  create.session.ttl = 10s;
  oracle_.OnCommit(1s, Entry(5, create));
  oracle_.OnCommit(9s, Entry(5, create));  // by another server
  oracle_.OnAppend(11s, Entry(6, Expiry(5)));
  EXPECT_EQ(Found(), "");
  oracle_.OnCommit(12s, Entry(7, session::Renew{kId}));
  oracle_.OnAppend(22s, Entry(8, Expiry(7)));
  EXPECT_EQ(Found(), "");
  oracle_.OnAppend(21999ms, Entry(8, Expiry(7)));
  EXPECT_THAT(Found(), HasSubstr("which was renewed by entry 7 at 12 s and has a TTL of 10 s"));
  EXPECT_EQ(oracle_.expiries(), 3);
}

TEST_F(SessionExpiryTest, AProposalMeansARenewalThatWas) {
  session::Create create;
  create.session.id = kId;
  create.session.ttl = 1s;
  oracle_.OnCommit(1s, Entry(5, create));
  oracle_.OnAppend(20s, Entry(7, Expiry(6)));
  EXPECT_THAT(Found(), HasSubstr("for its renewal 6, which never was"));
}

}  // namespace
}  // namespace konsul::checkers
