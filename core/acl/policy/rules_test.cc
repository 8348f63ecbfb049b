#include "core/acl/policy/rules.h"

#include <string>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace konsul::policy {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Pair;
using ::testing::StartsWith;

Rules Parsed(absl::string_view text) { return ParseRules(text, UnknownKeys::kRefused).value(); }

std::string ErrorOf(absl::string_view text) {
  return std::string(ParseRules(text, UnknownKeys::kRefused).status().message());
}

TEST(Rules, ReadsHclAndJsonAlike) {
  for (const char* text : {
           R"(key_prefix "a/" { policy = "list" } key_prefix "" { policy = "deny" })",
           R"(key_prefix { "a/" { policy = "list" } "" { policy = "deny" } })",
           R"({"key_prefix": {"a\/": {"policy": "list"}, "": {"Policy": "deny"}}, "acl": null})",
           R"({"key_prefix": [{"a/": [{"policy": "list"}]}, {"": [{"policy": "deny"}]}]})",
           ("\xEF\xBB\xBFkey_prefix \"a/\" {\r\n policy = \"list\"\r\n}\r\n# note\r\n"
            "key_prefix \"\" { policy = \"deny\" }"),
       }) {
    EXPECT_THAT(Parsed(text).of(Resource::kKey).prefix,
                ElementsAre(Pair("", Access::kDeny), Pair("a/", Access::kList)))
        << text;
  }
}

TEST(Rules, EmptyPoliciesHaveNoRules) {
  for (const char* text : {"", " \n", "{}", "# none", "operator = \"\""}) {
    for (const Rules::OfResource& rules : Parsed(text).all) EXPECT_THAT(rules.exact, IsEmpty());
  }
}

TEST(Rules, ARepeatedNameKeepsItsDenial) {
  for (const char* text : {
           R"(key "a" { policy = "deny" } key "a" { policy = "write" })",
           R"({"key": {"a": {"policy": "deny"}, "a": {"policy": "write"}}})",
           R"({"key": {"a": {"policy": "deny"}}, "key": {"a": {"policy": "write"}}})",
       }) {
    EXPECT_THAT(Parsed(text).of(Resource::kKey).exact, ElementsAre(Pair("a", Access::kDeny)))
        << text;
  }
}

TEST(Rules, ServiceRulesImplyIntentionRules) {
  const Rules rules = Parsed(R"(service "A" { policy = "write" } service "b" { policy = "deny" }
                                service "c" { policy = "read" intentions = "write" })");
  EXPECT_THAT(
      rules.of(Resource::kIntention).exact,
      ElementsAre(Pair("a", Access::kRead), Pair("b", Access::kDeny), Pair("c", Access::kWrite)));
}

TEST(Rules, ErrorsNameLineAndColumn) {
  EXPECT_THAT(ErrorOf("acl = \"read\"\nkey \"a\" { policy = \"wrte\" }"),
              StartsWith("line 2, column 20: Invalid key policy \"wrte\""));
  EXPECT_THAT(ErrorOf("\n  keys \"a\" { policy = \"read\" }"),
              StartsWith("line 2, column 3: \"keys\" is not a rule type"));
  EXPECT_THAT(ErrorOf("{\n\"node\": {\"a\": {\"policy\": \"list\"}}}"),
              StartsWith("line 2, column 26: Invalid node policy \"list\""));
  for (const char* text : {"key \"a\" {}", "key = \"read\"", "key \"a\" {", "{\"acl\": \"read\"",
                           "key_glob \"***\" { policy = \"read\" }", "operator = 1",
                           "acl_prefix \"\" { policy = \"read\" }"}) {
    EXPECT_THAT(ErrorOf(text), StartsWith("line ")) << text;
  }
}

TEST(Rules, ImportedPoliciesMayHaveUnknownKeys) {
  const auto rules =
      ParseRules(R"(keys "b" { policy = "write" } key "a" { policy = "read" note = "x" })",
                 UnknownKeys::kIgnored);
  EXPECT_THAT(rules.value().of(Resource::kKey).exact, ElementsAre(Pair("a", Access::kRead)));
}

TEST(Rules, LimitsAreEnforced) {
  std::string globs;
  for (size_t i = 0; i < kGlobsMax; ++i) {
    absl::StrAppend(&globs, "key_glob \"", i, "*\" { policy = \"read\" }\n");
  }
  EXPECT_EQ(ErrorOf(globs), "");
  EXPECT_THAT(ErrorOf(globs + "key_glob \"x\" { policy = \"read\" }"), HasSubstr("at most 64"));
  EXPECT_THAT(ErrorOf("key_glob \"" + std::string(256, 'a') + "\" { policy = \"read\" }"),
              HasSubstr("at most 255 bytes"));
  EXPECT_THAT(ErrorOf(std::string(kRulesBytesMax + 1, ' ')), HasSubstr("split the policy"));
}

}  // namespace
}  // namespace konsul::policy
