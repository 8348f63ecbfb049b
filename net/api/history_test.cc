// /v1/history/ without ACLs; tests/cluster/test_history.py has those.
#include <boost/json.hpp>
#include <string>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/kv/entry.h"
#include "core/kv/history/records.h"
#include "core/state/command.h"
#include "core/state/level.h"
#include "core/state/table_rows.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/net/api/routes.h"

namespace konsul::net_api {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

// The level is raised at index 2, and the rule for a/ is created at index 3.
class HistoryTest : public RoutesTest {
 protected:
  HistoryTest() {
    const std::string raise = state::EncodeCommand(state::RaiseLevel{state::kLevelHistory});
    EXPECT_TRUE(consensus_.machine().Apply({{consensus_.applied() + 1, raise}}).ok());
    EXPECT_EQ(Brief("PUT /v1/history/rules?prefix=a/"), "200 true");
  }
  void Put(const std::string& key, const std::string& value) {
    clock_.wall.ns += 1'000'000'000;
    ASSERT_EQ(Brief("PUT /v1/kv/" + key, value), "200 true");
  }
  // The given fields of the items of all pages; sets `pages_`.
  std::string Items(const std::string& target, const std::vector<std::string>& pointers) {
    std::vector<std::string> items;
    std::string cursor;
    pages_ = 0;
    do {
      const http::Response response =
          Ask(absl::StrCat("GET /v1/history/", target, "&cursor=", cursor));
      if (response.status != 200) return absl::StrCat(response.status, " ", response.body);
      const boost::json::value page = boost::json::parse(response.body);
      for (const boost::json::value& item : page.at("Items").as_array()) {
        std::vector<std::string> fields;
        for (const std::string& pointer : pointers) fields.push_back(Field(item, pointer));
        items.push_back(absl::StrJoin(fields, " "));
      }
      cursor = page.at("Next").as_string();
      ++pages_;
    } while (!cursor.empty());
    return absl::StrJoin(items, ", ");
  }
  static std::string Field(const boost::json::value& item, const std::string& pointer) {
    boost::system::error_code error;
    const boost::json::value* value = item.find_pointer("/" + pointer, error);
    if (value == nullptr) return "-";
    if (!value->is_string()) return serialize(*value);
    std::string text(value->as_string());
    if (pointer.ends_with("Value")) absl::Base64Unescape(value->as_string().c_str(), &text);
    return text;
  }
  std::string Changes(const std::string& query) {
    return Items("changes?" + query, {"Index", "Op", "Key", "Size"});
  }
  std::string At(const std::string& query) { return Items("kv?" + query, {"Key", "Value"}); }
  std::string Diff(const std::string& query) {
    return Items("diff?" + query, {"Key", "Before/Value", "After/Value"});
  }

  int pages_ = 0;
};

TEST_F(HistoryTest, ListsReadsAndComparesChanges) {
  EXPECT_EQ(Changes("prefix=a/"), "");
  Put("a/x", "one");                // 4
  Put("a/y", "y");                  // 5
  Put("a/x", "three");              // 6
  Put("a/x", "three");              // changes nothing
  Put("b", "no rule");              // 8
  Brief("DELETE /v1/kv/?recurse");  // 9
  Put("a/z", "z");                  // 10
  for (const std::string limit : {"&limit=1", "&limit=2", ""}) {
    EXPECT_EQ(Changes("prefix=a/" + limit),
              "10 create a/z 1, 9 delete a/x 0, 9 delete a/y 0, 6 update a/x 5, 5 create a/y 1, "
              "4 create a/x 3");
    EXPECT_EQ(Changes("key=a/x" + limit), "9 delete a/x 0, 6 update a/x 5, 4 create a/x 3");
    EXPECT_EQ(At("prefix=a/&at=5" + limit), "a/x one, a/y y");
    EXPECT_EQ(Diff("prefix=a/&from=5" + limit), "a/x one -, a/y y -, a/z - z");
  }
  EXPECT_EQ(Changes("prefix=a/y"), "9 delete a/y 0, 5 create a/y 1");
  EXPECT_EQ(Changes("key=b"), "");
  EXPECT_EQ(At("prefix=a/&at=3"), "");
  EXPECT_EQ(At("key=a/&at=8"), "");
  EXPECT_EQ(At("key=a/x&at=8"), "a/x three");
  EXPECT_EQ(Items("changes?key=a/y", {"Time"}), "2017-08-08T02:55:15Z, 2017-08-08T02:55:12Z");
  EXPECT_EQ(At("prefix=a/&time=2017-08-08T04:55:12%2B02:00"), "a/x one, a/y y");
  EXPECT_EQ(At("prefix=a/&time=2017-08-08T02:55:11.999Z"), "a/x one");
  EXPECT_EQ(At("prefix=a/&time=9999-01-01T00:00:00Z"), "a/z z");
  EXPECT_EQ(Diff("prefix=a/&from=5&to=6"), "a/x one three");
  EXPECT_EQ(Diff("key=a/x&from=6&to=2017-08-08T02:55:12Z"), "a/x three one");
  EXPECT_EQ(Diff("prefix=a/&from=3&to=9"), "");
  EXPECT_EQ(IndexOf("GET /v1/history/changes?key=a/y"), "9");
}

TEST_F(HistoryTest, RefusesPointsThatItDoesNotRetain) {
  Brief("PUT /v1/history/rules?prefix=a/", R"({"MaxVersions":2})");
  Put("a/quiet", "q");  // 5
  for (const char* value : {"6", "7", "8", "9"}) Put("a/x", value);
  EXPECT_EQ(Changes("key=a/x"), "9 update a/x 1, 8 update a/x 1");
  EXPECT_EQ(At("prefix=a/&at=7"), "a/quiet q, a/x 7");
  EXPECT_EQ(At("key=a/quiet&at=5"), "a/quiet q");
  const std::string gone =
      "410 History is not retained for that point: the oldest usable index is 7 "
      "(2017-08-08T02:55:13Z)";
  EXPECT_EQ(At("key=a/x&at=6"), gone);
  EXPECT_EQ(At("prefix=a/&at=0"), gone);
  EXPECT_EQ(At("prefix=a/&time=1900-01-01T00:00:00Z"), gone);
  EXPECT_EQ(Diff("prefix=a/&from=5&to=6"), gone);
  EXPECT_EQ(Brief("PUT /v1/history/rollback?prefix=a/&at=6"), gone);
  EXPECT_THAT(At("prefix=a&at=7"), StartsWith("404 No history rule covers \"a\""));
  EXPECT_THAT(Brief("PUT /v1/history/rollback?key=b&at=7"), StartsWith("404"));
  EXPECT_THAT(At("key=a/x&at=12"), StartsWith("400 Index 12 is in the future"));
}

TEST_F(HistoryTest, RollsBackAtomically) {
  Put("a/changed?flags=7", "old");
  Put("a/deleted", "old");
  Put("a/same", "old");  // 6
  Put("a/changed", "new");
  Put("a/new", "new");
  Brief("DELETE /v1/kv/a/deleted");  // 9
  const std::string rollback = "PUT /v1/history/rollback?prefix=a/&at=6";
  EXPECT_EQ(Brief(rollback + "&dry-run"), R"(200 {"Index":9,"Created":1,"Updated":1,"Deleted":1})");
  EXPECT_THAT(Brief(rollback + "&cas=8"), StartsWith("409 \"a/\" changed at index 9"));
  Put("elsewhere", "");
  EXPECT_EQ(Brief(rollback + "&cas=9"), R"(200 {"Index":12,"Created":1,"Updated":1,"Deleted":1})");
  EXPECT_EQ(Items("kv?prefix=a/&at=12", {"Key", "Value", "Flags", "ModifyIndex"}),
            "a/changed old 7 12, a/deleted old 0 12, a/same old 0 6");
  EXPECT_EQ(Brief("PUT /v1/history/rollback?key=a/new&at=11"),
            R"(200 {"Index":13,"Created":1,"Updated":0,"Deleted":0})");
}

TEST_F(HistoryTest, ATransactionIsOneChangePerKeyAndCannotNameItsAuthor) {
  const std::string set = R"({"KV":{"Verb":"set","Key":"a/x","Value":")";
  EXPECT_EQ(Ask("PUT /v1/txn", "[" + set + R"(YQ=="}},)" + set + R"(YmI="}}])").status, 200);
  EXPECT_EQ(Ask("PUT /v1/txn", "[" + set + R"("}},{"KV":{"Verb":"get","Key":"no"}}])").status, 409);
  for (const std::string name : {"", "Author", "Asked"}) {
    EXPECT_EQ(Ask("PUT /v1/txn", "[" + set + R"(",")" + name + R"(":"1"}}])").status, 400);
  }
  EXPECT_EQ(Changes("key=a/x"), "4 create a/x 2");
}

TEST_F(HistoryTest, PagesEndAfterFourMebibytesOfValues) {
  for (int i = 0; i < 9; ++i) {
    EXPECT_EQ(Items(absl::StrCat("kv?prefix=a/&at=", 3 + i), {"Flags"}).empty(), i == 0);
    EXPECT_EQ(pages_, 1);
    Put(absl::StrCat("a/", i), std::string(512 << 10, 'v'));
  }
  EXPECT_EQ(Items("kv?prefix=a/&at=12", {"Flags"}), "0, 0, 0, 0, 0, 0, 0, 0, 0");
  EXPECT_EQ(pages_, 2);
}

TEST_F(HistoryTest, ACursorNamesNoKeyOutsideTheScope) {
  Put("a/x", "v");
  for (int i = 0; i < 66; ++i) Put("a/other", absl::StrCat(i % 2, std::string(511 << 10, 'v')));
  Put("a/other", "");
  const auto page = boost::json::parse(Ask("GET /v1/history/changes?prefix=a/x").body);
  std::string cursor;
  ASSERT_TRUE(absl::WebSafeBase64Unescape(page.at("Next").as_string().c_str(), &cursor));
  EXPECT_EQ(cursor.size(), sizeof(uint64_t));
  EXPECT_EQ(Changes("prefix=a/x"), "4 create a/x 1");
  EXPECT_EQ(pages_, 2);
}

TEST_F(HistoryTest, PagesCountAsReplyMemoryWhileTheyAreRead) {
  for (const std::string key : {"a/1", "a/2"}) Put(key, std::string(10'000, 'v'));
  for (const std::string query : {"kv?prefix=a/&at=5", "diff?prefix=a/&from=3"}) {
    EXPECT_EQ(Ask("GET /v1/history/" + query).status, 200);
    const http::ReplyMemory::Part others(node_.replies, http::ReplyMemory::kDefaultBytes - 10'000);
    EXPECT_EQ(Ask("GET /v1/history/" + query).status, 429) << query;
  }
}

TEST_F(HistoryTest, ManagesRules) {
  const std::string put = "PUT /v1/history/rules?prefix=";
  EXPECT_EQ(Brief(put + "a/", R"({"MaxVersions":1000,"MaxBytes":1073741824})"), "200 true");
  EXPECT_EQ(Brief(put + "a/", R"({"MaxAge":"1s","MaxBytes":null})"), "200 true");
  Put("a/x", "v");
  EXPECT_EQ(Brief("GET /v1/history/rules"),
            R"(200 [{"Prefix":"a/","MaxVersions":1000,"MaxAge":"1s","MaxBytes":1073741824,)"
            R"("Changes":1,"Bytes":166,"OldestIndex":3,"OldestTime":"2017-08-08T02:55:10Z"}])");
  for (const char* prefix : {"", "a", "a/b"}) {
    EXPECT_THAT(Brief(put + prefix), HasSubstr("overlaps the history rule for \"a/\""));
  }
  for (const char* body :
       {"[]", "{", R"({"MaxVersions":0})", R"({"MaxVersions":1001})", R"({"MaxVersions":-1})",
        R"({"MaxAge":"999ms"})", R"({"MaxAge":"87601h"})", R"({"MaxAge":"soon"})",
        R"({"MaxBytes":1023})", R"({"MaxBytes":1073741825})", R"({"Versions":1})"}) {
    EXPECT_THAT(Brief(put + "b", body), StartsWith("400 ")) << body;
  }
  EXPECT_THAT(Brief(put + "b%00"), StartsWith("400 Invalid prefix"));
  EXPECT_THAT(Brief(put + std::string(511, 'b')), StartsWith("400 Invalid prefix"));
  EXPECT_EQ(Brief(put + std::string(510, 'b')), "200 true");
  for (size_t i = 2; i < history::kRulesMax; ++i) {
    ASSERT_EQ(Brief(absl::StrCat(put, i, "/")), "200 true");
  }
  EXPECT_THAT(Brief(put + "c"), StartsWith("409 There are already 128"));
  EXPECT_THAT(Brief("DELETE /v1/history/rules?prefix=a"), StartsWith("404"));
  EXPECT_EQ(Brief("DELETE /v1/history/rules?prefix=a/"), "200 true");
  EXPECT_EQ(Brief(put + "a/"), "200 true");
  EXPECT_EQ(Changes("key=a/x"), "");
  EXPECT_THAT(At("key=a/x&at=6"), StartsWith("410"));
}

TEST_F(HistoryTest, RefusesMalformedParameters) {
  for (const std::string request :
       {"PUT /v1/history/rules", "DELETE /v1/history/rules", "GET /v1/history/changes",
        "GET /v1/history/changes?key=", "GET /v1/history/changes?key=a/&prefix=a/",
        "GET /v1/history/changes?key=a/&limit=0", "GET /v1/history/kv?key=a/",
        "GET /v1/history/kv?key=a/&at=", "GET /v1/history/kv?key=a/&at=-1",
        "GET /v1/history/kv?key=a/&at=18446744073709551615", "GET /v1/history/kv?key=a/&time=3",
        "GET /v1/history/kv?key=a/&time=infinite-future", "GET /v1/history/diff?key=a/",
        "GET /v1/history/kv?key=a/&at=3&time=2030-01-01T00:00:00Z",
        "GET /v1/history/diff?key=a/&from=3&to=x", "PUT /v1/history/rollback?key=a/",
        "PUT /v1/history/rollback?key=a/&at=99", "PUT /v1/history/rollback?key=a/&at=3&cas=x"}) {
    EXPECT_THAT(Brief(request), StartsWith("400 ")) << request;
  }
}

// Servers of different versions compute their digests from these bytes.
TEST_F(HistoryTest, WithoutARuleWritesCarryNoTimeOrAuthor) {
  Brief("DELETE /v1/history/rules?prefix=a/");
  state::MemoryStore store;
  const auto replica = *features::TableMachine::Open(store);
  state::TableRows rows(store_.Freeze());
  ASSERT_TRUE(replica->Restore(rows).ok());
  Put("a/x", "v");
  Brief("DELETE /v1/kv/a/x");
  for (const std::string& command :
       {state::EncodeCommand(kv::Put{"a/x", "v"}), state::EncodeCommand(kv::Delete{"a/x"})}) {
    ASSERT_TRUE(replica->Apply({{replica->applied() + 1, command}}).ok());
  }
  EXPECT_EQ(replica->digest(), consensus_.machine().digest());
}

}  // namespace
}  // namespace konsul::net_api
