// The journal and the view by themselves; net/dns/subscription_test.cc has them with a server.
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/client/journal.h"
#include "core/client/view.h"
#include "gtest/gtest.h"
#include "tests/support/net/http/memory_stream.h"

namespace konsul::subscription {
namespace {

using Keys = std::set<std::string>;

TEST(JournalTest, KnowsOnlyTheVersionsThatItKeeps) {
  Journal journal;
  journal.Note("before");
  EXPECT_EQ(journal.bytes(), 0U);
  journal.Mark("1");
  for (const char* key : {"a", "b", "a"}) journal.Note(key);
  for (const char* version : {"3", "3", ""}) journal.Mark(version);
  journal.Note("c");
  journal.Trim(6);
  EXPECT_EQ(journal.Since("1"), (Keys{"a", "b", "c"}));
  EXPECT_EQ(journal.Since("2"), std::nullopt);
  EXPECT_EQ(journal.Since(""), std::nullopt);
  journal.Trim(5);
  EXPECT_EQ(journal.Since("1"), std::nullopt);
  EXPECT_EQ(journal.Since("3"), Keys{"c"});
  journal.Trim(1);
  EXPECT_EQ(journal.Since("3"), std::nullopt);
  EXPECT_EQ(journal.bytes(), 0U);
}

class ViewTest : public ::testing::Test, protected View<std::string> {
 protected:
  void Put(std::string key, std::string record) override { records_[key] += record; }
  void Remove(const std::string& key) override { records_.erase(key); }

  absl::Status Receive(const std::string& body, std::optional<std::string> base,
                       size_t bytes_max = 100) {
    http::Response response = http::Response::Json(200, body);
    response.headers.Set(kCursorHeader, "new");
    if (base) response.headers.Set(kDeltaHeader, *base);
    const auto decode = [](absl::string_view json) -> absl::StatusOr<std::optional<std::string>> {
      return json == "0" ? std::nullopt : std::optional(std::string(json));
    };
    absl::Status status;
    world_.OnFiber([&] { status = Apply(world_.env, response, bytes_max, decode).status(); });
    return status;
  }

  http::MemoryWorld world_;
  std::map<std::string, std::string> records_;
};

TEST_F(ViewTest, AppliesUpsertsAndRemovals) {
  ASSERT_TRUE(Receive(R"([1,"0a",2,"0b",3,"0c"])", std::nullopt).ok());
  ASSERT_TRUE(Receive(R"({"Nodes":[{"x":["],"]},"0d",0,"0a",null,"0b",null,"0e"]})", "new").ok());
  EXPECT_EQ(records_, (decltype(records_){{"0c", "3"}, {"0d", R"({"x":["],"]})"}}));
  EXPECT_EQ(cursor, "new");
}

TEST_F(ViewTest, ABadDeltaChangesNothingAndRequestsASnapshot) {
  for (const char* body : {R"([1,"0a",2])", R"([1,"0a",2,3])", R"([1,"0a",2,""])", "",
                           R"([1,"0a",2,"x"])", R"([1,"0a",)", R"([1,"0a",{"a)"}) {
    cursor = "old";
    EXPECT_TRUE(absl::IsDataLoss(Receive(body, "old"))) << body;
    EXPECT_EQ(cursor, "");
  }
  cursor = "old";
  EXPECT_TRUE(absl::IsDataLoss(Receive(R"([1,"0a"])", "other")));
  EXPECT_TRUE(absl::IsOutOfRange(Receive("[" + std::string(100, '1'), cursor)));
  EXPECT_TRUE(records_.empty());
}

TEST_F(ViewTest, ADeltaHasALimit) {
  std::string body = "[";
  for (size_t i = 0; i < kChangesMax; ++i) absl::StrAppend(&body, "1234567890123456,\"", i, "\",");
  EXPECT_TRUE(absl::IsDataLoss(Receive(body + R"(1,"0a"])", cursor)));
  body.back() = ']';
  EXPECT_TRUE(Receive(body, cursor).ok());
  EXPECT_EQ(records_.size(), kChangesMax);
}

}  // namespace
}  // namespace konsul::subscription
