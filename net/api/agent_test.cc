// Services and checks of the agent itself, as clients of Consul know them.
#include <string>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/net/api/routes.h"

namespace konsul::net_api {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

class AgentApiTest : public RoutesTest {
 protected:
  AgentApiTest() {
    EXPECT_EQ(Brief("PUT /v1/agent/service/register",
                    R"({"ID":"web/1","Name":"web","Port":80,"Check":{"TTL":"30s"}})"),
              "200");
  }
};

TEST_F(AgentApiTest, HealthIsAStatusCode) {
  const std::string by_id = "GET /v1/agent/health/service/id/web/1?format=text";
  EXPECT_EQ(Brief(by_id), "503 critical");
  EXPECT_EQ(Brief("PUT /v1/agent/check/pass/service:web/1"), "200");
  EXPECT_EQ(Brief(by_id), "200 passing");
  EXPECT_EQ(Brief("PUT /v1/agent/check/warn/service:web/1?note=hot"), "200");
  EXPECT_EQ(Brief(by_id), "429 warning");
  EXPECT_EQ(Brief("GET /v1/agent/health/service/name/WEB?format=text"), "429 warning");
  EXPECT_THAT(Brief("GET /v1/agent/health/service/name/web"), HasSubstr(R"("Output":"hot")"));
  EXPECT_EQ(Brief("GET /v1/agent/health/service/id/cat?format=text"),
            "404 ServiceId cat not found");
  EXPECT_EQ(Brief("GET /v1/agent/health/service/name/cat"), "404 []");
}

TEST_F(AgentApiTest, TheWorstInstanceCounts) {
  Brief("PUT /v1/agent/check/pass/service:web/1");
  Brief("PUT /v1/agent/service/register", R"({"ID":"a","Name":"web"})");
  EXPECT_EQ(Brief("GET /v1/agent/health/service/name/web?format=text"), "200 passing");
  Brief("PUT /v1/agent/service/maintenance/a?enable=true");
  EXPECT_EQ(Brief("GET /v1/agent/health/service/name/web?format=text"), "503 maintenance");
  Brief("PUT /v1/agent/service/maintenance/a?enable=false");
  EXPECT_EQ(Brief("GET /v1/agent/health/service/name/web?format=text"), "200 passing");
  Brief("PUT /v1/agent/maintenance?enable=true");
  EXPECT_EQ(Brief("GET /v1/agent/health/service/id/web/1?format=text"), "503 maintenance");
}

TEST_F(AgentApiTest, OnlyTtlChecksAreTold) {
  EXPECT_EQ(Brief("PUT /v1/agent/check/register",
                  R"({"Name":"port","TCP":"127.0.0.1:1","Interval":"10s","ServiceID":"web/1"})"),
            "200");
  EXPECT_EQ(Brief("PUT /v1/agent/check/pass/port"),
            "500 CheckID \"port\" does not have associated TTL");
  EXPECT_EQ(Brief("PUT /v1/agent/check/register", R"({"Name":"c","TTL":"9s","ServiceID":"cat"})"),
            "404 ServiceID \"cat\" does not exist");
  EXPECT_THAT(Brief("PUT /v1/agent/service/register", R"({"Name":"consul"})"),
              StartsWith("400 Service ID \"consul\""));
}

TEST_F(AgentApiTest, GivesBackWhatIsForAMesh) {
  const std::string proxy =
      R"("Proxy":{"DestinationServiceName":"web","LocalServicePort":80,)"
      R"("Config":{"limits":[1,-2,0.5,null]},"Upstreams":[{"DestinationType":"service",)"
      R"("DestinationName":"db","LocalBindPort":9191,"MeshGateway":{}}],)"
      R"("Mode":"","MeshGateway":{},"Expose":{}})";
  EXPECT_EQ(Brief("PUT /v1/agent/service/register",
                  R"({"Name":"web-proxy","Kind":"connect-proxy","Port":21000,)"
                  R"("Locality":{"Region":"north"},)" +
                      proxy + "}"),
            "200");
  for (const char* list : {"/v1/agent/service/web-proxy", "/v1/agent/services"}) {
    const std::string shown = Brief(absl::StrCat("GET ", list));
    EXPECT_THAT(shown, HasSubstr(R"("Kind":"connect-proxy")"));
    EXPECT_THAT(shown, HasSubstr(proxy));
    EXPECT_THAT(shown, HasSubstr(R"("Locality":{"Region":"north"})"));
  }
  const std::string filter = "GET /v1/agent/services?filter=Proxy.DestinationServiceName==";
  EXPECT_THAT(Brief(filter + "web"), HasSubstr("web-proxy"));
  EXPECT_EQ(Brief(filter + "db"), "200 {}");
  EXPECT_THAT(
      Brief("PUT /v1/agent/service/register", R"({"Name":"p","Kind":"connect-proxy","Port":1})"),
      StartsWith("400 Proxy.DestinationServiceName must"));
  EXPECT_THAT(
      Brief("PUT /v1/agent/service/register", R"({"Name":"p","Kind":"connect-proxy",)"
                                              R"("Proxy":{"DestinationServiceName":"web"}})"),
      StartsWith("400 Port or SocketPath must"));
}

TEST_F(AgentApiTest, MisspeltMembersAreRefused) {
  const std::string unknown = "400 Request decode failed: json: unknown field ";
  EXPECT_EQ(Brief("PUT /v1/agent/service/register", R"({"Name":"web","Chek":{"TTL":"9s"}})"),
            unknown + R"("Chek")");
  EXPECT_EQ(Brief("PUT /v1/agent/service/register", R"({"Name":"web","Check":{"TLL":"9s"}})"),
            unknown + R"("TLL")");
  EXPECT_EQ(Brief("PUT /v1/agent/check/register", R"({"Name":"c","TTL":"9s","Service":"web"})"),
            unknown + R"("Service")");
  EXPECT_EQ(Brief("PUT /v1/catalog/register", R"({"Node":"n","Address":"a","Services":[]})"),
            unknown + R"("Services")");
  EXPECT_EQ(Brief("PUT /v1/agent/check/register",
                  R"({"Name":"c","TTL":"9s","Shell":"","ScriptArgs":[],"TLSSkipVerify":false})"),
            "200")
      << "clients send what they do not use";
}

TEST_F(AgentApiTest, MaintenanceIsATypeOfCheck) {
  Brief("PUT /v1/agent/service/maintenance/web/1?enable=true&reason=new+disk");
  EXPECT_THAT(Brief("GET /v1/agent/checks?filter=Type==maintenance"),
              StartsWith(R"(200 {"_service_maintenance:web/1":{)"));
}

// Nomad constrains jobs that have services to agents from 1.8.0 on.
TEST_F(AgentApiTest, SaysWhoseApiItIs) {
  EXPECT_THAT(Brief("GET /v1/agent/self"), HasSubstr(R"("Version":"1.16.1+konsul.)"));
}

TEST_F(AgentApiTest, WaitsForAnotherHash) {
  const std::string target = "GET /v1/agent/service/web/1?hash=";
  const http::Response first = Ask(target);
  const std::string hash(first.headers.Get("X-Consul-ContentHash").value_or(""));
  EXPECT_THAT(first.body, HasSubstr(hash));
  const http::Response waits = Ask(target + hash);
  ASSERT_NE(waits.parked, nullptr);
  EXPECT_FALSE(waits.parked->wakes->woken());
  Brief("PUT /v1/agent/service/register", R"({"ID":"web/1","Name":"web","Port":81})");
  EXPECT_TRUE(waits.parked->wakes->woken());
  EXPECT_EQ(Ask(target + hash).parked, nullptr);
}

}  // namespace
}  // namespace konsul::net_api
