#include "core/server/digest_check.h"

#include "gtest/gtest.h"

namespace konsul::server {
namespace {

DigestCheck After(int rounds, const DigestCheck::Round& round, DigestCheck check = {}) {
  for (int i = 0; i < rounds; ++i) check.Add(round, Instant{0});
  return check;
}

TEST(DigestCheck, OnlyAVerifiedMajorityOutvotesAServer) {
  EXPECT_TRUE(After(4, {3, 1, 2, 2}).diverged());
  EXPECT_TRUE(After(4, {5, 2, 3, 3}).diverged());
  EXPECT_FALSE(After(40, {3, 1, 2, 0}).diverged()) << "all differ";
  EXPECT_FALSE(After(40, {3, 1, 1, 1}).diverged()) << "one is down";
  EXPECT_FALSE(After(40, {4, 2, 2, 2}).diverged()) << "a tie";
  EXPECT_FALSE(After(40, {}).diverged());
  EXPECT_FALSE(After(3, {3, 1, 2, 2}, After(1, {3, 1}, After(3, {3, 1, 2, 2}))).diverged());
}

TEST(DigestCheck, VerificationExpires) {
  EXPECT_TRUE(After(1, {3, 2, 1}).IsVerified(Instant{0} + 9s));
  EXPECT_FALSE(After(1, {3, 2, 1}).IsVerified(Instant{0} + 10s));
  EXPECT_FALSE(After(1, {3, 1}, After(1, {3, 3})).IsVerified(Instant{0}));
}

}  // namespace
}  // namespace konsul::server
