// Compares /v1/browse with the Consul-compatible routes, for random changes and random tokens.
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "gtest/gtest.h"
#include "tests/support/net/api/browse_random.h"

namespace konsul::net_api {
namespace {

class BrowsePropertyTest : public RandomBrowseTest {
 protected:
  // Adds Status and Maintenance, by the item's checks.
  static Object Rated(Object item) {
    size_t worst = 2;
    bool maintenance = false;
    for (const Json& check : item.at("Checks").as_array()) {
      maintenance |= absl::StrContains(Text(check, "CheckID"), "_maintenance");
      if (check.at("Status") == "warning") worst = std::min<size_t>(worst, 1);
      if (check.at("Status") == "critical" || maintenance) worst = 0;
    }
    item["Status"] = kStatuses[worst];
    item["Maintenance"] = maintenance;
    return item;
  }
  static Object Count(const Array& items) {
    const auto count = [&](const char* status) {
      return std::count_if(items.begin(), items.end(),
                           [&](const Json& item) { return item.at("Status") == status; });
    };
    return {{"Total", items.size()},
            {"Passing", count("passing")},
            {"Warning", count("warning")},
            {"Critical", count("critical")}};
  }
  // Pages through `target` with a random limit, order and status. `by_name` is all that it has.
  void ExpectSorted(const std::string& target, const Array& by_name) {
    const bool by_health = random_.Chance(2, 3);
    const Texts only = random_.Chance(1, 3) ? Texts{Any(kStatuses), Any(kStatuses)} : kStatuses;
    std::string ask =
        absl::StrCat(target, "&limit=", 1 + random_.Below(4), by_health ? "" : "&sort=name");
    for (size_t i = 0; only.size() == 2 && i < 2; ++i) ask += "&status=" + only[i];
    Array expected;
    for (const std::string& pass : by_health ? kStatuses : Texts{""}) {
      for (const Json& item : by_name) {
        const std::string status = Text(item, "Status");
        if (absl::StartsWith(status, pass) && std::count(only.begin(), only.end(), status) > 0) {
          expected.push_back(item);
        }
      }
    }
    EXPECT_EQ(AllPages(ask), expected) << ask;
  }

  void CompareCatalog() {
    Array services, instances, tagged, found;
    const std::string tag = Any(kTags);
    std::map<std::string, std::string> statuses;
    const Json names = Call("GET /v1/catalog/services");
    for (const auto& entry : names.as_object()) {
      const std::string name(entry.key());
      const Json health = Call("GET /v1/health/service/" + InPath(name));
      Array own, own_tagged;
      std::set<std::string> tags;
      for (const Json& instance : health.as_array()) {
        own.push_back(Rated(instance.as_object()));
        instances.push_back(own.back());
        bool has = false;
        for (const Json& each : instance.at("Service").at("Tags").as_array()) {
          tags.emplace(each.as_string());
          has |= Lower(each.as_string().c_str()) == Lower(tag);
        }
        if (has) own_tagged.push_back(own.back());
      }
      ExpectSorted("instances?service=" + Encoded(name), own);
      ExpectSorted("instances?service=" + Encoded(name) + "&tag=" + tag, own_tagged);
      if (own.empty()) continue;
      Object item = Count(own);
      const Object& last = own.back().at("Service").as_object();
      item["Instances"] = own.size();
      item.erase("Total");
      item["Name"] = last.at("Service");
      item["Kind"] = last.contains("Kind") ? Text(last, "Kind") : "";
      item["Tags"] = boost::json::value_from(Texts(tags.begin(), tags.end()));
      item["Status"] = statuses[Lower(name)] = kStatuses[item.at("Critical") != 0  ? 0
                                                         : item.at("Warning") != 0 ? 1
                                                                                   : 2];
      item["Maintenance"] = std::count_if(
          own.begin(), own.end(), [](const Json& each) { return each.at("Maintenance") == true; });
      services.push_back(item);
      if (!own_tagged.empty()) tagged.push_back(item);
      if (tags.contains("edge") || absl::StrContains(Lower(name), "d")) found.push_back(item);
    }
    ExpectSorted("services?", services);
    ExpectSorted("services?tag=" + tag, tagged);
    ExpectSorted("services?q=D", found);
    const Array nodes = CompareNodes(instances);
    EXPECT_EQ(Browse("summary"), (Json{{"Services", Count(services)},
                                       {"Instances", Count(instances)},
                                       {"Nodes", Count(nodes)}}));
    CompareDependencies(statuses);
  }

  Array CompareNodes(const Array& instances) {
    Array nodes;
    const Json listed = Call("GET /v1/catalog/nodes");
    for (const Json& node : listed.as_array()) {
      const std::string name = Text(node, "Node");
      std::map<std::string, Json> by_id;
      for (const Json& each : instances) {
        if (each.at("Node") == node) by_id[Lower(Text(each.at("Service"), "ID"))] = each;
      }
      Array own, checks;
      for (const auto& [id, instance] : by_id) own.push_back(instance);
      ExpectSorted("instances?node=" + Encoded(name), own);
      const Json all_checks = Call("GET /v1/health/node/" + InPath(name));
      for (const Json& check : all_checks.as_array()) {
        if (check.at("ServiceID") == "") checks.push_back(check);
      }
      nodes.push_back(Rated({{"Node", name},
                             {"ID", node.at("ID")},
                             {"Address", node.at("Address")},
                             {"Meta", Object()},
                             {"Agent", absl::StrContains(serialize(checks), "serfHealth")},
                             {"Services", own.size()},
                             {"Checks", checks}}));
    }
    ExpectSorted("nodes?", nodes);
    return nodes;
  }

  void CompareDependencies(std::map<std::string, std::string> statuses) {
    const auto listed = [&](const std::string& query) {
      std::map<std::string, Json> services;
      const Json list = Call("GET /v1/catalog/dependencies?" + query);
      for (const Json& each : list.as_array()) services[Lower(Text(each, "Service"))] = each;
      return services;
    };
    const auto all = listed("");
    std::set<Texts> edges;
    std::set<std::string> impacted;
    for (const auto& [name, service] : all) {
      for (const Json& each : service.at("DependsOn").as_array()) {
        const std::string need = Lower(each.as_string().c_str());
        const bool cycle =
            service.at("Cycle") != "" && service.at("Cycle") == all.at(need).at("Cycle");
        edges.insert({name, need, cycle ? "true" : "false"});
        for (const auto& [deeper, unused] : listed("of=" + Encoded(need))) {
          if (statuses[deeper] == "critical") impacted.insert(name);
        }
      }
    }
    const auto expect = [&](const std::string& query, const std::map<std::string, Json>& shown) {
      const Json graph = Browse("dependencies?" + query);
      std::set<Texts> got, wanted;
      for (const Json& each : graph.at("Services").as_array()) {
        got.insert(
            {Lower(Text(each, "Name")), Text(each, "Status"), serialize(each.at("Impacted")), ""});
      }
      for (const Json& each : graph.at("Edges").as_array()) {
        got.insert(
            {Lower(Text(each, "From")), Lower(Text(each, "To")), serialize(each.at("Cycle"))});
      }
      for (const auto& [name, unused] : shown) {
        wanted.insert({name, statuses[name], impacted.contains(name) ? "true" : "false", ""});
      }
      for (const Texts& edge : edges) {
        if (shown.contains(edge[0]) && shown.contains(edge[1])) wanted.insert(edge);
      }
      EXPECT_EQ(got, wanted) << query;
      EXPECT_EQ(graph.at("Impacted"), impacted.size()) << query;
      EXPECT_EQ(graph.at("Truncated"), false);
    };
    expect("", all);
    const std::string center = Lower(Any(kServices));
    auto around = listed("on=" + Encoded(center));
    impacted.clear();
    for (const auto& [name, unused] : around) impacted.insert(name);
    impacted.erase(center);
    around.merge(listed("of=" + Encoded(center)));
    around[center];
    expect("service=" + Encoded(center), around);
  }

  void CompareKeys() {
    const std::string prefix = Any(kPrefixes);
    const Json entries = Call("GET /v1/kv/?recurse");
    Array level;
    size_t keys = 0, bytes = 0, locked = 0;
    std::map<std::string, size_t> held;
    std::set<std::string> locks, got_locks;
    for (const Json& entry : entries.as_array()) {
      const std::string key = Text(entry, "Key");
      const std::string session =
          entry.as_object().contains("Session") ? Text(entry, "Session") : "";
      ++held[session];
      if (!session.empty()) {
        locks.insert(serialize(
            Json{{"Key", key}, {"Session", session}, {"LockIndex", entry.at("LockIndex")}}));
      }
      if (!absl::StartsWith(key, prefix)) continue;
      std::string value;
      ASSERT_TRUE(absl::Base64Unescape(Text(entry, "Value"), &value));
      ++keys;
      bytes += value.size();
      locked += !session.empty();
      const size_t slash = key.find('/', prefix.size());
      const bool folder = slash != std::string::npos;
      const Json item = {{"Key", folder ? key.substr(0, slash + 1) : key},
                         {"Folder", folder},
                         {"Size", folder ? 0 : value.size()},
                         {"Flags", folder ? Json(0) : entry.at("Flags")},
                         {"ModifyIndex", folder ? Json(0) : entry.at("ModifyIndex")},
                         {"Session", folder ? "" : session}};
      if (level.empty() || level.back() != item) level.push_back(item);
    }
    const std::string limit = absl::StrCat("limit=", 1 + random_.Below(3));
    EXPECT_EQ(AllPages("kv?prefix=" + prefix + "&" + limit), level) << prefix;
    EXPECT_EQ(Browse("kv-usage?prefix=" + prefix),
              (Json{{"Keys", keys}, {"Bytes", bytes}, {"Locked", locked}}));
    for (const Json& lock : AllPages("locks?" + limit)) got_locks.insert(serialize(lock));
    EXPECT_EQ(got_locks, locks);
    const std::string node = random_.Chance(1, 2) ? "" : Any(kNodes);
    Json sessions =
        Call(node.empty() ? "GET /v1/session/list" : "GET /v1/session/node/" + InPath(node));
    for (Json& each : sessions.as_array()) each.as_object()["Locks"] = held[Text(each, "ID")];
    EXPECT_EQ(AllPages("sessions?node=" + Encoded(node) + "&" + limit), sessions.as_array());
  }
};

TEST_P(BrowsePropertyTest, AgreesWithTheCompatibleRoutes) {
  const Texts tokens = {"root", NewToken(RandomRules()), NewToken(RandomRules())};
  std::string snapshot;
  for (int round = 0; round < 30 && !HasFailure(); ++round) {
    for (uint64_t i = random_.Below(12); i > 0; --i) Write();
    As("root");
    if (round == 12) snapshot = BodyOf(Ask("GET /v1/snapshot"));
    if (round == 22) {
      const http::Response restored = Ask("PUT /v1/snapshot", snapshot);
      ASSERT_EQ(restored.status, 200) << restored.body;
    }
    As(Any(tokens));
    CompareCatalog();
    CompareKeys();
  }
}

TEST_P(BrowsePropertyTest, BlockingQueriesWakeWhenTheirResultChanges) {
  const Texts tokens = {"root", NewToken(RandomRules())};
  const Texts targets = {
      "summary?",          "services?",    "services?name=web", "instances?service=web",
      "instances?node=k1", "nodes?",       "nodes?name=n1",     "dependencies?",
      "kv?prefix=",        "kv?prefix=a/", "sessions?",         "locks?"};
  int changes = 0;
  for (int round = 0; round < 60 && !HasFailure(); ++round) {
    const std::string token = Any(tokens);
    As(token);
    std::vector<std::pair<http::Response, http::Response>> before;
    for (const std::string& target : targets) {
      before.emplace_back(Ask("GET /v1/browse/" + target), Block(target));
      ASSERT_NE(before.back().second.parked, nullptr) << target;
    }
    Write();
    As(token);
    for (size_t i = 0; i < targets.size(); ++i) {
      const auto& [old, waiting] = before[i];
      const std::string ask = "GET /v1/browse/" + targets[i];
      const std::string now = Ask(ask).body;
      if (now == old.body) continue;
      ++changes;
      EXPECT_TRUE(waiting.parked->wakes->woken()) << ask;
      EXPECT_EQ(Ask(absl::StrCat(ask, "&index=", *old.headers.Get("X-Consul-Index"))).body, now)
          << ask;
    }
  }
  EXPECT_GT(changes, 20);
}

TEST_P(BrowsePropertyTest, WritesDuringRequestsAreNotLost) {
  for (int i = 0; i < 60; ++i) Write();
  for (int round = 0; round < 4; ++round) {
    bool writing = true;
    int reads = 0;
    for (const std::string target : {"summary", "instances?service=web", "nodes", "dependencies"}) {
      group_.Spawn("reader", [&, target] {
        while (writing) {
          ++reads;
          const http::Response response = Handle("GET /v1/browse/" + target, "");
          EXPECT_EQ(response.status, 200) << response.body;
          EXPECT_TRUE(scheduler_.YieldInBackground().ok());
        }
      });
    }
    group_.Spawn("writer", [&] {
      for (int i = 0; i < 40; ++i) {
        for (uint64_t n = random_.Below(20); n > 0; --n)
          EXPECT_TRUE(scheduler_.YieldInBackground().ok());
        const auto [ask, body] = RandomWrite();
        Handle(ask, body);
        if (random_.Chance(1, 40)) watches_.PublishAll();
      }
      writing = false;
    });
    scheduler_.Run(clock_.Now());
    ASSERT_FALSE(writing);
    EXPECT_GE(reads, 4);
    CompareCatalog();
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, BrowsePropertyTest, ::testing::Range<uint64_t>(1, 7));

}  // namespace
}  // namespace konsul::net_api
