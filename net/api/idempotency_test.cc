// Idempotency-Key without ACLs; tests/cluster/test_idempotency.py has those.
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/state/command.h"
#include "core/state/level.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/net/api/routes.h"

namespace konsul::net_api {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

class IdempotencyTest : public RoutesTest {
 protected:
  IdempotencyTest() {
    const std::string raise = state::EncodeCommand(state::RaiseLevel{state::kLevelZones});
    EXPECT_TRUE(consensus_.machine().Apply({{consensus_.applied() + 1, raise}}).ok());
  }
  std::string Keyed(const std::string& key, const char* ask, const std::string& body = "") {
    request_headers_.Set("Idempotency-Key", key);
    const std::string response = Brief(ask, body);
    request_headers_.Remove("Idempotency-Key");
    return response;
  }
};

TEST_F(IdempotencyTest, ARetryDoesNotUndoALaterWrite) {
  EXPECT_EQ(Keyed("put", "PUT /v1/kv/a?cas=0&flags=1", "first"), "200 true");
  EXPECT_EQ(Keyed("delete", "DELETE /v1/kv/a"), "200 true");
  EXPECT_EQ(Brief("PUT /v1/kv/a", "later"), "200 true");
  EXPECT_EQ(Keyed("put", "PUT /v1/kv/a?flags=1&cas=0", "first"), "200 true");
  EXPECT_EQ(Keyed("delete", "DELETE /v1/kv/a"), "200 true");
  EXPECT_EQ(Brief("GET /v1/kv/a?raw"), "200 later");
}

TEST_F(IdempotencyTest, OnlyAReplayedResponseIsMarked) {
  const std::pair<const char*, const char*> writes[] = {
      {"PUT /v1/kv/a", ""},
      {"PUT /v1/kv/a?cas=0", ""},
      {"DELETE /v1/kv/a", ""},
      {"PUT /v1/txn", R"([{"KV":{"Verb":"set","Key":"b"}}])"},
      {"PUT /v1/txn", R"([{"KV":{"Verb":"cas","Key":"b"}}])"},
      {"PUT /v1/event/fire/deploy", ""}};
  for (const auto& [target, body] : writes) {
    request_headers_.Set("Idempotency-Key", absl::StrCat(consensus_.applied().value));
    EXPECT_FALSE(Ask(target, body).headers.Has("Idempotent-Replayed")) << target;
    EXPECT_EQ(Ask(target, body).headers.Get("Idempotent-Replayed"), "true") << target;
  }
  EXPECT_FALSE(Ask("PUT /v1/kv/another").headers.Has("Idempotent-Replayed"));
}

TEST_F(IdempotencyTest, AFailedComparisonIsAResult) {
  const std::string txn = R"([{"KV":{"Verb":"get","Key":"a"}},{"KV":{"Verb":"set","Key":"b"}}])";
  EXPECT_THAT(Keyed("k", "PUT /v1/txn", txn), HasSubstr("doesn't exist"));
  EXPECT_EQ(Brief("PUT /v1/kv/a"), "200 true");
  EXPECT_THAT(Keyed("k", "PUT /v1/txn", txn),
              StartsWith(R"(409 {"Results":null,"Errors":[{"OpIndex":0,"What":"this)"));
}

TEST_F(IdempotencyTest, LargeResultsAreSentOnlyOnce) {
  EXPECT_EQ(Brief("PUT /v1/kv/a", std::string(70'000, 'x')), "200 true");
  const std::string txn = R"([{"KV":{"Verb":"get","Key":"a"}},{"KV":{"Verb":"set","Key":"b"}}])";
  EXPECT_GT(Keyed("k", "PUT /v1/txn", txn).size(), 70'000u);
  EXPECT_THAT(
      Keyed("k", "PUT /v1/txn", txn),
      StartsWith(
          R"(200 {"Results":[],"Errors":[{"OpIndex":0,"What":"the transaction was applied)"));
}

TEST_F(IdempotencyTest, ARefusalLeavesTheKeyUnused) {
  EXPECT_THAT(Keyed("k", "PUT /v1/kv/a?acquire=00000000-0000-0000-0000-000000000001"),
              HasSubstr("invalid session"));
  EXPECT_EQ(Keyed("k", "PUT /v1/kv/a"), "200 true");
}

TEST_F(IdempotencyTest, BadKeysAreRefused) {
  for (const std::string& key :
       {std::string(), std::string("a b"), std::string("é"), std::string(129, 'k')})
    EXPECT_THAT(Keyed(key, "PUT /v1/kv/a"), StartsWith("400 Send one Idempotency-Key of 1 to 128"));
  EXPECT_EQ(Keyed(std::string(128, 'k'), "PUT /v1/kv/a", "1"), "200 true");
  for (const char* other : {"PUT /v1/kv/a", "PUT /v1/kv/b", "DELETE /v1/kv/a"})
    EXPECT_THAT(Keyed(std::string(128, 'k'), other),
                StartsWith("400 This Idempotency-Key was used"));
}

}  // namespace
}  // namespace konsul::net_api
