#include "core/record/json_view.h"

#include <boost/json/parse.hpp>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace konsul::record {
namespace {

TEST(JsonViewTest, MissingValuesAndOtherTypesAreEmpty) {
  const boost::json::value document = boost::json::parse(R"({"a":{"b":["x",1,"y"]},"null":null})");
  const JsonView view(document);
  EXPECT_THAT(view["a"]["b"].Texts(), ::testing::ElementsAre("x", "y"));
  EXPECT_EQ(view.At("/a/b/2").Text(), "y");
  EXPECT_EQ(&JsonView(document.get_object(), "a").Object(), &document.at("a").get_object());
  for (const JsonView none : {view["A"], view["null"], view["a"]["b"]["c"], view.At("/a/b/3")}) {
    EXPECT_FALSE(none);
    EXPECT_TRUE(none.IsEmpty() && none.Value().is_null());
    EXPECT_TRUE(none.Object().empty() && none.Array().empty());
    EXPECT_EQ(none.Text("fallback"), "fallback");
    EXPECT_EQ(none.Unsigned(), 0U);
  }
  EXPECT_EQ(view["a"].Text(), "");
}

TEST(JsonViewTest, OnlyTheConvertingReadersAcceptStrings) {
  const boost::json::value document = boost::json::parse(
      R"({"five":"5","yes":"True","time":"2s","max":18446744073709551615,"half":1.5,"minus":-1})");
  const JsonView view(document);
  EXPECT_EQ(view["five"].Count(), 5);
  EXPECT_EQ(view["five"].Unsigned(), 0U);
  EXPECT_TRUE(view["yes"].Bool());
  EXPECT_FALSE(view["yes"].IsTrue());
  EXPECT_EQ(view["time"].Time(), 2s);
  EXPECT_EQ(view["max"].Unsigned(), UINT64_MAX);
  EXPECT_EQ(view["max"].Count(), 4294967295);
  EXPECT_EQ(view["half"].Unsigned(), 0U);
  EXPECT_EQ(view["minus"].Unsigned(), 0U);
}

TEST(JsonViewTest, EmptyMeansTheZeroValueOfItsType) {
  const boost::json::value empty = boost::json::parse(R"([null,false,0,0.0,"",[],{}])");
  const boost::json::value set = boost::json::parse(R"([true,-1,0.5,"0",[null],{"a":null}])");
  for (const JsonView each : JsonView(empty).List()) EXPECT_TRUE(each.IsEmpty());
  for (const JsonView each : JsonView(set).List()) EXPECT_FALSE(each.IsEmpty());
}

TEST(JsonViewTest, OptionsIgnoreCaseUnderscoresAndBlocks) {
  const boost::json::value block = boost::json::parse(R"([{"BindPort":1,"a":2,"A":3}])");
  EXPECT_EQ(JsonView(block).Option("bind_port").Count(), 1);
  EXPECT_EQ(JsonView(block).Option("A").Count(), 3);
  EXPECT_FALSE(JsonView(block).Option("bind"));
}

}  // namespace
}  // namespace konsul::record
