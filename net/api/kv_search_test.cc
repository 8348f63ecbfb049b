#include <boost/json.hpp>
#include <string>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "core/kv/entry.h"
#include "core/record/codec.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/net/api/routes.h"

namespace konsul::net_api {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::StartsWith;

class KvSearchTest : public RoutesTest {
 protected:
  void Put(const std::string& key, const std::string& value) {
    ASSERT_EQ(Brief("PUT /v1/kv/" + key, value), "200 true");
  }
  // The keys of one page; sets `page_`.
  std::vector<std::string> Find(const std::string& query) {
    const http::Response response = Ask("GET /v1/search/kv?" + query);
    EXPECT_EQ(response.status, 200) << response.body;
    page_ = boost::json::parse(response.body);
    std::vector<std::string> keys;
    for (const auto& item : page_.at("Items").as_array())
      keys.emplace_back(item.at("Key").as_string());
    return keys;
  }
  std::string Next() const { return std::string(page_.at("Next").as_string()); }
  std::string First(const char* field) const {
    return std::string(page_.at("Items").at(0).at(field).as_string());
  }

  boost::json::value page_;
};

TEST_F(KvSearchTest, FindsNestedKeysAndValues) {
  EXPECT_THAT(Find("q=db"), IsEmpty());
  Put("app/deep/DB/host", "");
  Put("app/url", "postgres://db.local");
  Put("other", "DB");
  EXPECT_THAT(Find("q=db"), ElementsAre("app/deep/DB/host", "app/url", "other"));
  EXPECT_EQ(Next(), "");
  EXPECT_THAT(Find("q=db&in=keys"), ElementsAre("app/deep/DB/host"));
  EXPECT_THAT(Find("q=db&in=values"), ElementsAre("app/url", "other"));
  EXPECT_THAT(Find("q=db&case"), ElementsAre("app/url"));
  EXPECT_THAT(Find("q=db&prefix=app/u"), ElementsAre("app/url"));
  EXPECT_THAT(Find("q=db&prefix=" + std::string(600, 'a')), IsEmpty());
  EXPECT_THAT(Find("q=d.*"), IsEmpty()) << "the text is literal";
}

TEST_F(KvSearchTest, ExcerptsKeepCharactersWhole) {
  std::string euros;
  for (int i = 0; i < 20; ++i) euros += "€";
  Put("k", euros + "ÄRGER" + euros);
  ASSERT_THAT(Find("q=%C3%A4rger"), ElementsAre("k"));
  EXPECT_EQ(First("Before"), euros.substr(0, 39));
  EXPECT_EQ(First("Match"), "ÄRGER");
  EXPECT_EQ(First("After"), euros.substr(0, 39));
}

TEST_F(KvSearchTest, SearchesBinaryValues) {
  Put("k", std::string("\xff\0needle\xfe", 9));
  ASSERT_THAT(Find("q=%00needle"), ElementsAre("k"));
  EXPECT_EQ(First("Before") + First("After"), "\uFFFD\uFFFD");
}

TEST_F(KvSearchTest, PagesContinueAcrossWrites) {
  for (const char* key : {"p/a", "p/b", "p/c", "p/d", "q"}) Put(key, "x");
  EXPECT_THAT(Find("q=x&prefix=p/&limit=2"), ElementsAre("p/a", "p/b"));
  Brief("DELETE /v1/kv/p/c");
  Put("p/e", "x");
  EXPECT_THAT(Find("q=x&prefix=p/&limit=2&cursor=" + Next()), ElementsAre("p/d", "p/e"));
  EXPECT_EQ(Next(), "");
  const std::string earlier = absl::WebSafeBase64Escape("p/a");
  EXPECT_THAT(Find("q=x&prefix=q&cursor=" + earlier), ElementsAre("q"));
  EXPECT_THAT(Find("q=x&cursor=" + absl::WebSafeBase64Escape(std::string(600, 'p'))),
              ElementsAre("q"));
}

TEST_F(KvSearchTest, APageEndsAtItsWorkLimits) {
  auto txn = store_.Write();
  const auto fill = [&](const std::string& prefix, int count, const std::string& value) {
    const std::string row = record::Encode(kv::EntryView{.value = value});
    for (int i = 0; i < count; ++i)
      ASSERT_TRUE(txn->Put(state::Table::kKv, absl::StrCat(prefix, i), row).ok());
  };
  fill("large/", 64, std::string(512 << 10, 'x'));
  fill("many/", 65'536, "");
  ASSERT_TRUE(std::exchange(txn, nullptr)->Commit().ok());
  Put("large/z", "needle");
  Put("many/z", "needle");
  for (const std::string prefix : {"large/", "many/"}) {
    EXPECT_THAT(Find("q=needle&prefix=" + prefix), IsEmpty());
    EXPECT_THAT(Find("q=needle&prefix=" + prefix + "&cursor=" + Next()), ElementsAre(prefix + "z"));
  }
}

TEST_F(KvSearchTest, NamesTheInvalidParameter) {
  for (const std::string& query :
       std::vector<std::string>{"", "q=", "q=%FF", "q=" + std::string(257, 'a')}) {
    EXPECT_THAT(Brief("GET /v1/search/kv?" + query), StartsWith("400 Invalid q:")) << query;
  }
  for (const std::string bad : {"in=all", "limit=0", "limit=1001", "limit=x", "cursor=%21"}) {
    EXPECT_THAT(Brief("GET /v1/search/kv?q=a&" + bad),
                StartsWith("400 Invalid " + bad.substr(0, bad.find('='))));
  }
  EXPECT_THAT(Find("limit=1000&q=" + std::string(256, 'a')), IsEmpty());
}

}  // namespace
}  // namespace konsul::net_api
