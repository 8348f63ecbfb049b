// /eureka/apps, with what its clients send.
#include <string>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/net/api/routes.h"

namespace konsul::net_api {
namespace {

using ::testing::AllOf;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;

class EurekaTest : public RoutesTest {
 protected:
  void Want(const std::string& type) {
    request_headers_.Set("Accept", type);
    request_headers_.Set("Content-Type", type);
  }
  std::string List(const std::string& app) { return Brief("GET /eureka/apps" + app); }
  static std::string VersionOf(const std::string& list) {
    const size_t at = list.find("versions__delta");
    return list.substr(at, list.find(',', at) - at);
  }
};

constexpr char kBody[] =
    R"({"instance":{"instanceId":"h:a:1","hostName":"h","app":"MY-APP","ipAddr":"10.0.0.7",)"
    R"("status":"UP","port":{"$":8080,"@enabled":"true"},"securePort":{"$":443,"@enabled":"false"},)"
    R"("leaseInfo":{"durationInSecs":30},"metadata":{"@class":"java.util.Map","management.port":"9"},"homePageUrl":"http://h/"}})";

TEST_F(EurekaTest, AnInstanceIsAService) {
  Want("application/json");
  EXPECT_EQ(Brief("POST /eureka/apps/MY-APP", kBody), "204");
  EXPECT_THAT(Brief("GET /v1/agent/service/my-app:h:a:1"),
              AllOf(HasSubstr(R"("Service":"my-app")"), HasSubstr(R"("Address":"10.0.0.7")"),
                    HasSubstr(R"("Port":8080)"), HasSubstr(R"("Meta":{"management-port":"9"})")));
  EXPECT_THAT(Brief("GET /v1/agent/checks"), HasSubstr(R"("CheckID":"eureka:my-app:h:a:1")"));
  EXPECT_EQ(Brief("PUT /eureka/apps/MY-APP/h:a:1?status=UP"), "200");
  EXPECT_EQ(Brief("PUT /eureka/apps/MY-APP/other"), "404");
  EXPECT_EQ(Brief("DELETE /eureka/apps/MY-APP/h:a:1"), "200");
  EXPECT_THAT(Brief("DELETE /eureka/apps/MY-APP/h:a:1"), HasSubstr("404"));
}

// Without an instanceId, programs on one host have the same.
TEST_F(EurekaTest, ApplicationsMayHaveInstancesOfOneName) {
  Want("application/json");
  EXPECT_EQ(Brief("POST /eureka/apps/A", R"({"instance":{"hostName":"h"}})"), "204");
  EXPECT_THAT(Brief("PUT /eureka/apps/B/h"), HasSubstr("404"));
  EXPECT_EQ(Brief("POST /eureka/apps/B", R"({"instance":{"hostName":"h"}})"), "204");
  EXPECT_EQ(Brief("DELETE /eureka/apps/A/h"), "200");
  EXPECT_EQ(Brief("PUT /eureka/apps/B/h"), "200");
}

TEST_F(EurekaTest, BadInstancesAreRefused) {
  Want("application/json");
  const struct {
    const char* body;
    const char* why;
  } cases[] = {
      {"{", "the body is no JSON"},
      {"[]", "the body is no JSON object"},
      {"{}", "\"instance\" is missing"},
      {R"({"instance":{}})", "\"instanceId\" and \"hostName\" are missing"},
      {R"({"instance":{"hostName":"h","port":{"$":"x"}}})", "\"port\" is no port"},
      {R"({"instance":{"hostName":"h","port":{"$":70000}}})", "\"port\" is no port"},
  };
  for (const auto& c : cases) {
    EXPECT_THAT(Brief("POST /eureka/apps/A", c.body), AllOf(HasSubstr("400"), HasSubstr(c.why)));
  }
  EXPECT_THAT(Brief("PUT /eureka/apps/A/b/status?value=x"), HasSubstr("OUT_OF_SERVICE or UP"));
  Want("application/xml");
  EXPECT_THAT(Brief("POST /eureka/apps/A", "<instance>"), HasSubstr("400 the body is no XML"));
  std::string deep;
  for (int i = 0; i < 100'000; ++i) deep += "<a>";
  EXPECT_THAT(Brief("POST /eureka/apps/A", deep), HasSubstr("400"));
}

TEST_F(EurekaTest, TheCatalogIsAListOfApplications) {
  const auto in_catalog = [&](const std::string& service, const std::string& status) {
    EXPECT_EQ(Brief("PUT /v1/catalog/register",
                    R"({"Node":"n1","Address":"10.0.0.1","Service":{"Service":")" + service +
                        R"(","Port":80},"Check":{"Name":"c-)" + service + R"(","ServiceID":")" +
                        service + R"(","Status":")" + status + R"("}})"),
              "200 true");
  };
  in_catalog("web", "passing");
  in_catalog("db", "critical");
  Want("application/json");
  EXPECT_THAT(List(""), AllOf(HasSubstr(R"({"name":"DB","instance":[{"instanceId":"n1:db")"),
                              HasSubstr(R"(]},{"name":"WEB","instance":[{"instanceId":"n1:web")"),
                              HasSubstr(R"("apps__hashcode":"DOWN_1_UP_1_"}})")));
  EXPECT_EQ(List("/"), List(""));
  EXPECT_EQ(List("/delta"), List(""));  // all is new
  EXPECT_THAT(List("/WEB"), HasSubstr(R"({"application":{"name":"WEB","instance":[{)"));
  EXPECT_THAT(List("/WEB/n1:web"), HasSubstr(R"({"instance":{"instanceId":"n1:web")"));
  EXPECT_EQ(List("/WEB/other"), "404");
  EXPECT_EQ(List("/OTHER"), "404");
  Want("application/xml");
  EXPECT_THAT(List("/WEB/n1:web"), AllOf(HasSubstr("<instance>\n  <instanceId>n1:web</instanceId>"),
                                         HasSubstr("<port enabled=\"true\">80</port>")));
  EXPECT_THAT(List(""), AllOf(HasSubstr("<applications>"), HasSubstr("<name>WEB</name>"),
                              Not(HasSubstr("{"))));
}

// Others would wait while it is made as a whole.
TEST_F(EurekaTest, ALargeApplicationComesInPieces) {
  for (int i = 0; i < 200; ++i) {
    Brief("PUT /v1/catalog/register",
          absl::StrCat(R"({"Node":"n1","Address":"10.0.0.1","Service":{"Service":"web","ID":")", i,
                       R"("}})"));
  }
  Want("application/json");
  const http::Response list = Ask("GET /eureka/apps/WEB");
  EXPECT_NE(list.stream, nullptr);
  EXPECT_THAT(BodyOf(list), AllOf(HasSubstr("n1:0\""), HasSubstr("n1:199\"")));
  EXPECT_THAT(List("/WEB/n1:199"), HasSubstr("n1:199\""));
  Want("application/xml");
  EXPECT_THAT(List("/WEB"), HasSubstr("<instanceId>n1:199</instanceId>"));
}

// What clients make of it: the delta of a moment, applied to all that they knew before.
TEST_F(EurekaTest, TheDeltaHasWhatChangedLately) {
  Want("application/json");
  const auto in_catalog = [&](const std::string& what) {
    EXPECT_EQ(
        Brief("PUT /v1/catalog/register", R"({"Node":"n1","Address":"10.0.0.1",)" + what + "}"),
        "200 true");
  };
  const auto pass = [&](Duration time) {
    clock_.now = clock_.now + time;
    clock_.wall.ns += time.count();
  };
  in_catalog(R"("Service":{"Service":"old","Port":1})");
  in_catalog(R"("Service":{"Service":"web","ID":"web:1","Port":1})");
  in_catalog(R"("Service":{"Service":"web","ID":"web:2","Port":2})");
  pass(4min);
  EXPECT_THAT(List("/delta"), HasSubstr(R"("application":[],"apps__hashcode":"UP_3_")"));
  // Nobody remembers a changed port but the service itself.
  in_catalog(R"("Service":{"Service":"old","Port":7})");
  EXPECT_THAT(List("/delta"), AllOf(HasSubstr(R"("name":"OLD")"), HasSubstr(R"("$":7)"),
                                    HasSubstr(R"("MODIFIED")"), Not(HasSubstr("WEB"))));
  EXPECT_EQ(Brief("PUT /v1/catalog/deregister", R"({"Node":"n1","ServiceID":"web:1"})"),
            "200 true");
  in_catalog(R"("Service":{"Service":"web","ID":"web:3","Port":3})");
  const std::string delta = List("/delta");
  // As one application, whoever had registered the one that went.
  EXPECT_THAT(delta,
              ContainsRegex(R"("name":"WEB","instance":\[\{"instanceId":"n1:web:2".*"MODIFIED".*)"
                            R"("n1:web:3".*"ADDED".*"1".*"DELETED".*"n1:web:1".*"DELETED")"));
  EXPECT_THAT(delta, HasSubstr(R"("apps__hashcode":"UP_3_")"));
  EXPECT_EQ(VersionOf(delta), VersionOf(List("")));
  EXPECT_EQ(Brief("PUT /v1/catalog/deregister", R"({"Node":"n1"})"), "200 true");
  EXPECT_THAT(List("/delta"), AllOf(HasSubstr(R"("name":"OLD","instance":[{"instanceId":"n1:old")"),
                                    HasSubstr(R"("apps__hashcode":"")")));
  pass(4min);
  in_catalog(R"("Service":{"Service":"new"})");
  EXPECT_THAT(List("/delta"), AllOf(HasSubstr("NEW"), Not(HasSubstr("OLD"))));
}

// Its program has turned to another agent, before or after in the list.
TEST_F(EurekaTest, AnInstanceOfTwoAgentsIsUpIfOneOfThemSaysSo) {
  Want("application/json");
  const auto at = [&](const std::string& node, const std::string& app, const std::string& status) {
    const std::string id = app + ":h";
    EXPECT_EQ(
        Brief("PUT /v1/catalog/register",
              absl::StrCat(R"({"Node":")", node, R"(","Address":"10.0.0.1","Service":{"Service":")",
                           app, R"(","ID":")", id, R"("},"Check":{"Name":"c","CheckID":"eureka:)",
                           id, R"(","ServiceID":")", id, R"(","Status":")", status, R"("}})")),
        "200 true");
  };
  at("n1", "a", "passing");
  at("n2", "a", "critical");
  at("n1", "b", "critical");
  at("n2", "b", "passing");
  at("n1", "c", "critical");
  at("n2", "c", "critical");
  // Between them, and with another case.
  EXPECT_EQ(Brief("PUT /v1/catalog/register",
                  R"({"Node":"n1","Address":"10.0.0.1","Service":{"Service":"C","ID":"x"}})"),
            "200 true");
  for (const char* which : {"", "/delta"}) {
    EXPECT_THAT(List(which),
                AllOf(HasSubstr(R"("apps__hashcode":"DOWN_1_UP_3_")"),
                      ContainsRegex(R"("name":"A".*"UP".*"name":"B".*"DOWN".*"UP".*"name":"C")"),
                      Not(ContainsRegex(R"("name":"A".*"DOWN".*"name":"B")"))));
  }
}

// What is written can be read again.
TEST_F(EurekaTest, XmlIsTheSame) {
  Want("application/json");
  EXPECT_EQ(Brief("POST /eureka/apps/MY-APP", kBody), "204");
  const std::string service = Brief("GET /v1/agent/service/my-app:h:a:1");
  EXPECT_EQ(Brief("DELETE /eureka/apps/MY-APP/h:a:1"), "200");
  Want("application/xml");
  EXPECT_EQ(Brief("POST /eureka/apps/MY-APP",
                  R"(<?xml version="1.0"?><instance><instanceId>h:a:1</instanceId>
                     <hostName>h</hostName><ipAddr>10.0.0.7</ipAddr><status>UP</status>
                     <port enabled="true">8080</port><securePort enabled="false">443</securePort>
                     <leaseInfo><durationInSecs>30</durationInSecs></leaseInfo>
                     <metadata class="java.util.Map"><management.port>9</management.port></metadata></instance>)"),
            "204");
  EXPECT_EQ(Brief("GET /v1/agent/service/my-app:h:a:1"), service);
}

TEST_F(EurekaTest, NobodyMakesTheListUnreadable) {
  EXPECT_EQ(
      Brief("PUT /v1/catalog/register",
            R"({"Node":"n1","Address":"10.0.0.1","Service":{"Service":"a"},"Check":{"Name":"c",)"
            R"("CheckID":"eureka:a","ServiceID":"a","Notes":"{\"metadata\":{\"a<b c\":)"
            R"(\"\\u0001x\\ufffe\\f&\",\"1\":\"y\",\"\":\"z\",\"@d e\":\"v\",\"@d-e\":\"w\"}}"}})"),
      "200 true");
  Want("application/xml");
  EXPECT_THAT(List("/A"), AllOf(HasSubstr("<metadata>"), HasSubstr("<a-b-c>x&amp;</a-b-c>"),
                                HasSubstr("<_1>y</_1>"), HasSubstr("<_>z</_>")));
}

TEST_F(EurekaTest, RegistrationsAndOperatorsChangeTheStatus) {
  Want("application/json");
  const auto report = [&](const std::string& status) {
    Brief("POST /eureka/v2/apps/A", R"({"instance":{"hostName":"h","status":")" + status + "\"}}");
  };
  const auto health = [&] { return Ask("GET /v1/agent/health/service/name/a").status; };
  for (const char* down : {"STARTING", "DOWN", "OUT_OF_SERVICE"}) {
    report(down);
    EXPECT_EQ(health(), 503);
    report("UP");
    EXPECT_EQ(health(), 200);
    EXPECT_EQ(Brief(absl::StrCat("PUT /eureka/v2/apps/A/h/status?value=", down)), "200");
    report("UP");
    EXPECT_EQ(health(), 503) << "an override outlasts a registration";
    EXPECT_EQ(Brief("DELETE /eureka/apps/A/h/status"), "200");
    EXPECT_EQ(health(), 200);
  }
}

TEST_F(EurekaTest, AmazonIdsDirtyTimesAndMetadata) {
  Want("application/json");
  Brief("POST /eureka/apps/A",
        R"({"instance":{"hostName":"h","lastDirtyTimestamp":"5","metadata":{"a":"1"},)"
        R"("dataCenterInfo":{"name":"Amazon","metadata":{"instance-id":"i-1"}}}})");
  EXPECT_EQ(Brief("PUT /eureka/apps/A/i-1?lastDirtyTimestamp=5"), "200");
  EXPECT_EQ(Brief("PUT /eureka/apps/A/i-1?lastDirtyTimestamp=6"), "404");
  EXPECT_EQ(Brief("PUT /eureka/apps/A/i-1/metadata?b=2"), "200");
  EXPECT_THAT(Brief("GET /v1/agent/service/a:i-1"), HasSubstr(R"("Meta":{"a":"1","b":"2"})"));
}

TEST_F(EurekaTest, InstancesAreFoundByVipAndId) {
  Want("application/json");
  Brief("PUT /v1/catalog/register", R"({"Node":"n1","Address":"a","Service":{"Service":"web"}})");
  for (const char* path : {"vips/web", "svips/web", "instances/n1:web"}) {
    EXPECT_THAT(Brief(absl::StrCat("GET /eureka/", path)), HasSubstr("n1:web"));
  }
  EXPECT_THAT(Brief("GET /eureka/vips/we"), HasSubstr(R"("application":[])"));
  EXPECT_EQ(Brief("GET /eureka/instances/web"), "404");
}

}  // namespace
}  // namespace konsul::net_api
