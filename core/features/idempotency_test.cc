// Receipts of exactly-once writes in the state machine.
#include <string>

#include "absl/strings/str_cat.h"
#include "core/idempotency/receipts.h"
#include "core/state/level.h"
#include "core/state/meta.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/core/features/machine.h"

namespace konsul::features {
namespace {

using idempotency::Once;
using idempotency::Receipt;
using idempotency::Rotate;
using ::testing::StartsWith;

class ReceiptTest : public ::testing::Test {
 protected:
  ReceiptTest() { EXPECT_EQ(world.Say(state::RaiseLevel{Once::kLevel}), "ok"); }
  std::string Put(const std::string& key, const char* value = "v") {
    return world.Say(Once{key, 1, "", state::EncodeCommand(kv::Put{"k", value})});
  }

  MachineWorld world;
};

TEST_F(ReceiptTest, AReceiptOutlastsOneRotationButNotTwo) {
  EXPECT_EQ(Put("a", "first"), "ok");
  EXPECT_EQ(world.Say(Rotate{0}), "ok");
  EXPECT_EQ(world.Say(Rotate{0}), "no") << "a repeated command";
  EXPECT_EQ(Put("a", "second"), "ok");
  EXPECT_EQ(world.Show("k"), "first 2/2/0");
  EXPECT_EQ(world.Say(Rotate{1}), "ok");
  EXPECT_EQ(world.Rows(Receipt::kTable), 0u);
  EXPECT_EQ(Put("a", "third"), "ok");
  EXPECT_THAT(world.Show("k"), StartsWith("third"));
}

TEST_F(ReceiptTest, ManyAreDeletedInSteps) {
  for (int i = 0; i < 600; ++i) ASSERT_EQ(Put(absl::StrCat(i)), "ok");
  EXPECT_EQ(world.Say(Rotate{0}), "ok");
  EXPECT_EQ(Put("new"), "ok");
  EXPECT_EQ(world.Say(Rotate{1}), "no");
  EXPECT_EQ(world.Say(Rotate{1}), "ok");
  EXPECT_EQ(world.Rows(Receipt::kTable), 1u);
}

TEST_F(ReceiptTest, AFullGenerationRefusesNewKeysAndStillReplays) {
  EXPECT_EQ(Put("a"), "ok");
  auto txn = world.store().Write();
  ASSERT_TRUE(txn->Put(state::Table::kMeta, idempotency::kMetaBytes,
                       state::EncodeU64(idempotency::kGenerationBytesMax))
                  .ok());
  ASSERT_TRUE(txn->Commit().ok());
  txn.reset();
  EXPECT_THAT(Put("b", "lost"), StartsWith(std::string(idempotency::kFull)));
  EXPECT_EQ(Put("a"), "ok");
  EXPECT_EQ(world.Show("k"), "v 2/2/0");
  EXPECT_EQ(world.Say(Rotate{0}), "ok");
  EXPECT_EQ(Put("b"), "ok");
}

TEST_F(ReceiptTest, EachTokenHasAShareBeyondAFullGeneration) {
  EXPECT_EQ(world.Say(state::RaiseLevel{state::kLevelShares}), "ok");
  auto txn = world.store().Write();
  ASSERT_TRUE(txn->Put(state::Table::kMeta, idempotency::kMetaBytes,
                       state::EncodeU64(idempotency::kGenerationBytesMax))
                  .ok());
  ASSERT_TRUE(txn->Commit().ok());
  txn.reset();
  const auto key = [](const char* token, int number) {
    return absl::StrCat(token, std::string(1, '\0'), std::string(400, 'k'), number);
  };
  int accepted = 0;
  while (accepted < 10'000 && Put(key("greedy", accepted)) == "ok") ++accepted;
  EXPECT_GT(accepted, 3000);
  EXPECT_LT(accepted, 5000);
  EXPECT_EQ(Put(key("other", 0)), "ok");
  EXPECT_EQ(world.Say(Rotate{0}), "ok");
  while (world.Say(Rotate{1}) == "no") continue;
  EXPECT_EQ(world.Rows(Receipt::kTable), 0u);
}

TEST_F(ReceiptTest, OnlyTheCommandsOfClientsAreEnclosed) {
  const std::string once = state::EncodeCommand(Once{"a", 1, "", ""});
  for (const std::string& command :
       {std::string(), once, state::EncodeCommand(state::RaiseLevel{99})})
    EXPECT_EQ(world.Say(Once{"a", 1, "", command}), "unknown command");
  EXPECT_EQ(Put(std::string(2000, 'k')), "malformed command");
  EXPECT_EQ(world.Rows(Receipt::kTable), 0u);
}

}  // namespace
}  // namespace konsul::features
