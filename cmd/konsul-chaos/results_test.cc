// Adding up seeds, and the limits of stored results and their API.
#include <stdlib.h>

#include <boost/json.hpp>
#include <filesystem>
#include <fstream>

#include "absl/strings/str_cat.h"
#include "chaos/describe.h"
#include "cmd/konsul-chaos/job.h"
#include "cmd/konsul-chaos/results_api.h"
#include "cmd/konsul-chaos/store.h"
#include "cmd/konsul-chaos/tally.h"
#include "cmd/results/runs.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace konsul::chaos::cli {
namespace {

namespace fs = std::filesystem;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

// Each seed goes through the encoding that workers use.
Summary Total(const std::vector<RunResult>& results) {
  Tally tally;
  for (const RunResult& result : results) {
    tally.Add(SeedResult::Decode(SeedResult::Of(result).Encode()).value());
  }
  return tally.Total();
}

TEST(Tally, AFaultNeedsAnEffectInOneSeed) {
  const RunResult idle{.seed = 1,
                       .schedule = {{.fault = "cut", .why = "blast radius"}},
                       .effects = {{"cut", 0, 0, ""}}};
  const RunResult hit{.seed = 2,
                      .effects = {{"cut", 1, 5, "packets"}},
                      .measurements = {.leader_gaps = {1s}, .read_latencies = {1ms, 2ms}}};
  EXPECT_EQ(Total({idle, idle}).verdict, Verdict::kInconclusive);
  EXPECT_EQ(Total({idle, idle}).reason, "fault \"cut\" had no effect (skipped: blast radius)");
  const Summary total = Total({idle, hit, hit, idle});
  EXPECT_EQ(total.verdict, Verdict::kPass);
  EXPECT_EQ(total.seed, 1);
  EXPECT_EQ(total.effects[0].count, 10);
  EXPECT_EQ(total.effects[0].unit, "packets");
  EXPECT_EQ(total.failover.count, 2);
  EXPECT_EQ(total.read_latency.max_ns, 2'000'000);
}

TEST(Tally, IsInconclusiveOnlyIfEverySeedIs) {
  const RunResult unsure{.seed = 1, .verdict = Verdict::kInconclusive};
  EXPECT_EQ(Total({unsure, unsure}).verdict, Verdict::kInconclusive);
  const Summary total = Total({unsure, {.seed = 2}, {.seed = 3}, unsure});
  EXPECT_EQ(total.verdict, Verdict::kPass);
  EXPECT_EQ(total.seed, 2);
  EXPECT_EQ(total.inconclusive_runs, 2);
  EXPECT_EQ(Total({{.seed = 1}, {.seed = 2, .verdict = Verdict::kFail}}).seed, 2);
  EXPECT_FALSE(SeedResult::Decode("{\"experi").ok());
}

TEST(Credentials, FlagsAndKonsulVariablesBecomeConsulVariables) {
  setenv("KONSUL_HTTP_TOKEN", "from-variable", 1);
  setenv("KONSUL_CACERT", "ca.pem", 1);
  ASSERT_TRUE(ExportCredentials({.values = {{"token", {"from-flag"}}}}).ok());
  EXPECT_STREQ(getenv("CONSUL_HTTP_TOKEN"), "from-flag");
  EXPECT_STREQ(getenv("CONSUL_CACERT"), "ca.pem");
  EXPECT_EQ(getenv("KONSUL_HTTP_TOKEN"), nullptr);
}

class StoreTest : public ::testing::Test {
 protected:
  void SetUp() override { ASSERT_NE(mkdtemp(root_.data()), nullptr); }
  void TearDown() override { fs::remove_all(root_); }

  std::string Add(const std::string& directory, const std::string& started = "") {
    const std::string path = absl::StrCat(root_, "/", directory);
    fs::create_directories(path);
    std::ofstream(path + "/result.json")
        << chaos::ToJson(Summary{.verdict = Verdict::kPass, .started = started});
    return path;
  }

  http::Response List(std::vector<http::QueryParameter> query) {
    return Respond({root_}, {.path = "/v1/chaos/runs", .query = std::move(query)});
  }

  std::string root_ = absl::StrCat(fs::exists("/dev/shm") ? "/dev/shm" : "/tmp", "/results-XXXXXX");
};

TEST_F(StoreTest, SearchHasADepthLimitAndFollowsNoLinks) {
  const std::string deepest = Add("1/2/3/4/5/6/7/8");
  Add("a/2/3/4/5/6/7/8/9");
  fs::create_directory_symlink(deepest, root_ + "/link");
  EXPECT_THAT(FindResults({root_, root_ + "/"}).value(), ElementsAre(deepest));
}

TEST_F(StoreTest, SearchHasALimitOfEntries) {
  for (size_t i = 0; i < 1000; ++i) std::ofstream(absl::StrCat(root_, "/", i)).close();
  std::vector<std::string> roots(results::kEntriesMax / 1000, root_);
  EXPECT_TRUE(FindResults(roots).ok());
  roots.push_back(root_);
  EXPECT_TRUE(absl::IsResourceExhausted(FindResults(roots).status()));
}

TEST_F(StoreTest, SearchHasALimitOfResults) {
  for (size_t i = 0; i < kResultsMax; ++i) Add(absl::StrCat(i));
  EXPECT_TRUE(FindResults({root_}).ok());
  Add("more");
  EXPECT_EQ(List({}).status, 500);
  EXPECT_THAT(List({}).body, HasSubstr("more than 10000 results"));
}

TEST_F(StoreTest, EveryOutputFormatIsAResultFile) {
  for (const std::string& name : OutputFormats()) std::ofstream(root_ + "/" + name).close();
  EXPECT_THAT(ResultFiles(root_), testing::UnorderedElementsAreArray(OutputFormats()));
}

TEST_F(StoreTest, AResultHasASizeLimit) {
  const std::string directory = Add("a");
  EXPECT_TRUE(ReadSummary(directory).ok());
  std::ofstream(directory + "/result.json", std::ios::app)
      << std::string(results::kResultBytesMax, ' ');
  EXPECT_FALSE(ReadSummary(directory).ok());
}

TEST_F(StoreTest, ListIsPagedAndFiltered) {
  for (size_t i = 0; i <= results::kPageDefault; ++i) Add(absl::StrCat(i), absl::StrCat(1000 + i));
  EXPECT_EQ(boost::json::parse(List({}).body).at("runs").as_array().size(), results::kPageDefault);
  const boost::json::value page = boost::json::parse(List({{"offset", "2"}, {"limit", "1"}}).body);
  EXPECT_EQ(page.at("total"), 101);
  ASSERT_EQ(page.at("runs").as_array().size(), 1);
  EXPECT_EQ(page.at("runs").at(0).at("started"), "1098");
  EXPECT_EQ(List({{"world", "real"}}).body, "{\"total\":0,\"runs\":[]}\n");
  EXPECT_EQ(List({{"limit", "1000"}}).status, 200);
  EXPECT_EQ(List({{"limit", "1001"}}).status, 400);
  EXPECT_EQ(List({{"offset", "-1"}}).status, 400);
}

}  // namespace
}  // namespace konsul::chaos::cli
