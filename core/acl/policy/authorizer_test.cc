// The authorizer against a naive evaluator, which tries every rule on every name.
#include "core/acl/policy/authorizer.h"

#include <algorithm>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/acl/policy/denial.h"
#include "core/acl/policy/rules.h"
#include "core/acl/policy/work.h"
#include "gtest/gtest.h"
#include "rapidcheck/gtest.h"

namespace konsul::policy {
namespace {

Authorizer Of(const std::vector<std::string>& policies, bool default_allow = false) {
  std::vector<Source> sources;
  for (const std::string& text : policies) {
    sources.push_back({absl::StrCat("p", sources.size()),
                       std::make_shared<Rules>(ParseRules(text, UnknownKeys::kRefused).value())});
  }
  return Authorizer(std::move(sources), default_allow);
}

bool Globs(absl::string_view pattern, absl::string_view text) {
  if (pattern.empty()) return text.empty();
  if (pattern[0] != '*') {
    return !text.empty() && text[0] == pattern[0] && Globs(pattern.substr(1), text.substr(1));
  }
  const bool crosses = absl::StartsWith(pattern, "**");
  return Globs(pattern.substr(crosses ? 2 : 1), text) ||
         (!text.empty() && (crosses || text[0] != '/') && Globs(pattern, text.substr(1)));
}

struct NaiveRule {
  std::string type, pattern, access;
};

bool NaiveAllows(const std::vector<NaiveRule>& rules, bool default_allow, const std::string& name,
                 Access wanted) {
  std::vector<std::string> best;
  ptrdiff_t best_length = -1;
  for (const auto& [type, pattern, access] : rules) {
    ptrdiff_t length = -1;
    if (type == "key" && pattern == name) length = 1000;
    if (type == "key_prefix" && absl::StartsWith(name, pattern)) length = std::ssize(pattern);
    if (type == "key_glob" && Globs(pattern, name)) {
      length = std::ssize(pattern) - std::ranges::count(pattern, '*');
    }
    if (length < 0 || length < best_length) continue;
    if (length > best_length) best.clear();
    best_length = length;
    best.push_back(access);
  }
  const auto has = [&](const char* access) { return std::ranges::count(best, access) > 0; };
  if (best.empty()) return default_allow;
  if (has("deny")) return false;
  return has("write") || wanted == Access::kRead || (wanted == Access::kList && has("list"));
}

// Every text of up to `length` bytes of the alphabet.
std::vector<std::string> Texts(absl::string_view alphabet, size_t length) {
  std::vector<std::string> texts = {""};
  for (size_t i = 0; texts[i].size() < length; ++i) {
    for (const char c : alphabet) texts.push_back(texts[i] + c);
  }
  return texts;
}

struct Case {
  explicit Case(bool globs) {
    std::vector<std::string> patterns = Texts("ab/*", 3), policies(3);
    std::erase(patterns, "***");
    for (int count = *rc::gen::inRange(0, 12); count > 0; --count) {
      NaiveRule rule{
          *rc::gen::element<std::string>("key", "key_prefix", globs ? "key_glob" : "key"),
          *rc::gen::elementOf(patterns),
          *rc::gen::element<std::string>("read", "list", "write", "deny")};
      absl::StrAppend(&policies[*rc::gen::element<size_t>(0, 1, 2)], rule.type, " \"", rule.pattern,
                      "\" { policy = \"", rule.access, "\" }\n");
      rules.push_back(std::move(rule));
    }
    authorizer = Of(policies, default_allow);
  }

  bool AllowsAllBelow(const std::string& prefix) const {
    // "c" is in no rule, and stands for all other bytes.
    static const std::vector<std::string> rests = Texts("abc/*", 4);
    return std::ranges::all_of(rests, [&](const std::string& rest) {
      return NaiveAllows(rules, default_allow, prefix + rest, wanted);
    });
  }

  const bool default_allow = *rc::gen::arbitrary<bool>();
  const Access wanted = *rc::gen::element(Access::kRead, Access::kList, Access::kWrite);
  std::vector<NaiveRule> rules;
  Authorizer authorizer;
};

RC_GTEST_PROP(Authorizer, AgreesWithTheNaiveEvaluator, ()) {
  const Case test(true);
  for (const std::string& name : Texts("ab/*", 4)) {
    RC_ASSERT(test.authorizer.Decide(Resource::kKey, name, test.wanted).allowed ==
              NaiveAllows(test.rules, test.default_allow, name, test.wanted));
  }
}

RC_GTEST_PROP(Authorizer, AllowsAPrefixOnlyIfEveryNameBelowIsAllowed, (bool globs)) {
  const Case test(globs);
  for (const std::string& prefix : Texts("ab/", 2)) {
    const bool allowed = test.authorizer.DecidePrefix(Resource::kKey, prefix, test.wanted).allowed;
    // With globs it may deny more than it has to.
    if (allowed || !globs) RC_ASSERT(allowed == test.AllowsAllBelow(prefix));
  }
}

RC_GTEST_PROP(Authorizer, DeniesAPrefixOnlyIfEveryNameBelowIsDenied, (bool globs)) {
  const Case test(globs);
  const std::vector<std::string> rests = Texts("abc/*", 4);
  for (const std::string& prefix : Texts("ab/", 2)) {
    const bool denied = DeniesPrefix(test.authorizer, Resource::kKey, prefix);
    if (!denied && globs) continue;
    RC_ASSERT(denied == std::ranges::none_of(rests, [&](const std::string& rest) {
                return test.authorizer.Reads(Resource::kKey, prefix + rest);
              }));
  }
}

TEST(Authorizer, MatchesAGlobOfTheLargestSize) {
  std::string pattern = "**", name = "x/y";
  for (int i = 0; i < 126; ++i) {
    pattern += "a*";
    name += "ab";
  }
  const Authorizer authorizer =
      Of({absl::StrCat("key_glob \"", pattern, R"(c" { policy = "read" })")});
  EXPECT_TRUE(authorizer.Reads(Resource::kKey, name + "c"));
  EXPECT_FALSE(authorizer.Reads(Resource::kKey, name + "/c"));
  EXPECT_FALSE(authorizer.Reads(Resource::kKey, name + "cd"));
}

std::vector<std::string> WithGlobs(absl::string_view before, absl::string_view after) {
  std::vector<std::string> policies(256, R"(key_prefix "" { policy = "write" })");
  for (std::string& rules : policies) {
    for (size_t i = 0; i < kGlobsMax; ++i)
      absl::StrAppend(&rules, "\nkey_glob \"", before, i, after, R"(" { policy = "deny" })");
  }
  return policies;
}

TEST(Authorizer, GlobsThatDoNotResembleTheNameCostLittle) {
  const Authorizer rights = Of(WithGlobs("**/x", "/**"));
  const size_t before = work_done;
  EXPECT_TRUE(rights.Reads(Resource::kKey, "service/config/production/7"));
  EXPECT_LT(work_done - before, 32u << 10);
  EXPECT_FALSE(rights.Reads(Resource::kKey, "service/x7/a"));
}

TEST(Authorizer, DeniesWhatItHasNoTimeToDecide) {
  const Authorizer rights = Of(WithGlobs("*", "*/"));
  std::string name;  // has the literals of every glob, and matches none
  for (size_t i = 0; i < kGlobsMax; ++i) absl::StrAppend(&name, i, "/");
  const size_t before = work_done;
  const Decision decision = rights.Decide(Resource::kKey, name, Access::kRead);
  EXPECT_LT(work_done - before, 600u << 10);
  EXPECT_FALSE(decision.allowed);
  EXPECT_EQ(decision.pattern, "(too many rules to evaluate)");
  EXPECT_TRUE(rights.Reads(Resource::kKey, "other"));
}

TEST(Authorizer, DeniesAPrefixWithTooManyOverriddenRules) {
  const auto with = [](size_t overridden) {
    std::string reads, writes = R"(key_prefix "" { policy = "write" })";
    for (size_t i = 0; i < overridden; ++i) {
      absl::StrAppend(&reads, "\nkey \"", i, R"(" { policy = "read" })");
      absl::StrAppend(&writes, "\nkey \"", i, R"(" { policy = "write" })");
    }
    std::vector<std::string> policies(20, reads);
    policies.push_back(writes);
    return Of(policies);
  };
  EXPECT_TRUE(with(100).DecidePrefix(Resource::kKey, "", Access::kWrite).allowed);
  EXPECT_FALSE(with(1000).DecidePrefix(Resource::kKey, "", Access::kWrite).allowed);
}

TEST(Authorizer, NamesTheRuleThatDecided) {
  const Authorizer authorizer = Of({R"(key_prefix "" { policy = "write" })",
                                    R"(key_glob "apps/*/secret/**" { policy = "deny" })"});
  const Decision decision = authorizer.Decide(Resource::kKey, "apps/a/secret/b/c", Access::kRead);
  EXPECT_FALSE(decision.allowed);
  EXPECT_EQ(decision.source->label, "p1");
  EXPECT_EQ(decision.Rule(), R"(key_glob "apps/*/secret/**" { policy = "deny" })");
  EXPECT_TRUE(authorizer.Reads(Resource::kKey, "apps/a/b/secret/c"));
  EXPECT_EQ(authorizer.Decide(Resource::kNode, "n", Access::kRead).Rule(), "");
}

TEST(Authorizer, DefaultAllowDoesNotCoverAcls) {
  const Authorizer authorizer = Of({}, true);
  EXPECT_TRUE(authorizer.reads_all());
  EXPECT_TRUE(authorizer.Decide(Resource::kOperator, "", Access::kWrite).allowed);
  EXPECT_FALSE(authorizer.Reads(Resource::kAcl, ""));
  EXPECT_FALSE(Of({R"(node "n" { policy = "deny" })"}, true).reads_all());
}

TEST(Authorizer, MeshAndPeeringDefaultToOperator) {
  const Authorizer authorizer = Of({R"(operator = "write" mesh = "deny")"});
  EXPECT_TRUE(authorizer.Decide(Resource::kPeering, "", Access::kWrite).allowed);
  EXPECT_FALSE(authorizer.Reads(Resource::kMesh, ""));
}

TEST(Authorizer, AnotherCaseDoesNotEvadeAServiceRule) {
  const Authorizer authorizer =
      Of({R"(service "Db" { policy = "deny" } key "Db" { policy = "deny" })"}, true);
  EXPECT_FALSE(authorizer.Reads(Resource::kService, "dB"));
  EXPECT_TRUE(authorizer.Reads(Resource::kKey, "dB"));
}

}  // namespace
}  // namespace konsul::policy
