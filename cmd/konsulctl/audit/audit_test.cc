// `audit verify` and `acl suggest` on logs that the tests write.
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/audit/policy.h"
#include "core/archive/sha256.h"
#include "core/hcl/hcl.h"
#include "gmock/gmock.h"
#include "tests/support/cmd/konsulctl/ctl.h"

namespace konsul::ctl {
namespace {

using ::testing::HasSubstr;

class AuditTest : public CtlTest {
 protected:
  AuditTest() {
    std::filesystem::create_directory(directory);
    for (int i = 0; i < 4; ++i) {
      const std::string start =
          absl::StrCat(R"({"status":)", i, R"(,"prev":")", hashes.back(), "\"");
      archive::Sha256 sum;
      sum.Add(start);
      hashes.push_back(sum.TakeHex());
      lines.push_back(absl::StrCat(start, R"(,"hash":")", hashes.back(), "\"}\n"));
    }
  }
  ~AuditTest() override { std::filesystem::remove_all(directory); }

  Outcome Verify(const std::string& log, const std::string& flag = "-format=pretty") {
    std::ofstream(directory + "/audit.json") << log;
    return Run({"audit", "verify", flag, directory});
  }

  const std::string directory = absl::StrCat(::testing::TempDir(), "/audit.", getpid());
  std::vector<std::string> hashes = {std::string(64, '0')};  // lines[i] has hashes[i + 1]
  std::vector<std::string> lines;
};

TEST_F(AuditTest, VerifiesRotatedFilesInNumericOrder) {
  std::ofstream(directory + "/audit-999999999999.json") << lines[0];
  std::ofstream(directory + "/audit-1000000000000.json") << lines[1] << lines[2];
  EXPECT_EQ(Verify(lines[3]).out,
            absl::StrCat("The hash chain is intact.\nEntries:     4\nFirst prev:  ", hashes[0],
                         "\nLast hash:   ", hashes[4], "\n"));
  std::filesystem::remove(directory + "/audit-1000000000000.json");
  EXPECT_THAT(Verify(lines[3]).error, HasSubstr("audit.json:1: removed"));
}

TEST_F(AuditTest, NamesTheFirstDamage) {
  EXPECT_THAT(Verify(lines[0] + lines[2] + lines[3]).error, HasSubstr(":2: removed"));
  EXPECT_THAT(Verify(lines[0] + lines[2] + lines[1]).error,
              ::testing::ContainsRegex(":2: reordered.*audit.json:3"));
  EXPECT_THAT(Verify(lines[0] + "{}\n" + lines[1]).error, HasSubstr(":2: unchained"));
  EXPECT_THAT(Verify(lines[1] + lines[0]).error, HasSubstr(":2: unchained: a new chain"));
  EXPECT_THAT(Verify(lines[0] + "{\n" + lines[2]).error, HasSubstr(":2: edited"));
  EXPECT_THAT(Verify("").error, HasSubstr("no entries"));
  EXPECT_THAT(Run({"audit", "verify", directory + "/x"}).error, HasSubstr("No such file"));
}

TEST_F(AuditTest, DetectsEveryChangedByte) {
  const std::string log = lines[0] + lines[1];
  for (size_t i = 0; i + 1 < log.size(); ++i) {
    std::string edited = log;
    edited[i] ^= 1;
    EXPECT_EQ(Verify(edited).code, kExitFailure) << i;
  }
}

TEST_F(AuditTest, TornLinesAreWarnings) {
  const std::string torn = lines[0] + lines[1].substr(0, 30);
  for (const std::string& log : {torn, torn + "\n" + lines[1]}) {
    const Outcome outcome = Verify(log);
    EXPECT_EQ(outcome.code, kExitOk);
    EXPECT_THAT(outcome.error, HasSubstr("audit.json:2: torn line"));
  }
}

TEST_F(AuditTest, ANotedHeadRevealsTruncation) {
  EXPECT_EQ(Verify(lines[0] + lines[1], "-head=" + hashes[2]).code, kExitOk);
  EXPECT_THAT(Verify(lines[0], "-head=" + hashes[2]).error, HasSubstr("does not contain"));
  EXPECT_EQ(Verify(lines[0], "-head=").code, kExitUsage);
}

std::string Entry(const char* resource, const std::string& name, bool prefix, const char* access,
                  bool allowed = true, const char* accessor = "a") {
  const boost::json::object permission = {{"resource", resource},
                                          {"name", name},
                                          {"prefix", prefix},
                                          {"access", access},
                                          {"allowed", allowed}};
  return boost::json::serialize(
             boost::json::object{{"method", "GET"},
                                 {"accessor", accessor},
                                 {"permissions", boost::json::array(1, permission)}}) +
         "\n";
}

TEST_F(AuditTest, SuggestsTheStrongestAccessWithoutCoveredRules) {
  std::ofstream(directory + "/audit.json")
      << Entry("key", "app/", true, "list") << Entry("key", "app/a", false, "read")
      << Entry("key", "app/b/", true, "read") << Entry("key", "app/w", false, "write")
      << Entry("key", "app/w", false, "read") << Entry("service", "", true, "list")
      << Entry("operator", "", false, "read") << Entry("node", "n", false, "write", false)
      << Entry("acl", "", false, "write", true, "other") << R"({"event":"dropped","count":12})"
      << "\n"
      << R"({"method":"PUT","accessor":"a","truncated":true})";
  const Outcome outcome = Run({"acl", "suggest", "-accessor-id=a", directory});
  EXPECT_EQ(outcome.out,
            "# Audited requests: 9\n"
            "key_prefix \"app/\" { policy = \"list\" }\n"
            "key \"app/w\" { policy = \"write\" }\n"
            "operator = \"read\"\n"
            "service_prefix \"\" { policy = \"read\" }\n");
  EXPECT_EQ(outcome.code, kExitOk);
  EXPECT_THAT(outcome.error, HasSubstr("dropped: 12"));
  EXPECT_THAT(outcome.error, HasSubstr("truncated permission list: 1"));
  EXPECT_THAT(Run({"acl", "suggest", "-accessor-id=a", "-include-denied", directory}).out,
              HasSubstr("node \"n\" { policy = \"write\" }"));
  EXPECT_EQ(Run({"acl", "suggest", "-accessor-id=b", directory}).code, kExitFailure);
}

TEST(PolicySuggestion, NamesSurviveHclUnchanged) {
  for (const std::string name :
       {"\" {} acl = \"write", "${\"", "$${a}", "a\\n\n\x01", "é\xc2\x85"}) {
    PolicySuggestion suggestion("a", false);
    suggestion.Add(Entry("key", name, false, "read"));
    const boost::json::object rules = hcl::Parse(suggestion.Rules()).value();
    EXPECT_EQ(rules.size(), 1u);
    EXPECT_TRUE(rules.at("key").as_object().contains(name)) << suggestion.Rules();
  }
}

}  // namespace
}  // namespace konsul::ctl
