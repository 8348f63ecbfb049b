// Access control where a real cluster cannot show it: at exact times, without a leader, and on the
// paths that only client agents reach. tests/cluster/test_acl*.py cover the public API.
#include <boost/json.hpp>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "core/acl/feature.h"
#include "core/acl/resolver.h"
#include "core/acl/runtime.h"
#include "core/agent/remote_catalog.h"
#include "core/agent/server_catalog.h"
#include "core/api/runtimes.h"
#include "core/catalog/node.h"
#include "core/state/command.h"
#include "core/state/level.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/net/api/routes.h"

namespace konsul::net_api {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;
using DownPolicy = api::AclOptions::DownPolicy;

class AclTest : public RoutesTest {
 protected:
  AclTest() {
    node_.options.acl = {.enabled = true, .default_deny = true, .initial_management = "root"};
    acl_runtimes_.Create(acl::Feature::kRuntime);
    const std::string raise = state::EncodeCommand(state::RaiseLevel{state::kLevelSecurity});
    EXPECT_TRUE(consensus_.machine().Apply({{consensus_.applied() + 1, raise}}).ok());
    As("root");
  }

  void As(const std::string& secret) { request_headers_.Set("X-Consul-Token", secret); }

  // The secret of a new token whose only policy is named p0, p1, ...
  std::string NewToken(const std::string& rules, const std::string& ttl = "0s") {
    As("root");
    const std::string name = absl::StrCat("p", policies_++);
    const http::Response policy =
        Ask("PUT /v1/acl/policy", serialize(boost::json::object{{"Name", name}, {"Rules", rules}}));
    EXPECT_EQ(policy.status, 200) << policy.body;
    policy_id_ = boost::json::parse(policy.body).at("ID").as_string().c_str();
    const http::Response token =
        Ask("PUT /v1/acl/token", absl::StrCat(R"({"Policies": [{"Name": ")", name,
                                              R"("}], "ExpirationTTL": ")", ttl, "\"}"));
    return boost::json::parse(token.body).at("SecretID").as_string().c_str();
  }

  // As a client agent would ask. Only on a fiber.
  http::Response Internal(http::Request request) {
    request.forwarded = true;
    EXPECT_TRUE(
        http::ParseTarget(request.method, request.target, request.path, request.query).ok());
    return internal_.Handle(request);
  }

  void OnFiber(absl::AnyInvocable<void()> body) {
    group_.Spawn("test", std::move(body));
    scheduler_.Run(clock_.Now());
  }

  static api::Endpoints InternalEndpoints() {
    api::Endpoints all = agent::CatalogServiceEndpoints();
    all.push_back(acl::ResolveEndpoint());
    return all;
  }

  api::Runtimes acl_runtimes_{node_};
  const Router internal_{node_, InternalEndpoints()};
  int policies_ = 0;
  std::string policy_id_;
};

TEST_F(AclTest, SearchRevealsHiddenKeysNeitherAsMatchesNorInItsCursor) {
  for (const std::string key : {"a/1", "hidden", "z/1"}) Ask("PUT /v1/kv/" + key, "needle");
  As(NewToken(R"(key_prefix "a/" { policy = "read" } key_prefix "z/" { policy = "read" })"));
  const http::Response first = Ask("GET /v1/search/kv?q=needle&limit=1");
  EXPECT_EQ(boost::json::parse(first.body).at("Next"), "ei8x") << "z/1 in base64";
  EXPECT_EQ(first.headers.Get("X-Consul-Results-Filtered-By-ACLs"), "true");
  EXPECT_EQ(Brief("GET /v1/search/kv?q=hidden"), R"(200 {"Items":[],"Next":""})");
  node_.options.acl.key_list_policy = true;
  EXPECT_THAT(Brief("GET /v1/search/kv?q=needle&prefix=a/"), StartsWith("403"));
}

TEST_F(AclTest, OnlyOneOfTwoUpdatesWithTheSameHashSucceeds) {
  const std::string raise = state::EncodeCommand(state::RaiseLevel{state::kLevelHistory});
  ASSERT_TRUE(consensus_.machine().Apply({{consensus_.applied() + 1, raise}}).ok());
  for (const std::string kind : {"policy", "role", "token"}) {
    const auto body = [&](const char* description) {
      boost::json::object object = {{"Description", description}};
      if (kind != "token") object["Name"] = "a";
      return serialize(object);
    };
    const auto made = boost::json::parse(Ask("PUT /v1/acl/" + kind, body("made")).body);
    const std::string path = absl::StrCat(
        "/v1/acl/", kind, "/", made.at(kind == "token" ? "AccessorID" : "ID").as_string().c_str());
    const std::string put = absl::StrCat("PUT ", path, "?if-hash=");
    const std::string hash =
        absl::StrReplaceAll(made.at("Hash").as_string().c_str(), {{"+", "%2B"}});
    EXPECT_EQ(Ask(put + hash, body("first")).status, 200) << kind;
    EXPECT_EQ(Ask(put + hash, body("second")).status, 409) << kind;
    EXPECT_EQ(Ask(put, body("empty")).status, 400) << kind;
    EXPECT_EQ(Ask(put + "AA+AA", body("not encoded")).status, 400) << kind;
    EXPECT_THAT(Ask("GET " + path).body, HasSubstr("first"));
  }
}

TEST_F(AclTest, ATokenEndsAtItsExpirationTimeEvenWhenCached) {
  As(NewToken(R"(key "a" { policy = "write" })", "10s"));
  EXPECT_EQ(Brief("PUT /v1/kv/a", "1"), "200 true");
  clock_.wall.ns += Duration(10s).count() - 1;
  EXPECT_EQ(Brief("GET /v1/kv/a?raw"), "200 1");
  ++clock_.wall.ns;
  EXPECT_THAT(Brief("GET /v1/kv/a?raw&stale"), StartsWith("403 ACL not found"));
}

TEST_F(AclTest, TheDownPolicyDecidesOnceTheTtlHasPassedWithoutALeader) {
  As(NewToken(R"(key "a" { policy = "write" })"));
  EXPECT_EQ(Brief("PUT /v1/kv/a", "1"), "200 true");
  consensus_.failure = absl::UnavailableError("No cluster leader");
  node_.options.acl.down_policy = DownPolicy::kDeny;
  clock_.now = clock_.now + 29s;
  EXPECT_EQ(Brief("GET /v1/kv/a?raw&stale"), "200 1");
  clock_.now = clock_.now + 1s;
  EXPECT_THAT(Brief("GET /v1/kv/a?raw&stale"), HasSubstr("acl.down_policy"));
  node_.options.acl.down_policy = DownPolicy::kExtendCache;
  EXPECT_EQ(Brief("GET /v1/kv/a?raw&stale"), "200 1");
  EXPECT_EQ(Ask("GET /v1/kv/b?stale").status, 403);
}

TEST_F(AclTest, AnAgentKeepsRightsForTheTtlAndThenFollowsTheDownPolicy) {
  const std::string secret = NewToken(R"(key "a" { policy = "read" })");
  bool reachable = true;
  const auto resolver = acl::MakeAgentResolver(
      node_, [&](const http::Request& request, size_t, Instant) -> absl::StatusOr<http::Response> {
        if (!reachable) return absl::UnavailableError("no server");
        return Internal(request);
      });
  const auto reads = [&](const std::string& token) {
    bool allowed = false;
    OnFiber([&] {
      const auto identity = resolver->Resolve(token, api::AccessControl::Freshness::kCached);
      allowed = identity.ok() && (*identity)->authorizer.Reads(api::Resource::kKey, "a");
    });
    return allowed;
  };
  EXPECT_TRUE(reads(secret));
  EXPECT_FALSE(reads(""));
  EXPECT_FALSE(reads("unknown"));

  reachable = false;
  clock_.now = clock_.now + 30s;
  node_.options.acl.down_policy = DownPolicy::kDeny;
  EXPECT_FALSE(reads(secret));
  node_.options.acl.down_policy = DownPolicy::kAllow;
  EXPECT_TRUE(reads("unknown"));
  node_.options.acl.down_policy = DownPolicy::kExtendCache;
  EXPECT_TRUE(reads(secret));
  EXPECT_FALSE(reads("unknown"));

  reachable = true;
  EXPECT_EQ(Brief("DELETE /v1/acl/policy/" + policy_id_), "200 true");
  clock_.now = clock_.now + 30s;
  EXPECT_FALSE(reads(secret));
}

TEST_F(AclTest, ConcurrentRequestsOfAnAgentFetchATokenOnceAndCompileItInSeveralSlices) {
  std::string rules = R"(key "a" { policy = "read" })";
  for (int i = 0; i < 3000; ++i) absl::StrAppend(&rules, "\nkey \"", i, R"(" { policy = "read" })");
  const std::string secret = NewToken(rules);
  int fetches = 0;
  uint64_t fetched_in = 0;
  const auto resolver = acl::MakeAgentResolver(
      node_, [&](const http::Request& request, size_t, Instant) -> absl::StatusOr<http::Response> {
        ++fetches;
        http::Response response = Internal(request);
        EXPECT_TRUE(scheduler_.Yield().ok());
        fetched_in = scheduler_.switches();
        return response;
      });
  int allowed = 0;
  fiber::Group group(scheduler_);
  for (int i = 0; i < 3; ++i) {
    group.Spawn("request", [&] {
      const auto identity = resolver->Resolve(secret, api::AccessControl::Freshness::kCached);
      EXPECT_GT(scheduler_.switches(), fetched_in);
      allowed += identity.ok() && (*identity)->authorizer.Reads(api::Resource::kKey, "a");
    });
  }
  scheduler_.Run(clock_.now);
  EXPECT_EQ(allowed, 3);
  EXPECT_EQ(fetches, 1);
}

TEST_F(AclTest, TheCatalogPathOfAgentsNeedsTheSameRightsAsTheApi) {
  const std::string own = NewToken(R"(node "c1" { policy = "write" })");
  EXPECT_EQ(Brief("PUT /v1/catalog/register",
                  R"({"Node": "c2", "Address": "10.0.0.2", "Service": {"Service": "payroll"}})"),
            "200 true");
  const auto ask = [&](const std::string& token, http::Request request) {
    if (!token.empty()) request.headers.Set("X-Consul-Token", token);
    http::Response response;
    OnFiber([&] { response = Internal(request); });
    return absl::StrCat(response.status, " ", response.body);
  };
  const auto put = [](const auto& command) {
    return http::Request::Make("PUT", agent::kCatalogPath, state::EncodeCommand(command));
  };
  const auto get = http::Request::Make("GET", absl::StrCat(agent::kCatalogPath, "?node=c2"));
  EXPECT_THAT(ask("root", get), HasSubstr("payroll"));
  EXPECT_THAT(ask(own, get), Not(HasSubstr("payroll")));

  catalog::Register node;
  node.node.name = "c1";
  node.node.id = "00000000-0000-4000-8000-000000000001";
  node.node.address = "10.0.0.1";
  EXPECT_THAT(ask("", put(node)), StartsWith("403"));
  EXPECT_EQ(ask(own, put(node)), "200 ");
  node.node.name = "c2";
  EXPECT_THAT(ask(own, put(node)), StartsWith("403"));
  EXPECT_THAT(ask(own, put(catalog::Deregister{.node = "c2", .service = "payroll"})),
              StartsWith("403"));
}

TEST_F(AclTest, AuditEntriesHoldNoSecretsOrValues) {
  std::string log;
  node_.audit = [&](std::string entry) { log += entry; };
  const std::string secret = NewToken(R"(key "a" { policy = "write" })");
  request_headers_ = {};
  EXPECT_EQ(Brief("PUT /v1/kv/a?flags=31337&token=" + secret, "hunter2"), "200 true");
  EXPECT_EQ(Ask("PUT /v1/kv/b?token=" + secret).status, 403);
  As("root");
  EXPECT_EQ(Ask("GET /v1/acl/token/" + secret).status, 403);
  EXPECT_EQ(Ask("DELETE /v1/acl/token/" + secret).status, 400);
  EXPECT_THAT(log, HasSubstr(R"("result":"denied")"));
  EXPECT_THAT(log, HasSubstr(R"("name":"a")"));
  EXPECT_THAT(log, Not(testing::AnyOf(HasSubstr(secret), HasSubstr("hunter2"), HasSubstr("31337"),
                                      HasSubstr("root"))));
}

}  // namespace
}  // namespace konsul::net_api
