// /v1/health/explain: why an instance is returned, or is not.
#include <boost/json/parse.hpp>
#include <string>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/net/api/routes.h"

namespace konsul::net_api {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class ExplainTest : public RoutesTest {
 protected:
  void SetUp() override {
    consensus_.machine().PublishTo(watches_);
    Register(R"("Address":"10.0.0.1","NodeMeta":{"rack":"r1"},"Check":{"CheckID":"serfHealth",)"
             R"("Status":"passing"},"Service":{"Service":"web","ID":"web1","Tags":["v1"]})");
    SetPing("passing");
  }
  void Register(const std::string& members) {
    const std::string body = absl::StrCat(R"({"Node":"n1","SkipNodeUpdate":true,)", members, "}");
    EXPECT_EQ(Brief("PUT /v1/catalog/register", body), "200 true") << body;
  }
  void SetPing(const std::string& status) {
    Register(absl::StrCat(R"("Check":{"CheckID":"ping","ServiceID":"web1","Status":")", status,
                          R"(","Output":"said )", status, R"("})"));
  }
  // "INSTANCE returned|left out: WHY; WHY", a line for each.
  std::string Why(absl::string_view path) {
    const http::Response response = Ask(absl::StrCat("GET /v1/health/explain/", path));
    if (response.status != 200) return absl::StrCat(response.status, " ", response.body);
    std::string out;
    const boost::json::value answer = boost::json::parse(BodyOf(response));
    for (const auto& instance : answer.at("Instances").as_array()) {
      absl::StrAppend(&out, out.empty() ? "" : "\n",
                      std::string(instance.at("ServiceID").as_string()),
                      instance.at("Returned").as_bool() ? " returned:" : " left out:");
      for (const auto& why : instance.at("Why").as_array()) {
        absl::StrAppend(&out, " ", std::string(why.as_string()), ";");
      }
    }
    return out;
  }
  void Wait(Duration time) { clock_.wall.ns += time.count(); }
};

TEST_F(ExplainTest, WhatKeepsAnInstanceOut) {
  EXPECT_EQ(Why("web"),
            "web1 returned: it is registered, and the query does not filter by health;");
  EXPECT_EQ(Why("WEB?passing"), "web1 returned: all of its checks pass (2);");
  EXPECT_EQ(Why("web?tag=v1&tag=v2"), "web1 left out: it has no tag \"v2\";");
  EXPECT_EQ(Why("web?node-meta=rack:r2"),
            "web1 left out: its node's Meta has no \"rack\": \"r2\";");
  EXPECT_EQ(Why("web?filter=Service.Port==80"), "web1 left out: it does not match the filter;");
  Wait(10s);
  SetPing("warning");
  EXPECT_EQ(Why("web?passing&tag=x"),
            "web1 left out: it has no tag \"x\"; "
            "check \"ping\" is warning since 2017-08-08T02:55:20Z;");
  SetPing("passing");
  Wait(10s);
  Register(R"("Check":{"CheckID":"serfHealth","Status":"critical"})");
  EXPECT_EQ(Why("web?passing"),
            "web1 left out: check \"serfHealth\" of its node is critical since "
            "2017-08-08T02:55:30Z;");
  EXPECT_EQ(Why("none"), "");
  EXPECT_EQ(Why(""), "400 Missing service name");
  EXPECT_EQ(Why("web?passing=perhaps"), "400 Invalid value for ?passing");
}

TEST_F(ExplainTest, SelectsOneNode) {
  EXPECT_EQ(Brief("PUT /v1/catalog/register",
                  R"({"Node":"n2","Address":"10.0.0.2","Service":{"Service":"web","ID":"web1"}})"),
            "200 true");
  const std::string first = "web1 returned: all of its checks pass (2);";
  const std::string second = "web1 left out: it has no tag \"v1\";";
  EXPECT_EQ(Why("web/web1?passing&tag=v1"), absl::StrCat(first, "\n", second));
  EXPECT_EQ(Why("web/web1?passing&tag=v1&node=N2"), second);
  EXPECT_EQ(Why("web?node=n3"), "");
  EXPECT_EQ(Brief("PUT /v1/catalog/deregister", R"({"Node":"n2"})"), "200 true");
  EXPECT_EQ(Why("web?passing&node=n1"), first);
  EXPECT_THAT(Why("web?node=n2"), HasSubstr("deregistered"));
}

TEST_F(ExplainTest, SaysTheSameAsHealth) {
  for (const char* status : {"passing", "warning", "critical"}) {
    SetPing(status);
    for (const char* query : {"", "?passing", "?tag=v1", "?tag=v2", "?passing&node-meta=rack:r1",
                              "?filter=Checks.Status==warning"}) {
      const bool listed = Brief(absl::StrCat("GET /v1/health/service/web", query)) != "200 []";
      EXPECT_THAT(Why(absl::StrCat("web", query)), HasSubstr(listed ? "returned" : "left out"))
          << status << " " << query;
    }
  }
}

TEST_F(ExplainTest, AnInstanceWithItsHistory) {
  Wait(61min);
  SetPing("critical");
  Register(R"("Check":{"CheckID":"ping","ServiceID":"web1","Status":"critical","Output":"still"})");
  EXPECT_EQ(Brief("GET /v1/health/explain/web/WEB1?passing"),
            R"(200 {"Service":"web","HistoryBegins":"2017-08-08T02:55:10Z","Instances":[)"
            R"({"Node":"n1","ServiceID":"web1","Returned":false,)"
            R"("Why":["check \"ping\" is critical since 2017-08-08T03:56:10Z"],"Checks":[)"
            R"({"CheckID":"serfHealth","Name":"","OfNode":true,"Status":"passing",)"
            R"("Since":"2017-08-08T02:55:10Z","Output":""},)"
            R"({"CheckID":"ping","Name":"","OfNode":false,"Status":"critical",)"
            R"("Since":"2017-08-08T03:56:10Z","Output":"still"}],)"
            R"("History":[{"Time":"2017-08-08T03:56:10Z","Index":4,"CheckID":"ping",)"
            R"("Status":"critical","Output":"said critical"}]}]})");
  EXPECT_EQ(Why("web/other"), "");
}

TEST_F(ExplainTest, ACheckWithoutOutput) {
  const auto output = [&](const char* check) {
    Register(absl::StrCat(R"("Check":{"CheckID":"x","ServiceID":"web1",)", check, "}"));
    const std::string body = Brief("GET /v1/health/explain/web?passing");
    const size_t at = body.find(R"("CheckID":"x")");
    const size_t begin = body.find(R"("Output":)", at);
    return body.substr(begin, body.find('}', begin) - begin);
  };
  EXPECT_EQ(output(R"("Status":"critical","Type":"maintenance","Notes":"new disk")"),
            R"("Output":"new disk")");
  EXPECT_EQ(output(R"("Status":"critical","Type":"ttl","Notes":"twice a minute")"),
            R"("Output":"no report yet, or one without a reason")");
  EXPECT_EQ(output(R"("Status":"passing","Type":"ttl")"), R"("Output":"")");
}

TEST_F(ExplainTest, InstancesThatAreGone) {
  Register(R"("Service":{"Service":"a/b","ID":"c/d"})");
  EXPECT_EQ(Why("a/b/c/d"),
            "c/d returned: it is registered, and the query does not filter by health;");
  EXPECT_EQ(Why("a/b/c"), "");
  Wait(5s);
  EXPECT_EQ(Brief("PUT /v1/catalog/deregister", R"({"Node":"n1","ServiceID":"web1"})"), "200 true");
  const std::string gone = "web1 left out: it was deregistered at 2017-08-08T02:55:15Z;";
  EXPECT_EQ(Why("web"), gone);
  EXPECT_EQ(Why("web/web1"), gone);
  Register(R"("Service":{"Service":"www","ID":"web1"})");
  EXPECT_EQ(Why("web"), gone) << "by another name it is another one";
  EXPECT_EQ(Why("www"),
            "web1 returned: it is registered, and the query does not filter by health;");
  EXPECT_EQ(Brief("PUT /v1/catalog/deregister", R"({"Node":"n1"})"), "200 true");
  EXPECT_EQ(Why("www"), "web1 left out: it was deregistered at 2017-08-08T02:55:15Z;");
}

TEST_F(ExplainTest, ANodeThatNobodyWatches) {
  EXPECT_EQ(Brief("PUT /v1/catalog/register",
                  R"({"Node":"n2","Address":"1","Service":{"Service":"db"}})"),
            "200 true");
  EXPECT_EQ(Why("db?passing"),
            "db returned: neither it nor its node has a health check; "
            "no check reports whether its node is alive;");
}

TEST_F(ExplainTest, WaitsAsHealthDoes) {
  const std::string index = IndexOf("GET /v1/health/explain/web");
  EXPECT_EQ(index, IndexOf("GET /v1/health/service/web"));
  const http::Response waits = Ask("GET /v1/health/explain/web?index=" + index);
  ASSERT_NE(waits.parked, nullptr);
  SetPing("critical");
  EXPECT_TRUE(waits.parked->wakes->woken());
}

}  // namespace
}  // namespace konsul::net_api
