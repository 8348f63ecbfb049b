#include "sim/checkers/json_match.h"

#include "gtest/gtest.h"

namespace konsul::checkers {
namespace {

std::string Between(const char* actual, const char* expected) {
  return Difference(MustParse(actual), MustParse(expected));
}

TEST(JsonMatch, NamesTheFirstDifference) {
  EXPECT_EQ(Between(R"([{"A":1},{"A":2}])", R"([{"A":1},{"A":3}])"), "/1/A is 2 instead of 3");
  EXPECT_EQ(Between("[1,2]", "[1]"), "the result is [1,2] instead of [1]");
  EXPECT_EQ(Between("{}", R"({"A":false})"), "/A is null instead of false");
  EXPECT_NE(Between("null", R"({"A":1})"), "");
  EXPECT_NE(Between(R"({"A":1})", "null"), "");
}

TEST(JsonMatch, FurtherMembersCountOnlyInExactObjects) {
  const boost::json::value two = MustParse(R"({"a":1,"b":2})");
  EXPECT_EQ(Difference(two, MustParse(R"({"a":1,"c":[]})")), "");
  EXPECT_NE(Difference(two, Exactly(MustParse(R"({"a":1})"))), "");
  EXPECT_NE(Difference(two, Exactly(MustParse("{}"))), "");
  EXPECT_EQ(Difference(two, Exactly(two)), "");
}

}  // namespace
}  // namespace konsul::checkers
