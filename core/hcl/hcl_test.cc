#include "core/hcl/hcl.h"

#include <gmock/gmock.h>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <string>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace konsul::hcl {
namespace {

using ::testing::HasSubstr;

boost::json::value Read(absl::string_view text) {
  const auto read = Parse(text);
  EXPECT_TRUE(read.ok()) << read.status();
  return read.ok() ? boost::json::value(*read) : boost::json::value();
}
boost::json::value Json(const std::string& text) { return boost::json::parse(text); }
std::string WhyNot(absl::string_view text) { return std::string(Parse(text).status().message()); }

TEST(Hcl, IsWhatJsonWouldBe) {
  EXPECT_EQ(Read(R"(
      # one way to comment
      node_name = "n2" // another
      server = true
      ports { http = 8500, "server" = 8300 }  /* and a
                                                 third */
      retry_join = ["127.0.0.1", "127.0.0.3",]
      service {
        name = "web"
        tags = []
        check { args = ["a", "b"] interval = "10s" }
      })"),
            Json(R"({"node_name": "n2", "server": true, "ports": {"http": 8500, "server": 8300},
                     "retry_join": ["127.0.0.1", "127.0.0.3"],
                     "service": {"name": "web", "tags": [],
                                 "check": {"args": ["a", "b"], "interval": "10s"}}})"));
  EXPECT_EQ(Read(" \n# nothing"), Json("{}"));
}

TEST(Hcl, SeveralBlocksAreAList) {
  EXPECT_EQ(Read("a { x = 1 } a { x = 2 }"), Json(R"({"a": [{"x": 1}, {"x": 2}]})"));
  EXPECT_EQ(Read("a { x = 1 } a = [{ x = 2 }, {}]"), Json(R"({"a": [{"x": 1}, {"x": 2}, {}]})"));
  EXPECT_EQ(Read("a = [1] a = [2]"), Json(R"({"a": [1, 2]})"));
  EXPECT_EQ(Read("a = 1 a = 2"), Json(R"({"a": 2})"));
  EXPECT_EQ(Read(R"(key "a" b { x = 1 } key "c" {})"),
            Json(R"({"key": [{"a": {"b": {"x": 1}}}, {"c": {}}]})"));
}

TEST(Hcl, Values) {
  EXPECT_EQ(Read("a = [0, -12, 0x1F, 017, 1.5, -2e3, 9223372036854775807]"),
            Json(R"({"a": [0, -12, 31, 15, 1.5, -2000.0, 9223372036854775807]})"));
  EXPECT_EQ(Read(R"(a = "\"\\\n\t\u00e9\U0001F600\x41\101 ü")"),
            Json(R"({"a": "\"\\\n\t\u00e9\ud83d\ude00AA ü"})"));
  EXPECT_EQ(Read(R"(a = "{{ GetPrivateIP }}${x "\n" {}}")"),
            Json(R"({"a": "{{ GetPrivateIP }}${x \"\\n\" {}}"})"));
}

TEST(Hcl, TextsOfSeveralLines) {
  EXPECT_EQ(Read("a = <<EOF\n one\\n\n  two\nEOF\nb = 1"),
            Json(R"({"a": " one\\n\n  two\n", "b": 1})"));
  EXPECT_EQ(Read("a = [<<-END\r\n    one\r\n      two\r\n    END\r\n, 1]"),
            Json(R"({"a": ["one\n  two\n", 1]})"));
  // As Consul reads it.
  EXPECT_EQ(Read("a = <<-END\n  one\n\n  two\n  END"), Json(R"({"a": "  one\n\n  two\n"})"));
}

TEST(Hcl, ErrorsSayWhereAndWhatIsExpected) {
  EXPECT_EQ(
      WhyNot("a = 1\n\"ü\" = foo"),
      "line 2, column 7: a value: \"text\", a number, true, false, [ or { is expected, not foo");
  EXPECT_EQ(WhyNot("a {\n"), "line 2, column 1: a key or } is expected, not the end of the file");
  EXPECT_EQ(WhyNot("a: 1"), "line 1, column 2: \":\" means nothing here");
  EXPECT_EQ(WhyNot("a 1"), "line 1, column 3: = or { is expected, not 1");
  EXPECT_THAT(WhyNot("a b = {}"), HasSubstr("column 5: { is expected, not ="));
  EXPECT_THAT(WhyNot("a = [1 2]"), HasSubstr("column 8: , or ] is expected, not 2"));
  EXPECT_THAT(WhyNot("a = 1 }"), HasSubstr("column 7: a key is expected, not }"));
  EXPECT_THAT(WhyNot("a = \"b\n\""), HasSubstr("column 5: a text without its closing quote"));
  EXPECT_THAT(WhyNot("a = \"\\q\""), HasSubstr("column 6: \\n, \\t"));
  EXPECT_THAT(WhyNot("a = \"\\ud800\""), HasSubstr("is expected"));
  EXPECT_THAT(WhyNot("a = <<EOF\n"), HasSubstr("the line that ends it, EOF"));
  EXPECT_THAT(WhyNot("a = <<EOF b"), HasSubstr("at the end of a line"));
  EXPECT_THAT(WhyNot("/* a = 1"), HasSubstr("without its end"));
  EXPECT_THAT(WhyNot("a = 10s"), HasSubstr("\"10s\" is no number"));
  EXPECT_THAT(WhyNot("a = -inf"), HasSubstr("is no number"));
  EXPECT_THAT(WhyNot("a = 9223372036854775808"), HasSubstr("is too large a number"));
  EXPECT_THAT(WhyNot("a {}\na = 1"), HasSubstr("line 2, column 1: a stands further up"));
  EXPECT_THAT(WhyNot("a = \"\xff\""), HasSubstr("column 6: a character of UTF-8"));
}

TEST(Hcl, DepthIsBounded) {
  const auto nested = [](size_t depth, absl::string_view open) {
    std::string text = "a = ";
    for (size_t i = 0; i < depth; ++i) absl::StrAppend(&text, open);
    return text;
  };
  EXPECT_EQ(Read(absl::StrCat(nested(kDepthMax - 1, "["), std::string(kDepthMax - 1, ']'))).kind(),
            boost::json::kind::object);
  EXPECT_THAT(WhyNot(nested(100'000, "[")), HasSubstr("nested more than 16 deep"));
  EXPECT_THAT(WhyNot(nested(100'000, "{ a = ")), HasSubstr("nested more than 16 deep"));
  std::string labels = "a";
  for (size_t i = 0; i < kDepthMax; ++i) labels += " b";
  EXPECT_THAT(WhyNot(labels + "{}"), HasSubstr("nested more than 16 deep"));
}

TEST(Hcl, ACommentDoesNotHideAFileWithCrLineEnds) {
  EXPECT_THAT(Parse("# comment\rserver = true\r").status().message(),
              ::testing::HasSubstr("end in CR"));
  EXPECT_TRUE(Parse("server = true # comment\r").ok());
}

TEST(Hcl, TheDeepestIsStillJson) {
  std::string text = "a {}";
  for (size_t i = 2; i < kDepthMax; ++i) text = absl::StrCat("a {", text, "} a {}");
  const boost::json::value read = Read(text);
  EXPECT_EQ(Json(boost::json::serialize(read)), read);
}

}  // namespace
}  // namespace konsul::hcl
