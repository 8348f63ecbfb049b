// The journal's use of disk space, which the workloads do not judge.
#include "storage/journal/journal.h"

#include "gtest/gtest.h"
#include "sim/world.h"

namespace konsul::journal {
namespace {

constexpr uint64_t kSegment = 16 << 10;

class JournalSpace : public testing::Test {
 protected:
  // Ends with a power loss.
  void Run(const std::function<void(const env::Env&, Journal&)>& body) {
    host_.Start([&](const env::Env& env) {
      Journal journal(env, kSegment);
      ASSERT_EQ(journal.Open(), absl::OkStatus());
      fiber::Group writer(env.scheduler);
      writer.Spawn("journal", [&] { journal.Run().IgnoreError(); });
      body(env, journal);
    });
    EXPECT_TRUE(world_.RunUntilTrue([&] { return !host_.running(); }, 1h));
    host_.PowerLoss();
  }

  static void Put(Journal& journal, const std::string& key, size_t size) {
    size == 0 ? journal.Delete(key) : journal.Put(key, std::string(size, 'x'));
    ASSERT_TRUE(journal.Await(journal.position()).ok());
  }

  sim::World world_{1};
  sim::Host& host_ = world_.AddHost("10.0.0.1");
};

TEST_F(JournalSpace, AnOldRowSurvivesAndDoesNotHoldTheLog) {
  Run([](auto&, Journal& journal) { Put(journal, "old", 7); });
  for (const size_t size : {1, 1000, 1, 1000}) {
    Run([&](auto&, Journal& journal) {
      ASSERT_NE(journal.Get("old"), nullptr);
      for (int i = 0; i < 2000; ++i) Put(journal, "busy", size);
    });
    EXPECT_LE(host_.disk().used(), 6 * kSegment) << size;
  }
}

TEST_F(JournalSpace, ADiskThatItHasFilledCanBeEmptied) {
  host_.disk().SetCapacity(200 * kSegment);
  int rows = 0;
  Run([&](auto&, Journal& journal) {
    while (journal.HasRoom()) Put(journal, absl::StrCat(rows++), 1000);
  });
  EXPECT_GT(rows, 2000);
  Run([&](const env::Env& env, Journal& journal) {
    // The newest first, so that no segment becomes free by itself.
    for (int i = rows; i > rows / 2; --i) Put(journal, absl::StrCat(i), 0);
    ASSERT_TRUE(env.Sleep(10s).ok());
    EXPECT_TRUE(journal.HasRoom());
  });
}

}  // namespace

}  // namespace konsul::journal
