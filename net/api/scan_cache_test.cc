// Cached scans and the node ID index give the results of a full scan, and respect their limits.
#include "core/catalog/scan_cache.h"

#include <boost/json/serialize.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/substitute.h"
#include "core/catalog/node.h"
#include "core/catalog/node_ids.h"
#include "core/catalog/reader.h"
#include "core/catalog/secondary_index.h"
#include "core/state/command.h"
#include "core/state/level.h"
#include "core/state/rows.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/core/features/contradiction.h"
#include "tests/support/net/api/browse_random.h"

namespace konsul::net_api {
namespace {

using catalog::ScanCache;
using ::testing::HasSubstr;

std::string Uuid(uint64_t number) {
  return absl::StrFormat("0a0b0c0d-0000-0000-0000-%012d", number);
}

class ScanCacheTest : public RandomBrowseTest {
 protected:
  ScanCache& Limit(const ScanCache::Limits& limits) {
    node_.runtimes.At<catalog::SecondaryIndex>() = &limited_.emplace(node_, watches_, limits);
    return limited_->scans();
  }
  void Raise(uint64_t level) {
    const std::string raise = state::EncodeCommand(state::RaiseLevel{level});
    ASSERT_TRUE(consensus_.machine().Apply({{consensus_.applied() + 1, raise}}).ok());
  }
  std::string Describe(const http::Response& response, const std::string& body) {
    return absl::StrCat(response.status, " ", response.headers.Get("X-Consul-Index").value_or(""),
                        " ", response.headers.Get("X-Consul-Results-Filtered-By-ACLs").value_or(""),
                        " ", body);
  }
  std::string Get(const std::string& target) {
    request_headers_.Set("Accept", "application/json");
    const http::Response response = Ask("GET " + target);
    return Describe(response, BodyOf(response));
  }
  // `target` has a query. An unknown parameter keeps the two out of each other's list cache.
  void ExpectAsFullScan(const std::string& target) {
    const std::string cached = Get(target);
    api::Runtime* const index =
        std::exchange(node_.runtimes.At<catalog::SecondaryIndex>(), nullptr);
    EXPECT_EQ(cached, Get(target + "&full")) << target;
    node_.runtimes.At<catalog::SecondaryIndex>() = index;
  }
  uint64_t RowsFor(const std::string& target) {
    const uint64_t before = store_.rows_read();
    Get(target);
    return store_.rows_read() - before;
  }
  void Fill(int nodes, const std::string& status) {
    for (int i = 0; i < nodes; ++i) Register(absl::StrCat("node", i), "web", status);
  }

  Object RandomNode() {
    const uint64_t id = random_.Below(6);
    return {{"Node", Any(kNodes)},
            {"Address", "10.0.0.1"},
            {"ID", id == 0   ? ""
                   : id == 1 ? "0A0B0C0D" + Uuid(2).substr(8)
                             : Uuid(id)}};
  }
  // Also node metadata, renames by ID, Eureka leases, transactions, failed commits and restores.
  void Change() {
    As("root");
    Object node = RandomNode();
    switch (random_.Below(16)) {
      case 0:
      case 1:
        node["NodeMeta"] = Object{{"rack", random_.Chance(1, 2) ? "r1" : "r2"}};
        Ask("PUT /v1/catalog/register", serialize(node));
        break;
      case 2: {
        const std::string& id = Any(kIds);
        node["Check"] = {{"CheckID", "eureka:" + id},
                         {"ServiceID", id},
                         {"Notes", R"({"instanceId":"leased","vipAddress":"db"})"}};
        Ask("PUT /v1/catalog/register", serialize(node));
        break;
      }
      case 3: {
        Array ops;
        for (const char* verb : {"set", "set", "delete", "set"}) {
          ops.push_back(Object{{"Node", Object{{"Verb", verb}, {"Node", RandomNode()}}}});
        }
        if (random_.Chance(1, 2)) ops.push_back(Object{{"KV", {{"Verb", "get"}, {"Key", "none"}}}});
        Ask("PUT /v1/txn", serialize(ops));
        break;
      }
      case 4:
        store_.FailNextCommit(absl::ResourceExhaustedError("full"));
        EXPECT_NE(Ask("PUT /v1/catalog/register", serialize(node)).status, 200);
        break;
      case 5:
        if (random_.Chance(3, 4)) break;
        if (!snapshot_.empty()) EXPECT_EQ(Ask("PUT /v1/snapshot", snapshot_).status, 200);
        if (snapshot_.empty() || random_.Chance(1, 2)) snapshot_ = BodyOf(Ask("GET /v1/snapshot"));
        break;
      default:
        Write();
    }
  }

  std::optional<catalog::SecondaryIndex> limited_;
  std::string snapshot_;
};

const Texts kTargets = {
    "/v1/catalog/services?",
    "/v1/catalog/services?node-meta=rack:r1",
    "/v1/catalog/services?filter=v1+in+ServiceTags",
    "/v1/catalog/nodes?node-meta=rack:r1",
    "/v1/catalog/service/web?tag=v1",
    "/v1/catalog/dependencies?",
    "/v1/operator/usage?",
    "/v1/health/state/critical?",
    "/v1/health/state/warning?node-meta=rack:r2",
    "/v1/health/service/web?",
    "/v1/health/service/web?tag=v2&passing",
    "/v1/health/service/db?filter=Checks.Status==critical",
    "/v1/health/checks/web?node-meta=rack:r1",
    "/v1/health/explain/web?node=k1",
    "/v1/discovery/prometheus?tag=edge&passing",
    "/eureka/vips/db?",
    "/eureka/instances/leased?",
    "/eureka/instances/k1:a?",
    "/eureka/apps/WEB/leased?",
};

TEST_P(ScanCacheTest, AgreesWithAFullScan) {
  if (GetParam() % 2 == 0)
    Limit({.scans = 30, .bytes = 9000, .keys = 3, .changes = 12, .retry = 6});
  const Texts tokens = {"root", NewToken(RandomRules()), NewToken(RandomRules())};
  for (int round = 0; round < 60 && !HasFailure(); ++round) {
    for (uint64_t i = random_.Chance(1, 10) ? 30 : 1 + random_.Below(3); i > 0; --i) Change();
    for (const std::string& target : kTargets) {
      As(Any(tokens));
      if (random_.Chance(2, 3)) ExpectAsFullScan(target);
    }
  }
}

// Requests for the same scan suspend while it is loaded or updated, and writes go on meanwhile.
TEST_P(ScanCacheTest, WritesDuringRequestsAreNotLost) {
  if (GetParam() % 2 == 0) Limit({.scans = 2, .changes = 12});
  const Texts targets = {kTargets[0], kTargets[7], kTargets[10]};
  for (int round = 0; round < 30 && !HasFailure(); ++round) {
    for (int i = 0; i < 4; ++i) {
      group_.Spawn("reader", [&] { EXPECT_EQ(Handle("GET " + Any(targets)).status, 200); });
    }
    group_.Spawn("writer", [&] {
      for (int i = 0; i < 8; ++i) {
        const auto [ask, body] = RandomWrite();
        Handle(ask, body);
        if (random_.Chance(1, 20)) watches_.PublishAll();
        scheduler_.YieldInBackground().IgnoreError();
      }
    });
    scheduler_.Run(clock_.Now());
    for (const std::string& target : targets) ExpectAsFullScan(target);
  }
}

TEST_P(ScanCacheTest, NodeIdsAgreeWithAFullScan) {
  const uint64_t upgrade = random_.Below(60);
  for (uint64_t round = 0; round < 200 && !HasFailure(); ++round) {
    if (round == upgrade) Raise(catalog::kLevelNodeIds);
    Change();
    const auto txn = store_.Read();
    EXPECT_EQ(features::Contradiction(*txn), "");
    const std::vector<catalog::Node> nodes = state::ListRows<catalog::Node>(*txn)->rows;
    for (uint64_t id = 1; id < 6; ++id) {
      std::optional<catalog::Node> expected;
      for (const catalog::Node& node : nodes) {
        if (!absl::EqualsIgnoreCase(node.id, Uuid(id))) continue;
        EXPECT_FALSE(expected) << "two nodes have one ID";
        expected = node;
      }
      EXPECT_TRUE(catalog::FindNodeById(*txn, Uuid(id)).value() == expected) << id;
    }
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, ScanCacheTest, ::testing::Range<uint64_t>(0, 4));

class ScanLimitTest : public ScanCacheTest {
 protected:
  static constexpr char kCritical[] = "/v1/health/state/critical?";
};

TEST_P(ScanLimitTest, ATransactionFindsTheNodeIdThatItStored) {
  Raise(catalog::kLevelNodeIds);
  const std::string ops = absl::Substitute(
      R"([{"Node":{"Verb":"set","Node":{"Node":"a","ID":"$0","Address":"10.0.0.1"}}},
          {"Node":{"Verb":"set","Node":{"Node":"b","ID":"$0","Address":"10.0.0.1"}}},
          {"Node":{"Verb":"get","Node":{"ID":"$0"}}}])",
      Uuid(1));
  EXPECT_EQ(Call("PUT /v1/txn", boost::json::parse(ops)).at_pointer("/Results/2/Node/Node"), "b");
  EXPECT_EQ(Call("GET /v1/catalog/nodes").as_array().size(), 1u);
}

TEST_P(ScanLimitTest, TooManyKeysAreScannedUntilTheRetry) {
  Limit({.keys = 3, .retry = 4});
  Fill(40, "passing");
  Fill(3, "critical");
  Get(kCritical);
  EXPECT_LT(RowsFor(kCritical), 20u);
  Fill(4, "critical");
  ExpectAsFullScan(kCritical);
  EXPECT_GE(RowsFor(kCritical), 40u);
  Fill(3, "passing");
  Get(kCritical);
  EXPECT_GE(RowsFor(kCritical), 40u);
  Fill(4, "passing");
  Get(kCritical);
  EXPECT_LT(RowsFor(kCritical), 20u);
}

TEST_P(ScanLimitTest, AScanThatIsTooFarBehindIsReloaded) {
  Limit({.changes = 4});
  Fill(40, "passing");
  Get(kCritical);
  Fill(4, "warning");
  EXPECT_LT(RowsFor(kCritical), 20u);
  Fill(5, "passing");
  Fill(1, "warning");
  EXPECT_GE(RowsFor(kCritical), 40u);
}

TEST_P(ScanLimitTest, TheLeastRecentlyUsedScanIsEvicted) {
  const ScanCache& cache = Limit({.scans = 2});
  Fill(40, "passing");
  for (const char* state : {"critical", "warning", "critical", "unknown"}) {
    Get(absl::StrCat("/v1/health/state/", state, "?"));
  }
  EXPECT_EQ(cache.size(), 2u);
  EXPECT_LT(RowsFor(kCritical), 20u);
  EXPECT_GE(RowsFor("/v1/health/state/warning"), 40u);
}

TEST_P(ScanLimitTest, MemoryIsLimitedAndReleased) {
  const ScanCache& cache = Limit({.bytes = 8000});
  Fill(10, "passing");
  Get(kTargets[0]);
  const size_t before = cache.bytes();
  Register("big", "web", "passing", {{"Tags", Array{Json(std::string(1000, 'x'))}}});
  Get(kTargets[0]);
  EXPECT_GT(cache.bytes(), before + 1000);
  Call("PUT /v1/catalog/deregister", Object{{"Node", "big"}});
  Get(kTargets[0]);
  EXPECT_EQ(cache.bytes(), before);
  Register("big", "web", "passing", {{"Tags", Array{Json(std::string(4000, 'x'))}}});
  EXPECT_THAT(Get(kTargets[0]), HasSubstr(std::string(4000, 'x')));
  EXPECT_LT(cache.bytes(), before);
  for (int i = 0; i < 50; ++i) Get(absl::StrCat("/v1/catalog/service/web?filter=ServicePort!=", i));
  EXPECT_LE(cache.bytes(), 8000u);
}

TEST_P(ScanLimitTest, HiddenRowsAreReportedUntilTheLastIsGone) {
  const int hidden = catalog::ScanState::kWitnessesMax + 1;
  Fill(hidden, "passing");
  const std::string token = NewToken(R"(node "other" { policy = "read" })");
  for (int gone = 0; gone <= hidden; ++gone) {
    As(token);
    EXPECT_EQ(absl::StrContains(Get(kCritical), "true"), gone < hidden) << gone;
    As("root");
    // In the order of their keys, so that all remembered rows go before the other one.
    const Array nodes = Call("GET /v1/catalog/nodes").as_array();
    if (gone < hidden) Call("PUT /v1/catalog/deregister", Object{{"Node", nodes[0].at("Node")}});
  }
}

INSTANTIATE_TEST_SUITE_P(Once, ScanLimitTest, ::testing::Values(0));

}  // namespace
}  // namespace konsul::net_api
