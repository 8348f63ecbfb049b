#include "chaos/results/formats.h"

#include <boost/json.hpp>
#include <pugixml.hpp>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace konsul::chaos {
namespace {

using ::testing::ElementsAre;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::Not;

// Markup of every format, a control character and a byte that is not UTF-8.
constexpr char kOdd[] = "a\"<b>&|\\\n\x01\xff";

Summary Sample(World world, Verdict verdict,
               const std::string& started = "2026-01-02T03:04:05.678Z") {
  Summary summary{.experiment = "cut", .world = world, .started = started};
  Record({.seed = UINT64_MAX,
          .verdict = verdict,
          .checked = {"linearizability", "election-safety"},
          .unchecked = {"durability"},
          .effects = {{"cut", 2, 40, "packets dropped"}, {"idle", 0, 0, "kills"}},
          .measurements = {.leader_gaps = {120ms, 1500ms}, .write_latencies = {412us}}},
         summary);
  return summary;
}

// "name: outcome" of each test case.
std::vector<std::string> Cases(const Summary& summary) {
  pugi::xml_document document;
  EXPECT_TRUE(document.load_string(JunitXml(summary).c_str()));
  std::vector<std::string> cases;
  for (const pugi::xpath_node& each : document.select_nodes("//testcase")) {
    cases.push_back(absl::StrCat(each.node().attribute("name").value(), ": ",
                                 each.node().first_child().name()));
  }
  return cases;
}

TEST(Histogram, GivesNearestRanksToThreeDigits) {
  Histogram histogram;
  EXPECT_EQ(histogram.Summarize().max_ns, 0);
  for (int i = 200; i > 0; --i) histogram.Add({i * 1ms + 4us});
  const Distribution samples = histogram.Summarize();
  EXPECT_EQ(samples.count, 200);
  EXPECT_THAT((std::vector{samples.p50_ns, samples.p99_ns, samples.max_ns}),
              ElementsAre(100'000'000, 198'000'000, 200'000'000));
}

TEST(Summary, SurvivesJsonWithEveryVerdict) {
  Summary summary = Sample(World::kReal, Verdict::kFail);
  summary.findings = {{"slo", kOdd}};
  for (const std::optional<Verdict> verdict :
       {std::optional<Verdict>(), {Verdict::kPass}, {Verdict::kInconclusive}}) {
    summary.verdict = verdict;
    const absl::StatusOr<Summary> read = ParseSummary(boost::json::serialize(ToJson(summary)));
    ASSERT_TRUE(read.ok()) << read.status();
    EXPECT_EQ(ToJson(*read), ToJson(summary));
    EXPECT_EQ(read->verdict, verdict);
    EXPECT_EQ(read->seed, UINT64_MAX);
    EXPECT_EQ(read->findings[0].text, "a\"<b>&|\\\n\x01\uFFFD");
  }
}

TEST(Summary, NamesTheInvalidKeyAndIgnoresUnknownOnes) {
  const auto with = [](const char* key, const char* value) {
    boost::json::value json = ToJson(Sample(World::kSim, Verdict::kPass));
    json.as_object()[key] = boost::json::parse(value);
    return std::string(SummaryFromJson(json).status().message());
  };
  EXPECT_EQ(with("later", "1"), "");
  EXPECT_EQ(with("verdict", "\"fine\""), "\"verdict\" is missing or invalid");
  EXPECT_EQ(with("world", "\"moon\""), "\"world\" is missing or invalid");
  EXPECT_EQ(with("runs", "-1"), "\"runs\" is missing or invalid");
  EXPECT_EQ(with("effects", R"([{"fault":"a"}])"), "\"injections\" is missing or invalid");
  EXPECT_THAT(std::string(ParseSummary("{").status().message()), HasSubstr("invalid JSON"));
}

TEST(Summary, LimitsFindingsAndTheReason) {
  Summary summary;
  const std::string text(kFindingBytesMax + 1, 'x');
  Record({.reason = text, .findings = {kFindingsMax + 1, {"slo", text}}}, summary);
  EXPECT_EQ(summary.reason.size(), kReasonBytesMax);
  EXPECT_EQ(summary.findings.size(), kFindingsMax);
  EXPECT_EQ(summary.findings[0].text.size(), kFindingBytesMax);
  Record({.reason = "first\nsecond"}, summary);
  EXPECT_EQ(summary.reason, "first");
}

TEST(Junit, HasACaseForEachInvariantAndFault) {
  Summary summary = Sample(World::kSim, Verdict::kFail);
  summary.findings = {{"linearizability", "stale"}, {"liveness", "no leader"}};
  EXPECT_THAT(Cases(summary),
              ElementsAre("verdict: failure", "linearizability: failure", "liveness: failure",
                          "election-safety: ", "durability: skipped",
                          "fault cut: ", "fault idle: skipped"));
  EXPECT_THAT(JunitXml(summary), HasSubstr(R"(tests="7" failures="3" errors="0" skipped="2")"));
}

TEST(Junit, OnlyAPassIsGreen) {
  EXPECT_EQ(Cases(Sample(World::kSim, Verdict::kPass))[0], "verdict: ");
  for (const Verdict verdict : {Verdict::kError, Verdict::kAborted, Verdict::kInconclusive}) {
    EXPECT_EQ(Cases(Sample(World::kSim, verdict))[0], "verdict: error");
  }
}

TEST(Formats, KeepUsersTextAsText) {
  Summary summary = Sample(World::kSim, Verdict::kPass);
  summary.experiment = kOdd;
  summary.effects[0].fault = absl::StrCat(kOdd, "\uFFFF");
  EXPECT_EQ(Cases(summary)[4], "fault a\"<b>&|\\\n\\u0001\uFFFD\uFFFD: ");
  EXPECT_THAT(PrometheusText({summary}), HasSubstr("{experiment=\"a\\\"<b>&|\\\\\\n\x01\uFFFD\","));
  EXPECT_THAT(MarkdownTable({summary}), HasSubstr(R"(| a\"\<b\>\&\|\\\\u000a\\u0001)"));
  const std::string journal = JournalLines({.schedule = {{.fault = kOdd}}});
  EXPECT_EQ(boost::json::parse(journal).at("fault"), "a\"<b>&|\\\n\x01\uFFFD");
}

TEST(Prometheus, CountsAllResultsAndMeasuresTheNewestFinishedOne) {
  Summary running = Sample(World::kSim, Verdict::kPass, "2028");
  running.verdict.reset();
  const Summary old = Sample(World::kSim, Verdict::kPass, "2025");
  const std::string text = PrometheusText({old, Sample(World::kSim, Verdict::kFail), old, running});
  for (const char* line : {R"(results{experiment="cut",world="sim",verdict="pass"} 2)",
                           R"(results{experiment="cut",world="sim",verdict="running"} 1)",
                           R"(verdict{experiment="cut",world="sim"} 1)",
                           R"(start_timestamp_seconds{experiment="cut",world="sim"} 1767323045)",
                           R"(fault_effects{experiment="cut",world="sim",fault="cut"} 40)",
                           R"(failover_seconds{experiment="cut",world="sim",stat="max"} 1.5)"}) {
    EXPECT_THAT(text, HasSubstr(absl::StrCat("\nkonsul_chaos_", line, "\n")));
  }
  EXPECT_THAT(text, Not(HasSubstr("read_latency")));
}

TEST(Markdown, ComparesTheWorlds) {
  Summary alone = Sample(World::kReal, Verdict::kFail);
  alone.experiment = "kill-leader";
  EXPECT_THAT(MarkdownTable({alone, Sample(World::kReal, Verdict::kAborted),
                             Sample(World::kSim, Verdict::kPass)}),
              EndsWith("| cut | pass / aborted | 1 / 1 | 120 / 120 | 1500 / 1500 | 0.412 / 0.412 | "
                       "0.412 / 0.412 | - / - | - / - |\n"
                       "| kill-leader | - / fail | - / 1 | - / 120 | - / 1500 | - / 0.412 | - / "
                       "0.412 | - / - | - / - |\n"));
}

TEST(History, TellsAMissingKeyFromAMissingResponse) {
  using checkers::OpKind;
  using checkers::Outcome;
  RunResult result{.clients = {"c1"}};
  result.history.Invoke({.key = "k", .outcome = Outcome::kOk, .invoked = 1ns, .returned = 2ns});
  result.history.Invoke({.client = 1, .key = "k", .invoked = 3ns});
  result.history.Invoke({.client = 1,
                         .kind = OpKind::kCas,
                         .key = "k",
                         .value = "v",
                         .outcome = Outcome::kFailed,
                         .invoked = 4ns,
                         .returned = 5ns,
                         .server = "n2"});
  result.history.Invoke(
      {.client = 1, .kind = OpKind::kDelete, .key = "k", .outcome = Outcome::kNever});
  EXPECT_EQ(
      HistoryLines(result),
      R"({"client":0,"client_name":"c1","op":"read","key":"k","value":null,"outcome":"ok","invoked_ns":1,"returned_ns":2,"server":""}
{"client":1,"op":"read","key":"k","outcome":"unknown","invoked_ns":3,"server":""}
{"client":1,"op":"cas","key":"k","expected":null,"value":"v","outcome":"failed","invoked_ns":4,"returned_ns":5,"server":"n2"}
{"client":1,"op":"delete","key":"k","outcome":"not-sent","invoked_ns":0,"server":""}
)");
}

}  // namespace
}  // namespace konsul::chaos
