#include <boost/json.hpp>

#include "absl/strings/str_cat.h"
#include "core/mesh/config/schema.h"
#include "gtest/gtest.h"

namespace konsul::mesh {
namespace {

boost::json::value Intentions(int count) {
  boost::json::array sources;
  for (int i = 0; i < count; ++i)
    sources.push_back({{"Name", absl::StrCat("s", i)}, {"Action", "allow"}});
  return {{"Kind", "service-intentions"}, {"Name", "web"}, {"Sources", sources}};
}

TEST(EntryPace, OnlyALargeEntryYieldsAndItsResultIsTheSame) {
  int yields = 0;
  const state::Pace pace(100, [&] {
    ++yields;
    return absl::OkStatus();
  });
  EXPECT_TRUE(ParseEntry(Intentions(2), Origin::kConfig, "", pace).ok());
  EXPECT_EQ(yields, 0);
  const auto paced = ParseEntry(Intentions(1000), Origin::kConfig, "", pace);
  ASSERT_TRUE(paced.ok());
  EXPECT_GE(yields, 30) << "decoding, checking and normalizing each visit every source";
  EXPECT_EQ(paced->body, ParseEntry(Intentions(1000))->body);
}

TEST(EntryPace, ACancelledRequestGetsNoEntry) {
  const state::Pace pace(100, [] { return absl::CancelledError("stopping"); });
  EXPECT_TRUE(absl::IsCancelled(ParseEntry(Intentions(100), Origin::kConfig, "", pace).status()));
}

}  // namespace
}  // namespace konsul::mesh
