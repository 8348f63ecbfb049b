#include <map>

#include "gmock/gmock.h"
#include "tests/support/cmd/konsulctl/ctl.h"

namespace konsul::ctl {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class UsageAdviceTest : public CtlTest {
 protected:
  std::string Advice() {
    Serve([this](const http::Request& request) {
      const auto found = bodies.find(std::string(request.Query("metric").value_or(request.path)));
      return found == bodies.end() ? http::Response::Json(403, "Permission denied")
                                   : Json(found->second);
    });
    return Run({"usage", "advice"}).out;
  }

  // By path, or for a capacity by metric.
  std::map<std::string, std::string> bodies = {
      {"/v1/usage/settings", R"({"Currency":"EUR","Prices":{"InstanceMonth":10,"GiBMonth":6}})"},
      {"/v1/usage/idle", R"({"Observed":true,"Services":{"Items":[{"Name":"a","Instances":2}]}})"},
      {"/v1/catalog/services", R"({"a":[],"web":[]})"},
      {"/v1/anomaly/watches", R"([{"Service":"*","PerInstance":5},
          {"Name":"cpu","Service":"web","Query":"q","PerInstance":1}])"},
      {"cpu", R"({"Status":"ok","Instances":9,"Replicas":4})"},
      {"lookups", R"({"Status":"ok","Instances":9,"Replicas":1})"},
      {"/v1/history/rules", R"([{"Prefix":"big/","Bytes":1073741824},{"Prefix":"b/","Bytes":9}])"},
      {"/v1/quota", R"({"Use":{"Watches":9}})"},
      {"/v1/namespace/default/usage", R"({"Keys":80,"Sessions":79,"Bytes":1100000000,
          "Quota":{"Keys":100,"Sessions":100,"Bytes":0,"Watches":10}})"},
      {"/v1/usage", R"({"From":"2026-04-01T00:00:00Z","To":"2026-04-11T00:00:00Z",
          "ObservedSince":"2026-04-06T00:00:00Z","Total":{"Cost":50}})"}};
};

TEST_F(UsageAdviceTest, PricesEachFindingOnce) {
  const std::string out = Advice();
  for (const char* part :
       {"Konsul.\n  Saves about 20.00 EUR", "9 instances to 4.\n  Saves about 50.00",
        "-max-bytes=536870912.\n  Saves about 3.00", "quota: Keys", "quota: Watches",
        "Expect 250.00 EUR"})
    EXPECT_THAT(out, HasSubstr(part));
  for (const char* part : {"over-provisioned: a", "b/", "Sessions", "Bytes", "Not judged"})
    EXPECT_THAT(out, Not(HasSubstr(part)));
}

TEST_F(UsageAdviceTest, ReportsMissingHistoryPricesAndPermissions) {
  bodies["/v1/usage/settings"] = "{}";
  bodies["lookups"] = R"({"Status":"too-little-history","Note":"Too little history"})";
  bodies.erase("/v1/namespace/default/usage");
  const std::string out = Advice();
  for (const char* part : {"web: Too little history", "no prices", "Permission denied", "idle: a"})
    EXPECT_THAT(out, HasSubstr(part));
  for (const char* part : {"over-provisioned", "Saves", "big/"})
    EXPECT_THAT(out, Not(HasSubstr(part)));
}

TEST_F(UsageAdviceTest, GivesNoReportWithoutACatalog) {
  bodies.erase("/v1/catalog/services");
  EXPECT_EQ(Advice(), "");
}

}  // namespace
}  // namespace konsul::ctl
