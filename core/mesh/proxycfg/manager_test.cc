#include "core/mesh/proxycfg/manager.h"

#include <gtest/gtest.h>

#include <boost/json/serialize.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/time.h"
#include "core/fiber/continuation.h"
#include "core/fiber/scheduler.h"
#include "core/http/message.h"
#include "core/mesh/proxycfg/snapshot.h"
#include "tests/support/net/http/memory_stream.h"

namespace konsul::proxycfg {
namespace {

constexpr int kSilent = 0;  // as a status: the request is parked
constexpr char kService[] = "/v1/agent/service/p";
constexpr char kLeaf[] = "/v1/agent/connect/ca/leaf/web";
constexpr char kRoots[] = "/v1/agent/connect/ca/roots";
constexpr char kIntentions[] = "/v1/connect/intentions/match";
constexpr char kChain[] = "/v1/discovery-chain/db";
constexpr char kHealth[] = "/v1/health/connect/db";

std::string Chain(const std::string& service, const std::string& datacenter = "dc1") {
  return absl::StrCat(R"({"Chain":{"Nodes":{"r":{"Resolver":{"Target":")", service,
                      R"("}}},"Targets":{")", service, R"(":{"Service":")", service,
                      R"(","Datacenter":")", datacenter, R"("}}}})");
}

std::string Health(int port, const std::string& output = "") {
  return absl::StrCat(R"([{"Node":{"Address":"10.0.0.1"},"Service":{"Port":)", port,
                      R"(},"Checks":[{"Status":"passing","Output":")", output, R"("}]}])");
}

// An API with blocking queries. A response is found by "PATH TOKEN", or else by its path.
class ManagerTest : public ::testing::Test, protected http::MemoryWorld {
 protected:
  using http::MemoryWorld::Run;
  struct Reply {
    int status = 404;
    std::string body;
    uint64_t index = 1;
  };

  ManagerTest() {
    Set(kService, R"({"Kind":"connect-proxy","Proxy":{"DestinationServiceName":"web",
                      "Upstreams":[{"DestinationName":"db"}]}})");
    for (const std::string name : {"web", "db", "api.db", "secret"}) {
      Set("/v1/mesh/service-config/" + name, "{}");
    }
    Set(kLeaf, "1");
    Set(kRoots, "1");
    Set(kIntentions, R"({"web":[]})");
    Set(kChain, Chain("db"));
    Set(kHealth, Health(1));
    manager_.emplace(
        env, [this](const http::Request& request) { return Answer(request); },
        Manager::Options{.datacenter = "dc1"});
  }
  ~ManagerTest() override {
    subscriptions_.clear();
    OnFiber([&] { manager_.reset(); });
  }

  http::Response Answer(const http::Request& request) {
    ++requests_;
    if (down_) return http::Response::Text(500, "No cluster leader");
    const auto own = replies_.find(
        absl::StrCat(request.path, " ", request.headers.Get("X-Consul-Token").value_or("")));
    const Reply& reply = own != replies_.end() ? own->second : replies_[request.path];
    const std::string version = absl::StrCat(reply.index);
    const bool known = request.Query("index") == version || request.Query("hash") == version;
    http::Response response = http::Response::Json(reply.status, reply.body);
    if (reply.status == kSilent || (known && !(request.parked && request.parked->answer_now))) {
      response.parked = request.parked ? request.parked : std::make_shared<http::Parked>();
      if (!request.parked && reply.status != kSilent) response.parked->deadline = env.After(1min);
      response.parked->wakes = std::make_unique<fiber::Continuation>(scheduler);
      response.parked->wakes->WaitIn(changed_);
    }
    response.headers.Set("X-Consul-Index", version);
    response.headers.Set("X-Consul-ContentHash", version);
    return response;
  }

  void Set(const std::string& key, std::string body, int status = 200) {
    replies_[key] = {status, std::move(body), ++index_};
    changed_.WakeAll();
    Run();
  }
  Subscription& Subscribe(const std::string& token = "t", bool proxyless = false) {
    subscriptions_.push_back(*manager_->Subscribe({"p", token, proxyless}));
    Run();
    return *subscriptions_.back();
  }
  static int PortOf(const Subscription& subscription, const std::string& target = "db") {
    return subscription.snapshot()->instances.at(target)->at(0).lan.port;
  }

  fiber::WaitList changed_{scheduler};
  std::map<std::string, Reply> replies_;
  uint64_t index_ = 1;
  size_t requests_ = 0;
  bool down_ = false;
  std::optional<Manager> manager_;
  std::vector<std::unique_ptr<Subscription>> subscriptions_;
};

TEST_F(ManagerTest, SharesWatchesPerTokenAndResultsByContent) {
  const Subscription& first = Subscribe();
  const size_t watches = manager_->stats().watches;
  const Subscription& second = Subscribe();
  EXPECT_EQ(manager_->stats().watches, watches);
  Set(absl::StrCat(kHealth, " blind"), "[]");
  const Subscription& other = Subscribe("other");
  const Subscription& blind = Subscribe("blind");
  EXPECT_EQ(manager_->stats().watches, 3 * watches);
  EXPECT_EQ(scheduler.fiber_count(), 0U);

  Set(kHealth, Health(2));
  EXPECT_EQ(PortOf(second), 2);
  EXPECT_EQ(first.snapshot()->instances, other.snapshot()->instances);  // the same pointers
  EXPECT_TRUE(blind.snapshot()->instances.at("db")->empty());
  const auto before = first.snapshot();
  Set(kHealth, Health(2, "another output"));
  RunFor(10min);
  EXPECT_EQ(first.snapshot(), before);
}

TEST_F(ManagerTest, TheFirstSnapshotWaitsForIntentionsAndLocalEndpoints) {
  for (const std::string path : {kIntentions, kHealth}) {
    const Reply good = replies_[path];
    Set(path, "No cluster leader", 500);
    const Subscription& proxy = Subscribe(path);
    RunFor(5min);
    EXPECT_EQ(proxy.snapshot(), nullptr);
    EXPECT_TRUE(absl::StrContains(proxy.problem(), path)) << proxy.problem();
    Set(path, good.body);
    RunFor(10s);
    ASSERT_NE(proxy.snapshot(), nullptr);
    EXPECT_EQ(proxy.problem(), "");
  }
}

TEST_F(ManagerTest, AFailingUpstreamOrSilentDatacenterDelaysOnlyBriefly) {
  Set(kChain, "the chain does not compile", 500);
  const Subscription& failing = Subscribe("a");
  RunFor(1s);
  ASSERT_NE(failing.snapshot(), nullptr);
  EXPECT_TRUE(failing.snapshot()->upstreams.empty());
  Set(kChain, Chain("db", "dc2"));
  Set(kHealth, "", kSilent);
  const Subscription& remote = Subscribe("b");
  RunFor(3s);
  ASSERT_NE(remote.snapshot(), nullptr);
  EXPECT_EQ(remote.snapshot()->upstreams.size(), 1U);
  EXPECT_TRUE(remote.snapshot()->instances.empty());
}

TEST_F(ManagerTest, ANewChainWaitsForItsEndpointsWhileDeniesArrive) {
  const Subscription& proxy = Subscribe();
  Set("/v1/health/connect/next", "", kSilent);
  Set(kChain, Chain("next"));
  Set(kIntentions, R"({"web":["deny"]})");
  Set(kHealth, Health(2));
  EXPECT_EQ(boost::json::serialize(*proxy.snapshot()->intentions.at("web")), R"(["deny"])");
  RunFor(5min);
  EXPECT_EQ(PortOf(proxy), 2);
  Set("/v1/health/connect/next", Health(3));
  RunFor(10s);
  EXPECT_EQ(PortOf(proxy, "next"), 3);
  EXPECT_EQ(proxy.snapshot()->instances.size(), 1U);
}

TEST_F(ManagerTest, ALeafWaitsForTheRootsThatCameWithIt) {
  const Subscription& proxy = Subscribe();
  Set(kRoots, "", kSilent);
  Set(kLeaf, "2");
  EXPECT_EQ(*proxy.snapshot()->leaves.at("web"), 1);
  Set(kRoots, "2");
  EXPECT_EQ(*proxy.snapshot()->leaves.at("web"), 2);
  EXPECT_EQ(*proxy.snapshot()->roots, 2);
}

TEST_F(ManagerTest, StateOutlivesAnOutageAndTheSubscriberForAWhile) {
  Subscribe();
  down_ = true;
  requests_ = 0;
  RunFor(1h);
  EXPECT_LT(requests_, manager_->stats().watches * 3600 / 2);
  subscriptions_.clear();
  RunFor(4min);
  const Subscription& restarted = Subscribe();
  ASSERT_NE(restarted.snapshot(), nullptr);
  EXPECT_EQ(Subscribe("other").snapshot(), nullptr);
  replies_[kHealth] = {200, Health(2), 1};  // restored, with a lower index
  down_ = false;
  RunFor(10s);
  EXPECT_EQ(PortOf(restarted), 2);
  subscriptions_.clear();
  RunFor(7min);
  EXPECT_EQ(manager_->stats().watches, 0U);
  EXPECT_EQ(scheduler.continuation_count(), 0U);
}

TEST_F(ManagerTest, EndsWithTheTokenOrTheRegistration) {
  const Subscription& revoked = Subscribe("a");
  const Subscription& kept = Subscribe("b");
  Set(absl::StrCat(kLeaf, " a"), "Permission denied", 403);
  EXPECT_TRUE(absl::IsPermissionDenied(revoked.status()));
  EXPECT_EQ(revoked.snapshot(), nullptr);
  EXPECT_TRUE(kept.status().ok());
  Set(kService, "unknown service", 404);
  EXPECT_TRUE(absl::IsNotFound(kept.status()));
  EXPECT_EQ(manager_->stats().watches, 0U);
  Set(kService, R"({"Service":"web"})");
  EXPECT_TRUE(absl::IsFailedPrecondition(Subscribe().status()));
}

TEST_F(ManagerTest, AProxylessClientNamesItsUpstreams) {
  Set(kService, "unknown service", 404);
  Set("/v1/health/service/db", Health(7));
  Subscription& client = Subscribe("t", true);
  EXPECT_FALSE(client.AddUpstream("").ok());
  ASSERT_TRUE(client.AddUpstream("db").ok());
  Run();
  EXPECT_EQ(PortOf(client), 7);
  EXPECT_TRUE(client.snapshot()->leaves.empty());
  EXPECT_EQ(client.problem(), "");
}

TEST_F(ManagerTest, ATerminatingGatewayServesOnlyWhatItsTokenMay) {
  Set(kService, R"({"Kind":"terminating-gateway","Service":"web"})");
  Set("/v1/catalog/gateway-services/web",
      R"([{"GatewayKind":"terminating-gateway","Service":{"Name":"db"}},
          {"GatewayKind":"terminating-gateway","Service":{"Name":"secret"}}])");
  Set("/v1/agent/connect/ca/leaf/db", "1");
  Set("/v1/agent/connect/ca/leaf/secret", "Permission denied", 403);
  Set("/v1/config/service-resolver", R"([{"Name":"db","Subsets":{"v1":{}}}])");
  Set("/v1/config/service-defaults", "[]");
  Set("/v1/health/service/db", Health(7));
  const Subscription& gateway = Subscribe();
  ASSERT_NE(gateway.snapshot(), nullptr) << gateway.problem();
  EXPECT_EQ(gateway.snapshot()->leaves.size(), 1U);
  EXPECT_TRUE(gateway.snapshot()->intentions.contains("db"));
  EXPECT_EQ(PortOf(gateway, "v1.db"), 7);
}

TEST_F(ManagerTest, ASubsetDoesNotReplaceTheInstancesOfAService) {
  Set(kService, R"({"Kind":"terminating-gateway","Service":"web"})");
  Set("/v1/catalog/gateway-services/web",
      R"([{"GatewayKind":"terminating-gateway","Service":{"Name":"api.db"}},
          {"GatewayKind":"terminating-gateway","Service":{"Name":"db"}}])");
  Set("/v1/agent/connect/ca/leaf/db", "1");
  Set("/v1/agent/connect/ca/leaf/api.db", "2");
  Set("/v1/config/service-resolver", R"([{"Name":"db","Subsets":{"api":{}}}])");
  Set("/v1/config/service-defaults", "[]");
  Set("/v1/health/service/db", Health(7));
  Set("/v1/health/service/api.db", Health(8));
  const Subscription& gateway = Subscribe();
  ASSERT_NE(gateway.snapshot(), nullptr) << gateway.problem();
  EXPECT_EQ(PortOf(gateway, "api.db"), 8);
}

}  // namespace
}  // namespace konsul::proxycfg
