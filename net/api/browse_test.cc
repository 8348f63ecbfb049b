// /v1/browse: parameters, limits and costs. browse_property_test.cc checks the results.
#include "tests/support/net/api/browse.h"

#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "core/browse/paging.h"
#include "core/browse/view.h"
#include "core/catalog/node.h"
#include "core/http/uri.h"
#include "core/kv/entry.h"
#include "core/record/codec.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace konsul::net_api {
namespace {

using state::Table;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;
using ::testing::StartsWith;
using Rows = std::vector<std::pair<std::string, std::string>>;

// Node n00000 and following.
Rows Nodes(size_t count, size_t address_bytes = 0) {
  Rows rows;
  for (size_t i = 0; i < count; ++i) {
    const std::string name = absl::StrFormat("n%05d", i);
    rows.emplace_back(name, record::Encode(catalog::Node{
                                .name = name, .address = std::string(address_bytes, 'a')}));
  }
  return rows;
}

TEST_F(BrowseTest, EmptyListsHaveNoNulls) {
  for (const std::string target :
       {"services", "nodes", "instances?node=n", "kv", "sessions", "locks", "roles"}) {
    EXPECT_EQ(Brief("GET /v1/browse/" + target), R"(200 {"Items":[],"Next":""})");
  }
  EXPECT_EQ(Brief("GET /v1/browse/dependencies"),
            R"(200 {"Services":[],"Edges":[],"Impacted":0,"Truncated":false})");
}

TEST_F(BrowseTest, NamesTheInvalidParameter) {
  std::string tags = "tag=0";
  for (int i = 1; i < 16; ++i) absl::StrAppend(&tags, "&tag=", i);
  const std::string longest = "q=" + std::string(256, 'q');
  for (const std::string target : {"services?", "instances?node=n&"}) {
    for (const std::string& bad :
         std::vector<std::string>{"limit=0", "limit=1001", "cursor=%21", "cursor=eg", "sort=size",
                                  "status=down", "q=%FF", longest + "q", tags + "&tag=16"}) {
      EXPECT_THAT(Brief("GET /v1/browse/" + target + bad),
                  StartsWith("400 Invalid " + bad.substr(0, bad.find('=')) + ":"));
    }
    EXPECT_THAT(Page(target + "limit=1000&status=&sort=&" + longest + "&" + tags, "Name"),
                IsEmpty());
  }
  EXPECT_THAT(Brief("GET /v1/browse/instances?id=a"), StartsWith("400 Missing service or node"));
  EXPECT_THAT(Brief("GET /v1/browse/dependencies?depth=-1"), StartsWith("400 Invalid depth"));
  EXPECT_THAT(Brief("GET /v1/browse/locks?session=1"), StartsWith("400 Invalid session"));
}

TEST_F(BrowseTest, FindsOddNames) {
  for (const std::string name : {"..", "a/b?c#d%20 e+", "<script>\"", "Ärger", "a.*"}) {
    Register(name, name);
    const std::string encoded = http::EncodeQueryComponent(name);
    EXPECT_THAT(Page("services?name=" + encoded, "Name"), ElementsAre(name));
    EXPECT_THAT(Page("services?q=" + encoded, "Name"), ElementsAre(name));
    EXPECT_THAT(Page("nodes?name=" + encoded, "Node"), ElementsAre(name));
    EXPECT_THAT(
        Page("instances?service=" + encoded + "&node=" + encoded + "&id=" + encoded, "Status"),
        SizeIs(1));
  }
  EXPECT_THAT(Page("services?q=%C3%A4RG", "Name"), ElementsAre("Ärger"));
  EXPECT_THAT(Page("services?name=..&name=A.*&name=none", "Name"), ElementsAre("..", "a.*"));
  for (const std::string& name : {std::string(600, 'x'), std::string("..%00..")}) {
    for (const std::string target : {"services?name=", "instances?service=", "instances?node=",
                                     "nodes?name=", "sessions?node=", "kv?prefix="}) {
      EXPECT_THAT(Page(target + name, "Status"), IsEmpty()) << target;
    }
  }
}

TEST_F(BrowseTest, FiltersInstancesAndNodes) {
  Register("n1", "web", "passing", {{"Port", 80}, {"Address", "10.9.9.9"}});
  Register("n2", "web", "warning", {{"Port", 81}, {"Tags", Array{"canary"}}});
  Register("n2", "db", "critical");
  Call("PUT /v1/catalog/register",
       {{"Node", "n3"}, {"Address", "10.3.3.3"}, {"NodeMeta", Object{{"rack", "r7"}}}});
  EXPECT_THAT(Page("instances?service=web&filter=Service.Port==80", "Status"),
              ElementsAre("passing"));
  EXPECT_THAT(Page("instances?service=web&q=9.9", "Status"), ElementsAre("passing"));
  EXPECT_THAT(Page("instances?service=web&q=CANA", "Status"), ElementsAre("warning"));
  EXPECT_THAT(Page("instances?service=web&node=N2", "Status"), ElementsAre("warning"));
  EXPECT_THAT(Page("instances?node=n2&id=DB", "Status"), ElementsAre("critical"));
  for (const std::string query : {"q=3.3", "q=R7", "node-meta=rack:r7"}) {
    EXPECT_THAT(Page("nodes?limit=1&" + query, "Node"), ElementsAre("n3"));
  }
}

TEST_F(BrowseTest, ShowsSixteenTagsButMatchesAll) {
  Array tags;
  for (char c = 'q'; c >= 'a'; --c) tags.emplace_back(std::string(1, c));
  Register("n", "web", "passing", {{"Tags", tags}});
  const Json shown = Browse("services?tag=q&tag=a&q=Q").at("Items").at(0).at("Tags");
  EXPECT_EQ(shown, Array(tags.rbegin(), tags.rend() - 1));
}

TEST_F(BrowseTest, ACursorSurvivesHealthChanges) {
  for (const char* name : {"a", "b", "c"}) Register("n", name, "critical");
  for (const char* name : {"d", "e"}) Register("n", name);
  EXPECT_THAT(Page("services?limit=1", "Name"), ElementsAre("a"));
  Register("n", "b");  // the row of the cursor
  EXPECT_THAT(Page("services?limit=2&cursor=" + next_, "Name"), ElementsAre("c", "b"));
  Call("PUT /v1/catalog/deregister", {{"Node", "n"}, {"ServiceID", "d"}});
  EXPECT_THAT(Brief("GET /v1/browse/services?sort=name&cursor=" + next_),
              StartsWith("400 Invalid cursor"));
  EXPECT_THAT(Page("services?limit=2&cursor=" + next_, "Name"), ElementsAre("e"));
}

TEST_F(BrowseTest, APageEndsAtItsRowLimit) {
  Install(Table::kNodes, Nodes(browse::kPageRowsMax + 1));
  EXPECT_THAT(Page("nodes?q=n16383", "Node"), ElementsAre("n16383"));
  EXPECT_THAT(Page("nodes?q=n16384", "Node"), IsEmpty());
  EXPECT_THAT(Page("nodes?q=n16384&cursor=" + next_, "Node"), ElementsAre("n16384"));
  EXPECT_EQ(next_, "");
  As(NewToken(R"(node_prefix "" { policy = "read" } node "n00000" { policy = "deny" })"));
  EXPECT_THAT(Page("nodes?q=n16384", "Node"), ElementsAre("n16384")) << "hidden rows do not count";
}

TEST_F(BrowseTest, APageEndsAtItsSizeLimit) {
  Install(Table::kNodes, Nodes(9, browse::kPageBytesMax / 8));
  EXPECT_THAT(Page("nodes?", "Node"), SizeIs(8));
  EXPECT_THAT(Page("nodes?cursor=" + next_, "Node"), ElementsAre("n00008"));
}

TEST_F(BrowseTest, ReadsOnlyWhatHasChangedUpToItsLimit) {
  Install(Table::kNodes, Nodes(500));
  const uint64_t switches = scheduler_.switches();
  EXPECT_GE(RowsReadBy("summary"), 500u);
  EXPECT_GE(scheduler_.switches() - switches, 500u) << "loading yields";
  Register("n00001", "web", "critical");
  EXPECT_LT(RowsReadBy("summary"), 30u);
  const auto after_changes = [&](size_t count) {
    for (size_t i = 0; i < count; ++i) watches_.Note(Table::kNodes, "n00001");
    watches_.Publish();
    return RowsReadBy("summary");
  };
  EXPECT_LT(after_changes(browse::Summaries::kChangesMax), 30u);
  EXPECT_GE(after_changes(browse::Summaries::kChangesMax + 1), 500u);
}

TEST_F(BrowseTest, CachesCountsForEightRestrictedTokens) {
  std::vector<std::string> tokens;
  for (int i = 0; i < 40; ++i)
    Register(absl::StrCat("n", i), "web", i == 8 ? "critical" : "passing");
  for (int i = 0; i < 9; ++i) {
    tokens.push_back(NewToken(
        absl::StrFormat(R"(service "web" { policy = "read" } node "n%d" { policy = "read" })", i)));
  }
  // Counting 40 instances takes about 20 time slices.
  const auto slices = [&](size_t token) {
    As(tokens[token]);
    const uint64_t before = scheduler_.switches();
    EXPECT_THAT(Page("services?", "Status"), ElementsAre(token == 8 ? "critical" : "passing"));
    return scheduler_.switches() - before;
  };
  for (size_t i = 0; i < 8; ++i) slices(i);
  const uint64_t cached = slices(0);
  slices(8);
  EXPECT_GT(slices(0), cached + 10);
  EXPECT_EQ(slices(0), cached);
}

TEST_F(BrowseTest, AFailedLoadIsRepeated) {
  Install(Table::kNodes, Nodes(50));
  Install(Table::kServices, {{std::string("n00001\0a", 8), "damaged"}});
  EXPECT_THAT(Brief("GET /v1/browse/summary"), StartsWith("500 damaged"));
  EXPECT_THAT(Brief("GET /v1/browse/summary"), StartsWith("500 damaged"));
}

TEST_F(BrowseTest, ARequestWaitsForTheCacheUntilItsReadTimeout) {
  Browse("summary");
  group_.Spawn("holder", [&] {
    const http::Request request;
    api::Call call{.node = node_, .request = request};
    browse::View view(call);
    ASSERT_TRUE(view.Open(browse::WatchCatalog).ok());
    scheduler_.SleepUntil(clock_.Now() + 11s).IgnoreError();
  });
  scheduler_.Run(clock_.Now());
  int status = 0;
  group_.Spawn("waiter", [&] { status = Handle("GET /v1/browse/summary").status; });
  for (const auto& [step, expected] :
       {std::pair<Duration, int>{0s, 0}, {10s - 1ns, 0}, {1ns, 429}, {1s, 429}}) {
    clock_.now = clock_.now + step;
    scheduler_.Run(clock_.Now());
    EXPECT_EQ(status, expected);
  }
  Browse("summary");
}

TEST_F(BrowseTest, NarrowQueriesSleepThroughOtherChanges) {
  Register("n1", "web");
  std::vector<http::Response> waiting;
  for (const char* target : {"services?name=web", "instances?service=web", "instances?node=n1",
                             "nodes?name=n1", "kv?prefix=a/", "locks?", "sessions?"}) {
    waiting.push_back(Block(target));
  }
  Register("n2", "db", "critical");
  Call("PUT /v1/kv/b");
  for (const http::Response& each : waiting) EXPECT_FALSE(each.parked->wakes->woken());
}

TEST_F(BrowseTest, AFolderBlocksDespiteRecentWritesElsewhere) {
  Call("PUT /v1/kv/a/1");
  const std::string ask =
      "GET /v1/browse/kv?prefix=a/&index=" + IndexOf("GET /v1/browse/kv?prefix=a/");
  const std::string locks = "GET /v1/browse/locks?index=" + IndexOf("GET /v1/browse/locks");
  for (int i = 0; i < 1024; ++i)
    Ask(i % 2 == 0 ? "PUT /v1/kv/a" : "PUT /v1/kv/a0", absl::StrCat(i));
  EXPECT_NE(Ask(ask).parked, nullptr);
  Call("PUT /v1/kv/b");
  EXPECT_EQ(Ask(ask).parked, nullptr) << "more writes than are examined";
  EXPECT_NE(Ask(locks).parked, nullptr);

  const std::string later =
      "GET /v1/browse/kv?prefix=a/&index=" + IndexOf("GET /v1/browse/kv?prefix=a/");
  Call("DELETE /v1/kv/a/1");
  changes_.Restart(consensus_.applied());
  EXPECT_EQ(Brief(later), R"(200 {"Items":[],"Next":""})")
      << "the change log has lost the deletion";
}

TEST_F(BrowseTest, LargeFoldersAreSkippedEvenIfHidden) {
  Rows rows;
  for (int i = 0; i < 2000; ++i) {
    rows.emplace_back(absl::StrCat("app/big/", i), record::Encode(kv::EntryView{.value = "x"}));
  }
  Install(Table::kKv, rows);
  for (const std::string key : {"app/z", "other", "%FF%FF/%FF", "%FF%FF%FF"})
    Call("PUT /v1/kv/" + key);
  EXPECT_THAT(Page("kv?", "Key"),
              ElementsAre("app/", "other", "\uFFFD\uFFFD/", "\uFFFD\uFFFD\uFFFD"));
  EXPECT_LT(RowsReadBy("kv"), 10u);
  for (const char* rules :
       {R"(key "app/z" { policy = "read" })",
        R"(key_prefix "app" { policy = "read" } key_prefix "app/b" { policy = "deny" })"}) {
    As(NewToken(rules));
    EXPECT_THAT(Page("kv?", "Key"), ElementsAre("app/"));
    EXPECT_THAT(Page("kv?prefix=app/", "Key"), ElementsAre("app/z"));
    EXPECT_LT(RowsReadBy("kv") + RowsReadBy("kv-usage"), 20u);
    EXPECT_EQ(Ask("GET /v1/browse/kv").headers.Get("X-Consul-Results-Filtered-By-ACLs"), "true");
  }
}

TEST_F(BrowseTest, TheKeyListPolicyApplies) {
  Register("n", "web");
  const std::string id = Text(
      Call("PUT /v1/session/create", {{"Name", "Deploy"}, {"Node", "n"}, {"NodeChecks", Array()}}),
      "ID");
  for (const std::string key : {"a/1", "b/1"}) Call("PUT /v1/kv/" + key + "?acquire=" + id);
  EXPECT_THAT(Page("sessions?q=deploy", "ID"), ElementsAre(id));
  EXPECT_THAT(Page("sessions?q=none", "ID"), IsEmpty());
  EXPECT_THAT(Page("locks?session=" + std::string(36, '0'), "Key"), IsEmpty());
  As(NewToken(R"(key_prefix "a/" { policy = "list" } key_prefix "b/" { policy = "read" })"));
  EXPECT_THAT(Page("locks?session=" + id, "Key"), ElementsAre("a/1", "b/1"));
  node_.options.acl.key_list_policy = true;
  EXPECT_THAT(Page("locks?session=" + id, "Key"), ElementsAre("a/1"));
  EXPECT_THAT(Page("kv?prefix=a/", "Key"), ElementsAre("a/1"));
  EXPECT_THAT(Brief("GET /v1/browse/kv?prefix=b/"), StartsWith("403"));
  EXPECT_THAT(Brief("GET /v1/browse/kv-usage?prefix=b/"), StartsWith("403"));
}

TEST_F(BrowseTest, TheGraphIsBoundedButItsImpactIsNot) {
  const auto add = [&](const char* name, const std::string& needs, const char* status) {
    Register("n", name, status, {{"Meta", Object{{"depends-on", needs}}}});
  };
  add("app", "b", "passing");
  add("b", "db", "passing");
  add("db", "disk", "critical");
  add("w", "disk", "warning");
  const auto graph = [&](const std::string& query) {
    const Json json = Browse("dependencies?" + query);
    std::string text;
    for (const Json& each : json.at("Services").as_array()) text += Text(each, "Name") + " ";
    return absl::StrCat(text, "edges=", json.at("Edges").as_array().size(),
                        " impacted=", serialize(json.at("Impacted")),
                        json.at("Truncated") == true ? " cut" : "");
  };
  EXPECT_EQ(graph("limit=5"), "db w b app disk edges=4 impacted=2");
  EXPECT_EQ(graph("limit=4"), "db w b app edges=2 impacted=2 cut");
  EXPECT_EQ(graph("service=DB&depth=2"), "db b disk app edges=3 impacted=2");
  EXPECT_EQ(graph("service=db&depth=1"), "db b disk edges=2 impacted=2 cut");
  EXPECT_EQ(graph("service=disk&limit=1"), "disk edges=0 impacted=4 cut");
}

TEST_F(BrowseTest, AclObjectsAreThoseOfTheListsWithoutSecrets) {
  const std::string policy =
      Text(Call("PUT /v1/acl/policy", {{"Name", "Zeta"}, {"Rules", R"(acl = "read")"}}), "ID");
  const Array zeta = {Object{{"ID", policy}}};
  const std::string role =
      Text(Call("PUT /v1/acl/role", {{"Name", "ops"}, {"Policies", zeta}}), "ID");
  Call("PUT /v1/acl/role", Object{{"Name", "dev"}});
  const Json reader = Call("PUT /v1/acl/token", {{"Description", "reader"}, {"Policies", zeta}});
  Call("PUT /v1/acl/token", {{"Description", "on call"}, {"Roles", Array{Object{{"ID", role}}}}});
  Call("PUT /v1/acl/token", {{"Description", "expired"}, {"ExpirationTTL", "1m"}});
  clock_.wall.ns += Duration(1min).count();
  const Array tokens = AllPages("tokens?limit=1");
  EXPECT_THAT(serialize(tokens), Not(HasSubstr(Text(reader, "SecretID"))));
  EXPECT_THAT(Page("tokens?q=" + Text(reader, "SecretID"), "Description"), IsEmpty());

  As(Text(reader, "SecretID"));
  EXPECT_EQ(Call("GET /v1/acl/tokens"), tokens);
  for (const std::string kind : {"policies", "roles"}) {
    const Array listed = Call("GET /v1/acl/" + kind).as_array();
    EXPECT_THAT(AllPages(kind + "?limit=1"),
                ::testing::UnorderedElementsAreArray(listed.begin(), listed.end()));
  }
  EXPECT_THAT(Page("roles?", "Name"), ElementsAre("dev", "ops"));
  EXPECT_THAT(Page("roles?policy=" + policy, "Name"), ElementsAre("ops"));
  EXPECT_THAT(Page("policies?q=zet", "Name"), ElementsAre("Zeta"));
  EXPECT_THAT(Page("tokens?q=zet", "Description"), ElementsAre("reader"));
  EXPECT_THAT(Page("tokens?policy=" + policy, "Description"), ElementsAre("reader"));
  EXPECT_THAT(Page("tokens?role=" + role, "Description"), ElementsAre("on call"));

  As("root");
  const http::Response waiting = Block("tokens?");
  Call("PUT /v1/acl/role/" + role, Object{{"Name", "sre"}});
  EXPECT_TRUE(waiting.parked->wakes->woken());
  EXPECT_THAT(Page("tokens?q=sre", "Description"), ElementsAre("on call"));
  As(NewToken(R"(operator = "write")"));
  EXPECT_THAT(Brief("GET /v1/browse/tokens"), StartsWith("403"));
}

}  // namespace
}  // namespace konsul::net_api
