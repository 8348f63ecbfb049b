// Scripts in experiments: each kind of expectation can fail, and mistakes name their line.
#include <unistd.h>

#include <filesystem>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "chaos/write.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "sim/cluster/runner.h"
#include "sim/script/result.h"

namespace konsul::script {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

absl::StatusOr<chaos::Experiment> Scripted(const std::string& text, const char* mode = "sim") {
  return cluster::ParseExperiment(
      absl::StrCat(R"(
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: test}
spec:
  duration: 1s
  topology: {datacenters: [{servers: 3, clients: 1}]}
  workload: [{name: kv, type: kv, keys: 3, rate: 20/s}]
  mode: )",
                   mode, "\n  script: |\n    ", absl::StrReplaceAll(text, {{"\n", "\n    "}})),
      "test.yaml");
}

// Of the experiment as a bundle stores it.
std::vector<std::string> FailuresOf(const std::string& text) {
  const auto stored =
      cluster::ParseExperiment(chaos::WriteExperiment(Scripted(text).value(), ""), "");
  const std::string scratch = absl::StrCat(::testing::TempDir(), "/script-", ::getpid());
  std::filesystem::create_directories(scratch);
  const cluster::Report report =
      cluster::RunExperiment(stored.value(), {.seed = 3, .scratch = scratch});
  std::filesystem::remove_all(scratch);
  std::vector<std::string> failures;
  failures.reserve(report.findings.size());
  for (const auto& finding : report.findings) failures.push_back(finding.text);
  return failures;
}

TEST(Script, EachExpectationHoldsAndFails) {
  Result result = {201, R"([{"a":1,"b":[]},{"a":2}])", {}, 5ms};
  result.headers.Set("Index", "7");
  const char* const cases[][3] = {{"<", "201", "200"},
                                  {"<", "201 :2", "201 :3"},
                                  {"==", "/0/b []", "/0/b null"},
                                  {"=", R"(/0 {"a":1})", R"(/0 {"c":1})"},
                                  {"=", "/*/a [1,2]", "/*/a [2,1]"},
                                  {"<>", "/*/a [2,1]", "/*/a [1,1]"},
                                  {"<>", "/0/b []", "/*/a [1]"},
                                  {"~", "hex ^5b7b", ". ^a"},
                                  {"!~", ". c", ". b"},
                                  {"len", "/0/b 0", "/0/c 0"},
                                  {"len", "lines/0 2", ". 3 4"},
                                  {"range", "@index 7", "@other 0"},
                                  {"range", "elapsed 1 5", "elapsed 1 4"}};
  for (const auto& [kind, holds, fails] : cases) {
    EXPECT_EQ(Expect(result, kind, holds), absl::OkStatus()) << holds;
    EXPECT_TRUE(absl::IsFailedPrecondition(Expect(result, kind, fails))) << fails;
  }
  EXPECT_EQ(Capture(result, R"(. :(\d)})").value(), "2");
  EXPECT_FALSE(Capture(result, "/2").ok());
  EXPECT_TRUE(absl::IsInvalidArgument(Expect(result, "!~", ". (")));
}

TEST(Script, MistakesAreRefusedWhenTheFileIsRead) {
  const char* const cases[][2] = {{"ready\nget /", "line 2 of the script: \"get\" is no"},
                                  {"< 200", "must follow a step"},
                                  {"ready\n> A: b", "a header must follow"},
                                  {"repeat 2\nready", "has no end"},
                                  {"define ready\nend", "is taken"},
                                  {"# nothing", "no steps"}};
  for (const auto& [text, why] : cases)
    EXPECT_THAT(Scripted(text).status().message(), HasSubstr(why));
  EXPECT_THAT(Scripted("ready", "real").status().message(), HasSubstr("needs mode: sim"));
}

TEST(Script, FailuresNameTheirLinesAndDoNotDisturbWorkloads) {
  EXPECT_THAT(FailuresOf(R"(DELETE /v1/kv/?recurse
define has
  within 1s GET /v1/kv/$(1)?raw
    == . $(2)
end
PUT /v1/kv/a "x\ | $(times 2 | # | -)
disturb
has a | "x\ $()| 1-2
has b | y
for v 1 | 2
  echo $(v)
    range . 1
end
echo $(unknown)
has c)"),
              ElementsAre(HasSubstr("line 9 (has b | y): line 3"), HasSubstr("with 2"),
                          HasSubstr("$(unknown) is not a variable")));
  EXPECT_THAT(FailuresOf("set all colour red"), ElementsAre(HasSubstr("the keys are domain")));
  EXPECT_THAT(FailuresOf("define f\nf\nend\nf"), ElementsAre(HasSubstr("nested too deeply")));
}

}  // namespace
}  // namespace konsul::script
