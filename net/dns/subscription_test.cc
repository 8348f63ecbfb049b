// Subscriptions from end to end: their cost at two sizes, their limits, and that every view equals
// a full read.
#include <algorithm>
#include <boost/json.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/env/random.h"
#include "core/gzip/stream.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/net/dns/subscribers.h"

namespace konsul::dns {
namespace {

using ::testing::Not;
using ::testing::StartsWith;

constexpr char kHealth[] = "/v1/health/service/web";
constexpr char kFiltered[] = "X-Consul-Results-Filtered-By-ACLs";

std::multiset<std::string> NodesOf(const http::Response& executed) {
  std::multiset<std::string> nodes;
  const boost::json::value result = boost::json::parse(executed.body);
  for (const auto& each : result.at("Nodes").as_array()) nodes.insert(serialize(each));
  return nodes;
}

size_t Lines(const std::string& text) {
  return static_cast<size_t>(std::count(text.begin(), text.end(), '\n'));
}

TEST_F(SubscribersTest, OneChangeCostsOneInstanceAtAnySize) {
  Ask("POST /v1/query", R"({"Name": "q", "Service": {"Service": "web", "Tags": ["v1"]}})");
  const auto udp = [&](std::optional<Zone>& zone, const char* name) {
    return [this, &zone, name] {
      EXPECT_EQ(Lines(Resolve(*zone, absl::StrCat("A ", name, ".consul"), Transport::kUdp)), 3U);
    };
  };
  struct Reader {
    std::function<void()> read;
    uint64_t instances = 1;
    Options dns = {};
    forward::Cache::Options cache = {};
  };
  const std::map<std::string, Reader> readers = {
      {"DNS on a server", {udp(on_server_, "web.service")}},
      {"DNS by tag", {udp(on_server_, "v1.web.service")}},
      {"DNS on an agent", {udp(on_agent_, "web.service")}},
      {"DNS past the cache", {udp(on_agent_, "web.service"), 1, {}, {.service_max = 100}}},
      {"DNS, not stale", {udp(on_agent_, "web.service"), 1, {.directory = {.allow_stale = false}}}},
      {"DNS of a query", {udp(on_agent_, "q.query")}},
      {"cache", {[&] { FromCache(absl::StrCat(kHealth, "?cached")); }}},
      {"limit", {[&] { FromServer("/v1/query/q/execute?limit=2"); }, 2}}};
  std::map<std::string, Cost> small;
  for (const size_t size : {size_t{30}, size_t{300}}) {
    Fill(size);
    for (const auto& [name, reader] : readers) {
      SCOPED_TRACE(absl::StrCat(name, " of ", size));
      StartAgent(reader.dns, reader.cache);
      for (int i = 0; i < 2; ++i) reader.read();
      const Cost cost = CostOf([&, &read = reader.read] {
        Apply({Instance(7, "warning")});
        read();
      });
      Apply({Instance(7)});
      EXPECT_EQ(cost.instances, reader.instances);
      const Cost& base = small.try_emplace(name, cost).first->second;
      EXPECT_LE(cost.rows, base.rows + 2);     // a scan may end at the table's end or at a row
      EXPECT_LE(cost.bytes, base.bytes + 32);  // indexes and addresses have more digits
    }
  }
}

TEST_F(SubscribersTest, ALargeCommitIsOneDelta) {
  Fill(1);
  Resolve(*on_server_, "A web.service.consul");
  const Cost cost = CostOf([&] {
    Fill(2500);
    EXPECT_EQ(Lines(Resolve(*on_server_, "A web.service.consul")), 2500U);
  });
  EXPECT_EQ(cost.instances, 2499U);
}

TEST_F(SubscribersTest, ALimitDrawsEachInstanceEquallyOften) {
  Fill(5);
  Ask("POST /v1/query", R"({"Name": "q", "Service": {"Service": "web"}})");
  std::map<std::string, int> first;
  for (int i = 0; i < 500; ++i) {
    const auto result = boost::json::parse(FromServer("/v1/query/q/execute?limit=2").body);
    ++first[serialize(result.at_pointer("/Nodes/0/Node/Node"))];
  }
  EXPECT_EQ(first.size(), 5U);
  for (const auto& [node, times] : first) EXPECT_NEAR(times, 100, 35) << node;
}

TEST_F(SubscribersTest, AServiceWithoutHealthyInstancesIsNotReadAgain) {
  std::vector<std::string> all;
  for (size_t i = 0; i < 64; ++i) all.push_back(Instance(i, "critical"));
  Apply(all);
  EXPECT_THAT(Resolve(*on_server_, "A web.service.consul"), StartsWith("NXDOMAIN"));
  const Cost cost = CostOf([&] {
    EXPECT_THAT(Resolve(*on_server_, "A web.service.consul"), StartsWith("NXDOMAIN"));
    Apply({Instance(3)});
    EXPECT_EQ(Resolve(*on_server_, "A web.service.consul"), "0 A 10.0.0.3\n");
  });
  EXPECT_EQ(cost.instances, 1U);
}

TEST_F(SubscribersTest, ASubsetIsDrawnAgainWhenItsInstancesFail) {
  Fill(60);
  StartAgent({.directory = {.name_bytes_max = 16 << 10}}, {});
  const std::string subset = Resolve(*on_server_, "A web.service.consul");
  ASSERT_LT(Lines(subset), 25U);
  std::vector<std::string> failures;
  for (size_t i = 0; i < 60; ++i) {
    if (absl::StrContains(subset, absl::StrCat(".", i, "\n"))) {
      failures.push_back(Instance(i, "critical"));
    }
  }
  Apply(failures);
  EXPECT_NEAR(Lines(Resolve(*on_server_, "A web.service.consul")), Lines(subset), 1);
}

TEST_F(SubscribersTest, ACursorHoldsOnlyForItsOwnListAndHistory) {
  Fill(3);
  const std::string snapshot = BodyOf(Ask("GET /v1/snapshot"));
  const auto cursor_of = [&](const std::string& query) {
    const http::Response response = FromServer(absl::StrCat(kHealth, "?delta", query));
    return std::string(response.headers.Get(subscription::kCursorHeader).value());
  };
  const auto continues = [&](const std::string& cursor, const std::string& query = "") {
    return subscription::IsDelta(FromServer(absl::StrCat(kHealth, "?delta=", cursor, query)));
  };
  const std::string cursor = cursor_of("");
  const std::string scope = cursor.substr(0, cursor.find('.') + 1);
  EXPECT_TRUE(continues(cursor));
  for (const char* other : {"&passing", "&tag=v1", "&node-meta=a:b", "&pretty", "&near=n1000"}) {
    EXPECT_FALSE(continues(cursor, other)) << other;
  }
  for (const char* index : {"", "x", "1", "99999", "-1"}) EXPECT_FALSE(continues(scope + index));
  RestartViews();
  EXPECT_TRUE(continues(cursor)) << "another server, and nothing has changed";
  Apply({Instance(0, "warning")});
  EXPECT_TRUE(continues(cursor));
  RestartViews();
  EXPECT_FALSE(continues(cursor)) << "another server, which did not record the change";
  const std::string later = cursor_of("");
  cluster_.stats.cluster = cluster_.stats.cluster + 1;
  EXPECT_FALSE(continues(later));
  const std::string last = cursor_of("");
  ASSERT_EQ(Ask("PUT /v1/snapshot", snapshot).status, 200);
  EXPECT_THAT(cursor_of(""), Not(StartsWith(last.substr(0, scope.size()))));
}

TEST_F(SubscribersTest, ADeltaRevealsNothingThatTheListHides) {
  Fill(1);
  Ask("POST /v1/query", R"({"Name": "q", "Token": "root", "Service": {"Service": "web"}})");
  token_ = "";
  for (const char* path : {"/v1/query/q/execute", kHealth}) {
    const std::string target = absl::StrCat(path, "?delta=");
    const std::string cursor(*FromServer(target).headers.Get(subscription::kCursorHeader));
    Apply({Instance(target.size(), "critical")});
    const http::Response delta = FromServer(target + cursor);
    EXPECT_TRUE(subscription::IsDelta(delta));
    EXPECT_TRUE(absl::StrContains(delta.body, "[]") && !absl::StrContains(delta.body, "null"))
        << delta.body;
    EXPECT_FALSE(absl::EndsWith(*delta.headers.Get(subscription::kCursorHeader), "f"));
  }
}

TEST_F(SubscribersTest, AServiceThatFitsOnlyWhenCompressedIsCached) {
  Fill(30);
  const std::string target = absl::StrCat(kHealth, "?cached");
  for (const bool old : {false, true}) {
    old_server_ = old;
    StartAgent({}, {.answer_max = 8 << 10, .service_max = 8 << 10});
    FromCache(target, true);
    Apply({Instance(0, old ? "passing" : "warning")});
    const http::Response cached = FromCache(target, true);
    EXPECT_EQ(cached.headers.Get("X-Cache"), "HIT");
    EXPECT_EQ(cached.body, FromServer(target, true).body);
  }
}

TEST_F(SubscribersTest, TheServerKeepsToItsLimits) {
  Fill(10);
  Ask("PUT /v1/catalog/register", R"({"Node": "x", "Address": "a", "Service": {"Service": "db"}})");
  Ask("POST /v1/query", R"({"Name": "t", "Template": {"Type": "name_prefix_match"},
      "Service": {"Service": "web", "Tags": ["!${name.suffix}"]}})");
  RestartViews({.services_max = 1, .selections_max = 2});
  FromServer("/v1/health/service/none?delta");
  EXPECT_EQ(views_->services(), 0U);
  for (const char* name : {"db", "web"})
    FromServer(absl::StrCat("/v1/health/service/", name, "?delta"));
  EXPECT_EQ(views_->services(), 1U);
  const auto rows = [&](const char* name) {
    return CostOf([&] { FromServer(absl::StrCat("/v1/query/", name, "/execute?limit=1")); }).rows;
  };
  const uint64_t first = rows("t1");
  rows("t2");
  EXPECT_LT(rows("t1"), first / 2);
  rows("t3");
  EXPECT_LT(rows("t1"), first / 2);
  EXPECT_GT(rows("t2"), first / 2);
  const size_t bytes_max = views_->bytes() - 1;
  RestartViews({.bytes_max = bytes_max});
  for (const char* name : {"t1", "t2", "t3"}) {
    EXPECT_EQ(NodesOf(FromServer(absl::StrCat("/v1/query/", name, "/execute"))).size(), 10U);
    EXPECT_LE(views_->bytes(), bytes_max);
  }
}

TEST_F(SubscribersTest, ALargeServiceIsCachedOnlyWhereThereIsRoom) {
  Fill(10);
  const size_t size = FromServer(absl::StrCat(kHealth, "?delta")).body.size();
  const auto hits = [&](const std::string& query) {
    FromCache(absl::StrCat(kHealth, "?cached", query));
    return FromCache(absl::StrCat(kHealth, "?cached", query)).headers.Get("X-Cache") == "HIT";
  };
  StartAgent({}, {.service_max = size - 1});
  EXPECT_FALSE(hits(""));
  StartAgent({}, {.service_max = size});
  EXPECT_TRUE(hits(""));
  Apply({Instance(10)});
  EXPECT_FALSE(hits(""));
  EXPECT_LT(cache_->bytes(), 1000U);
  StartAgent({}, {.bytes_max = 4 * size, .answer_max = 100});
  EXPECT_TRUE(hits(""));
  EXPECT_FALSE(hits("&passing"));
  EXPECT_EQ(FromCache(absl::StrCat(kHealth, "?cached")).headers.Get("X-Cache"), "HIT");
}

class RandomSubscribersTest : public SubscribersTest,
                              public ::testing::WithParamInterface<uint64_t> {
 protected:
  std::string Any(const std::vector<std::string>& choices) {
    return choices[random_.Below(choices.size())];
  }

  void Change() {
    const std::string node = Any({"n0", "n1", "N1", "n2", "n.3"});
    const std::string id = Any({"a", "b", "B"});
    if (random_.Chance(1, 5)) {
      return Apply({state::EncodeCommand(
          catalog::Deregister{node, Any({"", "", "c0"}), Any({"", id, id})})});
    }
    catalog::Register entry{.node = {.name = node,
                                     .address = Any({"10.0.0.1", "10.0.0.2", "::3"}),
                                     .meta = {{"rack", Any({"r0", "r1"})}}},
                            .skip_node = random_.Chance(1, 2)};
    if (random_.Chance(2, 3)) {
      entry.services = {{.node = node,
                         .id = id,
                         .name = Any({"web", "web", "Web", "db"}),
                         .tags = {Any({"v1", "V1", "v2"}), Any({"v1", "v3"})},
                         .address = Any({"", "", "10.1.0.1"}),
                         .port = 80 + random_.Below(2),
                         .weights = {5, 1}}};
    }
    entry.checks = {{.node = node,
                     .id = Any({"c0", "c1"}),
                     .status = Any({"passing", "passing", "passing", "warning", "critical"}),
                     .output = Any({"", "\"],null,<\xff"}),
                     .service_id = entry.services.empty() ? "" : id}};
    Apply({state::EncodeCommand(entry)});
  }

  // Creates or replaces, at `path`/`id`.
  void Store(const std::string& create, const std::string& path, std::string& id,
             const std::string& body) {
    const http::Response response = Ask(id.empty() ? create : absl::StrCat("PUT ", path, id), body);
    ASSERT_EQ(response.status, 200) << response.body;
    if (id.empty()) id = boost::json::parse(response.body).at("ID").as_string().c_str();
  }
  void ChangePolicy() {
    const std::string rules = absl::StrCat(
        R"(node_prefix "" { policy = "read" } service_prefix "" { policy = "read" } )",
        Any({"", R"(node "n0" { policy = "deny" })", R"(node "n2" { policy = "deny" })",
             R"(node "n2" { policy = "deny" })", R"(service "web" { policy = "deny" })"}));
    Store("PUT /v1/acl/policy", "/v1/acl/policy/", policy_,
          serialize(boost::json::object{{"Name", "p"}, {"Rules", rules}}));
  }
  void ChangeQuery() {
    Store(
        "POST /v1/query", "/v1/query/", query_,
        absl::StrCat(R"({"Name": "q", "Token": ")", Any({"", "", "root"}), R"(", "DNS": {"TTL": ")",
                     Any({"1s", "2s"}), R"("}, "Service": {"Service": "web", )",
                     Any({R"("OnlyPassing": true)", R"("Tags": ["v1", "!v3"])", R"("Near": "n1")",
                          R"("NodeMeta": {"rack": "r0"})", R"("IgnoreCheckIDs": ["c0"])"}),
                     "}}"));
  }

  static std::string Describe(http::Response response) {
    std::string text = absl::StrCat(response.status, "\n");
    for (const char* name : {"X-Cache", "Age"}) response.headers.Remove(name);
    for (size_t i = 0; i < response.headers.size(); ++i) {
      absl::StrAppend(&text, response.headers[i].name, ": ", response.headers[i].value, "\n");
    }
    if (!response.headers.Has("Content-Encoding")) return text + response.body;
    const auto append = [&](absl::string_view bytes) {
      absl::StrAppend(&text, bytes);
      return absl::OkStatus();
    };
    EXPECT_TRUE(gzip::Reader().Push(response.body, append).ok());
    return text;
  }

  void CompareHttp() {
    for (const char* query :
         {"", "&passing", "&tag=v1", "&node-meta=rack:r0", "&filter=Service.Port==80"}) {
      const std::string target = absl::StrCat(kHealth, "?cached", query);
      const bool gzip = random_.Chance(1, 2);
      const http::Response cached = FromCache(target, gzip);
      ASSERT_EQ(Describe(cached), Describe(FromServer(target, gzip))) << target;
    }
    http::Response full;
    WithFullReads([&] { full = FromServer("/v1/query/q/execute"); });
    const std::multiset<std::string> expected = NodesOf(full);
    const http::Response all = FromServer("/v1/query/q/execute");
    ASSERT_EQ(NodesOf(all), expected);
    ASSERT_EQ(all.headers.Get(kFiltered), full.headers.Get(kFiltered));
    const std::multiset<std::string> some = NodesOf(FromServer("/v1/query/q/execute?limit=2"));
    ASSERT_EQ(some.size(), std::min<size_t>(2, expected.size()));
    ASSERT_TRUE(std::includes(expected.begin(), expected.end(), some.begin(), some.end()));
  }
  void CompareDns() {
    for (const char* question : {"ANY web.service", "SRV web.service", "SRV v1.web.service",
                                 "A v2.web.service", "SRV q.query", "AAAA q.query"}) {
      const std::string name = absl::StrCat(question, ".consul");
      std::string expected;
      WithFullReads([&] {
        std::optional<Zone> zone;
        zone.emplace(node_.env, Options{.directory = {.allow_stale = false}},
                     [this](const auto& each) { return Serve(Signed(each)); });
        expected = Resolve(*zone, name);
        OnFiber([&] { zone.reset(); });
      });
      ASSERT_EQ(Resolve(*on_server_, name), expected) << name;
      ASSERT_EQ(Resolve(*on_agent_, name), expected) << name;
    }
  }

  env::Random random_{GetParam()};
  std::string policy_, query_;
};

TEST_P(RandomSubscribersTest, EveryViewEqualsAFullRead) {
  ChangePolicy();
  ChangeQuery();
  const http::Response token = Ask("PUT /v1/acl/token", R"({"Policies": [{"Name": "p"}]})");
  token_ = boost::json::parse(token.body).at("SecretID").as_string().c_str();
  std::string snapshot;
  for (int round = 0; round < 120 && !HasFailure(); ++round) {
    SCOPED_TRACE(round);
    const bool cut = random_.Chance(1, 8);
    if (cut) SetLinked(false);
    for (uint64_t n = random_.Below(cut ? 30 : 4); n > 0; --n) Change();
    if (random_.Chance(1, 12)) ChangePolicy();
    if (random_.Chance(1, 12)) ChangeQuery();
    if (random_.Chance(1, 15)) RestartViews();
    if (random_.Chance(1, old_server_ ? 3 : 30)) old_server_ = !old_server_;
    if (round % 40 == 15) snapshot = BodyOf(Ask("GET /v1/snapshot"));
    if (round % 40 == 30) ASSERT_EQ(Ask("PUT /v1/snapshot", snapshot).status, 200);
    SetLinked(true);
    CompareHttp();
    CompareDns();
  }
  EXPECT_GT(deltas_, 500U);
}
INSTANTIATE_TEST_SUITE_P(Seeds, RandomSubscribersTest, ::testing::Range<uint64_t>(1, 5));

}  // namespace
}  // namespace konsul::dns
