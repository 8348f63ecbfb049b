// /v1/query, each request answered as by a Consul 1.7.3, but for what later ones added.
#include <set>
#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/net/api/routes.h"

namespace konsul::net_api {
namespace {

using ::testing::HasSubstr;

class QueryRoutesTest : public RoutesTest {
 protected:
  void SetUp() override {
    Register("a", "passing", R"("v1")");
    Register("b", "warning", R"("v1","beta")");
    Register("c", "critical", R"("v2")");
  }
  void Register(const std::string& node, const std::string& status, const std::string& tags) {
    EXPECT_EQ(Brief("PUT /v1/catalog/register",
                    absl::StrReplaceAll(
                        R"({"Node":"$n","Address":"1","NodeMeta":{"rack":"$n"},"Service":{
                            "Service":"web","Tags":[$t],"Meta":{"by":"$n"}},
                            "Check":{"CheckID":"of-$n","ServiceID":"web","Status":"$s"}})",
                        {{"$n", node}, {"$s", status}, {"$t", tags}})),
              "200 true");
  }
  // The ID, or the error.
  std::string Create(const std::string& body) {
    const std::string answer = Brief("POST /v1/query", body);
    return answer.starts_with("200 ") ? answer.substr(11, 36) : answer;
  }
  // The nodes that are found, or the error: "a b".
  std::string Find(absl::string_view name) {
    const std::string answer = Brief(absl::StrCat("GET /v1/query/", name));
    std::string nodes;
    for (const char* node : {"a", "b", "c"}) {
      if (answer.find(absl::StrCat(R"({"Node":{"ID":"","Node":")", node)) == answer.npos) continue;
      absl::StrAppend(&nodes, nodes.empty() ? "" : " ", node);
    }
    return answer.starts_with("200 ") ? nodes : answer;
  }
};

TEST_F(QueryRoutesTest, WhatMakesNoSenseIsRefused) {
  const std::string id = Create(R"({"Name":"Web","Service":{"Service":"web"}})");
  ASSERT_EQ(id.size(), 36u) << id;
  const struct {
    const char* body;
    const char* answer;
  } cases[] = {
      {"{}", "500 Invalid prepared query: Must be bound to a session"},
      {R"({"Name":"x"})", "500 Invalid prepared query: Must provide a Service name to query"},
      {R"({"Service":{"Service":"web"}})",
       "500 Invalid prepared query: Must be bound to a session"},
      {R"({"Name":"web","Service":{"Service":"web"}})",
       "500 name 'web' aliases an existing query name"},
      {R"({"ID":"$id","Name":"x","Service":{"Service":"web"}})",
       "500 ID must be empty when creating a new prepared query"},
      {R"({"Name":"$id","Service":{"Service":"web"}})",
       "500 name '$id' aliases an existing query ID"},
      {R"({"Name":"s","Session":"no","Service":{"Service":"web"}})", "500 invalid session \"no\""},
      {R"({"Name":"s","DNS":{"TTL":"abc"},"Service":{"Service":"web"}})",
       "500 Invalid prepared query: Bad DNS TTL 'abc': time: invalid duration abc"},
      {R"({"Name":"s","DNS":{"TTL":"-5s"},"Service":{"Service":"web"}})",
       "500 Invalid prepared query: DNS TTL '-5000000000', must be >=0"},
      {R"({"Name":"s","Service":{"Service":"web","NodeMeta":{"":"x"}}})",
       "500 Invalid prepared query: Couldn't load metadata pair ('', 'x'): Key cannot be blank"},
      {R"({"Name":"t","Template":{"Type":"bad"},"Service":{"Service":"web"}})",
       "500 failed compiling template: Bad Template.Type 'bad'"},
      {R"({"Name":"t","Template":{"Type":"name_prefix_match","Regexp":"("},)"
       R"("Service":{"Service":"web"}})",
       "500 failed compiling template: Bad Regexp: error parsing regexp: missing closing ): `(`"},
      {R"({"Name":"t","Template":{"Type":"name_prefix_match"},"Service":{"Service":"${bad}"}})",
       "500 failed compiling template: Bad evaluation for '${bad}' in Service.Service: unknown "
       "variable accessed: bad (there are name.full, name.prefix, name.suffix, match(N) and "
       "agent.segment)"},
      {R"({"Name":"t","Template":{"Type":"name_prefix_match"},"Service":{"Service":"s",)"
       R"("Tags":["a","${match(x)}"]}})",
       "500 failed compiling template: Bad evaluation for '${match(x)}' in Service.Tags[1]: "
       "match() takes a number, not x"},
      {R"({"Name":"t","Template":{"Type":"name_prefix_match"},"Service":{"Service":"${name"}})",
       "500 failed compiling template: Bad format '${name' in Service.Service: } is missing"},
      {R"({"Name":"v","Token":"<hidden>","Service":{"Service":"web"}})",
       "500 Invalid prepared query: Bad Token '<hidden>', it looks like a query definition with a "
       "redacted token was submitted"},
      {R"({"Name":"u","Bad":1})", "400 Request decode failed: json: unknown field \"Bad\""},
      {R"({"Name":"u","Service":{"Failover":{"Targets":[{"Peer":5}]}}})",
       "400 Request decode failed: \"Service.Failover.Targets.Peer\" is not a string"},
  };
  for (const auto& c : cases) {
    EXPECT_EQ(Brief("POST /v1/query", absl::StrReplaceAll(c.body, {{"$id", id}})),
              absl::StrReplaceAll(c.answer, {{"$id", id}}))
        << c.body;
  }
  // A question for any name would take the server's time.
  std::string groups;
  for (int i = 0; i < 900; ++i) groups += "(a|b)?";
  EXPECT_THAT(
      Create(absl::StrCat(R"({"Name":"t","Template":{"Type":"name_prefix_match","Regexp":")",
                          groups, R"("},"Service":{"Service":"web"}})")),
      HasSubstr("Bad Regexp: it may have 16 groups and 512 steps, and has 900"));
  const std::string long_name(256, 'x');
  EXPECT_THAT(Create(absl::StrCat(R"({"Name":")", long_name, R"(","Service":{"Service":"web"}})")),
              HasSubstr("Name is longer than 255 bytes"));
  EXPECT_THAT(Create(std::string(70'000, ' ')), HasSubstr("413 the prepared query is too large"));
  EXPECT_EQ(Find(absl::StrCat(long_name, "/execute")), "404 Query not found");
}

TEST_F(QueryRoutesTest, IsKeptReplacedAndRemoved) {
  const std::string id = Create(R"({"Name":"Web","Token":"secret","Service":{"Service":"web"}})");
  const std::string one = absl::StrCat(" /v1/query/", id);
  const std::string shown = absl::StrReplaceAll(
      R"([{"ID":"$id","Name":"Web","Session":"","Token":"secret",)"
      R"("Template":{"Type":"","Regexp":"","RemoveEmptyTags":false},)"
      R"("Service":{"Service":"web","SamenessGroup":"",)"
      R"("Failover":{"NearestN":0,"Datacenters":null,"Targets":null},"OnlyPassing":false,)"
      R"("IgnoreCheckIDs":null,"Near":"","Tags":null,"NodeMeta":null,"ServiceMeta":null,)"
      R"("Connect":false,"Peer":""},"DNS":{"TTL":""},"CreateIndex":5,"ModifyIndex":5}])",
      {{"$id", id}});
  EXPECT_EQ(Brief("GET" + one), "200 " + shown);
  EXPECT_EQ(Brief("GET /v1/query"), "200 " + shown);
  EXPECT_EQ(Brief("PUT" + one, R"({"Name":"db","Service":{"Service":"db","Failover":{)"
                               R"("Targets":[{"Datacenter":"dc2"}]}}})"),
            "200");
  EXPECT_THAT(Brief("GET" + one), HasSubstr(R"("Targets":[{"Peer":"","Datacenter":"dc2"}])"));
  EXPECT_EQ(Find("web/explain"), "404 Query not found") << "it has another name now";
  EXPECT_EQ(Brief("DELETE" + one), "200");
  EXPECT_EQ(Brief("GET" + one), "404 Query not found");
  EXPECT_EQ(Find("db/explain"), "404 Query not found");
  const std::string unknown =
      absl::StrCat("500 Cannot modify non-existent prepared query: '", id, "'");
  EXPECT_EQ(Brief("DELETE" + one), unknown);
  EXPECT_EQ(Brief("PUT" + one, R"({"Name":"db","Service":{"Service":"db"}})"), unknown);
  EXPECT_EQ(Brief("GET /v1/query/web"),
            "500 failed prepared query lookup: index error: UUID must be 36 characters");
}

TEST_F(QueryRoutesTest, FindsInstancesThatAreWell) {
  const struct {
    const char* wanted;
    const char* found;
  } cases[] = {
      {"", "a b"},
      {R"("OnlyPassing":true)", "a"},
      {R"("IgnoreCheckIDs":["of-c"])", "a b c"},
      {R"("OnlyPassing":true,"IgnoreCheckIDs":["of-b"])", "a b"},
      {R"("Tags":["V1"])", "a b"},
      {R"("Tags":["v1","!beta"])", "a"},
      {R"("Tags":["!v1"])", ""},
      {R"("NodeMeta":{"rack":"b"})", "b"},
      {R"("ServiceMeta":{"by":"a"})", "a"},
      {R"("ServiceMeta":{"by":"c"})", ""},
      {R"("Connect":true)", ""},
      {R"("SamenessGroup":"other")", ""},
  };
  for (const auto& c : cases) {
    const std::string id =
        Create(absl::StrCat(R"({"Name":"q","Service":{"Service":"web")", *c.wanted ? "," : "",
                            c.wanted, R"(},"DNS":{"TTL":"7s"}})"));
    EXPECT_EQ(Find("Q/execute"), c.found) << c.wanted;
    EXPECT_EQ(Find(id + "/execute?near=b"), c.found) << c.wanted;
    EXPECT_THAT(
        Brief("GET /v1/query/q/execute"),
        HasSubstr(R"(],"DNS":{"TTL":"7s"},"Datacenter":"dc1","PeerName":"","Failovers":0,)"));
    EXPECT_EQ(Brief("DELETE /v1/query/" + id), "200");
  }
}

// So that not all clients take the same one.
TEST_F(QueryRoutesTest, TheFirstOneIsAnybody) {
  Create(R"({"Name":"web","Service":{"Service":"web"}})");
  std::set<std::string> first;
  for (int i = 0; i < 50; ++i) first.insert(Find("web/execute?limit=1"));
  EXPECT_EQ(first, (std::set<std::string>{"a", "b"}));
}

TEST_F(QueryRoutesTest, TemplatesAnswerForManyNames) {
  Create(R"({"Name":"geo-","Template":{"Type":"name_prefix_match",)"
         R"("Regexp":"^geo-(.*?)-([^\\-]+?)$","RemoveEmptyTags":true},)"
         R"("Service":{"Service":"${match(1)}","Near":"${ name.full }","Tags":["${match(2)}",)"
         R"("${name.suffix}","x${name.prefix}$${name.full}${match(9)}","${agent.segment}"]}})");
  Create(R"({"Name":"geo-old","Service":{"Service":"old"}})");
  const auto explain = [&](const std::string& name) {
    const std::string answer = Brief(absl::StrCat("GET /v1/query/", name, "/explain"));
    const size_t service = answer.find(R"("Service":{"Service":)");
    const size_t tags = answer.find(R"("Near":)");
    if (service == answer.npos) return answer;
    return answer.substr(service + 21, answer.find(',', service) - service - 21) + " " +
           answer.substr(tags + 7, answer.find(R"(,"NodeMeta")") - tags - 7);
  };
  EXPECT_EQ(explain("geo-web-v1"),
            R"("web" "geo-web-v1","Tags":["v1","web-v1","xgeo-${name.full}"])");
  EXPECT_EQ(explain("GEO-x"), R"("" "GEO-x","Tags":["x","xgeo-${name.full}"])");
  EXPECT_EQ(explain("geo-old"), R"("old" "","Tags":null)");
  EXPECT_EQ(explain("geo-older"), R"("" "geo-older","Tags":["older","xgeo-${name.full}"])")
      << "a query that is no template has one name";
  EXPECT_EQ(explain("ge"), "404 Query not found");
  const std::string all =
      R"({"Template":{"Type":"name_prefix_match"},"Service":{"Service":"${name.full}"}})";
  const std::string id = Create(all);
  EXPECT_EQ(id.size(), 36u);
  EXPECT_EQ(Create(all), "500 a query template with an empty name already exists");
  EXPECT_EQ(explain("ge"), R"("ge" "","Tags":null)");
  EXPECT_EQ(Find("web/execute"), "a b");
  EXPECT_EQ(explain(id), "500 prepared query templates can only be resolved up by name, not by ID");
}

TEST_F(QueryRoutesTest, EndsWithItsSession) {
  const std::string created =
      Brief("PUT /v1/session/create", R"({"Node":"a","Checks":[],"NodeChecks":[]})");
  const std::string session = created.substr(11, 36);
  Create(absl::StrCat(R"({"Session":")", session, R"(","Service":{"Service":"web"}})"));
  Create(absl::StrCat(R"({"Name":"w","Session":")", session, R"(","Service":{"Service":"web"}})"));
  EXPECT_EQ(Find("w/execute"), "a b");
  EXPECT_EQ(Brief("PUT /v1/session/destroy/" + session), "200 true");
  EXPECT_EQ(Brief("GET /v1/query"), "200 []");
  EXPECT_EQ(Find("w/execute"), "404 Query not found");
}

}  // namespace
}  // namespace konsul::net_api
