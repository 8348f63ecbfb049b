// /v1/catalog and /v1/health as those ask them who look for a service.
#include <boost/json/parse.hpp>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/net/api/routes.h"

namespace konsul::net_api {
namespace {

using ::testing::HasSubstr;

class ServiceRoutesTest : public RoutesTest {
 protected:
  void SetUp() override {
    consensus_.machine().PublishTo(watches_);
    Register(R"({"Node":"n1","Address":"10.0.0.1","ID":"11111111-2222-3333-4444-555555555555",)"
             R"("NodeMeta":{"rack":"r1"},"Service":{"Service":"web","ID":"web1","Port":80,)"
             R"("Tags":["v1","EU"],"Meta":{"a":"b"},"Weights":{"Passing":10},)"
             R"("TaggedAddresses":{"wan":{"address":"1.2.3.4","port":8080}}},)"
             R"("Checks":[{"Name":"disk","Status":"passing"},)"
             R"({"CheckID":"ping","ServiceID":"web1","Status":"passing"}]})");
    Register(R"({"Node":"n2","Address":"10.0.0.2","Service":{"Service":"web","Tags":["v1"]},)"
             R"("Check":{"CheckID":"ping","ServiceID":"web","Status":"warning"}})");
    Register(R"({"Node":"n2","SkipNodeUpdate":true,"Service":{"Service":"db","Port":5432}})");
  }
  void Register(const std::string& body) {
    EXPECT_EQ(Brief("PUT /v1/catalog/register", body), "200 true") << body;
  }
  void SetPing(const std::string& status) {
    Register(R"({"Node":"n1","SkipNodeUpdate":true,"Check":{"CheckID":"ping","ServiceID":"web1",)"
             R"("Status":")" +
             status + R"("}})");
  }
  // The ids of the instances that are listed, or the error.
  std::string Ids(absl::string_view path) {
    const http::Response response = Ask(absl::StrCat("GET ", path));
    if (response.status != 200) return absl::StrCat(response.status, " ", response.body);
    std::vector<std::string> ids;
    const boost::json::value items = boost::json::parse(response.body);
    for (const auto& item : items.as_array()) {
      const auto& instance = item.as_object();
      const auto* service = instance.if_contains("Service");
      ids.emplace_back(service != nullptr ? service->as_object().at("ID").as_string()
                                          : instance.at("ServiceID").as_string());
    }
    return absl::StrJoin(ids, " ");
  }

  // A query that waits for an index beyond its present one.
  class Waiting {
   public:
    Waiting(ServiceRoutesTest& test, const std::string& path)
        : response_(test.Ask(absl::StrCat("GET ", path, path.find('?') == path.npos ? "?" : "&",
                                          "index=", test.IndexOf("GET " + path)))) {
      EXPECT_NE(response_.parked, nullptr) << path;
    }
    bool woken() const { return response_.parked->wakes->woken(); }

   private:
    http::Response response_;
  };
};

TEST_F(ServiceRoutesTest, AnInstanceWithItsNode) {
  EXPECT_EQ(
      Brief("GET /v1/catalog/service/WEB?node-meta=rack:r1"),
      R"(200 [{"ID":"11111111-2222-3333-4444-555555555555","Node":"n1","Address":"10.0.0.1",)"
      R"("Datacenter":"dc1","TaggedAddresses":null,"NodeMeta":{"rack":"r1"},"ServiceKind":"",)"
      R"("ServiceID":"web1","ServiceName":"web","ServiceTags":["v1","EU"],"ServiceAddress":"",)"
      R"("ServiceTaggedAddresses":{"wan":{"Address":"1.2.3.4","Port":8080}},)"
      R"("ServiceWeights":{"Passing":10,"Warning":0},"ServiceMeta":{"a":"b"},"ServicePort":80,)"
      R"("ServiceSocketPath":"","ServiceEnableTagOverride":false,)"
      R"("ServiceProxy":{"Mode":"","MeshGateway":{},"Expose":{}},"ServiceConnect":{},)"
      R"("CreateIndex":2,"ModifyIndex":2}])");
}

TEST_F(ServiceRoutesTest, AnInstanceWithItsChecks) {
  EXPECT_EQ(
      Brief("GET /v1/health/service/web?tag=eu"),
      R"(200 [{"Node":{"ID":"11111111-2222-3333-4444-555555555555","Node":"n1",)"
      R"("Address":"10.0.0.1","Datacenter":"dc1","TaggedAddresses":null,"Meta":{"rack":"r1"},)"
      R"("CreateIndex":2,"ModifyIndex":2},"Service":{"ID":"web1","Service":"web",)"
      R"("Tags":["v1","EU"],"Address":"",)"
      R"("TaggedAddresses":{"wan":{"Address":"1.2.3.4","Port":8080}},"Meta":{"a":"b"},"Port":80,)"
      R"("Weights":{"Passing":10,"Warning":0},"EnableTagOverride":false,)"
      R"("Proxy":{"Mode":"","MeshGateway":{},"Expose":{}},"Connect":{},)"
      R"("CreateIndex":2,"ModifyIndex":2},"Checks":[{"Node":"n1","CheckID":"disk","Name":"disk",)"
      R"("Status":"passing","Notes":"","Output":"","ServiceID":"","ServiceName":"",)"
      R"("ServiceTags":[],"Type":"","Interval":"","Timeout":"","ExposedPort":0,"Definition":{},)"
      R"("CreateIndex":2,"ModifyIndex":2},{"Node":"n1","CheckID":"ping","Name":"",)"
      R"("Status":"passing","Notes":"","Output":"","ServiceID":"web1","ServiceName":"web",)"
      R"("ServiceTags":["v1","EU"],"Type":"","Interval":"","Timeout":"","ExposedPort":0,)"
      R"("Definition":{},"CreateIndex":2,"ModifyIndex":2}]}])");
}

TEST_F(ServiceRoutesTest, InstancesThatLeadToAServiceInAMesh) {
  Register(R"({"Node":"n1","SkipNodeUpdate":true,"Service":{"Service":"sidecar","Port":9,)"
           R"("Kind":"connect-proxy","Proxy":{"DestinationServiceName":"web"}}})");
  Register(R"({"Node":"n2","SkipNodeUpdate":true,)"
           R"("Service":{"Service":"own","Connect":{"Native":true}}})");
  for (const char* list : {"/v1/catalog/connect/", "/v1/health/connect/"}) {
    const auto ids = [&](absl::string_view rest) { return Ids(absl::StrCat(list, rest)); };
    EXPECT_EQ(ids("web"), "sidecar");
    EXPECT_EQ(ids("own"), "own");
    EXPECT_EQ(ids("WEB"), "sidecar");
    const bool catalog = absl::StrContains(list, "catalog");
    const std::string filter = catalog ? "?filter=ServiceConnect" : "?filter=Service.Connect";
    EXPECT_EQ(ids("own" + filter + ".Native==true"), "own");
    EXPECT_EQ(ids("own" + filter + ".Native!=true"), "");
    EXPECT_EQ(ids("db"), "");
    EXPECT_EQ(ids(""), "400 Missing service name");
    Waiting query(*this, absl::StrCat(list, "web"));
    Register(R"({"Node":"n2","SkipNodeUpdate":true,"Service":{"Service":"other"}})");
    EXPECT_TRUE(query.woken()) << "it may have been one of them";
    EXPECT_EQ(Brief("PUT /v1/catalog/deregister", R"({"Node":"n2","ServiceID":"other"})"),
              "200 true");
  }
}

// Programs outside find out from it how nodes without an agent are to be looked at.
TEST_F(ServiceRoutesTest, ChecksThatOthersRun) {
  const std::string definition = R"("Definition":{"TCP":"10.0.0.2:22","Interval":"5s"})";
  Register(R"({"Node":"n2","SkipNodeUpdate":true,"Check":{"Name":"ssh",)" + definition + "}}");
  const std::string shown = Brief("GET /v1/health/node/n2?filter=Type==tcp");
  EXPECT_THAT(shown, HasSubstr(definition));
}

TEST_F(ServiceRoutesTest, WhichInstancesAreListed) {
  for (const char* list : {"/v1/catalog/service/", "/v1/health/service/"}) {
    const auto ids = [&](absl::string_view rest) { return Ids(absl::StrCat(list, rest)); };
    EXPECT_EQ(ids("web"), "web1 web");
    EXPECT_EQ(ids("none"), "");
    EXPECT_EQ(ids(""), "400 Missing service name");
    EXPECT_EQ(ids("web?tag=v1"), "web1 web");
    EXPECT_EQ(ids("web?tag=V1&tag=eu"), "web1") << "all must match, in either case";
    EXPECT_EQ(ids("web?tag=v1&tag=v2"), "");
    EXPECT_EQ(ids("web?node-meta=rack:r1"), "web1");
    EXPECT_EQ(ids("web?node-meta=rack:r1&node-meta=os:bsd"), "");
  }
  EXPECT_EQ(Ids("/v1/catalog/service/web?filter=ServicePort==80+and+EU+in+ServiceTags"), "web1");
  EXPECT_EQ(Ids("/v1/catalog/service/web?filter=ServiceTaggedAddresses.wan.Port==8080"), "web1");
  const std::string health = "/v1/health/service/web";
  EXPECT_EQ(Ids(health + "?passing"), "web1") << "a warning is not passing";
  EXPECT_EQ(Ids(health + "?passing=1"), "web1");
  EXPECT_EQ(Ids(health + "?passing=false"), "web1 web");
  EXPECT_EQ(Ids(health + "?passing=maybe"), "400 Invalid value for ?passing");
  EXPECT_EQ(Ids(health + "?filter=Service.Meta.a==b"), "web1");
  EXPECT_EQ(Ids(health + "?filter=Checks.Status==warning"), "web");
  EXPECT_EQ(Ids(health + "?filter=Node.Node==n2+and+Service.Kind==%22%22"), "web");
  EXPECT_THAT(Ids(health + "?filter=ServiceID==web"), HasSubstr("\"ServiceID\" is not valid"));
}

TEST_F(ServiceRoutesTest, NamesWithTheTagsOfAllInstances) {
  const std::string list = "GET /v1/catalog/services";
  EXPECT_EQ(Brief(list), R"(200 {"db":[],"web":["EU","v1"]})");
  EXPECT_EQ(Brief(list + "?node-meta=rack:r1"), R"(200 {"web":["EU","v1"]})");
  EXPECT_EQ(Brief(list + "?filter=Node==n2"), R"(200 {"db":[],"web":["v1"]})");
  EXPECT_EQ(Brief(list + "?filter=Node==n3"), "200 {}");
}

TEST_F(ServiceRoutesTest, TheNamesOfAllAreMadeOfThoseThatHaveChanged) {
  constexpr int kServices = 30;
  constexpr int kInstances = 20;  // of each
  const auto register_one = [&](int service, int instance, const std::string& tag) {
    Register(absl::StrCat(R"({"Node":"n3","Address":"10.0.0.3","Service":{"Service":"s)", service,
                          R"(","ID":"s)", service, "-", instance, R"(","Tags":[")", tag,
                          R"("]}})"));
  };
  for (int i = 0; i < kServices * kInstances; ++i)
    register_one(i / kInstances, i % kInstances, "a");
  const std::string list = "GET /v1/catalog/services";
  EXPECT_THAT(BodyOf(Ask(list)), HasSubstr(R"("s7":["a"])"));
  register_one(7, 3, "b");
  const uint64_t before = store_.rows_read();
  EXPECT_THAT(BodyOf(Ask(list)), HasSubstr(R"("s7":["a","b"])"));
  EXPECT_LT(store_.rows_read() - before, kServices + 3 * kInstances) << "not all instances";
}

TEST_F(ServiceRoutesTest, ANodeWithItsServices) {
  const std::string node = Brief("GET /v1/catalog/node/N2");
  EXPECT_THAT(node, HasSubstr(R"(200 {"Node":{"ID":"","Node":"n2",)"));
  EXPECT_THAT(node, HasSubstr(R"("Services":{"db":{"ID":"db","Service":"db","Tags":[],)"));
  EXPECT_THAT(Brief("GET /v1/catalog/node-services/n2?filter=Port==5432"),
              HasSubstr(R"("Services":[{"ID":"db","Service":"db","Tags":[],)"));
  EXPECT_THAT(Brief("GET /v1/catalog/node/11111111-2222-3333-4444-555555555555"),
              HasSubstr(R"("Services":{"web1":{)"))
      << "by its ID";
  EXPECT_EQ(Brief("GET /v1/catalog/node/n3"), "200 null");
  EXPECT_EQ(Brief("GET /v1/catalog/node-services/n3"), R"(200 {"Node":null,"Services":null})");
  EXPECT_EQ(Brief("GET /v1/catalog/node/"), "400 Missing node name");
}

TEST_F(ServiceRoutesTest, Checks) {
  const auto ids = [&](absl::string_view path) {
    std::vector<std::string> found;
    const boost::json::value items = boost::json::parse(Ask(absl::StrCat("GET ", path)).body);
    for (const auto& item : items.as_array()) {
      const auto& check = item.as_object();
      found.push_back(absl::StrCat(std::string(check.at("Node").as_string()), ":",
                                   std::string(check.at("CheckID").as_string())));
    }
    return absl::StrJoin(found, " ");
  };
  EXPECT_EQ(ids("/v1/health/checks/web"), "n1:ping n2:ping");
  EXPECT_EQ(ids("/v1/health/checks/web?node-meta=rack:r1"), "n1:ping");
  EXPECT_EQ(ids("/v1/health/node/n1"), "n1:disk n1:ping");
  EXPECT_EQ(ids("/v1/health/state/any"), "n1:disk n1:ping n2:ping");
  EXPECT_EQ(ids("/v1/health/state/warning"), "n2:ping");
  EXPECT_EQ(ids("/v1/health/state/any?node-meta=rack:r1&filter=ServiceName==web"), "n1:ping");
  EXPECT_EQ(Brief("GET /v1/health/state/"), "400 Missing check state");
}

TEST_F(ServiceRoutesTest, AQueryWakesForItsServiceAlone) {
  const Waiting web(*this, "/v1/health/service/web?passing"), db(*this, "/v1/health/service/db"),
      none(*this, "/v1/health/service/none"), names(*this, "/v1/catalog/services"),
      catalog(*this, "/v1/catalog/service/web");
  SetPing("passing");
  EXPECT_FALSE(web.woken()) << "nothing is new";
  SetPing("critical");
  EXPECT_TRUE(web.woken()) << "a check alone has changed";
  EXPECT_FALSE(db.woken() || none.woken() || names.woken() || catalog.woken());
  EXPECT_EQ(Ids("/v1/health/service/web?passing"), "");
  const Waiting nodes(*this, "/v1/catalog/services?node-meta=rack:r1"),
      of_n1(*this, "/v1/catalog/node/n1"), of_n2(*this, "/v1/catalog/node/n2");
  Register(R"({"Node":"n2","Address":"10.0.0.3"})");
  EXPECT_TRUE(db.woken() && nodes.woken() && of_n2.woken()) << "its node has moved";
  EXPECT_FALSE(none.woken() || names.woken() || of_n1.woken());
  const Waiting last(*this, "/v1/catalog/service/db");
  EXPECT_EQ(Brief("PUT /v1/catalog/deregister", R"({"Node":"n2","ServiceID":"db"})"), "200 true");
  EXPECT_TRUE(last.woken() && names.woken()) << "it is gone";
  EXPECT_FALSE(none.woken());
}

// Consul #3970 and #1961.
TEST_F(ServiceRoutesTest, AChangedCheckOfANodeWakesForTheHealthOfItsServices) {
  const std::string check = R"("Check":{"CheckID":"disk","Status":"critical")";
  const auto set = R"({"Node":"n2","SkipNodeUpdate":true,)" + check;
  for (const std::string& change : {set + "}}", set + R"(,"Output":"full"}})",
                                    std::string(R"({"Node":"n2","CheckID":"disk"})")}) {
    const Waiting web(*this, "/v1/health/service/web"), db(*this, "/v1/health/service/db"),
        catalog(*this, "/v1/catalog/service/db"), node(*this, "/v1/health/node/n2");
    const bool removes = change.find("Status") == change.npos;
    EXPECT_EQ(Brief(removes ? "PUT /v1/catalog/deregister" : "PUT /v1/catalog/register", change),
              "200 true");
    EXPECT_TRUE(web.woken() && db.woken() && node.woken()) << change;
    EXPECT_FALSE(catalog.woken()) << change;
  }
}

// Consul #4810, #3890 and #1244.
TEST_F(ServiceRoutesTest, WhoSawAServiceGoWaitsUntilItIsBack) {
  for (const std::string path : {"/v1/health/service/db", "/v1/catalog/service/db"}) {
    const std::string before = IndexOf("GET " + path);
    EXPECT_EQ(Brief("PUT /v1/catalog/deregister", R"({"Node":"n2","ServiceID":"db"})"), "200 true");
    EXPECT_EQ(Brief(absl::StrCat("GET ", path, "?index=", before)), "200 []") << "it is told";
    const Waiting gone(*this, path);
    Register(R"({"Node":"n2","SkipNodeUpdate":true,"Service":{"Service":"other"}})");
    SetPing(path[4] == 'h' ? "critical" : "passing");
    EXPECT_EQ(Brief("PUT /v1/catalog/deregister", R"({"Node":"n2","ServiceID":"other"})"),
              "200 true");
    EXPECT_FALSE(gone.woken()) << "by others";
    Register(R"({"Node":"n2","SkipNodeUpdate":true,"Service":{"Service":"db"}})");
    EXPECT_TRUE(gone.woken());
  }
}

TEST_F(ServiceRoutesTest, AnotherNameWakesForBoth) {
  const Waiting web(*this, "/v1/catalog/service/web"), www(*this, "/v1/catalog/service/www"),
      db(*this, "/v1/catalog/service/db");
  Register(R"({"Node":"n1","SkipNodeUpdate":true,"Service":{"Service":"www","ID":"web1"}})");
  EXPECT_TRUE(web.woken() && www.woken());
  EXPECT_FALSE(db.woken());
  EXPECT_EQ(Ids("/v1/catalog/service/web"), "web");
  EXPECT_EQ(Ids("/v1/catalog/service/www"), "web1");
}

// The error names the member that is not what it should be.
TEST_F(ServiceRoutesTest, WhatIsOfAnotherTypeIsRefused) {
  const struct {
    const char* member;
    const char* wrong;
  } cases[] = {
      {R"("Service":5)", R"("Service" is not an object)"},
      {R"("Service":{"Service":5})", R"("Service.Service" is not a string)"},
      {R"("Service":{"Service":"s","Port":"80"})", R"("Service.Port" is not a whole number)"},
      {R"("Service":{"Service":"s","Port":-1})", R"("Service.Port" is not a whole number)"},
      {R"("Service":{"Service":"s","Tags":"a"})", R"("Service.Tags" is not a list)"},
      {R"("Service":{"Service":"s","Meta":{"a":1}})",
       R"("Service.Meta" is not an object of strings)"},
      {R"("Service":{"Service":"s","TaggedAddresses":5})",
       R"("Service.TaggedAddresses" is not an object)"},
      {R"("Service":{"Service":"s","TaggedAddresses":{"wan":"1.2.3.4"}})",
       R"("Service.TaggedAddresses.wan" is not an object)"},
      {R"("Service":{"Service":"s","TaggedAddresses":{"wan":{"Port":[]}}})",
       R"("Service.TaggedAddresses.wan.Port" is not a whole number)"},
      {R"("Service":{"Service":"s","Weights":{"Passing":-1}})",
       R"("Service.Weights.Passing" is not a whole number)"},
      {R"("Service":{"Service":"s","Proxy":{"Config":{"a":1e999}}})",
       R"("Service.Proxy.Config" has a number that is too large)"},
      {R"("Check":[])", R"("Check" is not an object)"},
      {R"("Checks":[{"CheckID":"a"},null])", R"("Checks[1]" is not an object)"},
      {R"("Checks":[{"Status":1}])", R"("Checks[0].Status" is not a string)"},
  };
  for (const auto& c : cases) {
    EXPECT_THAT(Brief("PUT /v1/catalog/register",
                      absl::StrCat(R"({"Node":"n1","Address":"1",)", c.member, "}")),
                HasSubstr(absl::StrCat("400 Request decode failed: ", c.wrong)))
        << c.member;
  }
  EXPECT_THAT(Brief("PUT /v1/txn", R"([{"Service":{"Verb":"set","Node":"n1","Service":{)"
                                   R"("Service":"s","Port":-1}}}])"),
              HasSubstr(R"(400 Failed to parse body: "[0].Service.Service.Port" is not a whole)"));
}

TEST_F(ServiceRoutesTest, WhatIsOddAndAllowed) {
  Register(R"({"Node":"n3","Address":"2001:db8::1","Service":{)"
           R"("Service":"/Größe 1%2f?","ID":"x","Address":"::1","Port":65535.0,"SocketPath":"/s",)"
           R"("Tags":[null,"a"],"Meta":{"a-b":null},"Weights":{"Passing":0,"Warning":9},)"
           R"("EnableTagOverride":true,"Proxy":null}})");
  const std::string instance = Brief("GET /v1/catalog/service//Gr%C3%B6%C3%9Fe%201%252f%3F");
  for (const char* part :
       {R"("Address":"2001:db8::1")", R"("NodeMeta":null)", R"("ServiceAddress":"::1")",
        R"("ServicePort":65535)", R"("ServiceSocketPath":"/s")", R"("ServiceTags":["","a"])",
        R"("ServiceMeta":{"a-b":""})", R"("ServiceWeights":{"Passing":1,"Warning":1})",
        R"("ServiceEnableTagOverride":true)"}) {
    EXPECT_THAT(instance, HasSubstr(part));
  }
}

// Consul #554: a warning is no end.
TEST_F(ServiceRoutesTest, AServicesCheckEndsSessionsWhenItIsCritical) {
  EXPECT_THAT(Brief("PUT /v1/session/create", R"({"Node":"n1","NodeChecks":[],)"
                                              R"("ServiceChecks":[{"ID":"ping"}]})"),
              HasSubstr("200 {\"ID\""));
  SetPing("warning");
  EXPECT_NE(Brief("GET /v1/session/list"), "200 []");
  SetPing("critical");
  EXPECT_EQ(Brief("GET /v1/session/list"), "200 []");
}

TEST_F(ServiceRoutesTest, ManyInstancesAreSentAsTheyWereWhenAsked) {
  constexpr size_t kInstances = 1000;
  for (const char* path : {"GET /v1/catalog/service/many", "GET /v1/health/service/many"}) {
    for (size_t i = 0; i < kInstances; ++i) {
      Register(absl::StrCat(R"({"Node":"n3","Address":"1","Service":{"Service":"many","ID":"i)", i,
                            R"("}})"));
    }
    const http::Response response = Ask(path);
    ASSERT_NE(response.stream, nullptr) << "in pieces";
    EXPECT_EQ(Brief("PUT /v1/catalog/deregister", R"({"Node":"n3"})"), "200 true");
    const boost::json::value all = boost::json::parse(BodyOf(response));
    EXPECT_EQ(all.as_array().size(), kInstances);
    EXPECT_EQ(Brief(path), "200 []");
  }
}

// What is kept of an answer is what a new one would be, whatever has changed meanwhile.
TEST_F(ServiceRoutesTest, AListIsKeptForAsLongAsItIsTrue) {
  env::Random random(7);
  const auto one_of = [&](std::vector<std::string> texts) {
    return texts[random.Below(texts.size())];
  };
  int asked = 0;
  for (int i = 0; i < 2000; ++i) {
    const std::string node = one_of({"n1", "n2", "n3"});
    const std::string service = one_of({"web1", "web2", "db"});
    const std::string of_service = absl::StrCat(R"(,"ServiceID":")", service, R"(")");
    const std::string begin = absl::StrCat(R"({"Node":")", node, R"(",)");
    const std::string change = one_of(
        {absl::StrCat(R"("Address":"1.1.1.)", random.Below(3), R"(","NodeMeta":{"a":")",
                      random.Below(2), R"("}})"),
         absl::StrCat(R"("SkipNodeUpdate":true,"Service":{"ID":")", service, R"(","Service":")",
                      one_of({"web", "Web", "db"}), R"(","Port":)", random.Below(3), "}}"),
         absl::StrCat(R"("SkipNodeUpdate":true,"Check":{"Name":")", one_of({"a", "b"}),
                      R"(","Status":")", one_of({"passing", "warning"}), R"(","Output":")",
                      random.Below(2), R"(")", one_of({"", of_service}), "}}")});
    random.Below(4) > 0
        ? Brief("PUT /v1/catalog/register", begin + change)
        : Brief("PUT /v1/catalog/deregister",
                absl::StrCat(begin, one_of({R"("ServiceID":"web1"})", R"("ServiceID":"db"})",
                                            R"("CheckID":"a"})", R"("Address":""})"})));
    for (const char* path : {"GET /v1/health/service/web?passing", "GET /v1/catalog/service/web?",
                             "GET /v1/health/checks/web?", "GET /v1/health/service/db?"}) {
      ASSERT_EQ(Brief(path), Brief(absl::StrCat(path, "&new=", ++asked))) << change;
    }
  }
}

TEST_F(ServiceRoutesTest, WhatIsTooLongIsCutOrRefused) {
  const auto with = [&](const std::string& members) {
    return Brief("PUT /v1/catalog/register",
                 absl::StrCat(R"({"Node":"n1","SkipNodeUpdate":true,)", members, "}"));
  };
  const std::string text(10'000, 'x');
  EXPECT_EQ(with(absl::StrCat(R"("Check":{"Name":"long","Output":")", text, R"("})")), "200 true");
  EXPECT_THAT(Brief("GET /v1/health/node/n1"), HasSubstr("\"" + text.substr(0, 4096) + "\""));
  EXPECT_THAT(with(absl::StrCat(R"("Check":{"Name":"long","Notes":")", text, R"("})")),
              HasSubstr("413 check \"long\" is too large"));
  EXPECT_THAT(
      with(absl::StrCat(R"("Service":{"Service":"s","Tags":[")", text, R"(",")", text, R"("]})")),
      HasSubstr("413 the tags of service \"s\" are too long (20000 > 16384 bytes)"));
}

TEST_F(ServiceRoutesTest, InTransactions) {
  EXPECT_THAT(
      Brief("PUT /v1/txn", R"([{"Service":{"Verb":"set","Node":"n1","Service":{"Service":"tx"}}},)"
                           R"({"Service":{"Verb":"delete","Node":"n2","Service":{"ID":"web",)"
                           R"("Service":"web"}}}])"),
      HasSubstr(R"(200 {"Results":[{"Service":{"ID":"tx","Service":"tx","Tags":[],)"));
  EXPECT_EQ(Ids("/v1/catalog/service/tx"), "tx");
  EXPECT_EQ(Ids("/v1/catalog/service/web"), "web1");
  EXPECT_THAT(
      Brief("PUT /v1/txn", R"([{"Service":{"Verb":"set","Node":"n1","Service":{"ID":"x"}}}])"),
      HasSubstr("Must provide service name"));
}

}  // namespace
}  // namespace konsul::net_api
