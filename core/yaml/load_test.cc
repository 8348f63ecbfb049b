#include "core/yaml/load.h"

#include <map>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace konsul::yaml {
namespace {

std::string ErrorOf(const std::string& text) {
  YAML::Mark where;
  const absl::Status status = Load(text, where).status();
  return absl::StrCat(where.line + 1, ": ", status.message());
}

TEST(YamlLoad, ReadsTheCoreSchema) {
  for (const auto& [text, json] : std::map<std::string, std::string>{{"True", "true"},
                                                                     {"FALSE", "false"},
                                                                     {"0x1F", "31"},
                                                                     {"0o17", "15"},
                                                                     {"+5", "5"},
                                                                     {"007", "7"},
                                                                     {"-0", "0"},
                                                                     {".5", "0.5"},
                                                                     {"-1e3", "-1000"},
                                                                     {"2.", "2"}}) {
    EXPECT_EQ(CoreScalar(text), json) << text;
  }
  for (const char* text :
       {"", "tRUE", "yes", "0x", "-0x1", "0o8", "1_000", "+-1", ".", "inf", "1e999"}) {
    EXPECT_EQ(CoreScalar(text), std::nullopt) << text;
  }
  YAML::Mark where;
  const YAML::Node list = Load(R"(["\N\_ \u00e0", !!str 1, !!int "2"])", where).value().at(0);
  EXPECT_EQ(list[0].Scalar(), "\xC2\x85\xC2\xA0 \xC3\xA0");
  EXPECT_EQ(list[1].Tag() + list[2].Tag(), "!?");
}

TEST(YamlLoad, NamesTheCause) {
  for (const auto& [text, cause] :
       std::map<std::string, std::string>{{"a:\n\tb: 1\n", "2: a tab"},
                                          {"a:\n\u00a0\u00a0b: 1\n", "2: a non-breaking space"},
                                          {"a:\u00a01\nb: 2\n", "1: a non-breaking space"},
                                          {"a: 1\rb: 2\r", "1: lines end in CR"},
                                          {"a: b: c\n", "1: unexpected colon"},
                                          {"a: &a [*a]", "an alias refers to itself"},
                                          {"a: &a {<<: *a}", "an alias refers to itself"},
                                          {"a: 1\na: 2\n", "2: \"a\" stands here twice"},
                                          {"{a: 1},", "unexpected character"},
                                          {"<<: 1", "only maps"}}) {
    EXPECT_THAT(ErrorOf(text), testing::HasSubstr(cause)) << text;
  }
}

TEST(YamlLoad, RefusesAnUnclosedQuote) {
  EXPECT_EQ(ErrorOf("a: 1\nb:\n  c: \"open\n  d: 2\n"), "3: b.c: the closing quote is missing");
  EXPECT_EQ(ErrorOf("a: 1\n---\nb:\n- x\n- 'open\n- y\n"), "5: b[1]: the closing quote is missing");
  EXPECT_THAT(ErrorOf("a: 1\n\"b: 2\nc: 3\n"), testing::HasSubstr("2: "));
  for (const char* text : {"a: it's\n", "a: |\n  \"\n", "a: \"two\n  lines\"\n", "a: 1 # \"\n"}) {
    EXPECT_EQ(ErrorOf(text), "1: ") << text;
  }
}

TEST(YamlLoad, BoundsAliases) {
  std::string text = "a0: &a0 [x]\n";
  for (int i = 0; i < 40; ++i)
    absl::StrAppendFormat(&text, "a%d: &a%d [*a%d, *a%d]\n", i + 1, i + 1, i, i);
  EXPECT_THAT(ErrorOf(text), testing::HasSubstr("expand to too much"));
}

TEST(YamlLoad, MergesAndKeepsEveryDocument) {
  YAML::Mark where;
  const auto documents =
      Load("a: &a {x: 1, z: 2}\nb: {<<: *a, z: 3}\n---\nc: 5\u00a0km\n---\n", where).value();
  ASSERT_EQ(documents.size(), 2);
  EXPECT_EQ(YAML::Dump(documents[0]["b"]), "{z: 3, x: 1}");
  EXPECT_EQ(documents[1]["c"].Scalar(), "5\u00a0km");
}

}  // namespace
}  // namespace konsul::yaml
