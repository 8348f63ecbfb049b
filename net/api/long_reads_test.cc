// Whatever a request asks for, the others have their turn, and memory for slow clients is limited.
#include "core/api/long_reads.h"

#include <algorithm>
#include <functional>
#include <list>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "core/acl/policy/rules.h"
#include "core/api/runtimes.h"
#include "core/kv/entry.h"
#include "core/mesh/config/exported_routing.h"
#include "core/state/command.h"
#include "core/state/scope.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/net/api/routes.h"

namespace konsul::net_api {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

// The tables of another store, and how many rows were looked at between two switches of fibers.
class CountingStore final : public state::TableStore {
 public:
  CountingStore(state::TableStore& store, const fiber::Scheduler& scheduler)
      : store_(store), scheduler_(scheduler) {}

  std::unique_ptr<state::ReadTxn> Read() override { return std::make_unique<Txn>(*this); }
  std::unique_ptr<state::ReadTxn> Freeze() override { return std::make_unique<Txn>(*this); }
  uint64_t CountRows(state::Table table) override { return store_.CountRows(table); }
  std::unique_ptr<state::WriteTxn> Write() override { return store_.Write(); }
  absl::StatusOr<std::unique_ptr<state::Replacement>> Replace() override {
    return store_.Replace();
  }

  int all = 0;
  int most_in_a_turn = 0;

 private:
  class Txn final : public state::ReadTxn {
   public:
    explicit Txn(CountingStore& store) : store_(store), txn_(store.store_.Freeze()) {}
    std::optional<absl::string_view> Get(state::Table table, absl::string_view key) const override {
      store_.Count();
      return txn_->Get(table, key);
    }
    void Scan(
        state::Table table, absl::string_view from,
        const std::function<bool(absl::string_view, absl::string_view)>& visit) const override {
      txn_->Scan(table, from, [&](absl::string_view key, absl::string_view value) {
        if (!visit(key, value)) return false;
        store_.Count();
        return true;
      });
    }

   private:
    CountingStore& store_;
    std::unique_ptr<state::ReadTxn> txn_;
  };

  void Count() {
    ++all;
    if (scheduler_.switches() != turn_) in_this_turn_ = 0;
    turn_ = scheduler_.switches();
    most_in_a_turn = std::max(most_in_a_turn, ++in_this_turn_);
  }

  state::TableStore& store_;
  const fiber::Scheduler& scheduler_;
  uint64_t turn_ = 0;
  int in_this_turn_ = 0;
};

class LongReadsTest : public RoutesTest {
 protected:
  // Below "n1" and on node "n1", so that one name finds something everywhere.
  void Fill(int rows) {
    for (int i = 0; i < rows; ++i) {
      Brief(absl::StrCat("PUT /v1/kv/n1/", i), "x");
      Brief("PUT /v1/catalog/register",
            absl::StrCat(R"({"Node":"n)", i, R"(","Address":"10.0.0.1","Service":{"Service":)",
                         R"("n1"},"Check":{"Name":"c","ServiceID":"n1"}})"));
      Brief("PUT /v1/catalog/register",
            absl::StrCat(R"({"Node":"n1","Address":"10.0.0.1","Service":{"Service":"s)", i,
                         R"("}})"));
      Brief("PUT /v1/session/create", R"({"Node":"n1","Checks":[]})");
      Brief("PUT /v1/event/fire/n1");
    }
  }
  void PutMany(int keys) {
    for (int i = 0; i < keys; ++i) {
      Brief(absl::StrCat("PUT /v1/kv/big/", 100 + i), std::string(1000, 'x'));
    }
  }
  api::Node::Parts PartsWith(state::TableStore& store) {
    return {consensus_, cluster_, store, watches_, changes_, process_};
  }
};

// A new endpoint is in it by being in the list of all endpoints.
TEST_F(LongReadsTest, NoEndpointReadsMoreThanAPieceInATurn) {
  constexpr int kRows = 50;
  Fill(kRows);
  CountingStore store(store_, scheduler_);
  api::Node node(node_.env, PartsWith(store), {.long_reads = {.piece_bytes = 1}});
  node.agent = &agent_;
  api::Runtimes runtimes(node);
  runtimes.Add<mesh::ExportedRouting>();
  const Routes routes(node, features::AllEndpoints());
  int long_ones = 0;
  for (const api::Endpoint& endpoint : routes.router().endpoints()) {
    if (endpoint.method != "GET" || endpoint.path == "/v1/stream") continue;
    for (const char* query : {"", "?recurse", "?keys", "?keys&separator=/", "?recurse&index=1",
                              "?filter=Node!=n3", "?name=other&pretty"}) {
      const std::string path = RouteOf(endpoint.path);
      const std::string ask =
          absl::StrCat("GET ", path, absl::EndsWith(path, "/") ? "n1" : "", query);
      store.all = store.most_in_a_turn = 0;
      AskOf(routes, ask);
      // A row is counted once it has been looked at, with those that were found through it.
      EXPECT_LE(store.most_in_a_turn, 3) << ask;
      if (store.all >= kRows / 2) ++long_ones;
    }
  }
  EXPECT_GE(long_ones, 20) << "or nothing was tried";
}

TEST_F(LongReadsTest, CostlyAccessRulesShortenATurn) {
  PutMany(40);
  const auto rows_in_a_turn = [&](size_t policies) {
    std::string text;  // globs that only a search of the key rules out
    for (size_t i = 0; i < policy::kGlobsMax; ++i)
      absl::StrAppend(&text, "key_glob \"", std::string(i + 1, '~'), "\" { policy = \"deny\" }\n");
    absl::StrReplaceAll({{"~", "~*"}}, &text);
    const auto rules = std::make_shared<policy::Rules>(
        policy::ParseRules(text, policy::UnknownKeys::kRefused).value());
    const policy::Authorizer rights(std::vector<policy::Source>(policies, {"p", rules}));
    CountingStore store(store_, scheduler_);
    fiber::Group group(scheduler_);
    group.Spawn("list", [&] {
      api::LongReads reads(node_.env, {});
      const api::FrozenTables tables(reads, store);
      tables.Scan(state::Table::kKv, "", [&](absl::string_view key, absl::string_view) {
        return !rights.Reads(policy::Resource::kKey, key);
      });
    });
    scheduler_.Run(node_.env.clock.Now());
    EXPECT_EQ(store.all, 40);
    return store.most_in_a_turn;
  };
  EXPECT_GT(rows_in_a_turn(0), 20);
  EXPECT_LE(rows_in_a_turn(100), 2);
}

// A regular expression cannot stop in the middle of a text.
TEST_F(LongReadsTest, OneDearFilterIsAskedInATurn) {
  constexpr size_t kRows = 5, kRequests = 10;
  Fill(kRows);
  api::Node node(node_.env, PartsWith(store_),
                 {.long_reads = {.most = kRequests, .piece_bytes = 64}});
  const Routes routes(node, features::AllEndpoints());
  for (const bool members : {false, true}) {
    http::Request request;
    request.path = members ? "/v1/agent/members" : "/v1/catalog/nodes";
    request.query = {
        {"filter", members ? "Name matches `(a?){500}b`" : "Node matches `(a?){500}b`"}};
    size_t answered = 0, turns = 0;
    fiber::Group group(scheduler_);
    for (size_t i = 0; i < kRequests; ++i) {
      group.Spawn("query", [&] {
        EXPECT_EQ(routes.Handle(request).status, 200);
        ++answered;
      });
    }
    while (answered < kRequests) {
      scheduler_.RunTurn(clock_.Now(), 1'000'000);
      ++turns;
    }
    EXPECT_GE(turns, kRequests * (members ? 1 : kRows)) << request.path;
  }
}

TEST_F(LongReadsTest, ATransactionThatWritesReadsNoMoreInATurn) {
  constexpr int kRows = 50;
  Fill(kRows);
  CountingStore store(store_, scheduler_);
  api::Node node(node_.env, PartsWith(store), {.long_reads = {.piece_bytes = 1}});
  const Routes routes(node, features::AllEndpoints());
  EXPECT_EQ(AskOf(routes, "PUT /v1/txn", R"([{"KV":{"Verb":"set","Key":"a","Value":""}},
                                             {"KV":{"Verb":"get-tree","Key":"n1/"}}])")
                .status,
            200);
  EXPECT_GE(store.all, kRows);
  EXPECT_LE(store.most_in_a_turn, 2);
}

TEST_F(LongReadsTest, ReadsOfOneFiberShareATurn) {
  constexpr int kReads = 100, kRowsPerTurn = 10;
  CountingStore store(store_, scheduler_);
  api::Node node(node_.env, PartsWith(store),
                 {.long_reads = {.piece_bytes = kRowsPerTurn * api::LongReads::kRowBytes}});
  fiber::Group group(scheduler_);
  group.Spawn("task", [&] {
    const api::FrozenTables outer(node.long_reads, store);
    for (int i = 0; i < kReads; ++i) {
      EXPECT_FALSE(api::FrozenTables(node.long_reads, store).Get(state::Table::kKv, "a"));
      EXPECT_FALSE(outer.Get(state::Table::kKv, "a"));
    }
  });
  for (int i = 0; i < kReads; ++i) scheduler_.RunTurn(clock_.Now(), 1'000'000);
  EXPECT_EQ(store.all, 2 * kReads);
  EXPECT_EQ(store.most_in_a_turn, kRowsPerTurn);
  EXPECT_EQ(node.long_reads.open(), 0u);
}

TEST_F(LongReadsTest, RequestsThatComeTogetherShareATurn) {
  constexpr int kRows = 20, kPiece = 4000;
  Fill(kRows);
  CountingStore store(store_, scheduler_);
  api::Node node(node_.env, PartsWith(store), {.long_reads = {.piece_bytes = kPiece}});
  const Routes routes(node, features::AllEndpoints());
  http::Request request;
  request.path = "/v1/kv/n1/";
  request.query = {{"recurse", ""}, {"stale", ""}};
  group_.Spawn("client", [&] {
    for (int i = 0; i < 20; ++i) EXPECT_EQ(routes.Handle(request).status, 200);
  });
  scheduler_.Run(clock_.Now());
  EXPECT_GE(store.all, 20 * kRows);
  EXPECT_LE(store.most_in_a_turn, kPiece / api::LongReads::kRowBytes);
}

// As when a service changes that many wait for.
TEST_F(LongReadsTest, AListThatManyAskForTogetherIsReadOnce) {
  constexpr int kRows = 20;
  Fill(kRows);
  CountingStore store(store_, scheduler_);
  api::Node node(node_.env, PartsWith(store), {.long_reads = {.piece_bytes = 1000}});
  const Routes routes(node, features::AllEndpoints());
  http::Request request;
  request.path = "/v1/health/service/n1";
  const std::string expected = AskOf(routes, "GET /v1/health/service/n1").body;
  const int once = store.all;
  EXPECT_GT(once, 5 * kRows);
  Brief("PUT /v1/catalog/deregister", R"({"Node":"n2"})");
  store.all = 0;
  std::vector<std::string> answers;
  for (int i = 0; i < 50; ++i) {
    group_.Spawn("client", [&] { answers.push_back(routes.Handle(request).body); });
  }
  scheduler_.Run(clock_.Now());
  EXPECT_LE(store.all, once + 50 * 2);
  ASSERT_EQ(answers.size(), 50);
  EXPECT_LT(answers[0].size(), expected.size());
  EXPECT_THAT(answers, ::testing::Each(answers[0]));
}

TEST_F(LongReadsTest, WhoeverIsRefusedReadsNoMore) {
  Fill(1);
  CountingStore store(store_, scheduler_);
  api::Node node(node_.env, PartsWith(store),
                 {.long_reads = {.piece_bytes = 2}, .reply_bytes_max = 0});
  const Routes routes(node, features::AllEndpoints());
  std::string gets = R"({"KV":{"Verb":"get","Key":"n1/0"}})";
  for (int i = 0; i < 5; ++i) gets += "," + gets;
  EXPECT_EQ(AskOf(routes, "PUT /v1/txn", absl::StrCat("[", gets, "]")).status, 429);
  EXPECT_EQ(store.all, 1);
}

TEST_F(LongReadsTest, AChangeWhileAQueryReadsIsNotMissed) {
  consensus_.machine().PublishTo(watches_);
  Fill(3);
  for (const char* query : {"recurse", "keys"}) {
    http::Request request;
    request.path = "/v1/kv/n1/";
    request.query = {{query, ""}, {"index", "1000"}};
    http::Response response;
    bool answered = false, woken = false;
    fiber::Group group(scheduler_);
    group.Spawn("query", [&] {
      response = routes_.Handle(request);
      woken = response.parked != nullptr && response.parked->wakes->woken();
      answered = true;
    });
    group.Spawn("change", [&] {
      while (store_.open_transactions() == 0 && !answered) ASSERT_TRUE(scheduler_.Yield().ok());
      const std::string put = state::EncodeCommand(kv::Put{"n1/new", query});
      EXPECT_TRUE(consensus_.machine().Apply({{consensus_.applied() + 1, put}}).ok());
    });
    scheduler_.Run(clock_.Now());
    EXPECT_TRUE(woken) << query;
    response = {};
  }
}

TEST_F(LongReadsTest, OnlySoManyAreUnderWayAndTheOthersWait) {
  PutMany(100);
  std::vector<http::Response> responses(5);
  http::Request request;
  request.path = "/v1/kv/big/";
  request.query = {{"recurse", ""}};
  for (http::Response& response : responses) {
    group_.Spawn("list", [&] { response = routes_.Handle(request); });
  }
  scheduler_.Run(clock_.Now());
  const auto answered = [](const http::Response& each) { return each.stream != nullptr; };
  EXPECT_EQ(std::count_if(responses.begin(), responses.end(), answered), 2);
  for (int left = 5; left > 0; --left) {
    EXPECT_EQ(node_.long_reads.open(), std::min<size_t>(left, 2));
    const auto next = std::find_if(responses.begin(), responses.end(), answered);
    ASSERT_NE(next, responses.end());
    EXPECT_GT(BodyOf(*next).size(), 100'000u);
    *next = {};
  }
  EXPECT_EQ(node_.long_reads.open(), 0u);
}

TEST_F(LongReadsTest, WhoseTurnDoesNotComeIsToldToTryAgain) {
  PutMany(100);
  const api::FrozenTables a(node_.long_reads, store_), b(node_.long_reads, store_);
  group_.Spawn("others", [&] { EXPECT_TRUE(a.BecomeLong().ok() && b.BecomeLong().ok()); });
  http::Request request;
  request.path = "/v1/kv/big/";
  request.query = {{"keys", ""}};
  http::Response late;
  group_.Spawn("list", [&] { late = routes_.Handle(request); });
  scheduler_.Run(clock_.Now());
  EXPECT_EQ(Ask("GET /v1/kv/big/100?raw").status, 200) << "a single key is no long read";
  for (int second = 0; second < 10; ++second) {
    EXPECT_EQ(late.body, "");
    clock_.now = clock_.now + 1s;
    scheduler_.Run(clock_.now);
  }
  EXPECT_EQ(late.status, 429);
  EXPECT_EQ(late.headers.Get("Retry-After"), "1");
  EXPECT_EQ(late.body, "Too many long reads (2) on this server; try again");
}

TEST_F(LongReadsTest, AnotherNamespaceDoesNotQueueBehindOneThatHasAll) {
  api::LongReads reads(node_.env, {.most = 16});
  state::ScopedStore greedy(node_.store, 1), other(node_.store, 2);
  std::list<api::FrozenTables> open;
  const auto read = [&](state::TableStore& store) {
    group_.Spawn("read", [&] { open.emplace_back(reads, store).BecomeLong().IgnoreError(); });
    scheduler_.Run(clock_.Now());
  };
  for (int i = 0; i < 17; ++i) read(greedy);
  EXPECT_EQ(reads.open(), 16u);
  read(other);
  EXPECT_EQ(reads.open(), 17u);
  group_.Cancel();
  scheduler_.Run(clock_.Now());
}

TEST_F(LongReadsTest, WhoTakesNothingLosesTheListToOthers) {
  PutMany(100);
  http::Response a = Ask("GET /v1/kv/big/?recurse"), b = Ask("GET /v1/kv/big/?recurse");
  http::Request request;
  request.path = "/v1/kv/big/";
  request.query = {{"recurse", ""}};
  http::Response late;
  group_.Spawn("list", [&] { late = routes_.Handle(request); });
  scheduler_.Run(clock_.Now());
  EXPECT_EQ(late.stream, nullptr);
  clock_.now = clock_.now + 1s;
  scheduler_.Run(clock_.now);
  ASSERT_NE(late.stream, nullptr);
  EXPECT_EQ(node_.long_reads.open(), 2u);
  std::string piece;
  EXPECT_TRUE(absl::IsDeadlineExceeded(a.stream->Next(piece).status()));
  EXPECT_GT(BodyOf(b).size(), 100'000u) << "one was enough";
  EXPECT_GT(BodyOf(late).size(), 100'000u);
}

// The tables cannot use the pages again that a list is read from.
TEST_F(LongReadsTest, ASlowClientDoesNotKeepTheTablesForEver) {
  PutMany(100);
  const std::string all = BodyOf(Ask("GET /v1/kv/big/?recurse"));
  api::Node node(node_.env, PartsWith(store_), {.long_reads = {.client_time = 0s}});
  const Routes routes(node, features::AllEndpoints());
  http::Response response = AskOf(routes, "GET /v1/kv/big/?recurse");
  EXPECT_EQ(store_.open_transactions(), 1);
  std::string body;
  group_.Spawn("piece", [&] { EXPECT_TRUE(response.stream->Next(body).ok()); });
  scheduler_.Run(clock_.Now());
  EXPECT_EQ(store_.open_transactions(), 0);
  EXPECT_EQ(node.long_reads.open(), 0u);
  EXPECT_GT(node.replies.used(), 50'000u) << "the rest is in memory";
  EXPECT_EQ(body + BodyOf(response), all);
  EXPECT_EQ(node.replies.used(), 0u);
}

// Otherwise all long reads together could hold many times the limit.
TEST_F(LongReadsTest, PagesCountAsReplyMemoryWhileTheyAreRead) {
  Fill(200);
  for (int i = 0; i < 20; ++i) Brief("PUT /v1/event/fire/e", std::string(1000, 'x'));
  const std::vector<std::string> asks = {"GET /v1/browse/kv?prefix=n1/&limit=200",
                                         "GET /v1/browse/nodes", "GET /v1/browse/sessions",
                                         "GET /v1/browse/events"};
  for (const std::string& ask : asks) {
    EXPECT_EQ(Ask(ask).status, 200) << ask;
    const http::ReplyMemory::Part others(
        node_.replies, http::ReplyMemory::kDefaultBytes - http::ReplyMemory::kSmall);
    EXPECT_EQ(Ask(ask).status, 429) << ask;
  }
  EXPECT_EQ(node_.replies.used(), 0u);
}

TEST_F(LongReadsTest, SlowClientsOfOneNamespaceLeaveRoomForOthers) {
  PutMany(100);
  http::ReplyMemory greedy(node_.replies, "greedy"), other(node_.replies, "other");
  const http::ReplyMemory::Part untaken(greedy, http::ReplyMemory::kDefaultBytes);
  EXPECT_TRUE(greedy.full());
  EXPECT_GT(BodyOf(Ask("GET /v1/kv/big/?recurse")).size(), 100'000u);
  {
    const http::ReplyMemory::Part share(node_.replies, http::ReplyMemory::kDefaultBytes / 16);
    EXPECT_EQ(Ask("GET /v1/kv/big/?recurse").status, 429);
    EXPECT_FALSE(other.full());
    const http::ReplyMemory::Part rest(other, http::ReplyMemory::kDefaultBytes / 16);
    EXPECT_TRUE(http::ReplyMemory(node_.replies, "third").full()) << "the reserve has a limit";
  }
  EXPECT_FALSE(other.full());
}

TEST_F(LongReadsTest, FullReplyMemoryDoesNotStopBackgroundTasks) {
  const http::ReplyMemory::Part untaken(node_.replies, 2 * http::ReplyMemory::kDefaultBytes);
  EXPECT_TRUE(api::FrozenTables(node_.long_reads, node_.store).BecomeLong().ok());
}

TEST_F(LongReadsTest, LargeAnswersAreRefusedWhileClientsTakeNone) {
  PutMany(100);
  Brief("PUT /v1/kv/large", std::string(100'000, 'x'));
  Brief("PUT /v1/kv/small", "x");
  const http::ReplyMemory::Part untaken(node_.replies, http::ReplyMemory::kDefaultBytes);
  for (const char* ask : {"GET /v1/kv/large", "GET /v1/kv/large?raw", "GET /v1/kv/big/?recurse",
                          "GET /v1/kv/big/?keys"}) {
    const http::Response response = Ask(ask);
    EXPECT_EQ(response.status, 429) << ask;
    EXPECT_EQ(response.headers.Get("Retry-After"), "1");
    EXPECT_THAT(response.body, HasSubstr("not taken 268435456 bytes"));
  }
  const std::string read = R"({"KV":{"Verb":"get","Key":"large"}})";
  const std::string write = R"({"KV":{"Verb":"set","Key":"small","Value":"eg=="}})";
  EXPECT_EQ(Ask("PUT /v1/txn", absl::StrCat("[", read, "]")).status, 429);
  EXPECT_EQ(Ask("PUT /v1/txn", absl::StrCat("[", write, ",", read, "]")).status, 429);
  EXPECT_EQ(Brief("GET /v1/kv/small?raw"), "200 x") << "nothing was written";
  EXPECT_EQ(Ask("PUT /v1/txn", absl::StrCat("[", write, "]")).status, 200);
  EXPECT_EQ(Brief("PUT /v1/kv/small", "y"), "200 true");
  EXPECT_THAT(Brief("GET /v1/agent/metrics?format=prometheus"),
              HasSubstr("\nkonsul_http_refused_replies_total 6\n"));
}

}  // namespace
}  // namespace konsul::net_api
